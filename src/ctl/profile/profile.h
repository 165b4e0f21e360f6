/* SPDX-License-Identifier: MIT */
/* Describes where the time of a consumer's workers goes, for `inboxctl profile`. */
#ifndef INBOXD_CTL_PROFILE_PROFILE_H
#define INBOXD_CTL_PROFILE_PROFILE_H

#include "ctl/ctl.h"
#include "stats/stats.h"

/* The parts from PART_SERVER on are spent in the server, and so belong to a statement. */
enum part {
	PART_HANDLER,
	PART_OUTSIDE,
	PART_INBOXD,
	PART_ROUND_TRIPS,
	PART_SERVER,
	PART_LOCKS,
	PART_DISK,
	PART_COUNT
};

/* Sums up the time of a route, of a statement, or of everything. */
struct usage {
	char *name; /* Is NULL for a consumer without routes, and for inboxd's own statements. */
	double seconds[PART_COUNT];
	uint64_t messages, handler_waits; /* of a route */
	char *holder;                     /* of a lock that a statement has last waited for */
};

struct usages {
	struct usage *all; /* The one with the most time comes first. */
	size_t n;
};

#define IDLE 0.05 /* Workers are so busy without any message. */

struct profile {
	const struct config_consumer *consumer;
	double seconds, workers; /* The second is the mean number that ran. */
	double busy;             /* Holds the share of their time in which they had work. */
	bool has_backlog;        /* Messages wait in the queue, or in the database. */
	bool is_pooled;
	enum consumer_state state;
	struct usage total;
	struct usages routes, statements;
};

static inline double usage_seconds(const struct usage *u)
{
	double sum = 0;
	for (int part = 0; part < PART_COUNT; part++)
		sum += u->seconds[part];
	return sum;
}

/* ---- watch.c --------------------------------------------------------------------------------- */

/* Fills in a profile that has its consumer, whose slot is `place`. */
void profile_watch(struct ctl *ctl, const struct stats *stats, const struct stats_slot *place,
	uint64_t seconds, struct profile *p);
void profile_done(struct profile *p);

/* ---- advice.c: pure -------------------------------------------------------------------------- */

/* Appends a statement without its comments and literals, which may quote a message. */
void profile_add_shape(struct buf *out, const char *sql);
/* Returns the usage with the most time in this part, or NULL if none has any. */
const struct usage *profile_heaviest(const struct usages *list, enum part part);
/* Appends the step that would help most, and returns its name. */
const char *profile_advise(const struct profile *p, struct buf *out);

#endif
