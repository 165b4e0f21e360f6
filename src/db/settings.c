/* SPDX-License-Identifier: MIT */
/* Switches a session between the user's settings and those of inboxd.
 *
 * inboxd sends its settings as startup options, so that RESET restores them.  But an option hides
 * what the user has set for the server, the database or the role.  If a handler needs the user's
 * value, inboxd reads it in the session, and sets its own value again after each RESET ALL. */
#include "db/internal.h"

#include "base/fd.h"

#include <stdio.h>

static bool is_for_handlers(struct db_limits limits)
{
	return limits.is_for_handlers || limits.is_for_programs;
}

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
	bool has_forms = !has_user_forms(limits), is_lent = is_for_handlers(limits);
	const char *dates = is_lent ? "ISO" : "ISO,YMD"; /* "ISO" keeps the user's field order. */
	const struct setting settings[] = {
		{"client_min_messages", limits.is_for_programs ? NULL : "warning"},
		{"datestyle", has_forms ? dates : NULL, is_lent},
		{"intervalstyle", has_forms ? "postgres" : NULL},
		{"bytea_output", has_forms ? "hex" : NULL},
		{"extra_float_digits", has_forms ? "1" : NULL},
		{"default_transaction_read_only", "on"},
		{"standard_conforming_strings", "on"},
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
	if (limits.is_bare)
		return;
	each_setting(limits, times_of(limits.statement_ms), add_option, out);
	buf_add_str(out, " -c inboxd.options=sent");
}

/* SET_BEGIN and SET_END wrap calls of set_config in a statement that returns no rows. */
#define SET_BEGIN "SELECT WHERE pg_catalog.concat(''"
#define SET_END ") IS NULL"
#define RESET_ROLE                                                      \
	", pg_catalog.set_config('session_authorization', NULL, false)" \
	", pg_catalog.set_config('role', NULL, false)"

static void add_call(void *out, const struct setting *s)
{
	buf_addf(out, ", pg_catalog.set_config('%s', '%s', true)", s->name, s->value);
}

static void add_session_call(void *out, const struct setting *s)
{
	if (!s->is_hiding)
		buf_addf(out, ", pg_catalog.set_config('%s', '%s', false)", s->name, s->value);
}

/* Sets the options that a pooler has dropped.  The mark "lost" makes the relay keep them too. */
static void add_lost_options(struct buf *out, const struct db_conn *c)
{
	if (!c->has_lost_ours)
		return;
	each_setting(c->limits, c->own.times, add_session_call, out);
	add_session_call(out, &(struct setting){"inboxd.options", "lost"});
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
	if (is_for_handlers(c->limits) && !has_user_forms(c->limits) && !c->user.has_iso_dates)
		buf_addf(out, ", pg_catalog.set_config('datestyle', 'ISO', %s)", is_local);
}

static void make_setter(const struct db_conn *c, struct db_times times, struct db_setter *ret)
{
	ret->times = times;
	buf_add_str(&ret->set, SET_BEGIN);
	add_times(&ret->set, times, "true");
	buf_add_str(&ret->set, SET_END);
	buf_add_str(&ret->restore, SET_BEGIN RESET_ROLE);
	if (c->keep_statements) {
		add_lost_options(&ret->restore, c);
		add_times(&ret->restore, times, "true");
		add_dates(&ret->restore, c, "true");
	} else {
		each_setting(c->limits, times, add_call, &ret->restore);
	}
	buf_add_str(&ret->restore, SET_END);
}

static void make_statements(struct db_conn *c)
{
	const struct db_times own = times_of(c->limits.statement_ms);
	make_setter(c, own, &c->own);
	make_setter(c, is_for_handlers(c->limits) ? c->user.times : own, &c->handlers);

	buf_add_str(&c->settings, SET_BEGIN);
	each_setting(c->limits, c->own.times, add_call, &c->settings);
	buf_addf(&c->settings, ", pg_catalog.pg_advisory_xact_lock_shared(%s)", c->mark_key);
	buf_add_str(&c->settings, SET_END);

	/* Programs also use the session between transactions. */
	c->session = c->limits.is_for_programs ? c->handlers.times : c->own.times;
	buf_add_str(&c->restore, SET_BEGIN RESET_ROLE);
	if (c->keep_statements) { /* A transaction pooler would pass the settings to others. */
		add_lost_options(&c->restore, c);
		add_times(&c->restore, c->session, "false");
		add_dates(&c->restore, c, "false");
	}
	buf_add_str(&c->restore, SET_END);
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
	for (size_t i = 0; i < N; i++)
		db_queue(c, show[i], 0, NULL, false, &shown[i]);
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
		SET_BEGIN ", pg_catalog.set_config('datestyle', 'ISO', true)"
			  ", pg_catalog.set_config('intervalstyle', 'postgres', true)"
			  ", pg_catalog.set_config('bytea_output', 'hex', true)"
			  ", pg_catalog.set_config('extra_float_digits', '1', true)" SET_END;
	db_queue_as(c, AWAIT_QUERY, sql);
}

static enum rc note_lost_options(struct db_conn *c, const char *options, struct err *err)
{
	static const char sql[] =
		DB_QUALIFIED "SELECT pg_catalog.current_setting('inboxd.options', true)";
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, sql, 0, NULL, false, &res, err) != RC_OK)
		return err->rc;
	c->has_lost_ours = !bytes_equal(db_result_value(res, 0, 0), bytes_str("sent"));
	c->has_lost_theirs = c->has_lost_ours && options[0] != '\0';
	return RC_OK;
}

/* A pooler invents the process id that it sends at the login. */
static enum rc note_pooler(struct db_conn *c, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, "SELECT pg_catalog.pg_backend_pid()", 0, NULL, true, &res, err) != RC_OK)
		return err->rc;
	c->has_lost_theirs = db_result_int(res, 0, 0) != PQbackendPID(c->pg);
	return RC_OK;
}

/* Tests whether the server supports DB_CLIENT_CHECK.  A login through a pooler does not show
 * that. */
static enum rc try_client_check(struct db_conn *c, struct err *err)
{
	static const char sql[] = DB_QUALIFIED SET_BEGIN ", pg_catalog.set_config('" DB_CLIENT_CHECK
							 "', '5s', true)" SET_END;
	if (db_exec(c, sql, 0, NULL, false, NULL, err) == RC_OK)
		return RC_OK;
	c->limits.has_no_client_check = db_error_cause(err->sqlstate) == DB_CAUSE_INVALID_SETTING;
	return c->limits.has_no_client_check ? RC_OK : err->rc;
}

static enum rc restore_session(struct db_conn *c, struct err *err)
{
	db_queue_as(c, AWAIT_QUERY, buf_str(&c->restore));
	return db_run(c, err);
}

enum rc db_settings_begin(struct db_conn *c, const char *options, struct err *err)
{
	if (is_for_handlers(c->limits) && read_user(c, err) != RC_OK)
		return err->rc;
	read_given_isolation(options, &c->user.isolation);
	if (!c->keep_statements && !c->limits.is_bare && try_client_check(c, err) != RC_OK)
		return err->rc;
	make_statements(c);
	if (c->limits.is_bare)
		return RC_OK;
	/* c->restore runs first, because it replaces the user's statement_timeout. */
	if (is_for_handlers(c->limits) && restore_session(c, err) != RC_OK)
		return err->rc;
	if (c->limits.has_both_forms && read_forms(c, err) != RC_OK)
		return err->rc;
	if (c->keep_statements && note_lost_options(c, options, err) != RC_OK)
		return err->rc;
	if (!c->keep_statements && c->limits.is_check && options[0] != '\0' &&
		note_pooler(c, err) != RC_OK)
		return err->rc;
	c->has_safe_path = c->keep_statements && !is_for_handlers(c->limits);
	if (!c->has_lost_ours)
		return RC_OK;
	if (try_client_check(c, err) != RC_OK)
		return err->rc;
	db_settings_done(c);
	make_statements(c);
	return restore_session(c, err);
}

bool db_has_lost_options(const struct db_conn *c)
{
	return c->has_lost_theirs;
}

static void setter_done(struct db_setter *s)
{
	buf_done(&s->set);
	buf_done(&s->restore);
	buf_done(&s->clean);
}

void db_settings_done(struct db_conn *c)
{
	setter_done(&c->own);
	setter_done(&c->handlers);
	buf_done(&c->settings);
	buf_done(&c->restore);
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

static void queue_own_times_outside(struct db_conn *c, enum db_awaited kind)
{
	const struct db_times between = c->keep_statements ? c->session : c->user.times;
	if (c->has_changed_limits || !times_equal(between, c->own.times))
		db_queue_as(c, kind, buf_str(&c->own.set));
}

void db_queue_own_limits(struct db_conn *c)
{
	if (c->is_inside)
		queue_times(c, &c->own);
	else
		queue_own_times_outside(c, AWAIT_QUERY);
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
	if (!c->keep_statements) { /* A pooler may give each transaction another session. */
		db_queue_as(c, AWAIT_QUERY, buf_str(&c->settings));
		c->is_taken = !is_for_handlers(c->limits) && !c->limits.is_bare;
		return;
	}
	/* A program that keeps the session's state may have set limits or a role that our own
	 * statements cannot work with. */
	if (c->has_changed_limits)
		db_queue_as(c, AWAIT_QUERY, save);
	/* In `inboxctl try`, the session still has the timeouts of the last message. */
	if (c->has_changed_limits || c->trial != NULL || !times_equal(c->session, c->own.times))
		db_queue_as(c, AWAIT_QUERY, buf_str(&c->own.set));
	if (c->has_changed_limits)
		db_queue_as(c, AWAIT_QUERY,
			SET_BEGIN ", pg_catalog.set_config('session_authorization', NULL, true)"
				  ", pg_catalog.set_config('role', NULL, true)" SET_END);
}

void db_queue_handler_limits(struct db_conn *c)
{
	static const char restore[] =
		"SELECT pg_catalog.set_config(name, "
		"pg_catalog.current_setting('inboxd.' OPERATOR(pg_catalog.||) name), true) "
		"FROM pg_catalog.unnest(ARRAY['statement_timeout', 'lock_timeout', "
		"'session_authorization', 'role']) name";
	db_hand_back(c);
	if (c->keeps_state && c->has_changed_limits)
		db_queue_as(c, AWAIT_QUERY, restore);
	else
		queue_times(c, &c->handlers);
}

void db_queue_suspend_lock_limit(struct db_conn *c)
{
	static const char sql[] =
		SET_BEGIN ", pg_catalog.set_config('inboxd.lock_timeout', "
			  "pg_catalog.current_setting('lock_timeout'), true), "
			  "pg_catalog.set_config('lock_timeout', '0', true)" SET_END;
	if (c->user.times.lock_ms != 0)
		db_queue_as(c, AWAIT_QUERY, sql);
}

void db_queue_resume_lock_limit(struct db_conn *c)
{
	static const char sql[] =
		SET_BEGIN ", pg_catalog.set_config('lock_timeout', "
			  "pg_catalog.current_setting('inboxd.lock_timeout'), true)" SET_END;
	if (c->user.times.lock_ms != 0)
		db_queue_as(c, AWAIT_QUERY, sql);
}

void db_queue_reset_session(struct db_conn *c, enum db_awaited kind)
{
	db_queue_as(c, kind, "RESET ALL");
	db_queue_as(c, kind, buf_str(&c->restore));
	queue_own_times_outside(c, kind);
}

void db_queue_reset_for_handler(struct db_conn *c)
{
	db_queue_as(c, AWAIT_QUERY, "RESET ALL");
	db_queue_as(c, AWAIT_QUERY, buf_str(&c->handlers.restore));
	c->times = c->handlers.times;
}

void db_queue_clean_at_once(struct db_conn *c)
{
	struct db_setter *to = &c->handlers;
	if (to->clean.size == 0) /* PostgreSQL evaluates the arguments of concat in their order. */
		buf_addf(&to->clean, SET_BEGIN ", %s.reset_session($1)%s", buf_str(&c->schema),
			buf_str(&to->restore) + strlen(SET_BEGIN));
	db_queue_cleaning(c, buf_str(&to->clean));
	c->times = to->times;
}

bool db_may_read_outside(const struct db_conn *c)
{
	return c->keep_statements && !c->has_changed_limits && !c->is_inside && c->trial == NULL &&
		c->user.isolation == DB_READ_COMMITTED;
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
	if (x->rc != RC_OK || strcmp(s->name, "default_transaction_read_only") == 0)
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
