/* SPDX-License-Identifier: MIT */
/* An item between our processes decodes within its bounds, and says the same when it is encoded
 * again. */
#include "encode.h"
#include "fuzz.h"

#include "ipc/protocol.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO(buf) struct buf again = {0};
	struct reader r = reader_of(bytes_of(data, size));
	struct item item, same;
	if (!item_decode(&r, &item))
		return 0;
	item_encode(&again, &item);
	struct reader r_again = reader_of(buf_bytes(&again));
	bool is_decoded = item_decode(&r_again, &same);
	assert(is_decoded && reader_left(&r_again) == 0);
	assert(same.ref.tag == item.ref.tag && bytes_equal(same.key, item.key));
	assert(bytes_equal(same.message.body, item.message.body));
	return 0;
}
