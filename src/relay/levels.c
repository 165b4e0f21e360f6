/* SPDX-License-Identifier: MIT */
#include "relay/levels.h"

#include <assert.h>
#include <stdlib.h>

enum { SAVEPOINTS_MAX = 100000 };

static const struct refusal undone = {
	"40001", "another connection of this program rolled back what this transaction stood on"};

void levels_done(struct levels *l)
{
	free(l->stack);
	buf_done(&l->later);
	*l = (struct levels){0};
}

void levels_clear(struct levels *l)
{
	while (l->n != 0)
		l->stack[--l->n].owner->n_levels = 0;
	buf_clear(&l->later);
	l->is_read_only = l->is_stale = false;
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

static void push(struct levels *l, struct transaction *t, const char *name)
{
	if (l->n == l->cap) {
		l->cap = l->cap != 0 ? 2 * l->cap : 8;
		l->stack = xrealloc(l->stack, l->cap * sizeof l->stack[0]);
	}
	assert(l->stack != NULL);
	struct level *top = &l->stack[l->n++];
	*top = (struct level){.owner = t};
	memcpy(top->name, name, strlen(name) + 1);
	t->n_levels++;
	levels_later(l, OP_SAVEPOINT);
}

/* Releases the top level: the level below now contains what was done in it. */
static void release_top(struct levels *l)
{
	assert(l->n != 0);
	const struct level *top = &l->stack[--l->n];
	struct level *below = top_of(l);
	unsigned marks = top->marks;
	if (below != NULL && below->owner != top->owner) {
		marks &= MARK_STARTED | MARK_REPORTED;
		marks |= (top->marks & (MARK_WROTE | MARK_FOREIGN)) != 0 ? MARK_FOREIGN : 0;
	}
	if (below != NULL)
		below->marks |= (uint8_t)marks;
	top->owner->n_levels--;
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

/* Undoes what was done in a level. */
static void undo(struct levels *l, struct level *level)
{
	if ((level->marks & MARK_FOREIGN) != 0)
		l->failure = "a rollback undid what another connection had written meanwhile";
	l->n_losses += (level->marks & MARK_STARTED) != 0;
	l->is_stale |= (level->marks & MARK_REPORTED) != 0;
	level->marks &= MARK_UNDONE;
	levels_later(l, OP_UNDO);
}

/* Undoes and removes the top level, because t rolls back. */
static void undo_top(struct levels *l, struct transaction *t)
{
	struct level *top = &l->stack[--l->n];
	if (top->owner != t && (top->marks & MARK_WROTE) != 0) {
		top->owner->state = 'E';
		top->owner->refusal = &undone;
	}
	undo(l, top);
	top->owner->n_levels--;
	levels_later(l, OP_RELEASE);
}

/* A transaction that has only read needs no level while another connection uses the server: it gets
 * a new one later. */
static bool is_needed(const struct level *top)
{
	return (top->marks & (MARK_WROTE | MARK_FOREIGN)) != 0 || top->owner->n_levels > 1;
}

void levels_enter(struct levels *l, struct transaction *t)
{
	struct level *top;
	while ((top = top_of(l)) != NULL && top->owner != t) {
		if (top->owner->state == 'E') {
			levels_rollback(l, top->owner);
		} else if (t->n_levels != 0 || !is_needed(top)) {
			top->owner->has_merged |= (top->marks & MARK_WROTE) != 0;
			release_top(l);
		} else {
			break;
		}
	}
	if (t->n_levels == 0) {
		push(l, t, "");
		if (t->is_read_only)
			levels_later(l, OP_READ_ONLY);
	}
}

void levels_mark(struct levels *l, enum mark mark)
{
	struct level *top = top_of(l);
	if (top == NULL || (mark == MARK_CALLED && top->owner->is_read_only))
		return;
	l->written += mark == MARK_WROTE && (top->marks & MARK_WROTE) == 0;
	top->marks |= (uint8_t)mark;
}

bool levels_has_written(const struct levels *l, const struct transaction *t)
{
	for (size_t i = l->n, left = t->n_levels; i-- > 0 && left != 0;) {
		const struct level *level = &l->stack[i];
		if (level->owner == t && (level->marks & (MARK_WROTE | MARK_FOREIGN)) != 0)
			return true;
		left -= level->owner == t;
	}
	return t->has_merged;
}

void levels_commit(struct levels *l, struct transaction *t)
{
	if (t->n_levels != 0)
		levels_enter(l, t);
	while (t->n_levels != 0)
		release_top(l);
	t->has_merged = false;
}

void levels_rollback(struct levels *l, struct transaction *t)
{
	if (t->has_merged)
		l->failure =
			"a connection rolled back work that another one's transaction had taken in";
	t->has_merged = false;
	while (t->n_levels != 0)
		undo_top(l, t);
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
	struct level *top = top_of(l);
	if (top != NULL && top->owner == t && t->n_levels > 1)
		undo(l, top);
	else
		levels_rollback(l, t);
	if (t->state == 'T')
		t->state = 'E';
}

bool levels_savepoint(struct levels *l, struct transaction *t, const char *name)
{
	if (l->n >= SAVEPOINTS_MAX)
		return false;
	levels_enter(l, t);
	push(l, t, name);
	return true;
}

/* The number of levels up to the newest savepoint of that name; 0: there is none. */
static size_t find(const struct levels *l, const struct transaction *t, const char *name)
{
	size_t n = l->n;
	while (n != 0 && (l->stack[n - 1].owner != t || strcmp(l->stack[n - 1].name, name) != 0))
		n--;
	return n;
}

bool levels_release_to(struct levels *l, struct transaction *t, const char *name)
{
	size_t n = find(l, t, name);
	if (n == 0)
		return false;
	levels_enter(l, t);
	while (l->n >= n)
		release_top(l);
	return true;
}

bool levels_rollback_to(struct levels *l, struct transaction *t, const char *name)
{
	size_t n = find(l, t, name);
	if (n == 0)
		return false;
	while (l->n > n)
		undo_top(l, t);
	undo(l, &l->stack[n - 1]);
	l->stack[n - 1].marks |= MARK_UNDONE;
	t->state = 'T';
	return true;
}
