/* SPDX-License-Identifier: MIT */
/* Messages run in a transaction that claims their keys, carries the handlers' work, and commits
 * only if it is still the transaction that claimed. part.h says what it is made of. */
#ifndef INBOXD_INBOX_TX_H
#define INBOXD_INBOX_TX_H

#include "host/host.h"
#include "inbox/inbox.h"

enum claim_state {
	CLAIM_NEW,       /* The handler runs. With `dedup: inbox` the inbox row was inserted. */
	CLAIM_BUSY,      /* Another transaction has locked the key. */
	CLAIM_DUPLICATE, /* The work was committed before, with the same content. */
	CLAIM_EXISTS,    /* The key is committed or parked, or the retry's row has changed. */
	CLAIM_UNKEYED,   /* The message runs without deduplication. */
};

/* Says what `dedup: inbox` would have decided about a message that runs with `dedup: shadow`. */
enum shadow { SHADOW_OFF, SHADOW_NEW, SHADOW_DUPLICATE, SHADOW_MISMATCH };

/* The values of entity_state must match the numbers that the SQL function claim_entities returns.
 */
enum entity_state { ENTITY_FREE, ENTITY_BUSY, ENTITY_BEHIND, ENTITY_MOVING };

/* A delivery has arrived after all parked messages. */
#define PLACE_OF_DELIVERY INT64_MAX

/* All claims of an entity share one struct entity.  inbox_begin sets `state` and `committed`, which
 * may be VERSION_NONE.  The caller sets the new `version`, and inbox_commit writes it. */
struct entity {
	struct buf name;
	size_t row; /* Holds the entity's row number in the result of claim_entities. */
	enum entity_state state;
	int64_t committed;
	int64_t version;
	/* These are the same for the place of that message in the order of arrival. */
	int64_t committed_place, place;
	bool has_roused; /* The commit rouses sleeping messages of the entity. */
	bool is_held;    /* The caller sets is_held if later messages of the entity must wait. */
};

/* Says what attempts with real commits mean for a message; see review_attempt in sql/. */
struct review {
	enum {
		REVIEW_NOTHING,  /* The key has no such attempt. */
		REVIEW_FINISHED, /* The program has just ended well in this worker. */
		REVIEW_FREE,
		REVIEW_DONE,
		REVIEW_MISMATCH, /* This verdict and the following ones bar the message. */
		REVIEW_UNKNOWN,
		REVIEW_FAILED,
		REVIEW_BUSY,
	} verdict;
	bool is_interrupted;   /* An interruption was found, and is still to be counted. */
	bool is_duplicate;     /* The finished program has found its work done. */
	char committed_at[24]; /* Holds the time of the first commit, or is empty. */
	struct effect effect;  /* Holds the result of a program that has ended well. */
};

/* Names the row of a parked message, which the commit of its work deletes. */
struct claimed_row {
	int64_t id, token;
	size_t position; /* Orders the messages that were taken together. */
	int64_t place;   /* inbox_begin reads it for `same_version: latest`. */
	bool is_refused; /* inbox_begin has found that the row of a batch cannot run now. */
	/* Has the keys that debounce supersedes with this row's work, by short_encode.  Is owned.
	 */
	struct buf superseded;
};

/* A claim is what the inbox knows of one message of a transaction. */
struct claim {
	struct bytes key; /* An empty key gives CLAIM_UNKEYED. */
	struct bytes fingerprint, labels;
	const struct props *props; /* The properties address the reply; NULL means no reply. */
	struct bytes started;      /* Names the row of `started` that the commit deletes, if any. */
	struct entity *entity;     /* `entity` is NULL if the consumer has no `order`. */
	struct review *review;     /* inbox_begin fills `review`, unless it is NULL. */
	struct claimed_row *row;   /* `row` is used only if the transaction has retries. */
	bool is_late, is_redelivered; /* These are needed only with deadlines. */
	void *owner;

	/* inbox_begin sets state, shadow, is_known and is_spared. */
	enum claim_state state; /* inbox_commit finds the duplicates among CLAIM_EXISTS. */
	enum shadow shadow;
	bool is_known;  /* The key is committed with the same content. */
	bool is_spared; /* The message may have had an effect, so it must not expire. */

	/* The caller sets is_handled, result and content_type before inbox_commit. */
	bool is_handled; /* The message is finished: its work is done, or it is stale or ignored. */
	bool is_expired; /* It is finished by its deadline. */
	struct bytes result; /* The handler's result, if any, is stored beside the inbox row. */
	const char *content_type;
	uint32_t history_s; /* The history keeps a record of the reply so long. */
	int64_t uid;        /* The reply names this message by it. */
};

/* Describes one transaction.  The caller sets the members that it needs, and zeroes the rest. */
struct tx {
	struct claim *claims; /* The claims have distinct keys, sorted by bytes_compare. */
	size_t n;
	/* COMMIT does not wait for the disk and the standbys; inbox_flush does that later. */
	bool is_async;
	/* The transaction `next` begins in the round trip of COMMIT, which saves a round trip. */
	struct tx *next;
	const char *cause; /* inbox_begin sets inboxd.cause to `cause`, unless that is NULL. */

	/* With is_on, all claims are parked messages.  The row of an only claim is deleted at once.
	 */
	struct {
		bool is_on;
		size_t copies; /* inbox_begin counts the parked copies that are deleted, too. */
	} retry;
	/* `lease` is used only for a handler that has an effect outside the database. */
	struct {
		bool has_effect;    /* The commit deletes the leases of the handled claims. */
		bool follows_calls; /* The calls ran with `concurrency`, under entity leases. */
		int64_t token;      /* The only claim's lease must match a nonzero token. */
		bool is_held;       /* inbox_begin has found a lease that matches `token`. */
	} lease;
	/* `attempts` is used only if a claim has a review. */
	struct {
		bool is_on;
		bool asks;              /* A route has `interrupted: ask`. */
		bool has_real_commits;  /* The routes have `commit: real`. */
		bool has_other_commits; /* A handler may run in the transaction. */
	} attempts;
	/* For deliveries from a stream, inbox_begin reads the stored offset, or OFFSET_UNKNOWN if
	 * another transaction has locked it.  inbox_commit writes `reached`, unless it is 0. */
	struct {
		bool is_on;
		uint64_t stored;
		struct position reached;
	} stream;

	struct history_rows *history; /* inbox_commit writes and frees these rows, if any. */

	bool was_ended;   /* inbox_commit has found that a handler had ended the transaction. */
	uint64_t work_us; /* inbox_commit sets the server's time from BEGIN to the gate. */

	/* Only src/inbox/ uses the following members. */
	struct sign sign;    /* Its now_us identifies the transaction. */
	int64_t proof;       /* Names the row of `witness` that the commit writes, or is 0. */
	int64_t known_at_us; /* Says when the oldest key of its duplicates was committed. */
	struct {
		/* session and number identify a transaction that was begun as `next`. */
		uint64_t session, number;
	} begun;
};

/* Chooses the parts for the next transactions.  It must precede the first inbox_begin. */
void inbox_choose_parts(struct inbox *x, const struct handler_traits *handler);

/* Sets ret[i] for each key that the inbox has now.  That is a hint, and replaces no claim. */
enum rc inbox_find_keys(struct inbox *x, struct array *keys, bool *ret, struct err *err) MUST_CHECK;

/* Sends BEGIN and the claim of each part, in one round trip.  No transaction is open after a
 * failure.  Above READ COMMITTED, RC_OK with CLAIM_BUSY may also leave no transaction open. */
enum rc inbox_begin(struct inbox *x, struct tx *tx, struct err *err) MUST_CHECK;

/* Checks that the transaction is still ours, lets each part write, and commits, in one round trip
 * with the statements of the handlers.  `before` is called when all of that has been sent, and
 * takes the results of those statements.  If one has failed, the server does not execute COMMIT.
 * After RC_RETRY and RC_REJECT the transaction is rolled back.  RC_UNKNOWN means that COMMIT was
 * sent, and its answer is lost or not to be believed. */
enum rc inbox_commit(struct inbox *x, struct tx *tx, enum rc (*before)(void *arg, struct err *err),
	void *arg, struct err *err) MUST_CHECK;

/* Rolls back a transaction that was begun as `next`, and is not used after all.  Any other
 * transaction of the session replaces it, too. */
void inbox_cancel(struct inbox *x, struct tx *tx);

/* Waits until all commits of this session are as safe as synchronous_commit asks for. */
enum rc inbox_flush(struct inbox *x, struct err *err) MUST_CHECK;

/* Queues the statement that inbox_commit uses to verify the transaction.  The statement fails
 * unless began_us is the binary value of now().  It also sets synchronous_commit. */
void inbox_queue_gate(struct db_conn *db, int64_t began_us, const char *level);

/* ---- effects outside the transaction --------------------------------------------------------- */

/* A lease is the committed row of in_progress that lets one attempt act outside the transaction:
 * by a call, or by a program with real commits. */
struct lease {
	struct buf key;
	struct buf entity;        /* Names an entity to lease with the key, or is empty. */
	struct bytes fingerprint; /* The fingerprint is borrowed while the lease is taken. */
	struct bytes labels;      /* So are the labels. */
	int64_t token;
	int64_t parked;                   /* Names the row of a retry, or is 0. */
	const struct config_route *route; /* Only taking the lease of a call needs it. */
	struct effect effect;
	struct review *review; /* Gets what earlier programs have left.  It is NULL for a call. */
	bool asks;             /* A program has `interrupted: ask`. */
	bool is_redelivered;
	struct bytes cause[2]; /* Borrows consumer and key of a follow-up's cause after a gap. */
	bool has_bypassed;     /* Its own connection may have committed, without a mark. */

	/* inbox_take_leases sets the members below, and loads earlier results into `effect`. */
	bool is_taken;       /* The row has our token, or may have it, and is still to be ended. */
	bool is_entity_busy; /* Another call has leased the entity. */
	bool is_mismatch;    /* An effect for other content of the key may have happened. */
	uint64_t wait_ms;    /* Holds the time until another attempt's lease expires. */

	/* A program has ended well in the database with this lineage.since, or it is 0.  Another
	 * database may lack its last commits, so there the attempt is not recorded as done. */
	int64_t since;
	struct lease *next; /* Leases wait in a list if their session is lost. */
};

/* Takes leases of different keys and entities with one commit.  All or none of them belong to
 * retries, and to programs.  Calls get the first token, and programs the ones that follow it; a
 * program with an entity is alone.  After a failure all leases count as taken, because the commit
 * may have happened. */
enum rc inbox_take_leases(struct inbox *x, struct lease **leases, size_t n, uint64_t lease_ms,
	struct err *err) MUST_CHECK;
/* Ends the leases of attempts that did not commit, and stores what is known of their effects, with
 * one commit.  The lease of a call whose outcome is unknown must expire instead. */
enum rc inbox_end_leases(
	struct inbox *x, struct lease **leases, size_t n, struct err *err) MUST_CHECK;
void lease_free(struct lease *lease);

/* ---- programs with real commits -------------------------------------------------------------- */

/* Commits that a program has ended well, without waiting.  inbox_await_attempt_done must precede
 * any other use of the session.  Then *ret has a row unless the attempt was closed meanwhile. */
void inbox_send_attempt_done(struct inbox *x, const struct lease *l, struct db_result **ret);
enum rc inbox_await_attempt_done(struct inbox *x, struct err *err) MUST_CHECK;
/* Commits durably that a program has acknowledged its message.  *ret is false for a closed attempt.
 */
enum rc inbox_acknowledge(
	struct inbox *x, const struct lease *l, bool *ret, struct err *err) MUST_CHECK;
/* Ends attempts that are not done, with one commit.  Only the first one may have run. */
enum rc inbox_end_attempts(struct inbox *x, struct lease **leases, size_t n, enum host_ending first,
	struct err *err) MUST_CHECK;
/* Calls review_attempt in a transaction of its own.  inbox_read_review reads such a binary row. */
enum rc inbox_review(struct inbox *x, struct bytes key, struct bytes fingerprint,
	struct bytes labels, bool asks, struct review *ret, struct err *err) MUST_CHECK;
void inbox_read_review(const struct db_result *res, size_t row, struct review *ret);
/* Calls review_parked.  *ret gets the key and the first commit of each interrupted attempt. */
enum rc inbox_review_parked(struct inbox *x, struct db_result **ret, struct err *err) MUST_CHECK;

#endif
