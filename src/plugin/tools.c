/* SPDX-License-Identifier: MIT */
/* Asks /proc and the dynamic linker, so that no tool is needed to build inboxd. */
#include "plugin/tools.h"

#include "base/fd.h"

#include <dlfcn.h>
#include <fnmatch.h>
#include <limits.h>
#include <link.h>
#include <stdio.h>

#if __has_include(<valgrind/valgrind.h>)
#include <valgrind/valgrind.h>
#else
#define VALGRIND_COUNT_ERRORS 0 /* Then only valgrind's --error-exitcode reports its errors. */
#endif

/* The variable holds the user's LD_PRELOAD while ours is set. */
#define SAVED_PRELOAD "INBOXD_LD_PRELOAD"

enum { PROC_FILE_MAX = 4 << 20 };

/* A preloaded sanitizer starts at the first allocation.  If that is in a constructor which holds
 * the lock of the locale, as that of p11-kit does, the lock breaks, and exit hangs. */
static void start_sanitizer(void)
{
	void *volatile first = malloc(1);
	free(first);
}
__attribute__((used, section(".preinit_array"))) static void (*const at_start)(
	void) = start_sanitizer;

bool tools_has_debugger(void)
{
	static const char label[] = "TracerPid:";
	AUTO(buf) struct buf status = {0}, name = {0};
	struct err ignored;
	if (fd_read_file("/proc/self/status", PROC_FILE_MAX, &status, &ignored) != RC_OK)
		return false;
	const char *line = strstr(buf_str(&status), label);
	AUTO(free) char *path = xasprintf(
		"/proc/%ld/comm", line != NULL ? strtol(line + strlen(label), NULL, 10) : 0);
	return fd_read_file(path, PROC_FILE_MAX, &name, &ignored) == RC_OK &&
		(strstr(buf_str(&name), "gdb") != NULL || strstr(buf_str(&name), "lldb") != NULL);
}

static int has_name(struct dl_phdr_info *object, size_t size, void *part)
{
	(void)size;
	return strstr(object->dlpi_name, part) != NULL;
}

bool tools_has_valgrind(void)
{
	return dl_iterate_phdr(has_name, UNCONST("/vgpreload_core")) != 0;
}

bool tools_has_sanitizer(void)
{
	return dlsym(RTLD_DEFAULT, "__asan_init") != NULL ||
		dlsym(RTLD_DEFAULT, "__tsan_init") != NULL ||
		dlsym(RTLD_DEFAULT, "__lsan_init") != NULL;
}

bool tools_check_memory(void)
{
	return tools_has_sanitizer() ||
		dl_iterate_phdr(has_name, UNCONST("/vgpreload_memcheck")) != 0;
}

unsigned tools_count_errors(void)
{
	return (unsigned)VALGRIND_COUNT_ERRORS;
}

bool tools_is_sanitizer(const char *library)
{
	const char *slash = strrchr(library, '/');
	return fnmatch("lib@(@(a|l|t|ub)san.so|clang_rt.*san)*",
		       slash != NULL ? slash + 1 : library, FNM_EXTMATCH) == 0;
}

/* UBSan goes on after a finding unless it is told otherwise, and then nothing would fail. */
void tools_preload(const char *libraries)
{
	const char *given = getenv("LD_PRELOAD");
	AUTO(free) char *all = xasprintf("%s%s", libraries, given != NULL ? given : "");
	(void)setenv(SAVED_PRELOAD, given != NULL ? given : "", 1);
	(void)setenv("LD_PRELOAD", all, 1);
	(void)setenv("UBSAN_OPTIONS", "halt_on_error=1:print_stacktrace=1", 0);
}

bool tools_end_preload(void)
{
	const char *saved = getenv(SAVED_PRELOAD);
	if (saved == NULL)
		return false;
	if (saved[0] != '\0')
		(void)setenv("LD_PRELOAD", saved, 1);
	else
		(void)unsetenv("LD_PRELOAD");
	(void)unsetenv(SAVED_PRELOAD);
	return true;
}

void tools_restart_with(const char *libraries)
{
	if (tools_end_preload() || libraries[0] == '\0' || tools_has_sanitizer())
		return;
	char **arguments = tools_own_arguments(0);
	tools_preload(libraries);
	(void)fflush(NULL);
	(void)execv(tools_own_program(), arguments);
	(void)tools_end_preload();
}

/* The link still leads to this program after an upgrade has replaced its file.  Under valgrind it
 * leads to valgrind, unless it is read. */
const char *tools_own_program(void)
{
	static const char link[] = "/proc/self/exe";
	static char path[PATH_MAX];
	return tools_has_valgrind() && readlink(link, path, sizeof path - 1) > 0 ? path : link;
}

/* Holds the arguments of this process, each with a NUL behind it. */
static struct buf own_arguments;

char **tools_hide_arguments(int argc, char **argv)
{
	for (int i = 0; i < argc; i++)
		buf_add(&own_arguments, argv[i], strlen(argv[i]) + 1);
	char **copy = xcalloc((size_t)argc + 1, sizeof *copy);
	for (int i = 0; i < argc; i++)
		copy[i] = xstrdup(argv[i]);
	for (int i = 1; i < argc; i++)
		memset(argv[i], 0, strlen(argv[i]));
	return copy;
}

char **tools_own_arguments(unsigned spare)
{
	static char **all;
	struct buf *text = &own_arguments;
	struct err ignored;
	size_t n = spare;
	if (text->size == 0 &&
		fd_read_file("/proc/self/cmdline", PROC_FILE_MAX, text, &ignored) != RC_OK)
		buf_clear(text);
	all = xrealloc(all, (spare + text->size + 1) * sizeof *all);
	for (size_t at = 0; at < text->size; at += strlen(all[n++]) + 1)
		all[n] = (char *)text->data + at;
	all[n] = NULL;
	return all;
}
