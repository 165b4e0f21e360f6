#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Runs a build, and shows one line of progress instead of a line for each file.  All else that the build prints, such
# as warnings and errors, goes to standard error.  If nothing is to be built, nothing is shown.
#
#   tests/manual/demo/progress.sh MAKE ARGUMENT...
set -uo pipefail
readonly STEPS='CC|AR|LD|SO' # the words of `say` in the Makefile

show() {
	local total=$1 begun=0 shown=0 is_open='' line
	while IFS= read -r line || [ -n "$line" ]; do
		if [[ ! $line =~ ^\ \ ($STEPS)\  ]]; then
			[ -z "$is_open" ] || echo
			is_open=
			printf '%s\n' "$line" >&2
			continue
		fi
		[ -n "$is_open" ] || printf 'compiling inboxd:'
		is_open=1
		begun=$((begun + 1))
		if [ "$total" -gt 0 ] && [ $((begun * 10 / total)) -gt "$shown" ]; then
			shown=$((begun * 10 / total))
			printf ' %d%%' $((shown * 10))
		fi
	done
	[ -z "$is_open" ] || echo
}

total=$("$@" --dry-run 2>/dev/null | grep -cE "^printf .* ($STEPS) ")
"$@" 2>&1 | show "$total"
