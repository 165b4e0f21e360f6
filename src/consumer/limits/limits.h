/* SPDX-License-Identifier: MIT */
/* Everything that limits how much work a consumer takes.  Each cause has one function that returns
 * a struct limit.  The rest of the consumer tells the causes what has happened, but decides only by
 * the result of limits_strictest.  A new cause needs its function, and a line in that list. */
#ifndef INBOXD_CONSUMER_LIMITS_LIMITS_H
#define INBOXD_CONSUMER_LIMITS_LIMITS_H

#include "config/config.h"
#include "consumer/limits/breaker.h"
#include "consumer/workers/workers.h"

/* Times at which the loop must run without an event use UINT64_MAX for "never". */
static inline uint64_t earlier(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

/* A time that has passed needs no timer: what was due at that time waits for an event now. */
static inline uint64_t if_future(uint64_t now_ms, uint64_t t)
{
	return t > now_ms ? t : UINT64_MAX;
}

/* Says which deliveries a worker may get.  Each level includes the levels before it. */
enum allowed {
	/* A message is always parked if it has ended its worker, or may soon be dropped. */
	ALLOW_NEAR_LIMIT,
	ALLOW_LARGE,   /* A large message, which blocks the connection, may be parked. */
	ALLOW_WAITING, /* Messages may be parked to wait for their group, or to be debounced. */
	ALLOW_ALL,
};

struct limit {
	enum allowed deliveries;
	uint32_t room;       /* Limits the messages that the next task gives to the handler. */
	bool holds_retries;  /* No parked message may run. */
	enum lane last_lane; /* Names the last class of parked messages that may run. */
	uint16_t prefetch;   /* Limits the deliveries requested from the broker, and may be 0. */
	uint16_t cap;        /* Lowers the prefetch further, but only where that is safe. */
	bool is_all_or_none; /* Any prefetch other than 0 is raised to the configured one. */
	bool holds_widening; /* The consumer must not raise its prefetch while it has deliveries. */
	bool is_tentative; /* The consumer asks for a message only to see whether work succeeds. */
	uint64_t until_ms; /* Says when the limit may change without an event. */
	struct limit_reason {
		enum consumer_state state;
		const char *text;   /* The status shows the borrowed text, or no limit if NULL. */
		uint64_t try_at_ms; /* The status shows the time of the next try, unless 0. */
	} reason;
};

/* Each limit_of_ function begins with NO_LIMIT, and tightens some members. */
#define NO_LIMIT                                 \
	((struct limit){.deliveries = ALLOW_ALL, \
		.room = UINT32_MAX,              \
		.last_lane = LANE_DELAYED,       \
		.prefetch = UINT16_MAX,          \
		.cap = UINT16_MAX,               \
		.until_ms = UINT64_MAX})

/* Holds what the limits need to know about the rest of the consumer. */
struct limit_facts {
	uint64_t now_ms;   /* Says when the current step of the loop began. */
	uint64_t exact_us; /* Says when limit_facts_of read the clock. */
	struct worker_counts workers;
	const struct in_flight *calls; /* Lists the free worker's calls in flight, or is NULL. */
	const char *trouble;           /* Says why workers cannot work, and may be NULL. */
	bool has_summary;              /* A worker has sent a summary since the start. */
	size_t n_held;                 /* Counts the deliveries that are not settled. */
	size_t n_to_do;                /* Counts the held deliveries that will not be given back. */
	size_t n_near_limit;  /* Counts the held deliveries that the queue would soon drop. */
	bool is_open;         /* The connection to the broker is open. */
	bool is_consuming;    /* The consumer has sent basic.consume. */
	bool is_accepted;     /* The broker has confirmed basic.consume. */
	bool is_uncounted;    /* A slow start is needless, or the broker forbids it. */
	const char *error;    /* Says why the last connection to the broker failed, or is empty. */
	uint64_t patience_ms; /* Limits how long deliveries are held while no worker is ready. */
};

/* ---- rate_limit.c ---------------------------------------------------------------------------- */

struct rate_limit {
	uint64_t interval_ns; /* Gives the time between two messages, or 0 without `rate`. */
	uint64_t saved_ns;    /* Limits the idle time that is saved up for a burst. */
	uint64_t next_ns;     /* Says when the next message may begin. */
	const void *last;     /* Identifies the worker that got the last messages. */
};

void rate_limit_init(struct rate_limit *p, struct config_rate rate);
void rate_limit_take(struct rate_limit *p, const void *worker, size_t n, uint64_t now_us);
/* Credits the rate limit for n messages that have not reached the handler.  Nothing is credited if
 * another worker has begun since, because the next message would then begin too soon. */
void rate_limit_give_back(struct rate_limit *p, const void *worker, size_t n);
struct limit limit_of_rate(const struct rate_limit *p, const struct limit_facts *f);

/* ---- backpressure.c -------------------------------------------------------------------------- */

struct backpressure {
	uint32_t n_workers;  /* Counts the workers, or with `concurrency` their possible calls. */
	uint32_t cap_ms;     /* Limits the wait, which doubles after each refusal. */
	uint32_t timeout_ms; /* Holds the broker's consumer_timeout, or 0. */
	bool has_calls;      /* The consumer has `concurrency`. */

	uint32_t room;             /* Limits the tasks that run at once; 0 means no limit. */
	uint64_t until_ms;         /* No message begins before until_ms. */
	uint64_t retries_until_ms; /* No retry begins before retries_until_ms. */
	uint32_t own_ms;     /* Holds the current backoff, which a successful message resets. */
	uint32_t n_done;     /* Counts the messages done since the last wait, up to n_workers. */
	bool awaits_answer;  /* No message has ended since the last wait for the busy service. */
	bool has_given_back; /* Deliveries were given back, and no message was done since. */
	char reason[STATS_TEXT_MAX];
};

/* Notes that the service has refused a message, and returns when the wait ends.  is_repeated says
 * that the message was parked after an earlier refusal.  The service may refuse only that message,
 * so deliveries wait only if the next delivery is refused, too. */
uint64_t backpressure_refused(
	struct backpressure *h, uint64_t least_ms, bool is_repeated, uint64_t now_ms);
/* Notes that a message has ended without a refusal. */
void backpressure_answered(struct backpressure *h, bool is_done, uint64_t now_ms);
/* Returns true if the oldest delivery would come near the broker's timeout during the wait.  The
 * caller must then give back all deliveries. */
bool backpressure_gives_back(struct backpressure *h, uint64_t received_at_ms, uint64_t now_ms);
struct limit limit_of_backpressure(const struct backpressure *h, const struct limit_facts *f);

/* ---- slow_start.c ---------------------------------------------------------------------------- */

struct slow_start {
	uint16_t prefetch, n_workers;
	bool keeps_order;
	uint64_t started_ms; /* Says when the consumer process started. */
	uint32_t n_broken;   /* Counts the connections in a row that a message may have ended. */
	bool has_lasted;     /* An earlier connection has finished its slow start. */
	bool is_at_risk;     /* Messages of the queue may have few deliveries left. */
	size_t n_unparked;   /* Counts the latest connection's messages near the limit. */

	/* The members below describe the current connection to the broker. */
	bool is_over, has_delivery, has_settled;
	bool is_near;       /* The last delivery was near the queue's delivery limit. */
	bool is_returned;   /* The queue had delivered the last message before. */
	bool has_gathered;  /* All deliveries that the present prefetch allows have arrived. */
	uint64_t asked_ms;  /* Says when the last delivery came, or the prefetch last grew. */
	uint64_t begun_ms;  /* Says when the broker confirmed basic.consume, and is 0 before. */
	uint64_t active_ms; /* Holds the time of basic.consume, its answer, or the last message. */
};

void slow_start_note_delivery(
	struct slow_start *p, bool is_returned, bool is_near_limit, uint64_t now_ms);
/* Notes the delivery count of the last message that any daemon has parked near the limit. */
void slow_start_note_risk(struct slow_start *p, uint32_t deliveries, uint32_t limit);
void slow_start_note_settled(struct slow_start *p, uint64_t now_ms);
/* The broker closes a connection with an internal error when it cannot deliver a message. */
void slow_start_connection_ended(struct slow_start *p, bool by_internal_error, uint64_t now_ms);
void slow_start_update(struct slow_start *p, const struct limit_facts *f);
struct limit limit_of_slow_start(const struct slow_start *p, const struct limit_facts *f);

/* ---- pace.c ---------------------------------------------------------------------------------- */

struct pace {
	uint16_t cap; /* Says how many deliveries fit the work, or is 0 with a fixed prefetch. */
	uint16_t least, first, most; /* The cap begins at `first`, and stays within the others. */
	uint32_t period_ms;          /* The consumer holds the work of one period. */
	uint64_t since_ms;           /* Says when the measurement began, or is 0 while idle. */
	uint64_t n_before;           /* Holds n_settled as it was at since_ms. */
};

void pace_init(struct pace *p, const struct config_consumer *config);
/* n_settled counts all deliveries that were ever settled.  n_blocked counts the held deliveries
 * that cannot run now, such as copies and busy keys. */
void pace_update(struct pace *p, uint64_t n_settled, size_t n_blocked, const struct limit_facts *f);
struct limit limit_of_pace(const struct pace *p, const struct limit_facts *f);

/* ---- pause.c --------------------------------------------------------------------------------- */

struct pause {
	const char *queue;
	struct stats_slot *slot;
	bool is_on;          /* No work is possible, but the broker still has our consumer. */
	bool awaits_success; /* No worker was ready, and no worker has finished work since. */
	uint64_t no_worker_since_ms;      /* Says since when no worker is ready, or is 0. */
	char by_operator[STATS_TEXT_MAX]; /* Says who paused the consumer and why, or is empty. */
	uint64_t read_at_ms;              /* Says when a worker last read the operator's pause. */
	uint8_t flags; /* Holds those of the last summary, which say what a gap holds back. */
};

enum pause_action {
	PAUSE_NONE,
	PAUSE_ENDED,     /* The pause is over, and the broker still has our consumer. */
	PAUSE_WAIT,      /* Keep the deliveries, and send neither basic.consume nor basic.cancel. */
	PAUSE_GIVE_BACK, /* Close the connection, so that other daemons get the messages. */
};

/* Logs and counts a pause that begins.  is_full says that parked.max is reached. */
enum pause_action pause_update(struct pause *p, bool is_full, const struct limit_facts *f);
/* Stores by_operator as a worker has read it, and logs a change. */
void pause_note_operator(struct pause *p, struct bytes text, uint64_t now_ms);
struct limit limit_of_operator(const struct pause *p, const struct limit_facts *f);
struct limit limit_of_gap(const struct pause *p, const struct limit_facts *f);
struct limit limit_of_parked_max(bool is_full, const struct limit_facts *f);
struct limit limit_of_outage(const struct pause *p, const struct limit_facts *f);

/* ---- limits.c -------------------------------------------------------------------------------- */

/* Holds what the consumer has last seen of the circuit breaker of a route. */
struct route_watch {
	struct stats_breaker *breaker;
	bool is_open;
};

struct limits {
	const struct config_consumer *config;
	struct stats_slot *slot;
	struct pause pause;
	struct breaker breaker;
	struct route_watch *routes;       /* Is owned, and NULL before limits_watch_routes. */
	char open_routes[STATS_TEXT_MAX]; /* Names them for the status, or is empty. */
	struct backpressure backpressure;
	struct slow_start slow_start;
	struct rate_limit rate_limit;
	uint32_t refused_groups; /* Counts the groups that were refused since the last success. */
	struct pace pace;
	uint64_t hold_log_at_ms; /* Says until when short backpressure is logged at level debug. */
	uint64_t wake_since_ms;  /* Unless 0, retries that have failed since then run now. */
	int64_t resumed_at;      /* Holds consumer.resumed_at as of the last summary. */
};

void limits_init(struct limits *t, const struct config_consumer *config, struct stats_slot *slot,
	uint64_t now_ms);
void limits_watch_routes(struct limits *t, struct stats *stats);
void limits_done(struct limits *t);
/* Advances the slow start and the pause.  The loop calls this function once in each step. */
enum pause_action limits_update(struct limits *t, const struct limit_facts *f, bool is_draining);

/* Ends the pause of the queue, and lets each route with an open breaker make its next call. */
void limits_start_afresh(struct limits *t);
/* Takes consumer.resumed_at from a summary. */
void limits_note_resumed(struct limits *t, int64_t resumed_at, bool is_first);

/* Notes that a worker has got deliveries, which may test an open breaker. */
void limits_note_delivery_task(struct limits *t);
struct limit limits_strictest(const struct limits *t, const struct limit_facts *f);

/* Notes the outcome of a delivery.  The tag is 0 if the connection of the delivery has ended. */
void limits_note_outcome(struct limits *t, uint64_t tag, enum outcome v, uint64_t now_ms);
/* Notes the outcome of the first attempt of a delayed message. */
void limits_note_delayed(struct limits *t, enum outcome v, uint64_t now_ms);
/* Notes the answer to a task that has no deliveries. */
void limits_note_answer(struct limits *t, bool is_retry, enum outcome v, uint64_t now_ms);
/* Compares the parked messages with parked.max.  `counted` replaces the consumer's own count,
 * unless the value is PARKED_NOT_COUNTED. */
void limits_check_parked(struct limits *t, uint32_t counted);
/* Notes and logs a frame FROM_HELD_BACK. */
void limits_note_refusal(struct limits *t, const struct notice *m, uint64_t now_ms);
/* Notes a frame FROM_GROUP_HELD, which counts as a refusal if several groups have had one. */
void limits_note_group_refusal(struct limits *t, const struct notice *m, uint64_t now_ms);
void limits_connection_ended(struct limits *t, bool by_internal_error, uint64_t now_ms);

#endif
