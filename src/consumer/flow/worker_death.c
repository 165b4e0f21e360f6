/* SPDX-License-Identifier: MIT */
/* Describes the death of a worker, and decides which message is to blame. */
#include "consumer/flow/flow.h"

#include <stdio.h>
#include <string.h>

/* Limits how often workers may die before the handler begins without the message being blamed. */
enum { DEATHS_NOT_CHARGED = 5 };

static bool has_failure(struct bytes report)
{
	struct reader r = reader_of(report);
	(void)short_decode(&r);
	(void)short_decode(&r);
	return short_decode(&r).size != 0;
}

struct death death_of(const struct worker_process *p, const struct control *m)
{
	struct death death = {
		.had_one = p->task == TASK_BATCH && p->n_deliveries == 1 && p->calls.n == 0,
		.handler_ran = m->handler_ran,
		.timed_out = m->timed_out,
		.follows_failure = has_failure(buf_bytes(&p->report)),
		.late_tag = m->timed_out && p->task == TASK_BATCH && p->calls.n == 0
			? m->running_tag
			: 0,
		.report = buf_bytes(&p->report),
	};
	const char *memory = m->over_memory
		? "; it held more than worker.memory_max, or than the container has left"
		: "";
	if (m->timed_out)
		(void)snprintf(death.detail, sizeof death.detail,
			"handler over its time limit of %u ms, killed", (unsigned)m->timeout_ms);
	else if (m->was_killed)
		(void)snprintf(death.detail, sizeof death.detail,
			"worker killed by signal %d (SIG%s)%s", m->status,
			sigabbrev_np(m->status) != NULL ? sigabbrev_np(m->status) : "?", memory);
	else
		(void)snprintf(death.detail, sizeof death.detail, "worker exited with code %d%s",
			m->status, memory);
	return death;
}

static void charge_crash(const struct death *death, struct window *w, struct delivery *d)
{
	const size_t size = death->report.size;
	const enum park_reason reason = death->timed_out ? PARK_TIMED_OUT : PARK_CRASHED;
	if (death->follows_failure)
		window_failed_and_crashed(w, d, reason, death->detail);
	else
		window_crashed(w, d, reason, death->detail);
	if (size == 0)
		return;
	d->park_report = xmalloc(sizeof *d->park_report + size);
	*d->park_report = bytes_of(memcpy(d->park_report + 1, death->report.data, size), size);
}

void death_charge(const struct death *death, struct window *w, struct delivery *d, uint64_t now_ms)
{
	if (!death->had_one && d->tag != death->late_tag)
		(void)window_outcome(
			w, d, death->late_tag != 0 ? OUTCOME_AGAIN : OUTCOME_ALONE, NULL, now_ms);
	else if (!death->handler_ran && d->losses < DEATHS_NOT_CHARGED)
		(void)window_outcome(w, d, OUTCOME_LOST, NULL, now_ms);
	else
		charge_crash(death, w, d);
}
