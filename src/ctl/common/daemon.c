/* SPDX-License-Identifier: MIT */
/* Finds the daemon by the counters in its runtime directory. */
#include "ctl/common/daemon.h"

#include "base/clock.h"
#include "base/fd.h"
#include "config/service.h"
#include "ipc/request.h"
#include "plugin/accepted.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <poll.h>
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

/* A command that has only the main file takes the daemon whatever overrides that has. */
static bool has_same_later_files(const struct stats *s)
{
	AUTO(free) char *all = xstrndup(s->later, sizeof s->later);
	char *rest = all;
	const char *const *file = config_later_files();
	for (; *file != NULL; file++)
		if (rest == NULL || !is_same_file(strsep(&rest, "\n"), *file))
			return false;
	return file == config_later_files() || rest == NULL || rest[0] == '\0';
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
	ctl->config = config_load_lazily(ctl->config_path, &ignored);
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
	if (place->is_configured && !has_same_later_files(s))
		return err_set(err, RC_UNAVAILABLE,
			"the inboxd with runtime directory %s has other files behind %s: give the "
			"same by -c, or set a runtime_directory of its own in %s",
			place->directory, s->config, config_later_files()[0]);
	return RC_OK;
}

struct stats *daemon_map_counters(struct ctl *ctl, struct daemon_place *place, struct err *err)
{
	struct stats *s = NULL;
	find_directory(ctl, place);
	AUTO(free) char *path = xasprintf("%s/stats", place->directory);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0 && (errno == EACCES || errno == EPERM))
		ctl_fail(ctl, EX_NOPERM,
			"%s: %s: run this as root, or add this user to the group of inboxd", path,
			strerror(errno));
	if (fd < 0)
		(void)err_set(err, RC_UNAVAILABLE,
			"no inboxd runs with runtime directory %s (%s): if it does not start, run "
			"inboxd --check; if it runs, give -c or --runtime-directory, or see "
			"counters_private in its log",
			place->directory, strerror(errno));
	else if (stats_map(fd, false, &s, err) != RC_OK)
		(void)err_ctx(err,
			"restart the running inboxd, or use the inboxctl that belongs to it: %s",
			path);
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

void daemon_ask(const struct ctl *ctl, int fd, const char *request)
{
	char reply[REQUEST_TEXT_MAX];
	const bool is_sent = request_send(fd, request);
	for (int code = REQUEST_GOES_ON; code != EX_OK;) {
		if (!is_sent || request_receive(fd, reply) != 1)
			ctl_fail(ctl, EX_UNAVAILABLE, "inboxd has ended");
		const char *text = request_read_reply(reply, &code);
		if (code == REQUEST_GOES_ON)
			(void)fprintf(stderr, "%s\n", text);
		else if (code != EX_OK)
			ctl_fail(ctl, code, "%s", text);
	}
}

struct daemon_before {
	int32_t pids[STATS_SLOTS];
	bool awaits_all;
};

struct daemon_before *daemon_look_before(const struct stats *running, bool awaits_all)
{
	struct daemon_before *before = xcalloc(1, sizeof *before);
	before->awaits_all = awaits_all;
	for (size_t i = 0; i < running->n_slots; i++)
		before->pids[i] = atomic_load(&running->slot[i].pid);
	return before;
}

/* Returns a consumer that is waited for, and does not work yet; or NULL. */
static const struct stats_slot *find_starting(
	const struct stats *running, const struct daemon_before *before, unsigned *ret_n_changed)
{
	const struct stats_slot *starting = NULL;
	*ret_n_changed = 0;
	for (size_t i = 0; i < running->n_slots; i++) {
		const struct stats_slot *slot = &running->slot[i];
		const enum consumer_state state = stats_state(slot);
		const bool is_changed = atomic_load(&slot->pid) != before->pids[i];
		if (atomic_load(&slot->role) != STATS_CONSUMER ||
			!(is_changed || before->awaits_all))
			continue;
		*ret_n_changed += is_changed;
		if (!stats_state_is_well(state) && state != CONSUMER_PARKED_FULL &&
			state != CONSUMER_BREAKER_OPEN &&
			(starting == NULL || stats_state(starting) == CONSUMER_STARTING))
			starting = slot;
	}
	return starting;
}

/* The supervisor notices with its next step that a build runs.  In a pause it may never run. */
static void await_list_of_builds(const struct stats *running)
{
	enum { EVERY_MS = 20, MOST_MS = 3000 };
	const uint64_t until_ms = clock_ms() + MOST_MS;
	for (const struct stats_build *b = running->build; b < running->build + STATS_BUILDS; b++)
		while (atomic_load(&b->is_taken) && !atomic_load(&b->is_listed) &&
			clock_ms() < until_ms)
			(void)poll(NULL, 0, EVERY_MS);
}

/* The daemon has its own limits for the end of old processes and for the start of a worker.  A
 * server that refuses is tried for ever. */
unsigned daemon_await_change(
	const struct ctl *ctl, const struct stats *running, const struct daemon_before *before)
{
	enum { EVERY_MS = 20, HINT_AFTER_MS = 3000, TROUBLE_MS = 10000 };
	const struct stats_slot *supervisor =
		stats_slot_find(UNCONST(running), STATS_SUPERVISOR, "", 0);
	uint64_t hint_at_ms = clock_ms() + HINT_AFTER_MS, until_ms = 0;
	for (unsigned n_changed;; (void)poll(NULL, 0, EVERY_MS)) {
		if (supervisor == NULL || !stats_is_alive(supervisor))
			ctl_fail(ctl, EX_UNAVAILABLE,
				"inboxd has ended; the change holds at its next start");
		const bool is_draining = stats_get(supervisor, STATS_changing) != 0;
		const struct stats_slot *c = find_starting(running, before, &n_changed);
		if (!is_draining && c == NULL) {
			await_list_of_builds(running);
			return n_changed;
		}
		if (until_ms == 0 || is_draining || stats_state(c) == CONSUMER_STARTING)
			until_ms = clock_ms() + TROUBLE_MS;
		else if (clock_ms() >= until_ms)
			ctl_fail(ctl, EX_UNAVAILABLE,
				"the change is in force, but consumer \"%s\" does not work: %s: %s",
				c->name, stats_state_name(stats_state(c)), c->trouble);
		if (clock_ms() >= hint_at_ms) {
			(void)fprintf(stderr, "waiting for %s; Ctrl-C only ends the wait\n",
				is_draining ? "running messages" : "the new workers");
			hint_at_ms = UINT64_MAX;
		}
	}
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

/* Routes with different options may each own a copy of one handler. */
static bool is_first_with_handler(const struct config_consumer *c, size_t route)
{
	for (size_t i = 0; i < route; i++)
		if (c->routes[i]->owns_file &&
			strcmp(c->routes[i]->handler, c->routes[route]->handler) == 0)
			return false;
	return c->routes[route]->owns_file;
}

void daemon_warn_of_other_builds(struct ctl *ctl, const struct config_consumer *c,
	const struct handler_copies *copies, const char *chosen, const char *option)
{
	struct daemon_place place = {ctl->config->runtime_directory, .is_configured = true};
	struct err ignored;
	AUTO(free) char *path = xasprintf("%s/stats", place.directory);
	if (access(path, R_OK) != 0) /* The command itself needs no daemon. */
		return;
	struct stats *running = daemon_map_counters(ctl, &place, &ignored);
	for (size_t i = 0; running != NULL && i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		if (!is_first_with_handler(c, i) ||
			(chosen != NULL && strcmp(route->handler, chosen) == 0))
			continue;
		const struct stats_build *b = stats_build_find(running, c->name, route->handler);
		const char *installed = copies->each[route->file].build.s;
		if (b != NULL && strcmp(b->id, installed) != 0)
			(void)fprintf(stderr,
				"warning: this command uses the installed %s.so, build %s, but "
				"inboxd runs build %.12s; to use that, add %s %.12s\n",
				route->handler, installed, b->id, option, b->id);
	}
	stats_unmap(running);
}
