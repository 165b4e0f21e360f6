/* SPDX-License-Identifier: MIT */
/* Tests what the publisher does to the rows of the outbox when it records the broker's answers. */
#include "harness.h"

#include "base/clock.h"
#include "base/fd.h"
#include "publisher/internal.h"

static struct world w;
static struct config *config;
static struct config_broker broker;
static struct publisher p;

static void open_session(void)
{
	db_conn_close(p.outbox.db);
	p.outbox.db = NULL;
	publisher_open_outbox(&p);
	ck_assert_msg(p.outbox.db != NULL, "%s", p.errors.texts[PUBLISHER_NO_DATABASE]);
}

static void begin(void)
{
	AUTO(buf) struct buf text = {0}, errors = {0};
	AUTO(fd) int stats_fd = -1;
	struct err err;
	world_begin(&w, "recording");
	log_init(L_ERROR, LOG_LOGFMT);
	buf_addf(&text,
		"database: {conninfo: '%s', schema: %s}\n"
		"consumers: {main: {queue: q, handler: sql}}",
		environment("INBOXD_TEST_CONNINFO"), w.name);
	config = config_parse("test", buf_bytes(&text), &errors);
	ck_assert_msg(config != NULL, "%s", buf_str(&errors));
	broker.name = UNCONST("default");
	p = (struct publisher){&broker, config->databases[0], .step = 2, .window = 1};
	ck_assert_int_eq(stats_create(NULL, &stats_fd, &p.stats, &err), RC_OK);
	p.slot = p.errors.slot = stats_slot_take(p.stats, STATS_PUBLISHER, "default/default", 0);
	p.outbox = (struct outbox){.database = p.database,
		.broker = p.broker->name,
		.lineage = {witness_map(-1), p.stats, p.database, LINEAGE_PUBLISHER}};
	open_session();
}

static void end(void)
{
	db_conn_close(p.outbox.db);
	lineage_done(&p.outbox.lineage);
	witness_unmap(p.outbox.lineage.witness);
	confirms_done(&p.confirms);
	stats_unmap(p.stats);
	config_free(config);
	world_end(&w);
}

/* Adds a row for each letter, whose message is acknowledged (a), refused (r) or still open (o). */
static void add(const char *answers)
{
	for (const char *a = answers; *a != '\0'; a++) {
		const int64_t id = sql_int(&w,
			"INSERT INTO outbox (broker, exchange, routing_key, properties, body) "
			"VALUES ('default', '', 'q', '{}', '') RETURNING id");
		confirms_add(&p.confirms, id, 0, NULL);
		if (*a != 'o') /* The error ends inside a character. */
			confirms_settle(
				&p.confirms, p.confirms.tag, false, *a == 'r' ? "full\xc3" : NULL);
	}
}

static bool record(void)
{
	struct err err;
	return publisher_last_poll(&p, &err) == RC_OK;
}

/* Returns the ids, each with its error once for each failed attempt. */
static const char *rows(void)
{
	return sql_text(&w,
		"SELECT string_agg(id || repeat(' ' || left(error, 4), attempts), "
		"', ' ORDER BY id) FROM outbox");
}

START_TEST(only_an_acknowledged_message_loses_its_row)
{
	begin();
	add("oaroraao");
	ck_assert(record());
	ck_assert_str_eq(rows(), "1, 3 full, 4, 5 full, 8");
	ck_assert_uint_eq(p.confirms.n, 3);
	ck_assert_uint_eq(stats_get(p.slot, STATS_published), 3);
	ck_assert_uint_eq(stats_get(p.slot, STATS_publish_failed), 2);
	ck_assert_uint_eq(stats_get(p.slot, STATS_progress), 3);
	ck_assert(p.window == 4 && p.step == 2);

	ck_assert(record());
	ck_assert_str_eq(rows(), "1, 3 full, 4, 5 full, 8");
	ck_assert_uint_eq(p.window, 4);

	/* A full step that is quick doubles the next one. */
	const uint64_t begun_ms = clock_ms();
	p.window = WINDOW_MAX / 2;
	confirms_settle(&p.confirms, 4, true, NULL);
	ck_assert(record());
	ck_assert(p.step == 4 || clock_ms() >= begun_ms + 1000);
	ck_assert_str_eq(rows(), "3 full, 5 full, 8");
	ck_assert_uint_eq(p.window, WINDOW_MAX);

	p.step = WINDOW_MAX;
	for (int i = 0; i < WINDOW_MAX; i++)
		confirms_add(&p.confirms, 100 + i, 0, "an operator has deleted its row");
	ck_assert(record());
	ck_assert_str_eq(rows(), "3 full, 5 full, 8");
	ck_assert_uint_eq(p.step, WINDOW_MAX);
	end();
}
END_TEST

START_TEST(answers_that_cannot_be_recorded_are_kept_but_never_applied_to_another_database)
{
	begin();
	add("aaar");
	sql(&w, "ALTER TABLE outbox ADD CONSTRAINT obstacle CHECK (attempts = 0)");
	ck_assert(!record());
	ck_assert_str_eq(rows(), "3, 4");
	ck_assert_uint_eq(p.confirms.n, 2);
	open_session();
	sql(&w, "ALTER TABLE outbox DROP CONSTRAINT obstacle");
	ck_assert(record());
	ck_assert_str_eq(rows(), "4 full");
	ck_assert_uint_eq(stats_get(p.slot, STATS_published), 3);

	/* The table gets another file, as after a restore. */
	add("ar");
	sql(&w, "VACUUM FULL lineage");
	ck_assert(!record());
	ck_assert_uint_eq(stats_get(p.slot, STATS_published), 3);
	open_session();
	ck_assert(record());
	ck_assert_str_eq(rows(), "4 full, 5, 6");
	end();
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/recording", only_an_acknowledged_message_loses_its_row,
	answers_that_cannot_be_recorded_are_kept_but_never_applied_to_another_database)
