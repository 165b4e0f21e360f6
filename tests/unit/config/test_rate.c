/* SPDX-License-Identifier: MIT */
/* Tests the options rate, stream_start, not_before and order.same_version. */
#include "base/fd.h"
#include "fixture.h"
#include "unit.h"

#define COUNT(a) (sizeof(a) / sizeof(a)[0])
#define STREAM "    stream: true\n"

START_TEST(a_rate_is_read_and_lowers_the_default_of_prefetch)
{
	static const struct {
		const char *text;
		uint32_t messages, per_ms, prefetch;
	} samples[] = {{"5/s", 5, 1000, 27}, {"5 / s", 5, 1000, 27}, {"100/m", 100, 60000, 10},
		{"1/10s", 1, 10000, 2}, {"3/1m30s", 3, 90000, 2}, {"10/h", 10, 3600000, 1},
		{"1000000/s", 1000000, 1000, 400}};
	for (size_t i = 0; i < COUNT(samples); i++) {
		AUTO(free) char *text = xasprintf(CONSUMER("    rate: %s\n"), samples[i].text);
		struct config *c = config_of(text);
		ck_assert_uint_eq(c->consumers[0]->rate.messages, samples[i].messages);
		ck_assert_uint_eq(c->consumers[0]->rate.per_ms, samples[i].per_ms);
		ck_assert_uint_eq(c->consumers[0]->prefetch, samples[i].prefetch);
		config_free(c);
	}
}
END_TEST

START_TEST(a_stream_starts_first_at_the_end_or_at_a_time)
{
	static const struct {
		const char *text;
		int64_t start_s;
	} samples[] = {{"first", STREAM_START_FIRST}, {"End", STREAM_START_END},
		{"2026-01-31T13:00+01:00", 1769860800}, {"1769860800250", 1769860800}};
	for (size_t i = 0; i < COUNT(samples); i++) {
		AUTO(free) char *text =
			xasprintf(CONSUMER(STREAM "    stream_start: %s\n"), samples[i].text);
		struct config *c = config_of(text);
		ck_assert_int_eq(c->consumers[0]->stream_start_s, samples[i].start_s);
		config_free(c);
	}
}
END_TEST

START_TEST(each_mistake_gives_one_error_at_its_place)
{
	static const char *const samples[][2] = {
		{CONSUMER("    rate: 5\n"),
			"inboxd.yaml:5:5: consumers.orders.rate must be a number of"},
		{CONSUMER("    rate: 0/s\n"), "rate must be"},
		{CONSUMER("    rate: 0.5/s\n"), "rate must be"},
		{CONSUMER("    rate: 5/\n"), "rate must be"},
		{CONSUMER("    rate: /s\n"), "rate must be"},
		{CONSUMER("    rate: 5/0s\n"), "rate must be"},
		{CONSUMER("    rate: 5 0/s\n"), "rate must be"},
		{CONSUMER("    rate: 1000001/s\n"), "rate must be"},
		{CONSUMER("    rate: 1000/2d\n"), "rate must be"},
		{CONSUMER("    rate: 1/h\n"), "rate is so low that"},
		{CONSUMER("    rate: 1/m\n    prefetch: 8\n"), "write at most 7"},
		{"defaults: {rate: fast}\n" CONSUMER(""),
			"inboxd.yaml:1:12: defaults.rate must be"},
		{CONSUMER(STREAM "    stream_start: last\n"), "must be first, end, or a time"},
		{CONSUMER(STREAM "    stream_start: 5000\n"), "must be first, end, or a time"},
		{CONSUMER("    stream_start: end\n"), "stream_start is only for streams"},
		{"defaults: {stream_start: 1h}\n" CONSUMER(STREAM),
			"defaults.stream_start must be"},
		{CONSUMER("    order: {entity: routing_key, same_version: run}\n"),
			"same_version needs order.version"},
		{CONSUMER("    not_before: tomorrow\n"), "is no source"},
	};
	for (size_t i = 0; i < COUNT(samples); i++) {
		struct fixture f;
		fixture_open(&f, samples[i][0]);
		ck_assert_msg(f.config == NULL, "%s", samples[i][0]);
		const char *text = buf_str(&f.errors);
		ck_assert_msg(strstr(text, samples[i][1]) != NULL &&
				strstr(text, "\ninboxd.yaml") == NULL,
			"%s", text);
		fixture_done(&f);
	}
}
END_TEST

START_TEST(defaults_that_do_not_apply_to_a_consumer_leave_it_readable_when_printed)
{
	AUTO(buf) struct buf printed = {0};
	struct config *c = config_of(
		"defaults: {stream_start: end, order: {same_version: run}}\n" CONSUMER(""));
	config_print(c, CONFIG_FOR_PEOPLE, NULL, &printed);
	config_free(c);
	c = config_of(buf_str(&printed));
	ck_assert(!c->consumers[0]->stream);
	config_free(c);
}
END_TEST

UNIT_SUITE("config/rate", a_rate_is_read_and_lowers_the_default_of_prefetch,
	a_stream_starts_first_at_the_end_or_at_a_time, each_mistake_gives_one_error_at_its_place,
	defaults_that_do_not_apply_to_a_consumer_leave_it_readable_when_printed)
