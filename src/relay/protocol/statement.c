/* SPDX-License-Identifier: MIT */
/* Decides for both query protocols who executes a statement, and notes the statement's effects. */
#include "relay/protocol/protocol.h"

const char *statement_ambiguous_encoding(const struct relay_client *c, struct bytes text)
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

bool statement_refuse_encoding(struct relay_client *c, const char *encoding)
{
	return answer_refuse(c, "0A000",
		"client_encoding %s is not available in a program that inboxd runs%s", encoding,
		c->relay->remedy);
}

bool statement_is_standard(const struct relay_client *c)
{
	const char *value = reported_value(c, "standard_conforming_strings");
	return value == NULL || strcmp(value, "off") != 0;
}

bool statement_is_name_taken(const struct relay_client *c, struct bytes name)
{
	const struct relay_client *other;
	DL_FOREACH (c->relay->clients, other) {
		const struct name *n = other != c ? names_find(other->statements, name) : NULL;
		if (n != NULL && !n->verb.is_ours && bytes_equal(bytes_str(n->wire), name))
			return true;
	}
	return false;
}

bool statement_is_foreign_name(const struct relay_client *c, uint8_t kind, struct bytes name)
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
		statement_is_foreign_name(c, v->uses_cursor ? 'P' : 'S', bytes_str(v->name));
}

/* Returns whether the verb is an EXECUTE of a statement that has another name at the server. */
static bool executes_renamed(const struct relay_client *c, const struct verb *v)
{
	const struct name *n =
		v->kind == SQL_VERB_EXECUTE ? names_find(c->statements, bytes_str(v->name)) : NULL;
	return n != NULL && strcmp(n->wire, v->name) != 0;
}

bool statement_is_kept_back(const struct relay_client *c, const struct verb *v)
{
	return v->is_ours || transaction_bars(c, v) || is_foreign(c, v) || executes_renamed(c, v);
}

bool statement_answer(struct relay_client *c, const struct verb *v)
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

const struct name *statement_cursor(const struct relay_client *c, const struct verb *v)
{
	return v->uses_cursor ? names_find(c->portals, bytes_str(v->name)) : NULL;
}

bool statement_can_resolve(struct relay_client *c, const struct verb *v)
{
	return v->is_declaration ? inspect_settle(c) : inspect_settle_functions(c);
}

void statement_resolve(struct relay_client *c, const struct verb *v, const struct effects *own,
	struct bytes parameters, struct effects *ret)
{
	struct call_graph *graph = &c->relay->call_graph;
	const struct name *executed =
		v->kind == SQL_VERB_EXECUTE ? names_find(c->statements, bytes_str(v->name)) : NULL;
	if (executed != NULL)
		call_graph_resolve(graph, &executed->effects, bytes_of(NULL, 0), ret);
	if (v->is_declaration)
		ret->flags |= EFFECT_DEFINES | EFFECT_WRITES;
	else if (v->is_query)
		call_graph_resolve(graph, own, parameters, ret);
	else if (v->kind != SQL_VERB_PREPARE)
		effects_add(ret, own, parameters);
	if (v->kind == SQL_VERB_SET_CONSTRAINTS)
		call_graph_resolve_commit(graph, ret);
}

void statement_note(struct relay_client *c, const struct verb *v, const struct effects *own,
	const struct effects *all)
{
	struct bytes name = bytes_str(v->name);
	c->is_checked = false;
	c->may_copy |= v->kind == SQL_VERB_COPY;
	turns_note(c, all, v->is_query);
	if (v->kind == SQL_VERB_PREPARE || v->kind == SQL_VERB_DISCARD)
		turns_note_snapshot(c);
	if (v->is_declaration)
		inspect_note_declaration(c->relay);
	if (v->kind != SQL_VERB_PREPARE || name.size == 0)
		return;
	/* The server reports no duplicate if the other connection's PREPARE has failed. */
	if (statement_is_name_taken(c, name))
		fail_message(c->relay, answer_same_name);
	else if (names_find(c->statements, name) == NULL)
		effects_copy(&names_put(&c->statements, name, v)->effects, own);
}

/* While a COPY runs, the server takes no other message.  The query of deferred_watch must not
 * follow a statement that may fail. */
bool statement_check_at_once(struct relay_client *c)
{
	if (c->has_failed || c->may_copy || c->transaction.state != 'I' ||
		!transaction_needs_check(c) || c->relay->last_user != c ||
		inspect_is_due(c->relay) || c->relay->inspect.is_waiting || deferred_may_chain(c))
		return false;
	transaction_check(c);
	return true;
}
