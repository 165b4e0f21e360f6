/* SPDX-License-Identifier: MIT */
/* Runs one message of a rehearsal through one handler, and rolls back. */
#ifndef INBOXD_CTL_REHEARSE_RUN_H
#define INBOXD_CTL_REHEARSE_RUN_H

#include "ctl/rehearse/compare.h"
#include "ctl/try/try.h"

struct side {
	const char *name;
	const struct config *config;
	const struct config_consumer *consumer;
	struct handler_copies copies;
};

struct run_options {
	uint64_t scan_bytes;
	const char *ignored; /* Holds the names of --ignore, each after a line feed. */
	bool allows_programs;
};

struct run_result {
	char outcome[16];   /* The outcome is empty if the run says nothing about the handler. */
	char obstacle[512]; /* Says why the outcome or some facts are missing, or is empty. */
	uint64_t took_us;
	bool has_written;
	bool has_read; /* What it has done may depend on the rows of the application's tables. */
	/* It has violated a unique constraint, so it has facts of SUBJECT_SENT. */
	bool has_met_key;
	uint64_t shape; /* a hash of how many parameters each statement had */
};
#define SUBJECT_SENT "parameters of statement"

/* Appends the facts of the run to `facts`.  Ends the command if the handler cannot be opened. */
struct run_result rehearse_run(struct ctl *ctl, const struct run_options *options,
	struct side *side, const struct try_parked *stored, struct buf *facts);

#endif
