/* SPDX-License-Identifier: MIT */
/* Redelivered messages.  If a message ends the whole daemon, no process is left to count that.  So
 * attempts of redelivered messages are counted before they begin, and a message that was running
 * when daemons ended runs alone. */
#ifndef INBOXD_WORKER_REDELIVERED_H
#define INBOXD_WORKER_REDELIVERED_H

#include "stats/stats.h"
#include "message/message.h"

struct job;
struct worker;

/* Before the messages of a frame run: counts the redelivered ones.  What may not run now is left
 * out and has its outcome.  redelivered_end is due in any case. */
void redelivered_begin(struct worker *w, struct job **jobs, size_t n);
void redelivered_end(struct worker *w, struct job **jobs, size_t n);
/* After the last command: if the consumer was stopped in good order, takes back what was counted
 * for unfinished messages. */
void redelivered_take_back(struct worker *w);
/* One life of the consumer's process, in which a message is counted once. */
int64_t redelivered_life(struct stats *s, const char *consumer);

/* Before any handler runs, and after it.  False: another worker runs alone now. */
bool running_begin(struct worker *w);
void running_end(struct worker *w);
/* What runs now was counted, so a stop that kills this worker must take that back. */
void running_is_counted(struct worker *w);
/* Between the two: lets no other worker begin, and waits until those that run have ended.  False:
 * not now. */
bool running_alone(struct worker *w, struct bytes key, const struct message *m, uint32_t attempt);

#endif
