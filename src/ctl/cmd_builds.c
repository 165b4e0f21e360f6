/* SPDX-License-Identifier: MIT */
/* inboxctl builds lists the builds of plugins on this host, and inboxctl rollback returns to one.
 */
#include "ctl/common/daemon.h"

#include "base/clock.h"
#include "base/fd.h"
#include "ipc/request.h"
#include "plugin/accepted.h"
#include "stats/stats.h"

#include <errno.h>
#include <glob.h>

struct builds {
	struct ctl ctl;
	const char *directory, *to;
};

/* ---- builds ---------------------------------------------------------------------------------- */

static void add_builds(
	struct table *t, const struct stats *running, const char *store, const char *consumer)
{
	static const char *const states[] = {"kept", "chosen", "withdrawn"};
	AUTO(accepted) struct accepted list = accepted_read(store, consumer);
	for (const struct accepted_build *b = list.all; b < list.all + list.n; b++) {
		const struct stats_build *shown =
			running != NULL ? stats_build_find(running, consumer, b->handler) : NULL;
		AUTO(free) char *file = build_file_path(store, b->handler, b->id.s);
		const bool runs = shown != NULL && strcmp(shown->id, b->id.s) == 0;
		table_add(t, bytes_str(consumer));
		table_add(t, bytes_str(b->handler));
		table_add(t, bytes_str(b->id.s));
		table_add(t, bytes_str(b->version[0] != '\0' ? b->version : NULL));
		table_add(t, bytes_str(clock_text(b->at_s).s));
		table_add(t, bytes_str(runs ? "running" : states[b->mark]));
		table_add(t, bytes_str(file));
	}
}

static int list(struct ctl *ctl)
{
	const char *directory = ((const struct builds *)ctl)->directory;
	const struct stats *running = directory != NULL ? daemon_counters(ctl, directory)
							: daemon_counters_if_running(ctl);
	AUTO(free) char *store = running != NULL ? xstrdup(running->store) : daemon_find_store(ctl);
	AUTO(free) char *pattern = xasprintf("%s/*.accepted", store);
	AUTO(table) struct table t = {0};
	glob_t found = {0};
	if (store[0] != '\0' && access(store, R_OK | X_OK) != 0 && errno == EACCES)
		ctl_fail(ctl, EX_NOPERM,
			"cannot read %s: run this as root, or as the user of inboxd", store);
	if (store[0] != '\0')
		(void)glob(pattern, GLOB_PERIOD, NULL, &found);
	table_init(&t, ctl->json, "consumer handler build version accepted_at state file");
	for (size_t i = 0; i < found.gl_pathc; i++) {
		*strrchr(found.gl_pathv[i], '.') = '\0';
		add_builds(&t, running, store, strrchr(found.gl_pathv[i], '/') + 1);
	}
	globfree(&found);
	ctl_write_table(&t);
	return EX_OK;
}

#define RUNTIME_DIRECTORY                                                                          \
	{0, "runtime-directory", "DIR", "the daemon's runtime directory; skips the configuration", \
		offsetof(struct builds, directory)}

static const struct ctl_option list_options[] = {RUNTIME_DIRECTORY};

const struct ctl_command ctl_builds = {.name = "builds",
	.operands = "",
	.summary = "Lists the builds of plugins that this host has accepted, the newest first",
	.options = list_options,
	.n_options = 1,
	.size = sizeof(struct builds),
	.verbs = {{NULL, 0, "no operand", list}}};

/* ---- rollback -------------------------------------------------------------------------------- */

static int roll_back(struct ctl *ctl)
{
	const struct builds *b = (const struct builds *)ctl;
	const struct stats *running = daemon_counters(ctl, b->directory);
	AUTO(free) char *request = xasprintf(
		REQUEST_ROLLBACK "%.200s %.200s", ctl->operands[0], b->to != NULL ? b->to : "");
	AUTO(free) struct daemon_before *before = daemon_look_before(running, false);
	AUTO(fd) int fd = daemon_connect(ctl, b->directory);
	AUTO(table) struct table t = {0};
	char reply[REQUEST_TEXT_MAX];
	int code = REQUEST_GOES_ON;
	if (strchr(ctl->operands[0], ' ') != NULL || (b->to != NULL && b->to[0] == '\0'))
		ctl_fail(ctl, EX_USAGE,
			"rollback takes the name of a handler, and --to a build or version");
	table_init(&t, ctl->json, "consumer handler build version");
	for (bool is_sent = request_send(fd, request); code == REQUEST_GOES_ON;) {
		if (!is_sent || request_receive(fd, reply) != 1)
			ctl_fail(ctl, EX_UNAVAILABLE, "inboxd has ended");
		char *text = UNCONST(request_read_reply(reply, &code));
		if (code != REQUEST_GOES_ON && code != EX_OK && code != EX_CANTCREAT)
			ctl_fail(ctl, code, "%s; nothing was rolled back", text);
		const char *consumer = strsep(&text, " ");
		if (code != REQUEST_GOES_ON || text == NULL)
			continue;
		table_add(&t, bytes_str(consumer));
		table_add(&t, bytes_str(ctl->operands[0]));
		table_add(&t, bytes_str(text));
		AUTO(accepted) struct accepted list = accepted_read(running->store, consumer);
		const struct accepted_build *kept = accepted_find(&list, ctl->operands[0], text);
		table_add(&t,
			bytes_str(kept != NULL && kept->version[0] != '\0' ? kept->version : NULL));
	}
	(void)daemon_await_change(ctl, running, before);
	ctl_write_table(&t);
	if (code == EX_CANTCREAT)
		ctl_fail(ctl, code,
			"%s cannot be written, so the next reload or restart ends this rollback: "
			"install the earlier file",
			running->store);
	return EX_OK;
}

static const struct ctl_option rollback_options[] = {
	{0, "to", "BUILD", "this build or version, and not the one before the present one",
		offsetof(struct builds, to)},
	RUNTIME_DIRECTORY,
};

const struct ctl_command ctl_rollback = {.name = "rollback",
	.operands = "HANDLER",
	.summary = "Makes the consumers of a plugin run its previous build",
	.details = "\nRun this on each host.  The earlier build is checked first.  It keeps\n"
		   "running, also after a reload or restart, until another file is installed.",
	.options = rollback_options,
	.n_options = 2,
	.size = sizeof(struct builds),
	.verbs = {{NULL, 1, "the name of a handler", roll_back}}};
