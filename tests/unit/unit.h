/* SPDX-License-Identifier: MIT */
/* A test file defines one suite, named room/file, and registers it; test names are sentences:
 *
 *     START_TEST(frames_arrive_in_order_and_whole) { … } END_TEST
 *     UNIT_SUITE("ipc/channel", frames_arrive_in_order_and_whole, …)
 *
 * The runner takes names of suites (or their beginnings) as arguments, or SUITE:TEST; without any
 * it runs all.
 */
#ifndef INBOXD_TESTS_UNIT_H
#define INBOXD_TESTS_UNIT_H

#include "base/err.h"

#include <check.h>
#include <stddef.h>

/* For what a test says when it fails. */
const char *rc_name(enum rc rc);

/* A program that has this function has it called before each test, in the test's own process. */
void unit_setup(void);

/* In the list of a suite, SLOW(name) marks a test that takes several seconds: it waits for a time
 * limit, restarts a server or needs much data.  INBOXD_TEST_SLOW=skip leaves these out, as `make
 * check` does, and INBOXD_TEST_SLOW=only all others.  A test that tests/kernel/tests.txt names is
 * in `make check` all the same. */
#define SLOW(test_) unit_mark_slow(test_)
const TTest *unit_mark_slow(const TTest *test);

/* Returns the test that runs, for a function that serves several. */
const TTest *unit_current(void);

/* Copies the list; timeout_s is per test. */
void unit_register(const char *suite, const TTest *const *tests, size_t n, int timeout_s);

#define UNIT_SUITE_TIMEOUT(timeout_s_, name_, ...)                                              \
	__attribute__((constructor)) static void register_this_suite(void)                      \
	{                                                                                       \
		const TTest *const these_tests[] = {__VA_ARGS__};                               \
		unit_register((name_), these_tests, sizeof these_tests / sizeof these_tests[0], \
			(timeout_s_));                                                          \
	}
#define UNIT_SUITE(name_, ...) UNIT_SUITE_TIMEOUT(20, name_, __VA_ARGS__)

#endif
