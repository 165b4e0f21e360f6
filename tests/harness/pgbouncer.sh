#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Prints the path of a PgBouncer of this version: 1.18 of Debian 12, or 1.24 of Debian 13, which keeps prepared statements.
# Unless that one is installed, it is built once from Debian's source package, in INBOXD_TEST_CACHE.
#
#   tests/harness/pgbouncer.sh 1.18|1.24
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/harness/conda.sh
. "$here/conda.sh"

case ${1:-} in
1.18) release=bookworm ;;
1.24) release=trixie ;;
*) echo "usage: $0 1.18|1.24" >&2 && exit 64 ;;
esac
if [[ $(/usr/sbin/pgbouncer --version) = "PgBouncer $1."* ]]; then
	echo /usr/sbin/pgbouncer
	exit
fi
top=$(cache_directory)/pgbouncer-$1
if [ ! -x "$top/pgbouncer/pgbouncer" ]; then
	echo "building PgBouncer $1 in $top" >&2
	umask 022
	mkdir -p "$top"
	if ! ("$here/../clients/suites/fetch.sh" "$top" source pgbouncer "$release" && cd "$top/pgbouncer" &&
		./configure --without-cares --without-openssl && make -j"$(nproc)" pgbouncer) >"$top/log" 2>&1; then
		tail -n 30 "$top/log" >&2
		exit 1
	fi
fi
echo "$top/pgbouncer/pgbouncer"
