/* SPDX-License-Identifier: MIT */
/* The layout of each frame is written once, and serves both the encoder and the decoder. */
#include "ipc/frames.h"

enum { OUTCOME_ENTRY_SIZE = 4 + 8 + 2 + 1 };

/* A codec writes each field to `out`.  If `out` is NULL, the codec reads each field from `in`. */
struct codec {
	struct buf *out;
	struct reader in;
};

static uint64_t number(struct codec *c, uint64_t value, size_t size, uint64_t max)
{
	if (c->out != NULL)
		buf_add_number(c->out, value, size);
	else
		value = reader_number(&c->in, size);
	c->in.bad |= value > max;
	return value;
}
#define NUMBER(c, field) ((field) = (__typeof__(field))number(c, field, sizeof(field), UINT64_MAX))
#define ENUM(c, field, max) ((field) = (__typeof__(field))number(c, field, 1, max))

static void short_text(struct codec *c, struct bytes *field)
{
	if (c->out != NULL)
		short_encode(c->out, *field);
	else
		*field = short_decode(&c->in);
}

static void string(struct codec *c, const char **field)
{
	if (c->out != NULL) {
		buf_add(c->out, *field, strlen(*field) + 1);
		return;
	}
	*field = (const char *)c->in.p;
	(void)reader_bytes(&c->in, *field != NULL ? strnlen(*field, reader_left(&c->in)) + 1 : 1);
}

static void rest(struct codec *c, struct bytes *field)
{
	if (c->out != NULL)
		buf_add(c->out, field->data, field->size);
	else
		*field = reader_bytes(&c->in, reader_left(&c->in));
}

static void retry_ref(struct codec *c, struct retry_ref *ref)
{
	NUMBER(c, ref->parked_id);
	NUMBER(c, ref->token);
}

static void summary(struct codec *c, struct summary *s)
{
	NUMBER(c, s->next_due_ms);
	NUMBER(c, s->parked);
	NUMBER(c, s->flags);
	NUMBER(c, s->late_s);
	NUMBER(c, s->resumed_at);
	rest(c, &s->pause);
}

static bool command_fields(struct codec *c, struct command *m)
{
	switch (m->type) {
	case TO_ORIGIN:
		string(c, &m->origin.cluster);
		string(c, &m->origin.places);
		string(c, &m->origin.vhost);
		return true;
	case TO_BATCH:
	case TO_CALLS:
		NUMBER(c, m->batch.n);
		rest(c, &m->batch.items);
		return m->batch.n != 0 && m->batch.n <= UINT16_MAX;
	case TO_PARK:
	case TO_PARK_BEGIN:
		ENUM(c, m->park.reason, PARK_REASON_COUNT - 1);
		short_text(c, &m->park.detail);
		short_text(c, &m->park.report);
		rest(c, &m->park.item);
		return true;
	case TO_PARK_PIECE:
		rest(c, &m->piece);
		return true;
	case TO_RETRY:
		ENUM(c, m->retry.last_lane, LANE_DELAYED);
		NUMBER(c, m->retry.most);
		return true;
	case TO_CRASHED:
		retry_ref(c, &m->crashed.retry);
		NUMBER(c, m->crashed.timed_out);
		short_text(c, &m->crashed.detail);
		short_text(c, &m->crashed.report);
		return true;
	case TO_SUMMARIZE:
		NUMBER(c, m->summarize.has_deliveries);
		NUMBER(c, m->summarize.wake_ms);
		NUMBER(c, m->summarize.lease.token);
		NUMBER(c, m->summarize.lease.ms);
		return true;
	case TO_PARK_END:
	case TO_PARK_ABORT:
		return true;
	}
	return false;
}

static void wish(struct codec *c, struct batch_wish *w)
{
	ENUM(c, w->batching, BATCHING_NONE);
	NUMBER(c, w->size);
}

static bool notice_fields(struct codec *c, struct notice *m)
{
	switch (m->type) {
	case FROM_READY:
		wish(c, &m->ready.wish);
		summary(c, &m->ready.summary);
		return true;
	case FROM_DOWN:
		ENUM(c, m->down.rc, RC_FATAL);
		NUMBER(c, m->down.is_vague);
		rest(c, &m->down.text);
		return true;
	case FROM_OUTCOMES:
	case FROM_CALLS:
	case FROM_UNSTARTED:
		NUMBER(c, m->outcomes.n);
		NUMBER(c, m->outcomes.next_due_ms);
		wish(c, &m->outcomes.wish);
		rest(c, &m->outcomes.entries);
		return m->outcomes.entries.size == (uint64_t)m->outcomes.n * OUTCOME_ENTRY_SIZE;
	case FROM_TAKEN:
		retry_ref(c, &m->taken.retry);
		ENUM(c, m->taken.lane, LANE_DELAYED);
		NUMBER(c, m->taken.n);
		return true;
	case FROM_SUMMARY:
		ENUM(c, m->answer.outcome, OUTCOME_COUNT - 1);
		summary(c, &m->answer.summary);
		return true;
	case FROM_PAUSE:
		rest(c, &m->pause);
		return true;
	case FROM_OFFSET:
		NUMBER(c, m->position.offset);
		NUMBER(c, m->position.mark);
		return true;
	case FROM_HELD_BACK:
	case FROM_GROUP_HELD:
		NUMBER(c, m->held_back.least_ms);
		NUMBER(c, m->held_back.is_repeated);
		rest(c, &m->held_back.reason);
		return true;
	case FROM_START:
		NUMBER(c, m->start.time_s);
		NUMBER(c, m->start.is_end);
		return true;
	case FROM_RETRY_BEGUN:
	case FROM_RETRY_CALL:
		retry_ref(c, &m->retry_call.retry);
		ENUM(c, m->retry_call.outcome, OUTCOME_COUNT - 1);
		return true;
	case FROM_DELAYED:
		ENUM(c, m->delayed, OUTCOME_COUNT - 1);
		return true;
	case FROM_LEASE:
		NUMBER(c, m->is_leased);
		return true;
	case FROM_AT_RISK:
		NUMBER(c, m->deliveries);
		return true;
	case FROM_LEAVING:
	case FROM_CALLING:
		return true;
	}
	return false;
}

size_t command_encode(struct channel *channel, struct command m)
{
	const size_t at = channel_begin(channel, (uint8_t)m.type);
	(void)command_fields(&(struct codec){.out = &channel->out}, &m);
	channel_end(channel, at);
	return at;
}

size_t notice_encode(struct channel *channel, struct notice m)
{
	const size_t at = channel_begin(channel, (uint8_t)m.type);
	(void)notice_fields(&(struct codec){.out = &channel->out}, &m);
	channel_end(channel, at);
	return at;
}

void command_end_batch(struct channel *channel, size_t at, uint32_t n)
{
	buf_put_number(&channel->out, at + FRAME_HEADER_SIZE, n, sizeof n);
	channel_end(channel, at);
}

bool command_decode(const struct frame *f, struct command *ret)
{
	struct codec c = {.in = reader_of(f->payload)};
	memset(ret, 0, sizeof *ret);
	ret->type = f->type;
	return command_fields(&c, ret) && !c.in.bad && reader_left(&c.in) == 0;
}

bool notice_decode(const struct frame *f, struct notice *ret)
{
	struct codec c = {.in = reader_of(f->payload)};
	memset(ret, 0, sizeof *ret);
	ret->type = f->type;
	return notice_fields(&c, ret) && !c.in.bad && reader_left(&c.in) == 0;
}
