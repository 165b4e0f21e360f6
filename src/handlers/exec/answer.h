/* SPDX-License-Identifier: MIT */
/* Reads a line that a long-running program has written to standard output.  Pure. */
#ifndef INBOXD_HANDLERS_EXEC_ANSWER_H
#define INBOXD_HANDLERS_EXEC_ANSWER_H

#include "base/json.h"

enum { PROTOCOL_NEWEST = 2 };

enum line_kind {
	LINE_OTHER, /* for the log */
	LINE_ANSWER,
	LINE_HELLO,
	LINE_READY,
};

/* The members are borrowed from the line, and absent if it has none. */
struct answer {
	enum line_kind kind;
	uint64_t protocol;  /* of LINE_HELLO */
	bool is_concurrent; /* likewise */

	int32_t result;      /* INBOXD_DONE and following, or RESULT_... */
	const char *invalid; /* what is wrong with it; then the result is INBOXD_RETRY */
	struct json reason, value;

	/* After a greeting. */
	struct json publish, warning;
	uint64_t delay_ms;
	bool awaits_commit;

	/* For concurrent.c. */
	uint64_t call;            /* that it answers; 0: it names none */
	bool has_outcome;         /* one that is valid for all programs */
	bool is_unknown, is_busy; /* its outcome, which is invalid elsewhere */
};

/* has_greeted: then only objects are answers. */
struct answer answer_of(struct bytes line, bool has_greeted);
/* A string, or any other value as it is written.  The caller frees it. */
struct buf answer_text(const struct json *member);
bool answer_publishes(const struct answer *a);

#endif
