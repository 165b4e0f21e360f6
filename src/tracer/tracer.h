/* SPDX-License-Identifier: MIT */
/* The tracer: the process that sends spans to a collector.  No other process waits for it. */
#ifndef INBOXD_TRACER_TRACER_H
#define INBOXD_TRACER_TRACER_H

#include "stats/stats.h"
#include "config/config.h"

/* Runs until SIGTERM; returns the exit code.  spans_fd: see ipc/span.h. */
int tracer_main(const struct config_traces *config, int spans_fd, struct stats_slot *slot);

/* Gives an empty buffer the names of the variables OTEL_… that are set, and that the
 * configuration does not refer to. */
void tracer_name_ignored(const struct config *config, struct buf *out);
#define TRACER_IGNORED_NEXT "only handlers get them; the option traces is for inboxd's own spans"

/* Whether a file of HTTP headers can be used. */
enum rc tracer_check_headers(const char *path, struct err *err) MUST_CHECK;

#endif
