/* SPDX-License-Identifier: MIT */
/* See observer.h. */
#include "observer/observer.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "inbox/array.h"
#include "stats/capacity.h"
#include "stats/looks.h"

#include <signal.h>
#include <sys/param.h>
#include <sysexits.h>
#include <unistd.h>

enum {
	KEPT_MS = 5000, /* That is longer than the time between two looks at a lock. */
	GATES_EVERY_MS = 20,
	SAMPLE_EVERY_MS = 100,
	TICK_MS = 10000, /* The supervisor ends an observer that makes no progress. */
};

/* ---- the session ----------------------------------------------------------------------------- */

static void log_out(struct observer *o)
{
	db_conn_close(o->db);
	o->db = NULL;
}

static void note_failure(struct observer *o)
{
	log_out(o);
	o->failed_ms = clock_ms();
}

/* The numbers of processes mean nothing on another server of the conninfo. */
static enum rc reach(struct observer *o, const struct db_session_id *id, struct err *err)
{
	struct config_database same = *o->database;
	same.prepared_statements = false; /* That saves questions to a pooler. */
	same.schema = UNCONST("public");  /* Looking for it could wait for a lock, too. */
	same.connect_timeout_ms = MIN(same.connect_timeout_ms, OBSERVER_PATIENCE_MS);
	o->used_ms = clock_ms();
	if (o->db != NULL &&
		(!db_conn_is_alive(o->db, db_has_answer(o->db)) ||
			(db_session_id(o->db).server != id->server && !db_holds_gates(o->db))))
		log_out(o);
	if (o->db == NULL &&
		db_conn_open(&same, "inboxd observer",
			(struct db_limits){.first_host = id->first_host}, &o->db, err) != RC_OK)
		return err->rc;
	db_conn_patience(o->db, 1); /* It adds its margin of OBSERVER_PATIENCE_MS. */
	return db_session_id(o->db).server == id->server
		? RC_OK
		: err_set(err, RC_RETRY, "a new session reaches another server");
}

uint32_t observer_tidy(struct observer *o)
{
	if (o->db != NULL && db_release_gates(o->db, &o->failure) != RC_OK)
		note_failure(o);
	if (o->db != NULL && db_holds_gates(o->db))
		return GATES_EVERY_MS;
	if (clock_ms() >= o->used_ms + KEPT_MS)
		log_out(o);
	return o->db != NULL ? (uint32_t)clock_left_ms(o->used_ms + KEPT_MS) : TICK_MS;
}

/* ---- questions of workers -------------------------------------------------------------------- */

static enum rc serve(struct observer *o, struct stats_look *l, struct err *err)
{
	const struct db_session_id id = l->session;
	if (reach(o, &id, err) != RC_OK)
		return err->rc;
	if (l->cancels == DB_NOT_INTERRUPTED)
		return db_look_at(o->db, &id, &l->sight, err);
	if (db_cancel(o->db, &id, l->cancels, &l->cancellation, err) != RC_OK)
		return err->rc;
	l->sight.seen = DB_SEEN_RUNNING;
	return RC_OK;
}

/* Those that have asked before a failure do not each wait for the next one. */
void observer_answer(struct observer *o, struct stats_look *look)
{
	if (!look_advance(look, LOOK_ASKED, LOOK_TAKEN))
		return;
	if (look->asked_ms < o->failed_ms || serve(o, look, &o->failure) != RC_OK) {
		if (look->asked_ms >= o->failed_ms && (o->db == NULL || !db_holds_gates(o->db)))
			note_failure(o);
		utf8_clean(bytes_str(o->failure.text), look->sight.text, sizeof look->sight.text);
	}
	(void)look_advance(look, LOOK_TAKEN, LOOK_ANSWERED);
}

/* ---- samples for `workers: auto` ------------------------------------------------------------- */

/* Tells each consumer that asks for it how many of its workers wait for a lock.  Returns whether
 * one has asked. */
static bool sample(struct observer *o, struct stats *s)
{
	AUTO(array) struct array backends = {.type = ARRAY_INT8}, marks = {.type = ARRAY_INT8};
	AUTO(result) struct db_result *res = NULL;
	const size_t n_slots = s->n_slots;
	AUTO(free) uint32_t *consumers = xcalloc(n_slots, sizeof *consumers);
	AUTO(free) uint32_t *locked = xcalloc(n_slots, sizeof *locked);
	struct db_session_id any = {0};
	for (const struct stats_slot *w = s->slot; w < s->slot + n_slots; w++) {
		const uint32_t consumer = w->look.consumer;
		if (!capacity_is_of(w, o->database->name) || stats_get(w, STATS_sessions) == 0 ||
			consumer >= n_slots ||
			stats_get(&s->slot[consumer], STATS_sampled_until_ms) <= clock_ms())
			continue;
		any = w->look.login;
		consumers[backends.n] = consumer;
		array_add_int8(&backends, (int64_t)stats_get(w, STATS_backend));
		array_add_int8(&marks, (int64_t)stats_get(w, STATS_mark));
	}
	if (backends.n == 0)
		return false;
	if (clock_ms() >= o->failed_ms + KEPT_MS &&
		(reach(o, &any, &o->failure) != RC_OK ||
			db_sample_sessions(o->db, array_value(&backends), array_value(&marks), &res,
				&o->failure) != RC_OK))
		note_failure(o);
	for (size_t row = 0; res != NULL && row < db_result_rows(res); row++) {
		const long place = strtol(db_result_text(res, row, DB_SAMPLE_PLACE), NULL, 10);
		locked[consumers[place - 1]] += bytes_equal(
			db_result_value(res, row, DB_SAMPLE_WAIT_TYPE), bytes_str("Lock"));
	}
	for (size_t i = 0; i < backends.n; i++)
		stats_set(&s->slot[consumers[i]], STATS_locked_workers, locked[consumers[i]]);
	return true;
}

/* ---- the role -------------------------------------------------------------------------------- */

static volatile sig_atomic_t is_stopping;

static void note_stop(int signal_number)
{
	(void)signal_number;
	is_stopping = true;
}

/* It ends only when it holds no gate, because a cancelled transaction could commit otherwise. */
_Noreturn void observer_main(
	const struct config_database *database, struct stats *stats, struct stats_slot *slot)
{
	struct observer o = {.database = database};
	uint64_t sample_at_ms = 0;
	/* An observer before this one may have left a question unanswered. */
	for (struct stats_slot *w = stats->slot; w < stats->slot + stats->n_slots; w++)
		if (capacity_is_of(w, database->name))
			(void)look_advance(&w->look, LOOK_TAKEN, LOOK_ANSWERED);
	(void)sigaction(SIGTERM, &(struct sigaction){.sa_handler = note_stop}, NULL);
	while (!is_stopping || (o.db != NULL && db_holds_gates(o.db))) {
		const uint32_t rings = slot->rings;
		for (struct stats_slot *w = stats->slot; w < stats->slot + stats->n_slots; w++)
			if (w->look.state == LOOK_ASKED && capacity_is_of(w, database->name))
				observer_answer(&o, &w->look);
		if (clock_ms() >= sample_at_ms)
			sample_at_ms = sample(&o, stats) ? clock_ms() + SAMPLE_EVERY_MS : 0;
		const uint32_t tidy_ms = observer_tidy(&o);
		stats_add(slot, STATS_progress, 1);
		if (!is_stopping || tidy_ms == GATES_EVERY_MS)
			looks_await_ring(slot, rings,
				sample_at_ms != 0
					? MIN(tidy_ms, (uint32_t)clock_left_ms(sample_at_ms))
					: tidy_ms);
	}
	_exit(EX_OK);
}
