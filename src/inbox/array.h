/* SPDX-License-Identifier: MIT */
/* Parameters of statements: texts, numbers, and arrays in PostgreSQL's binary form.  Pure. */
#ifndef INBOXD_INBOX_ARRAY_H
#define INBOXD_INBOX_ARRAY_H

#include "base/buf.h"
#include "db/db.h"

/* OIDs, which PostgreSQL never changes. */
enum array_type { ARRAY_BYTEA = 17, ARRAY_INT8 = 20 };

/* Begins as {.type = …}, and is empty then. */
struct array {
	enum array_type type;
	uint32_t n;
	struct buf data; /* owned */
};

void array_add_bytea(struct array *a, struct bytes value); /* absent bytes are empty, not NULL */
void array_add_int8(struct array *a, int64_t value);
struct db_value array_value(struct array *a); /* valid until the next change */

static inline void auto_array(struct array *a)
{
	buf_done(&a->data);
}

/* Absent bytes and texts are NULL. */
static inline struct db_value value_bytea(struct bytes b)
{
	return (struct db_value){.data = b.data, .size = b.size, .binary = true};
}

static inline struct db_value value_bytea_or_empty(struct bytes b)
{
	return value_bytea(bytes_or_empty(b));
}

static inline struct db_value value_text(const char *s)
{
	return (struct db_value){.data = s, .size = s != NULL ? strlen(s) : 0};
}

static inline struct db_value value_key(struct bytes key) /* an empty one is NULL, too */
{
	return key.size != 0 ? value_bytea(key) : value_text(NULL);
}

/* Returns the name of this host. */
struct db_value inbox_host_name(void);

struct number_text {
	char text[24];
};
struct db_value value_int(struct number_text *store, int64_t v);
/* The same; its text lives as long as the block that this is in.  Also for a boolean. */
#define VALUE_INT(v) value_int(&(struct number_text){.text = ""}, (int64_t)(v))

/* The two arguments for the parameters of a statement: their number, and their array. */
#define VALUES(...) \
	sizeof VALUE_ARRAY(__VA_ARGS__) / sizeof(struct db_value), VALUE_ARRAY(__VA_ARGS__)
#define VALUE_ARRAY(...) ((const struct db_value[]){__VA_ARGS__})

#endif
