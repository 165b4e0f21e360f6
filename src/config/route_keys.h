/* SPDX-License-Identifier: MIT */
/* A route may have a key and a fingerprint of its own.  So a change of the routes can hide that a
 * message is a copy or a mismatch, and the database remembers the routes to refuse that.
 *
 * The record, in consumer.routes, has five strings for each route that there ever was, each ended
 * by a NUL: the source that chose it, its name, a letter (i: it is ignored; o: it has its own key;
 * c: the consumer's), and the rules of key and fingerprint.  A consumer without routes counts as
 * the route "#" of an empty source. */
#ifndef INBOXD_CONFIG_ROUTE_KEYS_H
#define INBOXD_CONFIG_ROUTE_KEYS_H

#include "config/config.h"

/* Appends the record of the consumer's present routes. */
void route_keys_add(const struct config_consumer *c, struct buf *out);
/* Appends the record that the consumer would have without routes. */
void route_keys_add_plain(const struct config_consumer *c, struct buf *out);

/* Returns whether the present routes may give a message another key or fingerprint than the stored
 * routes did.  If so, it describes the stored rule in ret_was and the present rule in ret_is. */
bool route_keys_differ(
	struct bytes stored, struct bytes present, struct buf *ret_was, struct buf *ret_is);

/* Appends the union of both records, which is stored if route_keys_differ has returned false. */
void route_keys_merge(struct bytes stored, struct bytes present, struct buf *out);

#endif
