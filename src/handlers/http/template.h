/* SPDX-License-Identifier: MIT */
/* URLs and header values with values of the message in them: /orders/{json:/id}.  A placeholder is
 * a source, {key} or {idempotency_key}; {{ is a plain brace. */
#ifndef INBOXD_HANDLERS_HTTP_TEMPLATE_H
#define INBOXD_HANDLERS_HTTP_TEMPLATE_H

#include <inboxd/handler.h>

#include "base/buf.h"

enum template_kind { TEMPLATE_URL, TEMPLATE_HEADER };

/* In check: reports what is wrong with the template in this option. */
void template_check(const struct inboxd_host *host, struct inboxd_call *call, const char *option,
	enum template_kind kind);

/* Appends the text for the message.  False: a value is missing or cannot stand there, and the
 * message has been rejected. */
bool template_fill(const struct inboxd_host *host, struct inboxd_call *call, const char *option,
	enum template_kind kind, struct buf *out);

/* Whether the value of a header may have these bytes. */
bool template_fits_header(struct inboxd_value value);
/* Whether it has a space or a tab at an end.  Servers remove these from a header. */
bool template_has_outer_blank(struct inboxd_value value);

#endif
