/* SPDX-License-Identifier: MIT */
/* Says what an operator should do about a parked message, for inboxctl and the web UI. */
#ifndef INBOXD_INBOX_NEXT_STEP_H
#define INBOXD_INBOX_NEXT_STEP_H

#include "base/buf.h"

/* Names the kind of a delayed message of parked_view, as the filters for states do. */
#define PARKED_DELAY_SQL \
	"CASE waits_for WHEN 'time' THEN 'scheduled' WHEN 'wake' THEN 'asleep' ELSE 'queued' END"

/* Finds the rows of parked_view with a key that a user has typed, by the index. */
#define PARKED_KEY_SQL(text) \
	"stored_key = ANY (ARRAY[@.key_in_form(" text ", 1), @.key_in_form(" text ", 2)])"

/* Lets indexes pass over delayed and discarded rows of parked_view, unless the selected state may
 * have them.  If that is NULL, the condition `has_others` decides. */
#define PARKED_CURRENT_SQL(state, has_others)             \
	"(is_current OR coalesce(" state "::text NOT IN " \
	"('waiting', 'failed', 'mismatch', 'unresolved', 'behind'), " has_others "))"

/* `story` is the answer of the SQL function parked_story.  Returns a static text, or NULL if the
 * message needs nobody. */
const char *parked_next_step(struct bytes story);

#endif
