/* SPDX-License-Identifier: MIT */
/* Messages that are being received. */
#include "consumer/broker/receive.h"

#include "config/route.h"
#include "message/resend.h"
#include "message/origin.h"
#include "message/props.h"

#include <string.h>

enum { ROOM = 128 }; /* for the lengths of fields, and for most keys */

void receive_done(struct receive *r)
{
	buf_done(&r->item);
	buf_done(&r->key);
	buf_done(&r->entity);
}

static void park(struct receive *r, enum park_reason reason)
{
	r->must_park = true;
	r->park_reason = reason;
}

/* The route is looked for only if it matters for the key.  The worker finds it anyway. */
static enum key_result extract_key(struct receive *r, const struct source_message *sm)
{
	const struct config_consumer *c = r->config;
	buf_clear(&r->key);
	if (!c->has_keys_by_route) {
		const enum key_result result = resend_extract_key(
			c->identity, (struct bytes){}, &c->defaults.key, sm, &r->key, &r->why);
		if (result == KEY_OK || !config_has_routes(c))
			return result;
	}
	const struct config_route *route = route_find(c, sm, &r->key, &r->why);
	buf_clear(&r->key);
	return route == NULL || route->is_ignored
		? KEY_NONE
		: resend_extract_key(
			  c->identity, (struct bytes){}, &route->key, sm, &r->key, &r->why);
}

static void find_key(struct receive *r, const struct source_message *sm)
{
	if (r->config->order.entity.text != NULL) /* if it has none, the worker parks it */
		(void)order_entity(&r->config->order, sm, &r->entity, &r->why);
	switch (extract_key(r, sm)) {
	case KEY_OK:
		buf_add(&r->item, r->key.data, r->key.size);
		r->key_size = r->key.size;
		break;
	case KEY_NONE:
		break;
	case KEY_MISSING:
		park(r, PARK_NO_KEY);
		break;
	case KEY_UNUSABLE:
		park(r, PARK_UNUSABLE_KEY);
		break;
	}
}

bool receive_is_decodable(const struct message *head)
{
	struct props props;
	struct field none;
	return props_decode(head->properties, &props) && props_header(&props, bytes_str(""), &none);
}

static void read_message(struct receive *r)
{
	struct reader reader = reader_of(buf_bytes(&r->item));
	const struct body_rule rule = config_body_rule(r->config);
	struct message m;
	struct source_message sm;
	if (!message_decode(&reader, &m)) { /* cannot be: we encoded it */
		(void)err_set(&r->why, RC_REJECT, "it was damaged in memory");
		park(r, PARK_UNDECODABLE);
		return;
	}
	if (!receive_is_decodable(&m)) {
		(void)err_set(&r->why, RC_REJECT, "its properties are not valid AMQP");
		park(r, PARK_UNDECODABLE);
		return;
	}
	source_message_init(&sm, &m);
	if (r->config->reads_routing_key)
		(void)origin_restore(&m, &sm.props, r->config->name);
	if (r->config->identifies_by_body)
		source_message_decode(&sm, &rule);
	r->unpacked_bytes += sm.body.state > BODY_DECODED ? rule.max_bytes : sm.body.store.size;
	find_key(r, &sm);
	body_done(&sm.body);
}

static bool finish_if_complete(struct receive *r)
{
	if (r->left != 0)
		return false;
	if (r->state == RECEIVE_BODY)
		read_message(r);
	r->state = RECEIVE_NONE;
	return true;
}

static void begin(struct receive *r, const struct message *head)
{
	r->state = RECEIVE_BODY;
	r->must_park = false;
	r->key_size = 0;
	r->size = r->left = head->body_size;
	buf_clear(&r->item);
	buf_clear(&r->entity);
	/* One allocation for the whole message. */
	(void)buf_reserve(&r->item,
		ROOM + head->exchange.size + head->routing_key.size + head->properties.size +
			head->body.size);
	message_encode_head(&r->item, head);
}

bool receive_begin(struct receive *r, const struct message *head)
{
	if (head->body_size <= r->config->max_message_bytes) {
		begin(r, head);
		return finish_if_complete(r);
	}
	struct message without_body = *head;
	without_body.body = bytes_of(NULL, 0);
	begin(r, &without_body);
	r->state = RECEIVE_HELD;
	park(r, PARK_TOO_LARGE);
	(void)err_set(&r->why, RC_REJECT, "body of %llu bytes is over max_message_bytes = %llu",
		(unsigned long long)head->body_size,
		(unsigned long long)r->config->max_message_bytes);
	return true;
}

bool receive_piece(struct receive *r, struct bytes piece)
{
	if (r->state == RECEIVE_NONE)
		return false;
	r->left -= piece.size < r->left ? piece.size : r->left;
	if (r->state == RECEIVE_BODY)
		buf_add(&r->item, piece.data, piece.size);
	return finish_if_complete(r);
}

static bool has_integer(const struct message *head, const char *header, struct field *ret)
{
	struct props props;
	return props_decode(head->properties, &props) &&
		props_header(&props, bytes_str(header), ret) && ret->kind == FIELD_INTEGER;
}

bool receive_is_counted(const struct message *head)
{
	struct field count;
	return has_integer(head, "x-delivery-count", &count);
}

/* Whatever we have declared, the queue may be a quorum queue: a broker may accept any type for one
 * that exists.  If the header comes from a publisher, the message is parked and runs at once. */
bool receive_is_near_limit(uint32_t limit, const struct message *head)
{
	struct field count;
	int64_t near = limit > 1 ? limit / 2 : 1;
	return head->redelivered && has_integer(head, "x-delivery-count", &count) &&
		(count.is_unsigned || count.integer >= near);
}

uint64_t receive_offset(const struct message *head)
{
	struct field f;
	bool has = has_integer(head, "x-stream-offset", &f) && !f.is_unsigned && f.integer >= 0;
	return has ? (uint64_t)f.integer : OFFSET_UNKNOWN;
}

bool receive_is_like_stream(const struct message *head)
{
	return !head->redelivered && receive_offset(head) != OFFSET_UNKNOWN;
}
