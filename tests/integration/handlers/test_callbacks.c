/* SPDX-License-Identifier: MIT */
/* Checks what the host makes of all that a callback can do; steps.h explains the notation. */
#include "steps.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"

#include <malloc.h>

#define START(...) (NEW_HOST(__VA_ARGS__), steps_open(""))
#define BATCH(messages, last, ...) (steps.whole = (last), HANDLE(messages, __VA_ARGS__))

#define IGNORED "the handler returned done although a statement had failed: "
#define INVALID "(22012/invalid value, SQLSTATE 22012/x (SQLSTATE 22012))"
#define RAISED "<SELECT raise($1)><x (SQLSTATE *)>"
#define NO_REASON "(the handler gave no reason)"
#define UNPROTECTED "<the handler was done without a statement*twice>"
#define KILL "SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(60)"
#define ORDERED "order: {entity: 'header:e'}"
#define ROUTES "route: routing_key, routes: {a: {handler: p}, b: {handler: q}, c: {handler: r}}"

/* ---- one message ----------------------------------------------------------------------------- */

static void results_and_marks_decide(void)
{
	START("unprotected: warn", .flags = INBOXD_HOLDS_TRANSACTION);
	EXPECT(HANDLE("done"), "ok done" UNPROTECTED);
	START("unprotected: warn");
	EXPECT(HANDLE("write"), "ok done +a");
	EXPECT(HANDLE("done"), "ok done");
	EXPECT(HANDLE("write; return 1"), "retry@0 retry" NO_REASON);
	EXPECT(HANDLE("write; return 2"), "retry@0 reject" NO_REASON);
	EXPECT(HANDLE("write; return 3"), "retry@0 broken(the handler returned 3, *)");
	EXPECT(HANDLE("reject no; return -1"), "retry@0 broken(the handler returned -1, *)");
	EXPECT(HANDLE("write; retry later; done"), "retry@0 retry(later)");
	EXPECT(HANDLE("write; reject; done"), "retry@0 reject" NO_REASON);
	EXPECT(HANDLE("misuse wrong; return 1"), "retry@0 reject(wrong)");
	EXPECT(HANDLE("misuse wrong; return 3"), "retry@0 broken(*)");
	EXPECT(HANDLE("write; copy"), "retry@0 reject(*between copy_begin and copy_end)");
	EXPECT(HANDLE("write | write; retry no | write"), "retry@1 done retry(no) not_run");
}

static void the_first_failed_statement_decides(void)
{
	EXPECT(HANDLE("write; error 22012"), "retry@0 reject" INVALID RAISED);
	EXPECT(HANDLE("error P0001"), "retry@0 retry(P0001/*)" RAISED);
	EXPECT(HANDLE("error 22012; done"),
		"retry@0 reject(22012/" IGNORED "invalid*/" IGNORED "x *)" RAISED);
	EXPECT(HANDLE("COMMIT; done"), "retry@0 reject(" IGNORED "*)<COMMIT><*(\"COMMIT\")>");
	EXPECT(HANDLE("error 22012; SELECT"), "retry@0 retry" INVALID RAISED);
	EXPECT(HANDLE("error P0001; return 2"), "retry@0 reject(P0001/*");
	EXPECT(HANDLE("reject mine; error 22012"), "retry@0 reject(mine)" RAISED);
	EXPECT(HANDLE("write; write; late 22012; write"), "retry@0 reject" INVALID RAISED);
	EXPECT(HANDLE("write; SELECT; late 22012"), "retry@0 reject" INVALID RAISED);
	EXPECT(HANDLE("late 22012; SELECT; told; retry mine"),
		"told=2 retry@0 reject" INVALID RAISED);
	EXPECT(HANDLE("late P0001; write; copy; told; write; SELECT"),
		"told=1 retry@0 retry(P0001/*");
	EXPECT(HANDLE("write; SELECT | late 22012 | SELECT"),
		"retry@1 done reject" INVALID " not_run");
	EXPECT(HANDLE("write | write | late 22012"), "retry@2 done done reject" INVALID);
	EXPECT(HANDLE("failed 22012"), "retry@0 reject(22012/*/x)");
	/* A statement of the worker is not the fault of a message. */
	EXPECT(steps_handle("SELECT raise('22012')", "write", (struct host_try){0}),
		"retry" INVALID " done");
	EXPECT(steps_handle("SELECT 1/0", "done", (struct host_try){0}), "retry(22012/*");
}

static void a_savepoint_undoes_only_its_own_errors(void)
{
	EXPECT(HANDLE("SAVEPOINT s; error 22012; ROLLBACK TO s; write"), "ok done" RAISED " +a");
	EXPECT(HANDLE("write; SAVEPOINT s; write; ROLLBACK TO s"), "ok done +a");
	EXPECT(HANDLE("SAVEPOINT s; COMMIT; ROLLBACK TO s; write"), "ok done<*> +a");
	EXPECT(HANDLE("COMMIT; SAVEPOINT s; ROLLBACK TO s; write"), "retry@0 reject(" IGNORED "*>");
	EXPECT(HANDLE("SAVEPOINT s; late 22012; SELECT; ROLLBACK TO s"), "ok done" RAISED);
	EXPECT(HANDLE("SAVEPOINT s; late 22012"), "retry@0 reject" INVALID RAISED);
	EXPECT(HANDLE("late 22012; SAVEPOINT s; ROLLBACK TO s"), "retry@0 reject" INVALID RAISED);
	EXPECT(HANDLE("SAVEPOINT s; error 22012; reject; ROLLBACK TO s"),
		"retry@0 reject" INVALID RAISED);
	EXPECT(HANDLE("SAVEPOINT s; error 22012; parse {; ROLLBACK TO s"),
		"retry@0 reject(a string is not JSON*");
	EXPECT(HANDLE("SAVEPOINT s; write | ROLLBACK TO s"),
		"retry@1 done reject(there is no savepoint*");
	EXPECT(HANDLE("SAVEPOINT s; full x; ROLLBACK TO s"), "unavailable(53100/*)");
	/* A lock timeout in a batch is our own short one. */
	EXPECT(HANDLE("SAVEPOINT s; failed 55P03; ROLLBACK TO s; write"), "ok done +a");
	EXPECT(HANDLE("write | SAVEPOINT s; failed 55P03; ROLLBACK TO s"),
		"retry@1 done retry(55P03/*)");
	ck_assert_ptr_null(host_why_alone(steps.host));
	EXPECT(HANDLE("write | late " DB_CHAINED_TRIGGER), "retry@1 done retry(*)");
	ck_assert_ptr_nonnull(host_why_alone(steps.host));
}

static void sqlstates_change_the_class_of_an_error(void)
{
	START("retry: {sqlstates: {'23505': done, '22012': retry, '55P03': done, P0002: done}}");
	EXPECT(HANDLE("write; error 23505"), "retry@0 done(23505/*>");
	EXPECT(HANDLE("return 2"), "retry@0 reject" NO_REASON);
	EXPECT(HANDLE("late 23505"), "retry@0 done(23505/*");
	EXPECT(HANDLE("error 23505; reject mine"), "retry@0 reject(23505/mine/)*");
	EXPECT(HANDLE("error 23505; return 1"), "retry@0 retry(23505/*");
	EXPECT(HANDLE("error 22012"), "retry@0 retry(22012/*");
	EXPECT(HANDLE("write | failed 55P03"), "retry@1 done retry(55P03/*");
	EXPECT(HANDLE("lost P0002"), "unavailable(P0002/gone*");
}

static void an_outage_is_no_failure_of_a_message(void)
{
	START("");
	EXPECT(HANDLE("error 22012; full first; full second; reject"),
		"unavailable(53100/*/first)");
	EXPECT(HANDLE("write"), "ok done +a");
	EXPECT(HANDLE("unseen_loss"), "unavailable(the session was lost while the handler ran)");
	steps_open("");
	EXPECT(HANDLE("write; " KILL "; told; done"), "told=1 unavailable(57P01/*)");
	steps_open("");
	EXPECT(HANDLE("write; queue " KILL), "unavailable(57P01/*)");
}

static void the_transaction_must_be_intact(void)
{
	START("", .flags = INBOXD_USES_CONN);
	EXPECT(HANDLE("write; raw ROLLBACK"), "retry@0 broken(the handler ended the transaction)");
	EXPECT(HANDLE("write; raw SELECT; write"), "ok done +aa");
	EXPECT(HANDLE("SELECT; raw SELECT 1/0"),
		"retry@0 retry(*on the raw connection had failed)");
	EXPECT(HANDLE("raw ROLLBACK; write; unseen BEGIN"),
		"retry@0 broken(*ended the transaction)");
	EXPECT(HANDLE("SELECT; unseen ROLLBACK"),
		"retry@0 broken(the handler ended the transaction)");
}

START_TEST(a_message_is_done_only_if_all_its_work_is)
{
	steps_begin();
	results_and_marks_decide();
	the_first_failed_statement_decides();
	a_savepoint_undoes_only_its_own_errors();
	sqlstates_change_the_class_of_an_error();
	an_outage_is_no_failure_of_a_message();
	the_transaction_must_be_intact();
	steps_end();
}
END_TEST

/* ---- several messages ------------------------------------------------------------------------ */

static bool allow_entries(void *left)
{
	steps_note("next");
	return (*(int *)left)-- > 0;
}

static void a_batch_may_end_early(void)
{
	START("");
	EXPECT(HANDLE("write; end_batch | write"), "ok done not_run ended +a");
	EXPECT(HANDLE("write | write | write"), "ok done done done +abc");
	EXPECT(steps_handle(
		       NULL, "write | write | write", (struct host_try){allow_entries, &(int){2}}),
		"next next next ok done done not_run +ab");
	/* The last message's prepared statement is found before the commit. */
	(void)admin("CREATE FUNCTION leave() RETURNS void LANGUAGE sql AS 'PREPARE p AS SELECT'");
	EXPECT(HANDLE("write | SELECT leave()"), "retry(*) done done");
	MUST_OK(db_conn_reset(steps.db, &world.err));
	EXPECT(HANDLE("write; PREPARE p AS SELECT | write"), "ok done not_run +a");
}

static void handle_batch_leaves_out_only_messages_without_work(void)
{
	START("unprotected: warn", .handle_batch = take_steps);
	EXPECT(BATCH("write | reject no | write", ""), "ok done reject(no) done +ac");
	EXPECT(BATCH("retry | done", "SELECT"), "ok retry" NO_REASON " done");
	EXPECT(BATCH("write | done", ""), "ok done done +a");
	EXPECT(BATCH("write | write; reject no | write", ""), "retry@1 done reject(no) not_run");
	EXPECT(BATCH("write | refused", ""), "retry@1 done reject(omit_entry*)");
	EXPECT(BATCH("write | done", "SELECT; 1 reject no; done"), "retry@1 done reject(no)");
	START("unprotected: fail", .handle_batch = take_steps);
	EXPECT(BATCH("write | done", ""),
		"ok done *(the handler was done without a statement*)* +a");
	START(ORDERED, .handle_batch = take_steps, .flags = INBOXD_BATCH_IN_ORDER);
	EXPECT(BATCH("retry no | write", "say batch"), "batch retry@0 retry(no) not_run");
}

static void handle_batch_fails_as_a_whole(void)
{
	START("unprotected: warn", .handle_batch = take_steps);
	EXPECT(BATCH("write | write", "reject no; done"),
		"retry(handle_batch returned 0: no) done done");
	EXPECT(BATCH("write | done", "return 1"),
		"retry(handle_batch returned 1: the handler gave no reason) done done");
	EXPECT(BATCH("write | write", "error 22012"), "retry" INVALID " not_run not_run");
	ck_assert_ptr_null(steps.items[2].attached.statement);
	ck_assert_int_eq(steps.items[2].outcome, HOST_NOT_RUN);
	EXPECT(BATCH("write | write", "error 22012; done"),
		"retry(22012/" IGNORED "*) not_run not_run");
	EXPECT(BATCH("write | late 22012", "SELECT; done"), "retry@1 not_run reject" INVALID);
	EXPECT(BATCH("error 22012 | COMMIT", ""),
		"retry@0 reject(22012/*> not_run(the transaction belongs*)");
	EXPECT(BATCH("write | write", "SAVEPOINT s; error 22012; ROLLBACK TO s"),
		"ok done done +ab");
	EXPECT(BATCH("write | write", "SAVEPOINT s; error 22012; reject; ROLLBACK TO s"),
		"retry(22012/*");
	EXPECT(BATCH("COMMIT | SAVEPOINT s; ROLLBACK TO s", ""), "retry@0 reject(" IGNORED "*");
	EXPECT(BATCH("write | write", "SELECT; unseen ROLLBACK"),
		"retry(*ended the transaction of a batch)*");
	EXPECT(BATCH("PREPARE p AS SELECT | write", ""),
		"retry(a message left session state*) done done");
	EXPECT(BATCH("done | done", "PREPARE p AS SELECT"), "ok done done");
}

static void handle_replaces_handle_batch(void)
{
	EXPECT(BATCH("write | write", "say batch"), "batch ok done done +ab");
	EXPECT(HANDLE("write"), "ok done +a");
	EXPECT(HANDLE("write | write", .is_one_by_one = true), "ok done done +ab");
	EXPECT(HANDLE("write | write", .is_mixed = true), "ok done done +ab");
	/* With deferred constraints, handle_batch must not come back to a message. */
	(void)admin("CREATE TABLE deferred (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
	MUST_OK(db_catalog_refresh(steps.db, 0, &world.err));
	EXPECT(BATCH("write | write", "0 write"), "retry(handle_batch came back*");
	EXPECT(HANDLE("write | write"), "ok done done +ab");
}

static void an_error_behind_a_joined_insert_may_be_its_fault(void)
{
	START("", .handle_batch = take_steps);
	EXPECT(HANDLE("insert | insert; reject no"), "retry@1 done reject(no)");
	EXPECT(HANDLE("insert | insert | late 57014"), "retry@2 * suspects_join joined=2");
	EXPECT(BATCH("insert | insert", "error P0001"), "retry(P0001/* suspects_join joined=2");
	EXPECT(BATCH("insert | insert", ""), "ok done done joined=2 +ab");
	EXPECT(HANDLE("write | late 22012"), "retry@1 done reject" INVALID);
	EXPECT(HANDLE("insert | insert | late 22012"), "retry(22012/* suspects_join joined=2");
	START("outbox: true");
	EXPECT(HANDLE("publish; late 57014"), "retry@0 retry(57014/*>");
	EXPECT(HANDLE("publish; late P0001"), "retry@0 retry(P0001/*> suspects_join");
	EXPECT(HANDLE("publish; reject no"), "retry@0 reject(no)");
	EXPECT(HANDLE("write"), "ok done +a");
	ck_assert_int_eq(admin_int("SELECT count(*) FROM outbox"), 0);
	EXPECT(HANDLE("publish; late 42703"), "retry(42703/*) done suspects_join");
}

START_TEST(a_batch_commits_no_work_of_a_failed_message)
{
	steps_begin();
	an_error_behind_a_joined_insert_may_be_its_fault();
	a_batch_may_end_early();
	handle_batch_leaves_out_only_messages_without_work();
	handle_batch_fails_as_a_whole();
	handle_replaces_handle_batch();
	steps_end();
}
END_TEST

/* ---- around the messages --------------------------------------------------------------------- */

static void run_check(const char *whole)
{
	AUTO(buf) struct buf errors = {0};
	steps.whole = whole;
	steps_note("%s", rc_name(host_check(steps.host, &errors)));
	for (const char *at = buf_str(&errors); (at = strstr(at, "test.yaml:")) != NULL; at++)
		steps_note("(%.*s)", (int)strcspn(at, "\n"), at);
}
#define CHECK(...) (NEW_HOST(__VA_ARGS__), run_check(""))

static void check_refuses_what_cannot_work(void)
{
	static const struct inboxd_counter bad[] = {{"Bad", "help"}, {NULL}};
	EXPECT(CHECK("database: pooler"), "ok");
	EXPECT(CHECK("options: {any: 1}"), "fatal (*unknown option*)");
	EXPECT(CHECK("", .counters = bad), "fatal (*counter \"Bad\" is refused)");
	EXPECT(CHECK("", .flags = INBOXD_PUBLISHES), "fatal (*outbox: true*)");
	EXPECT(CHECK("outbox: true", .flags = INBOXD_PUBLISHES), "ok");
	EXPECT(CHECK("", .flags = INBOXD_HOLDS_TRANSACTION), "ok");
	EXPECT(CHECK("database: pooler", .flags = INBOXD_HOLDS_TRANSACTION),
		"fatal (*sessions of its own*)");
	EXPECT(CHECK("database: pooler, handler: exec, commit: real",
		       .flags = INBOXD_HOLDS_TRANSACTION),
		"ok");
	EXPECT(CHECK("concurrency: 2"), "fatal (*makes no outside calls*)");
	EXPECT(CHECK("concurrency: 2, " ROUTES), "ok");
	EXPECT(CHECK("concurrency: 2, " ROUTES, .perform = take_steps), "fatal (*waits for each*)");
	EXPECT(CHECK("concurrency: 2", .perform = take_steps, .collect = take_steps), "ok");
	NEW_HOST("", .check = take_steps);
	EXPECT(run_check("bad_option wrong; reject no"), "fatal (*: wrong)");
	EXPECT(run_check("reject no"), "fatal (*: no)");
	EXPECT(run_check("done"), "ok");
}

static void note_traits(void)
{
	const struct handler_traits *t = host_traits(steps.host);
	static const char *const rules[] = {"", " joins", " batches"};
	const struct config_route *route = host_route(steps.host);
	const enum sharing_rule rule = host_sharing_allowed(steps.host, route, true);
	steps_note("%s%s%s%s%s%s%s%s", host_can_share(&steps.handler) ? "shares" : "apart",
		rules[rule],
		rule != host_sharing_allowed(steps.host, route, false) ? "_after_calls" : "",
		t->has_batch ? " handle_batch" : "", t->uses_conn ? " conn" : "",
		t->holds_transaction ? " holds" : "", t->has_reconcile ? " reconcile" : "",
		t->has_after_commit ? " after_commit" : "");
}
#define TRAITS(...) (NEW_HOST(__VA_ARGS__), note_traits())

static void traits_follow_from_callbacks_and_flags(void)
{
	EXPECT(TRAITS("", .handle_batch = take_steps), "shares batches handle_batch");
	EXPECT(TRAITS(ORDERED, .handle_batch = take_steps), "shares");
	EXPECT(TRAITS("", .flags = INBOXD_JOIN_INSERTS), "shares joins");
	EXPECT(TRAITS("", .handle_batch = take_steps, .flags = INBOXD_BATCH_IF_ASKED),
		"shares handle_batch");
	EXPECT(TRAITS("batch: {max: 2}", .flags = INBOXD_BATCH_IF_ASKED), "shares batches");
	EXPECT(TRAITS("batch: {max: 2}", .flags = INBOXD_USES_CONN), "shares conn");
	EXPECT(TRAITS("batch: {max: 1}", .after_commit = take_steps), "shares after_commit");
	EXPECT(TRAITS("", .perform = take_steps, .reconcile = take_steps), "shares reconcile");
	EXPECT(TRAITS("", .perform = take_steps, .reconcile = take_steps,
		       .flags = INBOXD_JOIN_INSERTS),
		"shares joins_after_calls reconcile");
	EXPECT(TRAITS("", .flags = INBOXD_USES_CONN), "shares conn");
	EXPECT(TRAITS("", .flags = INBOXD_HOLDS_TRANSACTION), "apart conn holds");
	EXPECT(TRAITS("batch: {max: 2}", .flags = INBOXD_HOLDS_TRANSACTION),
		"apart batches conn holds");
	steps_open("");
	HANDLE("serializable");
	EXPECT(note_traits(), "apart conn holds");
	EXPECT(TRAITS("", .idle = take_steps), "apart");
}

static void run_idle(const char *whole)
{
	steps.whole = whole;
	steps_note_rc(host_idle(steps.host, &world.err));
}

static void open_is_tried_again_only_if_that_may_help(void)
{
	NEW_HOST("", .open = take_steps, .idle = take_steps, .flags = INBOXD_HOLDS_TRANSACTION);
	EXPECT(steps_open("retry later"), "unavailable(handler \"h\", open: later)");
	EXPECT(steps_open("return 2"), "fatal(*: it refused without giving a reason)");
	EXPECT(steps_open("return -1"), "fatal(*: it returned -1, which is not a valid result)");
	EXPECT(steps_open("reject no; return 3"), "fatal(*: no)");
	EXPECT(steps_open("reject no; done"), "fatal(*: no)");
	EXPECT(steps_open("misuse wrong; return 1"), "fatal(*: wrong)");
	EXPECT(steps_open("bad_option wrong; return 1"), "fatal(*wrong)");
	EXPECT(steps_open("error 22012; bad_option wrong; done"), "fatal(*)");
	EXPECT(steps_open("error 22012"), "fatal(*: invalid value, SQLSTATE 22012)");
	/* This query runs when its statement has been answered. */
	EXPECT(steps_open("DECLARE c CURSOR WITH HOLD FOR " KILL "; told"),
		"told=1 unavailable(57P01/*)");
	EXPECT(steps_open("SELECT; keep"), "ok");
	HANDLE("retry");
	EXPECT(run_idle("state; previous"), "state=1 rolled_back=1 ok");
	EXPECT(run_idle("raw BEGIN"),
		"unavailable(handler \"h\", idle: it left a transaction open)");
	EXPECT(steps_open("state; previous"), "state=0 rolled_back=0 ok");
	size_t n_watched;
	(void)host_watched(steps.host, &n_watched);
	ck_assert_uint_eq(n_watched, 0);
	host_close(steps.host); /* Calls in flight go on without a session. */
	EXPECT(run_idle("done"), "ok");
}

static void statements_are_parsed_before_open(void)
{
	static const char *statements[] = {"SELECT", NULL, NULL};
	NEW_HOST("", .open = take_steps, .statements = statements);
	EXPECT(steps_open("say open"), "open ok");
	statements[1] = "TABLE nothing";
	EXPECT(steps_open("say open"), "fatal(*\"TABLE nothing\" is refused: relation *)");
	statements[1] = "COMMIT";
	EXPECT(steps_open("say open"), "fatal(*\"COMMIT\" is refused: the transaction*)");
	statements[1] = NULL;
	AUTO(buf) struct buf errors = {0};
	host_close(steps.host);
	db_raw_lost(steps.db, "");
	ck_assert_int_eq(host_open(steps.host, steps.db, &errors, &world.err), RC_UNAVAILABLE);
	ck_assert_str_eq(buf_str(&errors), "");
}

static void note_close(const struct inboxd_host *host, struct inboxd_call *call)
{
	(void)host;
	(void)call;
	steps_note("close:%s", host_route(steps.host)->handler);
}

static void each_plugin_is_opened_and_closed_once(void)
{
	NEW_HOST(ROUTES, .open = take_steps, .close = note_close);
	host_add(steps.host, &steps.handler, steps.consumer->routes[2]);
	EXPECT(steps_open("who; reject no"), "a fatal(route \"a\": handler \"p\", open: no)");
	ck_assert_ptr_eq(host_failed_route(steps.host), steps.consumer->routes[0]);
	ck_assert_ptr_eq(host_route(steps.host), steps.consumer->routes[2]);
	host_choose(steps.host, steps.consumer->routes[0]);
	EXPECT(steps_open("who"), "close:p a c ok");
	ck_assert_ptr_eq(host_route(steps.host), steps.consumer->routes[0]);
	EXPECT(NEW_HOST(ROUTES), "close:p close:r");
	host_add(steps.host, &steps.handler, steps.consumer->routes[1]);
	steps_open("");
	EXPECT(HANDLE("who; write | who; write", .is_mixed = true), "a b ok done done +ab");
}

static void run_call(struct tickets *all, const char *message, uint64_t lease_min)
{
	static struct host_call call;
	(void)steps_set_messages(message);
	call = (struct host_call){.item = steps.items[0]};
	effect_clear(&steps.effect);
	steps.effect = (struct effect){EFFECT_NONE, .until_ms = clock_ms() + 60000 * lease_min};
	if (!host_call_begin(steps.host, all, &call, &steps.effect, &call))
		steps_note_item(&call.item);
	host_call_done(&call);
}

static void outside_calls_have_no_session(void)
{
	struct tickets *all = tickets_new();
	START("", .open = take_steps, .close = note_close, .perform = take_steps,
		.collect = take_steps);
	steps.effect.state = EFFECT_NONE;
	EXPECT(HANDLE("read; scribble; read; time"), "* 5m {\"n\":1}:1 {\"n\":1}:1 5m ok done");
	effect_clear(&steps.effect);
	effect_set_done(&steps.effect, bytes_str("42"), "text/plain");
	EXPECT(HANDLE("write | write", .follows_calls = true),
		"ok done,* done,is_duplicate=42<text/plain><open><beware> +ab");
	EXPECT(run_call(all, "time", 2), "2m done");
	EXPECT(run_call(all, "time", 9), "5m done");
	EXPECT(run_call(all, "return 1", 9), "retry" NO_REASON);
	EXPECT(run_call(all, "reject no; done", 9), "reject(no)");
	EXPECT(run_call(all, "SELECT; done", 9), "reject(" IGNORED "exec needs the database*");
	EXPECT(run_call(all, "failed 22012", 9), "reject(22012/*)");
	/* A call in flight keeps its handler open, until the host is freed. */
	EXPECT(run_call(all, "defer", 9), "");
	EXPECT(steps_open("say open"), "ok");
	EXPECT(NEW_HOST(""), "close:h");
	tickets_free(all);
}

static void run_after_commit(const char *message)
{
	(void)steps_set_messages(message);
	steps_note_rc(host_after_commit(steps.host, steps.items, &world.err));
}

static void run_resume(const char *message)
{
	(void)steps_set_messages(message);
	db_queue_begin(steps.db);
	steps_note_rc(host_resume(steps.host, steps.items, &world.err));
	db_queue_commit(steps.db);
	MUST_OK(db_run(steps.db, &world.err));
}

static void callbacks_follow_the_commit(void)
{
	NEW_HOST("outbox: true", .open = take_steps, .after_commit = take_steps,
		.resume = take_steps);
	steps_open("bad_option that must not fail later callbacks");
	EXPECT(run_after_commit("reject no"), "fatal(handler \"h\", after_commit: no)");
	EXPECT(run_after_commit("done"), "ok");
	EXPECT(HANDLE("publish"), "ok done");
	EXPECT(run_resume("COMMIT; reject no"), "retry(no)");
	EXPECT(run_resume("publish"), "ok");
	ck_assert_int_eq(
		admin_int("SELECT count(DISTINCT properties->>'message_id') FROM outbox"), 2);
	/* A cause that the claim has set is gone with its transaction. */
	AUTO(buf) struct buf cause = {0};
	host_add_first_cause(&cause, steps.consumer, steps.items);
	HANDLE("done", .cause = buf_str(&cause));
	EXPECT(run_resume("SELECT current_setting('inboxd.cause')::json"), "ok");
}

static void note_count(void *arg, const struct inboxd_counter *counter, uint64_t n)
{
	(void)arg;
	steps_note("%s=%d", counter->name, (int)n);
}

static void note_result(void *arg, const struct db_result *result, const struct err *err)
{
	(void)arg;
	steps_note("%s", err != NULL ? err->sqlstate : db_result_tag(result));
}

static void note_return(void *arg)
{
	(void)arg;
	steps_note("returned");
}

static void hooks_see_counters_and_results(void)
{
	static const struct inboxd_counter counters[] = {{"seen", "help"}, {NULL}};
	NEW_HOST("", .counters = counters, .handle_batch = take_steps, .idle = take_steps,
		.resume = take_steps);
	host_hooks(steps.host)->count = note_count;
	EXPECT(steps_open(""), "seen=0 ok");
	run_resume("count"); /* Nobody notes the end of this transaction. */
	EXPECT(HANDLE("count; write"), "ok done seen=1 +a");
	HANDLE("write | write; retry");
	EXPECT(run_idle("previous"), "rolled_back=1 ok");
	host_note_end(steps.host, true); /* The handler has not run in this one. */
	EXPECT(run_idle("previous"), "rolled_back=1 ok");
	*host_hooks(steps.host) = (struct host_hooks){note_return, .trace_result = note_result};
	EXPECT(HANDLE("write; SHOW role; late 22012; write"),
		"SELECT 1 SHOW returned 22012 retry@0 *");
	EXPECT(HANDLE("late 22012; SELECT"), "22012 returned retry@0 *");
}

static void output_is_read_once_for_a_quiet_batch(void)
{
	static struct capture_memory memory;
	static struct capture output;
	log_init(L_WARNING, LOG_LOGFMT);
	ck_assert(capture_open(&output, &memory, &steps.output_fd));
	START("");
	host_hooks(steps.host)->output = &output;
	HANDLE("write");
	ck_assert_uint_eq(memory.takes, 1);
	HANDLE("write | print first | write");
	ck_assert(memory.takes == 2 && output.is_used);
	HANDLE("write | write | write");
	ck_assert_uint_eq(memory.takes, 5);
	EXPECT(HANDLE("print second; reject no"), "retry@0 reject(no)<second>");
}

static size_t memory_after(int n_messages)
{
	while (n_messages-- != 0)
		EXPECT(HANDLE("memory"), "ok done=*");
	const struct mallinfo2 now = mallinfo2();
	return now.uordblks + now.hblkhd;
}

static void lent_memory_is_used_again(void)
{
	START("", .close = note_close);
	const size_t before = memory_after(5);
	ck_assert_uint_lt(memory_after(30), before + 50000);
	/* What is attached to a message outlasts the session. */
	HANDLE("memory; memory; memory; memory; memory; error 22012");
	(void)mallopt(M_PERTURB, 1);
	host_close(steps.host);
	ck_assert_str_eq(steps.items[0].attached.statement, "SELECT raise($1)");
}

START_TEST(the_other_callbacks_run_when_they_are_due)
{
	steps_begin();
	check_refuses_what_cannot_work();
	traits_follow_from_callbacks_and_flags();
	open_is_tried_again_only_if_that_may_help();
	statements_are_parsed_before_open();
	each_plugin_is_opened_and_closed_once();
	outside_calls_have_no_session();
	callbacks_follow_the_commit();
	hooks_see_counters_and_results();
	output_is_read_once_for_a_quiet_batch();
	lent_memory_is_used_again();
	steps_end();
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/callbacks", a_message_is_done_only_if_all_its_work_is,
	a_batch_commits_no_work_of_a_failed_message, the_other_callbacks_run_when_they_are_due)
