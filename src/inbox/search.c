/* SPDX-License-Identifier: MIT */
/* All tables are read through cursors in one snapshot, so a message that moves is seen once. */
#include "inbox/search.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/hash.h"
#include "inbox/array.h"
#include "message/draft.h"
#include "message/search.h"

#include <sys/param.h>

enum { SMALL_BYTES = 32 << 10, UNREAD_NAMED = 20 };

/* ---- the candidates -------------------------------------------------------------------------- */

/* Each query has the selection in $1, and the columns of CURSOR_SQL. */
/* clang-format off */
#define OF_SELECTION(member) "(SELECT s." member " FROM @.read_selection($1) s)"
#define IN_PERIOD(at) at " >= " OF_SELECTION("since") " AND " at " < " OF_SELECTION("until")
#define NEWEST_RULES \
	"(SELECT DISTINCT ON (consumer, entry) * FROM @.rules ORDER BY consumer, entry, since DESC)"

#define HISTORY \
	"SELECT h.id::text, 'history ' || h.id, h.at, h.consumer, h.route, h.exchange, h.routing_key, " \
	"h.properties, NULL::jsonb, h.body, length(h.body), NULL::bigint FROM @.history h WHERE "
#define PARKED \
	"SELECT p.id::text, 'parked ' || p.id, p.parked_at, p.consumer, " \
	"CASE WHEN NOT p.is_unread THEN p.route END, p.exchange, p.routing_key, p.properties, " \
	"NULL::jsonb, p.body, coalesce(length(p.body), p.body_size), p.id FROM @.parked p " \
	"WHERE NOT $1 ?| '{id, in_history}' AND "
#define OUTBOX(table) \
	"SELECT o.id::text, o.kind || ' ' || o.id, o.at, NULL::integer, NULL::text, " \
	"convert_to(o.exchange, 'UTF8'), convert_to(o.routing_key, 'UTF8'), NULL::bytea, o.properties, " \
	"o.body, length(o.body), NULL::bigint FROM @.outbox_rows(" OF_SELECTION("outbox_rows") ") o " \
	"WHERE o.kind = '" table "' AND NOT $1 ?| '{key, id, consumer, route, build, in_history}' AND " \
	"coalesce($1 ->> 'outcome', 'outbox') = 'outbox' AND " IN_PERIOD("o.at")

/* The time range is read by its index, the newest row first, so that a search can end early. */
static const char history_for_text[] = HISTORY IN_PERIOD("h.at") " AND "
	"(h.at, h.id) < (" OF_SELECTION("before_at") ", " OF_SELECTION("before_id") ") AND "
	"(NOT $1 ? 'consumer' OR h.consumer = " OF_SELECTION("consumer") ") AND "
	"(" OF_SELECTION("entry") " IS NULL OR "
	"h.rules IN (SELECT r.id FROM @.rules r WHERE r.entry = $1 ->> 'consumer')) AND "
	"(NOT $1 ?| '{values, key, route, outcome, build, id}' OR "
	"h.id = ANY (ARRAY(SELECT m.id FROM @.select_history($1 - 'text', NULL) m)))";
static const char parked_for_text[] =
	PARKED "p.id IN (SELECT m.id FROM @.select_parked($1 - 'text', NULL) m)";
static const char results_for_text[] =
	"SELECT r.consumer || ':' || encode(r.key, 'hex'), 'the result of key ' || @.key_text(r.key), "
	"r.at, r.consumer, NULL::text, ''::bytea, ''::bytea, NULL::bytea, "
	"jsonb_build_object('content_type', r.content_type), r.data, length(r.data), NULL::bigint "
	"FROM @.result r WHERE NOT $1 ?| '{values, key, route, build, id, before, in_history}' AND "
	"coalesce($1 ->> 'outcome', 'done') = 'done' AND " IN_PERIOD("r.at") " AND "
	"(NOT $1 ? 'consumer' OR r.consumer = " OF_SELECTION("consumer") ")";

/* A daemon has stored the search values of most messages.  Only those are read for which it could
 * not, or had other sources.  Rules are out of use soon after the last sign of their daemons. */
#define NAMES "jsonb_object_keys($1 -> 'values') k"
#define UNREAD_TERMS "ARRAY(SELECT ':unread=' || k FROM " NAMES ")"
#define OLDER_RULES \
	"(SELECT r.id, r.consumer, coalesce(CASE r.daemons WHEN '{}' THEN n.since ELSE r.asked_at END + " \
	"'1 hour', 'infinity') AS until FROM @.rules r JOIN " NEWEST_RULES " n USING (consumer, entry) " \
	"WHERE EXISTS (SELECT FROM jsonb_each(n.definition -> 'routes') t, " NAMES " WHERE " \
	"t.value -> 'search' -> k <> coalesce(r.definition -> 'routes' -> t.key -> 'search' -> k, 'null')))"
#define AMONG(table, ids) \
	"(SELECT m.id FROM @.select_" table "($1 - '{values, text}'::text[] || jsonb_build_object('among', " \
	"jsonb_build_object('" table "', ARRAY(" ids ")::text)), NULL) m)"
static const char history_for_values[] = HISTORY "h.id = ANY (ARRAY" AMONG("history",
	"SELECT x.id FROM @.history x WHERE x.terms && " UNREAD_TERMS " UNION "
	"SELECT x.id FROM " OLDER_RULES " r, LATERAL (SELECT id FROM @.history "
	"WHERE rules = r.id AND at < r.until AND " IN_PERIOD("at") " OFFSET 0) x") ")";
static const char parked_for_values[] = PARKED "p.id = ANY (ARRAY" AMONG("parked",
	"SELECT x.id FROM @.parked x WHERE x.is_unread UNION "
	"SELECT x.id FROM @.parked x WHERE x.terms && " UNREAD_TERMS " UNION "
	"SELECT x.id FROM " OLDER_RULES " r, LATERAL (SELECT id FROM @.parked "
	"WHERE consumer = r.consumer AND rules = r.id AND rules >= 0 OFFSET 0) x UNION "
	/* Rows of earlier releases lack the term :unread. */
	"SELECT x.id FROM @.consumer c, LATERAL (SELECT id, terms FROM @.parked "
	"WHERE consumer = c.id AND state <> 'discarded' AND state <> 'waiting' UNION ALL "
	"SELECT id, terms FROM @.parked WHERE consumer = c.id AND state = 'discarded' OFFSET 0) x "
	"WHERE c.name IN (SELECT v.consumer FROM @.search_view v WHERE $1 -> 'values' ? v.name) AND "
	"NOT EXISTS (SELECT FROM unnest(x.terms) t WHERE $1 -> 'values' ? split_part(t, '=', 1))") ")";

/* Returns the rows whose size is from $2 to $3, and leaves out bodies above $4.  JSON in ASCII
 * without escapes is what a daemon would read, so it is needed only if it has the text $5.  A
 * message in the outbox has no consumer, so the options of all consumers apply to it. */
#define CURSOR_SQL \
	"DECLARE search NO SCROLL CURSOR FOR WITH declared AS (SELECT $1::jsonb) " \
	"SELECT x.id, x.name, x.exchange, x.routing_key, " \
	"x.properties, x.json::text, CASE WHEN x.size <= $4::bigint THEN coalesce(x.body, (SELECT " \
	"string_agg(c.data, '' ORDER BY c.seq) FROM @.parked_chunk c WHERE c.parked = x.parked), '') END, " \
	"(SELECT jsonb_agg(DISTINCT r.definition -> 'encoding') FROM @.rules r WHERE " \
	"r.consumer = coalesce(x.consumer, r.consumer) AND r.definition ? 'encoding')::text, " \
	"CASE WHEN x.consumer IS NULL THEN coalesce($1::jsonb -> 'sources', '[]') || (SELECT " \
	"coalesce(jsonb_agg(DISTINCT jsonb_build_array(v.name, v.source)), '[]') FROM @.search_view v) " \
	"WHEN $1 ? 'values' THEN (SELECT jsonb_agg(jsonb_build_array(s.key, s.value)) FROM " NEWEST_RULES " n, " \
	"jsonb_each(n.definition -> 'routes') t, jsonb_each_text(t.value -> 'search') s " \
	"WHERE n.consumer = x.consumer AND t.key = coalesce(x.route, t.key)) END::text " \
	"FROM (%s) x (id, name, at, consumer, route, exchange, routing_key, properties, json, body, size, parked) " \
	"WHERE x.size BETWEEN $2::bigint AND $3::bigint AND (position($5::bytea IN x.body) = 0 AND " \
	"substr(x.body, 1, 1) IN ('{', '[') AND position('\\x1b' IN x.body) = 0 AND " \
	"length(encode(x.body, 'escape')) = x.size) IS NOT TRUE %s"
/* clang-format on */
enum { ID, NAME, EXCHANGE, ROUTING_KEY, PROPERTIES, PROPERTIES_JSON, BODY, ENCODINGS, SOURCES };

static const struct table {
	const char *name, *for_values, *for_text;
	bool is_outbox, is_in_order;
} tables[] = {
	{"history", history_for_values, history_for_text, .is_in_order = true},
	{"parked", parked_for_values, parked_for_text},
	{"outbox", OUTBOX("outbox"), OUTBOX("outbox"), .is_outbox = true},
	{"outbox_delayed", OUTBOX("outbox_delayed"), OUTBOX("outbox_delayed"), .is_outbox = true},
	{"result", NULL, results_for_text},
};

/* ---- reading --------------------------------------------------------------------------------- */

struct reading {
	struct db_conn *db;
	struct search_limits limits;
	uint64_t until_ms;
	struct search_report *report;
	struct json values;
	struct bytes text; /* It is absent while values are searched. */
	struct buf ids;    /* Holds the matches in the present table, each behind a comma. */
};

static enum rc run(struct reading *r, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret, struct err *err)
{
	const uint64_t now_ms = clock_ms();
	if (now_ms >= r->until_ms)
		return err_set(err, RC_UNAVAILABLE,
			"the search was cancelled at its time limit: choose a shorter time range");
	db_queue(r->db, "SELECT pg_catalog.set_config('statement_timeout', $1, true)",
		VALUES(VALUE_INT(MIN(r->limits.statement_ms, r->until_ms - now_ms))), false, NULL);
	return db_exec(r->db, db_sql(r->db, sql), n, args, true, ret, err);
}

static enum search_result examine(
	const struct reading *r, const struct table *t, const struct db_result *res, size_t row)
{
	static const uint8_t no_properties[2];
	AUTO(draft) struct draft draft = {0};
	struct err ignored;
	const struct bytes json = db_result_value(res, row, PROPERTIES_JSON);
	struct searched m = {
		.message = {.exchange = bytes_or_empty(db_result_value(res, row, EXCHANGE)),
			.routing_key = bytes_or_empty(db_result_value(res, row, ROUTING_KEY)),
			.properties = db_result_value(res, row, PROPERTIES),
			.body = db_result_value(res, row, BODY)},
		.max_bytes = r->limits.max_bytes,
		.encodings = db_result_value(res, row, ENCODINGS),
		.sources = db_result_value(res, row, SOURCES),
		.has_own_sources = !t->is_outbox};
	m.message.body_size = m.message.body.size;
	if (m.message.body.data == NULL ||
		(json.data != NULL && draft_properties(&draft, json, &ignored) != RC_OK))
		return SEARCH_UNREADABLE;
	if (json.data != NULL)
		m.message.properties = draft_message(&draft).properties;
	else if (m.message.properties.data == NULL)
		m.message.properties = bytes_of(no_properties, sizeof no_properties);
	return r->text.data != NULL ? search_text(&m, r->text) : search_values(&m, &r->values);
}

static void note_unread(struct search_report *report, const char *name)
{
	if (++report->n_unread <= UNREAD_NAMED + 1)
		buf_addf(&report->unread, "%s%s", report->n_unread > 1 ? ", " : "",
			report->n_unread <= UNREAD_NAMED ? name : "...");
}

/* Large bodies are fetched one at a time, so that memory stays bounded. */
static enum rc read_rows(struct reading *r, const struct table *t, bool are_small, struct err *err)
{
	const bool may_end = t->is_in_order && r->text.data != NULL && r->limits.most != 0;
	AUTO(free) char *sql =
		xasprintf(CURSOR_SQL, r->text.data != NULL ? t->for_text : t->for_values,
			may_end ? "ORDER BY x.at DESC" : "");
	if (run(r, sql,
		    VALUES(value_text(buf_str(&r->report->selection)),
			    VALUE_INT(are_small ? 0 : SMALL_BYTES + 1),
			    VALUE_INT(are_small ? SMALL_BYTES : INT64_MAX),
			    VALUE_INT(r->limits.max_bytes), value_key(r->text)),
		    NULL, err) != RC_OK)
		return err->rc;
	for (size_t n_matches = 0, n = 1; n != 0 && !(may_end && n_matches > r->limits.most);) {
		AUTO(result) struct db_result *res = NULL;
		if (run(r, are_small ? "FETCH 500 FROM search" : "FETCH 1 FROM search", 0, NULL,
			    &res, err) != RC_OK)
			return err->rc;
		n = db_result_rows(res);
		for (size_t row = 0; row < n; row++) {
			const enum search_result result = examine(r, t, res, row);
			n_matches += result == SEARCH_MATCH;
			if (result == SEARCH_MATCH)
				buf_addf(&r->ids, ",%s", db_result_text(res, row, ID));
			else if (result == SEARCH_UNREADABLE)
				note_unread(r->report, db_result_text(res, row, NAME));
		}
	}
	return run(r, "CLOSE search", 0, NULL, NULL, err);
}

/* Adds a member to the selection, with the ids of the matches in each table. */
static enum rc add_matches(struct reading *r, const char *member, struct err *err)
{
	AUTO(buf) struct buf lists = {0};
	for (const struct table *t = tables; t < tables + sizeof tables / sizeof *t; t++) {
		buf_clear(&r->ids);
		if ((r->text.data != NULL || t->for_values != NULL) &&
			(read_rows(r, t, true, err) != RC_OK ||
				read_rows(r, t, false, err) != RC_OK))
			return err->rc;
		buf_addf(&lists, "%s\"%s\": \"{%s}\"", t != tables ? ", " : "", t->name,
			buf_str(&r->ids) + (r->ids.size != 0));
		if (r->ids.size != 0)
			r->report->digest =
				hash_quick(r->report->digest + HASH_QUICK_START, buf_bytes(&lists));
	}
	r->report->selection.size--;
	buf_addf(&r->report->selection, ", \"%s\": {%s}}", member, buf_str(&lists));
	return RC_OK;
}

static enum rc read_all(struct reading *r, const char *selection, struct err *err)
{
	static const char sql[] = "SELECT ($1::jsonb - '{with_values, with_text}'::text[])::text, "
				  "s.text FROM @.read_selection($1) s";
	AUTO(result) struct db_result *res = NULL;
	db_queue_begin_at(r->db, DB_REPEATABLE_READ);
	db_queue(r->db, "SET LOCAL jit = off", 0, NULL, false, NULL);
	if (run(r, sql, VALUES(value_text(selection)), &res, err) != RC_OK)
		return err->rc;
	buf_add_str(&r->report->selection, db_result_text(res, 0, 0));
	(void)json_find(db_result_value(res, 0, 0), "/values", &r->values);
	struct json_each values = json_each_of(&r->values);
	if (r->values.kind == JSON_OBJECT && json_each_next(&values) &&
		add_matches(r, "with_values", err) != RC_OK)
		return err->rc;
	r->text = db_result_value(res, 0, 1);
	if (r->text.size != 0 && add_matches(r, "with_text", err) != RC_OK)
		return err->rc;
	return db_exec(r->db, "COMMIT", 0, NULL, false, NULL, err);
}

enum rc search_read(struct db_conn *db, const char *selection, struct search_limits limits,
	struct search_report *ret, struct err *err)
{
	struct reading r = {.db = db,
		.limits = limits,
		.until_ms = limits.total_ms != 0 ? clock_ms() + limits.total_ms : UINT64_MAX,
		.report = ret};
	const enum rc rc = read_all(&r, selection, err);
	buf_done(&r.ids);
	return rc;
}
