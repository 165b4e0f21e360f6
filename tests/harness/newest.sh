#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# `make check-newest` runs the integration tests on the newest servers, and the core ones on the oldest PostgreSQL.
#
#   tests/harness/newest.sh [--core] PROGRAM [SUITE...]
#   tests/harness/newest.sh --broker COMMAND...
#
# With --broker, any command runs with the newest RabbitMQ.
# With --core, only the core tests run, and only on the newest servers.
# The servers come from conda-forge.
set -u
here=$(cd "$(dirname "$0")" && pwd)
is_core=
[ "$1" != --core ] || { is_core=1 && shift; }
program=$1
shift

RABBITMQ="rabbitmq-server=4.2"
NEWEST_POSTGRES="postgresql=18"
OLDEST_POSTGRES="postgresql=14"
CORE=(claim commits copies failures functions isolation messages modes order outbox outside retention sql template)

# shellcheck source=tests/harness/conda.sh
. "$here/conda.sh"

rabbitmq=$(prefix_of "$RABBITMQ")/bin || exit 1
[ "$program" != --broker ] || INBOXD_TEST_RABBITBIN=$rabbitmq exec "$@"
newest=$(prefix_of "$NEWEST_POSTGRES")/bin || exit 1
unset INBOXD_TEST_ENV
all=("$@")
[ $# -gt 0 ] || set -- inbox/ "${CORE[@]/#/integration/}"
[ -z "$is_core" ] || all=("$@")
echo "=== $RABBITMQ, $NEWEST_POSTGRES"
INBOXD_TEST_RABBITBIN=$rabbitmq INBOXD_TEST_PGBIN=$newest "$here/../run.sh" "$program" -- "${all[@]}"
failed=$?
[ -z "$is_core" ] || exit $failed

oldest=$(prefix_of "$OLDEST_POSTGRES")/bin || exit 1
echo "=== Debian's RabbitMQ, $OLDEST_POSTGRES"
INBOXD_TEST_PGBIN=$oldest "$here/../run.sh" "$program" -- "$@" || failed=1
exit $failed
