# SPDX-License-Identifier: MIT
"""Installs the versions of Celery that are tested, and starts the Redis that they use as a result backend."""
import fcntl
import shutil
from pathlib import Path

import harness
from comparison import CACHE

SYSTEM_PYTHON = Path("/usr/bin/python3")
SYSTEM_VERSION = harness.run([SYSTEM_PYTHON, "-c", "import celery; print(celery.__version__)"]).stdout.strip()

# Each release from conda-forge gets the Python and the libraries of its time.
COMPANIONS = {
    "5.2.7": ("python=3.10", "django<5", "sqlalchemy<2", "setuptools<81"),
    "5.4.0": ("python=3.11", "django<5.2", "sqlalchemy=2.0"),
    "5.5.3": ("python=3.12", "django=5.2", "sqlalchemy=2.0", "pydantic"),
    "5.6.3": ("python=3.13", "django=5.2", "sqlalchemy=2.0", "pydantic"),
}
COMMON = "redis-py", "psycopg2", "django-celery-results", "pytest", "pytest-timeout", "sentry-sdk"
# The release of Debian 13 runs with the libraries of its neighbour.
DEBIAN_RELEASE, DEBIAN_VERSION, NEIGHBOUR = "trixie", "5.5.2", "5.5.3"
VERSIONS = SYSTEM_VERSION, *sorted({DEBIAN_VERSION, *COMPANIONS} - {SYSTEM_VERSION})
NEWEST = list(COMPANIONS)[-1]


def install_once(name, recipe, install):
    """Returns the directory CACHE/name, which install(directory) fills unless it has done so for the same recipe."""
    directory = CACHE / name
    stamp = directory / ".whole"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != recipe:
            shutil.rmtree(directory, ignore_errors=True)
            install(directory)
            stamp.write_text(recipe)
    return directory


def debian_source():
    """Returns the directory with the source package of DEBIAN_VERSION."""
    def fetch(directory):
        harness.run([harness.ROOT / "tests/clients/suites/fetch.sh", directory, "source", "celery", DEBIAN_RELEASE],
                    timeout=1800)
        assert f"'{DEBIAN_VERSION}'" in (directory / "celery/celery/__init__.py").read_text(), \
            f"{DEBIAN_RELEASE} no longer has Celery {DEBIAN_VERSION}"
    return install_once("celery-source", DEBIAN_VERSION, fetch) / "celery"


def install_from_debian(prefix):
    harness.run([python_of(NEIGHBOUR), "-m", "venv", "--system-site-packages", "--without-pip", prefix])
    shutil.copytree(debian_source() / "celery", next(prefix.glob("lib/*/site-packages")) / "celery")


def python_of(version):
    """Returns the path of an interpreter that has this version of Celery."""
    if version == SYSTEM_VERSION:
        return SYSTEM_PYTHON
    if version == DEBIAN_VERSION:
        return install_once(f"celery-{version}", str(python_of(NEIGHBOUR)), install_from_debian) / "bin/python"
    packages = f"celery={version}", *COMPANIONS[version], *COMMON

    def install(prefix):
        assert shutil.which("micromamba"), f"micromamba must be in PATH to install Celery {version}"
        harness.run(["micromamba", "create", "-qy", "-p", prefix, "--override-channels", "-c", "conda-forge",
                     *packages], timeout=1800)
    return install_once(f"celery-{version}", " ".join(packages), install) / "bin/python"


def start_redis(site):
    """Starts a Redis that ends with the site, and returns its URL."""
    port = site.reserve_port()
    redis = site.spawn("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "", "--dir", site.directory)
    redis.wait_for(lambda: "Ready to accept connections" in redis.log(), "its start")
    return f"redis://127.0.0.1:{port}/0"
