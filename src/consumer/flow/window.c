/* SPDX-License-Identifier: MIT */
/* The window of deliveries. */
#include "consumer/flow/window.h"

#include "base/fd.h"
#include "message/labels.h"

#include <assert.h>
#include <sys/param.h>
#include <utlist.h>

enum { BUSY_FIRST_MS = 10, BUSY_CAP_MS = 5000, BUSY_HOLDS_UP_MS = 12000, BUSY_OFTEN = 7 };
enum { LOCKED_CAP_MS = 1000 }; /* Later messages wait meanwhile. */
enum {
	ACK_HOLD_MS = 100,
	ACKS_PER_MS = 16, /* single ones that a broker takes, roughly */
};

void window_init(struct window *w, const struct key_rule *fingerprint)
{
	*w = (struct window){.fingerprint = fingerprint, .next_tag = 1};
}

static void release_item(struct window *w, struct delivery *d)
{
	w->bytes -= d->item.size;
	buf_done(&d->item);
	d->key = bytes_of(NULL, 0);
}

static void delivery_free(struct window *w, struct delivery *d)
{
	release_item(w, d);
	free(d->park_detail);
	free(d->park_report);
	free(d);
}

void window_reset(struct window *w, uint32_t generation)
{
	struct delivery *next, *d = w->by_tag;
	HASH_CLEAR(hh, w->by_key);
	HASH_CLEAR(hh, w->by_entity);
	HASH_CLEAR(tag_hh, w->by_tag);
	for (; d != NULL; d = next) {
		next = d->tag_hh.next;
		if (d->younger == NULL)
			free(d->sequence);
		delivery_free(w, d);
	}
	*w = (struct window){
		.fingerprint = w->fingerprint, .generation = generation, .next_tag = 1};
}

void window_done(struct window *w)
{
	window_reset(w, 0);
}

struct delivery *window_find(const struct window *w, const struct delivery_ref *ref)
{
	struct delivery *d = NULL;
	if (ref->generation == w->generation)
		HASH_FIND_BYHASHVALUE(
			tag_hh, w->by_tag, &ref->tag, sizeof ref->tag, (unsigned)ref->tag, d);
	return d;
}

struct delivery_ref window_ref(const struct window *w, const struct delivery *d)
{
	return (struct delivery_ref){.generation = w->generation, .tag = d->tag};
}

/* ---- ready, running, waiting ----------------------------------------------------------------- */

/* A delivery is ready at once, unless an older one with its key or entity is unsettled. */
static void make_ready(struct window *w, struct delivery *d)
{
	struct delivery *at = w->ready;
	if (d->is_copy || (d->sequence != NULL && d->sequence->first != d)) {
		d->state = DELIVERY_BEHIND;
		return;
	}
	d->state = DELIVERY_READY;
	w->n_ready++;
	/* A new delivery belongs at the end; one that runs again, near the beginning. */
	if (at == NULL || w->ready->prev->tag < d->tag) {
		DL_APPEND(w->ready, d);
		return;
	}
	while (at->tag < d->tag)
		at = at->next;
	DL_PREPEND_ELEM(w->ready, at, d);
}

static void hold_back(struct window *w, struct delivery *d)
{
	if (d->state == DELIVERY_BEHIND)
		return;
	assert(d->state == DELIVERY_READY);
	DL_DELETE(w->ready, d);
	w->n_ready--;
	d->state = DELIVERY_BEHIND;
}

struct delivery *window_follower(const struct delivery *d)
{
	struct delivery *next = d->younger;
	bool may_follow = next != NULL && next->state == DELIVERY_BEHIND && !next->is_copy &&
		next->busy_times == 0;
	return may_follow ? next : NULL;
}

void window_take(struct window *w, struct delivery *d)
{
	hold_back(w, d);
	w->n_running++;
	d->state = DELIVERY_RUNNING;
}

static void stopped_running(struct window *w, const struct delivery *d)
{
	assert(d->state == DELIVERY_RUNNING);
	w->n_running--;
}

static void wait_until(struct window *w, struct delivery *d, uint64_t until_ms)
{
	d->state = DELIVERY_DELAYED;
	d->wait_until_ms = until_ms;
	DL_APPEND(w->waiting, d);
}

/* ---- adding ---------------------------------------------------------------------------------- */

static struct delivery *add(struct window *w)
{
	struct delivery *d = xcalloc(1, sizeof *d);
	d->tag = w->next_tag++;
	/* Tags are consecutive, so each is its own hash. */
	HASH_ADD_BYHASHVALUE(tag_hh, w->by_tag, tag, sizeof d->tag, (unsigned)d->tag, d);
	w->n_held++;
	return d;
}

static void take_item(struct window *w, struct delivery *d, struct buf *item)
{
	d->item = *item;
	*item = (struct buf){0};
	w->bytes += d->item.size;
}

/* False: an older delivery has the same key, and this one now waits behind it. */
static bool join_key(struct window *w, struct delivery *d)
{
	struct delivery *first = NULL;
	if (d->key.size == 0)
		return true;
	unsigned hash;
	HASH_VALUE(d->key.data, d->key.size, hash);
	HASH_FIND_BYHASHVALUE(hh, w->by_key, d->key.data, d->key.size, hash, first);
	if (first == NULL) {
		d->last_copy = d;
		HASH_ADD_KEYPTR_BYHASHVALUE(hh, w->by_key, d->key.data, d->key.size, hash, d);
		return true;
	}
	first->last_copy->copy = d;
	first->last_copy = d;
	d->state = DELIVERY_BEHIND;
	d->is_copy = true;
	d->flags |= ITEM_CONCURRENT;
	return false;
}

struct delivery *window_add(struct window *w, struct buf *item, size_t key_size, uint8_t flags)
{
	struct delivery *d = add(w);
	d->flags = flags;
	w->n_near_limit += (flags & ITEM_NEAR_LIMIT) != 0;
	take_item(w, d, item);
	d->key = bytes_of(d->item.data + d->item.size - key_size, key_size);
	if (join_key(w, d))
		make_ready(w, d);
	return d;
}

static void set_parking(struct delivery *d, enum park_reason reason, const char *detail)
{
	char *copy = detail != NULL ? xstrdup(detail) : NULL;
	free(d->park_detail);
	free(d->park_report);
	d->park_report = NULL;
	d->must_park = true;
	d->park_reason = reason;
	d->park_detail = copy;
}

struct delivery *window_add_parking(
	struct window *w, struct buf *item, enum park_reason reason, const char *detail)
{
	struct delivery *d = add(w);
	take_item(w, d, item);
	set_parking(d, reason, detail);
	d->is_large = reason == PARK_TOO_LARGE;
	make_ready(w, d);
	return d;
}

void window_mark_near_limit(struct window *w, struct delivery *d)
{
	for (; d != NULL && (d->flags & ITEM_NEAR_LIMIT) == 0; d = d->tag_hh.prev) {
		d->flags |= ITEM_NEAR_LIMIT;
		w->n_near_limit += d->state != DELIVERY_DECIDED;
	}
}

void window_keep_order(struct window *w, struct delivery *d, struct bytes entity)
{
	HASH_FIND(hh, w->by_entity, entity.data, entity.size, d->sequence);
	if (d->sequence != NULL) {
		hold_back(w, d);
	} else {
		d->sequence = xcalloc(1, sizeof *d->sequence + entity.size);
		memcpy(d->sequence->entity, entity.data, entity.size);
		HASH_ADD_KEYPTR(hh, w->by_entity, d->sequence->entity, entity.size, d->sequence);
	}
	DL_APPEND2(d->sequence->first, d, older, younger);
}

/* ---- settling -------------------------------------------------------------------------------- */

/* The next copy becomes the oldest delivery with the key, and ready. */
static void leave_key(struct window *w, struct delivery *d)
{
	struct delivery *copy = d->copy;
	if (d->key.size == 0)
		return;
	HASH_DEL(w->by_key, d);
	d->copy = NULL;
	if (copy != NULL) {
		copy->last_copy = d->last_copy;
		HASH_ADD_KEYPTR(hh, w->by_key, copy->key.data, copy->key.size, copy);
		copy->is_copy = false;
		make_ready(w, copy);
	}
}

static void leave_sequence(struct window *w, struct delivery *d)
{
	struct sequence *s = d->sequence;
	d->sequence = NULL;
	DL_DELETE2(s->first, d, older, younger);
	if (s->first == NULL) {
		HASH_DEL(w->by_entity, s);
		free(s);
	} else if (s->first->state == DELIVERY_BEHIND) {
		make_ready(w, s->first);
	}
}

static void decide(struct window *w, struct delivery *d, enum settlement how, uint64_t now_ms)
{
	if (d->sequence != NULL)
		leave_sequence(w, d);
	d->state = DELIVERY_DECIDED;
	d->settlement = how;
	d->settled_at_ms = now_ms;
	d->entry = how != SETTLEMENT_NACK ? w->entry : 0;
	w->n_held--;
	w->n_decided++;
	w->n_near_limit -= (d->flags & ITEM_NEAR_LIMIT) != 0;
	if (how == SETTLEMENT_NACK)
		DL_PREPEND(w->settled, d);
	else
		DL_APPEND(w->settled, d);
	release_item(w, d);
}

static bool add_content(
	const struct window *w, const struct delivery *d, struct buf *ret, struct buf *ret_labels)
{
	struct reader r = reader_of(buf_bytes(&d->item));
	struct message m;
	struct source_message sm;
	struct err err;
	buf_clear(ret);
	buf_clear(ret_labels);
	if (!message_decode(&r, &m))
		return false;
	source_message_init(&sm, &m);
	if (w->fingerprint->has_labels)
		labels_add(ret_labels, &m, &sm.props, "");
	return fingerprint_compute(w->fingerprint, &sm, ret, &err);
}

/* The work is committed, so copies with the same content are duplicates; no need to ask the
 * database. A copy with other content stays: a worker will park it as a mismatch. */
static size_t settle_copies(struct window *w, struct delivery *d, uint64_t now_ms)
{
	AUTO(buf) struct buf done = {0}, done_labels = {0};
	AUTO(buf) struct buf copied = {0}, copied_labels = {0};
	size_t n = 0;
	if (d->copy == NULL || w->fingerprint == NULL || !add_content(w, d, &done, &done_labels))
		return 0;
	d->last_copy = d;
	for (struct delivery **p = &d->copy; *p != NULL;) {
		struct delivery *copy = *p;
		if (!add_content(w, copy, &copied, &copied_labels) ||
			!bytes_equal(buf_bytes(&done_labels), buf_bytes(&copied_labels)) ||
			fingerprints_differ(buf_bytes(&done), buf_bytes(&copied))) {
			d->last_copy = copy;
			p = &copy->copy;
			continue;
		}
		*p = copy->copy;
		copy->copy = NULL;
		decide(w, copy, SETTLEMENT_ACK, now_ms);
		n++;
	}
	return n;
}

/* ---- outcomes -------------------------------------------------------------------------------- */

/* Waits longer each time: the message itself may be what ends the sessions. */
static void run_later(struct window *w, struct delivery *d, uint64_t now_ms)
{
	if (d->losses < UINT16_MAX)
		d->losses++;
	uint64_t delay_ms = loss_delay_ms(d->losses);
	d->flags |= ITEM_ALONE;
	if (delay_ms == 0)
		make_ready(w, d);
	else
		wait_until(w, d, now_ms + delay_ms);
}

static bool is_busy(enum outcome v)
{
	return v == OUTCOME_BUSY || v == OUTCOME_FOLLOWS || v == OUTCOME_LOCKED;
}

static bool is_locked(const struct delivery *d)
{
	return d->busy_times != 0 && d->busy_outcome == OUTCOME_LOCKED && !d->must_park;
}

static bool holds_up(const struct delivery *d)
{
	if (d->losses != 0 || d->busy_times == 0 || d->must_park)
		return d->losses != 0;
	return d->busy_outcome == OUTCOME_LOCKED ||
		(d->busy_outcome == OUTCOME_BUSY &&
			d->wait_until_ms - d->busy_since_ms < BUSY_HOLDS_UP_MS);
}

/* One lost session may hold many keys, so a delivery joins the wait of the others. */
static uint64_t busy_since_ms(const struct window *w, uint64_t now_ms)
{
	const struct delivery *other = w->waiting;
	return other != NULL && other->busy_times != 0 && other->busy_outcome == OUTCOME_BUSY
		? other->busy_since_ms
		: now_ms;
}

bool window_has_near_limit(const struct window *w)
{
	for (const struct delivery *d = w->by_tag; d != NULL && w->n_near_limit != 0;
		d = d->tag_hh.next)
		if ((d->flags & ITEM_NEAR_LIMIT) != 0 &&
			(d->state == DELIVERY_READY || d->state == DELIVERY_RUNNING))
			return true;
	return false;
}

bool window_is_held_up(const struct window *w, const struct delivery *d)
{
	const struct delivery *other;
	DL_FOREACH (w->waiting, other) {
		if (holds_up(other) && other->tag < d->tag)
			return true;
	}
	return false;
}

size_t window_count_locked(const struct window *w, const struct delivery *d)
{
	const struct delivery *other;
	size_t n = 0;
	DL_FOREACH (w->waiting, other)
		n += is_locked(other) && other->tag < d->tag;
	return n;
}

/* One of them has got its lock, so later messages would soon pass the others. */
static void end_locked_waits(struct window *w)
{
	struct delivery *other;
	DL_FOREACH (w->waiting, other)
		if (is_locked(other))
			other->wait_until_ms = 0;
}

/* The message ended its worker or its session. */
static void charge_crash(
	struct window *w, struct delivery *d, enum park_reason reason, const char *detail)
{
	d->flags |= ITEM_ALONE;
	d->losses = 0;
	d->crashes++;
	set_parking(d, reason, detail);
	make_ready(w, d);
}

static void charge_session(struct window *w, struct delivery *d, const char *cause)
{
	static const char lost[] = "the session was lost while the handler ran";
	AUTO(free) char *detail = cause != NULL ? xasprintf("%s: %s", lost, cause) : xstrdup(lost);
	d->crashes += d->losses; /* it caused those, too */
	charge_crash(w, d, PARK_CRASHED, detail);
}

static void offer_again(
	struct window *w, struct delivery *d, enum outcome v, const char *cause, uint64_t now_ms)
{
	if (d->may_run_again && v != OUTCOME_AGAIN)
		d->must_park = d->may_run_again = false;
	if (outcome_traits[v].fails_batch || v == OUTCOME_LOCKED) {
		d->flags |= ITEM_ALONE;
	} else if (outcome_traits[v].is_conflict) {
		if (d->had_conflict) /* the second time the message itself may be the cause */
			d->flags |= ITEM_ALONE;
		d->had_conflict = true;
	} else if (v == OUTCOME_REFUSED) {
		d->flags |= ++d->refusals > 1 ? ITEM_ALONE | ITEM_REFUSED : ITEM_ALONE;
	} else if (v == OUTCOME_SOLO) {
		d->flags |= ITEM_ALONE | ITEM_SOLO;
	}

	if (is_busy(v)) {
		d->busy_outcome = v;
		if (d->busy_times++ == 0)
			d->busy_since_ms = busy_since_ms(w, now_ms);
		if (d->busy_times == BUSY_OFTEN)
			d->flags |= ITEM_OFTEN_BUSY;
		const uint64_t delay_ms = window_busy_delay_ms(d->busy_times);
		wait_until(w, d, now_ms + (is_locked(d) ? MIN(delay_ms, LOCKED_CAP_MS) : delay_ms));
	} else if (v == OUTCOME_LOST) {
		run_later(w, d, now_ms);
	} else if (v == OUTCOME_CRASHED) {
		charge_session(w, d, cause);
	} else {
		make_ready(w, d);
	}
}

size_t window_outcome(
	struct window *w, struct delivery *d, enum outcome v, const char *cause, uint64_t now_ms)
{
	const struct outcome_traits *traits = &outcome_traits[v];
	stopped_running(w, d);
	if (traits->settles && is_locked(d))
		end_locked_waits(w);
	if (!is_busy(v))
		d->busy_times = 0;
	if (!traits->settles) {
		offer_again(w, d, v, cause, now_ms);
		return 0;
	}
	size_t n_copies = traits->is_key_done ? settle_copies(w, d, now_ms) : 0;
	leave_key(w, d);
	decide(w, d, SETTLEMENT_ACK, now_ms);
	return n_copies;
}

void window_crashed(
	struct window *w, struct delivery *d, enum park_reason reason, const char *detail)
{
	stopped_running(w, d);
	charge_crash(w, d, reason, detail);
}

void window_failed_and_crashed(
	struct window *w, struct delivery *d, enum park_reason reason, const char *detail)
{
	stopped_running(w, d);
	d->flags |= ITEM_ALONE;
	set_parking(d, reason, detail);
	d->may_run_again = true;
	make_ready(w, d);
}

void window_call_lost(struct window *w, struct delivery *d)
{
	(void)window_outcome(w, d, d->had_death ? OUTCOME_SOLO : OUTCOME_AGAIN, NULL, 0);
	d->had_death = true;
}

void window_give_back(struct window *w, struct delivery *d, uint64_t until_ms)
{
	stopped_running(w, d);
	d->settlement = SETTLEMENT_NACK;
	w->n_returning++;
	wait_until(w, d, until_ms);
}

uint64_t window_busy_delay_ms(uint32_t times)
{
	uint64_t delay_ms = BUSY_FIRST_MS;
	for (uint32_t i = 1; i < times && delay_ms < BUSY_CAP_MS; i++)
		delay_ms *= 2;
	return delay_ms < BUSY_CAP_MS ? delay_ms : BUSY_CAP_MS;
}

uint64_t window_wake(struct window *w, uint64_t now_ms)
{
	uint64_t next = UINT64_MAX;
	struct delivery *d, *tmp;
	DL_FOREACH_SAFE (w->waiting, d, tmp) {
		if (d->wait_until_ms > now_ms) {
			next = d->wait_until_ms < next ? d->wait_until_ms : next;
			continue;
		}
		DL_DELETE(w->waiting, d);
		if (d->settlement == SETTLEMENT_NACK) {
			w->n_returning--;
			leave_key(w, d);
			decide(w, d, SETTLEMENT_NACK, now_ms);
		} else {
			make_ready(w, d);
		}
	}
	return next;
}

/* ---- ack and nack ---------------------------------------------------------------------------- */

static void forget_settled(struct window *w, struct delivery *d)
{
	DL_DELETE(w->settled, d);
	w->n_decided--;
	HASH_DELETE(tag_hh, w->by_tag, d);
	delivery_free(w, d);
}

/* The oldest deliveries, up to the first that has no ack to be sent; *ret_tag is the last of them.
 */
static bool next_prefix(struct window *w, uint64_t *ret_tag, bool *ret_multiple)
{
	size_t n = 0;
	struct delivery *d;
	/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): the hash has no more what was forgotten */
	while ((d = w->by_tag) != NULL && d->state == DELIVERY_DECIDED &&
		d->settlement == SETTLEMENT_ACK && d->entry <= w->confirmed) {
		*ret_tag = d->tag;
		forget_settled(w, d);
		n++;
	}
	*ret_multiple = n > 1;
	return n != 0;
}

/* The wait is shorter if the broker may send nothing more, because too much of the prefetch is
 * unacknowledged.  Then it is as long as the single acks would take. */
uint64_t window_ack_hold_ms(const struct window *w, uint32_t prefetch)
{
	bool is_starving = w->n_ready == 0 && w->n_decided > prefetch / 2;
	uint64_t acks_ms = w->n_decided / ACKS_PER_MS;
	return is_starving && acks_ms < ACK_HOLD_MS ? acks_ms : ACK_HOLD_MS;
}

bool window_next_settlement(struct window *w, uint64_t now_ms, uint64_t hold_ms,
	enum settlement *ret, uint64_t *ret_tag, bool *ret_multiple, uint64_t *ret_wait_ms)
{
	struct delivery *d = w->settled;
	*ret_wait_ms = UINT64_MAX;
	*ret = SETTLEMENT_ACK;
	if (d == NULL || d->entry > w->confirmed)
		return false;
	if (d->settlement != SETTLEMENT_NACK && next_prefix(w, ret_tag, ret_multiple))
		return true;
	if (d->settlement == SETTLEMENT_ACK && d->settled_at_ms + hold_ms > now_ms) {
		*ret_wait_ms = d->settled_at_ms + hold_ms - now_ms;
		return false;
	}
	*ret = d->settlement;
	*ret_tag = d->tag;
	*ret_multiple = false;
	forget_settled(w, d);
	return true;
}
