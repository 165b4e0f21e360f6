# SPDX-License-Identifier: MIT
"""Lists what `inboxctl migrate` of a build creates, as the catalogs of PostgreSQL show it.

    function key_text(p_key bytea) returns text
    function claim(...) returns column 1 state text      for a result of several columns
    column parked_view.state text
    position parked_view.state 4
    grant read parked_view
    grant operator parked_retry(p_id bigint)

A function has these lines for each number of arguments that it can be called with.  So arguments with a default,
and columns of a result, may be added at the end.

A function or view is public if a manual names it, or if --grant-client or --grant-read gives it.  The lines of any
other begin with `internal`.  A release records only those internal ones that its programs call, because these must
stay while it can run on the schema.
"""
import re

from harness import Site

PAGES_FOR_CONTRIBUTORS = {"internals.md", "kernel.md", "testing.md", "releases.md"}

FUNCTIONS = """
    SELECT p.oid, p.proname, p.pronargdefaults, CASE WHEN p.proretset THEN 'setof ' ELSE '' END,
           format_type(p.prorettype, NULL),
           (SELECT coalesce(json_agg(json_build_array(coalesce(mode, 'i') IN ('i', 'b', 'v'), mode IN ('o', 'b', 't'),
                                     concat_ws(' ', nullif(name, ''), format_type(type, NULL))) ORDER BY n), '[]')
            FROM unnest(coalesce(p.proallargtypes, p.proargtypes::oid[]), p.proargmodes, p.proargnames)
                 WITH ORDINALITY a (type, mode, name, n))
    FROM pg_proc p WHERE p.pronamespace = 'names'::regnamespace"""
COLUMNS = """
    SELECT c.oid, c.relname, a.attname, a.attnum, format_type(a.atttypid, a.atttypmod)
    FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
    WHERE c.relnamespace = 'names'::regnamespace AND c.relkind = 'v' AND a.attnum > 0"""


def subject(line):
    """Returns the function or view that a line is about, or None."""
    found = re.match(r"(?:internal )?(?:function|column|position|grant \w+) (\w+)", line)
    return found and found[1]


def named_by_manuals(source):
    """A single word in backquotes does not count, because `debounce` is also an option."""
    return {"".join(found) for page in (source / "README.md", *source.glob("docs/*.md"))
            if page.name not in PAGES_FOR_CONTRIBUTORS
            for found in re.findall(r"\bmessaging\.(\w+)|`(\w+)\(|`(\w+_\w+)`", page.read_text())}


def called_by_programs(source):
    """Returns the words that may name a function or view in the strings of the programs and adapters."""
    names = set()
    for file in source.glob("src/**/*"):
        if file.suffix in (".c", ".h", ".py", ".js", ".php"):
            text = file.read_text()
            if file.suffix in (".c", ".h"):
                text = " ".join(re.findall(r""""((?:[^"\\\n]|\\.)*)"|'(?:[^'\\\n]|\\.)+'|/\*(?s:.*?)\*/""", text))
                names.update(re.findall(r"\b(\w+_\w+)\(", text))
            names.update(re.findall(r"""(?:@|%s|\$s|["'}])\.(\w+)""", text))
    return names


def collect(build, commands):
    lines = list(describe(build, commands))
    public = {*named_by_manuals(build.source),
              *(subject(line) for line in lines if line.startswith(("grant client ", "grant read ")))}
    return [line if subject(line) in public else f"internal {line}" for line in lines]


def promised(build, names):
    """Leaves out the internal names that only other functions of the schema use."""
    called = called_by_programs(build.source)
    return {name for name in names if not name.startswith("internal ") or subject(name) in called}


def describe(build, commands):
    with Site("names") as site:
        roles = {part: site.role(f"_{part}") for part in ("read", "operator", "client")
                 if f"flag inboxctl migrate --grant-{part} ARGUMENT" in commands}
        site.ctl("migrate", "--conninfo", site.conninfo(), "--schema", "names",
                 *(f"--grant-{part}={role}" for part, role in roles.items()), build=build)
        site.sql("SET search_path = names")

        def granted(function, oid, privilege):
            return [part for part, role in roles.items()
                    if site.value(f"SELECT {function}(%s, %s::oid, %s)", role, oid, privilege)]

        for oid, view, column, position, kind in site.sql(COLUMNS):
            yield f"column {view}.{column} {kind}"
            yield f"position {view}.{column} {position}"
            yield from (f"grant {part} {view}" for part in granted("has_table_privilege", oid, "SELECT"))
        for oid, name, n_defaults, setof, kind, arguments in site.sql(FUNCTIONS):
            inputs = [text for is_input, _, text in arguments if is_input]
            outputs = [text for _, is_output, text in arguments if is_output]
            results = [f"column {i} {text}" for i, text in enumerate(outputs, 1)] or [kind]
            for n in range(len(inputs) - n_defaults, len(inputs) + 1):
                call = f"{name}({', '.join(inputs[:n])})"
                yield from (f"function {call} returns {setof}{result}" for result in results)
                yield from (f"grant {part} {call}" for part in granted("has_function_privilege", oid, "EXECUTE"))
