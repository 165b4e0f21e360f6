/* SPDX-License-Identifier: MIT */
/* Private to src/publisher/: the state of the process.  A file calls only the files below it. */
#ifndef INBOXD_PUBLISHER_INTERNAL_H
#define INBOXD_PUBLISHER_INTERNAL_H

#include "base/backoff.h"
#include "inbox/outbox.h"
#include "mq/mq.h"
#include "publisher/confirms.h"
#include "publisher/troubles.h"

enum {
	WINDOW_MAX = 2048, /* messages without an answer from the broker */
	FAILING_LOOKS = 8, /* after a failure, in which other destinations go first */
};

struct publisher {
	const struct config_broker *broker;
	const struct config_database *database;
	struct stats *stats;
	struct stats_slot *slot;
	struct troubles troubles;
	struct spans spans;
	int events;  /* epoll: the next two, and the broker's socket */
	int wake_fd; /* an outbox message was committed */
	int stop_fd; /* SIGTERM */
	bool is_stopping;

	/* look.c */
	struct outbox outbox; /* its session is ours; NULL: not connected */
	struct backoff db_backoff;
	uint64_t next_db_ms;
	uint64_t look_at_ms;    /* next look into the outbox, at the latest */
	bool has_more;          /* the last look has left messages behind */
	bool has_lease;         /* perhaps */
	uint32_t step;          /* messages in one transaction: few after one has timed out */
	uint32_t failing_looks; /* that are left */
	int64_t waits_for;      /* see outbox_taken */
	uint64_t waits_since_ms;
	uint64_t next_count_ms; /* of the refused messages */

	/* broker.c */
	struct mq_conn *mq; /* NULL: not connected */
	struct mq_place place;
	size_t which_uri;
	struct backoff mq_backoff;
	uint64_t next_mq_ms;
	bool is_blocked;      /* the broker has an alarm and reads nothing from publishers */
	uint64_t answered_ms; /* last answer, or begin of publishing while no message was open */
	uint32_t channels;    /* number of channels so far */
	uint64_t next_renew_ms;
	struct destinations destinations;
	uint64_t slow_tag; /* nobody waits for the answers up to this one */

	struct confirms confirms;
	uint32_t window; /* how many messages may be open: few while we search for the one that
			    makes the broker close the channel */
};

/* ---- look.c ---------------------------------------------------------------------------------- */

/* Opens the session of p->outbox, or sets the time of the next try. */
void publisher_open_outbox(struct publisher *p);
bool publisher_must_look(const struct publisher *p, uint64_t now_ms);
/* Records the broker's answers, takes the next messages and sends them.  Needs the session. */
void publisher_look(struct publisher *p);
/* In a stop: records the broker's answers, and gives up the lease.  Needs the session. */
enum rc publisher_last_look(struct publisher *p, struct err *err) MUST_CHECK;

/* ---- send.c ---------------------------------------------------------------------------------- */

/* Publishes messages until the time is over or the channel is lost.  The others stay due, and are
 * taken again. */
void send_taken(struct publisher *p, const struct outbox_taken *taken, uint64_t until_ms);

/* ---- broker.c -------------------------------------------------------------------------------- */

void broker_connect(struct publisher *p);
/* Messages without an answer stay in the outbox. */
void broker_disconnect(struct publisher *p, bool is_polite);
/* Disconnects, reports the error, and sets the time of the next try. */
void broker_lost(struct publisher *p, const char *error);
/* Handles all that the broker has sent; its answers go to p->confirms. */
void broker_read(struct publisher *p);
/* Ends a connection that is idle, or whose confirms do not come. */
void broker_check_silence(struct publisher *p, uint64_t now_ms);
/* Waits a short time for the answers to the open messages. */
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
