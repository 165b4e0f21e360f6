/* SPDX-License-Identifier: MIT */
/* Finds, checks, copies and loads the shared object of a handler. */
#include "host/load/loader.h"

#include "base/fd.h"
#include "base/log.h"
#include "base/nearest.h"
#include "config/route.h"
#include "host/load/object.h"
#include "plugin/symbols.h"

#include <dlfcn.h>
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <link.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>

enum { FILE_MAX_BYTES = 256 << 20, LEAST_ABI_MINOR = 14 };

#define SUFFIX ".so"

/* ---- finding ------------------------------------------------------------------------- */

/* Says where it was looked for, and what there is. */
static enum rc not_found(const struct string_list *directories, const char *name, struct err *err)
{
	AUTO(buf) struct buf searched = {0}, names = {0};
	glob_t found = {0};
	for (size_t i = 0; i < directories->n; i++) {
		AUTO(free) char *pattern = xasprintf("%s/*" SUFFIX, directories->items[i]);
		(void)glob(pattern, i != 0 ? GLOB_APPEND : 0, NULL, &found);
		buf_addf(&searched, "%s%s", i != 0 ? ", " : "", directories->items[i]);
	}
	for (size_t i = 0; i < found.gl_pathc; i++) {
		char *path = found.gl_pathv[i], *file = strrchr(path, '/') + 1;
		file[strlen(file) - strlen(SUFFIX)] = '\0';
		memmove(path, file, strlen(file) + 1);
		buf_addf(&names, "%s%s", i != 0 ? ", " : "; there are ", path);
	}
	const char *near =
		nearest_name(bytes_str(name), (const char *const *)found.gl_pathv, found.gl_pathc);
	if (near != NULL) {
		buf_clear(&names);
		buf_addf(&names, "; did you mean %s?", near);
	}
	if (found.gl_pathc == 0)
		buf_add_str(&names, "; install it, or set handlers.directory");
	globfree(&found);
	return err_set(err, RC_FATAL, "no handler \"%s\": there is no %s" SUFFIX " in %s%s", name,
		name, buf_str(&searched), buf_str(&names));
}

/* Commands that root starts become the service's user, which may surprise. */
static enum rc cannot_look(const char *path, struct err *err)
{
	const int cause = errno;
	const struct passwd *user = cause == EACCES ? getpwuid(geteuid()) : NULL;
	if (user == NULL)
		return err_set(err, RC_FATAL, "cannot look at %s: %s", path, strerror(cause));
	return err_set(err, RC_FATAL,
		"cannot look at %s: %s for the user %s; move the handler to where that user can "
		"read it",
		path, strerror(cause), user->pw_name);
}

enum rc handler_find(const struct string_list *directories, const char *name,
	struct handler_file *ret, struct err *err)
{
	struct handler_file found = {.path = ""};
	for (size_t i = 0; i < directories->n; i++) {
		struct handler_file this = {.path = ""};
		int n = snprintf(
			this.path, sizeof this.path, "%s/%s" SUFFIX, directories->items[i], name);
		errno = ENAMETOOLONG;
		if (n >= (int)sizeof this.path || stat(this.path, &this.st) != 0) {
			if (errno == ENOENT || errno == ENOTDIR)
				continue;
			return cannot_look(this.path, err);
		}
		if (found.path[0] == '\0')
			found = this;
		/* Two paths may lead to the same file, if a directory is a link to another. */
		else if (found.st.st_dev != this.st.st_dev || found.st.st_ino != this.st.st_ino)
			return err_set(err, RC_FATAL,
				"two handlers are called \"%s\": %s and %s; rename or remove one",
				name, found.path, this.path);
	}
	if (found.path[0] == '\0')
		return not_found(directories, name, err);
	*ret = found;
	return RC_OK;
}

bool handler_file_equal(const struct handler_file *a, const struct handler_file *b)
{
	return strcmp(a->path, b->path) == 0 && a->st.st_dev == b->st.st_dev &&
		a->st.st_ino == b->st.st_ino && a->st.st_size == b->st.st_size &&
		a->st.st_mtim.tv_sec == b->st.st_mtim.tv_sec &&
		a->st.st_mtim.tv_nsec == b->st.st_mtim.tv_nsec;
}

/* ---- who could put other code into it -------------------------------------------------- */

const char *handler_objection(const struct stat *st, uid_t our_user, gid_t our_group)
{
	if (st->st_uid != 0 && st->st_uid != our_user)
		return "belongs neither to root nor to the user that inboxd runs as";
	if (S_ISDIR(st->st_mode) && (st->st_mode & S_ISVTX) != 0)
		return NULL;
	if ((st->st_mode & S_IWOTH) != 0)
		return "can be written by everybody";
	if ((st->st_mode & S_IWGRP) != 0 && st->st_gid != 0 && st->st_gid != our_group)
		return "can be written by a group that is neither root's nor that of inboxd";
	return NULL;
}

static enum rc check_owner(const char *path, const struct stat *st, struct err *err)
{
	const char *objection = handler_objection(st, geteuid(), getegid());
	if (objection == NULL)
		return RC_OK;
	return err_set(err, RC_FATAL,
		"%s %s (owner %u:%u, mode %04o), so others could put their code into inboxd: chown "
		"or chmod it",
		path, objection, (unsigned)st->st_uid, (unsigned)st->st_gid,
		(unsigned)(st->st_mode & 07777));
}

enum rc handler_check_directories(const char *path, struct err *err)
{
	for (const char *p = strchr(path, '/'); p != NULL; p = strchr(p + 1, '/')) {
		AUTO(free) char *directory = xstrndup(path, p == path ? 1 : (size_t)(p - path));
		struct stat st;
		if (stat(directory, &st) != 0)
			return cannot_look(directory, err);
		if (check_owner(directory, &st, err) != RC_OK)
			return err->rc;
	}
	return RC_OK;
}

/* Checks an open file, and the directories above its path, as written and with symbolic links
 * resolved. */
static enum rc check_trust(int fd, const char *path, struct err *err)
{
	struct stat st;
	AUTO(free) char *real = realpath(path, NULL);
	if (real == NULL || fstat(fd, &st) != 0)
		return cannot_look(path, err);
	if (!S_ISREG(st.st_mode))
		return err_set(err, RC_FATAL, "%s is no regular file", path);
	if (check_owner(path, &st, err) != RC_OK)
		return err->rc;
	if (handler_check_directories(path, err) != RC_OK ||
		handler_check_directories(real, err) != RC_OK)
		return err_ctx(err, "%s", path);
	return RC_OK;
}

/* ---- the private copy ---------------------------------------------------------------- */

static enum rc read_file(
	const struct handler_file *file, bool is_trusted, struct buf *ret, struct err *err)
{
	struct handler_file now = *file;
	AUTO(fd) int fd = open(file->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	if (fd < 0)
		return err_set(err, RC_FATAL, "cannot open %s: %s", file->path, strerror(errno));
	if (!is_trusted && check_trust(fd, file->path, err) != RC_OK)
		return err->rc;
	if (fd_read_all(fd, FILE_MAX_BYTES, ret, err) != RC_OK ||
		object_check(buf_bytes(ret), err) != RC_OK)
		return err_ctx(err, "%s", file->path);
	if (fstat(fd, &now.st) != 0 || !handler_file_equal(file, &now) ||
		(size_t)now.st.st_size != ret->size)
		return err_set(err, RC_FATAL,
			"%s is being written at this moment: try again when that is done (or copy "
			"to another name and rename it)",
			file->path);
	return RC_OK;
}

/* Where files may not be mapped executable (mount option noexec, a security module), dlopen's text
 * would blame the handler. */
static bool can_be_executed(int fd)
{
	void *p = mmap(NULL, 1, PROT_READ | PROT_EXEC, MAP_PRIVATE, fd, 0);
	return p != MAP_FAILED && munmap(p, 1) == 0;
}

/* Where code may not be run from memory files. */
static enum rc copy_to_directory(
	const char *directory, struct bytes content, int *ret_fd, struct err *err)
{
	AUTO(free) char *path = xasprintf("%s/handler-XXXXXX", directory);
	AUTO(fd) int fd = mkostemp(path, O_CLOEXEC);
	/* Opened again, it is read-only from here on.  It has no name, so that nothing is left
	 * behind however this process ends. */
	AUTO(fd) int readable = fd >= 0 ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	if (fd >= 0)
		(void)unlink(path);
	if (readable < 0 || !fd_write_all(fd, content.data, content.size))
		return err_set(err, RC_FATAL, "cannot make a private copy in %s: %s", directory,
			strerror(errno));
	if (!can_be_executed(readable))
		return err_set(err, RC_FATAL,
			"code may not be run from memory files nor from %s (mounted noexec?): set "
			"runtime_directory to a place where it may",
			directory);
	*ret_fd = TAKE_FD(readable);
	return RC_OK;
}

static bool copy_to_store(const struct build *b, const char *store, bool is_durable, int *ret_fd)
{
	struct err err;
	AUTO(fd) int directory = -1;
	if (store != NULL && build_store(b, store, is_durable, &directory, &err) != RC_OK &&
		is_durable)
		log_event(L_WARNING, "build_not_kept", LS("error", err.text),
			LS("next",
				"it runs, but no rollback can return to it; see state_directory"));
	AUTO(fd) int file = openat(directory, b->files[0].name, O_RDONLY | O_CLOEXEC);
	if (file < 0 || !can_be_executed(file))
		return false;
	*ret_fd = TAKE_FD(directory);
	return true;
}

/* The daemon's store may be on a file system whose files cannot be executed. */
static enum rc copy_build(
	const struct build *b, const struct handler_source *source, int *ret_fd, struct err *err)
{
	const struct bytes content = buf_bytes(&b->files[0].content);
	if (copy_to_store(b, source->store, true, ret_fd))
		return RC_OK;
	AUTO(free) char *temporary =
		b->n_files > 1 || source->is_for_tools ? build_temporary_store() : NULL;
	if (copy_to_store(b, temporary, false, ret_fd))
		return RC_OK;
	if (build_has_libraries(b))
		return err_set(err, RC_FATAL,
			"it cannot be copied with its libraries: set state_directory or TMPDIR to "
			"a place where code may be written and run");
	AUTO(fd) int fd = -1;
	if (fd_memfd(b->files[0].name, content, &fd, err) != RC_OK || !can_be_executed(fd))
		return copy_to_directory(source->runtime_directory, content, ret_fd, err);
	*ret_fd = TAKE_FD(fd);
	return RC_OK;
}

enum rc handler_copy_build(const struct handler_file *file, struct build *take,
	const struct handler_source *source, struct handler_copy *ret, struct err *err)
{
	struct handler_copy copy = {.file = *file, .fd = -1, .build = take->id};
	const enum rc rc = copy_build(take, source, &copy.fd, err);
	(void)snprintf(copy.sanitizers, sizeof copy.sanitizers, "%s", buf_str(&take->sanitizers));
	if (source->ret_libraries != NULL)
		buf_add(source->ret_libraries, take->sources.data, take->sources.size);
	build_done(take);
	if (rc != RC_OK)
		return err_ctx(err, "%s", file->path);
	*ret = copy;
	return RC_OK;
}

enum rc handler_read_named(
	const struct handler_file *file, const char *name, struct build *ret, struct err *err)
{
	AUTO(buf) struct buf content = {0};
	if (read_file(file, true, &content, err) != RC_OK)
		return err->rc;
	return build_read(ret, name, file->path, &content, err);
}

enum rc handler_copy_read(const struct handler_file *file, const char *name,
	const struct handler_source *source, struct handler_copy *ret, struct err *err)
{
	AUTO(buf) struct buf content = {0};
	AUTO(build) struct build b = {0};
	if (read_file(file, false, &content, err) != RC_OK)
		return err->rc;
	if (config_is_shipped(name)) {
		build_of_file(&b, name, &content);
		return handler_copy_build(
			file, &b, &(struct handler_source){source->runtime_directory}, ret, err);
	}
	if (build_read(&b, name, file->path, &content, err) != RC_OK)
		return err->rc;
	return handler_copy_build(file, &b, source, ret, err);
}

enum rc handler_copy_take(const struct string_list *directories, const char *name,
	const char *runtime_directory, struct handler_copy *ret, struct err *err)
{
	struct handler_file file = {.path = ""};
	if (handler_find(directories, name, &file, err) != RC_OK)
		return err->rc;
	return handler_copy_read(
		&file, name, &(struct handler_source){runtime_directory}, ret, err);
}

enum rc handler_copy_kept(const char *store, const char *name, const char *id,
	const struct handler_source *source, struct handler_copy *ret, struct err *err)
{
	AUTO(free) char *path = build_file_path(store, name, id);
	AUTO(build) struct build b = {0};
	struct handler_file file = {.path = ""};
	(void)snprintf(file.path, sizeof file.path, "%s", path);
	if (build_read_kept(&b, name, id, path, err) != RC_OK ||
		object_check(buf_bytes(&b.files[0].content), err) != RC_OK)
		return err_ctx(err, "build %s of \"%s\"", id, name);
	return handler_copy_build(&file, &b, source, ret, err);
}

void handler_copy_done(struct handler_copy *copy)
{
	if (copy->fd >= 0)
		(void)close(copy->fd);
	copy->fd = -1;
}

/* ---- loading ------------------------------------------------------------------------- */

static enum rc dl_failed(const struct handler_file *file, const char *copy, struct err *err)
{
	const char *text = dlerror();
	if (text == NULL)
		text = "unknown reason";
	/* Without the path of the copy, which says nothing to the reader. */
	const size_t home = (size_t)(strrchr(copy, '/') + 1 - copy);
	if (strncmp(text, copy, strlen(copy)) == 0)
		text += strlen(copy) + strspn(text + strlen(copy), ": ");
	else if (strncmp(text, copy, home) == 0)
		text += home;
	const char *hint = "";
	if (strstr(text, "undefined symbol: __") != NULL && strstr(text, "san_") != NULL)
		hint = "; link the handler with -shared-libsan, and with the directory of that "
		       "library as its -rpath";
	else if (strstr(text, "undefined symbol") != NULL)
		hint = "; link the handler with the library that has it, and with -Wl,-z,defs to "
		       "see this when it is built";
	else if (strstr(text, "cannot open shared object file") != NULL)
		hint = "; install that library";
	return err_set(err, RC_FATAL, "%s cannot be loaded: %s%s", file->path, text, hint);
}

/* The exported symbol, if it is data and as large as it must be. */
static const void *find_symbol(void *dl, size_t *ret_size)
{
	const void *symbol = dlsym(dl, "inboxd_handler");
	void *found = NULL;
	Dl_info info;
	if (symbol == NULL || dladdr1(symbol, &info, &found, RTLD_DL_SYMENT) == 0 || found == NULL)
		return NULL;
	const ElfW(Sym) *entry = found;
	if ((entry->st_info & 0xf) != STT_OBJECT)
		return NULL;
	*ret_size = entry->st_size;
	return symbol;
}

/* Copies what the handler has of the fields that we know. */
static enum rc copy_entries(
	const void *symbol, size_t symbol_size, struct inboxd_handler *ret, struct err *err)
{
	const size_t head = offsetof(struct inboxd_handler, version);
	const size_t least = offsetof(struct inboxd_handler, handle) + sizeof ret->handle;
	struct inboxd_handler h = {0};

	memcpy(&h, symbol, symbol_size < head ? symbol_size : head);
	if (h.abi_major != INBOXD_ABI_MAJOR || h.abi_minor < LEAST_ABI_MINOR)
		return err_set(err, RC_FATAL,
			"it is built for ABI %u.%u of inboxd/handler.h, but this inboxd needs "
			"%u.%u or "
			"a later minor number: build it again with the header or binding of this "
			"inboxd",
			h.abi_major, h.abi_minor, INBOXD_ABI_MAJOR, LEAST_ABI_MINOR);
	if (h.size > symbol_size || h.size < least)
		return err_set(err, RC_FATAL,
			"its inboxd_handler says that it has %zu bytes, has %zu, and needs at "
			"least %zu: define it with INBOXD_HANDLER, or set size to sizeof(struct "
			"inboxd_handler)",
			h.size, symbol_size, least);
	memcpy(&h, symbol, h.size < sizeof h ? h.size : sizeof h);
	if (h.handle == NULL)
		return err_set(
			err, RC_FATAL, "its inboxd_handler has no `handle`, which is required");
	const uint64_t known = INBOXD_USES_CONN | INBOXD_HOLDS_TRANSACTION | INBOXD_BATCH_IN_ORDER |
		INBOXD_USER_FORMS | INBOXD_PUBLISHES | INBOXD_BATCH_IF_ASKED | INBOXD_NEEDS_VALUES |
		INBOXD_JOIN_INSERTS | INBOXD_HAS_ROUTES;
	if ((h.flags & ~known) != 0)
		return err_set(err, RC_FATAL,
			"its flags 0x%llx ask for something that this inboxd (ABI %u.%u) does not "
			"know: it needs a later one",
			(unsigned long long)h.flags, INBOXD_ABI_MAJOR, INBOXD_ABI_MINOR);
	if ((h.flags & INBOXD_HAS_ROUTES) == 0)
		h.routes = NULL;
	*ret = h;
	return RC_OK;
}

/* A debugger opens the path in its own process, so /proc/self would be another file there. */
static char *path_to_load(int fd)
{
	char pid[32] = "";
	struct stat st;
	if (fstat(fd, &st) == 0 && S_ISDIR(st.st_mode))
		return build_load_path(fd);
	return xasprintf("/proc/%s/fd/%d",
		readlink("/proc/self", pid, sizeof pid - 1) > 0 ? pid : "self", fd);
}

static enum rc read_handler(void *dl, struct inboxd_handler *ret, struct err *err)
{
	void (*describe)(struct inboxd_handler *handler);
	size_t size = 0;
	const void *symbol = find_symbol(dl, &size);
	if (symbol == NULL)
		return err_set(err, RC_FATAL,
			"it exports no constant inboxd_handler: define it with "
			"INBOXD_PLUGIN(.handle = …) or INBOXD_HANDLER(.handle = …)");
	*(void **)&describe = dlsym(dl, "inboxd_describe");
	if (describe != NULL)
		describe(UNCONST(symbol));
	return copy_entries(symbol, size, ret, err);
}

enum rc handler_load(struct handler_copy *copy, struct inboxd_handler *ret, struct err *err)
{
	/* The descriptor is never closed.  dlopen knows the object by this path, and would return
	 * it again for another file with the same number. */
	AUTO(free) char *path = path_to_load(TAKE_FD(copy->fd));
	AUTO(buf) struct buf foreign = {0};
	const struct link_map *mark = symbols_mark();
	if (path == NULL || access(path, F_OK) != 0)
		return err_set(err, RC_FATAL,
			"the copy of %s in the state directory was removed: reload the service",
			copy->file.path);
	void *dl = dlopen(path, RTLD_NOW | RTLD_LOCAL);
	if (dl == NULL)
		return dl_failed(&copy->file, path, err);
	if (read_handler(dl, ret, err) != RC_OK || build_check_loaded(path, err) != RC_OK)
		return err_ctx(err, "%s", copy->file.path);
	symbols_bind(mark, dl, &foreign);
	if (foreign.size != 0)
		return err_set(err, RC_FATAL,
			"%s: its constructors may have used symbols of inboxd's libraries in place "
			"of its own: %s; compile it with -fvisibility=hidden, link its libraries "
			"statically with -Wl,-Bsymbolic, or rename these",
			copy->file.path, buf_str(&foreign));
	return RC_OK;
}
