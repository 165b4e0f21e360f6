#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Installs the packages of DIR/package-lock.json, once for each state of that file, and prints where they are.
#
#   NODE_PATH=$(tests/harness/npm.sh DIR)
set -eu
from=$(cd "$1" && pwd)
name=${from#"$(cd "$(dirname "$0")/.." && pwd)"/}
to=$(cd "$(dirname "$0")/../.." && pwd)/build/node/$name

# npm trusts whom the system trusts: a company's own authority, say.
authorities=/etc/ssl/certs/ca-certificates.crt
[ ! -r "$authorities" ] || export NODE_EXTRA_CA_CERTS="${NODE_EXTRA_CA_CERTS:-$authorities}"
if ! cmp -s "$from/package-lock.json" "$to/installed"; then
	rm -rf "$to" && mkdir -p "$to" && cp "$from"/package*.json "$to"
	(cd "$to" && npm ci --ignore-scripts --no-audit --no-fund >npm.log 2>&1) || {
		tail -n 20 "$to/npm.log" >&2
		exit 1
	}
	cp "$from/package-lock.json" "$to/installed"
fi
echo "$to/node_modules"
