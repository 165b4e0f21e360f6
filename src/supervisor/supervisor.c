/* SPDX-License-Identifier: MIT */
/* The loop of the supervisor. */
#include "supervisor/supervisor.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/proc.h"
#include "ipc/channel.h"
#include "plugin/accepted.h"
#include "config/files.h"
#include "stats/warnings.h"
#include "supervisor/internal.h"
#include "tracer/tracer.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <systemd/sd-daemon.h>
#include <utlist.h>

enum {
	DEV_STOP_MS = 2000,
	SAME_SIGNAL_MS = 300,
	READY_AT_LATEST_MS = 10000,
	READY_EVERY_MS = 50,
	ORPHANS_EVERY_MS = 500,
};

/* ---- units ----------------------------------------------------------------------------------- */

static struct process *find_process(const struct supervisor *s, pid_t pid)
{
	const struct unit *u;
	DL_FOREACH (s->units, u) {
		for (uint32_t i = 0; i <= u->n_workers; i++)
			if (u->lead[i].pid == pid)
				return &u->lead[i];
	}
	return NULL;
}

static int by_pid(const void *a, const void *b)
{
	return *(const pid_t *)a - *(const pid_t *)b;
}

static bool is_among(void *pids, pid_t pid)
{
	const struct buf *sorted = pids;
	return sorted->size != 0 &&
		bsearch(&pid, sorted->data, sorted->size / sizeof pid, sizeof pid, by_pid) != NULL;
}

/* Kills the children that we have adopted.  With hundreds of processes, that is the largest part
 * of a step. */
static void kill_orphans(struct supervisor *s, uint64_t now_ms)
{
	AUTO(buf) struct buf pids = {0};
	const struct unit *u;
	DL_FOREACH (s->units, u) {
		for (uint32_t i = 0; i <= u->n_workers; i++)
			if (u->lead[i].pid != 0)
				buf_add(&pids, &u->lead[i].pid, sizeof(pid_t));
	}
	for (const struct probe *p = s->probes; p != NULL; p = p->next)
		buf_add(&pids, &p->pid, sizeof(pid_t));
	if (pids.size != 0)
		qsort(pids.data, pids.size / sizeof(pid_t), sizeof(pid_t), by_pid);
	(void)proc_kill_children(is_among, &pids);
	s->orphans_at_ms = now_ms + ORPHANS_EVERY_MS;
}

/* Reaps all children that have ended, and returns whether there were any. */
static bool reap(const struct supervisor *s)
{
	bool has_reaped = false;
	siginfo_t si = {0};
	struct rusage usage;
	while (waitid(P_ALL, 0, &si, WEXITED | WNOHANG | WNOWAIT) == 0 && si.si_pid != 0) {
		struct process *p = find_process(s, si.si_pid);
		struct probe *probe = probe_find(s->probes, si.si_pid);
		/* Processes that a handler has left behind must not keep its session alive.  The
		 * pid is not used again before the process is reaped. */
		(void)kill(-si.si_pid, SIGKILL);
		if (wait4(si.si_pid, NULL, 0, &usage) == si.si_pid && p != NULL)
			unit_process_ended(p, &si, (uint64_t)usage.ru_maxrss * 1024);
		if (probe != NULL)
			probe_process_ended(probe, &si);
		si.si_pid = 0;
		has_reaped = true;
	}
	return has_reaped;
}

/* During a stop.  Programs with real commits may run for hours, and their messages must be
 * published meanwhile, so only consumers are drained until then. */
static void drain_units(struct supervisor *s, uint64_t now_ms)
{
	struct unit *u;
	const bool only_consumers = has_real_commits(s);
	bool has_others = false;
	DL_FOREACH (s->units, u) {
		has_others = has_others || !u->lead->spec.role->stops_last;
	}
	if (!has_others && !s->is_dev) /* --dev must end at once. */
		witnesses_note_end(&s->witnesses);
	DL_FOREACH (s->units, u) {
		if (only_consumers && !unit_consumes(u))
			continue;
		if (!u->lead->spec.role->stops_last)
			unit_drain(u, now_ms, s->stop_timeout_ms);
		else if (!has_others)
			unit_drain(u, now_ms, u->lead->spec.role->last_ms);
	}
}

static uint64_t step_units(struct supervisor *s, uint64_t now_ms)
{
	if (now_ms >= s->memory_at_ms)
		s->memory_at_ms = memory_watch(&s->suspect, s->units, now_ms);
	uint64_t next = s->memory_at_ms;
	struct unit *u, *tmp;
	bool is_changing = false;
	DL_FOREACH_SAFE (s->units, u, tmp) {
		is_changing |= u->state != UNIT_RUNNING;
		if (is_waiting(s, u))
			continue;
		uint64_t at = unit_step(u, now_ms);
		if (u->state == UNIT_DOWN) {
			DL_DELETE(s->units, u);
			unit_leave_counters(u, unit_find_like(s->units, u));
			unit_free(u);
			at = now_ms; /* for a unit that has waited */
		}
		next = at < next ? at : next;
	}
	stats_set(s->slot, STATS_changing, is_changing);
	return next;
}

/* ---- stop ------------------------------------------------------------------------------------ */

static void stop(struct supervisor *s, const char *signal_name)
{
	s->stopping_since_ms = clock_ms();
	(void)sd_notify(0, "STOPPING=1");
	restarts_close(&s->restarts);
	log_event(L_INFO, "stopping", LS("signal", signal_name),
		LU("timeout_ms", s->is_dev ? DEV_STOP_MS : s->stop_timeout_ms));
}

/* A second signal ends the stop at once. */
static void force_stop(struct supervisor *s)
{
	struct unit *u;
	/* timeout(1) signals a process and then its group, which means one stop. */
	if (clock_ms() - s->stopping_since_ms < SAME_SIGNAL_MS)
		return;
	s->is_stop_forced = true;
	log_event(L_WARNING, "stop_forced",
		LS("cause", s->is_dev ? "--dev does not wait for running messages" : NULL),
		LS("next",
			"uncommitted work is rolled back, deliveries go back to the broker; a "
			"program that has committed leaves its message unresolved"));
	DL_FOREACH (s->units, u) {
		unit_kill(u);
	}
}

/* ---- the loop -------------------------------------------------------------------------------- */

/* Returns when to call it again. */
static uint64_t step_dev(struct supervisor *s)
{
	const uint64_t now_ms = clock_ms(), force_at_ms = s->stopping_since_ms + DEV_STOP_MS;
	if (!is_stopping(s)) {
		if (watcher_step(&s->watcher, &s->restarts, now_ms))
			change_begin_reload(s);
		return s->watcher.scan_at_ms;
	}
	if (!s->is_stop_forced && now_ms >= force_at_ms)
		force_stop(s);
	return s->is_stop_forced ? UINT64_MAX : force_at_ms;
}

/* Returns when to call it again. */
static uint64_t step(struct supervisor *s)
{
	const uint64_t dev_at = s->is_dev ? step_dev(s) : UINT64_MAX;
	uint64_t now = clock_ms();
	if (is_stopping(s))
		drain_units(s, now);
	const bool has_reaped = reap(s);
	change_finish(s, now);
	const uint64_t restarts_at = restarts_step(&s->restarts, s->units, now);
	const uint64_t grants_at = grants_step(s, now);
	uint64_t next = step_units(s, now);
	next = grants_at < next ? grants_at : next;
	if (!is_stopping(s))
		change_replace_refused(s);
	change_begin_if_asked(s); /* Only now each build that has run is accepted. */
	const uint64_t builds_at = change_watch_builds(s, now);
	next = builds_at < next ? builds_at : next;
	next = restarts_at < next ? restarts_at : next;
	next = dev_at < next ? dev_at : next;
	if (has_reaped || now >= s->orphans_at_ms)
		kill_orphans(s, now);
	notify_ready(s, now);
	notify_status(s, now);
	notify_delay(s);
	if (s->ready_until_ms == 0 && sd_watchdog_enabled(0, NULL) > 0)
		(void)sd_notify(0, "WATCHDOG=1");
	stats_add(s->slot, STATS_progress, 1);
	if (s->status_at_ms < next)
		next = s->status_at_ms;
	if (s->ready_until_ms != 0 && now + READY_EVERY_MS < next)
		next = now + READY_EVERY_MS;
	return next;
}

/* Blocks the signals that run() waits for. */
static sigset_t block_signals(void)
{
	sigset_t set;
	(void)sigemptyset(&set);
	(void)sigaddset(&set, SIGTERM);
	(void)sigaddset(&set, SIGINT);
	(void)sigaddset(&set, SIGHUP);
	(void)sigaddset(&set, SIGCHLD);
	(void)sigprocmask(SIG_BLOCK, &set, NULL);
	(void)signal(SIGPIPE, SIG_IGN);
	return set;
}

/* Runs until the service was stopped and all units have ended. */
static void run(struct supervisor *s, const sigset_t *signals)
{
	for (;;) {
		uint64_t next = step(s), now = clock_ms();
		uint64_t wait_ms = next > now ? next - now : 0;
		if (is_stopping(s) && s->units == NULL)
			return;
		int signal = sigtimedwait(signals, NULL,
			&(struct timespec){.tv_sec = (time_t)(wait_ms / 1000),
				.tv_nsec = (long)(wait_ms % 1000) * 1000000});
		if (signal == SIGHUP && !is_stopping(s) && s->is_dev)
			stop(s, "SIGHUP"); /* The terminal was closed. */
		else if (signal == SIGHUP && !is_stopping(s))
			change_begin_reload(s);
		else if ((signal == SIGTERM || signal == SIGINT) && is_stopping(s))
			force_stop(s);
		else if (signal == SIGTERM || signal == SIGINT)
			stop(s, signal == SIGINT ? "SIGINT" : "SIGTERM");
	}
}

static bool set_up_stats(struct supervisor *s, const struct config *config)
{
	struct err err;
	const bool has_directory = stats_create(config->runtime_directory, &s->host.stats_fd,
					   &s->host.stats, &err) == RC_OK;
	/* One warning is enough for a directory that has both purposes. */
	if (has_directory || strcmp(config->state_directory, config->runtime_directory) != 0)
		s->witnesses.directory = xstrdup(config->state_directory);
	s->host.witnesses = &s->witnesses;
	s->host.store =
		s->witnesses.directory != NULL ? accepted_store(s->witnesses.directory) : NULL;
	if (!has_directory) {
		log_event(L_WARNING, "counters_private", LS("error", err.text),
			LS("next",
				"running on without inboxctl status; to have it, make a "
				"writable directory or set runtime_directory, and restart"));
		if (stats_create(NULL, &s->host.stats_fd, &s->host.stats, &err) != RC_OK) {
			log_event(L_ERROR, "start_failed", LS("error", err.text));
			return false;
		}
	}
	(void)snprintf(s->host.stats->config, sizeof s->host.stats->config, "%s", config->path);
	AUTO(buf) struct buf later = {0};
	for (const char *const *file = config_later_files(); *file != NULL; file++) {
		AUTO(free) char *whole = files_absolute(*file);
		buf_addf(&later, "%s\n", whole);
	}
	(void)snprintf(s->host.stats->later, sizeof s->host.stats->later, "%s", buf_str(&later));
	(void)snprintf(s->host.stats->store, sizeof s->host.stats->store, "%s",
		s->host.store != NULL ? s->host.store : "");
	stats_note_variables(s->host.stats);
	s->slot = stats_slot_take(s->host.stats, STATS_SUPERVISOR, "", 0);
	warnings_begin(s->host.stats, s->slot);
	if (has_directory)
		restarts_open(&s->restarts, config->runtime_directory); /* the directory is ours */
	return true;
}

static void log_ignored(const struct config *config)
{
	AUTO(buf) struct buf names = {0};
	tracer_name_ignored(config, &names);
	if (names.size != 0)
		log_event(L_INFO, "variables_ignored", LS("names", buf_str(&names)),
			LS("next", TRACER_IGNORED_NEXT));
}

static bool set_up_channels(struct unit_host *host)
{
	struct err err;
	host->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (channel_pair(SOCK_DGRAM, host->spans_fds, &err) == RC_OK)
		return true;
	log_event(L_ERROR, "start_failed", LS("error", err.text));
	return false;
}

int supervisor_main(const char *config_path, bool is_dev)
{
	struct supervisor s = {.config_path = config_path,
		.is_dev = is_dev,
		.host = {.stats_fd = -1},
		.change = {.client = -1}};
	s.restarts = (struct restarts){.listener = -1, .probes = &s.probes};
	/* First of all: a stop must end the service in order, however early it comes. */
	const sigset_t signals = block_signals();
	proc_adopt(); /* also what the checks leave behind */
	child_raise_file_limit();
	struct config *config = NULL;
	AUTO(buf) struct buf said = {0};
	const int code = change_load(config_path, is_dev, true, &said, &config);
	if (code != EX_OK) {
		proc_end_children(NULL, NULL);
		return change_is_stop_pending() ? EX_OK : code;
	}
	log_init(config->log_level, config->log_format);
	log_set_role("supervisor", NULL);
	log_ignored(config);
	const bool is_set_up = set_up_channels(&s.host) && set_up_stats(&s, config);
	if (!is_set_up)
		config_free(config);
	if (!is_set_up || !change_start(&s, config)) {
		restarts_close(&s.restarts);
		free(s.host.store);
		return EX_OSERR;
	}
	s.ready_until_ms = clock_ms() + READY_AT_LATEST_MS;
	run(&s, &signals);
	watcher_done(&s.watcher);
	grants_done(&s);
	config_free(s.config);
	free(s.host.store);
	witnesses_done(&s.witnesses);
	proc_end_children(NULL, NULL);
	log_event(L_INFO, "ended", LI("exit_code", EX_OK));
	return EX_OK;
}
