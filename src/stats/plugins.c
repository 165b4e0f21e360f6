/* SPDX-License-Identifier: MIT */
/* Keeps the builds of plugins, and their own counters, in the shared memory map. */
#include "stats/stats.h"

#include "base/utf8.h"

static void set_text(char *to, size_t room, const char *text)
{
	utf8_clean(bytes_str(text), to, room);
	for (; *to != '\0'; to++)
		if ((uint8_t)*to < ' ')
			*to = ' ';
}
#define SET_TEXT(array, text) set_text(array, sizeof(array), text)

static bool is_gone(struct stats *s, const char *consumer)
{
	return stats_slot_find(s, STATS_CONSUMER, consumer, 0) == NULL;
}

/* ---- builds ---------------------------------------------------------------------------------- */

void stats_builds_clear(struct stats *s, const char *consumer)
{
	for (struct stats_build *b = s->build; b < s->build + STATS_BUILDS; b++)
		if (atomic_load(&b->is_taken) &&
			(strcmp(b->consumer, consumer) == 0 || is_gone(s, b->consumer)))
			atomic_store(&b->is_taken, false);
	for (struct stats_own *c = s->own; c < s->own + STATS_OWN; c++)
		if (atomic_load(&c->use) == OWN_TAKEN && is_gone(s, c->consumer))
			atomic_store(&c->use, OWN_FREE);
}

void stats_build_add(struct stats *s, const char *consumer, const char *handler, const char *id,
	enum build_state state, const char *refusal)
{
	struct stats_build *b = s->build;
	while (b < s->build + STATS_BUILDS && atomic_load(&b->is_taken))
		b++;
	if (b == s->build + STATS_BUILDS)
		return;
	SET_TEXT(b->consumer, consumer);
	SET_TEXT(b->handler, handler);
	SET_TEXT(b->id, id);
	SET_TEXT(b->refusal, refusal);
	b->version[0] = '\0';
	atomic_store(&b->is_listed, false);
	atomic_store(&b->state, state);
	atomic_store(&b->is_taken, true);
}

struct stats_build *stats_build_find(
	const struct stats *s, const char *consumer, const char *handler)
{
	for (const struct stats_build *b = s->build; b < s->build + STATS_BUILDS; b++)
		if (stats_build_is_of(b, consumer) &&
			strncmp(b->handler, handler, sizeof b->handler - 1) == 0)
			return UNCONST(b);
	return NULL;
}

/* All workers write the same text, and no reader may see a part of it. */
void stats_build_set_version(struct stats_build *b, const char *version)
{
	char text[sizeof b->version] = "";
	SET_TEXT(text, version != NULL ? version : "");
	memcpy(b->version, text, sizeof text);
}

/* ---- counters -------------------------------------------------------------------------------- */

/* Two workers may take a place each for the same counter, so readers add them up. */
bool stats_own_add(
	struct stats *s, const char *consumer, const char *name, const char *help, uint64_t n)
{
	for (struct stats_own *c = s->own; c < s->own + STATS_OWN; c++) {
		uint32_t use = OWN_FREE;
		if (atomic_load(&c->use) == OWN_FREE &&
			atomic_compare_exchange_strong(&c->use, &use, OWN_FILLING)) {
			SET_TEXT(c->consumer, consumer);
			SET_TEXT(c->name, name);
			SET_TEXT(c->help, help);
			atomic_store(&c->value, 0);
			atomic_store(&c->use, OWN_TAKEN);
		}
		if (atomic_load(&c->use) == OWN_TAKEN && strcmp(c->name, name) == 0 &&
			strcmp(c->consumer, consumer) == 0) {
			atomic_fetch_add_explicit(&c->value, n, memory_order_relaxed);
			return true;
		}
	}
	return false;
}
