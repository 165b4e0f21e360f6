#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# `make bench`: run.sh BUILD [option of bench.py...].  Puts the peers together, starts servers of its own, runs
# bench.py, stops them.  The results stay in BUILD/bench/bench.json.  BENCH_SETTINGS has settings for PostgreSQL,
# such as "shared_buffers=4GB max_wal_size=16GB".
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$1/bench"
build=$(cd "$1" && pwd)
shift

"$here/peers/install.sh" "$build"
trap '"$here/../servers.sh" stop "$build/bench/servers"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
settings=()
# wal_level is for a peer, pg-transactional-outbox.
for setting in track_commit_timestamp=on wal_level=logical ${BENCH_SETTINGS:-}; do
	settings+=(--set "$setting")
done
"$here/../servers.sh" start "$build/bench/servers" --owner $$ "${settings[@]}"
/usr/bin/python3 "$here/bench.py" "$build/bench/servers" "$build" "$build/bench/bench.json" "$@"
