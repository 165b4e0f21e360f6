/* SPDX-License-Identifier: MIT */
/* Declares how messages run in transactions.  A batch is tried until it is committed or given up.
 */
#ifndef INBOXD_WORKER_BATCH_H
#define INBOXD_WORKER_BATCH_H

#include "host/batch/together.h"
#include "worker/features/features.h"

/* Remembers what the earlier tries of a batch have led to. */
struct tries {
	uint32_t repeats;
	uint32_t look_ms;         /* Is not 0 after STEP_WATCH; see waits_begin. */
	bool is_performing_again; /* The last step was STEP_PERFORM_AGAIN. */
	bool is_one_by_one;
	bool is_cut;      /* The last step has left only the messages in front of a failed one. */
	bool is_reopened; /* The handler was opened again, or must not be. */
};

/* A batch has the messages that share a transaction, in the order of their delivery. */
struct batch {
	struct worker *w;
	const struct runner *runner;
	struct job **jobs;
	size_t n;
	struct tx tx;            /* The transaction has a claim for each job not left out. */
	struct host_item *items; /* Has room for the n items that the handler may get. */
	struct job *first;       /* Points to the handler's first job in the last try. */
	struct tries tries;
	enum sharing_rule rule;
	bool is_mixed;      /* The jobs may have different handlers. */
	struct batch *next; /* Points to the next batch of the series, or is NULL. */
};

/* Describes the result of one try to run and commit a batch. */
struct tx_result {
	/* RC_OK means committed.  After RC_UNKNOWN and RC_UNAVAILABLE the session is lost, or the
	 * server lacks a resource.  Otherwise the transaction was rolled back. */
	enum rc rc;
	struct err err;
	size_t n_jobs;     /* Counts the jobs of the batch, including those that are left out. */
	size_t n_runnable; /* Counts the messages that were passed to the handler. */
	const struct host_item *items;
	struct host_report report;
	bool was_one_call; /* Several items would share one call of handle_batch. */
	bool was_outdated; /* A table has changed under the prepared statements. */
	bool was_ended;    /* A handler has ended the transaction. */
	bool has_given_up; /* The batch had several messages, and gave up a wait for a lock. */
	bool was_at_lock;  /* The last look at the session has seen a wait for a lock. */
	bool was_too_slow; /* See struct waited. */
	uint32_t look_ms;  /* Unless 0, a look after so long would have explained the failure. */
	bool is_isolated;  /* The next try would be above READ COMMITTED. */
	bool must_wait;    /* The runner allows no other try now. */
};

/* Returns whether a try has failed in a session that is still usable. */
static inline bool is_rolled_back(enum rc rc)
{
	return rc == RC_RETRY || rc == RC_REJECT;
}

/* A series has consecutive messages of a frame that one runner runs in one session.  Its
 * transactions share round trips, and with batch.share_flush also a flush. */
struct series {
	struct job **jobs;
	size_t n;
	const struct config_route *route;
	const struct runner *runner;
	bool has_no_handler;
	bool is_mixed; /* The jobs have more than one plugin. */
};

/* A runner is one way to run a handler.  transaction_runner is the usual one, and runners/ has the
 * others.  They build on the same functions: every runner commits by transact. */
struct runner {
	bool runs_alone; /* Each message is a series by itself. */
	/* Runs a series, and may shorten it.  Only series_run needs the further members. */
	void (*run)(struct worker *w, struct series *s);
	/* Makes one try of a batch, and sets t->rc. */
	void (*transact)(struct batch *b, struct tx_result *t);
	/* Returns whether a claimed job may run.  If may_call is NULL, all may. */
	bool (*may_call)(struct batch *b, const struct job *job);
	/* Calls the handler in the open transaction, for the first t->n_runnable items. */
	enum rc (*call)(struct batch *b, struct host_try *how, struct tx_result *t);
};

extern const struct runner transaction_runner;

/* The route must have a handler. */
static inline const struct runner *runner_of(
	const struct worker *w, const struct config_route *route)
{
	return w->runners[route->index];
}

/* Returns the message that is to blame for a failure, or NULL if no single one is known. */
static inline const struct host_item *tx_result_culprit(const struct tx_result *t)
{
	return t->report.failed < t->n_runnable ? &t->items[t->report.failed] : NULL;
}

static inline bool job_will_run(const struct job *job)
{
	return job_needs_handler(job) && !job->seems_done;
}

/* ---- admit.c --------------------------------------------------------------------------------- */

/* Sets the fingerprint and the missing key of jobs[i], and runs the stages of admission.  A refused
 * message still gets the readable values, which protect it while it is parked.  job_read must have
 * run for jobs[i], and admit_read for all earlier jobs. */
void admit_read(struct worker *w, struct job **jobs, size_t i, struct refusal *ret);
/* Returns whether jobs[i] runs.  If not, it is left out, and has its outcome. */
bool admit_decide(struct worker *w, struct job **jobs, size_t i, const struct refusal *refusal);

/* ---- batch.c --------------------------------------------------------------------------------- */

/* Executes TO_BATCH. */
void batch_run(struct worker *w, const struct command *m);
/* Runs admitted jobs in their order, until a series ends the frame. */
void batch_run_jobs(struct worker *w, struct job **jobs, size_t n);
/* Reads and validates the delivery jobs[i], whose item is set.  The job may be left out. */
void batch_prepare(struct worker *w, struct job **jobs, size_t i);
/* Runs jobs of the chosen route as one batch. */
void batch_run_together(struct worker *w, const struct runner *runner, struct job **jobs, size_t n,
	enum sharing_rule rule);
/* Runs the batches of a series, until series_end_after ends it. */
void series_run(struct worker *w, struct series *s);

/* ---- series_end.c ---------------------------------------------------------------------------- */

enum series_moment {
	BEFORE_COMMIT,  /* The jobs have no outcomes yet. */
	AFTER_COMMIT,   /* They have, also if the transaction has failed. */
	NEXT_HAS_BEGUN, /* The same, and the next transaction has begun while there was time. */
};

/* Says whether further messages may follow these jobs, whose handlers have run. */
enum series_end series_end_after(
	const struct worker *w, struct job **jobs, size_t n, enum series_moment moment);
/* Says what will end the series behind a job that has not run yet, even if all goes well. */
enum series_end series_end_foreseen(const struct worker *w, const struct job *job);

/* ---- transact.c ------------------------------------------------------------------------------ */

/* Builds the claims of a batch.  Call it before the first try, and after leaving jobs out. */
void transact_prepare(struct batch *b);
/* Runs one transaction for a batch that has claims.  Afterwards the transaction has ended, and the
 * members turn, claim and run of each job describe what happened in it. */
void transact(struct batch *b, struct tx_result *t);
/* Calls the callback handle or handle_batch for the items of a batch. */
enum rc transact_call_handle(struct batch *b, struct host_try *how, struct tx_result *t) MUST_CHECK;

/* ---- recover.c ------------------------------------------------------------------------------- */

/* Says how a batch is changed for another try. */
enum step {
	STEP_STOP,   /* No other try follows. */
	STEP_REPEAT, /* The batch runs again after a conflict, or as the handler has asked. */
	STEP_PERFORM_AGAIN, /* The message runs again, because reconcile has found no effect. */
	STEP_WATCH,         /* The message runs again, to see whether it waits for a lock. */
	STEP_MARK_DONE,     /* The first message's work exists, so only its key is committed. */
	STEP_CUT,           /* Only the messages in front of the failed one run again now. */
	STEP_CUT_BLOCKED,   /* The batch is cut in front of a message that waited for a lock. */
	STEP_GIVE_BACK,     /* All messages go back to the consumer; the failed one runs alone. */
	STEP_ONE_BY_ONE,    /* Each message gets its own call and statement. */
	STEP_REOPEN,        /* The handler is opened again, if the types of columns have changed. */
};

struct recovery {
	enum step step;
	/* The batch gets `outcome` if no other try follows: OUTCOME_DONE after a commit, _PARKED if
	 * its only message has failed, and otherwise _LOST, _ALONE or _CONFLICT. */
	enum outcome outcome;
};

/* Decides whether and how a batch is tried again.  The function has no side effects. */
struct recovery recover_decide(
	const struct config_route *route, const struct tries *before, const struct tx_result *t);
/* Changes the batch after the try t, which may leave it without claims.  Returns false if no try
 * follows, because the step is STEP_STOP, would not help, or has lost the session. */
bool step_take(struct batch *b, enum step step, const struct tx_result *t);

/* ---- assign_outcomes.c ----------------------------------------------------------------------- */

/* Derives each job's outcome from the outcome of the batch's last try.  The function may lose the
 * database session and reconnect. */
void conclude(struct batch *b, enum outcome outcome, const struct tx_result *t);
/* Checks after each try whether a handler has committed the transaction of several messages.  Then
 * all keys are taken, but nobody knows which work was done, so the jobs are parked and left out. */
void conclude_ended(struct batch *b, const struct tx_result *t);
/* Sets the outcome of a job after its handler has failed and its lease was ended.  The message is
 * parked, unless the failure does not count as an attempt. */
void conclude_failed(struct worker *w, struct job *job);

/* ---- size.c ---------------------------------------------------------------------------------- */

/* Returns whether a route has asked for batches, or gets them by SHARING_JOINS. */
bool batch_may_share(const struct worker *w, const struct config_route *route, bool follows_calls);
/* Asks the server what the next transactions depend on, if that is due.  May lose the session. */
void batch_refresh(struct worker *w, bool may_share);
/* Returns how many of the first n jobs share a transaction, and by which rule. */
size_t batch_size_for(const struct worker *w, struct job **jobs, size_t n, enum sharing_rule *ret);
/* Returns how many jobs with calls may share one, if their route's rule allows that. */
size_t batch_size_beside_calls(const struct worker *w);
/* Adapts the number of deliveries or retries to take, after a command has settled n_done. */
void batch_size_adapt(const struct worker *w, size_t *size, size_t n_done, bool has_failed);
/* Adapts the batch size after the handler has run for n items without an error.  Tells status if
 * its plugin lacks INBOXD_JOIN_INSERTS. */
void batch_size_note(struct worker *w, const struct host_item *items, size_t n,
	const struct host_report *report);
/* Adapts the batch size for `concurrency`, after a transaction of n jobs. */
void batch_size_note_calls(struct worker *w, size_t n, uint64_t took_us);

#endif
