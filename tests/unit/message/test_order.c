/* SPDX-License-Identifier: MIT */
#include "unit.h"

#include "message/order.h"

#include <stdio.h>

static int64_t version_of(const char *text)
{
	const struct message m = {.routing_key = bytes_str(text), .properties = bytes_of("\0", 2)};
	struct order_rule rule = {.text = NULL};
	struct source_message sm;
	struct err err;
	int64_t version;
	ck_assert_int_eq(source_parse("routing_key", &rule.version, &err), RC_OK);
	source_message_init(&sm, &m);
	bool is_good = order_version(&rule, &sm, &version, &err);
	order_rule_done(&rule);
	return is_good ? version : VERSION_NONE;
}

START_TEST(a_version_is_a_whole_number_or_a_time)
{
	ck_assert_int_eq(version_of("-7"), -7);
	ck_assert_int_eq(version_of("9223372036854775807"), INT64_MAX);
	ck_assert_int_eq(version_of("1970-01-01T00:00:01.25Z"), 1250000000);
	ck_assert_int_eq(version_of("2026-03-01 01:30:00+02:00"),
		version_of("2026-02-28T23:30:00.000000001Z") - 1);
	ck_assert_int_eq(version_of("2026-01-31T12:00:00"), INT64_C(1769860800000000000));
	ck_assert_int_eq(version_of("1769860800.25"), INT64_C(1769860800250000000));
}
END_TEST

START_TEST(what_cannot_be_compared_exactly_is_no_version)
{
	static const char *const texts[] = {"", "-", " 1", "1.5", "1e3", "2026-02-31T00:00:00Z",
		"9223372036854775808", "9999-01-01T00:00:00Z", "2026-01-01T00:00:00Zx"};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		ck_assert_msg(version_of(texts[i]) == VERSION_NONE, "%s", texts[i]);
}
END_TEST

static int compare(const char *a, const char *b)
{
	const int order = order_compare(version_of(a), version_of(b));
	ck_assert_int_eq(order_compare(version_of(b), version_of(a)), -order);
	return order;
}

START_TEST(a_whole_number_is_compared_with_a_time_in_its_own_unit)
{
	static const char *const noon[] = {
		"1769860800", "1769860800000", "1769860800000000", "1769860800000000000"};
	for (size_t i = 0; i < sizeof noon / sizeof noon[0]; i++) {
		ck_assert_int_eq(compare(noon[i], "2026-01-31T12:00:00Z"), 0);
		ck_assert_int_eq(compare(noon[i], "1769860799.75"), 1);
		ck_assert_int_eq(compare(noon[i], "1769860800.25"), -1);
	}
	ck_assert_int_eq(compare("7", "2026-01-31"), -1);
	ck_assert_int_eq(compare("1769860801", "1769860800"), 1);
	ck_assert_int_eq(compare("-9223372036854775807", "9223372036854775807"), -1);
	ck_assert_int_eq(order_compare(version_of("2026-01-31"), VERSION_NONE), 1);
}
END_TEST

/* From 2026-01-31T12:00:00Z on; -1: it is refused. */
static int64_t read_delay(const char *body, bool is_new)
{
	const struct message m = {.body = bytes_str(body),
		.body_size = strlen(body),
		.properties = bytes_of("\0", 2)};
	struct source at;
	struct source_message sm;
	struct err err;
	uint64_t ms;
	ck_assert_int_eq(source_parse("json:/at", &at, &err), RC_OK);
	source_message_init(&sm, &m);
	const uint64_t now_ms = UINT64_C(1769860800000);
	const bool is_good = order_not_before(&at, &sm, is_new, now_ms, &ms, &err);
	source_done(&at);
	ck_assert(is_good || strncmp(err.text, "not_before: ", 12) == 0);
	return !is_good ? -1 : ms > now_ms ? (int64_t)(ms - now_ms) : 0;
}

static int64_t delay_of(const char *body)
{
	return read_delay(body, true);
}

START_TEST(a_delay_never_ends_early_and_a_message_without_a_time_has_none)
{
	ck_assert_int_eq(delay_of("{\"at\": \"2026-01-31T12:01:00Z\"}"), 60000);
	ck_assert_int_eq(delay_of("{\"at\": 1769860800.0000001}"), 1);
	ck_assert_int_eq(delay_of("{\"at\": \"2099-12-31\"}"), INT64_C(2332497600000));
	ck_assert_int_eq(delay_of("{\"at\": 1769860800}"), 0);
	ck_assert_int_eq(delay_of("{\"at\": \"0001-01-01T00:00:00\"}"), 0);
	ck_assert_int_eq(delay_of("{\"at\": \"\"}"), 0);
	ck_assert_int_eq(delay_of("{\"at\": null}"), 0);
	ck_assert_int_eq(delay_of("{}"), 0);
	ck_assert_int_eq(delay_of("{\"at\": \"soon\"}"), -1);
	ck_assert_int_eq(delay_of("{\"at\": \"1\\u0000\"}"), -1);
	ck_assert_int_eq(delay_of("{\"at\": {}}"), -1);
	ck_assert_int_eq(delay_of("[1]"), -1);
	ck_assert_int_eq(delay_of("no JSON"), -1);
}
END_TEST

START_TEST(times_in_any_two_units_are_compared_as_times)
{
	static const int64_t steps_s[] = {-300000000, -60, -1, 0, 1, 60, 300000000};
	const int64_t noon = 1769860800;
	for (int64_t a = 1; a <= 1000000000; a *= 1000)
		for (int64_t b = 1; b <= 1000000000; b *= 1000)
			for (size_t i = 0; i < sizeof steps_s / sizeof steps_s[0]; i++)
				ck_assert_int_eq(order_compare((noon + steps_s[i]) * a, noon * b),
					(steps_s[i] > 0) - (steps_s[i] < 0));
	ck_assert_int_eq(compare("1769860800250", "1769860800"), 1);
}
END_TEST

START_TEST(a_counter_keeps_its_order_at_any_size)
{
	for (int64_t n = 1; n < INT64_MAX / 200; n += n / 16 + 1) {
		ck_assert_int_eq(order_compare(n + 1, n), 1);
		ck_assert_int_eq(order_compare(n * 200, n), 1);
	}
	ck_assert_int_eq(compare("4199999999", "4200000000"), -1);
	ck_assert_int_eq(compare("2000000000", "999999999999"), -1);
	ck_assert_int_eq(compare("2000000000", "1000000000000"), -1);
	ck_assert_int_eq(compare("3000000000", "1500000000000"), -1);
}
END_TEST

START_TEST(an_implausible_time_is_refused_only_in_a_new_message)
{
	static const struct {
		const char *value;
		int sign; /* of delay_of */
	} samples[] = {{"20200131120000", -1}, {"202601311200", -1}, {"20260131120000250", -1},
		{"990131", -1}, {"60000", -1}, {"86400000", -1}, {"1.5", -1}, {"17698608000", -1},
		{"639054576000000000", -1}, {"9223372036854775807", -1}, {"\"9999-12-31\"", -1},
		{"\"2226-01-31\"", -1}, {"0", 0}, {"-1", 0}, {"\"1970-01-02\"", 0},
		{"1000000000", 0}, {"20990131", 1}, {"4102358400", 1}, {"4102358400000", 1}};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		char body[64];
		(void)snprintf(body, sizeof body, "{\"at\": %s}", samples[i].value);
		const int64_t ms = delay_of(body);
		ck_assert_msg((ms > 0) - (ms < 0) == samples[i].sign, "%s", body);
		ck_assert_msg(read_delay(body, false) >= 0, "%s", body);
	}
	ck_assert_int_eq(read_delay("{\"at\": \"soon\"}", false), -1);
}
END_TEST

UNIT_SUITE("message/order", a_version_is_a_whole_number_or_a_time,
	what_cannot_be_compared_exactly_is_no_version,
	a_whole_number_is_compared_with_a_time_in_its_own_unit,
	a_delay_never_ends_early_and_a_message_without_a_time_has_none,
	times_in_any_two_units_are_compared_as_times, a_counter_keeps_its_order_at_any_size,
	an_implausible_time_is_refused_only_in_a_new_message)
