#!/bin/bash
# Starts an empty PostgreSQL and RabbitMQ, runs inboxd, and sends a first message.  Ctrl-C ends and deletes all of it.
set -euo pipefail
export AMQP_PORT=${AMQP_PORT:-5673} PG_PORT=${PG_PORT:-5439} WEB_PORT=${WEB_PORT:-9419}
fail() { echo "run.sh: $*" >&2 && exit 1; }
is_open() { (: <>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# Debian keeps the programs of both servers outside PATH.
PATH=/usr/lib/rabbitmq/bin:$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1):$PATH
[ "$EUID" != 0 ] || fail "PostgreSQL does not run as root: use another user"
for program in initdb rabbitmq-server inboxd; do
	command -v "$program" >/dev/null || fail "$program is missing: install postgresql, rabbitmq-server and inboxd"
done
for port in AMQP_PORT WEB_PORT; do
	! is_open "${!port}" || fail "port ${!port} is in use: set $port to another one"
done

data=$(mktemp -d)
trap 'trap "" INT TERM; kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$data"' EXIT
trap 'exit 0' INT TERM

# await SERVER COMMAND...: waits until the command succeeds, while the last job runs.
await() {
	until "${@:2}" >/dev/null 2>&1; do
		kill -0 $! 2>/dev/null || fail "$1 has ended: $(tail -n 5 "$data/$1.log" 2>/dev/null)"
		sleep 0.2
	done
}
sql() { psql -Xq -v ON_ERROR_STOP=1 -h /tmp -p "$PG_PORT" "$@"; }

echo "starting PostgreSQL and RabbitMQ"
initdb -D "$data/postgres" -U postgres -A trust -E UTF8 --no-sync >"$data/postgres.log"
postgres -D "$data/postgres" -p "$PG_PORT" -k /tmp -h '' -c unix_socket_permissions=0700 >>"$data/postgres.log" 2>&1 &
await postgres sql -U postgres -c 'CREATE ROLE inboxd LOGIN'
sql -U postgres -c 'CREATE DATABASE shop OWNER inboxd'
sql -U inboxd -d shop -f schema.sql
sql -U inboxd -d shop -c "INSERT INTO customer VALUES ('ann', 1000)" ||
	echo "run.sh: change this first row and the first message to fit your tables" >&2

export ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT=$((AMQP_PORT + 1))
epmd >/dev/null 2>&1 &
echo "listeners.tcp.1 = 127.0.0.1:$AMQP_PORT" >"$data/rabbitmq.conf"
HOME=$data RABBITMQ_NODENAME=shop@localhost RABBITMQ_DIST_PORT=$((AMQP_PORT + 2)) RABBITMQ_CONF_ENV_FILE=/dev/null \
	RABBITMQ_CONFIG_FILE=$data/rabbitmq.conf RABBITMQ_MNESIA_BASE=$data RABBITMQ_LOG_BASE=$data \
	RABBITMQ_ENABLED_PLUGINS_FILE=$data/plugins RUNNING_UNDER_SYSTEMD=1 \
	RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}' \
	rabbitmq-server >"$data/rabbitmq.log" 2>&1 &
await rabbitmq is_open "$AMQP_PORT"

inboxd --dev -c inboxd.yaml &
await inboxd inboxctl -c inboxd.yaml status
echo "web UI: http://127.0.0.1:$WEB_PORT/   its token is in the file web-tokens"
echo "in another terminal: inboxctl -c inboxd.yaml status"
inboxctl -c inboxd.yaml publish orders \
	-m '{"type": "order.placed", "id": "o-1", "customer": "ann", "lines": [{"article": "pen", "cents": 120}]}'
wait $!
