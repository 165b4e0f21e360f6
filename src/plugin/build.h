/* SPDX-License-Identifier: MIT */
/* A build is a plugin's file with its helper libraries.  It is known by the hash of their content,
 * and lies in the directory NAME-ID of a store, where debuggers and profilers find it. */
#ifndef INBOXD_PLUGIN_BUILD_H
#define INBOXD_PLUGIN_BUILD_H

#include "base/buf.h"
#include "base/err.h"

/* The id is the beginning of what sha256sum prints for the file.  With helper libraries, only its
 * first half is, and the other one also depends on them. */
struct build_id {
	char s[13];
};

static inline bool build_ids_share_file(struct build_id a, struct build_id b)
{
	return memcmp(a.s, b.s, sizeof a.s / 2) == 0;
}

struct build {
	struct build_id id;
	struct build_file {
		char *name;
		struct buf content;
	} *files; /* The plugin comes first, then copied libraries and debugging information. */
	size_t n_files;
	struct buf needed; /* Lists the names of the plugin and its libraries, each with a NUL. */
	struct buf directories; /* Lists where the other libraries are, each behind a colon. */
	struct buf sources;     /* Lists the paths of the helper libraries, each with a NUL. */
	struct buf sanitizers;  /* Lists what must be preloaded, as tools_preload wants it. */
};

/* Takes the content of the plugin's file, and reads its libraries.  build_done is due in any case.
 */
enum rc build_read(struct build *b, const char *name, const char *path, struct buf *take_content,
	struct err *err) MUST_CHECK;
/* Reads a build of a store again, by its build_file_path. */
enum rc build_read_kept(struct build *b, const char *name, const char *id, const char *path,
	struct err *err) MUST_CHECK;
/* Makes a build of one file, without an id. */
void build_of_file(struct build *b, const char *name, struct buf *take_content);
void build_done(struct build *b);

static inline void auto_build(struct build *b)
{
	build_done(b);
}

/* Appends the sanitizers that a plugin's file needs, as the member `sanitizers` has them. */
void build_add_sanitizers(const char *path, struct buf *out);

bool build_has_libraries(const struct build *b);

/* Writes a build into a store, which is made if it is missing.  *ret_fd is its directory, which is
 * not removed while that is open. */
enum rc build_store(const struct build *b, const char *store, bool is_durable, int *ret_fd,
	struct err *err) MUST_CHECK;
/* Returns the user's store below TMPDIR, without the builds that are not in use; or NULL. */
char *build_temporary_store(void);
/* Removes the builds of a store that are not in use, unless is_kept says otherwise of NAME-ID. */
void build_store_clean(const char *store, bool (*is_kept)(void *arg, const char *name), void *arg);

/* These return paths, which the caller frees: that of the plugin's file in a store, and what dlopen
 * gets for the directory of a build, or NULL if that was removed. */
char *build_file_path(const char *store, const char *name, const char *id);
char *build_load_path(int directory_fd);

/* Fails if this process has loaded a library of the build from elsewhere, with another content. */
enum rc build_check_loaded(const char *load_path, struct err *err) MUST_CHECK;

#endif
