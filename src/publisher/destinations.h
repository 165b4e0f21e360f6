/* SPDX-License-Identifier: MIT */
/* Remembers which exchanges and routing keys accept messages.
 *
 * The broker refuses a message by closing the channel.  That loses the confirms of all other
 * messages, which are then published twice.  So a message is sent alone until its destination has
 * accepted one.  After a refusal, the other messages for that destination fail without being
 * sent. */
#ifndef INBOXD_PUBLISHER_DESTINATIONS_H
#define INBOXD_PUBLISHER_DESTINATIONS_H

#include "publisher/errors.h"

#include <stdint.h>

/* A destination is identified by the hashes of an exchange and of a routing key in it. */
struct destination {
	uint64_t exchange, routing_key;
};

struct destinations {
	struct destination_entry *entries; /* The hash table is owned, and NULL while empty. */
};

/* A refusal holds for less than the shortest delay of a message, so each retry asks the broker. */
enum { DESTINATION_REFUSED_MS = 500 };

enum sending { SEND_TOGETHER, SEND_ALONE, SEND_NOT };

/* Decides how to send a message whose last failure had the cause `last`.  With SEND_NOT, *ret_error
 * is the error of the destination, which is valid until d changes. */
enum sending destinations_choose(const struct destinations *d, struct destination to,
	enum refusal_cause last, uint64_t now_ms, const char **ret_error);

/* Records that a message was sent alone, and that the broker has left the channel open. */
void destinations_note_taken(struct destinations *d, struct destination to);
/* Records that the broker has closed the channel because of a message for this destination. */
void destinations_note_refused(
	struct destinations *d, struct destination to, const char *error, uint64_t now_ms);

/* Forgets all destinations.  d may be used again. */
void destinations_done(struct destinations *d);

#endif
