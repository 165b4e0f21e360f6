/* SPDX-License-Identifier: MIT */
/* Reads the message for `inboxctl try --parked`. */
#ifndef INBOXD_CTL_TRY_PARKED_H
#define INBOXD_CTL_TRY_PARKED_H

#include "ctl/ctl.h"
#include "worker/trial.h"

struct try_parked {
	const struct config_consumer *consumer;
	struct message message;
	struct trial_parked row;
	const char *state;
	bool is_key_taken;        /* the work of its key is committed */
	struct db_result *result; /* owned; the rest is borrowed from it */
};

/* name: of the consumer that the message must have; NULL: any of the default database.  No session
 * stays open. */
struct try_parked try_parked_read(struct ctl *ctl, uint64_t id, const char *name);

#endif
