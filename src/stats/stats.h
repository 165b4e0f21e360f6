/* SPDX-License-Identifier: MIT */
/* Counters in shared memory, with one slot for each process.  A process writes its own slot; the
 * janitor also writes what it counts for a consumer.  The service's group may read them, so no
 * text in them quotes a message.  A slot belongs to a place (consumer "orders", its worker 2), not
 * to a pid: counters go on over a restart. */
#ifndef INBOXD_STATS_STATS_H
#define INBOXD_STATS_STATS_H

#include "base/buf.h"
#include "base/err.h"
#include "base/look.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#define STATS_MAGIC UINT32_C(0x696e6278)
#define STATS_VERSION 30
#define STATS_SLOTS 1024
#define STATS_ROUTES 1024
#define STATS_BUILDS 512
#define STATS_OWN 512
#define STATS_SCHEDULES 256
#define STATS_WARNINGS 64
#define STATS_NAME_MAX 128
#define STATS_TEXT_MAX 512
#define STATS_UNKNOWN UINT64_MAX /* a gauge that has no value now */

enum stats_role {
	STATS_FREE,
	STATS_SUPERVISOR,
	STATS_CONSUMER,
	STATS_WORKER,
	STATS_PUBLISHER,
	STATS_JANITOR,
	STATS_WEB,
	STATS_TRACER,
	STATS_OBSERVER,
};

/* What is counted.  Gauges are set, the others only grow. */
enum stats_counter {
	STATS_processed,              /* messages whose work was committed, */
	STATS_unkeyed,                /* and such messages without a key */
	STATS_duplicates_redelivered, /* copies of done messages: the broker delivered them again,
				       */
	STATS_duplicates_republished, /* the publisher sent them again, */
	STATS_duplicates_concurrent,  /* or they came while the first copy was running */
	STATS_mismatches,             /* parked: the key is known with other content */
	STATS_rejected,               /* parked: no usable key, too large or undecodable */
	STATS_failed,                 /* parked as failed by the handler */
	STATS_unresolved,   /* parked: nobody knows whether the effect outside has happened */
	STATS_stale,        /* skipped: the entity has a newer version */
	STATS_behind,       /* parked behind an older message of the entity */
	STATS_delayed,      /* parked until the time of not_before */
	STATS_same_version, /* of the stale ones: the entity has this very version */
	STATS_retried,      /* parked until the next attempt */
	STATS_crashed,      /* attempts that ended with their worker or session */
	STATS_timed_out,    /* attempts that took too long */
	STATS_ignored,      /* by their route */
	STATS_superseded,   /* by a newer message of the entity, with debounce */
	STATS_expired,      /* their deadline had passed */
	STATS_waited,       /* attempts that were answered with "wait" */
	STATS_ROUTE_COUNT,  /* the counters above are also kept for each route */
	STATS_unprotected =
		STATS_ROUTE_COUNT, /* attempts whose work did not go through the transaction */
	STATS_on_failure_errors,
	STATS_warned,         /* done, with a warning of the handler */
	STATS_interrupted,    /* attempts that were interrupted after a real commit */
	STATS_joined_rows,    /* committed, of statements that inserted several rows */
	STATS_batch_failures, /* batches that were rolled back and run again */
	STATS_delivered,      /* deliveries received */
	STATS_acked,          /* deliveries acknowledged */
	STATS_pauses,         /* times that the consumer paused */
	STATS_restarts,       /* times that the process was started again after a failure */
	STATS_near_limit,     /* messages parked before they ran, near the queue's delivery limit */
	STATS_held_back,      /* times that a handler has asked to hold back its consumer */
	STATS_skipped,        /* offsets of a stream that were gone before they were read */
	STATS_published,      /* messages of the outbox that the broker has taken */
	STATS_publish_failed, /* attempts to publish one that failed */
	STATS_forgotten,      /* keys older than retention.keep; counted by the janitor */
	STATS_spans_exported, /* spans that the collector has taken */
	STATS_spans_dropped,  /* in the tracer's slot, by whoever drops them */
	STATS_progress,       /* steps of the process's loop; one that hangs makes none */

	/* gauges */
	STATS_FIRST_GAUGE,
	STATS_state = STATS_FIRST_GAUGE, /* of a consumer: enum consumer_state */
	STATS_broker_up,                 /* 1: the consumer is connected */
	STATS_queued,                    /* ready messages in the queue, or STATS_UNKNOWN */
	STATS_batch_ms,                  /* of the last batch, or of a longer one that still runs */
	STATS_in_flight,                 /* deliveries that are not acknowledged */
	STATS_processed_at_s,            /* Unix time of the last commit of work; 0: none */
	STATS_late_s,                    /* for how long the oldest parked message is due */
	STATS_work_left,                 /* queued, in flight, and due */
	STATS_other_rules, /* 1: nothing runs, because of parked messages with other rules */
	STATS_refused,     /* a publisher's messages whose last attempt has failed, up to 1000 */

	/* gauges that the janitor measures, in the slots of consumers */
	STATS_parked_waiting,
	STATS_parked_failed,
	STATS_parked_mismatch,
	STATS_parked_unresolved,
	STATS_parked_delayed,
	STATS_parked_queued,
	STATS_parked_asleep,
	STATS_group_wait_s, /* for how long the oldest message waits for its group */

	/* gauges that are never added up, and so need no STATS_BIT */
	STATS_handler_until_ms, /* monotonic time limit of the running handler; 0: none runs */
	STATS_state_since_s,    /* Unix time at which the state began */
	STATS_acked_per_minute, /* at the speed of the last seconds */
	STATS_error_at_s,       /* Unix time of the slot's error; 0: none */
	STATS_parked,           /* parked messages, up to parked.max, or STATS_UNKNOWN */
	STATS_in_batch,         /* messages in the worker's batch */
	STATS_leaving,          /* why the worker is about to exit: enum leaving */
	STATS_handler_ran,      /* 1: a handler has begun with messages that have no outcome yet */
	STATS_retry,            /* id of the parked message that runs; 0: none */
	STATS_retry_token,      /* the token that it was taken with */
	STATS_counted_by,  /* server process of the session that runs counted messages; 0: none */
	STATS_lease,       /* token of a publisher's lease */
	STATS_stalled,     /* enum publisher_state */
	STATS_readmitting, /* 1: parked messages of other rules are being read again */
	STATS_late_elsewhere, /* 1: the oldest due message is left to a daemon with other rules */
	STATS_parked_due,     /* by the janitor */
	STATS_group_waiting, /* messages that wait for their groups; by the janitor and the consumer
			      */
	STATS_withheld,      /* entries by which a stream has grown without a delivery */
	STATS_opening,       /* enum handler_opening */
	STATS_secrets,       /* a worker's result of config_secrets_stamp */
	STATS_stamp,         /* a consumer's result of consumer_stamp */
	STATS_activity,      /* id of a worker's shared memory: see stats/activity.h */
	STATS_link,          /* enum link_kind of a worker's last login */
	STATS_could_batch,   /* 1: batch.max would let messages share a commit */
	STATS_backlog_grows, /* 1: the queue grows, although nothing holds the consumer back */
	STATS_stalled_s,    /* for how long messages have waited while none was done; 0: not long */
	STATS_caught_up_ms, /* monotonic time up to which the queue is settled; 0: not known */
	STATS_expiry_held_s, /* for how long waiting messages have kept keys; 0: not long */
	STATS_failed_in_row, /* deliveries since the last success that failed, or wait behind one */
	STATS_broken_since_ms, /* monotonic time of the first, if they have paused the queue; or 0
				*/
	STATS_needed_worker,   /* number, from 1, of a worker that should end its wait for a lock */
	STATS_running_tag,     /* of the only delivery to which the handler's time limit applies */
	STATS_can_store,  /* 1: the database has passed inbox_probe_parking, and not failed since */
	STATS_connection, /* These three belong to consumer/broker/confirmed.h. */
	STATS_lost_connection,
	STATS_confirmed_ms,
	STATS_workers,          /* that the consumer wants now */
	STATS_sampled_until_ms, /* Until then, the observer is to measure the next gauge. */
	STATS_locked_workers,   /* of a consumer, that wait for a lock now */
	STATS_sessions,         /* that a worker has */
	STATS_logins,           /* that it is opening */
	STATS_database,         /* These three belong to stats/capacity.h. */
	STATS_capacity,
	STATS_capacity_at_ms,
	STATS_handler_timeout_ms, /* of the worker's present route */
	STATS_doing,              /* enum doing */
	STATS_route,              /* stats_route_number of the message that it runs */
	STATS_awaits_server,      /* 1: it waits for PostgreSQL */
	STATS_handler_waits,      /* how often its handlers have done so */
	STATS_backend,            /* These two are the db_session_id of its session. */
	STATS_mark,
	STATS_changing,   /* in the supervisor's slot; 1: units still end or wait for their start */
	STATS_small_gaps, /* offsets of a stream that were not delivered, but may be no messages */

	/* gauges of a database, in the janitor's slot */
	STATS_database_up, /* 1: the last connection succeeded */
	STATS_inbox_rows,  /* an estimate of PostgreSQL */
	STATS_inbox_bytes, /* with indexes */
	STATS_outbox_rows,
	STATS_outbox_since_s, /* Unix time at which the oldest of them was written; 0: none */
	STATS_unserved,       /* brokers whose messages wait, and for which no publisher works */
	STATS_abandoned,      /* parked messages that wait for a consumer which no daemon runs */
	STATS_gap_since_s,  /* Unix time after which commits are lost; 0: there is no unresolved gap
			     */
	STATS_gap_messages, /* acknowledged messages that are known to be lost */
	STATS_clock_differs_s, /* 0: the clocks of host and server agree well enough */
	STATS_gap_until_s,     /* with STATS_gap_since_s, by whichever process sees the gap */
	STATS_gap_timeouts,    /* that were held */
	STATS_gap_is_partial,  /* 1: more messages may be lost than are known */
	STATS_snapshot_age,    /* of a snapshot that holds back vacuum, in transactions; 0: none */
	STATS_COUNT
};

/* What status and doctor say of the counter `unprotected`, with its value, and what to do. */
#define STATS_UNPROTECTED                   \
	"unprotected: the work of %" PRIu64 \
	" messages did not go through inboxd, so it may be done twice"
#define STATS_UNPROTECTED_NEXT                                                                   \
	"see the event unprotected in the log; let a program connect by PGHOST or DATABASE_URL " \
	"only, and restart the service; if it is meant, set `unprotected: allow`"

#define STATS_WITHHELD "the stream has grown by %" PRIu64 " entries, but none was delivered"
#define STATS_WITHHELD_NEXT                                                               \
	"AMQP 0-9-1 gets no compressed sub-entries, so turn that compression off in the " \
	"publishers; offsets that other clients store also count as entries"

/* Returns the advice for a gap in this database.  The caller frees it. */
char *stats_gap_next(const char *database);

/* Distributions.  Times are observed in microseconds. */
enum stats_histogram {
	STATS_delivery_seconds,    /* from a delivery to its outcome */
	STATS_transaction_seconds, /* from BEGIN to COMMIT */
	STATS_handler_seconds,     /* of the handler, for all messages of a transaction */
	STATS_TIME_COUNT,          /* the histograms above are also kept for each route */
	STATS_batch_messages = STATS_TIME_COUNT, /* messages in a committed transaction */
	STATS_HISTOGRAM_COUNT
};

/* The gauge `doing`, which `inboxctl profile` samples. */
enum doing { DOING_NOTHING, DOING_OWN_WORK, DOING_HANDLER, DOING_OUTSIDE_CALL };

/* The gauge `leaving`. */
enum leaving { LEAVING_NOT, LEAVING_MEMORY, LEAVING_AGE, LEAVING_CHANGED };

/* The gauge `opening`: what a worker has found of its handlers.  A refusal is the slot's error. */
enum handler_opening { OPENING_UNKNOWN, OPENING_DONE, OPENING_REFUSED };

/* The gauge `state`. */
enum consumer_state {
	CONSUMER_STARTING,   /* no worker is ready yet */
	CONSUMER_CONNECTING, /* the broker has not accepted the consumer */
	CONSUMER_CONSUMING,
	CONSUMER_NO_WORKER,    /* no worker can work */
	CONSUMER_PARKED_FULL,  /* parked.max is reached */
	CONSUMER_BREAKER_OPEN, /* that of a route, or the queue is paused for failures */
	CONSUMER_HELD_BACK,    /* the other side of the handler is busy */
	CONSUMER_PAUSING,      /* by an operator, but some work still runs */
	CONSUMER_PAUSED_BY_OPERATOR,
	CONSUMER_DRAINING,
	CONSUMER_STANDBY, /* for `order`, the queue is left to another consumer */
	CONSUMER_NOT_RUNNING,
};

/* This reason for CONSUMER_HELD_BACK has nothing to do with the handler. */
#define STATS_HELD_BY_GAP                                                         \
	"the database may have lost a correction or outcome of parked messages: " \
	"if this lasts a minute, run inboxctl recover, or without a journal "     \
	"inboxctl database resolve"

/* The gauge `stalled`: why a publisher publishes nothing at all. */
enum publisher_state {
	PUBLISHER_WELL,
	PUBLISHER_NO_DATABASE, /* or its statements fail */
	PUBLISHER_NO_BROKER,
	PUBLISHER_BLOCKED,  /* by an alarm of the broker */
	PUBLISHER_NO_LEASE, /* another publisher has it, and does not get on */
	PUBLISHER_NOT_RUNNING,
};

/* Buckets with an upper bound; a last one has what is larger. */
enum { STATS_BUCKETS = 14 };

struct stats_distribution {
	_Atomic uint64_t sum;
	_Atomic uint64_t bucket[STATS_BUCKETS + 1];
};

/* The circuit breaker of a route: see worker/features/breaker.c.  Times are monotonic. */
struct stats_breaker {
	_Atomic uint64_t in_row; /* Counts the messages that have failed since the last success. */
	_Atomic uint64_t since_ms;       /* of the first failure or refusal since then; or 0 */
	_Atomic uint64_t try_at_ms;      /* No outside call is made before. */
	_Atomic uint64_t shown_until_ms; /* If no message fails until then, none waits. */
	_Atomic uint64_t missing_since_ms, missing_at_ms; /* See worker/features/conflict.c. */
};
enum { STATS_BREAKER_FAILURES = 10 };

static inline bool stats_breaker_is_open(const struct stats_breaker *b)
{
	return b->in_row >= STATS_BREAKER_FAILURES;
}

/* A worker's question to the observer: see stats/looks.h. */
enum look_state { LOOK_NONE, LOOK_ASKED, LOOK_TAKEN, LOOK_ANSWERED };
struct stats_look {
	_Atomic uint32_t state;
	_Atomic uint32_t consumer;  /* Is the index of the slot of the worker's consumer. */
	struct db_session_id login; /* Says where the worker has logged in. */
	uint64_t asked_ms;
	struct db_session_id session;
	enum db_interruption cancels;
	struct db_sight sight; /* These two are the answer. */
	enum db_cancellation cancellation;
};

struct stats_slot {
	_Atomic uint32_t role;
	_Atomic int32_t pid;
	_Atomic uint64_t ticket;   /* a worker's: see stats/alone.h */
	_Atomic bool is_running;   /* a worker's: see stats/alone.h */
	char name[STATS_NAME_MAX]; /* of its unit, as the supervisor calls it; written before role
				    */
	_Atomic uint32_t index;    /* of the worker */
	_Atomic uint64_t counter[STATS_COUNT];
	struct stats_distribution histogram[STATS_HISTOGRAM_COUNT];
	struct stats_breaker breaker; /* of a consumer's routes that have no struct stats_route */
	struct stats_look look;
	_Atomic uint32_t rings;       /* of an observer */
	char trouble[STATS_TEXT_MAX]; /* why the process cannot do its work now; "": it can */
	char error[STATS_TEXT_MAX];   /* the last one, also when it is over */
	union {
		char groups[STATS_TEXT_MAX]; /* a consumer's groups that wait longest, by the
						janitor */
	};
};

/* Of all workers of a consumer.  The name "" is for messages without a route. */
struct stats_route {
	_Atomic bool is_taken;
	char consumer[64], name[256]; /* written before that */
	_Atomic uint64_t counter[STATS_ROUTE_COUNT];
	struct stats_distribution histogram[STATS_TIME_COUNT];
	struct stats_breaker breaker;
};

/* Says why a consumer runs this build of a plugin. */
enum build_state {
	BUILD_CURRENT,  /* It is the file in the directory. */
	BUILD_OUTDATED, /* That file or one of its libraries has changed, and is not loaded. */
	BUILD_ROLLED_BACK,
	BUILD_STANDS_IN, /* That file is refused. */
};

struct stats_build {
	_Atomic bool is_taken;
	_Atomic bool is_listed; /* It has run, and the list of builds has it. */
	_Atomic uint32_t state;
	char consumer[64], handler[64], id[16];
	char version[64]; /* by the workers */
	char refusal[384];
};

/* A counter of a plugin, for all workers of a consumer. */
struct stats_own {
	_Atomic uint32_t use; /* enum own_use */
	_Atomic uint64_t value;
	char consumer[64], name[64], help[128];
};
enum own_use { OWN_FREE, OWN_FILLING, OWN_TAKEN };

struct stats_schedule {
	_Atomic uint32_t use;    /* enum own_use */
	_Atomic uint64_t next_s; /* Unix time of the next tick; 0: not known yet */
	char publisher[STATS_NAME_MAX], name[64];
};

/* See stats/warnings.h. */
struct stats_warning {
	_Atomic uint32_t owner; /* number of the slot, from 1; 0: the entry is free */
	_Atomic uint64_t at_s, until_s;
	char event[32], text[STATS_TEXT_MAX];
};

static inline void stats_warning_release(struct stats_warning *w)
{
	w->until_s = 0;
	w->owner = 0;
}

/* Has hashes.  That of the value is too short to give a secret away. */
struct stats_variable {
	uint32_t name;
	uint16_t value;
};
enum { STATS_VARIABLES = 1024 };

struct stats {
	uint32_t magic, version;
	uint64_t life;            /* random: a daemon that is started again has another one */
	_Atomic uint64_t tickets; /* that workers have taken: see stats/alone.h */
	_Atomic uint32_t
		alone;     /* number of the slot, from 1, whose worker is to run alone; 0: none */
	char config[1024]; /* the supervisor's file; written before it has a slot */
	char later[4096];  /* likewise: its further files, each with a line feed behind it */
	char store[1024];  /* likewise: where it keeps builds; "": nowhere */
	/* Likewise: its environment, of which only the first entries fit. */
	struct stats_variable variable[STATS_VARIABLES];
	_Atomic uint32_t n_slots; /* No later slot was ever taken, so those need no memory. */
	struct stats_slot slot[STATS_SLOTS];
	struct stats_route route[STATS_ROUTES];
	struct stats_build build[STATS_BUILDS];
	struct stats_own own[STATS_OWN];
	struct stats_schedule schedule[STATS_SCHEDULES];
	struct stats_warning warning[STATS_WARNINGS];
};

/* Makes an empty map: the file `stats` in a directory, where `inboxctl status` finds it, or
 * without a directory a memfd.  RC_FATAL if the file cannot be written, or belongs to another
 * inboxd that runs. */
enum rc stats_create(
	const char *directory, int *ret_fd, struct stats **ret, struct err *err) MUST_CHECK;
enum rc stats_map(int fd, bool writable, struct stats **ret, struct err *err) MUST_CHECK;
/* Maps the file in a runtime directory for reading.  Returns NULL if that fails for any reason. */
struct stats *stats_try_map(const char *directory);
void stats_unmap(struct stats *s);

/* The slot of a place; NULL: it has none. */
struct stats_slot *stats_slot_find(
	struct stats *s, enum stats_role role, const char *name, uint32_t index);
/* Finds the slot of a place, or takes a free one; NULL when all are taken. */
struct stats_slot *stats_slot_take(
	struct stats *s, enum stats_role role, const char *name, uint32_t index);
void stats_slot_release(struct stats_slot *slot);
/* Adds all counters and histograms of another slot, but no gauges. */
void stats_add_all(struct stats_slot *slot, const struct stats_slot *other);

/* For the supervisor: a consumer has these routes from now on, each name with a NUL.  Those that it
 * had before keep their counters. */
void stats_routes_set(struct stats *s, const char *consumer, struct bytes names);
/* NULL: there was no room for it. */
struct stats_route *stats_route_find(struct stats *s, const char *consumer, const char *name);
/* Routes are numbered from 1, and 0 stands for NULL. */
static inline uint16_t stats_route_number(const struct stats *s, const struct stats_route *r)
{
	return r != NULL ? (uint16_t)(r - s->route + 1) : 0;
}
static inline struct stats_route *stats_route_at(const struct stats *s, uint64_t number)
{
	return number != 0 && number <= STATS_ROUTES ? UNCONST(&s->route[number - 1]) : NULL;
}
/* `name` is NULL for a consumer without routes. */
struct stats_breaker *stats_breaker_find(
	struct stats *s, struct stats_slot *consumer, const char *name);
static inline bool stats_route_is_of(const struct stats_route *r, const char *consumer)
{
	return atomic_load(&r->is_taken) && strcmp(r->consumer, consumer) == 0;
}

/* Notes the environment of this process. */
void stats_note_variables(struct stats *s);
/* Returns whether the noted environment is known to have another value.  NULL stands for none. */
bool stats_variable_differs(const struct stats *s, const char *name, const char *value);

/* For the supervisor: forgets the builds of a consumer, and adds one of them. */
void stats_builds_clear(struct stats *s, const char *consumer);
void stats_build_add(struct stats *s, const char *consumer, const char *handler, const char *id,
	enum build_state state, const char *refusal);
/* NULL: there is none. */
struct stats_build *stats_build_find(
	const struct stats *s, const char *consumer, const char *handler);
void stats_build_set_version(struct stats_build *b, const char *version);
static inline bool stats_build_is_of(const struct stats_build *b, const char *consumer)
{
	return atomic_load(&b->is_taken) && strcmp(b->consumer, consumer) == 0;
}
/* Adds n to a plugin's counter, which is made if it is new.  False: there is no room for it. */
bool stats_own_add(
	struct stats *s, const char *consumer, const char *name, const char *help, uint64_t n);

/* For a publisher: forgets its schedules, and adds one of them.  NULL: there is no room. */
void stats_schedules_clear(struct stats *s, const char *publisher);
struct stats_schedule *stats_schedule_take(
	struct stats *s, const char *publisher, const char *name);
bool stats_schedule_is_shown(const struct stats *s, const struct stats_schedule *each);

/* Whether a slot counts for a place: the place's own, and for a consumer those of its workers. */
bool stats_belongs_to(const struct stats_slot *slot, const struct stats_slot *place);
/* The sum of a set of counters, made by STATS_BIT, over the slots that belong to a place. */
uint64_t stats_sum(const struct stats *s, const struct stats_slot *place, uint64_t counters);
#define STATS_BIT(counter_) (UINT64_C(1) << STATS_##counter_)
#define STATS_DUPLICATES                                                         \
	(STATS_BIT(duplicates_redelivered) | STATS_BIT(duplicates_republished) | \
		STATS_BIT(duplicates_concurrent))
_Static_assert(STATS_handler_until_ms <= 64, "counters do not fit into a set of bits");

/* The same for a histogram.  Each bucket includes those before it, so the last one has the count.
 */
struct stats_buckets {
	uint64_t sum, up_to[STATS_BUCKETS + 1];
};
void stats_add_buckets(struct stats_buckets *b, const struct stats_distribution *d);
struct stats_buckets stats_sum_buckets(
	const struct stats *s, const struct stats_slot *place, enum stats_histogram h);

/* Texts are stored as one line. */
void stats_set_trouble(struct stats_slot *slot, const char *text);
void stats_set_groups(struct stats_slot *slot, const char *text);
/* Describes an old snapshot in the `trouble` of a janitor. */
void stats_set_snapshot(struct stats_slot *slot, const char *text);
#define STATS_SNAPSHOT_NEXT \
	"let a backup finish; end a forgotten transaction, or drop an unused slot"
void stats_set_error(struct stats_slot *slot, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));
/* Sets a consumer's state and its trouble.  The time of a change is noted. */
void stats_set_state(struct stats_slot *slot, enum consumer_state state, const char *trouble);

/* "consumer" */
const char *stats_role_name(enum stats_role role);
/* Whether the process of a slot runs. */
bool stats_is_alive(const struct stats_slot *slot);
enum consumer_state stats_state(const struct stats_slot *slot);
const char *stats_state_name(enum consumer_state state);
/* Whether a consumer does what it was asked to do. */
static inline bool stats_state_is_well(enum consumer_state state)
{
	return state == CONSUMER_CONSUMING || state == CONSUMER_STANDBY ||
		state == CONSUMER_HELD_BACK || state == CONSUMER_PAUSING ||
		state == CONSUMER_PAUSED_BY_OPERATOR;
}

static inline void stats_add(struct stats_slot *slot, enum stats_counter c, uint64_t n)
{
	atomic_fetch_add_explicit(&slot->counter[c], n, memory_order_relaxed);
}

static inline void stats_set(struct stats_slot *slot, enum stats_counter c, uint64_t v)
{
	atomic_store_explicit(&slot->counter[c], v, memory_order_relaxed);
}

static inline uint64_t stats_get(const struct stats_slot *slot, enum stats_counter c)
{
	return atomic_load_explicit(&slot->counter[c], memory_order_relaxed);
}

/* Says whether the breaker of a route is open, and the consumer still takes messages. */
static inline bool stats_has_broken_route(const struct stats_slot *slot)
{
	return stats_get(slot, STATS_state) == CONSUMER_BREAKER_OPEN &&
		stats_get(slot, STATS_broken_since_ms) == 0;
}

/* Says whether a consumer's last messages have all failed, and something is still parked. */
static inline bool stats_is_failing(const struct stats_slot *slot)
{
	enum { MANY_FAILED = 10 };
	return stats_get(slot, STATS_failed_in_row) >= MANY_FAILED &&
		stats_get(slot, STATS_parked) != 0;
}

/* Upper bound of a bucket: times from 1 ms to 60 s, in microseconds; sizes of batches from 1 to
 * 1000. */
static inline uint64_t stats_bound(enum stats_histogram h, size_t bucket)
{
	static const uint64_t times[STATS_BUCKETS] = {1000, 2500, 5000, 10000, 25000, 50000, 100000,
		250000, 500000, 1000000, 2500000, 5000000, 15000000, 60000000};
	static const uint64_t sizes[STATS_BUCKETS] = {
		1, 2, 3, 5, 10, 20, 30, 50, 75, 100, 150, 200, 500, 1000};
	return h == STATS_batch_messages ? sizes[bucket] : times[bucket];
}

static inline enum publisher_state stats_publisher_state(const struct stats_slot *slot)
{
	uint64_t state = stats_get(slot, STATS_stalled);
	return state < PUBLISHER_NOT_RUNNING && stats_is_alive(slot) ? (enum publisher_state)state
								     : PUBLISHER_NOT_RUNNING;
}

static inline void stats_distribute(
	struct stats_distribution *d, enum stats_histogram h, uint64_t value)
{
	size_t i = 0;
	while (i < STATS_BUCKETS && value > stats_bound(h, i))
		i++;
	atomic_fetch_add_explicit(&d->bucket[i], 1, memory_order_relaxed);
	atomic_fetch_add_explicit(&d->sum, value, memory_order_relaxed);
}

static inline void stats_observe(struct stats_slot *slot, enum stats_histogram h, uint64_t value)
{
	stats_distribute(&slot->histogram[h], h, value);
}

/* Also counts a time for the route, unless that is NULL. */
static inline void stats_observe_time(
	struct stats_slot *slot, struct stats_route *route, enum stats_histogram h, uint64_t us)
{
	stats_observe(slot, h, us);
	if (route != NULL)
		stats_distribute(&route->histogram[h], h, us);
}

#endif
