/* SPDX-License-Identifier: MIT */
/* Private to src/db/: the state of a session, and the functions that its files share. */
#ifndef INBOXD_DB_INTERNAL_H
#define INBOXD_DB_INTERNAL_H

#include "base/arena.h"
#include "db/classify.h"
#include "db/db.h"
#include "db/time_settings.h"

#include <libpq-fe.h>
#include <uthash.h>

/* ---- the pipeline ---------------------------------------------------------------------------- */

enum db_awaited {
	AWAIT_QUERY,   /* db_next returns it. */
	AWAIT_CONTEXT, /* It only prepares another request, so callers do not count it. */
	AWAIT_COMMIT,  /* What follows it cannot change the result of the round trip. */
	AWAIT_CLEAN,   /* It follows a transaction, and its failure is not returned. */
	AWAIT_SYNC,
};

/* Gives a result to the file that has sent its request.  Returns rc, or what replaces it. */
typedef enum rc db_noter(
	struct db_conn *c, void *subject, const PGresult *res, enum rc rc, struct err *err);

/* A request that is not answered yet. */
struct db_pending {
	enum db_awaited kind;
	struct db_result **ret; /* where the result goes; NULL: it is dropped */
	db_noter *note;         /* may be NULL */
	void *subject;
};

struct db_pipeline {
	struct db_pending *pending; /* in the order in which they were sent */
	size_t cap, n, n_taken;
	size_t n_queries; /* Counts those of the kind AWAIT_QUERY. */
	size_t unsent;    /* bytes of parameters queued since the last wait */
	bool has_commit;  /* The present round trip has an AWAIT_COMMIT. */
	bool is_unsafe;   /* The last result came with the warning that no standby has it. */
};

/* ---- prepared statements --------------------------------------------------------------------- */

#define DB_NAME_PREFIX "inboxd_"

/* A statement text that the server has parsed under a name, or may be asked to. */
struct db_statement {
	UT_hash_handle hh; /* by text */
	char *text;
	char name[32];      /* DB_NAME_PREFIX and any number of names_used */
	bool is_there;      /* the server said so */
	bool is_refused;    /* The server could not parse it the last time. */
	uint64_t parsed_in; /* the transaction in which it was sent to be parsed; 0: it was not */

	struct db_statement *follower; /* It came next the last time; may be NULL. */

	uint64_t uses;         /* Counts how often handlers have used it before it was covered. */
	bool is_covered;       /* The guard was made for it. */
	bool is_excepted;      /* It is parsed each time all the same. */
	uint64_t described_in; /* the transaction in which it was sent to be described; or 0 */
	bool has_types;        /* The answer has come. */
	struct buf types;      /* uint32_t for each parameter */
};

/* The statement is parsed again at its next use, and its types are unknown. */
static inline void db_forget_parse(struct db_statement *s)
{
	s->parsed_in = s->described_in = 0;
	s->has_types = false;
}

/* From the last two states, the next statement between two transactions returns to KEPT. */
enum db_keeping {
	STATEMENTS_OFF, /* No statement gets a name in this session. */
	STATEMENTS_KEPT,
	STATEMENTS_DROPPED, /* None is used, and all must be parsed again. */
	STATEMENTS_REFUSED, /* The same, because the server has refused one as outdated. */
};

struct db_statements {
	enum db_keeping state;
	struct db_statement *all;
	struct db_statement *last; /* often the next one too; may be NULL */
	uint64_t names_used;
	uint64_t n_errors; /* Counts those about a statement that is outdated, or exists already. */
};

/* See guard.c. */
struct db_guard {
	struct db_statement statement; /* Its text is NULL if there is no guard. */
	bool is_due;                   /* A repeated statement is not covered. */
	uint64_t since, delay; /* No guard is made for `delay` transactions after `since`. */
	uint64_t routine_in;   /* Names the last transaction that had no new statement. */
	uint64_t began_in;     /* Names the last transaction of db_guard_begin. */
	uint64_t failures;
	struct db_statement *doubted; /* A value has not fitted its kept types.  May be NULL. */
	bool must_look; /* A statement is new, and objects may have appeared since the last plan. */

	bool is_on; /* The handler's next statement may be a kept one. */
	enum {
		GUARD_NOT_NEEDED,
		GUARD_NEEDED, /* The handler has used one, and the guard has not passed since. */
		GUARD_FAILED,
	} state;
	uint64_t n_errors; /* Holds that of db_statements from when the guard became needed. */
};

/* ---- settings -------------------------------------------------------------------------------- */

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
	struct db_time_settings time_settings;
	enum db_date_order first_order; /* The session has begun with it, stated or not. */
};

/* Limits, and the statement that sets them until the transaction ends. */
struct db_setter {
	struct db_times times;
	struct buf set;
};

/* See types.c. */
struct db_type_list {
	struct db_known_type *first;
	size_t n;
	struct arena memory;
};

/* ---- the session ----------------------------------------------------------------------------- */

/* What the login has found between inboxd and the server.  It does not change afterwards. */
struct db_link {
	enum link_kind kind;
	int backend;      /* the server's process; 0 if the session is shared */
	bool is_pooled;   /* A pooler has answered the login. */
	bool is_shared;   /* See db_is_shared. */
	bool has_options; /* Our settings are startup options. */
	bool may_use_do;
};

/* It only goes down this list. */
enum db_health {
	HEALTH_ALIVE,
	HEALTH_LOST,
	HEALTH_GIVEN_UP, /* by us: the server did not answer */
};

/* Says whose search path and role the next statement gets: see context.c. */
enum db_context {
	CONTEXT_OF_USER,
	CONTEXT_TAKEN,       /* ours, until the transaction ends or the session is handed back */
	CONTEXT_ALWAYS_OURS, /* No handler or other client uses the session. */
};

/* Describes what is queued, and so runs ahead of the server's state, which db_tx_state returns. */
enum db_phase {
	PHASE_NONE,
	PHASE_OWN,     /* Only inboxd has used the transaction. */
	PHASE_LENT,    /* A handler has, too. */
	PHASE_WRAPPED, /* It is that of db_queue_wrap, for a handler. */
};

/* See db_conn_try and db_conn_keep_deferred. */
enum db_trial { TRIAL_OFF, TRIAL_ON, TRIAL_KEEPS_DEFERRED };

struct db_transaction {
	enum db_phase phase;
	uint64_t number; /* from 1 */
	enum db_isolation isolation;
	enum db_interruption interruption;
	uint64_t planned_in;    /* the transaction in which the plans were last discarded */
	uint64_t planned_us;    /* the time of that, plus the idle time since */
	uint64_t idle_since_us; /* the end of the last round trip; 0 in a transaction */
};

/* What handlers and other clients may have left in the session: see session_reset.c. */
struct db_leftovers {
	/* The cleaning, or the end of a transaction, resets each of these. */
	bool is_used;     /* by a handler */
	bool has_content; /* db_queue_plain has sent some, and errors may quote it */
	bool has_numbers; /* See db_note_numbers. */

	/* Each of these stays, once it is set. */
	bool has_names;   /* Handlers leave prepared statements behind. */
	bool has_failed;  /* A cleaning has. */
	bool may_outlast; /* One of their statements may leave what a rollback does not undo. */
	bool are_kept;    /* See db_conn_keep_state. */
	bool has_limits;  /* See db_conn_changed_limits. */

	/* These are about a shared session. */
	bool expects_handler; /* See db_expect_handler. */
	bool is_foreign;      /* Other clients may have had it since `found` was noted. */
	struct buf found;     /* What they have left, as the SQL function note_session says. */
	struct buf own_names; /* Lists the application's own settings, with commas. */

	struct buf clean_inside, clean_after; /* These statements are made at their first use. */
};

/* See inspect.c. */
struct db_gates {
	char mark_key[24], key[24]; /* of this session's advisory locks */
	bool is_taken;              /* The observer may hold `key`. */
	size_t n_held;              /* Counts those that this session holds for others. */
	struct buf cancelled;       /* Lists their transactions. */
};

struct db_conn {
	PGconn *pg;
	char *schema_name;
	char *given_options; /* Holds the options of the conninfo, without ours. */
	char *password;      /* The sessions of programs use it until password_until_ms. */
	uint64_t password_until_ms;
	uint64_t opened_ms;
	struct buf schema; /* quoted */
	struct buf sql;    /* see db_sql */
	struct db_limits limits;
	struct db_link link;
	struct db_user user;
	struct db_catalog catalog;
	struct db_type_list lasting_types, row_types;

	struct buf settings;  /* gives our settings to a transaction of a shared session */
	struct buf of_pooler; /* has calls that give back what a pooler has set */
	struct db_setter own, handlers;
	struct db_times session; /* between transactions */
	struct db_times times;   /* that we have set last in this transaction */

	enum db_health health;
	bool is_dismissed; /* The server has said that it ends all sessions. */
	enum db_context context;
	enum db_trial trial;
	enum db_isolation trial_isolation;
	struct db_transaction tx;
	struct db_leftovers left;
	struct db_statements statements;
	struct db_guard guard;
	struct db_gates gates;
	struct db_pipeline pipeline;

	uint32_t patience_ms; /* see db_conn_patience */
	db_watcher *watcher;
	void *watcher_arg;
	struct db_raw_watch *raw_watch; /* see db_raw_watch; may be NULL */
};

static inline bool db_is_lost(const struct db_conn *c)
{
	return c->health != HEALTH_ALIVE;
}

static inline void db_note_loss(struct db_conn *c)
{
	if (c->health == HEALTH_ALIVE)
		c->health = HEALTH_LOST;
}

static inline bool db_is_inside(const struct db_conn *c)
{
	return c->tx.phase != PHASE_NONE;
}

static inline bool db_is_for_handlers(struct db_limits limits)
{
	return limits.is_for_handlers || limits.is_for_programs;
}

/* A file calls only the files below it. */

/* ---- link.c ---------------------------------------------------------------------------------- */

/* In a new session: sets c->link, except is_shared. */
enum rc db_find_link(
	struct db_conn *c, const struct config_database *database, struct err *err) MUST_CHECK;

/* ---- hosts.c --------------------------------------------------------------------------------- */

/* Returns the list `keyword` of the conninfo or the environment, with its first n elements moved to
 * its end.  Returns NULL if that changes nothing.  The caller frees the result. */
char *db_rotate_list(const char *conninfo, const char *keyword, uint32_t n);

/* ---- login.c --------------------------------------------------------------------------------- */

/* The `options` that libpq finds in conninfo, in the service it names, or in PGOPTIONS; owned. */
char *db_given_options(const char *conninfo);
void db_forget_password(struct db_conn *c);
/* Sets c->pg, also after an error.  If there is a session, it ends that, and logs in at the same
 * server.  has_options: our settings are sent as startup options. */
enum rc db_log_in(struct db_conn *c, const struct config_database *database,
	const char *application_name, bool has_options, struct err *err) MUST_CHECK;

/* ---- session_reset.c ------------------------------------------------------------------------- */

/* Outside a transaction: queues what removes all that handlers have left, if one has run.
 * is_in_series: the next transaction is queued behind it. */
void db_queue_clean_session(struct db_conn *c, bool is_in_series);
/* Behind the BEGIN of a handler's transaction: notes what other clients have left in a shared
 * session, and hides their settings. */
void db_queue_note_session(struct db_conn *c);
/* In front of COMMIT: sees to it that nothing of a handler stays in a shared session if that fails.
 */
void db_queue_bind_session(struct db_conn *c);

/* ---- others.c -------------------------------------------------------------------------------- */

/* In a new session: sets own_names, and refuses a pooled one that would mislead a handler. */
enum rc db_meet_others(struct db_conn *c, struct err *err) MUST_CHECK;

/* ---- settings.c ------------------------------------------------------------------------------ */

/* DB_SET_BEGIN and DB_SET_END wrap calls of set_config in a statement that returns no rows. */
#define DB_SET_BEGIN "SELECT WHERE pg_catalog.concat(''"
#define DB_SET_END ") IS NULL"
#define DB_RESET_ROLE                                                   \
	", pg_catalog.set_config('session_authorization', NULL, false)" \
	", pg_catalog.set_config('role', NULL, false)"

/* Appends our settings as options of the server. */
void db_add_options(struct buf *out, struct db_limits limits);
/* Queues the begin of a transaction to which the user's statement_timeout does not apply. */
void db_queue_unlimited(struct db_conn *c);
/* In a new session: reads the user's settings, and makes ours. */
enum rc db_settings_begin(struct db_conn *c, struct err *err) MUST_CHECK;
void db_settings_done(struct db_conn *c);
/* Queues our settings behind BEGIN. */
void db_queue_own_settings(struct db_conn *c);
/* Appends the calls of set_config that must follow RESET ALL: for the session, or for the handler's
 * statements in this transaction.  A comma precedes each. */
void db_add_restoring(struct buf *out, const struct db_conn *c, bool is_inside);
/* db_find_overrides in a session with is_bare. */
enum rc db_compare_settings(struct db_conn *bare, const struct config_database *database,
	struct db_limits limits,
	void (*found)(void *arg, const char *name, const char *theirs, const char *ours), void *arg,
	struct err *err) MUST_CHECK;

/* ---- types.c --------------------------------------------------------------------------------- */

void db_types_done(struct db_conn *c);
/* Notes them before any handler has used the session. */
void db_note_time_settings(struct db_conn *c);

/* ---- raw.c ----------------------------------------------------------------------------------- */

/* db_raw_end after our own use of the raw connection; rc is the result so far. */
enum rc db_raw_end_after(struct db_conn *c, enum rc rc, struct err *err);

/* ---- queue.c --------------------------------------------------------------------------------- */

/* Queues a statement of any kind that has no parameters.  It runs with the present search path and
 * role, so it must be written as for DB_QUALIFIED. */
void db_queue_as(struct db_conn *c, enum db_awaited kind, const char *sql);
/* The same with parameters. */
void db_queue_with(struct db_conn *c, struct db_pending p, const char *sql, size_t n,
	const struct db_value *args);
/* As db_queue, for a statement whose result no caller takes. */
void db_queue_in_context(struct db_conn *c, const char *sql, size_t n, const struct db_value *args);
/* As db_queue, for a statement that is not worth a name. */
void db_queue_once(struct db_conn *c, const char *sql, struct db_result **ret);
/* Between two transactions: lets the server drop the prepared statements, if that is due. */
void db_refresh_statements(struct db_conn *c);
/* Without a transaction, a shared session is back in the pool, and the next may be another one. */
void db_note_idle(struct db_conn *c);
/* Pgpool-II and Odyssey forget all prepared statements when they see a DISCARD. */
#define DB_DISCARD(c, what) \
	((c)->link.may_use_do ? "DO 'BEGIN DISCARD " what "; END'" : "DISCARD " what)
/* Returns false if DISCARD SEQUENCES would waste the values that a sequence has cached. */
static inline bool db_discards_sequences(const struct db_conn *c)
{
	return !c->catalog.has_cached_sequences || c->limits.is_for_programs;
}
/* Empties our table of prepared statements, and ends their guard.  The server is not told. */
void db_forget_statements(struct db_conn *c);
/* Gives the session the handler's path and role again, if it was taken over. */
void db_hand_back(struct db_conn *c);
/* The same in front of a handler's statement. */
void db_lend(struct db_conn *c);

/* ---- statements.c ---------------------------------------------------------------------------- */

/* Finds or adds a text.  Returns NULL if the statement cannot be kept now. */
struct db_statement *db_know_statement(struct db_conn *c, const char *sql);
/* Sends it to be parsed under its name.  A pooler shares it only with statements of the same
 * `version`, unless that is 0. */
void db_send_parse(struct db_conn *c, struct db_statement *s, uint64_t version);
/* Asks for the types of a statement.  name: NULL parses the text for this time only.  s gets the
 * answer, unless it is NULL. */
void db_send_describe(struct db_conn *c, enum db_awaited kind, const char *sql, const char *name,
	struct db_statement *s);
/* Returns the name of one of inboxd's own statements, and sends it to be parsed if that is due.
 * NULL: the server parses the text for this time only. */
const char *db_name_statement(struct db_conn *c, const char *sql);
void db_statements_clear(struct db_statements *all);

/* ---- pipeline.c ------------------------------------------------------------------------------ */

/* Notes a request.  sent: what libpq returned when it was given that. */
void db_await(struct db_conn *c, int sent, struct db_pending p);
/* Sends the prepared statement `name`, or the text if that is NULL. */
void db_send(struct db_conn *c, struct db_pending p, const char *name, const char *sql, size_t n,
	const struct db_value *args, bool binary_result);
void db_send_sync(struct db_conn *c);
/* Takes all results up to and including the Sync, as db_sync_end says. */
enum rc db_take_rest(struct db_conn *c, struct err *err) MUST_CHECK;

/* ---- context.c ------------------------------------------------------------------------------- */

#define DB_SAFE_PATH "pg_catalog,pg_temp"

/* Both return the statement that must be sent next, or NULL.  The first one also replaces *sql, a
 * statement of db_queue, by the text to send, which may be in memory. */
const char *db_context_enter(struct db_conn *c, const char **sql, struct buf *memory);
const char *db_context_leave(struct db_conn *c);
/* The server has ended our context with its transaction, or will before the next statement. */
void db_context_end(struct db_conn *c);

/* ---- wait.c ---------------------------------------------------------------------------------- */

/* The next result, as PQgetResult has it, waited for as long as patience lasts; NULL also when the
 * session was given up, which the next call of anything will find lost. */
PGresult *db_answer(struct db_conn *c);
/* Chooses another key for the gate, because the observer may still hold the last one. */
void db_renew_gate(struct db_conn *c);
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
