/* SPDX-License-Identifier: MIT */
/* Keeps a publisher's troubles, and writes the first one to its counters. */
#include "publisher/troubles.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

void troubles_set(struct troubles *t, enum publisher_state of, const char *text)
{
	enum publisher_state state = PUBLISHER_WELL;
	(void)snprintf(t->texts[of], sizeof t->texts[of], "%s", text);
	for (int i = PUBLISHER_NOT_RUNNING - 1; i > PUBLISHER_WELL; i--)
		if (t->texts[i][0] != '\0')
			state = (enum publisher_state)i;
	if (stats_get(t->slot, STATS_stalled) != state)
		stats_set(t->slot, STATS_state_since_s, (uint64_t)time(NULL));
	stats_set_trouble(t->slot, t->texts[state]);
	stats_set(t->slot, STATS_stalled, state);
}

bool troubles_should_log(struct troubles *t, const char *text, uint64_t now_ms)
{
	struct logged_error *oldest = &t->logged[0];
	for (size_t i = 0; i < TROUBLES_LOGGED; i++) {
		struct logged_error *e = &t->logged[i];
		if (strncmp(e->text, text, sizeof e->text - 1) == 0 && now_ms < e->until_ms)
			return false;
		if (e->until_ms < oldest->until_ms)
			oldest = e;
	}
	(void)snprintf(oldest->text, sizeof oldest->text, "%s", text);
	oldest->until_ms = now_ms + TROUBLES_LOG_AGAIN_MS;
	return true;
}
