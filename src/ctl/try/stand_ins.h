/* SPDX-License-Identifier: MIT */
/* Replaces outside calls by what the steps of a test say about them. */
#ifndef INBOXD_CTL_TRY_STAND_INS_H
#define INBOXD_CTL_TRY_STAND_INS_H

#include "ctl/try/try.h"

/* The workers share this memory with the test. */
struct stand_ins {
	const struct try_steps *steps;
	size_t running;                                   /* Holds the index of the step. */
	const struct config_route *lacking;               /* Its call had no stand-in. */
	const struct config_route *calling[STATS_ROUTES]; /* These have an outside call. */
	size_t n_calling;
};

/* Returns whether a test can mean the route by this name, which is ROUTE, CONSUMER or both with a
 * slash. */
bool try_names_route(const char *name, const struct config_route *route);
/* Checks the members "performed" and "fails" of a step. */
enum rc stand_ins_check(
	const struct config *config, const struct try_test *step, struct err *err) MUST_CHECK;

/* From now on, stand_ins_note_call and stand_ins_find are hooks for the workers that this process
 * starts. */
void stand_ins_begin(struct stand_ins *shared);
void stand_ins_note_call(const struct config_route *route);
/* Once the workers are ready: refuses a stand-in for a route without a call, whose work would run.
 */
enum rc stand_ins_check_calls(const struct try_test *step, struct err *err) MUST_CHECK;
host_entry_fn *stand_ins_find(const struct config_route *route, int which);

#endif
