/* SPDX-License-Identifier: MIT */
#include "environment.h"

#include "base/fd.h"
#include "base/json.h"
#include "handlers/common/unfit_values.h"
#include "relay/variables.h"

#include <ctype.h>
#include <search.h>
#include <stdio.h>

enum { MOST_VALUE = 127 << 10 }; /* the kernel allows 128 KiB for name and value */

static void take(struct environment *e, char *take_entry)
{
	if (e->n + 2 > e->room) {
		e->room = 2 * (e->n + 2);
		e->entries = xrealloc(e->entries, e->room * sizeof *e->entries);
	}
	e->entries[e->n++] = take_entry;
	e->entries[e->n] = NULL;
}

static void cut(struct environment *e, size_t n)
{
	while (e->n > n)
		free(e->entries[--e->n]);
	e->entries[n] = NULL;
}

/* The index of the variable with this name, or e->n; a value behind the name is ignored. */
static size_t find(const struct environment *e, const char *name)
{
	size_t n = strcspn(name, "="), i = 0;
	while (i < e->n && (strncmp(e->entries[i], name, n) != 0 || e->entries[i][n] != '='))
		i++;
	return i;
}

static bool has(const struct environment *e, const char *name)
{
	return find(e, name) != e->n;
}

/* Variables that lead to the worker's own session or to secrets, or that each message sets. */
static bool is_private(const char *entry)
{
	static const char *const names[] = {
		"DATABASE_URL=", "CREDENTIALS_DIRECTORY=", "INBOXD_", "TRACEPARENT="};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (strncmp(entry, names[i], strlen(names[i])) == 0)
			return true;
	return variables_is_login(entry);
}

static void add_options(
	struct environment *e, const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value name;
	for (uint32_t i = 0; (name = host->option_name(call, "environment", i)).data != NULL; i++) {
		AUTO(free) char *path = xasprintf("environment/%s", name.data);
		struct inboxd_value value = host->option(call, path);
		take(e, xasprintf("%s=%.*s", name.data, (int)value.size, value.data));
	}
}

const char *environment_generation(void)
{
	const char *text = getenv("INBOXD_GENERATION");
	return text != NULL && text[strspn(text, "0123456789abcdef")] == '\0' ? text : NULL;
}

/* What an adapter needs to know, and to check. */
static void add_protocol(
	struct environment *e, const struct inboxd_host *host, struct inboxd_call *call)
{
	static const char *const texts[] = {"name", "queue", "key", "not_before", "schema"};
	static const char *const flags[] = {
		"outbox", "reply", "checking", "trial", "describe", "ordered"};
	static const char *const numbers[][2] = {
		{"worker", "worker"}, {"workers", "workers"}, {"timeout_ms", "handler_timeout"}};
	AUTO(buf) struct buf json = {0};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		const struct inboxd_value value = host->consumer_text(call, texts[i]);
		buf_addf(&json, "\"%s\": ", texts[i]);
		if (value.data != NULL)
			json_add_string(&json, bytes_of(value.data, value.size));
		buf_add_str(&json, value.data != NULL ? ", " : "null, ");
	}
	for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++)
		buf_addf(&json, "\"%s\": %s, ", flags[i],
			host->consumer_option(call, flags[i]) == 1 ? "true" : "false");
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
		buf_addf(&json, "\"%s\": %lld, ", numbers[i][0],
			(long long)host->consumer_option(call, numbers[i][1]));
	buf_add_str(&json, "\"resend\": true, \"repeatable\": true, ");
	if (environment_generation() != NULL)
		buf_addf(&json, "\"generation\": \"%s\", ", environment_generation());
	const int64_t commits = host->consumer_option(call, "commit");
	buf_addf(&json, "\"commit\": \"%s\", ",
		commits == INBOXD_COMMIT_AT_END         ? "at_end"
			: commits == INBOXD_COMMIT_REAL ? "real"
							: "both");
	take(e,
		xasprintf("INBOXD_CONSUMER={%s\"result\": %s}", buf_str(&json),
			host->option_number(call, "result") == 1 ? "true" : "false"));
	take(e, xasprintf("INBOXD_PROTOCOL=%d", PROTOCOL_NEWEST));
	take(e,
		xasprintf(
			"INBOXD_PROBE=SELECT %spg_catalog.count(*) AS inboxd FROM "
			"pg_catalog.pg_prepared_statements WHERE name OPERATOR(pg_catalog.=) '%s'",
			commits != INBOXD_COMMIT_AT_END ? PROXY_PROBE " OPERATOR(pg_catalog.+) "
							: "",
			relay_operations[0].name));
}

/* Keeps a place for a variable whose value comes with each start. */
static size_t reserve(struct environment *e, const char *name)
{
	if (has(e, name))
		return SIZE_MAX;
	take(e, xasprintf("%s=", name));
	return e->n - 1;
}

static void put(struct environment *e, size_t place, char *take_entry)
{
	free(place != SIZE_MAX ? e->entries[place] : take_entry);
	if (place != SIZE_MAX)
		e->entries[place] = take_entry;
}

void environment_set_urls(struct environment *e, const struct sockets *s)
{
	/* Such a PGSSLMODE is for another server: nobody can verify the port's certificate. */
	const size_t mode = find(e, "PGSSLMODE");
	const bool verifies = s->loopback != NULL && mode != e->n &&
		(strstr(e->entries[mode], "=verify") != NULL || has(e, "PGSSLROOTCERT"));
	AUTO(free) char *url = sockets_url_variable(s);
	AUTO(buf) struct buf own = {0};
	buf_addf(&own, "DATABASE_URL=%s%s%s", e->url_scheme, strchr(url, ':'),
		verifies ? "?sslmode=disable" : "");
	if (e->url_parameters != NULL)
		buf_addf(&own, "%c%s", strchr(buf_str(&own), '?') != NULL ? '&' : '?',
			e->url_parameters);
	put(e, e->url, xstrdup(buf_str(&own)));
	put(e, e->jdbc_url, sockets_jdbc_variable(s));
}

/* If the options name another server, a part of our address would only spoil theirs.  A PGPORT
 * alone names none: it is the default for the program's other connections. */
static void add_address(struct environment *e, const struct inboxd_host *host,
	struct inboxd_call *call, PGconn *conn, const struct sockets *s)
{
	char *own[ADDRESS_VARIABLES];
	const size_t port = find(e, "PGPORT");
	for (size_t i = 0; i < e->n; i++)
		if (variables_is_address(e->entries[i]) && i != port)
			return;
	if (s == NULL) { /* or libpq would find the server of this host, without a transaction */
		take(e, xstrdup("PGHOST=/dev/null/no-database-with-concurrency"));
		return;
	}
	if (port != e->n)
		sockets_listen_on_port(s, strchr(e->entries[port], '=') + 1);
	variables_of_socket(s, conn, own);
	for (size_t i = 0; i < ADDRESS_VARIABLES; i++)
		if (has(e, own[i]))
			free(own[i]);
		else
			take(e, own[i]);
	AUTO(free) char *unused = variables_unused(conn);
	if (unused != NULL) {
		AUTO(free) char *text =
			xasprintf("%s; for another database or user, set PGHOST, PGPORT, PGUSER "
				  "and PGDATABASE together in options.environment",
				unused);
		host->log(call, INBOXD_LOG_WARNING, text);
	}
}

void environment_init(struct environment *e, const struct inboxd_host *host,
	struct inboxd_call *call, PGconn *conn, const struct sockets *s)
{
	*e = (struct environment){.url_scheme = host->option(call, "url_scheme").data,
		.url_parameters = host->option(call, "url_parameters").data};
	add_options(e, host, call);
	add_address(e, host, call, conn, s);
	if (host->option_number(call, "long_running") == 1)
		add_protocol(e, host, call);
	e->url = s != NULL ? reserve(e, "DATABASE_URL") : SIZE_MAX;
	for (char **p = environ; *p != NULL; p++)
		if (!is_private(*p) && !has(e, *p))
			take(e, xstrdup(*p));
	e->jdbc_url = s != NULL && s->loopback != NULL ? reserve(e, "JDBC_DATABASE_URL") : SIZE_MAX;
	e->n_lasting = e->n;
}

void environment_done(struct environment *e)
{
	if (e->entries != NULL)
		cut(e, 0);
	free(e->entries);
	*e = (struct environment){0};
}

/* False: a variable cannot have this value. */
static bool add(struct environment *e, const char *name, struct inboxd_value value)
{
	if (value.data == NULL)
		return true;
	if (value.size > MOST_VALUE || memchr(value.data, '\0', value.size) != NULL)
		return false;
	take(e, xasprintf("%s=%.*s", name, (int)value.size, value.data));
	return true;
}

#define NO_FIT " has a NUL or more than 127 KiB, and does not fit a variable as it came"

static int by_name(const void *a, const void *b)
{
	return bytes_compare(bytes_of(a, strcspn(a, "=")), bytes_of(b, strcspn(b, "=")));
}

static void keep_entry(void *entry)
{
	(void)entry;
}

/* Two headers may become the same variable: the first one counts.  Returns NULL, or why the program
 * does not get this one.  seen: a tree of the entries that headers have made. */
static const char *add_header(
	struct environment *e, void **seen, struct inboxd_value name, struct inboxd_value value)
{
	AUTO(buf) struct buf variable = {0};
	buf_add_str(&variable, "INBOXD_HEADER_");
	for (size_t i = 0; i < name.size; i++) {
		unsigned char c = (unsigned char)name.data[i];
		buf_add_byte(&variable, c < 128 && isalnum(c) ? (uint8_t)toupper(c) : '_');
	}
	const struct environment lasting = {.entries = e->entries, .n = e->n_lasting};
	if (value.data == NULL || has(&lasting, buf_str(&variable)))
		return NULL;
	char *const *first = tfind(buf_str(&variable), seen, by_name);
	if (first == NULL) {
		if (!add(e, buf_str(&variable), value))
			return "INBOXD_HEADER_*: a header" NO_FIT;
		if (tsearch(e->entries[e->n - 1], seen, by_name) == NULL)
			abort(); /* out of memory */
		return NULL;
	}
	if (inboxd_is(value, *first + variable.size + 1))
		return NULL;
	return "INBOXD_HEADER_*: two headers with different values give the same name, and only "
	       "the first one fits";
}

bool environment_set_message(
	struct environment *e, const struct inboxd_host *host, struct inboxd_call *call)
{
	char attempt[16];
	struct inboxd_value name, key = host->key_value(call);
	const char *unfit = NULL;
	void *seen = NULL;
	cut(e, e->n_lasting);
	(void)snprintf(attempt, sizeof attempt, "%u", host->attempt(call) + 1);
	if ((key.data == NULL || !add(e, "INBOXD_KEY", key)) && host->key(call).data != NULL) {
		(void)add(e, "INBOXD_KEY", host->key(call));
		unfit = "INBOXD_KEY: the key" NO_FIT;
	}
	(void)add(e, "INBOXD_IDEMPOTENCY_KEY", host->idempotency_key(call, NULL));
	if (!add(e, "INBOXD_MESSAGE_ID", host->get(call, "message_id")) && unfit == NULL)
		unfit = "INBOXD_MESSAGE_ID: the id" NO_FIT;
	if (!add(e, "INBOXD_ROUTING_KEY", host->get(call, "routing_key")) && unfit == NULL)
		unfit = "INBOXD_ROUTING_KEY: the routing key" NO_FIT;
	(void)add(e, "INBOXD_ATTEMPT", inboxd_text(attempt));
	for (uint32_t i = 0; (name = host->header_name(call, i)).data != NULL; i++) {
		const char *why = add_header(e, &seen, name, host->header_text(call, i));
		unfit = unfit != NULL ? unfit : why;
	}
	tdestroy(seen, keep_entry);
	(void)add(e, "TRACEPARENT", environment_traceparent(host, call));
	return unfit == NULL ||
		unfit_passes(host, call, unfit, "read it from the line of `long_running`");
}

struct inboxd_value environment_traceparent(
	const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value name;
	for (uint32_t i = 0; (name = host->header_name(call, i)).data != NULL; i++)
		if (inboxd_is(name, "traceparent"))
			return host->header_text(call, i);
	return inboxd_null();
}
