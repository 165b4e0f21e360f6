/* SPDX-License-Identifier: MIT */
/* Merges libpq's variables into conninfo, and chooses the variables that init copies. */
#include "ctl/init/variables.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "relay/variables.h"

#include <fnmatch.h>

/* Libraries and child processes read these, so no adapter sees whether they are used. */
#define COMMON_VARIABLES                                                                  \
	"@(PATH|TZ|LANG|LANGUAGE|LC_*|LD_LIBRARY_PATH|LD_PRELOAD|SSL_CERT_*|*_CA_BUNDLE|" \
	"OPENSSL_CONF|@(HTTP|HTTPS|ALL|NO)_PROXY|@(http|https|all|no)_proxy|KRB5*|PG*)"
#define UNFIT_FOR_PROXY \
	"PG@(CHANNELBINDING|REQUIRE*|GSSENCMODE|SSLNEGOTIATION|SSLCERTMODE|MINPROTOCOL*)"
#define NOTE(s, format, ...) buf_addf(&(s)->notes, format "%c", __VA_ARGS__, 0)

void auto_init_variables(struct init_variables *s)
{
	buf_done(&s->conninfo);
	dict_done(&s->variables);
	buf_done(&s->notes);
}

static const char *unless_empty(const char *text)
{
	return text != NULL && text[0] != '\0' ? text : NULL;
}

static const char *inherited(const PQconninfoOption *o)
{
	return o->envvar != NULL ? unless_empty(getenv(o->envvar)) : NULL;
}

static const PQconninfoOption *find(const PQconninfoOption *o, const char *keyword)
{
	while (o->keyword != NULL && strcmp(o->keyword, keyword) != 0)
		o++;
	return o;
}

/* ---- conninfo -------------------------------------------------------------------------------- */

static bool has_settings(const char *url)
{
	return url != NULL &&
		fnmatch("*[?&]@(options|@(statement|lock|idle_*)_timeout)=*", url, FNM_EXTMATCH) ==
		0;
}

/* Returns the value that libpq uses in the worker, with absolute paths, or NULL. */
static char *value_of(const PQconninfoOption *all, const PQconninfoOption *o)
{
	static const char *const files[][2] = {{"sslrootcert", ".postgresql/root.crt"},
		{"sslcert", ".postgresql/postgresql.crt"}, {"sslkey", ".postgresql/postgresql.key"},
		{"sslcrl", ".postgresql/root.crl"}, {"passfile", ".pgpass"}};
	const PQconninfoOption *service = find(all, "service");
	const char *value = unless_empty(o->val);
	/* The application sends its own `options`.  In conninfo they would apply to psql, too. */
	if (strcmp(o->keyword, "options") == 0 && !has_settings(getenv("DATABASE_URL")))
		value = NULL;
	if (value == NULL && o != service && (service->val != NULL || inherited(service) != NULL))
		return NULL; /* The file of services overrides the variables. */
	if (value == NULL && inherited(o) != NULL &&
		(variables_is_login(o->envvar) || strcmp(o->keyword, "passfile") == 0))
		value = inherited(o);
	for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
		if (strcmp(o->keyword, files[i][0]) != 0 || (value != NULL && value[0] == '/'))
			continue;
		AUTO(free) char *base = value != NULL
			? get_current_dir_name()
			: xstrdup(getenv("HOME") != NULL ? getenv("HOME") : "");
		AUTO(free) char *path =
			xasprintf("%s/%s", base, value != NULL ? value : files[i][1]);
		if (access(path, F_OK) == 0)
			return xstrdup(path);
	}
	return value != NULL ? xstrdup(value) : NULL;
}

static void add_parameter(struct buf *out, const char *keyword, const char *value)
{
	const char *quote = strpbrk(value, " \t\r\n\f\v'\\") != NULL ? "'" : "";
	buf_addf(out, "%s%s=%s", out->size != 0 ? " " : "", keyword, quote);
	for (; *value != '\0'; value++)
		buf_addf(out, *value == '\'' || *value == '\\' ? "\\%c" : "%c", *value);
	buf_add_str(out, quote);
}

/* Returns false if the application's own string says the same. */
static bool write_conninfo(struct buf *out, const PQconninfoOption *all)
{
	AUTO(free) char *authority = value_of(all, find(all, "sslrootcert"));
	bool is_changed = false;
	for (const PQconninfoOption *o = all; o->keyword != NULL; o++) {
		AUTO(free) char *value = value_of(all, o);
		is_changed |= value == NULL && o->val != NULL;
		if (value == NULL)
			continue;
		/* `require` would stop verifying if the service could not see the file. */
		const bool verifies = strcmp(o->keyword, "sslmode") == 0 &&
			strcmp(value, "require") == 0 && authority != NULL &&
			access(authority, F_OK) == 0;
		add_parameter(out, o->keyword, verifies ? "verify-ca" : value);
		is_changed |= verifies || o->val == NULL || strcmp(o->val, value) != 0;
	}
	return is_changed;
}

static bool has_other_database(const PQconninfoOption *all)
{
	for (const PQconninfoOption *o = all; o->keyword != NULL; o++)
		if (inherited(o) != NULL && variables_is_address(o->envvar) &&
			unless_empty(o->val) != NULL && strcmp(o->val, inherited(o)) != 0)
			return true;
	return inherited(find(all, "service")) != NULL && find(all, "dbname")->val != NULL;
}

/* ---- variables ------------------------------------------------------------------------------- */

static void copy_variables(struct init_variables *s)
{
	for (char **e = environ; *e != NULL; e++) {
		AUTO(free) char *name = xstrndup(*e, strcspn(*e, "="));
		if (fnmatch(COMMON_VARIABLES, name, FNM_EXTMATCH) != 0 || strchr(*e, '=') == NULL ||
			(variables_is_address(name) && !s->has_other_database))
			continue;
		if (strcmp(name, "PGHOSTADDR") == 0)
			NOTE(s, "Warning: a program cannot have %s. Put its value into PGHOST.",
				name);
		else if (!s->has_other_database &&
			fnmatch(UNFIT_FOR_PROXY, name, FNM_EXTMATCH) == 0)
			NOTE(s,
				"Warning: %s applies only to inboxd's login. Put it into the "
				"application's connection strings for other servers.",
				name);
		else if (!utf8_is_valid(bytes_str(*e)))
			NOTE(s, "Warning: the variable %s is left out, because it is not UTF-8.",
				name);
		else
			dict_add(&s->variables, name, strchr(*e, '=') + 1);
	}
}

static void note_url_parameters(struct init_variables *s, const PQconninfoOption *all)
{
	const char *url = getenv("DATABASE_URL"), *query = url != NULL ? strrchr(url, '?') : NULL;
	AUTO(free) char *copy =
		query != NULL && strchr(query, '@') == NULL ? xstrdup(query + 1) : NULL;
	AUTO(buf) struct buf names = {0};
	for (char *rest = copy; rest != NULL;) {
		char *name = strsep(&rest, "&");
		name[strcspn(name, "=")] = '\0';
		if (name[0] != '\0' && find(all, name)->val == NULL)
			buf_addf(&names, "%s%s", names.size != 0 ? ", " : "", name);
	}
	if (names.size != 0)
		NOTE(s,
			"Warning: inboxd sets DATABASE_URL without your parameters %s. If the "
			"application needs them, set them in its own configuration.",
			buf_str(&names));
}

void init_variables_find(struct init_variables *s, const char *conninfo)
{
	PQconninfoOption *all = conninfo[0] != '\0' ? PQconninfoParse(conninfo, NULL) : NULL;
	if (all == NULL || !write_conninfo(&s->conninfo, all)) {
		buf_clear(&s->conninfo);
		buf_add_str(&s->conninfo, conninfo);
	}
	if (all != NULL) {
		AUTO(free) char *service = value_of(all, find(all, "service"));
		if (service != NULL)
			NOTE(s,
				"The daemon needs PGSERVICEFILE to find the service %s, and any "
				"other PG variables of your login.",
				service);
		note_url_parameters(s, all);
		s->has_other_database = has_other_database(all);
	}
	if (s->has_other_database)
		NOTE(s, "%s",
			"Your PG variables name another database or user than the application's, "
			"so the program keeps them. A crash may repeat what it does there.");
	else
		NOTE(s, "%s",
			"psql and other tools in a task log in by `conninfo`, with its user and "
			"options, unless they name a host.");
	copy_variables(s);
	PQconninfoFree(all);
}
