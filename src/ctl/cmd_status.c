/* SPDX-License-Identifier: MIT */
/* inboxctl status and metrics: the counters of the inboxd that runs here. */
#include "ctl/ctl.h"

#include <time.h>

#include "base/fd.h"
#include "ctl/common/daemon.h"
#include "stats/status.h"
#include "stats/health.h"
#include "stats/metrics.h"

enum { WATCH_EVERY_S = 2 };

struct status {
	struct ctl ctl;
	struct daemon_place place;
	bool watch;
};

static int run_metrics(struct ctl *ctl)
{
	AUTO(buf) struct buf out = {0};
	metrics_add(&out, daemon_need_counters(ctl, &((struct status *)ctl)->place));
	ctl_write(buf_bytes(&out));
	return EX_OK;
}

/* The counters are mapped anew each time, so it goes on over a restart of the daemon. */
static int watch(struct status *st)
{
	const char *separator =
		!st->ctl.json && isatty(STDOUT_FILENO) != 0 ? "\033[H\033[2J" : "\n";
	for (;;) {
		AUTO(buf) struct buf out = {0};
		struct err err;
		struct stats *s = daemon_map_counters(&st->ctl, &st->place, &err);
		if (s != NULL)
			status_add(&out, s, st->ctl.json ? STATUS_JSON : STATUS_TEXT,
				(uint64_t)time(NULL));
		if (printf("%s%s", separator, buf_str(&out)) < 0 || fflush(stdout) != 0)
			return EX_IOERR;
		if (s == NULL)
			(void)fprintf(stderr, "%s\n", err.text);
		stats_unmap(s);
		(void)sleep(WATCH_EVERY_S);
	}
}

static int run_status(struct ctl *ctl)
{
	AUTO(buf) struct buf out = {0}, reasons = {0};
	struct status *st = (struct status *)ctl;
	if (st->watch)
		return watch(st);
	const struct stats *s = daemon_need_counters(ctl, &st->place);
	bool is_ready = health_is_ready(s, &reasons) && health_is_flowing(s) &&
		health_is_publishing(s) && health_has_no_gap(s);
	status_add(&out, s, ctl->json ? STATUS_JSON : STATUS_TEXT, (uint64_t)time(NULL));
	ctl_write(buf_bytes(&out));
	if (!ctl->json && st->place.is_configured && ctl->config == NULL && geteuid() == 0)
		(void)printf("\n%s, or a file that it includes, has errors; inboxd runs with what "
			     "it read earlier: see inboxd --check\n",
			ctl->config_path);
	return is_ready ? EX_OK : CTL_NO;
}

/* `metrics` takes the first one. */
static const struct ctl_option options[] = {
	{0, "runtime-directory", "DIR", "the daemon's runtime directory; skips the configuration",
		offsetof(struct status, place.directory)},
	{'w', "watch", NULL, "refresh every two seconds", offsetof(struct status, watch)},
};

const struct ctl_command ctl_status = {.name = "status",
	.operands = "",
	.summary = "Shows what the inboxd on this host does, what is wrong, and what to do",
	.details =
		"\nRun it as root, or in the group of inboxd.  --json prints all counters.  The\n"
		"exit code is 0 if each consumer is consuming, stands by or was paused by an\n"
		"operator, nothing is stalled, and no database has a gap; 1 otherwise; 69 if\n"
		"inboxd is not running.",
	.options = options,
	.n_options = 2,
	.size = sizeof(struct status),
	.verbs = {{NULL, 0, "no operand", run_status}}};

const struct ctl_command ctl_metrics = {.name = "metrics",
	.operands = "",
	.summary = "Prints the counters of the inboxd on this host as Prometheus metrics",
	.details = "\n"
		   "The same as /metrics of web.listen, for the textfile collector of\n"
		   "node_exporter.  Write to another file first and rename it:\n"
		   "    inboxctl metrics >inboxd.prom.new && mv inboxd.prom.new inboxd.prom",
	.options = options,
	.n_options = 1,
	.size = sizeof(struct status),
	.verbs = {{NULL, 0, "no operand", run_metrics}}};
