/* SPDX-License-Identifier: MIT */
/* The old members of `inboxctl try --json`, for scripts that read them. */
#ifndef INBOXD_CTL_TRY_OLD_H
#define INBOXD_CTL_TRY_OLD_H

#include "config/config.h"
#include "ctl/transcript.h"
#include "message/message.h"

/* Adds verdict, and as far as they apply detail, fingerprint, handler, claim and end.  handler: the
 * path of its file.  outcome: what trial_run has returned for the message. */
void try_old_add_members(struct transcript *t, const struct config_consumer *c, const char *handler,
	const struct message *m, const char *outcome);

#endif
