/* SPDX-License-Identifier: MIT */
/* Replaces outside calls by what the steps of a test say about them. */
#ifndef INBOXD_CTL_TRY_STAND_INS_H
#define INBOXD_CTL_TRY_STAND_INS_H

#include "ctl/try/try.h"

/* The workers share this memory with the test. */
struct stand_ins {
	const struct try_steps *steps;
	size_t running;                     /* Holds the index of the step. */
	const struct config_route *lacking; /* Its call had no stand-in. */
};

/* Returns whether a test can mean the route by this name, which is ROUTE, CONSUMER or both with a
 * slash. */
bool try_names_route(const char *name, const struct config_route *route);
/* Checks the members "performed" and "fails" of a step. */
enum rc stand_ins_check(
	const struct config *config, const struct try_test *step, struct err *err) MUST_CHECK;

/* From now on, stand_ins_find is a hook for the workers that this process starts. */
void stand_ins_begin(struct stand_ins *shared);
host_entry_fn *stand_ins_find(const struct config_route *route, int which);

#endif
