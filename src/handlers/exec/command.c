/* SPDX-License-Identifier: MIT */
#include "command.h"
#include "explain.h"

#include "base/buf.h"
#include "base/fd.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

enum { MOST_FIRST_LINE = 256 }; /* the kernel looks for the interpreter in these bytes */

static const char usual_path[] = "/usr/local/bin:/usr/bin:/bin";

/* A text that is too long is cut. */
#define SAY(...) ((void)!snprintf(ret_error, COMMAND_ERROR_MAX, __VA_ARGS__))

/* The service cannot see these directories, because its unit has ProtectHome. */
static bool is_below_home(const char *path)
{
	return strncmp(path, "/home/", 6) == 0 || strncmp(path, "/root/", 6) == 0;
}

static bool is_file(const char *path, char ret_error[COMMAND_ERROR_MAX])
{
	struct stat st;
	if (stat(path, &st) != 0) {
		bool is_hidden = is_below_home(path) && (errno == ENOENT || errno == EACCES);
		SAY("%s: %s%s", path,
			errno == ENOENT ? "there is no such program" : strerror(errno),
			is_hidden
				? "; the service sees home directories only with " EXPLAIN_DROP_IN(
					  "home.conf")
				: strncmp(path, "/tmp/", 5) == 0 ? "; " EXPLAIN_TMP
								 : "");
		return false;
	}
	if (S_ISDIR(st.st_mode)) {
		SAY("%s is a directory, not a program", path);
		return false;
	}
	if (access(path, X_OK) != 0) {
		SAY("%s is not executable: chmod +x, or name its interpreter first, as in "
		    "[python3, %s]",
			path, path);
		return false;
	}
	return true;
}

static char *search(const char *name, char ret_error[COMMAND_ERROR_MAX])
{
	const char *path = getenv("PATH");
	for (const char *p = path != NULL ? path : usual_path; *p != '\0';) {
		size_t n = strcspn(p, ":");
		char *file = xasprintf("%.*s/%s", (int)n, p, name);
		struct stat st;
		if (n != 0 && stat(file, &st) == 0 && S_ISREG(st.st_mode) &&
			access(file, X_OK) == 0)
			return file;
		free(file);
		p += n + (p[n] == ':');
	}
	SAY("there is no program \"%s\" in PATH (%s): write its absolute path", name,
		path != NULL ? path : usual_path);
	return NULL;
}

static size_t read_first_line(const char *path, char ret[MOST_FIRST_LINE + 1])
{
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n = fd >= 0 ? read(fd, ret, MOST_FIRST_LINE) : 0;
	ret[n > 0 ? n : 0] = '\0';
	return n > 0 ? (size_t)n : 0;
}

static bool is_text(const char *s, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (iscntrl((unsigned char)s[i]) && !isspace((unsigned char)s[i]))
			return false;
	return n != 0;
}

/* Whether a script names an interpreter in its first line that exists; true if it is no script. */
static bool has_interpreter(const char *path, char ret_error[COMMAND_ERROR_MAX])
{
	char line[MOST_FIRST_LINE + 1], why[COMMAND_ERROR_MAX];
	size_t size = read_first_line(path, line);
	if (size < 2 || line[0] != '#' || line[1] != '!') {
		if (is_text(line, size))
			SAY("%s is a script without an interpreter: its first line must be as in "
			    "#!/usr/bin/python3",
				path);
		return !is_text(line, size);
	}
	line[strcspn(line, "\n")] = '\0';
	if (strchr(line, '\r') != NULL) {
		SAY("%s has lines that end with a carriage return, which becomes part of the "
		    "interpreter's name: "
		    "save it with the line ends of Unix",
			path);
		return false;
	}
	char *interpreter = line + 2 + strspn(line + 2, " \t");
	char *argument = interpreter + strcspn(interpreter, " \t");
	if (*argument != '\0')
		*argument++ = '\0';
	argument += strspn(argument, " \t");
	argument[strcspn(argument, " \t")] = '\0';
	size_t n = strlen(interpreter);
	bool is_by_env = n >= 4 && strcmp(interpreter + n - 4, "/env") == 0 && *argument != '\0' &&
		*argument != '-' && strchr(argument, '=') == NULL;
	char *found = is_by_env ? search(argument, why) : NULL;
	free(found);
	if (is_by_env ? found != NULL : is_file(interpreter, why))
		return true;
	SAY("%.250s names its interpreter in the first line, but %.300s", path, why);
	return false;
}

bool command_check_script(const char *path, char ret_error[COMMAND_ERROR_MAX])
{
	/* With a blank it may be a command line for a shell. */
	return !is_below_home(path) || strchr(path, ' ') != NULL || access(path, F_OK) == 0 ||
		is_file(path, ret_error);
}

bool command_check(const char *name, char ret_error[COMMAND_ERROR_MAX])
{
	AUTO(free) char *path = NULL;
	if (name[0] == '/')
		path = xstrdup(name);
	else if (strchr(name, '/') == NULL)
		path = search(name, ret_error);
	else
		SAY("%s: write an absolute path, or a bare name to be found in PATH", name);
	if (path != NULL && is_file(path, ret_error) && has_interpreter(path, ret_error))
		return true;
	if (strchr(name, ' ') != NULL && access(name, F_OK) != 0)
		SAY("there is no program \"%s\": a program and its arguments are a list, as in "
		    "[/usr/bin/python3, /srv/shop/order.py]",
			name);
	return false;
}
