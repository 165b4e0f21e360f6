/* SPDX-License-Identifier: MIT */
/* This plugin writes a row for each message, and the server takes `ms` milliseconds for that. */
#include <inboxd/plugin.h>

static int handle(inboxd_context *in)
{
	const inboxd_node message = inboxd_body(in);
	return inboxd_exec(in,
		"INSERT INTO done (queue, entity, n) "
		"SELECT $1, $2, $3 FROM pg_sleep($4::integer / 1000.0)",
		inboxd_member(message, "q"), inboxd_member(message, "e"),
		inboxd_member(message, "n"), inboxd_member(message, "ms"));
}

INBOXD_PLUGIN(.version = "1", .handle = handle)
