/* SPDX-License-Identifier: MIT */
/* Sends the relay's questions, and reads the rows that answer them. */
#include "relay/look.h"

#include "base/fd.h"
#include "relay/server.h"

#include <stdlib.h>

/* Others may change the catalog at any time.  It is looked at again after so many times as long as
 * the last look took, within these bounds. */
enum { STAMP_FACTOR = 50, STAMP_LEAST_MS = 20, STAMP_MOST_MS = 1000 };

void looks_done(struct looks *l)
{
	effects_done(&l->due);
	effects_done(&l->asked);
	footprint_done(&l->counts);
	buf_done(&l->row);
}

/* ---- what is due ----------------------------------------------------------------------------- */

void look_expect(struct relay *r, const struct effects *e)
{
	effects_add(&r->looks.due, e, bytes_of(NULL, 0));
	r->looks.has_created |= (e->flags & EFFECT_CREATES) != 0;
	r->looks.is_footprint_due |= is_overlapping(r->last_user);
	r->looks.has_failed = false;
}

void look_after_failure(struct relay *r)
{
	pairs_done(&r->looks.due.settings);
	pairs_done(&r->looks.due.tables);
	r->looks.has_failed = true;
}

bool look_is_due(const struct relay *r)
{
	const struct looks *l = &r->looks;
	return (l->due.flags & (EFFECT_CREATES | EFFECT_CURSORS)) != 0 ||
		!pairs_are_empty(&l->due.settings) || l->is_footprint_due ||
		r->catalog.needs_functions || r->catalog.needs_facts;
}

bool look_settle_functions(struct relay_client *c)
{
	struct looks *l = &c->relay->looks;
	l->due.flags |= l->has_new_functions ? EFFECT_CREATES : 0;
	l->has_new_functions = false;
	return look_settle(c);
}

void look_note_declaration(struct relay *r)
{
	r->looks.has_new_functions = r->looks.has_created = true;
}

/* ---- questions ------------------------------------------------------------------------------- */

static void ask_stamp(struct relay *r)
{
	server_operation(r, OP_STAMP, AUDIENCE_STAMP);
	r->looks.stamp_asked_ms = r->now_ms;
	r->looks.is_looking = true;
}

void look_at_catalog(struct relay *r)
{
	if (r->now_ms < r->looks.stamp_due_ms)
		return;
	server_catch_up(r);
	ask_stamp(r);
}

void look_at_default(struct relay *r, const char *name)
{
	const struct settings *s =
		r->last_user != NULL ? &r->last_user->transaction.settings : NULL;
	bool may_be_set = r->settings.has_strays || r->settings.has_stray_locals ||
		(s != NULL && (s->has_unknown_local || s->has_unknown_session));
	if (name[0] == '\0' || pairs_get(&r->settings.defaults, name) != NULL)
		return;
	server_catch_up(r);
	if (may_be_set) {
		server_operation(r, OP_SAVEPOINT, AUDIENCE_NOBODY);
		server_operation(r, OP_RESET, AUDIENCE_NOBODY);
	}
	server_call(r, OP_GET, AUDIENCE_DEFAULT, name);
	if (may_be_set) {
		server_operation(r, OP_UNDO, AUDIENCE_NOBODY);
		server_operation(r, OP_RELEASE, AUDIENCE_NOBODY);
		server_call(r, OP_GET, AUDIENCE_FOUND, name);
	}
}

static void ask_footprint(struct relay *r, enum audience audience)
{
	AUTO(buf) struct buf oids = {0};
	footprint_add_oids(&oids, &r->looks.counts);
	server_call(r, OP_FOOTPRINT, audience, buf_str(&oids));
}

void look_at_baseline(struct relay *r)
{
	server_catch_up(r);
	ask_footprint(r, AUDIENCE_BASELINE);
}

void look_at_session_locks(struct relay *r)
{
	server_catch_up(r);
	server_operation(r, OP_PIN, AUDIENCE_NOBODY);
	server_operation(r, OP_SESSION_LOCKS, AUDIENCE_SESSION_LOCKS);
	r->advisory.is_seen = r->looks.is_looking = true;
}

/* A setting whose name is not known may be any of those that are. */
static void ask_settings(struct relay_client *c)
{
	struct relay *r = c->relay;
	struct pairs *names = &r->looks.asked.settings;
	struct settings *s = &c->transaction.settings;
	const char *unknown = pairs_get(names, "");
	if (unknown != NULL) {
		bool is_local = strstr(unknown, SETS_LOCAL) != NULL;
		bool stays = strstr(unknown, SETS_SESSION) != NULL;
		PAIRS_EACH (&r->settings.defaults, p) {
			if (settings_is_guard(p.name))
				continue;
			pairs_add_letters(names, p.name, is_local ? SETS_LOCAL : "");
			pairs_add_letters(names, p.name, stays ? SETS_SESSION : "");
		}
		s->has_unknown_local |= is_local;
		s->has_unknown_session |= stays;
		r->report.has_changed |= stays;
	}
	PAIRS_EACH (names, p) {
		r->report.has_settings = true;
		r->settings.has_locals |= strstr(p.value, SETS_LOCAL) != NULL;
		if (p.name[0] != '\0')
			server_call(r, OP_GET, AUDIENCE_SETTING, p.name);
	}
}

static void ask_of_user(struct relay_client *c)
{
	struct relay *r = c->relay;
	const struct looks *l = &r->looks;
	ask_settings(c);
	if ((l->asked.flags & EFFECT_CREATES) != 0) {
		temporary_begin_list(&c->temporary);
		server_operation(r, OP_TEMPORARY, AUDIENCE_TEMPORARY);
	}
	if (l->is_footprint_due) {
		c->transaction.deeds.is_unseen = false;
		ask_footprint(r, AUDIENCE_FOOTPRINT);
	}
}

static void ask(struct relay *r)
{
	struct looks *l = &r->looks;
	server_catch_up(r);
	effects_done(&l->asked);
	l->asked = l->due;
	l->due = (struct effects){0};
	if (r->catalog.needs_functions) {
		catalog_forget_functions(&r->catalog);
		server_operation(r, OP_FUNCTIONS, AUDIENCE_FUNCTIONS);
	}
	if (r->catalog.needs_facts)
		server_operation(r, OP_FACTS, AUDIENCE_FACTS);
	if ((l->asked.flags & EFFECT_CREATES) != 0)
		ask_stamp(r);
	if ((l->asked.flags & EFFECT_CURSORS) != 0)
		server_operation(r, OP_CURSORS, AUDIENCE_CURSORS);
	if (r->last_user != NULL)
		ask_of_user(r->last_user);
	l->is_footprint_due = false;
	l->is_looking = true;
}

bool look_settle(struct relay_client *c)
{
	struct relay *r = c->relay;
	if (!r->looks.is_looking && !look_is_due(r))
		return true;
	if (server_has_answered(r) && look_is_due(r))
		ask(r);
	r->looks.is_looking = !server_has_answered(r);
	if (r->looks.is_looking)
		r->turn = c;
	return !r->looks.is_looking;
}

/* ---- answers --------------------------------------------------------------------------------- */

static struct bytes next_value(struct reader *row)
{
	uint32_t size = reader_u32(row);
	return size != UINT32_MAX ? reader_bytes(row, size) : bytes_of(NULL, 0);
}

/* Owned; "" for NULL. */
static char *next_text(struct reader *row)
{
	struct bytes value = bytes_or_empty(next_value(row));
	return xstrndup((const char *)value.data, value.size);
}

/* A bigint or a boolean; 0 for NULL. */
static uint64_t next_number(struct reader *row)
{
	struct reader value = reader_of(next_value(row));
	return reader_number(&value, reader_left(&value) == 8 ? 8 : 1);
}

static void take_default(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *value = next_text(row);
	pairs_put(&r->settings.defaults, name, value);
}

/* The setting may be one of those whose names were not known. */
static void take_found(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *value = next_text(row);
	const char *otherwise = pairs_get(&r->settings.defaults, name);
	if (r->last_user == NULL || otherwise == NULL || strcmp(value, otherwise) == 0)
		return;
	struct transaction *t = &r->last_user->transaction;
	settings_adopt(&t->settings, name, value);
	for (size_t i = 0; i < t->n_savepoints; i++)
		settings_adopt(&t->savepoints[i].settings, name, value);
	pairs_put(&r->settings.applied, name, value);
}

static void take_startup(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *value = next_text(row);
	if (r->turn != NULL)
		pairs_put(&r->turn->startup, name, value);
}

static void take_setting(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *value = next_text(row);
	struct relay_client *c = r->last_user;
	const char *letters = pairs_get(&r->looks.asked.settings, name);
	const char *otherwise = pairs_get(&r->settings.defaults, name);
	if (c == NULL || letters == NULL || otherwise == NULL)
		return;
	struct settings *s = &c->transaction.settings;
	/* The server knows no startup packet, and its default of a time limit is not inboxd's. */
	bool is_reset = strstr(letters, SETS_DEFAULT) != NULL &&
		(strstr(letters, SETS_SURELY) != NULL || strcmp(value, otherwise) == 0);
	if (is_reset)
		settings_set(s, name, pairs_get(&c->startup, name),
			strstr(letters, SETS_SESSION) == NULL);
	else
		settings_note(s, name, letters, value, otherwise);
	if (is_reset || pairs_get(&s->current, name) != NULL)
		pairs_put(&r->settings.applied, name, value);
}

/* Returns whether it has changed. */
static bool note_stamp(struct buf *known, struct bytes stamp)
{
	bool has_changed = !bytes_equal(stamp, buf_bytes(known));
	buf_clear(known);
	buf_add(known, stamp.data, stamp.size);
	return has_changed;
}

static void take_stamp(struct relay *r, struct reader *row)
{
	struct catalog *c = &r->catalog;
	uint64_t rest_ms = STAMP_FACTOR * (r->now_ms - r->looks.stamp_asked_ms);
	rest_ms = rest_ms < STAMP_MOST_MS ? rest_ms : STAMP_MOST_MS;
	/* The clock counts milliseconds, so a difference of one says nothing. */
	r->looks.stamp_due_ms = r->now_ms + (rest_ms > STAMP_FACTOR ? rest_ms : STAMP_LEAST_MS);
	c->needs_functions |= note_stamp(&c->function_stamp, next_value(row));
	c->needs_facts |= note_stamp(&c->fact_stamp, next_value(row));
}

static void take_function(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *use = next_text(row);
	catalog_add_function(&r->catalog, name, (enum use)use[0], next_value(row));
}

static void take_facts(struct relay *r, struct reader *row)
{
	struct catalog *c = &r->catalog;
	c->has_deferred = next_number(row) != 0;
	c->has_deferred_triggers = next_number(row) != 0;
	c->has_cached_sequences = next_number(row) != 0;
	c->has_immediate = next_number(row) != 0;
	c->is_ambiguous = next_number(row) != 0;
	c->needs_facts = false;
	/* A new constraint must not get the mode that was set for all. */
	r->after_commit.has_modes |= r->after_commit.has_set_modes &&
		(r->last_user == NULL ||
			(r->last_user->transaction.deeds.effects & EFFECT_CONSTRAINTS) == 0);
}

static void take_temporary(struct relay *r, struct reader *row)
{
	uint32_t oid = (uint32_t)next_number(row);
	AUTO(free) char *name = next_text(row);
	r->has_temporary = true;
	if (r->last_user == NULL)
		return;
	r->last_user->temporary.is_used = true;
	if (name[0] != '\0')
		temporary_note(&r->last_user->temporary, oid, name, &r->looks.asked.tables);
}

static void take_cursor(struct relay *r, struct reader *row)
{
	struct bytes name = bytes_or_empty(next_value(row));
	const struct verb cursor = {.kind = SQL_VERB_DECLARE, .is_held = next_number(row) != 0};
	struct relay_client *c;
	struct name *portal = NULL;
	DL_FOREACH (r->clients, c) {
		portal = portal != NULL ? portal : names_find(c->portals, name);
	}
	if (portal == NULL && r->last_user != NULL) {
		portal = names_put(&r->last_user->portals, name, &cursor);
		levels_mark(&r->levels, MARK_OPENED);
		r->report.has_changed |= cursor.is_held;
	}
	if (portal != NULL && portal->verb.kind == SQL_VERB_DECLARE)
		portal->verb.is_held = cursor.is_held;
	if (portal != NULL)
		portal->is_listed = true;
}

static void forget_closed_cursors(struct relay *r)
{
	struct relay_client *c;
	struct name *portal, *next;
	DL_FOREACH (r->clients, c) {
		HASH_ITER (hh, c->portals, portal, next) {
			if (!portal->is_listed && !portal->verb.is_ours && portal->size != 0)
				names_remove(&c->portals, portal);
			else
				portal->is_listed = false;
		}
	}
}

static struct table_use read_table(struct reader *row)
{
	struct table_use t = {.oid = (uint32_t)next_number(row)};
	t.scans = next_number(row);
	t.writes = next_number(row);
	t.has_write_lock = next_number(row) != 0;
	t.has_row_lock = next_number(row) != 0;
	t.has_deferrable = next_number(row) != 0;
	return t;
}

static void take_baseline(struct relay *r, struct reader *row)
{
	const struct table_use t = read_table(row);
	if (t.oid != 0)
		(void)footprint_count(&r->looks.counts, &t, false);
}

/* Alone at the server, a transaction has written or locked if it has an id beside the worker's.
 * Beside others only the counters tell, and they are exact then. */
static void take_holding(struct relay_client *c, uint64_t n_ids, bool is_counting)
{
	struct relay *r = c->relay;
	r->looks.is_holding = is_overlapping(c) || n_ids > 1;
	c->transaction.deeds.is_holding |=
		!is_overlapping(c) && n_ids > 1 && c->transaction.has_levels;
	if (!is_counting && is_overlapping(c))
		fail_message(r,
			"two connections of the program have a transaction open, and without "
			"track_counts nobody knows whether they meet: use one connection");
}

static const char have_met[] =
	"a connection, or the deferred checks of its commit, used a table that the open "
	"transaction of another one has written or locked: end one transaction before the next one "
	"begins, or use one connection";

static void take_footprint(struct relay *r, struct reader *row)
{
	struct relay_client *c = r->last_user, *other;
	const struct table_use t = read_table(row);
	if (c == NULL)
		return;
	if (t.oid == 0) {
		take_holding(c, t.scans, t.writes != 0);
		return;
	}
	struct deeds *deeds = &c->transaction.deeds;
	bool may_lock = (deeds->effects & EFFECT_LOCKS_ROWS) != 0;
	unsigned touches = footprint_count(&r->looks.counts, &t, may_lock);
	if (touches == 0)
		return;
	DL_FOREACH (r->clients, other) {
		if (other != c &&
			footprint_conflicts(&other->transaction.deeds.footprint, t.oid,
				touches | (r->looks.has_failed ? TOUCH_FAILED : 0)))
			fail_message(r, have_met);
	}
	/* A row that the worker's transaction has locked before is locked again without an id. */
	if ((!r->looks.is_holding && (touches & TOUCH_LOCKED) == 0) || !c->transaction.has_levels)
		return;
	footprint_add(&deeds->footprint, t.oid, touches);
	deeds->may_have_deferred |= t.has_deferrable && (touches & TOUCH_WROTE) != 0;
	deeds->is_holding |= (touches & TOUCH_LOCKED) != 0;
	if ((touches & TOUCH_WROTE) != 0 && is_overlapping(c) && !r->looks.has_failed)
		levels_mark(&r->levels, MARK_WROTE);
}

/* The tag is SELECT and the number of rows. */
static void take_end(struct relay *r, enum audience audience, struct bytes tag)
{
	AUTO(free) char *text = xstrndup((const char *)tag.data, tag.size);
	unsigned long n = strlen(text) > 7 ? strtoul(text + 7, NULL, 10) : 0;
	if (audience == AUDIENCE_COUNT)
		r->looks.n_written = n;
	else if (audience == AUDIENCE_COUNT_AGAIN && n < r->looks.n_written)
		r->report.has_left_open = true;
	else if (audience == AUDIENCE_FUNCTIONS)
		r->catalog.needs_functions = false;
	else if (audience == AUDIENCE_SESSION_LOCKS && n == 0)
		r->advisory.owner = NULL;
	else if (audience == AUDIENCE_CURSORS)
		forget_closed_cursors(r);
}

void look_take(struct relay *r, enum audience audience, const struct message *m)
{
	static void (*const takers[AUDIENCE_SESSION_LOCKS + 1])(struct relay *, struct reader *) = {
		[AUDIENCE_DEFAULT] = take_default,
		[AUDIENCE_FOUND] = take_found,
		[AUDIENCE_SETTING] = take_setting,
		[AUDIENCE_STARTUP] = take_startup,
		[AUDIENCE_STAMP] = take_stamp,
		[AUDIENCE_FUNCTIONS] = take_function,
		[AUDIENCE_FACTS] = take_facts,
		[AUDIENCE_TEMPORARY] = take_temporary,
		[AUDIENCE_CURSORS] = take_cursor,
		[AUDIENCE_BASELINE] = take_baseline,
		[AUDIENCE_FOOTPRINT] = take_footprint,
	};
	if (m->type == 'C')
		take_end(r, audience, m->body);
	if (m->type != 'D' || takers[audience] == NULL)
		return;
	buf_add(&r->looks.row, m->body.data, m->body.size);
	if (m->left != 0)
		return;
	struct reader row = reader_of(buf_bytes(&r->looks.row));
	(void)reader_u16(&row);
	takers[audience](r, &row);
	buf_clear(&r->looks.row);
}
