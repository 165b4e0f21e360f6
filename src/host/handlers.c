/* SPDX-License-Identifier: MIT */
/* Loads the handlers of a consumer.  They share one host, unless they need a session of their
 * own. */
#include "host/handlers.h"

#include "base/fd.h"
#include "plugin/symbols.h"
#include "plugin/tools.h"

#include <stdlib.h>
#include <sys/resource.h>

enum { OTHER_FILES = 256 }; /* Reserves descriptors for everything but the outside calls. */

void handler_copies_add(struct handler_copies *copies, const struct handler_copy *copy)
{
	copies->each = xrealloc(copies->each, (copies->n + 1) * sizeof *copies->each);
	copies->each[copies->n++] = *copy;
}

enum rc handler_copies_read(const struct config *config, const struct config_consumer *c,
	const struct handler_source *source, const char *name,
	const struct handler_copy *replacement, struct handler_copies *ret, struct err *err)
{
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		struct handler_file file;
		struct handler_copy copy;
		if (!route->owns_file)
			continue;
		if (name != NULL && strcmp(name, route->handler) == 0)
			copy = *replacement;
		else if (handler_find(&config->handler_directories, route->handler, &file, err) !=
				RC_OK ||
			handler_copy_read(&file, route->handler, source, &copy, err) != RC_OK)
			return route->name == NULL ? err->rc
						   : err_ctx(err, "route \"%s\"", route->name);
		handler_copies_add(ret, &copy);
	}
	return RC_OK;
}

enum rc handler_copies_take(const struct config *config, const struct config_consumer *c,
	struct handler_copies *ret, struct err *err)
{
	return handler_copies_read(config, c, &(struct handler_source){config->runtime_directory},
		NULL, NULL, ret, err);
}

void handler_copies_add_sanitizers(const struct handler_copies *copies, struct buf *out)
{
	for (size_t i = 0; i < copies->n; i++)
		buf_add_str(out, copies->each[i].sanitizers);
}

void handlers_restart_for_sanitizers(const struct config *config, const char *consumer)
{
	AUTO(buf) struct buf sanitizers = {0};
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		for (size_t k = 0; k < c->n_routes; k++) {
			const struct config_route *route = c->routes[k];
			struct handler_file file;
			struct err ignored;
			if ((consumer == NULL || strcmp(consumer, c->name) == 0) &&
				route->owns_file && !config_is_shipped(route->handler) &&
				handler_find(&config->handler_directories, route->handler, &file,
					&ignored) == RC_OK)
				build_add_sanitizers(file.path, &sanitizers);
		}
	}
	tools_restart_with(buf_str(&sanitizers));
}

static bool is_removed(const struct handler_copy *copy)
{
	struct stat st;
	return fstat(copy->fd, &st) == 0 && S_ISDIR(st.st_mode) && st.st_nlink == 0;
}

bool handler_copies_equal(const struct handler_copies *a, const struct handler_copies *b)
{
	bool are_equal = a->n == b->n;
	for (size_t i = 0; are_equal && i < a->n; i++)
		are_equal = handler_file_equal(&a->each[i].file, &b->each[i].file) &&
			strcmp(a->each[i].build.s, b->each[i].build.s) == 0 &&
			!is_removed(&a->each[i]);
	return are_equal;
}

void handler_copies_done(struct handler_copies *copies)
{
	for (size_t i = 0; i < copies->n; i++)
		handler_copy_done(&copies->each[i]);
	free(copies->each);
	*copies = (struct handler_copies){0};
}

enum rc handlers_load(const struct config_consumer *c, struct handler_copies *copies,
	struct handlers *ret, struct err *err)
{
	const struct link_map *mark = symbols_mark();
	size_t shared = SIZE_MAX;
	ret->loaded = xcalloc(copies->n, sizeof *ret->loaded);
	ret->hosts = xcalloc(c->n_routes, sizeof(struct host *));
	ret->places = xcalloc(c->n_routes, sizeof *ret->places);
	for (size_t i = 0; i < copies->n; i++)
		if (handler_load(&copies->each[i], &ret->loaded[i], err) != RC_OK)
			return err->rc;
	symbols_share_interpreters(mark);
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		if (!route->owns_plugin)
			continue;
		const struct inboxd_handler *handler = &ret->loaded[route->file];
		const bool can_share = host_can_share(handler);
		const size_t k = can_share && shared != SIZE_MAX ? shared : ret->n_hosts;
		if (k == ret->n_hosts)
			ret->hosts[ret->n_hosts++] = host_new(handler, route);
		else
			host_add(ret->hosts[k], handler, route);
		shared = can_share ? k : shared;
		ret->places[route->plugin] = k;
	}
	return RC_OK;
}

bool handlers_have_calls(const struct handlers *h, const struct config_consumer *c)
{
	for (size_t i = 0; i < c->n_routes; i++)
		if (handlers_traits(h, c->routes[i])->has_perform)
			return true;
	return false;
}

bool handlers_check_concurrency(
	const struct handlers *h, const struct config_consumer *c, struct buf *errors)
{
	struct rlimit files = {.rlim_max = RLIM_INFINITY};
	if (!config_is_concurrent(c))
		return true;
	const bool has_calls = handlers_have_calls(h, c);
	(void)getrlimit(RLIMIT_NOFILE, &files);
	if (!has_calls)
		config_error(c->origin, "concurrency", 0,
			"has no effect: no route makes outside calls\nremove it", errors);
	else if (files.rlim_max < c->concurrency + OTHER_FILES)
		config_error(c->origin, "concurrency", 0,
			"needs more open files than a process may have\n"
			"lower it, or raise the hard limit (LimitNOFILE, ulimit -Hn)",
			errors);
	else
		return true;
	return false;
}

/* Each route may keep a connection for each call, and a call may try two addresses at once. */
void handlers_allow_files(const struct config_consumer *c)
{
	struct rlimit files;
	const rlim_t wanted = (rlim_t)c->concurrency * (c->n_routes + 1) + OTHER_FILES;
	if (!config_is_concurrent(c) || getrlimit(RLIMIT_NOFILE, &files) != 0 ||
		files.rlim_cur >= wanted)
		return;
	files.rlim_cur = wanted < files.rlim_max ? wanted : files.rlim_max;
	(void)setrlimit(RLIMIT_NOFILE, &files);
}

void handlers_done(struct handlers *h)
{
	for (size_t i = 0; i < h->n_hosts; i++)
		host_free(h->hosts[i]);
	free(h->hosts);
	free(h->places);
	free(h->loaded);
	*h = (struct handlers){0};
}

struct host *handlers_choose(const struct handlers *h, const struct config_route *route)
{
	struct host *host = handlers_host(h, route);
	host_choose(host, route);
	return host;
}
