/* SPDX-License-Identifier: MIT */
/* The beginning and the end of a job, and its lines in the log. */
#include "worker/state/job.h"

#include "base/clock.h"
#include "base/fd.h"
#include "config/route.h"
#include "message/labels.h"
#include "message/resend.h"
#include "message/terms.h"

#include <assert.h>
#include <stdlib.h>

void job_context_count(struct job_context *context, struct stats *stats)
{
	const struct config_consumer *c = context->consumer;
	context->stats = stats;
	context->consumer_slot = stats_slot_find(stats, STATS_CONSUMER, c->name, 0);
	if (!config_has_routes(c))
		return;
	context->counters = xcalloc(c->n_routes + 1, sizeof(struct stats_route *));
	for (size_t i = 0; i <= c->n_routes; i++)
		context->counters[i] =
			stats_route_find(stats, c->name, i < c->n_routes ? c->routes[i]->name : "");
}

void job_context_done(struct job_context *context)
{
	spans_done(&context->spans);
	buf_done(&context->scratch);
	fingerprint_rules_done(&context->former);
	buf_done(&context->shards);
	free(context->counters);
}

static struct stats_route *stats_of(
	const struct job_context *context, const struct config_route *route)
{
	if (context->counters == NULL)
		return NULL;
	return context->counters[route->name != NULL ? route->index : route->consumer->n_routes];
}

void job_count(const struct job_context *context, const struct config_route *route,
	enum stats_counter counter)
{
	struct stats_route *r = counter < STATS_ROUTE_COUNT ? stats_of(context, route) : NULL;
	stats_add(context->slot, counter, 1);
	if (r != NULL)
		atomic_fetch_add(&r->counter[counter], 1);
}

void job_observe(const struct job_context *context, const struct config_route *route,
	enum stats_histogram h, uint64_t since_us)
{
	stats_observe_time(context->slot, stats_of(context, route), h, clock_us() - since_us);
}

uint16_t job_route_number(const struct job_context *context, const struct config_route *route)
{
	return route != NULL ? stats_route_number(context->stats, stats_of(context, route)) : 0;
}

uint64_t job_enter_handler(
	const struct job_context *context, const struct job *job, enum doing what)
{
	stats_set(context->slot, STATS_route, job_route_number(context, job->route));
	stats_set(context->slot, STATS_doing, what);
	return clock_us();
}

void job_leave_handler(const struct job_context *context, const struct job *job, uint64_t since_us)
{
	stats_set(context->slot, STATS_doing, DOING_OWN_WORK);
	job_observe(context, job->route, STATS_handler_seconds, since_us);
}

struct stats_breaker *job_breaker(
	const struct job_context *context, const struct config_route *route)
{
	struct stats_route *r = stats_of(context, route);
	if (r != NULL)
		return &r->breaker;
	return context->consumer_slot != NULL ? &context->consumer_slot->breaker : NULL;
}

enum key_result job_find_key(
	const struct job_context *context, const struct job *job, struct buf *ret, struct err *err)
{
	struct key_rule rule = job->route->key;
	rule.has_first_form = context->has_first_form;
	return resend_extract_key(context->consumer->identity, buf_bytes(&context->shards), &rule,
		&job->message, ret, err);
}

static bool add_fingerprint(
	const struct key_rule *rule, const struct job *job, struct buf *out, struct err *err)
{
	if (fingerprint_compute(rule, &job->message, out, err))
		return true;
	fingerprint_of_unusable(rule, &job->message, out);
	return false;
}

bool job_find_fingerprint(
	const struct job_context *context, const struct job *job, struct buf *ret, struct err *err)
{
	struct key_rule rule = job->route->fingerprint;
	rule.has_first_form = context->has_first_form;
	return add_fingerprint(&rule, job, ret, err);
}

void job_add_preliminary_key(
	const struct job_context *context, const struct job *job, struct buf *out)
{
	AUTO(buf) struct buf key = {0};
	struct key_rule rule = context->consumer->defaults.key;
	struct err ignored;
	rule.has_first_form = context->has_first_form;
	if (resend_extract_key(context->consumer->identity, buf_bytes(&context->shards), &rule,
		    &job->message, &key, &ignored) == KEY_OK)
		key_add_preliminary(buf_bytes(&key), out);
}

static bool read_group(
	const struct job_context *context, const struct job *job, struct buf *out, struct err *err)
{
	const struct key_rule as_key = {.sources = UNCONST(&context->consumer->group.by), .n = 1};
	return key_extract(&as_key, &job->message, out, err) == KEY_OK;
}

bool job_has_group(const struct job_context *context, const struct job *job, struct err *err)
{
	AUTO(buf) struct buf group = {0};
	if (read_group(context, job, &group, err))
		return true;
	(void)err_ctx(err, "group.by");
	return false;
}

void job_add_group(const struct job_context *context, const struct job *job, struct buf *out)
{
	struct err ignored;
	if (config_has_groups(context->consumer) && !read_group(context, job, out, &ignored))
		buf_clear(out);
}

void job_add_terms(const struct job *job, struct buf *out)
{
	terms_add_cause(out, &job->message.props);
	if (!config_has_terms(job->route))
		return;
	AUTO(buf) struct buf value = {0};
	const struct config_history *h = &job->route->history;
	if (job_public_key(job).size != 0)
		key_text(job_public_key(job), &value);
	terms_add(out, ":key", buf_bytes(&value));
	if (job->replay.id != 0)
		terms_add(out, ":replays", bytes_str(VALUE_INT(job->replay.history).data));
	for (size_t i = 0; i < h->n_search; i++) {
		AUTO(buf) struct buf found = terms_search_value(&h->search[i], &job->message);
		terms_add(out, h->named[i].name, buf_bytes(&found));
		if (found.size == 0 && terms_is_unusable(&h->search[i], &job->message))
			terms_add(out, ":unread", bytes_str(h->named[i].name));
	}
}

void job_add_former_fingerprints(
	const struct job_context *context, const struct job *job, struct array *out)
{
	struct err ignored;
	for (size_t i = 0; i < context->former.n; i++) {
		AUTO(buf) struct buf fingerprint = {0};
		(void)add_fingerprint(&context->former.all[i], job, &fingerprint, &ignored);
		array_add_bytea(out, buf_bytes(&fingerprint));
	}
}

/* The consumer's process knows no database.  So its keys have the second form, and it takes the
 * resend of another shard for the original. */
static void make_key_again(const struct job_context *context, struct job *job)
{
	struct err err;
	enum key_result result = job_find_key(context, job, &job->own_key, &err);
	assert(result == KEY_OK); /* the same sources have given one */
	job->item.key = buf_bytes(&job->own_key);
}

void job_read(struct job_context *context, struct job *job)
{
	const struct config_consumer *c = context->consumer;
	const struct body_rule rule = config_body_rule(c);
	const struct message delivered = job->item.message;
	struct err ignored;
	source_message_init(&job->message, &job->item.message);
	job->origin = origin_restore(&job->item.message, &job->message.props, c->name);
	source_message_decode(&job->message, &rule);
	const struct config_route *route = config_has_routes(c)
		? route_find(c, &job->message, &context->scratch, &ignored)
		: &c->defaults;
	job->route = route != NULL ? route : &c->defaults;
	job->has_handler = route != NULL && !route->is_ignored;
	if (!job->has_handler) /* its route decides what its key is */
		job->item.key = bytes_of(NULL, 0);
	if (!job->route->fingerprint.has_labels)
		return;
	labels_add(&job->labels, &delivered, &job->message.props, c->name);
	for (size_t i = 0; i < job->route->caller_headers.n; i++)
		labels_add_header(
			&job->labels, &job->message.props, job->route->caller_headers.items[i]);
}

void job_begin(struct job_context *context, struct job *job)
{
	job_read(context, job);
	if (job->uid == 0 && config_has_terms(job->route) && context->uids != 0)
		job->uid = (int64_t)(context->uids++ & INT64_MAX);
	if ((context->has_first_form || context->shards.size != 0) && job->row.id == 0 &&
		job->item.key.size != 0)
		make_key_again(context, job);
	if (context->spans.is_on)
		job->span = span_begin(&context->spans, SPAN_PROCESS,
			bytes_str(context->consumer->queue), context->consumer->name,
			&job->message.props);
}

/* A message that is offered again has a span only if its handler ran: that may have recorded
 * children of the span. */
void job_end(struct job_context *context, const struct job *job)
{
	const char *name = outcome_traits[job->outcome].span_name;
	if (job->span == NULL || (name == NULL && !job->span->has_run))
		return;
	if (name == NULL)
		span_fail(job->span, bytes_str("unfinished"));
	job->span->span.attempt = job->attempts;
	span_end(&context->spans, job->span, name != NULL ? name : "unfinished");
}

void job_done(struct job *job)
{
	decoded_free(job->decoded);
	body_done(&job->message.body);
	buf_done(&job->own_key);
	buf_done(&job->fingerprint);
	buf_done(&job->labels);
	buf_done(&job->cause);
	buf_done(&job->own_entity.name);
	buf_done(&job->row.superseded);
	lease_free(job->lease);
	if (job->review != NULL) {
		effect_clear(&job->review->effect);
		free(job->review);
	}
	span_free(job->span);
}

void job_set_turn(struct job *job, enum turn turn)
{
	job->turn = turn;
	if (turn == TURN_NOW)
		return;
	job->claim->is_expired = turn == TURN_EXPIRED;
	job->claim->is_handled = turn == TURN_STALE || turn == TURN_SAME || turn == TURN_EXPIRED;
	if (job->claim->state == CLAIM_EXISTS)
		job->claim->state = CLAIM_BUSY;
}

void job_set_finished(struct job *job, const struct effect *effect)
{
	job->claim->is_handled = true;
	job->claim->result = buf_bytes(&effect->result);
	job->claim->content_type = effect->content_type;
}

void job_fill_item(struct job *job)
{
	span_inject(job->span, &job->message.props);
	job->run->route = job->route;
	job->run->present_key = buf_bytes(&job->own_key);
	job->run->message =
		job->route->decodes_body ? decoded_of(&job->message, &job->decoded) : &job->message;
	job->run->key = job->key_for_handler.size != 0 ? job->key_for_handler : job->item.key;
	job->run->attempt = job->attempts - 1;
	/* Corrections have positive revisions, so each replay has its own idempotency keys. */
	job->run->revision = job->revision - job->replay.id;
	job->run->uid = job->uid;
	job->run->replay = job->replay.id != 0 ? &job->replay : NULL;
}

void job_read_item(struct job *job, bool may_commit)
{
	if (job->span != NULL && job->run->outcome != HOST_NOT_RUN)
		job->span->has_run = true;
	if (!may_commit)
		return;
	job->claim->is_handled = job->run->outcome == HOST_DONE;
	job->is_suspended = job->run->is_suspended;
	job->claim->result = job->run->result;
	job->claim->content_type = job->run->content_type;
}

void job_offer_again(struct job *job, enum outcome why)
{
	assert(!outcome_traits[why].settles);
	job->outcome = why;
}

void job_ignore(const struct job_context *context, struct job *job)
{
	assert(job->route->is_ignored);
	job->outcome = OUTCOME_IGNORED;
	job_count(context, job->route, STATS_ignored);
}

struct park job_to_park(const struct job *job)
{
	return (struct park){
		.message = &job->item.message,
		.key = job->item.key,
		.fingerprint = buf_bytes(&job->fingerprint),
		.labels = buf_bytes(&job->labels),
		.entity =
			job->entity != NULL ? buf_bytes(&job->own_entity.name) : job->stored_entity,
		.not_before_ms = job->not_before_ms,
		.not_after_ms = job->not_after_ms,
		.offsets = job->item.offsets,
		.route = job->route->name,
		.crashes = job->item.crashes,
		.has_revision = job->has_revision,
		.revision = job->revision,
		.uid = job->uid,
		.parked = job->row.id,
		.parked_token = job->row.token,
	};
}

void worker_log(enum log_level level, const char *event, struct bytes key, const struct message *m,
	uint32_t attempt, const char *reason, const char *detail)
{
	struct source_message sm;
	struct field trace;
	struct buf text = {0};
	source_message_init(&sm, m);
	props_header(&sm.props, bytes_str("traceparent"), &trace);
	if (key.size != 0)
		key_text(key, &text);
	log_event(level, event, LB("key", buf_bytes(&text)),
		LB("message_id", sm.props.value[PROP_MESSAGE_ID]),
		LB("correlation_id", sm.props.value[PROP_CORRELATION_ID]),
		LB("traceparent", trace.content), LU("attempt", attempt), LS("reason", reason),
		LS("detail", detail));
	buf_done(&text);
}

void job_log(enum log_level level, const char *event, const struct job *job, const char *reason,
	const char *detail)
{
	worker_log(level, event, job->item.key, &job->item.message, job->attempts, reason, detail);
}
