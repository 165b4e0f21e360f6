/* SPDX-License-Identifier: MIT */
/* Takes parked messages for a retry, and summarizes them.  The functions in sql/ decide. */
#include "inbox/part.h"

#include "base/backoff.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "config/route.h"

#include <assert.h>

/* ---- the part -------------------------------------------------------------------------------- */

/* The row of a retry is deleted by the transaction of its work. */
static void queue_take_row(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	if (tx->retry.id == 0)
		return;
	assert(tx->n == 1);
	inbox_queue(x, "SELECT FROM @.finish_parked($1::bigint, $2::bigint)",
		VALUES(VALUE_INT(tx->retry.id), VALUE_INT(tx->retry.token)), ret);
}

static void read_taken_row(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	(void)x;
	if (tx->claims[0].state != CLAIM_BUSY && db_result_rows(res) == 0)
		tx->claims[0].state = CLAIM_EXISTS;
	tx->retry.copies = db_result_rows(res) > 1 ? db_result_rows(res) - 1 : 0;
}

const struct tx_part retry_part = {.queue_claim = queue_take_row, .read_claim = read_taken_row};

/* ---- around the transaction ------------------------------------------------------------------ */

uint64_t retry_delay_ms(const struct config_route *route, uint32_t attempts, uint32_t random)
{
	if (attempts <= route->retry_immediate || route->n_retry_delays == 0)
		return 0;
	size_t step = attempts - route->retry_immediate - 1;
	if (step >= route->n_retry_delays)
		step = route->n_retry_delays - 1;
	return jitter(route->retry_delays_ms[step], route->retry_jitter_percent, random);
}

/* clang-format off */
#define LANES "'{urgent, retry, awaited, delayed}'::text[]"
/* Selects from the parked row d the columns that due_of_row reads. */
#define DUE_COLUMNS(has_body, is_key_current) \
	"d.id, d.token, d.attempts, d.crashes, d.key, @.plain_fingerprint(d.fingerprint), " \
	"d.exchange, d.routing_key, d.redelivered, d.properties, " \
	"CASE WHEN " has_body " THEN coalesce(d.body, @.parked_body(d.id)) END, " \
	"d.state, d.reason, CASE WHEN d.sqlstate = '' THEN d.detail " \
	"ELSE 'SQLSTATE '::text || d.sqlstate END, d.losses, " \
	"d.state = 'waiting' AND d.next_at <= pg_catalog.clock_timestamp(), d.route, " \
	"(SELECT coalesce(i.called_key, '') FROM @.in_progress i " \
	"WHERE i.consumer = d.consumer AND i.key = d.key), " \
	"d.entity, " INBOX_MS_SQL("d.not_before") ", " \
	"pg_catalog.array_position(" LANES ", d.lane) - 1, d.last_outcome = 'unanswered', " \
	is_key_current " "

static const char take_due_sql[] =
	"SELECT " DUE_COLUMNS("d.state = 'waiting'", "true")
	"FROM @.take_next($1::integer, $2::integer, $3::integer, $4::bigint, $5::bigint, "
	"$6::boolean, $7::boolean, $8::integer, (" LANES ")[:$9::integer]) d";
/* Reads at most 100 rows, because each may lock two keys later.  $3 is max_message_bytes, and $4 is
 * batch.bytes. */
static const char read_parked_sql[] =
	"SELECT " DUE_COLUMNS("d.body_size <= $3::bigint AND d.last_outcome <> 'unreadable'",
		"d.rules = 0 AND (SELECT rekeyed_at IS NULL FROM @.consumer WHERE id = $1::integer)")
	"FROM (SELECT id, pg_catalog.sum(body_size) OVER (ORDER BY next_at, id)::bigint - body_size "
	"AS before FROM @.parked_under($1::integer, $2::integer, 100) LIMIT 100) u, "
	"LATERAL (SELECT * FROM @.parked p WHERE p.id = u.id OFFSET 0) d WHERE u.before < $4::bigint";
/* clang-format on */

struct due due_of_row(struct db_result *res, size_t row)
{
	struct bytes body = db_result_value(res, row, 10);
	return (struct due){
		.parked = db_result_int(res, row, 0),
		.token = db_result_int(res, row, 1),
		.attempts = (uint32_t)db_result_int(res, row, 2),
		.crashes = (uint32_t)db_result_int(res, row, 3),
		.key = db_result_value(res, row, 4),
		.fingerprint = db_result_value(res, row, 5),
		.message =
			{
				.exchange = db_result_value(res, row, 6),
				.routing_key = db_result_value(res, row, 7),
				.redelivered = db_result_int(res, row, 8) != 0,
				.properties = db_result_value(res, row, 9),
				.body = body,
				.body_size = body.size,
			},
		.state = park_state_of(db_result_value(res, row, 11)),
		.reason = db_result_value(res, row, 12),
		.detail = db_result_value(res, row, 13),
		.losses = (uint32_t)db_result_int(res, row, 14),
		.must_be_alone = db_result_int(res, row, 15) != 0,
		.route = db_result_value(res, row, 16),
		.has_lease = db_result_value(res, row, 17).data != NULL,
		.called_key = db_result_value(res, row, 17),
		.entity = db_result_value(res, row, 18),
		.not_before_ms = (uint64_t)db_result_int(res, row, 19),
		.lane = (enum lane)db_result_int(res, row, 20),
		.was_unanswered = db_result_int(res, row, 21) != 0,
		.is_key_current = db_result_int(res, row, 22) != 0,
		.result = res,
	};
}

/* Returns the highest limit of attempts.  A route's own limit is applied when an attempt fails. */
static uint32_t attempts_of_any_route(const struct config_consumer *c)
{
	uint32_t most = retry_attempts_max(&c->defaults);
	for (size_t i = 0; i < c->n_routes; i++)
		if (retry_attempts_max(c->routes[i]) > most)
			most = retry_attempts_max(c->routes[i]);
	return most;
}

enum rc inbox_take_due(struct inbox *x, uint64_t lease_ms, bool is_alone, enum lane last,
	void (*ended)(void *arg, const struct due *d), void *arg, bool *ret_found, struct due *ret,
	struct err *err)
{
	const struct config_consumer *c = x->consumer;
	const struct db_value args[] = {VALUE_INT(x->id), VALUE_INT(attempts_of_any_route(c)),
		VALUE_INT(c->crash_limit), VALUE_INT(lease_ms), VALUE_INT(c->max_message_bytes),
		VALUE_INT(is_alone), VALUE_INT(inbox_decides(x)), VALUE_INT(x->rules),
		VALUE_INT(last + 1)};
	struct db_result *res = NULL;
	FAULT("before-due-taken");
	inbox_send(x, END_SAFE, take_due_sql, 9, args, &res);
	if (inbox_wait(x, "taking a message that is due", err) != RC_OK) {
		db_result_free(res);
		return err->rc;
	}
	*ret_found = false;
	for (size_t row = 0; row < db_result_rows(res) && !*ret_found; row++) {
		*ret = due_of_row(res, row);
		*ret_found = ret->state == PARK_STATE_WAITING;
		if (!*ret_found)
			ended(arg, ret);
	}
	if (!*ret_found)
		db_result_free(res);
	else
		FAULT("due-taken");
	return RC_OK;
}

void due_done(struct due *d)
{
	db_result_free(d->result);
	d->result = NULL;
}

enum rc inbox_read_parked(struct inbox *x, int32_t rules, struct db_result **ret, struct err *err)
{
	inbox_send(x, END_QUICK, read_parked_sql,
		VALUES(VALUE_INT(x->id), VALUE_INT(rules),
			VALUE_INT(x->consumer->max_message_bytes),
			VALUE_INT(x->consumer->batch_bytes)),
		ret);
	return inbox_wait(x, "reading parked messages of other rules", err);
}

enum rc inbox_now(struct inbox *x, uint64_t *ret_ms, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, "SELECT " INBOX_MS_SQL("pg_catalog.clock_timestamp()"), 0, NULL,
		&res);
	if (inbox_wait(x, "reading the time", err) != RC_OK)
		return err->rc;
	*ret_ms = (uint64_t)db_result_int(res, 0, 0);
	return RC_OK;
}

/* A daemon that is asked whether it still uses its rules must answer, by its next summary, within
 * PATIENCE_MS plus handler_timeout.  A summary may have to wait for a running handler. */
enum { PATIENCE_MS = 60000 };

/* `waiting` has the rows that take_next may take.  $4 is other_entries, and $5 the identity.  The
 * factor 1000.0 is numeric, so that only the built-in operator can match. */
static const char summarize_sql[] =
	"WITH waiting AS NOT MATERIALIZED (SELECT * FROM @.parked WHERE consumer = $1::integer AND "
	"state = 'waiting' AND ($4::text IS NULL OR "
	"coalesce(entry, $5::text) <> ALL (pg_catalog.string_to_array($4::text, ' ')))) "
	"SELECT (extract(epoch FROM p.next_at - "
	"pg_catalog.clock_timestamp())::numeric * 1000.0)::bigint, "
	"@.count_parked($1::integer, $2::bigint), "
	"EXISTS (SELECT FROM waiting WHERE "
	"next_at <= pg_catalog.clock_timestamp() AND reason = 'redelivered' AND attempts = 0), "
	"(SELECT pause FROM @.consumer_view WHERE id = $1::integer LIMIT 1), "
	"s.next, s.mark, p.need, p.readmit, extract(epoch FROM pg_catalog.clock_timestamp() - "
	"least(p.next_at, p.other_at))::bigint, p.other_at < coalesce(p.next_at, 'infinity') "
	"FROM @.stream_position($1::integer, $3::text) s, "
	"@.survey_parked($1::integer, $6::integer, $7::bigint) p";

enum rc inbox_summarize_parked(
	struct inbox *x, bool must_count, struct parked_summary *ret, struct err *err)
{
	const struct db_value args[] = {VALUE_INT(x->id),
		must_count ? VALUE_INT(x->consumer->parked_max) : value_text(NULL),
		value_text(x->consumer->stream ? x->consumer->queue : NULL),
		value_text(x->consumer->other_entries), value_text(x->consumer->identity),
		VALUE_INT(x->rules), VALUE_INT(PATIENCE_MS + x->consumer->handler_timeout_ms)};
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_SAFE, summarize_sql, 7, args, &res);
	if (inbox_wait(x, "looking for parked messages", err) != RC_OK)
		return err->rc;
	int64_t ms = db_result_int(res, 0, 0);
	bool does_one_wait = db_result_value(res, 0, 0).data != NULL;
	ret->next_due_ms = !does_one_wait ? UINT64_MAX : ms > 0 ? (uint64_t)ms : 0;
	ret->parked = (uint32_t)db_result_int(res, 0, 1);
	ret->position.offset = (uint64_t)db_result_int(res, 0, 4);
	ret->position.mark = (uint64_t)db_result_int(res, 0, 5);
	ret->has_never_run = db_result_int(res, 0, 2) != 0;
	ret->readmit = (enum readmit)db_result_int(res, 0, 6);
	ret->other_rules = (int32_t)db_result_int(res, 0, 7);
	ret->late_s = db_result_int(res, 0, 8) > 0 ? (uint32_t)db_result_int(res, 0, 8) : 0;
	ret->is_late_elsewhere = !readmit_is_due(ret->readmit) && db_result_int(res, 0, 9) != 0;
	utf8_clean(db_result_value(res, 0, 3), ret->pause, sizeof ret->pause);
	return RC_OK;
}

enum rc inbox_is_at_risk(struct inbox *x, bool *ret, struct err *err)
{
	static const char sql[] =
		"SELECT properties FROM @.parked WHERE consumer = $1::integer AND state = "
		"'waiting' "
		"AND next_at <= pg_catalog.now() AND reason = 'redelivered' AND attempts = 0 "
		"ORDER BY next_at DESC LIMIT 1";
	AUTO(result) struct db_result *res = NULL;
	struct props props;
	struct field count;
	inbox_send(x, END_QUICK, sql, VALUES(VALUE_INT(x->id)), &res);
	if (inbox_wait(x, "looking for parked messages", err) != RC_OK)
		return err->rc;
	*ret = db_result_rows(res) != 0 && props_decode(db_result_value(res, 0, 0), &props) &&
		props_header(&props, bytes_str("x-delivery-count"), &count) &&
		count.kind == FIELD_INTEGER && count.integer >= x->consumer->delivery_limit * 2 / 3;
	return RC_OK;
}

enum rc inbox_give_back(struct inbox *x, int64_t parked, int64_t token, uint64_t delay_ms,
	bool is_lost, struct err *err)
{
	const struct db_value args[] = {
		VALUE_INT(parked), VALUE_INT(token), VALUE_INT(delay_ms), VALUE_INT(is_lost)};
	inbox_send(x, END_SAFE, "SELECT @.give_back($1, $2, $3, $4)", 4, args, NULL);
	return inbox_wait(x, "giving an attempt back", err);
}

enum rc inbox_find_route(
	struct inbox *x, int64_t parked, const struct config_route **ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	*ret = &x->consumer->defaults;
	if (!config_has_routes(x->consumer))
		return RC_OK;
	inbox_send(x, END_QUICK, "SELECT (SELECT route FROM @.parked WHERE id = $1::bigint)",
		VALUES(VALUE_INT(parked)), &res);
	if (inbox_wait(x, "looking for the route of a parked message", err) != RC_OK)
		return err->rc;
	*ret = route_named(x->consumer, db_result_value(res, 0, 0));
	return RC_OK;
}

enum rc inbox_count_crash(struct inbox *x, const struct config_route *route, int64_t parked,
	int64_t token, enum park_reason reason, const char *detail, enum park_outcome *ret,
	struct err *err)
{
	const struct db_value args[] = {VALUE_INT(parked), VALUE_INT(token),
		value_text(park_reason_name(reason)), value_text(detail),
		VALUE_INT(retry_attempts_max(route)), VALUE_INT(x->consumer->crash_limit),
		VALUE_INT(retry_delay_ms(route, route->retry_immediate + 1, random_u32())),
		inbox_host_name()};
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_SAFE,
		"SELECT c.outcome, @.note_attempt($1, c.outcome, $8, NULL, NULL, NULL) "
		"FROM @.count_crash($1, $2, $3, $4, $5, $6, $7) c (outcome)",
		8, args, &res);
	return inbox_wait_for_outcome(x, "counting a crash", &res, ret, err);
}
