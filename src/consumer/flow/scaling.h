/* SPDX-License-Identifier: MIT */
/* Decides how many workers a consumer wants.  In a backlog it tries more, or fewer, and keeps the
 * number with the better rate.  It tries no more while they wait for locks, and adds one when all
 * are stuck with slow messages.  Pure: data in, decisions out. */
#ifndef INBOXD_CONSUMER_FLOW_SCALING_H
#define INBOXD_CONSUMER_FLOW_SCALING_H

#include <stdbool.h>
#include <stdint.h>

struct scaling_facts {
	uint64_t now_us;
	uint32_t ready;    /* Counts the workers that can work. */
	uint32_t working;  /* Counts the tasks and calls that are running. */
	uint32_t locked;   /* Counts the workers that wait for a lock. */
	bool is_saturated; /* Work waits, and no worker can take it. */
};

/* Sums up a time in which the number of ready workers has not changed. */
struct scaling_period {
	uint64_t since_us;
	uint64_t saturated_us, working_us,
		locked_us;                /* These integrate the facts over that time. */
	uint64_t ended;                   /* Counts all messages that were done in the period. */
	uint64_t tasks, done, tasks_us;   /* Only tasks that have begun in the period count. */
	double us_us, us_done, done_done; /* These sums of products give the error of the rate. */
};

struct scaling {
	uint32_t least, most, calls_each;
	uint32_t wanted;
	struct scaling_facts last;
	struct scaling_period period;
	struct scaling_point {
		uint32_t workers; /* Is 0 unless another number is being tried. */
		uint64_t tasks;
		double rate, variance; /* The variance is relative. */
		double locked; /* This share of the workers beyond the first waits for locks. */
	} before;
	double kept_rate; /* Is that of the number that the last failed experiment has confirmed. */
	bool tries_fewer; /* The next experiment goes down. */
	bool is_near;     /* An experiment has failed, so the next steps are smaller. */
	uint64_t rest_us; /* Grows with each experiment that fails. */
	uint64_t try_at_us; /* No experiment begins earlier. */
	uint64_t usual_us;  /* Is the moving average of the tasks' durations. */
	uint64_t moved_us;  /* Says when a task has last begun or ended, or none has run. */
	uint32_t stalls;    /* Counts the workers that were added since a task has ended. */
	uint64_t needed_us; /* Says when all workers were last needed. */
};

void scaling_init(struct scaling *s, uint32_t least, uint32_t most, uint32_t calls_each);
/* Notes that a task or a call has ended, and how many of its messages are done. */
void scaling_note(struct scaling *s, uint64_t since_us, uint64_t now_us, uint32_t done);
/* Returns the number of workers.  Must be called whenever the facts change. */
uint32_t scaling_decide(struct scaling *s, const struct scaling_facts *f);

#endif
