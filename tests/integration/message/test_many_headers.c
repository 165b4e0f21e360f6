/* SPDX-License-Identifier: MIT */
/* The same number of headers must cost about the same, in few messages or in many. */
#include "harness.h"

#include "base/fd.h"
#include "message/dead_letter.h"
#include "message/draft.h"

#include <stdio.h>
#include <time.h>

enum { TIMES = 10, NAME_SIZE = 24, FRAME_BYTES = 130000 };

static struct world w;
static struct daemon d;

/* Returns the processor time of a process, without that of its children. */
static int64_t cpu_us(pid_t pid)
{
	clockid_t clock = 0;
	struct timespec t = {0};
	ck_assert(clock_getcpuclockid(pid, &clock) == 0 && clock_gettime(clock, &t) == 0);
	return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

static int64_t cost_in_worker(int n_messages, int n_headers)
{
	AUTO(free) amqp_table_entry_t *headers = xcalloc((size_t)n_headers, sizeof *headers);
	AUTO(free) char *names = xcalloc((size_t)n_headers, NAME_SIZE);
	const pid_t worker = role_pid(&d, "inboxd: worker");
	const int64_t before_us = cpu_us(worker), rows = inbox_rows(&w);
	for (size_t i = 0; i < (size_t)n_headers; i++) {
		(void)snprintf(names + i * NAME_SIZE, NAME_SIZE, "%zx", i);
		headers[i] = entry_text(names + i * NAME_SIZE, "");
	}
	for (int i = 0; i < n_messages; i++) {
		AUTO(free) char *id = xasprintf("%d-%d", n_headers, i);
		const amqp_basic_properties_t p = {
			._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_HEADERS_FLAG,
			.message_id = amqp_cstring_bytes(id),
			.headers = {n_headers, headers}};
		publish(&w, w.queue, &(struct msg){.properties = &p});
	}
	publish_confirm(&w);
	WAIT_FOR(inbox_rows(&w) == rows + n_messages, 30);
	return cpu_us(worker) - before_us;
}

START_TEST(the_variables_of_a_program)
{
	world_begin(&w, "headers");
	config_handler(&w, "exec",
		"    workers: 1\n    unprotected: allow\n    options: {command: [/bin/true]}\n");
	daemon_start_main(&w, &d);
	const int64_t small_us = cost_in_worker(TIMES, 1200);
	ck_assert_int_lt(cost_in_worker(1, TIMES * 1200), 3 * small_us);
	world_end(&w);
}
END_TEST

/* Makes dead letters, and converts the message to JSON and back, as for a program that publishes.
 */
static int64_t cost_of_copies(const char *prefix, size_t n_messages)
{
	AUTO(draft) struct draft draft = {0};
	struct err err;
	for (unsigned i = 0; draft.headers.size < FRAME_BYTES / n_messages; i++) {
		AUTO(free) char *name = xasprintf("%s%x", prefix, i);
		field_add_string(&draft.headers, name, bytes_str(""));
	}
	const struct message m = draft_message(&draft);
	const int64_t before_us = cpu_us(0);
	for (size_t i = 0; i < 3 * n_messages; i++) {
		AUTO(buf) struct buf letter = {0}, json = {0};
		AUTO(draft) struct draft copy = {0};
		dead_letter_encode(&(struct dead_letter){.properties = m.properties}, &letter);
		draft_print(&json, &m, NULL);
		ck_assert_int_eq(draft_json(&copy, buf_bytes(&json), &err), RC_OK);
	}
	return cpu_us(0) - before_us;
}

START_TEST(dead_letters_and_json)
{
	ck_assert_int_lt(cost_of_copies("", 1), 4 * cost_of_copies("", TIMES));
	ck_assert_int_lt(cost_of_copies("x-stream-", 1), 4 * cost_of_copies("x-stream-", TIMES));
}
END_TEST

UNIT_SUITE_TIMEOUT(
	60, "integration/many_headers", the_variables_of_a_program, dead_letters_and_json)
