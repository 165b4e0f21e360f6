/* SPDX-License-Identifier: MIT */
/* Remembers what was learnt from the texts of sources and statements, which handlers repeat. */
#include "host/internal.h"

#include <stdlib.h>

enum { MOST_KNOWN = 1024 };

void known_forget(struct known **table)
{
	/* HASH_CLEAR frees the table only; the entries remain a list. */
	struct known *known = *table, *next;
	HASH_CLEAR(hh, *table);
	for (; known != NULL; known = next) {
		next = known->hh.next;
		source_done(&known->source);
		free(known->error);
		buf_done(&known->types);
		joined_done(&known->joined);
		free(known->text);
		free(known);
	}
}

bool known_get(struct known **table, const char *text, struct known **ret)
{
	struct known *known;
	HASH_FIND_STR(*table, text, known);
	*ret = known;
	if (known != NULL)
		return false;
	if (HASH_COUNT(*table) == MOST_KNOWN)
		known_forget(table);
	*ret = known = xcalloc(1, sizeof *known);
	known->text = xstrdup(text);
	HASH_ADD_KEYPTR(hh, *table, known->text, strlen(text), known);
	return true;
}

/* INSERT, UPDATE or DELETE whose every parameter is like $1::text. */
static bool has_types(const char *sql)
{
	if ((strncasecmp(sql, "insert", 6) != 0 && strncasecmp(sql, "update", 6) != 0 &&
		    strncasecmp(sql, "delete", 6) != 0) ||
		strcasestr(sql, "returning") != NULL)
		return false;
	for (const char *p = strchr(sql, '$'); p != NULL; p = strchr(p + 1, '$')) {
		size_t digits = strspn(p + 1, "0123456789");
		if (digits != 0 && strncmp(p + 1 + digits, "::", 2) != 0)
			return false;
	}
	return true;
}

struct known *cache_statement(struct host *h, const char *sql)
{
	struct known *known = h->last_statement;
	if (known != NULL && strcmp(known->text, sql) == 0)
		return known;
	if (known_get(&h->statements, sql, &known)) {
		known->statement = statement_parse(sql);
		known->has_types = has_types(sql);
		known->catching = sharing_learn(h, sql, known->statement.has_code);
		known->is_insert = strncasecmp(sql + strspn(sql, " \t\r\n"), "insert", 6) == 0;
	}
	h->last_statement = known;
	return known;
}

bool host_has_changed_types(struct host *h)
{
	uint32_t types[DB_PARAMETERS_MAX];
	struct known *known, *next;
	struct err ignored;
	size_t n;
	HASH_ITER (hh, h->statements, known, next) {
		if (known->types.size != 0 &&
			db_prepare(h->db, known->text, types, DB_PARAMETERS_MAX, &n, &ignored) ==
				RC_OK &&
			!bytes_equal(buf_bytes(&known->types), bytes_of(types, n * sizeof *types)))
			return true;
	}
	return false;
}
