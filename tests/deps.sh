#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Sees to it that Debian's packages for what comes next are there.
#
#   tests/deps.sh PURPOSE...       installs them
#   tests/deps.sh list PURPOSE...  names them
#
# The purposes are the cases at the end.  lint-new is what finds the new files; it then asks for the linters of their
# languages: lint-c, ...
# As root it installs what is missing; otherwise it prints the one line that would, and fails.  The servers that come
# along are not started by it.  Debian's GCC and Node.js are too old, so it installs neither.
set -euo pipefail

# package, and how to tell that it is there where another one may give the same (a newer Go, say).
BUILD="
binutils        command -v ld
libc6-dev       -
make            -
pkg-config      command -v pkg-config
librabbitmq-dev -
libpq-dev       -
libyaml-dev     -
libsystemd-dev  -
libssl-dev      -
libmicrohttpd-dev -
libcurl4-openssl-dev pkg-config --exists libcurl
uthash-dev      -
zlib1g-dev      -
libdw-dev       -
valgrind-if-available -
"
DEMO="
postgresql       ls /usr/lib/postgresql/*/bin/postgres
rabbitmq-server  -
python3          command -v python3
procps           command -v pgrep
python3-pika     -
python3-psycopg2 -
"
UNIT="
check -
"
HARNESS="$DEMO
postgresql-client command -v psql
python3-yaml      -
"
CHECK="$UNIT$HARNESS
git               command -v git
xz-utils          command -v xz
pgbouncer         -
locales           -
tzdata            -
lowdown           command -v lowdown
man-db            command -v man
python3-jsonschema -
"
PUBLISHERS="
amqp-tools        -
python3-celery    -
mosquitto-clients -
python3-qpid-proton -
php-cli           command -v php
php-amqp          -
php-xml           -
php-symfony-amqp-messenger -
php-symfony-property-access -
php-symfony-serializer -
nodejs            command -v node
npm               command -v npm
ca-certificates   -
"
DRIVERS="
golang-go                      command -v go
golang-github-jackc-pgx-v4-dev -
golang-github-lib-pq-dev       -
python3-psycopg                -
python3-asyncpg                -
python3-sqlalchemy             -
php-cli                        command -v php
php-pgsql                      -
ruby-pg                        -
libdbd-pg-perl                 -
nodejs                         command -v node
npm                            command -v npm
ca-certificates                -
"
PLUGINS="
clang-22        -
libc++-22-dev   -
libc++abi-22-dev -
libpython3-dev  -
rustc           command -v rustc
cargo           command -v cargo
rust-clippy     cargo clippy --version
librust-serde-derive-dev -
librust-serde-json-dev -
golang-go       command -v go
golang-github-jackc-pgx-v4-dev -
golang-github-lib-pq-dev -
locales         -
gdb             command -v gdb
valgrind        command -v valgrind
linux-perf      command -v perf
default-jdk-headless command -v javac
nodejs          command -v node
php-cli         command -v php
tzdata          -
"
OTHER_SUITES="
bzip2          -
xz-utils       -
nodejs         command -v node
python3-django -
node-async     -
node-bluebird  -
node-co        -
node-split2    -
node-xtend     -
"
MODEL="
binutils  command -v ld
libc6-dev -
spin      -
"
BENCH="
golang-go                             command -v go
golang-github-rabbitmq-amqp091-go-dev -
golang-github-jackc-pgx-v4-dev        -
nodejs                                command -v node
npm                                   command -v npm
ca-certificates                       -
python3-celery                        -
amqp-tools                            -
"
DEB="
build-essential -
debhelper       -
lowdown         -
"
IMAGE="
debootstrap -
buildah     -
netavark    -
"
PACKAGES="
debootstrap       -
systemd-container -
podman            -
runc              command -v runc
procps            -
"
LINT="
clang-22           -
clang-format-22    -
clang-tidy-22      -
cppcheck           -
lcov               -
libclang-rt-22-dev -
shellcheck         -
"

# Each folder of tests/clients/applications names the packages that it needs, one in a line.
of_applications() {
	(cd "$(dirname "$0")/clients/applications" && sed '/^#/d; s/^[^ ]*$/& -/' "${@/%//packages.txt}")
}

is_there() {
	local package=$1 test=$2
	if [ "$test" = - ]; then
		[ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ]
	else
		sh -c "$test" >/dev/null 2>&1
	fi
}

missing_of() {
	local package test
	while read -r package test; do
		[ -z "$package" ] || is_there "$package" "$test" || printf '%s ' "$package"
	done <<<"$1"
}

# Packages of servers ask policy-rc.d before they start anything; ours says no, unless there is one.
forbid_starts() {
	local policy=/usr/sbin/policy-rc.d
	[ ! -e "$policy" ] || return 0
	# shellcheck disable=SC2064
	trap "rm -f $policy" EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM
	printf '#!/bin/sh\nexit 101\n' >"$policy"
	chmod 755 "$policy"
}

install_missing() {
	forbid_starts
	export DEBIAN_FRONTEND=noninteractive
	local options=(-q -y -o DPkg::Lock::Timeout=300 -o Acquire::Retries=3 -o Dpkg::Use-Pty=0)
	local log
	log=$(mktemp)
	echo "installing: $* (what apt-get says: $log)"
	# apt-get refuses to work after an interrupted installation, until that is completed.
	dpkg --configure --pending >/dev/null 2>&1 || true
	if ! { apt-get "${options[@]}" update && apt-get "${options[@]}" install --no-install-recommends "$@"; } \
		>"$log" 2>&1; then
		tail -n 40 "$log" >&2
		return 1
	fi
	rm -f "$log"
	if [ -d /run/systemd/system ] && [[ " $* " =~ \ (postgresql|rabbitmq-server)\  ]]; then
		echo "note: PostgreSQL and RabbitMQ were not started, but may be enabled for the next boot;"
		echo "      systemctl disable postgresql rabbitmq-server epmd.socket   turns that off"
	fi
}

just_list=
if [ "${1:-}" = list ]; then
	just_list=1
	shift
fi
wanted=
for purpose in "${@:-}"; do
	case $purpose in
	build) wanted+=$BUILD ;;
	demo) wanted+=$BUILD$DEMO ;;
	unit) wanted+=$UNIT ;;
	check) wanted+=$BUILD$CHECK ;;
	publishers) wanted+=$BUILD$CHECK$PUBLISHERS ;;
	drivers) wanted+=$BUILD$CHECK$DRIVERS ;;
	docs) wanted+=$'php-cli command -v php\nphp-pgsql -\nnodejs command -v node\nnpm command -v npm\nca-certificates -\n' ;;
	harness) wanted+=$HARNESS ;;
	frameworks) wanted+=$HARNESS$(of_applications node php python) ;;
	applications) wanted+=$HARNESS$'pgbouncer -\n'$(of_applications addresses node php python) ;;
	plugins) wanted+=$HARNESS$PLUGINS ;;
	environment) wanted+=$'libevent-dev -\npython3-asyncpg -\npython3-msgpack -\npython3-protobuf -\npython3-psycopg -\n' ;;
	pooler) wanted+=$HARNESS$'pgbouncer -\n' ;;
	poolers) wanted+=$BUILD$CHECK$'haproxy -\nlibevent-dev -\npgpool2 -\n' ;;
	kills) wanted+=$HARNESS$'python3-celery -\n' ;;
	suites) wanted+=$BUILD$HARNESS$OTHER_SUITES ;;
	systemd) wanted+="systemd command -v systemd-analyze" ;;
	monitoring) wanted+=$HARNESS$'prometheus command -v promtool\n' ;;
	page) wanted+=$HARNESS$'chromium -\nchromium-driver -\npython3-selenium -\nfonts-inter -\nfonts-dejavu-core -\n' ;;
	completion) wanted+=$'python3 command -v python3\nzsh command -v zsh' ;;
	instructions) wanted+=$DEMO"valgrind command -v valgrind" ;;
	mutants) wanted+=$BUILD$CHECK$'clang-22 -\nlibclang-rt-22-dev -\nlld-22 -\nllvm-22 -\n' ;;
	model) wanted+=$MODEL ;;
	bench) wanted+=$BUILD$HARNESS$BENCH ;;
	deb) wanted+=$BUILD$DEB ;;
	image) wanted+=$IMAGE ;;
	packages) wanted+=$DEMO$PACKAGES ;;
	lint) wanted+=$BUILD$UNIT$LINT ;;
	lint-new) wanted+="$BUILD"$'git command -v git\npython3 command -v python3' ;;
	lint-c) wanted+=$'clang-format-22 -\nclang-tidy-22 -\ncppcheck -\ncheck -' ;;
	lint-shell) wanted+="shellcheck -" ;;
	lint-python) wanted+=$'flake8 -\nmypy -' ;;
	lint-javascript) wanted+="nodejs command -v node" ;;
	lint-go) wanted+="golang-go command -v gofmt" ;;
	lint-java) wanted+="default-jdk-headless command -v javac" ;;
	lint-rust) wanted+="rustfmt command -v rustfmt" ;;
	lint-php) wanted+="php-cli command -v php" ;;
	lint-ruby) wanted+="ruby command -v ruby" ;;
	lint-perl) wanted+="libperl-critic-perl -" ;;
	lint-yaml) wanted+="yamllint -" ;;
	*)
		echo "usage: $0 [list] $(sed -n 's/^\t\([a-z-]*\)) .*/\1/p' "$0" | paste -sd'|')..." >&2
		exit 64
		;;
	esac
	wanted+=$'\n'
done
wanted=$(awk 'NF && !seen[$1]++' <<<"$wanted")
names=$(awk 'NF { printf "%s%s", n++ ? " " : "", $1 }' <<<"$wanted")

if [ -n "$just_list" ]; then
	echo "$names"
	exit 0
fi
if [[ " $names " = *" nodejs "* ]] && ! node -e 'process.exit(+(parseInt(process.versions.node) < 26))' 2>/dev/null; then
	echo "this target needs Node.js 26 or newer, with npm: put it into PATH" >&2
	exit 1
fi
if ! command -v dpkg-query >/dev/null; then
	echo "not a Debian: nothing is checked; wanted are, by Debian's names: $names" >&2
	exit 0
fi
read -ra missing <<<"$(missing_of "$wanted")"
[ "${#missing[@]}" -gt 0 ] || exit 0
if [ "$(id -u)" -ne 0 ]; then
	echo "missing packages; this installs them:" >&2
	echo "  sudo apt-get install -y --no-install-recommends ${missing[*]}" >&2
	exit 1
fi
install_missing "${missing[@]}"
