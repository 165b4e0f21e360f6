/* SPDX-License-Identifier: MIT */
/* Of a queue's argument, its policy and its operator policy, the lowest limit holds.  So only the
 * management API or the user can say that the limit is high.  The user says it by delivery_limit,
 * or by the argument in `topology`.  A broker with relaxed checks ignores that argument for an
 * existing queue, unless the declaration also has the type quorum. */
#include "mq/limit.h"

#include "base/clock.h"
#include "base/fd.h"
#include "mq/internal.h"
#include "mq/tcp.h"

#include <ctype.h>
#include <stdio.h>
#include <sys/param.h>

enum {
	DEFAULT_LIMIT = 20,     /* RabbitMQ 3 has none. */
	POLICY_WAIT_MS = 10000, /* By default, the broker collects statistics every 5 s. */
	POLICY_EVERY_MS = 250,
};

static bool is_low(int64_t limit)
{
	return limit >= 0 && limit < MQ_LIMIT_FAR;
}

static int64_t declared_limit(const struct config_consumer *consumer)
{
	const struct config_argument *a =
		config_find_argument(&consumer->topology, "x-delivery-limit");
	return a != NULL ? a->integer : MQ_NOT_SET;
}

static uint32_t limit_by_config(const struct config_consumer *consumer, bool has_argument)
{
	const int64_t declared = declared_limit(consumer);
	if (consumer->delivery_limit != 0)
		return consumer->delivery_limit;
	if (declared == MQ_NOT_SET)
		return MQ_LIMIT_ASSUMED;
	if (is_low(declared))
		return (uint32_t)MIN(declared, MQ_LIMIT_ASSUMED);
	if (!has_argument)
		return MQ_LIMIT_ASSUMED;
	return declared < 0 ? MQ_LIMIT_NONE : (uint32_t)MIN(declared, MQ_LIMIT_NONE);
}

uint32_t mq_limit_assumed(const struct config_consumer *consumer)
{
	return limit_by_config(consumer, bytes_match(bytes_str(consumer->topology.type), "quorum"));
}

/* A queue that was down when its policy changed still applies the old limit. */
static int64_t lowest_limit(struct bytes queue)
{
	AUTO(free) char *text = mq_text_at(queue, "/delivery_limit", "");
	const int64_t wanted = mq_queue_number(queue, "delivery-limit");
	if (text == NULL || !isdigit((unsigned char)text[0]))
		return wanted;
	const int64_t applied = strtoll(text, NULL, 10);
	return wanted < 0 ? applied : MIN(wanted, applied);
}

/* Only RabbitMQ 4 takes a negative number for no limit. */
uint32_t mq_limit_of(struct bytes queue, unsigned version)
{
	const int64_t limit = lowest_limit(queue);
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

/* An operator policy is merged with the queue's ordinary policy.  But only one operator policy
 * applies, so this one has a priority below the default, and displaces none. */
static void advise_policy(
	struct buf *text, const char *vhost, const struct config_consumer *consumer, bool is_read)
{
	buf_add_str(text, "run `rabbitmqctl set_operator_policy --priority=-100 -p '");
	add_quoted(text, vhost, "");
	buf_add_str(text, "' 'inboxd-");
	add_quoted(text, consumer->queue, "");
	buf_add_str(text, "' '^");
	add_quoted(text, consumer->queue, "\\^$.|?*+()[]{}");
	buf_addf(text,
		"$' '{\"delivery-limit\": %d}'`; on a hosted broker, or if the queue's effective "
		"policy does not show that limit afterwards, set it in the queue's present policy "
		"in the management UI",
		MQ_LIMIT_NONE);
	if (!is_read)
		buf_addf(text, "; when the effective policy shows it, set `delivery_limit: %d`",
			MQ_LIMIT_NONE);
}

static void advise(const char *vhost, const struct config_consumer *consumer, struct bytes queue,
	bool is_read, struct mq_limit *ret)
{
	AUTO(buf) struct buf text = {0};
	AUTO(free) char *argument = mq_text_at(queue, "/arguments/x-delivery-limit", "");
	const int64_t wanted = mq_queue_number(queue, "delivery-limit");
	if (is_read && wanted >= MQ_LIMIT_FAR)
		buf_add_str(&text,
			"the queue has not applied its policy; if this lasts, change the policy's "
			"delivery-limit while the queue runs");
	else if (is_low(argument != NULL ? strtoll(argument, NULL, 10) : declared_limit(consumer)))
		buf_addf(&text,
			"no policy can raise the queue's argument x-delivery-limit; replace the "
			"queue, once it is empty, by one with `x-delivery-limit: %d`",
			MQ_LIMIT_NONE);
	else
		advise_policy(&text, vhost, consumer, is_read);
	(void)snprintf(ret->remedy, sizeof ret->remedy, "%s", buf_str(&text));
}

/* RC_RETRY: the API describes a quorum queue, but does not name its policy yet. */
static enum rc ask_policy(const struct config_consumer *consumer, struct buf *ret, struct err *err)
{
	if (consumer->broker->management == NULL)
		return err_set(err, RC_FATAL, "broker.management is not set");
	if (mq_ask_management_for_queue(consumer->broker, consumer->queue, ret, err) != RC_OK)
		return err->rc;
	if (mq_queue_has_type(buf_bytes(ret), "quorum") && !mq_queue_has_policy(buf_bytes(ret)))
		return err_set(err, RC_RETRY, "the management API does not name its policy");
	return RC_OK;
}

/* The limit that a queue applies is among its statistics, which are some seconds old. */
static bool is_policy_unconfirmed(struct bytes queue, unsigned version)
{
	AUTO(free) char *policy =
		mq_text_at(queue, "/effective_policy_definition/delivery-limit", "");
	AUTO(free) char *applied = mq_text_at(queue, "/delivery_limit", "");
	return version >= 4 && policy != NULL && mq_queue_has_type(queue, "quorum") &&
		!is_low(mq_queue_number(queue, "delivery-limit")) &&
		(applied == NULL || is_low(lowest_limit(queue)));
}

/* Before 4.2.5, the API names no policy during the first seconds of a queue or a broker.  An API
 * that has answered before may be starting with its broker.  Waiting in vain is not repeated.
 * RC_UNKNOWN: a stop or the loss of the connection has ended the wait. */
static enum rc await_policy(struct mq_conn *c, const struct config_consumer *consumer,
	struct mq_limit_past past, int interrupt_fd, struct buf *ret, struct err *why,
	struct err *err)
{
	const uint64_t until_ms = clock_ms() + POLICY_WAIT_MS;
	struct err ignored;
	for (;;) {
		const enum rc rc = ask_policy(consumer, ret, why);
		bool may_come = rc != RC_REJECT && past.api == MQ_API_ANSWERED;
		if (rc == RC_RETRY)
			may_come = past.api != MQ_API_FAILED;
		else if (rc == RC_OK)
			may_come = !past.is_unconfirmed &&
				is_policy_unconfirmed(buf_bytes(ret), c->version);
		if (!may_come || clock_ms() >= until_ms)
			return rc;
		const uint64_t next_ms = clock_ms() + POLICY_EVERY_MS;
		if (mq_heartbeat(c, err) != RC_OK ||
			mq_wait_fd(-1, 0, next_ms, interrupt_fd, &ignored) == RC_RETRY)
			return RC_UNKNOWN;
	}
}

enum rc mq_channel_ensure(struct mq_conn *c, struct err *err)
{
	if (c->is_lost)
		return err->rc = RC_UNAVAILABLE;
	return c->is_channel_open ? RC_OK : mq_channel_reopen(c, err);
}

bool mq_lacks_channels(const struct mq_conn *c)
{
	return c->is_lost && c->refusal.code == AMQP_NOT_ALLOWED;
}

/* A wrong URL of the API also gives the status 404, so the broker must agree. */
static bool lacks_queue(struct mq_conn *c, const char *queue, struct err *err)
{
	const bool is_missing = mq_find_queue(c, queue, err) == RC_REJECT;
	(void)!mq_channel_ensure(c, err);
	return is_missing;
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
	(void)!mq_channel_ensure(c, err);
	limit->past.lacks_channels = mq_lacks_channels(c);
	return limit->past.lacks_channels || !(c->is_lost || rc == RC_REJECT);
}

/* A broker with relaxed checks accepts the type classic for a quorum queue. */
static const char *known_type(const struct config_consumer *consumer)
{
	const char *type = consumer->stream ? "stream" : consumer->topology.type;
	return type != NULL && strcmp(type, "classic") != 0 ? type : NULL;
}

void mq_limit_read(struct mq_conn *c, const struct mq_place *place,
	const struct config_consumer *consumer, struct mq_limit_past past, int interrupt_fd,
	struct mq_limit *ret, struct err *err)
{
	AUTO(buf) struct buf json = {0};
	struct err why;
	const char *type = known_type(consumer);
	const enum rc rc = await_policy(c, consumer, past, interrupt_fd, &json, &why, err);
	const bool is_read = rc == RC_OK;
	if (rc != RC_REJECT && rc != RC_UNKNOWN)
		past.api = is_read ? MQ_API_ANSWERED : MQ_API_FAILED;
	if (is_read)
		past.is_unconfirmed = is_policy_unconfirmed(buf_bytes(&json), c->version);
	*ret = (struct mq_limit){
		.deliveries = mq_limit_assumed(consumer), .may_be_single = true, .past = past};
	if (rc == RC_UNKNOWN)
		return;
	/* The policy can be read once the queue exists. */
	if (rc == RC_REJECT && !is_low(declared_limit(consumer)) &&
		lacks_queue(c, consumer->queue, err))
		return;
	if (json.size == 0 && type == NULL && !past.lacks_channels &&
		!ask_queue(c, consumer->queue, &json, ret, err))
		return;
	const struct bytes queue = buf_bytes(&json);
	ret->may_be_single = queue.size == 0 || mq_queue_is_single(queue);
	if (!may_have_limit(type, queue, place->version))
		return;
	ret->expires = mq_queue_number(queue, "expires") != MQ_NOT_SET ||
		config_find_argument(&consumer->topology, "x-expires") != NULL;
	ret->may_expire = ret->expires || !is_read;
	if (is_read || mq_queue_number(queue, "delivery-limit") != MQ_NOT_SET) {
		const uint32_t found = mq_limit_of(queue, place->version);
		ret->deliveries = is_read ? found : MIN(found, limit_by_config(consumer, true));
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
			ret->past.lacks_channels
				? "; max-channels is too low to ask for the queue's type"
				: "");
	advise(place->vhost, consumer, queue, is_read, ret);
}
