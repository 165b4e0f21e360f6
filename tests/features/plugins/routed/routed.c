/* SPDX-License-Identifier: MIT */
/* Each route books another number.  "call" books the result of its outside call. */
#include <inboxd/plugin.h>

#define BOOK(in, value) \
	inboxd_queue(in, "INSERT INTO booked VALUES ($1, $2)", inboxd_key(in), value)

static int one(inboxd_context *in)
{
	return BOOK(in, 1);
}

static int two(inboxd_context *in)
{
	return BOOK(in, 2);
}

static int call(inboxd_context *in)
{
	return inboxd_set_result(in, 3);
}

static int record(inboxd_context *in)
{
	return BOOK(in, inboxd_result(in));
}

static int say(inboxd_context *in)
{
	inboxd_log(in, INBOXD_LOG_INFO, "said");
	return INBOXD_DONE;
}

static const struct inboxd_route routes[] = {{"one", .handle = one}, {"d/one", .handle = two},
	{"two", .handle = two, .after_commit = say},
	{"call", .handle = record, .perform = call, .collect = call}, {0}};

INBOXD_PLUGIN(.routes = routes, .open = say)
