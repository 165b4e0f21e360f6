/* SPDX-License-Identifier: MIT */
#include "publisher/publisher.h"

#include "base/fd.h"
#include "message/draft.h"
#include "unit.h"

static bool applies(enum mandatory wanted, const char *exchange, const char *header)
{
	char events[] = "events";
	const struct config_broker broker = {
		.not_mandatory = {.items = (char *[]){events}, .n = 1}};
	AUTO(draft) struct draft draft = {0};
	struct err err;
	ck_assert_int_eq(draft_header(&draft, header, &err), RC_OK);
	return mandatory_applies(
		&broker, wanted, bytes_str(exchange), draft_message(&draft).properties);
}

START_TEST(the_message_decides_before_its_exchange)
{
	ck_assert(applies(MANDATORY_DEFAULT, "event", "a=b"));
	ck_assert(!applies(MANDATORY_DEFAULT, "events", "a=b"));
	ck_assert(applies(MANDATORY_YES, "events", "a=b"));
	ck_assert(!applies(MANDATORY_NO, "", "a=b"));
}
END_TEST

START_TEST(only_a_delay_that_the_plugin_would_keep_counts)
{
	static const char *const kept[] = {"x-delay:int8=1", "x-delay:uint16=5000", "x-delay=5000",
		"x-delay:int=4294967295", "x-delay:double=5000", "x-delay:float=1.5",
		"x-delay:bytes=7"};
	static const char *const routed[] = {"x-delay:int=0", "x-delay:int=-5000",
		"x-delay:int=4294967296", "x-delay:double=0.5", "x-delay=", "x-delay=5s",
		"x-delay:void", "x-delay:bool=true", "X-Delay=5"};
	for (size_t i = 0; i < sizeof kept / sizeof kept[0]; i++) {
		ck_assert_msg(!applies(MANDATORY_DEFAULT, "later", kept[i]), "%s", kept[i]);
		ck_assert_msg(applies(MANDATORY_YES, "later", kept[i]), "%s", kept[i]);
		ck_assert_msg(applies(MANDATORY_DEFAULT, "", kept[i]), "%s", kept[i]);
	}
	for (size_t i = 0; i < sizeof routed / sizeof routed[0]; i++)
		ck_assert_msg(applies(MANDATORY_DEFAULT, "later", routed[i]), "%s", routed[i]);
}
END_TEST

UNIT_SUITE("publisher/mandatory", the_message_decides_before_its_exchange,
	only_a_delay_that_the_plugin_would_keep_counts)
