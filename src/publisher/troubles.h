/* SPDX-License-Identifier: MIT */
/* What is wrong with a publisher: which trouble the status shows, and which errors are logged. */
#ifndef INBOXD_PUBLISHER_TROUBLES_H
#define INBOXD_PUBLISHER_TROUBLES_H

#include "stats/stats.h"

enum { TROUBLES_LOGGED = 8, TROUBLES_LOG_AGAIN_MS = 300000 };

/* Holds the current errors of a publisher.  The caller sets `slot`, and zeroes the rest. */
struct troubles {
	struct stats_slot *slot;
	/* Each state has its error, or "".  PUBLISHER_WELL has the reason of refused messages. */
	char texts[PUBLISHER_NOT_RUNNING][STATS_TEXT_MAX];
	struct logged_error {
		char text[256];
		uint64_t until_ms; /* The error is not logged again before this time. */
	} logged[TROUBLES_LOGGED];
};

/* Sets the error of a state; "" clears it.  The status shows the first state that has an error. */
void troubles_set(struct troubles *t, enum publisher_state of, const char *text);

/* Returns true once in ERRORS_LOG_AGAIN_MS for each text: many messages may fail for one reason. */
bool troubles_should_log(struct troubles *t, const char *text, uint64_t now_ms);

#endif
