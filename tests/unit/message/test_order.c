/* SPDX-License-Identifier: MIT */
#include "unit.h"

#include "message/order.h"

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

UNIT_SUITE("message/order", a_version_is_a_whole_number_or_a_time,
	what_cannot_be_compared_exactly_is_no_version)
