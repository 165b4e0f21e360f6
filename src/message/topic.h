/* SPDX-License-Identifier: MIT */
/* Matches routing keys as a topic exchange does.  Dots separate the words of a pattern; "*" stands
 * for one word, and "#" for any number.  An empty string has no words. */
#ifndef INBOXD_MESSAGE_TOPIC_H
#define INBOXD_MESSAGE_TOPIC_H

#include "base/buf.h"

enum { TOPIC_MAX = 255 }; /* Limits the length of a topic pattern in bytes. */

bool topic_is_pattern(struct bytes text);
bool topic_matches(struct bytes pattern, struct bytes key);
/* Returns whether some routing key matches both patterns. */
bool topics_overlap(struct bytes a, struct bytes b);
/* Compares like strcmp.  The narrower pattern comes first: the one with more plain words, then with
 * fewer "#", then with more words.  The bytes of the patterns decide a tie. */
int topic_compare(struct bytes a, struct bytes b);

#endif
