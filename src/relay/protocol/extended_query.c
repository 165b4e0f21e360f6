/* SPDX-License-Identifier: MIT */
/* Speaks the extended query protocol, and keeps apart each connection's statements and portals. */
#include "relay/protocol/protocol.h"
#include "base/fd.h"

#include <stdlib.h>

static bool is_reserved(struct bytes name)
{
	return bytes_match(name, "inboxd_*");
}

/* A statement that no Parse message has made counts as a query: PREPARE may have made it. */
static const struct verb unknown = {.kind = SQL_VERB_OTHER, .is_query = true};
static const struct effects no_effects;
static const struct verb empty = {.kind = SQL_VERB_OTHER, .is_ours = true};

static struct verb verb_of_text(const struct relay_client *c, struct bytes text)
{
	struct sql_cursor cursor = {.text = text, .is_standard = statement_is_standard(c)};
	struct sql_statement s, more;
	if (!sql_next(&cursor, &s))
		return empty;
	/* The server refuses a Parse with several statements. */
	return sql_next(&cursor, &more) ? unknown : verb_of(&s);
}

/* Returns whether a use of this statement or portal must fail.  `known` may be NULL. */
static bool is_refused(
	const struct relay_client *c, uint8_t kind, const struct name *known, struct bytes name)
{
	return transaction_bars(c, known != NULL ? &known->verb : &unknown) ||
		(known == NULL &&
			(name.size == 0 || is_reserved(name) ||
				statement_is_foreign_name(c, kind, name)));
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

bool extended_query_parse(struct relay_client *c, struct bytes body)
{
	struct relay *r = c->relay;
	struct reader in = reader_of(body);
	struct bytes name = wire_string(&in), text = wire_string(&in);
	struct verb v = verb_of_text(c, text);
	const struct name *known = names_find(c->statements, name);
	const char *encoding = statement_ambiguous_encoding(c, text);
	bool is_empty = v.is_ours && v.kind == SQL_VERB_OTHER;
	if (in.bad)
		return refuse_malformed(c);
	if (transaction_bars(c, &v) && !is_empty)
		return transaction_refuse(c);
	if (is_reserved(name))
		return answer_refuse(
			c, "42939", "names that begin with inboxd_ are reserved%s", r->remedy);
	if (name.size != 0 && known != NULL && known->verb.kind != SQL_VERB_PREPARE)
		return answer_refuse(
			c, "42P05", "prepared statement \"%s\" already exists", known->wire);
	if (encoding != NULL)
		return statement_refuse_encoding(c, encoding);
	if (v.is_ours ? !answer(c, "1") : !turns_admit(c, NULL, NULL))
		return false;

	struct name *statement = names_put(&c->statements, name, &v);
	buf_clear(&statement->parse);
	buf_add(&statement->parse, body.data, body.size);
	note_statement(r, text);
	if (v.is_ours)
		return true;
	effects_of_statement(&statement->effects, text, statement_is_standard(c));
	if (v.is_query)
		turns_note_snapshot(c);
	statement->number = ++c->n_parses;
	if (name.size == 0) {
		r->unnamed_owner = c;
	} else if (statement_is_name_taken(c, name) && !is_reserved(bytes_str(statement->wire))) {
		free(statement->wire);
		/* The suffix avoids the worker's statement names, such as inboxd_1. */
		statement->wire = xasprintf("inboxd_%u_renamed", ++r->n_renamed);
	}
	forward(c, 'P', body, name, statement);
	return true;
}

/* All connections share the server's unnamed statement, so c may have to parse its own again. */
static void own_unnamed(struct relay_client *c, const struct name *statement)
{
	if (c->relay->unnamed_owner == c)
		return;
	server_send(c->relay, 'P', buf_bytes(&statement->parse), AUDIENCE_ERRORS);
	c->relay->unnamed_owner = c;
}

bool extended_query_bind(struct relay_client *c, struct bytes body)
{
	struct reader in = reader_of(body);
	struct bytes portal = wire_string(&in), name = wire_string(&in);
	const struct name *statement = names_find(c->statements, name);
	const struct verb *v = statement != NULL ? &statement->verb : &unknown;
	if (in.bad)
		return refuse_malformed(c);
	if (is_refused(c, 'S', statement, name))
		return refuse(c, 'S', statement, name);
	if (v->is_ours ? !answer(c, "2") : !statement_can_resolve(c, v))
		return false;
	AUTO(effects) struct effects all = {0};
	const struct effects *own = statement != NULL ? &statement->effects : &no_effects;
	statement_resolve(c, v, own, bytes_of(in.p, reader_left(&in)), &all);
	if (!v->is_ours && !turns_admit(c, &all, statement_cursor(c, v)))
		return false;
	/* In a Parse message the text follows the name. */
	if (statement != NULL && statement->parse.size != 0) {
		struct bytes text = bytes_str((const char *)statement->parse.data + name.size + 1);
		note_statement(c->relay, text);
		call_trace(c->relay, text, bytes_str(NULL));
	}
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

bool extended_query_describe(struct relay_client *c, struct bytes body)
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
	if (!turns_admit(c, NULL, NULL))
		return false;
	if (kind == 'S' && name.size == 0)
		own_unnamed(c, known);
	forward(c, 'D', body, name, known);
	return true;
}

bool extended_query_close(struct relay_client *c, struct bytes body)
{
	struct reader in = reader_of(body);
	uint8_t kind = reader_u8(&in);
	struct bytes name = wire_string(&in);
	struct name **names = kind == 'S' ? &c->statements : &c->portals;
	struct name *known = names_find(*names, name);
	if (in.bad || (kind != 'S' && kind != 'P'))
		return refuse_malformed(c);
	/* An unknown name must not reach the server: it may belong to another connection. */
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

bool extended_query_execute(struct relay_client *c, struct bytes body)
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
	if (statement_is_kept_back(c, &v))
		return server_has_answered(c->relay) && statement_answer(c, &v);
	const struct effects *own = portal != NULL ? &portal->effects : &no_effects;
	const struct effects *all = v.kind == SQL_VERB_PREPARE ? &no_effects : own;
	if (!turns_admit(c, all, v.uses_cursor ? statement_cursor(c, &v) : portal))
		return false;
	statement_note(c, &v, own, all);
	if (c->relay->report.state == RELAY_RUNS)
		server_send(c->relay, 'E', body, AUDIENCE_PROGRAM);
	return true;
}

/* Drivers use the message FunctionCall for large objects. */
bool extended_query_function_call(struct relay_client *c, struct bytes body)
{
	static const struct effects writes = {.flags = EFFECT_WRITES};
	bool is_barred = transaction_bars(c, &unknown);
	if (!server_has_answered(c->relay) || (!is_barred && !turns_admit(c, &writes, NULL)))
		return false;
	c->relay->turn = c;
	c->task = TASK_END;
	if (is_barred)
		return transaction_refuse(c);
	statement_note(c, &unknown, &writes, &writes);
	server_send(c->relay, 'F', body, AUDIENCE_PROGRAM);
	return true;
}
