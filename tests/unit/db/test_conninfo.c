/* SPDX-License-Identifier: MIT */
#include "base/fd.h"
#include "db/db.h"
#include "unit.h"

#include <string.h>

START_TEST(an_unknown_name_is_quoted_unless_it_may_belong_to_a_password)
{
	static const char *const samples[][2] = {
		{"postgresql://u:sesame@h/d?schema=public", "parameter \"schema\"\nremove it"},
		{"postgres://h/d?ssl=true&sslmod=require", "did you mean \"sslmode\"?"},
		{"postgresql://h:1,[::1]:2/d?sslmode=require&colour=a", "parameter \"colour\""},
		{"postgresql://h/d?password=sesame&pgbouncer=true", "notices a pooler"},
		{"host=h dbnam = d password=sesame", "keyword \"dbnam\"\ndid you mean \"dbname\"?"},
		{"options='-c a=b \\' c=d' colour=a", "keyword \"colour\""},
		{"password=sesame database=d", "keyword \"database\"\nwrite \"dbname\""},
		{"password=open sesame=1", "an unknown keyword after a password"},
		{"password='open' sesame=1'", "an unknown keyword after a password"},
		{"postgresql://h/d?password=open&sesame=1",
			"an unknown parameter after a password"},
		{"postgresql://u:open/a?sesame=1@h/d", "is neither"},
		{"postgresql://u:open?sesame=1", "is neither"},
		{"password=open sesame", "is neither"},
		{"sesame==", "is neither"},
		{"sesame=", "is neither"},
		{"mysql://u:sesame@h/d?a=b", "is neither"},
	};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		const struct config_database database = {
			.name = UNCONST("d"), .conninfo = UNCONST(samples[i][0])};
		struct err err;
		ck_assert_msg(db_check_conninfo(&database, &err) == RC_FATAL, "%s", samples[i][0]);
		ck_assert_msg(strstr(err.text, samples[i][1]) != NULL &&
				strstr(err.text, "sesame") == NULL,
			"%s: %s", samples[i][0], err.text);
	}
}
END_TEST

UNIT_SUITE("db/conninfo", an_unknown_name_is_quoted_unless_it_may_belong_to_a_password)
