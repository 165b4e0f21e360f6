/* SPDX-License-Identifier: MIT */
/* This plugin runs the statements that a message lists, for tests/generated/differential/.
 *
 * The body is an array of {"sql", "values", "is_queued", "is_caught"}.  A null among the values
 * stands for the value that was read last.  A caught statement may violate a constraint. */
#include <inboxd/plugin.h>

#include <unistd.h>

enum { VALUES_MAX = 2 };

/* The functions of plugin.h count their values at compile time. */
static int queue(inboxd_context *in, const char *sql, const char *const *values, size_t n)
{
	if (n == 0)
		return inboxd_queue(in, sql);
	if (n == 1)
		return inboxd_queue(in, sql, values[0]);
	return inboxd_queue(in, sql, values[0], values[1]);
}

static inboxd_node query(inboxd_context *in, const char *sql, const char *const *values, size_t n)
{
	if (n == 0)
		return inboxd_query(in, sql);
	if (n == 1)
		return inboxd_query(in, sql, values[0]);
	return inboxd_query(in, sql, values[0], values[1]);
}

static const char *text_or(inboxd_node value, const char *fallback)
{
	return inboxd_kind(value) == INBOXD_IS_NULL ? fallback : inboxd_scalar(value, NULL);
}

/* Returns the first value of the statement's result, or NULL. */
static const char *run(inboxd_context *in, inboxd_node statement, const char *last_read)
{
	const char *sql = inboxd_string(statement, "sql");
	const inboxd_node given = inboxd_member(statement, "values");
	const size_t n = inboxd_length(given);
	const char *values[VALUES_MAX] = {0};
	for (size_t i = 0; i < n && i < VALUES_MAX; i++)
		values[i] = text_or(inboxd_item(given, i), last_read);
	if (inboxd_bool(statement, "is_queued")) {
		(void)queue(in, sql, values, n);
		return NULL;
	}
	const inboxd_node rows = query(in, sql, values, n);
	if (inboxd_length(rows) == 0)
		return NULL;
	return text_or(inboxd_item(inboxd_item(rows, 0), 0), NULL);
}

static int handle(inboxd_context *in)
{
	const char *obstacle = inboxd_string(inboxd_options(in), "obstacle");
	if (access(obstacle, F_OK) == 0)
		return inboxd_reject(in, "the file %s exists", obstacle);
	const char *last_read = NULL;
	INBOXD_EACH (statement, inboxd_body(in)) {
		const bool is_caught = inboxd_bool(statement, "is_caught");
		if (is_caught)
			inboxd_savepoint(in);
		last_read = run(in, statement, last_read);
		if (is_caught)
			(void)inboxd_catch(in, "23");
	}
	return INBOXD_DONE;
}

static const struct inboxd_option options[] = {{.name = "obstacle", .type = INBOXD_TEXT}, {0}};

INBOXD_PLUGIN(.version = "1", .handle = handle, .options = options, .flags = INBOXD_JOIN_INSERTS)
