/* SPDX-License-Identifier: MIT */
/* How commands fail, find things in the configuration, and write. */
#include "ctl/ctl.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "base/fd.h"
#include "base/nearest.h"
#include "config/scalar.h"
#include "db/migrate.h"
#include "db/other_inbox.h"
#include "inbox/action.h"
#include "plugin/crash.h"

static FILE *moved_stdout;

static FILE *output(void)
{
	return moved_stdout != NULL ? moved_stdout : stdout;
}

void ctl_leave_stdout(void)
{
	moved_stdout = fdopen(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1), "w");
}

void ctl_flush(void)
{
	(void)fflush(output());
}

static void leave(int code)
{
	crash_expect_exit();
	exit(code);
}

void ctl_exit(const struct ctl *ctl, int exit)
{
	char byte;
	db_conn_close(ctl->db);
	if (ctl->keeper_fd != 0 && shutdown(ctl->keeper_fd, SHUT_WR) == 0)
		while (read(ctl->keeper_fd, &byte, 1) > 0)
			continue;
	if (fflush(output()) != 0 || ferror(output()) != 0) {
		(void)fprintf(
			stderr, "inboxctl: writing to standard output: %s\n", strerror(errno));
		exit = EX_IOERR;
	}
	if (ctl->ret_exit != NULL)
		*ctl->ret_exit = exit;
	if (ctl->runs_exit_handlers)
		leave(exit);
	/* Without exit handlers, because a library of a handler may have some. */
	_exit(exit);
}

/* "inboxctl publish" */
static void print_name(const struct ctl *ctl)
{
	const char *command = ctl->command->name;
	(void)fflush(stdout);
	(void)fprintf(stderr, "inboxctl%s%s", command[0] != '\0' ? " " : "", command);
}

void ctl_point_to_help(const struct ctl *ctl)
{
	(void)fprintf(stderr, "see ");
	print_name(ctl);
	(void)fprintf(stderr, " --help\n");
	ctl_exit(ctl, EX_USAGE);
}

void ctl_fail(const struct ctl *ctl, int exit, const char *fmt, ...)
{
	struct buf line = {0};
	char text[2048];
	va_list ap;
	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	/* Texts of servers and files must not control the terminal. */
	table_add_visible(&line, bytes_str(text));
	print_name(ctl);
	(void)fprintf(stderr, ": %s\n", buf_str(&line));
	if (exit == EX_USAGE)
		ctl_point_to_help(ctl);
	ctl_exit(ctl, exit);
}

int ctl_exit_code(const struct err *err)
{
	assert(err != NULL);
	const enum db_cause cause = db_error_cause(err->sqlstate);
	if (cause == DB_CAUSE_NO_PRIVILEGE || cause == DB_CAUSE_LOGIN_REFUSED)
		return EX_NOPERM;
	switch (err->rc) {
	case RC_OK:
		return EX_OK;
	case RC_RETRY:
	case RC_UNKNOWN:
		return EX_TEMPFAIL;
	case RC_REJECT:
		return EX_DATAERR;
	case RC_UNAVAILABLE:
		return EX_UNAVAILABLE;
	case RC_FATAL:
		break;
	}
	return EX_CONFIG;
}

void ctl_fail_err(const struct ctl *ctl, const struct err *err)
{
	ctl_fail(ctl, ctl_exit_code(err), "%s", err_words(err));
}

const struct config *ctl_config(struct ctl *ctl)
{
	struct buf errors = {0};
	struct err err;
	if (ctl->config != NULL)
		return ctl->config;
	ctl->config = config_load_lazily(ctl->config_path, &errors);
	if (ctl->config == NULL) {
		(void)fputs(buf_str(&errors), stderr);
		ctl_exit(ctl, EX_CONFIG);
	}
	if (config_become_service(ctl->config, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	return ctl->config;
}

size_t ctl_find_name(const char *what, const char *name, const char *const *names, struct err *err)
{
	AUTO(buf) struct buf all = {0};
	size_t n = 0;
	for (; names[n] != NULL; n++) {
		if (strcmp(names[n], name) == 0)
			return n;
		buf_addf(&all, "%s%s", n != 0 ? ", " : "", names[n]);
	}
	const char *near = nearest_name(bytes_str(name), names, n);
	if (near != NULL)
		(void)err_set(err, RC_FATAL, "there is no %s \"%s\"; did you mean \"%s\"?", what,
			name, near);
	else
		(void)err_set(err, RC_FATAL, "there is no %s \"%s\", only: %s", what, name,
			buf_str(&all));
	return SIZE_MAX;
}

static size_t find(
	const struct ctl *ctl, const char *what, const char *name, const char *const *names)
{
	struct err err;
	if (name == NULL && names[0] != NULL && names[1] == NULL)
		return 0;
	size_t at = ctl_find_name(what, name != NULL ? name : "default", names, &err);
	if (at != SIZE_MAX)
		return at;
	(void)err_ctx(&err, "%s", ctl->config->path);
	if (name == NULL)
		(void)err_ctx(&err, "say which %s by --%s NAME", what, what);
	ctl_fail_err(ctl, &err);
}

#define FIND(ctl, what, items, name)                                                         \
	__extension__({                                                                      \
		const struct config *c_ = ctl_config(ctl);                                   \
		AUTO(free) const char **names_ = xcalloc(c_->n_##items + 1, sizeof *names_); \
		for (size_t i_ = 0; i_ < c_->n_##items; i_++)                                \
			names_[i_] = c_->items[i_]->name;                                    \
		c_->items[find((ctl), (what), (name), names_)];                              \
	})

const struct config_broker *ctl_find_broker(struct ctl *ctl, const char *name)
{
	return FIND(ctl, "broker", brokers, name);
}

const struct config_database *ctl_find_database(struct ctl *ctl, const char *name)
{
	return FIND(ctl, "database", databases, name);
}

const struct config_consumer *ctl_find_consumer(struct ctl *ctl, const char *name)
{
	return FIND(ctl, "consumer", consumers, name);
}

enum rc ctl_open_broker(const struct config_broker *broker, const char *name, struct mq_conn **ret,
	struct mq_place *ret_place, struct err *err)
{
	if (broker->unset != NULL)
		return err_set(err, RC_FATAL, "%s", broker->unset);
	for (size_t i = 0; i < broker->uris.n; i++) {
		if (mq_conn_open(broker, i, name, -1, ret, ret_place, err) == RC_OK)
			return RC_OK;
		(void)err_ctx(err, "broker \"%s\" at %s", broker->name, ret_place->address);
	}
	return err->rc;
}

void ctl_read_file(const struct ctl *ctl, const char *path, size_t max, struct buf *ret)
{
	struct err err;
	if (strcmp(path, "-") != 0) {
		if (fd_read_file(path, max, ret, &err) != RC_OK)
			ctl_fail(ctl, EX_NOINPUT, "%s", err.text);
		return;
	}
	if (isatty(STDIN_FILENO) != 0)
		(void)fprintf(stderr, "reading from standard input\n");
	if (fd_read_all(STDIN_FILENO, max, ret, &err) != RC_OK)
		ctl_fail(ctl, EX_NOINPUT, "standard input: %s", err.text);
}

void ctl_write(struct bytes text)
{
	/* ctl_exit reports a failure. */
	if (text.size != 0)
		(void)fwrite(text.data, 1, text.size, output());
}

void ctl_write_table(const struct table *t)
{
	AUTO(buf) struct buf out = {0};
	table_print(t, &out);
	ctl_write(buf_bytes(&out));
}

/* ---- the database --------------------------------------------------------------------------- */

/* With --conninfo, no configuration is needed, and the user stays who they are. */
static const struct config *optional_config(const struct ctl *ctl)
{
	static const struct config *config;
	AUTO(buf) struct buf ignored = {0};
	if (config == NULL)
		config = ctl->config != NULL ? ctl->config
					     : config_load_lazily(ctl->config_path, &ignored);
	return config;
}

static char *configured_schema(const struct ctl *ctl, char *otherwise)
{
	const struct config *config = optional_config(ctl);
	for (size_t i = 0; config != NULL && i < config->n_databases; i++)
		if (config->n_databases == 1 || strcmp(config->databases[i]->name, "default") == 0)
			return config->databases[i]->schema;
	return otherwise;
}

struct config_database ctl_login(struct ctl *ctl)
{
	static const struct config *defaults;
	struct buf errors = {0};
	if (defaults == NULL)
		defaults = config_parse("defaults", bytes_str("database: {}"), &errors);
	struct config_database login = *defaults->databases[0];
	if (ctl->conninfo == NULL || ctl->database != NULL)
		login = *ctl_find_database(ctl, ctl->database);
	else
		login.schema = configured_schema(ctl, login.schema);
	if (ctl->conninfo != NULL)
		config_replace_login(&login, ctl->conninfo);
	if (ctl->schema != NULL)
		login.schema = ctl->schema;
	return login;
}

struct db_conn *ctl_db(struct ctl *ctl)
{
	struct err err;
	if (ctl->db != NULL)
		return ctl->db;
	const struct config_database login = ctl_login(ctl);
	if (db_conn_open(&login, "inboxctl", (struct db_limits){0}, &ctl->db, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	return ctl->db;
}

enum rc ctl_check_inbox(struct ctl *ctl, bool only_if_new, struct err *err)
{
	struct db_conn *db = ctl_db(ctl);
	if (ctl->conninfo == NULL || ctl->database != NULL || ctl->schema != NULL)
		return RC_OK;
	return db_check_only_inbox(db, only_if_new, err);
}

/* If a table, column or function is missing, the schema probably needs a migration.  The exit code
 * stays "try again": scripts wait for a migration by it. */
static void blame_schema(struct ctl *ctl, struct err *err)
{
	struct err why;
	const enum db_cause cause = db_error_cause(err->sqlstate);
	if (cause != DB_CAUSE_NO_SCHEMA && cause != DB_CAUSE_NO_TABLE &&
		cause != DB_CAUSE_NO_COLUMN && cause != DB_CAUSE_NO_FUNCTION)
		return;
	db_queue_rollback(ctl->db);
	if (migrate_check(ctl->db, &why) == RC_FATAL)
		(void)err_set(err, err->rc, "%s", why.text);
}

struct db_result *ctl_query(
	struct ctl *ctl, const char *sql, size_t n, const struct db_value *args, bool binary)
{
	struct err err;
	struct db_result *res = NULL;
	const char *text = db_sql(ctl_db(ctl), sql);
	if (db_exec(ctl->db, text, n, args, binary, &res, &err) != RC_OK) {
		blame_schema(ctl, &err);
		ctl_fail_err(ctl, &err);
	}
	return res;
}

enum rc ctl_change(struct ctl *ctl, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret, struct err *err)
{
	if (action_run(ctl_db(ctl), ctl->person, ctl->limit_ms, sql, n, args, ret, err) == RC_OK)
		return RC_OK;
	blame_schema(ctl, err);
	return err->rc;
}

void ctl_write_rows(
	const struct ctl *ctl, const char *columns, const struct db_result *res, size_t limit)
{
	AUTO(table) struct table t = {0};
	table_init(&t, ctl->json, columns);
	for (size_t i = 0; i < db_result_rows(res) && i < limit; i++)
		for (size_t k = 0; k < t.n_columns; k++)
			table_add(&t, db_result_value(res, i, k));
	ctl_write_table(&t);
}

bool ctl_says_yes(const char *text)
{
	char line[16];
	if (isatty(STDIN_FILENO) == 0)
		return false;
	(void)fprintf(stderr, "%sGo on? [y/N] ", text);
	return fgets(line, sizeof line, stdin) != NULL && (line[0] == 'y' || line[0] == 'Y');
}

const char *ctl_use_database_of(struct ctl *ctl, const char *name)
{
	if (name == NULL || (ctl->conninfo != NULL && ctl->database == NULL))
		return name;
	const struct config_consumer *c = config_find_consumer(ctl_config(ctl), name);
	if (c == NULL || (ctl->database != NULL && strcmp(ctl->database, c->database->name) != 0))
		return name;
	ctl->database = c->database->name;
	return c->identity;
}

static void read_time(struct ctl *ctl, const char *text, char *ret, size_t size)
{
	enum { DATE = sizeof "2026-01-31" - 1, DAY_MS = 86400000 };
	AUTO(result) struct db_result *res = NULL;
	struct err err = {.rc = RC_REJECT};
	size_t digits = strspn(text, "0123456789"), n = strlen(text);
	/* A script may pad its numbers. */
	const size_t zeros = strspn(text, "0"), padding = zeros - (zeros != 0 && zeros == digits);
	uint64_t age_ms = 0;
	bool is_age = scalar_read(SCALAR_DURATION, text + padding, &age_ms) == NULL;
	bool is_date = digits == 4 && n >= DATE && text[digits] == '-';
	/* Days are those of the calendar, which differ from 24 hours when clocks change. */
	const uint64_t days = strpbrk(text, "dDwW") != NULL ? age_ms / DAY_MS : 0;
	AUTO(free) char *whole = is_age
		? xasprintf("%" PRIu64 " days %" PRIu64 ".%03u seconds", days,
			  (age_ms - days * DAY_MS) / 1000, (unsigned)(age_ms % 1000))
		: xasprintf("%s%s", text,
			  is_date && strpbrk(text + DATE, "Z+-") == NULL ? " UTC" : "");
	const char *sql =
		is_age ? "SELECT pg_catalog.now() - $1::interval" : "SELECT $1::timestamptz";
	if ((is_age || is_date) &&
		db_exec(ctl_db(ctl), sql, VALUES(value_text(whole)), false, &res, &err) == RC_OK)
		(void)snprintf(ret, size, "%s", ctl_text(res, 0, 0));
	else if (err.rc == RC_REJECT)
		ctl_fail(ctl, EX_USAGE,
			"\"%s\" is no time: write 2026-01-31T12:00 (UTC), or an age: 30m, 2h, 7d",
			text);
	else
		ctl_fail_err(ctl, &err);
}

struct ctl_period ctl_period(struct ctl *ctl, const char *since, const char *until)
{
	struct ctl_period period = {"-infinity", "infinity"};
	if (since != NULL)
		read_time(ctl, since, period.since, sizeof period.since);
	if (until != NULL)
		read_time(ctl, until, period.until, sizeof period.until);
	return period;
}

struct db_result *ctl_commit(
	struct ctl *ctl, const char *sql, size_t n, const struct db_value *args)
{
	struct db_result *res = NULL;
	struct err err;
	if (ctl_change(ctl, sql, n, args, &res, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	return res;
}
