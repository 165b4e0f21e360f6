/* SPDX-License-Identifier: MIT */
/* In OTLP's JSON, ids are hexadecimal, enums are numbers, and 64-bit integers are strings. */
#include "tracer/otlp.h"

#include "base/fd.h"
#include "base/json.h"
#include "base/version.h"
#include "ipc/span.h"

#include <ctype.h>
#include <inttypes.h>

enum { KIND_PRODUCER = 4, KIND_CONSUMER = 5, STATUS_ERROR = 2 };

static const struct {
	const char *name, *type;
	int kind;
} operations[] = {
	[SPAN_PROCESS] = {"process", "process", KIND_CONSUMER},
	[SPAN_PUBLISH] = {"publish", "send", KIND_PRODUCER},
};

static const char *const attributes[SPAN_TEXTS] = {
	[SPAN_DESTINATION] = "messaging.destination.name",
	[SPAN_CONSUMER] = "messaging.consumer.group.name",
	[SPAN_MESSAGE_ID] = "messaging.message.id",
	[SPAN_CORRELATION_ID] = "messaging.message.conversation_id",
	[SPAN_OUTCOME] = "inboxd.outcome",
	[SPAN_ERROR] = "error.type",
};

/* In an array that has begun. */
static void add_attribute(struct buf *out, const char *name, struct bytes value)
{
	buf_add_str(out, out->data[out->size - 1] == '[' ? "{\"key\":\"" : ",{\"key\":\"");
	buf_add_str(out, name);
	buf_add_str(out, "\",\"value\":{\"stringValue\":");
	json_add_string(out, value);
	buf_add_str(out, "}}");
}

static void add_context(struct buf *out, const struct span *s, uint64_t span_id)
{
	buf_addf(out, "\"traceId\":\"%016" PRIx64 "%016" PRIx64 "\",\"spanId\":\"%016" PRIx64 "\"",
		s->context.trace_id[0], s->context.trace_id[1], span_id);
	if (s->text[SPAN_TRACE_STATE].size != 0) {
		buf_add_str(out, ",\"traceState\":");
		json_add_string(out, s->text[SPAN_TRACE_STATE]);
	}
}

static void add_attributes(struct buf *out, const struct span *s)
{
	buf_add_str(out, ",\"attributes\":[");
	add_attribute(out, "messaging.system", bytes_str("rabbitmq"));
	add_attribute(out, "messaging.operation.name", bytes_str(operations[s->kind].name));
	add_attribute(out, "messaging.operation.type", bytes_str(operations[s->kind].type));
	for (size_t i = 0; i < SPAN_TEXTS; i++)
		if (attributes[i] != NULL && s->text[i].size != 0)
			add_attribute(out, attributes[i], s->text[i]);
	if (s->attempt != 0)
		buf_addf(out, ",{\"key\":\"inboxd.attempt\",\"value\":{\"intValue\":\"%u\"}}",
			s->attempt);
	buf_add_byte(out, ']');
}

/* The conventions ask for a link to the message's context.  They allow it as the parent, too, if a
 * span has one message; then a chain of consumers is one trace. */
static void add_span(struct buf *out, const struct span *s)
{
	AUTO(buf) struct buf name = {0};
	buf_addf(&name, "%s ", operations[s->kind].name);
	buf_add(&name, s->text[SPAN_DESTINATION].data, s->text[SPAN_DESTINATION].size);
	buf_add_byte(out, '{');
	add_context(out, s, s->context.span_id);
	if (s->parent_id != 0)
		buf_addf(out, ",\"parentSpanId\":\"%016" PRIx64 "\"", s->parent_id);
	buf_add_str(out, ",\"name\":");
	json_add_string(out, buf_bytes(&name));
	buf_addf(out,
		",\"kind\":%d,\"startTimeUnixNano\":\"%" PRIu64
		"000\",\"endTimeUnixNano\":\"%" PRIu64 "000\"",
		operations[s->kind].kind, s->begin_us, s->end_us);
	add_attributes(out, s);
	if (s->parent_id != 0 && s->kind == SPAN_PROCESS) {
		buf_add_str(out, ",\"links\":[{");
		add_context(out, s, s->parent_id);
		buf_add_str(out, "}]");
	}
	if (s->text[SPAN_ERROR].size != 0)
		buf_addf(out, ",\"status\":{\"code\":%d}", STATUS_ERROR);
	buf_add_byte(out, '}');
}

size_t otlp_add_request(
	struct buf *out, const char *service, const char *host, struct reader *r, size_t most_bytes)
{
	static const char end[] = "]}]}]}";
	struct span span;
	size_t n = 0;
	buf_add_str(out, "{\"resourceSpans\":[{\"resource\":{\"attributes\":[");
	add_attribute(out, "service.name", bytes_str(service));
	add_attribute(out, "service.version", bytes_str(INBOXD_VERSION));
	add_attribute(out, "host.name", bytes_str(host));
	buf_add_str(out,
		"]},\"scopeSpans\":[{\"scope\":{\"name\":\"inboxd\",\"version\":\"" INBOXD_VERSION
		"\"},\"spans\":[");
	for (struct reader next = *r; span_decode(&next, &span); *r = next, n++) {
		const size_t before = out->size;
		buf_add_str(out, n != 0 ? "," : "");
		add_span(out, &span);
		if (n != 0 && out->size + strlen(end) > most_bytes) {
			out->size = before;
			break;
		}
	}
	buf_add_str(out, end);
	return n;
}

uint64_t otlp_rejected(struct bytes answer)
{
	AUTO(buf) struct buf text = {0};
	struct json value;
	if (json_find(bytes_or_empty(answer), "/partialSuccess/rejectedSpans", &value))
		json_text(&value, &text);
	return strtoull(buf_str(&text), NULL, 10);
}

/* The standard has a message in JSON.  Gateways answer with plain text, or with a page. */
static void find_reason(struct bytes answer, struct buf *ret)
{
	struct json value;
	if (!json_find(answer, "/message", &value)) {
		if (answer.size != 0 && answer.data[0] != '<')
			buf_add(ret, answer.data, answer.size);
	} else if (value.kind == JSON_STRING ||
		(json_find(answer, "/partialSuccess/errorMessage", &value) &&
			value.kind == JSON_STRING)) {
		json_text(&value, ret);
	}
}

void otlp_add_reason(struct buf *out, struct bytes answer, struct bytes spans, struct bytes secrets)
{
	enum { SHOWN = 200, WORD_MIN = 4 }; /* bytes; a shorter word is in the spans by chance */
	AUTO(buf) struct buf reason = {0}, hidden = {0};
	struct span span;
	find_reason(bytes_or_empty(answer), &reason);
	buf_add(&hidden, secrets.data, secrets.size);
	for (struct reader r = reader_of(spans); span_decode(&r, &span);) {
		buf_add(&hidden, span.text[SPAN_CORRELATION_ID].data,
			span.text[SPAN_CORRELATION_ID].size);
		buf_add(&hidden, span.text[SPAN_TRACE_STATE].data,
			span.text[SPAN_TRACE_STATE].size);
	}
	const char *text = buf_str(&reason);
	size_t size = reason.size < SHOWN ? reason.size : SHOWN;
	while (size != 0 && !isgraph((uint8_t)text[size - 1]))
		size--;
	for (size_t at = 0, n; at < size; at += n != 0 ? n : 1) {
		for (n = 0; at + n < size && isalnum((uint8_t)text[at + n]);)
			n++;
		if (n == 0)
			buf_add_byte(out, isprint((uint8_t)text[at]) ? (uint8_t)text[at] : ' ');
		else if (n >= WORD_MIN &&
			memmem(buf_str(&hidden), hidden.size, text + at, n) != NULL)
			buf_add_str(out, "...");
		else
			buf_add(out, text + at, n);
	}
}
