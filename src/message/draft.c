/* SPDX-License-Identifier: MIT */
/* Properties and headers are brought into wire form at once, so that a message made here is read by
 * the same code as one from the broker. */
#include "message/draft.h"

#include <inttypes.h>

#include "base/base64.h"
#include "base/fd.h"
#include "base/nearest.h"
#include "base/table.h"
#include "base/utf8.h"
#include "message/amqp_value.h"

void draft_done(struct draft *d)
{
	buf_done(&d->headers);
	buf_done(&d->wire);
	arena_done(&d->memory);
	*d = (struct draft){0};
}

/* ---- properties and headers ----------------------------------------------------------------- */

enum rc draft_set(struct draft *d, enum prop p, struct bytes value, struct err *err)
{
	AUTO(buf) struct buf number = {0};
	size_t size = prop_number_size(p);
	if (size != 0) {
		const char *type = size == 1 ? "uint8" : "uint64";
		if (amqp_add_text(&number, bytes_str(type), value, err) != RC_OK)
			return err_set(err, RC_REJECT,
				"property %s: \"%.*s\" is no number from 0 to %" PRIu64,
				prop_names[p], (int)value.size, (const char *)value.data,
				UINT64_MAX >> (64 - 8 * size));
		value = bytes_of(number.data + 1, size); /* behind the letter of its type */
	} else if (value.size > 255) {
		return err_set(err, RC_REJECT, "property %s: %zu bytes, AMQP has room for 255",
			prop_names[p], value.size);
	}
	d->props.value[p] = arena_copy(&d->memory, value);
	return RC_OK;
}

static enum rc unknown(
	struct err *err, const char *what, const char *name, const char *const *names, size_t n)
{
	const char *near = nearest_name(bytes_str(name), names, n);
	return err_set(err, RC_REJECT, "%s \"%s\"%s%s%s", what, name,
		near != NULL ? "; did you mean \"" : "", near != NULL ? near : "",
		near != NULL ? "\"?" : "");
}

static enum rc find_property(struct bytes name, enum prop *ret, struct err *err)
{
	AUTO(free) char *text = xstrndup((const char *)name.data, name.size);
	for (char *p = text; *p != '\0'; p++)
		if (*p == '-')
			*p = '_';
	*ret = prop_by_name(bytes_str(text));
	if (*ret != PROP_COUNT)
		return RC_OK;
	return unknown(err, "AMQP has no property", text, prop_names, PROP_COUNT);
}

enum rc draft_property(struct draft *d, const char *assignment, struct err *err)
{
	const char *equals = strchr(assignment, '=');
	enum prop p;
	if (equals == NULL)
		return err_set(err, RC_REJECT, "\"%s\" is not NAME=VALUE", assignment);
	if (find_property(bytes_of(assignment, (size_t)(equals - assignment)), &p, err) != RC_OK)
		return err->rc;
	return draft_set(d, p, bytes_str(equals + 1), err);
}

/* Takes ":TYPE" off the end of a name. */
static struct bytes split_type(struct bytes *name)
{
	const uint8_t *colon = memrchr(name->data, ':', name->size), *end = name->data + name->size;
	if (colon == NULL || !amqp_is_type(bytes_of(colon + 1, (size_t)(end - colon) - 1)))
		return bytes_str("string");
	name->size = (size_t)(colon - name->data);
	return bytes_of(colon + 1, (size_t)(end - colon) - 1);
}

enum rc draft_header(struct draft *d, const char *assignment, struct err *err)
{
	const char *equals = strchr(assignment, '=');
	struct bytes name = bytes_of(assignment, strcspn(assignment, "="));
	struct bytes type = split_type(&name);
	bool is_void = bytes_equal(type, bytes_str("void"));
	if (name.size == 0 || (equals == NULL && !is_void))
		return err_set(err, RC_REJECT, "\"%s\" is neither NAME=VALUE nor NAME:TYPE=VALUE",
			assignment);
	if (amqp_add_name(&d->headers, name, err) != RC_OK)
		return err->rc;
	if (amqp_add_text(&d->headers, type, bytes_str(equals != NULL ? equals + 1 : ""), err) !=
		RC_OK)
		return err_ctx(err, "header %.*s", (int)name.size, (const char *)name.data);
	return RC_OK;
}

/* ---- JSON ----------------------------------------------------------------------------------- */

static enum rc take_headers(struct draft *d, const struct json *v, struct err *err)
{
	enum { TABLE_HEAD = 5 }; /* letter and length */
	AUTO(buf) struct buf value = {0};
	if (v->kind != JSON_OBJECT)
		return err_set(err, RC_REJECT, "is no object");
	if (amqp_add_json(&value, v, err) != RC_OK)
		return err->rc;
	if (value.data[0] != 'F')
		return err_set(err, RC_REJECT, "is no table");
	buf_add(&d->headers, value.data + TABLE_HEAD, value.size - TABLE_HEAD);
	(void)buf_str(&d->headers); /* present, even if empty */
	return RC_OK;
}

static enum rc take_property(
	struct draft *d, struct bytes name, const struct json *v, struct err *err)
{
	AUTO(buf) struct buf text = {0};
	enum prop p;
	if (bytes_equal(name, bytes_str("headers")))
		return take_headers(d, v, err) == RC_OK ? RC_OK : err_ctx(err, "headers");
	if (find_property(name, &p, err) != RC_OK)
		return err->rc;
	bool is_number = prop_number_size(p) != 0;
	if (v->kind != JSON_STRING && (v->kind != JSON_NUMBER || !is_number))
		return err_set(err, RC_REJECT, "%s must be a %s", prop_names[p],
			is_number ? "number" : "string");
	json_text(v, &text);
	return draft_set(d, p, bytes_of(buf_str(&text), text.size), err);
}

static enum rc take_properties(struct draft *d, const struct json *v, struct err *err)
{
	if (v->kind != JSON_OBJECT)
		return err_set(err, RC_REJECT, "is no object");
	for (struct json_each e = json_each_of(v); json_each_next(&e);) {
		AUTO(buf) struct buf name = {0};
		json_unescape(e.name, &name);
		if (take_property(d, buf_bytes(&name), &e.value, err) != RC_OK)
			return err->rc;
	}
	return RC_OK;
}

enum rc draft_properties(struct draft *d, struct bytes json, struct err *err)
{
	struct json v;
	if (!json_find(json, "", &v))
		return err_set(
			err, RC_REJECT, "properties: not JSON at byte %zu: %s", v.at + 1, v.why);
	return take_properties(d, &v, err) == RC_OK ? RC_OK : err_ctx(err, "properties");
}

static enum rc take_short(struct draft *d, struct bytes *to, const struct json *v, struct err *err)
{
	AUTO(buf) struct buf text = {0};
	if (v->kind != JSON_STRING)
		return err_set(err, RC_REJECT, "is no string");
	json_unescape(v->raw, &text);
	*to = arena_copy(&d->memory, buf_bytes(&text));
	return to->size <= 255 ? RC_OK : err_set(err, RC_REJECT, "is longer than 255 bytes");
}

static enum rc take_body(struct draft *d, const struct json *v, bool is_base64, struct err *err)
{
	AUTO(buf) struct buf text = {0}, data = {0};
	if (d->message.body.data != NULL)
		return err_set(err, RC_REJECT, "stands beside another body");
	if (is_base64 && v->kind != JSON_STRING)
		return err_set(err, RC_REJECT, "is no string");
	if (v->kind != JSON_STRING && v->kind != JSON_OBJECT && v->kind != JSON_ARRAY)
		return err_set(err, RC_REJECT, "is neither a string nor an object or array");
	json_text(v, &text);
	if (is_base64 && !base64_decode(buf_bytes(&text), &data))
		return err_set(err, RC_REJECT, "is not base64");
	struct buf *body = is_base64 ? &data : &text;
	d->message.body = arena_copy(&d->memory, bytes_of(buf_str(body), body->size));
	return RC_OK;
}

static const char *const members[] = {
	"exchange", "routing_key", "redelivered", "properties", "headers", "body", "body_base64"};
enum { MEMBERS = sizeof members / sizeof members[0] };

static enum rc take_member(struct draft *d, const char *name, const struct json *v, struct err *err)
{
	if (strcmp(name, "exchange") == 0)
		return take_short(d, &d->message.exchange, v, err);
	if (strcmp(name, "routing_key") == 0)
		return take_short(d, &d->message.routing_key, v, err);
	if (strcmp(name, "properties") == 0)
		return take_properties(d, v, err);
	if (strcmp(name, "headers") == 0)
		return take_headers(d, v, err);
	if (strcmp(name, "redelivered") != 0)
		return take_body(d, v, strcmp(name, "body_base64") == 0, err);
	d->message.redelivered = v->raw.data[0] == 't';
	return v->kind == JSON_BOOL ? RC_OK : err_set(err, RC_REJECT, "is neither true nor false");
}

enum rc draft_json(struct draft *d, struct bytes text, struct err *err)
{
	struct json v;
	/* The message's own object: the whole, or its member "message". */
	if (!json_find(text, "/message", &v) ||
		(v.kind != JSON_OBJECT && !json_find(text, "", &v))) {
		d->looks_like_body = true;
		return err_set(err, RC_REJECT, "not JSON at byte %zu: %s", v.at + 1, v.why);
	}
	if (v.kind != JSON_OBJECT)
		return err_set(err, RC_REJECT, "this is no JSON object");
	for (struct json_each e = json_each_of(&v); json_each_next(&e);) {
		AUTO(buf) struct buf name = {0};
		json_unescape(e.name, &name);
		size_t i = 0;
		while (i < MEMBERS && strcmp(members[i], buf_str(&name)) != 0)
			i++;
		d->looks_like_body = i == MEMBERS;
		if (i == MEMBERS && prop_by_name(buf_bytes(&name)) != PROP_COUNT)
			return err_set(err, RC_REJECT,
				"unknown member \"%s\": put it inside \"properties\"",
				buf_str(&name));
		if (i == MEMBERS)
			return unknown(err, "unknown member", buf_str(&name), members, MEMBERS);
		if (take_member(d, members[i], &e.value, err) != RC_OK)
			return err_ctx(err, "\"%s\"", members[i]);
	}
	return RC_OK;
}

/* ---- the message ---------------------------------------------------------------------------- */

void draft_merge(struct draft *d, const struct draft *changes)
{
	for (int p = 0; p < PROP_COUNT; p++)
		if (changes->props.value[p].data != NULL)
			d->props.value[p] = changes->props.value[p];
	/* If a name is there twice, the last one counts. */
	buf_add(&d->headers, changes->headers.data, changes->headers.size);
}

struct message draft_message(struct draft *d)
{
	struct props props = d->props;
	props.value[PROP_HEADERS] = buf_bytes(&d->headers);
	buf_clear(&d->wire);
	props_encode(&d->wire, &props);
	return (struct message){.exchange = bytes_or_empty(d->message.exchange),
		.routing_key = bytes_or_empty(d->message.routing_key),
		.properties = buf_bytes(&d->wire),
		.body = bytes_or_empty(d->message.body),
		.body_size = d->message.body.size,
		.redelivered = d->message.redelivered};
}

static void print_properties(struct buf *out, const struct props *p)
{
	const char *comma = "";
	buf_add_byte(out, '{');
	for (int i = 0; i < PROP_COUNT; i++) {
		if (i == PROP_HEADERS || p->value[i].data == NULL)
			continue;
		buf_addf(out, "%s\"%s\": ", comma, prop_names[i]);
		if (prop_number_size((enum prop)i) != 0)
			(void)props_text(p, (enum prop)i, out);
		else
			json_add_string(out, p->value[i]);
		comma = ", ";
	}
	buf_add_byte(out, '}');
}

static void print_body(struct buf *out, struct bytes body)
{
	if (utf8_is_valid(body)) {
		buf_add_str(out, "\"body\": ");
		json_add_string(out, body);
		return;
	}
	buf_add_str(out, "\"body_base64\": \"");
	base64_encode(body, out);
	buf_add_byte(out, '"');
}

void draft_print(struct buf *out, const struct message *m, const char *indent)
{
	struct props props;
	AUTO(free) char *next = indent != NULL ? xasprintf("\n%s  ", indent) : xstrdup(" ");
	(void)props_decode(m->properties, &props);
	buf_addf(out, "{%s\"exchange\": ", indent != NULL ? next : "");
	json_add_string(out, m->exchange);
	buf_addf(out, ",%s\"routing_key\": ", next);
	json_add_string(out, m->routing_key);
	buf_addf(out, ",%s\"redelivered\": %s", next, m->redelivered ? "true" : "false");
	buf_addf(out, ",%s\"properties\": ", next);
	print_properties(out, &props);
	if (props.value[PROP_HEADERS].data != NULL) {
		buf_addf(out, ",%s\"headers\": ", next);
		amqp_add_as_json(out,
			&(struct field){.kind = FIELD_TABLE,
				.letter = 'F',
				.content = props.value[PROP_HEADERS]});
	}
	if (m->body.data != NULL) {
		buf_addf(out, ",%s", next);
		print_body(out, m->body);
	}
	if (indent != NULL)
		buf_addf(out, "\n%s", indent);
	buf_add_byte(out, '}');
}

/* ---- for people ----------------------------------------------------------------------------- */

static void describe_properties(const struct props *p, struct buf *out)
{
	for (int i = 0; i < PROP_COUNT; i++) {
		if (i == PROP_HEADERS || p->value[i].data == NULL)
			continue;
		buf_addf(out, "  %s: ", prop_names[i]);
		if (prop_number_size((enum prop)i) != 0)
			(void)props_text(p, (enum prop)i, out);
		else
			table_add_visible(out, p->value[i]);
		buf_add_byte(out, '\n');
	}
}

static void describe_headers(struct bytes table, struct buf *out)
{
	struct reader r = reader_of(table);
	struct field f;
	while (field_next(&r, false, &f)) {
		AUTO(buf) struct buf value = {0};
		buf_add_str(out, "  ");
		table_add_visible(out, f.name);
		buf_addf(out, " (%s): ", field_type(f.letter)->name);
		if (!field_text(&f, &value))
			amqp_add_as_json(&value, &f);
		table_add_visible(out, buf_bytes(&value));
		buf_add_byte(out, '\n');
	}
	if (r.bad)
		buf_add_str(out, "  (what follows is malformed)\n");
}

void draft_describe(struct buf *out, const struct message *m)
{
	struct props props;
	if (!props_decode(m->properties, &props)) {
		buf_add_str(out, "properties   not known\n");
		return;
	}
	buf_add_str(out, "properties\n");
	describe_properties(&props, out);
	buf_add_str(out, "headers\n");
	describe_headers(props.value[PROP_HEADERS], out);
}
