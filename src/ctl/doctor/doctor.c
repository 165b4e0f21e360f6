/* SPDX-License-Identifier: MIT */
/* The order of the checks, and those that need no server. */
#include "ctl/doctor/doctor.h"

#include "base/fd.h"
#include "stats/stats.h"
#include "check/check.h"
#include "config/service.h"
#include "config/yaml.h"
#include "ctl/doctor/database.h"
#include "ctl/doctor/queue.h"
#include "host/load/loader.h"

#include <errno.h>
#include <libgen.h>
#include <strings.h>
#include <systemd/sd-bus.h>

enum { AFTER_STOP_MS = 5000 }; /* for closing connections, after stop_timeout */

/* Whether check_config has tried to load a handler from there. */
static bool is_used(const struct config *config, char *directory)
{
	const struct string_list only = {&directory, 1};
	struct handler_file file;
	struct err err;
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		for (size_t k = 0; k < c->n_routes; k++)
			if (!c->routes[k]->is_ignored &&
				handler_find(&only, c->routes[k]->handler, &file, &err) == RC_OK)
				return true;
	}
	return false;
}

static void check_directory(struct findings *f, const struct config *config, char *directory)
{
	AUTO(free) char *real = realpath(directory, NULL);
	struct stat st;
	struct err err;
	if (real == NULL || stat(real, &st) != 0)
		return;
	AUTO(free) char *inside = xasprintf("%s/", real);
	if (handler_check_directories(inside, &err) != RC_OK) {
		if (!is_used(config, directory))
			findings_add(f, FINDING_WARNING, "handler", "%s", err.text);
	} else if ((st.st_mode & S_IWOTH) != 0) { /* it is sticky */
		findings_add(f, FINDING_WARNING, "handler",
			"everybody can put files into %s, and a file with a handler's name stops "
			"the next start" FINDING_NEXT
			"remove it from handlers.directory, or chmod o-w %s",
			directory, directory);
	}
}

/* TimeoutStopSec of the service; 0 if there is no service or no systemd. */
static uint64_t systemd_stop_ms(const struct config *config)
{
	AUTO(free) char *path = xstrdup(config->path);
	AUTO(free) char *name = service_name(dirname(path));
	AUTO(free) char *object = NULL, *state = NULL;
	sd_bus *bus = NULL;
	uint64_t limit_us = 0;
	if (name == NULL)
		return 0;
	if (strchr(name, '-') != NULL)
		*strchr(name, '-') = '@';
	AUTO(free) char *unit = xasprintf("%s.service", name);
#define SYSTEMD "org.freedesktop.systemd1"
	if (sd_bus_open_system(&bus) >= 0 &&
		sd_bus_path_encode("/org/freedesktop/systemd1/unit", unit, &object) >= 0 &&
		sd_bus_get_property_string(
			bus, SYSTEMD, object, SYSTEMD ".Unit", "LoadState", NULL, &state) >= 0 &&
		strcmp(state, "loaded") == 0)
		(void)sd_bus_get_property_trivial(bus, SYSTEMD, object, SYSTEMD ".Service",
			"TimeoutStopUSec", NULL, 't', &limit_us);
	(void)sd_bus_flush_close_unref(bus);
	return limit_us / 1000;
}

static void check_stop(struct findings *f, const struct config *config)
{
	uint64_t limit_ms = systemd_stop_ms(config);
	if (limit_ms != 0 && limit_ms < config->stop_timeout_ms + AFTER_STOP_MS)
		findings_add(f, FINDING_WARNING, "time_limits",
			"systemd kills the service after %s, but stop_timeout is %s" FINDING_NEXT
			"set TimeoutStopSec=%u by systemctl edit, or lower stop_timeout",
			DURATION(limit_ms), DURATION(config->stop_timeout_ms),
			(config->stop_timeout_ms + 2 * AFTER_STOP_MS) / 1000);
}

/* For a service, systemd makes the directory at each start. */
static void check_runtime_directory(struct findings *f, const struct config *config)
{
	AUTO(free) char *path = xstrdup(config->path);
	AUTO(free) char *service = service_name(dirname(path));
	struct stat st;
	if (service == NULL && stat(config->runtime_directory, &st) != 0 && errno == ENOENT)
		findings_add(f, FINDING_WARNING, "runtime_directory",
			"%s does not exist, so inboxctl status will not find the "
			"daemon" FINDING_NEXT "make the directory, or set runtime_directory",
			config->runtime_directory);
}

/* The configuration itself refuses a handler_timeout or a retention that cannot work. */
static void check_times(
	struct findings *f, const struct config *config, const struct config_consumer *c)
{
	if (c->batch_time_ms >= config->stop_timeout_ms)
		findings_add(f, FINDING_WARNING, "time_limits",
			"batch.time is %s and stop_timeout is %s, so a stop rolls back whole "
			"batches" FINDING_NEXT "lower batch.time",
			DURATION(c->batch_time_ms), DURATION(config->stop_timeout_ms));
	if (c->breaker_pause_ms >= c->broker->consumer_timeout_ms)
		findings_add(f, FINDING_WARNING, "time_limits",
			"breaker.pause is %s, but after %s the broker takes back the messages that "
			"wait for it, and counts a delivery" FINDING_NEXT "lower breaker.pause",
			DURATION(c->breaker_pause_ms), DURATION(c->broker->consumer_timeout_ms));
}

/* It is no warning, because a deployment may run doctor between installation and reload. */
static void check_builds(struct findings *f, const struct stats *s, const char *consumer)
{
	for (const struct stats_build *b = s->build; b < s->build + STATS_BUILDS; b++)
		if (stats_build_is_of(b, consumer) && atomic_load(&b->state) == BUILD_OUTDATED)
			findings_add(f, FINDING_NOTE, "handler",
				"%.63s.so or one of its libraries has changed, and is not "
				"loaded" FINDING_NEXT "reload the service",
				b->handler);
}

/* Only the counters of the daemon that runs with this configuration know it. */
static void check_counters(struct findings *f, const struct config *config)
{
	struct stats *s = stats_try_map(config->runtime_directory);
	if (s == NULL)
		return;
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		const struct stats_slot *slot = stats_slot_find(s, STATS_CONSUMER, c->name, 0);
		uint64_t n = slot != NULL ? stats_sum(s, slot, STATS_BIT(unprotected)) : 0;
		findings_about(f, "consumer", c->name);
		if (n != 0 && c->unprotected != UNPROTECTED_ALLOW)
			findings_add(f, FINDING_WARNING, "unprotected",
				STATS_UNPROTECTED FINDING_NEXT STATS_UNPROTECTED_NEXT, n);
		n = slot != NULL ? stats_get(slot, STATS_withheld) : 0;
		if (n != 0)
			findings_add(f, FINDING_WARNING, "stream",
				STATS_WITHHELD FINDING_NEXT STATS_WITHHELD_NEXT, n);
		check_builds(f, s, c->name);
	}
	stats_unmap(s);
}

static void check_all(struct findings *f, const struct config *config)
{
	for (size_t i = 0; i < config->handler_directories.n; i++)
		check_directory(f, config, config->handler_directories.items[i]);
	check_stop(f, config);
	check_runtime_directory(f, config);
	for (size_t i = 0; i < config->n_consumers; i++) {
		findings_about(f, "consumer", config->consumers[i]->name);
		check_times(f, config, config->consumers[i]);
	}
	check_counters(f, config);
	for (size_t i = 0; i < config->n_brokers; i++)
		doctor_check_queues(f, config, config->brokers[i]);
	for (size_t i = 0; i < config->n_databases; i++)
		doctor_check_database(f, config, config->databases[i]);
}

bool doctor_main(const char *config_path, bool is_json)
{
	struct findings *f = findings_new(is_json ? FINDINGS_JSON : FINDINGS_TEXT, true);
	struct config *config = check_config(f, config_path, true);
	if (config != NULL)
		check_all(f, config);
	config_free(config);
	findings_end(f);
	return f->n[FINDING_ERROR] + f->n[FINDING_WARNING] == 0;
}
