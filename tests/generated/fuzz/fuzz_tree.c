/* SPDX-License-Identifier: MIT */
/* A plugin's tree of any body has the same values as the reader of keys and parameters finds. */
#include "fuzz.h"

#include "base/json.h"
#include "host/tree.h"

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
	arena_done(&memory);
	return 0;
}
