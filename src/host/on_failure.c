/* SPDX-License-Identifier: MIT */
/* The statement runs as a small handler, in a host that lasts for one message.  It has a savepoint
 * and a time limit, because the message must be stored whatever becomes of the statement. */
#include "host/on_failure.h"

#include "base/backoff.h"
#include "base/fd.h"
#include "host/internal.h"
#include "host/session/statement.h"

struct cause_of_failure {
	const char *reason, *detail;
	struct err *error;
};

static enum rc check_route(struct db_conn *db, const struct config_route *route, struct err *err)
{
	const char *wrong = statement_parse(route->on_failure.statement).error;
	size_t n = 0;
	if (wrong != nullptr)
		return err_set(err, RC_FATAL, "%s", wrong);
	db_queue_wrap(db);
	const enum rc rc = db_validate(db, route->on_failure.statement, nullptr, 0, &n, err);
	if (rc == RC_UNAVAILABLE)
		return rc;
	if (rc != RC_OK) { /* The server's words can quote only the statement here. */
		const struct err said = *err;
		return err_set(err, RC_FATAL, "%s", err_words(&said));
	}
	if (n != route->on_failure.parameters.n)
		return err_set(err, RC_FATAL,
			"it takes %zu parameters, and on_failure.parameters names %zu sources", n,
			route->on_failure.parameters.n);
	return RC_OK;
}

enum rc on_failure_check(struct db_conn *db, const struct config_consumer *c, struct err *err)
{
	struct err ignored;
	for (size_t i = 0; i <= c->n_routes; i++) {
		const struct config_route *route = i < c->n_routes ? c->routes[i] : &c->defaults;
		if (route->on_failure.statement == nullptr || check_route(db, route, err) == RC_OK)
			continue;
		(void)!db_end_wrap(db, &ignored);
		(void)err_ctx(err, "on_failure.statement");
		return route->name != nullptr ? err_ctx(err, "route \"%s\"", route->name) : err->rc;
	}
	return db_end_wrap(db, err);
}

/* The message may have failed because it cannot be read, so an unreadable value is NULL. */
static struct inboxd_tree value_of(
	struct inboxd_call *call, const struct cause_of_failure *cause, const char *source)
{
	AUTO(buf) struct buf ignored = {};
	struct err err;
	const char *own = strcmp(source, "reason") == 0 ? cause->reason
		: strcmp(source, "detail") == 0         ? cause->detail
							: nullptr;
	if (own != nullptr)
		return (struct inboxd_tree){.text = inboxd_text(own), .kind = INBOXD_IS_STRING};
	const struct source *s = &cache_source(&call->host->cache, source)->source;
	const enum source_use use =
		source_has(s, SOURCE_IS_BODY) ? SOURCE_AS_VALUE : SOURCE_AS_TYPED;
	if (source_get(s, call->item->message, use, &ignored, &err) == SOURCE_UNUSABLE)
		return (struct inboxd_tree){.kind = INBOXD_IS_NULL};
	return *lend_get_node(call, source);
}

static int32_t run(struct inboxd_call *call, const char *sql)
{
	return lend_exec(call, sql, 0, nullptr, nullptr);
}

/* The second savepoint checks deferred constraints, which would otherwise fail the commit. */
static int32_t try_statement(struct inboxd_call *call, const struct cause_of_failure *cause)
{
	const struct config_route *route = call->host->route;
	const struct string_list *sources = &route->on_failure.parameters;
	struct inboxd_tree values[KEY_SOURCES_MAX];
	struct inboxd_rows *rows;
	for (size_t i = 0; i < sources->n; i++)
		values[i] = value_of(call, cause, sources->items[i]);
	const char *limit = arena_printf(&call->host->entry.arena,
		"SET LOCAL statement_timeout = %u", route->handler_timeout_ms);
	int32_t result = run(call, limit);
	if (result == INBOXD_DONE)
		result = lend_exec_values(
			call, route->on_failure.statement, (uint32_t)sources->n, values, &rows);
	static const char *const checks[] = {"SAVEPOINT checks", "SET CONSTRAINTS ALL IMMEDIATE",
		"ROLLBACK TO checks", "SET LOCAL statement_timeout = 0"};
	for (size_t i = 0; result == INBOXD_DONE && i < sizeof checks / sizeof checks[0]; i++)
		result = run(call, checks[i]);
	return result;
}

static int32_t handle(const struct inboxd_host *, struct inboxd_call *call)
{
	const struct cause_of_failure *cause = lend_state(call);
	/* What it publishes must not have the ids that the handler's messages get after a retry. */
	call->switches = UINT32_MAX / 2 + random_u32() / 4;
	const int32_t result = run(call, "SAVEPOINT on_failure");
	if (result != INBOXD_DONE || try_statement(call, cause) == INBOXD_DONE)
		return result;
	*cause->error = call->host->queue.failure.err;
	return run(call, "ROLLBACK TO on_failure");
}

enum rc on_failure_run(struct db_conn *db, const struct host_item *item, const char *reason,
	const char *detail, struct err *ret_error, struct err *err)
{
	/* The flag keeps the statement from staying prepared, so it needs no guard. */
	static const struct inboxd_handler handler = {.flags = INBOXD_USES_CONN, .handle = handle};
	struct cause_of_failure cause = {reason, detail, ret_error};
	struct config_route route = *item->route;
	struct host_item own = *item;
	struct host_report report;
	route.handler = UNCONST("sql");
	route.plugin = 0;
	route.n_sqlstates = 0;
	own.route = &route;
	struct host *h = host_new(&handler, &route);
	h->db = db;
	h->plugin->data.state = &cause;
	ret_error->rc = RC_OK;
	const enum rc rc = host_handle(h, &own, 1, &(struct host_try){}, &report, err);
	host_free(h);
	return rc;
}
