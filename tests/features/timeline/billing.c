/* SPDX-License-Identifier: MIT */
/* This handler bills PRICE for each unit.  With FRAGILE, the tenant says how it fails. */
#include <inboxd/handler.h>

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#ifndef PRICE
#define PRICE "1"
#endif

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value args[] = {
		host->get(call, "json:/tenant"), host->get(call, "json:/n")};
	const int32_t result = host->queue(call,
		"UPDATE bill SET amount = $2::integer * " PRICE ", at = now() WHERE tenant = $1", 2,
		args);
#ifdef FRAGILE
	(void)puts("this line is not JSON");
	if (strcmp(args[0].data, "crash") == 0)
		(void)raise(SIGKILL);
	if (strcmp(args[0].data, "exit") == 0)
		_exit(0); /* With exit, a leak check may outlast the time limit. */
	while (strcmp(args[0].data, "hang") == 0)
		(void)pause();
#endif
	return result;
}

#ifdef FRAGILE
static int32_t after_commit(const struct inboxd_host *host, struct inboxd_call *call)
{
	abort();
}

INBOXD_HANDLER(.version = PRICE, .handle = handle, .after_commit = after_commit)
#else
INBOXD_HANDLER(.version = PRICE, .handle = handle)
#endif
