/* SPDX-License-Identifier: MIT */
/* The transaction in which messages run: it claims their keys, carries the handlers' work, and
 * commits only if it is still the transaction that claimed.  part.h says what it is made of. */
#ifndef INBOXD_INBOX_TX_H
#define INBOXD_INBOX_TX_H

#include "host/host.h"
#include "inbox/inbox.h"

enum claim_state {
	CLAIM_NEW,       /* run the handler; with `dedup: inbox` the inbox row was inserted */
	CLAIM_BUSY,      /* another transaction has locked the key */
	CLAIM_DUPLICATE, /* the work was committed before, with the same content */
	CLAIM_EXISTS,    /* the key is committed or parked, or the retry's row has changed */
	CLAIM_UNKEYED,   /* runs without deduplication */
};

/* With `dedup: shadow`: what the inbox would have decided. */
enum shadow { SHADOW_OFF, SHADOW_NEW, SHADOW_DUPLICATE, SHADOW_MISMATCH };

/* See the function lock_entities in sql/. */
enum entity_state { ENTITY_FREE, ENTITY_BUSY, ENTITY_BEHIND };

/* All claims of an entity share one. */
struct entity {
	struct buf name;
	size_t row;              /* in the result of the claim */
	enum entity_state state; /* set by inbox_begin */
	int64_t committed;       /* likewise: its version, or VERSION_NONE */
	int64_t version;         /* set by the caller; inbox_commit writes it */
	bool is_held;            /* the caller's */
};

/* One message of a transaction. */
struct claim {
	struct bytes key; /* empty: CLAIM_UNKEYED */
	struct bytes fingerprint;
	const struct props *props; /* of the message, for its answer; NULL: it gets none */
	struct bytes started;      /* key of its row in `started`; empty: it has none */
	struct entity *entity;     /* NULL: the consumer has no order */
	void *owner;               /* the caller's */

	/* Set by inbox_begin. */
	enum claim_state state; /* inbox_commit finds the duplicates among CLAIM_EXISTS */
	enum shadow shadow;     /* of CLAIM_NEW */
	bool is_known;          /* of CLAIM_EXISTS from a stream: it is a duplicate */

	/* Set by the caller before inbox_commit. */
	bool is_handled;          /* its work is done */
	struct bytes result;      /* to be stored beside the inbox row; absent: none */
	const char *content_type; /* of result */
};

/* The caller sets what it needs, and leaves the rest zero. */
struct tx {
	struct claim *claims; /* with different keys, sorted by bytes_compare */
	size_t n;
	/* COMMIT does not wait for the disk and the standbys; inbox_flush does that later. */
	bool is_async;
	/* Begins in the round trip of this one's COMMIT, so that its inbox_begin takes none.
	 * inbox_commit clears this if the session must be cleaned in between. */
	struct tx *next;
	const char *cause; /* of the only claim, for inboxd.cause; NULL: it is not set here */

	/* The only claim is a parked message, whose row is deleted with the commit of its work. */
	struct {
		int64_t id, token; /* id 0: the claims are deliveries */
		size_t copies;     /* set by inbox_begin: parked ones that are deleted with it */
	} retry;
	/* The only claim has an effect outside the database; or all have, and their calls are over.
	 */
	struct {
		bool has_effect;    /* the commit of its work deletes the lease */
		bool follows_calls; /* which had no transaction, and have leased their entities */
		int64_t token;      /* that the lease must have; 0: none is needed */
		bool is_held;       /* set by inbox_begin: it has */
	} lease;
	/* The claims are deliveries from a stream. */
	struct {
		bool is_on;
		uint64_t stored; /* set by inbox_begin; OFFSET_UNKNOWN: somebody else has locked it
				  */
		struct position reached; /* inbox_commit writes it, unless it is 0 */
	} stream;

	bool was_ended; /* set by inbox_commit: a handler had ended the transaction */

	/* Private. */
	char began_at[40]; /* its now(), in seconds */
	struct {
		uint64_t session, number; /* of a transaction that was begun as `next` */
	} begun;
};

/* Once for a session, before its first inbox_begin: chooses the parts of its transactions. */
void inbox_choose_parts(struct inbox *x, const struct handler_traits *handler);

/* One round trip: BEGIN, and the claim of each part.  After a failure no transaction is open.
 * Above READ COMMITTED the same may be so after RC_OK; then the claim is CLAIM_BUSY. */
enum rc inbox_begin(struct inbox *x, struct tx *tx, struct err *err) MUST_CHECK;

/* One round trip, behind the statements of the handlers: checks that the transaction is still ours,
 * lets each part write, and commits.  `before` is called when all of that has been sent, and takes
 * the results of the handlers' statements; after an error the server does not execute COMMIT, and
 * the error is returned.
 * RC_OK: committed.  RC_RETRY, RC_REJECT: rolled back.  RC_UNKNOWN: COMMIT was sent, and its answer
 * is lost or not to be believed. */
enum rc inbox_commit(struct inbox *x, struct tx *tx, enum rc (*before)(void *arg, struct err *err),
	void *arg, struct err *err) MUST_CHECK;

/* Rolls back a transaction that was begun as `next`, and is not used after all.  Any other
 * transaction of the session replaces it, too. */
void inbox_cancel(struct inbox *x, struct tx *tx);

/* Waits until all commits of this session are as safe as synchronous_commit asks for. */
enum rc inbox_flush(struct inbox *x, struct err *err) MUST_CHECK;

/* Queues the check of inbox_commit alone: it fails unless the transaction began at this time.  It
 * also sets synchronous_commit and the role. */
void inbox_queue_gate(
	struct db_conn *db, const char *began_at, const char *level, const char *role);

/* ---- effects outside the transaction --------------------------------------------------------- */

/* See the function take_lease in sql/. */
struct lease_answer {
	bool is_taken, is_mismatch;
	uint64_t wait_ms; /* until another lease is over; 0: there is none */
};

/* Before inbox_begin: takes the lease of the only claim with tx->lease.token, committed. ret_effect
 * gets what is known from earlier attempts.  After a failure the lease may have been taken all the
 * same. */
enum rc inbox_take_lease(struct inbox *x, const struct tx *tx, uint64_t lease_ms,
	struct lease_answer *ret, struct effect *ret_effect, struct err *err) MUST_CHECK;
/* Ends the lease of an attempt that did not commit, and stores what is known; committed.  Not after
 * a call whose outcome is unknown. */
enum rc inbox_end_lease(struct inbox *x, struct bytes key, int64_t token,
	const struct effect *effect, struct err *err) MUST_CHECK;

/* The lease of a call that has no transaction. */
struct lease {
	struct bytes key, fingerprint;
	struct bytes entity; /* empty: the consumer has no order */
	int64_t token;
	struct effect *effect;
	struct lease_answer answer; /* set by inbox_take_leases */
	bool has_entity;            /* likewise: its entity is leased, too, or it has none */
};

/* inbox_take_lease with one commit, for leases with the same token, and with different keys and
 * entities.  parked: the row of a retry, which is the only one; 0: they are deliveries. */
enum rc inbox_take_leases(struct inbox *x, struct lease *leases, size_t n, int64_t parked,
	uint64_t lease_ms, struct err *err) MUST_CHECK;
/* inbox_end_lease with one commit. */
enum rc inbox_end_leases(
	struct inbox *x, const struct lease *leases, size_t n, struct err *err) MUST_CHECK;

#endif
