# SPDX-License-Identifier: MIT
"""The table of languages: how a file of each is recognised, and which linters look at it."""
import os
import re
from typing import NamedTuple


class Linter(NamedTuple):
    """A linter fails by its exit code.  new.py expands each {NAME} in `command`; the path is {FILE} or comes last."""
    name: str
    command: list
    below: str = ""  # The linter checks only the files in the folder `below`.
    reads_input: bool = False  # The linter gets the file as standard input.
    cannot_read: str = ""  # A path with a character of cannot_read is passed as a link with a plain name.
    compiles: bool = False  # A linter that compiles skips a header that is nothing but an #error.
    fails_by_output: bool = False  # Any output is a failure, because the linter exits with 0 despite findings.
    starts_slowly: bool = False  # The linter first gets all files at once, and each by itself only if that fails.


class Language(NamedTuple):
    purpose: str  # tests/deps.sh installs the language's linters when given `purpose` as an argument.
    suffixes: str
    interpreters: str  # The pattern matches the program in a script's first line.
    linters: list


def c_linters(language, standard):
    # The analyzer spends most of its time on the few functions that use up its budget of paths.
    is_quick = os.environ.get("INBOXD_TEST_QUICK") == "1"
    budget = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=20000"] if is_quick else []
    # Each new header is looked at by itself, so findings in the headers that a file includes are left out.
    return [
        Linter("clang-format", ["{CLANG_FORMAT}", "--dry-run", "--Werror"]),
        Linter("clang-tidy", ["{CLANG_TIDY}", "--quiet", "--config-file=.clang-tidy", "--header-filter=^$", "{FILE}",
                              "--", "{FLAGS}", "-x", language, f"-std=gnu{standard}", *budget],
               cannot_read="\\", compiles=True),
        # lint.mk says why uninitvar is off.  MaxBranches is only a remark.  START_TEST and END_TEST come from Check.
        # cppcheck cannot parse _Generic inside a condition.
        Linter("cppcheck", ["{CPPCHECK}", "--quiet", "--error-exitcode=1", f"--language={language}",
                            f"--std=c{standard}", "--enable=warning,performance,portability", "--inline-suppr",
                            "--suppress=uninitvar", "--suppress=ctuuninitvar", "--suppress=normalCheckLevelMaxBranches",
                            "{OLDER_HEADERS}", "{OWN_FLAGS}", "-DSTART_TEST(name)=static void name(void)",
                            "-DEND_TEST=", "-DElfW(type)=Elf64_##type",
                            "-D_Generic(...)=generic_choice"], cannot_read='"\\', compiles=True),
    ]


LANGUAGES = {
    "C": Language("lint-c", ".c .h", "", c_linters("c", "23")),
    "C++": Language("lint-c", ".cc .cpp .cxx .hh .hpp", "", c_linters("c++", "++23")),
    "shell": Language("lint-shell", ".sh .bash", "(ba|da|k)?sh", [
        Linter("shellcheck", ["{SHELLCHECK}", "--external-sources"])]),
    "Python": Language("lint-python", ".py .pyi", r"python[0-9.]*", [
        Linter("flake8", ["flake8", "--isolated", "--max-line-length=120"], starts_slowly=True),
        Linter("mypy", ["mypy", "--strict", "--follow-imports=silent", "--cache-dir=/dev/null"], below="src/",
               starts_slowly=True)]),
    # Debian's eslint is too old to parse the page's scripts, so node checks the syntax only.
    "JavaScript": Language("lint-javascript", ".js .mjs .cjs", "node(js)?", [
        Linter("node --check", ["node", "--input-type=module", "--check"], reads_input=True)]),
    "Go": Language("lint-go", ".go", "", [Linter("gofmt", ["gofmt", "-e", "-d"], fails_by_output=True)]),
    "Java": Language("lint-java", ".java", "", [  # The last option ends the run before a class is written.
        Linter("javac", ["javac", "-Xlint:all", "-Werror", "-XDshould-stop.ifNoError=FLOW"])]),
    "Rust": Language("lint-rust", ".rs", "", [
        Linter("rustfmt", ["rustfmt", "--check", "--edition=2021", "--config=max_width=120,use_small_heuristics=Max"],
               reads_input=True, fails_by_output=True)]),
    "PHP": Language("lint-php", ".php", r"php[0-9.]*", [
        Linter("php -l", ["php", "-n", "-d", "display_errors=1", "-l"])]),
    "Ruby": Language("lint-ruby", ".rb", r"ruby[0-9.]*", [
        Linter("ruby -w", ["ruby", "-w", "-e", "RubyVM::InstructionSequence.compile_file(ARGV[0])"],
               fails_by_output=True)]),
    "Perl": Language("lint-perl", ".pl .pm .t", r"perl[0-9.]*", [
        Linter("perlcritic", ["perlcritic", "--noprofile", "--quiet"])]),
    "YAML": Language("lint-yaml", ".yaml .yml", "", [
        Linter("yamllint", ["yamllint", "--strict", "-d", "{extends: relaxed, rules: {line-length: disable, "
                            "indentation: disable}}"])]),
}

# Texts, data and settings are not linted.  Nor is a file without a suffix whose first line names no interpreter.
NO_CODE = """.md .txt .rst .json .csv .tsv .xml .toml .ini .cfg .conf .env .in .expect .out .log .lock .mod .sum .typed
    .html .css .svg .png .jpg .ico .gz .bin .pem .1 .3 .5 .7 .8 .service .socket .timer .target .sysusers .tmpfiles
    .install .lintian-overrides""".split()
# Some code is checked by its own tool: PostgreSQL in `make check`, spin in `make check-model`, make, and
# `tsc --strict` in `make check-applications`.
READ_BY_TESTS = [".sql", ".pml", ".mk", ".ts"]
# Test input that is wrong on purpose is not linted.
WRONG_ON_PURPOSE = re.compile(r"tests/unit/config/broken/[^/]*\.yaml$|tests/generated/fuzz/seeds/")


class NoLinter(Exception):
    """The file may be a program, and the table does not know its language."""


def interpreter_of(path):
    with open(path, "rb") as file:
        line = file.readline(256).decode(errors="replace")
    words = [os.path.basename(word) for word in line[2:].split()] if line.startswith("#!") else []
    return next((word for word in words if word != "env" and not word.startswith("-") and "=" not in word), None)


def is_for(linter, path):
    """Returns whether a linter of the file's language looks at this file."""
    if linter.compiles and path.endswith(".h"):
        with open(path, "rb") as file:
            if re.fullmatch(rb"#error .*", re.sub(rb"(?s)/\*.*?\*/", b"", file.read()).strip()):
                return False
    return path.startswith(linter.below)


def language_of(path):
    """Returns the file's language as a key of LANGUAGES, or None if there is nothing to lint."""
    if WRONG_ON_PURPOSE.match(path):
        return None
    suffix = os.path.splitext(path)[1]
    interpreter = interpreter_of(path)
    for name, language in LANGUAGES.items():
        if suffix in language.suffixes.split():
            return name
    for name, language in LANGUAGES.items():
        if interpreter and re.fullmatch(language.interpreters, interpreter):
            return name
    if interpreter in (None, "make") and suffix in ["", *NO_CODE, *READ_BY_TESTS]:
        return None
    raise NoLinter(f"No linter is set up for {f'scripts of {interpreter}' if interpreter else f'{suffix} files'}: "
                   "add one to LANGUAGES in tests/lint/languages.py, and its package to tests/deps.sh.  "
                   "If this is no program, add its suffix to NO_CODE there.")
