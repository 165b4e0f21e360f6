/* SPDX-License-Identifier: MIT */
/* Formats an event as a sentence, for a person who watches `inboxd --dev`. */
#ifndef INBOXD_BASE_LOG_READABLE_H
#define INBOXD_BASE_LOG_READABLE_H

#include "base/log.h"

/* Appends the local time, the consumer and a sentence.  Routine events of processes are left out
 * below the level debug. */
log_formatter log_readable;

#endif
