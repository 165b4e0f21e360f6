/* SPDX-License-Identifier: MIT */
/* Decides how many workers each consumer of one database may run.  Pure: data in, decisions out.
 *
 * Every consumer gets its first worker.  Further ones share what the server has beyond its reserve,
 * and end when others need that.  Another daemon may be counting the same free connections, so
 * workers are admitted in rounds, and the server is asked again after each.  A pool's size cannot
 * be asked, so there all ranges together add only a few sessions. */
#ifndef INBOXD_SUPERVISOR_BUDGET_H
#define INBOXD_SUPERVISOR_BUDGET_H

#include "stats/capacity.h"

struct claimant {
	uint32_t wanted, running; /* These count workers. */
	uint32_t cost;            /* Counts the sessions of each. */
	uint32_t granted;         /* Holds the last decision, and gets the next. */
	uint32_t least;
	bool has_programs;   /* With real commits, each worker takes one more session of a pool. */
	uint32_t logging_in; /* Counts the workers that have not measured yet. */
};

struct budget_facts {
	uint64_t now_ms;
	struct capacity capacity; /* Is the newest that a worker has measured. */
	uint32_t most;            /* Holds the option max_connections, or 0. */
	uint32_t logged_in;       /* Counts the sessions that the workers have. */
	uint32_t occasional;      /* Counts the sessions that other roles may open at any time. */
	uint32_t draining;        /* Counts the sessions of consumers that are being stopped. */
	bool is_logging_in;       /* A worker of the last round has not measured yet. */
};

/* Begins as {0}. */
struct budget {
	uint64_t round_ms;      /* Says when workers were last admitted. */
	uint64_t held_ms;       /* Since then first workers wait, and none was admitted; or 0. */
	uint64_t calm_until_ms; /* After a lack of connections, no further worker is admitted. */
};

/* Returns whether to call it again soon. */
bool budget_decide(struct budget *b, const struct budget_facts *f, struct claimant *all, size_t n);
/* Returns false only if it is known that so many sessions do not fit. */
bool budget_allows(const struct budget_facts *f, int64_t sessions);

#endif
