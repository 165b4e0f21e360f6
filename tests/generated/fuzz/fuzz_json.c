/* SPDX-License-Identifier: MIT */
/* A JSON body of any publisher: "pointer NUL body".  What is found lies inside the text and is itself
 * JSON of the same kind; what is a string survives being unescaped and written again. */
#include "fuzz.h"

#include "base/json.h"

static void check_string(struct bytes raw)
{
	AUTO(buf) struct buf plain = {0};
	AUTO(buf) struct buf again = {0};
	AUTO(buf) struct buf same = {0};
	struct json v;
	json_unescape(raw, &plain);
	json_add_string(&again, buf_bytes(&plain));
	bool is_json = json_find(buf_bytes(&again), "", &v);
	assert(is_json && v.kind == JSON_STRING);
	json_unescape(v.raw, &same);
	assert(bytes_equal(buf_bytes(&plain), buf_bytes(&same)));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const uint8_t *nul = size != 0 ? memchr(data, 0, size) : NULL;
	if (nul == NULL)
		return 0;
	const char *pointer = (const char *)data;
	struct bytes text = bytes_of(nul + 1, (size_t)(data + size - nul - 1));
	struct json v, again;
	if (json_pointer_error(pointer) != NULL)
		return 0;
	struct json_index index = {0};
	const bool is_valid = json_find(text, pointer, &v);
	const bool is_valid_by_index = json_find_by(&index, text, pointer, &again);
	if (is_valid_by_index && index.has_flaws) {
		assert(!is_valid);
		return 0;
	}
	assert(is_valid_by_index == is_valid && again.kind == v.kind);
	assert(again.obstacle.at == v.obstacle.at && again.obstacle.rest == v.obstacle.rest);
	assert(again.raw.data == v.raw.data && again.raw.size == v.raw.size);
	if (!is_valid) {
		assert(v.why != NULL && v.at <= text.size);
		return 0;
	}
	if (v.kind == JSON_ABSENT)
		return 0;
	assert(v.raw.data >= text.data && v.raw.data + v.raw.size <= text.data + text.size);
	bool is_json = json_find(v.raw, "", &again);
	assert(is_json && again.kind == v.kind && bytes_equal(v.raw, again.raw));
	if (v.kind == JSON_STRING)
		check_string(v.raw);
	return 0;
}
