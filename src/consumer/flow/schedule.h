/* SPDX-License-Identifier: MIT */
/* Which task a free worker gets: a summary, the count of a crash, a retry, or deliveries.  Knows
 * when retries and summaries are due, and keeps the crashes that are still to be counted.  Pure. */
#ifndef INBOXD_CONSUMER_FLOW_SCHEDULE_H
#define INBOXD_CONSUMER_FLOW_SCHEDULE_H

#include "consumer/flow/dispatch.h"
#include "consumer/limits/rate_limit.h"
#include "consumer/limits/limits.h"
#include "consumer/flow/window.h"
#include "consumer/workers/workers.h"

struct schedule {
	const struct config_consumer *config;
	struct dispatch dispatch;
	struct pace pace;
	uint64_t retry_at_ms;     /* when a worker should look for a parked message that is due */
	uint64_t last_summary_ms; /* when a worker last sent a summary; 0: none has */
	uint64_t last_batch_us;   /* how long it took */
	struct crash *crashes;    /* owned; those that are not counted in the database yet */
	bool has_older_retry;     /* a parked message is due that is older than all deliveries */
	uint64_t readmit_at_ms;   /* when to readmit more messages of other rules; 0: none wait */
	bool has_other_rules;     /* see SUMMARY_OTHER_RULES */
	bool has_readmitted;      /* a first part; mostly that is all, so other work waits for it */
	bool was_retry;           /* the last work given was a retry: a delivery is next */
};

/* What the decisions depend on. */
struct schedule_facts {
	uint64_t now_ms;   /* when the step began */
	uint64_t exact_us; /* the present moment, for the waits of batches */
	const struct window *window;
	const struct throttle *throttle;
	struct worker_counts workers;
	enum batching batching;        /* of the free worker */
	const struct in_flight *calls; /* likewise; NULL: it has none */
	uint64_t n_queued;             /* ready in the broker, as it said last; or STATS_UNKNOWN */
	bool may_read;                 /* there is room for more from the broker */
	bool is_large_held;            /* nothing is read before a worker has the large message */
	bool is_paused;                /* by an operator */
	bool is_draining;
	uint64_t drain_tag; /* deliveries from this one on have come during the drain */
};

struct assignment {
	enum task task;         /* TASK_NONE: nothing for now */
	struct delivery *first; /* of TASK_BATCH, TASK_CALLS and TASK_PARK */
	uint32_t limit;         /* of the first two: at most so many deliveries */
	struct crash *crash;    /* of TASK_CRASH */
	enum lane last;         /* of TASK_RETRY */
	bool is_paced;          /* a handler may run for it */
};

void schedule_init(struct schedule *s, const struct config_consumer *config);
void schedule_done(struct schedule *s);

/* The task for a free worker.  The caller must give it. */
struct assignment schedule_next(struct schedule *s, const struct schedule_facts *f);
/* The worker has got a task; it counts against the rate. */
void schedule_note_given(struct schedule *s, const struct worker_process *p,
	const struct assignment *a, uint64_t now_us);
/* Whether a message with this outcome does not count against the rate after all. */
bool schedule_is_free(const struct schedule *s, enum outcome v);
/* When a free worker may get a task without an event; UINT64_MAX: no timer is needed. */
uint64_t schedule_next_ms(const struct schedule *s, uint64_t now_ms);

/* There are ready deliveries.  Whether a worker would begin them now, without waiting for more. */
bool schedule_is_due(const struct schedule *s, const struct schedule_facts *f);
/* Whether a drain must still park a message that the queue would soon drop. */
bool schedule_must_park_in_drain(const struct schedule_facts *f);

/* A worker has sent a summary with these flags. */
void schedule_note_summary(struct schedule *s, uint8_t flags, uint64_t now_ms);
/* A retry is due in so many ms; UINT64_MAX: none is known. */
void schedule_retry_in(struct schedule *s, uint64_t in_ms, uint64_t now_ms);

/* Call these before workers_end_task.  The worker has sent outcomes or died: */
void schedule_end_batch(struct schedule *s, const struct worker_process *p, bool has_failed,
	bool has_conflict, uint64_t now_us);
/* It has answered a retry, the count of a crash, or the request for a summary. */
void schedule_note_answer(struct schedule *s, struct worker_process *p, enum outcome v,
	uint64_t due_in_ms, uint64_t now_ms);
/* The call of a retry has ended. */
void schedule_note_retry_call(
	struct schedule *s, int64_t parked_id, int64_t token, enum outcome v, uint64_t now_ms);
/* It has died.  If it had taken a retry, that is a crash with this detail. */
void schedule_note_death(struct schedule *s, const struct worker_process *p, bool timed_out,
	const char *detail, uint64_t now_ms);

#endif
