/* SPDX-License-Identifier: MIT */
/* Declares a job, which is a message in a worker. */
#ifndef INBOXD_WORKER_JOB_H
#define INBOXD_WORKER_JOB_H

#include "base/clock.h"
#include "base/log.h"
#include "host/handlers.h"
#include "inbox/history.h"
#include "inbox/rules.h"
#include "inbox/tx.h"
#include "ipc/frames.h"
#include "ipc/span.h"
#include "message/deadline.h"
#include "message/origin.h"
#include "stats/stats.h"

/* Holds what all jobs of a worker share. */
struct job_context {
	const struct config_consumer *consumer;
	bool has_first_form; /* The database has keys and fingerprints of KEY_FORM_FIRST. */
	struct fingerprint_rules former;
	struct buf shards; /* See message/resend.h. */
	struct stats_slot *slot;
	struct stats *stats;
	struct stats_slot *consumer_slot; /* NULL outside the daemon */
	struct stats_route **counters; /* Holds counters per route, then for unrouted messages. */
	struct buf scratch;
	struct spans spans;
	uint64_t uids; /* Has the next uid.  Each session begins at a random one; a trial has 0. */
};

/* Says whether a message may run in the transaction that has claimed its key. */
enum turn {
	TURN_NOW,
	TURN_BUSY,  /* Somebody else has the lease, the entity or the stream. */
	TURN_LATER, /* An older message of the entity or stream is not finished. */
	TURN_STALE, /* The entity has a newer version. */
	/* The entity already has the message's version, and order.same_version skips such
	 * messages. */
	TURN_SAME,
	TURN_EXPIRED, /* The message's deadline has passed. */
	TURN_BEHIND,  /* An older message of the entity is parked. */
	TURN_PASSED,  /* The stored offset of the stream has passed the message. */
};

/* Describes a retry that could not run to its end, so that its attempt can be given back. */
struct pending_retry {
	int64_t parked, token; /* `parked` is 0 for no attempt, and may be RETRY_BATCH. */
	uint64_t delay_ms;
	enum give_back how;
};

/* With `concurrency` a job outlasts its command, and needs this state in addition. */
struct call {
	struct buf item; /* a copy of the item or parked row that the job points into */
	size_t bytes;
	struct pending_retry retry;
	struct host_call host;
	uint32_t shown_at;        /* the result of job_show while the call is in flight */
	bool may_commit;          /* The outside call has had its effect. */
	bool is_performing_again; /* reconcile has found no effect, so perform runs again. */
};

/* A job is a message in a worker, from its frame or its parked row to its outcome.  It points into
 * itself, so it must not be moved after job_read.  job_done frees what it owns. */
struct job {
	struct item item;

	/* job_read and admit_read derive the members up to `deadline` from the message. */
	struct source_message message;
	enum origin origin;
	const struct config_route *route; /* An unrouted message has the consumer's defaults. */
	bool has_handler;                 /* The message has a route that does not ignore it. */
	bool is_refused;                  /* admit_read has found that the message cannot run. */
	struct buf own_key;               /* Stores item.key if the worker has made the key. */
	struct buf fingerprint, labels;
	struct entity own_entity;
	struct entity *entity; /* Points to own_entity of the frame's first job of the entity. */
	int64_t version;
	uint64_t not_before_ms; /* the message's not_before as Unix time, or 0 */
	struct deadline deadline;

	/* deadline_check sets these members if the message can expire. */
	uint64_t not_after_ms; /* as Unix time */
	uint64_t late_at_ms;   /* the same by clock_ms, or the time of the check if that is later */
	bool is_late;          /* It was late at the check, so no handler runs. */

	/* Names the content in parked and in the history.  It is 0 if nothing stores its
	 * follow-ups. */
	int64_t uid;

	/* The members up to has_lease come from a retry's parked row, and are 0 for a delivery. */
	struct claimed_row row;
	enum lane lane;
	uint64_t parked_at_ms;
	uint64_t stored_deadline_ms, waited_ms; /* See struct due. */
	uint64_t claimed_at_ms;                 /* when its entity was last claimed, or 0 */
	struct replayed replay;
	struct bytes stored_entity;
	struct bytes past;            /* See struct due. */
	struct bytes key_for_handler; /* Replaces item.key for the handler, unless empty. */
	bool is_key_given;            /* The row has a key that no rule gives, as in a replay. */
	bool was_refused;             /* The service was busy or silent in the last attempt. */
	bool was_accepted;            /* The message has passed the admission of some release. */
	bool was_requested;           /* It has not, and an operator has retried or edited it. */
	bool has_lease;               /* An earlier call has left a row in in_progress. */

	/* In a trial, this stands in for an outside call, which is then not made. */
	const struct bytes *earlier_result;

	/* The members up to wait_ms serve handlers with an effect outside the database. */
	struct lease *lease;
	bool is_mismatch; /* An effect for other content of the key may have happened. */
	bool has_revision;
	int64_t revision; /* The idempotency key's revision is 0, except for a correction. */
	uint64_t wait_ms; /* the time until the lease that blocks the key expires */

	struct review *review;       /* NULL if no real commits can have preceded */
	struct keyless_run *keyless; /* Is set between keyless_review and keyless_conclude. */

	/* The members up to `span` describe the current attempt. */
	uint32_t attempts;    /* Counts the message's attempts, including the current one. */
	struct bytes started; /* the attempt's key in the table `started`, if any */
	uint8_t body_key[33]; /* Stores the bytes of `started` if the message has no key. */
	uint64_t begun_us;    /* the start of work that runs before the transaction, or 0 */
	struct buf cause;
	struct decoded *decoded;
	struct claim *claim;   /* NULL if the job is left out of the batch */
	struct host_item *run; /* NULL if the handler does not run for the job */
	enum turn turn;
	bool is_left_out;       /* The job does not run, or not again, so its outcome is final. */
	bool is_held;           /* It does not run, because the breaker of its route is open. */
	bool was_held;          /* It was parked for that reason. */
	bool has_turn;          /* It may make the call that such a breaker allows in a pause. */
	bool is_returned;       /* The consumer has got it back before the end of its frame. */
	bool is_in_queue_order; /* It was parked near the delivery limit, and has not run yet. */
	bool seems_done;        /* The inbox had the key a moment ago.  Only the claim decides. */
	bool is_already_done;   /* The work exists, so only the inbox row is written. */
	bool is_suspended;      /* The handler's callback `resume` must run after the commit. */
	/* Only assign_outcomes.c after a commit, parking.c and job.c assign the outcome. */
	enum outcome outcome;
	enum parked_as parked_as;
	struct host_hold *hold; /* a refusal that is still to be stored for the group */
	struct open_span *span;

	struct call *call;       /* NULL unless the job runs with `concurrency` */
	struct job *prev, *next; /* A job with a call waits in the queues of struct calls. */
};

#define JOBS_EACH(each, jobs, n)                                                 \
	for (struct job *const *at_ = (jobs), *const *end_ = at_ + (n), *(each); \
		at_ < end_ && ((each) = *at_, true); at_++)

static inline bool job_holds_lease(const struct job *job)
{
	return job->lease != NULL && job->lease->is_taken;
}

/* Returns whether the job needs its runner, and not only a transaction. */
static inline bool job_needs_handler(const struct job *job)
{
	return job->has_handler && !job->is_left_out && !job->is_late;
}

/* Returns whether the transaction has taken the job's key, or needs none. */
static inline bool job_is_new(const struct job *job)
{
	return job->claim != NULL &&
		(job->claim->state == CLAIM_NEW || job->claim->state == CLAIM_UNKEYED);
}

/* Returns whether the job's handler is to run in the transaction that has claimed it. */
static inline bool job_is_to_run(const struct job *job)
{
	return job_is_new(job) && job->turn == TURN_NOW && !job->claim->is_handled;
}

/* A replayed message is parked under a key of its own, which handlers and history do not see. */
static inline struct bytes job_public_key(const struct job *job)
{
	return job->replay.key.size != 0 ? job->replay.key : job->item.key;
}

/* Returns whether the handler of a finished message has found that its work existed. */
static inline bool job_is_duplicate(const struct job *job)
{
	if (job->is_already_done)
		return job->route->consumer->dedup == DEDUP_OWN_KEY;
	return job->run != NULL ? job->run->is_duplicate
				: job->review != NULL && job->review->is_duplicate;
}

/* Returns whether an attempt with real commits keeps a claimed message from running. */
static inline bool job_is_barred(const struct job *job)
{
	return job->review != NULL && job->review->verdict >= REVIEW_MISMATCH && job_is_new(job);
}

static inline bool job_is_past_deadline(const struct job *job)
{
	return job->late_at_ms != 0 && clock_ms() >= job->late_at_ms;
}

/* Returns what its deadline means for a claimed job.  One that has become late since
 * deadline_check comes again, unless its attempt has begun. */
static inline enum turn job_turn_by_deadline(const struct job *job)
{
	if (!job_is_new(job))
		return TURN_NOW;
	if (job->is_late)
		return job->claim->is_spared ? TURN_BUSY : TURN_EXPIRED;
	const bool has_begun = job->lease != NULL || job->is_already_done;
	return job_is_past_deadline(job) && !has_begun ? TURN_BUSY : TURN_NOW;
}

/* Finds the counters of the routes. */
void job_context_count(struct job_context *context, struct stats *stats);
void job_context_done(struct job_context *context);

/* Decodes properties and body of a job that has its item, and finds its origin and its route. */
void job_read(struct job_context *context, struct job *job);
/* Calls job_read, converts a delivery's key to the stored key format, and begins the job's span. */
void job_begin(struct job_context *context, struct job *job);
/* Ends the span of a job that has its outcome. */
void job_end(struct job_context *context, const struct job *job);
void job_done(struct job *job);

/* job_find_key and job_find_fingerprint apply the rules of the job's route, in the stored key
 * format.  If no fingerprint can be made, *ret gets the result of fingerprint_of_unusable. */
enum key_result job_find_key(
	const struct job_context *context, const struct job *job, struct buf *ret, struct err *err);
bool job_find_fingerprint(
	const struct job_context *context, const struct job *job, struct buf *ret, struct err *err);
/* Appends the key that the message has while it has no route, if there is one. */
void job_add_preliminary_key(
	const struct job_context *context, const struct job *job, struct buf *out);
/* Appends the name of the message's group, if the consumer has groups and the message names one. */
void job_add_group(const struct job_context *context, const struct job *job, struct buf *out);
/* Fills an empty buffer with the terms to find the message by, if its route has any. */
void job_add_terms(const struct job *job, struct buf *out);
/* Returns whether the message names a group, and otherwise says why not. */
bool job_has_group(const struct job_context *context, const struct job *job, struct err *err);
/* Adds the message's fingerprints by the rules that the consumer had earlier. */
void job_add_former_fingerprints(
	const struct job_context *context, const struct job *job, struct array *out);

/* Gives a job an outcome that does not settle it, so the message runs again. */
void job_offer_again(struct job *job, enum outcome why);
/* Counts a message whose route is ignore.  That alone is settled without a commit, unless it has a
 * parked row or an offset. */
void job_ignore(const struct job_context *context, struct job *job);

/* Sets the turn of a claimed job.  If that is not TURN_NOW, the commit keeps the key of a message
 * that is skipped for its version or its deadline, and gives up any other. */
void job_set_turn(struct job *job, enum turn turn);
/* Lets the commit keep the key of a job whose work a program has committed, with its result. */
void job_set_finished(struct job *job, const struct effect *effect);

/* Fills job->run with the handler's input for the message. */
void job_fill_item(struct job *job);
/* Reads the handler's output from job->run.  With may_commit, it passes the result to the claim. */
void job_read_item(struct job *job, bool may_commit);
/* Returns a request to park the message, still without state and reason. */
struct park job_to_park(const struct job *job);

/* Counts an outcome for the worker and for the route. */
void job_count(const struct job_context *context, const struct config_route *route,
	enum stats_counter counter);
/* Counts the time until now in the same way. */
void job_observe(const struct job_context *context, const struct config_route *route,
	enum stats_histogram h, uint64_t since_us);
/* `route` is NULL for a message that was not read. */
uint16_t job_route_number(const struct job_context *context, const struct config_route *route);
/* These two enclose a call of the handler, for the metrics and for `inboxctl profile`.  The first
 * returns since_us.  A batch counts for its first message. */
uint64_t job_enter_handler(
	const struct job_context *context, const struct job *job, enum doing what);
void job_leave_handler(const struct job_context *context, const struct job *job, uint64_t since_us);
/* Returns NULL outside the daemon. */
struct stats_breaker *job_breaker(
	const struct job_context *context, const struct config_route *route);
/* job_log and worker_log log an event with the key, the ids and the traceparent of a message. */
void job_log(enum log_level level, const char *event, const struct job *job, const char *reason,
	const char *detail);
void worker_log(enum log_level level, const char *event, struct bytes key, const struct message *m,
	uint32_t attempt, const char *reason, const char *detail);

#endif
