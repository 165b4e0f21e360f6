/* SPDX-License-Identifier: MIT */
/* Makes a test of each script: runs its commands, and compares their output with the script's. */
#include "pooler.h"
#include "runner.h"

#include <fcntl.h>
#include <glob.h>
#include <stdio.h>

enum { MOST_SCRIPTS = 64, MOST_TRIES = 10, TIMEOUT_S = 900 };

static TTest scripts[MOST_SCRIPTS];

static struct {
	struct buf output; /* Holds the script with the output that its commands have had now. */
	const char *title;
	size_t fault; /* Counts the runs of a case that is swept; the first has no fault. */
	bool is_swept;
} now;

void say(const char *fmt, ...)
{
	AUTO(free) char *text = NULL;
	va_list args;
	va_start(args, fmt);
	const int size = vasprintf(&text, fmt, args);
	va_end(args);
	for (char *rest = text, *line; size > 0 && (line = strsep(&rest, "\n")) != NULL;) {
		size_t n = strlen(line);
		while (n != 0 && line[n - 1] == ' ')
			n--;
		if (n != 0)
			buf_addf(&now.output, "> %.*s\n", (int)n, line);
	}
}

void script_fail(const char *fmt, ...)
{
	char text[1500];
	va_list args;
	va_start(args, fmt);
	(void)vsnprintf(text, sizeof text, fmt, args);
	va_end(args);
	const char *fault = statements_take_fault();
	ck_abort_msg("%.*s: %s%s%s\n%s", (int)strcspn(now.title, "\n"), now.title, text,
		fault != NULL ? "\nafter the fault: " : "", fault != NULL ? fault : "",
		buf_str(&now.output) + (now.output.size > 1500 ? now.output.size - 1500 : 0));
	abort();
}

static void run_command(char *text)
{
	static const struct script_command *const all[] = {
		table_commands, statement_commands, worker_commands};
	char *arguments = text + strcspn(text, " \n");
	if (*arguments != '\0')
		*arguments++ = '\0';
	if (strcmp(text, "hurry") == 0 || strcmp(text, "direct") == 0 || strcmp(text, "kept") == 0)
		return;
	if (strcmp(text, "sweep") == 0) {
		now.is_swept = true;
		statements_plan_nth(now.fault);
		return;
	}
	for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
		for (const struct script_command *c = all[i]; c->name != NULL; c++)
			if (strcmp(c->name, text) == 0) {
				c->run(arguments);
				return;
			}
	script_fail("there is no command \"%s\"", text);
}

/* A command goes on in the lines that begin with a space. */
static void run_lines(const char *text)
{
	for (const char *end; *text != '\0'; text = end + (*end == '\n')) {
		for (end = strchrnul(text, '\n'); end[0] == '\n' && end[1] == ' ';)
			end = strchrnul(end + 1, '\n');
		AUTO(free) char *line = xstrndup(text, (size_t)(end - text));
		if (line[0] != '>')
			buf_addf(&now.output, "%s\n", line);
		const size_t shown = now.output.size,
			     quiet = strncmp(line, "quietly ", 8) == 0 ? 8 : 0;
		if (strchr(">#=", line[0]) == NULL)
			run_command(line + quiet);
		if (quiet != 0)
			now.output.size = shown;
	}
}

static void run_once(const char *text)
{
	worker_reset();
	statements_reset();
	tables_reset();
	run_lines(text);
}

static char *drain(void)
{
	worker_drain();
	tables_say_changes();
	return xstrdup(tables_ask("SELECT script.ending()"));
}

/* Runs a case again with each fault.  It must end as it does without one. */
static void sweep(const char *text)
{
	const size_t shown = now.output.size;
	AUTO(free) char *expected = drain();
	for (now.fault = 1;; now.fault++) {
		now.output.size = shown;
		run_once(text);
		if (statements_take_fault() == NULL)
			break;
		AUTO(free) char *ending = drain();
		if (strcmp(ending, expected) != 0)
			script_fail("it ends with\n%s\nand not with\n%s", ending, expected);
	}
	if (now.fault == 1)
		script_fail("no statement follows the command sweep");
	now.output.size = shown;
}

/* Handlers that hold the transaction are refused behind a pooler. */
static bool needs_own_session(const char *text)
{
	return strstr(text, "\ndirect\n") != NULL || strstr(text, ": holds") != NULL ||
		strstr(text, ": scripted_holds") != NULL || strstr(text, "commit: at_end") != NULL;
}

static bool lacks_kept_statements(const char *text)
{
	const char *version = getenv("INBOXD_TEST_POOLER_VERSION");
	return strstr(text, "\nkept\n") != NULL && version != NULL && strcmp(version, "1.18") == 0;
}

static void run_case(const char *text)
{
	const size_t at = now.output.size;
	int tries = strstr(text, "\nhurry\n") != NULL ? MOST_TRIES : 1;
	if (pooler_is_under_test() && (needs_own_session(text) || lacks_kept_statements(text))) {
		buf_add_str(&now.output, text);
		return;
	}
	now.title = text;
	now.fault = 0;
	now.is_swept = false;
	do {
		now.output.size = at;
		run_once(text);
	} while (--tries != 0 && strcmp(buf_str(&now.output) + at, text) != 0);
	if (now.is_swept)
		sweep(text);
	worker_reset();
}

void script_write(const char *path, const char *text, const char *more)
{
	FILE *f = fdopen(open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600), "w");
	ck_assert_msg(f != NULL && fputs(text, f) >= 0 && fputs(more, f) >= 0 && fclose(f) == 0,
		"%s cannot be written", path);
}

/* `rest` has the cases that have not run. */
static void fail_with_difference(const char *path, const char *rest)
{
	AUTO(free) char *actual = xasprintf("%s/actual.txt", environment("INBOXD_TEST_DIR"));
	AUTO(free) char *command = xasprintf("diff -U6 -F^== '%s' '%s' >&2", path, actual);
	script_write(actual, buf_str(&now.output), rest);
	(void)!system(command); /* NOLINT: the paths are ours */
	ck_abort_msg("the output differs; if the new one is right, run with INBOXD_TEST_ACCEPT=1");
}

static void run_script(int unused)
{
	static char text[1 << 20];
	const char *path = unit_current()->file;
	const bool accepts = getenv("INBOXD_TEST_ACCEPT") != NULL;
	(void)unused;
	now.title = path;
	file_read(path, text, sizeof text);
	tables_begin();
	for (const char *at = text, *end; *at != '\0'; at = end) {
		end = strstr(at, "\n== ");
		end = end != NULL ? end + 1 : strchr(at, '\0');
		AUTO(free) char *one = xstrndup(at, (size_t)(end - at));
		run_case(one);
		if (accepts)
			script_write(path, buf_str(&now.output), end);
		else if (!bytes_equal(buf_bytes(&now.output), bytes_of(text, (size_t)(end - text))))
			fail_with_difference(path, end);
	}
	statements_end();
	tables_end();
}

/* The script FOLDER/NAME.txt is the test kernel/FOLDER:NAME. */
__attribute__((constructor)) static void register_scripts(void)
{
	static glob_t found;
	static char names[MOST_SCRIPTS][128];
	const char *sources = getenv("INBOXD_TEST_SOURCES");
	AUTO(free) char *folder =
		xasprintf("%s/kernel/scripts/", sources != NULL ? sources : "tests");
	AUTO(free) char *pattern = xasprintf("%s*/*.txt", folder);
	(void)glob(pattern, 0, NULL, &found);
	if (found.gl_pathc > MOST_SCRIPTS)
		abort();
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *path = found.gl_pathv[i];
		(void)snprintf(names[i], sizeof names[i], "kernel/%s", path + strlen(folder));
		char *name = strrchr(names[i], '/');
		*name++ = '\0';
		name[strcspn(name, ".")] = '\0';
		scripts[i] = (TTest){name, run_script, path, 1};
		unit_register(names[i], &(const TTest *){&scripts[i]}, 1, TIMEOUT_S);
	}
}
