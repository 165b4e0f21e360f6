# SPDX-License-Identifier: MIT
"""Lists the names that a build shows while its daemon runs, with a message of each kind.

    json parked-list [].id number           a member, with its type
    value try-duplicate .outcome duplicate  a value that programs compare
    exit inboxctl try-duplicate 1           the exit code in a situation
    route GET /metrics
    metric inboxd_parked gauge
    metric inboxd_parked{consumer,state=failed}
    variable exec INBOXD_KEY
    header dead-letter inboxd-reason
    attribute span messaging.system
"""
import json
import re
import secrets
import urllib.error
import urllib.request

import yaml

import witness
from harness import DEADLINE_S, HttpServer, Site, postgres_program, run
from record_lineage import Loss
from record_plugins import Shop

TOKEN = "a-token-for-the-tests-of-names"
JSON_TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "number", float: "number",
              type(None): "null"}
VALUE_MEMBERS = ("outcome", "verdict", "state", "action", "configuration", "inboxd")
OPEN_LABELS = ("consumer", "publisher", "database", "version", "build")

# The consumer `orders` inserts the id.  A text is rejected, and 0 is retried in an hour.
ORDERS = {"queue": "orders", "handler": "sql", "max_message_bytes": "1KiB",
          "retry": {"immediate": 0, "delays": ["1h"]}, "dead_letter": {"exchange": "", "routing_key": "dead"},
          "options": {"statement": "INSERT INTO orders SELECT $1::integer WHERE $1::integer <> 0",
                      "parameters": ["json:/id"], "on_no_rows": "retry"}}
# Each situation has a message id and a body, which `inboxctl try` gets after the daemon has had its messages.
TRIES = {"done": ("new", '{"id": 2}'), "duplicate": ("done", '{"id": 1}'), "mismatch": ("done", '{"id": 4}'),
         "reject": ("new", '{"id": "a"}'), "retry": ("new", '{"id": 0}'), "parked": ("waiting", '{"id": 0}'),
         "no-key": (None, '{"id": 2}'), "too-large": ("new", " " * 2000)}
# These programs speak the handshake protocol, and save what they receive.
HANDSHAKE = """
    echo '{"inboxd": "hello", "protocol": 2}'; echo '{"inboxd": "ready"}'
    while read -r line; do
        printf %s "$line" >handshake-line.json; printenv INBOXD_CONSUMER >handshake-consumer.json; env >handshake.env
        echo '{"outcome": "done", "after_commit": true}'
        read -r line; printf %s "$line" >part; mv part handshake-commit.json; echo '{"outcome": "done"}'
    done"""
CONCURRENT = r"""
    echo '{"inboxd": "hello", "protocol": 2, "concurrent": true}'; echo '{"inboxd": "ready"}'
    while read -r line; do
        printf '%s\n' "$line" | tee handshake-call.json | sed -E 's/.*("call": *[0-9]+).*/{\1, "outcome": "done"}/'
    done"""
# This program appends each message to the file that its argument names.
COLLECTOR = r"""
    echo '{"inboxd": "hello", "protocol": 2}'; echo '{"inboxd": "ready"}'; env >"$0.env"
    while read -r line; do printf '%s\n' "$line" >>"$0.lines"; echo '{"outcome": "done"}'; done"""
# `inboxctl init` takes this script for the interpreter of an application.
APPLICATION = """#!/bin/sh
    echo '{"inboxd": "application", "framework": "Celery", "broker": "amqp://localhost", "database": "dbname=shop",' \\
        '"consumers": [{"queue": "celery", "handler": "exec", "options": {"command": ["/bin/true"]}}]}'"""


def members(label, value):
    """Lists the lines of a JSON value.  A member that is null in some rows has the type of the others."""
    def walk(value, path):
        yield path or ".", JSON_TYPES[type(value)], value
        for name, inner in value.items() if isinstance(value, dict) else ():
            yield from walk(inner, f"{path}.{name}")
        for inner in value if isinstance(value, list) else ():
            yield from walk(inner, f"{path}[]")

    found = list(walk(value, ""))
    typed = {path for path, kind, _ in found if kind != "null"}
    for path, kind, inner in found:
        if kind != "null" or path not in typed:
            yield f"json {label} {path} {kind}"
        if kind == "string" and path.rpartition(".")[2] in VALUE_MEMBERS:
            yield f"value {label} {path} {inner}"


class Scene:
    """A scene is a site that uses each feature of the build, according to its options and commands in `known`."""

    def __init__(self, site, build, known):
        self.site, self.build, self.known = site, build, known
        # This server is the endpoint of the handler http, and the collector of traces.
        self.endpoint = site.enter_context(HttpServer(lambda request: 200, keeps_requests=True))
        self.closed_port, self.web_port = site.reserve_port(), site.reserve_port()
        self.options = {"database": {"schema": "names"}, "consumers": {"orders": ORDERS}}
        self.add_features(self.endpoint.url)
        self.config = site.configure(self.options, build)

    def add_features(self, url):
        def add(name, handler, **options):
            self.options["consumers"][name] = {"queue": name, "handler": handler, "options": options}

        directory = self.site.directory
        if "option exec.command" in self.known:
            add("exec", "exec", command=["/bin/sh", "-c", "env >exec.env"], directory=str(directory))
            add("lines", "exec", long_running=True, directory=str(directory),
                command=["/bin/sh", "-c", 'while read -r line; do printf %s "$line" >line.json; echo ok; done'])
        if "option consumer.concurrency" in self.known:
            for name, script in ("handshake", HANDSHAKE), ("concurrent", CONCURRENT):
                add(name, "exec", long_running=True, outside=script is CONCURRENT, directory=str(directory),
                    command=["/bin/sh", "-c", script])
            self.options["consumers"]["concurrent"]["concurrency"] = 2
        if "option consumer.history" in self.known:
            history = {"keep": "1d", "search": {"tenant": "header:tenant"}}
            for name in "real", "batched":
                add(name, "exec", long_running=True, directory=str(directory),
                    command=["/bin/sh", "-c", COLLECTOR, name])
            add("kept", "sql", statement="INSERT INTO orders VALUES (17)",
                publish={"exchange": "", "routing_key": "sent"})
            consumers = self.options["consumers"]
            consumers["real"] |= {"commit": "real", "interrupted": "retry", "history": history,
                                  "retry": {"immediate": 0, "delays": []}}
            consumers["batched"] |= {"commit": "at_end", "batch": {"max": 10, "time": "10s"}}
            consumers["kept"] |= {"history": history, "group": {"by": "header:tenant"}}
            consumers["limited"] = {"queue": "limited", "handler": "sql", "options": {"statement": "SELECT 1"},
                                    "group": {"by": "header:tenant", "rate": "1/1h"}}
        if "command inboxctl builds" in self.known:
            add("plugin", "bulk")
        if "option http.url" in self.known:
            add("http", "http", url=f"{url}/orders")
        if "option traces.endpoint" in self.known:
            self.options["traces"] = {"endpoint": url}
        if any(name.startswith("option schedules") for name in self.known):
            self.options["schedules"] = {"leap": {"cron": "0 0 29 2 *", "routing_key": "spare"}}
        if "option web.listen" in self.known:
            (directory / "tokens").write_text(f"tester:{TOKEN}\n")
            self.options["web"] = {"listen": self.web_port, "database": "default", "write": True,
                                   "token_file": str(directory / "tokens")}

    def ctl(self, *arguments, **options):
        return self.site.ctl(*arguments, build=self.build, **{"status": None, **options})

    def command(self, situation, *arguments, **options):
        """Lists the exit code and the JSON of inboxctl, if the build has the command and its flags."""
        if not self.has(*arguments):
            return
        done = self.ctl("--json", *arguments, **options)
        yield f"exit inboxctl {situation} {done.returncode}"
        if done.stdout:
            yield from members(situation, json.loads(done.stdout))

    def has(self, command, *rest):
        name = f"command inboxctl {command}"
        has_verbs = any(known.startswith(f"{name} ") for known in self.known)
        return (f"{name} {rest[0]}" if has_verbs and rest else name) in self.known

    def variant(self, name, role=None, **changes):
        return self.site.configure({**self.options, **changes}, self.build, name, role)

    def parked(self, reason):
        return str(self.site.value("SELECT min(id) FROM names.parked_view WHERE reason = %s", reason))

    def handled(self):
        return str(self.site.value("SELECT min(id) FROM names.history_view WHERE consumer = 'kept'"))

    def request(self, path, body=None):
        """Returns the status and the text of the web process's answer, or (0, "") while it does not listen."""
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.web_port}{path}", body and json.dumps(body).encode(),
            {"Content-Type": "application/json", "Authorization": f"Bearer {TOKEN}"})
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, None, DEADLINE_S) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except urllib.error.URLError:
            return 0, ""


def collect(build, known):
    with Site("names") as site:
        scene = Scene(site, build, known)
        site.sql("CREATE TABLE orders (id integer)")
        site.declare("dead", "spare", "sent", *scene.options["consumers"])
        yield from scene.command("parked-before-migrate", "parked")
        yield from scene.command("migrate", "migrate")
        yield from scene.command("status-without-daemon", "status")
        daemon = site.start(build)
        yield from send_messages(scene, daemon)
        yield from of_status(scene, daemon)
        yield from of_try(scene)
        yield from of_operators(scene)
        if "kept" in scene.options["consumers"]:
            yield from of_replays(scene)
            yield from of_scheduling(scene, daemon)
            yield from of_programs(scene, daemon)
        yield from of_page(scene, daemon)
        yield from of_history(scene)
        yield from of_failures(scene)
        yield f"exit inboxd sigterm {daemon.stop()}"
        yield from of_endpoint(scene)
        changed = scene.variant("changed", consumers={"orders": {**ORDERS, "queue": "spare"}})
        yield from scene.command("consumers-changed", "consumers", config=changed)
        yield from scene.command("consumers-accept", "consumers", "accept", "orders", config=changed)
        yield from scene.command("consumers-rename-unknown", "consumers", "rename", "nobody", "other")
        yield from scene.command("consumers-remove", "consumers", "remove", "jobs", "--yes")
        yield from of_builds(scene)
        yield from of_gap(scene)


def send_messages(scene, daemon):
    site = scene.site

    def send(queue, body, rows, **properties):
        site.publish(queue, body, **properties)
        daemon.wait_for(lambda: rows == site.value(
            "SELECT (SELECT count(*) FROM names.inbox_view) + (SELECT count(*) FROM names.parked_view)"),
            f"{rows} rows")

    send("orders", '{"id": 1}', 1, message_id="done")
    send("orders", '{"id": 3}', 2, message_id="done")
    send("orders", '{"id": 0}', 3, message_id="waiting")
    send("orders", b"\xff", 4)
    send("orders", " " * 2000, 5, message_id="large")
    send("orders", '{"id": "a"}', 6, message_id="failed", content_type="application/json", content_encoding="utf-8",
         delivery_mode=2, priority=1, correlation_id="c", reply_to="amq.rabbitmq.reply-to.a", expiration="600000",
         timestamp=1700000000, type="t", user_id="inboxd", app_id="a",
         headers={"CC": ["nowhere"], "x-delay": 1, "x-stream-" + "a" * 246: 1, "bytes": b"\xff"})
    for rows, queue in enumerate(list(scene.options["consumers"])[1:], 7):
        send(queue, "{}", rows, message_id="a", content_type="application/json", headers={"tenant": "t"})

    letters = {}

    def has_letters():
        letters.update((properties.message_id, properties) for _, properties, _ in site.take("dead"))
        return {"large", "failed"} <= letters.keys()

    daemon.wait_for(has_letters, "dead letters")
    for properties in letters.values():
        yield from (f"header dead-letter {name}" for name in properties.headers if name.startswith("inboxd-"))
    if "exec" in scene.options["consumers"]:
        yield from variables("exec", (site.directory / "exec.env").read_text())
        yield from members("exec-line", json.loads((site.directory / "line.json").read_text()))
    if "handshake" in scene.options["consumers"]:
        daemon.wait_for((site.directory / "handshake-commit.json").exists, "the commit notification")
        yield from variables("handshake", (site.directory / "handshake.env").read_text())
        for file in site.directory.glob("handshake-*.json"):
            yield from members(file.stem, json.loads(file.read_text()))


def variables(program, environment):
    """Lists the variables that inboxd sets for a program, without those of the tests or of the shell."""
    names = re.findall(r"^(PG\w+|(?:JDBC_)?DATABASE_URL|TRACEPARENT|INBOXD_(?!TEST_)\w+)=", environment, re.M)
    return (f"variable {program} {name}" for name in names)


def of_status(scene, daemon):
    def whole_metrics():
        """Returns the text of the metrics, once each metric has a value."""
        text = scene.ctl("metrics").stdout
        return all(re.search(f"^{name}[{{_ ]", text, re.M) for name in re.findall(r"# TYPE (\w+)", text)) and text

    daemon.wait_for(lambda: scene.ctl("status").returncode == 0, "all consumers")
    if scene.has("metrics"):
        text = daemon.wait_for(whole_metrics, "a value of each metric")
        yield from (f"metric {name} {kind}" for name, kind in re.findall(r"^# TYPE (\w+) (\w+)", text, re.M))
        for name, labels in re.findall(r"^(\w+)\{(.*)\} ", text, re.M):
            shown = (label if label in OPEN_LABELS else f"{label}={value}"
                     for label, value in re.findall(r'(\w+)="([^"]*)"', labels))
            yield f"metric {name}{{{','.join(sorted(shown))}}}"
    yield from scene.command("status", "status")
    if "plugin" in scene.options["consumers"]:
        daemon.wait_for(lambda: "bulk" in scene.ctl("builds").stdout, "an accepted build")
        yield from scene.command("builds", "builds")


def of_try(scene):
    for situation, (message_id, body) in TRIES.items():
        message = {"properties": {"message_id": message_id} if message_id else {}, "body": body}
        yield from scene.command(f"try-{situation}", "try", "orders", "-", input=json.dumps(message))
    shown = scene.ctl("parked", "show", scene.parked("sql_error"), "--json", status=0).stdout
    yield from scene.command("try-shown", "try", "orders", "-", "--id", "new", input=shown)
    other = scene.variant("other", consumers={"other": {**ORDERS, "queue": "spare"}})
    if "flag inboxctl try --parked ARGUMENT" in scene.known:
        yield from scene.command("try-by-id", "try", "--parked", scene.parked("sql_error"))
    yield from scene.command("try-new-consumer", "try", "other", "-", "--id", "new", "--body", input='{"id": 2}',
                             config=other)


def of_operators(scene):
    failed, mismatch, no_key = map(scene.parked, ("sql_error", "mismatch", "no_key"))
    for situation, line in {
        "consumers": "consumers list",
        "parked-list": "parked list",
        "parked-list-unknown-consumer": "parked list --consumer nobody",
        "parked-group": "parked list --group",
        "parked-show": f"parked show {failed}",
        "parked-show-binary": f"parked show {no_key}",
        "parked-show-unknown": "parked show 999999",
        "parked-retry-dry-run": "parked retry --all --dry-run",
        "parked-retry-unconfirmed": "parked retry --consumer orders",
        "parked-retry-refused": f"parked retry {mismatch}",
        "parked-retry-unknown-consumer": "parked retry --consumer nobody --yes",
        "parked-discard": f"parked discard {failed}",
        "parked-restore": f"parked restore {failed}",
        "parked-resolve-refused": f"parked resolve done {failed}",
        "publish": "publish spare -m text --header n:int=1 --property type=t --count 2 --transient",
        "publish-unroutable": "publish nowhere -m text",
        "publish-unknown-exchange": "publish --exchange nowhere -m text",
        "message-show-done": "message show orders done",
        "message-show-parked": "message show orders failed",
        "message-show-unknown": "message show orders nothing",
        "message-mark": "message mark orders marked --yes --reason test",
        "message-forget": "message forget orders marked --yes",
        "pause": "pause orders --reason test",
        "resume": "resume orders",
        "actions": "actions",
    }.items():
        yield from scene.command(situation, *line.split())
    yield from scene.command("parked-edit", "parked", "edit", no_key, "-", "--body", input="{}")
    once = ["once", "--consumer", "jobs", "--key"]
    for situation, fingerprint in (("once", "a"), ("once-again", "a"), ("once-mismatch", "b")):
        yield from scene.command(situation, *once, "1", "--fingerprint", fingerprint, "--sql", "-", input="SELECT 1")
    yield from scene.command("once-failed", *once, "2", "--", "/bin/sh", "-c", "exit 3")
    if scene.has("once"):
        yield from variables("once", scene.ctl(*once, "3", "--", "/usr/bin/env", status=0).stdout)


def of_replays(scene):
    other = {**scene.options["consumers"]["kept"], "options": {"statement": "INSERT INTO orders VALUES (18)"}}
    changed = scene.variant("rehearsed", consumers={"kept": other})
    for situation, line in {
        "rehearse-same": f"rehearse --consumer kept --new-config {scene.config}",
        "rehearse-different": f"rehearse --consumer kept --new-config {changed}",
        "rehearse-nothing": f"rehearse --consumer kept --key nothing --new-config {changed}",
        "replay-dry-run": "replay --consumer kept --dry-run",
        "replay-unconfirmed": "replay --consumer kept",
        "replay-without-consent": "replay --consumer real --yes",
        "replay": "replay --consumer real --effects exec --reason test --yes",
        "replay-list": "replay --list",
        "replay-stop": "replay --stop 1",
        "replay-resume": "replay --resume 1",
    }.items():
        yield from scene.command(situation, *line.split())


def of_scheduling(scene, daemon):
    def has_waiting_groups():
        status = json.loads(scene.ctl("--json", "status").stdout)
        return any(consumer["waiting_groups"] for consumer in status["consumers"])

    scene.site.publish("limited", "{}", message_id="b", headers={"tenant": "t"})
    daemon.wait_for(has_waiting_groups, "a group that waits", every_s=0.5)
    yield from scene.command("status-groups", "status")
    yield from scene.command("parked-delayed", "parked", "list", "--state", "delayed")
    yield from scene.command("parked-show-delayed", "parked", "show", scene.parked("group"))


def of_programs(scene, daemon):
    site = scene.site

    def lines(name):
        return (site.directory / f"{name}.lines").read_text().split("\n")[:-1]

    def has_batch():
        for _ in range(20):
            site.publish("batched", "{}", message_id=secrets.token_hex(), content_type="application/json")
        site.settle(daemon, "batched")
        return [line for line in lines("batched") if "batched" in json.loads(line)]

    yield from members("handshake-batched", json.loads(daemon.wait_for(has_batch, "a batch")[0]))
    for situation, line in zip(("real", "replayed"), lines("real"), strict=True):
        yield from members(f"handshake-{situation}", json.loads(line))
    yield from variables("real", (site.directory / "real.env").read_text())
    yield from scene.command("restart", "restart", "real")

    once = ["once", "--consumer", "jobs", "--key", "real", "--commit", "real"]
    fails = ["--", "/bin/sh", "-c", '"$0" -Xqc "INSERT INTO orders VALUES (1)"; exit 3', postgres_program("psql")]
    yield from scene.command("once-real-failed", *once, *fails)
    yield from scene.command("once-real-refused", *once, *fails)
    yield from scene.command("message-show-job", "message", "show", "jobs", "real")
    yield from scene.command("once-real-resolved", *once, "--resolve", "done", *fails)

    (interpreter := site.directory / "python3").write_text(APPLICATION)
    interpreter.chmod(0o755)
    done = scene.ctl("init", "celery", "--", interpreter, "-m", "celery", "worker")
    yield f"exit inboxctl init {done.returncode}"
    yield from members("init", yaml.safe_load(done.stdout))
    yield f"exit inboxctl init-no-program {scene.ctl('init', 'celery', '--', site.directory / 'python0').returncode}"


def of_history(scene):
    if not scene.has("history"):
        return
    for situation, line in {
        "find": "find tenant=t",
        "find-parked": "find --key failed",
        "find-nothing": "find tenant=nobody",
        "history": f"history {scene.handled()}",
        "history-unknown": "history 999999",
        "erase-dry-run": "erase tenant=t --dry-run",
        "erase-unconfirmed": "erase tenant=t",
        "erase": "erase tenant=t --reason test --yes",
        "find-erased": "find --consumer kept",
    }.items():
        yield from scene.command(situation, *line.split())


def of_page(scene, daemon):
    """The sources name the routes, and the daemon confirms them."""
    if "web" not in scene.options:
        return
    sources = "".join(file.read_text() for file in (scene.build.source / "src" / "web").rglob("*.c"))
    daemon.wait_for(lambda: scene.request("/readyz")[0] == 200, "the page")
    for path in set(re.findall(r'\{"(/[\w.]*)", ', sources)):
        is_module = path.endswith(".js") and path not in ("/page.js", "/dom.js")  # only the page knows their names
        if not is_module and scene.request(path)[0] == 200:
            yield f"route GET {path}"
    failed = scene.parked("sql_error")
    selection = {"consumer": "orders", "key": "failed"}
    groups = json.loads(scene.request("/api/groups", selection)[1])
    body = {**selection, "kind": groups[0]["kind"], "id": failed, "ids": [scene.parked("mismatch")],
            "body_base64": "e30=", "reason": "test"}
    bodies = {"groups": selection, "group": selection | {"kind": body["kind"]}}
    if scene.has("history"):
        handled = {"id": scene.handled(), "kind": "history"}
        bodies |= {"handled": handled, "chain": handled, "charts": {"range_s": 3600},
                   "search": {"selection": {"values": {"tenant": "t"}}, "most": 50}}
        daemon.wait_for(lambda: json.loads(scene.request("/api/charts", bodies["charts"])[1])["consumers"], "counts")
    for call in ["status", "running", *re.findall(r'\{"([\w-]+)", (?:true|false), ', sources)]:
        status, text = scene.request(f"/api/{call}", bodies.get(call, body))
        if status == 200:
            yield f"route POST /api/{call}"
            # The history has its first point only after some seconds.
            lines = members(f"/api/{call}", json.loads(text))
            yield from (line for line in lines if line.startswith("json ") and " .history." not in line)


def of_failures(scene):
    site, port = scene.site, scene.closed_port
    missing = site.directory / "missing"
    wrong = scene.variant("wrong", stop_timeout="never")
    no_database = scene.variant("no-database", database={"conninfo": f"host=127.0.0.1 port={port}", "schema": "names"})
    no_broker = scene.variant("no-broker", broker={"uri": f"amqp://127.0.0.1:{port}"})
    stranger = scene.variant("stranger", site.role("_stranger"))
    yield from scene.command("unknown-flag", "status", "--no-such-flag")
    yield from scene.command("wrong-configuration", "parked", config=wrong)
    yield from scene.command("no-configuration", "parked", config=missing)
    yield from scene.command("no-database", "parked", config=no_database)
    yield from scene.command("no-broker", "publish", "spare", "-m", "text", config=no_broker)
    yield from scene.command("no-privilege", "parked", config=stranger)
    yield from scene.command("try-unknown-consumer", "try", "nobody", "-", input="{}")
    yield from scene.command("try-no-file", "try", "orders", missing)
    yield from scene.command("try-wrong-file", "try", "orders", "-", input="text")
    yield from scene.command("doctor-wrong-configuration", "doctor", config=wrong)
    yield f"exit inboxctl unknown-command {scene.ctl('no-such-command').returncode}"
    done = run(["/bin/sh", "-c", '"$0" --version >/dev/full', scene.build.inboxctl], status=None)
    yield f"exit inboxctl output-full {done.returncode}"
    for situation, config, *flags in (
            ("check", scene.config, "--check"), ("check-connect", scene.config, "--check", "--connect"),
            ("check-wrong", wrong, "--check"), ("check-no-database", no_database, "--check", "--connect"),
            ("check-no-broker", no_broker, "--check", "--connect"), ("print-wrong", wrong, "--print-config"),
            ("start-wrong", wrong), ("unknown-flag", wrong, "--no-such-flag"), ("connect-alone", wrong, "--connect")):
        yield f"exit inboxd {situation} {run([scene.build.inboxd, '-c', config, *flags], status=None).returncode}"


def of_builds(scene):
    if not scene.has("rollback"):
        return
    with Shop(scene.build) as shop:
        for version in 1, 2:
            shop.install(version)
            daemon = shop.start().wait_until_ready()
            daemon.wait_for(lambda: f'"{version}"' in shop.builds(), "an accepted build")
            yield from scene.command("rollback" if version == 2 else "rollback-refused", "rollback", "shop",
                                     config=shop.config)
            daemon.stop()


def of_gap(scene):
    if not scene.has("recover"):
        return
    yield from scene.command("database", "database", "status")
    with witness.Site("gap") as site:
        loss = Loss(scene.build, site)
        loss.lose_commits()
        with loss.reporting():
            for situation, line in {
                "database-gap": "database status",
                "database-lost": "database lost",
                "recover-dry-run": "recover --dry-run",
                "recover-unconfirmed": "recover",
                "recover": "recover --yes",
                "database-resolve-undecided": "database resolve",
                "database-resolve": "database resolve --timeouts cancel --yes",
                "database-adopt-refused": "database adopt --copy --yes",
                "database-adopt": "database adopt --copy --force --yes",
            }.items():
                yield from scene.command(situation, *line.split(), config=site.config)


def of_endpoint(scene):
    for request in scene.endpoint.requests:
        if request.path == "/orders":
            yield from (f"header http {name.lower()}" for name in request.headers)
        else:
            yield from (f"attribute span {name}" for name in re.findall(r'"key": ?"([^"]+)"', request.body.decode()))
