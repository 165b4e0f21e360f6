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

struct pending {
	struct pending_retry retry;
	struct lease *lease;
};

/* Each commits what is pending, if anything is. */
enum rc pending_write_retry(struct pending_retry *p, struct inbox *x, struct err *err) MUST_CHECK;
enum rc pending_write(struct pending *p, struct inbox *x, struct err *err) MUST_CHECK;

#endif
