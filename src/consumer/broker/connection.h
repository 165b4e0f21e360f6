/* SPDX-License-Identifier: MIT */
/* The consumer's connection to the broker.  It is opened again whenever it is lost. */
#ifndef INBOXD_CONSUMER_BROKER_CONNECTION_H
#define INBOXD_CONSUMER_BROKER_CONNECTION_H

#include "base/backoff.h"
#include "stats/stats.h"
#include "base/watch.h"
#include "message/order.h"
#include "mq/limit.h"

enum connection_state {
	CONNECTION_DOWN,       /* until open_at_ms */
	CONNECTION_OPENING,    /* by a thread, because it blocks */
	CONNECTION_IDLE,       /* open, not consuming */
	CONNECTION_CONSUMING,  /* basic.consume is sent or confirmed */
	CONNECTION_CANCELLING, /* basic.cancel is sent: deliveries may still come */
};

struct opening;

struct connection {
	const struct config_consumer *config;
	struct stats_slot *slot;
	sd_event *event;
	enum connection_state state;
	struct opening *opening; /* owned */
	struct mq_conn *mq;      /* owned; NULL while DOWN or OPENING */
	struct watch watch;      /* of mq, or of the opening */
	bool has_internal_error; /* the broker has closed the last connection for that reason */
	uint32_t n_ended;        /* connections that ended, and all their deliveries with them */
	size_t which_uri;
	struct backoff backoff;
	uint64_t open_at_ms;
	char error[STATS_TEXT_MAX]; /* why the last one failed; "" once the broker lets us consume
				     */
	struct mq_place place;      /* of the last attempt; for log lines */
	struct mq_place origin; /* of the last login; before the first one, what is known of it */
	uint32_t origin_number; /* grows when origin changes; 0: unknown */

	uint64_t offset;             /* where a stream begins; set before connection_consume */
	struct stream_start start;   /* in its place, if it has a time */
	uint16_t prefetch;           /* of our consumer at the broker */
	uint16_t usable_prefetch;    /* prefetch less the messages that will be held for long */
	uint16_t cap;                /* lowers prefetch, unless 0; see resize.h */
	bool is_tentative;           /* it asks for one message, to see whether work is possible */
	bool is_widened;             /* it has replaced one with a smaller prefetch */
	bool is_not_classic;         /* the queue, as the broker has said */
	bool is_single;              /* the queue is known to have a single active consumer */
	bool is_reopened;            /* only for that reason, so it counts as the same connection */
	uint64_t consuming_since_ms; /* as the broker said; 0: not yet */
	uint64_t received_at_ms;     /* when the broker last sent something */
	uint64_t asked_at_ms;        /* when a request was sent that has no answer yet; 0: none */
	uint64_t heartbeat_at_ms;    /* when to send our next one, while nothing is read */
	uint64_t last_read_ms;       /* when all input had been read */
	uint64_t depth_asked_ms;     /* when the broker was last asked for the depth of the queue */
	uint64_t idle_since_ms;      /* when the state last became CONNECTION_IDLE */
	bool has_warned_of_expiry;   /* since then */
	bool has_no_depth;           /* the broker allows no second channel for that */
	bool has_one_consumer;       /* the broker allows no second consumer on the channel */
	bool has_seen_queue;
	bool has_consumed;  /* on any connection */
	bool is_queue_gone; /* by its last answer */
	bool has_input;     /* there may be something to read */

	struct mq_limit limit;
	struct {
		uint64_t at_ms;               /* of the next round */
		size_t n_sent;                /* in this round */
		bool has_failed, was_failing; /* in this round, and in the one before */
	} rebinding;
};

void connection_init(struct connection *c, const struct config_consumer *config,
	struct stats_slot *slot, sd_event *event);
/* Closes the connection.  False: our thread still waits for the broker, so the process must end by
 * _exit. */
bool connection_done(struct connection *c);

bool connection_is_open(const struct connection *c);

/* Begins to open the connection when it is time, and uses it once it is open. */
void connection_open(struct connection *c, uint64_t now_ms);
/* Sends heartbeats while nothing is read.  Asks the broker whether the queue still answers when
 * nothing has come for long and we hold no messages; without an answer the connection is lost. */
void connection_check(struct connection *c, bool holds_none, uint64_t now_ms);

/* Ready messages in the queue, as connection_check has learned lately; or STATS_UNKNOWN. */
uint64_t connection_queue_depth(const struct connection *c);

/* Returns whether the order depends on our being the only active consumer.  Then only the end of
 * the connection ends the subscription, because the next daemon would overtake what is on its way.
 */
static inline bool connection_keeps_queue(const struct connection *c)
{
	return c->config->order.entity.text != NULL && c->config->order.version.text == NULL &&
		!c->config->stream;
}

/* Consumes with this prefetch; 0: does not consume.  Call it until the state is as wanted: a change
 * waits for answers of the broker.  With connection_keeps_queue, the prefetch is never lowered. */
void connection_consume(
	struct connection *c, uint16_t prefetch, bool is_tentative, uint64_t now_ms);
/* Asks for a larger prefetch, in addition to what we hold.  The queue is never without a consumer
 * meanwhile, so it is not deleted for that. */
void connection_widen(struct connection *c, uint16_t prefetch, uint64_t now_ms);
/* Returns the prefetch that the broker applies. */
static inline uint16_t connection_granted(const struct connection *c)
{
	return c->cap != 0 && c->cap < c->prefetch ? c->cap : c->prefetch;
}
/* Changes the cap at once.  Except on an old classic queue, that replaces our consumer. */
void connection_set_cap(struct connection *c, uint16_t cap, uint64_t now_ms);
/* Replaces our consumer by one with a cap of 1, whose priority is higher by 1.  A message that is
 * published meanwhile fills the new one, so further ones keep their order if they are taken back.
 */
void connection_rest(struct connection *c, uint64_t now_ms);
/* Whether the queue is a classic one of RabbitMQ 3; before the first answer to a consume, whether
 * it may be.  Such a queue counts no deliveries.  And it can crash when its single active consumer
 * is cancelled while another one waits. */
bool connection_is_old_classic(const struct connection *c);
/* Whether the change to this prefetch needs a new connection for that reason. */
bool connection_must_not_cancel(const struct connection *c, uint16_t prefetch);
/* Returns whether the queue may expire unless it has a consumer. */
bool connection_needs_real_consumer(const struct connection *c);
/* Returns whether we must consume for that reason, even if no work is possible. */
bool connection_must_subscribe(const struct connection *c, uint64_t now_ms);
/* Returns whether our consumer must stay for that reason, although no work is possible. */
bool connection_must_keep_consumer(const struct connection *c);
void connection_log_consuming(const struct connection *c);
/* A message will be held for long and fills one slot of the prefetch.  Once no slot is free,
 * connection_consume begins anew with all of them. */
void connection_reduce_prefetch(struct connection *c);

/* How long the queue may send nothing, or we may be without a worker, before we close. */
uint64_t connection_patience_ms(const struct connection *c);

/* The next delivery or piece of a body; false: none for now.  All other events are handled
 * inside. */
bool connection_read(struct connection *c, struct mq_event *ret, uint64_t now_ms);
/* Stops watching for input until the next connection_read. */
void connection_stop_reading(struct connection *c);

/* If one cannot be sent, the connection is lost, and the broker delivers the message again. */
void connection_ack(struct connection *c, uint64_t tag, bool multiple);
void connection_nack(struct connection *c, uint64_t tag);

/* Closes, so that all unacknowledged messages are back in their places in the queue; opens again
 * after wait_ms. */
void connection_close(struct connection *c, uint64_t wait_ms);
/* Drops the connection, logs text as the reason, and opens again after a back-off. */
void connection_fail(struct connection *c, const char *text);

/* When to run the next step for it, if no event comes before. */
uint64_t connection_next_ms(const struct connection *c, uint64_t now_ms);

#endif
