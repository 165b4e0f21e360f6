/* SPDX-License-Identifier: MIT */
/* Parks a message whose body comes in pieces, because it is too large for our memory. */
#ifndef INBOXD_WORKER_LARGE_H
#define INBOXD_WORKER_LARGE_H

#include "worker/internal.h"

/* TO_PARK_BEGIN, _PIECE, _END and _ABORT */
void large_body_begin(struct worker *w, const struct command *m);
void large_body_piece(struct worker *w, const struct command *m);
void large_body_end(struct worker *w, const struct command *m);
void large_body_abort(struct worker *w, const struct command *m);

/* Whether the transaction that parks such a body is open. */
bool large_body_is_in_transaction(const struct worker *w);

#endif
