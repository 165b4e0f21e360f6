#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Installs Node's drivers, compiles the programs that want it, and runs the tests with all drivers.
#
#   tests/clients/drivers/run.sh PROGRAM
set -eu
here=$(cd "$(dirname "$0")" && pwd)
programs=$(dirname "$1")/drivers
mkdir -p "$programs"
cc -I"$(pg_config --includedir)" -o "$programs/c-libpq" "$here/c-libpq.c" -lpq
for name in go-pgx go-pq; do
	GO111MODULE=off GOFLAGS='' GOPATH=/usr/share/gocode go build -o "$programs/$name" "$here/go.go" "$here/$name.go"
done
NODE_PATH=$("$here/../../harness/npm.sh" "$here")
export NODE_PATH INBOXD_TEST_DRIVERS=all
"$here/../../run.sh" "$1" -- integration/drivers
