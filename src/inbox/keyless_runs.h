/* SPDX-License-Identifier: MIT */
/* Keeps the table keyless_run; worker/features/keyless_runs.c says what for. */
#ifndef INBOXD_INBOX_KEYLESS_RUNS_H
#define INBOXD_INBOX_KEYLESS_RUNS_H

#include "inbox/inbox.h"

struct keyless_run {
	uint8_t hash[32];
	uint64_t connection, tag;
	bool is_back;   /* Another connection may have had the message. */
	bool must_wait; /* See review_keyless_runs in sql/. */
	int64_t token;  /* Is 0 until the run has a row. */
	enum { RUN_UNCONFIRMED, RUN_SETTLED, RUN_LOST } fate;
	uint64_t reported_ms; /* Is 0 until the consumer has been sent the outcome. */
	struct keyless_run *next;
};

/* Stores the run with a durable commit. */
enum rc inbox_begin_keyless_run(struct inbox *x, const struct keyless_run *run, uint64_t lease_ms,
	struct err *err) MUST_CHECK;
/* Sets the token of each message that has run before, or must_wait. */
enum rc inbox_review_keyless_runs(struct inbox *x, struct keyless_run **runs, size_t n,
	uint64_t lease_ms, uint64_t lost, struct err *err) MUST_CHECK;
/* Stores the fate of each run that has one.  is_idle: no message of the consumer waits. */
enum rc inbox_end_keyless_runs(
	struct inbox *x, const struct keyless_run *list, bool is_idle, struct err *err) MUST_CHECK;

#endif
