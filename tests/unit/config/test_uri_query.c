/* SPDX-License-Identifier: MIT */
/* Tests the query parameters of a broker's URI. */
#include "base/fd.h"
#include "fixture.h"
#include "unit.h"

#include <stdlib.h>

/* Appends the printed configuration and returns true, or appends the errors. */
static bool load(const char *broker, enum config_part part, struct buf *out)
{
	AUTO(free) char *text = xasprintf("brokers:\n  b: {%s}\n", broker);
	struct config *c = config_parse("f", bytes_str(text), out);
	const bool is_good = c != NULL;
	if (is_good)
		config_print(c, part, NULL, out);
	config_free(c);
	return is_good;
}

START_TEST(parameters_mean_the_options_of_the_broker)
{
	static const char *const samples[][2] = {
		{"uri: 'amqp://h?heartbeat=30'", "uri: 'amqp://h', heartbeat: 30s"},
		{"uri: 'amqp://u:p@h:1//?connection_timeout=2500&heartbeat=5&'",
			"uri: 'amqp://u:p@h:1//', heartbeat: 5s, connect_timeout: 2500ms"},
		{"uri: 'amqp://[::1]/v?'", "uri: 'amqp://[::1]/v'"},
		{"uri: 'amqps://h?cacertfile=%2Fa%20b&certfile=/c&keyfile=k', tls: {verify: peer}",
			"uri: 'amqps://h', tls: {ca: /a b, cert: /c, key: k, verify: peer}"},
		{"uri: 'amqps://h?cacertfile=/a', tls: ~", "uri: 'amqps://h', tls: {ca: /a}"},
		{"uri: 'amqp://h?heartbeat=60', heartbeat: 1m", "uri: 'amqp://h', heartbeat: 1m"},
		{"uri: ['amqp://g?heartbeat=9', 'amqp://h', 'amqp://i?heartbeat=9']",
			"uri: ['amqp://g', 'amqp://h', 'amqp://i'], heartbeat: 9s"},
		{"uri: '${URI}'", "uri: 'amqp://u:sesame@h/v', heartbeat: 7s"},
	};
	ck_assert_int_eq(setenv("URI", "amqp://u:sesame@h/v?heartbeat=7", 1), 0);
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		AUTO(buf) struct buf got = {0}, expected = {0}, people = {0};
		ck_assert_msg(load(samples[i][0], CONFIG_FOR_CONSUMER, &got), "%s", buf_str(&got));
		ck_assert(load(samples[i][1], CONFIG_FOR_CONSUMER, &expected));
		ck_assert_str_eq(buf_str(&got), buf_str(&expected));
		ck_assert(load(samples[i][0], CONFIG_FOR_PEOPLE, &people));
		ck_assert_ptr_null(strstr(buf_str(&people), "sesame"));
	}
}
END_TEST

START_TEST(a_wrong_parameter_is_named_also_in_a_variable)
{
	static const struct {
		const char *uri, *more, *says;
	} samples[] = {
		{"amqp://h?heartbeat=30", "heartbeat: 10s",
			"brokers.b.uri: the parameter \"heartbeat\" contradicts the option "
			"heartbeat"},
		{"amqps://h?cacertfile=/a", "tls: {ca: /b}", "contradicts the option tls.ca\n"},
		{"amqp://h?heartbeat=3&heartbeat=4", "", "\"heartbeat\" has two different values"},
		{"amqp://h?hartbeat=3", "", "did you mean \"heartbeat\"?"},
		{"amqp://u:sesame@h?channel_max=9", "", "unknown parameter \"channel_max\"\n"},
		{"amqps://h?verify=verify_none", "", "hint: write the option tls.verify"},
		{"amqp://h?heartbeat=sesame", "",
			"\"heartbeat\" must be a whole number of seconds"},
		{"amqp://h?connection_timeout", "", "must be a whole number of milliseconds"},
		{"amqps://h?keyfile=%00", "", "\"keyfile\" must be a path"},
		{"amqps://h?keyfile=%ff", "", "\"keyfile\" must be a path"},
		{"amqp://h?heartbeat=0", "", "heartbeat cannot be 0"},
		{"amqp://h?heartbeat=9999", "", "heartbeat must be a duration from 1s to 1h"},
		{"amqp://h?cacertfile=/a", "", "tls has no effect"},
		{"amqp://h?password=a&sesame=b", "", "unknown parameter \"password\"\n"},
		{"amqp://h?sesame", "", "an unknown parameter\n"},
	};
	for (size_t i = 0; i < 2 * sizeof samples / sizeof samples[0]; i++) {
		AUTO(buf) struct buf got = {0};
		AUTO(free) char *broker = xasprintf("uri: '%s', %s",
			i % 2 == 0 ? "${URI}" : samples[i / 2].uri, samples[i / 2].more);
		ck_assert_int_eq(setenv("URI", samples[i / 2].uri, 1), 0);
		ck_assert_msg(!load(broker, CONFIG_FOR_PEOPLE, &got), "%s", broker);
		ck_assert_msg(strstr(buf_str(&got), samples[i / 2].says) != NULL, "%s", got.data);
		/* An error quotes the file's line, which shows parameter names unless the URI is in
		 * a variable. */
		ck_assert_msg(
			i % 2 == 1 || strstr(buf_str(&got), "sesame") == NULL, "%s", got.data);
	}
}
END_TEST

/* mq/uri.c refuses these URIs later, without quoting them. */
START_TEST(a_question_mark_in_a_password_begins_no_parameters)
{
	static const char *const uris[] = {"amqp://u:a?heartbeat=1@h", "amqp://u:1?sesame=1@h/v",
		"amqp://u:a/b?sesame=1@h", "amqp://u:a?sesame=1"};
	for (size_t i = 0; i < sizeof uris / sizeof uris[0]; i++) {
		AUTO(buf) struct buf got = {0};
		AUTO(free) char *broker = xasprintf("uri: '%s'", uris[i]);
		ck_assert_msg(load(broker, CONFIG_FOR_CONSUMER, &got), "%s", buf_str(&got));
		ck_assert_ptr_nonnull(strstr(buf_str(&got), uris[i]));
	}
}
END_TEST

UNIT_SUITE("config/uri_query", parameters_mean_the_options_of_the_broker,
	a_wrong_parameter_is_named_also_in_a_variable,
	a_question_mark_in_a_password_begins_no_parameters)
