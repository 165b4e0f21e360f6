/* SPDX-License-Identifier: MIT */
/* The state of the handler `exec`, and the functions that its files share.  exec.c has the entries,
 * and calls once.c, long_running.c or concurrent.c.  These use db_session.c, proxy_attempt.c,
 * outcome.c and event_loop.c. */
#ifndef INBOXD_HANDLERS_EXEC_EXEC_H
#define INBOXD_HANDLERS_EXEC_EXEC_H

#include "detect_bypass.h"
#include "environment.h"
#include "explain.h"
#include "options.h"
#include "output.h"
#include "program.h"
#include "protocol.h"

#include "relay/sockets.h"

enum { MOST_ANSWER = 1 << 20 }; /* bytes, without its result */
enum { MOST_ESCAPED = 6 };      /* bytes of JSON for one of a result: \u0001 */
enum { FIRST_CAREFUL = 3 };     /* messages after the start, which show whether it answers twice */

#define LEFT_OPEN                                                                             \
	"the program left a transaction open in which it, or a function that it called, had " \
	"written: it must commit or roll back before it says that the message is done"

/* The life of a long-running program begins at LIFE_RUNNING with each start. */
enum life {
	LIFE_RUNNING,       /* The program may get a message. */
	LIFE_AWAITS_COMMIT, /* The program takes no message before its commit notification. */
	LIFE_AFTER_COMMIT,  /* The program is handling that notification. */
	LIFE_ROLLED_BACK,   /* A rollback has undone the program's work, so it must restart. */
	LIFE_DISCONNECTED,  /* A failure with real commits has cost it sessions, so it must restart.
			     */
	LIFE_RETIRED,       /* The program has exited without a fault, and must restart. */
};

/* After a restart the handshake may overlap with the first message, so it has its own state. */
enum handshake { HANDSHAKE_NONE, HANDSHAKE_REFUSED, HANDSHAKE_HELLO, HANDSHAKE_READY };

struct exec {
	/* Of the entry that runs. */
	const struct inboxd_host *host;
	struct inboxd_call *call;
	uint64_t limit_ms;   /* how long the entry may take */
	uint64_t until_ms;   /* when it must have returned, by clock_ms */
	uint32_t look_in_ms; /* the last result of the host's function `waited` */

	bool is_long_running, has_result, is_outside; /* options */
	bool is_checking;                             /* no message will come */
	size_t result_max;
	struct environment environment;
	struct sockets sockets;
	struct program program;
	bool has_ended;      /* the program has ended; exec_reap gets its status */
	bool is_over;        /* the transaction can no longer commit, whatever the program does */
	bool may_have_acted; /* it has the message, and has not said that nothing has happened */
	/* The relay has stopped the program, which may clean up until this time.  Nothing that it
	 * says counts any more.  The time is 0 for a program that was not stopped. */
	uint64_t unwinds_until_ms;
	struct { /* Counts the subtransactions of a transaction, and of its largest message. */
		uint64_t transaction;
		unsigned total, most;
	} savepoints;

	/* The members up to publish_result describe a message with `commit: real`. */
	bool is_real;
	bool is_interrupted; /* The program was killed, or one of its statements may still run. */
	bool asks_for_retry, may_publish;
	bool has_acknowledged, is_unacknowledged; /* The second says that this has failed. */
	bool may_join; /* The messages that are being published may join an open transaction. */
	int32_t publish_result;

	struct output output;
	struct buf captured; /* standard output that is not for the log: the result, or answers */
	size_t searched;     /* This many bytes of `captured` have no newline. */
	struct buf answered; /* Holds the line of the last answer, while more output arrives. */
	bool is_answer_too_long;
	bool has_written_errors; /* to standard error */

	struct pollfd *fds;

	/* Whether the program has a connection of its own to the server: see watch_program. */
	struct bypass bypass;
	pid_t watched; /* the program, or the process that works for it */
	bool is_watching;
	bool is_sampling;  /* Of the messages that succeed, only some are watched. */
	bool has_bypassed; /* during this message */
	uint64_t begun_ms, watched_ms, watch_at_ms;

	struct relay_loan loan; /* the last one, with what the next one needs to know */
	bool is_previous_due;   /* nobody has asked yet what became of its transaction */

	/* Of a long-running program. */
	enum life life;
	enum handshake handshake;
	bool relies_on_commit; /* it has answered or committed in the transaction of the loan */
	bool is_framework;     /* See `framework` in docs/protocol.md. */
	bool greets; /* at any start so far: a message may be sent before the next greeting */
	bool has_written_early; /* without a message, which has failed */
	bool is_slow_to_start;  /* so no message is sent before it is ready */
	uint64_t started_ms;
	/* So many messages are sent in a slower way that shows answers to an earlier message. */
	uint32_t careful;

	struct concurrent *concurrent; /* owned; NULL: the program has one message at a time */
};

static inline const struct relay_report *exec_report(const struct exec *x)
{
	return x->is_real ? proxy_report(x->sockets.proxy) : relay_report(x->sockets.relay);
}

/* ---- event_loop.c ---------------------------------------------------------------------------- */

/* Waits until data can be moved between program, connections and server, and moves it.  False:
 * there was none until then, or only output of the program, which may never end. */
bool exec_move(struct exec *x, uint64_t until_ms);
/* Moves what is there now. */
void exec_catch_up(struct exec *x);

/* A message is not done: attaches the end of the program's output and its last failed statement. */
void exec_attach(struct exec *x);

/* Starts the program that this option names.  False, and why. */
bool exec_start(struct exec *x, const char *option, char ret_reason[EXPLAIN_MAX]);
/* Ends the program if it still runs, and logs the rest of its output.  Returns its status as by
 * wait(2), and describes it. */
int exec_reap(struct exec *x, char ret_reason[EXPLAIN_MAX]);

/* ---- db_session.c ---------------------------------------------------------------------------- */

/* Lends the session to the relay. */
void exec_take_session(struct exec *x, PGconn *conn);
/* The same for a message.  False: there is none, and the entry returns INBOXD_RETRY.
 */
bool exec_begin(struct exec *x);
/* Serves the program once.  False: it has ended, the time is over, or the transaction can no longer
 * commit and the program has had its time to clean up. */
bool exec_serve(struct exec *x, uint64_t until_ms);
/* Executes what the program has sent until now, and gives the session back.  is_good: the program
 * says that the message is done.  Returns INBOXD_DONE if nothing contradicts that.  Otherwise the
 * reason is noted, and the entry returns the same. */
int32_t exec_end(struct exec *x, bool is_good);
/* The same between messages, when the program may still deal with an error. */
int32_t exec_take_back(struct exec *x, bool is_good);

/* ---- proxy_attempt.c ------------------------------------------------------------------------- */

PGconn *real_open_session(void *arg, const char *const *parameters);
/* These do the work of exec_begin and exec_end for a message with `commit: real`. */
void real_begin(struct exec *x);
int32_t real_end(struct exec *x, bool is_good);
void exec_acknowledge(struct exec *x, bool waits);
/* Writes the messages of a line to the outbox, with either kind of commit. */
int32_t exec_publish(struct exec *x, const struct answer *line);

/* ---- outcome.c ------------------------------------------------------------------------------- */

/* The program says that the message is done.  Returns INBOXD_DONE if the relay's report agrees, or
 * else what the entry returns. */
int32_t exec_check_done(struct exec *x);
/* The same after exec_end, for an SQL error that the program has passed over.  Also tells inboxd of
 * a message without a statement, unless it is a duplicate or has other work. */
int32_t exec_check_work(struct exec *x, bool is_duplicate, bool has_other_work);
/* These note why the message is not done, and return what the entry returns: the program has ended
 * with this status, or its time was over. */
int32_t exec_say_failed(struct exec *x, int status, const char *reason);
int32_t exec_say_late(struct exec *x, const char *more);
/* The same if the relay has stopped the program.  was_impatient: the relay had a shorter time than
 * usual to wait for other connections. */
int32_t exec_say_stopped(struct exec *x, bool was_impatient);
/* Returns whether the stop for a higher isolation level has cancelled an operation of the relay.
 * That is no failure of the program. */
bool exec_is_cancelled_for_isolation(const struct exec *x);
/* The same for an answer that does not say done. */
int32_t exec_say_answer(struct exec *x, const struct answer *answer);
int32_t exec_say_busy(struct exec *x, const struct answer *answer);
/* With the option result: stores that member of an answer.  Returns what the entry returns. */
int32_t exec_store_result(struct exec *x, const struct json *value);

/* ---- once.c, long_running.c ------------------------------------------------------------------ */

/* One start of the program for each message, or one program for all. */
int32_t once_handle(struct exec *x);
int32_t once_reconcile(struct exec *x);
int32_t long_running_open(struct exec *x);
int32_t long_running_handle(struct exec *x);
int32_t long_running_resume(struct exec *x);
int32_t long_running_idle(struct exec *x);
void long_running_close(struct exec *x);
/* Takes the messages that the program has published before its next statement. */
void long_running_take_published(void *arg);

/* ---- concurrent.c ---------------------------------------------------------------------------- */

/* One program for many calls at once.  It has no database, so there are no sockets. */
int32_t concurrent_open(struct exec *x);
int32_t concurrent_perform(struct exec *x);
int32_t concurrent_collect(struct exec *x);
int32_t concurrent_idle(struct exec *x);
void concurrent_close(struct exec *x);

#endif
