/* SPDX-License-Identifier: MIT */
/* Escapes a value as PostgreSQL's encode(…, 'escape') does, so that any database can store it. */
#include "message/terms.h"

#include "base/hash.h"
#include "base/utf8.h"

#include <fnmatch.h>

enum { VALUE_MAX = 255 };

struct buf terms_search_value(const struct source *s, const struct source_message *sm)
{
	struct buf value = {0}, digits = {0};
	struct err ignored;
	(void)source_get(s, sm, SOURCE_AS_KEY, &value, &ignored);
	const bool is_text =
		utf8_is_valid(buf_bytes(&value)) && strlen(buf_str(&value)) == value.size;
	const char *binary_sources = is_text ? "*protobuf:*bytes" : "*@(protobuf|msgpack):*";
	if (fnmatch(binary_sources, s->text, FNM_EXTMATCH) != 0)
		return value;
	buf_add_hex(&digits, buf_bytes(&value));
	buf_done(&value);
	return digits;
}

bool terms_is_unusable(const struct source *s, const struct source_message *sm)
{
	struct buf value = {0};
	struct err ignored;
	const bool is_unusable = source_has(s, SOURCE_NEEDS_BODY) &&
		source_get(s, sm, SOURCE_AS_KEY, &value, &ignored) == SOURCE_UNUSABLE;
	buf_done(&value);
	return is_unusable;
}

void terms_add(struct buf *out, const char *name, struct bytes value)
{
	if (value.size == 0)
		return;
	if (out->size != 0)
		buf_add_byte(out, '\n');
	buf_add_str(out, name);
	buf_add_byte(out, '=');
	if (value.size > VALUE_MAX) {
		uint8_t hash[HASH_SIZE];
		hash_sha256(value, hash);
		buf_add_str(out, "sha256:");
		buf_add_hex(out, bytes_of(hash, sizeof hash));
		return;
	}
	for (const uint8_t *c = value.data; c < value.data + value.size; c++) {
		if (*c == '\0' || *c == '\n' || *c >= 0x80)
			buf_addf(out, "\\%03o", *c);
		else if (*c == '\\')
			buf_add_str(out, "\\\\");
		else
			buf_add_byte(out, *c);
	}
}

void terms_add_hashed(struct buf *out, const char *name, struct bytes value)
{
	struct buf term = {0};
	uint8_t hash[HASH_SIZE];
	if (value.size == 0)
		return;
	terms_add(&term, name, value);
	hash_sha256(buf_bytes(&term), hash);
	buf_done(&term);
	buf_addf(out, "%s%s=", out->size != 0 ? " " : "", name);
	buf_add_hex(out, bytes_of(hash, HASH_SIZE / 2));
}

/* Any publisher can set these headers, and the database reads them as text. */
static bool read_text(const struct props *props, const char *name, struct field *ret)
{
	return props_header(props, bytes_str(name), ret) && ret->kind == FIELD_STRING &&
		ret->content.size != 0 && utf8_is_valid(ret->content) &&
		memchr(ret->content.data, '\0', ret->content.size) == NULL;
}

/* In a dead letter, inboxd-consumer names the consumer that has failed, and not the sender. */
static bool read_sender(const struct props *props, struct field *ret)
{
	struct field f;
	return read_text(props, "inboxd-consumer", ret) && !read_text(props, "inboxd-queue", &f);
}

/* Another service may have copied the headers into a message of its own.  A follow-up of 0.4.0 has
 * no header that could show that. */
static bool has_own_headers(const struct props *props)
{
	struct field id;
	return !props_header(props, bytes_str("inboxd-sent-as"), &id) || id.kind == FIELD_ABSENT ||
		bytes_equal(id.content, props->value[PROP_MESSAGE_ID]);
}

bool terms_find_cause(struct bytes properties, struct bytes *ret_consumer, struct bytes *ret_key)
{
	struct props props;
	struct field consumer, key;
	if (!props_decode(properties, &props) || !read_sender(&props, &consumer) ||
		!read_text(&props, "inboxd-key", &key) || !has_own_headers(&props))
		return false;
	*ret_consumer = consumer.content;
	*ret_key = key.content;
	return true;
}

void terms_add_cause(struct buf *out, const struct props *props)
{
	struct field f, consumer;
	if (!read_sender(props, &consumer))
		return;
	if (read_text(props, "inboxd-key", &f))
		terms_add(out, ":cause", f.content);
	terms_add(out, ":from", consumer.content);
	if (read_text(props, "inboxd-cause", &f))
		terms_add(out, ":of", f.content);
}
