/* SPDX-License-Identifier: MIT */
/* Reads `msgpack:` sources, whose pointers are those of JSON.  The body is read in place, so a
 * length that it only claims costs no memory. */
#include "base/base64.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "message/binary_text.h"
#include "message/canonical_json.h"
#include "message/source.h"

#include <inttypes.h>

enum kind { INVALID, NIL, BOOLEAN, UNSIGNED, SIGNED, REAL, STRING, BINARY, EXTENSION, ARRAY, MAP };
enum { TIMESTAMP = 0xff };

/* Describes a value without the elements of an array or map, which follow it. */
struct head {
	enum kind kind;
	uint8_t size;         /* So many bytes have held `number`. */
	uint64_t number;      /* Holds the value, the length, or the number of elements. */
	struct bytes content; /* That of an extension begins with its type. */
};

static struct head head_of(uint8_t first)
{
	static const struct head from_c0[] = {{NIL}, {INVALID}, {BOOLEAN, 0, 0}, {BOOLEAN, 0, 1},
		{BINARY, 1}, {BINARY, 2}, {BINARY, 4}, {EXTENSION, 1}, {EXTENSION, 2},
		{EXTENSION, 4}, {REAL, 4}, {REAL, 8}, {UNSIGNED, 1}, {UNSIGNED, 2}, {UNSIGNED, 4},
		{UNSIGNED, 8}, {SIGNED, 1}, {SIGNED, 2}, {SIGNED, 4}, {SIGNED, 8},
		{EXTENSION, 0, 1}, {EXTENSION, 0, 2}, {EXTENSION, 0, 4}, {EXTENSION, 0, 8},
		{EXTENSION, 0, 16}, {STRING, 1}, {STRING, 2}, {STRING, 4}, {ARRAY, 2}, {ARRAY, 4},
		{MAP, 2}, {MAP, 4}};
	if (first < 0x80 || first >= 0xe0)
		return (struct head){SIGNED, 0, first < 0x80 ? first : UINT64_MAX << 8 | first};
	if (first < 0xa0)
		return (struct head){first < 0x90 ? MAP : ARRAY, 0, first & 0x0fU};
	return first < 0xc0 ? (struct head){STRING, 0, first & 0x1fU} : from_c0[first - 0xc0];
}

static struct head read_head(struct reader *r)
{
	struct head h = head_of(reader_u8(r));
	for (unsigned i = 0; i < h.size; i++) {
		const uint8_t byte = reader_u8(r);
		if (h.kind == SIGNED && i == 0 && byte >= 0x80)
			h.number = UINT64_MAX;
		h.number = h.number << 8 | byte;
	}
	if (h.kind == STRING || h.kind == BINARY || h.kind == EXTENSION)
		h.content = reader_bytes(r, (size_t)h.number + (h.kind == EXTENSION));
	r->bad |= h.kind == INVALID;
	return h;
}

static void skip(struct reader *r)
{
	for (uint64_t left = 1; left != 0 && !r->bad; left--) {
		const struct head h = read_head(r);
		left += h.kind == ARRAY ? h.number : h.kind == MAP ? 2 * h.number : 0;
	}
}

/* ---- values as text -------------------------------------------------------------------------- */

static bool add_timestamp(struct head h, struct buf *out)
{
	struct reader r = reader_of(h.content);
	if (reader_u8(&r) != TIMESTAMP)
		return false;
	const uint64_t first = h.number == 8 ? reader_u64(&r) : reader_u32(&r);
	if (h.number == 12)
		return binary_add_time(out, (int64_t)reader_u64(&r), first);
	return (h.number == 4 || h.number == 8) &&
		binary_add_time(out, (int64_t)(first & ((UINT64_C(1) << 34) - 1)), first >> 34);
}

static enum source_result result_of(enum kind scalar)
{
	if (scalar == STRING || scalar == EXTENSION)
		return SOURCE_PRESENT;
	return scalar == BINARY ? SOURCE_BYTES : scalar == BOOLEAN ? SOURCE_BOOL : SOURCE_NUMBER;
}

/* Returns false if the value has no text. */
static bool add_scalar(struct head h, enum source_use use, struct buf *out)
{
	if (h.kind == BOOLEAN)
		buf_add_str(out, h.number != 0 ? "true" : "false");
	else if (h.kind == UNSIGNED)
		buf_addf(out, "%" PRIu64, h.number);
	else if (h.kind == SIGNED)
		buf_addf(out, "%" PRId64, (int64_t)h.number);
	else if (h.kind == REAL)
		(void)binary_add_real(out, h.number, 8U * h.size, use);
	else if (h.kind == STRING || h.kind == BINARY)
		buf_add(out, h.content.data, h.content.size);
	else
		return h.kind == EXTENSION && add_timestamp(h, out);
	return true;
}

static bool add_json_string(struct head h, struct buf *out)
{
	AUTO(buf) struct buf text = {0};
	if (h.kind == BINARY)
		base64_encode(h.content, &text);
	else if (!add_scalar(h, SOURCE_AS_KEY, &text) || !utf8_is_valid(buf_bytes(&text)))
		return false;
	json_add_string(out, bytes_or_empty(buf_bytes(&text)));
	return true;
}

/* Some libraries send all strings as binary data. */
static bool add_json_name(struct head h, struct buf *out)
{
	if (h.kind == BINARY && utf8_is_valid(h.content))
		h.kind = STRING;
	return add_json_string(h, out);
}

/* Returns false if JSON has no form for the next value. */
static bool add_json(struct reader *r, unsigned depth, enum source_use use, struct buf *out)
{
	const struct head h = read_head(r);
	if (h.kind == NIL) {
		buf_add_str(out, "null");
		return true;
	}
	if (h.kind == REAL)
		return binary_add_real(out, h.number, 8U * h.size, use);
	if (h.kind < ARRAY)
		return h.kind < STRING ? add_scalar(h, use, out) : add_json_string(h, out);
	bool is_good = depth < JSON_MAX_DEPTH;
	buf_add_byte(out, h.kind == MAP ? '{' : '[');
	for (uint64_t i = 0; i < h.number && is_good; i++) {
		buf_add_str(out, i != 0 ? "," : "");
		is_good = h.kind == ARRAY || add_json_name(read_head(r), out);
		buf_add_str(out, h.kind == MAP ? ":" : "");
		is_good = is_good && add_json(r, depth + 1, use, out);
	}
	buf_add_byte(out, h.kind == MAP ? '}' : ']');
	return is_good;
}

/* ---- pointers -------------------------------------------------------------------------------- */

/* Moves r from the first element of a container to the one that the token names.  Of equal keys,
 * the last one counts, as in JSON. */
static bool enter(struct reader *r, struct head container, struct bytes token)
{
	AUTO(buf) struct buf name = {0};
	struct reader each = *r;
	bool is_found = false;
	for (uint64_t i = 0; i < container.number && !(is_found && container.kind == ARRAY); i++) {
		struct reader key = each;
		if (container.kind == MAP)
			skip(&each);
		buf_clear(&name);
		if (add_scalar(
			    container.kind == MAP ? read_head(&key) : (struct head){UNSIGNED, 0, i},
			    SOURCE_AS_KEY, &name) &&
			bytes_equal(buf_bytes(&name), token)) {
			*r = each;
			is_found = true;
		}
		skip(&each);
	}
	return is_found;
}

/* A key without a text, such as an array, cannot be named, and is left out. */
static void list_items(struct bytes value, struct arena *memory, struct buf *out)
{
	AUTO(buf) struct buf name = {0};
	struct reader r = reader_of(value);
	const struct head container = read_head(&r);
	for (uint64_t i = 0; i < container.number; i++, buf_clear(&name)) {
		struct reader key = r;
		struct message_item item = {0};
		if (container.kind == MAP) {
			skip(&r);
			if (add_scalar(read_head(&key), SOURCE_AS_KEY, &name))
				item.name = arena_copy(memory, bytes_or_empty(buf_bytes(&name)));
		}
		item.value.data = r.p;
		skip(&r);
		item.value.size = (size_t)(r.p - item.value.data);
		if (container.kind == ARRAY || item.name.data != NULL)
			buf_add(out, &item, sizeof item);
	}
}

/* Does the same as `enter`, by the index, and also moves *at. */
static bool enter_item(
	struct reader *r, struct message_item **at, struct arena *memory, struct bytes token)
{
	*at = items_find(*at, list_items, memory, token);
	if (*at != NULL)
		*r = reader_of((*at)->value);
	return *at != NULL;
}

static enum source_result follow(struct reader *r, const char *pointer, struct source_index *index)
{
	AUTO(buf) struct buf token = {0};
	struct message_item *at = index != NULL ? &index->msgpack : NULL;
	while (*pointer == '/') {
		pointer = source_pointer_token(pointer, &token);
		const struct head h = read_head(r);
		if (h.kind == NIL || (h.kind == ARRAY && h.number == 0))
			return SOURCE_MISSING;
		if (h.kind < ARRAY ||
			(h.kind == ARRAY && strspn(buf_str(&token), "0123456789") != token.size))
			return SOURCE_MISSHAPEN;
		if (index != NULL ? !enter_item(r, &at, index->memory, buf_bytes(&token))
				  : !enter(r, h, buf_bytes(&token)))
			return SOURCE_MISSING;
	}
	return SOURCE_PRESENT;
}

static enum source_result refuse(
	const struct source *s, enum source_result result, const char *why, struct err *err)
{
	(void)err_set(err, RC_REJECT, "msgpack:%s: %s", s->argument, why);
	return result;
}

static enum source_result add_structure(const struct source *s, struct reader r,
	enum source_use use, struct buf *out, struct err *err)
{
	AUTO(buf) struct buf text = {0};
	struct json json;
	if (use == SOURCE_AS_KEY)
		return refuse(
			s, SOURCE_UNUSABLE, "it is an array or a map, not a single value", err);
	if (!add_json(&r, 0, use, &text) || !json_find(buf_bytes(&text), "", &json))
		return refuse(s, SOURCE_UNUSABLE,
			"it contains a value that JSON cannot hold, so name its single fields",
			err);
	if (use != SOURCE_AS_FINGERPRINT) {
		buf_add(out, text.data, text.size);
		return source_found(use, SOURCE_STRUCTURE);
	}
	canonical_json_add(out, &json);
	return SOURCE_STRUCTURE;
}

static bool is_complete(struct bytes body, struct source_index *index)
{
	struct reader r = reader_of(body);
	if (index != NULL && index->msgpack.value.data != NULL)
		return true;
	skip(&r);
	if (r.bad || reader_left(&r) != 0)
		return false;
	if (index != NULL)
		index->msgpack.value = body;
	return true;
}

enum source_result source_msgpack_get(const struct source *s, const struct source_message *sm,
	struct bytes body, enum source_use use, struct buf *out, struct err *err)
{
	struct reader r = reader_of(body);
	if (!is_complete(body, sm->index))
		return refuse(
			s, SOURCE_UNUSABLE, "the body is not one complete MessagePack value", err);
	const enum source_result result = follow(&r, s->argument, sm->index);
	if (result == SOURCE_MISSHAPEN)
		return refuse(s, result, "a value on the path is not a map", err);
	const struct reader value = r;
	const struct head h = read_head(&r);
	if (result == SOURCE_MISSING || h.kind == NIL)
		return SOURCE_MISSING;
	if (h.kind >= ARRAY)
		return add_structure(s, value, use, out, err);
	return add_scalar(h, use, out)
		? source_found(use, result_of(h.kind))
		: refuse(s, SOURCE_UNUSABLE, "it is an extension other than a timestamp", err);
}
