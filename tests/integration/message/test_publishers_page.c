/* SPDX-License-Identifier: MIT */
/* Sends the messages of docs/keys.md, with the options that the page gives for them.  Each
 * test has only the routes that it expects, so a message with another one would be parked. */
#include "publishers.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdlib.h>

enum { HEADERS_MAX = 8, UNCONFIRMED_CHANNEL = 2 };

/* Stands for the page's message, with each first text of a pair replaced by the second. */
#define CHANGED(...) ARGS(__VA_ARGS__)
#define AS_SHOWN ((const char *const[]){NULL})

static struct world w;
static struct daemon d;
static const char *publisher;
static int n_effects, n_duplicates, n_parked;

/* ---- sending --------------------------------------------------------------------------------- */

static char *changed_message(const char *const *pairs)
{
	char *text = publisher_block(publisher, "text");
	ck_assert_msg(text != NULL, "the page has no message of %s", publisher);
	for (; pairs[0] != NULL; pairs += 2) {
		AUTO(buf) struct buf out = {0};
		const char *rest = text;
		for (const char *at; (at = strstr(rest, pairs[0])) != NULL;
			rest = at + strlen(pairs[0]))
			buf_addf(&out, "%.*s%s", (int)(at - rest), rest, pairs[1]);
		ck_assert_msg(rest != text, "the message of %s has no %s", publisher, pairs[0]);
		buf_add_str(&out, rest);
		free(text);
		text = xstrdup(buf_str(&out));
	}
	return text;
}

static amqp_table_entry_t header_of(const char *name, const char *value)
{
	amqp_table_entry_t header = entry_text(name, value);
	if (strcmp(value, "null") == 0)
		header.value.kind = AMQP_FIELD_KIND_VOID;
	else if (value[strspn(value, "0123456789")] == '\0')
		header = entry_int(name, strtoll(value, NULL, 10));
	return header;
}

static void set_property(amqp_basic_properties_t *p, const char *source, const char *value)
{
	const struct {
		const char *source;
		amqp_flags_t flag;
		amqp_bytes_t *field;
	} known[] = {
		{"message_id", AMQP_BASIC_MESSAGE_ID_FLAG, &p->message_id},
		{"property:type", AMQP_BASIC_TYPE_FLAG, &p->type},
		{"property:content_type", AMQP_BASIC_CONTENT_TYPE_FLAG, &p->content_type},
		{"property:content_encoding", AMQP_BASIC_CONTENT_ENCODING_FLAG,
			&p->content_encoding},
		{"property:correlation_id", AMQP_BASIC_CORRELATION_ID_FLAG, &p->correlation_id},
	};
	for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
		if (strcmp(source, known[i].source) == 0) {
			p->_flags |= known[i].flag;
			*known[i].field = amqp_cstring_bytes(value);
			return;
		}
	ck_abort_msg("unknown source %s", source);
}

/* A message is lines of "SOURCE = VALUE" and an empty line, if it has any, and the body. */
static void send_message(const char *const *pairs)
{
	AUTO(free) char *text = changed_message(pairs);
	amqp_table_entry_t headers[HEADERS_MAX];
	amqp_basic_properties_t p = {._flags = AMQP_BASIC_HEADERS_FLAG, .headers = {0, headers}};
	const char *routing_key = w.queue;
	char *body = text;
	for (bool is_head = strstr(text, "\n\n") != NULL; is_head; is_head = body[0] != '\n') {
		char *line = strsep(&body, "\n");
		const char *source = strsep(&line, " ");
		ck_assert_msg(
			line != NULL && strncmp(line, "= ", 2) == 0, "%s has no value", source);
		const char *value = line + 2;
		if (strcmp(source, "routing_key") == 0) {
			routing_key = value;
		} else if (strncmp(source, "header:", 7) == 0) {
			ck_assert_int_lt(p.headers.num_entries, HEADERS_MAX);
			headers[p.headers.num_entries++] = header_of(source + 7, value);
		} else {
			set_property(&p, source, value);
		}
	}
	queue_bind(&w, w.queue, "amq.topic", routing_key);
	ck_assert_int_eq(amqp_basic_publish(w.broker, UNCONFIRMED_CHANNEL,
				 amqp_cstring_bytes("amq.topic"), amqp_cstring_bytes(routing_key),
				 0, 0, &p, amqp_cstring_bytes(body + (body[0] == '\n'))),
		AMQP_STATUS_OK);
}

/* ---- what becomes of a message --------------------------------------------------------------- */

static int64_t duplicates(void)
{
	int64_t sum = 0;
	inboxctl_ok(&w, ARGS("metrics"));
	for (const char *at = said; (at = strstr(at, "outcome=\"duplicate\"")) != NULL; at++)
		sum += strtoll(strstr(at, "} ") + 2, NULL, 10);
	return sum;
}

static void expect(const char *const *pairs, int *count)
{
	send_message(pairs);
	++*count;
	WAIT_FOR(effects(&w) + parked(&w, NULL) + duplicates() >=
			n_effects + n_parked + n_duplicates,
		15);
	ck_assert_msg(parked(&w, NULL) == n_parked, "parked: %s",
		sql_text(&w, "SELECT string_agg(reason || ' ' || detail, '; ') FROM parked"));
	ck_assert_int_eq(effects(&w), n_effects);
}

static void is_new(const char *const *pairs)
{
	expect(pairs, &n_effects);
}

static void is_duplicate(const char *const *pairs)
{
	expect(pairs, &n_duplicates);
}

static void is_parked(const char *reason, const char *const *pairs)
{
	expect(pairs, &n_parked);
	ck_assert_str_eq(sql_text(&w, "SELECT reason FROM parked ORDER BY id DESC"), reason);
}

/* The message of the page has an effect, and the same bytes again are a duplicate.  The handler
 * reads the source `order`, which has the number of the order in it. */
static void begin(const char *name, const char *routes, const char *order)
{
	publisher = name;
	n_effects = n_duplicates = n_parked = 0;
	AUTO(free) char *options = publisher_options(publisher, routes);
	AUTO(free) char *all = xasprintf("%s    options:\n"
					 "      statement: INSERT INTO effect (key) VALUES "
					 "(substring($1::text, 'o-[0-9]+'))\n"
					 "      parameters: [\"%s\"]\n",
		options, order);
	world_begin(&w, "page");
	config_handler(&w, "sql", all);
	daemon_start_main(&w, &d);
	is_new(AS_SHOWN);
	is_duplicate(AS_SHOWN);
}

/* Another order has its effect, and other data under a known key is no duplicate. */
static void end(const char *orders)
{
	is_new(CHANGED("17", "18"));
	is_parked("mismatch", CHANGED("12.5", "99.5"));
	ck_assert_str_eq(effects_in_order(&w), orders);
	world_end(&w);
}

/* ---- publishers ------------------------------------------------------------------------------ */

START_TEST(pika_has_the_id_and_type_that_its_user_sets)
{
	begin("pika", "order.placed: {}", "json:/id");
	end("o-17 o-18");
}
END_TEST

START_TEST(amqplib_has_the_id_and_type_that_its_user_sets)
{
	begin("amqplib", "order.placed: {}", "json:/id");
	end("o-17 o-18");
}
END_TEST

START_TEST(a_retry_of_celery_runs_once_more_and_eta_is_waited_for)
{
	begin("Celery", "orders.book: {}", "json:/0/0");
	is_duplicate(
		CHANGED("\"chain\": null", "\"chain\": [{\"options\": {\"task_id\": \"b\"}}]"));
	is_new(CHANGED("retries = 0", "retries = 1", "12.5", "13"));
	is_duplicate(CHANGED("retries = 0", "retries = 1", "12.5", "13", "eta = null",
		"eta = 2020-01-31T12:00:00.250000+00:00"));
	is_parked("not_before",
		CHANGED("17", "19", "eta = null", "eta = 2100-01-31T12:00:00.250000+00:00"));
	end("o-17 o-17 o-18");
}
END_TEST

START_TEST(a_request_of_nestjs_is_a_duplicate_whatever_its_own_id)
{
	begin("NestJS", "order.placed: {}", "json:/data/id");
	is_duplicate(CHANGED("}}", "},\"id\":\"23daed02-b07f-4049-ba89-9ab3ce94b96a\"}"));
	end("o-17 o-18");
}
END_TEST

START_TEST(a_stamp_of_symfony_makes_no_other_message)
{
	begin("Symfony Messenger", "'App\\Message\\OrderPlaced': {}", "json:/id");
	is_duplicate(CHANGED("\n\n",
		"\nheader:X-Message-Stamp-Symfony\\Component\\Messenger\\Stamp\\RedeliveryStamp = "
		"[{\"retryCount\":1}]\n\n"));
	end("o-17 o-18");
}
END_TEST

START_TEST(a_job_that_laravel_retries_is_a_duplicate)
{
	begin("Laravel", "'App\\Jobs\\BookOrder': {}", "json:/data/command");
	is_duplicate(CHANGED("\"retryUntil\":null", "\"retryUntil\":1769860800"));
	end("o-17 o-18");
}
END_TEST

START_TEST(a_retry_count_of_spring_makes_no_other_message)
{
	begin("Spring AMQP", "com.shop.OrderPlaced: {}", "json:/id");
	is_duplicate(CHANGED("\n\n", "\nheader:retry-count = 1\n\n"));
	end("o-17 o-18");
}
END_TEST

START_TEST(a_redelivery_of_masstransit_is_a_duplicate_under_its_new_id)
{
	begin("MassTransit", "'urn:message:Shop:OrderPlaced': {}", "json:/message/id");
	is_duplicate(CHANGED("12:00:00", "12:00:09", "web-1", "web-2"));
	is_duplicate(CHANGED("6b0017", "6b0099", "\n\n",
		"\nheader:MT-OriginalMessageId = 3c5e0000-9b1a-0242-7d10-08de4a6b0017\n\n",
		"\"headers\": {}", "\"headers\": {\"MT-Redelivery-Count\": 1}"));
	end("o-17 o-18");
}
END_TEST

START_TEST(nservicebus_keeps_key_and_route_over_retries_and_versions)
{
	begin("NServiceBus", "Shop.OrderPlaced: {}", "json:/Id");
	is_duplicate(CHANGED("12:00:00", "12:00:09", "1.0.0.0", "1.1.0.0", "\n\n",
		"\nheader:NServiceBus.Retries = 1\n\n"));
	end("o-17 o-18");
}
END_TEST

START_TEST(cap_may_send_the_same_id_at_another_time)
{
	begin("CAP", "order.placed: {}", "json:/Id");
	is_duplicate(CHANGED("12:00:00", "12:00:09"));
	end("o-17 o-18");
}
END_TEST

#define DEBEZIUM_ROW "first:json:/after/id|json:/before/id"
#define AS_DELETE                                                                      \
	"\"before\": null, \"after\"", "\"after\": null, \"before\"", "\"op\": \"c\"", \
		"\"op\": \"d\""

START_TEST(each_change_of_debezium_runs_once_also_a_delete)
{
	begin("Debezium", "c: {}, u: {}, d: {}", DEBEZIUM_ROW);
	is_duplicate(CHANGED("800250", "809000"));
	is_new(CHANGED("\"c\"", "\"u\"", "24023128", "24023200", "12.5", "13"));
	is_new(CHANGED("\"c\"", "\"u\"", "24023128", "24023300", "12.5", "13"));
	is_new(CHANGED(AS_DELETE, "24023128", "24023400"));
	is_duplicate(CHANGED(AS_DELETE, "24023128", "24023400", "800250", "809000"));
	publish_text(&w, NULL, "default"); /* this message is a tombstone */
	n_parked++;
	WAIT_FOR(parked(&w, NULL) == n_parked, 15);
	end("o-17 o-17 o-17 o-17 o-18");
}
END_TEST

START_TEST(rows_of_a_snapshot_of_debezium_share_a_position_or_have_none)
{
	begin("Debezium", "c: {}, r: {}", DEBEZIUM_ROW);
	is_new(CHANGED("\"c\"", "\"r\""));
	is_duplicate(CHANGED("\"c\"", "\"r\"", "800250", "809000"));
	is_new(CHANGED("\"c\"", "\"r\"", "o-17", "o-19"));
	is_new(CHANGED("\"c\"", "\"r\"", "orders", "returns"));
	is_new(CHANGED("\"c\"", "\"r\"", "public", "archive"));
	is_new(CHANGED("\"c\"", "\"r\"", "24023128", "null"));
	is_new(CHANGED("\"c\"", "\"r\"", "24023128", "null", "800250", "809000", "12.5", "13"));
	end("o-17 o-17 o-19 o-17 o-17 o-17 o-17 o-18");
}
END_TEST

START_TEST(an_event_of_dapr_is_known_by_its_source_and_id)
{
	begin("Dapr", "orders: {}", "json:/data/id");
	is_duplicate(CHANGED("12:00:00Z\"", "12:00:09Z\",\"traceparent\":\"\""));
	is_new(CHANGED("checkout", "returns"));
	end("o-17 o-17 o-18");
}
END_TEST

START_TEST(watermill_has_its_id_in_a_header)
{
	begin("Watermill", "shop.OrderPlaced: {}", "json:/id");
	end("o-17 o-18");
}
END_TEST

START_TEST(mqtt_has_its_id_in_the_body)
{
	begin("MQTT", "orders.placed: {}", "json:/id");
	end("o-17 o-18");
}
END_TEST

START_TEST(amqp_1_0_has_its_id_in_a_property_or_a_header)
{
	begin("AMQP 1.0", "order.placed: {}", "json:/id");
	is_new(CHANGED("17", "19", "message_id", "header:x-message-id"));
	is_duplicate(CHANGED("17", "19", "message_id", "header:x-message-id"));
	end("o-17 o-19 o-18");
}
END_TEST

START_TEST(a_retry_of_dramatiq_is_a_duplicate_and_eta_is_waited_for)
{
	begin("Dramatiq", "book_order: {}", "json:/args/0");
	is_duplicate(
		CHANGED("default", "default.DQ", "{}", "{\"retries\":1,\"eta\":1580472000000}"));
	is_parked("not_before", CHANGED("17", "19", "{}", "{\"eta\":4102358400000}"));
	end("o-17 o-18");
}
END_TEST

START_TEST(a_retry_of_active_job_runs_once_more)
{
	begin("Active Job", "BookOrderJob: {}", "json:/arguments/0");
	is_duplicate(CHANGED("12:00:00", "12:00:09"));
	is_new(CHANGED("\"executions\":0", "\"executions\":1"));
	end("o-17 o-17 o-18");
}
END_TEST

START_TEST(easynetq_has_only_a_correlation_id)
{
	begin("EasyNetQ", "'Shop.OrderPlaced, Shop': {}", "json:/Id");
	end("o-17 o-18");
}
END_TEST

START_TEST(rebus_has_its_type_in_a_header)
{
	begin("Rebus", "'Shop.OrderPlaced, Shop': {}", "json:/Id");
	end("o-17 o-18");
}
END_TEST

START_TEST(a_further_attempt_of_wolverine_is_a_duplicate)
{
	begin("Wolverine", "Shop.OrderPlaced: {}", "json:/id");
	is_duplicate(CHANGED("attempts = 0", "attempts = 1"));
	end("o-17 o-18");
}
END_TEST

START_TEST(an_event_of_knative_is_known_by_its_source_and_id)
{
	begin("Knative", "order.placed: {}", "json:/id");
	is_new(CHANGED("checkout", "returns"));
	end("o-17 o-17 o-18");
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/publishers_page", pika_has_the_id_and_type_that_its_user_sets,
	amqplib_has_the_id_and_type_that_its_user_sets,
	a_retry_of_celery_runs_once_more_and_eta_is_waited_for,
	a_request_of_nestjs_is_a_duplicate_whatever_its_own_id,
	a_stamp_of_symfony_makes_no_other_message, a_job_that_laravel_retries_is_a_duplicate,
	a_retry_count_of_spring_makes_no_other_message,
	a_redelivery_of_masstransit_is_a_duplicate_under_its_new_id,
	nservicebus_keeps_key_and_route_over_retries_and_versions,
	cap_may_send_the_same_id_at_another_time, each_change_of_debezium_runs_once_also_a_delete,
	rows_of_a_snapshot_of_debezium_share_a_position_or_have_none,
	an_event_of_dapr_is_known_by_its_source_and_id, watermill_has_its_id_in_a_header,
	mqtt_has_its_id_in_the_body, amqp_1_0_has_its_id_in_a_property_or_a_header,
	a_retry_of_dramatiq_is_a_duplicate_and_eta_is_waited_for,
	a_retry_of_active_job_runs_once_more, easynetq_has_only_a_correlation_id,
	rebus_has_its_type_in_a_header, a_further_attempt_of_wolverine_is_a_duplicate,
	an_event_of_knative_is_known_by_its_source_and_id)
