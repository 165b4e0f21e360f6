/* SPDX-License-Identifier: MIT */
/* Tests the size of OTLP requests, and how reasons are read from the collector's answers. */
#include "tracer/otlp.h"

#include "base/fd.h"
#include "base/json.h"
#include "ipc/span.h"

#include "unit.h"

/* Records n spans, which stay in s->out. */
static void record(struct spans *s, int n)
{
	const struct props p = {.value[PROP_CORRELATION_ID] = bytes_str("anna@example.org")};
	*s = (struct spans){.is_on = true, .sample_percent = 100};
	for (int i = 0; i < n; i++) {
		struct open_span *open = span_begin(s, SPAN_PROCESS, bytes_str("q"), "c", &p);
		span_end(s, open, "processed");
		span_free(open);
	}
}

START_TEST(each_span_is_in_one_request_of_at_most_the_given_size)
{
	struct spans s;
	record(&s, 20);
	for (size_t most = 1; most < 4000; most += 7) {
		size_t all = 0;
		for (struct reader r = reader_of(buf_bytes(&s.out)); reader_left(&r) != 0;) {
			AUTO(buf) struct buf request = {0};
			struct json ignored;
			size_t n = otlp_add_request(&request, "s", "h", &r, most);
			ck_assert(n == 1 || (n > 1 && request.size <= most));
			ck_assert(json_find(buf_bytes(&request), "", &ignored));
			all += n;
		}
		ck_assert_uint_eq(all, 20);
	}
	buf_done(&s.out);
}
END_TEST

START_TEST(a_reason_is_one_line_without_secrets_and_content)
{
	static const char *const cases[][2] = {
		{"", ""},
		{"{}", ""},
		{"{\"code\": 3, \"message\": \"too\\nold\"}", "too old"},
		{"{\"partialSuccess\": {\"errorMessage\": \"too old\"}}", "too old"},
		{"no org id\r\n", "no org id"},
		{"<html>Bad Gateway</html>", ""},
		{"\x1b[2J\xff!", " [2J !"},
		{"token Zq9Wk7 has expired", "token ... has expired"},
		{"bad value |anna@exam|", "bad value |...@...|"},
	};
	struct spans s;
	record(&s, 1);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		AUTO(buf) struct buf reason = {0};
		otlp_add_reason(
			&reason, bytes_str(cases[i][0]), buf_bytes(&s.out), bytes_str("Zq9Wk7"));
		ck_assert_str_eq(buf_str(&reason), cases[i][1]);
	}
	buf_done(&s.out);
}
END_TEST

UNIT_SUITE("tracer/otlp", each_span_is_in_one_request_of_at_most_the_given_size,
	a_reason_is_one_line_without_secrets_and_content)
