#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Runs a command, and fails if AddressSanitizer or UBSan has reported anything in any of its processes.
#
#   tests/harness/sanitized.sh COMMAND...
#
# The result of a test is not enough: inboxd restarts a worker that a sanitizer has ended, and the test may then pass.
set -u
reports=$(mktemp -d "${TMPDIR:-/tmp}/inboxd-reports.XXXXXX") || exit 1
trap 'rm -rf "$reports"' EXIT
chmod 1777 "$reports" # Some tests run the daemon as another user.
export ASAN_OPTIONS=log_path=$reports/asan:verify_asan_link_order=0${ASAN_OPTIONS:+:$ASAN_OPTIONS}
export UBSAN_OPTIONS=log_path=$reports/ubsan:print_stacktrace=1${UBSAN_OPTIONS:+:$UBSAN_OPTIONS}

# The command runs in the background, so that a signal is handled at once.
"$@" &
trap 'kill -TERM $! 2>/dev/null; wait; exit 143' INT TERM HUP
wait $!
code=$?

mapfile -t found < <(grep -rlE 'ERROR: [A-Za-z]+Sanitizer|Sanitizer: CHECK failed|runtime error:' "$reports")
for report in "${found[@]:0:5}"; do
	echo "--- a sanitizer reports"
	head -n 40 "$report"
done
echo "${#found[@]} reports of sanitizers"
[ "${#found[@]}" -eq 0 ] || exit 1
exit "$code"
