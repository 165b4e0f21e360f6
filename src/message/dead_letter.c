/* SPDX-License-Identifier: MIT */
#include "message/dead_letter.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "message/headers.h"
#include "message/props.h"

#include <assert.h>

#define PREFIX "inboxd-"

enum {
	NAME_MAX_SIZE = 255,
	DETAIL_LEAST = 256, /* the detail is not cut shorter; headers are dropped instead */
	DROPPED_SIZE = 64,  /* room for the header that counts them */
};

enum treatment { KEEP, RENAME, LEAVE_OUT };

/* The first pattern that fits decides. */
static const struct {
	const char *header;
	enum treatment treatment;
} rules[] = {
	/* The broker's counts change with each delivery. */
	{"x-delivery-count", LEAVE_OUT},
	{"x-acquired-count", LEAVE_OUT},
	/* They would route the dead letter to further queues. */
	{"CC", RENAME},
	{"BCC", RENAME},
	/* The broker drops a message if these say that it is dead-lettered in a circle. */
	{"x-death", RENAME},
	{"x-first-death-*", RENAME},
	{"x-last-death-*", RENAME},
	/* Federated exchanges do not forward a message that was forwarded too often. */
	{"x-received-from", RENAME},
	{"x-delay", RENAME},
	{"x-stream-offset", LEAVE_OUT},
	{"x-stream-*", RENAME},
	/* These headers of an earlier dead letter are written again if they still apply. */
	{PREFIX "detail", LEAVE_OUT},
	{PREFIX "body-size", LEAVE_OUT},
	{PREFIX "headers-dropped", LEAVE_OUT},
	{"*", KEEP},
};

static enum treatment treatment_of(struct bytes name)
{
	size_t i = 0;
	while (!bytes_match(name, rules[i].header))
		i++;
	return rules[i].treatment;
}

/* ---- the message's own headers, in wire form -------------------------------------- */

/* Removes a header. */
static void remove_header(struct buf *table, struct bytes name)
{
	struct reader r = reader_of(buf_bytes(table));
	struct field f;
	size_t at = 0, size = 0;
	for (const uint8_t *begin = r.p; field_next(&r, false, &f); begin = r.p)
		if (bytes_equal(f.name, name)) {
			at = (size_t)(begin - table->data);
			size = (size_t)(r.p - begin);
		}
	if (size == 0)
		return;
	assert(table->data != NULL);
	memmove(table->data + at, table->data + at + size, table->size - at - size);
	table->size -= size;
}

/* Adds the headers with this treatment.  Returns how many cannot be added. */
static uint64_t add_headers(struct buf *table, struct bytes headers, enum treatment which)
{
	struct reader r = reader_of(headers);
	struct field f;
	uint64_t lost = 0;
	for (const uint8_t *begin = r.p; field_next(&r, false, &f); begin = r.p) {
		const uint8_t *value = f.name.data + f.name.size;
		if (treatment_of(f.name) != which)
			continue;
		if (which == KEEP) {
			buf_add(table, begin, (size_t)(r.p - begin));
			continue;
		}
		AUTO(buf) struct buf name = {0};
		buf_add_str(&name, PREFIX);
		buf_add(&name, f.name.data, f.name.size);
		if (name.size > NAME_MAX_SIZE) {
			lost++;
			continue;
		}
		buf_add_byte(table, (uint8_t)name.size);
		buf_add(table, name.data, name.size);
		buf_add(table, value, (size_t)(r.p - value));
	}
	/* All that follows malformed bytes counts as one lost header. */
	return lost + (which == KEEP && r.bad);
}

/* ---- what is added ---------------------------------------------------------------- */

/* Removes a property and adds it as a header. */
static void move_property(struct props *p, enum prop which, const char *header, struct buf *out)
{
	if (p->value[which].data != NULL)
		field_add_string(out, header, p->value[which]);
	p->value[which] = (struct bytes){0};
}

/* Returns a count from the headers of an earlier dead letter, or 0.  What that dead letter has
 * lacked is still missing, so the next one must not look complete. */
static uint64_t earlier_count(const struct props *p, const char *header)
{
	struct field f;
	if (!props_header(p, bytes_str(header), &f) || f.kind != FIELD_INTEGER || f.integer < 0)
		return 0;
	return (uint64_t)f.integer;
}

static void add_ours(const struct dead_letter *l, struct props *p, struct buf *out)
{
	/* The broker accepts only its own login. */
	move_property(p, PROP_USER_ID, PREFIX "user-id", out);
	move_property(p, PROP_EXPIRATION, PREFIX "expiration", out);
	/* Only a channel that asks may use it. */
	if (bytes_match(p->value[PROP_REPLY_TO], "amq.rabbitmq.reply-to*"))
		move_property(p, PROP_REPLY_TO, PREFIX "reply-to", out);
	field_add_string(out, PREFIX "consumer", l->consumer);
	field_add_integer(out, PREFIX "parked-id", l->parked);
	field_add_string(out, PREFIX "reason", l->reason);
	field_add_integer(out, PREFIX "attempts", l->attempts);
	field_add_string(out, PREFIX "queue", l->queue);
	field_add_string(out, PREFIX "exchange", l->exchange);
	field_add_string(out, PREFIX "routing-key", l->routing_key);
	/* A dead letter of a dead letter keeps the first time, also if that is unknown. */
	struct field earlier;
	(void)props_header(p, bytes_str(PREFIX "parked-id"), &earlier);
	field_add_integer(out, PREFIX "failed-at",
		(int64_t)(earlier.kind != FIELD_ABSENT ? earlier_count(p, PREFIX "failed-at")
						       : l->now_s));
	const uint64_t missing = earlier_count(p, PREFIX "body-size");
	if (l->is_without_body)
		field_add_integer(out, PREFIX "body-size", (int64_t)l->body_size);
	else if (l->body_size == 0 && missing != 0)
		field_add_integer(out, PREFIX "body-size", (int64_t)missing);
}

void dead_letter_encode(const struct dead_letter *l, struct buf *out)
{
	AUTO(buf) struct buf own = {0}, ours = {0}, plain = {0};
	struct props p;
	struct field f;
	char detail[DEAD_LETTER_DETAIL_MAX + 1];

	(void)props_decode(l->properties, &p);
	struct bytes headers = p.value[PROP_HEADERS];
	uint64_t dropped = add_headers(&own, headers, KEEP);
	dropped += earlier_count(&p, PREFIX "headers-dropped");
	const size_t kept = own.size;
	dropped += add_headers(&own, headers, RENAME);
	headers_remove_replaced(&own, kept); /* from an earlier dead letter */
	add_ours(l, &p, &ours);
	struct reader r = reader_of(buf_bytes(&ours));
	while (field_next(&r, false, &f))
		remove_header(&own, f.name);

	p.value[PROP_DELIVERY_MODE] = bytes_str("\2"); /* persistent */
	p.value[PROP_HEADERS] = bytes_str("");
	props_encode(&plain, &p);
	size_t fixed = plain.size + ours.size + DROPPED_SIZE + sizeof PREFIX "detail" + 5;
	utf8_clean(l->detail, detail, sizeof detail);
	struct bytes shown = bytes_str(detail);
	size_t others = fixed + own.size + DETAIL_LEAST;
	shown.size = utf8_cut(
		shown, DETAIL_LEAST + (others < DEAD_LETTER_MAX ? DEAD_LETTER_MAX - others : 0));
	fixed += shown.size;
	dropped +=
		headers_remove_largest(&own, fixed < DEAD_LETTER_MAX ? DEAD_LETTER_MAX - fixed : 0);

	field_add_string(&ours, PREFIX "detail", shown);
	if (dropped != 0)
		field_add_integer(&ours, PREFIX "headers-dropped", (int64_t)dropped);
	buf_add(&own, ours.data, ours.size);
	p.value[PROP_HEADERS] = buf_bytes(&own);
	props_encode(out, &p);
}

static bool says(const struct props *p, const char *header, const char *text)
{
	struct field f;
	return props_header(p, bytes_str(header), &f) && f.kind == FIELD_STRING &&
		bytes_equal(f.content, bytes_str(text));
}

bool dead_letter_is_of(
	const struct props *p, const char *consumer, const char *queue, uint64_t *ret_sent_s)
{
	struct field f;
	if (!props_header(p, bytes_str(PREFIX "parked-id"), &f) || f.kind == FIELD_ABSENT ||
		!(says(p, PREFIX "consumer", consumer) || says(p, PREFIX "queue", queue)))
		return false;
	*ret_sent_s = earlier_count(p, PREFIX "failed-at");
	return true;
}
