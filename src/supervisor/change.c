/* SPDX-License-Identifier: MIT */
/* Puts a configuration or an earlier build into force: at the start, by a reload, or by a rollback.
 */
#include "supervisor/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/version.h"
#include "ipc/request.h"
#include "supervisor/rollback.h"
#include "supervisor/unit_list.h"

#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/param.h>
#include <sysexits.h>
#include <systemd/sd-daemon.h>
#include <utlist.h>

enum {
	CHECK_TIMEOUT_S = 20, /* below the watchdog's time */
	DEV_PREPARE_S = 600,
	MOST_PROBES = 4,
	BUILDS_EVERY_MS = 1000,
	DEV_BUILDS_EVERY_MS = 200,
};

/* ---- configuration --------------------------------------------------------------------------- */

/* A signal that stops the service may also end the process that checks the configuration.  The
 * check has then found nothing wrong. */
bool change_is_stop_pending(void)
{
	sigset_t pending;
	return sigpending(&pending) == 0 &&
		(sigismember(&pending, SIGTERM) == 1 || sigismember(&pending, SIGINT) == 1);
}

/* Runs this program with the options in `front`, and with the files of the configuration. */
static int run_with_files(const char *const *front, const char *config_path, unsigned timeout_s,
	struct buf *ret_output)
{
	enum { MOST_IN_FRONT = 5 };
	const char *argv[MOST_IN_FRONT + 2 * (1 + CONFIG_LATER_FILES_MAX) + 1] = {};
	const char *const *later = config_later_files();
	size_t n = 0;
	while (*front != NULL)
		argv[n++] = *front++;
	for (const char *path = config_path; path != NULL; path = *later++) {
		argv[n++] = "-c";
		argv[n++] = path;
	}
	return child_run(argv, timeout_s, change_is_stop_pending, ret_output);
}

/* Checks handlers and their options in another process, because a handler may crash it. */
static int check_handlers(const char *config_path, bool is_first, struct buf *errors)
{
	const char *const front[] = {
		"inboxd", "--check", "--quiet", "--starting", is_first ? "--first" : NULL, NULL};
	int code = run_with_files(front, config_path, CHECK_TIMEOUT_S, errors);
	if (code < 0 && !change_is_stop_pending())
		buf_addf(errors,
			"%s: the check of the handlers was lost, or took more than %d s and was "
			"ended\n",
			config_path, CHECK_TIMEOUT_S);
	return code == EX_OK || code == EX_CONFIG ? code : EX_TEMPFAIL;
}

/* Runs dev_prepare in another process, because the supervisor opens no connection. */
static int prepare_for_dev(const char *config_path)
{
	const char *const front[] = {"inboxd", "--dev", "--starting", NULL};
	const int code = run_with_files(front, config_path, DEV_PREPARE_S, NULL);
	return code < 0 ? EX_TEMPFAIL : code;
}

int change_load(
	const char *config_path, bool is_dev, bool is_first, struct buf *said, struct config **ret)
{
	struct config *config = config_load(config_path, said);
	int code =
		config != NULL ? check_handlers(config_path, is_first && !is_dev, said) : EX_CONFIG;
	if (code == EX_OK && is_dev)
		code = prepare_for_dev(config_path); /* It prints the warnings, too. */
	else
		log_text(code == EX_OK ? L_WARNING : L_ERROR, "configuration", buf_bytes(said));
	if (code == EX_OK)
		*ret = config;
	else
		config_free(config);
	return code;
}

/* ---- units ----------------------------------------------------------------------------------- */

struct making {
	const struct unit_host *host;
	const struct config *config;
	struct change *change;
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
	DL_APPEND(m->change->units, u);
	if (!unit_is_refused(u) || m->is_first)
		return true;
	log_event(L_ERROR, "unit_failed", LS("consumer", name), LS("error", u->builds.refusal));
	buf_clear(&m->change->said);
	buf_addf(&m->change->said, "consumer \"%s\": %s", name, u->builds.refusal);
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
	auto_fd(&s->change.client);
	free(s->change.handler);
	buf_done(&s->change.said);
	s->change = (struct change){.client = -1};
}

/* Makes the units of s->change.config.  False: one of them cannot be made. */
static bool make_units(struct supervisor *s)
{
	const struct config *config = s->change.config;
	return unit_list_each(config, add_unit,
		&(struct making){&s->host, config, &s->change, s->config == NULL});
}

static bool has_change(const struct supervisor *s)
{
	return s->change.config != NULL || s->change.handler != NULL;
}

uint64_t change_watch_builds(struct supervisor *s, uint64_t now_ms)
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
		struct unit *like = unit_find_like(wanted, u);
		if (u->state == UNIT_RUNNING && like != NULL && unit_equals(u, like)) {
			builds_take_stamps(&u->builds, &like->builds);
			u->stamp = like->stamp;
			if (unit_consumes(u) && u->lead->slot != NULL)
				stats_set(u->lead->slot, STATS_stamp, u->stamp);
			unit_try_now(u);
			DL_DELETE(wanted, like);
			unit_free(like);
			continue;
		}
		removed += like == NULL && u->state == UNIT_RUNNING && unit_consumes(u);
		unit_drain(u, clock_ms(), config->stop_timeout_ms);
	}
	DL_FOREACH (wanted, u) {
		changed += unit_consumes(u);
		if (unit_consumes(u) && unit_find_like(s->units, u) == NULL)
			unit_take_counters(u);
	}
	/* A daemon without consumers is healthy, so inboxctl must not find this one earlier. */
	atomic_store(&s->slot->pid, getpid());
	stats_set(s->slot, STATS_changing, 1);
	DL_CONCAT(s->units, wanted);
	s->stop_timeout_ms = config->stop_timeout_ms;
	log_init(config->log_level, config->log_format);
	log_event(L_INFO, event, LS("version", INBOXD_VERSION), LS("file", config->path),
		LU("changed", changed), LU("removed", removed),
		LU("consumers", config->n_consumers));
	s->builds_at_ms = 0;
	(void)change_watch_builds(s, clock_ms());
	if (s->is_dev)
		watcher_take_config(&s->watcher, config, s->units);
	config_free(s->config);
	s->config = s->change.config;
	s->change.config = NULL;
}

bool change_start(struct supervisor *s, struct config *take)
{
	s->change.config = take;
	const bool is_made = make_units(s);
	if (is_made)
		apply(s, "started");
	drop_change(s);
	return is_made;
}

/* ---- earlier builds -------------------------------------------------------------------------- */

static void replace_unit(struct supervisor *s, struct unit *old, struct unit *new)
{
	unit_drain(old, clock_ms(), s->stop_timeout_ms);
	stats_set(s->slot, STATS_changing, 1);
	DL_APPEND(s->units, new);
}

/* A plugin may fail only when it meets the database, which can be long after the start. */
void change_replace_refused(struct supervisor *s)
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

static void begin_rollback(struct supervisor *s, const char *handler_and_build)
{
	struct unit *u;
	struct err err;
	char *build = s->change.handler = xstrdup(handler_and_build);
	(void)strsep(&build, " ");
	if (rollback_make_units(s->units, s->config, s->change.handler, build != NULL ? build : "",
		    &s->change.units, &err) != RC_OK) {
		end_rollback(s, err.text);
		return;
	}
	DL_FOREACH (s->change.units, u) {
		u->awaits_probe = true;
	}
}

/* ---- the steps of a reload ------------------------------------------------------------------- */

/* A reply has whole lines where they fit. */
static void pass_on(int client, struct bytes text)
{
	enum { MOST = REQUEST_TEXT_MAX - 16 };
	while (text.size != 0) {
		const uint8_t *end = memrchr(text.data, '\n', MIN(text.size, MOST));
		const size_t n =
			end != NULL && (text.size > MOST || end == text.data + text.size - 1)
			? (size_t)(end - text.data)
			: MIN(text.size, MOST);
		AUTO(free) char *lines = xasprintf("%.*s", (int)n, (const char *)text.data);
		const size_t used = n + (text.data + n == end);
		request_reply(client, REQUEST_GOES_ON, lines);
		text = bytes_of(text.data + used, text.size - used);
	}
}

/* The lines that belong to a finding are indented. */
static struct bytes first_error(const char *said)
{
	for (size_t n; *said != '\0'; said += n + (said[n] == '\n')) {
		n = strcspn(said, "\n");
		if (said[0] != ' ' && memmem(said, n, "warning", strlen("warning")) == NULL)
			return bytes_of(said, n);
	}
	return bytes_str(NULL);
}

static void end_reload(struct supervisor *s, bool is_good)
{
	static const char stays[] = "the old configuration stays in force";
	if (is_good)
		apply(s, "reloaded");
	else if (!change_is_stop_pending())
		log_event(L_ERROR, "reload_refused", LS("file", s->config_path),
			LB("error", first_error(buf_str(&s->change.said))), LS("next", stays));
	pass_on(s->change.client, buf_bytes(&s->change.said));
	request_reply(s->change.client, is_good ? EX_OK : EX_CONFIG, is_good ? "reloaded" : stays);
	drop_change(s);
	if (s->ready_until_ms == 0)
		(void)sd_notify(0, "READY=1");
}

/* Programs may take long to start, so the loop goes on while probes try those of new and changed
 * consumers.  Only a plugin knows its secrets, so a probe also finds out whether these have
 * changed. A further reload takes the place of this one. */
void change_begin_reload(struct supervisor *s)
{
	struct unit *u;
	(void)sd_notifyf(0, "RELOADING=1\nMONOTONIC_USEC=%" PRIu64, clock_us());
	if (s->is_dev)
		log_event(L_INFO, "reloading", LS("file", s->config_path),
			LS("next", "checking the configuration and its programs first"));
	if (s->change.handler != NULL)
		end_rollback(s, "a reload has come in between");
	const int client = TAKE_FD(s->change.client);
	drop_change(s);
	s->change.client = client;
	if (change_load(s->config_path, s->is_dev, false, &s->change.said, &s->change.config) !=
			EX_OK ||
		!make_units(s)) {
		end_reload(s, false);
		return;
	}
	DL_FOREACH (s->change.units, u) {
		const struct unit *old = unit_find_consumer(s->units, u->name);
		if ((u->has_programs || u->builds.has_plugins) &&
			(old == NULL || !unit_equals(old, u) || unit_has_other_secrets(old, 0)))
			u->awaits_probe = true;
	}
}

void change_begin_if_asked(struct supervisor *s)
{
	if (has_change(s))
		return;
	AUTO(free) char *request = restarts_take_change(&s->restarts, &s->change.client);
	if (request != NULL && strcmp(request, REQUEST_RELOAD) == 0)
		change_begin_reload(s);
	else if (request != NULL)
		begin_rollback(s, request + strlen(REQUEST_ROLLBACK));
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

/* Each probe has a session, so only a few run at a time.  Returns whether any is left. */
static bool begin_probes(struct supervisor *s)
{
	unsigned n_running = 0;
	struct unit *u;
	DL_FOREACH (s->change.units, u) {
		n_running += u->probe != NULL;
	}
	DL_FOREACH (s->change.units, u) {
		if (u->awaits_probe && n_running++ >= MOST_PROBES)
			return true;
		if (u->awaits_probe)
			u->probe = probe_begin(&s->probes, u);
		u->awaits_probe = false;
	}
	return n_running != 0;
}

void change_finish(struct supervisor *s, uint64_t now_ms)
{
	bool has_failed = false;
	struct unit *u;
	if (is_stopping(s))
		drop_change(s);
	DL_FOREACH (s->change.units, u) {
		if (u->probe == NULL)
			continue;
		const enum probe_result result = poll_probe(s, u, now_ms);
		has_failed = has_failed || result == PROBE_FAILS;
		if (result == PROBE_RUNNING)
			continue;
		if (result == PROBE_FAILS) {
			log_event(L_ERROR, u->has_programs ? "program_failed" : "handler_refused",
				LS("consumer", u->name), LS("error", u->probe->reason));
			buf_clear(&s->change.said);
			buf_addf(&s->change.said, "consumer \"%s\" cannot run %s: %s", u->name,
				s->change.handler != NULL ? "that build" : "its handler",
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
	const bool is_running = !has_failed && begin_probes(s);
	if (s->change.handler != NULL && !is_running)
		end_rollback(s, has_failed ? buf_str(&s->change.said) : NULL);
	else if (s->change.config != NULL && !is_running)
		end_reload(s, !has_failed);
}
