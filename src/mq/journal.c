/* SPDX-License-Identifier: MIT */
/* Declares the stream of a journal, and waits for the broker's answers about it. */
#include "mq/journal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "message/journal.h"
#include "message/props.h"

#include <poll.h>

enum {
	SEGMENT_BYTES = 16 << 20, /* The broker deletes only whole segments. */
	ACCESS_REFUSED = 403,
	FIRST_PAGE_MS = 2000, /* An empty stream sends nothing. */
};

char *mq_journal_name(const struct config_consumer *c)
{
	return xasprintf("%s" CONFIG_JOURNAL_SUFFIX, c->queue);
}

static enum rc with_topology(struct mq_conn *mq, const struct config_consumer *c,
	enum rc (*use)(struct mq_conn *mq, const char *queue,
		const struct config_topology *topology, struct err *err),
	struct err *err)
{
	AUTO(free) char *name = mq_journal_name(c), *age = xasprintf("%us", c->journal_s);
	struct config_argument arguments[] = {{UNCONST("x-max-age"), ARGUMENT_STRING, age},
		{UNCONST("x-stream-max-segment-size-bytes"), ARGUMENT_INTEGER, NULL,
			SEGMENT_BYTES}};
	const struct config_topology topology = {.declare = true,
		.type = UNCONST("stream"),
		.durable = true,
		.arguments = arguments,
		.n_arguments = sizeof arguments / sizeof arguments[0]};
	return use(mq, name, &topology, err);
}

enum rc mq_journal_wait(struct mq_conn *mq, uint64_t until_ms, int interrupt_fd,
	struct mq_event *ret, struct err *err)
{
	struct pollfd fds[] = {{mq_conn_fd(mq), POLLIN}, {interrupt_fd, POLLIN}};
	while (mq_read(mq, ret, err) == RC_OK) {
		const int left_ms = clock_left_ms(until_ms),
			  beat_ms = (int)mq_heartbeat_s(mq) * 250;
		if (ret->kind == MQ_CHANNEL_CLOSED || ret->kind == MQ_CLOSED)
			return err_set(err, RC_UNAVAILABLE, "the broker says: %u %s%s", ret->code,
				ret->text,
				ret->code == ACCESS_REFUSED ? "; its user needs the permissions "
							      "`configure` and `read` on the "
							      "stream, and `write` on amq.default"
							    : "");
		if (ret->kind == MQ_RETURNED || ret->kind == MQ_NACKED || ret->kind == MQ_CANCELLED)
			return err_set(
				err, RC_UNAVAILABLE, "the stream is deleted, or does not work");
		if (ret->kind != MQ_NONE || left_ms == 0 || fds[1].revents != 0)
			return RC_OK;
		(void)poll(fds, 2, left_ms < beat_ms ? left_ms : beat_ms);
	}
	return err->rc;
}

/* Only a stream lets a consumer name an offset. */
static bool is_stream(struct mq_conn *mq, const struct config_consumer *c)
{
	AUTO(free) char *name = mq_journal_name(c);
	const uint64_t until_ms = clock_ms() + c->broker->connect_timeout_ms;
	struct mq_event ev = {.kind = MQ_CONSUMING};
	struct err ignored;
	if (mq_is_lost(mq) || mq_consume_stream_since(mq, name, 1, 0, &ignored) != RC_OK)
		return false;
	/* RabbitMQ 3.10 ends the connection if the cancellation overtakes its answer. */
	while (ev.kind != MQ_NONE && mq_journal_wait(mq, until_ms, -1, &ev, &ignored) == RC_OK)
		if (ev.kind == MQ_CANCEL_OK ||
			(ev.kind == MQ_CONSUMING && mq_cancel(mq, &ignored) != RC_OK))
			return ev.kind == MQ_CANCEL_OK;
	return false;
}

/* The broker changes no argument of a stream, and tells x-max-age only when it refuses another. */
static enum rc refuse_shorter(const struct config_consumer *c, struct err *err)
{
	static const char current[] = "but current is '";
	const char *found =
		strstr(err->text, "'x-max-age'") != NULL ? strstr(err->text, current) : NULL;
	char *unit = NULL;
	const unsigned long age_s = found != NULL ? strtoul(found + strlen(current), &unit, 10) : 0;
	if (age_s == 0 || *unit != 's' || age_s >= c->journal_s)
		return RC_OK;
	return err_set(err, RC_FATAL,
		"the stream keeps messages for %lus, and cannot be changed: restore that value of "
		"`journal`; or while the database has no gap, stop the daemons and delete the "
		"stream",
		age_s);
}

enum rc mq_journal_open(
	struct mq_conn *mq, const struct config_consumer *c, bool *ret_differs, struct err *err)
{
	*ret_differs = with_topology(mq, c, mq_declare, err) != RC_OK;
	return *ret_differs && (refuse_shorter(c, err) != RC_OK || !is_stream(mq, c))
		? err->rc
		: mq_confirm_select(mq, err);
}

enum rc mq_journal_check(struct mq_conn *mq, const struct config_consumer *c, struct err *err)
{
	enum rc rc = RC_OK;
	if (!is_stream(mq, c))
		rc = mq_channel_reopen(mq, err) == RC_OK ? with_topology(mq, c, mq_check_queue, err)
							 : err->rc;
	else if (with_topology(mq, c, mq_declare, err) != RC_OK)
		rc = refuse_shorter(c, err);
	return rc == RC_OK ? RC_OK : err_ctx(err, "journal");
}

enum rc mq_journal_await(struct mq_conn *mq, uint32_t wait_ms, enum mq_event_kind kind,
	struct mq_event *ret, struct err *err)
{
	while (mq_journal_wait(mq, clock_ms() + wait_ms, -1, ret, err) == RC_OK) {
		if (ret->kind == kind)
			return RC_OK;
		if (ret->kind == MQ_NONE || ret->kind == MQ_BLOCKED)
			return err_set(err, RC_UNAVAILABLE, "the broker %s; try again later",
				ret->kind == MQ_NONE ? "sends nothing" : "has an alarm");
	}
	return err->rc;
}

enum rc mq_journal_read_page(
	struct mq_conn *mq, uint32_t wait_ms, struct mq_journal_page *page, struct err *err)
{
	struct mq_event ev;
	struct props props;
	struct field offset = {0};
	if (mq_journal_await(mq, wait_ms, MQ_DELIVERY, &ev, err) != RC_OK)
		return err->rc;
	if (props_decode(ev.properties, &props))
		(void)props_header(&props, bytes_str("x-stream-offset"), &offset);
	page->offset = offset.integer;
	page->tag = ev.tag;
	buf_clear(&page->bytes);
	for (const uint64_t size = ev.body_size; page->bytes.size < size;) {
		if (mq_journal_await(mq, wait_ms, MQ_BODY, &ev, err) != RC_OK)
			return err->rc;
		buf_add(&page->bytes, ev.piece.data, ev.piece.size);
	}
	return RC_OK;
}

static void auto_page(struct mq_journal_page *page)
{
	buf_done(&page->bytes);
}

uint64_t mq_journal_cut_at_s(struct mq_conn *mq, const struct config_consumer *c)
{
	AUTO(free) char *name = mq_journal_name(c);
	AUTO(page) struct mq_journal_page page = {0};
	struct journal_entry entry;
	struct err ignored;
	if (mq_consume_stream(mq, name, 1, 0, &ignored) != RC_OK ||
		mq_journal_read_page(mq, FIRST_PAGE_MS, &page, &ignored) != RC_OK ||
		page.offset == 0)
		return 0;
	for (struct reader r = journal_open(buf_bytes(&page.bytes)); journal_next(&r, &entry);)
		if (entry.kind != JOURNAL_PIECE)
			return entry.value / 1000000;
	return 0;
}
