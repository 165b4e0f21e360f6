/* SPDX-License-Identifier: MIT */
/* Keys are forgotten when they are older than retention.keep, and nothing else is; whoever is at
 * work meanwhile does not notice. */
#include "harness.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define KEEP_1H "    retention: {keep: 1h}\n"
#define JANITOR "inboxd: janitor"

/* Its next life begins with a sweep.  It may die between a deletion and the log line for it, so a
 * test that reads the log stops the daemon instead, before it makes rows old. */
static void sweep_again(const struct daemon *d)
{
	WAIT_FOR(role_pid(d, JANITOR) > 0, 20);
	role_kill(d, JANITOR);
}

/* A daemon with a consumer that the database knows, and nothing to forget yet. */
static void begin(struct world *w, const char *name, struct daemon *d)
{
	world_begin(w, name);
	config_main(w, "%s", KEEP_1H);
	daemon_start_main(w, d);
}

static void age(struct world *w, const char *keys, const char *by)
{
	sql(w,
		"UPDATE inbox SET at = clock_timestamp() - interval '%s' WHERE key_text(key) LIKE "
		"'%s'",
		by, keys);
}

/* So many inbox rows PREFIX1…, 2 h to 1 h old and all different in that, in no order. */
static void add_old(struct world *w, const char *prefix, int n)
{
	sql(w,
		"INSERT INTO inbox (at, consumer, key, fingerprint) "
		"SELECT clock_timestamp() - interval '1 hour 1 second' - i * 7919 %% %d * interval "
		"'1 hour' / %d, c.id, "
		"'\\x01' || convert_to('%s' || i, 'UTF8'), '' "
		"FROM generate_series(1, %d) i, consumer c WHERE c.name = 'main'",
		n, n, prefix, n);
}

/* The janitor is slow on purpose, so it gets only the last few thousand. */
static void shorten_the_work(struct world *w)
{
	sql(w,
		"DELETE FROM inbox WHERE ctid = ANY (ARRAY(SELECT ctid FROM inbox WHERE at < now() "
		"- "
		"interval '1 hour' OFFSET 5000))");
}

static int64_t inbox_rows_like(struct world *w, const char *keys)
{
	return sql_int(w, "SELECT count(*) FROM inbox WHERE substr(key, 2) LIKE '%s'", keys);
}

static const char *known(struct world *w)
{
	return sql_text(w, "SELECT string_agg(key_text(key), ' ' ORDER BY key) FROM inbox");
}

START_TEST(old_keys_go_and_young_ones_stay_and_a_copy_of_one_that_is_forgotten_is_new)
{
	struct world w;
	struct daemon d;
	char counted[320], line[1024] = "";
	begin(&w, "forget", &d);
	publish_many(&w, w.queue, "old", 5);
	publish_many(&w, w.queue, "young", 5);
	WAIT_FOR(effects(&w) == 10 && is_settled(w.queue), 20);
	ck_assert_int_eq(daemon_stop(&d), 0);
	age(&w, "old%", "1 hour 1 second");
	age(&w, "young%", "59 minutes");
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=keys_forgotten") == 1, 20);
	ck_assert_str_eq(known(&w), "young0 young1 young2 young3 young4");
	ck_assert_int_eq(log_lines(&d, "consumer=main keys=5"), 1);

	publish_many(&w, w.queue, "old", 5);
	publish_many(&w, w.queue, "young", 5);
	WAIT_FOR(effects(&w) >= 15 && is_settled(w.queue), 20);
	ck_assert_int_eq(effects(&w), 15);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(key, ' ' ORDER BY key) FROM (SELECT key FROM effect "
			"GROUP BY key HAVING count(*) = 2) k"),
		"old0 old1 old2 old3 old4");
	ck_assert_int_eq(
		inboxctl(&w, "inboxd", (const char *const[]){"status", "--json", NULL}), 0);
	(void)snprintf(counted, sizeof counted, "%s/inboxctl.out", w.dir);
	FILE *f = fopen(counted, "re");
	ck_assert_ptr_nonnull(f);
	while (strstr(line, "\"forgotten\": 5") == NULL)
		ck_assert_msg(fgets(line, sizeof line, f) != NULL, "not counted: %s", line);
	(void)fclose(f);
	world_end(&w);
}
END_TEST

/* Running one of them again must find what is known of its key. */
START_TEST(the_key_of_a_parked_message_is_kept_whatever_its_state_for_as_long_as_it_is_parked)
{
	struct world w;
	struct daemon d;
	begin(&w, "parkedkeys", &d);
	publish_many(&w, w.queue, "k", 6);
	WAIT_FOR(effects(&w) == 6 && is_settled(w.queue), 20);
	sql(&w,
		"INSERT INTO parked (consumer, state, reason, next_at, key, fingerprint, "
		"queue, "
		"exchange, routing_key, redelivered, properties, body, body_size) "
		"SELECT i.consumer, s.state, 'rejected', CASE s.state WHEN 'waiting' THEN "
		"clock_timestamp() + interval '1 day' END, i.key, i.fingerprint || '\\x00', 'q', "
		"'', '', "
		"false, '\\x0000', '', 0 FROM "
		"unnest('{waiting,failed,mismatch,unresolved,discarded}'"
		"::text[]) WITH ORDINALITY AS s (state, n) JOIN inbox i ON key_text(i.key) = 'k' "
		"|| s.n");
	age(&w, "k%", "2 hours");
	sweep_again(&d);
	WAIT_FOR(inbox_rows(&w) == 5, 20);
	ck_assert_str_eq(known(&w), "k1 k2 k3 k4 k5");
	sql(&w, "DELETE FROM parked WHERE state IN ('failed', 'discarded')");
	sweep_again(&d);
	WAIT_FOR(inbox_rows(&w) == 3, 20);
	ck_assert_str_eq(known(&w), "k1 k3 k4");
	world_end(&w);
}
END_TEST

START_TEST(a_discarded_message_leaves_the_list_and_later_the_database_with_its_body)
{
	struct world w;
	struct daemon d;
	begin(&w, "discarded", &d);
	add_old(&w, "k", 1);
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w,
		"INSERT INTO parked (consumer, state, reason, changed_at, key, fingerprint, "
		"queue, exchange, routing_key, redelivered, properties, body_size) "
		"SELECT c.id, s.state, 'rejected', clock_timestamp() - s.age::interval, "
		"'\\x016b31', s.age::bytea, 'q', '', '', false, '\\x0000', 20000000 FROM consumer "
		"c, "
		"(VALUES ('discarded', '3 hours'), ('discarded', '2 hours'), "
		"('discarded', '59 minutes'), ('failed', '4 hours')) s (state, age)");
	sql(&w, "INSERT INTO parked_chunk SELECT id, 0, 'x' FROM parked");
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "list")), 0);
	ck_assert_ptr_null(strstr(said, "discarded"));
	ck_assert_ptr_nonnull(strstr(said, "failed"));
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("parked", "list", "--state", "discarded")), 0);
	ck_assert_ptr_nonnull(strstr(said, "discarded"));
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=discarded_deleted") == 1, 20);
	ck_assert_int_eq(log_lines(&d, "consumer=main messages=2"), 1);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(encode(fingerprint, 'escape'), ', ' ORDER BY id) "
			"FROM parked JOIN parked_chunk ON parked = id"),
		"59 minutes, 4 hours");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM parked_chunk"), 2);
	sql(&w, "DELETE FROM parked");
	world_end(&w);
}
END_TEST

START_TEST(a_locked_key_is_left_for_the_next_time_and_nobody_waits)
{
	struct world w;
	struct daemon d;
	begin(&w, "inhand", &d);
	/* The first sweep may still run, and must not find the keys before they are locked. */
	sql(&w, "SELECT pg_advisory_lock(hashtext('{1}'), 'inbox'::regclass::integer)");
	add_old(&w, "k", 4);
	sql(&w, "BEGIN");
	/* As a claim does, and as somebody does who deletes by hand. */
	sql(&w,
		"SELECT pg_advisory_xact_lock(key_lock(consumer, key)) FROM inbox WHERE "
		"key_text(key) = 'k2'");
	sql(&w, "SELECT FROM inbox WHERE key_text(key) = 'k3' FOR UPDATE");
	sql(&w, "SELECT pg_advisory_unlock_all()");
	sweep_again(&d);
	WAIT_FOR(strcmp(known(&w), "k2 k3") == 0, 20);
	sql(&w, "COMMIT");
	sweep_again(&d);
	WAIT_FOR(inbox_rows(&w) == 0, 20);
	world_end(&w);
}
END_TEST

START_TEST(keys_that_are_kept_for_ever_stay_until_an_operator_accepts_a_shorter_time)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "forever");
	config_main(&w, "%s", "    retention: {keep: forever}\n");
	daemon_start_main(&w, &d);
	add_old(&w, "k", 5);
	sweep_again(&d);
	config_main(&w, "%s", KEEP_1H);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(log_lines(&d, "its keys were known forever and would now be known for 01:00:00") >
				0 &&
			role_pid(&d, JANITOR) > 0,
		20);
	sweep_again(&d);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers")), 0);
	ck_assert_ptr_nonnull(strstr(said, "forever"));
	ck_assert_int_eq(
		inbox_rows(&w), 5); /* as long as nobody says that the shorter time is meant */
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("consumers", "accept", "main")), 0);
	ck_assert_ptr_nonnull(strstr(said, "retention  forever  1h"));
	sweep_again(&d);
	WAIT_FOR(inbox_rows(&w) == 0, 20);
	world_end(&w);
}
END_TEST

/* The janitor finds old rows by reading pages, which hold the rows of all consumers. */
START_TEST(each_consumer_has_its_own_retention_and_those_of_other_daemons_are_left_alone)
{
	struct world w;
	struct daemon d;
	begin(&w, "mixed", &d);
	sql(&w,
		"INSERT INTO consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s) "
		"VALUES ('job', '', '', '', '', 7200), ('stopped', '/', 'q', '', '', 60), "
		"('forever', '', '', '', '', 0)");
	sql(&w,
		"INSERT INTO inbox (at, consumer, key, fingerprint) SELECT now() - "
		"(30 + 60 * (i %% 3)) * interval '1 minute', c.id, int4send(i), '' "
		"FROM generate_series(1, 3000) i, consumer c ORDER BY i");
	sweep_again(&d);
	WAIT_FOR(
		strcmp(sql_text(&w,
			       "SELECT string_agg(name || ' ' || (SELECT count(*) FROM inbox WHERE "
			       "consumer = id), ', ' ORDER BY name) FROM consumer"),
			"forever 3000, job 2000, main 1000, stopped 3000") == 0,
		40);
	world_end(&w);
}
END_TEST

START_TEST(large_results_make_the_steps_small)
{
	struct world w;
	struct daemon d;
	begin(&w, "results", &d);
	ck_assert_int_eq(daemon_stop(&d), 0);
	add_old(&w, "k", 10);
	sql(&w,
		"INSERT INTO result SELECT consumer, key, at, '', repeat('x', 6 << 20)::bytea FROM "
		"inbox");
	WAIT_FOR(sql_text(&w, "SELECT next_page FROM forget_keys('{1}')")[0] == '0', 20);
	ck_assert_int_eq(inbox_rows(&w), 7);
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 0, 40);
	world_end(&w);
}
END_TEST

/* Deadlocks, as the server counts them. */
static int64_t deadlocks(struct world *w)
{
	sql(w, "SELECT pg_stat_clear_snapshot()");
	return sql_int(
		w, "SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()");
}

/* Fresh keys, copies of keys that are being forgotten, and copies of fresh ones. */
START_TEST(two_daemons_go_on_with_their_work_while_a_hundred_thousand_old_keys_go)
{
	enum { OLD = 100000, N = 2000 };
	static const char *const files[] = {"inboxd", "second"};
	struct world w;
	struct daemon d[2];
	begin(&w, "busy", &d[0]);
	config_write(&w, files[1], "",
		"  main: {queue: %s, handler: effect, retention: {keep: 1h}, options: {table: "
		"%s.effect}}\n",
		w.queue, w.name);
	daemon_start(&w, files[1], &d[1]);
	WAIT_FOR(queue_state(w.queue).consumers == 2, 20);
	int64_t before = deadlocks(&w);
	add_old(&w, "old", OLD);
	sweep_again(&d[0]);
	sweep_again(&d[1]);
	WAIT_FOR(inbox_rows_like(&w, "old%") < OLD, 20);
	publish_many(&w, w.queue, "new", N);
	publish_many(&w, w.queue, "old", N);
	publish_many(&w, w.queue, "new", N);
	STAYS_TRUE(sql_int(&w,
			   "SELECT count(*) FROM pg_stat_activity WHERE application_name "
			   "= 'inboxd janitor' AND state LIKE 'idle in transaction%%' "
			   "AND " IS_PAST_LOGIN) == 0,
		50, 10);
	WAIT_FOR(is_settled(w.queue), 60);
	/* All of it was at the same time. */
	ck_assert_int_gt(sql_int(&w,
				 "SELECT count(*) FROM inbox WHERE at < clock_timestamp() - "
				 "interval '1 hour'"),
		0);
	shorten_the_work(&w);
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM inbox WHERE at < clock_timestamp() - interval '1 "
			 "hour'") == 0,
		90);
	WAIT_FOR(log_lines(&d[0], "event=keys_forgotten") +
				log_lines(&d[1], "event=keys_forgotten") >
			0,
		20);
	ck_assert_int_eq(deadlocks(&w), before);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect WHERE key LIKE 'new%%'"), N);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(DISTINCT key) FROM effect WHERE key LIKE 'new%%'"), N);
	ck_assert_int_eq(inbox_rows_like(&w, "new%"), N);
	/* No key of the old ones had more than one effect, and each effect its inbox row, a young
	 * one.
	 */
	ck_assert_int_eq(effects(&w), effect_keys(&w));
	ck_assert_int_eq(inbox_rows(&w), effects(&w));
	ck_assert_int_eq(parked(&w, NULL), 0);
	for (int i = 0; i < 2; i++) {
		ck_assert_int_eq(log_lines(&d[i], "event=retention_failed"), 0);
		ck_assert_int_eq(log_lines(&d[i], "event=paused"), 0);
	}
	world_end(&w);
}
END_TEST

START_TEST(steps_are_small_unless_new_keys_come_fast)
{
	static const char largest[] = "SELECT coalesce(max(keys), 0) FROM step";
	struct world w;
	struct daemon d;
	begin(&w, "steps", &d);
	sql(&w,
		"CREATE TABLE step (keys bigint); CREATE FUNCTION note() RETURNS trigger LANGUAGE "
		"plpgsql SECURITY DEFINER SET search_path FROM CURRENT AS 'BEGIN INSERT INTO step "
		"SELECT count(*) FROM gone; RETURN NULL; END'; CREATE TRIGGER note AFTER DELETE ON "
		"inbox REFERENCING OLD TABLE AS gone FOR EACH STATEMENT EXECUTE FUNCTION note()");
	add_old(&w, "old", 50000);
	WAIT_FOR(sql_int(&w, "SELECT pg_stat_get_tuples_inserted('inbox'::regclass)") == 50000, 30);
	sweep_again(&d);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM step WHERE keys <> 0") >= 3, 20);
	ck_assert_int_eq(sql_int(&w, "%s", largest), 100);
	/* They may come from another daemon, or from the function claim. */
	add_old(&w, "more", 50000);
	WAIT_FOR(sql_int(&w, "%s", largest) > 100, 30);
	ck_assert_int_le(sql_int(&w, "%s", largest), 500);
	world_end(&w);
}
END_TEST

START_TEST(a_step_that_finds_only_locked_keys_goes_on_to_the_next_page)
{
	struct world w;
	struct daemon d;
	begin(&w, "stall", &d);
	ck_assert_int_eq(daemon_stop(&d), 0);
	add_old(&w, "old", 1000);
	sql(&w, "SELECT pg_advisory_lock(key_lock(consumer, key)) FROM inbox WHERE ctid < '(1,0)'");
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=keys_forgotten") != 0, 30);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM inbox WHERE ctid >= '(1,0)'"), 0);
	ck_assert_int_gt(inbox_rows(&w), 100);
	world_end(&w);
}
END_TEST

START_TEST(a_stop_does_not_wait_for_the_end_of_a_sweep)
{
	enum { OLD = 100000 };
	struct world w;
	struct daemon d;
	begin(&w, "midsweep", &d);
	add_old(&w, "old", OLD);
	sweep_again(&d);
	WAIT_FOR(inbox_rows(&w) < OLD, 20);
	int64_t begun = now_ms();
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_lt(now_ms() - begun, (int64_t)(3000 * wait_factor()));
	int64_t left = inbox_rows(&w);
	ck_assert_int_gt(left, 0);
	WAIT_FOR(sql_int(&w,
			 "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE "
			 "'inboxd%%'") == 0,
		10);
	ck_assert_int_le(left - inbox_rows(&w), 500); /* the commit that was under way */
	world_end(&w);
}
END_TEST

START_TEST(a_database_restarted_in_the_midst_of_a_sweep_is_said_once_and_the_sweep_goes_on)
{
	enum { OLD = 50000 };
	struct world w;
	struct daemon d;
	begin(&w, "sweptaway", &d);
	add_old(&w, "old", OLD);
	sweep_again(&d);
	WAIT_FOR(inbox_rows(&w) < OLD, 20);
	ck_assert_int_gt(inbox_rows(&w), 0);
	postgres_stop(&w, "immediate");
	WAIT_FOR(log_lines(&d, "event=retention_failed") == 1, 20);
	sleep_to_see_nothing_happen(4000); /* further tries are not logged */
	postgres_start(&w);
	shorten_the_work(&w);
	WAIT_FOR(inbox_rows(&w) == 0, 90);
	WAIT_FOR(log_lines(&d, "event=retention_resumed") == 1, 20);
	ck_assert_int_eq(log_lines(&d, "event=retention_failed"), 1);
	publish_many(&w, w.queue, "m", 20);
	WAIT_FOR(effects(&w) == 20 && is_settled(w.queue), 30);
	ck_assert_int_eq(inbox_rows(&w), 20);
	world_end(&w);
}
END_TEST

static void start_with_wrong_clock(struct world *w, struct daemon *d)
{
	ck_assert_int_eq(setenv("LD_PRELOAD", built("tests/handlers/preload_clock.so"), 1), 0);
	daemon_start_main(w, d);
	ck_assert_int_eq(unsetenv("LD_PRELOAD"), 0);
}

START_TEST(what_is_old_is_told_by_the_databases_clock_unless_the_hosts_is_far_from_it)
{
	static const int64_t offsets_s[] = {240, -240, 2 * 86400, -2 * 86400};
	struct world w;
	struct daemon d;
	char file[320];
	world_begin(&w, "skewed");
	config_main(&w, "%s", KEEP_1H);
	(void)snprintf(file, sizeof file, "%s/clock", w.dir);
	ck_assert_int_eq(setenv("INBOXD_FAULT_CLOCK", file, 1), 0);
	for (int i = 0; i < 4; i++) {
		const int64_t seconds = offsets_s[i];
		int fd = open(file, O_CREAT | O_RDWR | O_CLOEXEC, 0644);
		ck_assert_int_eq(pwrite(fd, &seconds, sizeof seconds, 0), sizeof seconds);
		(void)close(fd);
		if (i >= 2)
			add_old(&w, i == 2 ? "ahead" : "behind", 10);
		start_with_wrong_clock(&w, &d);
		if (i >= 2) { /* A janitor sweeps at its start. */
			WAIT_FOR(log_lines(&d, "event=clock_differs") == i - 1, 20);
			STAYS_TRUE(inbox_rows(&w) == 10 * i, 20, 50);
			ck_assert_int_eq(daemon_stop(&d), 0);
			continue;
		}
		publish_many(&w, w.queue, i == 0 ? "a" : "b", 5);
		WAIT_FOR(inbox_rows(&w) == 5 * (i + 1) && is_settled(w.queue), 20);
		ck_assert_int_eq(daemon_stop(&d), 0);
		age(&w, "%", "59 minutes");
		add_old(&w, "old", 10);
		start_with_wrong_clock(&w, &d);
		WAIT_FOR(log_lines(&d, "event=keys_forgotten") == i + 1, 20);
		ck_assert_str_eq(
			known(&w), i == 0 ? "a0 a1 a2 a3 a4" : "a0 a1 a2 a3 a4 b0 b1 b2 b3 b4");
		ck_assert_int_eq(daemon_stop(&d), 0);
	}
	world_end(&w);
}
END_TEST

START_TEST(behind_a_pooler_in_transaction_mode_old_keys_go_too)
{
	struct world w;
	struct daemon d;
	char servers[1024];
	world_begin(&w, "pooled");
	(void)snprintf(servers, sizeof servers,
		"databases: {default: {conninfo: \"%s\", schema: %s, prepared_statements: "
		"false}}\n",
		environment("INBOXD_TEST_CONNINFO"), w.name);
	config_write(&w, "inboxd", servers,
		"  main: {queue: %s, handler: effect, retention: {keep: 1h}, options: {table: "
		"%s.effect}}\n",
		w.queue, w.name);
	daemon_start_main(&w, &d);
	add_old(&w, "old", 1200);
	sweep_again(&d);
	WAIT_FOR(inbox_rows(&w) == 0, 20);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/retention",
	old_keys_go_and_young_ones_stay_and_a_copy_of_one_that_is_forgotten_is_new,
	SLOW(the_key_of_a_parked_message_is_kept_whatever_its_state_for_as_long_as_it_is_parked),
	SLOW(a_discarded_message_leaves_the_list_and_later_the_database_with_its_body),
	SLOW(a_locked_key_is_left_for_the_next_time_and_nobody_waits),
	SLOW(keys_that_are_kept_for_ever_stay_until_an_operator_accepts_a_shorter_time),
	SLOW(each_consumer_has_its_own_retention_and_those_of_other_daemons_are_left_alone),
	large_results_make_the_steps_small,
	SLOW(two_daemons_go_on_with_their_work_while_a_hundred_thousand_old_keys_go),
	SLOW(steps_are_small_unless_new_keys_come_fast),
	a_step_that_finds_only_locked_keys_goes_on_to_the_next_page,
	SLOW(a_stop_does_not_wait_for_the_end_of_a_sweep),
	SLOW(a_database_restarted_in_the_midst_of_a_sweep_is_said_once_and_the_sweep_goes_on),
	SLOW(what_is_old_is_told_by_the_databases_clock_unless_the_hosts_is_far_from_it),
	SLOW(behind_a_pooler_in_transaction_mode_old_keys_go_too))
