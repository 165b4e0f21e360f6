/* SPDX-License-Identifier: MIT */
/* inboxctl restart: asks the inboxd on this host to replace the workers of a consumer. */
#include "ctl/common/daemon.h"

#include "base/fd.h"
#include "base/json.h"
#include "ipc/request.h"

struct restart {
	struct ctl ctl;
	const char *directory;
};

static void restart(struct ctl *ctl, const char *consumer)
{
	AUTO(buf) struct buf name = {0};
	AUTO(free) char *request = xasprintf(REQUEST_RESTART "%s", consumer);
	AUTO(fd) int fd = daemon_connect(ctl, ((const struct restart *)ctl)->directory);
	daemon_ask(ctl, fd, request);
	json_add_string(&name, bytes_str(consumer));
	(void)printf(ctl->json ? "{\"consumer\": %s, \"restarted\": true}\n"
			       : "consumer %s is restarted\n",
		buf_str(&name));
	(void)fflush(stdout);
}

static int run(struct ctl *ctl)
{
	if (ctl->n_operands == 0)
		ctl_fail(ctl, EX_USAGE, "restart takes one or more consumers");
	for (int i = 0; i < ctl->n_operands; i++)
		restart(ctl, ctl->operands[i]);
	return EX_OK;
}

static const struct ctl_option options[] = {
	{0, "runtime-directory", "DIR", "the daemon's runtime directory; skips the configuration",
		offsetof(struct restart, directory)},
};

const struct ctl_command ctl_restart = {.name = "restart",
	.operands = "CONSUMER...",
	.summary = "Restarts the programs of a consumer, one worker at a time",
	.details = "\nRun this on each host after the programs' code has changed.  A test start "
		   "comes\n"
		   "first: if it fails, no worker is stopped, and the exit code is 1.  Running\n"
		   "messages are finished.  The command waits until all workers are ready again.",
	.options = options,
	.n_options = 1,
	.size = sizeof(struct restart),
	.verbs = {{NULL, -1, NULL, run, true}}};
