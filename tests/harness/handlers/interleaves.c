/* SPDX-License-Identifier: MIT */
/* Writes two rows of the table step for each message.  A batch writes all first rows, and then all
 * second ones. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const uint32_t n = host->batch_size(call);
	int32_t result = INBOXD_DONE;
	for (uint32_t i = 0; result == INBOXD_DONE && i < 2 * n; i++) {
		struct inboxd_call *item = host->batch_item(call, i % n);
		const struct inboxd_value id = host->get(item, "message_id");
		result = host->queue(item, "INSERT INTO step VALUES ($1)", 1, &id);
	}
	return result;
}

INBOXD_HANDLER(.handle = handle, .handle_batch = handle)
