/* SPDX-License-Identifier: MIT */
/* What is kept of an attempt that has failed, besides its reason.  It may quote the message. */
#ifndef INBOXD_HOST_ATTACHED_H
#define INBOXD_HOST_ATTACHED_H

enum { ATTACHED_OUTPUT_MAX = 16384, ATTACHED_TEXT_MAX = 4096 }; /* bytes */

/* Valid UTF-8, borrowed; NULL: nothing is known. */
struct attached {
	const char *output;
	const char *statement, *error;
};

#endif
