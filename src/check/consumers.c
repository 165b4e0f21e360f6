/* SPDX-License-Identifier: MIT */
/* Loads and checks the handlers of each consumer, in a process of its own. */
#include "check/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "config/yaml.h"
#include "host/load/stamp.h"
#include "plugin/accepted.h"
#include "plugin/crash.h"
#include "stats/stats.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sysexits.h>

enum { PLUGINS_S = 8 }; /* Twice this time is below the supervisor's limit for the whole check. */

static void check_patterns(struct findings *f, const struct config_consumer *c)
{
	for (size_t i = 0; config_has_routes(c) && i < c->n_exact_routes; i++)
		if (route_is_pattern(c->routes[i]->name, true))
			findings_add(f, FINDING_WARNING, "routes",
				"the route \"%s\" takes only this very text, because patterns need "
				"`route: routing_key`" FINDING_NEXT
				"name each value, or write \"#\" for all others",
				c->routes[i]->name);
}

static void check_marks(struct findings *f, const struct config_consumer *c)
{
	size_t i = 0;
	while (i < c->n_routes && c->routes[i]->commit != COMMIT_REAL)
		i++;
	if (i < c->n_routes && c->dedup != DEDUP_INBOX)
		findings_add(f, FINDING_NOTE, "commit",
			"real commits are not recorded without `dedup: inbox`, so each retry "
			"repeats them" FINDING_NEXT
			"remove the option dedup, unless the program is safe to repeat");
}

/* The handler refuses its other variables. */
static void check_program_url(struct findings *f, const struct config_route *route)
{
	const struct yaml_node *variables = yaml_find(route->options, "environment");
	if (strcmp(route->handler, "exec") == 0 &&
		route->consumer->unprotected != UNPROTECTED_ALLOW &&
		yaml_find(variables, "DATABASE_URL") != NULL)
		findings_add(f, FINDING_WARNING, "unprotected",
			"options.environment replaces DATABASE_URL, which leads to the message's "
			"transaction, so the program's work there may be done twice" FINDING_NEXT
			"remove it; if it is meant, set `unprotected: allow`");
}

/* Of the handler sql: each list `parameters`, at whatever level. */
static void check_parameters(const struct config_route *route, const struct yaml_node *node,
	const char *path, struct buf *errors)
{
	for (size_t i = 0; i < node->n; i++) {
		const char *name = node->kind == NODE_MAP ? node->keys[i]->text : NULL;
		AUTO(free) char *inner = name != NULL ? xasprintf("%s/%s", path, name)
						      : xasprintf("%s/%zu", path, i);
		if (name == NULL || strcmp(name, "parameters") != 0 ||
			node->items[i]->n <= DB_PARAMETERS_MAX) {
			check_parameters(route, node->items[i], inner, errors);
			continue;
		}
		AUTO(free) char *text =
			xasprintf("has %zu sources, and a statement takes at most %d\n"
				  "pass the body, and take its fields apart in SQL",
				node->items[i]->n, DB_PARAMETERS_MAX);
		config_option_error(route, inner + 1, text, errors);
	}
}

/* Whether a handler's option `file`, `…_file`, or one below `tls` names a file that is missing or
 * empty.  An agent that renews tokens or certificates may be about to write it. */
static bool lacks_file(const struct yaml_node *node, bool is_file)
{
	struct stat st;
	if (is_file && node->kind == NODE_SCALAR && node->text[0] == '/')
		return stat(node->text, &st) != 0 ? errno == ENOENT : st.st_size == 0;
	for (size_t i = 0; i < node->n; i++) {
		const char *name = node->kind == NODE_MAP ? node->keys[i]->text : "";
		const char *last = strrchr(name, '_');
		if (lacks_file(node->items[i],
			    is_file || strcmp(name, "tls") == 0 ||
				    strcmp(last != NULL ? last + 1 : name, "file") == 0))
			return true;
	}
	return false;
}

static bool check_route(struct findings *f, const struct config_route *route, struct host *host)
{
	AUTO(buf) struct buf errors = {0}, warnings = {0};
	if (f->lacks_secrets && host_has_secrets(host))
		return false;
	check_program_url(f, route);
	if (strcmp(route->handler, "sql") == 0)
		check_parameters(route, route->options, "", &errors);
	const enum rc rc = host_check(host, &errors);
	config_warn_of_options(route->options, &warnings);
	findings_warn_of_secrets(f, &warnings);
	if (rc == RC_OK && errors.size == 0)
		return true;
	if (errors.size == 0)
		findings_fail(
			f, "handler", RC_FATAL, "the handler's check failed and said no more");
	else
		findings_fail_config(f, lacks_file(route->options, false), &errors);
	return false;
}

static void check_consumer(struct findings *f, const struct config *config,
	const struct config_consumer *c, bool with_connect)
{
	/* The parent reads a plugin's file for a backtrace, so that needs a name. */
	const struct handler_source source = {config->runtime_directory, .is_for_tools = true};
	struct handler_copies copies = {0};
	struct handlers handlers = {0};
	struct err err;
	const bool is_loaded =
		handler_copies_read(config, c, &source, NULL, NULL, &copies, &err) == RC_OK &&
		handlers_load(c, &copies, &handlers, &err) == RC_OK;
	bool is_good = is_loaded;
	check_patterns(f, c);
	check_marks(f, c);
	if (!is_loaded)
		findings_fail_here(f, "handler", err.rc == RC_RETRY, err.text);
	for (size_t i = 0; is_loaded && i < c->n_routes; i++)
		if (c->routes[i]->owns_plugin)
			is_good = check_route(f, c->routes[i],
					  handlers_choose(&handlers, c->routes[i])) &&
				is_good;
	AUTO(buf) struct buf errors = {0};
	if (is_good && !handlers_check_concurrency(&handlers, c, &errors)) {
		findings_fail_config(f, false, &errors);
		is_good = false;
	}
	if (is_good && with_connect)
		check_servers(f, config, c, &handlers);
	handlers_done(&handlers);
	handler_copies_done(&copies);
}

static void describe_crash(struct crash_report *crash, struct buf *out)
{
	crash_describe(crash);
	if (crash_top(crash).size != 0)
		buf_addf(out, ", in %s", crash->top);
}

/* Checks in a process of its own: a handler may crash or exit, and the errors of the others are
 * reported all the same. */
static void check_apart(struct findings *f, const struct config *config,
	const struct config_consumer *c, bool with_connect, unsigned limit_s)
{
	int status = 0;
	struct crash_report *crash = config_has_plugins(c) ? crash_report_new(NULL) : NULL;
	f->is_done = false;
	findings_about(f, "consumer", c->name);
	(void)fflush(NULL);
	pid_t pid = fork();
	if (pid < 0) {
		crash_report_free(crash);
		findings_fail(f, "handler", RC_RETRY, "cannot fork to check the handler");
		return;
	}
	if (pid == 0) {
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)alarm(limit_s);
		config_forget_variables(config);
		if (crash != NULL)
			crash_watch(crash);
		check_consumer(f, config, c, with_connect);
		(void)fflush(NULL);
		f->is_done = true;
		_exit(EX_OK);
	}
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		continue;
	AUTO(buf) struct buf place = {0};
	if (!f->is_done && crash != NULL)
		describe_crash(crash, &place);
	crash_report_free(crash);
	if (f->is_done)
		return;
	AUTO(free) char *who = config_has_routes(c)
		? xstrdup("the handler of a route")
		: xasprintf("handler \"%s\"", c->defaults.handler);
	AUTO(free) char *text = xasprintf("%s ended the process that checks it (%s %d)%s", who,
		WIFEXITED(status) ? "exit code" : "signal",
		WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status), buf_str(&place));
	findings_about(f, "consumer", c->name);
	/* The kernel sends SIGKILL when it needs memory. */
	findings_fail_here(f, "handler",
		WIFSIGNALED(status) && (WTERMSIG(status) == SIGKILL || WTERMSIG(status) == SIGTERM),
		text);
}

static bool has_accepted_build(const struct config *config, const struct config_consumer *c)
{
	AUTO(free) char *store = accepted_store(config->state_directory);
	AUTO(accepted) struct accepted list = accepted_read(store, c->name);
	return list.n != 0;
}

/* A program may need many seconds to load, and systemd limits the time of a reload.  doctor prints
 * its findings in order, so it does not do this. */
static bool is_checked_beside(const struct findings *f, const struct config_consumer *c)
{
	for (size_t i = 0; f->form == FINDINGS_LOG && i < c->n_routes; i++)
		if (yaml_find(c->routes[i]->options, "long_running") != NULL)
			return true;
	return false;
}

static void check_side_by_side(struct findings *f, const struct config *config, const bool *skips)
{
	enum { AT_ONCE = 16 };
	struct {
		pid_t pid;
		struct findings *own;
	} running[AT_ONCE];
	size_t n = 0;
	for (size_t i = 0; i < config->n_consumers; i++) {
		if (!skips[i] && is_checked_beside(f, config->consumers[i])) {
			(void)fflush(NULL);
			running[n].own = findings_branch(f);
			running[n].pid = fork();
			if (running[n].pid == 0)
				(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
			if (running[n].pid <= 0)
				check_apart(running[n].own, config, config->consumers[i], true, 0);
			if (running[n++].pid == 0)
				_exit(EX_OK);
		}
		if (n < AT_ONCE && i + 1 < config->n_consumers)
			continue;
		for (; n != 0; n--) {
			int status = 0;
			while (running[n - 1].pid > 0 &&
				waitpid(running[n - 1].pid, &status, 0) < 0 && errno == EINTR)
				continue;
			findings_take_branch(f, running[n - 1].own);
			if (status != 0)
				findings_fail_here(
					f, "handler", true, "the check of a program was killed");
		}
	}
}

static bool is_running_as(
	struct stats *running, const struct config *config, const struct config_consumer *c)
{
	const struct stats_slot *slot = stats_slot_find(running, STATS_CONSUMER, c->name, 0);
	return slot != nullptr && stats_is_alive(slot) && stats_state_is_well(stats_state(slot)) &&
		stats_get(slot, STATS_stamp) == consumer_stamp(config, c);
}

/* The password files of broker and database may have changed. */
static bool is_first_of_its_servers(const struct config *config, size_t i)
{
	const struct config_consumer *c = config->consumers[i];
	while (i-- != 0)
		if (config->consumers[i]->broker == c->broker &&
			config->consumers[i]->database == c->database)
			return false;
	return true;
}

/* Sets ret[i] if a reload would leave consumer i as it is, and it runs well. */
static void find_unchanged(const struct config *config, bool *ret)
{
	struct stats *running = stats_try_map(config->runtime_directory);
	if (running == nullptr)
		return;
	for (size_t i = 0; i < config->n_consumers; i++)
		ret[i] = !is_first_of_its_servers(config, i) &&
			is_running_as(running, config, config->consumers[i]);
	stats_unmap(running);
}

/* At a start, the supervisor replaces a refused plugin by its last build, or runs without it. */
void check_consumers(struct findings *f, const struct config *config, bool with_connect)
{
	const uint64_t until_ms = clock_ms() + PLUGINS_S * UINT64_C(1000);
	struct findings counted = *f;
	bool may_run = false;
	AUTO(free) bool *skips = xcalloc(config->n_consumers + 1, sizeof *skips);
	if (f->is_for_reload)
		find_unchanged(config, skips);
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		if (skips[i] || (f->spares_plugins && config_has_plugins(c)) ||
			(with_connect && is_checked_beside(f, c)))
			continue;
		check_apart(f, config, c, with_connect, 0);
		counted = *f;
		may_run = true;
	}
	for (size_t i = 0; f->spares_plugins && i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		const size_t n_errors = f->n[FINDING_ERROR];
		if (!config_has_plugins(c))
			continue;
		may_run = may_run || has_accepted_build(config, c);
		if (clock_ms() < until_ms)
			check_apart(f, config, c, with_connect,
				may_run || config->n_consumers > 1 ? PLUGINS_S : 0);
		may_run = may_run || f->n[FINDING_ERROR] == n_errors;
	}
	if (may_run)
		*f = counted;
	if (with_connect)
		check_side_by_side(f, config, skips);
}
