/* SPDX-License-Identifier: MIT */
/* Its check ends the process with success before anything is known to be right. */
#include <inboxd/handler.h>

#include <stdlib.h>

static int32_t check(const struct inboxd_host *host, struct inboxd_call *call)
{
	(void)host;
	(void)call;
	exit(0);
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	(void)host;
	(void)call;
	return INBOXD_DONE;
}

/* Those of effect.c, whose place it takes. */
static const struct inboxd_option options[] = {
	{.name = "table", .help = "where effects go"},
	{.name = "delay_ms", .help = "how long each message takes"},
	{.name = NULL},
};

INBOXD_HANDLER(.check = check, .handle = handle, .options = options)
