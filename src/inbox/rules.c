/* SPDX-License-Identifier: MIT */
/* Stores the rules of a consumer as JSON, and the facts that they find in parked messages. */
#include "inbox/rules.h"

#include "base/fd.h"
#include "base/json.h"
#include "config/route.h"
#include "inbox/sql.h"

/* Appends an option as a JSON member with a comma, unless the option is not set. */
static void add_option(struct buf *out, const char *name, const char *value)
{
	if (value == NULL)
		return;
	buf_addf(out, "\"%s\": ", name);
	json_add_string(out, bytes_str(value));
	buf_add_byte(out, ',');
}

static void add_search(struct buf *out, const struct config_history *h)
{
	buf_add_str(out, "\"search\": {");
	for (size_t i = 0; i < h->n_search; i++)
		add_option(out, h->named[i].name, h->search[i].text);
	out->size -= h->n_search != 0;
	buf_add_str(out, "},");
}

static void add_routes(struct buf *out, const struct config_consumer *c, bool are_ignored)
{
	const bool skips_same =
		c->order.version.text != NULL && c->same_version == SAME_VERSION_SKIP;
	const char *comma = "";
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *r = c->routes[i];
		if (r->is_ignored != are_ignored)
			continue;
		buf_add_str(out, comma);
		json_add_string(out, bytes_str(r->name != NULL ? r->name : ROUTE_FOR_OTHERS));
		buf_add_str(out, ": {");
		add_option(out, "key", r->key.text);
		add_option(out, "fingerprint", r->fingerprint.text);
		add_option(out, "not_before", r->not_before.text);
		if (r->debounce.quiet_ms != 0) /* The value says which of equal versions wins. */
			add_option(out, "debounce", skips_same ? "first" : "last");
		if (config_has_terms(r))
			add_search(out, &r->history);
		buf_addf(out, "\"has_own_key\": %s}", r->key.scope != NULL ? "true" : "false");
		comma = ",";
	}
}

/* Appends the value of rules.definition, which has each option on which a stored fact depends. */
static void add_definition(struct buf *out, const struct config_consumer *c)
{
	buf_add_byte(out, '{');
	add_option(out, "route", c->route.text);
	add_option(out, "entity", c->order.entity.text);
	add_option(out, "version", c->order.version.text);
	add_option(out, "group", c->group.by.text);
	add_option(out, "encoding", c->body_encoding);
	buf_addf(out, "\"max_bytes\": %llu,", (unsigned long long)c->max_message_bytes);
	buf_addf(
		out, "\"by_inbox\": %s, \"routes\": {", c->dedup == DEDUP_INBOX ? "true" : "false");
	add_routes(out, c, false);
	buf_add_str(out, "}, \"ignored\": {");
	add_routes(out, c, true);
	buf_add_str(out, "}}");
}

enum rc rules_register(struct inbox *x, const char *config_path, struct err *err)
{
	AUTO(buf) struct buf definition = {0};
	AUTO(result) struct db_result *res = NULL;
	add_definition(&definition, x->consumer);
	inbox_send(x, END_SAFE,
		"SELECT @.register_rules($1, $2, " RULES_DAEMON_SQL("$3", "$4") ", $5)",
		VALUES(VALUE_INT(x->id), value_text(x->consumer->name), inbox_host_name(),
			value_bytea(bytes_str(config_path)), value_text(buf_str(&definition))),
		&res);
	if (inbox_wait(x, "registering the rules of the consumer", err) != RC_OK)
		return err->rc;
	x->rules = (int32_t)db_result_int(res, 0, 0);
	if (!config_has_groups(x->consumer))
		return RC_OK;
	inbox_send(x, END_QUICK, "SELECT @.adopt_rate($1, $2, $3::float8 * '1 us'::interval)",
		VALUES(VALUE_INT(x->id), VALUE_INT(x->rules),
			VALUE_INT(config_interval_us(x->consumer->group.rate))),
		NULL);
	return inbox_wait(x, "applying the rate of groups", err);
}

enum rc rules_have_keys_without(struct inbox *x, const char *part, bool *ret, struct err *err)
{
	static const char sql[] =
		"SELECT FROM ((SELECT key FROM @.inbox WHERE consumer = $1::integer ORDER BY key "
		"LIMIT 1) UNION ALL (SELECT key FROM @.inbox WHERE consumer = $1::integer ORDER BY "
		"key DESC LIMIT 1)) k WHERE pg_catalog.get_byte(key, 0) IN (1, 4) AND "
		"position($2::bytea IN key) = 0";
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, sql, VALUES(VALUE_INT(x->id), value_bytea(bytes_str(part))), &res);
	if (inbox_wait(x, "looking at the stored keys", err) != RC_OK)
		return err->rc;
	*ret = db_result_rows(res) != 0;
	return RC_OK;
}

enum rc rules_load_shards(struct inbox *x, struct buf *shards, struct err *err)
{
	static const char sql[] =
		"SELECT DISTINCT pg_catalog.jsonb_path_query(copied_from, '$.*.names[*]') #>> '{}' "
		"FROM @.consumer WHERE id = $1::integer";
	AUTO(result) struct db_result *res = nullptr;
	inbox_send(x, END_QUICK, sql, VALUES(VALUE_INT(x->id)), &res);
	if (inbox_wait(x, "reading the names of other shards", err) != RC_OK)
		return err->rc;
	buf_clear(shards);
	for (size_t row = 0; row < db_result_rows(res); row++) {
		buf_add_str(shards, db_result_text(res, row, 0));
		buf_add_byte(shards, 0);
	}
	return RC_OK;
}

enum rc fingerprint_rules_load(struct inbox *x, struct fingerprint_rules *rules, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, "SELECT @.fingerprint_rules($1)", VALUES(VALUE_INT(x->id)), &res);
	if (inbox_wait(x, "reading earlier rules for fingerprints", err) != RC_OK)
		return err->rc;
	fingerprint_rules_done(rules);
	rules->all = xcalloc(db_result_rows(res) + 1, sizeof *rules->all);
	for (size_t row = 0; row < db_result_rows(res); row++) {
		struct key_rule *rule = &rules->all[rules->n];
		if (!fingerprint_rule_of_text(db_result_text(res, row, 0), rule))
			continue;
		rule->has_first_form = x->key_form == KEY_FORM_FIRST;
		rules->n++;
	}
	return RC_OK;
}

void fingerprint_rules_done(struct fingerprint_rules *rules)
{
	for (size_t i = 0; i < rules->n; i++)
		key_rule_done(&rules->all[i]);
	free(rules->all);
	*rules = (struct fingerprint_rules){0};
}

enum rc rules_store_facts(
	struct inbox *x, struct facts *facts, size_t n, bool is_taken, struct err *err)
{
	static const char sql[] =
		"SELECT @.readmit($1, $2, $3, $4, $5, $6, $7, $8, " INBOX_TIME_SQL(
			"$9") ", $10, $11)";
	static const char doing[] = "storing the facts of a parked message";
	AUTO(free) struct db_result **res = xcalloc(n, sizeof(struct db_result *));
	inbox_queue_begin(x, END_SAFE);
	for (const struct facts *f = facts; f < facts + n; f++)
		inbox_queue(x, sql,
			VALUES(VALUE_INT(f->parked), VALUE_INT(f->token), VALUE_INT(x->rules),
				VALUE_INT(is_taken), value_key(f->key),
				value_bytea_or_empty(f->fingerprint), value_text(f->route),
				value_key(f->entity), VALUE_INT(f->not_before_ms),
				inbox_group(x, f->group), value_key(f->terms)),
			&res[f - facts]);
	inbox_send_end(x, END_SAFE);
	enum rc rc = inbox_wait(x, doing, err);
	for (size_t i = 0; i < n; i++) {
		if (rc == RC_OK)
			rc = inbox_read_outcome(res[i], doing, &facts[i].outcome, err);
		db_result_free(res[i]);
	}
	return rc;
}
