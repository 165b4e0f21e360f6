/* SPDX-License-Identifier: MIT */
/* Compiles and checks the option history. */
#include "base/fd.h"
#include "config/read.h"
#include "message/omit.h"

static void compile_search(struct reading *r, const struct level *at, struct config_history *h)
{
	const bool is_own = yaml_at(at->own, "history.search", '.', NULL) != NULL;
	h->search = arena_zalloc(&r->pool->memory, h->n_search * sizeof *h->search);
	for (size_t i = 0; i < h->n_search; i++) {
		AUTO(free) char *option = xasprintf("history.search.%s", h->named[i].name);
		struct err err;
		if (source_parse(h->named[i].source, &h->search[i], &err) != RC_OK)
			refuse_if(r, at, is_own, option,
				": %s\nsources: header:NAME, json:/pointer, property:NAME, "
				"routing_key",
				err.text);
	}
}

static void compile_omit(struct reading *r, const struct level *at, struct config_history *h)
{
	const bool is_own = yaml_at(at->own, "history.omit", '.', NULL) != NULL;
	const size_t mark = read_enter(r, "history.omit");
	h->omit = arena_zalloc(&r->pool->memory, h->omitted.n * sizeof *h->omit);
	for (size_t i = 0; i < h->omitted.n; i++) {
		struct err err;
		const enum rc rc = source_parse(h->omitted.items[i], &h->omit[i], &err);
		if (is_own && (rc != RC_OK || !omit_is_possible(&h->omit[i])))
			read_error(r, option_place(at, "history.omit", i),
				": %s\nwrite json:/pointer, header:NAME, property:NAME or body",
				rc != RC_OK ? err.text : "this source cannot be left out");
	}
	read_leave(r, mark);
}

void check_history(struct reading *r, struct config_consumer *c, struct config_route *route)
{
	const struct level *at = &route->origin->level;
	const struct yaml_node *own = yaml_find(at->own, "history");
	compile_search(r, at, &route->history);
	compile_omit(r, at, &route->history);
	c->has_history |= route->history.keep_s != 0;
	refuse_if(r, at,
		own != NULL && own->kind == NODE_MAP && !r->is_role && !r->is_defaults &&
			level_find(at, "history.keep") == NULL &&
			level_find(&c->origin->level, "history.keep") == NULL,
		"history",
		"needs the option keep\nsay how long handled messages are kept, as in keep: 30d; "
		"with keep: off, only parked messages can be found");
}
