#!/bin/bash
# SPDX-License-Identifier: MIT
# Runs build/image/inboxd.tar with podman, in a store of its own, against private servers on the loopback address.
# usage: image.sh VERSION
set -euo pipefail
cd "$(dirname "$0")/../../.."
. tests/packaging/packages/common.sh
umask 022
image=localhost/inboxd:$1
work=$(mktemp -d /tmp/inboxd-image.XXXXXX) # podman wants a short path

podman() {
	command podman --root "$work/store" --runroot "$work/run" --tmpdir "$work/tmp" --storage-driver vfs \
		--runtime runc --cgroup-manager cgroupfs --events-backend none --log-level error "$@"
}

# The limits that podman sets by default are higher than some hosts allow.
locked=(--pull never --network host --read-only --cap-drop all --security-opt no-new-privileges
	--ulimit nofile=1024 --ulimit nproc=1024 --log-driver k8s-file)
# Docker and Kubernetes leave /run and /tmp read-only, too.
locked+=(--read-only-tmpfs=false --tmpfs /dev/shm)
configured=("${locked[@]}" --volume "$work/inboxd.yaml:/etc/inboxd/inboxd.yaml:ro"
	--volume "$work/password:/run/secrets/broker-password:ro" --env BROKER --env PGPORT --env PGPASSWORD)

inside() { podman exec inboxd "$@"; }
sql() { "$work/servers/psql" -Atc "$1"; }
state() { podman inspect --type container --format '{{.State.Status}} {{.State.ExitCode}}' inboxd; }
effects() { sql "SELECT string_agg(id, ' ' ORDER BY id) FROM effects"; }
publish() { quietly inside inboxctl publish orders --id "$1" -m "{\"id\": \"$1\"}"; }

clean_up() {
	podman logs inboxd >build/image/test.log 2>&1 || true
	podman rm --all --force --time 0 >>build/image/test.log 2>&1 || true
	tests/servers.sh stop "$work/servers"
	rm -rf --one-file-system "$work"
}

set_up() {
	quietly podman load --input build/image/inboxd.tar
	tests/servers.sh start "$work/servers" --owner $$
	# shellcheck source=/dev/null
	. "$work/servers/env"
	export BROKER=127.0.0.1:$INBOXD_TEST_AMQP_PORT PGPORT=$INBOXD_TEST_PGPORT PGPASSWORD=$INBOXD_TEST_PGPASSWORD
	echo "$INBOXD_TEST_AMQP_PASSWORD" >"$work/password"
	quietly sql 'SET ROLE inboxd; CREATE TABLE effects (id text)'
	cat >"$work/inboxd.yaml" <<-'END'
		broker: {uri: "amqp://inboxd@${BROKER}", password_file: broker-password}
		database: {conninfo: host=127.0.0.1 user=inboxd dbname=inboxd_test}
		consumers:
		  orders:
		    queue: orders
		    topology: {}
		    handler: sql
		    options: {statement: INSERT INTO effects VALUES ($1), parameters: [json:/id]}
		  scripts: {queue: scripts, topology: {}, handler: exec, options: {command: [/bin/sh, -e]}}
	END
}

the_image_has_no_trace_of_the_host_and_no_setuid_file() {
	local root
	root=$(podman image mount "$image")
	exits 1 grep -rE '://' "$root"/{etc/apt,var/lib/apt,var/cache/apt,var/log}
	prints '' find "$root/etc" -maxdepth 1 '(' -name hostname -o -name resolv.conf -o -name machine-id ')'
	prints '' find "$root" -type f -perm /6000
	exits 1 grep -iE 'proxy|://' <(podman image inspect "$image")
}

without_a_configuration_the_container_fails() {
	exits 78 podman run --rm --timeout 30 "${locked[@]}" "$image"
}

inboxd_is_process_1_without_root_on_a_read_only_filesystem() {
	quietly podman run --rm "${configured[@]}" "$image" inboxctl migrate
	quietly podman run --detach --name inboxd "${configured[@]}" "$image"
	within 30 podman healthcheck run inboxd
	prints inboxd inside cat /proc/1/comm
	says '^Uid:.10001' inside cat /proc/1/status
	says 'Read-only' inside touch /tmp/file
}

a_message_has_one_effect() {
	publish a
	publish a
	publish b
	within 30 prints 'a b' effects
	within 10 says '^inboxd_messages_total.*"orders".*"processed".* 2$' inside inboxctl metrics
}

the_health_check_fails_while_the_broker_is_away() {
	tests/servers.sh end "$work/servers" rabbitmq
	within 30 exits 1 podman healthcheck run inboxd
	tests/servers.sh begin "$work/servers" rabbitmq
	within 90 podman healthcheck run inboxd
}

orphans_are_reaped() {
	local orphan
	# shellcheck disable=SC2016
	orphan=$(inside sh -c 'sleep 1 >/dev/null 2>&1 & echo $!')
	within 10 inside test ! -e "/proc/$orphan"
}

a_wrong_file_is_refused_and_the_container_stays_healthy() {
	cp "$work/inboxd.yaml" "$work/good.yaml"
	echo 'wokers: 1' >>"$work/inboxd.yaml"
	quietly podman kill --signal HUP inboxd
	within 30 says event=reload_refused podman logs inboxd
	quietly podman healthcheck run inboxd
	cp "$work/good.yaml" "$work/inboxd.yaml"
}

sighup_reloads() {
	echo 'stop_timeout: 20s' >>"$work/inboxd.yaml"
	quietly podman kill --signal HUP inboxd
	within 30 says event=reloaded podman logs inboxd
}

a_stop_waits_for_the_running_message() {
	local keys shm
	keys=$(sql 'SELECT count(*) FROM messaging.inbox')
	shm=/proc/$(podman inspect --type container --format '{{.State.Pid}}' inboxd)/root/dev/shm
	quietly inside inboxctl publish scripts --id 1 \
		-m 'touch /dev/shm/wait; while [ -e /dev/shm/wait ]; do sleep 0.1; done'
	within 30 test -e "$shm/wait"
	quietly podman stop --time 35 inboxd &
	within 10 says 'event=stopping role=supervisor' podman logs inboxd
	rm "$shm/wait"
	wait $!
	prints 'exited 0' state
	prints $((keys + 1)) sql 'SELECT count(*) FROM messaging.inbox'
}

any_other_user_will_do() {
	quietly podman run --detach --replace --name inboxd --user 54321:0 --passwd=false "${configured[@]}" "$image"
	within 30 podman healthcheck run inboxd
	publish a
	publish c
	within 30 prints 'a b c' effects
}

trap clean_up EXIT
set_up
run_tests the_image_has_no_trace_of_the_host_and_no_setuid_file \
	without_a_configuration_the_container_fails \
	inboxd_is_process_1_without_root_on_a_read_only_filesystem \
	a_message_has_one_effect \
	the_health_check_fails_while_the_broker_is_away \
	orphans_are_reaped \
	a_wrong_file_is_refused_and_the_container_stays_healthy \
	sighup_reloads \
	a_stop_waits_for_the_running_message \
	any_other_user_will_do
echo "check-image: ok"
