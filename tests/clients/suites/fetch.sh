#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Unpacks a package of Debian into DIR/PACKAGE, unless an earlier run has done so.  Of a source package it takes the
# upstream archive.  It needs no root, and changes neither the machine's apt sources nor its package lists.
#
#   tests/clients/suites/fetch.sh DIR source|binary PACKAGE
#   tests/clients/suites/fetch.sh DIR source PACKAGE RELEASE    takes it from another release, such as trixie
set -euo pipefail
mkdir -p "$1"
top=$(cd "$1" && pwd)
kind=$2
package=$3
release=${4:-}
to=$top/$package

apt_get() {
	apt-get -q -o Acquire::Retries=3 -o Acquire::Languages=none -o Dir::Etc::SourceList=/dev/null \
		-o Dir::Etc::SourceParts="$top/apt/sources" -o Dir::State::Lists="$top/apt/lists" -o Dir::Cache="$top/apt" \
		-c "$top/apt/apt.conf" "$@"
}

# Each entry for binary packages gets a twin for source packages.
copy_sources() {
	local list='' parts='' file
	eval "$(apt-config shell list Dir::Etc::SourceList/f parts Dir::Etc::SourceParts/d)"
	rm -rf "$top/apt/sources"
	mkdir -p "$top/apt/lists/partial"
	mkdir -m 700 "$top/apt/sources" # An address may contain a password.
	for file in "$list" "$parts"*.list; do
		[ ! -r "$file" ] || sed -nE '/^\s*deb\s/ { p; s/deb/deb-src/p; }' "$file" - <<<''
	done >"$top/apt/sources/all.list"
	for file in "$parts"*.sources; do
		[ ! -r "$file" ] || sed -E 's/^Types:.*/Types: deb deb-src/I' "$file" >"$top/apt/sources/${file##*/}"
	done
	# The machine's hooks would work on the machine's caches.
	printf '#clear APT::Update::%s;\n' Pre-Invoke Post-Invoke Post-Invoke-Success >"$top/apt/apt.conf"
}

# The other release comes from the mirror of the machine's own release.
use_release() {
	local codename mirror
	codename=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
	# shellcheck disable=SC2016
	mirror=$(apt_get indextargets --no-release-info --format '$(RELEASE) $(REPO_URI)' |
		awk -v codename="$codename" '($1 == codename || $1 == "stable") && !found++ { print $2 }')
	rm "$top"/apt/sources/*
	echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:?} $release main" \
		>"$top/apt/sources/all.list"
}

installed=$(dpkg-query -W -f '${db:Status-Status} ${source:Package} ${source:Version}\n' |
	awk -v source="$package" '$1 == "installed" && $2 == source { version = $3 } END { print version }')
[ -z "$release" ] || installed=
wanted="${release:-$(cat /etc/debian_version)} $installed"
[ "$(cat "$to/.unpacked" 2>/dev/null)" != "$wanted" ] || exit 0

rm -rf "$to"
mkdir -p "$to/.download"
cd "$to/.download"
copy_sources
[ -z "$release" ] || use_release
# A repository of a third party may have no source packages.
apt_get update || true
if [ "$kind" = binary ]; then
	apt_get download "$package"
	dpkg-deb --extract ./*.deb ..
else
	# The archive may no longer have the installed version.
	apt_get source --download-only --tar-only --only-source "$package${installed:+=$installed}" ||
		{ rm -f ./* && apt_get source --download-only --tar-only --only-source "$package"; }
	rm -f ./*.asc
	tar -xf ./*.orig.tar.* -C .. --strip-components=1 --no-same-owner
fi
rm -r "$to/.download"
echo "$wanted" >"$to/.unpacked"
