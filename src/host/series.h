/* SPDX-License-Identifier: MIT */
/* Decides whether a series of transactions goes on after a message.  The worker asks while it runs
 * one.  Its report to the consumer and `inboxd --check` ask in advance, with the facts that the
 * configuration has. */
#ifndef INBOXD_HOST_SERIES_H
#define INBOXD_HOST_SERIES_H

#include "host/host.h"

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

#endif
