#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# `make check-applications`: run.sh MAKE BUILD [TEST...].  Installs inboxd with its adapters outside the checkout,
# starts servers unless INBOXD_TEST_ENV names running ones, and runs the tests, which unittest finds by these names.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
make=$1
build=$(cd "$2" && pwd)
shift 2
servers=$build/applications/servers
root=$(mktemp -d -t inboxd-installed.XXXXXX)
trap 'rm -rf "$root"; [ -n "${INBOXD_TEST_ENV:-}" ] || "$here/../servers.sh" stop "$servers"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

if [ -n "${INBOXD_TEST_DEB:-}" ]; then
	dpkg-deb --extract "$INBOXD_TEST_DEB" "$root"
else
	$make -s -C "$here/../.." install DESTDIR="$root" LOWDOWN=none >/dev/null
fi
INBOXD_TEST_PREFIX=$(dirname "$(dirname "$(find "$root" -path '*/sbin/inboxd')")")
export PYTHONDONTWRITEBYTECODE=1 INBOXD_TEST_PREFIX
[ -n "${INBOXD_TEST_ENV:-}" ] || "$here/../servers.sh" start "$servers" --owner $$
# shellcheck source=/dev/null
. "${INBOXD_TEST_ENV:-$servers/env}"
cd "$here"
# Discovery would import the applications, which change the environment.
[ $# -ne 0 ] || set -- test_*.py ./*/test_*.py
/usr/bin/python3 -m unittest -v "${@#./}"
