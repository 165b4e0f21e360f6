/* SPDX-License-Identifier: MIT */
/* Decides when a floor is worth a whole scan. */
#include "inbox/floor.h"

#include <sys/param.h>

enum {
	FEW_ROWS = 256,  /* So many deleted rows need no floor. */
	MARGIN_MS = 100, /* Most transactions that are open during the scan are younger. */
	VALID_MS = 1800, /* The next summary of a consumer finds the floor expired. */
	LONGEST_MS = 10000,
	ROWS_PER_MS = 500, /* A long scan is valid for longer, about ten times its duration. */
};

void floor_note(struct floor *f, int64_t visited)
{
	f->wasted = (f->at_ms != 0 ? f->wasted : 0) + MAX(visited, 0);
}

/* A higher floor pays off when the old one has wasted as much as a whole scan costs. */
bool floor_is_due(const struct floor *f, uint64_t now_ms)
{
	return f->at_ms != 0 ? f->wasted > f->cost || now_ms >= f->until_ms : f->wasted > FEW_ROWS;
}

/* A scan marks the index entries that no snapshot needs, and the next one skips them.  The whole
 * scan follows another scan, so it visits many rows only under an old snapshot. */
void floor_set(struct floor *f, int64_t at_ms, int64_t visited, uint64_t now_ms)
{
	*f = (struct floor){.at_ms = visited > FEW_ROWS ? at_ms - MARGIN_MS : 0,
		.until_ms =
			now_ms + (uint64_t)MIN(MAX(VALID_MS, visited / ROWS_PER_MS), LONGEST_MS),
		.cost = visited};
}
