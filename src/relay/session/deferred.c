/* SPDX-License-Identifier: MIT */
/* Fails a message whose deferred triggers set off further deferred work: see CATALOG_WRITES. */
#include "relay/internal.h"
#include "base/fd.h"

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

/* A constraint that is checked too early and holds changes nothing.  So it matters only if its
 * error may have been caught, or if a trigger has deferred it again. */
void deferred_watch(struct relay_client *c, unsigned triggers)
{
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

void deferred_compare(struct relay *r, enum deferred_kind kind, uint64_t n_writes)
{
	if (r->deferred.matters[kind] && n_writes != r->deferred.n_writes[kind])
		fail_message(r,
			"a deferred trigger wrote to a table with deferred triggers or "
			"constraints, which "
			"only a real commit runs in the right order");
}
