/* SPDX-License-Identifier: MIT */
/* Finds out which callbacks a handler has for each route. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/nearest.h"
#include "plugin/symbols.h"

static const char *name_of(const struct config_route *route)
{
	return route->name != NULL ? route->name : route->consumer->name;
}

/* Returns the last entry if no other has this name. */
static uint32_t find_named(const struct inboxd_route_entry *all, const char *name)
{
	uint32_t i = 0;
	while (all[i].name != NULL && strcmp(all[i].name, name) != 0)
		i++;
	return i;
}

static uint32_t find_entry(const struct inboxd_route_entry *all, const struct config_route *route)
{
	AUTO(free) char *full_name = xasprintf("%s/%s", route->consumer->name, name_of(route));
	const uint32_t i = find_named(all, full_name);
	return all[i].name != NULL ? i : find_named(all, name_of(route));
}

static struct handler_traits traits_of(
	const struct inboxd_handler *handler, const struct config_route *route)
{
	const uint32_t index = handler->routes != NULL ? find_entry(handler->routes, route) : 0;
	const struct inboxd_route_entry entry = handler->routes != NULL
		? handler->routes[index]
		: (struct inboxd_route_entry){.callbacks = UINT64_MAX};
	const bool keeps_order = !config_is_ordered(route->consumer) ||
		(handler->flags & INBOXD_BATCH_IN_ORDER) != 0;
	return (struct handler_traits){
		.entry = index,
		.has_batch = handler->handle_batch != NULL && keeps_order && entry.name == NULL,
		.has_perform =
			handler->perform != NULL && (entry.callbacks & INBOXD_HAS_PERFORM) != 0,
		.has_reconcile =
			handler->reconcile != NULL && (entry.callbacks & INBOXD_HAS_RECONCILE) != 0,
		.has_collect =
			handler->collect != NULL && (entry.callbacks & INBOXD_HAS_COLLECT) != 0,
		.has_after_commit = handler->after_commit != NULL &&
			(entry.callbacks & INBOXD_HAS_AFTER_COMMIT) != 0,
		.uses_conn = (handler->flags & (INBOXD_USES_CONN | INBOXD_HOLDS_TRANSACTION)) != 0,
		.holds_transaction = (handler->flags & INBOXD_HOLDS_TRANSACTION) != 0,
		.may_bypass = (handler->flags & INBOXD_HOLDS_TRANSACTION) != 0 ||
			((handler->flags & INBOXD_USES_CONN) == 0 &&
				symbols_are_linked((uintptr_t)handler->handle, "PQconnectdb")),
	};
}

/* The chosen route may be a changed copy, as for on_failure. */
void routes_describe(struct host *h)
{
	for (size_t i = 0; i < h->consumer->n_routes; i++)
		if (is_of_plugin(h, h->consumer->routes[i]))
			h->of_routes[i] = traits_of(h->plugin->handler, h->consumer->routes[i]);
	h->of_routes[h->route->index] = traits_of(h->plugin->handler, h->route);
}

static void refuse_route(
	const struct inboxd_route_entry *all, const struct config_route *route, struct buf *errors)
{
	AUTO(buf) struct buf text = {0}, names = {0};
	for (; all->name != NULL; all++)
		buf_add(&names, &all->name, sizeof all->name);
	const char *near = nearest_name(
		bytes_str(name_of(route)), (const void *)names.data, names.size / sizeof all->name);
	buf_addf(&text, "the plugin has no function for \"%s\"\n", name_of(route));
	if (near != NULL)
		buf_addf(&text, "did you mean \"%s\"?", near);
	else
		buf_add_str(&text, "add that name to the routes of the plugin");
	config_error(route->origin, "handler", 0, buf_str(&text), errors);
}

bool routes_check(const struct host *h, struct buf *errors)
{
	const struct inboxd_route_entry *all = h->plugin->handler->routes;
	bool are_good = true;
	for (size_t i = 0; all != NULL && i < h->consumer->n_routes; i++) {
		const struct config_route *route = h->consumer->routes[i];
		if (!is_of_plugin(h, route) ||
			(all[h->of_routes[i].entry].callbacks &
				(INBOXD_HAS_HANDLE | INBOXD_HAS_PERFORM)) != 0)
			continue;
		refuse_route(all, route, errors);
		are_good = false;
	}
	return are_good;
}

uint32_t lend_route(struct inboxd_call *call)
{
	return traits_of_route(call->host, route_of(call->host, call->index))->entry;
}

void lend_omit_entry(struct inboxd_call *call, const char *name)
{
	struct host *h = call->host;
	const bool is_perform = strcmp(name, "perform") == 0;
	const bool is_reconcile = strcmp(name, "reconcile") == 0;
	const bool is_collect = strcmp(name, "collect") == 0;
	if (h->entry.kind != ENTRY_CHECK || !(is_perform || is_reconcile || is_collect)) {
		(void)call_refuse(call,
			"omit_entry can be called only in check, and omits perform, reconcile or "
			"collect");
		return;
	}
	for (size_t i = 0; i < h->consumer->n_routes; i++) {
		if (!is_of_plugin(h, h->consumer->routes[i]))
			continue;
		h->of_routes[i].has_perform &= !is_perform;
		h->of_routes[i].has_reconcile &= !is_reconcile;
		h->of_routes[i].has_collect &= !is_collect;
	}
}
