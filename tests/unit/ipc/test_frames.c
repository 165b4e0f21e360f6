/* SPDX-License-Identifier: MIT */
#include "ipc/frames.h"

#include "unit.h"

#define TEXT(s) {.data = (const uint8_t *)(s), .size = sizeof(s) - 1}
#define U32(s) "\0\0\0" s
#define U64(s) "\0\0\0\0\0\0\0" s
#define ENTRY     \
	U32("\1") \
	U64("\2") \
	"\0\4"    \
	"\3"
#define SUMMARY U64("\2") U32("\3") "\4" U32("\5") U64("\6") "who"

/* The last n_open bytes of a payload belong to a field that may have any length. */
static const struct sample {
	struct bytes payload;
	size_t n_open;
	struct command command;
	struct notice notice;
} samples[] = {
	{TEXT("c\0p\0v\0"), 0, {TO_ORIGIN, .origin = {"c", "p", "v"}}},
	{TEXT(U32("\2") "items"), 5, {TO_BATCH, .batch = {2, TEXT("items")}}},
	{TEXT(U32("\2") "items"), 5, {TO_CALLS, .batch = {2, TEXT("items")}}},
	{TEXT("\1\0\1x\0\1ry"), 1, {TO_PARK, .park = {1, TEXT("x"), TEXT("y"), TEXT("r")}}},
	{TEXT("\2\0\1x\0\0y"), 1, {TO_PARK_BEGIN, .park = {2, TEXT("x"), TEXT("y")}}},
	{TEXT("body"), 4, {TO_PARK_PIECE, .piece = TEXT("body")}},
	{TEXT(""), 0, {TO_PARK_END}},
	{TEXT(""), 0, {TO_PARK_ABORT}},
	{TEXT("\3" U32("\7")), 0, {TO_RETRY, .retry = {LANE_DELAYED, 7}}},
	{TEXT(U64("\1") U64("\2") "\1\0\1x\0\1r"), 0,
		{TO_CRASHED, .crashed = {{1, 2}, true, TEXT("x"), TEXT("r")}}},
	{TEXT("\1" U64("\2") U64("\3") U32("\4")), 0,
		{TO_SUMMARIZE, .summarize = {true, 2, {3, 4}}}},
	{TEXT("\1"), 0, .notice = {FROM_LEASE, .is_leased = true}},
	{TEXT("\1" U32("\7") SUMMARY), 3,
		.notice = {FROM_READY, .ready = {{1, 7}, {2, 3, 4, 5, TEXT("who"), 6}}}},
	{TEXT("\1" SUMMARY), 3,
		.notice = {FROM_SUMMARY, .answer = {1, {2, 3, 4, 5, TEXT("who"), 6}}}},
	{TEXT("\5\1why"), 3, .notice = {FROM_DOWN, .down = {RC_FATAL, true, TEXT("why")}}},
	{TEXT(U32("\1") U64("\2") "\1" U32("\7") ENTRY), 0,
		.notice = {FROM_OUTCOMES, .outcomes = {1, 2, {1, 7}, TEXT(ENTRY)}}},
	{TEXT(U32("\1") U64("\2") "\1" U32("\7") ENTRY), 0,
		.notice = {FROM_CALLS, .outcomes = {1, 2, {1, 7}, TEXT(ENTRY)}}},
	{TEXT(U64("\1") U64("\2") "\3" U32("\7")), 0,
		.notice = {FROM_TAKEN, .taken = {{1, 2}, 3, 7}}},
	{TEXT(U64("\1") U64("\2") "\0"), 0, .notice = {FROM_RETRY_BEGUN, .retry_call = {{1, 2}}}},
	{TEXT(U64("\2") "\1x"), 1, .notice = {FROM_GROUP_HELD, .held_back = {2, true, TEXT("x")}}},
	{TEXT("who"), 3, .notice = {FROM_PAUSE, .pause = TEXT("who")}},
	{TEXT(U64("\1") U64("\2")), 0, .notice = {FROM_OFFSET, .position = {1, 2}}},
	{TEXT(U64("\2") "\1x"), 1, .notice = {FROM_HELD_BACK, .held_back = {2, true, TEXT("x")}}},
	{TEXT(U64("\2") "\1"), 0, .notice = {FROM_START, .start = {2, true}}},
	{TEXT(U64("\1") U64("\2") "\3"), 0, .notice = {FROM_RETRY_CALL, .retry_call = {{1, 2}, 3}}},
	{TEXT("\3"), 0, .notice = {FROM_DELAYED, .delayed = 3}},
	{TEXT(""), 0, .notice = {FROM_LEAVING}},
	{TEXT(U32("\3")), 0, .notice = {FROM_AT_RISK, .deliveries = 3}},
	{TEXT(""), 0, .notice = {FROM_CALLING}},
};
enum { N_SAMPLES = sizeof samples / sizeof samples[0] };

static void expect_payload(const struct sample *s)
{
	struct channel c = {.fd = -1};
	struct frame f;
	(void)(s->command.type != 0 ? command_encode(&c, s->command)
				    : notice_encode(&c, s->notice));
	ck_assert_int_eq(channel_next(&(struct channel){.in = c.out}, &f), 1);
	ck_assert_msg(bytes_equal(f.payload, s->payload), "frame %d differs", f.type);
	channel_done(&c);
}

static bool decode(const struct sample *s, size_t size, struct sample *ret)
{
	*ret = (struct sample){.payload = bytes_of(s->payload.data, size)};
	const struct frame f = {
		(uint8_t)((int)s->command.type + (int)s->notice.type), ret->payload};
	return s->command.type != 0 ? command_decode(&f, &ret->command)
				    : notice_decode(&f, &ret->notice);
}

START_TEST(each_frame_has_its_layout_and_comes_back)
{
	for (const struct sample *s = samples; s < samples + N_SAMPLES; s++) {
		struct sample got;
		expect_payload(s);
		ck_assert(decode(s, s->payload.size, &got));
		expect_payload(&got);
	}
}
END_TEST

START_TEST(a_frame_that_is_too_short_or_too_long_is_refused)
{
	for (const struct sample *s = samples; s < samples + N_SAMPLES; s++) {
		struct sample got;
		for (size_t size = 0; size < s->payload.size - s->n_open; size++)
			ck_assert_msg(
				!decode(s, size, &got), "row %td, size %zu", s - samples, size);
		ck_assert_int_eq(decode(s, s->payload.size + 1, &got), s->n_open != 0);
	}
}
END_TEST

START_TEST(an_unknown_type_or_value_is_refused)
{
	struct command command;
	struct notice notice;
	ck_assert(!command_decode(&(struct frame){FROM_LEAVING, TEXT("")}, &command));
	ck_assert(!command_decode(&(struct frame){TO_RETRY, TEXT("\4" U32("\7"))}, &command));
	ck_assert(!command_decode(&(struct frame){TO_BATCH, TEXT(U32("\0"))}, &command));
	ck_assert(!notice_decode(&(struct frame){TO_PARK_END, TEXT("")}, &notice));
	ck_assert(!notice_decode(&(struct frame){FROM_DELAYED, TEXT("\377")}, &notice));
}
END_TEST

START_TEST(an_unknown_or_missing_outcome_settles_nothing)
{
	struct buf out = {0};
	outcome_entry_encode(&out, (struct outcome_entry){{1, 2}, OUTCOME_STALE, .route = 1024});
	outcome_entry_encode(&out, (struct outcome_entry){{1, 3}, OUTCOME_COUNT});
	struct reader r = reader_of(buf_bytes(&out));
	const struct outcome_entry e = outcome_entry_decode(&r);
	ck_assert_int_eq(e.outcome, OUTCOME_STALE);
	ck_assert(e.ref.generation == 1 && e.ref.tag == 2 && e.route == 1024);
	ck_assert_int_eq(outcome_entry_decode(&r).outcome, OUTCOME_AGAIN);
	ck_assert_int_eq(outcome_entry_decode(&r).outcome, OUTCOME_AGAIN);
	buf_done(&out);
}
END_TEST

UNIT_SUITE("ipc/frames", each_frame_has_its_layout_and_comes_back,
	a_frame_that_is_too_short_or_too_long_is_refused, an_unknown_type_or_value_is_refused,
	an_unknown_or_missing_outcome_settles_nothing)
