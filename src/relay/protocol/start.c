/* SPDX-License-Identifier: MIT */
#include "relay/protocol/protocol.h"
#include "base/fd.h"

#include <ctype.h>
#include <stdio.h>
#include <strings.h>

enum { PROTOCOL_3_0 = 3 << 16 };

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

/* ---- what the startup packet asks for -------------------------------------------------------- */

struct startup {
	struct buf unknown; /* names of protocol options, each with its NUL */
	uint32_t n_unknown;
};

static const char read_only[] = "default_transaction_read_only";

/* Leaves out those that the session has already. */
static void add_setting(struct relay_client *c, struct bytes name_bytes, struct bytes value_bytes)
{
	AUTO(free) char *name = xstrndup((const char *)name_bytes.data, name_bytes.size);
	AUTO(free) char *value = xstrndup((const char *)value_bytes.data, value_bytes.size);
	const char *reported = dict_get(&c->relay->settings.reported, name);
	bool is_same = reported != NULL && settings_are_alike(name, reported, value);
	dict_put(&c->startup, name, is_same ? NULL : value);
}

/* The next word of `options`.  Behind a backslash a blank is part of the word. */
static bool next_word(struct reader *in, struct buf *ret)
{
	buf_clear(ret);
	while (reader_left(in) != 0 && isspace(*in->p))
		in->p++;
	while (reader_left(in) != 0 && !isspace(*in->p)) {
		if (*in->p == '\\' && reader_left(in) > 1)
			in->p++;
		buf_add_byte(ret, reader_u8(in));
	}
	return ret->size != 0;
}

/* "-c name=value", "-cname=value", "--name=value" */
static void add_options(struct relay_client *c, struct bytes options)
{
	struct reader in = reader_of(options);
	AUTO(buf) struct buf word = {0};
	while (next_word(&in, &word)) {
		if (word.size == 2 && memcmp(word.data, "-c", 2) == 0)
			(void)next_word(&in, &word);
		else if (word.size > 2 &&
			(memcmp(word.data, "-c", 2) == 0 || memcmp(word.data, "--", 2) == 0))
			buf_consume(&word, 2);
		uint8_t *equals = word.size != 0 ? memchr(word.data, '=', word.size) : NULL;
		if (equals == NULL)
			continue;
		size_t n = (size_t)(equals - word.data);
		for (size_t i = 0; i < n; i++)
			word.data[i] = word.data[i] == '-' ? '_' : word.data[i];
		add_setting(c, bytes_of(word.data, n), bytes_of(equals + 1, word.size - n - 1));
	}
}

static struct bytes value_of(struct bytes packet, const char *name)
{
	struct reader in = reader_of(packet);
	struct bytes found = {0}, next;
	while ((next = wire_string(&in)).size != 0) {
		struct bytes value = wire_string(&in);
		if (bytes_match(next, name))
			found = value;
	}
	return found;
}

/* False: the packet is malformed. */
static bool read_startup(struct relay_client *c, struct bytes packet, struct startup *s)
{
	struct reader in = reader_of(packet);
	struct bytes name;
	dict_done(&c->startup);
	add_options(c, value_of(packet, "options")); /* first, because the others win */
	while ((name = wire_string(&in)).size != 0) {
		struct bytes value = wire_string(&in);
		if (bytes_match(name, "_pq_.*")) {
			wire_add_string(&s->unknown, name);
			s->n_unknown++;
		} else if (!bytes_match(name, "user") && !bytes_match(name, "database") &&
			!bytes_match(name, "replication") && !bytes_match(name, "options")) {
			add_setting(c, name, value);
		}
	}
	return !in.bad;
}

static bool is_off(struct bytes value)
{
	return value.data == NULL || bytes_match(value, "off") || bytes_match(value, "false") ||
		bytes_match(value, "no") || bytes_match(value, "0");
}

static bool is_refused(struct relay_client *c, struct bytes packet)
{
	const struct relay *r = c->relay;
	struct bytes user = value_of(packet, "user"), database = value_of(packet, "database");
	char text[256];
	if (!bytes_equal(user, bytes_str(r->user))) {
		(void)snprintf(
			text, sizeof text, "this socket belongs to the user \"%s\"", r->user);
		refuse(c, "28000", text,
			"PGUSER says which one; leave the user out of the program's own settings");
	} else if (!bytes_equal(database.size != 0 ? database : user, bytes_str(r->database))) {
		(void)snprintf(text, sizeof text, "this socket leads to the database \"%s\" only%s",
			r->database, r->remedy);
		refuse(c, "3D000", text,
			"PGDATABASE says which one; for another database, give the driver its "
			"host");
	} else if (!is_off(value_of(packet, "replication"))) {
		refuse(c, "0A000", "replication is not available in a program that inboxd runs",
			NULL);
	}
	return c->phase == PHASE_OVER;
}

/* ---- settings -------------------------------------------------------------------------------- */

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
	struct startup s = {0};
	bool is_done = true;
	if (c->relay->is_unwinding) {
		unwind_add_error(c, "FATAL");
		c->phase = PHASE_OVER;
	} else if (version >> 16 != 3) {
		refuse(c, "0A000", "unsupported frontend protocol: 3.0 is spoken here", NULL);
	} else if (!read_startup(c, packet, &s)) {
		refuse(c, "08P01", "invalid startup packet layout", NULL);
	} else if (!is_refused(c, packet)) {
		bool has_settings = !dict_is_empty(&c->startup);
		is_done = !has_settings || server_has_turn(c);
		if (is_done && (version != PROTOCOL_3_0 || s.n_unknown != 0)) {
			size_t begin = wire_begin(&c->out.buf, 'v');
			buf_add_u32(&c->out.buf, PROTOCOL_3_0);
			buf_add_u32(&c->out.buf, s.n_unknown);
			buf_add(&c->out.buf, s.unknown.data, s.unknown.size);
			wire_end(&c->out.buf, begin);
		}
		if (!has_settings)
			welcome(c);
		else if (is_done)
			try_settings(c);
	}
	buf_done(&s.unknown);
	return is_done;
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
