/* SPDX-License-Identifier: MIT */
/* Claim, work, gate, commit: what is committed once, what never is, and what a lost session leaves.
 */
#include "as_handler.h"
#include "inbox_world.h"

#include "harness.h"

#include "base/fd.h"
#include "db/internal.h"
#include "observer/observer.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

static void exec(struct session *s, const char *sql)
{
	MUST_OK(db_exec(s->db, as_handler(sql), 0, NULL, false, NULL, &world.err));
}

static void queue(struct session *s, const char *sql)
{
	db_queue(s->db, as_handler(sql), 0, NULL, false, NULL);
}

/* ---- one key --------------------------------------------------------------------------------- */

START_TEST(a_new_key_commits_with_its_work)
{
	inbox_world_begin("");
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	ck_assert_int_eq(world_inbox_rows(), 1);
	ck_assert_int_eq(world_effects(), 1);
	ck_assert_str_eq(admin("SELECT key::text || fingerprint::text FROM inbox"),
		"\\x016b\\x0000787878787878787878787878787878");
	ck_assert_int_eq(db_tx_state(world.a.db), DB_TX_NONE);
	inbox_world_end();
}
END_TEST

START_TEST(the_same_content_again_is_a_duplicate)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	session_open(&world.b, NULL);
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_DUPLICATE);
	ck_assert_int_eq(run_one(&world.b, "\001k", 'x'), CLAIM_DUPLICATE);
	ck_assert_int_eq(world_inbox_rows(), 1);
	ck_assert_int_eq(world_effects(), 1);
	inbox_world_end();
}
END_TEST

START_TEST(other_content_is_looked_at_and_what_cannot_be_compared_is_a_duplicate)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	ck_assert_int_eq(run_one(&world.a, "\001k", 'y'), CLAIM_EXISTS);
	ck_assert_int_eq(run_one(&world.a, "\001k", '\0'), CLAIM_DUPLICATE);
	(void)run_one(&world.a, "\001none", '\0');
	ck_assert_int_eq(run_one(&world.a, "\001none", 'x'), CLAIM_DUPLICATE);
	ck_assert_int_eq(world_inbox_rows(), 2);
	ck_assert_int_eq(world_effects(), 2);
	inbox_world_end();
}
END_TEST

START_TEST(keys_are_bytes_to_their_last_one)
{
	static const struct {
		const char *bytes;
		size_t size;
	} keys[] = {{"\001a", 2}, {"\001a\0", 3}, {"\001a\0\0", 4}, {"\001A", 2}, {"\002a", 2},
		{"\001\xff\xfe", 3}, {"\001\\x61", 5}, {"\001", 1}};
	char longest[2][KEY_SIZE_MAX];
	inbox_world_begin("");
	for (size_t i = 0; i < 2; i++) {
		memset(longest[i], 'k', sizeof longest[i]);
		longest[i][sizeof longest[i] - 1] = (char)i;
	}
	for (size_t i = 0; i < 10; i++) {
		struct claim c = claim_of("", 'x');
		c.key = i < 8 ? bytes_of(keys[i].bytes, keys[i].size)
			      : bytes_of(longest[i - 8], sizeof longest[0]);
		MUST_OK(begin(&world.a, &c, 1));
		ck_assert_int_eq(c.state, CLAIM_NEW);
		work(&world.a, &c);
		MUST_OK(commit(&world.a, &c, 1, 1, NULL));
	}
	ck_assert_int_eq(world_inbox_rows(), 10);
	ck_assert_int_eq(admin_int("SELECT count(*) FROM inbox JOIN effect USING (key)"), 10);
	inbox_world_end();
}
END_TEST

START_TEST(a_rollback_leaves_nothing)
{
	inbox_world_begin("");
	struct claim c = claim_of("\001k", 'x');
	MUST_OK(begin(&world.a, &c, 1));
	exec(&world.a, "INSERT INTO effect VALUES ('x')");
	roll_back(&world.a);
	ck_assert_int_eq(world_inbox_rows() + world_effects(), 0);
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

START_TEST(identities_do_not_share_keys)
{
	inbox_world_begin("");
	world.b.consumer = other_config("  other:\n    queue: q\n    handler: sql\n");
	session_open(&world.b, NULL);
	ck_assert_int_ne(world.a.x.id, world.b.x.id);
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	ck_assert_int_eq(run_one(&world.b, "\001k", 'y'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

/* ---- busy ------------------------------------------------------------------------------------ */

START_TEST(a_key_locked_elsewhere_is_busy_and_holds_nobody_up)
{
	inbox_world_begin("");
	session_open(&world.b, NULL);
	struct claim held = claim_of("\001b", 'x');
	MUST_OK(begin(&world.b, &held, 1));
	struct claim claims[] = {
		claim_of("\001a", 'x'), claim_of("\001b", 'x'), claim_of("\001c", 'x')};
	exec(&world.b, "INSERT INTO effect VALUES ('of b')");
	MUST_OK(begin(&world.a, claims, 3));
	ck_assert_int_eq(claims[0].state, CLAIM_NEW);
	ck_assert_int_eq(claims[1].state, CLAIM_BUSY);
	ck_assert_int_eq(claims[2].state, CLAIM_NEW);
	work(&world.a, &claims[0]);
	work(&world.a, &claims[2]);
	MUST_OK(commit(&world.a, claims, 3, 2, NULL));
	ck_assert_int_eq(claims[1].state, CLAIM_BUSY);
	ck_assert_int_eq(world_inbox_rows(), 2);
	held.is_handled = true;
	MUST_OK(commit(&world.b, &held, 1, 0, NULL));
	ck_assert_int_eq(run_one(&world.a, "\001b", 'x'), CLAIM_DUPLICATE);
	inbox_world_end();
}
END_TEST

/* Locks belong to the database. */
START_TEST(a_key_locked_in_another_schema_is_free)
{
	inbox_world_begin("");
	struct claim mine = claim_of("\001k", 'x'), theirs = mine;
	session_open_elsewhere(&world.b);
	ck_assert_int_eq(world.b.x.id, world.a.x.id);
	MUST_OK(begin(&world.b, &theirs, 1));
	MUST_OK(begin(&world.a, &mine, 1));
	ck_assert_int_eq(mine.state, CLAIM_NEW);
	roll_back(&world.a);
	roll_back(&world.b);
	(void)admin("DROP SCHEMA %s_2 CASCADE", world.schema);
	inbox_world_end();
}
END_TEST

START_TEST(a_busy_key_alone_is_busy_and_free_after_a_rollback)
{
	inbox_world_begin("");
	session_open(&world.b, NULL);
	struct claim held = claim_of("\001b", 'x'), wanted = held;
	MUST_OK(begin(&world.b, &held, 1));
	MUST_OK(begin(&world.a, &wanted, 1));
	ck_assert_int_eq(wanted.state, CLAIM_BUSY);
	MUST_OK(commit(&world.a, &wanted, 1, 0, NULL));
	ck_assert_int_eq(wanted.state, CLAIM_BUSY);
	roll_back(&world.b);
	ck_assert_int_eq(run_one(&world.a, "\001b", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

/* Both ends of the lists, so that ordinals cannot be off by one. */
START_TEST(every_one_of_a_batch_may_be_the_busy_one)
{
	static const char *const keys[] = {"\001a", "\001b", "\001c", "\001d"};
	inbox_world_begin("");
	session_open(&world.b, NULL);
	for (unsigned busy = 0; busy < 16; busy++) {
		struct claim held[4], claims[4];
		size_t n = 0;
		for (size_t i = 0; i < 4; i++)
			if ((busy & (1u << i)) != 0)
				held[n++] = claim_of(keys[i], 'x');
		if (n != 0)
			MUST_OK(begin(&world.b, held, n));
		for (size_t i = 0; i < 4; i++)
			claims[i] = claim_of(keys[i], 'x');
		MUST_OK(begin(&world.a, claims, 4));
		for (size_t i = 0; i < 4; i++)
			ck_assert_int_eq(
				claims[i].state, (busy & (1u << i)) != 0 ? CLAIM_BUSY : CLAIM_NEW);
		roll_back(&world.a);
		if (n != 0)
			roll_back(&world.b);
	}
	inbox_world_end();
}
END_TEST

/* ---- batches --------------------------------------------------------------------------------- */

START_TEST(a_claim_that_was_not_handled_is_forgotten_with_the_commit)
{
	inbox_world_begin("");
	struct claim claims[] = {
		claim_of("\001a", 'x'), claim_of("\001b", 'x'), claim_of("\001c", 'x')};
	MUST_OK(begin(&world.a, claims, 3));
	work(&world.a, &claims[0]);
	work(&world.a, &claims[2]);
	MUST_OK(commit(&world.a, claims, 3, 2, NULL));
	ck_assert_str_eq(
		admin("SELECT string_agg(encode(key, 'escape'), '' ORDER BY key) FROM inbox"),
		"\001a\001c");
	ck_assert_int_eq(run_one(&world.a, "\001b", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

START_TEST(messages_without_key_leave_no_inbox_row_alone_or_among_others)
{
	inbox_world_begin("");
	for (int i = 0; i < 2; i++) {
		struct claim c = claim_of("", '\0');
		MUST_OK(begin(&world.a, &c, 1));
		ck_assert_int_eq(c.state, CLAIM_UNKEYED);
		work(&world.a, &c);
		MUST_OK(commit(&world.a, &c, 1, 1, NULL));
		ck_assert_int_eq(c.state, CLAIM_UNKEYED);
	}
	ck_assert_int_eq(world_inbox_rows(), 0);
	struct claim none[] = {claim_of("", '\0'), claim_of("", '\0')};
	MUST_OK(begin(&world.a, none, 2));
	MUST_OK(commit(&world.a, none, 2, 0, NULL));
	struct claim mixed[] = {claim_of("", '\0'), claim_of("", '\0'), claim_of("\001a", 'x'),
		claim_of("\001b", 'x')};
	for (size_t n = 3; n <= 4; n++) { /* one keyed, then two */
		MUST_OK(begin(&world.a, mixed, n));
		ck_assert_int_eq(mixed[0].state, CLAIM_UNKEYED);
		ck_assert_int_eq(mixed[1].state, CLAIM_UNKEYED);
		ck_assert_int_eq(mixed[2].state, n == 3 ? CLAIM_NEW : CLAIM_EXISTS);
		mixed[2].is_handled = true;
		if (n == 4)
			work(&world.a, &mixed[3]);
		MUST_OK(commit(&world.a, mixed, n, n == 4, NULL));
	}
	ck_assert_int_eq(mixed[2].state, CLAIM_DUPLICATE);
	ck_assert_int_eq(mixed[3].state, CLAIM_NEW);
	ck_assert_int_eq(world_inbox_rows(), 2);
	inbox_world_end();
}
END_TEST

enum { BATCH = 1000 };
static char names[BATCH][16];

static void claims_of_batch(struct claim *claims)
{
	for (int i = 0; i < BATCH; i++) {
		(void)snprintf(names[i], sizeof names[i], "\001%06d", i);
		claims[i] = claim_of(names[i], 'x');
	}
}

START_TEST(a_batch_of_a_thousand_finds_each_key_as_it_is)
{
	static struct claim claims[BATCH], held[BATCH];
	size_t n_held = 0, handled = 0;
	inbox_world_begin("batch: {max: 1000}");
	session_open(&world.b, NULL);
	claims_of_batch(claims);
	(void)admin("INSERT INTO inbox (consumer, key, fingerprint) SELECT %d, "
		    "('\\x01' || convert_to(lpad(i::text, 6, '0'), 'UTF8'))::bytea, "
		    "decode(CASE WHEN i %% 10 = 3 THEN '0000787878787878787878787878787878' "
		    "ELSE '0000797979797979797979797979797979' END, 'hex') "
		    "FROM generate_series(0, 999) i WHERE i %% 10 IN (3, 4)",
		(int)world.a.x.id);
	for (size_t i = 5; i < BATCH; i += 10)
		held[n_held++] = claim_of(names[i], 'x');
	MUST_OK(begin(&world.b, held, n_held));
	MUST_OK(begin(&world.a, claims, BATCH));
	for (size_t i = 0; i < BATCH; i++) {
		size_t kind = i % 10;
		ck_assert_int_eq(claims[i].state,
			kind == 5                        ? CLAIM_BUSY
				: kind == 3 || kind == 4 ? CLAIM_EXISTS
							 : CLAIM_NEW);
		if (claims[i].state == CLAIM_NEW && kind != 7) {
			work(&world.a, &claims[i]);
			handled++;
		}
	}
	MUST_OK(commit(&world.a, claims, BATCH, handled, NULL));
	for (size_t i = 0; i < BATCH; i++) {
		if (i % 10 == 3)
			ck_assert_int_eq(claims[i].state, CLAIM_DUPLICATE);
		if (i % 10 == 4)
			ck_assert_int_eq(claims[i].state, CLAIM_EXISTS);
	}
	ck_assert_uint_eq(handled, 600);
	ck_assert_int_eq(world_effects(), 600);
	ck_assert_int_eq(world_inbox_rows(), 800);
	inbox_world_end();
}
END_TEST

/* Runs a transaction, and returns how often a statement in it has been planned. */
static int64_t count_plans(const char *work)
{
	AUTO(result) struct db_result *res = NULL;
	db_queue_begin(world.a.db);
	db_queue(world.a.db, "SELECT pg_temp.plans()", 0, NULL, true, &res);
	db_queue(world.a.db, as_handler(work), 0, NULL, false, NULL);
	db_queue_commit(world.a.db);
	MUST_OK(db_run(world.a.db, &world.err));
	return db_result_int(res, 0, 0);
}

/* A few transactions keep their plans longer. */
static int64_t count_plans_after_many(const char *work)
{
	for (int i = 0; i < 100; i++)
		(void)count_plans("SELECT");
	return count_plans(work);
}

START_TEST(plans_are_renewed_after_work_and_not_after_idle_time)
{
	inbox_world_begin("");
	exec(&world.a, "SET default_transaction_read_only = off");
	exec(&world.a, "CREATE TEMPORARY SEQUENCE n");
	exec(&world.a,
		"CREATE FUNCTION pg_temp.plans() RETURNS bigint IMMUTABLE RETURN nextval('n')");
	const int64_t first = count_plans_after_many("SELECT pg_sleep(1)");
	ck_assert_int_gt(count_plans("SELECT"), first);
	bool is_kept = false; /* Commands in other databases may also invalidate a plan. */
	for (int i = 0; i < 20 && !is_kept; i++) {
		const int64_t before = count_plans_after_many("SELECT");
		sleep_past_time_limit(1000);
		is_kept = count_plans("SELECT") == before;
	}
	ck_assert(is_kept);
	inbox_world_end();
}
END_TEST

START_TEST(small_batches_are_not_planned_anew_each_time)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_world_begin("");
	for (int i = 0; i < 20; i++) {
		char new[16];
		(void)snprintf(new, sizeof new, "a%02d", i);
		struct claim claims[] = {claim_of(new, 'x'), claim_of("known", 'x')};
		MUST_OK(begin(&world.a, claims, 2));
		for (int j = 0; j < 2; j++)
			claims[j].is_handled = claims[j].state == CLAIM_NEW;
		MUST_OK(commit(&world.a, claims, 2, 0, NULL));
	}
	MUST_OK(db_exec(world.a.db,
		"SELECT count(*), max(custom_plans) FROM pg_prepared_statements WHERE statement ~ "
		"'unnest[(]'",
		0, NULL, true, &res, &world.err));
	ck_assert_int_eq(db_result_int(res, 0, 0), 3);
	ck_assert_int_eq(db_result_int(res, 0, 1), 5);
	inbox_world_end();
}
END_TEST

/* Rows that a claim of two keys read of a table without an index. */
static int64_t rows_read(const char *table)
{
	static int count;
	char key[16];
	AUTO(result) struct db_result *res = NULL;
	const struct db_value name = {.data = table, .size = strlen(table)};
	(void)snprintf(key, sizeof key, "r%d", count++);
	struct claim claims[] = {claim_of(key, 'x'), claim_of("s", 'x')};
	MUST_OK(begin(&world.a, claims, 2));
	MUST_OK(db_exec(world.a.db,
		"SELECT sum(seq_tup_read)::bigint FROM pg_stat_xact_user_tables WHERE relname = $1",
		1, &name, true, &res, &world.err));
	roll_back(&world.a);
	return db_result_int(res, 0, 0);
}

START_TEST(names_of_statements_differ_however_many_there_were)
{
	inbox_world_begin("");
	world.a.db->statements.names_used = 100000000;
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

START_TEST(a_table_that_has_grown_is_soon_read_by_its_index)
{
	inbox_world_begin("");
	(void)admin("ALTER TABLE parked SET (autovacuum_enabled = off)");
	(void)admin("VACUUM ANALYZE parked");
	for (int i = 0; i < 10; i++)
		ck_assert_int_eq(rows_read("parked"), 0);
	(void)admin(
		"INSERT INTO parked (consumer, state, reason, key, fingerprint, queue, "
		"exchange, routing_key, redelivered, properties, body_size) SELECT %d, "
		"'failed', 'rejected', convert_to('p' || i, 'UTF8'), '', 'q', '', '', false, '', 0 "
		"FROM generate_series(1, 3000) i",
		(int)world.a.x.id);
	db_queue_begin(world.a.db); /* Only the time in transactions ages a plan. */
	exec(&world.a, "SELECT pg_sleep(1)");
	roll_back(&world.a);
	WAIT_FOR(rows_read("parked") < 100, 10);
	inbox_world_end();
}
END_TEST

START_TEST(two_sessions_that_want_the_same_thousand_never_wait_for_each_other)
{
	static struct claim mine[BATCH], theirs[BATCH];
	inbox_world_begin("batch: {max: 1000}");
	session_open(&world.b, NULL);
	exec(&world.a, "SET statement_timeout = '20s'");
	claims_of_batch(mine);
	claims_of_batch(theirs);
	MUST_OK(begin(&world.a, mine, BATCH / 2));
	MUST_OK(begin(&world.b, theirs, BATCH));
	for (size_t i = 0; i < BATCH; i++) {
		ck_assert_int_eq(theirs[i].state, i < BATCH / 2 ? CLAIM_BUSY : CLAIM_NEW);
		theirs[i].is_handled = true;
	}
	MUST_OK(commit(&world.b, theirs, BATCH, 0, NULL));
	for (size_t i = 0; i < BATCH / 2; i++)
		mine[i].is_handled = true;
	MUST_OK(commit(&world.a, mine, BATCH / 2, 0, NULL));
	ck_assert_int_eq(world_inbox_rows(), BATCH);
	inbox_world_end();
}
END_TEST

/* ---- parked keys, results -------------------------------------------------------------------- */

START_TEST(a_delivery_does_not_claim_what_is_parked_itself)
{
	inbox_world_begin("");
	const struct message m = message_of("body");
	const struct park p = park_of(&m, "\001k", 'x', "waiting");
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	for (int i = 0; i < 2; i++) {
		ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_EXISTS);
		struct claim claims[] = {claim_of("\001j", 'x'), claim_of("\001k", 'x')};
		MUST_OK(begin(&world.a, claims, 2));
		ck_assert_int_eq(claims[0].state, CLAIM_NEW);
		ck_assert_int_eq(claims[1].state, CLAIM_EXISTS);
		roll_back(&world.a);
		/* Other content does not wait for it. */
		claims[1] = claim_of("\001k", 'y');
		MUST_OK(begin(&world.a, claims, 2));
		ck_assert_int_eq(claims[1].state, CLAIM_NEW);
		roll_back(&world.a);
		(void)admin("UPDATE parked SET state = 'discarded', next_at = NULL");
	}
	ck_assert_int_eq(run_one(&world.a, "\001k", 'y'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

START_TEST(a_result_is_stored_with_its_inbox_row)
{
	inbox_world_begin("");
	struct claim c = claim_of("\001k", 'x');
	MUST_OK(begin(&world.a, &c, 1));
	c.is_handled = true;
	c.result = bytes_of("a\0b", 3);
	c.content_type = "text/plain";
	MUST_OK(commit(&world.a, &c, 1, 0, NULL));
	ck_assert_str_eq(
		admin("SELECT content_type || data::text FROM result"), "text/plain\\x610062");
	c = claim_of("\001l", 'x');
	MUST_OK(begin(&world.a, &c, 1));
	c.is_handled = true;
	c.result = bytes_str("");
	c.content_type = "";
	MUST_OK(commit(&world.a, &c, 1, 0, NULL));
	(void)admin("DELETE FROM inbox");
	ck_assert_int_eq(admin_int("SELECT count(*) FROM result"), 0);
	inbox_world_end();
}
END_TEST

/* ---- one transaction behind the other -------------------------------------------------------- */

START_TEST(the_next_transaction_begins_in_the_round_trip_of_a_commit)
{
	struct claim first = claim_of("\001a", 'x'), next = claim_of("\001b", 'x'),
		     last = claim_of("\001a", 'x');
	struct claim other = claim_of("\001b", 'x');
	inbox_world_begin("");
	session_open(&world.b, NULL);
	MUST_OK(begin(&world.a, &first, 1));
	work(&world.a, &first);
	struct tx of_next = {.claims = &next, .n = 1};
	world.a.tx.next = &of_next;
	MUST_OK(commit(&world.a, &first, 1, 1, NULL));
	ck_assert_int_eq(world_inbox_rows(), 1);
	ck_assert_int_eq(next.state, CLAIM_NEW);
	MUST_OK(begin(&world.b, &other, 1));
	ck_assert_int_eq(other.state, CLAIM_BUSY);
	roll_back(&world.b);

	MUST_OK(begin(&world.a, &next, 1));
	work(&world.a, &next);
	struct tx of_last = {.claims = &last, .n = 1};
	world.a.tx.next = &of_last;
	MUST_OK(commit(&world.a, &next, 1, 1, NULL));
	MUST_OK(begin(&world.a, &last, 1));
	MUST_OK(commit(&world.a, &last, 1, 0, NULL));
	ck_assert_int_eq(last.state, CLAIM_DUPLICATE);
	ck_assert_int_eq(world_inbox_rows(), 2);
	ck_assert_int_eq(world_effects(), 2);
	inbox_world_end();
}
END_TEST

START_TEST(behind_a_commit_that_fails_nothing_begins)
{
	struct claim first = claim_of("\001a", 'x'), next = claim_of("\001b", 'x');
	inbox_world_begin("");
	(void)admin("ALTER TABLE effect ADD CONSTRAINT once UNIQUE (key) DEFERRABLE INITIALLY "
		    "DEFERRED");
	MUST_OK(begin(&world.a, &first, 1));
	work(&world.a, &first);
	work(&world.a, &first);
	struct tx of_next = {.claims = &next, .n = 1};
	world.a.tx.next = &of_next;
	ck_assert_int_eq(commit(&world.a, &first, 1, 2, NULL), RC_REJECT);
	ck_assert_int_eq(db_tx_state(world.a.db), DB_TX_NONE);
	MUST_OK(begin(&world.a, &next, 1));
	ck_assert_int_eq(next.state, CLAIM_NEW);
	work(&world.a, &next);
	MUST_OK(commit(&world.a, &next, 1, 1, NULL));
	ck_assert_int_eq(world_inbox_rows(), 1);
	inbox_world_end();
}
END_TEST

/* Of a message that does not run after all, or that something has to be done for first. */
START_TEST(a_transaction_that_was_begun_and_is_not_used_leaves_nothing)
{
	const struct message m = message_of("body");
	const struct park parked = park_of(&m, "\001p", 'x', "failed");
	inbox_world_begin("");
	for (int i = 0; i < 2; i++) {
		struct claim first = claim_of(i == 0 ? "\001a" : "\001b", 'x'),
			     next = claim_of("\001c", 'x');
		MUST_OK(begin(&world.a, &first, 1));
		work(&world.a, &first);
		struct tx of_next = {.claims = &next, .n = 1};
		world.a.tx.next = &of_next;
		MUST_OK(commit(&world.a, &first, 1, 1, NULL));
		if (i == 0)
			ck_assert_int_eq(park(&world.a, &parked), PARK_PARKED);
		inbox_cancel(&world.a.x, &of_next);
		world.a.tx.next = NULL;
		ck_assert_int_eq(db_tx_state(world.a.db), DB_TX_NONE);
		ck_assert_int_eq(world_inbox_rows(), i + 1);
	}
	ck_assert_int_eq(run_one(&world.a, "\001c", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

/* ---- the gate -------------------------------------------------------------------------------- */

/* What a handler may do to our transaction when it holds the raw connection. */
static void raw(struct session *s, const char *const *statements, size_t n)
{
	PGconn *pg = db_raw_begin(s->db);
	struct err err;
	ck_assert_ptr_nonnull(pg);
	for (size_t i = 0; i < n; i++)
		PQclear(PQexec(pg, statements[i]));
	(void)!db_raw_end(s->db, &err);
}

static void gate_refuses(bool guarded, size_t n, const char *const *statements)
{
	struct claim c = claim_of("\001k", 'x');
	bool gate_failed = false;
	session_guard(&world.a, guarded);
	MUST_OK(begin(&world.a, &c, 1));
	raw(&world.a, statements, n);
	c.is_handled = true;
	enum rc rc = commit(&world.a, &c, 1, 0, &gate_failed);
	ck_assert_msg(rc == RC_RETRY, "after \"%s\": %s %s", statements[n - 1], rc_name(rc),
		world.err.text);
	ck_assert_msg(gate_failed, "after \"%s\" the gate was open", statements[n - 1]);
	ck_assert_int_eq(db_tx_state(world.a.db), DB_TX_NONE);
	/* Whatever it did, the session goes on. */
	ck_assert_int_eq(run_one(&world.a, "\001next", 'x'), CLAIM_NEW);
	(void)admin("DELETE FROM inbox");
	(void)admin("DELETE FROM effect");
}
#define GATE_REFUSES(guarded, ...)                                                              \
	do {                                                                                    \
		static const char *const statements_[] = {__VA_ARGS__};                         \
		gate_refuses(guarded, sizeof statements_ / sizeof statements_[0], statements_); \
	} while (0)

START_TEST(the_gate_is_shut_for_any_transaction_but_the_one_that_claimed)
{
	inbox_world_begin("");
	for (int guarded = 0; guarded < 2; guarded++) {
		GATE_REFUSES(guarded, "ROLLBACK");
		GATE_REFUSES(guarded, "ROLLBACK AND CHAIN");
		GATE_REFUSES(guarded, "ROLLBACK", "BEGIN");
		GATE_REFUSES(guarded, "ROLLBACK", "BEGIN READ ONLY");
		GATE_REFUSES(guarded, "ROLLBACK", "BEGIN READ WRITE");
		GATE_REFUSES(guarded, "COMMIT");
		GATE_REFUSES(guarded, "COMMIT AND CHAIN");
		GATE_REFUSES(guarded, "COMMIT", "BEGIN");
		GATE_REFUSES(guarded, "COMMIT", "BEGIN READ WRITE");
	}
	inbox_world_end();
}
END_TEST

START_TEST(the_gate_is_shut_also_when_claims_are_to_be_forgotten_or_looked_up)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001b", 'x');
	static const char *const breaks[][2] = {{"ROLLBACK", "BEGIN"}, {"COMMIT", "BEGIN"}};
	for (size_t i = 0; i < 2; i++) {
		struct claim claims[] = {
			claim_of("\001a", 'x'), claim_of("\001b", 'x'), claim_of("\001c", 'x')};
		bool gate_failed;
		MUST_OK(begin(&world.a, claims, 3));
		claims[0].is_handled = true;
		raw(&world.a, breaks[i], 2);
		ck_assert_int_eq(commit(&world.a, claims, 3, 0, &gate_failed), RC_RETRY);
		ck_assert(gate_failed);
	}
	inbox_world_end();
}
END_TEST

START_TEST(with_the_guard_a_handlers_commit_takes_everything_back)
{
	static const char *const statements[] = {"INSERT INTO effect VALUES ('x')", "COMMIT"};
	inbox_world_begin("");
	struct claim c = claim_of("\001k", 'x');
	bool gate_failed;
	session_guard(&world.a, true);
	MUST_OK(begin(&world.a, &c, 1));
	raw(&world.a, statements, 2);
	c.is_handled = true;
	ck_assert_int_eq(commit(&world.a, &c, 1, 0, &gate_failed), RC_RETRY);
	ck_assert(gate_failed);
	ck_assert_int_eq(world_inbox_rows() + world_effects(), 0);
	inbox_world_end();
}
END_TEST

START_TEST(the_guard_lets_our_own_commit_through_and_is_gone)
{
	inbox_world_begin("");
	for (int i = 0; i < 3; i++) {
		struct claim c = claim_of(i == 0 ? "\001a" : i == 1 ? "\001b" : "\001c", 'x');
		session_guard(&world.a, i < 2);
		MUST_OK(begin(&world.a, &c, 1));
		work(&world.a, &c);
		MUST_OK(commit(&world.a, &c, 1, 1, NULL));
	}
	ck_assert_int_eq(world_effects(), 3);
	inbox_world_end();
}
END_TEST

START_TEST(an_error_of_the_work_takes_the_claims_with_it)
{
	inbox_world_begin("");
	struct claim claims[] = {claim_of("\001a", 'x'), claim_of("\001b", 'x')};
	MUST_OK(begin(&world.a, claims, 2));
	work(&world.a, &claims[0]);
	queue(&world.a, "SELECT 1 / 0");
	work(&world.a, &claims[1]);
	bool gate_failed;
	ck_assert_int_eq(commit(&world.a, claims, 2, 3, &gate_failed), RC_REJECT);
	ck_assert_str_eq(world.err.sqlstate, "22012");
	ck_assert(!gate_failed); /* the handler's own division, not the gate's */
	ck_assert_int_eq(world_inbox_rows() + world_effects(), 0);
	ck_assert_int_eq(run_one(&world.a, "\001a", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

START_TEST(a_constraint_that_fails_at_commit_takes_everything_back)
{
	inbox_world_begin("");
	(void)admin("ALTER TABLE effect ADD CONSTRAINT once UNIQUE (key) DEFERRABLE INITIALLY "
		    "DEFERRED");
	struct claim c = claim_of("\001k", 'x');
	MUST_OK(begin(&world.a, &c, 1));
	work(&world.a, &c);
	work(&world.a, &c);
	ck_assert_int_eq(commit(&world.a, &c, 1, 2, NULL), RC_REJECT);
	ck_assert_str_eq(world.err.sqlstate, "23505");
	ck_assert_int_eq(world_inbox_rows() + world_effects(), 0);
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

static struct observer observer;

struct interrupter {
	int n_locks;
	bool was_in_time;
};

static uint32_t interrupt_lock(void *arg, uint32_t waited_ms, bool is_answered)
{
	struct interrupter *x = arg;
	struct db_conn *db = world.a.db;
	struct stats_look look = {LOOK_ASKED, .session = db_session_id(db)};
	if (waited_ms == 0 || is_answered || x->n_locks != 0)
		return 10;
	observer.database = world.a.consumer->database;
	observer_answer(&observer, &look);
	if (look.sight.seen == DB_SEEN_LOCK) {
		x->n_locks++;
		look.state = LOOK_ASKED;
		look.cancels = DB_INTERRUPTED_LOCK;
		observer_answer(&observer, &look);
		x->was_in_time = look.cancellation == DB_CANCELLED;
		ck_assert_int_ne(look.cancellation, DB_CANCEL_NEEDLESS);
		db_note_interruption(db, DB_INTERRUPTED_LOCK);
	}
	(void)observer_tidy(&observer);
	return 10;
}

/* The trigger catches the cancellation before COMMIT is sent, while it is sent, or within it. */
START_TEST(a_cancelled_transaction_does_not_commit_whatever_catches_the_error)
{
	enum { BEFORE, SENT, WITHIN };
	inbox_world_begin("");
	(void)admin("CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		    "PERFORM pg_advisory_xact_lock(7); RETURN NULL; "
		    "EXCEPTION WHEN query_canceled THEN RETURN NULL; END $$; "
		    "CREATE CONSTRAINT TRIGGER audit AFTER INSERT ON effect DEFERRABLE "
		    "FOR EACH ROW EXECUTE FUNCTION audit(); SELECT pg_advisory_lock(7)");
	for (int when = BEFORE; when <= WITHIN; when++) {
		struct interrupter x = {0};
		struct claim c = claim_of("\001k", 'x');
		db_conn_watch(world.a.db, interrupt_lock, &x);
		MUST_OK(begin(&world.a, &c, 1));
		if (when == WITHIN)
			exec(&world.a, "SET CONSTRAINTS ALL DEFERRED");
		work(&world.a, &c);
		if (when == BEFORE)
			MUST_OK(db_run(world.a.db, &world.err));
		const enum rc rc = commit(&world.a, &c, 1, when != BEFORE, NULL);
		ck_assert_int_eq(x.n_locks, 1);
		ck_assert(x.was_in_time == (when != WITHIN));
		ck_assert_int_ne(rc, RC_OK);
	}
	(void)admin("SELECT pg_advisory_unlock(7); BEGIN; LOCK effect; COMMIT");
	ck_assert_int_eq(world_effects(), 0);
	inbox_world_end();
}
END_TEST

/* The lock has become free between the observer's look and its cancellation. */
START_TEST(a_transaction_that_has_passed_its_gate_and_waits_no_longer_commits)
{
	struct claim c = claim_of("\001k", 'x');
	inbox_world_begin("");
	MUST_OK(begin(&world.a, &c, 1));
	work(&world.a, &c);
	struct stats_look look = {
		LOOK_ASKED, .session = db_session_id(world.a.db), .cancels = DB_INTERRUPTED_LOCK};
	AUTO(free) char *pass =
		xasprintf("SELECT pg_advisory_xact_lock_shared(%s)", db_gate_key(world.a.db));
	exec(&world.a, pass);
	MUST_OK(db_run(world.a.db, &world.err));
	look.session.gate = strtoll(db_gate_key(world.a.db), NULL, 10);
	observer.database = world.a.consumer->database;
	observer_answer(&observer, &look);
	ck_assert_int_eq(look.cancellation, DB_CANCEL_NEEDLESS);
	MUST_OK(commit(&world.a, &c, 1, 0, NULL));
	ck_assert_int_eq(world_effects(), 1);
	inbox_world_end();
}
END_TEST

/* The server shows a session as idle while it describes a prepared statement. */
START_TEST(a_lock_is_seen_while_a_statement_is_described)
{
	struct interrupter x = {0};
	inbox_world_begin("");
	AUTO(free) char *prepare = xasprintf("PREPARE p AS TABLE %s.effect", world.schema);
	PGconn *pg = db_raw_begin(world.a.db);
	PQclear(PQexec(pg, prepare));
	(void)admin("BEGIN; LOCK effect");
	ck_assert_int_eq(PQsendDescribePrepared(pg, "p"), 1);
	POLL_UNTIL((interrupt_lock(&x, 1, false), x.n_locks != 0), 20, 5);
	ck_assert_int_eq(x.n_locks, 1);
	(void)admin("COMMIT");
	inbox_world_end();
}
END_TEST

/* ---- durability ------------------------------------------------------------------------------ */

static void note_settings_at_commit(void)
{
	(void)admin("CREATE TABLE seen (level text, timeout text, serial serial)");
	(void)admin("GRANT ALL ON seen, seen_serial_seq TO inboxd");
	(void)admin("CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		    "INSERT INTO %s.seen VALUES (current_setting('synchronous_commit'), "
		    "current_setting('statement_timeout')); RETURN NULL; END $$",
		world.schema);
	(void)admin("CREATE CONSTRAINT TRIGGER see AFTER INSERT ON effect DEFERRABLE INITIALLY "
		    "DEFERRED "
		    "FOR EACH ROW EXECUTE FUNCTION see()");
}

static const char *seen(const char *what)
{
	return admin("SELECT %s FROM seen ORDER BY serial DESC LIMIT 1", what);
}

static void commit_with(const char *setting, const char *expected)
{
	static int n;
	char key[16];
	(void)snprintf(key, sizeof key, "\001%d", n++);
	struct claim c = claim_of(key, 'x');
	MUST_OK(begin(&world.a, &c, 1));
	exec(&world.a, setting);
	work(&world.a, &c);
	MUST_OK(commit(&world.a, &c, 1, 1, NULL));
	ck_assert_str_eq(seen("level"), expected);
}

START_TEST(a_commit_is_synchronous_whatever_the_handler_has_set)
{
	inbox_world_begin("");
	note_settings_at_commit();
	commit_with("SET LOCAL synchronous_commit = off", "on");
	ck_assert_str_eq(seen("timeout"), "0"); /* nor is a COMMIT cut short */
	commit_with("SET synchronous_commit = off", "on");
	commit_with("SELECT 1", "on");
	struct message m = message_of("body");
	const struct park p = park_of(&m, "\001p", 'x', "failed");
	(void)admin("CREATE CONSTRAINT TRIGGER see AFTER INSERT ON parked DEFERRABLE INITIALLY "
		    "DEFERRED "
		    "FOR EACH ROW EXECUTE FUNCTION see()");
	exec(&world.a, "SET synchronous_commit = off");
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	ck_assert_str_eq(seen("level"), "on");
	inbox_world_end();
}
END_TEST

START_TEST(a_commit_is_as_synchronous_as_it_is_configured)
{
	static char level[] = "remote_apply";
	inbox_world_begin("");
	note_settings_at_commit();
	world.config->databases[0]->synchronous_commit = level;
	commit_with("SET LOCAL synchronous_commit = off", "remote_apply");
	inbox_world_end();
}
END_TEST

START_TEST(a_warning_of_the_handlers_casts_no_doubt_on_the_commit)
{
	inbox_world_begin("");
	(void)admin("CREATE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		    "RAISE WARNING 'of the handler'; RETURN NULL; END $$");
	(void)admin(
		"CREATE TRIGGER warn AFTER INSERT ON effect FOR EACH ROW EXECUTE FUNCTION warn()");
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	(void)admin("CREATE CONSTRAINT TRIGGER late AFTER INSERT ON effect DEFERRABLE INITIALLY "
		    "DEFERRED "
		    "FOR EACH ROW EXECUTE FUNCTION warn()");
	ck_assert_int_eq(run_one(&world.a, "\001l", 'x'), CLAIM_NEW);
	ck_assert_int_eq(world_effects(), 2);
	inbox_world_end();
}
END_TEST

static bool has_rows(PGconn *pg, const char *sql)
{
	PGresult *res = PQexec(pg, sql);
	const bool has_any = PQntuples(res) > 0;
	PQclear(res);
	return has_any;
}

/* Cancels whoever waits for a standby, once there is one. */
static pid_t canceller(void)
{
	pid_t pid = fork();
	if (pid != 0)
		return pid;
	PGconn *pg = PQconnectdb(getenv("INBOXD_TEST_ADMIN_CONNINFO"));
	char sql[256];
	bool done = false;
	(void)snprintf(sql, sizeof sql,
		"SELECT pg_cancel_backend(pid) FROM pg_stat_activity "
		"WHERE wait_event = 'SyncRep' AND application_name = '%s'",
		world.schema);
	POLL_UNTIL((done = has_rows(pg, sql)), 20, 10);
	PQfinish(pg);
	_exit(done ? 0 : 1);
}

START_TEST(a_commit_that_gave_up_its_standby_is_not_believed)
{
	inbox_world_begin("");
	int status;
	(void)admin("SET synchronous_commit = local");
	postgres_set("synchronous_standby_names", "nobody");
	/* The session reads the new setting between statements.  Until then this one fails. */
	const char *const divide =
		"SELECT 1 / (current_setting('synchronous_standby_names') = 'nobody')::integer";
	WAIT_FOR(db_exec(world.a.db, as_handler(divide), 0, NULL, false, NULL, &world.err) == RC_OK,
		20);
	pid_t child = canceller();
	struct claim c = claim_of("\001k", 'x');
	MUST_OK(begin(&world.a, &c, 1));
	work(&world.a, &c);
	enum rc rc = commit(&world.a, &c, 1, 1, NULL);
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_msg(status == 0, "nothing ever waited for a standby");
	ck_assert_msg(rc == RC_UNKNOWN, "%s %s", rc_name(rc), world.err.text);
	child = canceller();
	const struct message m = message_of("body");
	const struct park p = park_of(&m, "\001p", 'x', "failed");
	enum park_outcome outcome;
	rc = inbox_park(&world.a.x, &p, &outcome, NULL, &world.err);
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_int_eq(status, 0);
	ck_assert_msg(rc == RC_UNKNOWN, "%s %s", rc_name(rc), world.err.text);
	inbox_world_end();
}
END_TEST

/* A worker that commits without a wait may be gone before its flush. */
START_TEST(a_duplicate_is_not_believed_before_the_commit_that_it_repeats_is_on_the_disk)
{
	static const char *const keys[] = {"\0011", "\0012", "\0013"};
	inbox_world_begin("");
	session_open(&world.b, NULL);
	postgres_set("wal_writer_delay", "10s");
	world.a.tx.is_async = true;
	for (int i = 0; i < 3; i++) {
		ck_assert_int_eq(run_one(&world.a, keys[i], 'x'), CLAIM_NEW);
		const char *end = admin("SELECT pg_current_wal_insert_lsn()");
		ck_assert_int_eq(run_one(&world.b, keys[i], 'x'), CLAIM_DUPLICATE);
		ck_assert_str_eq(admin("SELECT pg_current_wal_flush_lsn() >= '%s'", end), "t");
	}
	inbox_world_end();
}
END_TEST

/* ---- sessions that are lost ------------------------------------------------------------------ */

static void never_ok(enum rc rc, const char *step)
{
	ck_assert_msg(rc == RC_UNAVAILABLE || rc == RC_UNKNOWN, "%s: %s %s", step, rc_name(rc),
		world.err.text);
	ck_assert_int_eq(db_tx_state(world.a.db), DB_TX_LOST);
	session_close(&world.a);
	session_open(&world.a, NULL);
}

/* Ends session a once it runs a statement that contains a word. */
static pid_t terminate_in(const char *word)
{
	int victim = session_pid(&world.a);
	pid_t pid = fork();
	if (pid != 0)
		return pid;
	PGconn *pg = PQconnectdb(getenv("INBOXD_TEST_ADMIN_CONNINFO"));
	PQclear(PQexec(pg, "SET client_min_messages = error"));
	char sql[300];
	bool done = false;
	(void)snprintf(sql, sizeof sql,
		"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = %d AND state = "
		"'active' "
		"AND query LIKE '%%%s%%' AND wait_event = 'PgSleep'",
		victim, word);
	POLL_UNTIL((done = has_rows(pg, sql)), 20, 5);
	PQfinish(pg);
	_exit(done ? 0 : 1);
}

static void did_terminate(pid_t child)
{
	int status;
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_msg(status == 0, "the session was never where it was to be ended");
}

START_TEST(a_connection_cut_after_a_handlers_statement_gives_a_vague_error)
{
	inbox_world_begin("");
	MUST_OK(db_queue_handlers(world.a.db, "SELECT 1", 0, NULL, &world.err));
	ck_assert_int_eq(shutdown(db_conn_fd(world.a.db), SHUT_RDWR), 0);
	enum rc rc = db_exec(world.a.db, "SELECT 2", 0, NULL, false, NULL, &world.err);
	ck_assert_int_eq(rc, RC_UNAVAILABLE);
	ck_assert_str_eq(world.err.text, "the session was lost");
	ck_assert(world.err.is_vague);
	inbox_world_end();
}
END_TEST

START_TEST(a_session_lost_before_or_inside_the_transaction_commits_nothing)
{
	inbox_world_begin("");
	struct claim c = claim_of("\001k", 'x');
	session_terminate(&world.a);
	never_ok(begin(&world.a, &c, 1), "begin");

	MUST_OK(begin(&world.a, &c, 1));
	session_terminate(&world.a);
	c.is_handled = true;
	never_ok(commit(&world.a, &c, 1, 0, NULL), "commit of a session already lost");

	MUST_OK(begin(&world.a, &c, 1));
	session_terminate(&world.a);
	never_ok(inbox_rollback(&world.a.x, &world.err), "rollback");

	pid_t child = terminate_in("SELECT pg_sleep");
	MUST_OK(begin(&world.a, &c, 1));
	work(&world.a, &c);
	queue(&world.a, "SELECT pg_sleep(30)");
	enum rc rc = commit(&world.a, &c, 1, 2, NULL);
	did_terminate(child);
	never_ok(rc, "a statement of the work");
	ck_assert_int_eq(world_inbox_rows() + world_effects(), 0);
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

START_TEST(a_session_lost_in_commit_leaves_the_outcome_to_the_next_claim)
{
	inbox_world_begin("");
	(void)admin("CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		    "PERFORM pg_sleep(30); RETURN NULL; END $$");
	(void)admin("CREATE CONSTRAINT TRIGGER wait AFTER INSERT ON effect DEFERRABLE INITIALLY "
		    "DEFERRED "
		    "FOR EACH ROW EXECUTE FUNCTION wait()");
	struct claim c = claim_of("\001k", 'x');
	pid_t child = terminate_in("COMMIT");
	MUST_OK(begin(&world.a, &c, 1));
	work(&world.a, &c);
	enum rc rc = commit(&world.a, &c, 1, 1, NULL);
	did_terminate(child);
	ck_assert_int_eq(rc, RC_UNKNOWN);
	session_close(&world.a);
	session_open(&world.a, NULL);
	(void)admin("DROP TRIGGER wait ON effect");
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	ck_assert_int_eq(world_effects(), 1);
	inbox_world_end();
}
END_TEST

START_TEST(a_session_lost_while_parking_or_retrying_is_never_taken_for_success)
{
	inbox_world_begin("");
	const struct message m = message_of("body");
	const struct park p = park_of(&m, "\001k", 'x', "waiting");
	enum park_outcome outcome;
	struct park_pieces stream = {0};
	struct due_list due;
	struct parked_summary o;

	session_terminate(&world.a);
	never_ok(inbox_park(&world.a.x, &p, &outcome, NULL, &world.err), "park");
	session_terminate(&world.a);
	never_ok(inbox_park_begin(&world.a.x, &p, &stream, &world.err), "park_begin");
	MUST_OK(inbox_park_begin(&world.a.x, &p, &stream, &world.err));
	session_terminate(&world.a);
	never_ok(inbox_park_piece(&world.a.x, &stream, bytes_str("piece"), &world.err),
		"park_piece");
	MUST_OK(inbox_park_begin(&world.a.x, &p, &stream, &world.err));
	MUST_OK(inbox_park_piece(&world.a.x, &stream, bytes_str("piece"), &world.err));
	session_terminate(&world.a);
	never_ok(inbox_park_end(&world.a.x, &world.err), "park_end");
	ck_assert_int_eq(admin_int("SELECT count(*) FROM parked"), 0);

	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	session_terminate(&world.a);
	never_ok(inbox_take_due(&world.a.x, &(struct due_request){.most = 1}, &due, &world.err),
		"take_due");
	session_terminate(&world.a);
	never_ok(inbox_give_back(&world.a.x, 1, 1, 0, GIVE_BACK_PLAIN, &world.err), "give_back");
	session_terminate(&world.a);
	never_ok(inbox_count_crash(&world.a.x, &world.a.x.consumer->defaults, 1, 1,
			 &(struct crash_count){PARK_CRASHED, ""}, &(struct attached){0}, &outcome,
			 &world.err),
		"count_crash");
	session_terminate(&world.a);
	never_ok(inbox_summarize_parked(&world.a.x, true, &o, &world.err), "summarize_parked");
	session_terminate(&world.a);
	never_ok(inbox_register(&world.a.x, &(struct inbox_origin){"", "", "/"}, &world.err),
		"register");
	session_terminate(&world.a);
	never_ok(inbox_check_schema(&world.a.x, &world.err), "check_schema");
	inbox_world_end();
}
END_TEST

/* ---- sessions that are lost at any moment ---------------------------------------------------- */

enum { LOSSES = 20, KEYS_AT_ONCE = 4 };

struct order {
	int pid;
	unsigned delay_us;
};

/* Ends the sessions it is told to, each after its delay, until the pipe is closed. */
static int start_killer(void)
{
	int ends[2];
	struct order o;
	ck_assert_int_eq(pipe(ends), 0);
	if (fork() != 0) {
		(void)close(ends[0]);
		return ends[1];
	}
	(void)close(ends[1]);
	PGconn *pg = PQconnectdb(getenv("INBOXD_TEST_ADMIN_CONNINFO"));
	PQclear(PQexec(pg, "SET client_min_messages = error"));
	while (read(ends[0], &o, sizeof o) == (ssize_t)sizeof o) {
		char sql[100];
		(void)snprintf(sql, sizeof sql, "SELECT pg_terminate_backend(%d)", o.pid);
		sleep_until_random_moment(o.delay_us / 1000.0);
		PQclear(PQexec(pg, sql));
	}
	PQfinish(pg);
	_exit(0);
}

/* A batch, all of it; RC_OK only if it is committed, by this call or before. */
static enum rc try_batch(struct session *s, struct claim *claims)
{
	size_t statements = 0;
	bool gate_failed;
	enum rc rc = begin(s, claims, KEYS_AT_ONCE);
	for (size_t i = 0; i < KEYS_AT_ONCE && rc == RC_OK; i++) {
		const struct db_value key = {
			.data = claims[i].key.data, .size = claims[i].key.size, .binary = true};
		if (claims[i].state != CLAIM_NEW)
			continue;
		db_queue(
			s->db, DB_QUALIFIED "INSERT INTO effect VALUES ($1)", 1, &key, false, NULL);
		claims[i].is_handled = true;
		statements++;
	}
	return rc == RC_OK ? commit(s, claims, KEYS_AT_ONCE, statements, &gate_failed) : rc;
}

static void reopen(struct session *s)
{
	int32_t id = s->x.id;
	session_close(s);
	MUST_OK(db_conn_open(s->consumer->database, world.schema,
		(struct db_limits){.is_for_handlers = true}, &s->db, &world.err));
	inbox_init(&s->x, s->db, s->consumer);
	session_guard(s, false);
	MUST_OK(inbox_check_schema(&s->x, &world.err));
	s->x.id = id;
}

/* Tries until it is committed; returns how often the session was lost on the way.  The delay of a
 * kill is anywhere below a limit that follows the machine: about every second one comes in time. */
static int batch_under_fire(struct claim *claims, int killer)
{
	static unsigned dice = 12345, limit_us = 8000;
	int lost = 0;
	for (;;) {
		dice = dice * 1103515245 + 12345;
		const struct order o = {session_pid(&world.a), (dice >> 8) % limit_us};
		ck_assert_int_eq(write(killer, &o, sizeof o), sizeof o);
		enum rc rc = try_batch(&world.a, claims);
		bool is_lost = rc != RC_OK;
		limit_us = is_lost ? limit_us + limit_us / 4 + 1 : limit_us - limit_us / 4;
		/* The kill may still be on its way: whatever comes next has a session of its own.
		 */
		reopen(&world.a);
		if (!is_lost &&
			claims[0].state != CLAIM_BUSY) /* by a server that has not noticed yet */
			return lost;
		ck_assert(rc == RC_OK || rc == RC_UNKNOWN || rc == RC_UNAVAILABLE);
		lost += is_lost;
	}
}

/* Makes the work and the commit take a few milliseconds each, so that a kill finds them. */
static void slow_down(void)
{
	(void)admin("CREATE FUNCTION doze() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		    "PERFORM pg_sleep(0.001); RETURN NULL; END $$");
	(void)admin(
		"CREATE TRIGGER doze AFTER INSERT ON effect FOR EACH ROW EXECUTE FUNCTION doze()");
	(void)admin("CREATE CONSTRAINT TRIGGER later AFTER INSERT ON effect DEFERRABLE INITIALLY "
		    "DEFERRED "
		    "FOR EACH ROW EXECUTE FUNCTION doze()");
}

START_TEST(sessions_lost_at_any_moment_lose_nothing_and_repeat_nothing)
{
	int lost = 0, keys = 0;
	inbox_world_begin("");
	slow_down();
	int killer = start_killer();
	while (lost < LOSSES && keys < 1000) {
		char name[KEYS_AT_ONCE][16];
		struct claim claims[KEYS_AT_ONCE];
		for (size_t i = 0; i < KEYS_AT_ONCE; i++) {
			(void)snprintf(name[i], sizeof name[i], "\001%06d", keys++);
			claims[i] = claim_of(name[i], 'x');
		}
		lost += batch_under_fire(claims, killer);
		for (size_t i = 0; i < KEYS_AT_ONCE; i++)
			ck_assert(
				claims[i].state == CLAIM_NEW || claims[i].state == CLAIM_DUPLICATE);
	}
	(void)close(killer);
	ck_assert_int_ge(lost, LOSSES);
	ck_assert_int_eq(world_effects(), keys);
	ck_assert_int_eq(world_inbox_rows(), keys);
	ck_assert_int_eq(admin_int("SELECT count(DISTINCT key) FROM effect"), keys);
	inbox_world_end();
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "inbox/claim", a_new_key_commits_with_its_work,
	the_same_content_again_is_a_duplicate,
	other_content_is_looked_at_and_what_cannot_be_compared_is_a_duplicate,
	keys_are_bytes_to_their_last_one, a_rollback_leaves_nothing, identities_do_not_share_keys,
	a_key_locked_elsewhere_is_busy_and_holds_nobody_up, a_key_locked_in_another_schema_is_free,
	a_busy_key_alone_is_busy_and_free_after_a_rollback,
	every_one_of_a_batch_may_be_the_busy_one,
	a_claim_that_was_not_handled_is_forgotten_with_the_commit,
	messages_without_key_leave_no_inbox_row_alone_or_among_others,
	a_batch_of_a_thousand_finds_each_key_as_it_is, small_batches_are_not_planned_anew_each_time,
	SLOW(plans_are_renewed_after_work_and_not_after_idle_time),
	a_table_that_has_grown_is_soon_read_by_its_index,
	names_of_statements_differ_however_many_there_were,
	two_sessions_that_want_the_same_thousand_never_wait_for_each_other,
	a_delivery_does_not_claim_what_is_parked_itself, a_result_is_stored_with_its_inbox_row,
	the_next_transaction_begins_in_the_round_trip_of_a_commit,
	behind_a_commit_that_fails_nothing_begins,
	a_transaction_that_was_begun_and_is_not_used_leaves_nothing,
	the_gate_is_shut_for_any_transaction_but_the_one_that_claimed,
	the_gate_is_shut_also_when_claims_are_to_be_forgotten_or_looked_up,
	with_the_guard_a_handlers_commit_takes_everything_back,
	the_guard_lets_our_own_commit_through_and_is_gone,
	an_error_of_the_work_takes_the_claims_with_it,
	a_constraint_that_fails_at_commit_takes_everything_back,
	a_cancelled_transaction_does_not_commit_whatever_catches_the_error,
	a_transaction_that_has_passed_its_gate_and_waits_no_longer_commits,
	a_lock_is_seen_while_a_statement_is_described,
	a_commit_is_synchronous_whatever_the_handler_has_set,
	a_commit_is_as_synchronous_as_it_is_configured,
	a_warning_of_the_handlers_casts_no_doubt_on_the_commit,
	a_commit_that_gave_up_its_standby_is_not_believed,
	a_duplicate_is_not_believed_before_the_commit_that_it_repeats_is_on_the_disk,
	a_connection_cut_after_a_handlers_statement_gives_a_vague_error,
	a_session_lost_before_or_inside_the_transaction_commits_nothing,
	a_session_lost_in_commit_leaves_the_outcome_to_the_next_claim,
	a_session_lost_while_parking_or_retrying_is_never_taken_for_success,
	sessions_lost_at_any_moment_lose_nothing_and_repeat_nothing)
