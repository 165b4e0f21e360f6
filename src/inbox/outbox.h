/* SPDX-License-Identifier: MIT */
/* The outbox: messages that a transaction has written, to be published after its commit. */
#ifndef INBOXD_INBOX_OUTBOX_H
#define INBOXD_INBOX_OUTBOX_H

#include "inbox/array.h"
#include "inbox/floor.h"
#include "inbox/lineage.h"
#include "message/dead_letter.h"

/* The messages for one broker, on the session of one publisher. */
struct outbox {
	struct db_conn *db;                     /* borrowed */
	const struct config_database *database; /* borrowed */
	const char *broker;                     /* its name; borrowed */
	int64_t token;                          /* the publisher's, for its lease */
	struct lineage lineage;                 /* entered by the publisher */
	struct floor floor;
};

/* Records the virtual host to which the outbox is published, or appends why it must not be. */
enum rc outbox_enter_broker(struct outbox *x, const char *cluster, const char *places,
	const char *vhost, struct buf *ret_refused, struct err *err) MUST_CHECK;

/* Whether a message is due. */
enum rc outbox_is_due(struct outbox *x, bool *ret, struct err *err) MUST_CHECK;

/* The messages whose last attempt has failed. */
struct outbox_refused {
	uint64_t n;      /* up to 1000 */
	char error[600]; /* of the oldest; it may quote the message */
};
enum rc outbox_count_refused(
	struct outbox *x, struct outbox_refused *ret, struct err *err) MUST_CHECK;

/* What has become of some messages.  Begins as OUTBOX_NO_OUTCOMES. */
struct outbox_outcomes {
	struct array published, failed, errors;
};
#define OUTBOX_NO_OUTCOMES                                  \
	{                                                   \
		{.type = ARRAY_INT8}, {.type = ARRAY_INT8}, \
		{                                           \
			.type = ARRAY_BYTEA                 \
		}                                           \
	}
/* error NULL: it was published. */
void outbox_outcomes_add(struct outbox_outcomes *o, int64_t id, const char *error);
void auto_outbox_outcomes(struct outbox_outcomes *o);

/* Deletes the published messages and delays the failed ones, in a transaction of its own.  If the
 * server crashes, it may forget the last outcomes, and those messages are published again. */
enum rc outbox_record(struct outbox *x, struct outbox_outcomes *o, struct err *err) MUST_CHECK;

/* What a publisher asks for. */
struct outbox_request {
	struct array *held; /* ids of messages that it has already */
	uint32_t most;
	uint64_t bytes;    /* no more messages once they have so many; one at least */
	uint64_t lease_ms; /* no other publisher is given any for so long; 0: takes none, and others
			      may begin now */
	bool are_failing;  /* messages have just failed, so those of other destinations go first */
};

struct outbox_taken {
	struct db_result *rows; /* for outbox_read; freed by the caller, also after an error */
	size_t n;               /* of messages */
	bool has_more;          /* the next request may find messages at once */
	int64_t waits_for; /* the first due message, if another publisher has the lease; or 0 */
};

enum rc outbox_take(struct outbox *x, const struct outbox_request *request,
	struct outbox_taken *ret, struct err *err) MUST_CHECK;

/* Whether a message says that a queue must take it. */
enum mandatory { MANDATORY_DEFAULT, MANDATORY_YES, MANDATORY_NO };

/* A message that was taken.  Borrowed from the rows. */
struct outbox_message {
	int64_t id;
	struct bytes exchange, routing_key;
	struct bytes body;
	struct bytes properties; /* JSON; absent: it is a dead letter */
	struct bytes error;      /* of its last attempt; empty: there was none */
	enum mandatory mandatory;
	bool is_answer;
	struct bytes correlation_id; /* of an answer; may be absent */
	struct dead_letter dead_letter;
};
void outbox_read(const struct db_result *rows, size_t row, struct outbox_message *ret);
/* Appends its properties as AMQP has them. */
enum rc outbox_encode_properties(
	const struct outbox_message *m, struct buf *out, struct err *err) MUST_CHECK;

/* ---- schedules: see sql/functions/records/schedules.sql -------------------------------------- */

struct outbox_schedule {
	int64_t done_s, now_ms; /* These are Unix times of the server. */
	bool is_changed;        /* The stored rule or destination was another one. */
	int64_t elsewhere_s;    /* Holds done_s of another destination, or 0. */
};
enum rc outbox_open_schedule(struct outbox *x, const struct config_schedule *s,
	struct outbox_schedule *ret, struct err *err) MUST_CHECK;

struct outbox_tick {
	const struct config_schedule *schedule;
	int64_t after_s, at_s;
	const char *body, *properties; /* Without a body, nothing is published. */
};
/* *ret is false if another daemon was first. */
enum rc outbox_pass_tick(
	struct outbox *x, const struct outbox_tick *tick, bool *ret, struct err *err) MUST_CHECK;

#endif
