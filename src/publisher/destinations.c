/* SPDX-License-Identifier: MIT */
/* Exchanges and routing keys are entries of one table. */
#include "publisher/destinations.h"

#include "base/buf.h"

#include <stdlib.h>
#include <uthash.h>

enum { ENTRIES_MAX = 50000 }; /* The table of destinations is emptied at ENTRIES_MAX entries. */

struct destination_entry {
	uint64_t hash;
	char *error;       /* The entry owns the error, which is NULL after an accepted message. */
	uint64_t until_ms; /* Before until_ms, messages for the destination fail unsent. */
	UT_hash_handle hh;
};

static struct destination_entry *find(const struct destinations *d, uint64_t hash)
{
	struct destination_entry *found = NULL;
	HASH_FIND(hh, d->entries, &hash, sizeof hash, found);
	return found;
}

static void set(struct destinations *d, uint64_t hash, const char *error, uint64_t until_ms)
{
	if (HASH_COUNT(d->entries) >= ENTRIES_MAX)
		destinations_done(d);
	struct destination_entry *e = find(d, hash);
	if (e == NULL) {
		e = xcalloc(1, sizeof *e);
		e->hash = hash;
		HASH_ADD(hh, d->entries, hash, sizeof e->hash, e);
	}
	free(e->error);
	e->error = error != NULL ? xstrdup(error) : NULL;
	e->until_ms = until_ms;
}

enum sending destinations_choose(const struct destinations *d, struct destination to,
	enum refusal_cause last, uint64_t now_ms, const char **ret_error)
{
	const struct destination_entry *exchange = find(d, to.exchange);
	const struct destination_entry *key = find(d, to.routing_key);
	const struct destination_entry *refused =
		exchange != NULL && now_ms < exchange->until_ms ? exchange : key;
	if (refused != NULL && now_ms < refused->until_ms) {
		*ret_error = refused->error;
		return SEND_NOT;
	}
	bool is_key_doubtful = key != NULL ? key->error != NULL : last == REFUSAL_ROUTING_KEY;
	if (exchange == NULL || exchange->error != NULL || is_key_doubtful ||
		last == REFUSAL_MESSAGE)
		return SEND_ALONE;
	return SEND_TOGETHER;
}

void destinations_note_taken(struct destinations *d, struct destination to)
{
	set(d, to.routing_key, NULL, 0);
	set(d, to.exchange, NULL, 0);
}

/* Bad messages seldom come singly, so any refusal makes exchange and routing key suspect. */
void destinations_note_refused(
	struct destinations *d, struct destination to, const char *error, uint64_t now_ms)
{
	const enum refusal_cause cause = errors_cause(bytes_str(error));
	const uint64_t until_ms = now_ms + DESTINATION_REFUSED_MS;
	set(d, to.routing_key, error, cause == REFUSAL_ROUTING_KEY ? until_ms : 0);
	set(d, to.exchange, error, cause == REFUSAL_EXCHANGE ? until_ms : 0);
}

void destinations_done(struct destinations *d)
{
	struct destination_entry *next = d->entries;
	HASH_CLEAR(hh, d->entries);
	for (struct destination_entry *e = next; e != NULL; e = next) {
		next = e->hh.next;
		free(e->error);
		free(e);
	}
}
