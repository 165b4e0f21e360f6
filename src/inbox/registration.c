/* SPDX-License-Identifier: MIT */
/* Registers a consumer and its routes in the database. */
#include "inbox/registration.h"

#include "base/fd.h"
#include "config/route.h"
#include "config/route_keys.h"
#include "db/grants.h"
#include "inbox/sql.h"

void routes_read_stored(
	const struct config_consumer *c, const struct db_result *res, struct buf *out)
{
	if (db_result_rows(res) == 0)
		return;
	const struct bytes record = db_result_value(res, 0, 0);
	if (record.data != NULL)
		buf_add(out, record.data, record.size);
	else if (db_result_int(res, 0, 1) != 0)
		route_keys_add_plain(c, out);
}

/* Adds the new routes to the stored ones.  But if a message may get another key, it appends the
 * reason to *ret_refused. */
static enum rc register_routes(struct inbox *x, struct buf *ret_refused, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	AUTO(buf) struct buf stored = {0}, present = {0}, merged = {0}, was = {0}, is = {0};
	const struct config_consumer *c = x->consumer;
	inbox_queue_begin(x, END_LATER);
	inbox_queue(x, "SELECT FROM @.consumer WHERE name = $1::text FOR NO KEY UPDATE",
		VALUES(value_text(c->identity)), NULL);
	inbox_queue(x, STORED_ROUTES_SQL, VALUES(value_text(c->identity)), &res);
	inbox_send_end(x, END_LATER);
	if (inbox_wait(x, NULL, err) != RC_OK)
		return err->rc;
	routes_read_stored(c, res, &stored);
	route_keys_add(c, &present);
	route_keys_merge(buf_bytes(&stored), buf_bytes(&present), &merged);
	if (route_keys_differ(buf_bytes(&stored), buf_bytes(&present), &was, &is))
		buf_addf(ret_refused, "keys that were made by %s would now be made by %s",
			buf_str(&was), buf_str(&is));
	if (ret_refused->size != 0 || merged.size == stored.size)
		return inbox_rollback(x, err);
	inbox_queue(x, "UPDATE @.consumer SET routes = $2::bytea WHERE name = $1::text",
		VALUES(value_text(c->identity), value_bytea(buf_bytes(&merged))), NULL);
	inbox_send_end(x, END_SAFE);
	return inbox_wait(x, NULL, err);
}

/* Sharing a queue is harmless for consumers of a stream, which each read all messages, and for
 * consumers without `dedup: inbox`, which do not rely on stored keys. */
static bool needs_own_queue(const struct inbox *x)
{
	return !x->consumer->stream && inbox_decides(x);
}

/* Under a new name, each copy of a finished message would run again.  An old name, and a rename
 * that a failover has lost, are left to register_entry, which has other advice. */
static enum rc refuse_new_name(struct inbox *x, const struct inbox_origin *origin, struct err *err)
{
	static const char sql[] =
		"SELECT name, is_certain FROM @.holder_of_keys($1, nullif($2, ''), "
		"pg_catalog.string_to_array(nullif($3, ''), ' '), $4, $5) h "
		"WHERE @.renamed_to($1, $4, $5) IS NULL AND NOT EXISTS (SELECT FROM "
		"@.former_name($4, $5, NULL) f (name), @.watch_lineage() w "
		"WHERE f.name = h.name AND w.gap_since IS NOT NULL)";
	const struct config_consumer *c = x->consumer;
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, sql,
		VALUES(value_text(c->identity), value_text(origin->cluster),
			value_text(origin->places), value_text(origin->vhost),
			value_text(c->queue)),
		&res);
	if (inbox_wait(x, NULL, err) != RC_OK) {
		(void)grants_advise_daemon(x->db, err);
		return err_ctx(err, "registering consumer \"%s\"", c->name);
	}
	if (db_result_rows(res) == 0)
		return RC_OK;
	const char *other = db_result_text(res, 0, 0);
	if (db_result_int(res, 0, 1) == 0)
		return err_set(err, RC_UNAVAILABLE,
			"waiting for the broker, to see whether consumer \"%s\" has this queue",
			other);
	return err_set(err, RC_FATAL,
		"consumer \"%s\" is new, but \"%s\" has the keys of its queue: run `inboxctl "
		"consumers rename %s %s`; or to begin without keys, although messages that are "
		"done may then run again, `inboxctl consumers accept %s`",
		c->name, other, other, c->identity, c->name);
}

/* A copy of the database may show only by its broker. */
static enum rc enter_broker(struct inbox *x, const struct inbox_origin *origin, struct err *err)
{
	const struct config_consumer *c = x->consumer;
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, "SELECT * FROM @.enter_broker($1, $2, $3, $4, $5)",
		VALUES(value_text(c->identity), value_text(c->name), value_text(origin->cluster),
			value_text(origin->places), value_text(origin->vhost)),
		&res);
	if (inbox_wait(x, NULL, err) != RC_OK) {
		(void)grants_advise_daemon(x->db, err);
		return err_ctx(err, "registering consumer \"%s\"", c->name);
	}
	return db_result_text(res, 0, 0) == NULL
		? RC_OK
		: err_set(err, db_result_int(res, 0, 1) != 0 ? RC_FATAL : RC_UNAVAILABLE,
			  "consumer \"%s\": %s", c->name, db_result_text(res, 0, 0));
}

enum rc inbox_register(struct inbox *x, const struct inbox_origin *origin, struct err *err)
{
	static const char register_sql[] =
		"SELECT r.consumer, r.refused, r.key_form, "
		"(SELECT c.routes IS NOT NULL FROM @.consumer c WHERE c.name = $1) "
		"FROM @.register_entry($12, $1, nullif($2, ''), "
		"pg_catalog.string_to_array(nullif($3, ''), ' '), $4, $5, $6, $7, $8::bigint, "
		"$9, $10, $11) r";
	const struct config_consumer *c = x->consumer;
	const struct db_value args[] = {value_text(c->identity), value_text(origin->cluster),
		value_text(origin->places), value_text(origin->vhost), value_text(c->queue),
		value_text(c->defaults.key.text), value_text(c->defaults.fingerprint.text),
		VALUE_INT(c->keep_s), value_text(c->dead_letter.exchange),
		value_text(c->dead_letter.routing_key),
		value_text(c->dead_letter.exchange != NULL ? c->broker_name : NULL),
		value_text(c->name)};
	AUTO(result) struct db_result *res = NULL;

	if (enter_broker(x, origin, err) != RC_OK ||
		(needs_own_queue(x) && refuse_new_name(x, origin, err) != RC_OK))
		return err->rc;
	inbox_send(x, END_SAFE, register_sql, 12, args, &res);
	if (inbox_wait(x, NULL, err) != RC_OK) {
		(void)grants_advise_daemon(x->db, err);
		return err_ctx(err, "registering consumer \"%s\"", c->name);
	}
	const char *refused = db_result_text(res, 0, 1);
	AUTO(buf) struct buf of_routes = {0};
	if (db_result_text(res, 0, 0) != NULL && db_result_int(res, 0, 0) == 0)
		return err_set(err, RC_FATAL, "consumer \"%s\": %s", c->name, refused);
	if (refused == NULL && (config_has_routes(c) || db_result_int(res, 0, 3) != 0) &&
		register_routes(x, &of_routes, err) != RC_OK)
		return err_ctx(err, "registering the routes of consumer \"%s\"", c->name);
	refused = of_routes.size != 0 ? buf_str(&of_routes) : refused;
	if (refused != NULL)
		return err_set(err, RC_FATAL,
			"consumer \"%s\" differs from its stored settings: %s; to continue with "
			"this configuration, although messages that are done may then run again, "
			"run `inboxctl consumers accept %s`",
			c->name, refused, c->name);
	x->id = (int32_t)db_result_int(res, 0, 0);
	x->key_form = (enum key_form)db_result_int(res, 0, 2);
	if (c->journal_s == 0)
		return RC_OK;
	inbox_send(x, END_QUICK, "SELECT @.note_journal($1, $2)",
		VALUES(VALUE_INT(x->id), VALUE_INT(c->journal_s)), NULL);
	return inbox_wait(x, "registering the journal", err);
}

enum rc inbox_find_rival(
	struct inbox *x, const struct inbox_origin *origin, struct buf *ret, struct err *err)
{
	static const char sql[] =
		"SELECT c.name FROM @.entry_view e JOIN @.consumer c ON c.id = e.consumer "
		"WHERE e.vhost = $1::text AND e.queue = $2::text AND c.name <> $3::text AND NOT "
		"@.is_other_broker(e.cluster, e.places, nullif($4::text, ''), "
		"pg_catalog.string_to_array($5::text, ' ')) ORDER BY c.id LIMIT 1";
	const struct config_consumer *c = x->consumer;
	AUTO(result) struct db_result *res = NULL;
	if (!needs_own_queue(x) || origin->places[0] == '\0')
		return RC_OK;
	inbox_send(x, END_QUICK, sql,
		VALUES(value_text(origin->vhost), value_text(c->queue), value_text(c->identity),
			value_text(origin->cluster), value_text(origin->places)),
		&res);
	if (inbox_wait(x, "looking for other consumers of the queue", err) != RC_OK)
		return err->rc;
	if (db_result_rows(res) == 0)
		return RC_OK;
	const char *other = db_result_text(res, 0, 0);
	buf_addf(ret,
		"consumer \"%s\" has the same queue, and its own keys and parked messages\n"
		"if that is the old name of \"%s\", use `inboxctl consumers rename` before the new "
		"one runs, and otherwise set `identity: %s`; if another daemon runs it, give each "
		"a queue of "
		"its own; if it is no longer used: `inboxctl consumers remove %s`",
		other, c->name, other, other);
	return RC_OK;
}

enum rc inbox_try(struct inbox *x, struct err *err)
{
	const struct inbox_origin nowhere = {"", "", ""};
	const struct db_value name = value_text(x->consumer->identity);
	AUTO(result) struct db_result *res = NULL;
	db_conn_try(x->db, x->isolation);
	inbox_send(
		x, END_SAFE, "SELECT id, key_form FROM @.consumer WHERE name = $1", 1, &name, &res);
	if (inbox_wait(x, NULL, err) != RC_OK)
		return err_ctx(err, "looking for consumer \"%s\"", x->consumer->name);
	if (db_result_rows(res) == 0)
		return inbox_register(x, &nowhere, err);
	x->id = (int32_t)db_result_int(res, 0, 0);
	x->key_form = (enum key_form)db_result_int(res, 0, 1);
	return RC_OK;
}
