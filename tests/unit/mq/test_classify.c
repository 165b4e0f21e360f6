/* SPDX-License-Identifier: MIT */
/* Tests what inboxd reads from the texts with which RabbitMQ refuses a request. */
#include "mq/classify.h"

#include "unit.h"

#define INVALID(name) "PRECONDITION_FAILED - invalid arg '" name "' for queue 'q' in vhost '/'"
#define DIFFERS(name, current)                          \
	"PRECONDITION_FAILED - inequivalent arg '" name \
	"' for queue 'q' in vhost '/': received none but current is " current

START_TEST(the_argument_that_is_named_is_the_cause)
{
	static const struct {
		uint16_t code;
		const char *text;
		enum mq_cause cause;
	} rows[] = {
		{406, INVALID("x-cancel-on-ha-failover") " of queue type rabbit_quorum_queue",
			MQ_CAUSE_NOT_CLASSIC},
		{404, "NOT_FOUND - no queue 'x-cancel-on-ha-failover' in vhost '/'",
			MQ_CAUSE_OTHER},
		{406, INVALID("x-stream-offset") " of queue type rabbit_classic_queue",
			MQ_CAUSE_NOT_STREAM},
		{406, DIFFERS("x-queue-type", "the value 'classic' of type 'longstr'"),
			MQ_CAUSE_QUEUE_TYPE},
		{406, INVALID("x-queue-leader-locator") ": invalid_queue_locator_arg",
			MQ_CAUSE_LEADER_LOCATOR},
		{406, DIFFERS("x-queue-leader-locator", "none"), MQ_CAUSE_LEADER_LOCATOR},
		{406, INVALID("x-max-priority") " of queue type rabbit_quorum_queue",
			MQ_CAUSE_ARGUMENT},
		{403, "ACCESS_REFUSED - access to queue 'q' in vhost '/' refused", MQ_CAUSE_OTHER},
		{406, "", MQ_CAUSE_OTHER},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
		ck_assert_msg(mq_cause_of(rows[i].code, rows[i].text) == rows[i].cause, "%s",
			rows[i].text);
}
END_TEST

START_TEST(a_refused_declaration_names_one_setting_of_the_queue)
{
	static const struct {
		const char *text;
		struct mq_setting setting;
	} rows[] = {
		{DIFFERS("durable", "'false'"), {"durable", "false", MQ_SETTING_DURABLE, 0}},
		{DIFFERS("auto_delete", "'true'"),
			{"auto_delete", "true", MQ_SETTING_AUTO_DELETE, 1}},
		{DIFFERS("x-a", "the value 'it's' of type 'longstr'"),
			{"x-a", "it's", MQ_SETTING_STRING, 0}},
		{DIFFERS("x-a", "the value '' of type 'longstr'"),
			{"x-a", "", MQ_SETTING_STRING, 0}},
		{DIFFERS("x-a", "'quorum'"), {"x-a", "quorum", MQ_SETTING_STRING, 0}},
		{DIFFERS("x-a", "the value 'true' of type 'bool'"),
			{"x-a", "true", MQ_SETTING_BOOL, 1}},
		{DIFFERS("x-a", "the value '-1' of type 'signedint'"),
			{"x-a", "-1", MQ_SETTING_INTEGER, -1}},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct mq_setting found;
		ck_assert_msg(mq_differing_setting(rows[i].text, &found), "%s", rows[i].text);
		ck_assert_str_eq(found.name, rows[i].setting.name);
		ck_assert_str_eq(found.value, rows[i].setting.value);
		ck_assert_int_eq(found.kind, rows[i].setting.kind);
		ck_assert_int_eq(found.number, rows[i].setting.number);
	}
}
END_TEST

START_TEST(other_refusals_and_cut_ones_name_no_setting)
{
	static const char *const texts[] = {"", INVALID("x-a"), DIFFERS("x-a", "none"),
		DIFFERS("x-a", "the value 'a long o..."), DIFFERS("x-a", "the value '")};
	struct mq_setting found;
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		ck_assert_msg(!mq_differing_setting(texts[i], &found), "%s", texts[i]);
}
END_TEST

UNIT_SUITE("mq/classify", the_argument_that_is_named_is_the_cause,
	a_refused_declaration_names_one_setting_of_the_queue,
	other_refusals_and_cut_ones_name_no_setting)
