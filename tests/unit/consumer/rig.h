/* SPDX-License-Identifier: MIT */
/* A real consumer without its loop.  The test plays the broker, the workers and the clock. */
#ifndef INBOXD_TESTS_UNIT_CONSUMER_RIG_H
#define INBOXD_TESTS_UNIT_CONSUMER_RIG_H

#include "consumer/internal.h"
#include "message/props.h"
#include "unit.h"

#define EACH(row, table)                                   \
	const __typeof__(*(table)) *(row) = (table);       \
	(row) < (table) + sizeof(table) / sizeof *(table); \
	(row)++

/* Opens the connection, and connects three ready workers.  The options are YAML, as in "a: 1, b:
 * 2". A body over RIG_MAX_BYTES is large. */
enum { RIG_MAX_BYTES = 4096 };
void rig_begin(struct consumer *consumer, const char *options);
void rig_end(void);

uint64_t rig_now_ms(void);
void rig_pass_ms(uint64_t ms);
/* Counts the lines of the log that have this text. */
int rig_logged(const char *text);

/* ---- the broker ------------------------------------------------------------------------------ */

/* Each of these functions sends something, and then calls deliveries_receive once. */
void rig_send(struct buf *take_frames);
void rig_send_head(uint64_t tag, const struct props *props, size_t body_size);
void rig_send_body(size_t size);
void rig_send_undecodable(void);

/* Delivers one message for each letter, which is its id.  A stream begins at the offset 0. */
void rig_deliver(const char *ids);
/* Delivers the head of a message that has twice RIG_MAX_BYTES. */
void rig_deliver_large(void);
/* Fails if the window has no such delivery. */
struct delivery *rig_delivery(uint64_t tag);

/* Returns what the broker has got since the last call; see recorder_heard. */
const char *rig_sent(void);
/* Does the same after all that is decided has been settled. */
const char *rig_settle(void);
/* Waits until the journal is confirmed, and returns its new entries. */
const char *rig_journal(void);

/* ---- the workers ----------------------------------------------------------------------------- */

/* Gives the first n ready deliveries to a worker. */
struct worker_process *rig_give(uint32_t worker, enum task task, size_t n);
/* Returns how many commands of a type the worker has got.  All its commands are forgotten. */
int rig_commands(const struct worker_process *p, enum command_type type);

/* The notice is valid until the next call. */
struct notice rig_outcome(enum notice_type type, uint64_t tag, enum outcome v);
/* The worker sends a notice.  With rig_tell, the consumer also reads it. */
void rig_write(const struct worker_process *p, struct notice m);
void rig_tell(const struct worker_process *p, struct notice m);
/* The first worker gets the first ready delivery, and reports this outcome. */
void rig_run(enum outcome v);

#endif
