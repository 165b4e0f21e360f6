/* SPDX-License-Identifier: MIT */
/* What other parts need of the inbox rows; private to src/inbox/. */
#ifndef INBOXD_INBOX_KEYS_H
#define INBOXD_INBOX_KEYS_H

#include "inbox/part.h"

/* Sets is_known of the claims now, and not only with the commit.  That takes a round trip if one of
 * them may be a duplicate.  After a failure no transaction is open. */
enum rc keys_find_known(struct inbox *x, struct tx *tx, struct err *err) MUST_CHECK;

#endif
