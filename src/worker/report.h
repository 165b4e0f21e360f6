/* SPDX-License-Identifier: MIT */
/* All frames from a worker to its consumer; ipc/protocol.h describes them. */
#ifndef INBOXD_WORKER_REPORT_H
#define INBOXD_WORKER_REPORT_H

#include "ipc/channel.h"
#include "worker/job.h"

/* The frames wait in the channel until the caller flushes it. */
struct report {
	struct channel channel; /* blocking */
	uint64_t next_due_ms;   /* of retries that this command has parked; UINT64_MAX: none */
};

/* type: FROM_OUTCOMES or FROM_CALLS. */
void report_outcomes(struct report *r, enum frame_type type, struct job **jobs, size_t n);
/* type: FROM_READY or FROM_SUMMARY, which differ in the meaning of `first`. */
void report_summary(struct report *r, enum frame_type type, uint8_t first,
	const struct parked_summary *summary);
void report_offset(struct report *r, struct position position);
void report_start(struct report *r, const struct stream_start *start);
void report_pause(struct report *r, const char *who_and_why);
void report_down(struct report *r, const struct err *err);
void report_taken(struct report *r, const struct due *due);
/* For each retry that has its outcome.  It sends a frame only for a delayed message. */
void report_delayed(struct report *r, const struct job *job);
void report_calling(struct report *r);
void report_retry_call(struct report *r, const struct job *job, enum outcome outcome);
void report_held_back(struct report *r, const struct host_hold *hold, bool was_refused);
void report_at_risk(struct report *r);
void report_leaving(struct report *r);

#endif
