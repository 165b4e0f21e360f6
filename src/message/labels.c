/* SPDX-License-Identifier: MIT */
/* Makes the labels of a message; labels.h has their form. */
#include "message/labels.h"

#include "base/fd.h"
#include "base/hash.h"
#include "base/timestamp.h"
#include "message/origin.h"

#include <ctype.h>

enum { LABEL_TYPE, LABEL_USER_ID, LABEL_ROUTING_KEY, LABEL_FIRST_HEADER };

static void add_label(struct buf *out, uint8_t name, struct bytes value)
{
	buf_add_byte(out, name);
	buf_add_number(out, hash_short(value), 3);
}

struct way {
	bool may_be_rerouted;  /* It was published again, perhaps with another routing key. */
	bool was_moved_before; /* That had happened before it became a dead letter of inboxd. */
	struct bytes type;     /* Celery and Symfony have it as a header. */
	struct bytes user_id;  /* A dead letter of inboxd has it as a header. */
};

/* Returns whether the header shows a move, but not that the routing key has stayed the same. */
static bool may_have_rerouted(struct field f, struct bytes routing_key)
{
	if (bytes_match(f.name, "x-death"))
		return !bytes_equal(origin_key_of_first_death(f), routing_key);
	if (bytes_match(f.name, "inboxd-routing-key") || bytes_match(f.name, "x-original-routing*"))
		return !bytes_equal(f.content, routing_key);
	return bytes_match(f.name, "x-shovelled*") || bytes_match(f.name, "x-received-from");
}

static struct way way_of(const struct props *props, struct bytes routing_key)
{
	struct way way = {.type = props->value[PROP_TYPE], .user_id = props->value[PROP_USER_ID]};
	struct reader r = reader_of(props->value[PROP_HEADERS]);
	struct field f;
	while (field_next(&r, false, &f)) {
		way.may_be_rerouted |= may_have_rerouted(f, routing_key);
		way.was_moved_before |= bytes_match(f.name, "inboxd-x-death");
		if (f.kind == FIELD_STRING && bytes_match(f.name, "inboxd-user-id"))
			way.user_id = f.content;
		if (f.kind == FIELD_STRING && props->value[PROP_TYPE].size == 0 &&
			(bytes_match(f.name, "task") ||
				(way.type.size == 0 && bytes_match(f.name, "type"))))
			way.type = f.content;
	}
	return way;
}

void labels_add(
	struct buf *out, const struct message *m, const struct props *props, const char *consumer)
{
	const struct way way = way_of(props, m->routing_key);
	struct message first = *m;
	if (way.type.size != 0)
		add_label(out, LABEL_TYPE, way.type);
	if (way.user_id.size != 0)
		add_label(out, LABEL_USER_ID, way.user_id);
	if (origin_restore(&first, props, consumer) == ORIGIN_KNOWN && !way.was_moved_before &&
		(m->exchange.size == 0 || !way.may_be_rerouted))
		add_label(out, LABEL_ROUTING_KEY, first.routing_key);
}

/* Looks at the words of a name such as X-Request-Id, sent_at or traceId. */
static bool differs_in_copies(const char *name)
{
	static const char *const words[] = {" trace", " span ", " spanid ", " b3 ", " baggage ",
		" correlation", " request id ", " requestid ", " time ", " timestamp ", " date ",
		" at ", " count ", " attempt", " retr", " death ", " inboxd "};
	AUTO(buf) struct buf spaced = {0};
	for (const char *c = name; *c != '\0'; c++) {
		if (c == name || (isupper((unsigned char)*c) && islower((unsigned char)c[-1])))
			buf_add_byte(&spaced, ' ');
		buf_add_byte(&spaced,
			isalnum((unsigned char)*c) ? (uint8_t)tolower((unsigned char)*c) : ' ');
	}
	buf_add_byte(&spaced, ' ');
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
		if (strstr(buf_str(&spaced), words[i]) != NULL)
			return true;
	return false;
}

void labels_add_header(struct buf *out, const struct props *props, const char *name)
{
	AUTO(buf) struct buf value = {0};
	struct timestamp time;
	struct field f;
	(void)props_header(props, bytes_str(name), &f);
	if (!field_text(&f, &value))
		buf_add(&value, f.content.data, f.content.size);
	const bool is_time = f.kind == FIELD_TIMESTAMP ||
		(strchr(buf_str(&value), ':') != NULL &&
			timestamp_parse_date(buf_str(&value), &time));
	if (!is_time && !differs_in_copies(name))
		add_label(out,
			(uint8_t)(LABEL_FIRST_HEADER +
				hash_short(bytes_str(name)) % (256 - LABEL_FIRST_HEADER)),
			buf_bytes(&value));
}
