# SPDX-License-Identifier: MIT
"""Lists the events of a build's log and their fields: `event parked`, `event parked: reason`.

They are read from the sources, because most events need a fault.  A function with a parameter `event` passes its
caller's event on, and adds the fields of the calls that it passes it to.
"""
import re

TEXT = r'"(?:[^"\\]|\\.)*"'
TOKEN = re.compile(rf"""{TEXT}|'(?:[^'\\]|\\.)*'|/\*.*?\*/|[(),]""", re.S)
FUNCTION = re.compile(r"^(?=\w)([^\n(;]*?)(\w+)\(([^{};]*)\)\n\{\n(.*?)^\}", re.M | re.S)
FIELD = re.compile(r'\bL[SBIU]\(\s*"(\w+)"')


def calls(name, body):
    """Lists the arguments of each call of a function, as lists of texts."""
    for call in re.finditer(rf"(?<![\w.>]){name}\(", body):
        arguments, begin, depth = [], call.end(), 1
        for token in TOKEN.finditer(body, begin):
            depth += {"(": 1, ")": -1}.get(token[0], 0)
            if depth == 0 or (depth == 1 and token[0] == ","):
                arguments.append(body[begin:token.start()].strip())
                begin = token.end()
            if depth == 0:
                break
        yield arguments


def collect(build):
    functions = [(file, "static" in kind, name, parameters, body) for file in (build.source / "src").rglob("*.c")
                 for kind, name, parameters, body in FUNCTION.findall(file.read_text())]

    def events(callee, index, fields, only_file):
        for file, is_static, name, parameters, body in functions:
            if only_file not in (None, file) or name == callee or callee not in body:
                continue
            for arguments in calls(callee, body):
                given = fields | set(FIELD.findall(",".join(arguments)))
                own = [parameter.split("*")[-1].strip() for parameter in parameters.split(",")]
                if arguments[index] == "event" and "event" in own:
                    yield from events(name, own.index("event"), given, file if is_static else None)
                    continue
                texts = re.findall(rf"(?:^|[?:])\s*({TEXT})", arguments[index])
                assert texts, f"{file}: {name}: the event of {callee}({', '.join(arguments)}) is no literal text"
                for text in texts:
                    yield f"event {text[1:-1]}"
                    yield from (f"event {text[1:-1]}: {field}" for field in given)

    yield from events("log_event", 1, set(), None)
    yield from events("log_object", 1, set(), None)
    # The log writes its own event without log_event.
    yield from (f"event {name}" for name in re.findall(r'"(log_\w+)"', (build.source / "src/base/log.c").read_text()))
