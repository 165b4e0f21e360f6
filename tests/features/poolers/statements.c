/* SPDX-License-Identifier: MIT */
/* This plugin executes the statements that a message lists, each with the parameters behind it.
 * Then it ends as the member `end` says.  Its callback open executes the option of that name. */
#include <inboxd/plugin.h>
#include <stdlib.h>
#include <string.h>

static int open_session(inboxd_context *in)
{
	const char *sql = inboxd_string(inboxd_options(in), "open");
	return sql[0] != '\0' ? inboxd_exec(in, sql) : INBOXD_DONE;
}

static int handle(inboxd_context *in)
{
	const inboxd_node message = inboxd_body(in);
	INBOXD_EACH (step, inboxd_member(message, "steps")) {
		const char *sql = inboxd_string(inboxd_item(step, 0), NULL);
		if (strchr(sql, '$') != NULL)
			inboxd_exec(in, sql, inboxd_item(step, 1));
		else
			inboxd_exec(in, sql);
	}
	const char *end = inboxd_string(message, "end");
	if (strcmp(end, "crash") == 0 && inboxd_attempt(in) == 1)
		abort();
	return strcmp(end, "reject") == 0 ? inboxd_reject(in, "as asked") : INBOXD_DONE;
}

static const struct inboxd_option options[] = {
	{.name = "open", .type = INBOXD_TEXT, .def = "", .help = "a statement"},
	{0},
};

INBOXD_PLUGIN(.version = "1", .handle = handle, .open = open_session, .options = options)
