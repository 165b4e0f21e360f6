/* SPDX-License-Identifier: MIT */
/* A handler passes on some values of a message by default, and cannot always represent them.  Only
 * the user knows whether the receiver reads these values, so the option unfit_values decides. */
#ifndef INBOXD_HANDLERS_COMMON_UNFIT_VALUES_H
#define INBOXD_HANDLERS_COMMON_UNFIT_VALUES_H

#include <inboxd/handler.h>

#include <stdbool.h>
#include <stdio.h>

enum { UNFIT_WARN, UNFIT_FAIL, UNFIT_ALLOW };

#define UNFIT_OPTION                                                           \
	{.name = "unfit_values",                                               \
		.type = INBOXD_WORD,                                           \
		.words = (const char *const[]){"warn", "fail", "allow", NULL}, \
		.def = "warn",                                                 \
		.help = "what to do if a key, property or header cannot be passed on unchanged"}

/* `what` names the problem without quoting the message; `instead` says how the receiver can get the
 * value.  Returns false if the message is rejected, and then nothing may be sent or started. */
static inline bool unfit_passes(const struct inboxd_host *host, struct inboxd_call *call,
	const char *what, const char *instead)
{
	char text[400];
	int64_t policy = host->option_number(call, "unfit_values");
	(void)snprintf(text, sizeof text,
		"%s; if the value is needed, %s, and otherwise set `unfit_values: allow`", what,
		instead);
	if (policy == UNFIT_FAIL)
		(void)host->reject(call, text);
	else if (policy == UNFIT_WARN)
		host->warn(call, text);
	return policy != UNFIT_FAIL;
}

#endif
