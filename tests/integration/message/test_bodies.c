/* SPDX-License-Identifier: MIT */
/* Tests encoded bodies and wrong shapes, on their way to each kind of handler. */
#include "endpoint.h"

#include "base/fd.h"
#include "packing.h"

#define COUNT(a) (sizeof(a) / sizeof(a)[0])
#define TEXT "{\"id\": \"a\", \"name\": \"Grüße\"}"

static struct world w;
static struct daemon d;

static const struct way {
	const char *charset, *mark;
	enum packing packing;
	const char *type, *encoding, *compression; /* compression is a header of Celery */
	/* An endpoint gets this Content-Encoding and Content-Type. */
	const char *http;
} ways[] = {
	{"UTF-8", "", PACK_NOT, NULL, NULL, NULL, "(absent) application/json"},
	{"UTF-8", "\xef\xbb\xbf", PACK_NOT, NULL, "utf-8", NULL, "(absent) application/json"},
	{"UTF-8", "", PACK_GZIP, "text/x", "gzip:UTF-8", NULL, "gzip text/x"},
	{"UTF-8", "", PACK_ZLIB, NULL, "utf-8", "application/x-gzip", "deflate application/json"},
	{"LATIN1", "", PACK_GZIP, "text/x", "gzip, latin1", NULL, "gzip text/x; charset=latin1"},
	{"CP1252", "", PACK_NOT, "text/x;charset=cp1252", NULL, NULL,
		"(absent) text/x;charset=cp1252"},
	{"UTF-16LE", "\xff\xfe", PACK_NOT, NULL, "UTF-16", NULL,
		"(absent) application/json; charset=UTF-16"},
};

static void send_as(const struct way *way, const char *id, const char *text)
{
	AUTO(buf) struct buf converted = {0}, body = {0};
	amqp_table_entry_t header =
		entry_text("compression", way->compression != NULL ? way->compression : "");
	const amqp_basic_properties_t properties = {._flags = AMQP_BASIC_MESSAGE_ID_FLAG |
			AMQP_BASIC_HEADERS_FLAG |
			(way->type != NULL ? AMQP_BASIC_CONTENT_TYPE_FLAG : 0) |
			(way->encoding != NULL ? AMQP_BASIC_CONTENT_ENCODING_FLAG : 0),
		.message_id = amqp_cstring_bytes(id),
		.content_type = amqp_cstring_bytes(way->type != NULL ? way->type : ""),
		.content_encoding = amqp_cstring_bytes(way->encoding != NULL ? way->encoding : ""),
		.headers = {way->compression != NULL, &header}};
	buf_add_str(&converted, way->mark);
	encode_text(&converted, text, way->charset);
	encode_packed(&body, buf_bytes(&converted), way->packing);
	publish(&w, w.queue,
		&(struct msg){
			.body = buf_str(&body), .size = body.size, .properties = &properties});
	publish_confirm(&w);
}

static void send_each_way(void)
{
	for (size_t i = 0; i < COUNT(ways); i++) {
		AUTO(free) char *id = xasprintf("%zu", i);
		send_as(&ways[i], id, TEXT);
	}
}

static void begin_sql(const char *more)
{
	AUTO(free) char *text =
		xasprintf("    options:\n"
			  "      statement: INSERT INTO t VALUES ($1, $2, $3, $4)\n"
			  "      parameters: [message_id, json:/name, body, body]\n%s",
			more);
	world_begin(&w, "bodies");
	sql(&w,
		"CREATE TABLE t (id text, name text, doc jsonb, sent bytea); GRANT ALL ON t TO "
		"inboxd");
	config_handler(&w, "sql", text);
}

static int64_t rows(void)
{
	return sql_int(&w, "SELECT count(*) FROM t");
}

START_TEST(statements_get_the_text_and_a_bytea_gets_what_was_sent)
{
	begin_sql("");
	send_each_way();
	daemon_start_main(&w, &d);
	WAIT_FOR(rows() == COUNT(ways), 30);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(DISTINCT name || doc, '') FROM t"), "Grüße" TEXT);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT sent) FROM t"), COUNT(ways));
	world_end(&w);
}
END_TEST

START_TEST(a_copy_in_another_encoding_is_a_duplicate_and_other_content_is_not)
{
	begin_sql("    key: json:/id\n");
	daemon_start_main(&w, &d);
	for (size_t i = COUNT(ways); i-- > 0;)
		send_as(&ways[i], "x", TEXT);
	send_as(&ways[2], "x", "{\"id\": \"a\"}");
	wait_for_parked_states(&w, "a mismatch");
	ck_assert(has_outcomes(&w, "duplicate", COUNT(ways) - 1));
	ck_assert_int_eq(rows(), 1);
	ck_assert_str_eq(sql_text(&w, "SELECT substr(body, 1, 2) FROM parked"), "\\x1f8b");
	world_end(&w);
}
END_TEST

START_TEST(text_without_a_character_set_is_parked_and_runs_once_the_option_names_it)
{
	static const char *const statements[] = {
		"    options: {statement: 'INSERT INTO t VALUES ($1::jsonb ->> 0)'}\n",
		"    options: {statement: 'INSERT INTO t VALUES ($1)', parameters: [json:/0]}\n"};
	for (size_t i = 0; i < COUNT(statements); i++) {
		AUTO(free) char *named =
			xasprintf("%s    body: {encoding: windows-1252}\n", statements[i]);
		world_begin(&w, "bodies");
		sql(&w, "CREATE TABLE t (name text); GRANT ALL ON t TO inboxd");
		config_handler(&w, "sql", statements[i]);
		send_as(&(struct way){"CP1252", ""}, "unnamed", "[\"Grüße\"]");
		send_as(&(struct way){"CP1252", "", .encoding = "cp1252"}, "named", "[\"CAFÉ”\"]");
		daemon_start_main(&w, &d);
		wait_for_parked_states(&w, "unnamed failed");
		WAIT_FOR(rows() == 1, 30);
		ck_assert_int_eq(sql_int(&w,
					 "SELECT count(*) FROM parked WHERE detail ~ 'not "
					 "UTF-8.*body.encoding'"),
			1);
		ck_assert_int_eq(daemon_stop(&d), 0);
		config_handler(&w, "sql", named);
		sql(&w, "SELECT parked_retry(id) FROM parked");
		daemon_start_main(&w, &d);
		WAIT_FOR(rows() == 2, 30);
		ck_assert_str_eq(sql_text(&w, "SELECT string_agg(name, ' ' ORDER BY name) FROM t"),
			"CAFÉ” Grüße");
		world_end(&w);
	}
}
END_TEST

START_TEST(a_body_that_unpacks_beyond_the_limit_is_parked_at_once)
{
	static const char *const needs[] = {"", "    key: json:/id\n", "    body: {decode: true}\n",
		"    fingerprint: json:/id\n"};
	enum { SIZE = 8 << 20 };
	AUTO(free) char *large = xcalloc(SIZE + 1, 1);
	memset(large, ' ', SIZE);
	for (size_t i = 0; i < COUNT(needs); i++) {
		AUTO(free) char *more = xasprintf("    max_message_bytes: 100KiB\n%s", needs[i]);
		begin_sql(more);
		send_as(&ways[2], "large", large);
		send_as(&ways[2], "small", TEXT);
		daemon_start_main(&w, &d);
		WAIT_FOR(rows() == 1 && parked(&w, NULL) == 1, 30);
		ck_assert_str_eq(sql_text(&w, "SELECT (state, reason, attempts <= 1) FROM parked"),
			"(failed,too_large,t)");
		world_end(&w);
	}
}
END_TEST

START_TEST(a_batch_of_small_bodies_that_unpack_to_large_ones_fits_the_memory)
{
	enum { N = 150, SIZE = 4 << 20 };
	AUTO(free) char *large = xcalloc(SIZE + 1, 1);
	AUTO(buf) struct buf body = {0};
	memset(large, ' ', SIZE);
	encode_packed(&body, bytes_str(large), PACK_GZIP);
	world_begin(&w, "bodies");
	config_main(&w, "    body: {encoding: gzip}\n    batch: {time: 1m}\n");
	for (int i = 0; i < N; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		publish(&w, w.queue,
			&(struct msg){.id = id, .body = buf_str(&body), .size = body.size});
	}
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	all_once(&w, N);
	assert_memory_lt(memory_kib(role_pid(&d, "inboxd: worker"), true), 64 << 10);
	world_end(&w);
}
END_TEST

START_TEST(a_wrong_shape_writes_no_row)
{
	begin_sql("");
	publish_text(&w, "string", "\"{\\\"name\\\":\\\"a\\\"}\"");
	publish_text(&w, "array", "[{\"name\":\"b\"}]");
	publish_text(&w, "without", "{}");
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "string failed, array failed");
	WAIT_FOR(rows() == 1, 30);
	ck_assert_str_eq(sql_text(&w, "SELECT id FROM t"), "without");
	world_end(&w);
}
END_TEST

static void wait_for_results(void)
{
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM result") == COUNT(ways), 60);
}

static const char *result_of(size_t way)
{
	return sql_text(&w,
		"SELECT convert_from(data, 'UTF8') FROM result WHERE key_text(key) = '%zu'", way);
}

START_TEST(a_program_gets_what_was_sent_unless_it_is_to_be_decoded)
{
	for (int decodes = 0; decodes < 2; decodes++) {
		AUTO(free) char *more =
			xasprintf("    body: {decode: %s}\n    unprotected: allow\n"
				  "    options: {command: [/bin/cat], result: true}\n",
				decodes ? "true" : "false");
		world_begin(&w, "bodies");
		config_handler(&w, "exec", more);
		send_each_way();
		wait_for_results();
		ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT data) FROM result"),
			decodes ? 1 : COUNT(ways));
		ck_assert_str_eq(result_of(0), TEXT);
		world_end(&w);
	}
}
END_TEST

START_TEST(an_endpoint_gets_the_labels_of_what_it_gets)
{
	for (int decodes = 0; decodes < 2; decodes++) {
		AUTO(free) char *more =
			xasprintf("    body: {decode: %s}\n"
				  "    options: {url: \"${ENDPOINT}/echo/labels\", result: true}\n",
				decodes ? "true" : "false");
		world_begin(&w, "bodies");
		endpoint_start(&w, NULL);
		config_handler(&w, "http", more);
		send_each_way();
		wait_for_results();
		for (size_t i = 0; i < COUNT(ways); i++) {
			const char *said_of_it = result_of(i);
			ck_assert_msg(
				strncmp(said_of_it, TEXT " ", sizeof TEXT) == 0, "%s", said_of_it);
			if (!decodes)
				ck_assert_str_eq(said_of_it + sizeof TEXT, ways[i].http);
			else
				ck_assert_ptr_nonnull(strstr(said_of_it, "(absent) "));
		}
		world_end(&w);
	}
}
END_TEST

START_TEST(a_body_that_is_passed_on_keeps_its_label)
{
	begin_sql("      publish: {routing_key: nowhere}\n");
	send_as(&ways[4], "a", TEXT);
	daemon_start_main(&w, &d);
	WAIT_FOR(rows() == 1, 30);
	ck_assert_str_eq(sql_text(&w, "SELECT properties ->> 'content_encoding' FROM outbox"),
		"gzip, latin1");
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/bodies",
	statements_get_the_text_and_a_bytea_gets_what_was_sent,
	a_copy_in_another_encoding_is_a_duplicate_and_other_content_is_not,
	text_without_a_character_set_is_parked_and_runs_once_the_option_names_it,
	a_body_that_unpacks_beyond_the_limit_is_parked_at_once,
	SLOW(a_batch_of_small_bodies_that_unpack_to_large_ones_fits_the_memory),
	a_wrong_shape_writes_no_row, a_program_gets_what_was_sent_unless_it_is_to_be_decoded,
	an_endpoint_gets_the_labels_of_what_it_gets, a_body_that_is_passed_on_keeps_its_label)
