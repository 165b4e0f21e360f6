/* SPDX-License-Identifier: MIT */
/* Lets a test watch a worker that has no `concurrency`, and gets one message at a time. */
#ifndef INBOXD_WORKER_STATE_HOOKS_H
#define INBOXD_WORKER_STATE_HOOKS_H

#include "host/host.h"
#include "inbox/inbox.h"
#include "ipc/outcome.h"

struct worker_hooks {
	/* Is called for each route with an outside call, before the worker is ready. */
	void (*has_call)(const struct config_route *route);
	/* Is called when the outcome of a message is stored. */
	void (*ended)(const struct config_route *route, struct bytes key, enum outcome outcome,
		const struct inbox_trace *trace);
	host_entry_fn *(*stand_in)(
		const struct config_route *route, int which); /* See host_hooks. */
};

#endif
