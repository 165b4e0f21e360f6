/* SPDX-License-Identifier: MIT */
/* Declares the texts that are stored with a failed attempt.  They may quote the message. */
#ifndef INBOXD_HOST_ATTACHED_H
#define INBOXD_HOST_ATTACHED_H

enum { ATTACHED_OUTPUT_MAX = 16384, ATTACHED_TEXT_MAX = 4096 }; /* Both sizes count bytes. */

/* Each text is borrowed and valid UTF-8, or NULL if it is unknown. */
struct attached {
	const char *output;
	const char *statement, *error;
	const char *backtrace;
	const char *steps;           /* The worker adds these lines of struct effect. */
	const char *build, *version; /* The worker adds these for a plugin. */
};

#endif
