/* SPDX-License-Identifier: MIT */
/* Each file is written under another name and then renamed, so running workers keep theirs. */
#include "plugin/build.h"

#include "base/fd.h"
#include "base/hash.h"
#include "plugin/debuglink.h"
#include "plugin/libraries.h"
#include "plugin/tools.h"

#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <libgen.h>
#include <link.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>

/* No handler can have these names. */
#define LIST_FILE "+libraries.so"
#define UNFINISHED_FILE "+new"

enum { LIBRARY_MAX_BYTES = 256 << 20 };

/* ---- reading --------------------------------------------------------------------------------- */

struct reading {
	struct build *build;
	struct buf hashes;
	struct err *err;
	bool has_failed;
};

static void add_name(struct buf *names, const char *name)
{
	buf_add(names, name, strlen(name) + 1);
}

static void add_file(struct build *b, const char *name, struct buf *take_content)
{
	b->files = xrealloc(b->files, (b->n_files + 1) * sizeof *b->files);
	b->files[b->n_files++] = (struct build_file){xstrdup(name), *take_content};
	*take_content = (struct buf){0};
}

/* A backtrace needs it after a rollback, too, when the installed one is that of another build. */
static void add_debug_file(struct build *b, const char *path)
{
	AUTO(buf) struct buf content = {0};
	AUTO(free) char *name = debuglink_read(path, &b->files[b->n_files - 1].content, &content);
	if (name != NULL)
		add_file(b, name, &content);
}

static void add_hash(struct buf *hashes, struct bytes content)
{
	uint8_t hash[HASH_SIZE];
	hash_sha256(content, hash);
	buf_add(hashes, hash, sizeof hash);
}

static void add_sanitizer(void *out, const char *name, const char *path)
{
	(void)name;
	if (tools_is_sanitizer(path))
		buf_addf(out, "%s:", path);
}

void build_add_sanitizers(const char *path, struct buf *out)
{
	AUTO(buf) struct buf content = {0};
	struct err ignored;
	struct stat st;
	if (stat(path, &st) == 0 && S_ISREG(st.st_mode) &&
		fd_read_file(path, LIBRARY_MAX_BYTES, &content, &ignored) == RC_OK)
		libraries_each(path, &content, add_sanitizer, out);
}

static void add_library(void *arg, const char *asked, const char *path)
{
	struct reading *r = arg;
	struct build *b = r->build;
	AUTO(buf) struct buf content = {0};
	const char *name = strchr(asked, '/') != NULL ? strrchr(asked, '/') + 1 : asked;
	add_sanitizer(&b->sanitizers, asked, path);
	if (library_is_runtime(path) || r->has_failed)
		return;
	struct stat st = {0};
	const bool is_large = stat(path, &st) == 0 && st.st_size > LIBRARY_MAX_BYTES;
	if (is_large) /* Its size and time stand for its content. */
		buf_addf(&content, "%jd %jd", (intmax_t)st.st_size, (intmax_t)st.st_mtime);
	else
		r->has_failed = fd_read_file(path, LIBRARY_MAX_BYTES, &content, r->err) != RC_OK;
	add_hash(&r->hashes, buf_bytes(&content));
	add_name(&b->sources, path);
	add_name(&b->needed, name);
	if (is_large || library_knows_its_place(&content)) {
		buf_addf(&b->directories, ":%.*s", (int)(strrchr(path, '/') - path), path);
	} else {
		add_file(b, name, &content);
		add_debug_file(b, path);
	}
}

static void add_list(struct build *b)
{
	AUTO(free) char *directories = xasprintf("$ORIGIN%s", buf_str(&b->directories));
	struct buf list = {0};
	for (size_t i = 0; i < b->n_files; i++)
		if (fnmatch("*.debug", b->files[i].name, 0) != 0)
			library_drop_paths(&b->files[i].content);
	library_make_list(buf_bytes(&b->needed), directories, &list);
	add_file(b, LIST_FILE, &list);
}

void build_of_file(struct build *b, const char *name, struct buf *take_content)
{
	AUTO(free) char *file = xasprintf("%s.so", name);
	add_name(&b->needed, file);
	add_file(b, file, take_content);
}

enum rc build_read(struct build *b, const char *name, const char *path, struct buf *take_content,
	struct err *err)
{
	struct reading r = {b, .err = err};
	uint8_t hash[HASH_SIZE];
	add_hash(&r.hashes, buf_bytes(take_content));
	build_of_file(b, name, take_content);
	add_debug_file(b, path);
	struct buf plugin = b->files[0].content; /* The array of files may move. */
	libraries_each(path, &plugin, add_library, &r);
	memcpy(hash, r.hashes.data, sizeof hash);
	if (b->sources.size != 0) {
		hash_sha256(buf_bytes(&r.hashes), hash);
		memcpy(hash, r.hashes.data, sizeof b->id.s / 4);
		add_list(b);
	}
	(void)hex_write(b->id.s, bytes_of(hash, sizeof b->id.s / 2));
	buf_done(&r.hashes);
	return r.has_failed ? err_ctx(err, "a library of %s", path) : RC_OK;
}

static int is_other_file(const struct dirent *e)
{
	return e->d_name[0] != '.' && strcmp(e->d_name, UNFINISHED_FILE) != 0;
}

enum rc build_read_kept(
	struct build *b, const char *name, const char *id, const char *path, struct err *err)
{
	AUTO(buf) struct buf content = {0};
	AUTO(free) char *copy = xstrdup(path);
	const char *home = dirname(copy);
	struct dirent **entries = NULL;
	if (fd_read_file(path, LIBRARY_MAX_BYTES, &content, err) != RC_OK)
		return err->rc;
	(void)snprintf(b->id.s, sizeof b->id.s, "%s", id);
	libraries_each(path, &content, add_sanitizer, &b->sanitizers);
	build_of_file(b, name, &content);
	const int n = scandir(home, &entries, is_other_file, alphasort);
	enum rc rc = RC_OK;
	for (int i = 0; i < n; i++) {
		AUTO(free) char *other = xasprintf("%s/%s", home, entries[i]->d_name);
		if (rc == RC_OK && strcmp(other, path) != 0) {
			rc = fd_read_file(other, LIBRARY_MAX_BYTES, &content, err);
			add_file(b, entries[i]->d_name, &content);
		}
		free(entries[i]);
	}
	free(entries);
	return rc;
}

bool build_has_libraries(const struct build *b)
{
	for (size_t i = 0; i < b->n_files; i++)
		if (strcmp(b->files[i].name, LIST_FILE) == 0)
			return true;
	return false;
}

void build_done(struct build *b)
{
	for (size_t i = 0; i < b->n_files; i++) {
		free(b->files[i].name);
		buf_done(&b->files[i].content);
	}
	free(b->files);
	buf_done(&b->needed);
	buf_done(&b->directories);
	buf_done(&b->sources);
	buf_done(&b->sanitizers);
	*b = (struct build){0};
}

/* ---- the store ------------------------------------------------------------------------------- */

static int open_locked(int parent, const char *path, int lock)
{
	AUTO(fd) int fd = openat(parent, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW);
	return fd >= 0 && flock(fd, lock) == 0 ? TAKE_FD(fd) : -1;
}

static bool has_content(int directory, const char *name, struct bytes wanted)
{
	AUTO(fd) int fd = openat(directory, name, O_RDONLY | O_CLOEXEC);
	AUTO(buf) struct buf present = {0};
	struct err ignored;
	return fd >= 0 && fd_read_all(fd, wanted.size, &present, &ignored) == RC_OK &&
		bytes_equal(buf_bytes(&present), wanted);
}

static bool write_file(int directory, const struct build_file *f, bool is_durable)
{
	if (has_content(directory, f->name, buf_bytes(&f->content)))
		return true;
	(void)unlinkat(directory, UNFINISHED_FILE, 0);
	AUTO(fd) int fd =
		openat(directory, UNFINISHED_FILE, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0400);
	return fd >= 0 && fd_write_all(fd, f->content.data, f->content.size) &&
		(!is_durable || fsync(fd) == 0) &&
		renameat(directory, UNFINISHED_FILE, directory, f->name) == 0 &&
		(!is_durable || fsync(directory) == 0);
}

/* Whoever changes a store holds its lock. */
enum rc build_store(
	const struct build *b, const char *store, bool is_durable, int *ret_fd, struct err *err)
{
	const char *file = b->files[0].name;
	AUTO(free) char *name = xasprintf("%.*s-%s", (int)strlen(file) - 3, file, b->id.s);
	(void)mkdir(store, 0700);
	AUTO(fd) int all = open_locked(AT_FDCWD, store, LOCK_EX);
	AUTO(fd) int fd = all >= 0 && (mkdirat(all, name, 0700) == 0 || errno == EEXIST)
		? open_locked(all, name, LOCK_SH)
		: -1;
	bool is_written = fd >= 0;
	for (size_t i = 0; is_written && i < b->n_files; i++)
		is_written = write_file(fd, &b->files[i], is_durable);
	if (!is_written)
		return err_set(err, RC_FATAL, "cannot write into %s: %s", store, strerror(errno));
	(void)futimens(fd, NULL);
	*ret_fd = TAKE_FD(fd);
	return RC_OK;
}

static void remove_build(int store, const char *name)
{
	const int fd = open_locked(store, name, LOCK_EX | LOCK_NB);
	DIR *files = fd >= 0 ? fdopendir(fd) : NULL;
	if (files == NULL)
		return;
	for (const struct dirent *e; (e = readdir(files)) != NULL;)
		(void)unlinkat(fd, e->d_name, 0);
	(void)unlinkat(store, name, AT_REMOVEDIR);
	(void)closedir(files);
}

void build_store_clean(const char *store, bool (*is_kept)(void *arg, const char *name), void *arg)
{
	const int fd = open_locked(AT_FDCWD, store, LOCK_EX);
	DIR *all = fd >= 0 ? fdopendir(fd) : NULL;
	if (all == NULL)
		return;
	for (const struct dirent *e; (e = readdir(all)) != NULL;)
		if (fnmatch("*-????????????", e->d_name, 0) == 0 && !is_kept(arg, e->d_name))
			remove_build(fd, e->d_name);
	(void)closedir(all);
}

/* A profiler or a core file needs the build after its process has ended. */
static bool is_recent(void *store, const char *name)
{
	AUTO(free) char *path = xasprintf("%s/%s", (const char *)store, name);
	struct stat st;
	return stat(path, &st) == 0 && time(NULL) - st.st_mtime < 600;
}

char *build_temporary_store(void)
{
	const char *given = getenv("TMPDIR");
	char *store = xasprintf("%s/inboxd-builds-%u",
		given != NULL && given[0] == '/' ? given : "/tmp", (unsigned)geteuid());
	struct stat st;
	(void)mkdir(store, 0700);
	/* Another user may have made it first, to put other code into it. */
	if (lstat(store, &st) != 0 || !S_ISDIR(st.st_mode) || st.st_uid != geteuid() ||
		(st.st_mode & 077) != 0) {
		free(store);
		return NULL;
	}
	build_store_clean(store, is_recent, store);
	return store;
}

/* ---- loading --------------------------------------------------------------------------------- */

char *build_file_path(const char *store, const char *name, const char *id)
{
	return xasprintf("%s/%s-%s/%s.so", store, name, id, name);
}

char *build_load_path(int directory_fd)
{
	AUTO(free) char *link = xasprintf("/proc/self/fd/%d", directory_fd);
	AUTO(free) char *directory = realpath(link, NULL);
	if (directory == NULL)
		return NULL;
	if (faccessat(directory_fd, LIST_FILE, F_OK, 0) == 0)
		return xasprintf("%s/" LIST_FILE, directory);
	const char *name = strrchr(directory, '/') + 1;
	return xasprintf(
		"%s/%.*s.so", directory, (int)(strlen(name) - sizeof(struct build_id)), name);
}

static enum rc check_library(int directory, const char *home, const char *name, struct err *err)
{
	void *handle = dlopen(name, RTLD_LAZY | RTLD_NOLOAD);
	struct link_map *map = NULL;
	AUTO(buf) struct buf loaded = {0};
	if (handle == NULL || dlinfo(handle, RTLD_DI_LINKMAP, (void *)&map) != 0 ||
		strncmp(map->l_name, home, strlen(home)) == 0 ||
		(fd_read_file(map->l_name, LIBRARY_MAX_BYTES, &loaded, err) == RC_OK &&
			has_content(directory, name, buf_bytes(&loaded))))
		return RC_OK;
	return err_set(err, RC_FATAL,
		"another handler of the consumer has loaded a different %s, and a worker can have "
		"only one: link the library statically, or use two consumers",
		name);
}

enum rc build_check_loaded(const char *load_path, struct err *err)
{
	AUTO(free) char *copy = xstrdup(load_path);
	const char *home = dirname(copy);
	DIR *files = strstr(load_path, "/" LIST_FILE) != NULL ? opendir(home) : NULL;
	enum rc rc = RC_OK;
	if (files == NULL)
		return RC_OK;
	for (const struct dirent *e; rc == RC_OK && (e = readdir(files)) != NULL;)
		if (strchr(".+", e->d_name[0]) == NULL)
			rc = check_library(dirfd(files), home, e->d_name, err);
	(void)closedir(files);
	return rc;
}
