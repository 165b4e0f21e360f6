/* SPDX-License-Identifier: MIT */
/* Runs a short command for its output. */
#ifndef INBOXD_BASE_COMMAND_H
#define INBOXD_BASE_COMMAND_H

#include "base/buf.h"
#include "base/err.h"

/* Appends the standard output of argv, which ends with NULL.  RC_UNAVAILABLE if the command fails,
 * prints more than max_bytes, or takes too long; the error has the last line of its standard error.
 * Any thread may call it. */
enum rc command_output(const char *const *argv, uint32_t timeout_ms, size_t max_bytes,
	struct buf *out, struct err *err) MUST_CHECK;

/* Does the same, but processes with the same parent that ask at the same time share one run. */
enum rc command_output_shared(const char *const *argv, uint32_t timeout_ms, size_t max_bytes,
	struct buf *out, struct err *err) MUST_CHECK;

#endif
