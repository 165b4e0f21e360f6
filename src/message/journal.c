/* SPDX-License-Identifier: MIT */
/* Writes and reads the pages of a journal. */
#include "message/journal.h"

#include "base/fd.h"

#define FORMAT UINT32_C(0x49424a31) /* "IBJ1" */

void journal_add(struct buf *page, const struct journal_entry *entry, struct bytes more)
{
	if (page->size == 0)
		buf_add_u32(page, FORMAT);
	buf_add_byte(page, (uint8_t)entry->kind);
	buf_add_u64(page, entry->id);
	buf_add_u64(page, entry->value);
	buf_add_u32(page, entry->data.size + more.size + (entry->outcome != JOURNAL_WAS_UNKNOWN));
	buf_add(page, entry->data.data, entry->data.size);
	buf_add(page, more.data, more.size);
	if (entry->outcome != JOURNAL_WAS_UNKNOWN)
		buf_add_byte(page, (uint8_t)entry->outcome);
}

bool journal_read_message(
	const struct journal_entry *entry, struct message *ret, enum journal_outcome *ret_outcome)
{
	struct reader r = reader_of(entry->data);
	if (entry->kind >= JOURNAL_PIECE || !message_decode(&r, ret))
		return false;
	const uint8_t stored = reader_u8(&r);
	*ret_outcome = entry->kind == JOURNAL_DUPLICATE    ? JOURNAL_WAS_DUPLICATE
		: !r.bad && stored <= JOURNAL_WAS_MISMATCH ? (enum journal_outcome)stored
							   : JOURNAL_WAS_UNKNOWN;
	return true;
}

void journal_add_command(struct buf *page, const struct journal_command *command, uint64_t now_us)
{
	AUTO(buf) struct buf head = {0};
	buf_add_u64(&head, (uint64_t)command->at_us);
	buf_add_byte(&head, (uint8_t)command->consumer.size);
	buf_add(&head, command->consumer.data, command->consumer.size);
	journal_add(page,
		&(struct journal_entry){
			JOURNAL_COMMAND, (uint64_t)command->id, now_us, buf_bytes(&head)},
		command->what);
}

bool journal_read_command(const struct journal_entry *entry, struct journal_command *ret)
{
	struct reader r = reader_of(entry->data);
	if (entry->kind != JOURNAL_COMMAND)
		return false;
	ret->id = (int64_t)entry->id;
	ret->at_us = (int64_t)reader_u64(&r);
	ret->consumer = reader_bytes(&r, reader_u8(&r));
	ret->what = reader_bytes(&r, reader_left(&r));
	return !r.bad;
}

/* The flags name content_type and delivery_mode. */
struct bytes journal_properties(void)
{
	static const char wire[] = "\x90\x00\034application/x-inboxd-journal\x02";
	return bytes_of(wire, sizeof wire - 1);
}

struct reader journal_open(struct bytes page)
{
	struct reader r = reader_of(page);
	if (reader_u32(&r) != FORMAT)
		r.bad = true;
	return r;
}

bool journal_next(struct reader *r, struct journal_entry *ret)
{
	if (r->bad || reader_left(r) == 0)
		return false;
	const uint8_t kind = reader_u8(r);
	ret->outcome = JOURNAL_WAS_UNKNOWN;
	ret->id = reader_u64(r);
	ret->value = reader_u64(r);
	ret->data = reader_bytes(r, reader_u32(r));
	r->bad |= kind < JOURNAL_MESSAGE || kind > JOURNAL_COMMAND;
	ret->kind = r->bad ? JOURNAL_MARK : (enum journal_kind)kind;
	return !r->bad;
}
