/* SPDX-License-Identifier: MIT */
/* Says what an operator should do about a parked message, for inboxctl and the web UI. */
#ifndef INBOXD_INBOX_NEXT_STEP_H
#define INBOXD_INBOX_NEXT_STEP_H

#include "base/buf.h"

/* `story` is the answer of the SQL function parked_story.  Returns a static text, or NULL if the
 * message needs nobody. */
const char *parked_next_step(struct bytes story);

#endif
