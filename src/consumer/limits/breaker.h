/* SPDX-License-Identifier: MIT */
/* Stops the consumer before a handler that fails everything moves the whole queue into the table
 * `parked`.  After so many failures or crashes in a row, the queue pauses until a message is done.
 * Messages are tried one at a time, twice as many after each pause, so a run of n bad ones delays
 * the next by log2(n) pauses.  With parked.max messages parked, none is tried.  Pure.
 *
 * This is the second level of the breaker.  The first is worker/features/breaker.c. */
#ifndef INBOXD_CONSUMER_LIMITS_BREAKER_H
#define INBOXD_CONSUMER_LIMITS_BREAKER_H

#include <stdbool.h>
#include <stdint.h>

/* A crash costs a new process and a new session. */
enum {
	BREAKER_FAILURES = 1000, /* for `breaker.failures: auto` */
	BREAKER_CRASHES = 100,
	BREAKER_FIRST_CRASHES = 10, /* before the first success of the present builds */
};

struct breaker {
	uint32_t limit;                /* of failures in a row */
	uint32_t crash_limit, crashes; /* So many of them open it, too. */
	uint64_t pause_ms;             /* between tries while it is open */
	uint32_t in_row;
	uint64_t since_ms; /* of the first of those */
	uint64_t done_tag; /* the highest tag of a delivery that was done; 0: none */
	bool is_open;
	bool is_trying; /* one message runs, and its outcome is not known yet */
	uint64_t try_at_ms;
	uint32_t tries, tried; /* So many messages may fail from then on, and so many have. */

	uint32_t max_parked;
	uint32_t parked; /* number of parked messages: the last count of the database, and new ones
			  */
	bool is_full;
};

/* The delivery with this tag (0: of a lost connection) was parked.  True: the breaker opens. */
bool breaker_parked(struct breaker *b, uint64_t tag, uint64_t now_ms);
/* The delivery was done.  True: the breaker closes. */
bool breaker_succeeded(struct breaker *b, uint64_t tag);
/* Closes it, and forgets all failures. */
void breaker_reset(struct breaker *b);
/* The outcome says nothing about the handler (a duplicate, a busy key, an outage): another message
 * may be tried. */
void breaker_undecided(struct breaker *b);
/* The connection was lost: tags begin at 1 again. */
void breaker_connection_lost(struct breaker *b);

/* Compares parked with max_parked.  True: is_full has changed. */
bool breaker_check_full(struct breaker *b);

/* Whether a message may be run or parked now, apart from is_full.  Call breaker_try when one is:
 * while the breaker is open it is the only one. */
bool breaker_lets_through(const struct breaker *b, uint64_t now_ms);
void breaker_try(struct breaker *b);

/* When the next message may be tried; UINT64_MAX: no timer is needed. */
uint64_t breaker_next_ms(const struct breaker *b);

#endif
