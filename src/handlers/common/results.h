/* SPDX-License-Identifier: MIT */
/* Checks that the results of concurrent calls fit into memory.  All calls may answer at once, and a
 * worker that is killed for its memory leaves the outcome of each call unknown. */
#ifndef INBOXD_HANDLERS_COMMON_RESULTS_H
#define INBOXD_HANDLERS_COMMON_RESULTS_H

#include <inboxd/handler.h>

#include <inttypes.h>
#include <stdio.h>

/* A handler with the option `result` calls this function from its callback `check`. */
static inline int32_t results_check_room(const struct inboxd_host *host, struct inboxd_call *call)
{
	const int64_t n = host->consumer_option(call, "concurrency");
	const int64_t room = host->consumer_option(call, "worker.memory_max") / 2 / n;
	char text[256];
	if (n == 1 || host->option_number(call, "result") != 1 ||
		host->consumer_option(call, "max_result_bytes") <= room)
		return INBOXD_DONE;
	(void)snprintf(text, sizeof text,
		"the results of %" PRId64
		" calls may take more than half of worker.memory_max: raise that limit, or set the "
		"consumer's max_result_bytes to %" PRId64 "KiB or less",
		n, room / 1024);
	return host->bad_option(call, "result", text);
}

#endif
