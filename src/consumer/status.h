/* SPDX-License-Identifier: MIT */
/* Writes the consumer's state and gauges into its slot, for status and metrics, and logs slow
 * batches. */
#ifndef INBOXD_CONSUMER_STATUS_H
#define INBOXD_CONSUMER_STATUS_H

#include "consumer/limits/pause.h"
#include "consumer/rate.h"

struct report {
	const struct config_consumer *config;
	struct stats_slot *slot;
	struct rate rate; /* of acknowledgements */
	uint64_t slow_log_at_ms;
	uint64_t summary_at_ms;
	uint32_t late_s; /* as of that summary */
};

struct report_facts {
	uint64_t n_queued;      /* ready in the broker, as it said last; or STATS_UNKNOWN */
	uint64_t running_us;    /* for how long the oldest task has run; 0: there is none */
	uint64_t last_batch_us; /* how long the last batch took */
};

/* At the end of each step. */
void report_step(struct report *r, const struct pause *pause, const struct pause_facts *state,
	const struct report_facts *f);
/* flags: of enum summary_flag. */
void report_note_summary(struct report *r, uint8_t flags, uint32_t late_s, uint64_t now_ms);

#endif
