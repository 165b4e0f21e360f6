/* SPDX-License-Identifier: MIT */
/* Chooses the files that `inboxctl try` loads, and starts it again under gdb or with a sanitizer.
 */
#include "ctl/try/try.h"

#include "base/fd.h"
#include "base/json.h"
#include "config/scalar.h"
#include "ctl/common/daemon.h"
#include "plugin/accepted.h"
#include "plugin/tools.h"

#include <errno.h>
#include <fcntl.h>

/* ---- tools ----------------------------------------------------------------------------------- */

/* gdb runs the same command, which then finds that it is being debugged. */
void try_start_gdb(const struct ctl *ctl)
{
	static const char hint[] =
		"echo \\nEach run is rolled back.  After a crash, type \"bt\".  "
		"To stop earlier: \"break FILE:LINE\", then \"run\".\\n"
		"To stop at an exception or a panic: \"catch throw\", \"break rust_panic\" or "
		"\"break runtime.gopanic\".\\n"
		"Breakpoints are reliable only in code that is not optimized.\\n";
	const char *const front[] = {"gdb", "-q", "-iex", "set debuginfod enabled off", "-ex",
		"set breakpoint pending on", "-ex", "handle SIGPIPE SIGURG nostop noprint pass",
		"-ex", "run", "-ex", hint, "--args"};
	enum { N = sizeof front / sizeof front[0] };
	char **argv = tools_own_arguments(N);
	memcpy((void *)argv, (const void *)front, sizeof front);
	argv[N] = realpath("/proc/self/exe", NULL);
	(void)setenv("LSAN_OPTIONS", "detect_leaks=0", 0); /* It does not work under a debugger. */
	(void)execvp(argv[0], argv);
	ctl_fail(ctl, EX_UNAVAILABLE, "cannot start gdb: %s; install it", strerror(errno));
}

static char *find_kept(struct ctl *ctl, const struct config *config, const char *build)
{
	struct ctl quiet = *ctl;
	quiet.config = UNCONST(config);
	AUTO(free) char *store = daemon_find_store(&quiet);
	for (size_t i = 0; i < config->n_consumers; i++) {
		AUTO(accepted) struct accepted list =
			accepted_read(store, config->consumers[i]->name);
		for (const struct accepted_build *b = list.all; b < list.all + list.n; b++)
			if (accepted_find(&list, b->handler, build) == b)
				return build_file_path(store, b->handler, b->id.s);
	}
	return NULL;
}

/* ctl_config would give up root, who alone may be able to read the secrets. */
void try_restart_for_sanitizers(
	struct ctl *ctl, const char *file, const char *build, const char *consumer)
{
	AUTO(buf) struct buf errors = {0}, sanitizers = {0};
	struct config *config = file == NULL ? config_load_lazily(ctl->config_path, &errors) : NULL;
	AUTO(free) char *path = file != NULL      ? realpath(file, NULL)
		: config != NULL && build != NULL ? find_kept(ctl, config, build)
						  : NULL;
	if (path != NULL) {
		build_add_sanitizers(path, &sanitizers);
		tools_restart_with(buf_str(&sanitizers));
	} else if (config != NULL) {
		handlers_restart_for_sanitizers(config, consumer);
	}
	config_free(config);
}

/* ---- files ----------------------------------------------------------------------------------- */

char *try_name_of(const char *file)
{
	const char *slash = strrchr(file, '/'), *name = slash != NULL ? slash + 1 : file;
	char *bare = xstrndup(name, strcspn(name, "."));
	if (scalar_is_name(bare) && strcmp(bare, ROUTE_IGNORE) != 0)
		return bare;
	free(bare);
	return xstrdup("plugin");
}

const char *try_find_replaced(const struct ctl *ctl, const struct config_consumer *c,
	const char *option, const char *name)
{
	const char *last = NULL;
	bool has_several = false;
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		if (!route->owns_file)
			continue;
		if (strcmp(route->handler, name) == 0)
			return route->handler;
		has_several |= last != NULL && strcmp(last, route->handler) != 0;
		last = route->handler;
	}
	if (has_several || last == NULL)
		ctl_fail(ctl, EX_USAGE,
			"%s: no route of \"%s\" has the handler \"%s\": name the file after the "
			"handler that it replaces",
			option, c->name, name);
	return last;
}

static const struct handler_source for_tools = {"/tmp", .is_for_tools = true};

void try_read_file(
	const struct ctl *ctl, const char *path, struct handler_file *ret_file, struct build *ret)
{
	AUTO(free) char *name = try_name_of(path);
	struct err err;
	if (realpath(path, ret_file->path) == NULL || stat(ret_file->path, &ret_file->st) != 0)
		ctl_fail(ctl, EX_NOINPUT, "--handler: cannot read %s: %s", path, strerror(errno));
	if (handler_read_named(ret_file, name, ret, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
}

struct handler_copy try_copy_file(
	const struct ctl *ctl, const struct handler_file *file, struct build *take)
{
	struct handler_copy copy;
	struct err err;
	if (handler_copy_build(file, take, &for_tools, &copy, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	return copy;
}

const char *try_copy_build(struct ctl *ctl, const struct config_consumer *c, const char *build,
	struct handler_copy *ret)
{
	AUTO(free) char *store = daemon_find_store(ctl);
	AUTO(accepted) struct accepted list = accepted_read(store, c->name);
	struct err err;
	for (size_t i = 0; i < c->n_routes; i++) {
		const char *name = c->routes[i]->handler;
		const struct accepted_build *b =
			c->routes[i]->owns_file ? accepted_find(&list, name, build) : NULL;
		if (b != NULL &&
			handler_copy_kept(store, name, b->id.s, &for_tools, ret, &err) != RC_OK)
			ctl_fail_err(ctl, &err);
		if (b != NULL)
			return name;
	}
	ctl_fail(ctl, CTL_NO, "\"%s\" names no build of \"%s\", or several: see inboxctl builds",
		build, c->name);
}

void try_copy_all(const struct ctl *ctl, const struct config_consumer *c, const char *name,
	const struct handler_copy *replacement, struct handler_copies *ret)
{
	struct handler_source source = for_tools;
	struct err err;
	source.runtime_directory = ctl->config->runtime_directory;
	if (handler_copies_read(ctl->config, c, &source, name, replacement, ret, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
}

struct handler_copies *try_copy_for_all(struct ctl *ctl, const char *file)
{
	AUTO(free) char *name = file != NULL ? try_name_of(file) : NULL;
	struct handler_file named;
	struct build build = {0};
	struct handler_copy copy = {.fd = -1};
	bool is_used = file == NULL;
	if (file != NULL)
		try_read_file(ctl, file, &named, &build);
	const struct config *config = ctl_config(ctl);
	struct handler_copies *all = xcalloc(config->n_consumers + 1, sizeof *all);
	if (file != NULL)
		copy = try_copy_file(ctl, &named, &build);
	for (size_t i = 0; i < config->n_consumers; i++) {
		try_copy_all(ctl, config->consumers[i], name, &copy, &all[i]);
		for (size_t k = 0; k < all[i].n; k++) {
			if (all[i].each[k].fd != copy.fd)
				continue;
			all[i].each[k].fd = fcntl(copy.fd, F_DUPFD_CLOEXEC, 0);
			is_used = true;
		}
	}
	if (!is_used)
		ctl_fail(ctl, EX_USAGE,
			"--handler: no consumer has the handler \"%s\": name the file after the "
			"handler that it replaces",
			name);
	handler_copy_done(&copy);
	return all;
}

/* ---- without a configuration ----------------------------------------------------------------- */

void try_make_config(struct ctl *ctl, const char *file, const char *options)
{
	AUTO(free) char *name = try_name_of(file);
	AUTO(buf) struct buf text = {0}, errors = {0};
	buf_add_str(&text, "broker: {uri: amqp://localhost}\ndatabase: {conninfo: ");
	json_add_string(
		&text, bytes_str(ctl->conninfo != NULL ? ctl->conninfo : "dbname=postgres"));
	buf_addf(&text,
		"}\nconsumers:\n  \"%s\":\n    queue: \"%s\"\n    handler: \"%s\"\n"
		"    outbox: true\n    options:\n      %s\n",
		name, name, name, options != NULL ? options : "{}");
	ctl->config = config_parse("--options", buf_bytes(&text), &errors);
	if (ctl->config != NULL)
		return;
	(void)fputs(buf_str(&errors), stderr);
	ctl_exit(ctl, EX_CONFIG);
}
