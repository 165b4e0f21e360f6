/* SPDX-License-Identifier: MIT */
/* The window of deliveries: each rule by itself, then all of them against a model that is too
 * simple to be wrong. */
#include "consumer/flow/window.h"

#include "encode.h"
#include "unit.h"

#include <malloc.h>
#include <stdio.h>
#include <time.h>
#include <utlist.h>

enum { HOLD_MS = 10 };

/* As ck_assert, but for what is asked some millions of times: Check notes each of its own on disk.
 */
#define MUST(condition)                                         \
	do {                                                    \
		if (!(condition))                               \
			ck_abort_msg("not so: %s", #condition); \
	} while (0)
#define MUST_EQ(a, b)                                                                          \
	do {                                                                                   \
		unsigned long long a_ = (unsigned long long)(a), b_ = (unsigned long long)(b); \
		if (a_ != b_)                                                                  \
			ck_abort_msg("%s == %llu, but %s == %llu", #a, a_, #b, b_);            \
	} while (0)

static struct window w;
static struct key_rule by_body;

/* ---- what must hold at any time -------------------------------------------------------------- */

static size_t check_list(const struct delivery *list, enum delivery_state state)
{
	size_t n = 0;
	const struct delivery *d;
	DL_FOREACH (list, d) {
		MUST_EQ(d->state, state);
		if (state == DELIVERY_READY && d->next != NULL)
			MUST(d->tag < d->next->tag);
		n++;
	}
	return n;
}

static void check_invariants(void)
{
	size_t n[DELIVERY_DECIDED + 1] = {0}, with_key = 0;
	uint64_t bytes = 0, before = 0;
	for (struct delivery *d = w.by_tag, *first; d != NULL; d = d->tag_hh.next) {
		MUST(d->tag > before && d->tag < w.next_tag);
		before = d->tag;
		n[d->state]++;
		bytes += d->item.size;
		if (d->key.size == 0)
			continue;
		HASH_FIND(hh, w.by_key, d->key.data, d->key.size, first);
		MUST(first != NULL);
		MUST_EQ(first != d, d->is_copy);
		if (d->sequence == NULL || d->is_copy)
			MUST_EQ(first == d, d->state != DELIVERY_BEHIND);
		with_key += first == d;
	}
	MUST_EQ(check_list(w.ready, DELIVERY_READY), n[DELIVERY_READY]);
	MUST_EQ(check_list(w.waiting, DELIVERY_DELAYED), n[DELIVERY_DELAYED]);
	MUST_EQ(check_list(w.settled, DELIVERY_DECIDED), n[DELIVERY_DECIDED]);
	MUST_EQ(w.n_ready, n[DELIVERY_READY]);
	MUST_EQ(w.n_running, n[DELIVERY_RUNNING]);
	MUST_EQ(w.n_decided, n[DELIVERY_DECIDED]);
	MUST_EQ(w.n_held, HASH_CNT(tag_hh, w.by_tag) - n[DELIVERY_DECIDED]);
	MUST_EQ(HASH_COUNT(w.by_key), with_key);
	MUST_EQ(w.bytes, bytes);
}

/* ---- short words for the tests --------------------------------------------------------------- */

static struct buf message(const char *body, const char *key)
{
	struct buf item = {0};
	const struct message m = {.properties = bytes_of("\0", 2),
		.body = bytes_str(body),
		.body_size = strlen(body)};
	message_encode(&item, &m);
	buf_add_str(&item, key);
	return item;
}

static struct delivery *deliver_body(const char *key, const char *body)
{
	struct buf item = message(body, key);
	struct delivery *d = window_add(&w, &item, strlen(key), 0);
	ck_assert_ptr_null(item.data);
	return d;
}

static struct delivery *deliver(const char *key)
{
	return deliver_body(key, "body");
}

static struct delivery *deliver_parking(enum park_reason reason, const char *detail)
{
	struct buf item = message("", "");
	return window_add_parking(&w, &item, reason, detail);
}

static struct delivery *take(void)
{
	struct delivery *d = w.ready;
	MUST(d != NULL);
	window_take(&w, d);
	return d;
}

/* n deliveries without key, all running; the one of tag t is at t - 1. */
static void take_many(struct delivery **all, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		all[i] = deliver("");
		(void)take();
	}
}

static size_t outcome(struct delivery *d, enum outcome v)
{
	return window_outcome(&w, d, v, NULL, 0);
}

static void tells(uint64_t now_ms, enum settlement how, uint64_t tag, bool multiple)
{
	enum settlement got;
	uint64_t got_tag = 0, wait;
	bool is_multiple = !multiple;
	ck_assert(window_next_settlement(&w, now_ms, HOLD_MS, &got, &got_tag, &is_multiple, &wait));
	ck_assert_int_eq(got, how);
	ck_assert_uint_eq(got_tag, tag);
	ck_assert_int_eq(is_multiple, multiple);
	check_invariants();
}

static void tells_nothing(uint64_t now_ms, uint64_t wait_ms)
{
	enum settlement how;
	uint64_t tag, wait = 0;
	bool multiple;
	ck_assert(!window_next_settlement(&w, now_ms, HOLD_MS, &how, &tag, &multiple, &wait));
	ck_assert_uint_eq(wait, wait_ms);
}

static void setup(void)
{
	struct err err;
	size_t bad;
	if (by_body.text == NULL)
		ck_assert_int_eq(fingerprint_rule_parse(NULL, 0, &by_body, &bad, &err), RC_OK);
	window_init(&w, &by_body);
}

static void done(void)
{
	check_invariants();
	window_done(&w);
}

/* ---- generations and order ---------------------------------------------------------------------
 */

START_TEST(only_what_is_held_in_this_generation_is_found)
{
	setup();
	struct delivery_ref ref = {.generation = 0, .tag = 1};
	ck_assert_ptr_null(window_find(&w, &ref));
	(void)deliver("a");
	ck_assert_ptr_nonnull(window_find(&w, &ref));
	window_reset(&w, 7);
	ck_assert_ptr_null(window_find(&w, &ref));
	struct delivery *d = deliver("a");
	ck_assert_ptr_null(window_find(&w, &ref));
	ref = window_ref(&w, d);
	ck_assert_uint_eq(ref.tag, 1);
	ck_assert_ptr_eq(window_find(&w, &ref), d);
	(void)outcome(take(), OUTCOME_DONE);
	tells(0, SETTLEMENT_ACK, 1, false);
	ck_assert_ptr_null(window_find(&w, &ref));
	done();
}
END_TEST

START_TEST(a_reset_frees_deliveries_in_every_state)
{
	setup();
	for (int i = 0; i < 6; i++)
		(void)deliver(i % 2 != 0 ? "same" : "");
	(void)outcome(take(), OUTCOME_DONE);
	(void)outcome(take(), OUTCOME_BUSY);
	(void)take();
	(void)deliver_parking(PARK_NO_KEY, "no message_id");
	window_crashed(&w, take(), PARK_CRASHED, "signal 11");
	(void)deliver_parking(PARK_TOO_LARGE, NULL);
	window_give_back(&w, take(), 1000);
	check_invariants();
	window_reset(&w, 1);
	check_invariants();
	ck_assert_uint_eq(w.next_tag, 1);
	ck_assert_uint_eq(w.n_held + w.n_returning + w.bytes, 0);
	ck_assert_uint_eq(window_wake(&w, UINT64_MAX), UINT64_MAX);
	tells_nothing(UINT64_MAX / 2, UINT64_MAX);
	done();
}
END_TEST

START_TEST(a_crash_after_a_failure_is_not_counted_and_its_message_may_run_again)
{
	setup();
	struct delivery *d = deliver("k");
	window_failed_and_crashed(&w, take(), PARK_CRASHED, "signal 8");
	ck_assert(d->must_park && d->crashes == 0 && (d->flags & ITEM_ALONE) != 0);
	(void)outcome(take(), OUTCOME_AGAIN);
	ck_assert(d->must_park);
	(void)outcome(take(), OUTCOME_LOCKED);
	ck_assert(!d->must_park);
	(void)window_wake(&w, UINT64_MAX);
	window_crashed(&w, take(), PARK_CRASHED, "signal 8");
	(void)outcome(take(), OUTCOME_BUSY);
	ck_assert(d->must_park);
	check_invariants();
	done();
}
END_TEST

START_TEST(what_comes_back_stands_where_it_stood)
{
	struct delivery *all[3];
	setup();
	take_many(all, 3);
	(void)deliver("");
	(void)outcome(all[2], OUTCOME_AGAIN);
	(void)outcome(all[0], OUTCOME_ALONE);
	(void)outcome(all[1], OUTCOME_ALONE);
	check_invariants();
	for (uint64_t tag = 1; tag <= 4; tag++)
		ck_assert_uint_eq(take()->tag, tag);
	ck_assert_ptr_null(w.ready);
	done();
}
END_TEST

START_TEST(only_a_failed_batch_and_a_second_conflict_send_messages_alone)
{
	struct delivery *all[3];
	setup();
	take_many(all, 3);
	(void)outcome(all[0], OUTCOME_AGAIN);
	(void)outcome(all[1], OUTCOME_ALONE);
	(void)outcome(all[2], OUTCOME_CONFLICT);
	ck_assert_uint_eq(all[0]->flags, 0);
	ck_assert_uint_eq(all[1]->flags, ITEM_ALONE);
	ck_assert_uint_eq(all[2]->flags, 0);
	window_take(&w, all[2]);
	(void)outcome(all[2], OUTCOME_CONFLICT);
	ck_assert_uint_eq(all[2]->flags, ITEM_ALONE);
	done();
}
END_TEST

/* ---- copies
 * --------------------------------------------------------------------------------------- */

START_TEST(a_copy_waits_until_the_oldest_of_its_key_is_settled)
{
	setup();
	struct delivery *first = deliver("k"), *second = deliver_body("k", "2"),
			*other = deliver("l");
	struct delivery *third = deliver_body("k", "3");
	ck_assert_int_eq(second->state, DELIVERY_BEHIND);
	ck_assert_uint_eq(first->flags, 0);
	ck_assert_uint_eq(third->flags, ITEM_CONCURRENT);
	ck_assert_ptr_eq(take(), first);
	ck_assert_ptr_eq(take(), other);
	(void)outcome(first, OUTCOME_BUSY);
	ck_assert_ptr_null(w.ready);
	(void)window_wake(&w, 200);
	ck_assert_ptr_eq(take(), first);
	window_crashed(&w, first, PARK_CRASHED, NULL);
	ck_assert_ptr_eq(take(), first);
	ck_assert_ptr_null(w.ready);
	(void)outcome(first, OUTCOME_PARKED);
	check_invariants();
	(void)deliver("m");
	ck_assert_ptr_eq(take(), second);
	(void)outcome(second, OUTCOME_DONE);
	ck_assert_ptr_eq(take(), third);
	(void)outcome(third, OUTCOME_DUPLICATE);
	ck_assert_int_eq(deliver("k")->state, DELIVERY_READY);
	done();
}
END_TEST

/* A constant key, say.  A search for the youngest copy each time would take longer than a test may.
 */
START_TEST(a_whole_prefetch_of_one_key_is_taken_in_at_once)
{
	setup();
	for (int i = 0; i < 2 * UINT16_MAX; i++)
		(void)deliver("a");
	ck_assert_uint_eq(w.n_ready, 1);
	done();
}
END_TEST

START_TEST(copies_of_what_is_done_are_settled_with_it_but_other_content_comes_next)
{
	setup();
	struct delivery *first = deliver_body("k", "one");
	struct delivery *other = deliver_body("k", "two");
	(void)deliver_body("k", "one");
	(void)deliver_body("k", "one");
	(void)take();
	ck_assert_uint_eq(outcome(first, OUTCOME_DONE), 2);
	check_invariants();
	ck_assert_ptr_eq(take(), other);
	ck_assert_ptr_null(w.ready);
	ck_assert_uint_eq(outcome(other, OUTCOME_PARKED), 0);
	tells(0, SETTLEMENT_ACK, 4, true);
	done();
}
END_TEST

/* A copy of a parked message may have to wake it, so only a worker can settle it. */
START_TEST(copies_of_a_duplicate_are_settled_with_it_but_not_those_of_a_parked_message)
{
	setup();
	for (int i = 0; i < 4; i++)
		(void)deliver_body("k", "one");
	ck_assert_uint_eq(outcome(take(), OUTCOME_PRESENT), 0);
	ck_assert_uint_eq(outcome(take(), OUTCOME_DUPLICATE), 2);
	tells(0, SETTLEMENT_ACK, 4, true);
	done();
}
END_TEST

START_TEST(keys_are_bytes_and_no_key_is_like_no_other)
{
	static const struct {
		const char *text;
		size_t size;
	} keys[] = {{"a\0b", 3}, {"a\0c", 3}, {"a", 1}, {"", 0}, {"", 0}, {"a\0c", 3}};
	setup();
	for (size_t i = 0; i < 6; i++) {
		struct buf item = message("", "");
		buf_add(&item, keys[i].text, keys[i].size);
		ck_assert_int_eq(window_add(&w, &item, keys[i].size, 0)->state,
			i < 5 ? DELIVERY_READY : DELIVERY_BEHIND);
	}
	done();
}
END_TEST

/* ---- waits
 * ------------------------------------------------------------------------------------------ */

START_TEST(a_busy_key_is_offered_after_a_hundredth_of_a_second_doubling_to_five)
{
	const uint64_t delays[] = {10, 10, 20, 40, 80, 160, 320, 640, 1280, 2560, 5000, 5000};
	for (uint32_t times = 0; times < sizeof delays / sizeof delays[0]; times++)
		ck_assert_uint_eq(window_busy_delay_ms(times), delays[times]);
	ck_assert_uint_eq(window_busy_delay_ms(UINT32_MAX), 5000);
	setup();
	(void)deliver("");
	(void)window_outcome(&w, take(), OUTCOME_BUSY, NULL, 1000);
	ck_assert_uint_eq(window_wake(&w, 1009), 1010);
	ck_assert_ptr_null(w.ready);
	ck_assert_uint_eq(window_wake(&w, 1010), UINT64_MAX);
	(void)window_outcome(&w, take(), OUTCOME_BUSY, NULL, 1010);
	ck_assert_uint_eq(window_wake(&w, 1010), 1030);
	(void)window_wake(&w, 1030);
	(void)window_outcome(&w, take(), OUTCOME_AGAIN, NULL, 1030);
	(void)window_outcome(&w, take(), OUTCOME_BUSY, NULL, 1030);
	ck_assert_uint_eq(window_wake(&w, 1030), 1040);
	done();
}
END_TEST

/* A dead worker's session ends within seconds.  Whoever holds the key for longer is somebody else.
 */
START_TEST(who_keeps_order_waits_ten_seconds_for_a_busy_key)
{
	setup();
	struct delivery *busy = deliver("a"), *other = deliver("b");
	uint64_t now = 1000;
	while (now < 11000) {
		ck_assert_ptr_eq(take(), busy);
		(void)window_outcome(&w, busy, OUTCOME_BUSY, NULL, now);
		ck_assert(window_is_held_up(&w, other));
		now = window_wake(&w, now);
		(void)window_wake(&w, now);
	}
	(void)window_outcome(&w, take(), OUTCOME_BUSY, NULL, now);
	ck_assert(!window_is_held_up(&w, other));
	done();
}
END_TEST

/* The first may be anybody's fault; then each time later, and others go on. */
START_TEST(one_whose_session_is_lost_runs_again_ever_later_and_who_keeps_order_waits)
{
	setup();
	struct delivery *bad = deliver("a"), *other = deliver("b");
	static const uint64_t delays[] = {0, 1600, 3200, 5000, 5000};
	uint64_t now = 1000;
	for (size_t i = 0; i < sizeof delays / sizeof delays[0]; i++) {
		ck_assert_ptr_eq(take(), bad);
		(void)window_outcome(&w, bad, OUTCOME_LOST, NULL, now);
		ck_assert_uint_eq(bad->losses, i + 1);
		ck_assert_uint_eq(bad->flags, ITEM_ALONE);
		ck_assert(window_is_held_up(&w, other) == (delays[i] != 0));
		ck_assert_ptr_eq(w.ready, delays[i] == 0 ? bad : other);
		now += delays[i];
		(void)window_wake(&w, now);
		ck_assert(!window_is_held_up(&w, other));
	}
	(void)window_outcome(&w, take(), OUTCOME_CRASHED, "shut down", now);
	ck_assert(bad->must_park);
	ck_assert_int_eq(bad->park_reason, PARK_CRASHED);
	ck_assert_str_eq(bad->park_detail, "the session was lost while the handler ran: shut down");
	ck_assert_uint_eq(bad->crashes, 6);
	ck_assert_uint_eq(bad->losses, 0);
	ck_assert_ptr_eq(w.ready, bad);
	done();
}
END_TEST

/* ---- crashes
 * ------------------------------------------------------------------------------------------ */

START_TEST(a_crash_is_charged_to_one_that_ran_alone)
{
	struct delivery *all[2];
	setup();
	take_many(all, 2);
	for (size_t i = 0; i < 2; i++) {
		(void)outcome(all[i], OUTCOME_ALONE);
		ck_assert_uint_eq(all[i]->crashes, 0);
		ck_assert(!all[i]->must_park);
		ck_assert_uint_eq(all[i]->flags, ITEM_ALONE);
	}
	window_crashed(&w, take(), PARK_TIMED_OUT, "killed after 30 s");
	ck_assert_uint_eq(all[0]->crashes, 1);
	ck_assert(all[0]->must_park);
	ck_assert_int_eq(all[0]->park_reason, PARK_TIMED_OUT);
	ck_assert_str_eq(all[0]->park_detail, "killed after 30 s");
	(void)outcome(take(), OUTCOME_ALONE); /* the worker died while it parked */
	ck_assert_uint_eq(all[0]->crashes, 1);
	ck_assert_str_eq(all[0]->park_detail, "killed after 30 s");
	done();
}
END_TEST

/* ---- what the broker is told
 * --------------------------------------------------------------------------- */

START_TEST(the_settled_prefix_goes_by_one_ack)
{
	struct delivery *all[5];
	setup();
	take_many(all, 5);
	tells_nothing(0, UINT64_MAX);
	(void)outcome(all[0], OUTCOME_DONE);
	(void)outcome(all[2], OUTCOME_DONE);
	(void)outcome(all[1], OUTCOME_PARKED);
	tells(0, SETTLEMENT_ACK, 3, true);
	(void)outcome(all[3], OUTCOME_DUPLICATE);
	tells(0, SETTLEMENT_ACK, 4, false);
	(void)outcome(all[4], OUTCOME_DONE);
	tells(0, SETTLEMENT_ACK, 5, false);
	tells_nothing(0, UINT64_MAX);
	ck_assert_ptr_null(w.by_tag);
	done();
}
END_TEST

START_TEST(single_acks_wait_less_when_they_hold_up_the_broker)
{
	struct delivery *all[40];
	setup();
	take_many(all, 40);
	for (size_t i = 1; i <= 32; i++)
		(void)outcome(all[i], OUTCOME_DONE);
	ck_assert_uint_eq(window_ack_hold_ms(&w, 64), 100);
	ck_assert_uint_eq(window_ack_hold_ms(&w, 63), 2);
	(void)outcome(all[39], OUTCOME_AGAIN); /* the workers have something to do */
	ck_assert_uint_eq(window_ack_hold_ms(&w, 63), 100);
	done();
}
END_TEST

/* And the prefix names a tag that the broker still knows. */
START_TEST(what_is_settled_out_of_order_waits_a_little_then_goes_singly)
{
	struct delivery *all[4];
	setup();
	take_many(all, 4);
	(void)window_outcome(&w, all[3], OUTCOME_DONE, NULL, 100);
	(void)window_outcome(&w, all[1], OUTCOME_DONE, NULL, 104);
	tells_nothing(105, 5);
	tells(110, SETTLEMENT_ACK, 4, false);
	tells_nothing(110, 4);
	(void)window_outcome(&w, all[0], OUTCOME_PARKED, NULL, 111);
	tells(111, SETTLEMENT_ACK, 2, true);
	(void)window_outcome(&w, all[2], OUTCOME_DONE, NULL, 112);
	tells(112, SETTLEMENT_ACK, 3, false);
	done();
}
END_TEST

START_TEST(an_ack_waits_for_its_entry_in_the_journal)
{
	struct delivery *all[3];
	setup();
	take_many(all, 3);
	for (size_t i = 0; i < 3; i++) {
		w.entry++;
		(void)outcome(all[(i + 1) % 3], OUTCOME_DONE);
	}
	tells_nothing(1000, UINT64_MAX);
	w.confirmed = 1;
	tells(1000, SETTLEMENT_ACK, 2, false);
	tells_nothing(1000, UINT64_MAX);
	w.confirmed = 3;
	tells(1000, SETTLEMENT_ACK, 3, true);
	done();
}
END_TEST

START_TEST(a_large_message_that_was_not_parked_is_held_and_given_back)
{
	struct delivery *first;
	setup();
	take_many(&first, 1);
	(void)deliver_parking(PARK_TOO_LARGE, NULL);
	struct delivery *d = take();
	ck_assert(d->is_large);
	window_give_back(&w, d, 500);
	ck_assert_uint_eq(w.n_returning, 1);
	ck_assert_uint_eq(window_wake(&w, 499), 500);
	(void)window_outcome(&w, first, OUTCOME_DONE, NULL, 499);
	(void)window_wake(&w, 500);
	ck_assert_uint_eq(w.n_returning, 0);
	tells(500, SETTLEMENT_NACK, 2, false);
	tells(500, SETTLEMENT_ACK, 1, false);
	(void)deliver_parking(PARK_TOO_LARGE, NULL);
	(void)outcome(take(), OUTCOME_PARKED);
	tells(500, SETTLEMENT_ACK, 3, false);
	done();
}
END_TEST

START_TEST(an_undecodable_message_is_acknowledged_once_it_is_parked)
{
	struct delivery *all[3];
	setup();
	take_many(all, 3);
	struct delivery *bad = deliver_parking(PARK_UNDECODABLE, NULL);
	(void)take();
	(void)outcome(all[2], OUTCOME_DONE);
	(void)outcome(bad, OUTCOME_AGAIN);
	tells_nothing(0, HOLD_MS);
	(void)outcome(take(), OUTCOME_PARKED);
	tells(HOLD_MS, SETTLEMENT_ACK, 3, false);
	tells(HOLD_MS, SETTLEMENT_ACK, 4, false);
	done();
}
END_TEST

/* Of the processor, whatever else the machine does. */
static double seconds(void)
{
	struct timespec t;
	(void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

/* A handler that runs for half a minute, while others do ten thousand messages in each second. */
START_TEST(behind_one_slow_message_nothing_is_remembered_or_looked_through)
{
	enum { N = 300000, AT_ONCE = 100 };
	enum settlement how;
	uint64_t tag, wait, told = 0;
	bool multiple;
	setup();
	(void)deliver("slow");
	(void)take();
	size_t used = mallinfo2().uordblks;
	double begin = seconds();
	for (uint64_t i = 0; i < N; i++) {
		(void)deliver("");
		(void)window_outcome(&w, take(), OUTCOME_DONE, NULL, i);
		if (i % AT_ONCE == 0)
			while (window_next_settlement(&w, i, HOLD_MS, &how, &tag, &multiple, &wait))
				told++;
	}
	ck_assert_msg(seconds() - begin < 8, "took %.1f s", seconds() - begin);
	ck_assert_uint_ge(told, N - AT_ONCE - HOLD_MS - 1);
	ck_assert_uint_eq(w.n_held, 1);
	ck_assert_uint_lt(mallinfo2().uordblks - used, 100000);
	done();
}
END_TEST

START_TEST(an_ack_does_not_cover_what_the_journal_lacks_and_a_nack_needs_no_journal)
{
	struct delivery *all[2];
	setup();
	take_many(all, 2);
	for (size_t i = 0; i < 2; i++) {
		w.entry++;
		(void)outcome(all[i], OUTCOME_DONE);
	}
	(void)deliver("a");
	window_give_back(&w, take(), 0);
	(void)window_wake(&w, 0);
	tells(0, SETTLEMENT_NACK, 3, false);
	w.confirmed = 1;
	tells(0, SETTLEMENT_ACK, 1, false);
	w.confirmed = 2;
	tells(0, SETTLEMENT_ACK, 2, false);
	done();
}
END_TEST

START_TEST(single_acks_wait_no_longer_than_a_tenth_of_a_second)
{
	ck_assert_uint_eq(window_ack_hold_ms(&(struct window){.n_decided = 5000}, 5000), 100);
}
END_TEST

/* ---- copies that only a worker can judge ----------------------------------------------------- */

START_TEST(a_copy_is_settled_with_its_original_only_if_fingerprints_prove_the_same_content)
{
	static const struct {
		const char *original, *copy;
		bool has_rule, is_settled;
	} cases[] = {
		{"{\"a\": 1}", "{\"a\": 1, \"b\": 2}", true, true},
		{"{\"a\": 1}", "{\"a\": 2}", true},
		{"{\"a\": 1}", "no JSON", true},
		{"no JSON", "{\"a\": 1}", true},
		{"{\"a\": 1}", "{\"a\": 1}"},
	};
	struct key_rule rule;
	ck_assert(fingerprint_rule_of_text("json:/a", &rule));
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		window_init(&w, cases[i].has_rule ? &rule : NULL);
		window_reset(&w, 1);
		(void)deliver_body("k", cases[i].original);
		const struct delivery *copy = deliver_body("k", cases[i].copy);
		ck_assert_uint_eq(outcome(take(), OUTCOME_DONE), cases[i].is_settled);
		ck_assert_int_eq(
			copy->state, cases[i].is_settled ? DELIVERY_DECIDED : DELIVERY_READY);
		done();
	}
	key_rule_done(&rule);
}
END_TEST

START_TEST(each_copy_is_judged_by_its_own_content)
{
	setup();
	(void)deliver_body("k", "one");
	(void)deliver_body("k", "one");
	const struct delivery *other = deliver_body("k", "two");
	ck_assert_uint_eq(outcome(take(), OUTCOME_DONE), 1);
	ck_assert_ptr_eq(take(), other);
	done();
}
END_TEST

START_TEST(a_damaged_copy_goes_to_a_worker_and_later_copies_wait_behind_it)
{
	struct buf item = {0};
	buf_add_str(&item, "k");
	setup();
	(void)deliver("k");
	struct delivery *damaged = window_add(&w, &item, 1, 0);
	(void)deliver("k");
	ck_assert_uint_eq(outcome(take(), OUTCOME_DONE), 1);
	const struct delivery *later = deliver("k");
	ck_assert_ptr_eq(take(), damaged);
	ck_assert_uint_eq(outcome(damaged, OUTCOME_DONE), 0);
	ck_assert_ptr_eq(take(), later);
	done();
}
END_TEST

/* ---- entities and the order of the queue ----------------------------------------------------- */

static struct delivery *deliver_of(const char *entity, const char *key)
{
	struct delivery *d = deliver(key);
	window_keep_order(&w, d, bytes_str(entity));
	return d;
}

START_TEST(a_message_runs_after_the_older_ones_of_its_entity_or_behind_them_in_their_batch)
{
	setup();
	struct delivery *a = deliver_of("x", "a"), *b = deliver_of("x", "b"),
			*other = deliver_of("y", "c");
	ck_assert_ptr_eq(take(), a);
	ck_assert_ptr_eq(take(), other);
	ck_assert_ptr_eq(window_follower(a), b);
	window_take(&w, b);
	ck_assert(window_follower(a) == NULL && window_follower(b) == NULL);
	(void)outcome(b, OUTCOME_AGAIN);
	ck_assert(w.ready == NULL && window_follower(a) == b);
	(void)outcome(a, OUTCOME_DONE);
	ck_assert_ptr_eq(take(), b);
	struct delivery *c = deliver_of("x", "d");
	window_take(&w, c);
	(void)outcome(b, OUTCOME_DONE);
	ck_assert_int_eq(c->state, DELIVERY_RUNNING);
	(void)outcome(c, OUTCOME_DONE);
	ck_assert_uint_eq(HASH_COUNT(w.by_entity), 1);
	ck_assert_int_eq(deliver_of("x", "e")->state, DELIVERY_READY);
	done();
}
END_TEST

START_TEST(neither_a_copy_nor_a_message_with_a_busy_key_follows_in_a_batch)
{
	setup();
	struct delivery *original = deliver("k"), *a = deliver_of("x", "a");
	struct delivery *copy = deliver_of("x", "k"), *busy = deliver_of("x", "b");
	window_take(&w, a);
	ck_assert_ptr_null(window_follower(a));
	(void)outcome(a, OUTCOME_DONE);
	ck_assert_ptr_eq(take(), original);
	ck_assert_ptr_null(w.ready);
	(void)outcome(original, OUTCOME_PARKED);
	ck_assert_ptr_eq(take(), copy);
	window_take(&w, busy);
	(void)outcome(busy, OUTCOME_BUSY);
	(void)window_wake(&w, 1000);
	ck_assert(w.ready == NULL && window_follower(copy) == NULL);
	done();
}
END_TEST

START_TEST(a_waiting_message_holds_up_only_younger_ones_and_only_if_it_will_run_soon)
{
	enum { NOW_MS = 100000 };
	setup();
	const struct delivery *older = deliver("");
	(void)take();
	(void)deliver_parking(PARK_TOO_LARGE, NULL);
	(void)deliver_parking(PARK_NO_KEY, NULL);
	for (int i = 0; i < 3; i++)
		(void)deliver("");
	const struct delivery *younger = deliver("");
	window_give_back(&w, take(), 1);
	(void)window_outcome(&w, take(), OUTCOME_BUSY, NULL, NOW_MS);
	window_give_back(&w, take(), 1);
	(void)window_outcome(&w, take(), OUTCOME_FOLLOWS, NULL, NOW_MS);
	ck_assert(!window_is_held_up(&w, younger));
	(void)window_outcome(&w, take(), OUTCOME_BUSY, NULL, NOW_MS);
	ck_assert(window_is_held_up(&w, younger) && !window_is_held_up(&w, older));
	ck_assert_uint_eq(window_wake(&w, 0), 1);
	done();
}
END_TEST

START_TEST(busy_keys_share_one_wait_but_a_lock_holds_up_for_as_long_as_it_lasts)
{
	for (int is_lock = 0; is_lock < 2; is_lock++) {
		setup();
		(void)deliver("");
		(void)deliver("");
		const struct delivery *youngest = deliver("");
		(void)window_outcome(&w, take(), OUTCOME_BUSY, NULL, 1000);
		(void)window_wake(&w, 60000);
		(void)window_outcome(&w, take(), OUTCOME_BUSY, NULL, 60000);
		(void)window_outcome(
			&w, take(), is_lock ? OUTCOME_LOCKED : OUTCOME_BUSY, NULL, 60000);
		ck_assert_int_eq(window_is_held_up(&w, youngest), is_lock);
		done();
	}
}
END_TEST

START_TEST(a_locked_message_runs_again_every_second_and_a_busy_one_less_often)
{
	for (int is_lock = 0; is_lock < 2; is_lock++) {
		setup();
		(void)deliver("");
		for (int i = 0; i < 12; i++) {
			(void)window_wake(&w, UINT64_MAX);
			(void)outcome(take(), is_lock ? OUTCOME_LOCKED : OUTCOME_BUSY);
		}
		ck_assert_uint_eq(window_wake(&w, 0), is_lock ? 1000 : 5000);
		done();
	}
}
END_TEST

START_TEST(locked_messages_are_counted_and_run_at_once_when_one_of_them_is_done)
{
	struct delivery *all[5];
	setup();
	take_many(all, 5);
	(void)outcome(all[0], OUTCOME_LOCKED);
	ck_assert_uint_eq(window_wake(&w, UINT64_MAX), UINT64_MAX);
	ck_assert_ptr_eq(take(), all[0]);
	(void)outcome(all[1], OUTCOME_LOCKED);
	(void)outcome(all[2], OUTCOME_BUSY);
	(void)outcome(all[4], OUTCOME_LOCKED);
	ck_assert_uint_eq(window_count_locked(&w, all[0]), 0);
	ck_assert_uint_eq(window_count_locked(&w, all[2]), 1);
	ck_assert_uint_eq(window_count_locked(&w, all[3]), 1);
	(void)outcome(all[3], OUTCOME_DONE);
	(void)window_wake(&w, 0);
	ck_assert_uint_eq(w.n_ready, 0);
	(void)outcome(all[0], OUTCOME_DONE);
	(void)window_wake(&w, 0);
	ck_assert(take() == all[1] && take() == all[4] && w.ready == NULL);
	done();
}
END_TEST

START_TEST(repeated_outcomes_are_counted)
{
	setup();
	struct delivery *d = deliver("");
	for (uint64_t wait_ms = 10; wait_ms <= 40; wait_ms *= 2) {
		(void)outcome(take(), OUTCOME_FOLLOWS);
		ck_assert_uint_eq(window_wake(&w, 0), wait_ms);
		(void)window_wake(&w, wait_ms);
	}
	(void)outcome(take(), OUTCOME_REFUSED);
	ck_assert_uint_eq(d->flags, ITEM_ALONE);
	(void)outcome(take(), OUTCOME_REFUSED);
	ck_assert_uint_eq(d->flags, ITEM_ALONE | ITEM_REFUSED);
	d->park_report = xcalloc(1, sizeof *d->park_report);
	(void)outcome(take(), OUTCOME_CRASHED);
	ck_assert_str_eq(d->park_detail, "the session was lost while the handler ran");
	ck_assert_ptr_null(d->park_report);
	d->losses = UINT16_MAX;
	(void)outcome(take(), OUTCOME_LOST);
	ck_assert_uint_eq(d->losses, UINT16_MAX);
	done();
}
END_TEST

START_TEST(a_message_near_the_delivery_limit_takes_the_older_ones_with_it)
{
	struct buf item = message("", "");
	setup();
	(void)deliver("");
	(void)outcome(take(), OUTCOME_DONE);
	(void)deliver("");
	ck_assert(!window_has_near_limit(&w));
	window_mark_near_limit(&w, deliver(""));
	(void)window_add(&w, &item, 0, ITEM_NEAR_LIMIT);
	window_mark_near_limit(&w, deliver(""));
	(void)deliver("");
	for (size_t left = 4; left > 1; left--) {
		ck_assert_uint_eq(w.n_near_limit, left);
		ck_assert(window_has_near_limit(&w));
		(void)outcome(take(), OUTCOME_PARKED_DUE);
	}
	struct delivery *last = take();
	ck_assert(window_has_near_limit(&w));
	(void)outcome(last, OUTCOME_BUSY);
	ck_assert(!window_has_near_limit(&w));
	done();
}
END_TEST

START_TEST(the_end_of_a_window_leaves_no_memory_behind)
{
	size_t used = 0;
	for (int i = 0; i < 200; i++) {
		used = i == 100 ? mallinfo2().uordblks
				: used; /* The allocator's caches are full then. */
		setup();
		(void)deliver_of("x", "a");
		(void)deliver_of("x", "b");
		done();
	}
	ck_assert_uint_lt(mallinfo2().uordblks, used + 4000);
}
END_TEST

/* ---- all of it, against a model -------------------------------------------------------------- */

enum { MODEL_STEPS = 100000, MODEL_TAGS = 200000, MODEL_KEYS = 7, MODEL_MOST_HELD = 150 };

enum place { GONE, QUEUED, RUNNING, WAITING, SETTLED };

/* A delivery, as somebody knows it who keeps no lists and counts nothing. */
struct fact {
	enum place place;
	char key, body; /* 0: no key */
	bool must_park;
	uint32_t crashes, busy_times, losses;
	uint64_t wait_until, settled_at;
};

static struct {
	struct fact fact[MODEL_TAGS + 1];
	uint64_t n;   /* tags so far, of this generation */
	uint64_t low; /* all below are gone */
	uint64_t now;
	uint64_t random;
	size_t did_multiple, did_single, did_copy; /* that it was a test at all */
} m;

static uint32_t roll(uint32_t n)
{
	m.random = m.random * 6364136223846793005u + 1442695040888963407u;
	return (uint32_t)(m.random >> 33) % n;
}

static bool model_is_held(uint64_t tag)
{
	return m.fact[tag].place != GONE && m.fact[tag].place != SETTLED;
}

/* An older one of the same key is held. */
static bool model_is_behind(uint64_t tag)
{
	for (uint64_t t = m.low; t < tag && m.fact[tag].key != 0; t++)
		if (model_is_held(t) && m.fact[t].key == m.fact[tag].key)
			return true;
	return false;
}

static uint64_t model_first_ready(void)
{
	for (uint64_t t = m.low; t <= m.n; t++)
		if (m.fact[t].place == QUEUED && !model_is_behind(t))
			return t;
	return 0;
}

static void model_compare(void)
{
	static const enum delivery_state states[] = {[RUNNING] = DELIVERY_RUNNING,
		[WAITING] = DELIVERY_DELAYED,
		[SETTLED] = DELIVERY_DECIDED};
	while (m.low <= m.n && m.fact[m.low].place == GONE)
		m.low++;
	for (uint64_t t = m.low; t <= m.n; t++) {
		const struct fact *f = &m.fact[t];
		const struct delivery_ref ref = {.generation = w.generation, .tag = t};
		const struct delivery *d = window_find(&w, &ref);
		MUST_EQ(d == NULL, f->place == GONE);
		if (d == NULL)
			continue;
		if (f->place == QUEUED)
			MUST_EQ(d->state, model_is_behind(t) ? DELIVERY_BEHIND : DELIVERY_READY);
		else
			MUST_EQ(d->state, states[f->place]);
		MUST_EQ(d->crashes, f->crashes);
		MUST_EQ(d->must_park, f->must_park);
	}
	const struct delivery *first = w.ready;
	MUST_EQ(first != NULL ? first->tag : 0, model_first_ready());
	check_invariants();
}

static void do_deliver(void)
{
	if (w.n_held >= MODEL_MOST_HELD || m.n == MODEL_TAGS)
		return;
	struct fact *f = &m.fact[++m.n];
	*f = (struct fact){.place = QUEUED, .body = (char)('a' + roll(2))};
	if (roll(10) == 0) {
		f->must_park = true;
		(void)deliver_parking(PARK_NO_KEY, roll(2) != 0 ? "none" : NULL);
		return;
	}
	uint32_t key = roll(3 * MODEL_KEYS);
	f->key = (char)(key < MODEL_KEYS ? 'A' + key : 0);
	(void)deliver_body((const char[]){f->key, '\0'}, (const char[]){f->body, '\0'});
}

static void do_take(void)
{
	uint64_t tag = model_first_ready();
	if (tag == 0)
		return;
	(void)take();
	m.fact[tag].place = RUNNING;
}

/* Any running delivery, by chance; 0: there is none. */
static uint64_t pick_running(struct delivery **ret)
{
	uint64_t found = 0;
	uint32_t n = 0;
	for (uint64_t t = m.low; t <= m.n; t++)
		if (m.fact[t].place == RUNNING && roll(++n) == 0)
			found = t;
	const struct delivery_ref ref = {.generation = w.generation, .tag = found};
	*ret = window_find(&w, &ref);
	return found;
}

static void model_settle(uint64_t tag)
{
	m.fact[tag].place = SETTLED;
	m.fact[tag].settled_at = m.now;
}

static size_t model_settle_copies(uint64_t tag)
{
	size_t n = 0;
	const struct fact *done = &m.fact[tag];
	for (uint64_t t = tag + 1; t <= m.n && done->key != 0; t++)
		if (m.fact[t].place == QUEUED && m.fact[t].key == done->key &&
			m.fact[t].body == done->body) {
			model_settle(t);
			n++;
		}
	return n;
}

static void do_outcome(void)
{
	static const enum outcome outcomes[] = {OUTCOME_DONE, OUTCOME_DONE, OUTCOME_PARKED,
		OUTCOME_DUPLICATE, OUTCOME_PRESENT, OUTCOME_BUSY, OUTCOME_AGAIN, OUTCOME_ALONE,
		OUTCOME_LOST, OUTCOME_CRASHED};
	struct delivery *d;
	uint64_t tag = pick_running(&d);
	enum outcome v = outcomes[roll(sizeof outcomes / sizeof outcomes[0])];
	if (tag == 0)
		return;
	struct fact *f = &m.fact[tag];
	size_t copies = v == OUTCOME_DONE || v == OUTCOME_DUPLICATE ? model_settle_copies(tag) : 0;
	m.did_copy += copies;
	MUST_EQ(window_outcome(&w, d, v, NULL, m.now), copies);
	f->busy_times = v == OUTCOME_BUSY ? f->busy_times + 1 : 0;
	f->place = QUEUED;
	if (v == OUTCOME_BUSY || (v == OUTCOME_LOST && ++f->losses > 1)) {
		f->place = WAITING;
		f->wait_until = m.now +
			(v == OUTCOME_BUSY ? window_busy_delay_ms(f->busy_times)
					   : loss_delay_ms(f->losses));
	} else if (v == OUTCOME_CRASHED) {
		f->crashes += f->losses + 1;
		f->losses = 0;
		f->must_park = true;
	} else if (v == OUTCOME_DONE || v == OUTCOME_PARKED || v == OUTCOME_DUPLICATE ||
		v == OUTCOME_PRESENT) {
		model_settle(tag);
	}
}

static void do_crash(void)
{
	struct delivery *d;
	uint64_t tag = pick_running(&d);
	if (tag == 0 || m.fact[tag].must_park)
		return;
	struct fact *f = &m.fact[tag];
	window_crashed(&w, d, PARK_CRASHED, "signal 11");
	f->place = QUEUED;
	f->crashes++;
	f->losses = 0;
	f->must_park = true;
}

static void do_wake(void)
{
	uint64_t next = UINT64_MAX;
	m.now += roll(400);
	for (uint64_t t = m.low; t <= m.n; t++) {
		struct fact *f = &m.fact[t];
		if (f->place == WAITING && f->wait_until <= m.now)
			f->place = QUEUED;
		else if (f->place == WAITING)
			next = f->wait_until < next ? f->wait_until : next;
	}
	MUST_EQ(window_wake(&w, m.now), next);
}

/* What it tells of must be settled, and unknown to the broker afterwards, and nothing else. */
static void model_ack(uint64_t tag, bool multiple)
{
	bool is_first = true;
	MUST(tag >= 1 && tag <= m.n);
	MUST_EQ(m.fact[tag].place, SETTLED);
	for (uint64_t t = m.low; t < tag; t++) {
		is_first = is_first && m.fact[t].place == GONE;
		if (multiple) {
			MUST(!model_is_held(t));
			m.fact[t].place = GONE;
		}
	}
	if (!multiple && !is_first)
		MUST(m.fact[tag].settled_at + HOLD_MS <= m.now);
	m.fact[tag].place = GONE;
	m.did_multiple += multiple;
	m.did_single += !multiple;
}

static void do_settle(void)
{
	enum settlement how;
	uint64_t tag, wait, expected = UINT64_MAX;
	bool multiple;
	m.now += roll(4);
	while (window_next_settlement(&w, m.now, HOLD_MS, &how, &tag, &multiple, &wait)) {
		MUST_EQ(how, SETTLEMENT_ACK);
		model_ack(tag, multiple);
	}
	bool is_prefix = true;
	for (uint64_t t = m.low; t <= m.n; t++) {
		const struct fact *f = &m.fact[t];
		is_prefix = is_prefix && !model_is_held(t);
		if (f->place != SETTLED)
			continue;
		MUST(!is_prefix && f->settled_at + HOLD_MS > m.now);
		uint64_t left = f->settled_at + HOLD_MS - m.now;
		expected = left < expected ? left : expected;
	}
	MUST_EQ(wait, expected);
}

static void do_step(void)
{
	uint32_t dice = roll(1000);
	if (dice < 1) {
		window_reset(&w, w.generation + 1);
		m.n = 0;
		m.low = 1;
	} else if (dice < 400) {
		do_deliver();
	} else if (dice < 700) {
		do_take();
	} else if (dice < 870) {
		do_outcome();
	} else if (dice < 890) {
		do_crash();
	} else if (dice < 940) {
		do_wake();
	} else {
		do_settle();
	}
}

START_TEST(does_what_the_model_does_whatever_happens)
{
	const char *given = getenv("SEED");
	uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : (uint64_t)time(NULL);
	(void)printf("consumer/window: SEED=%llu\n", (unsigned long long)seed);
	(void)fflush(stdout);
	setup();
	m.random = seed;
	m.low = 1;
	m.now = 1;
	for (int i = 0; i < MODEL_STEPS; i++) {
		do_step();
		if (i % 16 == 0 || w.n_held < 30)
			model_compare();
	}
	ck_assert_uint_gt(m.did_multiple, 20);
	ck_assert_uint_gt(m.did_single, 20);
	ck_assert_uint_gt(m.did_copy, 20);
	done();
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "consumer/window", only_what_is_held_in_this_generation_is_found,
	a_reset_frees_deliveries_in_every_state, what_comes_back_stands_where_it_stood,
	only_a_failed_batch_and_a_second_conflict_send_messages_alone,
	a_copy_waits_until_the_oldest_of_its_key_is_settled,
	a_whole_prefetch_of_one_key_is_taken_in_at_once,
	copies_of_what_is_done_are_settled_with_it_but_other_content_comes_next,
	copies_of_a_duplicate_are_settled_with_it_but_not_those_of_a_parked_message,
	keys_are_bytes_and_no_key_is_like_no_other,
	a_busy_key_is_offered_after_a_hundredth_of_a_second_doubling_to_five,
	who_keeps_order_waits_ten_seconds_for_a_busy_key,
	one_whose_session_is_lost_runs_again_ever_later_and_who_keeps_order_waits,
	a_crash_is_charged_to_one_that_ran_alone,
	single_acks_wait_less_when_they_hold_up_the_broker, the_settled_prefix_goes_by_one_ack,
	what_is_settled_out_of_order_waits_a_little_then_goes_singly,
	an_ack_waits_for_its_entry_in_the_journal,
	a_large_message_that_was_not_parked_is_held_and_given_back,
	an_undecodable_message_is_acknowledged_once_it_is_parked,
	behind_one_slow_message_nothing_is_remembered_or_looked_through,
	does_what_the_model_does_whatever_happens,
	an_ack_does_not_cover_what_the_journal_lacks_and_a_nack_needs_no_journal,
	single_acks_wait_no_longer_than_a_tenth_of_a_second,
	a_copy_is_settled_with_its_original_only_if_fingerprints_prove_the_same_content,
	a_damaged_copy_goes_to_a_worker_and_later_copies_wait_behind_it,
	a_message_runs_after_the_older_ones_of_its_entity_or_behind_them_in_their_batch,
	neither_a_copy_nor_a_message_with_a_busy_key_follows_in_a_batch,
	a_waiting_message_holds_up_only_younger_ones_and_only_if_it_will_run_soon,
	a_locked_message_runs_again_every_second_and_a_busy_one_less_often,
	locked_messages_are_counted_and_run_at_once_when_one_of_them_is_done,
	repeated_outcomes_are_counted,
	a_crash_after_a_failure_is_not_counted_and_its_message_may_run_again,
	busy_keys_share_one_wait_but_a_lock_holds_up_for_as_long_as_it_lasts,
	a_message_near_the_delivery_limit_takes_the_older_ones_with_it,
	the_end_of_a_window_leaves_no_memory_behind, each_copy_is_judged_by_its_own_content)
