/* SPDX-License-Identifier: MIT */
/* inboxctl status and metrics: the counters of the inboxd that runs here. */
#include "ctl/ctl.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/fd.h"
#include "config/service.h"
#include "stats/status.h"
#include "stats/health.h"
#include "stats/metrics.h"

enum { WATCH_EVERY_S = 2 };

struct status {
	struct ctl ctl;
	const char *directory;
	bool is_own_directory; /* of the configuration, and not named by --runtime-directory */
	bool watch;
};

/* By whatever names the two call it. */
static bool is_same_file(const char *a, const char *b)
{
	struct stat first, second;
	return strcmp(a, b) == 0 ||
		(stat(a, &first) == 0 && stat(b, &second) == 0 && first.st_dev == second.st_dev &&
			first.st_ino == second.st_ino);
}

/* A monitoring user may not be able to read the configuration, and the daemon may run on while its
 * file is wrong.  Then we look in the directory of the service. */
static void find_directory(struct status *st)
{
	AUTO(buf) struct buf ignored = {0};
	struct ctl *ctl = &st->ctl;
	if (st->directory != NULL)
		return;
	AUTO(free) char *path = xstrdup(ctl->config_path);
	AUTO(free) char *service = service_name(dirname(path));
	ctl->config = config_load(ctl->config_path, &ignored);
	st->is_own_directory = true;
	st->directory = ctl->config == NULL && service != NULL ? service_runtime_directory(service)
							       : ctl_config(ctl)->runtime_directory;
}

static enum rc check_daemon(const struct status *st, struct stats *s, struct err *err)
{
	const struct stats_slot *supervisor = stats_slot_find(s, STATS_SUPERVISOR, "", 0);
	if (supervisor == NULL || !stats_is_alive(supervisor))
		return err_set(err, RC_UNAVAILABLE,
			"no inboxd runs with runtime directory %s: its counters are left from an "
			"earlier one",
			st->directory);
	if (st->is_own_directory && !is_same_file(s->config, st->ctl.config_path))
		return err_set(err, RC_UNAVAILABLE,
			"the inboxd with runtime directory %s runs with %s: give that by -c, or %s "
			"a runtime_directory of its own",
			st->directory, s->config, st->ctl.config_path);
	return RC_OK;
}

/* NULL: no inboxd runs, or we cannot read its counters. */
static struct stats *map_counters(struct status *st, struct err *err)
{
	struct stats *s = NULL;
	find_directory(st);
	AUTO(free) char *path = xasprintf("%s/stats", st->directory);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0 && (errno == EACCES || errno == EPERM))
		ctl_fail(&st->ctl, EX_NOPERM, "%s: %s: let this user enter the directory", path,
			strerror(errno));
	if (fd < 0)
		(void)err_set(err, RC_UNAVAILABLE,
			"no inboxd runs with runtime directory %s (%s): if it does not start, run "
			"inboxd --check; if it runs, give -c or --runtime-directory, or see "
			"counters_private in its log",
			st->directory, strerror(errno));
	else if (stats_map(fd, false, &s, err) != RC_OK)
		(void)err_ctx(err, "use the inboxctl that belongs to the running inboxd: %s", path);
	else if (check_daemon(st, s, err) == RC_OK)
		return s;
	stats_unmap(s);
	return NULL;
}

/* The counters, mapped until the process ends. */
static const struct stats *need_counters(struct ctl *ctl)
{
	struct err err;
	const struct stats *s = map_counters((struct status *)ctl, &err);
	if (s == NULL)
		ctl_fail(ctl, EX_UNAVAILABLE, "%s", err.text);
	return s;
}

const char *ctl_find_daemon(struct ctl *ctl, const char *given)
{
	struct status st = {.ctl = *ctl, .directory = given};
	(void)need_counters(&st.ctl);
	return st.directory;
}

const struct stats *ctl_counters(struct ctl *ctl, const char *given)
{
	struct status st = {.ctl = *ctl, .directory = given};
	return need_counters(&st.ctl);
}

const struct stats *ctl_try_counters(struct ctl *ctl, const char *given)
{
	struct err ignored;
	return map_counters(&(struct status){.ctl = *ctl, .directory = given}, &ignored);
}

static int run_metrics(struct ctl *ctl)
{
	AUTO(buf) struct buf out = {0};
	metrics_add(&out, need_counters(ctl));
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
		struct stats *s = map_counters(st, &err);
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
	const struct stats *s = need_counters(ctl);
	bool is_ready = health_is_ready(s, &reasons) && health_is_flowing(s) &&
		health_is_publishing(s) && health_has_no_gap(s);
	status_add(&out, s, ctl->json ? STATUS_JSON : STATUS_TEXT, (uint64_t)time(NULL));
	ctl_write(buf_bytes(&out));
	if (!ctl->json && st->is_own_directory && ctl->config == NULL && geteuid() == 0)
		(void)printf("\n%s has errors; inboxd runs with what it read earlier: see inboxd "
			     "--check\n",
			ctl->config_path);
	return is_ready ? EX_OK : CTL_NO;
}

/* `metrics` takes the first one. */
static const struct ctl_option options[] = {
	{0, "runtime-directory", "DIR", "the daemon's runtime directory; skips the configuration",
		offsetof(struct status, directory)},
	{'w', "watch", NULL, "refresh every two seconds", offsetof(struct status, watch)},
};

const struct ctl_command ctl_status = {.name = "status",
	.operands = "",
	.summary = "Shows what the inboxd on this host does, what is wrong, and what to do",
	.details = "\nAny user may run this command.  --json prints all counters.  The exit code "
		   "is 0\n"
		   "if each consumer is consuming or was paused by an operator, nothing is\n"
		   "stalled, and no database has a gap; 1 otherwise; 69 if inboxd is not running.",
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
