/* SPDX-License-Identifier: MIT */
#include "explain.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/wait.h>

enum { EXIT_NOT_EXECUTABLE = 126, EXIT_NOT_FOUND = 127 };

/* How a program fails because of the service's sandbox, and what permits it. */
struct obstacle {
	int signal;       /* that ended the program; 0: any */
	const char *text; /* in the last line of its output; NULL: any */
	const char *help;
};

static const char jit[] = "programs that compile at run time (Node.js, Java, PHP unless "
			  "pcre.jit=0) need " EXPLAIN_DROP_IN("jit.conf");
static const char home[] = "what lies below /home needs " EXPLAIN_DROP_IN("home.conf");
static const char sendmail[] =
	"SMTP to localhost works; sendmail needs " EXPLAIN_DROP_IN("sendmail.conf");
static const char writable[] =
	"the service may write to directories that ReadWritePaths= names: systemctl edit inboxd";
static const char login[] =
	"to work in the message's transaction, the program leaves host, user and password out of "
	"what it passes to its driver";

static const struct obstacle obstacles[] = {
	{SIGSYS, NULL, jit},
	{SIGTRAP, NULL, jit},
	{0, "mprotect", jit},
	{0, "SetPermissions", jit},
	{0, "Cannot allocate", jit},
	{0, "allocate executable memory", jit},
	{0, "JIT memory", jit},
	{0, "/home/", home},
	{0, "open file '/tmp/", EXPLAIN_TMP},
	{0, "input file: /tmp/", EXPLAIN_TMP},
	{0, "Read-only file system", writable},
	{0, "postdrop", sendmail},
	{0, "maildrop", sendmail},
	{0, "setuid", sendmail},
};

static const char *find_help(int status, const char *last)
{
	int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
	for (size_t i = 0; i < sizeof obstacles / sizeof obstacles[0]; i++) {
		const struct obstacle *o = &obstacles[i];
		if ((o->signal == 0 || o->signal == signal) &&
			(o->text == NULL || strcasestr(last, o->text) != NULL))
			return o->help;
	}
	return NULL;
}

void explain_status(int status, const char *last, bool is_service, char ret[EXPLAIN_MAX])
{
	const char *help = is_service ? find_help(status, last) : NULL;
	int code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
	char how[80];
	/* The program has connected to another server, because inboxd asks for no password. */
	if (strcasestr(last, "password authentication failed") != NULL ||
		strcasestr(last, "no password supplied") != NULL)
		help = login;
	if (WIFSIGNALED(status))
		(void)snprintf(how, sizeof how, "the program was ended by signal %d (SIG%s)",
			WTERMSIG(status),
			sigabbrev_np(WTERMSIG(status)) != NULL ? sigabbrev_np(WTERMSIG(status))
							       : "?");
	else
		(void)snprintf(how, sizeof how, "the program exited with code %d", code);
	if (help == NULL && code == EXIT_NOT_FOUND)
		help = "a command was not found: write absolute paths, or set PATH in "
		       "`environment`";
	if (help == NULL && code == EXIT_NOT_EXECUTABLE)
		help = "a shell was not allowed to execute a command";
	if (help == NULL && last[0] == '\0' && WIFEXITED(status))
		help = "it wrote nothing to standard error";
	(void)snprintf(ret, EXPLAIN_MAX, "%s%s%s%s%s%s", how, last[0] != '\0' ? ": " : "", last,
		help != NULL ? " (" : "", help != NULL ? help : "", help != NULL ? ")" : "");
}

void explain_start(const char *program, int error, char ret[EXPLAIN_MAX])
{
	(void)snprintf(ret, EXPLAIN_MAX, "%s could not be started: %s%s", program, strerror(error),
		error == ENOENT ? " (either it, the interpreter in its first line, or `directory`)"
			: error == ENOEXEC ? " (a script needs a first line as in #!/bin/sh)"
					   : "");
}
