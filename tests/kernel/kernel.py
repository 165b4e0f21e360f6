# SPDX-License-Identifier: MIT
"""Reads the lists of this folder, and finds the functions of the kernel's files."""
import re
from pathlib import Path

C_NOISE = re.compile(r"""(?s)/\*.*?\*/|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'""")
C_FUNCTION = re.compile(r"(?ms)^[a-z][^;{}=()]*?\b(\w+)\([^;{}]*\)\n\{\n.*?^\}")
SQL_FUNCTION = re.compile(r"(?ms)^CREATE OR REPLACE FUNCTION @schema@\.(\w+)(?:[^$;]*\$\$.*?\$\$|[^$;]*);")


def read_list(root, name):
    lines = (line.strip() for line in Path(root, "tests/kernel", name).read_text().splitlines())
    return [line for line in lines if line and not line.startswith("#")]


def blank(text):
    return re.sub(r"[^\n]", " ", text)


class Source:
    """A file of C or SQL.  Positions count characters, and are the same in `text` and in `code`, which has spaces in
    place of comments and of the content of literals."""

    def __init__(self, root, path, chosen=()):
        self.path, self.chosen, self.is_sql = path, chosen, path.endswith(".sql")
        self.text = Path(root, path).read_text()
        self.code = sql_code(self.text) if self.is_sql else C_NOISE.sub(without_content, self.text)
        self.functions = {found[1]: found.span()
                          for found in (SQL_FUNCTION if self.is_sql else C_FUNCTION).finditer(self.code)}
        self.lines = [0, *(found.end() for found in re.finditer("\n", self.text))]

    def position(self, line, column):
        return self.lines[line - 1] + column - 1

    def line(self, position):
        return self.text.count("\n", 0, position) + 1

    def function_at(self, position):
        return next((name for name, (start, end) in self.functions.items() if start <= position < end), None)

    def is_kernel(self, position):
        return not self.chosen or self.function_at(position) in self.chosen

    def count_lines(self):
        spans = [self.functions[name] for name in self.chosen] or [(0, len(self.text) - 1)]
        return sum(self.text.count("\n", *span) + 1 for span in spans)


def without_content(found):
    text = found[0]
    return text[0] + blank(text[1:-1]) + text[-1] if text[0] in "\"'" else blank(text)


def sql_code(text):
    return re.sub(r"--[^\n]*|'[^']*'", without_content, text)


def sources(root, name="files.txt"):
    """Returns the files of a list by their paths."""
    chosen = {}
    for path, *functions in map(str.split, read_list(root, name)):
        chosen.setdefault(path, []).extend(functions)
    return {path: Source(root, path, functions) for path, functions in chosen.items()}
