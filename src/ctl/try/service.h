/* SPDX-License-Identifier: MIT */
/* Runs all consumers of a configuration without a broker, for `inboxctl try --process`.
 *
 * Each consumer has one of the daemon's workers, which commits to a private database.  This process
 * hands them one message at a time, and carries the outbox to them.  It decides nothing about time:
 * it asks the database when something is due, and moves the clock there. */
#ifndef INBOXD_CTL_TRY_SERVICE_H
#define INBOXD_CTL_TRY_SERVICE_H

#include "consumer/flow/window.h"
#include "ctl/try/try.h"
#include "ipc/frames.h"
#include "publisher/schedules.h"
#include "worker/worker.h"

struct try_consumer {
	const struct config_consumer *config;
	struct handler_copies *copies;
	struct stats_slot *slot;
	struct crash_report *report;
	pid_t pid; /* Is 0 while there is no worker. */
	struct channel channel;
	struct window window;
	uint64_t held_until_ms; /* The handler has called hold_back. */
	uint64_t due_at_ms;     /* The worker has named this time for its next parked message. */
};

struct try_outlet {
	struct outbox outbox;
	struct schedules schedules;
};

struct try_service {
	/* The caller sets the members up to `arg`. */
	struct ctl *ctl;
	struct worker_hooks hooks;
	void (*answered)(void *arg);                       /* A worker has done a task. */
	void (*left)(void *arg, const struct try_sent *m); /* No consumer takes this message. */
	void *arg;

	struct stats *stats;
	struct witness *witness;
	struct try_consumer *consumers; /* They have the order of the configuration. */
	struct try_outlet *outlets;     /* There is one for each database and broker. */
	size_t n_consumers, n_outlets;
	struct try_end end; /* Describes the end of a worker, after an error with RC_RETRY. */
};

/* No error of the functions below leaves the service usable. */

/* ---- service.c ------------------------------------------------------------------------------- */

/* `copies` has those of each consumer.  Call try_service_end even after an error. */
enum rc try_service_begin(
	struct try_service *s, struct handler_copies *copies, struct err *err) MUST_CHECK;
void try_service_end(struct try_service *s);
/* Puts a message into the queues that a broker would choose, and returns their number.  Without the
 * name of a broker, all consumers count. */
size_t try_service_route(struct try_service *s, const char *broker, const struct message *m);
/* Lets so much time pass, and runs whatever comes due until then. */
enum rc try_service_run(struct try_service *s, int64_t for_us, struct err *err) MUST_CHECK;

/* ---- consumer.c ------------------------------------------------------------------------------ */

enum rc try_consumer_start(
	struct try_service *s, struct try_consumer *c, struct err *err) MUST_CHECK;
void try_consumer_stop(struct try_consumer *c);
void try_consumer_add(struct try_consumer *c, const struct message *m);
/* Runs a delivery, or else a parked message that is due.  Sets *ret_has_run if there was one. */
enum rc try_consumer_step(struct try_service *s, struct try_consumer *c, bool *ret_has_run,
	struct err *err) MUST_CHECK;

#endif
