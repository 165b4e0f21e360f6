/* SPDX-License-Identifier: MIT */
/* Private to src/db/: the state of a session, and the functions that its files share. */
#ifndef INBOXD_DB_INTERNAL_H
#define INBOXD_DB_INTERNAL_H

#include "base/arena.h"
#include "db/classify.h"
#include "db/db.h"

#include <libpq-fe.h>
#include <uthash.h>

/* What was sent and not answered yet. */
enum db_awaited {
	AWAIT_PREPARE,
	AWAIT_DEALLOCATE,
	AWAIT_QUERY,
	AWAIT_COMMIT,
	AWAIT_CLEAN,   /* behind a transaction, whose outcome does not depend on it */
	AWAIT_CONTEXT, /* See context.c.  Callers do not count it. */
	AWAIT_SYNC,
};

/* A statement text that the server has parsed under a name, or may be asked to. */
struct db_statement {
	UT_hash_handle hh; /* by text */
	char *text;
	char name[32];      /* "inboxd_" and any number of names_used */
	bool is_there;      /* the server said so */
	uint64_t parsed_in; /* the transaction in which it was sent to be parsed; 0: it was not */

	uint64_t uses;    /* Counts how often handlers have used it before it was covered. */
	bool is_covered;  /* The guard was made for it. */
	bool is_excepted; /* It is parsed each time all the same. */
	struct buf types; /* uint32_t for each parameter; empty until somebody has asked */
};

/* See guard.c. */
struct db_guard {
	struct db_statement statement; /* Its text is NULL if there is no guard. */
	bool is_due;                   /* A repeated statement is not covered. */
	uint64_t since, delay; /* No guard is made for `delay` transactions after `since`. */
	uint64_t routine_in;   /* Names the last transaction that had no new statement. */

	bool is_on;      /* The handler's next statement may be a kept one. */
	bool is_needed;  /* It has used one, and the guard has not passed since. */
	bool has_failed; /* The guard has failed, or the server has refused an outdated statement.
			  */
};

struct db_pending {
	enum db_awaited kind;
	struct db_statement *statement; /* AWAIT_PREPARE, AWAIT_DEALLOCATE */
	struct db_result **ret;         /* where the result goes; NULL: it is dropped */
	bool cleans;                    /* See db_queue_cleaning. */
	bool guards;                    /* The statement is the guard. */
};

/* statement_timeout and lock_timeout; 0: none. */
struct db_times {
	uint32_t statement_ms, lock_ms;
};

/* What the user has set for the server, the database or the role, or in the conninfo. */
struct db_user {
	enum db_isolation isolation;
	struct db_times times;
	uint32_t deadlock_ms;
	bool has_iso_dates;
	bool has_other_forms; /* see db_has_other_forms */
};

/* Limits, and statements that set them. */
struct db_setter {
	struct db_times times;
	struct buf set;     /* until the transaction ends */
	struct buf restore; /* the same after RESET ALL, with the role and all else that we need */
	struct buf clean;   /* Does reset_session and `restore`; it is made at its first use. */
};

/* See types.c. */
struct db_type_list {
	struct db_known_type *first;
	size_t n;
	struct arena memory;
};

struct db_conn {
	PGconn *pg;
	char *schema_name;
	char *given_options; /* Holds the options of the conninfo, without ours. */
	char *password;      /* The sessions of programs use it until password_until_ms. */
	uint64_t password_until_ms;
	struct buf schema; /* quoted */
	struct buf sql;    /* see db_sql */
	struct db_limits limits;
	struct db_user user;
	struct db_catalog catalog;
	struct { /* See db_why_no_shared_flush. */
		const char *obstacle;
		uint64_t valid_until_us;
	} flush;
	struct db_type_list lasting_types, row_types;
	bool keep_statements;
	bool has_lost_ours, has_lost_theirs; /* a pooler in session mode has dropped the options */
	struct buf settings; /* behind a pooler: the statement that gives them to a transaction */
	struct db_setter own, handlers;
	struct db_times session; /* between transactions */
	struct buf restore;      /* gives the session our settings after RESET ALL */
	struct db_times times;   /* that we have set last in this transaction */

	bool has_safe_path; /* The session has DB_SAFE_PATH all the time. */
	bool is_taken;      /* Our path and role hold for the next statement. */
	bool is_lent;       /* A handler has used this transaction. */

	bool is_lost;
	int backend; /* libpq forgets it with the connection */
	uint64_t opened_ms;
	char mark_key[24], gate_key[24]; /* of advisory locks: see inspect.c */
	struct db_conn *onlooker;        /* the second session of a look; may be NULL */
	enum db_interruption interruption;
	bool is_given_up;  /* by us: the server did not answer */
	bool is_dismissed; /* by the server, with all other sessions */
	bool is_unsafe;    /* COMMIT did not wait for the standbys */

	bool is_used;            /* by a handler, since the session was cleaned */
	bool keeps_deferred;     /* See db_conn_keep_deferred. */
	bool has_content;        /* db_queue_plain has sent some, and errors may quote it */
	bool leaves_names;       /* handlers leave prepared statements, cursors or LISTEN behind */
	bool has_numbers;        /* See db_note_numbers. */
	bool cleans_in_steps;    /* A handler's role may not call the function reset_session. */
	bool keeps_state;        /* see db_conn_keep_state */
	bool has_changed_limits; /* see db_conn_changed_limits */

	uint64_t transaction; /* its number, from 1 */
	bool is_inside;       /* it was begun and has not ended */
	const char *trial;    /* the statement that replaces COMMIT: see db_conn_try; may be NULL */
	uint64_t planned_us;  /* when the plans were last discarded, plus the idle time since */
	uint64_t idle_since_us; /* the end of the last round trip; 0 in a transaction */
	enum db_isolation isolation, trial_isolation;

	struct db_statement *statements;
	struct db_statement *last_statement; /* often the next one too; may be NULL */
	struct db_guard guard;
	uint64_t names_used;
	bool is_stale; /* the server must parse all statements again */

	struct db_pending *pending; /* in the order in which they were sent */
	size_t pending_cap, pending_n, pending_taken;
	size_t queries_pending;
	size_t unsent; /* bytes of parameters queued since the last wait */

	uint32_t patience_ms; /* see db_conn_patience */
	bool is_committing;   /* COMMIT is among what is awaited */
	db_watcher *watcher;
	void *watcher_arg;
	struct db_raw_watch *raw_watch; /* see db_raw_watch; may be NULL */
};

/* A file calls only the files below it. */

/* ---- hosts.c --------------------------------------------------------------------------------- */

/* Returns the list `keyword` of the conninfo or the environment, with its first n elements moved to
 * its end.  Returns NULL if that changes nothing.  The caller frees the result. */
char *db_rotate_list(const char *conninfo, const char *keyword, uint32_t n);

/* ---- login.c --------------------------------------------------------------------------------- */

/* The `options` that libpq finds in conninfo, in the service it names, or in PGOPTIONS; owned. */
char *db_given_options(const char *conninfo);
void db_forget_password(struct db_conn *c);
/* Sets c->pg, also after an error.  given: of db_given_options. */
enum rc db_log_in(struct db_conn *c, const struct config_database *database,
	const char *application_name, const char *given, struct err *err) MUST_CHECK;

/* ---- session_reset.c ------------------------------------------------------------------------- */

/* Outside a transaction: queues what removes all that handlers have left, if one has run. */
void db_queue_clean_session(struct db_conn *c);

/* ---- settings.c ------------------------------------------------------------------------------ */

/* Appends our settings as options of the server. */
void db_add_options(struct buf *out, struct db_limits limits);
/* In a new session: reads the user's settings, and makes ours.  options: the user's own. */
enum rc db_settings_begin(struct db_conn *c, const char *options, struct err *err) MUST_CHECK;
void db_settings_done(struct db_conn *c);
/* Queues our settings behind BEGIN. */
void db_queue_own_settings(struct db_conn *c);
/* Queues RESET ALL and RESET ROLE, and then our settings: for the session, or for the handler's
 * statements in this transaction. */
void db_queue_reset_session(struct db_conn *c, enum db_awaited kind);
void db_queue_reset_for_handler(struct db_conn *c);
/* Does the usual work of db_queue_clean in one statement. */
void db_queue_clean_at_once(struct db_conn *c);
/* Queues that statement.  If it fails for a lack of rights, cleans_in_steps is set. */
void db_queue_cleaning(struct db_conn *c, const char *sql);
/* db_find_overrides in a session with is_bare. */
enum rc db_compare_settings(struct db_conn *bare, const struct config_database *database,
	struct db_limits limits,
	void (*found)(void *arg, const char *name, const char *theirs, const char *ours), void *arg,
	struct err *err) MUST_CHECK;

/* ---- types.c --------------------------------------------------------------------------------- */

void db_types_done(struct db_conn *c);

/* ---- raw.c ----------------------------------------------------------------------------------- */

/* db_raw_end after our own use of the raw connection; rc is the result so far. */
enum rc db_raw_end_after(struct db_conn *c, enum rc rc, struct err *err);

/* ---- pipeline.c ------------------------------------------------------------------------------ */

/* A statement that deallocates the prepared statements for which the condition holds. */
#define DEALLOCATE_WHERE(condition)                                    \
	"DO $$ DECLARE n pg_catalog.text; BEGIN "                      \
	"FOR n IN SELECT name FROM pg_catalog.pg_prepared_statements " \
	"WHERE " condition " LOOP EXECUTE pg_catalog.format('DEALLOCATE %I', n); END LOOP; END $$"

/* Queues a statement of any kind that has no parameters.  It runs with the present search path and
 * role, so it must be written as for DB_QUALIFIED. */
void db_queue_as(struct db_conn *c, enum db_awaited kind, const char *sql);
/* As db_queue, for a statement that is not worth a name. */
void db_queue_once(struct db_conn *c, const char *sql, struct db_result **ret);
void db_queue_guard_statement(struct db_conn *c);
/* Queues DISCARD SEQUENCES, unless that would waste the values that a sequence has cached. */
void db_queue_discard_sequences(struct db_conn *c, enum db_awaited kind);
/* Empties our table of prepared statements.  The server is not told. */
void db_forget_statements(struct db_conn *c);
/* Gives the session the handler's path and role again, if it was taken over. */
void db_hand_back(struct db_conn *c);
/* The same in front of a handler's statement. */
void db_lend(struct db_conn *c);

/* ---- context.c ------------------------------------------------------------------------------- */

#define DB_SAFE_PATH "pg_catalog,pg_temp"

/* Both return the statement that must be sent next, or NULL.  The first one also replaces *sql, a
 * statement of db_queue, by the text to send, which may be in memory. */
const char *db_context_enter(struct db_conn *c, const char **sql, struct buf *memory);
const char *db_context_leave(struct db_conn *c);

/* ---- wait.c ---------------------------------------------------------------------------------- */

/* The next result, as PQgetResult has it, waited for as long as patience lasts; NULL also when the
 * session was given up, which the next call of anything will find lost. */
PGresult *db_answer(struct db_conn *c);
/* Whether something can be read from the socket. */
bool db_has_answer(const struct db_conn *c);
/* Notes that so many bytes were queued.  When many have piled up, it waits until they are on their
 * way.  False: the session is lost. */
bool db_limit_unsent(struct db_conn *c, size_t size);

/* ---- error.c --------------------------------------------------------------------------------- */

/* Class and text of a failed result, or of a lost session. */
enum rc db_failure(struct db_conn *c, const PGresult *res, struct err *err);
/* The session is of no use any more; err gets libpq's text. */
enum rc db_lost(struct db_conn *c, struct err *err);
/* Sets err to a message of libpq in one line, without the place in the server's source. */
enum rc db_fail_with_text(struct err *err, enum rc rc, const char *text);

#endif
