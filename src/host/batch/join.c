/* SPDX-License-Identifier: MIT */
/*     INSERT INTO t (a, b) VALUES ($1, $2) ON CONFLICT DO NOTHING
 *
 * becomes for several messages
 *
 *     INSERT INTO t (a, b) SELECT * FROM ROWS FROM (unnest($1::T1[]), unnest($2::T2[])) AS u
 *     ON CONFLICT DO NOTHING
 *
 * if the result is the same as that of n statements.  The rows are, in the messages' order: a
 * function's rows are read as it returns them, and defaults, identities and generated columns are
 * computed for each row as it is inserted.  The values are: a parameter alone has its column's
 * type, an array's elements are read by the same input function without a length (-1, because
 * "character" alone means one character), and the column's length is applied afterwards, as before.
 * These things can tell one statement from several:
 *   - Triggers.  Only those of foreign keys are allowed, and no foreign key from a table to itself,
 *     which would find rows that come later.
 *   - Rules, views, foreign and partitioned tables, partitions, row security.
 *   - Functions and operators that are not PostgreSQL's own, in defaults, generated columns, CHECK
 *     and EXCLUDE constraints, indexes and domains: they may read the table, and a statement does
 *     not see its own rows.
 *   - PostgreSQL's own functions that use the session or run queries, such as set_config and
 *     lastval.  Of the volatile ones only nextval, clocks and random values are allowed.
 *   - Types: arrays have no array type, box has another delimiter, a composite type may hide a
 *     domain.
 *   - DO UPDATE, which cannot touch a row twice.  DO NOTHING can meet the same key again.
 *   - statement_timestamp() in a default, which would be the same for all rows.
 * sql/functions/base/join.sql looks all this up.  A later change - a trigger, a rule, a column,
 * another table of that name - makes a condition in the statement fail.
 *
 * Such rows are also the same in one transaction as in several, unless they use its time or id: in
 * a default that applies, in a constraint, or by a value such as 'now'. */
#include "host/batch/join.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "base/sql.h"

/* OIDs, which PostgreSQL never changes. */
enum { OID_BYTEA = 17, OID_TEXT = 25, OID_JSON = 114, OID_CHAR = 1042, OID_VARCHAR = 1043 };
enum { OID_DATE = 1082, OID_UUID = 2950, OID_JSONB = 3802 };

/* ---- the statement --------------------------------------------------------------------------- */

/* For statements that the server has parsed already: what stands in front of VALUES, in it the
 * table and the columns; the parameters; and what follows. */
#define NAME "\\s*(?:(?:\"[^\"]*\")+|[\\w$]+)\\s*"
#define NAMES "\\(" NAME "(?:," NAME ")*\\)\\s*"
#define PARAMETER "\\s*\\$\\d+\\s*"
static const char plain_insert[] =
	"^(\\s*INSERT\\s*INTO(" NAME "(?:\\." NAME ")?)(" NAMES ")?)"
	"VALUES\\s*\\((" PARAMETER "(?:," PARAMETER ")*)\\)\\s*"
	"((?:ON\\s*CONFLICT\\s*(?:ON\\s*CONSTRAINT" NAME "|" NAMES ")?DO\\s*NOTHING\\s*)?"
	"(?:RETURNING(?:\\s*\\*\\s*|" NAME "(?:," NAME ")*))?;?\\s*)$";

/* The statements for $1, whose parameters have the types $2; $3 is plain_insert.  The name of the
 * table is looked up here, in the handler's search path. */
static const char joined_sql[] = DB_QUALIFIED
	"SELECT m[1], r.many, m[5], "
	"@.table_uses_sequences(pg_catalog.to_regclass(m[2])), "
	"@.insert_uses_transaction(pg_catalog.to_regclass(m[2]), m[3], pg_catalog.cardinality($2)) "
	"FROM pg_catalog.regexp_match($1, $3, 'i') AS m, "
	"@.joined_rows(pg_catalog.to_regclass(m[2]), m[2], m[4], $2) AS r";

enum { HEAD, ROWS, TAIL, USES_SEQUENCES, USES_TRANSACTION }; /* These are its columns. */

void joined_log_obstacle(const char *reason)
{
	log_event(L_DEBUG, "not_joined", LS("reason", reason),
		LS("next", "see Joined statements in inboxd-handler(7)"));
}

enum rc joined_ask(struct joined *j, struct db_conn *db, const char *sql, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	AUTO(buf) struct buf list = {0};
	uint32_t types[DB_PARAMETERS_MAX];
	size_t n;
	AUTO(free) char *former = j->many;
	j->many = NULL;
	joined_done(j);
	j->asked_ms = clock_ms();
	/* This locks the table, so it keeps its columns until the transaction ends. */
	if (db_prepare(db, sql, types, DB_PARAMETERS_MAX, &n, err) != RC_OK)
		return err->rc;
	if (n == 0 || n > DB_PARAMETERS_MAX)
		return RC_OK;
	for (size_t i = 0; i < n; i++)
		buf_addf(&list, "%c%u", i == 0 ? '{' : ',', types[i]);
	buf_add_byte(&list, '}');
	const struct db_value args[] = {
		{.data = sql}, {.data = buf_str(&list)}, {.data = plain_insert}};
	db_queue_own_limits(db);
	if (db_exec(db, db_sql(db, joined_sql), 3, args, false, &res, err) != RC_OK)
		return err->rc;
	j->is_plain = db_result_text(res, 0, HEAD) != NULL;
	if (db_result_text(res, 0, ROWS) != NULL)
		j->many = xasprintf("%s%s%s", db_result_text(res, 0, HEAD),
			db_result_text(res, 0, ROWS), db_result_text(res, 0, TAIL));
	j->uses_sequences = !bytes_equal(db_result_value(res, 0, USES_SEQUENCES), bytes_str("f"));
	j->is_timeless = j->many != NULL &&
		bytes_equal(db_result_value(res, 0, USES_TRANSACTION), bytes_str("f"));
	if (j->many == NULL)
		joined_log_obstacle(j->is_plain ? "the table or the parameters do not allow it"
						: "the INSERT is not plain");
	/* Otherwise each change of the table would leave prepared statements behind. */
	if (former != NULL && (j->many == NULL || strcmp(former, j->many) != 0))
		db_drop_statements(db);
	buf_add(&j->types, types, n * sizeof *types);
	return RC_OK;
}

void joined_done(struct joined *j)
{
	free(j->many);
	buf_done(&j->types);
	*j = (struct joined){0};
}

bool joined_is_due(const struct joined *j, uint64_t now_ms)
{
	enum { ASK_EVERY_MS = 60000 };
	return j->asked_ms == 0 || (!j->is_timeless && now_ms >= j->asked_ms + ASK_EVERY_MS);
}

/* ---- rows ------------------------------------------------------------------------------------ */

bool join_rows_add(struct join_rows *rows, struct join_row row)
{
	size_t size = rows->size + row.n * sizeof *row.values;
	for (uint32_t i = 0; i < row.n; i++)
		size += row.values[i].size;
	if (size > JOIN_MOST_BYTES)
		return false;
	struct db_value *copy = arena_alloc(&rows->copies, row.n * sizeof *copy);
	for (uint32_t i = 0; i < row.n; i++) {
		copy[i] = row.values[i];
		copy[i].data = arena_copy(&rows->copies, bytes_of(copy[i].data, copy[i].size)).data;
	}
	if (rows->n == rows->cap) {
		rows->cap = 2 * rows->cap + 64;
		rows->items = xrealloc(rows->items, rows->cap * sizeof *rows->items);
	}
	row.values = copy;
	rows->items[rows->n++] = row;
	rows->size = size;
	return true;
}

void join_rows_clear(struct join_rows *rows)
{
	rows->n = rows->size = 0;
	arena_clear(&rows->copies);
}

void join_rows_done(struct join_rows *rows)
{
	free(rows->items);
	arena_done(&rows->copies);
}

/* ---- arrays ---------------------------------------------------------------------------------- */

static const uint32_t *types_of(const struct joined *j)
{
	return (const uint32_t *)(const void *)j->types.data;
}

/* Arrays are sent as text.  The binary form of a string is its text, and that of a bytea can be
 * written in hexadecimal. */
static bool has_text(struct db_value v, uint32_t type)
{
	if (!v.binary || type == OID_BYTEA)
		return true;
	return (type == OID_TEXT || type == OID_JSON || type == OID_CHAR || type == OID_VARCHAR) &&
		memchr(v.data, '\0', v.size) == NULL;
}

bool joined_takes(const struct joined *j, const struct join_row *rows, size_t n)
{
	bool takes = j->many != NULL;
	for (const struct join_row *row = rows; takes && row < rows + n; row++) {
		takes = row->n == j->types.size / sizeof(uint32_t);
		for (uint32_t i = 0; takes && i < row->n; i++)
			takes = has_text(row->values[i], types_of(j)[i]);
	}
	return takes;
}

static bool may_have_time(uint32_t type)
{
	return type >= OID_DATE && type != OID_UUID && type != OID_JSONB;
}

bool joined_is_timeless(const struct joined *j, const struct join_row *row)
{
	bool is_timeless = j->is_timeless && joined_takes(j, row, 1);
	for (uint32_t i = 0; is_timeless && i < row->n; i++)
		is_timeless = !may_have_time(types_of(j)[i]) ||
			!sql_names_present(bytes_of(row->values[i].data, row->values[i].size));
	return is_timeless;
}

/* Adds a value and a comma. */
static void add_element(struct buf *out, struct db_value v, uint32_t type)
{
	const uint8_t *from = v.data;
	if (from == NULL) {
		buf_add_str(out, "NULL,");
		return;
	}
	char *begin = (char *)buf_reserve(out, 2 * v.size + sizeof "\"\\\\x\","), *to = begin;
	*to++ = '"';
	if (v.binary && type == OID_BYTEA) {
		to = hex_write(stpcpy(to, "\\\\x"), bytes_of(from, v.size));
	} else {
		for (size_t i = 0; i < v.size; i++) {
			if (from[i] == '"' || from[i] == '\\')
				*to++ = '\\';
			*to++ = (char)from[i];
		}
	}
	out->size += (size_t)(stpcpy(to, "\",") - begin);
}

enum rc joined_queue(const struct joined *j, struct db_conn *db, const struct join_row *rows,
	size_t n, struct err *err)
{
	AUTO(buf) struct buf texts = {0}; /* of the arrays, each with a NUL */
	struct db_value arrays[DB_PARAMETERS_MAX];
	const size_t n_arrays = j->types.size / sizeof(uint32_t);
	for (size_t i = 0; i < n_arrays; i++) {
		const size_t begin = texts.size;
		buf_add_byte(&texts, '{');
		for (size_t k = 0; k < n; k++)
			add_element(&texts, rows[k].values[i], types_of(j)[i]);
		texts.size--; /* the last comma */
		buf_add_byte(&texts, '}');
		arrays[i] = (struct db_value){.size = texts.size - begin};
		buf_add_byte(&texts, '\0');
	}
	for (size_t i = 0, at = 0; i < n_arrays; at += arrays[i++].size + 1)
		arrays[i].data = texts.data + at;
	return db_queue_plain(db, j->many, n_arrays, arrays, err);
}
