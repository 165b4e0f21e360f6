/* SPDX-License-Identifier: MIT */
/* inboxctl reload: asks the inboxd on this host to read its files again, and waits for the result.
 */
#include "ctl/common/daemon.h"

#include "base/fd.h"
#include "check/check.h"
#include "ipc/request.h"

#include <errno.h>
#include <sys/wait.h>

struct reload {
	struct ctl ctl;
	const char *directory;
};

/* systemd's unit runs the same check.  A server that is down refuses no reload, and the daemon
 * finds a handler that crashes. */
static void check_against_servers(const struct ctl *ctl)
{
	int status;
	(void)fflush(NULL);
	const pid_t pid = fork();
	if (pid == 0)
		_exit(check_for_reload(ctl->config_path));
	if (pid < 0 || waitpid(pid, &status, 0) != pid)
		ctl_fail(ctl, EX_OSERR, "cannot check the configuration: %s", strerror(errno));
	if (WIFEXITED(status) && WEXITSTATUS(status) == EX_CONFIG)
		ctl_fail(ctl, EX_CONFIG, "the old configuration stays in force");
}

static const struct stats_build *find_build(
	const struct stats_build *all, const struct stats_build *like)
{
	for (const struct stats_build *b = all; b < all + STATS_BUILDS; b++)
		if (stats_build_is_of(b, like->consumer) && strcmp(b->handler, like->handler) == 0)
			return b;
	return NULL;
}

/* A reload takes each plugin that has been installed since the last one, also by somebody else. */
static void name_new_builds(const struct stats_build *before, const struct stats *running)
{
	for (const struct stats_build *b = running->build; b < running->build + STATS_BUILDS; b++) {
		const struct stats_build *old =
			atomic_load(&b->is_taken) ? find_build(before, b) : NULL;
		if (old != NULL && strcmp(old->id, b->id) != 0)
			(void)printf("%s: %s has the build %s \"%s\", in place of %s \"%s\"\n",
				b->consumer, b->handler, b->id, b->version, old->id, old->version);
	}
}

static int run(struct ctl *ctl)
{
	const char *directory = ((const struct reload *)ctl)->directory;
	const struct stats *running = daemon_counters(ctl, directory);
	if (directory == NULL)
		check_against_servers(ctl);
	AUTO(free) struct daemon_before *before = daemon_look_before(running, true);
	AUTO(free) struct stats_build *builds = xcalloc(1, sizeof running->build);
	memcpy(builds, running->build, sizeof running->build);
	AUTO(fd) int fd = daemon_connect(ctl, directory);
	daemon_ask(ctl, fd, REQUEST_RELOAD);
	const unsigned changed = daemon_await_change(ctl, running, before);
	if (!ctl->json)
		name_new_builds(builds, running);
	(void)printf(ctl->json ? "{\"reloaded\": true, \"started\": %u}\n"
			       : "reloaded; consumers that were started: %u\n",
		changed);
	return EX_OK;
}

static const struct ctl_option options[] = {
	{0, "runtime-directory", "DIR", "the daemon's directory; no check against the servers",
		offsetof(struct reload, directory)},
};

const struct ctl_command ctl_reload = {.name = "reload",
	.operands = "",
	.summary = "Puts a changed configuration or plugin into force, and waits for the result",
	.details = "\nRun this on each host.  If inboxd refuses the change, nothing changes: the\n"
		   "command prints the cause, and the exit code is 78.  It is 69 if the change is\n"
		   "in force, but a consumer cannot work.  The check needs the variables of the\n"
		   "configuration; if only the service has them, use systemctl reload.",
	.options = options,
	.n_options = 1,
	.size = sizeof(struct reload),
	.verbs = {{NULL, 0, "no operand", run}}};
