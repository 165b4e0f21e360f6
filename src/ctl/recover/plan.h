/* SPDX-License-Identifier: MIT */
/* Decides what becomes of the deliveries that the database lacks.  The database judges each alone.
 * The plan looks at them together: of a key only the delivery runs that had won, and a follow-up
 * does not run if its cause will send it again.  Pure. */
#ifndef INBOXD_CTL_RECOVER_PLAN_H
#define INBOXD_CTL_RECOVER_PLAN_H

#include "message/journal.h"

/* sql/functions/commands/recover.sql explains them. */
enum verdict {
	VERDICT_RUN,
	VERDICT_UNRESOLVED,
	VERDICT_FAILED,
	VERDICT_REFUSED,
	VERDICT_MISMATCH,
	VERDICT_ERASED,
	VERDICT_FOLLOWS,
	VERDICT_NONE, /* The database has the message, or gets it by another delivery. */
};
extern const char *const verdict_names[VERDICT_NONE];

/* Describes a delivery.  Keys are in their text form. */
struct lacking {
	uint64_t id, at_us; /* These identify its entry in the journal. */
	const char *consumer;
	const char *key; /* The key is empty if the message has none. */
	struct bytes fingerprint;
	enum journal_outcome outcome;
	enum verdict verdict;
	bool is_ordered;
	const char *cause_consumer, *cause_key; /* Both are empty unless that cause may be lost. */
	const void *part;                       /* This belongs to the caller. */
	struct lacking *next;                   /* Leads to the delivery that was added next. */
};

struct plan {
	struct lacking *first, *last;
	struct plan_entry *entries;
	struct plan_key *keys;
};

/* Copies a delivery, unless the plan has its entry already.  Those of a key come in their order. */
void plan_add(struct plan *plan, const struct lacking *delivery);
/* Changes the verdicts, after the last plan_add. */
void plan_decide(struct plan *plan);
/* Returns VERDICT_NONE for an entry that was not added. */
enum verdict plan_verdict(const struct plan *plan, uint64_t id, uint64_t at_us);
void plan_done(struct plan *plan);

/* Sums up counts by verdict.  A follow-up that is left to its cause does not count, because it may
 * be missing for ever. */
uint64_t plan_count_lacking(const uint64_t *by_verdict);

#endif
