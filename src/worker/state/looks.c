/* SPDX-License-Identifier: MIT */
/* See looks.h. */
#include "worker/state/looks.h"

#include "stats/looks.h"

#include <poll.h>

static const struct db_sight unseen = {DB_SEEN_NOTHING, .text = "the observer has not answered"};

/* The observer may need a login and two answers.  An answer to the session ends a mere look. */
static bool must_wait(const struct worker *w, const struct stats_look *l, uint64_t begun_ms)
{
	return clock_ms() < begun_ms + UINT64_C(3) * OBSERVER_PATIENCE_MS &&
		(l->cancels != DB_NOT_INTERRUPTED || !db_has_answer(w->session.db));
}

static void nap(uint64_t begun_ms)
{
	enum { SOON_MS = 20 };
	(void)poll(NULL, 0, clock_ms() < begun_ms + SOON_MS ? 1 : SOON_MS / 4);
}

/* Returns whether the slot has the answer.  While the observer works on an earlier question, that
 * answer would be mistaken for the new one's. */
static bool ask(struct worker *w, enum db_interruption cancels)
{
	const struct config_database *database = w->consumer->database;
	struct stats_look *l = &w->slot->look;
	const uint64_t begun_ms = clock_ms();
	struct stats_slot *observer = w->stats != NULL
		? stats_slot_find(w->stats, STATS_OBSERVER, database->name, 0)
		: NULL;
	(void)look_advance(l, LOOK_ASKED, LOOK_NONE); /* A worker before this one has asked. */
	while (l->state == LOOK_TAKEN && must_wait(w, l, begun_ms))
		nap(begun_ms);
	if (l->state == LOOK_TAKEN)
		return false;
	l->sight = unseen;
	l->cancellation = DB_CANCEL_FAILED;
	l->session = db_session_id(w->session.db);
	l->cancels = cancels;
	l->asked_ms = clock_ms();
	l->state = LOOK_ASKED;
	looks_ring(observer);
	if (observer == NULL) {
		w->waits.observer.database = database;
		observer_answer(&w->waits.observer, l);
	}
	while (l->state != LOOK_ANSWERED && must_wait(w, l, begun_ms))
		nap(begun_ms);
	return !look_advance(l, LOOK_ASKED, LOOK_NONE) && l->state == LOOK_ANSWERED;
}

struct db_sight looks_ask(struct worker *w)
{
	struct db_sight sight = ask(w, DB_NOT_INTERRUPTED) ? w->slot->look.sight : unseen;
	if (sight.seen != DB_SEEN_LOCK && sight.seen != DB_SEEN_STANDBY &&
		db_has_answer(w->session.db))
		sight.seen = DB_SEEN_ANSWER;
	return sight;
}

/* Without an answer the cancellation may have arrived, or may still meet another transaction. */
bool looks_interrupt(struct worker *w, enum db_interruption why)
{
	const struct stats_look *l = &w->slot->look;
	const bool is_known = ask(w, why) && l->sight.seen != DB_SEEN_NOTHING;
	const bool is_cancelled = is_known && l->cancellation == DB_CANCELLED;
	const bool gives_up =
		!is_known || (why == DB_INTERRUPTED_LOCK && l->cancellation == DB_CANCEL_FAILED);
	db_note_interruption(w->session.db, is_cancelled || gives_up ? why : DB_NOT_INTERRUPTED);
	if (gives_up)
		db_give_up(w->session.db, 0);
	return is_cancelled;
}
