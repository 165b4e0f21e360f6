/* SPDX-License-Identifier: MIT */
/* Parks a message whose body comes in pieces, because it is too large for our memory. */
#ifndef INBOXD_WORKER_LARGE_H
#define INBOXD_WORKER_LARGE_H

#include "worker/internal.h"

/* TO_PARK_BEGIN, _PIECE, _END and _ABORT */
void large_body_begin(struct worker *w, struct bytes payload);
void large_body_piece(struct worker *w, struct bytes piece);
void large_body_end(struct worker *w, struct bytes nothing);
void large_body_abort(struct worker *w, struct bytes nothing);

/* Whether the transaction that parks such a body is open. */
bool large_body_is_in_transaction(const struct worker *w);

#endif
