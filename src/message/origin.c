/* SPDX-License-Identifier: MIT */
/* Reads the first exchange and routing key from the headers of inboxd's and RabbitMQ's dead
 * letters, and of messages that queue federation or Spring AMQP has moved. */
#include "message/origin.h"

enum { NAME_MAX_SIZE = 255 };

static struct field member(struct bytes table, const char *name)
{
	struct reader r = reader_of(table);
	struct field f, found = {.kind = FIELD_ABSENT};
	while (field_next(&r, false, &f))
		if (bytes_equal(f.name, bytes_str(name)))
			found = f;
	return found;
}

static bool is_name(struct field f)
{
	return (f.kind == FIELD_STRING || f.kind == FIELD_BYTES) && f.content.size <= NAME_MAX_SIZE;
}

static bool says(struct field f, struct bytes name)
{
	return is_name(f) && bytes_equal(f.content, name);
}

static void restore(struct message *m, struct field exchange, struct field routing_key)
{
	if (!is_name(exchange) || !is_name(routing_key))
		return;
	m->exchange = exchange.content;
	m->routing_key = routing_key.content;
}

/* The last entry of x-death is the oldest, and wins.  Entries of other queues are skipped:
 * publishers delay a message by letting it expire in such a queue, with an unrelated routing
 * key. */
static void restore_by_deaths(struct message *m, struct field deaths)
{
	const struct bytes queue = m->routing_key;
	struct reader r = reader_of(deaths.content);
	struct field death, key;
	while (deaths.kind == FIELD_ARRAY && field_next(&r, true, &death)) {
		if (death.kind != FIELD_TABLE || !says(member(death.content, "queue"), queue))
			continue;
		const struct field exchange = member(death.content, "exchange");
		const struct field keys = member(death.content, "routing-keys");
		struct reader first = reader_of(keys.content);
		if (exchange.content.size != 0 && keys.kind == FIELD_ARRAY &&
			field_next(&first, true, &key))
			restore(m, exchange, key);
	}
}

struct bytes origin_key_of_first_death(struct field deaths)
{
	struct reader r = reader_of(deaths.content);
	struct field death, oldest = {.kind = FIELD_ABSENT}, key;
	while (deaths.kind == FIELD_ARRAY && field_next(&r, true, &death))
		oldest = death.kind == FIELD_TABLE ? member(death.content, "routing-keys") : oldest;
	r = reader_of(oldest.content);
	return oldest.kind == FIELD_ARRAY && field_next(&r, true, &key) ? key.content
									: bytes_str("");
}

static void restore_moved(struct message *m, struct bytes headers)
{
	const struct field exchange = member(headers, "x-original-exchange");
	if (exchange.content.size == 0)
		return;
	restore(m, exchange, member(headers, "x-original-routingKey"));
	restore(m, exchange, member(headers, "x-original-routing-key"));
}

enum origin origin_restore(struct message *m, const struct props *props, const char *consumer)
{
	const struct bytes headers = props->value[PROP_HEADERS];
	if (m->exchange.size != 0)
		return ORIGIN_KNOWN;
	if (headers.size == 0)
		return ORIGIN_UNKNOWN;
	const struct field queue = member(headers, "inboxd-queue");
	if (queue.kind != FIELD_ABSENT &&
		(says(queue, m->routing_key) ||
			says(member(headers, "inboxd-consumer"), bytes_str(consumer)))) {
		if ((m->body_size == 0 &&
			    member(headers, "inboxd-body-size").kind != FIELD_ABSENT) ||
			member(headers, "inboxd-headers-dropped").kind != FIELD_ABSENT)
			return ORIGIN_INCOMPLETE;
		restore(m, member(headers, "inboxd-exchange"),
			member(headers, "inboxd-routing-key"));
	} else {
		restore_by_deaths(m, member(headers, "x-death"));
		if (m->exchange.size == 0)
			restore_moved(m, headers);
	}
	return m->exchange.size != 0 ? ORIGIN_KNOWN : ORIGIN_UNKNOWN;
}
