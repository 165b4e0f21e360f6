/* SPDX-License-Identifier: MIT */
/* inboxctl erase removes the content of selected messages, in small transactions. */
#include "ctl/common/selection.h"

#include "base/fd.h"
#include "base/json.h"

#include <inttypes.h>
#include <sys/param.h>

/* A message may move from parked to the history behind a pass, so passes are repeated. */
enum { PASSES = 10, PAUSE_US = 300000 };

struct erase {
	struct selection selection;
	const char *reason;
	struct buf members; /* Has the further members for selection_read. */
	bool yes, dry_run, only_history, with_outbox;
};

/* These are the columns of the SQL function erase. */
enum {
	HISTORY,
	PARKED,
	UNHANDLED,
	RESULTS,
	OUTBOX,
	N_COUNTS,
	REFUSED = N_COUNTS,
	NEXT,
	UNCONFIRMED,
	FAILED,
	COUNTED
};

struct erased {
	uint64_t counts[N_COUNTS];
	uint64_t unconfirmed; /* So many messages of the outbox may have been sent. */
	struct buf left;      /* Has a line for each selected message that stays. */
	struct buf failed;    /* Has one for each other message whose correction is erased. */
	struct buf counted;   /* Names the rows that the steps of a dry run have counted. */
};

static const char *const out_of_reach[] = {
	"messages that the selection misses, such as those of a consumer without history.search: "
	"look for them with inboxctl find --text VALUE --since TIME",
	"results whose history has expired, unless you select them by --key or --text",
	"keys, which stay so that copies are duplicates, and the names of entities and groups",
	"your own tables, and what endpoints and programs have stored or logged",
	"messages and dead letters that are in the broker, and the copies in a journal until they "
	"expire",
	"backups, dumps, the write-ahead log and the server's log; old row versions and planner "
	"statistics until VACUUM ANALYZE",
};

static uint64_t total(const struct erased *e)
{
	return e->counts[HISTORY] + e->counts[PARKED] + e->counts[RESULTS] + e->counts[OUTBOX];
}

static uint64_t number(const struct db_result *res, size_t column)
{
	return strtoull(ctl_text(res, 0, column), NULL, 10);
}

/* A value in an unrelated message may mean something else, and an erased message is never sent. */
static void erase_unrelated(struct erase *e, const char *json, bool is_dry, struct erased *ret)
{
	static const char count_sql[] =
		"SELECT count(*), 0 FROM (SELECT $1::jsonb) t (s), "
		"@.select_unrelated(s, ARRAY(SELECT m FROM @.select_messages(s, 1000, NULL) m))";
	AUTO(result) struct db_result *res = e->with_outbox && !is_dry
		? selection_run(&e->selection, "SELECT * FROM @.erase_unrelated($1, $2)",
			  VALUES(value_text(json), value_text(e->reason)))
		: selection_run(&e->selection, count_sql, VALUES(value_text(json)));
	ret->unconfirmed += number(res, 1);
	if (e->with_outbox)
		ret->counts[OUTBOX] += number(res, 0);
	else if (number(res, 0) != 0)
		buf_addf(&ret->left,
			"%s in the outbox that no selected message has sent: check them with "
			"inboxctl find, and add --outbox to delete them\n",
			ctl_text(res, 0, 0));
}

/* Returns the selection of the remaining matches, which the caller frees, or NULL. */
static char *run_step(struct erase *e, const char *json, bool is_dry, struct erased *ret)
{
	AUTO(result) struct db_result *res =
		selection_run(&e->selection, "SELECT * FROM @.erase($1, $2, $3)",
			VALUES(value_text(json), VALUE_INT(is_dry), value_text(e->reason)));
	for (size_t i = 0; i < N_COUNTS; i++)
		ret->counts[i] += number(res, i);
	ret->unconfirmed += number(res, UNCONFIRMED);
	if (ctl_text(res, 0, COUNTED) != NULL)
		buf_addf(&ret->counted, "%s ", ctl_text(res, 0, COUNTED));
	if (ctl_text(res, 0, FAILED) != NULL)
		buf_addf(&ret->failed, "%s\n", ctl_text(res, 0, FAILED));
	if (ctl_text(res, 0, REFUSED) != NULL)
		buf_addf(&ret->left, "%s\n", ctl_text(res, 0, REFUSED));
	return ctl_text(res, 0, NEXT) != NULL ? xstrdup(ctl_text(res, 0, NEXT)) : NULL;
}

static int compare_words(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static void subtract_repeated(struct erased *e)
{
	AUTO(free) char *text = xstrdup(buf_str(&e->counted));
	AUTO(free) char **words = xcalloc(e->counted.size / 2 + 1, sizeof *words);
	size_t n = 0;
	for (char *rest = text; rest != NULL && *rest != '\0';)
		words[n++] = strsep(&rest, " ");
	qsort(words, n, sizeof *words, compare_words);
	for (size_t i = 1; i < n; i++) {
		uint64_t *count = &e->counts[(unsigned)(words[i][0] - '0') % N_COUNTS];
		*count -= *count != 0 && strcmp(words[i], words[i - 1]) == 0;
	}
	e->unconfirmed = MIN(e->unconfirmed, e->counts[OUTBOX]);
	buf_done(&e->counted);
}

static void run_steps(struct erase *e, const char *json, bool is_dry, struct erased *ret)
{
	AUTO(free) char *rest = run_step(e, json, is_dry, ret);
	AUTO(result) struct db_result *steps = rest != NULL
		? selection_run(&e->selection, "SELECT * FROM @.erase_steps($1)",
			  VALUES(value_text(rest)))
		: NULL;
	for (size_t i = 0; steps != NULL && i < db_result_rows(steps); i++)
		free(run_step(e, ctl_text(steps, i, 0), is_dry, ret));
}

/* ---- shards ---------------------------------------------------------------------------------- */

/* Appends the times of registration, by which conf/copy-keys.sh names consumers. */
static void add_shards(struct selection *s, const char *consumer, struct buf *out)
{
	static const char sql[] = "SELECT extract(epoch FROM registered_at) FROM @.consumer "
				  "WHERE name = coalesce(@.identity_of($1), name)";
	AUTO(result) struct db_result *res = selection_run(s, sql, VALUES(value_text(consumer)));
	for (size_t i = 0; i < db_result_rows(res); i++)
		buf_addf(out, "%s%s", out->size != 0 ? " " : "", ctl_text(res, i, 0));
}

/* Appends a line for each shard that has got keys from a selected consumer, and is not in `known`.
 * With with_older, those from which it has got keys count, too. */
static void add_other_shards(
	struct selection *s, struct buf *known, bool with_older, struct buf *out)
{
	static const char sql[] =
		"SELECT DISTINCT s.value ->> 'name', c.name FROM @.consumer c, "
		"jsonb_each(c.copied_to || CASE WHEN $3 THEN c.copied_from ELSE '{}' END) s "
		"WHERE c.name = coalesce(@.identity_of($1), c.name) AND "
		"(s.value -> 'registered')::numeric <> ALL (string_to_array($2, ' ')::numeric[]) "
		"ORDER BY 1, 2";
	while (selection_next_database(s)) {
		AUTO(result) struct db_result *res = selection_run(s, sql,
			VALUES(value_text(s->consumer), value_text(buf_str(known)),
				VALUE_INT(with_older)));
		for (size_t i = 0; i < db_result_rows(res); i++)
			buf_addf(out,
				"what the shard %s has of the messages of %s: use a configuration "
				"with all shards, and no --conninfo, --database or --consumer\n",
				ctl_text(res, i, 0), ctl_text(res, i, 1));
	}
}

static const char *database_of(const struct selection *s)
{
	return s->ctl.database != nullptr ? s->ctl.database : "";
}

/* A follow-up without search values is found by its cause, which may be in another database.  So
 * this adds the selected messages that have sent any to e->members.  Returns whether there are any.
 */
static bool find_causes(struct erase *e)
{
	static const char sql[] = "SELECT coalesce(jsonb_agg(u ORDER BY u), '[]') FROM ("
				  "SELECT jsonb_array_elements_text($2) UNION SELECT m.cause_uid "
				  "FROM @.select_messages($1::jsonb || "
				  "jsonb_build_object('causes', $2::jsonb), NULL, NULL) m "
				  "WHERE m.kind = 'history' AND m.attempts IS NULL AND m.cause_uid "
				  "IS NOT NULL) t (u)";
	struct selection *s = &e->selection;
	AUTO(buf) struct buf causes = {};
	size_t n_databases = 0;
	while (selection_next_database(s))
		n_databases++;
	if (n_databases == 1 || (s->ctl.n_operands == 0 && s->key == nullptr))
		return false;
	buf_add_str(&causes, "[]");
	for (size_t before = 0; before != causes.size;) {
		before = causes.size;
		while (selection_next_database(s)) {
			AUTO(free) char *json = selection_read(s, buf_str(&e->members), 0);
			AUTO(result) struct db_result *res = selection_run(
				s, sql, VALUES(value_text(json), value_text(buf_str(&causes))));
			buf_clear(&causes);
			buf_add_str(&causes, ctl_text(res, 0, 0));
		}
	}
	buf_addf(&e->members, "\"causes\": %s, ", buf_str(&causes));
	return causes.size > strlen("[]");
}

/* Erases the follow-ups while their causes can still be found, so that the command can be repeated.
 */
static void erase_follow_ups(struct erase *e, struct erased *ret)
{
	struct selection *s = &e->selection;
	AUTO(free) char *members = xasprintf(
		"%s\"among\": {\"history\": \"{}\", \"parked\": \"{}\"}, ", buf_str(&e->members));
	while (selection_next_database(s)) {
		AUTO(free) char *json = selection_read(s, members, 0);
		run_steps(e, json, false, ret);
	}
	if (ret->left.size != 0)
		ctl_fail(&s->ctl, CTL_NO,
			"only some follow-ups were erased, because these remain:\n%.*s",
			(int)ret->left.size - 1, buf_str(&ret->left));
}

/* Appends the selected results of the present database for erase_copied_results, if they may have
 * copies.  Shards of release 0.6.0 have no record of each other. */
static void add_results(struct erase *e, struct buf *out)
{
	static const char sql[] = "SELECT FROM @.consumer c WHERE ($1 OR c.copied_to <> '{}') AND "
				  "EXISTS (SELECT FROM @.result r WHERE r.consumer = c.id)";
	struct selection *s = &e->selection;
	const bool has_several = s->ctl.conninfo == nullptr && ctl_config(&s->ctl)->n_databases > 1;
	AUTO(result) struct db_result *res = selection_run(s, sql, VALUES(VALUE_INT(has_several)));
	if (db_result_rows(res) == 0)
		return;
	struct erased found = {};
	AUTO(free) char *json = selection_read(s, buf_str(&e->members), 0);
	run_steps(e, json, true, &found);
	AUTO(free) char *words = xstrdup(buf_str(&found.counted));
	for (char *rest = words, *word; (word = strsep(&rest, " ")) != nullptr;)
		if (word[0] == '0' + RESULTS)
			buf_addf(out, "%s:%s ", database_of(s), word + 1);
	buf_done(&found.counted);
	buf_done(&found.failed);
	buf_done(&found.left);
}

/* A new shard has copies of results, but not the history by which they are selected.  So the copies
 * are erased first, and nothing is erased if one is out of reach. */
static void erase_copies(struct erase *e, bool is_dry, struct erased *ret)
{
	AUTO(buf) struct buf results = {}, reached = {}, missing = {};
	struct selection *s = &e->selection;
	while (!e->only_history && selection_next_database(s))
		add_results(e, &results);
	if (results.size == 0)
		return;
	char *chosen = selection_widen(s);
	while (selection_next_database(s))
		add_shards(s, nullptr, &reached);
	selection_narrow(s, chosen);
	add_other_shards(s, &reached, false, &missing);
	if (missing.size != 0)
		ctl_fail(&s->ctl, CTL_NO, "nothing was erased, because this is out of reach:\n%.*s",
			(int)missing.size - 1, buf_str(&missing));
	(void)selection_widen(s);
	while (selection_next_database(s)) {
		AUTO(result) struct db_result *res =
			selection_run(s, "SELECT @.erase_copied_results($1, $2, $3, $4)",
				VALUES(value_text(buf_str(&results)), value_text(database_of(s)),
					VALUE_INT(is_dry), value_text(e->reason)));
		ret->counts[RESULTS] += number(res, 0);
	}
	selection_narrow(s, chosen);
}

/* What belongs to a value or a key may have moved to a new shard, or have stayed on an old one. */
static void add_unexamined(struct erase *e, struct buf *out)
{
	AUTO(buf) struct buf searched = {};
	struct selection *s = &e->selection;
	selection_add_gaps(s, out);
	if (e->only_history || (s->ctl.n_operands == 0 && s->key == nullptr))
		return;
	while (selection_next_database(s))
		add_shards(s, s->consumer, &searched);
	add_other_shards(s, &searched, true, out);
}

/* ---- the command ----------------------------------------------------------------------------- */

/* Returns whether a message was refused. */
static bool run_pass(struct erase *e, bool is_dry, struct erased *ret)
{
	bool has_refused = false;
	buf_clear(&ret->left);
	buf_clear(&e->selection.unread);
	e->selection.digest = 0;
	while (selection_next_database(&e->selection)) {
		const size_t n_left = ret->left.size;
		AUTO(free) char *json = selection_read(&e->selection, buf_str(&e->members), 0);
		run_steps(e, json, is_dry, ret);
		subtract_repeated(ret);
		has_refused |= ret->left.size != n_left;
		if (!e->only_history)
			erase_unrelated(e, json, is_dry, ret);
	}
	if (e->selection.unread.size != 0)
		buf_addf(&ret->left,
			"%slook at those with inboxctl history or parked show, and erase them by "
			"--id or --key\n",
			buf_str(&e->selection.unread));
	return has_refused;
}

static void add_text(struct buf *out, const struct erased *e, bool is_dry)
{
	const uint64_t *n = e->counts;
	buf_addf(out,
		"%s: %" PRIu64 " in the history, %" PRIu64 " parked, %" PRIu64
		" in the outbox, %" PRIu64 " with a result\n",
		is_dry ? "messages to erase" : "erased", n[HISTORY], n[PARKED], n[OUTBOX],
		n[RESULTS]);
	if (n[UNHANDLED] + n[OUTBOX] != 0)
		buf_addf(out,
			"of these, %" PRIu64 " will never run, and %" PRIu64
			" will never be sent\n",
			n[UNHANDLED], n[OUTBOX] - e->unconfirmed);
	if (e->unconfirmed != 0)
		buf_addf(out,
			"%" PRIu64 " may have been sent already, or may still reach the broker\n",
			e->unconfirmed);
	if (e->failed.size != 0)
		buf_addf(out,
			"these lose their correction, so they fail and hold back their entities; "
			"retry or discard them:\n%.*s",
			(int)e->failed.size, (const char *)e->failed.data);
	if (e->left.size != 0)
		buf_addf(out, "not erased:\n%.*s", (int)e->left.size, (const char *)e->left.data);
	for (size_t i = 0; !is_dry && i < sizeof out_of_reach / sizeof out_of_reach[0]; i++)
		buf_addf(
			out, "%s  %s\n", i == 0 ? "inboxctl cannot erase:\n" : "", out_of_reach[i]);
}

static void add_json_lines(struct buf *out, struct buf *lines)
{
	for (const char *line = buf_str(lines), *end; (end = strchr(line, '\n')) != NULL;
		line = end + 1) {
		json_add_string(out, bytes_of(line, (size_t)(end - line)));
		buf_add_str(out, end[1] != '\0' ? ", " : "");
	}
}

static void add_json(struct buf *out, struct erased *e, bool is_dry)
{
	static const char *const names[] = {"history", "parked", "unhandled", "results", "outbox"};
	buf_addf(out, "{\"action\": \"erase\", \"dry_run\": %s", is_dry ? "true" : "false");
	for (size_t i = 0; i < N_COUNTS; i++)
		buf_addf(out, ", \"%s\": %" PRIu64, names[i], e->counts[i]);
	buf_addf(out, ", \"unconfirmed\": %" PRIu64 ", \"not_erased\": [", e->unconfirmed);
	add_json_lines(out, &e->left);
	buf_add_str(out, "], \"failed\": [");
	add_json_lines(out, &e->failed);
	for (size_t i = 0; i < sizeof out_of_reach / sizeof out_of_reach[0]; i++)
		buf_addf(
			out, "%s\"%s\"", i == 0 ? "], \"out_of_reach\": [" : ", ", out_of_reach[i]);
	buf_add_str(out, "]}\n");
}

static void report(const struct ctl *ctl, struct erased *e, bool is_dry)
{
	AUTO(buf) struct buf out = {0};
	if (ctl->json)
		add_json(&out, e, is_dry);
	else
		add_text(&out, e, is_dry);
	ctl_write(buf_bytes(&out));
	(void)fflush(stdout);
	if (total(e) == 0 && e->left.size == 0)
		(void)fputs(SELECTION_NO_MATCH, stderr);
	buf_done(&e->failed);
	buf_done(&e->left);
}

/* The value may mean something else in such a body, so the message is only named. */
static void warn_of_unsearchable(struct erase *e)
{
	static const char sql[] = "SELECT count(*), array_to_string((array_agg(id))[:20], ', ') "
				  "FROM @.unsearchable_with($1) id";
	while (selection_next_database(&e->selection)) {
		AUTO(free) char *json = selection_json(&e->selection, false);
		AUTO(result) struct db_result *res =
			selection_run(&e->selection, sql, VALUES(value_text(json)));
		if (number(res, 0) != 0)
			(void)fprintf(stderr,
				"warning: %s parked messages have the value in their text, but "
				"have no search value, and may be damaged: %s\ncheck them with "
				"inboxctl parked show, and erase them by --key or --text\n",
				ctl_text(res, 0, 0), ctl_text(res, 0, 1));
	}
}

static int erase(struct ctl *ctl)
{
	struct erase *e = (struct erase *)ctl;
	struct erased planned = {0}, done = {0};
	if (selection_is_empty(&e->selection))
		ctl_fail(ctl, EX_USAGE, "select messages by NAME=VALUE, --key or another option");
	selection_check(&e->selection);
	buf_add_str(&e->members, e->only_history ? "\"in_history\": true, " : "");
	const bool has_causes = find_causes(e);
	if (e->dry_run || !e->yes) {
		erase_copies(e, true, &planned);
		(void)run_pass(e, true, &planned);
		add_unexamined(e, &planned.left);
		report(ctl, &planned, true);
		if (e->dry_run)
			return EX_OK;
		if (!ctl_says_yes("This cannot be undone. "))
			ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	}
	erase_copies(e, false, &done);
	if (has_causes)
		erase_follow_ups(e, &done);
	e->selection.digest = 0;
	for (int i = 0; i < PASSES; i++) {
		const uint64_t before = total(&done), matches = e->selection.digest;
		if (run_pass(e, false, &done))
			(void)usleep(PAUSE_US);
		else if (total(&done) == before &&
			(e->selection.digest == 0 || e->selection.digest == matches))
			break;
	}
	add_unexamined(e, &done.left);
	const bool is_complete = done.left.size == 0;
	report(ctl, &done, false);
	if (ctl->n_operands != 0 && !e->only_history)
		warn_of_unsearchable(e);
	return is_complete ? EX_OK : CTL_NO;
}

#define TO(member) offsetof(struct erase, member)

static const struct ctl_option options[] = {
	SELECTION_OPTIONS,
	{0, "outbox", NULL, "also delete matching outbox messages of other senders",
		TO(with_outbox)},
	{0, "only-history", NULL, "leave parked messages, results and the outbox",
		TO(only_history)},
	{0, "reason", "TEXT", "the reason, for inboxctl actions", TO(reason)},
	{0, "dry-run", NULL, "only show what would be erased", TO(dry_run)},
	{0, "yes", NULL, "do not ask", TO(yes)},
};

const struct ctl_command ctl_erase = {.name = "erase",
	.operands = "[NAME=VALUE...]",
	.summary =
		"Removes the content of messages from all tables of inboxd, and keeps their keys",
	.details = "\n"
		   "Erases what \"inboxctl find\" shows for the same selection.  An erased\n"
		   "message that was parked never runs, and one in the outbox is never sent.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct erase),
	.verbs = {{NULL, -1, NULL, erase}}};
