/* SPDX-License-Identifier: MIT */
/* The input is a time as any publisher may write it.  What is read is small enough to count in
 * milliseconds, and is read the same when it is written as a date. */
#include "fuzz.h"

#include "base/buf.h"
#include "base/timestamp.h"

#include <stdlib.h>
#include <time.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO(buf) struct buf text = {0};
	struct timestamp m, again;
	struct tm tm;
	buf_add(&text, data, size);
	if (!timestamp_parse(buf_str(&text), &m))
		return 0;
	assert(m.nanoseconds < 1000000000);
	assert(llabs(m.seconds) <= INT64_C(1000000000000)); /* /Date(N)/ may have 15 digits. */
	(void)gmtime_r(&(time_t){m.seconds}, &tm);
	if (tm.tm_year + 1900 < 0 || tm.tm_year + 1900 > 9999)
		return 0;
	AUTO(free) char *date = xasprintf("%04d-%02d-%02dT%02d:%02d:%02d.%09uZ", tm.tm_year + 1900,
		tm.tm_mon + 1, tm.tm_mday, tm.tm_hour, tm.tm_min, tm.tm_sec, m.nanoseconds);
	const bool is_time = timestamp_parse(date, &again);
	assert(is_time && again.seconds == m.seconds && again.nanoseconds == m.nanoseconds);
	return 0;
}
