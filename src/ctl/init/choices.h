/* SPDX-License-Identifier: MIT */
/* Lets the user choose where inboxd cannot copy an application's worker. */
#ifndef INBOXD_CTL_INIT_CHOICES_H
#define INBOXD_CTL_INIT_CHOICES_H

#include "base/json.h"

enum { INIT_WORKERS_MOST = 64 };

/* Holds the options of init; 0: not given. */
struct init_choices {
	bool one_at_a_time;
	uint64_t processes, timeout_ms, consumer_timeout_ms;
};

/* Is the same for all consumers of the file. */
struct init_shape {
	uint64_t workers, timeout_ms, consumer_timeout_ms;
	uint64_t shared_limit; /* 0: none */
};

/* Returns false if a choice is missing.  `questions` then says what each one changes, and `answers`
 * has all options for the next call, each behind a space. */
bool init_choose(struct json application, const struct init_choices *given, struct init_shape *ret,
	struct buf *questions, struct buf *answers);

#endif
