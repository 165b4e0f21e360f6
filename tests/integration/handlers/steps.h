/* SPDX-License-Identifier: MIT */
/* Runs a host in the test's own process, with a handler whose callbacks take steps from a text.
 *
 * ";" separates steps, and "|" messages.  A callback takes all its steps, and returns the result of
 * the last one.  A step in capitals is a statement for exec; `take` in steps.c has the others.
 *
 * What happens is written to a protocol, such as "retry@1 done reject(22012/text/said)".  That is
 * the result, the message to blame, and each outcome with its error.  Attached texts are in <>.
 * "+ab" says that the effects of the first two messages are committed. */
#ifndef INBOXD_TESTS_STEPS_H
#define INBOXD_TESTS_STEPS_H

#include "harness.h"
#include "inbox_world.h"

#include "host/batch/together.h"

enum { STEPS_MESSAGES = 3 };

extern struct steps {
	struct config *config;
	const struct config_consumer *consumer;
	struct inboxd_handler handler;
	struct host *host;
	struct db_conn *db;
	struct host_item items[STEPS_MESSAGES];
	struct effect effect;
	const char *whole; /* Holds the steps of callbacks without a message. */
	int output_fd;     /* The step print writes here. */
	struct buf protocol;
} steps;

/* Serves as any callback.  As handle_batch, it takes the steps of each message and then `whole`. */
int32_t take_steps(const struct inboxd_host *host, struct inboxd_call *call);

void steps_begin(void);
void steps_end(void);
/* Replaces the host with one for the consumer's first route.  `options` are YAML on one line. */
void steps_new_host(const char *options, struct inboxd_handler handler);
#define NEW_HOST(options, ...) \
	steps_new_host(options, (struct inboxd_handler){.handle = take_steps, __VA_ARGS__})
/* Closes the host and opens it again.  A session that is lost is replaced. */
void steps_open(const char *whole);

/* Fills the items, with outcomes that an earlier try might have left.  Returns their number. */
size_t steps_set_messages(const char *messages);
/* Runs messages in a transaction, as a worker does.  `before` is queued first, unless it is NULL.
 */
void steps_handle(const char *before, const char *messages, struct host_try how);
#define HANDLE(messages, ...) \
	steps_handle(NULL, messages, (struct host_try){.arg = NULL, __VA_ARGS__})

void steps_note(const char *fmt, ...) PRINTF(1, 2);
/* Notes a result, and world.err if it is a failure. */
void steps_note_rc(enum rc rc);
void steps_note_item(const struct host_item *item);

/* Fails unless the protocol of an action fits a pattern of fnmatch. */
#define EXPECT(action, pattern) \
	(buf_clear(&steps.protocol), (action), steps_expect(pattern, __FILE__, __LINE__))
void steps_expect(const char *pattern, const char *file, int line);

#endif
