/* SPDX-License-Identifier: MIT */
/* The deadline is in the worker's slot, where the supervisor reads it. */
#include "worker/deadline.h"

#include "base/clock.h"

enum { SERVER_MS = 5000 }; /* for the server, to end a statement that takes too long */

void deadline_set_for_entry(struct stats_slot *slot, const struct config_consumer *c)
{
	deadline_set(slot, clock_ms() + c->handler_timeout_ms + SERVER_MS);
}

void deadline_note_wait(struct stats_slot *slot, bool is_waiting)
{
	uint64_t until_ms = deadline_get(slot);
	if (until_ms != 0)
		deadline_set(slot, is_waiting ? until_ms + SERVER_MS : until_ms - SERVER_MS);
}
