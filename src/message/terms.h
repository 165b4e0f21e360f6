/* SPDX-License-Identifier: MIT */
/* Writes the terms by which a message is found, as lines of ASCII.  The SQL function term describes
 * them, and must give the same text. */
#ifndef INBOXD_MESSAGE_TERMS_H
#define INBOXD_MESSAGE_TERMS_H

#include "message/source.h"

/* Returns the value of one source of history.search, which the caller frees.  Nobody could type the
 * binary data of Protobuf or MessagePack, so that is in hexadecimal. */
struct buf terms_search_value(const struct source *s, const struct source_message *sm);
/* Returns whether the source needs a body that it cannot use, so that its value is unknown. */
bool terms_is_unusable(const struct source *s, const struct source_message *sm);
/* Appends a term to the terms in `out`, unless the value is empty. */
void terms_add(struct buf *out, const char *name, struct bytes value);
/* Appends a term as the SQL function hash_term gives it, behind a space if `out` has one already.
 */
void terms_add_hashed(struct buf *out, const char *name, struct bytes value);
/* Appends the terms that name the message whose handler has sent this one, if there is one. */
void terms_add_cause(struct buf *out, const struct props *props);
/* Finds the consumer and the key of the message whose handler has sent this one, both in UTF-8. */
bool terms_find_cause(struct bytes properties, struct bytes *ret_consumer, struct bytes *ret_key);

#endif
