/* SPDX-License-Identifier: MIT */
/* A name may occur twice in an object or a table, so parts are searched here and not looked up. */
#include "message/omit.h"

#include "base/fd.h"
#include "base/utf8.h"

bool omit_is_possible(const struct source *s)
{
	return !s->is_required &&
		(source_has(s, SOURCE_IS_BODY) || s->type.takes == TAKES_PROPERTY ||
			s->type.takes == TAKES_HEADER || s->type.takes == TAKES_POINTER);
}

/* ---- JSON ------------------------------------------------------------------------------------ */

/* Appends the text from *copied to the end of the last value at the pointer, with nulls.  A value
 * that has another shape than the pointer expects, but contains the name, is left out whole.  So is
 * a string into which the pointer leads. */
static void add_without(
	struct buf *out, const uint8_t **copied, const struct json *value, const char *pointer)
{
	if (*pointer != '/') {
		buf_add(out, *copied, (size_t)(value->raw.data - *copied));
		buf_add_str(out, "null");
		*copied = value->raw.data + value->raw.size;
		return;
	}
	AUTO(buf) struct buf token = {0}, name = {0};
	const char *rest = source_pointer_token(pointer, &token);
	const bool is_name = strspn(buf_str(&token), "*0123456789") != token.size;
	if (is_name && value->kind != JSON_OBJECT) {
		if (memmem(value->raw.data, value->raw.size, token.data, token.size) != NULL)
			add_without(out, copied, value, "");
		return;
	}
	size_t index = 0;
	for (struct json_each e = json_each_of(value); json_each_next(&e); index++) {
		buf_clear(&name);
		if (e.is_object)
			json_unescape(e.name, &name);
		else
			buf_addf(&name, "%zu", index);
		if (strcmp(buf_str(&token), "*") == 0 ||
			bytes_equal(buf_bytes(&token), buf_bytes(&name)))
			add_without(out, copied, &e.value, rest);
	}
}

static void omit_json(struct buf *body, const char *pointer)
{
	struct buf out = {0};
	struct json whole;
	const uint8_t *copied = body->data;
	if (body->size != 0 && json_find(buf_bytes(body), "", &whole)) {
		add_without(&out, &copied, &whole, pointer);
		buf_add(&out, copied, (size_t)(body->data + body->size - copied));
	}
	buf_done(body);
	*body = out;
}

/* ---- the message ----------------------------------------------------------------------------- */

static bool is_called(struct bytes name, const char *prefix, const char *rest)
{
	const size_t n = strlen(prefix);
	return name.size == n + strlen(rest) &&
		strncasecmp((const char *)name.data, prefix, n) == 0 &&
		strncasecmp((const char *)name.data + n, rest, name.size - n) == 0;
}

/* A dead letter has moved some headers and properties to headers of its own. */
static bool is_named_by(struct bytes name, const struct source *s)
{
	if (s->type.takes == TAKES_HEADER)
		return is_called(name, "", s->argument) || is_called(name, "inboxd-", s->argument);
	return s->type.takes == TAKES_PROPERTY &&
		((s->property == PROP_USER_ID && is_called(name, "inboxd-", "user-id")) ||
			(s->property == PROP_EXPIRATION &&
				is_called(name, "inboxd-", "expiration")) ||
			(s->property == PROP_REPLY_TO && is_called(name, "inboxd-", "reply-to")));
}

static void add_other_headers(
	struct buf *out, struct bytes table, const struct source *parts, size_t n)
{
	struct reader r = reader_of(table);
	struct field f;
	for (const uint8_t *begin = r.p; field_next(&r, false, &f); begin = r.p) {
		bool is_named = is_called(f.name, "inboxd-", "detail"); /* It may quote any part. */
		for (const struct source *s = parts; s < parts + n; s++)
			is_named |= is_named_by(f.name, s);
		if (!is_named)
			buf_add(out, begin, (size_t)(r.p - begin));
	}
}

bool omit_parts(const struct source *parts, size_t n, const struct source_message *sm,
	struct buf *ret_properties, struct buf *ret_body)
{
	AUTO(buf) struct buf headers = {0};
	struct decoded *decoded = NULL;
	/* A character set may have been applied to binary data, so such a body stays as sent. */
	bool is_decoded = sm->body.charset.size == 0;
	for (const struct source *s = parts; s < parts + n; s++)
		is_decoded |= s->type.takes == TAKES_POINTER || source_has(s, SOURCE_IS_BODY);
	sm = is_decoded ? decoded_of(sm, &decoded) : sm;
	struct props props = sm->props;
	buf_add(ret_body, sm->message->body.data, sm->message->body.size);
	for (const struct source *s = parts; s < parts + n; s++) {
		if (s->type.takes == TAKES_POINTER)
			omit_json(ret_body, s->argument);
		else if (s->type.takes == TAKES_PROPERTY)
			props.value[s->property] = bytes_of(NULL, 0);
		else if (source_has(s, SOURCE_IS_BODY))
			buf_clear(ret_body);
	}
	/* Without a label, a replay would apply body.encoding to the decoded body. */
	if (decoded != NULL && sm->original->rule.encoding != NULL)
		props.value[PROP_CONTENT_ENCODING] =
			bytes_str(utf8_is_valid(sm->message->body) ? "utf-8" : "binary");
	add_other_headers(&headers, props.value[PROP_HEADERS], parts, n);
	if (props.value[PROP_HEADERS].size != 0)
		props.value[PROP_HEADERS] = buf_bytes(&headers);
	props_encode(ret_properties, &props);
	const bool has_omitted = !bytes_equal(buf_bytes(ret_body), sm->message->body) ||
		!bytes_equal(buf_bytes(ret_properties), sm->message->properties);
	decoded_free(decoded);
	return has_omitted;
}
