/* SPDX-License-Identifier: MIT */
/* One try of a batch: begin, claim, handle, commit. */
#ifndef INBOXD_WORKER_TRANSACT_H
#define INBOXD_WORKER_TRANSACT_H

#include "worker/internal.h"
#include "worker/recover.h"

/* Messages that share a transaction. */
struct batch {
	struct worker *w;
	struct job **jobs; /* in the order of delivery */
	size_t n;
	struct tx tx;            /* with a claim for each job that is not left out */
	struct host_item *items; /* room for n: those that the handler gets */
	struct job *first;       /* of these, in the last try */
	struct tries tries;
	bool is_mixed; /* the jobs may have different handlers */

	struct batch *next;     /* of the same frame; NULL: this is the last one */
	uint64_t next_until_us; /* no batch begins after this, except the first */
	bool is_last;           /* next does not run */
};

/* Makes the claims: at first, and whenever jobs were left out. */
void transact_prepare(struct batch *b);

/* Runs a batch that has claims.  Afterwards no transaction of it is open, and each of its jobs has
 * its turn, its claim and its run as this try has left them. */
void transact(struct batch *b, struct tx_result *ret);

#endif
