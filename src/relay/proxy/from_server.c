/* SPDX-License-Identifier: MIT */
/* Passes the server's answers to the program, without those to the proxy's own statements. */
#include "relay/proxy/internal.h"

#include "base/fd.h"

#include <stdio.h>

static struct request first_request(const struct link *l)
{
	struct request r = {0};
	if (count_requests(l) != 0)
		memcpy(&r, queue_bytes(&l->requests).data, sizeof r);
	return r;
}

static void drop_request(struct link *l)
{
	if (count_requests(l) == 0)
		return;
	queue_take(&l->requests, sizeof(struct request));
	l->n_answered++;
	l->is_waiting = l->is_waiting && count_requests(l) != 0;
}

static bool is_extended(struct request r)
{
	return r.type != 0 && strchr("QSF", r.type) == NULL;
}

static void pass(struct link *l, const struct message *m)
{
	buf_add(&l->client.out.buf, m->raw.data, m->raw.size);
}

static void pass_tag(struct link *l)
{
	buf_add(&l->client.out.buf, l->tag.data, l->tag.size);
	buf_clear(&l->tag);
}

/* ---- errors ---------------------------------------------------------------------------------- */

static void report_error(struct link *l, struct bytes body)
{
	struct proxy *p = l->proxy;
	const struct bytes sqlstate = bytes_or_empty(wire_error_field(body, 'C'));
	const struct relay_error e = relay_error_of(body);
	if (e.cause == RELAY_IN_FAILED_TRANSACTION || p->report.reason != NULL)
		return;
	(void)snprintf(p->report.last_error, sizeof p->report.last_error, "%s",
		(const char *)sqlstate.data);
	(void)snprintf(p->report.routine, sizeof p->report.routine, "%s",
		(const char *)bytes_or_empty(wire_error_field(body, 'R')).data);
	p->report.is_error_raised = e.is_raised;
	p->report.is_error_last = true;
	last_failure_note_error(&l->failed, l->n_answered, sqlstate, wire_error_field(body, 'M'),
		wire_error_field(body, 'D'));
	buf_clear(&p->failed_statement);
	buf_clear(&p->failed_error);
	buf_add(&p->failed_statement, l->failed.statement.data, l->failed.statement.size);
	buf_add(&p->failed_error, l->failed.error.data, l->failed.error.size);
}

static void skip_to_sync(struct link *l)
{
	bool has_query = false;
	for (; count_requests(l) != 0 && first_request(l).type != 'S'; drop_request(l))
		has_query |= !is_extended(first_request(l));
	if (count_requests(l) != 0)
		return;
	l->is_skipping = l->is_in_series = true;
	if (has_query && l->has_own_error)
		link_send(l, 'S', bytes_str(""), OWNER_PROXY);
}

/* To the program, an error of the mark is an error of its commit.  The classes 40 and 57 are
 * conflicts and cancellations, which the commit would have met alone, too. */
static void take_error(struct link *l, const struct message *m, struct request r)
{
	const struct bytes sqlstate = wire_error_field(m->body, 'C');
	relay_note_error(&l->proxy->report, m->body);
	if (r.owner == OWNER_PUBLISH ||
		((r.owner == OWNER_MARK || r.owner == OWNER_HELD) &&
			!bytes_match(sqlstate, "40*") && !bytes_match(sqlstate, "57*")))
		proxy_fail(l->proxy, r.owner == OWNER_MARK ? MARKING : PUBLISHING, sqlstate,
			wire_error_field(m->body, 'M'));
	if (r.owner == OWNER_PROGRAM)
		pass_tag(l);
	buf_clear(&l->tag);
	if (r.owner < OWNER_QUIET || relay_error_of(m->body).is_fatal) {
		pass(l, m);
		if (!l->proxy->is_finishing || !bytes_match(sqlstate, "57014")) /* See proxy_end. */
			report_error(l, m->body);
		l->has_cause = false;
	}
	if (l->held.state == HELD_WRITTEN && !relay_error_of(m->body).is_fatal)
		l->held.state = HELD_DUE;
	l->has_own_error = r.owner != OWNER_PROGRAM;
	l->is_copying = l->keeps_mark = l->transaction.has_mark = false;
	l->transaction.has_work =
		true; /* The commit or rollback that was predicted has not come. */
	if (is_extended(r))
		skip_to_sync(l);
}

/* ---- other answers --------------------------------------------------------------------------- */

static void take_ready(struct link *l, const struct message *m, struct request r)
{
	l->state = (char)(m->body.size != 0 ? m->body.data[0] : 'E');
	const bool must_roll_back =
		l->state == 'E' && (l->is_wrapped || (l->has_own_error && l->is_committing));
	drop_request(l);
	l->is_marked |= l->transaction.has_mark;
	l->transaction.has_mark = l->has_own_error = l->is_committing = false;
	l->is_wrapped = l->is_wrapped && l->state == 'T';
	if (must_roll_back)
		link_query(l, "ROLLBACK", OWNER_PROXY);
	if (must_roll_back || l->is_wrapped)
		return;
	if (l->state == 'I' || l->held.state == HELD_DUE)
		held_release(l);
	if (r.owner < OWNER_QUIET) {
		pass_tag(l);
		pass(l, m);
	}
	if (l->state != 'I')
		return;
	memset(&l->transaction, 0, sizeof l->transaction);
	l->has_cause = l->has_cause && !l->proxy->is_pooled;
	prepared_clear(&l->portals);
	if (count_requests(l) == 0)
		state_read_settings(l);
}

/* A program that commits after a lost transaction has probably done that work again. */
static void note_tag(struct link *l, struct bytes tag)
{
	struct relay_report *report = &l->proxy->report;
	const bool is_rollback = bytes_match(tag, "ROLLBACK"),
		   is_commit = bytes_match(tag, "COMMIT");
	const bool has_rows =
		(bytes_match(tag, "INSERT *") || bytes_match(tag, "UPDATE *") ||
			bytes_match(tag, "DELETE *") || bytes_match(tag, "MERGE *")) &&
		memcmp(tag.data + tag.size - 2, " 0", 2) != 0;
	l->transaction.has_written =
		has_rows || (l->transaction.has_written && !is_rollback && !is_commit);
	if (is_commit && l->held.state == HELD_WRITTEN)
		held_forget(l);
	if (is_rollback && l->n_answered + 1 == l->commit_at)
		report->has_left_failed = true;
	else if (is_commit || (has_rows && (l->state == 'I' || l->is_wrapped)))
		report->has_left_failed = false;
	if (is_rollback || bytes_match(tag, "RESET") || bytes_match(tag, "DISCARD ALL"))
		l->has_cause = false;
	report->is_error_last = false;
	if (!is_rollback && !bytes_match(tag, "DEALLOCATE*") && !bytes_match(tag, "RELEASE"))
		report->last_error[0] = '\0';
}

static char *next_value(struct reader *row)
{
	const uint32_t size = reader_u32(row);
	const struct bytes value = size != UINT32_MAX ? reader_bytes(row, size) : bytes_str(NULL);
	return value.data != NULL ? xstrndup((const char *)value.data, value.size) : NULL;
}

static void take_own_row(struct link *l, struct bytes body, enum owner owner)
{
	struct reader row = reader_of(body);
	(void)reader_u16(&row);
	AUTO(free) char *first = next_value(&row);
	const bool is_true = first != NULL && strcmp(first, "t") == 0;
	if (owner == OWNER_MARK && first == NULL) {
		mark_separately(l);
	} else if (owner == OWNER_MARK) {
		l->transaction.has_mark |= is_true;
	} else if (owner == OWNER_PUBLISH) {
		l->proxy->has_published = is_true;
		l->transaction.has_written |= is_true;
	} else if (owner == OWNER_HELD) {
		l->held.state = is_true ? l->held.state : HELD_DUE;
	} else if (owner == OWNER_WRITTEN) {
		l->transaction.has_written = is_true;
	} else if (owner == OWNER_SETTING && first != NULL) {
		AUTO(free) char *value = next_value(&row);
		dict_put(&l->handover.values[l->side], first, value);
	}
}

static void take_parameter(struct link *l, struct bytes body)
{
	struct reader in = reader_of(body);
	const char *name = (const char *)wire_string(&in).data;
	const struct bytes value = wire_string(&in);
	state_note_parameter(l, name, (const char *)value.data);
	if (strcmp(name, "session_authorization") == 0)
		l->has_other_user = !bytes_equal(value, bytes_str(PQparameterStatus(l->pg, name)));
}

static void take_result(struct link *l, const struct message *m, struct request r)
{
	if (r.owner == OWNER_PROGRAM) {
		struct reader in = reader_of(m->body);
		pass_tag(l);
		buf_add(l->is_wrapped && m->type == 'C' ? &l->tag : &l->client.out.buf, m->raw.data,
			m->raw.size);
		if (m->type == 'C')
			note_tag(l, wire_string(&in));
		l->is_copying |= m->type == 'G';
	} else if (m->type == 'D') {
		take_own_row(l, m->body, r.owner);
	}
	if (is_extended(r) && strchr("123TnCIs", m->type) != NULL)
		drop_request(l);
}

static void take(struct link *l, const struct message *m, struct request r)
{
	switch (m->type) {
	case 'E':
		take_error(l, m, r);
		break;
	case 'Z':
		take_ready(l, m, r);
		break;
	case '3': /* The proxy's own Close is not among the requests. */
		if (r.type == 'C')
			take_result(l, m, r);
		break;
	case 'A': /* A notification comes only after the commit. */
		pass_tag(l);
		pass(l, m);
		break;
	case 'S':
	case 'N': /* The notices of deferred triggers come with the proxy's COMMIT. */
		if (r.owner >= OWNER_QUIET ||
			(m->type == 'N' && r.owner != OWNER_PROGRAM && r.type != 'Q'))
			break;
		if (m->type == 'S')
			take_parameter(l, m->body);
		else if (r.owner == OWNER_PROGRAM)
			pass_tag(l);
		pass(l, m);
		break;
	default:
		take_result(l, m, r);
	}
}

void link_take_answers(struct link *l)
{
	struct wire *in = &server_of(l)->in;
	struct message m;
	while (!l->is_over) {
		const struct request r = first_request(l);
		const enum wire_next next =
			wire_next(in, r.owner == OWNER_PROGRAM ? "DdV" : "", &m);
		if (next == WIRE_BAD)
			link_refuse(l, "08P01", "the server has sent an invalid message length");
		if (next != WIRE_MESSAGE)
			return;
		take(l, &m, r);
		wire_took(in, &m);
		if (l->next_query.size != 0 && count_requests(l) == 0) {
			link_send(l, 'Q', buf_bytes(&l->next_query), l->next_owner);
			buf_clear(&l->next_query);
		}
	}
}
