/* SPDX-License-Identifier: MIT */
/* What follows one try of a batch.  Pure. */
#ifndef INBOXD_WORKER_RECOVER_H
#define INBOXD_WORKER_RECOVER_H

#include "host/host.h"
#include "ipc/outcome.h"

/* What has happened in a try. */
struct tx_result {
	/* RC_OK: committed.  RC_UNKNOWN, RC_UNAVAILABLE: the session is lost, or the server lacks
	 * something.  Otherwise it was rolled back. */
	enum rc rc;
	struct err err;
	size_t n_jobs;                 /* of the batch, with those that are left out */
	size_t n_runnable;             /* of them, were given to the handler */
	const struct host_item *items; /* of these */
	struct host_report report;     /* of the handler */
	bool was_one_call;             /* several would be given to handle_batch */
	bool was_ended;                /* a handler has ended the transaction */
	bool has_given_up;             /* it has not waited for a lock, having several messages */
	bool is_isolated;              /* the next try would be above READ COMMITTED */
	bool awaits_lease;             /* nothing may happen before a lease is over */
};

/* What was done for a batch so far.  Begins as {0}. */
struct tries {
	uint32_t repeats;
	bool is_performing_again; /* the last step was that one */
	bool is_one_by_one;
	bool is_cut;      /* the last step has left only the messages in front of a failed one */
	bool is_reopened; /* or it must not be */
};

/* How the batch is changed for another try. */
enum step {
	STEP_STOP,          /* there is none */
	STEP_REPEAT,        /* not at all: it was in conflict, or the handler has asked for it */
	STEP_PERFORM_AGAIN, /* not at all: reconcile says that the effect has not happened */
	STEP_MARK_DONE,     /* the work of its first message exists, so only its key is committed */
	STEP_CUT,         /* only the messages in front of the failed one; that runs alone later */
	STEP_CUT_BLOCKED, /* the same, and that one only waited for a lock */
	STEP_GIVE_BACK,   /* no message: the failed one runs alone, the others in new batches */
	STEP_ONE_BY_ONE,  /* each message gets its own call and statement */
	STEP_REOPEN,      /* the handler is opened again, if the types of columns have changed */
};

struct recovery {
	enum step step;
	enum outcome outcome; /* after STEP_STOP, and if the step turns out to be impossible */
};

struct recovery recover_decide(
	const struct config_route *route, const struct tries *before, const struct tx_result *t);

/* The message that is to blame; NULL: no single one is known. */
static inline const struct host_item *tx_result_culprit(const struct tx_result *t)
{
	return t->report.failed < t->n_runnable ? &t->items[t->report.failed] : NULL;
}

#endif
