/* SPDX-License-Identifier: MIT */
/* The inbox of a consumer on one session: its registration, parked messages and retries.  tx.h has
 * the transaction in which messages run. */
#ifndef INBOXD_INBOX_INBOX_H
#define INBOXD_INBOX_INBOX_H

#include "db/db.h"
#include "host/attached.h"
#include "inbox/array.h"
#include "inbox/floor.h"
#include "inbox/lineage.h"
#include "ipc/protocol.h"
#include "message/cause.h"
#include "message/key.h"

enum { TX_PARTS_MAX = 17 };

/* See queue_commit in claim.c. */
struct inbox;
struct inbox_gate {
	void (*queue)(struct inbox *x, bool takes_over); /* NULL: the gate is not due. */
	int64_t began_us;
	const char *level;
	bool has_taken_over;
};

/* See ending.h.  `run` is NULL if the consumer does nothing about failures. */
struct failed;
struct inbox_ending {
	enum rc (*run)(void *arg, struct inbox *x, const struct failed *f, struct err *err);
	void *arg;
};

/* The inbox of a consumer, on one session. */
struct inbox {
	struct db_conn *db;                     /* borrowed */
	const struct config_consumer *consumer; /* borrowed */
	int32_t id;                             /* of the consumer */
	int32_t rules;                          /* see rules_register; 0: none */
	enum key_form key_form;                 /* of its stored keys and fingerprints */
	int64_t server_since;                   /* start of the server, in microseconds */
	uint64_t session;                       /* random */
	struct inbox_gate gate;
	struct inbox_ending ending;
	/* Set by the caller, for inbox_begin and inbox_try.  Above READ COMMITTED a transaction has
	 * one claim. */
	enum db_isolation isolation;
	/* The daemon's workers set `lineage`, which they have entered.  Then each transaction is
	 * checked, and its commit is noted. */
	struct lineage *lineage;
	uint64_t lock_room;     /* Says how many messages all daemons may lock at once. */
	struct db_result *sign; /* Holds the sign of our own transaction, until inbox_wait. */
	int64_t proof;          /* Names the row of `witness` that END_PROVEN has written. */
	struct floor floor;     /* Applies to the scans for due messages. */
	const struct tx_part *parts[TX_PARTS_MAX + 1]; /* see inbox_choose_parts; NULL ends it */
};

void inbox_init(struct inbox *x, struct db_conn *db, const struct config_consumer *consumer);

/* Checks that the schema fits this program, and that the server's lock table has room for all keys
 * that this consumer locks at once.  RC_FATAL with what to do; RC_UNAVAILABLE. */
enum rc inbox_check_schema(struct inbox *x, struct err *err) MUST_CHECK;

/* Returns how many messages one transaction may lock, if all workers of all daemons do the same. */
size_t inbox_lock_share(const struct inbox *x);

/* Notes that something of this kind has happened to a key, if x->lineage is set. */
void inbox_note_key(struct inbox *x, enum note_kind kind, struct bytes key);
/* Asks whether a call or a program has run for a key while the database has lost its commits. */
enum rc inbox_ran_in_gap(struct inbox *x, struct bytes key, bool *ret, struct err *err) MUST_CHECK;
/* Says whether the work of a key may have been committed before, in a gap.  With `has_work`, its
 * callback would write, too, so that is listed for an operator. */
enum rc inbox_was_done_in_gap(struct inbox *x, struct bytes key, bool is_redelivered, bool has_work,
	bool *ret, struct err *err) MUST_CHECK;

/* How long one of our own statements may take; handler_timeout may be too short for them. */
uint32_t inbox_statement_limit_ms(const struct config_consumer *consumer);

/* Whether the database has room: writes something and rolls it back. */
enum rc inbox_probe(struct inbox *x, struct err *err) MUST_CHECK;
/* The same, and whether messages can be parked and a commit becomes durable. */
enum rc inbox_probe_parking(struct inbox *x, struct err *err) MUST_CHECK;

/* The broker that messages come from, as in struct mq_place; places is "" until it was reached. */
struct inbox_origin {
	const char *cluster, *places, *vhost;
};

/* Registers the consumer and learns its id and key_form.  RC_FATAL if it was registered with
 * other properties: err names both sides and the command that accepts the change. */
enum rc inbox_register(
	struct inbox *x, const struct inbox_origin *origin, struct err *err) MUST_CHECK;

/* Whether the database knows another consumer with the same queue: one of another daemon, or this
 * one under an earlier name.  If so, appends what is wrong, a line feed, and what to do. */
enum rc inbox_find_rival(struct inbox *x, const struct inbox_origin *origin, struct buf *ret,
	struct err *err) MUST_CHECK;

/* Begins a trial (see db_conn_try): learns the consumer's id, and registers it if it is new. */
enum rc inbox_try(struct inbox *x, struct err *err) MUST_CHECK;

/* For a stream, before its first summary: stores the time of stream_start if the stream is new
 * to the database, and returns the stored one.  RC_UNAVAILABLE until that time has come. */
enum rc inbox_begin_stream(struct inbox *x, struct stream_start *ret, struct err *err) MUST_CHECK;

/* The column parked.state. */
enum park_state {
	PARK_STATE_NONE, /* there is no row; to inbox_park: only if a row or the inbox asks for one
			  */
	PARK_STATE_WAITING,
	PARK_STATE_FAILED,
	PARK_STATE_MISMATCH,
	PARK_STATE_UNRESOLVED,
	PARK_STATE_DISCARDED,
	PARK_STATE_DUPLICATE, /* of inbox_take_due only: the row is deleted */
	PARK_STATE_DEBOUNCED, /* likewise, and its key is committed */
	PARK_STATE_OTHER,     /* none that this program knows */
};
const char *park_state_name(enum park_state state); /* NULL for PARK_STATE_NONE */
enum park_state park_state_of(struct bytes name);

/* What is known of a key: its inbox row, and its parked message that changed last.  What is not
 * there is absent. */
struct inbox_trace {
	struct db_result *result; /* to be freed by the caller; the rest is borrowed from it */
	bool is_committed, is_mismatch;
	enum park_state state;
	struct bytes reason, sqlstate, delay, id;
	struct bytes stored;
	struct bytes backtrace, error; /* of the attempt */
};
enum rc inbox_trace(
	struct inbox *x, struct bytes key, struct inbox_trace *ret, struct err *err) MUST_CHECK;

/* RC_UNAVAILABLE: the session is lost, and the server rolls back. */
enum rc inbox_rollback(struct inbox *x, struct err *err) MUST_CHECK;

/* ---- redelivered messages -------------------------------------------------------------------- */

/* A redelivered message that is to run. */
struct start {
	struct bytes key; /* or that of its body, if it has none; empty: not to be counted */
	struct bytes fingerprint;
	int32_t before; /* set: how many daemons ended while it ran, or START_BUSY */
};
#define START_BUSY (-1) /* it runs elsewhere */

/* Counts, in one committed transaction, the attempts of the messages whose `before` is at most
 * `most`; each message once in a life.  in_order: no message behind the first that is busy or above
 * `most` is counted. */
enum rc inbox_start(struct inbox *x, int64_t life, uint32_t most, bool in_order,
	struct start *starts, size_t n, struct err *err) MUST_CHECK;
/* Takes back what was counted in that life for attempts that ended without a result; keys NULL: for
 * all messages, because the consumer was stopped in good order. */
enum rc inbox_take_back(
	struct inbox *x, int64_t life, struct array *keys, struct err *err) MUST_CHECK;

/* ---- parking --------------------------------------------------------------------------------- */

/* See the function park_row in sql/. */
enum park_outcome {
	PARK_PARKED,
	PARK_MISMATCH,
	PARK_UNRESOLVED,
	PARK_DUPLICATE,
	PARK_PRESENT,
	PARK_DISCARDED,
	PARK_REVIVED,
	PARK_BUSY,
	PARK_DROPPED,
	PARK_AGAIN,
	PARK_FAILED, /* of count_crash only */
};

/* Stands for parked.not_after = infinity. */
#define DEADLINE_LIFTED UINT64_MAX

struct park {
	const struct message *message;
	struct bytes key; /* absent: there is no usable one */
	struct bytes fingerprint, labels;
	struct bytes entity; /* that it holds back; absent: none */
	struct offsets offsets;
	const char *route; /* or the value that has none; NULL: nothing is known */
	enum park_state state;
	enum park_reason reason;
	const char *detail;
	const char *summary; /* for the log, if detail may quote the message; or NULL */
	const char *sqlstate;
	const struct attached *attached; /* of the attempt that has failed; NULL: there was none */
	uint32_t attempts, crashes;
	uint64_t delay_ms;
	bool is_refused;          /* by the admission, whatever the reason is */
	bool is_uncounted;        /* It waits like a delayed message, beyond parked.max. */
	bool is_delay_asked;      /* by the handler, so nothing may shorten it */
	uint64_t not_before_ms;   /* since 1970; 0: it names no time */
	uint64_t not_after_ms;    /* likewise, or DEADLINE_LIFTED */
	const char *wait_name;    /* with PARK_WAIT; NULL: none */
	uint64_t longest_ms;      /* with PARK_WAIT: the longest delay that its options allow */
	uint64_t claimed_at_ms;   /* with PARK_WAIT; see struct job */
	struct bytes preliminary; /* the key that it would have without a route */
	struct array *former;     /* its fingerprints by earlier rules; or NULL */
	bool has_revision;        /* it has run with a lease, and keeps that idempotency key */
	int64_t revision;
	struct bytes group, terms;
	struct {
		uint64_t max_wait_ms; /* 0: it is not debounced */
		int64_t version;
	} debounce;
	int64_t uid;                  /* 0: the database makes one */
	int64_t parked, parked_token; /* of a retry; parked 0: a delivery */
};

/* Whether the message is to wait for its first attempt. */
static inline bool park_is_untried(const struct park *p)
{
	return p->reason == PARK_NOT_BEFORE || p->reason == PARK_GROUP ||
		p->reason == PARK_DEBOUNCE;
}

struct park_rows {
	int64_t id;    /* of its row */
	size_t copies; /* parked ones that were deleted with a duplicate */
};

/* One round trip; committed when it returns RC_OK.  After RC_UNKNOWN and RC_UNAVAILABLE park it
 * again.  ret_rows may be NULL.  The offset of a stream is committed with its message,
 * which takes longer: PARK_BUSY if it is not that message's turn, PARK_PRESENT if the offset has
 * passed it. */
enum rc inbox_park(struct inbox *x, const struct park *park, enum park_outcome *ret,
	struct park_rows *ret_rows, struct err *err) MUST_CHECK;

/* Parks n deliveries that are not of a stream, with one commit.  If one is PARK_BUSY,
 * *ret_is_done is false, and nothing has changed. */
enum rc inbox_park_all(struct inbox *x, const struct park *parks, size_t n, enum park_outcome *ret,
	struct park_rows *ret_rows, bool *ret_is_done, struct err *err) MUST_CHECK;

/* After PARK_DUPLICATE: writes the stored result as its answer, committed. */
enum rc inbox_answer_again(
	struct inbox *x, const struct park *duplicate, struct err *err) MUST_CHECK;

/* Parks a message whose body is too large for our memory: begin, pieces, and end, which
 * commits.  It is parked without key.  inbox_rollback gives it up.  After a failure no transaction
 * is open, and no piece may follow; likewise if id is 0, because a stream stands elsewhere. */
struct park_pieces {
	int64_t id;
	uint32_t seq;
};
enum rc inbox_park_begin(struct inbox *x, const struct park *park, struct park_pieces *ret,
	struct err *err) MUST_CHECK;
enum rc inbox_park_piece(struct inbox *x, struct park_pieces *pieces, struct bytes piece,
	struct err *err) MUST_CHECK;
enum rc inbox_park_end(struct inbox *x, struct err *err) MUST_CHECK;

/* ---- retries --------------------------------------------------------------------------------- */

/* Gives in SQL whether the parked row d has passed the checks: see admission_of. */
#define INBOX_WAS_ACCEPTED_SQL(d) "coalesce(" d ".admission, 'passed') = 'passed'"

struct due {
	int64_t parked, token, uid;
	uint32_t attempts, crashes;
	uint32_t losses;  /* sessions that were lost while it ran, since its last attempt counted */
	struct bytes key; /* absent: none */
	struct bytes fingerprint;
	struct bytes entity;     /* that it holds back; absent: none */
	struct bytes called_key; /* absent: the other side knows no other key of it */
	struct bytes past;       /* the answer of parked_past in sql/; absent: it has none */
	uint64_t not_before_ms, parked_at_ms;
	uint64_t not_after_ms; /* as in struct park */
	uint64_t waited_ms;    /* since its handler first answered "wait" */
	struct replayed replay;
	enum lane lane;
	bool is_key_current; /* it is known that the rule has not changed since it made the key */
	bool was_unanswered; /* the other side was busy in its last attempt, or gave no answer */
	bool was_accepted;   /* see INBOX_WAS_ACCEPTED_SQL */
	bool was_requested;  /* likewise */
	bool is_unread;      /* an edited copy whose facts are not stored yet */
	struct message message;
	enum park_state state;       /* as in the row now */
	struct bytes reason, detail; /* likewise */
	struct bytes route;          /* likewise */
	bool has_lease;              /* its key has a row in in_progress */
	bool must_be_alone;          /* not taken: see inbox_take_due */
};

struct due_request {
	enum lane last; /* the last lane to take from */
	size_t most;
	int64_t batch; /* the id that a batch gets; 0: the messages become calls, and need no batch
			*/
	uint64_t lease_ms;
	bool is_alone; /* a message that must_be_alone in the daemon is taken, too */
};

/* The first n_ended messages needed no attempt, and have another state now, and no body. */
struct due_list {
	struct db_result *result; /* owned; the messages point into it */
	struct due *ended;        /* owned */
	struct due *taken;        /* behind those */
	size_t n_ended, n_taken;
	bool has_more; /* none was taken, but not all due messages were looked at */
};

/* Takes messages that are due, committed.  If they are a batch, inbox_end_batch must follow. */
enum rc inbox_take_due(struct inbox *x, const struct due_request *r, struct due_list *ret,
	struct err *err) MUST_CHECK;
void due_list_done(struct due_list *list);
/* Lets a message outlast its list: it points into *ret afterwards, which must be empty. */
void due_detach(struct due *d, struct buf *ret);

/* See the function end_batch in sql/.  alone NULL: all its messages. */
enum rc inbox_end_batch(
	struct inbox *x, int64_t batch, struct array *alone, struct err *err) MUST_CHECK;

/* See the function hold_group in sql/. */
enum rc inbox_hold_group(struct inbox *x, struct bytes group, uint64_t least_ms, bool *ret_is_new,
	struct err *err) MUST_CHECK;

/* Some messages of other rules, in any state, as rows for due_of_row.  A body that is too large, or
 * was never readable, is absent. */
enum rc inbox_read_parked(
	struct inbox *x, int32_t rules, struct db_result **ret, struct err *err) MUST_CHECK;
struct due due_of_row(struct db_result *res, size_t row);

/* The database's time, in ms since 1970. */
enum rc inbox_now(struct inbox *x, uint64_t *ret_ms, struct err *err) MUST_CHECK;

/* Says which work waits for the recovery of lost commits, as the SQL function held_by_gap does. */
enum gap_hold { GAP_HOLDS_NOTHING, GAP_HOLDS_PARKED, GAP_HOLDS_ALL, GAP_HOLDS_SOME };

struct parked_summary {
	int64_t resumed_at;     /* changes with each inboxctl resume */
	uint64_t next_due_ms;   /* until the next retry is due; UINT64_MAX: none waits */
	uint32_t parked;        /* those that count for parked.max, and up to that */
	bool has_never_run;     /* one that is due was parked before its first attempt */
	uint32_t late_s;        /* for how long the oldest message is due */
	bool is_late_elsewhere; /* that one is left to a daemon with other rules */
	enum gap_hold gap_hold;
	enum readmit readmit;
	int32_t other_rules;      /* whose messages are to be readmitted */
	struct position position; /* of a stream */
	char pause[400];          /* who paused the consumer, when and why; "": nobody */
};
/* Unless must_count, ret->parked is 0. */
enum rc inbox_summarize_parked(
	struct inbox *x, bool must_count, struct parked_summary *ret, struct err *err) MUST_CHECK;

/* The delivery count of the last message that was parked near the queue's limit, or 0.  It says how
 * much those that are still in the queue have left. */
enum rc inbox_last_deliveries(struct inbox *x, uint32_t *ret, struct err *err) MUST_CHECK;

/* Asks for the lease under which the consumer subscribes to its queue; lease_ms 0 ends it. */
enum rc inbox_lease_queue(
	struct inbox *x, int64_t token, uint32_t lease_ms, bool *ret, struct err *err) MUST_CHECK;

/* Finds out whether a key is committed, or is that of a parked message which was accepted. */
enum rc inbox_knows_key(struct inbox *x, struct bytes key, bool *ret, struct err *err) MUST_CHECK;

/* Pauses the consumer in all its daemons, until an operator resumes it. */
enum rc inbox_pause(struct inbox *x, const char *reason, struct err *err) MUST_CHECK;

/* Ends the backoff of the messages that have failed within this time. */
enum rc inbox_wake_failed(struct inbox *x, uint64_t within_ms, struct err *err) MUST_CHECK;

/* Gives back the attempt of a retry that an outage ended, or that has failed beside others. */
enum give_back {
	GIVE_BACK_PLAIN,
	GIVE_BACK_LOST, /* its session was lost while the handler ran, which is counted in losses */
	GIVE_BACK_ALONE, /* it joins no batch any more */
};
enum rc inbox_give_back(struct inbox *x, int64_t parked, int64_t token, uint64_t delay_ms,
	enum give_back how, struct err *err) MUST_CHECK;

/* The route of a parked message; the consumer itself if none is known. */
enum rc inbox_find_route(struct inbox *x, int64_t parked, const struct config_route **ret,
	struct err *err) MUST_CHECK;

struct crash_count {
	enum park_reason reason;
	const char *detail;
	/* The message had failed before, so the crash itself does not count. */
	bool follows_failure;
	bool is_final; /* That failure allows no further attempt. */
};

/* Counts, once, that a worker died while it ran this retry.  PARK_BUSY: ask again later. */
enum rc inbox_count_crash(struct inbox *x, const struct config_route *route, int64_t parked,
	int64_t token, const struct crash_count *count, const struct attached *attached,
	enum park_outcome *ret, struct err *err) MUST_CHECK;

/* Delay before the next attempt after so many; `random` spreads it.  Pure. */
uint64_t retry_delay_ms(const struct config_route *route, uint32_t attempts, uint32_t random);

#endif
