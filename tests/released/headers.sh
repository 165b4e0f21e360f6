#!/bin/sh
# SPDX-License-Identifier: MIT
# Copies the public headers and the example handlers of a release, unchanged, for test_handlers.py.
#
#   tests/released/headers.sh SOURCE-DIR OUT-DIR
set -eu
[ $# -eq 2 ] || { echo "usage: $0 SOURCE-DIR OUT-DIR" >&2; exit 64; }
rm -rf "$2/include" "$2/examples"
mkdir -p "$2/include/inboxd" "$2/examples"
cp "$1"/src/*/inboxd/*.h "$2/include/inboxd/"
# sql.c is not installed as an example, but it is the largest handler that needs the header only.
find "$1/src/handlers" \( -name exec -o -name http \) -prune -o \( -name '*.c' -o -name '*.sql' \) -exec cp {} "$2/examples/" \;
