/* SPDX-License-Identifier: MIT */
/* The function readmit in sql/ decides what follows from new facts. */
#include "worker/readmit.h"

#include "base/clock.h"
#include "base/fd.h"
#include "worker/admit.h"
#include "worker/parking.h"
#include "worker/session.h"

enum { WORK_MS = 250 };

static struct job job_of(const struct due *due)
{
	return (struct job){
		.item = {.crashes = (uint16_t)due->crashes,
			.losses = (uint16_t)due->losses,
			.message = due->message},
		.attempts = due->attempts,
		.parked = due->parked,
		.parked_token = due->token,
		.lane = due->lane,
		.stored_entity = due->entity,
		.key_for_handler = due->called_key,
		.was_refused = due->was_unanswered,
		.has_lease = due->has_lease,
		.outcome = OUTCOME_AGAIN,
	};
}

static bool has_real_key(const struct due *due)
{
	return due->key.size != 0 && !key_is_preliminary(due->key);
}

/* After admit_read.  With versions, a message holds back its entity only from its first call on. */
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
	if (f.key.size != 0 && has_real_key(due) && due->is_key_current && !was_moved)
		f.key = due->key;
	if (job->has_handler)
		f.route = job->route->name;
	if (w->consumer->order.version.text == NULL || due->entity.size != 0 ||
		(is_taken && traits_of(w, job)->has_perform && !job->is_refused))
		f.entity = buf_bytes(&job->own_entity.name);
	return f;
}

static bool are_stored(const struct facts *f, const struct due *due)
{
	const bool is_same_key =
		bytes_equal(f->key, due->key) && bytes_equal(f->fingerprint, due->fingerprint);
	return (f->key.size == 0 || is_same_key) &&
		(f->entity.size == 0 || bytes_equal(f->entity, due->entity)) &&
		(f->not_before_ms == 0 || f->not_before_ms == due->not_before_ms);
}

static void note_stored(struct worker *w, const struct job *job, const struct facts *f)
{
	const struct park park = job_to_park(job);
	if (f->outcome == PARK_MISMATCH)
		(void)parking_conclude(w, job, &park, PARK_MISMATCH);
	else if (f->outcome == PARK_PRESENT)
		parking_note_deleted(w, job->route, park.key, park.message, 1);
}

bool readmit_taken(struct worker *w, const struct due *due, struct job *ret)
{
	struct refusal refusal;
	struct err err;
	*ret = job_of(due);
	job_begin(&w->jobs, ret);
	admit_read(w, &ret, 0, &refusal);
	struct facts f = facts_of(w, ret, due, true);
	if (!are_stored(&f, due)) {
		if (rules_store_facts(w->session.inbox, &f, 1, true, &err) != RC_OK) {
			session_lost(w, &err);
			return false;
		}
		note_stored(w, ret, &f);
		if (f.outcome != PARK_PARKED) {
			ret->outcome = f.outcome == PARK_BUSY ? OUTCOME_BUSY : OUTCOME_PRESENT;
			return false;
		}
	}
	/* The row has its key now, or has kept one that the rules do not give. */
	if (ret->is_refused || (ret->has_handler && has_real_key(due))) {
		ret->item.key = due->key;
		buf_clear(&ret->fingerprint);
		buf_add(&ret->fingerprint, due->fingerprint.data, due->fingerprint.size);
	}
	return admit_decide(w, &ret, 0, &refusal);
}

/* A message that is too large for a worker, or was never readable, only gets our rules. */
static struct facts read_again(struct worker *w, const struct due *due, struct job *ret)
{
	struct refusal ignored; /* it is refused when it is to run */
	*ret = job_of(due);
	if (due->message.body.data == NULL)
		return (struct facts){.parked = due->parked, .token = due->token};
	job_read(&w->jobs, ret);
	admit_read(w, &ret, 0, &ignored);
	body_done(&ret->message.body); /* each may have unpacked to max_message_bytes */
	ret->message.body = (struct body){0};
	return facts_of(w, ret, due, false);
}

/* Returns whether any message has got our rules. */
static bool readmit_rows(struct worker *w, struct db_result *rows)
{
	const size_t n = db_result_rows(rows);
	AUTO(free) struct job *jobs = xcalloc(n, sizeof *jobs);
	AUTO(free) struct facts *facts = xcalloc(n, sizeof *facts);
	struct err err;
	bool has_progress = false;
	for (size_t i = 0; i < n; i++) {
		const struct due due = due_of_row(rows, i);
		facts[i] = read_again(w, &due, &jobs[i]);
	}
	const enum rc rc = rules_store_facts(w->session.inbox, facts, n, false, &err);
	if (rc != RC_OK)
		session_lost(w, &err);
	for (size_t i = 0; i < n; i++) {
		if (rc == RC_OK) {
			note_stored(w, &jobs[i], &facts[i]);
			has_progress |= facts[i].outcome != PARK_BUSY;
		}
		job_done(&jobs[i]);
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
