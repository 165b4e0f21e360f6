/* SPDX-License-Identifier: MIT */
/* What outbox messages inherit from their cause. */
#include "message/cause.h"

#include "base/fd.h"
#include "base/json.h"
#include "message/key.h"

enum { TRACE_MAX = 512 }; /* W3C Trace Context asks to pass on at least so much */

/* The publisher of the cause chose these bytes, and they must not make a statement fail. */
static bool is_trace_value(const struct field *f)
{
	bool is_good =
		(f->kind == FIELD_STRING || f->kind == FIELD_BYTES) && f->content.size <= TRACE_MAX;
	for (size_t i = 0; is_good && i < f->content.size; i++)
		is_good = f->content.data[i] >= ' ' && f->content.data[i] <= '~';
	return is_good;
}

static void add_trace_header(struct buf *out, const struct props *props, const char *name)
{
	struct field f;
	if (!props_header(props, bytes_str(name), &f) || !is_trace_value(&f))
		return;
	buf_addf(out, ", \"%s\": ", name);
	json_add_string(out, f.content);
}

void cause_add_json(struct buf *out, const struct cause *c)
{
	AUTO(buf) struct buf key = {0};
	buf_addf(out, "{\"broker\": \"%s\", \"headers\": {\"inboxd-consumer\": \"%s\"", c->broker,
		c->consumer);
	add_trace_header(out, c->props, "traceparent");
	add_trace_header(out, c->props, "tracestate");
	if (c->key.size != 0) {
		key_text(c->key, &key);
		buf_add_str(out, ", \"inboxd-key\": ");
		json_add_string(out, buf_bytes(&key));
	}
	buf_add_str(out, "}");
	if (c->key.size != 0 && c->step != NULL) {
		buf_add_str(out, ", \"seed\": \"");
		key_idempotency(c->consumer, c->key, c->step, out);
		buf_add_str(out, "\"");
	}
	buf_add_str(out, "}");
}
