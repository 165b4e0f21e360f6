/* SPDX-License-Identifier: MIT */
/* inboxctl publish: sends a message, or copies of it, and says whether a queue has it. */
#include "ctl/ctl.h"

#include <inttypes.h>
#include <poll.h>

#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"
#include "publisher/confirms.h"
#include "publisher/publisher.h"

enum {
	BODY_MAX = 512 * 1024 * 1024, /* what RabbitMQ takes at most */
	MOST_OPEN = 256,              /* copies that the broker has not answered for */
	PATIENCE_MS = 30000,          /* without any answer */
};

struct publish {
	struct ctl ctl;
	const char *exchange, *routing_key, *text, *file, *broker;
	bool transient, not_mandatory, is_whole;
	uint64_t count; /* 0: not given */

	struct mq_conn *mq;
	struct mq_place place;
	struct confirms confirms;
	uint64_t sent, refused;
	uint64_t deadline_ms;
	bool is_mandatory, is_returned, is_blocked;
	uint16_t code; /* of the return, or of the channel's end; 0: none */
	char why[256];
};

/* ---- the broker ----------------------------------------------------------------------------- */

static enum rc take_event(struct publish *p, const struct mq_event *e, struct err *err)
{
	if (e->kind == MQ_CLOSED)
		return err_set(err, RC_UNAVAILABLE, "the broker closed the connection: %u %s",
			e->code, e->text);
	if (e->kind == MQ_CONFIRMED || e->kind == MQ_NACKED) {
		size_t before = p->confirms.n_open;
		confirms_settle(&p->confirms, e->tag, e->multiple, NULL);
		confirms_forget_answered(&p->confirms);
		if (e->kind == MQ_NACKED)
			p->refused += before - p->confirms.n_open;
		return RC_OK;
	}
	p->code = e->code;
	(void)snprintf(p->why, sizeof p->why, "%s", e->text);
	if (e->kind == MQ_CHANNEL_CLOSED)
		return err_set(err, RC_REJECT, "the broker refused: %u %s", e->code, e->text);
	if (e->kind == MQ_RETURNED)
		p->is_returned = true;
	else
		p->is_blocked = e->kind == MQ_BLOCKED;
	return RC_OK;
}

static enum rc take_events(struct publish *p, struct err *err)
{
	struct mq_event e;
	enum rc rc;
	while ((rc = mq_read(p->mq, &e, err)) == RC_OK && e.kind != MQ_NONE) {
		p->deadline_ms = clock_ms() + PATIENCE_MS;
		if (take_event(p, &e, err) != RC_OK)
			return err->rc;
	}
	return rc;
}

/* Returns when the broker has answered for all copies, or has returned one. */
static enum rc send_copies(struct publish *p, const struct message *m, struct err *err)
{
	struct pollfd fd = {.fd = mq_conn_fd(p->mq), .events = POLLIN};
	uint64_t count = p->count != 0 ? p->count : 1;
	p->deadline_ms = clock_ms() + PATIENCE_MS;
	for (;;) {
		while (p->sent < count && p->confirms.n_open < MOST_OPEN && !p->is_returned) {
			if (mq_publish_as(p->mq, m->exchange, m->routing_key, p->is_mandatory,
				    m->properties, m->body, err) != RC_OK)
				return err->rc;
			confirms_add(&p->confirms, 0, 0, NULL);
			p->sent++;
		}
		if (take_events(p, err) != RC_OK)
			return err->rc;
		if (p->confirms.n_open == 0 && (p->sent == count || p->is_returned))
			return RC_OK;
		if (clock_ms() > p->deadline_ms && p->is_blocked)
			return err_set(
				err, RC_UNAVAILABLE, "the broker blocks publishers: %s", p->why);
		if (clock_ms() > p->deadline_ms)
			return err_set(err, RC_UNAVAILABLE, "the broker did not answer for %d s",
				PATIENCE_MS / 1000);
		/* Short enough for heartbeats, whatever was negotiated. */
		(void)poll(&fd, 1, 400);
	}
}

/* ---- the command ---------------------------------------------------------------------------- */

_Noreturn static void fail_unroutable(const struct publish *p, const struct message *m)
{
	if (p->exchange == NULL)
		ctl_fail(&p->ctl, CTL_NO,
			"vhost \"%s\" of %s has no queue \"%.*s\", so the message is not there (%u "
			"%s): declare the queue, or check its name and the vhost",
			p->place.vhost, p->place.address, (int)m->routing_key.size,
			(const char *)m->routing_key.data, p->code, p->why);
	ctl_fail(&p->ctl, CTL_NO,
		"no queue is bound to exchange \"%s\" for routing key \"%.*s\", so the message is "
		"nowhere (%u %s): bind one, or check the key",
		p->exchange, (int)m->routing_key.size, (const char *)m->routing_key.data, p->code,
		p->why);
}

static void report(const struct publish *p, const struct message *m)
{
	AUTO(buf) struct buf out = {0};
	if (!p->ctl.json) {
		buf_addf(&out, "%" PRIu64 " published and confirmed\n", p->sent);
	} else {
		buf_addf(&out, "{\"published\": %" PRIu64 ", \"exchange\": ", p->sent);
		json_add_string(&out, m->exchange);
		buf_add_str(&out, ", \"routing_key\": ");
		json_add_string(&out, m->routing_key);
		buf_add_str(&out, "}\n");
	}
	ctl_write(buf_bytes(&out));
}

static void send(struct publish *p, const struct message *m)
{
	enum { ACCESS_REFUSED = 403, NOT_FOUND = 404 };
	const struct config_broker *broker = ctl_find_broker(&p->ctl, p->broker);
	struct err err;
	p->is_mandatory = mandatory_applies(broker,
		p->not_mandatory ? MANDATORY_NO : MANDATORY_DEFAULT, m->exchange, m->properties);
	if (ctl_open_broker(broker, "inboxctl publish", &p->mq, &p->place, &err) != RC_OK)
		ctl_fail_err(&p->ctl, &err);
	enum rc rc = mq_confirm_select(p->mq, &err);
	if (rc == RC_OK)
		rc = send_copies(p, m, &err);
	mq_conn_close(p->mq, rc != RC_UNAVAILABLE);
	if (rc != RC_OK && (p->code == ACCESS_REFUSED || p->code == NOT_FOUND))
		ctl_fail(&p->ctl, p->code == NOT_FOUND ? CTL_NO : EX_NOPERM, "%s", err.text);
	if (rc != RC_OK)
		ctl_fail_err(&p->ctl, &err);
	if (p->is_returned)
		fail_unroutable(p, m);
	if (p->refused != 0)
		ctl_fail(&p->ctl, EX_UNAVAILABLE,
			"the broker did not take %" PRIu64 " of the messages", p->refused);
	report(p, m);
}

/* The options win over the text.  Returns the body. */
static struct bytes take_whole(struct ctl *ctl, struct bytes text, struct draft *ret)
{
	struct err err;
	if (draft_json(ret, text, &err) != RC_OK)
		ctl_fail(ctl, EX_DATAERR, "--whole: %s", err.text);
	draft_merge(ret, &ctl->draft);
	return bytes_or_empty(ret->message.body);
}

static int run(struct ctl *ctl)
{
	struct publish *p = (struct publish *)ctl;
	AUTO(draft) struct draft whole = {0};
	struct draft *draft = p->is_whole ? &whole : &ctl->draft;
	AUTO(buf) struct buf body = {0};
	struct err err;
	if (ctl->n_operands > 1)
		ctl_fail(ctl, EX_USAGE, "it takes one queue, \"%s\" is one too many",
			ctl->operands[1]);
	if ((ctl->n_operands == 1) == (p->exchange != NULL))
		ctl_fail(ctl, EX_USAGE, "it takes either a queue or --exchange");
	if (p->exchange == NULL && p->routing_key != NULL)
		ctl_fail(ctl, EX_USAGE, "--routing-key goes with --exchange");
	if (p->text != NULL && p->file != NULL)
		ctl_fail(ctl, EX_USAGE, "-m and --file are two bodies");
	if (p->exchange == NULL)
		p->routing_key = ctl->operands[0]; /* of the default exchange: the queue */
	if (p->text != NULL)
		buf_add_str(&body, p->text);
	else
		ctl_read_file(ctl, p->file != NULL ? p->file : "-", BODY_MAX, &body);
	const struct bytes content =
		p->is_whole ? take_whole(ctl, buf_bytes(&body), &whole) : buf_bytes(&body);
	draft->message = (struct message){.exchange = bytes_str(p->exchange),
		.routing_key = bytes_str(p->routing_key),
		.body = content};
	/* Persistent unless an option says otherwise: a user does not expect to lose a message. */
	if (draft->props.value[PROP_DELIVERY_MODE].data == NULL &&
		draft_set(draft, PROP_DELIVERY_MODE, bytes_str(p->transient ? "1" : "2"), &err) !=
			RC_OK)
		ctl_fail_err(ctl, &err);
	const struct message m = draft_message(draft);
	send(p, &m);
	return EX_OK;
}

#define TO(member) offsetof(struct publish, member)

static const struct ctl_option options[] = {
	{0, "exchange", "NAME", "publish to this exchange instead of straight to a queue",
		TO(exchange)},
	{0, "routing-key", "KEY", "routing key, with --exchange", TO(routing_key)},
	{0, "transient", NULL, "not persistent: a broker restart may lose the message",
		TO(transient)},
	{0, "not-mandatory", NULL, "succeed even if no queue receives the message",
		TO(not_mandatory)},
	{'m', "message", "TEXT", "the body", TO(text)},
	{0, "file", "FILE", "read the body from FILE (default: standard input)", TO(file)},
	{0, "whole", NULL, "the input is a whole message in JSON, as from parked show --json",
		TO(is_whole)},
	{0, "count", "N", "send N identical copies", TO(count), ctl_take_number},
	{0, "broker", "NAME", "the broker to use, if several are configured", TO(broker)},
};

const struct ctl_command ctl_publish = {.name = "publish",
	.operands = "[QUEUE]",
	.summary = "Sends a message and waits until a queue has it",
	.details =
		"\n"
		"Headers are strings unless a TYPE is named: bytes, base64, bool, int (and int8\n"
		"to int64, uint8 to uint32), float, double, decimal, timestamp, void, json.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_MESSAGE,
	.size = sizeof(struct publish),
	.verbs = {{NULL, -1, NULL, run}}};
