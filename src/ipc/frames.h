/* SPDX-License-Identifier: MIT */
/* The payloads of the frames that ipc/protocol.h lists.  A consumer sends commands, and a worker
 * sends notices.  Decoded texts and bytes point into the frame. */
#ifndef INBOXD_IPC_FRAMES_H
#define INBOXD_IPC_FRAMES_H

#include "ipc/channel.h"
#include "ipc/protocol.h"

/* Names one run of a parked message.  The token changes whenever a worker takes the row.  With
 * RETRY_BATCH as parked_id, the token is the id of a batch of parked messages. */
enum { RETRY_BATCH = -1 };
struct retry_ref {
	int64_t parked_id, token;
};

/* The comment of a member names the frames that carry the member. */
struct command {
	enum command_type type;
	union {
		struct {
			const char *cluster, *places, *vhost;
		} origin; /* TO_ORIGIN */
		struct {
			uint32_t n;
			struct bytes items;
		} batch; /* TO_BATCH, TO_CALLS */
		struct {
			enum park_reason reason;
			struct bytes detail, item;
			/* Holds the backtrace, the output and the earlier failure of a crash, by
			 * short_encode. */
			struct bytes report;
		} park;             /* TO_PARK, TO_PARK_BEGIN */
		struct bytes piece; /* TO_PARK_PIECE */
		struct {
			enum lane last_lane;
			uint32_t most;
		} retry; /* TO_RETRY */
		struct {
			struct retry_ref retry;
			bool timed_out;
			struct bytes detail, report;
		} crashed; /* TO_CRASHED */
		struct {
			bool has_deliveries;
			uint64_t wake_ms; /* See inbox_wake_failed. */
			struct lease_request lease;
		} summarize; /* TO_SUMMARIZE */
	};
};

/* Holds what the database says about the parked messages and the pause of a consumer. */
struct summary {
	uint64_t next_due_ms; /* Gives the time until the next retry, or UINT64_MAX for none. */
	uint32_t parked; /* Counts parked messages, or is PARKED_NOT_COUNTED or PARKED_UNKNOWN. */
	uint8_t flags;   /* The flags are bits of enum summary_flag. */
	uint32_t late_s; /* Says how long the oldest due message has been due. */
	struct bytes pause; /* Says who paused the consumer and why, or is empty. */
	int64_t resumed_at; /* Changes with each inboxctl resume. */
};

struct notice {
	enum notice_type type;
	union {
		struct {
			struct batch_wish wish;
			struct summary summary;
		} ready; /* FROM_READY */
		struct {
			enum rc rc;
			bool is_vague;
			struct bytes text;
		} down; /* FROM_DOWN */
		struct {
			uint32_t n;
			uint64_t next_due_ms;
			struct batch_wish wish;
			struct bytes entries;
		} outcomes; /* FROM_OUTCOMES, FROM_CALLS, FROM_UNSTARTED */
		struct {
			struct retry_ref retry;
			enum lane lane;
			uint32_t n;
		} taken; /* FROM_TAKEN */
		struct {
			enum outcome outcome;
			struct summary summary;
		} answer;                 /* FROM_SUMMARY */
		struct bytes pause;       /* FROM_PAUSE */
		struct position position; /* FROM_OFFSET */
		struct {
			uint64_t least_ms;
			bool is_repeated; /* The message or group was refused before. */
			struct bytes reason;
		} held_back;               /* FROM_HELD_BACK, FROM_GROUP_HELD */
		struct stream_start start; /* FROM_START */
		struct {
			struct retry_ref retry;
			enum outcome outcome;
		} retry_call;         /* FROM_RETRY_BEGUN, FROM_RETRY_CALL */
		enum outcome delayed; /* FROM_DELAYED */
		uint32_t deliveries;  /* FROM_AT_RISK */
		bool is_leased;       /* FROM_LEASE */
	};
};

/* Each encoder adds a whole frame to the channel, and returns the position of the frame.  To save a
 * copy, a caller can leave items or entries empty, append them to channel->out, and then call
 * channel_end with that position. */
size_t command_encode(struct channel *channel, struct command m);
size_t notice_encode(struct channel *channel, struct notice m);
/* Replaces channel_end for a batch whose number of items was not known at first. */
void command_end_batch(struct channel *channel, size_t at, uint32_t n);

/* Each decoder returns false if the frame has an unknown type or the wrong size, or a value is out
 * of range.  Items are checked later, when item_decode reads them. */
bool command_decode(const struct frame *f, struct command *ret) MUST_CHECK;
bool notice_decode(const struct frame *f, struct notice *ret) MUST_CHECK;

/* Is one of outcomes.entries.  Its last byte has the outcome, and above that the enum parked_as.
 * An unknown outcome is read as OUTCOME_AGAIN. */
struct outcome_entry {
	struct delivery_ref ref;
	enum outcome outcome;
	enum parked_as as;
	uint16_t route; /* Holds a stats_route_number. */
};
enum { OUTCOME_BITS = 6 };
_Static_assert(OUTCOME_COUNT < 1 << OUTCOME_BITS, "an outcome does not fit into its entry");

static inline void outcome_entry_encode(struct buf *out, struct outcome_entry e)
{
	ref_encode(out, &e.ref);
	buf_add_u16(out, e.route);
	buf_add_byte(out, (uint8_t)(e.outcome | e.as << OUTCOME_BITS));
}

static inline struct outcome_entry outcome_entry_decode(struct reader *r)
{
	struct outcome_entry e = {.ref = ref_decode(r)};
	e.route = reader_u16(r);
	const uint8_t byte = reader_u8(r), v = byte & ((1 << OUTCOME_BITS) - 1);
	e.as = (enum parked_as)(byte >> OUTCOME_BITS);
	e.outcome = v < OUTCOME_COUNT && !r->bad ? (enum outcome)v : OUTCOME_AGAIN;
	return e;
}

#endif
