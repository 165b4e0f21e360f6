/* SPDX-License-Identifier: MIT */
/* inboxctl parked: messages that wait for their time or for a person. */
#include "ctl/ctl.h"

#include <string.h>

#include "base/fd.h"
#include "base/json.h"
#include "ctl/common/attempts.h"
#include "ctl/common/story.h"
#include "inbox/next_step.h"
#include "ipc/reasons.h"

enum { LIST_LIMIT = 100, SHOWN_BODY = 400, FILE_MAX = 1024 * 1024 * 1024 };

struct parked {
	struct ctl ctl;
	const char *consumer, *state, *reason, *key, *route, *since, *until, *build; /* NULL: any */
	const char *step, *result;
	struct ctl_period period;
	uint64_t limit; /* 0: not given */
	bool body, group, all, yes, dry_run;
};

#define NAME_OF(reason, name, next) name,
static const char *const reasons[] = {PARK_REASONS(NAME_OF) NULL};

/* Condition on parked_view for the parameters that select_parked fills. */
/* clang-format off */
#define SELECTED \
	" WHERE ($1::text IS NULL OR consumer = (SELECT @.identity_of($1)) AND " \
	"$1 IN (consumer, entry)) AND ($3::text IS NULL OR reason = $3) AND " \
	"CASE WHEN $2::text IS NULL THEN state = ANY ($4::text[]) OR " \
	"(waits_for = 'older' OR waits_for <> 'time' AND $5::text IS NOT NULL) AND " \
	"'waiting' = ANY ($4::text[]) WHEN $2 IN ('late', 'behind') THEN phase = $2 " \
	"WHEN $2 IN ('queued', 'scheduled', 'asleep') THEN state = 'delayed' AND " \
	"$2 = " PARKED_DELAY_SQL " ELSE state = $2 END AND " \
	"($5::text IS NULL OR " PARKED_KEY_SQL("$5") ") AND " \
	PARKED_CURRENT_SQL("$2", "$4::text[] && '{delayed,discarded}' OR $5 IS NOT NULL") " AND " \
	"parked_at >= $6::timestamptz AND parked_at < $7::timestamptz AND " \
	"($8::text IS NULL OR route = $8) AND " \
	"($9::boolean OR waits_for IS DISTINCT FROM 'older' OR state = 'delayed' AND $2 = 'behind') AND " \
	"($10::text IS NULL OR $10 IN (build, version)) "
/* clang-format on */
#define KNOWN "SELECT consumer FROM @.consumer_view WHERE consumer = @.identity_of($1)"
#define WITH_DELAYED "{waiting,failed,mismatch,unresolved,delayed}"
enum { N_SELECTED = 10 };

/* states: an array of PostgreSQL, used unless the option --state names one. */
static void select_parked(struct parked *p, const char *states, struct db_value ret[N_SELECTED])
{
	p->period = ctl_period(&p->ctl, p->since, p->until);
	ret[0] = value_text(p->consumer);
	const bool is_by_time =
		p->state == NULL && p->reason != NULL && strcmp(p->reason, "not_before") == 0;
	ret[1] = value_text(is_by_time ? "delayed" : p->state);
	ret[2] = value_text(p->reason);
	ret[3] = value_text(p->reason == NULL || strstr(states, "waiting") == NULL ? states
			: strstr(states, "unresolved") != NULL
			? WITH_DELAYED
			: "{waiting,failed,mismatch,delayed}");
	ret[4] = value_text(p->key);
	ret[5] = value_text(p->period.since);
	ret[6] = value_text(p->period.until);
	ret[7] = value_text(p->route);
	/* Messages that are behind follow by themselves. */
	ret[8] = value_text(strcmp(p->ctl.verb, "retry") == 0 ? "f" : "t");
	ret[9] = value_text(p->build);
}

/* All operands must be ids. */
static void check_ids(const struct ctl *ctl)
{
	uint64_t id;
	for (int i = 0; i < ctl->n_operands; i++)
		if (!ctl_number(ctl->operands[i], INT64_MAX, &id))
			ctl_fail(ctl, EX_USAGE,
				"\"%s\" is no id: take one from \"inboxctl parked list\"",
				ctl->operands[i]);
}

/* ---- list ----------------------------------------------------------------------------------- */

static const char list_columns[] =
	"#id consumer state reason #attempts parked_at next_at key detail route";
static const char group_columns[] =
	"#messages consumer state reason sqlstate oldest newest #example detail route";
/* clang-format off */
static const char list_sql[] =
	"SELECT id, consumer, state, reason, attempts, " CTL_UTC("parked_at") ", " CTL_UTC("next_at")
	", key, detail, route FROM @.parked_view" SELECTED "ORDER BY id LIMIT $11::bigint + 1";
static const char group_sql[] =
	"SELECT pg_catalog.count(*), consumer, state, reason, nullif(sqlstate, ''), "
	CTL_UTC("pg_catalog.min(parked_at)") ", " CTL_UTC("pg_catalog.max(changed_at)") ", "
	"pg_catalog.min(id), @.error_pattern(detail), route FROM @.parked_view" SELECTED
	"GROUP BY 2, 3, 4, 5, 9, 10 ORDER BY 1 DESC, 8 LIMIT $11::bigint + 1";
/* clang-format on */

/* The route is the last column. */
static bool has_routes(const struct db_result *res)
{
	for (size_t i = 0; i < db_result_rows(res); i++)
		if (db_result_value(res, i, db_result_columns(res) - 1).data != NULL)
			return true;
	return false;
}

/* For people, the route stands in front of the detail, and only if there is one. */
static void write_list(
	const struct ctl *ctl, const char *all, const struct db_result *res, size_t limit)
{
	AUTO(table) struct table t = {0};
	if (ctl->json) {
		ctl_write_rows(ctl, all, res, limit);
		return;
	}
	const size_t detail = db_result_columns(res) - 2;
	const bool shows_routes = has_routes(res);
	AUTO(free) char *columns = xasprintf("%.*s%s detail",
		(int)(strlen(all) - strlen(" detail route")), all, shows_routes ? " route" : "");
	table_init(&t, false, columns);
	for (size_t i = 0; i < db_result_rows(res) && i < limit; i++) {
		for (size_t k = 0; k < detail; k++)
			table_add(&t, db_result_value(res, i, k));
		if (shows_routes)
			table_add(&t, db_result_value(res, i, detail + 1));
		table_add(&t, db_result_value(res, i, detail));
	}
	ctl_write_table(&t);
}

static bool has_any(struct ctl *ctl, const char *state, const struct db_value selected[N_SELECTED])
{
	struct db_value args[N_SELECTED];
	memcpy(args, selected, sizeof args);
	args[1] = value_text(state);
	args[8] = value_text("f");
	AUTO(result) struct db_result *res = ctl_query(
		ctl, "SELECT FROM @.parked_view" SELECTED "LIMIT 1", N_SELECTED, args, false);
	return db_result_rows(res) != 0;
}

/* The counts come from an index, and spare the search for a kind that is not there. */
static void mention_delayed(struct ctl *ctl, const struct db_value selected[N_SELECTED])
{
	static const char *const kinds[][2] = {{"queued", "wait for their turn"},
		{"scheduled", "are delayed"}, {"asleep", "wait for a wake"}};
	AUTO(result) struct db_result *counts = ctl_query(ctl,
		"SELECT sum(queued) > 0, sum(delayed - queued - asleep) > 0, sum(asleep) > 0 "
		"FROM @.parked_count_view",
		0, NULL, true);
	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++)
		if (db_result_int(counts, 0, i) != 0 && has_any(ctl, kinds[i][0], selected))
			(void)fprintf(stderr, "other messages %s: see --state %s\n", kinds[i][1],
				kinds[i][0]);
}

static int list(struct ctl *ctl)
{
	struct parked *p = (struct parked *)ctl;
	const size_t limit = p->limit != 0 ? p->limit : LIST_LIMIT;
	struct db_value args[] = {[N_SELECTED] = VALUE_INT(limit)};
	/* Discarded and delayed messages are listed only if an option asks for them. */
	select_parked(
		p, p->key != NULL ? WITH_DELAYED : "{waiting,failed,mismatch,unresolved}", args);
	AUTO(result) struct db_result *res =
		ctl_query(ctl, p->group ? group_sql : list_sql, N_SELECTED + 1, args, false);
	if (p->consumer != NULL) {
		AUTO(result) struct db_result *entries = ctl_query(ctl, KNOWN, 1, args, false);
		if (db_result_rows(entries) == 0)
			ctl_fail(ctl, CTL_NO, "there is no consumer \"%s\"", p->consumer);
		if (db_result_rows(entries) > 1 &&
			strcmp(ctl_text(entries, 0, 0), p->consumer) != 0)
			(void)fprintf(stderr,
				"these are the messages of one entry; status counts those of its "
				"identity: see --consumer %s\n",
				ctl_text(entries, 0, 0));
	}
	write_list(ctl, p->group ? group_columns : list_columns, res, limit);
	if (!ctl->json && p->state == NULL && p->reason == NULL && p->key == NULL)
		mention_delayed(ctl, args);
	if (db_result_rows(res) > limit)
		(void)fprintf(stderr, "and more: see --limit, --consumer, --state, --reason\n");
	return EX_OK;
}

/* ---- show ----------------------------------------------------------------------------------- */

/* The columns of facts_sql, without the message itself in JSON. */
#define FACTS                                                                                \
	"#id consumer state reason detail sqlstate #attempts #crashes parked_at changed_at " \
	"next_at key fingerprint queue #body_size entry route phase not_before effect "      \
	"committed_at group held_until waits_for not_after"
enum { COLUMN_CONSUMER = 1, COLUMN_STATE, COLUMN_REASON, COLUMN_BODY_SIZE = 14, COLUMN_ENTRY };
enum { COLUMN_PHASE = 17, COLUMN_EFFECT = 19 };
enum { COLUMN_EXCHANGE = 25, COLUMN_ROUTING_KEY, COLUMN_REDELIVERED, COLUMN_PROPERTIES };
enum { COLUMN_ATTEMPTS = COLUMN_PROPERTIES + 1, COLUMN_STORY };

/* clang-format off */
static const char facts_sql[] =
	"SELECT p.id::text, v.consumer, v.state, p.reason, v.detail, p.sqlstate, "
	"p.attempts::text, p.crashes::text, " CTL_UTC("p.parked_at") ", " CTL_UTC("p.changed_at") ", "
	CTL_UTC("p.next_at") ", @.key_text(p.key), pg_catalog.encode(p.fingerprint, 'hex'), p.queue, "
	"p.body_size::text, v.entry, p.route, v.phase, " CTL_UTC("p.not_before") ", v.effect, "
	CTL_UTC("v.committed_at") ", v.group_name, " CTL_UTC("v.held_until") ", v.waits_for, "
	CTL_UTC("v.not_after") ", p.exchange, p.routing_key, "
	"CASE WHEN p.redelivered THEN 'yes' ELSE 'no' END, p.properties, p.last_attempts::text, "
	"@.parked_story(p.id, $2::text)::text "
	"FROM @.parked p JOIN @.parked_view v ON v.id = p.id WHERE p.id = $1::bigint";
/* clang-format on */

const char *ctl_parked_members(void)
{
	return FACTS " last_attempts " STORY_MEMBERS;
}

/* The next piece of a body, which may be larger than memory. */
#define BODY_SQL                                                                              \
	"SELECT seq, data FROM (SELECT -1 AS seq, body AS data FROM @.parked WHERE id = "     \
	"$1::bigint "                                                                         \
	"AND body IS NOT NULL UNION ALL SELECT seq, data FROM @.parked_chunk WHERE parked = " \
	"$1::bigint) x WHERE seq > $2::integer ORDER BY seq LIMIT 1"

/* Reads the body piece by piece; writes it to standard output if ret is NULL. */
static void read_body(struct ctl *ctl, const char *id, struct buf *ret)
{
	for (int64_t last = -2;;) {
		const struct db_value args[] = {value_text(id), VALUE_INT(last)};
		AUTO(result) struct db_result *res = ctl_query(ctl, BODY_SQL, 2, args, true);
		if (db_result_rows(res) == 0)
			return;
		struct bytes piece = db_result_value(res, 0, 1);
		if (ret != NULL)
			buf_add(ret, piece.data, piece.size);
		else
			ctl_write(piece);
		last = db_result_int(res, 0, 0);
	}
}

/* Leaves out what is absent, or only repeats another line. */
static void describe_facts(const struct db_result *res, struct buf *out)
{
	AUTO(table) struct table t = {0};
	table_init(&t, false, FACTS " exchange routing_key redelivered");
	for (size_t k = 0; k < t.n_columns; k++) {
		const struct bytes value = db_result_value(res, 0, k);
		const struct bytes usual = k == COLUMN_ENTRY
			? db_result_value(res, 0, COLUMN_CONSUMER)
			: k == COLUMN_PHASE ? db_result_value(res, 0, COLUMN_STATE)
					    : bytes_str(k == COLUMN_EFFECT ? "none" : "");
		if (value.size == 0 || bytes_equal(value, usual))
			continue;
		buf_addf(out, "%-12s ", t.columns[k] + (t.columns[k][0] == '#'));
		table_add_visible(out, value);
		buf_add_byte(out, '\n');
	}
}

static void describe_story(const struct db_result *res, struct buf *out)
{
	const struct bytes story = db_result_value(res, 0, COLUMN_STORY);
	const char *next = parked_next_step(story);
	story_describe(out, story);
	if (next != NULL)
		buf_addf(out, "%-12s %s\n", "next", next);
}

static void describe_body(struct ctl *ctl, const char *id, int64_t size, struct buf *out)
{
	AUTO(result) struct db_result *res = ctl_query(ctl,
		"SELECT pg_catalog.substr(data, 1, $3::integer) FROM (" BODY_SQL ") b",
		VALUES(value_text(id), VALUE_INT(-2), VALUE_INT(SHOWN_BODY)), true);
	if (size == 0 || db_result_rows(res) == 0)
		return;
	buf_addf(out, "%-12s ", "body");
	table_add_visible(out, db_result_value(res, 0, 0));
	buf_add_str(out, size > SHOWN_BODY ? " … (--body prints all of it)\n" : "\n");
}

static int show(struct ctl *ctl)
{
	AUTO(buf) struct buf out = {0}, body = {0};
	AUTO(table) struct table t = {0};
	const char *id = ctl->operands[0];
	check_ids(ctl);
	AUTO(result) struct db_result *res = ctl_query(ctl, facts_sql,
		VALUES(value_text(id), value_text(((struct parked *)ctl)->step)), true);
	if (db_result_rows(res) == 0)
		ctl_fail(ctl, CTL_NO, "no message %s is parked", id);
	if (((struct parked *)ctl)->body) {
		read_body(ctl, id, NULL);
		return EX_OK;
	}
	if (ctl->json)
		read_body(ctl, id, &body);
	const struct message m = {.exchange = db_result_value(res, 0, COLUMN_EXCHANGE),
		.routing_key = db_result_value(res, 0, COLUMN_ROUTING_KEY),
		.properties = db_result_value(res, 0, COLUMN_PROPERTIES),
		.redelivered = ctl_text(res, 0, COLUMN_REDELIVERED)[0] == 'y',
		.body = bytes_of(buf_str(&body), body.size)};
	if (ctl->json) { /* the member "message" is what `inboxctl try` takes */
		table_init(&t, true, FACTS);
		for (size_t k = 0; k < t.n_columns; k++)
			table_add(&t, db_result_value(res, 0, k));
		buf_add_str(&out, "{\n");
		table_print_row(&t, &out);
		story_print(&out, db_result_value(res, 0, COLUMN_STORY));
		buf_add_str(&out, ",\n  \"last_attempts\": ");
		attempts_print(&out, db_result_value(res, 0, COLUMN_ATTEMPTS));
		buf_add_str(&out, ",\n  \"message\": ");
		draft_print(&out, &m, "  ");
		buf_add_str(&out, "\n}\n");
	} else {
		describe_facts(res, &out);
		describe_story(res, &out);
		draft_describe(&out, &m);
		describe_body(ctl, id, ctl_integer(res, 0, COLUMN_BODY_SIZE), &out);
		attempts_describe(&out, db_result_value(res, 0, COLUMN_ATTEMPTS));
	}
	ctl_write(buf_bytes(&out));
	return EX_OK;
}

/* ---- retry, discard, restore ---------------------------------------------------------------- */

static const struct action {
	const char *verb, *done;
	const char *states; /* that it selects without --state; NULL: it takes only one id */
	const char *word;   /* the first operand; NULL: it has none */
	const char *call;
} actions[] = {
	{"retry", "retried", "{failed,waiting,mismatch}", NULL, "parked_retry(id)"},
	{"discard", "discarded", "{waiting,failed,mismatch,unresolved}", NULL,
		"parked_discard(id)"},
	{"restore", "restored", "{discarded}", NULL, "parked_restore(id)"},
	{"pass", "passed", NULL, NULL, "parked_pass(id)"},
	{"resolve", "resolved", "{unresolved}", "done", "parked_resolve(id, true)"},
	{"resolve", "resolved", "{unresolved}", "again", "parked_resolve(id, false)"},
};

/* For a selection without delayed messages. */
static const struct action retry_in_time = {"retry", "retried", .call = "retry_message(id, false)"};

static const struct action resolve_with_result = {
	"resolve", "resolved", .call = "parked_resolve(id, true, $2::text)"};

/* Removes the action's word from the operands. */
static const struct action *take_action(struct ctl *ctl)
{
	for (const struct action *a = actions; a < actions + sizeof actions / sizeof *a; a++) {
		if (strcmp(a->verb, ctl->verb) != 0)
			continue;
		if (a->word == NULL)
			return a;
		if (ctl->n_operands != 0 && strcmp(ctl->operands[0], a->word) == 0) {
			ctl->operands++;
			ctl->n_operands--;
			return a;
		}
	}
	ctl_fail(ctl, EX_USAGE,
		"write \"resolve done ID\" if the effect has happened, and \"resolve again ID\" if "
		"it has not");
}

/* A retry, for which $9 is false, takes only mismatches whose key may be free, unless --state asks.
 */
#define TO_CHANGE                                                                                \
	SELECTED "AND CASE WHEN $9 OR $2 IS NOT NULL OR state <> 'mismatch' THEN true ELSE NOT " \
		 "@.stays_mismatch(id) END "

/* clang-format off */
static const char count_sql[] =
	"SELECT pg_catalog.count(*)::text, coalesce(pg_catalog.max(id), 0)::text, $1::text IS NULL OR "
	"EXISTS (" KNOWN "), (pg_catalog.count(*) FILTER (WHERE CASE state WHEN 'failed' THEN "
	"effect = 'committed' END))::text FROM @.parked_view" TO_CHANGE;
/* Messages that were parked after the count are left alone. */
static const char selected_sql[] = "SELECT id FROM @.parked_view" TO_CHANGE "AND id <= $11::bigint";
static const char given_sql[] = "SELECT id FROM pg_catalog.unnest($1::bigint[]) id";
/* clang-format on */

/* What a command has to say beside "done": see sql/functions/commands/states.sql. */
#define REMARK "pg_catalog.current_setting('inboxd.remark', true)"

static void say_remark(const char *id, const char *remark)
{
	if (remark != NULL && remark[0] != '\0')
		(void)fprintf(stderr, "%s: %s\n", id, remark);
}

static void report(const struct ctl *ctl, const struct action *action, size_t done, size_t refused,
	const struct table *refusals, bool is_complete)
{
	AUTO(buf) struct buf out = {0};
	if (ctl->json) {
		buf_addf(&out, "{\"action\": \"%s\", \"done\": %zu, \"refused\": ", action->verb,
			done);
		table_print(refusals, &out);
		buf_add_str(&out, "}\n");
	} else {
		buf_addf(&out, "%s %zu", action->done, done);
		if (refused != 0)
			buf_addf(&out, ", refused %zu", refused);
		else if (done == 0 && is_complete)
			buf_addf(&out, ": there is none to %s", action->verb);
		buf_add_byte(&out, '\n');
	}
	ctl_write(buf_bytes(&out));
}

/* Does the action for all messages whose ids `ids_sql` selects, in one transaction for each piece.
 * The last of args, which is set here, is the last id of the piece before.  Returns CTL_NO if a
 * message was refused. */
static int change_all(struct ctl *ctl, const struct action *action, const char *ids_sql,
	size_t n_args, struct db_value *args)
{
	AUTO(table) struct table refusals = {0};
	/* A discard wakes the message behind it, which must not run if it is to be discarded, too.
	 * So all are one piece. */
	const char *piece = strcmp(action->verb, "discard") == 0 ? "ALL" : "200";
	AUTO(free) char *sql =
		xasprintf("SELECT id::text, @.%s, " REMARK " FROM (SELECT id FROM (%s) a WHERE "
			  "id > $%zu::bigint ORDER BY id LIMIT %s) x",
			action->call, ids_sql, n_args, piece);
	struct number_text last = {"0"};
	struct err err;
	size_t n = 1, done = 0, refused = 0;
	enum rc rc = RC_OK;
	table_init(&refusals, ctl->json, "#id reason");
	while (n != 0) {
		AUTO(result) struct db_result *res = NULL;
		args[n_args - 1] = value_text(last.text);
		rc = ctl_change(ctl, sql, n_args, args, &res, &err);
		n = rc == RC_OK ? db_result_rows(res) : 0;
		for (size_t i = 0; i < n; i++) {
			const char *id = ctl_text(res, i, 0), *refusal = ctl_text(res, i, 1);
			(void)snprintf(last.text, sizeof last.text, "%s", id);
			if (refusal == NULL) {
				say_remark(id, ctl_text(res, i, 2));
				done++;
				continue;
			}
			refused++;
			table_add(&refusals, bytes_str(id));
			table_add(&refusals, bytes_str(refusal));
			if (!ctl->json)
				(void)fprintf(stderr, "%s: %s\n", id, refusal);
		}
	}
	report(ctl, action, done, refused, &refusals, rc == RC_OK); /* what was done stays done */
	if (rc != RC_OK)
		ctl_fail_err(ctl, &err);
	return refused != 0 ? CTL_NO : EX_OK;
}

/* "delayed" also names messages that wait for a turn.  Whoever hurries those does not mean to send
 * the reminders of next year. */
static void spare_scheduled(struct parked *p, struct db_value args[N_SELECTED])
{
	static const char sql[] = "SELECT FROM @.consumer c JOIN @.rules r ON r.consumer = c.id "
				  "WHERE r.daemons <> '{}' AND "
				  "c.name = coalesce(@.identity_of($1), c.name) AND "
				  "(r.definition ? 'group' OR "
				  "pg_catalog.jsonb_path_exists(r.traits, '$.*.debounces'))";
	if (p->state == NULL || strcmp(p->state, "delayed") != 0 || p->key != NULL ||
		(p->reason != NULL &&
			(strcmp(p->reason, "not_before") == 0 || strcmp(p->reason, "wait") == 0)))
		return;
	AUTO(result) struct db_result *queueing = ctl_query(&p->ctl, sql, 1, args, false);
	args[1] = value_text("queued");
	AUTO(result) struct db_result *debounced = ctl_query(&p->ctl,
		"SELECT FROM @.parked_view" SELECTED "AND not_before IS NULL LIMIT 1", N_SELECTED,
		args, false);
	if (db_result_rows(queueing) + db_result_rows(debounced) == 0)
		args[1] = value_text("delayed");
	else if (has_any(&p->ctl, "scheduled", args))
		(void)fputs("other messages wait for their time: to run them early, use --state "
			    "scheduled\n",
			stderr);
}

static int change(struct ctl *ctl)
{
	struct parked *p = (struct parked *)ctl;
	const struct action *action = take_action(ctl);
	AUTO(buf) struct buf ids = {0};
	AUTO(result) struct db_result *counted = NULL;
	const char *count = VALUE_INT(ctl->n_operands).data;
	struct db_value args[N_SELECTED + 2];
	bool is_selection = p->consumer != NULL || p->state != NULL || p->reason != NULL ||
		p->key != NULL || p->route != NULL || p->since != NULL || p->until != NULL ||
		p->build != NULL || p->all;
	if ((ctl->n_operands > 0) == is_selection)
		ctl_fail(ctl, EX_USAGE,
			"%s takes ids, or --consumer, --state, --reason, --key, --since, --until "
			"or --all",
			ctl->verb);
	check_ids(ctl);
	if (p->result != NULL && (ctl->n_operands != 1 || strcmp(action->word, "done") != 0))
		ctl_fail(ctl, EX_USAGE, "--result belongs to one call: write \"resolve done ID\"");
	const bool is_retry = strcmp(action->verb, "retry") == 0;
	if (is_selection) {
		const bool is_cancel = p->key != NULL && strcmp(action->verb, "discard") == 0;
		select_parked(p, is_cancel ? WITH_DELAYED : action->states, args);
		if (is_retry)
			spare_scheduled(p, args);
		counted = ctl_query(ctl, count_sql, N_SELECTED, args, false);
		/* An unknown name would select nothing and look like success. */
		if (strcmp(ctl_text(counted, 0, 2), "f") == 0)
			ctl_fail(ctl, CTL_NO, "there is no consumer \"%s\"", p->consumer);
		if (!ctl->json && p->state == NULL && p->reason == NULL && !is_cancel &&
			strstr(action->states, "waiting") != NULL)
			mention_delayed(ctl, args);
		if (!ctl->json && p->state == NULL && p->build != NULL && is_retry &&
			has_any(ctl, "unresolved", args))
			(void)fputs(
				"other messages are unresolved: see --state unresolved\n", stderr);
		if (is_retry && strcmp(ctl_text(counted, 0, 3), "0") != 0)
			(void)fprintf(stderr,
				"%s of these messages have committed work, and their programs run "
				"again from the beginning\n",
				ctl_text(counted, 0, 3));
		count = ctl_text(counted, 0, 0);
		args[N_SELECTED] = value_text(ctl_text(counted, 0, 1));
	}
	if (p->dry_run) {
		(void)printf(ctl->json ? "{\"action\": \"%s\", \"matched\": %s}\n"
				       : "messages to %s: %s; nothing was done\n",
			ctl->verb, count);
		return EX_OK;
	}
	AUTO(free) char *question = xasprintf("messages to %s: %s. ", ctl->verb, count);
	if (is_selection && !p->yes && strcmp(count, "0") != 0 && !ctl_says_yes(question))
		ctl_fail(ctl, CTL_NO, "messages to %s: %s; nothing was done: add --yes", ctl->verb,
			count);
	if (is_selection && is_retry &&
		(args[1].data == NULL ||
			(strcmp(args[1].data, "delayed") != 0 &&
				strcmp(args[1].data, "scheduled") != 0)))
		action = &retry_in_time;
	if (p->result != NULL)
		return change_all(ctl, &resolve_with_result, "SELECT $1::bigint AS id", 3,
			(struct db_value[3]){value_text(ctl->operands[0]), value_text(p->result)});
	if (is_selection)
		return change_all(ctl, action, selected_sql, N_SELECTED + 2, args);
	for (int i = 0; i < ctl->n_operands; i++)
		buf_addf(&ids, "%c%s", i == 0 ? '{' : ',', ctl->operands[i]);
	buf_add_byte(&ids, '}');
	args[0] = value_text(buf_str(&ids));
	return change_all(ctl, action, given_sql, 2, args);
}

/* ---- edit ------------------------------------------------------------------------------------ */

/* A file of `show --json` says whose it is. */
static void check_file_is_of(const struct ctl *ctl, struct bytes file, const char *id)
{
	struct json v;
	if (json_find(file, "/id", &v) && v.kind != JSON_ABSENT &&
		!bytes_equal(v.raw, bytes_str(id)))
		ctl_fail(ctl, EX_DATAERR, "the file is of another parked message than %s", id);
}

static int edit(struct ctl *ctl)
{
	AUTO(buf) struct buf file = {0};
	AUTO(result) struct db_result *res = NULL;
	const char *id = ctl->operands[0], *path = ctl->operands[--ctl->n_operands];
	struct db_value args[5] = {value_text(id)};
	struct err err;
	check_ids(ctl);
	ctl_read_file(ctl, path, FILE_MAX, &file);
	if (file.size == 0) /* as after a pipe that has failed */
		ctl_fail(ctl, EX_DATAERR, "%s is empty", path);
	args[1] = value_bytea(buf_bytes(&file));
	if (!((struct parked *)ctl)->body) {
		if (draft_json(&ctl->draft, buf_bytes(&file), &err) != RC_OK)
			ctl_fail(ctl, EX_DATAERR, "%s: %s (--body takes a file that is the body)",
				path, err.text);
		check_file_is_of(ctl, buf_bytes(&file), id);
		const struct message m = draft_message(&ctl->draft);
		args[1] = value_bytea_or_empty(m.body);
		args[2] = value_bytea(m.properties);
		args[3] = value_bytea_or_empty(m.exchange);
		args[4] = value_bytea_or_empty(m.routing_key);
	}
	if (ctl_change(ctl, "SELECT *, " REMARK " FROM @.parked_edit($1, $2, $3, $4, $5)", 5, args,
		    &res, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	if (ctl_text(res, 0, 0) != NULL)
		ctl_fail(ctl, CTL_NO, "%s: %s", id, ctl_text(res, 0, 0));
	say_remark(id, ctl_text(res, 0, 2));
	(void)printf(ctl->json
			? "{\"action\": \"edit\", \"copy\": %s}\n"
			: "edited: the copy %s runs within seconds, or at its not_before; the "
			  "original is discarded\n",
		ctl_text(res, 0, 1));
	return EX_OK;
}

/* ---- the command line ------------------------------------------------------------------------ */

static const char *const states[] = {"waiting", "failed", "mismatch", "unresolved", "discarded",
	"delayed", "late", "behind", "queued", "scheduled", "asleep", NULL};

#define TO(member) offsetof(struct parked, member)
#define SELECTING "list retry discard restore resolve"
#define CHANGING "retry discard restore resolve"

static const struct ctl_option options[] = {
	{0, "consumer", "NAME", "only messages of this consumer", TO(consumer), .verbs = SELECTING},
	{0, "state", "STATE", "such as failed, unresolved, discarded, queued, scheduled or late",
		TO(state), .verbs = SELECTING, .values = states},
	{0, "reason", "REASON", "only crashed, rejected, sql_error, too_large, ...", TO(reason),
		.verbs = SELECTING, .values = reasons},
	{0, "key", "KEY", "only messages with this key", TO(key), .verbs = SELECTING},
	{0, "route", "NAME", "only messages of this route, or unrouted ones with this value",
		TO(route), .verbs = SELECTING},
	{0, "build", "BUILD", "only messages whose last attempt had this build or version",
		TO(build), .verbs = SELECTING},
	{0, "since", "TIME", "parked since this time: 2026-01-31T12:00 (UTC), or an age: 2h",
		TO(since), .verbs = SELECTING},
	{0, "until", "TIME", "parked before this time", TO(until), .verbs = SELECTING},
	{0, "group", NULL, "list: group similar messages, and count them", TO(group),
		.verbs = "list"},
	{0, "limit", "N", "list: show only the oldest N (default 100)", TO(limit), ctl_take_number,
		.verbs = "list"},
	{0, "body", NULL, "show, edit: only the body, byte for byte", TO(body),
		.verbs = "show edit"},
	{0, "step", "NAME", "show: also the idempotency key for this step of a plugin", TO(step),
		.verbs = "show"},
	{0, "result", "TEXT", "resolve done: the result of the call, for the handler", TO(result),
		.verbs = "resolve"},
	{0, "all", NULL, "with a VERB: select all but delayed messages", TO(all),
		.verbs = CHANGING},
	{0, "yes", NULL, "with a VERB: do not ask", TO(yes), .verbs = CHANGING},
	{0, "dry-run", NULL, "with a VERB: only count the selected messages", TO(dry_run),
		.verbs = CHANGING},
};

const struct ctl_command ctl_parked = {.name = "parked",
	.operands = "[list | show ID | edit ID FILE | pass ID | VERB ID...]",
	.summary = "Lists, shows, retries, edits or discards parked messages",
	.details =
		"\n\"retry\" runs messages again at once, \"discard\" gives up on them, and "
		"\"restore\"\n"
		"undoes a discard.  \"resolve done ID\" records that the effect of an unresolved\n"
		"message has happened, \"resolve again ID\" that it has not.  Instead of ids, "
		"these\n"
		"verbs take options that select messages; they then show the count, and ask.\n"
		"\"pass\" lets a message run before the older ones that it waits behind.\n"
		"\"edit\" runs a changed copy in place of the message.  FILE is the\n"
		"output of \"show --json\", which \"inboxctl try\" reads too.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct parked),
	.verbs = {{"list", 0, "no operand", list}, {"show", 1, "one id", show},
		{"retry", -1, NULL, change}, {"discard", -1, NULL, change},
		{"restore", -1, NULL, change}, {"resolve", -1, NULL, change},
		{"edit", 2, "an id and a file", edit}, {"pass", 1, "one id", change}}};
