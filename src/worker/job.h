/* SPDX-License-Identifier: MIT */
/* A message in a worker, from its frame or its parked row to its outcome. */
#ifndef INBOXD_WORKER_JOB_H
#define INBOXD_WORKER_JOB_H

#include "base/log.h"
#include "inbox/rules.h"
#include "inbox/tx.h"
#include "ipc/span.h"
#include "message/decoded.h"
#include "message/origin.h"
#include "stats/stats.h"

/* What all jobs of a worker share. */
struct job_context {
	const struct config_consumer *consumer;
	bool has_first_form; /* the keys and fingerprints of its database */
	struct fingerprint_rules former;
	struct stats_slot *slot;
	struct stats_route **counters; /* owned; by route, then of no route.  NULL: none */
	struct buf scratch;
	struct spans spans;
};

/* Whether a message may run in the transaction that has claimed its key. */
enum turn {
	TURN_NOW,
	TURN_BUSY,   /* somebody else has its lease, its entity or its stream */
	TURN_LATER,  /* an older message of its entity or stream is not finished */
	TURN_STALE,  /* its entity has a newer version */
	TURN_SAME,   /* or this version, and such messages are skipped */
	TURN_BEHIND, /* an older message of its entity is parked */
	TURN_PASSED, /* the offset of its stream has passed it */
};

struct job {
	struct item item;
	struct source_message message;    /* of item */
	const struct config_route *route; /* the consumer's defaults, if it has none */
	bool has_handler;                 /* it has a route that is not ignored */
	struct decoded *decoded;          /* owned; for a handler with body.decode */
	struct buf own_key;               /* what item.key points to, if it was made anew */
	struct bytes key_for_handler;     /* empty: it gets item.key */
	enum origin origin;
	struct buf fingerprint;
	struct buf cause;             /* see struct tx */
	uint32_t attempts;            /* with this one */
	int64_t parked, parked_token; /* of a retry; parked 0: a delivery */
	struct bytes started;         /* see struct claim */
	uint8_t body_key[33];         /* what started points to, if the message has no key */
	bool is_left_out;             /* it does not run, or not again: outcome is final */
	bool is_already_done;         /* its work exists, so only the inbox row is written */
	bool is_mismatch;             /* an effect for other content of its key may have happened */
	bool was_refused;             /* it may be parked because the other side was busy */
	bool is_refused;              /* see struct refusal */
	bool has_lease;               /* it is a retry, and an earlier call has left a trace */
	bool is_suspended;            /* see struct host_item */
	bool has_revision;            /* it has had a lease */
	int64_t revision;             /* see struct host_item */
	uint64_t wait_ms;             /* until a lease of its key is over; 0: none is known */
	uint64_t not_before_ms;       /* since 1970; 0: it names no time */
	enum lane lane;               /* of a retry */
	struct bytes stored_entity;   /* likewise */
	struct entity *entity; /* own_entity of the first job with the same name; NULL: none */
	struct entity own_entity;
	int64_t version;
	enum turn turn;
	enum outcome outcome;
	struct claim *claim;    /* NULL: left out */
	struct host_item *run;  /* NULL: its handler does not run */
	struct call *call;      /* that it belongs to; NULL: it ends with its command */
	struct open_span *span; /* owned; NULL: it is not traced */
	struct lease *lease;
	struct job *prev, *next;
};

static inline bool job_holds_lease(const struct job *job)
{
	return job->lease != NULL && job->lease->is_taken;
}

#define JOBS_EACH(each, jobs, n)                                                 \
	for (struct job *const *at_ = (jobs), *const *end_ = at_ + (n), *(each); \
		at_ < end_ && ((each) = *at_, true); at_++)

/* Finds the counters of the routes. */
void job_context_count(struct job_context *context, struct stats *stats);
void job_context_done(struct job_context *context);

/* Decodes properties and body of a job that has its item, and finds its origin and its route. */
void job_read(struct job_context *context, struct job *job);
/* Does that, gives a delivery's key the form of the database, and begins its span. */
void job_begin(struct job_context *context, struct job *job);
/* Ends the span, when the job has its outcome. */
void job_end(struct job_context *context, const struct job *job);
/* Frees what a job owns. */
void job_done(struct job *job);

/* As key_extract and fingerprint_compute, by its route and in the form of the database.  A
 * fingerprint that cannot be made is that of fingerprint_of_unusable. */
enum key_result job_find_key(
	const struct job_context *context, const struct job *job, struct buf *ret, struct err *err);
bool job_find_fingerprint(
	const struct job_context *context, const struct job *job, struct buf *ret, struct err *err);

/* Appends the key that it has without a route, if any. */
void job_add_preliminary_key(
	const struct job_context *context, const struct job *job, struct buf *out);
/* Adds its fingerprints by the rules that the consumer had earlier. */
void job_add_former_fingerprints(
	const struct job_context *context, const struct job *job, struct array *out);

/* Counts an outcome for the worker and for the route. */
void job_count(const struct job_context *context, const struct config_route *route,
	enum stats_counter counter);

/* Tells job->run, which is set, what the handler is to know. */
void job_fill_item(struct job *job);
/* After the handler was called for it.  may_commit: its claim learns the outcome. */
void job_read_item(struct job *job, bool may_commit);

/* The beginning of a parking: all that is known of the message. */
struct park job_to_park(const struct job *job);

/* Logs an event of a message, with its key, ids and traceparent. */
void job_log(enum log_level level, const char *event, const struct job *job, const char *reason,
	const char *detail);
/* The same for a message that is no job. */
void worker_log(enum log_level level, const char *event, struct bytes key, const struct message *m,
	uint32_t attempt, const char *reason, const char *detail);

#endif
