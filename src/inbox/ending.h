/* SPDX-License-Identifier: MIT */
/* Lets a worker act on a message in the transaction that makes it failed or a mismatch. */
#ifndef INBOXD_INBOX_ENDING_H
#define INBOXD_INBOX_ENDING_H

#include "inbox/inbox.h"

/* Describes the parked row.  Its body is empty if it is too large. */
struct failed {
	int64_t parked, uid;
	struct message message;
	struct bytes key;
	const char *reason, *detail;
	bool is_failure; /* See stands_failed in sql/.  A mismatch is none. */
	bool is_unread;  /* It is an edited copy, whose key is still that of its original. */
};

/* Calls x->ending for a row, unless that is a replay or an older variant.  After a failure no
 * transaction is open. */
enum rc inbox_run_ending(struct inbox *x, int64_t parked, struct err *err) MUST_CHECK;
/* Does that in a transaction of its own for one row whose on_failure is overdue, if there is one.
 */
enum rc inbox_run_overdue_ending(struct inbox *x, bool *ret_found, struct err *err) MUST_CHECK;

/* Says what has become of the statement on_failure.  LATER runs it again in a minute. */
enum on_failure_state { ON_FAILURE_DROPPED, ON_FAILURE_DONE, ON_FAILURE_LATER };

/* These are for x->ending.  For the second, see answer_failure in sql/. */
void inbox_queue_on_failure(struct inbox *x, int64_t parked, enum on_failure_state state);
enum rc inbox_answer_failure(struct inbox *x, const struct failed *f, const struct props *props,
	uint32_t history_s, bool *ret, struct err *err) MUST_CHECK;

#endif
