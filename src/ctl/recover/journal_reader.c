/* SPDX-License-Identifier: MIT */
/* AMQP 0-9-1 does not say where a stream ends.  So a reader appends a mark, and reads up to that.
 */
#include "ctl/recover/journal_reader.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fd.h"
#include "mq/journal.h"

#include <inttypes.h>
#include <utlist.h>

enum { PREFETCH = 16, SILENCE_MS = 60000 };

struct long_body {
	struct long_body *next;
	uint64_t id;
	struct buf bytes;
};

struct journal_reader {
	struct ctl *ctl;
	char *name;
	struct mq_conn *mq;
	uint64_t mark;
	struct mq_journal_page page;
	struct reader entries;
	struct long_body *bodies; /* Lists the bodies whose message is still to come. */
	struct buf body;          /* Holds the body of the last message, if it came in pieces. */
	struct buf holes;         /* Holds two times for each hole that was read. */
};

static void check(const struct journal_reader *r, enum rc rc, struct err *err)
{
	if (rc == RC_OK)
		return;
	(void)err_ctx(err, "journal \"%s\"", r->name);
	ctl_fail_err(r->ctl, err);
}

static void refuse_original(struct ctl *ctl, const struct mq_place *place)
{
	AUTO(result) struct db_result *res =
		ctl_query(ctl, "SELECT WHERE @.is_originals_vhost($1, $2, $3)",
			VALUES(value_text(place->cluster), value_text(place->places),
				value_text(place->vhost)),
			false);
	if (db_result_rows(res) != 0)
		ctl_fail(ctl, CTL_NO,
			"the database is a copy, and this journal belongs to the original: give "
			"the "
			"copy another virtual host");
}

static struct journal_reader *open_with_mark(struct ctl *ctl, const struct config_consumer *c)
{
	AUTO(buf) struct buf page = {0};
	struct mq_place place;
	struct mq_event confirm;
	struct err err;
	struct journal_reader *r = xmalloc(sizeof *r);
	*r = (struct journal_reader){.ctl = ctl, .name = mq_journal_name(c), .mark = random_u64()};
	journal_add(&page, &(struct journal_entry){JOURNAL_MARK, r->mark, clock_unix_us()},
		bytes_of(NULL, 0));
	check(r, ctl_open_broker(c->broker, "inboxctl recover", &r->mq, &place, &err), &err);
	refuse_original(ctl, &place);
	check(r, mq_confirm_select(r->mq, &err), &err);
	check(r,
		mq_publish(r->mq, bytes_str(""), bytes_str(r->name), journal_properties(),
			buf_bytes(&page), &err),
		&err);
	check(r, mq_journal_await(r->mq, SILENCE_MS, MQ_CONFIRMED, &confirm, &err), &err);
	return r;
}

struct journal_reader *journal_reader_open(
	struct ctl *ctl, const struct config_consumer *c, uint64_t since_s)
{
	struct err err;
	struct journal_reader *r = open_with_mark(ctl, c);
	check(r, mq_consume_stream_since(r->mq, r->name, PREFETCH, since_s, &err), &err);
	return r;
}

void journal_reader_close(struct journal_reader *r)
{
	for (struct long_body *b; (b = r->bodies) != NULL; free(b)) {
		r->bodies = b->next;
		buf_done(&b->bytes);
	}
	mq_conn_close(r->mq, true);
	buf_done(&r->page.bytes);
	buf_done(&r->body);
	buf_done(&r->holes);
	free(r->name);
	free(r);
}

void journal_reader_wait(struct journal_reader *r)
{
	struct err err;
	check(r, mq_heartbeat(r->mq, &err), &err);
}

static void read_page(struct journal_reader *r)
{
	struct err err;
	check(r, mq_journal_read_page(r->mq, SILENCE_MS, &r->page, &err), &err);
	check(r, mq_ack(r->mq, r->page.tag, false, &err), &err);
	r->entries = journal_open(buf_bytes(&r->page.bytes));
}

/* Somebody else may have published to the stream, which must not end a recovery. */
static struct journal_entry read_entry(struct journal_reader *r)
{
	struct journal_entry entry;
	while (!journal_next(&r->entries, &entry)) {
		if (r->entries.bad)
			(void)fprintf(stderr,
				"%s: skipping offset %" PRId64 ", which is no page of a journal\n",
				r->name, r->page.offset);
		read_page(r);
	}
	return entry;
}

/* A piece that does not continue its body is there twice, or its beginning is before our start. */
static void add_piece(struct journal_reader *r, const struct journal_entry *piece)
{
	struct long_body *b;
	LL_SEARCH_SCALAR(r->bodies, b, id, piece->id);
	if (b == NULL) {
		b = xcalloc(1, sizeof *b);
		b->id = piece->id;
		LL_PREPEND(r->bodies, b);
	}
	if (piece->value == b->bytes.size)
		buf_add(&b->bytes, piece->data.data, piece->data.size);
}

static struct bytes take_body(struct journal_reader *r, uint64_t id)
{
	struct long_body *b;
	buf_done(&r->body);
	LL_SEARCH_SCALAR(r->bodies, b, id, id);
	if (b != NULL) {
		LL_DELETE(r->bodies, b);
		r->body = b->bytes;
		free(b);
	}
	return buf_bytes(&r->body);
}

bool journal_reader_next(struct journal_reader *r, struct journaled *ret)
{
	for (;;) {
		const struct journal_entry entry = read_entry(r);
		if (entry.kind == JOURNAL_MARK && entry.id == r->mark)
			return false;
		if (entry.kind == JOURNAL_MARK && entry.data.size == sizeof(uint64_t)) {
			buf_add_u64(&r->holes, entry.value);
			buf_add(&r->holes, entry.data.data, entry.data.size);
		}
		if (entry.kind == JOURNAL_PIECE)
			add_piece(r, &entry);
		if (!journal_read_message(&entry, &ret->message, &ret->outcome))
			continue;
		if (ret->message.body.size != ret->message.body_size)
			ret->message.body = take_body(r, entry.id);
		ret->kind = entry.kind;
		ret->id = entry.id;
		ret->at_us = entry.value;
		return true;
	}
}

bool journal_reader_next_command(struct journal_reader *r, struct journal_command *ret)
{
	for (;;) {
		const struct journal_entry entry = read_entry(r);
		if (entry.kind == JOURNAL_MARK && entry.id == r->mark)
			return false;
		if (journal_read_command(&entry, ret))
			return true;
	}
}

uint64_t journal_reader_hole_s(const struct journal_reader *r, uint64_t since_s, uint64_t until_s)
{
	for (struct reader holes = reader_of(buf_bytes(&r->holes)); reader_left(&holes) != 0;) {
		const uint64_t first_s = reader_u64(&holes) / 1000000;
		const uint64_t last_s = reader_u64(&holes) / 1000000;
		if (first_s <= until_s && last_s >= since_s)
			return first_s;
	}
	return 0;
}

uint64_t journal_begins_s(struct ctl *ctl, const struct config_consumer *c)
{
	struct err err;
	struct journal_reader *r = open_with_mark(ctl, c);
	check(r, mq_consume_stream(r->mq, r->name, 1, 0, &err), &err);
	struct journal_entry entry = read_entry(r);
	while (entry.kind == JOURNAL_PIECE)
		entry = read_entry(r);
	journal_reader_close(r);
	return entry.value / 1000000;
}
