/* SPDX-License-Identifier: MIT */
/* A crash report is memory that a process shares with its parent.  The dying process only writes
 * addresses into it.  Another process finds the functions and lines afterwards. */
#ifndef INBOXD_PLUGIN_CRASH_H
#define INBOXD_PLUGIN_CRASH_H

#include "base/err.h"
#include "plugin/backtrace.h"
#include "plugin/capture.h"

#include <sys/types.h>

/* After crash_interrupt, the parent waits this long before it kills the process. */
enum { CRASH_INTERRUPT_MS = 500 };
enum { CRASH_STEPS_MAX = 16384 };

struct crash_report {
	struct stack stack;
	struct capture_memory output;
	char backtrace[BACKTRACE_MAX], top[400]; /* crash_describe writes these texts. */
	volatile bool has_failure;
	struct err failure;          /* See crash_note_failure. */
	char steps[CRASH_STEPS_MAX]; /* See crash_note_step. */
};

/* Makes an empty report.  ret_fd may be NULL if only forks need it.  Returns NULL on error. */
struct crash_report *crash_report_new(int *ret_fd);
/* Returns NULL if the descriptor is not that of a report. */
struct crash_report *crash_report_map(int fd);
void crash_report_free(struct crash_report *r);

/* From now on, this process records its stack when it crashes, calls exit, or is interrupted.  It
 * then ends as it would have without that, also with a core file. */
void crash_watch(struct crash_report *r);
/* The next exit is not a handler's. */
void crash_expect_exit(void);

/* The running message has failed for this reason, and its handler goes on with empty values.  If
 * the process ends meanwhile, this decides the outcome.  rc is RC_RETRY, RC_REJECT or
 * RC_UNAVAILABLE. */
void crash_note_failure(const struct err *why, enum rc rc);
void crash_forget_failure(void);
/* Keeps a line of effect.steps, which is short.  The report has the newest ones. */
void crash_note_step(const char *line);

/* Tells a process to record its stack, and to kill itself and its process group.  Returns false if
 * the process would not do that at once, because a handler has blocked or reset the signal. */
bool crash_interrupt(pid_t pid);

void crash_describe(struct crash_report *r);
/* These return what is valid of a text that the process may have damaged. */
struct bytes crash_backtrace(const struct crash_report *r);
struct bytes crash_top(const struct crash_report *r);
struct bytes crash_steps(const struct crash_report *r);
/* Returns the failure that came before the end, for crash_read_failure; absent if there was none.
 */
struct bytes crash_failure(const struct crash_report *r);
/* Returns false if there was none.  `end` is appended to its texts, and says how the process ended.
 */
bool crash_read_failure(struct bytes failure, const char *end, struct err *ret);

#endif
