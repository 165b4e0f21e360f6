/* SPDX-License-Identifier: MIT */
/* Admits a message: reads its key, fingerprint, entity and time, and parks it if one is invalid.
 * Deliveries, retries, dry runs and messages parked under other rules are all admitted.  If the
 * values of a parked message have changed, the SQL function readmit decides what follows.
 *
 * A check that guards against doubtful input applies only while a message is new.  A message that
 * was_accepted fails only if it lacks what it needs to run, because an earlier release may have
 * stored it without that check.  See docs/releases.md. */
#include "worker/features/features.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "config/route.h"
#include "message/resend.h"

static void refuse(struct refusal *r, enum park_reason reason, const struct err *why)
{
	if (r->reason != PARK_NO_REASON)
		return;
	r->reason = reason;
	r->why = *why;
}

static void refuse_with(struct refusal *r, enum park_reason reason, const char *why)
{
	struct err err;
	(void)err_set(&err, RC_REJECT, "%s", why);
	refuse(r, reason, &err);
}

/* An ignored message is dropped, so it is parked instead if ignoring it may be a mistake. */
static void check_ignored(const struct config_consumer *c, const struct job *job, struct refusal *r)
{
	if (job->has_lease)
		refuse_with(r, PARK_UNKNOWN,
			"its route is ignore now, but its effect may have happened");
	else if (job->origin == ORIGIN_UNKNOWN && source_reads_routing_key(&c->route) &&
		route_is_pattern(job->route->name, true))
		refuse_with(r, PARK_NO_ROUTE,
			"it came by the default exchange, so its first routing key is not known: "
			"edit it, or add a route with the name of the queue");
	else if (job->row.id != 0 && job->lane != LANE_URGENT)
		refuse_with(r, PARK_NO_ROUTE,
			"its route is ignore now: discard it, or give the route a handler and "
			"retry it");
}

/* A shovel replaces the routing key with the name of the queue, which gives a message another key.
 * Publishers may use the default exchange on purpose, so this needs a sign that some do not. */
static bool has_lost_its_key(struct worker *w, const struct job *job)
{
	enum { LOOK_EVERY_MS = 1000 };
	const struct config_consumer *c = w->consumer;
	const char *route = job->route->name;
	struct err err;
	if (job->origin != ORIGIN_UNKNOWN || !job->route->key.reads_routing_key ||
		!job->has_handler || (route != NULL && strcmp(route, c->queue) == 0) ||
		c->dedup != DEDUP_INBOX || job->was_accepted || job->replay.id != 0 ||
		w->trial.is_on || job->was_requested ||
		(job->row.id != 0 && job->lane == LANE_URGENT))
		return false;
	w->has_other_origins |= c->topology.n_bindings != 0;
	if (!w->has_other_origins && w->session.db != NULL && clock_ms() >= w->origins_at_ms) {
		w->origins_at_ms = clock_ms() + LOOK_EVERY_MS;
		if (rules_have_keys_without(
			    w->session.inbox, c->queue, &w->has_other_origins, &err) != RC_OK)
			session_lost(w, &err);
	}
	return w->has_other_origins;
}

/* The key rule depends on the route, so a message without a route gets a preliminary key. */
static void read_preliminary_key(struct worker *w, struct job *job)
{
	struct key_rule content = w->consumer->defaults.fingerprint;
	struct err ignored;
	content.kind = &w->consumer->route;
	job_add_preliminary_key(&w->jobs, job, &job->own_key);
	job->item.key = buf_bytes(&job->own_key);
	if (job->item.key.size != 0 &&
		!fingerprint_compute(&content, &job->message, &job->fingerprint, &ignored))
		fingerprint_of_unusable(&content, &job->message, &job->fingerprint);
}

/* A message with a lease must be completed, if necessary under its stored key. */
static void read_key(struct worker *w, struct job *job, struct refusal *r)
{
	struct err err;
	if (job->item.key.size == 0) {
		const enum key_result found = job_find_key(&w->jobs, job, &job->own_key, &err);
		if (found != KEY_OK && found != KEY_NONE && !job->has_lease)
			refuse(r, found == KEY_MISSING ? PARK_NO_KEY : PARK_UNUSABLE_KEY, &err);
		if (found != KEY_OK)
			return;
		job->item.key = buf_bytes(&job->own_key);
	}
	if (!job_find_fingerprint(&w->jobs, job, &job->fingerprint, &err) && !job->has_lease) {
		(void)err_ctx(&err, "fingerprint");
		refuse(r, PARK_UNUSABLE_KEY, &err);
	}
}

void admit_read(struct worker *w, struct job **jobs, size_t i, struct refusal *ret)
{
	struct job *job = jobs[i];
	const struct config_route *route = job->route;
	const bool is_new = !job->was_accepted;
	struct err err;
	ret->reason = PARK_NO_REASON;
	job->version = VERSION_NONE;
	/* With its key, an incomplete dead letter would count as a correction of its message. */
	if (is_new && job->origin == ORIGIN_INCOMPLETE) {
		job->item.key = bytes_of(NULL, 0);
		refuse_with(ret, PARK_REJECTED,
			"it is a dead letter without the body or some headers of its message: "
			"discard it, and retry the message that its header inboxd-parked-id names");
		return;
	}

	if (route->is_ignored) {
		check_ignored(w->consumer, job, ret);
		if (ret->reason == PARK_NO_REASON)
			return;
	} else if (!job->has_handler) {
		(void)route_find(w->consumer, &job->message, &w->jobs.scratch, &err);
		refuse(ret, PARK_NO_ROUTE, &err);
	}
	if (has_lost_its_key(w, job)) {
		job->item.key = bytes_of(NULL, 0);
		refuse_with(ret, PARK_UNUSABLE_KEY,
			"it came by the default exchange, so the routing key for its key is not "
			"known: edit it; a retry runs it with the name of the queue in its key");
	} else if (!job->has_handler)
		read_preliminary_key(w, job);
	else if (job->replay.id == 0)
		read_key(w, job, ret);
	else if (!replay_may_run(w, job, &err))
		refuse(ret, PARK_REJECTED, &err);
	if (!order_prepare(w->consumer, jobs, i, &err))
		refuse(ret, PARK_UNUSABLE_KEY, &err);
	if (job->has_handler && route->not_before.text != NULL && job->replay.id == 0 &&
		!order_not_before(&route->not_before, &job->message, is_new, clock_unix_us() / 1000,
			&job->not_before_ms, &err))
		refuse(ret, PARK_UNUSABLE_KEY, &err);
	if (w->consumer->group.by.is_required && !job_has_group(&w->jobs, job, &err))
		refuse(ret, PARK_UNUSABLE_KEY, &err);
	if (route->decodes_body && body_check(&job->message.body, &err) != RC_OK)
		refuse(ret,
			job->message.body.state == BODY_TOO_LARGE ? PARK_TOO_LARGE : PARK_REJECTED,
			&err);
	job->is_refused = ret->reason != PARK_NO_REASON;
}

/* A refused message holds back its entity, because it is expected to run when it is corrected. */
static void park_refused(struct worker *w, struct job *job, const struct refusal *r)
{
	struct park park = job_to_park(job);
	struct err ignored;
	char value[ROUTE_NAME_MAX + 4];
	park.state = PARK_STATE_FAILED;
	park.is_refused = true;
	park.reason = r->reason;
	park.detail = r->why.text;
	if (r->reason == PARK_NO_ROUTE) {
		(void)route_find(w->consumer, &job->message, &w->jobs.scratch, &ignored);
		utf8_clean(buf_bytes(&w->jobs.scratch), value, sizeof value);
		park.route = value;
	} else if (job->row.id != 0) {
		park.attempts = job->attempts;
	}
	parking_store(w, job, &park);
}

bool admit_decide(struct worker *w, struct job **jobs, size_t i, const struct refusal *refusal)
{
	struct job *job = jobs[i];
	if (refusal->reason != PARK_NO_REASON) {
		if (!order_is_early(jobs, i))
			park_refused(w, job, refusal);
		job->is_left_out = true;
		return false;
	}
	if (job->has_handler) {
		if (w->consumer->reads_routing_key)
			warning_note_origin(w, job, false);
		return true;
	}
	/* An ignored message needs a transaction only to move the offset of a stream, or to delete
	 * its parked row. */
	job->is_already_done = true;
	if (job->row.id != 0 || job->item.offsets.to != 0 || w->trial.is_on)
		return true;
	job_ignore(&w->jobs, job);
	job->is_left_out = true;
	return false;
}

/* ---- parked messages ------------------------------------------------------------------------- */

enum { WORK_MS = 250 };

static struct job job_of(const struct due *due)
{
	return (struct job){
		.item = {.crashes = (uint16_t)due->crashes,
			.losses = (uint16_t)due->losses,
			.message = due->message},
		.attempts = due->attempts,
		.row = {due->parked, due->token},
		.uid = due->uid,
		.lane = due->lane,
		.stored_entity = due->entity,
		.parked_at_ms = due->parked_at_ms,
		.replay = due->replay,
		.key_for_handler = due->replay.id != 0 ? due->replay.key : due->called_key,
		.was_refused = due->was_unanswered,
		.is_in_queue_order = due->attempts == 1 &&
			bytes_equal(due->reason, bytes_str(park_reason_name(PARK_REDELIVERED))),
		.was_accepted = due->was_accepted,
		.was_requested = due->was_requested,
		.has_lease = due->has_lease,
	};
}

static bool has_real_key(const struct due *due)
{
	return due->key.size != 0 && !key_is_preliminary(due->key);
}

/* Returns the facts to store, after admit_read.  With order.version, a message holds back its
 * entity only from its first call on, unless a replay runs it whatever its version. */
static struct facts facts_of(
	const struct worker *w, const struct job *job, const struct due *due, bool is_taken)
{
	struct facts f = {.parked = due->parked,
		.token = due->token,
		.fingerprint = buf_bytes(&job->fingerprint),
		.not_before_ms = job->not_before_ms};
	if (job->has_handler || !has_real_key(due))
		f.key = job->item.key;
	const bool was_moved = job->item.message.exchange.size != due->message.exchange.size;
	/* Under another name or rule, a resend would get the key of its original. */
	if (f.key.size != 0 && has_real_key(due) &&
		((due->is_key_current && !was_moved) ||
			resend_has_key(due->key, &job->message.props)))
		f.key = due->key;
	if (job->has_handler)
		f.route = job->route->name;
	if (w->consumer->order.version.text == NULL || due->entity.size != 0 ||
		job->replay.runs_stale ||
		(is_taken && traits_of(w, job)->has_perform && !job->is_refused))
		f.entity = buf_bytes(&job->own_entity.name);
	return f;
}

static bool are_stored(const struct facts *f, const struct due *due)
{
	const bool is_same_key =
		bytes_equal(f->key, due->key) && bytes_equal(f->fingerprint, due->fingerprint);
	return !due->is_unread && (f->key.size == 0 || is_same_key) &&
		(f->entity.size == 0 || bytes_equal(f->entity, due->entity)) &&
		(f->not_before_ms == 0 || f->not_before_ms == due->not_before_ms);
}

bool readmit_taken(struct worker *w, const struct due *due, struct job **jobs, size_t i)
{
	struct refusal refusal;
	struct err err;
	struct job *ret = jobs[i];
	*ret = job_of(due);
	ret->row.position = i;
	job_begin(&w->jobs, ret);
	admit_read(w, jobs, i, &refusal);
	struct facts f = facts_of(w, ret, due, true);
	if (w->session.db == NULL)
		return false;
	if (!are_stored(&f, due)) {
		AUTO(buf) struct buf group = {0}, terms = {0};
		job_add_group(&w->jobs, ret, &group);
		job_add_terms(ret, &terms);
		f.terms = buf_bytes(&terms);
		f.group = buf_bytes(&group);
		if (rules_store_facts(w->session.inbox, &f, 1, true, &err) != RC_OK) {
			session_lost(w, &err);
			return false;
		}
		parking_conclude_readmitted(w, ret, f.outcome);
		if (f.outcome != PARK_PARKED)
			return false;
	}
	/* The job runs under the key of its row, even if the present rules do not give that key. */
	if (ret->is_refused || (ret->has_handler && has_real_key(due))) {
		ret->item.key = due->key;
		buf_clear(&ret->fingerprint);
		buf_add(&ret->fingerprint, due->fingerprint.data, due->fingerprint.size);
	}
	return admit_decide(w, &ret, 0, &refusal);
}

/* A parked message that is too large or unreadable keeps its values under the current rules. */
static struct facts read_again(struct worker *w, const struct due *due, struct job *ret,
	struct buf *ret_group, struct buf *ret_terms)
{
	struct refusal ignored; /* The message is refused later, when it is to run. */
	*ret = job_of(due);
	ret->route = &w->consumer->defaults;
	if (due->message.body.data == NULL)
		return (struct facts){.parked = due->parked, .token = due->token};
	job_read(&w->jobs, ret);
	admit_read(w, &ret, 0, &ignored);
	job_add_group(&w->jobs, ret, ret_group);
	job_add_terms(ret, ret_terms);
	body_done(&ret->message.body); /* Each body may have unpacked to max_message_bytes. */
	ret->message.body = (struct body){0};
	return facts_of(w, ret, due, false);
}

/* Applies the current rules to parked rows.  Returns false on an error, or if all were busy. */
static bool readmit_rows(struct worker *w, struct db_result *rows)
{
	const size_t n = db_result_rows(rows);
	AUTO(free) struct job *jobs = xcalloc(n, sizeof *jobs);
	AUTO(free) struct facts *facts = xcalloc(n, sizeof *facts);
	AUTO(free) struct buf *groups = xcalloc(n, sizeof *groups),
			      *terms = xcalloc(n, sizeof *terms);
	struct err err;
	bool has_progress = false;
	for (size_t i = 0; i < n; i++) {
		const struct due due = due_of_row(rows, i);
		facts[i] = read_again(w, &due, &jobs[i], &groups[i], &terms[i]);
		facts[i].terms = buf_bytes(&terms[i]);
		facts[i].group = buf_bytes(&groups[i]);
	}
	const enum rc rc = rules_store_facts(w->session.inbox, facts, n, false, &err);
	if (rc != RC_OK)
		session_lost(w, &err);
	for (size_t i = 0; i < n; i++) {
		if (rc == RC_OK) {
			parking_conclude_readmitted(w, &jobs[i], facts[i].outcome);
			has_progress |= facts[i].outcome != PARK_BUSY;
		}
		job_done(&jobs[i]);
		buf_done(&groups[i]);
		buf_done(&terms[i]);
	}
	return has_progress;
}

void readmit_some(struct worker *w, int32_t rules)
{
	const uint64_t until_ms = clock_ms() + WORK_MS;
	struct err err;
	do {
		AUTO(result) struct db_result *rows = NULL;
		if (inbox_read_parked(w->session.inbox, rules, &rows, &err) != RC_OK) {
			session_lost(w, &err);
			return;
		}
		if (db_result_rows(rows) == 0 || !readmit_rows(w, rows))
			return;
	} while (clock_ms() < until_ms);
}
