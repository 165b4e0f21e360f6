#!/bin/bash
# SPDX-License-Identifier: MIT
# Imitates a command of the pages, but needs no root and changes only the directory INBOXD_TEST_HOST.
# run.sh links it under the name of each command.  It refuses arguments that it does not know.
set -euo pipefail
host=$INBOXD_TEST_HOST
unit=$host/usr/local/lib/systemd/system/inboxd.service

run_make() {
	env -u MAKEFLAGS -u MAKELEVEL PATH="${PATH/"$host/bin:"/}" "$INBOXD_TEST_MAKE" --no-print-directory B="$INBOXD_TEST_BUILD" "$@"
}

# Sets up what the systemd unit gives the service.  Programs that root starts find the same by themselves.
enter_service() {
	local name file
	export PGUSER=inboxd RUNTIME_DIRECTORY=$host/run CREDENTIALS_DIRECTORY=$host/credentials
	while IFS=: read -r name file; do
		[ ! -e "$host/etc/credstore/$file" ] || ln -sf "$host/etc/credstore/$file" "$host/credentials/$name"
	done < <(sed -n 's/^LoadCredential=//p' "$unit")
}

# Prints the command lines of a setting of the unit.
commands_of() {
	sed -n "s/^$1=+\?//p" "$unit" | sed -E "s,/(usr/local|etc)/,$host&,g; s/[$][$]/$/g"
}

await() {
	until "$@" >/dev/null 2>&1; do
		[ "$SECONDS" -lt 60 ] || { echo "not within a minute: $*" >&2 && exit 1; }
		sleep 0.1
	done
}

has_ended() { ! grep -qs '^State:.[^Z]' "/proc/$(cat "$host/pid")/status"; }

start_service() {
	enter_service
	sh -c "exec $(commands_of ExecStart)" >>"$host/journal" 2>&1 &
	echo $! >"$host/pid"
	await inboxctl status
}

has_begun_to_consume() { [ "$(grep -c event=consuming "$host/journal")" -gt "$1" ]; }

reload_service() {
	local before
	before=$(grep -c event=consuming "$host/journal")
	enter_service
	MAINPID=$(cat "$host/pid") sh -ec "$(commands_of ExecReload)"
	await has_begun_to_consume "$before"
}

stop_service() {
	[ -e "$host/pid" ] || return 0
	has_ended || kill "$(cat "$host/pid")"
	await has_ended
	rm "$host/pid"
}

config=(-c "$host/etc/inboxd/inboxd.yaml")
[[ " $* " != *" -c "* ]] || config=()
case "${0##*/} $*" in
"make demo") INBOXD_DEMO_COUNT=200 run_make demo ;;
"make check") run_make help | grep '^  check ' ;; # the real target would run this test again
"make -C "*" test" | "make -C "*" install") unset PGUSER && PATH=$host/usr/local/bin:$PATH run_make "$@" ;;
"make deb") run_make install DESTDIR="$host/package" ;;
"apt-get install -y ./build/deb/inboxd_"*".deb ./build/deb/inboxd-dev_"*.deb)
	cp -R "$host/package/." "$host"
	echo "handlers: {directory: $host/usr/local/lib/inboxd/handlers}" >"$host/etc/inboxd/conf.d/place.yaml"
	sed -i "s,=/usr/local,=$host/usr/local," "$host/usr/local/lib/pkgconfig/inboxd.pc"
	;;
"apt-get install -y --no-install-recommends "*) dpkg-query --status "${@:4}" ;;
"runuser -u "*" -- "*) PGUSER=$2 exec "${@:4}" ;;
"rabbitmqctl "*) exec "$INBOXD_TEST_RABBITMQCTL" "$@" ;;
"inboxd "*) enter_service && exec "$host/usr/local/sbin/inboxd" "${config[@]}" "$@" ;;
"inboxctl "*) enter_service && exec "$host/usr/local/bin/inboxctl" "${config[@]}" "$@" ;;
"systemctl enable --now inboxd") start_service ;;
"systemctl restart inboxd") stop_service && start_service ;;
"journalctl -u inboxd "*) cat "$host/journal" ;;
"systemctl stop inboxd") stop_service ;;
"systemctl reload inboxd") reload_service ;;
*)
	echo "tests/manual/docs/command.sh does not know: ${0##*/} $*" >&2
	exit 64
	;;
esac
