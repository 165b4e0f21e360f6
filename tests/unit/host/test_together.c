/* SPDX-License-Identifier: MIT */
/* Tests when a series ends. */
#include "host/batch/together.h"

#include "unit.h"

enum { STREAM = 1, REAL = 2, NO_KEY = 4, AFTER_COMMIT = 8, PERFORM = 16, NOT_RUN = 32 };

static const struct {
	enum dedup dedup;
	unsigned facts;
	enum series_end expected;
} rows[] = {
	{DEDUP_INBOX, 0, SERIES_GOES_ON},
	{DEDUP_INBOX, NO_KEY, SERIES_NO_KEY},
	{DEDUP_INBOX, NO_KEY | NOT_RUN, SERIES_GOES_ON},
	{DEDUP_INBOX, NO_KEY | STREAM, SERIES_GOES_ON},
	{DEDUP_INBOX, NO_KEY | AFTER_COMMIT, SERIES_NO_KEY},
	{DEDUP_INBOX, NO_KEY | PERFORM, SERIES_NO_KEY},
	{DEDUP_INBOX, AFTER_COMMIT, SERIES_AFTER_COMMIT},
	{DEDUP_INBOX, AFTER_COMMIT | STREAM, SERIES_AFTER_COMMIT},
	{DEDUP_INBOX, PERFORM, SERIES_OUTSIDE_CALL},
	{DEDUP_OWN_KEY, NO_KEY, SERIES_GOES_ON},
	{DEDUP_NONE, 0, SERIES_NO_DEDUP},
	{DEDUP_NONE, PERFORM, SERIES_NO_DEDUP},
	{DEDUP_NONE, STREAM, SERIES_GOES_ON},
	{DEDUP_SHADOW, 0, SERIES_NO_DEDUP},
	{DEDUP_INBOX, REAL | AFTER_COMMIT, SERIES_GOES_ON},
	{DEDUP_INBOX, REAL | NO_KEY | STREAM, SERIES_NO_KEY},
	{DEDUP_OWN_KEY, REAL, SERIES_NO_DEDUP},
};

START_TEST(a_series_ends_behind_a_message_that_must_not_come_again)
{
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const unsigned facts = rows[i].facts;
		const struct config_consumer c = {
			.dedup = rows[i].dedup, .stream = (facts & STREAM) != 0};
		const struct handler_traits traits = {
			.has_after_commit = (facts & AFTER_COMMIT) != 0,
			.has_perform = (facts & PERFORM) != 0};
		const enum series_end got = series_end_of(&(struct series_facts){.consumer = &c,
			.has_real_commits = (facts & REAL) != 0,
			.traits = (facts & NOT_RUN) != 0 ? NULL : &traits,
			.lacks_key = (facts & NO_KEY) != 0});
		ck_assert_msg(got == rows[i].expected, "row %zu: %s", i, series_end_text(got));
	}
}
END_TEST

START_TEST(each_event_ends_the_frame_whatever_the_handler_is)
{
	static const struct {
		struct series_facts facts;
		enum series_end expected;
	} events[] = {
		{{.has_failed = true}, SERIES_FAILED},
		{{.is_suspended = true}, SERIES_SUSPENDED},
		{{.has_held_back = true}, SERIES_HELD_BACK},
		{{.has_returned = true}, SERIES_RETURNED},
		{{.has_handler_ended = true}, SERIES_HANDLER_ENDED},
		{{.is_process_changed = true}, SERIES_PROCESS_CHANGED},
		{{.is_stopping = true, .has_real_commits = true}, SERIES_STOPPING},
		{{.is_late = true}, SERIES_LATE},
	};
	const struct config_consumer c = {.dedup = DEDUP_INBOX};
	const struct handler_traits *const handlers[] = {
		NULL, &(struct handler_traits){0}, &(struct handler_traits){.has_perform = true}};
	for (size_t i = 0; i < sizeof events / sizeof events[0]; i++)
		for (size_t k = 0; k < sizeof handlers / sizeof handlers[0]; k++) {
			struct series_facts f = events[i].facts;
			f.consumer = &c;
			f.traits = handlers[k];
			ck_assert_int_eq(series_end_of(&f), events[i].expected);
			ck_assert(series_ends_frame(series_end_of(&f)));
		}
	ck_assert(!series_ends_frame(SERIES_OUTSIDE_CALL));
	ck_assert_int_eq(series_end_of(&(struct series_facts){.consumer = &c, .is_stopping = true}),
		SERIES_GOES_ON);
}
END_TEST

UNIT_SUITE("host/together", a_series_ends_behind_a_message_that_must_not_come_again,
	each_event_ends_the_frame_whatever_the_handler_is)
