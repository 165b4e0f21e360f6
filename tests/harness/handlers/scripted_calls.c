/* SPDX-License-Identifier: MIT */
/* scripted.c with an outside call.  The headers `call` and `ask` have the steps of perform and of
 * reconcile, which otherwise finds no effect. */
#define HAS_OTHER_CALLBACKS
#include "scripted.c" /* NOLINT(bugprone-suspicious-include) */

static int32_t perform(host_t *host, struct inboxd_call *call)
{
	return take_all(host, call, host->get(call, "header:call"));
}

static int32_t reconcile(host_t *host, struct inboxd_call *call)
{
	const struct inboxd_value steps = host->get(call, "header:ask");
	return steps.data != NULL ? take_all(host, call, steps) : host->again(call);
}

INBOXD_HANDLER(.handle = handle, .perform = perform, .reconcile = reconcile, .collect = perform,
	.flags = INBOXD_JOIN_INSERTS)
