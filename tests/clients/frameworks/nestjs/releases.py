# SPDX-License-Identifier: MIT
"""Installs the releases of NestJS that are compared."""
import hashlib
import json
import os

import harness
from comparison import CACHE

# This maps a version of @nestjs/microservices to the version of Nest's other packages.  The list has the oldest and the
# newest release of each line, and 11.1.6, which has wildcards but does not wait for all handlers of an event.
RELEASES = {"11.2.12": "11.2.14", "10.0.0": "10.0.0", "10.4.22": "10.4.22", "11.0.0": "11.0.0", "11.1.6": "11.1.6",
            "12.0.1": "12.0.1", "12.6.3": "12.6.3"}
LIBRARIES = {"amqp-connection-manager": "4.1.15", "amqplib": "0.10.9", "pg": "8.23.1", "reflect-metadata": "0.1.14",
             "rxjs": "7.8.2"}
AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"


def install(version, more=None):
    """Returns the folder node_modules of a release."""
    others = {f"@nestjs/{name}": RELEASES[version] for name in ("common", "core", "platform-express")}
    wanted = {"@nestjs/microservices": version, **others, **LIBRARIES, **(more or {})}
    package = json.dumps({"private": True, "dependencies": wanted})

    def make(directory):
        (directory / "package.json").write_text(package)
        # The oldest releases name optional peers that no longer fit together.
        harness.run(["npm", "install", "--ignore-scripts", "--legacy-peer-deps", "--no-audit", "--no-fund"],
                    timeout=None, cwd=directory, env={"NODE_EXTRA_CA_CERTS": AUTHORITIES, **os.environ})
    digest = hashlib.sha256(package.encode()).hexdigest()[:8]
    return harness.made_once(CACHE / f"nestjs-{version}-{digest}", make) / "node_modules"
