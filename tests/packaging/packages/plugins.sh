#!/bin/bash
# SPDX-License-Identifier: MIT
# An author of plugins works with the installed packages and the real unit.  boot.sh runs this in its container.
set -euo pipefail
cd "$(dirname "$0")/../../.."
. tests/packaging/packages/common.sh
. tests/packaging/packages/service.sh
prints systemd-nspawn systemd-detect-virt --container
cp -R Makefile ./*.md LICENSE conf docs sql src systemd tests /usr/src/
cd /usr/src

as_author() { runuser -u author -- "$@"; }
order() { quietly inboxctl publish "$1" \
	-m "{\"type\": \"order.placed\", \"id\": \"$2\", \"customer\": \"$3\", \"lines\": []}"; }
purchases() { sql "SELECT count(*) FROM purchase WHERE id = '$1'"; }
parked_id() { sql "SELECT id FROM messaging.parked_view WHERE key = '$1' AND state = 'failed'" | grep .; }
runs() { says "^$1 +$1 +[0-9a-f]{12} +$2 +$3" inboxctl status; }
has_sanitizer() { grep -q libasan "/proc/$(pid_of 'worker in_c ')/maps"; }

ship() {
	quietly as_author make -C "$1" "${@:2}"
	quietly make -C "$1" -o "$1.so" install
	quietly systemctl reload inboxd
}

install_and_start() {
	quietly make deb
	DEBIAN_FRONTEND=noninteractive quietly apt-get install -y --no-install-recommends ./build/deb/inboxd{,-dev}_*.deb
	test -s "$(pkg-config --variable=bindingdir inboxd)/inboxd.rs"
	useradd --create-home author
	chmod 700 /home/author
	cd /home/author
	as_author mkdir .cargo
	printf '%s\n' 'source.crates-io.replace-with = "debian"' 'source.debian.directory = "/usr/share/cargo/registry"' \
		>.cargo/config.toml
	set_up_service
	quietly sql "$(cat /usr/src/src/bindings/project/schema.sql); INSERT INTO customer VALUES ('ann', 9), ('bob', 9)"
	systemctl start inboxd
}

# author LANGUAGE NAME SOURCE CRASH [STOP]: version 2 has the line CRASH, which ends it for the customer bob.
# The command STOP makes gdb stop at an exception or a panic.
author() {
	local name=$2 source=$2/$3 began=$SECONDS line id
	quietly as_author inboxctl init "$1" "$name"
	quietly as_author make -C "$name" test
	echo "    $1: tested after $((SECONDS - began)) s"
	echo "consumers: {$name: {queue: $name, topology: {}, handler: $name, key: json:/id, outbox: true," \
		"options: {provider: none}, route: json:/type, routes: {order.placed: {}}," \
		"history: {keep: 1d}, crash_limit: 1, retry: {immediate: 0, delays: []}}}" >"/etc/inboxd/conf.d/$name.yaml"
	ship "$name"
	within 30 runs "$name" '1[.0]*' current

	line=$(grep -niE -m1 'count\((in, )?"lines"' "$source" | cut -d: -f1)
	as_author sed -i "${line}i $4" "$source"
	as_author sed -i -E '/^serde/!s/(ersion[ =:(]+)"1[.0]*"/\1"2.0.0"/' "$source" "$name"/*.toml 2>/dev/null || true
	ship "$name" CFLAGS='-O0 -g' CXXFLAGS='-O0 -g' CARGO_PROFILE_RELEASE_OPT_LEVEL=0
	within 30 runs "$name" 2.0.0 current
	order "$name" "$name-1" ann
	order "$name" "$name-2" bob
	within 30 parked_id "$name-2"
	id=$(parked_id "$name-2")
	says "#[0-9]+ .*$3:$line" inboxctl parked show "$id"
	says "Breakpoint 1, " inboxctl try --parked "$id" --gdb <<<"break ${3##*/}:$line"$'\nrun\nkill\nquit'
	says '\(gdb\) #0 ' inboxctl try --parked "$id" --gdb <<<"${5-}"$'\nrun\nbt\nkill\nquit'

	quietly inboxctl rollback "$name"
	quietly inboxctl parked retry --consumer "$name" --build 2.0.0 --yes
	quietly inboxctl replay --consumer "$name" --build 2.0.0 --yes
	within 30 prints 1 purchases "$name-2"
	within 30 prints 2 purchases "$name-1"
	says '[0-9]+ same' inboxctl rehearse --consumer "$name" --new-handler "$name/$name.so"
}

a_plugin_in_c() { author c in_c in_c.c 'if (name[0] == 98) *(volatile int *)inboxd_state(in) = 1;'; }
a_plugin_in_cxx() { author c++ in_cxx in_cxx.cc 'if (name == "bob") throw std::range_error("bob");' 'catch throw'; }
a_plugin_in_rust() { author rust in_rust src/lib.rs 'assert!(customer != "bob");' 'break rust_panic'; }
a_plugin_in_go() { author go in_go main.go 'if order.Customer == "bob" { panic(order.Customer) }' 'break runtime.gopanic'; }

a_refused_file_survives_a_restart() {
	echo broken >/usr/lib/inboxd/handlers/in_c.so
	exits 1 systemctl reload inboxd
	systemctl restart inboxd
	within 30 runs in_c 1 fallback
	order in_c after-restart bob
	within 30 prints 1 purchases after-restart
}

a_secret_is_a_credential_of_the_service() {
	sed -i 's/{.name = "max_lines"/{.name = "token", .type = INBOXD_SECRET, .help = "a token"}, &/
		s/^if (name.*/if (strcmp(inboxd_string(inboxd_options(in), "token"), "sesame")) return INBOXD_REJECT;/' in_c/in_c.c
	sed -i 's/provider: none/&, token: partner/' /etc/inboxd/conf.d/in_c.yaml
	install -m 0600 /dev/stdin /etc/credstore/inboxd.partner <<<sesame
	install -D -m 0644 /dev/stdin /etc/systemd/system/inboxd.service.d/partner.conf <<-END
		[Service]
		LoadCredential=partner:inboxd.partner
	END
	quietly as_author make -C in_c
	quietly make -C in_c install
	systemctl daemon-reload
	quietly inboxd --check --connect
	quietly inboxctl try in_c - --body <<<'{"type": "order.placed", "id": "tried", "customer": "bob", "lines": []}'
	systemctl restart inboxd
	quietly systemctl reload inboxd
	order in_c with-secret bob
	within 30 prints 1 purchases with-secret
}

a_sanitizer_runs_with_the_drop_in() {
	install -D -m 0644 /usr/share/doc/inboxd/examples/debug.conf /etc/systemd/system/inboxd.service.d/debug.conf
	systemctl daemon-reload
	systemctl restart inboxd
	as_author sed -i 's/^if (strcmp.*/if (name[0] == 98) ((volatile char *)malloc(1))[strlen(name)] = 0;/
		1a #include <stdlib.h>' in_c/in_c.c
	ship in_c CFLAGS='-g -fsanitize=address,undefined'
	within 60 has_sanitizer
	order in_c sanitized bob
	within 60 parked_id sanitized
	says 'heap-buffer-overflow|insufficient space' inboxctl parked show "$(parked_id sanitized)"
}

run_tests install_and_start a_plugin_in_c a_plugin_in_cxx a_plugin_in_rust a_plugin_in_go \
	a_refused_file_survives_a_restart a_secret_is_a_credential_of_the_service a_sanitizer_runs_with_the_drop_in
