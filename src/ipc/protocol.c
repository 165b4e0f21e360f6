/* SPDX-License-Identifier: MIT */
/* Encoding of what consumer and worker exchange. */
#include "ipc/protocol.h"

#define X(outcome, ...) [outcome] = {.span_name = __VA_ARGS__},
const struct outcome_traits outcome_traits[OUTCOME_COUNT] = {OUTCOMES(X)};
#undef X

uint64_t loss_delay_ms(uint32_t losses)
{
	enum { SECOND_MS = 1600, CAP_MS = 5000 };
	if (losses <= 1)
		return 0;
	return losses > 3 ? CAP_MS : SECOND_MS << (losses - 2);
}

const char *park_reason_name(enum park_reason r)
{
#define X(reason, name, next) name,
	static const char *const names[] = {PARK_REASONS(X) ""};
#undef X
	return r < PARK_REASON_COUNT ? names[r] : "?";
}

void short_encode(struct buf *out, struct bytes b)
{
	size_t n = b.size < UINT16_MAX ? b.size : UINT16_MAX;
	buf_add_u16(out, (uint16_t)n);
	buf_add(out, b.data, n);
}

struct bytes short_decode(struct reader *r)
{
	return reader_bytes(r, reader_u16(r));
}

void ref_encode(struct buf *out, const struct delivery_ref *ref)
{
	buf_add_u32(out, ref->generation);
	buf_add_u64(out, ref->tag);
}

struct delivery_ref ref_decode(struct reader *r)
{
	uint32_t generation = reader_u32(r);
	return (struct delivery_ref){.generation = generation, .tag = reader_u64(r)};
}

void item_encode_head(struct buf *out, const struct item *item)
{
	ref_encode(out, &item->ref);
	buf_add_byte(out, item->flags);
	buf_add_u16(out, item->crashes);
	buf_add_u16(out, item->losses);
	buf_add_u64(out, item->received_at_us);
	buf_add_u16(out, (uint16_t)item->key.size);
	if ((item->flags & ITEM_OF_STREAM) != 0) {
		buf_add_u64(out, item->offsets.from);
		buf_add_u64(out, item->offsets.to);
	}
}

bool item_decode(struct reader *r, struct item *ret)
{
	struct item item;
	item.ref = ref_decode(r);
	item.flags = reader_u8(r);
	item.crashes = reader_u16(r);
	item.losses = reader_u16(r);
	item.received_at_us = reader_u64(r);
	size_t key_size = reader_u16(r);
	bool is_of_stream = (item.flags & ITEM_OF_STREAM) != 0;
	item.offsets.from = is_of_stream ? reader_u64(r) : 0;
	item.offsets.to = is_of_stream ? reader_u64(r) : 0;
	if (!message_decode(r, &item.message))
		return false;
	item.key = reader_bytes(r, key_size);
	if (r->bad)
		return false;
	*ret = item;
	return true;
}
