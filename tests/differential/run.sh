#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Compares what generated programs do under inboxd with what they do on PostgreSQL, on one private pair of servers.
#
#   tests/differential/run.sh BUILD [--seed N] [--count N] [--mode MODE] [--keep-going] ...     --help lists all
#
# With INBOXD_TEST_ENV=FILE (an env file of tests/servers.sh) it uses servers that already run.  After a difference the
# last configuration and log of each lane stay in INBOXD_TEST_DIR, by default BUILD/tests/differential/.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
export PYTHONDONTWRITEBYTECODE=1
case " $* " in
"  " | " -"* | *" --help "* | *" --print "*) exec /usr/bin/python3 "$here/main.py" "$@" ;;
esac
export INBOXD_TEST_DIR=${INBOXD_TEST_DIR:-$(cd "$1" && pwd)/tests/differential}

servers='' main=''
trap '[ -z "$main" ] || kill -TERM "$main" 2>/dev/null; wait; exit 143' INT TERM HUP
trap '[ -z "$servers" ] || { "$here/../servers.sh" stop "$servers"; rm -rf "$servers"; }' EXIT
if [ -z "${INBOXD_TEST_ENV:-}" ]; then
	servers=$INBOXD_TEST_DIR/servers-$$
	# No server is ever killed here, so nothing needs to reach the disk.
	"$here/../servers.sh" start "$servers" --owner $$ --set fsync=off --set autovacuum_naptime=10s
	INBOXD_TEST_ENV=$servers/env
fi
# shellcheck source=/dev/null
. "$INBOXD_TEST_ENV"

# In the background, so that a signal is handled at once.
/usr/bin/python3 "$here/main.py" "$@" &
main=$!
wait "$main"
