/* SPDX-License-Identifier: MIT */
/* Tests the port on which programs reach their transaction. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

static struct world w;
static struct daemon d;

static void run(const char *const *ids, int n)
{
	AUTO(free) char *text = xasprintf(
		"    retry: {immediate: 0, delays: []}\n    unprotected: fail\n"
		"    options: {command: [/usr/bin/python3, %s/harness/handlers/by_port.py]}\n",
		environment("INBOXD_TEST_SOURCES"));
	world_begin(&w, "loopback");
	config_handler(&w, "exec", text);
	for (int i = 0; i < n; i++)
		publish_text(&w, ids[i], "x");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) + parked(&w, NULL) >= n, 90);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(key || detail, '') FROM parked_view"), "");
}

START_TEST(only_the_password_lets_in_and_strangers_keep_nobody_out)
{
	run(ARGS("plain", "tls", "wrong", "crowd", "large", "cancel"), 6);
	ck_assert_str_eq(effects_in_order(&w), "plain tls wrong crowd large cancel");
	world_end(&w);
}
END_TEST

START_TEST(each_start_has_a_new_password)
{
	run(ARGS("password1", "password2"), 2);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(DISTINCT substring(key, ' [0-9a-f]{32}$')) FROM effect"),
		2);
	world_end(&w);
}
END_TEST

START_TEST(without_tcp_the_url_names_the_unix_socket)
{
	world_begin(&w, "loopback");
	config_handler(&w, "exec",
		"    options:\n      tcp: false\n      command: [/bin/sh, -c, 'psql "
		"\"$DATABASE_URL\" -c "
		"\"INSERT INTO effect (key) VALUES (\\$\\$$DATABASE_URL "
		"$JDBC_DATABASE_URL\\$\\$)\"']\n");
	publish_text(&w, "a", "x");
	daemon_start_main(&w, &d);
	all_once(&w, 1);
	ck_assert_ptr_nonnull(strstr(effects_in_order(&w), "postgresql:///"));
	ck_assert_ptr_null(strstr(effects_in_order(&w), "jdbc"));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/loopback",
	only_the_password_lets_in_and_strangers_keep_nobody_out, each_start_has_a_new_password,
	without_tcp_the_url_names_the_unix_socket)
