/* SPDX-License-Identifier: MIT */
/* Tests which effects the relay finds in SQL statements and functions. */
#include "relay/sql/sql.h"

#include "unit.h"

#define N(array) (sizeof(array) / sizeof((array)[0]))
#define DEFINES (EFFECT_DEFINES | EFFECT_WRITES)
#define CREATES (EFFECT_CREATES | EFFECT_WRITES)
#define RUNS_TEXT (EFFECT_RUNS_TEXT | EFFECT_WRITES | EFFECT_WRITES_ANY)

/* Formats a list as "name=letters …" in a static buffer, with the letters in a fixed order. */
static const char *text_of(const struct dict *list)
{
	static struct buf text;
	buf_clear(&text);
	DICT_EACH (list, p) {
		buf_addf(&text, "%s%s=", text.size != 0 ? " " : "", p.name);
		for (const char *letter = "lspdx!"; *letter != '\0'; letter++)
			buf_add(&text, letter, strchr(p.value, *letter) != NULL);
	}
	return buf_str(&text);
}

static const struct {
	const char *text;
	unsigned flags;
	const char *settings, *tables;
} cases[] = {
	{"SELECT 'SET a = 1; INSERT', \"set\" FROM t -- set_config('a', 'b', true)", 0, "", ""},
	{"UPDATE t SET local = 1", EFFECT_WRITES, "", ""},
	{"SELECT a, b, c, d, e, f, g, h, i, j FROM t FOR NO KEY UPDATE", EFFECT_LOCKS_ROWS, "", ""},
	{"WITH x AS (SELECT a, b, c, d, e, f FROM s), y AS (DELETE FROM t) SELECT 1", EFFECT_WRITES,
		"", ""},
	{"COPY t FROM STDIN", EFFECT_WRITES, "", ""},
	{"COPY (SELECT * FROM t) TO STDOUT", 0, "", ""},
	{"SELECT * INTO u FROM t", DEFINES | EFFECT_CREATES, "", ""},
	{"SET \"App\" . tenant TO 1", 0, "App.tenant=s!", ""},
	{"SET LOCAL TIME ZONE DEFAULT", 0, "timezone=ld!", ""},
	{"SET local.x = 1", 0, "local.x=s!", ""},
	{"SET SESSION AUTHORIZATION ann", 0, "session_authorization=s! role=s!", ""},
	{"RESET ROLE", 0, "role=sd!", ""},
	{"SET CONSTRAINTS ALL DEFERRED", EFFECT_CONSTRAINTS, "", ""},
	{"SELECT set_config('a.b'::text, f(1, 2), 'on'::boolean)", 0, "a.b=l!", ""},
	{"SELECT set_config('a.' || n, v, false) FROM t", 0, "=s!", ""},
	{"SELECT set_config('a.b', '', n > 0) FROM t", 0, "a.b=ls!", ""},
	{"SELECT set_config('inboxd.cause', '', true)", 0, "", ""},
	{"CREATE TEMP TABLE IF NOT EXISTS pg_temp.t (i int) ON COMMIT DELETE ROWS", CREATES, "",
		"t=d"},
	{"CREATE FUNCTION f() RETURNS void AS 'SET a.b = 1' LANGUAGE sql", DEFINES | EFFECT_CREATES,
		"", ""},
	{"DO 'BEGIN IF x THEN SET LOCAL a.b = ''c''; END IF; END'", 0, "a.b=l", ""},
	{"DO $a$ BEGIN EXECUTE format($b$SET LOCAL %I = 1$b$, n); END $a$", RUNS_TEXT, "=l", ""},
	{"DO $$ BEGIN EXECUTE format('SET %s a.b = 1', scope); END $$", RUNS_TEXT, "=ls", ""},
	{"DO $$ BEGIN EXECUTE 'UPDATE ' || t || ' SET ' || c; RAISE 'Set % failed', t; END $$",
		RUNS_TEXT, "", ""},
	{"DO $$ BEGIN EXECUTE 'CREATE TEMP TABLE t_' || n || ' () ON COMMIT DROP'; END $$",
		RUNS_TEXT | EFFECT_CREATES, "", "=px"},
};

START_TEST(a_text_is_read_whole)
{
	for (size_t i = 0; i < N(cases); i++) {
		struct effects e = {0};
		effects_of_statement(&e, bytes_str(cases[i].text), true);
		ck_assert_msg(e.flags == cases[i].flags, "%s: %#x", cases[i].text, e.flags);
		ck_assert_str_eq(text_of(&e.settings), cases[i].settings);
		ck_assert_str_eq(text_of(&e.tables), cases[i].tables);
		effects_done(&e);
	}
}
END_TEST

START_TEST(parameters_name_the_setting_and_its_scope)
{
	static const char bind[] = "\0\0\0\3\0\0\0\3a.b\xff\xff\xff\xff\0\0\0\1\1";
	struct effects own = {0}, bound = {0}, unbound = {0};
	effects_of_statement(&own, bytes_str("SELECT set_config($1, $2, $3::boolean)"), true);
	effects_add(&bound, &own, bytes_of(bind, sizeof bind - 1));
	ck_assert_str_eq(text_of(&bound.settings), "a.b=l!");
	effects_add(&unbound, &own, bytes_of(NULL, 0));
	ck_assert_str_eq(text_of(&unbound.settings), "=ls!");
	effects_done(&own);
	effects_done(&bound);
	effects_done(&unbound);
}
END_TEST

static const char *settings_of(struct call_graph *c, const char *statement)
{
	struct effects own = {0}, all = {0};
	effects_of_statement(&own, bytes_str(statement), true);
	call_graph_resolve(c, &own, bytes_of(NULL, 0), &all);
	const char *text = text_of(&all.settings);
	effects_done(&own);
	effects_done(&all);
	return text;
}

START_TEST(calls_are_followed_in_circles_and_to_triggers)
{
	struct call_graph c = {0};
	call_graph_add_function(&c, "Ping", USE_NAMED, bytes_str("SELECT pong()"));
	call_graph_add_function(&c, "pong", USE_NAMED, bytes_str("SET a.b = 1; SELECT \"Ping\"()"));
	call_graph_add_function(&c, "book", USE_NAMED, bytes_str("INSERT INTO t VALUES (1)"));
	call_graph_add_function(
		&c, "audit", USE_TRIGGER, bytes_str("BEGIN SET LOCAL c.d = 1; END"));
	call_graph_add_function(&c, EFFECTS_TABLE "t", USE_NAMED, bytes_str("audit()"));
	call_graph_add_function(&c, EFFECTS_TABLE "view", USE_NAMED, bytes_str("UPDATE t"));
	call_graph_add_function(&c, "any", USE_NAMED, bytes_str("BEGIN EXECUTE sql; END"));
	call_graph_add_function(&c, "w\xc3\xa4hle", USE_NAMED, bytes_str("SET e.f = 1"));
	ck_assert_str_eq(settings_of(&c, "UPDATE other SET t = 1"), "");
	ck_assert_str_eq(settings_of(&c, "COPY s.view (a) FROM STDIN"), "c.d=l");
	ck_assert_str_eq(settings_of(&c, "SELECT any()"), "c.d=l");
	ck_assert_str_eq(settings_of(&c, "SELECT w\xe4hle()"), "e.f=s");
	ck_assert_str_eq(settings_of(&c, "SELECT other()"), "");
	ck_assert_str_eq(settings_of(&c, "SELECT s.\"Ping\"()"), "a.b=s");
	ck_assert_str_eq(settings_of(&c, "SELECT book()"), "c.d=l");
	call_graph_done(&c);
}
END_TEST

START_TEST(more_names_than_a_list_holds_mean_the_worst)
{
	struct call_graph c = {0};
	struct buf text = {0};
	call_graph_add_function(&c, "last", USE_NAMED, bytes_str("SET a.b = 1"));
	for (int i = 0; i < 20000; i++)
		buf_addf(&text, "f%d(), ", i);
	buf_add_str(&text, "last()");
	ck_assert_str_eq(settings_of(&c, buf_str(&text)), "a.b=s");
	buf_done(&text);
	call_graph_done(&c);
}
END_TEST

UNIT_SUITE("relay/effects", a_text_is_read_whole, parameters_name_the_setting_and_its_scope,
	calls_are_followed_in_circles_and_to_triggers, more_names_than_a_list_holds_mean_the_worst)
