/* SPDX-License-Identifier: MIT */
/* Writes and reads the lines of JSON that inboxd exchanges with a long-running program. */
#ifndef INBOXD_HANDLERS_EXEC_PROTOCOL_H
#define INBOXD_HANDLERS_EXEC_PROTOCOL_H

#include <inboxd/handler.h>

#include "base/json.h"

enum line_kind {
	LINE_OTHER, /* The line is not part of the protocol, and goes to the log. */
	LINE_ANSWER,
	LINE_HELLO,
	LINE_READY,
	LINE_APPLICATION, /* The program describes itself for a check. */
	LINE_PUBLISH,     /* The program publishes during a message with `commit: real`. */
	LINE_REPEATABLE,
	LINE_ACKNOWLEDGE, /* The message must not run again after an interruption. */
};

/* The JSON members point into the line, and are absent if the line lacks them. */
struct answer {
	enum line_kind kind;
	uint64_t protocol; /* Only LINE_HELLO sets `protocol` and is_concurrent. */
	bool is_concurrent;
	uint64_t pid;      /* LINE_READY may name the process that does the work. */
	bool is_framework; /* Only LINE_READY sets this. */
	bool is_on;        /* Only LINE_REPEATABLE sets this. */
	bool waits;        /* The program waits for a reply to LINE_ACKNOWLEDGE. */

	int32_t result;      /* Holds a result code of inboxd/handler.h, or a RESULT_… code. */
	const char *invalid; /* Says why the answer is invalid; `result` is then INBOXD_RETRY. */
	struct json reason, value, name;

	/* An answer can publish, warn, delay or await the commit only after the handshake. */
	struct json publish, warning;
	uint64_t delay_ms;
	bool awaits_commit;
	bool is_unexpected; /* An uncaught error has led to the outcome retry. */
	bool spares_breaker;
	bool is_alone; /* The messages of LINE_PUBLISH must join no transaction. */
	bool is_busy;  /* The outcome "busy" needs the handshake, or `concurrency`. */

	/* Only concurrent.c uses the call number and the flags for the outcome. */
	uint64_t call;    /* The call number is 0 if the answer names no call. */
	bool has_outcome; /* The answer's outcome is valid without `concurrency`, too. */
	bool is_unknown;  /* The outcome "unknown" needs `concurrency`. */
};

/* Parses a line of standard output.  After the handshake, only JSON objects are answers. */
struct answer protocol_parse(struct bytes line, bool has_greeted);
/* Returns the content of a string, or any other value as it is written.  The caller frees it. */
struct buf protocol_text(const struct json *member);
bool protocol_publishes(const struct answer *a);

struct outgoing_message {
	const char *exchange, *routing_key;
	struct bytes body;
	const char *properties, *order_key, *after_rollback; /* Each of these may be NULL. */
};
typedef int32_t protocol_send_fn(void *arg, const struct outgoing_message *m);

/* Calls `send` for each element of an array `publish`, and returns the handler's result. */
int32_t protocol_publish(const struct inboxd_host *host, struct inboxd_call *call,
	const struct json *messages, protocol_send_fn *send, void *arg);

/* Appends the line for a message, without the newline.  Only a program with a handshake or with
 * real commits gets the newer members, which a strict parser would refuse.  Returns false if the
 * message is rejected. */
bool protocol_add_message(
	const struct inboxd_host *host, struct inboxd_call *call, bool greets, struct buf *line);

#endif
