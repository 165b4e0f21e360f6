/* SPDX-License-Identifier: MIT */
/* Declares a queue and its bindings on request, and explains refusals of the broker. */
#include "mq/internal.h"

#include "base/fd.h"
#include "base/log.h"
#include "mq/classify.h"

amqp_table_entry_t mq_argument_entry(const struct config_argument *a)
{
	amqp_table_entry_t entry =
		mq_text_entry(a->name, a->kind == ARGUMENT_STRING ? a->string : "");
	if (a->kind == ARGUMENT_INTEGER)
		entry.value =
			(amqp_field_value_t){.kind = AMQP_FIELD_KIND_I64, .value.i64 = a->integer};
	if (a->kind == ARGUMENT_BOOL)
		entry.value = (amqp_field_value_t){
			.kind = AMQP_FIELD_KIND_BOOLEAN, .value.boolean = a->integer != 0};
	return entry;
}

static const char *remedy(uint16_t code, enum mq_cause cause)
{
	if (cause == MQ_CAUSE_ARGUMENT)
		return "correct or remove it in topology.arguments, or choose another "
		       "topology.type";
	if (code == AMQP_PRECONDITION_FAILED)
		return "inboxd changes no existing queue: remove `topology:` to consume it as it "
		       "is, and change it by a policy; or delete the queue when it is empty";
	if (code == AMQP_ACCESS_REFUSED)
		return "declaring needs the permission `configure` on the queue, binding `write` "
		       "on it and `read` on the exchange; without `topology:`, `read` on the queue "
		       "is enough";
	if (code == AMQP_NOT_FOUND)
		return "inboxd makes no exchanges: correct the binding, or declare the exchange in "
		       "its publisher or by `rabbitmqctl import_definitions`";
	return "see the broker's log";
}

/* After a call. */
static enum rc answer(struct mq_conn *c, enum rc rc, const char *what, struct err *err)
{
	uint16_t code = c->refusal_code;
	if (rc == RC_OK)
		return RC_OK;
	if (code == 0)
		return err_ctx(err, "%s", what);
	/* The caller can go on with a new channel. */
	if (mq_channel_reopen(c, err) != RC_OK)
		return err->rc;
	return err_set(err, code == AMQP_PRECONDITION_FAILED ? RC_FATAL : RC_UNAVAILABLE,
		"%s: the broker says: %s; %s", what, c->refusal.text,
		remedy(code, c->refusal.cause));
}

/* just_try: with an argument that no server accepts, so that nothing is declared. */
static enum rc declare_as(struct mq_conn *c, const char *queue, const struct config_topology *t,
	const char *type, bool just_try, struct err *err)
{
	AUTO(free) char *what = xasprintf("declaring queue %s", queue);
	AUTO(free) amqp_table_entry_t *entries = xcalloc(t->n_arguments + 1, sizeof *entries);
	int n = 0;
	for (size_t i = 0; !just_try && i < t->n_arguments; i++)
		entries[n++] = mq_argument_entry(&t->arguments[i]);
	if (just_try)
		entries[n++] = mq_text_entry("x-expires", "none");
	else if (type != NULL)
		entries[n++] = mq_text_entry(MQ_QUEUE_TYPE, type);
	amqp_queue_declare_t m = {.queue = amqp_cstring_bytes(queue),
		.durable = t->durable,
		.arguments = {.num_entries = n, .entries = entries}};
	enum rc rc = mq_call(c, AMQP_QUEUE_DECLARE_METHOD, AMQP_QUEUE_DECLARE_OK_METHOD, &m, err);
	return just_try && c->refusal_code == AMQP_PRECONDITION_FAILED ? RC_OK
								       : answer(c, rc, what, err);
}

/* Without a type of its own a queue gets the default of its virtual host.  If the broker refuses
 * that, it is classic: it may be so already, or have arguments that no other type takes. */
static enum rc declare_queue(struct mq_conn *c, const char *queue, const struct config_topology *t,
	bool just_try, struct err *err)
{
	struct err as_classic;
	const char *type = t->type == NULL && !t->durable ? "classic" : t->type;
	const struct config_argument *limit = config_find_argument(t, "x-delivery-limit");
	if (limit != NULL && limit->integer < 0 && c->version < 4)
		return err_set(err, RC_FATAL,
			"declaring queue %s: with x-delivery-limit -1, RabbitMQ 3 drops each "
			"message that comes back; remove it from topology.arguments",
			queue);
	enum rc rc = declare_as(c, queue, t, type, just_try, err);
	if (rc != RC_OK && !t->durable && c->is_lost)
		return err_set(err, rc,
			"%.300s; from 4.3 on RabbitMQ refuses queues that are not durable: remove "
			"topology.durable",
			err->text);
	if (rc != RC_FATAL || type != NULL)
		return rc;
	bool is_about_type = c->refusal.cause == MQ_CAUSE_QUEUE_TYPE;
	rc = declare_as(c, queue, t, "classic", just_try, &as_classic);
	if (rc != RC_OK && (is_about_type || rc != RC_FATAL))
		*err = as_classic;
	return rc;
}

enum rc mq_ensure_queue(struct mq_conn *c, const char *queue,
	const struct config_topology *topology, bool *ret_is_new, struct err *err)
{
	*ret_is_new = mq_find_queue(c, queue, err) == RC_REJECT;
	if (c->is_lost || (!c->is_channel_open && mq_channel_reopen(c, err) != RC_OK))
		return err->rc;
	return *ret_is_new ? declare_queue(c, queue, topology, false, err) : RC_OK;
}

void mq_log_new_queue(const char *queue, bool has_existed)
{
	if (has_existed)
		log_event(L_WARNING, "queue_recreated", LS("queue", queue),
			LS("reason", "the queue was gone, and has been declared again"),
			LS("next", "let publishers send again what it had, or has missed"));
	else
		log_event(L_INFO, "queue_created", LS("queue", queue));
}

amqp_queue_bind_t mq_bind_method(const char *queue, const struct config_binding *b)
{
	return (amqp_queue_bind_t){.queue = amqp_cstring_bytes(queue),
		.exchange = amqp_cstring_bytes(b->exchange),
		.routing_key = amqp_cstring_bytes(b->routing_key != NULL ? b->routing_key : "")};
}

enum rc mq_bind(
	struct mq_conn *c, const char *queue, const struct config_binding *b, struct err *err)
{
	AUTO(free) char *what = xasprintf("binding queue %s to exchange %s", queue, b->exchange);
	amqp_queue_bind_t m = mq_bind_method(queue, b);
	return answer(c, mq_call(c, AMQP_QUEUE_BIND_METHOD, AMQP_QUEUE_BIND_OK_METHOD, &m, err),
		what, err);
}

enum rc mq_bind_ahead(
	struct mq_conn *c, const char *queue, const struct config_binding *b, struct err *err)
{
	amqp_queue_bind_t m = mq_bind_method(queue, b);
	m.nowait = 1;
	if (!c->is_channel_open && !c->is_lost)
		return err_set(err, RC_RETRY, "the channel is closed");
	return mq_send_method(c, MQ_CHANNEL, AMQP_QUEUE_BIND_METHOD, &m, err);
}

enum rc mq_declare(struct mq_conn *c, const char *queue, const struct config_topology *topology,
	struct err *err)
{
	enum rc rc = declare_queue(c, queue, topology, false, err);
	for (size_t i = 0; rc == RC_OK && i < topology->n_bindings; i++)
		rc = mq_bind(c, queue, &topology->bindings[i], err);
	return rc;
}

const char *mq_consume_remedy(uint16_t code, const struct config_topology *topology)
{
	if (code == AMQP_NOT_FOUND && !topology->declare)
		return "make it, or let inboxd do that by `topology: {}`";
	if (code == AMQP_ACCESS_REFUSED)
		return "its user needs the permission `read` on the queue";
	return "see the broker's log";
}

/* ---- without any effect --------------------------------------------------------------------- */

/* The server checks permissions first, then whether the queue exists, then the arguments.  If it
 * refuses only the argument, which is always wrong, everything else is right. */
static enum rc try_consume(struct mq_conn *c, const char *queue, struct err *err)
{
	amqp_table_entry_t impossible = mq_text_entry("x-priority", "none");
	amqp_basic_consume_t m = {.queue = amqp_cstring_bytes(queue),
		.arguments = {.num_entries = 1, .entries = &impossible}};
	return mq_call(c, AMQP_BASIC_CONSUME_METHOD, AMQP_BASIC_CONSUME_OK_METHOD, &m, err);
}

/* Only "not found" counts: some versions refuse this question to a user who may bind. */
enum rc mq_find_exchange(struct mq_conn *c, const char *exchange, struct err *err)
{
	amqp_exchange_declare_t m = {.exchange = amqp_cstring_bytes(exchange), .passive = 1};
	if (!c->is_channel_open && mq_channel_reopen(c, err) != RC_OK)
		return err->rc;
	enum rc rc =
		mq_call(c, AMQP_EXCHANGE_DECLARE_METHOD, AMQP_EXCHANGE_DECLARE_OK_METHOD, &m, err);
	const uint16_t code = c->refusal_code;
	rc = answer(c, rc, "binding", err);
	if (code == AMQP_NOT_FOUND)
		return err->rc = RC_REJECT;
	return code == AMQP_ACCESS_REFUSED ? RC_OK : rc;
}

enum rc mq_find_queue(struct mq_conn *c, const char *queue, struct err *err)
{
	amqp_queue_declare_t m = {.queue = amqp_cstring_bytes(queue), .passive = 1};
	if (!c->is_channel_open && mq_channel_reopen(c, err) != RC_OK)
		return err->rc;
	if (mq_call(c, AMQP_QUEUE_DECLARE_METHOD, AMQP_QUEUE_DECLARE_OK_METHOD, &m, err) == RC_OK)
		return RC_OK;
	return err->rc = c->refusal_code == AMQP_NOT_FOUND ? RC_REJECT : RC_UNAVAILABLE;
}

bool mq_has_consumer(struct mq_conn *c, const char *queue)
{
	struct err err;
	return !c->is_lost && mq_find_queue(c, queue, &err) == RC_OK && c->n_consumers != 0;
}

enum rc mq_check_queue(struct mq_conn *c, const char *queue, const struct config_topology *topology,
	struct err *err)
{
	enum rc rc = try_consume(c, queue, err);
	const uint16_t code = c->refusal_code;
	const bool is_there = code == AMQP_PRECONDITION_FAILED;
	if (topology->declare && (is_there || code == AMQP_NOT_FOUND)) {
		rc = mq_channel_reopen(c, err);
		/* To declare a queue that exists has no effect. */
		if (rc == RC_OK)
			rc = declare_queue(c, queue, topology, !is_there, err);
		for (size_t i = 0; rc == RC_OK && i < topology->n_bindings; i++)
			rc = mq_find_exchange(c, topology->bindings[i].exchange, err);
		if (rc != RC_OK && !c->is_lost)
			err->rc = rc = RC_FATAL;
		return rc;
	}
	if (is_there || code == 0)
		return is_there ? RC_OK : rc;
	return err_set(err, code == AMQP_NOT_FOUND ? RC_REJECT : RC_FATAL,
		"consuming from queue %s: the broker says: %s; %s", queue, c->refusal.text,
		mq_consume_remedy(code, topology));
}
