/* SPDX-License-Identifier: MIT */
/* Tests what the consumer keeps of a worker's reports. */
#include "consumer/workers/workers.h"

#include "unit.h"

static void report_down(struct workers *w, bool is_vague, const char *text)
{
	const struct notice m = {FROM_DOWN, .down = {RC_UNAVAILABLE, is_vague, bytes_str(text)}};
	workers_note_trouble(w, &w->all[0], &m, 1000);
}

START_TEST(a_vague_error_is_shown_but_is_no_cause_of_a_lost_session)
{
	struct workers w;
	workers_init(&w, 1, 1);
	ck_assert_ptr_null(workers_cause_of_loss(&w.all[0]));
	report_down(&w, true, "lost");
	ck_assert_str_eq(workers_trouble(&w), "lost");
	ck_assert_ptr_null(workers_cause_of_loss(&w.all[0]));
	report_down(&w, false, "shut down");
	ck_assert_str_eq(workers_cause_of_loss(&w.all[0]), "shut down");
	workers_done(&w);
}
END_TEST

START_TEST(a_worker_that_sends_a_damaged_frame_gets_no_more_work)
{
	struct worker_process p = {.channel.fd = -1, .is_ready = true};
	struct notice m;
	notice_encode(&p.channel, (struct notice){FROM_AT_RISK});
	notice_encode(&p.channel, (struct notice){FROM_OUTCOMES, .outcomes.n = 1});
	p.channel = (struct channel){.fd = -1, .in = p.channel.out};
	ck_assert(workers_next_notice(&p, &m) && m.type == FROM_AT_RISK && p.is_ready);
	ck_assert(!workers_next_notice(&p, &m) && !p.is_ready);
	channel_done(&p.channel);
}
END_TEST

UNIT_SUITE("consumer/workers", a_worker_that_sends_a_damaged_frame_gets_no_more_work,
	a_vague_error_is_shown_but_is_no_cause_of_a_lost_session)
