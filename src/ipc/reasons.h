/* SPDX-License-Identifier: MIT */
/* Lists why a message is parked.  The SQL, inboxctl and the manual have exactly these reasons. */
#ifndef INBOXD_IPC_REASONS_H
#define INBOXD_IPC_REASONS_H

#define PARK_NEXT_RETRY "fix the cause, try it by `inboxctl try --parked ID`, and retry it"

/* Each row has the text in parked.reason, and what `inboxctl parked show` advises if the message
 * does not run by itself.  The consumer gives the reasons up to PARK_TIMED_OUT, and only the
 * functions in sql/ give those from PARK_SQL_MISMATCH on. */
/* clang-format off */
#define PARK_REASONS(X) \
	X(PARK_NO_KEY, "no_key", \
		"let the publisher set that value, or set `key` or `on_missing_key`, and retry it") \
	X(PARK_UNUSABLE_KEY, "unusable_key", "fix the publisher or the option, or edit the message") \
	X(PARK_TOO_LARGE, "too_large", "raise max_message_bytes and retry it, or discard it") \
	X(PARK_UNDECODABLE, "undecodable", "fix the publisher, and discard it") \
	X(PARK_CRASHED, "crashed", PARK_NEXT_RETRY) \
	X(PARK_TIMED_OUT, "timed_out", "make the handler faster or raise handler_timeout, and retry it") \
	X(PARK_INTERRUPTED, "interrupted", "check what its program has committed") \
	X(PARK_REDELIVERED, "redelivered", PARK_NEXT_RETRY) \
	X(PARK_DAEMON_CRASHED, "daemon_crashed", "retry it only once you know why inboxd has ended") \
	X(PARK_REJECTED, "rejected", PARK_NEXT_RETRY) \
	X(PARK_RETRY, "retry", PARK_NEXT_RETRY) \
	X(PARK_SQL_ERROR, "sql_error", PARK_NEXT_RETRY) \
	X(PARK_BROKEN, "broken", "fix the handler, and check for committed work before you retry it") \
	X(PARK_UNKNOWN, "unknown", \
		"find out whether its outside call has had its effect, and use `inboxctl parked resolve`") \
	X(PARK_HELD_BACK, "held_back", PARK_NEXT_RETRY) \
	X(PARK_LOCKED, "locked", PARK_NEXT_RETRY) \
	X(PARK_BREAKER, "breaker", PARK_NEXT_RETRY) \
	X(PARK_BEHIND, "behind", PARK_NEXT_RETRY) \
	X(PARK_NOT_BEFORE, "not_before", PARK_NEXT_RETRY) \
	X(PARK_GROUP, "group", PARK_NEXT_RETRY) \
	X(PARK_DEBOUNCE, "debounce", PARK_NEXT_RETRY) \
	X(PARK_WAIT, "wait", PARK_NEXT_RETRY) \
	X(PARK_WAIT_LIMIT, "wait_limit", "find out why what it waits for has not come, and retry or discard it") \
	X(PARK_NO_ROUTE, "no_route", \
		"add a route, reload, and retry it; if its value is unreadable, edit or discard it") \
	X(PARK_SQL_MISMATCH, "mismatch", \
		"if it is another message, edit its key, and add what tells them apart to `key`; " \
		"otherwise discard it") \
	X(PARK_SQL_SUPERSEDED, "superseded", "retry the newer message") \
	X(PARK_SQL_EDITED, "edited", PARK_NEXT_RETRY) \
	X(PARK_SQL_SENT_AGAIN, "sent_again", PARK_NEXT_RETRY) \
	X(PARK_SQL_REPLAY, "replay", PARK_NEXT_RETRY) \
	X(PARK_SQL_RECOVERED, "recovered", "read the detail, and retry or discard it")
/* clang-format on */

enum park_reason {
#define X(reason, name, next) reason,
	PARK_REASONS(X)
#undef X
		PARK_NO_REASON, /* park_row finds one, if it parks */
	PARK_REASON_COUNT,
};
const char *park_reason_name(enum park_reason r);

#endif
