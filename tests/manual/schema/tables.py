# SPDX-License-Identifier: MIT
"""`make schema`: writes sql/schema.sql from the catalog of a schema that was just migrated.

pg_dump would separate a table from its defaults, constraints and comments, and its output differs between versions.
"""
import re
import textwrap

from harness import ROOT, Site

FILE = ROOT / "sql/schema.sql"
HEAD = """\
-- SPDX-License-Identifier: MIT
-- Shows today's tables, indexes and triggers, as the migrations leave them.  It is only for reading.
--
-- `make schema` writes this file.  To change a table, add a migration.  See "The SQL" in docs/internals.md.
"""
RELATIONS = """
    SELECT oid, relname, relpersistence = 'u', nullif(array_to_string(reloptions || ARRAY(
        SELECT 'toast.' || unnest(t.reloptions) FROM pg_class t WHERE t.oid = c.reltoastrelid), ', '), ''),
      relreplident = 'f', obj_description(oid, 'pg_class')
    FROM pg_class c
    WHERE relnamespace = current_schema()::regnamespace AND relkind = 'r' ORDER BY relname COLLATE "C" """
SEQUENCES = """
    SELECT c.relname, concat(' MINVALUE ' || nullif(seqmin, 1), CASE WHEN seqcycle THEN ' CYCLE' END),
      has_sequence_privilege('public', c.oid, 'USAGE')
    FROM pg_class c JOIN pg_sequence ON seqrelid = c.oid
    WHERE relnamespace = current_schema()::regnamespace AND
      NOT EXISTS (SELECT FROM pg_depend d WHERE d.objid = c.oid AND d.classid = c.tableoid AND d.deptype = 'i')
    ORDER BY 1"""
COLUMNS = """
    SELECT attname, concat_ws(' ', format_type(atttypid, atttypmod),
        'COLLATE ' || nullif(attcollation, typcollation)::regcollation,
        CASE WHEN attidentity = 'a' THEN 'GENERATED ALWAYS AS IDENTITY' WHEN attnotnull THEN 'NOT NULL' END,
        CASE attgenerated WHEN 's' THEN 'GENERATED ALWAYS AS (' || pg_get_expr(adbin, adrelid, true) || ') STORED'
          ELSE 'DEFAULT ' || pg_get_expr(adbin, adrelid, true) END),
      CASE nullif(attstorage, typstorage) WHEN 'e' THEN 'EXTERNAL' WHEN 'm' THEN 'MAIN' WHEN 'p' THEN 'PLAIN' END,
      col_description(attrelid, attnum)
    FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
    WHERE attrelid = %s AND attnum > 0 AND NOT attisdropped ORDER BY attnum"""
CONSTRAINTS = """
    SELECT pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = %s AND contype NOT IN ('n', 't')
    ORDER BY position(contype::text IN 'pufc'), conname"""
INDEXES_AND_TRIGGERS = """
    SELECT 1, indexrelid::regclass::name, pg_get_indexdef(indexrelid, 0, true), obj_description(indexrelid, 'pg_class')
    FROM pg_index WHERE indrelid = %s AND
      NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND conrelid = indrelid)
    UNION ALL SELECT 2, tgname, pg_get_triggerdef(oid, true), obj_description(oid, 'pg_trigger')
    FROM pg_trigger WHERE tgrelid = %s AND NOT tgisinternal ORDER BY 1, 2"""


def comments_of_migrations():
    """Maps the name of an object to the comment above the last statement that creates it."""
    text = "".join(file.read_text() for file in sorted(ROOT.glob("sql/migrations/0*.sql")))
    pattern = r"(?m)((?:^-- .*\n)*)^CREATE (?:UNLOGGED |UNIQUE )?(?:TABLE|INDEX|TRIGGER) (?:@schema@\.)?(\w+)"
    return {name: re.sub(r"(?m)^-- ", "", lines).strip() for lines, name in re.findall(pattern, text)}


def comment(*texts, indent=""):
    return "".join(textwrap.fill(text, 120, initial_indent=f"{indent}-- ", subsequent_indent=f"{indent}-- ",
                                 break_on_hyphens=False) + "\n" for text in texts if text)


def statement(text, indent=""):
    """Shortens a definition as PostgreSQL prints it, and breaks a long one."""
    text = re.sub(r"'::(text|regclass|bytea|jsonb)\b(?!\[)", "'", text).replace(" USING btree", "")
    text = re.sub(r"\s*\n\s*", " ", text).replace("( ", "(").replace("timestamp with time zone", "timestamptz")
    text = re.sub(r"(=|<>) A(?:NY|LL) \(ARRAY\[([^]]*)\]\)", lambda m: f"{'NOT ' * (m[1] == '<>')}IN ({m[2]})", text)
    clauses = re.split(r" (?=WHERE |FOR EACH |EXECUTE )", text) if len(indent + text) > 119 else [text]
    return "\n  ".join(textwrap.fill(clause, 117, initial_indent=indent, subsequent_indent=f"{indent}    ")
                       for clause in clauses)


def table(site, above, oid, name, is_unlogged, options, has_full_identity, description):
    columns = site.sql(COLUMNS, oid)
    width = max(len(column[0]) for column in columns)
    parts = [comment(text, indent="  ") + statement(f"{column:{width}} {definition}", "  ")
             for column, definition, _, text in columns]
    parts += [statement(constraint, "  ") for constraint, in site.sql(CONSTRAINTS, oid)]
    yield "\n" + comment(description, above.get(name))
    yield f"CREATE {'UNLOGGED ' * is_unlogged}TABLE {name} (\n" + ",\n".join(parts) + "\n)"
    yield f" WITH ({options});\n" if options else ";\n"
    yield from (f"ALTER TABLE {name} ALTER {column} SET STORAGE {how};\n" for column, _, how, _ in columns if how)
    yield f"ALTER TABLE {name} REPLICA IDENTITY FULL;\n" * has_full_identity
    for _, part, definition, text in site.sql(INDEXES_AND_TRIGGERS, oid, oid):
        yield comment(text, above.get(part)) + statement(definition) + ";\n"


def sequence(name, options, is_public):
    return f"CREATE SEQUENCE {name}{options};\n" + (f"GRANT USAGE ON SEQUENCE {name} TO PUBLIC;\n" if is_public else "")


def migrated_site():
    site = Site("schema")
    site.ctl("migrate", "--conninfo", site.conninfo())
    site.sql("SET search_path = messaging")
    return site


def describe(site):
    above = comments_of_migrations()
    return "".join([HEAD, "\n", *(sequence(*row) for row in site.sql(SEQUENCES)),
                    *(part for row in site.sql(RELATIONS) for part in table(site, above, *row))])


if __name__ == "__main__":
    with migrated_site() as migrated:
        FILE.write_text(describe(migrated))
