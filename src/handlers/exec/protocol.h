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
};

/* The JSON members point into the line, and are absent if the line lacks them. */
struct answer {
	enum line_kind kind;
	uint64_t protocol; /* Only LINE_HELLO has this member and the next. */
	bool is_concurrent;

	int32_t result;      /* This is a result of inboxd/handler.h, or RESULT_…. */
	const char *invalid; /* An invalid answer has this error text, and INBOXD_RETRY. */
	struct json reason, value;

	/* These members are read only after the handshake. */
	struct json publish, warning;
	uint64_t delay_ms;
	bool awaits_commit;

	/* Only concurrent.c uses these members. */
	uint64_t call;            /* This is 0 if the answer names no call. */
	bool has_outcome;         /* The outcome is one that every program may give. */
	bool is_unknown, is_busy; /* These outcomes are valid only with `concurrency`. */
};

/* Parses a line of standard output.  After the handshake, only JSON objects are answers. */
struct answer protocol_parse(struct bytes line, bool has_greeted);
/* Returns the content of a string, or any other value as it is written.  The caller frees it. */
struct buf protocol_text(const struct json *member);
bool protocol_publishes(const struct answer *a);

/* Writes an answer's array `publish` to the outbox, and returns the handler's result. */
int32_t protocol_publish(
	const struct inboxd_host *host, struct inboxd_call *call, const struct json *messages);

/* Appends the line for a message, without the newline.  Only a program with a handshake gets the
 * newer members, which a strict parser would refuse.  Returns false if the message is rejected. */
bool protocol_add_message(
	const struct inboxd_host *host, struct inboxd_call *call, bool greets, struct buf *line);

#endif
