/* SPDX-License-Identifier: MIT */
/* Of a queue's argument, its policy and its operator policy, the lowest limit holds.  So only the
 * management API or the user can say that the limit is high. */
#include "mq/limit.h"

#include "base/fd.h"
#include "mq/internal.h"

#include <stdio.h>
#include <sys/param.h>

enum { DEFAULT_LIMIT = 20 }; /* RabbitMQ 3 has none. */

uint32_t mq_limit_assumed(const struct config_consumer *consumer)
{
	const struct config_argument *a = config_delivery_limit_argument(&consumer->topology);
	if (consumer->delivery_limit != 0)
		return consumer->delivery_limit;
	return a != NULL && a->integer > 0 ? (uint32_t)MIN(a->integer, MQ_LIMIT_ASSUMED)
					   : MQ_LIMIT_ASSUMED;
}

/* Only RabbitMQ 4 takes a negative number for no limit. */
uint32_t mq_limit_of(struct bytes queue, unsigned version)
{
	const int64_t limit = mq_queue_number(queue, "delivery-limit");
	if (!mq_queue_has_type(queue, "quorum"))
		return MQ_LIMIT_NONE;
	if (limit == MQ_NOT_SET)
		return version >= 4 ? DEFAULT_LIMIT : MQ_LIMIT_NONE;
	if (limit < 0)
		return version >= 4 ? MQ_LIMIT_NONE : 0;
	return (uint32_t)MIN(limit, MQ_LIMIT_NONE);
}

/* Appends text for the single quotes of a shell, with a backslash in front of `special`. */
static void add_quoted(struct buf *out, const char *text, const char *special)
{
	for (; *text != '\0'; text++) {
		if (*text == '\'')
			buf_add_str(out, "'\\'");
		if (strchr(special, *text) != NULL)
			buf_add_byte(out, '\\');
		buf_add_byte(out, (uint8_t)*text);
	}
}

static void advise(const char *vhost, const struct config_consumer *consumer, bool is_read,
	struct mq_limit *ret)
{
	AUTO(buf) struct buf text = {0};
	buf_add_str(&text, "run `rabbitmqctl set_operator_policy -p '");
	add_quoted(&text, vhost, "");
	buf_add_str(&text, "' 'inboxd-");
	add_quoted(&text, consumer->queue, "");
	buf_add_str(&text, "' '^");
	add_quoted(&text, consumer->queue, "\\^$.|?*+()[]{}");
	buf_addf(&text,
		"$' '{\"delivery-limit\": %d}'`, and remove a lower limit from the queue's policy "
		"and arguments",
		MQ_LIMIT_NONE);
	if (!is_read)
		buf_addf(&text, "; then set `delivery_limit: %d`", MQ_LIMIT_NONE);
	(void)snprintf(ret->remedy, sizeof ret->remedy, "%s", buf_str(&text));
}

/* The API names no policy during the first seconds of a queue. */
static bool ask_management(const struct config_consumer *consumer, struct buf *ret, struct err *err)
{
	if (consumer->broker->management == NULL) {
		(void)err_set(err, RC_FATAL, "broker.management is not set");
		return false;
	}
	if (mq_ask_management(consumer->broker, "queues", consumer->queue, "", ret, err) != RC_OK)
		return false;
	AUTO(free) char *policy = mq_text_at(buf_bytes(ret), "/effective_policy_definition", "");
	(void)err_set(err, RC_RETRY, "the management API does not name its policy");
	return policy != NULL;
}

/* A queue of unknown type counts as a quorum queue only where that has a limit by default. */
static bool may_have_limit(const char *type, struct bytes queue, unsigned version)
{
	if (queue.size != 0)
		return mq_queue_has_type(queue, "quorum");
	return type != NULL ? strcmp(type, "quorum") == 0 : version >= 4;
}

/* Returns false if the queue is missing or the connection is lost, and another attempt may show
 * more.  The questions need several new channels, and the broker counts a closed one a moment
 * longer.  So with a limit of channels, another attempt would end in the same way. */
static bool ask_queue(struct mq_conn *c, const char *queue, struct buf *ret, struct mq_limit *limit,
	struct err *err)
{
	const enum rc rc = mq_describe_queue(c, queue, ret, err);
	if (!c->is_channel_open && !c->is_lost)
		(void)!mq_channel_reopen(c, err);
	if (c->is_lost && c->refusal.code == AMQP_NOT_ALLOWED) {
		limit->lacks_channels = true;
	} else if (c->is_lost || rc == RC_REJECT) {
		limit->is_lasting = false;
		return false;
	}
	return true;
}

void mq_limit_read(struct mq_conn *c, const struct mq_place *place,
	const struct config_consumer *consumer, bool lacks_channels, struct mq_limit *ret,
	struct err *err)
{
	AUTO(buf) struct buf json = {0};
	struct err why;
	const char *type = consumer->stream ? "stream" : consumer->topology.type;
	const bool is_read = ask_management(consumer, &json, &why);
	*ret = (struct mq_limit){.deliveries = mq_limit_assumed(consumer),
		.is_lasting = consumer->broker->management == NULL,
		.lacks_channels = lacks_channels};
	if (json.size == 0 && type == NULL && ret->deliveries < MQ_LIMIT_FAR && !lacks_channels &&
		!ask_queue(c, consumer->queue, &json, ret, err))
		return;
	const struct bytes queue = buf_bytes(&json);
	if (!may_have_limit(type, queue, place->version))
		return;
	if (is_read || mq_queue_number(queue, "delivery-limit") != MQ_NOT_SET) {
		const uint32_t found = mq_limit_of(queue, place->version);
		ret->deliveries = is_read ? found : MIN(found, ret->deliveries);
	}
	if (ret->deliveries >= MQ_LIMIT_FAR)
		return;
	if (is_read || consumer->delivery_limit != 0)
		(void)snprintf(ret->risk, sizeof ret->risk,
			"queue \"%s\" drops a message after %u redeliveries, and each restart or "
			"lost connection causes one",
			consumer->queue, ret->deliveries);
	else
		(void)snprintf(ret->risk, sizeof ret->risk,
			"queue \"%s\" may drop a message after a few restarts; inboxd assumes the "
			"delivery limit %u, because it cannot read policies: %.300s%s",
			consumer->queue, ret->deliveries, why.text,
			ret->lacks_channels
				? "; max-channels is too low to ask for the queue's type"
				: "");
	advise(place->vhost, consumer, is_read, ret);
}
