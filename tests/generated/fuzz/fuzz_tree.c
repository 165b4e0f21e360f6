/* SPDX-License-Identifier: MIT */
/* A plugin's tree of any body has the same values as the reader of keys and parameters finds.  They
 * stay the same as JSON, and on the way to an array of PostgreSQL and back. */
#include "fuzz.h"

#include "base/json.h"
#include "host/values/column.h"
#include "host/values/convert.h"

static struct bytes bytes_in(struct inboxd_value v)
{
	return bytes_of(v.data, v.size);
}

static void compare(const struct inboxd_tree *t, const struct json *v)
{
	AUTO(buf) struct buf text = {0};
	uint32_t n = 0;
	if (v->kind < JSON_ARRAY) {
		json_text(v, &text);
		assert((t->kind == INBOXD_IS_NULL) == (v->kind == JSON_NULL));
		assert((t->kind == INBOXD_IS_STRING) == (v->kind == JSON_STRING));
		assert((t->kind == INBOXD_IS_NUMBER) == (v->kind == JSON_NUMBER));
		assert(v->kind == JSON_NULL ||
			(bytes_equal(bytes_in(t->text), buf_bytes(&text)) &&
				t->text.data[t->text.size] == '\0'));
		return;
	}
	assert(t->kind == (v->kind == JSON_ARRAY ? INBOXD_IS_ARRAY : INBOXD_IS_OBJECT));
	assert(bytes_equal(bytes_in(t->text), v->raw));
	for (struct json_each e = json_each_of(v); json_each_next(&e); n++) {
		assert(n < t->count);
		buf_clear(&text);
		if (v->kind == JSON_OBJECT)
			json_unescape(e.name, &text);
		assert(bytes_equal(bytes_in(t->items[n].name), buf_bytes(&text)));
		compare(&t->items[n], &e.value);
	}
	assert(n == t->count);
}

static const struct db_type document = {DB_FORM_JSON}, text_type = {DB_FORM_TEXT};
static const struct db_type documents = {DB_FORM_ARRAY, ',', &document};
static const struct db_field fields[] = {{"a", &text_type}, {"b", &documents}};
static const struct db_type row = {DB_FORM_ROW, .fields = fields, .n_fields = 2};
static const struct db_type rows = {DB_FORM_ARRAY, ',', &row};

static bool json_of_column(
	struct arena *memory, const struct db_type *type, struct bytes text, struct bytes *ret)
{
	struct inboxd_tree column = column_blank(memory, type);
	column_fill(memory, &column, arena_copy(memory, text));
	return convert_to_json(&(struct conversion){memory}, &column, ret);
}

static struct bytes normal_form(struct arena *memory, struct bytes json)
{
	AUTO(buf) struct buf scratch = {0};
	size_t room = SIZE_MAX;
	const struct inboxd_tree *tree = tree_parse(json, memory, &scratch, &room);
	const bool is_written =
		tree != NULL && convert_to_json(&(struct conversion){memory}, tree, &json);
	assert(is_written);
	return json;
}

static void convert(struct arena *memory, const struct inboxd_tree *tree)
{
	struct bytes json, back;
	struct db_value parameter;
	if (!convert_to_json(&(struct conversion){memory}, tree, &json))
		return;
	assert(bytes_equal(normal_form(memory, json), json));
	(void)convert_to_parameter(&(struct conversion){memory}, tree, &rows, &parameter);
	if (tree->kind != INBOXD_IS_ARRAY)
		return;
	const bool is_converted =
		convert_to_parameter(&(struct conversion){memory}, tree, &documents, &parameter) &&
		json_of_column(memory, &documents, bytes_of(parameter.data, parameter.size), &back);
	assert(is_converted && bytes_equal(normal_form(memory, back), json));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO(buf) struct buf scratch = {0};
	struct arena memory = {0};
	struct json_index index = {0};
	struct json v;
	size_t room = SIZE_MAX;
	const struct inboxd_tree *tree = tree_parse(bytes_of(data, size), &memory, &scratch, &room);
	const bool is_json = json_find_by(&index, bytes_of(data, size), "", &v);
	assert(is_json == (tree != NULL));
	if (is_json && !index.has_flaws)
		compare(tree, &v);
	if (is_json && !index.has_flaws)
		convert(&memory, tree);
	arena_done(&memory);
	return 0;
}
