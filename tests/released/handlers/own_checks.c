/* SPDX-License-Identifier: MIT */
/* This handler checks its options with the functions that a table of options makes unnecessary. */
#include <inboxd/handler.h>

static const struct inboxd_option options[] = {
	{.name = "source", .type = INBOXD_TEXT},
	{.name = "statement", .type = INBOXD_TEXT},
	{.name = NULL},
};

static int32_t check(const struct inboxd_host *host, struct inboxd_call *call)
{
	static const char *const names[] = {"source", "statement"};
	int32_t result = host->only_options(call, "", 2, names);
	const char *wrong = host->source_error(call, host->option(call, "source").data);
	if (wrong != NULL)
		result = host->bad_option(call, "source", wrong);
	wrong = host->statement_error(call, host->option(call, "statement").data);
	return wrong != NULL ? host->bad_option(call, "statement", wrong) : result;
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->exec(call, host->option(call, "statement").data, 0, NULL, NULL);
}

INBOXD_HANDLER(.check = check, .handle = handle, .options = options)
