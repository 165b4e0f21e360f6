/* SPDX-License-Identifier: MIT */
/* Starts the processes of a unit, watches them, and starts them again. */
#include "supervisor/unit.h"

#include "stats/alone.h"
#include "stats/capacity.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/proc.h"
#include "host/load/stamp.h"
#include "config/scalar.h"
#include "config/yaml.h"
#include "config/service.h"
#include "consumer/consumer.h"
#include "ipc/channel.h"
#include "ipc/control.h"
#include "plugin/tools.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sysexits.h>
#include <utlist.h>

enum {
	LIVED_LONG_MS = 5000,
	BAD_CONFIGURATION_MS = 30000,
	AFTER_WORK_MS = 100, /* before a worker that crashed over a message is started again */
	KILL_GRACE_MS = 300, /* over handler_timeout */
	WATCH_EVERY_MS = 500,
	OUTPUT_EVERY_MS = 2,   /* while a worker writes more than its pipe holds */
	REPORT_MS = 5000,      /* for finding the lines of a backtrace */
	IDLE_END_MS = 5000,    /* for idle workers to end after their consumer */
	BUSY_END_MS = 1000,    /* the same for busy ones: nobody waits for their results */
	DRAIN_GRACE_MS = 2000, /* over the stop's time limit: a consumer closes its connection */
	UNDO_MS = 3000,        /* for taking back the attempts that a stop has cut off */
	PROGRAM_MS = 10000,    /* over handler_timeout, for the start and the end of a program */
	MESSAGE_COPIES = 5,    /* of one message in a worker, in all forms it has there */
};

static uint64_t smaller(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

uint64_t restart_delay_ms(
	struct backoff *b, uint64_t lived_ms, bool is_bad_configuration, uint32_t random)
{
	*b = (struct backoff){.first_ms = 100, .cap_ms = 10000, .next_ms = b->next_ms};
	if (is_bad_configuration)
		return BAD_CONFIGURATION_MS;
	if (lived_ms < LIVED_LONG_MS)
		return backoff_next_ms(b, random);
	backoff_reset(b);
	return 0;
}

/* ---- units ---------------------------------------------------------------------------------- */

/* Adds the part of the configuration that a role gets to u->config, and makes a file of it. */
static enum rc add_config(struct unit *u, const struct config *config, const struct role *role,
	int *ret_fd, struct err *err)
{
	size_t before = u->config.size;
	if (u->builds.has_plugins)
		service_print_directory(config_find_consumer(config, u->name), &u->config);
	config_print(config, role->config, u->name[0] != '\0' ? u->name : NULL, &u->config);
	return fd_memfd("inboxd-config", bytes_of(u->config.data + before, u->config.size - before),
		ret_fd, err);
}

static uint64_t longest_connecting_ms(const struct config *config)
{
	uint64_t longest = 0;
	for (size_t i = 0; i < config->n_databases; i++)
		longest = larger(longest, config->databases[i]->connect_timeout_ms);
	for (size_t i = 0; i < config->n_brokers; i++)
		longest = larger(longest, config->brokers[i]->connect_timeout_ms);
	return longest;
}

static void note_refusal(struct unit *u, const char *why)
{
	if (!u->is_failing && !u->builds.stands_in)
		(void)snprintf(u->builds.refusal, sizeof u->builds.refusal, "%.*s",
			(int)sizeof u->builds.refusal - 1, why);
	u->is_failing = true;
}

static enum rc take_workers_files(struct unit *u, const struct config *config,
	const struct config_consumer *consumer, const struct build_choice *choice, struct err *err)
{
	u->builds = (struct builds){.store = u->host->store, .consumer = u->name};
	u->has_handlers = builds_take(&u->builds, config, consumer, choice, err) == RC_OK;
	if (!u->has_handlers && !u->builds.has_plugins)
		return err->rc;
	if (!u->has_handlers)
		note_refusal(u, err->text);
	if (!tools_has_sanitizer())
		handler_copies_add_sanitizers(&u->builds.copies, &u->sanitizers);
	for (size_t i = 0; config_has_routes(consumer) && i < consumer->n_routes; i++)
		buf_addf(&u->routes, "%s%c", consumer->routes[i]->name, 0);
	return add_config(u, config, role_find("worker"), &u->config_fds[1], err);
}

static uint64_t count_programs(const struct config_consumer *consumer)
{
	uint64_t n = 0;
	for (size_t i = 0; i < consumer->n_routes; i++) {
		const struct config_route *route = consumer->routes[i];
		const struct yaml_node *option = yaml_find(route->options, "long_running");
		bool is_on = false;
		if (route->owns_plugin && strcmp(route->handler, "exec") == 0 && option != NULL &&
			option->kind == NODE_SCALAR && scalar_boolean(option->text, &is_on))
			n += is_on;
	}
	return n;
}

static void init_process(struct unit *u, struct process *p, const struct config *config,
	const struct role *role, char *take_name)
{
	bool is_worker = p != u->lead;
	const struct handler_copies *copies = &u->builds.copies;
	const bool loads = is_worker && u->has_handlers;
	int spans_fd = u->host->spans_fds[role->counters == STATS_TRACER];
	*p = (struct process){
		.unit = u,
		.spec = {.role = role,
			.name = take_name,
			.unit = u->name,
			.index = is_worker ? (uint32_t)(p - u->workers) : 0,
			.fds = {-1, u->config_fds[is_worker], u->host->stats_fd, u->host->wake_fd,
				loads ? copies->each[0].fd : -1,
				config->traces.enabled ? spans_fd : -1, u->witness_fd, -1, -1, -1},
			.handler = loads ? copies->each[0].file.path : NULL,
			.preload =
				loads && u->sanitizers.size != 0 ? buf_str(&u->sanitizers) : NULL,
			.environment = child_environment(
				role, config, is_worker && u->has_programs ? u->generation : NULL),
			.memory_limit = is_worker ? u->memory_limit : 0},
	};
	for (size_t i = 1; i < ROUTE_FILES_MAX; i++)
		p->spec.fds[role_handler_fd(i) - ROLE_CHANNEL_FD] =
			loads && i < copies->n ? copies->each[i].fd : -1;
}

/* A janitor and an observer have the name of their database, and a publisher's name ends with it.
 */
static const char *database_of(const struct config *config, const struct role *lead,
	const char *name, const struct config_consumer *consumer)
{
	if (consumer != NULL)
		return consumer->database->name;
	if (lead->counters == STATS_PUBLISHER)
		return strchr(name, '/') + 1;
	if (lead->counters == STATS_WEB)
		return config->web.database != NULL ? config->web.database->name : NULL;
	return lead->counters != STATS_TRACER ? name : NULL;
}

void unit_begin_generation(struct unit *u)
{
	uint64_t secret[2];
	if (getrandom(secret, sizeof secret, 0) != sizeof secret)
		abort(); /* getrandom does not fail for up to 256 bytes. */
	(void)snprintf(u->generation, sizeof u->generation,
		"INBOXD_GENERATION=%016" PRIx64 "%016" PRIx64, secret[0], secret[1]);
}

struct unit *unit_new(const struct unit_host *host, const struct config *config,
	const struct role *lead, const char *name, const struct config_consumer *consumer,
	const struct build_choice *choice)
{
	struct err err;
	struct unit *u = xcalloc(1, sizeof *u);
	u->host = host;
	u->name = xstrdup(name);
	unit_begin_generation(u);
	u->config_fds[0] = u->config_fds[1] = u->control_fd = -1;
	const char *database = database_of(config, lead, name, consumer);
	const bool has_witness = consumer != NULL || lead->counters == STATS_PUBLISHER ||
		lead->counters == STATS_JANITOR;
	u->database = database != NULL ? xstrdup(database) : NULL;
	u->witness_fd = has_witness ? witnesses_fd(host->witnesses, database) : -1;
	u->stamp = consumer != NULL ? consumer_stamp(config, consumer) : 0;
	u->stuck_limit_ms = lead->stuck_ms + 2 * longest_connecting_ms(config);
	if (add_config(u, config, lead, &u->config_fds[0], &err) != RC_OK ||
		(consumer != NULL &&
			take_workers_files(u, config, consumer, choice, &err) != RC_OK)) {
		(void)err_ctx(&err, "%s \"%s\"", lead->name, name);
		log_event(L_ERROR, "unit_failed", LS("error", err.text));
		unit_free(u);
		return NULL;
	}
	if (consumer != NULL) {
		const uint64_t n_programs = count_programs(consumer);
		u->has_programs = n_programs != 0;
		u->start_limit_ms = u->stuck_limit_ms +
			n_programs * (consumer->handler_timeout_ms + (uint64_t)PROGRAM_MS);
		u->overtime_ms = consumer_overtime_ms(consumer);
		u->n_workers = consumer->workers;
		u->least_workers = config_least_workers(consumer);
		u->has_real_commits = consumer->has_real_commits;
		u->memory_limit = consumer->memory_max +
			MESSAGE_COPIES * larger(consumer->batch_bytes, consumer->max_message_bytes);
	}
	u->lead = xcalloc(1 + u->n_workers, sizeof *u->lead);
	u->workers = u->lead + 1;
	init_process(u, u->lead, config, lead,
		xasprintf("%s%s%s", lead->name, name[0] != '\0' ? " " : "", name));
	for (uint32_t i = 0; i < u->n_workers; i++)
		init_process(u, &u->workers[i], config, role_find("worker"),
			xasprintf("worker %s %u", name, i + 1));
	return u;
}

void unit_take_counters(struct unit *u)
{
	const struct child_spec *spec = &u->lead->spec;
	u->lead->slot =
		stats_slot_take(u->host->stats, spec->role->counters, spec->unit, spec->index);
}

void unit_leave_counters(struct unit *from, struct unit *to)
{
	for (uint32_t i = 0; to != NULL && i <= from->n_workers; i++) {
		struct process *p = &from->lead[i];
		if (i <= to->n_workers) {
			to->lead[i].slot = p->slot;
			p->slot = NULL;
		} else if (to->lead->slot != NULL && p->slot != NULL) {
			stats_add_all(to->lead->slot, p->slot); /* there are fewer workers now */
		}
	}
}

void unit_free(struct unit *u)
{
	if (u == NULL)
		return;
	for (uint32_t i = 0; u->lead != NULL && i <= u->n_workers; i++) {
		free(u->lead[i].spec.name);
		free(u->lead[i].spec.environment);
		stats_slot_release(u->lead[i].slot);
		report_end(&u->lead[i].report);
	}
	explicit_bzero(u->config.data, u->config.size);
	buf_done(&u->config);
	auto_fd(&u->config_fds[0]);
	auto_fd(&u->config_fds[1]);
	auto_fd(&u->control_fd);
	builds_done(&u->builds);
	buf_done(&u->sanitizers);
	buf_done(&u->routes);
	free(u->lead);
	free(u->name);
	free(u->database);
	free(u);
}

bool unit_equals(const struct unit *a, const struct unit *b)
{
	return bytes_equal(buf_bytes(&a->config), buf_bytes(&b->config)) &&
		handler_copies_equal(&a->builds.copies, &b->builds.copies) &&
		a->has_handlers == b->has_handlers && a->builds.stands_in == b->builds.stands_in &&
		!b->has_new_secrets;
}

bool unit_has_other_secrets(const struct unit *u, uint64_t stamp)
{
	for (uint32_t i = 0; i < u->n_workers; i++) {
		const struct stats_slot *slot = i < u->n_granted ? u->workers[i].slot : NULL;
		const uint64_t own = slot != NULL ? stats_get(slot, STATS_secrets) : 0;
		if (own != 0 && own != stamp)
			return true;
	}
	return false;
}

struct unit *unit_find_like(struct unit *units, const struct unit *like)
{
	struct unit *u;
	DL_FOREACH (units, u) {
		if (u->lead->spec.role == like->lead->spec.role && strcmp(u->name, like->name) == 0)
			return u;
	}
	return NULL;
}

struct unit *unit_find_consumer(struct unit *units, const char *name)
{
	struct unit *u = units;
	while (u != NULL &&
		(!unit_consumes(u) || u->state != UNIT_RUNNING || strcmp(u->name, name) != 0))
		u = u->next;
	return u;
}

/* ---- the end of a process ------------------------------------------------------------------- */

static bool is_worker(const struct process *p)
{
	return p != p->unit->lead;
}

static void kill_group(const struct process *p)
{
	if (p->pid != 0 && kill(-p->pid, SIGKILL) != 0)
		(void)kill(p->pid, SIGKILL); /* it does not lead its group yet */
}

static void tell_consumer(struct unit *u, const struct control *c, int fd)
{
	struct err err;
	/* A consumer that does not read hangs.  While it drains, unit_step limits its time. */
	if (u->control_fd >= 0 && control_send(u->control_fd, c, fd, &err) != RC_OK &&
		u->state == UNIT_RUNNING)
		kill_group(u->lead);
}

static bool is_exit(const siginfo_t *si, int code)
{
	return si->si_code == CLD_EXITED && si->si_status == code;
}

static bool is_expected(const struct process *p, const siginfo_t *si)
{
	if (p->unit->state != UNIT_RUNNING)
		return is_exit(si, EX_OK) || !p->spec.role->is_drained;
	return is_worker(p) && p->unit->control_fd < 0; /* workers end with their consumer */
}

static void log_end(const struct process *p, const siginfo_t *si, uint64_t delay_ms)
{
	bool exited = si->si_code == CLD_EXITED, is_end = is_expected(p, si);
	const pid_t pid = si->si_pid;
	const struct bytes top =
		p->report.shared != NULL ? crash_top(p->report.shared) : bytes_of(NULL, 0);
	const char *signal_name = exited ? NULL : sigabbrev_np(si->si_status);
	AUTO(free) char *next = p->unit->state != UNIT_RUNNING
		? NULL
		: xasprintf("starting again in %" PRIu64 " ms", delay_ms);
	const char *cause = p->timed_out ? "handler over its time limit"
		: p->over_memory         ? "over its memory limit"
					 : NULL;
	log_event(is_end ? L_INFO : L_WARNING, is_end ? "process_ended" : "process_died",
		LS("process", p->spec.name), LI("pid", pid),
		exited ? LI("exit_code", si->si_status) : LS("signal", signal_name),
		LS("cause", cause), LB("at", top), LS("next", next));
	if (is_end || (exited && stats_get(p->slot, STATS_opening) == OPENING_REFUSED))
		return;
	stats_set_error(p->slot, "%s ended with %s %d%s%s%s%.*s", p->spec.name,
		exited ? "exit code" : "signal", si->si_status, cause != NULL ? ": " : "",
		cause != NULL ? cause : "", top.size != 0 ? ", in " : "", (int)top.size,
		top.size != 0 ? (const char *)top.data : "");
	/* Anybody may kill a worker, which says nothing about its plugins. */
	if (is_worker(p) && !p->unit->builds.is_accepted &&
		(cause != NULL || exited || (si->si_status != SIGKILL && si->si_status != SIGTERM)))
		note_refusal(p->unit, p->slot->error);
}

/* A worker that wants to be started anew sets the counter `leaving` and exits with 0.  Returns
 * whether it did, or has ended because it was asked to. */
static bool log_recycling(struct process *p, const siginfo_t *si)
{
	static const char *const reasons[] = {[LEAVING_MEMORY] = "memory",
		[LEAVING_AGE] = "recycle_after",
		[LEAVING_CHANGED] = "handler_changed_process"};
	uint64_t why = stats_get(p->slot, STATS_leaving);
	stats_set(p->slot, STATS_leaving, LEAVING_NOT);
	const char *reason = why < sizeof reasons / sizeof reasons[0] ? reasons[why] : NULL;
	if (p->is_replaced && stats_get(p->slot, STATS_in_batch) == 0)
		reason = "restart";
	if (p->is_spare && is_exit(si, EX_OK) && stats_get(p->slot, STATS_in_batch) == 0)
		return true;
	if (reason == NULL || !is_exit(si, EX_OK) || p->unit->state != UNIT_RUNNING)
		return false;
	log_event(L_INFO, "worker_recycled", LS("consumer", p->unit->name),
		LU("worker", p->spec.index + 1), LI("pid", p->pid), LS("reason", reason),
		LS("next", "starting again at once"));
	return true;
}

static uint64_t delay_after_end(struct process *p, const siginfo_t *si)
{
	/* A worker that has processed something is able to work: its message is to blame for the
	 * end, and other messages need not wait long for the worker. */
	bool did_work = is_worker(p) &&
		(stats_get(p->slot, STATS_in_batch) != 0 ||
			stats_get(p->slot, STATS_progress) > p->progress + 1);
	uint64_t lived_ms = did_work ? UINT64_MAX : clock_ms() - p->started_ms;
	uint64_t delay_ms =
		restart_delay_ms(&p->backoff, lived_ms, is_exit(si, EX_CONFIG), random_u32());
	return larger(delay_ms, did_work ? AFTER_WORK_MS : p->spec.role->again_ms);
}

static bool any_worker(const struct unit *u, bool is_busy)
{
	for (uint32_t i = 0; i < u->n_workers; i++)
		if (u->workers[i].pid != 0 &&
			(!is_busy || stats_get(u->workers[i].slot, STATS_in_batch) != 0))
			return true;
	return false;
}

static void kill_workers(const struct unit *u)
{
	for (uint32_t i = 0; i < u->n_workers; i++)
		kill_group(&u->workers[i]);
}

/* Each worker ends by itself after its task, when it finds its channel closed. */
static void let_workers_finish(struct unit *u)
{
	if (u->state == UNIT_RUNNING)
		u->drain_until_ms = clock_ms() + u->overtime_ms;
	if (u->state == UNIT_RUNNING && any_worker(u, true))
		log_event(L_INFO, "waiting_for_programs", LS("consumer", u->name),
			LU("timeout_ms", u->overtime_ms),
			LS("next", "the consumer starts again when its programs have finished"));
}

/* Without the consumer nobody waits for the workers' results.  If a worker still commits, the next
 * claim of the same key finds the inbox row.  A consumer that has drained has already waited for
 * programs with real commits. */
static void lead_ended(struct unit *u, bool has_drained)
{
	auto_fd(&u->control_fd);
	u->control_fd = -1;
	stats_set_state(u->lead->slot, CONSUMER_NOT_RUNNING, "");
	stats_set(u->lead->slot, STATS_broker_up, 0);
	stats_set(u->lead->slot, STATS_in_flight, 0);
	if (u->overtime_ms != 0 && !has_drained)
		let_workers_finish(u);
	else if (u->state == UNIT_DRAINING)
		u->drain_until_ms = clock_ms() + (any_worker(u, true) ? BUSY_END_MS : IDLE_END_MS);
	else
		kill_workers(u);
}

static void worker_ended(struct process *p, const siginfo_t *si)
{
	const struct control gone = {
		.kind = CONTROL_GONE,
		.index = p->spec.index,
		.life = p->life,
		.status = si->si_status,
		.was_killed = si->si_code != CLD_EXITED,
		.timed_out = p->timed_out,
		.over_memory = p->over_memory,
		.handler_ran = stats_get(p->slot, STATS_handler_ran) != 0,
		.running_tag = stats_get(p->slot, STATS_running_tag),
		.timeout_ms = stats_get(p->slot, STATS_handler_timeout_ms),
	};
	stats_set(p->slot, STATS_handler_ran, 0);
	stats_set(p->slot, STATS_running_tag, 0);
	FAULT("before-worker-end-reported");
	tell_consumer(p->unit, &gone, report_fd(&p->report));
	report_end(&p->report);
	FAULT("worker-end-reported");
}

/* Looks at what a worker has found of the plugins, until one has opened them. */
static void watch_opening(struct unit *u, const struct process *p)
{
	const uint64_t opening = p->pid != 0 ? stats_get(p->slot, STATS_opening) : OPENING_UNKNOWN;
	if (opening == OPENING_DONE && u->builds.has_plugins && !u->builds.is_accepted) {
		if (!u->builds.stands_in)
			u->builds.refusal[0] = '\0';
		builds_accept(&u->builds, u->host->stats);
	}
	if (opening == OPENING_REFUSED && !u->builds.is_accepted)
		note_refusal(u, p->slot->error);
}

/* Returns whether the end of the worker waits for the lines of its backtrace. */
static bool begin_report(struct process *p, const siginfo_t *si, uint64_t max_memory)
{
	watch_opening(p->unit, p);
	const pid_t pid = report_finish(&p->report, &p->spec, is_exit(si, EX_OK));
	if (pid == 0)
		return false;
	p->pid = pid;
	p->kill_at_ms = clock_ms() + REPORT_MS;
	p->ended.is_on = true;
	p->ended.si = *si;
	p->ended.max_memory = max_memory;
	atomic_store(&p->slot->pid, 0);
	return true;
}

/* A reader may see the counters twice meanwhile, so they move only when they must. */
static void leave_slot(struct process *p)
{
	const struct unit *u = p->unit;
	stats_set_trouble(p->slot, "");
	if (u->host->stats->n_slots < STATS_SLOTS / 4 * 3 || p->is_cut_off)
		return;
	stats_add_all(u->lead->slot, p->slot);
	stats_slot_release(p->slot);
	p->slot = NULL;
}

void unit_process_ended(struct process *p, const siginfo_t *si, uint64_t max_memory)
{
	if (p->ended.is_on) {
		si = &p->ended.si;
		max_memory = p->ended.max_memory;
	} else if (is_worker(p) && begin_report(p, si, max_memory)) {
		return;
	}
	p->ended.is_on = false;
	p->kill_at_ms = 0;
	FAULT("child-died");
	if (is_worker(p) && !is_exit(si, EX_OK) && max_memory > p->unit->memory_limit / 10 * 9)
		p->over_memory = true;
	bool is_recycled = log_recycling(p, si);
	uint64_t delay_ms = is_recycled ? 0 : delay_after_end(p, si);
	p->start_at_ms = clock_ms() + delay_ms;
	if (!is_recycled)
		log_end(p, si, delay_ms);
	p->pid = 0;
	atomic_store(&p->slot->pid, 0);
	stats_set(p->slot, STATS_handler_until_ms, 0);
	stats_set(p->slot, STATS_in_batch, 0);
	stats_set(p->slot, STATS_sessions, 0);
	stats_set(p->slot, STATS_logins, 0);
	alone_leave(p->unit->host->stats, p->slot);
	if (!p->is_cut_off)
		stats_set(p->slot, STATS_counted_by, 0); /* a crash: the attempt stays counted */
	if (is_worker(p))
		worker_ended(p, si);
	else
		lead_ended(p->unit, is_exit(si, EX_OK));
	p->has_rested = p->is_spare && is_recycled;
	if (p->is_spare)
		leave_slot(p);
	p->timed_out = p->over_memory = p->is_replaced = p->is_spare = false;
}

/* ---- starts --------------------------------------------------------------------------------- */

static enum rc start_process(struct process *p, int channel_fd, struct err *err)
{
	const struct child_spec *spec = &p->spec;
	p->spec.fds[0] = channel_fd;
	/* Not before the first start: a predecessor of the same name may still use the slot. */
	if (p->slot == NULL)
		p->slot = stats_slot_take(
			p->unit->host->stats, spec->role->counters, spec->unit, spec->index);
	if (p->slot == NULL)
		return err_set(err, RC_FATAL, "more processes than there are counters for (%d)",
			STATS_SLOTS);
	if (spec->role->counters == STATS_CONSUMER)
		stats_set(p->slot, STATS_stamp, p->unit->stamp);
	if (p->life == 0 && spec->role->counters == STATS_CONSUMER)
		stats_routes_set(p->unit->host->stats, spec->unit, buf_bytes(&p->unit->routes));
	if (p->life == 0 && spec->role->counters == STATS_CONSUMER)
		builds_announce(&p->unit->builds, p->unit->host->stats);
	stats_set(p->slot, STATS_opening, OPENING_UNKNOWN);
	if (is_worker(p))
		capacity_begin(p->slot, p->unit->database);
	else
		stats_set(p->slot, STATS_workers, p->unit->least_workers);
	if (is_worker(p))
		report_begin(&p->report, &p->spec, p->unit->builds.has_plugins);
	if (child_start(spec, &p->pid, err) != RC_OK)
		return err->rc;
	if (is_worker(p))
		report_started(&p->report);
	FAULT("child-started");
	p->started_ms = p->progress_ms = clock_ms();
	p->progress = stats_get(p->slot, STATS_progress);
	if (p->life++ != 0 && !p->has_rested)
		stats_add(p->slot, STATS_restarts, 1);
	p->has_rested = false;
	atomic_store(&p->slot->pid, p->pid);
	return RC_OK;
}

/* Starts a worker with a channel to its consumer, or a leader with a channel to us. */
static void start(struct process *p)
{
	struct unit *u = p->unit;
	struct err err;
	int ends[2] = {-1, -1};
	const int type = is_worker(p) ? SOCK_STREAM : SOCK_SEQPACKET | SOCK_NONBLOCK;
	if (channel_pair(type, ends, &err) != RC_OK || start_process(p, ends[1], &err) != RC_OK) {
		uint64_t delay_ms = restart_delay_ms(&p->backoff, 0, false, random_u32());
		AUTO(free) char *next = xasprintf("trying again in %" PRIu64 " ms", delay_ms);
		p->start_at_ms = clock_ms() + delay_ms;
		log_event(L_ERROR, "start_failed", LS("process", p->spec.name),
			LS("error", err.text), LS("next", next));
	} else if (is_worker(p)) {
		const struct control c = {
			.kind = CONTROL_WORKER, .index = p->spec.index, .life = p->life};
		FAULT("before-introduction");
		tell_consumer(u, &c, ends[0]);
	} else {
		u->control_fd = TAKE_FD(ends[0]);
	}
	auto_fd(&ends[0]);
	auto_fd(&ends[1]);
}

static uint64_t start_if_due(struct unit *u, uint64_t now_ms)
{
	uint64_t next = UINT64_MAX;
	if (u->lead->pid == 0 && any_worker(u, false))
		return next; /* the old workers end first */
	if (unit_consumes(u) && !u->has_handlers) {
		if (u->lead->slot != NULL)
			stats_set_state(u->lead->slot, CONSUMER_NOT_RUNNING, u->builds.refusal);
		return next;
	}
	for (uint32_t i = 0; i <= u->n_granted; i++) {
		struct process *p = &u->lead[i];
		if (p->pid == 0 && now_ms >= p->start_at_ms)
			start(p);
		if (p->pid == 0)
			next = smaller(next, p->start_at_ms);
		if (u->lead->pid == 0)
			break;
	}
	return next;
}

/* A consumer that drains without any worker waits for one to count a crash. */
static uint64_t start_for_drain(struct unit *u, uint64_t now_ms)
{
	struct process *p = u->workers;
	if (!unit_consumes(u) || u->lead->pid == 0 || any_worker(u, false) || p->is_cut_off)
		return UINT64_MAX;
	if (now_ms >= p->start_at_ms)
		start(p);
	return p->pid == 0 ? p->start_at_ms : UINT64_MAX;
}

/* An attempt that a stop has cut off does not count.  Its worker may have been stuck, so the worker
 * is started once more, only to take the attempt back.  Returns false if there is nothing to take
 * back, or if that was done. */
static bool undo_attempts(struct unit *u, uint64_t now_ms)
{
	if (u->is_undoing)
		return false;
	u->is_undoing = true;
	u->drain_until_ms = now_ms + UNDO_MS;
	for (uint32_t i = 0; i < u->n_workers; i++)
		if (u->workers[i].is_cut_off)
			start(&u->workers[i]);
	return any_worker(u, false);
}

/* ---- watching ------------------------------------------------------------------------------- */

uint64_t unit_stop_handler(struct process *p, uint64_t now_ms)
{
	if (p->unit->builds.has_plugins && crash_interrupt(p->pid))
		return p->kill_at_ms = now_ms + CRASH_INTERRUPT_MS;
	kill_group(p);
	return UINT64_MAX;
}

/* Returns when the handler's time will be over. */
static uint64_t watch_handler(struct process *p, uint64_t now_ms)
{
	if (p->kill_at_ms != 0 && now_ms < p->kill_at_ms)
		return p->kill_at_ms;
	if (p->kill_at_ms != 0)
		kill_group(p);
	if (p->pid == 0 || p->timed_out || p->over_memory || p->ended.is_on)
		return UINT64_MAX;
	uint64_t until = stats_get(p->slot, STATS_handler_until_ms);
	if (until == 0)
		return UINT64_MAX;
	until += KILL_GRACE_MS;
	p->timed_out = now_ms >= until;
	p->over_memory = proc_memory(p->pid).resident > p->unit->memory_limit;
	return p->timed_out || p->over_memory ? unit_stop_handler(p, now_ms) : until;
}

static void watch_lead(struct unit *u, uint64_t now_ms)
{
	struct process *p = u->lead;
	if (p->pid == 0)
		return;
	uint64_t progress = stats_get(p->slot, STATS_progress);
	if (progress != p->progress) {
		p->progress = progress;
		p->progress_ms = now_ms;
	} else if (now_ms - p->progress_ms > u->stuck_limit_ms) {
		log_event(L_ERROR, "process_stuck", LS("process", p->spec.name), LI("pid", p->pid),
			LU("for_ms", now_ms - p->progress_ms), LS("next", "killing it"));
		p->progress_ms = now_ms;
		kill_group(p);
	}
}

uint64_t unit_step(struct unit *u, uint64_t now_ms)
{
	uint64_t next = now_ms + WATCH_EVERY_MS;
	for (uint32_t i = 0; i < u->n_workers; i++) {
		watch_opening(u, &u->workers[i]);
		if (report_watch(&u->workers[i].report))
			next = now_ms + OUTPUT_EVERY_MS;
	}
	for (uint32_t i = 0; i < u->n_workers; i++)
		next = smaller(next, watch_handler(&u->workers[i], now_ms));
	watch_lead(u, now_ms);
	if (u->state == UNIT_RUNNING && u->lead->pid == 0 && now_ms >= u->drain_until_ms)
		kill_workers(u);
	if (u->state == UNIT_RUNNING)
		return smaller(next, start_if_due(u, now_ms));
	if (u->lead->pid == 0 && !any_worker(u, false) && !undo_attempts(u, now_ms))
		u->state = UNIT_DOWN;
	else if (now_ms >= u->drain_until_ms)
		unit_kill(u);
	else
		next = smaller(smaller(next, u->drain_until_ms), start_for_drain(u, now_ms));
	return next;
}

void unit_grant(struct unit *u, uint32_t n)
{
	u->n_granted = n;
	for (struct process *p = u->workers + n; p < u->workers + u->n_workers; p++) {
		const struct control spare = {
			.kind = CONTROL_SPARE, .index = p->spec.index, .life = p->life};
		if (p->pid == 0 || p->is_spare || p->ended.is_on)
			continue;
		p->is_spare = true;
		tell_consumer(u, &spare, -1);
	}
}

void unit_try_now(struct unit *u)
{
	if (unit_consumes(u))
		tell_consumer(u, &(struct control){.kind = CONTROL_TRY}, -1);
}

void unit_drain(struct unit *u, uint64_t now_ms, uint64_t timeout_ms)
{
	const struct control drain = {.kind = CONTROL_DRAIN, .timeout_ms = timeout_ms};
	if (u->state != UNIT_RUNNING)
		return;
	u->state = UNIT_DRAINING;
	u->drain_until_ms = now_ms + timeout_ms + u->overtime_ms + DRAIN_GRACE_MS;
	FAULT("before-drain");
	if (u->lead->spec.role->is_drained)
		tell_consumer(u, &drain, -1);
	else if (u->lead->pid != 0)
		(void)kill(u->lead->pid, SIGTERM);
}

void unit_kill(struct unit *u)
{
	u->state = u->state == UNIT_RUNNING ? UNIT_DRAINING : u->state;
	for (uint32_t i = 0; i <= u->n_workers; i++) {
		struct process *p = &u->lead[i];
		if (p->pid != 0 && !p->timed_out && !p->ended.is_on &&
			stats_get(p->slot, STATS_counted_by) != 0)
			p->is_cut_off = true;
		kill_group(p);
	}
}
