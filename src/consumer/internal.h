/* SPDX-License-Identifier: MIT */
/* The state of a consumer process, and the parts of one step of its loop.  Only the files beside
 * this header see the whole state. */
#ifndef INBOXD_CONSUMER_INTERNAL_H
#define INBOXD_CONSUMER_INTERNAL_H

#include "consumer/broker/confirmed.h"
#include "consumer/broker/broker.h"
#include "consumer/broker/journal.h"
#include "consumer/broker/resize.h"
#include "consumer/broker/standby.h"
#include "consumer/flow/catch_up.h"
#include "consumer/flow/scaling.h"

/* ---- status.c -------------------------------------------------------------------------------- */

enum { RATE_SAMPLES = 10 };

/* Measures how fast a counter has grown in the last ten seconds.  The struct begins as {0}. */
struct rate {
	struct rate_sample {
		uint64_t at_ms, count;
	} samples[RATE_SAMPLES];
	uint64_t n; /* Counts all samples taken. `samples` is a ring of the newest. */
	uint64_t per_minute;
};

struct status {
	const struct config_consumer *config;
	struct stats_slot *slot;
	struct rate rate;
	struct rate_sample backlog; /* Its count is 0 while there is nothing to compare with. */
	uint64_t waiting_since_ms; /* Since then messages wait, and none was done; 0: none waits. */
	uint64_t usual_ms;         /* Holds the duration of the last task that was done. */
	bool is_failing;           /* Then only work that is done counts as progress. */
	uint64_t blocked_until_ms; /* Until then the consumer counts as failing. */
	uint64_t slow_log_at_ms, summary_at_ms;
	uint32_t late_s; /* Says how overdue the oldest due message was at summary_at_ms. */
	struct catch_up catch_up;
	uint64_t expiry_at_ms; /* Holds the last result of catch_up, or the start. */
};

struct status_facts {
	struct limit_reason reason;
	bool is_draining;
	uint64_t n_queued;      /* Counts the queue's ready messages, or is STATS_UNKNOWN. */
	uint64_t running_us;    /* Says how long the oldest task has been running. */
	uint64_t last_batch_us; /* Holds the duration of the last batch. */
	uint64_t oldest_ms;     /* These three are for struct catch_up_facts. */
	bool has_room, is_shared;
};

/* Returns the growth per minute.  The function must be called at least about once a second. */
uint64_t rate_update(struct rate *r, uint64_t count, uint64_t now_ms);
void status_update(struct status *r, const struct limit_facts *state, const struct status_facts *f);
/* Notes that a message is done, or waits on purpose.  since_us is the begin of its work, or 0. */
static inline void status_note_progress(struct status *r, uint64_t since_us, uint64_t now_ms)
{
	if (since_us != 0 || !r->is_failing)
		r->waiting_since_ms = 0;
	if (since_us != 0)
		r->blocked_until_ms = 0;
	if (since_us != 0 && since_us / 1000 <= now_ms)
		r->usual_ms = now_ms - since_us / 1000;
}
/* Corrects that for a task that has ended with a wait for a lock: its work was done before. */
void status_note_lock(struct status *r, const struct status *before, uint64_t since_us);
/* Notes the outcome of a message that had waited for its time or its group. */
void status_note_delayed(struct status *r, enum outcome v, uint64_t since_us, uint64_t now_ms);
void status_note_summary(struct status *r, uint8_t flags, uint32_t late_s, uint64_t now_ms);

/* ---- consumer.c ------------------------------------------------------------------------------ */

struct consumer {
	const struct config_consumer *config;
	struct stats *stats;
	struct stats_slot *slot;
	sd_event *event;
	int control_fd;
	struct watch control;
	bool stop_requested; /* A signal has asked the process to stop. */

	struct connection connection;
	struct confirmed confirmed;
	uint32_t orderly_end; /* Is n_ended after the last close that has lost no outcome. */
	struct resize resize;
	struct standby standby;
	struct incoming incoming;
	struct large large;
	struct stream stream;
	struct journal *journal; /* `journal` is NULL without the option. */
	struct journal_state journal_state;
	struct window window;
	struct workers workers;
	struct tasks tasks;
	struct scaling scaling;
	struct limits limits;
	struct status status;

	uint64_t now_us; /* Says when the current step of the loop began. */
	bool is_draining;
	uint64_t drain_until_ms;
	uint64_t drain_log_at_ms; /* Says when the log next reports a wait for programs. */
	uint64_t drain_tag;       /* Holds the first delivery tag that belongs to the drain. */
	bool has_more;            /* The last step has left input from the broker unread. */
};

/* ---- deliveries.c ---------------------------------------------------------------------------- */

/* Collects what the limits depend on. */
struct limit_facts limit_facts_of(const struct consumer *c);
/* Collects what the next task depends on, for the free worker p, or for any worker if p is NULL. */
struct task_facts task_facts_of(const struct consumer *c, const struct worker_process *p);

void deliveries_receive(struct consumer *c, uint64_t now_ms);
/* Returns when deliveries_receive must run again without an event. */
uint64_t deliveries_next_ms(const struct consumer *c, uint64_t now_ms);
/* Asks the broker for as many deliveries as the limits allow. */
void deliveries_request(struct consumer *c, uint64_t now_ms);
void deliveries_forget_if_lost(struct consumer *c);
/* Sends acks and nacks, and returns when more are due.  A single ack may wait hold_ms. */
uint64_t deliveries_settle(struct consumer *c, uint64_t now_ms, uint64_t hold_ms);
void deliveries_give_back(struct consumer *c, uint64_t now_ms);

/* ---- to_workers.c, from_workers.c ------------------------------------------------------------ */

/* Gives each free worker a task, and returns when to try again without an event. */
uint64_t to_workers_give_tasks(struct consumer *c, uint64_t now_ms);
void from_workers_read(struct consumer *c, uint64_t now_ms);
/* Reads the last frames of the worker that CONTROL_GONE names, and takes back its messages. */
void from_workers_note_death(
	struct consumer *c, const struct control *m, int report_fd, uint64_t now_ms);

#endif
