/* SPDX-License-Identifier: MIT */
/* Prints the story of a message, which sql/functions/commands/story.sql describes. */
#ifndef INBOXD_CTL_STORY_H
#define INBOXD_CTL_STORY_H

#include "base/buf.h"

#define STORY_MEMBERS "call result all_attempts errors actions"

/* Appends lines for people: the call, its result, and the actions of operators. */
void story_describe(struct buf *out, struct bytes story);
void story_describe_errors(struct buf *out, struct bytes story);
/* Appends STORY_MEMBERS to a JSON object, without a comma behind the last one. */
void story_print(struct buf *out, struct bytes story);

#endif
