/* SPDX-License-Identifier: MIT */
/* The input is four bytes for a time, and a cron expression.  No tick lies between that time and
 * the next tick, whichever way it is searched. */
#include "fuzz.h"

#include "base/cron.h"

#include <time.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reader in = reader_of(bytes_of(data, size));
	const int64_t at_s = INT64_C(1700000000) + reader_u32(&in);
	AUTO(free) char *text = in.bad ? NULL : xstrndup((const char *)in.p, reader_left(&in));
	struct cron c;
	struct err err;
	if (text == NULL || cron_parse(text, &c, &err) != RC_OK)
		return 0;
	(void)setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
	tzset();
	const int64_t next_s = cron_next(&c, at_s), last_s = cron_last(&c, next_s - 1);
	assert(last_s <= at_s && at_s < next_s && cron_next(&c, last_s) == next_s);
	return 0;
}
