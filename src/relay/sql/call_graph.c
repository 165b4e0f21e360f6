/* SPDX-License-Identifier: MIT */
/* Follows the calls from a statement through the functions of the database. */
#include "relay/sql/sql.h"
#include "base/fd.h"

#include <ctype.h>
#include <stdlib.h>
#include <uthash.h>

struct function {
	struct effects own;
	struct effects all; /* If is_resolved, `all` includes the effects of called functions. */
	bool is_resolved;
	char uses[8];    /* Lists the function's letters USE_…, each at most once. */
	unsigned search; /* Holds the number of the last search that reached the function. */
	struct function *next_in_search;
	UT_hash_handle hh;
	char name[]; /* The function's name is stored in lower case, without non-ASCII bytes. */
};

static const struct bytes no_parameters;

enum { NAME_MAX_SIZE = 128 };

static size_t normalize(const char *name, char ret[NAME_MAX_SIZE])
{
	size_t n = 0;
	for (; n < NAME_MAX_SIZE - 1 && name[n] != '\0'; n++)
		ret[n] = (char)tolower((unsigned char)name[n]);
	ret[n] = '\0';
	effects_keep_ascii(ret);
	return strlen(ret);
}

static struct function *find(const struct call_graph *c, const char *name)
{
	struct function *found = NULL;
	char key[NAME_MAX_SIZE];
	size_t n = normalize(name, key);
	HASH_FIND(hh, c->functions, key, n, found);
	return found;
}

void call_graph_done(struct call_graph *c)
{
	struct function *f = c->functions;
	HASH_CLEAR(hh, c->functions);
	while (f != NULL) {
		struct function *next = f->hh.next;
		effects_done(&f->own);
		effects_done(&f->all);
		free(f);
		f = next;
	}
	effects_done(&c->triggers);
	effects_done(&c->deferred);
	effects_done(&c->writes);
	effects_done(&c->always);
}

void call_graph_add_function(
	struct call_graph *c, const char *name, enum use use, struct bytes source)
{
	struct function *f = find(c, name);
	if (f == NULL) {
		char key[NAME_MAX_SIZE];
		size_t n = normalize(name, key);
		f = xcalloc(1, sizeof *f + n + 1);
		memcpy(f->name, key, n);
		HASH_ADD_KEYPTR(hh, c->functions, f->name, n, f);
	}
	effects_of_function(&f->own, source);
	f->own.flags |= use == USE_DEFERRED ? EFFECT_DEFERS : 0;
	if (strchr(f->uses, (int)use) == NULL && strlen(f->uses) + 1 < sizeof f->uses)
		f->uses[strlen(f->uses)] = (char)use;
	c->has_calls = true;
}

static void add_every_function(const struct call_graph *c, struct effects *ret)
{
	for (const struct function *f = c->functions; f != NULL; f = f->hh.next)
		effects_add(ret, &f->own, no_parameters);
}

/* Follows the calls breadth-first.  Each function enters the queue once. */
static const struct effects *resolve_function(struct call_graph *c, struct function *first)
{
	if (first->is_resolved)
		return &first->all;
	struct function *last = first;
	first->search = ++c->n_searches;
	first->next_in_search = NULL;
	for (const struct function *f = first; f != NULL; f = f->next_in_search) {
		effects_add(&first->all, &f->own, no_parameters);
		DICT_EACH (&f->own.calls, call) {
			struct function *called = find(c, call.name);
			if (called == NULL || called->search == c->n_searches)
				continue;
			called->search = c->n_searches;
			called->next_in_search = NULL;
			last = last->next_in_search = called;
		}
	}
	if ((first->all.flags & EFFECT_MANY_CALLS) != 0)
		add_every_function(c, &first->all);
	first->is_resolved = true;
	return &first->all;
}

static void resolve_uses(struct call_graph *c)
{
	for (struct function *f = c->functions; c->has_calls && f != NULL; f = f->hh.next) {
		for (const char *use = f->uses; *use != '\0'; use++) {
			if (*use == USE_NAMED)
				continue;
			struct effects *of_use = *use == USE_ALWAYS ? &c->always
				: *use == USE_WRITES                ? &c->writes
								    : &c->triggers;
			effects_add(of_use, resolve_function(c, f), no_parameters);
			if (*use == USE_DEFERRED)
				effects_add(&c->deferred, &f->all, no_parameters);
		}
	}
	c->has_calls = false;
}

void call_graph_resolve(struct call_graph *c, const struct effects *statement,
	struct bytes parameters, struct effects *ret)
{
	resolve_uses(c);
	effects_add(ret, statement, parameters);
	DICT_EACH (&statement->calls, call) {
		struct function *f = find(c, call.name);
		if (f != NULL)
			effects_add(ret, resolve_function(c, f), no_parameters);
	}
	if ((statement->flags & EFFECT_MANY_CALLS) != 0)
		add_every_function(c, ret);
	effects_add(ret, &c->always, no_parameters);
	if ((ret->flags & EFFECT_WRITES) != 0)
		effects_add(ret, &c->writes, no_parameters);
	if ((ret->flags & EFFECT_WRITES_ANY) != 0)
		effects_add(ret, &c->triggers, no_parameters);
}

void call_graph_resolve_commit(struct call_graph *c, struct effects *ret)
{
	resolve_uses(c);
	effects_add(ret, &c->deferred, no_parameters);
	if ((c->deferred.flags & EFFECT_WRITES_ANY) != 0)
		effects_add(ret, &c->triggers, no_parameters);
}
