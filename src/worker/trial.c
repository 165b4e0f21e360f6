/* SPDX-License-Identifier: MIT */
/* Runs messages as a worker does, and reads their outcomes from the tables. */
#include "worker/trial.h"

#include "base/fd.h"
#include "config/scalar.h"
#include "host/session/statement.h"
#include "worker/setup.h"
#include "worker/state/session.h"

#include <fcntl.h>
#include <string.h>

struct trial {
	struct worker worker;
	const struct trial_parked *parked; /* of the message that runs; or NULL */
	const struct bytes *performed;     /* See trial_skip_call. */
	struct buf key;                    /* of the last message */
	trial_say_fn *say;
	void *arg;
};

struct trial *trial_load(const struct config_consumer *consumer, struct handler_copies *copies,
	struct stats_slot *slot, struct buf *errors, struct err *err)
{
	struct trial *t = xcalloc(1, sizeof *t);
	struct worker *w = &t->worker;
	/* The service has no such variable, and it hides that a program does not flush. */
	(void)unsetenv("PYTHONUNBUFFERED");
	int no_consumer = open("/dev/null", O_RDWR | O_CLOEXEC);
	if (worker_begin(w, consumer, copies, no_consumer, true, slot, errors, err) == RC_OK)
		return t;
	trial_end(t);
	return NULL;
}

struct trial *trial_begin(const struct config_consumer *consumer, struct handler_copies *copies,
	struct stats_slot *slot, struct buf *errors, struct err *err)
{
	struct trial *t = trial_load(consumer, copies, slot, errors, err);
	if (t == NULL || session_connect(&t->worker))
		return t;
	*err = t->worker.session.down;
	trial_end(t);
	return NULL;
}

/* A dry run is one transaction, so it starts again when a route needs another session. */
static void use_route(struct worker *w, const struct config_route *route)
{
	struct db_conn *former = w->session.db;
	struct err err;
	session_choose(w, route);
	if (w->session.db == former)
		return;
	db_conn_end_trial(former);
	w->trial.has_outcome = false;
	w->session.inbox->isolation = host_isolation(w->host);
	if (inbox_try(w->session.inbox, &err) != RC_OK)
		session_lost(w, &err);
}

enum rc trial_connect(struct trial *t, const struct message *m, struct err *err)
{
	struct worker *w = &t->worker;
	struct job job = {.item = {.message = *m}};
	job_read(&w->jobs, &job);
	if ((w->session.db != NULL || session_connect(w)) && job.has_handler)
		use_route(w, job.route);
	job_done(&job);
	if (w->session.db != NULL)
		return RC_OK;
	*err = w->session.down;
	return err->rc;
}

void trial_roll_back(struct trial *t)
{
	if (t->worker.session.db != NULL)
		db_conn_end_trial(t->worker.session.db);
}

void trial_end(struct trial *t)
{
	if (t == NULL)
		return;
	trial_roll_back(t);
	worker_end(&t->worker);
	buf_done(&t->key);
	free(t);
}

void trial_keep_deferred(struct trial *t)
{
	db_conn_keep_deferred(t->worker.session.db);
}

void trial_trace(struct trial *t, const struct host_hooks *tracing)
{
	for (size_t i = 0; i < t->worker.handlers.n_hosts; i++) {
		struct host_hooks *hooks = host_hooks(t->worker.handlers.hosts[i]);
		hooks->trace = tracing->trace;
		hooks->trace_result = tracing->trace_result;
		hooks->trace_arg = tracing->trace_arg;
		hooks->count = tracing->count;
		hooks->count_arg = tracing->count_arg;
		hooks->output = tracing->output;
	}
}

bool trial_has_effect_outside(struct trial *t, const struct message *m)
{
	struct job job = {.item = {.message = *m}};
	job_read(&t->worker.jobs, &job);
	const bool has_one = traits_of(&t->worker, &job)->has_perform;
	job_done(&job);
	return has_one;
}

bool trial_can_skip_call(struct trial *t, const struct message *m)
{
	struct job job = {.item = {.message = *m}};
	job_read(&t->worker.jobs, &job);
	const bool can = job.has_handler && traits_of(&t->worker, &job)->has_perform &&
		!config_is_shipped(job.route->handler);
	job_done(&job);
	return can;
}

void trial_skip_call(struct trial *t, const struct bytes *result)
{
	t->performed = result;
}

bool trial_has_programs(const struct trial *t)
{
	const struct config_consumer *c = t->worker.consumer;
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		if (route->owns_plugin &&
			(strcmp(route->handler, "exec") == 0 ||
				handlers_traits(&t->worker.handlers, route)->holds_transaction))
			return true;
	}
	return false;
}

/* ---- a message ------------------------------------------------------------------------------- */

/* It is tried now, whatever its time. */
static void say_delay(struct trial *t, struct job *job)
{
	AUTO(buf) struct buf text = {0};
	const uint64_t delay_ms = delay_left_ms(&t->worker, job);
	scalar_add(&text, SCALAR_DURATION, (delay_ms + 999) / 1000 * 1000);
	if (delay_ms != 0)
		t->say(t->arg, "would_wait", buf_bytes(&text));
	job->not_before_ms = 0;
}

static void say_key(struct trial *t, const struct job *job)
{
	AUTO(buf) struct buf text = {0};
	if (job->item.key.size != 0)
		key_text(job->item.key, &text);
	else if (!job->is_refused)
		buf_add_str(&text, "none: run without deduplication");
	if (text.size != 0)
		t->say(t->arg, "key", buf_bytes(&text));
}

static void choose_session(struct trial *t, const struct config_route *route)
{
	struct worker *w = &t->worker;
	const bool had_outcome = w->trial.has_outcome;
	use_route(w, route);
	if (had_outcome && !w->trial.has_outcome)
		t->say(t->arg, "note",
			bytes_str("this route has another session, so the messages before it are "
				  "rolled back"));
}

/* To the inbox it is a message without key and entity. */
static void unclaim(const struct trial *t, struct job *job)
{
	job->key_for_handler = job->item.key;
	job->item.key = bytes_of(NULL, 0);
	job->attempts = t->parked->attempts + 1;
	job->revision = t->parked->revision;
	job->earlier_result = t->parked->has_effect ? &t->parked->result : NULL;
	job->entity = NULL;
	job->version = VERSION_NONE;
	buf_clear(&job->own_entity.name);
}

static enum outcome run_job(struct trial *t, struct job *job)
{
	struct worker *w = &t->worker;
	struct refusal refusal = {.reason = PARK_TOO_LARGE,
		.why = {.text = "the body is larger than max_message_bytes"}};
	if (job->item.message.body_size > w->consumer->max_message_bytes) {
		if (t->parked == NULL && !admit_decide(w, &job, 0, &refusal))
			return job->outcome;
		t->say(t->arg, "too_large",
			bytes_str("a daemon runs it only with a higher max_message_bytes"));
	}
	if (job->route->name != NULL)
		t->say(t->arg, "route", bytes_str(job->route->name));
	job->was_accepted = t->parked != NULL && t->parked->was_accepted;
	admit_read(w, &job, 0, &refusal);
	if (job->has_handler) {
		choose_session(t, job->route);
		say_key(t, job);
		say_delay(t, job);
	}
	if (t->performed != NULL && trial_can_skip_call(t, &job->item.message))
		job->earlier_result = t->performed;
	if (t->parked != NULL)
		unclaim(t, job);
	if (!admit_decide(w, &job, 0, &refusal))
		return job->outcome;
	if (t->parked == NULL) /* An operator's retry would run. */
		deadline_check(w, job);
	if (w->session.db != NULL)
		batch_run_jobs(w, &job, 1);
	return job->outcome;
}

static enum outcome run(struct trial *t, const struct message *m)
{
	struct job job = {.item = {.message = *m}, .attempts = 1};
	job_begin(&t->worker.jobs, &job);
	const enum outcome outcome = run_job(t, &job);
	buf_clear(&t->key);
	buf_add(&t->key, job.item.key.data, job.item.key.size);
	job_done(&job);
	/* These differ from a plain parking only for the consumer. */
	const bool is_parked = outcome == OUTCOME_INVALID || outcome == OUTCOME_OWN_FAILURE ||
		outcome == OUTCOME_SET_BACK || outcome == OUTCOME_QUEUED;
	return is_parked ? OUTCOME_PARKED : outcome;
}

/* ---- outcomes -------------------------------------------------------------------------------- */

const char *trial_outcome_name(enum trial_outcome outcome)
{
	static const char *const names[] = {
		[TRIAL_LOST] = "lost",
		[TRIAL_DONE] = "done",
		[TRIAL_UNPROTECTED] = "unprotected",
		[TRIAL_RETRY] = "retry",
		[TRIAL_WAIT] = "wait",
		[TRIAL_REJECT] = "reject",
		[TRIAL_EXPIRED] = "expired",
		[TRIAL_UNRESOLVED] = "unresolved",
		[TRIAL_DUPLICATE] = "duplicate",
		[TRIAL_MISMATCH] = "mismatch",
		[TRIAL_PARKED] = "parked",
		[TRIAL_STALE] = "stale",
		[TRIAL_BEHIND] = "behind",
		[TRIAL_BUSY] = "busy",
		[TRIAL_CRASHED] = "crashed",
		[TRIAL_IGNORED] = "ignored",
		[TRIAL_NO_ROUTE] = "no_route",
		[TRIAL_DELAYED] = "delayed",
	};
	return names[outcome];
}

enum trial_outcome trial_outcome_of(enum outcome v, const struct inbox_trace *trace)
{
	static const enum trial_outcome unless_lost[OUTCOME_COUNT] = {
		[OUTCOME_DONE] = TRIAL_DONE,
		[OUTCOME_DUPLICATE] = TRIAL_DUPLICATE,
		[OUTCOME_PRESENT] = TRIAL_PARKED,
		[OUTCOME_STALE] = TRIAL_STALE,
		[OUTCOME_EXPIRED] = TRIAL_EXPIRED,
		[OUTCOME_WAITS] = TRIAL_WAIT,
		[OUTCOME_BEHIND] = TRIAL_BEHIND,
		[OUTCOME_FOLLOWS] = TRIAL_BEHIND,
		[OUTCOME_LOCKED] = TRIAL_BUSY,
		[OUTCOME_BUSY] = TRIAL_BUSY,
		[OUTCOME_PARKED_DUE] = TRIAL_PARKED,
		[OUTCOME_CRASHED] = TRIAL_CRASHED,
		[OUTCOME_IGNORED] = TRIAL_IGNORED,
		[OUTCOME_UNROUTED] = TRIAL_NO_ROUTE,
		[OUTCOME_DELAYED] = TRIAL_DELAYED,
		[OUTCOME_QUEUED] = TRIAL_DELAYED,
		[OUTCOME_REFUSED] = TRIAL_BUSY,
		[OUTCOME_SET_BACK] = TRIAL_BUSY,
		[OUTCOME_UNCOUNTED] = TRIAL_BUSY,
	};
	if (!outcome_traits[v].is_failure && v != OUTCOME_OWN_FAILURE)
		return unless_lost[v];
	if (trace->state == PARK_STATE_WAITING)
		return TRIAL_RETRY;
	if (trace->state == PARK_STATE_FAILED ||
		(trace->state == PARK_STATE_DISCARDED && !trace->is_mismatch))
		return TRIAL_REJECT;
	return trace->state == PARK_STATE_UNRESOLVED ? TRIAL_UNRESOLVED : TRIAL_MISMATCH;
}

static void say_parked(struct trial *t, const struct inbox_trace *trace)
{
	AUTO(free) char *reason = xasprintf("the same message is parked, with id %.*s",
		(int)trace->id.size, (const char *)trace->id.data);
	const char *rule = t->worker.route->key.text;
	AUTO(free) char *hint =
		xasprintf("`inboxctl parked retry %.*s` runs it again; to try it here as another "
			  "message, change its %s%s",
			(int)trace->id.size, (const char *)trace->id.data, rule,
			strcmp(rule, "message_id") == 0 ? " (--id X)" : "");
	t->say(t->arg, "reason", bytes_str(reason));
	t->say(t->arg, "hint", bytes_str(hint));
}

/* A handler in C that makes no statement has mostly skipped its message on purpose. */
bool trial_was_unprotected(const struct trial *t)
{
	return t->worker.trial.unprotected != NULL && t->worker.traits->holds_transaction;
}

bool trial_may_have_bypassed(const struct trial *t, bool has_statements)
{
	const struct worker *w = &t->worker;
	return w->trial.unprotected != NULL || (!has_statements && w->traits->may_bypass);
}

enum trial_outcome trial_run(struct trial *t, const struct message *m, trial_say_fn *say, void *arg)
{
	struct worker *w = &t->worker;
	struct inbox_trace trace = {.result = NULL};
	struct err err = {.text = ""};
	t->say = say;
	t->arg = arg;
	w->trial.unprotected = w->trial.warning = NULL;
	enum outcome v = w->session.db != NULL || session_connect(w) ? run(t, m) : OUTCOME_LOST;
	w->trial.has_outcome = true;
	if (w->session.db == NULL)
		err = w->session.down;
	if ((w->session.db == NULL ||
		    inbox_trace(w->session.inbox, buf_bytes(&t->key), &trace, &err) != RC_OK) &&
		v != OUTCOME_CRASHED)
		v = OUTCOME_LOST;
	bool is_unprotected = v == OUTCOME_DONE && trial_was_unprotected(t);
	const enum trial_outcome outcome =
		is_unprotected ? TRIAL_UNPROTECTED : trial_outcome_of(v, &trace);
	say(arg, "outcome", bytes_str(trial_outcome_name(outcome)));
	if (is_unprotected)
		say(arg, "reason", bytes_str(w->trial.unprotected));
	else if (v == OUTCOME_DONE && w->trial.warning != NULL)
		say(arg, "reason", bytes_str(w->trial.warning));
	if (v == OUTCOME_LOST || v == OUTCOME_CRASHED) {
		say(arg, "reason",
			bytes_str(err.text[0] != '\0' ? err_words(&err) : w->session.down.text));
	} else if (outcome == TRIAL_BEHIND) {
		say(arg, "reason",
			bytes_str("an older message of its entity is parked, perhaps by an earlier "
				  "test"));
	} else if (outcome == TRIAL_PARKED) {
		say_parked(t, &trace);
	} else if (v == OUTCOME_PARKED || v == OUTCOME_UNROUTED || v == OUTCOME_WAITS) {
		say(arg, "reason", trace.reason);
		say(arg, "sqlstate", trace.sqlstate);
		say(arg, "delay", trace.delay);
		say(arg, "error", trace.error);
		say(arg, "backtrace", trace.backtrace);
	} else if (v == OUTCOME_DONE) {
		say(arg, "stored", trace.stored);
	}
	db_result_free(trace.result);
	return outcome;
}

enum trial_outcome trial_run_parked(struct trial *t, const struct message *m,
	const struct trial_parked *parked, trial_say_fn *say, void *arg)
{
	t->parked = parked;
	const enum trial_outcome outcome = trial_run(t, m, say, arg);
	t->parked = NULL;
	return outcome;
}

/* ---- queries --------------------------------------------------------------------------------- */

static void add_row(struct buf *out, const struct db_result *rows, size_t row)
{
	for (size_t i = 0; i < db_result_columns(rows); i++) {
		struct bytes value = db_result_value(rows, row, i);
		buf_add_str(out, i != 0 ? "|" : row != 0 ? "\n" : "");
		buf_add(out, value.data != NULL ? value.data : (const uint8_t *)"NULL",
			value.data != NULL ? value.size : 4);
	}
}

void trial_add_rows(struct buf *out, const struct db_result *rows)
{
	for (size_t i = 0; i < db_result_rows(rows); i++)
		add_row(out, rows, i);
}

enum rc trial_query(struct trial *t, const char *sql, struct buf *ret, struct err *err)
{
	struct worker *w = &t->worker;
	AUTO(result) struct db_result *rows = NULL;
	struct err later;
	const struct statement statement = statement_parse(sql);
	if (statement.error != NULL)
		return err_set(err, RC_REJECT, "%s", statement.error);
	if (w->session.db == NULL)
		return err_set(err, RC_UNAVAILABLE, "there is no session any more");
	db_queue_begin(w->session.db);
	AUTO(free) char *as_it_is = xasprintf(DB_QUALIFIED "%s", sql); /* It is the user's. */
	enum rc rc = db_exec(w->session.db, as_it_is, 0, NULL, false, &rows, err);
	(void)!inbox_rollback(w->session.inbox, &later);
	if (rc == RC_OK)
		trial_add_rows(ret, rows);
	return rc;
}

enum rc trial_change(struct trial *t, const char *sql, struct err *err)
{
	struct worker *w = &t->worker;
	struct err later;
	const char *refusal = statement_parse(sql).error;
	if (refusal != NULL)
		return err_set(err, RC_REJECT, "%s", refusal);
	if (w->session.db == NULL)
		return err_set(err, RC_UNAVAILABLE, "there is no session any more");
	db_queue_begin(w->session.db);
	enum rc rc = db_queue_plain(w->session.db, sql, 0, NULL, err);
	db_queue_commit(w->session.db);
	if (rc == RC_OK)
		rc = db_run(w->session.db, err);
	if (rc != RC_OK)
		(void)!inbox_rollback(w->session.inbox, &later);
	w->trial.has_outcome = true;
	return rc;
}

const char *trial_version(const struct trial *t, size_t file)
{
	return t->worker.handlers.loaded[file].version;
}

static enum rc inspect(struct trial *t, const char *sql, size_t n, const struct db_value *args,
	bool is_binary, struct db_result **ret, struct err *err)
{
	const struct session *s = &t->worker.session;
	struct err later;
	if (s->db == NULL)
		return err_set(err, RC_UNAVAILABLE, "there is no session any more");
	db_queue_begin(s->db);
	const enum rc rc = db_exec(s->db, db_sql(s->db, sql), n, args, is_binary, ret, err);
	(void)!inbox_rollback(s->inbox, &later);
	return rc;
}

enum rc trial_inspect(struct trial *t, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret, struct err *err)
{
	return inspect(t, sql, n, args, false, ret, err);
}

enum rc trial_inspect_binary(struct trial *t, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret, struct err *err)
{
	return inspect(t, sql, n, args, true, ret, err);
}
