/* SPDX-License-Identifier: MIT */
/* The input is a value for a parameter of a time type.  What is written for the server depends on
 * no order of day and month, and a duration is written the same way a second time. */
#include "fuzz.h"

#include "host/values/times.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct db_time_settings stated = {DB_ZONE_UTC, DB_ORDER_DMY};
	AUTO(buf) struct buf out = {0}, again = {0};
	for (enum db_form form = DB_FORM_DATE; form <= DB_FORM_TIMESTAMPTZ; form++) {
		buf_clear(&out);
		if (times_add(&out, bytes_of(data, size), form, stated) != NULL)
			continue;
		const char *error = times_add(&again, bytes_or_empty(buf_bytes(&out)), form,
			(struct db_time_settings){DB_ZONE_UTC});
		assert(error != times_need_order);
	}
	buf_clear(&out);
	buf_clear(&again);
	if (times_add_duration(&out, bytes_of(data, size)) == NULL &&
		times_add_duration(&again, bytes_or_empty(buf_bytes(&out))) == NULL)
		assert(strcmp(buf_str(&out), buf_str(&again)) == 0);
	return 0;
}
