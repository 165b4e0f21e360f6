/* SPDX-License-Identifier: MIT */
#include "relay/wire/wire.h"

#include <stdio.h>
#include <stdlib.h>

enum {
	MESSAGE_MAX = 256 << 20, /* for messages that must be complete */
	START_MAX = 10000,       /* as in PostgreSQL */
	KEEP_MAX = 256 << 10,    /* an empty queue frees more memory than this */
};

const char *const wire_reported_settings[] = {"server_version", "server_encoding",
	"client_encoding", "application_name", "default_transaction_read_only", "in_hot_standby",
	"is_superuser", "session_authorization", "DateStyle", "IntervalStyle", "TimeZone",
	"integer_datetimes", "standard_conforming_strings", "scram_iterations", "search_path",
	NULL};

void queue_take(struct queue *q, size_t n)
{
	q->at += n;
	if (queue_size(q) != 0 && q->at < q->buf.size / 2)
		return;
	buf_consume(&q->buf, q->at);
	q->at = 0;
	if (q->buf.size == 0 && q->buf.cap > KEEP_MAX)
		buf_done(&q->buf);
}

/* A message with a header and a body of these sizes, or the part of it that is there. */
static struct message message_of(struct bytes in, uint8_t type, size_t header, size_t body)
{
	size_t n = in.size < header + body ? in.size : header + body;
	return (struct message){.type = type,
		.raw = bytes_of(in.data, n),
		.body = bytes_of(in.data + header, n - header),
		.left = header + body - n};
}

enum wire_next wire_next(const struct wire *w, const char *in_pieces, struct message *ret)
{
	struct bytes in = queue_bytes(&w->queue);
	struct reader header = reader_of(in);
	if (w->left != 0) {
		*ret = message_of(in, w->type, 0, w->left);
		return in.size != 0 ? WIRE_MESSAGE : WIRE_MORE;
	}
	uint8_t type = in_pieces != NULL ? reader_u8(&header) : 0;
	uint32_t size = reader_u32(&header);
	bool may_be_piece = type != 0 && strchr(in_pieces, type) != NULL;
	size_t max = may_be_piece ? INT32_MAX : in_pieces != NULL ? MESSAGE_MAX : START_MAX;
	if (header.bad)
		return WIRE_MORE;
	if (size < 4 || size > max)
		return WIRE_BAD;
	*ret = message_of(in, type, (size_t)(header.p - in.data), size - 4);
	return ret->left == 0 || may_be_piece ? WIRE_MESSAGE : WIRE_MORE;
}

void wire_took(struct wire *w, const struct message *m)
{
	w->type = m->type;
	w->left = m->left;
	queue_take(&w->queue, m->raw.size);
}

struct bytes wire_string(struct reader *r)
{
	size_t left = reader_left(r);
	const uint8_t *end = left != 0 ? memchr(r->p, '\0', left) : NULL;
	if (end == NULL) {
		r->bad = true;
		return bytes_str("");
	}
	struct bytes s = bytes_of(r->p, (size_t)(end - r->p));
	(void)reader_bytes(r, s.size + 1);
	return r->bad ? bytes_str("") : s;
}

struct bytes wire_error_field(struct bytes body, uint8_t field)
{
	struct reader r = reader_of(body);
	for (uint8_t type; (type = reader_u8(&r)) != 0;) {
		struct bytes value = wire_string(&r);
		if (type == field && !r.bad)
			return value;
	}
	return (struct bytes){0};
}

size_t wire_begin(struct buf *b, uint8_t type)
{
	buf_add_byte(b, type);
	buf_add_u32(b, 0);
	return b->size;
}

void wire_end(struct buf *b, size_t begin)
{
	buf_put_number(b, begin - 4, b->size - begin + 4, 4);
}

void wire_add(struct buf *b, uint8_t type, struct bytes body)
{
	size_t begin = wire_begin(b, type);
	buf_add(b, body.data, body.size);
	wire_end(b, begin);
}

void wire_add_string(struct buf *b, struct bytes s)
{
	buf_add(b, s.data, s.size);
	buf_add_byte(b, 0);
}

void wire_tag(struct buf *b, struct bytes tag)
{
	size_t begin = wire_begin(b, 'C');
	wire_add_string(b, tag);
	wire_end(b, begin);
}

void wire_ready(struct buf *b, char state)
{
	wire_add(b, 'Z', bytes_of(&state, 1));
}

static void add_field(struct buf *b, uint8_t type, struct bytes value)
{
	buf_add_byte(b, type);
	wire_add_string(b, value);
}

void wire_error(struct buf *b, uint8_t type, const char *severity, const char *sqlstate,
	const char *text, const char *hint)
{
	size_t begin = wire_begin(b, type);
	add_field(b, 'S', bytes_str(severity));
	add_field(b, 'V', bytes_str(severity));
	add_field(b, 'C', bytes_str(sqlstate));
	add_field(b, 'M', bytes_str(text));
	if (hint != NULL)
		add_field(b, 'H', bytes_str(hint));
	buf_add_byte(b, 0);
	wire_end(b, begin);
}

void wire_forward_error(
	struct buf *b, struct bytes body, size_t moved, bool is_fatal, const char *suffix)
{
	size_t begin = wire_begin(b, 'E');
	struct reader r = reader_of(body);
	for (uint8_t type; (type = reader_u8(&r)) != 0;) {
		struct bytes value = wire_string(&r);
		char position[24];
		if (type == 'P') {
			(void)snprintf(position, sizeof position, "%lu",
				strtoul((const char *)value.data, NULL, 10) + moved);
			value = bytes_str(position);
		} else if ((type == 'S' || type == 'V') && is_fatal) {
			value = bytes_str("FATAL");
		}
		buf_add_byte(b, type);
		buf_add(b, value.data, value.size);
		wire_add_string(b, bytes_str(type == 'M' ? suffix : ""));
	}
	buf_add_byte(b, 0);
	wire_end(b, begin);
}
