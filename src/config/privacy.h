/* SPDX-License-Identifier: MIT */
/* How much of a value people may see.  Its place in the configuration decides, and a place that is
 * not known to be harmless may hold a secret.  mask.h finds passwords in what remains. */
#ifndef INBOXD_CONFIG_PRIVACY_H
#define INBOXD_CONFIG_PRIVACY_H

#include "base/buf.h"

enum privacy {
	PRIVACY_OPEN,
	PRIVACY_CONNINFO, /* all but keys, and settings that are not PostgreSQL's own */
	PRIVACY_URI,      /* of a broker: all but password and query */
	PRIVACY_TARGET,   /* a program without arguments; of a URL the host and plain words */
	PRIVACY_PATH,     /* only if it is an absolute path */
	PRIVACY_UNKNOWN,  /* only short values, small numbers with their units, and plain paths */
	PRIVACY_PASSED,   /* a header or variable: only three bytes, a flag, or a placeholder */
	PRIVACY_ARGUMENT, /* the same, but an error about it may name it as a file */
	PRIVACY_SECRET,   /* nothing */
};

/* names: of the maps around the value, from the top level on.  is_first: it is no later item of a
 * list.  Pure. */
enum privacy privacy_of(const struct bytes *names, size_t n, bool is_first);

/* Overwrites with MASK_BYTE what must not be seen of a value as it is written.  Pure. */
void privacy_hide(enum privacy privacy, char *text, size_t size);

/* Appends what may be seen of a value, with MASK for the rest.  Pure. */
void privacy_show(enum privacy privacy, const char *text, struct buf *out);

#endif
