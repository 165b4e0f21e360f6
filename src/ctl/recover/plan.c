/* SPDX-License-Identifier: MIT */
/* Keeps the deliveries in two hash tables: by their entries, and by their keys. */
#include "ctl/recover/plan.h"

#include "base/fd.h"

#include <uthash.h>
#include <utlist.h>

const char *const verdict_names[VERDICT_NONE] = {
	"run", "unresolved", "failed", "refused", "mismatch", "erased", "follows"};

struct plan_entry {
	UT_hash_handle hh;
	uint8_t name[2 * sizeof(uint64_t)];
	struct lacking delivery;
	struct plan_entry *prev, *next; /* These link the deliveries of a key. */
	struct buf bytes;               /* The delivery points into these bytes. */
};

struct plan_key {
	UT_hash_handle hh;
	char *name;
	struct plan_entry *entries;
};

static void write_name(uint64_t id, uint64_t at_us, uint8_t *ret)
{
	for (size_t i = 0; i < sizeof id; i++) {
		ret[i] = (uint8_t)(id >> 8 * i);
		ret[sizeof id + i] = (uint8_t)(at_us >> 8 * i);
	}
}

static struct plan_entry *find_entry(const struct plan *plan, uint64_t id, uint64_t at_us)
{
	struct plan_entry *found;
	uint8_t name[sizeof found->name];
	write_name(id, at_us, name);
	HASH_FIND(hh, plan->entries, name, sizeof name, found);
	return found;
}

static struct plan_key *find_key(const struct plan *plan, const char *consumer, const char *key)
{
	AUTO(free) char *name = xasprintf("%s %s", consumer, key);
	struct plan_key *found;
	HASH_FIND_STR(plan->keys, name, found);
	return found;
}

static struct plan_entry *copy_of(const struct lacking *d)
{
	struct plan_entry *e = xmalloc(sizeof *e);
	*e = (struct plan_entry){.delivery = *d};
	write_name(d->id, d->at_us, e->name);
	buf_addf(&e->bytes, "%s%c%s%c%s%c", d->key, 0, d->cause_consumer, 0, d->cause_key, 0);
	buf_add(&e->bytes, d->fingerprint.data, d->fingerprint.size);
	struct lacking *own = &e->delivery;
	own->key = (const char *)e->bytes.data;
	own->cause_consumer = own->key + strlen(own->key) + 1;
	own->cause_key = own->cause_consumer + strlen(own->cause_consumer) + 1;
	own->fingerprint.data = e->bytes.data + e->bytes.size - d->fingerprint.size;
	own->next = NULL;
	return e;
}

void plan_add(struct plan *plan, const struct lacking *delivery)
{
	if (find_entry(plan, delivery->id, delivery->at_us) != NULL)
		return;
	struct plan_entry *e = copy_of(delivery);
	HASH_ADD(hh, plan->entries, name, sizeof e->name, e);
	*(plan->last != NULL ? &plan->last->next : &plan->first) = &e->delivery;
	plan->last = &e->delivery;
	if (delivery->key[0] == '\0')
		return;
	struct plan_key *k = find_key(plan, delivery->consumer, delivery->key);
	if (k == NULL) {
		k = xcalloc(1, sizeof *k);
		k->name = xasprintf("%s %s", delivery->consumer, delivery->key);
		HASH_ADD_KEYPTR(hh, plan->keys, k->name, strlen(k->name), k);
	}
	DL_APPEND(k->entries, e);
}

/* ---- the deliveries of one key --------------------------------------------------------------- */

static bool may_win(const struct lacking *d)
{
	return d->verdict <= VERDICT_FAILED;
}

static bool is_copy(const struct lacking *d)
{
	return d->outcome == JOURNAL_WAS_DUPLICATE || d->outcome == JOURNAL_WAS_PRESENT;
}

/* Returns the delivery that shows which fingerprint was committed, or NULL. */
static struct lacking *find_committed(const struct plan_key *k)
{
	struct lacking *duplicate = NULL;
	for (struct plan_entry *e = k->entries; e != NULL; e = e->next) {
		struct lacking *d = &e->delivery;
		if (may_win(d) && d->outcome == JOURNAL_WAS_DONE)
			return d;
		if (may_win(d) && d->outcome == JOURNAL_WAS_DUPLICATE && duplicate == NULL)
			duplicate = d;
	}
	return duplicate;
}

/* Of parked contents, the newest one wins.  A copy stands in for an original that is missing,
 * because its daemon was killed before it could write the entry. */
static struct lacking *find_winner(const struct plan_key *k, struct lacking *committed)
{
	struct lacking *winner = committed;
	if (committed != NULL && committed->outcome == JOURNAL_WAS_DONE)
		return committed;
	for (struct plan_entry *e = k->entries; e != NULL; e = e->next) {
		struct lacking *d = &e->delivery;
		const bool fits =
			committed == NULL || bytes_equal(d->fingerprint, committed->fingerprint);
		if (may_win(d) && fits && (winner == NULL || !is_copy(d)))
			winner = d;
	}
	return winner;
}

/* Release 0.4.0 has not stored whether other content was a correction or a mismatch. */
static bool is_ambiguous(const struct plan_key *k, const struct lacking *winner)
{
	for (const struct plan_entry *e = k->entries; e != NULL; e = e->next)
		if (winner->outcome == JOURNAL_WAS_UNKNOWN && may_win(&e->delivery) &&
			!bytes_equal(e->delivery.fingerprint, winner->fingerprint))
			return true;
	return false;
}

/* A copy comes back only if it is the winner, or the first delivery of its key. */
static void drop_copies(const struct plan_key *k, const struct lacking *winner)
{
	for (struct plan_entry *e = k->entries; e != NULL; e = e->next) {
		struct lacking *d = &e->delivery;
		if (d != winner && d->verdict < VERDICT_ERASED && is_copy(d) && e != k->entries)
			d->verdict = VERDICT_NONE;
	}
}

/* A content that has lost is not parked to wait, because it could run before the winner is parked.
 * With an order nothing runs meanwhile, and the winner needs the place of the first content. */
static void decide_key(const struct plan_key *k)
{
	struct lacking *committed = find_committed(k), *winner = find_winner(k, committed);
	const bool must_ask = committed == NULL && winner != NULL && is_ambiguous(k, winner);
	drop_copies(k, winner);
	if (winner == NULL)
		return;
	if (winner->verdict == VERDICT_RUN && committed == NULL &&
		winner->outcome == JOURNAL_WAS_FAILED)
		winner->verdict = VERDICT_REFUSED;
	bool holds_place = winner->is_ordered && winner->verdict == VERDICT_RUN;
	for (struct plan_entry *e = k->entries; e != NULL; e = e->next) {
		struct lacking *d = &e->delivery;
		holds_place &= d != winner;
		if (may_win(d) && must_ask)
			d->verdict = VERDICT_FAILED;
		else if (may_win(d) && d != winner && !(holds_place && !is_copy(d)))
			d->verdict = bytes_equal(d->fingerprint, winner->fingerprint)
				? VERDICT_NONE
				: VERDICT_MISMATCH;
	}
}

/* ---- the whole ------------------------------------------------------------------------------- */

static bool has_lost_work(const struct plan_key *k)
{
	for (const struct plan_entry *e = k != NULL ? k->entries : NULL; e != NULL; e = e->next)
		if (e->delivery.verdict != VERDICT_MISMATCH)
			return true;
	return false;
}

void plan_decide(struct plan *plan)
{
	for (struct lacking *d = plan->first; d != NULL; d = d->next)
		if (d->cause_key[0] != '\0' && d->verdict != VERDICT_ERASED &&
			has_lost_work(find_key(plan, d->cause_consumer, d->cause_key)))
			d->verdict = VERDICT_FOLLOWS;
	for (const struct plan_key *k = plan->keys; k != NULL; k = k->hh.next)
		decide_key(k);
}

enum verdict plan_verdict(const struct plan *plan, uint64_t id, uint64_t at_us)
{
	const struct plan_entry *e = find_entry(plan, id, at_us);
	return e != NULL ? e->delivery.verdict : VERDICT_NONE;
}

uint64_t plan_count_lacking(const uint64_t *by_verdict)
{
	uint64_t n = 0;
	for (enum verdict v = 0; v < VERDICT_FOLLOWS; v++)
		n += by_verdict[v];
	return n;
}

void plan_done(struct plan *plan)
{
	struct plan_entry *e = plan->entries;
	struct plan_key *k = plan->keys;
	HASH_CLEAR(hh, plan->entries);
	HASH_CLEAR(hh, plan->keys);
	for (struct plan_entry *next; e != NULL; e = next) {
		next = e->hh.next;
		buf_done(&e->bytes);
		free(e);
	}
	for (struct plan_key *next; k != NULL; k = next) {
		next = k->hh.next;
		free(k->name);
		free(k);
	}
	*plan = (struct plan){0};
}
