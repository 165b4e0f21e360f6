/* SPDX-License-Identifier: MIT */
/* Sections, named maps and the consumers with their defaults. */
#include "base/fd.h"
#include "config/read.h"
#include "config/service.h"

/* ---- options of a section ------------------------------------------------------------------ */

struct yaml_node *level_find(const struct level *at, const char *name)
{
	struct yaml_node *own = yaml_at(at->own, name, '.', NULL);
	/* A consumer's own dead_letter replaces the one in defaults as a whole. */
	bool is_replaced =
		strncmp(name, "dead_letter.", 12) == 0 && yaml_find(at->own, "dead_letter") != NULL;
	return own != NULL || is_replaced ? own : yaml_at(at->defaults, name, '.', NULL);
}

struct place option_place(const struct level *at, const char *option, size_t item)
{
	const struct yaml_node *node = level_find(at, option);
	if (node != NULL && node->kind == NODE_LIST && item < node->n)
		node = node->items[item];
	return node != NULL ? node->place : at->place;
}

/* In {password:sesame} the value is a part of the name. */
static const char *quote_name(struct reading *r, const char *name)
{
	struct arena *memory = &r->pool->memory;
	int n = (int)strcspn(name, ":= ");
	return diag_quoted(
		memory, name[n] == '\0' ? name : arena_printf(memory, "%.*s…", n + 1, name));
}

bool read_names(
	struct reading *r, const struct section *s, const char *prefix, const struct yaml_node *map)
{
	if (map == NULL || map->is_broken || map->kind == NODE_NULL)
		return map == NULL || !map->is_broken;
	if (map->kind != NODE_MAP)
		return read_error(r, map->place,
			"must be a map of options, not a %s\n"
			"write each option as \"name: value\", indented, on a line of its own",
			map->kind == NODE_LIST ? "list" : "text");
	for (size_t i = 0; i < map->n; i++) {
		const struct yaml_node *key = map->keys[i];
		AUTO(free) char *name = xasprintf("%s%s", prefix, key->text);
		/* "batch.max" is how errors and the manual page write it, not the file. */
		const struct option *o =
			strchr(key->text, '.') == NULL ? schema_find(s, name) : NULL;
		if (key->is_broken) {
			continue;
		} else if (o == NULL || ((o->flags & OPTION_OF_ROLES) != 0 && !r->is_role)) {
			AUTO(buf) struct buf hint = {0};
			schema_hint_unknown(s, prefix, key->text, &hint);
			diag_add(r->diags, key->place, "unknown option \"%s\"%s%s\n%s",
				quote_name(r, key->text), r->path.size != 0 ? " in " : "",
				buf_str(&r->path), buf_str(&hint));
		} else if (r->is_defaults && (o->flags & OPTION_OWN) != 0) {
			diag_add(r->diags, key->place,
				"\"%s\" is not allowed in defaults\neach consumer has its own",
				key->text);
		} else if (strcmp(o->name, name) != 0) {
			AUTO(free) char *inner = xasprintf("%s.", name);
			size_t mark = read_enter(r, key->text);
			read_names(r, s, inner, map->items[i]);
			read_leave(r, mark);
		}
	}
	return true;
}

struct yaml_node *read_default(struct reading *r, const struct option *o, struct place place)
{
	if (o->def[0] != '[')
		return yaml_new_scalar(
			r->pool, place, bytes_str(strcmp(o->def, "\"\"") == 0 ? "" : o->def));
	struct yaml_node *list = yaml_new(r->pool, NODE_LIST, place);
	for (const char *p = o->def + 1; *p != '\0';) {
		size_t n = strcspn(p, ",]");
		yaml_append(r->pool, list, NULL, yaml_new_scalar(r->pool, place, bytes_of(p, n)));
		p += n + 1 + strspn(p + n + 1, " ");
	}
	return list;
}

/* The consumer's own options merged with those in defaults, map by map.  Only the handler knows
 * what they mean: host/api_options.c. */
static struct yaml_node *merge_options(
	struct reading *r, const struct option *o, const struct level *at)
{
	struct yaml_node *own = yaml_find(at->own, o->name);
	const struct yaml_node *defaults = yaml_find(at->defaults, o->name);
	struct place place = own != NULL ? yaml_key_place(at->own, o->name) : at->place;
	if (own != NULL && !own->is_broken && own->kind != NODE_MAP && own->kind != NODE_NULL)
		read_error(r, own->place,
			"must be a map, not %s\nthe handler's manual describes its options",
			own->kind == NODE_LIST ? "a list" : "a text");
	if (own == NULL || own->kind != NODE_MAP)
		own = yaml_new(r->pool, NODE_MAP, place);
	own->place = place;
	if (defaults != NULL && defaults->kind == NODE_MAP)
		yaml_merge(r->pool, own, defaults, NULL);
	return own;
}

struct yaml_node **read_section(
	struct reading *r, enum section_id id, const struct level *at, void *base)
{
	const struct section *s = schema_section(id);
	struct yaml_node **values = arena_zalloc(&r->pool->memory, s->n * sizeof values[0]);
	bool was_quiet = r->is_quiet, is_map = read_names(r, s, "", at->own);
	for (size_t i = 0; is_map && i < s->n; i++) {
		const struct option *o = &s->options[i];
		size_t mark = read_enter(r, o->name);
		struct yaml_node *node = level_find(at, o->name);
		if (node == NULL && o->def != NULL)
			node = read_default(r, o, at->place);
		/* Errors in defaults were reported there. */
		r->is_quiet =
			was_quiet || (node != NULL && yaml_at(at->own, o->name, '.', NULL) == NULL);
		if (o->type == OPTION_FREE)
			*(struct yaml_node **)((char *)base + o->offset) = values[i] =
				merge_options(r, o, at);
		else if (o->type == OPTION_ONE || o->type == OPTION_MANY)
			;
		else if (node != NULL && read_option(r, o, node, (char *)base + o->offset))
			values[i] = node;
		else if (node == NULL && (o->flags & OPTION_REQUIRED) != 0 && !r->is_defaults)
			read_error(r, at->place, "is missing\n%s: %s", o->name, o->help);
		r->is_quiet = was_quiet;
		read_leave(r, mark);
	}
	return values;
}

void read_computed(
	struct reading *r, enum section_id id, void *base, const char *option, const char *text)
{
	const struct config_origin *origin = *(struct config_origin **)base;
	const struct section *s = schema_section(id);
	const struct option *o = schema_find(s, option);
	struct yaml_node **value = &origin->values[o - s->options];
	bool was_quiet = r->is_quiet;
	r->is_quiet = true; /* it is only wrong where other options are */
	if (*value == NULL) {
		*value = yaml_new_scalar(r->pool, origin->level.place, bytes_str(text));
		(void)read_option(r, o, *value, (char *)base + o->offset);
	}
	r->is_quiet = was_quiet;
}

/* ---- brokers, databases, consumers --------------------------------------------------------- */

/* Reads a section into a struct that begins with its origin. */
static void read_origin(
	struct reading *r, enum section_id id, const char *name, const struct level *at, void *base)
{
	struct arena *memory = &r->pool->memory;
	struct config_origin *origin = arena_alloc(memory, sizeof *origin);
	*origin =
		(struct config_origin){*at, r->pool, arena_printf(memory, "%s", buf_str(&r->path)),
			arena_printf(memory, "%s", name), read_section(r, id, at, base)};
	*(struct config_origin **)base = origin;
}

/* Adds a broker, database or consumer to its list in the configuration, which is sorted by name. */
static void add_section(
	struct reading *r, enum section_id id, const char *name, const struct level *at)
{
	const struct section *section = schema_section(id);
	struct named {
		struct config_origin *origin;
		char *name;
	} *new = arena_zalloc(&r->pool->memory, section->size);
	struct {
		struct named **items;
		size_t n;
	} list;
	void *field = (char *)r->config + section->list;
	read_origin(r, id, name, at, new);
	new->name = new->origin->name;
	memcpy(&list, field, sizeof list);
	list.items = arena_grow(&r->pool->memory, list.items, list.n);
	size_t i = list.n++;
	for (; i > 0 && strcmp(list.items[i - 1]->name, name) > 0; i--)
		list.items[i] = list.items[i - 1];
	list.items[i] = new;
	memcpy(field, &list, sizeof list);
	if (id == SECTION_BROKER)
		check_broker(r, (struct config_broker *)new);
	if (id == SECTION_CONSUMER)
		check_consumer(r, (struct config_consumer *)new);
}

/* A map of names to sections. */
static void read_many(struct reading *r, const struct yaml_node *map, struct yaml_node *defaults,
	enum section_id id)
{
	bool is_empty = map->kind == NODE_NULL || (map->kind == NODE_MAP && map->n == 0);
	if (!map->is_broken && (is_empty || map->kind != NODE_MAP))
		read_error(r, map->place, "%s\nwrite a name, and its options indented below it",
			is_empty ? "is empty" : "must be a map of names");
	for (size_t i = 0; map->kind == NODE_MAP && i < map->n; i++) {
		const struct yaml_node *key = map->keys[i];
		struct level at = {map->items[i], defaults, key->place};
		if (!key->is_broken && !scalar_is_name(key->text))
			read_error(r, key->place, ": \"%s\" cannot be a name\n" SCALAR_NAME_HINT,
				diag_quoted(&r->pool->memory, key->text));
		size_t mark = read_enter(r, key->text);
		add_section(r, id, key->text, &at);
		read_leave(r, mark);
	}
}

/* `broker:` or `brokers:`.  Without both there is one with default options, but none in a role. */
static void read_one_or_many(struct reading *r, const struct yaml_node *root, const char *one,
	const char *many, enum section_id id)
{
	struct yaml_node *single = yaml_find(root, one), *map = yaml_find(root, many);
	struct level at = {single, NULL, yaml_key_place(root, one)};
	if (single != NULL && map != NULL)
		diag_add(r->diags, yaml_key_place(root, many),
			"\"%s\" and \"%s\" exclude each other\n"
			"put the single one into \"%s\", under the name default",
			one, many, many);
	size_t mark = read_enter(r, map != NULL ? many : one);
	if (map != NULL)
		read_many(r, map, NULL, id);
	else if (single != NULL || !r->is_role)
		add_section(r, id, "default", &at);
	read_leave(r, mark);
}

/* Values in defaults are wrong or right by themselves, whether a consumer uses them or not. */
static void check_defaults(struct reading *r, struct yaml_node *defaults)
{
	struct config_consumer c = {0};
	struct level at = {defaults, NULL, defaults->place};
	size_t mark = read_enter(r, "defaults");
	r->is_defaults = true;
	read_origin(r, SECTION_CONSUMER, "", &at, &c);
	check_rules(r, &c);
	r->is_defaults = false;
	read_leave(r, mark);
	key_rule_done(&c.key);
	key_rule_done(&c.fingerprint);
	order_rule_done(&c.order);
}

static void set_runtime_directory(struct reading *r, const char *directory)
{
	AUTO(free) char *service = service_name(directory);
	AUTO(free) char *text = service_runtime_directory(service != NULL ? service : "inboxd");
	read_computed(r, SECTION_TOP, r->config, "runtime_directory", text);
}

void build_config(struct reading *r, struct yaml_node *root)
{
	struct yaml_node *defaults = yaml_find(root, "defaults");
	const struct yaml_node *consumers = yaml_find(root, "consumers");
	const struct config *c = r->config;
	struct level at = {root, NULL, root->place};
	bool has_work = r->is_role || consumers != NULL;
	read_origin(r, SECTION_TOP, "", &at, r->config);
	set_runtime_directory(r, root->place.file->directory);
	read_one_or_many(r, root, "broker", "brokers", SECTION_BROKER);
	read_one_or_many(r, root, "database", "databases", SECTION_DATABASE);
	check_web(r);
	check_traces(r);
	if (defaults != NULL)
		check_defaults(r, defaults);
	size_t mark = read_enter(r, "consumers");
	if (consumers != NULL)
		read_many(r, consumers, defaults, SECTION_CONSUMER);
	check_identities(r);
	for (size_t i = 0; i < c->n_databases; i++)
		has_work = has_work || c->databases[i]->outbox; /* which is published */
	if (!has_work)
		read_error(r, root->place,
			"is missing\nconsumers: the consumers, by name; at least one");
	read_leave(r, mark);
}
