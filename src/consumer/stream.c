/* SPDX-License-Identifier: MIT */
/* RabbitMQ refuses no offset.  If retention has deleted it, the oldest message comes first.  If the
 * stream was deleted and made anew, its messages below that offset are skipped in silence.  So a
 * connection begins with the last message that is done, and must find it again. */
#include "consumer/stream.h"

#include "base/log.h"

enum { SMALL_GAP = 10 };

bool stream_note_stored(struct stream *s, struct position stored)
{
	bool has_gone_back = stored.offset < s->settled;
	if (has_gone_back)
		log_event(L_WARNING, "stream_rewound", LS("queue", s->queue),
			LU("from", s->settled), LU("to", stored.offset),
			LS("next", "reading again from there"));
	s->stored = stored;
	s->settled = stored.offset;
	return has_gone_back;
}

bool stream_begin(struct stream *s, uint64_t *ret_offset)
{
	if (s->settled != s->stored.offset)
		return false;
	s->is_silent = s->has_delivered = false;
	s->awaited_mark = s->stored.mark;
	*ret_offset = s->next = s->stored.offset - (s->awaited_mark != 0);
	return true;
}

struct offsets stream_accept(struct stream *s, uint64_t offset, uint64_t *ret_lost)
{
	if (s->awaited_mark != 0 && offset != s->next) { /* retention has deleted it */
		s->awaited_mark = 0;
		s->next++;
	}
	const struct offsets at = {.from = s->next, .to = offset + 1};
	uint64_t gap = at.from != 0 ? offset - at.from : 0;
	/* The broker uses an offset for each new segment, and for offsets that other clients store.
	 * Behind a message that we have just read, a small gap is one of these. */
	*ret_lost = gap > (s->has_delivered ? SMALL_GAP : 1) ? gap : 0;
	if (*ret_lost != 0 || gap > s->largest_gap) {
		s->largest_gap = gap;
		log_event(*ret_lost != 0 ? L_WARNING : L_INFO, "stream_gap", LS("queue", s->queue),
			LU("wanted", at.from), LU("delivered", offset),
			LS("next", "going on; the stream's retention may have deleted messages"));
	}
	s->has_delivered = true;
	s->next = at.to;
	return at;
}
