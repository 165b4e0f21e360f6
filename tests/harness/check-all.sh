#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# `make check-all`: runs each target whose name begins with "check", and the other tests; ends with a list of the results.
#
#   tests/harness/check-all.sh MAKE-COMMAND...
#
# With PART=2/3 in the environment, it runs the second of every three targets.
#
# make itself names the targets, so that a new one cannot be forgotten.  Each gets a make of its own: one make builds a
# shared prerequisite once, with the variables of the target that asks first.
set -u

# These targets are left out: check-all is this script, check-programs only builds, and the others only run their
# parts.  So is a target whose first prerequisite is another one.
NO_RUN=" check-all check-programs check-features check-crashes check-generated check-clients check-manual"
NO_RUN+=" check-packaging check-speed check-harness "
NEEDS_ROOT=" check-deb check-image "
OTHERS=(lint demo fuzz coverage bench-programs "VARIANT=asan check")

mapfile -t targets < <(env -u MAKEFLAGS LC_ALL=C "$@" --print-data-base --dry-run --no-builtin-rules help |
	sed -nE '/^[^ ]+: check-/d; s/^(check(-[^ :=]+)?):([^=].*)?$/\1/p' | LC_ALL=C sort -u)
[ "${#targets[@]}" -gt 0 ] || { echo "make names no target that begins with check" >&2; exit 1; }

make=
trap '[ -z "$make" ] || kill -TERM "$make" 2>/dev/null; wait; exit 143' INT TERM HUP
results=()
failed=0
IFS=/ read -r part parts <<<"${PART:-1/1}"
n=0
for target in "${targets[@]}" "${OTHERS[@]}"; do
	[[ $NO_RUN != *" $target "* ]] || continue
	[ $((n++ % parts + 1)) -eq "$part" ] || continue
	if [[ $NEEDS_ROOT = *" $target "* ]] && [ "$(id -u)" -ne 0 ]; then
		results+=("skipped  $target (needs root)")
		continue
	fi
	echo "=== make $target"
	begun=$SECONDS
	read -ra words <<<"$target"
	# make runs in the background, so that a signal is handled at once.  Without env it would ignore SIGINT there.
	env --default-signal=INT,QUIT "$@" --no-print-directory "${words[@]}" &
	make=$!
	if wait "$make"; then
		results+=("passed   $target ($((SECONDS - begun)) s)")
	else
		results+=("FAILED   $target ($((SECONDS - begun)) s)")
		failed=$((failed + 1))
	fi
done

printf '%s\n' "" "${results[@]}" "check-all: $failed of ${#results[@]} targets failed"
[ "$failed" -eq 0 ]
