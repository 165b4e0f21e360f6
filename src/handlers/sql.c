/* SPDX-License-Identifier: MIT */
/* The handler that needs no C: it runs one statement, or several, for each message.  The manual
 * page inboxd-handler(7) describes its options. */
#include <inboxd/handler.h>

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum { MOST_PARAMETERS = 1024 };
/* Bytes of all arrays in one statement; a larger message has a statement of its own. */
enum { MOST_IN_SET = 1 << 20 };

/* How a value becomes a parameter.  While inboxd runs, ALTER TABLE may change a column between the
 * types of FORM_STRING and bytea: they hold characters, or bytes, as they are. */
enum form { FORM_TEXT, FORM_STRING, FORM_BYTEA };

/* With `dedup: own_key`: the first statement has touched no row.  It is no result of an entry. */
enum { KEY_TAKEN = INBOXD_REJECT + 1 };

struct statement {
	const char *text;
	char path[64]; /* of its text in the options */
	struct parameter {
		const char *source;
		enum form form;
	} * parameters;
	uint32_t n; /* sources; once prepared: parameters that it takes */
	int has_own_sources;
	int64_t on_no_rows; /* INBOXD_DONE, INBOXD_RETRY, INBOXD_REJECT or KEY_TAKEN */
	int has_result;     /* its first value is the result of the message */
};

struct text {
	char *data; /* with a NUL behind it */
	size_t size, room;
};

/* One statement for many messages. */
struct set {
	char *text;          /* NULL: each message has its own */
	struct text types;   /* of the parameters, as an array */
	int is_doubtful;     /* ask again before the next use */
	struct text *arrays; /* for each parameter, of the messages not yet queued */
	size_t size;         /* of the messages in them */
};

/* A message to publish after the statements. */
struct publication {
	const char *exchange, *routing_key;
	const char *body;       /* a source */
	struct text properties; /* JSON */
};

struct sql {
	struct publication *publications;
	uint32_t n_publications;
	struct statement *statements; /* n, and behind them `compare` if there is one */
	uint32_t n, n_with_compare;
	uint32_t parameters; /* of all statements together */
	int can_queue;       /* there are only statements, and nobody waits for their results */
	struct inboxd_value *args;
	struct set set;
};

static int is_queued(const struct statement *st)
{
	return st->on_no_rows == INBOXD_DONE && !st->has_result;
}

static void *allocate(size_t n, size_t size)
{
	void *p = calloc(n != 0 ? n : 1, size);
	if (p == NULL)
		abort();
	return p;
}

/* Room for more bytes and a NUL behind the text. */
static char *reserve(struct text *t, size_t size)
{
	if (t->size + size >= t->room) {
		t->room = 2 * (t->size + size) + 64;
		t->data = realloc(t->data, t->room);
		if (t->data == NULL)
			abort();
	}
	return t->data + t->size;
}

static void add_text(struct text *t, const char *text)
{
	size_t size = strlen(text);
	memcpy(reserve(t, size), text, size + 1);
	t->size += size;
}

static void free_set(struct set *set, uint32_t n_arrays)
{
	for (uint32_t i = 0; set->arrays != NULL && i < n_arrays; i++)
		free(set->arrays[i].data);
	free(set->arrays);
	free(set->text);
	free(set->types.data);
}

/* ---- options ------------------------------------------------------------------------- */

#define TEXT_HELP "an SQL statement, such as INSERT INTO orders VALUES ($1)"
#define SOURCES_HELP "the sources of $1, $2, and so on"
#define ON_NO_ROWS_HELP "what it means that a statement touched no row"

/* In the order of INBOXD_DONE, INBOXD_RETRY, INBOXD_REJECT. */
static const char *const outcomes[] = {"done", "retry", "reject", NULL};

/* What one of several says for itself; the rest is that of the options as a whole. */
static const struct inboxd_option own[] = {
	{"statement", INBOXD_STATEMENT, INBOXD_REQUIRED, .help = TEXT_HELP},
	{"parameters", INBOXD_SOURCE, INBOXD_LIST, .help = SOURCES_HELP},
	{"on_no_rows", INBOXD_WORD, .words = outcomes, .help = ON_NO_ROWS_HELP},
	{.name = NULL},
};
static const struct inboxd_option comparison[] = {
	{"statement", INBOXD_STATEMENT, INBOXD_REQUIRED,
		.help = "a query that returns true or false"},
	{"parameters", INBOXD_SOURCE, INBOXD_LIST, .help = SOURCES_HELP},
	{.name = NULL},
};
static const struct inboxd_option publication[] = {
	{"exchange", INBOXD_TEXT, .max = 255, .def = "\"\"",
		.help = "the exchange; \"\" is the default exchange"},
	{"routing_key", INBOXD_TEXT, INBOXD_REQUIRED, .max = 255, .help = "the routing key"},
	{"body", INBOXD_SOURCE, .def = "body", .help = "the source of the body"},
	{"content_type", INBOXD_TEXT, .max = 255, .help = "the property content_type"},
	{"type", INBOXD_TEXT, .max = 255, .help = "the property type"},
	{.name = NULL},
};
static const struct inboxd_option options[] = {
	{"statement", INBOXD_STATEMENT, .help = TEXT_HELP},
	{"statements", INBOXD_OPTIONS, INBOXD_LIST, .options = own,
		.help = "several statements, in this order"},
	{"parameters", INBOXD_SOURCE, INBOXD_LIST, .def = "body", .help = SOURCES_HELP},
	{"on_no_rows", INBOXD_WORD, .words = outcomes, .def = "done", .help = ON_NO_ROWS_HELP},
	{"compare", INBOXD_OPTIONS, .options = comparison,
		.help = "for own_key: whether the row that is there has the same content"},
	{"result", INBOXD_BOOLEAN, .def = "false",
		.help = "the first value that the last statement returns is the message's result"},
	{"publish", INBOXD_OPTIONS, INBOXD_LIST, .options = publication,
		.help = "messages to publish after the commit"},
	{.name = NULL},
};

static int has_own_key(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->consumer_option(call, "dedup") == INBOXD_DEDUP_OWN_KEY;
}

/* The number of rows of the first statement decides.  CALL has none, and the SELECT of a function
 * always has one. */
static int32_t check_own_key(
	const struct inboxd_host *host, struct inboxd_call *call, const char *first)
{
	static const char *const verbs[] = {"INSERT", "UPDATE", "MERGE", "WITH"};
	const char *text = host->option(call, first).data;
	if (host->option_number(call, "result") == 1 && host->option_count(call, "compare") == 0)
		return host->bad_option(call, "result",
			"with `dedup: own_key` it needs compare, whose second column is the result "
			"of a duplicate");
	text += strspn(text, " \t\r\n");
	for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++)
		if (strncasecmp(text, verbs[i], strlen(verbs[i])) == 0)
			return INBOXD_DONE;
	return host->bad_option(call, first,
		"with `dedup: own_key` it must begin with INSERT, UPDATE, MERGE or WITH, and touch "
		"no row for a duplicate");
}

static int32_t check(const struct inboxd_host *host, struct inboxd_call *call)
{
	int has_one = host->option_count(call, "statement") != 0;
	int has_list = host->option_count(call, "statements") != 0;
	if (has_one && has_list)
		return host->bad_option(call, "", "statement and statements exclude each other");
	if (!has_one && !has_list)
		return host->bad_option(
			call, "", "the sql handler needs a statement, or a list of statements");
	if (host->option_count(call, "compare") != 0 && !has_own_key(host, call))
		return host->bad_option(
			call, "compare", "it needs `dedup: own_key` for the consumer");
	if (host->option_count(call, "publish") != 0 && host->consumer_option(call, "outbox") != 1)
		return host->bad_option(
			call, "publish", "the consumer has `outbox: false`: remove one of the two");
	if (has_own_key(host, call))
		return check_own_key(host, call, has_one ? "statement" : "statements/0/statement");
	return INBOXD_DONE;
}

/* prefix: "", "compare/" or "statements/3/". */
static void read_statement(const struct inboxd_host *host, struct inboxd_call *call,
	const char *prefix, struct statement *st)
{
	char path[64], sources[48];
	(void)snprintf(st->path, sizeof st->path, "%sstatement", prefix);
	st->text = host->option(call, st->path).data;
	(void)snprintf(sources, sizeof sources, "%sparameters", prefix);
	st->has_own_sources = host->option_count(call, sources) != 0;
	if (!st->has_own_sources)
		(void)snprintf(sources, sizeof sources, "parameters");
	st->n = host->option_count(call, sources);
	st->parameters = allocate(st->n, sizeof *st->parameters);
	for (uint32_t i = 0; i < st->n; i++) {
		(void)snprintf(path, sizeof path, "%s/%u", sources, (unsigned)i);
		st->parameters[i].source = host->option(call, path).data;
	}
	(void)snprintf(path, sizeof path, "%son_no_rows", prefix);
	st->on_no_rows = host->option_number(call, path);
	if (st->on_no_rows < 0)
		st->on_no_rows = host->option_number(call, "on_no_rows");
}

static const char *publication_option(
	const struct inboxd_host *host, struct inboxd_call *call, uint32_t i, const char *name)
{
	char path[64];
	(void)snprintf(path, sizeof path, "publish/%u/%s", (unsigned)i, name);
	return host->option(call, path).data;
}

static void add_json_member(struct text *t, const char *name, const char *value)
{
	char piece[32];
	if (value == NULL)
		return;
	(void)snprintf(piece, sizeof piece, "%s\"%s\": \"", t->size > 1 ? ", " : "", name);
	add_text(t, piece);
	for (const unsigned char *p = (const unsigned char *)value; *p != '\0'; p++) {
		(void)snprintf(piece, sizeof piece,
			*p < ' ' || *p == '"' || *p == '\\' ? "\\u%04x" : "%c", *p);
		add_text(t, piece);
	}
	add_text(t, "\"");
}

static void read_publications(
	const struct inboxd_host *host, struct inboxd_call *call, struct sql *s)
{
	s->n_publications = host->option_count(call, "publish");
	s->publications = allocate(s->n_publications, sizeof *s->publications);
	for (uint32_t i = 0; i < s->n_publications; i++) {
		struct publication *p = &s->publications[i];
		p->exchange = publication_option(host, call, i, "exchange");
		p->routing_key = publication_option(host, call, i, "routing_key");
		p->body = publication_option(host, call, i, "body");
		add_text(&p->properties, "{");
		add_json_member(&p->properties, "content_type",
			publication_option(host, call, i, "content_type"));
		add_json_member(&p->properties, "type", publication_option(host, call, i, "type"));
		add_text(&p->properties, "}");
	}
}

/* ---- on a connection ----------------------------------------------------------------- */

/* Sources and parameters must agree, but for those that are shared, and the default. */
static int32_t match_parameters(const struct inboxd_host *host, struct inboxd_call *call,
	struct statement *st, uint32_t taken)
{
	char text[200];
	int is_default = st->n == 1 && strcmp(st->parameters[0].source, "body") == 0;
	if (taken == st->n || (taken < st->n && (!st->has_own_sources || is_default))) {
		st->n = taken;
		return INBOXD_DONE;
	}
	if (st->n == 1 && taken > 1) /* also "json:/id, json:/total", which lacks its brackets */
		(void)snprintf(text, sizeof text,
			"the statement takes %u parameters: name their sources, as in parameters: "
			"[json:/id, json:/total]",
			(unsigned)taken);
	else
		(void)snprintf(text, sizeof text,
			"the statement takes %u parameters, %u sources are given", (unsigned)taken,
			(unsigned)st->n);
	return host->bad_option(call, st->path, text);
}

static enum form form_of(uint32_t type)
{
	enum { BYTEA = 17, TEXT = 25, JSON = 114, CHAR = 1042, VARCHAR = 1043 };
	if (type == TEXT || type == JSON || type == CHAR || type == VARCHAR)
		return FORM_STRING;
	return type == BYTEA ? FORM_BYTEA : FORM_TEXT;
}

static int32_t prepare(const struct inboxd_host *host, struct inboxd_call *call,
	struct statement *st, uint32_t types[MOST_PARAMETERS])
{
	uint32_t taken = MOST_PARAMETERS;
	int32_t result = host->prepare(call, st->text, st->path, types, &taken);
	if (result != INBOXD_DONE)
		return result;
	result = match_parameters(host, call, st, taken);
	for (uint32_t i = 0; result == INBOXD_DONE && i < st->n; i++)
		st->parameters[i].form = form_of(types[i]);
	return result;
}

/* ---- in one statement ----------------------------------------------------------------
 *
 *     INSERT INTO t (a, b) VALUES ($1, $2) ON CONFLICT DO NOTHING
 *
 * becomes for a batch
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
 *   - Types: arrays have no array type, box has another delimiter, a composite type may hide a
 *     domain.
 *   - DO UPDATE, which cannot touch a row twice.  DO NOTHING can meet the same key again.
 *   - statement_timestamp() in a default, which is the same for all rows then.  That is accepted.
 * All this is looked up when the session is opened.  A later change - a trigger, a rule, a column,
 * another table of that name - makes a condition in the statement fail.  A batch that failed is run
 * again by handle, and after handle the table is looked up again.
 */

/* For statements that the server has parsed already: what stands in front of VALUES, in it the
 * table; the parameters; and what follows. */
#define NAME "\\s*(?:(?:\"[^\"]*\")+|[\\w$]+)\\s*"
#define NAMES "\\(" NAME "(?:," NAME ")*\\)\\s*"
#define PARAMETER "\\s*\\$\\d+\\s*"
static const char plain_insert[] =
	"^(\\s*INSERT\\s*INTO(" NAME "(?:\\." NAME ")?)(?:" NAMES ")?)"
	"VALUES\\s*\\((" PARAMETER "(?:," PARAMETER ")*)\\)\\s*"
	"((?:ON\\s*CONFLICT\\s*(?:ON\\s*CONSTRAINT" NAME "|" NAMES ")?DO\\s*NOTHING\\s*)?;?\\s*)$";

/* Changes with each ALTER TABLE, and when another table gets the name. */
#define IDENTITY                                                           \
	"pg_catalog.concat(c.oid, ' ', c.xmin, ' ', (SELECT "              \
	"pg_catalog.string_agg(a.xmin::text, ' ' ORDER BY a.attnum) FROM " \
	"pg_catalog.pg_attribute a WHERE a.attrelid = c.oid))"

/* What can change without ALTER TABLE. */
#define STILL_SAFE                                                                  \
	"c.relkind = 'r' AND NOT c.relispartition AND NOT c.relhasrules AND "       \
	"NOT c.relrowsecurity AND NOT EXISTS (SELECT FROM pg_catalog.pg_trigger t " \
	"WHERE t.tgrelid = c.oid AND NOT t.tgisinternal)"

/* The statement for a batch in place of $1, whose parameters have the types $2; $3 is plain_insert.
 * A condition in it fails (division by zero) when the table is no longer what it is now.  There is
 * no row if $1 is not plain or its table not safe, or unless each parameter is there once and its
 * type has an array that can be used.
 *
 * PostgreSQL records no dependency on its own functions, so every recorded one is on a function of
 * others.  A domain over a domain may hide some. */
static const char for_batch[] =
	"WITH plain AS (SELECT m[1] AS head, m[2] AS name, m[3] AS parameters, m[4] AS tail "
	"FROM pg_catalog.regexp_match($1, $3, 'i') AS m), "
	"safe AS (SELECT c.oid, " IDENTITY " AS identity FROM pg_catalog.pg_class c, plain "
	"WHERE c.oid = pg_catalog.to_regclass(plain.name) AND " STILL_SAFE
	"), domains AS (SELECT y.oid, y.typbasetype FROM pg_catalog.pg_attribute a "
	"JOIN pg_catalog.pg_type y ON y.oid = a.atttypid, safe "
	"WHERE a.attrelid = safe.oid AND NOT a.attisdropped AND y.typtype = 'd'), "
	"parts AS (SELECT oid FROM safe UNION ALL SELECT oid FROM domains "
	"UNION ALL SELECT i.indexrelid FROM pg_catalog.pg_index i, safe WHERE i.indrelid = "
	"safe.oid "
	"UNION ALL SELECT d.oid FROM pg_catalog.pg_attrdef d, safe WHERE d.adrelid = safe.oid "
	"UNION ALL SELECT k.oid FROM pg_catalog.pg_constraint k, safe "
	"WHERE k.conrelid = safe.oid AND k.contype IN ('c', 'x') "
	"UNION ALL SELECT k.oid FROM pg_catalog.pg_constraint k JOIN domains ON k.contypid = "
	"domains.oid), "
	"arrays AS (SELECT pg_catalog.string_agg(pg_catalog.format('pg_catalog.unnest($%s::%s)', "
	"p.number, pg_catalog.format_type(y.typarray, -1)), ', ' ORDER BY p.i) AS list "
	"FROM plain, pg_catalog.unnest(pg_catalog.string_to_array(pg_catalog.regexp_replace("
	"plain.parameters, '[^0-9,]', '', 'g'), ',')::pg_catalog.int4[]) "
	"WITH ORDINALITY AS p (number, i) "
	"JOIN pg_catalog.pg_type y ON y.oid = ($2::pg_catalog.oid[])[p.number] "
	"WHERE y.typarray <> 0 AND y.typdelim = ',' AND (y.typtype IN ('b', 'e', 'd') "
	"OR (y.typtype = 'r' AND y.typnamespace = 'pg_catalog'::pg_catalog.regnamespace)) "
	"AND pg_catalog.has_schema_privilege(y.typnamespace, 'USAGE') "
	"HAVING pg_catalog.count(*) = pg_catalog.cardinality($2) "
	"AND pg_catalog.count(DISTINCT p.number) = pg_catalog.cardinality($2)) "
	"SELECT pg_catalog.format('%s SELECT * FROM ROWS FROM (%s) AS u WHERE (SELECT 1 / "
	"pg_catalog.count(*) FROM pg_catalog.pg_class c WHERE c.oid = pg_catalog.to_regclass(%L) "
	"AND %L = %s) = 1 %s', plain.head, arrays.list, plain.name, safe.identity, "
	"$$" IDENTITY " AND " STILL_SAFE "$$, plain.tail) FROM plain, safe, arrays "
	"WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_constraint k "
	"WHERE k.conrelid = safe.oid AND k.confrelid = safe.oid) "
	"AND NOT EXISTS (SELECT FROM parts JOIN pg_catalog.pg_depend d ON d.objid = parts.oid "
	"WHERE d.refclassid IN ('pg_catalog.pg_proc'::pg_catalog.regclass, "
	"'pg_catalog.pg_operator'::pg_catalog.regclass)) "
	"AND NOT EXISTS (SELECT FROM domains JOIN pg_catalog.pg_type b "
	"ON b.oid = domains.typbasetype WHERE b.typtype NOT IN ('b', 'e') OR b.typarray = 0)";

/* The statement for a batch, to be freed; *ret is NULL if there is none. */
static int32_t ask_for_batch(
	const struct inboxd_host *host, struct inboxd_call *call, const struct sql *s, char **ret)
{
	const struct inboxd_value args[] = {inboxd_text(s->statements[0].text),
		inboxd_text(s->set.types.data), inboxd_text(plain_insert)};
	struct inboxd_rows *rows;
	*ret = NULL;
	int32_t result = host->exec(call, for_batch, 3, args, &rows);
	if (result == INBOXD_DONE && host->rows_count(rows) == 1) {
		*ret = strdup(host->rows_value(rows, 0, 0).data);
		if (*ret == NULL)
			abort();
	}
	return result;
}

/* Leaves set->text NULL where the statement or its table is not of the kind. */
static int32_t open_set(const struct inboxd_host *host, struct inboxd_call *call, struct sql *s,
	const uint32_t *types)
{
	const struct statement *st = &s->statements[0];
	struct set *set = &s->set;
	char number[16];
	for (uint32_t i = 0; i < st->n; i++) {
		(void)snprintf(
			number, sizeof number, "%c%u", i == 0 ? '{' : ',', (unsigned)types[i]);
		add_text(&set->types, number);
	}
	add_text(&set->types, "}");
	set->arrays = allocate(st->n, sizeof *set->arrays);
	return ask_for_batch(host, call, s, &set->text);
}

static int32_t open_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	uint32_t types[MOST_PARAMETERS];
	int32_t result = INBOXD_DONE;
	char prefix[32];
	uint32_t several = host->option_count(call, "statements");
	struct sql *s = allocate(1, sizeof *s);
	s->n = several != 0 ? several : 1;
	s->n_with_compare = s->n + (host->option_count(call, "compare") != 0);
	s->statements = allocate(s->n_with_compare, sizeof *s->statements);
	host->set_state(call, s);
	read_publications(host, call, s);
	s->statements[s->n - 1].has_result = host->option_number(call, "result") == 1;
	s->can_queue = s->n_publications == 0;
	for (uint32_t i = 0; i < s->n_with_compare; i++) {
		struct statement *st = &s->statements[i];
		(void)snprintf(prefix, sizeof prefix, "statements/%u/", (unsigned)i);
		read_statement(host, call, i == s->n ? "compare/" : several != 0 ? prefix : "", st);
		if (i == 0 && has_own_key(host, call))
			st->on_no_rows = KEY_TAKEN;
		int32_t this_result = prepare(host, call, st, types);
		if (this_result != INBOXD_DONE)
			result = this_result;
		s->parameters += st->n;
		s->can_queue = s->can_queue && is_queued(st);
	}
	s->args = allocate(s->parameters, sizeof *s->args);
	if (result == INBOXD_DONE && s->n == 1 && s->can_queue && s->parameters != 0)
		result = open_set(host, call, s, types);
	return result;
}

static void close_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct sql *s = host->state(call);
	free_set(&s->set, s->parameters);
	for (uint32_t i = 0; i < s->n_with_compare; i++)
		free(s->statements[i].parameters);
	for (uint32_t i = 0; i < s->n_publications; i++)
		free(s->publications[i].properties.data);
	free(s->publications);
	free(s->statements);
	free(s->args);
	free(s);
}

/* ---- messages ------------------------------------------------------------------------ */

static int has_byte(struct inboxd_value v, char byte)
{
	return v.size != 0 && memchr(v.data, byte, v.size) != NULL;
}

/* The values of all statements' parameters, one behind the other. */
static void take_values(
	const struct inboxd_host *host, struct inboxd_call *call, const struct sql *s)
{
	struct inboxd_value *arg = s->args;
	for (uint32_t i = 0; i < s->n_with_compare; i++) {
		const struct statement *st = &s->statements[i];
		for (uint32_t k = 0; k < st->n; k++) {
			struct inboxd_value v = host->get(call, st->parameters[k].source);
			/* A string that a bytea would read in another way. */
			int is_odd = st->parameters[k].form == FORM_STRING &&
				(has_byte(v, '\\') || has_byte(v, '\0'));
			*arg++ = st->parameters[k].form == FORM_BYTEA || is_odd
				? host->bytea(call, v)
				: v;
		}
	}
}

static int32_t set_result(
	const struct inboxd_host *host, struct inboxd_call *call, struct inboxd_value v)
{
	return v.data != NULL ? host->set_result(call, v.data, v.size, NULL) : INBOXD_DONE;
}

static int32_t run(const struct inboxd_host *host, struct inboxd_call *call,
	const struct statement *st, const struct inboxd_value *args)
{
	struct inboxd_rows *rows;
	char reason[128];
	if (is_queued(st))
		return host->queue(call, st->text, st->n, args);
	int32_t result = host->exec(call, st->text, st->n, args, &rows);
	if (result != INBOXD_DONE)
		return result;
	if (st->on_no_rows == INBOXD_DONE || host->rows_affected(rows) != 0)
		return st->has_result ? set_result(host, call, host->rows_value(rows, 0, 0))
				      : INBOXD_DONE;
	if (st->on_no_rows == KEY_TAKEN)
		return KEY_TAKEN;
	(void)snprintf(reason, sizeof reason, "%s touched no row", st->path);
	return st->on_no_rows == INBOXD_RETRY ? host->retry(call, reason, 0)
					      : host->reject(call, reason);
}

/* The message's own row is there already.  This statement has a younger snapshot than the INSERT,
 * so it also sees a row whose commit the INSERT has waited for. */
static int32_t compare(
	const struct inboxd_host *host, struct inboxd_call *call, const struct sql *s)
{
	const struct statement *st = &s->statements[s->n];
	struct inboxd_rows *rows;
	if (s->n_with_compare == s->n)
		return host->duplicate(call);
	int32_t result = host->exec(call, st->text, st->n, s->args + s->parameters - st->n, &rows);
	if (result != INBOXD_DONE)
		return result;
	struct inboxd_value is_same = host->rows_value(rows, 0, 0);
	if (host->rows_count(rows) != 1 || (!inboxd_is(is_same, "t") && !inboxd_is(is_same, "f")))
		return host->reject(call,
			"the first statement touched no row, and compare did not return one row "
			"with true or false");
	if (inboxd_is(is_same, "f"))
		return host->mismatch(call);
	(void)host->duplicate(call);
	if (!s->statements[s->n - 1].has_result)
		return INBOXD_DONE;
	if (host->rows_columns(rows) < 2)
		return host->reject(
			call, "compare needs a second column: the result of a duplicate");
	return set_result(host, call, host->rows_value(rows, 0, 1));
}

static int32_t publish(
	const struct inboxd_host *host, struct inboxd_call *call, const struct publication *p)
{
	char reason[320];
	struct inboxd_value body = host->get(call, p->body);
	if (body.data != NULL)
		return host->publish(
			call, p->exchange, p->routing_key, body, p->properties.data, NULL);
	(void)snprintf(reason, sizeof reason, "the body to publish is missing: %s", p->body);
	return host->reject(call, host->is_failed(call) ? NULL : reason);
}

/* An element in quotes may hold everything but a NUL. */
static void add_element(struct text *t, struct inboxd_value v, enum form form)
{
	static const char digits[] = "0123456789abcdef";
	add_text(t, t->size == 0 ? "{" : ",");
	if (v.data == NULL) {
		add_text(t, "NULL");
		return;
	}
	add_text(t, form == FORM_BYTEA ? "\"\\\\x" : "\"");
	char *to = reserve(t, 2 * v.size + 1);
	for (const char *p = v.data; p < v.data + v.size; p++) {
		if (form == FORM_BYTEA) {
			*to++ = digits[(unsigned char)*p >> 4];
			*to++ = digits[(unsigned char)*p & 15];
			continue;
		}
		if (*p == '"' || *p == '\\')
			*to++ = '\\';
		*to++ = *p;
	}
	*to++ = '"';
	*to = '\0';
	t->size = (size_t)(to - t->data);
}

static void empty_set(struct sql *s)
{
	for (uint32_t i = 0; i < s->parameters; i++)
		s->set.arrays[i].size = 0;
	s->set.size = 0;
}

static int32_t queue_set(const struct inboxd_host *host, struct inboxd_call *call, struct sql *s)
{
	struct set *set = &s->set;
	struct inboxd_value args[MOST_PARAMETERS];
	if (set->size == 0)
		return INBOXD_DONE;
	for (uint32_t i = 0; i < s->parameters; i++) {
		add_text(&set->arrays[i], "}");
		args[i] = (struct inboxd_value){set->arrays[i].data, set->arrays[i].size};
	}
	empty_set(s);
	return host->queue(call, set->text, s->parameters, args);
}

/* Bytes that a message takes in the arrays.  0: it is too large, or will be refused, and has a
 * statement of its own; then the failure is its own, too. */
static size_t size_in_set(const struct sql *s)
{
	size_t size = 1;
	for (uint32_t i = 0; i < s->parameters; i++) {
		const struct inboxd_value *v = &s->args[i];
		int is_bytea = s->statements[0].parameters[i].form == FORM_BYTEA;
		size += is_bytea ? 2 * v->size : v->size;
		if (!is_bytea && has_byte(*v, '\0'))
			return 0;
	}
	return size <= MOST_IN_SET ? size : 0;
}

/* Runs the statements for one message, or adds it to the arrays of its batch. */
static int32_t handle_one(const struct inboxd_host *host, struct inboxd_call *batch,
	struct inboxd_call *call, struct sql *s)
{
	const struct inboxd_value *args = s->args;
	int32_t result = INBOXD_DONE;
	take_values(host, call, s);
	/* get has refused a value: nothing is written for this message, so that the others of its
	 * batch can commit. */
	if (host->is_failed(call))
		return host->reject(call, NULL);
	if (batch != call && s->set.text != NULL) {
		size_t size = size_in_set(s);
		for (uint32_t i = 0; size != 0 && i < s->parameters; i++)
			add_element(
				&s->set.arrays[i], s->args[i], s->statements[0].parameters[i].form);
		s->set.size += size;
		if (size == 0 || s->set.size >= MOST_IN_SET)
			result = queue_set(host, batch, s);
		if (size != 0)
			return result;
	}
	for (uint32_t i = 0; result == INBOXD_DONE && i < s->n; i++) {
		result = run(host, call, &s->statements[i], args);
		args += s->statements[i].n;
	}
	for (uint32_t i = 0; result == INBOXD_DONE && i < s->n_publications; i++)
		result = publish(host, call, &s->publications[i]);
	return result == KEY_TAKEN ? compare(host, call, s) : result;
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct sql *s = host->state(call);
	s->set.is_doubtful = 1;
	return handle_one(host, call, call, s);
}

/* After a failure, and so after each handle, the table may be another one. */
static int32_t look_again(const struct inboxd_host *host, struct inboxd_call *call, struct sql *s)
{
	uint32_t types[MOST_PARAMETERS];
	char *text;
	int32_t result = ask_for_batch(host, call, s, &text);
	int is_same = text != NULL && strcmp(text, s->set.text) == 0;
	free(text);
	s->set.is_doubtful = 0;
	if (result != INBOXD_DONE || is_same)
		return result;
	free_set(&s->set, s->parameters);
	s->set = (struct set){0};
	result = prepare(host, call, &s->statements[0], types);
	return result == INBOXD_DONE ? open_set(host, call, s, types) : result;
}

static int32_t handle_batch(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct sql *s = host->state(call);
	int32_t result = INBOXD_DONE;
	if (s->set.text != NULL && s->set.is_doubtful)
		result = look_again(host, call, s);
	if (s->set.text != NULL)
		empty_set(s); /* an entry that ended with an error has left something there */
	for (uint32_t i = 0; result == INBOXD_DONE && i < host->batch_size(call); i++) {
		struct inboxd_call *item = host->batch_item(call, i);
		result = handle_one(host, call, item, s);
		/* If all statements are queued, only a refused value fails a message here. */
		if (s->can_queue && result == INBOXD_REJECT && host->is_failed(item))
			result = INBOXD_DONE;
	}
	return result == INBOXD_DONE ? queue_set(host, call, s) : result;
}

INBOXD_HANDLER(.version = "1", .flags = INBOXD_BATCH_IN_ORDER, .check = check, .open = open_session,
	.handle = handle, .handle_batch = handle_batch, .close = close_session, .options = options)
