/* SPDX-License-Identifier: MIT */
/* Decides what happens to deliveries and parked messages: which task a free worker gets, and which
 * message is charged with the death of a worker.  No file of this folder does I/O. */
#ifndef INBOXD_CONSUMER_FLOW_FLOW_H
#define INBOXD_CONSUMER_FLOW_FLOW_H

#include "consumer/flow/dispatch.h"
#include "consumer/flow/window.h"
#include "consumer/limits/limits.h"
#include "ipc/control.h"

/* ---- tasks.c --------------------------------------------------------------------------------- */

enum { IDLE_AFTER_MS = 10000 }; /* So long after its last work, a consumer is idle. */

/* Holds what the choice of the next task remembers. */
struct tasks {
	const struct config_consumer *config;
	struct dispatch dispatch;
	uint64_t retry_at_ms;     /* Says when a worker should next look for a due retry. */
	uint64_t last_summary_ms; /* Says when the last summary came, or is 0 before the first. */
	uint64_t idle_at_ms;    /* The consumer is idle from then on; 0 before the first summary. */
	bool is_behind;         /* Retries were due at the last summary, or were taken since. */
	uint64_t look_at_ms;    /* Unless a summary comes first, retry_at_ms is this; 0: no time. */
	uint64_t last_batch_us; /* Holds the duration of the last batch. */
	struct crash *crashes;  /* They are owned until the database has counted them. */
	bool has_older_retry;   /* A due parked message is older than all deliveries. */
	/* Messages that were parked under other rules are read again at readmit_at_ms, unless 0. */
	uint64_t readmit_at_ms;
	bool has_other_rules; /* Messages that were parked under other rules block all work. */
	bool has_readmitted;  /* The first round of rereading parked messages is over. */
	bool was_retry;       /* The last task was a retry, so deliveries are next. */
	/* Delays the next look for retries, after looks that have found none. */
	uint32_t futile_ms;

	bool parks_all;               /* Deliveries are only parked; see config_parks_all. */
	uint64_t deliveries_until_ms; /* Until then, deliveries go before retries. */
	uint64_t expected_until_ms;   /* Until then, retries wait for further deliveries. */
};

struct task_facts {
	uint64_t now_ms, exact_us; /* Both times are copied from struct limit_facts. */
	const struct window *window;
	struct limit limit;
	struct worker_counts workers;
	struct batch_wish wish; /* Says how the free worker runs batches. */
	bool has_calls;         /* The free worker has calls in flight. */
	uint64_t n_queued;      /* Counts the queue's ready messages, or is STATS_UNKNOWN. */
	bool may_read;          /* The consumer has room for more deliveries. */
	bool is_large_held;     /* Nothing is read until a worker takes the large message. */
	bool must_wake;         /* A summary is due: see limits.wake_since_ms, and standby.h. */
	bool is_draining;
	uint64_t drain_tag; /* Holds the first delivery tag that belongs to the drain. */
};

struct assignment {
	enum task task;
	struct delivery *first; /* TASK_BATCH, TASK_CALLS and TASK_PARK begin with `first`. */
	uint32_t limit;         /* Limits the messages of TASK_BATCH, TASK_CALLS and TASK_RETRY. */
	struct crash *crash;    /* Points to the crash that TASK_CRASH records. */
	bool runs_handler;      /* The task counts against `rate`. */
};

void tasks_init(struct tasks *s, const struct config_consumer *config);
void tasks_done(struct tasks *s);
/* Chooses the task of a free worker.  The caller must give that task to the worker. */
struct assignment tasks_next(struct tasks *s, const struct task_facts *f);
/* Says whether a task must not wait for the end of a lock that keeps all workers busy: the parking
 * of messages that the queue would drop, or a delivery without an entity that is older than the
 * running one. */
bool tasks_need_worker(const struct window *w, uint64_t running_tag);
/* Returns when a free worker may get a task without an event. */
uint64_t tasks_next_ms(const struct tasks *s, uint64_t now_ms);
/* Says whether a worker would begin now rather than wait for more deliveries.  One must be
 * ready. */
bool tasks_is_due(const struct tasks *s, const struct task_facts *f);
/* Says whether a drain must still park a message that the queue would soon drop. */
bool tasks_must_park_in_drain(const struct task_facts *f);
/* Notes that a worker has sent outcomes or has died.  The worker must still have its task. */
void tasks_end_batch(
	struct tasks *s, const struct worker_process *p, bool has_conflict, uint64_t now_us);

/* ---- retry_tasks.c --------------------------------------------------------------------------- */

/* Says whether the free worker should look for a parked message that is due. */
bool tasks_may_retry(const struct tasks *s, const struct task_facts *f);
/* Returns how many parked messages the free worker may take. */
uint32_t tasks_retry_limit(const struct tasks *s, const struct task_facts *f);
/* Notes that a retry is due after in_ms.  UINT64_MAX changes nothing. */
void tasks_retry_in(struct tasks *s, uint64_t in_ms, uint64_t now_ms);
void tasks_note_summary(struct tasks *s, const struct summary *summary, uint64_t now_ms);
/* Notes the end of a batch or a retry.  The worker must still have its task. */
void tasks_note_duration(struct tasks *s, const struct worker_process *p, uint64_t now_ms);
/* Notes that a delivery was parked to let others pass, so these go before retries for a moment. */
void tasks_note_set_back(struct tasks *s, uint64_t now_ms);
/* Notes that a worker has taken n due messages. */
void tasks_note_taken(struct tasks *s, uint32_t n, uint64_t now_ms);
/* Notes the answer to TASK_RETRY, TASK_CRASH or TASK_SUMMARY, before workers_end_task. */
void tasks_note_answer(struct tasks *s, struct worker_process *p, enum outcome v,
	uint64_t due_in_ms, uint64_t now_ms);
/* Notes that the call of a retry has ended. */
void tasks_note_retry_call(
	struct tasks *s, struct retry_ref retry, enum outcome v, uint64_t now_ms);
/* Notes a crash if the dead worker had taken a retry.  The worker must still have its task. */
void tasks_note_death(struct tasks *s, const struct worker_process *p, bool timed_out,
	const char *detail, uint64_t now_ms);

/* ---- worker_death.c -------------------------------------------------------------------------- */

struct death {
	bool had_one;     /* The worker had a batch of one message. */
	bool handler_ran; /* The handler had begun for the worker's task. */
	bool timed_out;
	bool follows_failure; /* The message had failed before: see crash_note_failure. */
	uint64_t late_tag;    /* Names the delivery that has used up its own time, or is 0. */
	char detail[128];     /* Says how the worker ended, and is stored with a crash. */
	struct bytes report;  /* The worker's crash report is borrowed. */
};

/* Describes a death that CONTROL_GONE reports.  The worker must still have its task. */
struct death death_of(const struct worker_process *p, const struct control *m);
/* Ends the run of a delivery that is not large.  A message that ran alone is charged with the
 * crash, if its handler had begun, and so is one that has used up its own time.  Otherwise the
 * messages of a batch run again one by one.  A failure before the death takes the crash's place. */
void death_charge(const struct death *death, struct window *w, struct delivery *d, uint64_t now_ms);

#endif
