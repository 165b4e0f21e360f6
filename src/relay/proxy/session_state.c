/* SPDX-License-Identifier: MIT */
/* Remembers the prepared statements and the settings of a connection.  If the program has routes of
 * both kinds, they move with the connection between its own session and the relay. */
#include "relay/proxy/internal.h"

#include "base/fd.h"

static bool has_both_sides(const struct link *l)
{
	return l->proxy->hooks.open_relay != NULL;
}

/* ---- prepared statements --------------------------------------------------------------------- */

struct prepared *prepared_find(struct prepared *table, struct bytes name)
{
	struct prepared *found = NULL;
	HASH_FIND(hh, table, name.data, name.size, found);
	return found;
}

struct prepared *prepared_put(struct prepared **table, struct bytes name)
{
	struct prepared *p = prepared_find(*table, name);
	if (p != NULL)
		return p;
	p = xcalloc(1, sizeof *p + name.size + 1);
	memcpy(p->name, name.data, name.size);
	HASH_ADD_KEYPTR(hh, *table, p->name, name.size, p);
	return p;
}

void prepared_clear(struct prepared **table)
{
	struct prepared *p = *table, *next;
	HASH_CLEAR(hh, *table);
	for (; p != NULL; p = next) {
		next = p->hh.next;
		buf_done(&p->body);
		free(p);
	}
}

static void close_on_other_side(struct link *l, struct prepared *p)
{
	if (p->is_at[!l->side] && p->name[0] != '\0')
		wire_add_string(&l->handover.closed, bytes_str(p->name));
	p->is_at[!l->side] = false;
}

void state_note_statement(
	struct link *l, struct bytes name, struct shape shape, uint8_t type, struct bytes body)
{
	struct prepared *p = prepared_put(&l->statements, name);
	/* If the name is still taken, the server refuses the new statement and keeps the old one.
	 */
	if (name.size != 0 && p->type != 0 &&
		(p->shape.control != shape.control || p->shape.work != shape.work))
		shape.control = CONTROL_UNKNOWN;
	shape.acts_at_commit |= name.size != 0 && p->shape.acts_at_commit;
	close_on_other_side(l, p);
	p->shape = shape;
	p->type = type;
	p->is_at[l->side] = true;
	buf_clear(&p->body);
	buf_add(&p->body, body.data, body.size);
}

void state_forget_statement(struct link *l, struct bytes name)
{
	struct prepared *p = prepared_find(l->statements, name);
	if (p == NULL)
		return;
	close_on_other_side(l, p);
	HASH_DEL(l->statements, p);
	buf_done(&p->body);
	free(p);
}

static void forget_statements(struct link *l)
{
	l->keeps_mark = false;
	for (struct prepared *p = l->statements; p != NULL; p = p->hh.next)
		close_on_other_side(l, p);
	prepared_clear(&l->statements);
}

/* ---- statements that change the session ------------------------------------------------------ */

static void note_settings(struct link *l, struct bytes text, struct bytes parameters)
{
	AUTO(effects) struct effects own = {0}, all = {0};
	effects_of_statement(&own, text, l->is_standard);
	effects_add(&all, &own, parameters);
	DICT_EACH (&all.settings, p) {
		if (p.name[0] == '\0' || strstr(p.value, SETS_SESSION) == NULL ||
			settings_is_guard(p.name))
			continue;
		dict_put(&l->handover.names, p.name, "");
		l->handover.are_values_old = true;
	}
}

static void note_one(
	struct link *l, const struct sql_statement *s, struct bytes text, struct bytes parameters)
{
	const struct verb v = verb_of(s);
	AUTO(free) char *copy = xstrndup((const char *)text.data, text.size);
	const struct bytes query = bytes_of(copy, text.size + 1);
	if (v.kind == SQL_VERB_PREPARE)
		state_note_statement(
			l, bytes_str(v.name), (struct shape){.work = WORK_PLAIN}, 'Q', query);
	else if (v.kind == SQL_VERB_DEALLOCATE && v.name[0] != '\0')
		state_forget_statement(l, bytes_str(v.name));
	else if (v.kind == SQL_VERB_DEALLOCATE || sql_has(s, "DISCARD ALL"))
		forget_statements(l);
	pooler_note_statement(l, s, copy);
	if (!has_both_sides(l))
		return;
	l->handover.are_values_old |= v.kind == SQL_VERB_RESET || v.kind == SQL_VERB_DISCARD;
	if (v.kind == SQL_VERB_BEGIN) {
		buf_clear(&l->handover.begin);
		buf_add_str(&l->handover.begin, copy);
	} else if (v.is_default && !v.is_local) {
		/* The relay keeps the defaults of transactions to itself, so the text is repeated.
		 */
		state_note_statement(l,
			bytes_str(v.has_isolation ? "inboxd.isolation" : "inboxd.access"),
			(struct shape){0}, 'Q', query);
	} else {
		note_settings(l, text, parameters);
	}
}

void state_note_text(struct link *l, struct bytes text, struct bytes parameters)
{
	struct sql_cursor cursor = {.text = text, .is_standard = l->is_standard};
	struct sql_statement s;
	while (l->state != 'E' && sql_next(&cursor, &s))
		if (s.verb != SQL_VERB_BEGIN || has_both_sides(l))
			note_one(l, &s, bytes_of(text.data + s.begin, s.end - s.begin), parameters);
}

void state_note_parameter(struct link *l, const char *name, const char *value)
{
	if (strcmp(name, "standard_conforming_strings") == 0)
		l->is_standard = strcmp(value, "on") == 0;
	else if (strcmp(name, "client_encoding") == 0) /* See sql_next. */
		l->has_ambiguous_encoding =
			strstr("SJIS BIG5 GBK UHC GB18030 JOHAB SHIFT_JIS_2004", value) != NULL;
	else if (strcmp(name, "default_transaction_read_only") == 0)
		l->may_be_read_only |= strcmp(value, "on") == 0;
}

void state_read_settings(struct link *l)
{
	struct handover *h = &l->handover;
	if (!h->are_values_old || l->state != 'I' || dict_is_empty(&h->names))
		return;
	h->are_values_old = false;
	DICT_EACH (&h->names, p) {
		const struct bytes name = bytes_str(p.name);
		link_execute(l, "SELECT $1::pg_catalog.text, pg_catalog.current_setting($1, true)",
			1, &name, OWNER_SETTING);
	}
	link_send(l, 'S', bytes_str(""), OWNER_QUIET);
}

/* ---- from one side to the other -------------------------------------------------------------- */

/* Each item has a series of its own, so that an error skips no other. */
static void repeat_state(struct link *l)
{
	struct handover *h = &l->handover;
	DICT_EACH (&h->values[!l->side], p) {
		const char *present = dict_get(&h->values[l->side], p.name);
		if (present != NULL && strcmp(present, p.value) == 0)
			continue;
		const struct bytes args[] = {bytes_str(p.name), bytes_str(p.value)};
		link_execute(
			l, "SELECT pg_catalog.set_config($1, $2, false)", 2, args, OWNER_QUIET);
		link_send(l, 'S', bytes_str(""), OWNER_QUIET);
	}
	dict_copy(&h->values[l->side], &h->values[!l->side]);
	for (struct reader r = reader_of(buf_bytes(&h->closed)); reader_left(&r) != 0;) {
		AUTO(free) char *body = xasprintf("S%s", (const char *)wire_string(&r).data);
		link_send(l, 'C', bytes_of(body, strlen(body) + 1), OWNER_QUIET);
		link_send(l, 'S', bytes_str(""), OWNER_QUIET);
	}
	buf_clear(&h->closed);
	for (struct prepared *p = l->statements; p != NULL; p = p->hh.next) {
		if (p->is_at[l->side] || p->name[0] == '\0')
			continue;
		p->is_at[l->side] = true;
		link_send(l, p->type, buf_bytes(&p->body), OWNER_QUIET);
		link_send(l, 'S', bytes_str(""), OWNER_QUIET);
	}
}

/* Many drivers leave a transaction open after a read.  It ends on one side, and begins on the
 * other. */
void state_hand_over(struct link *l)
{
	struct handover *h = &l->handover;
	struct proxy *p = l->proxy;
	link_ask_if_written(l);
	if (l->is_waiting)
		return;
	h->was_in_block |= l->state != 'I';
	if (l->side == SIDE_SESSION && l->state == 'T' && l->transaction.has_written) {
		link_refuse(l, "25000",
			"a transaction that has written cannot continue in a message with commit: "
			"at_end");
		return;
	}
	if (l->side == SIDE_SESSION && l->state != 'I') {
		link_query(l, "COMMIT", OWNER_QUIET);
		return;
	}
	l->side = p->side;
	if (server_of(l)->fd < 0) {
		server_of(l)->fd = p->hooks.open_relay(p->hooks.relay_arg);
		server_of(l)->is_closed = server_of(l)->fd < 0;
		buf_add(&server_of(l)->out.buf, h->startup.data, h->startup.size);
		link_expect(l, 'S', OWNER_QUIET);
	}
	if (l->side == SIDE_RELAY && h->is_relay_in_block)
		link_query(l, "ROLLBACK", OWNER_QUIET);
	h->is_relay_in_block = l->state != 'I';
	memset(&l->transaction, 0, sizeof l->transaction);
	repeat_state(l);
	if (h->was_in_block)
		link_query(l, h->begin.size != 0 ? buf_str(&h->begin) : "BEGIN", OWNER_QUIET);
	h->was_in_block = false;
}

void state_done(struct link *l)
{
	struct handover *h = &l->handover;
	prepared_clear(&l->statements);
	prepared_clear(&l->portals);
	dict_done(&l->startup);
	buf_done(&h->startup);
	buf_done(&h->begin);
	buf_done(&h->closed);
	dict_done(&h->names);
	for (size_t i = 0; i < SIDES; i++)
		dict_done(&h->values[i]);
}
