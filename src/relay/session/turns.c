/* SPDX-License-Identifier: MIT */
/* Decides which connection may use the server, and fails the message if waiting cannot help. */
#include "relay/internal.h"

enum {
	LOCK_PATIENCE_MS = 1000, /* A wait for an advisory lock times out after 1 s or more. */
	/* Few programs open a second connection late, so a program with one connection gets
	 * baselines of the table counters only for its first transactions. */
	BASELINES_WITHOUT_SECOND = 16,
};

#define EFFECTS_LOCKS \
	(EFFECT_LOCKS_ROWS | EFFECT_LOCKS_TABLE | EFFECT_XACT_LOCK | EFFECT_SESSION_LOCK)
/* The server's table counters do not show DDL, LOCK TABLE or SET CONSTRAINTS. */
#define EFFECTS_OPAQUE (EFFECT_DEFINES | EFFECT_LOCKS_TABLE | EFFECT_CONSTRAINTS)

static const struct effects no_effects;

/* ---- waiting --------------------------------------------------------------------------------- */

/* Lets the other connections go on, and always returns false. */
static bool yield(struct relay_client *c, uint64_t until_ms)
{
	if (server_has_answered(c->relay)) {
		c->relay->turn = NULL;
		c->waits_until_ms = until_ms;
	}
	return false;
}

/* Returns whether c has waited for `ms` while the other connection was idle.  If not, c yields. */
static bool has_waited(struct relay_client *c, const struct relay_client *other, uint32_t ms)
{
	if (c->waits_until_ms == 0)
		c->waits_since_ms = c->relay->now_ms;
	uint64_t since_ms =
		other->active_ms > c->waits_since_ms ? other->active_ms : c->waits_since_ms;
	return c->relay->now_ms >= since_ms + ms || yield(c, since_ms + ms);
}

/* ---- other connections ----------------------------------------------------------------------- */

/* Asks whether the connection that last used the server has written or locked anything.  Returns
 * true once that is known. */
static bool is_last_user_seen(struct relay_client *c)
{
	struct relay *r = c->relay;
	const struct transaction *t = r->last_user != NULL ? &r->last_user->transaction : NULL;
	if (t == NULL || t == &c->transaction || !t->has_levels || !t->deeds.is_unseen ||
		!r->levels.may_write)
		return true;
	r->inspect.are_tables_due = true;
	return inspect_settle(c);
}

static bool is_in_the_way(const struct transaction *t)
{
	return t->deeds.is_holding ||
		(t->deeds.has_run && t->isolation != ISOLATION_READ_COMMITTED &&
			t->n_savepoints != 0);
}

static bool may_pass_transactions(struct relay_client *c)
{
	struct relay *r = c->relay;
	uint32_t *patience_ms = &r->report.patience_ms;
	struct relay_client *other;
	DL_FOREACH (r->clients, other) {
		struct transaction *t = &other->transaction;
		if (other == c || !is_in_the_way(t))
			continue;
		if (!t->deeds.is_passed) {
			if (!has_waited(c, other, *patience_ms))
				return false;
			t->deeds.is_passed = true;
			*patience_ms = *patience_ms / 4 + 1;
			c->waits_until_ms = 0;
		}
		if ((t->deeds.effects & EFFECTS_OPAQUE) != 0) {
			fail_message(r,
				"a connection needed the database while the open transaction of "
				"another one had changed or locked a whole table, or run SET "
				"CONSTRAINTS: end that transaction first, or use one connection");
			return false;
		}
	}
	/* The other connection went on meanwhile, so the program has threads. */
	if (c->waits_until_ms != 0 && *patience_ms < RELAY_PATIENCE_MS)
		*patience_ms = RELAY_PATIENCE_MS;
	return true;
}

/* The server grants an advisory lock at once if any connection of the program has it. */
static bool may_pass_locks(struct relay_client *c, const struct effects *e)
{
	struct relay *r = c->relay;
	struct relay_client *other, *holder = r->advisory.owner != c ? r->advisory.owner : NULL;
	if ((e->flags & EFFECTS_ADVISORY) == 0)
		return true;
	if (holder != NULL && !r->advisory.is_seen) {
		if (server_has_answered(r))
			inspect_session_locks(r);
		(void)inspect_settle(c);
		return false;
	}
	DL_FOREACH (r->clients, other) {
		if (other != c && (other->transaction.deeds.effects & EFFECT_XACT_LOCK) != 0 &&
			(e->flags & (EFFECT_XACT_LOCK | EFFECT_SESSION_LOCK)) != 0)
			holder = other;
	}
	if (holder == NULL)
		return true;
	uint32_t ms =
		r->loan.patience_ms > LOCK_PATIENCE_MS ? r->loan.patience_ms : LOCK_PATIENCE_MS;
	if (has_waited(c, holder, ms))
		fail_message(r,
			"a connection asked for an advisory lock while another connection held one "
			"and made no progress: take all advisory locks on one connection");
	return false;
}

/* ---- isolation ------------------------------------------------------------------------------- */

/* A single statement that only reads has the same result at every isolation level. */
static bool has_isolation(struct relay_client *c, const struct effects *e)
{
	struct relay *r = c->relay;
	const struct transaction *t = &c->transaction;
	if (!r->levels.may_write ||
		(t->state == 'I' && (e->flags & (EFFECT_WRITES | EFFECTS_LOCKS)) == 0))
		return true;
	if (t->isolation > r->report.isolation)
		r->report.isolation = t->isolation;
	if (t->isolation > r->loan.isolation)
		return yield(c, UINT64_MAX);
	r->has_locked_below |= t->isolation < r->loan.isolation && (e->flags & EFFECTS_LOCKS) != 0;
	if (t->deeds.is_outdated)
		fail_message(r,
			"a connection committed while another one had a transaction of REPEATABLE "
			"READ or SERIALIZABLE open, which would see the commit: end that "
			"transaction first");
	else if (t->isolation == ISOLATION_REPEATABLE_READ && !t->is_read_only &&
		(e->flags & (EFFECT_LOCKS_TABLE | EFFECT_SESSION_LOCK)) != 0)
		fail_message(r,
			"at REPEATABLE READ the snapshot of a message is older than its LOCK TABLE "
			"or advisory lock: use SERIALIZABLE or READ COMMITTED");
	return r->report.state == RELAY_RUNS;
}

/* ---- the turn -------------------------------------------------------------------------------- */

/* A baseline reads the table counters, so that earlier transactions do not count for the next one.
 * It costs more than most messages do, so only the first message of a batch gets it as a
 * precaution.  A later message that fails without a baseline runs again alone, like any message
 * that fails in a batch. */
static bool needs_baseline(const struct relay_client *c)
{
	const struct relay *r = c->relay;
	return !c->transaction.has_levels && c->transaction.state == 'T' && r->levels.may_write &&
		r->n_transactions != 0 &&
		(r->has_had_several ||
			(r->is_first_loan && r->n_transactions < BASELINES_WITHOUT_SECOND));
}

/* All connections share the unnamed portal. */
static void take_unnamed_portal(struct relay_client *c)
{
	struct relay_client *last = c->relay->last_user;
	const struct name *portal =
		last != NULL && last != c ? names_find(last->portals, bytes_str("")) : NULL;
	if (portal != NULL && !portal->verb.is_ours)
		names_forget(&last->portals, bytes_str(""));
}

bool turns_admit(struct relay_client *c, const struct effects *e, const struct name *cursor)
{
	struct relay *r = c->relay;
	const struct effects *known = e != NULL ? e : &no_effects;
	lock_table_ask_for_count(c);
	if (!inspect_settle(c) || !is_last_user_seen(c) || (e != NULL && !has_isolation(c, e)) ||
		!may_pass_transactions(c) || !may_pass_locks(c, known))
		return false;
	context_choose(c, cursor);
	bool is_ready = context_is_ready(c, known);
	/* A context switch waits for all answers, because the server skips it after an error. */
	if (!is_ready && !server_has_answered(r))
		return false;
	r->turn = c;
	c->waits_until_ms = 0;
	levels_make_way(&r->levels, &c->transaction);
	if (!is_ready) {
		take_unnamed_portal(c);
		context_prepare(c, known);
	}
	if (r->report.state != RELAY_RUNS)
		return false;
	if (needs_baseline(c))
		inspect_baseline(r);
	r->n_transactions += !c->transaction.has_levels;
	r->lock_table.work += !c->transaction.has_levels;
	levels_enter(&r->levels, &c->transaction);
	server_catch_up(r);
	if ((known->flags & ~c->transaction.deeds.effects & EFFECT_STATISTICS) != 0)
		server_operation(r, OP_STATISTICS, AUDIENCE_ERRORS);
	r->report.has_connected = true;
	return true;
}

static void note_sequences(struct relay_client *c, unsigned flags)
{
	struct sequences *s = &c->relay->sequences;
	s->is_asked |= (flags & EFFECT_LASTVAL) != 0;
	if ((flags & EFFECT_WRITES) == 0)
		return;
	s->is_mixed |= s->connection != 0 && s->connection != SEQUENCES_OF_WORKER &&
		s->connection != c->transaction.connection;
	s->connection = c->transaction.connection;
	c->has_sequences = true;
}

void turns_note_snapshot(struct relay_client *c)
{
	if (c->transaction.state != 'T')
		return;
	levels_begin(&c->transaction);
	c->transaction.deeds.has_run = true;
}

void turns_note(struct relay_client *c, const struct effects *e, bool is_query)
{
	struct relay *r = c->relay;
	struct deeds *deeds = &c->transaction.deeds;
	lock_table_note(c, e->flags);
	deeds->effects |= e->flags;
	deeds->has_run |= is_query;
	deeds->is_unseen = true;
	if (is_query)
		levels_mark(&r->levels, MARK_CALLED);
	/* The server does not report DDL, LOCK TABLE, SET CONSTRAINTS, NOTIFY or settings with
	 * computed names.  The relay assumes that they happen, and that a rollback must undo
	 * them. */
	if ((e->flags & (EFFECTS_OPAQUE | EFFECT_NOTIFIES)) != 0 ||
		dict_get(&e->settings, "") != NULL) {
		deeds->is_holding = true;
		if (is_overlapping(c))
			levels_mark(&r->levels, MARK_WROTE);
	}
	if ((e->flags & EFFECT_UNCOUNTED) != 0 && is_overlapping(c))
		fail_message(r,
			"a connection reads by ctid while the open transaction of another one has "
			"written: end that transaction first");
	if ((e->flags & EFFECT_SESSION_LOCK) != 0)
		r->advisory = (struct advisory){.owner = c};
	r->advisory.is_seen &= (e->flags & EFFECT_UNLOCKS) == 0;
	note_sequences(c, e->flags);
	r->report.has_executed |= is_query;
	r->report.has_traces |= !dict_is_empty(&e->settings) ||
		(e->flags &
			(EFFECT_CREATES | EFFECT_CURSORS | EFFECT_CONSTRAINTS |
				EFFECT_RUNS_TEXT)) != 0;
	inspect_expect(r, e);
}
