/* SPDX-License-Identifier: MIT */
/* Answers a stopped program without the server, so that the program can run its own clean-up.
 *
 * Its connections stay open, because some drivers end the process when they lose one.  The error is
 * not the conflict itself, because many programs would retry that in a loop. */
#include "relay/protocol/protocol.h"

void unwind_add_error(struct relay_client *c, const char *severity)
{
	wire_error(&c->out.buf, 'E', severity, "57014",
		"inboxd has stopped this run of the program, and rolls back all its work", NULL);
}

/* The server sends one error at most before each ReadyForQuery. */
static void fail(struct relay_client *c)
{
	if (!c->has_failed)
		unwind_add_error(c, "ERROR");
	c->has_failed = true;
	if (c->transaction.state == 'T')
		c->transaction.state = 'E';
}

static void say_ready(struct relay_client *c)
{
	wire_ready(&c->out.buf, c->transaction.state);
	c->has_failed = c->is_rolling_back = false;
}

void unwind_begin(struct relay_client *c)
{
	const struct relay *r = c->relay;
	if (c->phase == PHASE_OVER || (c->phase == PHASE_START && c->task == TASK_NONE))
		return;
	/* No error can follow a part of a row. */
	const bool can_answer =
		c->phase == PHASE_RUNS && !c->is_leaving && (r->turn != c || r->in.left == 0);
	const bool awaits_ready = c->task != TASK_NONE;
	const char state = c->transaction.state;
	client_abandon(c);
	if (!can_answer)
		return;
	c->phase = PHASE_UNWINDS;
	c->transaction.state = state;
	if (awaits_ready || c->is_in_series)
		fail(c);
	if (awaits_ready)
		say_ready(c);
}

/* m is a Query or a Parse. */
static bool is_rollback(const struct message *m)
{
	struct reader in = reader_of(m->body);
	struct sql_statement s, more;
	if (m->type == 'P')
		(void)wire_string(&in);
	struct sql_cursor cursor = {.text = wire_string(&in), .is_standard = true};
	return sql_next(&cursor, &s) && verb_of(&s).kind == SQL_VERB_ROLLBACK &&
		!sql_next(&cursor, &more);
}

/* ROLLBACK succeeds, because a clean-up often begins with it. */
static void answer(struct relay_client *c, const struct message *m)
{
	if (m->type == 'Q' || m->type == 'P')
		c->is_rolling_back = is_rollback(m);
	if (c->has_failed || !c->is_rolling_back) {
		fail(c);
	} else if (m->type == 'Q' || m->type == 'E') {
		wire_tag(&c->out.buf, bytes_str("ROLLBACK"));
		c->transaction.state = 'I';
		c->is_rolling_back = false;
	} else {
		if (m->type == 'D' && m->body.size != 0 && m->body.data[0] == 'S')
			wire_add(&c->out.buf, 't', bytes_of("\0", 2));
		wire_add(&c->out.buf,
			m->type == 'P'           ? '1'
				: m->type == 'B' ? '2'
						 : 'n',
			bytes_str(""));
	}
}

void unwind_run(struct relay_client *c)
{
	struct message m;
	while (c->phase == PHASE_UNWINDS) {
		const enum wire_next next = next_message(c, &m);
		if (c->is_gone || next == WIRE_BAD || (next == WIRE_MESSAGE && m.type == 'X'))
			c->phase = PHASE_OVER;
		if (c->phase == PHASE_OVER || next == WIRE_MORE || queue_size(&c->out) >= OUT_MAX)
			return;
		if (m.type == 'C' && !c->has_failed)
			wire_add(&c->out.buf, '3', bytes_str(""));
		if (strchr("QFPBDE", m.type) != NULL)
			answer(c, &m);
		if (strchr("QFS", m.type) != NULL)
			say_ready(c);
		wire_took(&c->in, &m);
	}
}
