/* SPDX-License-Identifier: MIT */
/* The old members of `inboxctl try --json`, for scripts that read them. */
#ifndef INBOXD_CTL_TRY_OLD_H
#define INBOXD_CTL_TRY_OLD_H

#include "ctl/ctl.h"
#include "ctl/transcript.h"
#include "worker/trial.h"

/* Holds the values that are the same for all messages.  All pointers are borrowed. */
struct try_old {
	const struct config_consumer *consumer; /* If this is NULL, no old members are printed. */
	const char *handler;                    /* This is the path of the handler's file. */
	struct key_rule fingerprint; /* The rule has the key form that the database stores. */
	bool is_registered;
};

/* Asks the consumer's database in a session of its own, if the output is JSON. */
struct try_old try_old_prepare(
	const struct ctl *ctl, const struct config_consumer *c, const char *handler);

/* Adds the member verdict and, where they apply, detail, fingerprint, handler, identity, claim and
 * end.  `outcome` is what trial_run has returned for the message. */
void try_old_add_members(const struct try_old *old, struct transcript *t, const struct message *m,
	enum trial_outcome outcome);

#endif
