/* SPDX-License-Identifier: MIT */
/* Tests which columns `inboxctl profile` proposes for an index. */
#include "ctl/profile/profile.h"

#include "base/fd.h"
#include "unit.h"

START_TEST(only_the_conditions_of_the_queries_that_read_the_table_count)
{
	static const char *const rows[][2] = {
		{"SELECT * FROM loan WHERE a = $1 AND (b >= ? OR c IN ($2, ?)) AND d = e",
			"a\nb\nc\n"},
		{"SELECT * FROM public.Loan WHERE \"A\" = ANY ($1) AND b BETWEEN ? AND ?",
			"A\nb\n"},
		{"SELECT (SELECT count(*) FROM loan WHERE a = $1) FROM member WHERE id = $1",
			"a\n"},
		{"SELECT FROM loan WHERE a IN (SELECT id FROM member WHERE id = $1) AND b = $2",
			"b\n"},
		{"SELECT FROM member m JOIN loan AS l ON l.a = $1 WHERE m.id = $2 AND l.b = ?",
			"a\nb\n"},
		{"SELECT loan.id FROM member, loan WHERE member.id = $1 AND loan.a = $2", "a\n"},
		{"UPDATE loan SET b = $2 WHERE a = $1", "a\n"},
		{"SELECT FROM loan WHERE a = $1 UNION SELECT FROM member WHERE id = $1", "a\n"},
		{"INSERT INTO loan SELECT * FROM member WHERE id = $1", ""},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		AUTO(buf) struct buf names = {0};
		profile_add_compared(&names, rows[i][0], "loan");
		ck_assert_msg(strcmp(buf_str(&names), rows[i][1]) == 0, "%s: %s", rows[i][0],
			buf_str(&names));
	}
}
END_TEST

UNIT_SUITE("ctl/profile", only_the_conditions_of_the_queries_that_read_the_table_count)
