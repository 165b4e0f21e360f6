/* SPDX-License-Identifier: MIT */
/* A message is read once by its label, and once with each encoding that may replace a missing one.
 */
#include "message/search.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "message/terms.h"

enum { MOST_NESTED_STRINGS = 8 };

static struct json_each each_of(struct bytes array)
{
	struct json all;
	(void)json_find(bytes_or_empty(array), "", &all);
	return json_each_of(&all);
}

/* ---- text ------------------------------------------------------------------------------------ */

static bool contains(struct bytes content, struct bytes text)
{
	return content.size != 0 &&
		memmem(content.data, content.size, text.data, text.size) != NULL;
}

/* Each level of JSON inside a JSON string escapes the text once more. */
static bool has_text(struct bytes content, struct bytes text)
{
	AUTO(buf) struct buf quoted = {0}, plain = {0};
	for (int level = 0; !contains(content, text); level++) {
		if (level == MOST_NESTED_STRINGS || !contains(content, bytes_str("\\")))
			return false;
		buf_clear(&quoted);
		buf_add_byte(&quoted, '"');
		buf_add(&quoted, content.data, content.size);
		buf_add_byte(&quoted, '"');
		buf_clear(&plain);
		json_unescape(buf_bytes(&quoted), &plain);
		content = buf_bytes(&plain);
	}
	return true;
}

static struct bytes content_of(const struct source_message *sm)
{
	return sm->body.state == BODY_DECODED ? sm->body.content : sm->message->body;
}

static enum search_result find_text(
	const struct searched *m, const struct source_message *sm, const void *text)
{
	AUTO(buf) struct buf json = {0};
	struct source msgpack;
	struct err ignored;
	(void)m;
	if (has_text(content_of(sm), *(const struct bytes *)text))
		return SEARCH_MATCH;
	/* MessagePack has its numbers in binary. */
	if (source_parse("msgpack:", &msgpack, &ignored) == RC_OK) {
		(void)source_get(&msgpack, sm, SOURCE_AS_VALUE, &json, &ignored);
		source_done(&msgpack);
	}
	return has_text(buf_bytes(&json), *(const struct bytes *)text) ? SEARCH_MATCH
								       : SEARCH_NO_MATCH;
}

/* ---- values ---------------------------------------------------------------------------------- */

/* Returns whether the body could be decoded, and is no archive or UTF-16 without a label. */
static bool is_readable(const struct source_message *sm)
{
	static const char *const archives[] = {"\x1f\x8b\x08", "\x28\xb5\x2f\xfd", "\xfd\x37zXZ",
		"BZh9", "PK\x03\x04", "\x04\x22\x4d\x18"};
	const struct bytes content = content_of(sm);
	for (size_t i = 0; i < sizeof archives / sizeof archives[0]; i++)
		if (content.size >= strlen(archives[i]) &&
			memcmp(content.data, archives[i], strlen(archives[i])) == 0)
			return false;
	return sm->body.state <= BODY_DECODED && !utf16_has_mark(content);
}

static enum search_result try_source(const struct searched *m, const struct source_message *sm,
	const struct source *s, struct bytes value)
{
	AUTO(buf) struct buf found = terms_search_value(s, sm);
	if (bytes_equal(buf_bytes(&found), value))
		return SEARCH_MATCH;
	const bool may_have_it = found.size == 0 && source_has(s, SOURCE_NEEDS_BODY) &&
		(!is_readable(sm) ||
			(m->has_own_sources && terms_is_unusable(s, sm) &&
				has_text(content_of(sm), value)));
	return may_have_it ? SEARCH_UNREADABLE : SEARCH_NO_MATCH;
}

static enum search_result find_value(
	const struct searched *m, const struct source_message *sm, const struct json_each *member)
{
	AUTO(free) char *name = json_new_text(&(struct json){JSON_STRING, member->name});
	AUTO(free) char *value = json_new_text(&member->value);
	enum search_result result = SEARCH_NO_MATCH;
	for (struct json_each e = each_of(m->sources);
		result != SEARCH_MATCH && json_each_next(&e);) {
		struct json its_name, its_source;
		struct source s;
		struct err ignored;
		(void)json_find(e.value.raw, "/0", &its_name);
		(void)json_find(e.value.raw, "/1", &its_source);
		AUTO(free) char *of = json_new_text(&its_name), *text = json_new_text(&its_source);
		if (strcmp(of, name) != 0)
			continue;
		enum search_result each =
			SEARCH_UNREADABLE; /* A later release may have written it. */
		if (source_parse(text, &s, &ignored) == RC_OK) {
			each = try_source(m, sm, &s, bytes_str(value));
			source_done(&s);
		}
		result = each != SEARCH_NO_MATCH ? each : result;
	}
	return result;
}

static enum search_result find_values(
	const struct searched *m, const struct source_message *sm, const void *values)
{
	enum search_result result = SEARCH_MATCH;
	for (struct json_each e = json_each_of(values);
		result != SEARCH_NO_MATCH && json_each_next(&e);) {
		const enum search_result each = find_value(m, sm, &e);
		result = each != SEARCH_MATCH ? each : result;
	}
	return result;
}

/* ---- both ------------------------------------------------------------------------------------ */

struct search {
	const struct searched *m;
	enum search_result (*find)(
		const struct searched *m, const struct source_message *sm, const void *wanted);
	const void *wanted;
	bool is_readable; /* This describes the reading that has given `result`. */
	enum search_result result;
};

/* An encoding that does not fit says nothing, unless it is a compression that inboxd lacks. */
static void read_as(struct search *s, const char *encoding)
{
	struct source_message sm;
	if (s->result == SEARCH_MATCH)
		return;
	source_message_init(&sm, &s->m->message);
	source_message_decode(&sm, &(struct body_rule){s->m->max_bytes, encoding});
	const bool counts = encoding == NULL || sm.body.state == BODY_TOO_LARGE ||
		sm.body.state == BODY_UNKNOWN_COMPRESSION ||
		(sm.body.state == BODY_DECODED &&
			(sm.body.compression != NULL || utf16_has_mark(s->m->message.body)));
	const enum search_result result =
		counts || sm.body.state == BODY_DECODED ? s->find(s->m, &sm, s->wanted) : s->result;
	if (counts || result == SEARCH_MATCH) {
		s->result = result;
		s->is_readable = is_readable(&sm);
	}
	body_done(&sm.body);
}

/* A plugin may unpack gzip by itself, and nobody knows the receiver of a message in the outbox. */
static void read_each_way(struct search *s)
{
	read_as(s, NULL);
	if (!s->is_readable)
		read_as(s, "gzip");
	for (struct json_each e = each_of(s->m->encodings); json_each_next(&e);) {
		AUTO(free) char *encoding = json_new_text(&e.value);
		read_as(s, encoding);
	}
}

enum search_result search_text(const struct searched *m, struct bytes text)
{
	struct search s = {.m = m, .find = find_text, .wanted = &text};
	if (contains(m->message.body, text))
		return SEARCH_MATCH;
	read_each_way(&s);
	return s.result == SEARCH_MATCH || s.is_readable ? s.result : SEARCH_UNREADABLE;
}

enum search_result search_values(const struct searched *m, const struct json *values)
{
	struct search s = {.m = m, .find = find_values, .wanted = values};
	read_each_way(&s);
	return s.result;
}
