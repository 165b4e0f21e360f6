/* SPDX-License-Identifier: MIT */
/* Checks before a program starts whether it can be started. */
#ifndef INBOXD_HANDLERS_EXEC_COMMAND_H
#define INBOXD_HANDLERS_EXEC_COMMAND_H

#include <stdbool.h>

enum { COMMAND_ERROR_MAX = 600 };

/* name: an absolute path, or the name of a file in PATH.  False, and why: it is missing, not
 * executable, or a script whose interpreter is missing. */
bool command_check(const char *name, char ret_error[COMMAND_ERROR_MAX]);
/* The same for the first argument that is no option: false if it is hidden in a home directory. */
bool command_check_script(const char *path, char ret_error[COMMAND_ERROR_MAX]);

#endif
