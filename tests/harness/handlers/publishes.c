/* SPDX-License-Identifier: MIT */
/* Publishes each body twice to the queue that the message's header "act" names.  In a batch it goes
 * through all messages twice. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	uint32_t n = host->batch_size(call);
	int32_t result = INBOXD_DONE;
	for (uint32_t i = 0; result == INBOXD_DONE && i < 2 * n; i++) {
		struct inboxd_call *item = host->batch_item(call, i % n);
		result = host->publish(
			item, "", host->get(item, "header:act").data, host->body(item), NULL, NULL);
	}
	return result;
}

INBOXD_HANDLER(.handle = handle, .handle_batch = handle)
