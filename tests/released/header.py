# SPDX-License-Identifier: MIT
"""Reads an inboxd/handler.h, and builds programs with it."""
import dataclasses
import functools
import os
import re
import shlex
from pathlib import Path

from harness import ROOT, run
from release import last

LANGUAGES = {"c": [*shlex.split(os.environ.get("CC", "cc")), "-std=gnu11", "-x", "c"],
             "cxx": [*shlex.split(os.environ.get("CXX", "g++")), "-std=c++20", "-x", "c++"]}
# The changelog of the next release has the upgrade step for these names of the last one.
REMOVED = {"only_options", "source_error", "statement_error", "INBOXD_HANDLER_NAME", "INBOXD_QUIETLY", "INBOXD_ALOUD"}


@dataclasses.dataclass(frozen=True)
class Header:
    """Represents the present header, or that of the last release, which is named by its commit."""
    name: str
    directory: Path

    @functools.cached_property
    def text(self):
        """Returns the text of the header without comments."""
        return re.sub(r"/\*.*?\*/", "", (self.directory / "inboxd" / "handler.h").read_text(), flags=re.S)

    @functools.cached_property
    def structs(self):
        """Maps the name of each struct to the declarations of its members."""
        return dict(re.findall(r"^struct (\w+) \{(.*?)^\};", self.text, re.S | re.M))

    def fields(self, struct):
        names = []
        for declaration in self.structs[struct].split(";")[:-1]:
            function = re.search(r"\(\*(\w+)\)\(", declaration)
            names += [function[1]] if function else re.findall(r"(\w+)\s*(?:,|$)", declaration)
        return names

    @property
    def functions(self):
        """Returns the functions of struct inboxd_host."""
        names = re.findall(r"(?:\(|_fn )\*(\w+)(?:\)\(|;)", self.structs["inboxd_host"])
        return [name for name in names if name not in REMOVED]

    @property
    def inline_functions(self):
        return re.findall(r"^static inline [^(]*?(\w+)\(", self.text, re.M)

    @property
    def macros(self):
        return sorted(set(re.findall(r"^#define (\w+)", self.text, re.M)) - REMOVED)

    @property
    def constants(self):
        """Returns the members of enums, and the macros that are numbers."""
        members = [member.split("=")[0].strip() for body in re.findall(r"^enum[^{;]*\{(.*?)\}", self.text, re.S | re.M)
                   for member in body.split(",") if member.strip()]
        return members + re.findall(r"^#define (\w+) \(?(?:U?INT\d+_C\()?-?\d", self.text, re.M)

    def compile(self, output, *arguments, language="c", **options):
        """Any warning is an error.  The options are those of run()."""
        return run([*LANGUAGES[language], "-Wall", "-Wextra", "-Werror", f"-I{self.directory}", "-o", output,
                    *arguments], **options)

    def compile_handler(self, output, *arguments, **options):
        self.compile(output, "-shared", "-fPIC", "-fvisibility=hidden", *arguments, **options)
        output.chmod(0o644)


PRESENT = Header("present", ROOT / "src" / "include")
RELEASED = Header(last().name, last() / "include")
