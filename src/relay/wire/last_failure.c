/* SPDX-License-Identifier: MIT */
/* Finds the statement of an error, in a queue that has a record and a text for each statement. */
#include "relay/wire/wire.h"

#include <string.h>

/* The worker truncates a statement's text to less than TEXT_MAX, and marks the truncation. */
enum { TEXT_MAX = 8192 };

struct record {
	size_t first, size;
};

static struct record record_at(const struct last_failure *f, size_t at)
{
	struct record record;
	memcpy(&record, queue_bytes(&f->texts).data + at, sizeof record);
	return record;
}

/* Drops all statements before the one to which the message with this number belongs. */
static void skip_to(struct last_failure *f, size_t number)
{
	while (queue_size(&f->texts) != 0) {
		const size_t next = sizeof(struct record) + record_at(f, 0).size;
		if (next == queue_size(&f->texts) || record_at(f, next).first > number)
			return;
		queue_take(&f->texts, next);
	}
}

void last_failure_note_statement(
	struct last_failure *f, size_t n_answered, size_t first, struct bytes text)
{
	const struct record record = {first, text.size < TEXT_MAX ? text.size : TEXT_MAX};
	buf_add(&f->texts.buf, &record, sizeof record);
	buf_add(&f->texts.buf, text.data, record.size);
	skip_to(f, n_answered);
}

void last_failure_note_error(struct last_failure *f, size_t number, struct bytes sqlstate,
	struct bytes message, struct bytes detail)
{
	skip_to(f, number);
	buf_clear(&f->statement);
	if (queue_size(&f->texts) != 0)
		buf_add(&f->statement, queue_bytes(&f->texts).data + sizeof(struct record),
			record_at(f, 0).size);
	buf_clear(&f->error);
	buf_add(&f->error, message.data, message.size < TEXT_MAX ? message.size : TEXT_MAX);
	buf_add_str(&f->error, " (SQLSTATE ");
	buf_add(&f->error, sqlstate.data, sqlstate.size);
	buf_add_str(&f->error, detail.size != 0 ? "): " : ")");
	buf_add(&f->error, detail.data, detail.size < TEXT_MAX ? detail.size : TEXT_MAX);
}

void last_failure_clear(struct last_failure *f)
{
	buf_clear(&f->statement);
	buf_clear(&f->error);
}

void last_failure_done(struct last_failure *f)
{
	buf_done(&f->texts.buf);
	buf_done(&f->statement);
	buf_done(&f->error);
}
