/* SPDX-License-Identifier: MIT */
/* Gives JSON, headers, rows and options to plugins as trees. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "config/yaml.h"
#include "host/values/column.h"

#include <inttypes.h>

enum { MOST_HEADER_DEPTH = 64 };

const struct inboxd_tree tree_of_failure, tree_of_no_row = {.name = {"", 0}};

static const struct inboxd_tree *remember(
	struct host *h, const struct inboxd_tree *tree, enum tree_origin origin)
{
	const struct tree_root root = {tree, origin};
	buf_add(&h->entry.roots, &root, sizeof root);
	return tree;
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static const struct inboxd_tree *parse(
	struct inboxd_call *call, struct bytes text, enum tree_origin origin)
{
	struct host *h = call->host;
	const size_t most = most_nodes(h);
	const char *what = origin == TREE_OF_BODY ? "the body" : "a string";
	size_t room = most - h->entry.n_nodes;
	const struct inboxd_tree *tree =
		tree_parse(text, &h->entry.arena, &h->entry.scratch, &room);
	struct json wrong;
	struct err why;
	h->entry.n_nodes = most - room;
	if (tree != NULL)
		return remember(h, tree, origin);
	if (room != 0 && !json_find_by(&(struct json_index){0}, text, "", &wrong))
		(void)err_set(&why, RC_REJECT, "%s is not JSON: %s at byte %zu%s", what, wrong.why,
			wrong.at,
			origin == TREE_OF_BODY ? source_json_hint(call->item->message, text) : "");
	else
		(void)err_set(&why, RC_REJECT,
			"%s has more than %zu JSON values: raise worker.memory_max", what, most);
	/* A bad body is not a mistake of the plugin, so it gets no backtrace. */
	if (origin == TREE_OF_BODY)
		call_refuse_finally(call, "%s", why.text);
	else
		(void)call_refuse_value(call, &why);
	return &tree_of_failure;
}

const struct inboxd_tree *lend_json_tree(struct inboxd_call *call, struct inboxd_value text)
{
	const struct source_message *sm = call->item->message;
	struct bytes body;
	struct err err;
	if (text.data != NULL)
		return parse(call,
			arena_copy(&call->host->entry.arena, bytes_of(text.data, text.size)),
			TREE_OF_TEXT);
	if (call->tree != NULL)
		return call->tree;
	if (!call_has_message(call)) {
		(void)call_misuse(call, "there is no body here; in handle_batch use batch_item");
		return &tree_of_failure;
	}
	if (source_body(&source_of_decoded_body, sm, &body, &err) == SOURCE_PRESENT)
		return call->tree = parse(call, body, TREE_OF_BODY);
	call->item->is_too_large = sm->body.state == BODY_TOO_LARGE;
	call_refuse_finally(call, "%s", err.text);
	return &tree_of_failure;
}

/* ---- headers --------------------------------------------------------------------------------- */

static void fill_field(
	struct arena *memory, struct inboxd_tree *to, const struct field *f, int depth);

/* A table or array that is malformed, or nested too deeply, is invalid. */
static void fill_fields(struct arena *memory, struct inboxd_tree *to, struct bytes content,
	bool is_array, int depth)
{
	struct reader r = reader_of(content);
	struct field f;
	uint32_t n = 0;
	while (field_next(&r, is_array, &f))
		n++;
	to->kind = INBOXD_IS_INVALID;
	if (r.bad || depth == MOST_HEADER_DEPTH)
		return;
	struct inboxd_tree *items = tree_new_items(memory, n, NULL);
	r = reader_of(content);
	for (uint32_t i = 0; field_next(&r, is_array, &f); i++) {
		items[i] = (struct inboxd_tree){0};
		if (!is_array)
			items[i].name = value_of_bytes(arena_copy(memory, bytes_or_empty(f.name)));
		fill_field(memory, &items[i], &f, depth + 1);
	}
	to->items = items;
	to->count = n;
	to->kind = is_array ? INBOXD_IS_ARRAY : INBOXD_IS_OBJECT;
}

static void fill_field(
	struct arena *memory, struct inboxd_tree *to, const struct field *f, int depth)
{
	AUTO(buf) struct buf text = {0};
	if (f->kind == FIELD_ARRAY || f->kind == FIELD_TABLE)
		fill_fields(memory, to, f->content, f->kind == FIELD_ARRAY, depth);
	if (!field_text(f, &text))
		return;
	to->text = value_of_bytes(arena_copy(memory, bytes_or_empty(buf_bytes(&text))));
	if (f->kind == FIELD_STRING || f->kind == FIELD_BYTES)
		to->kind = f->kind == FIELD_STRING && utf8_is_valid(f->content) ? INBOXD_IS_STRING
										: INBOXD_IS_BYTES;
	else
		to->kind = f->kind == FIELD_BOOL ? INBOXD_IS_BOOL : INBOXD_IS_NUMBER;
}

const struct inboxd_tree *lend_header_tree(struct inboxd_call *call)
{
	struct arena *memory = &call->host->entry.arena;
	if (call->header_tree != NULL)
		return call->header_tree;
	if (!call_has_message(call)) {
		(void)call_misuse(
			call, "there are no headers here; in handle_batch use batch_item");
		return &tree_of_failure;
	}
	struct inboxd_tree *all = arena_zalloc(memory, sizeof *all);
	fill_fields(memory, all, call->item->message->props.value[PROP_HEADERS], false, 0);
	return call->header_tree = remember(call->host, all, TREE_OF_HEADERS);
}

/* ---- rows ------------------------------------------------------------------------------------ */

/* If several columns have the same name, none of them keeps it, so that a plugin cannot read the
 * wrong one. */
static struct inboxd_tree *describe_columns(
	struct arena *memory, const struct db_result *result, const struct db_type **types)
{
	const size_t n = db_result_columns(result);
	struct inboxd_tree *columns = arena_alloc(memory, n * sizeof *columns);
	for (size_t i = 0; i < n; i++) {
		columns[i] = column_blank(memory, types[i]);
		columns[i].name = inboxd_text(db_result_name(result, i));
		for (size_t k = 0; k < i; k++)
			if (strcmp(db_result_name(result, k), db_result_name(result, i)) == 0)
				columns[i].name = columns[k].name = inboxd_text("");
	}
	return columns;
}

const struct inboxd_tree *trees_of_rows(
	struct inboxd_call *call, const struct inboxd_rows *rows, const struct db_type **types)
{
	struct arena *memory = &call->host->entry.arena;
	const uint32_t n = lend_rows_count(rows), width = lend_rows_columns(rows);
	struct inboxd_tree *all = arena_alloc(memory, sizeof *all);
	struct inboxd_tree *records = tree_new_items(memory, n, NULL);
	const struct inboxd_tree *columns =
		n != 0 ? describe_columns(memory, rows->result, types) : NULL;
	*all = (struct inboxd_tree){.items = records, .count = n, .kind = INBOXD_IS_ARRAY};
	for (uint32_t i = 0; i < n; i++) {
		struct inboxd_tree *row = tree_new_items(memory, width, NULL);
		for (uint32_t k = 0; k < width; k++) {
			row[k] = columns[k];
			column_fill(memory, &row[k], db_result_value(rows->result, i, k));
		}
		records[i] = (struct inboxd_tree){
			.items = row, .count = width, .kind = INBOXD_IS_RECORD};
	}
	return remember(call->host, all, TREE_OF_ROWS);
}

/* Each column that is not a number, a bool or bytes is a string. */
const struct inboxd_tree *lend_rows_tree(struct inboxd_call *call, const struct inboxd_rows *rows)
{
	static const struct db_type string = {DB_FORM_TEXT};
	const uint32_t width = lend_rows_columns(rows);
	const struct db_type **types =
		arena_alloc(&call->host->entry.arena, width * sizeof(void *));
	for (uint32_t i = 0; i < width; i++) {
		const struct db_type *type = db_type_find(NULL, db_result_type(rows->result, i));
		types[i] = type != NULL && type->form != DB_FORM_JSON ? type : &string;
	}
	return trees_of_rows(call, rows, types);
}

bool trees_open_column(struct inboxd_call *call, const struct inboxd_tree *node)
{
	struct host *h = call->host;
	struct err why;
	if (!column_is_closed(node))
		return true;
	size_t room = most_nodes(h) - h->entry.n_nodes;
	if (column_open(&h->entry.arena, UNCONST(node), &room)) {
		h->entry.n_nodes = most_nodes(h) - room;
		return true;
	}
	(void)err_set(&why, RC_REJECT,
		"a column is nested too deeply, or has more than %zu values: raise "
		"worker.memory_max",
		most_nodes(h));
	(void)call_refuse_value(call, &why);
	return false;
}

/* ---- options --------------------------------------------------------------------------------- */

static void fill_option(struct arena *memory, struct inboxd_tree *to, const struct inboxd_option *o,
	uint32_t flags, const struct yaml_node *node);

static void fill_record(struct arena *memory, struct inboxd_tree *to,
	const struct inboxd_option *options, const struct yaml_node *map)
{
	while (options != NULL && options[to->count].name != NULL)
		to->count++;
	struct inboxd_tree *items = tree_new_items(memory, to->count, NULL);
	for (uint32_t i = 0; options != NULL && i < to->count; i++) {
		const struct inboxd_option *o = &options[i];
		items[i] = (struct inboxd_tree){.name = inboxd_text(o->name)};
		fill_option(memory, &items[i], o, o->flags, yaml_find(map, o->name));
	}
	to->items = items;
	to->kind = INBOXD_IS_RECORD;
}

static void fill_scalar(
	struct arena *memory, struct inboxd_tree *to, uint32_t type, const struct yaml_node *node)
{
	to->kind = INBOXD_IS_STRING;
	to->text = inboxd_text(node->secret != NULL ? node->secret : node->text);
	if (type == INBOXD_BOOLEAN) {
		to->kind = INBOXD_IS_BOOL;
		to->text = inboxd_text(node->number != 0 ? "true" : "false");
	} else if (type == INBOXD_NUMBER || type == INBOXD_DURATION || type == INBOXD_SIZE) {
		to->kind = INBOXD_IS_NUMBER;
		to->text = inboxd_text(arena_printf(memory, "%" PRId64, node->number));
	}
}

/* A list or map that is not set is empty, and any other such option is null. */
static void fill_option(struct arena *memory, struct inboxd_tree *to, const struct inboxd_option *o,
	uint32_t flags, const struct yaml_node *node)
{
	if ((flags & (INBOXD_LIST | INBOXD_MAP)) != 0) {
		const bool is_map = (flags & INBOXD_MAP) != 0;
		const size_t n = node != NULL ? node->n : 0;
		struct inboxd_tree *items = tree_new_items(memory, n, NULL);
		for (size_t i = 0; i < n; i++) {
			items[i] = (struct inboxd_tree){
				.name = inboxd_text(is_map ? node->keys[i]->text : NULL)};
			fill_option(memory, &items[i], o, 0, node->items[i]);
		}
		to->items = items;
		to->count = (uint32_t)n;
		to->kind = is_map ? INBOXD_IS_OBJECT : INBOXD_IS_ARRAY;
		/* The options outlast all callbacks, but an index that lend_read makes would be
		 * freed after one.  So it is made here. */
		if (is_map)
			tree_branch_of(to)->index = tree_index(to, memory);
	} else if (o->type == INBOXD_OPTIONS && node != NULL) {
		fill_record(memory, to, o->options, node);
	} else if (node != NULL) {
		fill_scalar(memory, to, o->type, node);
	}
}

const struct inboxd_tree *lend_option_tree(struct inboxd_call *call)
{
	struct plugin *p = call->host->plugin;
	if (p->option_tree.kind != INBOXD_IS_RECORD)
		fill_record(&p->memory, &p->option_tree, p->handler->options, p->route->options);
	return &p->option_tree;
}
