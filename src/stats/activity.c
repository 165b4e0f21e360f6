/* SPDX-License-Identifier: MIT */
/* Keeps each list in a System V segment, which needs neither a file nor a descriptor.  The segment
 * is marked for removal at once, so it ends with its worker.  Linux still lets readers attach. */
#include "stats/activity.h"

#include <sys/shm.h>

struct entry {
	/* The version is odd while the entry is in use, and the message does not change then. */
	_Atomic uint32_t version;
	uint32_t next_free;
	struct activity_message message;
};

/* Places count from 1.  Free places are used first, so that unneeded pages are never touched. */
struct activity {
	uint32_t most, first_free;
	_Atomic uint32_t n_touched;
	struct entry entries[];
};

static struct activity *attach(int id)
{
	void *p = shmat(id, NULL, 0);
	return (intptr_t)p != -1 ? p : NULL;
}

struct activity *activity_open(struct stats_slot *slot, uint32_t most)
{
	const int id =
		shmget(IPC_PRIVATE, sizeof(struct activity) + most * sizeof(struct entry), 0600);
	if (id < 0)
		return NULL;
	struct activity *a = attach(id);
	(void)shmctl(id, IPC_RMID, NULL);
	if (a != NULL)
		a->most = most;
	stats_set(slot, STATS_activity, (uint64_t)id);
	return a;
}

void activity_close(struct activity *a)
{
	if (a != NULL)
		(void)shmdt(a);
}

static void advance_version(struct entry *e)
{
	const uint32_t version = atomic_load_explicit(&e->version, memory_order_relaxed);
	atomic_store_explicit(&e->version, version + 1, memory_order_release);
}

uint32_t activity_add(struct activity *a, struct bytes key, const char *route, uint32_t attempt,
	uint32_t batch, uint64_t since_us)
{
	if (a == NULL || (a->first_free == 0 && a->n_touched == a->most))
		return 0;
	const uint32_t place = a->first_free != 0 ? a->first_free : ++a->n_touched;
	struct entry *e = &a->entries[place - 1];
	struct activity_message *m = &e->message;
	a->first_free = e->next_free;
	m->since_us = since_us;
	m->attempt = attempt;
	m->batch = batch;
	m->key_size = (uint32_t)(key.size < sizeof m->key ? key.size : sizeof m->key);
	if (key.size != 0)
		memcpy(m->key, key.data, m->key_size);
	m->route[0] = '\0';
	if (route != NULL)
		(void)memccpy(m->route, route, '\0', sizeof m->route - 1);
	advance_version(e);
	return place;
}

/* The full barrier of the increment keeps the next message from being written before it. */
void activity_remove(struct activity *a, uint32_t place)
{
	if (place == 0)
		return;
	struct entry *e = &a->entries[place - 1];
	atomic_fetch_add(&e->version, 1);
	e->next_free = a->first_free;
	a->first_free = place;
}

/* A faulty handler can overwrite its worker's memory, so no size in an entry is trusted.  Adding 0
 * reads the version only after the copy is complete. */
static bool copy_message(struct entry *e, struct activity_message *m)
{
	const uint32_t version = atomic_load(&e->version);
	if (version % 2 == 0)
		return false;
	*m = e->message;
	m->route[sizeof m->route - 1] = '\0';
	return atomic_fetch_add(&e->version, 0) == version && m->key_size <= sizeof m->key;
}

bool activity_read(const struct stats_slot *slot, activity_visit_fn *visit, void *arg)
{
	const int id = (int)stats_get(slot, STATS_activity);
	struct shmid_ds segment;
	/* The slot may still have the id of an earlier worker, and the system reuses ids. */
	if (shmctl(id, IPC_STAT, &segment) != 0 || segment.shm_cpid == 0 ||
		segment.shm_cpid != atomic_load(&slot->pid) ||
		segment.shm_segsz < sizeof(struct activity))
		return false;
	struct activity *a = attach(id);
	if (a == NULL)
		return false;
	const size_t most = (segment.shm_segsz - sizeof *a) / sizeof(struct entry);
	for (size_t i = 0; i < most && i < a->n_touched; i++) {
		struct activity_message m;
		if (copy_message(&a->entries[i], &m))
			visit(arg, slot, &m);
	}
	activity_close(a);
	return true;
}
