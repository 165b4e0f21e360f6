/* SPDX-License-Identifier: MIT */
/* Sends the difference between the server's state and the context that a connection needs.  The
 * switch waits for the next statement: most messages end first, and the real commit does the
 * work. */
#include "relay/internal.h"
#include "base/fd.h"

#include <strings.h>

/* ---- settings -------------------------------------------------------------------------------- */

static bool is_role(const char *name)
{
	return strcasecmp(name, "role") == 0 || strcasecmp(name, "session_authorization") == 0;
}

static bool has_unknown(const struct settings *s)
{
	return s->has_unknown_local || s->has_unknown_session;
}

static bool has_strays(const struct relay *r)
{
	return r->settings.has_strays || r->settings.has_stray_locals;
}

/* The server computes the rows of a cursor WITH HOLD at the fetch, not at the program's commit.  So
 * the fetch runs with the settings of that commit, except for those that format values. */
void context_choose(struct relay_client *c, const struct name *cursor)
{
	static const char *const forms[] = {"client_encoding", "standard_conforming_strings",
		"datestyle", "intervalstyle", "timezone", "extra_float_digits", "bytea_output"};
	const struct dict *current = &c->transaction.settings.current;
	bool is_late = cursor != NULL && cursor->is_committed && !cursor->is_computed;
	dict_copy(&c->wanted, is_late ? &cursor->settings : current);
	for (size_t i = 0; is_late && i < sizeof forms / sizeof forms[0]; i++)
		dict_put(&c->wanted, forms[i], dict_get(current, forms[i]));
}

static bool are_settings_ready(const struct relay_client *c)
{
	const struct server_settings *s = &c->relay->settings;
	return !has_strays(c->relay) &&
		(dict_is_empty(&s->defaults) ||
			(s->is_known && !c->relay->levels.has_undone &&
				dict_equal(&s->applied, &c->wanted)));
}

static void set_role(struct relay *r, const struct dict *values)
{
	static const char *const names[] = {"session_authorization", "role"};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (dict_get(values, names[i]) != NULL)
			server_call(
				r, OP_SET, AUDIENCE_NOBODY, names[i], dict_get(values, names[i]));
}

/* `value` is NULL if the connection has not changed the setting. */
static void set_one(struct relay *r, struct dict_entry by_default, const char *value)
{
	if (value == NULL || settings_is_guard(by_default.name)) {
		/* temp_buffers is fixed once a temporary table was used, and affects no result. */
		if (strcasecmp(by_default.name, "temp_buffers") == 0)
			return;
		/* A setting of an extension looks empty until the extension is loaded. */
		value = by_default.value[0] != '\0' || strchr(by_default.name, '.') == NULL
			? by_default.value
			: NULL;
	}
	server_call(r, OP_SET, AUDIENCE_NOBODY, by_default.name, value);
}

/* The role is set last, because it may lack the right to change the other settings. */
static void apply_settings(struct relay_client *c)
{
	struct relay *r = c->relay;
	struct server_settings *s = &r->settings;
	server_catch_up(r);
	if (has_strays(r)) {
		server_operation(r, OP_RESET, AUDIENCE_NOBODY);
		s->has_strays = s->has_stray_locals = false;
		s->has_reset = true;
	}
	set_role(r, &s->defaults);
	DICT_EACH (&s->defaults, p) {
		if (!is_role(p.name))
			set_one(r, p, dict_get(&c->wanted, p.name));
	}
	set_role(r, &c->wanted);
	dict_copy(&s->applied, &c->wanted);
	r->report.has_settings = true;
	s->has_locals |= !dict_equal(&c->wanted, &c->transaction.settings.session);
}

/* libpq does not notice what programs set. */
static void restore_libpq_settings(struct relay *r)
{
	static const struct dict_entry needed[] = {
		{"client_encoding", "UTF8"}, {"standard_conforming_strings", "on"}};
	struct server_settings *s = &r->settings;
	for (size_t i = 0; i < sizeof needed / sizeof needed[0]; i++) {
		const char *value = dict_get(&s->applied, needed[i].name);
		bool is_known = s->is_known && !r->levels.has_undone;
		if (dict_get(&s->defaults, needed[i].name) == NULL ||
			(is_known && (value == NULL || strcmp(value, needed[i].value) == 0)))
			continue;
		server_catch_up(r);
		server_call(r, OP_SET, AUDIENCE_NOBODY, needed[i].name, needed[i].value);
		dict_put(&s->applied, needed[i].name, needed[i].value);
	}
}

/* ---- what a commit leaves to do -------------------------------------------------------------- */

static void set_obstacle(struct relay *r, const char *reason)
{
	r->after_commit.obstacle = reason;
	r->report.has_traces = true;
}

static const char unknown_scope[] =
	"the program continues after a commit, and inboxd cannot tell whether a setting was made "
	"for that transaction only: give set_config its name and its third argument as constants, "
	"and set each name in only one of the two ways";

static void commit_settings(struct relay_client *c)
{
	struct relay *r = c->relay;
	struct settings *s = &c->transaction.settings;
	const bool has_doubts = !dict_is_empty(&s->doubts);
	if (has_doubts || (s->has_unknown_local && s->has_unknown_session))
		set_obstacle(r, unknown_scope);
	r->report.has_changed |= has_doubts; /* Only the real commit settles them. */
	c->doubts = has_doubts && c->doubts != DOUBTS_OPEN ? DOUBTS_COMMITTED : DOUBTS_OPEN;
	r->settings.has_stray_locals |= s->has_unknown_local;
	s->has_unknown_local = false;
	dict_copy(&s->current, &s->session);
}

static void commit_cursors(struct relay_client *c)
{
	struct name *portal, *next;
	HASH_ITER (hh, c->portals, portal, next) {
		if (portal->verb.is_held && !portal->is_committed)
			dict_copy(&portal->settings, &c->transaction.settings.current);
		portal->is_committed = true;
	}
}

static void note_computed_cursors(struct relay *r)
{
	struct relay_client *c;
	struct name *portal, *next;
	DL_FOREACH (r->clients, c) {
		HASH_ITER (hh, c->portals, portal, next) {
			portal->is_computed = portal->is_committed;
		}
	}
}

void context_commit(struct relay_client *c)
{
	struct relay *r = c->relay;
	struct relay_client *other;
	commit_cursors(c);
	commit_settings(c);
	if ((c->transaction.deeds.effects & EFFECT_WRITES) == 0 || !r->levels.may_write)
		return;
	r->report.has_changed = c->has_committed = true;
	if (!temp_tables_commit(&c->temporary, &r->after_commit.tables))
		set_obstacle(r,
			"the program continues after a commit, and inboxd cannot tell the ON "
			"COMMIT action of one of its temporary tables: write the table's name out, "
			"with one kind of ON COMMIT");
	/* An advisory lock that guards committed work must last until the real commit. */
	if (r->advisory.owner != NULL && !r->advisory.is_pinned)
		levels_later(&r->levels, OP_PIN);
	r->advisory.is_pinned = r->advisory.owner != NULL;
	DL_FOREACH (r->clients, other) {
		struct transaction *t = &other->transaction;
		t->deeds.is_outdated |=
			t->deeds.has_run && t->isolation != ISOLATION_READ_COMMITTED;
	}
}

static bool has_actions(const struct after_commit *a)
{
	return a->tables.delete_rows.size != 0 || a->tables.drop.size != 0;
}

/* PostgreSQL has no single statement that gives all constraints their initial modes again. */
static void restore_modes(struct relay *r)
{
	if (r->catalog.is_ambiguous)
		fail_message(r,
			"the program continues after a commit, and a schema has two deferrable "
			"constraints with the same name, of which one is INITIALLY DEFERRED: "
			"rename one");
	server_operation(r, OP_DEFER, AUDIENCE_NOBODY);
	if (r->catalog.has_immediate)
		server_operation(r, OP_UNDEFER, AUDIENCE_NOBODY);
}

static void finish_commits(struct relay *r)
{
	struct after_commit *a = &r->after_commit;
	AUTO(buf) struct buf sql = {0};
	if (a->obstacle != NULL)
		fail_message(r, a->obstacle);
	if (has_actions(a)) {
		server_catch_up(r);
		temp_tables_add_actions(&sql, &a->tables);
		server_run(r, buf_str(&sql));
	}
	a->has_modes |= r->levels.has_stray_modes;
	a->has_set_modes |= a->has_modes;
	if (a->has_modes && (r->catalog.has_deferred || r->catalog.has_immediate)) {
		server_catch_up(r);
		restore_modes(r);
	}
	a->has_modes = r->levels.has_stray_modes = false;
}

/* ---- what belongs to one connection ---------------------------------------------------------- */

/* Makes the temporary tables of c visible in place of those of the connection number `shown`.  If
 * `shown` is 0, the visible tables are dropped. */
static void show_temporary(struct relay_client *c, unsigned shown)
{
	struct relay *r = c->relay;
	const struct relay_client *other;
	AUTO(buf) struct buf open = {0}, sql = {0};
	DL_FOREACH (r->clients, other) {
		if (other->temporary.is_used && (other != c || shown != 0))
			buf_addf(&open, ",%u", other->transaction.connection);
	}
	temp_tables_add_switch(&sql, shown, c->transaction.connection, buf_str(&open));
	server_catch_up(r);
	server_run(r, buf_str(&sql));
}

void context_drop_temporary(struct relay_client *c)
{
	show_temporary(c, 0);
}

/* DISCARD SEQUENCES also drops the caches of the sequences, which wastes their numbers.  So if
 * there are caches, another connection's values stay until a program calls currval or lastval. */
static bool must_forget_sequences(const struct relay_client *c, const struct effects *e)
{
	const struct relay *r = c->relay;
	const struct sequences *s = &r->sequences;
	bool is_foreign = s->connection != 0 && s->connection != c->transaction.connection;
	if ((e->flags & EFFECT_LASTVAL) != 0)
		return is_foreign || s->is_mixed;
	return is_foreign && (e->flags & EFFECT_WRITES) != 0 &&
		(s->is_asked || s->is_closed || !r->catalog.has_cached_sequences);
}

static void forget_sequences(struct relay *r)
{
	struct relay_client *c;
	server_catch_up(r);
	server_operation(r, OP_SEQUENCES, AUDIENCE_NOBODY);
	r->sequences = (struct sequences){.is_asked = r->sequences.is_asked};
	DL_FOREACH (r->clients, c) {
		c->has_lost_sequences = c->has_sequences;
	}
}

static void release_stray_locks(struct relay *r)
{
	if (!r->advisory.has_strays)
		return;
	server_catch_up(r);
	server_operation(r, OP_UNLOCK, AUDIENCE_NOBODY);
	r->advisory.has_strays = false;
}

void context_discard(struct relay_client *c)
{
	struct relay *r = c->relay;
	struct transaction *t = &c->transaction;
	r->settings.has_strays |= r->last_user == c;
	if (r->advisory.owner == c)
		r->advisory = (struct advisory){.has_strays = true};
	r->sequences.is_closed |= t->connection != 0 && r->sequences.connection == t->connection;
	temp_tables_done(&c->temporary);
	c->has_sequences = c->has_lost_sequences = false;
	c->doubts = DOUBTS_OPEN;
	/* The connection gets a new number, so it no longer owns its earlier objects. */
	t->connection = ++r->n_connections;
	settings_done(&t->settings);
	dict_copy(&t->settings.current, &c->startup);
	dict_copy(&t->settings.session, &c->startup);
}

/* ---- before a statement ---------------------------------------------------------------------- */

static bool are_defaults_known(const struct relay *r, const struct effects *e)
{
	DICT_EACH (&e->settings, p) {
		if (p.name[0] != '\0' && dict_get(&r->settings.defaults, p.name) == NULL)
			return false;
	}
	return true;
}

bool context_is_ready(const struct relay_client *c, const struct effects *e)
{
	const struct relay *r = c->relay;
	const struct after_commit *a = &r->after_commit;
	return r->last_user == c && r->levels.shown == c->transaction.connection &&
		!r->levels.has_undone && a->obstacle == NULL && !has_actions(a) && !a->has_modes &&
		!r->advisory.has_strays && are_settings_ready(c) && are_defaults_known(r, e) &&
		c->doubts != DOUBTS_COMMITTED && !must_forget_sequences(c, e);
}

void context_prepare(struct relay_client *c, const struct effects *e)
{
	struct relay *r = c->relay;
	struct relay_client *last = r->last_user;
	if (c->doubts == DOUBTS_COMMITTED)
		fail_message(r, unknown_scope);
	if (last != NULL && last != c && last->doubts == DOUBTS_OPEN &&
		!dict_is_empty(&last->transaction.settings.doubts))
		last->doubts = DOUBTS_OVERWRITTEN;
	if (last != NULL && last != c && has_unknown(&last->transaction.settings)) {
		fail_message(r,
			"the program uses several connections, and changes a setting whose name is "
			"computed: write the name as a constant, or use one connection");
		/* The session outlives the refusal, and the value must not become its default. */
		r->settings.has_strays = true;
	}
	if (has_strays(r) && has_unknown(&c->transaction.settings))
		fail_message(r,
			"the program has settings whose name is computed, of which some must end "
			"and others stay: write the names as constants");
	finish_commits(r);
	release_stray_locks(r);
	if (r->has_temporary && r->levels.shown != c->transaction.connection)
		show_temporary(c, r->levels.shown);
	r->levels.shown = c->transaction.connection;
	if (!are_settings_ready(c))
		apply_settings(c);
	r->settings.is_known = true;
	r->levels.has_undone = false;
	if (must_forget_sequences(c, e))
		forget_sequences(r);
	r->last_user = c;
	DICT_EACH (&e->settings, p) {
		inspect_default(r, p.name);
	}
}

/* ---- the worker's transactions --------------------------------------------------------------- */

/* After a real commit, the server can tell which settings of unknown scope still hold. */
static void settle_doubts(struct relay *r)
{
	struct dict *doubts =
		r->last_user != NULL ? &r->last_user->transaction.settings.doubts : NULL;
	if (doubts != NULL && r->last_user->doubts == DOUBTS_OPEN &&
		r->last_user->transaction.n_savepoints == 0)
		dict_copy(&r->inspect.due.settings, doubts);
}

void context_end_transaction(struct relay *r, enum previous previous)
{
	struct server_settings *s = &r->settings;
	struct after_commit *a = &r->after_commit;
	if (previous == PREVIOUS_ROLLED_BACK) {
		r->levels.shown = r->shown_before;
		r->sequences.connection = SEQUENCES_OF_WORKER;
		s->has_strays |= s->has_reset;
		if (r->inspect.has_created || r->report.state != RELAY_RUNS)
			r->inspect.stamp_due_ms = 0;
		effects_done(&r->inspect.due);
		r->inspect.are_tables_due = false;
	}
	s->is_known = s->is_known && !s->has_locals && previous != PREVIOUS_ROLLED_BACK;
	r->shown_before = r->levels.shown;
	r->advisory.is_pinned = s->has_reset = false;
	r->n_transactions = 0;
	r->lock_table = (struct lock_table){0};
	r->deferred.is_due = false;
	tables_used_done(&r->inspect.counts);
	if (previous == PREVIOUS_KEPT)
		return;
	if (previous == PREVIOUS_COMMITTED)
		settle_doubts(r);
	note_computed_cursors(r);
	temp_tables_forget_actions(&a->tables);
	*a = (struct after_commit){0};
	r->levels.has_stray_modes = false;
	s->has_locals = s->has_stray_locals = r->inspect.has_created = false;
}

static void forget_settings(struct server_settings *s)
{
	dict_done(&s->defaults);
	dict_done(&s->applied);
	*s = (struct server_settings){.reported = s->reported};
}

void context_forget(struct relay *r)
{
	forget_settings(&r->settings);
	temp_tables_forget_actions(&r->after_commit.tables);
	r->after_commit.obstacle = NULL;
	r->has_temporary = false;
	r->sequences = (struct sequences){.connection = SEQUENCES_OF_WORKER,
		.is_closed = true,
		.is_asked = r->sequences.is_asked};
}

void context_take(struct relay *r)
{
	if (r->sequences.connection == SEQUENCES_OF_WORKER && r->sequences.is_closed)
		forget_sequences(r);
}

void context_give_back(struct relay *r)
{
	release_stray_locks(r);
	restore_libpq_settings(r);
}

void context_done(struct relay *r)
{
	context_forget(r);
	dict_done(&r->settings.reported);
}
