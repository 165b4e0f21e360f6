/* SPDX-License-Identifier: MIT */
/* The outcomes that a worker reports for a message, and the table of their properties. */
#ifndef INBOXD_IPC_OUTCOME_H
#define INBOXD_IPC_OUTCOME_H

#include <stdbool.h>
#include <stddef.h>

struct outcome_traits {
	const char *span_name; /* Names the outcome in traces, if it settles the delivery. */
	bool settles;          /* The delivery is acknowledged, and is not offered again. */
	bool is_key_done;      /* The key is committed, so equal copies are duplicates. */
	bool is_duplicate;     /* An earlier copy of the message was done or parked. */
	bool waits_for_flush;  /* The commit may be asynchronous, and the ack must wait for it. */
	bool adds_parked;      /* One more message counts towards parked.max. */
	bool is_failure;       /* The message has failed, which may pause the queue. */
	bool skips_handler;    /* No handler ran, so the message does not count against `rate`. */
	bool fails_batch;      /* The message has failed its batch, so batches become smaller. */
	bool is_conflict;      /* The batch had a conflict with another transaction. */
	bool is_no_attempt;    /* A retry with this outcome gets its attempt back. */
};

/* OUTCOME_AGAIN is 0, so a message that nobody has decided on is not acknowledged. */
/* clang-format off */
#define OUTCOMES(X) \
	/* Nothing has happened, or the result is not known.  The message runs again. */ \
	X(OUTCOME_AGAIN, NULL, .is_no_attempt = 1) \
	/* The work is committed. */ \
	X(OUTCOME_DONE, "processed", .settles = 1, .waits_for_flush = 1, .is_key_done = 1) \
	/* The message has failed, and is parked. */ \
	X(OUTCOME_PARKED, "parked", .settles = 1, .adds_parked = 1, .is_failure = 1) \
	/* The same, but the message itself is invalid. */ \
	X(OUTCOME_INVALID, "parked", .settles = 1, .adds_parked = 1, .is_failure = 1) \
	/* The message has failed and is parked, but that counts for no breaker. */ \
	X(OUTCOME_OWN_FAILURE, "parked", .settles = 1, .adds_parked = 1) \
	/* The work was committed before. */ \
	X(OUTCOME_DUPLICATE, "duplicate", .settles = 1, .waits_for_flush = 1, .is_key_done = 1, \
		.is_duplicate = 1) \
	/* The message was parked before. */ \
	X(OUTCOME_PRESENT, "duplicate", .settles = 1, .waits_for_flush = 1, .is_duplicate = 1) \
	/* Only the key is committed, because the entity has a newer version. */ \
	X(OUTCOME_STALE, "stale", .settles = 1, .waits_for_flush = 1, .is_key_done = 1, \
		.skips_handler = 1) \
	/* Only the key is committed, because the deadline has passed. */ \
	X(OUTCOME_EXPIRED, "expired", .settles = 1, .waits_for_flush = 1, .is_key_done = 1, \
		.skips_handler = 1) \
	/* The message is parked until what its handler waits for is there. */ \
	X(OUTCOME_WAITS, "parked", .settles = 1) \
	/* The message is parked behind an older message of its entity. */ \
	X(OUTCOME_BEHIND, "parked", .settles = 1, .adds_parked = 1, .skips_handler = 1) \
	/* The message is parked while a service is busy, a row locked, or its route broken. */ \
	X(OUTCOME_SET_BACK, "parked", .settles = 1, .adds_parked = 1) \
	/* The same for a broken route that has its share of parked.max. */ \
	X(OUTCOME_UNCOUNTED, "parked", .settles = 1) \
	/* The message is parked until the time that it names. */ \
	X(OUTCOME_DELAYED, "parked", .settles = 1, .skips_handler = 1) \
	/* The message is parked until its group has its turn. */ \
	X(OUTCOME_QUEUED, "parked", .settles = 1, .skips_handler = 1) \
	/* The message is parked, because no route matches it. */ \
	X(OUTCOME_UNROUTED, "parked", .settles = 1, .adds_parked = 1, .skips_handler = 1) \
	/* The route ignores the message.  Only the offset of a stream is committed. */ \
	X(OUTCOME_IGNORED, "ignored", .settles = 1, .waits_for_flush = 1, .skips_handler = 1) \
	/* The message was parked before it ran, and is due now. */ \
	X(OUTCOME_PARKED_DUE, "parked", .settles = 1, .adds_parked = 1) \
	/* Another transaction holds the key, so the message runs later. */ \
	X(OUTCOME_BUSY, NULL, .is_no_attempt = 1) \
	/* A lock or a migration is in the way.  The message keeps its place. */ \
	X(OUTCOME_LOCKED, NULL, .is_no_attempt = 1) \
	/* Parked messages of the entity are running, so the message runs later.  Others pass it. */ \
	X(OUTCOME_FOLLOWS, NULL, .is_no_attempt = 1, .skips_handler = 1) \
	/* The batch has failed, so the message runs again alone. */ \
	X(OUTCOME_ALONE, NULL, .fails_batch = 1) \
	/* The batch could not be serialised with other transactions. */ \
	X(OUTCOME_CONFLICT, NULL, .is_conflict = 1) \
	/* The batch has given up its wait for a lock, so the message runs again alone. */ \
	X(OUTCOME_BLOCKED, NULL, .fails_batch = 1, .is_conflict = 1) \
	/* The session was lost while the message ran alone.  The consumer counts the loss. */ \
	X(OUTCOME_LOST, NULL, .is_no_attempt = 1) \
	/* The message has caused the loss of the session, which counts as a crash. */ \
	X(OUTCOME_CRASHED, NULL) \
	/* The service that the handler calls is busy.  The message runs after the backoff. */ \
	X(OUTCOME_REFUSED, NULL) \
	/* The message may have ended a daemon, so it runs when its worker has no other call. */ \
	X(OUTCOME_SOLO, NULL) \
	/* The call of a retry goes on.  Only FROM_SUMMARY carries this outcome. */ \
	X(OUTCOME_CALLING, NULL)

enum outcome {
#define X(outcome, ...) outcome,
	OUTCOMES(X)
#undef X
	OUTCOME_COUNT,
};
/* clang-format on */

/* Tells the journal that a delivery is parked in a state from which it does not run by itself, or
 * that it is a duplicate after its deadline. */
enum parked_as { PARKED_AS_OTHER, PARKED_AS_FAILED, PARKED_AS_LATE, PARKED_AS_MISMATCH };

extern const struct outcome_traits outcome_traits[OUTCOME_COUNT];

#endif
