/* SPDX-License-Identifier: MIT */
/* Tests how the death of a worker is described, and which message is blamed for it. */
#include "consumer/flow/flow.h"

#include "unit.h"

#include <signal.h>

START_TEST(the_detail_says_how_the_worker_ended)
{
	static const struct {
		struct control gone;
		const char *detail;
	} rows[] = {
		{{.status = 3}, "worker exited with code 3"},
		{{.status = SIGSEGV, .was_killed = 1}, "worker killed by signal 11 (SIGSEGV)"},
		{{.status = 200, .was_killed = 1}, "worker killed by signal 200 (SIG?)"},
		{{.status = SIGKILL, .was_killed = 1, .over_memory = 1},
			"worker killed by signal 9 (SIGKILL); it held more than worker.memory_max, "
			"or than the container has left"},
		{{.status = SIGKILL, .was_killed = 1, .timed_out = 1, .timeout_ms = 1500},
			"handler over its time limit of 1500 ms, killed"},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct death death = death_of(&(struct worker_process){0}, &rows[i].gone);
		ck_assert_str_eq(death.detail, rows[i].detail);
	}
}
END_TEST

START_TEST(only_a_message_that_ran_alone_is_charged)
{
	enum { NOT_PARKED = PARK_REASON_COUNT };
	static const struct {
		enum task task;
		size_t n_deliveries;
		struct control gone;
		uint16_t losses, losses_after;
		unsigned reason;
	} rows[] = {
		{TASK_BATCH, 1, {.handler_ran = 1}, 0, 0, PARK_CRASHED},
		{TASK_BATCH, 1, {.handler_ran = 1, .timed_out = 1}, 0, 0, PARK_TIMED_OUT},
		{TASK_BATCH, 1, {0}, 4, 5, NOT_PARKED},
		{TASK_BATCH, 1, {0}, 5, 0, PARK_CRASHED},
		{TASK_BATCH, 2, {.handler_ran = 1}, 5, 5, NOT_PARKED},
		{TASK_BATCH, 2, {.handler_ran = 1, .running_tag = 1}, 0, 0, NOT_PARKED},
		{TASK_BATCH, 2, {.handler_ran = 1, .timed_out = 1, .running_tag = 1}, 0, 0,
			PARK_TIMED_OUT},
		{TASK_PARK, 1, {.handler_ran = 1}, 5, 5, NOT_PARKED},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct worker_process p = {
			.task = rows[i].task, .n_deliveries = rows[i].n_deliveries};
		const struct death death = death_of(&p, &rows[i].gone);
		struct window w;
		struct buf item = {0};
		buf_add_str(&item, "message");
		window_init(&w, NULL);
		struct delivery *d = window_add(&w, &item, 0, 0);
		d->losses = rows[i].losses;
		window_take(&w, d);
		death_charge(&death, &w, d, 1000);
		unsigned reason = d->must_park ? d->park_reason : (unsigned)NOT_PARKED;
		ck_assert_msg(reason == rows[i].reason && d->losses == rows[i].losses_after &&
				(d->flags & ITEM_ALONE) != 0 && w.n_running == 0,
			"row %zu", i);
		if (d->must_park)
			ck_assert_str_eq(d->park_detail, death.detail);
		window_done(&w);
	}
}
END_TEST

START_TEST(a_death_after_a_failure_is_no_crash_of_the_message)
{
	for (int has_failed = 0; has_failed <= 1; has_failed++) {
		struct worker_process p = {.task = TASK_BATCH, .n_deliveries = 1};
		struct window w;
		struct buf item = {0};
		short_encode(&p.report, bytes_str("backtrace"));
		short_encode(&p.report, bytes_str("output"));
		short_encode(&p.report, bytes_str(has_failed ? "failure" : ""));
		const struct death death = death_of(&p, &(struct control){.handler_ran = 1});
		buf_add_str(&item, "message");
		window_init(&w, NULL);
		struct delivery *d = window_add(&w, &item, 0, 0);
		window_take(&w, d);
		death_charge(&death, &w, d, 1000);
		ck_assert(d->must_park && d->crashes == !has_failed);
		window_done(&w);
		buf_done(&p.report);
	}
}
END_TEST

UNIT_SUITE("consumer/worker_death", the_detail_says_how_the_worker_ended,
	only_a_message_that_ran_alone_is_charged,
	a_death_after_a_failure_is_no_crash_of_the_message)
