/* SPDX-License-Identifier: MIT */
/* inboxctl consumers: lists what the database remembers of consumers, accepts changes, renames,
 * removes. */
#include "ctl/ctl.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/fd.h"
#include "config/route_keys.h"
#include "config/scalar.h"
#include "inbox/registration.h"
#include "mq/uri.h"

struct consumers_options {
	struct ctl ctl;
	bool yes;
};

/* What identifies a consumer, as parameters of the statements below. */
enum { N_CONFIGURED = 7, N_IDENTITY = 9 };
struct identity {
	struct db_value args[N_IDENTITY + 2]; /* and two about routes */
	struct mq_uri uri;
	struct number_text keep;
};

/* place: of its broker, "" if that is not known. */
static void identify(const struct ctl *ctl, const struct config_consumer *c,
	const struct mq_place *place, struct identity *ret)
{
	const struct config_broker *b = c->broker;
	struct err err;
	if (b->unset != NULL)
		ctl_fail(ctl, EX_CONFIG, "%s", b->unset);
	if (b->vhost == NULL && mq_uri_parse(b->uris.items[0], &ret->uri, &err) != RC_OK) {
		(void)err_ctx(&err, "broker \"%s\"", b->name);
		ctl_fail_err(ctl, &err);
	}
	const struct db_value args[N_IDENTITY] = {value_text(c->identity),
		value_text(b->vhost != NULL ? b->vhost : ret->uri.vhost), value_text(c->queue),
		value_text(c->defaults.key.text), value_text(c->defaults.fingerprint.text),
		value_int(&ret->keep, c->keep_s), value_text(c->name), value_text(place->cluster),
		value_text(place->places)};
	memcpy(ret->args, args, sizeof args);
}

/* A time that keys are known, as the configuration has it.  NULL: no daemon has said it yet. */
static void add_retention(struct table *t, const char *seconds)
{
	AUTO(buf) struct buf text = {0};
	if (seconds == NULL) {
		table_add(t, bytes_str(NULL));
		return;
	}
	uint64_t keep_s = strtoull(seconds, NULL, 10);
	if (keep_s != 0)
		scalar_add(&text, SCALAR_DURATION, 1000 * keep_s);
	table_add(t, bytes_str(keep_s != 0 ? buf_str(&text) : "forever"));
}

struct route_change {
	struct buf record; /* of the configuration */
	struct buf was, is;
};

static void auto_route_change(struct route_change *change)
{
	buf_done(&change->record);
	buf_done(&change->was);
	buf_done(&change->is);
}

/* Whether the routes give some messages other keys than before. */
static bool find_route_change(
	struct ctl *ctl, const struct config_consumer *c, struct route_change *ret)
{
	AUTO(buf) struct buf stored = {0};
	AUTO(result) struct db_result *res =
		ctl_query(ctl, STORED_ROUTES_SQL, VALUES(value_text(c->identity)), true);
	routes_read_stored(c, res, &stored);
	route_keys_add(c, &ret->record);
	return route_keys_differ(buf_bytes(&stored), buf_bytes(&ret->record), &ret->was, &ret->is);
}

/* ---- list ----------------------------------------------------------------------------------- */

static const char columns[] = "consumer broker vhost queue key fingerprint retention registered_at "
			      "accepted_at paused_at configuration entry";
enum { COLUMN_RETENTION = 6, COLUMN_CONFIGURATION = 10, SELECTED_ENTRY = 10 };

static const char list_sql[] =
	"SELECT consumer, broker, vhost, queue, key_rule, fingerprint_rule, "
	"keep_s, " CTL_UTC("registered_at") ", " CTL_UTC("accepted_at") ", " CTL_UTC(
		"paused_at") ", entry FROM @.consumer_view "
			     "ORDER BY consumer, entry";

static const char same_sql[] =
	"SELECT (vhost, queue, key_rule, fingerprint_rule, coalesce(keep_s, $6)) = "
	"($2, $3, $4, $5, $6::bigint) FROM @.consumer_view WHERE consumer = $1 AND entry = $7";

/* How the configuration compares with a registered entry; NULL: it was not read. */
static const char *compare(struct ctl *ctl, const char *identity, const char *entry)
{
	const struct mq_place unknown = {0};
	struct identity new;
	if (ctl->config == NULL)
		return NULL;
	const struct config_consumer *c =
		entry != NULL ? config_find_consumer(ctl->config, entry) : NULL;
	if (c == NULL || strcmp(c->identity, identity) != 0)
		return "not in it";
	identify(ctl, c, &unknown, &new);
	AUTO(result) struct db_result *res =
		ctl_query(ctl, same_sql, N_CONFIGURED, new.args, false);
	AUTO(route_change) struct route_change change = {0};
	return db_result_rows(res) != 0 && ctl_text(res, 0, 0)[0] == 't' &&
			!find_route_change(ctl, c, &change)
		? "same"
		: "differs";
}

static int list(struct ctl *ctl)
{
	AUTO(result) struct db_result *res = ctl_query(ctl, list_sql, 0, NULL, false);
	AUTO(table) struct table t = {0};
	table_init(&t, ctl->json, columns);
	for (size_t i = 0; i < db_result_rows(res); i++) {
		for (size_t k = 0; k < COLUMN_CONFIGURATION; k++)
			if (k == COLUMN_RETENTION)
				add_retention(&t, ctl_text(res, i, k));
			else
				table_add(&t, db_result_value(res, i, k));
		const char *entry = ctl_text(res, i, SELECTED_ENTRY);
		table_add(&t, bytes_str(compare(ctl, ctl_text(res, i, 0), entry)));
		table_add(&t, bytes_str(entry));
	}
	ctl_write_table(&t);
	return EX_OK;
}

/* ---- accept --------------------------------------------------------------------------------- */

#define BROKER "nullif($8, ''), pg_catalog.string_to_array(nullif($9, ''), ' ')"

/* A row for each difference; one of NULLs if there is none; no row if the consumer is not
 * registered.  A new entry differs only by the rules. */
static const char differences_sql[] =
	"SELECT f.name, f.old, f.new FROM @.consumer c LEFT JOIN @.entry_view e "
	"ON e.consumer = c.id AND e.entry = $7 LEFT JOIN LATERAL (VALUES "
	"('broker', coalesce(e.cluster, pg_catalog.array_to_string(e.places, ' ')), "
	"CASE WHEN @.is_other_broker(e.cluster, e.places, " BROKER
	") THEN coalesce(nullif($8, ''), $9) END), "
	"('vhost', e.vhost, $2), ('queue', e.queue, $3), ('key', c.key_rule, $4), "
	"('fingerprint', c.fingerprint_rule, $5), ('retention', c.keep_s::text, $6), ('routes', "
	"$10, $11)) "
	"f(name, old, new) ON f.new <> f.old WHERE c.name = $1";
static const char accept_sql[] =
	"SELECT @.accept_entry($7, $1, " BROKER ", $2, $3, $4, $5, $6::bigint), "
	"CASE WHEN $10::bytea IS NOT NULL THEN @.accept_routes($1, $10::bytea) END";

static void print_differences(const struct ctl *ctl, const char *name, const struct db_result *res)
{
	AUTO(table) struct table t = {0};
	table_init(&t, ctl->json, "name old new");
	for (size_t i = 0; i < db_result_rows(res) && ctl_text(res, i, 0) != NULL; i++) {
		table_add(&t, db_result_value(res, i, 0));
		for (size_t k = 1; k < 3; k++)
			if (strcmp(ctl_text(res, i, 0), "retention") == 0)
				add_retention(&t, ctl_text(res, i, k));
			else
				table_add(&t, db_result_value(res, i, k));
	}
	if (ctl->json)
		(void)printf("{\"consumer\": \"%s\", \"changes\": ", name);
	ctl_write_table(&t);
	if (ctl->json)
		(void)printf("}\n");
}

/* A consumer that is not registered can only be refused for its name. */
static int accept_name(struct ctl *ctl, const char *name, const struct identity *new)
{
	static const char sql[] = "SELECT 'name', old, $1 FROM @.accept_old_name($1, $2, $3) old";
	AUTO(result) struct db_result *res = NULL;
	struct err err;
	if (ctl_change(ctl, sql, 3, new->args, &res, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	if (ctl_text(res, 0, 1) == NULL)
		ctl_fail(ctl, CTL_NO,
			"consumer \"%s\" is not registered in this database: inboxd will do that "
			"at its start",
			name);
	print_differences(ctl, name, res);
	(void)fprintf(stderr, "accepted: it begins without keys\n");
	return EX_OK;
}

/* With another broker, the database may be a copy, whose delayed work must not run. */
static void check_broker(struct ctl *ctl, const struct identity *new)
{
	enum { NAME, VHOST, ENTRY = 6, CLUSTER, PLACES };
	const struct db_value *a = new->args;
	AUTO(result) struct db_result *res = ctl_commit(ctl,
		"SELECT refused FROM @.enter_broker($1, $2, $3, $4, $5) WHERE is_final",
		VALUES(a[NAME], a[ENTRY], a[CLUSTER], a[PLACES], a[VHOST]));
	if (db_result_rows(res) != 0 && ctl_text(res, 0, 0) != NULL)
		ctl_fail(ctl, CTL_NO, "%s", ctl_text(res, 0, 0));
}

static int accept_consumer(struct ctl *ctl)
{
	struct mq_conn *mq = NULL;
	struct mq_place place = {0};
	struct identity new;
	struct err err;
	(void)ctl_config(ctl);
	const struct config_consumer *c = ctl_find_consumer(ctl, ctl->operands[0]);
	ctl->database = c->database->name;
	/* A broker that does not answer stays as it is registered. */
	if (ctl_open_broker(c->broker, "inboxctl consumers", &mq, &place, &err) != RC_OK)
		(void)fprintf(stderr, "the broker is not compared: %s\n", err.text);
	mq_conn_close(mq, true);
	identify(ctl, c, &place, &new);
	check_broker(ctl, &new);
	AUTO(route_change) struct route_change change = {0};
	const bool has_changed_routes = find_route_change(ctl, c, &change);
	new.args[N_IDENTITY] = value_text(buf_str(&change.was));
	new.args[N_IDENTITY + 1] = value_text(buf_str(&change.is));
	AUTO(result) struct db_result *differences =
		ctl_query(ctl, differences_sql, N_IDENTITY + 2, new.args, false);
	AUTO(result) struct db_result *none = NULL;
	if (db_result_rows(differences) == 0)
		return accept_name(ctl, c->name, &new);
	print_differences(ctl, c->name, differences);
	if (ctl_text(differences, 0, 0) == NULL) {
		(void)fprintf(stderr, "database and configuration say the same\n");
		return EX_OK;
	}
	new.args[N_IDENTITY] =
		has_changed_routes ? value_bytea(buf_bytes(&change.record)) : value_text(NULL);
	if (ctl_change(ctl, accept_sql, N_IDENTITY + 1, new.args, &none, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	bool has_other_keys = has_changed_routes;
	for (size_t i = 0; i < db_result_rows(differences); i++)
		has_other_keys |= strcmp(ctl_text(differences, i, 0), "key") == 0;
	(void)fprintf(stderr, "accepted%s\n",
		has_other_keys
			? "; under another key, a copy of a message that is done takes effect again"
			: "");
	return EX_OK;
}

/* ---- rename --------------------------------------------------------------------------------- */

static int rename_consumer(struct ctl *ctl)
{
	AUTO(result) struct db_result *res = NULL;
	const char *new = ctl->operands[1];
	const struct db_value args[] = {value_text(ctl->operands[0]), value_text(new)};
	struct err err;
	if (!scalar_is_name(new))
		ctl_fail(ctl, EX_USAGE, "\"%s\" cannot be a name: " SCALAR_NAME_HINT, new);
	if (ctl_change(ctl, "SELECT @.rename_consumer($1, $2)", 2, args, &res, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	if (ctl_text(res, 0, 0) != NULL)
		ctl_fail(ctl, CTL_NO, "%s", ctl_text(res, 0, 0));
	(void)fprintf(stderr, "renamed; change the name in the configuration, too\n");
	return EX_OK;
}

/* ---- remove --------------------------------------------------------------------------------- */

/* A daemon with this configuration would register it again, without keys. */
static void refuse_configured(struct ctl *ctl, const char *name)
{
	const struct config_database login = ctl_login(ctl);
	for (size_t i = 0; ctl->config != NULL && i < ctl->config->n_consumers; i++) {
		const struct config_consumer *c = ctl->config->consumers[i];
		if (strcmp(c->database->name, login.name) == 0 &&
			(strcmp(c->identity, name) == 0 || strcmp(c->name, name) == 0))
			ctl_fail(ctl, CTL_NO,
				"%s still has consumer \"%s\": take it out of the configuration of "
				"all daemons first, and reload them",
				ctl->config->path, c->name);
	}
}

static int remove_consumer(struct ctl *ctl)
{
	enum { FROM_KEY, FROM_ENTITY, REFUSED, KEYS, IS_DONE, REPORT_EVERY_MS = 10000 };
	const char *name = ctl->operands[0];
	AUTO(result) struct db_result *last = NULL;
	uint64_t keys = 0, report_at_ms = clock_ms() + REPORT_EVERY_MS;
	struct err err;
	refuse_configured(ctl, name);
	(void)fputs(
		"This would delete the consumer's keys, results, versions, offsets and discarded "
		"messages.\nIf it ever runs again, copies of its old messages take effect a "
		"second time.\nIts history stays until it expires.  inboxctl erase then finds it "
		"by a value, --key or --text, but not by --consumer.\n",
		stderr);
	if (!((struct consumers_options *)ctl)->yes && !ctl_says_yes(""))
		ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	while (last == NULL || ctl_text(last, 0, IS_DONE)[0] != 't') {
		struct db_result *res = NULL;
		if (ctl_change(ctl, "SELECT * FROM @.remove_consumer($1, $2, $3)",
			    VALUES(value_text(name),
				    value_text(last != NULL ? ctl_text(last, 0, FROM_KEY) : NULL),
				    value_text(
					    last != NULL ? ctl_text(last, 0, FROM_ENTITY) : NULL)),
			    &res, &err) != RC_OK)
			ctl_fail_err(ctl, &err);
		db_result_free(last);
		last = res;
		if (ctl_text(res, 0, REFUSED) != NULL)
			ctl_fail(ctl, CTL_NO, "%s", ctl_text(res, 0, REFUSED));
		keys += strtoull(ctl_text(res, 0, KEYS), NULL, 10);
		if (clock_ms() >= report_at_ms) {
			(void)fprintf(stderr, "%" PRIu64 " keys so far\n", keys);
			report_at_ms = clock_ms() + REPORT_EVERY_MS;
		}
	}
	if (ctl->json)
		(void)printf("{\"consumer\": \"%s\", \"keys\": %" PRIu64 "}\n", name, keys);
	(void)fprintf(stderr, "removed, with %" PRIu64 " key%s\n", keys, keys == 1 ? "" : "s");
	return EX_OK;
}

static const struct ctl_option options[] = {
	{0, "yes", NULL, "do not ask", offsetof(struct consumers_options, yes), .verbs = "remove"},
};

const struct ctl_command ctl_consumers = {.name = "consumers",
	.operands = "[list | accept NAME | rename OLD NEW | remove NAME]",
	.summary = "Lists the consumers in the database; accepts a change, renames or removes one",
	.details =
		"\nThe database stores each consumer's broker, vhost and queue, the rules for its\n"
		"keys and fingerprints, and how long keys are kept.  inboxd does not run a\n"
		"consumer whose configuration differs from these settings: messages could be\n"
		"repeated or skipped.  \"accept\" shows the differences and stores the configured\n"
		"settings.\n\n"
		"\"rename\" renames a consumer, which keeps its keys and parked messages.  Stop "
		"its\n"
		"daemons first, and change the name in their configuration.\n\n"
		"\"remove\" deletes a consumer that no daemon runs any more, with all its keys.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct consumers_options),
	.verbs = {{"list", 0, "no operand", list},
		{"accept", 1, "one consumer", accept_consumer, true},
		{"rename", 2, "the old name and the new one", rename_consumer, true},
		{"remove", 1, "one consumer", remove_consumer}}};
