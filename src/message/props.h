/* SPDX-License-Identifier: MIT */
/* Reads AMQP 0-9-1 basic properties and field tables from their wire form.  Pure, no allocation, no
 * recursion: tables inside tables are skipped by their length. */
#ifndef INBOXD_MESSAGE_PROPS_H
#define INBOXD_MESSAGE_PROPS_H

#include "base/buf.h"

enum prop {
	PROP_CONTENT_TYPE,
	PROP_CONTENT_ENCODING,
	PROP_HEADERS,
	PROP_DELIVERY_MODE,
	PROP_PRIORITY,
	PROP_CORRELATION_ID,
	PROP_REPLY_TO,
	PROP_EXPIRATION,
	PROP_MESSAGE_ID,
	PROP_TIMESTAMP,
	PROP_TYPE,
	PROP_USER_ID,
	PROP_APP_ID,
	PROP_CLUSTER_ID,
	PROP_COUNT,
};

/* The values of a property list, borrowed from it: a text without its length, a number in the bytes
 * it has on the wire, the table of headers without its length.  Absent ones have data == NULL. */
struct props {
	struct bytes value[PROP_COUNT];
};

/* False, and *ret empty, if the bytes are not exactly one property list. */
bool props_decode(struct bytes raw, struct props *ret);

/* Appends the property list in wire form.  Texts are cut at 255 bytes, which is what a short string
 * of AMQP holds. */
void props_encode(struct buf *out, const struct props *p);

/* Property by the name AMQP gives it ("type", "app_id", "message_id", …; not "headers");
 * PROP_COUNT if there is none. */
enum prop prop_by_name(struct bytes name);
extern const char *const prop_names[PROP_COUNT];
size_t prop_number_size(enum prop p); /* in bytes on the wire; 0: the property is not a number */

/* The value of a numeric property; 0 if it is absent. */
uint64_t props_number(const struct props *p, enum prop which);
/* Appends the value as text, a number in decimal.  False if the property is absent. */
bool props_text(const struct props *p, enum prop which, struct buf *out);

enum field_kind {
	FIELD_ABSENT,
	FIELD_VOID,
	FIELD_BOOL,
	FIELD_INTEGER,
	FIELD_FLOAT,
	FIELD_DECIMAL,
	FIELD_TIMESTAMP,
	FIELD_STRING,
	FIELD_BYTES,
	FIELD_ARRAY,
	FIELD_TABLE,
};

/* A type, which is a letter on the wire. */
struct field_type {
	const char *name; /* "int32", … */
	enum field_kind kind;
	uint8_t size; /* of a number, in bytes */
	bool is_signed;
};
const struct field_type *field_type(uint8_t letter); /* never NULL; FIELD_ABSENT: no such type */
uint8_t field_letter(struct bytes name);             /* 0: no such type */

/* One value of a table or array. */
struct field {
	enum field_kind kind;
	uint8_t letter;            /* of its type */
	struct bytes name;         /* within a table */
	struct bytes content;      /* string, bytes, array, table: the content without its length */
	int64_t integer;           /* FIELD_INTEGER, FIELD_TIMESTAMP; FIELD_BOOL 0 or 1 */
	uint64_t unsigned_integer; /* FIELD_TIMESTAMP, FIELD_INTEGER where is_unsigned */
	bool is_unsigned;          /* integer of kind unsigned 64 bit beyond INT64_MAX */
	double real;               /* FIELD_FLOAT */
	uint8_t scale;             /* FIELD_DECIMAL: integer / 10^scale */
};

/* Reads the next entry of a table, or of an array if is_array.  False at the end, and if the bytes
 * are malformed; then r->bad is set. */
bool field_next(struct reader *r, bool is_array, struct field *ret);

/* Finds the last header with this name; FIELD_ABSENT if there is none.  False if the table is
 * malformed; then only the headers before the fault were read. */
bool props_header(const struct props *p, struct bytes name, struct field *ret);

/* Appends the text of a single value: true, -5, 1.5, 12.34, bytes as they are.  False for void,
 * array, table and absent. */
bool field_text(const struct field *f, struct buf *out);

/* Append an entry to a table in wire form. */
void field_add_string(struct buf *table, const char *name, struct bytes value);
void field_add_integer(struct buf *table, const char *name, int64_t value);

#endif
