/* SPDX-License-Identifier: MIT */
/* Classifies the texts with which RabbitMQ refuses a request. */
#ifndef INBOXD_MQ_CLASSIFY_H
#define INBOXD_MQ_CLASSIFY_H

#include "mq/mq.h"

/* Defines the AMQP arguments that the broker names when it refuses a request. */
#define MQ_CLASSIC_ONLY "x-cancel-on-ha-failover"
#define MQ_STREAM_OFFSET "x-stream-offset"
#define MQ_QUEUE_TYPE "x-queue-type"
#define MQ_LEADER_LOCATOR "x-queue-leader-locator"

/* Classifies the reply code and the reply text of channel.close. */
enum mq_cause mq_cause_of(uint16_t code, const char *text);

/* Describes one setting of an existing queue. */
struct mq_setting {
	char name[64], value[256];
	enum mq_setting_kind {
		MQ_SETTING_DURABLE,
		MQ_SETTING_AUTO_DELETE,
		MQ_SETTING_STRING, /* Strings, booleans and integers are queue arguments. */
		MQ_SETTING_BOOL,
		MQ_SETTING_INTEGER,
	} kind;
	int64_t number; /* A boolean is stored as 1 or 0. */
};

/* Reads the setting in which a declaration differs from the queue.  Returns false if the text is
 * about another error, or if the broker has truncated it at 255 bytes. */
bool mq_differing_setting(const char *text, struct mq_setting *ret);

#endif
