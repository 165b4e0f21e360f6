/* SPDX-License-Identifier: MIT */
/* Reads the options of a section, including lists and maps, whose items may be sections again. */
#include "base/fd.h"
#include "config/read.h"

#include <strings.h>

/* Reads a node into a field of the type that enum option_type names; the pool owns the strings.  A
 * wrong value is reported, leaves the field unchanged, and makes the function return false. */
typedef bool read_field(
	struct reading *r, const struct option *o, struct yaml_node *node, void *field);

/* ---- items --------------------------------------------------------------------------------- */

static bool read_sqlstate(
	struct reading *r, const struct option *o, struct yaml_node *node, void *item)
{
	static const char *const words[] = {
		[RC_OK] = "done", [RC_RETRY] = "retry", [RC_REJECT] = "reject", "wait"};
	enum { N_WORDS = sizeof words / sizeof words[0] };
	struct config_sqlstate *ret = item;
	const char *state = r->key->text;
	size_t n = strspn(state, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ");
	(void)o;
	if (r->key->is_broken || node->is_broken)
		return false;
	if (state[n] != '\0' || (n != 2 && n != 5))
		return read_error(r, r->key->place,
			"is not an SQLSTATE\n"
			"five digits and capitals (23505), or two for a whole class (23)");
	if (state[0] == '0' && state[1] <= '2')
		return read_error(r, r->key->place,
			"is not the SQLSTATE of an error\n"
			"classes 00, 01 and 02 are success, warnings and \"no data\"");
	for (n = 0; n < N_WORDS && strcasecmp(node->text, words[n]) != 0; n++)
		continue;
	if (n == N_WORDS)
		return read_error(r, node->place,
			"must be retry, wait, reject or done\n"
			"retry: the error may be temporary; wait: something is still to come; "
			"reject: this message can never succeed; "
			"done: its work is already done");
	node->text = arena_printf(&r->pool->memory, "%s", words[n]);
	ret->waits = n == N_WORDS - 1;
	ret->rc = ret->waits ? RC_RETRY : (enum rc)n;
	(void)stpcpy(ret->state, state);
	return true;
}

/* Reads an argument of a queue.  An unquoted value is an integer, a boolean or a string by its
 * form, and is refused if other YAML parsers could disagree about its type. */
static bool read_argument(
	struct reading *r, const struct option *o, struct yaml_node *node, void *item)
{
	struct config_argument *ret = item;
	const char *name = r->key->text, *text = node->text;
	if (node->is_broken || r->key->is_broken)
		return false;
	if (strcmp(name, "x-queue-type") == 0)
		return read_error(r, r->key->place, "is not allowed here\nwrite topology.type");
	if (strlen(name) > 128)
		return read_error(r, r->key->place,
			"is too long for the name of an argument\n"
			"at most 128 bytes are possible");
	if (node->kind != NODE_SCALAR)
		return read_error(r, node->place,
			"must be a string, an integer, true or false, not %s\n"
			"put a string that begins with a bracket or a brace in quotes",
			node->kind == NODE_NULL ? "nothing" : read_quote(r, o, node));
	ret->name = r->key->text;
	const char *error = node->is_quoted ? "" : scalar_integer(text, &ret->integer);
	bool is_true = !node->is_quoted && strcasecmp(text, "true") == 0;
	node->is_literal =
		error == NULL || is_true || (!node->is_quoted && strcasecmp(text, "false") == 0);
	if (error == NULL) {
		ret->kind = ARGUMENT_INTEGER;
	} else if (node->is_literal) {
		ret->kind = ARGUMENT_BOOL;
		ret->integer = is_true;
		node->text = arena_printf(&r->pool->memory, "%s", is_true ? "true" : "false");
	} else if (error[0] == '\0' && (node->is_quoted || !scalar_is_word_of_yaml(text))) {
		ret->kind = ARGUMENT_STRING;
		ret->string = node->text;
	} else {
		return read_error(r, node->place,
			"could be a string, a number or a boolean\n"
			"write a decimal integer, true or false; put \"%s\" in quotes if a string "
			"is meant",
			node->written != NULL ? "…" : diag_quoted(&r->pool->memory, text));
	}
	return true;
}

static bool read_named(
	struct reading *r, const struct option *o, struct yaml_node *node, void *item)
{
	struct config_named *ret = item;
	if (r->key->is_broken)
		return false;
	if (!scalar_is_name(r->key->text))
		return read_error(r, r->key->place, "is not a valid name\n" SCALAR_NAME_HINT);
	ret->name = r->key->text;
	return read_value(r, o, node, &ret->source);
}

static bool read_binding(
	struct reading *r, const struct option *o, struct yaml_node *node, void *item)
{
	struct level at = {.own = node, .place = node->place};
	(void)o;
	(void)read_section(r, SECTION_BINDING, &at, item);
	return true;
}

/* ---- lists and maps ------------------------------------------------------------------------ */

static const struct list {
	enum node_kind kind; /* NODE_SCALAR accepts a list of strings, or a single string. */
	read_field *read;
	enum option_type type; /* Gives the type as which read_value reads each item. */
	size_t size;           /* Gives the size of one item in bytes. */
	size_t most;           /* Limits the number of items in the list. */
	const char *hint;
} lists[OPTION_TYPE_COUNT] = {
	[OPTION_PATHS] = {NODE_SCALAR, read_value, OPTION_DIRECTORY, sizeof(char *), 100},
	[OPTION_TEXTS] = {NODE_SCALAR, read_value, OPTION_TEXT, sizeof(char *), SIZE_MAX},
	[OPTION_URIS] = {NODE_SCALAR, read_value, OPTION_URI, sizeof(char *), 100},
	[OPTION_SOURCES] = {NODE_SCALAR, read_value, OPTION_SOURCE, sizeof(char *),
		KEY_SOURCES_MAX},
	[OPTION_DURATIONS] = {NODE_LIST, read_value, OPTION_DURATION, sizeof(uint32_t), 100,
		"write it in brackets: [10s, 1m, 10m]"},
	[OPTION_SQLSTATES] = {NODE_MAP, read_sqlstate, 0, sizeof(struct config_sqlstate), SIZE_MAX,
		"as in {P0001: reject, 23: retry, 23505: done}"},
	[OPTION_NAMED_SOURCES] = {NODE_MAP, read_named, OPTION_SOURCE, sizeof(struct config_named),
		KEY_SOURCES_MAX, "as in {order: json:/id}"},
	[OPTION_ARGUMENTS] = {NODE_MAP, read_argument, 0, sizeof(struct config_argument), SIZE_MAX,
		"as in {x-max-length: 100000}"},
	[OPTION_BINDINGS] = {NODE_LIST, read_binding, 0, sizeof(struct config_binding), SIZE_MAX,
		"as in [{exchange: pay, routing_key: \"capture.#\"}]"},
};

static bool is_tls(const char *uri)
{
	return strncmp(uri, "amqps", 5) == 0;
}

/* Checks the last string of a list against the strings before it. */
static bool check_last(struct reading *r, const struct option *o, const struct yaml_node *node,
	const struct string_list *list)
{
	const char *last = list->items[list->n - 1];
	for (size_t i = 0; i + 1 < list->n; i++) {
		if (o->type == OPTION_PATHS && strcmp(list->items[i], last) == 0)
			return read_error(r, node->place,
				"names a directory twice\n"
				"each handler in it would be found twice; remove one of the two");
		if (o->type == OPTION_URIS && is_tls(list->items[i]) != is_tls(last))
			return read_error(r, node->place,
				"mixes amqp:// and amqps://\n"
				"a broker is reached with TLS or without; there is no fallback");
	}
	return true;
}

static bool read_list(
	struct reading *r, const struct option *o, struct yaml_node *node, void *field)
{
	const struct list *l = &lists[o->type];
	bool has_texts = l->kind == NODE_SCALAR, is_one = has_texts && node->kind != NODE_LIST;
	struct yaml_node **items = is_one ? &node : node->items;
	struct string_list array = {.n = 0}; /* All list types have the layout of string_list. */
	struct option item = *o;
	size_t n = is_one ? 1 : node->n, n_good = 0;
	if (node->is_broken || (node->kind == NODE_NULL && o->def == NULL) ||
		(is_one && !read_is_scalar(r, o, node)))
		return false;
	if (!has_texts && node->kind != l->kind)
		return read_must_be(r, o, node, l->hint);
	if (n > l->most || (has_texts && n == 0))
		return read_error(r, node->place, "has %zu items\nfrom %d to %zu are possible", n,
			has_texts, l->most);
	array.items = arena_zalloc(&r->pool->memory, n * l->size);
	item.type = l->type;
	for (size_t i = 0; i < n; i++) {
		size_t mark = r->path.size;
		r->key = node->kind == NODE_MAP ? node->keys[i] : NULL;
		if (r->key != NULL)
			(void)read_enter(r, r->key->text);
		if (l->read(r, &item, items[i], (char *)array.items + array.n * l->size)) {
			array.n++;
			n_good += !has_texts || check_last(r, o, items[i], &array);
		}
		read_leave(r, mark);
	}
	if (n_good == n)
		memcpy(field, &array, sizeof array);
	return n_good == n;
}

static bool read_option(
	struct reading *r, const struct option *o, struct yaml_node *node, void *field)
{
	return lists[o->type].read != NULL ? read_list(r, o, node, field)
					   : read_value(r, o, node, field);
}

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

void refuse_if(struct reading *r, const struct level *at, bool is_wrong, const char *option,
	const char *fmt, ...)
{
	const struct yaml_node *map = at->own;
	struct place place = at->place;
	char text[1400];
	if (!is_wrong)
		return;
	FORMAT_ARGUMENTS(text, fmt);
	AUTO(free) char *names = xstrdup(option);
	for (char *rest = names, *name;
		(name = strsep(&rest, ".")) != NULL && yaml_find(map, name) != NULL;) {
		place = yaml_key_place(map, name);
		map = yaml_find(map, name);
	}
	size_t mark = read_enter(r, option);
	read_error(r, place, "%s", text);
	read_leave(r, mark);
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
	if (map->kind != NODE_MAP) {
		const size_t n = strlen(prefix);
		AUTO(free) char *name = xstrndup(prefix, n - (n != 0));
		const struct option *first = n != 0 ? schema_find(s, name) : NULL;
		return read_error(r, map->place,
			"must be a map of options%s%s, not a %s\n"
			"write each option as \"name: value\", indented, on a line of its own",
			first != NULL ? " such as " : "", first != NULL ? first->name + n : "",
			map->kind == NODE_LIST ? "list" : "string");
	}
	for (size_t i = 0; i < map->n; i++) {
		const struct yaml_node *key = map->keys[i];
		AUTO(free) char *name = xasprintf("%s%s", prefix, key->text);
		/* Only errors and the manual write "batch.max"; a file must use a nested map. */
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

/* Merges a handler's `options` with those in `defaults:`, map by map.  Only the handler knows their
 * meaning, so host/api/options.c checks them later. */
static struct yaml_node *merge_options(
	struct reading *r, const struct option *o, const struct level *at)
{
	struct yaml_node *own = yaml_find(at->own, o->name);
	const struct yaml_node *defaults = yaml_find(at->defaults, o->name);
	struct place place = own != NULL ? yaml_key_place(at->own, o->name) : at->place;
	if (own != NULL && !own->is_broken && own->kind != NODE_MAP && own->kind != NODE_NULL)
		read_error(r, own->place,
			"must be a map, not %s\nthe handler's manual describes its options",
			own->kind == NODE_LIST ? "a list" : "a string");
	if (own == NULL || own->kind != NODE_MAP)
		own = yaml_new(r->pool, NODE_MAP, place);
	own->place = place;
	if (defaults != NULL && defaults->kind == NODE_MAP)
		yaml_merge(r->pool, own, defaults);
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
		/* Errors in inherited values were reported when `defaults:` was read. */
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

void read_origin(
	struct reading *r, enum section_id id, const char *name, const struct level *at, void *base)
{
	struct arena *memory = &r->pool->memory;
	struct config_origin *origin = arena_alloc(memory, sizeof *origin);
	*origin =
		(struct config_origin){*at, r->pool, arena_printf(memory, "%s", buf_str(&r->path)),
			arena_printf(memory, "%s", name), read_section(r, id, at, base)};
	*(struct config_origin **)base = origin;
}

void read_computed(
	struct reading *r, enum section_id id, void *base, const char *option, const char *text)
{
	const struct config_origin *origin = *(struct config_origin **)base;
	const struct section *s = schema_section(id);
	const struct option *o = schema_find(s, option);
	struct yaml_node **value = &origin->values[o - s->options];
	bool was_quiet = r->is_quiet;
	r->is_quiet = true; /* A computed value is wrong only after an error in another option. */
	if (*value == NULL) {
		*value = yaml_new_scalar(r->pool, origin->level.place, bytes_str(text));
		(void)read_option(r, o, *value, (char *)base + o->offset);
	}
	r->is_quiet = was_quiet;
}
