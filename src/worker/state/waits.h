/* SPDX-License-Identifier: MIT */
/* Declares how a worker waits for PostgreSQL: the time limit of a handler, and what it does about
 * locks.  waits.c explains the rules. */
#ifndef INBOXD_WORKER_WAITS_H
#define INBOXD_WORKER_WAITS_H

#include "db/db.h"

struct job;
struct worker;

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
	bool is_at_lock;      /* The last look has seen a lock. */
	uint32_t longest_ms;  /* Is the longest time without an answer. */
	bool is_longest_seen; /* A look during that wait has found a statement at work. */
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
	bool expects_lock; /* The last look of any handler has seen one. */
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
/* Says that no handler runs any more.  The rule is LOCK_WAIT again. */
void waits_end(struct worker *w);

/* Closes a second session that is not needed any more.  Returns when to call it again, as the
 * timeout of poll. */
int waits_tidy(struct worker *w);
/* Takes the lock out of the status. */
void waits_forget_lock(struct worker *w);

#endif
