/* SPDX-License-Identifier: MIT */
/* Metrics, health and the calls of the page over HTTP.  tests/features/page/ has what needs a
 * browser. */
#include "harness.h"

#include "base/fd.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static struct sockaddr_in address_of(uint16_t port)
{
	return (struct sockaddr_in){.sin_family = AF_INET,
		.sin_port = htons(port),
		.sin_addr = {.s_addr = htonl(INADDR_LOOPBACK)}};
}

/* A listening socket at a port that was free; *ret_port: which. */
static int listen_somewhere(uint16_t *ret_port)
{
	struct sockaddr_in a = address_of(0);
	socklen_t size = sizeof a;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	ck_assert_int_eq(bind(fd, (struct sockaddr *)&a, size), 0);
	ck_assert_int_eq(listen(fd, 1), 0);
	ck_assert_int_eq(getsockname(fd, (struct sockaddr *)&a, &size), 0);
	*ret_port = ntohs(a.sin_port);
	return fd;
}

/* A connection on which a request was sent; -1 if nobody listens. */
static int send_request(uint16_t port, const char *request)
{
	struct sockaddr_in a = address_of(port);
	AUTO(fd) int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (connect(fd, (struct sockaddr *)&a, sizeof a) != 0)
		return -1;
	(void)send(fd, request, strlen(request), MSG_NOSIGNAL);
	return TAKE_FD(fd);
}

/* Head and body of the answer; "" if there is none.  Closes the connection. */
static const char *take_answer(int fd)
{
	static char answer[65536];
	size_t n = 0;
	for (ssize_t got; (got = read(fd, answer + n, sizeof answer - 1 - n)) > 0;)
		n += (size_t)got;
	answer[n] = '\0';
	(void)close(fd);
	return answer;
}

static const char *get(uint16_t port, const char *path)
{
	AUTO(free) char *request =
		xasprintf("GET %s HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n", path);
	return take_answer(send_request(port, request));
}

static bool has(uint16_t port, const char *path, const char *text)
{
	return strstr(get(port, path), text) != NULL;
}

/* consumer: more options for it. */
static void begin(
	struct world *w, const char *name, struct daemon *d, uint16_t port, const char *consumer)
{
	char more[80];
	world_begin(w, name);
	(void)snprintf(more, sizeof more, "web: {listen: 127.0.0.1:%u}\n", port);
	config_write(w, "inboxd", more,
		"  main:\n    queue: %s\n    handler: effect\n    options: {table: %s.effect}\n%s",
		w->queue, w->name, consumer);
	daemon_start(w, "inboxd", d);
}

START_TEST(metrics_and_health_say_what_the_consumer_does)
{
	struct world w;
	struct daemon d;
	uint16_t port;
	(void)close(listen_somewhere(&port));
	begin(&w, "web", &d, port, "");
	WAIT_FOR(has(port, "/readyz", "200 OK"), 20);
	ck_assert(has(port, "/livez", "200 OK"));
	publish_many(&w, w.queue, "a", 5);
	publish(&w, w.queue, &(struct msg){.id = "a0", .body = "0"});
	publish(&w, w.queue, &(struct msg){.id = "bad", .act = "reject"});
	publish_confirm(&w);
	WAIT_FOR(has(port, "/metrics", "{consumer=\"main\",outcome=\"processed\"} 5\n") &&
			has(port, "/metrics", "{consumer=\"main\",outcome=\"duplicate\"} 1\n") &&
			has(port, "/metrics", "{consumer=\"main\",outcome=\"failed\"} 1\n"),
		20);
	/* Measured in the database, every few seconds. */
	WAIT_FOR(
		has(port, "/metrics", "inboxd_parked{consumer=\"main\",state=\"failed\"} 1\n"), 60);
	ck_assert(has(port, "/metrics", "inboxd_database_up{database=\"default\"} 1\n"));
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("metrics")), 0);
	ck_assert_ptr_nonnull(strstr(said, "{consumer=\"main\",outcome=\"processed\"} 5\n"));
	queue_delete(&w, w.queue);
	WAIT_FOR(has(port, "/readyz", "503 ") && has(port, "/readyz", "consumer main: connecting"),
		20);
	ck_assert(has(port, "/metrics", "inboxd_consumer_up{consumer=\"main\"} 0\n"));
	ck_assert(has(port, "/livez", "200 OK"));
	world_end(&w);
}
END_TEST

START_TEST(messages_that_do_not_run_are_no_transaction)
{
	struct world w;
	struct daemon d;
	uint16_t port;
	(void)close(listen_somewhere(&port));
	begin(&w, "idle", &d, port, "    fingerprint: json:/a\n");
	publish(&w, w.queue, &(struct msg){.id = "a", .body = "no JSON"});
	publish_confirm(&w);
	WAIT_FOR(has(port, "/metrics", "{consumer=\"main\",outcome=\"rejected\"} 1\n") &&
			is_settled(w.queue),
		20);
	ck_assert(has(port, "/metrics", "inboxd_transaction_seconds_sum{consumer=\"main\"} 0\n"));
	ck_assert(has(port, "/metrics", "inboxd_batch_messages_count{consumer=\"main\"} 0\n"));
	world_end(&w);
}
END_TEST

START_TEST(a_large_outbox_is_not_counted_row_by_row)
{
	static const char add[] =
		"INSERT INTO outbox (broker, exchange, routing_key, body, created_at) "
		"SELECT 'none', '', 'q', '', to_timestamp(1000 + i) FROM generate_series(%d, %d) i";
	struct world w;
	world_begin(&w, "sizes");
	ck_assert_int_eq(sql_int(&w, "SELECT outbox_rows + outbox_since FROM size_view"), 0);
	sql(&w, add, 1, 3);
	ck_assert_int_eq(sql_int(&w, "SELECT outbox_rows FROM size_view"), 3);
	ck_assert_int_eq(sql_int(&w, "SELECT outbox_since FROM size_view"), 1001);
	sql(&w, add, 4, 30000);
	sql(&w, "ANALYZE outbox");
	ck_assert_int_eq(sql_int(&w, "SELECT outbox_rows FROM size_view"), 30000);
	/* The estimate, not a count. */
	sql(&w, "BEGIN; DELETE FROM outbox WHERE id > 20000");
	ck_assert_int_eq(sql_int(&w, "SELECT outbox_rows FROM size_view"), 30000);
	sql(&w, "ROLLBACK");
	world_end(&w);
}
END_TEST

START_TEST(a_port_that_is_taken_is_tried_again_and_stops_nothing_else)
{
	struct world w;
	struct daemon d;
	uint16_t port;
	int other = listen_somewhere(&port);
	begin(&w, "taken", &d, port, "");
	WAIT_FOR(log_lines(&d, "event=web_unavailable") == 1, 20);
	publish_many(&w, w.queue, "a", 3);
	all_once(&w, 3);
	(void)close(other);
	WAIT_FOR(has(port, "/livez", "200 OK"), 30);
	world_end(&w);
}
END_TEST

START_TEST(clients_that_never_finish_their_request_keep_nobody_out)
{
	struct world w;
	struct daemon d;
	uint16_t port;
	(void)close(listen_somewhere(&port));
	begin(&w, "slow", &d, port, "");
	WAIT_FOR(has(port, "/readyz", "200 OK"), 20);
	static const char *const beginnings[] = {"", "GET /",
		"GET /livez HTTP/1.1\r\nHost: a\r\n\r\n",
		"GET / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n"};
	int64_t begun_ms = now_ms();
	for (int i = 0; i < 640; i++) {
		ck_assert_int_ge(send_request(port, beginnings[i / 160]), 0);
		if (i % 80 != 79)
			continue;
		ck_assert(has(port, "/livez", "200 OK"));
		ck_assert_int_lt(now_ms() - begun_ms, 8000); /* not by their time-out of 10 s */
	}
	world_end(&w);
}
END_TEST

START_TEST(the_head_of_a_request_may_have_many_cookies_up_to_its_limit)
{
	enum { LIMIT = 64 << 10 };
	static const int sizes[] = {17000, LIMIT, LIMIT + 1};
	struct world w;
	struct daemon d;
	uint16_t port;
	(void)close(listen_somewhere(&port));
	begin(&w, "cookies", &d, port, "");
	WAIT_FOR(has(port, "/readyz", "200 OK"), 20);
	for (size_t i = 0; i < 2 * sizeof sizes / sizeof sizes[0]; i++) {
		AUTO(buf) struct buf head = {0};
		buf_add_str(
			&head, "GET /livez HTTP/1.1\r\nHost: a\r\nConnection: close\r\nCookie: ");
		for (int k = 0; i % 2 != 0 && k < 200; k++)
			buf_addf(&head, "c%d=%060d; ", k, 0);
		buf_addf(&head, "a=%0*d\r\n\r\n", sizes[i / 2] - (int)head.size - 6, 0);
		const char *answer = take_answer(send_request(port, buf_str(&head)));
		ck_assert_msg(strstr(answer, head.size <= LIMIT ? " 200 " : " 431 ") != NULL,
			"%zu bytes: %.40s", head.size, answer);
	}
	world_end(&w);
}
END_TEST

/* ---- the page -------------------------------------------------------------------------------- */

#define TOKEN "0123456789abcdef"
#define AS_JSON "Content-Type: application/json\r\n"
#define LOCAL "Host: localhost\r\n" AS_JSON
#define SIGNED_IN "Host: any\r\n" AS_JSON "Authorization: Bearer " TOKEN "\r\n"
#define WRITING "token_file: tokens, write: true"

static int send_call(uint16_t port, const char *headers, const char *name, const char *input)
{
	AUTO(free) char *request = xasprintf(
		"POST /api/%s HTTP/1.1\r\n%sContent-Length: %zu\r\nConnection: close\r\n\r\n%s",
		name, headers, strlen(input), input);
	return send_request(port, request);
}

static void expect_call(
	uint16_t port, const char *headers, const char *name, const char *input, const char *text)
{
	const char *answer = take_answer(send_call(port, headers, name, input));
	ck_assert_msg(strstr(answer, text) != NULL, "%s: no \"%s\" in: %s", name, text, answer);
}

/* The page has a role of its own, and message 1 is parked.  web: further options. */
static uint16_t begin_page(struct world *w, const char *name, struct daemon *d, const char *web)
{
	const char *conninfo = environment("INBOXD_TEST_CONNINFO");
	uint16_t port;
	(void)close(listen_somewhere(&port));
	world_begin(w, name);
	sql(w, "CREATE ROLE %s LOGIN PASSWORD '%s'", w->name,
		environment("INBOXD_TEST_PGPASSWORD"));
	run_shell(w, "umask 077; echo 'on-call:" TOKEN "' >\"$1/tokens\"", w->dir);
	AUTO(free) char *more = xasprintf("web: {listen: %u, database: page, %s}\n"
					  "databases:\n"
					  "  default: {conninfo: \"%s\", schema: %s}\n"
					  "  page: {conninfo: \"%s user=%s\", schema: %s}\n",
		port, web, conninfo, w->name, conninfo, w->name, w->name);
	config_write(w, "inboxd", more,
		"  main: {queue: %s, handler: effect, options: {table: %s.effect}}\n", w->queue,
		w->name);
	inboxctl_ok(w, ARGS("migrate", "--grant-operator", w->name));
	daemon_start(w, "inboxd", d);
	publish(w, w->queue, &(struct msg){.id = "a", .body = "private", .act = "reject"});
	publish_confirm(w);
	wait_for_parked_states(w, "a failed");
	WAIT_FOR(has(port, "/readyz", "200 OK"), 20);
	return port;
}

START_TEST(an_action_needs_a_token_and_a_request_that_no_other_site_can_make)
{
	static const char *const refused[][2] = {
		{LOCAL, " 401 "},
		{LOCAL "Authorization: Bearer " TOKEN "0\r\n", " 401 "},
		{LOCAL "Authorization: Bearer \r\n", " 401 "},
		{LOCAL "Cookie: token=" TOKEN "\r\n", " 401 "},
		{SIGNED_IN "Sec-Fetch-Site: same-site\r\n", " 403 "},
		{"Host: any\r\nContent-Type: text/plain\r\nAuthorization: Bearer " TOKEN "\r\n",
			" 403 "},
	};
	struct world w;
	struct daemon d;
	uint16_t port = begin_page(&w, "token", &d, WRITING);
	for (size_t i = 0; i < sizeof refused / sizeof refused[0]; i++) {
		expect_call(port, refused[i][0], "discard", "{\"ids\": [1]}", refused[i][1]);
		expect_call(port, refused[i][0], "message", "{\"id\": 1}", refused[i][1]);
	}
	ck_assert(has(port, "/api/discard", " 404 "));
	ck_assert(
		has(port, "/", "Content-Security-Policy: default-src 'none'; script-src 'self';"));
	ck_assert_str_eq(parked_states(&w), "a failed");
	expect_call(port, SIGNED_IN, "discard", "{\"ids\": [1]}", "\"refused\":null");
	ck_assert_str_eq(parked_states(&w), "a discarded");
	ck_assert_str_eq(sql_text(&w, "SELECT person FROM action WHERE role = '%s'", w.name),
		"on-call (page)");
	ck_assert_int_eq(log_lines(&d, TOKEN), 0);
	world_end(&w);
}
END_TEST

START_TEST(an_action_takes_a_limited_number_of_messages)
{
	static const char *const actions[] = {
		"retry", "discard", "restore", "resolve-done", "resolve-again"};
	struct world w;
	struct daemon d;
	AUTO(buf) struct buf ids = {0};
	uint16_t port = begin_page(&w, "many", &d, WRITING);
	for (int i = 1; i < 10000; i++)
		buf_add_str(&ids, ",1");
	AUTO(free) char *most = xasprintf("{\"ids\": [1%s]}", buf_str(&ids));
	AUTO(free) char *more = xasprintf("{\"ids\": [1,1%s]}", buf_str(&ids));
	for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++)
		expect_call(port, SIGNED_IN, actions[i], more, "at most 10000 messages");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM action"), 0);
	expect_call(port, SIGNED_IN, "discard", most, "\"refused\":null");
	world_end(&w);
}
END_TEST

START_TEST(the_page_is_read_only_unless_configured)
{
	static const char *const actions[] = {"retry", "discard", "restore", "resolve-done",
		"resolve-again", "edit", "pause", "resume"};
	struct world w;
	struct daemon d;
	uint16_t port = begin_page(&w, "readonly", &d, "token_file: tokens");
	expect_call(port, SIGNED_IN, "message", "{\"id\": 1}", "\"cHJpdmF0ZQ==\"");
	expect_call(port, LOCAL, "message", "{\"id\": 1}", " 401 ");
	for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++)
		expect_call(port, SIGNED_IN, actions[i], "{}", "the web UI is read-only");
	expect_call(port, SIGNED_IN, "message", "{\"id\": ", " 400 ");
	expect_call(port, SIGNED_IN, "message", "{\"id\": \"x\"}", " 400 ");
	sql(&w, "REVOKE ALL ON parked FROM %s", w.name);
	sql(&w, "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE usename = '%s'",
		w.name);
	expect_call(port, SIGNED_IN, "groups", "{}", "--grant-operator");
	world_end(&w);
}
END_TEST

START_TEST(metrics_do_not_wait_for_a_call_that_waits_for_the_database)
{
	struct world w;
	struct daemon d;
	uint16_t port = begin_page(&w, "waits", &d, WRITING);
	sql(&w, "BEGIN; LOCK action");
	int waiting = send_call(port, SIGNED_IN, "pause", "{\"consumer\": \"main\"}");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM pg_locks WHERE NOT granted") != 0, 20);
	ck_assert(has(port, "/metrics", "200 OK"));
	expect_call(port, SIGNED_IN, "status", "{}", "\"person\": \"on-call\"");
	sql(&w, "COMMIT");
	ck_assert_ptr_nonnull(strstr(take_answer(waiting), "\"changed\" : true"));
	/* An answer does not wait for the next step of the loop, which comes every 2 s. */
	int64_t begun_ms = now_ms();
	for (int i = 0; i < 20; i++)
		expect_call(port, SIGNED_IN, "consumers", "{}", "200 OK");
	ck_assert_int_lt(now_ms() - begun_ms, 20000);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/web", SLOW(metrics_and_health_say_what_the_consumer_does),
	messages_that_do_not_run_are_no_transaction, a_large_outbox_is_not_counted_row_by_row,
	SLOW(a_port_that_is_taken_is_tried_again_and_stops_nothing_else),
	clients_that_never_finish_their_request_keep_nobody_out,
	the_head_of_a_request_may_have_many_cookies_up_to_its_limit,
	an_action_takes_a_limited_number_of_messages,
	an_action_needs_a_token_and_a_request_that_no_other_site_can_make,
	the_page_is_read_only_unless_configured,
	metrics_do_not_wait_for_a_call_that_waits_for_the_database)
