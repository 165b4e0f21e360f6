/* SPDX-License-Identifier: MIT */
/* The loop of the supervisor. */
#include "supervisor/supervisor.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/proc.h"
#include "base/version.h"
#include "ipc/channel.h"
#include "ipc/request.h"
#include "plugin/accepted.h"
#include "stats/warnings.h"
#include "supervisor/restart.h"
#include "supervisor/rollback.h"
#include "supervisor/unit.h"
#include "supervisor/unit_list.h"
#include "supervisor/watcher.h"
#include "tracer/tracer.h"

#include <inttypes.h>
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
	CHECK_TIMEOUT_S = 20, /* below the watchdog's time */
	DEV_PREPARE_S = 600,
	DEV_STOP_MS = 2000,
	STATUS_EVERY_MS = 2000,
	BUILDS_EVERY_MS = 1000,
	DEV_BUILDS_EVERY_MS = 200,
	SAME_SIGNAL_MS = 300,
	READY_AT_LATEST_MS = 10000,
	READY_EVERY_MS = 50,
	EXTEND_MS = 30000, /* systemd is asked to wait for stop_timeout plus EXTEND_MS. */
};

/* A configuration that is not in force yet. */
struct change {
	struct config *config; /* owned; NULL: there is no change */
	struct unit *units;    /* all that it asks for; none is started */
	/* A rollback has no configuration, and only the units that it replaces. */
	char *handler; /* owned; NULL: it is no rollback */
	int client;
};

struct supervisor {
	const char *config_path;
	struct unit_host host; /* what the units share */
	struct witnesses witnesses;
	struct stats_slot *slot;
	struct config *config; /* owned; the one in force */
	struct unit *units;
	struct change change;
	struct probe *probes;
	struct restarts restarts;
	bool is_dev, is_stop_forced;
	struct watcher watcher;
	uint32_t stop_timeout_ms;
	uint64_t stopping_since_ms; /* 0: not stopping */
	uint64_t ready_until_ms;    /* 0: READY=1 was sent */
	uint64_t status_at_ms, builds_at_ms;
	char status[2048];
};

/* ---- configuration --------------------------------------------------------------------------- */

/* A signal that stops the service may also end the process that checks the configuration.  The
 * check has then found nothing wrong. */
static bool is_stop_pending(void)
{
	sigset_t pending;
	return sigpending(&pending) == 0 &&
		(sigismember(&pending, SIGTERM) == 1 || sigismember(&pending, SIGINT) == 1);
}

/* Checks handlers and their options in another process, because a handler may crash it. */
static int check_handlers(const char *config_path, bool is_first, struct buf *errors)
{
	const char *const argv[] = {"inboxd", "--check", "--quiet", "--starting", "-c", config_path,
		is_first ? "--first" : NULL, NULL};
	int code = child_run(argv, CHECK_TIMEOUT_S, is_stop_pending, errors);
	if (code < 0 && !is_stop_pending())
		buf_addf(errors,
			"%s: the check of the handlers was lost, or took more than %d s and was "
			"ended\n",
			config_path, CHECK_TIMEOUT_S);
	return code == EX_OK || code == EX_CONFIG ? code : EX_TEMPFAIL;
}

/* Runs dev_prepare in another process, because the supervisor opens no connection. */
static int prepare_for_dev(const char *config_path)
{
	const char *const argv[] = {"inboxd", "--dev", "--starting", "-c", config_path, NULL};
	const int code = child_run(argv, DEV_PREPARE_S, is_stop_pending, NULL);
	return code < 0 ? EX_TEMPFAIL : code;
}

/* Returns the exit code of a start that fails here.  systemd does not try again after EX_CONFIG. */
static int load(const char *config_path, bool is_dev, bool is_first, struct config **ret)
{
	AUTO(buf) struct buf errors = {0};
	struct config *config = config_load(config_path, &errors);
	int code = config != NULL ? check_handlers(config_path, is_first && !is_dev, &errors)
				  : EX_CONFIG;
	if (code == EX_OK && is_dev)
		code = prepare_for_dev(config_path); /* It prints the warnings, too. */
	else
		log_text(code == EX_OK ? L_WARNING : L_ERROR, "configuration", buf_bytes(&errors));
	if (code == EX_OK)
		*ret = config;
	else
		config_free(config);
	return code;
}

/* ---- status ---------------------------------------------------------------------------------- */

static bool is_stopping(const struct supervisor *s)
{
	return s->stopping_since_ms != 0;
}

/* The first one that does the same job. */
static struct unit *find_unit(struct unit *units, const struct unit *like)
{
	struct unit *u;
	DL_FOREACH (units, u) {
		if (u->lead->spec.role == like->lead->spec.role && strcmp(u->name, like->name) == 0)
			return u;
	}
	return NULL;
}

static uint64_t sum(const struct supervisor *s, enum stats_counter c)
{
	uint64_t total = 0;
	for (size_t i = 0; i < s->host.stats->n_slots; i++)
		if (atomic_load(&s->host.stats->slot[i].role) != STATS_FREE)
			total += stats_get(&s->host.stats->slot[i], c);
	return total;
}

static bool is_consuming(const struct unit *u)
{
	return u->lead->slot != NULL && stats_get(u->lead->slot, STATS_state) == CONSUMER_CONSUMING;
}

/* After a reload, a new unit waits until the old one of the same name has ended. */
static bool is_waiting(const struct supervisor *s, const struct unit *u)
{
	return find_unit(s->units, u) != u;
}

/* What systemctl status shows. */
static void notify_status(struct supervisor *s, uint64_t now_ms)
{
	AUTO(buf) struct buf text = {0}, troubles = {0};
	unsigned consuming = 0, all = 0;
	const struct unit *u;
	if (now_ms < s->status_at_ms)
		return;
	s->status_at_ms = now_ms + STATUS_EVERY_MS;
	DL_FOREACH (s->units, u) {
		const struct stats_slot *slot = u->lead->slot;
		if (is_waiting(s, u))
			continue;
		all += unit_consumes(u);
		consuming += is_consuming(u);
		if (unit_consumes(u) && !is_consuming(u) && slot != NULL && !is_stopping(s))
			buf_addf(&troubles, "; %s: %s%s%.*s", u->name,
				stats_state_name(stats_state(slot)),
				slot->trouble[0] != '\0' ? ", " : "", STATS_TEXT_MAX,
				slot->trouble);
	}
	buf_addf(&text,
		"%s%u of %u consumers consuming; processed %" PRIu64 ", duplicates %" PRIu64
		", parked %" PRIu64 " times%s", /* a message may be parked again after a retry */
		is_stopping(s) ? "stopping; " : "", consuming, all, sum(s, STATS_processed),
		sum(s, STATS_duplicates_redelivered) + sum(s, STATS_duplicates_republished) +
			sum(s, STATS_duplicates_concurrent),
		sum(s, STATS_mismatches) + sum(s, STATS_rejected) + sum(s, STATS_failed) +
			sum(s, STATS_unresolved) + sum(s, STATS_retried),
		buf_str(&troubles));
	if (strncmp(buf_str(&text), s->status, sizeof s->status - 1) == 0)
		return;
	(void)snprintf(s->status, sizeof s->status, "%s", buf_str(&text));
	(void)sd_notifyf(0, "STATUS=%s", s->status);
}

/* The service is ready when each consumer consumes, or has said why it cannot: then the queues that
 * we declare exist, and other services may publish to them.  A server that does not answer delays
 * this for a limited time. */
static void notify_ready(struct supervisor *s, uint64_t now_ms)
{
	const struct unit *u;
	bool is_tried = true;
	DL_FOREACH (s->units, u) {
		is_tried = is_tried &&
			(!unit_consumes(u) || is_consuming(u) || u->lead->life > 1 ||
				(u->lead->slot != NULL && u->lead->slot->trouble[0] != '\0'));
	}
	if (s->ready_until_ms == 0 || (!is_tried && now_ms < s->ready_until_ms))
		return;
	s->ready_until_ms = s->status_at_ms = 0;
	notify_status(s, now_ms); /* first, so that it has the reasons */
	(void)sd_notify(0, "READY=1");
}

static bool has_real_commits(const struct supervisor *s)
{
	const struct unit *u = s->units;
	while (u != NULL && u->overtime_ms == 0)
		u = u->next;
	return u != NULL;
}

/* A stop waits for programs with real commits, and a reload for its probes.  Both may exceed the
 * limits of systemd.  Each step asks for a short time only, so a stuck supervisor is killed. */
static void notify_delay(const struct supervisor *s)
{
	if (is_stopping(s) ? has_real_commits(s) : s->change.config != NULL)
		(void)sd_notifyf(0, "EXTEND_TIMEOUT_USEC=%" PRIu64,
			((uint64_t)s->stop_timeout_ms + EXTEND_MS) * 1000);
}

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

static bool is_ours(void *arg, pid_t pid)
{
	const struct supervisor *s = arg;
	return find_process(s, pid) != NULL || probe_find(s->probes, pid) != NULL;
}

/* Reaps all children that have ended. */
static void reap(const struct supervisor *s)
{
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
	}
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
	uint64_t next = UINT64_MAX;
	struct unit *u, *tmp;
	DL_FOREACH_SAFE (s->units, u, tmp) {
		if (is_waiting(s, u))
			continue;
		uint64_t at = unit_step(u, now_ms);
		if (u->state == UNIT_DOWN) {
			DL_DELETE(s->units, u);
			unit_leave_counters(u, find_unit(s->units, u));
			unit_free(u);
			at = now_ms; /* for a unit that has waited */
		}
		next = at < next ? at : next;
	}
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
		LS("next", "uncommitted work is rolled back, deliveries go back to the broker"));
	DL_FOREACH (s->units, u) {
		unit_kill(u);
	}
}

/* ---- reload ---------------------------------------------------------------------------------- */

struct making {
	const struct unit_host *host;
	const struct config *config;
	struct unit **units;
	bool is_first;
};

static bool add_unit(
	void *arg, const char *role, const char *name, const struct config_consumer *consumer)
{
	const struct making *m = arg;
	struct unit *u = unit_new(
		m->host, m->config, role_find(role), name, consumer, &(struct build_choice){0});
	if (u == NULL)
		return false;
	DL_APPEND(*m->units, u);
	if (!unit_is_refused(u) || m->is_first)
		return true;
	log_event(L_ERROR, "unit_failed", LS("consumer", name), LS("error", u->builds.refusal));
	return false;
}

static void drop_change(struct supervisor *s)
{
	struct unit *u, *next;
	DL_FOREACH_SAFE (s->change.units, u, next) {
		probe_end(&s->probes, u->probe);
		unit_free(u);
	}
	config_free(s->change.config);
	if (s->change.handler != NULL)
		(void)close(s->change.client);
	free(s->change.handler);
	s->change = (struct change){0};
}

/* Makes the units of s->change.config.  False: one of them cannot be made. */
static bool make_units(struct supervisor *s)
{
	const struct config *config = s->change.config;
	return unit_list_each(config, add_unit,
		&(struct making){&s->host, config, &s->change.units, s->config == NULL});
}

static bool has_change(const struct supervisor *s)
{
	return s->change.config != NULL || s->change.handler != NULL;
}

/* Returns when to call it again. */
static uint64_t watch_builds(struct supervisor *s, uint64_t now_ms)
{
	const struct unit *u;
	if (now_ms < s->builds_at_ms)
		return s->builds_at_ms;
	s->watcher.plugins = 0;
	DL_FOREACH (s->units, u) {
		if (u->state == UNIT_RUNNING)
			s->watcher.plugins += builds_watch(&u->builds, s->host.stats);
	}
	return s->builds_at_ms = now_ms + (s->is_dev ? DEV_BUILDS_EVERY_MS : BUILDS_EVERY_MS);
}

/* Keeps the units that are the same in the new configuration, and replaces the others; at the start
 * there are none.  event: for the log. */
static void apply(struct supervisor *s, const char *event)
{
	const struct config *config = s->change.config;
	struct unit *wanted = s->change.units, *u;
	unsigned changed = 0, removed = 0;
	s->change.units = NULL;
	DL_FOREACH (s->units, u) {
		struct unit *new = find_unit(wanted, u);
		if (u->state == UNIT_RUNNING && new != NULL && unit_equals(u, new)) {
			builds_take_stamps(&u->builds, &new->builds);
			unit_try_now(u);
			DL_DELETE(wanted, new);
			unit_free(new);
			continue;
		}
		removed += new == NULL && u->state == UNIT_RUNNING &&unit_consumes(u);
		unit_drain(u, clock_ms(), config->stop_timeout_ms);
	}
	DL_FOREACH (wanted, u) {
		changed += unit_consumes(u);
		if (unit_consumes(u) && find_unit(s->units, u) == NULL)
			unit_take_counters(u);
	}
	/* A daemon without consumers is healthy, so inboxctl must not find this one earlier. */
	atomic_store(&s->slot->pid, getpid());
	DL_CONCAT(s->units, wanted);
	s->stop_timeout_ms = config->stop_timeout_ms;
	log_init(config->log_level, config->log_format);
	log_event(L_INFO, event, LS("version", INBOXD_VERSION), LS("file", config->path),
		LU("changed", changed), LU("removed", removed),
		LU("consumers", config->n_consumers));
	s->builds_at_ms = 0;
	(void)watch_builds(s, clock_ms());
	if (s->is_dev)
		watcher_take_config(&s->watcher, config, s->units);
	config_free(s->config);
	s->config = s->change.config;
	s->change.config = NULL;
}

/* ---- earlier builds -------------------------------------------------------------------------- */

static void replace_unit(struct supervisor *s, struct unit *old, struct unit *new)
{
	unit_drain(old, clock_ms(), s->stop_timeout_ms);
	DL_APPEND(s->units, new);
}

/* A plugin may fail only when it meets the database, which can be long after the start. */
static void replace_refused(struct supervisor *s)
{
	struct unit *u;
	DL_FOREACH (s->units, u) {
		if (u->state != UNIT_RUNNING || !unit_is_refused(u) || u->is_refusal_known)
			continue;
		u->is_refusal_known = true;
		struct unit *new = rollback_stand_in(u, s->config);
		if (new != NULL)
			replace_unit(s, u, new);
	}
}

/* why_not is NULL if the earlier builds have passed their probes. */
static void end_rollback(struct supervisor *s, const char *why_not)
{
	bool is_stored = true;
	for (struct unit *u; why_not == NULL && (u = s->change.units) != NULL;) {
		const char *build = builds_choose(&u->builds, s->change.handler, &is_stored);
		AUTO(free) char *text = xasprintf("%s %s", u->name, build);
		DL_DELETE(s->change.units, u);
		replace_unit(s, unit_find_consumer(s->units, u->name), u);
		log_event(L_WARNING, "rolled_back", LS("consumer", u->name),
			LS("handler", s->change.handler), LS("build", build));
		request_reply(s->change.client, REQUEST_GOES_ON, text);
	}
	request_reply(s->change.client,
		why_not != NULL     ? EXIT_FAILURE
			: is_stored ? EX_OK
				    : EX_CANTCREAT,
		why_not == NULL ? "rolled back" : why_not);
	drop_change(s);
}

static void begin_rollback_if_asked(struct supervisor *s)
{
	struct unit *u;
	struct err err;
	if (has_change(s))
		return;
	char *build = s->change.handler = restarts_take_rollback(&s->restarts, &s->change.client);
	if (build == NULL)
		return;
	(void)strsep(&build, " ");
	if (rollback_make_units(s->units, s->config, s->change.handler, build != NULL ? build : "",
		    &s->change.units, &err) != RC_OK) {
		end_rollback(s, err.text);
		return;
	}
	DL_FOREACH (s->change.units, u) {
		u->probe = probe_begin(&s->probes, u);
	}
}

/* ---- the steps of a reload ------------------------------------------------------------------- */

static void end_reload(struct supervisor *s, bool is_good)
{
	if (is_good)
		apply(s, "reloaded");
	else if (!is_stop_pending())
		log_event(L_ERROR, "reload_refused", LS("file", s->config_path),
			LS("next", "the old configuration stays in force"));
	drop_change(s);
	if (s->ready_until_ms == 0)
		(void)sd_notify(0, "READY=1");
}

/* Programs may take long to start, so the loop goes on while probes try those of new and changed
 * consumers.  Only a plugin knows its secrets, so a probe also finds out whether these have
 * changed. A further reload takes the place of this one. */
static void begin_reload(struct supervisor *s)
{
	struct unit *u;
	(void)sd_notifyf(0, "RELOADING=1\nMONOTONIC_USEC=%" PRIu64, clock_us());
	if (s->is_dev)
		log_event(L_INFO, "reloading", LS("file", s->config_path),
			LS("next", "checking the configuration and its programs first"));
	if (s->change.handler != NULL)
		end_rollback(s, "a reload has come in between");
	drop_change(s);
	if (load(s->config_path, s->is_dev, false, &s->change.config) != EX_OK || !make_units(s)) {
		end_reload(s, false);
		return;
	}
	DL_FOREACH (s->change.units, u) {
		const struct unit *old = unit_find_consumer(s->units, u->name);
		if ((u->has_programs || u->builds.has_plugins) &&
			(old == NULL || !unit_equals(old, u) || unit_has_other_secrets(old, 0)))
			u->probe = probe_begin(&s->probes, u);
	}
}

/* Returns the result of a unit's probe.  A consumer that does not change refuses no reload. */
static enum probe_result poll_probe(const struct supervisor *s, struct unit *u, uint64_t now_ms)
{
	const enum probe_result result = probe_poll(u->probe, now_ms);
	const struct unit *old = unit_find_consumer(s->units, u->name);
	if (result == PROBE_RUNNING || old == NULL || s->change.config == NULL)
		return result;
	u->has_new_secrets = unit_has_other_secrets(old, u->probe->secrets);
	return unit_equals(old, u) ? PROBE_STARTS : result;
}

/* Ends the reload when a probe has failed, or when all have ended. */
static void finish_reload(struct supervisor *s, uint64_t now_ms)
{
	bool has_failed = false, is_running = false;
	struct err failure;
	struct unit *u;
	if (is_stopping(s))
		drop_change(s);
	DL_FOREACH (s->change.units, u) {
		if (u->probe == NULL)
			continue;
		const enum probe_result result = poll_probe(s, u, now_ms);
		is_running = is_running || result == PROBE_RUNNING;
		has_failed = has_failed || result == PROBE_FAILS;
		if (result == PROBE_RUNNING)
			continue;
		if (result == PROBE_FAILS) {
			log_event(L_ERROR, u->has_programs ? "program_failed" : "handler_refused",
				LS("consumer", u->name), LS("error", u->probe->reason));
			(void)err_set(&failure, RC_FATAL,
				"consumer \"%s\" cannot run that build: %s", u->name,
				u->probe->reason);
		}
		if (result == PROBE_UNKNOWN)
			log_event(L_WARNING,
				u->has_programs ? "program_not_checked" : "handler_not_checked",
				LS("consumer", u->name), LS("error", u->probe->reason),
				LS("next", "the reload goes on"));
		probe_end(&s->probes, u->probe);
		u->probe = NULL;
	}
	if (s->change.handler != NULL && (has_failed || !is_running))
		end_rollback(s, has_failed ? failure.text : NULL);
	else if (s->change.config != NULL && (has_failed || !is_running))
		end_reload(s, !has_failed);
}

/* ---- the loop -------------------------------------------------------------------------------- */

/* Returns when to call it again. */
static uint64_t step_dev(struct supervisor *s)
{
	const uint64_t now_ms = clock_ms(), force_at_ms = s->stopping_since_ms + DEV_STOP_MS;
	if (!is_stopping(s)) {
		if (watcher_step(&s->watcher, &s->restarts, now_ms))
			begin_reload(s);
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
	reap(s);
	finish_reload(s, now);
	const uint64_t restarts_at = restarts_step(&s->restarts, s->units, now);
	uint64_t next = step_units(s, now);
	if (!is_stopping(s))
		replace_refused(s);
	begin_rollback_if_asked(s); /* Only now each build that has run is accepted. */
	const uint64_t builds_at = watch_builds(s, now);
	next = builds_at < next ? builds_at : next;
	next = restarts_at < next ? restarts_at : next;
	next = dev_at < next ? dev_at : next;
	(void)proc_kill_children(is_ours, s);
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
			begin_reload(s);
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
	(void)snprintf(s->host.stats->store, sizeof s->host.stats->store, "%s",
		s->host.store != NULL ? s->host.store : "");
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
	struct supervisor s = {
		.config_path = config_path, .is_dev = is_dev, .host = {.stats_fd = -1}};
	s.restarts = (struct restarts){.listener = -1, .probes = &s.probes};
	/* First of all: a stop must end the service in order, however early it comes. */
	const sigset_t signals = block_signals();
	proc_adopt(); /* also what the checks leave behind */
	child_raise_file_limit();
	struct config *config = NULL;
	const int code = load(config_path, is_dev, true, &config);
	if (code != EX_OK) {
		proc_end_children(NULL, NULL);
		return is_stop_pending() ? EX_OK : code;
	}
	log_init(config->log_level, config->log_format);
	log_set_role("supervisor", NULL);
	log_ignored(config);
	s.change.config = config;
	bool is_started = set_up_channels(&s.host) && set_up_stats(&s, config) && make_units(&s);
	if (is_started)
		apply(&s, "started");
	drop_change(&s);
	if (!is_started) {
		restarts_close(&s.restarts);
		free(s.host.store);
		return EX_OSERR;
	}
	s.ready_until_ms = clock_ms() + READY_AT_LATEST_MS;
	run(&s, &signals);
	watcher_done(&s.watcher);
	config_free(s.config);
	free(s.host.store);
	witnesses_done(&s.witnesses);
	proc_end_children(NULL, NULL);
	log_event(L_INFO, "ended", LI("exit_code", EX_OK));
	return EX_OK;
}
