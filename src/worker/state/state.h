/* SPDX-License-Identifier: MIT */
/* Declares the state of a worker, and the functions that all its parts use.  Only the files of
 * src/worker/ include this header. */
#ifndef INBOXD_WORKER_STATE_H
#define INBOXD_WORKER_STATE_H

#include "base/backoff.h"
#include "base/clock.h"
#include "base/log.h"
#include "host/handlers.h"
#include "inbox/history.h"
#include "inbox/rules.h"
#include "inbox/tx.h"
#include "ipc/frames.h"
#include "ipc/span.h"
#include "message/origin.h"
#include "stats/activity.h"
#include "stats/stats.h"
#include "worker/state/stages.h"

#include <signal.h>
#include <sys/resource.h>

struct runner;

/* ---- attempts.c ------------------------------------------------------------------------------ */

/* Describes a retry that could not run to its end, so that its attempt can be given back. */
struct pending_retry {
	int64_t parked, token; /* `parked` is 0 for no attempt, and may be RETRY_BATCH. */
	uint64_t delay_ms;
	enum give_back how;
};

/* Holds what a lost session could not write about an attempt.  The next session writes it. */
struct pending {
	struct pending_retry retry;
	struct lease *lease; /* Points to a list of leases. */
};

/* Fills *ret if the outcome of a retry does not count as an attempt. */
void retry_end(struct worker *w, const struct job *job, struct pending_retry *ret);
/* Gives back the attempt of a pending retry, and commits.  pending_write first ends the pending
 * leases. */
enum rc pending_write_retry(struct pending_retry *p, struct inbox *x, struct err *err) MUST_CHECK;
enum rc pending_write(struct pending *p, struct inbox *x, struct err *err) MUST_CHECK;
/* Takes back the attempts of the worker that had this slot, after an orderly stop has killed it. */
void attempts_undo(const struct config_consumer *c, int64_t life, struct stats_slot *slot);

/* ---- job.c ----------------------------------------------------------------------------------- */

/* Holds what all jobs of a worker share. */
struct job_context {
	const struct config_consumer *consumer;
	bool has_first_form; /* The database has keys and fingerprints of KEY_FORM_FIRST. */
	struct fingerprint_rules former;
	struct stats_slot *slot;
	struct stats *stats;
	struct stats_slot *consumer_slot; /* NULL outside the daemon. */
	struct stats_route **counters; /* Holds counters per route, then for unrouted messages. */
	struct buf scratch;
	struct spans spans;
	uint64_t uids; /* Has the next uid.  Each session begins at a random one; a trial has 0. */
};

/* Says whether a message may run in the transaction that has claimed its key. */
enum turn {
	TURN_NOW,
	TURN_BUSY,  /* Somebody else has the lease, the entity or the stream. */
	TURN_LATER, /* An older message of the entity or stream is not finished. */
	TURN_STALE, /* The entity has a newer version. */
	/* The entity already has the message's version, and order.same_version skips such
	 * messages. */
	TURN_SAME,
	TURN_BEHIND, /* An older message of the entity is parked. */
	TURN_PASSED, /* The stored offset of the stream has passed the message. */
};

/* With `concurrency` a job outlasts its command, and needs this state in addition. */
struct call {
	struct buf item; /* Holds a copy of the item or parked row that the job points into. */
	size_t bytes;
	struct pending_retry retry;
	struct host_call host;
	uint32_t shown_at;        /* Holds the result of job_show while the call is in flight. */
	bool may_commit;          /* The outside call has had its effect. */
	bool is_performing_again; /* reconcile has found no effect, so perform runs again. */
};

/* A job is a message in a worker, from its frame or its parked row to its outcome.  It points into
 * itself, so it must not be moved after job_read.  job_done frees what it owns. */
struct job {
	struct item item;

	/* job_read and admit_read derive the members up to not_before_ms from the message. */
	struct source_message message;
	enum origin origin;
	const struct config_route *route; /* An unrouted message has the consumer's defaults. */
	bool has_handler;                 /* The message has a route that does not ignore it. */
	bool is_refused;                  /* admit_read has found that the message cannot run. */
	struct buf own_key;               /* Stores item.key if the worker has made the key. */
	struct buf fingerprint;
	struct entity own_entity;
	struct entity *entity; /* Points to own_entity of the frame's first job of the entity. */
	int64_t version;
	uint64_t not_before_ms; /* Holds the message's not_before as Unix time, or 0. */

	/* Names the content in parked and in the history.  It is 0 if nothing stores its
	 * follow-ups. */
	int64_t uid;

	/* The members up to has_lease come from a retry's parked row, and are 0 for a delivery. */
	struct claimed_row row;
	enum lane lane;
	uint64_t parked_at_ms;
	struct replayed replay;
	struct bytes stored_entity;
	struct bytes key_for_handler; /* Replaces item.key for the handler, unless empty. */
	bool is_key_given;            /* The row has a key that no rule gives, as in a replay. */
	bool was_refused;             /* The service was busy or silent in the last attempt. */
	bool was_accepted;            /* The message has passed the admission of some release. */
	bool was_requested;           /* It has not, and an operator has retried or edited it. */
	bool has_lease;               /* An earlier call has left a row in in_progress. */

	/* In a trial, this stands in for an outside call, which is then not made. */
	const struct bytes *earlier_result;

	/* The members up to wait_ms serve handlers with an effect outside the database. */
	struct lease *lease;
	bool is_mismatch; /* An effect for other content of the key may have happened. */
	bool has_revision;
	int64_t revision; /* The idempotency key's revision is 0, except for a correction. */
	uint64_t wait_ms; /* Holds the time until the lease that blocks the key expires. */

	struct review *review; /* `review` is NULL if no real commits can have preceded. */

	/* The members up to `span` describe the current attempt. */
	uint32_t attempts;    /* Counts the message's attempts, including the current one. */
	struct bytes started; /* Holds the attempt's key in the table `started`, if any. */
	uint8_t body_key[33]; /* Stores the bytes of `started` if the message has no key. */
	uint64_t begun_us;    /* Holds the start of work that runs before the transaction, or 0. */
	struct buf cause;
	struct decoded *decoded;
	struct claim *claim;   /* `claim` is NULL if the job is left out of the batch. */
	struct host_item *run; /* `run` is NULL if the handler does not run for the job. */
	enum turn turn;
	bool is_left_out;       /* The job does not run, or not again, so its outcome is final. */
	bool is_held;           /* It does not run, because the breaker of its route is open. */
	bool has_turn;          /* It may make the call that such a breaker allows in a pause. */
	bool is_returned;       /* The consumer has got it back before the end of its frame. */
	bool is_in_queue_order; /* It was parked near the delivery limit, and has not run yet. */
	bool seems_done;        /* The inbox had the key a moment ago.  Only the claim decides. */
	bool is_already_done;   /* The work exists, so only the inbox row is written. */
	bool is_suspended;      /* The handler's callback `resume` must run after the commit. */
	/* Only assign_outcomes.c after a commit, parking.c and job.c assign the outcome. */
	enum outcome outcome;
	enum parked_as parked_as;
	struct host_hold *hold; /* Holds a refusal that is still to be stored for the group. */
	struct open_span *span;

	struct call *call;       /* `call` is NULL unless the job runs with `concurrency`. */
	struct job *prev, *next; /* A job with a call waits in the queues of struct calls. */
};

#define JOBS_EACH(each, jobs, n)                                                 \
	for (struct job *const *at_ = (jobs), *const *end_ = at_ + (n), *(each); \
		at_ < end_ && ((each) = *at_, true); at_++)

static inline bool job_holds_lease(const struct job *job)
{
	return job->lease != NULL && job->lease->is_taken;
}

/* Returns whether the transaction has taken the job's key, or needs none. */
static inline bool job_is_new(const struct job *job)
{
	return job->claim != NULL &&
		(job->claim->state == CLAIM_NEW || job->claim->state == CLAIM_UNKEYED);
}

/* Returns whether the job's handler is to run in the transaction that has claimed it. */
static inline bool job_is_to_run(const struct job *job)
{
	return job_is_new(job) && job->turn == TURN_NOW && !job->claim->is_handled;
}

/* A replayed message is parked under a key of its own, which handlers and history do not see. */
static inline struct bytes job_public_key(const struct job *job)
{
	return job->replay.key.size != 0 ? job->replay.key : job->item.key;
}

/* Returns whether the handler of a finished message has found that its work existed. */
static inline bool job_is_duplicate(const struct job *job)
{
	if (job->is_already_done)
		return job->route->consumer->dedup == DEDUP_OWN_KEY;
	return job->run != NULL ? job->run->is_duplicate
				: job->review != NULL && job->review->is_duplicate;
}

/* Returns whether an attempt with real commits keeps a claimed message from running. */
static inline bool job_is_barred(const struct job *job)
{
	return job->review != NULL && job->review->verdict >= REVIEW_MISMATCH &&
		job->claim->state == CLAIM_NEW;
}

/* Finds the counters of the routes. */
void job_context_count(struct job_context *context, struct stats *stats);
void job_context_done(struct job_context *context);

/* Decodes properties and body of a job that has its item, and finds its origin and its route. */
void job_read(struct job_context *context, struct job *job);
/* Calls job_read, converts a delivery's key to the stored key format, and begins the job's span. */
void job_begin(struct job_context *context, struct job *job);
/* Ends the span of a job that has its outcome. */
void job_end(struct job_context *context, const struct job *job);
void job_done(struct job *job);

/* job_find_key and job_find_fingerprint apply the rules of the job's route, in the stored key
 * format.  If no fingerprint can be made, *ret gets the result of fingerprint_of_unusable. */
enum key_result job_find_key(
	const struct job_context *context, const struct job *job, struct buf *ret, struct err *err);
bool job_find_fingerprint(
	const struct job_context *context, const struct job *job, struct buf *ret, struct err *err);
/* Appends the key that the message has while it has no route, if there is one. */
void job_add_preliminary_key(
	const struct job_context *context, const struct job *job, struct buf *out);
/* Appends the name of the message's group, if the consumer has groups and the message names one. */
void job_add_group(const struct job_context *context, const struct job *job, struct buf *out);
/* Fills an empty buffer with the terms to find the message by, if its route has any. */
void job_add_terms(const struct job *job, struct buf *out);
/* Returns whether the message names a group, and otherwise says why not. */
bool job_has_group(const struct job_context *context, const struct job *job, struct err *err);
/* Adds the message's fingerprints by the rules that the consumer had earlier. */
void job_add_former_fingerprints(
	const struct job_context *context, const struct job *job, struct array *out);

/* Gives a job an outcome that does not settle it, so the message runs again. */
void job_offer_again(struct job *job, enum outcome why);
/* Counts a message whose route is ignore.  That alone is settled without a commit, unless it has a
 * parked row or an offset. */
void job_ignore(const struct job_context *context, struct job *job);

/* Sets the turn of a claimed job.  If that is not TURN_NOW, the commit keeps the key of a message
 * that is skipped for its version, and gives up any other. */
void job_set_turn(struct job *job, enum turn turn);
/* Lets the commit keep the key of a job whose work a program has committed, with its result. */
void job_set_finished(struct job *job, const struct effect *effect);

/* Fills job->run with the handler's input for the message. */
void job_fill_item(struct job *job);
/* Reads the handler's output from job->run.  With may_commit, it passes the result to the claim. */
void job_read_item(struct job *job, bool may_commit);
/* Returns a request to park the message, still without state and reason. */
struct park job_to_park(const struct job *job);

/* Counts an outcome for the worker and for the route. */
void job_count(const struct job_context *context, const struct config_route *route,
	enum stats_counter counter);
/* Counts the time until now in the same way. */
void job_observe(const struct job_context *context, const struct config_route *route,
	enum stats_histogram h, uint64_t since_us);
/* `route` is NULL for a message that was not read. */
uint16_t job_route_number(const struct job_context *context, const struct config_route *route);
/* These two enclose a call of the handler, for the metrics and for `inboxctl profile`.  The first
 * returns since_us.  A batch counts for its first message. */
uint64_t job_enter_handler(
	const struct job_context *context, const struct job *job, enum doing what);
void job_leave_handler(const struct job_context *context, const struct job *job, uint64_t since_us);
/* Returns NULL outside the daemon. */
struct stats_breaker *job_breaker(
	const struct job_context *context, const struct config_route *route);
/* job_log and worker_log log an event with the key, the ids and the traceparent of a message. */
void job_log(enum log_level level, const char *event, const struct job *job, const char *reason,
	const char *detail);
void worker_log(enum log_level level, const char *event, struct bytes key, const struct message *m,
	uint32_t attempt, const char *reason, const char *detail);
/* Logs the warnings of a handler, when its job is committed or has failed. */
void warning_note(struct worker *w, const struct job *job);
/* Warns if the routing key with which a message was first published is not known. */
void warning_note_origin(struct worker *w, const struct job *job, bool is_duplicate);

/* ---- outcome.c ------------------------------------------------------------------------------- */

#define OUTCOME_DELAY_MAX_MS (UINT64_C(366) * 24 * 3600 * 1000)

/* Fills in state, reason and delay of a message that has failed alone.  attempts includes the
 * failed attempt. */
void outcome_dispose(const struct config_route *route, const struct host_item *item,
	uint32_t attempts, uint32_t random, struct park *park);
/* Fills in state and delay after an attempt that ended with its worker or its session.
 * park->crashes and attempts include that attempt. */
void outcome_dispose_crash(
	const struct config_route *route, uint32_t attempts, uint32_t random, struct park *park);
enum park_reason outcome_reason_of(const struct host_item *item);
/* Returns whether the server itself has reported an error, and retry.sqlstates does not name it. */
bool outcome_is_unruled(const struct config_route *route, const struct err *err);
/* Returns whether a statement has not got a lock.  That does not count as an attempt, unless
 * retry.sqlstates has a rule for the server's error. */
bool outcome_is_lock_wait(const struct config_route *route, const struct host_item *item);
/* Returns whether a table, column, function, type, schema or privilege is missing, as during a
 * migration, and the route lets its messages wait for that. */
bool outcome_misses_object(const struct config_route *route, const struct host_item *item);
/* Returns how often the session may be lost while the same message runs alone, before the message
 * is blamed.  This holds even if other messages succeed: the server may lack room for the tables of
 * this handler only, which no probe of ours finds. */
uint32_t outcome_losses_believed(const char *sqlstate);
enum stats_counter outcome_duplicate_cause(uint8_t item_flags, bool redelivered);

/* ---- parking.c ------------------------------------------------------------------------------- */

/* Parks a message, counts and logs that, and sets its outcome.  If the session is lost, it calls
 * session_lost, and the outcome is OUTCOME_AGAIN. */
void parking_store(struct worker *w, struct job *job, const struct park *park);
/* Does the same for a message whose handler did not run.  With PARK_STATE_NONE, the SQL function
 * park_row decides whether it is parked. */
void parking_store_unhandled(
	struct worker *w, struct job *job, enum park_state state, enum park_reason reason);
/* Does the same for a large body, whose pieces are in the open transaction. */
void parking_store_pieces(struct worker *w, struct job *job, const struct park *park);
/* Replaces OUTCOME_PARKED, and no other outcome, by one that says more about the parking. */
void parking_refine(struct job *job, enum outcome outcome);
/* Returns the outcome of a message that was parked because of its own content. */
enum outcome parking_outcome_of_bad_data(const struct worker *w);
/* Parks deliveries with one commit, and sets their outcomes.  The session must be open.
 * If it returns false, the caller must park the deliveries one by one. */
bool parking_store_all(struct worker *w, struct job *const *jobs, struct park *parks, size_t n);
/* Counts and logs what has become of a parked row under new rules.  Sets the job's outcome, unless
 * the answer is PARK_PARKED, with which the message may run. */
void parking_conclude_readmitted(struct worker *w, struct job *job, enum park_outcome answer);
/* Counts and logs the other rows that the commit of a retry has deleted with its own. */
void parking_note_finished(struct worker *w, const struct job *job, size_t n_copies);
/* Counts and logs n parked rows of this message that were deleted as duplicates. */
void parking_note_deleted(struct worker *w, const struct config_route *route, struct bytes key,
	const struct message *m, size_t n);
void parking_note_debounced(struct worker *w, const struct config_route *route, struct bytes key);
void parking_note_duplicate(struct worker *w, const struct job *job);
void parking_note_unresolved(struct worker *w, const struct config_route *route);

/* ---- report.c -------------------------------------------------------------------------------- */

/* Encodes a frame for the consumer from its type and its member of struct notice.  Frames wait in
 * the channel until the loop flushes it. */
#define REPORT(w, ...) notice_encode(&(w)->report.channel, (struct notice){.type = __VA_ARGS__})

/* Reports the outcomes of deliveries in a frame FROM_OUTCOMES or FROM_CALLS. */
void report_outcomes(struct worker *w, uint8_t type, struct job **jobs, size_t n);
/* Gives the deliveries behind one that waits for a lock back to the consumer, for other workers. */
void report_rest_unstarted(struct worker *w);
/* Ends the jobs of a command, and answers it with their outcomes. */
void answer_outcomes(struct worker *w, struct job **jobs, size_t n);
struct batch_wish report_wish_of(const struct worker *w);
/* Reports a retry that was a delayed message.  Returns the outcome as FROM_SUMMARY has it. */
enum outcome report_retry(struct worker *w, const struct job *job);
struct summary report_summary_of(const struct worker *w, const struct parked_summary *s);
void report_down(struct worker *w, const struct err *err);
/* Sends FROM_LEAVING if the worker should be replaced.  Call it before answering a command. */
void leaving_consider(struct worker *w);

/* ---- process_state.c ------------------------------------------------------------------------- */

enum { PROCESS_STATE_LIMITS = 8 };

struct process_fd {
	int fd;
	ino_t inode;
};

/* Holds what a handler must not change in this process, or what is restored after it. */
struct process_state {
	pid_t pid;
	bool is_child; /* This process is a child that the handler has forked. */
	struct process_fd channel, session, wake;
	int directory;
	mode_t umask;
	sigset_t mask;
	struct rlimit limits[PROCESS_STATE_LIMITS];
	uint64_t stack_bytes; /* Holds the part of RLIMIT_DATA that is for the stacks of threads. */
};

/* Notes the state once, before a handler's code runs.  s must live as long as the process.  In a
 * child that the handler forks, channel and session are closed at once. */
void process_state_begin(struct process_state *s, int channel_fd);
/* Notes the descriptor of the session, or -1 if there is none. */
void process_state_set_session(struct process_state *s, int fd);
/* The worker writes to the publishers' eventfd only if no handler has closed or replaced it. */
void process_state_set_wake(struct process_state *s, int fd);
bool process_state_has_wake(const struct process_state *s);
/* Restores signal mask, timers, working directory, umask, process group and limits.  Returns false
 * if something cannot be restored; then this process should be replaced. */
bool process_state_restore(const struct process_state *s);

/* Calls process_state_begin, and lets the hosts check the process after the handlers' entries. */
void process_check_begin(struct worker *w, int channel_fd);
/* Ends this process if it is a child that a handler has forked, or if a handler has closed or
 * replaced one of our descriptors.  For the messages that run, this is a crash. */
void process_check_require(struct worker *w);
/* Calls process_check_require, and restores what the handler has changed. */
void process_check_restore(struct worker *w);
/* process_check_enter and process_check_leave enclose a handler callback outside a transaction.
 * They set its time limit, and restore the process state afterwards. */
void process_check_enter(struct worker *w);
void process_check_leave(struct worker *w);

/* ---- waits.c --------------------------------------------------------------------------------- */

/* Says when a wait for a lock is ended. */
enum lock_rule {
	LOCK_WAIT,       /* Never. */
	LOCK_KEEP_PLACE, /* When the consumer needs this worker for a moment. */
	LOCK_LET_PASS,   /* When the same transaction has been in the way for a second. */
	LOCK_GIVE_UP,    /* At once, because the transaction holds the locks of other messages. */
};

/* Describes the waits of a handler since waits_begin. */
struct waited {
	bool has_met_lock;
	bool is_at_lock;        /* The last look has seen a lock. */
	bool was_too_slow;      /* The session was given up while a late statement was at work. */
	bool has_met_full_pool; /* The last look has waited in vain for a session of a pooler. */
	uint32_t longest_ms;    /* Is the longest time without an answer. */
	bool is_longest_seen;   /* A look during that wait has found a statement at work. */
};

enum { KNOWN_HOLDERS = 8 };

struct waits {
	enum lock_rule rule;
	uint64_t until_ms;  /* The time of the running handler ends then; 0 if none runs. */
	uint32_t margin_ms; /* So much later the supervisor ends the worker. */
	bool is_late;       /* A look has confirmed that the time is over. */
	struct waited waited;

	/* These times count only while the session waits for the server. */
	uint32_t silent_ms;               /* since the last answer */
	uint32_t unseen_ms, every_ms;     /* since the last look, and between two looks */
	uint32_t quick_ms, quick_look_ms; /* Unless 0, each wait has a look after so long. */
	uint32_t locked_ms;               /* in the present wait for a lock */
	uint32_t prepaid_ms;              /* The last look has added this to the handler's time. */
	enum db_seen seen;                /* by the last look in the present wait */

	/* The deliveries from `rest` to `frame_end` come after the running one in its frame. */
	struct job **rest, **frame_end;

	uint64_t kept_until_ms; /* Unless 0, a second session is open until then. */
	bool expects_lock;      /* The last look of any handler has seen one. */
	struct known_holder {
		char transaction[sizeof((struct db_holder *)NULL)->transaction];
		uint64_t since_ms;
	} holders[KNOWN_HOLDERS]; /* Is a ring of the last transactions that were in the way. */
	uint32_t n_holders;
};

/* These margins extend a worker's deadline beyond handler_timeout. */
enum {
	PROGRAM_MS = 5000, /* Gives a handler time to end its program. */
	SERVER_MS = 5000,  /* Gives a cancelled statement time to end. */
};

void waits_watch(struct worker *w, struct db_conn *db);

/* Must precede the call of a handler in a transaction.  Unless look_ms is 0, a second session is
 * ready to look at each wait that lasts so long. */
void waits_begin(struct worker *w, enum lock_rule rule, uint32_t look_ms);
/* Gives a handler time until until_ms, to which its waits for locks are added. */
void waits_set_limit(struct worker *w, uint64_t until_ms, uint32_t margin_ms);
/* Gives up a session whose wait no look could explain.  That counts as an outage. */
void waits_give_up(struct worker *w, const struct err *why);
/* Says that no handler runs any more.  The rule is LOCK_WAIT again. */
void waits_end(struct worker *w);

/* Closes a second session that is not needed any more.  Returns when to call it again, as the
 * timeout of poll. */
int waits_tidy(struct worker *w);
/* Takes the lock out of the status. */
void waits_forget_lock(struct worker *w);

/* ---- capacity.c ------------------------------------------------------------------------------ */

/* Both need a session outside a transaction.  The second measures only if that is due. */
enum rc capacity_measure(struct worker *w, struct err *err) MUST_CHECK;
enum rc capacity_watch(struct worker *w, struct err *err) MUST_CHECK;

/* ---- session.c ------------------------------------------------------------------------------- */

/* Each host has a session with PostgreSQL.  The sessions begin and end together; one is in use. */
struct session {
	struct inbox *all;   /* `all` has one element for each handler host. */
	struct inbox *inbox; /* Points to the element of `all` that the current route uses. */
	struct db_conn *db;  /* Holds the current route's connection, or NULL if disconnected. */
	struct err down;     /* Holds the last error that kept the worker from working. */
	uint64_t next_try_ms;
	struct backoff backoff;
	uint32_t losses;           /* Counts the sessions that were lost since the last commit. */
	bool is_server_silent;     /* The server answered neither the session nor a second one. */
	bool is_standby_awaited;   /* FROM_DOWN was sent, because COMMIT waits for a standby. */
	int64_t server_since;      /* Holds the server's start time, as read at the last login. */
	bool has_server_restarted; /* The server was restarted between the last two sessions. */
	struct db_orphan orphan;   /* The last session that was lost may still be at the server. */
	bool has_found_rival;      /* The log has warned of another consumer of the queue. */
	struct lineage lineage;    /* `inboxctl try` has no witness, and enters no lineage. */
	uint64_t capacity_due_ms;
	struct buf origin_texts;
	struct inbox_origin origin; /* origin.cluster is NULL until TO_ORIGIN has arrived. */
};

void session_init(struct session *s, size_t n_hosts);
void session_done(struct worker *w);
void session_set_witness(struct worker *w, struct witness *witness);
/* Executes TO_ORIGIN.  The first session is opened only after that command. */
void session_set_origin(struct worker *w, const struct command *m);

/* Connects to PostgreSQL, and tells the consumer.  After a failure the worker's loop retries. */
bool session_connect(struct worker *w);
/* Returns how long the loop may wait before session_connect_if_due, as the timeout of poll. */
int session_wait_ms(const struct session *s);
void session_connect_if_due(struct worker *w);
/* Notices between two commands that the server has closed the session of a host. */
void session_notice_end(struct worker *w, size_t host, bool is_readable);
/* Closes the session after an error, and tells the consumer.  The loop connects again. */
void session_lost(struct worker *w, const struct err *err);
/* Calls lineage_watch if it is this worker's turn, and the session has no transaction. */
void session_watch(struct worker *w);
/* Notes a commit, so that the next lost session is replaced without a delay. */
void session_note_success(struct session *s);

/* Switches to the handler and the session of a route, outside a transaction. */
void session_choose(struct worker *w, const struct config_route *route);
/* Removes what a handler has left in the session, outside a transaction.  Returns false if the
 * session is lost. */
bool session_clean(struct worker *w);
/* Closes and opens the handler, so that it sees changed tables.  Returns false if the session is
 * lost. */
bool session_reopen_handler(struct worker *w);

/* ---- the worker ------------------------------------------------------------------------------ */

/* Holds the jobs that have calls; runners/concurrency.c explains the queues. */
struct calls {
	struct tickets *tickets; /* `tickets` is NULL if the consumer has no `concurrency`. */
	struct job *to_lease, *to_commit, *to_park, *to_answer;
	size_t n, bytes;        /* n and bytes cover the queued jobs and the jobs in flight. */
	bool was_effect;        /* The last transaction has committed the effects of calls. */
	bool has_waiting_retry; /* The taken retry must run alone, and waits for the calls' end. */
	uint64_t held_until_ms; /* After a hold_back, no call begins before held_until_ms. */
};

/* Describes a body that is being parked in pieces. */
struct large_body {
	struct buf item; /* Holds the item of TO_PARK_BEGIN while a large body is being parked. */
	enum park_reason reason;
	char detail[1024];
	struct park_pieces pieces;
	uint64_t session; /* Identifies the session whose open transaction has the pieces. */
};

/* Counts the failures of a group.  Its hash `id` chooses the slot, and displaces another group. */
struct failing_group {
	uint32_t id, in_row;
};
enum { FAILING_GROUPS = 4096 };

/* Says what has happened since batch_run_jobs began; see struct series_facts. */
struct frame_progress {
	uint64_t until_us; /* batch.time is over then. */
	bool has_held_back, has_returned, has_handler_ended;
};

/* Both texts are empty for a handler that is no plugin. */
struct named_build {
	char id[16], version[64];
};

struct worker {
	/* The members up to `builds` do not change after the worker has started. */
	const struct config_consumer *consumer;
	struct stats_slot *slot;
	struct stats *stats; /* `inboxctl try` has no shared counters, so stats is NULL there. */
	struct handlers handlers;
	const struct runner **runners; /* owned; config_route.index is the index */
	struct stages stages;
	struct named_build *builds; /* owned; config_route.file is the index.  It may be NULL. */

	/* session_choose sets route, host and traits for the current route. */
	const struct config_route *route;
	struct host *host;
	const struct handler_traits *traits;

	struct activity *activity; /* `activity` is NULL outside the daemon. */
	struct job_context jobs;
	struct session session;
	struct pending pending;
	struct large_body large;
	struct calls calls;
	struct {
		struct channel channel;
		/* Holds the shortest delay of the messages that the current command has parked. */
		uint64_t next_due_ms;
	} report;
	struct {
		struct process_state state;
		uint32_t unchecked; /* Counts handler callbacks since the descriptor check. */
		bool is_changed;    /* A handler has changed the process state irreversibly. */
	} process;
	struct {
		uint64_t handled;         /* Counts the messages that were passed to a handler. */
		uint64_t handled_checked; /* Holds `handled` as of the last memory check. */
		uint64_t memory_at_ms;    /* Holds the earliest time of the next memory check. */
		uint64_t first_data;      /* Holds the allocated memory of the first check, or 0. */
		bool is_announced;        /* FROM_LEAVING was sent: the next answer is the last. */
	} leaving;
	/* `inboxctl try` commits nothing, and keeps the last message's warnings here. */
	struct {
		bool is_on;
		bool has_outcome; /* The dry run's transaction holds the outcome of a message. */
		const char *unprotected, *warning;
	} trial;
	struct {
		size_t most;           /* Limits the messages in the next transaction. */
		size_t of_deliveries;  /* Limits the messages in the next frame. */
		size_t of_retries;     /* Limits the parked messages that are taken together. */
		size_t *of_calls;      /* Limits each plugin's batches with `concurrency`. */
		uint64_t work_us;      /* Sums the time of this command's transactions. */
		const char *why_alone; /* Holds the last logged reason for not batching. */
	} size;
	/* Holds the parked messages that the current command has taken. */
	struct {
		struct due_request request;
		struct due_list list;
	} retry;
	struct waits waits;
	struct frame_progress frame;
	struct failing_group failing_groups[FAILING_GROUPS];
	bool has_outbox_rows;  /* The current command may have written to the outbox. */
	bool has_counted;      /* This worker has counted attempts of redelivered messages. */
	struct buf committed;  /* Holds encoded messages that wait for resume or after_commit. */
	uint32_t postponed;    /* Counts the messages that conflicts have postponed. */
	uint32_t busy_retries; /* Counts busy retries; a completed attempt halves the count. */
	uint64_t last_busy_due_ms; /* Says when the last of these is due again. */
	uint64_t database_ms;   /* Holds the last time that was read from the database's clock. */
	uint64_t origin_at_ms;  /* Holds the earliest time to warn again of an unknown origin. */
	bool has_other_origins; /* Its keys show that messages come by an exchange, too. */
	uint64_t origins_at_ms; /* Says when to look at the keys again. */
	uint64_t sweep_at_ms;   /* Holds the earliest time for earlier_commits_sweep. */
	uint64_t count_at_ms;   /* Holds the earliest time to count the parked messages again. */
};

/* Limits the messages of a batch that are listed as running, so that a batch has a fixed cost. */
enum { BATCH_SHOWN_MAX = 5 };

/* Lists a message as running, and returns the argument for activity_remove. */
static inline uint32_t job_show(
	const struct worker *w, const struct job *job, size_t batch, uint64_t since_us)
{
	return activity_add(w->activity, job_public_key(job), job->route->name, job->attempts,
		(uint32_t)batch, since_us);
}

/* `inboxctl try` must commit nothing, so it runs every program as with `commit: at_end`. */
static inline bool has_real_commits(const struct worker *w, const struct config_route *route)
{
	return route->commit == COMMIT_REAL && !w->trial.is_on;
}

/* Returns whether a consumer has the message, and offers it again unless it is settled. */
static inline bool job_is_delivery(const struct worker *w, const struct job *job)
{
	return job->row.id == 0 && !w->trial.is_on;
}

static inline const struct handler_traits *traits_of(const struct worker *w, const struct job *job)
{
	static const struct handler_traits none;
	return job->has_handler ? w->handlers.places[job->route->plugin].traits : &none;
}

/* Returns a value of the consumer's process, or 0 if there is none. */
static inline uint64_t consumer_gauge(const struct worker *w, enum stats_counter gauge)
{
	return w->jobs.consumer_slot != NULL ? stats_get(w->jobs.consumer_slot, gauge) : 0;
}

static inline bool worker_has_calls(const struct worker *w)
{
	return handlers_have_calls(&w->handlers, w->consumer);
}

/* ---- plugins.c ------------------------------------------------------------------------------- */

/* Connects the loaded plugins with the daemon's counters and with the captured output. */
void plugins_begin(struct worker *w, struct capture *output);
/* Returns the build of a route's handler, or NULL if that is no plugin. */
const struct named_build *plugins_build_of(
	const struct worker *w, const struct config_route *route);
/* Tells the supervisor that a plugin cannot run.  `route` is NULL if none could be loaded. */
void plugins_note_refusal(
	struct worker *w, const struct config_route *route, const struct err *err);

/* Holds the texts of a crash report, as the consumer has passed it on. */
struct crash_texts {
	struct attached attached;
	char backtrace[ATTACHED_TEXT_MAX], output[ATTACHED_OUTPUT_MAX];
	bool has_failure;
	struct err failure; /* It came before the crash, and decides the outcome. */
};
/* `end` says how the worker has ended. */
void plugins_read_report(struct bytes report, const char *end, struct crash_texts *ret);
/* Returns what is stored with a failed attempt of this route. */
struct attached plugins_complete(
	const struct worker *w, const struct config_route *route, const struct attached *attached);

#endif
