/* SPDX-License-Identifier: MIT */
/* A transaction needs its jobs side by side, so they move between calls and arrays. */
#include "worker/call.h"

#include <stdlib.h>
#include <utlist.h>

enum { MEMORY_PART = 4 }; /* a handler has its own copy of each body */

bool calls_are_large(const struct calls *all, const struct config_consumer *c)
{
	return all->bytes > c->memory_max / MEMORY_PART;
}

void calls_add(struct calls *all, struct call *take)
{
	all->n++;
	all->bytes += take->bytes;
}

void calls_remove(struct calls *all, struct job *job)
{
	struct call *c = job->call;
	all->n--;
	all->bytes -= c->bytes;
	job_done(job);
	buf_done(&c->item);
	due_done(&c->due);
	buf_done(&c->lease.key);
	effect_clear(&c->lease.effect);
	host_call_done(&c->host);
	free(c);
}

/* A copy comes beside its original after the connection to the broker was lost. */
static bool differs_from_all(const struct job *job, const struct job *others, size_t n)
{
	for (const struct job *other = others; other < others + n; other++)
		if (bytes_equal(other->item.key, job->item.key) ||
			(job->entity != NULL &&
				bytes_equal(buf_bytes(&other->own_entity.name),
					buf_bytes(&job->own_entity.name))))
			return false;
	return true;
}

struct job *calls_lend(struct call **queue, size_t most, call_fits_fn *fits, size_t *ret_n)
{
	struct call *first = *queue, *c, *next;
	size_t n = 0, n_queued;
	DL_COUNT(first, c, n_queued);
	most = fits != NULL && first->job.parked != 0 ? 1 : most < n_queued ? most : n_queued;
	struct job *jobs = xmalloc(most * sizeof *jobs);
	for (c = first; c != NULL && n < most; c = next) {
		next = c->next;
		if (c != first && fits != NULL &&
			(c->job.parked != 0 || !fits(first, c) ||
				!differs_from_all(&c->job, jobs, n)))
			continue;
		DL_DELETE(*queue, c);
		job_move(&jobs[n++], &c->job);
	}
	*ret_n = n;
	return jobs;
}

struct call *call_put(struct job *take, struct call **queue)
{
	struct call *c = take->call;
	if (take != &c->job)
		job_move(&c->job, take);
	if (queue != NULL)
		DL_APPEND(*queue, c);
	return c;
}
