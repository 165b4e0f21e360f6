/* SPDX-License-Identifier: MIT */
/* Finds the daemon by the counters in its runtime directory. */
#include "ctl/common/daemon.h"

#include "base/fd.h"
#include "config/service.h"
#include "ipc/request.h"
#include "plugin/accepted.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <string.h>
#include <sys/stat.h>

/* The daemon and this command may have different paths for one file. */
static bool is_same_file(const char *a, const char *b)
{
	struct stat first, second;
	return strcmp(a, b) == 0 ||
		(stat(a, &first) == 0 && stat(b, &second) == 0 && first.st_dev == second.st_dev &&
			first.st_ino == second.st_ino);
}

/* A monitoring user may not be able to read the configuration, and the daemon may run on while its
 * file is wrong.  Then we look in the directory of the service. */
static void find_directory(struct ctl *ctl, struct daemon_place *place)
{
	AUTO(buf) struct buf ignored = {0};
	if (place->directory != NULL)
		return;
	AUTO(free) char *path = xstrdup(ctl->config_path);
	AUTO(free) char *service = service_name(dirname(path));
	ctl->config = config_load(ctl->config_path, &ignored);
	place->is_configured = true;
	place->directory = ctl->config == NULL && service != NULL
		? service_runtime_directory(service)
		: ctl_config(ctl)->runtime_directory;
}

static enum rc check_daemon(
	const struct ctl *ctl, const struct daemon_place *place, struct stats *s, struct err *err)
{
	const struct stats_slot *supervisor = stats_slot_find(s, STATS_SUPERVISOR, "", 0);
	if (supervisor == NULL || !stats_is_alive(supervisor))
		return err_set(err, RC_UNAVAILABLE,
			"no inboxd runs with runtime directory %s: its counters are left from an "
			"earlier one",
			place->directory);
	if (place->is_configured && !is_same_file(s->config, ctl->config_path))
		return err_set(err, RC_UNAVAILABLE,
			"the inboxd with runtime directory %s runs with %s: give that by -c, or %s "
			"a runtime_directory of its own",
			place->directory, s->config, ctl->config_path);
	return RC_OK;
}

struct stats *daemon_map_counters(struct ctl *ctl, struct daemon_place *place, struct err *err)
{
	struct stats *s = NULL;
	find_directory(ctl, place);
	AUTO(free) char *path = xasprintf("%s/stats", place->directory);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0 && (errno == EACCES || errno == EPERM))
		ctl_fail(ctl, EX_NOPERM, "%s: %s: let this user enter the directory", path,
			strerror(errno));
	if (fd < 0)
		(void)err_set(err, RC_UNAVAILABLE,
			"no inboxd runs with runtime directory %s (%s): if it does not start, run "
			"inboxd --check; if it runs, give -c or --runtime-directory, or see "
			"counters_private in its log",
			place->directory, strerror(errno));
	else if (stats_map(fd, false, &s, err) != RC_OK)
		(void)err_ctx(err, "use the inboxctl that belongs to the running inboxd: %s", path);
	else if (check_daemon(ctl, place, s, err) == RC_OK)
		return s;
	stats_unmap(s);
	return NULL;
}

const struct stats *daemon_need_counters(struct ctl *ctl, struct daemon_place *place)
{
	struct err err;
	const struct stats *s = daemon_map_counters(ctl, place, &err);
	if (s == NULL)
		ctl_fail(ctl, EX_UNAVAILABLE, "%s", err.text);
	return s;
}

const struct stats *daemon_counters(const struct ctl *ctl, const char *directory)
{
	struct ctl copy = *ctl;
	return daemon_need_counters(&copy, &(struct daemon_place){directory});
}

const struct stats *daemon_counters_if_running(const struct ctl *ctl)
{
	struct ctl copy = *ctl;
	struct err ignored;
	return daemon_map_counters(&copy, &(struct daemon_place){0}, &ignored);
}

int daemon_connect(const struct ctl *ctl, const char *directory)
{
	struct ctl copy = *ctl;
	struct daemon_place place = {directory};
	(void)daemon_need_counters(&copy, &place);
	const int fd = request_connect(place.directory);
	if (fd < 0 && (errno == EACCES || errno == EPERM))
		ctl_fail(ctl, EX_NOPERM,
			"%s/" REQUEST_SOCKET ": %s: run this as root, or as the user of inboxd",
			place.directory, strerror(errno));
	if (fd < 0)
		ctl_fail(ctl, EX_UNAVAILABLE,
			"%s/" REQUEST_SOCKET ": %s: inboxd is stopping, is older than this "
			"program, or has logged control_failed",
			place.directory, strerror(errno));
	return fd;
}

/* A service gets its state directory from systemd, so the configuration may not have it. */
char *daemon_find_store(struct ctl *ctl)
{
	const struct stats *running = daemon_counters_if_running(ctl);
	if (running != NULL)
		return xstrdup(running->store);
	const struct config *config = ctl_config(ctl);
	AUTO(free) char *path = xstrdup(config->path);
	AUTO(free) char *service = service_name(dirname(path));
	if (service == NULL || strcmp(config->state_directory, config->runtime_directory) != 0)
		return accepted_store(config->state_directory);
	AUTO(free) char *state = xasprintf("/var/lib/%s", service);
	return accepted_store(state);
}

void daemon_warn_of_other_builds(struct ctl *ctl, const struct config_consumer *c,
	const struct handler_copies *copies, const char *chosen)
{
	struct daemon_place place = {ctl->config->runtime_directory, .is_configured = true};
	struct err ignored;
	AUTO(free) char *path = xasprintf("%s/stats", place.directory);
	if (access(path, R_OK) != 0) /* The command itself needs no daemon. */
		return;
	struct stats *running = daemon_map_counters(ctl, &place, &ignored);
	for (size_t i = 0; running != NULL && i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		if (!route->owns_file || (chosen != NULL && strcmp(route->handler, chosen) == 0))
			continue;
		const struct stats_build *b = stats_build_find(running, c->name, route->handler);
		const char *installed = copies->each[route->file].build.s;
		if (b != NULL && strcmp(b->id, installed) != 0)
			(void)fprintf(stderr,
				"warning: this command uses the installed %s.so, build %s, but "
				"inboxd runs build %.12s; inboxctl status says why\n",
				route->handler, installed, b->id);
	}
	stats_unmap(running);
}
