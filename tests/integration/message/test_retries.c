/* SPDX-License-Identifier: MIT */
/* Tests the cost and the pace of retries when many messages are parked. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

static struct world w;
static struct daemon d;

static void send_failing(const char *id, const char *body)
{
	AUTO(free) char *act = xasprintf("reject-unless:%s/mended", w.dir);
	publish(&w, w.queue, &(struct msg){.id = id, .body = body, .act = act});
	publish_confirm(&w);
}

static void mend(void)
{
	AUTO(free) char *path = xasprintf("%s/mended", w.dir);
	touch(path);
}

/* A session reports what it has read when it ends. */
static int64_t parked_rows_read(void)
{
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM pg_stat_activity WHERE usename = 'inboxd'") == 0,
		30);
	return sql_int(&w,
		"SELECT pg_stat_get_tuples_returned('parked'::regclass) + "
		"sum(pg_stat_get_tuples_returned(indexrelid)) "
		"FROM pg_index WHERE indrelid = 'parked'::regclass");
}

START_TEST(a_retry_does_not_read_all_parked_messages)
{
	enum { PARKED = 10000, RETRIED = 400 };
	world_begin(&w, "linear");
	config_main(&w, "    parked: {max: 1000000}\n");
	daemon_start_main(&w, &d);
	send_failing("first", "x");
	WAIT_FOR(parked(&w, "rejected") == 1, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w,
		"INSERT INTO parked (consumer, state, reason, key, fingerprint, queue, exchange, "
		"routing_key, redelivered, properties, body, body_size, rules) "
		"SELECT consumer, state, reason, key_of(n::text), fingerprint, queue, exchange, "
		"routing_key, redelivered, properties, body, body_size, rules "
		"FROM parked, generate_series(1, %d) n; ANALYZE parked",
		PARKED);
	mend();
	sql(&w, "SELECT parked_retry(id) FROM parked WHERE id <= %d", RETRIED);
	int64_t before = parked_rows_read();
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(effects(&w) == RETRIED, 120);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_lt(parked_rows_read() - before, PARKED * RETRIED / 4);
	world_end(&w);
}
END_TEST

/* A worker that finds nothing to do must not make the consumer forget what another one has found.
 * It would then rest for half a second or more. */
START_TEST(messages_behind_a_failed_one_follow_without_rests)
{
	enum { BEHIND = 600 };
	world_begin(&w, "rests");
	config_main(&w, "    workers: 3\n    order: {entity: json:/e}\n");
	send_failing("first", "{\"e\": 1}");
	for (int i = 0; i < BEHIND; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .body = "{\"e\": 1}"});
	}
	publish_confirm(&w);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(parked(&w, "behind") == BEHIND, 120);
	mend();
	WAIT_FOR(sql_text(&w, "SELECT parked_retry(id) FROM parked WHERE state = 'failed'")[0] ==
			'\0',
		10);
	WAIT_FOR(effects(&w) == BEHIND + 1, 200);
	ck_assert_int_le(
		sql_int(&w,
			"SELECT count(*) FROM (SELECT at - lag(at) OVER (ORDER BY seq) AS rest "
			"FROM effect) x WHERE rest > '490 ms'"),
		3);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/retries", a_retry_does_not_read_all_parked_messages,
	SLOW(messages_behind_a_failed_one_follow_without_rests))
