/* SPDX-License-Identifier: MIT */
/* Finds the number of deliveries after which a quorum queue drops a message. */
#ifndef INBOXD_MQ_LIMIT_H
#define INBOXD_MQ_LIMIT_H

#include "mq/mq.h"

enum {
	MQ_LIMIT_ASSUMED = 4,    /* Policies often set 5, and AMQP does not show them. */
	MQ_LIMIT_FAR = 100000,   /* A loop of crashes would need more than a day for this. */
	MQ_LIMIT_NONE = 1000000, /* Stands for no limit, and is the value that inboxd advises. */
};

/* Holds what one reading tells the next one.  It is zero before the first. */
struct mq_limit_past {
	bool lacks_channels; /* The questions to the queue exceed the user's limit of channels. */
	bool is_unconfirmed; /* The queue's statistics have not shown the limit of its policy. */
	enum mq_api { MQ_API_NOT_ASKED, MQ_API_ANSWERED, MQ_API_FAILED } api;
};

struct mq_limit {
	uint32_t deliveries; /* inboxd relies on so many. */
	bool may_be_single;  /* The queue may have a single active consumer. */
	bool may_expire;     /* It may be a quorum queue with `expires`. */
	bool expires;        /* It is known to be one. */
	struct mq_limit_past past;
	char risk[800]; /* Says how messages may be dropped, and is empty if they cannot. */
	char remedy[3072];
};

/* Opens the channel again if a question has closed it.  Fails if the connection is lost. */
enum rc mq_channel_ensure(struct mq_conn *c, struct err *err) MUST_CHECK;
/* Returns whether the broker has closed the connection for too many channels. */
bool mq_lacks_channels(const struct mq_conn *c);

/* Returns the limit for a queue of which only the configuration is known. */
uint32_t mq_limit_assumed(const struct config_consumer *consumer);

/* Returns the limit that a description of mq_describe_queue's form shows, or MQ_LIMIT_NONE. */
uint32_t mq_limit_of(struct bytes queue, unsigned version);

/* Asks the management API if there is one, and otherwise the queue, unless past.lacks_channels.  It
 * may wait 10 s for the API, or until interrupt_fd (>= 0) is readable.  Not while consuming.  The
 * channel is open afterwards, unless the connection is lost; then err says why. */
void mq_limit_read(struct mq_conn *c, const struct mq_place *place,
	const struct config_consumer *consumer, struct mq_limit_past past, int interrupt_fd,
	struct mq_limit *ret, struct err *err);

#endif
