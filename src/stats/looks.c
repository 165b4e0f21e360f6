/* SPDX-License-Identifier: MIT */
/* See looks.h.  The bell is a futex, so the processes share no descriptor. */
#include "stats/looks.h"

#include <linux/futex.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

void looks_ring(struct stats_slot *observer)
{
	if (observer == NULL)
		return;
	observer->rings++;
	(void)syscall(SYS_futex, &observer->rings, FUTEX_WAKE, 1, NULL, NULL, 0);
}

void looks_await_ring(struct stats_slot *observer, uint32_t rings, uint32_t ms)
{
	const struct timespec limit = {(time_t)(ms / 1000), (long)(ms % 1000) * 1000000};
	(void)syscall(SYS_futex, &observer->rings, FUTEX_WAIT, rings, &limit, NULL, 0);
}
