/* SPDX-License-Identifier: MIT */
/* What outbox messages inherit from their cause. */
#include "message/cause.h"

#include "base/base64.h"
#include "base/fd.h"
#include "base/json.h"
#include "message/resend.h"
#include "message/trace.h"

#include <inttypes.h>

static void add_trace_header(struct buf *out, const struct props *props, const char *name)
{
	const struct bytes value = trace_header(props, name);
	if (value.data == NULL)
		return;
	buf_addf(out, ", \"%s\": ", name);
	json_add_string(out, value);
}

static void add_resend(struct buf *out, const struct cause *c)
{
	const bool has_key = c->key.size != 0 && c->may_resend;
	if (!has_key && c->entity.size == 0)
		return;
	buf_add_str(out, ", \"resend\": {");
	if (has_key) {
		buf_add_str(out, "\"" RESEND_HEADER "\": \"");
		resend_add_header(out, c->consumer, c->key, c->present_key, c->props,
			c->replay != NULL ? (uint32_t)c->replay->id : 0);
		buf_add_str(out, c->entity.size != 0 ? "\", " : "\"");
	}
	if (c->entity.size != 0) {
		buf_add_str(out, "\"" ENTITY_HEADER "\": ");
		json_add_string(out, c->entity);
	}
	buf_add_str(out, "}");
}

/* Any publisher can set this header, so only a short text in ASCII is passed on. */
static void add_inherited_terms(struct buf *out, const struct props *props)
{
	enum { ABOUT_MAX = 4096 };
	struct field f;
	if (!props_header(props, bytes_str("inboxd-about"), &f) || f.kind != FIELD_STRING ||
		f.content.size > ABOUT_MAX)
		return;
	for (size_t i = 0; i < f.content.size; i++)
		if (f.content.data[i] < ' ' || f.content.data[i] > '~')
			return;
	buf_add_str(out, ", \"inboxd-about\": ");
	json_add_string(out, f.content);
}

void cause_add_json(struct buf *out, const struct cause *c)
{
	AUTO(buf) struct buf key = {0};
	buf_addf(out, "{\"broker\": \"%s\", \"headers\": {\"inboxd-consumer\": \"%s\"", c->broker,
		c->consumer);
	add_trace_header(out, c->props, "traceparent");
	add_trace_header(out, c->props, "tracestate");
	add_inherited_terms(out, c->props);
	if (c->key.size != 0) {
		key_text(c->key, &key);
		buf_add_str(out, ", \"inboxd-key\": ");
		json_add_string(out, buf_bytes(&key));
	}
	if (c->history_s != 0 && c->uid != 0)
		buf_addf(out, ", \"inboxd-cause\": \"%" PRIx64 "\"", (uint64_t)c->uid);
	buf_add_str(out, "}");
	if (c->terms.size != 0)
		buf_addf(out, ", \"terms\": \"%.*s\"", (int)c->terms.size,
			(const char *)c->terms.data);
	if (c->routing_key.size != 0) {
		buf_add_str(out, ", \"routing_key\": \"");
		base64_encode(c->routing_key, out);
		buf_add_str(out, "\"");
	}
	if (c->history_s != 0)
		buf_addf(out, ", \"history\": %u", c->history_s);
	if (c->replay != NULL)
		buf_addf(out, ", \"replay\": %d%s", c->replay->id,
			c->replay->withholds ? ", \"withholds\": true" : "");
	add_resend(out, c);
	if (c->key.size != 0 && c->step != NULL) {
		buf_add_str(out, ", \"seed\": \"");
		key_idempotency(c->consumer, c->key, c->step, out);
		buf_add_str(out, "\"");
	}
	buf_add_str(out, "}");
}
