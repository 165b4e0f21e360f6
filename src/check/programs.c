/* SPDX-License-Identifier: MIT */
/* Starts the programs of one consumer, without a message and without the broker. */
#include "check/check.h"

#include "base/fd.h"
#include "inbox/inbox.h"

#include <fcntl.h>
#include <string.h>
#include <sysexits.h>

/* Reports the first error without its line and column, which refer to a generated configuration. */
static int refuse(const struct config_consumer *c, struct buf *errors, struct err *err)
{
	AUTO(free) char *path = xasprintf("consumers.%s", c->name);
	const char *text = strstr(buf_str(errors), path);
	text = text != NULL ? text : buf_str(errors);
	(void)err_set(err, RC_FATAL, "%.*s", (int)strcspn(text, "\n"), text);
	return EX_CONFIG;
}

static int open_host(const struct config_consumer *c, struct host *host, struct err *err)
{
	AUTO(buf) struct buf errors = {0};
	struct db_conn *db = NULL;
	struct inbox inbox = {.db = NULL};
	struct err lost;
	struct db_limits limits = host_limits(host, inbox_statement_limit_ms(c));
	limits.is_check = true;
	if (db_conn_open(c->database, "inboxd --check", limits, &db, err) != RC_OK)
		return EX_UNAVAILABLE;
	inbox_init(&inbox, db, c);
	enum rc rc = inbox_check_schema(&inbox, err);
	const bool has_schema = rc == RC_OK;
	if (has_schema)
		rc = host_open(host, db, &errors, err);
	host_close(host);
	int code = rc == RC_OK ? EX_OK : EX_UNAVAILABLE;
	/* A program also ends when it loses the database. */
	if ((errors.size != 0 || (has_schema && rc == RC_FATAL && config_has_plugins(c))) &&
		db_exec(db, "SELECT 1", 0, NULL, true, NULL, &lost) != RC_UNAVAILABLE)
		code = errors.size != 0 ? refuse(c, &errors, err) : EX_CONFIG;
	db_conn_close(db);
	return code;
}

static int open_all(const struct config_consumer *c, struct handlers *handlers, struct err *err)
{
	AUTO(buf) struct buf errors = {0};
	int code = EX_OK;
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i]->owns_plugin &&
			host_check(handlers_choose(handlers, c->routes[i]), &errors) != RC_OK)
			return refuse(c, &errors, err);
	for (size_t i = 0; code == EX_OK && i < handlers->n_hosts; i++)
		code = open_host(c, handlers->hosts[i], err);
	return code;
}

int check_programs(const struct config_consumer *c, struct handler_copies *copies, int reason_fd)
{
	struct handlers handlers = {0};
	struct err err;
	(void)fcntl(reason_fd, F_SETFD, FD_CLOEXEC);
	const int code = handlers_load(c, copies, &handlers, &err) == RC_OK
		? open_all(c, &handlers, &err)
		: EX_CONFIG;
	const char *reason = code == EX_OK ? "ready" : err.text;
	const uint64_t stamp = config_secrets_stamp(c);
	handlers_done(&handlers);
	handler_copies_done(copies);
	return fd_write_all(reason_fd, &stamp, sizeof stamp) &&
			fd_write_all(reason_fd, reason, strlen(reason) + 1)
		? code
		: EX_IOERR;
}
