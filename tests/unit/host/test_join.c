/* SPDX-License-Identifier: MIT */
/* Tests which rows a joined INSERT takes.  tests/kernel/scripts/worker/joins.txt sends them. */
#include "host/batch/join.h"

#include "base/fd.h"
#include "unit.h"

enum { BYTEA = 17, INTEGER = 23, TEXT = 25, JSON = 114, CHARACTER = 1042, VARCHAR = 1043 };
enum { DATE = 1082, TIMESTAMPTZ = 1184, UUID = 2950, JSONB = 3802, OWN_TYPE = 16384 };

/* The list ends at its first 0. */
static struct buf oids(uint32_t first, uint32_t second)
{
	struct buf list = {0};
	buf_add(&list, &first, first != 0 ? sizeof first : 0);
	buf_add(&list, &second, second != 0 ? sizeof second : 0);
	return list;
}

static struct joined joined_for(uint32_t first, uint32_t second)
{
	return (struct joined){
		.many = xasprintf("many"), .types = oids(first, second), .is_timeless = true};
}

static void forget(char **statement)
{
	free(*statement);
	*statement = NULL;
}

START_TEST(a_binary_value_needs_a_type_whose_text_is_known)
{
	static const struct {
		uint32_t type;
		bool takes_letters, takes_nul;
	} cases[] = {{BYTEA, true, true}, {TEXT, true}, {JSON, true}, {CHARACTER, true},
		{VARCHAR, true}, {INTEGER}, {JSONB}};
	const struct db_value text = {"1", 1}, letters = {"ab", 2, true}, nul = {"a\0", 2, true};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct joined j = joined_for(cases[i].type, cases[i].type);
		const struct db_value values[] = {text, text, letters, text, nul};
		const struct join_row rows[] = {{.n = 2, .values = values},
			{.n = 2, .values = values + 2}, {.n = 2, .values = values},
			{.n = 2, .values = values + 3}};
		ck_assert(joined_takes(&j, rows, 1));
		ck_assert_msg(joined_takes(&j, rows, 3) == cases[i].takes_letters, "%zu", i);
		ck_assert_msg(joined_takes(&j, rows + 3, 1) == cases[i].takes_nul, "%zu", i);
		joined_done(&j);
	}
}
END_TEST

START_TEST(a_row_needs_its_statement_and_a_value_for_each_parameter)
{
	struct joined j = joined_for(TEXT, TEXT);
	const struct db_value values[] = {{"a", 1}, {"b", 1}};
	const struct join_row row = {.n = 2, .values = values}, part = {.n = 1, .values = values};
	ck_assert(joined_takes(&j, &row, 1) && !joined_takes(&j, &part, 1));
	ck_assert(joined_is_timeless(&j, &row) && !joined_is_timeless(&j, &part));
	j.is_timeless = false;
	ck_assert(!joined_is_timeless(&j, &row));
	forget(&j.many);
	ck_assert(!joined_takes(&j, &row, 1));
	joined_done(&j);
}
END_TEST

START_TEST(only_an_obstacle_is_asked_about_again_and_only_after_a_minute)
{
	ck_assert(joined_is_due(&(struct joined){0}, 1));
	ck_assert(!joined_is_due(&(struct joined){.asked_ms = 1}, 60000));
	ck_assert(joined_is_due(&(struct joined){.asked_ms = 1}, 60001));
	ck_assert(!joined_is_due(&(struct joined){.asked_ms = 1, .is_timeless = true}, 60001));
}
END_TEST

START_TEST(the_word_now_counts_in_types_that_may_hold_a_time)
{
	static const struct {
		uint32_t type;
		bool is_timeless;
	} cases[] = {{TEXT, true}, {VARCHAR, true}, {UUID, true}, {JSONB, true}, {DATE},
		{TIMESTAMPTZ}, {OWN_TYPE}};
	const struct db_value values[] = {{"1", 1}, {"1", 1}, {"now", 3}, {"1", 1}};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct joined j = joined_for(cases[i].type, cases[i].type);
		for (size_t k = 0; k < 3; k++) {
			const struct join_row row = {.n = 2, .values = values + k};
			ck_assert_msg(
				joined_is_timeless(&j, &row) == (k == 0 || cases[i].is_timeless),
				"case %zu, row %zu", i, k);
		}
		joined_done(&j);
	}
}
END_TEST

START_TEST(rows_are_copied_until_the_statement_is_full)
{
	static char text[1024 - sizeof(struct db_value)];
	struct join_rows rows = {0};
	struct db_value value = {text, sizeof text};
	for (int round = 0; round < 2; round++) {
		size_t n = 0;
		do
			text[0] = (char)n;
		while (n < 2000 && join_rows_add(&rows, (struct join_row){n++, 1, &value}));
		ck_assert_uint_eq(rows.n, JOIN_MOST_BYTES / 1024);
		ck_assert_uint_le(rows.cap, 3 * rows.n);
		for (size_t i = 0; i < rows.n; i++)
			if (rows.items[i].owner != i ||
				*(const char *)rows.items[i].values->data != (char)i)
				ck_abort_msg("row %zu", i);
		const struct bytes copy = bytes_of(rows.items[0].values->data, 1);
		join_rows_clear(&rows);
		ck_assert(rows.n == 0 && !arena_has(&rows.copies, copy));
	}
	join_rows_done(&rows);
}
END_TEST

UNIT_SUITE("host/join", a_binary_value_needs_a_type_whose_text_is_known,
	a_row_needs_its_statement_and_a_value_for_each_parameter,
	only_an_obstacle_is_asked_about_again_and_only_after_a_minute,
	the_word_now_counts_in_types_that_may_hold_a_time,
	rows_are_copied_until_the_statement_is_full)
