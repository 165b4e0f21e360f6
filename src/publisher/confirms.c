/* SPDX-License-Identifier: MIT */
/* Messages in the order of their tags. */
#include "publisher/confirms.h"

#include "base/buf.h"
#include "base/hash.h"

#include <stdlib.h>

/* With the lengths, "a" and "bc" differ from "ab" and "c". */
static uint64_t add_bytes(uint64_t hash, struct bytes b)
{
	return hash_quick(hash_quick(hash, bytes_of(&b.size, sizeof b.size)), b);
}

uint64_t confirm_hash(struct bytes exchange, struct bytes routing_key, struct bytes properties)
{
	uint64_t hash = add_bytes(HASH_QUICK_START, exchange);
	return add_bytes(add_bytes(hash, routing_key), properties);
}

void confirms_add(struct confirms *c, int64_t id, uint64_t hash, const char *error)
{
	bool is_open = error == NULL;
	if (c->n == c->room) {
		c->room = c->room != 0 ? 2 * c->room : 64;
		c->items = xrealloc(c->items, c->room * sizeof *c->items);
	}
	c->tag += is_open;
	c->n_open += is_open;
	c->items[c->n++] = (struct confirm){.id = id,
		.tag = c->tag,
		.hash = hash,
		.error = is_open ? NULL : xstrdup(error),
		.is_open = is_open};
}

static void set_error(struct confirm *f, const char *error)
{
	free(f->error);
	f->error = xstrdup(error);
}

/* The first message with this tag or a later one. */
static size_t find(const struct confirms *c, uint64_t tag)
{
	size_t from = 0, to = c->n;
	while (from < to) {
		size_t middle = from + (to - from) / 2;
		if (c->items[middle].tag < tag)
			from = middle + 1;
		else
			to = middle;
	}
	return from;
}

void confirms_settle(struct confirms *c, uint64_t tag, bool multiple, const char *error)
{
	for (size_t i = multiple ? 0 : find(c, tag); i < c->n && c->items[i].tag <= tag; i++) {
		struct confirm *f = &c->items[i];
		if (f->is_open && error != NULL)
			set_error(f, error);
		c->n_open -= f->is_open;
		f->is_open = false;
	}
}

bool confirms_return(struct confirms *c, uint64_t hash, const char *error)
{
	for (size_t i = 0; i < c->n; i++) {
		struct confirm *f = &c->items[i];
		if (f->is_open && f->error == NULL && f->hash == hash) {
			set_error(f, error);
			return true;
		}
	}
	for (size_t i = 0; i < c->n; i++)
		if (c->items[i].is_open)
			set_error(&c->items[i], error);
	return false;
}

static void forget(struct confirms *c, bool is_open, size_t among)
{
	size_t n = 0;
	for (size_t i = 0; i < c->n; i++)
		if (i < among && c->items[i].is_open == is_open) {
			free(c->items[i].error);
			span_free(c->items[i].span);
		} else {
			c->items[n++] = c->items[i];
		}
	c->n = n;
}

void confirms_reset(struct confirms *c, const char *error)
{
	if (error != NULL && c->n_open == 1)
		confirms_settle(c, c->tag, true, error);
	forget(c, true, c->n);
	c->n_open = 0;
	c->tag = 0;
	for (size_t i = 0; i < c->n; i++)
		c->items[i].tag = 0; /* before all tags of the next channel */
}

void confirms_forget_answered(struct confirms *c)
{
	forget(c, false, c->n);
}

void confirms_forget_first(struct confirms *c, size_t n)
{
	forget(c, false, n);
}

void confirms_done(struct confirms *c)
{
	forget(c, true, c->n);
	forget(c, false, c->n);
	free(c->items);
	*c = (struct confirms){0};
}
