#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Prints a compilation database for clangd and other tools.

    tests/lint/compile_commands.py COMPILER FLAG... -- SOURCE...
"""
import json
import os
import sys

if __name__ == "__main__":
    separator = sys.argv.index("--")
    json.dump([{"directory": os.getcwd(), "file": source, "arguments": [*sys.argv[1:separator], "-c", source]}
               for source in sys.argv[separator + 1:]], sys.stdout, indent=1)
