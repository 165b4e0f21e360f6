/* SPDX-License-Identifier: MIT */
/* Declares the parts of `inboxctl try`: try_parked.c and try_compat.c. */
#ifndef INBOXD_CTL_TRY_PARKED_H
#define INBOXD_CTL_TRY_PARKED_H

#include "ctl/ctl.h"
#include "worker/trial.h"

struct try_parked {
	const struct config_consumer *consumer;
	struct message message;
	struct trial_parked row;
	const char *state;
	bool is_key_taken;        /* The work for the message's key is already committed. */
	struct db_result *result; /* The result is owned.  message and state point into it. */
};

/* Reads a parked message of the consumer `name`, or of any consumer of the default database if name
 * is NULL.  No session stays open. */
struct try_parked try_parked_read(struct ctl *ctl, uint64_t id, const char *name);

#endif
