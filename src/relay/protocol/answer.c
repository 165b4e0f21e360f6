/* SPDX-License-Identifier: MIT */
#include "relay/protocol/protocol.h"
#include "base/fd.h"
#include "base/utf8.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

void answer_default_modes(struct relay_client *c)
{
	struct transaction *t = &c->transaction;
	const char *isolation = dict_get(&t->settings.current, "default_transaction_isolation");
	const char *is_read_only = dict_get(&t->settings.current, "default_transaction_read_only");
	t->isolation = isolation != NULL ? relay_isolation_of(isolation) : c->relay->isolation;
	t->is_read_only = is_read_only != NULL && strcmp(is_read_only, "on") == 0;
}

void answer_close_portals(struct relay_client *c, bool keeps_held)
{
	struct name *portal, *next;
	HASH_ITER (hh, c->portals, portal, next) {
		if (portal->verb.is_held && portal->is_committed && keeps_held)
			continue;
		if (!portal->verb.is_ours && portal->size != 0)
			server_close_later(c->relay, 'P', portal->wire);
		names_remove(&c->portals, portal);
	}
}

void answer_end_transaction(struct relay_client *c, bool is_chain)
{
	c->transaction.state = is_chain ? 'T' : 'I';
	c->is_checked = false;
	if (!is_chain)
		answer_default_modes(c);
	answer_close_portals(c, true);
}

void answer_after_rollback(struct relay_client *c)
{
	struct relay *r = c->relay;
	const struct name *portal, *next;
	HASH_ITER (hh, c->portals, portal, next) {
		if (portal->verb.kind == SQL_VERB_DECLARE)
			r->inspect.due.flags |= EFFECT_CURSORS;
	}
	temp_tables_rollback(&c->temporary);
	if (r->inspect.has_created && r->last_user == c)
		r->inspect.due.flags |= EFFECT_CREATES;
}

/* ---- outcomes -------------------------------------------------------------------------------- */

/* Outside of a transaction the server commits before it says that the last statement is done.  So
 * the tag of a Query's statement waits until something else is sent. */
void answer_release_tag(struct relay_client *c)
{
	buf_add(&c->out.buf, c->tag.data, c->tag.size);
	buf_clear(&c->tag);
}

/* Traces the outcome of a statement, and remembers its error until another statement succeeds.
 * ROLLBACK and RELEASE do not count: many drivers send them by themselves.  Neither does 25P02. */
static void note_outcome(struct relay *r, struct bytes sqlstate, struct bytes text)
{
	char *last = r->report.last_error;
	AUTO(buf) struct buf outcome = {0};
	if (sqlstate.size == 5 &&
		(last[0] == '\0' || relay_cause_of(sqlstate) != RELAY_IN_FAILED_TRANSACTION)) {
		memcpy(last, sqlstate.data, 5);
		r->report.is_error_raised = false;
		r->report.routine[0] = '\0';
	} else if (sqlstate.size == 0 && !bytes_equal(text, bytes_str("ROLLBACK")) &&
		!bytes_equal(text, bytes_str("RELEASE"))) {
		last[0] = '\0';
	}
	r->report.is_error_last = sqlstate.size != 0;
	if (r->trace == NULL)
		return;
	buf_add(&outcome, sqlstate.data, sqlstate.size);
	buf_add(&outcome, " ", sqlstate.size != 0);
	buf_add(&outcome, text.data, text.size);
	call_trace(r, bytes_str(NULL), buf_bytes(&outcome));
}

static void add_tag(struct relay_client *c, struct bytes tag)
{
	note_outcome(c->relay, bytes_str(""), tag);
	answer_release_tag(c);
	wire_tag(&c->tag, tag);
	if (c->task != TASK_QUERY)
		answer_release_tag(c);
}

bool answer_done(struct relay_client *c, const char *tag)
{
	add_tag(c, bytes_str(tag));
	return true;
}

/* 25P02 only follows from an earlier error. */
static void note_failure(
	struct relay *r, struct bytes sqlstate, struct bytes message, struct bytes detail)
{
	if (r->failed.error.size == 0 || relay_cause_of(sqlstate) != RELAY_IN_FAILED_TRANSACTION)
		last_failure_note_error(&r->failed, r->n_answered, sqlstate, message, detail);
}

/* A statement has failed: the server skips what was sent behind it. */
static void fail(struct relay_client *c, struct bytes sqlstate, struct bytes message)
{
	struct name *statement, *next;
	note_outcome(c->relay, sqlstate, message);
	names_forget(&c->portals, bytes_str(""));
	HASH_ITER (hh, c->statements, statement, next) {
		if (statement->number > c->n_parsed)
			names_remove(&c->statements, statement);
	}
	c->n_parses = c->n_parsed;
	if (c->relay->unnamed_owner == c) /* its Parse may have been skipped */
		c->relay->unnamed_owner = NULL;
	c->has_failed = true;
	c->is_skipping = c->task == TASK_NONE;
	c->is_copying = false;
	if (c->relay->last_user == c)
		inspect_after_failure(c->relay);
	answer_after_rollback(c);
}

bool answer_refuse(struct relay_client *c, const char *sqlstate, const char *fmt, ...)
{
	char text[256];
	va_list ap;
	if (!server_has_answered(c->relay))
		return false;
	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	answer_release_tag(c);
	wire_error(&c->out.buf, 'E', "ERROR", sqlstate, text, NULL);
	note_failure(c->relay, bytes_str(sqlstate), bytes_str(text), bytes_str(NULL));
	fail(c, bytes_str(sqlstate), bytes_str(text));
	levels_fail(&c->relay->levels, &c->transaction);
	return true;
}

/* ---- errors of the server -------------------------------------------------------------------- */

/* The oldest message that the server has not answered; NULL: none. */
static const struct awaited *front(const struct relay *r)
{
	return server_is_awaited(r) ? (const void *)queue_bytes(&r->awaited).data : NULL;
}

static void answered(struct relay *r)
{
	queue_take(&r->awaited, sizeof(struct awaited));
	r->n_answered++;
}

static bool ends_with_ready(const struct awaited *a)
{
	return a->type == 'S' || a->type == 'Q' || a->type == 'F';
}

/* The server counts characters, from the beginning of what it was sent. */
static size_t characters_before(const struct relay_client *c, size_t at)
{
	const char *encoding = reported_value(c, "client_encoding");
	bool is_utf8 = encoding != NULL && strcmp(encoding, "UTF8") == 0;
	size_t n = 0;
	for (size_t i = 0; i < at; i++)
		n += !is_utf8 || (c->query.data[i] & 0xc0) != 0x80;
	return n;
}

/* Whether another connection has a statement or portal whose name this error quotes. */
static bool quotes_name_of_other(const struct relay_client *c, struct bytes text, bool is_portal)
{
	const uint8_t *begin = memchr(text.data, '"', text.size),
		      *end = memrchr(text.data, '"', text.size);
	const struct relay_client *other;
	DL_FOREACH (c->relay->clients, other) {
		const struct name *names = is_portal ? other->portals : other->statements;
		/* In another language the quotes are others. */
		if (other != c && names != NULL &&
			(begin == end ||
				names_find(names, bytes_of(begin + 1, (size_t)(end - begin) - 1)) !=
					NULL))
			return true;
	}
	return false;
}

const char answer_same_name[] = "two connections gave a cursor or a PREPARE the same name: use two "
				"names, or one connection";

const char answer_lost_cursor[] = "the rollback of one connection closed a cursor of another one: "
				  "end one transaction before the next one begins";

static const char cursor_in_the_way[] =
	"the program, or ON COMMIT, changes a table that a cursor WITH HOLD still reads, since "
	"only a real commit computes its rows: close the cursor first";

/* Returns whether the server runs a cursor that a session of c alone would not run. */
static bool has_lingering_cursor(const struct relay_client *c)
{
	const struct relay_client *owner;
	const struct name *portal, *next;
	DL_FOREACH (c->relay->clients, owner) {
		HASH_ITER (hh, owner->portals, portal, next) {
			if (!portal->is_computed && (portal->is_committed || owner != c))
				return true;
		}
	}
	return false;
}

/* Why the connection would not get this error from a server of its own; NULL: it would.  The
 * program may catch the error, so the whole message has to fail. */
static const char *cause_in_relay(const struct relay_client *c, struct bytes body, bool is_commit)
{
	const struct relay *r = c->relay;
	const struct relay_error e = relay_error_of(body);
	struct bytes text = bytes_or_empty(wire_error_field(body, 'M'));
	bool is_alone = c->transaction.state == 'I';
	if (e.is_raised && !is_commit)
		return NULL;
	if (is_commit && is_overlapping(c))
		return "a commit failed by a deferred constraint while another connection had a "
		       "transaction open, which may be to blame: end that transaction first";
	if (!r->levels.may_write)
		return NULL;
	if (is_alone && e.cause == RELAY_NEEDS_NO_TRANSACTION)
		return "a statement of the program must not run inside a transaction, as a "
		       "procedure that commits or CREATE INDEX CONCURRENTLY: run it outside of "
		       "inboxd";
	if (e.cause == RELAY_NO_FREEZE)
		return "COPY with FREEZE needs a transaction of its own: leave FREEZE out";
	if (e.cause == RELAY_NEW_ENUM_VALUE && r->report.has_changed)
		return "the program uses a value that it has added to an enum, which needs a real "
		       "commit: add the value outside of inboxd";
	if (e.cause == RELAY_READ_ONLY && !c->transaction.is_read_only && is_overlapping(c))
		return "a connection wrote while another one had a READ ONLY transaction open that "
		       "holds locks: end that transaction first";
	if (e.cause == RELAY_NO_SEQUENCE_VALUE && c->has_lost_sequences)
		return "a connection asked for lastval or currval after another one had written: "
		       "use INSERT … RETURNING";
	if ((e.cause == RELAY_DUPLICATE_CURSOR && quotes_name_of_other(c, text, true)) ||
		(e.cause == RELAY_DUPLICATE_STATEMENT && quotes_name_of_other(c, text, false)))
		return answer_same_name;
	if (e.cause == RELAY_OBJECT_IN_USE && has_lingering_cursor(c))
		return cursor_in_the_way;
	if (e.cause == RELAY_LOCK_TABLE_FULL && r->n_transactions > 1)
		return lock_table_is_full;
	if (e.cause == RELAY_SYNTAX && c->task == TASK_QUERY && c->has_committed)
		return "a query string has a syntax error after a COMMIT, so PostgreSQL would have "
		       "executed none of its statements: fix the error";
	if (e.cause == RELAY_NO_CURSOR && r->levels.has_lost_cursors)
		return answer_lost_cursor;
	return NULL;
}

static void forward_error(struct relay_client *c, struct bytes body, bool is_commit)
{
	struct levels *l = &c->relay->levels;
	const char *cause = cause_in_relay(c, body, is_commit);
	if (cause != NULL)
		fail_message(c->relay, cause);
	c->relay->report.has_waited_below |= c->transaction.isolation < c->relay->loan.isolation &&
		relay_error_of(body).cause == RELAY_DUPLICATE_KEY;
	if (is_commit)
		buf_clear(&c->tag);
	answer_release_tag(c);
	size_t moved = c->task == TASK_QUERY ? characters_before(c, c->query_begin) : 0;
	const bool is_refusal =
		relay_error_of(body).cause == RELAY_VACUUM && c->transaction.state == 'I';
	wire_forward_error(&c->out.buf, body, moved, c->task == TASK_SETTINGS,
		is_refusal ? c->relay->remedy : "");
	fail(c, wire_error_field(body, 'C'), wire_error_field(body, 'M'));
	relay_note_error(&c->relay->report, body);
	c->relay->report.is_error_raised |= relay_error_of(body).is_raised;
	if (c->relay->report.routine[0] == '\0')
		utf8_clean(wire_error_field(body, 'R'), c->relay->report.routine,
			sizeof c->relay->report.routine);
	if (c->task == TASK_SETTINGS) { /* they are tried in a savepoint that is no level */
		levels_later(l, OP_UNDO);
		levels_later(l, OP_RELEASE);
	} else if (is_commit) { /* a COMMIT that fails ends the transaction, too */
		deferred_note_error(c->relay, relay_error_of(body));
		levels_rollback(l, &c->transaction);
		answer_end_transaction(c, false);
	} else {
		levels_fail(l, &c->transaction);
	}
}

static void report_error(
	struct relay *r, enum relay_state state, const char *before, struct bytes body)
{
	struct bytes sqlstate = wire_error_field(body, 'C'), text = wire_error_field(body, 'M');
	size_t n = sqlstate.size < 5 ? sqlstate.size : 5;
	memcpy(r->report.sqlstate, n != 0 ? sqlstate.data : (const uint8_t *)"", n);
	r->report.sqlstate[n] = '\0';
	r->report.cause = relay_error_of(body).cause;
	(void)snprintf(r->reason, sizeof r->reason, "%s%.*s", before, (int)text.size,
		(const char *)text.data);
	r->report.reason = r->reason;
	r->report.state = state;
}

static void on_error(struct relay *r, struct bytes body)
{
	struct relay_client *c = r->turn;
	const struct awaited *a = front(r);
	enum audience audience = a != NULL ? (enum audience)a->audience : AUDIENCE_NOBODY;
	const struct relay_error e = relay_error_of(body);
	if (audience < AUDIENCE_NOBODY && (c == NULL || !c->has_failed))
		note_failure(r, bytes_or_empty(wire_error_field(body, 'C')),
			wire_error_field(body, 'M'), wire_error_field(body, 'D'));
	if (e.is_fatal) {
		report_error(r, RELAY_LOST, "", body);
		return;
	}
	if (audience >= AUDIENCE_NOBODY && e.cause == RELAY_OBJECT_IN_USE)
		fail_message(r, cursor_in_the_way);
	if (audience >= AUDIENCE_NOBODY && e.is_raised) /* temp_tables.c raises its refusals. */
		fail_message(r, (const char *)bytes_or_empty(wire_error_field(body, 'M')).data);
	if (r->report.state == RELAY_RUNS && conflict_fails_message(r, e))
		report_error(r, RELAY_FAILED, "", body);
	else if (r->report.state == RELAY_RUNS && audience >= AUDIENCE_NOBODY)
		report_error(r, RELAY_FAILED, /* a cancellation or a time limit may hit it */
			"an operation of inboxd failed inside the program's transaction: ", body);
	else if (r->report.state == RELAY_RUNS && c != NULL && !c->has_failed)
		forward_error(c, body, audience == AUDIENCE_COMMIT);
	if (a == NULL || !ends_with_ready(a)) {
		while ((a = front(r)) != NULL && a->type != 'S') /* the server skips these */
			answered(r);
		if (a == NULL)
			server_sync(r);
	}
	if (c == NULL && audience < AUDIENCE_NOBODY) /* its levels are undone later */
		server_operation(r, OP_UNDO, AUDIENCE_NOBODY);
}

/* ---- other messages of the server ------------------------------------------------------------ */

static void on_ready(struct relay *r, struct bytes body)
{
	const struct awaited *a = front(r);
	bool is_idle = body.size == 1 && body.data[0] == 'I';
	if (a == NULL || !ends_with_ready(a) || (is_idle && r->loan.transaction != 0))
		r->report.state = RELAY_ENDED;
	else
		answered(r);
}

/* Where a message is added that the server sent behind a tag that still waits, if there is one. */
static struct buf *behind_tag(struct relay_client *c)
{
	return c->tag.size != 0 ? &c->tag : &c->out.buf;
}

/* The connections hear of their settings from the relay.  The server's word matters only if no
 * look is due that would find the change: then a function has made it whose source is not known. */
static void on_setting(struct relay *r, struct bytes body)
{
	struct reader in = reader_of(body);
	const char *name = (const char *)wire_string(&in).data;
	const char *value = (const char *)wire_string(&in).data;
	const struct relay_client *c = r->turn;
	const char *reported = dict_get(&r->settings.reported, name);
	struct dict *due = &r->inspect.due.settings;
	if (in.bad || c == NULL || c != r->last_user || c->has_failed || r->inspect.is_waiting ||
		r->is_ending || reported == NULL || !dict_is_empty(due) ||
		!c->transaction.deeds.is_unseen || strcmp(value, reported_value(c, name)) == 0 ||
		strcmp(name, "is_superuser") == 0 || strcmp(name, "in_hot_standby") == 0 ||
		strcmp(name, "default_transaction_read_only") == 0)
		return;
	if (dict_get(&r->settings.defaults, name) == NULL)
		dict_add(&r->settings.defaults, name, reported);
	dict_add_letters(due, name, SETS_LOCAL SETS_SESSION);
}

/* Notices of a commit come before the tag of the last statement. */
static void on_notice(struct relay *r, struct bytes raw)
{
	struct relay_client *c = r->turn;
	const struct awaited *a = front(r);
	bool is_of_commit = a != NULL && a->audience == AUDIENCE_COMMIT;
	if (c != NULL && (a == NULL || a->audience < AUDIENCE_NOBODY))
		buf_add(is_of_commit ? &c->out.buf : behind_tag(c), raw.data, raw.size);
}

/* In the extended protocol the server ignores a Sync that comes before the data. */
static void on_copy_in(struct relay *r, const struct awaited *a)
{
	struct relay_client *c = r->turn;
	bool has_sync = c != NULL && a->type == 'E' && queue_size(&r->awaited) == 2 * sizeof *a &&
		a[1].type == 'S';
	if (has_sync) {
		r->awaited.buf.size -= sizeof *a;
		r->is_synced = false;
	}
	if (c == NULL || r->is_ending) {
		server_copy_fail(r, "the program has gone, or its message has ended");
		return;
	}
	c->is_copying = true;
	if (c->task == TASK_END) /* which waits for that Sync */
		c->task = TASK_NONE;
}

static void forward(struct relay_client *c, const struct message *m)
{
	struct reader in = reader_of(m->body);
	struct bytes tag = m->type == 'C' ? wire_string(&in) : bytes_str("");
	if (m->type == 'V' || (m->type == 'C' && verb_tag_writes(tag)))
		levels_mark(&c->relay->levels, MARK_WROTE);
	if (m->type == 'C') {
		add_tag(c, tag);
		return;
	}
	answer_release_tag(c);
	c->n_parsed += m->type == '1';
	buf_add(&c->out.buf, m->raw.data, m->raw.size);
}

/* Whether this answer is the last one to a message of this type. */
static bool is_last_answer(uint8_t asked, uint8_t answer)
{
	static const char *const last[] = {
		['P'] = "1", ['B'] = "2", ['C'] = "3", ['D'] = "Tn", ['E'] = "CIs"};
	return asked < sizeof last / sizeof last[0] && last[asked] != NULL &&
		strchr(last[asked], answer) != NULL;
}

static void on_answer(struct relay *r, const struct message *m)
{
	const struct awaited *a = front(r);
	if (a == NULL) {
		r->report.state = RELAY_ENDED;
		return;
	}
	bool is_last = m->left == 0 && is_last_answer(a->type, m->type);
	if (r->turn != NULL && a->audience == AUDIENCE_PROGRAM)
		forward(r->turn, m);
	else if (a->audience > AUDIENCE_NOBODY)
		inspect_take(r, (enum audience)a->audience, m);
	if (m->type == 'G')
		on_copy_in(r, a);
	if (is_last)
		answered(r);
}

void answer_read(struct relay *r)
{
	struct message m;
	enum wire_next next;
	while (r->report.state < RELAY_LOST && (next = wire_next(&r->in, "DdV", &m)) != WIRE_MORE) {
		if (next == WIRE_BAD)
			r->report.state = RELAY_ENDED;
		else if (m.type == 'E')
			on_error(r, m.body);
		else if (m.type == 'Z')
			on_ready(r, m.body);
		else if (m.type == 'S')
			on_setting(r, m.body);
		else if (m.type == 'N')
			on_notice(r, m.raw);
		else if (m.type != 'A') /* no program can LISTEN */
			on_answer(r, &m);
		if (next == WIRE_MESSAGE)
			wire_took(&r->in, &m);
	}
	if (r->turn != NULL)
		r->turn->active_ms = r->now_ms;
}
