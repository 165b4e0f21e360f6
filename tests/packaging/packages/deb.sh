#!/bin/bash
# SPDX-License-Identifier: MIT
# The life of the packages, from their build to their purge.  boot.sh runs this in its container.
set -euo pipefail
cd "$(dirname "$0")/../../.."
. tests/packaging/packages/common.sh
. tests/packaging/packages/service.sh
prints systemd-nspawn systemd-detect-virt --container
cp -R Makefile ./*.md LICENSE conf docs sql src systemd tests /usr/src/
cd /usr/src
export DEBIAN_FRONTEND=noninteractive

apt_get() {
	apt-get -y --no-install-recommends "$@" </dev/null >apt.log 2>&1 || fail "$(cat apt.log)"
	exits 1 grep -iE 'fail|error' apt.log
}

# Installs the same package under a higher version.
upgrade() {
	[ -d next ] || dpkg-deb --raw-extract build/deb/inboxd_*.deb next
	sed -i 's/^Version: .*/&.1/' next/DEBIAN/control
	quietly dpkg-deb --build next next.deb
	apt_get install ./next.deb
}

files_of_inboxd() {
	find /etc /usr /var /run -path /usr/src -prune -o -path '*inboxd*' -print | sort
}

the_packages_are_built_without_root_and_lintian_accepts_them() {
	chown -R nobody .
	quietly runuser -u nobody -- make deb
	quietly lintian --fail-on error,warning build/deb/*.changes
}

installation_and_upgrade_start_nothing() {
	apt_get install ./build/deb/inboxd{,-dev}_*.deb
	upgrade
	prints disabled property UnitFileState
	prints inactive property ActiveState
	prints '' journal
	quietly id inboxd
	quietly inboxd --check
	test -s "$(sed -n '1s|.*file://||p' "$config")"
}

a_purge_of_unused_packages_leaves_no_file() {
	apt_get purge inboxd inboxd-dev
	prints '' files_of_inboxd
	apt_get install ./build/deb/inboxd{,-dev}_*.deb
}

an_instance_runs_a_handler_that_is_built_with_the_dev_package() {
	local examples=/usr/share/doc/inboxd/examples
	cc -shared -fPIC -o "$(pkg-config --variable=handlerdir inboxd)/ledger.so" "$examples/ledger.c"
	quietly sql "$(cat "$examples/ledger.sql")"
	cp -p /etc/credstore/inboxd{,-pay}.broker-password
	install -D -m 0644 /dev/stdin /etc/inboxd/pay/inboxd.yaml <<-END
		broker: {uri: amqp://inboxd@localhost, password_file: broker-password}
		database: {conninfo: dbname=inboxd}
		consumers: {pay: {queue: pay, topology: {}, handler: ledger}}
	END
	quietly systemctl enable --now inboxd@pay
	quietly inboxctl -c /etc/inboxd/pay/inboxd.yaml publish pay --id 1 \
		-m '{"order": "1", "customer": "c", "lines": [{"article": "pen", "quantity": 3, "price": "1.20"}]}'
	within 30 prints 1 sql 'SELECT count(*) FROM ledger_order'
}

an_upgrade_restarts_what_runs_and_keeps_the_configuration() {
	local unit
	cp "$config" edited.yaml
	prints disabled property UnitFileState
	upgrade
	for unit in inboxd inboxd@pay; do
		# The link of an old process would end with "(deleted)".
		prints /usr/sbin/inboxd readlink "/proc/$(property MainPID "$unit")/exe"
	done
	cmp edited.yaml "$config"
	a_message_has_one_effect
}

an_upgrade_does_not_stop_a_service_whose_configuration_it_refuses() {
	local pid
	pid=$(property MainPID)
	echo 'gone_in_this_version: true' >>"$config"
	dpkg --install next.deb >apt.log 2>&1
	quietly grep 'inboxd.service keeps running the old version' apt.log
	prints "$pid" property MainPID
	cp edited.yaml "$config"
	a_message_has_one_effect
	exits 1 systemctl reload inboxd
	within 10 journal --grep 'has been replaced: restart'
	systemctl restart inboxd
	systemctl reload inboxd
}

an_upgrade_leaves_a_stopped_service_stopped() {
	quietly systemctl enable inboxd
	systemctl stop inboxd inboxd@pay
	upgrade
	exits 1 pgrep -u inboxd
	prints enabled property UnitFileState
	systemctl start inboxd inboxd@pay
}

removal_stops_the_services_and_keeps_the_configuration() {
	apt_get remove inboxd
	exits 1 pgrep -u inboxd
	prints not-found property LoadState
	apt_get install ./next.deb
	exits 1 pgrep -u inboxd
	cmp edited.yaml "$config"
	systemctl start inboxd
	a_message_has_one_effect
}

a_purge_leaves_only_the_files_of_the_operator() {
	apt_get purge inboxd inboxd-dev
	exits 1 pgrep -u inboxd
	diff <(files_of_inboxd) - <<-END
		/etc/credstore/inboxd-pay.broker-password
		/etc/credstore/inboxd.broker-password
		/etc/credstore/inboxd.database-password
		/etc/inboxd
		/etc/inboxd/pay
		/etc/inboxd/pay/inboxd.yaml
		/usr/lib/inboxd
		/usr/lib/inboxd/handlers
		/usr/lib/inboxd/handlers/ledger.so
	END
}

run_tests the_packages_are_built_without_root_and_lintian_accepts_them \
	installation_and_upgrade_start_nothing \
	a_purge_of_unused_packages_leaves_no_file
test_service
run_tests an_instance_runs_a_handler_that_is_built_with_the_dev_package \
	an_upgrade_restarts_what_runs_and_keeps_the_configuration \
	an_upgrade_does_not_stop_a_service_whose_configuration_it_refuses \
	an_upgrade_leaves_a_stopped_service_stopped \
	removal_stops_the_services_and_keeps_the_configuration \
	a_purge_leaves_only_the_files_of_the_operator
