/* SPDX-License-Identifier: MIT */
/* Two programs that send anything, in any order and cut anywhere, and a server that behaves: the
 * relay never releases a savepoint that is not there, and never sends a statement into a failed
 * transaction. */
#include "fuzz.h"

#include "../../unit/relay/talk.h"
#include "relay/relay.h"
#include "relay/wire/wire.h"

#include <stdlib.h>

static const char *const messages[] = {"Q BEGIN", "Q COMMIT", "Q ROLLBACK",
	"Q INSERT INTO t VALUES (1)", "Q SELECT 1", "Q SAVEPOINT s", "Q ROLLBACK TO s",
	"Q RELEASE s", "Q SELECT 1; COMMIT; BEGIN; INSERT INTO t VALUES (1)", "Q COPY t FROM STDIN",
	"Q DISCARD ALL", "Q BEGIN READ ONLY", "Q RESET ALL", "Q DECLARE c CURSOR FOR SELECT 1",
	"Q SET CONSTRAINTS ALL IMMEDIATE", "Q COMMIT AND CHAIN", "Q ", "P - BEGIN", "P - COMMIT",
	"P - INSERT 1", "P x SELECT 1", "P x SAVEPOINT s", "P - COPY t FROM STDIN", "B - -",
	"B - x", "B p x", "D S -", "D P -", "C S x", "C P p", "E -", "E p", "S", "S", "S", "H",
	"d data", "c", "f no", "F 1", "X", "Q DEALLOCATE x", "Q PREPARE x AS SELECT 1",
	"Q SET a.b = 1", "Q SELECT set_config(name, '', true) FROM t", "Q DISCARD TEMP",
	"Q CLOSE ALL", "Q SELECT pg_advisory_lock(1)", "Q CREATE TEMP TABLE x () ON COMMIT DROP"};

/* ---- the server ------------------------------------------------------------------------------ */

struct server {
	struct wire in;
	struct buf out;
	size_t depth;     /* savepoints */
	bool has_failed;  /* its transaction */
	bool is_skipping; /* up to the next Sync */
	bool is_copying;
	bool has_deferred;  /* constraints */
	char operation[32]; /* that the unnamed portal has, or "done"; "" for a statement of a
			       program */
	uint64_t now_ms;
	uint8_t asked; /* what COPY was asked for by */
};

static void fail(struct server *s)
{
	talk_answers(&s->out, "E 22000");
	s->has_failed = true;
}

static void run_operation(struct server *s)
{
	if (strcmp(s->operation, "undo") == 0) {
		assert(s->depth != 0);
		s->has_failed = false;
	} else if (s->has_failed || strcmp(s->operation, "done") == 0) {
		fail(s);
		s->is_skipping = true;
		return;
	} else if (strcmp(s->operation, "savepoint") == 0) {
		s->depth++;
	} else if (strcmp(s->operation, "release") == 0) {
		assert(s->depth != 0);
		s->depth--;
	}
	if (strcmp(s->operation, "stamp") == 0 || strcmp(s->operation, "facts") == 0) {
		const uint8_t row[] = {0, 1, 0, 0, 0, 1, s->has_deferred};
		wire_add(&s->out, 'D', bytes_of(row, sizeof row));
	}
	talk_answers(&s->out, "C OK");
	memcpy(s->operation, "done", 5);
}

/* A statement of a program; text tells whether it is a COPY. */
static void run_statement(struct server *s, uint8_t type, struct bytes text, bool may_fail)
{
	assert(!s->has_failed && s->depth != 0);
	if (may_fail) {
		fail(s);
		s->is_skipping = type == 'E';
	} else if (text.size > 4 && memcmp(text.data, "COPY", 4) == 0) {
		talk_answers(&s->out, "G");
		s->is_copying = true;
		s->asked = type;
		return;
	} else {
		talk_answers(&s->out,
			text.size > 6 && memcmp(text.data, "INSERT", 6) == 0 ? "C INSERT 0 1"
									     : "C SELECT 1");
	}
	if (type == 'Q')
		talk_answers(&s->out, s->has_failed ? "Z E" : "Z T");
}

static void take_copy(struct server *s, uint8_t type)
{
	if (type == 'd' || type == 'S' || type == 'H')
		return;
	s->is_copying = false;
	if (type == 'c')
		talk_answers(&s->out, "C COPY 1");
	else
		fail(s);
	if (s->asked == 'Q')
		talk_answers(&s->out, s->has_failed ? "Z E" : "Z T");
	else
		s->is_skipping = s->has_failed;
}

static void bind(struct server *s, struct reader *body)
{
	(void)wire_string(body);
	struct bytes name = wire_string(body);
	bool is_operation =
		name.size > 7 && memcmp(name.data, "inboxd_", 7) == 0 && name.data[7] > '9';
	size_t n = is_operation && name.size - 7 < sizeof s->operation ? name.size - 7 : 0;
	memcpy(s->operation, name.data + name.size - n, n);
	s->operation[n] = '\0';
	talk_answers(&s->out, "2");
}

static void take(struct server *s, const struct message *m, bool may_fail)
{
	struct reader body = reader_of(m->body);
	if (s->is_copying) {
		take_copy(s, m->type);
		return;
	}
	if (m->type == 'S') {
		s->is_skipping = false;
		talk_answers(&s->out, s->has_failed ? "Z E" : "Z T");
		return;
	}
	if (s->is_skipping)
		return;
	switch (m->type) {
	case 'Q':
		run_statement(s, 'Q', wire_string(&body), may_fail);
		break;
	case 'P':
		talk_answers(&s->out, "1");
		break;
	case 'B':
		bind(s, &body);
		break;
	case 'D':
		talk_answers(&s->out, "n");
		break;
	case 'C':
		talk_answers(&s->out, "3");
		break;
	case 'E':
		if (!bytes_match(wire_string(&body), "p") && s->operation[0] != '\0')
			run_operation(s);
		else
			run_statement(s, 'E', bytes_str(""), may_fail);
		break;
	case 'F':
		run_statement(s, 'F', bytes_str(""), false);
		talk_answers(&s->out, "Z T");
		break;
	default:
		assert(strchr("Hdcf", m->type) != NULL);
	}
}

/* It takes all that is there, or up to so many messages. */
static void serve(struct relay *r, struct server *s, int most, bool may_fail)
{
	struct message m;
	relay_tick(r, s->now_ms += 100);
	struct bytes b = relay_output(r, NULL);
	buf_add(&s->in.queue.buf, b.data, b.size);
	relay_wrote(r, NULL, b.size);
	for (; most > 0 && wire_next(&s->in, "", &m) == WIRE_MESSAGE; most--) {
		take(s, &m, may_fail);
		wire_took(&s->in, &m);
	}
	struct buf out = s->out;
	s->out = (struct buf){0};
	relay_receive(r, NULL, buf_bytes(&out));
	buf_done(&out);
	assert(relay_report(r)->state <= RELAY_FAILED && relay_report(r)->sqlstate[0] == '\0');
}

/* The next message in the same transaction; what the programs are about goes on in it. */
static void end_message(struct relay *r, struct server *s)
{
	relay_end(r);
	for (int i = 0; i < 10 && !relay_is_quiet(r); i++)
		serve(r, s, 1000, false);
	assert(relay_is_quiet(r) && (!s->has_failed || relay_is_stopped(r)));
}

/* A message that has failed is rolled back. */
static void begin_message(struct relay *r, struct server *s, struct relay_loan *loan)
{
	if (relay_is_stopped(r)) {
		loan->transaction++;
		loan->previous = PREVIOUS_ROLLED_BACK;
		s->depth = 0;
		s->has_failed = false;
	}
	relay_begin(r, loan);
}

/* ---- the programs ---------------------------------------------------------------------------- */

static struct relay_client *start(struct relay *r)
{
	static const uint8_t packet[] = "\0\0\0\x10\0\3\0\0user\0u\0";
	struct relay_client *c = relay_connect(r);
	relay_receive(r, c, bytes_of(packet, sizeof packet));
	return c;
}

/* Bytes as they are, or one of the messages above. */
static void say(struct relay *r, struct relay_client *c, struct reader *in, bool is_raw)
{
	struct buf b = {0};
	uint8_t what = reader_u8(in);
	if (is_raw) {
		struct bytes raw = reader_bytes(in, what % 16);
		buf_add(&b, raw.data, raw.size);
	} else {
		talk_requests(&b, messages[what % (sizeof messages / sizeof messages[0])]);
	}
	relay_receive(r, c, buf_bytes(&b));
	buf_done(&b);
}

/* A server that sends anything: nothing is read or written where it should not be. */
static void talk_nonsense(struct relay *r, struct relay_client *c, struct reader *in)
{
	while (reader_left(in) != 0 && !in->bad) {
		uint8_t op = reader_u8(in);
		struct bytes raw = reader_bytes(in, op % 64);
		if (op < 64)
			say(r, c, in, false);
		else if (!in->bad)
			relay_receive(r, NULL, raw);
		relay_wrote(r, NULL, relay_output(r, NULL).size);
	}
	relay_free(r);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reader in = reader_of(bytes_of(data, size));
	struct server s = {.has_deferred = size % 2 == 0};
	struct relay *r = relay_new("u", "u", ISOLATION_READ_COMMITTED);
	struct relay_loan loan = {.transaction = 1, .patience_ms = 150};
	relay_set_parameter(r, "client_encoding", "UTF8");
	begin_message(r, &s, &loan);
	if (size != 0 && data[0] == 0xff) {
		talk_nonsense(r, start(r), &in);
		return 0;
	}
	struct relay_client *clients[] = {start(r), start(r)};
	while (reader_left(&in) != 0 && !in.bad) {
		uint8_t op = reader_u8(&in), which = op & 1;
		struct relay_client *c = clients[which];
		if (op % 16 < 10) {
			say(r, c, &in, false);
		} else if (op % 16 < 14) {
			serve(r, &s, op >> 4, op % 16 == 13);
		} else if (op < 0x80 && relay_is_stopped(r)) {
			relay_unwind(r);
		} else if (op < 0xe0) {
			say(r, c, &in, true);
		} else if (op < 0xf0) {
			end_message(r, &s);
			begin_message(r, &s, &loan);
		} else {
			relay_disconnect(c);
			clients[which] = start(r);
		}
		relay_wrote(r, clients[which], relay_output(r, clients[which]).size);
	}
	relay_disconnect(clients[0]);
	relay_disconnect(clients[1]);
	for (int i = 0; i < 10000 && !relay_is_quiet(r); i++)
		serve(r, &s, 100, false);
	assert(relay_is_quiet(r));
	end_message(r, &s);
	relay_free(r);
	buf_done(&s.in.queue.buf);
	buf_done(&s.out);
	return 0;
}
