/* SPDX-License-Identifier: MIT */
/* The old members of `inboxctl try --json`, for scripts that read them. */
#ifndef INBOXD_CTL_TRY_OLD_H
#define INBOXD_CTL_TRY_OLD_H

#include "ctl/ctl.h"
#include "ctl/transcript.h"
#include "worker/trial.h"

/* What is the same for all messages.  It owns nothing. */
struct try_old {
	const struct config_consumer *consumer; /* NULL: the output is not JSON */
	const char *handler;                    /* the path of its file */
	struct key_rule fingerprint; /* the consumer's, in the form that its database has */
	bool is_registered;
};

/* Asks the consumer's database in a session of its own, if the output is JSON. */
struct try_old try_old_prepare(
	const struct ctl *ctl, const struct config_consumer *c, const char *handler);

/* Adds verdict, and as far as they apply detail, fingerprint, handler, identity, claim and end.
 * outcome: what trial_run has returned for the message. */
void try_old_add_members(const struct try_old *old, struct transcript *t, const struct message *m,
	enum trial_outcome outcome);

#endif
