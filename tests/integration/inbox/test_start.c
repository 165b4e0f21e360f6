/* SPDX-License-Identifier: MIT */
/* Runs of redelivered messages: what is counted, and when the count goes. */
#include "inbox_world.h"

#include "base/fd.h"

enum { MANY = 100 };

static struct start start_of(const char *key, char content)
{
	return (struct start){.key = bytes_str(key), .fingerprint = fingerprint_of(content)};
}

/* How often the message was running when a daemon ended, as a run in that life finds it. */
static int start_one(struct session *s, int64_t life, uint32_t most, const char *key)
{
	struct start start = start_of(key, 'x');
	MUST_OK(inbox_start(&s->x, life, most, false, &start, 1, &world.err));
	return start.before;
}

static const char *counts(void)
{
	return admin("SELECT coalesce(string_agg(key_text(key) || ' ' || count, ', ' ORDER BY "
		     "key), '') FROM started");
}

START_TEST(a_message_is_counted_once_in_each_life)
{
	inbox_world_begin("");
	for (int i = 0; i < 3; i++)
		ck_assert_int_eq(start_one(&world.a, 7, MANY, "\001k"), 0);
	ck_assert_str_eq(counts(), "k 1");
	for (int i = 0; i < 2; i++)
		ck_assert_int_eq(start_one(&world.a, 8, MANY, "\001k"), 1);
	ck_assert_str_eq(counts(), "k 2");
	inbox_world_end();
}
END_TEST

START_TEST(what_may_not_run_in_this_way_is_not_counted)
{
	struct start starts[] = {
		start_of("\001a", 'x'), start_of("\001b", 'x'), start_of("\001c", 'x')};
	inbox_world_begin("");
	ck_assert_int_eq(start_one(&world.a, 1, 0, "\001b"), 0);
	MUST_OK(inbox_start(&world.a.x, 2, 0, false, starts, 3, &world.err));
	ck_assert_int_eq(starts[1].before, 1);
	ck_assert_str_eq(counts(), "a 1, b 1, c 1");
	(void)admin("DELETE FROM started WHERE key <> '\\x0162'");
	/* In order, nothing behind it runs either. */
	MUST_OK(inbox_start(&world.a.x, 3, 0, true, starts, 3, &world.err));
	ck_assert_str_eq(counts(), "a 1, b 1");
	inbox_world_end();
}
END_TEST

START_TEST(what_runs_elsewhere_is_not_counted)
{
	inbox_world_begin("");
	session_open(&world.b, NULL);
	struct claim c = claim_of("\001k", 'x');
	MUST_OK(begin(&world.b, &c, 1));
	ck_assert_int_eq(start_one(&world.a, 1, MANY, "\001k"), START_BUSY);
	ck_assert_str_eq(counts(), "");
	/* In order, nothing behind it runs either. */
	struct start starts[] = {
		start_of("\001a", 'x'), start_of("\001k", 'x'), start_of("\001z", 'x')};
	MUST_OK(inbox_start(&world.a.x, 1, MANY, true, starts, 3, &world.err));
	ck_assert_str_eq(counts(), "a 1");
	roll_back(&world.b);
	inbox_world_end();
}
END_TEST

START_TEST(equal_messages_without_key_are_counted_together)
{
	struct start starts[] = {start_of("\006same", 'x'), start_of("\006same", 'x')};
	inbox_world_begin("");
	for (int life = 1; life <= 2; life++)
		MUST_OK(inbox_start(&world.a.x, life, MANY, false, starts, 2, &world.err));
	ck_assert_int_eq(starts[0].before, 1);
	ck_assert_int_eq(starts[1].before, 1);
	ck_assert_int_eq(admin_int("SELECT count FROM started"), 2);
	inbox_world_end();
}
END_TEST

static void claim_started(const char *key, bool is_done)
{
	struct claim c = claim_of(key, 'x');
	c.started = c.key;
	ck_assert_int_eq(start_one(&world.a, 1, MANY, key), 0);
	MUST_OK(begin(&world.a, &c, 1));
	if (is_done)
		work(&world.a, &c);
	MUST_OK(commit(&world.a, &c, 1, is_done, NULL));
}

START_TEST(the_count_goes_with_the_commit_and_with_the_answer_duplicate)
{
	inbox_world_begin("");
	claim_started("\001k", true);
	ck_assert_str_eq(counts(), "");
	claim_started("\001k", false);
	ck_assert_str_eq(counts(), "");
	ck_assert_int_eq(world_effects(), 1);
	claim_started("\001other", false);
	ck_assert_str_eq(counts(), "other 1");
	inbox_world_end();
}
END_TEST

START_TEST(the_count_goes_with_the_parking)
{
	const struct message m = message_of("the body");
	inbox_world_begin("");
	(void)start_one(&world.a, 1, MANY, "\001k");
	const struct park p = park_of(&m, "\001k", 'x', "waiting");
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	ck_assert_str_eq(counts(), "");
	(void)admin("INSERT INTO started SELECT id, '\\x06' || sha256('the body'), '', 1, 1 FROM "
		    "consumer");
	struct park unkeyed = park_of(&m, NULL, '\0', "failed");
	ck_assert_int_eq(park(&world.a, &unkeyed), PARK_PARKED);
	ck_assert_int_eq(admin_int("SELECT count(*) FROM started"), 0);
	inbox_world_end();
}
END_TEST

START_TEST(a_stop_takes_back_what_its_own_life_has_counted)
{
	inbox_world_begin("");
	(void)start_one(&world.a, 1, MANY, "\001before");
	(void)start_one(&world.a, 1, MANY, "\001other");
	(void)start_one(&world.a, 2, MANY, "\001before");
	(void)start_one(&world.a, 2, MANY, "\001new");
	MUST_OK(inbox_take_back(&world.a.x, 2, NULL, &world.err));
	MUST_OK(inbox_take_back(&world.a.x, 2, NULL, &world.err));
	ck_assert_str_eq(counts(), "before 1, other 1");
	ck_assert_int_eq(start_one(&world.a, 3, MANY, "\001before"), 1);
	inbox_world_end();
}
END_TEST

START_TEST(a_run_that_ends_without_a_result_is_taken_back_alone)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	array_add_bytea(&keys, bytes_str("\001a"));
	inbox_world_begin("");
	(void)start_one(&world.a, 1, MANY, "\001a");
	(void)start_one(&world.a, 1, MANY, "\001b");
	MUST_OK(inbox_take_back(&world.a.x, 2, &keys, &world.err));
	ck_assert_str_eq(counts(), "a 1, b 1");
	MUST_OK(inbox_take_back(&world.a.x, 1, &keys, &world.err));
	ck_assert_str_eq(counts(), "b 1");
	inbox_world_end();
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "inbox/start", a_run_that_ends_without_a_result_is_taken_back_alone,
	a_message_is_counted_once_in_each_life, what_may_not_run_in_this_way_is_not_counted,
	what_runs_elsewhere_is_not_counted, equal_messages_without_key_are_counted_together,
	the_count_goes_with_the_commit_and_with_the_answer_duplicate,
	the_count_goes_with_the_parking, a_stop_takes_back_what_its_own_life_has_counted)
