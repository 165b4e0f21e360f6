/* SPDX-License-Identifier: MIT */
#include "talk.h"

#include "relay/wire/wire.h"

#include <stdlib.h>

/* ---- building -------------------------------------------------------------------------------- */

/* The next word of a message, "" for "-"; the rest if it is the last that is asked for. */
static struct bytes word(const char **text, bool is_last)
{
	const char *begin = *text;
	size_t n = is_last ? strlen(begin) : strcspn(begin, " ");
	*text = begin + n + (begin[n] == ' ');
	return n == 1 && *begin == '-' ? bytes_str("") : bytes_of(begin, n);
}

static void build(struct buf *b, const char *text)
{
	uint8_t type = (uint8_t)text[0];
	text += text[1] == ' ' ? 2 : 1;
	size_t begin = wire_begin(b, type);
	switch (type) {
	case 'Q':
		wire_add_string(b, bytes_str(text));
		break;
	case 'P':
		wire_add_string(b, word(&text, false));
		wire_add_string(b, word(&text, true));
		buf_add_u16(b, 0);
		break;
	case 'B':
		wire_add_string(b, word(&text, false));
		wire_add_string(b, word(&text, true));
		buf_add(b, "\0\0\0\0\0", 6);
		break;
	case 'D':
	case 'C':
		buf_add(b, text, 1);
		text += 2;
		wire_add_string(b, word(&text, true));
		break;
	case 'E':
		wire_add_string(b, word(&text, true));
		buf_add_u32(b, 0);
		break;
	default:
		buf_add_str(b, text);
	}
	wire_end(b, begin);
}

static void build_row(struct buf *b, const char *values)
{
	size_t begin = wire_begin(b, 'D');
	buf_add_u16(b, 0); /* the relay knows the number of columns */
	for (const char *p = values; *p != '\0';) {
		size_t n = strcspn(p, ",");
		buf_add_u32(b, (uint32_t)n);
		if (n == 1 && (*p == 't' || *p == 'f'))
			buf_add_byte(b, *p == 't');
		else
			buf_add(b, p, n);
		p += n + (p[n] == ',');
	}
	wire_end(b, begin);
}

static void build_answer(struct buf *b, const char *text)
{
	struct bytes name;
	size_t begin;
	bool has_row = strncmp(text, "row ", 4) == 0;
	if (strcmp(text, "ok") == 0 || strcmp(text, "done") == 0 || has_row) {
		wire_add(b, '2', bytes_str(""));
		if (has_row)
			build_row(b, text + 4);
		wire_tag(b, bytes_str("OK"));
		if (text[0] != 'o')
			wire_add(b, '3', bytes_str(""));
		return;
	}
	switch (text[0]) {
	case 'C':
		wire_tag(b, bytes_str(text + 2));
		break;
	case 'E':
	case 'N':
		wire_error(b, (uint8_t)text[0], text[1] == '!' ? "FATAL" : "ERROR", text + 2,
			"it failed", NULL);
		break;
	case 'S':
		text += 2;
		begin = wire_begin(b, 'S');
		name = word(&text, false);
		wire_add_string(b, name);
		wire_add_string(b, word(&text, true));
		wire_end(b, begin);
		break;
	default:
		wire_add(b, (uint8_t)text[0], bytes_str(text[1] == ' ' ? text + 2 : text + 1));
	}
}

static void build_all(
	struct buf *b, const char *messages, void (*build_one)(struct buf *, const char *))
{
	char *copy = xstrdup(messages), *next = copy;
	while (next != NULL) {
		char *one = next;
		next = strstr(one, " | ");
		if (next != NULL) {
			*next = '\0';
			next += 3;
		}
		build_one(b, one);
	}
	free(copy);
}

void talk_requests(struct buf *b, const char *messages)
{
	build_all(b, messages, build);
}

void talk_answers(struct buf *b, const char *messages)
{
	build_all(b, messages, build_answer);
}

/* ---- reading --------------------------------------------------------------------------------- */

static void add_name(struct buf *text, struct bytes name)
{
	buf_add_byte(text, ' ');
	buf_add(text, name.size != 0 ? name.data : (const uint8_t *)"-",
		name.size != 0 ? name.size : 1);
}

static void describe_request(struct buf *text, const struct message *m, bool *is_operation)
{
	struct reader r = reader_of(m->body);
	struct bytes first, second;
	bool is_own_close = m->type == 'C' && bytes_match(m->body, "Pinboxd_portal*");
	if (*is_operation || is_own_close) { /* its Execute, or its Close */
		*is_operation = false;
		text->size -= 3;
		return;
	}
	buf_add_byte(text, m->type);
	if (m->type == 'D' || m->type == 'C') {
		buf_add_byte(text, ' ');
		buf_add_byte(text, reader_u8(&r));
	}
	if (strchr("QPBDCE", m->type) == NULL)
		return;
	first = wire_string(&r);
	if (m->type == 'Q' || m->type == 'D' || m->type == 'C' || m->type == 'E') {
		add_name(text, first);
		return;
	}
	second = wire_string(&r);
	*is_operation = m->type == 'B' && second.size > 7 &&
		memcmp(second.data, "inboxd_", 7) == 0 &&
		(second.data[7] < '0' || second.data[7] > '9');
	if (*is_operation) {
		text->size--;
		buf_addf(text, "<%.*s>", (int)second.size - 7, (const char *)second.data + 7);
	} else {
		add_name(text, first);
		add_name(text, second);
	}
}

/* Values without their lengths. */
static void add_values(struct buf *text, struct bytes row)
{
	buf_add_byte(text, ' ');
	for (size_t i = 0; i < row.size; i++)
		if (row.data[i] > ' ')
			buf_add_byte(text, row.data[i]);
}

static void describe_answer(struct buf *text, const struct message *m, bool *unused)
{
	struct reader r = reader_of(m->body);
	(void)unused;
	buf_add_byte(text, m->type);
	if (m->type == 'C')
		add_name(text, wire_string(&r));
	else if (m->type == 'E' || m->type == 'N')
		add_name(text, wire_error_field(m->body, 'C'));
	else if (m->type == 'Z')
		add_name(text, m->body);
	else if (m->type == 'D')
		add_values(text, m->body);
	else if (m->type == 'S')
		add_name(text, wire_string(&r));
}

static bool read_all(struct bytes in, struct buf *text,
	void (*describe)(struct buf *, const struct message *, bool *))
{
	struct wire w = {0};
	struct message m;
	bool is_operation = false;
	buf_add(&w.queue.buf, in.data, in.size);
	while (wire_next(&w, "", &m) == WIRE_MESSAGE) {
		if (text->size != 0)
			buf_add_str(text, " | ");
		describe(text, &m, &is_operation);
		wire_took(&w, &m);
	}
	bool is_complete = queue_size(&w.queue) == 0;
	buf_done(&w.queue.buf);
	return is_complete;
}

bool talk_read_requests(struct bytes in, struct buf *text)
{
	return read_all(in, text, describe_request);
}

bool talk_read_answers(struct bytes in, struct buf *text)
{
	return read_all(in, text, describe_answer);
}
