# SPDX-License-Identifier: MIT
"""Installs the releases of NestJS that are compared."""
import hashlib
import json
import os

import harness
from comparison import CACHE

# This maps a version of @nestjs/microservices to the version of Nest's other packages.  The list has the oldest and the
# newest release of each line, and 11.1.6, which has wildcards but does not wait for all handlers of an event.
RELEASES = {"12.8.0": "12.9.0", "10.0.0": "10.0.0", "10.4.22": "10.4.22", "11.0.0": "11.0.0", "11.1.6": "11.1.6",
            "11.2.16": "11.2.16", "12.0.1": "12.0.1"}
LIBRARIES = {"amqp-connection-manager": "5.0.1", "amqplib": "2.4.6", "pg": "8.23.1", "reflect-metadata": "0.2.2",
             "rxjs": "7.8.2"}
# An application on an older line has the libraries of that line's time.
BEFORE_12 = {"amqp-connection-manager": "4.1.15", "amqplib": "0.10.9", "reflect-metadata": "0.1.14"}
AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"


def install(version, more=None):
    """Returns the folder node_modules of a release."""
    others = {f"@nestjs/{name}": RELEASES[version] for name in ("common", "core", "platform-express")}
    libraries = LIBRARIES | (BEFORE_12 if int(version.split(".")[0]) < 12 else {})
    wanted = {"@nestjs/microservices": version, **others, **libraries, **(more or {})}
    package = json.dumps({"private": True, "dependencies": wanted})

    def make(directory):
        (directory / "package.json").write_text(package)
        # The oldest releases name optional peers that no longer fit together.
        harness.run(["npm", "install", "--ignore-scripts", "--legacy-peer-deps", "--no-audit", "--no-fund"],
                    timeout=None, cwd=directory, env={"NODE_EXTRA_CA_CERTS": AUTHORITIES, **os.environ})
    digest = hashlib.sha256(package.encode()).hexdigest()[:8]
    return harness.made_once(CACHE / f"nestjs-{version}-{digest}", make) / "node_modules"
