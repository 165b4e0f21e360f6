/* SPDX-License-Identifier: MIT */
/* Keeps the table of a session's prepared statements, and has the server parse them. */
#include "db/internal.h"

#include "base/fd.h"

#include <inttypes.h>
#include <stdio.h>

/* Beyond so many texts a handler is making them up; further ones are parsed each time. */
enum { MOST_STATEMENTS = 256 };
enum { SHORT_TEXT = 50 };

static bool has_text(const struct db_statement *s, const char *sql)
{
	return s != NULL && strcmp(s->text, sql) == 0;
}

static struct db_statement *find_or_add(struct db_statements *all, const char *sql)
{
	struct db_statement *s;
	HASH_FIND_STR(all->all, sql, s);
	if (s == NULL && HASH_COUNT(all->all) < MOST_STATEMENTS) {
		s = xcalloc(1, sizeof *s);
		s->text = xstrdup(sql);
		HASH_ADD_KEYPTR(hh, all->all, s->text, strlen(s->text), s);
	}
	return s;
}

/* Statements mostly come in the same order, and to compare a long text is quicker than to hash it.
 */
struct db_statement *db_know_statement(struct db_conn *c, const char *sql)
{
	struct db_statements *all = &c->statements;
	struct db_statement *last = all->last;
	if (all->state != STATEMENTS_KEPT || db_is_lost(c))
		return NULL;
	if (has_text(last, sql))
		return last;
	all->last = last != NULL && has_text(last->follower, sql) ? last->follower
								  : find_or_add(all, sql);
	if (last != NULL)
		last->follower = all->last;
	return all->last;
}

void db_statements_clear(struct db_statements *all)
{
	struct db_statement *s, *next;
	HASH_ITER (hh, all->all, s, next) {
		HASH_DEL(all->all, s); /* NOLINT(clang-analyzer-unix.Malloc): not freed */
		free(s->text);
		buf_done(&s->types);
		free(s);
	}
	all->last = NULL;
}

bool db_keeps_statements(const struct db_conn *c)
{
	return c->statements.state != STATEMENTS_OFF;
}

void db_drop_statements(struct db_conn *c)
{
	if (c->statements.state == STATEMENTS_KEPT)
		c->statements.state = STATEMENTS_DROPPED;
}

bool db_is_dropping_statements(const struct db_conn *c)
{
	return c->statements.state >= STATEMENTS_DROPPED;
}

/* ---- answers --------------------------------------------------------------------------------- */

/* A pooler that keeps statements has noted a name even if the server has skipped the request. */
static enum rc note_parse(
	struct db_conn *c, void *subject, const PGresult *res, enum rc rc, struct err *)
{
	struct db_statement *s = subject;
	s->is_refused = PQresultErrorField(res, PG_DIAG_SQLSTATE) != NULL;
	if (rc == RC_OK)
		s->is_there = true;
	else if (c->link.kind != LINK_KEEPING_POOLER)
		db_forget_parse(s);
	return rc;
}

/* The request to parse the statement follows, and is skipped after an error. */
static enum rc note_deallocation(
	struct db_conn *, void *subject, const PGresult *, enum rc rc, struct err *)
{
	struct db_statement *s = subject;
	if (rc == RC_OK)
		s->is_there = false;
	return rc;
}

static enum rc note_types(
	struct db_conn *, void *subject, const PGresult *res, enum rc rc, struct err *)
{
	struct db_statement *s = subject;
	s->has_types = rc == RC_OK;
	buf_clear(&s->types);
	db_read_types((const struct db_result *)res, &s->types);
	return rc;
}

/* ---- requests -------------------------------------------------------------------------------- */

static void give_name(struct db_statements *all, struct db_statement *s)
{
	(void)snprintf(s->name, sizeof s->name, DB_NAME_PREFIX "%" PRIu64, all->names_used++);
}

/* A pooler parses a statement again in any process and at any time, and its clients share those
 * with equal texts and types.  So a statement is given the types that it had, and its version in a
 * comment.  A name cannot be used twice there. */
static void parse_for_pooler(struct db_conn *c, struct db_statement *s, uint64_t version)
{
	AUTO(buf) struct buf text = {0};
	buf_add_str(&text, s->text);
	if (version != 0)
		buf_addf(&text, "\n/* inboxd %" PRIx64 " */", version);
	give_name(&c->statements, s);
	db_await(c,
		PQsendPrepare(c->pg, s->name, buf_str(&text), (int)(s->types.size / sizeof(Oid)),
			(const Oid *)(void *)s->types.data),
		(struct db_pending){AWAIT_CONTEXT, .note = note_parse, .subject = s});
}

void db_send_parse(struct db_conn *c, struct db_statement *s, uint64_t version)
{
	char deallocate[sizeof "DEALLOCATE " + sizeof s->name];
	s->parsed_in = c->tx.number;
	if (c->link.kind == LINK_KEEPING_POOLER) {
		parse_for_pooler(c, s, version);
		return;
	}
	if (s->name[0] == '\0')
		give_name(&c->statements, s);
	(void)snprintf(deallocate, sizeof deallocate, "DEALLOCATE %s", s->name);
	if (s->is_there)
		db_send(c,
			(struct db_pending){AWAIT_CONTEXT, .note = note_deallocation, .subject = s},
			NULL, deallocate, 0, NULL, false);
	db_await(c, PQsendPrepare(c->pg, s->name, s->text, 0, NULL),
		(struct db_pending){AWAIT_CONTEXT, .note = note_parse, .subject = s});
	s->has_types = false;
}

void db_send_describe(struct db_conn *c, enum db_awaited kind, const char *sql, const char *name,
	struct db_statement *s)
{
	if (name == NULL)
		db_await(c, PQsendPrepare(c->pg, "", sql, 0, NULL),
			(struct db_pending){AWAIT_CONTEXT});
	db_await(c, PQsendDescribePrepared(c->pg, name != NULL ? name : ""),
		(struct db_pending){kind, .note = s != NULL ? note_types : NULL, .subject = s});
}

const char *db_name_statement(struct db_conn *c, const char *sql)
{
	struct db_statement *s = db_know_statement(c, sql);
	if (s == NULL || s->is_covered) /* A handler has the same text. */
		return NULL;
	/* PgBouncer sends each named statement in a packet of its own, which costs more than
	 * parsing a BEGIN or COMMIT. */
	if (c->link.kind == LINK_KEEPING_POOLER && strnlen(sql, SHORT_TEXT) < SHORT_TEXT)
		return NULL;
	if (s->parsed_in == 0)
		db_send_parse(c, s, 0);
	return s->name;
}
