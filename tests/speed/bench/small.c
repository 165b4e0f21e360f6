/* SPDX-License-Identifier: MIT */
/* The small work of `make bench`: an UPDATE of one of 10 000 accounts, and an INSERT that uses
 * now().  plain.c has the same statements. */
#include "small.h"

#include <inboxd/plugin.h>

static int handle(inboxd_context *in)
{
	const inboxd_node entry = inboxd_body(in);
	const char *account = inboxd_string(entry, "account");
	const char *amount = inboxd_string(entry, "amount");
	inboxd_queue(in, SMALL_UPDATE, account, amount);
	return inboxd_queue(in, SMALL_INSERT, inboxd_string(entry, "id"), account, amount);
}

INBOXD_PLUGIN(.version = "1", .handle = handle)
