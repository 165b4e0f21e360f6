/* SPDX-License-Identifier: MIT */
/* All frames from a worker to its consumer; ipc/protocol.h describes them. */
#ifndef INBOXD_WORKER_REPORT_H
#define INBOXD_WORKER_REPORT_H

#include "ipc/frames.h"
#include "worker/job.h"

/* The frames wait in the channel until the caller flushes it. */
struct report {
	struct channel channel; /* blocking */
	uint64_t next_due_ms;   /* of retries that this command has parked; UINT64_MAX: none */
};

struct worker;

#define REPORT(w, ...) notice_encode(&(w)->report.channel, (struct notice){.type = __VA_ARGS__})

void report_outcomes(struct worker *w, uint8_t type, struct job **jobs, size_t n);
struct summary report_summary_of(const struct worker *w, const struct parked_summary *s);
void report_down(struct worker *w, const struct err *err);
enum outcome report_retry(struct worker *w, const struct job *job);

#endif
