/* SPDX-License-Identifier: MIT */
/* Compares the database server's clock with that of this host. */
#ifndef INBOXD_CTL_COMMON_SERVER_CLOCK_H
#define INBOXD_CTL_COMMON_SERVER_CLOCK_H

#include "base/clock.h"

#define SERVER_CLOCK_SQL "SELECT (extract(epoch FROM pg_catalog.clock_timestamp()) * 1000)::bigint"

/* Returns by how many seconds the server's clock is ahead, or 0 if they differ by less than two.
 * Call it right after the answer: the server has read its clock between asked_us and now. */
static inline int64_t server_clock_ahead_s(int64_t server_ms, uint64_t asked_us)
{
	const int64_t ahead_ms = server_ms - (int64_t)clock_unix_us() / 1000;
	const int64_t behind_ms = (int64_t)asked_us / 1000 - server_ms;
	if (ahead_ms >= 2000)
		return (ahead_ms + 500) / 1000;
	return behind_ms >= 2000 ? -((behind_ms + 500) / 1000) : 0;
}

#endif
