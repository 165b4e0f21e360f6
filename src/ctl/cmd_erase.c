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

static void warn_of_gap(struct erase *e)
{
	static const char sql[] = "SELECT FROM @.gap_view WHERE resolved_at IS NULL";
	while (selection_next_database(&e->selection)) {
		AUTO(result) struct db_result *res = selection_run(&e->selection, sql, 0, NULL);
		if (db_result_rows(res) != 0)
			(void)fputs("the database has lost messages, which this command cannot "
				    "find: repeat it after inboxctl recover\n",
				stderr);
	}
}

/* Returns whether a message was refused. */
static bool run_pass(struct erase *e, bool is_dry, struct erased *ret)
{
	bool has_refused = false;
	buf_clear(&ret->left);
	buf_clear(&e->selection.unread);
	e->selection.digest = 0;
	while (selection_next_database(&e->selection)) {
		const size_t n_left = ret->left.size;
		AUTO(free) char *json = selection_read(
			&e->selection, e->only_history ? "\"in_history\": true, " : "", 0);
		AUTO(free) char *rest = run_step(e, json, is_dry, ret);
		AUTO(result) struct db_result *steps = rest != NULL
			? selection_run(&e->selection, "SELECT * FROM @.erase_steps($1)",
				  VALUES(value_text(rest)))
			: NULL;
		for (size_t i = 0; steps != NULL && i < db_result_rows(steps); i++)
			free(run_step(e, ctl_text(steps, i, 0), is_dry, ret));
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
	if (e->dry_run || !e->yes) {
		(void)run_pass(e, true, &planned);
		report(ctl, &planned, true);
		if (e->dry_run)
			return EX_OK;
		if (!ctl_says_yes("This cannot be undone. "))
			ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	}
	e->selection.digest = 0;
	for (int i = 0; i < PASSES; i++) {
		const uint64_t before = total(&done), matches = e->selection.digest;
		if (run_pass(e, false, &done))
			(void)usleep(PAUSE_US);
		else if (total(&done) == before &&
			(e->selection.digest == 0 || e->selection.digest == matches))
			break;
	}
	const bool is_complete = done.left.size == 0;
	report(ctl, &done, false);
	if (ctl->n_operands != 0 && !e->only_history)
		warn_of_unsearchable(e);
	warn_of_gap(e);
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
