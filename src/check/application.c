/* SPDX-License-Identifier: MIT */
/* Checks the broker, the queues and the tables that an application has named. */
#include "check/application.h"

#include "base/fd.h"
#include "base/json.h"
#include "inbox/array.h"
#include "mq/mq.h"

static struct json member(struct bytes description, const char *pointer)
{
	struct json value;
	(void)json_find(bytes_or_empty(description), pointer, &value);
	return value;
}

static void note_error(struct findings *f)
{
	f->needs_person = f->is_lasting = true;
}

static bool contains(struct json list, const char *name)
{
	for (struct json_each e = json_each_of(&list); json_each_next(&e);) {
		AUTO(free) char *text = json_new_text(&e.value);
		if (strcmp(text, name) == 0)
			return true;
	}
	return false;
}

bool application_declares(struct bytes description, const char *queue)
{
	return contains(member(description, "/declares"), queue);
}

void application_check_routes(struct findings *f, struct bytes description,
	const struct config_consumer *c, const struct handlers *handlers, const struct host *host)
{
	const struct json sources = member(description, "/routes");
	for (struct json_each e = json_each_of(&sources);
		config_has_routes(c) && e.is_object && json_each_next(&e);) {
		AUTO(free) char *source = json_new_text(&(struct json){JSON_STRING, e.name});
		for (size_t i = 0; strcmp(source, c->route.text) == 0 && i < c->n_exact_routes;
			i++) {
			const struct config_route *r = c->routes[i];
			if (!r->is_ignored && handlers_host(handlers, r) == host &&
				!contains(e.value, r->name))
				findings_add(f, FINDING_WARNING, "routes",
					"the application has no handler for \"%s\", so that route "
					"has no effect" FINDING_NEXT "correct its name",
					r->name);
		}
	}
}

/* ---- tables ---------------------------------------------------------------------------------- */

/* An ORM also maps tables that no handler uses, so only the lack of all rights is an error.  The
 * statement is planned before it sets the path, and src/db/context.c has saved the user's. */
void application_check_tables(struct findings *f, struct bytes description, struct db_conn *db)
{
	enum { MISSING, DENIED, SEQUENCES, HAS_NO_RIGHTS, ROLE };
	static const char sql[] =
		"WITH t AS (SELECT name, c.oid, ("
		"  SELECT count(*) FILTER (WHERE has_table_privilege(c.oid, p)) "
		"  FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p) AS rights "
		" FROM json_array_elements_text($1::json) name, "
		"  set_config('search_path', coalesce($2, "
		"  current_setting('inboxd.handler_search_path')), true) "
		"p, LATERAL (SELECT to_regclass(name || left(p, 0))::oid) c (oid)) "
		"SELECT string_agg(name, ', ') FILTER (WHERE oid IS NULL), "
		" string_agg(oid::regclass::text, ', ') FILTER (WHERE rights < 4), ("
		"  SELECT string_agg(DISTINCT s.seqrelid::regclass::text, ', ') "
		"  FROM t JOIN pg_attrdef a ON a.adrelid = t.oid "
		"  JOIN pg_depend d ON d.classid = a.tableoid AND d.objid = a.oid "
		"  JOIN pg_sequence s ON s.seqrelid = d.refobjid "
		"  WHERE NOT has_sequence_privilege(s.seqrelid, 'USAGE, UPDATE')), "
		" (max(rights) = 0)::integer, quote_ident(current_user) FROM t";
	const struct json tables = member(description, "/tables");
	const struct json path = member(description, "/search_path");
	AUTO(free) char *search_path = path.kind == JSON_STRING ? json_new_text(&path) : NULL;
	AUTO(free) char *names = json_new_text(&tables);
	AUTO(result) struct db_result *res = NULL;
	struct err err;
	if (tables.kind != JSON_ARRAY)
		return;
	if (db_exec(db, sql, VALUES(value_text(names), value_text(search_path)), false, &res,
		    &err) != RC_OK) {
		findings_add(f, FINDING_WARNING, "tables",
			"the application's tables cannot be looked up: %s" FINDING_NEXT
			"grant USAGE on their schemas",
			err_words(&err));
		return;
	}
	const char *role = db_result_text(res, 0, ROLE);
	const bool is_error = bytes_match(db_result_value(res, 0, HAS_NO_RIGHTS), "1");
	const enum finding_level level = is_error ? FINDING_ERROR : FINDING_WARNING;
	if (is_error)
		note_error(f);
	if (db_result_value(res, 0, MISSING).size != 0)
		findings_add(f, level, "tables",
			"the database lacks tables of the application: %s" FINDING_NEXT
			"run the application's migrations, or correct database.conninfo",
			db_result_text(res, 0, MISSING));
	if (db_result_value(res, 0, DENIED).size != 0)
		findings_add(f, level, "tables",
			"the role %s lacks rights on tables of the application" FINDING_NEXT
			"GRANT SELECT, INSERT, UPDATE, DELETE ON %s TO %s",
			role, db_result_text(res, 0, DENIED), role);
	if (db_result_value(res, 0, SEQUENCES).size != 0)
		findings_add(f, FINDING_WARNING, "tables",
			"the role %s lacks rights on sequences of the application" FINDING_NEXT
			"GRANT USAGE ON SEQUENCE %s TO %s",
			role, db_result_text(res, 0, SEQUENCES), role);
}

/* ---- the broker ------------------------------------------------------------------------------ */

static struct mq_conn *log_in(const struct config_broker *b, struct mq_place *at, struct err *err)
{
	struct mq_conn *mq = NULL;
	for (size_t i = 0; i < b->uris.n; i++)
		if (mq_conn_open(b, i, "inboxd --check", -1, &mq, at, err) == RC_OK)
			break;
	return mq;
}

/* A cluster without a name is recognized by a node or an address that both places have. */
static bool is_same_cluster(const struct mq_place *a, const struct mq_place *b)
{
	AUTO(free) char *all = xasprintf(" %s ", a->places), *words = xstrdup(b->places);
	if (a->cluster[0] != '\0' || b->cluster[0] != '\0')
		return strcmp(a->cluster, b->cluster) == 0;
	for (char *rest = words; rest != NULL;) {
		AUTO(free) char *word = xasprintf(" %s ", strsep(&rest, " "));
		if (strstr(all, word) != NULL)
			return true;
	}
	return false;
}

/* One broker may have many names, so this logs in as the application does.  Returns that
 * connection if it leads to the consumer's virtual host. */
static struct mq_conn *compare_brokers(
	struct findings *f, const struct config_broker *theirs, const struct mq_place *our_place)
{
	struct mq_place at;
	struct err err;
	struct mq_conn *mq = log_in(theirs, &at, &err);
	const bool has_our_vhost = strcmp(at.vhost, our_place->vhost) == 0;
	if (mq != NULL && has_our_vhost && is_same_cluster(&at, our_place))
		return mq;
	if (mq == NULL && has_our_vhost && strncmp(theirs->uris.items[0], "amqps:", 6) == 0) {
		findings_add(f, FINDING_SKIPPED, "broker",
			"the application's broker %s cannot be reached with inboxd's TLS options: "
			"%s",
			at.address, err.text);
		return NULL;
	}
	note_error(f);
	findings_add(f, FINDING_ERROR, "broker",
		"the application's broker is %s, vhost \"%s\", and the consumer's is %s, vhost "
		"\"%s\"%s%s" FINDING_NEXT
		"correct the broker's URL in the application, or broker.uri%s",
		at.address, at.vhost, our_place->address, our_place->vhost,
		mq == NULL ? "; the application's login fails: " : "", mq == NULL ? err.text : "",
		mq != NULL && has_our_vhost ? "; list both there if they are nodes of one cluster"
					    : "");
	mq_conn_close(mq, true);
	return NULL;
}

static struct mq_conn *check_address(struct findings *f, struct json uris,
	const struct config_broker *ours, const struct mq_place *our_place)
{
	enum { URIS_MAX = 16 };
	char *items[URIS_MAX];
	struct config_broker theirs = {.name = ours->name,
		.uris = {.items = items},
		.heartbeat_s = ours->heartbeat_s,
		.connect_timeout_ms = ours->connect_timeout_ms,
		.tls = ours->tls};
	if (uris.kind == JSON_STRING)
		items[theirs.uris.n++] = json_new_text(&uris);
	for (struct json_each e = json_each_of(&uris);
		theirs.uris.n < URIS_MAX && json_each_next(&e);)
		items[theirs.uris.n++] = json_new_text(&e.value);
	for (size_t i = 0; i < theirs.uris.n; i++)
		items[i][strcspn(items[i], "?")] = '\0';
	struct mq_conn *mq = theirs.uris.n != 0 ? compare_brokers(f, &theirs, our_place) : NULL;
	for (size_t i = 0; i < theirs.uris.n; i++)
		free(items[i]);
	return mq;
}

static bool is_configured(const struct config *config, const char *queue)
{
	for (size_t i = 0; i < config->n_consumers; i++)
		if (strcmp(config->consumers[i]->queue, queue) == 0)
			return true;
	return false;
}

/* Another daemon or the framework's own worker may be down just now, so this is only a warning. */
static void check_queues(
	struct findings *f, struct json queues, const struct config *config, struct mq_conn *mq)
{
	for (struct json_each e = json_each_of(&queues); json_each_next(&e);) {
		AUTO(free) char *queue = json_new_text(&e.value);
		if (!is_configured(config, queue) && !mq_has_consumer(mq, queue))
			findings_add(f, FINDING_WARNING, "queues",
				"the application's queue \"%s\" has no consumer" FINDING_NEXT
				"add a consumer for the queue, or start the worker that serves it",
				queue);
	}
}

void application_check_broker(struct findings *f, struct bytes description,
	const struct config *config, const struct config_consumer *c)
{
	struct mq_place place;
	struct err reported;
	struct mq_conn *ours = description.size != 0 ? log_in(c->broker, &place, &reported) : NULL;
	if (ours == NULL)
		return;
	struct mq_conn *theirs =
		check_address(f, member(description, "/broker"), c->broker, &place);
	check_queues(f, member(description, "/queues"), config, theirs != NULL ? theirs : ours);
	mq_conn_close(theirs, true);
	mq_conn_close(ours, true);
}
