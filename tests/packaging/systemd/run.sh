#!/bin/bash
# SPDX-License-Identifier: MIT
# The units are valid, as locked down as we say, and the instance is the same service once more.
# usage: run.sh BUILD-DIRECTORY
set -euo pipefail
cd "$(dirname "$0")/../../.."
build=$(realpath "$1")
work=$(mktemp -d "${TMPDIR:-/tmp}/inboxd-systemd.XXXXXX")
trap 'rm -rf "$work"' EXIT
failed=0

fail() {
	echo "check-systemd: $*" >&2
	failed=1
}

# verify wants the program to exist: the one that was just built stands in for the installed one.
for unit in inboxd.service inboxd@.service; do
	sed "s|/usr/sbin/inboxd|$build/inboxd|" "systemd/$unit" >"$work/$unit"
done
for unit in inboxd.service inboxd@pay.service; do
	systemd-analyze verify --man=no "$work/$unit" >"$work/log" 2>&1 || fail "$unit is not valid"
	# Lines about units of the system are not ours to mend.
	if grep -F inboxd "$work/log"; then
		fail "systemd-analyze verify has something to say about $unit"
	fi
done

# Each example by itself: a typing error in a drop-in is a warning, and changes nothing.
for example in systemd/examples/*.conf; do
	name=${example##*/}
	install -D -m 0644 "$example" "$work/$name/inboxd.service.d/$name"
	cp "$work/inboxd.service" "$work/$name/"
	systemd-analyze verify --man=no "$work/$name/inboxd.service" >"$work/log" 2>&1 || fail "$example is not valid"
	if grep -F inboxd "$work/log"; then
		fail "systemd-analyze verify has something to say about $example"
	fi
	grep -qF "/inboxd.service.d/$name" "$example" || fail "$example does not say where it belongs"
done

for unit in inboxd.service inboxd@.service; do
	score=$(systemd-analyze security --offline=true "systemd/$unit" |
		sed -n 's/.*Overall exposure level for .*: \([0-9.]*\) .*/\1/p')
	awk -v score="${score:-10}" 'BEGIN { exit !(score <= 1.5) }' ||
		fail "exposure of $unit is ${score:-unknown}, more than 1.5"
	echo "exposure of $unit: $score"
done

# The manual's table has each directive that a program can notice, and no other.
unnoticed='Type|NotifyAccess|ExecReload|.*Sec|KillMode|Restart.*|OOMPolicy|(Runtime|Configuration)Directory|LoadCredential'
sed -n '/^### Sandbox/,/^##/p' docs/inboxd.8.md | grep '^|' >"$work/table"
sed -n '/^\[Service/,/^\[Install/s/^\([A-Za-z]*\)=.*/\1/p' systemd/inboxd.service | grep -vxE "$unnoticed" | sort -u |
	diff - <(cut -d '|' -f 2 "$work/table" | grep -oE '[A-Z][A-Za-z]+' | sort -u) ||
	fail "the unit (<) and the table Sandbox in docs/inboxd.8.md (>) differ"
for example in systemd/examples/*.conf; do
	grep -qF "${example##*/}" "$work/table" || fail "the table Sandbox does not name $example"
done

# Comments aside, the instance differs in its name and its places only.
sed -e 's| (%i)||' -e 's|/%i/|/|' -e 's|-%i||' -e 's|inboxd/%i|inboxd|' systemd/inboxd@.service |
	grep -v '^#' >"$work/instance"
grep -v '^#' systemd/inboxd.service | diff - "$work/instance" || fail "inboxd@.service is another service"

[ "$failed" = 0 ] && echo "check-systemd: ok"
exit "$failed"
