#!/bin/bash
# SPDX-License-Identifier: MIT
# Builds the packages for this host's release of Debian, from a copy of the sources in build/deb/.
# usage: build.sh VERSION-REVISION
set -euo pipefail
cd "$(dirname "$0")/../.."
umask 022
version=$1
out=$PWD/build/deb
time=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}

rm -rf "$out"
mkdir -p "$out/source"
cp -R Makefile README.md CHANGELOG.md CONTRIBUTING.md LICENSE conf docs sql src systemd "$out/source/"
cd "$out/source"
mv conf/debian debian
cp LICENSE debian/copyright
cat >debian/changelog <<END
inboxd ($version) unstable; urgency=medium

  * The changes are listed in changelog.gz.

 -- $(sed -n 's/^Maintainer: //p' debian/control)  $(date -u -R -d "@$time")
END

# The variables of the calling make, such as VARIANT or BINDIR, must not reach the package.
if ! env -i PATH="$PATH" DEB_BUILD_OPTIONS="${DEB_BUILD_OPTIONS:-}" \
	dpkg-buildpackage --build=binary --no-sign >"$out/log" 2>&1; then
	tail -n 30 "$out/log" >&2
	exit 1
fi
cd "$out"
rm -rf source
printf '  built: build/deb/%s\n' *.deb
