/* SPDX-License-Identifier: MIT */
#include "ctl/profile/profile.h"

#include "base/fd.h"
#include "unit.h"

static const char *step_for_commits(struct config_consumer consumer)
{
	AUTO(buf) struct buf advice = {};
	const struct profile p = {.consumer = &consumer,
		.workers = consumer.workers,
		.busy = 1,
		.state = CONSUMER_CONSUMING,
		.total.seconds[PART_DISK] = 1};
	return profile_advise(&p, &advice);
}

START_TEST(slow_commits_need_more_workers_and_then_fewer_flushes)
{
	ck_assert_str_eq(step_for_commits((struct config_consumer){.workers = 1}), "workers");
	ck_assert_str_eq(step_for_commits((struct config_consumer){.workers = 4}), "batch");
	ck_assert_str_eq(step_for_commits((struct config_consumer){
				 .workers = 4, .defaults.batch_asked = 100}),
		"workers");
	ck_assert_str_eq(
		step_for_commits((struct config_consumer){.workers = 4, .shares_flush = true}),
		"workers");
}
END_TEST

START_TEST(a_little_work_does_not_explain_a_backlog)
{
	AUTO(buf) struct buf advice = {};
	struct usage statement = {.name = (char[]){"COMMIT"}, .seconds[PART_SERVER] = 1};
	struct profile p = {.consumer = &(struct config_consumer){.workers = 1},
		.workers = 1,
		.busy = 0.1,
		.has_backlog = true,
		.state = CONSUMER_CONSUMING,
		.total = statement,
		.statements = {&statement, 1}};
	ck_assert_str_eq(profile_advise(&p, &advice), "limits");
	p.workers = 8;
	ck_assert_str_eq(profile_advise(&p, &advice), "statement");
}
END_TEST

UNIT_SUITE("ctl/advice", a_little_work_does_not_explain_a_backlog,
	slow_commits_need_more_workers_and_then_fewer_flushes)
