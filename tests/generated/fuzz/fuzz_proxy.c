/* SPDX-License-Identifier: MIT */
/* Runs the proxy of `commit: real` between a program and a server.  If both speak the protocol, no
 * write is committed without a mark, and the proxy comes to rest.  If they send arbitrary bytes,
 * only the sanitizers judge. */
#include "fuzz.h"

#include "../../unit/relay/talk.h"
#include "base/catalog.h"
#include "relay/proxy/proxy.h"
#include "relay/sql/sql.h"
#include "relay/wire/socket.h"
#include "relay/wire/wire.h"

#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>

static const char *const requests[] = {"Q BEGIN", "Q COMMIT", "Q ROLLBACK", "Q INSERT",
	"Q SELECT 1", "Q CALL p()", "Q COPY t FROM STDIN", "Q COMMIT AND CHAIN", "Q BEGIN;INSERT",
	"Q INSERT;COMMIT", "Q ROLLBACK;INSERT", "Q BEGIN READ ONLY", "Q SET a.b = 1", "Q RESET ALL",
	"Q NOTIFY c", "P - BEGIN | B - - | E -", "P - COMMIT | B - - | E -",
	"P - ROLLBACK | B - - | E -", "P - INSERT | B - - | E -", "P - CALL p() | B - - | E -",
	"P - COPY t FROM STDIN | B - - | E -", "P x INSERT", "P y COMMIT", "B - x | E -",
	"B - y | E -", "D S x", "C S x", "S", "S", "S", "H", "d data", "c", "f no", "X"};
static const char *const answers[] = {"1", "2", "3", "G", "A", "C INSERT 0 1", "C ROLLBACK", "Z I",
	"Z T", "Z E", "E 40001", "E!57P01", "N 01000", "row a.b,1", "S session_authorization v",
	"S client_encoding SJIS"};
#define ONE_OF(list, n) (list)[(n) % (sizeof(list) / sizeof(list)[0])]

static struct peers {
	int program, session, own_session, relay;
	bool is_pooled, is_direct;

	/* The following members are the state of the server. */
	struct wire in;
	struct buf out;
	struct dict statements, portals;
	bool is_in_block, has_failed, is_skipping, has_written, has_mark;
	bool is_marked;  /* A mark of this attempt is committed. */
	uint8_t copying; /* Holds the type of the message that has begun a COPY. */
} s;

static void send_and_clear(int fd, struct buf *b)
{
	if (b->size != 0)
		(void)socket_write(fd, NULL, buf_bytes(b));
	buf_clear(b);
}

static void replace_fd(int *place, int fd)
{
	if (*place >= 0)
		(void)close(*place);
	*place = fd;
}

/* ---- logins ---------------------------------------------------------------------------------- */

/* These two replace the functions of libpq that would wait for the server. */
PGresult *PQexec(PGconn *conn, const char *query)
{
	char backend[] = {s.is_pooled ? '1' : '0'}, port[] = {s.is_direct ? '1' : '2'};
	PGresult *res = PQmakeEmptyPGresult(conn, PGRES_COMMAND_OK);
	(void)PQsetResultAttrs(res, 5, (PGresAttDesc[5]){0});
	(void)PQsetvalue(res, 0, 0, backend, sizeof backend);
	(void)PQsetvalue(res, 0, 3, port, sizeof port);
	s.is_marked |= strstr(query, "mark_commit") != NULL;
	return res;
}

PGresult *PQexecParams(PGconn *conn, const char *command, int nParams, const Oid *paramTypes,
	const char *const *paramValues, const int *paramLengths, const int *paramFormats,
	int resultFormat)
{
	(void)nParams, (void)paramTypes, (void)paramValues, (void)paramLengths, (void)paramFormats;
	(void)resultFormat;
	return PQexec(conn, command);
}

/* libpq connects to an abstract socket of this process, where its answers are waiting. */
static PGconn *open_session(void *arg, const char *const *parameters)
{
	(void)arg;
	struct sockaddr_un at = {.sun_family = AF_UNIX};
	const int n = snprintf(
		at.sun_path + 1, sizeof at.sun_path - 1, "fuzz_proxy%d/.s.PGSQL.1", getpid());
	const int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	const size_t size = offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)n;
	if (bind(listener, (struct sockaddr *)&at, (socklen_t)size) != 0 ||
		listen(listener, 1) != 0)
		abort();
	AUTO(free) char *where = xasprintf(
		"host=@fuzz_proxy%d hostaddr='' port=1 user=u password=p dbname=u", getpid());
	PGconn *pg = PQconnectStart(where);
	int *fd = strcmp(parameters[0], "dbname") == 0 ? &s.session : &s.own_session;
	replace_fd(fd, accept4(listener, NULL, NULL, SOCK_CLOEXEC));
	(void)close(listener);
	AUTO(buf) struct buf b = {0};
	wire_add(&b, 'R', bytes_of("\0\0\0", 4));
	talk_answers(&b, "S standard_conforming_strings on | Z I");
	send_and_clear(*fd, &b);
	return pg;
}

static int open_pair(void *our_end)
{
	int fds[2];
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) != 0)
		abort();
	replace_fd(our_end, fds[0]);
	return fds[1];
}

/* ---- the server ------------------------------------------------------------------------------ */

static void end_transaction(bool commits)
{
	if (commits && !s.has_failed) {
		s.is_marked |= s.has_mark;
		assert(!s.has_written || s.is_marked);
	}
	s.is_in_block = s.has_failed = s.has_written = s.has_mark = false;
}

static void fail(uint8_t type)
{
	talk_answers(&s.out, "E 40001");
	s.has_failed = true;
	s.is_skipping = type != 'Q' && type != 'S';
}

/* Returns whether the next statement of a Query runs. */
static bool execute(uint8_t type, struct bytes text, bool fails)
{
	const size_t n = strlen(SQL_FOR_PRIMARY);
	if (text.size >= n && memcmp(text.data, SQL_FOR_PRIMARY, n) == 0)
		text = bytes_of(text.data + n, text.size - n);
	const bool commits = bytes_match(text, "COMMIT*");
	const bool ends = commits || bytes_match(text, "ROLLBACK");
	const bool chains = bytes_match(text, "COMMIT AND CHAIN");
	if (fails || (s.has_failed && !ends) || (chains && !s.is_in_block)) {
		fail(type);
		s.is_in_block &= !ends;
		return false;
	}
	s.is_in_block |= bytes_match(text, "BEGIN*");
	s.has_written |= bytes_match(text, "INSERT") || bytes_match(text, "CALL*") ||
		bytes_match(text, "COPY*");
	if (ends || (bytes_match(text, "CALL*") && !s.is_in_block)) {
		end_transaction(commits || !ends);
		s.is_in_block = chains;
	}
	s.has_mark |= s.has_written && memmem(text.data, text.size, ".mark_", 6) != NULL;
	if (bytes_match(text, "SELECT*"))
		wire_add(&s.out, 'D',
			bytes_of(s.has_written ? "\0\1\0\0\0\1t" : "\0\1\0\0\0\1f", 7));
	s.copying = bytes_match(text, "COPY*") ? type : 0;
	talk_answers(&s.out, s.copying != 0 ? "G" : "C OK");
	return true;
}

static void take(const struct message *m, bool fails)
{
	struct reader body = reader_of(m->body);
	const char *first = (const char *)wire_string(&body).data;
	const char *second = (const char *)wire_string(&body).data;
	uint8_t type = m->type;
	s.is_skipping &= type != 'S';
	if (s.is_skipping || strchr(s.copying != 0 ? "dHS" : "dcfHX", type) != NULL)
		return;
	if (s.copying != 0 && type != 'c' && type != 'f') { /* This ends the session. */
		replace_fd(&s.session, -1);
	} else if (s.copying != 0) {
		type = s.copying;
		s.copying = 0;
		(void)execute(type, bytes_str(""), fails || m->type != 'c');
	} else if (type == 'Q') {
		for (size_t n; *first != '\0'; first += n + (first[n] == ';'))
			if (!execute(type, bytes_of(first, n = strcspn(first, ";")), fails))
				break;
	} else if (type == 'E') {
		(void)execute(type, bytes_str(dict_get(&s.portals, first)), fails);
	} else if ((fails && type != 'C') || /* The server refuses no Close. */
		(type == 'B' && dict_get(&s.statements, second) == NULL)) {
		fail(type);
	} else if (type == 'P') {
		dict_put(&s.statements, first, second);
		talk_answers(&s.out, "1");
	} else if (type == 'B') {
		dict_put(&s.portals, first, dict_get(&s.statements, second));
		talk_answers(&s.out, "2");
	} else if (type != 'S') {
		talk_answers(&s.out, type == 'C' ? "3" : "n");
	}
	if ((type != 'Q' && type != 'S') || s.copying != 0)
		return;
	if (!s.is_in_block) {
		end_transaction(true);
		buf_clear(&s.portals.buf);
	}
	talk_answers(&s.out, s.has_failed ? "Z E" : s.is_in_block ? "Z T" : "Z I");
}

static void receive(int fd, struct buf *b)
{
	for (ssize_t n; (n = socket_read(fd, NULL, buf_reserve(b, 4096), 4096)) > 0;)
		b->size += (size_t)n;
}

static void drop_input(int fd)
{
	AUTO(buf) struct buf b = {0};
	receive(fd, &b);
}

/* Takes at most so many messages, and returns whether there was one. */
static bool serve(struct proxy *p, int most, bool last_fails)
{
	struct message m;
	int n = 0;
	receive(s.session, &s.in.queue.buf);
	while (s.session >= 0 && n < most && wire_next(&s.in, "", &m) == WIRE_MESSAGE) {
		take(&m, ++n == most && last_fails);
		wire_took(&s.in, &m);
	}
	send_and_clear(s.session, &s.out);
	proxy_move(p);
	drop_input(s.program);
	return n != 0;
}

/* ---- the input ------------------------------------------------------------------------------- */

static void ignore_cancel(void *arg)
{
	(void)arg;
}

static struct proxy *ending;

static bool serve_to_end(void *arg, uint64_t until_ms)
{
	(void)arg;
	return until_ms == UINT64_MAX && serve(ending, 100, false);
}

static void next_attempt(struct proxy *p, uint8_t how, bool waits)
{
	struct proxy_ending e = {.is_good = (how & 1) != 0,
		.until_ms = waits ? UINT64_MAX : 0,
		.move = serve_to_end};
	ending = p;
	proxy_end(p, &e);
	assert(!waits || !e.is_late);
	s.has_mark = false;
	s.is_marked = s.copying != 0; /* A COPY belongs to the attempt in which it began. */
	proxy_begin(p, "1:1:00", (how & 2) != 0 ? "{}" : NULL);
}

static void step_by_protocol(struct proxy *p, uint8_t op)
{
	AUTO(buf) struct buf b = {0};
	if (op >= 0x40) {
		talk_requests(&b, ONE_OF(requests, op));
		send_and_clear(s.program, &b);
		(void)serve(p, 0, false);
	} else if (op >= 8) {
		(void)serve(p, op / 2 - 3, op % 2 != 0);
	} else {
		while (serve(p, 100, false))
			continue;
		next_attempt(p, op, true);
	}
}

static void step_arbitrarily(struct proxy *p, uint8_t op, struct reader *in)
{
	AUTO(buf) struct buf b = {0};
	const uint8_t what = reader_u8(in);
	const int fds[] = {s.program, s.program, s.session, s.relay}, fd = ONE_OF(fds, op);
	if (op < 0x80) {
		const struct bytes raw = reader_bytes(in, what % 64);
		if (op < 0x20)
			buf_add(&b, raw.data, raw.size);
		else
			wire_add(&b, reader_u8(in), raw);
	} else if (op < 0xe0 && fd == s.program) {
		talk_requests(&b, ONE_OF(requests, what));
	} else if (op < 0xe0) {
		talk_answers(&b, ONE_OF(answers, what));
	} else if (op < 0xf0) {
		next_attempt(p, what | 2, false);
		proxy_use_relay(p, op % 2 != 0);
	} else if (op < 0xfc) {
		proxy_publish(p, bytes_str("{}"), bytes_str(""), true, 0);
	} else {
		(void)shutdown(fd, SHUT_RDWR);
	}
	send_and_clear(fd, &b);
	proxy_move(p);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const uint8_t startup[] = "\0\0\0\x10\0\3\0\0user\0u\0";
	struct reader in = reader_of(bytes_of(data, size));
	const uint8_t mode = reader_u8(&in);
	const bool is_arbitrary = (mode & 2) != 0;
	s = (struct peers){.program = -1,
		.session = -1,
		.own_session = -1,
		.relay = -1,
		.is_pooled = (mode & 1) != 0,
		.is_direct = (mode & 5) == 4};
	PGconn *worker = open_session(NULL, (const char *[]){""});
	struct proxy *p = proxy_new(worker, "m",
		&(struct proxy_hooks){.open_session = open_session,
			.cancel_relay = ignore_cancel,
			.open_relay = open_pair,
			.relay_arg = &s.relay});
	PQfinish(worker);
	next_attempt(p, mode, false);
	proxy_accept(p, open_pair(&s.program), NULL,
		bytes_of(startup, is_arbitrary && mode >= 0xc0 ? 0 : sizeof startup));
	drop_input(s.session);
	while (reader_left(&in) != 0 && !in.bad && proxy_count(p) != 0) {
		if (is_arbitrary)
			step_arbitrarily(p, reader_u8(&in), &in);
		else
			step_by_protocol(p, reader_u8(&in));
	}
	proxy_free(p);
	replace_fd(&s.program, -1);
	replace_fd(&s.session, -1);
	replace_fd(&s.own_session, -1);
	replace_fd(&s.relay, -1);
	buf_done(&s.in.queue.buf);
	buf_done(&s.out);
	dict_done(&s.statements);
	dict_done(&s.portals);
	return 0;
}
