/* SPDX-License-Identifier: MIT */
/* Turns the frames of a client into words. */
#include "recorder.h"

#include "base/fd.h"
#include "message/journal.h"
#include "unit.h"

#include <fcntl.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <sys/ioctl.h>

/* The test sends END_OF_LINE through the client's socket, behind all that the client has sent. */
enum { BODY_FRAME = 3, END_OF_LINE = METHOD(999, 0) };

static void write_settlement(int out, const char *name, struct reader *arguments)
{
	static const char *const bits[] = {"", "up to ", "and requeue ", "and requeue up to "};
	const uint64_t tag = reader_u64(arguments);
	(void)dprintf(out, ", %s %s%" PRIu64, name, bits[reader_u8(arguments) & 3], tag);
}

/* A piece and its message must have the same id, so a change of the id after a piece is shown. */
static void write_page(int out, struct bytes page)
{
	static const char *const kinds[] = {"", "message", "duplicate", "undecodable"};
	static struct journal_entry last;
	struct reader r = journal_open(page);
	for (struct journal_entry e; journal_next(&r, &e); last = e) {
		if (last.kind == JOURNAL_PIECE && last.id != e.id)
			(void)dprintf(out, ", another id");
		if (e.kind == JOURNAL_PIECE)
			(void)dprintf(out, ", %zu bytes at %" PRIu64, e.data.size, e.value);
		else if (e.kind != JOURNAL_MARK)
			(void)dprintf(out, ", %s", kinds[e.kind]);
	}
}

static void serve(struct fake_broker *f, int fd)
{
	struct recorder *r = (struct recorder *)f;
	AUTO(buf) struct buf payload = {0};
	const int out = r->words[1];
	uint8_t confirm[9] = {0};
	r->fd = fd;
	(void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	fake_accept(f, fd);
	for (uint32_t method; (method = fake_receive(fd, &payload)) != 0;) {
		AUTO(buf) struct buf answer = {0};
		struct reader arguments = reader_of(buf_bytes(&payload));
		(void)reader_u32(&arguments);
		switch (method) {
		case METHOD(10, 50):
			(void)dprintf(out, ", close");
			(void)shutdown(fd, SHUT_WR);
			break;
		case METHOD(20, 10): /* channel.open */
		case METHOD(50, 10): /* queue.declare */
		case METHOD(85, 10): /* confirm.select */
			add_method(&answer, 1, method + 1, bytes_of((uint8_t[9]){0}, 9));
			break;
		case METHOD(60, 10):
			(void)reader_u32(&arguments);
			(void)dprintf(out, ", prefetch %d", reader_u16(&arguments));
			break;
		case METHOD(60, 20):
			(void)dprintf(out, ", consume");
			break;
		case METHOD(60, 30):
			(void)dprintf(out, ", cancel");
			break;
		case METHOD(60, 80):
			write_settlement(out, "ack", &arguments);
			break;
		case METHOD(60, 90):
			write_settlement(out, "reject", &arguments);
			break;
		case METHOD(60, 120):
			write_settlement(out, "nack", &arguments);
			break;
		case BODY_FRAME:
			write_page(out, buf_bytes(&payload));
			confirm[7]++;
			add_method(&answer, 1, METHOD(60, 80), bytes_of(confirm, sizeof confirm));
			break;
		case END_OF_LINE:
			(void)dprintf(out, "\n");
			break;
		default:
			break;
		}
		fake_send(fd, &answer);
	}
	(void)close(out);
}

void recorder_begin(struct recorder *r)
{
	ck_assert_int_eq(pipe2(r->words, O_CLOEXEC), 0);
	fake_start(&r->fake, serve);
	r->fake.broker.connect_timeout_ms = 60000;
}

void recorder_end(struct recorder *r)
{
	fake_stop(&r->fake);
	(void)close(r->words[0]);
}

static size_t unread_bytes(const struct mq_conn *client)
{
	int n = 0;
	ck_assert(client != NULL && ioctl(mq_conn_fd(client), FIONREAD, &n) == 0);
	return (size_t)n;
}

void recorder_send(struct recorder *r, const struct mq_conn *client, struct buf *take_frames)
{
	const size_t all = unread_bytes(client) + take_frames->size;
	fake_send(r->fd, take_frames);
	buf_done(take_frames);
	while (unread_bytes(client) < all)
		(void)poll(NULL, 0, 1);
}

const char *recorder_heard(struct recorder *r, const struct mq_conn *client)
{
	AUTO(buf) struct buf end = {0};
	size_t n = 0;
	add_method(&end, 0, END_OF_LINE, bytes_str(""));
	if (client != NULL)
		fake_send(mq_conn_fd(client), &end);
	while (n + 1 < sizeof r->line && read(r->words[0], &r->line[n], 1) == 1 &&
		r->line[n] != '\n')
		n++;
	r->line[n] = '\0';
	return r->line + strspn(r->line, ", ");
}

const char *recorder_confirmed(struct recorder *r)
{
	(void)dprintf(r->words[1], "\n");
	return recorder_heard(r, NULL);
}
