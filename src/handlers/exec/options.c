/* SPDX-License-Identifier: MIT */
#include "options.h"

#include "command.h"

#include "base/buf.h"
#include "handlers/common/results.h"
#include "handlers/common/unfit_values.h"
#include "relay/variables.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sysexits.h>

/* In the order of INBOXD_DONE, INBOXD_RETRY, INBOXD_REJECT and RESULT_.... */
static const char *const results[] = {
	"done", "retry", "reject", "duplicate", "mismatch", "wait", NULL};

const struct inboxd_option options_table[] = {
	{.name = "command",
		.type = INBOXD_TEXT,
		.flags = INBOXD_REQUIRED | INBOXD_LIST,
		.min = 1,
		.help = "the program and its arguments; no shell reads them"},
	{.name = "long_running",
		.type = INBOXD_BOOLEAN,
		.def = "false",
		.help = "one program for many messages, a line of JSON for each"},
	{.name = "exit_codes",
		.type = INBOXD_WORD,
		.flags = INBOXD_MAP | INBOXD_NUMBERED,
		.max = 255,
		.words = results,
		.help = "outcomes of exit codes; the defaults are 0: done, 65: reject, 75: retry, "
			"others: as the last SQL error"},
	{.name = "result",
		.type = INBOXD_BOOLEAN,
		.def = "false",
		.help = "standard output is stored as the message's result"},
	{.name = "outside",
		.type = INBOXD_BOOLEAN,
		.def = "false",
		.help = "the program has an effect that no rollback undoes, such as a mail"},
	{.name = "reconcile",
		.type = INBOXD_TEXT,
		.flags = INBOXD_LIST,
		.min = 1,
		.help = "a program that says whether this effect has happened: exit code 0 yes, 1 "
			"no"},
	{.name = "environment",
		.type = INBOXD_TEXT,
		.flags = INBOXD_MAP,
		.help = "additional environment variables for the program"},
	{.name = "directory",
		.type = INBOXD_TEXT,
		.min = 1,
		.help = "the program's working directory"},
	{.name = "tcp",
		.type = INBOXD_BOOLEAN,
		.def = "true",
		.help = "DATABASE_URL names a port on 127.0.0.1, not the Unix socket"},
	{.name = "idempotent",
		.type = INBOXD_BOOLEAN,
		.def = "false",
		.help = "the outside effect happens once for each idempotency key, so a message "
			"may be repeated"},
	{.name = "url_scheme",
		.type = INBOXD_TEXT,
		.min = 1,
		.def = "postgresql",
		.help = "the scheme of DATABASE_URL, such as postgresql+psycopg"},
	{.name = "url_parameters",
		.type = INBOXD_TEXT,
		.min = 1,
		.help = "the query of DATABASE_URL, such as schema=staging"},
	UNFIT_OPTION, {.name = NULL}};

static int32_t check_environment(const struct inboxd_host *host, struct inboxd_call *call)
{
	int32_t result = INBOXD_DONE;
	struct inboxd_value name;
	for (uint32_t i = 0; (name = host->option_name(call, "environment", i)).data != NULL; i++) {
		char *path = xasprintf("environment/%s", name.data);
		if (strcmp(name.data, "PGHOSTADDR") == 0)
			result = host->bad_option(call, path,
				"it would override the host of DATABASE_URL, which inboxd sets: "
				"use PGHOST");
		else if (variables_is_address(name.data) &&
			host->consumer_option(call, "unprotected") != ALLOWED)
			result = host->bad_option(call, path,
				"inboxd sets it: it leads to the transaction that holds the "
				"message's key; if it names another database, and the program uses "
				"DATABASE_URL for its own, set `unprotected: allow`");
		else if (name.size == 0 || strchr(name.data, '=') != NULL)
			result = host->bad_option(call, path, "this is no name of a variable");
		free(path);
	}
	return result;
}

static int32_t check_directory(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value directory = host->option(call, "directory");
	struct stat st;
	if (directory.data == NULL)
		return INBOXD_DONE;
	if (stat(directory.data, &st) != 0 || !S_ISDIR(st.st_mode))
		return host->bad_option(call, "directory", "there is no such directory");
	return INBOXD_DONE;
}

static int32_t check_command(
	const struct inboxd_host *host, struct inboxd_call *call, const char *option)
{
	char error[COMMAND_ERROR_MAX], path[32];
	uint32_t i = 0;
	(void)snprintf(path, sizeof path, "%s/0", option);
	struct inboxd_value name = host->option(call, path);
	if (!command_check(name.data, error))
		return host->bad_option(call, path, error);
	do {
		(void)snprintf(path, sizeof path, "%s/%u", option, ++i);
		name = host->option(call, path);
	} while (name.data != NULL && name.data[0] == '-');
	if (name.data != NULL && !command_check_script(name.data, error))
		return host->bad_option(call, path, error);
	return INBOXD_DONE;
}

/* Whether an argument is this word, or a path that ends with it. */
static bool has_word(const struct inboxd_host *host, struct inboxd_call *call, const char *word)
{
	for (uint32_t i = 0; i < host->option_count(call, "command"); i++) {
		char path[32];
		(void)snprintf(path, sizeof path, "command/%u", i);
		const struct inboxd_value v = host->option(call, path);
		const size_t at = v.size > strlen(word) ? v.size - strlen(word) : 0;
		if (strcmp(v.data + at, word) == 0 && (at == 0 || v.data[at - 1] == '/'))
			return true;
	}
	return false;
}

/* The worker of a framework would take messages from the queue by itself, even in a check, and
 * fail them all. */
static int32_t check_framework(const struct inboxd_host *host, struct inboxd_call *call)
{
	static const char needs[] = "an adapter needs `long_running: true`";
	static const struct {
		const char *word, *other_word;
		bool is_long_running;
		const char *error;
	} mistakes[] = {
		{"celery", "worker", true,
			"this is Celery's own worker: write [python3, -m, inboxd.celery, -A, APP]"},
		{"messenger:consume", NULL, true,
			"this is Symfony's own worker: write inboxd:consume in its place"},
		{"inboxd.celery", NULL, false, needs},
		{"inboxd:consume", NULL, false, needs},
		{"inboxd/bin/nestjs.js", NULL, false, needs},
	};
	const bool is_long_running = host->option_number(call, "long_running") == 1;
	for (size_t i = 0; i < sizeof mistakes / sizeof mistakes[0]; i++)
		if (mistakes[i].is_long_running == is_long_running &&
			has_word(host, call, mistakes[i].word) &&
			(mistakes[i].other_word == NULL ||
				has_word(host, call, mistakes[i].other_word)))
			return host->bad_option(call, "command", mistakes[i].error);
	return INBOXD_DONE;
}

static int32_t check_outside(const struct inboxd_host *host, struct inboxd_call *call)
{
	bool is_outside = host->option_number(call, "outside") == 1;
	if (!is_outside)
		host->omit_entry(call, "perform");
	if (host->option_number(call, "long_running") != 1)
		host->omit_entry(call, "collect");
	if (is_outside && host->consumer_option(call, "commit") != INBOXD_COMMIT_AT_END)
		return host->bad_option(call, "outside",
			"this program has `commit: real`, perhaps in another route: remove one of "
			"the two");
	const bool is_idempotent = host->option_number(call, "idempotent") == 1;
	if (is_idempotent && !is_outside)
		return host->bad_option(call, "idempotent", "it needs `outside: true`");
	if (host->option_count(call, "reconcile") == 0) {
		if (!is_idempotent)
			host->omit_entry(call, "reconcile");
		return INBOXD_DONE;
	}
	if (!is_outside)
		return host->bad_option(call, "reconcile", "it needs `outside: true`");
	if (host->option_number(call, "long_running") == 1)
		return host->bad_option(call, "reconcile",
			"a long-running program cannot share its session with another program: "
			"remove one of the two options; if the effect happens once for each "
			"idempotency key, `idempotent: true` needs no second program");
	return check_command(host, call, "reconcile");
}

int32_t options_check(const struct inboxd_host *host, struct inboxd_call *call)
{
	bool is_good = check_environment(host, call) == INBOXD_DONE;
	is_good &= check_directory(host, call) == INBOXD_DONE;
	is_good &= check_command(host, call, "command") == INBOXD_DONE;
	is_good &= check_framework(host, call) == INBOXD_DONE;
	is_good &= check_outside(host, call) == INBOXD_DONE;
	if (host->option_number(call, "outside") == 1)
		is_good &= results_check_room(host, call) == INBOXD_DONE;
	return is_good ? INBOXD_DONE : INBOXD_REJECT;
}

int32_t options_result(const struct inboxd_host *host, struct inboxd_call *call, int exit_code)
{
	struct inboxd_value code;
	char path[32];
	for (uint32_t i = 0; (code = host->option_name(call, "exit_codes", i)).data != NULL; i++) {
		(void)snprintf(path, sizeof path, "exit_codes/%.10s", code.data);
		if (strtol(code.data, NULL, 10) == exit_code)
			return (int32_t)host->option_number(call, path);
	}
	return exit_code == EXIT_SUCCESS   ? INBOXD_DONE
		: exit_code == EX_TEMPFAIL ? INBOXD_RETRY
		: exit_code == EX_DATAERR  ? INBOXD_REJECT
					   : RESULT_OPEN;
}
