/* SPDX-License-Identifier: MIT */
/* Decides how many workers a consumer wants.  In a backlog it tries more, or fewer, and keeps the
 * number with the better rate.  Pure: data in, decisions out. */
#ifndef INBOXD_CONSUMER_FLOW_SCALING_H
#define INBOXD_CONSUMER_FLOW_SCALING_H

#include <stdbool.h>
#include <stdint.h>

struct scaling_facts {
	uint64_t now_us;
	uint32_t ready;    /* Counts the workers that can work. */
	uint32_t working;  /* Counts the tasks and calls that are running. */
	bool is_saturated; /* Work waits, and no worker can take it. */
};

/* Sums up a time in which the number of ready workers has not changed. */
struct scaling_period {
	uint64_t since_us;
	uint64_t saturated_us, working_us; /* These integrate the facts over that time. */
	uint64_t tasks, done, tasks_us;    /* Only tasks that have begun in the period count. */
};

struct scaling {
	uint32_t least, most, calls_each;
	uint32_t wanted;
	struct scaling_facts last;
	struct scaling_period period;
	struct scaling_point {
		uint32_t workers; /* Is 0 unless another number is being tried. */
		double rate;
	} before;
	double kept_rate; /* Is that of the number that the last failed experiment has confirmed. */
	bool tries_fewer; /* The next experiment goes down. */
	bool is_near;     /* An experiment has failed, so the next steps are smaller. */
	uint64_t rest_us; /* Grows with each experiment that fails. */
	uint64_t try_at_us; /* No experiment begins earlier. */
	uint64_t needed_us; /* Says when all workers were last needed. */
};

void scaling_init(struct scaling *s, uint32_t least, uint32_t most, uint32_t calls_each);
/* Notes that a task or a call has ended, and how many of its messages are done. */
void scaling_note(struct scaling *s, uint64_t since_us, uint64_t now_us, uint32_t done);
/* Returns the number of workers.  Must be called whenever the facts change. */
uint32_t scaling_decide(struct scaling *s, const struct scaling_facts *f);

#endif
