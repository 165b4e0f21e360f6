/* SPDX-License-Identifier: MIT */
/* Reads the journals again, parks the planned messages, gives them their turns, and closes the gap.
 */
#include "ctl/recover/recover.h"

#include "base/clock.h"
#include "base/fd.h"
#include "ctl/common/progress.h"

#include <inttypes.h>
#include <poll.h>
#include <sys/param.h>

enum { QUIET_MS = 6000 }; /* A consumer notices within this time that it may go on. */

/* Returns the planned verdict, unless the database has the message by now, or forbids it to run. */
static enum verdict last_verdict(const struct recover *r, const struct candidate *c)
{
	const enum verdict planned = plan_verdict(&r->plan, c->entry, c->at_us);
	return planned == VERDICT_RUN || c->verdict >= VERDICT_ERASED ? c->verdict : planned;
}

static void recover_part(struct recover *r, struct part *p, struct step *s)
{
	const struct config_consumer *c = p->consumer;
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
			const size_t n_done = step_park(&r->ctl, p, list + at, n - at);
			at += n_done;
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
	recover_commands(r);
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
	AUTO(result) struct db_result *res =
		ctl_commit(&r->ctl, "SELECT @.end_recovery($1, $2, $3)",
			VALUES(value_text(p->consumer->identity), VALUE_INT(is_covered),
				VALUE_INT(step_is_serial(p->consumer))));
	return ctl_text(res, 0, 0)[0] == 't';
}

/* Lets the daemons run the held messages, each in its turn. */
static void take_turns(struct ctl *ctl)
{
	enum { ENDED, CONSUMER };
	AUTO(result) struct db_result *all =
		ctl_query(ctl, "SELECT pg_catalog.count(*) FROM @.recovery_step", 0, NULL, false);
	struct progress progress = progress_begin("recover", (uint64_t)ctl_integer(all, 0, 0));
	bool has_told = false;
	for (uint64_t done = 0, ended_ms = clock_ms();;) {
		AUTO(result) struct db_result *res =
			ctl_commit(ctl, "SELECT * FROM @.advance_recovery()", 0, NULL);
		const char *consumer = ctl_text(res, 0, CONSUMER);
		done += (uint64_t)ctl_integer(res, 0, ENDED);
		progress_show(&progress, consumer != NULL ? MIN(done, progress.all) : progress.all,
			consumer == NULL);
		if (consumer == NULL)
			return;
		ended_ms = ctl_integer(res, 0, ENDED) != 0 ? clock_ms() : ended_ms;
		const bool is_slow = clock_ms() > ended_ms + 2 * QUIET_MS;
		if (is_slow && !has_told)
			(void)fprintf(stderr,
				"\nwaiting for consumer \"%s\": see inboxctl status\n", consumer);
		has_told = is_slow;
		(void)poll(NULL, 0, (int)MIN(2 + (clock_ms() - ended_ms) / 8, WAIT_MS));
	}
}

enum { GAPS, LOST, UNKNOWN, HELD, ACTIONS, DOUBTS, STOPPED, HELD_MESSAGES, UNSENT };

static struct db_result *read_state(struct ctl *ctl)
{
	static const char sql[] =
		"SELECT pg_catalog.count(*), (SELECT pg_catalog.count(*) FROM @.lost_view), "
		"@.unrecovered_consumers(), (SELECT pg_catalog.count(*) FROM @.timeout_view WHERE "
		"is_held), "
		"pg_catalog.sum(actions), (SELECT pg_catalog.count(*) FROM @.action_view a WHERE "
		"a.action = 'doubt' AND a.at >= pg_catalog.min(g.found_at)), "
		"@.count_stopped_by_gaps(), @.count_held(), "
		"(SELECT pg_catalog.count(*) FROM @.missing_follow_ups()) "
		"FROM @.gap_view g WHERE resolved_at IS NULL";
	return ctl_query(ctl, sql, 0, NULL, false);
}

/* A message that was lost before its acknowledgement is in no journal, but comes from its queue.
 * The place of a follow-up counts as stopped until its cause has sent it again. */
static struct db_result *await_state(struct ctl *ctl, bool has_follow_ups)
{
	int64_t fewest = INT64_MAX;
	for (uint64_t until_ms = 0;; (void)poll(NULL, 0, WAIT_MS)) {
		struct db_result *res = read_state(ctl);
		const int64_t left = ctl_integer(res, 0, LOST) + ctl_integer(res, 0, UNSENT) +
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

/* Ends the command if it has left out a consumer whose journal may have lost messages. */
static void expect_others(struct recover *r)
{
	static const char sql[] =
		"SELECT FROM @.lost_view WHERE consumer = $1 UNION SELECT WHERE $1 = ANY "
		"(pg_catalog.string_to_array(@.unrecovered_consumers(), ', ')) "
		"UNION SELECT FROM @.given_up_gaps($1) WHERE NOT EXISTS "
		"(SELECT FROM @.gap WHERE resolved_at IS NULL)";
	for (const struct part *p = r->parts; p < r->parts + r->n_parts; p++) {
		if (p->is_chosen)
			continue;
		AUTO(result) struct db_result *res =
			ctl_query(&r->ctl, sql, VALUES(value_text(p->consumer->identity)), false);
		if (db_result_rows(res) != 0)
			ctl_fail(&r->ctl, CTL_NO,
				"the gap is not recovered yet: go on with inboxctl recover %s",
				p->consumer->name);
	}
}

/* Ends the command unless the whole gap is examined, and all its messages are there. */
static void expect_all(struct ctl *ctl, bool is_whole, const uint64_t *sums)
{
	AUTO(result) struct db_result *res = await_state(ctl, sums[VERDICT_FOLLOWS] != 0);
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
}

/* The gap closes by itself only if nothing of it is left to decide. */
static int conclude(struct ctl *ctl, const uint64_t *sums)
{
	db_result_free(ctl_commit(ctl, "SELECT @.finish_recovery()", 0, NULL));
	AUTO(result) struct db_result *res = read_state(ctl);
	const uint64_t n_stopped = MAX(sums[VERDICT_UNRESOLVED] + sums[VERDICT_FAILED],
		(uint64_t)ctl_integer(res, 0, STOPPED));
	if (ctl_integer(res, 0, GAPS) == 0) {
		if (plan_count_lacking(sums) == 0)
			(void)fputs("nothing to recover: the database has all messages of the "
				    "journals\n",
				stderr);
		return EX_OK;
	}
	if (ctl_integer(res, 0, DOUBTS) != 0)
		(void)fputs("cancelled timeouts may have been sent in the gap, parked messages may "
			    "have "
			    "failed or been superseded there, or other work may differ: check what "
			    "inboxctl "
			    "actions lists as doubt, and run inboxctl database resolve\n",
			stderr);
	const bool needs_person = n_stopped + sums[VERDICT_ERASED] != 0;
	if (needs_person)
		(void)fprintf(stderr,
			"%" PRIu64 " messages wait for you in inboxctl parked, and %" PRIu64
			" were erased\n",
			n_stopped, sums[VERDICT_ERASED]);
	const char *why = ctl_integer(res, 0, HELD) != 0  ? "timeouts are held"
		: ctl_integer(res, 0, ACTIONS) != 0       ? "commands of operators are lost"
		: ctl_integer(res, 0, HELD_MESSAGES) != 0 ? "messages are held"
		: ctl_integer(res, 0, DOUBTS) != 0        ? "of these doubts"
							  : NULL;
	if (why != NULL) {
		(void)fprintf(
			stderr, "the gap stays open, because %s: see inboxctl database\n", why);
		return EX_OK;
	}
	db_result_free(ctl_commit(ctl, "SELECT @.resolve_gaps(NULL)", 0, NULL));
	(void)fputs(needs_person ? "the gap is resolved\n"
				 : "all lost messages are back, and the gap is resolved\n",
		stderr);
	return EX_OK;
}

int recover_run_plan(struct recover *r, struct step *s, const uint64_t *sums)
{
	struct part *const end = r->parts + r->n_parts;
	bool is_whole = true;
	begin_recovery(r);
	for (struct part *p = r->parts; p < end; p++)
		if (p->is_chosen &&
			plan_count_lacking(p->lacking) + p->lacking[VERDICT_FOLLOWS] != 0)
			recover_part(r, p, s);
	for (const struct part *p = r->parts; p < end; p++)
		is_whole &= !p->is_chosen || end_recovery(r, p);
	take_turns(&r->ctl);
	expect_others(r);
	db_result_free(ctl_commit(&r->ctl, "SELECT @.send_lost_again()", 0, NULL));
	expect_all(&r->ctl, is_whole, sums);
	return conclude(&r->ctl, sums);
}
