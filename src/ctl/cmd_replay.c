/* SPDX-License-Identifier: MIT */
/* inboxctl replay begins a replay, and shows its progress.  The daemons run it, so the command may
 * be killed at any time: see sql/functions/scheduling/replay.sql. */
#include "ctl/common/selection.h"

#include "base/fd.h"
#include "ctl/common/progress.h"

#include <inttypes.h>
#include <poll.h>
#include <signal.h>

enum { STEP_MS = 200, UNFED_STEPS = 50 };

struct replay {
	struct selection selection;
	struct config_rate rate;
	struct buf effects; /* Holds the names of --effects, each after a line feed. */
	struct buf missing; /* Has a line for each kind of selected message that is not replayed. */
	const char *reason, *caused;
	uint64_t again, stop, resume;
	bool follow_ups, incomplete, runs_stale, rest, yes, dry_run, list;
};

#define EFFECTS_SQL(parameter) "(string_to_array(" parameter ", E'\\n'))[2:]"
#define SPACING_SQL(parameter) "nullif(" parameter "::float8, 0) * interval '1 us'"
#define REQUEST_SQL(parameter) "sha256(convert_to(" parameter "::jsonb::text, 'UTF8'))"
#define VIEW_SQL                                                                   \
	"SELECT id, consumer, state, messages, done, remaining, parked, skipped, " \
	"CASE WHEN follow_ups THEN 'yes' ELSE 'no' END, " CTL_UTC(                 \
		"started_at") ", stale, duplicates, failed, fed_at FROM @.replay_view "
static const char view_columns[] = "#id consumer state #messages #done #remaining #parked #skipped "
				   "follow_ups started_at #stale #duplicates";
enum {
	ID,
	CONSUMER,
	STATE,
	MESSAGES,
	DONE,
	REMAINING,
	PARKED,
	SKIPPED,
	FOLLOW_UPS,
	STARTED_AT,
	STALE,
	DUPLICATES,
	FAILED,
	FED_AT
};

static uint64_t number(const struct db_result *res, size_t row, size_t column)
{
	return strtoull(ctl_text(res, row, column), NULL, 10);
}

/* Only a search has a time limit: a replay may have many millions of messages. */
static struct db_result *run(
	struct replay *r, const char *sql, size_t n, const struct db_value *args)
{
	struct ctl *ctl = &r->selection.ctl;
	ctl->limit_ms = 0;
	return ctl_commit(ctl, sql, n, args);
}

static struct db_result *read_state(struct replay *r, uint64_t id)
{
	struct db_result *res = run(r, VIEW_SQL "WHERE id = $1::bigint", VALUES(VALUE_INT(id)));
	if (db_result_rows(res) == 0)
		ctl_fail(&r->selection.ctl, CTL_NO, "there is no replay %" PRIu64 ": see --list",
			id);
	return res;
}

static bool has_state(const struct db_result *res, const char *state)
{
	return strcmp(ctl_text(res, 0, STATE), state) == 0;
}

static bool skips_caused(const struct replay *r)
{
	return r->caused != NULL && strcmp(r->caused, "skip") == 0;
}

/* Returns the selection for the present database, without the messages of the replays that have one
 * of `requests`, a list of selections as they were typed.  The caller frees it. */
static char *read_selection(struct replay *r, const char *requests)
{
	AUTO(free) char *members =
		xasprintf("\"in_history\": true, \"unreplayed\": [%s], ", requests);
	return selection_read(&r->selection, members, 0);
}

/* Returns whether there are any. */
static bool show_missing(struct replay *r)
{
	AUTO(buf) struct buf lines = r->missing;
	r->missing = (struct buf){};
	buf_add_str(&lines, buf_str(&r->selection.unread));
	if (lines.size != 0)
		(void)fprintf(stderr, "not replayed:\n%s", buf_str(&lines));
	return lines.size != 0;
}

/* ---- older shards ---------------------------------------------------------------------------- */

/* Looks in the present database for the consumer of a row of check_older_shards.  Returns whether
 * it is there.  The operator may have named its database, or the consumer. */
static bool check_older_shard(struct replay *r, const struct db_result *shards, size_t row)
{
	static const char sql[] =
		"SELECT count(*) + (SELECT coalesce(sum(v.remaining + v.parked), 0) FROM "
		"@.replay_view v "
		"WHERE v.id = (SELECT max(x.id) FROM @.replay x, jsonb_array_elements($1::jsonb -> "
		"'unreplayed') q WHERE x.request = " REQUEST_SQL(
			"q") ")) FROM @.select_replayable($1) "
			     "WHERE at < $2 AND NOT is_erased AND NOT ($3 AND is_caused)";
	struct selection *s = &r->selection;
	AUTO(result) struct db_result *found = run(r,
		"SELECT name FROM @.consumer WHERE extract(epoch FROM registered_at) = $1::numeric",
		VALUES(value_text(ctl_text(shards, row, 1))));
	if (db_result_rows(found) == 0)
		return false;
	const char *own = s->consumer, *name = ctl_text(found, 0, 0);
	s->consumer = nullptr;
	AUTO(free) char *plain = selection_json(s, true);
	s->consumer = name;
	AUTO(free) char *named = selection_json(s, true);
	AUTO(free) char *requests = xasprintf("%s, %s", plain, named);
	AUTO(free) char *json = read_selection(r, requests);
	s->consumer = own;
	AUTO(result) struct db_result *res = selection_run(s, sql,
		VALUES(value_text(json), value_text(ctl_text(shards, row, 2)),
			VALUE_INT(skips_caused(r))));
	if (number(res, 0, 0) != 0)
		buf_addf(&r->missing,
			"%s messages that the shard %s has handled before this one was added: "
			"repeat the command with --consumer %s\n",
			ctl_text(res, 0, 0), name, name);
	return true;
}

/* The earlier messages of a routing key that has moved are in the history of its old shard. */
static void check_older_shards(struct replay *r)
{
	static const char sql[] =
		"SELECT DISTINCT f.value ->> 'name', f.value ->> 'registered', f.value ->> 'at' "
		"FROM @.read_selection($1) s, @.consumer c, jsonb_each(c.copied_from) f WHERE s.id "
		"IS NULL "
		"AND c.id = coalesce(s.consumer, c.id) AND s.since < (f.value ->> "
		"'at')::timestamptz "
		"ORDER BY 1";
	struct selection *s = &r->selection;
	AUTO(free) char *json = selection_json(s, false);
	AUTO(result) struct db_result *shards = run(r, sql, VALUES(value_text(json)));
	for (size_t row = 0; row < db_result_rows(shards); row++) {
		bool is_found = false;
		char *chosen = selection_widen(s);
		while (selection_next_database(s))
			is_found |= check_older_shard(r, shards, row);
		selection_narrow(s, chosen);
		if (!is_found)
			buf_addf(&r->missing,
				"what the shard %s has handled before this one was added: use a "
				"configuration with all shards, and no --conninfo\n",
				ctl_text(shards, row, 0));
	}
}

/* ---- the plan -------------------------------------------------------------------------------- */

static const char plan_columns[] =
	"consumer route #messages oldest newest #incomplete #erased #caused effects";
enum {
	PLAN_CONSUMER,
	PLAN_ROUTE,
	PLAN_MESSAGES,
	PLAN_INCOMPLETE = 5,
	PLAN_CAUSED = 7,
	PLAN_EFFECT,
	PLAN_VERSIONS,
	PLAN_LAST,
	PLAN_EARLIER
};
/* clang-format off */
static const char plan_sql[] =
	"SELECT consumer, route, messages, " CTL_UTC("oldest") ", " CTL_UTC("newest") ", incomplete, "
	"erased, caused, effect, CASE WHEN has_order THEN has_versions END, "
	"last_id, max((SELECT max(r.id) FROM @.replay_view r "
	"WHERE r.consumer = p.consumer AND r.started_at > p.oldest)) OVER () "
	"FROM @.plan_replay($1, $2) p WHERE messages > 0";
/* clang-format on */

static bool is_allowed(struct replay *r, const char *name)
{
	AUTO(free) char *all = xasprintf("%s\n", buf_str(&r->effects));
	AUTO(free) char *line = xasprintf("\n%s\n", name != NULL ? name : "");
	return strstr(all, line) != NULL;
}

static void check_plan(struct replay *r, const struct db_result *plan)
{
	const struct ctl *ctl = &r->selection.ctl;
	const size_t n = db_result_rows(plan);
	if (strcmp(ctl_text(plan, n - 1, PLAN_CONSUMER), ctl_text(plan, 0, PLAN_CONSUMER)) != 0)
		ctl_fail(ctl, EX_USAGE, "a replay is for one consumer: add --consumer");
	for (size_t i = 0; i < n; i++) {
		const char *route = ctl_text(plan, i, PLAN_ROUTE),
			   *effect = ctl_text(plan, i, PLAN_EFFECT);
		if (effect != NULL && !is_allowed(r, effect) && !is_allowed(r, route))
			ctl_fail(ctl, CTL_NO,
				"the handler %s may have effects outside the database, which would "
				"happen again; to allow that, add --effects %s",
				effect, route != NULL ? route : effect);
		if (number(plan, i, PLAN_CAUSED) != 0 && r->caused == NULL)
			ctl_fail(ctl, CTL_NO,
				"some of these messages were sent by others of them; if they are "
				"retries, or --follow-ups sends them again, add --caused skip; "
				"otherwise add --caused run");
		if (number(plan, i, PLAN_INCOMPLETE) != 0 && !r->incomplete)
			ctl_fail(ctl, CTL_NO,
				"history.omit has removed parts of these messages; if the handler "
				"does not need them, add --incomplete");
	}
}

static void show_plan(const struct replay *r, const struct db_result *plan)
{
	const struct ctl *ctl = &r->selection.ctl;
	if (!ctl->json || r->dry_run)
		ctl_write_rows(ctl, plan_columns, plan, SIZE_MAX);
	(void)fflush(stdout);
	(void)fprintf(stderr,
		"The present handler runs these messages again.  Their first run is not "
		"undone.\n%s\n",
		r->follow_ups ? "What it publishes is sent again, with new message ids."
			      : "What it publishes is not sent: see --follow-ups.");
	const char *has_versions = ctl_text(plan, 0, PLAN_VERSIONS);
	if (has_versions != NULL && (has_versions[0] == 'f' || r->runs_stale))
		(void)fputs("These old messages run after all newer ones of the same entities, so "
			    "they may overwrite newer data.\n",
			stderr);
	else if (has_versions != NULL)
		(void)fputs("With order.version, only the newest version of an entity runs: see "
			    "--stale.\n",
			stderr);
	if (ctl_text(plan, 0, PLAN_EARLIER) != NULL)
		(void)fprintf(stderr, "Replay %s may have run some of them already: see --list.\n",
			ctl_text(plan, 0, PLAN_EARLIER));
}

/* `after` is the last replay of the request, or 0. */
static uint64_t start(struct replay *r, const char *request, const char *json, uint64_t after)
{
	struct ctl *ctl = &r->selection.ctl;
	AUTO(result) struct db_result *plan = selection_run(
		&r->selection, plan_sql, VALUES(value_text(json), VALUE_INT(skips_caused(r))));
	if (db_result_rows(plan) == 0 || r->dry_run)
		(void)show_missing(r);
	if (db_result_rows(plan) == 0)
		ctl_fail(ctl, CTL_NO,
			"the history has no such message that is done and not erased or forgotten; "
			"for a failed message, see inboxctl parked retry; for a follow-up without "
			"the value, use --id");
	show_plan(r, plan);
	check_plan(r, plan);
	if (r->dry_run)
		ctl_exit(ctl, EX_OK);
	if (!r->yes && !ctl_says_yes(""))
		ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	AUTO(result) struct db_result *res = run(r,
		"SELECT @.start_replay($1, $2, $3, " REQUEST_SQL("$4") ", $5, $6, " EFFECTS_SQL(
			"$7") ", $8, $9, " SPACING_SQL("$10") ", $11)",
		VALUES(value_text(ctl_text(plan, 0, PLAN_CONSUMER)), value_text(json),
			value_text(ctl_text(plan, 0, PLAN_LAST)), value_text(request),
			VALUE_INT(after), VALUE_INT(r->follow_ups),
			value_text(buf_str(&r->effects)), value_text(r->reason),
			VALUE_INT(skips_caused(r)), VALUE_INT(config_interval_us(r->rate)),
			VALUE_INT(r->runs_stale)));
	return number(res, 0, 0);
}

/* Returns the replay that an earlier command with the same selection has begun, or a new one.
 *
 * The selection may name further messages by now.  If it names only those, as an age does later,
 * this is a new request.  Otherwise the command may be a repetition, and the further messages may
 * be new deliveries that the fixed handler has handled.  So they run only on request. */
static uint64_t find_or_start(struct replay *r)
{
	static const char count_sql[] =
		"SELECT (SELECT coalesce(sum(messages), 0) FROM @.plan_replay($1, $2)), "
		"(SELECT coalesce(sum(messages), 0) FROM @.plan_replay($1::jsonb - 'unreplayed', "
		"$2))";
	struct ctl *ctl = &r->selection.ctl;
	if (selection_is_empty(&r->selection))
		ctl_fail(ctl, EX_USAGE,
			"select messages by NAME=VALUE, --consumer or another option%s",
			r->again != 0 ? ": --again needs the same selection as that replay" : "");
	selection_check(&r->selection);
	if (selection_lacks_history(&r->selection))
		buf_add_str(&r->missing,
			"messages without a history: leave them out by --consumer or --route\n");
	check_older_shards(r);
	AUTO(free) char *request = selection_json(&r->selection, true);
	AUTO(result) struct db_result *last = run(r,
		VIEW_SQL
		"WHERE id = (SELECT max(id) FROM @.replay WHERE request = " REQUEST_SQL("$1") ")",
		VALUES(value_text(request)));
	const uint64_t id = db_result_rows(last) != 0 ? number(last, 0, ID) : 0;
	if (r->again > id)
		ctl_fail(ctl, EX_USAGE,
			"replay %" PRIu64 " does not have this selection: remove --again",
			r->again);
	AUTO(free) char *json = read_selection(r, r->again == id ? "" : request);
	if (r->again == id)
		return start(r, request, json, id);
	AUTO(result) struct db_result *counts = selection_run(
		&r->selection, count_sql, VALUES(value_text(json), VALUE_INT(skips_caused(r))));
	const uint64_t further = number(counts, 0, 0);
	if (further != 0 && has_state(last, "finished") &&
		(r->rest || further == number(counts, 0, 1)))
		return start(r, request, json, id);
	if (further != 0)
		buf_addf(&r->missing,
			"%" PRIu64
			" selected messages are in no replay of this selection, because they were "
			"handled after it began, or have entered its time range: to run only "
			"these, add --rest\n",
			further);
	(void)fprintf(stderr,
		"This selection is replay %" PRIu64 " of %s, with %s messages left to run.\n"
		"To run all messages that it selects now once more, add --again %" PRIu64 ".\n",
		id, ctl_text(last, 0, STARTED_AT), ctl_text(last, 0, REMAINING), id);
	if ((ctl_text(last, 0, FOLLOW_UPS)[0] == 'y') != r->follow_ups)
		ctl_fail(ctl, EX_USAGE, "that replay was begun %s --follow-ups",
			r->follow_ups ? "without" : "with");
	if (!r->dry_run && !r->yes && !has_state(last, "finished") && !ctl_says_yes(""))
		ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	return id;
}

/* ---- the run --------------------------------------------------------------------------------- */

static volatile sig_atomic_t is_interrupted;

static void interrupt(int signal_number)
{
	is_interrupted = 1;
	(void)signal(signal_number, SIG_DFL);
}

static void stop(struct replay *r, uint64_t id)
{
	db_result_free(run(r, "SELECT @.stop_replay($1)", VALUES(VALUE_INT(id))));
}

static void watch(struct replay *r, uint64_t id)
{
	db_result_free(
		run(r, "SELECT @.resume_replay($1, " EFFECTS_SQL("$2") ", " SPACING_SQL("$3") ")",
			VALUES(VALUE_INT(id), value_text(buf_str(&r->effects)),
				VALUE_INT(config_interval_us(r->rate)))));
	(void)signal(SIGINT, interrupt);
	AUTO(result) struct db_result *first = read_state(r, id);
	AUTO(free) char *name = xasprintf("replay %" PRIu64, id);
	struct progress progress = progress_begin(name, number(first, 0, MESSAGES));
	for (size_t step = 0;; step++) {
		if (is_interrupted)
			stop(r, id);
		AUTO(result) struct db_result *state = read_state(r, id);
		progress_show(&progress, progress.all - number(state, 0, REMAINING),
			!has_state(state, "running"));
		if (has_state(state, "stopped") && !is_interrupted &&
			number(state, 0, FAILED) > number(first, 0, FAILED))
			(void)fprintf(stderr, "the replay stops, because %s messages have failed\n",
				ctl_text(state, 0, FAILED));
		if (!has_state(state, "running"))
			return;
		if (step == UNFED_STEPS && ctl_text(state, 0, FED_AT) == NULL)
			(void)fputs("\nno daemon has begun the replay yet: see inboxctl status\n",
				stderr);
		(void)poll(NULL, 0, STEP_MS);
	}
}

static int report(struct replay *r, uint64_t id)
{
	AUTO(result) struct db_result *state = read_state(r, id);
	ctl_write_rows(&r->selection.ctl, view_columns, state, 1);
	(void)fflush(stdout);
	if (has_state(state, "stopped"))
		(void)fprintf(stderr, "to go on, run: inboxctl replay --resume %" PRIu64 "\n", id);
	if (number(state, 0, PARKED) != 0)
		(void)fprintf(stderr,
			"some messages have failed or wait: see inboxctl parked --consumer %s\n",
			ctl_text(state, 0, CONSUMER));
	if (number(state, 0, STALE) != 0)
		(void)fprintf(stderr,
			"%s messages did not run, because their entity has a newer version: to run "
			"them, repeat the command with --stale --again %" PRIu64 "\n",
			ctl_text(state, 0, STALE), id);
	if (number(state, 0, DUPLICATES) != 0)
		(void)fprintf(stderr,
			"%s messages changed nothing, because their work exists already\n",
			ctl_text(state, 0, DUPLICATES));
	const bool is_whole = !show_missing(r);
	const bool is_in_vain = number(state, 0, DONE) == 0 &&
		number(state, 0, STALE) + number(state, 0, DUPLICATES) != 0;
	return r->stop != 0 || r->dry_run ||
			(has_state(state, "finished") && number(state, 0, PARKED) == 0 &&
				!is_in_vain && is_whole)
		? EX_OK
		: CTL_NO;
}

static int replay(struct ctl *ctl)
{
	struct replay *r = (struct replay *)ctl;
	if (r->list + (r->stop != 0) + (r->resume != 0) +
			(!selection_is_empty(&r->selection) || r->follow_ups || r->again != 0) >
		1)
		ctl_fail(ctl, EX_USAGE,
			"--list, --stop and --resume take no selection, --follow-ups or --again");
	if (r->rest && r->again != 0)
		ctl_fail(
			ctl, EX_USAGE, "--again runs all selected messages, so it takes no --rest");
	selection_require_one_database(&r->selection);
	if (r->list) {
		AUTO(result) struct db_result *all = run(r, VIEW_SQL "ORDER BY id", 0, NULL);
		ctl_write_rows(ctl, view_columns, all, SIZE_MAX);
		return EX_OK;
	}
	if (r->stop == 0)
		selection_add_gaps(&r->selection, &r->missing);
	const uint64_t id = r->stop + r->resume != 0 ? r->stop + r->resume : find_or_start(r);
	if (!r->dry_run)
		(r->stop != 0 ? stop : watch)(r, id);
	return report(r, id);
}

/* ---- the command line ------------------------------------------------------------------------ */

static enum rc take_rate(void *to, const char *option, const char *argument, struct err *err)
{
	return config_parse_rate(argument, to)
		? RC_OK
		: err_set(err, RC_FATAL, "--%s takes messages in a time, such as 100/s", option);
}

static enum rc take_effect(void *to, const char *option, const char *argument, struct err *err)
{
	if (argument[0] == '\0')
		return err_set(err, RC_FATAL, "--%s takes the name of a route or handler", option);
	buf_addf(to, "\n%s", argument);
	return RC_OK;
}

#define TO(member) offsetof(struct replay, member)

static const char *const caused_values[] = {"run", "skip", NULL};

static const struct ctl_option options[] = {
	SELECTION_OPTIONS,
	{0, "rate", "N/TIME", "at most N messages in TIME, such as 100/s", TO(rate), take_rate},
	{0, "follow-ups", NULL, "send again what the handler publishes", TO(follow_ups)},
	{0, "effects", "NAME", "allow the outside effects of this route or handler", TO(effects),
		take_effect},
	{0, "incomplete", NULL, "allow messages that lack parts by history.omit", TO(incomplete)},
	{0, "caused", "run|skip", "for messages that other selected ones have sent", TO(caused),
		.values = caused_values},
	{0, "again", "ID", "start a new replay, although replay ID had this selection", TO(again),
		ctl_take_number},
	{0, "rest", NULL, "run only what earlier replays of this selection lack", TO(rest)},
	{0, "stale", NULL, "also run messages whose entity has a newer version", TO(runs_stale)},
	{0, "reason", "TEXT", "the reason, for inboxctl actions", TO(reason)},
	{0, "dry-run", NULL, "only show what would run", TO(dry_run)},
	{0, "yes", NULL, "do not ask", TO(yes)},
	{0, "list", NULL, "list all replays", TO(list)},
	{0, "stop", "ID", "stop a replay, as Ctrl-C does", TO(stop), ctl_take_number},
	{0, "resume", "ID", "continue a replay", TO(resume), ctl_take_number},
};

const struct ctl_command ctl_replay = {.name = "replay",
	.operands = "[NAME=VALUE...]",
	.summary = "Runs handled messages from the history again, in their order",
	.details = "\n"
		   "Shows what would run, and asks.  The daemons run the replay, even if the\n"
		   "command is killed.  Repeat it to see the progress: no message runs twice.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct replay),
	.verbs = {{NULL, -1, NULL, replay}}};
