/* SPDX-License-Identifier: MIT */
/* Switches a session between the user's settings and those of inboxd.
 *
 * A shared session gets inboxd's settings in each transaction, and any other one for good.  A
 * direct session for handlers has them as startup options, so that RESET restores them.  But an
 * option hides what the user has set for the server, the database or the role.  If a handler needs
 * the user's value, inboxd reads it in the session, and sets its own value again after each RESET
 * ALL. */
#include "db/internal.h"

#include "base/fd.h"

#include <stdio.h>

#define READ_ONLY "default_transaction_read_only"

static bool has_user_forms(struct db_limits limits)
{
	return limits.has_user_forms || limits.is_for_programs;
}

static struct db_times times_of(uint32_t statement_ms)
{
	return (struct db_times){statement_ms, statement_ms / 2};
}

static bool times_equal(struct db_times a, struct db_times b)
{
	return a.statement_ms == b.statement_ms && a.lock_ms == b.lock_ms;
}

static uint32_t shorter(uint32_t a_ms, uint32_t b_ms)
{
	return a_ms == 0 || (b_ms != 0 && b_ms < a_ms) ? b_ms : a_ms;
}

/* ---- ours ------------------------------------------------------------------------------------ */

struct setting {
	const char *name;
	const char *value; /* If the value is NULL, the user's setting stays. */
	bool is_hiding;    /* A startup option would hide a user's value that handlers need. */
};

/* Calls `take` for each setting of inboxd.  With these settings only inboxd's transactions can
 * write, the server notices a lost client, and values have the same format everywhere. */
static void each_setting(struct db_limits limits, struct db_times times,
	void (*take)(void *arg, const struct setting *s), void *arg)
{
	char statement_ms[16], lock_ms[16], idle_ms[16];
	bool has_forms = !has_user_forms(limits), is_lent = db_is_for_handlers(limits);
	const char *dates = is_lent ? "ISO" : "ISO,YMD"; /* "ISO" keeps the user's field order. */
	const struct setting settings[] = {
		{"client_min_messages", limits.is_for_programs ? NULL : "warning"},
		{"datestyle", has_forms ? dates : NULL, is_lent},
		{"intervalstyle", has_forms ? "postgres" : NULL},
		{"bytea_output", has_forms ? "hex" : NULL},
		{"extra_float_digits", has_forms ? "1" : NULL},
		{READ_ONLY, "on"},
		{"standard_conforming_strings", "on"},
		{"array_nulls", limits.is_for_programs ? NULL : "on"},
		{DB_CLIENT_CHECK, limits.has_no_client_check ? NULL : "5s"},
		{"statement_timeout", statement_ms, is_lent},
		{"lock_timeout", lock_ms, is_lent},
		{"idle_in_transaction_session_timeout", idle_ms},
		{"inboxd.broker", limits.broker},
		{"search_path", is_lent ? NULL : DB_SAFE_PATH},
	};
	(void)snprintf(statement_ms, sizeof statement_ms, "%u", times.statement_ms);
	(void)snprintf(lock_ms, sizeof lock_ms, "%u", times.lock_ms);
	(void)snprintf(idle_ms, sizeof idle_ms, "%u", limits.idle_ms);
	for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++)
		if (settings[i].value != NULL)
			take(arg, &settings[i]);
}

static void add_option(void *out, const struct setting *s)
{
	if (!s->is_hiding)
		buf_addf(out, " -c %s=%s", s->name, s->value);
}

void db_add_options(struct buf *out, struct db_limits limits)
{
	each_setting(limits, times_of(limits.statement_ms), add_option, out);
	buf_add_str(out, " -c inboxd.options=sent");
}

static void add_call(void *out, const struct setting *s)
{
	if (strcmp(s->name, READ_ONLY) != 0) /* It would end before it could matter. */
		buf_addf(out, ", pg_catalog.set_config('%s', '%s', true)", s->name, s->value);
}

static void add_session_call(void *out, const struct setting *s)
{
	if (!s->is_hiding)
		buf_addf(out, ", pg_catalog.set_config('%s', '%s', false)", s->name, s->value);
}

static void add_times(struct buf *out, struct db_times times, const char *is_local)
{
	buf_addf(out,
		", pg_catalog.set_config('statement_timeout', '%u', %s)"
		", pg_catalog.set_config('lock_timeout', '%u', %s)",
		times.statement_ms, is_local, times.lock_ms, is_local);
}

static void add_dates(struct buf *out, const struct db_conn *c, const char *is_local)
{
	if (db_is_for_handlers(c->limits) && !has_user_forms(c->limits) && !c->user.has_iso_dates)
		buf_addf(out, ", pg_catalog.set_config('datestyle', 'ISO', %s)", is_local);
}

/* The mark "lost" makes the relay keep the settings, too. */
void db_add_restoring(struct buf *out, const struct db_conn *c, bool is_inside)
{
	const char *is_local = is_inside ? "true" : "false";
	const struct db_times times = is_inside ? c->handlers.times : c->session;
	buf_add(out, c->of_pooler.data, c->of_pooler.size);
	if (c->link.is_shared) {
		if (is_inside)
			each_setting(c->limits, times, add_call, out);
		return;
	}
	if (!c->link.has_options) {
		each_setting(c->limits, c->own.times, add_session_call, out);
		add_session_call(out, &(struct setting){"inboxd.options", "lost"});
	}
	add_times(out, times, is_local);
	add_dates(out, c, is_local);
}

static void make_setter(struct db_times times, struct db_setter *ret)
{
	ret->times = times;
	buf_add_str(&ret->set, DB_SET_BEGIN);
	add_times(&ret->set, times, "true");
	buf_add_str(&ret->set, DB_SET_END);
}

/* A pooler makes these settings with SET, and takes a reset of them for the client's wish. */
static void note_settings_of_pooler(struct db_conn *c)
{
	static const char *const names[] = {
		"application_name", "client_encoding", "TimeZone", "DateStyle"};
	for (size_t i = 0; c->link.is_pooled && i < sizeof names / sizeof names[0]; i++) {
		const char *value = PQparameterStatus(c->pg, names[i]);
		char *literal = value != NULL ? PQescapeLiteral(c->pg, value, strlen(value)) : NULL;
		if (literal != NULL)
			buf_addf(&c->of_pooler, ", pg_catalog.set_config('%s', %s, false)",
				names[i], literal);
		PQfreemem(literal);
	}
}

void db_queue_unlimited(struct db_conn *c)
{
	db_queue_as(c, AWAIT_QUERY, "BEGIN");
	db_queue_as(c, AWAIT_QUERY, "SET LOCAL statement_timeout = 0");
}

/* In a shared session, this only tries the settings. */
static enum rc make_settings(struct db_conn *c, struct err *err)
{
	AUTO(buf) struct buf for_session = {0};
	struct err ignored;
	buf_clear(&c->settings);
	buf_add_str(&c->settings, DB_SET_BEGIN);
	each_setting(c->limits, c->own.times, add_call, &c->settings);
	/* Another client may have left a role. */
	buf_add_str(&c->settings, ", pg_catalog.set_config('role', NULL, true)");
	buf_addf(&c->settings, ", pg_catalog.pg_advisory_xact_lock_shared(%s)", c->gates.mark_key);
	buf_add_str(&c->settings, DB_SET_END);
	buf_add_str(&for_session, DB_SET_BEGIN);
	db_add_restoring(&for_session, c, false);
	buf_add_str(&for_session, DB_SET_END);

	db_queue_unlimited(c);
	db_queue_as(c, AWAIT_QUERY, buf_str(c->link.is_shared ? &c->settings : &for_session));
	if (db_exec(c, "COMMIT", 0, NULL, false, NULL, err) == RC_OK)
		return RC_OK;
	(void)!db_exec(c, "ROLLBACK", 0, NULL, false, NULL, &ignored);
	return err->rc;
}

/* ---- the user's ------------------------------------------------------------------------------ */

/* Parses the level at the start of text.  PostgreSQL runs READ UNCOMMITTED as READ COMMITTED. */
static enum db_isolation isolation_of(const char *text)
{
	if (strncasecmp(text, "serializable", strlen("serializable")) == 0)
		return DB_SERIALIZABLE;
	return strncasecmp(text, "repeatable", strlen("repeatable")) == 0 ? DB_REPEATABLE_READ
									  : DB_READ_COMMITTED;
}

/* A pooler may drop the options of the conninfo. */
static void read_given_isolation(const char *options, enum db_isolation *level)
{
	static const char name[] = "default_transaction_isolation=";
	AUTO(free) char *text = xstrdup(options);
	for (char *dash = text; (dash = strchr(dash, '-')) != NULL;)
		*dash = '_';
	for (const char *at = text; (at = strcasestr(at, name)) != NULL;) {
		at += strlen(name);
		*level = isolation_of(at);
	}
}

/* Parses a duration in the format of SHOW. */
static uint32_t ms_of(const char *text)
{
	static const struct {
		const char *name;
		uint32_t ms;
	} units[] = {{"s", 1000}, {"min", 60000}, {"h", 3600000}, {"d", 86400000}};
	char *unit;
	uint32_t number = (uint32_t)strtoul(text, &unit, 10);
	for (size_t i = 0; i < sizeof units / sizeof units[0]; i++)
		if (strcmp(unit, units[i].name) == 0)
			return number * units[i].ms;
	return number;
}

/* The user's statement_timeout still applies here, and SHOW is quicker than any query. */
static enum rc read_user(struct db_conn *c, struct err *err)
{
	enum { ISOLATION, STATEMENT, LOCK, DEADLOCK, DATES, N };
	static const char *const show[N] = {"SHOW default_transaction_isolation",
		"SHOW statement_timeout", "SHOW lock_timeout", "SHOW deadlock_timeout",
		"SHOW datestyle"};
	struct db_result *shown[N] = {NULL};
	if (c->link.is_shared) { /* Another client may have left other values. */
		db_queue_as(c, AWAIT_QUERY, "BEGIN");
		db_queue_as(c, AWAIT_QUERY, "RESET ALL");
	}
	for (size_t i = 0; i < N; i++)
		db_queue(c, show[i], 0, NULL, false, &shown[i]);
	if (c->link.is_shared)
		db_queue_as(c, AWAIT_QUERY, "ROLLBACK");
	enum rc rc = db_run(c, err);
	if (rc == RC_OK)
		c->user = (struct db_user){
			.isolation = isolation_of(db_result_text(shown[ISOLATION], 0, 0)),
			.times = {ms_of(db_result_text(shown[STATEMENT], 0, 0)),
				ms_of(db_result_text(shown[LOCK], 0, 0))},
			.deadlock_ms = ms_of(db_result_text(shown[DEADLOCK], 0, 0)),
			.has_iso_dates =
				strncmp(db_result_text(shown[DATES], 0, 0), "ISO", 3) == 0};
	for (size_t i = 0; i < N; i++)
		db_result_free(shown[i]);
	return rc == RC_OK ? rc : err_ctx(err, "reading the settings");
}

static enum rc read_forms(struct db_conn *c, struct err *err)
{
	static const char sql[] = DB_QUALIFIED "SELECT WHERE pg_catalog.concat_ws(' ', "
					       "pg_catalog.current_setting('intervalstyle'), "
					       "pg_catalog.current_setting('bytea_output'), "
					       "pg_catalog.current_setting('extra_float_digits')) "
					       "OPERATOR(pg_catalog.=) 'postgres hex 1'";
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, sql, 0, NULL, false, &res, err) != RC_OK)
		return err_ctx(err, "reading the settings");
	c->user.has_other_forms = !c->user.has_iso_dates || db_result_rows(res) == 0;
	return RC_OK;
}

bool db_is_check(const struct db_conn *c)
{
	return c->limits.is_check;
}

bool db_has_other_forms(const struct db_conn *c)
{
	return c->user.has_other_forms;
}

void db_queue_plain_forms(struct db_conn *c)
{
	static const char sql[] =
		DB_SET_BEGIN ", pg_catalog.set_config('datestyle', 'ISO', true)"
			     ", pg_catalog.set_config('intervalstyle', 'postgres', true)"
			     ", pg_catalog.set_config('bytea_output', 'hex', true)"
			     ", pg_catalog.set_config('extra_float_digits', '1', true)" DB_SET_END;
	db_queue_as(c, AWAIT_QUERY, sql);
}

enum rc db_settings_begin(struct db_conn *c, struct err *err)
{
	const struct db_times own = times_of(c->limits.statement_ms);
	if (db_is_for_handlers(c->limits) && read_user(c, err) != RC_OK)
		return err->rc;
	read_given_isolation(c->given_options, &c->user.isolation);
	db_note_time_settings(c);
	make_setter(own, &c->own);
	make_setter(db_is_for_handlers(c->limits) ? c->user.times : own, &c->handlers);
	/* Programs also use the session between transactions. */
	c->session = c->limits.is_for_programs ? c->handlers.times : c->own.times;
	if (c->limits.is_bare)
		return RC_OK;
	note_settings_of_pooler(c);
	enum rc rc = make_settings(c, err);
	/* Some systems have no DB_CLIENT_CHECK. */
	if (rc != RC_OK && db_error_cause(err->sqlstate) == DB_CAUSE_INVALID_SETTING) {
		c->limits.has_no_client_check = true;
		rc = make_settings(c, err);
	}
	if (!c->link.is_shared && !db_is_for_handlers(c->limits))
		c->context = CONTEXT_ALWAYS_OURS;
	return rc == RC_OK && c->limits.has_both_forms ? read_forms(c, err) : rc;
}

void db_settings_done(struct db_conn *c)
{
	buf_done(&c->own.set);
	buf_done(&c->handlers.set);
	buf_done(&c->settings);
	buf_done(&c->of_pooler);
}

enum db_isolation db_default_isolation(const struct db_conn *c)
{
	return c->user.isolation;
}

uint32_t db_harmless_wait_ms(const struct db_conn *c)
{
	return shorter(c->user.deadlock_ms, c->user.times.lock_ms);
}

/* ---- from one to the other ------------------------------------------------------------------- */

static void queue_times(struct db_conn *c, struct db_setter *to)
{
	if (!times_equal(c->times, to->times))
		db_queue_as(c, AWAIT_QUERY, buf_str(&to->set));
	c->times = to->times;
}

void db_queue_own_limits(struct db_conn *c)
{
	if (db_is_inside(c))
		queue_times(c, &c->own);
	else if (c->link.is_shared)
		db_queue_as(c, AWAIT_QUERY, buf_str(&c->settings));
	else if (c->left.has_limits || !times_equal(c->session, c->own.times))
		db_queue_as(c, AWAIT_QUERY, buf_str(&c->own.set));
}

void db_queue_own_settings(struct db_conn *c)
{
	static const char save[] =
		"SELECT pg_catalog.set_config('inboxd.' OPERATOR(pg_catalog.||) name, "
		"pg_catalog.current_setting(name), true) "
		"FROM pg_catalog.unnest(ARRAY['role', 'session_authorization', "
		"'statement_timeout', "
		"'lock_timeout']) name";
	c->times = c->own.times;
	if (c->link.is_shared) {
		db_queue_as(c, AWAIT_QUERY, buf_str(&c->settings));
		c->context = db_is_for_handlers(c->limits) ? CONTEXT_OF_USER : CONTEXT_TAKEN;
		return;
	}
	/* A program that keeps the session's state may have set limits or a role that our own
	 * statements cannot work with. */
	if (c->left.has_limits)
		db_queue_as(c, AWAIT_QUERY, save);
	/* In `inboxctl try`, the session still has the timeouts of the last message. */
	if (c->left.has_limits || c->trial != TRIAL_OFF || !times_equal(c->session, c->own.times))
		db_queue_as(c, AWAIT_QUERY, buf_str(&c->own.set));
	if (c->left.has_limits)
		db_queue_as(c, AWAIT_QUERY,
			DB_SET_BEGIN ", pg_catalog.set_config('session_authorization', NULL, true)"
				     ", pg_catalog.set_config('role', NULL, true)" DB_SET_END);
}

void db_queue_handler_limits(struct db_conn *c)
{
	static const char restore[] =
		"SELECT pg_catalog.set_config(name, "
		"pg_catalog.current_setting('inboxd.' OPERATOR(pg_catalog.||) name), true) "
		"FROM pg_catalog.unnest(ARRAY['statement_timeout', 'lock_timeout', "
		"'session_authorization', 'role']) name";
	db_hand_back(c);
	if (c->left.are_kept && c->left.has_limits)
		db_queue_as(c, AWAIT_QUERY, restore);
	else
		queue_times(c, &c->handlers);
}

void db_queue_suspend_lock_limit(struct db_conn *c)
{
	static const char sql[] =
		DB_SET_BEGIN ", pg_catalog.set_config('inboxd.lock_timeout', "
			     "pg_catalog.current_setting('lock_timeout'), true), "
			     "pg_catalog.set_config('lock_timeout', '0', true)" DB_SET_END;
	if (c->user.times.lock_ms != 0)
		db_queue_as(c, AWAIT_QUERY, sql);
}

void db_queue_resume_lock_limit(struct db_conn *c)
{
	static const char sql[] =
		DB_SET_BEGIN ", pg_catalog.set_config('lock_timeout', "
			     "pg_catalog.current_setting('inboxd.lock_timeout'), true)" DB_SET_END;
	if (c->user.times.lock_ms != 0)
		db_queue_as(c, AWAIT_QUERY, sql);
}

bool db_may_read_outside(const struct db_conn *c)
{
	return !c->link.is_shared && !c->left.has_limits && !db_is_inside(c) &&
		c->trial == TRIAL_OFF && c->user.isolation == DB_READ_COMMITTED;
}

/* ---- what we override ------------------------------------------------------------------------ */

struct comparison {
	struct db_conn *db;
	void (*found)(void *arg, const char *name, const char *theirs, const char *ours);
	void *arg;
	enum rc rc;
	struct err *err;
};

/* The server formats both the user's value and inboxd's value, so that they can be compared. */
static void compare(void *arg, const struct setting *s)
{
	static const char sql[] =
		"SELECT theirs, pg_catalog.set_config($1, $2, true) "
		"FROM pg_catalog.pg_settings s, pg_catalog.current_setting($1, true) theirs "
		"WHERE pg_catalog.lower(s.name) OPERATOR(pg_catalog.=) $1 AND "
		"s.source OPERATOR(pg_catalog.<>) 'default'";
	struct comparison *x = arg;
	AUTO(result) struct db_result *res = NULL;
	const struct db_value args[] = {{.data = s->name}, {.data = s->value}};
	/* A handler's transaction may write, whatever the default is. */
	if (x->rc != RC_OK || strcmp(s->name, READ_ONLY) == 0)
		return;
	x->rc = db_exec(x->db, sql, 2, args, false, &res, x->err);
	if (x->rc == RC_OK && db_result_rows(res) != 0 &&
		strcmp(db_result_text(res, 0, 0), db_result_text(res, 0, 1)) != 0 &&
		/* The gate keeps remote_apply in place of on. */
		(strcmp(db_result_text(res, 0, 0), "remote_apply") != 0 ||
			strcmp(s->value, "on") != 0))
		x->found(x->arg, s->name, db_result_text(res, 0, 0), db_result_text(res, 0, 1));
}

enum rc db_compare_settings(struct db_conn *bare, const struct config_database *database,
	struct db_limits limits,
	void (*found)(void *arg, const char *name, const char *theirs, const char *ours), void *arg,
	struct err *err)
{
	struct comparison x = {.db = bare, .found = found, .arg = arg, .rc = RC_OK, .err = err};
	each_setting(limits, bare->user.times, compare, &x);
	compare(&x, &(struct setting){"synchronous_commit", database->synchronous_commit});
	return x.rc;
}

bool db_is_for_trial(const struct db_conn *c)
{
	return c->limits.is_for_trial;
}
