/* SPDX-License-Identifier: MIT */
/* The grid for the answer "wait", a deadline, and a final failure.  Each cell plays one scene, so
 * whoever stands at a point is making the transition of that scene. */
#include "field.h"
#include "points.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static constexpr size_t MOST_POINTS = 8;
static constexpr int HIT_S = 30;
static constexpr int QUIET_S = 60;

static const enum fault_action actions[] = {
	KILL_WORKER, KILL_CONSUMER, KILL_SUPERVISOR, CUT_DATABASE, CUT_BROKER};

static struct field f;
static char replies[96]; /* the name of their queue */

/* The messages of a cell have its key as their entity, and it names the thing that they need. */
static const char schema[] =
	"CREATE TABLE thing (key text); CREATE TABLE notice (key text, reason text); "
	"CREATE FUNCTION need(k text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN "
	"IF NOT EXISTS (SELECT FROM thing WHERE key = k) THEN RAISE foreign_key_violation; END IF; "
	"END $$; GRANT ALL ON thing, notice TO inboxd";

static void send_request(const char *key, const char *entity, const char *body, int64_t deadline)
{
	amqp_table_entry_t headers[] = {entry_text("entity", entity), entry_int("until", deadline)};
	const amqp_basic_properties_t properties = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_CORRELATION_ID_FLAG |
			AMQP_BASIC_REPLY_TO_FLAG | AMQP_BASIC_HEADERS_FLAG,
		.message_id = amqp_cstring_bytes(key),
		.correlation_id = amqp_cstring_bytes(key),
		.reply_to = amqp_cstring_bytes(replies),
		.headers = {.num_entries = deadline != 0 ? 2 : 1, .entries = headers},
	};
	publish(&f.w, f.w.queue, &(struct msg){.body = body, .properties = &properties});
	publish_confirm(&f.w);
}

/* The leases of dead processes end early.  The timer of a wait does not, or it would hide a lost
 * wake. */
static bool is_quiet_but(int n_waiting)
{
	make_due(&f.w,
		"state = 'waiting' AND next_at - now() BETWEEN '15 s' AND '10 min' AND "
		"changed_at < now() - interval '3 s'");
	sql(&f.w, "UPDATE outbox SET next_at = now() WHERE next_at > now()");
	sql(&f.w, "DELETE FROM outbox_lease");
	const struct queue_state s = queue_state(f.w.queue);
	return s.ready == 0 && s.unacked == 0 &&
		sql_int(&f.w,
			"SELECT (SELECT count(*) FROM parked WHERE state = 'waiting') + "
			"(SELECT count(*) FROM outbox)") == n_waiting;
}

/* ---- scenes ---------------------------------------------------------------------- */

static void send_waiting(const char *key)
{
	AUTO(free) char *body = xasprintf("exec=SELECT_need($1)|%s", key);
	send_request(key, key, body, 0);
}

/* Returns when the message has had its early second look, and sets its timer to an hour. */
static void put_to_sleep(const char *key)
{
	WAIT_FOR(is_quiet_but(1) &&
			sql_int(&f.w,
				"WITH u AS (UPDATE parked SET next_at = now() + '1 hour' "
				"WHERE id IN (SELECT id FROM parked_view WHERE key = '%s' AND "
				"waits_for = 'wake') AND next_at - now() BETWEEN '3 s' AND '15 s' "
				"RETURNING id) SELECT count(*) FROM u",
				key) == 1,
		QUIET_S);
}

static void send_sleeping(const char *key)
{
	send_waiting(key);
	put_to_sleep(key);
}

static void wake_by_name(const char *key)
{
	sql(&f.w, "INSERT INTO thing VALUES ('%s'); SELECT wake('thing %s')", key, key);
}

static void wake_when_asleep(const char *key)
{
	put_to_sleep(key);
	wake_by_name(key);
}

static void wake_by_entity(const char *key)
{
	AUTO(free) char *giver = xasprintf("giver-%s", key);
	AUTO(free) char *body = xasprintf("exec=INSERT_INTO_thing_VALUES_($1)|%s", key);
	send_request(giver, key, body, 0);
}

static void send_expired(const char *key)
{
	send_request(key, key, "done", time(nullptr) - 60);
}

static void send_expiring(const char *key)
{
	send_request(key, key, "wait", time(nullptr) + 3);
}

static void send_rejected(const char *key)
{
	send_request(key, key, "reject", 0);
}

static void send_crashing(const char *key)
{
	send_request(key, key, "crash", 0);
}

static const struct scene {
	const char *name;
	void (*prepare)(const char *key); /* comes before the point is armed */
	void (*begin)(const char *key);   /* brings a process to the point */
	void (*go_on)(const char *key);   /* comes after the fault */
	void (*send_copy)(const char *key);
	const char *outcome, *error;
	struct fault_at points[MOST_POINTS];
} scenes[] = {
	{"parking", nullptr, send_waiting, wake_when_asleep, send_waiting, "key effect done", "",
		{{.point = "handled"}, {.point = "before-park"}, {.point = "park-sent"},
			{.point = "parked"}, {.point = "before-ack"}}},
	{"entity", send_sleeping, wake_by_entity, nullptr, send_waiting, "key effect done", "",
		{{.point = "commit-sent"}, {.point = "committed"}, {.point = "before-outcomes"},
			{.point = "due-taken"}, {.point = "retried"}}},
	{"name", send_sleeping, wake_by_name, nullptr, send_waiting, "key effect done", "",
		{{.point = "before-due-taken"}, {.point = "due-taken"}, {.point = "before-retry"},
			{.point = "commit-sent"}, {.point = "retried"}}},
	{"expired", nullptr, send_expired, nullptr, send_expired, "key expired", "expired",
		{{.point = "claimed"}, {.point = "commit-sent"}, {.point = "committed"},
			{.point = "before-ack"}}},
	{"expiring", nullptr, send_expiring, nullptr, send_expiring, "key expired", "expired",
		{{.point = "committed"}, {.point = "commit-sent"}}},
	{"rejection", nullptr, send_rejected, nullptr, send_rejected, "key discarded notice",
		"rejected",
		{{.point = "before-park"}, {.point = "failure-ended"}, {.point = "parked"},
			{.point = "before-ack"}, {.point = "publish-sent"}}},
	{"crashes", nullptr, send_crashing, nullptr, send_crashing, "key discarded notice",
		"failed",
		{{.point = "crash-formed"}, {.point = "failure-ended"}, {.point = "crash-counted"},
			{.point = "publish-sent"}}},
};

static constexpr size_t N_SCENES = sizeof scenes / sizeof scenes[0];
static constexpr size_t N_ACTIONS = sizeof actions / sizeof actions[0];

/* ---- judging --------------------------------------------------------------------- */

/* Has a word for each row of the inbox, the effects, the history, parked and on_failure. */
static const char *outcome_of(const char *key)
{
	return sql_text(&f.w,
		"SELECT concat_ws(' ', (SELECT 'key' FROM inbox_view WHERE key = k), "
		"(SELECT string_agg('effect', ' ') FROM effect WHERE key = k), "
		"(SELECT string_agg(outcome, ' ') FROM history_view WHERE key = k), "
		"(SELECT string_agg(state, ' ') FROM parked_view WHERE key = k), "
		"(SELECT string_agg('notice', ' ') FROM notice WHERE key = k)) "
		"FROM (VALUES ('%s')) v (k)",
		key);
}

/* At each moment, the message has not begun, is still to run, or has its whole outcome. */
static void expect_all_or_nothing(const struct scene *scene, const char *key)
{
	const char *outcome = outcome_of(key);
	ck_assert_msg(outcome[0] == '\0' || strcmp(outcome, "delayed") == 0 ||
			strcmp(outcome, "waiting") == 0 || strcmp(outcome, scene->outcome) == 0,
		"%s is '%s' midway", key, outcome);
}

static bool has_text(amqp_bytes_t b, const char *text)
{
	return b.len == strlen(text) && (b.len == 0 || memcmp(b.bytes, text, b.len) == 0);
}

/* A reply may be repeated, but no other one may come. */
static void expect_end(const struct scene *scene, const char *key)
{
	WAIT_FOR(is_quiet_but(0), QUIET_S);
	ck_assert_msg(
		strcmp(outcome_of(key), scene->outcome) == 0, "%s is '%s'", key, outcome_of(key));
	size_t n = 0;
	while (queue_state(replies).ready > 0) {
		amqp_message_t m = message_get(&f.w, replies);
		if (has_text(m.properties.correlation_id, key)) {
			const amqp_field_value_t *error = message_header(&m, "inboxd-error");
			is_text(error != nullptr ? error->value.bytes : amqp_cstring_bytes(""),
				scene->error);
			n++;
		}
		amqp_destroy_message(&m);
	}
	ck_assert_msg(n > 0, "%s gets no reply", key);
}

static void run_cell(const struct scene *scene, const char *point, enum fault_action action)
{
	AUTO(free) char *key =
		xasprintf("%s: %s at %s", scene->name, fault_action_names[action], point);
	if (scene->prepare != nullptr)
		scene->prepare(key);
	standing_arm(&f.standing, point);
	scene->begin(key);
	ck_assert_msg(standing_wait(&f.standing, HIT_S), "%s: no process gets there", key);
	expect_all_or_nothing(scene, key);
	WAIT_FOR(field_act(&f, &f.d[0], action) != 0, HIT_S);
	standing_release(&f.standing);
	expect_all_or_nothing(scene, key);
	field_revive(&f);
	if (scene->go_on != nullptr)
		scene->go_on(key);
	expect_end(scene, key);
	scene->send_copy(key);
	expect_end(scene, key);
	field_renew(&f, &f.d[0]);
}

static void begin_field(void)
{
	field_begin(&f, "gridends", 0, "");
	(void)snprintf(replies, sizeof replies, "%s-replies", f.w.name);
	queue_declare(&f.w, replies, nullptr);
	sql(&f.w, "%s; ALTER ROLE inboxd SET search_path = %s", schema, f.w.name);
	config_write(&f.w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: scripted\n    workers: 1\n"
		"    order: {entity: 'header:entity'}\n    history: {keep: 1d}\n"
		"    retry: {immediate: 100, sqlstates: {'23503': wait}}\n    wait: {name: 'thing "
		"{message_id}'}\n"
		"    not_after: 'header:until'\n    reply: true\n    reply_errors: true\n"
		"    on_failure: {statement: 'INSERT INTO notice VALUES ($1, $2)', "
		"parameters: [message_id, reason]}\n",
		f.w.queue);
	f.n_daemons = 1;
	daemon_start_main(&f.w, &f.d[0]);
}

/* Runs the cells of the scenes whose names are among these words. */
static void run_grid(const char *names)
{
	const char *only = getenv("INBOXD_FAULT_POINT");
	size_t cell = fault_turn(), tested = 0;
	begin_field();
	for (const struct scene *s = scenes; s < scenes + N_SCENES; s++)
		for (const struct fault_at *at = s->points; at->point != nullptr; at++)
			for (size_t i = 0; i < N_ACTIONS; i++) {
				if (strstr(names, s->name) == nullptr ||
					cell++ % fault_stride() != 0 ||
					(only != nullptr && strstr(at->point, only) == nullptr))
					continue;
				run_cell(s, at->point, actions[i]);
				tested++;
			}
	(void)printf("faults: %s, %zu cells\n", names, tested);
	(void)fflush(stdout);
	field_end(&f);
}

START_TEST(no_fault_loses_a_waiting_message_or_its_wake)
{
	run_grid("parking entity name");
}
END_TEST

START_TEST(no_fault_runs_an_expired_message_or_loses_its_reply)
{
	run_grid("expired expiring");
}
END_TEST

START_TEST(no_fault_parts_a_failure_from_on_failure_and_its_reply)
{
	run_grid("rejection crashes");
}
END_TEST

UNIT_SUITE_TIMEOUT(900, "faults/endings", SLOW(no_fault_loses_a_waiting_message_or_its_wake),
	SLOW(no_fault_runs_an_expired_message_or_loses_its_reply),
	SLOW(no_fault_parts_a_failure_from_on_failure_and_its_reply))
