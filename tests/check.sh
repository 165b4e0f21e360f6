#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# `make check`: builds everything at once, runs the test programs and meanwhile the parts that are make
# targets of their own, and ends with the sums.
#
#   tests/check.sh BUILD FAULTS-BUILD MAKE-COMMAND...
set -u
here=$(cd "$(dirname "$0")" && pwd)
build=$1 faults=$2
shift 2
parts=(differential install examples docs)

case " ${MAKEFLAGS:-} " in
*" -j"* | *jobserver*) ;;
*) set -- "$@" "-j$(nproc)" ;;
esac
"$@" --no-print-directory check-programs || exit 1

pids=()
trap 'kill -TERM "${pids[@]}" 2>/dev/null; wait; exit 143' INT TERM HUP
(for part in "${parts[@]}"; do
	"$@" --no-print-directory "check-$part" >"$build/check-$part.log" 2>&1
	echo $? >"$build/check-$part.code"
done) &
pids+=($!)
# The programs with the longest tests first, so that no lane is left alone with one at the end.
"$here/run.sh" "$faults/tests/faults" "$build/tests/integration" "$build/tests/unit" >"$build/check.log" &
pids+=($!)
tail -n +1 -f --pid=$! "$build/check.log" 2>/dev/null | sed '/^[0-9]* passed, [0-9]* failed$/d' &
wait "${pids[@]}"
wait

read -r passed failed < <(sed -n 's/^\([0-9]*\) passed, \([0-9]*\) failed$/\1 \2/p' "$build/check.log" | tail -n 1)
failed=${failed:-1}
for part in "${parts[@]}"; do
	if [ "$(cat "$build/check-$part.code")" = 0 ]; then
		passed=$((passed + 1))
	else
		failed=$((failed + 1))
		printf 'check-%s failed:\n' "$part"
		tail -n 60 "$build/check-$part.log"
	fi
done
printf '%d passed, %d failed\n' "${passed:-0}" "$failed"
[ "$failed" -eq 0 ] && [ "${passed:-0}" -gt 0 ]
