/* SPDX-License-Identifier: MIT */
#include "handlers/exec/output.c"

#include "unit.h"

static struct buf logged;
static unsigned lines;

static void add_line(struct inboxd_call *call, int32_t level, const char *text)
{
	(void)call;
	buf_addf(&logged, "%d %s\n", level, text);
	lines++;
}

static const struct inboxd_host host = {.log = add_line};

static const char *last_of(const char *text)
{
	static struct output o = {.host = &host};
	output_forget(&o);
	output_log(&o, STREAM_OUTPUT, bytes_str(text));
	output_end(&o);
	output_done(&o);
	return output_last(&o);
}

START_TEST(the_last_words_are_those_that_say_why)
{
	ck_assert_str_eq(last_of("a\nb\n\n"), "b");
	ck_assert_str_eq(last_of("a\nwithout an end"), "without an end");
	ck_assert_str_eq(last_of("Traceback:\n  File \"x\"\nUniqueViolation: twice\nDETAIL:  Key "
				 "(id)=(1).\n"),
		"UniqueViolation: twice");
	ck_assert_str_eq(last_of("Exception in thread main: no\n\tat Main\n"),
		"Exception in thread main: no");
	ck_assert_str_eq(last_of("Error: no\n    at x.js:1\n\nNode.js v20.1.0\n"), "Error: no");
	ck_assert_str_eq(last_of("error: no\n    at x.js:1 {\n  code: '42P01'\n}\n"), "error: no");
}
END_TEST

START_TEST(lines_come_whole_and_in_pieces)
{
	struct output o = {.host = &host};
	buf_clear(&logged);
	output_log(&o, STREAM_ERRORS, bytes_str("one\r\nt"));
	output_log(&o, STREAM_ERRORS, bytes_str("w"));
	output_log(&o, STREAM_ERRORS, bytes_str("o\n\nthree"));
	ck_assert_str_eq(buf_str(&logged), "2 one\n2 two\n");
	output_end(&o);
	ck_assert_str_eq(buf_str(&logged), "2 one\n2 two\n2 three\n");
	output_done(&o);
	buf_done(&logged);
}
END_TEST

START_TEST(a_talkative_program_does_not_fill_the_log)
{
	struct output o = {.host = &host};
	char line[2 * OUTPUT_LINE_MAX + 1];
	memset(line, 'x', sizeof line - 1);
	line[sizeof line - 1] = '\0';
	lines = 0;
	buf_clear(&logged);
	log_line(&o, bytes_str(line));
	ck_assert_uint_eq(logged.size, OUTPUT_LINE_MAX + strlen("2 \n"));
	for (int i = 0; i < 3 * OUTPUT_LINES_A_MINUTE; i++)
		log_line(&o, bytes_str("x"));
	ck_assert_uint_le(lines, 2 * OUTPUT_LINES_A_MINUTE + 3); /* a minute may end meanwhile */
	o.minute--;
	o.left_out = 901;
	buf_clear(&logged);
	log_line(&o, bytes_str("x"));
	ck_assert_ptr_nonnull(strstr(buf_str(&logged), "1 901 more lines"));
	buf_done(&logged);
}
END_TEST

START_TEST(lines_that_are_left_out_are_reported_without_a_later_line)
{
	struct output o = {.host = &host};
	buf_clear(&logged);
	while (o.left_out == 0)
		log_line(&o, bytes_str("x"));
	ck_assert_ptr_nonnull(strstr(buf_str(&logged), "1 the program writes too many lines"));
	output_done(&o);
	ck_assert_ptr_nonnull(strstr(buf_str(&logged), "1 1 more lines"));
	buf_done(&logged);
}
END_TEST

UNIT_SUITE("handlers/exec_output", the_last_words_are_those_that_say_why,
	lines_come_whole_and_in_pieces, a_talkative_program_does_not_fill_the_log,
	lines_that_are_left_out_are_reported_without_a_later_line)
