#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Has spin go through every state of the models, as `checks` lists them, one check on each core.
# usage: run.sh [PATTERN]      only checks whose line matches this regular expression
# A check needs up to 3 GB of memory; what spin found stays in build/model/.
set -u
cd "$(dirname "$0")/../../.." || exit 1

# check EXPECTED MODEL KIND FLAG...: one line on standard output, beginning with "passed" or "failed".
check() {
	local expected=$1 model=$2 kind=$3 found errors work
	shift 3
	work=build/model/$(printf '%s' "$model" "$kind" "$@" | tr -c 'A-Za-z0-9_=' -)
	mkdir -p "$work"
	cp "tests/generated/model/$model.pml" "$work/"
	local compile=(-DSAFETY) run=()
	[ "$kind" = safety ] || compile=(-DNP -DNOFAIR) run=(-l)
	(
		cd "$work" && spin -a "$@" "$model.pml" &&
			gcc -O2 -w "${compile[@]}" -DCOLLAPSE -DMEMLIM=2900 -o pan pan.c && ./pan "${run[@]}" -m500000
	) >"$work/log" 2>&1
	errors=$(sed -n 's/.*errors: \([0-9]*\).*/\1/p' "$work/log" | tail -n 1)
	if grep -Eq 'truncated|max search depth|reached -DMEMLIM' "$work/log"; then
		found=incomplete
	elif [ -z "$errors" ]; then
		found=broken
	elif [ "$errors" -eq 0 ]; then
		found=ok
	else
		found=error
	fi
	if [ "$found" = "$expected" ]; then
		echo "passed  $expected $model $kind $*"
		rm -rf "$work"
	else
		echo "failed  $expected $model $kind $*: $found, see $work/log"
		grep -E '^(pan:|spin:.*[Ee]rror)' "$work/log" | head -n 1
	fi
}

if [ "${1:-}" = --one ]; then
	shift
	check "$@"
	exit
fi
mkdir -p build/model
grep -Ev '^(#|$)' tests/generated/model/checks | grep -E -- "${1:-}" |
	xargs -r -P "$(nproc)" -L 1 tests/generated/model/run.sh --one | tee build/model/results
passed=$(grep -c '^passed' build/model/results)
failed=$(grep -c '^failed' build/model/results)
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
