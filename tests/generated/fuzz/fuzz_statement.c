/* SPDX-License-Identifier: MIT */
/* SQL of handlers and programs: whatever stands in it, cutting it ends, its statements lie one
 * behind another, and what is cut out is one statement again; white space or a comment in front
 * hides no verb. */
#include "fuzz.h"

#include "base/sql.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	bool is_standard = size % 2 != 0;
	struct sql_statement s, again;
	size_t before = 0;
	for (struct sql_cursor c = {.text = bytes_of(data, size), .is_standard = is_standard};
		sql_next(&c, &s); before = c.at) {
		assert(s.n_words != 0 && s.begin >= before && s.begin < s.end && s.end <= c.at);
		struct buf spaced = {0};
		buf_add_str(&spaced, "\n\t ;/* /* nested */ */ -- line\n");
		buf_add(&spaced, data + s.begin, s.end - s.begin);
		struct sql_cursor one = {.text = buf_bytes(&spaced), .is_standard = is_standard};
		assert(sql_next(&one, &again) && again.verb == s.verb &&
			again.n_words == s.n_words);
		assert(!sql_next(&one, &again));
		buf_done(&spaced);
	}
	return 0;
}
