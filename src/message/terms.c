/* SPDX-License-Identifier: MIT */
/* Escapes a value as PostgreSQL's encode(…, 'escape') does, so that any database can store it. */
#include "message/terms.h"

#include "base/hash.h"
#include "base/utf8.h"

enum { VALUE_MAX = 255 };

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
		for (size_t i = 0; i < sizeof hash; i++)
			buf_addf(out, "%02x", hash[i]);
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

/* Any publisher can set these headers, and the database reads them as text. */
static bool read_text(const struct props *props, const char *name, struct field *ret)
{
	return props_header(props, bytes_str(name), ret) && ret->kind == FIELD_STRING &&
		ret->content.size != 0 && utf8_is_valid(ret->content) &&
		memchr(ret->content.data, '\0', ret->content.size) == NULL;
}

/* In a dead letter, inboxd-consumer names the consumer that has failed, and not the sender. */
void terms_add_cause(struct buf *out, const struct props *props)
{
	struct field key, consumer, queue;
	if (!read_text(props, "inboxd-key", &key) || read_text(props, "inboxd-queue", &queue) ||
		!read_text(props, "inboxd-consumer", &consumer))
		return;
	terms_add(out, ":cause", key.content);
	terms_add(out, ":from", consumer.content);
}
