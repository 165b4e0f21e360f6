/* SPDX-License-Identifier: MIT */
/* RabbitMQ refuses no offset.  If retention has deleted it, the oldest message comes first.  If the
 * stream was deleted and made anew, its messages below that offset are skipped in silence.  So a
 * connection begins with the last message that is done, and must find it again. */
#include "consumer/broker/stream.h"

#include "base/log.h"

#include <stdio.h>

enum { SMALL_GAP = 10, AGAIN_MS = 30000, LAG_MS = 8000 };

#define LACKS_MARK "the stream does not have the last message that was committed"
#define REPLACED_NEXT                                                                         \
	"if it was recreated, set next_offset to 0 in the table stream: see stream_replaced " \
	"in inboxd-trouble(7)"

bool stream_note_stored(struct stream *s, struct position stored)
{
	bool has_gone_back = stored.offset < s->settled;
	if (has_gone_back)
		log_event(L_WARNING, "stream_rewound", LS("queue", s->queue),
			LU("from", s->settled), LU("to", stored.offset),
			LS("next", "reading again from there"));
	const bool has_changed = stored.offset != s->stored.offset || stored.mark != s->stored.mark;
	const bool must_begin = has_gone_back || (s->is_silent && has_changed);
	if (has_changed)
		s->is_silent = false;
	s->stored = stored;
	s->settled = stored.offset;
	return must_begin;
}

bool stream_begin(struct stream *s, uint64_t *ret_offset)
{
	if (s->settled != s->stored.offset)
		return false;
	s->has_delivered = false;
	s->awaited_mark = s->stored.mark;
	*ret_offset = s->next = s->stored.offset - (s->awaited_mark != 0);
	return true;
}

static void note_gap(struct stream *s, uint64_t wanted, uint64_t delivered)
{
	uint64_t gap = wanted != 0 ? delivered - wanted : 0;
	/* The broker uses an offset for each new segment, and for offsets that other clients store.
	 * Behind a message that we have just read, a small gap is one of these. */
	bool is_loss = gap > (s->has_delivered ? SMALL_GAP : 1);
	if (is_loss || gap > s->largest_gap) {
		s->largest_gap = gap;
		log_event(gap > 1 ? L_WARNING : L_INFO, "stream_gap", LS("queue", s->queue),
			LU("wanted", wanted), LU("delivered", delivered),
			LS("next",
				"going on; the stream's retention may have deleted messages, or "
				"they are in compressed sub-entries, which AMQP 0-9-1 does not "
				"get, or other clients have stored offsets"));
	}
	if (is_loss) {
		stats_add(s->slot, STATS_skipped, gap);
		stats_set_error(s->slot,
			"the stream has deleted up to %llu messages before they were read",
			(unsigned long long)gap);
	} else if (gap != 0) {
		stats_add(s->slot, STATS_small_gaps, gap);
	}
}

enum stream_problem stream_accept(struct stream *s, uint64_t offset, struct offsets *ret)
{
	if (offset == OFFSET_UNKNOWN || offset < s->next)
		return STREAM_BAD_OFFSET;
	if (s->awaited_mark != 0 && offset != s->next) { /* retention has deleted it */
		s->awaited_mark = 0;
		s->is_silent = false;
		s->next++;
	}
	*ret = (struct offsets){.from = s->next, .to = offset + 1};
	note_gap(s, s->next, offset);
	s->has_delivered = true;
	s->quiet_ms = 0;
	s->next = ret->to;
	return STREAM_OK;
}

enum stream_problem stream_check_mark(struct stream *s, struct bytes message, bool is_large)
{
	struct reader r = reader_of(message);
	struct message m;
	/* A late message may have been published since, so it must lack a hash, too. */
	const bool is_any = s->awaited_mark == MARK_ANY;
	const bool is_same = is_large || (is_any && !s->is_silent) ||
		(message_decode(&r, &m) && order_mark(&m) == (is_any ? 0 : s->awaited_mark));
	s->awaited_mark = 0;
	if (!is_same)
		return STREAM_REPLACED;
	s->is_silent = false;
	return STREAM_OK;
}

/* A stream that is shorter than the stored offset sends nothing, but so does one that retention has
 * emptied.  Its next delivery will tell. */
void stream_expect_mark(struct stream *s, const struct connection *connection, uint64_t now_ms)
{
	if (s->awaited_mark == 0 || s->is_silent || s->has_delivered ||
		connection->state != CONNECTION_CONSUMING || connection->consuming_since_ms == 0 ||
		now_ms <
			connection->received_at_ms + connection->config->broker->connect_timeout_ms)
		return;
	s->is_silent = true;
	stats_set_error(s->slot, "%s", stream_trouble(s));
	log_event(L_WARNING, "stream_silent", LS("queue", s->queue),
		LU("stored_offset", s->stored.offset), LS("error", stream_trouble(s)),
		LS("next", "waiting; nothing below the stored offset is read"));
}

const char *stream_trouble(const struct stream *s)
{
	return s->is_silent ? LACKS_MARK ", so it is empty or shorter than before; " REPLACED_NEXT
			    : NULL;
}

/* The broker's figure lags behind, so it counts only some time after the last delivery. */
void stream_watch_growth(
	struct stream *s, const struct connection *connection, bool is_waiting, uint64_t now_ms)
{
	const bool is_reported = stats_get(s->slot, STATS_withheld) != 0;
	const int64_t before = s->length;
	s->length = connection->mq != NULL ? mq_depth(connection->mq) : MQ_NO_DEPTH;
	if (!is_waiting || connection->state != CONNECTION_CONSUMING || s->quiet_ms == 0) {
		s->quiet_ms = now_ms;
		s->growth = 0;
	} else if (s->length > before && before >= 0 &&
		(!s->has_delivered || s->growth != 0 || now_ms >= s->quiet_ms + LAG_MS)) {
		s->quiet_ms = s->growth == 0 ? now_ms : s->quiet_ms;
		s->growth += (uint64_t)(s->length - before);
	}
	/* Whoever reads from the first offset must get all that the stream has. */
	if (s->next == 0 && connection->start.time_s == 0 && s->length > 0)
		s->growth = (uint64_t)s->length;
	const bool is_withheld = s->growth > 1 && now_ms >= s->quiet_ms + LAG_MS;
	stats_set(s->slot, STATS_withheld, is_withheld ? s->growth : 0);
	if (!is_withheld || is_reported)
		return;
	stats_set_error(s->slot, STATS_WITHHELD, s->growth);
	log_event(L_WARNING, "stream_withheld", LS("queue", s->queue), LS("error", s->slot->error),
		LS("next", STATS_WITHHELD_NEXT));
}

/* A message of another queue may look like one from a stream, if its header was copied from there;
 * but after a reconnect it is redelivered.  So two connections in a row that begin with such a
 * message read from a stream. */
enum stream_problem stream_check_first(struct stream *s, bool is_like_stream)
{
	s->n_signs = is_like_stream ? s->n_signs + 1 : 0;
	if (s->n_signs == 0)
		return STREAM_OK;
	return s->n_signs == 1 ? STREAM_SUSPECTED : STREAM_REFUSED;
}

static void leave_replaced(const struct stream *s, struct connection *connection)
{
	connection_close(connection, AGAIN_MS);
	(void)snprintf(
		connection->error, sizeof connection->error, "%s", LACKS_MARK "; " REPLACED_NEXT);
	stats_set_error(s->slot, "%s", connection->error);
	log_event(L_ERROR, "stream_replaced", LS("queue", s->queue),
		LU("stored_offset", s->stored.offset), LS("error", connection->error),
		LS("next", "trying again in 30 s"));
}

/* Without the option we would get new messages only, never older ones. */
static void leave_unexpected(const struct stream *s, bool is_sure, struct connection *connection)
{
	connection_close(connection, is_sure ? AGAIN_MS : 0);
	(void)snprintf(connection->error, sizeof connection->error, "%s",
		"the queue seems to be a stream (its messages have the header x-stream-offset), "
		"so set `stream: true`");
	log_event(is_sure ? L_ERROR : L_WARNING, is_sure ? "stream_refused" : "stream_suspected",
		LS("queue", s->queue), LS("error", connection->error),
		LS("next", is_sure ? "trying again in 30 s" : "looking again at once"));
}

void stream_leave(
	const struct stream *s, enum stream_problem problem, struct connection *connection)
{
	switch (problem) {
	case STREAM_OK:
		break;
	case STREAM_BAD_OFFSET:
		connection_fail(connection,
			"a message has no offset, or a lower one than before: is the queue a "
			"stream?");
		break;
	case STREAM_REPLACED:
		leave_replaced(s, connection);
		break;
	case STREAM_SUSPECTED:
	case STREAM_REFUSED:
		leave_unexpected(s, problem == STREAM_REFUSED, connection);
		break;
	}
}
