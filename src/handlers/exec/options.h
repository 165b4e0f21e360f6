/* SPDX-License-Identifier: MIT */
/* The `options:` of a consumer whose handler is exec. */
#ifndef INBOXD_HANDLERS_EXEC_OPTIONS_H
#define INBOXD_HANDLERS_EXEC_OPTIONS_H

#include <inboxd/handler.h>

enum { FAILED = 1, ALLOWED = 2 }; /* as a value of the consumer's option unprotected */

extern const struct inboxd_option options_table[];

/* The entry `check`. */
int32_t options_check(const struct inboxd_host *host, struct inboxd_call *call);

/* What a program says of its message, beside INBOXD_DONE, INBOXD_RETRY and INBOXD_REJECT. */
enum {
	RESULT_OPEN = -1, /* only that it failed, as after an uncaught exception */
	RESULT_DUPLICATE = INBOXD_REJECT + 1,
	RESULT_MISMATCH,
	RESULT_WAIT,
};

/* What an exit code means. */
int32_t options_result(const struct inboxd_host *host, struct inboxd_call *call, int exit_code);

#endif
