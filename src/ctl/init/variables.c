/* SPDX-License-Identifier: MIT */
/* Merges libpq's variables into conninfo, and chooses the variables that init copies. */
#include "ctl/init/variables.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "ctl/init/description.h"
#include "relay/variables.h"

#include <fnmatch.h>

/* These belong to the user's shell, terminal or login, or inboxd sets them. */
#define NOT_THE_WORKERS                                                                           \
	"@(_|PWD|OLDPWD|SHLVL|SHELL|PS[0-4]|PROMPT_COMMAND|BASH_FUNC_*|HIST@(FILE|SIZE|CONTROL)|" \
	"TERM|TERM_@(PROGRAM*|SESSION_ID)|COLORTERM|COLUMNS|LINES|LS_COLORS|LESS@(OPEN|CLOSE)|"   \
	"TMUX*|"                                                                                  \
	"STY|DISPLAY|WAYLAND_DISPLAY|XAUTHORITY|HOME|USER|LOGNAME|MAIL|HOSTNAME|TMPDIR|"          \
	"SSH_@(AUTH_SOCK|AGENT_PID|CLIENT|CONNECTION|TTY)|SUDO_@(USER|UID|GID|COMMAND)|"          \
	"XDG_@(SESSION_*|RUNTIME_DIR|SEAT|VTNR)|DBUS_SESSION_BUS_ADDRESS|INVOCATION_ID|"          \
	"JOURNAL_STREAM|NOTIFY_SOCKET|INBOXD_*|DATABASE_URL)"
/* In a URL, these parameters say where and how to log in.  The others belong to the application. */
#define OF_LOGIN                                                                              \
	"@(host|hostaddr|port|dbname|user|password|passfile|service|ssl*|gss*|krb*|require*|" \
	"channel_binding|target_session_attrs|load_balance_hosts|*_protocol_version|replication)"
#define UNFIT_FOR_PROXY \
	"PG@(CHANNELBINDING|REQUIRE*|GSSENCMODE|SSLNEGOTIATION|SSLCERTMODE|MINPROTOCOL*)"

void auto_init_variables(struct init_variables *s)
{
	buf_done(&s->conninfo);
	dict_done(&s->variables);
	free(s->url_scheme);
	free(s->url_parameters);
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

/* Returns the value that libpq uses in the worker, with absolute paths, or NULL. */
static char *value_of(const PQconninfoOption *all, const PQconninfoOption *o)
{
	static const char *const files[][2] = {{"sslrootcert", ".postgresql/root.crt"},
		{"sslcert", ".postgresql/postgresql.crt"}, {"sslkey", ".postgresql/postgresql.key"},
		{"sslcrl", ".postgresql/root.crl"}, {"passfile", ".pgpass"}};
	const PQconninfoOption *service = find(all, "service");
	const char *value = unless_empty(o->val);
	/* The application sends its own `options`.  In conninfo they would apply to psql, too. */
	if (strcmp(o->keyword, "options") == 0)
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

static enum rc copy_variables(struct init_variables *s, struct err *err)
{
	for (char **e = environ; *e != NULL; e++) {
		AUTO(free) char *name = xstrndup(*e, strcspn(*e, "="));
		if (fnmatch(NOT_THE_WORKERS, name, FNM_EXTMATCH) == 0 || strchr(*e, '=') == NULL ||
			(variables_is_address(name) && strcmp(name, "PGPORT") != 0 &&
				!s->has_other_database))
			continue;
		if (strcmp(name, "PGHOSTADDR") == 0)
			return err_set(err, RC_FATAL,
				"a program cannot have PGHOSTADDR: put its value into PGHOST");
		if (!s->has_other_database && fnmatch(UNFIT_FOR_PROXY, name, FNM_EXTMATCH) == 0)
			return err_set(err, RC_FATAL,
				"%s would also apply to the program's connections to inboxd: unset "
				"it, "
				"and put it into the application's connection strings",
				name);
		if (!utf8_is_valid(bytes_str(*e)))
			return err_set(err, RC_FATAL,
				"the variable %s is not UTF-8: unset it here, and give it to the "
				"daemon",
				name);
		dict_add(&s->variables, name, strchr(*e, '=') + 1);
	}
	return RC_OK;
}

static void copy_form_of_url(struct init_variables *s, const char *url)
{
	AUTO(buf) struct buf kept = {0};
	const char *query = strchr(url, '?');
	AUTO(free) char *copy = query != NULL ? xstrdup(query + 1) : NULL;
	for (char *rest = copy; rest != NULL;) {
		const char *parameter = strsep(&rest, "&");
		AUTO(free) char *name = xstrndup(parameter, strcspn(parameter, "="));
		if (name[0] != '\0' && fnmatch(OF_LOGIN, name, FNM_EXTMATCH) != 0)
			buf_addf(&kept, "%s%s", kept.size != 0 ? "&" : "", parameter);
	}
	if (kept.size != 0)
		s->url_parameters = xstrdup(buf_str(&kept));
	if (strstr(url, "://") != NULL && !bytes_match(bytes_str(url), "postgresql://*"))
		s->url_scheme = xstrndup(url, strcspn(url, ":"));
}

/* The worker's command line, or a file that it reads, may have set variables. */
static void set_variables(struct json application)
{
	for (struct json_each e = description_each(application, "/variables");
		e.is_object && json_each_next(&e);) {
		AUTO(free) char *name = json_new_text(&(struct json){JSON_STRING, e.name});
		AUTO(free) char *value = json_new_text(&e.value);
		(void)setenv(name, value, 1);
	}
}

enum rc init_variables_find(struct init_variables *s, struct json application, struct err *err)
{
	AUTO(free) char *conninfo = description_text(application, "/database");
	set_variables(application);
	const bool has_address =
		conninfo[0] != '\0' || getenv("PGHOST") != NULL || getenv("PGDATABASE") != NULL;
	PQconninfoOption *all = has_address ? PQconninfoParse(conninfo, NULL) : NULL;
	if (all == NULL || !write_conninfo(&s->conninfo, all)) {
		buf_clear(&s->conninfo);
		buf_add_str(&s->conninfo, conninfo);
	}
	if (all != NULL) {
		AUTO(free) char *service = value_of(all, find(all, "service"));
		s->has_service = service != NULL;
		s->has_other_database = has_other_database(all);
	}
	PQconninfoFree(all);
	const char *url = getenv("DATABASE_URL");
	if (url != NULL)
		copy_form_of_url(s, url);
	return copy_variables(s, err);
}
