/* SPDX-License-Identifier: MIT */
/* No printed configuration and no error shows a secret, wherever it stands and however the file is
 * broken. */
#include "base/fd.h"
#include "fixture.h"
#include "unit.h"

#include <stdlib.h>
#include <string.h>

#define SECRET "Xy7Zq9Wk"
#define OPTIONS(text) "consumers:\n  a:\n    queue: q\n    handler: h\n    options:" text "\n"
#define TOP(text) text "\n" OPTIONS(" {}")

static const struct {
	const char *text, *shown;
	bool is_ambiguous; /* A typo can turn the secret's option into a harmless one. */
} places[] = {
	{OPTIONS(" {headers: {X-Auth-Key: " SECRET ", key: " SECRET "}}"), "X-Auth-Key: \"****"},
	{OPTIONS("\n      headers:\n        Ocp-Key: \"a: " SECRET "\"\n        url: " SECRET),
		"Ocp-Key: \"****"},
	{OPTIONS("\n      environment:\n        STRIPE: " SECRET), "STRIPE: \"****"},
	{OPTIONS("\n      environment:\n        PEM: |\n          a\n          b: " SECRET),
		"PEM:"},
	{OPTIONS(" {command: [/bin/send, -k, " SECRET "]}"), "- /bin/send\n"},
	{OPTIONS("\n      reconcile:\n      - /bin/ask\n      - --key=" SECRET), "- /bin/ask\n"},
	{OPTIONS("\n      command: [/bin/send, --key, " SECRET "]"), "- \"--key\"\n"},
	{OPTIONS("\n      headers:\n        A: '{key}'\n        B: '{key} " SECRET "'"), "{key}"},
	{OPTIONS("\n      environment:\n        A: '{" SECRET "}'"), "A: \"****"},
	{OPTIONS("\n      command: /bin/send -k " SECRET), "/bin/send ****"},
	{OPTIONS("\n      url: https://h/v2/orders/{json:/a/b}?sig=" SECRET "&n=1"),
		"https://h/v2/orders/{json:/a/b}?sig=********&n=********"},
	{OPTIONS("\n      url: https://h/services/" SECRET), "https://h/services/****"},
	{OPTIONS("\n      url: https://h/?" SECRET), "https://h/?****"},
	{OPTIONS("\n      url: https://h:8/?to=a@b&sig=" SECRET), "https://****"},
	{OPTIONS("\n      url: https://" SECRET "@h/"), "https://********@h/"},
	{OPTIONS("\n      url: https://" SECRET ":@h/"), "https://********@h/"},
	{OPTIONS("\n      url: https://" SECRET ":X@h/"), "https://********@h/"},
	{OPTIONS("\n      proxy: me:" SECRET "@h:3128"), "********@h:3128"},
	{OPTIONS(" {environment: {A=" SECRET "}}"), "A=********"},
	{OPTIONS("\n      reconcile: {url: 'https://h/{key}?code=" SECRET "'}"),
		"https://h/{key}?"},
	{OPTIONS("\n      key: " SECRET "\n      limit: 100\n      is_on: true"), "limit: 100\n",
		true},
	{OPTIONS("\n      any: {deep: [{user: " SECRET "}]}"), "user: \"****"},
	{OPTIONS("\n      tls: {key: " SECRET ", ca: /ca.pem}"), "ca: /ca.pem\n", true},
	{OPTIONS("\n      statement: SELECT f('${HIDDEN}')"), "SELECT f('${HIDDEN}')"},
	{OPTIONS("\n      url: ${HIDDEN}/orders?sig=${HIDDEN}"), "${HIDDEN}/orders?sig=${HIDDEN}"},
	{OPTIONS("\n      headers:\n        A: ${UNSET:-" SECRET "}"), "A: \"****"},
	{TOP("defaults: {options: {headers: {A: " SECRET "}}}"), "A: \"****"},
	{TOP("traces: {endpoint: 'https://h/v1/traces?k=" SECRET "'}"), "https://h/v1/traces?k="},
	{TOP("broker: {management: 'http://" SECRET "@h'}"), "@h"},
	{TOP("broker:\n  uri: amqp://me:a?k=" SECRET "@h/pay"), "amqp://me:****"},
	{TOP("broker:\n  user: ${HIDDEN}\n  heartbeat: ${UNSET:-20s}"), "heartbeat: 20s\n"},
	{TOP("database:\n  schema: ${UNSET:-pay}\n  conninfo: ${HIDDEN}"), "schema: pay\n"},
	{TOP("broker:\n  password_file: ${HIDDEN}"), "password_file: \"${HIDDEN}\"\n"},
	{TOP("database:\n  conninfo: host=h scram_client_key=" SECRET), "host=h scram_client_key="},
	{TOP("database:\n  conninfo: options='-c app.k=" SECRET " -c search_path=s'"),
		"search_path=s"},
};

static void check_errors(const char *text)
{
	AUTO(buf) struct buf errors = {0};
	config_free(config_parse("file", bytes_str(text), &errors));
	ck_assert_msg(strstr(buf_str(&errors), SECRET) == NULL, "%s\n%s", text, buf_str(&errors));
}

static void set_variables(void)
{
	ck_assert_int_eq(setenv("HIDDEN", SECRET, 1), 0);
	ck_assert_int_eq(unsetenv("UNSET"), 0);
}

START_TEST(the_printed_configuration_has_no_secret_and_the_roles_get_it)
{
	set_variables();
	for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
		AUTO(buf) struct buf people = {0}, roles = {0};
		struct config *c = config_of(places[i].text);
		config_print(c, CONFIG_FOR_PEOPLE, NULL, &people);
		const char *out = buf_str(&people);
		ck_assert_msg(strstr(out, SECRET) == NULL && strstr(out, places[i].shown) != NULL,
			"%s\n%s", places[i].text, out);
		config_print(c, CONFIG_FOR_WORKER, "a", &roles);
		ck_assert(strstr(places[i].text, "options: {}") != NULL ||
			strstr(buf_str(&roles), SECRET) != NULL);
		config_free(c);
	}
}
END_TEST

/* Quotes each line of a file in an error, and then tries each typo at each edge of a word. */
START_TEST(no_error_shows_a_secret_of_a_file_with_one_slip)
{
	static const char *const slips[] = {"\"", "'", "{", "[", "]", "}", ",", ": ", "\t", "*"};
	set_variables();
	for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
		const char *text = places[i].text;
		const struct diag_file file = {
			.name = UNCONST("file"), .text = UNCONST(text), .size = strlen(text)};
		for (uint32_t line = 1; line < 12; line++) {
			AUTO(buf) struct buf error = {0};
			diag_print((struct place){&file, line, 1}, "wrong", &error);
			ck_assert_msg(
				strstr(buf_str(&error), SECRET) == NULL, "%s", buf_str(&error));
		}
		for (int at = 1; !places[i].is_ambiguous && text[at] != '\0'; at++) {
			if (strchr(" \n", text[at]) == NULL && strchr(" \n", text[at - 1]) == NULL)
				continue;
			for (size_t k = 0; k < sizeof slips / sizeof slips[0]; k++) {
				AUTO(free) char *more =
					xasprintf("%.*s%s%s", at, text, slips[k], text + at);
				check_errors(more);
			}
			AUTO(free) char *less = xasprintf("%.*s%s", at - 1, text, text + at);
			check_errors(less);
		}
	}
}
END_TEST

START_TEST(no_error_quotes_a_secret)
{
	static const char *const texts[] = {
		TOP("broker: {password:" SECRET "}"),
		TOP("broker:\n  password: *" SECRET),
		TOP("broker:\n  password: !" SECRET),
		TOP("broker:\n  password: &" SECRET),
		TOP("broker: {pasword: " SECRET "}"),
		TOP("broker:\n  uri: me:" SECRET "@h"),
		TOP("headers: {user: " SECRET "}"),
		TOP("defaults:\n  key: ${HIDDEN}"),
		TOP("defaults:\n  key: property:${HIDDEN}"),
		TOP("defaults:\n  order: {entity: '${HIDDEN}'}"),
		"broker: {}\n" OPTIONS(" {}\n    broker: ${HIDDEN}"),
	};
	set_variables();
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		check_errors(texts[i]);
}
END_TEST

START_TEST(neither_does_an_error_of_a_handler)
{
	AUTO(buf) struct buf errors = {0};
	set_variables();
	struct config *c = config_of(OPTIONS(" {command: 'send -k " SECRET "', own: '${HIDDEN}'}"));
	config_option_error(
		&c->consumers[0]->defaults, "command", "no \"send -k " SECRET "\"", &errors);
	config_option_error(&c->consumers[0]->defaults, "own", SECRET " is wrong", &errors);
	ck_assert_msg(strstr(buf_str(&errors), SECRET) == NULL, "%s", buf_str(&errors));
	ck_assert_ptr_nonnull(strstr(buf_str(&errors), "no \"send ********\""));
	config_free(c);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "config/privacy",
	the_printed_configuration_has_no_secret_and_the_roles_get_it,
	no_error_shows_a_secret_of_a_file_with_one_slip, no_error_quotes_a_secret,
	neither_does_an_error_of_a_handler)
