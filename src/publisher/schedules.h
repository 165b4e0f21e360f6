/* SPDX-License-Identifier: MIT */
/* Writes the ticks of schedules to an outbox. */
#ifndef INBOXD_PUBLISHER_SCHEDULES_H
#define INBOXD_PUBLISHER_SCHEDULES_H

#include "inbox/outbox.h"

struct schedules {
	struct outbox *outbox; /* borrowed */
	struct schedule *all;  /* The caller frees the array. */
	size_t n;
};

/* Takes the schedules for the outbox's broker and database.  The counters show them under `owner`.
 */
struct schedules schedules_of(
	const struct config *config, struct outbox *outbox, const char *owner);
/* Writes the due ticks, and lowers *again_at_ms to the time of the next call. */
enum rc schedules_advance(
	const struct schedules *all, uint64_t *again_at_ms, struct err *err) MUST_CHECK;
/* Returns the Unix time of the next tick after that, or INT64_MAX. */
int64_t schedules_next_s(const struct schedules *all);

#endif
