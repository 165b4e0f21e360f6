/* SPDX-License-Identifier: MIT */
/* A queue is described by a JSON object in the form of the management API. */
#include "ctl/doctor/queue.h"

#include "base/fd.h"
#include "base/json.h"
#include "mq/mq.h"
#include "publisher/publisher.h"

#include <inttypes.h>

#define SET_TARGET "give it a dead-letter-exchange that leads to a queue, by rabbitmqctl set_policy"

enum {
	DISCONNECTED_TIMEOUT_MS = 60000,
	HOPS_MAX = 8,
	VISITS_MAX = 64, /* of exchanges, for one consumer */
};

struct visit {
	struct findings *f;
	const struct config_broker *broker;
	struct mq_conn *mq;
	bool waits_for_lost_nodes; /* The broker is RabbitMQ 4.3 or later. */
	bool has_management;       /* it is configured, and has not failed */
	const struct config_consumer *consumer;
	const char *way[HOPS_MAX]; /* the queues that a dead letter has left so far */
	size_t n_way, n_visits;
};

/* ---- settings -------------------------------------------------------------------------------- */

static bool is_at(struct bytes json, const char *pointer, const char *wanted)
{
	AUTO(free) char *text = mq_text_at(json, pointer, "");
	return text != NULL && strcmp(text, wanted) == 0;
}

/* An argument goes before a policy. */
static char *text_setting(struct bytes queue, const char *name)
{
	char *text = mq_text_at(queue, "/arguments/x-", name);
	return text != NULL ? text : mq_text_at(queue, "/effective_policy_definition/", name);
}

/* RC_REJECT: the queue does not exist. */
static enum rc describe(struct visit *v, const char *name, struct buf *ret)
{
	struct err err;
	enum rc rc = v->has_management ? mq_ask_management_for_queue(v->broker, name, ret, &err)
				       : RC_REJECT;
	if (rc != RC_OK && rc != RC_REJECT) {
		findings_add(v->f, FINDING_WARNING, "broker",
			"%s" FINDING_NEXT "correct broker.management; policies are not checked",
			err.text);
		v->has_management = false;
	}
	if (rc != RC_OK)
		rc = mq_describe_queue(v->mq, name, ret, &err);
	if (rc != RC_OK && rc != RC_REJECT)
		findings_add(v->f, FINDING_SKIPPED, "queue",
			"queue \"%s\" cannot be read: %s" FINDING_NEXT "set broker.management",
			name, err.text);
	if (rc == RC_OK && v->has_management && !mq_queue_has_policy(buf_bytes(ret)))
		findings_add(v->f, FINDING_SKIPPED, "queue",
			"the management API does not name the policy of queue \"%s\"" FINDING_NEXT
			"if the queue is new, ask again in a few seconds",
			name);
	return rc;
}

/* Quorum queues know no reject-publish-dlx, and for them a policy goes before the argument. */
static bool drops_when_full(struct bytes queue)
{
	AUTO(free) char *policy = mq_text_at(queue, "/effective_policy_definition/overflow", "");
	AUTO(free) char *setting = text_setting(queue, "overflow");
	const bool is_quorum = mq_queue_has_type(queue, "quorum");
	const struct bytes overflow = bytes_str(is_quorum && policy != NULL ? policy : setting);
	return (mq_queue_number(queue, "max-length") >= 0 ||
		       mq_queue_number(queue, "max-length-bytes") >= 0) &&
		!bytes_match(overflow, is_quorum ? "reject-publish" : "reject-publish*") &&
		!mq_queue_has_type(queue, "stream");
}

/* When the broker deletes the queue; NULL: never.  The caller frees it. */
static char *find_deletion(struct bytes queue)
{
	int64_t expires_ms = mq_queue_number(queue, "expires");
	if (is_at(queue, "/durable", "false"))
		return xstrdup("when it restarts");
	if (is_at(queue, "/auto_delete", "true"))
		return xstrdup("when its last consumer leaves");
	return expires_ms >= 0
		? xasprintf("when it has had no consumer for %s", DURATION(expires_ms))
		: NULL;
}

/* ---- where dropped messages go ---------------------------------------------------------------
 *
 * These functions follow a dead letter.  They return why it is lost, which the caller frees; or
 * NULL if it stays in some queue, or if that cannot be known. */

static void check_retention(const struct visit *v, const char *name, int64_t ttl_ms)
{
	const struct config_consumer *c = v->consumer;
	int64_t keep_ms = (int64_t)c->keep_s * 1000;
	if (c->dedup == DEDUP_INBOX && keep_ms != 0 && keep_ms <= ttl_ms)
		findings_add(v->f, FINDING_WARNING, "retention",
			"a copy may wait in queue \"%s\" for %s, but its key is forgotten after "
			"%s, so it would run again" FINDING_NEXT
			"make retention.keep longer than %s",
			name, DURATION(ttl_ms), DURATION(keep_ms), DURATION(ttl_ms));
}

static char *follow_from(struct visit *v, const char *name, struct bytes queue);

static char *follow_to_queue(struct visit *v, const char *name)
{
	AUTO(buf) struct buf json = {0};
	for (size_t i = 0; i < v->n_way; i++)
		if (strcmp(v->way[i], name) == 0)
			return xasprintf("its dead letters go back to queue \"%s\", and the broker "
					 "drops what goes in a circle",
				name);
	if (describe(v, name, &json) == RC_REJECT)
		return xasprintf("its dead-letter queue \"%s\" does not exist", name);
	const struct bytes queue = buf_bytes(&json);
	const int64_t ttl_ms = mq_queue_number(queue, "message-ttl");
	AUTO(free) char *deletion = find_deletion(queue);
	AUTO(free) char *further = text_setting(queue, "dead-letter-exchange");
	if (deletion != NULL)
		return xasprintf(
			"the broker deletes its dead-letter queue \"%s\" %s", name, deletion);
	if (further != NULL)
		check_retention(v, name, ttl_ms);
	AUTO(free) char *loss =
		ttl_ms >= 0 || drops_when_full(queue) ? follow_from(v, name, queue) : NULL;
	if (loss == NULL)
		return NULL;
	return xasprintf("its dead-letter queue \"%s\" drops a message %s%s, and %s", name,
		ttl_ms >= 0 ? "after " : "when it is full", ttl_ms >= 0 ? DURATION(ttl_ms) : "",
		loss);
}

/* In a topic, * is one word and # any number of words.  NULL: no word is left. */
static bool is_topic(const char *pattern, const char *key)
{
	if (pattern == NULL)
		return key == NULL;
	const struct bytes word = bytes_of(pattern, strcspn(pattern, "."));
	const char *rest = pattern[word.size] != '\0' ? pattern + word.size + 1 : NULL;
	const bool is_many = bytes_equal(word, bytes_str("#"));
	if (is_many && is_topic(rest, key))
		return true;
	if (key == NULL)
		return false;
	const size_t n = strcspn(key, ".");
	return (is_many || bytes_equal(word, bytes_str("*")) ||
		       bytes_equal(word, bytes_of(key, n))) &&
		is_topic(is_many ? pattern : rest, key[n] != '\0' ? key + n + 1 : NULL);
}

/* keys: a JSON array of objects with a routing_key; one with wildcards stands for any key. */
static bool is_routed(struct bytes exchange, struct bytes binding, struct bytes keys)
{
	AUTO(free) char *pattern = mq_text_at(binding, "/routing_key", "");
	const bool is_direct = is_at(exchange, "/type", "direct");
	struct json all;
	if (pattern == NULL || !(is_direct || is_at(exchange, "/type", "topic")) ||
		!json_find(keys, "", &all))
		return true;
	for (struct json_each e = json_each_of(&all); json_each_next(&e);) {
		AUTO(free) char *key = mq_text_at(e.value.raw, "/routing_key", "");
		if (key == NULL || strpbrk(key, "*#") != NULL ||
			(is_direct ? strcmp(pattern, key) == 0 : is_topic(pattern, key)))
			return true;
	}
	return false;
}

static char *follow_to_exchange(struct visit *v, const char *name, struct bytes keys)
{
	AUTO(buf) struct buf exchange = {0}, bindings = {0};
	struct json all;
	struct err err;
	char *loss = NULL;
	if (mq_find_exchange(v->mq, name, &err) == RC_REJECT)
		return xasprintf("its dead-letter exchange \"%s\" does not exist", name);
	if (!v->has_management || v->n_visits++ >= VISITS_MAX ||
		mq_ask_management(v->broker, "exchanges", name, "", &exchange, &err) != RC_OK ||
		mq_ask_management(v->broker, "exchanges", name, "/bindings/source", &bindings,
			&err) != RC_OK ||
		!json_find(buf_bytes(&bindings), "", &all))
		return NULL;
	for (struct json_each e = json_each_of(&all); json_each_next(&e);) {
		AUTO(free) char *to = mq_text_at(e.value.raw, "/destination", "");
		if (to == NULL || !is_routed(buf_bytes(&exchange), e.value.raw, keys))
			continue;
		free(loss);
		loss = is_at(e.value.raw, "/destination_type", "queue")
			? follow_to_queue(v, to)
			: follow_to_exchange(v, to, keys);
		if (loss == NULL)
			return NULL;
	}
	AUTO(free) char *other =
		mq_text_at(buf_bytes(&exchange), "/arguments/alternate-exchange", "");
	AUTO(free) char *policy = mq_text_at(buf_bytes(&exchange), "/policy", "");
	if (loss != NULL || policy != NULL) /* a policy may name an alternate exchange */
		return loss;
	return other != NULL
		? follow_to_exchange(v, other, keys)
		: xasprintf("its dead-letter exchange \"%s\" has no binding for its routing key",
			  name);
}

/* Without a key of its own a dead letter keeps the key that has led it into the queue. */
static char *follow_from(struct visit *v, const char *name, struct bytes queue)
{
	AUTO(free) char *exchange = text_setting(queue, "dead-letter-exchange");
	AUTO(free) char *key = text_setting(queue, "dead-letter-routing-key");
	AUTO(buf) struct buf keys = {0};
	struct err err;
	if (exchange == NULL)
		return xasprintf("it has no dead-letter exchange%s",
			v->has_management ? "" : " among its arguments");
	if (v->n_way == HOPS_MAX)
		return NULL;
	if (key != NULL) {
		buf_add_str(&keys, "[{\"routing_key\": ");
		json_add_string(&keys, bytes_str(key));
		buf_add_str(&keys, "}]");
	} else if (v->has_management) {
		(void)!mq_ask_management(v->broker, "queues", name, "/bindings", &keys, &err);
	}
	v->way[v->n_way++] = name;
	/* By the default exchange the message came with the name of the first queue. */
	char *loss = exchange[0] == '\0' ? follow_to_queue(v, key != NULL ? key : v->way[0])
					 : follow_to_exchange(v, exchange, buf_bytes(&keys));
	v->n_way--;
	return loss;
}

/* ---- the queue of a consumer ----------------------------------------------------------------- */

/* check_config has reported the delivery limit. */
static void check_losses(struct visit *v, struct bytes queue)
{
	const char *name = v->consumer->queue;
	AUTO(free) char *loss = follow_from(v, name, queue);
	const int64_t ttl_ms = mq_queue_number(queue, "message-ttl");
	if (loss != NULL && ttl_ms >= 0)
		findings_add(v->f, FINDING_WARNING, "ttl",
			"queue \"%s\" drops a message that has waited for %s, and %s" FINDING_NEXT
			"remove its time to live, or " SET_TARGET,
			name, DURATION(ttl_ms), loss);
	if (loss != NULL && drops_when_full(queue))
		findings_add(v->f, FINDING_WARNING, "queue",
			"queue \"%s\" drops its oldest messages when it is full, and "
			"%s" FINDING_NEXT "set its overflow to reject-publish, or " SET_TARGET,
			name, loss);
	check_retention(v, name, ttl_ms);
}

/* A quorum queue keeps the messages of a consumer whose node is unreachable.  These are notes,
 * because neither the number of nodes nor the timeout in rabbitmq.conf is known. */
static void check_lost_node(const struct visit *v, struct bytes queue, bool keeps_order)
{
	const int64_t timeout_ms = mq_queue_number(queue, "consumer-disconnected-timeout");
	const bool is_single = mq_queue_is_single(queue);
	if (!v->waits_for_lost_nodes || !mq_queue_has_type(queue, "quorum"))
		return;
	if (is_single && timeout_ms == MQ_NOT_SET)
		findings_add(v->f, FINDING_NOTE, "queue",
			"if a cluster loses the node of the active consumer, queue \"%s\" stands "
			"still for consumer_disconnected_timeout, by default 1m" FINDING_NEXT
			"if that is too long, set consumer-disconnected-timeout in its policy",
			v->consumer->queue);
	else if (!is_single && keeps_order && timeout_ms != 0)
		findings_add(v->f, FINDING_NOTE, "queue",
			"if a cluster loses the consumer's node, queue \"%s\" keeps its "
			"unacknowledged messages for %s%s, and later ones overtake "
			"them" FINDING_NEXT
			"if the order matters, use a queue with x-single-active-consumer, or set "
			"consumer-disconnected-timeout to 0 in its policy",
			v->consumer->queue,
			timeout_ms < 0 ? "consumer_disconnected_timeout, by default " : "",
			DURATION(timeout_ms < 0 ? DISCONNECTED_TIMEOUT_MS : timeout_ms));
}

static void check_queue(struct visit *v, struct bytes queue)
{
	const struct config_consumer *c = v->consumer;
	AUTO(free) char *deletion = find_deletion(queue);
	int64_t timeout_ms = mq_queue_number(queue, "consumer-timeout");
	if (deletion != NULL)
		findings_add(v->f, FINDING_WARNING, "queue",
			"the broker deletes queue \"%s\" with its messages %s" FINDING_NEXT
			"use a durable queue without auto-delete and expires",
			c->queue, deletion);
	if (timeout_ms >= 0 && timeout_ms < 2 * (int64_t)c->handler_timeout_ms)
		findings_add(v->f, FINDING_WARNING, "time_limits",
			"queue \"%s\" waits %s for an acknowledgement, but handler_timeout is "
			"%s" FINDING_NEXT
			"make its consumer-timeout at least twice as long as that",
			c->queue, DURATION(timeout_ms), DURATION(c->handler_timeout_ms));
	AUTO(free) char *delays = text_setting(queue, "delayed-retry-type");
	const bool keeps_order = config_side_by_side(c) == 1 || config_is_ordered(c);
	if (delays != NULL && strcmp(delays, "disabled") != 0 && keeps_order)
		findings_add(v->f, FINDING_WARNING, "queue",
			"queue \"%s\" delays messages that come back, so later ones overtake "
			"them after a restart" FINDING_NEXT
			"if the order matters, remove its delayed-retry-type; inboxd has delays of "
			"its own",
			c->queue);
	check_lost_node(v, queue, keeps_order);
	if (!mq_queue_has_type(queue, "stream"))
		check_losses(v, queue);
	if (mq_queue_has_type(queue, "stream") != c->stream)
		findings_add(v->f, FINDING_ERROR, "queue",
			"queue \"%s\" is %s stream" FINDING_NEXT "set `stream: %s`", c->queue,
			c->stream ? "no" : "a", c->stream ? "false" : "true");
}

/* The queue that the daemon will declare at its start. */
static void describe_topology(const struct config_topology *t, struct buf *ret)
{
	ret->size = 0;
	buf_addf(ret, "{\"durable\": %s, \"type\": \"%s\", \"arguments\": {",
		t->durable ? "true" : "false", t->type != NULL ? t->type : "");
	for (size_t i = 0; i < t->n_arguments; i++) {
		const struct config_argument *a = &t->arguments[i];
		buf_add_str(ret, i != 0 ? ", " : "");
		json_add_string(ret, bytes_str(a->name));
		buf_add_str(ret, ": ");
		if (a->kind == ARGUMENT_STRING)
			json_add_string(ret, bytes_str(a->string));
		else if (a->kind == ARGUMENT_BOOL)
			buf_add_str(ret, a->integer != 0 ? "true" : "false");
		else
			buf_addf(ret, "%" PRId64, a->integer);
	}
	buf_add_str(ret, "}}");
}

static bool connect_any(struct visit *v)
{
	struct mq_place place;
	struct err err;
	for (size_t i = 0; v->mq == NULL && i < v->broker->uris.n; i++)
		if (!findings_is_away(v->f, v->broker) &&
			mq_conn_open(v->broker, i, "inboxctl doctor", -1, &v->mq, &place, &err) ==
				RC_OK)
			v->waits_for_lost_nodes = place.version > 4 ||
				(place.version == 4 && place.minor_version >= 3);
	return v->mq != NULL && !mq_is_lost(v->mq);
}

/* AMQP tells nobody that an exchange was replaced; see publisher/topology.c. */
static void check_bindings(
	struct findings *f, const struct config *config, const struct config_broker *broker)
{
	bool has_bindings = false, has_outbox = false;
	for (size_t i = 0; i < config->n_consumers; i++)
		has_bindings |= config->consumers[i]->broker == broker &&
			config->consumers[i]->topology.n_bindings != 0;
	for (size_t i = 0; i < config->n_databases; i++)
		has_outbox |= publisher_is_wanted(config, broker, config->databases[i]);
	if (has_bindings && has_outbox)
		findings_add(f, FINDING_NOTE, "bindings",
			"if an exchange is deleted and declared again, the consumers may miss the "
			"outbox's messages for up to 10 s" FINDING_NEXT
			"stop the daemon before you replace an exchange");
}

void doctor_check_queues(
	struct findings *f, const struct config *config, const struct config_broker *broker)
{
	struct visit v = {.f = f, .broker = broker, .has_management = broker->management != NULL};
	for (size_t i = 0; i < config->n_consumers; i++) {
		AUTO(buf) struct buf queue = {0};
		const struct config_consumer *c = config->consumers[i];
		if (c->broker != broker)
			continue;
		v.consumer = c;
		v.n_visits = 0;
		findings_about(f, "consumer", c->name);
		enum rc rc = connect_any(&v) ? describe(&v, c->queue, &queue) : RC_REJECT;
		const bool is_planned = rc == RC_REJECT && v.mq != NULL && c->topology.declare;
		if (rc == RC_REJECT)
			findings_add(f, FINDING_SKIPPED, "queue", "queue \"%s\" %s%s", c->queue,
				v.mq != NULL ? "does not exist yet" : "needs a login to the broker",
				is_planned ? ", so its topology is checked without policies and "
					     "defaults"
					   : "");
		if (is_planned)
			describe_topology(&c->topology, &queue);
		if (rc == RC_OK || is_planned)
			check_queue(&v, buf_bytes(&queue));
	}
	findings_about(f, "broker", broker->name);
	check_bindings(f, config, broker);
	if (v.mq != NULL && broker->management == NULL)
		findings_add(f, FINDING_SKIPPED, "queue",
			"AMQP cannot read policies, bindings and the consumer-timeout of "
			"queues" FINDING_NEXT "to check them, set broker.management");
	mq_conn_close(v.mq, true);
}
