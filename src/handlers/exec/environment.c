/* SPDX-License-Identifier: MIT */
#include "environment.h"

#include "session.h"

#include "base/fd.h"

#include <ctype.h>
#include <stdio.h>

enum { MOST_VALUE = 32 << 10 }; /* the kernel allows 128 KiB for name and value */

static void take(struct environment *e, char *take_entry)
{
	e->entries = xrealloc(e->entries, (e->n + 2) * sizeof *e->entries);
	e->entries[e->n++] = take_entry;
	e->entries[e->n] = NULL;
}

static void cut(struct environment *e, size_t n)
{
	while (e->n > n)
		free(e->entries[--e->n]);
	e->entries[n] = NULL;
}

/* Whether there is a variable with this name; a value behind the name is ignored. */
static bool has(const struct environment *e, const char *name)
{
	size_t n = strcspn(name, "=");
	for (size_t i = 0; i < e->n; i++)
		if (strncmp(e->entries[i], name, n) == 0 && e->entries[i][n] == '=')
			return true;
	return false;
}

/* Variables that lead to the worker's own session or to secrets, or that each message sets. */
static bool is_private(const char *entry)
{
	static const char *const names[] = {
		"PG", "DATABASE_URL=", "CREDENTIALS_DIRECTORY=", "INBOXD_", "TRACEPARENT="};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (strncmp(entry, names[i], strlen(names[i])) == 0)
			return true;
	return false;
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

void environment_init(struct environment *e, const struct inboxd_host *host,
	struct inboxd_call *call, PGconn *conn, const char *directory)
{
	*e = (struct environment){0};
	take(e, xasprintf("PGHOST=%s", directory));
	take(e, xstrdup("PGPORT=" SESSION_PORT));
	take(e, xasprintf("PGUSER=%s", PQuser(conn)));
	take(e, xasprintf("PGDATABASE=%s", PQdb(conn)));
	add_options(e, host, call);
	if (!has(e, "DATABASE_URL"))
		take(e, session_url_variable(conn, directory));
	for (char **p = environ; *p != NULL; p++)
		if (!is_private(*p) && !has(e, *p))
			take(e, xstrdup(*p));
	e->n_lasting = e->n;
}

void environment_done(struct environment *e)
{
	if (e->entries != NULL)
		cut(e, 0);
	free(e->entries);
	*e = (struct environment){0};
}

static void add(struct environment *e, const char *name, struct inboxd_value value)
{
	if (value.data == NULL || value.size > MOST_VALUE ||
		memchr(value.data, '\0', value.size) != NULL)
		return;
	take(e, xasprintf("%s=%.*s", name, (int)value.size, value.data));
}

/* Two headers may become the same variable: the first one counts. */
static void add_header(struct environment *e, struct inboxd_value name, struct inboxd_value value)
{
	AUTO(buf) struct buf variable = {0};
	buf_add_str(&variable, "INBOXD_HEADER_");
	for (size_t i = 0; i < name.size; i++) {
		unsigned char c = (unsigned char)name.data[i];
		buf_add_byte(&variable, c < 128 && isalnum(c) ? (uint8_t)toupper(c) : '_');
	}
	if (!has(e, buf_str(&variable)))
		add(e, buf_str(&variable), value);
}

void environment_set_message(
	struct environment *e, const struct inboxd_host *host, struct inboxd_call *call)
{
	char attempt[16];
	struct inboxd_value name;
	cut(e, e->n_lasting);
	(void)snprintf(attempt, sizeof attempt, "%u", host->attempt(call) + 1);
	add(e, "INBOXD_KEY", host->key(call));
	add(e, "INBOXD_IDEMPOTENCY_KEY", host->idempotency_key(call, NULL));
	add(e, "INBOXD_MESSAGE_ID", host->get(call, "message_id"));
	add(e, "INBOXD_ROUTING_KEY", host->get(call, "routing_key"));
	add(e, "INBOXD_ATTEMPT", inboxd_text(attempt));
	for (uint32_t i = 0; (name = host->header_name(call, i)).data != NULL; i++)
		add_header(e, name, host->header_text(call, i));
	add(e, "TRACEPARENT", environment_traceparent(host, call));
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
