/* SPDX-License-Identifier: MIT */
/* Worlds, waiting, and the database. */
#include "harness.h"

#include "internal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

int64_t now_ms(void)
{
	struct timespec t;
	(void)clock_gettime(CLOCK_MONOTONIC, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

void sleep_ms(double ms)
{
	const int64_t us = (int64_t)(ms * 1000);
	struct timespec t = {.tv_sec = us / 1000000, .tv_nsec = us % 1000000 * 1000};
	while (nanosleep(&t, &t) != 0 && errno == EINTR)
		continue;
}

void sleep_to_see_nothing_happen(double ms)
{
	sleep_ms(ms);
}

void sleep_past_time_limit(double ms)
{
	sleep_ms(ms);
}

void sleep_until_random_moment(double ms)
{
	sleep_ms(ms);
}

void sleep_to_pace_load(double ms)
{
	sleep_ms(ms);
}

double wait_factor(void)
{
	const char *v = getenv("CK_TIMEOUT_MULTIPLIER");
	double f = v != NULL ? strtod(v, NULL) : 1;
	return f >= 1 ? f : 1;
}

const char *environment(const char *name)
{
	const char *v = getenv(name);
	if (v == NULL)
		ck_abort_msg("%s is not set: run this by tests/run.sh", name);
	return v;
}

int how_many(int usually)
{
	const char *n = getenv("INBOXD_TEST_MESSAGES");
	return n != NULL ? atoi(n) : usually;
}

int sized(int quick, int full)
{
	const char *is_quick = getenv("INBOXD_TEST_QUICK");
	return is_quick != NULL && strcmp(is_quick, "1") == 0 ? quick : full;
}

bool is_skipped(const char *test, bool can_be_done, const char *without)
{
	if (!can_be_done) {
		(void)printf("skipped: %.*s: %s\n", (int)strlen(test) - 3, test, without);
		(void)fflush(stdout);
	}
	return !can_be_done;
}

void touch(const char *path)
{
	FILE *f = fopen(path, "w");
	ck_assert_msg(f != NULL, "%s: %s", path, strerror(errno));
	ck_assert_int_eq(fclose(f), 0);
}

const char *built(const char *name)
{
	static char path[4][512];
	static unsigned next;
	char *p = path[next++ % 4];
	(void)snprintf(p, sizeof path[0], "%s/%s", environment("INBOXD_TEST_BUILD"), name);
	return p;
}

/* ---- world ----------------------------------------------------------------------------------- */

PGconn *database_connect(const char *conninfo)
{
	PGconn *db = PQconnectdb(conninfo);
	/* A test may have left the server in recovery. */
	for (int64_t until = now_ms() + 20000; PQstatus(db) != CONNECTION_OK &&
		strstr(PQerrorMessage(db), "the database system is") != NULL && now_ms() < until;) {
		PQfinish(db);
		sleep_ms(20);
		db = PQconnectdb(conninfo);
	}
	if (PQstatus(db) != CONNECTION_OK)
		ck_abort_msg("%s", PQerrorMessage(db));
	return db;
}

static void make_schema(struct world *w)
{
	schema_create(w->db, w->name);
	sql(w, "SET search_path = \"%s\"", w->name);
}

static void make_effect(struct world *w)
{
	sql(w,
		"SET ROLE inboxd; CREATE TABLE effect (key text, size bigint, body bytea, "
		"pid integer, seq bigserial, at timestamptz DEFAULT clock_timestamp()); RESET "
		"ROLE");
}

void world_begin(struct world *w, const char *name)
{
	memset(w, 0, sizeof *w);
	(void)snprintf(w->name, sizeof w->name, "%.40s_%d", name, (int)getpid());
	(void)snprintf(w->dir, sizeof w->dir, "%s/%s", environment("INBOXD_TEST_DIR"), w->name);
	(void)snprintf(w->queue, sizeof w->queue, "%s-main", w->name);
	ck_assert_msg(mkdir(w->dir, 0755) == 0, "%s: %s", w->dir, strerror(errno));
	w->db = database_connect(environment("INBOXD_TEST_ADMIN_CONNINFO"));
	make_schema(w);
	broker_open(w);
	queue_declare(w, w->queue, NULL);
	config_main(w, "%s", "");
	make_effect(w);
}

void world_end(struct world *w)
{
	daemons_end_all();
	broker_close(w);
	PQfinish(w->db);
	char command[300];
	(void)snprintf(command, sizeof command, "rm -rf '%s'", w->dir);
	ck_assert_int_eq(system(command), 0); // NOLINT: the path is ours
}

/* ---- database -------------------------------------------------------------------------------- */

PRINTF(2, 0)
static const char *query(struct world *w, const char *fmt, va_list args)
{
	static char value[4][512];
	static unsigned next;
	char *text = NULL;
	if (vasprintf(&text, fmt, args) < 0)
		abort();
	PGresult *r = PQexec(w->db, text);
	ExecStatusType status = PQresultStatus(r);
	if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK)
		ck_abort_msg("%s: %s", text, PQresultErrorMessage(r));
	free(text);
	char *v = value[next++ % 4];
	(void)snprintf(v, sizeof value[0], "%s",
		PQntuples(r) > 0 && PQnfields(r) > 0 ? PQgetvalue(r, 0, 0) : "");
	PQclear(r);
	return v;
}

const char *sql_text(struct world *w, const char *fmt, ...)
{
	va_list args;
	va_start(args, fmt);
	const char *v = query(w, fmt, args);
	va_end(args);
	return v;
}

int64_t sql_int(struct world *w, const char *fmt, ...)
{
	va_list args;
	va_start(args, fmt);
	const char *v = query(w, fmt, args);
	va_end(args);
	return strtoll(v, NULL, 10);
}

void sql(struct world *w, const char *fmt, ...)
{
	va_list args;
	va_start(args, fmt);
	(void)query(w, fmt, args);
	va_end(args);
}

void all_once(struct world *w, int n)
{
	WAIT_FOR(effect_keys(w) == n && inbox_rows(w) >= n && is_settled(w->queue), 90);
	ck_assert_int_eq(effects(w), n);
	ck_assert_int_eq(inbox_rows(w), n);
	ck_assert_int_eq(parked(w, NULL), 0);
}

void nobody_was_blamed(struct world *w, const struct daemon *d)
{
	ck_assert_int_eq(parked(w, NULL), 0);
	ck_assert_int_eq(log_lines(d, "event=parked"), 0);
	ck_assert_int_eq(log_lines(d, "over its time limit"), 0);
}

int64_t effects(struct world *w)
{
	return sql_int(w, "SELECT count(*) FROM effect");
}

int64_t effect_keys(struct world *w)
{
	return sql_int(w, "SELECT count(DISTINCT key) FROM effect");
}

int64_t inbox_rows(struct world *w)
{
	return sql_int(w, "SELECT count(*) FROM inbox");
}

void make_due(struct world *w, const char *condition)
{
	sql(w,
		"UPDATE parked SET next_at = clock_timestamp() WHERE id IN "
		"(SELECT id FROM parked WHERE %s FOR UPDATE SKIP LOCKED)",
		condition);
}

int64_t parked(struct world *w, const char *reason)
{
	if (reason == NULL)
		return sql_int(w, "SELECT count(*) FROM parked");
	return sql_int(w, "SELECT count(*) FROM parked WHERE reason = '%s'", reason);
}

const char *parked_states(struct world *w)
{
	return sql_text(
		w, "SELECT string_agg(concat_ws(' ', key, state), ', ' ORDER BY id) FROM parked_view");
}

void wait_for_parked_states(struct world *w, const char *states)
{
	int64_t until = now_ms() + (int64_t)(60000 * wait_factor());
	while (strcmp(parked_states(w), states) != 0 && now_ms() < until)
		sleep_ms(20);
	ck_assert_msg(now_ms() < until, "parked: \"%s\", not \"%s\"", parked_states(w), states);
}

void publish_text(struct world *w, const char *id, const char *body)
{
	publish(w, w->queue, &(struct msg){.id = id, .body = body});
	publish_confirm(w);
}

bool has_outcomes(struct world *w, const char *outcome, int n)
{
	char line[80];
	(void)snprintf(line, sizeof line, "outcome=\"%s\"} %d\n", outcome, n);
	return inboxctl(w, "inboxd", ARGS("metrics")) == 0 && strstr(said, line) != NULL;
}

const char *effects_in_order(struct world *w)
{
	return sql_text(w, "SELECT string_agg(key, ' ' ORDER BY seq) FROM effect");
}

void inboxctl_ok(struct world *w, const char *const arguments[])
{
	int code = inboxctl(w, "inboxd", arguments);
	ck_assert_msg(code == 0, "%.2000s", said);
}
