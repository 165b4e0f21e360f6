/* SPDX-License-Identifier: MIT */
/* A queue of jobs, and the thread that runs them one after another. */
#include "web/session.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "db/migrate.h"

#include <poll.h>
#include <pthread.h>
#include <utlist.h>

enum {
	WAITING_MAX = 16,
	WAIT_MS = 10000, /* an action must not begin long after its button was pressed */
	STATEMENT_MS = 20000,
	IDLE_S = 30,
};

struct session {
	const struct config_database *database;
	void (*on_done)(void *owner, void *arg);
	void *owner;
	struct db_conn *db;   /* the thread's; NULL: not connected */
	pthread_mutex_t lock; /* of jobs */
	pthread_cond_t has_jobs;
	struct session_job *jobs;
	_Atomic size_t n_jobs;
};

/* The caller closes *db also after an error. */
static enum rc open_db(
	const struct config_database *database, bool is_check, struct db_conn **db, struct err *err)
{
	const struct db_limits limits = {
		.statement_ms = STATEMENT_MS, .idle_ms = STATEMENT_MS, .is_check = is_check};
	if (db_conn_open(database, "inboxd page", limits, db, err) != RC_OK)
		return err_ctx(err, "web.database");
	if (db_exec(*db, db_sql(*db, "SELECT FROM @.parked LIMIT 0"), 0, NULL, false, NULL, err) !=
			RC_OK &&
		db_error_cause(err->sqlstate) == DB_CAUSE_NO_PRIVILEGE)
		return err_set(err, RC_FATAL,
			"web.database: its role is no operator: run inboxctl migrate "
			"--grant-operator ROLE");
	return migrate_check(*db, err) == RC_OK ? RC_OK : err_ctx(err, "web.database");
}

enum rc session_check(const struct config_database *database, struct err *err)
{
	struct db_conn *db = NULL;
	enum rc rc = open_db(database, true, &db, err);
	db_conn_close(db);
	return rc;
}

static void disconnect(struct session *s)
{
	db_conn_close(s->db);
	s->db = NULL;
}

static bool is_lost(struct db_conn *db)
{
	struct pollfd input = {.fd = db_conn_fd(db), .events = POLLIN};
	return !db_conn_is_alive(db, poll(&input, 1, 0) != 0);
}

static enum rc run(struct session *s, struct session_job *job, struct err *err)
{
	if (clock_ms() > job->until_ms)
		return err_set(err, RC_UNAVAILABLE,
			"the database is slow, so nothing was done: try again");
	if (s->db != NULL && is_lost(s->db))
		disconnect(s);
	enum rc rc = s->db != NULL ? RC_OK : open_db(s->database, false, &s->db, err);
	if (rc == RC_OK)
		rc = api_run(
			job->call, s->db, job->person, buf_bytes(&job->input), &job->output, err);
	if (rc != RC_OK && (rc != RC_REJECT || db_tx_state(s->db) != DB_TX_NONE))
		disconnect(s);
	return rc;
}

/* NULL: there was none for a while. */
static struct session_job *next_job(struct session *s)
{
	const struct timespec until = {.tv_sec = time(NULL) + IDLE_S};
	(void)pthread_mutex_lock(&s->lock);
	while (s->jobs == NULL && pthread_cond_timedwait(&s->has_jobs, &s->lock, &until) == 0)
		continue;
	struct session_job *job = s->jobs;
	if (job != NULL)
		s->jobs = job->next;
	(void)pthread_mutex_unlock(&s->lock);
	return job;
}

_Noreturn static void *serve(void *arg)
{
	struct session *s = arg;
	for (;;) {
		struct session_job *job = next_job(s);
		if (job == NULL) {
			disconnect(s);
			continue;
		}
		job->rc = run(s, job, &job->err);
		s->n_jobs--;
		s->on_done(s->owner, job->arg);
	}
}

struct session *session_new(const struct config_database *database,
	void (*on_done)(void *owner, void *arg), void *owner)
{
	pthread_t thread;
	struct session *s = xmalloc(sizeof *s);
	*s = (struct session){.database = database,
		.on_done = on_done,
		.owner = owner,
		.lock = PTHREAD_MUTEX_INITIALIZER,
		.has_jobs = PTHREAD_COND_INITIALIZER};
	const int error = pthread_create(&thread, NULL, serve, s);
	if (error != 0)
		log_lack_and_exit("starting a thread", error);
	return s;
}

bool session_is_full(struct session *s)
{
	return s->n_jobs >= WAITING_MAX;
}

void session_submit(struct session *s, struct session_job *job, void *arg)
{
	job->arg = arg;
	job->until_ms = clock_ms() + WAIT_MS;
	s->n_jobs++;
	(void)pthread_mutex_lock(&s->lock);
	LL_APPEND(s->jobs, job);
	(void)pthread_cond_signal(&s->has_jobs);
	(void)pthread_mutex_unlock(&s->lock);
}
