/* SPDX-License-Identifier: MIT */
/* What a publisher knows of exchanges and routing keys.  Pure.
 *
 * The broker refuses a message by closing the channel.  Then the confirms of all other messages are
 * lost, and these are published twice.  So a message goes alone until its destination has taken
 * one.  And when a destination has refused one, its other messages fail without being sent. */
#ifndef INBOXD_PUBLISHER_DESTINATIONS_H
#define INBOXD_PUBLISHER_DESTINATIONS_H

#include "publisher/refusal.h"

#include <stdint.h>

/* Hashes: of an exchange, and of a routing key in that exchange. */
struct destination {
	uint64_t exchange, routing_key;
};

/* Begins as {0}. */
struct destinations {
	struct destination_entry *entries; /* owned; a hash table */
};

/* A refusal holds for less than the shortest delay of a message, so each retry asks the broker. */
enum { DESTINATION_REFUSED_MS = 500 };

enum sending { SEND_TOGETHER, SEND_ALONE, SEND_NOT };

/* last: the cause of the message's last failure.  With SEND_NOT, *ret_error is the error of the
 * destination; it lives until the next change. */
enum sending destinations_choose(const struct destinations *d, struct destination to,
	enum refusal_cause last, uint64_t now_ms, const char **ret_error);

/* A message went alone, and the channel is still open. */
void destinations_note_taken(struct destinations *d, struct destination to);
/* The broker has closed the channel because of a message for this destination. */
void destinations_note_refused(
	struct destinations *d, struct destination to, const char *error, uint64_t now_ms);

/* Forgets all; d may be used again. */
void destinations_done(struct destinations *d);

#endif
