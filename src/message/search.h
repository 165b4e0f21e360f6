/* SPDX-License-Identifier: MIT */
/* Looks for a text or for search values in a stored message, with the reader of the daemon.  Pure.
 */
#ifndef INBOXD_MESSAGE_SEARCH_H
#define INBOXD_MESSAGE_SEARCH_H

#include "message/source.h"

enum search_result { SEARCH_NO_MATCH, SEARCH_MATCH, SEARCH_UNREADABLE };

/* All members are borrowed. */
struct searched {
	struct message message;
	uint64_t max_bytes; /* A body that unpacks to more is unreadable. */
	/* A JSON array of the values of body.encoding that may apply to the message. */
	struct bytes encodings;
	/* A JSON array of [NAME, SOURCE], with the sources of history.search that may apply. */
	struct bytes sources;
	/* The sources are those of its own consumer, so a body that they cannot use is damaged. */
	bool has_own_sources;
};

/* Looks in the body as it was sent and as it is decoded, also behind JSON escapes. */
enum search_result search_text(const struct searched *m, struct bytes text);

/* `values` is a JSON object.  The message matches if a source finds each of its members. */
enum search_result search_values(const struct searched *m, const struct json *values);

#endif
