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
