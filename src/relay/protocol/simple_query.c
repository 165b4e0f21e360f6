/* SPDX-License-Identifier: MIT */
/* Speaks the simple query protocol: splits a Query, and forwards its statements in portions. */
#include "relay/protocol/protocol.h"
#include "base/fd.h"

/* Returns whether a statement with these effects may share a Query with the previous one. */
static bool may_follow(struct relay_client *c, const struct effects *e)
{
	context_choose(c, NULL);
	return (e->flags & ~(unsigned)(c->transaction.deeds.effects)) == 0 &&
		context_is_ready(c, e);
}

/* Sends one Query with all statements before the next that needs the relay, or has to wait. */
static bool forward_statements(
	struct relay_client *c, struct sql_cursor *cursor, struct sql_statement *s)
{
	struct relay *r = c->relay;
	struct verb v = verb_of(s);
	size_t begin = s->begin, end = begin;
	bool is_last = false;
	do {
		AUTO(effects) struct effects own = {0}, all = {0};
		struct bytes text = bytes_of(c->query.data + s->begin, s->end - s->begin);
		effects_of_statement(&own, text, cursor->is_standard);
		statement_resolve(c, &v, &own, bytes_of(NULL, 0), &all);
		if (end == begin && !turns_admit(c, &all, statement_cursor(c, &v)))
			return false;
		if (end != begin && !may_follow(c, &all))
			break;
		statement_note(c, &v, &own, &all);
		call_trace(r, text, bytes_str(NULL));
		end = s->end;
		c->query_at = cursor->at;
		is_last = !sql_next(cursor, s);
		if (!is_last)
			v = verb_of(s);
	} while (!is_last && !statement_is_kept_back(c, &v) && !inspect_is_due(r) &&
		!v.uses_cursor && !v.unlocks_all &&
		(v.is_declaration || !r->inspect.has_new_functions));
	if (r->report.state != RELAY_RUNS)
		return false;

	c->query_begin = begin;
	note_statement(r, bytes_of(c->query.data + begin, end - begin));
	r->unnamed_owner = NULL; /* A Query removes the unnamed statement. */
	size_t message = server_begin(r, 'Q', AUDIENCE_PROGRAM);
	wire_add_string(&r->out.buf, bytes_of(c->query.data + begin, end - begin));
	wire_end(&r->out.buf, message);
	if (is_last)
		(void)statement_check_at_once(c);
	return true;
}

/* Pools call pg_advisory_unlock_all for each connection that they take back.  Any locks of the
 * session belong to another connection here, so the server gets a harmless statement instead. */
static bool unlock_nothing(struct relay_client *c, struct bytes text, size_t end)
{
	static const char same_answer[] = "SELECT pg_catalog.pg_sleep(0) AS pg_advisory_unlock_all";
	if (!turns_admit(c, NULL, NULL))
		return false;
	call_trace(c->relay, text, bytes_str(NULL));
	c->query_at = end;
	c->relay->unnamed_owner = NULL;
	server_send(c->relay, 'Q', bytes_of(same_answer, sizeof same_answer), AUDIENCE_PROGRAM);
	return true;
}

bool simple_query_step(struct relay_client *c)
{
	c->relay->turn = c;
	if (!inspect_settle(c))
		return false;
	struct sql_cursor cursor = {.text = bytes_of(buf_str(&c->query), c->query.size),
		.at = c->query_at,
		.is_standard = c->is_standard};
	struct sql_statement s;
	if (c->has_failed || !sql_next(&cursor, &s)) {
		if (!c->has_failed && c->query_at == 0)
			wire_add(&c->out.buf, 'I', bytes_str(""));
		buf_done(&c->query);
		c->is_traced = false;
		c->task = TASK_END;
		return true;
	}
	struct verb v = verb_of(&s);
	struct bytes text = bytes_of(c->query.data + s.begin, s.end - s.begin);
	answer_release_tag(c);
	if (v.unlocks_all && c->relay->advisory.owner != c && !transaction_bars(c, &v))
		return unlock_nothing(c, text, cursor.at);
	if (!statement_is_kept_back(c, &v))
		return statement_can_resolve(c, &v) && forward_statements(c, &cursor, &s);
	if (!c->is_traced) {
		note_statement(c->relay, text);
		call_trace(c->relay, text, bytes_str(NULL));
	}
	c->is_traced = true;
	if (!statement_answer(c, &v))
		return false;
	c->query_at = cursor.at;
	c->is_traced = false;
	return true;
}

bool simple_query_take(struct relay_client *c, struct bytes body)
{
	struct reader r = reader_of(body);
	struct bytes text = wire_string(&r);
	if (!server_has_answered(c->relay))
		return false;
	c->relay->turn = c;
	c->task = TASK_QUERY;
	const char *encoding = statement_ambiguous_encoding(c, text);
	if (r.bad)
		return answer_refuse(c, "08P01", "invalid string in message");
	if (encoding != NULL)
		return statement_refuse_encoding(c, encoding);
	names_forget(&c->statements, bytes_str(""));
	names_forget(&c->portals, bytes_str(""));
	buf_add(&c->query, text.data, text.size);
	c->query_at = 0;
	c->has_committed = false;
	c->is_standard = statement_is_standard(c);
	return true;
}
