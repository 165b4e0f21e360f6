/* SPDX-License-Identifier: MIT */
/* Gives a message that a handler has sent again a key of its own, whatever the key is made of.
 *
 * Each message of a handler has the header inboxd-resend: a hash of the consumer's name and the key
 * of the handled message, a space, and a number.  If it arrives with that very key, the key gets
 * the further element "resend NUMBER".  A resend passes the hash on, with the next number.
 *
 * A framework's retry has a new key, or none.  So with `order`, the header inboxd-entity has a hash
 * of the consumer's name and the entity, a space, and a hash that also covers the route.  A timeout
 * has only the first hash, or a fixed text of TAG_SIZE bytes if its sender has no entity.
 *
 * A new shard also gets the messages that the old shards have sent to themselves.  So `shards` has
 * their consumers' names, each followed by a NUL.  It is empty for any other consumer. */
#ifndef INBOXD_MESSAGE_RESEND_H
#define INBOXD_MESSAGE_RESEND_H

#include "message/key.h"
#include "message/order.h"

#define RESEND_HEADER "inboxd-resend"
#define ENTITY_HEADER "inboxd-entity"

/* Appends the header's value for the messages that the handler of this message publishes.  The
 * value needs no escapes in JSON.  A parked resend keeps its key under a new name or rule, so it
 * needs `present_key`, which resend_extract_key gives now.  For a delivery that may be empty.  The
 * id of a replay, or 0, keeps the number apart from those of earlier runs. */
void resend_add_header(struct buf *out, const char *consumer, struct bytes key,
	struct bytes present_key, const struct props *props, uint32_t replay);

/* Calls key_extract, and extends the key of a resend. */
enum key_result resend_extract_key(const char *consumer, struct bytes shards,
	const struct key_rule *rule, const struct source_message *sm, struct buf *ret_key,
	struct err *err);

/* Returns whether resend_extract_key has extended this key of the message. */
bool resend_has_key(struct bytes key, const struct props *props);

/* Appends the value of ENTITY_HEADER for the messages that the handler of this message publishes,
 * or nothing if it has no entity.  The route may be NULL. */
void resend_add_entity(struct buf *out, const char *consumer, const char *route,
	const struct order_rule *rule, const struct source_message *sm);
/* Returns what a message has in common with the one whose handler has sent it. */
enum resend_match { RESEND_UNRELATED, RESEND_SAME_ENTITY, RESEND_SAME_ROUTE };
enum resend_match resend_match_entity(const char *consumer, struct bytes shards, const char *route,
	const struct order_rule *rule, const struct source_message *sm);

/* Returns whether the message was set as a timeout. */
bool resend_is_timeout(const struct props *props);

#endif
