#!/bin/bash
# SPDX-License-Identifier: MIT
# Follows the tutorial and the example of the README as they are written.  boot.sh runs this in its container.
set -euo pipefail
cd "$(dirname "$0")/../../.."
. tests/packaging/packages/common.sh
prints systemd-nspawn systemd-detect-virt --container
cp -R Makefile ./*.md LICENSE conf docs sql src systemd tests /usr/src/
systemctl start postgresql rabbitmq-server
cd /usr/src/tests/manual/docs
DEBIAN_FRONTEND=noninteractive python3 -m unittest test_commands -k tutorial
