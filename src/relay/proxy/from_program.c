/* SPDX-License-Identifier: MIT */
/* Passes the program's messages to the server, and puts the mark in front of each point at which a
 * transaction may commit.  The functions before_… return false if the message must wait. */
#include "relay/proxy/internal.h"

#include "base/fd.h"

static const struct shape unknown = {.control = CONTROL_UNKNOWN}, plain = {.work = WORK_PLAIN};

static struct shape shape_of_text(struct link *l, struct bytes text)
{
	uint8_t *probe = memmem(text.data, text.size, PROXY_PROBE, strlen(PROXY_PROBE));
	struct shape shape = classify(l, text);
	if (probe != NULL && l->side == SIDE_SESSION && !l->is_elsewhere)
		probe[strlen(PROXY_PROBE) - 1] = '1';
	for (size_t i = 0; l->has_ambiguous_encoding && i < text.size; i++)
		if (text.data[i] >= 0x80) {
			shape.control = CONTROL_UNKNOWN;
			shape.works_after_end = true;
		}
	return shape;
}

static void note_text(struct link *l, struct bytes text)
{
	last_failure_note_statement(
		&l->failed, l->n_answered, l->n_answered + count_requests(l), text);
}

static void predict_state(struct link *l, struct shape s)
{
	if (s.control == CONTROL_COMMIT || s.control == CONTROL_ROLLBACK) {
		l->state = s.has_chain ? 'T' : 'I';
		l->transaction.has_work = false;
		l->has_cause = l->has_cause && !l->proxy->is_pooled;
	} else if (s.control == CONTROL_BEGIN || s.control == CONTROL_SAVEPOINT) {
		l->state = 'T';
	}
}

static bool before_statement(struct link *l, struct shape s)
{
	if (refuse_loss_of_cause(l, s))
		return false;
	if (s.control == CONTROL_COMMIT && !mark_in_transaction(l))
		return false;
	if (s.control == CONTROL_UNKNOWN || (s.work == WORK_ALONE && l->state == 'I'))
		mark_separately(l);
	if (s.control == CONTROL_COMMIT)
		held_before_commit(l);
	else if (s.control == CONTROL_UNKNOWN && l->held.state == HELD_WAITING)
		held_release(l);
	else if (s.control == CONTROL_ROLLBACK && l->held.state == HELD_WAITING)
		l->held.state = l->held.list != NULL ? HELD_DUE : HELD_WAITING;
	cause_for_transaction(l, s);
	l->transaction.is_asked = false;
	l->transaction.has_work |= s.work != WORK_NONE || s.control == CONTROL_UNKNOWN;
	l->transaction.acts_at_commit |= s.acts_at_commit;
	l->proxy->report.has_executed |= l->transaction.has_work;
	l->may_be_read_only |= s.names_read_only;
	if (s.control == CONTROL_COMMIT)
		l->commit_at = l->n_answered + count_requests(l) + 1;
	predict_state(l, s);
	return true;
}

/* A Query outside a block commits by itself.  BEGIN in front of it leaves room for the mark. */
static bool before_query(struct link *l, struct reader *in)
{
	const struct bytes text = wire_string(in);
	const struct shape s = shape_of_text(l, text);
	if (l->state == 'I' && l->is_in_series && s.control != CONTROL_COMMIT) {
		mark_separately(
			l); /* The Query also commits the messages that no Sync has ended. */
	} else if (link_needs_mark(l) && l->state == 'I' && s.control == CONTROL_NONE &&
		s.work == WORK_PLAIN) {
		link_execute(l, "BEGIN", 0, NULL, OWNER_PROXY);
		l->is_wrapped = true;
	}
	if (!before_statement(l, s))
		return false;
	note_text(l, text);
	if (s.changes_session || l->has_lost_setting)
		state_note_text(l, text, bytes_str(NULL));
	return true;
}

static void note_parse(struct link *l, struct reader *in, struct bytes body)
{
	const struct bytes name = wire_string(in), text = wire_string(in);
	note_text(l, text);
	if (!in->bad)
		state_note_statement(l, name, shape_of_text(l, text), 'P', body);
}

static void note_bind(struct link *l, struct reader *in)
{
	const struct bytes portal = wire_string(in), name = wire_string(in);
	const struct prepared *p = prepared_find(l->statements, name);
	prepared_put(&l->portals, portal)->shape = p != NULL ? p->shape : unknown;
	if (p == NULL || p->type != 'P')
		return;
	const char *text = (const char *)p->body.data + name.size + 1;
	note_text(l, bytes_str(text));
	if (p->shape.changes_session || l->has_lost_setting) {
		AUTO(free) char *copy = xstrdup(text); /* The statement may deallocate itself. */
		state_note_text(l, bytes_str(copy), bytes_of(in->p, reader_left(in)));
	}
}

static bool before_message(struct link *l, const struct message *m, bool *ret_is_copy)
{
	struct reader in = reader_of(m->body);
	const struct prepared *portal;
	switch (m->type) {
	case 'Q':
		return before_query(l, &in);
	case 'P':
		note_parse(l, &in, m->body);
		return true;
	case 'B':
		note_bind(l, &in);
		return true;
	case 'C':
		if (reader_u8(&in) == 'S')
			state_forget_statement(l, wire_string(&in));
		return true;
	case 'E': /* A portal that no Bind has made is a cursor. */
		portal = prepared_find(l->portals, wire_string(&in));
		*ret_is_copy = portal != NULL && portal->shape.is_copy;
		return before_statement(l, portal != NULL ? portal->shape : plain);
	case 'F':
		return before_statement(l, (struct shape){.work = WORK_ALONE});
	case 'S':
		return l->state != 'I' || mark_in_transaction(l);
	default:
		return true;
	}
}

static bool before_series(struct link *l)
{
	struct proxy *p = l->proxy;
	l->is_used = true;
	DL_DELETE(p->links, l);
	DL_PREPEND(p->links, l);
	if (l->side != p->side)
		state_hand_over(l);
	if (l->was_reset && l->side == SIDE_SESSION && l->state != 'E' && link_is_idle(l))
		pooler_restore_settings(l);
	return !l->is_waiting && !l->is_over && cause_for_session(l);
}

static bool take(struct link *l, const struct message *m)
{
	bool is_copy = false;
	if (m->type == 'X') {
		l->client.is_closed = true;
		return true;
	}
	if (l->is_copying || strchr("QPBDECFS", m->type) == NULL) {
		/* The server ignores a Sync during COPY, unless it has just ended the COPY. */
		if (m->type == 'd') /* Each piece becomes a message, so that others fit between. */
			wire_add(&server_of(l)->out.buf, 'd', m->body);
		else if (m->type != 'S')
			buf_add(&server_of(l)->out.buf, m->raw.data, m->raw.size);
		if (l->is_copying && strchr("dSH", m->type) == NULL) {
			l->is_copying = false;
			if (l->is_in_series)
				link_wait(l);
		}
		return true;
	}
	if ((link_is_idle(l) && !before_series(l)) ||
		(!l->is_skipping && !before_message(l, m, &is_copy)) || l->is_over)
		return false;
	if (m->type == 'Q')
		link_query_in_turn(l, m->body, OWNER_PROGRAM);
	else
		link_send(l, m->type, m->body, OWNER_PROGRAM);
	if (is_copy) /* No statement of the proxy may reach a server that waits for data. */
		link_wait(l);
	return true;
}

void link_take_requests(struct link *l)
{
	struct message m;
	while (!l->is_over && (!l->is_waiting || l->is_copying) &&
		queue_size(&server_of(l)->out) < PROXY_OUT_MAX) {
		if (l->is_wrapped && !l->is_waiting) {
			if (mark_in_transaction(l)) {
				link_query_in_turn(
					l, bytes_of("COMMIT", sizeof "COMMIT"), OWNER_PROXY);
				l->is_wrapped = false;
			}
			continue;
		}
		const enum wire_next next =
			wire_next(&l->client.in, l->pg != NULL ? "d" : NULL, &m);
		if (next == WIRE_BAD && l->pg == NULL) /* PostgreSQL says nothing either. */
			l->is_over = true;
		else if (next == WIRE_BAD)
			link_refuse(l, "08P01", "invalid message length, or more than 256 MiB");
		if (next != WIRE_MESSAGE || (l->pg != NULL && !take(l, &m)))
			return;
		if (l->pg == NULL)
			login_take(l, &m);
		wire_took(&l->client.in, &m);
	}
}
