/* SPDX-License-Identifier: MIT */
/* Makes a handler's host, and runs its entries for setup and for messages. */
#include "host/internal.h"

#include "plugin/tools.h"

#include <assert.h>
#include <stdlib.h>

/* The result is also INBOXD_DONE, but the callback has failed. */
static const void *refuse_unused(struct inboxd_call *call)
{
	(void)call_misuse(call,
		"the handler calls a function that was removed: describe its options in a table, "
		"and build it again");
	return NULL;
}

#define FIELD(name) .name = lend_##name,
static const struct inboxd_host host_table = {.abi_major = INBOXD_ABI_MAJOR,
	.abi_minor = INBOXD_ABI_MINOR,
	.size = sizeof(struct inboxd_host),
	.unused_ = {refuse_unused, refuse_unused, refuse_unused},
	LENT_FUNCTIONS(FIELD)};

#define NUMBER(name) NUMBER_OF_##name,
enum { LENT_FUNCTIONS(NUMBER) N_FUNCTIONS };
_Static_assert(sizeof host_table ==
		offsetof(struct inboxd_host, get) + N_FUNCTIONS * sizeof host_table.get +
			sizeof host_table.unused_,
	"LENT_FUNCTIONS lacks a function");

/* ---- the host -------------------------------------------------------------------------------- */

static const struct message nothing;
static const struct source_message no_message = {.message = &nothing};

bool host_can_share(const struct inboxd_handler *handler)
{
	return (handler->flags & INBOXD_HOLDS_TRANSACTION) == 0 && handler->idle == NULL;
}

void host_add(
	struct host *h, const struct inboxd_handler *handler, const struct config_route *route)
{
	const size_t n = route->plugin + 1;
	assert(n > h->n_plugins);
	h->plugins = xrealloc(h->plugins, n * sizeof(struct plugin *));
	while (h->n_plugins < n)
		h->plugins[h->n_plugins++] = NULL;
	struct plugin *p = h->plugins[n - 1] = xcalloc(1, sizeof *p);
	*p = (struct plugin){.handler = handler, .route = route};
	choose_route(h, route);
	routes_describe(h);
}

void host_choose(struct host *h, const struct config_route *route)
{
	choose_route(h, route);
}

const struct config_route *host_route(const struct host *h)
{
	return h->route;
}

struct host *host_new(const struct inboxd_handler *handler, const struct config_route *route)
{
	struct host *h = xcalloc(1, sizeof *h);
	h->table = &host_table;
	h->consumer = route->consumer;
	h->of_routes = xcalloc(h->consumer->n_routes, sizeof *h->of_routes);
	h->entry.arena.is_checked = h->entry.bytes.is_checked = tools_check_memory();
	host_add(h, handler, route);
	h->calls.no_item.message = &no_message;
	entry_begin_calls(h, NULL, 0);
	return h;
}

void host_free(struct host *h)
{
	if (h == NULL)
		return;
	for (size_t i = 0; i < h->n_plugins; i++)
		if (h->plugins[i] != NULL)
			h->plugins[i]->n_deferred = 0;
	host_close(h);
	cache_done(&h->cache);
	arena_done(&h->entry.arena);
	arena_done(&h->entry.bytes);
	arena_done(&h->calls.results);
	arena_done(&h->calls.attached);
	buf_done(&h->queue.texts);
	buf_done(&h->sql.savepoints);
	buf_done(&h->entry.scratch);
	buf_done(&h->entry.roots);
	buf_done(&h->entry.raw);
	buf_done(&h->counts);
	buf_done(&h->opening);
	buf_done(&h->trace.text);
	free(h->trace.stack);
	buf_done(&h->queue.owners);
	join_rows_done(&h->join.rows);
	buf_done(&h->publications.json);
	for (size_t i = 0; i < h->n_plugins; i++) {
		if (h->plugins[i] == NULL)
			continue;
		buf_done(&h->plugins[i]->data.watched);
		arena_done(&h->plugins[i]->memory);
		time_use_done(&h->plugins[i]->time_use);
		free(h->plugins[i]);
	}
	free(h->plugins);
	free(h->of_routes);
	free(h);
}

struct host_hooks *host_hooks(struct host *h)
{
	return &h->hooks;
}

const struct handler_traits *host_traits(const struct host *h)
{
	return h->traits;
}

const struct handler_traits *host_traits_of(const struct host *h, const struct config_route *route)
{
	return traits_of_route(h, route);
}

/* ---- entries outside a transaction ----------------------------------------------------------- */

/* Runs an entry without a message or a transaction.  function is NULL if the handler lacks it. */
static enum rc run_setup(struct host *h, enum entry_kind kind, entry_fn *function,
	struct buf *errors, struct err *err)
{
	if (function == NULL)
		return RC_OK;
	h->entry.errors = errors;
	h->entry.wrong_options = 0;
	entry_begin_calls(h, NULL, 0);
	return entry_run(h, kind, function, &h->calls.whole, err);
}

static bool needs_own_session(const struct host *h)
{
	return h->traits->holds_transaction && commits_of(h) != INBOXD_COMMIT_REAL;
}

#define NEEDS_OWN_SESSION                                                                   \
	"this handler needs sessions of its own: connect directly; or put the pooler into " \
	"session "                                                                          \
	"mode first, and then give inboxd's database `pool_mode: session`, without "        \
	"`prepared_statements: false`; or give all routes of a program `commit: real`"

/* After open or idle, whose result is rc: a pooler may give the session to other clients again. */
static enum rc end_outside(struct host *h, enum rc rc, struct err *err)
{
	struct err ignored;
	const enum rc ended = db_end_wrap(h->db, rc == RC_OK ? err : &ignored);
	return rc == RC_OK ? ended : rc;
}

static enum rc in_route(const struct host *h, enum rc rc, struct err *err)
{
	if (rc != RC_OK && h->route->name != NULL)
		(void)err_ctx(err, "route \"%s\"", h->route->name);
	return rc;
}

/* A consumer with `concurrency` may have routes whose handlers make no outside calls. */
static enum rc check_concurrency(
	const struct host *h, const struct config_route *route, struct buf *errors)
{
	const struct handler_traits *traits = traits_of_route(h, route);
	if (!config_is_concurrent(h->consumer) ||
		(traits->has_perform ? traits->has_collect : route->name != NULL))
		return RC_OK;
	config_option_error(route, "",
		traits->has_perform
			? "this handler waits for each of its calls, so it cannot have "
			  "`concurrency`: use `workers`, or `long_running` for a program"
			: "this handler makes no outside calls, so it cannot have `concurrency`: "
			  "use `workers`, or `outside: true` for a program that makes some",
		errors);
	return RC_FATAL;
}

enum rc host_check(struct host *h, struct buf *errors)
{
	struct err err;
	if (!host_read_options(h, errors) || !counters_check(h, errors) || !routes_check(h, errors))
		return RC_FATAL;
	if ((h->plugin->handler->flags & INBOXD_PUBLISHES) != 0 && !h->consumer->outbox) {
		config_option_error(h->route, "",
			"this handler publishes messages: set `outbox: true` for its consumer",
			errors);
		return RC_FATAL;
	}
	if (needs_own_session(h) && !h->consumer->database->prepared_statements) {
		config_option_error(h->route, "", NEEDS_OWN_SESSION, errors);
		return RC_FATAL;
	}
	if (run_setup(h, ENTRY_CHECK, h->plugin->handler->check, errors, &err) != RC_OK) {
		if (h->entry.wrong_options == 0)
			config_option_error(h->route, "", h->calls.no_item.err.text, errors);
		return RC_FATAL;
	}
	for (size_t i = 0; i < h->consumer->n_routes; i++)
		if (is_of_plugin(h, h->consumer->routes[i]) &&
			check_concurrency(h, h->consumer->routes[i], errors) != RC_OK)
			return RC_FATAL;
	return RC_OK;
}

static int32_t prepare_statements(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct host *h = call->host;
	struct err err;
	size_t n;
	(void)host;
	for (const char *const *sql = h->plugin->handler->statements; *sql != NULL; sql++) {
		time_use_declare(h, *sql);
		const char *wrong = cache_statement(h, *sql)->statement.error;
		const enum rc rc =
			wrong == NULL ? db_validate(h->db, *sql, NULL, 0, &n, &err) : RC_FATAL;
		if (rc == RC_UNAVAILABLE)
			return queue_fail_call(call, &err);
		if (rc != RC_OK)
			(void)lend_bad_option(call, "",
				arena_printf(&h->entry.arena,
					"the handler's statement \"%.60s\" is refused: %s", *sql,
					wrong != NULL ? wrong : err_words(&err)));
	}
	return INBOXD_DONE;
}

static enum rc open_plugin(struct host *h, struct buf *errors, struct err *err)
{
	struct plugin *p = h->plugin;
	if (needs_own_session(h) && db_is_shared(h->db))
		return err_set(err, RC_FATAL, NEEDS_OWN_SESSION);
	counters_announce(h);
	if (p->handler->statements != NULL &&
		run_setup(h, ENTRY_OPEN, prepare_statements, errors, err) != RC_OK)
		return err->rc;
	buf_clear(&h->opening);
	p->is_open = true;
	p->data.state = NULL;
	p->previous = INBOXD_COMMITTED;
	enum rc rc = run_setup(h, ENTRY_OPEN, p->handler->open, errors, err);
	if (end_outside(h, rc == RC_OK ? leftovers_check(h, err) : rc, err) != RC_OK)
		return err->rc;
	return together_examine(h, err);
}

enum rc host_open(struct host *h, struct db_conn *db, struct buf *errors, struct err *err)
{
	assert(h->db == NULL);
	h->db = db;
	const struct config_route *chosen = h->route;
	enum rc rc = RC_OK;
	for (size_t i = 0; rc == RC_OK && i < h->n_plugins; i++) {
		struct plugin *p = h->plugins[i];
		if (p == NULL || p->is_open)
			continue;
		choose_route(h, p->route);
		h->opened = p->route;
		rc = in_route(h, open_plugin(h, errors, err), err);
	}
	choose_route(h, chosen);
	return rc;
}

const struct config_route *host_failed_route(const struct host *h)
{
	return h->opened;
}

enum rc host_idle(struct host *h, struct err *err)
{
	const enum rc rc = run_setup(h, ENTRY_IDLE, h->plugin->handler->idle, NULL, err);
	return in_route(h, h->db != NULL ? end_outside(h, rc, err) : rc, err);
}

enum rc host_after_commit(struct host *h, struct host_item *item, struct err *err)
{
	h->entry.errors = NULL;
	h->entry.wrong_options = 0;
	entry_begin_calls(h, item, 1);
	return entry_run(h, ENTRY_AFTER_COMMIT,
		entry_outside(h, h->plugin->handler->after_commit, INBOXD_HAS_AFTER_COMMIT),
		&h->calls.each[0], err);
}

static int32_t close_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	call->host->plugin->handler->close(host, call);
	return INBOXD_DONE;
}

void host_close(struct host *h)
{
	struct err ignored;
	const struct config_route *chosen = h->route;
	for (size_t i = 0; i < h->n_plugins; i++) {
		struct plugin *p = h->plugins[i];
		if (p == NULL || p->n_deferred != 0)
			continue;
		choose_route(h, p->route);
		if (p->is_open && p->handler->close != NULL)
			(void)!run_setup(h, ENTRY_CLOSE, close_session, NULL, &ignored);
		p->is_open = false;
		buf_clear(&p->data.watched);
	}
	choose_route(h, chosen);
	h->db = NULL;
}

/* ---- messages -------------------------------------------------------------------------------- */

static enum rc handle_each(struct host *h, struct err *err)
{
	enum rc rc;
	size_t i = 0;
	do {
		choose_route(h, route_of(h, i));
		rc = entry_run(h, ENTRY_HANDLE, h->plugin->handler->handle, &h->calls.each[i], err);
	} while (++i < h->calls.n && rc == RC_OK && !together_is_over(h) && entry_announce(h));
	return rc;
}

/* Copies the results of outside calls to the items, as if this transaction had made the calls. */
static void pass_on_effects(struct host_item *items, size_t n)
{
	for (struct host_item *item = items; item < items + n; item++) {
		item->result = buf_bytes(&item->effect->result);
		item->content_type = item->effect->content_type;
		item->is_duplicate = item->call->is_duplicate;
		item->unprotected = item->call->unprotected;
		item->warning = item->call->warning;
	}
}

enum rc host_handle(struct host *h, struct host_item *items, size_t n, const struct host_try *how,
	struct host_report *ret, struct err *err)
{
	enum rc rc;
	assert(h->db != NULL && n > 0);
	entry_begin_calls(h, items, n);
	h->calls.how = *how;
	if (how->follows_calls)
		pass_on_effects(items, n);
	h->calls.how.only_joins &= n > 1;
	if (!h->traits->uses_conn)
		db_guard_begin(h->db);
	join_buffer_enable(h);
	(void)entry_announce(h);
	if (together_is_one_call(h))
		rc = entry_run(
			h, ENTRY_BATCH, h->plugin->handler->handle_batch, &h->calls.whole, err);
	else
		rc = handle_each(h, err);
	if (n > 1 && h->hooks.output != NULL && !h->hooks.output->is_used)
		call_take_output(&h->calls.whole);
	if (rc == RC_OK) {
		join_buffer_send(h, SIZE_MAX);
		session_switch_end(h);
		db_queue_guard(h->db);
		queue_note_owner(h, n);
		rc = h->queue.failure.is_set ? entry_fail_queued(h, err) : RC_OK;
	}
	*ret = entry_report(h);
	return rc;
}

enum rc host_resume(struct host *h, struct host_item *item, struct err *err)
{
	entry_begin_calls(h, item, 1);
	/* The callback resume numbers its publications from another start, so that they get other
	 * message ids than those of handle. */
	h->calls.each[0].publications = UINT32_MAX / 2;
	return entry_run(h, ENTRY_HANDLE, h->plugin->handler->resume, &h->calls.each[0], err);
}

enum rc host_collect_results(struct host *h, struct host_report *ret, struct err *err)
{
	enum rc rc = queue_take_results(h) ? RC_OK : entry_fail_queued(h, err);
	*ret = entry_report(h);
	return rc;
}
