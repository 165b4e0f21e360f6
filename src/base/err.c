/* SPDX-License-Identifier: MIT */
#include "base/err.h"

#include "base/utf8.h"

#include <stdio.h>

enum { TEXT_SIZE = sizeof((struct err *)NULL)->text };

enum rc err_set(struct err *err, enum rc rc, const char *fmt, ...)
{
	char text[TEXT_SIZE + 4]; /* the old text may be among the arguments */
	if (err == NULL)
		return rc;
	FORMAT_ARGUMENTS(text, fmt);
	err->rc = rc;
	err->sqlstate[0] = err->said[0] = '\0';
	err->is_raised = err->is_vague = false;
	utf8_clean(bytes_str(text), err->text, sizeof err->text);
	return rc;
}

enum rc err_ctx(struct err *err, const char *fmt, ...)
{
	char text[2 * TEXT_SIZE];
	if (err == NULL)
		return RC_FATAL;
	FORMAT_ARGUMENTS(text, fmt);
	size_t at = strlen(text);
	(void)snprintf(text + at, sizeof text - at, ": %s", err->text);
	utf8_clean(bytes_str(text), err->text, sizeof err->text);
	err->is_vague = false;
	return err->rc;
}
