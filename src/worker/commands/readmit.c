/* SPDX-License-Identifier: MIT */
/* Admits parked messages: those that are taken for a retry, and those that were parked under other
 * rules.  If their values have changed, the SQL function readmit decides what follows. */
#include "worker/commands/commands.h"

#include "base/fd.h"
#include "message/resend.h"
#include "worker/state/parking.h"
#include "worker/state/session.h"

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
		.stored_deadline_ms = due->not_after_ms,
		.waited_ms = due->waited_ms,
		.past = due->past,
		.replay = due->replay,
		.key_for_handler = due->replay.id != 0 ? due->replay.key : due->called_key,
		.is_key_given = due->replay.id != 0,
		.was_refused = due->was_unanswered,
		.was_held = bytes_equal(due->reason, bytes_str(park_reason_name(PARK_BREAKER))),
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
	if (!admit_decide(w, &ret, 0, &refusal))
		return false;
	deadline_check(w, ret);
	return w->session.db != NULL && !breaker_holds(w, jobs, i);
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
