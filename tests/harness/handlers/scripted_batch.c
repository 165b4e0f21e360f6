/* SPDX-License-Identifier: MIT */
/* scripted.c with handle_batch.  The header `batch` has steps for the whole call, and `after` those
 * of resume and after_commit. */
#define HAS_OTHER_CALLBACKS
#include "scripted.c" /* NOLINT(bugprone-suspicious-include) */

static int32_t handle_batch(host_t *host, struct inboxd_call *call)
{
	host->log(call, INBOXD_LOG_INFO, "batch");
	for (uint32_t i = 0; i < host->batch_size(call); i++)
		(void)handle(host, host->batch_item(call, i));
	return take_all(host, call, host->get(host->batch_item(call, 0), "header:batch"));
}

static int32_t after(host_t *host, struct inboxd_call *call)
{
	return take_all(host, call, host->get(call, "header:after"));
}

INBOXD_HANDLER(.handle = handle, .handle_batch = handle_batch, .resume = after,
	.after_commit = after)
