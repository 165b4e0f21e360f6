/* SPDX-License-Identifier: MIT */
/* The worker processes of a consumer: their states, their tasks, and the frames that are sent to
 * them and read from them (ipc/protocol.h). */
#ifndef INBOXD_CONSUMER_WORKERS_WORKERS_H
#define INBOXD_CONSUMER_WORKERS_WORKERS_H

#include "stats/stats.h"
#include "base/watch.h"
#include "ipc/frames.h"
#include "mq/mq.h"

/* ---- in_flight.c ----------------------------------------------------------------------------- */

/* With `concurrency`, a worker has calls that outlast its task.  The set begins as {0}. */
struct in_flight {
	struct in_flight_call *oldest; /* The set owns its calls. */
	uint32_t n, n_retries;
	size_t bytes;
};

void in_flight_add(
	struct in_flight *f, const struct delivery_ref *ref, size_t bytes, uint64_t now_us);
void in_flight_add_retry(struct in_flight *f, int64_t token, uint64_t now_us);
/* Returns when the call began, or 0 if the call was not in flight. */
uint64_t in_flight_remove(struct in_flight *f, const struct delivery_ref *ref);
void in_flight_remove_retry(struct in_flight *f, int64_t token);
/* Removes the oldest delivery and all retries before it.  Returns false if no delivery is left. */
bool in_flight_take(struct in_flight *f, struct delivery_ref *ret);

/* ---- workers.c ------------------------------------------------------------------------------- */

enum task {
	TASK_NONE,
	TASK_BATCH,
	TASK_PARK,
	TASK_RETRY,
	TASK_CRASH,   /* counts the crash of a retry */
	TASK_SUMMARY, /* asks the database for parked messages and for a pause */
	TASK_CALLS,   /* begins the calls of deliveries */
};

/* A retry that ended its worker or its session.  A worker must count that in the database, which is
 * possible once the server has ended that session, since the session holds the key. */
struct crash {
	struct retry_ref retry;
	bool timed_out;
	char detail[128];
	uint64_t at_ms;
	uint64_t count_at_ms; /* UINT64_MAX: a worker is counting it */
	struct crash *next;
	size_t report_size;
	uint8_t report[];
};

struct worker_process {
	uint32_t index;
	uint32_t life;          /* how often the supervisor has started it */
	bool is_alive;          /* its channel is open */
	bool is_ready;          /* it is connected to the database and takes work */
	uint32_t origin_number; /* of the origin that it was sent last; 0: none */
	uint32_t ready_life;    /* the last life in which it became ready, */
	uint32_t down_life;     /* and in which it said why it is not */
	bool must_leave;        /* it gets no further task */
	struct batch_wish wish;
	struct channel channel;
	size_t frame; /* position of a TO_BATCH frame that is being written */
	struct watch watch;
	enum task task;
	uint64_t since_us;               /* of the task */
	struct delivery_ref *deliveries; /* of the task; owned */
	size_t n_deliveries;
	struct retry_ref retry;       /* of TASK_RETRY; 0: it is still looking for a message */
	uint32_t n_taken;             /* messages of TASK_RETRY */
	bool is_success;              /* the task has committed work, and parked none */
	bool is_delayed;              /* that is the first attempt of a delayed message */
	struct in_flight calls;       /* those of TASK_CALLS are among them */
	struct buf report;            /* of its death; see struct command */
	struct crash *crash;          /* of TASK_CRASH; borrowed */
	char trouble[STATS_TEXT_MAX]; /* why it is not ready */
	bool is_trouble_vague;        /* see struct err */
};

struct workers {
	struct worker_process *all; /* owned */
	uint32_t n;
	struct {
		char text[STATS_TEXT_MAX];
		uint64_t at_ms;
	} logged[4]; /* the last reasons that were logged, so that none is repeated every second */
	unsigned n_logged;
};

/* max_deliveries: the most that one is given at once. */
void workers_init(struct workers *w, uint32_t n, size_t max_deliveries);
void workers_done(struct workers *w);

/* The supervisor has started a worker; take_fd is its channel. */
void workers_connect(
	struct workers *w, uint32_t index, uint32_t life, int take_fd, sd_event *event);
/* The supervisor has reaped it, and all its frames have been read. */
void workers_disconnect(struct worker_process *p);
/* NULL: no such worker, or it has been started anew since. */
struct worker_process *workers_find(struct workers *w, uint32_t index, uint32_t life);

/* Ends a worker that is free.  The supervisor starts another one. */
void workers_dismiss(struct worker_process *p);

/* Returns the tag of the task's last delivery, or 0.  A worker that waits for a lock is running
 * that one, because it has returned the later ones. */
uint64_t workers_last_tag(const struct worker_process *p);
/* Returns the busy worker with the greatest such tag. */
const struct worker_process *workers_youngest(const struct workers *w);

/* Ready, and without a task. */
bool workers_is_free(const struct worker_process *p);

struct worker_counts {
	uint32_t ready;
	uint32_t free;
	uint32_t busy;     /* with a task, ready or not */
	uint32_t several;  /* with a batch of several messages */
	uint32_t retrying; /* with a retry */
	uint32_t looking;  /* for a retry */
	uint32_t summarizing;
	uint32_t calls, retry_calls; /* in flight, in all workers */
	uint32_t starting;           /* with TASK_CALLS */
};
struct worker_counts workers_count(const struct workers *w);
/* Those with a task other than a summary, and the calls in flight. */
static inline uint32_t workers_working(const struct worker_counts *n)
{
	return n->busy - n->summarizing - n->starting + n->calls;
}
/* For how long the oldest task or call has run; 0: there is none. */
uint64_t workers_longest_task_us(const struct workers *w, uint64_t now_us);
/* Why workers cannot work; NULL: none has given a reason. */
const char *workers_trouble(const struct workers *w);

/* ---- from a worker --------------------------------------------------------------------------- */

/* Sends and reads what the channel is ready for.  At end of file the worker is dying; the
 * supervisor reports its death. */
void workers_serve(struct worker_process *p);
/* Reads what a dead worker sent before it died.  Does not wait for end of file: a child process
 * that the handler left behind may still have the other end open. */
void workers_read_rest(struct worker_process *p);
/* Reads the crash report of a dead worker into p->report.  fd may be -1. */
void workers_read_report(struct worker_process *p, int fd);
/* The next frame that was read.  False: there is none for now. */
bool workers_next_notice(struct worker_process *p, struct notice *ret);
/* FROM_DOWN: notes why the worker cannot work, and logs it once for all workers. */
void workers_note_trouble(
	struct workers *w, struct worker_process *p, const struct notice *m, uint64_t now_ms);
/* Why the worker has lost its session; NULL: it is not known. */
const char *workers_cause_of_loss(const struct worker_process *p);
/* A worker has done some work: forgets why workers could not work before. */
void workers_forget_trouble(struct workers *w);

void workers_end_task(struct worker_process *p);

/* Tells a worker where messages come from, unless it has been sent this number before. */
void workers_send_origin(struct worker_process *p, uint32_t number, const struct mq_place *origin);

/* ---- to a worker: added to the channel, sent by workers_send --------------------------------- */

/* TASK_BATCH or TASK_CALLS: begin, add each message, end.  encoded: message and key; item->message
 * is not used. */
void workers_begin_batch(struct worker_process *p, enum task task);
void workers_add_item(struct worker_process *p, const struct item *item, struct bytes encoded);
void workers_end_batch(struct worker_process *p);
/* Takes a delivery out of the task.  Returns false if the task does not have it. */
bool workers_remove_item(struct worker_process *p, const struct delivery_ref *ref);

/* The body of a large message is not in encoded: frames TO_PARK_PIECE and TO_PARK_END follow. */
void workers_park(struct worker_process *p, const struct item *item, struct bytes encoded,
	enum park_reason reason, const char *detail, struct bytes report);

void workers_summarize(struct worker_process *p, bool has_deliveries, uint64_t wake_ms,
	struct lease_request lease);
void workers_retry(struct worker_process *p, enum lane last, uint32_t most);
void workers_count_crash(struct worker_process *p, struct crash *crash);

void workers_send(struct worker_process *p);

#endif
