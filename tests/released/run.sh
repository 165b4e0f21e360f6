#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Tests that what was released keeps working with the present build, on one private pair of servers.
#
#   tests/released/run.sh BUILD [TEST...]
#
# A TEST is a file, a class or a test, as unittest names them: test_stored, test_upgrade.Schema.  With
# INBOXD_TEST_ONLY=word only tests with this word in their names run.  With INBOXD_TEST_ENV=FILE (an env file of
# tests/servers.sh) they use servers that already run.  Logs stay in BUILD/tests/released/.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 1 ] || { echo "usage: $0 BUILD [TEST...]" >&2; exit 64; }
INBOXD_TEST_BUILD=$(cd "$1" && pwd)
shift
export INBOXD_TEST_BUILD INBOXD_TEST_DIR=$INBOXD_TEST_BUILD/tests/released PYTHONDONTWRITEBYTECODE=1
rm -rf "$INBOXD_TEST_DIR"
mkdir -p "$INBOXD_TEST_DIR"

if [ -z "${INBOXD_TEST_ENV:-}" ]; then
	servers=$INBOXD_TEST_BUILD/tests/released-servers
	trap '"$here/../servers.sh" stop "$servers"' EXIT
	trap 'exit 143' INT TERM HUP
	"$here/../servers.sh" start "$servers" --owner $$
	INBOXD_TEST_ENV=$servers/env
fi
# shellcheck source=/dev/null
. "$INBOXD_TEST_ENV"

cd "$here"
/usr/bin/python3 -m unittest -v ${INBOXD_TEST_ONLY:+-k "$INBOXD_TEST_ONLY"} "$@"
