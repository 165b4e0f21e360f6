#!/bin/bash
# SPDX-License-Identifier: MIT
# Builds the container image from the package in build/deb/, as the archive build/image/inboxd.tar.
# Nothing is pulled, and the host's store of images is not touched.
# usage: build.sh VERSION [PACKAGE]...
set -euo pipefail
cd "$(dirname "$0")/../.."
umask 022
version=$1
shift
id=10001
out=$PWD/build/image
root=$out/work/root
release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)

logged() {
	"$@" >>"$out/log" 2>&1 || {
		tail -n 30 "$out/log" >&2
		exit 1
	}
}

if [ "$(id -u)" != 0 ]; then
	echo "make image needs root, for debootstrap" >&2
	exit 1
fi
rm -rf --one-file-system "$out"
mkdir -p "$out/work/context"
trap 'rm -rf --one-file-system "$out/work"' EXIT

echo "  installing Debian $release (see build/image/log)"
logged conf/image/root.sh "$release" "$root" systemd-standalone-{sysusers,tmpfiles} ca-certificates tzdata \
	build/deb/inboxd_*.deb "$@"
logged chroot "$root" groupmod --gid "$id" inboxd
logged chroot "$root" usermod --uid "$id" --home /nonexistent inboxd
# A volume that is mounted here gets this owner.
install -d -o "$id" -g "$id" "$root/var/lib/inboxd"
# Without a mounted configuration the container must fail, and not run the sample.
rm "$root/etc/inboxd/inboxd.yaml"
rm -rf "${root:?}"/{dev,usr/share/{info,locale,man}}/*
find "$root/usr/share/doc" -type f ! -name copyright -delete
find "$root" -type f -perm /6000 -exec chmod ug-s {} +
tar -C "$root" --numeric-owner -cf "$out/work/context/root.tar" .

# The format is Docker's, because that of OCI has no health check.
buildah=(buildah --root "$out/work/store" --runroot "$out/work/run" --storage-driver vfs)
logged "${buildah[@]}" build --format docker --pull-never --isolation chroot --build-arg VERSION="$version" \
	--build-arg ID="$id" --file "$PWD/conf/image/Containerfile" --tag inboxd "$out/work/context"
logged "${buildah[@]}" push inboxd "docker-archive:$out/inboxd.tar:localhost/inboxd:$version"
echo "  built: build/image/inboxd.tar (localhost/inboxd:$version)"
