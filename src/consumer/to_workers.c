/* SPDX-License-Identifier: MIT */
/* Gives free workers the tasks that tasks_next chooses. */
#include "consumer/internal.h"

#include "base/fault.h"

/* In a batch, messages of one entity stay together, so that other entities are left for other
 * workers.  Calls run side by side, so they take only the oldest message of an entity.  Messages
 * near the delivery limit have batches of their own: their acks must not wait for a handler. */
static void give_batch(struct consumer *c, struct worker_process *p, const struct assignment *a)
{
	struct delivery *d = a->first;
	uint64_t bytes = 0;
	const bool is_calls = a->task == TASK_CALLS;
	const uint8_t apart = ITEM_NEAR_LIMIT | (is_calls ? ITEM_SOLO : ITEM_ALONE);
	const uint8_t near_limit = d->flags & ITEM_NEAR_LIMIT;
	workers_begin_batch(p, a->task);
	do {
		const struct item item = window_item(&c->window, d);
		bytes += d->item.size;
		workers_add_item(p, &item, buf_bytes(&d->item));
		window_take(&c->window, d);
		d = is_calls ? NULL : window_follower(d);
		d = d != NULL ? d : c->window.ready;
	} while (d != NULL && p->n_deliveries < a->limit && !d->must_park &&
		(d->flags & apart) == near_limit && bytes + d->item.size <= c->config->batch_bytes);
	workers_end_batch(p);
}

static void give_parking(struct consumer *c, struct worker_process *p, struct delivery *d)
{
	const struct item item = window_item(&c->window, d);
	workers_park(p, &item, buf_bytes(&d->item), d->park_reason, d->park_detail,
		d->park_report != NULL ? *d->park_report : bytes_of(NULL, 0));
	window_take(&c->window, d);
	if (d->is_large)
		large_begin(&c->large, p);
}

static void give_summary(struct consumer *c, struct worker_process *p, uint64_t now_ms)
{
	enum { REPORT_MS = 5000 }; /* A message is parked some time before its outcome arrives. */
	const uint64_t since_ms = c->limits.wake_since_ms;
	const struct lease_request lease = workers_count(&c->workers).summarizing == 0
		? standby_take_request(&c->standby, &c->connection, now_ms)
		: (struct lease_request){0};
	workers_summarize(
		p, c->window.n_held != 0, since_ms != 0 ? now_ms - since_ms + REPORT_MS : 0, lease);
	c->limits.wake_since_ms = 0;
}

static void give_task(struct consumer *c, struct worker_process *p)
{
	const struct task_facts facts = task_facts_of(c, p);
	const struct assignment a = tasks_next(&c->tasks, &facts);
	switch (a.task) {
	case TASK_NONE:
		return;
	case TASK_BATCH:
	case TASK_CALLS:
		limits_note_delivery_task(&c->limits);
		give_batch(c, p, &a);
		break;
	case TASK_PARK:
		limits_note_delivery_task(&c->limits);
		give_parking(c, p, a.first);
		break;
	case TASK_RETRY:
		workers_retry(p, facts.limit.last_lane, a.limit);
		break;
	case TASK_CRASH:
		workers_count_crash(p, a.crash);
		break;
	case TASK_SUMMARY:
		give_summary(c, p, facts.now_ms);
		break;
	}
	if (a.runs_handler)
		rate_limit_take(&c->limits.rate_limit, p,
			a.task == TASK_RETRY ? 1 : p->n_deliveries, facts.exact_us);
	workers_send(p);
	FAULT("work-sent");
}

uint64_t to_workers_give_tasks(struct consumer *c, uint64_t now_ms)
{
	uint64_t next = window_wake(&c->window, now_ms);
	for (uint32_t i = 0; i < c->workers.n; i++) {
		struct worker_process *p = &c->workers.all[i];
		workers_send_origin(p, c->connection.origin_number, &c->connection.origin);
		if (workers_is_free(p) && !p->must_leave)
			give_task(c, p);
		else if (workers_is_free(p) && p->calls.n == 0)
			workers_dismiss(p);
	}
	const bool has_free = workers_count(&c->workers).free != 0;
	/* The youngest message loses no place if it queues for its lock again. */
	const struct worker_process *youngest = workers_youngest(&c->workers);
	stats_set(c->slot, STATS_needed_worker,
		!has_free && tasks_need_worker(&c->window, workers_last_tag(youngest))
			? youngest->index + 1
			: 0);
	return has_free ? earlier(next, tasks_next_ms(&c->tasks, now_ms)) : next;
}
