# SPDX-License-Identifier: MIT
"""SQL that runs with the user's search path names the schema of everything, also where no other test reaches it.

The statements are taken from the object files, where the compiler has joined their parts.  src/db/context.c gives all
other statements a safe path.
"""
import re
import unittest

from harness import ROOT, Site, present

# These send statements past src/db/context.c.  Elsewhere only statements with a mark do without it.
BYPASSING = (r"relay/(?!sql/)|handlers/(sql|exec/)|"
             r"db/(context|guard|link|pipeline|queue|session_reset|settings|statements|transaction)\.")
MARK = r"/\*(qualified|taking over)\*/"
LOOKS_LIKE_SQL = r"pg_catalog\.|^(\w+=)?(SELECT|WITH|DO|INSERT INTO) ."
TOKEN = re.compile(r"""'[^']*'|/\*.*?\*/|%(?:\d\$)?[a-z]+|OPERATOR\(pg_catalog\.[^)]+\)|\.\.|::|:=|[\w$@.]+|\S""")
# These look up an operator by the path.
HIDDEN_OPERATOR = re.compile(r"\b(IN \((?!%s)|I?LIKE|SIMILAR|BETWEEN|NULLIF|DISTINCT FROM|USING \(|NATURAL|"
                             r"CASE (?!WHEN))", re.I)
# The grammar takes these from pg_catalog, or has its own use for them.
KEYWORDS = {"extract", "numeric", "interval", "bit", "session_user", "current_user"}


def findings(sql, names):
    """Returns what the search path would decide in a statement, or in a part of one."""
    if sql.startswith("UPDATE"):
        assignments, _, rest = sql.partition(" WHERE ")
        sql = re.sub(r"(SET|,) \w+ =", ",", assignments) + " WHERE " + rest
    tokens = [token for token in TOKEN.findall(sql) if not token.startswith("/*")]
    found = HIDDEN_OPERATOR.findall(" ".join("''" if token[0] == "'" else token for token in tokens))
    for before, token, after in zip(["", *tokens], tokens, [*tokens[1:], ""]):
        is_star = token == "*" and (before in ("SELECT", "(", "UNLISTEN") or before.endswith("."))
        is_declared = after in (":=", ";", "[") and before not in (",", "(") and not before.isupper()
        if (token in "+-*/<>=~!#%^&|?" and not is_star and before != "ERRCODE") or token == "@":
            found.append(token)
        elif token.lower() not in KEYWORDS and (
                (after == "(" and token.lower() in names["functions"]) or token in names["relations"] or
                ((before == "::" or is_declared) and token in names["types"])):
            found.append(token)
    return found


def statements():
    objects = present().directory / "obj/src"
    for file in objects.rglob("*.o"):
        name = str(file.relative_to(objects))
        if not (ROOT / "src" / name).with_suffix(".c").exists():
            continue
        for text in map(bytes.decode, re.findall(rb"[ -~]{8,}(?=\0)", file.read_bytes())):
            if mark := re.search(MARK, text):
                yield name, text[mark.end():]
            elif re.match(BYPASSING, name) and re.search(LOOKS_LIKE_SQL, text):
                yield name, re.sub(r"^\w+=", "", text)


class Qualified(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.site = self.enterContext(Site("qualified"))
        self.names = {kind: {name for name, in self.site.sql(f"SELECT {x}name FROM {table} WHERE {x}namespace = 11")}
                      for kind, x, table in (("functions", "pro", "pg_proc"), ("relations", "rel", "pg_class"),
                                             ("types", "typ", "pg_type"))}

    def test_each_kind_of_lookup_is_found(self):
        for sql in ("a = b", "a @> b", "a * b", "now()", "count(*)", "a::text", "FROM pg_class", "a IN (1, 2)",
                    "a LIKE b", "a BETWEEN 1 AND 2", "nullif(a, b)", "a IS NOT DISTINCT FROM b", "JOIN b USING (a)",
                    "CASE a WHEN 1 THEN 2 END", "DECLARE a text;", "DECLARE a text[] := b"):
            self.assertTrue(findings(sql, self.names), sql)

    def test_the_statements_of_the_programs(self):
        found = sorted(set(statements()))
        self.assertGreater(len(found), 80)
        self.assertEqual([(file, wrong, sql) for file, sql in found if (wrong := findings(sql, self.names))], [])

    def test_no_other_file_sends_statements_by_itself(self):
        senders = {str(file.relative_to(ROOT / "src")) for file in ROOT.glob("src/**/*.c")
                   if re.search(r"\b(PQexec\w*|PQsend\w*|db_queue_as)\(", file.read_text())}
        # These send the user's SQL, scripts that set their own path, or SET CONSTRAINTS.
        self.assertEqual({name for name in senders if not re.match(BYPASSING, name)},
                         {"ctl/cmd_once.c", "db/raw.c", "db/script.c", "db/catalog.c"})

    def test_each_function_has_a_path_or_was_parsed_by_migrate(self):
        site = self.site
        site.ctl("migrate", "--conninfo", site.conninfo())
        self.assertEqual([(name, wrong) for name, source in site.sql(
            "SELECT proname, prosrc FROM pg_proc WHERE pronamespace = 'messaging'::regnamespace AND prosqlbody IS NULL "
            "AND NOT 'search_path=pg_catalog, pg_temp' = ANY (coalesce(proconfig, '{}'))")
            if (wrong := findings(source, self.names))], [])
