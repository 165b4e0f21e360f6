/* SPDX-License-Identifier: MIT */
/* The input is a source in a body: a line for the source, and then the body.  The source reads the
 * same from its own text.  required: fails only what is missing, a pointer finds the same in JSON
 * that stands in a string, and a fingerprint does not depend on how the JSON is written. */
#include "fuzz.h"

#include "message/key.h"
#include "message/maker.h"

/* Returns SOURCE_MISSHAPEN, which source_get never returns, if the text is not a source. */
static enum source_result get(
	const char *text, struct bytes body, enum source_use use, struct buf *out)
{
	struct maker m = {0};
	struct source s, again;
	struct err err;
	if (source_parse(text, &s, &err) != RC_OK)
		return SOURCE_MISSHAPEN;
	const enum rc rc = source_parse(s.text, &again, &err);
	assert(rc == RC_OK && strcmp(again.text, s.text) == 0);
	maker_begin(&m);
	m.message.body = body;
	m.message.body_size = body.size;
	err.text[0] = '\0';
	const enum source_result result = source_get(&s, maker_end(&m), use, out, &err);
	assert(result != SOURCE_MISSHAPEN && (result != SOURCE_UNUSABLE || err.text[0] != '\0'));
	assert(result != SOURCE_STRUCTURE || use == SOURCE_AS_FINGERPRINT);
	assert(result == SOURCE_PRESENT || result == SOURCE_STRUCTURE || out->size == 0);
	maker_done(&m);
	source_done(&again);
	source_done(&s);
	return result;
}

static void expect(const char *text, struct bytes body, enum source_use use,
	enum source_result result, const struct buf *value)
{
	AUTO(buf) struct buf other = {0};
	const enum source_result got = get(text, body, use, &other);
	assert(got == result && bytes_equal(buf_bytes(&other), buf_bytes(value)));
}

/* Writes a JSON value with other spaces and escapes.  Each object begins with its last member once
 * more, which changes the order of the names but not the value that counts. */
static void rewrite(const struct json *v, struct buf *out)
{
	AUTO(buf) struct buf text = {0};
	if (v->kind == JSON_STRING) {
		json_unescape(v->raw, &text);
		json_add_string(out, buf_bytes(&text));
		return;
	}
	if (v->kind != JSON_ARRAY && v->kind != JSON_OBJECT) {
		buf_add(out, v->raw.data, v->raw.size);
		return;
	}
	struct json last = {0};
	size_t n = 0;
	for (struct json_each e = json_each_of(v); json_each_next(&e); n++) {
		buf_add_str(&text, n != 0 ? " ,\r\n" : "");
		if (v->kind == JSON_OBJECT) {
			last = (struct json){.kind = JSON_STRING, .raw = e.name};
			rewrite(&last, &text);
			buf_add_str(&text, " :\t");
		}
		rewrite(&e.value, &text);
	}
	buf_add_str(out, v->kind == JSON_OBJECT ? "{ " : "[ ");
	if (last.kind == JSON_STRING) {
		rewrite(&last, out);
		buf_add_str(out, ":0,");
	}
	buf_add(out, text.data, text.size);
	buf_add_str(out, v->kind == JSON_OBJECT ? " }" : " ]");
}

static void check_pointer(const char *text, struct bytes body, enum source_use use,
	enum source_result result, const struct buf *value)
{
	AUTO(buf) struct buf wrapped = {0}, rewritten = {0};
	AUTO(free) char *nested = xasprintf("json:/in~%s", text + strlen("json:"));
	AUTO(free) char *first = xasprintf("first:header:absent|%s", text);
	struct json whole;
	if (strpbrk(text, "| ") == NULL && (value->size != 0 || result != SOURCE_PRESENT))
		expect(first, body, use, result, value);
	if (!json_find(body, "", &whole))
		return;
	buf_add_str(&wrapped, "{\"in\": ");
	json_add_string(&wrapped, whole.raw);
	buf_add_str(&wrapped, "}");
	/* Two ~ in a row are no pointer. */
	if ((result == SOURCE_PRESENT || result == SOURCE_STRUCTURE) &&
		text[strlen("json:")] != '~')
		expect(nested, buf_bytes(&wrapped), use, result, value);
	if (use != SOURCE_AS_FINGERPRINT)
		return;
	rewrite(&whole, &rewritten);
	expect(text, buf_bytes(&rewritten), use, result, value);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const uint8_t *end = size != 0 ? memchr(data, '\n', size) : NULL;
	if (end == NULL)
		return 0;
	AUTO(free) char *text = xstrndup((const char *)data, (size_t)(end - data));
	AUTO(free) char *required = xasprintf("required:%s", text);
	const struct bytes body = bytes_of(end + 1, (size_t)(data + size - end - 1));
	for (enum source_use use = SOURCE_AS_VALUE; use <= SOURCE_AS_FINGERPRINT; use++) {
		AUTO(buf) struct buf value = {0};
		const enum source_result result = get(text, body, use, &value);
		if (result == SOURCE_MISSHAPEN)
			return 0;
		/* In Protobuf, required: also fails an absent field, which is otherwise zero. */
		if (strncmp(text, "required:", strlen("required:")) != 0 &&
			strstr(text, "protobuf:") == NULL)
			expect(required, body, use,
				result == SOURCE_MISSING ? SOURCE_UNUSABLE : result, &value);
		if (strncmp(text, "json:", strlen("json:")) == 0)
			check_pointer(text, body, use, result, &value);
	}
	return 0;
}
