/* SPDX-License-Identifier: MIT */
/* Answers that are lost on the wire, and what the daemon says there: acknowledged exactly what is
 * committed, rejected what failed, given back what nobody ran. */
#include "harness.h"
#include "proxy.h"

#include <arpa/inet.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { BASIC = 60, ACK = 80, REJECT = 90, NACK = 120 };

static struct world w;
static struct daemon d;
static struct proxy *broker, *database;

static uint16_t port_of(const char *variable)
{
	return (uint16_t)atoi(environment(variable));
}

/* A world whose daemon, not yet started, talks through proxies. */
static void begin(const char *name, const char *more)
{
	world_begin(&w, name);
	broker = proxy_start(PROXY_AMQP, port_of("INBOXD_TEST_AMQP_PORT"));
	database = proxy_start(PROXY_POSTGRES, port_of("INBOXD_TEST_PGPORT"));
	w.broker_port = proxy_port(broker);
	w.database_port = proxy_port(database);
	config_main(&w, "%s", more);
}

static void start(const char *name, const char *more)
{
	begin(name, more);
	daemon_start_main(&w, &d);
}

static void end(void)
{
	world_end(&w);
	proxy_stop(broker);
	proxy_stop(database);
}

static void publish_one(const struct msg *m)
{
	publish(&w, w.queue, m);
	publish_confirm(&w);
}

START_TEST(a_lost_answer_to_commit_is_one_effect_and_nothing_is_parked)
{
	start("lostcommit", "");
	proxy_drop_commits(database, 3);
	for (int i = 0; i < 6; i++) {
		publish_one(&(struct msg){.id = (const char[]){(char)('0' + i), '\0'}});
		WAIT_FOR(effects(&w) >= i + 1, 20);
	}
	all_once(&w, 6);
	ck_assert_int_eq(proxy_drops_left(database), 0);
	end();
}
END_TEST

/* The trigger holds the message in its statement, or in its COMMIT, until the test lets it go. */
static void cut_again_and_again(const char *timing, const char *act)
{
	static const char held[] = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
	start("cutagain", "    crash_limit: 1\n");
	sql(&w,
		"CREATE TABLE go (); GRANT SELECT ON go TO PUBLIC; "
		"CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
		"PERFORM pg_sleep(60) WHERE NOT EXISTS (TABLE %s.go); RETURN NULL; END $$; "
		"CREATE CONSTRAINT TRIGGER hold AFTER INSERT ON effect INITIALLY %s "
		"FOR EACH ROW EXECUTE FUNCTION hold()",
		w.name, timing);
	publish_one(&(struct msg){.id = "0", .act = act});
	for (int i = 0; i < 2; i++) {
		WAIT_FOR(sql_int(&w, "SELECT count(*) %s", held) == 1, 30);
		int64_t pid = sql_int(&w, "SELECT pid %s", held);
		if (i == 1)
			sql(&w, "INSERT INTO go DEFAULT VALUES");
		(void)proxy_cut(database);
		sql(&w, "SELECT pg_terminate_backend(%d, 10000)", (int)pid);
	}
	all_once(&w, 1);
	ck_assert(has_outcomes(&w, "crashed", 0));
	end();
}

START_TEST(a_connection_that_is_cut_at_commit_again_and_again_is_no_crash)
{
	cut_again_and_again("DEFERRED", NULL);
	cut_again_and_again("DEFERRED", "retry:1");
}
END_TEST

START_TEST(nor_is_one_that_is_cut_in_a_statement)
{
	cut_again_and_again("IMMEDIATE", NULL);
}
END_TEST

/* The statements behind it, which clean the session, get no answer.  Without a key a second run
 * would be a second effect. */
START_TEST(a_session_that_ends_behind_a_commit_is_replaced_and_the_commit_counts)
{
	start("behindcommit", "    on_missing_key: process\n");
	for (int i = 0; i < 3; i++) {
		proxy_cut_behind_commits(database, 1);
		publish_one(&(struct msg){.body = "keyless"});
		WAIT_FOR(effects(&w) > i && is_settled(w.queue), 10);
		ck_assert_int_eq(proxy_drops_left(database), 0);
	}
	ck_assert_int_eq(effects(&w), 3);
	ck_assert_int_eq(parked(&w, NULL), 0);
	end();
}
END_TEST

START_TEST(a_paused_consumer_says_why_after_its_connection_was_cut)
{
	static const char *const status[] = {"status", NULL};
	start("pausedcut", "    parked: {max: 1}\n");
	publish_one(&(struct msg){.id = "bad", .act = "reject"});
	WAIT_FOR(log_lines(&d, "event=paused") == 1, 30);
	ck_assert_int_ge(proxy_cut(broker), 1);
	WAIT_FOR(log_lines(&d, "event=connected") == 2, 30);
	WAIT_FOR(inboxctl(&w, "inboxd", status) == 1 &&
			strstr(said, "parked.max is reached") != NULL,
		10);
	end();
}
END_TEST

/* Nobody can tell whether it was sent again: it is run once more, and is one row. */
START_TEST(a_lost_answer_to_the_commit_that_parks_loses_nothing)
{
	start("lostpark", "");
	proxy_drop_commits(database, 1);
	publish_one(&(struct msg){.id = "bad", .act = "reject"});
	WAIT_FOR(is_settled(w.queue) && proxy_drops_left(database) == 0, 20);
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM parked WHERE state = 'failed'") == 1, 20);
	ck_assert_int_eq(parked(&w, NULL), 1);
	/* Without a key it may be two. */
	proxy_drop_commits(database, 1);
	publish_one(&(struct msg){.body = "keyless"});
	WAIT_FOR(is_settled(w.queue) && proxy_drops_left(database) == 0, 20);
	ck_assert_int_ge(parked(&w, "no_key"), 1);
	ck_assert_int_le(parked(&w, "no_key"), 2);
	end();
}
END_TEST

START_TEST(a_lost_ack_is_a_delivery_again_and_one_effect)
{
	start("lostack", "    batch: {max: 1}\n");
	proxy_drop_method(broker, BASIC, ACK, 2);
	for (int i = 0; i < 2; i++) {
		publish_one(&(struct msg){.id = (const char[]){(char)('0' + i), '\0'}});
		WAIT_FOR(proxy_drops_left(broker) == 1 - i, 20);
	}
	/* The daemon believes that they are settled, the broker that they are not. */
	WAIT_FOR(queue_state(w.queue).unacked == 2, 10);
	ck_assert_int_eq(effects(&w), 2);
	ck_assert_int_eq(proxy_cut(broker), 1);
	all_once(&w, 2);
	end();
}
END_TEST

START_TEST(a_message_without_id_whose_ack_and_consumer_are_lost_is_known_by_its_body)
{
	start("lostidless", "    on_missing_key: body\n");
	proxy_drop_method(broker, BASIC, ACK, 1);
	publish_one(&(struct msg){.body = "without id"});
	WAIT_FOR(proxy_drops_left(broker) == 0, 20);
	WAIT_FOR(queue_state(w.queue).unacked == 1, 10);
	ck_assert_int_eq(effects(&w), 1);
	role_kill(&d, "inboxd: consumer main");
	/* Killed is not settled yet: it must have been there again. */
	WAIT_FOR(log_lines(&d, "event=connected") == 2 && is_settled(w.queue), 30);
	ck_assert_int_eq(effects(&w), 1);
	ck_assert_int_eq(inbox_rows(&w), 1);
	ck_assert_int_eq(parked(&w, NULL), 0);
	end();
}
END_TEST

START_TEST(what_cannot_be_decoded_is_parked_with_its_body_and_acknowledged)
{
	start("spoilt", "");
	proxy_spoil_properties(broker, 1);
	publish_many(&w, w.queue, "spoilt", 1);
	publish_many(&w, w.queue, "whole", 1);
	WAIT_FOR(effects(&w) == 1 && is_settled(w.queue), 20);
	ck_assert_int_eq(parked(&w, "undecodable"), 1);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM parked WHERE body_size > 0"), 1);
	ck_assert_int_eq(log_lines(&d, "event=connected"), 1);
	ck_assert_uint_eq(proxy_methods(broker, BASIC, REJECT), 0);
	ck_assert_uint_eq(proxy_methods(broker, BASIC, NACK), 0);
	end();
}
END_TEST

START_TEST(each_of_two_that_cannot_be_decoded_is_parked)
{
	begin("spoiltboth", "");
	proxy_spoil_properties(broker, 100);
	publish_many(&w, w.queue, "spoilt", 2);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=parked") >= 2 && is_settled(w.queue), 60);
	ck_assert_int_eq(parked(&w, "undecodable"), 2);
	ck_assert_int_eq(log_lines(&d, "event=parked"), (int)parked(&w, NULL));
	end();
}
END_TEST

/* Neither is it nacked: that moves it behind others in a quorum queue. */
START_TEST(what_is_given_back_at_the_end_is_not_rejected)
{
	begin("giveback", "    prefetch: 50\n    batch: {max: 1}\n");
	for (int i = 0; i < 20; i++) {
		char id[16];
		(void)snprintf(id, sizeof id, "m%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .act = "sleep:500"});
	}
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) >= 1, 20);
	ck_assert_int_eq(daemon_stop(&d), 0);
	int64_t done = effects(&w);
	ck_assert_int_lt(done, 20);
	WAIT_FOR(queue_state(w.queue).ready == 20 - done, 10);
	ck_assert_uint_eq(proxy_methods(broker, BASIC, NACK), 0);
	ck_assert_uint_eq(proxy_methods(broker, BASIC, REJECT), 0);
	end();
}
END_TEST

/* Four behind one that takes long: they are acknowledged one by one, it never with them. */
START_TEST(acks_of_those_behind_do_not_settle_the_one_in_front)
{
	start("front", "    workers: 5\n    batch: {max: 1}\n    prefetch: 5\n");
	publish(&w, w.queue, &(struct msg){.id = "front", .act = "sleep:6000"});
	publish_many(&w, w.queue, "behind", 4);
	WAIT_FOR(effects(&w) == 4, 20);
	WAIT_FOR(queue_state(w.queue).unacked == 1, 20);
	ck_assert_uint_eq(proxy_methods(broker, BASIC, ACK), 4);
	ck_assert_int_eq(kill(d.pid, SIGKILL), 0);
	ck_assert_int_eq(daemon_wait(&d, 10), 128 + SIGKILL);
	WAIT_FOR(session_size(&d) == 0, 10);
	WAIT_FOR(queue_state(w.queue).ready == 1, 20);
	ck_assert_int_eq(effects(&w), 4);
	daemon_start_main(&w, &d);
	all_once(&w, 5);
	end();
}
END_TEST

/* ---- the proxy itself ------------------------------------------------------------ */

struct pipe_through {
	struct proxy *p;
	int listener, client, server;
};

static struct sockaddr_in address_of(uint16_t port)
{
	return (struct sockaddr_in){.sin_family = AF_INET,
		.sin_port = htons(port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static int connect_to(uint16_t port)
{
	struct sockaddr_in a = address_of(port);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (connect(fd, (struct sockaddr *)&a, sizeof a) == 0)
		return fd;
	(void)close(fd);
	return -1;
}

static struct pipe_through pipe_open(void)
{
	struct pipe_through t;
	struct sockaddr_in a = address_of(0);
	socklen_t size = sizeof a;
	t.listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	ck_assert_int_eq(bind(t.listener, (struct sockaddr *)&a, sizeof a), 0);
	ck_assert_int_eq(listen(t.listener, 8), 0);
	ck_assert_int_eq(getsockname(t.listener, (struct sockaddr *)&a, &size), 0);
	t.p = proxy_start(PROXY_BYTES, ntohs(a.sin_port));
	t.client = connect_to(proxy_port(t.p));
	ck_assert_int_ge(t.client, 0);
	t.server = accept(t.listener, NULL, NULL);
	ck_assert_int_ge(t.server, 0);
	return t;
}

static void pipe_close(struct pipe_through *t)
{
	(void)close(t->client);
	(void)close(t->server);
	(void)close(t->listener);
	proxy_stop(t->p);
}

/* What can be read within a while, up to n bytes; -1: reset. */
static ssize_t read_some(int fd, size_t n, int wait_ms)
{
	char data[4096];
	size_t got = 0;
	struct timeval t = {.tv_sec = wait_ms / 1000, .tv_usec = wait_ms % 1000 * 1000};
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &t, sizeof t);
	while (got < n) {
		ssize_t r = recv(fd, data, n - got < sizeof data ? n - got : sizeof data, 0);
		if (r < 0 && errno == ECONNRESET)
			return -1;
		if (r <= 0)
			break;
		got += (size_t)r;
	}
	return (ssize_t)got;
}

START_TEST(a_frozen_proxy_passes_what_was_allowed_and_the_rest_when_it_thaws)
{
	struct pipe_through t = pipe_open();
	proxy_freeze(t.p, PROXY_TO_SERVER, 10);
	ck_assert_int_eq(write(t.client, "0123456789abcdefghij", 20), 20);
	ck_assert_int_eq(read_some(t.server, 10, 5000), 10);
	ck_assert_int_eq(read_some(t.server, 1, 200), 0);
	ck_assert_int_eq(write(t.server, "back", 4), 4);
	ck_assert_int_eq(read_some(t.client, 4, 5000), 4);
	int second = connect_to(proxy_port(t.p));
	ck_assert_int_ge(second, 0);
	(void)close(second);
	proxy_thaw(t.p);
	ck_assert_int_eq(read_some(t.server, 10, 5000), 10);
	ck_assert_uint_eq(proxy_bytes(t.p, PROXY_TO_SERVER), 20);
	pipe_close(&t);
}
END_TEST

START_TEST(a_cut_closes_and_a_reset_resets_and_a_refusal_is_one)
{
	struct pipe_through t = pipe_open();
	ck_assert_int_eq(proxy_cut(t.p), 1);
	ck_assert_int_eq(recv(t.client, &(char){0}, 1, 0), 0);
	ck_assert_int_eq(recv(t.server, &(char){0}, 1, 0), 0);
	ck_assert_int_eq(proxy_open(t.p), 0);
	pipe_close(&t);

	t = pipe_open();
	ck_assert_int_eq(proxy_reset(t.p), 1);
	ck_assert_int_eq(read_some(t.client, 1, 5000), -1);
	ck_assert_int_eq(read_some(t.server, 1, 5000), -1);
	proxy_refuse(t.p, true);
	ck_assert_int_eq(connect_to(proxy_port(t.p)), -1);
	proxy_refuse(t.p, false);
	(void)close(t.client);
	t.client = connect_to(proxy_port(t.p));
	ck_assert_int_ge(t.client, 0);
	pipe_close(&t);
}
END_TEST

START_TEST(what_is_delayed_comes_later_and_whole)
{
	struct pipe_through t = pipe_open();
	proxy_delay(t.p, PROXY_TO_CLIENT, 300);
	int64_t begun = now_ms();
	ck_assert_int_eq(write(t.server, "later", 5), 5);
	ck_assert_int_eq(read_some(t.client, 5, 10000), 5);
	ck_assert_int_ge(now_ms() - begun, 290);
	pipe_close(&t);
}
END_TEST

UNIT_SUITE_TIMEOUT(90, "integration/proxy",
	SLOW(a_connection_that_is_cut_at_commit_again_and_again_is_no_crash),
	nor_is_one_that_is_cut_in_a_statement,
	a_frozen_proxy_passes_what_was_allowed_and_the_rest_when_it_thaws,
	a_cut_closes_and_a_reset_resets_and_a_refusal_is_one, what_is_delayed_comes_later_and_whole,
	a_lost_answer_to_commit_is_one_effect_and_nothing_is_parked,
	a_session_that_ends_behind_a_commit_is_replaced_and_the_commit_counts,
	a_paused_consumer_says_why_after_its_connection_was_cut,
	a_lost_answer_to_the_commit_that_parks_loses_nothing,
	a_lost_ack_is_a_delivery_again_and_one_effect,
	a_message_without_id_whose_ack_and_consumer_are_lost_is_known_by_its_body,
	SLOW(what_cannot_be_decoded_is_parked_with_its_body_and_acknowledged),
	SLOW(each_of_two_that_cannot_be_decoded_is_parked),
	what_is_given_back_at_the_end_is_not_rejected,
	SLOW(acks_of_those_behind_do_not_settle_the_one_in_front))
