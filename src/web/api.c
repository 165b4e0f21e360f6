/* SPDX-License-Identifier: MIT */
/* The table of calls.  They use the same views and functions as inboxctl. */
#include "web/api.h"

#include "base/base64.h"
#include "base/fd.h"
#include "base/json.h"
#include "inbox/action.h"
#include "inbox/next_step.h"
#include "inbox/search.h"
#include "message/draft.h"

#include <inttypes.h>

enum { PARAMETERS_MAX = 10, IDS_MAX = 10000 };

/* All visitors share one session, so a search must end before their waiting calls expire. */
enum { SEARCH_LIMIT_S = 5, SEARCH_MATCHES = 100, SEARCH_BODY_MAX = 16 << 20 };

/* A call while it runs. */
struct running {
	struct db_conn *db;
	size_t n;
	struct db_value args[PARAMETERS_MAX];
	struct draft draft; /* its memory has the arguments */
};

struct api_call {
	const char *name;
	bool is_writing;
	const char *parameters[PARAMETERS_MAX]; /* JSON pointers; an absent value is NULL */
	const char *sql;                        /* its first value is the answer */
	/* For parts of messages, which SQL cannot read or write: */
	enum rc (*prepare)(struct running *r, struct err *err);
	void (*answer)(const struct db_result *res, struct buf *out);
	const char *if_slow; /* A call with this advice is cancelled after SEARCH_LIMIT_S. */
};

/* ---- one message ----------------------------------------------------------------------------- */

static enum rc prepare_message(struct running *r, struct err *err)
{
	(void)err;
	r->args[r->n++] = value_text(arena_printf(&r->draft.memory, "%d", API_BODY_MAX));
	return RC_OK;
}

/* JSON cannot carry names and properties that are not UTF-8.  An edit would change them unseen. */
static bool is_exact(struct bytes json, const struct message *m)
{
	AUTO(draft) struct draft draft = {0};
	struct err ignored;
	if (draft_json(&draft, json, &ignored) != RC_OK)
		return false;
	const struct message copy = draft_message(&draft);
	return bytes_equal(copy.properties, m->properties) &&
		bytes_equal(copy.exchange, m->exchange) &&
		bytes_equal(copy.routing_key, m->routing_key);
}

static struct bytes decode(const struct db_result *res, size_t column, struct buf *store)
{
	(void)base64_decode(db_result_value(res, 0, column), store);
	return bytes_or_empty(buf_bytes(store));
}

/* "head" is JSON inside a string, because a browser would round large numbers. */
static void answer_message(const struct db_result *res, struct buf *out)
{
	AUTO(buf) struct buf exchange = {0}, routing_key = {0}, properties = {0};
	AUTO(buf) struct buf head = {0}, description = {0};
	const struct message m = {.exchange = decode(res, 1, &exchange),
		.routing_key = decode(res, 2, &routing_key),
		.properties = decode(res, 3, &properties)};
	draft_describe(&description, &m);
	draft_print(&head, &m, "");
	buf_addf(out, "{\"facts\": %s, \"description\": ", db_result_text(res, 0, 0));
	json_add_string(out, buf_bytes(&description));
	if (is_exact(buf_bytes(&head), &m)) {
		buf_add_str(out, ", \"head\": ");
		json_add_string(out, buf_bytes(&head));
	}
	const char *next = parked_next_step(db_result_value(res, 0, 5));
	buf_addf(out, ", \"story\": %s, \"next\": ", db_result_text(res, 0, 5));
	json_add_string(out, bytes_str(next != NULL ? next : ""));
	buf_add_str(out, ", \"body_base64\": ");
	json_add_string(out, db_result_value(res, 0, 4));
	buf_add_byte(out, '}');
}

/* Replaces the last argument, the head, by its three parts. */
static enum rc prepare_edit(struct running *r, struct err *err)
{
	const struct bytes head = bytes_str(r->args[2].data);
	r->n = 5;
	if (head.data == NULL)
		return RC_OK;
	if (draft_json(&r->draft, head, err) != RC_OK)
		return err_ctx(err, "properties and headers");
	if (r->draft.message.body.data != NULL)
		return err_set(
			err, RC_REJECT, "the body does not belong into properties and headers");
	const struct message m = draft_message(&r->draft);
	r->args[2] = value_bytea(m.properties);
	r->args[3] = value_bytea(m.exchange);
	r->args[4] = value_bytea(m.routing_key);
	return RC_OK;
}

/* An action holds its locks, and the only session of the page, until it ends. */
static enum rc prepare_ids(struct running *r, struct err *err)
{
	size_t n = 1;
	for (const char *p = r->args[0].data; p != NULL && (p = strchr(p, ',')) != NULL; p++)
		n++;
	if (n <= IDS_MAX)
		return RC_OK;
	return err_set(err, RC_REJECT,
		"one action takes at most %d messages, so nothing was done: use inboxctl", IDS_MAX);
}

/* Completes the selection, and adds the number and the names of the messages that were not read. */
static enum rc prepare_search(struct running *r, struct err *err)
{
	AUTO(search) struct search_report report = {0};
	const struct search_limits limits = {.statement_ms = 1000 * SEARCH_LIMIT_S,
		.total_ms = 1000 * SEARCH_LIMIT_S,
		.max_bytes = SEARCH_BODY_MAX,
		.most = SEARCH_MATCHES};
	if (search_read(r->db, r->args[0].data, limits, &report, err) != RC_OK)
		return err->rc;
	struct arena *memory = &r->draft.memory;
	r->args[0] = value_text(arena_printf(memory, "%s", buf_str(&report.selection)));
	r->args[r->n++] = value_text(arena_printf(memory, "%" PRIu64, report.n_unread));
	r->args[r->n++] = value_text(arena_printf(memory, "%s", buf_str(&report.unread)));
	return RC_OK;
}

/* ---- the table ------------------------------------------------------------------------------- */

/* clang-format off */
#define ROWS(select) "SELECT coalesce(json_agg(r), '[]') FROM (" select ") r"

/* Selects parked messages by the filters of inboxctl parked.  A kind stands for all that a group has
 * in common; it is a hash, so that no error text comes into a browser's history. */
#define FILTERS "/consumer", "/state", "/key", "/reason", "/route", "/build", "/since", "/until"
#define SELECTED \
	"(SELECT p.*, left(encode(sha256(convert_to((consumer, state, reason, sqlstate, " \
	"pattern)::text || coalesce(route, ''), 'UTF8')), 'hex'), 16) AS kind FROM (SELECT *, @.error_pattern(detail) AS " \
	"pattern FROM @.parked_view WHERE ($1::text IS NULL OR " \
	"consumer = (SELECT @.identity_of($1))) AND " \
	"CASE WHEN $2::text IS NULL THEN state <> 'discarded' AND " \
	"(state <> 'delayed' OR waits_for = 'older' OR coalesce($3::text, $4::text) IS NOT NULL) " \
	"WHEN $2 IN ('late', 'behind') THEN phase = $2 WHEN $2 IN ('queued', 'scheduled', 'asleep') THEN " \
	"state = 'delayed' AND $2 = " PARKED_DELAY_SQL " ELSE state = $2 END AND " \
	PARKED_CURRENT_SQL("$2", "coalesce($3::text, $4::text) IS NOT NULL") " AND " \
	"($3 IS NULL OR " PARKED_KEY_SQL("$3") ") AND ($4 IS NULL OR reason = $4) AND " \
	"($5::text IS NULL OR route = $5) AND ($6::text IS NULL OR $6 IN (build, version)) AND " \
	"parked_at >= coalesce($7::timestamptz, '-infinity') AND " \
	"parked_at < coalesce($8::timestamptz, 'infinity') OFFSET 0) p) s"

/* A view that offers actions gets the id of the last recorded one, and sends it back as $2.  A message
 * on which anybody has acted since then is refused.  So an action that is sent twice acts once. */
#define SEEN "(SELECT coalesce(max(id), 0) FROM @.action)"
#define FOR_EACH_ID(call) \
	ROWS("SELECT id, coalesce(earlier, @." call ") AS refused, CASE WHEN earlier IS NULL THEN " \
	"nullif(current_setting('inboxd.remark'), '') END AS remark FROM (SELECT id, (" \
	"SELECT format('%s has acted on it meanwhile: %s', coalesce(a.person, a.role), " \
	"concat_ws(' ', a.action, a.detail)) FROM (SELECT * FROM @.action x WHERE x.parked = n.id " \
	"OFFSET 0) a WHERE a.id > $2::bigint ORDER BY a.id DESC LIMIT 1) AS earlier FROM (" \
	"SELECT DISTINCT value::bigint AS id FROM json_array_elements_text($1)) n ORDER BY 1 OFFSET 0) i")

static const struct api_call calls[] = {
	{"consumers", false, {NULL},
		ROWS("SELECT c.entry AS consumer, n.waiting, n.failed, n.mismatch, n.unresolved, "
		"c.pause FROM @.consumer_view c JOIN @.parked_count_view n USING (consumer) "
		"WHERE c.queue <> '' ORDER BY 1")},
	{"groups", false, {FILTERS},
		ROWS("SELECT kind, consumer, state, reason, pattern, count(*) AS messages, "
		"min(parked_at) AS oldest, max(changed_at) AS newest, count(*) OVER () AS groups, route "
		"FROM " SELECTED " GROUP BY 1, 2, 3, 4, 5, route ORDER BY 6 DESC, 7 LIMIT 200")},
	{"group", false, {FILTERS, "/kind", "/after"},
		"WITH g AS (SELECT id, consumer, state, phase, reason, pattern, attempts, parked_at, "
		"stored_key, detail FROM " SELECTED " WHERE kind = coalesce($9, kind)) "
		"SELECT json_build_object('count', count(*), 'last', max(id), 'pattern', "
		"min(pattern), 'reason', min(reason), 'seen', " SEEN ", "
		"'all', (" ROWS("SELECT id, state, phase FROM g ORDER BY id LIMIT 10000") "), "
		"'messages', (" ROWS("SELECT id, consumer, state, @.key_text(stored_key) AS key, attempts, "
		"parked_at, detail FROM g WHERE id > coalesce($10::bigint, 0) ORDER BY id LIMIT 50") ")) FROM g"},
	{"message", false, {"/id", "/step"},
		"SELECT to_jsonb(v) || jsonb_build_object('original', p.original, "
		"'last_attempts', p.last_attempts, 'seen', " SEEN "), "
		"encode(p.exchange, 'base64'), encode(p.routing_key, 'base64'), "
		"encode(p.properties, 'base64'), encode(substr(coalesce(p.body, (SELECT "
		"string_agg(data, '' ORDER BY seq) FROM (SELECT seq, data, sum(length(data)) OVER "
		"(ORDER BY seq) - length(data) AS at FROM @.parked_chunk WHERE parked = p.id) c "
		"WHERE at < $3::integer), ''), 1, $3), 'base64'), @.parked_story(p.id, $2) "
		"FROM @.parked p JOIN @.parked_view v USING (id) WHERE id = $1::bigint "
		/* A message that is gone has only these facts. */
		"UNION ALL SELECT jsonb_build_object('is_gone', true, 'handled', h.id, 'outcome', "
		"(SELECT outcome FROM @.history WHERE id = h.id), 'done_at', (SELECT max(i.at) FROM "
		"@.action a JOIN @.inbox i USING (consumer, key) WHERE a.parked = $1)), '', '', 'AAA=', '', "
		"jsonb_build_object('actions', @.actions_on(ARRAY[$1])) FROM @.handled_as($1) h (id) "
		"WHERE NOT EXISTS (SELECT FROM @.parked WHERE id = $1)",
		prepare_message, answer_message},
	{"handled", false, {"/id"},
		"SELECT to_jsonb(v) || jsonb_build_object('parked_at', h.parked_at, 'expires_at', "
		"h.expires_at, 'replay_of', h.replay_of, 'has_omitted', h.has_omitted, "
		"'message_id', h.message_id, 'body_size', length(h.body)), "
		"encode(h.exchange, 'base64'), encode(h.routing_key, 'base64'), "
		"coalesce(encode(h.properties, 'base64'), 'AAA='), "
		"coalesce(encode(substr(h.body, 1, $2::integer), 'base64'), ''), @.handled_story(h.id) "
		"FROM @.history h, @.timeline_row('history', h.id) v WHERE h.id = $1::bigint",
		prepare_message, answer_message},
	{"chain", false, {"/kind", "/id"}, "SELECT coalesce(@.message_chain($1, $2), 'null')",
		.if_slow = "the chain of this message is not shown"},
	{"searchable", false, {NULL},
		"SELECT json_build_object('names', ARRAY(SELECT DISTINCT name FROM @.search_view "
		"ORDER BY 1), 'consumers', ARRAY(SELECT name FROM @.consumer ORDER BY 1), "
		"'without_history', ARRAY(SELECT DISTINCT c.name FROM @.consumer c JOIN @.rules r ON "
		"r.consumer = c.id WHERE r.daemons <> '{}' AND EXISTS (SELECT FROM jsonb_each(r.traits) t "
		"WHERE t.value ->> 'keep' = '0') ORDER BY 1))"},
	{"search", false, {"/selection", "/most"},
		/* Rows of the kind "unread" come last, and say what the search has not seen. */
		"SELECT coalesce(json_agg(r.row), '[]') FROM ("
		"SELECT (to_jsonb(t) || jsonb_build_object('result', CASE kind WHEN 'history' THEN "
		"@.handled_result(id, 80) END))::json FROM @.timeline($1, least($2::bigint, 100)) t UNION ALL "
		"SELECT json_build_object('kind', 'unread', 'detail', $3 || ' could not be read, and may match: ' || $4) "
		"WHERE $3::text <> '0' UNION ALL "
		"SELECT json_build_object('kind', 'unread', 'detail', 'Only a part of the outbox was read: use inboxctl find') "
		"FROM @.read_selection($1) s WHERE EXISTS (SELECT FROM @.outbox_rows(s.outbox_rows + 1) o "
		"GROUP BY o.kind HAVING count(*) > s.outbox_rows)) r (row)",
		prepare_search, .if_slow = "choose a shorter time range, or add a value or a key"},
	{"charts", false, {"/range_s"}, "SELECT @.history_chart($1)"},
	{"replays", false, {"/before"},
		ROWS("SELECT * FROM @.replay_view WHERE id < coalesce($1, 2147483647) "
		"ORDER BY id DESC LIMIT 100")},
	{"actions", false, {"/before"},
		ROWS("SELECT * FROM @.action_view WHERE id < coalesce($1, 9223372036854775807) "
		"ORDER BY id DESC LIMIT 100")},
	{"retry", true, {"/ids", "/seen"}, FOR_EACH_ID("parked_retry(id)"), prepare_ids},
	{"discard", true, {"/ids", "/seen"}, FOR_EACH_ID("parked_discard(id)"), prepare_ids},
	{"restore", true, {"/ids", "/seen"}, FOR_EACH_ID("parked_restore(id)"), prepare_ids},
	{"pass", true, {"/ids", "/seen"}, FOR_EACH_ID("parked_pass(id)"), prepare_ids},
	{"resolve-done", true, {"/ids", "/seen", "/result"},
		FOR_EACH_ID("parked_resolve(id, true, $3::text)"), prepare_ids},
	{"resolve-again", true, {"/ids", "/seen"},
		FOR_EACH_ID("parked_resolve(id, false)"), prepare_ids},
	{"edit", true, {"/id", "/body_base64", "/head"},
		"SELECT to_json(e) FROM @.parked_edit($1, decode($2, 'base64'), $3, $4, $5) e",
		prepare_edit},
	{"pause", true, {"/consumer", "/reason"},
		"SELECT json_build_object('changed', @.pause_consumer($1, left($2, 200)))"},
	{"resume", true, {"/consumer"},
		"SELECT json_build_object('changed', @.resume_consumer($1))"},
};
/* clang-format on */

const struct api_call *api_find(const char *name)
{
	for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++)
		if (strcmp(calls[i].name, name) == 0)
			return &calls[i];
	return NULL;
}

bool api_is_writing(const struct api_call *call)
{
	return call->is_writing;
}

static enum rc take_arguments(
	const struct api_call *call, struct bytes input, struct running *r, struct err *err)
{
	for (; r->n < PARAMETERS_MAX && call->parameters[r->n] != NULL; r->n++) {
		AUTO(buf) struct buf text = {0};
		struct json v;
		if (!json_find(bytes_or_empty(input), call->parameters[r->n], &v))
			return err_set(err, RC_REJECT, "the request is not JSON: %s", v.why);
		if (v.kind == JSON_ABSENT || v.kind == JSON_NULL)
			continue;
		json_text(&v, &text);
		if (strlen(buf_str(&text)) != text.size)
			return err_set(
				err, RC_REJECT, "%s contains a NUL", call->parameters[r->n] + 1);
		r->args[r->n] = value_text(arena_printf(&r->draft.memory, "%s", buf_str(&text)));
	}
	return call->prepare != NULL ? call->prepare(r, err) : RC_OK;
}

enum rc api_run(const struct api_call *call, struct db_conn *db, const char *person,
	struct bytes input, struct buf *out, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	AUTO(free) char *who = xasprintf("%s (page)", person);
	struct running r = {.db = db};
	enum rc rc = take_arguments(call, input, &r, err);
	if (rc == RC_OK)
		rc = action_run(db, who, call->if_slow != NULL ? 1000 * SEARCH_LIMIT_S : 0,
			call->sql, r.n, r.args, &res, err);
	draft_done(&r.draft);
	if (rc != RC_OK && call->if_slow != NULL && db_error_is_cancel(err->sqlstate))
		return err_set(err, RC_UNAVAILABLE,
			"the search was cancelled at its time limit of %d s: %s", SEARCH_LIMIT_S,
			call->if_slow);
	if (rc != RC_OK && call->is_writing && db_tx_state(db) == DB_TX_LOST)
		return err_set(err, RC_UNKNOWN,
			"the session was lost, and the action may have been done: see Actions");
	if (rc != RC_OK)
		return rc;
	if (db_result_rows(res) == 0)
		buf_add_str(out, "null");
	else if (call->answer != NULL)
		call->answer(res, out);
	else
		buf_add_str(out, db_result_text(res, 0, 0));
	return RC_OK;
}
