/* SPDX-License-Identifier: MIT */
/* Compares each stored route with each present one. */
#include "config/route_keys.h"

#include "base/fd.h"
#include "config/route.h"
#include "message/topic.h"

struct entry {
	const char *source, *name, *kind, *rule, *fingerprint;
	bool is_topic;        /* The route's source is matched by topic patterns. */
	bool is_in_both;      /* The stored and the present record both have the entry. */
	bool is_name_in_both; /* Both records have a route with the same source and name. */
};

struct record {
	struct entry *entries; /* The caller of record_of frees the entries. */
	size_t n;
};

static void add_entry(struct buf *out, const struct entry *e)
{
	buf_addf(out, "%s%c%s%c%s%c%s%c%s%c", e->source, 0, e->name, 0, e->kind, 0, e->rule, 0,
		e->fingerprint, 0);
}

void route_keys_add_plain(const struct config_consumer *c, struct buf *out)
{
	add_entry(out,
		&(struct entry){"", ROUTE_FOR_OTHERS, "c", c->defaults.key.text,
			c->defaults.fingerprint.text});
}

void route_keys_add(const struct config_consumer *c, struct buf *out)
{
	if (!config_has_routes(c))
		route_keys_add_plain(c, out);
	for (size_t i = 0; config_has_routes(c) && i < c->n_routes; i++) {
		const struct config_route *r = c->routes[i];
		const char *kind = r->is_ignored ? "i" : r->key.scope != NULL ? "o" : "c";
		add_entry(out,
			&(struct entry){
				c->route.text, r->name, kind, r->key.text, r->fingerprint.text});
	}
}

/* Removes the next string from a record and returns it, or NULL at the end of the record. */
static const char *take_text(struct bytes *rest)
{
	const char *text = (const char *)rest->data;
	const size_t n = rest->size != 0 ? strnlen(text, rest->size) + 1 : 1;
	if (n > rest->size)
		return NULL;
	*rest = bytes_of(text + n, rest->size - n);
	return text;
}

static struct record record_of(struct bytes rest)
{
	struct record r = {xcalloc(rest.size / 4 + 1, sizeof *r.entries), 0};
	for (;;) {
		struct entry *e = &r.entries[r.n];
		e->source = take_text(&rest);
		e->name = take_text(&rest);
		e->kind = take_text(&rest);
		e->rule = take_text(&rest);
		e->fingerprint = take_text(&rest);
		if (e->fingerprint == NULL || strlen(e->name) > ROUTE_NAME_MAX)
			return r;
		struct source source = {0};
		struct err ignored;
		e->is_topic = source_parse(e->source, &source, &ignored) == RC_OK &&
			source_has(&source, SOURCE_IS_TOPIC);
		source_done(&source);
		r.n++;
	}
}

static bool is_same(const char *a, const char *b)
{
	return strcmp(a, b) == 0;
}

static bool have_same_rules(const struct entry *a, const struct entry *b)
{
	return is_same(a->kind, b->kind) && is_same(a->rule, b->rule) &&
		is_same(a->fingerprint, b->fingerprint);
}

static void mark_common(struct record *a, struct record *b)
{
	for (size_t i = 0; i < a->n * b->n; i++) {
		struct entry *x = &a->entries[i / b->n], *y = &b->entries[i % b->n];
		if (!is_same(x->name, y->name) || !is_same(x->source, y->source))
			continue;
		x->is_name_in_both = y->is_name_in_both = true;
		if (have_same_rules(x, y))
			x->is_in_both = y->is_in_both = true;
	}
}

/* If a route has its own rule for keys, its keys begin with the name of the route. */
static bool make_same_keys(const struct entry *a, const struct entry *b)
{
	return have_same_rules(a, b) && (a->kind[0] != 'o' || is_same(a->name, b->name));
}

/* Returns whether a message that the old route has handled may now go to the new route. */
static bool may_move(const struct entry *old, const struct entry *new)
{
	if (old->kind[0] == 'i' || new->kind[0] == 'i')
		return false;
	if (!is_same(old->source, new->source))
		return true;
	const int order = route_compare(old->name, new->name, old->is_topic);
	if ((order < 0 && old->is_name_in_both) || (order > 0 && new->is_in_both))
		return false;
	if (order == 0 || is_same(old->name, ROUTE_FOR_OTHERS) ||
		is_same(new->name, ROUTE_FOR_OTHERS))
		return true;
	return old->is_topic && topics_overlap(bytes_str(old->name), bytes_str(new->name));
}

static void describe(const struct entry *e, struct buf *out)
{
	buf_addf(out, "'%s' with the fingerprint '%s'", e->rule, e->fingerprint);
	if (e->source[0] == '\0')
		buf_add_str(out, " without routes");
	else
		buf_addf(out, " %s the route \"%s\" of %s",
			e->kind[0] == 'o' ? "as the own key of" : "in", e->name, e->source);
}

bool route_keys_differ(
	struct bytes stored, struct bytes present, struct buf *ret_was, struct buf *ret_is)
{
	struct record old = record_of(stored), new = record_of(present);
	bool do_differ = false;
	mark_common(&old, &new);
	for (size_t i = 0; !do_differ && i < old.n * new.n; i++) {
		const struct entry *o = &old.entries[i / new.n], *n = &new.entries[i % new.n];
		do_differ = !make_same_keys(o, n) && may_move(o, n);
		if (do_differ) {
			describe(o, ret_was);
			describe(n, ret_is);
		}
	}
	free(old.entries);
	free(new.entries);
	return do_differ;
}

void route_keys_merge(struct bytes stored, struct bytes present, struct buf *out)
{
	struct record old = record_of(stored), new = record_of(present);
	mark_common(&old, &new);
	buf_add(out, stored.data, stored.size);
	for (size_t i = 0; i < new.n; i++)
		if (!new.entries[i].is_in_both)
			add_entry(out, &new.entries[i]);
	free(old.entries);
	free(new.entries);
}
