#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# `make check-newest` runs the integration tests on the newest servers, and the core ones on the oldest PostgreSQL.
#
#   tests/harness/newest.sh [--core] PROGRAM [SUITE...]
#   tests/harness/newest.sh --broker COMMAND...
#
# With --broker, any command runs with the newest RabbitMQ.
# With --core, only the core tests run, and only on the newest servers.
# micromamba installs the servers from conda-forge, once, into INBOXD_TEST_CACHE.  Servers that root starts run as other
# users, who must be able to read that directory.
set -u
here=$(cd "$(dirname "$0")" && pwd)
is_core=
[ "$1" != --core ] || { is_core=1 && shift; }
program=$1
shift

RABBITMQ="rabbitmq-server=4.2"
NEWEST_POSTGRES="postgresql=18"
OLDEST_POSTGRES="postgresql=14"
CORE=(claim commits copies failures functions isolation messages modes order outbox outside retention sql template)

if [ "$(id -u)" -eq 0 ]; then
	cache=${INBOXD_TEST_CACHE:-/var/cache/inboxd-test}
else
	cache=${INBOXD_TEST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/inboxd-test}
fi

# Prints the directory with the programs of a package.
programs_of() {
	local prefix=$cache/${1/=/-}
	if [ ! -e "$prefix/.whole" ]; then
		if ! command -v micromamba >/dev/null; then
			echo "this target needs micromamba to install $1: put it into PATH" >&2
			return 1
		fi
		echo "installing $1 into $prefix" >&2
		rm -rf "$prefix"
		(umask 022 && mkdir -p "$cache" &&
			micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$1" >&2 &&
			touch "$prefix/.whole") || return 1
	fi
	echo "$prefix/bin"
}

rabbitmq=$(programs_of "$RABBITMQ") || exit 1
[ "$program" != --broker ] || INBOXD_TEST_RABBITBIN=$rabbitmq exec "$@"
newest=$(programs_of "$NEWEST_POSTGRES") || exit 1
unset INBOXD_TEST_ENV
all=("$@")
[ $# -gt 0 ] || set -- inbox/ "${CORE[@]/#/integration/}"
[ -z "$is_core" ] || all=("$@")
echo "=== $RABBITMQ, $NEWEST_POSTGRES"
INBOXD_TEST_RABBITBIN=$rabbitmq INBOXD_TEST_PGBIN=$newest "$here/../run.sh" "$program" -- "${all[@]}"
failed=$?
[ -z "$is_core" ] || exit $failed

oldest=$(programs_of "$OLDEST_POSTGRES") || exit 1
echo "=== Debian's RabbitMQ, $OLDEST_POSTGRES"
INBOXD_TEST_PGBIN=$oldest "$here/../run.sh" "$program" -- "$@" || failed=1
exit $failed
