/* SPDX-License-Identifier: MIT */
/* A line of the file has handler, id, time, mark and version, with tabs between them.
 */
#include "plugin/accepted.h"

#include "base/fd.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>

#define SUFFIX ".accepted"

enum { FILE_MAX = 16 << 20 };

static const char *const marks[] = {"-", "chosen", "withdrawn"};

void accepted_done(struct accepted *a)
{
	free(a->all);
	*a = (struct accepted){0};
}

char *accepted_store(const char *state_directory)
{
	return xasprintf("%s/builds", state_directory);
}

/* ---- the file -------------------------------------------------------------------------------- */

static void read_lines(const char *path, struct accepted *a)
{
	AUTO(buf) struct buf text = {0};
	struct err ignored;
	if (fd_read_file(path, FILE_MAX, &text, &ignored) != RC_OK || text.size == 0)
		return;
	for (char *rest = UNCONST(buf_str(&text)); rest != NULL;) {
		char *line = strsep(&rest, "\n");
		const char *handler = strsep(&line, "\t"), *id = strsep(&line, "\t");
		const char *at = strsep(&line, "\t"), *mark = strsep(&line, "\t");
		struct accepted_build b = {0};
		if (line == NULL || strlen(id) != sizeof b.id.s - 1)
			continue;
		(void)snprintf(b.handler, sizeof b.handler, "%s", handler);
		(void)snprintf(b.version, sizeof b.version, "%s", line);
		memcpy(b.id.s, id, sizeof b.id.s);
		b.at_s = strtoull(at, NULL, 10);
		for (enum accepted_mark m = MARK_CHOSEN; m <= MARK_WITHDRAWN; m++)
			b.mark = strcmp(mark, marks[m]) == 0 ? m : b.mark;
		a->all = xrealloc(a->all, (a->n + 1) * sizeof b);
		a->all[a->n++] = b;
	}
}

struct accepted accepted_read(const char *store, const char *consumer)
{
	struct accepted a = {0};
	AUTO(free) char *path = store != NULL ? xasprintf("%s/%s" SUFFIX, store, consumer) : NULL;
	if (path != NULL)
		read_lines(path, &a);
	return a;
}

static bool is_listed(void *arg, const char *name)
{
	const struct accepted *a = arg;
	for (const struct accepted_build *b = a->all; b < a->all + a->n; b++) {
		AUTO(free) char *own = xasprintf("%s-%s", b->handler, b->id.s);
		if (strcmp(own, name) == 0)
			return true;
	}
	return false;
}

void accepted_clean(const char *store)
{
	AUTO(free) char *pattern = xasprintf("%s/*" SUFFIX, store);
	AUTO(accepted) struct accepted all = {0};
	glob_t found = {0};
	const int result = glob(pattern, GLOB_ERR | GLOB_PERIOD, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		read_lines(found.gl_pathv[i], &all);
	globfree(&found);
	if (result == 0 || result == GLOB_NOMATCH)
		build_store_clean(store, is_listed, &all);
}

enum rc accepted_write(
	const struct accepted *a, const char *store, const char *consumer, struct err *err)
{
	AUTO(buf) struct buf text = {0};
	AUTO(free) char *path = xasprintf("%s/%s" SUFFIX, store, consumer);
	AUTO(free) char *unfinished = xasprintf("%s.new", path);
	for (const struct accepted_build *b = a->all; b < a->all + a->n; b++)
		buf_addf(&text, "%s\t%s\t%" PRIu64 "\t%s\t%s\n", b->handler, b->id.s, b->at_s,
			marks[b->mark], b->version);
	AUTO(fd) int directory = open(store, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	AUTO(fd) int fd = open(unfinished, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0 || !fd_write_all(fd, text.data, text.size) || fsync(fd) != 0 ||
		rename(unfinished, path) != 0 || fsync(directory) != 0)
		return err_set(err, RC_FATAL, "cannot write %s: %s", path, strerror(errno));
	accepted_clean(store);
	return RC_OK;
}

/* ---- the list -------------------------------------------------------------------------------- */

static const struct accepted_build *next_of(
	const struct accepted *a, const char *handler, const struct accepted_build *after)
{
	for (size_t i = after != NULL ? (size_t)(after - a->all) + 1 : 0; i < a->n; i++)
		if (strcmp(a->all[i].handler, handler) == 0)
			return &a->all[i];
	return NULL;
}

const struct accepted_build *accepted_newest(const struct accepted *a, const char *handler)
{
	return next_of(a, handler, NULL);
}

const struct accepted_build *accepted_current(const struct accepted *a, const char *handler)
{
	const struct accepted_build *b = accepted_newest(a, handler);
	while (b != NULL && b->mark != MARK_CHOSEN)
		b = next_of(a, handler, b);
	return b != NULL ? b : accepted_newest(a, handler);
}

const struct accepted_build *accepted_previous(const struct accepted *a, const char *handler)
{
	const struct accepted_build *b = accepted_current(a, handler);
	while (b != NULL && (b = next_of(a, handler, b)) != NULL && b->mark == MARK_WITHDRAWN)
		continue;
	return b;
}

const struct accepted_build *accepted_find(
	const struct accepted *a, const char *handler, const char *name)
{
	const struct accepted_build *found = NULL;
	size_t n = 0;
	for (const struct accepted_build *b = NULL; (b = next_of(a, handler, b)) != NULL;) {
		if (strcmp(b->version, name) == 0 || strcmp(b->id.s, name) == 0) {
			found = b;
			n++;
		}
	}
	return n == 1 ? found : NULL;
}

bool accepted_add(struct accepted *a, const struct accepted_build *b)
{
	const struct accepted_build *newest = accepted_newest(a, b->handler);
	if (newest != NULL && strcmp(newest->id.s, b->id.s) == 0 &&
		accepted_current(a, b->handler) == newest)
		return false;
	struct accepted old = *a;
	size_t n_own = 1;
	*a = (struct accepted){xcalloc(old.n + 1, sizeof *b), 1};
	a->all[0] = *b;
	for (const struct accepted_build *o = old.all; o < old.all + old.n; o++) {
		const bool is_own = strcmp(o->handler, b->handler) == 0;
		if (is_own && (strcmp(o->id.s, b->id.s) == 0 || n_own++ >= ACCEPTED_KEPT))
			continue;
		a->all[a->n] = *o;
		a->all[a->n++].mark = is_own && o->mark == MARK_CHOSEN ? MARK_NONE : o->mark;
	}
	accepted_done(&old);
	return true;
}

void accepted_choose(struct accepted *a, const char *handler, const char *id)
{
	const struct accepted_build *newest = accepted_newest(a, handler);
	const struct accepted_build *left = accepted_current(a, handler);
	const struct accepted_build *chosen = accepted_find(a, handler, id);
	if (chosen == NULL)
		return;
	a->all[left - a->all].mark = left < chosen ? MARK_WITHDRAWN : MARK_NONE;
	a->all[chosen - a->all].mark = chosen != newest ? MARK_CHOSEN : MARK_NONE;
}

/* The list that was written last knows the latest rollback. */
bool accepted_inherit(struct accepted *a, const char *store, const char *handler)
{
	AUTO(accepted) struct accepted best = {0};
	glob_t found = {0};
	int64_t best_ns = 0;
	if (store == NULL || accepted_newest(a, handler) != NULL)
		return false;
	AUTO(free) char *pattern = xasprintf("%s/*" SUFFIX, store);
	(void)glob(pattern, GLOB_PERIOD, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		AUTO(accepted) struct accepted other = {0};
		struct stat st = {0};
		read_lines(found.gl_pathv[i], &other);
		(void)stat(found.gl_pathv[i], &st);
		const int64_t at_ns = st.st_mtim.tv_sec * INT64_C(1000000000) + st.st_mtim.tv_nsec;
		if (accepted_newest(&other, handler) == NULL || at_ns < best_ns)
			continue;
		const struct accepted older = best;
		best = other;
		other = older;
		best_ns = at_ns;
	}
	globfree(&found);
	for (const struct accepted_build *b = NULL; (b = next_of(&best, handler, b)) != NULL;) {
		a->all = xrealloc(a->all, (a->n + 1) * sizeof *b);
		a->all[a->n++] = *b;
	}
	return best.n != 0;
}
