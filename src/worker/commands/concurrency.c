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

void calls_remove(struct calls *all, struct job *job)
{
	struct call *c = job->call;
	all->n--;
	all->bytes -= c->bytes;
	job_done(job);
	buf_done(&c->item);
	due_done(&c->due);
	host_call_done(&c->host);
	free(c);
	free(job);
}

/* After a lost connection to the broker, a copy may wait in the same queue as its original. */
static bool differs_from_all(const struct job *job, struct job **others, size_t n)
{
	JOBS_EACH (other, others, n)
		if (bytes_equal(other->item.key, job->item.key) ||
			(job->entity != NULL &&
				bytes_equal(buf_bytes(&other->own_entity.name),
					buf_bytes(&job->own_entity.name))))
			return false;
	return true;
}

/* Takes the first job out of a queue, and up to most - 1 others.  With `fits`, these are deliveries
 * with different keys and entities that may share a transaction.  The caller frees the array. */
struct job **calls_take(struct job **queue, size_t most, call_fits_fn *fits, size_t *ret_n)
{
	struct job *first = *queue, *job, *next;
	size_t n = 0, n_queued;
	DL_COUNT(first, job, n_queued);
	most = fits != NULL && first->parked != 0 ? 1 : most < n_queued ? most : n_queued;
	struct job **jobs = xmalloc(most * sizeof(struct job *));
	for (job = first; job != NULL && n < most; job = next) {
		next = job->next;
		if (job != first && fits != NULL &&
			(job->parked != 0 || !fits(first, job) || !differs_from_all(job, jobs, n)))
			continue;
		DL_DELETE(*queue, job);
		jobs[n++] = job;
	}
	*ret_n = n;
	return jobs;
}

void calls_put(struct job **queue, struct job *job)
{
	job->claim = NULL;
	job->run = NULL;
	DL_APPEND(*queue, job);
}
