/* SPDX-License-Identifier: MIT */
/* A fake broker that writes down what its one client sends, and says what the test wants. */
#ifndef INBOXD_TESTS_UNIT_MQ_RECORDER_H
#define INBOXD_TESTS_UNIT_MQ_RECORDER_H

#include "fake_broker.h"
#include "mq/mq.h"

/* By itself, it only answers the methods that a client waits for, and confirms what is published.
 */
struct recorder {
	struct fake_broker fake;
	_Atomic int fd;
	int words[2]; /* The broker's thread writes to this pipe. */
	char line[512];
};

void recorder_begin(struct recorder *r);
/* The client must have closed its connection. */
void recorder_end(struct recorder *r);

/* Sends the frames, frees them, and waits until the client can read all of them. */
void recorder_send(struct recorder *r, const struct mq_conn *client, struct buf *take_frames);

/* Returns what has come since the last call, such as "prefetch 10, consume, ack up to 2, close".
 * The client is NULL if it has closed its connection. */
const char *recorder_heard(struct recorder *r, const struct mq_conn *client);
/* Returns the entries of the journal that were confirmed since the last call. */
const char *recorder_confirmed(struct recorder *r);

#endif
