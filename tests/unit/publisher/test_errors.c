/* SPDX-License-Identifier: MIT */
#include "publisher/errors.h"

#include "unit.h"

static const struct {
	const char *error, *reason;
	enum refusal_cause cause;
} errors[] = {
	{"404 NOT_FOUND - no exchange 'secret' in vhost '/'", "404 NOT_FOUND", REFUSAL_EXCHANGE},
	{"403 ACCESS_REFUSED - access to exchange 'secret' in vhost '/' refused for user 'u'",
		"403 ACCESS_REFUSED", REFUSAL_EXCHANGE},
	{"403 ACCESS_REFUSED - write access to exchange 'secret' in vhost '/' refused for user 'u'",
		"403 ACCESS_REFUSED", REFUSAL_EXCHANGE},
	{"403 ACCESS_REFUSED - cannot publish to internal exchange 'secret' in vhost '/'",
		"403 ACCESS_REFUSED", REFUSAL_EXCHANGE},
	{"403 ACCESS_REFUSED - access to topic 'access to exchange ' in exchange 'x'",
		"403 ACCESS_REFUSED", REFUSAL_ROUTING_KEY},
	{"403 ACCESS_REFUSED - write access to topic 'secret' in exchange 'x'",
		"403 ACCESS_REFUSED", REFUSAL_ROUTING_KEY},
	{"403 ACCESS_REFUSED - token has expired at 1700000000", "403 ACCESS_REFUSED",
		REFUSAL_MESSAGE},
	{"406 PRECONDITION_FAILED - invalid expiration 'secret'", "406 PRECONDITION_FAILED",
		REFUSAL_MESSAGE},
	{"541 INTERNAL_ERROR", "541 INTERNAL_ERROR", REFUSAL_MESSAGE},
	{"541", "541", REFUSAL_MESSAGE},
	{"returned by exchange \"secret\": 312 NO_ROUTE", "returned: 312 NO_ROUTE", REFUSAL_NONE},
	{"returned by exchange \": 1 SECRET\": 312 NO_ROUTE", "returned: 312 NO_ROUTE",
		REFUSAL_NONE},
	{"returned by exchange \"cut: secret", "returned: ", REFUSAL_NONE},
	{"properties: headers: secret", "properties", REFUSAL_NONE},
	{"no confirm within 30 s", "no confirm within 30 s", REFUSAL_NONE},
	{"", "", REFUSAL_NONE},
};

START_TEST(an_error_names_its_cause_and_its_reason_quotes_nothing)
{
	for (size_t i = 0; i < sizeof errors / sizeof errors[0]; i++) {
		char reason[REFUSAL_REASON_MAX];
		errors_reason(errors[i].error, reason);
		ck_assert_str_eq(reason, errors[i].reason);
		ck_assert_msg(errors_cause(bytes_str(errors[i].error)) == errors[i].cause, "%s",
			errors[i].error);
	}
}
END_TEST

START_TEST(each_error_stays_until_it_is_over_itself)
{
	static struct stats_slot slot;
	struct errors t = {.slot = &slot};
	errors_set(&t, PUBLISHER_WELL, "404 NOT_FOUND");
	ck_assert_uint_eq(stats_get(&slot, STATS_stalled), PUBLISHER_WELL);
	errors_set(&t, PUBLISHER_NO_BROKER, "no broker");
	errors_set(&t, PUBLISHER_NO_DATABASE, "no database");
	errors_set(&t, PUBLISHER_NO_BROKER, "");
	ck_assert_uint_eq(stats_get(&slot, STATS_stalled), PUBLISHER_NO_DATABASE);
	errors_set(&t, PUBLISHER_NO_BROKER, "no broker");
	errors_set(&t, PUBLISHER_NO_DATABASE, "");
	ck_assert_uint_eq(stats_get(&slot, STATS_stalled), PUBLISHER_NO_BROKER);
	errors_set(&t, PUBLISHER_NO_BROKER, "");
	ck_assert_uint_eq(stats_get(&slot, STATS_stalled), PUBLISHER_WELL);
}
END_TEST

START_TEST(an_error_is_logged_once_in_five_minutes)
{
	struct errors t = {0};
	ck_assert(errors_should_log(&t, "one", 1));
	ck_assert(errors_should_log(&t, "two", 2));
	ck_assert(!errors_should_log(&t, "one", 300000));
	ck_assert(errors_should_log(&t, "one", 300001));
	ck_assert(!errors_should_log(&t, "two", 300001));
}
END_TEST

UNIT_SUITE("publisher/errors", an_error_names_its_cause_and_its_reason_quotes_nothing,
	each_error_stays_until_it_is_over_itself, an_error_is_logged_once_in_five_minutes)
