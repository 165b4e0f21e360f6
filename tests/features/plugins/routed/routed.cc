/* SPDX-License-Identifier: MIT */
/* Does what routed.c does. */
#include <inboxd/plugin.hpp>

using inboxd::Context, inboxd::Route;

static const char insert[] = "INSERT INTO booked VALUES ($1, $2)";

template <int n> static void book(Context &in)
{
	in.queue(insert, in.key(), n);
}

static void call(Context &in)
{
	in.background([] { return 3; });
}

static void record(Context &in)
{
	in.queue(insert, in.key(), in.result());
}

static void say(Context &in)
{
	in.log(INBOXD_LOG_INFO, "said");
}

INBOXD_PLUGIN(inboxd::Plugin()
		.route(Route("one", book<1>))
		.route(Route("d/one", book<2>))
		.route(Route("two", book<2>).after_commit(say))
		.route(Route("call", record).perform(call))
		.open(say)
		.concurrent())
