/* SPDX-License-Identifier: MIT */
/* Tracks the tables that each transaction has used, and decides when two transactions conflict. */
#include "relay/session/session.h"

#include <inttypes.h>
#include <stdlib.h>

void tables_used_done(struct tables_used *f)
{
	free(f->tables);
	*f = (struct tables_used){0};
}

/* Returns the index at which the table is, or must be inserted. */
static size_t place_of(const struct tables_used *f, uint32_t oid)
{
	size_t low = 0, high = f->n;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (f->tables[middle].oid < oid)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static struct table_use *get(struct tables_used *f, uint32_t oid)
{
	size_t i = place_of(f, oid);
	if (i == f->n || f->tables[i].oid != oid) {
		f->tables = xrealloc(f->tables, (f->n + 1) * sizeof f->tables[0]);
		memmove(f->tables + i + 1, f->tables + i, (f->n++ - i) * sizeof f->tables[0]);
		f->tables[i] = (struct table_use){.oid = oid};
	}
	return &f->tables[i];
}

/* The first counters of a table may include earlier transactions of the session.  Locks do not, so
 * the first write counts only with a write lock. */
unsigned tables_used_count(struct tables_used *counters, const struct table_use *now, bool may_lock)
{
	struct table_use *before = get(counters, now->oid);
	bool is_known = before->touches != 0;
	unsigned touches = 0;
	if (now->writes != before->writes && (is_known || now->has_write_lock))
		touches |= TOUCH_WROTE;
	if (now->scans != before->scans) {
		touches |= TOUCH_READ;
		if (may_lock && (now->has_row_lock || now->has_write_lock))
			touches |= TOUCH_LOCKED;
		else if (now->has_row_lock)
			touches |= TOUCH_SHARED;
	}
	*before = *now;
	before->touches = TOUCH_READ;
	return touches;
}

void tables_used_add(struct tables_used *f, uint32_t oid, unsigned touches)
{
	get(f, oid)->touches |= touches;
}

/* Two transactions that only insert do not conflict, unless one fails on the other's row. */
bool tables_used_conflicts(const struct tables_used *f, uint32_t oid, unsigned touches)
{
	size_t i = place_of(f, oid);
	unsigned held = i < f->n && f->tables[i].oid == oid ? f->tables[i].touches : 0;
	if ((held & TOUCH_WROTE) != 0 && (touches & (TOUCH_READ | TOUCH_FAILED)) != 0)
		return true;
	if ((held & TOUCH_LOCKED) != 0 && (touches & TOUCH_WROTE) != 0 &&
		(touches & TOUCH_READ) != 0)
		return true;
	return (held & (TOUCH_LOCKED | TOUCH_SHARED)) != 0 && (touches & TOUCH_LOCKED) != 0;
}

void tables_used_add_oids(struct buf *text, const struct tables_used *f)
{
	buf_add_str(text, "{0");
	for (size_t i = 0; i < f->n; i++)
		buf_addf(text, ",%" PRIu32, f->tables[i].oid);
	buf_add_str(text, "}");
}
