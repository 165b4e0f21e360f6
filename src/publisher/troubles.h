/* SPDX-License-Identifier: MIT */
/* What is wrong with a publisher: which trouble the status shows, and which errors are logged. */
#ifndef INBOXD_PUBLISHER_TROUBLES_H
#define INBOXD_PUBLISHER_TROUBLES_H

#include "stats/stats.h"

enum { TROUBLES_LOGGED = 8, TROUBLES_LOG_AGAIN_MS = 300000 };

/* Begins as {.slot = …}. */
struct troubles {
	struct stats_slot *slot;
	/* By state: what is wrong; "": nothing.  PUBLISHER_WELL has why messages are refused. */
	char texts[PUBLISHER_NOT_RUNNING][STATS_TEXT_MAX];
	struct logged_error {
		char text[256];
		uint64_t until_ms; /* not logged again before this time */
	} logged[TROUBLES_LOGGED];
};

/* Sets one trouble, or ends it if text is "".  The slot shows the first in the order of the enum.
 */
void troubles_set(struct troubles *t, enum publisher_state of, const char *text);

/* True once in TROUBLES_LOG_AGAIN_MS for each text: a thousand messages may fail for one reason. */
bool troubles_should_log(struct troubles *t, const char *text, uint64_t now_ms);

#endif
