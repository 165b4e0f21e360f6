/* SPDX-License-Identifier: MIT */
/* Tests servers and poolers that refuse or drop the settings of a session. */
#include "foreground.h"
#include "pooler.h"
#include "proxy.h"

#include "base/fd.h"

#include <sysexits.h>

static struct world w;
static struct daemon d;

/* ---- a server of another kind ---------------------------------------------------------------- */

/* A disguise is a proxy that passes everything on to the real server, and replaces texts by others
 * of the same length. */
struct disguise {
	const char *refusal; /* a login with options gets this error */
	struct bytes from[2], to[2];
};

#define TEXT(literal) bytes_of(literal, sizeof(literal) - 1)

static struct disguise current;

static void refuse(int client, const char *text)
{
	AUTO(buf) struct buf error = {0};
	buf_add_byte(&error, 'E');
	buf_add_u32(&error, (uint32_t)(4 + 7 + 7 + strlen(text) + 3));
	buf_addf(&error, "SFATAL%cC08P01%cM%s%c%c", 0, 0, text, 0, 0);
	(void)!fd_write_all(client, error.data, error.size);
}

static bool rewrite(int client, enum proxy_way way, uint8_t *data, size_t size)
{
	if (way == PROXY_TO_SERVER && current.refusal != NULL &&
		memmem(data, size, "\0options", 9) != NULL) {
		refuse(client, current.refusal);
		return false;
	}
	for (size_t i = 0; i < 2 && current.from[i].size != 0; i++)
		for (char *at;
			(at = memmem(data, size, current.from[i].data, current.from[i].size));)
			memcpy(at, current.to[i].data, current.to[i].size);
	return true;
}

/* Starts the proxy, which ends with the next call or with the test, and returns its port. */
static int disguise(int port, const struct disguise *how)
{
	static struct proxy *proxy;
	proxy_stop(proxy);
	current = *how;
	proxy = proxy_start(PROXY_BYTES, (uint16_t)port);
	proxy_filter(proxy, rewrite);
	return proxy_port(proxy);
}

static int server_port(void)
{
	return (int)strtol(environment("INBOXD_TEST_PGPORT"), NULL, 10);
}

/* `conninfo` is added to the connection string, and `database` to the options of the database. */
static void configure(int port, const char *conninfo, const char *database, const char *handler)
{
	AUTO(free) char *more = xasprintf("databases: {default: {conninfo: '%s port=%d "
					  "sslmode=disable gssencmode=disable %s', "
					  "schema: %s, %s}}\n",
		environment("INBOXD_TEST_CONNINFO"), port, conninfo, w.name, database);
	AUTO(free) char *effect = xasprintf("effect, options: {table: %s.effect}", w.name);
	config_write(&w, "inboxd", more, "  main: {queue: %s, handler: %s}\n", w.queue,
		handler != NULL ? handler : effect);
}

static int check(void)
{
	return run_inboxd(&w, "inboxd", ARGS("--check", "--connect"));
}

#define POOLED "prepared_statements: false"

START_TEST(a_proxy_that_refuses_options_needs_no_setting)
{
	world_begin(&w, "refusals");
	const int port = disguise(server_port(), &(struct disguise){"no such thing here"});
	for (int is_set = 0; is_set <= 1; is_set++) {
		configure(port, "", is_set ? POOLED : "", NULL);
		ck_assert_msg(check() == EX_OK, "%s", said);
		HAS_SAID(is_set ? "through a proxy" : "through a pooler");
	}
	world_end(&w);
}
END_TEST

START_TEST(an_old_server_is_told_which_version_is_needed)
{
	world_begin(&w, "old");
	AUTO(buf) struct buf version = {0};
	buf_addf(&version, "server_version%c%.2s", 0, sql_text(&w, "SHOW server_version"));
	const struct disguise old = {.from = {buf_bytes(&version), TEXT("check_interval=5")},
		.to = {TEXT("server_version\00013"), TEXT("check_interval_=")}};
	const int port = disguise(server_port(), &old);
	for (int is_pooled = 0; is_pooled <= 1; is_pooled++) {
		configure(port, "", is_pooled ? POOLED : "", NULL);
		ck_assert_int_eq(check(), EX_CONFIG);
		HAS_SAID("the server is PostgreSQL 13");
		ck_assert_int_ne(inboxctl(&w, "inboxd", ARGS("migrate")), EX_OK);
		HAS_SAID(", and 14 or later is needed");
	}
	world_end(&w);
}
END_TEST

START_TEST(a_server_that_cannot_check_its_clients_is_used_without_that)
{
	const struct disguise windows = {.from = {TEXT("interval=5s"), TEXT("interval', '5s")},
		.to = {TEXT("interval=5x"), TEXT("interval', '5x")}};
	world_begin(&w, "unchecked");
	sql(&w, "ALTER ROLE inboxd SET default_transaction_read_only = on");
	struct pooler pooler = pooler_start(&w, "session");
	for (int way = 0; way < 3; way++) {
		configure(disguise(way == 2 ? pooler.port : server_port(), &windows), "",
			(const char *[]){"", POOLED, "pool_mode: session"}[way], NULL);
		ck_assert_msg(check() == EX_OK, "%s", said);
		daemon_start(&w, "inboxd", &d);
		publish_many(&w, w.queue, "m", way + 1);
		all_once(&w, way + 1);
		ck_assert_int_eq(daemon_stop(&d), 0);
	}
	pooler_stop(&pooler);
	world_end(&w);
}
END_TEST

/* ---- a pooler in session mode ---------------------------------------------------------------- */

/* Returns the distinct settings under which five messages write. */
static char *settings_at(int port, const char *handler)
{
	sql(&w, "DELETE FROM effect; DELETE FROM inbox");
	configure(port, "",
		port == server_port() ? "outbox: true" : "outbox: true, pool_mode: session",
		handler);
	publish_many(&w, w.queue, "m", 5);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(effects(&w) == 5, 60);
	ck_assert_int_eq(daemon_stop(&d), 0);
	return xstrdup(sql_text(&w, "SELECT string_agg(DISTINCT settings, ' / ') FROM effect"));
}

START_TEST(behind_a_pooler_in_session_mode_a_handler_has_the_same_settings)
{
	static const char *const handlers[] = {
		"sql, options: {statement: 'INSERT INTO effect (key) SELECT $1', "
		"parameters: [message_id]}",
		/* The second connection gets a session whose settings were reset. */
		"exec, commit: at_end, options: {command: [/bin/sh, -ec, 'psql -Xqc \"$0\"; psql "
		"-Xqc \"$1\"', "
		"'SELECT unknown_setting()', 'INSERT INTO effect (key) VALUES (random())']}"};
	world_begin(&w, "same");
	sql(&w,
		"ALTER ROLE inboxd SET default_transaction_read_only = on; "
		"ALTER ROLE inboxd SET search_path = %s; "
		"ALTER ROLE inboxd SET intervalstyle = iso_8601; "
		"CREATE FUNCTION unknown_setting() RETURNS text LANGUAGE sql AS "
		"$$SELECT set_config('work' || '_mem', '5MB', false)$$; "
		"CREATE FUNCTION settings() RETURNS text LANGUAGE sql AS $$"
		"SELECT string_agg(name || '=' || setting, ' ' ORDER BY name) || "
		"coalesce(current_setting('inboxd.broker', true), '') FROM pg_settings "
		"WHERE name ~ "
		"'^(client_|idle_in|interval|bytea|extra|work|statement|default_tr)'$$; "
		"ALTER TABLE effect ADD settings text DEFAULT settings()",
		w.name);
	struct pooler pooler = pooler_start(&w, "session");
	for (size_t i = 0; i < sizeof handlers / sizeof handlers[0]; i++) {
		AUTO(free) char *direct = settings_at(server_port(), handlers[i]);
		AUTO(free) char *pooled = settings_at(pooler.port, handlers[i]);
		ck_assert_ptr_nonnull(strstr(direct, "client_connection_check_interval=5000"));
		ck_assert_str_eq(pooled, direct);
	}
	for (int is_pooled = 0; is_pooled <= 1; is_pooled++) {
		configure(is_pooled ? pooler.port : server_port(), "options=-cwork_mem=5MB", "",
			NULL);
		ck_assert_int_eq(check(), EX_OK);
		ck_assert_int_eq(strstr(said, "a pooler drops the options") != NULL, is_pooled);
	}
	pooler_stop(&pooler);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/logins", a_proxy_that_refuses_options_needs_no_setting,
	an_old_server_is_told_which_version_is_needed,
	a_server_that_cannot_check_its_clients_is_used_without_that,
	behind_a_pooler_in_session_mode_a_handler_has_the_same_settings)
