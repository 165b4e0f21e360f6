/* SPDX-License-Identifier: MIT */
/* The grid for chains of daemons, calls, order, streams and scheduling.  Messages are numbered, and
 * the effects must be these numbers, each once. */
#include "endpoint.h"
#include "field.h"
#include "points.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdio.h>

#define COMMON \
	"    crash_limit: 1000\n    retry: {immediate: 100}\n    breaker: {failures: 1000000}\n"
#define TRANSACTION "batch-read", "claimed", "handled", "commit-sent", "committed", "before-ack"
#define WAITING \
	"park-sent", "parked", "own-commit-sent", "due-taken", "handled", "commit-sent", "committed"
#define PUBLISHING "outbox-taken", "publish-sent", "publish-answered"

static struct field f;
static int published;

struct pattern {
	const char *name;
	const char *const *points;
	int messages; /* in all, at least; each cell has six or more */
	bool has_publisher;
	bool is_debounced; /* Only the last message of each body must have an effect. */
	const char *bodies[3], *acts[3]; /* in turn */
};

static void publish_cell(const struct pattern *p, int n)
{
	for (int i = 0; i < n; i++) {
		AUTO(free) char *id = xasprintf("%d", published++);
		publish(&f.w, f.w.queue,
			&(struct msg){.id = id, .body = p->bodies[i % 3], .act = p->acts[i % 3]});
	}
	publish_confirm(&f.w);
}

/* Leases end early, when nothing has happened for a while.  Always true. */
static bool hurry(void)
{
	static int64_t seen, since;
	int64_t now = now_ms(), sum = published + effects(&f.w);
	if (sum == seen && now < since + (int64_t)(1500 * wait_factor()))
		return true;
	if (sum == seen) {
		sql(&f.w, "UPDATE in_progress SET until = now() WHERE until < now() + '32 s'");
		sql(&f.w, "UPDATE due_batch SET until = now()");
		field_let_time_pass(&f);
	}
	seen = sum;
	since = now;
	return true;
}

static bool is_finished(const struct pattern *p)
{
	int64_t keys =
		p->is_debounced ? sql_int(&f.w, "SELECT count(*) FROM inbox") : effect_keys(&f.w);
	return keys == published &&
		sql_int(&f.w,
			"SELECT count(*) FROM (SELECT FROM parked UNION ALL SELECT FROM outbox "
			"UNION ALL SELECT FROM in_progress) x") == 0;
}

static void run_cell(const struct pattern *p, const char *point, enum fault_action action, int n)
{
	standing_arm(&f.standing, point);
	publish_cell(p, n);
	WAIT_FOR(hurry() && standing_wait(&f.standing, 0.1), 60);
	WAIT_FOR(field_act(&f, &f.d[0], action) != 0, 30);
	standing_release(&f.standing);
	field_revive(&f);
	WAIT_FOR(hurry() && is_finished(p), 90);
	ck_assert_msg(effects(&f.w) == effect_keys(&f.w), "%s at %s: doubled",
		fault_action_names[action], point);
	if (p->is_debounced)
		ck_assert_int_eq(sql_int(&f.w, "SELECT count(*) FROM effect WHERE key::int >= %d",
					 published - 3),
			3);
	field_renew(&f, &f.d[0]);
}

static void run_grid(const struct pattern *p)
{
	size_t n_points = 0, cells = 0, step = fault_stride() | 1; /* odd, to come to all faults */
	while (p->points[n_points] != NULL)
		n_points++;
	size_t all = n_points * FAULT_ACTIONS;
	f.n_daemons = 1;
	daemon_start_main(&f.w, &f.d[0]);
	for (size_t i = fault_turn() % step; i < all; i += step) {
		enum fault_action action = (enum fault_action)(i % FAULT_ACTIONS);
		int share = (p->messages - published) / (int)((all - i + step - 1) / step);
		if (action == KILL_PUBLISHER && !p->has_publisher)
			continue;
		run_cell(p, p->points[i / FAULT_ACTIONS], action, share > 6 ? share : 6);
		cells++;
	}
	(void)printf("faults: %s, %zu cells; published %d, effects %d\n", p->name, cells, published,
		(int)effects(&f.w));
	(void)fflush(stdout);
}

static void configure_effect(const char *more)
{
	config_main(&f.w, COMMON "%s", more);
}

static void assert_in_order(const char *which)
{
	ck_assert_int_eq(
		sql_int(&f.w,
			"SELECT count(*) FROM (SELECT key::int - lag(key::int) OVER (PARTITION BY "
			"body ORDER BY seq) AS step FROM effect WHERE %s) x WHERE step < 0",
			which),
		0);
}

/* The first daemon publishes to a second one, which has the effects. */
static void run_chain(const char *options, const struct pattern *p)
{
	static struct daemon b;
	config_write(&f.w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: sql\n    workers: 2\n" COMMON "%s", f.w.queue,
		options);
	config_write(&f.w, "second", "",
		"  b:\n    queue: %s\n    handler: effect\n" COMMON
		"    options: {table: %s.effect}\n",
		f.dead, f.w.name);
	AUTO(free) char *map = xstrdup(environment("INBOXD_FAULT_MAP"));
	(void)unsetenv(
		"INBOXD_FAULT_MAP"); /* it stands nowhere, but its connections are cut, too */
	daemon_start(&f.w, "second", &b);
	(void)setenv("INBOXD_FAULT_MAP", map, 1);
	run_grid(p);
	WAIT_FOR(is_settled(f.w.queue) && is_finished(p) && is_settled(f.dead), 60);
	ck_assert_int_eq(effects(&f.w), published);
}

START_TEST(a_chain_of_two_daemons_has_one_effect_for_each_message_under_all_faults)
{
	field_begin(&f, "gridchain", 0, "");
	AUTO(free) char *options = xasprintf(
		"    options: {statement: SELECT, publish: {exchange: '', routing_key: %s}}\n",
		f.dead);
	run_chain(options,
		&(struct pattern){.name = "chain",
			.messages = 10000 / (int)fault_stride(),
			.has_publisher = true,
			.points = ARGS(TRANSACTION, PUBLISHING)});
	field_end(&f);
}
END_TEST

START_TEST(a_moved_timeout_is_sent_once_under_all_faults)
{
	enum { TIMEOUTS = 1000 };
	field_begin(&f, "gridtimeouts", 0, "");
	sql(&f.w,
		"SELECT set_timeout(n::text, '1 day', '', '%s', 'old') FROM generate_series(0, %d) "
		"n",
		f.dead, TIMEOUTS - 1);
	AUTO(free) char *options = xasprintf(
		"    outbox: true\n    options:\n      parameters: ['property:message_id']\n"
		"      statement: SELECT %s.set_timeout($1, '0', '', '%s', 'new')\n"
		"        WHERE %s.cancel_timeout($1)\n",
		f.w.name, f.dead, f.w.name);
	run_chain(options,
		&(struct pattern){.name = "timeouts",
			.has_publisher = true,
			.points = ARGS("commit-sent", "committed", PUBLISHING)});
	ck_assert_int_eq(
		sql_int(&f.w, "SELECT count(*) FROM effect WHERE body = 'new'"), published);
	ck_assert_int_eq(sql_int(&f.w, "SELECT count(*) FROM timeout_view"), TIMEOUTS - published);
	field_end(&f);
}
END_TEST

START_TEST(no_fault_loses_a_message_of_a_group_or_its_record_in_the_history)
{
	field_begin(&f, "gridgroups", 0, "");
	configure_effect(
		"    workers: 2\n    group: {by: body, concurrency: 1}\n    history: {keep: 1d}\n");
	run_grid(&(struct pattern){.name = "groups",
		.bodies = {"a", "a", "b"},
		.acts = {"retry:1"},
		.points = ARGS(WAITING)});
	ck_assert_int_eq(sql_int(&f.w, "SELECT count(*) FROM history"), published);
	ck_assert_int_eq(sql_int(&f.w, "SELECT count(DISTINCT key) FROM history"), published);
	field_end(&f);
}
END_TEST

START_TEST(no_fault_loses_the_last_of_debounced_messages)
{
	field_begin(&f, "griddebounce", 0, "");
	configure_effect(
		"    workers: 2\n    order: {entity: body}\n    debounce: {quiet: 200ms}\n");
	run_grid(&(struct pattern){.name = "debounce",
		.is_debounced = true,
		.bodies = {"a", "b", "c"},
		.points = ARGS(WAITING)});
	ck_assert_int_lt(effects(&f.w), published);
	assert_in_order("true");
	field_end(&f);
}
END_TEST

START_TEST(a_fault_between_any_two_steps_of_a_call_leaves_one_effect)
{
	field_begin(&f, "gridcalls", 0, "");
	endpoint_start(&f.w, NULL);
	config_write(&f.w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: http\n" COMMON
		"    options: {url: '${ENDPOINT}/', reconcile: '${ENDPOINT}/o/{key}'}\n",
		f.w.queue);
	run_grid(&(struct pattern){.name = "calls",
		.bodies = {"work", "lose", "status:500 drop work"},
		.points = ARGS("performed", "leased", "before-lease", "reconciled",
			"before-lease-ended", "lease-ended", "commit-sent")});
	field_end(&f);
}
END_TEST

START_TEST(no_fault_changes_the_order_of_an_entity)
{
	field_begin(&f, "gridorder", 0, "");
	configure_effect("    workers: 2\n    order: {entity: body}\n");
	run_grid(&(struct pattern){.name = "order",
		.bodies = {"a", "a", "b"},
		.acts = {"retry:1"},
		.points = ARGS(TRANSACTION, "park-sent", "due-taken")});
	assert_in_order("true");
	field_end(&f);
}
END_TEST

START_TEST(no_fault_leaves_a_gap_or_a_repeat_in_a_stream)
{
	field_begin(&f, "gridstream", 0, "");
	queue_delete(&f.w, f.w.queue);
	configure_effect("    topology: {type: stream}\n    dedup: none\n");
	run_grid(&(struct pattern){.name = "stream",
		.bodies = {"a", "retried", "a"},
		.acts = {NULL, "retry:1"},
		.points = ARGS(TRANSACTION, "park-sent", "parked")});
	assert_in_order("body = 'a'");
	field_end(&f);
}
END_TEST

UNIT_SUITE_TIMEOUT(900, "faults/patterns",
	SLOW(a_chain_of_two_daemons_has_one_effect_for_each_message_under_all_faults),
	SLOW(a_moved_timeout_is_sent_once_under_all_faults),
	SLOW(no_fault_loses_a_message_of_a_group_or_its_record_in_the_history),
	SLOW(no_fault_loses_the_last_of_debounced_messages),
	SLOW(a_fault_between_any_two_steps_of_a_call_leaves_one_effect),
	SLOW(no_fault_changes_the_order_of_an_entity),
	SLOW(no_fault_leaves_a_gap_or_a_repeat_in_a_stream))
