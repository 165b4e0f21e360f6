/* SPDX-License-Identifier: MIT */
/* Finding and reading the files of a configuration. */
#include "config/files.h"

#include "base/fd.h"
#include "config/env.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <libgen.h>
#include <sys/stat.h>

#define DROP_INS "conf.d" /* beside the main file */

static const char *later_files[CONFIG_LATER_FILES_MAX + 1];

bool config_add_later_file(const char *path)
{
	size_t n = 0;
	while (later_files[n] != NULL)
		n++;
	if (n < CONFIG_LATER_FILES_MAX)
		later_files[n] = path;
	return n < CONFIG_LATER_FILES_MAX;
}

const char *const *config_later_files(void)
{
	return later_files;
}

char *files_absolute(const char *path)
{
	AUTO(free) char *here = path[0] != '/' ? getcwd(NULL, 0) : NULL;
	return xasprintf("%s%s%s", here != NULL ? here : "", path[0] != '/' ? "/" : "", path);
}

static const char *read_text(const char *path, struct buf *ret)
{
	struct err err;
	struct stat st;
	/* Without O_NONBLOCK, opening a pipe waits for a program that writes to it. */
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0 || fstat(fd, &st) != 0)
		return strerror(errno);
	if (!S_ISREG(st.st_mode))
		return S_ISDIR(st.st_mode) ? strerror(EISDIR) : "it is not a plain file";
	errno = 0;
	if (fd_read_all(fd, YAML_SIZE_MAX, ret, &err) == RC_OK)
		return NULL;
	return errno != 0 ? strerror(errno) : "it is longer than 1 MiB";
}

/* A variable may be a secret, also if a later file overrides the value that names it. */
struct yaml_node *files_parse(struct config *c, const struct diag_file *file, struct diags *d)
{
	struct yaml_node *root = yaml_alias_expand(c->source, yaml_parse(c->source, file, d), d);
	if (root != NULL)
		env_note_names(c->source, root, &c->env_used);
	return root;
}

/* Reads and parses one file, which belongs to the pool in any case. */
static struct yaml_node *read_file(
	struct config *c, const char *path, const char *directory, struct diags *d)
{
	AUTO(buf) struct buf text = {0};
	const char *error = read_text(path, &text);
	if (error != NULL)
		buf_clear(&text);
	const struct diag_file *file = yaml_add_file(c->source, path, directory, buf_bytes(&text));
	if (error == NULL)
		return files_parse(c, file, d);
	diag_add(d, (struct place){.file = file}, "cannot be read: %s", error);
	return NULL;
}

/* Files that an editor or a package manager left behind have other names. */
static int is_drop_in(const struct dirent *entry)
{
	return fnmatch("?*.yaml", entry->d_name, FNM_PERIOD) == 0;
}

struct yaml_node *files_read(
	struct config *c, const char *path, const char *directory, struct diags *d)
{
	struct yaml_pool *pool = c->source;
	const char *slash = strrchr(path, '/');
	AUTO(free) char *shown =
		xasprintf("%.*s" DROP_INS, slash != NULL ? (int)(slash - path) + 1 : 0, path);
	AUTO(free) char *drop_ins = xasprintf("%s/" DROP_INS, directory);
	struct yaml_node *root = read_file(c, path, directory, d);
	struct dirent **entries = NULL;
	int n = scandir(drop_ins, &entries, is_drop_in, alphasort);
	bool is_whole = root != NULL && (n >= 0 || errno == ENOENT);
	if (n < 0 && errno != ENOENT)
		diag_add(d, (struct place){.file = pool->files}, "%s cannot be read: %s", shown,
			strerror(errno));
	for (int i = 0; i < n; i++) {
		AUTO(free) char *name = xasprintf("%s/%s", shown, entries[i]->d_name);
		const struct yaml_node *node = read_file(c, name, drop_ins, d);
		if (node != NULL && root != NULL)
			yaml_override(pool, root, node);
		is_whole = is_whole && node != NULL;
		free(entries[i]);
	}
	free(entries);
	for (const char *const *later = later_files; *later != NULL; later++) {
		AUTO(free) char *whole = files_absolute(*later);
		const struct yaml_node *node = read_file(c, *later, dirname(whole), d);
		if (node != NULL && root != NULL)
			yaml_override(pool, root, node);
		is_whole = is_whole && node != NULL;
	}
	return is_whole ? root : NULL;
}
