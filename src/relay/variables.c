/* SPDX-License-Identifier: MIT */
/* Lists libpq's variables by their purpose. */
#include "relay/variables.h"

#include "base/fd.h"

void variables_of_socket(const struct sockets *s, PGconn *conn, char *ret[ADDRESS_VARIABLES])
{
	ret[0] = xasprintf("PGHOST=%s", s->directory);
	ret[1] = xstrdup("PGPORT=" SOCKETS_PORT);
	ret[2] = xasprintf("PGUSER=%s", PQuser(conn));
	ret[3] = xasprintf("PGDATABASE=%s", PQdb(conn));
}

static bool is_among(const char *name, const char *const *patterns)
{
	while (*patterns != NULL && !bytes_match(bytes_of(name, strcspn(name, "=")), *patterns))
		patterns++;
	return *patterns != NULL;
}

bool variables_is_address(const char *name)
{
	static const char *const names[] = {
		"PGHOST", "PGHOSTADDR", "PGPORT", "PGUSER", "PGDATABASE", "PGSERVICE", NULL};
	return is_among(name, names);
}

bool variables_is_login(const char *name)
{
	static const char *const names[] = {"PGPASSWORD", "PGOPTIONS", "PGSSL*", "PGREQUIRE*",
		"PGCHANNELBINDING", "PGGSS*", "PGKRBSRVNAME", "PGTARGETSESSIONATTRS",
		"PGMINPROTOCOLVERSION", NULL};
	return variables_is_address(name) || is_among(name, names);
}

char *variables_unused(PGconn *conn)
{
	AUTO(buf) struct buf names = {0};
	PQconninfoOption *options = PQconninfo(conn);
	for (const PQconninfoOption *o = options; o != NULL && o->keyword != NULL; o++) {
		const char *value = o->envvar != NULL ? getenv(o->envvar) : NULL;
		if (value == NULL || value[0] == '\0' || o->val == NULL ||
			!variables_is_login(o->envvar) || strcmp(o->keyword, "password") == 0)
			continue;
		/* inboxd adds options of its own. */
		if (strcmp(o->keyword, "options") == 0 ? strstr(o->val, value) == NULL
						       : strcmp(o->val, value) != 0)
			buf_addf(&names, "%s%s", names.size != 0 ? ", " : "", o->envvar);
	}
	PQconninfoFree(options);
	return names.size == 0 ? NULL
			       : xasprintf("the program does not inherit %s, so tools such as psql "
					   "log in as inboxd does",
					 buf_str(&names));
}
