/* SPDX-License-Identifier: MIT */
/* Reads the texts with which RabbitMQ refuses a request; no other file looks into them.  Pure. */
#ifndef INBOXD_MQ_CLASSIFY_H
#define INBOXD_MQ_CLASSIFY_H

#include "mq/mq.h"

/* Arguments that the broker names in its refusals. */
#define MQ_CLASSIC_ONLY "x-cancel-on-ha-failover"
#define MQ_STREAM_OFFSET "x-stream-offset"
#define MQ_QUEUE_TYPE "x-queue-type"
#define MQ_LEADER_LOCATOR "x-queue-leader-locator"

/* From reply code and reply text of channel.close. */
enum mq_cause mq_cause_of(uint16_t code, const char *text);

/* A setting of an existing queue. */
struct mq_setting {
	char name[64], value[256];
	enum mq_setting_kind {
		MQ_SETTING_DURABLE,
		MQ_SETTING_AUTO_DELETE,
		MQ_SETTING_STRING, /* this and the next ones are arguments */
		MQ_SETTING_BOOL,
		MQ_SETTING_INTEGER,
	} kind;
	int64_t number; /* 1 for true */
};

/* Reads the setting in which a declaration differs from the queue.  False: the text is another
 * refusal, or the broker has cut it at 255 bytes. */
bool mq_differing_setting(const char *text, struct mq_setting *ret);

#endif
