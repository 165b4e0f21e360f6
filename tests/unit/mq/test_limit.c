/* SPDX-License-Identifier: MIT */
/* Tests which delivery limit follows from the management API's description of a queue. */
#include "mq/limit.h"

#include "unit.h"

#define QUORUM(members) "{\"type\": \"quorum\"" members "}"
#define ARGUMENT(n) ", \"arguments\": {\"x-delivery-limit\": " #n "}"
#define POLICY(n) ", \"effective_policy_definition\": {\"delivery-limit\": " #n "}"

START_TEST(the_lowest_limit_holds)
{
	static const struct {
		const char *queue;
		uint32_t on_3, on_4;
	} rows[] = {
		{"{\"type\": \"classic\"" POLICY(5) "}", MQ_LIMIT_NONE, MQ_LIMIT_NONE},
		{QUORUM(""), MQ_LIMIT_NONE, 20},
		{QUORUM(POLICY(0)), 0, 0},
		{QUORUM(ARGUMENT(50)), 50, 50},
		{QUORUM(ARGUMENT(50) POLICY(5)), 5, 5},
		{QUORUM(ARGUMENT(5) POLICY(50)), 5, 5},
		{QUORUM(ARGUMENT(-1)), 0, MQ_LIMIT_NONE},
		{QUORUM(POLICY(4294967297)), MQ_LIMIT_NONE, MQ_LIMIT_NONE},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct bytes queue = bytes_str(rows[i].queue);
		ck_assert_msg(mq_limit_of(queue, 3) == rows[i].on_3, "3: %s", rows[i].queue);
		ck_assert_msg(mq_limit_of(queue, 4) == rows[i].on_4, "4: %s", rows[i].queue);
	}
	ck_assert_uint_eq(mq_limit_of(bytes_str(QUORUM(ARGUMENT(-1) POLICY(5))), 4), 5);
}
END_TEST

UNIT_SUITE("mq/limit", the_lowest_limit_holds)
