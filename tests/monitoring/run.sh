#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# The alert rules do what their tests say, the metrics are in Prometheus' format, and a real Prometheus finds every
# series that rules and dashboard name.  Then faults.py provokes ten faults.
# usage: run.sh BUILD-DIRECTORY [FAULT...]
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=tests/servers.sh
. tests/servers.sh
build=$(realpath "$1")
work=$(mktemp -d "${TMPDIR:-/tmp}/inboxd-monitoring.XXXXXX")
chmod 755 "$work"
pids=()

finish() {
	local code=$? pid
	set +e
	trap '' INT TERM
	for pid in "${pids[@]}"; do
		kill "$pid" 2>/dev/null
		wait "$pid"
	done
	servers_stop "$work/servers"
	if [ "$code" -eq 0 ]; then
		rm -rf "$work"
	else
		tail -n 20 "$work"/*.log >&2
		echo "check-monitoring failed; logs are in $work" >&2
	fi
	exit "$code"
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

promtool check rules conf/monitoring/inboxd.rules.yaml
promtool test rules conf/monitoring/inboxd.rules.test.yaml

# The manual says of each alert, and of each event of these levels, what to do.
{
	sed -n 's/.*alert: //p' conf/monitoring/inboxd.rules.yaml
	grep -rhoE 'log_event\(L_(WARNING|ERROR), "[a-z_]+"' src | sed 's/.*"\(.*\)"/\1/'
} | sort -u | while read -r name; do
	grep -qw "$name" docs/inboxd-trouble.7.md || {
		echo "inboxd-trouble(7) does not explain $name" >&2
		exit 1
	}
done

# ---- inboxd with something to count ----------------------------------------------------------
servers_start "$work/servers"
# shellcheck source=/dev/null
. "$work/servers/env"
free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
web=$(free_port)
prometheus=$(free_port)
mkdir "$work/run"
cat >"$work/inboxd.yaml" <<END
broker: {uri: "$INBOXD_TEST_AMQP_URI"}
database: {conninfo: "$INBOXD_TEST_CONNINFO", outbox: true}
handlers: {directory: $build/handlers}
runtime_directory: $work/run
web: {listen: "127.0.0.1:$web"}
consumers:
  orders:
    queue: orders
    topology: {}
    handler: sql
    options: {statement: SELECT 1}
END
chmod 600 "$work/inboxd.yaml"
"$build/inboxctl" -c "$work/inboxd.yaml" migrate
"$build/inboxd" -c "$work/inboxd.yaml" >"$work/inboxd.log" 2>&1 &
pids+=($!)

# wait_for SECONDS COMMAND…
wait_for() {
	local until=$((SECONDS + $1))
	shift
	until "$@"; do
		if [ "$SECONDS" -ge "$until" ]; then
			echo "still not: $*" >&2
			return 1
		fi
		sleep 0.2
	done
}
fetch() { python3 -c 'import sys, urllib.request as u; sys.stdout.write(u.urlopen(sys.argv[1]).read().decode())' "$1" 2>/dev/null; }
is_ready() { fetch "http://127.0.0.1:$web/readyz" >/dev/null; }
wait_for 60 is_ready
"$build/inboxctl" -c "$work/inboxd.yaml" publish orders --id 1 -m x
"$build/inboxctl" -c "$work/inboxd.yaml" metrics | promtool check metrics

# ---- a real Prometheus -----------------------------------------------------------------------
# The rules run sixty times as fast.
sed -E 's/\b([0-9]+)m\b/\1s/' conf/monitoring/inboxd.rules.yaml >"$work/rules.yaml"
cat >"$work/prometheus.yaml" <<END
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: ["$work/rules.yaml"]
scrape_configs: [{job_name: inboxd, static_configs: [{targets: ["127.0.0.1:$web"]}]}]
END
prometheus --config.file="$work/prometheus.yaml" --storage.tsdb.path="$work/data" \
	--web.listen-address="127.0.0.1:$prometheus" >"$work/prometheus.log" 2>&1 &
pids+=($!)

has_series() {
	fetch "http://127.0.0.1:$prometheus/api/v1/series?match%5B%5D=$1" | grep -q "\"__name__\":\"$1\""
}
n=0
while read -r name; do
	wait_for 60 has_series "$name"
	n=$((n + 1))
done < <(grep -hoE '\binboxd_[a-z_]+' conf/monitoring/inboxd.rules.yaml conf/monitoring/dashboard.json | sort -u)
echo "Prometheus has all $n series that rules and dashboard name"

kill "${pids[0]}"
wait "${pids[0]}"
unset 'pids[0]'
tests/monitoring/faults.py "$build" "$work" "$web" "$prometheus" "${@:2}"
