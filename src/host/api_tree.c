/* SPDX-License-Identifier: MIT */
/* Gives JSON, rows and options to plugins as trees, and says where a tree is not as expected. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "config/yaml.h"
#include "host/tree.h"

#include <inttypes.h>

enum { BYTES_FOR_A_NODE = 256, NAMES_SHOWN = 20 };
enum { OID_BOOL = 16, OID_BYTEA = 17 };

static const struct inboxd_tree no_tree;

static const struct inboxd_tree *remember(
	struct host *h, const struct inboxd_tree *tree, enum tree_origin origin)
{
	const struct tree_root root = {tree, origin};
	buf_add(&h->entry.roots, &root, sizeof root);
	return tree;
}

/* The statement's error comes first, because its empty result may have misled the plugin. */
static void refuse(struct inboxd_call *call, const struct err *why)
{
	if (!lend_is_failed(call))
		call_refuse_read(call, why);
	else if (call->later_refusal == NULL)
		call->later_refusal = memcpy(
			arena_alloc(&call->host->entry.arena, sizeof *why), why, sizeof *why);
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static const struct inboxd_tree *parse(
	struct inboxd_call *call, struct bytes text, enum tree_origin origin)
{
	struct host *h = call->host;
	const size_t most = h->consumer->memory_max / BYTES_FOR_A_NODE;
	const char *what = origin == TREE_OF_BODY ? "the body" : "a text";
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
			wrong.at, origin == TREE_OF_BODY ? source_json_hint(text) : "");
	else
		(void)err_set(&why, RC_REJECT,
			"%s has more than %zu JSON values: raise worker.memory_max", what, most);
	refuse(call, &why);
	if (call->later_refusal == NULL && origin == TREE_OF_TEXT)
		call_attach_backtrace(call);
	return &no_tree;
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
		return &no_tree;
	}
	if (source_body(&source_of_decoded_body, sm, &body, &err) == SOURCE_PRESENT)
		return call->tree = parse(call, body, TREE_OF_BODY);
	call->item->is_too_large = sm->body.state == BODY_TOO_LARGE;
	call_refuse_finally(call, "%s", err.text);
	return &no_tree;
}

/* ---- rows ------------------------------------------------------------------------------------ */

static uint32_t kind_of_type(uint32_t oid)
{
	/* These are int8, int2, int4, oid, float4, float8 and numeric. */
	static const uint32_t numbers[] = {20, 21, 23, 26, 700, 701, 1700};
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
		if (oid == numbers[i])
			return INBOXD_IS_NUMBER;
	return oid == OID_BOOL     ? INBOXD_IS_BOOL
		: oid == OID_BYTEA ? INBOXD_IS_BYTES
				   : INBOXD_IS_STRING;
}

/* Columns with the same name lose it, so that a plugin cannot read the wrong one. */
static struct inboxd_tree *describe_columns(struct arena *memory, const struct db_result *result)
{
	const size_t n = db_result_columns(result);
	struct inboxd_tree *columns = arena_zalloc(memory, n * sizeof *columns);
	for (size_t i = 0; i < n; i++) {
		columns[i].name = inboxd_text(db_result_name(result, i));
		columns[i].kind = kind_of_type(db_result_type(result, i));
		for (size_t k = 0; k < i; k++)
			if (strcmp(db_result_name(result, k), db_result_name(result, i)) == 0)
				columns[i].name = columns[k].name = inboxd_text("");
	}
	return columns;
}

static void fill_column(struct arena *memory, struct inboxd_tree *column, struct bytes v)
{
	column->text = (struct inboxd_value){(const char *)v.data, v.size};
	if (v.data == NULL) {
		column->kind = INBOXD_IS_NULL;
	} else if (column->kind == INBOXD_IS_BOOL) {
		column->text = inboxd_text(v.data[0] == 't' ? "true" : "false");
	} else if (column->kind == INBOXD_IS_BYTES &&
		(v.size < 2 || memcmp(v.data, "\\x", 2) != 0)) {
		column->kind =
			INBOXD_IS_STRING; /* The handler has asked for another bytea_output. */
	} else if (column->kind == INBOXD_IS_BYTES) {
		const size_t n = v.size / 2 - 1;
		char *bytes = arena_zalloc(memory, n + 1);
		for (size_t i = 0; i < n; i++)
			bytes[i] = (char)(hex_value(v.data[2 * i + 2]) * 16 +
				hex_value(v.data[2 * i + 3]));
		column->text = (struct inboxd_value){bytes, n};
	}
}

const struct inboxd_tree *lend_rows_tree(struct inboxd_call *call, const struct inboxd_rows *rows)
{
	struct arena *memory = &call->host->entry.arena;
	const uint32_t n = lend_rows_count(rows), width = lend_rows_columns(rows);
	struct inboxd_tree *all = arena_zalloc(memory, (1 + (size_t)n) * sizeof *all);
	const struct inboxd_tree *columns = n != 0 ? describe_columns(memory, rows->result) : NULL;
	all[0] = (struct inboxd_tree){.items = all + 1, .count = n, .kind = INBOXD_IS_ARRAY};
	for (uint32_t i = 0; i < n; i++) {
		struct inboxd_tree *row = arena_alloc(memory, width * sizeof *row);
		for (uint32_t k = 0; k < width; k++) {
			row[k] = columns[k];
			fill_column(memory, &row[k], db_result_value(rows->result, i, k));
		}
		all[1 + i] = (struct inboxd_tree){
			.items = row, .count = width, .kind = INBOXD_IS_RECORD};
	}
	return remember(call->host, all, TREE_OF_ROWS);
}

/* ---- options --------------------------------------------------------------------------------- */

static void fill_option(struct arena *memory, struct inboxd_tree *to, const struct inboxd_option *o,
	uint32_t flags, const struct yaml_node *node);

static void fill_record(struct arena *memory, struct inboxd_tree *to,
	const struct inboxd_option *options, const struct yaml_node *map)
{
	while (options != NULL && options[to->count].name != NULL)
		to->count++;
	struct inboxd_tree *items = arena_zalloc(memory, to->count * sizeof *items);
	for (uint32_t i = 0; options != NULL && i < to->count; i++) {
		const struct inboxd_option *o = &options[i];
		items[i].name = inboxd_text(o->name);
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
		struct inboxd_tree *items = arena_zalloc(memory, n * sizeof *items);
		for (size_t i = 0; i < n; i++) {
			items[i].name = inboxd_text(is_map ? node->keys[i]->text : NULL);
			fill_option(memory, &items[i], o, 0, node->items[i]);
		}
		to->items = items;
		to->count = (uint32_t)n;
		to->kind = is_map ? INBOXD_IS_OBJECT : INBOXD_IS_ARRAY;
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

/* ---- what is not as expected ----------------------------------------------------------------- */

/* Appends the way from `from` to the node, as a JSON pointer. */
static bool add_path(
	struct buf *out, const struct inboxd_tree *from, const struct inboxd_tree *node)
{
	const size_t before = out->size;
	for (uint32_t i = 0; from != node && i < from->count; i++) {
		const struct inboxd_tree *item = &from->items[i];
		if (item != node && item->count == 0)
			continue;
		if (from->kind == INBOXD_IS_ARRAY)
			buf_addf(out, "/%u", i);
		else
			buf_addf(out, "/%.100s", item->name.data);
		if (add_path(out, item, node))
			return true;
		out->size = before;
	}
	return from == node;
}

/* The names in a JSON text may be personal data, so `logged` does not get them.  Returns whether
 * the node is in one of the trees. */
static bool describe_place(const struct host *h, const struct inboxd_tree *node, struct buf *stored,
	struct buf *logged)
{
	static const char *const origins[] = {[TREE_OF_BODY] = "the body",
		[TREE_OF_TEXT] = "the JSON text",
		[TREE_OF_ROWS] = "the result",
		[TREE_OF_OPTIONS] = "the options"};
	const struct tree_root *roots = (const void *)h->entry.roots.data;
	const size_t n = h->entry.roots.size / sizeof *roots;
	for (size_t i = 0; i <= n; i++) {
		const struct tree_root root = i < n
			? roots[i]
			: (struct tree_root){&h->plugin->option_tree, TREE_OF_OPTIONS};
		if (!add_path(stored, root.tree, node))
			continue;
		const bool is_inside = stored->size != 0;
		buf_addf(stored, "%s%s", is_inside ? " of " : "", origins[root.origin]);
		if (is_inside && root.origin <= TREE_OF_TEXT)
			buf_addf(logged, "a value of %s", origins[root.origin]);
		else
			buf_add_str(logged, buf_str(stored));
		return true;
	}
	buf_add_str(stored, "a missing value");
	buf_add_str(logged, "a missing value");
	return false;
}

static void describe_lack(struct buf *out, const struct inboxd_tree *node, const char *name)
{
	if (node->kind == INBOXD_IS_ARRAY) {
		buf_addf(out, "has no element %.100s; its length is %u", name, node->count);
		return;
	}
	buf_addf(out, "has no member \"%.100s\"", name);
	for (uint32_t i = 0; node->kind == INBOXD_IS_RECORD && i < node->count && i < NAMES_SHOWN;
		i++)
		buf_addf(out, "%s%s", i == 0 ? ", only " : ", ",
			node->items[i].name.size != 0 ? node->items[i].name.data
						      : "(a repeated name)");
}

/* A failed statement has no rows, and a failed read gives a null without a name. */
static bool is_left_by_failure(const struct inboxd_tree *node, bool is_in_a_tree)
{
	return node->name.data == NULL && node->text.data == NULL && node->count == 0 &&
		(node->kind == INBOXD_IS_ARRAY || !is_in_a_tree);
}

void lend_unexpected(struct inboxd_call *call, const char *function, const struct inboxd_tree *node,
	const char *name, const char *wanted)
{
	static const char *const kinds[] = {"null", "true or false", "a number", "a string",
		"an array", "an object", "a record", "bytes", "not valid JSON"};
	AUTO(buf) struct buf stored = {0}, logged = {0}, problem = {0};
	const bool had_failed = lend_is_failed(call);
	struct err why;
	if (call->later_refusal != NULL || call->mark != HOST_DONE)
		return;
	const bool is_in_a_tree = describe_place(call->host, node, &stored, &logged);
	if (had_failed && is_left_by_failure(node, is_in_a_tree))
		return;
	if (name != NULL)
		describe_lack(&problem, node, name);
	else
		buf_addf(&problem, "is %s, not %s",
			kinds[node->kind <= INBOXD_IS_INVALID ? node->kind : INBOXD_IS_INVALID],
			wanted);
	(void)err_set(&why, RC_REJECT, "%s: %s %s", function, buf_str(&logged), buf_str(&problem));
	AUTO(free) char *whole =
		xasprintf("%s: %s %s", function, buf_str(&stored), buf_str(&problem));
	utf8_clean(bytes_str(whole), why.said, sizeof why.said);
	refuse(call, &why);
	if (!had_failed)
		call_attach_backtrace(call);
}
