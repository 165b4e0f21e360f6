/* SPDX-License-Identifier: MIT */
/* Stands in for the publisher and the broker, and moves the clock. */
#include "ctl/try/service.h"

#include "base/fd.h"
#include "base/json.h"
#include "message/topic.h"

#include <sys/param.h>

enum { MOST_ROUNDS = 20000, TAKEN_AT_ONCE = 100, LEASE_MS = 10000 };

/* ---- beginning and end ----------------------------------------------------------------------- */

/* A test must have the same result each time, so one message runs after the other. */
static void make_repeatable(struct config_consumer *c)
{
	c->concurrency = 1;
	c->defaults.retry_jitter_percent = 0;
	for (size_t i = 0; i < c->n_routes; i++)
		c->routes[i]->retry_jitter_percent = 0;
}

static enum rc open_outlet(struct try_service *s, const struct config_database *database,
	const char *broker, struct err *err)
{
	struct try_outlet *o = &s->outlets[s->n_outlets++];
	AUTO(free) char *name = xasprintf("%zu", s->n_outlets);
	o->outbox = (struct outbox){try_database_log_in(s->ctl, database, false), database, broker,
		.token = 1, .lineage = {s->witness, s->stats, database, LINEAGE_PUBLISHER}};
	o->schedules = schedules_of(s->ctl->config, &o->outbox, name);
	return lineage_enter(&o->outbox.lineage, o->outbox.db, err);
}

enum rc try_service_begin(struct try_service *s, struct handler_copies *copies, struct err *err)
{
	const struct config *config = s->ctl->config;
	AUTO(fd) int stats_fd = -1, witness_fd = -1;
	s->consumers = xcalloc(config->n_consumers + 1, sizeof *s->consumers);
	s->outlets = xcalloc(config->n_databases * config->n_brokers, sizeof *s->outlets);
	if (stats_create(NULL, &stats_fd, &s->stats, err) != RC_OK ||
		witness_open(NULL, "try", &witness_fd, err) != RC_OK)
		return err->rc;
	s->witness = witness_map(witness_fd);
	for (size_t i = 0; i < config->n_consumers; i++) {
		struct try_consumer *c = &s->consumers[s->n_consumers++];
		make_repeatable(config->consumers[i]);
		*c = (struct try_consumer){config->consumers[i], &copies[i],
			stats_slot_take(s->stats, STATS_WORKER, config->consumers[i]->name, 0),
			crash_report_new(NULL)};
		window_init(&c->window, NULL);
		if (c->slot == NULL || c->report == NULL)
			return err_set(err, RC_FATAL, "there is no room for so many consumers");
		if (try_consumer_start(s, c, err) != RC_OK)
			return err->rc;
	}
	for (size_t i = 0; i < config->n_databases; i++)
		for (size_t k = 0; k < config->n_brokers; k++)
			if (open_outlet(s, config->databases[i], config->brokers[k]->name, err) !=
				RC_OK)
				return err->rc;
	return RC_OK;
}

void try_service_end(struct try_service *s)
{
	for (struct try_consumer *c = s->consumers; c < s->consumers + s->n_consumers; c++) {
		try_consumer_stop(c);
		window_done(&c->window);
		crash_report_free(c->report);
	}
	for (struct try_outlet *o = s->outlets; o < s->outlets + s->n_outlets; o++) {
		db_conn_close(o->outbox.db);
		lineage_done(&o->outbox.lineage);
		free(o->schedules.all);
	}
	free(s->consumers);
	free(s->outlets);
}

/* ---- the broker ------------------------------------------------------------------------------ */

/* The configuration does not name the type of an exchange.  A binding without a key is that of a
 * fanout, unless the exchange's name tells otherwise.  Any other matches as a topic, which includes
 * equal keys. */
static bool is_bound(const struct config_consumer *c, const struct message *m)
{
	if (m->exchange.size == 0)
		return bytes_equal(m->routing_key, bytes_str(c->queue));
	const bool may_fan_out =
		!bytes_match(m->exchange, "amq.topic") && !bytes_match(m->exchange, "amq.direct");
	for (size_t i = 0; i < c->topology.n_bindings; i++) {
		const struct config_binding *b = &c->topology.bindings[i];
		const struct bytes key = bytes_str(b->routing_key);
		if (bytes_equal(m->exchange, bytes_str(b->exchange)) &&
			((key.size == 0 && may_fan_out) || topic_matches(key, m->routing_key)))
			return true;
	}
	return false;
}

size_t try_service_route(struct try_service *s, const char *broker, const struct message *m)
{
	size_t n = 0;
	for (struct try_consumer *c = s->consumers; c < s->consumers + s->n_consumers; c++) {
		if ((broker == NULL || strcmp(broker, c->config->broker->name) == 0) &&
			is_bound(c->config, m)) {
			try_consumer_add(c, m);
			n++;
		}
	}
	return n;
}

static enum rc publish(
	struct try_service *s, const char *broker, const struct outbox_message *m, struct err *err)
{
	AUTO(buf) struct buf properties = {0};
	const struct bytes none = bytes_str("{}"),
			   json = m->properties.data != NULL ? m->properties : none;
	struct json headers;
	if (outbox_encode_properties(m, &properties, err) != RC_OK)
		return err_ctx(err, "a message cannot be published");
	const struct message message = {.exchange = m->exchange,
		.routing_key = m->routing_key,
		.properties = buf_bytes(&properties),
		.body = m->body,
		.body_size = m->body.size};
	(void)json_find(json, "/headers", &headers);
	if (try_service_route(s, broker, &message) == 0)
		s->left(s->arg,
			&(struct try_sent){m->exchange, m->routing_key, m->body, json,
				headers.kind == JSON_OBJECT ? headers.raw : none});
	return RC_OK;
}

static enum rc poll_outbox(
	struct try_service *s, struct try_outlet *o, bool *ret_has_sent, struct err *err)
{
	AUTO(array) struct array held = {.type = ARRAY_INT8};
	AUTO(outbox_outcomes) struct outbox_outcomes outcomes = OUTBOX_NO_OUTCOMES;
	const struct outbox_request request = {&held, TAKEN_AT_ONCE, UINT32_MAX, LEASE_MS};
	struct outbox_taken taken = {0};
	enum rc rc = schedules_advance(&o->schedules, &(uint64_t){UINT64_MAX}, err);
	if (rc == RC_OK)
		rc = outbox_take(&o->outbox, &request, &taken, err);
	AUTO(result) struct db_result *rows = taken.rows;
	for (size_t i = 0; rc == RC_OK && i < taken.n; i++) {
		struct outbox_message m;
		outbox_read(rows, i, &m);
		outbox_outcomes_add(&outcomes, m.id, NULL);
		rc = publish(s, o->outbox.broker, &m, err);
	}
	*ret_has_sent |= taken.n != 0 || taken.has_more;
	return rc == RC_OK && taken.n != 0 ? outbox_record(&o->outbox, &outcomes, err) : rc;
}

/* ---- the clock ------------------------------------------------------------------------------- */

/* The time that a worker names includes its regular look for calls of wake, which would take days
 * to follow.  So it counts only if a message is overdue, as in a group with a rate. */
/* clang-format off */
static const char next_sql[] =
	"SELECT (1e6 * extract(epoch FROM now()))::bigint, coalesce((1e6 * extract(epoch FROM least("
	"(SELECT min(next_at) FROM @.parked WHERE state = 'waiting' AND next_at > now() AND isfinite(next_at)), "
	"(SELECT min(due_at) FROM @.outbox_delayed WHERE broker = $1 AND isfinite(due_at)))))::bigint, $2::bigint), "
	"(EXISTS (SELECT FROM @.parked WHERE state = 'waiting' AND next_at <= now()) OR "
	"EXISTS (SELECT FROM @.wakeup))::integer::bigint";
/* clang-format on */

/* Lowers *left_us to the time until something in the database is due. */
static enum rc find_stored(
	const struct try_outlet *o, int64_t *left_us, bool *ret_is_overdue, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	struct db_conn *db = o->outbox.db;
	const int64_t tick_s = schedules_next_s(&o->schedules);
	const struct db_value args[] = {{.data = o->outbox.broker},
		VALUE_INT(tick_s != INT64_MAX ? tick_s * 1000000 + 2000 : INT64_MAX)};
	if (db_exec(db, db_sql(db, next_sql), 2, args, true, &res, err) != RC_OK)
		return err->rc;
	const int64_t now_us = db_result_int(res, 0, 0);
	if (llabs(now_us - (int64_t)clock_unix_us()) > CLOCK_TOLERANCE_US)
		return err_set(err, RC_FATAL,
			"PostgreSQL does not follow the clock: set TMPDIR to a place where code "
			"may be run");
	*left_us = MIN(*left_us, db_result_int(res, 0, 1) - now_us);
	*ret_is_overdue |= db_result_int(res, 0, 2) != 0;
	return RC_OK;
}

/* Gives INT64_MAX or a time near it if nothing will happen. */
static enum rc find_next(struct try_service *s, int64_t *ret_left_us, struct err *err)
{
	bool is_overdue = false;
	*ret_left_us = INT64_MAX;
	for (const struct try_outlet *o = s->outlets; o < s->outlets + s->n_outlets; o++)
		if (find_stored(o, ret_left_us, &is_overdue, err) != RC_OK)
			return err->rc;
	for (struct try_consumer *c = s->consumers; c < s->consumers + s->n_consumers; c++) {
		const uint64_t now_ms = clock_ms(), woken_ms = window_wake(&c->window, now_ms);
		const uint64_t at_ms = c->held_until_ms > now_ms ? c->held_until_ms
			: c->window.ready != NULL
			? now_ms
			: MIN(woken_ms, is_overdue ? c->due_at_ms : UINT64_MAX);
		if (at_ms != UINT64_MAX)
			*ret_left_us =
				MIN(*ret_left_us, 1000 * (int64_t)(MAX(at_ms, now_ms) - now_ms));
	}
	return RC_OK;
}

static void skip(int64_t us)
{
	clock_shift->skipped_us += us;
	clock_shift->wall_us += us;
}

static enum rc run_round(struct try_service *s, bool *ret_has_run, struct err *err)
{
	for (struct try_consumer *c = s->consumers; c < s->consumers + s->n_consumers; c++)
		if (try_consumer_step(s, c, ret_has_run, err) != RC_OK)
			return err->rc;
	for (struct try_outlet *o = s->outlets; o < s->outlets + s->n_outlets; o++)
		if (poll_outbox(s, o, ret_has_run, err) != RC_OK)
			return err->rc;
	return RC_OK;
}

/* Real time goes on meanwhile, and is not part of for_us.  So a timer that the last of a chain has
 * set is not late by the time that the chain took.  What is due within a moment is waited for. */
enum rc try_service_run(struct try_service *s, int64_t for_us, struct err *err)
{
	enum { MOMENT_US = 20000 };
	for (int round = 0; round < MOST_ROUNDS; round++) {
		bool has_run = false;
		int64_t left_us = 0;
		if (run_round(s, &has_run, err) != RC_OK ||
			(!has_run && find_next(s, &left_us, err) != RC_OK))
			return err->rc;
		if (left_us > 0 && left_us - MOMENT_US > for_us) {
			skip(MAX(for_us, 0));
			return RC_OK;
		}
		skip(MAX(left_us, 0));
		for_us -= MAX(left_us, 0);
	}
	return err_set(err, RC_FATAL,
		"it does not come to rest after %d messages; look for one that causes itself, or "
		"let less time pass",
		MOST_ROUNDS);
}
