#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Runs test programs in several lanes side by side.  Each lane has a private PostgreSQL and RabbitMQ, and the
# lanes share the list of tests.  Prints the progress, and ends with the slowest tests, what failed, and the sums.
#
#   tests/run.sh [check-NAME...] PROGRAM... [-- SUITE...]
#
# check-NAME is a target of make that counts as one test; the first lane runs these with its servers.
# A program is BUILD/tests/NAME; `unit` needs no servers.  INBOXD_TEST_LANES says how many lanes there are.
# With INBOXD_TEST_ENV=FILE (an env file of tests/servers.sh) there is one, on servers that already run.
# The results, with how long each test took, stay in BUILD/results/NAME/ of the last program.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/servers.sh
. "$here/servers.sh"

PROGRESS_S=10
SLOWEST=20

targets=()
while [[ $1 = check-* ]]; do
	targets+=("$1")
	shift
done
programs=()
while [ $# -gt 0 ] && [ "$1" != -- ]; do
	programs+=("$(cd "$(dirname "$1")" && pwd)/$(basename "$1")") || exit 1
	shift
done
shift
build=$(dirname "$(dirname "${programs[-1]}")")
results=$build/results
lanes=${INBOXD_TEST_LANES:-$((3 * $(nproc)))}
count() {
	local program n sum=0
	for program in "${programs[@]}"; do
		n=$("$program" --count "$@") || return 1
		sum=$((sum + n))
	done
	echo "$sum"
}
for suite; do
	[ "$(INBOXD_TEST_ONLY='' INBOXD_TEST_SLOW='' INBOXD_TEST_SHARE='' count "$suite")" != 0 ] ||
		{ echo "no suite begins with $suite; their names stand in the lines UNIT_SUITE" >&2 && exit 1; }
done
wanted=$(count "$@") || exit 1
wanted=$((wanted + ${#targets[@]}))
[ "$wanted" -gt 0 ] || { echo "no test of that name" >&2 && exit 1; }
# Servers are worth their start for a dozen tests.
[ "$lanes" -lt $((wanted / 12 + 1)) ] || lanes=$((wanted / 12 + 1))
[ -z "${INBOXD_TEST_ENV:-}" ] || lanes=1
rm -rf "$results" && mkdir -p "$results"
export INBOXD_TEST_SOURCES=$here
# Debian's psql is a script in Perl that takes longer to find the program than that takes to run.
! pgbin=$(servers_pgbin 2>/dev/null) || export PATH=$pgbin:$PATH
# With more brokers than processors, further threads of Erlang only wake each other.
[ "$lanes" -le "$(nproc)" ] || export INBOXD_TEST_ERL_ARGS=${INBOXD_TEST_ERL_ARGS-+S 1:1 +SDcpu 1:1 +SDio 2 +P 65536}
# Some tests preload a library into the daemon.
export ASAN_OPTIONS=verify_asan_link_order=0${ASAN_OPTIONS:+:$ASAN_OPTIONS}

# ---- a lane ----------------------------------------------------------------------------------

running=
# shellcheck disable=SC2317 # called by the trap
lane_end() {
	trap '' INT TERM HUP # a second signal must not leave the servers behind
	[ -z "$running" ] || { kill -TERM "$running" 2>/dev/null && wait "$running"; }
	[ -n "${INBOXD_TEST_ENV:-}" ] || servers_stop "$1"
}

# In the background, so that a signal is handled at once.
lane_run() {
	"$@" &
	running=$!
	wait "$running"
	local code=$?
	running=
	return "$code"
}

lane_make() {
	local result=$results/make:$1 outcome=passed begun=${EPOCHREALTIME//[.,]/}
	lane_run env INBOXD_TEST_ENV="$2" "${MAKE:-make}" --no-print-directory "$1" >"$result" 2>&1 || outcome=failed
	printf '\n%s %d\n' "$outcome" $(((${EPOCHREALTIME//[.,]/} - begun) / 1000)) >>"$result"
}

lane() {
	local servers=$build/tests/lane-$1 program target is_ready=
	shift
	# shellcheck disable=SC2064 # the name is known now
	trap "lane_end '$servers'" EXIT
	trap 'exit 143' INT TERM HUP
	for program in "${programs[@]}"; do
		export INBOXD_TEST_BUILD=${program%/tests/*} INBOXD_TEST_RESULTS=$results/${program##*/}
		export INBOXD_TEST_HANDLERS=$INBOXD_TEST_BUILD/tests/handlers
		if [ -z "$is_ready" ] && [ "${program##*/}" != unit ]; then
			[ -n "${INBOXD_TEST_ENV:-}" ] || servers_start "$servers" --owner $BASHPID \
				--plugins "${INBOXD_TEST_PLUGINS:-}" || exit 1
			# shellcheck source=/dev/null
			. "${INBOXD_TEST_ENV:-$servers/env}"
			is_ready=1
			for target in "${targets[@]}"; do
				lane_make "$target" "${INBOXD_TEST_ENV:-$servers/env}"
			done
		fi
		export INBOXD_TEST_DIR=$servers/run
		rm -rf "$INBOXD_TEST_DIR" && mkdir -p "$INBOXD_TEST_DIR"
		lane_run "$program" "$@"
		show_logs >&2
	done
}

# A test that failed has left its directory.
show_logs() {
	local log
	for log in "$INBOXD_TEST_DIR"/*/*.log "$INBOXD_TEST_DIR"/*/*.out; do
		[ -s "$log" ] || continue
		echo "--- $log ends with"
		tail -n 25 "$log"
	done
}

# ---- all of them -----------------------------------------------------------------------------

for program in "${programs[@]}"; do
	mkdir -p "$results/${program##*/}"
done
pids=()
trap 'kill -TERM "${pids[@]}" 2>/dev/null; wait; exit 143' INT TERM HUP
for ((i = 0; i < lanes; i++)); do
	lane "$i" "$@" &
	pids+=($!)
	targets=()
done

# Prints "FILE:passed MILLISECONDS" for each test that has ended in this way.
ended() { grep -raE "^($1) [0-9]+$" "$results"; }

next=$((SECONDS + PROGRESS_S))
while [ -n "$(jobs -rp)" ]; do
	sleep 0.5
	[ "$SECONDS" -ge "$next" ] || continue
	next=$((next + PROGRESS_S))
	echo "$(ended 'passed|failed' | wc -l) of $wanted tests after $SECONDS s, $(ended failed | wc -l) failed"
done

printf '\nthe slowest tests:\n'
ended 'passed|failed' | sed -E 's|.*/(.*):[a-z]+ ([0-9]+)$|\2 \1|' | sort -rn |
	awk -v most="$SLOWEST" 'NR <= most { printf "%7.1f s  %s\n", $1 / 1000, $2 }'
begun=$(find "$results" -type f | wc -l)
passed=$(ended passed | wc -l)
failed=$((wanted - passed))
if [ "$failed" -gt 0 ]; then
	printf '\nwhat failed:\n'
	grep -raLE '^passed [0-9]+$' "$results" | while read -r file; do
		echo "--- ${file##*/}"
		tail -n 60 "$file" | grep -avE '^(failed [0-9]+)?$'
		# The test has taken its program with it, or the run was cut short.
		grep -aqE '^failed [0-9]+$' "$file" || echo "no result"
	done
	[ "$begun" -eq "$wanted" ] || printf '%d tests were not begun: servers did not start, or the run was cut short\n' \
		$((wanted - begun))
fi
printf '\n%d passed, %d failed\n' "$passed" "$failed"
[ "$failed" -eq 0 ]
