/* SPDX-License-Identifier: MIT */
/* Runs the registered tests, each in a process of its own.
 *
 * Several of these programs can share one list: with INBOXD_TEST_RESULTS=DIRECTORY a test belongs
 * to the program that creates its file there.  The file holds the result: "passed|failed
 * MILLISECONDS", and before that the standard error of the test and what failed.  With --count as
 * first argument it only says how many tests the others name, and with --list which. */
#include "unit.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#pragma weak unit_setup

enum { MOST = 2048 };

struct test {
	const char *suite;
	const TTest *test;
	int timeout_s;
};

static struct test tests[MOST];
static size_t n_tests;
static const TTest *slow[MOST];
static size_t n_slow;
static const TTest *current;

const TTest *unit_current(void)
{
	return current;
}

const TTest *unit_mark_slow(const TTest *test)
{
	if (n_slow == MOST)
		abort();
	slow[n_slow++] = test;
	return test;
}

static bool is_slow(const struct test *t)
{
	for (size_t i = 0; i < n_slow; i++)
		if (slow[i] == t->test)
			return true;
	return false;
}

void unit_register(const char *suite, const TTest *const *list, size_t n, int timeout_s)
{
	for (size_t i = 0; i < n; i++) {
		if (n_tests == MOST)
			abort();
		tests[n_tests++] = (struct test){suite, list[i], timeout_s};
	}
}

/* Whether `names` has SUITE:TEST among its words. */
static bool is_named(const struct test *t, const char *names)
{
	char name[512];
	const int n = snprintf(name, sizeof name, "%s:%s", t->suite, t->test->name);
	for (const char *p = names; p != NULL && (p = strstr(p, name)) != NULL; p++)
		if ((p == names || p[-1] == ' ') && (p[n] == '\0' || p[n] == ' '))
			return true;
	return false;
}

static bool is_wanted(const struct test *t, int argc, char **argv)
{
	const char *only = getenv("INBOXD_TEST_ONLY");
	const char *slow_ones = getenv("INBOXD_TEST_SLOW");
	const bool is_left_out = is_slow(t) && !is_named(t, getenv("INBOXD_TEST_KERNEL"));
	if (slow_ones != NULL && strcmp(slow_ones, is_left_out ? "skip" : "only") == 0)
		return false;
	if (only != NULL && strstr(t->test->name, only) == NULL)
		return false;
	for (int i = 1; i < argc; i++)
		if (strncmp(t->suite, argv[i], strlen(argv[i])) == 0 || is_named(t, argv[i]))
			return true;
	return argc < 2;
}

/* With INBOXD_TEST_SHARE=N, one in N of the wanted tests runs.  INBOXD_TEST_TURN says which. */
static bool is_in_share(size_t number)
{
	const char *share = getenv("INBOXD_TEST_SHARE"), *turn = getenv("INBOXD_TEST_TURN");
	const size_t n = share != NULL ? strtoul(share, NULL, 10) : 0;
	return n == 0 || number % n == (turn != NULL ? strtoul(turn, NULL, 10) : 0) % n;
}

/* Those that may take long begin first, so that none of them is left alone at the end.  Otherwise
 * a hash of the name mixes them, so that tests that wait run beside tests that compute. */
static uint64_t turn_of(const struct test *t)
{
	uint32_t hash = 0;
	for (const char *p = t->test->name; *p != '\0'; p++)
		hash = (hash + (uint8_t)*p) * 16777619;
	return (uint64_t)!is_slow(t) << 32 | hash;
}

static int by_turn(const void *a, const void *b)
{
	const uint64_t x = turn_of(a), y = turn_of(b);
	return (x > y) - (x < y);
}

/* The file for the result; -1: another program has this test. */
static int take(const struct test *t, const char *results)
{
	char path[1024];
	if (results == NULL)
		return open("/dev/null", O_WRONLY | O_CLOEXEC);
	int n = snprintf(path, sizeof path, "%s/", results);
	(void)snprintf(path + n, sizeof path - (size_t)n, "%s:%s", t->suite, t->test->name);
	for (char *c = path + n; *c != '\0'; c++)
		if (*c == '/')
			*c = '-';
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
	if (fd < 0 && errno != EEXIST) {
		perror(path);
		exit(EXIT_FAILURE);
	}
	return fd;
}

static void report_failure(const struct test *t, SRunner *runner, int fd)
{
	TestResult **failures = srunner_failures(runner);
	TestResult *f = failures[0];
	const int outputs[] = {STDOUT_FILENO, fd};
	for (size_t i = 0; i < sizeof outputs / sizeof outputs[0]; i++)
		(void)dprintf(outputs[i], "%s:%d:%c:%s:%s: %s\n",
			tr_lfile(f) != NULL ? tr_lfile(f) : "?", tr_lno(f),
			tr_rtype(f) == CK_ERROR ? 'E' : 'F', t->suite, t->test->name, tr_msg(f));
	free(failures);
}

static bool run(const struct test *t, int fd)
{
	Suite *suite = suite_create(t->suite);
	TCase *tc = tcase_create(t->suite);
	tcase_set_timeout(tc, t->timeout_s);
	if (unit_setup != NULL)
		tcase_add_checked_fixture(tc, unit_setup, NULL);
	tcase_add_test(tc, t->test);
	current = t->test;
	suite_add_tcase(suite, tc);
	SRunner *runner = srunner_create(suite);
	srunner_run_all(runner, CK_SILENT);
	bool passed = srunner_ntests_failed(runner) == 0;
	if (!passed)
		report_failure(t, runner, fd);
	srunner_free(runner);
	return passed;
}

static long long milliseconds(void)
{
	struct timespec t;
	(void)clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000LL + t.tv_nsec / 1000000;
}

const char *rc_name(enum rc rc)
{
	static const char *const names[] = {
		"ok", "retry", "reject", "unknown", "unavailable", "fatal"};
	return names[rc];
}

int main(int argc, char **argv)
{
	const char *results = getenv("INBOXD_TEST_RESULTS");
	const bool is_listing = argc > 1 && strcmp(argv[1], "--list") == 0;
	bool is_counting = is_listing || (argc > 1 && strcmp(argv[1], "--count") == 0);
	const int own_errors = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
	int wanted = 0, failed = 0;
	argc -= is_counting;
	argv += is_counting;
	/* Check passes SIGTERM on to its whole process group, which would end the caller of make,
	 * too.  So a lane's program has a group of its own, and ends with the lane. */
	if (results != NULL) {
		(void)setpgid(0, 0);
		(void)prctl(PR_SET_PDEATHSIG, SIGTERM);
	}
	qsort(tests, n_tests, sizeof tests[0], by_turn);
	for (size_t i = 0, number = 0; i < n_tests; i++) {
		if (!is_wanted(&tests[i], argc, argv) || !is_in_share(number++))
			continue;
		wanted++;
		if (is_listing)
			(void)printf("%s:%s\n", tests[i].suite, tests[i].test->name);
		if (is_counting)
			continue;
		int fd = take(&tests[i], results);
		if (fd < 0)
			continue;
		if (results != NULL)
			(void)dup2(fd, STDERR_FILENO);
		long long begun = milliseconds();
		bool passed = run(&tests[i], fd);
		failed += !passed;
		(void)dprintf(
			fd, "\n%s %lld\n", passed ? "passed" : "failed", milliseconds() - begun);
		(void)dup2(own_errors, STDERR_FILENO);
		(void)close(fd);
	}
	if (is_listing)
		return EXIT_SUCCESS;
	if (is_counting)
		(void)printf("%d\n", wanted);
	else if (wanted == 0 && results == NULL)
		(void)fprintf(stderr, "no test of that name\n");
	else if (results == NULL)
		(void)printf("%d passed, %d failed\n", wanted - failed, failed);
	return (wanted != 0 && failed == 0) || is_counting ? EXIT_SUCCESS : EXIT_FAILURE;
}
