/* SPDX-License-Identifier: MIT */
/* Waits until changed files have come to rest, and ends loops of restarts. */
#include "supervisor/watcher.h"

#include "base/clock.h"
#include "supervisor/sources.h"

#include <stdlib.h>

/* A change during a restart probably comes from the program, and one within AFTER_MS may.  Such
 * changes in a row add up to a suspicion of a loop.  A person who saves often looks the same, so
 * one more restart follows after LONG_REST_MS without a change.  If the files change again with
 * that restart, the change is ignored. */
enum {
	REST_MS = 300,
	LONG_REST_MS = 3000,
	AFTER_MS = 2000,
	SUSPICION_DURING = 4,
	SUSPICION_AFTER = 1,
	SUSPICION_MAX = 8,
	IDLE_FACTOR = 10, /* The pause after a scan is this many times as long as the scan. */
};

struct watched {
	bool is_on;
	uint64_t running_digest; /* The files had this digest when they were loaded. */
	struct sources seen;
	uint64_t changed_ms;
	unsigned suspicion;
	bool has_rested; /* The last restart came after LONG_REST_MS. */
};

static const struct watched *find_watched(const struct watcher *w, const char *name)
{
	for (size_t i = 0; w->config != NULL && i < w->config->n_consumers; i++)
		if (strcmp(w->config->consumers[i]->name, name) == 0)
			return &w->watched[i];
	return NULL;
}

/* What a reload has not replaced keeps its entry, so that no change during the reload is missed. */
void watcher_take_config(struct watcher *w, const struct config *config, struct unit *units)
{
	const size_t n = config->n_consumers;
	struct watched *all = xcalloc(n + 1, sizeof *all);
	for (size_t i = 0; i < n; i++) {
		const struct config_consumer *c = config->consumers[i];
		const struct unit *u = unit_find_consumer(units, c->name);
		const struct watched *old = find_watched(w, c->name);
		if (u == NULL || !u->has_programs)
			continue;
		all[i].is_on = true;
		sources_scan(config, c, &all[i].seen);
		all[i].running_digest = all[i].seen.digest;
		if (old != NULL && u->lead->life != 0)
			all[i] = *old;
		if (all[i].seen.n_entries >= SOURCES_ENTRIES_MAX)
			log_event(L_WARNING, "too_many_files", LS("consumer", c->name),
				LS("next", "some files are not watched; set options.directory"));
	}
	all[n].is_on = true;
	sources_scan_config(config, &all[n].seen);
	all[n].running_digest = all[n].seen.digest += w->plugins;
	if (w->config != NULL && w->watched != NULL)
		all[n] = w->watched[w->config->n_consumers];
	free(w->watched);
	*w = (struct watcher){.config = config, .plugins = w->plugins, .watched = all};
}

void watcher_done(struct watcher *w)
{
	free(w->watched);
	*w = (struct watcher){0};
}

/* Returns true once for each change, when the files have been at rest for long enough. */
static bool take_change(const struct watcher *w, size_t index, uint64_t now_ms)
{
	struct watched *x = &w->watched[index];
	const bool is_config = index == w->config->n_consumers;
	struct sources now;
	if (is_config)
		sources_scan_config(w->config, &now);
	else
		sources_scan(w->config, w->config->consumers[index], &now);
	now.digest += is_config ? w->plugins : 0;
	if (now.digest != x->seen.digest) {
		if (now.newest_ns <= x->seen.newest_ns)
			now.newest[0] = '\0'; /* A file was removed. */
		if (is_config || now.newest[0] == '\0' ||
			now.newest_ns > w->restarting_ns + AFTER_MS * UINT64_C(1000000))
			x->suspicion = 0;
		else if (x->seen.digest == x->running_digest)
			x->suspicion += now.newest_ns <= w->restarting_ns ? SUSPICION_DURING
									  : SUSPICION_AFTER;
		x->seen = now;
		x->changed_ms = now_ms;
	}
	const uint64_t rest_ms = x->suspicion >= SUSPICION_MAX ? LONG_REST_MS : REST_MS;
	if (now.digest == x->running_digest || now_ms < x->changed_ms + rest_ms)
		return false;
	x->running_digest = now.digest;
	return true;
}

/* Returns whether a restart has begun. */
static bool restart_changed(struct watcher *w, struct restarts *restarts, uint64_t now_ms)
{
	bool has_begun = false;
	for (size_t i = 0; i < w->config->n_consumers; i++) {
		struct watched *x = &w->watched[i];
		const char *name = w->config->consumers[i]->name;
		if (!x->is_on || restarts_has(restarts, name) || !take_change(w, i, now_ms))
			continue;
		if (x->has_rested && x->suspicion >= SUSPICION_MAX) {
			log_event(L_WARNING, "change_ignored", LS("consumer", name),
				LS("file", x->seen.newest),
				LS("reason", "the program seems to write this file when it starts"),
				LS("next", "if you have changed the file, save it again"));
			continue;
		}
		log_event(
			L_INFO, "source_changed", LS("consumer", name), LS("file", x->seen.newest));
		restarts_add(restarts, name);
		has_begun = true;
		x->has_rested = x->suspicion >= SUSPICION_MAX;
	}
	return has_begun;
}

bool watcher_step(struct watcher *w, struct restarts *restarts, uint64_t now_ms)
{
	struct timespec now;
	if (restarts->all != NULL && clock_gettime(CLOCK_REALTIME, &now) == 0)
		w->restarting_ns = (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
	if (w->config == NULL || now_ms < w->scan_at_ms)
		return false;
	const bool has_new_code = restart_changed(w, restarts, now_ms);
	const bool has_new_config = take_change(w, w->config->n_consumers, now_ms);
	w->scan_at_ms = now_ms + REST_MS + IDLE_FACTOR * (clock_ms() - now_ms);
	w->is_reload_owed = w->is_reload_owed || has_new_config;
	/* An error in the code may have been the reason why the last reload was refused. */
	return has_new_config || (has_new_code && w->is_reload_owed);
}
