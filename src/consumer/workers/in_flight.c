/* SPDX-License-Identifier: MIT */
/* Keeps the calls that a worker has in flight.  A call stays counted after the connection of its
 * delivery is lost, because the worker still makes the call. */
#include "consumer/workers/workers.h"

#include <stdlib.h>
#include <uthash.h>

#define RETRY UINT64_MAX

struct in_flight_call {
	uint64_t id[2]; /* The id is {generation, tag} for a delivery, or {RETRY, token}. */
	uint64_t since_us;
	size_t bytes;
	UT_hash_handle hh;
};

static void add(struct in_flight *f, uint64_t kind, uint64_t number, size_t bytes, uint64_t now_us)
{
	struct in_flight_call *c = xmalloc(sizeof *c);
	*c = (struct in_flight_call){.id = {kind, number}, .since_us = now_us, .bytes = bytes};
	HASH_ADD(hh, f->oldest, id, sizeof c->id, c);
	f->n++;
	f->n_retries += kind == RETRY;
	f->bytes += bytes;
}

static uint64_t drop(struct in_flight *f, uint64_t kind, uint64_t number)
{
	const uint64_t id[2] = {kind, number};
	struct in_flight_call *c;
	/* NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult): id is whole */
	HASH_FIND(hh, f->oldest, id, sizeof id, c);
	if (c == NULL)
		return 0;
	const uint64_t since_us = c->since_us;
	HASH_DEL(f->oldest, c);
	f->n--;
	f->n_retries -= kind == RETRY;
	f->bytes -= c->bytes;
	free(c);
	return since_us;
}

void in_flight_add(
	struct in_flight *f, const struct delivery_ref *ref, size_t bytes, uint64_t now_us)
{
	add(f, ref->generation, ref->tag, bytes, now_us);
}

void in_flight_add_retry(struct in_flight *f, int64_t token, uint64_t now_us)
{
	add(f, RETRY, (uint64_t)token, 0, now_us);
}

uint64_t in_flight_remove(struct in_flight *f, const struct delivery_ref *ref)
{
	return drop(f, ref->generation, ref->tag);
}

void in_flight_remove_retry(struct in_flight *f, int64_t token)
{
	(void)drop(f, RETRY, (uint64_t)token);
}

bool in_flight_take(struct in_flight *f, struct delivery_ref *ret)
{
	while (f->oldest != NULL) {
		const uint64_t kind = f->oldest->id[0], number = f->oldest->id[1];
		(void)drop(f, kind, number);
		*ret = (struct delivery_ref){.generation = (uint32_t)kind, .tag = number};
		if (kind != RETRY)
			return true;
	}
	return false;
}
