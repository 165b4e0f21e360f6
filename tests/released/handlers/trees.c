/* SPDX-License-Identifier: MIT */
/* Calls the functions of ABI 1.11, on which inboxd/plugin.h and the bindings rest. */
#include <inboxd/handler.h>

#include <stdio.h>
#include <string.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_tree *body = host->json_tree(call, inboxd_null());
	struct inboxd_rows *rows = NULL;
	char *facts = host->alloc(call, 200), sqlstate[6];
	if (body->kind == INBOXD_IS_NUMBER) {
		host->backtrace(call);
		return host->misuse(call, "a number");
	}
	if (body->kind != INBOXD_IS_OBJECT) {
		host->unexpected(call, "handle", body, NULL, "an object");
		return INBOXD_DONE;
	}
	(void)host->exec(call, "SAVEPOINT s", 0, NULL, NULL);
	(void)host->exec(call, "SELECT 1 / 0", 0, NULL, NULL);
	(void)snprintf(sqlstate, sizeof sqlstate, "%s", host->sqlstate(call));
	(void)host->exec(call, "ROLLBACK TO s", 0, NULL, NULL);
	(void)host->exec(call, "SELECT true AS b", 0, NULL, &rows);
	const struct inboxd_tree *column = host->rows_tree(call, rows)->items->items;
	(void)snprintf(facts, 200, "%s=%s %s %s=%s %s", body->items->name.data,
		body->items->text.data, sqlstate, column->name.data, column->text.data,
		host->option_tree(call)->items->text.data);
	host->count(call, "things", 1);
	const struct inboxd_value id = inboxd_text(facts);
	return host->exec(call, "INSERT INTO effect (id) VALUES ($1)", 1, &id, NULL);
}

static const struct inboxd_option options[] = {
	{.name = "wait", .type = INBOXD_DURATION, .def = "2s", .help = "a time"}, {0}};
static const struct inboxd_counter counters[] = {{"things", "Counts things."}, {0}};
INBOXD_HANDLER(.handle = handle, .options = options, .counters = counters)
