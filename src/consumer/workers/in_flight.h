/* SPDX-License-Identifier: MIT */
/* With `concurrency`: the messages that one worker has beyond its task.  Pure. */
#ifndef INBOXD_CONSUMER_WORKERS_IN_FLIGHT_H
#define INBOXD_CONSUMER_WORKERS_IN_FLIGHT_H

#include "ipc/protocol.h"

#include <uthash.h>

struct in_flight_call {
	uint64_t id[2]; /* generation and tag of a delivery; UINT64_MAX and the token of a retry */
	uint64_t since_us;
	size_t bytes;
	UT_hash_handle hh;
};

/* Begins as {0}. */
struct in_flight {
	struct in_flight_call *oldest; /* owned; hh.next leads to the others */
	uint32_t n, n_retries;
	size_t bytes;
};

void in_flight_add(
	struct in_flight *f, const struct delivery_ref *ref, size_t bytes, uint64_t now_us);
void in_flight_add_retry(struct in_flight *f, int64_t token, uint64_t now_us);
/* Returns since when it was in flight; 0: it was not. */
uint64_t in_flight_remove(struct in_flight *f, const struct delivery_ref *ref);
void in_flight_remove_retry(struct in_flight *f, int64_t token);
/* Removes calls up to the oldest delivery, and returns that.  False: none is left. */
bool in_flight_take(struct in_flight *f, struct delivery_ref *ret);

#endif
