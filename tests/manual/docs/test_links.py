# SPDX-License-Identifier: MIT
"""Whatever a page or a program refers to exists."""
import re
import unittest

from pages import PAGES, ROOT, anchors, headings, prose

LINK = re.compile(r"\]\(([^)]*)\)")
MANUAL = r"(inbox[\w.-]+)\((\d)\)"
FOR_CONTRIBUTORS = "CONTRIBUTING.md", "docs/internals.md", "src/README.md"


def targets(page):
    for link in LINK.findall(prose(page)):
        if "://" not in link:
            path, _, anchor = link.partition("#")
            yield link, (page.parent / path).resolve() if path else page, anchor


def sources():
    return [path for folder in ("src", "sql", "conf", "systemd") for path in (ROOT / folder).rglob("*")
            if path.is_file()]


class Links(unittest.TestCase):
    def test_each_link_leads_to_a_file_and_a_heading(self):
        links = [(page, *target) for page in PAGES for target in targets(page)]
        self.assertGreater(len(links), 100)
        self.assertEqual([], [f"{page.name}: {link}" for page, link, path, anchor in links
                              if not path.exists() or anchor and anchor not in anchors(path)])

    def test_the_readme_and_the_index_link_to_every_page(self):
        readme, index = ROOT / "README.md", ROOT / "docs/index.md"
        for start, pages in ((readme, {index, *ROOT.glob("*.md")}), (index, set(ROOT.glob("docs/*.md")))):
            self.assertEqual(set(), pages - {start, *(path for _, path, _ in targets(start))})

    def test_the_readme_is_short(self):
        self.assertLessEqual((ROOT / "README.md").stat().st_size, 9000)

    def test_each_path_of_the_repository_exists(self):
        """A word in capitals stands for any name.  A folder of src/ may be named without src/."""
        folders = "|".join(path.name for path in (ROOT / "src").iterdir() if path.is_dir())
        whole = r"(?<![\w/.-])(?:src|sql|conf|docs|systemd|tests|\.ci)/[\w/.*@-]*[\w/*]"
        short = rf"(?<=`)(?:{folders})/[\w/.*-]*(?=`)"
        paths = [(page, prefix + path) for page in PAGES for pattern, prefix in ((whole, ""), (short, "src/"))
                 for path in re.findall(pattern, page.read_text()) if "/new-configs/" not in path]
        self.assertGreater(len(paths), 100)
        self.assertEqual([], [f"{page.name}: {path}" for page, path in paths
                              if not any(ROOT.glob(re.sub(r"\b[A-Z]{4,}|(?<=_)[A-Z]{4,}", "*", path).rstrip("/")))])

    def test_each_source_file_that_is_named_without_its_folder_exists(self):
        known = {path.name for path in [*sources(), *(ROOT / "tests").rglob("*")]}
        self.assertEqual([], [f"{page.name}: {name}" for page in PAGES
                              for name in re.findall(r"`(\w+\.(?:[ch]|sql|py|js))`", prose(page)) if name not in known])

    def test_each_name_in_the_pages_for_contributors_exists_where_they_say(self):
        """The forms are `a_name`, `struct name`, and "`name` in `place`", where the place is a file or a function."""
        def text_of(place):
            if "." in place:
                return "".join(text for path, text in texts.items() if path.match(place))
            return "".join(re.findall(rf"^\w[^\n;(]*\b{place}\([^;{{]*\{{.*?^\}}", code, re.M | re.S))

        files = [*sources(), ROOT / "Makefile", ROOT / ".ci/run", *(ROOT / "tests").glob("*.*"),
                 *(path for suffix in ("c", "h", "py", "pml") for path in (ROOT / "tests").rglob(f"*.{suffix}"))]
        texts = {path: path.read_text(errors="replace") for path in files
                 if path.suffix != ".md" and not {"recordings", "node_modules"} & set(path.parts)}
        code = "".join(text for path, text in texts.items() if path.suffix == ".c")
        words = set(re.findall(r"\w+", "\n".join(texts.values())))
        pages = " ".join(" ".join(prose(ROOT / name) for name in FOR_CONTRIBUTORS).split())
        name = r"`(?:struct |enum )?(\w+)`"
        placed = re.findall(rf"{name} (?:in|of) `([\w/]+\.\w+|[a-z]+_\w+)`", pages)
        self.assertGreater(len(placed), 8)
        self.assertEqual([], [word for word in re.findall(name, pages) if word not in words])
        self.assertEqual([], [pair for pair in placed if not re.search(rf"\b{pair[0]}\b", text_of(pair[1]))])

    def test_each_manual_and_section_that_a_program_names_exists(self):
        """The forms are "see SECTION in inboxd(8)" and "inboxd(8), Section"."""
        pattern = rf"(?:(?:\b[Ss]ee |\band |\"(?=[A-Z]+ ))([\w` ]+?) in )?{MANUAL}(?:, ([A-Z][\w ]+)[.,])?"
        found = [(path, *match) for path in sources()
                 for match in re.findall(pattern, re.sub(r"\n\s*\* ", " ", path.read_text(errors="replace")))]
        self.assertGreater(sum(bool(before or behind) for _, before, _, _, behind in found), 5)
        for path, before, name, number, behind in found:
            section = (before or behind).strip("`").lower()
            with self.subTest(path=path.name, section=section):
                titles = headings(ROOT / "docs" / f"{name}.{number}.md")
                self.assertTrue(any(section in title.lower() for title in titles))
