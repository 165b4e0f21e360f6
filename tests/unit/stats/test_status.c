/* SPDX-License-Identifier: MIT */
/* The commands that the status advises reach the database that it speaks of. */
#include "stats/status.h"

#include "base/fd.h"
#include "unit.h"

START_TEST(the_command_for_a_gap_names_its_database)
{
	AUTO(fd) int fd = -1;
	struct stats *stats;
	struct err err;
	ck_assert_int_eq(stats_create(NULL, &fd, &stats, &err), RC_OK);
	stats_set(stats_slot_take(stats, STATS_JANITOR, "default", 0), STATS_gap_since_s, 1);
	stats_set(stats_slot_take(stats, STATS_JANITOR, "second", 0), STATS_gap_since_s, 1);
	for (enum status_form form = STATUS_TEXT; form <= STATUS_JSON; form++) {
		AUTO(buf) struct buf out = {0};
		status_add(&out, stats, form, 2);
		ck_assert_ptr_nonnull(strstr(buf_str(&out), "`inboxctl database`"));
		ck_assert_ptr_nonnull(
			strstr(buf_str(&out), "`inboxctl database --database second`"));
	}
	stats_unmap(stats);
}
END_TEST

UNIT_SUITE("stats/status", the_command_for_a_gap_names_its_database)
