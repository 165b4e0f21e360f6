/* SPDX-License-Identifier: MIT */
/* A ring of points for each consumer.  A point is the difference between two readings. */
#include "web/history.h"

#include <inttypes.h>
#include <stdlib.h>

/* A crash is counted in one of these, too. */
#define FAILURES                                                                                \
	(STATS_BIT(failed) | STATS_BIT(retried) | STATS_BIT(rejected) | STATS_BIT(mismatches) | \
		STATS_BIT(unresolved))

struct reading {
	uint64_t at_ms, processed, duplicates, failures, backlog;
	struct stats_buckets latency;
};

struct point {
	double processed, duplicates, failures; /* a second */
	uint64_t backlog;                       /* or STATS_UNKNOWN */
	bool has_latency;
	double mean_ms, p99_ms;
};

struct series {
	char name[STATS_NAME_MAX];
	struct reading last;
	size_t n; /* points so far */
	struct point points[HISTORY_POINTS];
};

struct history {
	uint64_t next_ms;
	struct series *by_slot[STATS_SLOTS]; /* owned; NULL: no consumer has the slot */
};

struct history *history_new(void)
{
	return xcalloc(1, sizeof(struct history));
}

/* Counters begin at 0 again when a consumer is removed and added. */
static double growth(uint64_t from, uint64_t to)
{
	return to > from ? (double)(to - from) : 0;
}

/* Only the bucket of a rank is known, so this is an upper bound.  That of the last bucket is the
 * sum of all times. */
static double latency_us(
	const struct stats_buckets *from, const struct stats_buckets *to, double rank)
{
	for (size_t i = 0; i < STATS_BUCKETS; i++)
		if (growth(from->up_to[i], to->up_to[i]) >= rank)
			return (double)stats_bound(STATS_delivery_seconds, i);
	return growth(from->sum, to->sum);
}

static struct point point_between(const struct reading *a, const struct reading *b)
{
	double seconds = growth(a->at_ms, b->at_ms) / 1000;
	double n = growth(a->latency.up_to[STATS_BUCKETS], b->latency.up_to[STATS_BUCKETS]);
	struct point p = {.processed = growth(a->processed, b->processed) / seconds,
		.duplicates = growth(a->duplicates, b->duplicates) / seconds,
		.failures = growth(a->failures, b->failures) / seconds,
		.backlog = b->backlog,
		.has_latency = n > 0};
	if (p.has_latency) {
		p.mean_ms = growth(a->latency.sum, b->latency.sum) / n / 1000;
		p.p99_ms = latency_us(&a->latency, &b->latency, 0.99 * n) / 1000;
	}
	return p;
}

/* A consumer that does not work may still hold deliveries, up to its prefetch. */
static uint64_t backlog_of(const struct stats_slot *slot)
{
	const uint64_t queued = stats_get(slot, STATS_queued);
	return queued != STATS_UNKNOWN ? queued + stats_get(slot, STATS_in_flight) : STATS_UNKNOWN;
}

/* Takes the slot's series, and returns it or the one that replaces it. */
static struct series *sample_slot(struct series *series, const struct stats *s,
	const struct stats_slot *slot, uint64_t now_ms)
{
	if (atomic_load(&slot->role) != STATS_CONSUMER) {
		free(series);
		return NULL;
	}
	const struct reading now = {.at_ms = now_ms,
		.processed = stats_sum(s, slot, STATS_BIT(processed) | STATS_BIT(unkeyed)),
		.duplicates = stats_sum(s, slot, STATS_DUPLICATES),
		.failures = stats_sum(s, slot, FAILURES),
		.backlog = backlog_of(slot),
		.latency = stats_sum_buckets(s, slot, STATS_delivery_seconds)};
	if (series != NULL && strcmp(series->name, slot->name) == 0) {
		series->points[series->n++ % HISTORY_POINTS] = point_between(&series->last, &now);
	} else {
		free(series);
		series = xcalloc(1, sizeof *series);
		memcpy(series->name, slot->name, sizeof series->name - 1);
	}
	series->last = now;
	return series;
}

uint64_t history_sample(struct history *h, const struct stats *s, uint64_t now_ms)
{
	if (now_ms < h->next_ms)
		return h->next_ms;
	for (size_t i = 0; i < STATS_SLOTS; i++)
		h->by_slot[i] = sample_slot(h->by_slot[i], s, &s->slot[i], now_ms);
	return h->next_ms = now_ms + HISTORY_STEP_MS;
}

static void add_points(struct buf *out, const struct series *series)
{
	size_t first = series->n > HISTORY_POINTS ? series->n - HISTORY_POINTS : 0;
	for (size_t i = first; i < series->n; i++) {
		const struct point *p = &series->points[i % HISTORY_POINTS];
		buf_addf(out, "%s[%.5g,%.5g,", i != first ? "," : "", p->processed, p->duplicates);
		if (p->has_latency)
			buf_addf(out, "%.5g,%.5g,", p->mean_ms, p->p99_ms);
		else
			buf_add_str(out, "null,null,");
		if (p->backlog != STATS_UNKNOWN)
			buf_addf(out, "%.5g,%" PRIu64 "]", p->failures, p->backlog);
		else
			buf_addf(out, "%.5g,null]", p->failures);
	}
}

void history_add_json(struct buf *out, const struct history *h)
{
	buf_addf(out, "{\"step_ms\": %d, \"consumers\": {", HISTORY_STEP_MS);
	for (size_t i = 0, n = 0; i < STATS_SLOTS; i++) {
		if (h->by_slot[i] == NULL)
			continue;
		buf_addf(out, "%s\"%s\": [", n++ != 0 ? ", " : "", h->by_slot[i]->name);
		add_points(out, h->by_slot[i]);
		buf_add_byte(out, ']');
	}
	buf_add_str(out, "}}");
}
