/* SPDX-License-Identifier: MIT */
/* Traces, against the collector of collector.py. */
#include "endpoint.h"
#include "foreground.h"

#include "base/fd.h"

#include <signal.h>

#define TRACE "0af7651916cd43dd8448eb211c80319c"
#define PARENT "b7ad6b7169203331"
#define SAMPLED "00-" TRACE "-" PARENT "-01"

static struct world w;
static struct daemon d;

/* traces: further options. */
static void configure(const char *traces, const char *consumer)
{
	AUTO(free) char *more = xasprintf("traces: {endpoint: \"${ENDPOINT}\", %s}\n", traces);
	config_write(&w, "inboxd", more, "  main:\n    queue: %s\n%s", w.queue, consumer);
}

static void begin(const char *name, const char *traces, const char *consumer)
{
	world_begin(&w, name);
	collector_start(&w);
	AUTO(free) char *lines = xasprintf(
		"    handler: effect\n    options: {table: %s.effect}\n%s", w.name, consumer);
	configure(traces, lines);
	daemon_start_main(&w, &d);
}

static void put(const char *id, const char *body, const char *parent)
{
	amqp_table_entry_t headers[] = {
		entry_text("traceparent", parent), entry_text("tracestate", "shop=1")};
	const amqp_basic_properties_t p = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_HEADERS_FLAG,
		.message_id = amqp_cstring_bytes(id),
		.headers = {2, headers}};
	publish(&w, w.queue, &(struct msg){.body = body, .properties = &p});
	publish_confirm(&w);
}

static int64_t spans(void)
{
	return sql_int(&w, "SELECT count(*) FROM span");
}

static int64_t counted(const char *result)
{
	AUTO(free) char *name = xasprintf("inboxd_spans_total{result=\"%s\"} ", result);
	inboxctl_ok(&w, ARGS("metrics"));
	const char *at = strstr(said, name);
	return at != NULL ? strtoll(at + strlen(name), NULL, 10) : -1;
}

START_TEST(a_trace_goes_from_the_publisher_through_the_handler_to_the_next_message)
{
	world_begin(&w, "chain");
	collector_start(&w);
	run_shell(&w, "umask 077; echo 'Authorization: Bearer s3cret' >$1/headers", w.dir);
	AUTO(free) char *next = xasprintf("%s.next", w.name);
	AUTO(free) char *consumer =
		xasprintf("    handler: sql\n    options:\n"
			  "      statement: INSERT INTO %s.effect (key) VALUES ($1)\n"
			  "      parameters: [header:traceparent]\n"
			  "      publish: {exchange: \"\", routing_key: %s}\n",
			w.name, next);
	queue_declare(&w, next, NULL);
	configure("service: shop, headers_file: headers", consumer);
	daemon_start_main(&w, &d);
	put("o-1", "private", SAMPLED);
	amqp_message_t m = message_get(&w, next);
	WAIT_FOR(spans() == 2, 30);
	sql(&w,
		"CREATE VIEW process AS SELECT * FROM span WHERE s ->> 'kind' = '5'; "
		"CREATE VIEW publish AS SELECT * FROM span WHERE s ->> 'kind' = '4'");
	ck_assert_int_eq(
		sql_int(&w,
			"SELECT count(*) FROM process, effect WHERE secret = 'Bearer s3cret' AND "
			"key = '00-" TRACE "-' || (s ->> 'spanId') || '-01' AND s @> '{"
			"\"name\": \"process %s\", \"traceId\": \"" TRACE "\", \"traceState\": "
			"\"shop=1\", \"parentSpanId\": \"" PARENT "\", \"links\": [{\"traceId\": "
			"\"" TRACE "\", \"spanId\": \"" PARENT "\"}]}' AND a @> '{"
			"\"service.name\": \"shop\", \"messaging.system\": \"rabbitmq\", "
			"\"messaging.operation.name\": \"process\", "
			"\"messaging.destination.name\": "
			"\"%s\", \"messaging.message.id\": \"o-1\", \"inboxd.outcome\": "
			"\"processed\"}'",
			w.queue, w.queue),
		1);
	is_text(message_header(&m, "traceparent")->value.bytes,
		sql_text(&w,
			"SELECT '00-" TRACE "-' || (p.s ->> 'spanId') || '-01' FROM publish p JOIN "
			"process c ON p.s -> 'parentSpanId' = c.s -> 'spanId' WHERE p.s ->> 'name' "
			"= "
			"'publish amq.default' AND p.a ->> 'messaging.operation.name' = 'publish' "
			"AND "
			"NOT p.a ? 'error.type'"));
	is_text(m.properties.message_id, sql_text(&w, "SELECT id FROM publish"));
	amqp_destroy_message(&m);
	queue_delete(&w, next);
	put("o-2", "private", SAMPLED);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM publish WHERE a ->> 'error.type' = 'returned'"),
		30);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM span WHERE s::text ~ 'private'"), 0);
	world_end(&w);
}
END_TEST

START_TEST(each_delivery_and_each_retry_has_a_span_with_its_outcome)
{
	begin("outcomes", "",
		"    retry: {immediate: 1, delays: []}\n    crash_limit: 1\n    batch: {max: 1}\n");
	publish_text(&w, "a", "1");
	publish_text(&w, "a", "1");
	publish_text(&w, "a", "2");
	publish(&w, w.queue, &(struct msg){.id = "b", .act = "retry:9"});
	publish(&w, w.queue, &(struct msg){.id = NULL});
	publish_text(&w, "\xff\"", "x");
	publish_confirm(&w);
	WAIT_FOR(spans() == 7, 30);
	publish(&w, w.queue, &(struct msg){.id = "c", .act = "crash"});
	publish_confirm(&w);
	WAIT_FOR(spans() == 8, 30);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(t, ', ' ORDER BY t) FROM (SELECT concat_ws(' ', id, "
			"a ->> 'inboxd.outcome', a ->> 'error.type', a ->> 'inboxd.attempt') AS t "
			"FROM span WHERE NOT s ?| '{links,parentSpanId}') x"),
		"\\xff\" processed 1, a duplicate 1, a parked mismatch 1, a processed 1, "
		"b parked retry 1, b parked retry 2, c parked crashed, parked no_key");
	world_end(&w);
}
END_TEST

START_TEST(the_publisher_decides_about_sampling_and_a_stop_sends_the_last_spans)
{
	begin("sample", "sample: 0%", "");
	put("unsampled", "x", "00-" TRACE "-" PARENT "-00");
	put("invalid", "x", "00-" TRACE);
	put("sampled", "x", SAMPLED);
	publish_text(&w, "plain", "x");
	WAIT_FOR(effects(&w) == 4, 30);
	put("last", "x", SAMPLED);
	WAIT_FOR(effects(&w) == 5, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(id, ' ' ORDER BY id) FROM span"), "last sampled");
	world_end(&w);
}
END_TEST

START_TEST(no_message_waits_for_the_collector_or_the_tracer)
{
	begin("away", "", "");
	sql(&w, "INSERT INTO go VALUES ('hold')");
	publish_many(&w, w.queue, "a", 300);
	all_once(&w, 300);
	sql(&w, "UPDATE go SET how = '503'");
	WAIT_FOR(log_lines(&d, "event=traces_failed") == 1, 30);
	sql(&w, "DELETE FROM go");
	WAIT_FOR(counted("exported") == 300, 60);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT id) FROM span"), 300);

	/* These two are not repeated. */
	sql(&w, "INSERT INTO go VALUES ('400')");
	publish_text(&w, "b", "x");
	WAIT_FOR(counted("dropped") == 1, 30);
	sql(&w, "UPDATE go SET how = 'partial'");
	publish_text(&w, "c", "x");
	WAIT_FOR(counted("dropped") == 2, 30);
	sql(&w, "DELETE FROM go");

	/* More than the socket holds. */
	char prefix[81];
	(void)snprintf(prefix, sizeof prefix, "%080d", 0);
	ck_assert_int_eq(kill(role_pid(&d, "inboxd: tracer"), SIGSTOP), 0);
	publish_many(&w, w.queue, prefix, 12000);
	all_once(&w, 12302);
	role_kill(&d, "inboxd: tracer");
	WAIT_FOR(counted("exported") + counted("dropped") == 12302, 60);
	ck_assert_int_gt(counted("dropped"), 2);
	world_end(&w);
}
END_TEST

/* The spans wait in the tracer, so that it could make the largest request. */
static void send_long_spans(const char *limit, char first, int n)
{
	char prefix[86];
	memset(prefix, 1, sizeof prefix); /* six times as long in JSON */
	prefix[0] = first;
	prefix[sizeof prefix - 1] = '\0';
	const int before = (int)effects(&w);
	sql(&w, "DELETE FROM go; INSERT INTO go VALUES ('stall')");
	publish_many(&w, w.queue, prefix, n);
	WAIT_FOR(effects(&w) == before + n, 60);
	sql(&w, "UPDATE go SET how = 'limit %s'", limit);
	WAIT_FOR(counted("exported") + counted("dropped") == before + n, 60);
	ck_assert_int_eq(counted("dropped"), 0);
	ck_assert_int_eq(spans(), before + n);
}

START_TEST(requests_fit_the_limit_of_a_gateway)
{
	begin("gateway", "", "");
	send_long_spans("1048576", 'a', 2100);
	ck_assert_int_eq(log_lines(&d, "event=traces_too_large"), 0);
	send_long_spans("20000", 'b', 400);
	ck_assert_int_ne(log_lines(&d, "event=traces_too_large"), 0);
	world_end(&w);
}
END_TEST

START_TEST(the_log_says_why_spans_are_refused_and_what_becomes_of_them)
{
	world_begin(&w, "reasons");
	collector_start(&w);
	run_shell(&w, "umask 077; echo 'Authorization: s3cret' >$1/headers", w.dir);
	AUTO(free) char *lines =
		xasprintf("    handler: effect\n    options: {table: %s.effect}\n", w.name);
	configure("headers_file: headers, service: \"${OTEL_SERVICE_NAME}\"", lines);
	ck_assert_int_eq(setenv("OTEL_SERVICE_NAME", "shop", 1), 0);
	ck_assert_int_eq(setenv("OTEL_EXPORTER_OTLP_HEADERS", "a=s3cret", 1), 0);
	daemon_start_main(&w, &d);
	sql(&w, "INSERT INTO go VALUES ('partial')");
	publish_text(&w, "a", "x");
	WAIT_FOR(log_lines(&d, "event=spans_dropped") != 0, 30);
	ck_assert_int_eq(log_lines(&d, "status 200: no tenant for ...\""), 1);
	sql(&w, "UPDATE go SET how = '503'");
	publish_text(&w, "b", "x");
	WAIT_FOR(log_lines(&d, "status 503: no tenant for ...\" next=\"trying again") != 0, 30);
	sql(&w, "UPDATE go SET how = '400'");
	WAIT_FOR(log_lines(&d, "400: no tenant for ...\" next=\"these spans are dropped") != 0, 30);
	ck_assert_int_eq(log_lines(&d, "s3cret"), 0);
	ck_assert_int_eq(log_lines(&d, "names=OTEL_EXPORTER_OTLP_HEADERS "), 1);
	ck_assert_int_eq(run_inboxd(&w, "inboxd", ARGS("--check")), 0);
	HAS_SAID("inboxd does not read OTEL_EXPORTER_OTLP_HEADERS\n");
	world_end(&w);
}
END_TEST

START_TEST(traces_are_off_unless_configured_and_a_reload_changes_that)
{
	world_begin(&w, "off");
	collector_start(&w);
	config_main(&w, "%s", "");
	daemon_start_main(&w, &d);
	put("before", "x", SAMPLED);
	all_once(&w, 1);
	ck_assert_int_eq(role_pid(&d, "inboxd: tracer"), 0);
	AUTO(free) char *lines =
		xasprintf("    handler: effect\n    options: {table: %s.effect}\n", w.name);
	configure("", lines);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(log_lines(&d, "event=consuming") == 2, 30);
	put("after", "x", SAMPLED);
	WAIT_FOR(spans() == 1, 30);
	ck_assert_str_eq(sql_text(&w, "SELECT id FROM span"), "after");
	configure("enabled: false", lines);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(role_pid(&d, "inboxd: tracer") == 0, 30);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/traces",
	a_trace_goes_from_the_publisher_through_the_handler_to_the_next_message,
	each_delivery_and_each_retry_has_a_span_with_its_outcome,
	the_publisher_decides_about_sampling_and_a_stop_sends_the_last_spans,
	SLOW(no_message_waits_for_the_collector_or_the_tracer), requests_fit_the_limit_of_a_gateway,
	the_log_says_why_spans_are_refused_and_what_becomes_of_them,
	traces_are_off_unless_configured_and_a_reload_changes_that)
