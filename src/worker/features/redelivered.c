/* SPDX-License-Identifier: MIT */
/* Decides which redelivered messages may run now, and beside which others. */
#include "worker/features/features.h"

#include "base/fd.h"
#include "stats/alone.h"
#include "worker/state/parking.h"
#include "worker/state/session.h"

#include <stdio.h>
#include <time.h>

enum {
	LOOK_EVERY_MS = 2,
	TURN_MS = 500,      /* while another worker runs alone; then the consumer asks again */
	SHORT_TURN_MS = 20, /* the same, if that worker waits for calls that we must finish */
	ENDING_MS = 600000, /* less than a broker waits for an acknowledgement (30 minutes) */
};

/* ---- alone in the daemon --------------------------------------------------------------------- */

bool consumer_is_stopping(const struct worker *w)
{
	return consumer_gauge(w, STATS_state) == CONSUMER_DRAINING;
}

static bool wait_a_little(const struct worker *w, uint64_t until_ms)
{
	const struct timespec time = {.tv_nsec = LOOK_EVERY_MS * 1000000L};
	if (clock_ms() >= until_ms || consumer_is_stopping(w))
		return false;
	(void)nanosleep(&time, NULL);
	return true;
}

static bool has_turn(struct worker *w)
{
	const uint32_t most = w->consumer->shared_limit;
	return most == 0 || alone_has_turn(w->stats, w->slot, most);
}

bool running_begin(struct worker *w)
{
	uint64_t until_ms = 0;
	const bool has_calls = w->calls.n != 0; /* then it runs, whatever the answer is */
	while (!(has_calls ? alone_may_go_on(w->stats, w->slot)
			   : has_turn(w) && alone_enter(w->stats, w->slot))) {
		if (until_ms == 0)
			until_ms = clock_ms() + (has_calls ? SHORT_TURN_MS : TURN_MS);
		if (!wait_a_little(w, until_ms))
			return false;
	}
	return true;
}

/* Behind a pooler the server's process is not known, and 1 is none of its processes. */
void running_is_counted(struct worker *w)
{
	int backend = db_conn_backend(w->session.db);
	stats_set(w->slot, STATS_counted_by, backend != 0 ? (uint64_t)backend : 1);
}

void running_end(struct worker *w)
{
	if (w->calls.n != 0)
		return;
	stats_set(w->slot, STATS_counted_by, 0);
	alone_leave(w->stats, w->slot);
}

/* The other workers may take as long as their time limits allow, and longer if a COMMIT waits for a
 * standby.  The daemon must not wait for them without end.  So after ENDING_MS the message runs
 * beside them. */
bool running_alone(struct worker *w, struct bytes key, const struct message *m, uint32_t attempt)
{
	uint64_t until_ms = clock_ms() + TURN_MS;
	alone_leave(w->stats, w->slot); /* or two that want to be alone would wait for each other */
	while (!alone_ask(w->stats, w->slot))
		if (!wait_a_little(w, until_ms))
			return false;
	(void)alone_enter(w->stats, w->slot);
	worker_log(L_WARNING, "runs_alone", key, m, attempt, "daemon_crashed",
		"a whole daemon ended each of the last times that it ran: nothing else runs in "
		"this one meanwhile");
	until_ms = clock_ms() + ENDING_MS;
	while (alone_has_others(w->stats, w->slot) && wait_a_little(w, until_ms))
		;
	return !consumer_is_stopping(w);
}

/* ---- the messages of a frame ----------------------------------------------------------------- */

static void leave_out(struct job *job, enum outcome outcome)
{
	job->is_left_out = true;
	job_offer_again(job, outcome);
}

/* Their outcomes stay: OUTCOME_AGAIN, unless they were left out before. */
static void leave_out_all(struct job **jobs, size_t n)
{
	for (size_t i = 0; i < n; i++)
		jobs[i]->is_left_out = true;
}

/* A worker that is the only one keeps the queue's order: the messages behind one that does not run
 * now wait for it. */
static bool keeps_order(const struct worker *w)
{
	return config_side_by_side(w->consumer) == 1;
}

/* Whether nothing else runs in this worker. */
static bool is_single(struct job **jobs, size_t n)
{
	return n == 1 && jobs[0]->call == NULL;
}

static bool is_near_limit(const struct job *job)
{
	return (job->item.flags & ITEM_NEAR_LIMIT) != 0;
}

static struct park park_due(const struct job *job)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_WAITING;
	park.reason = PARK_REDELIVERED;
	park.detail = "the queue would soon drop it";
	return park;
}

static void leave_out_due(struct job *job)
{
	job->is_left_out = true;
	parking_refine(job, OUTCOME_PARKED_DUE);
}

/* The process may not live long, so a frame of such messages is parked at once if that works. */
static void park_all_near_limit(struct worker *w, struct job **jobs, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (jobs[i]->is_left_out || !is_near_limit(jobs[i]) ||
			jobs[i]->item.offsets.to != 0)
			return;
	AUTO(free) struct park *parks = xcalloc(n, sizeof *parks);
	for (size_t i = 0; i < n; i++)
		parks[i] = park_due(jobs[i]);
	if (!parking_store_all(w, jobs, parks, n))
		return;
	for (size_t i = 0; i < n; i++)
		leave_out_due(jobs[i]);
}

/* Parks the messages that a quorum queue would soon drop. */
static void park_near_limit(struct worker *w, struct job **jobs, size_t n)
{
	bool has_parked = false;
	if (n > 1)
		park_all_near_limit(w, jobs, n);
	for (size_t i = 0; i < n; i++) {
		struct job *job = jobs[i];
		if (job->is_left_out)
			continue;
		if (is_near_limit(job) && order_has_older(jobs, job)) {
			leave_out(job, OUTCOME_AGAIN);
		} else if (is_near_limit(job)) {
			const struct park park = park_due(job);
			parking_store(w, job, &park);
			leave_out_due(job);
			has_parked = true;
		} else if (has_parked && keeps_order(w)) {
			leave_out_all(jobs + i, n - i);
			return;
		}
	}
}

static void park_failed(struct worker *w, struct job *job, int before)
{
	char detail[128];
	struct park park = job_to_park(job);
	(void)snprintf(detail, sizeof detail,
		"the daemon, or its consumer process, ended each of the last %d times that it ran",
		before);
	park.state = PARK_STATE_FAILED;
	park.reason = PARK_DAEMON_CRASHED;
	park.detail = detail;
	park.attempts = (uint32_t)before;
	parking_store(w, job, &park);
	job->is_left_out = true;
}

/* Counts the attempts of the messages that were counted `most` times before, or less. */
static bool count(struct worker *w, uint32_t most, struct start *starts, size_t n)
{
	struct err err;
	running_is_counted(w);
	w->has_counted = true;
	if (inbox_start(w->session.inbox, redelivered_life(w->stats, w->consumer->name), most,
		    keeps_order(w), starts, n, &err) == RC_OK)
		return true;
	if (!db_error_is_serialization(err.sqlstate))
		session_lost(w, &err);
	return false;
}

static void run_alone(struct worker *w, struct job *job, struct start *start)
{
	uint32_t most = w->consumer->crash_limit + 1;
	if (!running_alone(w, job->item.key, &job->item.message, (uint32_t)start->before + 1) ||
		!count(w, most, start, 1))
		leave_out(job, OUTCOME_AGAIN);
	else if (start->before == START_BUSY || (uint32_t)start->before > most)
		leave_out(job, OUTCOME_BUSY); /* another daemon has run it meanwhile */
	else
		job->started = start->key;
}

/* So many daemons ended while a message was running:
 *   0          it runs in a batch
 *   1          it runs alone in its worker
 *   2 or more  it runs alone in the daemon; from crash_limit + 2 on, it is parked as failed */
static void decide(struct worker *w, struct job **jobs, struct start *starts, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		struct job *job = jobs[i];
		int before = starts[i].before;
		if (job->is_left_out)
			continue;
		if (before != START_BUSY && before <= is_single(jobs, n)) {
			job->started = starts[i].key;
			continue;
		}
		if (before == START_BUSY)
			leave_out(job, OUTCOME_BUSY);
		else if (!is_single(jobs, n))
			leave_out(job, job->call != NULL ? OUTCOME_SOLO : OUTCOME_ALONE);
		else if ((uint32_t)before >= w->consumer->crash_limit + 2)
			park_failed(w, job, before);
		else
			run_alone(w, job, &starts[i]);
		if (keeps_order(w)) {
			leave_out_all(jobs + i + 1, n - i - 1);
			return;
		}
	}
}

static bool may_have_run(const struct job *job)
{
	return job->item.message.redelivered || (job->item.flags & ITEM_RESUMED) != 0;
}

/* Messages that were not delivered before have no key in starts, and are not counted. */
static void count_redelivered(struct worker *w, struct job **jobs, size_t n)
{
	AUTO(free) struct start *starts = xcalloc(n, sizeof *starts);
	for (size_t i = 0; i < n; i++) {
		struct job *job = jobs[i];
		if (job->is_left_out || !may_have_run(job))
			continue;
		starts[i].key = job->item.key;
		starts[i].fingerprint = buf_bytes(&job->fingerprint);
		if (job->item.key.size == 0) {
			job->body_key[0] = KEY_BODY;
			hash_sha256(job->item.message.body, job->body_key + 1);
			starts[i].key = bytes_of(job->body_key, sizeof job->body_key);
		}
	}
	if (count(w, is_single(jobs, n), starts, n))
		decide(w, jobs, starts, n);
	else
		leave_out_all(jobs, n);
}

void redelivered_begin(struct worker *w, struct job **jobs, size_t n)
{
	bool is_redelivered = false;
	if (!running_begin(w)) {
		leave_out_all(jobs, n);
		return;
	}
	for (size_t i = 0; i < n; i++)
		is_redelivered = is_redelivered || may_have_run(jobs[i]);
	if (w->session.db != NULL)
		park_near_limit(w, jobs, n);
	if (is_redelivered && w->session.db != NULL)
		count_redelivered(w, jobs, n);
}

/* ---- the end --------------------------------------------------------------------------------- */

/* keys NULL: of all messages. */
static void take_back(struct worker *w, struct array *keys)
{
	struct err err;
	int64_t life = redelivered_life(w->stats, w->consumer->name);
	if (w->session.db != NULL && inbox_take_back(w->session.inbox, life, keys, &err) != RC_OK)
		session_lost(w, &err);
}

void redelivered_end(struct worker *w, struct job **jobs, size_t n)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	for (size_t i = 0; i < n; i++)
		if (jobs[i]->started.size != 0 &&
			(!outcome_traits[jobs[i]->outcome].settles || jobs[i]->turn == TURN_PASSED))
			array_add_bytea(&keys, jobs[i]->started);
	if (keys.n != 0)
		take_back(w, &keys);
	running_end(w);
}

void redelivered_take_back(struct worker *w)
{
	if (w->has_counted && consumer_is_stopping(w))
		take_back(w, NULL);
}

int64_t redelivered_life(struct stats *s, const char *consumer)
{
	const struct stats_slot *slot = stats_slot_find(s, STATS_CONSUMER, consumer, 0);
	uint64_t restarts = slot != NULL ? stats_get(slot, STATS_restarts) : 0;
	return (int64_t)((s->life + restarts) & INT64_MAX);
}
