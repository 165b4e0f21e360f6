/* SPDX-License-Identifier: MIT */
/* Says what is wrong with a consumer, and what to do.  status.c shows that. */
#ifndef INBOXD_STATS_ADVICE_H
#define INBOXD_STATS_ADVICE_H

#include "base/link.h"
#include "stats/stats.h"

#include <stdio.h>

enum { LATE_S = 60 };

#define SAY(text_, ...) (void)snprintf((text_), sizeof(text_), __VA_ARGS__)

/* Orders what status and the web UI show, and chooses its color.  JSON has these numbers. */
enum severity {
	SEVERITY_NONE,
	SEVERITY_PAUSED,  /* An operator has asked for it. */
	SEVERITY_WARNING, /* Work goes on, and there is a next step. */
	SEVERITY_ERROR,   /* Messages do not go on, or they all fail. */
};

/* Describes a consumer together with its workers. */
struct advice {
	const struct stats_slot *slot;
	const struct stats_slot *failed; /* the slot with the last error */
	enum consumer_state state;
	enum severity severity;
	const char *database; /* its name; NULL: no worker has started yet */
	unsigned workers, workers_alive, sessions;
	enum link_kind link;
	bool could_batch;
	bool has_crashed; /* and the last error is fresh */
	bool has_some_behind;
	const char *lock; /* that a worker waits for; NULL: none is known */
	uint64_t error_at_s, n_unprotected;
	char reason[STATS_TEXT_MAX], next[STATS_TEXT_MAX]; /* "": none */
};

struct advice advice_for(const struct stats *s, const struct stats_slot *slot);

#endif
