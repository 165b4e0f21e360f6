/* SPDX-License-Identifier: MIT */
/* Writes a plugin's value as JSON, as the body of a message, or for a parameter's type.  Pure.
 *
 * A value is a node of a tree, or one of the kinds INBOXD_OWN_....  Its JSON is what to_jsonb makes
 * of a column.  As a parameter it is the value of which to_jsonb would make that JSON. */
#ifndef INBOXD_HOST_CONVERT_H
#define INBOXD_HOST_CONVERT_H

#include "db/types.h"
#include "host/tree.h"

struct conversion {
	struct arena *memory; /* It gets the results. */
	/* The strings in this list of struct bytes are bytes, although they look hexadecimal.  It
	 * may be NULL. */
	const struct buf *raw;
	const char *error; /* Says why a value is refused, and quotes nothing of it. */
	unsigned depth;
};

/* These return false after they have set `error`.  Their results have a NUL behind them. */
bool convert_to_json(struct conversion *c, const struct inboxd_tree *value, struct bytes *ret);
/* A string or bytes stay as they are, and a null is absent. */
bool convert_to_body(struct conversion *c, const struct inboxd_tree *value, struct bytes *ret,
	bool *ret_is_json);
/* `type` may be NULL unless convert_needs_type. */
bool convert_to_parameter(struct conversion *c, const struct inboxd_tree *value,
	const struct db_type *type, struct db_value *ret);

/* Returns whether the value is written in different ways for different types. */
bool convert_needs_type(const struct inboxd_tree *value);

/* Returns whether a bytea would read the text as its hexadecimal format. */
bool convert_looks_hexadecimal(struct bytes text);

#endif
