/* SPDX-License-Identifier: MIT */
/* Declares what a worker records of its plugins: their builds, refusals and crashes. */
#ifndef INBOXD_WORKER_PLUGINS_H
#define INBOXD_WORKER_PLUGINS_H

#include "plugin/crash.h"
#include "worker/state/state.h"

/* Connects the loaded plugins with the daemon's counters and with the captured output. */
void plugins_begin(struct worker *w, struct capture *output);
/* Returns the build of a route's handler, or NULL if that is no plugin. */
const struct named_build *plugins_build_of(
	const struct worker *w, const struct config_route *route);
/* Tells the supervisor that a plugin cannot run.  `route` is NULL if none could be loaded. */
void plugins_note_refusal(
	struct worker *w, const struct config_route *route, const struct err *err);

/* Holds the texts of a crash report, as the consumer has passed it on. */
struct crash_texts {
	struct attached attached;
	char backtrace[ATTACHED_TEXT_MAX], output[ATTACHED_OUTPUT_MAX], steps[CRASH_STEPS_MAX];
	bool has_failure;
	struct err failure; /* It came before the crash, and decides the outcome. */
};
/* `end` says how the worker has ended. */
void plugins_read_report(struct bytes report, const char *end, struct crash_texts *ret);
/* Returns what is stored with a failed attempt of this route. */
struct attached plugins_complete(
	const struct worker *w, const struct config_route *route, const struct attached *attached);

#endif
