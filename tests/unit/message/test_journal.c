/* SPDX-License-Identifier: MIT */
/* Tests the format of a journal's pages, which brokers keep across upgrades. */
#include "message/journal.h"

#include "base/fd.h"
#include "message/props.h"

#include "unit.h"

static const char stored[] = "IBJ1\x01\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\x01\x02\0\0\0\x03xyz\x05\0\0\0"
			     "\0\0\0\0\x08\0\0\0\0\0\0\0\0\0\0\0\0";
enum { FIRST_END = 28 };

START_TEST(a_page_has_the_stored_format)
{
	AUTO(buf) struct buf page = {0};
	journal_add(&page, &(struct journal_entry){JOURNAL_MESSAGE, 7, 258, bytes_str("x")},
		bytes_str("yz"));
	journal_add(&page, &(struct journal_entry){JOURNAL_MARK, 8}, bytes_of(NULL, 0));
	ck_assert(bytes_equal(buf_bytes(&page), bytes_of(stored, sizeof stored - 1)));
	struct reader r = journal_open(buf_bytes(&page));
	struct journal_entry e;
	ck_assert(journal_next(&r, &e) && e.kind == JOURNAL_MESSAGE && e.id == 7 && e.value == 258);
	ck_assert(bytes_equal(e.data, bytes_str("xyz")));
	ck_assert(journal_next(&r, &e) && e.kind == JOURNAL_MARK && e.data.size == 0);
	ck_assert(!journal_next(&r, &e) && !r.bad);
}
END_TEST

START_TEST(a_cut_page_gives_its_whole_entries_and_is_bad)
{
	for (size_t size = 0; size < sizeof stored - 1; size++) {
		struct reader r = journal_open(bytes_of(stored, size));
		size_t n = 0;
		for (struct journal_entry e; journal_next(&r, &e);)
			n++;
		ck_assert_uint_eq(n, size >= FIRST_END);
		ck_assert_int_eq(r.bad, size != 4 && size != FIRST_END);
	}
}
END_TEST

START_TEST(a_page_is_persistent)
{
	struct props props;
	ck_assert(props_decode(journal_properties(), &props));
	ck_assert(bytes_equal(props.value[PROP_DELIVERY_MODE], bytes_str("\x02")));
}
END_TEST

UNIT_SUITE("message/journal", a_page_has_the_stored_format,
	a_cut_page_gives_its_whole_entries_and_is_bad, a_page_is_persistent)
