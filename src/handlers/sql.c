/* SPDX-License-Identifier: MIT */
/* The handler that needs no C: it runs one statement, or several, for each message.  The manual
 * page inboxd-handler(7) describes its options. */
#include <inboxd/handler.h>

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

/* The search path is the user's, so it must not choose the operator. */
#define EQUALS " OPERATOR(pg_catalog.=) "

enum { MOST_PARAMETERS = 1024 };

/* PostgreSQL never changes these OIDs. */
enum { BYTEA = 17, FIRST_USER_TYPE = 16384 };

/* These are no results of an entry.  KEY_TAKEN is for `dedup: own_key`: the first statement has
 * touched no row. */
enum { WAIT = INBOXD_REJECT + 1, KEY_TAKEN };

struct statement {
	const char *text;
	char path[64]; /* of its text in the options */
	const char **sources;
	uint32_t first; /* Its values begin here among those of all statements. */
	uint32_t n;     /* sources; once prepared: parameters that it takes */
	int has_own_sources;
	int64_t on_no_rows; /* INBOXD_DONE, INBOXD_RETRY, INBOXD_REJECT, WAIT or KEY_TAKEN */
	int has_result;     /* its first value is the result of the message */
};

struct text {
	char *data; /* with a NUL behind it */
	size_t size;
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
	struct inboxd_tree *nodes; /* Has a message's values for all parameters. */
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

static void add_text(struct text *t, const char *text)
{
	size_t size = strlen(text);
	t->data = realloc(t->data, t->size + size + 1);
	if (t->data == NULL)
		abort();
	memcpy(t->data + t->size, text, size + 1);
	t->size += size;
}

/* ---- options ------------------------------------------------------------------------- */

#define TEXT_HELP "an SQL statement, such as INSERT INTO orders VALUES ($1)"
#define SOURCES_HELP "the sources of $1, $2, and so on"
#define ON_NO_ROWS_HELP "the outcome if a statement affects no row"

/* In the order of INBOXD_DONE, INBOXD_RETRY, INBOXD_REJECT and WAIT. */
static const char *const outcomes[] = {"done", "retry", "reject", "wait", NULL};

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
	{"delay", INBOXD_DURATION, .max = UINT64_C(3650) * 86400000,
		.help = "how long after the work the message is published"},
	{"mandatory", INBOXD_BOOLEAN, .help = "false: the message needs no subscriber"},
	{.name = NULL},
};
static const struct inboxd_option options[] = {
	{"statement", INBOXD_STATEMENT, .help = TEXT_HELP},
	{"statements", INBOXD_OPTIONS, INBOXD_LIST, .options = own,
		.help = "several statements, in this order"},
	{"parameters", INBOXD_SOURCE, INBOXD_LIST, .def = "body", .help = SOURCES_HELP},
	{"on_no_rows", INBOXD_WORD, .words = outcomes, .def = "done", .help = ON_NO_ROWS_HELP},
	{"typed", INBOXD_BOOLEAN, .help = "has no effect, and can only be true"},
	{"compare", INBOXD_OPTIONS, .options = comparison,
		.help = "for own_key: whether the existing row has the same content"},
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

static int has_wait(const struct inboxd_host *host, struct inboxd_call *call)
{
	char path[64];
	int has = host->option_number(call, "on_no_rows") == WAIT;
	for (uint32_t i = 0; i < host->option_count(call, "statements"); i++) {
		(void)snprintf(path, sizeof path, "statements/%u/on_no_rows", (unsigned)i);
		has |= host->option_number(call, path) == WAIT;
	}
	return has;
}

static int32_t check(const struct inboxd_host *host, struct inboxd_call *call)
{
	int has_one = host->option_count(call, "statement") != 0;
	int has_list = host->option_count(call, "statements") != 0;
	if (host->option_number(call, "typed") == 0)
		return host->bad_option(call, "typed",
			"values are always converted for their parameters: remove this option. To "
			"store a string that contains JSON as JSON, end its pointer with ~, or "
			"write "
			"$1::text::jsonb");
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
	if (has_wait(host, call) && host->consumer_option(call, "debounce") == 1)
		return host->bad_option(call, "",
			"a debounced message cannot wait, because it would run after newer ones: "
			"write `on_no_rows: retry`");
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
	st->sources = allocate(st->n, sizeof *st->sources);
	for (uint32_t i = 0; i < st->n; i++) {
		(void)snprintf(path, sizeof path, "%s/%u", sources, (unsigned)i);
		st->sources[i] = host->option(call, path).data;
	}
	(void)snprintf(path, sizeof path, "%son_no_rows", prefix);
	st->on_no_rows = strcmp(prefix, "compare/") != 0 ? host->option_number(call, path) : -1;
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

static void add_json_member(const struct inboxd_host *host, struct inboxd_call *call,
	struct text *t, const char *name, const char *value)
{
	const struct inboxd_tree string = {.text = inboxd_text(value), .kind = INBOXD_IS_STRING};
	const char *json = value != NULL ? host->json_text(call, &string).data : NULL;
	char head[32];
	if (json == NULL)
		return;
	(void)snprintf(head, sizeof head, "%s\"%s\": ", t->size > 1 ? ", " : "", name);
	add_text(t, head);
	add_text(t, json);
}

static void add_delay(const struct inboxd_host *host, struct inboxd_call *call, uint32_t i,
	struct text *properties)
{
	char text[64];
	(void)snprintf(text, sizeof text, "publish/%u/delay", (unsigned)i);
	const long long ms = host->option_number(call, text);
	(void)snprintf(text, sizeof text, "%lld.%03lld seconds", ms / 1000, ms % 1000);
	add_json_member(host, call, properties, "delay", ms > 0 ? text : NULL);
}

static void add_mandatory(const struct inboxd_host *host, struct inboxd_call *call, uint32_t i,
	struct text *properties)
{
	char path[64];
	(void)snprintf(path, sizeof path, "publish/%u/mandatory", (unsigned)i);
	const int64_t value = host->option_number(call, path);
	if (value < 0)
		return;
	add_text(properties, properties->size > 1 ? ", " : "");
	add_text(properties, value == 1 ? "\"mandatory\": true" : "\"mandatory\": false");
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
		add_json_member(host, call, &p->properties, "content_type",
			publication_option(host, call, i, "content_type"));
		add_json_member(host, call, &p->properties, "type",
			publication_option(host, call, i, "type"));
		add_delay(host, call, i, &p->properties);
		add_mandatory(host, call, i, &p->properties);
		add_text(&p->properties, "}");
	}
}

/* ---- on a connection ----------------------------------------------------------------- */

/* Sources and parameters must agree, but for those that are shared, and the default. */
static int32_t match_parameters(const struct inboxd_host *host, struct inboxd_call *call,
	struct statement *st, uint32_t taken)
{
	char text[200];
	int is_default = st->n == 1 && strcmp(st->sources[0], "body") == 0;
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

/* Only a bytea, or a domain over it, can hold the body as it was sent. */
static int32_t choose_body(const struct inboxd_host *host, struct inboxd_call *call,
	const char **source, uint32_t type)
{
	static const char query[] =
		"WITH RECURSIVE part (id) AS (SELECT $1::pg_catalog.oid UNION "
		"SELECT typbasetype FROM part JOIN pg_catalog.pg_type ON oid" EQUALS "id) "
		"SELECT FROM part WHERE id" EQUALS "'17'";
	struct inboxd_rows *rows = NULL;
	char number[16];
	if (type == BYTEA ||
		(strcmp(*source, "body") != 0 && strcmp(*source, "required:body") != 0))
		return INBOXD_DONE;
	(void)snprintf(number, sizeof number, "%u", (unsigned)type);
	const struct inboxd_value arg = inboxd_text(number);
	const int32_t result =
		type >= FIRST_USER_TYPE ? host->exec(call, query, 1, &arg, &rows) : INBOXD_DONE;
	if (host->rows_count(rows) == 0)
		*source = "decoded_body";
	return result;
}

static int32_t prepare(
	const struct inboxd_host *host, struct inboxd_call *call, struct statement *st)
{
	uint32_t types[MOST_PARAMETERS], taken = MOST_PARAMETERS;
	int32_t result = host->prepare(call, st->text, st->path, types, &taken);
	if (result != INBOXD_DONE)
		return result;
	if (taken > MOST_PARAMETERS)
		return host->bad_option(call, st->path, "it has more than 1024 parameters");
	result = match_parameters(host, call, st, taken);
	for (uint32_t i = 0; result == INBOXD_DONE && i < st->n; i++)
		result = choose_body(host, call, &st->sources[i], types[i]);
	return result;
}

static int32_t open_session(const struct inboxd_host *host, struct inboxd_call *call)
{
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
		int32_t this_result = prepare(host, call, st);
		if (this_result != INBOXD_DONE)
			result = this_result;
		st->first = s->parameters;
		s->parameters += st->n;
		s->can_queue = s->can_queue && is_queued(st);
	}
	s->nodes = allocate(s->parameters, sizeof *s->nodes);
	return result;
}

static void close_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct sql *s = host->state(call);
	for (uint32_t i = 0; i < s->n_with_compare; i++)
		free(s->statements[i].sources);
	for (uint32_t i = 0; i < s->n_publications; i++)
		free(s->publications[i].properties.data);
	free(s->publications);
	free(s->statements);
	free(s->nodes);
	free(s);
}

/* ---- messages ------------------------------------------------------------------------ */

/* The values of all statements' parameters, one behind the other. */
static void take_values(
	const struct inboxd_host *host, struct inboxd_call *call, const struct sql *s)
{
	for (uint32_t i = 0; i < s->n_with_compare; i++) {
		const struct statement *st = &s->statements[i];
		for (uint32_t k = 0; k < st->n; k++)
			s->nodes[st->first + k] = *host->get_node(call, st->sources[k]);
	}
}

static int32_t set_result(
	const struct inboxd_host *host, struct inboxd_call *call, struct inboxd_value v)
{
	return v.data != NULL ? host->set_result(call, v.data, v.size, NULL) : INBOXD_DONE;
}

static int32_t run(const struct inboxd_host *host, struct inboxd_call *call, const struct sql *s,
	const struct statement *st)
{
	struct inboxd_rows *rows;
	struct inboxd_reading ignored;
	char reason[128];
	if (is_queued(st))
		return host->execute(
			call, st->text, st->n, s->nodes + st->first, INBOXD_QUEUE, &ignored);
	int32_t result = host->exec_values(call, st->text, st->n, s->nodes + st->first, &rows);
	if (result != INBOXD_DONE)
		return result;
	if (st->on_no_rows == INBOXD_DONE || host->rows_affected(rows) != 0)
		return st->has_result ? set_result(host, call, host->rows_value(rows, 0, 0))
				      : INBOXD_DONE;
	if (st->on_no_rows == KEY_TAKEN)
		return KEY_TAKEN;
	if (st->on_no_rows == WAIT)
		return host->wait(call, NULL);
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
	int32_t result = host->exec_values(call, st->text, st->n, s->nodes + st->first, &rows);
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

/* A body that is passed on as it came needs its label, too. */
static int32_t publish_labelled(const struct inboxd_host *host, struct inboxd_call *call,
	const struct publication *p, struct inboxd_value body)
{
	const char *compression = host->body_label(call, "compression").data;
	const char *charset = host->body_label(call, "charset").data;
	struct text properties = {0};
	char label[128];
	(void)snprintf(label, sizeof label, "%s%s%s", compression != NULL ? compression : "",
		compression != NULL && charset != NULL ? ", " : "", charset != NULL ? charset : "");
	add_text(&properties, p->properties.data);
	properties.size--; /* its closing brace */
	add_json_member(
		host, call, &properties, "content_encoding", label[0] != '\0' ? label : NULL);
	add_text(&properties, "}");
	int32_t result =
		host->publish(call, p->exchange, p->routing_key, body, properties.data, NULL);
	free(properties.data);
	return result;
}

static int32_t publish(
	const struct inboxd_host *host, struct inboxd_call *call, const struct publication *p)
{
	char reason[320];
	struct inboxd_value body = host->get(call, p->body);
	if (body.data != NULL && strcmp(p->body, "body") == 0)
		return publish_labelled(host, call, p, body);
	if (body.data != NULL)
		return host->publish(
			call, p->exchange, p->routing_key, body, p->properties.data, NULL);
	(void)snprintf(reason, sizeof reason, "the body to publish is missing: %s", p->body);
	return host->reject(call, host->is_failed(call) ? NULL : reason);
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct sql *s = host->state(call);
	int32_t result = INBOXD_DONE;
	take_values(host, call, s);
	/* get has refused a value: nothing is written for this message, so that the others of its
	 * batch can commit. */
	if (host->is_failed(call))
		return host->reject(call, NULL);
	for (uint32_t i = 0; result == INBOXD_DONE && i < s->n; i++)
		result = run(host, call, s, &s->statements[i]);
	for (uint32_t i = 0; result == INBOXD_DONE && i < s->n_publications; i++)
		result = publish(host, call, &s->publications[i]);
	return result == KEY_TAKEN ? compare(host, call, s) : result;
}

static int32_t handle_batch(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct sql *s = host->state(call);
	int32_t result = INBOXD_DONE;
	for (uint32_t i = 0; result == INBOXD_DONE && i < host->batch_size(call); i++) {
		struct inboxd_call *item = host->batch_item(call, i);
		result = handle(host, item);
		/* If all statements are queued, only a refused value fails a message here. */
		if (s->can_queue && result == INBOXD_REJECT && host->is_failed(item))
			result = INBOXD_DONE;
	}
	return result;
}

INBOXD_HANDLER(.version = "1",
	.flags = INBOXD_BATCH_IN_ORDER | INBOXD_BATCH_IF_ASKED | INBOXD_USER_FORMS |
		INBOXD_JOIN_INSERTS,
	.check = check, .open = open_session, .handle = handle, .handle_batch = handle_batch,
	.close = close_session, .options = options)
