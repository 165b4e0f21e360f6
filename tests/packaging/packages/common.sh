# SPDX-License-Identifier: MIT
# shellcheck shell=bash
# What the tests of packages share.  A test is a function, and any command that fails in it ends the run.
# Each test begins with the state that the one before has left.
set -E
trap '[ "$BASH_SUBSHELL" != 0 ] || echo "FAILED: ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND" >&2' ERR

fail() {
	echo "FAILED: ${FUNCNAME[*]:1}: $*" >&2
	exit 1
}

run_tests() {
	local test began
	for test; do
		began=$SECONDS
		"$test"
		echo "ok  ${test//_/ } ($((SECONDS - began)) s)"
	done
}

# exits CODE COMMAND...: shows the output only if the code is another one.
exits() {
	local output code=0
	output=$("${@:2}" 2>&1) || code=$?
	[ "$code" = "$1" ] || fail "${*:2}: exit code $code instead of $1"$'\n'"$output"
}

quietly() { exits 0 "$@"; }

# prints TEXT COMMAND...: the command succeeds, and this is its whole output.
prints() {
	local output
	output=$("${@:2}") || fail "${*:2}: exit code $?"
	[ "$output" = "$1" ] || fail "${*:2}: \"$output\" instead of \"$1\""
}

# says PATTERN COMMAND...: a line of the output matches, whatever the exit code.
says() {
	local output
	output=$("${@:2}" 2>&1) || true
	grep -qE -e "$1" <<<"$output" || fail "${*:2}: no \"$1\" in"$'\n'"$output"
}

# within SECONDS COMMAND...: waits until the command succeeds.
within() {
	local deadline=$((SECONDS + $1))
	until ("${@:2}") >/dev/null 2>&1 || [ "$SECONDS" -ge "$deadline" ]; do
		sleep 0.2
	done
	"${@:2}" >/dev/null || fail "${*:2}: not within $1 s"
}
