/* SPDX-License-Identifier: MIT */
/* Finds a handler by its bare name, checks it, and loads a private copy of it. */
#ifndef INBOXD_HOST_LOADER_H
#define INBOXD_HOST_LOADER_H

#include "base/err.h"
#include "config/config.h"
#include "plugin/build.h"
#include <inboxd/handler.h>

#include <sys/stat.h>

/* The file that a handler was loaded from, as it was then. */
struct handler_file {
	char path[4096];
	struct stat st;
};

/* A copy that nobody can change. */
struct handler_copy {
	struct handler_file file;
	int fd;                /* owned; a read-only file, or the directory of a build */
	struct build_id build; /* "" for a handler that comes with inboxd */
	char sanitizers[512];  /* what the process must be started with: see tools_preload */
};

/* Says how a handler is copied.  Without a store, the copy is a file in memory if that will do. */
struct handler_source {
	const char *runtime_directory; /* for where no code may be run from memory files */
	const char *store;             /* of the daemon's builds; may be NULL */
	bool is_for_tools;             /* Debuggers and profilers need a file with a name. */
	struct buf *ret_libraries;     /* gets the paths of helper libraries; may be NULL */
};

/* Looks for NAME.so in the directories.  RC_FATAL if it is in none of them, with the names that are
 * there, or in two.  Opens no handler.  The configuration has checked that the name is bare. */
enum rc handler_find(const struct string_list *directories, const char *name,
	struct handler_file *ret, struct err *err) MUST_CHECK;

/* Whether two finds gave the same file, unchanged. */
bool handler_file_equal(const struct handler_file *a, const struct handler_file *b);

/* NULL if nobody but root and we ourselves can write to a file or directory, else what is wrong.
 * Writing by the group is fine where the group is root's or ours; a directory open to all is where
 * it is sticky, because nobody can replace there what belongs to root or us.  Pure. */
const char *handler_objection(const struct stat *st, uid_t our_user, gid_t our_group);

/* The same for "/", "/usr", "/usr/lib", …, without the last component of the path.  RC_FATAL. */
enum rc handler_check_directories(const char *path, struct err *err) MUST_CHECK;

/* Finds the handler, checks it and those who can write to it, and copies it into memory, or into
 * runtime_directory where no code may be run from memory files.  Runs nothing of it.  RC_FATAL;
 * every refusal says which file and what to do. */
enum rc handler_copy_take(const struct string_list *directories, const char *name,
	const char *runtime_directory, struct handler_copy *ret, struct err *err) MUST_CHECK;
/* These do the same for a file that was found, and for a build that a store has kept. */
enum rc handler_copy_read(const struct handler_file *file, const char *name,
	const struct handler_source *source, struct handler_copy *ret, struct err *err) MUST_CHECK;
enum rc handler_copy_kept(const char *store, const char *name, const char *id,
	const struct handler_source *source, struct handler_copy *ret, struct err *err) MUST_CHECK;
/* These are the two steps for a file that a person has named, which any user may own.  The second
 * one frees the build. */
enum rc handler_read_named(const struct handler_file *file, const char *name, struct build *ret,
	struct err *err) MUST_CHECK;
enum rc handler_copy_build(const struct handler_file *file, struct build *take,
	const struct handler_source *source, struct handler_copy *ret, struct err *err) MUST_CHECK;
void handler_copy_done(struct handler_copy *copy); /* {.fd = -1} is fine */

/* Loads the copy, which it takes over, and gives the handler's entries; those that its struct
 * does not have are zero.  The code stays until the process ends, because threads of the handler
 * may still run.  RC_FATAL. */
enum rc handler_load(
	struct handler_copy *copy, struct inboxd_handler *ret, struct err *err) MUST_CHECK;

#endif
