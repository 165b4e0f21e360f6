/* SPDX-License-Identifier: MIT */
/* Runs the checks of a configuration in their order, and turns the findings into an exit code. */
#include "check/check.h"

#include "base/fd.h"
#include "check/internal.h"
#include "config/service.h"
#include "tracer/tracer.h"
#include "web/access.h"
#include "web/session.h"

#include <stdio.h>
#include <sysexits.h>

static void check_page(struct findings *f, const struct config_web *web)
{
	struct err err;
	if (web->token_file != NULL && access_check_file(web->token_file, &err) != RC_OK)
		findings_fail(f, "secrets", RC_FATAL, err.text);
	if (web->database != NULL && !findings_is_away(f, web->database) &&
		session_check(web->database, &err) != RC_OK)
		findings_fail(f, "database", err.rc, err.text);
}

static void check_secrets(struct findings *f, const struct config *config)
{
	AUTO(buf) struct buf warnings = {0};
	config_warn_of_secrets(config, &warnings);
	findings_warn_of_secrets(f, &warnings);
}

/* A reload would use the daemon's value, and not the one that is checked here.  A shell that lacks
 * a variable with a default asks for no change. */
static void check_variable(struct findings *f, const char *name)
{
	const bool is_set = getenv(name) != NULL;
	AUTO(free) char *text = xasprintf(
		"%s has another value in the running daemon, and a reload "
		"does not change it: restart the service, or give this command the same value",
		name);
	if (is_set && f->is_for_reload)
		findings_fail(f, "variables", RC_FATAL, text);
	else if (is_set || f->is_for_reload)
		findings_add(f, FINDING_WARNING, "variables", "%s", text);
}

static void check_variables(struct findings *f, const struct config *config)
{
	struct stats *running = stats_try_map(config->runtime_directory);
	if (running == NULL)
		return;
	const struct stats_slot *daemon = stats_slot_find(running, STATS_SUPERVISOR, "", 0);
	const bool is_ours = daemon != NULL && stats_is_alive(daemon) &&
		strcmp(running->config, config->path) == 0;
	for (size_t i = 0; is_ours && i < config->env_used.n; i++) {
		const char *name = config->env_used.items[i];
		if (stats_variable_differs(running, name, getenv(name)))
			check_variable(f, name);
	}
	stats_unmap(running);
}

struct config *check_config(struct findings *f, const char *path, bool with_connect)
{
	AUTO(buf) struct buf errors = {0};
	struct err err;
	struct config *config = config_load(path, &errors);
	findings_fail_config(f, false, &errors);
	if (config != NULL)
		handlers_restart_for_sanitizers(config, NULL);
	if (config == NULL || !check_room_for_processes(f, config)) {
		config_free(config);
		return NULL;
	}
	if (!f->lacks_secrets)
		check_secrets(f, config);
	if (config_become_service(config, &err) != RC_OK) {
		findings_fail(f, "secrets", RC_FATAL, err.text);
		config_free(config);
		return NULL;
	}
	check_variables(f, config);
	check_options(f, config);
	check_consumers(f, config, with_connect);
	check_schedules(f, config, with_connect);
	if (with_connect)
		check_connections(f, config);
	findings_about(f, NULL, NULL);
	if (with_connect)
		check_page(f, &config->web);
	if (with_connect && config->traces.enabled && config->traces.headers_file != NULL &&
		tracer_check_headers(config->traces.headers_file, &err) != RC_OK)
		findings_fail(f, "secrets", RC_FATAL, err.text);
	return config;
}

static int check_with(struct findings *f, const char *config_path, bool with_connect)
{
	f->lacks_secrets = !with_connect && service_hides_credentials();
	struct config *config = check_config(f, config_path, with_connect);
	const size_t n = config != NULL ? config->n_consumers : 0;
	config_free(config);
	if (f->n[FINDING_ERROR] != 0)
		return f->needs_person ? EX_CONFIG : EX_UNAVAILABLE;
	if (!f->is_quiet)
		(void)printf("%s: ok, %zu consumer%s\n", config_path, n, n == 1 ? "" : "s");
	return EX_OK;
}

int check_main(const char *config_path, bool with_connect, bool is_quiet)
{
	return check_with(findings_new(FINDINGS_LOG, is_quiet), config_path, with_connect);
}

int check_for_reload(const char *config_path)
{
	struct findings *f = findings_new(FINDINGS_LOG, true);
	f->is_for_reload = true;
	return check_with(f, config_path, true);
}

int check_for_start(const char *config_path, bool is_first)
{
	struct findings *f = findings_new(FINDINGS_LOG, true);
	f->spares_plugins = is_first;
	config_free(check_config(f, config_path, false));
	if (f->n[FINDING_ERROR] == 0)
		return EX_OK;
	return f->is_lasting ? EX_CONFIG : EX_TEMPFAIL;
}
