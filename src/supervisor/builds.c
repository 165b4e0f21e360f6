/* SPDX-License-Identifier: MIT */
/* A rollback holds for as long as the directory has the file of the newest accepted build.  So it
 * lasts over a restart, and ends when another file is installed.  A file that is there at the
 * rollback, but has never run, counts as the newest build. */
#include "supervisor/builds.h"

#include "base/fd.h"
#include "base/hash.h"
#include "base/log.h"
#include "plugin/accepted.h"

#include <stdio.h>
#include <time.h>

/* ---- taking ---------------------------------------------------------------------------------- */

static uint64_t add_stamp(uint64_t stamp, const char *path)
{
	struct stat st = {0};
	(void)stat(path, &st);
	const uint64_t facts[] = {st.st_ino, (uint64_t)st.st_size, (uint64_t)st.st_mtim.tv_sec,
		(uint64_t)st.st_mtim.tv_nsec};
	return hash_quick(stamp, bytes_of(facts, sizeof facts));
}

static uint64_t stamp_of(const struct builds *b, const struct plugin_file *f)
{
	struct handler_file now = {.path = ""};
	struct err ignored;
	(void)!handler_find(&b->directories, f->name, &now, &ignored);
	uint64_t stamp = add_stamp(0, now.path);
	const char *paths = (const char *)f->libraries.data;
	for (size_t at = 0; at < f->libraries.size; at += strlen(paths + at) + 1)
		stamp = add_stamp(stamp, paths + at);
	return stamp;
}

static enum rc read_installed(const struct builds *b, struct plugin_file *f,
	const struct handler_source *source, struct handler_copy *ret, struct err *err)
{
	return handler_find(&b->directories, f->name, &f->file, err) == RC_OK
		? handler_copy_read(&f->file, f->name, source, ret, err)
		: err->rc;
}

static enum rc take_plugin(struct builds *b, const struct config *config,
	const struct build_choice *choice, struct plugin_file *f, struct handler_copy *ret,
	struct err *err)
{
	AUTO(accepted) struct accepted list = accepted_read(b->store, b->consumer);
	(void)accepted_inherit(&list, b->store, f->name);
	const struct handler_source source = {.runtime_directory = config->runtime_directory,
		.store = b->store,
		.ret_libraries = &f->libraries};
	const struct accepted_build *newest = accepted_newest(&list, f->name);
	const bool is_chosen = choice->handler != NULL && strcmp(choice->handler, f->name) == 0;
	const struct accepted_build *kept = is_chosen ? accepted_find(&list, f->name, choice->build)
						      : accepted_current(&list, f->name);
	if (is_chosen && newest != NULL && read_installed(b, f, &source, ret, err) == RC_OK) {
		if (!build_ids_share_file(ret->build, newest->id))
			f->unloaded = ret->build;
		handler_copy_done(ret);
	}
	if (!choice->is_kept) {
		if (read_installed(b, f, &source, ret, err) != RC_OK)
			return err->rc;
		if (newest == NULL || kept == newest ||
			!build_ids_share_file(ret->build, newest->id))
			return RC_OK;
		handler_copy_done(ret);
	}
	if (kept == NULL)
		return err_set(err, RC_FATAL, "no build of \"%s\" has been accepted yet", f->name);
	f->state = kept != newest || f->unloaded.s[0] != '\0' ? BUILD_ROLLED_BACK : BUILD_CURRENT;
	return handler_copy_kept(b->store, f->name, kept->id.s, &source, ret, err);
}

enum rc builds_take(struct builds *b, const struct config *config, const struct config_consumer *c,
	const struct build_choice *choice, struct err *err)
{
	const struct string_list *directories = &config->handler_directories;
	b->has_plugins = config_has_plugins(c);
	b->files = xcalloc(c->n_routes + 1, sizeof *b->files);
	b->directories.items = xcalloc(directories->n, sizeof(char *));
	for (; b->directories.n < directories->n; b->directories.n++)
		b->directories.items[b->directories.n] =
			xstrdup(directories->items[b->directories.n]);
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		struct plugin_file *f = &b->files[b->copies.n];
		struct handler_copy copy;
		if (!route->owns_file)
			continue;
		f->name = config_is_shipped(route->handler) ? NULL : xstrdup(route->handler);
		const enum rc rc = f->name != NULL ? take_plugin(b, config, choice, f, &copy, err)
						   : handler_copy_take(directories, route->handler,
							     config->runtime_directory, &copy, err);
		if (f->name != NULL)
			f->stamp = stamp_of(b, f);
		if (rc != RC_OK)
			return route->name == NULL ? rc : err_ctx(err, "route \"%s\"", route->name);
		handler_copies_add(&b->copies, &copy);
	}
	return RC_OK;
}

void builds_done(struct builds *b)
{
	for (size_t i = 0; b->files != NULL && i <= b->copies.n; i++) {
		free(b->files[i].name);
		buf_done(&b->files[i].libraries);
	}
	for (size_t i = 0; i < b->directories.n; i++)
		free(b->directories.items[i]);
	free(b->directories.items);
	free(b->files);
	handler_copies_done(&b->copies);
	if (b->has_plugins && !b->is_accepted && b->store != NULL)
		accepted_clean(b->store);
}

bool builds_equal(const struct builds *a, const struct builds *b)
{
	bool are_equal = a->copies.n == b->copies.n;
	for (size_t i = 0; are_equal && i < a->copies.n; i++)
		are_equal = strcmp(a->copies.each[i].build.s, b->copies.each[i].build.s) == 0;
	return are_equal;
}

void builds_take_stamps(struct builds *b, const struct builds *same)
{
	for (size_t i = 0; i < b->copies.n; i++) {
		b->files[i].stamp = same->files[i].stamp;
		buf_clear(&b->files[i].libraries);
		buf_add(&b->files[i].libraries, same->files[i].libraries.data,
			same->files[i].libraries.size);
	}
}

void builds_stand_in(struct builds *b, const struct builds *refused)
{
	b->stands_in = true;
	memcpy(b->refusal, refused->refusal, sizeof b->refusal);
	for (size_t i = 0; i < b->copies.n; i++)
		if (i == refused->copies.n ||
			(i < refused->copies.n &&
				strcmp(b->copies.each[i].build.s,
					refused->copies.each[i].build.s) != 0))
			b->files[i].state = BUILD_STANDS_IN;
}

/* ---- while they run -------------------------------------------------------------------------- */

/* Routes with other options have further copies of a plugin. */
static const struct plugin_file *first_of(const struct builds *b, const char *handler)
{
	for (size_t i = 0; handler != NULL && i < b->copies.n; i++)
		if (b->files[i].name != NULL && strcmp(b->files[i].name, handler) == 0)
			return &b->files[i];
	return NULL;
}

void builds_announce(const struct builds *b, struct stats *stats)
{
	stats_builds_clear(stats, b->consumer);
	for (size_t i = 0; i < b->copies.n; i++) {
		const struct plugin_file *f = &b->files[i];
		if (f == first_of(b, f->name))
			stats_build_add(stats, b->consumer, f->name, b->copies.each[i].build.s,
				f->state, f->state == BUILD_STANDS_IN ? b->refusal : "");
	}
}

static bool write_list(const struct builds *b, const struct accepted *list)
{
	struct err err;
	if (b->store == NULL || accepted_write(list, b->store, b->consumer, &err) == RC_OK)
		return true;
	log_event(L_WARNING, "build_not_kept", LS("consumer", b->consumer), LS("error", err.text),
		LS("next", "it runs, but a rollback or a restart does not know of it"));
	return false;
}

void builds_accept(struct builds *b, struct stats *stats)
{
	AUTO(accepted) struct accepted list = accepted_read(b->store, b->consumer);
	bool has_news = false;
	b->is_accepted = true;
	for (size_t i = 0; i < b->copies.n; i++) {
		const struct plugin_file *f = &b->files[i];
		const struct stats_build *shown = f == first_of(b, f->name)
			? stats_build_find(stats, b->consumer, f->name)
			: NULL;
		struct accepted_build build = {
			.id = b->copies.each[i].build, .at_s = (uint64_t)time(NULL)};
		if (shown == NULL)
			continue;
		(void)snprintf(build.handler, sizeof build.handler, "%s", f->name);
		(void)snprintf(build.version, sizeof build.version, "%.63s", shown->version);
		log_event(L_INFO, "handler_loaded", LS("consumer", b->consumer),
			LS("handler", f->name), LS("build", build.id.s),
			LS("version", build.version[0] != '\0' ? build.version : NULL));
		has_news |= accepted_inherit(&list, b->store, f->name);
		if (f->state == BUILD_CURRENT)
			has_news |= accepted_add(&list, &build);
	}
	if (has_news)
		(void)write_list(b, &list);
	for (struct stats_build *shown = stats->build; shown < stats->build + STATS_BUILDS; shown++)
		if (stats_build_is_of(shown, b->consumer))
			atomic_store(&shown->is_listed, true);
}

const char *builds_id(const struct builds *b, const char *handler)
{
	const struct plugin_file *f = first_of(b, handler);
	return f != NULL ? b->copies.each[f - b->files].build.s : "";
}

const char *builds_choose(const struct builds *b, const char *handler, bool *is_stored)
{
	AUTO(accepted) struct accepted list = accepted_read(b->store, b->consumer);
	const char *id = builds_id(b, handler);
	(void)accepted_inherit(&list, b->store, handler);
	accepted_choose(&list, handler, id);
	const struct plugin_file *f = first_of(b, handler);
	if (f != NULL && f->unloaded.s[0] != '\0' && strcmp(f->unloaded.s, id) != 0) {
		struct accepted_build installed = {.id = f->unloaded, .at_s = (uint64_t)time(NULL)};
		(void)snprintf(installed.handler, sizeof installed.handler, "%s", handler);
		const struct accepted_build *known = accepted_find(&list, handler, installed.id.s);
		if (known != NULL)
			memcpy(installed.version, known->version, sizeof installed.version);
		(void)accepted_add(&list, &installed);
		accepted_choose(&list, handler, id);
	}
	*is_stored &= write_list(b, &list);
	return id;
}

/* The entry behind the last copy is that of a file that could not be taken. */
uint64_t builds_watch(const struct builds *b, struct stats *stats)
{
	uint64_t all = 0;
	for (size_t i = 0; b->has_plugins && i <= b->copies.n; i++) {
		const struct plugin_file *f = &b->files[i];
		if (f->name == NULL)
			continue;
		const uint64_t stamp = stamp_of(b, f);
		struct stats_build *shown = stats_build_find(stats, b->consumer, f->name);
		if (shown != NULL)
			atomic_store(&shown->state, stamp != f->stamp ? BUILD_OUTDATED : f->state);
		all += stamp;
	}
	return all;
}
