/* SPDX-License-Identifier: MIT */
/* What a worker must still write about an attempt that did not commit.  If the session is lost
 * before that, the next one writes it. */
#ifndef INBOXD_WORKER_PENDING_H
#define INBOXD_WORKER_PENDING_H

#include "inbox/tx.h"

/* A retry that could not run to its end.  Its attempt is to be given back. */
struct pending_retry {
	int64_t parked, token; /* parked 0: there is none */
	uint64_t delay_ms;
	bool is_lost; /* its session was lost while the handler ran */
};

/* The lease of a message with an effect outside, and what is known of that effect. */
struct pending_lease {
	int64_t token; /* 0: there is none */
	struct buf key;
	struct effect effect;
};

struct pending {
	struct pending_retry retry;
	struct pending_lease lease;
};

/* Each commits what is pending, if anything is. */
enum rc pending_write_retry(struct pending_retry *p, struct inbox *x, struct err *err) MUST_CHECK;
enum rc pending_write_lease(struct pending_lease *p, struct inbox *x, struct err *err) MUST_CHECK;

/* Nothing is to be written about it. */
void pending_forget_lease(struct pending_lease *p);

bool pending_is_empty(const struct pending *p);
void pending_done(struct pending *p);

#endif
