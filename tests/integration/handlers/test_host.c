/* SPDX-License-Identifier: MIT */
/* Handlers in a real transaction: what is lent, whose failure it is, what is left behind.  Needs
 * PostgreSQL (INBOXD_TEST_CONNINFO, INBOXD_TEST_ADMIN_CONNINFO) and built handlers
 * (INBOXD_TEST_BUILD). */
#include "as_handler.h"
#include "host/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "db/migrations.h"
#include "unit.h"

#include <fcntl.h>
#include <libpq-fe.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>

/* ---- a host, its session, its messages ----------------------------------------------- */

enum { MOST_ITEMS = 8 };

static struct {
	char schema[64];
	PGconn *admin;
	struct config *config;
	const struct config_consumer *consumer;
	struct inboxd_handler handler;
	struct host *host;
	struct db_conn *db;
	struct err err;
	struct buf errors;
	struct buf properties[MOST_ITEMS];
	struct message messages[MOST_ITEMS];
	struct source_message sources[MOST_ITEMS];
	struct host_item items[MOST_ITEMS];
	size_t n;
	struct host_try how;
	struct host_report report;
} t;

static const char *environment(const char *name)
{
	const char *v = getenv(name);
	ck_assert_msg(v != NULL, "%s is not set", name);
	return v;
}

__attribute__((format(printf, 1, 2))) static const char *admin(const char *fmt, ...)
{
	static char value[4096];
	va_list ap;
	char sql[2048];
	va_start(ap, fmt);
	(void)vsnprintf(sql, sizeof sql, fmt, ap);
	va_end(ap);
	PGresult *res = PQexec(t.admin, sql);
	ExecStatusType status = PQresultStatus(res);
	ck_assert_msg(status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK, "%s: %s", sql,
		PQerrorMessage(t.admin));
	(void)snprintf(value, sizeof value, "%s", PQntuples(res) > 0 ? PQgetvalue(res, 0, 0) : "");
	PQclear(res);
	return value;
}

static void begin_world(void)
{
	memset(&t, 0, sizeof t);
	(void)snprintf(t.schema, sizeof t.schema, "host_%d", (int)getpid());
	t.admin = PQconnectdb(environment("INBOXD_TEST_ADMIN_CONNINFO"));
	ck_assert_msg(PQstatus(t.admin) == CONNECTION_OK, "%s", PQerrorMessage(t.admin));
	(void)admin("SET client_min_messages = warning");
	(void)admin("CREATE SCHEMA %s AUTHORIZATION inboxd", t.schema);
	(void)admin("SET search_path = %s; SET ROLE inboxd;"
		    "CREATE TABLE effect (key bytea, body bytea, seq bigserial, "
		    "  at timestamptz DEFAULT clock_timestamp());"
		    "CREATE TABLE plain (id text, word text);"
		    "CREATE TABLE numbers (n int UNIQUE);"
		    "RESET ROLE",
		t.schema);
	AUTO(buf) struct buf functions = {0};
	sql_add_filled(&functions, migrations_template("functions/base/join"), t.schema, "");
	sql_add_filled(&functions, migrations_template("functions/base/batch"), t.schema, "");
	sql_add_filled(&functions, migrations_template("functions/base/session"), t.schema, "");
	PQclear(PQexec(t.admin, buf_str(&functions)));
	ck_assert_str_eq(PQerrorMessage(t.admin), "");
}

/* Lines of options, at the margin. */
static void write_config(const char *handler, const char *options)
{
	AUTO(buf) struct buf text = {0};
	buf_addf(&text,
		"database: {conninfo: \"%s options=-csearch_path=%s\", schema: %s}\n"
		"broker: {uri: amqp://localhost}\n"
		"consumers:\n  main:\n    queue: q\n    handler: %s\n    options:\n",
		environment("INBOXD_TEST_CONNINFO"), t.schema, t.schema, handler);
	for (const char *p = options; *p != '\0';) {
		size_t n = strcspn(p, "\n");
		buf_addf(&text, "      %.*s\n", (int)n, p);
		p += n + (p[n] == '\n');
	}
	t.config = config_parse("test.yaml", buf_bytes(&text), &t.errors);
	ck_assert_msg(t.config != NULL, "%s", buf_str(&t.errors));
	t.consumer = t.config->consumers[0];
}

static void load(const char *directory, const char *name)
{
	char path[4096];
	(void)snprintf(path, sizeof path, "%s/%s", environment("INBOXD_TEST_BUILD"), directory);
	char *items[] = {path};
	struct string_list directories = {items, 1};
	struct handler_copy copy;
	ck_assert_msg(handler_copy_take(&directories, name, "/tmp", &copy, &t.err) == RC_OK &&
			handler_load(&copy, &t.handler, &t.err) == RC_OK,
		"%s", t.err.text);
	t.host = host_new(&t.handler, &t.consumer->defaults);
}

static void begin(const char *directory, const char *name, const char *options)
{
	begin_world();
	write_config(name, options);
	load(directory, name);
	ck_assert_msg(host_check(t.host, &t.errors) == RC_OK, "%s", buf_str(&t.errors));
	ck_assert_msg(db_conn_open(t.consumer->database, "test",
			      (struct db_limits){.is_for_handlers = true}, &t.db, &t.err) == RC_OK,
		"%s", t.err.text);
}

static void open_host(void)
{
	ck_assert_msg(host_open(t.host, t.db, &t.errors, &t.err) == RC_OK, "%s: %s", t.err.text,
		buf_str(&t.errors));
}

static void begin_open(const char *directory, const char *name, const char *options)
{
	begin(directory, name, options);
	open_host();
}

static void end(void)
{
	host_free(t.host);
	db_conn_close(t.db);
	for (size_t i = 0; i < MOST_ITEMS; i++)
		buf_done(&t.properties[i]);
	config_free(t.config);
	buf_done(&t.errors);
	(void)admin("DROP SCHEMA %s CASCADE", t.schema);
	PQfinish(t.admin);
}

static void clear_messages(void)
{
	t.n = 0;
}

static size_t message(const char *id, const char *act, struct bytes body)
{
	size_t i = t.n++;
	AUTO(buf) struct buf headers = {0};
	struct props p = {0};
	if (act != NULL)
		field_add_string(&headers, "do", bytes_str(act));
	p.value[PROP_MESSAGE_ID] = bytes_str(id);
	p.value[PROP_HEADERS] = buf_bytes(&headers);
	buf_clear(&t.properties[i]);
	props_encode(&t.properties[i], &p);
	t.messages[i] = (struct message){.exchange = bytes_str(""),
		.routing_key = bytes_str("rk"),
		.properties = buf_bytes(&t.properties[i]),
		.body = body,
		.body_size = body.size};
	source_message_init(&t.sources[i], &t.messages[i]);
	t.items[i].message = &t.sources[i];
	t.items[i].key = bytes_str("\001k");
	return i;
}

static size_t do_message(const char *id, const char *act)
{
	return message(id, act, bytes_str("body"));
}

static void exec(const char *sql)
{
	ck_assert_msg(db_exec(t.db, as_handler(sql), 0, NULL, false, NULL, &t.err) == RC_OK, "%s",
		t.err.text);
}

/* BEGIN, handle; the transaction stays open. */
static enum rc handle(void)
{
	t.report.failed = 99;
	exec("BEGIN READ WRITE");
	return host_handle(t.host, t.items, t.n, &t.how, &t.report, &t.err);
}

/* As the worker does it: COMMIT travels behind what the handler queued. */
static enum rc settle_and_commit(void)
{
	struct err err;
	db_queue(t.db, "COMMIT", 0, NULL, false, NULL);
	db_sync(t.db);
	enum rc rc = host_collect_results(t.host, &t.report, &t.err);
	if (rc == RC_OK)
		ck_assert_msg(db_next(t.db, NULL, &t.err) == RC_OK, "%s", t.err.text);
	(void)!db_sync_end(t.db, &err);
	return rc;
}

static void rollback(void)
{
	struct err err;
	if (db_queued(t.db) != 0) {
		db_sync(t.db);
		(void)!db_sync_end(t.db, &err);
	}
	exec("ROLLBACK");
}

static const char *count(const char *table)
{
	return admin("SELECT count(*) FROM %s", table);
}

#define says(text_, part_) ck_assert_msg(strstr((text_), (part_)) != NULL, "%s", (text_))

/* One message that fails: its outcome and reason; rolled back. */
#define fails(act_, outcome_, part_)                              \
	do {                                                      \
		clear_messages();                                 \
		(void)do_message("m", (act_));                    \
		ck_assert_int_eq(handle(), RC_RETRY);             \
		ck_assert_uint_eq(t.report.failed, 0);            \
		ck_assert_int_eq(t.items[0].outcome, (outcome_)); \
		says(err_words(&t.items[0].err), (part_));        \
		rollback();                                       \
		ck_assert_str_eq(count("effect"), "0");           \
	} while (0)

/* ---- outcomes ------------------------------------------------------------------------ */

START_TEST(work_commits_with_the_transaction)
{
	begin_open("tests/handlers", "misbehave", "{}");
	(void)message("m-1", NULL, bytes_of("a\\b\0\xff", 5));
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(t.items[0].outcome, HOST_DONE);
	ck_assert_str_eq(err_words(&t.items[0].err), "");
	ck_assert_uint_eq(db_queued(t.db), 0);
	ck_assert_str_eq(count("effect"), "0");
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(
		admin("SELECT encode(body, 'hex') FROM effect WHERE key = 'm-1'"), "615c6200ff");
	ck_assert(!db_is_dropping_statements(t.db));
	end();
}
END_TEST

START_TEST(an_outcome_has_a_reason_and_a_delay)
{
	begin_open("tests/handlers", "misbehave", "{}");
	fails("ok,fail-temp", HOST_RETRY, "temporary, as asked");
	ck_assert_uint_eq(t.items[0].delay_ms, 0);
	fails("ok,retry-in:2500", HOST_RETRY, "later, as asked");
	ck_assert_uint_eq(t.items[0].delay_ms, 2500);
	fails("ok,fail-perm", HOST_REJECT, "permanent, as asked");
	fails("ok,nonsense", HOST_BROKEN, "returned 42");
	fails("result,fail-perm", HOST_REJECT, "permanent");
	/* The attempt decides what the message does. */
	clear_messages();
	t.items[do_message("m", "fail-temp:2,ok")].attempt = 2;
	ck_assert_int_eq(handle(), RC_OK);
	rollback();
	end();
}
END_TEST

START_TEST(a_long_and_dirty_reason_becomes_a_short_clean_one)
{
	begin_open("tests/handlers", "misbehave", "{}");
	fails("long-reason", HOST_REJECT,
		"bad bytes \xef\xbf\xbd\xef\xbf\xbd and \xef\xbf\xbd xxx");
	ck_assert_uint_lt(strlen(err_words(&t.items[0].err)), sizeof t.err.text);
	ck_assert_uint_gt(strlen(err_words(&t.items[0].err)), sizeof t.err.text - 10);
	end();
}
END_TEST

START_TEST(errors_of_statements_are_told_apart)
{
	begin_open("tests/handlers", "misbehave", "{}");
	fails("ok,data-error", HOST_REJECT, "SQLSTATE 22P02");
	ck_assert_str_eq(t.items[0].err.sqlstate, "22P02");
	fails("ok,sql-error", HOST_RETRY, "SQLSTATE 42601");
	fails("raise:40001", HOST_RETRY, "as asked");
	ck_assert_str_eq(t.items[0].err.sqlstate, "40001");
	fails("raise:23503", HOST_RETRY, "23503");
	fails("raise:23505", HOST_REJECT, "23505");

	/* Of itself the server would say it without RAISE. */
	fails("raise:53100", HOST_RETRY, "53100");
	ck_assert_str_eq(t.items[0].err.sqlstate, "53100");
	end();
}
END_TEST

START_TEST(a_swallowed_error_is_no_success)
{
	begin_open("tests/handlers", "misbehave", "{}");
	fails("ok,swallow", HOST_REJECT, "returned done although a statement had failed");
	says(err_words(&t.items[0].err), "22P02");
	ck_assert_str_eq(t.items[0].err.sqlstate, "22P02");
	/* Refused before it was sent: the transaction is sound, but the work is not in it. */
	fails("ok,commit", HOST_REJECT, "the transaction belongs to inboxd");
	end();
}
END_TEST

START_TEST(an_error_undone_by_a_savepoint_is_forgiven)
{
	begin_open("tests/handlers", "misbehave", "{}");
	(void)do_message("m", "ok,savepoint,ok");
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(count("effect"), "2");
	end();
}
END_TEST

START_TEST(a_quoted_value_stays_out_of_the_log_though_the_error_was_undone)
{
	begin_open("tests/handlers", "misbehave", "{}");
	fails("rejected-undone", HOST_REJECT, "22P02");
	ck_assert_str_eq(t.items[0].err.sqlstate, "22P02");
	ck_assert_str_eq(t.items[0].err.text, "invalid value, SQLSTATE 22P02");
	ck_assert_str_eq(t.err.text, "invalid value, SQLSTATE 22P02");
	end();
}
END_TEST

START_TEST(a_session_lost_is_no_messages_fault)
{
	begin_open("tests/handlers", "misbehave", "{}");
	(void)do_message("m", "ok,lose-session");
	ck_assert_int_eq(handle(), RC_UNAVAILABLE);
	ck_assert_str_eq(count("effect"), "0");
	end();
}
END_TEST

/* A handler that reads the socket itself has seen it, and libpq has not. */
START_TEST(a_session_that_the_handler_saw_end_is_lost_for_the_reason_it_gives)
{
	static const struct {
		const char *act, *sqlstate;
		bool was_dismissed;
	} ends[] = {{"lost:57P01", "57P01", false}, {"lost:", "", false},
		{"lost:57P02", "57P02", true}};
	for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
		begin_open("tests/handlers", "holds", "{}");
		(void)do_message("m", ends[i].act);
		ck_assert_int_eq(handle(), RC_UNAVAILABLE);
		ck_assert_str_eq(t.err.sqlstate, ends[i].sqlstate);
		ck_assert_int_eq(t.err.is_vague, ends[i].sqlstate[0] == '\0');
		ck_assert_int_eq(db_tx_state(t.db), DB_TX_LOST);
		ck_assert_int_eq(db_was_dismissed(t.db), ends[i].was_dismissed);
		end();
	}
}
END_TEST

START_TEST(an_error_between_messages_quotes_no_row)
{
	static const char line[] = "exec:SELECT id::int FROM plain";
	char path[64], options[100];
	(void)snprintf(path, sizeof path, "/tmp/inboxd-host-%d", (int)getpid());
	(void)snprintf(options, sizeof options, "fifo: %s", path);
	ck_assert_int_eq(mkfifo(path, 0600), 0);
	begin_open("tests/handlers", "holds", options);
	(void)admin("INSERT INTO plain VALUES ('a secret', '')");
	int fd = open(path, O_WRONLY | O_CLOEXEC);
	(void)unlink(path);
	ck_assert(fd >= 0 && fd_write_all(fd, line, strlen(line)));
	(void)close(fd);
	ck_assert_int_ne(host_idle(t.host, &t.err), RC_OK);
	says(t.err.text, "22P02");
	ck_assert_ptr_null(strstr(t.err.text, "secret"));
	end();
}
END_TEST

START_TEST(a_commit_on_the_raw_connection_is_broken_for_good)
{
	begin_open("tests/handlers", "misbehave_conn", "{}");
	ck_assert(host_traits(t.host)->uses_conn);
	(void)do_message("m", "ok,commit");
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_int_eq(t.items[0].outcome, HOST_BROKEN);
	says(err_words(&t.items[0].err), "ended the transaction");
	ck_assert(db_is_dropping_statements(t.db));
	/* The next one finds the session in order. */
	clear_messages();
	(void)do_message("m", "ok");
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	end();
}
END_TEST

START_TEST(what_may_stay_in_the_session_is_told)
{
	begin_open("tests/handlers", "misbehave", "{}");
	(void)do_message("m", "set");
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert(db_is_used(t.db));
	ck_assert(!db_is_dropping_statements(t.db));
	rollback();
	end();
}
END_TEST

START_TEST(a_result_is_handed_over)
{
	begin_open("tests/handlers", "misbehave", "{}");
	(void)do_message("m", "result");
	ck_assert_int_eq(handle(), RC_OK);
	ck_assert_ptr_nonnull(t.items[0].result.data);
	ck_assert_mem_eq(t.items[0].result.data, "the result", 10);
	ck_assert_str_eq(t.items[0].content_type, "text/plain");
	rollback();
	end();
}
END_TEST

/* ---- several messages ---------------------------------------------------------------- */

START_TEST(the_message_that_fails_is_named_among_its_neighbours)
{
	begin_open("tests/handlers", "misbehave", "{}");
	(void)do_message("a", "queue");
	(void)do_message("b", "ok,data-error");
	(void)do_message("c", "ok");
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 1);
	ck_assert_int_eq(t.items[1].outcome, HOST_REJECT);
	rollback();
	end();
}
END_TEST

START_TEST(an_error_of_a_queued_statement_fails_its_own_message)
{
	begin_open("handlers", "sql",
		"statement: INSERT INTO numbers VALUES ($1)\nparameters: ['json:/n']");
	(void)message("a", NULL, bytes_str("{\"n\": 1}"));
	(void)message("b", NULL, bytes_str("{\"n\": 1}"));
	(void)message("c", NULL, bytes_str("{\"n\": 2}"));
	/* One statement for all of them knows only that it failed. */
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(settle_and_commit(), RC_RETRY);
	ck_assert(t.report.suspects_join);
	ck_assert_uint_eq(t.report.failed, 3);
	rollback();
	t.how.is_one_by_one = true;
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_uint_gt(db_queued(t.db), 3); /* and what keeps their settings apart */
	ck_assert_int_eq(settle_and_commit(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 1);
	ck_assert_int_eq(t.items[1].outcome, HOST_REJECT);
	ck_assert_str_eq(t.items[1].err.sqlstate, "23505");
	rollback();
	/* COMMIT stood behind it and was skipped. */
	ck_assert_str_eq(count("numbers"), "0");
	end();
}
END_TEST

START_TEST(a_later_exec_finds_the_queued_error_and_blames_the_right_one)
{
	begin_open("handlers", "sql",
		"statements:\n"
		"  - statement: INSERT INTO numbers VALUES ($1)\n"
		"    parameters: ['json:/n']\n"
		"  - statement: SELECT 1\n"
		"    on_no_rows: reject");
	/* a queues and then asks; b would only ask. */
	exec("BEGIN READ WRITE");
	exec("INSERT INTO numbers VALUES (1)");
	(void)message("a", NULL, bytes_str("{\"n\": 1}"));
	(void)message("b", NULL, bytes_str("{\"n\": 2}"));
	ck_assert_int_eq(host_handle(t.host, t.items, t.n, &t.how, &t.report, &t.err), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 0);
	ck_assert_str_eq(t.items[0].err.sqlstate, "23505");
	rollback();
	end();
}
END_TEST

START_TEST(statements_of_the_caller_stand_in_front)
{
	begin_open("tests/handlers", "misbehave", "{}");
	exec("BEGIN READ WRITE");
	db_queue(t.db, "SELECT 1/0", 0, NULL, false, NULL);
	(void)do_message("a", "queue");
	ck_assert_int_eq(host_handle(t.host, t.items, t.n, &t.how, &t.report, &t.err), RC_OK);
	ck_assert_uint_eq(db_queued(t.db), 2);
	ck_assert_int_eq(settle_and_commit(), RC_RETRY);
	/* No message is to blame. */
	ck_assert_uint_eq(t.report.failed, 1);
	says(t.err.text, "22012");
	rollback();
	end();
}
END_TEST

START_TEST(a_message_cannot_undo_its_neighbours_work)
{
	begin_open("tests/handlers", "misbehave", "{}");
	(void)do_message("a", "savepoint,ok");
	(void)do_message("b", "ok,rollback-to-here");
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 1);
	says(err_words(&t.items[1].err), "no savepoint \"here\" of this message");
	rollback();
	end();
}
END_TEST

/* ---- COPY, in a batch ---------------------------------------------------------------- */

static void make_measurements(void)
{
	(void)admin("SET ROLE inboxd; CREATE TABLE measurement (sensor text NOT NULL, at "
		    "timestamptz NOT "
		    "NULL, value double precision); RESET ROLE");
}

START_TEST(a_batch_goes_in_by_copy)
{
	begin_open("handlers", "bulk", "{}");
	make_measurements();
	ck_assert(host_traits(t.host)->has_batch);
	(void)message("a", NULL,
		bytes_str("{\"sensor\": \"a \\\"quoted\\\", name\", \"at\": "
			  "\"2024-05-01T12:00:00Z\", \"value\": 1.5}"));
	(void)message(
		"b", NULL, bytes_str("{\"sensor\": \"s\\n2\", \"at\": \"2024-05-01T12:00:00Z\"}"));
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(admin("SELECT string_agg(sensor || '=' || coalesce(value::text, 'NULL'), "
			       "';' ORDER BY sensor) FROM measurement"),
		"a \"quoted\", name=1.5;s\n2=NULL");
	end();
}
END_TEST

START_TEST(a_batch_commits_without_the_messages_that_its_handler_left_out)
{
	begin_open("handlers", "bulk", "{}");
	make_measurements();
	(void)message(
		"a", NULL, bytes_str("{\"sensor\": \"a\", \"at\": \"2024-05-01T12:00:00Z\"}"));
	(void)message("b", NULL, bytes_str("this is no JSON"));
	(void)message("c", NULL, bytes_str("{\"sensor\": \"c\"}"));
	(void)message(
		"d", NULL, bytes_str("{\"sensor\": \"d\", \"at\": \"2024-05-01T12:00:00Z\"}"));
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(t.items[0].outcome, HOST_DONE);
	ck_assert_int_eq(t.items[1].outcome, HOST_REJECT);
	says(err_words(&t.items[1].err), "not JSON");
	ck_assert_int_eq(t.items[2].outcome, HOST_REJECT);
	says(err_words(&t.items[2].err), "no member \"at\"");
	ck_assert_int_eq(t.items[3].outcome, HOST_DONE);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(count("measurement"), "2");
	end();
}
END_TEST

START_TEST(an_error_in_a_copy_is_nobodys_alone)
{
	begin_open("handlers", "bulk", "{}");
	make_measurements();
	(void)message(
		"a", NULL, bytes_str("{\"sensor\": \"a\", \"at\": \"2024-05-01T12:00:00Z\"}"));
	(void)message("b", NULL, bytes_str("{\"sensor\": \"b\", \"at\": \"yesterday-ish\"}"));
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 2);
	says(t.err.text, "22007");
	rollback();
	/* Alone, each has its own outcome. */
	clear_messages();
	(void)message("b", NULL, bytes_str("{\"sensor\": \"b\", \"at\": \"yesterday-ish\"}"));
	ck_assert_int_eq(handle(), RC_OK);
	ck_assert_int_eq(settle_and_commit(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 0);
	ck_assert_int_eq(t.items[0].outcome, HOST_REJECT);
	rollback();
	end();
}
END_TEST

/* ---- the sql handler ----------------------------------------------------------------- */

START_TEST(sql_takes_types_as_prepare_tells_them)
{
	begin("handlers", "sql",
		"statement: INSERT INTO wide VALUES ($1, $2, $3, $4, $5)\n"
		"parameters: ['json:/n', body, 'json:/missing', 'json:/null', 'json:/object']");
	(void)admin("SET ROLE inboxd; CREATE TABLE wide (n numeric, body bytea, a text, b int, o "
		    "jsonb); RESET ROLE");
	open_host();
	(void)message("m", NULL,
		bytes_str("{\"n\": 9007199254740993.10, \"null\": null, \"object\": {\"a\": "
			  "\"\\\\x41\"}}"));
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_msg(settle_and_commit() == RC_OK, "%s", t.err.text);
	ck_assert_str_eq(admin("SELECT n || '|' || (a IS NULL) || '|' || (b IS NULL) || '|' || "
			       "(o->>'a') FROM wide"),
		"9007199254740993.10|true|true|\\x41");
	/* Bytes arrive as they are: a text bytea would have eaten the backslashes. */
	ck_assert_str_eq(admin("SELECT convert_from(body, 'UTF8') FROM wide"),
		"{\"n\": 9007199254740993.10, \"null\": null, \"object\": {\"a\": \"\\\\x41\"}}");
	end();
}
END_TEST

START_TEST(sql_reports_every_wrong_option_with_its_place)
{
	begin_world();
	write_config("sql",
		"statment: SELECT 1\n"
		"statements:\n"
		"  - COMMIT\n"
		"  - {statement: SELECT 1, parametres: [body]}\n"
		"  - {statement: SELECT $1, parameters: ['jsn:/x'], on_no_rows: maybe}\n"
		"on_no_rows: retri");
	load("handlers", "sql");
	ck_assert_int_eq(host_check(t.host, &t.errors), RC_FATAL);
	const char *text = buf_str(&t.errors);
	says(text, "test.yaml:8:7: unknown option \"statment\"");
	says(text, "did you mean \"statement\"?");
	says(text,
		"test.yaml:10:11: consumers.main.options.statements.0.statement: the transaction "
		"belongs to inboxd");
	says(text, "did you mean \"parameters\"?");
	says(text, "did you mean json:");
	says(text, "on_no_rows must be done, retry, reject or wait, not \"maybe\"");
	says(text, "did you mean retry?");
	end();
}
END_TEST

static void check_fails(const char *options, const char *part)
{
	begin_world();
	write_config("sql", options);
	load("handlers", "sql");
	ck_assert_int_eq(host_check(t.host, &t.errors), RC_FATAL);
	says(buf_str(&t.errors), part);
	end();
}

START_TEST(sql_needs_a_statement_or_several)
{
	check_fails("parameters: [body]", "needs a statement");
	check_fails("statement: SELECT 1\nstatements: [SELECT 1]", "exclude each other");
	check_fails("statement: SELECT $1\nparameters: cloudevents", "cloudevents is two values");
}
END_TEST

/* Statements that a batch of these bodies takes with a plain table "t (x int, y text)". */
static int statements_for(const char *options, const char *const *bodies, size_t n)
{
	begin("handlers", "sql", options);
	(void)admin("SET ROLE inboxd; CREATE TABLE t (x int PRIMARY KEY, y text, z text DEFAULT "
		    "'d'); RESET ROLE");
	open_host();
	for (size_t i = 0; i < n; i++)
		(void)message("m", NULL, bytes_str(bodies[i]));
	ck_assert_msg(handle() == RC_OK, "%s: %s", options, t.err.text);
	ck_assert_msg(settle_and_commit() == RC_OK, "%s: %s", options, t.err.text);
	return atoi(admin("SELECT count(DISTINCT cmin::text) FROM t"));
}

START_TEST(sql_takes_a_batch_in_one_statement_only_where_it_is_a_plain_insert)
{
	static const char *const plain[] = {
		"INSERT INTO t VALUES ($1, $2)",
		"insert INTO \"t\" (y, x)  VALUES ( $2,$1 ) ON CONFLICT (x) DO NOTHING;",
		"INSERT INTO t VALUES ($1, $2) RETURNING x, \"y\"",
	};
	static const char *const others[] = {
		"INSERT INTO t VALUES ($1, $2) RETURNING x, btrim(y)",
		"INSERT INTO t VALUES ($1, $2::text)",
		"INSERT INTO t VALUES ($1, btrim($2))",
		"INSERT INTO t VALUES ($1, $2, DEFAULT)",
		"INSERT INTO t VALUES ($1, $2, $2)",
		"INSERT INTO t AS u VALUES ($1, $2)",
		"INSERT INTO t VALUES ($1, $2) ON CONFLICT (x) DO UPDATE SET y = $2",
		"INSERT INTO t /* so */ VALUES ($1, $2)",
		"INSERT INTO t SELECT $1, $2",
		"WITH u AS (SELECT 1) INSERT INTO t VALUES ($1, $2)",
	};
	static const char *const bodies[] = {"{\"x\": 1, \"y\": \"\"}", "no JSON {",
		"{\"x\": 2, \"y\": \"a\\\\\\\"b,{NULL}\"}", "{\"x\": 3, \"y\": null}"};
	for (size_t i = 0; i < sizeof plain / sizeof plain[0] + sizeof others / sizeof others[0];
		i++) {
		bool is_plain = i < sizeof plain / sizeof plain[0];
		const char *sql = is_plain ? plain[i] : others[i - sizeof plain / sizeof plain[0]];
		AUTO(free) char *options =
			xasprintf("statement: '%s'\nparameters: ['json:/x', 'json:/y']", sql);
		int count = statements_for(options, bodies, 4);
		ck_assert_msg(count == (is_plain ? 1 : 3), "%s: %d", sql, count);
		/* The others went on without the one that is garbage. */
		ck_assert_int_eq(t.items[1].outcome, HOST_REJECT);
		ck_assert_str_eq(
			admin("SELECT string_agg(coalesce(y, 'null'), '|' ORDER BY x) FROM t"),
			"|a\\\"b,{NULL}|null");
		end();
	}
}
END_TEST

START_TEST(sql_ends_arrays_at_a_mebibyte_and_sends_what_is_larger_by_itself)
{
	static char large[(1 << 20) + 100], part[4][300100];
	const char *const bodies[] = {"{\"x\": 0, \"y\": 1}", "{\"x\": 1, \"y\": 1}", large,
		part[0], part[1], part[2], part[3]};
	(void)snprintf(large, sizeof large, "{\"x\": 2, \"y\": \"%0*d\"}", (1 << 20) + 1, 0);
	for (int i = 0; i < 4; i++)
		(void)snprintf(
			part[i], sizeof part[i], "{\"x\": %d, \"y\": \"%0*d\"}", i + 3, 300000, 0);
	ck_assert_int_eq(statements_for("statement: INSERT INTO t VALUES ($1, $2)\n"
					"parameters: ['json:/x', 'json:/y']",
				 bodies, 7),
		4);
	ck_assert_str_eq(count("t"), "7");
	end();
}
END_TEST

/* ---- joined statements of any handler ------------------------------------------------ */

/* Each letter of the body is a step: i queues an INSERT of the message's id, b one of bytes, s sets
 * the default of a column, l writes down lastval(), and w waits for an INSERT of the id. */
static int32_t handle_letters(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value id = host->get(call, "message_id"),
				  bytes = host->bytea(call, (struct inboxd_value){"\\\0\"", 3});
	int32_t result = INBOXD_DONE;
	for (const char *p = host->body(call).data; *p != '\0' && result == INBOXD_DONE; p++)
		if (*p == 'i')
			result = host->queue(call, "INSERT INTO t (id) VALUES ($1)", 1, &id);
		else if (*p == 'w')
			result = host->exec(
				call, "INSERT INTO t (id) VALUES ($1) RETURNING n", 1, &id, NULL);
		else if (*p == 'b')
			result = host->queue(call, "INSERT INTO t (data) VALUES ($1)", 1, &bytes);
		else if (*p == 's')
			result = host->exec(
				call, "SELECT set_config('t.mark', $1, true)", 1, &id, NULL);
		else
			result = host->exec(
				call, "INSERT INTO plain VALUES ($1, lastval())", 1, &id, NULL);
	return result;
}

static void begin_letters(void)
{
	begin("tests/handlers", "misbehave", "{}");
	t.handler = (struct inboxd_handler){.handle = handle_letters};
	(void)admin("SET ROLE inboxd; CREATE TABLE t (n serial, id text CHECK (id <> 'bad'), data "
		    "bytea, "
		    "mark text DEFAULT nullif(current_setting('t.mark', true), '')); RESET ROLE");
	open_host();
}

/* Messages a, b, c and so on, with these bodies. */
static void add_letters(const char *const *bodies)
{
	static const char *const ids[MOST_ITEMS] = {"a", "b", "c", "d", "e", "f", "g", "h"};
	clear_messages();
	for (size_t i = 0; bodies[i] != NULL; i++)
		(void)message(ids[i], NULL, bytes_str(bodies[i]));
}

/* Commits them.  Returns the rows in their order, with a space between two statements. */
#define run_letters(...) run_letters_of((const char *const[]){__VA_ARGS__, NULL})
static const char *run_letters_of(const char *const *bodies)
{
	(void)admin("DELETE FROM t");
	add_letters(bodies);
	ck_assert_msg(handle() == RC_OK && settle_and_commit() == RC_OK, "%s", t.err.text);
	return admin("SELECT string_agg(ids, ' ' ORDER BY n) FROM (SELECT min(n) AS n, string_agg("
		     "concat(id, encode(data, 'hex'), '=' || mark), '' ORDER BY n) AS ids FROM t "
		     "GROUP BY cmin::text) s");
}

/* The server keeps a plan from the sixth execution on. */
static void make_frequent(void)
{
	add_letters((const char *const[]){"i", "i", NULL});
	for (int i = 0; i < 8; i++) {
		ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
		rollback();
	}
}

START_TEST(queued_inserts_of_any_handler_are_joined_in_their_order)
{
	begin_letters();
	ck_assert_str_eq(run_letters("i", "ii", "", "i"), "abbd");
	ck_assert_str_eq(run_letters("i"), "a");
	ck_assert_str_eq(run_letters("i", "i", "b", "b", "i"), "ab 5c00225c0022 e");
	end();
}
END_TEST

START_TEST(a_joined_insert_neither_sees_a_neighbours_settings_nor_misses_its_own)
{
	begin_letters();
	ck_assert_str_eq(run_letters("si", "i", "i", "isi", "i", "i"), "a=a bc d d=d ef");
	end();
}
END_TEST

START_TEST(a_message_finds_in_the_session_what_its_own_insert_has_left)
{
	begin_letters();
	ck_assert_str_eq(run_letters("i", "i", "il", "i"), "ab c d");
	ck_assert_str_eq(admin("SELECT id || word FROM plain"), "c3");
	/* And nothing of the others. */
	add_letters((const char *const[]){"i", "i", "l", NULL});
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 2);
	ck_assert_str_eq(t.items[2].err.sqlstate, "55000");
	rollback();
	end();
}
END_TEST

/* Tries each batch of three such messages.  A message fails exactly if it begins with l. */
START_TEST(awaited_and_queued_inserts_pass_nothing_to_the_next_message)
{
	static const char *const bodies[] = {"w", "wl", "ws", "sw", "wi", "iw", "i", "l"};
	enum { N = sizeof bodies / sizeof bodies[0] };
	begin_letters();
	for (size_t i = 0; i < (size_t)N * (N - 1) * (N - 1); i++) {
		const char *const batch[] = {
			bodies[i / N % (N - 1)], bodies[i / N / (N - 1)], bodies[i % N], NULL};
		add_letters(batch);
		if (batch[2][0] == 'l') {
			ck_assert(handle() == RC_RETRY && t.report.failed == 2);
			rollback();
		} else {
			ck_assert(handle() == RC_OK && settle_and_commit() == RC_OK);
		}
	}
	ck_assert_str_eq(admin("SELECT bool_and(mark = id) FROM t"), "t");
	ck_assert_str_eq(
		admin("SELECT bool_and(p.id = t.id) FROM plain p JOIN t ON n = word::int"), "t");
	end();
}
END_TEST

START_TEST(sequences_are_discarded_exactly_if_the_table_may_use_one)
{
	/* All columns but the first take a number. */
	static const char *const columns[] = {"integer DEFAULT 1", "serial",
		"integer GENERATED ALWAYS AS IDENTITY", "bigint DEFAULT 1 + nextval('s'::text)",
		"integer CHECK (nextval('s') > 0)", "numbered", "counted DEFAULT 1"};
	static const char discards[] = "SELECT FROM pg_prepared_statements WHERE statement ~ "
				       "'SEQUENCES$|clean_session[(]'";
	for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++) {
		AUTO(result) struct db_result *res = NULL;
		begin_letters();
		(void)admin("SET ROLE inboxd; CREATE SEQUENCE s; DROP TABLE t; "
			    "CREATE DOMAIN numbered bigint DEFAULT nextval('s'); "
			    "CREATE DOMAIN counted integer CHECK (nextval('s') > 0); "
			    "CREATE TABLE t (n %s, id text); RESET ROLE",
			columns[i]);
		add_letters((const char *const[]){"i", "i", NULL});
		ck_assert(handle() == RC_OK && settle_and_commit() == RC_OK);
		db_queue_forget_numbers(t.db);
		ck_assert_int_eq(
			db_exec(t.db, as_handler(discards), 0, NULL, false, &res, &t.err), RC_OK);
		ck_assert_msg(db_result_rows(res) == (i != 0), "%s", columns[i]);
		end();
	}
}
END_TEST

START_TEST(a_joined_insert_leaves_nothing_to_clean_and_quotes_nothing)
{
	begin_letters();
	ck_assert_str_eq(run_letters("i"), "a");
	ck_assert(db_is_used(t.db));
	ck_assert_int_eq(db_conn_reset(t.db, &t.err), RC_OK);
	ck_assert_str_eq(run_letters("i", "i"), "ab");
	ck_assert(!db_is_used(t.db));
	db_queue_forget_numbers(t.db);
	ck_assert_int_ne(db_exec(t.db, "SELECT lastval()", 0, NULL, false, NULL, &t.err), RC_OK);
	ck_assert_str_eq(t.err.sqlstate, "55000");
	/* Nor does one that fails. */
	(void)message("bad", NULL, bytes_str("i"));
	ck_assert(handle() == RC_OK && settle_and_commit() == RC_RETRY);
	db_queue_rollback(t.db);
	ck_assert_int_eq(db_run(t.db, &t.err), RC_OK);
	ck_assert_int_ne(db_exec(t.db, "SELECT lastval()", 0, NULL, false, NULL, &t.err), RC_OK);
	end();
	/* An error outside the classes 22 and 23 that quotes a value. */
	begin_letters();
	(void)admin("ALTER TABLE t DROP id, ADD id regclass");
	(void)message("secret", NULL, bytes_str("i"));
	(void)message("b", NULL, bytes_str("i"));
	ck_assert(handle() == RC_OK && settle_and_commit() == RC_RETRY && t.report.suspects_join);
	says(t.err.said, "secret");
	ck_assert_ptr_null(strstr(t.err.text, "secret"));
	rollback();
	end();
}
END_TEST

START_TEST(the_failure_of_a_joined_insert_is_not_charged_to_the_message_that_meets_it)
{
	begin_letters();
	add_letters((const char *const[]){"i", NULL});
	(void)message("bad", NULL, bytes_str("i"));
	(void)message("c", NULL, bytes_str("s"));
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 3);
	ck_assert(t.report.suspects_join);
	rollback();
	t.how.is_one_by_one = true;
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 1);
	ck_assert(!t.report.suspects_join);
	rollback();
	end();
}
END_TEST

/* Runs three messages, of which the last is bad.  Returns the one that is blamed; 3: none. */
static size_t fail_the_third(void)
{
	add_letters((const char *const[]){"i", "i", NULL});
	(void)message("bad", NULL, bytes_str("i"));
	ck_assert_int_eq(db_conn_reset(t.db, &t.err), RC_OK);
	ck_assert(handle() == RC_OK && !db_is_used(t.db));
	ck_assert(settle_and_commit() == RC_RETRY && t.report.suspects_join);
	rollback();
	return t.report.failed;
}

/* That time is a second, which a busy machine may let pass.  So the test prolongs it. */
static void prolong_time_after_failure(void)
{
	ck_assert_uint_eq(t.host->queue.join_failed_ms, t.host->join.now_ms);
	t.host->queue.join_failed_ms += 60000;
}

START_TEST(after_a_failure_each_row_has_its_own_statement_and_needs_no_cleaning)
{
	begin_letters();
	make_frequent();
	ck_assert_uint_eq(fail_the_third(), 3);
	prolong_time_after_failure();
	ck_assert_uint_eq(fail_the_third(), 2);
	/* A change of the table is no message's fault, and makes the server's answer void. */
	t.host->join.statement->joined.asked_ms = UINT64_MAX;
	(void)admin("ALTER TABLE t ADD more int");
	ck_assert_uint_eq(fail_the_third(), 3);
	ck_assert_str_eq(t.err.sqlstate, "22012");
	ck_assert_uint_eq(t.host->queue.join_failed_ms, t.host->join.now_ms);
	end();
}
END_TEST

static void check_that_change_is_noticed(const char *change)
{
	begin_letters();
	(void)admin("CREATE FUNCTION own(int) RETURNS int IMMUTABLE RETURN 1; "
		    "CREATE DOMAIN amount AS int; ALTER TABLE t ADD UNIQUE (n), ADD a %s, "
		    "ADD parent int DEFAULT NULL + 1 REFERENCES numbers (n), "
		    "ADD u uuid DEFAULT gen_random_uuid()",
		strstr(change, "DOMAIN") != NULL ? "amount" : "int");
	make_frequent();
	(void)admin("%s", change);
	ck_assert_msg(handle() == RC_OK && settle_and_commit() == RC_RETRY, "%s", change);
	ck_assert_str_eq(t.err.sqlstate, "22012");
	rollback();
	end();
}

START_TEST(a_joined_insert_fails_after_any_change_that_could_make_it_unsafe)
{
	static const char *const changes[] = {
		"ALTER TABLE t ADD FOREIGN KEY (parent) REFERENCES t (n)",
		"ALTER TABLE t ADD CHECK (own(n) = 1)",
		"ALTER TABLE t ALTER parent SET DEFAULT own(1)",
		"ALTER TABLE t ALTER id TYPE varchar",
		"CREATE INDEX ON t (own(n))",
		"CREATE RULE r AS ON INSERT TO t DO ALSO NOTIFY r",
		"ALTER DOMAIN amount ADD CHECK (own(VALUE) = 1)",
		"ALTER DOMAIN amount SET DEFAULT own(1)",
	};
	for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++)
		check_that_change_is_noticed(changes[i]);
}
END_TEST

START_TEST(changes_of_a_table_leave_no_prepared_statements_behind)
{
	static const char count_sql[] =
		"SELECT count(*) FROM pg_prepared_statements WHERE statement LIKE 'INSERT%unnest%'";
	AUTO(result) struct db_result *res = NULL;
	begin_letters();
	ck_assert_str_eq(run_letters("i", "i"), "ab");
	(void)admin("TRUNCATE t");
	t.host->join.statement->joined.asked_ms = 0; /* as after a failure */
	ck_assert_str_eq(run_letters("i", "i"), "ab");
	ck_assert_int_eq(db_exec(t.db, as_handler(count_sql), 0, NULL, true, &res, &t.err), RC_OK);
	ck_assert_int_le(db_result_int(res, 0, 0), 1);
	end();
}
END_TEST

/* The statement's snapshot is older than the change then. */
START_TEST(a_joined_insert_notices_the_change_whose_lock_it_has_waited_for)
{
	begin_letters();
	make_frequent();
	(void)admin("BEGIN; CREATE TRIGGER t BEFORE INSERT ON t FOR EACH ROW "
		    "EXECUTE FUNCTION suppress_redundant_updates_trigger()");
	ck_assert_int_eq(handle(), RC_OK);
	ck_assert(PQsendQuery(t.admin,
		"DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE relation = 't'::regclass "
		"AND NOT granted) LOOP PERFORM pg_sleep(0.01); END LOOP; END $$; COMMIT"));
	ck_assert_int_eq(settle_and_commit(), RC_RETRY);
	ck_assert_str_eq(t.err.sqlstate, "22012");
	rollback();
	end();
}
END_TEST

START_TEST(an_insert_into_a_table_that_is_missing_fails_like_any_other)
{
	begin_letters();
	(void)admin("DROP TABLE t");
	add_letters((const char *const[]){"i", "i", NULL});
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 2);
	rollback();
	t.how.is_one_by_one = true;
	ck_assert_int_eq(handle(), RC_OK);
	ck_assert_int_eq(settle_and_commit(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 0);
	ck_assert_str_eq(t.items[0].err.sqlstate, "42P01");
	rollback();
	end();
}
END_TEST

/* ---- the sql handler's options ------------------------------------------------------- */

static void open_fails(const char *options, const char *part)
{
	begin("handlers", "sql", options);
	ck_assert_int_eq(host_check(t.host, &t.errors), RC_OK);
	ck_assert_int_eq(host_open(t.host, t.db, &t.errors, &t.err), RC_FATAL);
	says(buf_str(&t.errors), part);
	says(t.err.text, part);
	/* The session is as good as before. */
	exec("SELECT 1");
	end();
}

START_TEST(sql_finds_wrong_statements_when_it_connects)
{
	open_fails("statement: INSERT INTO nowhere VALUES ($1)", "nowhere");
	open_fails("statement: INSERT INTO plain VALUES ($1, $2)",
		"takes 2 parameters: name their sources");
	open_fails("statement: INSERT INTO plain VALUES ($1, $2)\nparameters: [body]",
		"takes 2 parameters: name their sources");
	open_fails("statement: INSERT INTO plain VALUES ($1)\nparameters: [body, message_id]",
		"takes 1 parameters, 2 sources are given");
	open_fails("statement: SELEKT 1", "syntax error");
}
END_TEST

START_TEST(sql_statements_can_share_parameters)
{
	begin_open("handlers", "sql",
		"statements:\n"
		"  - INSERT INTO plain VALUES ($1, $2)\n"
		"  - UPDATE plain SET word = word || '!' WHERE id = $1\n"
		"  - {statement: INSERT INTO numbers VALUES (length($1)), parameters: body}\n"
		"  - INSERT INTO numbers VALUES (0)\n"
		"parameters: [message_id, body]");
	(void)message("m-1", NULL, bytes_str("word"));
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(admin("SELECT id || word FROM plain"), "m-1word!");
	ck_assert_str_eq(admin("SELECT sum(n) FROM numbers"), "4");
	end();
}
END_TEST

START_TEST(sql_decides_by_the_rows_that_a_statement_touched)
{
	begin_open("handlers", "sql",
		"statement: UPDATE plain SET word = 'seen' WHERE id = $1\n"
		"parameters: [message_id]\non_no_rows: retry");
	(void)admin("INSERT INTO plain VALUES ('there', '')");
	(void)do_message("there", NULL);
	ck_assert_int_eq(handle(), RC_OK);
	rollback();
	clear_messages();
	(void)do_message("there", NULL);
	(void)do_message("not there", NULL);
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_uint_eq(t.report.failed, 1);
	ck_assert_int_eq(t.items[1].outcome, HOST_RETRY);
	says(err_words(&t.items[1].err), "touched no row");
	rollback();
	end();
}
END_TEST

START_TEST(what_no_text_can_hold_is_a_fault_of_the_data)
{
	const struct bytes texts[] = {bytes_of("a\0b", 3), bytes_of("\xff\xfe", 2)};
	begin_open("handlers", "sql", "statement: INSERT INTO plain VALUES ('x', $1)");
	for (size_t i = 0; i < 2; i++) {
		(void)message("m", NULL, texts[i]);
		ck_assert_int_eq(handle() == RC_OK ? settle_and_commit() : RC_RETRY, RC_RETRY);
		ck_assert_int_eq(t.items[0].outcome, HOST_REJECT);
		says(t.items[0].err.text, i == 0 ? "has a NUL inside" : "is not UTF-8");
		rollback();
		clear_messages();
	}
	end();
}
END_TEST

/* ---- other languages, examples, trace ------------------------------------------------ */

START_TEST(handlers_of_other_languages_work)
{
	begin_open("tests/handlers", "plain_abi", "{}");
	(void)do_message("m-1", NULL);
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(admin("SELECT id || '=' || word FROM plain"), "m-1=pla");
	end();

	begin_open("tests/handlers", "cxx", "{}");
	(void)do_message("m-2", NULL);
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(admin("SELECT id || '=' || word FROM plain"), "m-2=body");
	/* An exception becomes a outcome. */
	clear_messages();
	(void)do_message("m-3", NULL);
	t.sources[0].props.value[PROP_MESSAGE_ID] = bytes_str(NULL);
	ck_assert_int_eq(handle(), RC_RETRY);
	ck_assert_int_eq(t.items[0].outcome, HOST_REJECT);
	says(err_words(&t.items[0].err), "message_id is missing");
	rollback();
	end();
}
END_TEST

static const char order[] = "{\"order\": \"A-17\", \"customer\": \"alice\", \"lines\": ["
			    "{\"article\": \"pen\", \"quantity\": 3, \"price\": \"1.20\"},"
			    "{\"article\": \"ink\", \"quantity\": 1, \"price\": 4}]}";

static void make_ledger(void)
{
	AUTO(buf) struct buf sql = {0};
	char path[4096];
	(void)snprintf(path, sizeof path, "%s/../src/handlers/examples/ledger.sql",
		environment("INBOXD_TEST_SOURCES"));
	ck_assert_msg(fd_read_file(path, 1 << 16, &sql, &t.err) == RC_OK, "%s", t.err.text);
	(void)admin("SET ROLE inboxd");
	(void)admin("%s", buf_str(&sql));
	(void)admin("RESET ROLE");
}

START_TEST(the_ledger_writes_an_order_and_its_lines)
{
	begin("handlers", "ledger", "{limit: 100}");
	make_ledger();
	open_host();
	(void)message("m", NULL, bytes_str(order));
	ck_assert_msg(handle() == RC_OK, "%s", t.err.text);
	ck_assert_ptr_nonnull(t.items[0].result.data);
	ck_assert_mem_eq(t.items[0].result.data, "7.60", 4);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(count("ledger_order"), "1");
	ck_assert_str_eq(admin("SELECT sum(quantity * price) FROM ledger_line"), "7.60");
	end();
}
END_TEST

START_TEST(the_ledger_takes_back_what_is_beyond_the_limit)
{
	begin("handlers", "ledger", "{limit: 5}");
	make_ledger();
	open_host();
	(void)message("m", NULL, bytes_str(order));
	ck_assert_int_eq(handle(), RC_RETRY);
	says(err_words(&t.items[0].err), "beyond the limit");
	rollback();
	ck_assert_str_eq(count("ledger_order"), "0");
	end();
}
END_TEST

static void note_statement(void *arg, const char *sql, size_t n, const struct db_value *args)
{
	buf_addf(arg, "%s /%zu/%s;", sql, n, n > 0 ? (const char *)args[0].data : "");
}

START_TEST(statements_can_be_watched)
{
	AUTO(buf) struct buf seen = {0};
	begin_open("handlers", "sql", "statement: INSERT INTO plain VALUES ('x', $1)");
	host_hooks(t.host)->trace = note_statement;
	host_hooks(t.host)->trace_arg = &seen;
	(void)do_message("m", NULL);
	ck_assert_int_eq(handle(), RC_OK);
	ck_assert_str_eq(buf_str(&seen), "INSERT INTO plain VALUES ('x', $1) /1/body;");
	rollback();
	end();
}
END_TEST

START_TEST(a_session_is_given_up_and_opened_again)
{
	begin_open("handlers", "sql", "statement: INSERT INTO plain VALUES ('x', $1)");
	host_close(t.host);
	open_host();
	(void)do_message("m", NULL);
	ck_assert_int_eq(handle(), RC_OK);
	ck_assert_int_eq(settle_and_commit(), RC_OK);
	ck_assert_str_eq(count("plain"), "1");
	end();
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/host", work_commits_with_the_transaction,
	an_outcome_has_a_reason_and_a_delay, a_long_and_dirty_reason_becomes_a_short_clean_one,
	errors_of_statements_are_told_apart, a_swallowed_error_is_no_success,
	an_error_undone_by_a_savepoint_is_forgiven,
	a_quoted_value_stays_out_of_the_log_though_the_error_was_undone,
	a_session_lost_is_no_messages_fault,
	a_session_that_the_handler_saw_end_is_lost_for_the_reason_it_gives,
	an_error_between_messages_quotes_no_row, a_commit_on_the_raw_connection_is_broken_for_good,
	what_may_stay_in_the_session_is_told, a_result_is_handed_over,
	the_message_that_fails_is_named_among_its_neighbours,
	an_error_of_a_queued_statement_fails_its_own_message,
	a_later_exec_finds_the_queued_error_and_blames_the_right_one,
	statements_of_the_caller_stand_in_front, a_message_cannot_undo_its_neighbours_work,
	a_batch_goes_in_by_copy, a_batch_commits_without_the_messages_that_its_handler_left_out,
	an_error_in_a_copy_is_nobodys_alone, sql_takes_types_as_prepare_tells_them,
	sql_reports_every_wrong_option_with_its_place, sql_needs_a_statement_or_several,
	sql_takes_a_batch_in_one_statement_only_where_it_is_a_plain_insert,
	sql_ends_arrays_at_a_mebibyte_and_sends_what_is_larger_by_itself,
	queued_inserts_of_any_handler_are_joined_in_their_order,
	a_joined_insert_neither_sees_a_neighbours_settings_nor_misses_its_own,
	a_message_finds_in_the_session_what_its_own_insert_has_left,
	the_failure_of_a_joined_insert_is_not_charged_to_the_message_that_meets_it,
	after_a_failure_each_row_has_its_own_statement_and_needs_no_cleaning,
	a_joined_insert_fails_after_any_change_that_could_make_it_unsafe,
	a_joined_insert_notices_the_change_whose_lock_it_has_waited_for,
	changes_of_a_table_leave_no_prepared_statements_behind,
	awaited_and_queued_inserts_pass_nothing_to_the_next_message,
	sequences_are_discarded_exactly_if_the_table_may_use_one,
	a_joined_insert_leaves_nothing_to_clean_and_quotes_nothing,
	an_insert_into_a_table_that_is_missing_fails_like_any_other,
	sql_finds_wrong_statements_when_it_connects, sql_statements_can_share_parameters,
	sql_decides_by_the_rows_that_a_statement_touched,
	what_no_text_can_hold_is_a_fault_of_the_data, handlers_of_other_languages_work,
	the_ledger_writes_an_order_and_its_lines, the_ledger_takes_back_what_is_beyond_the_limit,
	statements_can_be_watched, a_session_is_given_up_and_opened_again)
