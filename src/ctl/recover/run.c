/* SPDX-License-Identifier: MIT */
/* Reads the journals again, parks the planned messages for the daemons, and closes the gap. */
#include "ctl/recover/recover.h"

#include "base/clock.h"
#include "base/fd.h"

#include <inttypes.h>
#include <poll.h>
#include <sys/param.h>

enum {
	WAITING_MAX = 1000,
	QUIET_MS = 6000, /* A consumer notices within this time that it may go on. */
};

/* Waits until the daemons have left at most `most` of a consumer's recovered messages. */
static void await_daemons(
	struct recover *r, const struct part *p, uint64_t most, struct journal_reader *reader)
{
	for (;;) {
		const uint64_t begun_ms = clock_ms();
		const uint64_t waiting = recover_count_waiting(&r->ctl, p->consumer);
		progress_show(&r->progress, r->n_parked - MIN(r->n_parked, waiting), false);
		if (waiting <= most)
			return;
		if (reader != NULL)
			journal_reader_wait(reader);
		/* Counting a long backlog must leave most of the time to the daemons. */
		(void)poll(NULL, 0, WAIT_MS + 10 * (int)(clock_ms() - begun_ms));
	}
}

/* Returns the planned verdict, unless the database has the message by now, or forbids it to run. */
static enum verdict last_verdict(const struct recover *r, const struct candidate *c)
{
	const enum verdict planned = plan_verdict(&r->plan, c->entry, c->at_us);
	return planned == VERDICT_RUN || c->verdict >= VERDICT_ERASED ? c->verdict : planned;
}

/* So few messages wait at a time that parked.max does not pause the deliveries.  A consumer that
 * waits for the recovery gets all at once. */
static void recover_part(struct recover *r, struct part *p, struct step *s)
{
	const struct config_consumer *c = p->consumer;
	const uint64_t room = MAX(1, MIN(WAITING_MAX, c->parked_max / 4));
	struct journal_reader *reader =
		journal_reader_open(&r->ctl, c, (uint64_t)p->from_s - MARGIN_S);
	for (bool has_more = true; has_more; step_clear(s)) {
		const struct candidate *list[STEP_MESSAGES];
		size_t n = 0;
		has_more = step_read(r, s, p, reader);
		step_judge(&r->ctl, s, p);
		for (struct candidate *each = s->all; each < s->all + s->n; each++) {
			each->verdict = last_verdict(r, each);
			if (each->verdict != VERDICT_NONE)
				list[n++] = each;
		}
		for (size_t at = 0; at < n;) {
			await_daemons(r, p, room, reader);
			const size_t n_done = step_park(&r->ctl, p, list + at, MIN(n - at, room));
			at += n_done;
			r->n_parked += n_done;
			if (n_done == 0) {
				journal_reader_wait(reader);
				(void)poll(NULL, 0, WAIT_MS);
			}
		}
	}
	journal_reader_close(reader);
}

/* A loss that no daemon has noticed gets its gap now, which holds back what depends on it. */
static void begin_recovery(struct recover *r)
{
	uint64_t first_us = UINT64_MAX;
	for (const struct lacking *d = r->plan.first; d != NULL; d = d->next)
		if (d->verdict <= VERDICT_REFUSED && d->key[0] != '\0')
			first_us = MIN(first_us, d->at_us);
	if (first_us != UINT64_MAX)
		db_result_free(ctl_commit(
			&r->ctl, "SELECT @.begin_recovery($1)", VALUES(VALUE_INT(first_us))));
}

/* Lets the consumer's work go on.  Returns false if lost messages may remain.  Consumers that share
 * an identity end together. */
static bool end_recovery(struct recover *r, const struct part *p)
{
	bool is_covered = true;
	for (const struct part *q = r->parts; q < r->parts + r->n_parts; q++) {
		if (strcmp(q->consumer->identity, p->consumer->identity) != 0)
			continue;
		if (q > p && q->is_chosen)
			return true;
		is_covered &= q->is_chosen && q->is_covered;
	}
	AUTO(result) struct db_result *res = ctl_commit(&r->ctl, "SELECT @.end_recovery($1, $2)",
		VALUES(value_text(p->consumer->identity), VALUE_INT(is_covered)));
	return ctl_text(res, 0, 0)[0] == 't';
}

enum { GAPS, LOST, UNKNOWN, HELD, ACTIONS, DOUBTS, STOPPED };

/* A message that was lost before its acknowledgement is in no journal, but comes from its queue.
 * The place of a follow-up counts as stopped until its cause has sent it again. */
static struct db_result *await_state(struct ctl *ctl, bool has_follow_ups)
{
	static const char sql[] =
		"SELECT pg_catalog.count(*), (SELECT pg_catalog.count(*) FROM @.lost_view), "
		"@.unrecovered_consumers(), (SELECT pg_catalog.count(*) FROM @.timeout_view WHERE "
		"is_held), "
		"pg_catalog.sum(actions), (SELECT pg_catalog.count(*) FROM @.action_view a WHERE "
		"a.action = 'doubt' AND a.at >= pg_catalog.min(g.found_at)), "
		"@.count_stopped_by_gaps() FROM @.gap_view g WHERE resolved_at IS NULL";
	int64_t fewest = INT64_MAX;
	for (uint64_t until_ms = 0;; (void)poll(NULL, 0, WAIT_MS)) {
		struct db_result *res = ctl_query(ctl, sql, 0, NULL, false);
		const int64_t left = ctl_integer(res, 0, LOST) +
			(has_follow_ups ? ctl_integer(res, 0, STOPPED) : 0);
		if (left < fewest) {
			fewest = left;
			until_ms = clock_ms() + QUIET_MS;
		}
		if (fewest == 0 || clock_ms() >= until_ms)
			return res;
		db_result_free(res);
	}
}

/* The gap closes by itself only if nothing of it is left to decide. */
static int conclude(struct ctl *ctl, bool is_whole, const uint64_t *sums)
{
	AUTO(result) struct db_result *res = await_state(ctl, sums[VERDICT_FOLLOWS] != 0);
	const uint64_t n_stopped = MAX(sums[VERDICT_UNRESOLVED] + sums[VERDICT_FAILED],
		(uint64_t)ctl_integer(res, 0, STOPPED));
	if (ctl_integer(res, 0, LOST) != 0)
		ctl_fail(ctl, CTL_NO,
			"%s lost messages have not come back: see inboxctl database lost, and give "
			"them up by inboxctl database resolve",
			ctl_text(res, 0, LOST));
	if (ctl_text(res, 0, UNKNOWN) != NULL)
		ctl_fail(ctl, CTL_NO,
			"more messages may be lost, because no journal that was read covers the "
			"gap for %s: have them published again, and run inboxctl database resolve",
			ctl_text(res, 0, UNKNOWN));
	if (!is_whole)
		ctl_fail(ctl, CTL_NO, "the journals cannot show that no other message is lost");
	if (ctl_integer(res, 0, GAPS) == 0) {
		if (plan_count_lacking(sums) == 0)
			(void)fputs("nothing to recover: the database has all messages of the "
				    "journals\n",
				stderr);
		return EX_OK;
	}
	if (ctl_integer(res, 0, DOUBTS) != 0)
		(void)fputs("cancelled timeouts may have been sent in the gap, or parked messages "
			    "may have failed or been superseded there: check those that inboxctl "
			    "actions lists as doubt, and run inboxctl database resolve\n",
			stderr);
	if (ctl_integer(res, 0, HELD) + ctl_integer(res, 0, ACTIONS) != 0) {
		(void)fprintf(stderr, "the gap stays open, because %s: see inboxctl database\n",
			ctl_integer(res, 0, HELD) != 0 ? "timeouts are held"
						       : "commands of operators are lost");
		return EX_OK;
	}
	if (ctl_integer(res, 0, DOUBTS) != 0)
		return EX_OK;
	db_result_free(ctl_commit(ctl, "SELECT @.resolve_gaps(NULL)", 0, NULL));
	if (n_stopped + sums[VERDICT_ERASED] != 0)
		(void)fprintf(stderr,
			"the gap is resolved, but %" PRIu64
			" messages wait for you in inboxctl parked, and %" PRIu64 " were erased\n",
			n_stopped, sums[VERDICT_ERASED]);
	else
		(void)fputs("all lost messages are back, and the gap is resolved\n", stderr);
	return EX_OK;
}

int recover_run_plan(struct recover *r, struct step *s, const uint64_t *sums)
{
	bool is_whole = true;
	r->progress = progress_begin("recover", plan_count_lacking(sums) + sums[VERDICT_FOLLOWS]);
	begin_recovery(r);
	for (struct part *p = r->parts; p < r->parts + r->n_parts; p++) {
		const bool has_work =
			plan_count_lacking(p->lacking) + p->lacking[VERDICT_FOLLOWS] != 0;
		if (!p->is_chosen)
			continue;
		if (has_work)
			recover_part(r, p, s);
		is_whole &= end_recovery(r, p);
		if (has_work)
			await_daemons(r, p, 0, NULL);
	}
	progress_show(&r->progress, r->progress.all, true);
	return conclude(&r->ctl, is_whole, sums);
}
