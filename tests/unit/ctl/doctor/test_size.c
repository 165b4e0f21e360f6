/* SPDX-License-Identifier: MIT */
/* Tests the settings that `inboxctl doctor` advises for a large inbox. */
#include "ctl/doctor/size.h"

#include "unit.h"

#define MB (UINT64_C(1) << 20)

START_TEST(a_default_server_gets_values_by_size_and_rate)
{
	static const struct {
		uint64_t index_mb, per_s, buffers_mb, wal_mb;
	} cases[] = {
		{0, 0, 0, 0},
		{30, 20000, 0, 0},
		{90, 10, 0, 0},
		{100, 10, 512, 0},
		{1500, 50, 2560, 0},
		{1500, 500, 2560, 4096},
		{1500, 10000, 2560, 7168},
	};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		const struct size_advice advice = size_advise(&(struct size_facts){
			cases[i].index_mb * MB, cases[i].per_s * 3600, 128 * MB, 1024 * MB, 300});
		ck_assert_uint_eq(advice.buffers_mb, cases[i].buffers_mb);
		ck_assert_uint_eq(advice.wal_mb, cases[i].wal_mb);
	}
}
END_TEST

START_TEST(who_follows_the_advice_gets_none_while_the_inbox_grows_by_a_tenth)
{
	for (uint64_t index = MB; index < 1000000 * MB; index = index * 3 / 2) {
		for (uint64_t per_hour = 1; per_hour < 400000000; per_hour *= 3) {
			struct size_facts facts = {index, per_hour, 16 * MB, 32 * MB, 900};
			struct size_advice advice = size_advise(&facts);
			if (advice.buffers_mb == 0 || advice.wal_mb == 0)
				continue;
			facts = (struct size_facts){index + index / 10, per_hour + per_hour / 10,
				advice.buffers_mb * MB, advice.wal_mb * MB, 900};
			advice = size_advise(&facts);
			ck_assert_uint_eq(advice.buffers_mb + advice.wal_mb, 0);
		}
	}
}
END_TEST

UNIT_SUITE("ctl/doctor/size", a_default_server_gets_values_by_size_and_rate,
	who_follows_the_advice_gets_none_while_the_inbox_grows_by_a_tenth)
