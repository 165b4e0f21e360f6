/* SPDX-License-Identifier: MIT */
/* Rows under named columns, printed for people or as JSON.  Pure. */
#ifndef INBOXD_BASE_TABLE_H
#define INBOXD_BASE_TABLE_H

#include "base/buf.h"

enum { TABLE_COLUMNS_MAX = 64 };

struct table {
	bool is_json;
	char *names; /* owned; what columns points to */
	const char *columns[TABLE_COLUMNS_MAX];
	size_t n_columns;
	struct buf *cells; /* owned; as they are printed, row by row; for people names come first */
	size_t n_cells;
};

/* columns: names with a space between them.  Numbers, which are aligned to the right and have no
 * quotes in JSON, have "#" before their name. */
void table_init(struct table *t, bool is_json, const char *columns);
void table_done(struct table *t);
static inline void auto_table(struct table *t)
{
	table_done(t);
}

/* Adds the next cell, row by row; absent bytes are null ("-" for people). */
void table_add(struct table *t, struct bytes text);
void table_add_number(struct table *t, uint64_t v);

/* For people: columns aligned, one row a line.  As JSON: an array of objects, one a line. */
void table_print(const struct table *t, struct buf *out);

/* Prints the cells of a single row, one a line: with their names, or as members of a JSON object.
 */
void table_print_row(const struct table *t, struct buf *out);

/* Adds text for a terminal: control characters and bytes that are not UTF-8 become escapes. */
void table_add_visible(struct buf *out, struct bytes text);

#endif
