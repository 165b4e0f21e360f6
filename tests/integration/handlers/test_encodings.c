/* SPDX-License-Identifier: MIT */
/* The labels of an endpoint's response reach the reply, also that to a duplicate. */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"

#define JSON "Content-Type: application/json\r\n"
#define BYTES "\x1f\x8b\xff"

static struct world w;
static struct daemon d;

static const struct sample {
	const char *headers, *type, *encoding;
} samples[] = {
	{JSON "Content-Encoding: gzip", "application/json", "gzip"},
	{JSON "content-encoding:br ", "application/json", "br"},
	{JSON "Content-Encoding: deflate,zstd\r\nContent-Encoding: x-own", "application/json",
		"deflate, zstd, x-own"},
	{JSON "Content-Encoding: identity", "application/json", NULL},
	{"Content-Type: text/plain; charset=latin1\r\nContent-Encoding: gzip",
		"text/plain; charset=latin1", "gzip"},
	{"Content-Encoding: gzip", "application/octet-stream", "gzip"},
	{"Content-Type: \xff\r\nContent-Encoding: gzip", "application/octet-stream", "gzip"},
	{JSON "Content-Encoding: \xff", NULL, NULL},
};

/* The endpoint sends the body of the message back as its whole response. */
static void ask(const char *id, const char *replies, const struct sample *s)
{
	AUTO(free) char *response =
		xasprintf("HTTP/1.1 200 OK\r\nConnection: close\r\n%s\r\n\r\n" BYTES, s->headers);
	const amqp_basic_properties_t p = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_REPLY_TO_FLAG,
		.message_id = amqp_cstring_bytes(id),
		.reply_to = amqp_cstring_bytes(replies)};
	publish(&w, w.queue, &(struct msg){.body = response, .properties = &p});
	publish_confirm(&w);
}

static void expect_reply(const char *replies, const struct sample *s)
{
	amqp_message_t m = message_get(&w, replies);
	is_text(m.body, BYTES);
	ck_assert_int_eq(
		(m.properties._flags & AMQP_BASIC_CONTENT_ENCODING_FLAG) != 0, s->encoding != NULL);
	if (s->encoding != NULL)
		is_text(m.properties.content_encoding, s->encoding);
	if (s->type != NULL)
		is_text(m.properties.content_type, s->type);
	amqp_destroy_message(&m);
}

static void try_samples(int concurrency)
{
	world_begin(&w, "encodings");
	endpoint_start(&w, NULL);
	AUTO(free) char *replies = xasprintf("%s-replies", w.name);
	AUTO(free) char *more = xasprintf("    reply: true\n    concurrency: %d\n"
					  "    options: {url: '${ENDPOINT}/raw', result: true}\n",
		concurrency);
	queue_declare(&w, replies, NULL);
	config_handler(&w, "http", more);
	daemon_start_main(&w, &d);
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		AUTO(free) char *id = xasprintf("m%zu", i);
		ask(id, replies, &samples[i]);
		expect_reply(replies, &samples[i]);
	}
	ask("m0", replies, &samples[0]);
	expect_reply(replies, &samples[0]);
	ck_assert_int_gt(log_lines(&d, "stored without its Content-Type"), 0);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM request WHERE key = 'm0'"), 1);
	queue_delete(&w, replies);
	world_end(&w);
}

START_TEST(each_encoding_is_passed_on)
{
	try_samples(1);
}
END_TEST

START_TEST(each_encoding_is_passed_on_with_concurrency)
{
	try_samples(4);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/encodings", each_encoding_is_passed_on,
	each_encoding_is_passed_on_with_concurrency)
