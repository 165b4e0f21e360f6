/* SPDX-License-Identifier: MIT */
#include "relay/session/session.h"

#include <assert.h>
#include <stdlib.h>

enum { SAVEPOINTS_MAX = 100000 };

#define ADVICE ": end one transaction before the next one writes, or use one connection"

void levels_done(struct levels *l)
{
	free(l->stack);
	buf_done(&l->later);
	*l = (struct levels){0};
}

void levels_clear(struct levels *l)
{
	while (l->n != 0)
		l->stack[--l->n].owner->has_levels = false;
	buf_clear(&l->later);
	l->is_read_only = l->has_lost_cursors = false;
	l->written = 0;
	l->failure = NULL;
}

/* The last operation of `later`, or the one before it; -1: there is none. */
static int last(const struct buf *later, size_t n)
{
	return later->size >= n ? later->data[later->size - n] : -1;
}

/* Leaves out what has no effect: SAVEPOINT and RELEASE with nothing between.  ROLLBACK TO, RELEASE,
 * SAVEPOINT becomes ROLLBACK TO, since all savepoints have the same name. */
void levels_later(struct levels *l, enum operation op)
{
	struct buf *later = &l->later;
	l->is_read_only |= op == OP_READ_ONLY;
	if ((op == OP_RELEASE && last(later, 1) == OP_SAVEPOINT) ||
		(op == OP_SAVEPOINT && last(later, 1) == OP_RELEASE && last(later, 2) == OP_UNDO))
		later->size--;
	else if (op != OP_UNDO || (last(later, 1) != OP_SAVEPOINT && last(later, 1) != OP_UNDO))
		buf_add_byte(later, (uint8_t)op);
}

static struct level *top_of(const struct levels *l)
{
	return l->n != 0 ? &l->stack[l->n - 1] : NULL;
}

static void push(struct levels *l, struct transaction *t)
{
	if (l->n == l->cap) {
		l->cap = l->cap != 0 ? 2 * l->cap : 8;
		l->stack = xrealloc(l->stack, l->cap * sizeof l->stack[0]);
	}
	assert(l->stack != NULL);
	l->stack[l->n++] = (struct level){.owner = t};
	levels_later(l, OP_SAVEPOINT);
}

/* Releases the top level: the level below now contains what was done in it. */
static void release_top(struct levels *l)
{
	assert(l->n != 0);
	const struct level *top = &l->stack[--l->n];
	struct level *below = top_of(l);
	unsigned marks = top->marks;
	if (below == NULL || below->owner != top->owner) {
		top->owner->has_levels = false;
		marks = ((marks & (MARK_WROTE | MARK_FOREIGN)) != 0 ? MARK_FOREIGN : 0) |
			((marks & (MARK_OPENED | MARK_FOREIGN_OPENED)) != 0 ? MARK_FOREIGN_OPENED
									    : 0);
	}
	if (below != NULL)
		below->marks |= (uint8_t)marks;
	levels_later(l, OP_RELEASE);
}

/* Before the levels of t end, or all levels: has the server count what was written, if functions
 * may have written.  False: they cannot have. */
static bool count(struct levels *l, const struct transaction *t)
{
	unsigned marks = 0;
	for (size_t i = 0; i < l->n; i++)
		marks |= l->stack[i].marks &
			(t == NULL || l->stack[i].owner == t ? MARK_CALLED | MARK_UNDONE
							     : MARK_UNDONE);
	if ((marks & MARK_CALLED) != 0)
		levels_later(l, (marks & MARK_UNDONE) != 0 ? OP_COUNT_TABLES : OP_COUNT);
	return (marks & MARK_CALLED) != 0;
}

bool levels_end(struct levels *l)
{
	bool has_more = l->is_read_only, is_counted = count(l, NULL);
	while (l->n != 0)
		release_top(l);
	if (is_counted)
		levels_later(l, OP_COUNT_AGAIN);
	for (size_t i = 0; i < l->later.size; i++)
		has_more |= l->later.data[i] != OP_RELEASE;
	l->is_read_only = false;
	return has_more;
}

/* ---- savepoints of a transaction ------------------------------------------------------------- */

static void add_savepoint(struct transaction *t, const char *name)
{
	if (t->n_savepoints == t->cap) {
		t->cap = t->cap != 0 ? 2 * t->cap : 2;
		t->savepoints = xrealloc(t->savepoints, t->cap * sizeof t->savepoints[0]);
	}
	assert(t->savepoints != NULL);
	struct savepoint *s = &t->savepoints[t->n_savepoints++];
	*s = (struct savepoint){.was_read_only = t->is_read_only};
	memcpy(s->name, name, strlen(name) + 1);
	settings_copy(&s->settings, &t->settings);
}

/* Keeps the first n. */
static void cut_savepoints(struct transaction *t, size_t n)
{
	while (t->n_savepoints > n) {
		struct savepoint *s = &t->savepoints[--t->n_savepoints];
		if (t->n_savepoints != 0)
			s[-1].has_merged |= s->has_merged;
		settings_done(&s->settings);
	}
	if (n == 0)
		levels_forget_deeds(t);
}

void levels_begin(struct transaction *t)
{
	if (t->n_savepoints == 0)
		add_savepoint(t, "");
}

void levels_forget_deeds(struct transaction *t)
{
	tables_used_done(&t->deeds.tables_used);
	t->deeds = (struct deeds){0};
	for (size_t i = 0; i < t->n_savepoints; i++)
		t->savepoints[i].has_merged = false;
}

/* ---- taking turns ---------------------------------------------------------------------------- */

void levels_make_way(struct levels *l, const struct transaction *t)
{
	struct level *top;
	while ((top = top_of(l)) != NULL && top->owner != t &&
		(t->has_levels || !top->owner->deeds.is_holding)) {
		struct transaction *other = top->owner;
		for (size_t i = other->n_savepoints; i-- > 0;) {
			other->savepoints[i].has_merged |=
				(l->stack[l->n - 1].marks & (MARK_WROTE | MARK_FOREIGN)) != 0;
			release_top(l);
		}
	}
}

void levels_enter(struct levels *l, struct transaction *t)
{
	bool is_read_only = false;
	levels_begin(t);
	levels_make_way(l, t);
	for (size_t i = 0; !t->has_levels && i < t->n_savepoints; i++) {
		push(l, t);
		const bool was_read_only = is_read_only;
		is_read_only = !l->may_write ||
			(i + 1 < t->n_savepoints ? t->savepoints[i + 1].was_read_only
						 : t->is_read_only);
		if (is_read_only && !was_read_only)
			levels_later(l, OP_READ_ONLY);
	}
	t->has_levels = true;
}

void levels_mark(struct levels *l, enum mark mark)
{
	struct level *top = top_of(l);
	if (top == NULL || (mark == MARK_CALLED && (top->owner->is_read_only || !l->may_write)))
		return;
	l->written += mark == MARK_WROTE && (top->marks & MARK_WROTE) == 0;
	top->marks |= (uint8_t)mark;
	if (mark == MARK_WROTE) {
		top->owner->deeds.is_holding = true;
		top->owner->deeds.effects |= EFFECT_WRITES;
	}
}

bool levels_has_written(const struct levels *l, const struct transaction *t)
{
	for (size_t i = 0; t->has_levels && i < l->n; i++)
		if (l->stack[i].owner == t &&
			(l->stack[i].marks & (MARK_WROTE | MARK_FOREIGN)) != 0)
			return true;
	for (size_t i = 0; i < t->n_savepoints; i++)
		if (t->savepoints[i].has_merged)
			return true;
	return false;
}

/* ---- the end of a transaction, or of a part of it -------------------------------------------- */

void levels_commit(struct levels *l, struct transaction *t)
{
	if (t->has_levels)
		levels_make_way(l, t);
	while (t->has_levels)
		release_top(l);
	cut_savepoints(t, 0);
}

/* Undoes what was done in the top level, because t rolls back. */
static void undo_top(struct levels *l, const struct transaction *t)
{
	struct level *top = &l->stack[l->n - 1];
	bool is_foreign = top->owner != t;
	if ((top->marks & (is_foreign ? MARK_FOREIGN | MARK_WROTE : MARK_FOREIGN)) != 0)
		l->failure =
			"a rollback undid what another connection had written meanwhile" ADVICE;
	l->has_lost_cursors |= (top->marks &
				       (is_foreign ? MARK_FOREIGN_OPENED | MARK_OPENED
						   : MARK_FOREIGN_OPENED)) != 0;
	l->shown = top->owner->connection;
	l->has_undone = true;
	top->marks &= MARK_UNDONE;
	levels_later(l, OP_UNDO);
}

/* Goes back to savepoint number i, which stays. */
static void undo_to(struct levels *l, struct transaction *t, size_t i)
{
	for (size_t above = t->n_savepoints - 1 - i; t->has_levels;) {
		bool is_own = l->stack[l->n - 1].owner == t;
		undo_top(l, t);
		if (is_own && above-- == 0)
			break;
		release_top(l);
	}
	cut_savepoints(t, i + 1);
	if (t->savepoints[i].has_merged)
		l->failure = "a connection rolled back work that another one's transaction had "
			     "taken in" ADVICE;
	if (t->savepoints[i].has_lost_setting)
		l->failure = "a rollback must restore a setting whose name is computed: write the "
			     "name as a constant";
	t->savepoints[i].has_merged = false;
	settings_copy(&t->settings, &t->savepoints[i].settings);
}

void levels_rollback(struct levels *l, struct transaction *t)
{
	l->has_stray_modes |= (t->deeds.effects & EFFECT_CONSTRAINTS) != 0;
	if (t->n_savepoints != 0)
		undo_to(l, t, 0);
	if (t->has_levels)
		release_top(l);
	cut_savepoints(t, 0);
}

void levels_abandon(struct levels *l, struct transaction *t)
{
	bool is_counted = count(l, t);
	levels_rollback(l, t);
	if (is_counted)
		levels_later(l, OP_COUNT_AGAIN);
}

/* The server's transaction has failed, too, and is repaired at once.  A savepoint of the program
 * stays, because the program may roll back to it. */
void levels_fail(struct levels *l, struct transaction *t)
{
	if (t->n_savepoints > 1)
		undo_to(l, t, t->n_savepoints - 1);
	else
		levels_rollback(l, t);
	if (t->state == 'T')
		t->state = 'E';
}

bool levels_savepoint(struct levels *l, struct transaction *t, const char *name)
{
	if (t->n_savepoints >= SAVEPOINTS_MAX)
		return false;
	levels_begin(t);
	add_savepoint(t, name);
	if (t->has_levels)
		push(l, t);
	return true;
}

/* The number of the newest savepoint of that name; 0: there is none. */
static size_t find(const struct transaction *t, const char *name)
{
	size_t n = t->n_savepoints;
	while (n > 1 && strcmp(t->savepoints[n - 1].name, name) != 0)
		n--;
	return n != 0 ? n - 1 : 0;
}

bool levels_release_to(struct levels *l, struct transaction *t, const char *name)
{
	size_t i = find(t, name);
	if (i == 0)
		return false;
	for (size_t n = t->n_savepoints; t->has_levels && n > i; n--)
		release_top(l);
	t->is_read_only = t->savepoints[i].was_read_only;
	cut_savepoints(t, i);
	return true;
}

bool levels_rollback_to(struct levels *l, struct transaction *t, const char *name)
{
	size_t i = find(t, name);
	if (i == 0)
		return false;
	undo_to(l, t, i);
	t->is_read_only = t->savepoints[i].was_read_only;
	if (t->has_levels)
		levels_mark(l, MARK_UNDONE);
	t->state = 'T';
	return true;
}
