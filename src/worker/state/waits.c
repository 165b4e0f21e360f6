/* SPDX-License-Identifier: MIT */
/* Finds out why a session does not answer: a lock, a standby, or a server that is away.
 *
 * If other messages could run meanwhile, a wait for a lock is cancelled once the same transaction
 * has been in the way for a second.  A short lock_timeout would be simpler, but WHEN OTHERS catches
 * it, and it would also end the waits for a row that is merely busy. */
#include "worker/state/state.h"

#include "base/fd.h"

enum {
	LASTING_MS = 1000,
	REMEMBERED_MS = 40000, /* Exceeds the longest delay of a retry that has met a lock. */
	QUICK_LOOK_MS = 100,
};

void waits_begin(struct worker *w, bool may_cancel)
{
	struct waits *t = &w->waits;
	t->may_cancel = may_cancel;
	if (t->seen_ms == 0)
		return;
	if (clock_ms() >= t->seen_ms + REMEMBERED_MS)
		t->seen_ms = 0;
	db_expect_locks(w->session.db, may_cancel && t->seen_ms != 0 ? QUICK_LOOK_MS : 0);
}

void waits_forget_lock(struct worker *w)
{
	w->slot->trouble[0] = '\0';
}

static void add_lasting(const struct waits *t, struct buf *out)
{
	buf_add_byte(out, ' ');
	for (const struct known_holder *h = t->holders; h < t->holders + KNOWN_HOLDERS; h++)
		if (h->since_ms != 0 && clock_ms() >= h->since_ms + LASTING_MS)
			buf_addf(out, "%s ", h->transaction);
}

static void note_holder(struct worker *w, const struct db_holder *holder)
{
	struct waits *t = &w->waits;
	AUTO(free) char *text = xasprintf("a statement waits for a lock of %s", holder->name);
	stats_set_trouble(w->slot, text);
	stats_set_error(w->slot, "%s", text);
	t->seen_ms = clock_ms();
	for (const struct known_holder *h = t->holders; h < t->holders + KNOWN_HOLDERS; h++)
		if (strcmp(h->transaction, holder->transaction) == 0)
			return;
	struct known_holder *h = &t->holders[t->n_holders++ % KNOWN_HOLDERS];
	h->since_ms = t->seen_ms;
	memcpy(h->transaction, holder->transaction, sizeof h->transaction);
	log_event(L_INFO, "lock_wait", LS("holder", holder->name));
}

static bool report_standby(struct worker *w)
{
	static const struct err awaited = {.rc = RC_UNAVAILABLE,
		.text = "COMMIT waits for a synchronous standby (synchronous_standby_names)"};
	if (!w->session.is_standby_awaited)
		report_down(w, &awaited);
	w->session.is_standby_awaited = true;
	return channel_flush(&w->report.channel) == RC_OK;
}

/* The time of the look is not the handler's.  Returns whether to look again. */
static bool look_early(struct worker *w, uint64_t handler_until_ms)
{
	AUTO(buf) struct buf lasting = {0};
	struct db_holder holder;
	const uint64_t begun_ms = clock_ms();
	const bool is_quick = db_waited_ms(w->session.db) < DB_EARLY_MS;
	const bool may_cancel =
		w->waits.may_cancel && handler_until_ms != 0 && host_why_alone(w->host) == NULL;
	if (may_cancel)
		add_lasting(&w->waits, &lasting);
	const enum db_seen seen =
		db_look_at(w->consumer->database, w->session.db, buf_str(&lasting), &holder);
	if (seen == DB_SEEN_STANDBY && !is_quick)
		(void)report_standby(w);
	else if (handler_until_ms != 0)
		deadline_set(w->slot, handler_until_ms + clock_ms() - begun_ms);
	if (seen == DB_SEEN_LOCK)
		note_holder(w, &holder);
	return is_quick || (seen == DB_SEEN_LOCK && may_cancel);
}

/* The session has not answered in time.  Another session is opened to see why:
 *   - COMMIT waits for a standby.  This is an outage, and no handler is to blame: wait on.
 *   - The server does not answer there either.  This is an outage, too: give the session up.
 *   - The server runs a statement.  If it is a handler's, the supervisor will end this process. */
static bool on_silence(void *arg, bool is_early)
{
	struct worker *w = arg;
	struct db_holder ignored;
	const uint64_t handler_until_ms = stats_get(w->slot, STATS_handler_until_ms);
	deadline_clear(w->slot);
	if (is_early)
		return look_early(w, handler_until_ms);
	switch (db_look_at(w->consumer->database, w->session.db, "", &ignored)) {
	case DB_SEEN_STANDBY:
		return report_standby(w);
	case DB_SEEN_LOCK:
	case DB_SEEN_OTHER:
		deadline_set(w->slot, handler_until_ms);
		return handler_until_ms != 0;
	case DB_SEEN_NOTHING:
		w->session.is_server_silent = true;
		break;
	}
	return false;
}

/* Extends the deadline during a wait for the server, which enforces the limit of a statement
 * itself.  So on_silence runs before the supervisor acts, and a silent server is not blamed on the
 * handler. */
static void on_wait(void *arg, bool is_waiting)
{
	const struct worker *w = arg;
	const uint64_t until_ms = stats_get(w->slot, STATS_handler_until_ms);
	if (until_ms != 0)
		deadline_set(w->slot, is_waiting ? until_ms + SERVER_MS : until_ms - SERVER_MS);
}

void waits_watch(struct worker *w, struct db_conn *db)
{
	db_conn_on_silence(db, on_silence, on_wait, w);
}
