#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Builds inboxd with GCC 16, and with the C library and the other libraries in the versions of RHEL 9.
#
#   tests/packaging/oldest/build.sh MAKE BUILD-DIRECTORY
#
# They come from conda-forge.  That lacks rabbitmq-c, uthash and the headers of libsystemd, so these are the host's.  The
# programs run with the host's C library, but are linked against the old one.
set -euo pipefail
make=$1
mkdir -p "$2"
build=$(realpath "$2")
# shellcheck source=tests/harness/conda.sh
. "$(dirname "$0")/../../harness/conda.sh"

[ "$(uname -m)" = x86_64 ] || { echo "this target needs an x86-64 machine" >&2 && exit 1; }
compiler=$(prefix_of gcc_impl_linux-64=16 sysroot_linux-64=2.34)
libraries=$(prefix_of elfutils=0.186 libsystemd0=249 libpq=14 openssl=3.0 yaml=0.2.5 libmicrohttpd=0.9)
curl=$(prefix_of libcurl=7.76) # It needs another OpenSSL than the others.

# The compiler sees only the files that are linked into this directory.
root=$build/root
rm -rf "$root"
mkdir -p "$root"/{include,lib,pkgconfig}

# Both directories have Kerberos, and a process must get all its libraries from one of them.
ln -sf "$curl"/lib/lib*.so.* "$root/lib/"
ln -sf "$libraries"/lib/lib*.so.* "$root/lib/"
ln -sf "$curl"/lib/libcurl.so.* "$root/lib/"

# offer PREFIX PACKAGE LIBRARIES HEADER...
offer() {
	local prefix=$1 package=$2 names=$3 name header libdir=$1/lib version
	shift 3
	if [ "$prefix" = /usr ]; then
		libdir=$(pkg-config --variable=libdir "$package")
		version=$(pkg-config --modversion "$package")
	else
		version=$(sed -n 's/^Version: *//p' "$libdir/pkgconfig/$package.pc")
	fi
	for name in $names; do
		ln -sf "$libdir/lib$name.so" "$root/lib/"
	done
	for header; do
		[ ! -e "$prefix/include/$header" ] || ln -sf "$prefix/include/$header" "$root/include/"
	done
	printf 'Name: %s\nDescription:\nVersion: %s\nCflags: -isystem %s\nLibs: -L%s -l%s\n' \
		"$package" "$version" "$root/include" "$root/lib" "${names// / -l}" >"$root/pkgconfig/$package.pc"
}

offer /usr librabbitmq rabbitmq rabbitmq-c amqp{,_framing,_ssl_socket,_tcp_socket}.h uthash.h utlist.h
offer /usr libsystemd systemd systemd
ln -sf "$libraries/lib/libsystemd.so.0" "$root/lib/libsystemd.so"
offer "$libraries" libpq pq libpq-fe.h postgres_ext.h pg_config_ext.h
offer "$libraries" yaml-0.1 yaml yaml.h
offer "$libraries" libssl ssl openssl
offer "$libraries" libcrypto crypto
offer "$libraries" libmicrohttpd microhttpd microhttpd.h
offer "$libraries" libdw "dw elf" elfutils dwarf.h gelf.h libelf.h
offer "$curl" libcurl curl curl
offer "$curl" zlib z zlib.h zconf.h

PKG_CONFIG_LIBDIR=$root/pkgconfig PKG_CONFIG_PATH='' "$make" --no-print-directory -j"$(nproc)" all B="$build" WERROR=1 \
	CC="$compiler/bin/x86_64-conda-linux-gnu-gcc" CFLAGS='' CPPFLAGS='' \
	LDFLAGS="-Wl,--allow-shlib-undefined,-rpath,$root/lib"
