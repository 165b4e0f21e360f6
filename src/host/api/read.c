/* SPDX-License-Identifier: MIT */
/* Reads the nodes of trees for plugins, and says where a tree is not as expected. */
#include "host/internal.h"

#include "base/decimal.h"
#include "base/fd.h"
#include "base/json.h"
#include "base/utf8.h"
#include "host/values/column.h"
#include "host/values/convert.h"

#include <errno.h>
#include <inttypes.h>
#include <locale.h>
#include <math.h>
#include <stdlib.h>

enum { NAMES_SHOWN = 20 };

/* Stands for a missing optional member.  It has a name, unlike the node that a failed read
 * returns. */
static const struct inboxd_tree absent = {.name = {"", 0}};

/* ---- what is not as expected ----------------------------------------------------------------- */

/* Holds a reason as it is stored and as it is logged.  The log gets no names or indexes of a
 * message, because they may be personal data. */
struct reason {
	struct buf stored, logged;
};

static void auto_reason(struct reason *r)
{
	buf_done(&r->stored);
	buf_done(&r->logged);
}

static void add_to_both(struct reason *r, const char *text)
{
	buf_add_str(&r->stored, text);
	buf_add_str(&r->logged, text);
}

/* Appends the way from `from` to the node, as a JSON pointer.  *ret_is_private says that it passes
 * through an object of a column. */
static bool add_path(struct buf *out, const struct inboxd_tree *from,
	const struct inboxd_tree *node, bool *ret_is_private)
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
		if (add_path(out, item, node, ret_is_private)) {
			*ret_is_private |= from->kind == INBOXD_IS_OBJECT;
			return true;
		}
		out->size = before;
	}
	return from == node;
}

/* Returns whether the node is in one of the trees. */
static bool describe_place(const struct host *h, const struct inboxd_tree *node, struct reason *r)
{
	static const char *const origins[] = {[TREE_OF_BODY] = "the body",
		[TREE_OF_HEADERS] = "the headers",
		[TREE_OF_TEXT] = "the JSON text",
		[TREE_OF_ROWS] = "the result",
		[TREE_OF_OPTIONS] = "the options"};
	/* A whole tree is the subject of "is" or "has". */
	static const char *const singular[sizeof origins / sizeof *origins] = {
		[TREE_OF_HEADERS] = "the map of headers", [TREE_OF_OPTIONS] = "the map of options"};
	const struct tree_root *roots = (const void *)h->entry.roots.data;
	const size_t n = h->entry.roots.size / sizeof *roots;
	AUTO(buf) struct buf path = {0};
	for (size_t i = 0; i <= n; i++) {
		const struct tree_root root = i < n
			? roots[i]
			: (struct tree_root){&h->plugin->option_tree, TREE_OF_OPTIONS};
		bool is_private = root.origin <= TREE_OF_TEXT;
		if (!add_path(&path, root.tree, node, &is_private))
			continue;
		if (path.size != 0) {
			is_private = is_private && root.origin != TREE_OF_OPTIONS;
			buf_addf(&r->stored, "%s of ", buf_str(&path));
			buf_addf(&r->logged, "%s of ", is_private ? "a value" : buf_str(&path));
		}
		add_to_both(r,
			path.size == 0 && singular[root.origin] != NULL ? singular[root.origin]
									: origins[root.origin]);
		return true;
	}
	add_to_both(r, "a missing value");
	return false;
}

static void describe_lack(struct reason *r, const struct inboxd_tree *node, struct bytes name)
{
	const bool is_array = node->kind == INBOXD_IS_ARRAY;
	const int size = (int)utf8_cut(name, 100);
	buf_addf(&r->stored, is_array ? " has no element %.*s" : " has no member \"%.*s\"", size,
		(const char *)name.data);
	buf_add_str(&r->logged, is_array ? " has no such element" : " has no such member");
	if (is_array)
		buf_addf(&r->stored, "; its length is %u", node->count);
	for (uint32_t i = 0; node->kind == INBOXD_IS_RECORD && i < node->count && i < NAMES_SHOWN;
		i++) {
		add_to_both(r, i == 0 ? ", only " : ", ");
		add_to_both(r,
			node->items[i].name.size != 0 ? node->items[i].name.data
						      : "(a repeated name)");
	}
}

static void describe_kind(struct reason *r, const struct inboxd_tree *node, const char *wanted)
{
	static const char *const kinds[] = {"null", "true or false", "a number", "a string",
		"an array", "an object", "a record", "bytes", "not valid JSON"};
	add_to_both(r, " is ");
	add_to_both(r, kinds[node->kind <= INBOXD_IS_INVALID ? node->kind : INBOXD_IS_INVALID]);
	add_to_both(r, ", not ");
	add_to_both(r, wanted != NULL ? wanted : "what is needed");
}

/* A failed statement has no rows, and a failed read gives a null without a name. */
static bool is_left_by_failure(const struct inboxd_tree *node, bool is_in_a_tree)
{
	return node->name.data == NULL && node->text.data == NULL && node->count == 0 &&
		(node->kind == INBOXD_IS_ARRAY || !is_in_a_tree);
}

static void refuse_for(struct inboxd_call *call, struct reason *r)
{
	struct err why;
	(void)err_set(&why, RC_REJECT, "%s", buf_str(&r->logged));
	utf8_clean(buf_bytes(&r->stored), why.said, sizeof why.said);
	(void)call_refuse_value(call, &why);
}

/* Describes one call of a plugin that reads a node. */
struct request {
	struct inboxd_call *call;
	struct inboxd_value function;
};

/* Fails the message because the node lacks the member or index `name`.  Without a name, it fails
 * because the node is not of the kind `wanted`. */
static int32_t refuse(const struct request *q, const struct inboxd_tree *node, struct bytes name,
	const char *wanted)
{
	struct inboxd_call *call = q->call;
	AUTO(reason) struct reason r = {0};
	if (call->later_refusal != NULL || call->mark != HOST_DONE)
		return INBOXD_REJECT;
	add_to_both(&r, call_copy(call, bytes_or_empty(bytes_of_value(q->function))).data);
	add_to_both(&r, ": ");
	if (node == &tree_of_no_row) {
		add_to_both(&r, "the query has returned no row");
		if (call->query_without_row != NULL)
			buf_addf(&r.stored, ": %s", call->query_without_row);
	} else {
		const bool is_in_a_tree = describe_place(call->host, node, &r);
		if (call_has_failed(call) && is_left_by_failure(node, is_in_a_tree))
			return INBOXD_REJECT;
		if (name.data != NULL)
			describe_lack(&r, node, name);
		else
			describe_kind(&r, node, wanted);
	}
	refuse_for(call, &r);
	return INBOXD_REJECT;
}

static int32_t refuse_kind(
	const struct request *q, const struct inboxd_tree *node, const char *wanted)
{
	return refuse(q, node, bytes_of(NULL, 0), wanted);
}

void lend_unexpected(struct inboxd_call *call, const char *function, const struct inboxd_tree *node,
	const char *name, const char *wanted)
{
	(void)refuse(&(struct request){call, inboxd_text(function)}, node, bytes_str(name), wanted);
}

/* `text` is the JSON of the node.  A column has no items before the plugin has read them. */
static const struct inboxd_tree *node_at(
	const struct inboxd_tree *node, const struct json *text, const uint8_t *at)
{
	uint32_t i = 0;
	for (struct json_each e = json_each_of(text); i < node->count && json_each_next(&e); i++)
		if (at >= e.value.raw.data && at < e.value.raw.data + e.value.raw.size)
			return node_at(&node->items[i], &e.value, at);
	return node;
}

void lend_misfit(struct inboxd_call *call, const char *function, const struct inboxd_tree *node,
	size_t offset, const char *why)
{
	AUTO(reason) struct reason r = {0};
	struct json whole;
	const struct bytes text = bytes_of_value(lend_json_text(call, node));
	if (text.data == NULL)
		return;
	if (offset < text.size && json_find(text, "", &whole))
		node = node_at(node, &whole, text.data + offset);
	add_to_both(&r, function);
	add_to_both(&r, ": ");
	(void)describe_place(call->host, node, &r);
	add_to_both(&r, " does not fit");
	buf_addf(&r.stored, ": %s", why);
	refuse_for(call, &r);
}

/* ---- arrays and objects ---------------------------------------------------------------------- */

/* PHP writes an empty object as []. */
static bool is_map(const struct inboxd_tree *node)
{
	return node->kind == INBOXD_IS_OBJECT || node->kind == INBOXD_IS_RECORD ||
		(node->kind == INBOXD_IS_ARRAY && node->count == 0 && node->text.data != NULL &&
			column_form(node) != DB_FORM_ARRAY);
}

static int32_t open_items(const struct request *q, const struct inboxd_tree *node, int32_t as)
{
	if (column_is_closed(node) && !trees_open_column(q->call, node))
		return INBOXD_REJECT;
	if (as == INBOXD_AS_MAP)
		return is_map(node) ? INBOXD_DONE : refuse_kind(q, node, "an object or a row");
	return node->kind == INBOXD_IS_ARRAY ||
			(node->kind == INBOXD_IS_RECORD && as != INBOXD_AS_ARRAY)
		? INBOXD_DONE
		: refuse_kind(q, node, "an array");
}

/* Returns the search index of a large object, or NULL.  A row needs none, because it has few
 * columns. */
static const uint32_t *index_of(const struct inboxd_tree *map, struct arena *memory)
{
	if (map->kind != INBOXD_IS_OBJECT || map->count <= TREE_MOST_WITHOUT_INDEX)
		return NULL;
	struct tree_branch *branch = tree_branch_of(map);
	if (branch->index == NULL)
		branch->index = tree_index(map, memory);
	return branch->index;
}

/* The names of a row are always the same, so a missing one is a mistake even if it is optional. */
static int32_t find_member(const struct request *q, const struct inboxd_tree **node,
	struct bytes name, bool is_optional)
{
	const struct inboxd_tree *map = *node;
	if (is_optional && map->kind == INBOXD_IS_NULL)
		return INBOXD_DONE;
	if (open_items(q, map, INBOXD_AS_MAP) != INBOXD_DONE)
		return INBOXD_REJECT;
	*node = tree_find(map, index_of(map, &q->call->host->entry.arena), name);
	if (*node == NULL && is_optional && map->kind != INBOXD_IS_RECORD)
		*node = &absent;
	return *node != NULL ? INBOXD_DONE : refuse(q, map, name, NULL);
}

static int32_t find_item(const struct request *q, const struct inboxd_tree *node, int64_t index,
	const struct inboxd_tree **ret)
{
	char name[24];
	if (open_items(q, node, INBOXD_AS_LIST) != INBOXD_DONE)
		return INBOXD_REJECT;
	if (index >= 0 && index < node->count) {
		*ret = &node->items[index];
		return INBOXD_DONE;
	}
	(void)snprintf(name, sizeof name, "%" PRId64, index);
	return refuse(q, node, bytes_str(name), NULL);
}

/* ---- single values --------------------------------------------------------------------------- */

/* A column of an array, row or JSON type is also the text that PostgreSQL prints for it. */
static int32_t read_text(const struct request *q, const struct inboxd_tree *node, int32_t as,
	struct inboxd_value *ret)
{
	const uint32_t kind = node->kind;
	const bool is_right = kind == INBOXD_IS_STRING || column_form(node) == DB_FORM_JSON ||
		column_form(node) == DB_FORM_ARRAY || column_form(node) == DB_FORM_ROW ||
		(as == INBOXD_AS_SCALAR && (kind == INBOXD_IS_NUMBER || kind == INBOXD_IS_BOOL)) ||
		(as == INBOXD_AS_BYTES && kind == INBOXD_IS_BYTES);
	if (!is_right)
		return refuse_kind(q, node,
			as == INBOXD_AS_STRING           ? "a string"
				: as == INBOXD_AS_SCALAR ? "a single value"
							 : "a string or bytes");
	if (as == INBOXD_AS_BYTES)
		call_note_bytes(q->call, node->text);
	*ret = node->text;
	return INBOXD_DONE;
}

/* Returns the text of a number or a bool.  In a JSON column it may have spaces or quotes around it.
 */
static struct bytes bare_text(const struct inboxd_tree *node)
{
	struct bytes text = bytes_of_value(node->text);
	if (column_form(node) != DB_FORM_JSON)
		return text;
	while (text.size != 0 && (text.data[0] <= ' ' || text.data[0] == '"'))
		text = bytes_of(text.data + 1, text.size - 1);
	while (text.size != 0 &&
		(text.data[text.size - 1] <= ' ' || text.data[text.size - 1] == '"'))
		text.size--;
	return text;
}

/* Publishers often write money as a string, so that no parser rounds it. */
static int32_t read_scaled(
	const struct request *q, const struct inboxd_tree *node, int64_t scale, int64_t *ret)
{
	char wanted[80];
	if (scale < 0 || scale > DECIMAL_SCALE_MAX)
		return call_misuse(q->call, "%.*s: a scale is from 0 to %d", (int)q->function.size,
			q->function.data, DECIMAL_SCALE_MAX);
	if (node->kind != INBOXD_IS_NUMBER && node->kind != INBOXD_IS_STRING)
		return refuse_kind(q, node, "a number");
	if (decimal_read(bare_text(node), (unsigned)scale, ret))
		return INBOXD_DONE;
	(void)snprintf(wanted, sizeof wanted,
		"%s with at most %d decimal places that fits into 64 bits",
		node->kind == INBOXD_IS_NUMBER ? "one" : "a decimal", (int)scale);
	return refuse_kind(q, node, wanted);
}

/* The plugin may have set a locale with a decimal comma. */
static int32_t read_double(const struct request *q, const struct inboxd_tree *node, double *ret)
{
	locale_t plain = newlocale(LC_NUMERIC_MASK, "C", (locale_t)0);
	errno = 0;
	const double x = strtod_l(node->text.data, NULL, plain);
	const bool fits = errno != ERANGE || fpclassify(x) == FP_SUBNORMAL || isnormal(x);
	freelocale(plain);
	if (!fits)
		return refuse_kind(q, node, "one that a double can hold");
	*ret = x;
	return INBOXD_DONE;
}

static int32_t read_number(const struct request *q, const struct inboxd_tree *node, int32_t as,
	struct inboxd_reading *ret)
{
	if (node->kind != INBOXD_IS_NUMBER)
		return refuse_kind(q, node, "a number");
	if (as == INBOXD_AS_DOUBLE)
		return read_double(q, node, &ret->real);
	return decimal_read(bare_text(node), 0, &ret->integer)
		? INBOXD_DONE
		: refuse_kind(q, node, "a whole number of 64 bits");
}

/* Implements INBOXD_AS_COPY: returns a node whose kind and text alone have the same value.  An
 * array, an object or a column is written as JSON for that. */
static int32_t read_copy(
	const struct request *q, const struct inboxd_tree *node, const struct inboxd_tree **ret)
{
	struct entry *entry = &q->call->host->entry;
	const bool is_single = node->kind <= INBOXD_IS_STRING || node->kind == INBOXD_IS_BYTES;
	size_t room = 1;
	if (is_single && tree_type_of(node) == NULL) {
		*ret = node;
		return INBOXD_DONE;
	}
	struct inboxd_tree *copy = arena_alloc(&entry->arena, sizeof *copy);
	*copy = (struct inboxd_tree){
		.text = lend_json_text(q->call, node), .kind = INBOXD_OWN_JSON};
	if (copy->text.data == NULL)
		return INBOXD_REJECT;
	const struct inboxd_tree *single = is_single
		? tree_parse(bytes_of_value(copy->text), &entry->arena, &entry->scratch, &room)
		: NULL;
	*ret = single != NULL ? single : copy;
	return INBOXD_DONE;
}

int32_t lend_read(struct inboxd_call *call, struct inboxd_value function,
	const struct inboxd_tree *node, struct inboxd_value name, int32_t as, int64_t n,
	struct inboxd_reading *ret)
{
	const struct request q = {call, function};
	*ret = (struct inboxd_reading){&tree_of_failure, {"", 0}};
	if (name.data != NULL &&
		find_member(&q, &node, bytes_of_value(name), as == INBOXD_AS_OPTIONAL) !=
			INBOXD_DONE)
		return INBOXD_REJECT;
	switch (as) {
	case INBOXD_AS_ARRAY:
	case INBOXD_AS_LIST:
	case INBOXD_AS_MAP:
		if (open_items(&q, node, as) != INBOXD_DONE)
			return INBOXD_REJECT;
		__attribute__((fallthrough));
	case INBOXD_AS_NODE:
	case INBOXD_AS_OPTIONAL:
		ret->node = node;
		return INBOXD_DONE;
	case INBOXD_AS_ITEM:
		return find_item(&q, node, n, &ret->node);
	case INBOXD_AS_COPY:
		return read_copy(&q, node, &ret->node);
	case INBOXD_AS_STRING:
	case INBOXD_AS_SCALAR:
	case INBOXD_AS_BYTES:
		return read_text(&q, node, as, &ret->text);
	case INBOXD_AS_BOOL:
		if (node->kind != INBOXD_IS_BOOL)
			return refuse_kind(&q, node, "true or false");
		ret->integer = bare_text(node).data[0] == 't';
		return INBOXD_DONE;
	case INBOXD_AS_INT:
	case INBOXD_AS_DOUBLE:
		return read_number(&q, node, as, ret);
	case INBOXD_AS_SCALED:
		return read_scaled(&q, node, n, &ret->integer);
	default:
		return call_misuse(call, "read: %d is none of INBOXD_AS_...", as);
	}
}
