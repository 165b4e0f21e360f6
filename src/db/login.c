/* SPDX-License-Identifier: MIT */
/* Connects and logs in with the parameters of the configuration, and explains a refusal. */
#include "db/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/pg_port.h"
#include "config/service.h"
#include "db/migrations.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

/* Port 0 makes libpq resolve the options and then fail, without contacting a server. */
char *db_given_options(const char *conninfo)
{
	const char *const names[] = {"dbname", "port", NULL},
			  *const values[] = {conninfo, "0", NULL};
	PGconn *pg = PQconnectStartParams(names, values, 1);
	const char *options = PQoptions(pg);
	char *copy = xstrdup(options != NULL ? options : "");
	PQfinish(pg);
	return copy;
}

/* libpq tests target_session_attrs=read-write by default_transaction_read_only, which our sessions
 * set themselves. */
static bool asks_for_read_write(const char *conninfo)
{
	PQconninfoOption *options = PQconninfoParse(conninfo, NULL);
	bool does = false;
	for (const PQconninfoOption *o = options; o != NULL && o->keyword != NULL; o++)
		does = does ||
			(strcmp(o->keyword, "target_session_attrs") == 0 && o->val != NULL &&
				strcmp(o->val, "read-write") == 0);
	PQconninfoFree(options);
	return does;
}

/* libpq reports the SQLSTATE of a refused login only in a verbose error text.  The verbosity can be
 * set only on an existing connection, so this function connects twice. */
static PGconn *connect_for_code(const char *const *names, const char *const *values)
{
	PGconn *pg = PQconnectStartParams(names, values, 1);
	if (pg != NULL && PQstatus(pg) != CONNECTION_BAD) {
		(void)PQsetErrorVerbosity(pg, PQERRORS_VERBOSE);
		PQreset(pg);
	}
	return pg;
}

/* Adds the statement that permits the login, if the server's error text is in English. */
static void advise_grant(const PGconn *pg, const char *said, struct err *err)
{
	AUTO(buf) struct buf advice = {0};
	const bool lacks_connect = strstr(said, "permission denied for database") != NULL ||
		strstr(said, "CONNECT privilege") != NULL;
	if (!lacks_connect && strstr(said, "is not permitted to log in") == NULL)
		return;
	buf_add_str(&advice, "an administrator can permit it: ");
	if (lacks_connect) {
		buf_add_str(&advice, "GRANT CONNECT ON DATABASE ");
		sql_add_identifier(&advice, PQdb(pg));
	}
	buf_add_str(&advice, lacks_connect ? " TO " : "ALTER ROLE ");
	sql_add_identifier(&advice, PQuser(pg));
	buf_add_str(&advice, lacks_connect ? ";" : " LOGIN;");
	(void)err_set(err, err->rc, "%s; %s", err->text, buf_str(&advice));
}

static enum rc login_failed(
	const struct config_database *database, const PGconn *pg, bool is_check, struct err *err)
{
	const char *said = PQerrorMessage(pg);
	const struct db_login_failure failure = db_login_failure_of(said);
	bool lacks_password = PQconnectionNeedsPassword(pg) != 0;
	bool is_final = is_check && (lacks_password || failure.is_refused);
	enum rc rc = db_fail_with_text(err, is_final ? RC_FATAL : RC_UNAVAILABLE, said);
	if (failure.is_wrong_password)
		service_advise(database->password_file, err);
	advise_grant(pg, said, err);
	if (failure.is_about_options)
		(void)err_set(err, rc,
			"%s; take `options` out of conninfo, and use ALTER ROLE … SET", err->text);
	return lacks_password
		? err_ctx(err, "the server requires a password, and there is no `password_file`")
		: rc;
}

static void receive_notice(void *arg, const PGresult *res)
{
	struct db_conn *c = arg;
	const enum db_notice notice = db_notice_of(PQresultErrorField(res, PG_DIAG_SQLSTATE),
		PQresultErrorField(res, PG_DIAG_SOURCE_FUNCTION));
	c->pipeline.is_unsafe = c->pipeline.is_unsafe || notice == DB_NOTICE_UNSAFE_COMMIT;
	c->is_dismissed = c->is_dismissed || notice == DB_NOTICE_DISMISSED;
}

/* Says where a login goes, and with which password.  NULL leaves that to the conninfo. */
struct target {
	char *hosts, *numbers, *ports;
	struct buf password;
};

static void auto_target(struct target *t)
{
	free(t->hosts);
	free(t->numbers);
	free(t->ports);
	if (t->password.data != NULL)
		explicit_bzero(t->password.data, t->password.cap);
	buf_done(&t->password);
}

/* An unreadable password file is a temporary error: an operator may be replacing it. */
static enum rc target_as_configured(const struct config_database *database, uint32_t first_host,
	struct target *ret, struct err *err)
{
	if (db_check_conninfo(database, err) != RC_OK)
		return err->rc;
	if (config_read_password(database->password_file, &database->password_command,
		    database->is_of_daemon, database->connect_timeout_ms, &ret->password,
		    err) != RC_OK)
		return err->rc = RC_UNAVAILABLE;
	ret->hosts = db_rotate_list(database->conninfo, "host", first_host);
	ret->numbers = db_rotate_list(database->conninfo, "hostaddr", first_host);
	ret->ports = db_rotate_list(database->conninfo, "port", first_host);
	return RC_OK;
}

static void target_of(const PGconn *pg, struct target *ret)
{
	ret->hosts = xstrdup(PQhost(pg));
	ret->numbers = xstrdup(PQhostaddr(pg));
	ret->ports = xstrdup(pg_port_of(PQport(pg)));
	buf_add_str(&ret->password, PQpass(pg));
}

/* options: NULL leaves those of the conninfo. */
static PGconn *connect_to(struct target *t, const struct config_database *database,
	const char *application_name, const char *options, bool is_check)
{
	char timeout[16];
	(void)snprintf(timeout, sizeof timeout, "%u", (database->connect_timeout_ms + 999) / 1000);
	const char *const parameters[][2] = {
		{"connect_timeout", timeout},
		{"keepalives_idle", "10"},
		{"keepalives_interval", "5"},
		{"keepalives_count", "3"},
		{"tcp_user_timeout", "20000"},
		/* Among several hosts, libpq chooses the primary. */
		{"target_session_attrs", "primary"},
		{"application_name", application_name},
		/* The configured conninfo overrides the parameters above. */
		{"dbname", database->conninfo},
		{"target_session_attrs",
			asks_for_read_write(database->conninfo) ? "primary" : NULL},
		{"host", t->hosts},
		{"hostaddr", t->numbers},
		{"port", t->ports},
		{"client_encoding", "UTF8"},
		{"options", options},
		{"password", buf_str(&t->password)}, /* libpq ignores an empty value. */
		{NULL, NULL},
	};
	enum { N = sizeof parameters / sizeof parameters[0] };
	const char *names[N], *values[N];
	for (size_t i = 0; i < N; i++) {
		names[i] = parameters[i][0];
		values[i] = parameters[i][1];
	}
	return is_check ? connect_for_code(names, values) : PQconnectdbParams(names, values, 1);
}

/* The server closes the socket when the session no longer counts toward its limits. */
static void log_out(struct db_conn *c)
{
	enum { PATIENCE_MS = 1000 };
	const int fd = fcntl(PQsocket(c->pg), F_DUPFD_CLOEXEC, 0);
	PQfinish(c->pg);
	c->pg = NULL;
	if (fd < 0)
		return;
	(void)poll(&(struct pollfd){.fd = fd, .events = POLLRDHUP}, 1, PATIENCE_MS);
	(void)close(fd);
}

static void connect_with_options(struct db_conn *c, struct target *t,
	const struct config_database *database, const char *application_name)
{
	AUTO(buf) struct buf options = {0};
	buf_add_str(&options, c->given_options);
	db_add_options(&options, c->limits);
	PQfinish(c->pg);
	c->pg = connect_to(t, database, application_name, buf_str(&options), c->limits.is_check);
}

enum rc db_log_in(struct db_conn *c, const struct config_database *database,
	const char *application_name, bool has_options, struct err *err)
{
	AUTO(target) struct target t = {0};
	if (c->pg != NULL) {
		target_of(c->pg, &t);
		log_out(c);
	} else if (target_as_configured(database, c->limits.first_host, &t, err) != RC_OK) {
		return err->rc;
	}
	if (has_options)
		connect_with_options(c, &t, database, application_name);
	else
		c->pg = connect_to(&t, database, application_name, NULL, c->limits.is_check);
	if (has_options && PQstatus(c->pg) != CONNECTION_OK &&
		db_login_failure_of(PQerrorMessage(c->pg)).is_about_client_check) {
		c->limits.has_no_client_check = true;
		connect_with_options(c, &t, database, application_name);
	}
	if (PQstatus(c->pg) != CONNECTION_OK)
		return login_failed(database, c->pg, c->limits.is_check, err);
	if (PQsetnonblocking(c->pg, 1) != 0 || PQenterPipelineMode(c->pg) != 1)
		return err_set(err, RC_UNAVAILABLE, "no pipeline");
	(void)PQsetNoticeReceiver(c->pg, receive_notice, c);
	return RC_OK;
}

/* ---- sessions of programs -------------------------------------------------------------------- */

struct parameters {
	struct buf names, values; /* Both are arrays of pointers.  The last value of a name wins. */
};

static void add_parameter(struct parameters *p, const char *name, const char *value)
{
	buf_add(&p->names, &name, sizeof name);
	buf_add(&p->values, &value, sizeof value);
}

/* A program may connect for each message, and a command may take a second.  So its output is used
 * for twenty times as long as it took, up to TOKEN_MS.  After an error, the last password stays.
 * Unless that was refused, the command gets only a part of the program's time. */
static void renew_password(
	struct db_conn *c, const struct config_database *database, bool is_refused)
{
	enum { TOKEN_MS = 30000 };
	AUTO(buf) struct buf password = {0};
	struct err err;
	const uint64_t begun_ms = clock_ms();
	const uint32_t part_ms =
		is_refused || c->limits.program_ms == 0 ? UINT32_MAX : c->limits.program_ms / 4;
	if (begun_ms < c->password_until_ms && !is_refused)
		return;
	if (config_read_password(database->password_file, &database->password_command,
		    database->is_of_daemon, MIN(database->connect_timeout_ms, part_ms), &password,
		    &err) != RC_OK) {
		log_event(L_WARNING, "password_unavailable", LS("database", database->name),
			LS("error", err.text), LS("next", "the program gets the last password"));
	} else if (password.size != 0) {
		db_forget_password(c);
		c->password = xstrdup(buf_str(&password));
		explicit_bzero(password.data, password.size);
	}
	c->password_until_ms = clock_ms() + MIN(20 * (clock_ms() - begun_ms), TOKEN_MS);
}

void db_forget_password(struct db_conn *c)
{
	if (c->password != NULL)
		explicit_bzero(c->password, strlen(c->password));
	free(c->password);
	c->password = NULL;
}

/* tcp_user_timeout also ends a session whose server reads nothing because it waits for a lock.  So
 * a program has it only if the user has set it.  An empty value would not replace a list. */
static bool is_for_inboxd_only(const char *keyword, const char *conninfo)
{
	return strcmp(keyword, "options") == 0 || strcmp(keyword, "client_encoding") == 0 ||
		strcmp(keyword, "application_name") == 0 || strcmp(keyword, "host") == 0 ||
		strcmp(keyword, "hostaddr") == 0 ||
		(strcmp(keyword, "tcp_user_timeout") == 0 && strstr(conninfo, keyword) == NULL);
}

PGconn *db_open_for_program(
	struct db_conn *c, const struct config_database *database, const char *const *parameters)
{
	AUTO(buf) struct buf options = {0};
	PQconninfoOption *own = PQconninfo(c->pg);
	struct parameters p = {0};
	for (const PQconninfoOption *o = own; o != NULL && o->keyword != NULL; o++)
		if (!is_for_inboxd_only(o->keyword, database->conninfo))
			add_parameter(&p, o->keyword, o->val);
	renew_password(c, database, bytes_match(bytes_str(parameters[0]), "password"));
	add_parameter(&p, "password", c->password);
	/* Among several hosts, the marks must go to the one that has the attempt. */
	add_parameter(&p, "host", PQhost(c->pg));
	add_parameter(&p, "hostaddr", PQhostaddr(c->pg));
	add_parameter(&p, "port", pg_port_of(PQport(c->pg)));
	add_parameter(&p, "target_session_attrs", "any");
	buf_add_str(&options, c->given_options);
	for (; *parameters != NULL; parameters += 2)
		if (strcmp(parameters[0], "options") != 0)
			add_parameter(&p, parameters[0], parameters[1]);
		else if (parameters[1] != NULL && parameters[1][0] != '\0')
			buf_addf(&options, " %s", parameters[1]);
	add_parameter(&p, "options", buf_str(&options));
	add_parameter(&p, NULL, NULL);
	PGconn *pg =
		PQconnectStartParams((const void *)p.names.data, (const void *)p.values.data, 0);
	buf_done(&p.names);
	buf_done(&p.values);
	PQconninfoFree(own);
	return pg;
}
