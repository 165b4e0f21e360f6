/* SPDX-License-Identifier: MIT */
/* Finds out why a session does not answer, and enforces the time limits of a worker's statements.
 *
 * The server gets no limit from inboxd, because SQL can catch the error of a limit and go on, and
 * because statement_timeout cannot tell a lock from slow work.  Instead the worker has the
 * observer look at its session: after a second, then less often, and when the time is over.
 *
 *   - A lock or a standby is in the way.  That is not the handler's time.  The wait for a lock goes
 *     on unless the lock_rule ends it.
 *   - The statement is at work, and the time is over.  It is cancelled.
 *   - There is no second session, and the time is over.  The session is given up, as in an outage.
 *
 * looks_interrupt is the only way to cancel, and its transaction never commits.  Where it is too
 * late for that, the session is given up. */
#include "worker/state/waits.h"

#include "base/fd.h"
#include "worker/state/looks.h"
#include "worker/state/report.h"

#include <poll.h>
#include <sys/param.h>

enum {
	FIRST_LOOK_MS = 1000,
	LOOK_EVERY_MOST_MS = 4000,
	QUICK_LOOK_MS = 100,  /* applies while one message after another meets a lock */
	SILENT_LEAST_MS = 20, /* A shorter wait would be over before the look. */
	LASTING_MS = 1000,
	STANDBY_MS = 3000, /* A longer wait for a standby is reported as an outage. */
	RETURN_MS = 1000,  /* A handler whose time is over may take so long to return. */
	BATCH_PART = 5,    /* A batch waits for a fifth of the time that harms nobody. */
};

/* ---- the time limit -------------------------------------------------------------------------- */

/* The supervisor ends the worker at this time.  During a wait the worker acts first. */
static void set_deadline(const struct worker *w, bool is_waiting)
{
	const struct waits *t = &w->waits;
	stats_set(w->slot, STATS_handler_until_ms,
		t->until_ms != 0 ? t->until_ms + t->margin_ms + (is_waiting ? SERVER_MS : 0) : 0);
}

static void restart_looks(struct waits *t, uint32_t first_ms)
{
	t->unseen_ms = t->prepaid_ms = 0;
	t->every_ms = MIN(FIRST_LOOK_MS, first_ms);
}

void waits_set_limit(struct worker *w, uint64_t until_ms, uint32_t margin_ms)
{
	struct waits *t = &w->waits;
	if (t->until_ms == 0)
		restart_looks(t, w->route->handler_timeout_ms / 4);
	t->until_ms = until_ms;
	t->margin_ms = margin_ms;
	t->is_late = false;
	set_deadline(w, false);
}

void waits_begin(struct worker *w, enum lock_rule rule, uint32_t look_ms)
{
	struct waits *t = &w->waits;
	t->rule = rule;
	t->waited = (struct waited){0};
	t->quick_ms = look_ms != 0     ? look_ms
		: rule == LOCK_GIVE_UP ? db_harmless_wait_ms(w->session.db) / BATCH_PART + 1
		: rule == LOCK_LET_PASS && t->expects_lock ? QUICK_LOOK_MS
							   : 0;
	t->quick_look_ms = t->quick_ms;
	if (look_ms != 0) /* The observer logs in, so that its next look is quick. */
		(void)looks_ask(w);
}

void waits_end(struct worker *w)
{
	struct waits *t = &w->waits;
	waits_set_limit(w, 0, 0);
	t->rule = LOCK_WAIT;
	t->quick_ms = t->quick_look_ms = 0;
	t->rest = NULL;
	restart_looks(t, FIRST_LOOK_MS);
}

int waits_tidy(struct worker *w)
{
	return w->waits.observer.db != NULL ? (int)observer_tidy(&w->waits.observer) : -1;
}

/* Adds the time since the last look, and in advance the time until the next one. */
static void excuse_wait(struct worker *w)
{
	struct waits *t = &w->waits;
	const uint32_t more_ms = t->unseen_ms - MIN(t->prepaid_ms, t->unseen_ms) + t->every_ms;
	t->prepaid_ms = t->every_ms;
	if (t->until_ms == 0 || host_has_lease(w->host))
		return;
	t->until_ms += more_ms;
	host_extend_time(w->host, more_ms);
}

/* ---- locks ----------------------------------------------------------------------------------- */

void waits_forget_lock(struct worker *w)
{
	w->slot->trouble[0] = '\0';
}

/* Returns for how long this transaction is known to be in the way. */
static uint64_t note_holder(struct worker *w, const struct db_sight *sight)
{
	struct waits *t = &w->waits;
	AUTO(free) char *text = xasprintf("a statement waits for a lock of %s", sight->text);
	stats_set_trouble(w->slot, text);
	stats_set_error(w->slot, "%s", text);
	for (const struct known_holder *h = t->holders; h < t->holders + KNOWN_HOLDERS; h++)
		if (strcmp(h->transaction, sight->holder) == 0)
			return clock_ms() - h->since_ms;
	struct known_holder *h = &t->holders[t->n_holders++ % KNOWN_HOLDERS];
	h->since_ms = clock_ms();
	memcpy(h->transaction, sight->holder, sizeof h->transaction);
	log_event(L_INFO, "lock_wait", LS("holder", sight->text));
	return 0;
}

/* Our own statements cannot wait for ever, and neither can a call whose lease runs out. */
static bool must_end_wait(struct worker *w, const struct db_sight *sight)
{
	const struct waits *t = &w->waits;
	if (t->rule == LOCK_GIVE_UP) /* That is routine, and nothing to report. */
		return true;
	const uint64_t holder_ms = note_holder(w, sight);
	if (t->until_ms == 0)
		return t->locked_ms >= inbox_statement_limit_ms(w->consumer) / 2;
	if (host_has_lease(w->host))
		return t->locked_ms >= w->route->handler_timeout_ms / 2;
	/* The consumer knows which message is running only when the later ones are returned. */
	const bool has_rest = t->rest != NULL && t->rest != t->frame_end;
	return (t->rule == LOCK_LET_PASS && holder_ms >= LASTING_MS) ||
		(t->rule != LOCK_WAIT && !has_rest &&
			consumer_gauge(w, STATS_needed_worker) == w->slot->index + 1);
}

static void meet_lock(struct worker *w, const struct db_sight *sight)
{
	struct waits *t = &w->waits;
	t->locked_ms += t->unseen_ms;
	if (t->rule == LOCK_LET_PASS)
		t->every_ms = LASTING_MS;
	excuse_wait(w);
	if (!must_end_wait(w, sight))
		report_rest_unstarted(w);
	else
		(void)looks_interrupt(w, DB_INTERRUPTED_LOCK);
}

/* ---- looks ----------------------------------------------------------------------------------- */

static void meet_standby(struct worker *w)
{
	static const struct err awaited = {.rc = RC_UNAVAILABLE,
		.text = "COMMIT waits for a synchronous standby (synchronous_standby_names)"};
	excuse_wait(w);
	if (!w->session.is_standby_awaited && w->waits.silent_ms >= STANDBY_MS) {
		report_down(w, &awaited);
		w->session.is_standby_awaited = true;
	}
	if (channel_flush(&w->report.channel) != RC_OK)
		db_give_up(w->session.db, w->waits.silent_ms);
}

void waits_give_up(struct worker *w, const char *why)
{
	log_event(L_WARNING, "session_not_seen", LS("error", why),
		LS("next", "giving up the session"));
	db_give_up(w->session.db, w->waits.silent_ms);
	w->session.is_server_silent = true;
}

/* A pooler has a free connection once this session is given up, and the server needs a moment to
 * notice that.  So a second look may still find the statement. */
static void give_up_unseen(struct worker *w, const char *why)
{
	struct waits *t = &w->waits;
	waits_give_up(w, why);
	enum db_seen seen = t->until_ms != 0 ? looks_ask(w).seen : DB_SEEN_NOTHING;
	if (seen == DB_SEEN_RUNNING) { /* It may have just got its lock, or be about to end. */
		(void)poll(NULL, 0, QUICK_LOOK_MS);
		seen = looks_ask(w).seen;
	}
	t->waited.is_at_lock = seen == DB_SEEN_LOCK;
	t->waited.was_too_slow = seen == DB_SEEN_RUNNING;
	w->session.is_server_silent = seen == DB_SEEN_NOTHING;
}

/* A handler that runs a program ends its statement itself.  So does the supervisor, at the latest.
 */
static void end_late_wait(struct worker *w)
{
	struct waits *t = &w->waits;
	if (t->until_ms == 0) {
		db_give_up(w->session.db, t->silent_ms);
		return;
	}
	t->is_late = true;
	if (!host_reports_waits(w->host) && looks_interrupt(w, DB_INTERRUPTED_TIME))
		t->until_ms = clock_ms() + RETURN_MS;
}

/* Returns the time until the limit of the handler, or else of our own statement. */
static uint32_t time_left_ms(const struct worker *w)
{
	const struct waits *t = &w->waits;
	if (t->until_ms != 0)
		return t->is_late ? UINT32_MAX : (uint32_t)clock_left_ms(t->until_ms);
	const uint32_t limit_ms = inbox_statement_limit_ms(w->consumer);
	return t->seen == DB_SEEN_STANDBY ? UINT32_MAX : limit_ms - MIN(t->silent_ms, limit_ms);
}

static void look(struct worker *w)
{
	struct waits *t = &w->waits;
	stats_set(w->slot, STATS_handler_until_ms, 0);
	const uint64_t begun_ms = clock_ms();
	const struct db_sight sight = looks_ask(w);
	const uint64_t look_ms = clock_ms() - begun_ms; /* That can be several seconds. */
	const bool is_over = time_left_ms(w) == 0;
	t->seen = sight.seen;
	t->waited.has_met_full_pool = db_is_shared(w->session.db) &&
		(t->seen == DB_SEEN_NOTHING || t->seen == DB_SEEN_ANSWER) &&
		look_ms >= SILENT_LEAST_MS;
	t->expects_lock = t->seen == DB_SEEN_LOCK;
	if (t->until_ms != 0) {
		t->waited.is_at_lock = t->seen == DB_SEEN_LOCK;
		t->waited.is_at_work = t->seen == DB_SEEN_RUNNING;
		t->waited.has_met_lock |= t->seen == DB_SEEN_LOCK;
	}
	if (t->unseen_ms >= t->every_ms)
		t->every_ms = MIN(2 * MAX(t->every_ms, SILENT_LEAST_MS), LOOK_EVERY_MOST_MS);
	if (t->seen == DB_SEEN_LOCK)
		meet_lock(w, &sight);
	else if (t->seen == DB_SEEN_STANDBY)
		meet_standby(w);
	else
		t->prepaid_ms = t->locked_ms = 0;
	/* An answer does not explain a long wait that a full pool has hidden. */
	const bool is_unseen = t->seen == DB_SEEN_NOTHING ||
		(t->until_ms != 0 && t->waited.has_met_full_pool &&
			t->silent_ms + look_ms >= LASTING_MS);
	if (is_over && is_unseen)
		give_up_unseen(w, sight.text);
	else if (is_over && (t->seen == DB_SEEN_IDLE || t->seen == DB_SEEN_RUNNING))
		end_late_wait(w);
	t->unseen_ms = 0;
	t->quick_look_ms = t->quick_ms != 0 ? MAX(t->quick_ms, 2 * t->silent_ms) : 0;
}

static uint32_t next_look_ms(const struct worker *w)
{
	const struct waits *t = &w->waits;
	uint32_t left_ms = MIN(t->every_ms - MIN(t->unseen_ms, t->every_ms), time_left_ms(w));
	if (t->quick_look_ms != 0)
		left_ms = MIN(left_ms, t->quick_look_ms - MIN(t->silent_ms, t->quick_look_ms));
	const uint32_t unlooked_ms = MIN(t->silent_ms, t->unseen_ms);
	return MAX(left_ms, SILENT_LEAST_MS - MIN(unlooked_ms, SILENT_LEAST_MS));
}

static void note_answer(struct worker *w)
{
	struct waits *t = &w->waits;
	if (t->until_ms == 0) {
		restart_looks(t, FIRST_LOOK_MS);
	} else if (t->silent_ms > t->waited.longest_ms) {
		t->waited.longest_ms = t->silent_ms;
		t->waited.is_longest_seen = t->seen == DB_SEEN_RUNNING;
	}
	t->silent_ms = t->locked_ms = 0;
	t->quick_look_ms = t->quick_ms;
	t->seen = DB_SEEN_NOTHING;
}

static void show_wait(struct stats_slot *slot, bool is_waiting)
{
	if (is_waiting && stats_get(slot, STATS_awaits_server) == 0 &&
		stats_get(slot, STATS_doing) == DOING_HANDLER)
		stats_add(slot, STATS_handler_waits, 1);
	stats_set(slot, STATS_awaits_server, is_waiting);
}

static uint32_t watch(void *arg, uint32_t waited_ms, bool is_answered)
{
	struct worker *w = arg;
	show_wait(w->slot, !is_answered);
	w->waits.silent_ms += waited_ms;
	w->waits.unseen_ms += waited_ms;
	if (is_answered)
		note_answer(w);
	else if (next_look_ms(w) == 0)
		look(w);
	set_deadline(w, !is_answered);
	return next_look_ms(w);
}

void waits_watch(struct worker *w, struct db_conn *db)
{
	db_conn_watch(db, watch, w);
}
