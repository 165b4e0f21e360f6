/* SPDX-License-Identifier: MIT */
/* Reads the worker's statements on their way to PostgreSQL, and lets one of them fail.
 *
 * A fault changes the type of one message.  An Execute that arrives as a Describe is malformed, so
 * the server itself aborts the transaction.  Any message that arrives as a Terminate ends the
 * session, before the answers to its round trip are sent. */
#include "pooler.h"
#include "proxy.h"
#include "runner.h"

#include <pthread.h>
#include <stdio.h>

enum { MOST_SESSIONS = 256, MOST_NAMES = 1024, MOST_PLANS = 8, HEAD = 5 };

enum fault { FAULT_NONE, FAULT_FAIL, FAULT_CUT, FAULT_LOSE };

struct plan {
	enum fault fault;
	char text[128]; /* The fault hits the next statement that contains this text. */
	char sqlstate[6];
	bool peeks;
	char meanwhile[256]; /* The other session runs this before that statement's round trip. */
};

struct session {
	struct buf message;      /* Holds the message that is being read. */
	char *texts[MOST_NAMES]; /* Has the unnamed statement, and inboxd_N at N + 1. */
	const char *bound;
	bool is_in_round_trip, must_end;
	char sqlstate[6];
};

static struct proxy *proxy;
static struct pooler pooler; /* stands behind the proxy, if one is under test */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct session sessions[MOST_SESSIONS];
static struct {
	bool is_on;
	struct plan plans[MOST_PLANS];
	size_t n_plans, next_plan;
	size_t countdown;
	char fault[200];
} watch;
static struct buf executed; /* Holds the texts of the last command, each with a NUL. */

/* A quick sweep disturbs each round trip and each COMMIT, and a full one each statement. */
static enum fault count_down(const struct session *s)
{
	const bool is_commit = strcmp(s->bound, "COMMIT") == 0, is_full = sized(false, true);
	const bool may[] = {[FAULT_FAIL] = !s->is_in_round_trip || is_commit || is_full,
		[FAULT_CUT] = is_full,
		[FAULT_LOSE] = is_commit};
	for (enum fault f = FAULT_FAIL; f <= FAULT_LOSE; f++)
		if (may[f] && watch.countdown != 0 && --watch.countdown == 0)
			return f;
	return FAULT_NONE;
}

/* A text that ends with $ must stand at the end. */
static bool contains(const char *statement, const char *text)
{
	AUTO(free) char *ended = xasprintf("%s$", statement);
	return strstr(ended, text) != NULL;
}

/* Returns the type with which an Execute goes on. */
static uint8_t execute(struct session *s)
{
	static const char *const names[] = {
		[FAULT_FAIL] = "fail", [FAULT_CUT] = "cut", [FAULT_LOSE] = "lose"};
	const struct plan *plan = &watch.plans[watch.next_plan];
	enum fault fault = count_down(s);
	buf_add(&executed, s->bound, strlen(s->bound) + 1);
	if (watch.next_plan < watch.n_plans && contains(s->bound, plan->text)) {
		if (plan->meanwhile[0] != '\0')
			tables_run_other(plan->meanwhile);
		if (plan->peeks)
			worker_peek();
		fault = plan->fault;
		watch.next_plan++;
		if (fault == FAULT_FAIL)
			memcpy(s->sqlstate, plan->sqlstate, sizeof s->sqlstate);
	}
	if (fault != FAULT_NONE)
		(void)snprintf(watch.fault, sizeof watch.fault, "%s %s", names[fault], s->bound);
	s->must_end |= fault == FAULT_LOSE;
	return fault == FAULT_FAIL ? 'D' : fault == FAULT_CUT ? 'X' : 'E';
}

static char **text_of(struct session *s, const char *name)
{
	const size_t number = strtoul(name + strcspn(name, "0123456789"), NULL, 10);
	return &s->texts[name[0] != '\0' ? 1 + number % (MOST_NAMES - 1) : 0];
}

/* Parse has the name and then the text, and Bind the portal and then the name. */
static void end_message(struct session *s)
{
	const char *first = buf_str(&s->message) + HEAD;
	const uint8_t type = s->message.data[0];
	if (type == 'P') {
		free(*text_of(s, first));
		*text_of(s, first) = xstrdup(strchr(first, '\0') + 1);
	}
	if (type == 'P' || type == 'B')
		s->bound = type == 'B' ? *text_of(s, strchr(first, '\0') + 1) : NULL;
	if (type == 'E' || type == 'S')
		s->is_in_round_trip = type == 'E';
	buf_clear(&s->message);
}

static void read_requests(struct session *s, uint8_t *data, size_t size)
{
	if (size > 8 && memcmp(data + 4, "\0\3\0\0user", 8) == 0) { /* A session begins. */
		buf_clear(&s->message);
		s->must_end = s->is_in_round_trip = false;
		return;
	}
	for (uint8_t *at = data; at < data + size; at++) {
		buf_add_byte(&s->message, *at);
		/* A pooler would drop what comes in front of a Terminate, so it gets the rest. */
		if (s->message.size == 1 && s->must_end && !pooler_is_under_test())
			*at = 'X';
		else if (s->message.size == 1 && *at == 'E' && watch.is_on && s->bound != NULL)
			*at = execute(s);
		struct reader r = reader_of(bytes_of(s->message.data + 1, s->message.size - 1));
		if (s->message.size >= HEAD && reader_u32(&r) == s->message.size - 1)
			end_message(s);
	}
}

static bool filter(int client, enum proxy_way way, uint8_t *data, size_t size)
{
	struct session *s = &sessions[client % MOST_SESSIONS];
	uint8_t *code = way == PROXY_TO_CLIENT ? memmem(data, size, "C08P01", 7) : NULL;
	(void)pthread_mutex_lock(&lock);
	if (way == PROXY_TO_SERVER) {
		read_requests(s, data, size);
	} else if (code != NULL) {
		memcpy(code + 1, s->sqlstate[0] != '\0' ? s->sqlstate : "53100", 6);
		s->sqlstate[0] = '\0';
	}
	(void)pthread_mutex_unlock(&lock);
	return way == PROXY_TO_SERVER || !s->must_end;
}

/* Sessions get new settings of the role only in a new pool.  A pooler drops those of a conninfo. */
void statements_renew_pool(void)
{
	enum { POOL_SIZE = 3 };
	if (!pooler_is_under_test())
		return;
	pooler_stop(&pooler);
	(void)tables_ask("ALTER ROLE inboxd SET search_path = scratch, script");
	pooler_start_under_test(&pooler, environment("INBOXD_TEST_DIR"), POOL_SIZE);
}

uint16_t statements_port(void)
{
	if (pooler.port == 0)
		statements_renew_pool();
	if (proxy == NULL) {
		const long port = pooler_is_under_test()
			? pooler.port
			: strtol(environment("INBOXD_TEST_PGPORT"), NULL, 10);
		proxy = proxy_start(PROXY_BYTES, (uint16_t)port);
		proxy_filter(proxy, filter);
	}
	return proxy_port(proxy);
}

int statements_sessions(void)
{
	return proxy_open(proxy);
}

void statements_reset(void)
{
	memset(&watch, 0, sizeof watch);
}

void statements_end(void)
{
	pooler_stop(&pooler);
	proxy_stop(proxy);
}

void statements_refuse(bool is_on)
{
	proxy_refuse(proxy, is_on);
}

void statements_watch(bool is_on)
{
	(void)pthread_mutex_lock(&lock);
	if (watch.is_on && watch.next_plan != watch.n_plans)
		script_fail("no statement has contained %s", watch.plans[watch.next_plan].text);
	watch.is_on = is_on;
	if (is_on)
		buf_clear(&executed);
	(void)pthread_mutex_unlock(&lock);
}

void statements_plan_nth(size_t n)
{
	watch.countdown = n;
	watch.fault[0] = '\0';
}

const char *statements_take_fault(void)
{
	watch.countdown = 0;
	return watch.fault[0] != '\0' ? watch.fault : NULL;
}

/* ---- commands -------------------------------------------------------------------------------- */

static void plan(enum fault fault, const char *sqlstate, const char *text)
{
	if (watch.next_plan == watch.n_plans)
		watch.next_plan = watch.n_plans = 0;
	if (watch.n_plans == MOST_PLANS - 1 || text == NULL)
		script_fail("a fault lacks its text, or there are too many");
	struct plan *p = &watch.plans[watch.n_plans++];
	*p = (struct plan){fault};
	(void)snprintf(p->sqlstate, sizeof p->sqlstate, "%s", sqlstate);
	/* cppcheck-suppress nullPointerRedundantCheck ; script_fail does not return */
	(void)snprintf(p->text, sizeof p->text, "%s", text);
}

static void run_after(char *text)
{
	plan(FAULT_NONE, "", text);
}

static void run_meanwhile(char *statement)
{
	plan(FAULT_NONE, "", strsep(&statement, ":"));
	struct plan *p = &watch.plans[watch.n_plans - 1];
	(void)snprintf(p->meanwhile, sizeof p->meanwhile, "%s", statement != NULL ? statement : "");
}

static void run_peek(char *text)
{
	plan(FAULT_NONE, "", text);
	watch.plans[watch.n_plans - 1].peeks = true;
}

static void run_fail(char *text)
{
	const char *sqlstate = strsep(&text, " ");
	plan(FAULT_FAIL, sqlstate, text);
}

static void run_cut(char *text)
{
	plan(FAULT_CUT, "", text);
}

static void run_lose(char *text)
{
	plan(FAULT_LOSE, "", text);
}

static void run_count(char *text)
{
	int n = 0;
	for (size_t at = 0; at < executed.size; at += strlen((char *)executed.data + at) + 1)
		n += contains((char *)executed.data + at, text);
	say("%d", n);
}

const struct script_command statement_commands[] = {{"after", run_after}, {"peek", run_peek},
	{"meanwhile", run_meanwhile}, {"fail", run_fail}, {"cut", run_cut}, {"lose", run_lose},
	{"count", run_count}, {NULL}};
