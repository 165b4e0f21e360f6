/* SPDX-License-Identifier: MIT */
/* The table of metrics. */
#include "stats/metrics.h"

#include "base/fd.h"
#include "base/version.h"
#include "stats/warnings.h"

#include <inttypes.h>
#include <string.h>
#include <time.h>

enum { SERIES_MAX = 20 };

/* A metric that is made from counters: one sample for each series and each place of the role. */
struct family {
	const char *name, *type, *help;
	enum stats_role role;
	const char *by; /* the label that tells series apart; NULL: there is only one */
	struct series {
		const char *value;
		uint64_t counters; /* a set, to be added up; 0 after the last series */
	} series[SERIES_MAX];
};

static const struct family families[] = {
	{"inboxd_messages_total", "counter", "Messages by what became of them.", STATS_CONSUMER,
		"outcome",
		{{"processed", STATS_BIT(processed)}, {"unkeyed", STATS_BIT(unkeyed)},
			{"duplicate", STATS_DUPLICATES}, {"mismatch", STATS_BIT(mismatches)},
			{"rejected", STATS_BIT(rejected)}, {"failed", STATS_BIT(failed)},
			{"unresolved", STATS_BIT(unresolved)}, {"stale", STATS_BIT(stale)},
			{"behind", STATS_BIT(behind)}, {"retried", STATS_BIT(retried)},
			{"crashed", STATS_BIT(crashed)}, {"timed_out", STATS_BIT(timed_out)},
			{"delayed", STATS_BIT(delayed)}, {"ignored", STATS_BIT(ignored)},
			{"superseded", STATS_BIT(superseded)}, {"expired", STATS_BIT(expired)},
			{"waited", STATS_BIT(waited)}}},
	{"inboxd_on_failure_errors_total", "counter", "Errors of the statement on_failure.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(on_failure_errors)}}},
	{"inboxd_duplicates_total", "counter", "Copies of messages whose work was done already.",
		STATS_CONSUMER, "cause",
		{{"redelivered", STATS_BIT(duplicates_redelivered)},
			{"republished", STATS_BIT(duplicates_republished)},
			{"concurrent", STATS_BIT(duplicates_concurrent)}}},
	{"inboxd_deliveries_total", "counter", "Deliveries received from the broker.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(delivered)}}},
	{"inboxd_batch_failures_total", "counter", "Transactions of several messages that failed.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(batch_failures)}}},
	{"inboxd_joined_rows_total", "counter", "Rows that shared one INSERT with others.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(joined_rows)}}},
	{"inboxd_unprotected_total", "counter",
		"Messages whose work did not go through their transaction.", STATS_CONSUMER, NULL,
		{{"", STATS_BIT(unprotected)}}},
	{"inboxd_handler_warnings_total", "counter", "Messages that were done with a warning.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(warned)}}},
	{"inboxd_interrupted_total", "counter",
		"Programs that were killed or lost after a real commit.", STATS_CONSUMER, NULL,
		{{"", STATS_BIT(interrupted)}}},
	{"inboxd_broker_up", "gauge", "Whether the consumer is connected to its broker.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(broker_up)}}},
	{"inboxd_queue_messages", "gauge", "Messages in the queue that wait for their delivery.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(queued)}}},
	{"inboxd_in_flight", "gauge", "Deliveries that are not acknowledged yet.", STATS_CONSUMER,
		NULL, {{"", STATS_BIT(in_flight)}}},
	{"inboxd_last_processed_timestamp_seconds", "gauge",
		"When work was last committed; 0: not since the start.", STATS_CONSUMER, NULL,
		{{"", STATS_BIT(processed_at_s)}}},
	{"inboxd_parked", "gauge", "Parked messages by state, discarded ones left out.",
		STATS_CONSUMER, "state",
		{{"waiting", STATS_BIT(parked_waiting)}, {"failed", STATS_BIT(parked_failed)},
			{"mismatch", STATS_BIT(parked_mismatch)},
			{"unresolved", STATS_BIT(parked_unresolved)}}},
	{"inboxd_delayed", "gauge",
		"Messages that wait for their first attempt: for not_before, their group, or "
		"debounce.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(parked_delayed)}}},
	{"inboxd_queued", "gauge",
		"Those of the delayed messages that wait for a turn, and not for a time.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(parked_queued)}}},
	{"inboxd_asleep", "gauge", "Those of the delayed messages that wait for a wake.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(parked_asleep)}}},
	{"inboxd_late_seconds", "gauge",
		"For how long the oldest delayed or waiting message has been due.", STATS_CONSUMER,
		NULL, {{"", STATS_BIT(late_s)}}},
	{"inboxd_work_left", "gauge",
		"Messages that could run now: in the queue, in flight, or parked and due.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(work_left)}}},
	{"inboxd_group_wait_seconds", "gauge",
		"For how long the oldest message has waited for the turn of its group.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(group_wait_s)}}},
	{"inboxd_consumer_other_rules", "gauge",
		"1: nothing runs, because parked messages have the keys or the order of another "
		"configuration.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(other_rules)}}},
	{"inboxd_same_version_total", "counter",
		"Messages that were skipped because another one had their version.", STATS_CONSUMER,
		NULL, {{"", STATS_BIT(same_version)}}},
	{"inboxd_pauses_total", "counter", "Times that the consumer paused.", STATS_CONSUMER, NULL,
		{{"", STATS_BIT(pauses)}}},
	{"inboxd_held_back_total", "counter", "Times that an endpoint has said that it is busy.",
		STATS_CONSUMER, NULL, {{"", STATS_BIT(held_back)}}},
	{"inboxd_stream_skipped_total", "counter",
		"Offsets of the stream that were deleted before they were read.", STATS_CONSUMER,
		NULL, {{"", STATS_BIT(skipped)}}},
	{"inboxd_restarts_total", "counter",
		"Starts of the consumer's processes after an unexpected end.", STATS_CONSUMER, NULL,
		{{"", STATS_BIT(restarts)}}},
	{"inboxd_published_total", "counter", "Attempts to publish a message of the outbox.",
		STATS_PUBLISHER, "result",
		{{"published", STATS_BIT(published)}, {"failed", STATS_BIT(publish_failed)}}},
	{"inboxd_outbox_refused_rows", "gauge",
		"Messages of the outbox whose last attempt has failed, counted up to 1000.",
		STATS_PUBLISHER, NULL, {{"", STATS_BIT(refused)}}},
	{"inboxd_spans_total", "counter", "Spans of traces by what became of them.", STATS_TRACER,
		"result",
		{{"exported", STATS_BIT(spans_exported)}, {"dropped", STATS_BIT(spans_dropped)}}},
};

static const char *label_of(enum stats_role role)
{
	return role == STATS_CONSUMER ? "consumer" : "publisher";
}

static void add_head(struct buf *out, const char *name, const char *type, const char *help)
{
	buf_addf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void add_label_value(struct buf *out, const char *text)
{
	for (const char *p = text; *p != '\0'; p++) {
		if (strchr("\\\"\n", *p) != NULL)
			buf_add_byte(out, '\\');
		buf_add_byte(out, *p == '\n' ? 'n' : (uint8_t)*p);
	}
}

static uint64_t sum_of_route(const struct stats_route *r, uint64_t counters)
{
	uint64_t total = 0;
	for (; counters != 0; counters &= counters - 1)
		total += atomic_load(&r->counter[__builtin_ctzll(counters)]);
	return total;
}

/* The samples of a consumer's routes stand in place of its own.  False: it has none. */
static bool add_routes(
	struct buf *out, const struct stats *s, const char *consumer, const struct family *f)
{
	const size_t before = out->size;
	for (const struct stats_route *r = s->route; r < s->route + STATS_ROUTES; r++) {
		if (!stats_route_is_of(r, consumer))
			continue;
		for (const struct series *series = f->series; series->counters != 0; series++) {
			buf_addf(out, "%s{consumer=\"%s\",%s=\"%s\",route=\"", f->name, consumer,
				f->by, series->value);
			add_label_value(out, r->name);
			buf_addf(out, "\"} %" PRIu64 "\n", sum_of_route(r, series->counters));
		}
	}
	return out->size != before;
}

static bool is_kept_by_route(const struct family *f)
{
	bool is_kept = f->role == STATS_CONSUMER && f->by != NULL;
	for (const struct series *series = f->series; series->counters != 0; series++)
		is_kept = is_kept && series->counters >> STATS_ROUTE_COUNT == 0;
	return is_kept;
}

static void add_family(struct buf *out, const struct stats *s, const struct family *f)
{
	add_head(out, f->name, f->type, f->help);
	for (const struct stats_slot *place = s->slot; place < s->slot + s->n_slots; place++) {
		if (atomic_load(&place->role) != f->role ||
			(is_kept_by_route(f) && add_routes(out, s, place->name, f)))
			continue;
		for (const struct series *series = f->series; series->counters != 0; series++) {
			uint64_t value = stats_sum(s, place, series->counters);
			if (value == STATS_UNKNOWN)
				continue;
			bool has_name = f->role != STATS_TRACER; /* there is only one */
			buf_addf(out, "%s{", f->name);
			if (has_name)
				buf_addf(out, "%s=\"%s\"", label_of(f->role), place->name);
			if (f->by != NULL)
				buf_addf(out, "%s%s=\"%s\"", has_name ? "," : "", f->by,
					series->value);
			buf_addf(out, "} %" PRIu64 "\n", value);
		}
	}
}

/* ---- consumers' states ----------------------------------------------------------------------- */

static void add_states(struct buf *out, const struct stats *s)
{
	static const struct {
		const char *name, *help;
		unsigned states; /* in which it is 1 */
	} metrics[] = {
		{"inboxd_consumer_up", "Whether the consumer takes messages, or stands by.",
			1u << CONSUMER_CONSUMING | 1u << CONSUMER_HELD_BACK |
				1u << CONSUMER_STANDBY},
		{"inboxd_consumer_standby",
			"Whether the consumer leaves its queue to another one, to keep the order.",
			1u << CONSUMER_STANDBY},
		{"inboxd_consumer_breaker_open",
			"Whether so many messages were parked in a row that one is tried at a "
			"time.",
			1u << CONSUMER_BREAKER_OPEN},
		{"inboxd_consumer_paused", "Whether an operator has paused the consumer.",
			1u << CONSUMER_PAUSING | 1u << CONSUMER_PAUSED_BY_OPERATOR},
		{"inboxd_consumer_held_back", "Whether the consumer waits for a busy endpoint.",
			1u << CONSUMER_HELD_BACK},
	};
	for (size_t i = 0; i < sizeof metrics / sizeof metrics[0]; i++) {
		add_head(out, metrics[i].name, "gauge", metrics[i].help);
		for (const struct stats_slot *c = s->slot; c < s->slot + s->n_slots; c++) {
			if (atomic_load(&c->role) == STATS_CONSUMER)
				buf_addf(out, "%s{consumer=\"%s\"} %d\n", metrics[i].name, c->name,
					(metrics[i].states >> stats_state(c) & 1) != 0);
		}
	}
}

static void add_publishers(struct buf *out, const struct stats *s)
{
	add_head(out, "inboxd_publisher_up", "gauge", "Whether the publisher can do its work.");
	for (const struct stats_slot *p = s->slot; p < s->slot + s->n_slots; p++)
		if (atomic_load(&p->role) == STATS_PUBLISHER)
			buf_addf(out, "inboxd_publisher_up{publisher=\"%s\"} %d\n", p->name,
				stats_publisher_state(p) == PUBLISHER_WELL);
}

static void add_databases(struct buf *out, const struct stats *s)
{
	static const struct {
		const char *name, *help;
		enum stats_counter gauge;
	} metrics[] = {
		{"inboxd_database_up", "Whether the janitor reached the database last time.",
			STATS_database_up},
		{"inboxd_gap_since_timestamp_seconds",
			"After which time the database has lost commits; 0: it has no unresolved "
			"gap.",
			STATS_gap_since_s},
		{"inboxd_lost_messages",
			"Acknowledged messages that the database is known to have lost in "
			"unresolved gaps.",
			STATS_gap_messages},
		{"inboxd_clock_difference_seconds",
			"How far the clocks of host and database differ, if that stops the "
			"retention; else 0.",
			STATS_clock_differs_s},
		{"inboxd_snapshot_age_transactions",
			"Age of a snapshot that keeps VACUUM from cleaning inboxd's tables; else "
			"0.",
			STATS_snapshot_age},
		{"inboxd_inbox_rows", "Rows of the table inbox, as PostgreSQL estimates them.",
			STATS_inbox_rows},
		{"inboxd_inbox_bytes", "Size of the table inbox with its indexes.",
			STATS_inbox_bytes},
		{"inboxd_outbox_rows",
			"Messages of the outbox that are not published yet; from 10000 on as "
			"PostgreSQL estimates them.",
			STATS_outbox_rows},
		{"inboxd_outbox_oldest_timestamp_seconds",
			"When the oldest of them was written; 0: there is none.",
			STATS_outbox_since_s},
		{"inboxd_outbox_unserved_brokers",
			"Brokers whose messages wait in the outbox while no publisher works for "
			"them.",
			STATS_unserved},
		{"inboxd_abandoned_messages",
			"Parked messages that wait for a consumer which no daemon runs.",
			STATS_abandoned},
	};
	for (size_t i = 0; i < sizeof metrics / sizeof metrics[0]; i++) {
		add_head(out, metrics[i].name, "gauge", metrics[i].help);
		for (const struct stats_slot *j = s->slot; j < s->slot + s->n_slots; j++)
			if (atomic_load(&j->role) == STATS_JANITOR)
				buf_addf(out, "%s{database=\"%s\"} %" PRIu64 "\n", metrics[i].name,
					j->name, stats_get(j, metrics[i].gauge));
	}
}

/* ---- plugins --------------------------------------------------------------------------------- */

static void add_builds(struct buf *out, const struct stats *s, const char *consumer, bool is_info)
{
	for (const struct stats_build *b = s->build; b < s->build + STATS_BUILDS; b++) {
		if (!stats_build_is_of(b, consumer))
			continue;
		buf_addf(out, "inboxd_handler_%s{consumer=\"%s\",handler=\"%s\"",
			is_info ? "info" : "refused", consumer, b->handler);
		if (is_info) {
			buf_addf(out, ",build=\"%s\",version=\"", b->id);
			add_label_value(out, b->version);
			buf_add_byte(out, '"');
		}
		buf_addf(out, "} %d\n", is_info || b->refusal[0] != '\0');
	}
}

static void add_build_family(struct buf *out, const struct stats *s, bool is_info)
{
	add_head(out, is_info ? "inboxd_handler_info" : "inboxd_handler_refused", "gauge",
		is_info ? "1; the build of a plugin and its version are labels."
			: "Whether a plugin's file is refused, so that an earlier build runs.");
	for (const struct stats_slot *c = s->slot; c < s->slot + s->n_slots; c++)
		if (atomic_load(&c->role) == STATS_CONSUMER)
			add_builds(out, s, c->name, is_info);
}

static bool is_named(const struct stats_own *c, const char *name)
{
	return atomic_load(&c->use) == OWN_TAKEN && strcmp(c->name, name) == 0;
}

static void add_own_family(struct buf *out, const struct stats *s, const struct stats_own *first)
{
	buf_addf(out, "# HELP inboxd_plugin_%s_total ", first->name);
	for (const char *p = first->help; *p != '\0'; p++)
		buf_add(out, *p == '\\' ? "\\\\" : p, 1 + (*p == '\\'));
	buf_addf(out, "\n# TYPE inboxd_plugin_%s_total counter\n", first->name);
	for (const struct stats_slot *place = s->slot; place < s->slot + s->n_slots; place++) {
		uint64_t sum = 0;
		bool has_it = false;
		for (const struct stats_own *c = first;
			atomic_load(&place->role) == STATS_CONSUMER && c < s->own + STATS_OWN;
			c++) {
			if (is_named(c, first->name) && strcmp(c->consumer, place->name) == 0) {
				sum += atomic_load(&c->value);
				has_it = true;
			}
		}
		if (has_it)
			buf_addf(out, "inboxd_plugin_%s_total{consumer=\"%s\"} %" PRIu64 "\n",
				first->name, place->name, sum);
	}
}

static void add_plugins(struct buf *out, const struct stats *s)
{
	add_build_family(out, s, true);
	add_build_family(out, s, false);
	for (const struct stats_own *c = s->own; c < s->own + STATS_OWN; c++) {
		const struct stats_own *first = s->own;
		if (atomic_load(&c->use) != OWN_TAKEN)
			continue;
		while (first < c && !is_named(first, c->name))
			first++;
		if (first == c)
			add_own_family(out, s, c);
	}
}

/* ---- histograms ------------------------------------------------------------------------------ */

static const struct {
	const char *name, *help;
} histograms[STATS_HISTOGRAM_COUNT] = {
	[STATS_delivery_seconds] = {"inboxd_delivery_seconds",
		"Time from a delivery to its outcome."},
	[STATS_transaction_seconds] = {"inboxd_transaction_seconds", "Time from BEGIN to COMMIT."},
	[STATS_handler_seconds] = {"inboxd_handler_seconds",
		"Time of the handler for all messages of a transaction."},
	[STATS_batch_messages] = {"inboxd_batch_messages", "Messages in a committed transaction."},
};

/* Times are counted in microseconds and shown in seconds. */
static void add_number(struct buf *out, enum stats_histogram h, uint64_t value)
{
	if (h == STATS_batch_messages)
		buf_addf(out, "%" PRIu64, value);
	else
		buf_addf(out, "%.15g", (double)value / 1e6);
}

static void add_distribution(
	struct buf *out, enum stats_histogram h, const char *labels, const struct stats_buckets *b)
{
	const char *name = histograms[h].name;
	for (size_t i = 0; i <= STATS_BUCKETS; i++) {
		buf_addf(out, "%s_bucket{%s,le=\"", name, labels);
		if (i < STATS_BUCKETS)
			add_number(out, h, stats_bound(h, i));
		else
			buf_add_str(out, "+Inf");
		buf_addf(out, "\"} %" PRIu64 "\n", b->up_to[i]);
	}
	buf_addf(out, "%s_sum{%s} ", name, labels);
	add_number(out, h, b->sum);
	buf_addf(out, "\n%s_count{%s} %" PRIu64 "\n", name, labels, b->up_to[STATS_BUCKETS]);
}

/* Is the same as add_routes, for a histogram. */
static bool add_times_of_routes(
	struct buf *out, const struct stats *s, const char *consumer, enum stats_histogram h)
{
	const size_t before = out->size;
	for (const struct stats_route *r = s->route; r < s->route + STATS_ROUTES; r++) {
		if (!stats_route_is_of(r, consumer))
			continue;
		AUTO(buf) struct buf labels = {0};
		struct stats_buckets b = {0};
		stats_add_buckets(&b, &r->histogram[h]);
		buf_addf(&labels, "consumer=\"%s\",route=\"", consumer);
		add_label_value(&labels, r->name);
		buf_add_byte(&labels, '"');
		add_distribution(out, h, buf_str(&labels), &b);
	}
	return out->size != before;
}

static void add_histogram(struct buf *out, const struct stats *s, enum stats_histogram h)
{
	add_head(out, histograms[h].name, "histogram", histograms[h].help);
	for (const struct stats_slot *place = s->slot; place < s->slot + s->n_slots; place++) {
		if (atomic_load(&place->role) != STATS_CONSUMER ||
			(h < STATS_TIME_COUNT && add_times_of_routes(out, s, place->name, h)))
			continue;
		AUTO(free) char *labels = xasprintf("consumer=\"%s\"", place->name);
		const struct stats_buckets b = stats_sum_buckets(s, place, h);
		add_distribution(out, h, labels, &b);
	}
}

static void add_schedules(struct buf *out, const struct stats *s)
{
	static const char name[] = "inboxd_schedule_next_timestamp_seconds";
	add_head(out, name, "gauge", "Time of the next tick of a schedule.");
	for (const struct stats_schedule *each = s->schedule; each < s->schedule + STATS_SCHEDULES;
		each++)
		if (stats_schedule_is_shown(s, each) && each->next_s != 0)
			buf_addf(out, "%s{schedule=\"%s\"} %" PRIu64 "\n", name, each->name,
				(uint64_t)each->next_s);
}

static void add_troubles(struct buf *out, const struct stats *s)
{
	static const struct {
		const char *name, *type, *help;
		enum stats_counter value;
	} metrics[] = {
		{"inboxd_stalled_seconds", "gauge",
			"For how long messages have waited while none was done; 0: not long.",
			STATS_stalled_s},
		{"inboxd_expiry_held_seconds", "gauge",
			"For how long no key has expired, because its copy may wait in the queue.",
			STATS_expiry_held_s},
		{"inboxd_consecutive_failures", "gauge",
			"Messages that have failed since the last one that was done.",
			STATS_failed_in_row},
		{"inboxd_stream_undelivered_total", "counter",
			"Offsets in gaps of the stream that are too small to count as a loss.",
			STATS_small_gaps},
	};
	const struct stats_slot *slot;
	unsigned n_warnings = 0;
	for (size_t i = 0; i < sizeof metrics / sizeof metrics[0]; i++) {
		add_head(out, metrics[i].name, metrics[i].type, metrics[i].help);
		for (slot = s->slot; slot < s->slot + s->n_slots; slot++)
			if (atomic_load(&slot->role) == STATS_CONSUMER)
				buf_addf(out, "%s{consumer=\"%s\"} %" PRIu64 "\n", metrics[i].name,
					slot->name, stats_get(slot, metrics[i].value));
	}
	for (const struct stats_warning *w = s->warning; w < s->warning + STATS_WARNINGS; w++)
		n_warnings += warning_owner(s, w, (uint64_t)time(NULL)) != NULL;
	add_head(out, "inboxd_warnings", "gauge", "Lasting troubles that inboxctl status lists.");
	buf_addf(out, "inboxd_warnings %u\n", n_warnings);
}

void metrics_add(struct buf *out, const struct stats *s)
{
	add_head(out, "inboxd_build_info", "gauge", "1; the version is a label.");
	buf_addf(out, "inboxd_build_info{version=\"%s\"} 1\n", INBOXD_VERSION);
	add_states(out, s);
	add_publishers(out, s);
	for (size_t i = 0; i < sizeof families / sizeof families[0]; i++)
		add_family(out, s, &families[i]);
	add_databases(out, s);
	for (int h = 0; h < STATS_HISTOGRAM_COUNT; h++)
		add_histogram(out, s, (enum stats_histogram)h);
	add_schedules(out, s);
	add_troubles(out, s);
	add_plugins(out, s);
}
