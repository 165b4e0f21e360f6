/* SPDX-License-Identifier: MIT */
/* A worker that commits nothing.  Messages run one after the other, by the same code as in service.
 * Each sees the effects of those before it, and at the end all is rolled back. */
#ifndef INBOXD_WORKER_TRIAL_H
#define INBOXD_WORKER_TRIAL_H

#include "stats/stats.h"
#include "host/host.h"
#include "message/message.h"

struct trial;

/* Takes the handler's copy, and connects.  A handler may end this process or never return;
 * STATS_handler_until_ms in slot says how long it may run.  NULL: see errors (of options, in the
 * form of config_load) or err.  Only once in a process. */
struct trial *trial_begin(const struct config_consumer *consumer, struct handler_copy *handler,
	struct stats_slot *slot, struct buf *errors, struct err *err);
void trial_end(struct trial *t); /* NULL is fine */

struct host *trial_host(struct trial *t);

/* Runs one message, calls `say` with its properties and results, and returns its outcome: "done",
 * "retry", "reject", "duplicate", "mismatch", "parked" (the same message was before), "busy",
 * "crashed", "lost", or "unprotected" for a program whose work went around the transaction. */
typedef void trial_say_fn(void *arg, const char *name, struct bytes value);
const char *trial_run(struct trial *t, const struct message *m, trial_say_fn *say, void *arg);

/* Runs a query after the messages and appends its values, with "|" between columns and a line feed
 * between rows. */
enum rc trial_query(struct trial *t, const char *sql, struct buf *ret, struct err *err) MUST_CHECK;

#endif
