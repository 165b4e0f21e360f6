/* SPDX-License-Identifier: MIT */
/* Declares what the files of the publisher share.  A file calls only the files below it. */
#ifndef INBOXD_PUBLISHER_INTERNAL_H
#define INBOXD_PUBLISHER_INTERNAL_H

#include "base/backoff.h"
#include "inbox/outbox.h"
#include "mq/mq.h"
#include "publisher/confirms.h"
#include "publisher/errors.h"
#include "publisher/schedules.h"

enum {
	WINDOW_MAX = 2048, /* Limits the number of unconfirmed messages. */
	FAILING_POLLS = 8, /* Says how many polls prefer other destinations after a failure. */
};

struct publisher {
	const struct config_broker *broker;
	const struct config_database *database;
	struct stats *stats;
	struct stats_slot *slot;
	struct errors errors;
	struct spans spans;
	int events;  /* The epoll instance watches wake_fd, stop_fd and the broker's socket. */
	int wake_fd; /* Workers write to the eventfd wake_fd when they commit an outbox message. */
	int stop_fd; /* stop_fd becomes readable at SIGTERM. */
	bool is_stopping;

	/* The members below describe the polling of the outbox (poll.c). */
	struct outbox outbox; /* outbox.db is owned, and NULL while disconnected. */
	struct backoff db_backoff;
	uint64_t next_db_ms;
	uint64_t poll_at_ms;    /* Holds the latest time for the next poll of the outbox. */
	uint64_t found_at_ms;   /* Then a poll has last found a message without being woken. */
	bool is_empty;          /* The last poll has found nothing, so the next one only asks. */
	bool has_more;          /* The last poll has left due messages in the outbox. */
	bool has_lease;         /* The last poll has asked for the lease, and may hold it. */
	uint32_t step;          /* Limits the outbox messages that one transaction handles. */
	uint32_t failing_polls; /* Counts the remaining polls that avoid failing destinations. */
	int64_t waits_for;      /* Holds the outbox id that waits for another publisher, or 0. */
	uint64_t waits_since_ms;
	uint64_t next_count_ms; /* Says when the refused messages are counted again. */

	/* The members below describe the connection to the broker (broker.c). */
	struct mq_conn *mq; /* mq is NULL while the broker is disconnected. */
	struct mq_place place;
	bool is_recorded; /* The database has accepted that place. */
	size_t which_uri;
	struct backoff mq_backoff;
	uint64_t next_mq_ms;
	bool is_blocked;      /* The broker has an alarm and reads nothing from publishers. */
	uint64_t answered_ms; /* The confirm timeout and the idle timeout count from answered_ms. */
	uint32_t channels;    /* Counts the AMQP channels that were closed. */
	uint64_t next_renew_ms;
	struct destinations destinations;
	uint64_t slow_tag; /* broker_await_answers ignores the delivery tags up to slow_tag. */

	/* The members below describe the consumers' bindings (topology.c). */
	const struct config *config; /* Its consumers have only a queue and a topology. */
	uint64_t declared_ms, declare_at_ms;
	struct buf bound; /* Lists the exchanges bound on this channel, each with a NUL. */

	struct schedules schedules;

	struct confirms confirms;
	int64_t incarnation; /* The ids in `confirms` belong to this incarnation of the database. */
	uint32_t window; /* Limits the unconfirmed messages, and shrinks to isolate a bad one. */
};

/* ---- poll.c ---------------------------------------------------------------------------------- */

/* Opens the session of p->outbox, or sets the time of the next try. */
void publisher_open_outbox(struct publisher *p);
bool publisher_must_poll(const struct publisher *p, uint64_t now_ms);
/* Records the broker's answers, and publishes the next messages.  The session must be open. */
void publisher_poll(struct publisher *p);
/* Records the broker's answers at a stop, and releases the lease.  The session must be open. */
enum rc publisher_last_poll(struct publisher *p, struct err *err) MUST_CHECK;

/* ---- topology.c ------------------------------------------------------------------------------ */

/* Declares on a new connection, and after topology_doubt.  The connection may be lost. */
void topology_declare_if_due(struct publisher *p);
/* Sends the bindings of an exchange in front of a message, unless this channel has made them.  The
 * refusal of a binding then counts as that of the message. */
enum rc topology_bind_ahead(struct publisher *p, struct bytes exchange, struct err *err) MUST_CHECK;
/* Notes that a message has failed, perhaps because the broker has forgotten something. */
void topology_doubt(struct publisher *p);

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
/* Ends a connection whose confirms do not come, or that is idle and has made no bindings. */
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
