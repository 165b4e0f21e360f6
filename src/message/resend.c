/* SPDX-License-Identifier: MIT */
/* Writes and reads the headers inboxd-resend and inboxd-entity. */
#include "message/resend.h"

#include "base/fd.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

enum { TAG_SIZE = 22, DIGITS_MAX = 18, NUMBERS_PER_REPLAY = 1000000000 };

struct resend {
	struct bytes tag;
	uint64_t number;
	char element[sizeof "resend " + 20];
};

static bool read_header(const struct props *props, struct resend *ret)
{
	struct field f;
	if (props->value[PROP_HEADERS].size == 0 ||
		!props_header(props, bytes_str(RESEND_HEADER), &f) ||
		f.content.size < TAG_SIZE + 2 || f.content.size > TAG_SIZE + 1 + DIGITS_MAX)
		return false;
	*ret = (struct resend){.tag = bytes_of(f.content.data, TAG_SIZE)};
	for (size_t i = 0; i < f.content.size; i++) {
		const uint8_t c = f.content.data[i];
		if (i > TAG_SIZE && isdigit(c))
			ret->number = 10 * ret->number + (uint64_t)(c - '0');
		else if (i > TAG_SIZE || c < ' ' || c > '~' || c == '"' || c == '\\')
			return false;
	}
	(void)snprintf(ret->element, sizeof ret->element, "resend %" PRIu64, ret->number);
	return true;
}

/* The text of a key is hashed, because the consumer process does not know the form of keys. */
static void add_tag(struct buf *out, const char *consumer, struct bytes key)
{
	AUTO(buf) struct buf text = {0};
	const size_t at = out->size;
	key_text(key, &text);
	key_idempotency(consumer, buf_bytes(&text), RESEND_HEADER, out);
	out->size = at + TAG_SIZE;
}

static bool ends_key(const struct resend *r, struct bytes key)
{
	const size_t n = strlen(r->element);
	return key.size > n && key.data[0] == KEY_LIST &&
		memcmp(key.data + key.size - n, r->element, n) == 0;
}

bool resend_has_key(struct bytes key, const struct props *props)
{
	struct resend r;
	return read_header(props, &r) && ends_key(&r, key);
}

void resend_add_header(struct buf *out, const char *consumer, struct bytes key,
	struct bytes present_key, const struct props *props, uint32_t replay)
{
	struct resend r;
	const bool is_resend = read_header(props, &r) && ends_key(&r, key);
	if (is_resend && (present_key.size == 0 || ends_key(&r, present_key)))
		buf_add(out, r.tag.data, r.tag.size);
	else
		add_tag(out, consumer, is_resend ? present_key : key);
	buf_addf(out, " %" PRIu64,
		(uint64_t)replay * NUMBERS_PER_REPLAY + (is_resend ? r.number + 1 : 1));
}

static void add_element(struct buf *list, const struct key_rule *rule, struct bytes value)
{
	buf_add_number(list, value.size, rule->has_first_form ? 2 : 4);
	buf_add(list, value.data, value.size);
}

/* The tag stands for a key that leaves no room for another element. */
static void add_extended(
	struct buf *list, const struct key_rule *rule, struct bytes key, const struct resend *r)
{
	AUTO(buf) struct buf text = {0};
	const struct bytes rest = bytes_of(key.data + 1, key.size - 1);
	key_text(key, &text);
	buf_add_byte(list, KEY_LIST);
	if (rest.size + 2 * sizeof(uint32_t) + strlen(r->element) > KEY_MAX)
		add_element(list, rule, r->tag);
	else if (key.data[0] == KEY_LIST)
		buf_add(list, rest.data, rest.size);
	else
		add_element(list, rule, key.data[0] == KEY_GIVEN ? rest : buf_bytes(&text));
	add_element(list, rule, bytes_str(r->element));
}

/* Takes the first name from a list of shards.  Returns NULL at its end. */
static const char *next_name(struct bytes *shards)
{
	if (shards->size == 0)
		return nullptr;
	const char *name = (const char *)shards->data;
	const size_t n = strlen(name) + 1;
	*shards = bytes_of(shards->data + n, shards->size - n);
	return name;
}

enum key_result resend_extract_key(const char *consumer, struct bytes shards,
	const struct key_rule *rule, const struct source_message *sm, struct buf *ret_key,
	struct err *err)
{
	struct resend r;
	const size_t at = ret_key->size;
	const enum key_result result = key_extract(rule, sm, ret_key, err);
	if (result != KEY_OK || !read_header(&sm->props, &r))
		return result;
	AUTO(buf) struct buf tag = {0}, extended = {0};
	const struct bytes key = bytes_of(ret_key->data + at, ret_key->size - at);
	for (const char *name = consumer; name != nullptr; name = next_name(&shards)) {
		buf_clear(&tag);
		add_tag(&tag, name, key);
		if (bytes_equal(buf_bytes(&tag), r.tag)) {
			add_extended(&extended, rule, key, &r);
			ret_key->size = at;
			buf_add(ret_key, extended.data, extended.size);
			break;
		}
	}
	return KEY_OK;
}

void resend_add_entity(struct buf *out, const char *consumer, const char *route,
	const struct order_rule *rule, const struct source_message *sm)
{
	AUTO(buf) struct buf entity = {0}, step = {0};
	struct err ignored;
	if (rule->entity.text == NULL || !order_entity(rule, sm, &entity, &ignored))
		return;
	key_idempotency(consumer, buf_bytes(&entity), ENTITY_HEADER, out);
	buf_add_byte(out, ' ');
	buf_addf(&step, ENTITY_HEADER " %s", route != NULL ? route : "");
	key_idempotency(consumer, buf_bytes(&entity), buf_str(&step), out);
}

enum resend_match resend_match_entity(const char *consumer, struct bytes shards, const char *route,
	const struct order_rule *rule, const struct source_message *sm)
{
	AUTO(buf) struct buf own = {0};
	struct field f;
	if (!props_header(&sm->props, bytes_str(ENTITY_HEADER), &f))
		return RESEND_UNRELATED;
	for (const char *name = consumer; name != nullptr; name = next_name(&shards)) {
		buf_clear(&own);
		resend_add_entity(&own, name, route, rule, sm);
		if (own.size != 0 && f.content.size >= TAG_SIZE &&
			memcmp(own.data, f.content.data, TAG_SIZE) == 0)
			return bytes_equal(buf_bytes(&own), f.content) ? RESEND_SAME_ROUTE
								       : RESEND_SAME_ENTITY;
	}
	return RESEND_UNRELATED;
}

bool resend_is_timeout(const struct props *props)
{
	struct field f;
	return props_header(props, bytes_str(ENTITY_HEADER), &f) && f.content.size >= TAG_SIZE &&
		memchr(f.content.data, ' ', f.content.size) == NULL;
}
