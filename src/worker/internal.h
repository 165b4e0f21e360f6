/* SPDX-License-Identifier: MIT */
/* The state of a worker; private to src/worker/.  The file that is named at a member changes it. */
#ifndef INBOXD_WORKER_INTERNAL_H
#define INBOXD_WORKER_INTERNAL_H

#include "base/backoff.h"
#include "host/handlers.h"
#include "stats/stats.h"
#include "worker/call.h"
#include "worker/pending.h"
#include "worker/process_state.h"
#include "worker/report.h"

/* session.c.  Each host has a session; they begin and end together, and one is in use. */
struct session {
	struct inbox *all;   /* owned; by host.  Their db is NULL while they are not connected */
	struct inbox *inbox; /* the one in use */
	struct db_conn *db;  /* its connection; NULL: not connected */
	struct err down;     /* why it is not there */
	uint64_t next_try_ms;
	struct backoff backoff;
	uint32_t losses;           /* since the last commit */
	bool is_server_silent;     /* the last session had no answer, nor had another one */
	bool is_standby_awaited;   /* FROM_DOWN was sent, because COMMIT waits for a standby */
	int64_t server_since;      /* see struct inbox; of the last session */
	bool has_server_restarted; /* between that one and the one before it */
	bool has_found_rival;      /* and logged it: see inbox_find_rival */
	struct buf origin_frame;
	struct inbox_origin origin; /* in that frame; cluster NULL: TO_ORIGIN has not come */
};

/* process_check.c */
struct process_check {
	struct process_state state;
	uint32_t unchecked; /* calls of the handler since our descriptors were checked */
	bool is_changed;    /* something in this process cannot be restored */
};

/* leaving.c */
struct leaving_state {
	uint64_t handled;         /* messages whose handler was started */
	uint64_t handled_checked; /* the same, when memory was checked last */
	uint64_t memory_at_ms;    /* when memory may be checked again */
	bool is_announced;        /* FROM_LEAVING was sent: the next answer is the last */
};

/* large.c: a body that is being parked in pieces. */
struct large_body {
	struct buf item;
	enum park_reason reason;
	char detail[1024];
	struct park_pieces pieces;
	uint64_t session; /* whose open transaction has the pieces; 0: none has */
};

struct worker {
	/* Constant after worker_begin. */
	const struct config_consumer *consumer;
	struct stats_slot *slot;
	struct stats *stats; /* NULL in a trial */
	struct handlers handlers;

	/* Of the route that runs: see session_choose. */
	const struct config_route *route;
	struct host *host;
	const struct handler_traits *traits;

	struct job_context jobs;
	struct session session;
	struct report report;
	struct pending pending;
	struct process_check process;
	struct leaving_state leaving;
	struct large_body large;
	struct calls calls;   /* call_start.c, call_finish.c */
	bool has_held_back;   /* a handler has asked for that in this command */
	bool has_outbox_rows; /* this command may have written some */

	struct {                  /* trial.c */
		bool is_on;       /* nothing is committed */
		bool has_outcome; /* its transaction has that of a message */
		struct buf key;   /* of the last message, as it was claimed or parked */
		const char *unprotected, *warning; /* of the last message: see struct host_item */
	} trial;
	struct {             /* batch_size.c */
		size_t most; /* messages for one transaction */
		size_t *of_calls;
		const char *why_alone; /* as logged last: see host_why_alone */
	} size;
	struct { /* retry.c: the command waits until no call is in flight */
		bool is_waiting;
		enum lane last; /* that it may take from */
		struct due due; /* that it has found */
	} lone_retry;
	struct buf committed;  /* after_commit.c: the messages of this command */
	uint32_t put_off;      /* conflict.c: messages */
	uint32_t busy_retries; /* retry.c: how many were busy; halved by each that was not */
	uint64_t database_ms;  /* delay.c: the database's time, when it was asked last */
	uint64_t origin_at_ms; /* warning.c: when to warn of an unknown origin again */
	uint64_t count_at_ms;  /* answer.c: when to count the parked messages again */
	bool has_counted;      /* redelivered.c: attempts of some messages */
};

static inline const struct handler_traits *traits_of(const struct worker *w, const struct job *job)
{
	static const struct handler_traits none;
	return job->has_handler ? w->handlers.places[job->route->plugin].traits : &none;
}

#endif
