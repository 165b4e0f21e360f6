/* SPDX-License-Identifier: MIT */
/* The supervisor's side of a worker's crash report and output: see plugin/crash.h. */
#ifndef INBOXD_SUPERVISOR_REPORT_H
#define INBOXD_SUPERVISOR_REPORT_H

#include "plugin/crash.h"
#include "supervisor/child.h"

#define REPORT_ROLE "report"

/* Each life of a worker has a report of its own.  The struct begins zeroed. */
struct report {
	struct crash_report *shared; /* NULL: there is none. */
	int fd, writer;
	struct capture output; /* Its `shared` is NULL if the output is not captured. */
	const char *consumer;
};

/* Makes the report for the next start of a worker, and puts its descriptors into the spec.  If that
 * fails, the worker runs without. */
void report_begin(struct report *r, struct child_spec *spec, bool captures);
void report_started(struct report *r);
/* Returns whether it should be called again soon. */
bool report_watch(struct report *r);
/* After the worker's end, this logs the rest of its output.  If it has left a stack, this starts a
 * process that finds the lines, and returns its pid.  Otherwise it returns 0. */
pid_t report_finish(struct report *r, const struct child_spec *spec, bool is_expected);
/* Returns the descriptor for the consumer, or -1 if the report is empty. */
int report_fd(const struct report *r);
void report_end(struct report *r);

#endif
