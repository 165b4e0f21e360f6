/* SPDX-License-Identifier: MIT */
/* Writes a plugin's value as JSON, as the body of a message, or for a parameter's type.  Pure.
 *
 * A value is a node of a tree, or one of the kinds INBOXD_OWN_....  Its JSON is what to_jsonb makes
 * of a column.  As a parameter it is the value of which to_jsonb would make that JSON. */
#ifndef INBOXD_HOST_CONVERT_H
#define INBOXD_HOST_CONVERT_H

#include "db/time_settings.h"
#include "db/types.h"
#include "host/values/tree.h"

struct conversion {
	struct arena *memory; /* It gets the results. */
	/* The strings in this list of struct bytes are bytes, although they look hexadecimal.  It
	 * may be NULL. */
	const struct buf *raw;
	const char *error;          /* Says why a value is refused, and quotes nothing of it. */
	struct inboxd_value member; /* Names the member that the error is about, or is absent. */
	unsigned depth;
	/* If a value depends on one that is unknown, `error` is times_need_zone or _order. */
	struct db_time_settings settings;
	size_t most_nodes; /* So many may be parsed from one JSON text.  0: there is no limit. */
	bool has_base64;
	bool has_binary_strings; /* In JSON, a string counts as bytes. */
};

/* An array or object of a message may be a column of these types.  The second has its binary data
 * as strings in Base64. */
extern const struct db_type convert_json, convert_json_of_msgpack;

/* These return false after they have set `error`.  Their results have a NUL behind them. */
bool convert_to_json(struct conversion *c, const struct inboxd_tree *value, struct bytes *ret);
/* A string or bytes stay as they are, and a null is absent. */
bool convert_to_body(struct conversion *c, const struct inboxd_tree *value, struct bytes *ret,
	bool *ret_is_json);
/* `type` may be NULL, which stands for text. */
bool convert_to_parameter(struct conversion *c, const struct inboxd_tree *value,
	const struct db_type *type, struct db_value *ret);

/* Returns true for the usual values whose text is already their parameter. */
static inline bool convert_is_verbatim(const struct inboxd_tree *value, const struct db_type *type)
{
	return (value->kind == INBOXD_IS_STRING || value->kind == INBOXD_IS_NUMBER) &&
		(type->form == DB_FORM_TEXT || type->form == DB_FORM_NUMBER) && !type->is_name &&
		value->items == NULL && value->text.size != 0 &&
		memchr(value->text.data, '\0', value->text.size) == NULL;
}

/* Returns whether the value is written in different ways for types that are not checked. */
bool convert_needs_type(const struct inboxd_tree *value);
/* Returns whether the server may read a text for this type as something else, without an error.
 * Then convert_to_parameter must get each value. */
bool convert_is_checked(const struct db_type *type);
/* Returns false if even such a type would read this text right, or refuse it. */
bool convert_may_be_misread(struct bytes text);

/* Returns whether a bytea would read the text as its hexadecimal format. */
bool convert_looks_hexadecimal(struct bytes text);

#endif
