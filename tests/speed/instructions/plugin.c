/* SPDX-License-Identifier: MIT */
/* Does with inboxd/plugin.h what tests/manual/examples/orders.c does with inboxd/handler.h. */
#include <inboxd/plugin.h>

static int handle(inboxd_context *in)
{
	inboxd_node order = inboxd_body(in);
	return inboxd_exec(in, "INSERT INTO orders VALUES ($1, $2)", inboxd_int(order, "id"),
		inboxd_string(order, "total"));
}
INBOXD_PLUGIN(.handle = handle, .flags = INBOXD_JOIN_INSERTS)
