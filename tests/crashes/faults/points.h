/* SPDX-License-Identifier: MIT */
/* Every fault point of the daemon, and how it is come to; test_real_commits.c has those of
 * programs, and test_endings.c those of final failures. */
#ifndef INBOXD_TESTS_FAULTS_POINTS_H
#define INBOXD_TESTS_FAULTS_POINTS_H

#include "field.h"

struct fault_at {
	const char *point;
	const char *via;      /* NULL: every mix of messages comes there */
	enum fault_action by; /* done to whoever stands at via */
};

extern const struct fault_at fault_points[];
extern const size_t n_fault_points;
/* Those of a consumer with `concurrency`. */
extern const struct fault_at call_points[];
extern const size_t n_call_points;
/* Those of a consumer with a journal, and a transaction for each message. */
extern const struct fault_at series_points[];
extern const size_t n_series_points;

/* One point in so many, for a short run. */
size_t fault_stride(void);
/* INBOXD_TEST_TURN says which of them. */
size_t fault_turn(void);

#endif
