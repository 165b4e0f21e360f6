/* SPDX-License-Identifier: MIT */
#include "message/source.h"

#include "base/nearest.h"
#include "message/section.h"

#include <stdlib.h>
#include <strings.h>

#define COUNT(a) (sizeof(a) / sizeof(a)[0])

/* ---- names ----------------------------------------------------------------------- */

/* With a colon if an argument follows. */
static const char *const names[] = {
	[SOURCE_PROPERTY] = "property:",
	[SOURCE_HEADER] = "header:",
	[SOURCE_JSON] = "json:",
	[SOURCE_ROUTING_KEY] = "routing_key",
	[SOURCE_BODY] = "body",
	[SOURCE_CLOUDEVENTS] = "cloudevents",
	"message_id", /* a property with a name of its own */
};

/* Names that people may expect to be sources. */
static const struct {
	const char *name, *why;
} mistakes[] = {
	{"delivery_tag",
		"delivery_tag is no source: it is a new number at each delivery and after each "
		"reconnect, so it cannot tell a message from its copy"},
	{"redelivered",
		"redelivered is no source: it tells how this copy came, not which message it is"},
	{"property:delivery_tag",
		"delivery_tag is not a property but a number of the delivery, new each "
		"time, so it cannot tell a message from its copy"},
	{"property:redelivered",
		"redelivered is not a property but a mark of this delivery; it does not "
		"tell which message it is"},
	{"property:headers", "headers are a table: take one of them with header:NAME"},
	{"headers", "headers are a table: take one of them with header:NAME"},
	{"exchange", "exchange is no source: it is the same for all messages of a publisher"},
	{"property:routing_key", "the routing key is not a property: write routing_key"},
	{"property:body", "the body is not a property: write body"},
};

#define HINT_KINDS                                                                                 \
	"a source is message_id, header:NAME, json:/pointer, property:NAME, routing_key, body or " \
	"cloudevents"

static enum rc unknown_property(const char *name, struct err *err)
{
	const char *near = nearest_name(bytes_str(name), prop_names, PROP_COUNT);
	if (near != NULL && near != prop_names[PROP_HEADERS])
		return err_set(err, RC_FATAL,
			"AMQP messages have no property \"%s\"; did you mean property:%s?", name,
			near);
	return err_set(err, RC_FATAL,
		"AMQP messages have no property \"%s\"; a publisher's own values are headers: "
		"header:%s",
		name, name);
}

static enum rc unknown_source(const char *text, struct bytes word, struct err *err)
{
	if (*text == '\0')
		return err_set(err, RC_FATAL, "empty; " HINT_KINDS);
	if (prop_by_name(bytes_str(text)) != PROP_COUNT)
		return err_set(err, RC_FATAL, "\"%s\" is no source; did you mean property:%s?",
			text, text);
	const char *near = *text != '/' ? nearest_name(word, names, COUNT(names)) : NULL;
	if (near != NULL)
		return err_set(err, RC_FATAL, "\"%s\" is no source; did you mean %s%s?", text, near,
			near[strlen(near) - 1] == ':' ? text + word.size : "");
	if (*text == '/' || strpbrk(text, ": ") == NULL) /* the name of a field, probably */
		return err_set(err, RC_FATAL, "\"%s\" is no source; did you mean json:/%s?", text,
			text + (*text == '/'));
	return err_set(err, RC_FATAL, "\"%s\" is no source; " HINT_KINDS, text);
}

enum rc source_parse(const char *text, struct source *ret, struct err *err)
{
	struct source s = {.property = PROP_COUNT};
	size_t i = 0;
	for (size_t k = 0; k < COUNT(mistakes); k++)
		if (strcasecmp(text, mistakes[k].name) == 0)
			return err_set(err, RC_FATAL, "%s", mistakes[k].why);
	if (strcmp(text, "property:message_id") == 0)
		text = "message_id"; /* one source has one text */
	struct bytes word = bytes_of(text, strcspn(text, ":"));
	word.size += text[word.size] == ':';
	while (i < COUNT(names) && !bytes_equal(word, bytes_str(names[i])))
		i++;
	if (i == COUNT(names))
		return unknown_source(text, word, err);
	s.kind = i <= SOURCE_CLOUDEVENTS ? (enum source_kind)i : SOURCE_PROPERTY;
	const char *argument = text + word.size;
	const char *why = s.kind == SOURCE_JSON ? json_pointer_error(argument) : NULL;
	if (why != NULL)
		return err_set(err, RC_FATAL, "json:%s: %s", argument, why);
	if (s.kind == SOURCE_HEADER && *argument == '\0')
		return err_set(err, RC_FATAL, "header: needs a name, as in header:x-order-id");
	if (s.kind == SOURCE_HEADER && strlen(argument) > 255)
		return err_set(err, RC_FATAL, "header:%s: AMQP header names have at most 255 bytes",
			argument);
	if (s.kind == SOURCE_PROPERTY)
		s.property = prop_by_name(bytes_str(i == SOURCE_PROPERTY ? argument : text));
	if (s.kind == SOURCE_PROPERTY && s.property == PROP_COUNT)
		return unknown_property(argument, err);
	s.text = xstrdup(text);
	s.argument = s.text + word.size;
	*ret = s;
	return RC_OK;
}

void source_done(struct source *s)
{
	if (s == NULL)
		return;
	free(s->text);
	*s = (struct source){.property = PROP_COUNT};
}

/* ---- fit for a key? -------------------------------------------------------------- */

#define BY_BROKER "is written by the broker and changes from delivery to delivery"
#define BY_ROUTE "is written by the brokers on the way and changes when a message takes another one"
#define BY_CONVERSATION \
	"is shared by all messages of one conversation (a request, its replies and what follows)"
#define BY_CLOCK "is a time: a copy sent again has another one, and many messages share it"

/* x-stream-offset is fit: each message of a stream has its own, at every delivery. */
static const struct {
	const char *header, *why;
} unfit_headers[] = {
	{"x-death", BY_BROKER},
	{"x-first-death-*", BY_BROKER},
	{"x-last-death-*", BY_BROKER},
	{"x-delivery-count", BY_BROKER},
	{"x-acquired-count", BY_BROKER},
	{"x-received-from", BY_ROUTE},
	{"x-shovelled*", BY_ROUTE},
	{"x-routed-by", BY_ROUTE},
	{"timestamp_in_ms", BY_CLOCK},
	{"x-opt-rabbitmq-received-time", BY_CLOCK},
};

static const char *const unfit_properties[PROP_COUNT] = {
	[PROP_TIMESTAMP] = BY_CLOCK,
	[PROP_CORRELATION_ID] = BY_CONVERSATION,
	[PROP_DELIVERY_MODE] = "says how a message is stored, not which one it is",
	[PROP_PRIORITY] = "says how urgent a message is, not which one it is",
	[PROP_EXPIRATION] = "is taken away by the broker when it dead-letters a message",
};

const char *source_unfit_for_key(const struct source *s)
{
	for (size_t i = 0; s->kind == SOURCE_HEADER && i < COUNT(unfit_headers); i++)
		if (bytes_match(bytes_str(s->argument), unfit_headers[i].header))
			return unfit_headers[i].why;
	return s->kind == SOURCE_PROPERTY ? unfit_properties[s->property] : NULL;
}

/* ---- values ---------------------------------------------------------------------- */

void source_message_init(struct source_message *sm, const struct message *m)
{
	sm->message = m;
	sm->json.is_made = false;
	sm->has_props = props_decode(m->properties, &sm->props);
}

/* Sets *err to why a value is unusable. */
#define UNUSABLE(err_, ...) ((void)err_set((err_), RC_REJECT, __VA_ARGS__), SOURCE_UNUSABLE)

bool source_is_amqp1(const struct source_message *sm)
{
	return sm->has_props && bytes_equal(sm->props.value[PROP_TYPE], bytes_str("amqp-1.0"));
}

enum source_result source_body(const struct source_message *sm, struct bytes *ret, struct err *err)
{
	const struct message *m = sm->message;
	if (m->body.size != m->body_size)
		return UNUSABLE(err, "the body is too large to be looked into");
	*ret = m->body;
	return SOURCE_PRESENT;
}

static bool is_word(struct bytes text, const char *word)
{
	return text.size == strlen(word) &&
		(text.size == 0 || strncasecmp((const char *)text.data, word, text.size) == 0);
}

/* Publishers use content-encoding for character sets and MIME encodings too. */
static bool is_plain_text(struct bytes encoding)
{
	static const char *const plain[] = {
		"", "identity", "binary", "7bit", "8bit", "utf-8", "utf8", "us-ascii", "ascii"};
	for (size_t i = 0; i < COUNT(plain); i++)
		if (is_word(encoding, plain[i]))
			return true;
	return false;
}

static enum source_result json_value(const struct source_message *sm, const char *pointer,
	bool scalars_only, struct buf *out, struct err *err)
{
	struct bytes body;
	struct json v;
	const struct bytes encoding = sm->props.value[PROP_CONTENT_ENCODING];
	if (!is_plain_text(encoding))
		return UNUSABLE(err, "cannot read JSON from a body with content-encoding %.*s",
			(int)encoding.size, (const char *)encoding.data);
	if (source_body(sm, &body, err) != SOURCE_PRESENT)
		return SOURCE_UNUSABLE;
	bool is_encoded = source_is_amqp1(sm) && !section_content(body, &body);
	if (is_encoded && body.size != 0 && *(const uint8_t *)body.data == 0)
		return UNUSABLE(err,
			"the body is an AMQP 1.0 value that is neither text nor binary; let the "
			"publisher send JSON as a string or in one data section");
	if (!json_find_by(UNCONST(&sm->json), body, pointer, &v))
		return UNUSABLE(err, "the body is not JSON: %s at byte %zu", v.why, v.at);
	if (v.kind == JSON_ABSENT || v.kind == JSON_NULL)
		return SOURCE_MISSING;
	if (scalars_only && (v.kind == JSON_ARRAY || v.kind == JSON_OBJECT))
		return UNUSABLE(err, "json:%s is %s, not a single value", pointer,
			v.kind == JSON_ARRAY ? "an array" : "an object");
	json_text(&v, out);
	return SOURCE_PRESENT;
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

/* ---- CloudEvents ----------------------------------------------------------------- */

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

/* Appends an attribute from the headers.  If there is already a value at start, it must be the
 * same. */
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

/* In binary mode attributes are headers; in structured mode the body is a JSON object of them. */
static enum source_result event_value(
	const struct source_message *sm, const char *name, struct buf *out, struct err *err)
{
	static const char event[] = "application/cloudevents";
	size_t start = out->size;
	struct bytes type = sm->props.value[PROP_CONTENT_TYPE];
	enum source_result result = SOURCE_PRESENT;
	for (size_t i = 0; i < type.size; i++)
		if (strchr("; \t", type.data[i]) != NULL)
			type.size = i;
	if (is_word(type, "application/cloudevents+json"))
		result =
			json_value(sm, strcmp(name, "id") == 0 ? "/id" : "/source", true, out, err);
	else if (is_word(type, "application/cloudevents-batch+json"))
		return UNUSABLE(err,
			"a batch of CloudEvents is many events in one message; publish each as a "
			"message of its own");
	else if (type.size >= strlen(event) && is_word(bytes_of(type.data, strlen(event)), event))
		return UNUSABLE(err,
			"of structured CloudEvents only application/cloudevents+json can be read");
	if (result != SOURCE_UNUSABLE)
		result = event_headers(sm, name, out, start, err);
	return result == SOURCE_PRESENT && out->size == start ? SOURCE_MISSING : result;
}

/* ---- any ------------------------------------------------------------------------- */

static enum source_result get(const struct source *s, const struct source_message *sm,
	bool scalars_only, struct buf *out, struct err *err)
{
	const struct message *m = sm->message;
	struct bytes body;
	struct field header;
	enum source_result result;
	if (!sm->has_props && s->kind != SOURCE_ROUTING_KEY && s->kind != SOURCE_BODY)
		return UNUSABLE(err, "the message's property list is malformed");
	switch (s->kind) {
	case SOURCE_HEADER:
		if (!props_header(&sm->props, bytes_str(s->argument), &header))
			return UNUSABLE(err, "the message's headers are malformed");
		return field_value(&header, out, err);
	case SOURCE_JSON:
		return json_value(sm, s->argument, scalars_only, out, err);
	case SOURCE_PROPERTY:
		return props_text(&sm->props, s->property, out) ? SOURCE_PRESENT : SOURCE_MISSING;
	case SOURCE_ROUTING_KEY:
		buf_add(out, m->routing_key.data, m->routing_key.size);
		return SOURCE_PRESENT;
	case SOURCE_BODY:
		result = source_body(sm, &body, err);
		if (result == SOURCE_PRESENT && !scalars_only && source_is_amqp1(sm))
			(void)section_content(body, &body);
		if (result == SOURCE_PRESENT)
			buf_add(out, body.data, body.size);
		return result;
	case SOURCE_CLOUDEVENTS:
		result = event_value(sm, "source", out, err);
		if (result != SOURCE_PRESENT)
			return result;
		buf_add_byte(out, '\0');
		return event_value(sm, "id", out, err);
	case SOURCE_EVENT_SOURCE:
		return event_value(sm, "source", out, err);
	case SOURCE_EVENT_ID:
		return event_value(sm, "id", out, err);
	}
	return SOURCE_MISSING;
}

enum source_result source_get(const struct source *s, const struct source_message *sm,
	bool scalars_only, struct buf *out, struct err *err)
{
	size_t start = out->size;
	enum source_result result = get(s, sm, scalars_only, out, err);
	if (result != SOURCE_PRESENT)
		out->size = start;
	return result;
}
