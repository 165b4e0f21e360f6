/* SPDX-License-Identifier: MIT */
/* Assigns counters in the shared memory map to the routes of consumers. */
#include "stats/stats.h"

#include <stdio.h>

struct stats_route *stats_route_find(struct stats *s, const char *consumer, const char *name)
{
	for (struct stats_route *r = s->route; r < s->route + STATS_ROUTES; r++)
		if (stats_route_is_of(r, consumer) && strcmp(r->name, name) == 0)
			return r;
	return NULL;
}

struct stats_breaker *stats_breaker_find(
	struct stats *s, struct stats_slot *consumer, const char *name)
{
	struct stats_route *r = name != NULL ? stats_route_find(s, consumer->name, name) : NULL;
	return r != NULL ? &r->breaker : &consumer->breaker;
}

static bool is_among(struct bytes names, const char *name)
{
	for (size_t at = 0; at < names.size; at += strlen((const char *)names.data + at) + 1)
		if (strcmp((const char *)names.data + at, name) == 0)
			return true;
	return names.size != 0 && name[0] == '\0';
}

static void take(struct stats *s, const char *consumer, const char *name)
{
	struct stats_route *r = s->route;
	if (stats_route_find(s, consumer, name) != NULL)
		return;
	while (r < s->route + STATS_ROUTES && atomic_load(&r->is_taken))
		r++;
	if (r == s->route + STATS_ROUTES)
		return;
	memset(r->counter, 0, sizeof r->counter);
	memset(r->histogram, 0, sizeof r->histogram);
	r->breaker = (struct stats_breaker){0};
	(void)snprintf(r->consumer, sizeof r->consumer, "%s", consumer);
	(void)snprintf(r->name, sizeof r->name, "%s", name);
	atomic_store(&r->is_taken, true);
}

void stats_routes_set(struct stats *s, const char *consumer, struct bytes names)
{
	for (struct stats_route *r = s->route; r < s->route + STATS_ROUTES; r++) {
		if (stats_route_is_of(r, consumer) ? !is_among(names, r->name)
						   : atomic_load(&r->is_taken) &&
					stats_slot_find(s, STATS_CONSUMER, r->consumer, 0) == NULL)
			atomic_store(&r->is_taken, false);
	}
	if (names.size != 0)
		take(s, consumer, "");
	for (size_t at = 0; at < names.size; at += strlen((const char *)names.data + at) + 1)
		take(s, consumer, (const char *)names.data + at);
}
