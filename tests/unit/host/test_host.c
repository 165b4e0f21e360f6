/* SPDX-License-Identifier: MIT */
/* What is lent without a database: messages, options, check.  The rest is
 * tests/integration/handlers/test_host.c. */
#include "host/internal.h"

#include "base/fd.h"
#include "unit.h"

#include <stdio.h>

static struct inboxd_handler handler;
static struct config *config;
static struct host *host;
static struct inboxd_call *call;
static struct host_item item;
static struct message message;
static struct source_message source;
static struct buf properties, headers, errors;

static void begin_with(const char *options)
{
	AUTO(buf) struct buf text = {0};
	buf_addf(&text,
		"database: {conninfo: dbname=x}\nbroker: {uri: amqp://localhost}\n"
		"consumers:\n  main:\n    queue: q\n    handler: any\n    options: %s\n",
		options);
	config = config_parse("test.yaml", buf_bytes(&text), &errors);
	ck_assert_msg(config != NULL, "%s", buf_str(&errors));
	host = host_new(&handler, &config->consumers[0]->defaults);
	call = &host->calls.whole;
}

static void begin(const char *body)
{
	struct props p = {0};
	begin_with("{}");
	p.value[PROP_MESSAGE_ID] = bytes_str("m-1");
	p.value[PROP_HEADERS] = buf_bytes(&headers);
	p.value[PROP_PRIORITY] = bytes_str("\7");
	props_encode(&properties, &p);
	message = (struct message){.routing_key = bytes_str("rk"),
		.properties = buf_bytes(&properties),
		.body = bytes_str(body),
		.body_size = strlen(body),
		.redelivered = true};
	source_message_init(&source, &message);
	item = (struct host_item){.message = &source, .key = bytes_str("\001k"), .attempt = 3};
	call->item = &item;
}

static void end(void)
{
	host_free(host);
	config_free(config);
	buf_done(&properties);
	buf_done(&headers);
	buf_done(&errors);
}

#define is(value_, text_) ck_assert_msg(inboxd_is((value_), (text_)), "%s", (value_).data)
#define says(text_, part_) ck_assert_msg(strstr((text_), (part_)) != NULL, "%s", (text_))

START_TEST(gives_values_by_their_sources)
{
	field_add_string(&headers, "tenant", bytes_str("acme"));
	begin("{\"n\": 1.50, \"s\": \"\", \"null\": null, \"o\": {\"a\": [1, 2]}}");
	is(lend_get(call, "message_id"), "m-1");
	is(lend_get(call, "header:tenant"), "acme");
	is(lend_get(call, "routing_key"), "rk");
	is(lend_get(call, "property:priority"), "7");
	is(lend_get(call, "json:/n"), "1.50");
	is(lend_get(call, "json:/s"), "");
	is(lend_get(call, "json:/o"), "{\"a\": [1, 2]}");
	is(lend_get(call, "body"), (const char *)message.body.data);
	ck_assert_ptr_null(lend_get(call, "json:/null").data);
	ck_assert_ptr_null(lend_get(call, "json:/nothing").data);
	ck_assert_ptr_null(lend_get(call, "header:nothing").data);
	ck_assert_int_eq(call->mark, HOST_DONE);
	/* The body is copied once, whoever asks. */
	ck_assert_ptr_eq(lend_body(call).data, lend_get(call, "body").data);
	end();
}
END_TEST

START_TEST(garbage_is_not_taken_for_a_missing_value)
{
	begin("no json");
	ck_assert_ptr_null(lend_get(call, "json:/n").data);
	ck_assert_int_eq(call->mark, HOST_REJECT);
	says(item.err.text, "json:/n: the body is not JSON");
	end();
	begin("{}");
	ck_assert_ptr_null(lend_get(call, "jsn:/n").data);
	ck_assert_int_eq(call->mark, HOST_REJECT);
	says(item.err.text, "did you mean json:");
	end();
}
END_TEST

START_TEST(an_empty_body_is_there)
{
	begin("");
	message.body = bytes_of(NULL, 0);
	ck_assert_ptr_nonnull(lend_body(call).data);
	ck_assert_uint_eq(lend_body(call).size, 0);
	end();
}
END_TEST

START_TEST(gives_headers_with_their_types)
{
	int64_t i;
	double d;
	field_add_integer(&headers, "count", -5);
	field_add_string(&headers, "text", bytes_str("5"));
	buf_add(&headers, "\004flagt\001", 7);
	buf_add(&headers, "\005priceD\002\000\000\000\175", 12);
	begin("");
	ck_assert_int_eq(lend_header_kind(call, "count"), INBOXD_KIND_INTEGER);
	ck_assert_int_eq(lend_header_kind(call, "text"), INBOXD_KIND_STRING);
	ck_assert_int_eq(lend_header_kind(call, "flag"), INBOXD_KIND_BOOL);
	ck_assert_int_eq(lend_header_kind(call, "price"), INBOXD_KIND_DECIMAL);
	ck_assert_int_eq(lend_header_kind(call, "nothing"), INBOXD_KIND_ABSENT);
	ck_assert_int_eq(lend_header_int(call, "count", &i), 1);
	ck_assert_int_eq(i, -5);
	ck_assert_int_eq(lend_header_int(call, "flag", &i), 1);
	ck_assert_int_eq(i, 1);
	ck_assert_int_eq(lend_header_int(call, "text", &i), 0);
	ck_assert_int_eq(lend_header_int(call, "price", &i), 0);
	ck_assert_int_eq(lend_header_float(call, "price", &d), 1);
	ck_assert_double_eq(d, 1.25);
	ck_assert_int_eq(lend_header_float(call, "count", &d), 1);
	ck_assert_double_eq(d, -5);
	is(lend_header_name(call, 0), "count");
	is(lend_header_name(call, 3), "price");
	ck_assert_ptr_null(lend_header_name(call, 4).data);
	end();
}
END_TEST

START_TEST(gives_each_header_by_its_place)
{
	field_add_string(&headers, "x y:z=", bytes_str("first"));
	buf_add(&headers, "\003a\0bS\000\000\000\001v", 10);
	buf_add(&headers, "\000V", 2);
	field_add_string(&headers, "x y:z=", bytes_str("second"));
	field_add_integer(&headers, "n", -5);
	begin("");
	is(lend_header_name(call, 0), "x y:z=");
	is(lend_header_text(call, 0), "first");
	ck_assert_uint_eq(lend_header_name(call, 1).size, 3);
	is(lend_header_text(call, 1), "v");
	ck_assert_ptr_nonnull(lend_header_name(call, 2).data);
	ck_assert_ptr_null(lend_header_text(call, 2).data);
	is(lend_header_text(call, 4), "-5");
	is(lend_header_text(call, 3), "second");
	ck_assert_ptr_null(lend_header_text(call, 5).data);
	is(lend_header_text(call, 0), "first");
	ck_assert_int_eq(call->mark, HOST_DONE);
	end();
}
END_TEST

START_TEST(gives_the_whole_message_and_its_key)
{
	field_add_integer(&headers, "n", 5);
	begin("two\nlines");
	is(lend_message_json(call),
		"{\"exchange\": \"\", \"routing_key\": \"rk\", \"redelivered\": true, "
		"\"properties\": {\"priority\": 7, \"message_id\": \"m-1\"}, \"headers\": {\"n\": "
		"5}, "
		"\"body\": \"two\\nlines\"}");
	ck_assert_ptr_nonnull(lend_key(call).data);
	item.key = bytes_of(NULL, 0);
	ck_assert_ptr_null(lend_key(call).data);
	end();
}
END_TEST

START_TEST(gives_what_is_known_of_the_delivery)
{
	uint64_t n;
	begin("");
	ck_assert_uint_eq(lend_attempt(call), 3);
	ck_assert_int_eq(lend_redelivered(call), 1);
	ck_assert_int_eq(lend_property_int(call, "priority", &n), 1);
	ck_assert_uint_eq(n, 7);
	ck_assert_int_eq(lend_property_int(call, "timestamp", &n), 0);
	ck_assert_int_eq(lend_property_int(call, "message_id", &n), 0);
	ck_assert_int_eq(lend_property_int(call, "nonsense", &n), 0);
	end();
}
END_TEST

START_TEST(idempotency_keys_are_stable_and_differ_by_step)
{
	begin("");
	struct inboxd_value a = lend_idempotency_key(call, NULL);
	struct inboxd_value b = lend_idempotency_key(call, "charge");
	ck_assert(a.size > 20 && a.size <= 64);
	ck_assert_str_ne(a.data, b.data);
	is(lend_idempotency_key(call, "charge"), b.data);
	item.key = bytes_of(NULL, 0);
	ck_assert_ptr_null(lend_idempotency_key(call, NULL).data);
	end();
}
END_TEST

START_TEST(a_million_made_up_sources_do_not_fill_the_memory)
{
	char text[64];
	begin("[]");
	for (int i = 0; i < 5000; i++) {
		(void)snprintf(text, sizeof text, "json:/%d", i);
		ck_assert_ptr_null(lend_get(call, text).data);
	}
	ck_assert_uint_le(HASH_COUNT(host->cache.sources), 1024);
	ck_assert_int_eq(call->mark, HOST_DONE);
	end();
}
END_TEST

/* ---- options and check --------------------------------------------------------------- */

START_TEST(gives_options_by_their_paths)
{
	begin_with("{text: hello, list: [a, b], map: {x: 1, y/z: 2}, nothing: null}");
	is(lend_option(call, "text"), "hello");
	is(lend_option(call, "list/1"), "b");
	is(lend_option(call, "map/x"), "1");
	is(lend_option(call, "map/y~1z"), "2");
	ck_assert_ptr_null(lend_option(call, "nothing").data);
	ck_assert_ptr_null(lend_option(call, "list").data);
	ck_assert_uint_eq(lend_option_count(call, ""), 4);
	ck_assert_uint_eq(lend_option_count(call, "list"), 2);
	ck_assert_uint_eq(lend_option_count(call, "text"), 1);
	ck_assert_uint_eq(lend_option_count(call, "no"), 0);
	is(lend_option_name(call, "map", 1), "y/z");
	ck_assert_ptr_null(lend_option_name(call, "map", 2).data);
	ck_assert_ptr_null(lend_option_name(call, "list", 0).data);
	end();
}
END_TEST

static const char *const colours[] = {"red", "green", NULL};
static const char *const outcomes[] = {"done", "retry", "reject", NULL};
static const struct inboxd_option parts[] = {{.name = "statement",
						     .type = INBOXD_STATEMENT,
						     .flags = INBOXD_REQUIRED,
						     .help = "what to run"},
	{.name = "colour", .type = INBOXD_WORD, .words = colours, .help = "its colour"},
	{.name = NULL}};
static const struct inboxd_option table[] = {{.name = "limit",
						     .type = INBOXD_NUMBER,
						     .min = 1,
						     .max = 10,
						     .def = "5",
						     .help = "how many"},
	{.name = "wait", .type = INBOXD_DURATION, .def = "2s", .help = "how long"},
	{.name = "room", .type = INBOXD_SIZE, .help = "how large"},
	{.name = "loud", .type = INBOXD_BOOLEAN, .def = "false", .help = "how loud"},
	{.name = "colour",
		.type = INBOXD_WORD,
		.words = colours,
		.def = "green",
		.help = "the colour"},
	{.name = "from",
		.type = INBOXD_SOURCE,
		.flags = INBOXD_LIST,
		.def = "[body, message_id]",
		.help = "values"},
	{.name = "command",
		.type = INBOXD_TEXT,
		.flags = INBOXD_LIST | INBOXD_REQUIRED,
		.min = 1,
		.help = "a program"},
	{.name = "codes",
		.type = INBOXD_WORD,
		.flags = INBOXD_MAP | INBOXD_NUMBERED,
		.max = 255,
		.words = outcomes,
		.help = "what exit codes mean"},
	{.name = "environment", .type = INBOXD_TEXT, .flags = INBOXD_MAP, .help = "variables"},
	{.name = "parts",
		.type = INBOXD_OPTIONS,
		.flags = INBOXD_LIST,
		.options = parts,
		.help = "statements"},
	{.name = NULL}};

START_TEST(a_table_gives_values_their_types_and_defaults)
{
	handler = (struct inboxd_handler){.options = table};
	begin_with("{command: /bin/true, room: 2KiB, loud: true, codes: {3: reject}, environment: "
		   "{A: ''}, "
		   "parts: [SELECT 1, {statement: SELECT 2, colour: red}]}");
	ck_assert_msg(host_check(host, &errors) == RC_OK, "%s", buf_str(&errors));
	ck_assert_int_eq(lend_option_number(call, "limit"), 5);
	ck_assert_int_eq(lend_option_number(call, "wait"), 2000);
	ck_assert_int_eq(lend_option_number(call, "room"), 2048);
	ck_assert_int_eq(lend_option_number(call, "loud"), 1);
	ck_assert_int_eq(lend_option_number(call, "colour"), 1);
	ck_assert_int_eq(lend_option_number(call, "codes/3"), 2);
	ck_assert_int_eq(lend_option_number(call, "codes/4"), -1);
	is(lend_option(call, "command/0"), "/bin/true");
	is(lend_option(call, "from/1"), "message_id");
	is(lend_option(call, "environment/A"), "");
	is(lend_option(call, "parts/0/statement"), "SELECT 1");
	ck_assert_int_eq(lend_option_number(call, "parts/0/colour"), -1);
	ck_assert_int_eq(lend_option_number(call, "parts/1/colour"), 0);
	/* Once more, as `--check --connect` and a worker might. */
	ck_assert_int_eq(host_check(host, &errors), RC_OK);
	is(lend_option(call, "parts/1/statement"), "SELECT 2");
	end();
}
END_TEST

START_TEST(a_handler_gets_the_text_of_a_typed_option_in_a_plain_form)
{
	static const char *const samples[][3] = {{"loud", "Yes", "true"}, {"loud", "OFF", "false"},
		{"colour", "Red", "red"}, {"wait", "1h 30m", "90m"}, {"wait", "60s", "60s"},
		{"room", "1.5MB", "1536KiB"}, {"room", "2048", "2048"}};
	handler = (struct inboxd_handler){.options = table};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		AUTO(free) char *options =
			xasprintf("{command: a, %s: %s}", samples[i][0], samples[i][1]);
		begin_with(options);
		ck_assert_msg(host_check(host, &errors) == RC_OK, "%s", buf_str(&errors));
		is(lend_option(call, samples[i][0]), samples[i][2]);
		end();
	}
}
END_TEST

START_TEST(a_table_tells_all_errors_at_once_each_with_its_place_and_a_hint)
{
	handler = (struct inboxd_handler){.options = table};
	begin_with("\n      limt: 5\n      limit: 11\n      wait: 5\n      loud: y\n      "
		   "colour: gren\n"
		   "      from: [body, jsn:/x, cloudevents]\n      codes: {256: done, 1: don}\n"
		   "      parts: [{colour: red}, COMMIT]\n      environment: [A]\n      room: []");
	ck_assert_int_eq(host_check(host, &errors), RC_FATAL);
	const char *const expected[] = {
		"test.yaml:8:7: unknown option \"limt\" in consumers.main.options\n",
		"did you mean \"limit\"?",
		("test.yaml:9:14: consumers.main.options.limit must be a whole number from 1 to 10, "
		"not \"11\""),
		"test.yaml:10:13: consumers.main.options.wait must be a duration, not \"5\"", "30s",
		"test.yaml:11:13: consumers.main.options.loud must be true or false", "write true",
		"test.yaml:12:15: consumers.main.options.colour must be red or green",
		"did you mean green?", "test.yaml:13:20: consumers.main.options.from.1: ",
		"test.yaml:13:28: consumers.main.options.from.2: ",
		"codes.256 must be a whole number from 0 to 255",
		"codes.1 must be done, retry or reject", "options.parts.0.statement is missing",
		"statement: what to run", "options.parts.1.statement: the transaction",
		"options.environment must be a map, not a list",
		"options.room must be a size, not a list", "options.command is missing",
		"command: a program"};
	for (size_t i = 0; i < sizeof expected / sizeof expected[0]; i++)
		ck_assert_msg(strstr(buf_str(&errors), expected[i]) != NULL, "%s\n%s", expected[i],
			buf_str(&errors));
	end();
}
END_TEST

static int32_t check_options(const struct inboxd_host *h, struct inboxd_call *c)
{
	/* Forgets to return what was reported. */
	(void)h->bad_option(c, "limit", "limit is too low for this wait");
	(void)h->bad_option(c, "command/1", "there is no such file");
	return INBOXD_DONE;
}

START_TEST(check_reports_each_wrong_option_at_its_place)
{
	handler = (struct inboxd_handler){.options = table, .check = check_options};
	begin_with("\n      limit: 5\n      command:\n        - sh\n        - x");
	ck_assert_int_eq(host_check(host, &errors), RC_FATAL);
	const char *text = buf_str(&errors);
	says(text, "test.yaml:8:14: consumers.main.options.limit: limit is too low");
	says(text, "test.yaml:11:11: consumers.main.options.command.1: there is no such file");
	end();
}
END_TEST

START_TEST(a_handler_without_a_table_has_no_options)
{
	handler = (struct inboxd_handler){.check = NULL};
	begin_with("{limit: 5}");
	ck_assert_int_eq(host_check(host, &errors), RC_FATAL);
	says(buf_str(&errors), "unknown option \"limit\" in consumers.main.options");
	says(buf_str(&errors), "this handler has none");
	end();
}
END_TEST

static int32_t check_silently(const struct inboxd_host *h, struct inboxd_call *c)
{
	(void)h;
	(void)c;
	return INBOXD_REJECT;
}

static int32_t check_with_nonsense(const struct inboxd_host *h, struct inboxd_call *c)
{
	/* None of this is there yet; nothing of it may crash. */
	const struct inboxd_value v = h->get(c, "body");
	struct inboxd_rows *rows = NULL;
	uint32_t n = 0;
	if (v.data != NULL || h->body(c).data != NULL || h->conn(c) != NULL ||
		h->batch_size(c) != 0)
		return INBOXD_DONE;
	if (h->exec(c, "SELECT 1", 0, NULL, &rows) == INBOXD_DONE ||
		h->queue(c, "SELECT 1", 0, NULL) == INBOXD_DONE ||
		h->copy_begin(c, "COPY t FROM STDIN") == INBOXD_DONE ||
		h->copy_data(c, "x", 1) == INBOXD_DONE || h->copy_end(c) == INBOXD_DONE ||
		h->prepare(c, "SELECT 1", "", NULL, &n) == INBOXD_DONE ||
		h->set_result(c, "x", 1, NULL) == INBOXD_DONE)
		return INBOXD_DONE;
	return 77;
}

START_TEST(check_always_says_why)
{
	handler = (struct inboxd_handler){.check = check_silently};
	begin_with("{}");
	ck_assert_int_eq(host_check(host, &errors), RC_FATAL);
	says(buf_str(&errors), "refused without giving a reason");
	end();
	handler.check = check_with_nonsense;
	begin_with("{}");
	ck_assert_int_eq(host_check(host, &errors), RC_FATAL);
	ck_assert_uint_gt(errors.size, 0);
	end();
	handler.check = NULL;
	begin_with("{}");
	ck_assert_int_eq(host_check(host, &errors), RC_OK);
	end();
}
END_TEST

static int32_t omit_reconcile(const struct inboxd_host *h, struct inboxd_call *c)
{
	h->omit_entry(c, "reconcile");
	return INBOXD_DONE;
}

START_TEST(traits_follow_the_flags_and_the_entries_that_check_has_left)
{
	handler = (struct inboxd_handler){.flags = INBOXD_HOLDS_TRANSACTION,
		.check = omit_reconcile,
		.perform = check_silently,
		.reconcile = check_silently};
	begin_with("{}");
	const struct handler_traits *traits = host_traits(host);
	ck_assert_int_eq(host_check(host, &errors), RC_OK);
	ck_assert(traits->has_perform && !traits->has_reconcile);
	ck_assert(traits->holds_transaction && traits->uses_conn);
	ck_assert(!traits->has_batch && !traits->has_after_commit);
	end();
}
END_TEST

UNIT_SUITE("host/host", gives_values_by_their_sources, garbage_is_not_taken_for_a_missing_value,
	an_empty_body_is_there, gives_headers_with_their_types, gives_each_header_by_its_place,
	gives_the_whole_message_and_its_key, gives_what_is_known_of_the_delivery,
	idempotency_keys_are_stable_and_differ_by_step,
	a_million_made_up_sources_do_not_fill_the_memory, gives_options_by_their_paths,
	a_table_gives_values_their_types_and_defaults,
	a_handler_gets_the_text_of_a_typed_option_in_a_plain_form,
	a_table_tells_all_errors_at_once_each_with_its_place_and_a_hint,
	check_reports_each_wrong_option_at_its_place, a_handler_without_a_table_has_no_options,
	check_always_says_why, traits_follow_the_flags_and_the_entries_that_check_has_left)
