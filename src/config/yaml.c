/* SPDX-License-Identifier: MIT */
/* libyaml's events to nodes. */
#include "config/yaml.h"

#include "base/fd.h"
#include "config/scalar.h"
#include "config/text.h"

#include <search.h>
#include <yaml.h>

struct parsing {
	yaml_parser_t parser;
	yaml_event_t event;
	struct yaml_pool *pool;
	const struct diag_file *file;
	struct diags *diags;
	unsigned depth;
};

void yaml_pool_done(struct yaml_pool *pool)
{
	arena_done(&pool->memory);
	pool->files = NULL;
}

struct diag_file *yaml_add_file(
	struct yaml_pool *pool, const char *name, const char *directory, struct bytes text)
{
	struct diag_file *file = arena_zalloc(&pool->memory, sizeof *file);
	AUTO(buf) struct buf decoded = {0};
	const struct bytes utf16 =
		text_decode(text, &decoded) ? bytes_of(NULL, 0) : arena_copy(&pool->memory, text);
	text_unify_line_ends(&decoded);
	text = buf_bytes(&decoded);
	*file = (struct diag_file){.name = arena_printf(&pool->memory, "%s", name),
		.directory = arena_printf(&pool->memory, "%s", directory),
		.text = arena_zalloc(&pool->memory, text.size + 1),
		.size = text.size,
		.utf16 = utf16,
		.order = pool->files != NULL ? pool->files->order + 1 : 0,
		.next = pool->files};
	if (text.size != 0)
		memcpy(file->text, text.data, text.size);
	pool->files = file;
	return file;
}

struct yaml_node *yaml_new(struct yaml_pool *pool, enum node_kind kind, struct place place)
{
	struct yaml_node *node = arena_zalloc(&pool->memory, sizeof *node);
	node->kind = kind;
	node->place = place;
	node->text = arena_zalloc(&pool->memory, 1);
	return node;
}

struct yaml_node *yaml_new_scalar(struct yaml_pool *pool, struct place place, struct bytes text)
{
	struct yaml_node *node = yaml_new(pool, NODE_SCALAR, place);
	node->text = arena_printf(&pool->memory, "%.*s", (int)text.size, (const char *)text.data);
	return node;
}

void yaml_append(
	struct yaml_pool *pool, struct yaml_node *to, struct yaml_node *key, struct yaml_node *item)
{
	to->items = arena_grow(&pool->memory, to->items, to->n);
	if (to->kind == NODE_MAP) {
		to->keys = arena_grow(&pool->memory, to->keys, to->n);
		to->keys[to->n] = key;
	}
	to->items[to->n++] = item;
}

/* Index of a key; n if there is none. */
static size_t index_of(const struct yaml_node *map, const char *key)
{
	size_t i = 0;
	while (i < map->n && strcmp(map->keys[i]->text, key) != 0)
		i++;
	return i;
}

struct yaml_node *yaml_find(const struct yaml_node *map, const char *key)
{
	if (map == NULL || map->kind != NODE_MAP)
		return NULL;
	size_t i = index_of(map, key);
	return i < map->n ? map->items[i] : NULL;
}

struct yaml_node *yaml_at(
	struct yaml_node *root, const char *path, char separator, struct place *ret_place)
{
	struct yaml_node *node = root;
	AUTO(buf) struct buf name = {0};
	bool is_end = path[0] == '\0';
	if (ret_place != NULL)
		*ret_place = root->place;
	while (node != NULL && !is_end) {
		uint64_t i;
		buf_clear(&name);
		for (; *path != '\0' && *path != separator; path++) {
			uint8_t c = (uint8_t)*path;
			if (c == '~' && (path[1] == '0' || path[1] == '1'))
				c = *++path == '0' ? '~' : '/';
			buf_add_byte(&name, c);
		}
		is_end = *path++ == '\0';
		if (node->kind != NODE_LIST)
			node = yaml_find(node, buf_str(&name));
		else if (scalar_read(SCALAR_COUNT, buf_str(&name), &i) == NULL && i < node->n)
			node = node->items[i];
		else
			node = NULL;
		if (node != NULL && ret_place != NULL)
			*ret_place = node->place;
	}
	return node;
}

struct place yaml_key_place(const struct yaml_node *map, const char *key)
{
	size_t i = map->kind == NODE_MAP ? index_of(map, key) : map->n;
	return i < map->n ? map->keys[i]->place : map->place;
}

static struct place place_of(const struct parsing *p, yaml_mark_t mark)
{
	return (struct place){.file = p->file,
		.line = (uint32_t)mark.line + 1,
		.column = (uint32_t)mark.column + 1};
}

static bool next_event(struct parsing *p)
{
	yaml_event_delete(&p->event);
	if (yaml_parser_parse(&p->parser, &p->event) != 0)
		return true;
	if (p->parser.error == YAML_READER_ERROR)
		return diag_add(p->diags, (struct place){.file = p->file},
			"%s at byte %zu\nthe file begins as UTF-16; save it again, best as UTF-8",
			p->parser.problem, p->parser.problem_offset);
	text_syntax_error(p->diags, place_of(p, p->parser.problem_mark), p->parser.problem,
		place_of(p, p->parser.context_mark), p->parser.context);
	return false;
}

static struct yaml_node *take_scalar(struct parsing *p, struct place place)
{
	static const char *const nulls[] = {"", "~", "null", "Null", "NULL"};
	const char *text = (const char *)p->event.data.scalar.value;
	struct yaml_node *node = yaml_new_scalar(p->pool, place, bytes_str(text));
	node->is_quoted = p->event.data.scalar.style != YAML_PLAIN_SCALAR_STYLE;
	for (size_t i = 0; !node->is_quoted && i < sizeof nulls / sizeof nulls[0]; i++)
		if (strcmp(text, nulls[i]) == 0)
			node->kind = NODE_NULL;
	if (strlen(text) != p->event.data.scalar.length)
		node->is_broken = !diag_add(p->diags, node->place,
			"a string cannot contain a NUL character\n"
			"remove the \"\\0\"");
	return node;
}

/* Scalars, lists and maps begin with the same two fields. */
static void take_anchor_and_tag(struct parsing *p, struct yaml_node *node)
{
	const struct place place = node->place;
	if (p->event.data.scalar.anchor != NULL)
		node->anchor = arena_printf(&p->pool->memory, "%s", p->event.data.scalar.anchor);
	/* Their names are not quoted: a password may begin with "&" or "!". */
	if (node->anchor != NULL && node->kind == NODE_NULL && node->text[0] == '\0')
		node->is_broken = !diag_add(p->diags, place,
			"this anchor has no value\n"
			"a string that begins with \"&\" must be quoted");
	if (p->event.data.scalar.tag != NULL)
		diag_add(p->diags, place,
			"tags (\"!…\") are not read\n"
			"leave it out: a value is read as its option asks; "
			"a string that begins with \"!\" must be quoted");
}

static int by_text(const void *a, const void *b)
{
	return strcmp(((const struct yaml_node *)a)->text, ((const struct yaml_node *)b)->text);
}

static void keep_key(void *key)
{
	(void)key; /* the pool owns it */
}

/* By a search tree, because a map of a handler's options may have many thousand names. */
static void refuse_duplicates(struct parsing *p, const struct yaml_node *map)
{
	void *names = NULL;
	for (size_t i = 0; i < map->n; i++) {
		const struct yaml_node *key = map->keys[i], *const * first;
		if (key->is_broken)
			continue;
		if ((first = tsearch(key, &names, by_text)) == NULL)
			abort(); /* out of memory, as in xmalloc */
		if (*first != key)
			diag_add(p->diags, key->place,
				"\"%s\" is set twice\n"
				"it was set in line %u already; remove one of the two",
				diag_quoted(&p->pool->memory, key->text), (*first)->place.line);
	}
	tdestroy(names, keep_key);
}

static struct yaml_node *take_node(struct parsing *p);

/* A key that is a list, map or alias is an error; a broken scalar takes its place. */
static struct yaml_node *take_key(struct parsing *p)
{
	struct yaml_node *key = take_node(p);
	if (key == NULL || key->kind == NODE_SCALAR)
		return key;
	bool is_missing = key->kind == NODE_NULL && key->text[0] == '\0' && !key->is_broken;
	if (key->alias != NULL)
		diag_add(p->diags, key->place,
			"a key must be a string, not an alias\nwrite the name out");
	else if (is_missing)
		diag_add(p->diags, key->place,
			"a key is missing before the colon\n"
			"write \"name: value\"");
	else if (key->kind != NODE_NULL)
		diag_add(p->diags, key->place,
			"a key must be a string, not a %s\nwrite \"name: value\"",
			key->kind == NODE_LIST ? "list" : "map");
	key->kind = NODE_SCALAR;
	key->alias = NULL;
	key->is_broken = key->text[0] == '\0';
	return key;
}

/* The items of a list or map up to its end. */
static struct yaml_node *take_items(struct parsing *p, struct yaml_node *node)
{
	for (;;) {
		struct yaml_node *key = NULL;
		if (!next_event(p))
			return NULL;
		if (p->event.type == YAML_SEQUENCE_END_EVENT ||
			p->event.type == YAML_MAPPING_END_EVENT)
			break;
		if (node->kind == NODE_MAP && ((key = take_key(p)) == NULL || !next_event(p)))
			return NULL;
		struct yaml_node *item = take_node(p);
		if (item == NULL)
			return NULL;
		yaml_append(p->pool, node, key, item);
	}
	p->depth--;
	if (node->kind == NODE_MAP)
		refuse_duplicates(p, node);
	return node;
}

/* The node that begins with the current event; NULL when the text cannot be read on. */
static struct yaml_node *take_node(struct parsing *p)
{
	struct place place = place_of(p, p->event.start_mark);
	enum node_kind kind = p->event.type == YAML_SEQUENCE_START_EVENT ? NODE_LIST : NODE_MAP;
	if (p->event.type == YAML_ALIAS_EVENT) {
		struct yaml_node *node = yaml_new(p->pool, NODE_NULL, place);
		node->alias = arena_printf(&p->pool->memory, "%s", p->event.data.alias.anchor);
		return node;
	}
	const bool is_scalar = p->event.type == YAML_SCALAR_EVENT;
	struct yaml_node *node = is_scalar ? take_scalar(p, place) : yaml_new(p->pool, kind, place);
	take_anchor_and_tag(p, node);
	if (is_scalar)
		return node;
	if (p->depth++ < YAML_DEPTH_MAX)
		return take_items(p, node);
	diag_add(p->diags, place, "lists and maps are nested more than %d deep\nwrite it flatter",
		YAML_DEPTH_MAX);
	return NULL;
}

/* Nothing may follow the first document. */
static struct yaml_node *take_document(struct parsing *p)
{
	struct yaml_node *root = NULL;
	if (!next_event(p) || !next_event(p)) /* the stream, the document */
		return NULL;
	if (p->event.type != YAML_STREAM_END_EVENT &&
		(!next_event(p) || (root = take_node(p)) == NULL || !next_event(p) ||
			!next_event(p)))
		return NULL;
	if (p->event.type == YAML_DOCUMENT_START_EVENT)
		diag_add(p->diags, place_of(p, p->event.start_mark),
			"a second document begins here; only one is read\n"
			"remove the \"---\", or put the rest into a file of its own in conf.d");
	if (root == NULL ||
		(root->kind == NODE_NULL && root->text[0] == '\0' && root->alias == NULL))
		return yaml_new(
			p->pool, NODE_MAP, (struct place){.file = p->file, .line = 1, .column = 1});
	if (root->kind == NODE_MAP)
		return root;
	diag_add(p->diags, root->place,
		"the file must be a map of options, \"name: value\"\n"
		"a space must follow the colon after a name");
	return NULL;
}

struct yaml_node *yaml_parse(struct yaml_pool *pool, const struct diag_file *file, struct diags *d)
{
	struct parsing p = {.pool = pool, .file = file, .diags = d};
	if (!text_check(file, d))
		return NULL;
	if (yaml_parser_initialize(&p.parser) == 0)
		abort(); /* out of memory, as in xmalloc */
	const struct bytes input =
		file->utf16.size != 0 ? file->utf16 : bytes_of(file->text, file->size);
	yaml_parser_set_input_string(&p.parser, input.data, input.size);
	struct yaml_node *root = take_document(&p);
	yaml_event_delete(&p.event);
	yaml_parser_delete(&p.parser);
	return root;
}

static struct yaml_node *copy_of(struct yaml_pool *pool, const struct yaml_node *node)
{
	struct yaml_node *copy = arena_alloc(&pool->memory, sizeof *copy);
	*copy = *node;
	copy->n = 0;
	for (size_t i = 0; i < node->n; i++)
		yaml_append(pool, copy, node->keys != NULL ? node->keys[i] : NULL,
			copy_of(pool, node->items[i]));
	return copy;
}

void yaml_merge(struct yaml_pool *pool, struct yaml_node *into, const struct yaml_node *from)
{
	for (size_t i = 0; i < from->n; i++) {
		struct yaml_node *old = yaml_find(into, from->keys[i]->text);
		if (old == NULL)
			yaml_append(pool, into, from->keys[i], copy_of(pool, from->items[i]));
		else if (old->kind == NODE_MAP && from->items[i]->kind == NODE_MAP)
			yaml_merge(pool, old, from->items[i]);
	}
}

void yaml_remove(struct yaml_node *map, size_t index)
{
	for (map->n--; index < map->n; index++) {
		map->keys[index] = map->keys[index + 1];
		map->items[index] = map->items[index + 1];
	}
}

void yaml_override(struct yaml_pool *pool, struct yaml_node *into, const struct yaml_node *from)
{
	for (size_t i = 0; i < from->n; i++) {
		struct yaml_node *key = from->keys[i], *item = from->items[i];
		const size_t at = index_of(into, key->text);
		struct yaml_node *old = at < into->n ? into->items[at] : NULL;
		if (old == NULL) {
			yaml_append(pool, into, key, copy_of(pool, item));
		} else if (item->kind == NODE_NULL && item->text[0] != '\0') {
			yaml_remove(into, at);
		} else if (old->kind == NODE_MAP &&
			(item->kind == NODE_MAP || item->kind == NODE_NULL)) {
			yaml_override(pool, old, item);
		} else {
			into->keys[at] = key;
			into->items[at] = copy_of(pool, item);
		}
	}
}

struct place yaml_place_in(const struct yaml_node *scalar, size_t offset)
{
	struct place place = scalar->place;
	const char *written = scalar->written != NULL ? scalar->written : scalar->text;
	struct bytes line = diag_line(place.file, place.line);
	const uint8_t *p = line.data, *end = line.data + line.size;
	uint32_t code;
	for (uint32_t i = 1; i < place.column && p < end; i++)
		p += diag_step(p, (size_t)(end - p), &code);
	if (offset == 0)
		return place;
	uint32_t quote = scalar->is_quoted && p < end ? 1 : 0;
	p += quote;
	if ((size_t)(end - p) < offset || memcmp(p, written, offset) != 0)
		return place;
	const uint8_t *stop = p + offset;
	for (place.column += quote; p < stop; place.column++)
		p += diag_step(p, (size_t)(stop - p), &code);
	return place;
}

const char *yaml_find_unset(const struct yaml_node *node)
{
	const char *unset = node != NULL ? node->unset : NULL;
	for (size_t i = 0; node != NULL && unset == NULL && i < node->n; i++)
		unset = yaml_find_unset(node->items[i]);
	return unset;
}

bool yaml_equal(const struct yaml_node *a, const struct yaml_node *b)
{
	if (b == NULL || a->kind != b->kind || a->n != b->n || strcmp(a->text, b->text) != 0)
		return false;
	for (size_t i = 0; i < a->n; i++)
		if (!yaml_equal(a->items[i],
			    a->kind == NODE_MAP ? yaml_find(b, a->keys[i]->text) : b->items[i]))
			return false;
	return true;
}
