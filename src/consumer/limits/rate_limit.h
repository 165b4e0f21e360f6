/* SPDX-License-Identifier: MIT */
/* The option rate: messages begin at even intervals.  Time without messages is not saved up, except
 * for a moment, so that a high rate still has batches.  Pure. */
#ifndef INBOXD_CONSUMER_LIMITS_RATE_LIMIT_H
#define INBOXD_CONSUMER_LIMITS_RATE_LIMIT_H

#include "config/config.h"

struct pace {
	uint64_t interval_ns; /* 0: there is no limit */
	uint64_t saved_ns;    /* at most */
	uint64_t next_ns;     /* when the next message may begin */
	const void *last;     /* the worker that got the last ones */
};

void pace_init(struct pace *p, struct config_rate rate);

/* How many messages may begin now. */
uint32_t pace_room(const struct pace *p, uint64_t now_us);
void pace_take(struct pace *p, const void *worker, size_t n, uint64_t now_us);
/* So many of the worker's messages have not reached a handler.  That makes room, unless others have
 * begun since: the next one would come too soon after those. */
void pace_give_back(struct pace *p, const void *worker, size_t n);

/* When there is room again; UINT64_MAX: no timer is needed. */
uint64_t pace_next_ms(const struct pace *p, uint64_t now_ms);

#endif
