# SPDX-License-Identifier: MIT
"""Lists the options of a build and of its handlers: `option consumer.batch.max`, `word log.level debug`.

An option of the handler sql is `option sql.statement`.
"""
import json
import re
import tempfile
from pathlib import Path

from harness import run

# The content of these top-level options is a section.  An option in the plural maps names to sections.
SECTIONS = {"broker": "broker", "brokers": "broker", "database": "database", "databases": "database",
            "defaults": "consumer", "consumers": "consumer"}
SHIPPED_HANDLERS = ("sql", "exec", "http")
UNKNOWN = "zzzzzz"


def collect(build):
    with tempfile.TemporaryDirectory() as directory:
        def inboxd(flag, path=(), value=None):
            """Runs inboxd on the smallest configuration, with one more value."""
            config = {"handlers": {"directory": str(build.handlers)},
                      "consumers": {"a": {"queue": "a", "handler": "sql"}}}
            parent = config
            for name in path[:-1]:
                parent = parent.setdefault(name, {})
            if path:
                parent[path[-1]] = value
            file = Path(directory) / "inboxd.yaml"
            file.write_text(json.dumps(config))
            return run([build.inboxd, "-c", file, flag], status=None)

        if "--print-schema" in inboxd("--help").stdout:
            yield from from_schema(json.loads(inboxd("--print-schema").stdout))
        else:
            yield from from_errors(lambda path, value: inboxd("--check", path, value).stderr)


def from_schema(schema):
    definitions = schema["definitions"]

    def walk(node, path):
        for word in [*node.get("enum", []), node.get("const")]:
            if isinstance(word, str):
                yield f"word {path} {word}"
        for name, inner in node.get("properties", {}).items():
            inner_path = f"{path}.{name}".lstrip(".")
            yield f"option {inner_path}"
            yield from walk(inner, inner_path)
        target = node.get("$ref", "").rpartition("/")[2]
        if target and target not in SECTIONS.values():
            yield from walk(definitions[target], path)
        for inner in [*node.get("allOf", []), *node.get("anyOf", []), node.get("items"),
                      node.get("additionalProperties")]:
            if isinstance(inner, dict):
                yield from walk(inner, path)

    yield from walk(schema, "")
    for section in set(SECTIONS.values()):
        yield from walk(definitions[section], section)
    for case in definitions["consumer"]["allOf"]:
        handler = case["if"]["properties"]["handler"]["const"]
        if handler in SHIPPED_HANDLERS:
            yield from walk(case["then"]["properties"]["options"], handler)


def from_errors(check):
    """Finds the options and their words in the error messages of a build that has no --print-schema."""
    def members(place):
        for value in ({UNKNOWN: 1}, [{UNKNOWN: 1}]):
            errors = check(place, value) if place else check((UNKNOWN,), 1)
            if found := re.search(r"(?:hint: known in [^:]*:|; it has) (.*)", errors):
                return found[1].split(", ")
        return []

    def words(place):
        errors = check(place, UNKNOWN)
        found = re.search(r"(?:must be|\w+: \w+ is) (\w+(?:, \w+)* or \w+)(?:, not|$)", errors, re.M)
        found = found or re.search(r"must be a duration .*, or (\w+), not", errors)
        return [] if not found or found[1] == "true or false" else re.split(", | or ", found[1])

    def walk(place, path):
        for name in members(place):
            inner_path = f"{path}.{name}".lstrip(".")
            yield f"option {inner_path}"
            if inner_path not in SECTIONS and name != "options":
                yield from (f"word {inner_path} {word}" for word in words((*place, name)))
                yield from walk((*place, name), inner_path)

    yield from walk((), "")
    yield from walk(("broker",), "broker")
    yield from walk(("database",), "database")
    yield from walk(("consumers", "a"), "consumer")
    yield from walk(("consumers", "a", "options"), "sql")
