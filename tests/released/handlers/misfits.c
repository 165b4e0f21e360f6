/* SPDX-License-Identifier: MIT */
/* In its second route, this handler says that a value does not fit.  It needs ABI 1.15. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (host->route(call) == 1)
		host->misfit(call, "decode", host->json_tree(call, (struct inboxd_value){0}), 3,
			"too large");
	return INBOXD_DONE;
}

static const struct inboxd_route_entry routes[] = {
	{"other", INBOXD_HAS_HANDLE}, {"misfits", INBOXD_HAS_HANDLE}, {0}};

INBOXD_HANDLER(.handle = handle, .flags = INBOXD_HAS_ROUTES, .routes = routes)
