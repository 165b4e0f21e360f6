/* SPDX-License-Identifier: MIT */
/* Prints the report of a rehearsal: text as it goes, or one JSON object at the end. */
#ifndef INBOXD_CTL_REHEARSE_REPORT_H
#define INBOXD_CTL_REHEARSE_REPORT_H

#include "ctl/rehearse/run.h"

/* Holds what is known of one message after its runs. */
struct rehearsed {
	uint64_t id;
	const char *key, *state; /* The key may be NULL. */
	bool is_parked, is_incomplete;
	struct run_result sides[SIDES];
	struct findings findings;
	struct buf doubt; /* Says why equal facts would prove nothing, or is empty. */
};

/* A new report has only is_json and is_limited set. */
struct rehearsal_report {
	bool is_json, is_limited;
	size_t n_same, n_different, n_inconclusive, n_incomplete, n_without_writes;
	size_t n_done[SIDES];
	uint64_t took_us[SIDES];
	struct buf messages;        /* Holds the elements of the JSON array. */
	struct string_list varying; /* Names the values that were not compared. */
};

void rehearsal_report_add(struct rehearsal_report *r, const struct rehearsed *m);
/* Prints the summary, frees what the report owns, and returns the exit code. */
int rehearsal_report_end(struct rehearsal_report *r);

#endif
