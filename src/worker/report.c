/* SPDX-License-Identifier: MIT */
/* Encodes the frames. */
#include "worker/report.h"

void report_outcomes(struct report *r, enum frame_type type, struct job **jobs, size_t n)
{
	struct buf *out = &r->channel.out;
	size_t at = channel_begin(&r->channel, (uint8_t)type);
	buf_add_u32(out, (uint32_t)n);
	buf_add_u64(out, r->next_due_ms);
	for (size_t i = 0; i < n; i++) {
		ref_encode(out, &jobs[i]->item.ref);
		buf_add_byte(out, (uint8_t)jobs[i]->outcome);
	}
	channel_end(&r->channel, at);
}

void report_summary(
	struct report *r, enum frame_type type, uint8_t first, const struct parked_summary *summary)
{
	struct buf *out = &r->channel.out;
	size_t at = channel_begin(&r->channel, (uint8_t)type);
	buf_add_byte(out, first);
	buf_add_u64(
		out, summary->next_due_ms < r->next_due_ms ? summary->next_due_ms : r->next_due_ms);
	buf_add_u32(out, summary->parked);
	buf_add_byte(out,
		(uint8_t)((summary->has_never_run ? SUMMARY_NEVER_RUN : 0) |
			(readmit_is_due(summary->readmit) ? SUMMARY_READMIT : 0) |
			(summary->readmit >= READMIT_FORBIDDEN ? SUMMARY_OTHER_RULES : 0) |
			(summary->is_late_elsewhere ? SUMMARY_LATE_ELSEWHERE : 0)));
	buf_add_u32(out, summary->late_s);
	buf_add_str(out, summary->pause);
	channel_end(&r->channel, at);
}

void report_offset(struct report *r, struct position position)
{
	size_t at = channel_begin(&r->channel, FROM_OFFSET);
	buf_add_u64(&r->channel.out, position.offset);
	buf_add_u64(&r->channel.out, position.mark);
	channel_end(&r->channel, at);
}

void report_start(struct report *r, const struct stream_start *start)
{
	size_t at = channel_begin(&r->channel, FROM_START);
	buf_add_u64(&r->channel.out, start->time_s);
	buf_add_byte(&r->channel.out, start->is_end);
	channel_end(&r->channel, at);
}

void report_pause(struct report *r, const char *who_and_why)
{
	size_t at = channel_begin(&r->channel, FROM_PAUSE);
	buf_add_str(&r->channel.out, who_and_why);
	channel_end(&r->channel, at);
}

void report_down(struct report *r, const struct err *err)
{
	size_t at = channel_begin(&r->channel, FROM_DOWN);
	buf_add_byte(&r->channel.out, (uint8_t)err->rc);
	buf_add_byte(&r->channel.out, err->is_vague);
	buf_add_str(&r->channel.out, err->text);
	channel_end(&r->channel, at);
}

void report_taken(struct report *r, const struct due *due)
{
	size_t at = channel_begin(&r->channel, FROM_TAKEN);
	buf_add_u64(&r->channel.out, (uint64_t)due->parked);
	buf_add_u64(&r->channel.out, (uint64_t)due->token);
	buf_add_byte(&r->channel.out, (uint8_t)due->lane);
	channel_end(&r->channel, at);
}

void report_delayed(struct report *r, const struct job *job)
{
	if (job->lane < LANE_AWAITED)
		return;
	size_t at = channel_begin(&r->channel, FROM_DELAYED);
	buf_add_byte(&r->channel.out, (uint8_t)job->outcome);
	channel_end(&r->channel, at);
}

void report_calling(struct report *r)
{
	channel_end(&r->channel, channel_begin(&r->channel, FROM_CALLING));
}

void report_retry_call(struct report *r, const struct job *job, enum outcome outcome)
{
	size_t at = channel_begin(&r->channel, FROM_RETRY_CALL);
	buf_add_u64(&r->channel.out, (uint64_t)job->parked);
	buf_add_u64(&r->channel.out, (uint64_t)job->parked_token);
	buf_add_byte(&r->channel.out, (uint8_t)outcome);
	channel_end(&r->channel, at);
}

void report_held_back(struct report *r, const struct host_hold *hold, bool was_refused)
{
	size_t at = channel_begin(&r->channel, FROM_HELD_BACK);
	buf_add_u64(&r->channel.out, hold->least_ms);
	buf_add_byte(&r->channel.out, was_refused);
	buf_add_str(&r->channel.out, hold->reason);
	channel_end(&r->channel, at);
}

void report_at_risk(struct report *r)
{
	channel_end(&r->channel, channel_begin(&r->channel, FROM_AT_RISK));
}

void report_leaving(struct report *r)
{
	channel_end(&r->channel, channel_begin(&r->channel, FROM_LEAVING));
}
