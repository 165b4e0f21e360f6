/* SPDX-License-Identifier: MIT */
/* The message for handlers: sources, headers, properties. */
#include "host/internal.h"

#include "base/fd.h"
#include "config/route.h"
#include "host/values/column.h"
#include "host/values/convert.h"
#include "message/draft.h"
#include "message/resend.h"
#include "plugin/crash.h"

static struct buf *scratch(struct inboxd_call *call)
{
	buf_clear(&call->host->entry.scratch);
	return &call->host->entry.scratch;
}

/* Copies what was written to scratch.  An empty value is not NULL. */
static struct inboxd_value copy_scratch(struct inboxd_call *call)
{
	return call_copy(call, bytes_or_empty(buf_bytes(&call->host->entry.scratch)));
}

/* An index costs time and memory, which only many reads of a large message pay back. */
static const struct source_message *message_to_read(struct inboxd_call *call)
{
	enum { READS_WITHOUT_INDEX = 16, SMALL_BYTES = 512 };
	const struct source_message *sm = call->item->message;
	if (call->reads++ == READS_WITHOUT_INDEX &&
		(sm->body.state != BODY_AS_SENT ||
			sm->message->body.size + sm->message->properties.size > SMALL_BYTES))
		call->indexed = source_message_indexed(sm, &call->host->calls.results);
	return call->indexed != NULL ? call->indexed : sm;
}

/* ---- sources ------------------------------------------------------------------------- */

/* A broken value must not look like a missing one: the message fails even if the handler does not
 * notice. */
static struct inboxd_value refuse(struct inboxd_call *call, const char *source, const char *why)
{
	if (strncmp(why, source, strlen(source)) == 0)
		(void)call_refuse(call, "%s", why);
	else
		(void)call_refuse(call, "%s: %s", source, why);
	return inboxd_null();
}

/* Many clients send a binary header as a string, and a jsonb cannot hold its NUL. */
static struct inboxd_value headers_as_json(struct inboxd_call *call)
{
	struct conversion c = {&call->host->entry.arena, .has_binary_strings = true};
	struct bytes text;
	return convert_to_json(&c, lend_header_tree(call), &text)
		? value_of_bytes(text)
		: refuse(call, ALL_HEADERS, c.error);
}

/* *ret_kind says what the value is, if there is one. */
static struct inboxd_value get(struct inboxd_call *call, const char *source, enum source_use use,
	enum source_result *ret_kind)
{
	struct err err;
	if (source == NULL)
		source = "";
	if (!call_has_message(call))
		return refuse(
			call, source, "there is no message here; in handle_batch use batch_item");
	const struct cached_text *s = cache_source(&call->host->cache, source);
	if (s->error != NULL && strcmp(source, ALL_HEADERS) == 0) {
		*ret_kind = SOURCE_STRUCTURE;
		return headers_as_json(call);
	}
	if (s->error != NULL) {
		(void)call_misuse(call, "get: %s", s->error);
		return inboxd_null();
	}
	const struct source_message *sm = call->item->message;
	const bool is_body = source_has(&s->source, SOURCE_IS_BODY);
	*ret_kind = SOURCE_BYTES;
	if (is_body && !source_has(&s->source, SOURCE_IS_AS_SENT) && sm->body.state == BODY_AS_SENT)
		return lend_body(call);
	enum source_result result = source_get(&s->source, message_to_read(call),
		is_body ? SOURCE_AS_VALUE : use, scratch(call), &err);
	if (result != SOURCE_UNUSABLE) {
		const struct inboxd_value value =
			result != SOURCE_MISSING ? copy_scratch(call) : inboxd_null();
		*ret_kind = is_body ? SOURCE_BYTES : result;
		if (value.size != 0 && value.data[0] == '\\' && strstr(source, "json:") == NULL)
			call_note_bytes(call, value);
		return value;
	}
	call->item->is_too_large =
		sm->body.state == BODY_TOO_LARGE && source_has(&s->source, SOURCE_NEEDS_BODY);
	return refuse(call, source, err.text);
}

struct inboxd_value lend_get(struct inboxd_call *call, const char *source)
{
	enum source_result ignored;
	return get(call, source, SOURCE_AS_VALUE, &ignored);
}

const struct inboxd_tree *lend_get_node(struct inboxd_call *call, const char *source)
{
	static const uint8_t kinds[] = {[SOURCE_PRESENT] = INBOXD_IS_STRING,
		[SOURCE_NUMBER] = INBOXD_IS_NUMBER,
		[SOURCE_BOOL] = INBOXD_IS_BOOL,
		[SOURCE_BYTES] = INBOXD_IS_BYTES};
	enum source_result kind = SOURCE_MISSING;
	const struct inboxd_value text = get(call, source, SOURCE_AS_TYPED, &kind);
	const bool is_structure = text.data != NULL && kind == SOURCE_STRUCTURE;
	if (is_structure && !config_is_shipped(call->host->route->handler))
		return lend_json_tree(call, text);
	struct inboxd_tree *node = arena_zalloc(&call->host->entry.arena, sizeof *node);
	/* The handler sql reads no items.  Those of a column are parsed only if a type needs them.
	 */
	if (is_structure) {
		*node = column_blank(&call->host->entry.arena,
			strstr(source, "msgpack:") != NULL ? &convert_json_of_msgpack
							   : &convert_json);
		column_fill(&call->host->entry.arena, node, bytes_of_value(text));
		return node;
	}
	node->text = text;
	node->kind = text.data != NULL ? kinds[kind] : INBOXD_IS_NULL;
	return node;
}

struct inboxd_value lend_body_label(struct inboxd_call *call, const char *name)
{
	const struct body *body = &call->item->message->body;
	if (strcmp(name, "compression") == 0)
		return call_copy(call, bytes_str(body->compression));
	if (strcmp(name, "charset") == 0)
		return call_copy(call, body->charset);
	(void)call_misuse(call, "body_label: \"%.60s\" is neither compression nor charset", name);
	return inboxd_null();
}

struct inboxd_value lend_body(struct inboxd_call *call)
{
	if (call_has_message(call) && call->body.data == NULL) {
		call->body = call_copy(call, bytes_or_empty(call->item->message->message->body));
		call_note_bytes(call, call->body);
	}
	return call->body;
}

/* ---- headers and properties ---------------------------------------------------------- */

static struct field find_header(struct inboxd_call *call, const char *name)
{
	struct field f = {.kind = FIELD_ABSENT};
	(void)source_header(message_to_read(call), bytes_str(name), &f);
	return f;
}

_Static_assert(
	(int)FIELD_TABLE == INBOXD_KIND_TABLE, "enum field_kind has the order of INBOXD_KIND_...");
int32_t lend_header_kind(struct inboxd_call *call, const char *name)
{
	return (int32_t)find_header(call, name).kind;
}

int32_t lend_header_int(struct inboxd_call *call, const char *name, int64_t *ret)
{
	struct field f = find_header(call, name);
	if (f.is_unsigned ||
		(f.kind != FIELD_BOOL && f.kind != FIELD_INTEGER && f.kind != FIELD_TIMESTAMP))
		return 0;
	*ret = f.integer;
	return 1;
}

int32_t lend_header_float(struct inboxd_call *call, const char *name, double *ret)
{
	struct field f = find_header(call, name);
	double scale = 1;
	if (f.kind != FIELD_INTEGER && f.kind != FIELD_FLOAT && f.kind != FIELD_DECIMAL)
		return 0;
	for (uint8_t i = 0; f.kind == FIELD_DECIMAL && i < f.scale; i++)
		scale *= 10;
	if (f.kind == FIELD_FLOAT)
		*ret = f.real;
	else if (f.is_unsigned)
		*ret = (double)f.unsigned_integer;
	else
		*ret = (double)f.integer / scale;
	return 1;
}

struct inboxd_value lend_header_name(struct inboxd_call *call, uint32_t i)
{
	struct field f;
	return source_header_at(message_to_read(call), i, &f)
		? call_copy(call, bytes_or_empty(f.name))
		: inboxd_null();
}

struct inboxd_value lend_header_text(struct inboxd_call *call, uint32_t i)
{
	struct field f;
	return source_header_at(message_to_read(call), i, &f) && field_text(&f, scratch(call))
		? copy_scratch(call)
		: inboxd_null();
}

int32_t lend_property_int(struct inboxd_call *call, const char *name, uint64_t *ret)
{
	const struct props *props = &call->item->message->props;
	enum prop p = prop_by_name(bytes_str(name));
	if (p == PROP_COUNT || prop_number_size(p) == 0) {
		(void)call_misuse(call,
			"property_int: \"%.60s\" is none of priority, delivery_mode and timestamp",
			name);
		return 0;
	}
	if (props->value[p].data == NULL)
		return 0;
	*ret = props_number(props, p);
	return 1;
}

/* ---- the whole ----------------------------------------------------------------------- */

struct inboxd_value lend_message_json(struct inboxd_call *call)
{
	if (!call_has_message(call))
		return inboxd_null();
	draft_print(scratch(call), call->item->message->message, NULL);
	return copy_scratch(call);
}

struct inboxd_value lend_key(struct inboxd_call *call)
{
	if (call->item->key.size == 0)
		return inboxd_null();
	key_text(call->item->key, scratch(call));
	return copy_scratch(call);
}

struct inboxd_value lend_key_value(struct inboxd_call *call)
{
	const struct host_item *item = call->item;
	const struct key_rule *rule = &route_of(call->host, call->index)->key;
	AUTO(buf) struct buf as_sent = {0};
	struct err ignored;
	if (resend_has_key(item->key, &item->message->props))
		(void)key_extract(rule, item->message, &as_sent, &ignored);
	const struct bytes key = as_sent.size != 0 ? buf_bytes(&as_sent) : item->key;
	return key_value(rule, item->message, key, scratch(call)) ? copy_scratch(call)
								  : inboxd_null();
}

/* ---- the delivery -------------------------------------------------------------------- */

uint32_t lend_attempt(struct inboxd_call *call)
{
	return call->item->attempt;
}

int32_t lend_redelivered(struct inboxd_call *call)
{
	return call->item->message->message->redelivered;
}

/* Notes that a plugin has got this idempotency key, also in the worker's crash report. */
static void note_step(struct effect *e, const char *key, const char *step)
{
	enum { STEP_MAX = 1024, LINES_MAX = 16384 }; /* Both count bytes. */
	AUTO(buf) struct buf line = {0};
	const char *known = e->steps != nullptr ? e->steps : "";
	if (strstr(known, key) != nullptr || strlen(known) > LINES_MAX || strlen(step) > STEP_MAX)
		return;
	buf_addf(&line, "%s ", key);
	buf_add_hex(&line, bytes_str(step));
	buf_add_byte(&line, '\n');
	crash_note_step(buf_str(&line));
	char *all = xasprintf("%s%s", known, buf_str(&line));
	free(e->steps);
	e->steps = all;
}

struct inboxd_value lend_idempotency_key(struct inboxd_call *call, const char *step)
{
	AUTO(buf) struct buf revised = {0};
	struct bytes key = call->item->key;
	if (key.size == 0)
		return inboxd_null();
	if (call->item->revision != 0) {
		key_revise(key, call->item->revision, &revised);
		key = buf_bytes(&revised);
	}
	key_idempotency(call->host->consumer->identity, key, step, scratch(call));
	const struct inboxd_value value = copy_scratch(call);
	if (call->host->effect != NULL && !config_is_shipped(call->host->plugin->route->handler))
		note_step(call->host->effect, value.data, step != NULL ? step : "");
	return value;
}

uint32_t lend_batch_size(struct inboxd_call *call)
{
	if (call_has_message(call))
		return 1;
	return call->host->entry.kind == ENTRY_BATCH ? (uint32_t)call->host->calls.n : 0;
}

struct inboxd_call *lend_batch_item(struct inboxd_call *call, uint32_t i)
{
	if (i > lend_batch_size(call))
		(void)call_misuse(call, "batch_item: there is no message %u in a batch of %u", i,
			lend_batch_size(call));
	if (i >= lend_batch_size(call))
		return NULL;
	return call_has_message(call) ? call : &call->host->calls.each[i];
}
