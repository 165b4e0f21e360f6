#!/bin/bash
# SPDX-License-Identifier: MIT
# Makes a minimal Debian in DIRECTORY, with updates and with the packages that are named, or given as files.
# The sources are those that this host's apt uses for Debian, or MIRROR and SECURITY_MIRROR.  Neither they
# nor the host's name and resolver stay in the result.
# usage: root.sh RELEASE DIRECTORY [PACKAGE | FILE.deb]...
set -euo pipefail
umask 022

# With namespaces of its own, no mount and no process of the installation outlives this script.
[ $$ = 1 ] || exec unshare --mount-proc --pid --kill-child "$0" "$@"
trap 'exit 130' INT TERM
release=$1
root=$2
shift 2

host_mirror() {
	# shellcheck disable=SC2016
	apt-get indextargets --format '$(REPO_URI)' "Label: $1" | sed -n '\,^\(https\?\)://,p' | sed -n 1p
}

in_root() {
	env -u TMPDIR LC_ALL=C DEBIAN_FRONTEND=noninteractive chroot "$root" "$@"
}

mirror=${MIRROR:-$(host_mirror Debian)}
security=${SECURITY_MIRROR:-$(host_mirror Debian-Security)}
if [ -z "$mirror" ] || [ -z "$security" ]; then
	echo "apt names no mirror of Debian or of its security updates: run apt-get update," \
		"or set MIRROR and SECURITY_MIRROR" >&2
	exit 1
fi
eval "$(apt-config shell http_proxy Acquire::http::Proxy https_proxy Acquire::https::Proxy)"
export http_proxy https_proxy

debootstrap --variant=minbase "$release" "$root" "$mirror"

printf 'deb %s %s main\n' "$mirror" "$release" "$security" "$release-security" >"$root/etc/apt/sources.list"
printf '#!/bin/sh\nexit 101\n' | install -m 0755 /dev/stdin "$root/usr/sbin/policy-rc.d"
cp /etc/hosts "$root/etc/hosts"
mount -t proc proc "$root/proc"
packages=()
for package; do
	if [[ $package = *.deb ]]; then
		cp "$package" "$root/tmp/"
		package=/tmp/${package##*/}
	fi
	packages+=("$package")
done
apt=(apt-get -q -y -o Acquire::Retries=3 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-unsafe-io)
in_root "${apt[@]}" update --error-on=any
in_root "${apt[@]}" upgrade
in_root "${apt[@]}" install --no-install-recommends "${packages[@]}"

find "$root"/{tmp,var/cache/apt,var/lib/apt/lists,var/log} -type f -delete
rm -f "$root"/etc/{apt/sources.list,hostname,resolv.conf} "$root/usr/sbin/policy-rc.d"
echo '127.0.0.1 localhost' >"$root/etc/hosts"
