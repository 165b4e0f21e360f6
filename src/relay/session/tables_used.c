/* SPDX-License-Identifier: MIT */
/* Sorted lists of tables, and the rule for when two transactions meet in one. */
#include "relay/footprint.h"

#include <inttypes.h>
#include <stdlib.h>

void footprint_done(struct footprint *f)
{
	free(f->tables);
	*f = (struct footprint){0};
}

/* Where the table is, or belongs. */
static size_t place_of(const struct footprint *f, uint32_t oid)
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

static struct table_use *get(struct footprint *f, uint32_t oid)
{
	size_t i = place_of(f, oid);
	if (i == f->n || f->tables[i].oid != oid) {
		f->tables = xrealloc(f->tables, (f->n + 1) * sizeof f->tables[0]);
		memmove(f->tables + i + 1, f->tables + i, (f->n++ - i) * sizeof f->tables[0]);
		f->tables[i] = (struct table_use){.oid = oid};
	}
	return &f->tables[i];
}

/* The counters of a table that is new here may include earlier transactions of the session.  Its
 * locks do not. */
unsigned footprint_count(struct footprint *counters, const struct table_use *now, bool may_lock)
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

void footprint_add(struct footprint *f, uint32_t oid, unsigned touches)
{
	get(f, oid)->touches |= touches;
}

/* Two that only insert do not meet, unless one fails by the other's row. */
bool footprint_conflicts(const struct footprint *f, uint32_t oid, unsigned touches)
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

void footprint_add_oids(struct buf *text, const struct footprint *f)
{
	buf_add_str(text, "{0");
	for (size_t i = 0; i < f->n; i++)
		buf_addf(text, ",%" PRIu32, f->tables[i].oid);
	buf_add_str(text, "}");
}
