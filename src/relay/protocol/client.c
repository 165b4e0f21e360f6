/* SPDX-License-Identifier: MIT */
/* Takes the messages of a connection in their order, up to ReadyForQuery and to its end. */
#include "relay/protocol/protocol.h"

/* ---- up to ReadyForQuery --------------------------------------------------------------------- */

static void report_settings(struct relay_client *c)
{
	const struct dict *current = &c->transaction.settings.current;
	if (dict_equal(&c->told, current))
		return;
	DICT_EACH (&c->relay->settings.reported, p) {
		const char *before = dict_get(&c->told, p.name), *now = reported_value(c, p.name);
		if (strcmp(before != NULL ? before : p.value, now) != 0)
			settings_report(&c->out.buf, p.name, now);
	}
	dict_copy(&c->told, current);
}

/* False: it has to wait. */
static bool step_end(struct relay_client *c)
{
	c->relay->turn = c;
	c->may_copy = false;
	if (!inspect_settle(c) || (c->transaction.state == 'I' && !transaction_commit(c)))
		return false;
	if (c->transaction.state == 'I')
		answer_end_transaction(c, false);
	answer_release_tag(c);
	report_settings(c);
	wire_ready(&c->out.buf, c->transaction.state);
	c->task = TASK_NONE;
	c->has_failed = c->is_in_series = false;
	c->active_ms = c->relay->now_ms;
	c->waits_until_ms = 0;
	return true;
}

static bool take_sync(struct relay_client *c, struct bytes body)
{
	(void)body;
	c->relay->turn = c;
	c->is_skipping = false;
	c->task = TASK_END;
	if (!statement_check_at_once(c) && !c->relay->is_synced)
		server_sync(c->relay);
	return true;
}

/* ---- COPY ------------------------------------------------------------------------------------ */

/* Data that comes before the server has asked for it waits.  Data without a COPY is ignored, as by
 * the server.  Each piece of a message becomes a message: the server ignores where they end. */
static bool take_copy(struct relay_client *c, const struct message *m)
{
	if (!c->is_copying)
		return server_has_answered(c->relay) && c->task == TASK_NONE;
	c->is_copying = m->type == 'd';
	if (m->type != 'd' || m->body.size != 0)
		wire_add(&c->relay->out.buf, m->type, m->body);
	return true;
}

void client_end_copy(struct relay_client *c, const char *why)
{
	if (c->is_copying)
		server_copy_fail(c->relay, why);
	c->is_copying = false;
}

/* ---- all messages ---------------------------------------------------------------------------- */

static bool take_terminate(struct relay_client *c, struct bytes body)
{
	(void)body;
	c->is_leaving = true;
	return true;
}

/* Ends the connection with an error. */
static bool end_connection(struct relay_client *c, const char *why)
{
	client_end_copy(c, why);
	if (!server_has_answered(c->relay))
		return false;
	wire_error(&c->out.buf, 'E', "FATAL", "08P01", why, NULL);
	c->is_leaving = true;
	return true;
}

static bool take(struct relay_client *c, const struct message *m)
{
	static bool (*const takers[])(struct relay_client *, struct bytes) = {
		['Q'] = simple_query_take,
		['P'] = extended_query_parse,
		['B'] = extended_query_bind,
		['D'] = extended_query_describe,
		['C'] = extended_query_close,
		['E'] = extended_query_execute,
		['S'] = take_sync,
		['F'] = extended_query_function_call,
		['X'] = take_terminate,
	};
	if (m->type == 'd' || m->type == 'c' || m->type == 'f')
		return take_copy(c, m);
	if (m->type == 'H' || (c->is_copying && m->type == 'S'))
		return true; /* the relay always flushes; the server ignores a Sync during COPY */
	client_end_copy(c, "unexpected message during COPY from stdin");
	if (c->task != TASK_NONE)
		return false;
	if (m->type >= sizeof takers / sizeof takers[0] || takers[m->type] == NULL)
		return end_connection(c, "invalid frontend message type");
	if (c->is_skipping && m->type != 'S' && m->type != 'X')
		return true;
	c->is_in_series = true;
	return takers[m->type](c, m->body);
}

void client_report(struct relay_client *c)
{
	struct relay_report *report = &c->relay->report;
	report->has_left_open |= levels_has_written(&c->relay->levels, &c->transaction) ||
		(c->may_copy && !c->has_failed);
	report->has_left_failed |= c->transaction.state == 'E';
}

void client_abandon(struct relay_client *c)
{
	struct relay *r = c->relay;
	client_report(c);
	levels_abandon(&r->levels, &c->transaction);
	transaction_discard_all(c);
	client_end_copy(c, "the program has gone");
	if (r->turn == c)
		r->turn = NULL;
	if (r->unnamed_owner == c)
		r->unnamed_owner = NULL;
	if (r->last_user == c) {
		r->last_user = NULL;
		inspect_after_failure(r);
	}
	c->waits_until_ms = 0;
	c->task = TASK_NONE;
	c->phase = PHASE_OVER;
}

static void leave(struct relay_client *c)
{
	c->relay->report.has_left_open |= c->is_copying;
	client_end_copy(c, "the program has closed its connection");
	if (c->relay->turn != c || server_has_answered(c->relay))
		client_abandon(c);
}

/* False: it has to wait. */
static bool step(struct relay_client *c)
{
	struct message m;
	bool is_answered = !server_is_awaited(c->relay);
	if (c->task == TASK_QUERY && is_answered)
		return simple_query_step(c);
	if (c->task == TASK_END && is_answered) {
		(void)step_end(c);
		return false; /* the other connections come first now */
	}
	switch (c->is_leaving ? WIRE_MORE : next_message(c, &m)) {
	case WIRE_MESSAGE:
		if (!take(c, &m)) {
			if (server_is_awaited(c->relay)) /* the answers may be its own */
				c->relay->turn = c;
			return false;
		}
		c->waits_until_ms = 0;
		wire_took(&c->in, &m);
		return true;
	case WIRE_BAD:
		return end_connection(c, "invalid message length");
	case WIRE_MORE:
		break;
	}
	if (c->is_leaving || c->is_gone)
		leave(c);
	return false;
}

void client_run(struct relay_client *c)
{
	while (c->phase == PHASE_RUNS && server_has_turn(c) &&
		(queue_size(&c->out) < OUT_MAX || c->relay->turn == c) &&
		queue_size(&c->relay->out) < OUT_MAX && step(c))
		continue;
}
