#!/bin/bash
# SPDX-License-Identifier: MIT
# Checks the links of all pages, and runs their examples with private servers.
# usage: run.sh MAKE BUILD-DIRECTORY
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
export INBOXD_TEST_MAKE=$1 INBOXD_TEST_BUILD=$2 PYTHONDONTWRITEBYTECODE=1
cd "$here"
python3 -m unittest test_links test_reasons test_versions
[ "${INBOXD_TEST_SLOW:-}" != skip ] || exit 0

python3 -m unittest test_progress
NODE_PATH=$("$here/../../harness/npm.sh" "$here/../../clients/drivers")
export NODE_PATH
host=$(mktemp -d "${TMPDIR:-/tmp}/inboxd-docs.XXXXXX")
export INBOXD_TEST_HOST=$host PKG_CONFIG_PATH=$host/usr/local/lib/pkgconfig
chmod 711 "$host"
mkdir -p "$host"/{bin,credentials,etc/credstore,run}
for name in apt-get inboxctl inboxd journalctl make rabbitmqctl runuser systemctl; do
	ln -s "$here/command.sh" "$host/bin/$name"
done

finish() {
	local code=$?
	[ "$code" = 0 ] || [ ! -e "$host/journal" ] || tail -n 20 "$host/journal" >&2
	"$host/bin/systemctl" stop inboxd || code=1
	../../servers.sh stop "$host/servers"
	wait
	rm -rf "$host"
	exit "$code"
}
trap finish EXIT
trap 'exit 143' INT TERM HUP

# The demo starts servers of its own, so it runs meanwhile.
PATH=$host/bin:$PATH python3 -m unittest test_commands -k two_commands &
demo=$!
python3 -m unittest test_project

../../servers.sh start "$host/servers" --owner $$ --set fsync=off
# shellcheck source=/dev/null
. "$host/servers/env"
(cd ../../.. && INBOXD_TEST_BUILD=$(realpath "$2") INBOXD_TEST_DIR=$host/sites \
	/usr/bin/python3 -m unittest discover -s "$here" -p test_recipes.py)

# The reader's servers do not know inboxd yet.
export PGHOST=$INBOXD_TEST_PGSOCKETS PGPORT=$INBOXD_TEST_PGPORT PSQLRC=/dev/null
psql -q -U postgres -c 'DROP DATABASE inboxd_test' -c 'DROP ROLE inboxd'
"$INBOXD_TEST_RABBITMQCTL" -q delete_user inboxd

PATH=$host/bin:$PATH python3 -m unittest test_commands -k tutorial
PATH=$host/bin:$PATH python3 -m unittest test_commands -k plugin
PATH=$host/bin:$PATH /usr/bin/python3 -m unittest test_examples
wait "$demo"
echo "check-docs: ok"
