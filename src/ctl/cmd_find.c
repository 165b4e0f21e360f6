/* SPDX-License-Identifier: MIT */
/* inboxctl find prints the timeline of selected messages, and inboxctl history one handled message.
 */
#include "ctl/common/selection.h"

#include "base/fd.h"
#include "base/json.h"
#include "ctl/common/story.h"

#define UTC_US(column) \
	"pg_catalog.to_char(" column " AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')"

/* ---- find ------------------------------------------------------------------------------------ */

enum { LIST_LIMIT = 100, SIZE_WITH_MS = sizeof "2026-01-31T12:00:00.000" - 1 };

struct find {
	struct selection selection;
	uint64_t limit;
};

static const char columns[] = "at consumer state id key detail";
enum { COLUMN_JSON = 6, COLUMN_IS_MATCH };

/* clang-format off */
static const char timeline_sql[] =
	"SELECT " UTC_US("at") ", consumer, state, concat_ws(' ', kind, id), key, "
	"nullif(concat_ws('; ', route, "
	"(SELECT string_agg(s.key || '=' || s.value, ' ') FROM jsonb_each_text(search) s), "
	"CASE WHEN attempts IS NULL THEN 'to ' || coalesce(nullif(exchange, '') || ' ', '') || routing_key END, "
	"'caused by ' || cause_consumer || ' ' || cause_key, 'replay ' || replay, 'build ' || build, "
	"CASE WHEN attempts > 1 THEN attempts || ' attempts' END, "
	"CASE WHEN next_at > now() THEN 'due ' || " CTL_UTC("next_at") " END, detail, "
	"'result ' || r.result, "
	"CASE WHEN erased_at IS NOT NULL THEN 'erased' END), ''), "
	"to_jsonb(t) || jsonb_build_object('at', " UTC_US("at") ", 'finished_at', " UTC_US("finished_at")
	", 'next_at', " UTC_US("next_at") ", 'erased_at', " UTC_US("erased_at") ", 'result', r.result), is_match "
	"FROM @.timeline($1, $2) t, "
	"LATERAL (SELECT CASE kind WHEN 'history' THEN @.handled_result(id, 80) END OFFSET 0) r (result)";
/* clang-format on */

/* Holds the timeline of one database. */
struct cursor {
	struct db_result *rows;
	size_t next;
};

static struct cursor *find_earliest(struct cursor *all, size_t n)
{
	struct cursor *first = NULL;
	for (struct cursor *c = all; c < all + n; c++)
		if (c->next < db_result_rows(c->rows) &&
			(first == NULL ||
				strcmp(ctl_text(c->rows, c->next, 0),
					ctl_text(first->rows, first->next, 0)) < 0))
			first = c;
	return first;
}

static void add_row(struct table *t, const struct cursor *c)
{
	AUTO(free) char *at = xasprintf("%.*sZ", SIZE_WITH_MS, ctl_text(c->rows, c->next, 0));
	table_add(t, bytes_str(at));
	for (size_t k = 1; k < t->n_columns; k++)
		table_add(t, db_result_value(c->rows, c->next, k));
}

static void print_json(const struct cursor *c, bool is_first)
{
	AUTO(buf) struct buf out = {0};
	buf_add_str(&out, is_first ? "[\n  " : ",\n  ");
	json_add_visible(&out, db_result_value(c->rows, c->next, COLUMN_JSON));
	ctl_write(buf_bytes(&out));
}

static int find(struct ctl *ctl)
{
	struct find *f = (struct find *)ctl;
	const size_t limit = f->limit != 0 ? f->limit : LIST_LIMIT;
	size_t n_cursors = 0, n_rows = 0, n_matches = 0;
	AUTO(table) struct table t = {0};
	selection_check(&f->selection);
	AUTO(free) struct cursor *cursors =
		xcalloc(ctl->config != NULL ? ctl->config->n_databases : 1, sizeof *cursors);
	while (selection_next_database(&f->selection)) {
		AUTO(free) char *json = selection_read(&f->selection, "", limit);
		cursors[n_cursors++].rows = selection_run(
			&f->selection, timeline_sql, VALUES(value_text(json), VALUE_INT(limit)));
	}
	table_init(&t, false, columns);
	for (struct cursor *c; (c = find_earliest(cursors, n_cursors)) != NULL;
		c->next++, n_rows++) {
		n_matches += ctl_text(c->rows, c->next, COLUMN_IS_MATCH)[0] == 't';
		if (ctl->json)
			print_json(c, n_rows == 0);
		else
			add_row(&t, c);
	}
	if (ctl->json)
		(void)puts(n_rows == 0 ? "[]" : "\n]");
	else if (n_rows != 0)
		ctl_write_table(&t);
	else
		(void)fputs(SELECTION_NO_MATCH, stderr);
	(void)fflush(stdout);
	if (n_matches >= limit || n_rows - n_matches >= 10 * limit)
		(void)fputs("there may be more: see --limit, --until\n", stderr);
	selection_warn_of_unread(&f->selection);
	const bool is_partial = selection_lacks_history(&f->selection);
	for (size_t i = 0; i < n_cursors; i++)
		db_result_free(cursors[i].rows);
	/* Its parked messages are no answer to the question what a build has done. */
	return n_rows == 0 || (is_partial && f->selection.build != NULL) ? CTL_NO : EX_OK;
}

static const struct ctl_option find_options[] = {
	SELECTION_OPTIONS,
	{0, "limit", "N", "at most N matches, the newest (default 100)",
		offsetof(struct find, limit), ctl_take_number},
};

const struct ctl_command ctl_find = {.name = "find",
	.operands = "[NAME=VALUE...]",
	.summary = "Shows what has happened to messages: handled, parked, or still in the outbox",
	.details = "\n"
		   "NAME is one of history.search, as in \"inboxctl find order=17\".  To see a\n"
		   "message, run \"inboxctl history ID\" or \"inboxctl parked show ID\".",
	.options = find_options,
	.n_options = sizeof find_options / sizeof find_options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct find),
	.verbs = {{NULL, -1, NULL, find}}};

/* ---- history --------------------------------------------------------------------------------- */

struct history {
	struct selection selection;
	bool body;
};

static const char facts[] =
	"#id consumer route key outcome #attempts parked_at at finished_at host cause_consumer "
	"cause_key #replay #replay_of content expires_at #body_size message_id exchange "
	"routing_key build version";
enum {
	COLUMN_CONTENT = 14,
	COLUMN_EXCHANGE = 18,
	COLUMN_ROUTING_KEY,
	COLUMN_PROPERTIES = COLUMN_ROUTING_KEY + 3,
	COLUMN_BODY,
	COLUMN_STORY
};

/* clang-format off */
static const char facts_sql[] =
	"SELECT h.id::text, v.consumer, v.route, v.key, v.state, h.attempts::text, "
	UTC_US("h.parked_at") ", " UTC_US("h.at") ", " UTC_US("h.finished_at") ", h.host, "
	"v.cause_consumer, v.cause_key, h.replay::text, h.replay_of::text, "
	"CASE WHEN h.erased_at IS NOT NULL THEN 'erased' WHEN h.body IS NULL THEN 'not kept' "
	"WHEN h.has_omitted THEN 'incomplete' ELSE 'complete' END, " CTL_UTC("h.expires_at") ", "
	"pg_catalog.length(h.body)::text, h.message_id, h.exchange, h.routing_key, v.build, v.version, "
	"h.properties, h.body, @.handled_story(h.id)::text "
	"FROM @.history h, @.timeline_row('history', h.id) v WHERE h.id = $1::bigint";
/* clang-format on */

const char *ctl_history_members(void)
{
	return facts;
}

static void add_message(struct buf *out, const struct message *m, bool is_json)
{
	if (is_json) { /* `inboxctl try` takes this member. */
		buf_add_str(out, m->body.data != NULL ? "  \"message\": " : "  \"message\": null");
		if (m->body.data != NULL)
			draft_print(out, m, "  ");
		buf_add_str(out, "\n}\n");
	} else if (m->body.data != NULL) {
		draft_describe(out, m);
		buf_add_byte(out, '\n');
		table_add_visible(out, m->body);
		buf_add_byte(out, '\n');
	}
}

static int show(struct ctl *ctl)
{
	AUTO(buf) struct buf out = {0};
	AUTO(table) struct table t = {0};
	const char *id = ctl->operands[0];
	uint64_t number;
	if (!ctl_number(id, INT64_MAX, &number))
		ctl_fail(ctl, EX_USAGE, "\"%s\" is not an id: take one from \"inboxctl find\"", id);
	selection_require_one_database(&((struct history *)ctl)->selection);
	AUTO(result) struct db_result *res =
		ctl_query(ctl, facts_sql, VALUES(value_text(id)), true);
	if (db_result_rows(res) == 0)
		ctl_fail(ctl, CTL_NO, "the history has no message %s", id);
	const struct message m = {.exchange = db_result_value(res, 0, COLUMN_EXCHANGE),
		.routing_key = db_result_value(res, 0, COLUMN_ROUTING_KEY),
		.properties = db_result_value(res, 0, COLUMN_PROPERTIES),
		.body = db_result_value(res, 0, COLUMN_BODY)};
	if (((struct history *)ctl)->body) {
		if (m.body.data == NULL)
			ctl_fail(ctl, CTL_NO, "the body of message %s is %s", id,
				ctl_text(res, 0, COLUMN_CONTENT));
		ctl_write(m.body);
		return EX_OK;
	}
	table_init(&t, ctl->json, facts);
	for (size_t k = 0; k < t.n_columns; k++)
		table_add(&t, db_result_value(res, 0, k));
	buf_add_str(&out, ctl->json ? "{\n" : "");
	table_print_row(&t, &out);
	const struct bytes story = db_result_value(res, 0, COLUMN_STORY);
	if (ctl->json) {
		story_print(&out, story);
		buf_add_str(&out, ",\n");
	} else {
		story_describe_errors(&out, story);
		story_describe(&out, story);
	}
	add_message(&out, &m, ctl->json);
	ctl_write(buf_bytes(&out));
	return EX_OK;
}

static const struct ctl_option history_options[] = {
	{0, "body", NULL, "print only the body, byte for byte", offsetof(struct history, body)},
};

const struct ctl_command ctl_history = {.name = "history",
	.operands = "ID",
	.summary = "Shows a handled message with its content",
	.options = history_options,
	.n_options = 1,
	.shared = CTL_LOGIN,
	.size = sizeof(struct history),
	.verbs = {{NULL, 1, "an id that \"inboxctl find\" has printed", show}}};
