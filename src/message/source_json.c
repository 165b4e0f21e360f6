/* SPDX-License-Identifier: MIT */
/* Reads `json:` sources.  Their pointers are those of RFC 6901, with one addition: a "~" at the end
 * of a token says that the value there is JSON, or a string that contains JSON, as in
 * "/message~/id". */
#include "base/fd.h"
#include "base/utf8.h"
#include "message/canonical_json.h"
#include "message/source.h"

/* Returns the length of a pointer up to the first "~" that leads into a string. */
static size_t outer_size(const char *pointer)
{
	size_t n = 0;
	while (pointer[n] != '\0' &&
		(pointer[n] != '~' || (pointer[n + 1] != '/' && pointer[n + 1] != '\0')))
		n++;
	return n;
}

bool source_json_is_nested(const char *pointer)
{
	return pointer[outer_size(pointer)] != '\0';
}

const char *source_json_error(const char *pointer)
{
	const size_t n = outer_size(pointer);
	AUTO(free) char *outer = xstrndup(pointer, n);
	const char *why = json_pointer_error(outer);
	return why != NULL || pointer[n] == '\0' ? why : source_json_error(pointer + n + 1);
}

/* Holds the arguments of one call of source_json_get. */
struct lookup {
	const struct source *source;
	const struct source_message *message;
	enum source_use use;
	struct buf *out;
	struct err *err;
};

static const char *const kinds[] = {[JSON_NULL] = "null",
	[JSON_BOOL] = "true or false",
	[JSON_NUMBER] = "a number",
	[JSON_STRING] = "a string",
	[JSON_ARRAY] = "an array",
	[JSON_OBJECT] = "an object"};
static const enum source_result results[] = {[JSON_BOOL] = SOURCE_BOOL,
	[JSON_NUMBER] = SOURCE_NUMBER,
	[JSON_STRING] = SOURCE_PRESENT,
	[JSON_ARRAY] = SOURCE_STRUCTURE,
	[JSON_OBJECT] = SOURCE_STRUCTURE};

/* Explains why a pointer cannot be followed beyond its first `reached` bytes.  An optional object
 * may be null, and PHP writes an empty object as [], so these two only make the value missing. */
static enum source_result explain_obstacle(
	const struct lookup *l, const struct json_obstacle *v, int reached)
{
	const char *whole = l->source->argument;
	const bool is_empty = v->kind == JSON_ARRAY &&
		v->at[1 + strspn((const char *)v->at + 1, " \t\r\n")] == ']';
	if (reached != 0 && (v->kind == JSON_NULL || is_empty))
		return SOURCE_MISSING;
	AUTO(free) char *hint = v->kind == JSON_STRING
		? xasprintf("; if it contains JSON, write json:%.*s~%s", reached, whole,
			  whole + reached)
		: v->kind == JSON_ARRAY
		? xasprintf("; its first element is json:%.*s/0", reached, whole)
		: xstrdup("");
	(void)err_set(l->err, RC_REJECT, "%s%.*s is %s, not an object%s",
		reached == 0 ? "the body" : "json:", reached, whole, kinds[v->kind], hint);
	return SOURCE_MISSHAPEN;
}

const char *source_json_hint(const struct source_message *sm, struct bytes text)
{
	if ((sm->original != NULL ? sm->original : sm)->body.charset.size != 0)
		return "; check the character set that content_type, content_encoding or "
		       "body.encoding names";
	if (text.size >= 2 && text.data[0] == 0x1f && text.data[1] == 0x8b)
		return "; it looks like gzip: set its content_encoding, or body.encoding";
	if (text.size == 0 || (utf8_is_valid(text) && memchr(text.data, '\0', text.size) == NULL))
		return "";
	return "; it is not UTF-8 text: name its character set in content_type, or in "
	       "body.encoding if all messages without a label have it; or read it with a source "
	       "msgpack: or protobuf:";
}

static enum source_result add_found(const struct lookup *l, const struct json *v, bool has_flaws)
{
	const bool is_structure = v->kind == JSON_ARRAY || v->kind == JSON_OBJECT;
	const char *pointer = l->source->argument;
	struct json strict;
	if (is_structure && l->use == SOURCE_AS_FINGERPRINT) {
		canonical_json_add(l->out, v);
		return SOURCE_STRUCTURE;
	}
	if (is_structure && l->use == SOURCE_AS_KEY) {
		(void)err_set(l->err, RC_REJECT, "json:%s is %s, not a single value", pointer,
			kinds[v->kind]);
		return SOURCE_UNUSABLE;
	}
	if (has_flaws && l->use != SOURCE_AS_FINGERPRINT && !json_find(v->raw, "", &strict)) {
		(void)err_set(l->err, RC_REJECT, "json:%s is not JSON: %s%s", pointer, strict.why,
			source_json_hint(l->message, v->raw));
		return SOURCE_UNUSABLE;
	}
	json_text(v, l->out);
	return source_found(l->use, results[v->kind]);
}

/* Follows the rest of the pointer in a JSON text, to which its first `done` bytes have led. */
static enum source_result follow(
	const struct lookup *l, struct json_index *index, struct bytes text, size_t done);

static enum source_result follow_inner(const struct lookup *l, const struct json *v, size_t done)
{
	AUTO(buf) struct buf text = {0};
	struct json_index index = {.is_made = false};
	json_text(v, &text);
	return follow(l, &index, buf_bytes(&text), done);
}

static enum source_result follow(
	const struct lookup *l, struct json_index *index, struct bytes text, size_t done)
{
	const char *whole = l->source->argument, *rest = whole + done;
	const size_t n = l->source->is_nested ? outer_size(rest) : 0;
	AUTO(free) char *outer = l->source->is_nested && rest[n] != '\0' ? xstrndup(rest, n) : NULL;
	const char *pointer = outer != NULL ? outer : rest;
	struct json v;
	if (!json_find_by(index, text, pointer, &v)) {
		(void)err_set(l->err, RC_REJECT, "%s%.*s is not JSON: %s at byte %zu%s",
			done == 0 ? "the body" : "the string at json:", (int)done, whole, v.why,
			v.at, source_json_hint(l->message, text));
		return SOURCE_UNUSABLE;
	}
	if (v.obstacle.kind != JSON_ABSENT)
		return explain_obstacle(
			l, &v.obstacle, (int)(done + (size_t)(v.obstacle.rest - pointer)));
	if (v.kind == JSON_ABSENT || v.kind == JSON_NULL)
		return SOURCE_MISSING;
	return outer != NULL ? follow_inner(l, &v, done + n + 1)
			     : add_found(l, &v, index->has_flaws);
}

/* ---- with the index of a message ------------------------------------------------------------- */

/* The only item of a string is the JSON that it contains. */
static void list_embedded(struct bytes string, struct arena *memory, struct buf *out)
{
	AUTO(buf) struct buf text = {0};
	struct json v;
	json_unescape(string, &text);
	if (json_find_by(&(struct json_index){0}, arena_copy(memory, buf_bytes(&text)), "", &v))
		buf_add(out, &(struct message_item){.value = v.raw}, sizeof(struct message_item));
}

static void list_items(struct bytes container, struct arena *memory, struct buf *out)
{
	AUTO(buf) struct buf name = {0};
	struct json_each e = json_each_of(&(struct json){.kind = JSON_ARRAY, .raw = container});
	for (e.passes_flaws = true; json_each_next(&e); buf_clear(&name)) {
		struct message_item item = {.value = e.value.raw};
		if (e.is_object)
			item.name = bytes_of(e.name.data + 1, e.name.size - 2);
		if (e.is_object && memchr(e.name.data, '\\', e.name.size) != NULL) {
			json_unescape(e.name, &name);
			item.name = arena_copy(memory, buf_bytes(&name));
		}
		buf_add(out, &item, sizeof item);
	}
}

const char *source_pointer_token(const char *pointer, struct buf *ret)
{
	buf_clear(ret);
	for (pointer++; *pointer != '\0' && *pointer != '/'; pointer++) {
		if (*pointer != '~')
			buf_add_byte(ret, (uint8_t)*pointer);
		else if (pointer[1] == '0' || pointer[1] == '1')
			buf_add_byte(ret, *++pointer == '0' ? '~' : '/');
		else
			break;
	}
	return pointer;
}

/* Leads the pointer as far as the index goes.  The rest, and each error, is left to `follow`. */
static enum source_result follow_items(
	const struct lookup *l, struct message_item *at, struct arena *memory)
{
	AUTO(buf) struct buf token = {0};
	const char *whole = l->source->argument, *rest = whole;
	while (*rest != '\0') {
		const uint8_t first = at->value.data[0];
		if (*rest == '~') {
			struct message_item *embedded =
				first == '"' ? items_at(at, list_embedded, memory, 0) : at;
			if (embedded == NULL)
				break;
			at = embedded;
			rest++;
			continue;
		}
		const char *next = source_pointer_token(rest, &token);
		const bool is_number =
			token.size != 0 && strspn(buf_str(&token), "0123456789") == token.size;
		if (first != '{' && (first != '[' || !is_number))
			break;
		at = items_find(at, list_items, memory, buf_bytes(&token));
		if (at == NULL)
			return SOURCE_MISSING;
		rest = next;
	}
	return follow(l, &(struct json_index){0}, at->value, (size_t)(rest - whole));
}

enum source_result source_json_get(const struct source *s, const struct source_message *sm,
	struct bytes text, enum source_use use, struct buf *out, struct err *err)
{
	const struct lookup l = {s, sm, use, out, err};
	struct source_index *index = sm->index;
	struct json whole;
	if (index != NULL && index->json.value.data == NULL &&
		json_find_by(UNCONST(&sm->json), text, "", &whole))
		index->json.value = whole.raw;
	return index != NULL && index->json.value.data != NULL
		? follow_items(&l, &index->json, index->memory)
		: follow(&l, UNCONST(&sm->json), text, 0);
}
