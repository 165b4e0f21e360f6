/* SPDX-License-Identifier: MIT */
/* Describes a look at one PostgreSQL session from another one: see db/inspect.c. */
#ifndef INBOXD_BASE_LOOK_H
#define INBOXD_BASE_LOOK_H

#include <stdbool.h>
#include <stdint.h>

/* Lets another session find this one. */
struct db_session_id {
	uint64_t server; /* Stands for its address, database and role. */
	uint32_t first_host;
	int64_t backend, mark; /* Without its process, the mark finds it. */
	int64_t gate;          /* Is 0 unless its COMMIT is on the way. */
};

enum db_seen {
	DB_SEEN_NOTHING, /* There is no second session. */
	DB_SEEN_ANSWER,  /* The session has got an answer meanwhile. */
	DB_SEEN_IDLE,    /* The session runs no statement, or cannot be found. */
	DB_SEEN_RUNNING,
	DB_SEEN_STANDBY, /* Its COMMIT waits for a synchronous standby. */
	DB_SEEN_LOCK,
};

struct db_sight {
	enum db_seen seen;
	char holder[48]; /* With DB_SEEN_LOCK: the transaction that all waiters wait for. */
	char text[200];  /* Names its session for people, or says why nothing was seen. */
};

/* Says why inboxd cancels a statement. */
enum db_interruption { DB_NOT_INTERRUPTED, DB_INTERRUPTED_LOCK, DB_INTERRUPTED_TIME };

enum db_cancellation {
	DB_CANCEL_FAILED,   /* A COMMIT that waits for a lock is then ended with its session. */
	DB_CANCEL_NEEDLESS, /* The transaction is at its end, and waits for no lock that matters. */
	DB_CANCELLED,
};

#endif
