/* SPDX-License-Identifier: MIT */
/* Explains why libpq cannot parse a conninfo.  libpq's own error text may quote a password. */
#include "db/internal.h"

#include "base/fd.h"
#include "base/nearest.h"
#include "config/mask.h"
#include "config/uri_query.h"

#include <strings.h>

#define BLANKS " \t\n\r\f\v"

/* Lists connection parameters of other drivers.  Their names are safe to print after a password. */
static const struct {
	const char *name, *hint;
} foreign_names[] = {
	{"schema", "remove it; for the handler's tables set search_path in \"options\""},
	{"currentSchema", "remove it; for the handler's tables set search_path in \"options\""},
	{"search_path", "put it into \"options\", as -c search_path=NAME"},
	{"pgbouncer", "remove it; inboxd notices a pooler by itself"},
	{"connection_limit", "remove it; each worker has one connection"},
	{"pool_timeout", "remove it; each worker has one connection"},
	{"database", "write \"dbname\""},
	{"username", "write \"user\""},
	{"ssl", "write \"sslmode\""},
};

static bool is_readable(const char *conninfo)
{
	PQconninfoOption *options = PQconninfoParse(conninfo, NULL);
	const bool is = options != NULL;
	PQconninfoFree(options);
	return is;
}

/* Takes NAME=VALUE from *rest, with libpq's rules for a URI's query or for keywords.  Returns the
 * name; it is empty if the text has another form, or no value. */
static struct bytes take_pair(const char **rest, bool is_uri)
{
	const char *blanks = is_uri ? "" : BLANKS, *name = *rest + strspn(*rest, blanks);
	const size_t size = strcspn(name, is_uri ? "=&" : "=" BLANKS);
	const char *p = name + size + strspn(name + size, blanks);
	if (*p != '=' || p[1] == '=' || p[1] == '\0')
		return bytes_str("");
	p += 1 + strspn(p + 1, blanks);
	const bool is_quoted = !is_uri && *p == '\'';
	const char *ends = is_uri ? "&" : is_quoted ? "'" : BLANKS;
	for (p += is_quoted; strchr(ends, *p) == NULL; p++)
		p += !is_uri && *p == '\\' && p[1] != '\0';
	*rest = p + (*p != '\0');
	return bytes_of(name, size);
}

static void add_hint(const char *name, struct buf *out)
{
	PQconninfoOption *options = PQconninfoParse("", NULL);
	size_t n = 0;
	while (options != NULL && options[n].keyword != NULL)
		n++;
	AUTO(free) const char **names = xcalloc(n + 1, sizeof names[0]);
	for (size_t i = 0; i < n; i++)
		names[i] = options[i].keyword;
	const char *near = nearest_name(bytes_str(name), names, n);
	if (near != NULL)
		buf_addf(out, "did you mean \"%s\"?", near);
	else
		buf_add_str(out, "remove it; only libpq's parameters are allowed");
	PQconninfoFree(options);
}

static void describe_unknown(const char *name, bool is_uri, bool follows_secret, struct buf *out)
{
	const char *what = is_uri ? "parameter" : "keyword", *hint = NULL;
	for (size_t i = 0; i < sizeof foreign_names / sizeof foreign_names[0]; i++)
		if (strcasecmp(name, foreign_names[i].name) == 0)
			hint = foreign_names[i].hint;
	if (hint == NULL && follows_secret) {
		buf_addf(out,
			"has an unknown %s after a password\n"
			"it may be a part of the password: %s; to see its name, put the password "
			"last",
			what, is_uri ? "write & as %26" : "put the password in single quotes");
		return;
	}
	buf_addf(out, "has the unknown %s \"%s\"\n%s", what, name, hint != NULL ? hint : "");
	if (hint == NULL)
		add_hint(name, out);
}

/* Appends an explanation of the first unknown keyword, if the conninfo has one. */
static void find_unknown(const char *conninfo, struct buf *out)
{
	const bool is_uri = strncmp(conninfo, "postgresql://", 13) == 0 ||
		strncmp(conninfo, "postgres://", 11) == 0;
	const char *rest = is_uri ? uri_query_find(conninfo) : conninfo;
	bool follows_secret = false;
	if (rest == NULL)
		return;
	for (rest += is_uri;;) {
		const char *begin = rest;
		const struct bytes word = take_pair(&rest, is_uri);
		if (!uri_query_is_word(word))
			return;
		AUTO(free) char *name = xstrndup((const char *)word.data, word.size);
		AUTO(free) char *alone = xasprintf("%s=''", name);
		/* libpq accepts ssl=true in a URI, for compatibility with JDBC. */
		if (!is_readable(alone) && !(is_uri && strncmp(begin, "ssl=true", 8) == 0)) {
			describe_unknown(name, is_uri, follows_secret, out);
			return;
		}
		follows_secret = follows_secret || mask_is_secret_name(name);
	}
}

enum rc db_check_conninfo(const struct config_database *database, struct err *err)
{
	AUTO(buf) struct buf why = {0};
	if (is_readable(database->conninfo))
		return RC_OK;
	find_unknown(database->conninfo, &why);
	return err_set(err, RC_FATAL, "conninfo of database \"%s\" %s", database->name,
		why.size != 0
			? buf_str(&why)
			: "is neither key=value pairs nor a postgresql:// URI that libpq can read");
}
