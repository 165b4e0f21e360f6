/* SPDX-License-Identifier: MIT */
/* Whole messages and items, which the consumer writes piece by piece. */
#ifndef INBOXD_TESTS_ENCODE_H
#define INBOXD_TESTS_ENCODE_H

#include "ipc/protocol.h"

static inline void message_encode(struct buf *out, const struct message *m)
{
	message_encode_head(out, m);
	buf_add(out, m->body.data, m->body.size);
}

static inline void item_encode(struct buf *out, const struct item *item)
{
	item_encode_head(out, item);
	message_encode(out, &item->message);
	buf_add(out, item->key.data, item->key.size);
}

#endif
