/* SPDX-License-Identifier: MIT */
/* This plugin is slow in the way that its options say. */
#include <inboxd/plugin.h>

#include <unistd.h>

static int handle(inboxd_context *in)
{
	const inboxd_node options = inboxd_options(in);
	if (inboxd_int(options, "ms") != 0)
		(void)usleep((useconds_t)inboxd_int(options, "ms") * 1000);
	for (int64_t i = 0; i < inboxd_int(options, "times"); i++)
		if (inboxd_exec(in, inboxd_string(options, "statement"),
			    inboxd_member(inboxd_body(in), "n")) != INBOXD_DONE)
			break;
	return INBOXD_DONE;
}

static const struct inboxd_option options[] = {
	{"statement", INBOXD_TEXT, .def = "SELECT $1::integer", .help = "what the server runs"},
	{"times", INBOXD_NUMBER, .def = "1", .help = "how often"},
	{"ms", INBOXD_NUMBER, .def = "0", .help = "the time of the own code"},
	{0},
};

INBOXD_PLUGIN(.version = "1", .handle = handle, .options = options)
