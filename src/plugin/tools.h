/* SPDX-License-Identifier: MIT */
/* Finds out whether a debugger, valgrind or a sanitizer watches this process, and starts one. */
#ifndef INBOXD_PLUGIN_TOOLS_H
#define INBOXD_PLUGIN_TOOLS_H

#include <stdbool.h>

bool tools_has_debugger(void);
bool tools_has_valgrind(void);
/* Returns whether a sanitizer is loaded that reserves terabytes of addresses. */
bool tools_has_sanitizer(void);
/* Returns whether such a sanitizer or memcheck is there to find wrong uses of memory. */
bool tools_check_memory(void);
/* Counts the errors that valgrind has reported. */
unsigned tools_count_errors(void);

/* Returns whether a library, by its name or path, is the runtime of a sanitizer. */
bool tools_is_sanitizer(const char *library);

/* A sanitizer must be loaded before all other libraries, so a program must start with it.  This
 * changes the environment for the next exec.  `libraries` has paths, each followed by a colon. */
void tools_preload(const char *libraries);
/* Restores the environment in the program that was started, and returns whether that was due. */
bool tools_end_preload(void);
/* Starts this program again with these libraries, and with the arguments that it has got.  Returns
 * if they are loaded already, or if that fails. */
void tools_restart_with(const char *libraries);

/* Returns the file by which this program can be executed again. */
const char *tools_own_program(void);
/* Removes the arguments from the command line, which every user of the host can read, and returns a
 * copy of argv.  It is never freed. */
char **tools_hide_arguments(int argc, char **argv);
/* Returns the arguments of this process, with room for `spare` more in front.  They are never
 * freed. */
char **tools_own_arguments(unsigned spare);

#endif
