/* SPDX-License-Identifier: MIT */
/* Whether the consumer must pause, and which state it shows.  It pauses while no worker can work,
 * at parked.max, and when an operator says so. */
#ifndef INBOXD_CONSUMER_LIMITS_PAUSE_H
#define INBOXD_CONSUMER_LIMITS_PAUSE_H

#include "base/bytes.h"
#include "consumer/limits/limits.h"
#include "consumer/workers/workers.h"

struct pause {
	const char *queue;
	struct stats_slot *slot;
	bool is_on;          /* no work is possible; the broker still has our consumer */
	bool awaits_success; /* paused because no worker was ready; none has finished work since */
	uint64_t no_worker_since_ms;      /* 0: a worker is ready */
	char by_operator[STATS_TEXT_MAX]; /* who paused the consumer and why; "": nobody */
	uint64_t read_at_ms;              /* when a worker last read that */
};

/* What the decisions depend on. */
struct pause_facts {
	uint64_t now_ms;
	const struct throttle *throttle;
	struct worker_counts workers;
	const char *trouble; /* why workers cannot work; NULL: none has given a reason */
	bool has_summary;    /* a worker has sent one since the start */
	size_t n_held;       /* deliveries that are not settled */
	size_t n_to_do;      /* those among them that will not be given back */
	bool is_draining;

	/* Of the connection. */
	bool is_open;
	bool is_consuming;    /* basic.consume is sent */
	bool is_accepted;     /* and confirmed */
	const char *error;    /* why the last one failed; "": none did */
	uint64_t patience_ms; /* while it is consuming: how long we may be without a worker */
};

enum pause_action {
	PAUSE_NONE,      /* consume */
	PAUSE_ENDED,     /* consume: the pause is over, and the broker still has our consumer */
	PAUSE_WAIT,      /* keep messages and consumer, and begin no new consumer */
	PAUSE_GIVE_BACK, /* close the connection, so that other daemons get the messages */
};

/* Once in each step, except in a drain.  Logs and counts a pause that begins. */
enum pause_action pause_update(struct pause *p, const struct pause_facts *f);
/* When a pause may begin without an event; UINT64_MAX: no timer is needed. */
uint64_t pause_next_ms(const struct pause *p, uint64_t now_ms);

/* A worker has read who paused the consumer and why; empty: nobody.  Logs a change. */
void pause_note_operator(struct pause *p, struct bytes text, uint64_t now_ms);
bool pause_is_by_operator(const struct pause *p);

struct shown_state {
	enum consumer_state state;
	const char *reason; /* borrowed from the arguments, or constant */
};
struct shown_state pause_state(const struct pause *p, const struct pause_facts *f);

#endif
