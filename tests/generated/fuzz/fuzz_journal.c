/* SPDX-License-Identifier: MIT */
/* Anybody may publish to the stream of a journal.  The entries that are read from a page are
 * written again as the same bytes, and a page that is not bad consists of nothing else. */
#include "fuzz.h"

#include "message/journal.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO(buf) struct buf again = {0};
	struct reader r = journal_open(bytes_of(data, size));
	for (struct journal_entry entry; journal_next(&r, &entry);) {
		struct reader content = reader_of(entry.data);
		struct message m;
		(void)!message_decode(&content, &m);
		journal_add(&again, &entry, bytes_of(NULL, 0));
	}
	assert(again.size <= size);
	assert(again.size == 0 || memcmp(again.data, data, again.size) == 0);
	assert(r.bad || again.size == size || size == sizeof(uint32_t));
	return 0;
}
