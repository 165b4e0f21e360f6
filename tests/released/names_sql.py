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
"""
from harness import Site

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


def collect(build, commands):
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
