/* SPDX-License-Identifier: MIT */
/* Declares what the files of the publisher share.  A file calls only the files below it. */
#ifndef INBOXD_PUBLISHER_INTERNAL_H
#define INBOXD_PUBLISHER_INTERNAL_H

#include "base/backoff.h"
#include "inbox/outbox.h"
#include "mq/mq.h"
#include "publisher/confirms.h"
#include "publisher/errors.h"

enum {
	WINDOW_MAX = 2048, /* At most this many messages are unconfirmed. */
	FAILING_POLLS = 8, /* After a failure, this many polls prefer other destinations. */
};

struct publisher {
	const struct config_broker *broker;
	const struct config_database *database;
	struct stats *stats;
	struct stats_slot *slot;
	struct errors errors;
	struct spans spans;
	int events;  /* This epoll instance watches wake_fd, stop_fd and the broker's socket. */
	int wake_fd; /* Workers write to this eventfd when they commit an outbox message. */
	int stop_fd; /* This descriptor becomes readable at SIGTERM. */
	bool is_stopping;

	/* These members describe the polling of the outbox (poll.c). */
	struct outbox outbox; /* outbox.db is owned, and NULL while disconnected. */
	struct backoff db_backoff;
	uint64_t next_db_ms;
	uint64_t poll_at_ms;    /* The outbox is polled at this time at the latest. */
	bool has_more;          /* The last poll has left due messages in the outbox. */
	bool has_lease;         /* The last poll has asked for the lease, and may hold it. */
	uint32_t step;          /* A transaction handles at most this many messages. */
	uint32_t failing_polls; /* This many further polls prefer other destinations. */
	int64_t waits_for;      /* This outbox id, unless 0, waits for another publisher. */
	uint64_t waits_since_ms;
	uint64_t next_count_ms; /* The refused messages are counted again at this time. */

	/* These members describe the connection to the broker (broker.c). */
	struct mq_conn *mq; /* The pointer is NULL while disconnected. */
	struct mq_place place;
	size_t which_uri;
	struct backoff mq_backoff;
	uint64_t next_mq_ms;
	bool is_blocked;      /* The broker has an alarm and reads nothing from publishers. */
	uint64_t answered_ms; /* The confirm timeout and the idle timeout count from this time. */
	uint32_t channels;    /* This number grows whenever a channel is closed. */
	uint64_t next_renew_ms;
	struct destinations destinations;
	uint64_t slow_tag; /* broker_await_answers ignores the messages up to this delivery tag. */

	struct confirms confirms;
	uint32_t window; /* This limit of unconfirmed messages shrinks to isolate a bad message. */
};

/* ---- poll.c ---------------------------------------------------------------------------------- */

/* Opens the session of p->outbox, or sets the time of the next try. */
void publisher_open_outbox(struct publisher *p);
bool publisher_must_poll(const struct publisher *p, uint64_t now_ms);
/* Records the broker's answers, and publishes the next messages.  The session must be open. */
void publisher_poll(struct publisher *p);
/* Records the broker's answers at a stop, and releases the lease.  The session must be open. */
enum rc publisher_last_poll(struct publisher *p, struct err *err) MUST_CHECK;

/* ---- send.c ---------------------------------------------------------------------------------- */

/* Publishes messages until until_ms or until the channel is lost.  Unsent messages stay due. */
void send_taken(struct publisher *p, const struct outbox_taken *taken, uint64_t until_ms);

/* ---- broker.c -------------------------------------------------------------------------------- */

void broker_connect(struct publisher *p);
/* Closes the connection, if there is one.  Unconfirmed messages stay in the outbox. */
void broker_disconnect(struct publisher *p, bool is_polite);
/* Disconnects, reports the error, and sets the time of the next try. */
void broker_lost(struct publisher *p, const char *error);
/* Handles all that the broker has sent; its answers go to p->confirms. */
void broker_read(struct publisher *p);
/* Ends a connection that is idle, or whose confirms do not come. */
void broker_check_silence(struct publisher *p, uint64_t now_ms);
/* Waits a short time for the broker to answer the unconfirmed messages. */
void broker_await_answers(struct publisher *p);

static inline bool broker_may_publish(const struct publisher *p)
{
	return p->mq != NULL && !p->is_blocked && !p->is_stopping;
}

/* Adds a descriptor to p->events. */
void publisher_watch(struct publisher *p, int fd, uint32_t events);
/* Waits for data from the broker, a new message in the outbox, or a stop. */
void publisher_wait(struct publisher *p, uint64_t until_ms);
/* Logs that the broker or the database is lost, unless that error was logged recently. */
void publisher_log_lost(struct publisher *p, const char *event, const char *error);

#endif
