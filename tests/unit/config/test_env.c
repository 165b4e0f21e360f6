/* SPDX-License-Identifier: MIT */
#include "config/env.h"

#include "base/fd.h"
#include "base/json.h"
#include "fixture.h"
#include "unit.h"

#include <stdlib.h>

static void expect_option(const char *written, const char *value)
{
	char *text = xasprintf(CONSUMER("    options:\n      o: %s\n"), written);
	struct config *c = config_of(text);
	ck_assert_str_eq(option_of(c, "o"), value);
	config_free(c);
	free(text);
}

/* An error in the option `o`, whose value begins at 6:10. */
static void expect_refusal(const char *written, uint32_t column, const char *what)
{
	struct fixture f;
	char *text = xasprintf(CONSUMER("    options:\n      o: %s\n"), written);
	char *first = xasprintf("inboxd.yaml:6:%u: %s\n", column, what);
	fixture_open(&f, text);
	ck_assert_ptr_null(f.config);
	ck_assert_msg(strncmp(buf_str(&f.errors), first, strlen(first)) == 0, "%s is not %s",
		buf_str(&f.errors), first);
	ck_assert_ptr_nonnull(strstr(buf_str(&f.errors), "  hint: "));
	fixture_done(&f);
	free(first);
	free(text);
}

START_TEST(puts_variables_into_values_in_every_style)
{
	ck_assert_int_eq(setenv("T_A", "one", 1), 0);
	ck_assert_int_eq(setenv("T_EMPTY", "", 1), 0);
	(void)unsetenv("T_NONE");
	expect_option("${T_A}", "one");
	expect_option("x${T_A}y${T_A}", "xoneyone");
	expect_option("\"a: ${T_A}\"", "a: one");
	expect_option("'${T_A}'", "one");
	expect_option("|\n        ${T_A}\n", "one\n");
	expect_option("${T_A:-two}", "one");
	expect_option("${T_NONE:-two}", "two");
	expect_option("${T_EMPTY:-two}", "two");
	expect_option("x${T_EMPTY}y", "xy");
	expect_option("x${T_NONE:-}y", "xy");
	expect_option("${T_NONE:-a:-b}", "a:-b");
}
END_TEST

START_TEST(leaves_everything_else_with_a_dollar_alone)
{
	expect_option("SELECT $1, $2", "SELECT $1, $2");
	expect_option("$T_A $ $$ $$1 $", "$T_A $ $$ $$1 $");
	expect_option("$${T_A}", "${T_A}");
	expect_option("$$${T_A}", "$${T_A}");
	expect_option("\"{$}\"", "{$}");
}
END_TEST

START_TEST(never_reads_what_it_put_in_as_yaml_or_as_a_variable)
{
	static const char *const texts[] = {"[a, b]", "{a: b}", "~", "null", "# no", "a: b",
		"\"x\"", "*x", "!t", "${T_B}", "$${T_B}", "x\ny", "- a"};
	ck_assert_int_eq(setenv("T_B", "no", 1), 0);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		ck_assert_int_eq(setenv("T_A", texts[i], 1), 0);
		expect_option("${T_A}", texts[i]);
	}
}
END_TEST

START_TEST(refuses_what_is_not_set_or_not_well_formed_at_its_very_place)
{
	(void)unsetenv("T_NONE");
	ck_assert_int_eq(setenv("T_BAD", "\xff", 1), 0);
	expect_refusal("a ${T_NONE}", 12, "environment variable T_NONE is not set");
	expect_refusal("\"a ${T_NONE}\"", 13, "environment variable T_NONE is not set");
	expect_refusal("\"\\x20 ${T_NONE}\"", 10, "environment variable T_NONE is not set");
	expect_refusal("${T_BAD}", 10, "environment variable T_BAD is not UTF-8");
	expect_refusal("ab${T_A", 12, "\"${\" without its \"}\"");
	expect_refusal("${}", 10, "no name of an environment variable after \"${\"");
	expect_refusal("${1A}", 10, "no name of an environment variable after \"${\"");
	expect_refusal("${T-A}", 10, "no name of an environment variable after \"${\"");
	expect_refusal("${T_A:x}", 10, "no name of an environment variable after \"${\"");
	expect_refusal("${T_NONE:-${T_A}}", 10, "a default cannot hold a variable itself");
}
END_TEST

START_TEST(puts_nothing_into_names)
{
	ck_assert_int_eq(setenv("T_A", "one", 1), 0);
	struct config *c = config_of(CONSUMER("    options:\n      \"${T_A}\": x\n"));
	ck_assert_str_eq(c->consumers[0]->defaults.options->keys[0]->text, "${T_A}");
	config_free(c);
}
END_TEST

START_TEST(remembers_the_variables_that_values_name)
{
	ck_assert_int_eq(setenv("T_A", "one", 1), 0);
	ck_assert_int_eq(setenv("T_B", "two", 1), 0);
	(void)unsetenv("T_NONE");
	struct config *c = config_of(CONSUMER("    options: {a: \"${T_B}\", b: \"x${T_A}\", "
					      "c: \"${T_NONE:-}\", d: \"$${T_C}\"}\n"));
	ck_assert_uint_eq(c->env_used.n, 3);
	ck_assert_str_eq(c->env_used.items[0], "T_B");
	ck_assert_str_eq(c->env_used.items[1], "T_A");
	ck_assert_str_eq(c->env_used.items[2], "T_NONE");
	config_free(c);
}
END_TEST

START_TEST(shows_the_variable_and_not_its_value_in_errors)
{
	ck_assert_int_eq(setenv("T_A", "sesame", 1), 0);
	expect_errors(CONSUMER("    workers: ${T_A}\n"),
		"inboxd.yaml:5:14: consumers.orders.workers must be a whole number from 1 to 64, "
		"a range such as 2..8, or auto, "
		"not "
		"\"${T_A}\" with the variable's value\n"
		"      workers: ${T_A}\n"
		"               ^\n"
		"  hint: write decimal digits alone\n");
}
END_TEST

START_TEST(escapes_so_that_reading_gives_the_text_back)
{
	static const char *const texts[] = {
		"${A}", "$${A}", "$$${A}", "$", "$$", "${", "$${", "a$1", ""};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		struct buf out = {0};
		env_escape(texts[i], &out);
		char *quoted = xasprintf("'%s'", buf_str(&out));
		expect_option(quoted, texts[i]);
		free(quoted);
		buf_done(&out);
	}
}
END_TEST

/* Returns what the command prints, as a daemon's process runs it. */
static char *run_command(const char *line)
{
	AUTO(buf) struct buf text = {0}, printed = {0}, errors = {0}, password = {0};
	struct err err;
	buf_add_str(&text,
		"consumers: {c: {queue: q, handler: sql}}\nbroker: {uri: \"amqp://h\"}\n"
		"database: {conninfo: dbname=d, password_command: ");
	json_add_string(&text, bytes_str(line));
	buf_add_str(&text, "}\n");
	struct config *c = config_parse("file", buf_bytes(&text), &errors);
	ck_assert_msg(c != NULL, "%s", buf_str(&errors));
	config_print(c, CONFIG_FOR_WORKER, "c", &printed);
	config_free(c);
	c = config_parse("inherited", buf_bytes(&printed), &errors);
	ck_assert_msg(config_read_password(NULL, &c->databases[0]->password_command, true, 10000,
			      &password, &err) == RC_OK,
		"%s: %s", line, err.text);
	config_free(c);
	return xstrdup(buf_str(&password));
}

START_TEST(the_shell_does_not_parse_a_variable_of_a_password_command)
{
	static const char *const values[] = {"k3$Tq9-x", "plain", "it's", "\"", "\\", "a\\\"b",
		"$(false)", "`false`", "a;b|c&d>e", "*", "#", "${HOME}", "~root", "(é)",
		"two  $words"};
	static const char *const lines[] = {"printf %s \"${T_V}\"", "printf %s '${T_V}'",
		"printf %s \"$(printf %s '${T_V}')\"", "printf %s \"$(printf %s \"${T_V}\")\"",
		": \"it's\" \\' '\"'; printf %s \"${T_V}\" # '${T_V}'",
		"# don't\nprintf %s '${T_V}'", "cat <<END\n${T_V}\nEND", "printf %s ${T_V}"};
	for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
		ck_assert_int_eq(setenv("T_V", values[i], 1), 0);
		const bool has_spaces = strchr(values[i], ' ') != NULL;
		for (size_t k = 0; k < sizeof lines / sizeof lines[0] - has_spaces; k++) {
			AUTO(free) char *printed = run_command(lines[k]);
			ck_assert_msg(strcmp(printed, values[i]) == 0, "%s gives %s for %s",
				lines[k], printed, values[i]);
		}
	}
}
END_TEST

START_TEST(a_variable_may_hold_a_command_or_its_arguments)
{
	static const char *const cases[][3] = {{"${T_V}", "echo 'a  b' | tr a c", "c  b"},
		{"${T_V} | tr b d", "echo \"a  b\"", "a  d"}, {"printf %s- ${T_V}", "a b", "a-b-"},
		{"printf %s- ${T_V}", "$a b", "$a-b-"}, {"printf %s- a ${T_V}", "", "a-"},
		{"echo ${T_V:-$((1 + 2))}", "", "3"},
		{"HOME=/h; echo ${T_V}", "~/token", "/h/token"}};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		ck_assert_int_eq(setenv("T_V", cases[i][1], 1), 0);
		AUTO(free) char *printed = run_command(cases[i][0]);
		ck_assert_str_eq(printed, cases[i][2]);
	}
}
END_TEST

UNIT_SUITE("config/env", puts_variables_into_values_in_every_style,
	leaves_everything_else_with_a_dollar_alone,
	never_reads_what_it_put_in_as_yaml_or_as_a_variable,
	refuses_what_is_not_set_or_not_well_formed_at_its_very_place, puts_nothing_into_names,
	remembers_the_variables_that_values_name, shows_the_variable_and_not_its_value_in_errors,
	escapes_so_that_reading_gives_the_text_back,
	the_shell_does_not_parse_a_variable_of_a_password_command,
	a_variable_may_hold_a_command_or_its_arguments)
