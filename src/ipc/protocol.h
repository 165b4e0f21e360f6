/* SPDX-License-Identifier: MIT */
/* The frames between consumer and worker.  Pure.
 *
 * The consumer gives a worker one command at a time.  Each command gets exactly one answer,
 * whatever happens to the database meanwhile, except TO_ORIGIN, TO_PARK_PIECE and TO_PARK_ABORT.
 * FROM_READY and FROM_DOWN may come at any time; they only say whether further work makes sense.
 * With `concurrency`, calls outlast the command that has begun them.  FROM_CALLS, FROM_RETRY_CALL
 * and FROM_HELD_BACK then come at any time, too. */
#ifndef INBOXD_IPC_PROTOCOL_H
#define INBOXD_IPC_PROTOCOL_H

#include "base/buf.h"
#include "ipc/outcome.h"
#include "ipc/reasons.h"
#include "message/order.h"

/* How a worker runs the messages of one frame TO_BATCH. */
enum batching {
	BATCHING_TOGETHER, /* in one transaction */
	BATCHING_SERIES,   /* one after another, a transaction each; one wait for the disk */
	BATCHING_NONE,     /* the frame may hold one message only */
};

/* Describes the next frame TO_BATCH that suits a worker; see worker/batch/size.c. */
struct batch_wish {
	enum batching batching;
	uint32_t size;
};

/* consumer -> worker; ipc/frames.h has the payloads */
enum command_type {
	TO_ORIGIN = 1, /* the first frame; sent again when the broker is reached, or another one */
	TO_BATCH,      /* run the items; answered by one FROM_OUTCOMES */
	TO_PARK,       /* park the item without running it; FROM_OUTCOMES */
	TO_PARK_BEGIN, /* the same, but the body follows; FROM_OUTCOMES comes after the end */
	TO_PARK_PIECE, /* a piece of the body */
	TO_PARK_END,   /* the body is complete */
	TO_PARK_ABORT, /* the delivery is void: forget it; no answer */
	TO_RETRY,      /* run due messages, up to a lane; answered by FROM_SUMMARY */
	TO_CRASHED,    /* count the crash of a retry; answered by FROM_SUMMARY */
	TO_SUMMARIZE,  /* readmit some messages; answered by FROM_SUMMARY */
	TO_CALLS,      /* begin calls; answered by FROM_CALLING, and each item in FROM_CALLS */
};

/* worker -> consumer */
enum notice_type {
	FROM_READY = 64, /* the worker is connected, registered, and its handler is open */
	FROM_DOWN,       /* the worker cannot work now; it tries again */
	FROM_OUTCOMES,   /* one entry for each item of the command */
	FROM_TAKEN,      /* the worker runs these retries now */
	/* Its outcome is _DONE, the work of the retry is committed; _PARKED, it ran without that,
	 * or the crash was counted; _AGAIN, no message is due or nothing could be done now;
	 * _CRASHED, the retry has ended the session, and the crash is still to be counted;
	 * _CONFLICT, a batch of retries had one; _BUSY, nothing was taken, but more may be due. */
	FROM_SUMMARY,
	FROM_PAUSE,      /* before FROM_DOWN, if the handler does not open */
	FROM_OFFSET,     /* the position in a stream; comes before each summary */
	FROM_LEAVING,    /* comes before an answer: the worker ends after that answer */
	FROM_HELD_BACK,  /* comes before an answer: see hold_back in inboxd/handler.h */
	FROM_AT_RISK,    /* before FROM_READY: see inbox_last_deliveries */
	FROM_START,      /* before FROM_OFFSET: see inbox_begin_stream */
	FROM_CALLING,    /* the worker takes the next command */
	FROM_CALLS,      /* as FROM_OUTCOMES, for items of any TO_CALLS */
	FROM_RETRY_CALL, /* after FROM_RETRY_BEGUN: the outcome of the retry, as in FROM_SUMMARY */
	FROM_DELAYED,    /* the outcome of a delayed message, as of a delivery; before its answer */
	FROM_RETRY_BEGUN, /* a retry goes on as a call; before the answer OUTCOME_CALLING */
	FROM_GROUP_HELD,  /* in place of FROM_HELD_BACK: one group is held back */
	FROM_UNSTARTED,   /* as FROM_OUTCOMES and before it, for items that it will not have */
	FROM_LEASE,       /* before FROM_SUMMARY: whether the queue is leased */
};

enum summary_flag {
	SUMMARY_NEVER_RUN = 1,      /* a message that is due was parked before its first attempt */
	SUMMARY_READMIT = 2,        /* messages of other rules are to be read again */
	SUMMARY_OTHER_RULES = 4,    /* nothing may run while there are messages of other rules */
	SUMMARY_LATE_ELSEWHERE = 8, /* the oldest due message is left to another daemon */
	SUMMARY_GAP_HOLDS_PARKED = 16, /* see enum gap_hold */
	SUMMARY_GAP_HOLDS_ALL = 32,
	SUMMARY_GAP_HOLDS_SOME = 64,
};

/* Asks for the lease of the queue; see consumer/broker/standby.h. */
struct lease_request {
	int64_t token; /* 0: nothing is asked */
	uint32_t ms;   /* 0: the lease ends; otherwise FROM_LEASE answers */
};

/* See the function need_to_readmit in sql/. */
enum readmit { READMIT_NONE, READMIT_BESIDE, READMIT_FORBIDDEN, READMIT_ON_DEMAND, READMIT_FIRST };

static inline bool readmit_is_due(enum readmit r)
{
	return r == READMIT_BESIDE || r == READMIT_FIRST;
}

/* The column parked.lane.  The last two are delayed messages before their first attempt. */
enum lane {
	LANE_URGENT, /* an operator has retried it */
	LANE_RETRY,
	LANE_AWAITED, /* the breaker holds it back */
	LANE_DELAYED, /* and so does parked.max */
};

#define PARKED_UNKNOWN UINT32_MAX /* the database did not answer */
#define PARKED_NOT_COUNTED (UINT32_MAX - 1)

/* A delivery, as the consumer knows it. */
struct delivery_ref {
	uint32_t generation; /* of connection and channel: older ones are void */
	uint64_t tag;
};

/* How long a message waits after so many sessions were lost while it ran alone.  The first loss may
 * have any cause, so it costs no time. */
uint64_t loss_delay_ms(uint32_t losses);
/* A parked message that was busy, or has waited too long for a lock, waits at most so long. */
enum { RETRY_BUSY_CAP_MS = 30000 };

enum item_flag {
	ITEM_ALONE = 1,      /* runs alone: a failure uses an attempt */
	ITEM_CONCURRENT = 2, /* a copy was in this process: a duplicate counts as concurrent */
	ITEM_NEAR_LIMIT = 4, /* a quorum queue would soon drop it: it is parked before it runs */
	ITEM_OF_STREAM = 8,  /* it has offsets */
	ITEM_RESUMED = 16, /* among the first from a stream: a daemon may have ended while it ran */
	ITEM_SOLO = 32,    /* with `concurrency`: it runs as without, and no call beside it */
	ITEM_OFTEN_BUSY = 64, /* it has met locks for a second, as with NOWAIT */
	ITEM_REFUSED = 128,   /* the other side was busy for it twice: the next time it is parked */
};

struct item {
	struct delivery_ref ref;
	uint8_t flags;
	uint16_t crashes;        /* runs of this delivery that ended with their worker */
	uint16_t losses;         /* sessions that were lost while it ran alone, uncharged so far */
	uint64_t received_at_us; /* by clock_us; 0: it has just arrived, or is a retry */
	struct bytes key;        /* empty: none */
	struct offsets offsets;
	struct message message;
};

/* An item is its head, the message as message_decode reads it, and the key. */
void item_encode_head(struct buf *out, const struct item *item);
bool item_decode(struct reader *r, struct item *ret);

void ref_encode(struct buf *out, const struct delivery_ref *ref);
struct delivery_ref ref_decode(struct reader *r);

/* u16 size and bytes. */
void short_encode(struct buf *out, struct bytes b);
struct bytes short_decode(struct reader *r);

#endif
