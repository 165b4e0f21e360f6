/* SPDX-License-Identifier: MIT */
/* Asks the server what statements have done and whether the catalog has changed. */
#include "relay/internal.h"
#include "base/catalog.h"
#include "base/fd.h"

#include <stdlib.h>

enum { STAMP_MOST_MS = 1000 }; /* Limits how long the relay assumes an unchanged catalog. */

void inspect_done(struct relay *r)
{
	struct inspect *l = &r->inspect;
	call_graph_done(&r->call_graph);
	buf_done(&r->catalog.function_stamp);
	buf_done(&r->catalog.fact_stamp);
	effects_done(&l->due);
	effects_done(&l->asked);
	tables_used_done(&l->counts);
	buf_done(&l->row);
}

/* ---- what is due ----------------------------------------------------------------------------- */

void inspect_expect(struct relay *r, const struct effects *e)
{
	effects_add(&r->inspect.due, e, bytes_of(NULL, 0));
	r->inspect.has_created |= (e->flags & EFFECT_CREATES) != 0;
	r->inspect.are_tables_due |= is_overlapping(r->last_user);
	r->inspect.has_failed = false;
}

void inspect_after_failure(struct relay *r)
{
	dict_done(&r->inspect.due.settings);
	dict_done(&r->inspect.due.tables);
	r->inspect.has_failed = true;
}

bool inspect_is_due(const struct relay *r)
{
	const struct inspect *l = &r->inspect;
	return (l->due.flags & (EFFECT_CREATES | EFFECT_CURSORS)) != 0 ||
		!dict_is_empty(&l->due.settings) || l->are_tables_due ||
		r->catalog.needs_functions || r->catalog.needs_facts || r->deferred.is_due ||
		r->lock_table.is_due;
}

bool inspect_settle_functions(struct relay_client *c)
{
	struct inspect *l = &c->relay->inspect;
	l->due.flags |= l->has_new_functions ? EFFECT_CREATES : 0;
	l->has_new_functions = false;
	return inspect_settle(c);
}

void inspect_note_declaration(struct relay *r)
{
	r->inspect.has_new_functions = r->inspect.has_created = true;
}

/* ---- questions ------------------------------------------------------------------------------- */

static void ask_stamp(struct relay *r)
{
	server_operation(r, OP_STAMP, AUDIENCE_STAMP);
	r->inspect.stamp_asked_ms = r->now_ms;
	r->inspect.is_waiting = true;
}

void inspect_catalog(struct relay *r)
{
	if (r->now_ms < r->inspect.stamp_due_ms)
		return;
	server_catch_up(r);
	ask_stamp(r);
}

void inspect_default(struct relay *r, const char *name)
{
	const struct settings *s =
		r->last_user != NULL ? &r->last_user->transaction.settings : NULL;
	bool may_be_set = r->settings.has_strays || r->settings.has_stray_locals ||
		(s != NULL && (s->has_unknown_local || s->has_unknown_session));
	if (name[0] == '\0' || dict_get(&r->settings.defaults, name) != NULL)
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

static void ask_tables_used(struct relay *r, enum audience audience)
{
	AUTO(buf) struct buf oids = {0};
	tables_used_add_oids(&oids, &r->inspect.counts);
	server_call(r, OP_TABLES_USED, audience, buf_str(&oids));
}

void inspect_baseline(struct relay *r)
{
	server_catch_up(r);
	ask_tables_used(r, AUDIENCE_BASELINE);
}

void inspect_session_locks(struct relay *r)
{
	server_catch_up(r);
	server_operation(r, OP_PIN, AUDIENCE_NOBODY);
	server_operation(r, OP_SESSION_LOCKS, AUDIENCE_SESSION_LOCKS);
	r->advisory.is_seen = r->inspect.is_waiting = true;
}

/* A setting with a computed name may be any known setting, so then all of them are read. */
static void ask_settings(struct relay_client *c)
{
	struct relay *r = c->relay;
	struct dict *names = &r->inspect.asked.settings;
	struct settings *s = &c->transaction.settings;
	const char *unknown = dict_get(names, "");
	if (unknown != NULL) {
		bool is_local = strstr(unknown, SETS_LOCAL) != NULL;
		bool stays = strstr(unknown, SETS_SESSION) != NULL;
		DICT_EACH (&r->settings.defaults, p) {
			if (settings_is_guard(p.name))
				continue;
			dict_add_letters(names, p.name, is_local ? SETS_LOCAL : "");
			dict_add_letters(names, p.name, stays ? SETS_SESSION : "");
		}
		s->has_unknown_local |= is_local;
		s->has_unknown_session |= stays;
		s->n_unknown++;
		r->report.has_changed |= stays;
	}
	DICT_EACH (names, p) {
		r->report.has_settings = true;
		r->settings.has_locals |= strstr(p.value, SETS_LOCAL) != NULL;
		if (p.name[0] != '\0')
			server_call(r, OP_GET, AUDIENCE_SETTING, p.name);
	}
}

static void ask_of_user(struct relay_client *c)
{
	struct relay *r = c->relay;
	const struct inspect *l = &r->inspect;
	ask_settings(c);
	if ((l->asked.flags & EFFECT_CREATES) != 0) {
		temp_tables_begin_list(&c->temporary);
		server_operation(r, OP_TEMPORARY, AUDIENCE_TEMPORARY);
	}
	if (l->are_tables_due) {
		c->transaction.deeds.is_unseen = false;
		ask_tables_used(r, AUDIENCE_TABLES_USED);
	}
}

static void ask(struct relay *r)
{
	struct inspect *l = &r->inspect;
	server_catch_up(r);
	effects_done(&l->asked);
	l->asked = l->due;
	l->due = (struct effects){0};
	if (r->catalog.needs_functions) {
		call_graph_done(&r->call_graph);
		server_operation(r, OP_FUNCTIONS, AUDIENCE_FUNCTIONS);
	}
	if (r->catalog.needs_facts)
		server_operation(r, OP_FACTS, AUDIENCE_FACTS);
	if ((l->asked.flags & EFFECT_CREATES) != 0)
		ask_stamp(r);
	if ((l->asked.flags & EFFECT_CURSORS) != 0)
		server_operation(r, OP_CURSORS, AUDIENCE_CURSORS);
	if (r->deferred.is_due)
		deferred_ask(r, AUDIENCE_WRITES_AFTER);
	if (r->lock_table.is_due)
		server_operation(r, OP_LOCK_TABLE, AUDIENCE_LOCK_TABLE);
	if (r->last_user != NULL)
		ask_of_user(r->last_user);
	l->are_tables_due = r->lock_table.is_due = false;
	l->is_waiting = true;
}

bool inspect_settle(struct relay_client *c)
{
	struct relay *r = c->relay;
	if (!r->inspect.is_waiting && !inspect_is_due(r))
		return true;
	if (server_has_answered(r) && inspect_is_due(r))
		ask(r);
	r->inspect.is_waiting = !server_has_answered(r);
	if (r->inspect.is_waiting)
		r->turn = c;
	return !r->inspect.is_waiting;
}

/* ---- answers --------------------------------------------------------------------------------- */

static struct bytes next_value(struct reader *row)
{
	uint32_t size = reader_u32(row);
	return size != UINT32_MAX ? reader_bytes(row, size) : bytes_of(NULL, 0);
}

/* Returns a copy that the caller frees.  SQL's NULL becomes an empty string. */
static char *next_text(struct reader *row)
{
	struct bytes value = bytes_or_empty(next_value(row));
	return xstrndup((const char *)value.data, value.size);
}

/* Reads a bigint or a boolean.  SQL's NULL becomes 0. */
static uint64_t next_number(struct reader *row)
{
	struct reader value = reader_of(next_value(row));
	return reader_number(&value, reader_left(&value) == 8 ? 8 : 1);
}

static void take_default(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *value = next_text(row);
	dict_put(&r->settings.defaults, name, value);
}

/* Adopts a setting that an earlier statement may have changed under a computed name. */
static void take_found(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *value = next_text(row);
	const char *otherwise = dict_get(&r->settings.defaults, name);
	if (r->last_user == NULL || otherwise == NULL)
		return;
	struct transaction *t = &r->last_user->transaction;
	for (size_t i = 0; i < t->n_savepoints; i++) {
		const struct settings *then = &t->savepoints[i].settings;
		if ((then->has_unknown_local || then->has_unknown_session) &&
			then->n_unknown != t->settings.n_unknown)
			t->savepoints[i].has_lost_setting = r->report.has_changed = true;
	}
	if (strcmp(value, otherwise) == 0)
		return;
	settings_adopt(&t->settings, name, value);
	for (size_t i = 0; i < t->n_savepoints; i++)
		settings_adopt(&t->savepoints[i].settings, name, value);
	dict_put(&r->settings.applied, name, value);
}

static void take_startup(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *value = next_text(row);
	if (r->turn != NULL)
		dict_put(&r->turn->startup, name, value);
}

static void take_setting(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *value = next_text(row);
	struct relay_client *c = r->last_user;
	const char *letters = dict_get(&r->inspect.asked.settings, name);
	const char *otherwise = dict_get(&r->settings.defaults, name);
	if (c == NULL || letters == NULL || otherwise == NULL)
		return;
	struct settings *s = &c->transaction.settings;
	/* RESET at the server restores neither the program's startup values nor inboxd's limits. */
	bool is_reset = strstr(letters, SETS_DEFAULT) != NULL &&
		(strstr(letters, SETS_SURELY) != NULL || strcmp(value, otherwise) == 0);
	if (is_reset)
		settings_set(s, name, dict_get(&c->startup, name),
			strstr(letters, SETS_SESSION) == NULL);
	else
		settings_note(s, name, letters, value, otherwise);
	if (is_reset || dict_get(&s->current, name) != NULL)
		dict_put(&r->settings.applied, name, value);
}

/* Stores a stamp (a fingerprint of the catalog), and returns whether it has changed. */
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
	const uint64_t took_ms = r->now_ms - r->inspect.stamp_asked_ms;
	/* The clock counts whole milliseconds, so a measured duration of 1 ms counts as 0. */
	const uint64_t valid_ms =
		catalog_valid_us(took_ms > 1 ? took_ms * 1000 : 0, CATALOG_FRESH_MS) / 1000;
	r->inspect.stamp_due_ms = r->now_ms + (valid_ms < STAMP_MOST_MS ? valid_ms : STAMP_MOST_MS);
	c->needs_functions |= note_stamp(&c->function_stamp, next_value(row));
	c->needs_facts |= note_stamp(&c->fact_stamp, next_value(row));
}

static void take_function(struct relay *r, struct reader *row)
{
	AUTO(free) char *name = next_text(row), *use = next_text(row);
	call_graph_add_function(&r->call_graph, name, (enum use)use[0], next_value(row));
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
	/* A new constraint must not inherit the mode of an earlier SET CONSTRAINTS ALL. */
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
		temp_tables_note(&r->last_user->temporary, oid, name, &r->inspect.asked.tables);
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
		(void)tables_used_count(&r->inspect.counts, &t, false);
}

/* A transaction that is alone has written or locked if there is a transaction id besides the
 * worker's.  When transactions overlap, only the counters of the tables tell, and they are
 * exact. */
static void take_holding(struct relay_client *c, uint64_t n_ids, bool is_counting)
{
	struct relay *r = c->relay;
	r->inspect.is_holding = is_overlapping(c) || n_ids > 1;
	c->transaction.deeds.is_holding |=
		!is_overlapping(c) && n_ids > 1 && c->transaction.has_levels;
	if (!is_counting && is_overlapping(c))
		fail_message(r,
			"two connections of the program have a transaction open, and without "
			"track_counts inboxd cannot tell whether they use the same tables: use one "
			"connection");
}

static const char have_met[] =
	"a connection, or the deferred checks of its commit, used a table that the open "
	"transaction of another one has written or locked: end one transaction before the next one "
	"begins, or use one connection";

static void take_tables_used(struct relay *r, struct reader *row)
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
	unsigned touches = tables_used_count(&r->inspect.counts, &t, may_lock);
	if (touches == 0)
		return;
	DL_FOREACH (r->clients, other) {
		if (other != c &&
			tables_used_conflicts(&other->transaction.deeds.tables_used, t.oid,
				touches | (r->inspect.has_failed ? TOUCH_FAILED : 0)))
			fail_message(r, have_met);
	}
	/* Locking a row that the worker's transaction has locked before takes no transaction id. */
	if ((!r->inspect.is_holding && (touches & TOUCH_LOCKED) == 0) || !c->transaction.has_levels)
		return;
	tables_used_add(&deeds->tables_used, t.oid, touches);
	deeds->may_have_deferred |= t.has_deferrable && (touches & TOUCH_WROTE) != 0;
	deeds->is_holding |= (touches & TOUCH_LOCKED) != 0;
	if ((touches & TOUCH_WROTE) != 0 && is_overlapping(c) && !r->inspect.has_failed)
		levels_mark(&r->levels, MARK_WROTE);
}

static struct deferred_counts read_writes(struct reader *row)
{
	struct deferred_counts counts;
	for (enum deferred_kind kind = 0; kind < DEFERRED_KINDS; kind++)
		counts.n_writes[kind] = next_number(row);
	counts.n_sequence_reads = next_number(row);
	return counts;
}

static void take_writes_before(struct relay *r, struct reader *row)
{
	r->deferred.before = read_writes(row);
	if (next_number(row) == 0)
		fail_message(r,
			"a deferred trigger may write, and without track_counts inboxd cannot tell "
			"whether it fires another one: turn track_counts on");
}

static void take_writes_after(struct relay *r, struct reader *row)
{
	const struct deferred_counts after = read_writes(row);
	deferred_compare(r, &after);
}

static void take_lock_table(struct relay *r, struct reader *row)
{
	struct lock_counts counts = {.n_own = next_number(row)};
	counts.n_all = next_number(row);
	counts.share = next_number(row);
	counts.size = next_number(row);
	lock_table_judge(r, &counts);
}

/* The command tag of an inspection query is SELECT and the number of rows. */
static void take_end(struct relay *r, enum audience audience, struct bytes tag)
{
	AUTO(free) char *text = xstrndup((const char *)tag.data, tag.size);
	unsigned long n = strlen(text) > 7 ? strtoul(text + 7, NULL, 10) : 0;
	if (audience == AUDIENCE_COUNT)
		r->inspect.n_written = n;
	else if (audience == AUDIENCE_COUNT_AGAIN && n < r->inspect.n_written)
		r->report.has_left_open = true;
	else if (audience == AUDIENCE_FUNCTIONS)
		r->catalog.needs_functions = false;
	else if (audience == AUDIENCE_SESSION_LOCKS && n == 0)
		r->advisory.owner = NULL;
	else if (audience == AUDIENCE_CURSORS)
		forget_closed_cursors(r);
}

void inspect_take(struct relay *r, enum audience audience, const struct message *m)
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
		[AUDIENCE_TABLES_USED] = take_tables_used,
		[AUDIENCE_WRITES_BEFORE] = take_writes_before,
		[AUDIENCE_WRITES_AFTER] = take_writes_after,
		[AUDIENCE_LOCK_TABLE] = take_lock_table,
	};
	if (m->type == 'C')
		take_end(r, audience, m->body);
	if (m->type != 'D' || takers[audience] == NULL)
		return;
	buf_add(&r->inspect.row, m->body.data, m->body.size);
	if (m->left != 0)
		return;
	struct reader row = reader_of(buf_bytes(&r->inspect.row));
	(void)reader_u16(&row);
	takers[audience](r, &row);
	buf_clear(&r->inspect.row);
}
