/* SPDX-License-Identifier: MIT */
/* Sampling, and the form of a span in a datagram. */
#include "ipc/span.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fd.h"
#include "ipc/protocol.h"

#include <sys/socket.h>
#include <sys/stat.h>

enum { SEND_AT_BYTES = SPAN_DATAGRAM_MAX - 4096 }; /* another span always fits */

static void encode(struct buf *out, const struct span *span)
{
	buf_add_byte(out, (uint8_t)span->kind);
	buf_add_u64(out, span->context.trace_id[0]);
	buf_add_u64(out, span->context.trace_id[1]);
	buf_add_u64(out, span->context.span_id);
	buf_add_u64(out, span->parent_id);
	buf_add_u64(out, span->begin_us);
	buf_add_u64(out, span->end_us);
	buf_add_u32(out, span->attempt);
	for (size_t i = 0; i < SPAN_TEXTS; i++)
		short_encode(out, span->text[i]);
}

bool span_decode(struct reader *r, struct span *ret)
{
	ret->kind = reader_u8(r) == SPAN_PROCESS ? SPAN_PROCESS : SPAN_PUBLISH;
	ret->context.trace_id[0] = reader_u64(r);
	ret->context.trace_id[1] = reader_u64(r);
	ret->context.span_id = reader_u64(r);
	ret->parent_id = reader_u64(r);
	ret->begin_us = reader_u64(r);
	ret->end_us = reader_u64(r);
	ret->attempt = reader_u32(r);
	for (size_t i = 0; i < SPAN_TEXTS; i++)
		ret->text[i] = short_decode(r);
	return !r->bad;
}

static ino_t inode_of(int fd)
{
	struct stat st;
	return fstat(fd, &st) == 0 ? st.st_ino : 0;
}

void spans_init(struct spans *s, int fd, uint32_t sample_percent, struct stats *stats)
{
	*s = (struct spans){.is_on = true,
		.fd = fd,
		.inode = inode_of(fd),
		.sample_percent = sample_percent,
		.stats = stats};
}

void spans_done(struct spans *s)
{
	spans_send(s);
	buf_done(&s->out);
}

void spans_send(struct spans *s)
{
	if (s->n_out == 0)
		return;
	/* A handler may have replaced the descriptor. */
	bool is_sent = inode_of(s->fd) == s->inode &&
		send(s->fd, s->out.data, s->out.size, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0;
	struct stats_slot *tracer = is_sent ? NULL : stats_slot_find(s->stats, STATS_TRACER, "", 0);
	if (tracer != NULL)
		stats_add(tracer, STATS_spans_dropped, s->n_out);
	buf_clear(&s->out);
	s->n_out = 0;
}

/* The publisher of a message with a context has decided whether it is traced. */
static bool sample(const struct spans *s, const struct props *props, struct span *span)
{
	uint64_t random[3];
	random_fill(random, sizeof random);
	if (trace_read(props, &span->context)) {
		span->parent_id = span->context.span_id;
		span->text[SPAN_TRACE_STATE] = trace_header(props, "tracestate");
	} else if (random[1] % 100 < s->sample_percent) {
		span->context = (struct trace_context){
			.trace_id = {random[0] | 1, random[1]}, .flags = TRACE_SAMPLED};
	}
	span->context.span_id = random[2] | 1;
	return (span->context.flags & TRACE_SAMPLED) != 0;
}

struct open_span *span_begin(struct spans *s, enum span_kind kind, struct bytes destination,
	const char *consumer, const struct props *props)
{
	if (!s->is_on)
		return NULL;
	struct span span = {.kind = kind,
		.begin_us = clock_unix_us(),
		.text = {[SPAN_DESTINATION] = destination,
			[SPAN_CONSUMER] = bytes_str(consumer),
			[SPAN_MESSAGE_ID] = props->value[PROP_MESSAGE_ID],
			[SPAN_CORRELATION_ID] = props->value[PROP_CORRELATION_ID]}};
	if (!sample(s, props, &span))
		return NULL;
	if (destination.size > UINT8_MAX) /* AMQP cannot carry such a message */
		span.text[SPAN_DESTINATION].size = UINT8_MAX;
	struct open_span *open = xcalloc(1, sizeof *open);
	encode(&open->texts, &span);
	struct reader r = reader_of(buf_bytes(&open->texts));
	(void)span_decode(&r, &open->span);
	(void)trace_replace(props, &span.context, &open->headers);
	return open;
}

void span_inject(const struct open_span *open, struct props *props)
{
	if (open != NULL && open->headers.size != 0)
		props->value[PROP_HEADERS] = buf_bytes(&open->headers);
}

void span_fail(struct open_span *open, struct bytes type)
{
	if (open != NULL)
		(void)snprintf(open->error, sizeof open->error, "%.*s", (int)type.size,
			(const char *)type.data);
}

void span_end(struct spans *s, struct open_span *open, const char *outcome)
{
	if (open == NULL)
		return;
	struct span *span = &open->span;
	uint64_t now_us = clock_unix_us();
	span->end_us = now_us > span->begin_us ? now_us : span->begin_us;
	span->text[SPAN_OUTCOME] = bytes_str(outcome);
	span->text[SPAN_ERROR] = bytes_str(open->error);
	encode(&s->out, span);
	s->n_out++;
	if (s->out.size >= SEND_AT_BYTES)
		spans_send(s);
}

void span_free(struct open_span *open)
{
	if (open == NULL)
		return;
	buf_done(&open->texts);
	buf_done(&open->headers);
	free(open);
}
