/* SPDX-License-Identifier: MIT */
/* Reads the steps of `inboxctl try --process`, runs them, and compares what has happened. */
#include "ctl/try/service.h"

#include "base/fd.h"
#include "base/json.h"
#include "config/scalar.h"
#include "ctl/try/stand_ins.h"

#include <errno.h>
#include <sys/mman.h>
#include <sys/param.h>

enum { MOST_UNREAD = 128, MOST_YEARS = 100 };

/* ---- reading --------------------------------------------------------------------------------- */

/* Returns a Unix time, or -1. */
static int64_t time_of(const struct json *at)
{
	AUTO(free) char *text = json_new_text(at);
	struct tm tm = {0};
	const char *rest = strptime(text, "%F", &tm);
	if (rest != NULL && *rest != '\0')
		rest = strptime(rest, "T%TZ", &tm);
	const int day = tm.tm_mday;
	const int64_t at_s = rest != NULL && *rest == '\0' ? timegm(&tm) : -1;
	return tm.tm_mday == day ? at_s : -1;
}

/* Returns NULL, or what is wrong. */
static const char *read_duration(const struct json *after, uint64_t *ret_ms)
{
	AUTO(free) char *text = json_new_text(after);
	*ret_ms = 0;
	const char *hint =
		after->kind != JSON_ABSENT ? scalar_read(SCALAR_DURATION, text, ret_ms) : NULL;
	return hint == NULL && *ret_ms > MOST_YEARS * 366 * UINT64_C(86400000)
		? "it is more than 100 years"
		: hint;
}

static enum rc check_step(const struct config *config, const struct try_test *step, struct err *err)
{
	AUTO(free) char *to = json_new_text(&step->to);
	const char *hint = read_duration(&step->after, &(uint64_t){0});
	if (hint != NULL)
		return err_set(err, RC_REJECT, "\"after\" is no duration: %s", hint);
	if (step->at.kind != JSON_ABSENT && time_of(&step->at) < 0)
		return err_set(err, RC_REJECT,
			"\"at\" is no time in UTC, such as 2030-01-31 or 2030-01-31T08:00:00Z");
	if (step->at.kind != JSON_ABSENT && step->after.kind != JSON_ABSENT)
		return err_set(err, RC_REJECT, "it has both \"at\" and \"after\": remove one");
	if (step->to.kind != JSON_ABSENT && config_find_consumer(config, to) == NULL)
		return err_set(err, RC_REJECT, "\"to\": there is no consumer \"%.70s\"", to);
	if (step->message.kind == JSON_ABSENT &&
		(step->to.kind != JSON_ABSENT || step->expect.kind == JSON_STRING))
		return err_set(err, RC_REJECT,
			"\"to\" and a single outcome in \"expect\" need a \"message\"; "
			"what time brings is expected by a list, such as [\"remind done\"]");
	return stand_ins_check(config, step, err);
}

enum rc try_steps_read(struct try_steps *steps, struct bytes text, struct err *err)
{
	struct json list;
	if (!json_find(text, "", &list))
		return err_set(err, RC_REJECT, "it is not JSON: %s at byte %zu", list.why, list.at);
	for (struct json_each e = json_each_of(&list); !e.is_object && json_each_next(&e);) {
		steps->all = xrealloc(steps->all, (steps->n + 1) * sizeof *steps->all);
		struct try_test *step = &steps->all[steps->n++];
		*step = (struct try_test){0};
		if (try_step_read(step, &e.value, err) != RC_OK ||
			check_step(steps->ctl->config, step, err) != RC_OK)
			return err_ctx(err, "step %zu", steps->n);
	}
	return steps->n != 0 ? RC_OK : err_set(err, RC_REJECT, "it is no list of steps");
}

struct clock_shift try_steps_start(const struct try_steps *steps)
{
	const struct json *at = &steps->all[0].at;
	return (struct clock_shift){.wall_us = at->kind != JSON_ABSENT
			? time_of(at) * 1000000 - (int64_t)clock_unix_us()
			: 0};
}

/* ---- what has run ---------------------------------------------------------------------------- */

/* Describes one attempt.  A worker is a fork of this process, so its pointers are valid here. */
struct run {
	const struct config_route *route;
	enum trial_outcome outcome;
	uint64_t at_s;
	char key[256], reason[1024];
};

/* The workers write here, while this process waits for them. */
static struct shared {
	struct stand_ins stand_ins;
	struct run unread[MOST_UNREAD];
	size_t n_unread;
} *shared;

struct running {
	struct try_steps *steps;
	struct try_service service;
	struct db_conn *db; /* Runs fixtures and queries. */
	struct buf waiting; /* Has a line for each message whose last outcome is "wait". */
	/* The remaining members belong to the step. */
	struct buf runs, sent;
	size_t first; /* Holds the index of the first run since its message. */
};

static void note_ended(const struct config_route *route, struct bytes key, enum outcome v,
	const struct inbox_trace *trace)
{
	AUTO(buf) struct buf text = {0};
	if ((!outcome_traits[v].settles && v != OUTCOME_REFUSED) || shared->n_unread == MOST_UNREAD)
		return;
	struct run *run = &shared->unread[shared->n_unread++];
	*run = (struct run){route, trial_outcome_of(v, trace), clock_unix_us() / 1000000};
	if (key.size != 0)
		key_text(key, &text);
	(void)snprintf(run->key, sizeof run->key, "%s", buf_str(&text));
	buf_clear(&text);
	if (!outcome_traits[v].is_key_done) {
		buf_add(&text, trace->reason.data, trace->reason.size);
		buf_add_str(&text, trace->error.size != 0 ? ": " : "");
		buf_add(&text, trace->error.data, trace->error.size);
	}
	(void)snprintf(run->reason, sizeof run->reason, "%s", buf_str(&text));
}

/* How often a waiting message looks again is not part of a test. */
static bool waits_again(struct buf *waiting, const struct run *run)
{
	AUTO(free) char *line = xasprintf("\n%s %s\n", run->route->consumer->name, run->key);
	char *found = strstr(UNCONST(buf_str(waiting)), line);
	if (found == NULL && run->outcome == TRIAL_WAIT)
		buf_add_str(waiting, line);
	else if (found != NULL && run->outcome != TRIAL_WAIT)
		memset(found, ' ', strlen(line));
	return found != NULL && run->outcome == TRIAL_WAIT;
}

static void take_runs(void *running)
{
	struct running *r = running;
	for (const struct run *run = shared->unread; run < shared->unread + shared->n_unread; run++)
		if (!waits_again(&r->waiting, run))
			buf_add(&r->runs, run, sizeof *run);
	shared->n_unread = 0;
}

static void note_sent(void *running, const struct try_sent *m)
{
	try_add_sent(&((struct running *)running)->sent, m);
}

static const char *name_of(const struct config_route *route)
{
	return route->name != NULL ? route->name : route->consumer->name;
}

static void show_runs(const struct run *all, size_t n, struct transcript *t)
{
	AUTO(buf) struct buf list = {0};
	for (const struct run *run = all; run < all + n; run++) {
		const char *outcome = trial_outcome_name(run->outcome);
		const char *const members[][2] = {{"consumer", run->route->consumer->name},
			{"route", name_of(run->route)}, {"key", run->key}, {"outcome", outcome},
			{"reason", run->reason}};
		AUTO(free) char *line =
			xasprintf("%s  %s %s  (%s, key %s)%s%s", clock_text(run->at_s).s,
				name_of(run->route), outcome, run->route->consumer->name, run->key,
				run->reason[0] != '\0' ? ": " : "", run->reason);
		if (!t->json)
			transcript_fact(t, "ran", bytes_str(line));
		buf_addf(&list, "%s{\"at\": \"%s\"", run != all ? ", " : "[",
			clock_text(run->at_s).s);
		for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
			buf_addf(&list, ", \"%s\": ", members[i][0]);
			json_add_string(&list, bytes_str(members[i][1]));
		}
		buf_add_byte(&list, '}');
	}
	buf_add_str(&list, n != 0 ? "]" : "[]");
	if (t->json)
		transcript_list(t, "ran", buf_bytes(&list));
}

/* ---- comparing ------------------------------------------------------------------------------- */

static bool needs_no_mention(enum trial_outcome outcome)
{
	return outcome == TRIAL_DONE || outcome == TRIAL_DELAYED || outcome == TRIAL_IGNORED;
}

/* `expected` is a name, a space and an outcome. */
static bool is_run(const struct json *expected, const struct run *run)
{
	AUTO(free) char *name = json_new_text(expected);
	char *space = strrchr(name, ' ');
	if (space == NULL)
		return false;
	*space = '\0';
	return try_names_route(name, run->route) &&
		strcmp(space + 1, trial_outcome_name(run->outcome)) == 0;
}

static void compare_list(
	const struct json *list, const struct run *all, size_t n, struct buf *failed)
{
	AUTO(buf) struct buf found = {0};
	size_t n_expected = 0;
	bool is_same = true;
	for (struct json_each e = json_each_of(list); json_each_next(&e); n_expected++)
		is_same = is_same && n_expected < n && is_run(&e.value, &all[n_expected]);
	for (size_t i = 0; i < n; i++)
		buf_addf(&found, "%s\"%s %s\"", i != 0 ? ", " : "", name_of(all[i].route),
			trial_outcome_name(all[i].outcome));
	if (!is_same || n_expected != n)
		try_fail(failed, "expect: found [%s], expected %.*s", buf_str(&found),
			(int)list->raw.size, (const char *)list->raw.data);
}

/* A single outcome is that of the run with the index `first`. */
static void compare_runs(const struct try_test *step, const struct run *all, size_t n, size_t first,
	struct buf *failed)
{
	AUTO(free) char *expected = json_new_text(&step->expect);
	AUTO(buf) struct buf reasons = {0};
	if (step->expect.kind == JSON_ARRAY)
		compare_list(&step->expect, all, n, failed);
	if (step->expect.kind == JSON_STRING && first == n)
		try_fail(failed, "the message has not run yet, expected %s", expected);
	for (size_t i = 0; i < n; i++) {
		const char *outcome = trial_outcome_name(all[i].outcome);
		const bool is_named = step->expect.kind == JSON_STRING && i == first;
		if (all[i].reason[0] != '\0')
			buf_addf(&reasons, "%s%s", reasons.size != 0 ? "; " : "", all[i].reason);
		if (step->expect.kind != JSON_ARRAY &&
			(is_named ? strcmp(outcome, expected) != 0
				  : !needs_no_mention(all[i].outcome)))
			try_fail(failed, "outcome of %s: found %s, expected %s",
				name_of(all[i].route), outcome, is_named ? expected : "done");
	}
	try_test_check_reason(step, buf_str(&reasons), failed);
}

/* ---- a step ---------------------------------------------------------------------------------- */

static enum rc query(void *db, const char *sql, struct buf *ret, struct err *err)
{
	AUTO(result) struct db_result *rows = NULL;
	AUTO(free) char *as_it_is = xasprintf(DB_QUALIFIED "%s", sql); /* It is the user's. */
	if (db_exec(db, as_it_is, 0, NULL, false, &rows, err) != RC_OK)
		return err->rc;
	trial_add_rows(ret, rows);
	return RC_OK;
}

static enum rc change(void *db, const char *sql, struct err *err)
{
	AUTO(buf) struct buf ignored = {0};
	return query(db, sql, &ignored, err);
}

/* The first step's `at` has set the clock before the database started. */
static enum rc let_time_pass(struct running *r, const struct try_test *step, struct err *err)
{
	uint64_t after_ms;
	(void)read_duration(&step->after, &after_ms);
	if (step->at.kind == JSON_ABSENT || step == r->steps->all)
		return try_service_run(&r->service, (int64_t)after_ms * 1000, err);
	const int64_t left_us = time_of(&step->at) * 1000000 - (int64_t)clock_unix_us();
	return left_us >= 0
		? try_service_run(&r->service, left_us, err)
		: err_set(err, RC_FATAL,
			  "\"at\" has passed: it is %s; only the first step can begin in the past",
			  clock_text(clock_unix_us() / 1000000).s);
}

static enum rc send_message(struct running *r, struct try_test *step, struct err *err)
{
	struct try_service *s = &r->service;
	AUTO(free) char *to = json_new_text(&step->to);
	draft_merge(&step->draft, &r->steps->ctl->draft);
	struct message m = draft_message(&step->draft);
	const bool has_address = m.exchange.size != 0 || m.routing_key.size != 0;
	struct try_consumer *c = s->consumers, *end = s->consumers + s->n_consumers;
	r->first = r->runs.size / sizeof(struct run);
	while (c < end && strcmp(to, c->config->name) != 0 && (has_address || s->n_consumers != 1))
		c++;
	if (c < end) {
		m.routing_key = has_address ? m.routing_key : bytes_str(c->config->queue);
		try_consumer_add(c, &m);
	} else if (try_service_route(s, NULL, &m) == 0) {
		return err_set(err, RC_FATAL,
			"no consumer gets the message: name one in \"to\", or give an exchange "
			"and routing key that its `topology` binds");
	}
	return try_service_run(s, 0, err);
}

static void tell_error(
	const struct running *r, const struct err *err, struct transcript *t, struct buf *failed)
{
	if (err->rc == RC_RETRY && r->service.end.outcome != NULL)
		transcript_fact(t, "backtrace", crash_backtrace(&r->service.end.report));
	try_fail(failed, "%s", err_words(err));
}

/* Time passes first.  Then come the fixtures and the message.  Returns whether all is as expected.
 */
static bool run_step(struct running *r, struct try_test *step)
{
	const struct try_session session = {change, query, r->db};
	AUTO(buf) struct buf failed = {0};
	AUTO(free) char *name = json_new_text(&step->name);
	AUTO(free) char *title =
		xasprintf("%td%s%s", step - r->steps->all + 1, name[0] != '\0' ? ": " : "", name);
	struct transcript t = {.json = r->steps->ctl->json};
	struct err err;
	buf_clear(&r->runs);
	buf_clear(&r->sent);
	transcript_fact(&t, "step", bytes_str(title));
	enum rc rc = let_time_pass(r, step, &err);
	if (rc == RC_OK && try_test_set_up(step, session, &failed))
		rc = try_service_run(&r->service, 0, &err);
	if (rc == RC_OK && failed.size == 0 && step->message.kind != JSON_ABSENT)
		rc = send_message(r, step, &err);
	const struct run *runs = (const void *)r->runs.data;
	const size_t n = r->runs.size / sizeof *runs;
	show_runs(runs, n, &t);
	if (rc != RC_OK)
		tell_error(r, &err, &t, &failed);
	if (shared->stand_ins.lacking != NULL)
		try_fail(&failed,
			"\"%s\" makes an outside call: give its result in \"performed\", or add "
			"--outside to let it happen",
			name_of(shared->stand_ins.lacking));
	if (failed.size == 0) {
		compare_runs(step, runs, n, r->first, &failed);
		try_test_compare_sent(step, buf_bytes(&r->sent), &t, &failed);
		try_test_ask(step, session, &t, &failed);
	}
	if (failed.size != 0)
		transcript_fact(&t, "failed", buf_bytes(&failed));
	transcript_end(&t);
	return failed.size == 0;
}

/* Each step builds on the earlier ones, so the first failure ends the test. */
static size_t run_steps(struct running *r)
{
	struct try_steps *steps = r->steps;
	size_t *i = &shared->stand_ins.running;
	struct err err;
	if (try_service_begin(&r->service, steps->copies, &err) != RC_OK)
		ctl_fail_err(steps->ctl, &err);
	for (size_t k = 0; k < steps->n; k++)
		if (stand_ins_check_calls(&steps->all[k], &err) != RC_OK)
			ctl_fail(steps->ctl, EX_DATAERR, "step %zu: %s", k + 1, err.text);
	r->db = try_database_log_in(steps->ctl, steps->ctl->config->databases[0], true);
	if (change(r->db, "SET default_transaction_read_only = off", &err) != RC_OK)
		ctl_fail_err(steps->ctl, &err);
	while (*i < steps->n && run_step(r, &steps->all[*i]))
		++*i;
	return *i;
}

int try_steps_run(void *arg, struct stats_slot *, struct capture *)
{
	struct try_steps *steps = arg;
	AUTO(free) struct running *r = xcalloc(1, sizeof *r);
	shared = mmap(
		NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED)
		ctl_fail(steps->ctl, EX_OSERR, "%s", strerror(errno));
	shared->stand_ins.steps = r->steps = steps;
	stand_ins_begin(&shared->stand_ins);
	log_init(steps->ctl->config->log_level, LOG_LOGFMT);
	r->service = (struct try_service){steps->ctl,
		{stand_ins_note_call, note_ended, stand_ins_find}, take_runs, note_sent, r};
	const size_t n_passed = run_steps(r);
	try_service_end(&r->service);
	db_conn_close(r->db);
	buf_done(&r->waiting);
	buf_done(&r->runs);
	buf_done(&r->sent);
	AUTO(free) char *sum = n_passed == steps->n
		? xasprintf("%zu of %zu steps passed\n", n_passed, steps->n)
		: xasprintf("step %zu of %zu failed, and no later one has run\n", n_passed + 1,
			  steps->n);
	if (!steps->ctl->json)
		ctl_write(bytes_str(sum));
	return n_passed == steps->n ? EX_OK : CTL_NO;
}
