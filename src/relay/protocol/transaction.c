/* SPDX-License-Identifier: MIT */
#include "relay/protocol/protocol.h"
#include "base/fd.h"

static void warn(struct relay_client *c, const char *sqlstate, const char *text)
{
	wire_error(&c->out.buf, 'N', "WARNING", sqlstate, text, NULL);
}

/* ---- statements that fail -------------------------------------------------------------------- */

bool transaction_bars(const struct relay_client *c, const struct verb *v)
{
	return !v->is_exit && c->transaction.state == 'E';
}

bool transaction_refuse(struct relay_client *c)
{
	return answer_refuse(c, "25P02",
		"current transaction is aborted, commands ignored until end of transaction block");
}

static bool run_unavailable(struct relay_client *c, const struct verb *v)
{
	return answer_refuse(c, v->refusal->sqlstate, "%s%s", v->refusal->text, c->relay->remedy);
}

/* ---- transactions ---------------------------------------------------------------------------- */

/* Beside another transaction the server has been asked which tables this one has written. */
bool transaction_needs_check(const struct relay_client *c)
{
	const struct relay *r = c->relay;
	const struct deeds *deeds = &c->transaction.deeds;
	bool may_have_deferred = r->catalog.has_deferred && (deeds->effects & EFFECT_WRITES) != 0 &&
		(deeds->may_have_deferred || deeds->is_unseen || !is_overlapping(c));
	return r->levels.may_write && !c->is_checked &&
		(may_have_deferred || (deeds->effects & EFFECT_CONSTRAINTS) != 0);
}

/* This also runs those of other connections.  A foreign key comes to no harm by that, unless it
 * fails. */
void transaction_check(struct relay_client *c)
{
	struct relay *r = c->relay;
	const struct relay_client *other;
	AUTO(effects) struct effects triggers = {0};
	DL_FOREACH (r->clients, other) {
		if (other != c && other->transaction.deeds.may_have_deferred &&
			r->catalog.has_deferred_triggers)
			fail_message(r,
				"a connection committed while the open transaction of another one "
				"may have had deferred triggers to run: end that transaction "
				"first");
	}
	if (c->transaction.deeds.is_outdated && c->transaction.deeds.may_have_deferred)
		fail_message(r,
			"a connection committed while another one had a transaction of REPEATABLE "
			"READ or SERIALIZABLE open, whose deferred checks would see that: end that "
			"transaction first");
	call_graph_resolve_commit(&r->call_graph, &triggers);
	if (deferred_may_chain(c))
		deferred_watch(c, &triggers);
	server_operation(r, OP_IMMEDIATE, AUDIENCE_COMMIT);
	server_sync(r);
	inspect_expect(r, &triggers);
	c->is_checked = true;
}

bool transaction_commit(struct relay_client *c)
{
	struct relay *r = c->relay;
	bool needs_check = transaction_needs_check(c);
	if ((needs_check || (c->transaction.has_levels && r->last_user != c)) &&
		!turns_admit(c, NULL, NULL))
		return false;
	if (needs_check)
		transaction_check(c);
	if (!server_has_answered(r))
		return false;
	if (c->is_checked)
		r->after_commit.has_modes = r->after_commit.has_set_modes = true;
	context_commit(c);
	levels_commit(&r->levels, &c->transaction);
	return true;
}

static void set_modes(struct relay_client *c, const struct verb *v)
{
	struct transaction *t = &c->transaction;
	if (v->has_isolation)
		t->isolation = v->isolation;
	if (v->access == ACCESS_READ_ONLY && t->has_levels && !t->is_read_only)
		levels_later(&c->relay->levels, OP_READ_ONLY);
	if (v->access != ACCESS_DEFAULT)
		t->is_read_only = v->access == ACCESS_READ_ONLY;
}

static bool run_begin(struct relay_client *c, const struct verb *v)
{
	if (c->transaction.state == 'T')
		warn(c, "25001", "there is already a transaction in progress");
	c->transaction.state = 'T';
	set_modes(c, v);
	return answer_done(c, v->tag);
}

/* The server never gets these: see settings_is_guard. */
static bool run_set_default(struct relay_client *c, const struct verb *v)
{
	static const char *const levels[] = {"read committed", "repeatable read", "serializable"};
	static const char read_only[] = "default_transaction_read_only";
	static const char isolation[] = "default_transaction_isolation";
	struct settings *s = &c->transaction.settings;
	levels_begin(&c->transaction);
	if (v->is_reset)
		settings_set(s, read_only, dict_get(&c->startup, read_only), v->is_local);
	else if (v->access != ACCESS_DEFAULT)
		settings_set(
			s, read_only, v->access == ACCESS_READ_ONLY ? "on" : "off", v->is_local);
	if (v->has_isolation && dict_get(&c->relay->settings.defaults, isolation) == NULL)
		dict_add(&c->relay->settings.defaults, isolation, levels[c->relay->isolation]);
	if (v->has_isolation)
		settings_set(s, isolation, levels[v->isolation], v->is_local);
	return answer_done(c, v->tag);
}

static bool run_set_transaction(struct relay_client *c, const struct verb *v)
{
	const struct transaction *t = &c->transaction;
	if (v->is_default)
		return run_set_default(c, v);
	if (v->has_isolation && v->isolation != t->isolation && t->deeds.has_run)
		return answer_refuse(c, "25001",
			"SET TRANSACTION ISOLATION LEVEL must be called before any query");
	if (t->state == 'I' && c->task != TASK_QUERY)
		warn(c, "25P01", "SET TRANSACTION can only be used in transaction blocks");
	set_modes(c, v);
	return answer_done(c, v->tag);
}

static bool run_reset_all(struct relay_client *c, const struct verb *v)
{
	struct relay *r = c->relay;
	levels_begin(&c->transaction);
	settings_reset(&c->transaction.settings, &c->startup);
	r->settings.has_strays |= r->last_user == c;
	return answer_done(c, v->tag);
}

static bool end(struct relay_client *c, const struct verb *v, const char *tag)
{
	answer_end_transaction(c, v->has_chain);
	return answer_done(c, tag);
}

/* COMMIT and ROLLBACK. */
static bool run_end(struct relay_client *c, const struct verb *v)
{
	struct relay *r = c->relay;
	struct transaction *t = &c->transaction;
	bool is_commit = v->kind == SQL_VERB_COMMIT;
	if (t->state == 'I' && v->has_chain)
		return answer_refuse(
			c, "25P01", "%s AND CHAIN can only be used in transaction blocks", v->tag);
	bool is_good = is_commit && t->state != 'E';
	if (is_good && !transaction_commit(c))
		return false;
	if (t->state == 'I')
		warn(c, "25P01", "there is no transaction in progress");
	if (is_good)
		return end(c, v, "COMMIT");
	r->report.has_left_failed |= is_commit;
	levels_rollback(&r->levels, t);
	answer_after_rollback(c);
	return end(c, v, "ROLLBACK");
}

static bool run_savepoint(struct relay_client *c, const struct verb *v)
{
	struct levels *l = &c->relay->levels;
	struct transaction *t = &c->transaction;
	const char *what = v->kind == SQL_VERB_SAVEPOINT ? "SAVEPOINT"
		: v->kind == SQL_VERB_RELEASE            ? "RELEASE SAVEPOINT"
							 : "ROLLBACK TO SAVEPOINT";
	if (t->state == 'I')
		return answer_refuse(c, "25P01", "%s can only be used in transaction blocks", what);
	if (v->kind == SQL_VERB_SAVEPOINT && !levels_savepoint(l, t, v->name))
		return answer_refuse(c, "54000", "too many savepoints");
	if ((v->kind == SQL_VERB_RELEASE && !levels_release_to(l, t, v->name)) ||
		(v->kind == SQL_VERB_ROLLBACK_TO && !levels_rollback_to(l, t, v->name)))
		return answer_refuse(c, "3B001", "savepoint \"%s\" does not exist", v->name);
	if (v->kind == SQL_VERB_ROLLBACK_TO)
		answer_after_rollback(c);
	return answer_done(c, v->tag);
}

/* ---- names ----------------------------------------------------------------------------------- */

/* Removes the prepared statement of that name, or all.  False: there is none. */
static bool deallocate(struct relay_client *c, const char *name)
{
	struct name *statement, *next;
	bool is_found = false;
	HASH_ITER (hh, c->statements, statement, next) {
		if (name != NULL &&
			!bytes_equal(bytes_of(statement->own, statement->size), bytes_str(name)))
			continue;
		if (!statement->verb.is_ours && statement->size != 0)
			server_close_later(c->relay, 'S', statement->wire);
		names_remove(&c->statements, statement);
		is_found = true;
	}
	return is_found;
}

void transaction_discard_all(struct relay_client *c)
{
	(void)deallocate(c, NULL);
	answer_close_portals(c, false);
	context_discard(c);
	answer_end_transaction(c, false);
}

static bool run_deallocate(struct relay_client *c, const struct verb *v)
{
	bool is_all = v->name[0] == '\0';
	if (!deallocate(c, is_all ? NULL : v->name) && !is_all)
		return answer_refuse(
			c, "26000", "prepared statement \"%s\" does not exist", v->name);
	return answer_done(c, v->tag);
}

static bool run_discard_temp(struct relay_client *c, const struct verb *v)
{
	static const struct effects drops = {.flags = EFFECT_WRITES | EFFECT_CREATES};
	if (!c->temporary.is_used)
		return answer_done(c, v->tag);
	if (!turns_admit(c, &drops, NULL))
		return false;
	turns_note(c, &drops, true);
	levels_mark(&c->relay->levels, MARK_WROTE);
	context_drop_temporary(c);
	(void)inspect_settle(c);
	return answer_done(c, v->tag);
}

static bool run_discard(struct relay_client *c, const struct verb *v)
{
	if (v->drops_temporary)
		return run_discard_temp(c, v);
	if (c->transaction.state == 'T' || c->transaction.deeds.has_run)
		return answer_refuse(
			c, "25001", "DISCARD ALL cannot run inside a transaction block");
	levels_rollback(&c->relay->levels, &c->transaction);
	transaction_discard_all(c);
	return answer_done(c, v->tag);
}

/* CLOSE ALL, or the empty statement. */
static bool run_other(struct relay_client *c, const struct verb *v)
{
	if (v->uses_cursor) {
		answer_close_portals(c, false);
		return answer_done(c, v->tag);
	}
	wire_add(&c->out.buf, 'I', bytes_str(""));
	return true;
}

bool transaction_run(struct relay_client *c, const struct verb *v)
{
	static bool (*const run[])(struct relay_client *, const struct verb *) = {
		[SQL_VERB_OTHER] = run_other,
		[SQL_VERB_BEGIN] = run_begin,
		[SQL_VERB_COMMIT] = run_end,
		[SQL_VERB_ROLLBACK] = run_end,
		[SQL_VERB_SAVEPOINT] = run_savepoint,
		[SQL_VERB_RELEASE] = run_savepoint,
		[SQL_VERB_ROLLBACK_TO] = run_savepoint,
		[SQL_VERB_SET_TRANSACTION] = run_set_transaction,
		[SQL_VERB_RESET] = run_reset_all,
		[SQL_VERB_PREPARE_TRANSACTION] = run_unavailable,
		[SQL_VERB_LISTEN] = run_unavailable,
		[SQL_VERB_PREPARE] = run_unavailable,
		[SQL_VERB_EXECUTE] = run_unavailable,
		[SQL_VERB_DEALLOCATE] = run_deallocate,
		[SQL_VERB_DISCARD] = run_discard,
	};
	/* These change the levels of the transaction, which must be on top for that. */
	bool needs_top = v->kind == SQL_VERB_SAVEPOINT || v->kind == SQL_VERB_RELEASE ||
		v->access == ACCESS_READ_ONLY;
	if (!inspect_settle(c) ||
		(needs_top && c->transaction.has_levels && c->relay->last_user != c &&
			(!turns_admit(c, NULL, NULL) || !server_has_answered(c->relay))))
		return false;
	if (v->kind == SQL_VERB_DEALLOCATE || v->uses_cursor || v->drops_temporary)
		turns_note_snapshot(c);
	return run[v->kind](c, v);
}
