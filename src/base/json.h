/* SPDX-License-Identifier: MIT */
/* Finds one value in a JSON text (RFC 8259) by pointer (RFC 6901), and goes through arrays and
 * objects.  Numbers stay the literal token: 9007199254740993, -0 and 1e400 are what the publisher
 * wrote, which no parser into doubles or 64-bit integers can promise.  Pure. */
#ifndef INBOXD_BASE_JSON_H
#define INBOXD_BASE_JSON_H

#include "base/buf.h"

#define JSON_MAX_DEPTH 1024

enum json_kind {
	JSON_ABSENT, /* valid text, but nothing at that pointer */
	JSON_NULL,
	JSON_BOOL,
	JSON_NUMBER,
	JSON_STRING,
	JSON_ARRAY,
	JSON_OBJECT,
};

struct json {
	enum json_kind kind;
	struct bytes raw; /* the value's own text, borrowed; strings with quotes and escapes */
	const char *why;  /* if the text is not JSON: the reason (static) */
	size_t at;        /* and the byte where it is */
	/* Of JSON_ABSENT: a value on the way that cannot have the pointer's next token. */
	struct json_obstacle {
		enum json_kind kind; /* JSON_ABSENT: there is none */
		const uint8_t *at;
		const char *rest; /* of the pointer */
	} obstacle;
};

/* Checks the whole text: bad UTF-8, lone surrogates, trailing bytes and nesting beyond
 * JSON_MAX_DEPTH make it invalid; a byte order mark in front is skipped.  If an object has a name
 * twice, the last one counts, as in PostgreSQL's jsonb.
 * False if the text is not valid JSON; then *ret is absent, with why and at. */
bool json_find(struct bytes text, const char *pointer, struct json *ret);

/* Where the members of a text's objects stand, in the order of their names, but not those inside of
 * arrays.  To make one, set is_made to false. */
enum { JSON_INDEX_MAX = 48 };
struct json_index {
	bool is_made;
	bool has_flaws; /* see json_find_by */
	uint8_t n; /* above JSON_INDEX_MAX: the index is of no use */
	struct json_member {
		uint32_t name, name_size, value, value_size;
		uint8_t kind;
		uint8_t next; /* the member behind this one and its own members */
	} members[JSON_INDEX_MAX];
};

/* Like json_find, for many values of one text.  The first call checks the text and makes the index.
 * Later calls read it again only if it is not valid or has too many members.
 *
 * It passes over flaws of single values, which some publishers write: NaN and Infinity, and strings
 * with lone surrogates, control characters, or bytes that are not UTF-8.  If index->has_flaws, the
 * value that is found may have them, too. */
bool json_find_by(
	struct json_index *index, struct bytes text, const char *pointer, struct json *ret);

/* for (struct json_each e = json_each_of(&container); json_each_next(&e);)
 * A name that stands twice comes twice. */
struct json_each {
	struct bytes name; /* the raw token, with quotes and escapes; absent in an array */
	struct json value;
	struct bytes rest; /* of the container's text */
	bool is_object;
	bool passes_flaws; /* The caller sets it for a value from json_find_by. */
};
/* Of a value from json_find or json_each_next; if it is no array or object, it has no members. */
struct json_each json_each_of(const struct json *container);
bool json_each_next(struct json_each *e);

/* Describes a string, number, true, false or null. */
struct json_token {
	size_t size; /* 0: the text does not begin with such a value. */
	uint8_t kind;
	bool has_escapes, has_flaws; /* json_find_by describes the flaws. */
};
struct json_token json_scalar(const uint8_t *begin, const uint8_t *end);

/* Appends the text of a raw string token, with its escapes resolved; that of a lone surrogate
 * stays. */
void json_unescape(struct bytes raw, struct buf *out);

/* Appends the text of a string, or the JSON text of any other value. */
void json_text(const struct json *value, struct buf *out);
/* Returns the same, or "" for an absent value.  The caller frees it. */
char *json_new_text(const struct json *value);

/* Says what is wrong with a JSON pointer such as "/a/0/b~1c"; NULL: nothing. */
const char *json_pointer_error(const char *pointer);

/* Appends valid UTF-8 as a JSON string with quotes, and escapes only what JSON requires. */
void json_add_utf8(struct buf *out, struct bytes text);
/* Does the same for any bytes, and for people to read.  Bytes that are not UTF-8 become the text
 * \xNN, and characters that are not visible become escapes. */
void json_add_string(struct buf *out, struct bytes text);
/* Appends JSON that another program has written, and escapes what a terminal would not show. */
void json_add_visible(struct buf *out, struct bytes json);

#endif
