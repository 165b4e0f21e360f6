/* SPDX-License-Identifier: MIT */
/* scripted.c with the step raw=STATEMENT, which uses the raw connection and ignores errors. */
#include <libpq-fe.h>

#define HAS_OTHER_CALLBACKS
#define MORE_STEPS(host, call, step, value) \
	STEP("raw", PQclear(PQexec((host)->conn(call), value)), INBOXD_DONE)
#include "scripted.c" /* NOLINT(bugprone-suspicious-include) */

#ifndef HOLDS_TRANSACTION
INBOXD_HANDLER(.handle = handle, .flags = INBOXD_USES_CONN)
#endif
