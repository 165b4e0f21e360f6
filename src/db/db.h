/* SPDX-License-Identifier: MIT */
/* One PostgreSQL session in pipeline mode: statements are queued, travel together, and their
 * results are taken in order.  Queueing and sending report nothing: the first error, also the loss
 * of the session, comes with the results.  The only room that includes libpq-fe.h. */
#ifndef INBOXD_DB_DB_H
#define INBOXD_DB_DB_H

#include "base/bytes.h"
#include "base/err.h"
#include "base/link.h"
#include "base/look.h"
#include "config/config.h"

struct db_conn;
struct db_result;
struct pg_conn; /* PGconn */

#define DB_PARAMETERS_MAX 1024 /* of one statement */

/* A parameter.  data == NULL is SQL NULL.  Text must be followed by a NUL. */
struct db_value {
	const void *data;
	size_t size;
	bool binary;
};

/* Whether libpq can read the conninfo: RC_OK, or RC_FATAL with a text that quotes at most an
 * unknown name, and may have a hint after a line feed. */
enum rc db_check_conninfo(const struct config_database *database, struct err *err) MUST_CHECK;

/* Time limits that the server enforces; 0: none.  Behind a pooler they hold inside our transactions
 * only. */
struct db_limits {
	uint32_t statement_ms; /* for one of our own statements, and half of it for each lock */
	uint32_t idle_ms;      /* for a transaction between two statements */
	/* Programs use this session.  Values have the forms, and notices the level, that the role
	 * has by default, and db_conn_reset keeps what programs have prepared by the protocol. */
	bool is_for_programs;
	/* Handlers use this session, so the user's isolation level, order of dates and time limits
	 * hold for their statements.  is_for_programs includes this. */
	bool is_for_handlers;
	bool has_user_forms; /* values have the forms that the user has set, as for programs */
	bool has_both_forms; /* but some handlers need db_queue_plain_forms */
	bool is_bare;        /* the session has only the user's settings, and is not READ ONLY */
	/* db_conn_open returns RC_FATAL also when the server refuses until somebody changes
	 * something (password, role, database, rights).  It connects twice to find that out. */
	bool is_check;
	bool is_for_trial; /* db_conn_try will follow */
	/* Is that of the last session.  It may save a session for handlers its second login. */
	enum link_kind last_link;
	bool has_no_client_check; /* db_conn_open finds that out: the server refuses the setting */
	uint32_t program_ms; /* is the time that a program of db_open_for_program has; 0: any */
	uint32_t first_host; /* so many hosts of the conninfo are tried last */
	const char *broker;  /* the default of the SQL function publish; may be NULL */
};

/* Connects (at most connect_timeout_ms); reads the password file each time.  The session uses
 * UTF8, and is READ ONLY by default unless it is shared.  RC_UNAVAILABLE when a later try may
 * succeed, RC_FATAL when the configuration must change. */
enum rc db_conn_open(const struct config_database *database, const char *application_name,
	struct db_limits limits, struct db_conn **ret, struct err *err) MUST_CHECK;
void db_conn_close(struct db_conn *c);

enum link_kind db_link(const struct db_conn *c);
/* Whether each transaction may run in another process, which other clients use in between. */
bool db_is_shared(const struct db_conn *c);
bool db_keeps_statements(const struct db_conn *c);
/* Whether a pooler may have dropped `options` that the user has given in the conninfo. */
bool db_has_lost_options(const struct db_conn *c);

/* The session is given up when an answer takes a few seconds longer than the limit for a statement;
 * 0: never.  The raw connection has no such limit. */
void db_conn_patience(struct db_conn *c, uint32_t statement_ms);

/* Gets the time that the session has waited for the server since the last call, and whether the
 * server has answered then.  Returns after how much further waiting it must be called again. */
typedef uint32_t db_watcher(void *arg, uint32_t waited_ms, bool is_answered);
/* From now on the watcher decides how long the session waits, in place of db_conn_patience. */
void db_conn_watch(struct db_conn *c, db_watcher *watcher, void *arg);
/* Calls the watcher for the borrower of the raw connection.  Returns UINT32_MAX without one. */
uint32_t db_note_wait(struct db_conn *c, uint32_t waited_ms, bool is_answered);
/* Whether something can be read from the socket. */
bool db_has_answer(const struct db_conn *c);
/* Shuts the connection down, so that the present wait ends with a lost session. */
void db_give_up(struct db_conn *c, uint32_t waited_ms);

/* ---- the look from a second session: see inspect.c ------------------------------------------- */

struct db_session_id db_session_id(const struct db_conn *c);
/* Finds out what another session of the same server and role is doing. */
enum rc db_look_at(struct db_conn *c, const struct db_session_id *id, struct db_sight *ret,
	struct err *err) MUST_CHECK;
/* Cancels its running statement.  c may hold its gate afterwards, until db_release_gates has seen
 * the end of all cancelled transactions. */
enum rc db_cancel(struct db_conn *c, const struct db_session_id *id, enum db_interruption why,
	enum db_cancellation *ret, struct err *err) MUST_CHECK;
bool db_holds_gates(const struct db_conn *c);
enum rc db_release_gates(struct db_conn *c, struct err *err) MUST_CHECK;
/* Must follow each db_cancel, in the other session.  With a reason, its transaction cannot commit.
 */
void db_note_interruption(struct db_conn *c, enum db_interruption why);
enum db_interruption db_interruption(const struct db_conn *c);
/* The key of the advisory lock that a transaction must get, in shared mode, in front of its COMMIT.
 */
const char *db_gate_key(const struct db_conn *c);

/* Returns a row for each of these sessions that runs a statement now, and for each that the server
 * says nothing about.  `backends` and `marks` are arrays of bigint. */
enum db_sample_column {
	DB_SAMPLE_PLACE,     /* in the arrays, from 1 */
	DB_SAMPLE_STATEMENT, /* NULL: the server does not say */
	DB_SAMPLE_WAIT_TYPE,
	DB_SAMPLE_WAIT,
	DB_SAMPLE_HOLDER, /* application_name of a session that holds the awaited lock */
};
enum rc db_sample_sessions(struct db_conn *c, struct db_value backends, struct db_value marks,
	struct db_result **ret, struct err *err) MUST_CHECK;

/* A server may not notice that the connection of a session has ended, and then keeps its locks. */
struct db_orphan {
	int backend; /* 0: there is none, or it cannot be identified. */
	uint64_t opened_ms;
};
struct db_orphan db_orphan_of(const struct db_conn *c);
/* Ends that session if it is still there.  c must have the same server, role and name. */
void db_end_orphan(struct db_conn *c, struct db_orphan orphan);

/* Opens a session to ask whether the server or the database makes new sessions read-only.  A
 * setting of the role or the conninfo does not count, but hides the others. */
enum rc db_is_set_read_only(
	const struct config_database *database, bool *ret, struct err *err) MUST_CHECK;

/* ---- settings and cleaning ------------------------------------------------------------------- */

/* Removes everything that handlers have left in the session, if db_is_used.  Outside a transaction
 * or in that of db_queue_wrap, with nothing queued. */
enum rc db_conn_reset(struct db_conn *c, struct err *err) MUST_CHECK;

/* Says that the next transaction is a handler's, so that a shared session is left as it was found.
 */
void db_expect_handler(struct db_conn *c);

/* Precedes a handler's statement outside a transaction.  In a shared session it begins one that is
 * READ ONLY.  Other clients then do not get the session until db_end_wrap has cleaned it. */
void db_queue_wrap(struct db_conn *c);
enum rc db_end_wrap(struct db_conn *c, struct err *err) MUST_CHECK;

/* From now on the session is never cleaned: a program relies on what it has set and prepared. */
void db_conn_keep_state(struct db_conn *c);
bool db_keeps_state(const struct db_conn *c);
/* The program may have changed role or time limits.  From now on our transactions begin with our
 * own. */
void db_conn_changed_limits(struct db_conn *c);

bool db_is_check(const struct db_conn *c);
bool db_is_for_trial(const struct db_conn *c);

/* With has_both_forms: whether the user's forms are not the plain ones. */
bool db_has_other_forms(const struct db_conn *c);
/* Queues the plain ones, until the transaction ends or the session is cleaned. */
void db_queue_plain_forms(struct db_conn *c);

/* Queues, unless they hold already, the user's limits until the transaction ends, or the role and
 * the limits that a program has set.  inboxd gives a handler's statements no limit of its own,
 * because SQL could catch that error. */
void db_queue_handler_limits(struct db_conn *c);
/* The same for our own statements.  Outside a transaction they hold until the next Sync. */
void db_queue_own_limits(struct db_conn *c);
/* Around our own statements between the handler's last one and COMMIT: the user's lock_timeout does
 * not hold for them, but again for deferred triggers. */
void db_queue_suspend_lock_limit(struct db_conn *c);
void db_queue_resume_lock_limit(struct db_conn *c);

/* Calls `found` for each setting that the user has made, and that has another value for a handler
 * in a session with these limits.  It opens a session of its own. */
enum rc db_find_overrides(const struct config_database *database, struct db_limits limits,
	void (*found)(void *arg, const char *name, const char *theirs, const char *ours), void *arg,
	struct err *err) MUST_CHECK;

/* Queues, between two messages of one transaction, what undoes a handler's settings, role,
 * temporary tables, cursors, LISTEN and values of sequences (see struct db_catalog).  Functions may
 * change them unseen, so it is always done.  Prepared statements are removed once a session has had
 * some.  Then the handler's limits hold. */
void db_queue_clean(struct db_conn *c);
/* After the last message of several: fails the transaction if a function has prepared a statement
 * that db_queue_clean did not remove.  From then on it does. */
void db_queue_check_names(struct db_conn *c);
/* Notes that statements may have taken a number of a sequence. */
void db_note_numbers(struct db_conn *c);
/* Before a handler's statement: it gets no such number from lastval. */
void db_queue_forget_numbers(struct db_conn *c);
/* Whether a statement outside a transaction has our role and settings, at READ COMMITTED. */
bool db_may_read_outside(const struct db_conn *c);
/* Whether a handler used the session since it was last cleaned; db_conn_reset is due then. */
bool db_is_used(const struct db_conn *c);

int db_conn_fd(const struct db_conn *c);
/* False when the session is lost.  is_readable: db_conn_fd is, though nothing was asked. */
bool db_conn_is_alive(struct db_conn *c, bool is_readable);
/* The schema, quoted as an identifier, for statement texts. */
const char *db_conn_schema(struct db_conn *c);
/* Its plain name: as configured, or as it was found. */
const char *db_conn_schema_name(const struct db_conn *c);
/* A statement's text with that schema in place of each @; valid until the next call. */
const char *db_sql(struct db_conn *c, const char *text);
/* The server's process; 0 behind a pooler. */
int db_conn_backend(const struct db_conn *c);
/* Appends HOST:PORT of the session's server, and of all configured ones with commas between them.
 */
void db_conn_add_addresses(const struct db_conn *c, struct buf *own, struct buf *all);
/* Begins another session with the same server and login, but with none of our settings.  parameters
 * has names and values for libpq in turn, and ends with NULL; `options` follow the configured ones.
 * If the first is `password` with NULL, the last password was refused.  PQconnectPoll completes the
 * login. */
struct pg_conn *db_open_for_program(
	struct db_conn *c, const struct config_database *database, const char *const *parameters);

/* ---- statements and transactions ------------------------------------------------------------- */

/* Statements of db_queue and db_exec run with the search path pg_catalog, pg_temp and the role of
 * the login.  In a session for handlers that takes a statement in front of them, and one behind.
 * A text that begins with one of these marks saves the first.  It must name the schema of each
 * table, type, function and operator; tests/features/environment/test_qualified.py checks that. */
#define DB_QUALIFIED "/*qualified*/"     /* It runs with the handler's path and role. */
#define DB_TAKING_OVER "/*taking over*/" /* It ends with its select list, which gets a column. */
/* Whether a statement gets that path and that role, or sets them. */
bool db_takes_over(const char *sql);

/* Queues one statement; nothing waits.  The server parses each text once per session, if
 * db_keeps_statements.  `sql` need not outlive the call.  If the statement succeeds, *ret
 * gets its result when that is taken, also if a later one fails; ret may be NULL. */
void db_queue(struct db_conn *c, const char *sql, size_t n, const struct db_value *args,
	bool binary_result, struct db_result **ret);
/* The same for a statement of a handler, whose tables may change at any time.  The server decides
 * the types of parameters when it parses, so it parses each time, except after db_guard_begin.
 * RC_UNAVAILABLE: the session is lost already. */
enum rc db_queue_handlers(struct db_conn *c, const char *sql, size_t n, const struct db_value *args,
	struct err *err) MUST_CHECK;
/* The same for a statement that names all types, and leaves nothing in the session but the values
 * of sequences.  The session does not count as used: db_note_numbers must follow. */
enum rc db_queue_plain(struct db_conn *c, const char *sql, size_t n, const struct db_value *args,
	struct err *err) MUST_CHECK;
/* As db_queue_handlers, for a statement of ours that a handler has asked for. */
enum rc db_queue_for_handler(struct db_conn *c, const char *sql, size_t n,
	const struct db_value *args, struct err *err) MUST_CHECK;
/* Before a later transaction, the server lets go of all prepared statements but those of programs.
 * Until then none is used. */
void db_drop_statements(struct db_conn *c);
bool db_is_dropping_statements(const struct db_conn *c);

enum db_isolation { DB_READ_COMMITTED, DB_REPEATABLE_READ, DB_SERIALIZABLE };

/* The user's default_transaction_isolation, in a session for handlers or programs. */
enum db_isolation db_default_isolation(const struct db_conn *c);
/* How long other sessions of the user wait for a lock before they may fail: deadlock_timeout, or a
 * shorter lock_timeout. */
uint32_t db_harmless_wait_ms(const struct db_conn *c);
/* Queues BEGIN READ WRITE, whatever the defaults of the role are; a transaction that is still open
 * is rolled back first.  Above READ COMMITTED, the next query takes the snapshot for the whole
 * transaction, before it gets any lock. */
void db_queue_begin_at(struct db_conn *c, enum db_isolation level);
/* The same at READ COMMITTED, which our own transactions rely on. */
void db_queue_begin(struct db_conn *c);
/* Commits a transaction that has written nothing, and begins the next one.  Unlike after
 * db_queue_commit, db_sync_end returns the errors of both. */
void db_queue_chain(struct db_conn *c, enum db_isolation level);
/* The level at which the last transaction was begun. */
enum db_isolation db_isolation(const struct db_conn *c);
/* The number of the last transaction that was begun. */
uint64_t db_transaction(const struct db_conn *c);
/* Queues COMMIT, and behind it what removes a handler's traces from the session. */
void db_queue_commit(struct db_conn *c);
/* The same if the next transaction is queued behind it. */
void db_queue_commit_in_series(struct db_conn *c);
/* Queues ROLLBACK, with the same behind it. */
void db_queue_rollback(struct db_conn *c);

/* For trials: from now on nothing is committed.  Each transaction sees what those before it have
 * done, and everything is rolled back when the session ends.  For the server they are one
 * transaction, at this level. */
void db_conn_try(struct db_conn *c, enum db_isolation level);
/* In a trial of one message: what deferred triggers write stays, until the trial ends. */
void db_conn_keep_deferred(struct db_conn *c);
bool db_is_trial(const struct db_conn *c);
/* Rolls back now and so releases the locks: the server may notice the end of a session late. */
void db_conn_end_trial(struct db_conn *c);

/* Sends what is queued, with a Sync behind it: after an error the server skips everything up to
 * there. */
void db_sync(struct db_conn *c);

/* Takes the result of the oldest queued statement; ret may be NULL.  If it failed: the class of the
 * error, with SQLSTATE and message in err.  If the server skipped it after an earlier error:
 * RC_RETRY.  Session lost: RC_UNAVAILABLE. */
enum rc db_next(struct db_conn *c, struct db_result **ret, struct err *err) MUST_CHECK;

/* Takes all results up to and including the Sync; returns the first error among those not taken.
 * After db_queue_commit, RC_OK means committed, whatever happened behind COMMIT.  RC_UNKNOWN: its
 * answer is lost, or the server did not wait for its synchronous standbys.  After RC_UNAVAILABLE
 * for a statement before it, a lost session may have committed, too. */
enum rc db_sync_end(struct db_conn *c, struct err *err) MUST_CHECK;

/* db_sync and db_sync_end: one round trip. */
enum rc db_run(struct db_conn *c, struct err *err) MUST_CHECK;

/* db_queue and db_run. */
enum rc db_exec(struct db_conn *c, const char *sql, size_t n, const struct db_value *args,
	bool binary_result, struct db_result **ret, struct err *err) MUST_CHECK;

/* Number of results that db_next can still take. */
size_t db_queued(const struct db_conn *c);

void db_result_free(struct db_result *r);
size_t db_result_rows(const struct db_result *r);
size_t db_result_columns(const struct db_result *r);
const char *db_result_name(const struct db_result *r, size_t column);
uint32_t db_result_type(const struct db_result *r, size_t column); /* an OID */
uint64_t db_result_affected(const struct db_result *r);
const char *db_result_tag(const struct db_result *r); /* command tag, "COMMIT" */
struct bytes db_result_value(const struct db_result *r, size_t row, size_t column);
int64_t db_result_int(const struct db_result *r, size_t row, size_t column); /* binary int2, 4, 8 */

/* libpq puts a NUL behind each value.  NULL for an SQL NULL. */
#define db_result_text(r, row, column) ((const char *)db_result_value(r, row, column).data)

static inline void auto_result(struct db_result **r)
{
	db_result_free(*r);
}

/* Asks the server how many parameters a statement has, and for the OIDs of the types of the first
 * max of them (types may be NULL if max is 0).  Nothing may be queued. */
enum rc db_prepare(struct db_conn *c, const char *sql, uint32_t *ret_types, size_t max,
	size_t *ret_parameters, struct err *err) MUST_CHECK;
/* The same, but a locked table is an outage, because it says nothing about the statement. */
enum rc db_validate(struct db_conn *c, const char *sql, uint32_t *ret_types, size_t max,
	size_t *ret_parameters, struct err *err) MUST_CHECK;

/* COPY … FROM STDIN; nothing may be queued when it begins (take everything first with db_sync and
 * db_sync_end). */
enum rc db_copy_begin(struct db_conn *c, const char *sql, struct err *err) MUST_CHECK;
enum rc db_copy_data(struct db_conn *c, struct bytes data, struct err *err) MUST_CHECK;
enum rc db_copy_end(struct db_conn *c, struct err *err) MUST_CHECK;

/* Lends the raw connection, in blocking mode and out of the pipeline; nothing may be queued.
 * db_raw_end takes it back and drops results that were not fetched: RC_OK, or RC_UNAVAILABLE if the
 * session is lost. */
struct pg_conn *db_raw_begin(struct db_conn *c);
enum rc db_raw_end(struct db_conn *c, struct err *err) MUST_CHECK;
/* Until db_raw_end, a thread calls the watcher while the borrower waits in libpq. */
void db_raw_watch(struct db_conn *c);
/* The borrower saw the session end; sqlstate: the server's last error, or "". */
void db_raw_lost(struct db_conn *c, const char *sqlstate);

/* True if the server ended this session together with all others: it was shut down, or another
 * session crashed.  No statement of this session is to blame. */
bool db_was_dismissed(const struct db_conn *c);

/* Whether the session is inside a transaction block, failed or not. */
enum db_tx_state { DB_TX_NONE, DB_TX_OPEN, DB_TX_FAILED, DB_TX_LOST };
enum db_tx_state db_tx_state(const struct db_conn *c);

/* ---- the catalog: see catalog.c -------------------------------------------------------------- */

/* All is false and empty until the server was asked. */
struct db_catalog {
	bool has_cached_sequences; /* with CACHE above 1; then no sequence is discarded */
	bool has_deferrable;       /* constraints, or constraint triggers */
	bool has_deferred;         /* some of them are INITIALLY DEFERRED */
	bool is_ambiguous;         /* and the others cannot be named apart from them */
	struct buf set_immediate;  /* the statement that names the others; empty: there are none */
	bool catches_errors;       /* one of its functions may catch any error */
	bool may_prepare;          /* one of them may leave a prepared statement behind */
	bool may_lock;             /* or an advisory lock of the session */
	char functions[64];        /* stands for the versions of those that were read */
	uint64_t asked_us, took_us;
	bool catches_violations; /* A function names the error of a deferrable constraint. */
	bool trigger_may_leave;  /* A deferrable trigger names a session's lock, or PREPARE. */
	/* Replaces SET CONSTRAINTS ALL IMMEDIATE; it is empty without deferrable triggers. */
	struct buf watched_check;
};

/* Asks again if the last answer is older than fresh_ms, and than 50 times the time that it took.
 * Outside a transaction, with nothing queued. */
enum rc db_catalog_refresh(struct db_conn *c, uint32_t fresh_ms, struct err *err) MUST_CHECK;
const struct db_catalog *db_catalog(const struct db_conn *c);
/* Appends a text that names the functions of the database which are wrongly declared IMMUTABLE, if
 * there are any.  A handler whose statements reach one of them has no kept statements. */
enum rc db_find_false_immutables(struct db_conn *c, struct buf *out, struct err *err) MUST_CHECK;

/* Queues what runs the deferred checks and triggers now.  It fails with DB_CAUSE_CHAINED_TRIGGER if
 * a commit might have had another result. */
void db_queue_check_constraints(struct db_conn *c);
/* After that: queues what gives each constraint its initial mode again. */
void db_queue_initial_constraints(struct db_conn *c);

/* ---- handlers' statements that stay prepared: see guard.c ------------------------------------ */

/* Makes a guard for the statements that handlers repeat, if there are new ones.  Outside a
 * transaction, with nothing queued. */
enum rc db_guard_refresh(struct db_conn *c, struct err *err) MUST_CHECK;
/* Lets handlers use them in this transaction.  One of the next two functions must follow. */
void db_guard_begin(struct db_conn *c);
/* Returns the OIDs of a statement's parameters as uint32_t, if it stays prepared and has been
 * described.  Otherwise NULL.  The guard covers these types. */
const struct buf *db_kept_types(struct db_conn *c, const char *sql);
/* Queues the question for these types, as db_queue_handlers would send the statement now.  That
 * locks its tables.  db_read_types appends them to `ret`, from the result. */
void db_queue_describe(struct db_conn *c, const char *sql);
void db_read_types(const struct db_result *r, struct buf *ret);
/* After its last statement: queues what fails the transaction if they are outdated. */
void db_queue_guard(struct db_conn *c);
/* A value does not fit the types of db_kept_types.  db_guard_finds_change then also looks for an
 * ALTER TABLE that has not committed yet. */
void db_doubt_statement(struct db_conn *c, const char *sql);
/* After a rollback: returns whether outdated statements may have caused the failure.  Then they are
 * dropped, and the message must run again. */
bool db_guard_finds_change(struct db_conn *c);

/* ---- errors ---------------------------------------------------------------------------------- */

/* The errors for which some caller has a step or an advice of its own. */
enum db_cause {
	DB_CAUSE_OTHER, /* also without SQLSTATE */
	DB_CAUSE_LOGIN_REFUSED,
	DB_CAUSE_NO_PRIVILEGE,
	DB_CAUSE_NO_SCHEMA,
	DB_CAUSE_NO_TABLE,
	DB_CAUSE_NO_COLUMN,
	DB_CAUSE_NO_FUNCTION,
	DB_CAUSE_HAS_DEPENDENTS, /* of an object that was to be dropped */
	DB_CAUSE_INVALID_SETTING,
	DB_CAUSE_STALE_STATEMENT, /* a prepared one is gone, or its result has other types now */
	DB_CAUSE_SERIALIZATION,   /* 40001 alone */
	DB_CAUSE_IN_USE,
	DB_CAUSE_CANCELLED, /* by statement_timeout, or on request */
	DB_CAUSE_SERVER_CRASHED,
	DB_CAUSE_CHAINED_TRIGGER,
};
#define DB_CHAINED_TRIGGER "IBXCH"
enum db_cause db_error_cause(const char *sqlstate); /* pure */

/* Class of an SQLSTATE: RC_REJECT for data errors (22, 23 but 2200H and 23503), RC_UNAVAILABLE for
 * what the server or what it depends on lacks (08, 53 but 53400, 57P, 25006, …), RC_RETRY for the
 * rest. Pure. */
enum rc db_error_class(const char *sqlstate);
/* The same for an error after which the session lives on.  `source` is the server's function that
 * reported it (may be NULL).  An error that a function raised, or that another server reported,
 * says nothing of this server: RC_RETRY instead of RC_UNAVAILABLE.  Pure. */
enum rc db_error_class_of_statement(const char *sqlstate, const char *source);
bool db_error_is_raised(const char *source); /* see struct err */
/* What retry.sqlstates says of an error of the consumer's handler: the whole code goes before its
 * class.  RC_OK: done, because the work is there already.  otherwise: the result where it says
 * nothing.  Pure. */
enum rc db_error_class_of(
	const struct config_route *route, const char *sqlstate, enum rc otherwise);
/* Whether it says wait, for which that function returns RC_RETRY. */
bool db_error_means_wait(const struct config_route *route, const char *sqlstate);
/* An SQLSTATE in a few words, for places where the server's text might quote a message. */
const char *db_error_name(const char *sqlstate);
bool db_error_is_refusal(const char *sqlstate);       /* at login: waiting does not help */
bool db_error_is_serialization(const char *sqlstate); /* 40001, 40P01, …: run again at once */
#define DB_CONNECTION_FAILURE "08006"
#define DB_LOCK_NOT_AVAILABLE "55P03"
#define DB_QUERY_CANCELED "57014"
#define DB_UNIQUE_VIOLATION "23505"
bool db_error_is_snapshot_conflict(const char *sqlstate); /* 40001, but no deadlock */
bool db_error_is_full_disk(const char *sqlstate);
/* A table, column, function, type, schema or privilege is missing. */
bool db_error_is_missing_object(const char *state);
bool db_error_is_lock_timeout(const char *sqlstate);
bool db_error_is_cancel(const char *sqlstate); /* by statement_timeout, or by somebody */
/* A shutdown, the crash of another session, or an operator has ended this session. */
bool db_error_is_intervention(const char *sqlstate);
/* It ends the use of a session, and the handler is its likely cause. */
bool db_error_is_handlers_loss(const char *sqlstate);
/* The server may have been unable to read or use a parameter. */
bool db_error_may_be_about_types(const char *sqlstate);
bool db_error_is_bad_value(const char *sqlstate);
bool db_error_is_duplicate_statement(const char *sqlstate); /* a prepared one */
bool db_error_is_time_limit(const char *sqlstate); /* of a statement, or of a wait for a lock */
bool db_error_is_division_by_zero(const char *sqlstate);
bool db_error_is_invalid_statement(const char *sqlstate); /* its syntax, names, types or rights */

#endif
