/* SPDX-License-Identifier: MIT */
/* Takes parked messages for a retry, and summarizes them.  The functions in sql/ decide. */
#include "inbox/part.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "config/route.h"
#include "inbox/calls.h"
#include "inbox/ending.h"
#include "inbox/history.h"

/* ---- the part -------------------------------------------------------------------------------- */

static void queue_finish_row(struct inbox *x, struct claimed_row *row, struct db_result **ret)
{
	AUTO(buf) struct buf traits = {0};
	row->is_refused = false;
	history_add_traits(&traits, x->consumer, NULL);
	inbox_queue(x, DB_QUALIFIED "SELECT superseded FROM @.finish_row($1, $2, $3)",
		VALUES(VALUE_INT(row->id), VALUE_INT(row->token), value_text(buf_str(&traits))),
		ret);
}

static void read_finished_row(struct tx *tx, const struct db_result *res)
{
	struct claim *c = tx->claims;
	size_t n_deleted = 0;
	buf_clear(&c->row->superseded);
	for (size_t i = 0; i < db_result_rows(res); i++) {
		if (db_result_value(res, i, 0).data != NULL)
			short_encode(&c->row->superseded, db_result_value(res, i, 0));
		else
			n_deleted++;
	}
	if (c->state != CLAIM_BUSY && n_deleted == 0)
		c->state = CLAIM_EXISTS;
	tx->retry.copies = n_deleted > 1 ? n_deleted - 1 : 0;
}

/* The row of a retry is deleted by the transaction of its work.  A batch may commit the work of
 * only some messages, so its claim just locks their rows. */
static void queue_take_rows(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	if (!tx->retry.is_on)
		return;
	if (tx->n == 1) {
		queue_finish_row(x, tx->claims->row, ret);
		return;
	}
	AUTO(array) struct array ids = {.type = ARRAY_INT8}, tokens = {.type = ARRAY_INT8};
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		c->row->is_refused = false;
		buf_clear(&c->row->superseded);
		array_add_int8(&ids, c->row->id);
		array_add_int8(&tokens, c->row->token);
	}
	inbox_queue(x, DB_QUALIFIED "SELECT @.claim_parked($1::bigint[], $2::bigint[])",
		VALUES(array_value(&ids), array_value(&tokens)), ret);
}

static void read_taken_rows(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	(void)x;
	tx->retry.copies = 0;
	if (tx->n == 1)
		read_finished_row(tx, res);
	for (size_t i = 0; tx->n > 1 && i < db_result_rows(res); i++)
		tx->claims[db_result_int(res, i, 0) - 1].row->is_refused = true;
}

static void queue_finish(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	if (!tx->retry.is_on || tx->n == 1)
		return;
	AUTO(buf) struct buf traits = {0};
	AUTO(array) struct array ids = {.type = ARRAY_INT8};
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++)
		if (c->is_handled)
			array_add_int8(&ids, c->row->id);
	history_add_traits(&traits, x->consumer, NULL);
	inbox_queue(x, "SELECT * FROM @.finish_batch($1::bigint[], $2)",
		VALUES(array_value(&ids), value_text(buf_str(&traits))), ret);
}

static void read_superseded(struct inbox *, struct tx *tx, const struct db_result *res)
{
	for (size_t i = 0; i < db_result_rows(res); i++)
		for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++)
			if (c->row->id == db_result_int(res, i, 0))
				short_encode(&c->row->superseded, db_result_value(res, i, 1));
}

const struct tx_part retry_part = {.queue_claim = queue_take_rows,
	.read_claim = read_taken_rows,
	.queue_commit = queue_finish,
	.read_commit = read_superseded};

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
#define OF_REPLAY(value) \
	"CASE WHEN d.replay IS NOT NULL THEN (SELECT " value " FROM @.replay r WHERE r.id = d.replay) END "
/* Selects from the parked row d the columns that due_of_row reads.  A replayed message runs as a
 * retry, so that its failure does not count for the breaker. */
#define DUE_COLUMNS(has_body, is_key_current) \
	"d.id, d.token, d.attempts, d.crashes, CASE WHEN NOT d.is_unread THEN d.key END, " \
	"@.plain_fingerprint(d.fingerprint), " \
	"d.exchange, d.routing_key, d.redelivered, d.properties, " \
	"CASE WHEN " has_body " THEN coalesce(d.body, @.parked_body(d.id)) END, " \
	"d.state, d.reason, CASE WHEN d.sqlstate = '' THEN d.detail " \
	"ELSE 'SQLSTATE '::text || d.sqlstate END, d.losses, " \
	"d.state = 'waiting' AND d.next_at <= pg_catalog.clock_timestamp(), d.route, " \
	"(SELECT coalesce(i.called_key, '') FROM @.in_progress i " \
	"WHERE i.consumer = d.consumer AND i.key = d.key), " \
	"d.entity, " INBOX_MS_SQL("d.not_before") ", " \
	"pg_catalog.array_position(" LANES ", CASE WHEN d.replay IS NULL THEN d.lane ELSE 'retry' END) - 1, " \
	"d.last_outcome = 'unanswered', " \
	is_key_current ", " INBOX_MS_SQL("d.parked_at") ", d.replay, d.replay_of, d.original_key, " \
	OF_REPLAY("NOT r.sends") ", " \
	OF_REPLAY("pg_catalog.concat(E'\\n', pg_catalog.array_to_string(r.effects, E'\\n'), E'\\n')") ", " \
	INBOX_WAS_ACCEPTED_SQL("d") ", d.uid, " OF_REPLAY("r.runs_stale") ", " \
	"(d.admission = 'requested') IS TRUE, d.is_unread, " \
	"CASE WHEN d.not_after = 'infinity' THEN -1 ELSE " INBOX_MS_SQL("d.not_after") " END, " \
	"greatest(" INBOX_MS_SQL("pg_catalog.clock_timestamp() - d.waits_since") ", 0), " \
	"CASE WHEN d.last_attempts IS NOT NULL OR d.earlier_attempts > 0 OR d.original IS NOT NULL " \
	"THEN @.parked_past(d.earlier_attempts, d.last_attempts, d.original)::text END "

static const char take_due_sql[] =
	"SELECT " DUE_COLUMNS("d.state = 'waiting'", "true")
	"FROM @.take_messages($1::integer, $2::integer, $3::integer, $4::bigint, $5::bigint, "
	"$6::boolean, $7::boolean, $8::integer, (" LANES ")[:$9::integer], $10::integer, "
	"$11::bigint, nullif($12::bigint, 0::bigint), "
	"nullif($13::float8, 0::float8) * '1 us'::interval, $14::integer) d";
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
		.parked_at_ms = (uint64_t)db_result_int(res, row, 23),
		.replay = {.id = (int32_t)db_result_int(res, row, 24),
			.history = db_result_int(res, row, 25),
			.key = db_result_value(res, row, 26),
			.withholds = db_result_int(res, row, 27) != 0,
			.effects = db_result_value(res, row, 28),
			.runs_stale = db_result_int(res, row, 31) != 0},
		.uid = db_result_int(res, row, 30),
		.was_accepted = db_result_int(res, row, 29) != 0,
		.was_requested = db_result_int(res, row, 32) != 0,
		.is_unread = db_result_int(res, row, 33) != 0,
		.not_after_ms = (uint64_t)db_result_int(res, row, 34),
		.waited_ms = (uint64_t)db_result_int(res, row, 35),
		.past = db_result_value(res, row, 36),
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

static void read_list(struct due_list *list, bool may_be_batch)
{
	const size_t n = db_result_rows(list->result);
	list->ended = xcalloc(n + 1, sizeof *list->ended);
	for (size_t row = 0; row < n; row++) {
		list->ended[row] = due_of_row(list->result, row);
		list->has_more = list->ended[row].state == PARK_STATE_NONE;
		list->n_taken += list->ended[row].state == PARK_STATE_WAITING;
	}
	list->n_ended = n - list->n_taken - list->has_more;
	list->taken = list->ended + list->n_ended;
	/* Taking a batch does not update its rows, so they do not count this attempt yet. */
	for (size_t i = 0; may_be_batch && list->n_taken > 1 && i < list->n_taken; i++) {
		list->taken[i].attempts++;
		list->taken[i].must_be_alone = false;
	}
}

/* Notes in the witness file that a message runs before its due time, or because an operator has
 * retried it.  After a loss of commits, the restored row would not show that it may have run. */
static void note_early_runs(struct lineage *l, const struct due_list *list)
{
	for (const struct due *d = list->taken; d < list->taken + list->n_taken; d++)
		if (d->lane == LANE_URGENT || d->not_before_ms > clock_unix_us() / 1000)
			l->known->early = witness_tick(l->witness);
}

static enum rc renew_floor(struct inbox *x, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (!floor_is_due(&x->floor, clock_ms()))
		return RC_OK;
	inbox_send_read(x, "SELECT * FROM @.parked_floor($1, $2)",
		VALUES(VALUE_INT(x->id), VALUE_INT(x->rules)), &res);
	if (inbox_wait(x, "looking for the oldest parked message", err) != RC_OK)
		return err->rc;
	floor_set(&x->floor, db_result_int(res, 0, 0), db_result_int(res, 0, 1), clock_ms());
	return RC_OK;
}

/* Commits a take that has stayed open for the messages that it has failed. */
static enum rc end_taken(struct inbox *x, const struct due_list *list, struct err *err)
{
	for (const struct due *d = list->ended; d < list->taken; d++)
		if ((d->state == PARK_STATE_FAILED || d->state == PARK_STATE_MISMATCH) &&
			inbox_run_ending(x, d->parked, err) != RC_OK)
			return err->rc;
	return inbox_commit_ending(x, END_TAKEN, err);
}

enum rc inbox_take_due(
	struct inbox *x, const struct due_request *r, struct due_list *ret, struct err *err)
{
	const struct config_consumer *c = x->consumer;
	*ret = (struct due_list){0};
	if (renew_floor(x, err) != RC_OK)
		return err->rc;
	FAULT("before-due-taken");
	inbox_queue_begin_with_ending(x, END_TAKEN);
	inbox_queue(x, take_due_sql,
		VALUES(VALUE_INT(x->id), VALUE_INT(attempts_of_any_route(c)),
			VALUE_INT(c->crash_limit), VALUE_INT(r->lease_ms),
			VALUE_INT(c->max_message_bytes), VALUE_INT(r->is_alone),
			VALUE_INT(inbox_decides(x)), VALUE_INT(x->rules), VALUE_INT(r->last + 1),
			VALUE_INT(r->most), VALUE_INT(c->batch_bytes), VALUE_INT(r->batch),
			VALUE_INT(config_interval_us(c->group.rate)),
			config_has_groups(c) ? VALUE_INT(c->group.concurrency) : value_text(NULL)),
		&ret->result);
	inbox_send_end(x, x->ending.run != NULL ? END_LATER : END_TAKEN);
	enum rc rc = inbox_wait(x, "taking a message that is due", err);
	if (rc == RC_OK)
		read_list(ret, r->batch != 0);
	if (rc == RC_OK && x->ending.run != NULL)
		rc = end_taken(x, ret, err);
	if (rc != RC_OK) {
		due_list_done(ret);
		return rc;
	}
	if (x->lineage != NULL)
		note_early_runs(x->lineage, ret);
	if (ret->n_taken != 0)
		FAULT("due-taken");
	return RC_OK;
}

void due_list_done(struct due_list *list)
{
	db_result_free(list->result);
	free(list->ended);
	*list = (struct due_list){0};
}

void due_detach(struct due *d, struct buf *ret)
{
	struct bytes *const parts[] = {&d->key, &d->fingerprint, &d->entity, &d->called_key,
		&d->reason, &d->detail, &d->route, &d->message.exchange, &d->message.routing_key,
		&d->message.properties, &d->message.body, &d->replay.key, &d->replay.effects,
		&d->past};
	const size_t n = sizeof parts / sizeof parts[0];
	for (size_t i = 0; i < n; i++)
		buf_add(ret, parts[i]->data, parts[i]->size);
	for (size_t i = 0, at = 0; i < n; at += parts[i++]->size)
		if (parts[i]->data != NULL)
			parts[i]->data = ret->data + at;
}

/* Finds the consumer by its name and not by its id, because the worker that ends a batch after a
 * stop has not registered the consumer. */
enum rc inbox_end_batch(struct inbox *x, int64_t batch, struct array *alone, struct err *err)
{
	struct db_value ids = value_text(NULL);
	if (alone != NULL)
		ids = array_value(alone);
	inbox_send(x, END_QUICK,
		"SELECT @.end_batch(id, $2, $3) FROM @.consumer WHERE name = $1::text",
		VALUES(value_text(x->consumer->identity), VALUE_INT(batch), ids), NULL);
	return inbox_wait(x, "ending a batch of parked messages", err);
}

enum rc inbox_hold_group(
	struct inbox *x, struct bytes group, uint64_t least_ms, bool *ret_is_new, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, "SELECT @.hold_group($1, $2, $3, $4)",
		VALUES(VALUE_INT(x->id), inbox_group(x, group), VALUE_INT(least_ms),
			VALUE_INT(x->consumer->breaker_pause_ms)),
		&res);
	if (inbox_wait(x, "holding back a group", err) != RC_OK)
		return err->rc;
	*ret_is_new = db_result_int(res, 0, 0) != 0;
	return RC_OK;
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
	inbox_send_read(x, DB_QUALIFIED "SELECT " INBOX_MS_SQL("pg_catalog.clock_timestamp()"), 0,
		NULL, &res);
	if (inbox_wait(x, "reading the time", err) != RC_OK)
		return err->rc;
	*ret_ms = (uint64_t)db_result_int(res, 0, 0);
	return RC_OK;
}

/* A daemon that is asked whether it still uses its rules must answer, by its next summary, within
 * PATIENCE_MS plus handler_timeout.  A summary may have to wait for a running handler. */
enum { PATIENCE_MS = 60000 };

/* `waiting` has the rows that take_messages may take.  $4 is other_entries, and $5 the identity. */
/* clang-format off */
static const char summarize_sql[] = DB_QUALIFIED
	"WITH waiting AS NOT MATERIALIZED (SELECT * FROM @.parked WHERE consumer" SQL_EQ "$1::integer "
	"AND state" SQL_EQ "'waiting' AND ($4::pg_catalog.text IS NULL OR "
	"coalesce(entry, $5::pg_catalog.text)" SQL_NE "ALL (pg_catalog.string_to_array($4, ' ')))) "
	"SELECT pg_catalog.ceil(extract(epoch FROM p.next_at" SQL_OP("-")
	"pg_catalog.clock_timestamp())::numeric" SQL_OP("*") "1000.0)::bigint, "
	"@.count_parked($1::integer, $2::bigint), "
	"EXISTS (SELECT FROM waiting WHERE next_at" SQL_OP("<=") "pg_catalog.clock_timestamp() AND "
	"reason" SQL_EQ "'redelivered' AND attempts" SQL_EQ "0), "
	"(SELECT pause FROM @.consumer_view WHERE id" SQL_EQ "$1::integer LIMIT 1), "
	"s.next, s.mark, p.need, p.readmit, extract(epoch FROM pg_catalog.clock_timestamp()" SQL_OP("-")
	"least(p.next_at, p.other_at))::bigint, p.other_at" SQL_OP("<") "coalesce(p.next_at, 'infinity'), "
	"p.visited, (SELECT resumed_at FROM @.consumer WHERE id" SQL_EQ "$1::integer), " INBOX_RUNNING_SQL
	", CASE WHEN $9::boolean THEN @.held_by_gap($5, $10::boolean, $11::boolean) END, "
	LINEAGE_SIGN_SQL " FROM @.stream_position($1::integer, $3::pg_catalog.text) s, "
	"@.survey_from($8::pg_catalog.text, $1::integer, $6::integer, $7::bigint) p";
/* clang-format on */
enum { SUMMARY_NEED = 6, SUMMARY_VISITED = 10, SUMMARY_RESUMED, SUMMARY_GAP = 13, SUMMARY_SIGN };

static enum rc ask_summary(
	struct inbox *x, bool must_count, bool may_write, struct db_result **ret, struct err *err)
{
	const struct db_value args[] = {VALUE_INT(x->id),
		must_count ? VALUE_INT(x->consumer->parked_max) : value_text(NULL),
		value_text(x->consumer->stream ? x->consumer->queue : NULL),
		value_text(x->consumer->other_entries), value_text(x->consumer->identity),
		VALUE_INT(x->rules), VALUE_INT(PATIENCE_MS + x->consumer->handler_timeout_ms),
		VALUE_INT(x->floor.at_ms),
		VALUE_INT(x->lineage != NULL && lineage_may_have_gap(x->lineage)),
		VALUE_INT(x->consumer->journal_s != 0),
		VALUE_INT(x->consumer->order.entity.text != NULL)};
	db_result_free(*ret);
	*ret = NULL;
	if (may_write)
		inbox_send(x, END_SAFE, summarize_sql, sizeof args / sizeof args[0], args, ret);
	else
		inbox_send_read(x, summarize_sql, sizeof args / sizeof args[0], args, ret);
	if (inbox_wait(x, "looking for parked messages", err) != RC_OK)
		return err->rc;
	return x->lineage != NULL ? lineage_check_sign(x->lineage, sign_of(*ret, SUMMARY_SIGN), err)
				  : RC_OK;
}

/* Most summaries write nothing, and are a single statement. */
enum rc inbox_summarize_parked(
	struct inbox *x, bool must_count, struct parked_summary *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (renew_floor(x, err) != RC_OK ||
		ask_summary(x, must_count, x->consumer->stream || inbox_has_entries(x), &res,
			err) != RC_OK)
		return err->rc;
	if (db_result_value(res, 0, SUMMARY_NEED).data == NULL &&
		ask_summary(x, must_count, true, &res, err) != RC_OK)
		return err->rc;
	floor_note(&x->floor, db_result_int(res, 0, SUMMARY_VISITED));
	int64_t ms = db_result_int(res, 0, 0);
	bool does_one_wait = db_result_value(res, 0, 0).data != NULL;
	ret->next_due_ms = !does_one_wait ? UINT64_MAX : ms > 0 ? (uint64_t)ms : 0;
	if (x->lineage != NULL && lineage_is_recovering(x->lineage) &&
		x->consumer->journal_s != 0 && ret->next_due_ms > RECOVERY_LOOK_MS)
		ret->next_due_ms = RECOVERY_LOOK_MS;
	ret->parked = (uint32_t)db_result_int(res, 0, 1);
	ret->position.offset = (uint64_t)db_result_int(res, 0, 4);
	ret->position.mark = (uint64_t)db_result_int(res, 0, 5);
	if (ret->position.mark == 0 && db_result_value(res, 0, 5).data != NULL)
		ret->position.mark = MARK_ANY;
	ret->resumed_at = db_result_int(res, 0, SUMMARY_RESUMED);
	ret->gap_hold = (enum gap_hold)db_result_int(res, 0, SUMMARY_GAP);
	ret->has_never_run = db_result_int(res, 0, 2) != 0;
	ret->readmit = (enum readmit)db_result_int(res, 0, SUMMARY_NEED);
	ret->other_rules = (int32_t)db_result_int(res, 0, 7);
	ret->late_s = db_result_int(res, 0, 8) > 0 ? (uint32_t)db_result_int(res, 0, 8) : 0;
	ret->is_late_elsewhere = !readmit_is_due(ret->readmit) && db_result_int(res, 0, 9) != 0;
	utf8_clean(db_result_value(res, 0, 3), ret->pause, sizeof ret->pause);
	return RC_OK;
}

enum rc inbox_pause(struct inbox *x, const char *reason, struct err *err)
{
	inbox_send(x, END_SAFE, "SELECT @.pause_consumer($1, $2)",
		VALUES(value_text(x->consumer->identity), value_text(reason)), NULL);
	return inbox_wait(x, "pausing the consumer", err);
}

enum rc inbox_wake_failed(struct inbox *x, uint64_t within_ms, struct err *err)
{
	inbox_send(x, END_QUICK, "SELECT @.wake_failed($1, $2, $3)",
		VALUES(VALUE_INT(x->id), VALUE_INT(x->rules), VALUE_INT(within_ms)), NULL);
	return inbox_wait(x, "ending the backoff of retries", err);
}

enum rc inbox_last_deliveries(struct inbox *x, uint32_t *ret, struct err *err)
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
	const bool has_count = db_result_rows(res) != 0 &&
		props_decode(db_result_value(res, 0, 0), &props) &&
		props_header(&props, bytes_str("x-delivery-count"), &count) &&
		count.kind == FIELD_INTEGER;
	*ret = has_count ? (uint32_t)count.integer : 0;
	return RC_OK;
}

enum rc inbox_give_back(struct inbox *x, int64_t parked, int64_t token, uint64_t delay_ms,
	enum give_back how, struct err *err)
{
	inbox_send(x, END_SAFE, "SELECT @.give_back($1, $2, $3, $4)",
		VALUES(VALUE_INT(parked), VALUE_INT(token), VALUE_INT(delay_ms),
			how == GIVE_BACK_ALONE ? value_text(NULL)
					       : VALUE_INT(how == GIVE_BACK_LOST)),
		NULL);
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
	int64_t token, const struct crash_count *count, const struct attached *attached,
	enum park_outcome *ret, struct err *err)
{
	const struct db_value args[] = {VALUE_INT(parked), VALUE_INT(token),
		value_text(park_reason_name(count->reason)), value_text(count->detail),
		VALUE_INT(count->is_final ? 0 : retry_attempts_max(route)),
		count->follows_failure ? value_text(NULL) : VALUE_INT(x->consumer->crash_limit),
		VALUE_INT(retry_delay_ms(route, route->retry_immediate + 1, random_u32())),
		inbox_host_name(), value_text(attached->output), value_text(attached->backtrace),
		value_text(attached->build), value_text(attached->version)};
	AUTO(result) struct db_result *res = NULL;
	enum park_outcome outcome = PARK_BUSY;
	inbox_queue_begin_with_ending(x, END_SAFE);
	calls_queue_steps_of_row(x, parked, attached->steps);
	inbox_queue(x,
		"SELECT c.outcome, @.note_attempt($1, c.outcome, $8, $9, NULL, NULL, "
		"$10, $11, $12) FROM @.count_crash($1, $2, $3, $4, $5, $6, $7) c (outcome)",
		sizeof args / sizeof args[0], args, &res);
	inbox_send_end(x, x->ending.run != NULL ? END_LATER : END_SAFE);
	if (inbox_wait_for_outcome(x, "counting a crash", &res, &outcome, err) != RC_OK)
		return err->rc;
	if (x->ending.run != NULL &&
		((outcome == PARK_FAILED && inbox_run_ending(x, parked, err) != RC_OK) ||
			inbox_commit_ending(x, END_SAFE, err) != RC_OK))
		return err->rc;
	*ret = outcome;
	return RC_OK;
}
