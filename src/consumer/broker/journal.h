/* SPDX-License-Identifier: MIT */
/* Writes each message to the consumer's journal after its outcome.  Its acknowledgement waits until
 * the broker has confirmed that, so the journal has every acknowledged message, however it has come
 * into the queue.  A thread writes over a connection of its own, because a broker with an alarm
 * reads nothing more from a connection that publishes.
 *
 * Only acknowledgements can end an alarm, so they do not wait during one.  The entries wait in
 * memory instead.  If they do not fit, or the process ends, the journal gets a hole: the witness
 * file keeps its beginning until the broker has the entry that names it. */
#ifndef INBOXD_CONSUMER_BROKER_JOURNAL_H
#define INBOXD_CONSUMER_BROKER_JOURNAL_H

#include "base/watch.h"
#include "config/config.h"
#include "ipc/protocol.h"
#include "message/journal.h"
#include "stats/stats.h"
#include "stats/witness.h"

struct journal;

/* Returns NULL if the consumer has no journal.  The other functions need one. */
struct journal *journal_begin(
	const struct config_consumer *config, struct witness *witness, sd_event *event);
/* Lets the writing begin.  The database must have accepted the broker, or a copy would write to the
 * journal of its original. */
void journal_allow(struct journal *j);
/* Returns false if the thread still waits for the broker, so that the process must end by _exit. */
bool journal_end(struct journal *j);

/* Adds a delivery whose item begins with its message, and returns the number of the entry. */
uint64_t journal_add_message(struct journal *j, const struct delivery_ref *ref, bool is_undecodable,
	enum journal_outcome outcome, struct bytes item);
/* Adds a piece of a body that the item will not have. */
void journal_add_piece(
	struct journal *j, const struct delivery_ref *ref, uint64_t offset, struct bytes piece);

struct journal_state {
	uint64_t confirmed;     /* The entries up to this number keep no acknowledgement waiting. */
	uint64_t pending_bytes; /* Counts the bytes for which acknowledgements wait. */
	char trouble[STATS_TEXT_MAX]; /* Says why acknowledgements wait, or is empty. */
};
/* Passes the new entries to the thread, and returns what that has achieved.  Each achievement wakes
 * the loop. */
void journal_step(struct journal *j, struct journal_state *ret);

#endif
