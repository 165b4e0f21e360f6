/* SPDX-License-Identifier: MIT */
/* inboxctl reload: asks the inboxd on this host to read its files again, and waits for the result.
 */
#include "ctl/common/daemon.h"

#include "base/fd.h"
#include "ipc/request.h"

struct reload {
	struct ctl ctl;
	const char *directory;
};

static int run(struct ctl *ctl)
{
	const char *directory = ((const struct reload *)ctl)->directory;
	const struct stats *running = daemon_counters(ctl, directory);
	AUTO(free) struct daemon_before *before = daemon_look_before(running);
	AUTO(fd) int fd = daemon_connect(ctl, directory);
	daemon_ask(ctl, fd, REQUEST_RELOAD);
	const unsigned changed = daemon_await_change(ctl, running, before);
	(void)printf(ctl->json ? "{\"reloaded\": true, \"started\": %u}\n"
			       : "reloaded; consumers that were started: %u\n",
		changed);
	return EX_OK;
}

static const struct ctl_option options[] = {
	{0, "runtime-directory", "DIR", "the daemon's runtime directory; skips the configuration",
		offsetof(struct reload, directory)},
};

const struct ctl_command ctl_reload = {.name = "reload",
	.operands = "",
	.summary = "Puts a changed configuration or plugin into force, and waits for the result",
	.details = "\nRun this on each host.  If inboxd refuses the change, nothing changes: the\n"
		   "command prints the cause, and the exit code is 78.  It is 69 if the change is\n"
		   "in force, but a new or changed consumer cannot work.",
	.options = options,
	.n_options = 1,
	.size = sizeof(struct reload),
	.verbs = {{NULL, 0, "no operand", run}}};
