/* SPDX-License-Identifier: MIT */
/* Defines the state of a worker.  The other headers of this folder declare the functions that work
 * on it.  Only the files of src/worker/ include them. */
#ifndef INBOXD_WORKER_STATE_H
#define INBOXD_WORKER_STATE_H

#include "base/backoff.h"
#include "base/clock.h"
#include "observer/observer.h"
#include "stats/activity.h"
#include "worker/state/hooks.h"
#include "worker/state/job.h"
#include "worker/state/points.h"

#include <signal.h>
#include <sys/resource.h>

struct runner;

/* Each host has a session with PostgreSQL.  The sessions begin and end together; one is in use. */
struct session {
	struct inbox *all;   /* `all` has one element for each handler host. */
	struct inbox *inbox; /* Points to the element of `all` that the current route uses. */
	struct db_conn *db;  /* the current route's connection, or NULL if disconnected */
	struct err down;     /* the last error that kept the worker from working */
	uint64_t next_try_ms;
	struct backoff backoff;
	uint32_t losses;           /* Counts the sessions that were lost since the last commit. */
	bool is_server_silent;     /* The server answered neither the session nor a second one. */
	bool is_standby_awaited;   /* FROM_DOWN was sent, because COMMIT waits for a standby. */
	int64_t server_since;      /* the server's start time, as read at the last login */
	bool has_server_restarted; /* The server was restarted between the last two sessions. */
	struct db_orphan orphan;   /* The last session that was lost may still be at the server. */
	bool has_found_rival;      /* The log has warned of another consumer of the queue. */
	struct lineage lineage;    /* `inboxctl try` has no witness, and enters no lineage. */
	uint64_t capacity_due_ms;
	struct buf broker_texts;
	struct inbox_origin broker; /* broker.cluster is NULL until TO_ORIGIN has arrived. */
};

/* Holds what a lost session could not write about an attempt.  The next session writes it. */
struct pending {
	struct pending_retry retry;
	struct lease *lease; /* Points to a list of leases. */
};

/* Says when a wait for a lock is ended. */
enum lock_rule {
	LOCK_WAIT,       /* Never. */
	LOCK_KEEP_PLACE, /* When the consumer needs this worker for a moment. */
	LOCK_LET_PASS,   /* When the same transaction has been in the way for a second. */
	LOCK_GIVE_UP,    /* At once, because the transaction holds the locks of other messages. */
};

/* Describes the waits of a handler since waits_begin. */
struct waited {
	bool has_met_lock;
	bool is_at_lock;        /* The last look has seen a lock. */
	bool is_at_work;        /* It has seen a statement at work. */
	bool was_too_slow;      /* The session was given up while a late statement was at work. */
	bool has_met_full_pool; /* The last look has waited in vain for a session of a pooler. */
	uint32_t longest_ms;    /* Is the longest time without an answer. */
	bool is_longest_seen;   /* A look during that wait has found a statement at work. */
};

enum { KNOWN_HOLDERS = 8 };

struct waits {
	enum lock_rule rule;
	uint64_t until_ms;  /* The time of the running handler ends then; 0 if none runs. */
	uint32_t margin_ms; /* So much later the supervisor ends the worker. */
	bool is_late;       /* A look has confirmed that the time is over. */
	struct waited waited;

	/* These times count only while the session waits for the server. */
	uint32_t silent_ms;               /* since the last answer */
	uint32_t unseen_ms, every_ms;     /* since the last look, and between two looks */
	uint32_t quick_ms, quick_look_ms; /* Unless 0, each wait has a look after so long. */
	uint32_t locked_ms;               /* in the present wait for a lock */
	uint32_t prepaid_ms;              /* The last look has added this to the handler's time. */
	enum db_seen seen;                /* by the last look in the present wait */

	/* The deliveries from `rest` to `frame_end` come after the running one in its frame. */
	struct job **rest, **frame_end;

	struct observer observer; /* Is used only where no daemon runs one. */
	bool expects_lock;        /* The last look of any handler has seen one. */
	struct known_holder {
		char transaction[sizeof((struct db_sight *)NULL)->holder];
		uint64_t since_ms;
	} holders[KNOWN_HOLDERS]; /* Is a ring of the last transactions that were in the way. */
	uint32_t n_holders;
};

enum { PROCESS_STATE_LIMITS = 8 };

struct process_fd {
	int fd;
	ino_t inode;
};

/* Holds what a handler must not change in this process, or what is restored after it. */
struct process_state {
	pid_t pid;
	bool is_child; /* This process is a child that the handler has forked. */
	struct process_fd channel, session, wake;
	int directory;
	mode_t umask;
	sigset_t mask;
	struct rlimit limits[PROCESS_STATE_LIMITS];
	uint64_t stack_bytes; /* the part of RLIMIT_DATA that is for the stacks of threads */
};

/* Both texts are empty for a handler that is no plugin. */
struct named_build {
	char id[16], version[64];
};

/* Holds the jobs that have calls; runners/concurrency.c explains the queues. */
struct calls {
	struct tickets *tickets; /* NULL if the consumer has no `concurrency` */
	struct job *to_lease, *to_commit, *to_park, *to_answer;
	size_t n, bytes;        /* n and bytes cover the queued jobs and the jobs in flight. */
	bool was_effect;        /* The last transaction has committed the effects of calls. */
	bool has_waiting_retry; /* The taken retry must run alone, and waits for the calls' end. */
	uint64_t held_until_ms; /* After a hold_back, no call begins before held_until_ms. */
};

/* Describes a body that is being parked in pieces. */
struct large_body {
	struct buf item; /* the item of TO_PARK_BEGIN while a large body is being parked */
	enum park_reason reason;
	char detail[1024];
	struct park_pieces pieces;
	uint64_t session; /* Identifies the session whose open transaction has the pieces. */
};

/* Counts the failures of a group.  Its hash `id` chooses the slot, and displaces another group. */
struct failing_group {
	uint32_t id, in_row;
};
enum { FAILING_GROUPS = 4096 };

/* Says what has happened since batch_run_jobs began; see struct series_facts. */
struct frame_progress {
	uint64_t until_us; /* batch.time is over then. */
	bool has_held_back, has_returned, has_handler_ended;
};

struct worker {
	/* The members up to `builds` do not change after the worker has started. */
	const struct config_consumer *consumer;
	struct stats_slot *slot;
	struct stats *stats; /* `inboxctl try` has no shared counters, so stats is NULL there. */
	const struct worker_hooks *hooks; /* NULL in service */
	struct handlers handlers;
	const struct runner **runners; /* owned; config_route.index is the index */
	struct stages stages;
	struct inbox_ending ending;
	struct named_build *builds; /* owned; config_route.file is the index.  It may be NULL. */

	/* session_choose sets route, host and traits for the current route. */
	const struct config_route *route;
	struct host *host;
	const struct handler_traits *traits;

	struct activity *activity; /* NULL outside the daemon */
	struct job_context jobs;
	struct session session;
	struct pending pending;
	struct large_body large;
	struct calls calls;
	struct {
		struct channel channel;
		/* the shortest delay of the messages that the current command has parked */
		uint64_t next_due_ms;
	} report;
	struct {
		struct process_state state;
		uint32_t unchecked; /* Counts handler callbacks since the descriptor check. */
		bool is_changed;    /* A handler has changed the process state irreversibly. */
	} process;
	struct {
		uint64_t handled;         /* Counts the messages that were passed to a handler. */
		uint64_t handled_checked; /* Holds `handled` as of the last memory check. */
		uint64_t memory_at_ms;    /* the earliest time of the next memory check */
		uint64_t first_data;      /* the allocated memory of the first check, or 0 */
		bool is_announced;        /* FROM_LEAVING was sent: the next answer is the last. */
	} leaving;
	/* `inboxctl try` commits nothing, and keeps the last message's warnings here. */
	struct {
		bool is_on;
		bool has_outcome; /* The dry run's transaction holds the outcome of a message. */
		const char *unprotected, *warning;
	} trial;
	struct {
		size_t most;           /* Limits the messages in the next transaction. */
		size_t of_deliveries;  /* Limits the messages in the next frame. */
		size_t of_retries;     /* Limits the parked messages that are taken together. */
		size_t *of_calls;      /* Limits each plugin's batches with `concurrency`. */
		uint64_t work_us;      /* Sums the time of this command's transactions. */
		const char *why_alone; /* the last logged reason for not batching */
	} size;
	/* the parked messages that the current command has taken */
	struct {
		struct due_request request;
		struct due_list list;
	} retry;
	struct waits waits;
	struct frame_progress frame;
	struct failing_group failing_groups[FAILING_GROUPS];
	bool has_outbox_rows;  /* The current command may have written to the outbox. */
	bool has_counted;      /* This worker has counted attempts of redelivered messages. */
	struct buf committed;  /* Holds encoded messages that wait for resume or after_commit. */
	uint32_t postponed;    /* Counts the messages that conflicts have postponed. */
	uint32_t busy_retries; /* Counts busy retries; a completed attempt halves the count. */
	uint64_t last_busy_due_ms;   /* Says when the last of these is due again. */
	uint64_t database_ms;        /* the last time that was read from the database's clock */
	uint64_t origin_at_ms;       /* the earliest time to warn again of an unknown origin */
	bool has_other_origins;      /* Its keys show that messages come by an exchange, too. */
	uint64_t origins_at_ms;      /* Says when to look at the keys again. */
	struct keyless_run *keyless; /* Lists the runs whose rows are still to be ended. */
	uint64_t sweep_at_ms;        /* the earliest time for earlier_commits_sweep */
	uint64_t failures_at_ms;     /* the earliest time for failure_sweep */
	uint32_t on_failure_losses;
	struct {
		uint64_t offset_ms; /* Gives the database's time if it is added to clock_ms. */
		uint64_t until_ms;  /* It is measured again then. */
	} clock;
	uint64_t count_at_ms; /* the earliest time to count the parked messages again */
};

/* Limits the messages of a batch that are listed as running, so that a batch has a fixed cost. */
enum { BATCH_SHOWN_MAX = 5 };

/* Lists a message as running, and returns the argument for activity_remove. */
static inline uint32_t job_show(
	const struct worker *w, const struct job *job, size_t batch, uint64_t since_us)
{
	return activity_add(w->activity, job_public_key(job), job->route->name, job->attempts,
		(uint32_t)batch, since_us);
}

/* `inboxctl try` must commit nothing, so it runs every program as with `commit: at_end`. */
static inline bool has_real_commits(const struct worker *w, const struct config_route *route)
{
	return route->commit == COMMIT_REAL && !w->trial.is_on;
}

/* Returns whether a consumer has the message, and offers it again unless it is settled. */
static inline bool job_is_delivery(const struct worker *w, const struct job *job)
{
	return job->row.id == 0 && !w->trial.is_on;
}

static inline const struct handler_traits *traits_of(const struct worker *w, const struct job *job)
{
	static const struct handler_traits none;
	return job->has_handler ? handlers_traits(&w->handlers, job->route) : &none;
}

/* Returns a value of the consumer's process, or 0 if there is none. */
static inline uint64_t consumer_gauge(const struct worker *w, enum stats_counter gauge)
{
	return w->jobs.consumer_slot != NULL ? stats_get(w->jobs.consumer_slot, gauge) : 0;
}

static inline bool worker_has_calls(const struct worker *w)
{
	return handlers_have_calls(&w->handlers, w->consumer);
}

#endif
