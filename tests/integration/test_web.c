/* SPDX-License-Identifier: MIT */
/* Metrics and health over HTTP. */
#include "harness.h"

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

/* The answer to a request, head and body; "" if nobody answers. */
static const char *get(uint16_t port, const char *path)
{
	static char answer[65536];
	struct sockaddr_in a = address_of(port);
	size_t n = 0;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	answer[0] = '\0';
	if (connect(fd, (struct sockaddr *)&a, sizeof a) == 0) {
		(void)dprintf(
			fd, "GET %s HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n", path);
		for (ssize_t got = 1; got > 0 && n < sizeof answer - 1; n += (size_t)got) {
			got = read(fd, answer + n, sizeof answer - 1 - n);
			if (got < 0)
				break;
		}
		answer[n] = '\0';
	}
	(void)close(fd);
	return answer;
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
	const struct sockaddr_in a = address_of(port);
	for (int i = 0; i < 64; i++) {
		int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
		ck_assert_int_eq(connect(fd, (const struct sockaddr *)&a, sizeof a), 0);
		(void)dprintf(fd, "GET /");
	}
	int64_t begun_ms = now_ms();
	ck_assert(has(port, "/livez", "200 OK"));
	ck_assert_int_lt(now_ms() - begun_ms, 8000); /* not by their time-out of 10 s */
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/web", metrics_and_health_say_what_the_consumer_does,
	messages_that_do_not_run_are_no_transaction, a_large_outbox_is_not_counted_row_by_row,
	a_port_that_is_taken_is_tried_again_and_stops_nothing_else,
	clients_that_never_finish_their_request_keep_nobody_out)
