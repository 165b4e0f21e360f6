/* SPDX-License-Identifier: MIT */
/* Checks queued statements and transactions of one session against a real server. */
#include "as_handler.h"
#include "harness.h"
#include "inbox_world.h"
#include "proxy.h"

#include "base/clock.h"
#include "base/fd.h"

#define WRITE "INSERT INTO effect VALUES ('a')"
#define KILL "SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(60)"
#define AT_COMMIT(statement) "INSERT INTO at_commit VALUES ($$" statement "$$)"
#define FAILS(call, rc_, state)                                   \
	ck_assert_msg((call) == (rc_) && world.err.rc == (rc_) && \
			strcmp(world.err.sqlstate, state) == 0,   \
		"%s %s", rc_name(world.err.rc), world.err.text)
#define ANSWERS(statement, value) ck_assert_str_eq(ask(statement), value)

static struct db_conn *db;
static struct proxy *proxy;
static struct err *const err = &world.err;

enum kind { DIRECT, POOLED, FOR_PROGRAMS };

static void reopen(enum kind kind)
{
	struct config_database database = *world.a.consumer->database;
	AUTO(free) char *conninfo = xasprintf("%s port=%d", database.conninfo, proxy_port(proxy));
	if (kind != POOLED)
		database.conninfo = conninfo;
	database.prepared_statements = kind != POOLED;
	db_conn_close(db);
	MUST_OK(db_conn_open(&database, "pipeline",
		(struct db_limits){60000, 60000, .is_for_handlers = true,
			.is_for_programs = kind == FOR_PROGRAMS},
		&db, err));
}

static void set_up(void)
{
	inbox_world_begin("");
	(void)admin("SET ROLE inboxd; CREATE SEQUENCE numbers; CREATE TABLE at_commit (statement "
		    "text); "
		    "CREATE FUNCTION run() RETURNS trigger LANGUAGE plpgsql "
		    "AS 'BEGIN EXECUTE NEW.statement; RETURN NULL; END'; "
		    "CREATE CONSTRAINT TRIGGER run AFTER INSERT ON at_commit INITIALLY DEFERRED "
		    "FOR EACH ROW EXECUTE FUNCTION run(); RESET ROLE");
	proxy = proxy_start(PROXY_POSTGRES, (uint16_t)admin_int("SHOW port"));
	reopen(DIRECT);
}

static void tear_down(void)
{
	db_conn_close(db);
	proxy_stop(proxy);
	inbox_world_end();
}

static void queue(const char *statement)
{
	db_queue(db, as_handler(statement), 0, NULL, false, NULL);
}

static void queue_for_handler(const char *statement)
{
	MUST_OK(db_queue_handlers(db, statement, 0, NULL, err));
}

static enum rc run(const char *statement)
{
	return db_exec(db, as_handler(statement), 0, NULL, false, NULL, err);
}

static const char *ask(const char *statement)
{
	static char value[64];
	AUTO(result) struct db_result *result = NULL;
	MUST_OK(db_exec(db, as_handler(statement), 0, NULL, false, &result, err));
	(void)snprintf(value, sizeof value, "%s", db_result_text(result, 0, 0));
	return value;
}

static enum rc run_commit(void)
{
	db_queue_commit(db);
	return db_run(db, err);
}

static void run_rollback(void)
{
	db_queue_rollback(db);
	MUST_OK(db_run(db, err));
}

static enum rc transact(const char *statement)
{
	db_queue_begin(db);
	queue_for_handler(statement);
	return run_commit();
}

static int take_effects(void)
{
	return admin_int("WITH d AS (DELETE FROM effect RETURNING 1) SELECT count(*) FROM d");
}

/* ---- statements ------------------------------------------------------------------------------ */

static void results_come_in_order(void)
{
	AUTO(result) struct db_result *first = NULL, *second = NULL, *failed = NULL;
	const struct db_value args[] = {{"\xff\xfe", 2, true}, {"300", 3}, {NULL}};
	db_queue(db, "SELECT $1::int2 AS n, $2::int8, $3::int, '\\x80'::bytea", 3, args, true,
		&first);
	queue("VALUES (1), (2)");
	queue("");
	queue("SELECT 1/0");
	queue("SELECT 'skipped'");
	db_sync(db);
	MUST_OK(db_next(db, NULL, err));
	MUST_OK(db_next(db, &second, err));
	MUST_OK(db_next(db, NULL, err));
	ck_assert_uint_eq(db_queued(db), 2);
	FAILS(db_next(db, &failed, err), RC_REJECT, "22012");
	FAILS(db_next(db, NULL, err), RC_RETRY, "");
	MUST_OK(db_sync_end(db, err));
	ck_assert_ptr_null(failed);
	ANSWERS("SELECT 'skipped'", "skipped");

	ck_assert(db_result_rows(second) == 2 && db_result_affected(second) == 2);
	ck_assert(db_result_columns(first) == 4 && db_result_type(first, 1) == 20);
	ck_assert_str_eq(db_result_name(first, 0), "n");
	ck_assert_int_eq(db_result_int(first, 0, 0), -2);
	ck_assert_int_eq(db_result_int(first, 0, 1), 300);
	ck_assert_int_eq(db_result_int(first, 0, 3), 128);
	ck_assert_ptr_null(db_result_text(first, 0, 2));
	ck_assert_ptr_null(db_result_text(first, 0, 4));
	ck_assert_ptr_null(db_result_text(first, 1, 0));
}

static void parameters_are_described(void)
{
	uint32_t types[] = {7, 7};
	size_t n = 0;
	MUST_OK(db_prepare(db, "SELECT $1::int8, $2::text", types, 1, &n, err));
	ck_assert(n == 2 && types[0] == 20 && types[1] == 7);
	MUST_OK(db_prepare(db, "SELECT $1::text", types, 2, &n, err));
	ck_assert(n == 1 && types[0] == 25 && types[1] == 7);
	FAILS(db_prepare(db, "nonsense", types, 2, &n, err), RC_RETRY, "42601");
}

/* Counts the runs of a statement since it was prepared; the answer is empty if it is not. */
#define RUNS(statement)                                                                      \
	"SELECT concat(string_agg((generic_plans + custom_plans)::text, ' ')) "              \
	"FROM pg_prepared_statements WHERE replace(statement, '/*NO LOAD BALANCE*/', '') = " \
	"'" statement "'"

static void a_handlers_statement_has_no_name_without_a_guard(void)
{
	for (int i = 0; i < 3; i++) {
		db_queue_begin(db);
		queue("SELECT 1");
		queue_for_handler("SELECT 3");
		for (int k = 0; k < 3; k++)
			queue_for_handler("SELECT 4");
		MUST_OK(run_commit());
	}
	FAILS(run("SELECT 1/0"), RC_REJECT, "22012");
	ANSWERS(RUNS("SELECT 1"), "3");
	ANSWERS(RUNS("SELECT 3"), "");
	ANSWERS(RUNS("SELECT 4"), "");
}

static void stale_statements_are_dropped_between_transactions(void)
{
	reopen(FOR_PROGRAMS);
	MUST_OK(run("PREPARE theirs AS SELECT 5"));
	MUST_OK(run("TABLE at_commit"));
	(void)admin("ALTER TABLE at_commit ADD more int");
	db_queue_begin(db);
	FAILS(run("TABLE at_commit"), RC_RETRY, "0A000");
	run_rollback();
	MUST_OK(run("TABLE at_commit"));
	ANSWERS(RUNS("SELECT 1"), "");
	ANSWERS("EXECUTE theirs", "5");
	queue("SELECT 1/0");
	db_drop_statements(db);
	FAILS(run("SELECT 1"), RC_REJECT, "22012");
	reopen(DIRECT);
}

static void only_so_many_statements_are_kept(void)
{
	for (int i = 0; i < 300; i++) {
		AUTO(free) char *statement = xasprintf("SELECT %d", i);
		queue(statement);
	}
	ANSWERS("SELECT count(*) FROM pg_prepared_statements WHERE NOT from_sql", "256");
	reopen(POOLED);
	MUST_OK(transact("SELECT 1"));
	ANSWERS("SELECT count(*) FROM pg_prepared_statements", "0");
}

/* Returns whether lastval still answers after the session was cleaned. */
static bool keeps_numbers(bool is_between_messages)
{
	db_queue_begin(db);
	queue_for_handler("SELECT nextval('numbers')");
	if (is_between_messages)
		db_queue_clean(db);
	else
		db_queue_commit(db);
	MUST_OK(db_run(db, err));
	const bool answers = run("SELECT lastval()") == RC_OK;
	run_rollback();
	return answers;
}

static void sequences_are_discarded_unless_they_have_a_cache(void)
{
	for (int is_pooled = 1; is_pooled >= 0; is_pooled--) {
		reopen(is_pooled ? POOLED : DIRECT);
		db_queue_begin(db);
		ANSWERS("SHOW statement_timeout", "1min");
		queue(db_sql(db, "SELECT nextval('@.numbers')"));
		db_note_numbers(db);
		MUST_OK(run_commit());
		ck_assert_int_eq(run("SELECT lastval()"), is_pooled ? RC_RETRY : RC_OK);
	}
	ck_assert(!keeps_numbers(true) && !keeps_numbers(false));
	(void)admin("ALTER SEQUENCE numbers CACHE 10");
	MUST_OK(db_catalog_refresh(db, 0, err));
	ck_assert(keeps_numbers(true) && keeps_numbers(false));
	reopen(FOR_PROGRAMS);
	MUST_OK(db_catalog_refresh(db, 0, err));
	ck_assert(!keeps_numbers(false));
}

static void cleaning_works_under_any_role(void)
{
	(void)admin("DROP ROLE IF EXISTS powerless; CREATE ROLE powerless ROLE inboxd");
	reopen(DIRECT);
	db_queue_begin(db);
	FAILS(run("nonsense"), RC_RETRY, "42601");
	db_queue_clean(db);
	FAILS(db_run(db, err), RC_RETRY, "25P02");
	run_rollback();
	db_queue_begin(db);
	queue_for_handler("SET ROLE powerless");
	db_queue_clean(db);
	ANSWERS("SELECT current_user", "inboxd");
	run_rollback();
	(void)admin("DROP ROLE powerless");
	for (int i = 0; i < 2; i++) {
		MUST_OK(transact("PREPARE theirs AS SELECT"));
		ck_assert(!db_is_used(db));
	}
}

START_TEST(statements_are_prepared_and_leave_nothing_behind)
{
	set_up();
	results_come_in_order();
	parameters_are_described();
	a_handlers_statement_has_no_name_without_a_guard();
	stale_statements_are_dropped_between_transactions();
	only_so_many_statements_are_kept();
	sequences_are_discarded_unless_they_have_a_cache();
	cleaning_works_under_any_role();
	tear_down();
}
END_TEST

/* ---- transactions ---------------------------------------------------------------------------- */

static void a_failed_cleaning_changes_no_result(void)
{
	MUST_OK(transact("SELECT"));
	db_queue_begin(db);
	queue_for_handler("DEALLOCATE ALL");
	run_rollback();
	ck_assert(db_is_used(db));
}

static void only_a_commit_counts_as_one(void)
{
	MUST_OK(transact(WRITE));
	ck_assert(take_effects() == 1 && db_tx_state(db) == DB_TX_NONE && db_may_read_outside(db));
	FAILS(transact(AT_COMMIT("SELECT 1/0")), RC_REJECT, "22012");
	FAILS(transact("SELECT 1/0"), RC_REJECT, "22012");
	ck_assert_int_eq(db_tx_state(db), DB_TX_FAILED);
	FAILS(run_commit(), RC_RETRY, "");
	ck_assert_str_eq(err->text, "the server rolled the transaction back");
	MUST_OK(run("BEGIN"));
	ck_assert_int_eq(db_tx_state(db), DB_TX_OPEN);
	run_rollback();
}

static void begin_rolls_back_what_is_open(void)
{
	const uint64_t number = db_transaction(db);
	db_queue_begin(db);
	FAILS(run("SELECT 1/0"), RC_REJECT, "22012");
	db_queue_begin_at(db, DB_SERIALIZABLE);
	queue(WRITE);
	ANSWERS("SHOW transaction_isolation", "serializable");
	ck_assert(db_tx_state(db) == DB_TX_OPEN && db_isolation(db) == DB_SERIALIZABLE);
	db_queue_begin(db);
	ANSWERS("SELECT set_config('my.mark', 'kept', false)", "kept");
	db_conn_end_trial(db); /* This is no trial. */
	ck_assert_int_eq(db_tx_state(db), DB_TX_OPEN);
	db_queue_chain(db, DB_REPEATABLE_READ);
	ANSWERS("SHOW transaction_isolation", "repeatable read");
	ANSWERS("SHOW my.mark", "kept");
	run_rollback();
	ck_assert(take_effects() == 0 && db_transaction(db) == number + 4);
	ck_assert(db_may_read_outside(db));
	ANSWERS("SHOW my.mark", "kept");
}

static void no_needless_statement_is_sent(void)
{
	reopen(DIRECT);
	db_queue_begin(db);
	MUST_OK(run("END"));
	MUST_OK(transact("SELECT"));
	ANSWERS(RUNS("ROLLBACK"), "");
	ANSWERS(RUNS("SAVEPOINT inboxd_trial"), "");
}

static bool hides_errors(void)
{
	return run("nonsense") != RC_OK && strstr(err->text, "nonsense") == NULL;
}

static void errors_are_hidden_while_they_may_quote_a_message(void)
{
	db_queue_begin(db);
	MUST_OK(db_queue_plain(db, "SELECT nextval('numbers')", 0, NULL, err));
	ck_assert(hides_errors());
	FAILS(run_commit(), RC_RETRY, "");
	run_rollback();
	ck_assert(!hides_errors());
	FAILS(run("SELECT lastval()"), RC_RETRY, "55000");
	db_queue_begin(db);
	MUST_OK(db_queue_plain(db, WRITE, 0, NULL, err));
	MUST_OK(run_commit());
	ck_assert(!hides_errors() && take_effects() == 1);
}

static void a_trial_commits_nothing(void)
{
	static const char count[] = "SELECT count(*) FROM effect";
	reopen(DIRECT);
	ck_assert(!db_is_trial(db));
	db_conn_try(db, DB_REPEATABLE_READ);
	MUST_OK(transact(WRITE));
	ck_assert(db_is_trial(db) && db_tx_state(db) == DB_TX_NONE);
	FAILS(transact(AT_COMMIT("SELECT 1/0")), RC_REJECT, "22012");
	run_rollback();
	MUST_OK(transact(AT_COMMIT(WRITE)));
	ANSWERS(count, "1");
	/* Deferred triggers leave their rows only behind the work of a message. */
	db_conn_keep_deferred(db);
	db_queue_begin(db);
	ANSWERS("SHOW transaction_isolation", "repeatable read");
	ck_assert_int_eq(db_tx_state(db), DB_TX_OPEN);
	MUST_OK(run_commit());
	ANSWERS(count, "1");
	MUST_OK(transact("SELECT"));
	ANSWERS(count, "2");
	ANSWERS(RUNS("BEGIN ISOLATION LEVEL REPEATABLE READ READ WRITE"), "1");
	db_conn_end_trial(db);
	db_queue_begin(db);
	MUST_OK(db_queue_plain(db, AT_COMMIT(WRITE), 0, NULL, err));
	MUST_OK(run_commit());
	ANSWERS(count, "1");
	ck_assert_int_eq(take_effects(), 0);
}

static void a_lost_answer_leaves_the_commit_unknown(void)
{
	reopen(DIRECT);
	proxy_drop_commits(proxy, 1);
	FAILS(transact(WRITE), RC_UNKNOWN, "");
	reopen(DIRECT);
	MUST_OK(transact("SELECT"));
	proxy_cut_behind_commits(proxy, 1);
	MUST_OK(transact(WRITE));
	ck_assert(take_effects() == 2 && db_tx_state(db) == DB_TX_LOST);
	reopen(DIRECT);
	FAILS(transact(AT_COMMIT(KILL)), RC_UNKNOWN, "57P01");
	reopen(DIRECT);
	MUST_OK(run("SET default_transaction_read_only = off"));
	FAILS(run(AT_COMMIT(KILL)), RC_UNAVAILABLE, "57P01");
	FAILS(db_queue_handlers(db, "SELECT", 0, NULL, err), RC_UNAVAILABLE, "");
	FAILS(db_prepare(db, "SELECT", NULL, 0, &(size_t){0}, err), RC_UNAVAILABLE, "");
	FAILS(run_commit(), RC_UNAVAILABLE, "");
	ck_assert_uint_eq(db_queued(db), 0);
}

/* A handler may go on using the raw connection after it has given it back. */
static PGconn *reopen_and_keep_raw(void)
{
	reopen(DIRECT);
	PGconn *pg = db_raw_begin(db);
	MUST_OK(db_raw_end(db, err));
	return pg;
}

static void a_session_that_is_out_of_step_is_given_up(void)
{
	static const char *const copies[] = {"COPY effect TO STDOUT", "COPY effect FROM STDIN"};
	ck_assert_int_eq(PQpipelineSync(reopen_and_keep_raw()), 1);
	FAILS(transact("SELECT"), RC_UNAVAILABLE, "");
	PGconn *pg = reopen_and_keep_raw();
	(void)proxy_cut(proxy);
	WAIT_FOR(PQconsumeInput(pg) != 1, 20);
	ck_assert_int_eq(db_tx_state(db), DB_TX_LOST);
	FAILS(db_prepare(db, "SELECT", NULL, 0, &(size_t){0}, err), RC_UNAVAILABLE, "");
	for (size_t i = 0; i < 2; i++) {
		reopen(DIRECT);
		db_queue_begin(db);
		MUST_OK(db_run(db, err));
		queue(copies[i]);
		db_sync(db);
		FAILS(db_next(db, NULL, err), RC_REJECT, "");
		ck_assert_int_eq(db_tx_state(db), DB_TX_LOST);
	}
}

static void no_commit_follows_a_statement_that_was_not_sent(void)
{
	reopen(POOLED);
	db_queue_begin(db);
	MUST_OK(run(db_sql(db, "INSERT INTO @.effect VALUES ('a')")));
	/* libpq refuses this as it would for a lack of memory, and stays connected. */
	FAILS(db_queue_plain(db, NULL, 1, &(struct db_value){.size = 1 << 20}, err), RC_UNAVAILABLE,
		"");
	FAILS(run_commit(), RC_UNAVAILABLE, "");
	reopen(DIRECT);
	(void)admin("BEGIN; LOCK effect; COMMIT");
	ck_assert_int_eq(take_effects(), 0);
}

static uint32_t reset_connection(void *arg, uint32_t waited_ms, bool is_answered)
{
	(void)arg;
	(void)waited_ms;
	if (!is_answered)
		(void)proxy_reset(proxy);
	return UINT32_MAX;
}

static void queueing_waits_for_a_server_that_does_not_read(void)
{
	static char zeros[1 << 18];
	const struct db_value large = {zeros, sizeof zeros, true};
	for (int i = 0; i < 5; i++)
		db_queue(db, "SELECT length($1::bytea)", 1, &large, false, NULL);
	MUST_OK(db_run(db, err));
	proxy_freeze(proxy, PROXY_TO_SERVER, 0);
	db_conn_watch(db, reset_connection, NULL);
	for (int i = 0; db_queue_plain(db, "SELECT $1::bytea", 1, &large, err) == RC_OK; i++)
		ck_assert_int_lt(i, 256);
	ck_assert_int_eq(err->rc, RC_UNAVAILABLE);
}

START_TEST(a_transaction_is_committed_only_if_the_server_says_so)
{
	set_up();
	a_failed_cleaning_changes_no_result();
	only_a_commit_counts_as_one();
	begin_rolls_back_what_is_open();
	no_needless_statement_is_sent();
	errors_are_hidden_while_they_may_quote_a_message();
	a_trial_commits_nothing();
	a_lost_answer_leaves_the_commit_unknown();
	a_session_that_is_out_of_step_is_given_up();
	no_commit_follows_a_statement_that_was_not_sent();
	queueing_waits_for_a_server_that_does_not_read();
	tear_down();
}
END_TEST

/* ---- time ------------------------------------------------------------------------------------ */

static uint32_t cancel_wait(void *arg, uint32_t waited_ms, bool is_answered)
{
	(void)arg;
	if (waited_ms != 0 && !is_answered)
		(void)admin("SELECT pg_cancel_backend(pid) FROM pg_stat_activity "
			    "WHERE wait_event = 'SyncRep' AND application_name = 'pipeline'");
	return 20;
}

START_TEST(a_commit_that_a_standby_may_lack_is_unknown)
{
	set_up();
	postgres_set("synchronous_standby_names", "nobody");
	db_queue_begin(db);
	queue("SET LOCAL synchronous_commit = on");
	MUST_OK(run(WRITE));
	db_conn_watch(db, cancel_wait, NULL);
	FAILS(run_commit(), RC_UNKNOWN, "");
	db_conn_watch(db, NULL, NULL);
	MUST_OK(transact("SELECT"));
	postgres_set("synchronous_standby_names", NULL);
	tear_down();
}
END_TEST

/* Begins two transactions in one round trip.  Returns how often the plans were discarded so far. */
static long count_discards(void)
{
	db_queue_begin(db);
	db_queue_chain(db, DB_READ_COMMITTED);
	return strtol(ask(RUNS("DO ''BEGIN DISCARD PLANS; END''")), NULL, 10);
}

static long count_discards_after_many(void)
{
	for (int i = 0; i < 50; i++)
		(void)count_discards();
	return count_discards();
}

START_TEST(plans_are_discarded_after_a_second_of_work)
{
	set_up();
	const long first = count_discards();
	sleep_past_time_limit(1010);
	ck_assert_int_eq(count_discards(), first); /* Few transactions have used them. */
	const uint64_t begun_ms = clock_ms();
	const long after_work = count_discards_after_many();
	ck_assert_int_gt(after_work, first);
	run_rollback();
	sleep_past_time_limit(1010);
	/* On a slow machine, these few statements may be a second of work, too. */
	ck_assert(count_discards_after_many() == after_work || clock_ms() - begun_ms >= 2000);
	tear_down();
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/pipeline", statements_are_prepared_and_leave_nothing_behind,
	a_transaction_is_committed_only_if_the_server_says_so,
	a_commit_that_a_standby_may_lack_is_unknown, plans_are_discarded_after_a_second_of_work)
