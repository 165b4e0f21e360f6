#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# `make check-cluster`: run.sh MAKE BUILD [TEST...].  Installs inboxd outside the checkout, and runs the tests, which
# unittest finds by these names.  Each test starts servers of its own; the logs stay in BUILD/cluster/.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
make=$1
export INBOXD_TEST_LOGS
INBOXD_TEST_LOGS=$(cd "$2" && pwd)/cluster
shift 2
root=$(mktemp -d -t inboxd-installed.XXXXXX)
tests=

finish() {
	[ -z "$tests" ] || kill -- "-$tests" 2>/dev/null || true
	wait
	for servers in "$INBOXD_TEST_LOGS"/*/; do
		"$here/../servers.sh" stop "$servers"
	done
	rm -rf "$root"
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

$make -s -C "$here/../.." install DESTDIR="$root" LOWDOWN=none >/dev/null
INBOXD_TEST_PREFIX=$(dirname "$(dirname "$(find "$root" -path '*/sbin/inboxd')")")
export INBOXD_TEST_PREFIX PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$here/../applications:$here/../docs TMPDIR=$root
# The nodes share the processors, and talk to each other on the loopback address only.
export INBOXD_TEST_ERL_ARGS="+S 1:1 +SDcpu 1:1 +SDio 2 +P 65536 -kernel inet_dist_use_interface {127,0,0,1}"
export INBOXD_TEST_DEADLINE=${INBOXD_TEST_DEADLINE:-180}
cd "$here"
# In the background, so that a signal is handled at once; in a group with the scripts that it runs to start servers.
setsid /usr/bin/python3 -m unittest -v "$@" &
tests=$!
wait "$tests"
tests=
