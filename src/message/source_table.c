/* SPDX-License-Identifier: MIT */
/* Has the table of sources, and for each source the function that reads it from a message. */
#include "base/fd.h"
#include "base/utf8.h"
#include "message/amqp1.h"
#include "message/source.h"

#include <stdlib.h>
#include <strings.h>

#define COUNT(a) (sizeof(a) / sizeof(a)[0])

/* ---- the message that sources read ----------------------------------------------------------- */

void source_message_init(struct source_message *sm, const struct message *m)
{
	sm->message = m;
	sm->body = (struct body){.state = BODY_AS_SENT};
	sm->original = NULL;
	sm->json.is_made = false;
	sm->index = NULL;
	sm->has_props = props_decode(m->properties, &sm->props);
}

void source_message_decode(struct source_message *sm, const struct body_rule *rule)
{
	sm->rule = *rule;
	body_decode(&sm->body, &sm->props, sm->message->body, rule);
}

const struct source_message *source_message_indexed(
	const struct source_message *sm, struct arena *memory)
{
	struct source_message *copy = memcpy(arena_alloc(memory, sizeof *copy), sm, sizeof *copy);
	copy->index = arena_alloc(memory, sizeof *copy->index);
	*copy->index = (struct source_index){.memory = memory};
	return copy;
}

const struct source_message *decoded_of(const struct source_message *sm, struct decoded **ret)
{
	if (sm->body.state != BODY_DECODED)
		return sm;
	decoded_free(*ret);
	struct decoded *d = *ret = xcalloc(1, sizeof *d);
	struct props props = sm->props;
	if (body_is_amqp1(&props))
		props.value[PROP_TYPE] = bytes_of(NULL, 0);
	body_label_remove(&props, &d->properties);
	d->message = *sm->message;
	d->message.properties = buf_bytes(&d->properties);
	d->message.body = sm->body.content;
	d->message.body_size = sm->body.content.size;
	source_message_init(&d->view, &d->message);
	d->view.original = sm;
	return &d->view;
}

void decoded_free(struct decoded *d)
{
	if (d == NULL)
		return;
	buf_done(&d->properties);
	free(d);
}

/* ---- headers --------------------------------------------------------------------------------- */

static void list_headers(struct bytes table, bool has_names, struct buf *out)
{
	struct reader r = reader_of(table);
	struct field f;
	for (const uint8_t *begin = r.p; field_next(&r, false, &f); begin = r.p) {
		const struct message_item item = {
			has_names ? bytes_or_empty(f.name) : bytes_of(NULL, 0),
			bytes_of(begin, (size_t)(r.p - begin))};
		buf_add(out, &item, sizeof item);
	}
}

static void list_headers_by_name(struct bytes table, struct arena *memory, struct buf *out)
{
	(void)memory;
	list_headers(table, true, out);
}

static void list_headers_in_order(struct bytes table, struct arena *memory, struct buf *out)
{
	(void)memory;
	list_headers(table, false, out);
}

static bool decode_header(const struct message_item *item, struct field *ret)
{
	struct reader r = reader_of(item != NULL ? item->value : bytes_of(NULL, 0));
	*ret = (struct field){.kind = FIELD_ABSENT};
	return field_next(&r, false, ret);
}

bool source_header(const struct source_message *sm, struct bytes name, struct field *ret)
{
	struct source_index *index = sm->index;
	if (index != NULL && index->headers_by_name.value.data != NULL) {
		(void)decode_header(items_find(&index->headers_by_name, list_headers_by_name,
					    index->memory, name),
			ret);
		return true;
	}
	const bool is_well_formed = props_header(&sm->props, name, ret);
	if (index != NULL && is_well_formed)
		index->headers_by_name.value = sm->props.value[PROP_HEADERS];
	return is_well_formed;
}

bool source_header_at(const struct source_message *sm, size_t i, struct field *ret)
{
	struct source_index *index = sm->index;
	if (index != NULL) {
		index->headers_in_order.value = sm->props.value[PROP_HEADERS];
		return decode_header(
			items_at(&index->headers_in_order, list_headers_in_order, index->memory, i),
			ret);
	}
	struct reader r = reader_of(sm->props.value[PROP_HEADERS]);
	while (field_next(&r, false, ret))
		if (i-- == 0)
			return true;
	return false;
}

/* ---- readers --------------------------------------------------------------------------------- */

/* Sets the error, and evaluates to SOURCE_UNUSABLE. */
#define UNUSABLE(err_, ...) ((void)err_set((err_), RC_REJECT, __VA_ARGS__), SOURCE_UNUSABLE)

static const struct source_message *as_sent(const struct source_message *sm)
{
	return sm->original != NULL ? sm->original : sm;
}

enum source_result source_body(
	const struct source *s, const struct source_message *sm, struct bytes *ret, struct err *err)
{
	const struct message *m = sm->message;
	if (m->body.size != m->body_size)
		return UNUSABLE(err, "the body is too large to be parsed");
	*ret = source_has(s, SOURCE_IS_AS_SENT) ? as_sent(sm)->message->body : m->body;
	if (!source_has(s, SOURCE_NEEDS_BODY) || sm->body.state == BODY_AS_SENT)
		return SOURCE_PRESENT;
	*ret = sm->body.content;
	return body_check(&sm->body, err) == RC_OK ? SOURCE_PRESENT : SOURCE_UNUSABLE;
}

static enum source_result read_body(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	struct bytes body;
	if (source_body(s, sm, &body, err) != SOURCE_PRESENT)
		return SOURCE_UNUSABLE;
	const bool has_sections = use == SOURCE_AS_VALUE && source_has(s, SOURCE_IS_CONTENT) &&
		body_is_amqp1(&sm->props);
	if (!has_sections || !amqp1_join(sm->message->body, out))
		buf_add(out, body.data, body.size);
	return SOURCE_PRESENT;
}

static enum source_result read_json(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	struct bytes body;
	if (source_body(&source_of_decoded_body, sm, &body, err) != SOURCE_PRESENT)
		return SOURCE_UNUSABLE;
	return source_json_get(s, sm, body, use, out, err);
}

static void auto_body(struct body *b)
{
	body_done(b);
}

/* Some publishers label each body with a character set, which must not change binary data.  So if
 * it was applied, the body is unpacked once more, into `room`. */
static bool find_binary(
	const struct source_message *sm, struct body *room, struct bytes *ret, struct err *err)
{
	struct source_index *index = sm->index;
	sm = as_sent(sm);
	if (sm->body.charset.size == 0 && sm->body.state <= BODY_DECODED)
		return source_body(&source_of_decoded_body, sm, ret, err) == SOURCE_PRESENT;
	if (index != NULL && index->binary.data != NULL) {
		*ret = index->binary;
		return true;
	}
	body_unpack(room, &sm->props, sm->message->body, &sm->rule);
	if (body_check(room, err) != RC_OK)
		return false;
	*ret = room->content;
	if (index != NULL)
		*ret = index->binary = arena_copy(index->memory, room->content);
	return true;
}

static enum source_result read_msgpack(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	AUTO(body) struct body room = {0};
	struct bytes body;
	return find_binary(sm, &room, &body, err) ? source_msgpack_get(s, sm, body, use, out, err)
						  : SOURCE_UNUSABLE;
}

static enum source_result read_protobuf(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	AUTO(body) struct body room = {0};
	struct bytes body;
	return find_binary(sm, &room, &body, err) ? source_protobuf_get(s, body, use, out, err)
						  : SOURCE_UNUSABLE;
}

static enum source_result field_value(const struct field *f, struct buf *out, struct err *err)
{
	if (f->kind == FIELD_ABSENT || f->kind == FIELD_VOID)
		return SOURCE_MISSING;
	if (field_text(f, out))
		return SOURCE_PRESENT;
	return UNUSABLE(err, "header:%.*s is %s, not a single value", (int)f->name.size,
		(const char *)f->name.data, f->kind == FIELD_ARRAY ? "an array" : "a table");
}

static enum source_result result_of(const struct field *f)
{
	if (f->kind == FIELD_STRING && utf8_is_valid(f->content))
		return SOURCE_PRESENT;
	if (f->kind == FIELD_STRING || f->kind == FIELD_BYTES)
		return SOURCE_BYTES;
	return f->kind == FIELD_BOOL ? SOURCE_BOOL : SOURCE_NUMBER;
}

static enum source_result read_header(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	struct field header;
	if (!source_header(sm, bytes_str(s->argument), &header))
		return UNUSABLE(err, "the message's headers are malformed");
	const enum source_result result = field_value(&header, out, err);
	return result == SOURCE_PRESENT && use == SOURCE_AS_TYPED ? result_of(&header) : result;
}

static enum source_result read_property(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	(void)err;
	if (!props_text(&sm->props, s->property, out))
		return SOURCE_MISSING;
	return use == SOURCE_AS_TYPED && prop_number_size(s->property) != 0 ? SOURCE_NUMBER
									    : SOURCE_PRESENT;
}

static enum source_result read_routing_key(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	(void)s, (void)use, (void)err;
	buf_add(out, sm->message->routing_key.data, sm->message->routing_key.size);
	return SOURCE_PRESENT;
}

static const char *word_error(const char *number)
{
	const size_t n = strlen(number);
	return n >= 1 && n <= 3 && number[0] != '0' && strspn(number, "0123456789") == n
		? NULL
		: "write the number of a word, from 1, as in routing_key:2";
}

/* Dots separate the words, as for a topic exchange. */
static enum source_result read_word(const struct source *s, const struct source_message *sm,
	enum source_use, struct buf *out, struct err *)
{
	const struct bytes key = sm->message->routing_key;
	long to_skip = strtol(s->argument, NULL, 10) - 1;
	for (size_t i = 0; i < key.size && to_skip >= 0; i++)
		if (key.data[i] == '.')
			to_skip--;
		else if (to_skip == 0)
			buf_add_byte(out, key.data[i]);
	return to_skip <= 0 && key.size != 0 ? SOURCE_PRESENT : SOURCE_MISSING;
}

/* Reads the first choice that has a value.  JSON of a wrong shape is reported only if none has. */
static enum source_result find_first(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, const struct source **ret_choice, struct err *err)
{
	const size_t start = out->size;
	enum source_result otherwise = SOURCE_MISSING;
	for (size_t i = 0; i < s->n_choices; i++) {
		const struct source *choice = &s->choices[i];
		const enum source_result result = choice->type.read(choice, sm, use, out, err);
		const bool is_empty = result == SOURCE_PRESENT && out->size == start;
		if (result == SOURCE_MISSHAPEN) {
			otherwise = result;
		} else if (result != SOURCE_MISSING && (!is_empty || use != SOURCE_AS_KEY)) {
			*ret_choice = choice;
			return result;
		}
	}
	return otherwise;
}

static enum source_result read_first(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	const struct source *unused;
	return find_first(s, sm, use, out, &unused, err);
}

const struct source *source_choice(const struct source *s, const struct source_message *sm)
{
	AUTO(buf) struct buf value = {0};
	const struct source *choice = NULL;
	struct err ignored;
	(void)find_first(s, sm, SOURCE_AS_KEY, &value, &choice, &ignored);
	return choice;
}

/* ---- CloudEvents ----------------------------------------------------------------- */

static bool is_word(struct bytes text, const char *word)
{
	return text.size == strlen(word) &&
		(text.size == 0 || strncasecmp((const char *)text.data, word, text.size) == 0);
}

/* The AMQP binding of CloudEvents is written for AMQP 1.0; over 0-9-1 publishers use its prefixes
 * or those of the HTTP binding. */
static bool is_attribute(struct bytes header, const char *name)
{
	static const char *const prefixes[] = {"cloudEvents:", "cloudEvents_", "ce-", "ce_"};
	for (size_t i = 0; i < COUNT(prefixes); i++) {
		size_t n = strlen(prefixes[i]);
		if (header.size > n &&
			strncasecmp((const char *)header.data, prefixes[i], n) == 0 &&
			is_word(bytes_of(header.data + n, header.size - n), name))
			return true;
	}
	return false;
}

/* Appends an attribute from the headers.  If out already has a value at the offset `start`, the
 * headers must agree with that value. */
static enum source_result event_headers(const struct source_message *sm, const char *name,
	struct buf *out, size_t start, struct err *err)
{
	struct reader r = reader_of(sm->props.value[PROP_HEADERS]);
	struct field f;
	while (field_next(&r, false, &f)) {
		size_t at = out->size;
		if (!is_attribute(f.name, name))
			continue;
		enum source_result result = field_value(&f, out, err);
		if (result == SOURCE_UNUSABLE)
			return result;
		if (result == SOURCE_MISSING || at == start)
			continue;
		if (!bytes_equal(bytes_of(out->data + start, at - start),
			    bytes_of(out->data + at, out->size - at)))
			return UNUSABLE(err, "the CloudEvent has two different values of %s", name);
		out->size = at;
	}
	return r.bad ? UNUSABLE(err, "the message's headers are malformed") : SOURCE_PRESENT;
}

static enum source_result event_member(
	const struct source_message *sm, const char *pointer, struct buf *out, struct err *err)
{
	const struct source member = {.argument = pointer};
	const enum source_result result = read_json(&member, sm, SOURCE_AS_KEY, out, err);
	return result != SOURCE_MISSHAPEN ? result : SOURCE_MISSING;
}

/* Returns whether the body has a member specversion while no header has the id of an event. */
static bool is_unlabelled_event(const struct source_message *sm, struct buf *scratch)
{
	struct reader r = reader_of(sm->props.value[PROP_HEADERS]);
	const size_t size = scratch->size;
	struct field f;
	struct err ignored;
	while (field_next(&r, false, &f))
		if (is_attribute(f.name, "id"))
			return false;
	const bool is_event = event_member(sm, "/specversion", scratch, &ignored) == SOURCE_PRESENT;
	scratch->size = size;
	return is_event;
}

/* Knative's broker writes the attributes, including specversion, as headers without a prefix. */
static enum source_result event_bare_header(
	const struct source_message *sm, const char *name, struct buf *out, struct err *err)
{
	struct field f;
	if (!props_header(&sm->props, bytes_str("specversion"), &f) || f.kind == FIELD_ABSENT)
		return SOURCE_MISSING;
	(void)props_header(&sm->props, bytes_str(name), &f);
	return field_value(&f, out, err);
}

/* Appends an attribute of a CloudEvent; an empty attribute counts as missing.  In binary mode, the
 * attributes are headers.  In structured mode they are members of the body, which the content type
 * or a member specversion announces.  The values must agree if they stand in several places. */
static enum source_result event_value(const struct source *s, const struct source_message *sm,
	const char *pointer, struct buf *out, struct err *err)
{
	static const char event[] = "application/cloudevents";
	const char *name = pointer + 1;
	size_t start = out->size;
	struct bytes type = sm->props.value[PROP_CONTENT_TYPE];
	enum source_result result = SOURCE_PRESENT;
	for (size_t i = 0; i < type.size; i++)
		if (strchr("; \t", type.data[i]) != NULL)
			type.size = i;
	if (is_word(type, "application/cloudevents+json") ||
		(!s->needs_label && is_unlabelled_event(sm, out)))
		result = event_member(sm, pointer, out, err);
	else if (is_word(type, "application/cloudevents-batch+json"))
		return UNUSABLE(err,
			"a batch of CloudEvents is many events in one message; publish each as a "
			"message of its own");
	else if (type.size >= strlen(event) && is_word(bytes_of(type.data, strlen(event)), event))
		return UNUSABLE(err,
			"of structured CloudEvents only application/cloudevents+json can be read");
	if (result != SOURCE_UNUSABLE)
		result = event_headers(sm, name, out, start, err);
	if (result == SOURCE_PRESENT && out->size == start && !s->needs_label)
		result = event_bare_header(sm, name, out, err);
	return result == SOURCE_PRESENT && out->size == start ? SOURCE_MISSING : result;
}

static enum source_result read_event(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	(void)use;
	const enum source_result result =
		event_value(s, sm, s->part == PAIR_SECOND ? "/id" : "/source", out, err);
	if (result != SOURCE_PRESENT || s->part != PAIR_BOTH)
		return result;
	buf_add_byte(out, '\0');
	return event_value(s, sm, "/id", out, err);
}

/* ---- the table ------------------------------------------------------------------------------- */

#define ANY_BODY (SOURCE_IS_BODY | SOURCE_NEEDS_NO_PROPS)
#define BODY "body", read_body, ANY_BODY | SOURCE_IS_CONTENT
#define SENT_BODY "sent_body", read_body, ANY_BODY | SOURCE_IS_AS_SENT
#define DECODED_BODY "decoded_body", read_body, ANY_BODY | SOURCE_NEEDS_BODY

/* clang-format off */
const struct source_type source_types[] = {
	{"property:", read_property, 0, TAKES_PROPERTY},
	{"header:", read_header, 0, TAKES_HEADER},
	{"json:", read_json, SOURCE_NEEDS_BODY, TAKES_POINTER, source_json_error},
	{"msgpack:", read_msgpack, SOURCE_NEEDS_BODY, TAKES_PATH, json_pointer_error},
	{"protobuf:", read_protobuf, SOURCE_NEEDS_BODY, TAKES_PATH, source_protobuf_error},
	{"routing_key", read_routing_key,
		SOURCE_NEEDS_ROUTING_KEY | SOURCE_NEEDS_NO_PROPS | SOURCE_IS_TOPIC},
	{"routing_key:", read_word, SOURCE_NEEDS_ROUTING_KEY | SOURCE_NEEDS_NO_PROPS, TAKES_PATH, word_error},
	{BODY},
	{"cloudevents", read_event, SOURCE_NEEDS_BODY | SOURCE_IS_PAIR | SOURCE_HAS_PAIR},
	{SENT_BODY},
	{DECODED_BODY},
	{"first:", read_first, 0, TAKES_SOURCES},
	{"message_id", read_property, 0, TAKES_PROPERTY}, /* This name is also the property's. */
};
/* clang-format on */
const size_t n_source_types = COUNT(source_types);

const struct source source_of_body = {{BODY}};
const struct source source_of_sent_body = {{SENT_BODY}};
const struct source source_of_decoded_body = {{DECODED_BODY}};

enum source_result source_get(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err)
{
	const size_t start = out->size;
	if (!sm->has_props && !source_has(s, SOURCE_NEEDS_NO_PROPS))
		return UNUSABLE(err, "the message's property list is malformed");
	const enum source_result result = s->type.read(s, sm, use, out, err);
	if (result != SOURCE_MISSING && result != SOURCE_UNUSABLE && result != SOURCE_MISSHAPEN)
		return result;
	out->size = start;
	if (result == SOURCE_MISSHAPEN)
		return use == SOURCE_AS_VALUE || use == SOURCE_AS_TYPED || s->is_required
			? SOURCE_UNUSABLE
			: SOURCE_MISSING;
	if (result == SOURCE_MISSING && s->is_required)
		return UNUSABLE(err, "%s is missing or null", s->text + strlen("required:"));
	return result;
}
