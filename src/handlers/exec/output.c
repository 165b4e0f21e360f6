/* SPDX-License-Identifier: MIT */
#include "output.h"

#include "base/clock.h"
#include "base/fd.h"

#include <ctype.h>
#include <stdio.h>
#include <unistd.h>

enum { READ_SIZE = 64 << 10 };
enum { TAIL_SIZE = 32 << 10 }; /* more than is stored, so that the cut is marked there */

bool output_read(int fd, struct buf *ret, size_t most)
{
	size_t before = ret->size;
	ssize_t n = READ_SIZE;
	while (n == READ_SIZE && ret->size - before < most) {
		n = read(fd, buf_reserve(ret, READ_SIZE), READ_SIZE);
		ret->size += n > 0 ? (size_t)n : 0;
	}
	return ret->size != before;
}

static void log_left_out(struct output *o)
{
	char text[128];
	(void)snprintf(text, sizeof text,
		"%u more lines of the program were left out: at most %d a minute are logged",
		o->left_out, OUTPUT_LINES_A_MINUTE);
	if (o->left_out != 0)
		o->host->log(o->call, INBOXD_LOG_WARNING, text);
	o->left_out = 0;
}

static void log_line(struct output *o, struct bytes line)
{
	uint64_t minute = clock_ms() / 60000;
	if (minute != o->minute) {
		log_left_out(o);
		o->minute = minute;
		o->lines = 0;
	}
	if (o->lines >= OUTPUT_LINES_A_MINUTE) {
		/* Their number follows with a later line, but there may be none for a long time. */
		if (o->left_out++ == 0)
			o->host->log(o->call, INBOXD_LOG_WARNING,
				"the program writes too many lines: the others of this minute are "
				"left out");
		return;
	}
	o->lines++;
	const size_t most = line.data[0] == '{' ? OUTPUT_JSON_MAX : OUTPUT_LINE_MAX;
	AUTO(free) char *text =
		xstrndup((const char *)line.data, line.size < most ? line.size : most);
	o->host->log(o->call, INBOXD_LOG_INFO, text);
}

/* Details follow the line that says what happened: more about an error of PostgreSQL, the place in
 * the program, the version of the interpreter. */
static bool is_detail(struct bytes line)
{
	static const char *const beginnings[] = {"DETAIL:", "HINT:", "CONTEXT:", "LINE ",
		"QUERY:", "Node.js v", "Stack trace:", "#", "}"};
	for (size_t i = 0; i < sizeof beginnings / sizeof beginnings[0]; i++) {
		size_t n = strlen(beginnings[i]);
		if (line.size >= n && memcmp(line.data, beginnings[i], n) == 0)
			return true;
	}
	return line.size == 0 || isspace(line.data[0]);
}

static void take_line(struct output *o, enum stream stream, struct bytes line)
{
	char *last = o->streams[stream].last;
	while (line.size != 0 && isspace(line.data[line.size - 1]))
		line.size--;
	if (line.size == 0)
		return;
	if (!is_detail(line))
		(void)snprintf(
			last, OUTPUT_LINE_MAX + 1, "%.*s", (int)line.size, (const char *)line.data);
	log_line(o, line);
}

static void add_to_tail(struct buf *tail, struct bytes text)
{
	buf_add(tail, text.data, text.size);
	if (tail->size > 2 * (size_t)TAIL_SIZE)
		buf_consume(tail, tail->size - TAIL_SIZE);
}

void output_log(struct output *o, enum stream stream, struct bytes text)
{
	struct buf *begun = &o->streams[stream].begun;
	const uint8_t *end;
	add_to_tail(&o->streams[stream].tail, text);
	while (text.size != 0 && (end = memchr(text.data, '\n', text.size)) != NULL) {
		size_t n = (size_t)(end - text.data);
		buf_add(begun, text.data, n);
		take_line(o, stream, buf_bytes(begun));
		buf_clear(begun);
		text = bytes_of(end + 1, text.size - n - 1);
	}
	/* A line may never end: no more of it is held than is logged. */
	size_t room = begun->size < OUTPUT_JSON_MAX ? OUTPUT_JSON_MAX - begun->size : 0;
	buf_add(begun, text.data, text.size < room ? text.size : room);
}

void output_end(struct output *o)
{
	output_log(o, STREAM_ERRORS, bytes_str("\n"));
	output_log(o, STREAM_OUTPUT, bytes_str("\n"));
}

const char *output_last(const struct output *o)
{
	const char *error = o->streams[STREAM_ERRORS].last;
	return error[0] != '\0' ? error : o->streams[STREAM_OUTPUT].last;
}

struct bytes output_tail(const struct output *o)
{
	const struct bytes errors = buf_bytes(&o->streams[STREAM_ERRORS].tail);
	for (size_t i = 0; i < errors.size; i++)
		if (!isspace(errors.data[i]))
			return errors;
	return buf_bytes(&o->streams[STREAM_OUTPUT].tail);
}

void output_forget(struct output *o)
{
	buf_clear(&o->streams[STREAM_ERRORS].tail);
	buf_clear(&o->streams[STREAM_OUTPUT].tail);
	o->streams[STREAM_ERRORS].last[0] = o->streams[STREAM_OUTPUT].last[0] = '\0';
}

void output_done(struct output *o)
{
	log_left_out(o);
	buf_done(&o->streams[STREAM_ERRORS].tail);
	buf_done(&o->streams[STREAM_OUTPUT].tail);
	buf_done(&o->streams[STREAM_ERRORS].begun);
	buf_done(&o->streams[STREAM_OUTPUT].begun);
}
