/* SPDX-License-Identifier: MIT */
/* Numbers, durations, sizes and names in the configuration.  Pure. */
#ifndef INBOXD_CONFIG_SCALAR_H
#define INBOXD_CONFIG_SCALAR_H

#include "base/buf.h"

enum scalar_kind {
	SCALAR_COUNT,    /* decimal digits */
	SCALAR_PERCENT,  /* "20%" */
	SCALAR_DURATION, /* in ms: "30s", "1h 30m", "1.5 days" */
	SCALAR_SIZE,     /* in bytes: "100", "64 kB", "1.5GiB"; all units are powers of 1024 */
};

/* Reads the whole text into *ret.  Returns NULL, or a hint what is wrong with it; *ret is unchanged
 * then. */
const char *scalar_read(enum scalar_kind kind, const char *text, uint64_t *ret);

/* Whether the text is digits, followed by nothing or by a unit that scalar_add writes. */
bool scalar_is_plain(enum scalar_kind kind, const char *text);

/* Appends the names of all units in small letters, with "|" between them. */
void scalar_add_units(struct buf *out, enum scalar_kind kind);

/* Reads true, yes, on, false, no or off, in any case; false if the text is none of them. */
bool scalar_boolean(const char *text, bool *ret);

/* Reads -?digits without leading zeros, as scalar_read does; the hint is "" for a text that is no
 * number at all. */
const char *scalar_integer(const char *text, int64_t *ret);

/* Writes a value so that scalar_read gives it back: "90s", "16MiB". */
void scalar_add(struct buf *out, enum scalar_kind kind, uint64_t value);

#define SCALAR_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define SCALAR_NAME_HINT "letters, digits, \"_\", \".\" and \"-\", at most 63"
/* Whether a consumer, broker or database can have that name: 1 to CONFIG_NAME_MAX of
 * [A-Za-z0-9_.-]. */
bool scalar_is_name(const char *text);

/* Whether some reader of YAML takes the plain text for null or a boolean: "no", "ON". */
bool scalar_is_word_of_yaml(const char *text);

#endif
