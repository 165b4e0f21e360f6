#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Installs Node's clients and runs the tests with all clients.
#
#   tests/clients/publishers/run.sh PROGRAM
set -eu
here=$(cd "$(dirname "$0")" && pwd)
NODE_PATH=$("$here/../../harness/npm.sh" "$here/node")
export NODE_PATH INBOXD_TEST_LANES=1
export INBOXD_TEST_PLUGINS=rabbitmq_mqtt,rabbitmq_stomp,rabbitmq_event_exchange,rabbitmq_amqp1_0
"$here/../../run.sh" "$1"
