/* SPDX-License-Identifier: MIT */
/* Declares the state of the proxy.  A link joins a connection of the program to its session.
 *
 * A series is a Query, or the messages up to a Sync.  A link sends the next series only after
 * ReadyForQuery, so it knows the state of the transaction.  Within a series it predicts the state,
 * because after an error the server skips the rest, including the link's own statements. */
#ifndef INBOXD_RELAY_PROXY_INTERNAL_H
#define INBOXD_RELAY_PROXY_INTERNAL_H

#include "relay/proxy/proxy.h"
#include "relay/sql/sql.h"
#include "relay/wire/socket.h"
#include "relay/wire/wire.h"

#include <uthash.h>
#include <utlist.h>

/* ---- classify.c ------------------------------------------------------------------------------ */

/* Says how an SQL text takes part in a transaction. */
struct shape {
	enum {
		CONTROL_NONE,
		CONTROL_BEGIN,
		CONTROL_COMMIT,
		CONTROL_ROLLBACK,
		CONTROL_SAVEPOINT, /* The text makes, releases or rolls back to a savepoint. */
		CONTROL_UNKNOWN,   /* The text may commit at a point where no mark can be added. */
	} control;
	enum {
		WORK_NONE,
		WORK_IN_BLOCK, /* The text can write only inside a transaction block. */
		WORK_PLAIN,    /* The text behaves the same between BEGIN and COMMIT. */
		WORK_ALONE,    /* Outside a block the text may commit by itself, as CALL does. */
	} work;
	bool has_chain, is_copy, has_several;
	bool is_procedure;    /* The text is CALL or DO. */
	bool has_end;         /* A statement ends a transaction. */
	bool works_after_end; /* Work may follow that. */
	bool acts_at_commit;  /* NOTIFY and cursors WITH HOLD get no transaction id before that. */
	bool names_read_only; /* The transaction may be unable to write a mark. */
	bool changes_session; /* The text may change settings or prepared statements. */
};

struct link;
struct shape classify(const struct link *l, struct bytes text);

/* ---- the state ------------------------------------------------------------------------------- */

enum side { SIDE_SESSION, SIDE_RELAY, SIDES };

/* Says who has sent a message to the server, and so what becomes of the answer. */
enum owner {
	OWNER_PROGRAM,
	OWNER_PROXY, /* The program gets only errors, notices and ReadyForQuery. */
	OWNER_MARK,  /* The same, and the row says whether a mark was left. */
	OWNER_HELD,  /* The same, and the row says whether a held message was written. */
	OWNER_QUIET, /* The program gets nothing of this answer, nor of the following ones. */
	OWNER_PUBLISH,
	OWNER_SETTING,
	OWNER_WRITTEN,
};

struct request {
	uint8_t type, owner;
};

struct endpoint {
	struct link *link;
	int fd; /* `fd` is -1 before the endpoint is opened. */
	SSL *ssl;
	struct wire in;
	struct queue out;
	uint32_t events; /* Holds what epoll waits for. */
	bool is_closed;
};

/* Describes a prepared statement or a portal. */
struct prepared {
	struct shape shape;
	uint8_t type; /* `type` and `body` are the message that has made the statement. */
	struct buf body;
	bool is_at[SIDES];
	UT_hash_handle hh;
	char name[];
};

/* Holds what a program with routes of both kinds takes from one side to the other. */
struct handover {
	struct buf startup, begin; /* Hold the startup packet, and the text of the last BEGIN. */
	struct dict names;         /* Lists the settings that the program has changed. */
	struct dict values[SIDES];
	struct buf closed; /* Lists statements to close on the other side, each with a NUL. */
	bool are_values_old;
	bool was_in_block, is_relay_in_block;
};

struct link {
	struct proxy *proxy;
	struct link *prev, *next; /* The link that was used last comes first. */
	struct endpoint client, servers[SIDES];
	enum side side;
	PGconn *pg;     /* `pg` is NULL before the login. */
	uint8_t key[8]; /* Holds the body of BackendKeyData. */
	bool is_over;   /* The link closes when the program has got its output. */

	bool is_standard, has_ambiguous_encoding, may_be_read_only;
	bool is_elsewhere, has_other_user; /* Such a session cannot call mark_commit. */
	struct dict startup;   /* Holds the startup settings that a statement has made. */
	bool was_reset;        /* A RESET may have replaced them with the defaults of the role. */
	bool has_lost_setting; /* One of those was the program's own. */
	bool has_served;       /* The session has been used in an earlier attempt. */
	bool keeps_mark;       /* The statements of the mark are prepared in the session. */
	struct prepared *statements, *portals;
	struct handover handover;

	struct queue requests; /* Holds a struct request for each message without an answer. */
	size_t n_answered;
	size_t commit_at; /* Counts the requests up to the program's last COMMIT. */
	struct last_failure failed;
	bool is_in_series;
	bool is_waiting;    /* The next message waits until all requests are answered. */
	bool is_skipping;   /* The server ignores messages up to the next Sync. */
	bool has_own_error; /* A statement of the proxy has failed in this series. */
	bool is_committing; /* The series has a mark, whose error must end the transaction. */
	bool is_copying;
	bool is_wrapped; /* The proxy has put BEGIN in front of a Query, and will commit it. */
	struct buf next_query; /* See link_query_in_turn. */
	enum owner next_owner;
	struct buf tag; /* Holds that Query's last CommandComplete until the commit. */

	char state; /* Holds 'I', 'T' or 'E', as in ReadyForQuery. */
	struct {
		bool has_work;    /* A statement has run since the last call of mark_commit. */
		bool has_written; /* A command tag or link_ask_if_written has shown a write. */
		bool is_asked;    /* No statement has run since link_ask_if_written. */
		bool acts_at_commit;
		bool is_older; /* The snapshot may be older than the attempt. */
		bool has_mark;
	} transaction;
	struct { /* See outbox.c. */
		struct held *list;
		enum {
			HELD_WAITING,
			HELD_WRITTEN, /* A COMMIT is on its way behind them. */
			HELD_DUE,     /* They are no part of any commit. */
		} state;
	} held;

	/* The following members are reset for each attempt. */
	bool is_used, has_cause;
	bool is_marked; /* A mark names this session, so it may commit freely. */
};

struct proxy {
	struct proxy_hooks hooks;
	char *schema, *user, *database, *role;
	char *first_mark_sql, *mark_sql, *publish_sql;
	bool is_direct, is_pooled, has_had_cause;
	bool withholds; /* The attempt is a replay without follow-ups. */
	bool is_session_mode;
	int epoll_fd;
	bool is_moving; /* The hook before_input runs, and the program's input waits. */
	struct link *links;
	enum side side;
	PGconn *own; /* This session is opened for the first mark or message outside a transaction.
		      */

	const char *attempt, *cause;
	struct buf cause_base64;
	uint64_t n_published, send_until_ms;
	bool is_finishing, is_repeatable;
	bool has_published;    /* The open transaction of a link has taken the last message. */
	bool has_lost_answers; /* A session has ended, or was closed while it was working. */
	struct relay_report report;
	bool has_seen_outage; /* The report's outage concerns only the last message. */
	struct buf reason, failed_statement, failed_error;
};

enum { PROXY_OUT_MAX = 1 << 20 }; /* Nothing is added to an output that holds this much. */

static inline struct endpoint *server_of(struct link *l)
{
	return &l->servers[l->side];
}

static inline size_t count_requests(const struct link *l)
{
	return queue_size(&l->requests) / sizeof(struct request);
}

static inline bool link_is_idle(const struct link *l)
{
	return count_requests(l) == 0 && !l->is_in_series && !l->is_wrapped;
}

static inline bool link_needs_mark(const struct link *l)
{
	return l->proxy->attempt != NULL && !l->proxy->is_repeatable && !l->is_marked &&
		l->side == SIDE_SESSION;
}

/* ---- own_statements.c ------------------------------------------------------------------------ */

/* Notes that the server will answer a message of this type. */
void link_expect(struct link *l, uint8_t type, enum owner owner);
void link_send(struct link *l, uint8_t type, struct bytes body, enum owner owner);
void link_query(struct link *l, const char *sql, enum owner owner);
/* Pgpool-II with a standby takes no Query while extended messages are unanswered.  So unless the
 * connection is direct, the Query waits for their answers.  Nothing may be sent behind it. */
void link_query_in_turn(struct link *l, struct bytes body, enum owner owner);
/* Executes a statement within the series.  Its parameters are in the binary format. */
void link_execute(
	struct link *l, const char *sql, size_t n, const struct bytes *args, enum owner owner);
/* The same with inboxd's role, which the statement must give back. */
void link_execute_in_own_role(
	struct link *l, const char *sql, size_t n, const struct bytes *args, enum owner owner);
/* Holds the program's next message back until the server has answered everything. */
void link_wait(struct link *l);
/* Ends the connection with a FATAL error. */
void link_refuse(struct link *l, const char *sqlstate, const char *text);
/* Says that inboxd has failed the program, so that the attempt cannot be done. */
#define MARKING "record a commit of the program"
#define PUBLISHING "write a message of the program to the outbox"
void proxy_fail(struct proxy *p, const char *doing, struct bytes sqlstate, struct bytes text);

/* Logs in to the server, and appends the notices of the login as messages.  Check PQstatus. */
PGconn *proxy_open_session(struct proxy *p, const char *const *parameters, struct buf *notices);
bool proxy_is_password_refused(const PGconn *pg);
void own_statements_init(struct proxy *p);
/* Adds the mark to a transaction that is about to commit.  Returns false if the link must wait. */
bool mark_in_transaction(struct link *l);
/* Asks whether the open transaction of an idle link has written, unless that is known. */
void link_ask_if_written(struct link *l);
/* Commits the mark in another session.  After a failure the link is over. */
void mark_separately(struct link *l);
/* Tells the SQL function publish about the attempt: for the session, or behind a pooler for the
 * transaction.  cause_for_session returns false if the link must wait. */
bool cause_for_session(struct link *l);
void cause_for_transaction(struct link *l, struct shape next);
/* Ends the link and returns true if the statement could publish what a replay must withhold. */
bool refuse_loss_of_cause(struct link *l, struct shape next);
/* Appends the statement that leaves a mark, with a semicolon, if the attempt has marks. */
void proxy_add_mark(const struct proxy *p, struct buf *sql, int backend);
/* Commits statements in the proxy's own session.  A failure becomes the report's reason. */
bool proxy_commit(struct proxy *p, const char *statements, const char *doing);

/* ---- outbox.c -------------------------------------------------------------------------------- */

bool outbox_can_write(const struct link *l);
/* Writes a message into the link's transaction. */
void outbox_write(struct link *l, uint64_t number, struct bytes envelope, struct bytes body,
	enum owner owner);
/* Writes it in a transaction of its own, which leaves a mark. */
void outbox_commit(struct proxy *p, struct bytes envelope, struct bytes body);
void held_add(struct link *l, struct bytes envelope, struct bytes body);
/* Writes the link's held messages into a transaction that is about to commit. */
void held_before_commit(struct link *l);
/* Sends them without the transaction. */
void held_release(struct link *l);
void held_forget(struct link *l);

/* ---- pooler.c -------------------------------------------------------------------------------- */

/* Follows the login.  If a setting is refused, the link is over. */
void pooler_make_settings(struct link *l, struct startup *s);
/* These two bring back the startup settings that a statement has reset. */
void pooler_note_statement(struct link *l, const struct sql_statement *s, const char *text);
void pooler_restore_settings(struct link *l);

/* ---- session_state.c ------------------------------------------------------------------------- */

struct prepared *prepared_find(struct prepared *table, struct bytes name);
struct prepared *prepared_put(struct prepared **table, struct bytes name);
void prepared_clear(struct prepared **table);
void state_note_statement(
	struct link *l, struct bytes name, struct shape shape, uint8_t type, struct bytes body);
void state_forget_statement(struct link *l, struct bytes name);
/* Notes what a text does to settings and prepared statements.  `parameters` is the rest of a Bind.
 */
void state_note_text(struct link *l, struct bytes text, struct bytes parameters);
void state_note_parameter(struct link *l, const char *name, const char *value);
/* Asks an idle session for the settings that the program has changed, if another side needs them.
 */
void state_read_settings(struct link *l);
/* Takes the next step in moving an idle link to the proxy's side. */
void state_hand_over(struct link *l);
void state_done(struct link *l);

/* ---- login.c, from_program.c, from_server.c -------------------------------------------------- */

void login_take(struct link *l, const struct message *packet);
void link_cancel(struct link *l);
/* Each takes what has arrived, as far as the link can go on. */
void link_take_requests(struct link *l);
void link_take_answers(struct link *l);

/* ---- event_loop.c ---------------------------------------------------------------------------- */

void proxy_run_links(struct proxy *p);
/* Serves only the server, because the program's next statement must come behind a message. */
void link_await_answers(struct link *l, uint64_t until_ms);

#endif
