/* SPDX-License-Identifier: MIT */
/* The status: a table of consumers, a table of publishers, and below them what is wrong. */
#include "stats/status.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "base/clock.h"
#include "base/fd.h"
#include "base/table.h"
#include "stats/advice.h"
#include "stats/warnings.h"

enum { RECENT_S = 3600 };

/* ---- cells ----------------------------------------------------------------------------------- */

/* "5m ago"; "" for the time 0. */
static struct clock_text age_text(uint64_t at_s, uint64_t now_s)
{
	static const uint64_t seconds[] = {86400, 3600, 60, 1};
	struct clock_text t = {""};
	uint64_t age_s = now_s > at_s ? now_s - at_s : 0;
	size_t unit = 0;
	while (seconds[unit] != 1 && age_s < 2 * seconds[unit])
		unit++;
	if (at_s != 0)
		SAY(t.s, "%" PRIu64 "%c ago", age_s / seconds[unit], "dhms"[unit]);
	return t;
}

static void add_text(struct table *t, const char *text)
{
	table_add(t, bytes_str(text[0] != '\0' ? text : NULL));
}

static void add_time(struct table *t, uint64_t at_s, uint64_t now_s)
{
	const struct clock_text text = t->is_json ? clock_text(at_s) : age_text(at_s, now_s);
	add_text(t, text.s);
}

static void add_gauge(struct table *t, uint64_t value)
{
	if (value != STATS_UNKNOWN)
		table_add_number(t, value);
	else
		add_text(t, "");
}

/* ---- tables ---------------------------------------------------------------------------------- */

#define COLUMNS                                                                         \
	"consumer state since #queued #in_flight #rate #processed #duplicates #parked " \
	"last_success"

static void add_consumer(
	struct table *t, const struct stats *s, const struct advice *c, uint64_t now_s)
{
	char rate[32];
	SAY(rate, "%.1f%s", (double)stats_get(c->slot, STATS_acked_per_minute) / 60,
		t->is_json ? "" : "/s");
	add_text(t, c->slot->name);
	add_text(t, stats_state_name(c->state));
	add_time(t, stats_get(c->slot, STATS_state_since_s), now_s);
	add_gauge(t, stats_get(c->slot, STATS_queued));
	add_gauge(t, stats_get(c->slot, STATS_in_flight));
	add_text(t, rate);
	table_add_number(t, stats_sum(s, c->slot, STATS_BIT(processed) | STATS_BIT(unkeyed)));
	table_add_number(t, stats_sum(s, c->slot, STATS_DUPLICATES));
	add_gauge(t, stats_get(c->slot, STATS_parked));
	add_time(t, stats_get(c->slot, STATS_processed_at_s), now_s);
}

#define DETAILS                                                                                  \
	" #severity database"                                                                    \
	" reason next last_error last_error_at #workers #workers_running #batch_ms #unkeyed "    \
	"#redelivered #republished #concurrent #mismatches #rejected #failed #retried #crashed " \
	"#timed_out #forgotten #unresolved #stale #behind #unprotected #warnings"                \
	" #delayed #ignored #late_s #superseded #work_left waiting_groups #parked_queued"        \
	" #stalled_s #small_gaps connection #connections #expiry_held_s #expired #asleep"

/* What only JSON has in its rows. */
static void add_details(
	struct table *t, const struct stats *s, const struct advice *c, enum status_form form)
{
	static const uint64_t counters[] = {STATS_BIT(batch_ms), STATS_BIT(unkeyed),
		STATS_BIT(duplicates_redelivered), STATS_BIT(duplicates_republished),
		STATS_BIT(duplicates_concurrent), STATS_BIT(mismatches), STATS_BIT(rejected),
		STATS_BIT(failed), STATS_BIT(retried), STATS_BIT(crashed), STATS_BIT(timed_out),
		STATS_BIT(forgotten), STATS_BIT(unresolved), STATS_BIT(stale), STATS_BIT(behind),
		STATS_BIT(unprotected), STATS_BIT(warned), STATS_BIT(parked_delayed),
		STATS_BIT(ignored), STATS_BIT(late_s), STATS_BIT(superseded), STATS_BIT(work_left)};
	table_add_number(t, c->severity);
	table_add(t, bytes_str(c->database));
	/* A handler's warning and its reason for holding back may quote a message. */
	add_text(t, form == STATUS_JSON || c->state != CONSUMER_HELD_BACK ? c->reason : "");
	add_text(t, c->next);
	add_text(t, form == STATUS_JSON ? c->failed->error : "");
	add_time(t, c->error_at_s, 0);
	table_add_number(t, c->workers);
	table_add_number(t, c->workers_alive);
	for (size_t i = 0; i < sizeof counters / sizeof counters[0]; i++)
		table_add_number(t, stats_sum(s, c->slot, counters[i]));
	add_text(t, form == STATUS_JSON ? c->slot->groups : "");
	table_add_number(t, stats_get(c->slot, STATS_parked_queued));
	table_add_number(t, stats_get(c->slot, STATS_stalled_s));
	table_add_number(t, stats_get(c->slot, STATS_small_gaps));
	add_text(t, link_text(c->link));
	table_add_number(t, c->sessions);
	table_add_number(t, stats_get(c->slot, STATS_expiry_held_s));
	table_add_number(t, stats_sum(s, c->slot, STATS_BIT(expired)));
	table_add_number(t, stats_get(c->slot, STATS_parked_asleep));
}

#define TEXT_COLUMNS " #workers #connections"

static void add_workers(struct table *t, const struct advice *c)
{
	char text[32];
	if (c->workers_alive >= c->workers)
		SAY(text, "%u", c->workers_alive);
	else
		SAY(text, "%u/%u", c->workers_alive, c->workers);
	add_text(t, text);
	table_add_number(t, c->sessions);
}

static void add_line(struct buf *out, const char *label, const char *text)
{
	if (text[0] == '\0')
		return;
	buf_addf(out, "  %s: ", label);
	table_add_visible(out, bytes_str(text));
	buf_add_byte(out, '\n');
}

/* The same for people, if there is anything to say. */
static void add_note(struct buf *out, const struct advice *c, uint64_t now_s)
{
	char label[64];
	const uint64_t n_waiting = stats_get(c->slot, STATS_group_waiting);
	const uint64_t n_queued = stats_get(c->slot, STATS_parked_queued);
	const uint64_t n_asleep = stats_get(c->slot, STATS_parked_asleep);
	const uint64_t n_missing = stats_get(c->slot, STATS_small_gaps);
	const uint64_t held_s = stats_get(c->slot, STATS_expiry_held_s);
	if (c->next[0] == '\0' && c->state != CONSUMER_STANDBY &&
		n_waiting + n_queued + n_asleep + n_missing + held_s == 0 &&
		c->slot->groups[0] == '\0' && c->error_at_s + RECENT_S < now_s)
		return;
	buf_addf(out, "\n%s: %s since %s\n", c->slot->name, stats_state_name(c->state),
		clock_text(stats_get(c->slot, STATS_state_since_s)).s);
	add_line(out, "reason", c->reason);
	if (held_s != 0)
		buf_addf(out,
			"  retention: the expiry of keys has been held for %" PRIu64
			" s, because copies may wait in the queue\n",
			held_s);
	if (c->state != CONSUMER_CONSUMING && stats_get(c->slot, STATS_late_s) >= LATE_S)
		buf_addf(out, "  late: a parked message has been due for %" PRIu64 " s\n",
			stats_get(c->slot, STATS_late_s));
	if (n_waiting != 0)
		buf_addf(out, "  messages that wait for their groups: about %" PRIu64 "\n",
			n_waiting);
	else if (n_queued != 0)
		buf_addf(out, "  messages that are queued in the database: about %" PRIu64 "\n",
			n_queued);
	if (n_asleep != 0)
		buf_addf(out, "  messages that wait for a wake: about %" PRIu64 "\n", n_asleep);
	if (n_missing != 0)
		buf_addf(out,
			"  gap: %" PRIu64 " offsets of the stream were not delivered; they are the "
			"broker's own, or messages in compressed sub-entries\n",
			n_missing);
	add_line(out, "groups that wait longest", c->slot->groups);
	SAY(label, "last error, %s", age_text(c->error_at_s, now_s).s);
	if (strcmp(c->failed->error, c->reason) != 0)
		add_line(out, label, c->failed->error);
	add_line(out, "next", c->next);
}

#define PUBLISHER_COLUMNS "publisher state #in_flight #published #failed error"

static const char *advise_publisher(const struct stats_slot *slot)
{
	switch (stats_publisher_state(slot)) {
	case PUBLISHER_WELL:
		break;
	case PUBLISHER_NO_DATABASE:
		return "fix the database, or see what \"inboxd publisher\" waits for in "
		       "pg_stat_activity; the messages stay in the outbox";
	case PUBLISHER_NO_BROKER:
		return "fix the cause; inboxd keeps trying, and the messages stay in the outbox";
	case PUBLISHER_BLOCKED:
		return "end the alarm of the broker; the messages stay in the outbox";
	case PUBLISHER_NO_LEASE:
		return "run inboxctl status beside the other daemons of this database";
	case PUBLISHER_NOT_RUNNING:
		return "if this lasts, read the log";
	}
	if (stats_get(slot, STATS_refused) == 0)
		return "";
	if (strncmp(slot->trouble, "404", 3) == 0)
		return "declare the missing exchange, which the view outbox_view names; the "
		       "messages then follow within five minutes";
	return "see their destinations and errors in the view outbox_view, where attempts > 0; fix "
	       "the cause, or delete them from the table outbox";
}

static void add_publisher(struct table *t, struct buf *notes, const struct stats_slot *slot)
{
	const enum publisher_state state = stats_publisher_state(slot);
	const uint64_t refused = stats_get(slot, STATS_refused);
	const char *next = advise_publisher(slot);
	const char *name = state == PUBLISHER_WELL ? "running"
		: state == PUBLISHER_NOT_RUNNING   ? "not running"
						   : "stalled";
	add_text(t, slot->name);
	add_text(t, name);
	table_add_number(t, stats_get(slot, STATS_in_flight));
	table_add_number(t, stats_get(slot, STATS_published));
	table_add_number(t, stats_get(slot, STATS_publish_failed));
	add_text(t, slot->trouble);
	if (t->is_json) {
		table_add_number(t, refused);
		add_text(t, next);
		table_add_number(t,
			state != PUBLISHER_WELL   ? SEVERITY_ERROR
				: next[0] != '\0' ? SEVERITY_WARNING
						  : SEVERITY_NONE);
	} else if (next[0] != '\0') {
		buf_addf(notes, "\npublisher %s: %s", slot->name, name);
		if (state == PUBLISHER_WELL)
			buf_addf(notes, ", but at least %" PRIu64 " %s refused\n", refused,
				refused == 1 ? "message is" : "messages are");
		else if (state == PUBLISHER_NOT_RUNNING)
			buf_add_byte(notes, '\n');
		else
			buf_addf(notes, " since %s\n",
				clock_text(stats_get(slot, STATS_state_since_s)).s);
		add_line(notes, "next", next);
	}
}

#define DATABASE_COLUMNS                                                                           \
	"database #unserved_brokers next gap gap_since gap_until #lost_messages clock #abandoned " \
	"snapshot"

static void describe_gap(const struct stats_slot *slot, struct buf *out)
{
	if (stats_get(slot, STATS_gap_since_s) == 0)
		return;
	buf_addf(out,
		"commits between %s and %s are lost, with %s%" PRIu64 " acknowledged messages",
		clock_text(stats_get(slot, STATS_gap_since_s)).s,
		clock_text(stats_get(slot, STATS_gap_until_s)).s,
		stats_get(slot, STATS_gap_is_partial) != 0 ? "at least " : "",
		stats_get(slot, STATS_gap_messages));
	if (stats_get(slot, STATS_gap_timeouts) != 0)
		buf_addf(out, "; %" PRIu64 " timeouts were held",
			stats_get(slot, STATS_gap_timeouts));
}

static void add_database_note(struct table *problems, struct buf *notes, const char *name,
	const char *what, const char *next)
{
	if (what[0] == '\0')
		return;
	add_text(problems, name);
	add_text(problems, what);
	add_text(problems, next);
	buf_addf(notes, "\ndatabase %s: ", name);
	table_add_visible(notes, bytes_str(what));
	buf_add_byte(notes, '\n');
	add_line(notes, "next", next);
}

/* The tables are for JSON only.  slot: the janitor's. */
static void add_database(
	struct table *t, struct table *problems, struct buf *notes, const struct stats_slot *slot)
{
	static const char serve[] = "see their broker in the view outbox_view; set `outbox: true`, "
				    "and configure a broker of that name";
	static const char synchronize[] = "synchronize both clocks, by NTP for example";
	AUTO(buf) struct buf gap = {0}, clock = {0};
	const uint64_t unserved = stats_get(slot, STATS_unserved);
	AUTO(free) char *gap_next = stats_gap_next(slot->name);
	describe_gap(slot, &gap);
	if (stats_get(slot, STATS_clock_differs_s) != 0)
		buf_addf(&clock,
			"its clock differs by %" PRIu64
			" s from this host's, or this one has jumped, "
			"so nothing old is deleted",
			stats_get(slot, STATS_clock_differs_s));
	add_text(t, slot->name);
	table_add_number(t, unserved);
	add_text(t,
		gap.size != 0             ? gap_next
			: unserved != 0   ? serve
			: clock.size != 0 ? synchronize
					  : "");
	add_text(t, buf_str(&gap));
	add_text(t, clock_text(stats_get(slot, STATS_gap_since_s)).s);
	add_text(t, clock_text(stats_get(slot, STATS_gap_until_s)).s);
	table_add_number(t, stats_get(slot, STATS_gap_messages));
	add_text(t, buf_str(&clock));
	table_add_number(t, stats_get(slot, STATS_abandoned));
	add_text(t, slot->trouble);
	add_database_note(problems, notes, slot->name,
		stats_get(slot, STATS_abandoned) != 0
			? "parked messages wait for a consumer that no daemon runs"
			: "",
		"see inboxctl doctor");
	add_database_note(problems, notes, slot->name, buf_str(&gap), gap_next);
	add_database_note(problems, notes, slot->name,
		unserved != 0 ? "messages of the outbox have no publisher" : "", serve);
	add_database_note(problems, notes, slot->name, buf_str(&clock), synchronize);
	add_database_note(problems, notes, slot->name, slot->trouble, STATS_SNAPSHOT_NEXT);
}

#define BUILD_COLUMNS "consumer handler build version state"

static void add_build(struct table *t, struct buf *notes, const struct stats_build *b)
{
	static const struct {
		const char *name, *warning, *next;
	} states[] = {
		[BUILD_CURRENT] = {"current", "", ""},
		[BUILD_OUTDATED] = {"outdated",
			"its file or a library has changed, and is not loaded",
			"reload the service; inboxd --check --connect says why a file is refused"},
		[BUILD_ROLLED_BACK] = {"rolled back", "",
			"install a fixed file and reload, or see inboxctl builds"},
		[BUILD_STANDS_IN] = {"fallback",
			"a file of the consumer is refused, so the last accepted build runs",
			"fix the file, and reload the service"},
	};
	const uint32_t state = atomic_load(&b->state) % (sizeof states / sizeof states[0]);
	add_text(t, b->consumer);
	add_text(t, b->handler);
	add_text(t, b->id);
	add_text(t, b->version);
	add_text(t, states[state].name);
	if (t->is_json) {
		add_text(t, states[state].warning);
		add_text(t, b->refusal);
		add_text(t, states[state].next);
	} else if (states[state].warning[0] != '\0') {
		buf_addf(notes, "\n%s: warning: handler %s: %s\n", b->consumer, b->handler,
			states[state].warning);
		add_line(notes, "reason", state == BUILD_STANDS_IN ? b->refusal : "");
		add_line(notes, "next", states[state].next);
	}
}

/* The name "" stands for messages without a route, which are shown only if there were any. */
static void add_routes(struct buf *out, const struct stats *s)
{
	AUTO(table) struct table t = {0};
	table_init(&t, true, "consumer route #processed #duplicates #retried #failed breaker");
	for (const struct stats_route *r = s->route; r < s->route + STATS_ROUTES; r++) {
		const _Atomic uint64_t *n = r->counter;
		const uint64_t failed = n[STATS_failed] + n[STATS_rejected];
		if (!atomic_load(&r->is_taken) || (r->name[0] == '\0' && failed == 0))
			continue;
		add_text(&t, r->consumer);
		add_text(&t, r->name);
		table_add_number(&t, n[STATS_processed] + n[STATS_unkeyed]);
		table_add_number(&t,
			n[STATS_duplicates_redelivered] + n[STATS_duplicates_republished] +
				n[STATS_duplicates_concurrent]);
		table_add_number(&t, n[STATS_retried]);
		table_add_number(&t, failed);
		add_text(&t, stats_breaker_is_open(&r->breaker) ? "open" : "closed");
	}
	buf_add_str(out, ", \"routes\": ");
	table_print(&t, out);
}

static void add_schedules(struct buf *out, const struct stats *s, bool is_json, uint64_t now_s)
{
	AUTO(table) struct table t = {0};
	bool has_any = false;
	table_init(&t, is_json, "schedule publisher next_at state");
	for (const struct stats_schedule *each = s->schedule; each < s->schedule + STATS_SCHEDULES;
		each++) {
		const uint64_t next_s = each->next_s;
		if (!stats_schedule_is_shown(s, each))
			continue;
		add_text(&t, each->name);
		add_text(&t, each->publisher);
		add_text(&t, clock_text(next_s).s);
		add_text(&t,
			next_s == 0                        ? "starting"
				: next_s + LATE_S <= now_s ? "late"
							   : "waiting");
		has_any = true;
	}
	if (is_json || has_any) {
		buf_add_str(out, is_json ? ", \"schedules\": " : "\n");
		table_print(&t, out);
	}
}

static void add_warning(struct table *t, struct buf *notes, const struct stats_slot *slot,
	const char *event, const char *text, uint64_t at_s)
{
	AUTO(free) char *process = xasprintf("%s%s%s", stats_role_name(slot->role),
		slot->name[0] != '\0' ? " " : "", slot->name);
	AUTO(free) char *next = xasprintf("see %s in inboxd-trouble(7)", event);
	add_text(t, process);
	add_text(t, event);
	add_time(t, at_s, 0);
	add_text(t, text);
	add_text(t, next);
	buf_addf(notes, "\n%s: warning: %s at %s\n", process, event, clock_text(at_s).s);
	add_line(notes, "reason", text);
	add_line(notes, "next", next);
}

/* The table is for JSON only.  Consumers and publishers have a state that says if they run. */
static void add_warnings(struct table *t, struct buf *notes, const struct stats *s, uint64_t now_s)
{
	const struct stats_slot *slot;
	table_init(t, true, "process event at reason next");
	for (const struct stats_warning *w = s->warning; w < s->warning + STATS_WARNINGS; w++)
		if ((slot = warning_owner(s, w, now_s)) != NULL)
			add_warning(t, notes, slot, w->event, w->text, w->at_s);
	for (slot = s->slot; slot < s->slot + s->n_slots; slot++)
		if (slot->role >= STATS_JANITOR && slot->error[0] != '\0' && !stats_is_alive(slot))
			add_warning(t, notes, slot, "process_died", slot->error,
				stats_get(slot, STATS_error_at_s));
}

static int by_name(const void *a, const void *b)
{
	return strcmp((*(const struct stats_slot *const *)a)->name,
		(*(const struct stats_slot *const *)b)->name);
}

static int trouble_first(const void *a, const void *b)
{
	const struct advice *x = a, *y = b;
	const int order = (int)y->severity - (int)x->severity;
	return order != 0 ? order : strcmp(x->slot->name, y->slot->name);
}

static size_t find(
	const struct stats *s, enum stats_role role, const struct stats_slot *found[STATS_SLOTS])
{
	size_t n = 0;
	for (size_t i = 0; i < s->n_slots; i++)
		if (atomic_load(&s->slot[i].role) == role)
			found[n++] = &s->slot[i];
	qsort(found, n, sizeof(const struct stats_slot *), by_name);
	return n;
}

void status_add(struct buf *out, const struct stats *s, enum status_form form, uint64_t now_s)
{
	const bool is_json = form != STATUS_TEXT;
	const struct stats_slot *found[STATS_SLOTS];
	AUTO(table) struct table consumers = {0}, publishers = {0}, databases = {0}, builds = {0};
	AUTO(buf) struct buf notes = {0};
	table_init(&consumers, is_json, is_json ? COLUMNS DETAILS : COLUMNS TEXT_COLUMNS);
	size_t n_builds = 0;
	bool has_link[LINK_COUNT] = {false};
	table_init(
		&builds, is_json, is_json ? BUILD_COLUMNS " warning reason next" : BUILD_COLUMNS);
	const size_t n_consumers = find(s, STATS_CONSUMER, found);
	AUTO(free) struct advice *all = xcalloc(n_consumers + 1, sizeof *all);
	for (size_t i = 0; i < n_consumers; i++)
		all[i] = advice_for(s, found[i]);
	if (!is_json)
		qsort(all, n_consumers, sizeof *all, trouble_first);
	for (size_t i = 0; i < n_consumers; i++) {
		const struct advice c = all[i];
		add_consumer(&consumers, s, &c, now_s);
		has_link[c.link % LINK_COUNT] = true;
		if (is_json) {
			add_details(&consumers, s, &c, form);
		} else {
			add_workers(&consumers, &c);
			add_note(&notes, &c, now_s);
		}
		for (const struct stats_build *b = s->build; b < s->build + STATS_BUILDS; b++) {
			if (stats_build_is_of(b, c.slot->name)) {
				add_build(&builds, &notes, b);
				n_builds++;
			}
		}
	}
	table_init(&publishers, is_json,
		is_json ? PUBLISHER_COLUMNS " #refused next #severity" : PUBLISHER_COLUMNS);
	size_t n_publishers = find(s, STATS_PUBLISHER, found);
	for (size_t i = 0; i < n_publishers; i++)
		add_publisher(&publishers, &notes, found[i]);
	AUTO(table) struct table problems = {0};
	table_init(&databases, true, DATABASE_COLUMNS);
	table_init(&problems, true, "database reason next");
	for (size_t i = 0, n = find(s, STATS_JANITOR, found); i < n; i++)
		add_database(&databases, &problems, &notes, found[i]);

	buf_add_str(out, is_json ? "{\"consumers\": " : "");
	table_print(&consumers, out);
	for (enum link_kind link = LINK_PROXY; link < LINK_COUNT && !is_json; link++)
		if (has_link[link])
			buf_addf(out, "\nworkers reach their database %s\n", link_text(link));
	if (is_json || n_publishers != 0) {
		buf_add_str(out, is_json ? ", \"publishers\": " : "\n");
		table_print(&publishers, out);
	}
	if (is_json) {
		buf_add_str(out, ", \"databases\": ");
		table_print(&databases, out);
		buf_add_str(out, ", \"database_problems\": ");
		table_print(&problems, out);
	}
	if (is_json || n_builds != 0) {
		buf_add_str(out, is_json ? ", \"builds\": " : "\n");
		table_print(&builds, out);
	}
	add_schedules(out, s, is_json, now_s);
	AUTO(table) struct table warnings = {0};
	add_warnings(&warnings, &notes, s, now_s);
	if (is_json) {
		buf_add_str(out, ", \"warnings\": ");
		table_print(&warnings, out);
		add_routes(out, s);
	}
	buf_add_str(out, is_json ? "}\n" : buf_str(&notes));
}
