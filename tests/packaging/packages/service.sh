# SPDX-License-Identifier: MIT
# shellcheck shell=bash
# The installed service under a real systemd, with the unit and its time limits as shipped; a part of deb.sh.
config=/etc/inboxd/inboxd.yaml
last_id=0

property() { systemctl show --value --property "$1" "${2:-inboxd}"; }
journal() { journalctl --quiet --output cat --unit inboxd "$@"; }
sql() { runuser -u inboxd -- psql -XAtc "$1"; }
pid_of() { pgrep -f "^inboxd: $1"; }
effects() { sql "SELECT count(*) FROM effects WHERE id = '$last_id'"; }

# The consumer "scripts" gives the body to a shell.  The effect is committed if SCRIPT succeeds.
publish_script() {
	last_id=$((last_id + 1))
	quietly inboxctl publish scripts --id "$last_id" -m "psql -Xqc 'INSERT INTO effects VALUES ($last_id)'; $1"
}

# Returns while a handler runs that has done its work and waits for finish_message.
begin_message() {
	rm -f /srv/finish /run/inboxd/begun
	publish_script 'touch /run/inboxd/begun; until [ -e /srv/finish ]; do sleep 0.1; done'
	within 30 test -e /run/inboxd/begun
}

finish_message() {
	touch /srv/finish
	within 60 prints 1 effects
}

# Sends a message twice.  The next one shows that both copies have been handled.
a_message_has_one_effect() {
	local id
	last_id=$((last_id + 2))
	for id in $((last_id - 1)) $((last_id - 1)) "$last_id"; do
		quietly inboxctl publish orders --id "$id" -m "{\"id\": \"$id\"}"
	done
	within 30 prints 1 effects
	prints "$(seq "$last_id")" sql 'SELECT id FROM effects ORDER BY id::int'
}

set_up_service() {
	systemctl start postgresql rabbitmq-server
	quietly runuser -u postgres -- psql -c "CREATE USER inboxd PASSWORD 'secret-of-database'" \
		-c 'CREATE DATABASE inboxd OWNER inboxd'
	quietly sql 'CREATE TABLE effects (id text)'
	quietly rabbitmqctl add_user inboxd secret-of-broker
	quietly rabbitmqctl set_permissions inboxd '.*' '.*' '.*'
	install -m 0600 /dev/stdin /etc/credstore/inboxd.broker-password <<<secret-of-broker
	install -m 0600 /dev/stdin /etc/credstore/inboxd.database-password <<<secret-of-database
	cat >"$config" <<-'END'
		broker: {uri: amqp://inboxd@localhost, password_file: broker-password}
		database: {conninfo: host=localhost dbname=inboxd, password_file: database-password, outbox: true}
		web: {listen: "127.0.0.1:9419"}
		defaults: {handler_timeout: 2m, retry: {delays: [1s, 1s]}}
		consumers:
		  orders:
		    queue: orders
		    topology: {}
		    handler: sql
		    options: {statement: INSERT INTO effects VALUES ($1), parameters: [json:/id]}
		  scripts: {queue: scripts, topology: {}, handler: exec, commit: at_end, options: {command: [/bin/sh, -ex]}}
	END
	quietly inboxctl migrate
	quietly inboxd --check --connect
}

a_wrong_configuration_fails_the_start_without_a_restart() {
	echo 'wokers: 1' >/etc/inboxd/conf.d/wrong.yaml
	exits 1 systemctl start inboxd
	prints failed property ActiveState
	prints 78 property ExecMainStatus
	within 10 says 'wrong.yaml:1:1' journal
	rm /etc/inboxd/conf.d/wrong.yaml
}

the_service_is_ready_only_when_the_broker_has_answered() {
	local broker start
	broker=$(pgrep -x beam.smp)
	kill -STOP "$broker"
	systemctl start inboxd &
	start=$!
	within 8 says '^0 of 2 consumers' property StatusText
	within 5 pid_of 'worker scripts'
	prints activating property ActiveState
	kill -CONT "$broker"
	wait "$start"
	says '^2 of 2 consumers' property StatusText
	quietly inboxctl status
}

the_doctor_compares_the_time_for_a_stop_with_that_of_systemd() {
	quietly inboxctl doctor
	echo 'stop_timeout: 1m' >/etc/inboxd/conf.d/stop.yaml
	says 'systemd kills the service after 35s' sh -c '! inboxctl doctor'
	rm /etc/inboxd/conf.d/stop.yaml
}

a_database_that_is_away_fails_neither_start_nor_reload() {
	local cluster
	cluster=postgresql@$(ls /etc/postgresql)-main
	systemctl stop inboxd "$cluster"
	systemctl start inboxd
	within 10 says '^0 of 2 consumers.*orders: ' property StatusText
	systemctl reload inboxd
	systemctl start "$cluster"
	within 60 inboxctl status
	prints 0 property NRestarts
}

a_reload_starts_a_new_consumer_and_leaves_the_others() {
	local consumer
	consumer=$(pid_of 'consumer orders')
	echo 'consumers: {more: {queue: more, topology: {}, handler: sql, options: {statement: SELECT 1}}}' \
		>/etc/inboxd/conf.d/more.yaml
	systemctl reload inboxd
	within 30 says '^3 of 3 consumers' property StatusText
	prints "$consumer" pid_of 'consumer orders'
}

a_reload_fails_if_the_file_or_a_statement_is_wrong() {
	local processes edit
	processes=$(pid_of '')
	for edit in 's/SELECT 1/TABLE missing/' 's/queue:/qeueu:/'; do
		sed -i "$edit" /etc/inboxd/conf.d/more.yaml
		exits 1 systemctl reload inboxd
		within 10 says 'missing|qeueu' journalctl --unit inboxd --lines 10
	done
	rm /etc/inboxd/conf.d/more.yaml
	a_message_has_one_effect
	prints "$processes" pid_of ''
	systemctl reload inboxd
	within 30 says '^2 of 2 consumers' property StatusText
}

the_supervisor_replaces_each_process_that_is_killed() {
	local role pid
	for role in 'consumer scripts' 'worker scripts' publisher janitor web; do
		begin_message
		pid=$(pgrep -P "$(property MainPID)" -f "^inboxd: $role")
		kill -KILL "$pid"
		within 10 says "process_died.* pid=$pid " journal --priority warning
		finish_message # A consumer starts again only after its program.
		within 30 pid_of "$role"
	done
	prints 0 property NRestarts
	exec 3<>/dev/tcp/127.0.0.1/9419
	printf 'GET /livez HTTP/1.0\r\n\r\n' >&3
	says ' 200 ' timeout 10 head -n 1 <&3
	exec 3<&-
	last_id=$((last_id + 1))
	quietly sql "SELECT messaging.publish('', 'orders', '{\"id\": \"$last_id\"}')"
	within 30 prints 1 effects
}

# restarts_after SIGNAL SECONDS
restarts_after() {
	local processes restarts
	begin_message
	processes=$(pgrep -d, -u inboxd)
	restarts=$(property NRestarts)
	kill "-$1" "$(property MainPID)"
	within "$2" prints $((restarts + 1)) property NRestarts
	within 30 prints active property ActiveState
	exits 1 ps -p "$processes"
	finish_message
}

systemd_replaces_a_supervisor_that_is_killed() {
	restarts_after KILL 10
}

has_fed_the_watchdog_since() { [ "$(property WatchdogTimestampMonotonic)" -gt "$1" ]; }

the_watchdog_replaces_a_supervisor_that_hangs() {
	within 10 has_fed_the_watchdog_since "$(property WatchdogTimestampMonotonic)"
	restarts_after STOP 45
	says 'Watchdog timeout' journal
}

a_stop_waits_for_the_running_message() {
	begin_message
	systemctl stop --no-block inboxd
	within 10 says '^stopping' property StatusText
	prints 0 effects
	finish_message
	within 10 prints inactive property ActiveState
	test ! -e /run/inboxd
	systemctl start inboxd
}

a_stop_ends_a_handler_that_hangs_before_systemd_does() {
	begin_message
	systemctl stop inboxd
	prints inactive property ActiveState # "failed" after TimeoutStopSec
	exits 1 pgrep -u inboxd
	prints 0 effects
	systemctl start inboxd
	finish_message
}

secrets_come_from_the_credential_store_and_are_not_shown() {
	local secret=/etc/credstore/inboxd.broker-password
	exits 1 runuser -u inboxd -- cat "$secret"
	echo secret-of-nobody >"$secret"
	systemctl restart inboxd
	within 10 says '^0 of 2 consumers.*REFUSED' property StatusText
	echo secret-of-broker >"$secret"
	systemctl restart inboxd
	within 30 inboxctl status
	exits 1 grep secret-of- <(journal --all && ps eww -u inboxd && inboxd --print-config)
}

# Each action is possible for the same user outside the service.
the_sandbox_holds_for_handlers() {
	local action
	install -d -o inboxd /srv/open /home/open /tmp/open
	for action in 'touch /srv/open/file' 'ls /home/open' 'ls /tmp/open' 'cat /proc/1/stat' \
		'renice -n 1 $$' 'setarch -R true' 'grep "NoNewPrivs:.0" /proc/self/status'; do
		quietly runuser -u inboxd -- sh -c "$action"
		publish_script "if $action; then echo allowed; else echo denied; fi >/run/inboxd/answer"
		within 30 prints 1 effects
		[ "$(tail -n 1 /run/inboxd/answer)" = denied ] || fail "a handler may run: $action"
	done
}

the_sandbox_allows_what_libraries_expect() {
	local action
	for action in 'cat /proc/meminfo' 'touch /dev/shm/file' 'perl -e "socket(S, 16, 3, 0) or die q(no netlink)"'; do
		publish_script "$action"
		within 30 prints 1 effects
	done
}

test_service() {
	set_up_service
	run_tests a_wrong_configuration_fails_the_start_without_a_restart \
		the_service_is_ready_only_when_the_broker_has_answered \
		a_message_has_one_effect \
		the_doctor_compares_the_time_for_a_stop_with_that_of_systemd \
		a_database_that_is_away_fails_neither_start_nor_reload \
		a_reload_starts_a_new_consumer_and_leaves_the_others \
		a_reload_fails_if_the_file_or_a_statement_is_wrong \
		the_supervisor_replaces_each_process_that_is_killed \
		systemd_replaces_a_supervisor_that_is_killed \
		the_watchdog_replaces_a_supervisor_that_hangs \
		a_stop_waits_for_the_running_message \
		a_stop_ends_a_handler_that_hangs_before_systemd_does \
		secrets_come_from_the_credential_store_and_are_not_shown \
		the_sandbox_holds_for_handlers \
		the_sandbox_allows_what_libraries_expect
}
