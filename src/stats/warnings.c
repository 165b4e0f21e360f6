/* SPDX-License-Identifier: MIT */
/* Every user of the host may read a warning, so these events must quote no message or secret. */
#include "stats/warnings.h"

#include "base/fd.h"
#include "base/log.h"
#include "base/utf8.h"

#include <time.h>

enum { MINUTE_S = 60, HOUR_S = 3600, DAY_S = 86400 };

/* A warning lasts until the event `ended_by`, or the next start of its process.  With lasts_s, it
 * lasts for that time instead. */
static const struct kind {
	const char *event, *ended_by;
	uint32_t lasts_s;
} kinds[] = {
	{"binding_failed", "bindings_restored"},
	{"build_not_kept"},
	{"control_failed"},
	{"on_failure_failed", .lasts_s = HOUR_S},
	{"process_stuck", .lasts_s = HOUR_S},
	{"queue_recreated", .lasts_s = DAY_S},
	{"reload_refused", "reloaded"},
	{"resource_lacking", .lasts_s = HOUR_S},
	{"retention_failed", "retention_resumed"},
	{"start_failed", .lasts_s = MINUTE_S},
	{"state_not_stored"},
	{"traces_failed", "traces_resumed"},
	{"web_unavailable", "web_listening"},
};

/* This belongs to the log's sink. */
static struct {
	struct stats *stats;
	uint32_t owner;
} sink;

const struct stats_slot *warning_owner(
	const struct stats *s, const struct stats_warning *w, uint64_t now_s)
{
	const uint32_t owner = w->owner;
	if (owner == 0 || owner > s->n_slots || now_s >= w->until_s)
		return NULL;
	return s->slot[owner - 1].role != STATS_FREE ? &s->slot[owner - 1] : NULL;
}

static struct stats_warning *find(const char *event)
{
	struct stats_warning *all = sink.stats->warning;
	for (struct stats_warning *w = all; w < all + STATS_WARNINGS; w++)
		if (w->owner == sink.owner && strcmp(w->event, event) == 0)
			return w;
	return NULL;
}

static struct stats_warning *take(const char *event)
{
	struct stats_warning *found = find(event), *all = sink.stats->warning;
	for (struct stats_warning *w = all; found == NULL && w < all + STATS_WARNINGS; w++) {
		uint32_t nobody = 0;
		if (atomic_compare_exchange_strong(&w->owner, &nobody, sink.owner))
			found = w;
	}
	return found;
}

static void store(const struct kind *kind, const struct log_field *fields, size_t n)
{
	AUTO(buf) struct buf text = {0};
	struct stats_warning *w = take(kind->event);
	if (w == NULL)
		return;
	for (const struct log_field *f = fields; f < fields + n; f++) {
		if (f->kind != LOG_FIELD_TEXT || f->value.size == 0)
			continue;
		if (text.size != 0)
			buf_add_str(&text, strcmp(f->name, "next") == 0 ? "; " : ": ");
		buf_add(&text, f->value.data, f->value.size);
	}
	utf8_clean(bytes_str(kind->event), w->event, sizeof w->event);
	utf8_clean(buf_bytes(&text), w->text, sizeof w->text);
	w->at_s = (uint64_t)time(NULL);
	w->until_s = kind->lasts_s != 0 ? w->at_s + kind->lasts_s : UINT64_MAX;
}

static void drop(const struct kind *kind)
{
	struct stats_warning *w = find(kind->event);
	if (w != NULL)
		stats_warning_release(w);
}

static void observe(const char *event, const struct log_field *fields, size_t n)
{
	for (const struct kind *k = kinds; k < kinds + sizeof kinds / sizeof kinds[0]; k++) {
		if (strcmp(event, k->event) == 0)
			store(k, fields, n);
		else if (k->ended_by != NULL && strcmp(event, k->ended_by) == 0)
			drop(k);
	}
}

void warnings_begin(struct stats *s, const struct stats_slot *slot)
{
	sink.stats = s;
	sink.owner = (uint32_t)(slot - s->slot) + 1;
	for (const struct kind *k = kinds; k < kinds + sizeof kinds / sizeof kinds[0]; k++)
		if (k->lasts_s == 0)
			drop(k);
	log_set_observer(observe);
}

void warnings_end(void)
{
	log_set_observer(NULL);
}
