#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Adds a release to the tests: builds a commit, and lets that build write the folder tests/recordings/COMMIT/.
#
#   tests/released/add.sh COMMIT
#
# With INBOXD_TEST_ENV=FILE (an env file of tests/servers.sh) it uses servers that already run.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
[ $# -eq 1 ] || { echo "usage: $0 COMMIT" >&2; exit 64; }
commit=$(git -C "$here" rev-parse --short=7 --verify --quiet "$1^{commit}") ||
	{ echo "$0: the history has no commit $1" >&2; exit 65; }
work=$(cd "$here/../.." && pwd)/build/released/$commit.record
export INBOXD_TEST_DIR=$work/run PYTHONDONTWRITEBYTECODE=1
source=$(/usr/bin/python3 "$here/release.py" "$commit")
rm -rf "$work/run" "$work/out"
mkdir -p "$work/run" "$work/out"

if [ -z "${INBOXD_TEST_ENV:-}" ]; then
	trap '"$here/../servers.sh" stop "$work/servers"' EXIT
	trap 'exit 143' INT TERM HUP
	"$here/../servers.sh" start "$work/servers" --owner $$
	INBOXD_TEST_ENV=$work/servers/env
fi
# shellcheck source=/dev/null
. "$INBOXD_TEST_ENV"

# A folder is a release, so it appears only when it is whole.
git -C "$here" rev-list --count "$commit" >"$work/out/position"
/usr/bin/python3 "$here/record.py" "$source" "$work/out"
/usr/bin/python3 "$here/names.py" "$source" "$work/out"
"$here/headers.sh" "$source" "$work/out"
mkdir -p "$here/../recordings/$commit"
cp -R "$work/out/." "$here/../recordings/$commit/"
echo "wrote tests/recordings/$commit/; run make check-released, and commit the folder"
