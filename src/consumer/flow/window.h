/* SPDX-License-Identifier: MIT */
/* The deliveries that a consumer holds: which may run, which wait, and how to settle them.  Pure:
 * no clock, no I/O.
 *
 * Delivery tags of a channel are 1, 2, 3, …  A new connection begins a new generation: the window
 * is empty, and window_find returns NULL for deliveries of earlier generations. */
#ifndef INBOXD_CONSUMER_FLOW_WINDOW_H
#define INBOXD_CONSUMER_FLOW_WINDOW_H

#include "ipc/protocol.h"
#include "message/key.h"

#include <uthash.h>

enum delivery_state {
	DELIVERY_READY,   /* may be given to a worker */
	DELIVERY_BEHIND,  /* an older delivery with its key or entity is not settled yet */
	DELIVERY_RUNNING, /* a worker has it */
	DELIVERY_DELAYED, /* until wait_until_ms; then it is ready again, or given back */
	DELIVERY_DECIDED, /* its ack or nack is still to be sent */
};

enum settlement { SETTLEMENT_ACK, SETTLEMENT_NACK };

/* The deliveries of an entity that are not settled, oldest first. */
struct sequence {
	struct delivery *first;
	UT_hash_handle hh; /* in by_entity */
	uint8_t entity[];
};

struct delivery {
	uint64_t tag;
	enum delivery_state state;
	enum settlement settlement;
	uint8_t flags;      /* enum item_flag */
	bool must_park;     /* not to be run: park_reason says why */
	bool is_large;      /* its body goes to a worker piece by piece, and is not in item */
	bool may_run_again; /* It runs again if the worker that is to park it decides so. */
	bool had_death;     /* its worker has ended while it was in flight */
	bool had_conflict;  /* its batch had one with another transaction */
	bool is_copy;       /* an older delivery with its key is not settled */
	enum outcome busy_outcome; /* the last one that busy_times has counted */
	enum park_reason park_reason;
	char *park_detail;         /* owned; NULL: none */
	struct bytes *park_report; /* likewise; of the crash that it is parked for */
	uint16_t crashes;
	uint16_t losses;     /* sessions lost while it ran alone, not counted as crashes so far */
	uint8_t refusals;    /* outcomes OUTCOME_REFUSED */
	uint32_t busy_times; /* outcomes OUTCOME_BUSY in a row */
	uint64_t busy_since_ms;
	uint64_t wait_until_ms;
	uint64_t received_at_us;
	uint64_t settled_at_ms;
	uint64_t entry;   /* Its ack waits until the journal has this entry. */
	struct buf item;  /* the encoded message (message/message.h), followed by its key */
	struct bytes key; /* points into item; empty: none */
	struct delivery *next, *prev;     /* in ready, waiting or settled */
	struct delivery *copy;            /* the next younger delivery with the same key */
	struct delivery *last_copy;       /* of the oldest with a key: the youngest, or itself */
	struct sequence *sequence;        /* NULL: it has no entity */
	struct delivery *younger, *older; /* in that */
	struct offsets offsets;
	UT_hash_handle hh; /* in by_key */
	UT_hash_handle tag_hh;
};

struct window {
	const struct key_rule *fingerprint;
	uint32_t generation;
	struct delivery *by_tag; /* all, in order of tag (uthash keeps the order of insertion) */
	uint64_t next_tag;       /* of the next delivery */
	struct delivery *ready;  /* in order of tag (utlist: ready->prev is the last one) */
	struct delivery *waiting;
	struct delivery *settled; /* nacks first, then in the order in which they were settled */
	struct delivery *by_key;  /* for each key the oldest delivery that is not settled */
	struct sequence *by_entity;
	size_t n_held; /* not settled */
	size_t n_ready;
	size_t n_running;
	size_t n_decided;
	size_t n_near_limit; /* not settled, with ITEM_NEAR_LIMIT */
	size_t n_returning;  /* waiting, to be given back then */
	uint64_t bytes;      /* of all items */
	/* With a journal, the caller sets `entry` before an outcome that settles a delivery, and
	 * `confirmed` as the broker answers.  Otherwise both are 0. */
	uint64_t entry, confirmed;
};

/* fingerprint must outlive the window.  NULL: each copy of a message goes to a worker. */
void window_init(struct window *w, const struct key_rule *fingerprint);
void window_done(struct window *w);

/* Forgets all deliveries and begins another generation: the connection was lost. */
void window_reset(struct window *w, uint32_t generation);

/* Adds the delivery with the tag next_tag.  take_item: the encoded message, followed by key_size
 * bytes of key (0: it has none). */
struct delivery *window_add(
	struct window *w, struct buf *take_item, size_t key_size, uint8_t flags);
/* The same for a message that must be parked without running. */
struct delivery *window_add_parking(
	struct window *w, struct buf *take_item, enum park_reason reason, const char *detail);

/* The queue would soon drop the delivery that was added last.  It is parked before anything runs,
 * and so are the older ones, which it must not overtake. */
void window_mark_near_limit(struct window *w, struct delivery *d);

/* The delivery that was added last must not run before older ones of this entity. */
void window_keep_order(struct window *w, struct delivery *d, struct bytes entity);
/* The next delivery of d's entity, if it may run behind d in the same batch; or NULL. */
struct delivery *window_follower(const struct delivery *d);

/* NULL: void, or settled and forgotten. */
struct delivery *window_find(const struct window *w, const struct delivery_ref *ref);
struct delivery_ref window_ref(const struct window *w, const struct delivery *d);
/* What a worker is told of the delivery, besides the message. */
static inline struct item window_item(const struct window *w, const struct delivery *d)
{
	return (struct item){
		.ref = window_ref(w, d),
		.flags = d->flags,
		.crashes = d->crashes,
		.received_at_us = d->received_at_us,
		.losses = d->losses,
		.key = d->key,
		.offsets = d->offsets,
	};
}

void window_take(struct window *w, struct delivery *d); /* READY or a follower -> RUNNING */

/* Notes the outcome of a running delivery.  cause: of OUTCOME_CRASHED; NULL: unknown.  Returns how
 * many copies of it with the same content were settled too, because the work is committed. */
size_t window_outcome(
	struct window *w, struct delivery *d, enum outcome v, const char *cause, uint64_t now_ms);

/* The running delivery was alone in its worker, and its handler has ended the worker. */
void window_crashed(
	struct window *w, struct delivery *d, enum park_reason reason, const char *detail);
/* The same, but the message had failed before.  That is no crash of the message, and the worker
 * that is to park it decides by that failure. */
void window_failed_and_crashed(
	struct window *w, struct delivery *d, enum park_reason reason, const char *detail);

/* The running delivery was in flight, and its worker has ended.  It runs again beside others, and
 * after the second time without them. */
void window_call_lost(struct window *w, struct delivery *d);

/* Keeps a running delivery until until_ms, and then gives it back to the broker. */
void window_give_back(struct window *w, struct delivery *d, uint64_t until_ms);

/* Whether there is a message that the queue would soon drop, and that is not parked yet. */
bool window_has_near_limit(const struct window *w);

/* Whether an older delivery waits to run again, because its session was lost or its key or rows
 * are locked.  To keep the queue's order, d must wait for it.  All busy keys together count only
 * for as long as a server needs to notice that the session of a dead worker has ended. */
bool window_is_held_up(const struct window *w, const struct delivery *d);

/* How many older deliveries wait to run again because of a lock. */
size_t window_count_locked(const struct window *w, const struct delivery *d);

/* Ends the waits that are over; returns when the next one ends, UINT64_MAX if there is none. */
uint64_t window_wake(struct window *w, uint64_t now_ms);

/* How long a single ack should wait to become part of a multiple one. */
uint64_t window_ack_hold_ms(const struct window *w, uint32_t prefetch);

/* The next ack or nack to send.  One ack with *ret_multiple settles the oldest deliveries
 * up to the first that is not done; others are acknowledged singly after hold_ms.  False: none for
 * now; then *ret_wait_ms says when to ask again, UINT64_MAX: after the next outcome. */
bool window_next_settlement(struct window *w, uint64_t now_ms, uint64_t hold_ms,
	enum settlement *ret, uint64_t *ret_tag, bool *ret_multiple, uint64_t *ret_wait_ms);

/* How long a delivery waits whose key was busy so many times in a row: 10 ms, doubled up to 5 s. */
uint64_t window_busy_delay_ms(uint32_t times);

#endif
