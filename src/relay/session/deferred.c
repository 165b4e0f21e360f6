/* SPDX-License-Identifier: MIT */
/* Handles deferred triggers that may have set off further deferred work: see CATALOG_WRITES.  Their
 * run is undone, so that the worker's real commit runs them.  Otherwise the message fails. */
#include "relay/internal.h"
#include "base/fd.h"

#define CHAINED                                                                                  \
	"a deferred trigger wrote to a table with deferred triggers or constraints, which only " \
	"a real commit runs in the right order"

static const char before_check[] = ""; /* No savepoint of a program has this name. */

bool deferred_may_chain(const struct relay_client *c)
{
	if ((c->transaction.deeds.effects & EFFECT_DEFERS) == 0)
		return false;
	AUTO(effects) struct effects triggers = {0};
	call_graph_resolve_commit(&c->relay->call_graph, &triggers);
	return (triggers.flags & EFFECT_WRITES) != 0;
}

void deferred_ask(struct relay *r, enum audience audience)
{
	server_call(r, OP_DEFERRED_WRITES, audience, r->deferred.has_set_modes ? "true" : "false");
	r->deferred.is_due = audience == AUDIENCE_WRITES_BEFORE;
}

/* The real commit has the program's settings, except for those that the worker needs itself. */
static bool last_until_commit(const struct settings *s)
{
	const char *conforms = dict_get(&s->current, "standard_conforming_strings");
	return !s->has_unknown_local && !s->has_unknown_session &&
		dict_get(&s->current, "role") == NULL &&
		dict_get(&s->current, "session_authorization") == NULL &&
		(conforms == NULL || strcmp(conforms, "on") == 0);
}

/* A batch cleans the session before its commit, so its message fails and runs again alone.  The
 * relay would not see what triggers do to the session at the real commit. */
static bool may_postpone(const struct relay_client *c, const struct effects *triggers)
{
	const unsigned of_session = EFFECT_CREATES | EFFECT_CURSORS | EFFECT_SESSION_LOCK |
		EFFECT_UNLOCKS | EFFECT_LASTVAL;
	return !c->relay->loan.is_batched && !is_overlapping(c) &&
		last_until_commit(&c->transaction.settings) &&
		(triggers->flags & of_session) == 0 && dict_is_empty(&triggers->settings);
}

/* A constraint that is checked too early and holds changes nothing.  So it matters only if its
 * error may have been caught, or if a trigger has deferred it again. */
void deferred_watch(struct relay_client *c, const struct effects *e)
{
	const unsigned triggers = e->flags;
	if (may_postpone(c, e) &&
		levels_savepoint(&c->relay->levels, &c->transaction, before_check))
		server_catch_up(c->relay);
	c->relay->deferred = (struct deferred){
		.has_set_modes =
			((c->transaction.deeds.effects | triggers) & EFFECT_CONSTRAINTS) != 0,
		.matters = {
			[DEFERRED_TRIGGER] = true,
			[DEFERRED_FOREIGN_KEY] =
				(triggers & (EFFECT_CONSTRAINTS | EFFECT_CATCHES_FOREIGN_KEY)) != 0,
			[DEFERRED_UNIQUE] =
				(triggers & (EFFECT_CONSTRAINTS | EFFECT_CATCHES_UNIQUE)) != 0,
		}};
	deferred_ask(c->relay, AUDIENCE_WRITES_BEFORE);
}

void deferred_note_error(struct relay *r, struct relay_error e)
{
	if (!e.is_nested || e.is_raised)
		return;
	r->deferred.matters[DEFERRED_FOREIGN_KEY] |= e.cause == RELAY_FOREIGN_KEY;
	r->deferred.matters[DEFERRED_UNIQUE] |=
		e.cause == RELAY_DUPLICATE_KEY || e.cause == RELAY_EXCLUSION;
}

/* Makes the triggers pending again.  The savepoint is gone if they have failed. */
static bool undo_check(struct relay_client *c)
{
	const char state = c->transaction.state;
	const bool is_undone = levels_rollback_to(&c->relay->levels, &c->transaction, before_check);
	c->transaction.state = state;
	return is_undone;
}

void deferred_compare(struct relay *r, const struct deferred_counts *after)
{
	const struct deferred *d = &r->deferred;
	bool may_have_chained = false;
	for (enum deferred_kind kind = 0; kind < DEFERRED_KINDS; kind++)
		may_have_chained |=
			d->matters[kind] && after->n_writes[kind] != d->before.n_writes[kind];
	if (!may_have_chained)
		return;
	/* A second run of the triggers would skip numbers of a sequence. */
	if (after->n_sequence_reads == d->before.n_sequence_reads && r->last_user != NULL &&
		undo_check(r->last_user))
		r->after_commit.obstacle = "the program continues after " CHAINED;
	else
		fail_message(r, CHAINED);
}
