/* SPDX-License-Identifier: MIT */
/* What the files of this room share. */
#ifndef INBOXD_WORKER_SESSION_H
#define INBOXD_WORKER_SESSION_H

#include "base/backoff.h"
#include "stats/stats.h"
#include "host/host.h"
#include "inbox/tx.h"
#include "ipc/channel.h"
#include "ipc/protocol.h"
#include "ipc/span.h"
#include "worker/process_state.h"

enum { PROGRAM_MS = 5000 }; /* see time_left in inboxd/handler.h */

struct worker {
	const struct config_consumer *consumer;
	struct stats_slot *slot;
	struct stats *stats; /* NULL in a trial */
	bool is_trial;       /* nothing is committed: see trial.h */
	bool has_tried;      /* the transaction of the trial has the outcome of a message */
	struct key_rule key, fingerprint; /* the consumer's, in the form that its database has */
	struct inboxd_handler handler;
	struct host *host;
	struct process_state process;
	struct spans spans;
	struct buf polled; /* struct pollfd for each descriptor that is waited for */

	/* The consumer. */
	struct channel channel;     /* blocking */
	struct buf hello;           /* frame that origin points to */
	struct inbox_origin origin; /* cluster NULL: TO_ORIGIN has not come */
	bool is_leaving;            /* FROM_LEAVING was sent: the next answer is the last */
	uint64_t next_due_ms;       /* of retries that this command parked; UINT64_MAX: none */
	bool has_outbox_rows;       /* this command may have written some */
	struct buf committed;       /* this command's messages, for after_commit */

	/* The handler's effects on this process. */
	uint64_t handled;         /* messages whose handler was started */
	uint64_t handled_checked; /* the same, when memory was checked last */
	uint64_t memory_at_ms;    /* when memory may be checked again */
	size_t most_shared;       /* messages for one transaction: see note_size */
	const char *why_alone;    /* as logged last: see host_why_alone */
	uint32_t unchecked;       /* calls of the handler since our descriptors were checked */
	const char *last_unprotected, *last_warning; /* for a trial: see struct host_item */
	bool is_changed; /* something in this process cannot be restored */

	/* The session. */
	struct db_conn *db; /* NULL: not connected */
	struct err down;    /* why not */
	struct inbox inbox; /* valid while db is there */
	uint64_t next_try_ms;
	struct backoff backoff;
	uint32_t losses;         /* of sessions, since the last commit */
	bool is_server_silent;   /* the last session had no answer, nor had another one */
	int64_t server_since;    /* see struct inbox; of the last session */
	bool has_server_restarted; /* between that one and the one before it */
	bool is_standby_awaited; /* FROM_DOWN was sent, because COMMIT waits for a standby */
	uint32_t put_off;        /* messages, after conflicts */
	bool has_counted;        /* it has counted attempts of redelivered messages */

	/* Retries. */
	uint64_t count_at_ms;          /* when to count the parked messages again */
	uint32_t busy_retries;         /* how many were busy; halved by each that was not */
	struct {                       /* its attempt is to be given back */
		int64_t parked, token; /* parked 0: there is none */
		uint64_t delay_ms;
		bool is_lost; /* its session was lost while the handler ran */
	} unfinished;

	/* Of a message with an effect outside; after a lost session, until it is reported. */
	struct {
		int64_t token; /* 0: there is none */
		struct buf key;
		struct effect effect;
	} lease;

	/* A large body that is being parked. */
	struct {
		struct buf frame; /* TO_PARK_BEGIN; empty: there is none */
		struct park_pieces park;
		bool is_open; /* the transaction is */
	} large;
};

/* Whether a message may run in the transaction that has claimed its key. */
enum turn {
	TURN_NOW,
	TURN_BUSY,   /* somebody else has its lease, its entity or its stream */
	TURN_LATER,  /* an older message of its entity or stream is not finished */
	TURN_STALE,  /* its entity has this version or a newer one */
	TURN_BEHIND, /* an older message of its entity is parked */
	TURN_PASSED, /* the offset of its stream has passed it */
};

/* A message that runs, from its frame or its parked row to its outcome.  It must not be moved. */
struct job {
	struct item item;
	struct source_message message; /* of item */
	struct buf own_key;            /* what item.key points to, if it was made anew */
	struct buf fingerprint;
	uint32_t attempts;            /* with this one */
	int64_t parked, parked_token; /* of a retry; parked 0: a delivery */
	struct bytes started;         /* see struct claim */
	uint8_t body_key[33];         /* what started points to, if the message has no key */
	bool is_left_out;             /* it does not run, or not again: outcome is final */
	bool is_there;                /* its work is: only the inbox row is written */
	bool is_mismatch;             /* an effect for other content of its key may have happened */
	bool was_refused;             /* it may be parked because the other side was busy */
	bool has_met_unknown;         /* it is a delivery, and an earlier call had no outcome */
	int64_t revision;             /* see struct host_item */
	uint64_t wait_ms;             /* until a lease of its key is over; 0: none is known */
	struct entity *entity; /* own_entity of the first job with the same name; NULL: none */
	struct entity own_entity;
	int64_t version;
	enum turn turn;
	enum outcome outcome;
	struct claim *claim;    /* NULL: left out */
	struct host_item *host; /* NULL: its handler does not run */
	struct open_span *span; /* owned; NULL: it is not traced */
};

/* Decodes the properties of a job that has its item, gives a delivery's key the form of the
 * database, and begins its span. */
void job_begin(struct worker *w, struct job *job);
/* Ends the span, when the job has its outcome. */
void job_end(struct worker *w, const struct job *job);
/* Frees what a job owns. */
void job_done(struct job *job);

/* Ends the jobs of deliveries, and sends their outcomes. */
void worker_answer(struct worker *w, const struct job *jobs, size_t n);
/* FROM_READY or FROM_SUMMARY, which have the same form. */
void worker_send_summary(struct worker *w, enum frame_type type, uint8_t first,
	const struct parked_summary *summary);

/* Loads the handler, takes its copy, and lets it check its options; what is wrong with them is
 * added to errors.  worker_end is due in any case. */
enum rc worker_begin(struct worker *w, const struct config_consumer *consumer,
	struct handler_copy *handler, int channel_fd, struct stats_slot *slot, struct buf *errors,
	struct err *err) MUST_CHECK;
void worker_end(struct worker *w);

/* Before each answer: sends FROM_LEAVING if this process should be replaced. */
void worker_consider_leaving(struct worker *w);

/* Closes the session after an error.  The loop connects again. */
void worker_lost(struct worker *w, const struct err *err);
/* Connects now.  False: the database is away, and the loop goes on trying. */
bool worker_connect(struct worker *w);
/* Something was committed, so the next lost session is the first one. */
void worker_succeeded(struct worker *w);
/* Outside a transaction: closes and opens the handler, so that it learns the tables anew. */
void worker_reopen_handler(struct worker *w);
/* Ends this process if a call of the handler has broken its descriptors since the last check. */
void worker_require_process_state(struct worker *w);
/* The same, and restores what the handler has changed. */
void worker_restore_process_state(struct worker *w);

/* The job's work is safely committed: after_commit runs for it when its outcome has been sent. */
void worker_note_committed(struct worker *w, const struct job *job);

enum batching worker_batching(const struct worker *w);

/* TO_BATCH */
void batch_run(struct worker *w, struct bytes payload);
/* The delivery jobs[i], before it runs; the job has its item, and is zero otherwise.  If its
 * fingerprint, entity or version cannot be read, it is parked at once. */
void batch_prepare(struct worker *w, struct job *jobs, size_t i);
/* Runs a message by itself. */
enum outcome batch_run_one(struct worker *w, struct job *job);

/* How many of a frame's n messages may share a transaction.  It may ask the server, and lose the
 * session. */
size_t batch_size_for(struct worker *w, size_t n);

/* Sets the isolation level of the next transaction.  After an error the session is of no use. */
enum rc conflict_choose_level(struct worker *w, struct err *err) MUST_CHECK;
/* Whether a message that ran alone is not to blame for its failure, however often that happens. */
bool conflict_is_free(const struct config_consumer *c, const struct host_item *item);
/* The quick tries of such a message are over: it is offered again later. */
void conflict_put_off(struct worker *w, struct job *job, const struct err *err);

/* After the handler has run for jobs that begin with this one: tells the consumer if it is to hold
 * back.  True: it is. */
bool hold_back_announce(struct worker *w, const struct job *first);
/* Gives a job that has failed its outcome, if the other side was busy.  False: this was an attempt
 * like any other. */
bool hold_back_conclude(struct worker *w, struct job *job);
/* Whether a message that is parked for this reason may have met a busy other side. */
bool hold_back_is_reason(struct bytes reason);

/* Reads entity and version of jobs[i]; the jobs before it have theirs. */
bool order_prepare(const struct config_consumer *c, struct job *jobs, size_t i, struct err *err);
/* Whether an older one of the jobs has the same entity, and is not settled. */
bool order_has_older(const struct job *jobs, const struct job *job);
/* Gives each job of a transaction its turn: after the claim, and again when the handlers have run,
 * because they may not have reached all.  Sets the versions of the entities.  Takes the stored
 * offset of a stream, and with has_run returns the position that was reached, or 0. */
struct position order_decide(struct job *jobs, size_t n, uint64_t offset, bool has_run);

/* For a handler with perform, around each transaction.  perform_begin takes the lease.
 * perform_may_run says after the claim whether it holds, with enough time.  perform_end decides
 * what is to be reported; perform_report does that, on this session or the next one. */
enum rc perform_begin(struct worker *w, struct job *job, struct tx *tx, struct err *err) MUST_CHECK;
bool perform_may_run(struct worker *w, const struct tx *tx);
void perform_end(struct worker *w, struct job *job, bool is_committed);
enum rc perform_report(struct worker *w, struct err *err) MUST_CHECK;

/* TO_PARK, TO_PARK_… */
void parking_run(struct worker *w, struct bytes payload);
void parking_begin(struct worker *w, struct bytes payload);
void parking_piece(struct worker *w, struct bytes piece);
void parking_end(struct worker *w, struct bytes nothing);
void parking_abort(struct worker *w, struct bytes nothing);

/* The beginning of a parking: all that is known of the message. */
struct park worker_park_of(const struct job *job);
/* Parks a message, logs and counts it.  OUTCOME_PARKED, _PARKED_DUE, _DUPLICATE, _BUSY or _AGAIN.
 * worker_lost has been called if the session is lost. */
enum outcome worker_park(struct worker *w, const struct job *job, const struct park *park);
/* The same for a message that has no usable key, and so has failed. */
enum outcome worker_park_unkeyed(
	struct worker *w, const struct job *job, enum park_reason reason, const char *detail);

/* When a job whose handler has run is committed, or has failed. */
void warning_note(struct worker *w, const struct job *job);

/* Counts a message that was parked as unresolved. */
void worker_note_unresolved(struct worker *w);

/* TO_SUMMARIZE, TO_RETRY, TO_CRASHED */
void retry_summarize(struct worker *w, struct bytes nothing);
void retry_run(struct worker *w, struct bytes nothing);
void retry_crashed(struct worker *w, struct bytes payload);
/* On a new session: gives back the attempt of the unfinished retry. */
enum rc retry_give_back(struct worker *w, struct err *err) MUST_CHECK;
/* All that a process does after a stop has killed the worker before it, whose slot this is: takes
 * back the attempts that were counted for that run.  Returns the exit code. */
int retry_undo(const struct config_consumer *c, struct stats *stats, struct stats_slot *slot);

/* Logs an event of a message, with its key, ids and traceparent. */
void worker_log(enum log_level level, const char *event, struct bytes key, const struct message *m,
	uint32_t attempt, const char *reason, const char *detail);

#endif
