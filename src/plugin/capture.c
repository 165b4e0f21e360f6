/* SPDX-License-Identifier: MIT */
/* Takes no lock, because the process may be killed at any instant.  If both read at once, lines may
 * change places. */
#include "plugin/capture.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "base/table.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/ioctl.h>

enum { PIPE_BYTES = 64 << 10 };

bool capture_open(struct capture *c, struct capture_memory *shared, int *ret_writer)
{
	int ends[2];
	if (pipe2(ends, O_CLOEXEC) != 0)
		return false;
	(void)fcntl(ends[0], F_SETFL, O_NONBLOCK);
	*c = (struct capture){.shared = shared, .fd = ends[0]};
	*ret_writer = ends[1];
	return true;
}

void capture_begin(int take_writer)
{
	log_leave_stderr();
	(void)dup2(take_writer, STDOUT_FILENO);
	(void)dup2(take_writer, STDERR_FILENO);
	(void)close(take_writer);
	setlinebuf(stdout);
}

static void add_to_tail(struct capture_memory *m, struct bytes text)
{
	const size_t n = text.size < CAPTURE_TAIL_MAX ? text.size : CAPTURE_TAIL_MAX;
	const size_t old = capture_tail(m).size;
	const size_t kept = old < CAPTURE_TAIL_MAX - n ? old : CAPTURE_TAIL_MAX - n;
	memmove(m->tail, m->tail + old - kept, kept);
	memcpy(m->tail + kept, text.data + text.size - n, n);
	m->size = (uint32_t)(kept + n);
}

static void log_line(struct capture_memory *m, struct bytes line, capture_log_fn *log, void *arg)
{
	char text[CAPTURE_LINE_MAX + 1];
	const uint64_t minute = clock_ms() / 60000;
	m->lines = minute == m->minute ? m->lines + 1 : 1;
	m->minute = minute;
	(void)snprintf(text, sizeof text, "%.*s", (int)line.size, (const char *)line.data);
	if (m->lines <= CAPTURE_LINES_A_MINUTE)
		log(arg, text);
	else if (m->lines == CAPTURE_LINES_A_MINUTE + 1)
		log(arg,
			"the handler writes too many lines: the others of this minute are left "
			"out");
}

/* A plugin may print parts of a message, whose control characters a terminal would interpret. */
static void pass_on(int fd, struct bytes text)
{
	AUTO(buf) struct buf visible = {0};
	for (size_t at = 0, n; at < text.size; at += n) {
		for (n = 0; at + n < text.size && text.data[at + n] != '\n' &&
			text.data[at + n] != '\t';)
			n++;
		table_add_visible(&visible, bytes_of(text.data + at, n));
		if (at + n < text.size)
			buf_add_byte(&visible, text.data[at + n++]);
	}
	(void)!fd_write_all(fd, visible.data, visible.size);
}

/* One read empties the pipe.  Returns whether there was output. */
static bool read_lines(struct capture *c, capture_log_fn *log, void *arg)
{
	static uint8_t room[PIPE_BYTES];
	const ssize_t n = read(c->fd, room, sizeof room);
	if (n <= 0)
		return false;
	add_to_tail(c->shared, bytes_of(room, (size_t)n));
	if (c->raw_fd != 0)
		pass_on(c->raw_fd, bytes_of(room, (size_t)n));
	for (const uint8_t *p = room, *end = room + n; c->raw_fd == 0 && p < end;) {
		const uint8_t *feed = memchr(p, '\n', (size_t)(end - p));
		const size_t size = (size_t)((feed != NULL ? feed : end) - p);
		if (size != 0)
			log_line(c->shared, bytes_of(p, size), log, arg);
		p += size + (feed != NULL);
	}
	return true;
}

struct bytes capture_take(struct capture *c, capture_log_fn *log, void *arg)
{
	(void)fflush(stdout);
	c->is_used |= read_lines(c, log, arg);
	const struct bytes tail = capture_tail(c->shared);
	c->shared->size = 0;
	c->shared->takes++;
	return tail;
}

bool capture_watch(struct capture *c, capture_log_fn *log, void *arg)
{
	const uint64_t now = c->shared->takes + 1;
	int n = 0;
	if (c->noticed == now)
		return read_lines(c, log, arg);
	if (ioctl(c->fd, FIONREAD, &n) == 0 && n > 0)
		c->noticed = now;
	return n >= PIPE_BYTES / 2;
}

void capture_finish(struct capture *c, capture_log_fn *log, void *arg)
{
	(void)read_lines(c, log, arg);
	(void)close(TAKE_FD(c->fd));
}
