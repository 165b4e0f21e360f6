/* SPDX-License-Identifier: MIT */
/* Reads a stored message for `try --parked` or `rehearse`, in one statement that locks nothing. */
#include "ctl/try/try.h"

#include "inbox/inbox.h"

#include <inttypes.h>
#include <string.h>

enum {
	COLUMN_IDENTITY,
	COLUMN_ENTRY,
	COLUMN_STATE,
	COLUMN_IS_UNDECODABLE,
	COLUMN_HAS_LEASE,
	COLUMN_IS_KEY_TAKEN,
	COLUMN_ATTEMPTS,
	COLUMN_REVISION,
	COLUMN_EXCHANGE,
	COLUMN_ROUTING_KEY,
	COLUMN_REDELIVERED,
	COLUMN_PROPERTIES,
	COLUMN_BODY,
	COLUMN_WAS_ACCEPTED,
	COLUMN_RESULT,
};

/* The number of attempts is the one that a retry would find after the SQL function make_due. */
/* clang-format off */
static const char read_sql[] =
	"SELECT c.name, coalesce(p.entry, c.name), "
	"(SELECT v.state FROM @.parked_view v WHERE v.id = p.id), "
	"p.last_outcome = 'unreadable', "
	"EXISTS (SELECT FROM @.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key AND "
	"i.effect <> 'denied'), "
	"EXISTS (SELECT FROM @.inbox i WHERE i.consumer = p.consumer AND i.key = p.key), "
	"CASE p.state WHEN 'waiting' THEN p.attempts ELSE 0 END, coalesce((SELECT i.revision "
	"FROM @.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key), p.revision), "
	"p.exchange, p.routing_key, p.redelivered, p.properties, @.parked_body(p.id), "
	INBOX_WAS_ACCEPTED_SQL("p") ", "
	"(SELECT i.result FROM @.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) "
	"FROM @.parked p JOIN @.consumer c ON c.id = p.consumer WHERE p.id = $1::bigint";
/* clang-format on */

/* A handled message runs as a first attempt, as it does in a replay. */
static const char history_sql[] =
	"SELECT NULL, NULL, outcome, false, false, true, 0, 0, exchange, routing_key, false, "
	"properties, body, true, NULL FROM @.history WHERE id = $1::bigint AND erased_at IS NULL";

/* If the message's consumer is no longer configured, another one with its identity is used. */
static const struct config_consumer *find_consumer(
	struct ctl *ctl, const struct db_result *res, const char *name)
{
	const struct config *config = ctl_config(ctl);
	const char *database = ctl_find_database(ctl, ctl->database)->name;
	const char *identity = ctl_text(res, 0, COLUMN_IDENTITY);
	const char *entry = name != NULL ? name : ctl_text(res, 0, COLUMN_ENTRY);
	const struct config_consumer *found = NULL;
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		if (strcmp(c->identity, identity) != 0 || strcmp(c->database->name, database) != 0)
			continue;
		if (strcmp(c->name, entry) == 0 || (found == NULL && name == NULL))
			found = c;
	}
	if (found == NULL && name != NULL)
		ctl_fail(ctl, EX_USAGE, "it is a message of \"%s\", and not of \"%s\"", identity,
			name);
	if (found == NULL)
		ctl_fail(ctl, EX_CONFIG,
			"it is a message of \"%s\", which is not configured for database \"%s\"",
			identity, database);
	return found;
}

const char *try_read_stored(struct ctl *ctl, bool is_parked, uint64_t id, struct try_parked *ret)
{
	struct db_result *res =
		ctl_query(ctl, is_parked ? read_sql : history_sql, VALUES(VALUE_INT(id)), true);
	*ret = (struct try_parked){.result = res};
	if (db_result_rows(res) == 0)
		return "it is not stored any more";
	if (db_result_int(res, 0, COLUMN_IS_UNDECODABLE) != 0)
		return "its content is not here: it was never readable";
	const struct bytes body = db_result_value(res, 0, COLUMN_BODY);
	*ret = (struct try_parked){
		.message = {.exchange = db_result_value(res, 0, COLUMN_EXCHANGE),
			.routing_key = db_result_value(res, 0, COLUMN_ROUTING_KEY),
			.redelivered = db_result_int(res, 0, COLUMN_REDELIVERED) != 0,
			.properties = db_result_value(res, 0, COLUMN_PROPERTIES),
			.body = body,
			.body_size = body.size},
		.row = {.attempts = (uint32_t)db_result_int(res, 0, COLUMN_ATTEMPTS),
			.revision = db_result_int(res, 0, COLUMN_REVISION),
			.was_accepted = db_result_int(res, 0, COLUMN_WAS_ACCEPTED) != 0,
			.has_effect = db_result_int(res, 0, COLUMN_HAS_LEASE) != 0,
			.result = db_result_value(res, 0, COLUMN_RESULT)},
		.state = ctl_text(res, 0, COLUMN_STATE),
		.is_key_taken = db_result_int(res, 0, COLUMN_IS_KEY_TAKEN) != 0,
		.result = res};
	return ret->row.has_effect ? TRY_MAY_REPEAT : NULL;
}

struct try_parked try_parked_read(struct ctl *ctl, uint64_t id, const char *name)
{
	struct try_parked parked;
	if (name != NULL)
		(void)ctl_use_database_of(ctl, ctl_find_consumer(ctl, name)->name);
	const char *obstacle = try_read_stored(ctl, true, id, &parked);
	db_conn_close(ctl->db);
	ctl->db = NULL;
	if (db_result_rows(parked.result) == 0)
		ctl_fail(ctl, CTL_NO, "no message %" PRIu64 " is parked", id);
	if (obstacle != NULL && !parked.row.has_effect)
		ctl_fail(ctl, CTL_NO, "%s", obstacle);
	parked.consumer = find_consumer(ctl, parked.result, name);
	return parked;
}
