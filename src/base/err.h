/* SPDX-License-Identifier: MIT */
/* An error says what the caller should do (enum rc) and what happened (struct err). */
#ifndef INBOXD_BASE_ERR_H
#define INBOXD_BASE_ERR_H

#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>

/* What the caller should do, never what went wrong. */
enum rc {
	RC_OK = 0,
	RC_RETRY,       /* transient; the same work may succeed later */
	RC_REJECT,      /* permanent; the same input will always fail */
	RC_UNKNOWN,     /* COMMIT was sent and its answer lost: only a new claim can tell */
	RC_UNAVAILABLE, /* a server is away, read-only or full: pause, probe, use no attempt */
	RC_FATAL,       /* cannot go on as configured; a person is needed */
};

/* Fixed size, no allocation on the error path. */
struct err {
	enum rc rc;
	char sqlstate[6]; /* "" unless PostgreSQL named one */
	bool is_raised;   /* by RAISE, a row security policy or another server */
	bool is_vague;   /* text says that a session was lost, and nothing else */
	char text[1024]; /* valid UTF-8; cut between characters if it is too long */
	/* What the server said, if that may quote a message: stored with the message and shown to
	 * operators, never logged.  "" if text says it all. */
	char said[1024];
};

/* The text to store with the message. */
static inline const char *err_words(const struct err *err)
{
	return err->said[0] != '\0' ? err->said : err->text;
}

/* Sets *err (if not NULL) and returns rc, so that `return err_set(...)` reads well. */
enum rc err_set(struct err *err, enum rc rc, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

/* Puts "context: " in front of the text; returns err->rc (RC_FATAL when err is NULL). */
enum rc err_ctx(struct err *err, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* In a function like printf: writes its format and arguments into an array. */
#define FORMAT_ARGUMENTS(array, fmt)                             \
	do {                                                     \
		va_list ap_;                                     \
		va_start(ap_, fmt);                              \
		(void)vsnprintf(array, sizeof(array), fmt, ap_); \
		va_end(ap_);                                     \
	} while (0)

#define MUST_CHECK __attribute__((warn_unused_result))

#endif
