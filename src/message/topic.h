/* SPDX-License-Identifier: MIT */
/* Patterns of routing keys, as a topic exchange has them: words between dots, "*" for one word, and
 * "#" for any number.  An empty text has no word.  Pure. */
#ifndef INBOXD_MESSAGE_TOPIC_H
#define INBOXD_MESSAGE_TOPIC_H

#include "base/buf.h"

enum { TOPIC_MAX = 255 }; /* bytes of a pattern */

bool topic_is_pattern(struct bytes text);
bool topic_matches(struct bytes pattern, struct bytes key);
/* Whether some key matches both. */
bool topics_overlap(struct bytes a, struct bytes b);
/* Like strcmp; the narrower pattern is first: that with more plain words, then with fewer "#", then
 * with more words.  Their bytes decide the rest. */
int topic_compare(struct bytes a, struct bytes b);

#endif
