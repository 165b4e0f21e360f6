/* SPDX-License-Identifier: MIT */
/* What the consumer keeps of a worker's reports. */
#include "consumer/workers/workers.h"

#include "base/fd.h"
#include "unit.h"

static void report_down(struct workers *w, bool is_vague, const char *text)
{
	AUTO(buf) struct buf frame = {0};
	buf_add_byte(&frame, RC_UNAVAILABLE);
	buf_add_byte(&frame, is_vague);
	buf_add_str(&frame, text);
	struct reader r = reader_of(buf_bytes(&frame));
	workers_note_trouble(w, &w->all[0], &r, 1000);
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

START_TEST(an_unknown_outcome_means_again_and_a_cut_entry_ends_the_frame)
{
	AUTO(buf) struct buf frame = {0};
	struct delivery_ref ref = {.generation = 2, .tag = 7};
	enum outcome v;
	ref_encode(&frame, &ref);
	buf_add_byte(&frame, OUTCOME_COUNT);
	ref_encode(&frame, &ref);
	struct reader r = reader_of(buf_bytes(&frame));
	ref = (struct delivery_ref){0};
	ck_assert(workers_next_outcome(&r, &ref, &v));
	ck_assert(ref.generation == 2 && ref.tag == 7 && v == OUTCOME_AGAIN);
	ck_assert(!workers_next_outcome(&r, &ref, &v));
}
END_TEST

UNIT_SUITE("consumer/workers", an_unknown_outcome_means_again_and_a_cut_entry_ends_the_frame,
	a_vague_error_is_shown_but_is_no_cause_of_a_lost_session)
