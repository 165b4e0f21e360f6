/* SPDX-License-Identifier: MIT */
/* Decides which messages run together.  The worker asks while it runs them.  Its report to the
 * consumer and `inboxd --check` ask in advance, with the facts that the configuration has. */
#ifndef INBOXD_HOST_TOGETHER_H
#define INBOXD_HOST_TOGETHER_H

#include "host/handlers.h"
#include "host/host.h"
#include "ipc/protocol.h"

/* ---- a transaction --------------------------------------------------------------------------- */

/* Says which messages may share a transaction. */
enum sharing_rule {
	SHARING_NONE,
	/* Those that only queue joined INSERTs which use neither its time nor its id.  A message
	 * that does more runs as usual, and is the last one: the rest get HOST_NOT_RUN.  So at most
	 * one message uses the time or the id, and no row shows that others have shared them. */
	SHARING_JOINS,
	SHARING_ALL,
};

/* Returns the most that a route's handler, options and isolation level allow. */
enum sharing_rule host_sharing_allowed(
	const struct host *h, const struct config_route *route, bool follows_calls);
/* Returns the rule for its next messages, by what is known of the catalog. */
enum sharing_rule host_sharing(
	const struct host *h, const struct config_route *route, bool follows_calls);
/* Why no messages can share a transaction, by what is known of the catalog; NULL: they can. */
const char *host_why_alone(const struct host *h);
/* Returns why the next messages of an open handler are not joined, or NULL if they may be. */
const char *host_why_not_joined(const struct host *h, const struct config_route *route);
/* Returns whether an open handler has declared any statement. */
bool host_has_declared(const struct host *h, const struct config_route *route);
/* Returns whether batch.max would let the messages of a route share transactions. */
bool host_could_batch(const struct host *h, const struct config_route *route);

/* ---- a series -------------------------------------------------------------------------------- */

/* Returns whether the messages of two routes have one session and one kind of transaction. */
bool series_takes_both(
	const struct handlers *all, const struct config_route *a, const struct config_route *b);

enum series_end {
	SERIES_GOES_ON,
	SERIES_OUTSIDE_CALL, /* The next series of the frame may follow at once. */

	/* The consumer gets the outcomes before another message runs. */
	SERIES_FAILED,
	SERIES_SUSPENDED,
	SERIES_NO_KEY,
	SERIES_AFTER_COMMIT,
	SERIES_NO_DEDUP,
	SERIES_HELD_BACK,
	SERIES_RETURNED,
	SERIES_HANDLER_ENDED,
	SERIES_PROCESS_CHANGED,
	SERIES_STOPPING,
	SERIES_LATE,
};

/* A fact that is not known yet is false. */
struct series_facts {
	const struct config_consumer *consumer;
	bool has_real_commits;

	/* These are about the message. */
	const struct handler_traits *traits; /* NULL if no handler runs for it. */
	bool lacks_key;
	bool has_failed; /* It is parked, or not settled. */
	bool is_suspended;

	/* These are about all messages of the frame so far. */
	bool has_held_back;
	bool has_returned;       /* The later messages have gone back to the consumer. */
	bool has_handler_ended;  /* It has called end_batch in a failed try. */
	bool is_process_changed; /* A handler has changed what cannot be restored. */
	bool is_stopping;
	bool is_late; /* batch.time is over. */
};

enum series_end series_end_of(const struct series_facts *f);
/* Returns words that follow "because". */
const char *series_end_text(enum series_end end);

static inline bool series_ends_frame(enum series_end end)
{
	return end > SERIES_OUTSIDE_CALL;
}

/* ---- a frame --------------------------------------------------------------------------------- */

/* Returns what a consumer gains by giving a worker several messages at once. */
enum batching frame_batching(
	const struct handlers *all, const struct config_consumer *c, bool is_trial);

#endif
