#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Is sourced.  micromamba installs packages from conda-forge, once, into INBOXD_TEST_CACHE.  Servers that root starts run
# as other users, who must be able to read that directory.

cache_directory() {
	local cache=${XDG_CACHE_HOME:-$HOME/.cache}/inboxd-test
	[ "$(id -u)" -ne 0 ] || cache=/var/cache/inboxd-test
	echo "${INBOXD_TEST_CACHE:-$cache}"
}

# Prints the directory into which these packages are installed together.  It has the name of the first one.
prefix_of() {
	local cache
	cache=$(cache_directory)
	local prefix=$cache/${1/=/-}
	if [ ! -e "$prefix/.whole" ]; then
		if ! command -v micromamba >/dev/null; then
			echo "this target needs micromamba to install $1: put it into PATH" >&2
			return 1
		fi
		echo "installing $* into $prefix" >&2
		rm -rf "$prefix"
		(umask 022 && mkdir -p "$cache" &&
			micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$@" >&2 &&
			touch "$prefix/.whole") || return 1
	fi
	echo "$prefix"
}

# offer_gcc ROOT PREFIX NAME...: puts the compilers of PREFIX into /usr/local/bin of the Debian in ROOT.  They use its
# headers, libraries and linker, but Debian 12's assembler is too old.  The built-in specs add no run path to programs.
offer_gcc() {
	local name
	mkdir -p "$1/usr/local/libexec/gcc"
	ln -sf "$2/bin/x86_64-conda-linux-gnu-as" "$1/usr/local/libexec/gcc/as"
	for name in "${@:3}"; do
		install -m 0755 /dev/stdin "$1/usr/local/bin/$name" <<-END
			#!/bin/sh
			exec $2/bin/x86_64-conda-linux-gnu-$name --sysroot=/ -B/usr/local/libexec/gcc/ -B/usr/bin/ \\
				-specs=builtin.specs "\$@"
		END
	done
}
