/* SPDX-License-Identifier: MIT */
/* Checks the option identity: consumers that share their keys must agree on how keys are made. */
#include "base/fd.h"
#include "config/read.h"

static bool share_keys(const struct config_consumer *a, const struct config_consumer *b)
{
	return a != b && a->database != NULL && a->database == b->database && a->identity != NULL &&
		b->identity != NULL && strcmp(a->identity, b->identity) == 0;
}

/* The text of a rule is NULL if its option has an error, which is no reason for a second error. */
static bool both_differ(const char *a, const char *b)
{
	return a != NULL && b != NULL && strcmp(a, b) != 0;
}

static bool is_same(const char *a, const char *b)
{
	return bytes_equal(bytes_str(a), bytes_str(b));
}

/* Returns the first option that two consumers must share but do not, or NULL. */
static const char *difference(const struct config_consumer *a, const struct config_consumer *b)
{
	if (a->dedup != b->dedup)
		return "dedup";
	if (a->defaults.key.on_missing != b->defaults.key.on_missing)
		return "on_missing_key";
	if (both_differ(a->defaults.key.text, b->defaults.key.text))
		return "key";
	if (both_differ(a->defaults.fingerprint.text, b->defaults.fingerprint.text))
		return "fingerprint";
	if (!is_same(a->order_entity, b->order_entity) ||
		!is_same(a->order_version, b->order_version))
		return "order";
	return a->keep_s != b->keep_s ? "retention" : NULL;
}

/* Reports a conflict between two consumers at the option identity of b. */
static void check_pair(
	struct reading *r, const struct config_consumer *a, const struct config_consumer *b)
{
	const struct place place = option_place(&b->origin->level, "identity", 0);
	const char *option = difference(a, b);
	size_t mark = read_enter(r, b->name);
	if (option != NULL)
		read_error(r, place,
			"shares the identity \"%s\" with consumers.%s, but not its %s\n"
			"give both the same %s, or give this consumer its own identity",
			b->identity, a->name, option, option);
	else if (a->stream && b->stream && is_same(a->queue, b->queue))
		read_error(r, place,
			"shares the identity \"%s\" with consumers.%s, and so would share the "
			"offset of a stream with the same name\n"
			"give this consumer its own identity",
			b->identity, a->name);
	read_leave(r, mark);
}

void check_identities(struct reading *r)
{
	const struct config *all = r->config;
	for (size_t i = 0; i < all->n_consumers; i++)
		read_computed(r, SECTION_CONSUMER, all->consumers[i], "identity",
			all->consumers[i]->name);
	for (size_t i = 0; i < all->n_consumers; i++) {
		struct config_consumer *c = all->consumers[i];
		AUTO(buf) struct buf others = {0};
		for (size_t k = 0; k < all->n_consumers; k++) {
			const struct config_consumer *other = all->consumers[k];
			if (!share_keys(other, c))
				continue;
			if (k < i && (others.size == 0 || difference(other, c) == NULL))
				check_pair(r, other, c);
			buf_addf(&others, "%s%s", others.size != 0 ? " " : "", other->name);
		}
		if (others.size != 0)
			read_computed(r, SECTION_CONSUMER, c, "other_entries", buf_str(&others));
	}
}
