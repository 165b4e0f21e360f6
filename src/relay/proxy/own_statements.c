/* SPDX-License-Identifier: MIT */
/* Sends the proxy's own statements: the mark, and the cause for the SQL function publish. */
#include "relay/proxy/internal.h"

#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"

#include <poll.h>

/* The unnamed statement and the unnamed portal belong to the program. */
#define OWN "inboxd.own"
#define WITH_NUL(literal) bytes_of(literal, sizeof(literal))

enum { LOGIN_MOST_S = 600 }; /* Limits a login that has no connect_timeout. */

/* ---- messages to the server ------------------------------------------------------------------ */

void link_expect(struct link *l, uint8_t type, enum owner owner)
{
	l->is_skipping = l->is_skipping && type != 'S';
	if (l->is_skipping)
		return;
	if (type != 'C' || owner == OWNER_PROGRAM) /* Pgpool-II may answer a Close out of turn. */
		buf_add(&l->requests.buf, &(struct request){type, (uint8_t)owner},
			sizeof(struct request));
	l->is_in_series = strchr("QSF", type) == NULL;
	l->is_waiting |= !l->is_in_series;
}

void link_send(struct link *l, uint8_t type, struct bytes body, enum owner owner)
{
	/* A program that sends a Query sends no Sync, which the server needs after our error. */
	if (l->is_skipping && l->has_own_error && type == 'Q') {
		type = 'S';
		body = bytes_str("");
	}
	wire_add(&server_of(l)->out.buf, type, body);
	link_expect(l, type, owner);
}

void link_query(struct link *l, const char *sql, enum owner owner)
{
	link_send(l, 'Q', bytes_of(sql, strlen(sql) + 1), owner);
}

void link_query_in_turn(struct link *l, struct bytes body, enum owner owner)
{
	if (l->proxy->is_direct || !l->is_in_series || count_requests(l) == 0) {
		link_send(l, 'Q', body, owner);
		return;
	}
	buf_add(&l->next_query, body.data, body.size);
	l->next_owner = owner;
	link_wait(l);
}

static void prepare(struct link *l, const char *name, const char *sql, enum owner owner)
{
	struct buf *out = &server_of(l)->out.buf;
	size_t begin = wire_begin(out, 'C'); /* An error may have left the statement. */
	buf_add_byte(out, 'S');
	wire_add_string(out, bytes_str(name));
	wire_end(out, begin);
	link_expect(l, 'C', owner);

	begin = wire_begin(out, 'P');
	wire_add_string(out, bytes_str(name));
	buf_add_str(out, SQL_FOR_PRIMARY);
	wire_add_string(out, bytes_str(sql));
	buf_add_u16(out, 0);
	wire_end(out, begin);
	link_expect(l, 'P', owner);
}

static void execute_prepared(
	struct link *l, const char *name, size_t n, const struct bytes *args, enum owner owner)
{
	struct buf *out = &server_of(l)->out.buf;
	const size_t begin = wire_begin(out, 'B');
	wire_add_string(out, bytes_str(OWN));
	wire_add_string(out, bytes_str(name));
	buf_add_u16(out, 1);
	buf_add_u16(out, 1); /* All parameters are binary. */
	buf_add_u16(out, n);
	for (size_t i = 0; i < n; i++) {
		buf_add_u32(out, args[i].size);
		buf_add(out, args[i].data, args[i].size);
	}
	buf_add_u16(out, 0);
	wire_end(out, begin);
	link_expect(l, 'B', owner);

	link_send(l, 'E', WITH_NUL(OWN "\0\0\0\0"), owner);
	link_send(l, 'C', WITH_NUL("P" OWN), owner);
}

void link_execute(
	struct link *l, const char *sql, size_t n, const struct bytes *args, enum owner owner)
{
	prepare(l, OWN, sql, owner);
	execute_prepared(l, OWN, n, args, owner);
	link_send(l, 'C', WITH_NUL("S" OWN), owner);
}

void link_wait(struct link *l)
{
	wire_add(&server_of(l)->out.buf, 'H', bytes_str(""));
	l->is_waiting = count_requests(l) != 0;
}

void link_refuse(struct link *l, const char *sqlstate, const char *text)
{
	wire_error(&l->client.out.buf, 'E', "FATAL", sqlstate, text, NULL);
	l->is_over = true;
}

/* The server's text may quote a message, so only the SQLSTATE goes into the reason, which is
 * logged. */
void proxy_fail(struct proxy *p, const char *doing, struct bytes sqlstate, struct bytes text)
{
	if (p->report.reason != NULL)
		return;
	buf_clear(&p->reason);
	buf_addf(&p->reason, "inboxd could not %s (SQLSTATE %s)", doing,
		sqlstate.size != 0 ? (const char *)sqlstate.data : "08006");
	if (bytes_equal(sqlstate, bytes_str("55P03")))
		buf_add_str(&p->reason,
			": if an open transaction of the program has used the same order key, "
			"commit before you send");
	if (bytes_equal(sqlstate, bytes_str("22IB1"))) /* See claim_id in sql/. */
		buf_add_str(&p->reason,
			": an earlier attempt has used its id, so give each one a message_id");
	p->report.reason = buf_str(&p->reason);
	buf_clear(&p->failed_statement);
	buf_clear(&p->failed_error);
	buf_add(&p->failed_error, text.data, text.size);
}

/* ---- in the program's transaction ------------------------------------------------------------ */

/* The program may have set a role that has no rights on inboxd's schema. */
static const char take_role_sql[] =
	"SELECT pg_catalog.set_config('inboxd.role', pg_catalog.current_setting('role'), true), "
	"pg_catalog.set_config('inboxd.session_authorization', "
	"pg_catalog.current_setting('session_authorization'), true), "
	"pg_catalog.set_config('session_authorization', NULL, true), "
	"pg_catalog.set_config('role', $1, true)";
#define GIVE_ROLE_BACK                                                        \
	"pg_catalog.set_config('session_authorization', "                     \
	"pg_catalog.current_setting('inboxd.session_authorization'), true), " \
	"pg_catalog.set_config('role', pg_catalog.current_setting('inboxd.role'), true)"
#define IS_READ_ONLY "pg_catalog.current_setting('transaction_read_only')::boolean"
#define HAS_WRITTEN "pg_catalog.pg_current_xact_id_if_assigned() IS NOT NULL"
/* A change of a foreign table gets no transaction id, but leaves a lock.  The casts prevent an
 * index scan, which would read all locks even if there is no foreign table. */
#define HAS_WRITTEN_ANY                                                              \
	HAS_WRITTEN " OR EXISTS (SELECT FROM pg_catalog.pg_foreign_table "           \
		    "WHERE ftrelid::bigint" SQL_EQ "ANY (ARRAY("                     \
		    "SELECT relation::bigint FROM pg_catalog.pg_lock_status() "      \
		    "WHERE pid" SQL_EQ "pg_catalog.pg_backend_pid() AND mode" SQL_EQ \
		    "'RowExclusiveLock')))"

void own_statements_init(struct proxy *p)
{
	/* This is mark_commit without PL/pgSQL.  The cast raises the error. */
	p->first_mark_sql = xasprintf(
		"SELECT CASE WHEN NOT ($2 OR " HAS_WRITTEN_ANY ") THEN 'false' "
		"WHEN $3 AND " IS_READ_ONLY " THEN NULL WHEN %s.mark_first_commit($1) THEN 'true' "
		"WHEN NOT $3 THEN 'inboxd has given up this attempt' END::boolean, " GIVE_ROLE_BACK,
		p->schema);
	p->mark_sql =
		xasprintf("SELECT %s.mark_commit($1, $2, $3, NULL), " GIVE_ROLE_BACK, p->schema);
	p->publish_sql = xasprintf("SELECT CASE WHEN " HAS_WRITTEN " AND "
				   "NOT " IS_READ_ONLY " THEN "
				   "%s.publish_for_program($1, $2, $3, $4) END, " GIVE_ROLE_BACK,
		p->schema);
}

void link_execute_in_own_role(
	struct link *l, const char *sql, size_t n, const struct bytes *args, enum owner owner)
{
	const struct bytes role = bytes_str(l->proxy->role);
	link_execute(l, take_role_sql, 1, &role, owner < OWNER_QUIET ? OWNER_PROXY : owner);
	link_execute(l, sql, n, args, owner);
}

/* A session that serves many attempts keeps the two statements prepared. */
static void execute_mark(struct link *l, const struct bytes args[3])
{
	const struct proxy *p = l->proxy;
	const struct bytes role = bytes_str(p->role);
	if (!l->has_served || p->is_pooled) {
		link_execute_in_own_role(
			l, l->has_served ? p->mark_sql : p->first_mark_sql, 3, args, OWNER_MARK);
		return;
	}
	if (!l->keeps_mark)
		prepare(l, "inboxd.role", take_role_sql, OWNER_PROXY);
	execute_prepared(l, "inboxd.role", 1, &role, OWNER_PROXY);
	if (!l->keeps_mark)
		prepare(l, "inboxd.mark", p->mark_sql, OWNER_MARK);
	execute_prepared(l, "inboxd.mark", 3, args, OWNER_MARK);
	l->keeps_mark = true;
}

static struct bytes boolean(bool value)
{
	return bytes_of(value ? "\1" : "\0", 1);
}

/* Usually the commit follows in the same round trip.  If the transaction may be unable to take the
 * mark, the link waits for the answer, and NULL leads to mark_separately. */
bool mark_in_transaction(struct link *l)
{
	const bool has_work = l->transaction.has_work;
	l->transaction.has_work = false;
	if (!link_needs_mark(l) || !has_work || l->state == 'E' || l->is_skipping)
		return true;
	const bool is_foreign = l->is_elsewhere || l->has_other_user;
	const bool may_decline = is_foreign || l->may_be_read_only || l->transaction.is_older ||
		l->transaction.acts_at_commit;
	const struct bytes args[] = {bytes_str(l->proxy->attempt),
		boolean(l->transaction.acts_at_commit || l->transaction.has_written),
		boolean(may_decline)};
	if (is_foreign)
		link_execute(l, "SELECT CASE WHEN NOT ($1 OR " HAS_WRITTEN_ANY ") THEN false END",
			1, &args[1], OWNER_MARK);
	else
		execute_mark(l, args);
	l->is_committing = true;
	if (may_decline)
		link_wait(l);
	return !may_decline;
}

void link_ask_if_written(struct link *l)
{
	if (l->state != 'T' || l->side != SIDE_SESSION || !link_is_idle(l) ||
		!l->transaction.has_work || l->transaction.has_written || l->transaction.is_asked)
		return;
	l->transaction.is_asked = true;
	link_execute(l, "SELECT " HAS_WRITTEN, 0, NULL, OWNER_WRITTEN);
	link_send(l, 'S', bytes_str(""), OWNER_QUIET);
}

bool cause_for_session(struct link *l)
{
	struct proxy *p = l->proxy;
	if (!p->has_had_cause || p->is_pooled || l->has_cause || l->state == 'E' ||
		l->side != SIDE_SESSION)
		return true;
	/* SET takes no snapshot, so the program can still choose its isolation level. */
	AUTO(free) char *sql = xasprintf("SET inboxd.attempt = '%s'", buf_str(&p->cause_base64));
	link_execute(l, sql, 0, NULL, OWNER_QUIET);
	link_send(l, 'S', bytes_str(""), OWNER_QUIET);
	l->has_cause = true;
	return false;
}

/* A Query with several statements may begin with its isolation level, so it needs SET. */
void cause_for_transaction(struct link *l, struct shape next)
{
	struct proxy *p = l->proxy;
	const struct bytes cause = buf_bytes(&p->cause_base64);
	if (cause.size == 0 || !p->is_pooled || l->has_cause || l->state == 'E' ||
		(l->state == 'I' ? next.work != WORK_PLAIN && !next.is_procedure
				 : next.work == WORK_NONE))
		return;
	l->has_cause = true;
	if (next.has_several) {
		AUTO(free) char *sql =
			xasprintf("SET LOCAL inboxd.attempt = '%s'", buf_str(&p->cause_base64));
		link_execute(l, sql, 0, NULL, OWNER_PROXY);
	} else {
		link_execute(l, "SELECT pg_catalog.set_config('inboxd.attempt', $1, true)", 1,
			&cause, OWNER_PROXY);
	}
}

/* Behind a pooler the cause ends with its transaction.  A setting of the session would reach other
 * clients after an error, and withhold their messages. */
bool refuse_loss_of_cause(struct link *l, struct shape next)
{
	struct proxy *p = l->proxy;
	const bool may_commit = next.is_procedure && next.work == WORK_ALONE && l->state == 'I';
	if (!p->is_pooled || !p->withholds || !(may_commit || next.works_after_end))
		return false;
	proxy_fail(p,
		"withhold follow-ups behind a pooler, because a procedure or query string may go "
		"on "
		"after a commit: replay with a direct connection",
		bytes_str("0A000"), bytes_str(""));
	link_refuse(l, "0A000", p->report.reason);
	return true;
}

/* ---- in the proxy's own session -------------------------------------------------------------- */

static void keep_notice(void *notices, const PGresult *res)
{
	if (notices == NULL)
		return;
	const size_t begin = wire_begin(notices, 'N');
	for (const char *field = "SVCMDHWFLR"; *field != '\0'; field++)
		if (PQresultErrorField(res, *field) != NULL)
			buf_addf(notices, "%c%s%c", *field, PQresultErrorField(res, *field), 0);
	buf_add_byte(notices, 0);
	wire_end(notices, begin);
}

static uint64_t login_deadline_ms(PGconn *pg)
{
	PQconninfoOption *options = PQconninfo(pg);
	long seconds = 0;
	for (const PQconninfoOption *o = options; o != NULL && o->keyword != NULL; o++)
		if (strcmp(o->keyword, "connect_timeout") == 0 && o->val != NULL)
			seconds = strtol(o->val, NULL, 10);
	PQconninfoFree(options);
	return clock_ms() + 1000 * (uint64_t)(seconds > 0 ? seconds : LOGIN_MOST_S);
}

static PGconn *try_login(struct proxy *p, const char *const *parameters, struct buf *notices)
{
	PGconn *pg = p->hooks.open_session(p->hooks.arg, parameters);
	const uint64_t until_ms = login_deadline_ms(pg);
	PostgresPollingStatusType step = PGRES_POLLING_WRITING;
	(void)PQsetErrorVerbosity(pg, PQERRORS_VERBOSE); /* The text then has the SQLSTATE. */
	(void)PQsetNoticeReceiver(pg, keep_notice, notices);
	while (step != PGRES_POLLING_OK && PQstatus(pg) != CONNECTION_BAD &&
		clock_ms() < until_ms) {
		struct pollfd fd = {.fd = PQsocket(pg),
			.events = step == PGRES_POLLING_READING ? POLLIN : POLLOUT};
		if (poll(&fd, 1, clock_left_ms(until_ms)) > 0)
			step = PQconnectPoll(pg);
	}
	(void)PQsetNoticeReceiver(pg, keep_notice, NULL);
	return pg;
}

/* PgBouncer has no SQLSTATE of its own for this. */
bool proxy_is_password_refused(const PGconn *pg)
{
	return PQstatus(pg) == CONNECTION_BAD && PQconnectionUsedPassword(pg) &&
		(strstr(PQerrorMessage(pg), ":  28") != NULL ||
			strstr(PQerrorMessage(pg), "authentication failed") != NULL);
}

PGconn *proxy_open_session(struct proxy *p, const char *const *parameters, struct buf *notices)
{
	PGconn *pg = try_login(p, parameters, notices);
	size_t n = 0;
	if (!proxy_is_password_refused(pg))
		return pg;
	PQfinish(pg);
	while (parameters[n] != NULL)
		n += 2;
	AUTO(free) const char **again = xcalloc(n + 3, sizeof *again);
	again[0] = "password";
	memcpy(again + 2, parameters, n * sizeof *again);
	return try_login(p, again, notices);
}

void proxy_add_mark(const struct proxy *p, struct buf *sql, int backend)
{
	if (p->attempt != NULL)
		buf_addf(sql, "SELECT %s.mark_commit('%s', true, false, %d); ", p->schema,
			p->attempt, backend);
}

/* A session that was lost while it was idle is opened again. */
bool proxy_commit(struct proxy *p, const char *statements, const char *doing)
{
	static const char *const parameters[] = {
		"application_name", "inboxd marks", "client_encoding", "UTF8", NULL};
	AUTO(buf) struct buf sql = {0};
	buf_addf(&sql, "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE; %s; COMMIT", statements);
	PGresult *res = PQexec(p->own, buf_str(&sql));
	if (PQstatus(p->own) != CONNECTION_OK) {
		PQclear(res);
		PQfinish(p->own);
		p->own = proxy_open_session(p, parameters, NULL);
		res = PQstatus(p->own) == CONNECTION_OK ? PQexec(p->own, buf_str(&sql)) : NULL;
	}
	const bool is_good = PQresultStatus(res) == PGRES_COMMAND_OK;
	if (!is_good) {
		if (res == NULL)
			strcpy(p->report.outage, RELAY_NO_CONNECTION_SQLSTATE);
		relay_note_outage(&p->report, bytes_str(PQresultErrorField(res, PG_DIAG_SQLSTATE)));
		proxy_fail(p, doing, bytes_str(PQresultErrorField(res, PG_DIAG_SQLSTATE)),
			bytes_str(PQerrorMessage(p->own)));
		PQfinish(p->own);
		p->own = NULL;
	}
	PQclear(res);
	return is_good;
}

void mark_separately(struct link *l)
{
	AUTO(buf) struct buf sql = {0};
	if (!link_needs_mark(l) || l->is_skipping)
		return;
	proxy_add_mark(l->proxy, &sql, PQbackendPID(l->pg));
	l->is_marked = proxy_commit(l->proxy, buf_str(&sql), MARKING);
	if (!l->is_marked)
		link_refuse(l, "08006", l->proxy->report.reason);
}
