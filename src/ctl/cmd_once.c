/* SPDX-License-Identifier: MIT */
/* inboxctl once: runs a job once for a key.  A command connects through the proxy, like a program
 * of `handler: exec`, and an attempt records its commits.  With --sql or --commit at_end, the job
 * runs in the transaction that claims its key. */
#include "ctl/ctl.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"
#include "base/proc.h"
#include "ctl/once/attempt.h"
#include "relay/variables.h"

enum {
	FILE_MAX = 256 << 20,
	NOT_EXECUTABLE = 126,
	NOT_FOUND = 127,
	BY_SIGNAL = 128,
	WATCH_MS = 20,
	BUSY_MS = 100,
	STOP_MS = 5000,     /* for the job, after a signal */
	PATIENCE_MS = 2000, /* see struct relay_loan */
};

#define REMEDY RELAY_REMEDY("--commit real")

struct once {
	struct ctl ctl;
	const char *consumer, *key, *fingerprint, *sql_path;
	const char *commit, *interrupted, *resolve;
	struct once_attempt attempt;
	uint64_t extended_ms; /* Holds the time of the last once_extend. */
	bool is_extending;
	struct buf sql;
	struct config_database login;
	struct sockets sockets;
	struct relay_loan loan;
	struct db_result *claimed; /* whether the key is new, and two values for the gate */
};

static volatile sig_atomic_t stop_signal;

static void on_signal(int number)
{
	stop_signal = number;
}

static void handle_signals(void (*handler)(int))
{
	static const int numbers[] = {SIGTERM, SIGINT, SIGHUP};
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
		if (signal(numbers[i], handler) == SIG_IGN) /* as by nohup */
			(void)signal(numbers[i], SIG_IGN);
}

/* ---- the job's process ----------------------------------------------------------------------- */

static void set_environment(const struct once *o, PGconn *conn)
{
	char *own[ADDRESS_VARIABLES];
	AUTO(free) char *warning = variables_unused(conn);
	if (warning != NULL && o->sql_path == NULL)
		(void)fprintf(stderr,
			"inboxctl once: warning: %s; for another database, begin the command with "
			"`env NAME=VALUE`\n",
			warning);
	for (size_t i = 0; environ[i] != NULL;) {
		AUTO(free) char *name = xstrndup(environ[i], strcspn(environ[i], "="));
		if (!variables_is_login(name) || strchr(environ[i], '=') == NULL ||
			unsetenv(name) != 0)
			i++;
	}
	variables_of_socket(&o->sockets, conn, own);
	for (size_t i = 0; i < ADDRESS_VARIABLES; i++)
		(void)putenv(own[i]);
	(void)putenv(sockets_url_variable(&o->sockets));
	if (o->sockets.loopback != NULL && getenv("JDBC_DATABASE_URL") == NULL)
		(void)putenv(sockets_jdbc_variable(&o->sockets));
	(void)setenv("INBOXD_KEY", o->key, 1);
}

static int execute_sql(struct once *o)
{
	PGconn *conn = PQconnectdb("");
	ExecStatusType status = PQresultStatus(PQexec(conn, buf_str(&o->sql)));
	if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK)
		return EX_OK;
	(void)fprintf(stderr, "%s: %s", o->sql_path,
		status == PGRES_FATAL_ERROR ? PQerrorMessage(conn)
			: status == PGRES_EMPTY_QUERY
			? "there is no statement in it\n"
			: "COPY with STDIN or STDOUT needs psql as the command\n");
	return EX_DATAERR;
}

static _Noreturn void be_job(struct once *o, PGconn *conn)
{
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void)signal(SIGPIPE, SIG_DFL);
	handle_signals(SIG_DFL);
	set_environment(o, conn);
	if (o->sql_path != NULL)
		_exit(execute_sql(o));
	(void)execvp(o->ctl.operands[0], o->ctl.operands);
	int code = errno == ENOENT ? NOT_FOUND : NOT_EXECUTABLE;
	perror(o->ctl.operands[0]);
	_exit(code);
}

static pid_t start_job(struct once *o, PGconn *conn)
{
	proc_adopt();
	(void)signal(SIGCHLD, SIG_DFL);
	handle_signals(on_signal);
	pid_t pid = fork();
	if (pid < 0)
		ctl_fail(&o->ctl, EX_OSERR, "cannot fork: %s", strerror(errno));
	if (pid == 0)
		be_job(o, conn);
	return pid;
}

/* ---- serving it ------------------------------------------------------------------------------ */

static bool can_commit(const struct sockets *s)
{
	return stop_signal == 0 && !s->is_lost && relay_report(s->relay)->state == RELAY_RUNS;
}

static bool can_go_on(const struct sockets *s)
{
	return can_commit(s) && !relay_is_stopped(s->relay);
}

/* Moves data between the job's connections and the server.  False: there was none in time. */
static bool move(struct sockets *s, int timeout_ms)
{
	AUTO(free) struct pollfd *fds = xcalloc(SOCKETS_FDS + s->n, sizeof *fds);
	sockets_write(s);
	bool is_pending = sockets_has_pending(s);
	uint64_t due_ms = sockets_deadline_ms(s);
	if (due_ms < clock_ms() + (uint64_t)timeout_ms)
		timeout_ms = (int)clock_left_ms(due_ms);
	int n_ready = poll(fds, sockets_poll(s, fds), is_pending ? 0 : timeout_ms);
	sockets_move(s, fds);
	return is_pending || n_ready != 0;
}

static void wait_until_quiet(struct sockets *s)
{
	while (can_commit(s) && !relay_is_quiet(s->relay))
		(void)move(s, WATCH_MS);
}

/* Serves the job until it has ended, or cannot go on in this transaction.  True: it has ended, with
 * this status as by wait(2). */
static bool serve(struct sockets *s, pid_t pid, int *ret_status)
{
	while (can_go_on(s)) {
		if (waitpid(pid, ret_status, WNOHANG) == pid)
			return true;
		(void)move(s, WATCH_MS);
	}
	return false;
}

/* What the job has sent is executed, as by any server. */
static void finish(struct sockets *s)
{
	do
		wait_until_quiet(s);
	while (can_go_on(s) && move(s, 0));
	sockets_drop_connections(s);
	wait_until_quiet(s);
	relay_end(s->relay);
	wait_until_quiet(s);
}

/* Passes a signal on, and gives the job time to clean up.  Returns our exit code. */
static int stop(struct sockets *s, pid_t pid)
{
	uint64_t until_ms = clock_ms() + STOP_MS;
	if (waitpid(pid, NULL, WNOHANG) == 0)
		(void)kill(pid, stop_signal);
	while (waitpid(pid, NULL, WNOHANG) == 0 && clock_ms() < until_ms)
		(void)move(s, WATCH_MS);
	return BY_SIGNAL + stop_signal;
}

/* Lets a job that the relay has stopped release what it holds outside the database. */
static void unwind(struct sockets *s, pid_t pid)
{
	const uint64_t until_ms = clock_ms() + RELAY_UNWIND_MS;
	relay_unwind(s->relay);
	while (stop_signal == 0 && waitpid(pid, NULL, WNOHANG) == 0 && clock_ms() < until_ms)
		(void)move(s, WATCH_MS);
}

/* Why a job that has exited with 0 is not done, with either kind of commit; NULL: it is. */
static const char *missing_work(const struct relay_report *report)
{
	if (report->has_left_open)
		return "the job left a transaction open in which it had written";
	return report->has_left_failed || report->is_error_last
		? "a statement failed, and the job neither rolled back nor failed (psql needs -v "
		  "ON_ERROR_STOP=1)"
		: NULL;
}

/* Why the work of a job that has not failed must not be committed; NULL: it may. */
static const char *objection(const struct sockets *s)
{
	const struct relay_report *report = relay_report(s->relay);
	if (report->reason != NULL)
		return report->reason;
	if (!can_commit(s))
		return "the session or its transaction has ended";
	if (relay_is_stopped(s->relay))
		return "the job asked for a higher isolation level after it had written, "
		       "taken a lock or declared a cursor WITH HOLD: set "
		       "default_transaction_isolation, for example in PGOPTIONS" REMEDY;
	return missing_work(report);
}

static void warn_of_no_work(const struct relay_report *report, bool is_good)
{
	if (report->reason == NULL &&
		(!report->has_connected || (is_good && !report->has_executed)))
		(void)fprintf(stderr,
			"inboxctl once: warning: the job %s by PGHOST or DATABASE_URL, so no "
			"transaction protects what it did\n",
			report->has_connected ? "made no statement" : "did not connect");
}

/* ---- the transaction ------------------------------------------------------------------------- */

static void require(struct once *o, enum rc rc, const struct err *err)
{
	if (rc == RC_OK)
		return;
	sockets_close(&o->sockets);
	ctl_fail_err(&o->ctl, err);
}

/* Our transactions override the setting, and what they write would be left behind by a move. */
static void refuse_read_only(struct once *o)
{
	struct err err;
	bool is_read_only = false;
	if (db_is_set_read_only(&o->login, &is_read_only, &err) == RC_OK && is_read_only)
		ctl_fail(&o->ctl, EX_UNAVAILABLE,
			"the database is read-only (default_transaction_read_only), so the job has "
			"not run");
}

static void open_session(struct once *o)
{
	struct ctl *ctl = &o->ctl;
	struct err err;
	o->sockets.listener = o->sockets.lock_fd = o->sockets.all_fd = -1;
	o->login = ctl_login(ctl);
	refuse_read_only(o);
	require(o,
		db_conn_open(&o->login, "inboxctl once",
			(struct db_limits){.is_for_programs = true}, &ctl->db, &err),
		&err);
	require(o, ctl_check_inbox(ctl, false, &err), &err);
	if (db_is_shared(ctl->db) && !o->sockets.has_proxy_only)
		ctl_fail(ctl, EX_CONFIG,
			"a job needs sessions of its own: connect directly, by --conninfo, or set "
			"`pool_mode: session` if the pooler has that mode, or use --commit real");
	o->attempt.db = ctl->db;
	o->attempt.synchronous_commit = o->login.synchronous_commit;
	const char *error = sockets_open(&o->sockets, db_raw_begin(ctl->db), false);
	if (error != NULL)
		ctl_fail(ctl, EX_UNAVAILABLE, "%s", error);
	sockets_open_loopback(&o->sockets);
	relay_set_remedy(o->sockets.relay, REMEDY);
	require(o, db_raw_end(ctl->db, &err), &err);
}

static _Noreturn void fail_to_claim(struct once *o, const struct err *err)
{
	sockets_close(&o->sockets);
	const enum db_cause cause = db_error_cause(err->sqlstate);
	if (cause == DB_CAUSE_NO_SCHEMA || cause == DB_CAUSE_NO_FUNCTION)
		ctl_fail(&o->ctl, EX_CONFIG, "%s; run `inboxctl migrate%s%s`", err_words(err),
			o->ctl.schema != NULL ? " --schema " : "",
			o->ctl.schema != NULL ? o->ctl.schema : "");
	if (cause == DB_CAUSE_NO_PRIVILEGE)
		ctl_fail(&o->ctl, EX_NOPERM,
			"%s; the owner gives the right by `inboxctl migrate --grant-client ROLE`",
			err_words(err));
	ctl_fail_err(&o->ctl, err);
}

static bool is(const char *value, const char *word)
{
	return value != NULL && strcmp(value, word) == 0;
}

/* Says what an attempt with real commits has left. */
static void explain_commits(const struct once *o)
{
	const struct review *r = &o->attempt.review;
	const bool is_barred = r->verdict == REVIEW_UNKNOWN || r->verdict == REVIEW_FAILED;
	if (r->verdict == REVIEW_BUSY)
		(void)fprintf(stderr,
			"inboxctl once: a statement of the job is still running; the next start "
			"finds out what was committed\n");
	else if (r->committed_at[0] == '\0')
		(void)fprintf(stderr,
			"inboxctl once: the job has failed; this run has committed nothing, and "
			"the job may run "
			"again\n");
	else
		(void)fprintf(stderr,
			"inboxctl once: the job %s after it had committed work, first at %s; %s\n",
			r->is_interrupted || r->verdict == REVIEW_UNKNOWN ? "was interrupted"
									  : "has failed",
			r->committed_at,
			is_barred ? "check that work, and start it with --resolve done or "
				    "--resolve again"
				  : "it may run again");
}

/* The key is in progress.  Returns if it is worth another claim, as after an attempt with real
 * commits that is running, or may be repeated. */
static void meet_attempt(struct once *o, const struct err *refusal)
{
	struct once_attempt *a = &o->attempt;
	const struct review *r = &a->review;
	struct err err;
	if (db_error_cause(refusal->sqlstate) != DB_CAUSE_IN_USE || once_review(a, &err) != RC_OK ||
		r->verdict == REVIEW_NOTHING)
		fail_to_claim(o, refusal);
	if (r->verdict == REVIEW_BUSY || r->verdict == REVIEW_FREE) {
		if (r->is_interrupted)
			explain_commits(o);
		(void)poll(NULL, 0, BUSY_MS);
	} else if (r->verdict == REVIEW_DONE || o->resolve != NULL ||
		(r->verdict == REVIEW_UNKNOWN && a->repeats)) {
		require(o, once_finish(a, r->verdict == REVIEW_DONE, &err), &err);
	} else {
		(void)fprintf(stderr,
			"inboxctl once: not started, because of an earlier start with this key\n");
		explain_commits(o);
		if (o->ctl.json)
			(void)printf("{\"outcome\": \"%s\", \"committed_at\": \"%s\"}\n",
				r->verdict == REVIEW_FAILED ? "failed" : "unresolved",
				r->committed_at);
		sockets_close(&o->sockets);
		ctl_exit(&o->ctl, CTL_NO);
	}
	a->review.is_interrupted = false;
}

static bool claim(struct once *o)
{
	/* COMMIT reads this cursor, which fails.  So nobody commits before we close it. */
	static const char guard[] = DB_QUALIFIED
		"DECLARE inboxd_guard NO SCROLL CURSOR WITH HOLD FOR "
		"SELECT pg_catalog.int4div(1, n) FROM pg_catalog.generate_series(0, 0) n";
	struct db_conn *db = o->ctl.db;
	struct err err;
	for (;;) {
		db_result_free(o->claimed);
		o->claimed = NULL;
		db_queue_begin_at(db, (enum db_isolation)o->loan.isolation);
		db_queue(db, db_sql(db, "SELECT @.claim($1, $2, $3), pg_catalog.now()"),
			VALUES(value_text(o->consumer), value_text(o->key),
				value_text(o->fingerprint)),
			true, &o->claimed);
		db_queue_handler_limits(db);
		if (db_exec(db, guard, 0, NULL, false, NULL, &err) == RC_OK)
			return db_result_int(o->claimed, 0, 0) != 0;
		/* Another start has committed the key, and the snapshot is older than that. */
		if (db_error_cause(err.sqlstate) != DB_CAUSE_SERIALIZATION)
			meet_attempt(o, &err);
	}
}

static void lend_session(struct once *o, PGconn *conn)
{
	o->loan.transaction = db_transaction(o->ctl.db);
	sockets_take(&o->sockets, conn, &o->loan);
}

/* The job waits for a higher isolation level.  If it has nothing to lose yet, it gets a new
 * transaction.  False: it has, or another start has done the job meanwhile. */
static bool raise_isolation(struct once *o, bool *ret_is_new)
{
	struct sockets *s = &o->sockets;
	const struct relay_report *report = relay_report(s->relay);
	struct err err;
	relay_end(s->relay);
	wait_until_quiet(s);
	if (!can_commit(s) || report->has_changed || report->has_left_open)
		return false;
	sockets_release(s);
	require(o, db_raw_end(o->ctl.db, &err), &err);
	o->loan.isolation = report->isolation;
	o->loan.previous = PREVIOUS_ROLLED_BACK;
	*ret_is_new = claim(o);
	if (*ret_is_new)
		lend_session(o, db_raw_begin(o->ctl.db));
	return *ret_is_new;
}

/* Returns only if the transaction may be committed; false: another start has done the job.
 * Otherwise the end of the session rolls it back. */
static bool run_job(struct once *o)
{
	struct sockets *s = &o->sockets;
	PGconn *conn = db_raw_begin(o->ctl.db);
	struct err err;
	int status = 0;
	bool has_ended, is_new = true;
	lend_session(o, conn);
	pid_t pid = start_job(o, conn);
	do
		has_ended = serve(s, pid, &status);
	while (!has_ended && can_commit(s) && raise_isolation(o, &is_new));
	if (has_ended && status == 0)
		finish(s);
	if (!has_ended && stop_signal == 0)
		unwind(s, pid);
	int code = WIFEXITED(status) ? WEXITSTATUS(status) : BY_SIGNAL + WTERMSIG(status);
	if (stop_signal != 0)
		code = stop(s, pid);
	handle_signals(SIG_DFL);
	const char *why = code != 0 && relay_report(s->relay)->reason == NULL ? "the job has failed"
									      : objection(s);
	warn_of_no_work(relay_report(s->relay), why == NULL);
	if (why == NULL) {
		require(o, db_raw_end(o->ctl.db, &err), &err);
		return true;
	}
	proc_end_children(NULL, NULL); /* before the key is free for the next start */
	if (!is_new)
		return false;
	(void)fprintf(stderr,
		"inboxctl once: %s; its transaction is rolled back, and it may run again\n", why);
	sockets_close(s);
	ctl_exit(&o->ctl, code != 0 ? code : EX_TEMPFAIL);
}

static void commit(struct once *o)
{
	struct db_conn *db = o->ctl.db;
	struct err err;
	inbox_queue_gate(db, db_result_int(o->claimed, 0, 1), o->login.synchronous_commit);
	db_queue(db, "CLOSE ALL", 0, NULL, false, NULL);
	db_queue_commit(db);
	enum rc rc = db_run(db, &err);
	if (rc == RC_UNKNOWN || rc == RC_UNAVAILABLE)
		(void)err_ctx(&err,
			"the job may or may not be committed; start it again with the same key");
	require(o, rc, &err);
}

/* ---- with real commits ----------------------------------------------------------------------- */

static PGconn *open_for_job(void *arg, const char *const *parameters)
{
	const struct once *o = arg;
	return db_open_for_program(o->ctl.db, &o->login, parameters);
}

/* Our session is idle for as long as the job runs, so somebody may have ended it. */
static void keep_session(struct once *o)
{
	struct db_conn *db;
	struct err err;
	if (db_exec(o->ctl.db, "SELECT", 0, NULL, false, NULL, &err) == RC_OK ||
		db_conn_open(&o->login, "inboxctl once",
			(struct db_limits){.is_for_programs = true}, &db, &err) != RC_OK)
		return;
	db_conn_close(o->ctl.db);
	o->ctl.db = o->attempt.db = db;
}

static void on_alarm(int number)
{
	static const char text[] = "inboxctl once: the pooler has not answered for the lease of "
				   "the job, so the job is ended\n";
	(void)!write(STDERR_FILENO, text, sizeof text - 1);
	_exit(BY_SIGNAL + number);
}

/* Behind a pooler, the alarm ends this process, and so its sessions, before its lease is over. */
static void set_alarm(const struct once *o)
{
	(void)signal(SIGALRM, on_alarm);
	(void)alarm((unsigned)clock_left_ms(o->extended_ms + ONCE_LEASE_MS - 3000) / 1000 + 1);
}

static void extend_lease(struct once *o)
{
	struct pollfd answer = {.fd = db_conn_fd(o->attempt.db), .events = POLLIN};
	struct err err;
	if (o->is_extending && (answer.fd < 0 || poll(&answer, 1, 0) > 0)) {
		o->is_extending = false;
		if (once_await(&o->attempt, &err) == RC_OK)
			set_alarm(o);
		else
			keep_session(o);
	}
	if (!proxy_is_pooled(o->sockets.proxy) || o->is_extending ||
		clock_ms() < o->extended_ms + ONCE_LEASE_MS / 10)
		return;
	o->extended_ms = clock_ms();
	o->is_extending = true;
	once_extend(&o->attempt);
}

static bool move_real(void *arg, uint64_t until_ms)
{
	struct once *o = arg;
	(void)until_ms;
	extend_lease(o);
	(void)move(&o->sockets, WATCH_MS);
	return stop_signal == 0;
}

/* Serves the job until it has ended, and ends its attempt at the proxy.  Returns its exit code. */
static int serve_real(struct once *o, pid_t pid, bool *ret_is_certain)
{
	struct sockets *s = &o->sockets;
	int status = 0;
	o->extended_ms = clock_ms();
	if (proxy_is_pooled(s->proxy))
		set_alarm(o);
	while (waitpid(pid, &status, WNOHANG) != pid && move_real(o, UINT64_MAX))
		continue;
	if (stop_signal != 0)
		(void)stop(s, pid);
	const bool is_good = status == 0 && stop_signal == 0;
	if (!is_good)
		proc_end_children(NULL, NULL);
	struct proxy_ending e = {.is_good = is_good,
		.has_exited = true,
		.until_ms = is_good ? UINT64_MAX : clock_ms() + PROXY_CANCEL_MS,
		.move = move_real};
	proxy_end(s->proxy, &e);
	*ret_is_certain = e.is_certain;
	if (stop_signal != 0)
		return BY_SIGNAL + stop_signal;
	return WIFEXITED(status) ? WEXITSTATUS(status) : BY_SIGNAL + WTERMSIG(status);
}

static _Noreturn void fail_real(struct once *o, int code, const char *reason, bool is_certain)
{
	const bool is_killed = code > BY_SIGNAL && code < BY_SIGNAL + NSIG;
	struct err err;
	o->attempt.repeats |= code == EX_TEMPFAIL;
	proc_end_children(NULL, NULL);
	if (reason != NULL)
		(void)fprintf(stderr, "inboxctl once: %s\n", reason);
	require(o,
		once_end(&o->attempt,
			is_killed || !is_certain      ? ENDING_INTERRUPTED
				: code == EX_TEMPFAIL ? ENDING_AGAIN
						      : ENDING_FAILED,
			&err),
		&err);
	explain_commits(o);
	sockets_close(&o->sockets);
	ctl_exit(&o->ctl, code != 0 ? code : EX_TEMPFAIL);
}

/* Returns only if the job is done; false: that was so before. */
static bool run_real(struct once *o)
{
	struct sockets *s = &o->sockets;
	struct once_attempt *a = &o->attempt;
	AUTO(buf) struct buf cause = {0};
	struct err err;
	PGconn *conn = db_raw_begin(a->db);
	if (!sockets_open_proxy(s, conn, db_conn_schema(a->db),
		    (struct proxy_hooks){.open_session = open_for_job, .arg = o}))
		ctl_fail(&o->ctl, EX_UNAVAILABLE, "%s", PQerrorMessage(conn));
	require(o, db_raw_end(a->db, &err), &err);
	while (once_begin(a, proxy_is_pooled(s->proxy) ? 0 : PQbackendPID(conn), &err) != RC_OK)
		meet_attempt(o, &err);
	if (a->name == NULL)
		return false;
	AUTO(free) char *seed = xasprintf("%s %s ", o->consumer, o->key);
	buf_addf(&cause, "{\"token\": %" PRId64 ", \"seed\": ", a->token);
	json_add_string(&cause, bytes_str(seed));
	buf_add_str(&cause, "}");
	proxy_begin(s->proxy, a->name, buf_str(&cause));
	bool is_certain;
	const int code = serve_real(o, start_job(o, conn), &is_certain);
	handle_signals(SIG_DFL);
	(void)alarm(0);
	const struct relay_report *report = proxy_report(s->proxy);
	warn_of_no_work(report, code == 0);
	if (o->is_extending)
		(void)!once_await(a, &err);
	keep_session(o);
	const char *why =
		code != 0 || report->reason != NULL ? report->reason : missing_work(report);
	if (code != 0 || why != NULL)
		fail_real(o, code, why, is_certain);
	require(o, once_finish(a, true, &err), &err);
	return true;
}

/* ---- the command ----------------------------------------------------------------------------- */

/* This never runs the job, because the key may be mistyped, or be that of another day. */
static int resolve_as_done(struct once *o)
{
	const struct review *r = &o->attempt.review;
	struct err err;
	if (once_review(&o->attempt, &err) != RC_OK)
		fail_to_claim(o, &err);
	const bool is_open = r->verdict != REVIEW_BUSY && r->committed_at[0] != '\0';
	if (is_open)
		require(o, once_finish(&o->attempt, true, &err), &err);
	sockets_close(&o->sockets);
	if (!is_open)
		ctl_fail(&o->ctl, CTL_NO,
			"there is nothing to resolve: the job with this key is running, is done, "
			"or has committed nothing");
	(void)puts(o->ctl.json ? "{\"outcome\": \"done\"}" : "the job counts as done");
	return EX_OK;
}

static void check_word(
	struct once *o, const char *option, const char *value, const char *a, const char *b)
{
	if (value != NULL && !is(value, a) && !is(value, b))
		ctl_fail(&o->ctl, EX_USAGE, "--%s is %s or %s", option, a, b);
}

static int run(struct ctl *ctl)
{
	struct once *o = (struct once *)ctl;
	if (o->consumer == NULL || o->key == NULL)
		ctl_fail(ctl, EX_USAGE, "--consumer and --key are required");
	const bool only_resolves = is(o->resolve, "done");
	if ((o->sql_path != NULL) == (ctl->n_operands != 0) && !only_resolves)
		ctl_fail(ctl, EX_USAGE, "it takes either --sql FILE or -- COMMAND");
	check_word(o, "commit", o->commit, "at_end", "real");
	check_word(o, "interrupted", o->interrupted, "ask", "retry");
	check_word(o, "resolve", o->resolve, "done", "again");
	if (o->sql_path != NULL) /* before the configuration makes us the service's user */
		ctl_read_file(ctl, o->sql_path, FILE_MAX, &o->sql);
	if (strlen(buf_str(&o->sql)) != o->sql.size)
		ctl_fail(ctl, EX_DATAERR, "%s has a NUL byte: it must be text in UTF-8",
			o->sql_path);
	(void)signal(SIGPIPE, SIG_IGN);
	/* A file of statements can do nothing between its commit and its end. */
	const bool is_real = o->sockets.has_proxy_only =
		only_resolves || (o->commit != NULL ? is(o->commit, "real") : o->sql_path == NULL);
	o->attempt = (struct once_attempt){.consumer = o->consumer,
		.key = o->key,
		.person = ctl->person,
		.fingerprint = o->fingerprint,
		.repeats = is(o->interrupted, "retry")};
	open_session(o);
	if (only_resolves)
		return resolve_as_done(o);
	o->loan = (struct relay_loan){.isolation = (enum isolation)db_default_isolation(ctl->db),
		.patience_ms = PATIENCE_MS};
	bool is_new = is_real ? run_real(o) : claim(o) && run_job(o);
	if (!is_real)
		commit(o);
	free(o->attempt.name);
	sockets_close(&o->sockets);
	if (ctl->json)
		(void)printf("{\"outcome\": \"%s\"}\n", is_new ? "done" : "duplicate");
	else if (!is_new)
		(void)fprintf(stderr, "inboxctl once: the job was done before for this key\n");
	return EX_OK;
}

#define TO(member) offsetof(struct once, member)

static const struct ctl_option options[] = {
	{0, "consumer", "NAME", "the name under which keys are remembered", TO(consumer)},
	{0, "key", "KEY", "identifies the job across runs, such as the date", TO(key)},
	{0, "fingerprint", "TEXT", "content that must not change under one key", TO(fingerprint)},
	{0, "sql", "FILE", "statements to run instead of a command; - is standard input",
		TO(sql_path)},
	{0, "commit", "WHEN", "real (the default), or at_end: final only with the key", TO(commit)},
	{0, "interrupted", "WHAT", "if the job was killed after a real commit: ask or retry",
		TO(interrupted)},
	{0, "resolve", "HOW", "resolve an earlier run that left real commits: done or again",
		TO(resolve)},
};

const struct ctl_command ctl_once = {.name = "once",
	.operands = "[-- COMMAND …]",
	.summary = "Runs a job once for a key, without a broker",
	.details =
		"\nCOMMAND connects through PGHOST or DATABASE_URL.  If it fails after a commit,\n"
		"it runs again only with --resolve.  A second run waits for the first.\n"
		"The exit code is 0 if the job is done, now or earlier, and COMMAND's exit code\n"
		"if the job fails.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.takes_command = true,
	.size = sizeof(struct once),
	.verbs = {{NULL, -1, "a command", run}}};
