/* SPDX-License-Identifier: MIT */
/* Knows the builds of a worker's plugins, and adds them and crash reports to what is stored. */
#include "worker/state/plugins.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "plugin/crash.h"

static void count(void *worker, const struct inboxd_counter *counter, uint64_t n)
{
	const struct worker *w = worker;
	if (!stats_own_add(w->stats, w->consumer->name, counter->name, counter->help, n) && n == 0)
		log_event(L_WARNING, "counter_dropped", LS("counter", counter->name),
			LU("most", STATS_OWN),
			LS("next", "divide the consumers among several daemons"));
}

void plugins_begin(struct worker *w, struct capture *output)
{
	const struct config_consumer *c = w->consumer;
	w->builds = xcalloc(c->n_routes, sizeof *w->builds);
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		struct stats_build *shown = route->owns_file
			? stats_build_find(w->stats, c->name, route->handler)
			: NULL;
		if (shown == NULL)
			continue;
		struct named_build *b = &w->builds[route->file];
		stats_build_set_version(shown, w->handlers.loaded[route->file].version);
		memcpy(b->id, shown->id, sizeof b->id - 1);
		memcpy(b->version, shown->version, sizeof b->version - 1);
	}
	for (size_t i = 0; i < w->handlers.n_hosts; i++) {
		struct host_hooks *hooks = host_hooks(w->handlers.hosts[i]);
		hooks->count = count;
		hooks->count_arg = w;
		hooks->output = output;
		hooks->stand_in = w->hooks != NULL ? w->hooks->stand_in : NULL;
	}
}

const struct named_build *plugins_build_of(const struct worker *w, const struct config_route *route)
{
	/* The defaults of a consumer with routes stand for a message without a route. */
	if (w->builds == NULL || route->is_ignored ||
		(config_has_routes(w->consumer) && route == &w->consumer->defaults))
		return NULL;
	return w->builds[route->file].id[0] != '\0' ? &w->builds[route->file] : NULL;
}

void plugins_note_refusal(struct worker *w, const struct config_route *route, const struct err *err)
{
	if (!config_has_plugins(w->consumer) ||
		(route != NULL && config_is_shipped(route->handler)))
		return;
	stats_set_error(w->slot, "%s", err->text);
	stats_set(w->slot, STATS_opening, OPENING_REFUSED);
}

static const char *clean(struct bytes text, char *room, size_t size)
{
	while (text.size != 0 && text.data[text.size - 1] == '\n')
		text.size--;
	if (text.size > size / 2) /* Cleaning may lengthen it, and its end matters most. */
		text = bytes_of(text.data + text.size - size / 2, size / 2);
	utf8_clean(text, room, size);
	return room[0] != '\0' ? room : NULL;
}

void plugins_read_report(struct bytes report, const char *end, struct crash_texts *ret)
{
	struct reader r = reader_of(report);
	utf8_clean(short_decode(&r), ret->backtrace, sizeof ret->backtrace);
	ret->attached =
		(struct attached){.backtrace = ret->backtrace[0] != '\0' ? ret->backtrace : NULL,
			.output = clean(short_decode(&r), ret->output, sizeof ret->output)};
	ret->has_failure = crash_read_failure(short_decode(&r), end, &ret->failure);
	utf8_clean(short_decode(&r), ret->steps, sizeof ret->steps);
	ret->attached.steps = ret->steps[0] != '\0' ? ret->steps : NULL;
}

struct attached plugins_complete(
	const struct worker *w, const struct config_route *route, const struct attached *attached)
{
	const struct named_build *b = plugins_build_of(w, route);
	struct attached all = *attached;
	all.build = b != NULL ? b->id : NULL;
	all.version = b != NULL && b->version[0] != '\0' ? b->version : NULL;
	return all;
}
