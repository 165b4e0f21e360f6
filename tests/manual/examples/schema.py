#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""The JSON Schema of the configuration, judged by a validator that is not ours: it takes the sample as it is and with
all its options, and finds typical mistakes.

    schema.py SCHEMA SAMPLE
"""
import json
import re
import sys

import jsonschema
import yaml

RIGHT = [
    "broker: {uri: '${URI}', heartbeat: '${BEAT:-15s}'}",
    "consumers: {a: {queue: 7, handler: exec, options: {command: [/bin/true]}}}",
    "consumers: {a: {queue: a, handler: mine, workers: '${N}', retention: {keep: forever}, options: {any: [thing]}}}",
    "database: {synchronous_commit: on}",
]
WRONG = [
    "consumers: {a: {wokers: 4}}",
    "consumers: {a: {workers: 0}}",
    "consumers: {a: {workers: many}}",
    "consumers: {a: {handler: sql, options: {statment: SELECT 1}}}",
    "consumers: {a: {batch: {time: soon}}}",
    "database: {synchronous_commit: off}",
    "log: {level: loud}",
    "brokers: [a, b]",
]


def main():
    with open(sys.argv[1], encoding="utf-8") as file:
        schema = json.load(file)
    jsonschema.Draft7Validator.check_schema(schema)
    validator = jsonschema.Draft7Validator(schema)
    with open(sys.argv[2], encoding="utf-8") as file:
        sample = file.read()
    every_option = re.sub(r"(?m)^( *)#(?=[a-z-])", r"\1", sample)
    failed = 0
    for text in [sample, every_option, *RIGHT]:
        for error in validator.iter_errors(yaml.safe_load(text)):
            print("refused:", "/".join(map(str, error.absolute_path)), error.message[:200], file=sys.stderr)
            failed = 1
    for text in WRONG:
        if validator.is_valid(yaml.safe_load(text)):
            print("not refused:", text, file=sys.stderr)
            failed = 1
    return failed


sys.exit(main())
