/* SPDX-License-Identifier: MIT */
/* Memory that is freed all at once, such as that of a configuration. */
#ifndef INBOXD_BASE_ARENA_H
#define INBOXD_BASE_ARENA_H

#include "base/bytes.h"

struct arena_chunk;
struct arena {
	struct arena_chunk *last; /* owned; the newest */
	bool is_checked; /* Each allocation is a malloc of its own, so that ASan and valgrind see
			    it. */
};

void *arena_alloc(struct arena *a, size_t n) __attribute__((returns_nonnull, malloc));

void *arena_zalloc(struct arena *a, size_t n) __attribute__((returns_nonnull, malloc));
char *arena_printf(struct arena *a, const char *fmt, ...)
	__attribute__((format(printf, 2, 3), returns_nonnull));

/* Makes room for one more pointer in an array of n; pointers is NULL for n == 0.  Returns the
 * array, which may have moved. */
void *arena_grow(struct arena *a, void *pointers, size_t n);

/* A copy, followed by a NUL that is not counted.  Absent bytes stay absent. */
struct bytes arena_copy(struct arena *a, struct bytes b);

/* Whether b lies in the arena and is followed by a NUL. */
bool arena_has(const struct arena *a, struct bytes b);

/* Frees everything except one chunk of ordinary size, which is used again. */
void arena_clear(struct arena *a);
void arena_done(struct arena *a);

#endif
