/* SPDX-License-Identifier: MIT */
#include "relay/protocol/protocol.h"
#include "base/fd.h"

#include <strings.h>

static void refuse(struct relay_client *c, const char *sqlstate, const char *text, const char *hint)
{
	wire_error(&c->out.buf, 'E', "FATAL", sqlstate, text, hint);
	c->phase = PHASE_OVER;
}

/* No password is asked for: only the worker's user can enter the directory of the socket, and
 * loopback.c has asked. */
static void welcome(struct relay_client *c)
{
	struct buf *out = &c->out.buf;
	context_discard(c); /* this gives it its number and its settings */
	answer_default_modes(c);
	dict_copy(&c->told, &c->startup);
	wire_add(out, 'R', bytes_of("\0\0\0", 4));
	DICT_EACH (&c->relay->settings.reported, p) {
		settings_report(out, p.name, reported_value(c, p.name));
	}
	wire_add(out, 'K', bytes_of(c->key, sizeof c->key));
	wire_ready(out, c->transaction.state);
	c->phase = PHASE_RUNS;
	c->relay->report.has_connected = true;
}

static void cancel(struct relay *r, struct bytes key)
{
	if (r->turn != NULL && server_is_awaited(r) && bytes_equal(key, bytes_of(r->turn->key, 8)))
		r->has_cancel = true;
}

static bool is_refused(struct relay_client *c, struct startup *s)
{
	const struct relay *r = c->relay;
	AUTO(free) char *text = NULL;
	if (strcmp(s->database, r->database) != 0) {
		text = xasprintf(
			"this socket leads to the database \"%s\" only%s", r->database, r->remedy);
		refuse(c, "3D000", text,
			"PGDATABASE says which one; for another database, give the driver its "
			"host");
	} else if (s->switches.size != 0) {
		text = xasprintf("`options` may have only -c NAME=VALUE, not \"%s\"%s",
			buf_str(&s->switches), r->remedy);
		refuse(c, "0A000", text, NULL);
	}
	return c->phase == PHASE_OVER;
}

/* ---- settings -------------------------------------------------------------------------------- */

static const char read_only[] = "default_transaction_read_only";

/* Leaves out those that the session has already. */
static void take_settings(struct relay_client *c, const struct dict *settings)
{
	dict_done(&c->startup);
	DICT_EACH (settings, p) {
		const char *reported = dict_get(&c->relay->settings.reported, p.name);
		if (reported == NULL || !settings_are_alike(p.name, reported, p.value))
			dict_add(&c->startup, p.name, p.value);
	}
}

/* The server checks them and says how it writes their values, in a savepoint that is undone.  They
 * are made for good when the connection uses the server. */
static void try_settings(struct relay_client *c)
{
	struct relay *r = c->relay;
	r->turn = c;
	server_catch_up(r);
	DICT_EACH (&c->startup, p) {
		inspect_default(r, strcasecmp(p.name, read_only) != 0 ? p.name : "");
	}
	server_operation(r, OP_SAVEPOINT, AUDIENCE_NOBODY);
	if (r->last_user != NULL || r->settings.has_strays)
		server_operation(r, OP_RESET, AUDIENCE_NOBODY);
	DICT_EACH (&c->startup, p) {
		server_call(r, OP_FORCE, AUDIENCE_ERRORS, p.name, p.value);
		server_call(r, OP_GET, AUDIENCE_STARTUP, p.name);
	}
	server_operation(r, OP_UNDO, AUDIENCE_NOBODY);
	server_operation(r, OP_RELEASE, AUDIENCE_NOBODY);
	server_sync(r);
	c->task = TASK_SETTINGS;
}

static void end_settings(struct relay_client *c)
{
	c->task = TASK_NONE;
	if (c->has_failed)
		c->phase = PHASE_OVER;
	else
		welcome(c);
}

/* False: not now, because its settings need the server. */
static bool begin_session(struct relay_client *c, uint32_t version, struct bytes packet)
{
	AUTO(startup) struct startup s = {0};
	if (c->relay->is_unwinding) {
		unwind_add_error(c, "FATAL");
		c->phase = PHASE_OVER;
	} else if (!startup_read(&s, version, packet, c->relay->user)) {
		buf_add(&c->out.buf, s.answer.data, s.answer.size);
		c->phase = PHASE_OVER;
	} else if (!is_refused(c, &s)) {
		take_settings(c, &s.settings);
		if (!dict_is_empty(&c->startup) && !server_has_turn(c))
			return false;
		buf_add(&c->out.buf, s.answer.data, s.answer.size);
		if (dict_is_empty(&c->startup))
			welcome(c);
		else
			try_settings(c);
	}
	return true;
}

/* ---- packets --------------------------------------------------------------------------------- */

static bool take(struct relay_client *c, struct bytes packet)
{
	struct reader in = reader_of(packet);
	uint32_t code = reader_u32(&in);
	struct bytes rest = bytes_of(in.p, reader_left(&in));
	switch (code) {
	case WIRE_SSL_REQUEST:
	case WIRE_GSSENC_REQUEST:
		buf_add_byte(&c->out.buf, 'N');
		return true;
	case WIRE_CANCEL_REQUEST:
		cancel(c->relay, rest);
		c->phase = PHASE_OVER;
		return true;
	default:
		return begin_session(c, code, rest);
	}
}

void start_run(struct relay_client *c)
{
	while (c->phase == PHASE_START) {
		struct message m;
		if (c->task == TASK_SETTINGS) {
			if (server_is_awaited(c->relay))
				return;
			end_settings(c);
			continue;
		}
		enum wire_next next = next_message(c, &m);
		if (next == WIRE_BAD || (next == WIRE_MORE && c->is_gone))
			c->phase = PHASE_OVER;
		if (next != WIRE_MESSAGE || !take(c, m.body))
			return;
		wire_took(&c->in, &m);
	}
}
