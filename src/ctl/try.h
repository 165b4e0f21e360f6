/* SPDX-License-Identifier: MIT */
/* Declares the parts of `inboxctl try`: try_process.c, try_parked.c and try_compat.c.
 * `inboxctl rehearse` uses the first two as well. */
#ifndef INBOXD_CTL_TRY_H
#define INBOXD_CTL_TRY_H

#include "ctl/ctl.h"
#include "ctl/transcript.h"
#include "worker/trial.h"

struct try_end {
	int exit;            /* Holds the exit code, or -1 if the handler has ended the process. */
	const char *outcome; /* With -1, the outcome is "crashed" or "timed_out". */
	char reason[128];
};

/* Calls `run` in a child process, which is killed at the deadline in the slot.  `run` returns an
 * exit code, or calls ctl_fail.  No descendant is left afterwards. */
struct try_end try_in_process(
	struct ctl *ctl, int (*run)(void *arg, struct stats_slot *slot), void *arg);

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

/* Reads a message of the table parked or history, and leaves ret->consumer NULL.  Returns NULL, or
 * why the message cannot run.  The caller frees ret->result in both cases. */
const char *try_read_stored(struct ctl *ctl, bool is_parked, uint64_t id, struct try_parked *ret);

/* Holds the values that are the same for all messages.  All pointers are borrowed. */
struct try_compat {
	/* If consumer is NULL, the JSON members of earlier releases are not printed. */
	const struct config_consumer *consumer;
	const char *handler;         /* Holds the path of the handler's file. */
	struct key_rule fingerprint; /* The rule has the key form that the database stores. */
	bool is_registered;
};

/* Asks the consumer's database in a session of its own, if the output is JSON. */
struct try_compat try_compat_prepare(
	const struct ctl *ctl, const struct config_consumer *c, const char *handler);

/* Adds the member verdict and, where they apply, detail, fingerprint, handler, identity, claim and
 * end.  `outcome` is what trial_run has returned for the message. */
void try_compat_add_members(const struct try_compat *old, struct transcript *t,
	const struct message *m, enum trial_outcome outcome);

#endif
