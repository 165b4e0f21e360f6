#!/bin/bash
# SPDX-License-Identifier: MIT
# Installs into an empty root, twice, looks at every file and mode, and uninstalls.
# usage: run.sh MAKE BUILD-DIRECTORY
set -euo pipefail
cd "$(dirname "$0")/../../.."
make=$1
build=$2
root=$(mktemp -d "${TMPDIR:-/tmp}/inboxd-install.XXXXXX")
trap 'rm -rf "$root"' EXIT
failed=0

fail() {
	echo "check-install: $*" >&2
	failed=1
}

# The places of a make without any setting, so that nothing is compiled anew.
run_make() {
	env -u MAKEFLAGS -u MAKELEVEL "$make" --no-print-directory B="$build" DESTDIR="$root" "$@" >"$root.log" 2>&1 || {
		cat "$root.log" >&2
		exit 1
	}
	said=$(cat "$root.log")
	rm -f "$root.log"
}

# listing: kind, mode and path of everything, sorted.
listing() {
	(cd "$root" && find . -mindepth 1 -printf '%y %m %P\n' | sort -k3)
}

# adapter PLACE SOURCE
adapter() {
	find "$2" \( -name __pycache__ -o -name adapter.mk -o -name composer.json \) -prune -o -printf "%y %m usr/local/$1/%P\n" |
		sed 's,/$,,; s/^d .../d 755/; s/^f 6../f 644/; s/^f 7../f 755/'
}

expected() {
	local file
	cat <<-'END'
		d 755 etc
		d 755 etc/inboxd
		d 755 etc/inboxd/conf.d
		f 644 etc/inboxd/inboxd.yaml
		d 755 usr
		d 755 usr/local
		d 755 usr/local/bin
		f 755 usr/local/bin/inboxctl
		d 755 usr/local/include
		d 755 usr/local/include/inboxd
		d 755 usr/local/lib
		d 755 usr/local/lib/inboxd
		d 755 usr/local/lib/inboxd/handlers
		f 644 usr/local/lib/inboxd/handlers/exec.so
		f 644 usr/local/lib/inboxd/handlers/http.so
		f 644 usr/local/lib/inboxd/handlers/sql.so
		d 755 usr/local/lib/pkgconfig
		f 644 usr/local/lib/pkgconfig/inboxd.pc
		d 755 usr/local/lib/systemd
		d 755 usr/local/lib/systemd/system
		f 644 usr/local/lib/systemd/system/inboxd.service
		f 644 usr/local/lib/systemd/system/inboxd@.service
		d 755 usr/local/lib/sysusers.d
		f 644 usr/local/lib/sysusers.d/inboxd.conf
		d 755 usr/local/lib/tmpfiles.d
		f 644 usr/local/lib/tmpfiles.d/inboxd.conf
		d 755 usr/local/sbin
		f 755 usr/local/sbin/inboxd
		d 755 usr/local/share
		d 755 usr/local/share/doc
		d 755 usr/local/share/doc/inboxd
		d 755 usr/local/share/doc/inboxd/docs
		d 755 usr/local/share/doc/inboxd/examples
		d 755 usr/local/share/doc/inboxd/monitoring
		f 644 usr/local/share/doc/inboxd/monitoring/dashboard.json
		f 644 usr/local/share/doc/inboxd/monitoring/inboxd.rules.yaml
		f 644 usr/local/share/doc/inboxd/inboxd.schema.json
		f 644 usr/local/share/doc/inboxd/CHANGELOG.md
		f 644 usr/local/share/doc/inboxd/CONTRIBUTING.md
		f 644 usr/local/share/doc/inboxd/LICENSE
		f 644 usr/local/share/doc/inboxd/README.md
		d 755 usr/local/share/man
		d 755 usr/local/share/bash-completion
		d 755 usr/local/share/bash-completion/completions
		f 644 usr/local/share/bash-completion/completions/inboxctl
		l 777 usr/local/share/bash-completion/completions/inboxd
		d 755 usr/local/share/zsh
		d 755 usr/local/share/zsh/site-functions
		f 644 usr/local/share/zsh/site-functions/_inboxctl
		d 755 usr/local/share/inboxd/bindings
		f 644 usr/local/share/inboxd/bindings/inboxd.go
		f 644 usr/local/share/inboxd/bindings/inboxd.rs
	END
	for file in src/include/inboxd/*; do
		echo "f 644 usr/local/include/inboxd/${file##*/}"
	done
	for file in src/handlers/examples/* systemd/examples/*.conf conf/copy-keys.sh; do
		echo "f 644 usr/local/share/doc/inboxd/examples/${file##*/}"
	done
	adapter share/inboxd/python/inboxd src/adapters/python/inboxd
	adapter share/nodejs/inboxd src/adapters/node
	adapter share/php/Inboxd src/adapters/php
	file=lib/$(/usr/bin/python3 -c 'import sys; print("python%d.%d" % sys.version_info[:2])' || echo python3)
	printf 'd 755 usr/local/%s\n' share/{inboxd,inboxd/python,nodejs,php} "$file"{,/dist-packages}
	echo "l 777 usr/local/$file/dist-packages/inboxd"
	for file in docs/*; do
		echo "f 644 usr/local/share/doc/inboxd/$file"
	done
	for file in inboxctl.8 inboxd{.7,.8,.yaml.5,-claim.7,-handler.7,-trouble.7}; do
		echo "d 755 usr/local/share/man/man${file##*.}"
		echo "f 644 usr/local/share/man/man${file##*.}/$file"
	done | sort -u
}

# Under a umask that hides everything: modes are ours, not the user's.
(
	umask 077
	run_make install
)
diff <(expected | sort -k3) <(listing) || fail "install puts other files or modes than expected (< expected, > found)"

grep -q '^ExecStart=/usr/local/sbin/inboxd --config /etc/inboxd/inboxd.yaml$' \
	"$root/usr/local/lib/systemd/system/inboxd.service" || fail "the unit does not start what was installed"
if grep -rnE '@[A-Z]+@' "$root/usr/local/lib/pkgconfig" "$root/usr/local/lib/systemd"; then
	fail "a place was left open"
fi
version=$(PKG_CONFIG_PATH="$root/usr/local/lib/pkgconfig" pkg-config --modversion inboxd)
"$root/usr/local/sbin/inboxd" --version | grep -qF "$version" || fail "inboxd.pc says $version, inboxd --version does not"
[ "$(PKG_CONFIG_PATH="$root/usr/local/lib/pkgconfig" pkg-config --variable=handlerdir inboxd)" = \
	/usr/local/lib/inboxd/handlers ] || fail "inboxd.pc names another handlerdir"

# A man page has all words of its source in their order, and none of its marks.  whatis finds its name.
words() {
	LC_ALL=C tr -cs 'A-Za-z0-9' '\n' | LC_ALL=C tr '[:upper:]' '[:lower:]' | grep .
}
for page in "$root"/usr/local/share/man/*/*; do
	name=${page##*/}
	text=$(LC_ALL=C.UTF-8 MANWIDTH=80 man --warnings -l "$page" 2>"$root.log")
	[ ! -s "$root.log" ] || fail "$name: $(cat "$root.log")"
	rm -f "$root.log"
	# The source without title, pictures, comments, targets of links, fences and heads of tables.
	lost=$(diff --minimal <(sed -E '1d; /^!\[/d; s/<!--.*-->//; s/\]\([^)]*\)//g; /^ *```/d' "docs/$name.md" | tac |
		sed '/^|-/,+1d' | tac | words) <(words <<<"$text") | grep '^<' || true)
	[ -z "$lost" ] || fail "$name lacks words: $lost"
	! grep -E '`|[A-Za-z.]\*\*|\.md[#)]|<!--|@(heading|row|wide|tab)|/usr/(share/doc|lib)/inboxd' <<<"$text" ||
		fail "$name shows marks of Markdown, or a place of the package"
	unbroken=$(tr -d ' \n' <<<"$text")
	while read -r guide; do
		[[ $unbroken = *"[$guide]"* ]] || fail "$name does not name the guide $guide"
	done < <(grep -oP '\]\(\K[a-z-]+\.md' "docs/$name.md" | sort -u)
	[[ $(lexgrog "$page") = *"\"${name%.*} - "* ]] || fail "$name has no section NAME"
done

# Again, over an edited configuration and a handler of the user's.
echo "# edited" >>"$root/etc/inboxd/inboxd.yaml"
touch "$root/usr/local/lib/inboxd/handlers/own.so" "$root/etc/inboxd/conf.d/own.yaml"
cp "$root/etc/inboxd/inboxd.yaml" "$root.yaml"
run_make install
cmp "$root.yaml" "$root/etc/inboxd/inboxd.yaml" || fail "install overwrote an edited configuration"
rm -f "$root.yaml"

run_make uninstall
left=$(cd "$root" && find . -type f | sort | tr '\n' ' ')
[ "$left" = "./etc/inboxd/conf.d/own.yaml ./etc/inboxd/inboxd.yaml ./usr/local/lib/inboxd/handlers/own.so " ] ||
	fail "uninstall left: $left"

# Without lowdown everything else is installed.
rm -rf "${root:?}"/*
run_make install LOWDOWN=no-lowdown
diff <(expected | grep -v share/man | sort -k3) <(listing) || fail "install without lowdown puts other files"
[ "$(grep -c 'left out: the man pages' <<<"$said")" = 1 ] || fail "install without lowdown says: $said"

# Other places reach every file that names one.
env -u MAKEFLAGS "$make" -n B="$root/build" DESTDIR="$root" PREFIX=/opt/inboxd SYSCONFDIR=/opt/etc install |
	grep -F '/usr/local' && fail "PREFIX does not move everything"

# Every target and every variable that may be set is in the help.
help=$(env -u MAKEFLAGS "$make" --no-print-directory help-all)
makefiles=(Makefile conf/packages.mk tests/tests.mk tests/lint/lint.mk)
# shellcheck disable=SC2013 # a line of .PHONY has several names
for name in $(sed -n 's/^\.PHONY: //p; s/^\([A-Z_]*\) ?=.*/\1/p' "${makefiles[@]}"); do
	grep -qw -e "$name" <<<"$help" || fail "make help-all says nothing about $name"
done

[ "$failed" = 0 ] && echo "check-install: ok"
exit "$failed"
