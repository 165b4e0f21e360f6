#!/bin/bash
# SPDX-License-Identifier: MIT
# Boots a Debian with PostgreSQL and RabbitMQ in a container without network, and runs deb.sh or COMMAND there.
# The root is kept in build/packages/ for the next time; what the container writes is thrown away.
# usage: boot.sh RELEASE [COMMAND...]
set -euo pipefail
cd "$(dirname "$0")/../../.."
. tests/packaging/packages/common.sh
. tests/harness/conda.sh
release=$1
shift
out=$PWD/build/packages/$release
nspawn='' init='' compiler='' cgroups=()

make_root() {
	local packages
	packages="$(tests/deps.sh list deb) lintian systemd systemd-sysv dbus procps postgresql rabbitmq-server"
	packages+=" python3 python3-psycopg2 gdb cargo librust-serde-derive-dev librust-serde-json-dev golang-go"
	[ "$(cat "$out/packages" 2>/dev/null)" != "$packages" ] || return 0
	echo "installing Debian $release (see $out/root.log)"
	rm -rf --one-file-system "$out"
	mkdir -p "$out"
	chmod 700 "$out"
	# shellcheck disable=SC2086
	conf/image/root.sh "$release" "$out/root" $packages >"$out/root.log" 2>&1 ||
		fail "$(tail -n 30 "$out/root.log")"
	echo "$packages" >"$out/packages"
}

# The container's systemd takes over the control group that it is started in, so it gets a new one.
make_cgroups() {
	local top own
	while read -r top own; do
		[ -e "$top/cgroup.procs" ] || continue
		cgroups+=("$top$(sed -n "s/^[0-9]*:$own://p" /proc/self/cgroup)/inboxd-test-$$")
		mkdir "${cgroups[-1]}"
	done <<-END
		/sys/fs/cgroup
		/sys/fs/cgroup/unified
		/sys/fs/cgroup/systemd name=systemd
	END
}

boot() {
	local cgroup
	for cgroup in "${cgroups[@]}"; do
		echo "$BASHPID" >"$cgroup/cgroup.procs"
	done
	exec setpriv --pdeathsig TERM systemd-nspawn --boot --register=no --keep-unit --private-network \
		--volatile=overlay --link-journal=no --console=read-only --machine "inboxd-test-$$" \
		--hostname localhost --directory "$out/root" --bind-ro "$PWD:/mnt" --bind-ro "$compiler:/opt/gcc"
}

inside() {
	nsenter --target "$init" --all env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 "$@"
}

has_booted() {
	init=$(pgrep -P "$nspawn" -x systemd) && inside systemctl is-active multi-user.target
}

clean_up() {
	if [ -n "$nspawn" ]; then
		inside journalctl --no-pager >"$out/journal.log" 2>&1 || true
		kill -KILL "${init:-$nspawn}" 2>/dev/null || true
		wait "$nspawn" || true
	fi
	[ "${#cgroups[@]}" = 0 ] || find "${cgroups[@]}" -depth -type d -delete
}

[ "$(id -u)" = 0 ] || fail "a container needs root"
trap clean_up EXIT
make_root
# Debian's compiler is too old.  This one is mounted at /opt/gcc.
compiler=$(prefix_of gcc_impl_linux-64=16)
offer_gcc "$out/root" /opt/gcc cc
make_cgroups
echo "booting Debian $release (see $out/boot.log and journal.log)"
boot </dev/null >"$out/boot.log" 2>&1 &
nspawn=$!
within 180 has_booted
inside "${@:-/mnt/tests/packaging/packages/deb.sh}" || exit
echo "check-deb: $release ok"
