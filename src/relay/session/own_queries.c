/* SPDX-License-Identifier: MIT */
/* Defines the relay's own queries.  They run with the role and the search path of a program, so
 * they use pg_catalog only. */
#include "base/catalog.h"
#include "relay/session/session.h"

#define TO_BYTES(text) "pg_catalog.convert_to(" text ", pg_catalog.getdatabaseencoding())"
#define TO_TEXT(bytes) "pg_catalog.convert_from(" bytes ", pg_catalog.getdatabaseencoding())"
#define OWN_LOCKS "pg_catalog.pg_locks WHERE pid" SQL_EQ "pg_catalog.pg_backend_pid()"
#define LOCKS_SHARE "pg_catalog.current_setting('max_locks_per_transaction')::bigint"
/* The OIDs of objects that users create begin at 16384. */
#define IS_OF_USER SQL_OP(">=") "16384"

/* The user may have objects in inboxd's schema, too. */
#define IS_OWN_TABLE                                                                       \
	"c.relname" SQL_EQ "ANY ('{consumer, inbox, result, in_progress, entity, stream, " \
	"started, parked, parked_chunk, outbox}') AND " CATALOG_IS_OWN_SCHEMA("c.relnamespace")

/* Counts the savepoints that have written: such a savepoint has a transaction id, which is locked
 * until it ends.  Row locks and temporary tables need a transaction id, too, but a table that was
 * written has another lock than theirs.  inboxd itself always writes to its own tables; there only
 * a lock on the sequence of the outbox shows that a function has written. */
/* clang-format off */
#define COUNT(is_explained) \
	"WITH t AS MATERIALIZED (SELECT l.locktype, l.mode, c.relpersistence " \
	"FROM pg_catalog.pg_locks l LEFT JOIN pg_catalog.pg_class c ON c.oid" SQL_EQ "l.relation " \
	"AND CASE WHEN c.relkind" SQL_EQ "'r' THEN NOT (" IS_OWN_TABLE ") " \
	"WHEN c.relkind" SQL_EQ "'S' THEN " CATALOG_IS_OWN_SCHEMA("c.relnamespace") " END " \
	"WHERE l.pid" SQL_EQ "pg_catalog.pg_backend_pid()) " \
	"SELECT FROM t WHERE t.locktype" SQL_EQ "'transactionid' AND (EXISTS (SELECT FROM t " \
	"WHERE t.relpersistence" SQL_NE "'t' AND t.mode" SQL_NE "ALL ('{AccessShareLock, RowShareLock}')) " \
	"OR NOT " is_explained ")"
/* clang-format on */

/* Calls one of the functions for advisory locks for a row of pg_locks. */
#define ONE_KEY "((classid::bigint" SQL_OP("<<") "32)" SQL_OP("|") "objid::bigint)"
#define TWO_KEYS "(classid::integer, objid::integer)"
#define FOR_LOCK(function)                                                                       \
	"CASE WHEN objsubid" SQL_EQ "1 AND mode" SQL_EQ "'ShareLock' THEN " function             \
	"_shared" ONE_KEY " WHEN objsubid" SQL_EQ "1 THEN " function ONE_KEY " WHEN mode" SQL_EQ \
	"'ShareLock' THEN " function "_shared" TWO_KEYS " ELSE " function TWO_KEYS " END"
#define ADVISORY_LOCKS \
	"WITH l AS MATERIALIZED (SELECT * FROM " OWN_LOCKS " AND locktype" SQL_EQ "'advisory') "

#define STAMP_OF(rows) "(SELECT " CATALOG_STAMP " FROM pg_catalog." rows ")"
#define CALLS_SET_CONFIG(tree)                                                           \
	"pg_catalog.strpos(" tree "::pg_catalog.text, pg_catalog.format(':funcid %s ', " \
	"'pg_catalog.set_config'::pg_catalog.regproc::pg_catalog.oid))" SQL_OP(">") "0"
#define CASCADES                                                                              \
	"contype" SQL_EQ "'f' AND (confupdtype" SQL_NE "ALL ('{a, r}') OR confdeltype" SQL_NE \
	"ALL ('{a, r}'))"
#define IS_USED_IN(catalogs)                                                          \
	"EXISTS (SELECT FROM pg_catalog.pg_depend d WHERE d.refobjid" SQL_EQ "p.oid " \
	"AND d.refclassid" SQL_EQ "'pg_catalog.pg_proc'::pg_catalog.regclass "        \
	"AND d.classid" SQL_EQ "ANY ('{" catalogs "}'::pg_catalog.regclass[]))"

/* clang-format off */
const struct relay_operation relay_operations[] = {
	[OP_SAVEPOINT] = {"inboxd_savepoint", "SAVEPOINT inboxd"},
	[OP_RELEASE] = {"inboxd_release", "RELEASE inboxd"},
	[OP_UNDO] = {"inboxd_undo", "ROLLBACK TO inboxd"},
	[OP_READ_ONLY] = {"inboxd_read_only", "SET TRANSACTION READ ONLY"},
	[OP_IMMEDIATE] = {"inboxd_immediate", "SET CONSTRAINTS ALL IMMEDIATE"},
	[OP_BEGIN] = {"inboxd_begin", "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE"},
	[OP_COMMIT] = {"inboxd_commit", "COMMIT"},
	[OP_COUNT] = {"inboxd_count",
		COUNT("EXISTS (SELECT FROM t WHERE t.relpersistence" SQL_EQ "'t' OR t.mode"
		SQL_EQ "'RowShareLock')")},
	[OP_COUNT_TABLES] = {"inboxd_count_tables", COUNT("true")},
	[OP_COUNT_AGAIN] = {"inboxd_count_again",
		"SELECT FROM " OWN_LOCKS " AND locktype" SQL_EQ "'transactionid'"},
	[OP_DEFER] = {"inboxd_defer", "SET CONSTRAINTS ALL DEFERRED"},
	/* The program's role may have no right to use the schemas of the constraints. */
	[OP_UNDEFER] = {"inboxd_undefer",
		"DO $$ DECLARE was pg_catalog.text := pg_catalog.current_setting('role'); "
		"names pg_catalog.text; BEGIN "
		"PERFORM pg_catalog.set_config('role', 'none', true); "
		"SELECT pg_catalog.string_agg(pg_catalog.format('%s.%I', "
		"connamespace::pg_catalog.regnamespace, conname), ', ') INTO names FROM " CATALOG_DEFERRABLE
		" c WHERE is_any_immediate AND pg_catalog.has_schema_privilege(connamespace, 'USAGE'); "
		"IF names IS NOT NULL THEN EXECUTE 'SET CONSTRAINTS '" SQL_OP("||") "names"
		SQL_OP("||") "' IMMEDIATE'; END IF; "
		"PERFORM pg_catalog.set_config('role', was, true); END $$"},
	[OP_SET] = {"inboxd_set",
		"SELECT pg_catalog.set_config(" TO_TEXT("$1") ", " TO_TEXT("$2") ", false) IS NULL "
		"WHERE coalesce(pg_catalog.current_setting(" TO_TEXT("$1") ", true), '')" SQL_NE
		"coalesce(" TO_TEXT("$2") ", '')"},
	[OP_FORCE] = {"inboxd_force",
		"SELECT pg_catalog.set_config(" TO_TEXT("$1") ", " TO_TEXT("$2") ", false) IS NULL"},
	/* inboxd.cause describes the message to the function publish.  If a pooler has dropped
	 * the options of the session, RESET ALL does not bring them back. */
	[OP_RESET] = {"inboxd_reset",
		"DO $$ DECLARE cause pg_catalog.text := pg_catalog.current_setting('inboxd.cause', true); "
		"statements pg_catalog.text := pg_catalog.current_setting('statement_timeout'); "
		"locks pg_catalog.text := pg_catalog.current_setting('lock_timeout'); "
		"own pg_catalog.text[] := ARRAY['inboxd.options', 'inboxd.broker', 'client_connection_check_interval', "
		"'idle_in_transaction_session_timeout', 'default_transaction_read_only', 'standard_conforming_strings']; kept pg_catalog.text[]; "
		"BEGIN IF pg_catalog.current_setting('inboxd.options', true)" SQL_EQ "'lost' THEN "
		"kept := ARRAY(SELECT pg_catalog.current_setting(n, true) FROM pg_catalog.unnest(own) n); END IF; "
		"RESET SESSION AUTHORIZATION; RESET ALL; RESET ROLE; "
		"IF kept IS NOT NULL THEN FOR i IN 1..6 LOOP "
		"PERFORM pg_catalog.set_config(own[i], kept[i], false); END LOOP; END IF; "
		"PERFORM pg_catalog.set_config('inboxd.cause', cause, true), "
		"pg_catalog.set_config('statement_timeout', statements, false), "
		"pg_catalog.set_config('lock_timeout', locks, false); END $$"},
	[OP_SEQUENCES] = {"inboxd_sequences", "DISCARD SEQUENCES"},
	[OP_PIN] = {"inboxd_pin",
		ADVISORY_LOCKS "SELECT " FOR_LOCK("pg_catalog.pg_try_advisory_xact_lock") " FROM l"},
	[OP_UNLOCK] = {"inboxd_unlock", "SELECT pg_catalog.pg_advisory_unlock_all()"},
	[OP_GET] = {"inboxd_get",
		"SELECT $1::pg_catalog.bytea, " TO_BYTES("pg_catalog.current_setting(" TO_TEXT("$1") ", true)")},
	[OP_STAMP] = {"inboxd_stamp",
		"SELECT pg_catalog.concat_ws(' ', " STAMP_OF("pg_proc WHERE oid" IS_OF_USER) ", "
		STAMP_OF("pg_depend WHERE refobjid" IS_OF_USER
			" AND refclassid" SQL_EQ "'pg_catalog.pg_proc'::pg_catalog.regclass") ", "
		STAMP_OF("pg_rewrite WHERE oid" IS_OF_USER) ", " STAMP_OF("pg_inherits") ", "
		STAMP_OF("pg_constraint WHERE " CASCADES) ", "
		"(SELECT pg_catalog.sum(pg_catalog.hashname(c.relname)::bigint) FROM pg_catalog.pg_trigger t "
		"JOIN pg_catalog.pg_class c ON c.oid" SQL_EQ "t.tgrelid WHERE NOT t.tgisinternal)), "
		"pg_catalog.concat(" STAMP_OF("pg_constraint WHERE condeferrable") ", "
		CATALOG_HAS_CACHED_SEQUENCES ")"},
	/* The result has four kinds of rows: functions; tables with their triggers; tables with the
	 * tables that a write reaches by inheritance, a foreign key, a view or a rule; and views,
	 * rules and defaults that call set_config.  A volatile function without readable source
	 * counts as writing, and one in another language also as catching errors. */
	[OP_FUNCTIONS] = {"inboxd_functions",
		"WITH f (name, use, source) AS (SELECT p.proname::pg_catalog.text, CASE WHEN "
		IS_USED_IN("pg_catalog.pg_rewrite, pg_catalog.pg_policy, pg_catalog.pg_operator, "
			"pg_catalog.pg_cast") " THEN 'a' WHEN "
		IS_USED_IN("pg_catalog.pg_event_trigger, pg_catalog.pg_attrdef, pg_catalog.pg_constraint")
		" THEN 'w' WHEN p.oid"
		SQL_EQ "ANY (SELECT tgfoid FROM pg_catalog.pg_trigger WHERE tgdeferrable) "
		"THEN 'd' WHEN " IS_USED_IN("pg_catalog.pg_trigger") " THEN 't' ELSE 'n' END, "
		"CASE WHEN is_own OR l.lanname" SQL_EQ "ANY ('{c, internal}') THEN "
		"CASE WHEN p.provolatile" SQL_EQ "'v' THEN 'nextval' END "
		"WHEN l.lanname" SQL_EQ "ANY ('{sql, plpgsql}') OR p.provolatile" SQL_NE "'v' "
		"THEN coalesce(pg_catalog.pg_get_function_sqlbody(p.oid), p.prosrc) "
		"ELSE 'INSERT; WHEN OTHERS; '" SQL_OP("||") "p.prosrc END "
		"FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_language l ON l.oid" SQL_EQ "p.prolang, "
		"LATERAL (SELECT " CATALOG_IS_OWN_FUNCTION ") x (is_own) WHERE p.oid" IS_OF_USER " "
		"UNION ALL SELECT '" EFFECTS_TABLE "'"
		SQL_OP("||") "c.relname, 'n', pg_catalog.format('%I()', p.proname) "
		"FROM pg_catalog.pg_trigger t JOIN pg_catalog.pg_class c ON c.oid" SQL_EQ "t.tgrelid "
		"JOIN pg_catalog.pg_proc p ON p.oid" SQL_EQ "t.tgfoid WHERE NOT t.tgisinternal "
		"UNION ALL SELECT '" EFFECTS_TABLE "'"
		SQL_OP("||") "a.relname, 'n', pg_catalog.format('UPDATE %I', b.relname) "
		"FROM (SELECT inhparent, inhrelid FROM pg_catalog.pg_inherits "
		"UNION SELECT confrelid, conrelid FROM pg_catalog.pg_constraint WHERE " CASCADES " "
		"UNION SELECT r.ev_class, d.refobjid FROM pg_catalog.pg_rewrite r "
		"JOIN pg_catalog.pg_depend d ON d.objid" SQL_EQ "r.oid WHERE r.oid" IS_OF_USER ") e (a, b) "
		"JOIN pg_catalog.pg_class a ON a.oid" SQL_EQ "e.a AND a.relkind" SQL_NE "ALL ('{i, I}') "
		"JOIN pg_catalog.pg_class b ON b.oid" SQL_EQ "e.b "
		"UNION ALL SELECT '', use, pg_catalog.substring(text, 'set_config.*') FROM ("
		"SELECT 'a', pg_catalog.pg_get_ruledef(oid) FROM pg_catalog.pg_rewrite "
		"WHERE oid" IS_OF_USER " AND " CALLS_SET_CONFIG("ev_action") " UNION ALL "
		"SELECT 'w', pg_catalog.pg_get_expr(adbin, adrelid) FROM pg_catalog.pg_attrdef "
		"WHERE " CALLS_SET_CONFIG("adbin") ") s (use, text)) "
		"SELECT " TO_BYTES("name") ", use, " TO_BYTES("source") " FROM f"},
	[OP_FACTS] = {"inboxd_facts",
		"SELECT pg_catalog.bool_or(is_any_deferred), pg_catalog.bool_or(is_deferred_trigger), "
		CATALOG_HAS_CACHED_SEQUENCES ", pg_catalog.bool_or(is_any_immediate), "
		"pg_catalog.bool_or(is_any_deferred AND is_any_immediate) FROM " CATALOG_DEFERRABLE " c"},
	[OP_TEMPORARY] = {"inboxd_temporary",
		"SELECT d.objid::bigint, " TO_BYTES("c.relname") " FROM pg_catalog.pg_depend d "
		"LEFT JOIN pg_catalog.pg_class c ON c.oid" SQL_EQ "d.objid AND c.relkind"
		SQL_EQ "ANY ('{r, p}') "
		"WHERE d.refclassid" SQL_EQ "'pg_catalog.pg_namespace'::pg_catalog.regclass "
		"AND d.refobjid" SQL_EQ "pg_catalog.pg_my_temp_schema() "
		"AND (c.relname" SQL_OP("~") "'^inboxd[0-9]+ ') IS NOT TRUE"},
	[OP_CURSORS] = {"inboxd_cursors",
		"SELECT name, is_holdable FROM pg_catalog.pg_cursors "
		"WHERE name" SQL_NE "ALL ('{\"\", inboxd_portal, inboxd_guard}')"},
	[OP_TABLES_USED] = {"inboxd_footprint",
		"WITH l AS MATERIALIZED (SELECT locktype, relation, mode FROM " OWN_LOCKS "), "
		"t AS (SELECT oid, pg_catalog.bool_or(mode"
		SQL_NE "ALL ('{AccessShareLock, RowShareLock}')) AS w, "
		"pg_catalog.bool_or(mode" SQL_EQ "'RowShareLock') AS r FROM (SELECT relation, mode FROM l "
		"UNION ALL SELECT pg_catalog.unnest($1::pg_catalog.text::pg_catalog.oid[]), NULL) u (oid, mode) "
		"WHERE oid" IS_OF_USER " GROUP BY oid) "
		"SELECT 0::bigint, pg_catalog.count(*), "
		"pg_catalog.current_setting('track_counts')::boolean::integer::bigint, false, false, false "
		"FROM l WHERE locktype" SQL_EQ "'transactionid' UNION ALL "
		"SELECT oid::bigint, pg_catalog.pg_stat_get_xact_numscans(oid)" SQL_OP("+")
		"(SELECT coalesce(pg_catalog.sum(pg_catalog.pg_stat_get_xact_numscans(indexrelid)), 0) "
		"FROM pg_catalog.pg_index WHERE indrelid" SQL_EQ "t.oid)::bigint, "
		"pg_catalog.pg_stat_get_xact_tuples_inserted(oid)" SQL_OP("+")
		"pg_catalog.pg_stat_get_xact_tuples_updated(oid)" SQL_OP("+")
		"pg_catalog.pg_stat_get_xact_tuples_deleted(oid), w, r, "
		"EXISTS (SELECT FROM pg_catalog.pg_trigger WHERE tgrelid"
		SQL_EQ "t.oid AND tgdeferrable) FROM t "
		"WHERE (SELECT c.relkind FROM pg_catalog.pg_class c WHERE c.oid" SQL_EQ "t.oid)"
		SQL_EQ "ANY ('{r, m}')"},
	/* pg_locks does not tell session locks apart, but only they can be unlocked. */
	[OP_SESSION_LOCKS] = {"inboxd_session_locks",
		ADVISORY_LOCKS "SELECT FROM l WHERE CASE WHEN " FOR_LOCK("pg_catalog.pg_advisory_unlock")
		" THEN " FOR_LOCK("pg_catalog.pg_try_advisory_lock") " END"},
	[OP_DEFERRED_WRITES] = {"inboxd_deferred_writes",
		"SELECT " CATALOG_WRITES " FILTER (WHERE " CATALOG_IS_USER_TRIGGER ")::bigint, "
		CATALOG_WRITES " FILTER (WHERE NOT " CATALOG_IS_USER_TRIGGER " AND tgconstrrelid"
		SQL_NE "0)::bigint, "
		CATALOG_WRITES " FILTER (WHERE NOT " CATALOG_IS_USER_TRIGGER " AND tgconstrrelid"
		SQL_EQ "0)::bigint, "
		"(SELECT pg_catalog.sum(pg_catalog.pg_stat_get_xact_blocks_fetched(seqrelid))::bigint "
		"FROM pg_catalog.pg_sequence), "
		CATALOG_COUNTS_WRITES " FROM pg_catalog.pg_trigger "
		"WHERE tgdeferrable AND tgenabled"
		SQL_NE "'D' AND (tginitdeferred OR $1::pg_catalog.text::boolean)"},
	/* An object has one entry for all its modes and holders.  Predicate locks have a table of
	 * their own. */
	[OP_LOCK_TABLE] = {"inboxd_lock_table",
		"SELECT pg_catalog.count(*) FILTER (WHERE is_own), pg_catalog.count(*), "
		LOCKS_SHARE ", " LOCKS_SHARE
		SQL_OP("*") "pg_catalog.current_setting('max_connections')::bigint "
		"FROM (SELECT pg_catalog.bool_or(pid"
		SQL_EQ "pg_catalog.pg_backend_pid()) FROM pg_catalog.pg_locks "
		"WHERE NOT fastpath AND mode" SQL_NE "'SIReadLock' "
		"GROUP BY database, relation, classid, objid, objsubid, transactionid::pg_catalog.text) l (is_own)"},
	[OP_STATISTICS] = {"inboxd_statistics", "SELECT pg_catalog.pg_stat_clear_snapshot()"},
	{NULL, NULL},
};
/* clang-format on */
