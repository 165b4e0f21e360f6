/* SPDX-License-Identifier: MIT */
#include "message/trace.h"

#include "base/fd.h"

#include "unit.h"

#define TRACE "0af7651916cd43dd8448eb211c80319c"
#define SPAN "b7ad6b7169203331"

static struct props props_of(struct buf *table, const char *parent)
{
	buf_clear(table);
	field_add_string(table, "traceparent", bytes_str(parent));
	field_add_integer(table, "n", 7);
	field_add_string(table, "tracestate", bytes_str("a=b"));
	return (struct props){.value[PROP_HEADERS] = buf_bytes(table)};
}

START_TEST(only_a_traceparent_of_the_standard_is_read)
{
	static const char *const wrong[] = {"", "00", "00-" TRACE "-" SPAN,
		"00-" TRACE "-" SPAN "-1", "00-" TRACE "-" SPAN "-01-", "ff-" TRACE "-" SPAN "-01",
		"00_" TRACE "-" SPAN "-01", "00-" TRACE "-0000000000000000-01",
		"00-00000000000000000000000000000000-" SPAN "-01",
		"00-" TRACE "-B7AD6B7169203331-01", "00-" TRACE "-" SPAN "-0g",
		"01-" TRACE "-" SPAN "-01x"};
	AUTO(buf) struct buf table = {0};
	struct trace_context c;
	struct props p = props_of(&table, "01-" TRACE "-" SPAN "-03-later");
	ck_assert(trace_read(&p, &c));
	ck_assert(c.trace_id[0] == 0x0af7651916cd43dd && c.trace_id[1] == 0x8448eb211c80319c);
	ck_assert(c.span_id == 0xb7ad6b7169203331 && c.flags == 3);
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		p = props_of(&table, wrong[i]);
		ck_assert_msg(!trace_read(&p, &c), "%s", wrong[i]);
	}
}
END_TEST

START_TEST(a_new_context_keeps_other_headers_and_the_state_of_its_own_trace)
{
	for (int is_valid = 0; is_valid <= 1; is_valid++) {
		AUTO(buf) struct buf table = {0}, out = {0}, wanted = {0};
		const struct props p =
			props_of(&table, is_valid ? "00-" TRACE "-" SPAN "-01" : "x");
		ck_assert(trace_replace(&p, &(struct trace_context){{1, 2}, 3, 1}, &out));
		field_add_integer(&wanted, "n", 7);
		if (is_valid)
			field_add_string(&wanted, "tracestate", bytes_str("a=b"));
		field_add_string(&wanted, "traceparent",
			bytes_str("00-00000000000000010000000000000002-0000000000000003-01"));
		ck_assert(bytes_equal(buf_bytes(&out), buf_bytes(&wanted)));
	}
}
END_TEST

START_TEST(only_the_flags_of_the_standard_are_passed_on)
{
	for (unsigned flags = 0; flags < 256; flags++) {
		AUTO(buf) struct buf table = {0}, out = {0};
		struct trace_context c = {{1, 2}, 3, (uint8_t)flags};
		struct props p = props_of(&table, "x");
		ck_assert(trace_replace(&p, &c, &out));
		p.value[PROP_HEADERS] = buf_bytes(&out);
		ck_assert(trace_read(&p, &c));
		ck_assert_uint_eq(c.flags, flags % 4);
	}
}
END_TEST

START_TEST(malformed_and_very_large_headers_are_not_changed)
{
	static const char large[125 << 10];
	const struct trace_context c = {{1, 2}, 3, 1};
	AUTO(buf) struct buf table = {0}, out = {0};
	struct props p = props_of(&table, "x");
	p.value[PROP_HEADERS].size--;
	ck_assert(!trace_replace(&p, &c, &out));
	field_add_string(&table, "large", bytes_of(large, sizeof large));
	p.value[PROP_HEADERS] = buf_bytes(&table);
	ck_assert(!trace_replace(&p, &c, &out));
	ck_assert_uint_eq(out.size, 0);
}
END_TEST

UNIT_SUITE("message/trace", only_a_traceparent_of_the_standard_is_read,
	a_new_context_keeps_other_headers_and_the_state_of_its_own_trace,
	only_the_flags_of_the_standard_are_passed_on,
	malformed_and_very_large_headers_are_not_changed)
