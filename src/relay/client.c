/* SPDX-License-Identifier: MIT */
#include "relay/client.h"

#include "base/fd.h"
#include "relay/answer.h"
#include "relay/look.h"
#include "relay/server.h"
#include "relay/state.h"
#include "relay/transaction.h"
#include "relay/turn.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- statements ------------------------------------------------------------------------------ */

/* The name of client_encoding, if a byte of a character in this text may look like a quote or a
 * backslash; NULL: none may. */
static const char *ambiguous_encoding(const struct relay_client *c, struct bytes text)
{
	static const char *const encodings[] = {
		"SJIS", "BIG5", "GBK", "UHC", "GB18030", "JOHAB", "SHIFT_JIS_2004"};
	const char *encoding = reported_value(c, "client_encoding");
	size_t i = 0, at = 0, n = sizeof encodings / sizeof encodings[0];
	while (i < n && (encoding == NULL || strcmp(encoding, encodings[i]) != 0))
		i++;
	while (i < n && at < text.size && text.data[at] < 0x80)
		at++;
	return i < n && at < text.size ? encoding : NULL;
}

static bool refuse_encoding(struct relay_client *c, const char *encoding)
{
	return answer_refuse(c, "0A000",
		"client_encoding %s is not available in a program that inboxd runs", encoding);
}

static bool is_standard(const struct relay_client *c)
{
	const char *value = reported_value(c, "standard_conforming_strings");
	return value == NULL || strcmp(value, "off") != 0;
}

/* Whether another connection has a prepared statement of that name at the server. */
static bool is_taken(const struct relay_client *c, struct bytes name)
{
	const struct relay_client *other;
	DL_FOREACH (c->relay->clients, other) {
		const struct name *n = other != c ? names_find(other->statements, name) : NULL;
		if (n != NULL && !n->verb.is_ours && bytes_equal(bytes_str(n->wire), name))
			return true;
	}
	return false;
}

/* Whether only another connection has a portal ('P') or a statement ('S') of that name.  The server
 * would take that one. */
static bool is_foreign_name(const struct relay_client *c, uint8_t kind, struct bytes name)
{
	const struct relay_client *other;
	bool is_found = false;
	DL_FOREACH (c->relay->clients, other) {
		if (names_find(kind == 'P' ? other->portals : other->statements, name) == NULL)
			continue;
		if (other == c)
			return false;
		is_found = true;
	}
	return is_found;
}

static bool is_foreign(const struct relay_client *c, const struct verb *v)
{
	return v->name[0] != '\0' && (v->uses_cursor || v->kind == SQL_VERB_EXECUTE) &&
		is_foreign_name(c, v->uses_cursor ? 'P' : 'S', bytes_str(v->name));
}

/* Whether it is an EXECUTE of a statement that has another name at the server. */
static bool executes_renamed(const struct relay_client *c, const struct verb *v)
{
	const struct name *n =
		v->kind == SQL_VERB_EXECUTE ? names_find(c->statements, bytes_str(v->name)) : NULL;
	return n != NULL && strcmp(n->wire, v->name) != 0;
}

/* Whether the relay answers in place of the server, by refuse_statement or transaction_run. */
static bool is_kept_back(const struct relay_client *c, const struct verb *v)
{
	return v->is_ours || transaction_bars(c, v) || is_foreign(c, v) || executes_renamed(c, v);
}

static bool answer_statement(struct relay_client *c, const struct verb *v)
{
	if (transaction_bars(c, v))
		return transaction_refuse(c);
	if (v->is_ours)
		return transaction_run(c, v);
	if (executes_renamed(c, v))
		fail_message(c->relay, answer_same_name);
	return v->uses_cursor
		? answer_refuse(c, "34000", "cursor \"%s\" does not exist", v->name)
		: answer_refuse(c, "26000", "prepared statement \"%s\" does not exist", v->name);
}

static const struct name *cursor_of(const struct relay_client *c, const struct verb *v)
{
	return v->uses_cursor ? names_find(c->portals, bytes_str(v->name)) : NULL;
}

/* Whether the statement can be resolved now. */
static bool is_catalog_known(struct relay_client *c, const struct verb *v)
{
	return v->is_declaration ? look_settle(c) : look_settle_functions(c);
}

/* Adds to ret all that a statement may do, whose own text says `own`.  Looks are settled. */
static void resolve(struct relay_client *c, const struct verb *v, const struct effects *own,
	struct bytes parameters, struct effects *ret)
{
	struct catalog *catalog = &c->relay->catalog;
	const struct name *executed =
		v->kind == SQL_VERB_EXECUTE ? names_find(c->statements, bytes_str(v->name)) : NULL;
	if (executed != NULL)
		catalog_resolve(catalog, &executed->effects, bytes_of(NULL, 0), ret);
	if (v->is_declaration)
		ret->flags |= EFFECT_DEFINES | EFFECT_WRITES;
	else if (v->is_query)
		catalog_resolve(catalog, own, parameters, ret);
	else if (v->kind != SQL_VERB_PREPARE)
		effects_add(ret, own, parameters);
	if (v->kind == SQL_VERB_SET_CONSTRAINTS)
		catalog_resolve_commit(catalog, ret);
}

/* The server is about to execute this statement.  own: the effects of its text alone. */
static void note_statement(struct relay_client *c, const struct verb *v, const struct effects *own,
	const struct effects *all)
{
	struct bytes name = bytes_str(v->name);
	c->is_checked = false;
	c->may_copy |= v->kind == SQL_VERB_COPY;
	turn_note(c, all, v->is_query);
	if (v->kind == SQL_VERB_PREPARE || v->kind == SQL_VERB_DISCARD)
		turn_note_snapshot(c);
	if (v->is_declaration)
		look_note_declaration(c->relay);
	if (v->kind == SQL_VERB_PREPARE && name.size != 0 && !is_taken(c, name) &&
		names_find(c->statements, name) == NULL)
		effects_copy(&names_put(&c->statements, name, v)->effects, own);
}

/* ---- a simple Query -------------------------------------------------------------------------- */

/* Outside of a transaction the end of a statement is a commit.  Its deferred constraints are sent
 * right behind it, which saves a round trip.  False: they are not.  While a COPY runs, the server
 * takes no other message. */
static bool check_at_once(struct relay_client *c)
{
	if (c->has_failed || c->may_copy || c->transaction.state != 'I' ||
		!transaction_needs_check(c) || c->relay->last_user != c || look_is_due(c->relay) ||
		c->relay->looks.is_looking)
		return false;
	transaction_check(c);
	return true;
}

/* Whether a statement with these effects may follow the last one without a pause. */
static bool may_follow(struct relay_client *c, const struct effects *e)
{
	state_choose(c, NULL);
	return (e->flags & ~(unsigned)(c->transaction.deeds.effects)) == 0 && state_is_ready(c, e);
}

/* Sends all statements up to the next that needs the relay, as one Query.  False: not now. */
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
		resolve(c, &v, &own, bytes_of(NULL, 0), &all);
		if (end == begin && !turn_take(c, &all, cursor_of(c, &v)))
			return false;
		if (end != begin && !may_follow(c, &all))
			break;
		note_statement(c, &v, &own, &all);
		call_trace(r, text, bytes_str(NULL));
		end = s->end;
		c->query_at = cursor->at;
		is_last = !sql_next(cursor, s);
		if (!is_last)
			v = verb_of(s);
	} while (!is_last && !is_kept_back(c, &v) && !look_is_due(r) && !v.uses_cursor &&
		!v.unlocks_all && (v.is_declaration || !r->looks.has_new_functions));
	if (r->report.state != RELAY_RUNS)
		return false;

	c->query_begin = begin;
	r->unnamed_owner = NULL; /* a Query removes the unnamed statement */
	size_t message = server_begin(r, 'Q', AUDIENCE_PROGRAM);
	wire_add_string(&r->out.buf, bytes_of(c->query.data + begin, end - begin));
	wire_end(&r->out.buf, message);
	if (is_last)
		(void)check_at_once(c);
	return true;
}

/* Pools send this for each connection that they take back.  The locks of the server's session are
 * another connection's, if there are any. */
static bool unlock_nothing(struct relay_client *c, struct bytes text, size_t end)
{
	static const char same_answer[] = "SELECT pg_catalog.pg_sleep(0) AS pg_advisory_unlock_all";
	if (!turn_take(c, NULL, NULL))
		return false;
	call_trace(c->relay, text, bytes_str(NULL));
	c->query_at = end;
	c->relay->unnamed_owner = NULL;
	server_send(c->relay, 'Q', bytes_of(same_answer, sizeof same_answer), AUDIENCE_PROGRAM);
	return true;
}

/* False: it has to wait. */
static bool step_query(struct relay_client *c)
{
	c->relay->turn = c;
	if (!look_settle(c))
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
	if (!is_kept_back(c, &v))
		return is_catalog_known(c, &v) && forward_statements(c, &cursor, &s);
	if (!c->is_traced)
		call_trace(c->relay, text, bytes_str(NULL));
	c->is_traced = true;
	if (!answer_statement(c, &v))
		return false;
	c->query_at = cursor.at;
	c->is_traced = false;
	return true;
}

static bool take_query(struct relay_client *c, struct bytes body)
{
	struct reader r = reader_of(body);
	struct bytes text = wire_string(&r);
	if (!server_has_answered(c->relay))
		return false;
	c->relay->turn = c;
	c->task = TASK_QUERY;
	const char *encoding = ambiguous_encoding(c, text);
	if (r.bad)
		return answer_refuse(c, "08P01", "invalid string in message");
	if (encoding != NULL)
		return refuse_encoding(c, encoding);
	names_forget(&c->statements, bytes_str(""));
	names_forget(&c->portals, bytes_str(""));
	buf_add(&c->query, text.data, text.size);
	c->query_at = 0;
	c->is_standard = is_standard(c);
	return true;
}

/* ---- up to ReadyForQuery --------------------------------------------------------------------- */

static void report_settings(struct relay_client *c)
{
	const struct pairs *current = &c->transaction.settings.current;
	if (pairs_equal(&c->told, current))
		return;
	PAIRS_EACH (&c->relay->settings.reported, p) {
		const char *before = pairs_get(&c->told, p.name), *now = reported_value(c, p.name);
		if (strcmp(before != NULL ? before : p.value, now) != 0)
			settings_report(&c->out.buf, p.name, now);
	}
	pairs_copy(&c->told, current);
}

/* False: it has to wait. */
static bool step_end(struct relay_client *c)
{
	c->relay->turn = c;
	c->may_copy = false;
	if (!look_settle(c) || (c->transaction.state == 'I' && !transaction_commit(c)))
		return false;
	if (c->transaction.state == 'I')
		answer_end_transaction(c, false);
	answer_release_tag(c);
	report_settings(c);
	wire_ready(&c->out.buf, c->transaction.state);
	c->task = TASK_NONE;
	c->has_failed = false;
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
	if (!check_at_once(c) && !c->relay->is_synced)
		server_sync(c->relay);
	return true;
}

/* ---- the extended protocol ------------------------------------------------------------------- */

static bool is_reserved(struct bytes name)
{
	return bytes_match(name, "inboxd_*");
}

/* The program has not prepared it by a message, but perhaps by PREPARE. */
static const struct verb unknown = {.kind = SQL_VERB_OTHER, .is_query = true};
static const struct effects no_effects;
static const struct verb empty = {.kind = SQL_VERB_OTHER, .is_ours = true};

static struct verb verb_of_text(const struct relay_client *c, struct bytes text)
{
	struct sql_cursor cursor = {.text = text, .is_standard = is_standard(c)};
	struct sql_statement s, more;
	if (!sql_next(&cursor, &s))
		return empty;
	return sql_next(&cursor, &more) ? unknown : verb_of(&s); /* the server refuses several */
}

/* Whether a message must fail that uses this statement or portal.  known: NULL if there is none. */
static bool is_refused(
	const struct relay_client *c, uint8_t kind, const struct name *known, struct bytes name)
{
	return transaction_bars(c, known != NULL ? &known->verb : &unknown) ||
		(known == NULL &&
			(name.size == 0 || is_reserved(name) || is_foreign_name(c, kind, name)));
}

static bool refuse(
	struct relay_client *c, uint8_t kind, const struct name *known, struct bytes name)
{
	const char *text = (const char *)name.data;
	int size = (int)(name.size < SQL_NAME_MAX ? name.size : SQL_NAME_MAX);
	if (known != NULL)
		return transaction_refuse(c);
	if (kind == 'P')
		return answer_refuse(c, "34000", "portal \"%.*s\" does not exist", size, text);
	if (name.size == 0)
		return answer_refuse(c, "26000", "unnamed prepared statement does not exist");
	return answer_refuse(c, "26000", "prepared statement \"%.*s\" does not exist", size, text);
}

static bool refuse_malformed(struct relay_client *c)
{
	return answer_refuse(c, "08P01", "invalid message format");
}

/* Answers in place of the server. */
static bool answer(struct relay_client *c, const char *types)
{
	if (!server_has_answered(c->relay))
		return false;
	for (; *types != '\0'; types++)
		wire_add(&c->out.buf, (uint8_t)*types,
			*types == 't' ? bytes_of("\0", 2) : bytes_str(""));
	return true;
}

/* Sends a message of the program, with the name that the server knows in place of `name`. */
static void forward(struct relay_client *c, uint8_t type, struct bytes body, struct bytes name,
	const struct name *known)
{
	struct buf *out = &c->relay->out.buf;
	const uint8_t *behind = name.data + name.size;
	size_t message = server_begin(c->relay, type, AUDIENCE_PROGRAM);
	buf_add(out, body.data, (size_t)(name.data - body.data));
	buf_add(out, known != NULL ? (const void *)known->wire : name.data,
		known != NULL ? strlen(known->wire) : name.size);
	buf_add(out, behind, (size_t)(body.data + body.size - behind));
	wire_end(out, message);
}

static bool take_parse(struct relay_client *c, struct bytes body)
{
	struct relay *r = c->relay;
	struct reader in = reader_of(body);
	struct bytes name = wire_string(&in), text = wire_string(&in);
	struct verb v = verb_of_text(c, text);
	const struct name *known = names_find(c->statements, name);
	const char *encoding = ambiguous_encoding(c, text);
	bool is_empty = v.is_ours && v.kind == SQL_VERB_OTHER;
	if (in.bad)
		return refuse_malformed(c);
	if (transaction_bars(c, &v) && !is_empty)
		return transaction_refuse(c);
	if (is_reserved(name))
		return answer_refuse(c, "42939", "names that begin with inboxd_ are reserved");
	if (name.size != 0 && known != NULL && known->verb.kind != SQL_VERB_PREPARE)
		return answer_refuse(
			c, "42P05", "prepared statement \"%s\" already exists", known->wire);
	if (encoding != NULL)
		return refuse_encoding(c, encoding);
	if (v.is_ours ? !answer(c, "1") : !turn_take(c, NULL, NULL))
		return false;

	struct name *statement = names_put(&c->statements, name, &v);
	buf_clear(&statement->parse);
	if (name.size == 0 || r->trace != NULL)
		buf_add(&statement->parse, body.data, body.size);
	if (v.is_ours)
		return true;
	effects_of_statement(&statement->effects, text, is_standard(c));
	if (v.is_query)
		turn_note_snapshot(c);
	statement->number = ++c->n_parses;
	if (name.size == 0) {
		r->unnamed_owner = c;
	} else if (is_taken(c, name) && !is_reserved(bytes_str(statement->wire))) {
		free(statement->wire);
		/* The names of the worker are inboxd_ and a number. */
		statement->wire = xasprintf("inboxd_%u_renamed", ++r->n_renamed);
	}
	forward(c, 'P', body, name, statement);
	return true;
}

/* The server has one unnamed statement for all connections: sends that of c again if necessary. */
static void own_unnamed(struct relay_client *c, const struct name *statement)
{
	if (c->relay->unnamed_owner == c)
		return;
	server_send(c->relay, 'P', buf_bytes(&statement->parse), AUDIENCE_ERRORS);
	c->relay->unnamed_owner = c;
}

static bool take_bind(struct relay_client *c, struct bytes body)
{
	struct reader in = reader_of(body);
	struct bytes portal = wire_string(&in), name = wire_string(&in);
	const struct name *statement = names_find(c->statements, name);
	const struct verb *v = statement != NULL ? &statement->verb : &unknown;
	if (in.bad)
		return refuse_malformed(c);
	if (is_refused(c, 'S', statement, name))
		return refuse(c, 'S', statement, name);
	if (v->is_ours ? !answer(c, "2") : !is_catalog_known(c, v))
		return false;
	AUTO(effects) struct effects all = {0};
	const struct effects *own = statement != NULL ? &statement->effects : &no_effects;
	resolve(c, v, own, bytes_of(in.p, reader_left(&in)), &all);
	if (!v->is_ours && !turn_take(c, &all, cursor_of(c, v)))
		return false;
	if (statement != NULL && statement->parse.size != 0) /* the text is behind the name */
		call_trace(c->relay, bytes_str((const char *)statement->parse.data + name.size + 1),
			bytes_str(NULL));
	effects_copy(&names_put(&c->portals, portal, v)->effects,
		v->kind == SQL_VERB_PREPARE ? own : &all);
	if (v->is_ours)
		return true;
	if (portal.size != 0)
		levels_mark(&c->relay->levels, MARK_OPENED);
	if (name.size == 0)
		own_unnamed(c, statement);
	forward(c, 'B', body, name, statement);
	return true;
}

static bool take_describe(struct relay_client *c, struct bytes body)
{
	struct reader in = reader_of(body);
	uint8_t kind = reader_u8(&in);
	struct bytes name = wire_string(&in);
	const struct name *known = names_find(kind == 'S' ? c->statements : c->portals, name);
	if (in.bad || (kind != 'S' && kind != 'P'))
		return refuse_malformed(c);
	if (known != NULL && known->verb.is_ours)
		return answer(c, kind == 'S' ? "tn" : "n");
	if (is_refused(c, kind, known, name))
		return refuse(c, kind, known, name);
	if (!turn_take(c, NULL, NULL))
		return false;
	if (kind == 'S' && name.size == 0)
		own_unnamed(c, known);
	forward(c, 'D', body, name, known);
	return true;
}

static bool take_close(struct relay_client *c, struct bytes body)
{
	struct reader in = reader_of(body);
	uint8_t kind = reader_u8(&in);
	struct bytes name = wire_string(&in);
	struct name **names = kind == 'S' ? &c->statements : &c->portals;
	struct name *known = names_find(*names, name);
	if (in.bad || (kind != 'S' && kind != 'P'))
		return refuse_malformed(c);
	/* A name that the connection does not have may be another one's. */
	bool is_ours = known != NULL ? known->verb.is_ours : name.size != 0;
	if (is_ours && !answer(c, "3"))
		return false;
	if (!is_ours) {
		c->relay->turn = c;
		server_catch_up(c->relay);
		forward(c, 'C', body, name, known);
	}
	if (known != NULL)
		names_remove(names, known);
	return true;
}

static bool take_execute(struct relay_client *c, struct bytes body)
{
	struct reader in = reader_of(body);
	struct bytes name = wire_string(&in);
	const struct name *portal = names_find(c->portals, name);
	const struct verb v = portal != NULL ? portal->verb : unknown;
	(void)reader_u32(&in);
	if (in.bad)
		return refuse_malformed(c);
	if (is_refused(c, 'P', portal, name))
		return refuse(c, 'P', portal, name);
	if (is_kept_back(c, &v))
		return server_has_answered(c->relay) && answer_statement(c, &v);
	const struct effects *own = portal != NULL ? &portal->effects : &no_effects;
	const struct effects *all = v.kind == SQL_VERB_PREPARE ? &no_effects : own;
	if (!turn_take(c, all, v.uses_cursor ? cursor_of(c, &v) : portal))
		return false;
	note_statement(c, &v, own, all);
	if (c->relay->report.state == RELAY_RUNS)
		server_send(c->relay, 'E', body, AUDIENCE_PROGRAM);
	return true;
}

/* Drivers call the functions for large objects in this way. */
static bool take_function(struct relay_client *c, struct bytes body)
{
	static const struct effects writes = {.flags = EFFECT_WRITES};
	bool is_barred = transaction_bars(c, &unknown);
	if (!server_has_answered(c->relay) || (!is_barred && !turn_take(c, &writes, NULL)))
		return false;
	c->relay->turn = c;
	c->task = TASK_END;
	if (is_barred)
		return transaction_refuse(c);
	note_statement(c, &unknown, &writes, &writes);
	server_send(c->relay, 'F', body, AUDIENCE_PROGRAM);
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
		['Q'] = take_query,
		['P'] = take_parse,
		['B'] = take_bind,
		['D'] = take_describe,
		['C'] = take_close,
		['E'] = take_execute,
		['S'] = take_sync,
		['F'] = take_function,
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
		look_after_failure(r);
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
		return step_query(c);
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
