#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# The demo: a private broker and database, 10 000 messages with duplicates among them from a client that knows
# nothing of inboxd, and the sums.  The handlers are a plugin with default settings, a statement, and a program that is
# killed at random.  Exits 0 only if every sum agrees.
#
#   tests/manual/demo/demo.sh BUILD
set -u
readonly COUNT=${INBOXD_DEMO_COUNT:-10000}
readonly DEADLINE_S=300
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/servers.sh
. "$here/../../servers.sh"

build=$(cd "$1" && pwd) || exit 1
dir=$build/demo
servers=$dir/servers
inboxd=
publisher=
killer=

say() { printf '%s\n' "$*"; }

# shellcheck disable=SC2317 # called by the trap
finish() {
	local code=$?
	trap '' INT TERM HUP
	[ -z "$publisher" ] || kill -TERM "$publisher" 2>/dev/null
	[ -z "$killer" ] || kill -TERM "$killer" 2>/dev/null
	if [ -n "$inboxd" ]; then
		kill -TERM "$inboxd" 2>/dev/null
		wait "$inboxd"
	fi
	servers_stop "$servers"
	[ "$code" -eq 0 ] || say "failed; what inboxd said: $dir/inboxd.log" >&2
	exit "$code"
}
trap finish EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM

query() { "$servers/psql" -d "$INBOXD_TEST_CONNINFO" -q -A -t -F ' ' -v ON_ERROR_STOP=1 "$@"; }

# ---- the stage -------------------------------------------------------------------------------

rm -rf "$dir"
mkdir -p "$dir/run"
say "starting a private PostgreSQL and RabbitMQ"
servers_start "$servers" --owner $$ || exit 1
# shellcheck source=/dev/null
. "$servers/env"
say "  PostgreSQL $(query -c 'SHOW server_version') on port $INBOXD_TEST_PGPORT," \
	"RabbitMQ $("$servers/rabbitmqctl" version) on port $INBOXD_TEST_AMQP_PORT"

# No unique constraint anywhere: nothing but inboxd keeps an effect from happening twice.
query <"$here/orders.sql" || exit 1
query <"$here/../../../src/handlers/examples/ledger.sql" || exit 1

cat >"$dir/inboxd.yaml" <<END
broker: {uri: "$INBOXD_TEST_AMQP_URI"}
database: {conninfo: "$INBOXD_TEST_CONNINFO"}
handlers: {directory: "$build/handlers"}
runtime_directory: "$dir/run"
consumers:
  ledger: {queue: ledger, topology: {}, handler: ledger}
  orders:
    queue: orders
    topology: {}
    workers: 2
    handler: sql
    options:
      statement: INSERT INTO orders (id, account, amount) VALUES (\$1, \$2, \$3)
      parameters: [json:/id, json:/account, json:/amount]
    history: {keep: 1d, search: {order: json:/id}}
  bills:
    queue: bills
    topology: {}
    workers: 2
    handler: exec
    commit: at_end   # its work is one transaction, so a kill leaves nothing for an operator
    options: {command: [/usr/bin/python3, "$here/bill.py"]}
    retry: {immediate: 100}   # it is killed often, and nobody wants to wait
END
"$build/inboxctl" -c "$dir/inboxd.yaml" migrate 2>>"$dir/inboxd.log" || exit 1

say "starting inboxd; the plugin src/handlers/examples/ledger.c has default settings:"
grep '^  ledger:' "$dir/inboxd.yaml"
say "beside it, the consumer orders runs an SQL statement, and the consumer bills a program in Python"
"$build/inboxd" -c "$dir/inboxd.yaml" 2>"$dir/inboxd.log" &
inboxd=$!
until [ "$(grep -c 'event=consuming' "$dir/inboxd.log")" -ge 3 ]; do
	kill -0 "$inboxd" 2>/dev/null || { tail "$dir/inboxd.log" >&2; exit 1; }
	[ "$SECONDS" -lt "$DEADLINE_S" ] || { say "inboxd does not consume" >&2; exit 1; }
	sleep 0.1
done

# ---- the play --------------------------------------------------------------------------------

say "publishing $COUNT messages with python3-pika, and killing the program in Python now and then"
"$here/publish.py" "$dir/plan" "$COUNT" &
publisher=$!

# The programs that run now: children of inboxd's workers.
programs() {
	pgrep -P "$(pgrep -d, -P "$inboxd")" 2>/dev/null
}

: >"$dir/killed"
while sleep "0.$((RANDOM % 9 + 1))"; do
	read -r program _ < <(programs)
	[ -n "$program" ] && kill -KILL "$program" 2>/dev/null && echo "$program" >>"$dir/killed"
done &
killer=$!

# Effects and parked messages, as the database has them.
progress() {
	query -c "SELECT (SELECT count(*) FROM ledger_order), (SELECT count(*) FROM orders),
		(SELECT count(*) FROM bills), (SELECT count(*) FROM messaging.parked)"
}

# Ready and unacknowledged messages of all queues.
waiting() {
	"$servers/rabbitmqctl" -q list_queues messages_ready messages_unacknowledged --no-table-headers |
		awk '{ n += $1 + $2 } END { print NR < 3 ? "unknown" : n }'
}

show() {
	local orders ledger bills parked
	read -r ledger orders bills parked <<<"$1"
	printf "%s  %3d s: %6d ledger entries, %6d orders, %4d bills, %4d parked%s" "$from" \
		$((SECONDS - begun)) "$ledger" "$orders" "$bills" "$parked" "$to"
}

# A terminal gets one line that changes, and a log gets a line every five seconds.
from='' to=$'\n' every_s=5
[ ! -t 1 ] || from=$'\r' to='' every_s=0
begun=$SECONDS
shown=$SECONDS
before=
while :; do
	if [ -n "$publisher" ] && ! kill -0 "$publisher" 2>/dev/null; then
		wait "$publisher" || { say "the publisher failed" >&2; exit 1; }
		publisher=
	fi
	kill -0 "$inboxd" 2>/dev/null || { say "inboxd ended" >&2; exit 1; }
	[ $((SECONDS - begun)) -lt "$DEADLINE_S" ] || { say "not done in $DEADLINE_S s" >&2; exit 1; }
	now=$(progress) || exit 1
	if [ $((SECONDS - shown)) -ge "$every_s" ]; then
		show "$now"
		shown=$SECONDS
	fi
	# When nothing changes any more, the broker is asked if that is the end.  A killed program's retry is in the database.
	if [ "$now" = "$before" ] && [ -z "$publisher" ] && [ "$(waiting)" = 0 ] &&
		[ "$(query -c "SELECT count(*) FROM messaging.parked_view WHERE state = 'waiting'")" = 0 ]; then
		break
	fi
	before=$now
	sleep 0.4
done
show "$(progress)"
[ ! -t 1 ] || echo
kill -TERM "$killer"
killer=

"$build/inboxctl" -c "$dir/inboxd.yaml" --json status >"$dir/status.json" || exit 1
kill -TERM "$inboxd"
wait "$inboxd"
code=$?
inboxd=
[ "$code" -eq 0 ] || { say "inboxd ended with $code" >&2; exit 1; }

# ---- the sums --------------------------------------------------------------------------------

# What the database holds of a queue: effects, different ones, their cents.
effects() {
	case $1 in
	orders) query -c "SELECT count(*), count(DISTINCT id), (coalesce(sum(amount), 0) * 100)::bigint FROM orders" ;;
	ledger) query -c "SELECT count(*), count(DISTINCT order_id),
		(SELECT (coalesce(sum(quantity * price), 0) * 100)::bigint FROM ledger_line) FROM ledger_order" ;;
	bills) query -c "SELECT count(*), count(DISTINCT id), (coalesce(sum(total), 0) * 100)::bigint FROM bills" ;;
	esac
}

# And what of it is parked: reused ids, without id, for any other reason.
parked() {
	query -c "SELECT count(*) FILTER (WHERE reason = 'mismatch'), count(*) FILTER (WHERE reason = 'no_key'),
		count(*) FILTER (WHERE reason NOT IN ('mismatch', 'no_key'))
		FROM messaging.parked_view WHERE queue = '$1'"
}

# How many duplicates inboxd has counted, whatever their cause.
counted() {
	/usr/bin/python3 -c 'import json, sys
print(sum(row["duplicates"] for row in json.load(open(sys.argv[1]))["consumers"]
          if row["consumer"] == sys.argv[2]))' "$dir/status.json" "$1"
}

agree=yes
judge() {
	local queue=$1 published=$2 distinct=$3 copies=$4 reused=$5 without=$6 cents=$7
	local effects different booked mismatch no_key other duplicates outcome
	read -r effects different booked < <(effects "$queue")
	read -r mismatch no_key other < <(parked "$queue")
	duplicates=$(counted "$queue")
	outcome=agrees
	if [ "$effects" != "$distinct" ] || [ "$different" != "$distinct" ] || [ "$booked" != "$cents" ] ||
		[ "$duplicates" != "$copies" ] || [ "$mismatch" != "$reused" ] || [ "$no_key" != "$without" ] ||
		[ "$published" != $((effects + duplicates + mismatch + no_key + other)) ]; then
		outcome="DIFFERS: sent were $distinct distinct, $copies copies, $reused reused, $without without id, $cents cents; booked are $booked, parked for other reasons $other"
		agree=no
	fi
	printf '%-8s %10d %10d %10d %11d %10d %8d  %s\n' \
		"$queue" "$published" "$distinct" "$effects" "$duplicates" "$mismatch" "$no_key" "$outcome"
}

echo
printf '%-8s %10s %10s %10s %11s %19s  %s\n' '' '' distinct '' '' '------ parked -----' ''
printf '%-8s %10s %10s %10s %11s %10s %8s  %s\n' \
	queue published keys effects duplicates mismatch no_key sums
while read -r -a numbers; do
	judge "${numbers[@]}"
done <"$dir/plan"
echo
[ "$agree" = yes ] || exit 1
say "the program in Python was killed $(wc -l <"$dir/killed") times while it ran"
say "published = effects + duplicates + parked, effects = distinct keys, and every cent is there once"

order=$(query -c "SELECT key FROM messaging.parked_view WHERE consumer = 'orders' AND reason = 'mismatch'
	ORDER BY key::integer LIMIT 1")
echo
say "what happened to order ${order:=1}?  inboxctl find --consumer orders order=$order"
"$build/inboxctl" -c "$dir/inboxd.yaml" find --consumer orders "order=$order"
