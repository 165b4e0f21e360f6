/* SPDX-License-Identifier: MIT */
/* Explains what src/host/batch/together.c will decide for each route, as far as a check can know
 * it. */
#include "check/transactions.h"

#include "base/catalog.h"
#include "base/fd.h"
#include "db/grants.h"
#include "host/batch/together.h"

#include <stdio.h>

#define EACH "a transaction for each message"
#define UNDECLARED \
	"; that depends on the INSERT: list it in .statements, so that the check can tell"

/* One route, whose handler is open and chosen in its host. */
struct visit {
	struct findings *f;
	const struct config_route *route;
	struct host *host;
	struct db_conn *db;
	struct buf *line;
};

/* ---- without batches ------------------------------------------------------------------------- */

/* Returns NULL for a plugin that only lacks INBOXD_JOIN_INSERTS. */
static const char *why_never_shared(const struct visit *v)
{
	const struct handler_traits *traits = host_traits(v->host);
	if (traits->has_perform && !config_is_concurrent(v->route->consumer))
		return "the handler makes outside calls";
	if (traits->uses_conn && !traits->holds_transaction)
		return "the handler uses the raw connection";
	if (host_isolation(v->host) != DB_READ_COMMITTED)
		return "the isolation level is above READ COMMITTED";
	if (v->route->batch_asked == 0 && traits->holds_transaction)
		return "a program gets batches only by batch.max";
	return v->route->batch_max == 1 ? "batch.max is 1" : NULL;
}

static void explain_none(const struct visit *v)
{
	const char *why = why_never_shared(v);
	if (why != NULL)
		buf_addf(v->line, EACH ", because %s", why);
	else if ((why = host_why_not_joined(v->host, v->route)) != NULL)
		buf_addf(v->line, EACH " by default, because %s", why);
	else
		buf_add_str(v->line, EACH " by default");
}

static void explain_joins(const struct visit *v)
{
	const char *why = host_why_not_joined(v->host, v->route);
	if (why != NULL)
		buf_addf(v->line, EACH " by default, because %s", why);
	else if (host_traits(v->host)->has_perform)
		buf_add_str(v->line,
			"shared transactions for messages that only run one plain INSERT after "
			"their outside calls");
	else if (!host_has_declared(v->host, v->route))
		buf_add_str(
			v->line, "shared transactions only if an INSERT can be joined" UNDECLARED);
	else
		buf_add_str(v->line,
			"shared transactions for joined INSERTs, which use neither now() nor the "
			"transaction's id");
}

/* ---- with batches ---------------------------------------------------------------------------- */

static enum rc warn_of_time(const struct visit *v, struct err *err)
{
	AUTO(buf) struct buf place = {0};
	const char *use;
	enum rc rc;
	if (v->route->name != NULL)
		buf_addf(&place, "route \"%s\": ", v->route->name);
	while ((rc = host_next_time_use(v->host, v->route, &use, err)) == RC_OK && use != NULL)
		findings_add(v->f, FINDING_WARNING, "batches",
			"%s" HOST_TIME_USE FINDING_NEXT HOST_TIME_USE_NEXT, buf_str(&place), use);
	return rc;
}

static enum rc explain_batches(const struct visit *v, struct err *err)
{
	buf_addf(v->line, "batches of up to %u messages in a transaction, because of %s",
		v->route->batch_max, v->route->batch_asked != 0 ? "batch.max" : "handle_batch");
	if (!host_traits(v->host)->has_perform)
		findings_note_batches(v->f, v->route->consumer->database);
	return warn_of_time(v, err);
}

/* ---- a consumer ------------------------------------------------------------------------------ */

static enum rc explain_rule(const struct visit *v, enum sharing_rule rule, struct err *err)
{
	if (rule == SHARING_NONE)
		explain_none(v);
	else if (host_why_alone(v->host) != NULL)
		buf_addf(v->line, EACH ", because %s", host_why_alone(v->host));
	else if (rule == SHARING_JOINS)
		explain_joins(v);
	else
		return explain_batches(v, err);
	return RC_OK;
}

static void explain_flush(const struct visit *v)
{
	const enum series_end end = series_end_of(&(struct series_facts){
		.consumer = v->route->consumer, .traits = host_traits(v->host)});
	if (end == SERIES_OUTSIDE_CALL || !v->route->consumer->shares_flush)
		buf_add_str(v->line, "; each commit waits for the disk");
	else if (end != SERIES_GOES_ON)
		buf_addf(v->line, "; no shared flush, because %s", series_end_text(end));
	else
		buf_add_str(v->line, "; commits share a flush (batch.share_flush)");
}

/* A plugin need not declare its statements, so all functions of the database count. */
static enum rc explain_statements(const struct visit *v, struct err *err)
{
	const struct handler_traits *traits = host_traits(v->host);
	AUTO(buf) struct buf functions = {0};
	if (traits->uses_conn || !db_keeps_statements(v->db) ||
		(traits->has_perform && !config_is_concurrent(v->route->consumer)))
		return RC_OK;
	const enum rc rc = db_find_false_immutables(v->db, &functions, err);
	if (functions.size != 0)
		buf_addf(v->line,
			"; no statement stays prepared if one reaches a function that is wrongly "
			"IMMUTABLE: %s",
			buf_str(&functions));
	return rc;
}

/* The daemon works without the explanation, so a failure of that is no error. */
static enum rc check_route(const struct visit *v, struct err *err)
{
	if (v->route->commit == COMMIT_REAL) {
		buf_add_str(v->line, "the program's own transactions, because of `commit: real`");
		return RC_OK;
	}
	const enum sharing_rule rule =
		host_sharing_allowed(v->host, v->route, config_is_concurrent(v->route->consumer));
	if (rule != SHARING_NONE && db_catalog_refresh(v->db, CATALOG_FRESH_MS, err) != RC_OK)
		return grants_advise_daemon(v->db, err);
	if (rule != SHARING_ALL && v->f->form == FINDINGS_LOG && v->f->is_quiet)
		return RC_OK;
	const enum rc rc = explain_rule(v, rule, err);
	if (v->line->size != 0)
		explain_flush(v);
	if (rc != RC_OK || explain_statements(v, err) != RC_OK)
		findings_add(v->f, FINDING_SKIPPED, "batches",
			"the handler's statements cannot be examined: %s" FINDING_NEXT
			"try again; if a function or a right is missing, run inboxctl migrate",
			err_words(err));
	return RC_OK;
}

struct transactions_check transactions_begin(
	struct findings *f, const struct config_consumer *c, const struct handlers *handlers)
{
	return (struct transactions_check){
		f, c, handlers, xcalloc(c->n_routes, sizeof(struct buf))};
}

enum rc transactions_check_host(
	struct transactions_check *t, struct host *host, struct db_conn *db, struct err *err)
{
	for (size_t i = 0; i < t->consumer->n_routes; i++) {
		const struct visit v = {t->f, t->consumer->routes[i], host, db, &t->lines[i]};
		if (!v.route->is_ignored && handlers_choose(t->handlers, v.route) == host &&
			check_route(&v, err) != RC_OK)
			return err->rc;
	}
	return RC_OK;
}

/* inboxd --check would log a note as a warning.  `route` is NULL for the whole consumer. */
static void tell(struct findings *f, const char *route, const char *line)
{
	if (line[0] == '\0')
		return;
	AUTO(free) char *text =
		route != NULL ? xasprintf("route \"%s\": %s", route, line) : xstrdup(line);
	if (f->form != FINDINGS_LOG)
		findings_add(f, FINDING_NOTE, "transactions", "%s", text);
	else if (!f->is_quiet)
		(void)printf("%s: %s\n", f->subject, text);
}

/* Returns NULL if the routes differ. */
static const char *common_line(const struct transactions_check *t)
{
	const char *common = NULL;
	for (size_t i = 0; i < t->consumer->n_routes; i++) {
		if (t->consumer->routes[i]->is_ignored)
			continue;
		if (common != NULL && strcmp(common, buf_str(&t->lines[i])) != 0)
			return NULL;
		common = buf_str(&t->lines[i]);
	}
	return common;
}

void transactions_end(struct transactions_check *t)
{
	const char *common = common_line(t);
	if (common != NULL)
		tell(t->f, NULL, common);
	for (size_t i = 0; i < t->consumer->n_routes; i++) {
		if (common == NULL)
			tell(t->f, t->consumer->routes[i]->name, buf_str(&t->lines[i]));
		buf_done(&t->lines[i]);
	}
	free(t->lines);
}
