/* SPDX-License-Identifier: MIT */
#include "handlers/exec/command.c"

#include "unit.h"

/* A file of its own for each text; "" of a text: none. */
static const char *write_file(const char *text, mode_t mode)
{
	static char path[] = "/tmp/inboxd-unit-XXXXXX";
	(void)snprintf(path, sizeof path, "/tmp/inboxd-unit-XXXXXX");
	int fd = mkstemp(path);
	ck_assert_int_ge(fd, 0);
	ck_assert(fd_write_all(fd, text, strlen(text)));
	ck_assert_int_eq(fchmod(fd, mode), 0);
	ck_assert_int_eq(close(fd), 0);
	return path;
}

static void finds(const char *name)
{
	char error[COMMAND_ERROR_MAX] = "";
	ck_assert_msg(command_check(name, error), "%s: %s", name, error);
}

static void refuses(const char *name, const char *why)
{
	char error[COMMAND_ERROR_MAX] = "";
	ck_assert(!command_check(name, error));
	ck_assert_msg(strstr(error, why) != NULL, "%s: %s", name, error);
}

START_TEST(finds_programs_as_a_shell_does)
{
	ck_assert_int_eq(setenv("PATH", "/nowhere::/usr/bin:/bin", 1), 0);
	finds("/bin/sh");
	finds("env");
	refuses("/nowhere/program", "there is no such program");
	refuses("no-such-program", "in PATH (/nowhere::/usr/bin:/bin)");
	refuses("bin/sh", "absolute path");
	refuses("/usr", "is a directory");
	refuses("/usr/bin/env sh", "are a list");
	refuses("env sh", "are a list");
	refuses("/tmp/no-such-program", "a /tmp of its own");
	refuses("/home/nobody-has-this/python3", "drop-in home.conf");
}
END_TEST

START_TEST(a_script_needs_an_interpreter_that_is_there)
{
	static const struct {
		const char *text, *why;
	} scripts[] = {
		{"#!/bin/sh\n", NULL},
		{"#! /bin/sh -e", NULL},
		{"#!/usr/bin/env sh\n", NULL},
		{"#!/usr/bin/env -S sh -e\n", NULL},
		{"#!/usr/bin/env no-such-program\n", "there is no program \"no-such-program\""},
		{"#!/nowhere/python3 -u\n", "/nowhere/python3: there is no such program"},
		{"#!/bin/sh\r\n", "carriage return"},
		{"echo\n", "a script without an interpreter"},
	};
	for (size_t i = 0; i < sizeof scripts / sizeof scripts[0]; i++) {
		const char *path = write_file(scripts[i].text, 0700);
		if (scripts[i].why != NULL)
			refuses(path, scripts[i].why);
		else
			finds(path);
		(void)unlink(path);
	}
	const char *path = write_file("#!/bin/sh\n", 0600);
	refuses(path, "is not executable: chmod +x");
	(void)unlink(path);
}
END_TEST

UNIT_SUITE("handlers/exec_command", finds_programs_as_a_shell_does,
	a_script_needs_an_interpreter_that_is_there)
