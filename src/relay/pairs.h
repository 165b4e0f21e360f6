/* SPDX-License-Identifier: MIT */
/* A short list of names with values, in the order in which the names were added. */
#ifndef INBOXD_RELAY_PAIRS_H
#define INBOXD_RELAY_PAIRS_H

#include "base/buf.h"

struct pairs {
	struct buf buf; /* name, NUL, value, NUL, and so on */
};

/* Borrowed until the list changes. */
struct pair {
	const char *name, *value;
};

/* *p is zero at first.  False: there is no further pair. */
bool pairs_next(const struct pairs *list, struct pair *p);
#define PAIRS_EACH(list, p) for (struct pair p = {0}; pairs_next(list, &(p));)

static inline bool pairs_are_empty(const struct pairs *list)
{
	return list->buf.size == 0;
}

static inline bool pairs_equal(const struct pairs *a, const struct pairs *b)
{
	return bytes_equal(buf_bytes(&a->buf), buf_bytes(&b->buf));
}

/* Names are compared without regard to case.  NULL: it is not there. */
const char *pairs_get(const struct pairs *list, const char *name);
/* Adds a pair, even if the name is there already. */
void pairs_add(struct pairs *list, const char *name, const char *value);
/* Replaces the value, or adds the pair; NULL removes it.  Neither text may lie in the list. */
void pairs_put(struct pairs *list, const char *name, const char *value);
/* Adds those letters to the value that it does not have yet. */
void pairs_add_letters(struct pairs *list, const char *name, const char *letters);

void pairs_copy(struct pairs *to, const struct pairs *from);
void pairs_done(struct pairs *list);

#endif
