/* SPDX-License-Identifier: MIT */
/* Caches parsed sources and statements by their text, because handlers repeat them. */
#include "host/internal.h"

#include <stdlib.h>

enum { MOST_TEXTS = 1024 };

static void clear_table(struct cached_text **table)
{
	/* HASH_CLEAR frees the table only; the entries remain a list. */
	struct cached_text *cached = *table, *next;
	HASH_CLEAR(hh, *table);
	for (; cached != NULL; cached = next) {
		next = cached->hh.next;
		source_done(&cached->source);
		free(cached->error);
		buf_done(&cached->types);
		buf_done(&cached->described);
		joined_done(&cached->joined);
		free(cached->text);
		free(cached);
	}
}

/* Finds or adds a text, and returns true if it was added.  A full table is emptied first, because a
 * handler with so many texts generates them and does not repeat them. */
static bool find_or_add(struct cached_text **table, const char *text, struct cached_text **ret)
{
	struct cached_text *cached;
	HASH_FIND_STR(*table, text, cached);
	*ret = cached;
	if (cached != NULL)
		return false;
	if (HASH_COUNT(*table) == MOST_TEXTS)
		clear_table(table);
	*ret = cached = xcalloc(1, sizeof *cached);
	cached->text = xstrdup(text);
	HASH_ADD_KEYPTR(hh, *table, cached->text, strlen(text), cached);
	return true;
}

bool cache_is_full(const struct text_cache *cache)
{
	return HASH_COUNT(cache->statements) == MOST_TEXTS;
}

void cache_done(struct text_cache *cache)
{
	clear_table(&cache->sources);
	clear_table(&cache->statements);
}

static struct cached_text *find_source(struct text_cache *cache, const char *text)
{
	struct cached_text *cached;
	struct err err;
	const bool may_forget = HASH_COUNT(cache->sources) == MOST_TEXTS;
	if (find_or_add(&cache->sources, text, &cached) &&
		source_parse(text, &cached->source, &err) != RC_OK)
		cached->error = xstrdup(err.text);
	if (cache->last_source != NULL && !may_forget)
		cache->last_source->follower = cached;
	return cached;
}

/* A handler mostly asks each message for the same sources, in the same order. */
const struct cached_text *cache_source(struct text_cache *cache, const char *text)
{
	struct cached_text *last = cache->last_source;
	if (last != NULL && last->follower != NULL && strcmp(last->follower->text, text) == 0)
		return cache->last_source = last->follower;
	return cache->last_source = find_source(cache, text);
}

struct cached_text *cache_statement(struct host *h, const char *sql)
{
	struct cached_text *cached = h->cache.last_statement;
	if (cached != NULL && strcmp(cached->text, sql) == 0)
		return cached;
	if (find_or_add(&h->cache.statements, sql, &cached)) {
		cached->statement = statement_parse(sql);
		cached->is_insert = strncasecmp(sql + strspn(sql, " \t\r\n"), "insert", 6) == 0;
	}
	h->cache.last_statement = cached;
	return cached;
}

bool host_has_changed_types(struct host *h)
{
	uint32_t types[DB_PARAMETERS_MAX];
	struct cached_text *cached, *next;
	struct err ignored;
	size_t n;
	HASH_ITER (hh, h->cache.statements, cached, next) {
		if (cached->types.size != 0 &&
			db_prepare(h->db, cached->text, types, DB_PARAMETERS_MAX, &n, &ignored) ==
				RC_OK &&
			!bytes_equal(buf_bytes(&cached->types), bytes_of(types, n * sizeof *types)))
			return true;
	}
	return false;
}
