/* SPDX-License-Identifier: MIT */
/* Names and locks the private runtime directory, and finds the handlers beside the program. */
#include "config/dev.h"

#include "base/fd.h"
#include "base/hash.h"
#include "config/yaml.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <sys/stat.h>

/* No variable takes part in the name, because two terminals may have different environments. */
static char *private_directory(const char *path)
{
	AUTO(buf) struct buf all = {0};
	uint8_t hash[HASH_SIZE];
	uint64_t id;
	for (const char *const *later = config_later_files(); path != NULL; path = *later++) {
		AUTO(free) char *real = realpath(path, NULL);
		buf_addf(&all, "%s%s", all.size != 0 ? "\n" : "", real != NULL ? real : path);
	}
	hash_sha256(buf_bytes(&all), hash);
	memcpy(&id, hash, sizeof id);
	return xasprintf("/tmp/inboxd-dev-%u-%016" PRIx64, (unsigned)geteuid(), id);
}

/* Any user may create that name, so the directory counts only if it is closed to other users. */
static int open_lock(const char *directory, int flags)
{
	struct stat st;
	AUTO(fd) int fd = open(directory, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0 || fstat(fd, &st) != 0)
		return -1;
	if (st.st_uid == geteuid() && (st.st_mode & 077) == 0)
		return openat(fd, "lock", flags | O_CLOEXEC, 0600);
	errno = EPERM;
	return -1;
}

enum rc config_dev_lock(const char *path, char **ret_directory, struct err *err)
{
	AUTO(free) char *directory = private_directory(path);
	const bool exists = mkdir(directory, 0700) == 0 || errno == EEXIST;
	const int fd = exists ? open_lock(directory, O_RDWR | O_CREAT) : -1;
	if (fd < 0)
		return err_set(err, RC_FATAL, "cannot use %s as a private directory: %s", directory,
			strerror(errno));
	if (fcntl(fd, F_OFD_SETLK, &(struct flock){.l_type = F_WRLCK}) != 0) {
		(void)close(fd);
		return err_set(err, RC_FATAL, "inboxd --dev is already running with %s", path);
	}
	*ret_directory = xstrdup(directory);
	return RC_OK;
}

char *config_find_own_handlers(void)
{
	static const char *const places[] = {"handlers", "../lib/inboxd/handlers"};
	AUTO(free) char *program = realpath("/proc/self/exe", NULL);
	const char *beside = dirname(program);
	for (size_t i = 0; program != NULL && i < sizeof places / sizeof places[0]; i++) {
		AUTO(free) char *file = xasprintf("%s/%s/exec.so", beside, places[i]);
		if (access(file, F_OK) == 0)
			return realpath(dirname(file), NULL);
	}
	return NULL;
}

void config_dev_apply(struct config *c, bool has_default_handlers)
{
	AUTO(free) char *directory = private_directory(c->path);
	AUTO(fd) int fd = open_lock(directory, O_RDONLY);
	struct flock lock = {.l_type = F_RDLCK};
	if (fd < 0 || fcntl(fd, F_OFD_GETLK, &lock) != 0 || lock.l_type == F_UNLCK)
		return;
	c->state_directory = c->runtime_directory =
		arena_printf(&c->source->memory, "%s", directory);
	AUTO(free) char *own = has_default_handlers ? config_find_own_handlers() : NULL;
	if (own != NULL)
		c->handler_directories.items[0] = arena_printf(&c->source->memory, "%s", own);
}
