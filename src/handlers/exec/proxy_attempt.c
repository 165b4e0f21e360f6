/* SPDX-License-Identifier: MIT */
/* Begins and ends the attempt of a message with `commit: real` at the proxy. */
#include "exec.h"

#include "base/clock.h"
#include "base/fd.h"

#include <signal.h>

PGconn *real_open_session(void *arg, const char *const *parameters)
{
	const struct exec *x = arg;
	return x->host->open_session(x->call, parameters);
}

void real_begin(struct exec *x)
{
	x->is_over = false;
	x->unwinds_until_ms = 0;
	x->may_publish = true;
	x->publish_result = INBOXD_DONE;
	proxy_begin(x->sockets.proxy, x->host->consumer_text(x->call, "attempt").data,
		x->host->consumer_text(x->call, "cause").data);
}

static int32_t send_one(void *arg, const struct outgoing_message *m)
{
	struct exec *x = arg;
	AUTO(buf) struct buf envelope = {0};
	const char *const texts[][2] = {{"exchange", m->exchange}, {"routing_key", m->routing_key},
		{"order_key", m->order_key}};
	if (!x->is_real)
		return x->host->publish(x->call, m->exchange, m->routing_key,
			(struct inboxd_value){(const char *)m->body.data, m->body.size},
			m->properties, m->order_key);
	if (x->host->consumer_option(x->call, "outbox") != 1)
		return x->host->reject(x->call,
			"the program publishes messages: set `outbox: true` for its consumer");
	buf_addf(&envelope, "{\"properties\": %s", m->properties != NULL ? m->properties : "{}");
	for (size_t i = 0; i < sizeof texts / sizeof texts[0] && texts[i][1] != NULL; i++) {
		buf_addf(&envelope, ", \"%s\": ", texts[i][0]);
		json_add_string(&envelope, bytes_str(texts[i][1]));
	}
	if (m->after_rollback != NULL)
		buf_addf(&envelope, ", \"after_rollback\": %s", m->after_rollback);
	buf_add_str(&envelope, "}");
	const enum joining how = m->after_rollback != NULL ? JOINS_COMMIT : JOINS_TRANSACTION;
	proxy_publish(x->sockets.proxy, buf_bytes(&envelope), m->body,
		x->may_join ? how : JOINS_NOTHING, x->until_ms);
	return INBOXD_DONE;
}

int32_t exec_publish(struct exec *x, const struct answer *line)
{
	/* A transaction that is still open after an answer may never commit. */
	x->may_join = line->kind == LINE_PUBLISH && !line->is_alone;
	if (!x->is_real || x->publish_result == INBOXD_DONE)
		x->publish_result = protocol_publish(x->host, x->call, &line->publish, send_one, x);
	return x->publish_result;
}

/* A program that waits must not begin without the record. */
void exec_acknowledge(struct exec *x, bool waits)
{
	if (x->may_publish && !x->has_acknowledged &&
		x->host->consumer_option(x->call, "interrupted") != 1) {
		x->has_acknowledged = x->host->acknowledge(x->call) != 0;
		x->is_unacknowledged = waits && !x->has_acknowledged;
	}
	if (x->is_unacknowledged) {
		program_signal(&x->program, SIGKILL);
	} else if (waits) {
		buf_add_str(&x->program.input, "{\"inboxd\": \"acknowledged\"}\n");
		program_write(&x->program);
	}
}

static bool move(void *x, uint64_t until_ms)
{
	(void)exec_move(x, until_ms);
	return true;
}

int32_t real_end(struct exec *x, bool is_good)
{
	const struct relay_report *report = proxy_report(x->sockets.proxy);
	struct proxy_ending e = {.is_good = is_good && x->publish_result == INBOXD_DONE,
		.has_exited = x->program.pid == 0,
		.trusts_program = x->is_framework,
		.until_ms = is_good ? x->until_ms : clock_ms() + PROXY_CANCEL_MS,
		.move = move};
	proxy_end(x->sockets.proxy, &e);
	if (e.has_exited)
		sockets_drop_connections(&x->sockets);
	x->may_publish = false;
	const bool is_done =
		is_good && !e.is_late && report->reason == NULL && x->publish_result == INBOXD_DONE;
	x->is_interrupted |= !e.is_certain || (is_good && e.is_late) ||
		(x->has_acknowledged && report->outage[0] != '\0');
	if (report->has_changed || (x->is_interrupted && !is_done))
		x->life = LIFE_DISCONNECTED;
	if (x->publish_result != INBOXD_DONE)
		return x->publish_result;
	if (report->reason != NULL)
		return x->host->retry(x->call, report->reason, 0);
	if (is_good && e.is_late)
		return exec_say_late(x, "");
	/* The program has done all else, so a retry would only repeat that. */
	if (is_done && report->has_left_open)
		return x->host->reject(x->call, LEFT_OPEN);
	return INBOXD_DONE;
}
