/* SPDX-License-Identifier: MIT */
/* Passes odd values on each way to an endpoint or a program, which sends them back as its
 * result. */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdio.h>

static struct world w;
static struct daemon d;

/* These flags say why a value may be unable to reach a handler. */
enum {
	EMPTY = 1,
	DOTS = 2,
	BLANK = 4, /* the value begins or ends with a blank */
	CONTROL = 8,
	NUL = 16,
	BINARY = 32,
	OVER_255 = 64,
	OVER_4K = 128,
	OVER_8K = 256,
};

#define VALUE(text, oddness) {text, sizeof(text) - 1, 1, oddness}
static const struct value {
	const char *text;
	size_t size, times;
	unsigned oddness;
} values[] = {
	VALUE("plain", 0),
	VALUE("Smith, John", 0),
	VALUE("App\\Order-17", 0),
	VALUE("\\x41", 0),
	VALUE("?what", 0),
	VALUE("sha256:00", 0),
	VALUE("0b9d7c1e-52a4-4f0e-9c3b-7a1d2e4f6a80", 0),
	VALUE("0B9D7C1E-52A4-4F0E-9C3B-7A1D2E4F6A80", 0),
	VALUE("a/../b?c=d&e#f%41+g;", 0),
	VALUE("\"'$(x)`{key}", 0),
	VALUE("K\xc3\xb6ln \xf0\x9f\x93\xa6\xe2\x80\x8b", 0),
	VALUE("a\tb", 0),
	VALUE("", EMPTY),
	VALUE("..", DOTS),
	VALUE(" ", BLANK),
	VALUE(" a", BLANK),
	VALUE("a\t", BLANK),
	VALUE("a\r\nAdmin: 1", CONTROL),
	VALUE("a\x7f", CONTROL),
	VALUE("a\0b", CONTROL | NUL),
	VALUE("K\xf6ln", BINARY),
	{"a,", 2, 128, OVER_255},
	{"b", 1, 4096, OVER_255},
	{"c", 1, 8192, OVER_255 | OVER_4K},
	{"d", 1, 8193, OVER_255 | OVER_4K | OVER_8K},
	{"e", 1, 100000, OVER_255 | OVER_4K | OVER_8K},
};
enum { N_VALUES = sizeof values / sizeof values[0] };

#define BY_KEY "    key: header:v\n"
#define HTTP(path) "    handler: http\n    options:\n      url: ${ENDPOINT}/echo/" path "\n"
#define PYTHON(code) \
	"    handler: exec\n    options:\n      command: [/usr/bin/python3, -uc, '" code "']\n"
#define VARIABLE(name)                                               \
	"    handler: exec\n    options:\n"                          \
	"      command: [/bin/sh, -c, 'printf %s \"$(printenv " name \
	" || echo unset; echo .)\" | head -c -2']\n"
#define LINE(member)                                                                    \
	PYTHON("import json, sys; [print(json.dumps({\"outcome\": \"ok\", \"result\": " \
	       "json.loads(x)" member "})) for x in sys.stdin]")                        \
	"      long_running: true\n"

static const struct way {
	const char *config;
	unsigned unfit;  /* values with these flags do not arrive */
	bool is_unasked; /* inboxd passes the value unasked, so `unfit_values` decides */
	bool is_short;   /* the value is a property */
} ways[] = {
	{HTTP("path/v={header:v}"), EMPTY | DOTS | OVER_8K},
	{HTTP("query/?v={header:v}"), EMPTY | DOTS | OVER_8K},
	{BY_KEY HTTP("path/v={key}") "      headers: {Inboxd-Key: ''}\n", EMPTY | DOTS | OVER_8K},
	{HTTP("V") "      headers: {V: '{header:v}'}\n", BLANK | CONTROL | OVER_8K},
	{BY_KEY HTTP("V") "      headers: {V: '{key}', Inboxd-Key: ''}\n",
		EMPTY | BLANK | CONTROL | OVER_8K},
	{BY_KEY HTTP("Inboxd-Key"), EMPTY | BLANK | CONTROL | OVER_4K, true},
	{BY_KEY VARIABLE("INBOXD_KEY"), EMPTY | NUL, true},
	{VARIABLE("INBOXD_HEADER_V"), NUL, true},
	{"    key: header:n\n" VARIABLE("INBOXD_MESSAGE_ID"), NUL, true, true},
	{BY_KEY LINE("[\"key\"]"), EMPTY | BINARY, true},
	{"    key: header:n\n" LINE("[\"message\"][\"properties\"][\"message_id\"]"), BINARY, true,
		true},
};
enum { N_WAYS = sizeof ways / sizeof ways[0] };

static struct buf bytes_of_value(const struct value *v)
{
	struct buf all = {0};
	for (size_t i = 0; i < v->times; i++)
		buf_add(&all, v->text, v->size);
	(void)buf_str(&all);
	return all;
}

static bool is_tried(const struct way *way, const struct value *v)
{
	return !way->is_short || (v->oddness & OVER_255) == 0;
}

static void publish_value(const char *queue, const struct way *way, size_t i)
{
	AUTO(buf) struct buf value = bytes_of_value(&values[i]);
	AUTO(free) char *number = xasprintf("%zu", i);
	const amqp_bytes_t bytes = {value.size, value.data};
	amqp_table_entry_t headers[] = {entry_text("n", number), entry_text("v", "")};
	headers[1].value.value.bytes = bytes;
	const amqp_basic_properties_t properties = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_HEADERS_FLAG,
		.message_id = way->is_short ? bytes : amqp_cstring_bytes(number),
		.headers = {way->is_short ? 1 : 2, headers}};
	publish(&w, queue, &(struct msg){.body = number, .properties = &properties});
}

static char *queue_of(size_t way)
{
	return xasprintf("%s.%zu", w.name, way);
}

/* A consumer wN for each way gets all values. */
static void run_all(const char *options)
{
	AUTO(buf) struct buf consumers = {0};
	int n = 0;
	endpoint_start(&w, NULL);
	for (size_t i = 0; i < N_WAYS; i++) {
		AUTO(free) char *queue = queue_of(i);
		queue_declare(&w, queue, NULL);
		buf_addf(&consumers,
			"  w%zu:\n    queue: %s\n    unprotected: allow\n    retry: {delays: []}\n"
			"    breaker: {failures: 100}\n%s      result: true\n%s",
			i, queue, ways[i].config, options);
		for (size_t k = 0; k < N_VALUES; k++)
			if (is_tried(&ways[i], &values[k])) {
				publish_value(queue, &ways[i], k);
				n++;
			}
	}
	publish_confirm(&w);
	config_write(&w, "inboxd", "", "%s", buf_str(&consumers));
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(sql_int(&w,
			 "SELECT (SELECT count(*) FROM inbox) + count(*) FROM parked WHERE state "
			 "<> 'waiting'") == n,
		120);
}

static void end_all(void)
{
	ck_assert_int_eq(daemon_stop(&d), 0);
	for (size_t i = 0; i < N_WAYS; i++) {
		AUTO(free) char *queue = queue_of(i);
		queue_delete(&w, queue);
	}
	world_end(&w);
}

static int64_t arrivals(size_t way, const struct value *v)
{
	AUTO(buf) struct buf hex = {0};
	for (size_t i = 0; i < v->size; i++)
		buf_addf(&hex, "%02x", (uint8_t)v->text[i]);
	return sql_int(&w,
		"SELECT count(*) FROM result r JOIN consumer c ON c.id = r.consumer WHERE c.name = "
		"'w%zu' AND data = decode(repeat('%s', %zu), 'hex')",
		way, buf_str(&hex), v->times);
}

static int64_t failures(size_t way, size_t value)
{
	return sql_int(&w,
		"SELECT count(*) FROM parked p JOIN consumer c ON c.id = p.consumer WHERE c.name = "
		"'w%zu' AND body = '%zu' AND state = 'failed' AND (reason = 'no_key' OR detail ~ "
		"': .*; ')",
		way, value);
}

static int64_t warnings(size_t way)
{
	AUTO(free) char *name = xasprintf("inboxd_handler_warnings_total{consumer=\"w%zu\"} ", way);
	const char *line = strstr(said, name);
	ck_assert_msg(line != NULL, "%s", name);
	return strtol(line + strlen(name), NULL, 10);
}

/* If is_strict is set, the consumers have `unfit_values: fail`. */
static void compare(bool is_strict)
{
	AUTO(buf) struct buf wrong = {0};
	inboxctl_ok(&w, ARGS("metrics"));
	for (size_t i = 0; i < N_WAYS; i++) {
		int64_t n_warned = 0;
		for (size_t k = 0; k < N_VALUES; k++) {
			unsigned unfit = values[k].oddness & ways[i].unfit;
			bool is_warned = unfit > EMPTY && ways[i].is_unasked && !is_strict;
			n_warned += is_warned;
			if (is_tried(&ways[i], &values[k]) &&
				((unfit == 0 && arrivals(i, &values[k]) != 1) ||
					failures(i, k) != (unfit != 0 && !is_warned)))
				buf_addf(&wrong, " %zu/%zu", i, k);
		}
		if (warnings(i) != n_warned)
			buf_addf(&wrong, " %zu/warnings", i);
	}
	ck_assert_msg(wrong.size == 0, "wrong (way/value):%s", buf_str(&wrong));
	/* No message that has failed was sent. */
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM request"),
		sql_int(&w,
			"SELECT count(*) FROM result r JOIN consumer c ON c.id = r.consumer WHERE "
			"c.name ~ '^w[0-5]$'"));
}

START_TEST(a_value_arrives_unchanged_or_its_message_fails_before_the_call)
{
	world_begin(&w, "valuesfail");
	run_all("      unfit_values: fail\n");
	compare(true);
	end_all();
}
END_TEST

START_TEST(by_default_a_value_that_nobody_has_asked_for_gives_a_warning)
{
	world_begin(&w, "valueswarn");
	run_all("");
	compare(false);
	end_all();
}
END_TEST

START_TEST(reconcile_finds_the_work_by_the_key_or_no_request_is_made)
{
	world_begin(&w, "valuesask");
	endpoint_start(&w, NULL);
	config_handler(&w, "http",
		"    options: {url: \"${ENDPOINT}/\", reconcile: \"${ENDPOINT}/o/{key}\"}\n");
	daemon_start_main(&w, &d);
	publish_text(&w, "Smith, John", "late:504");
	publish_text(&w, "a\nb", "late:504");
	WAIT_FOR(parked(&w, NULL) == 2, 30);
	sql(&w, "UPDATE in_progress SET until = now()");
	sql(&w, "UPDATE parked SET next_at = now() WHERE state = 'waiting'");
	WAIT_FOR(inbox_rows(&w) == 1, 30);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(key || path, ' ' ORDER BY at) FROM request"),
		"Smith, John/ Smith, John/o/Smith%2C%20John");
	ck_assert_int_eq(parked(&w, "rejected"), 1);
	world_end(&w);
}
END_TEST

START_TEST(two_headers_for_one_variable_are_reported_unless_they_agree)
{
	world_begin(&w, "valuestwo");
	config_handler(&w, "exec",
		"    unprotected: allow\n    options: {command: /bin/true, unfit_values: fail}\n");
	daemon_start_main(&w, &d);
	for (int i = 0; i < 2; i++) {
		amqp_table_entry_t headers[] = {
			entry_text("x-id", "1"), entry_text("x_id", i == 0 ? "1" : "2")};
		const amqp_basic_properties_t properties = {
			._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_HEADERS_FLAG,
			.message_id = amqp_cstring_bytes(i == 0 ? "same" : "other"),
			.headers = {2, headers}};
		publish(&w, w.queue, &(struct msg){.properties = &properties});
	}
	wait_for_parked_states(&w, "other failed");
	ck_assert_int_eq(inbox_rows(&w), 1);
	world_end(&w);
}
END_TEST

START_TEST(the_limit_of_a_result_holds_for_its_bytes_and_not_for_their_escapes)
{
	world_begin(&w, "valuesresult");
	config_handler(&w, "exec",
		"    unprotected: allow\n    options:\n      long_running: true\n      result: "
		"true\n"
		"      command: [/usr/bin/python3, -uc, 'import json, sys; [print(json.dumps("
		"{\"outcome\": \"ok\", \"result\": eval(json.loads(x)[\"message\"][\"body\"])})) "
		"for x in sys.stdin]']\n");
	daemon_start_main(&w, &d);
	publish_text(&w, "letters", "chr(228) * 250000");
	publish_text(&w, "controls", "chr(1) * 1048576");
	publish_text(&w, "over", "chr(1) * 1048577");
	publish_text(&w, "far over", "chr(1) * 2000000");
	wait_for_parked_states(&w, "over failed, far over failed");
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(length(data)::text, ' ' ORDER BY key) FROM result"),
		"1048576 500000");
	world_end(&w);
}
END_TEST

START_TEST(a_trial_refuses_a_statement_with_too_many_parameters)
{
	AUTO(buf) struct buf places = {0}, sources = {0};
	for (int i = 2; i <= 1025; i++) {
		buf_addf(&places, " || $%d::text", i);
		buf_add_str(&sources, ", body");
	}
	AUTO(free) char *options = xasprintf("    options:\n      statement: SELECT $1::text%s\n"
					     "      parameters: [body%s]\n",
		buf_str(&places), buf_str(&sources));
	world_begin(&w, "valuesmany");
	config_handler(&w, "sql", options);
	int code = inboxctl(&w, "inboxd", ARGS("try", "main", "/dev/null", "--body", "--id", "a"));
	ck_assert_msg(code != 0 && strstr(said, "more than 1024 parameters") != NULL, "%s", said);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/values",
	SLOW(a_value_arrives_unchanged_or_its_message_fails_before_the_call),
	SLOW(by_default_a_value_that_nobody_has_asked_for_gives_a_warning),
	reconcile_finds_the_work_by_the_key_or_no_request_is_made,
	two_headers_for_one_variable_are_reported_unless_they_agree,
	SLOW(the_limit_of_a_result_holds_for_its_bytes_and_not_for_their_escapes),
	a_trial_refuses_a_statement_with_too_many_parameters)
