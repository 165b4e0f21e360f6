/* SPDX-License-Identifier: MIT */
/* inboxctl doctor. */
#include "harness.h"

#include "base/fd.h"

#include <netinet/in.h>
#include <sys/stat.h>

static struct world w;

#define QUORUM entry_text("x-queue-type", "quorum")
#define IN_REACH "warning delivery_limit"
#define DLX(name) entry_text("x-dead-letter-exchange", (name))
#define DLX_QUEUE(name) DLX(""), entry_text("x-dead-letter-routing-key", (name))
#define TTL(ms) entry_int("x-message-ttl", (ms))
#define DECLARE(name, ...)                                                        \
	do {                                                                      \
		amqp_table_entry_t all_[] = {__VA_ARGS__};                        \
		queue_delete(&w, (name));                                         \
		queue_declare_with(&w, (name), sizeof all_ / sizeof *all_, all_); \
	} while (0)

/* The checks that have found something, in their order: "warning ttl, error index". */
static const char *findings(void)
{
	int code = inboxctl(&w, "inboxd", ARGS("doctor", "--json"));
	const char *found = sql_text(&w,
		"SELECT string_agg(concat(f ->> 'level', ' ', f ->> 'check'), ', ') FROM "
		"json_array_elements($j$%s$j$) f WHERE f ->> 'level' <> 'skipped' AND "
		"f ->> 'check' <> 'transactions'",
		said);
	ck_assert_int_eq(code, found[0] != '\0');
	return found;
}

#define EXPECT(wanted, text)                                                             \
	ck_assert_msg(strcmp(findings(), (wanted)) == 0 && strstr(said, (text)) != NULL, \
		"not \"%s\" with \"%s\": %.3000s", (wanted), (text), said)

static void begin(const char *name, const char *consumer)
{
	world_begin(&w, name);
	config_main(&w, "%s", consumer);
}

START_TEST(a_good_setup_has_no_finding_and_is_not_changed)
{
	struct daemon d;
	begin("well", "");
	publish_many(&w, w.queue, "a", 3);
	inboxctl_ok(&w, ARGS("doctor"));
	ck_assert_ptr_nonnull(strstr(said, "\n  next: to check them, set broker.management\n"));
	ck_assert_ptr_nonnull(strstr(said, "\n0 errors, 0 warnings, 1 skipped\n"));
	ck_assert_int_eq(queue_state(w.queue).ready, 3);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM consumer"), 0);
	daemon_start_main(&w, &d);
	EXPECT("", "");
	all_once(&w, 3);
	ck_assert_int_eq(daemon_stop(&d), 0);
	queue_delete(&w, w.queue);
	config_main(&w, "    topology: {type: classic}\n");
	EXPECT("", "does not exist yet");
	config_main(&w, "    topology: {type: classic, arguments: {x-message-ttl: 60000}}\n");
	EXPECT("warning ttl", "has waited for 1m");
	ck_assert_int_eq(queue_state(w.queue).ready, -1);
	world_end(&w);
}
END_TEST

START_TEST(queues_that_drop_messages_are_found_by_their_arguments)
{
	begin("drops", "    retention: {keep: 1h}\n    delivery_limit: 1000000\n");
	AUTO(free) char *dead = xasprintf("%s.dead", w.name);
	DECLARE(w.queue, QUORUM, entry_int("x-delivery-limit", 5));
	EXPECT(IN_REACH, "after 5 redeliveries");
	ck_assert_ptr_nonnull(strstr(said, "replace the queue"));
	DECLARE(w.queue, QUORUM, TTL(300), DLX("it's gone"));
	EXPECT("warning ttl", "exchange \\\"it's gone\\\" does not exist");
	DECLARE(w.queue, QUORUM, TTL(300), DLX_QUEUE(dead));
	EXPECT("warning ttl", "has waited for 300ms");
	queue_declare(&w, dead, NULL);
	EXPECT("", "");
	DECLARE(dead, TTL(7200000), DLX_QUEUE(w.queue));
	EXPECT("warning retention, warning ttl", "in a circle");
	ck_assert_ptr_nonnull(strstr(said, "for 2h, but its key is forgotten after 1h"));
	DECLARE(dead, TTL(1000));
	EXPECT("warning ttl", "drops a message after 1s");
	DECLARE(dead, QUORUM, entry_int("x-max-length", 1),
		entry_text("x-overflow", "reject-publish-dlx"));
	EXPECT("warning ttl", "drops a message when it is full");
	DECLARE(w.queue, entry_int("x-expires", 600000), entry_int("x-max-length", 9));
	EXPECT("warning queue, warning queue", "no consumer for 10m");
	DECLARE(w.queue, entry_int("x-max-length", 9), entry_text("x-overflow", "reject-publish"));
	EXPECT("", "");
	DECLARE(w.queue, entry_text("x-queue-type", "stream"));
	EXPECT("error queue", "set `stream: true`");
	queue_delete(&w, dead);
	world_end(&w);
}
END_TEST

static void set_plugins(const char *list)
{
	ck_assert_ptr_null(strstr(broker_eval("F = rabbit_plugins:enabled_plugins_file(), "
					      "ok = file:write_file(F, \"[%s].\"), "
					      "element(1, rabbit_plugins:ensure(F))",
					  list),
		"error"));
}

static unsigned start_management(void)
{
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	socklen_t size = sizeof at;
	int fd = socket(AF_INET, SOCK_STREAM, 0);
	ck_assert(bind(fd, (struct sockaddr *)&at, size) == 0 &&
		getsockname(fd, (struct sockaddr *)&at, &size) == 0);
	(void)close(fd);
	(void)broker_eval("application:set_env(rabbitmq_management, tcp_config, "
			  "[{ip, \"127.0.0.1\"}, {port, %u}], [{persistent, true}])",
		ntohs(at.sin_port));
	set_plugins("rabbitmq_management");
	return ntohs(at.sin_port);
}

START_TEST(policies_and_bindings_are_read_from_the_management_api)
{
	world_begin(&w, "policy");
	user_make("reader", "secret");
	user_permit("reader", "", ".*");
	AUTO(free) char *broker =
		xasprintf("brokers: {main: {uri: \"amqp://reader:secret@127.0.0.1:%s\", "
			  "management: \"http://127.0.0.1:%u\"}}\n",
			environment("INBOXD_TEST_AMQP_PORT"), start_management());
	config_write(&w, "inboxd", broker,
		"  main: {queue: %s, handler: effect, options: {table: %s.effect}}\n", w.queue,
		w.name);
	(void)broker_eval("rabbit_policy:set(<<\"/\">>, <<\"p\">>, <<\"^%s$\">>, "
			  "[{<<\"message-ttl\">>, 60000}, {<<\"dead-letter-exchange\">>, "
			  "<<\"amq.topic\">>}, {<<\"dead-letter-routing-key\">>, "
			  "<<\"a.b.dead\">>}], 0, <<\"queues\">>, <<\"test\">>)",
		w.queue);
	/* On RabbitMQ 4, a queue of unknown type may have a delivery limit. */
	const bool is_old = strncmp(broker_eval("rabbit_misc:version()"), "\"3.", 3) == 0;
	EXPECT(is_old ? "warning broker" : IN_REACH ", warning broker", "needs the tag management");
	ck_assert_ptr_nonnull(strstr(said, "lacks the permission `configure`"));
	(void)broker_eval("rabbit_auth_backend_internal:set_tags(<<\"reader\">>, [management], "
			  "<<\"test\">>)");
	WAIT_FOR(strcmp(findings(), "warning ttl") == 0, 60);
	ck_assert_ptr_nonnull(strstr(said, "has no binding"));
	AUTO(free) char *dead = xasprintf("%s.dead", w.name);
	queue_declare(&w, dead, NULL);
	queue_bind(&w, dead, "amq.topic", "*.dead");
	EXPECT("warning ttl", "no binding for its routing key");
	queue_bind(&w, w.queue, "amq.topic", "a.*.#");
	EXPECT("warning ttl", "in a circle");
	queue_bind(&w, dead, "amq.topic", "#.dead");
	EXPECT("", "");
	queue_delete(&w, dead);
	/* The policy of a queue that is only just declared is known, too. */
	(void)broker_eval("rabbit_policy:set(<<\"/\">>, <<\"p\">>, <<\"^%s$\">>, "
			  "[{<<\"delivery-limit\">>, 7}], 0, <<\"queues\">>, <<\"test\">>)",
		w.queue);
	DECLARE(w.queue, QUORUM);
	EXPECT(IN_REACH, "after 7 redeliveries");
	(void)broker_eval("rabbit_policy:delete(<<\"/\">>, <<\"p\">>, <<\"test\">>)");
	set_plugins("");
	world_end(&w);
}
END_TEST

START_TEST(every_missing_index_and_an_invalid_one_are_found)
{
	begin("index", "");
	sql(&w, "UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'parked_due'::regclass");
	EXPECT("warning index", "REINDEX INDEX CONCURRENTLY");
	sql(&w, "REINDEX INDEX CONCURRENTLY parked_due");
	sql(&w,
		"CREATE TABLE expected AS SELECT c.relname, CASE WHEN i.indisunique THEN 'error' "
		"ELSE 'warning' END AS level FROM pg_index i JOIN pg_class c ON c.oid = indexrelid "
		"WHERE c.relnamespace = '%s'::regnamespace AND indrelid <> 'effect'::regclass",
		w.name);
	sql(&w,
		"DO $$ DECLARE n name; BEGIN FOR n IN SELECT relname FROM expected LOOP "
		"EXECUTE format('ALTER INDEX %%I RENAME TO %%I', n, n || '_gone'); END LOOP; END "
		"$$");
	(void)findings();
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(concat(relname, f), ' ') FROM expected FULL JOIN "
			"(SELECT f FROM json_array_elements($j$%s$j$) f WHERE f ->> 'check' "
			"= 'index') x ON split_part(f ->> 'text', ' ', 2) = relname AND "
			"f ->> 'level' = level WHERE f IS NULL OR relname IS NULL",
			said),
		"");
	world_end(&w);
}
END_TEST

/* 100 000 keys in the time given, whose index has more than 100 MB. */
static void fill_inbox(const char *key, const char *within)
{
	sql(&w,
		"TRUNCATE inbox CASCADE; ALTER INDEX inbox_pkey SET (fillfactor = 10); "
		"INSERT INTO inbox SELECT now() - (1 - i / 1e5) * interval '%s', 1, "
		"%s || convert_to(repeat('x', 80), 'UTF8'), '' FROM generate_series(1, 100000) i; "
		"REINDEX INDEX inbox_pkey",
		within, key);
}

START_TEST(a_large_inbox_of_random_keys_gets_settings_for_the_server)
{
	static const char random_key[] = "uuid_send(md5(i::text)::uuid)";
	static const char *const counted[] = {"uuid_send(lpad(to_hex(i), 32, '0')::uuid)",
		"convert_to(format('%16s', '') || i + 950000, 'UTF8')",
		"convert_to(format('publisher %s: %8s', i % 20, i), 'UTF8')"};
	begin("size", "");
	for (size_t i = 0; i < sizeof counted / sizeof counted[0]; i++) {
		fill_inbox(counted[i], "2 minutes");
		EXPECT("", "");
	}
	fill_inbox(random_key, "2 minutes");
	sql(&w,
		"INSERT INTO inbox SELECT now() - interval '3 days' + i * interval '1 s', 2, "
		"int4send(i), '' FROM generate_series(1, 1000) i");
	EXPECT("warning size", "ALTER SYSTEM SET shared_buffers = '512MB', and restart");
	postgres_set("checkpoint_timeout", "1h");
	EXPECT("warning size, warning size", "ALTER SYSTEM SET max_wal_size = '3072MB'");
	postgres_set("checkpoint_timeout", NULL);
	fill_inbox(random_key, "7 days");
	inboxctl_ok(&w, ARGS("doctor"));
	ck_assert_ptr_nonnull(strstr(said, "shared_buffers = '512MB'"));
	sql(&w, "TRUNCATE inbox CASCADE");
	world_end(&w);
}
END_TEST

START_TEST(limits_and_settings_of_the_database_are_found)
{
	struct daemon d;
	begin("server", "    workers: 4\n    batch: {max: 10}\n");
	daemon_start_main(&w, &d);
	sql(&w, "ALTER ROLE inboxd CONNECTION LIMIT 7");
	WAIT_FOR(findings()[0] == '\0', 20); /* the daemon's own sessions are no others */
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w, "ALTER ROLE inboxd CONNECTION LIMIT 4");
	WAIT_FOR(strcmp(findings(), "warning connections") == 0, 20);
	ck_assert_ptr_nonnull(
		strstr(said, "needs 6 connections, but CONNECTION LIMIT of role inboxd allows 4"));
	sql(&w, "ALTER ROLE inboxd CONNECTION LIMIT -1");
	sql(&w, "UPDATE consumer SET paused_at = now() - interval '4 days'");
	EXPECT("warning retention", "paused for 4d, and keys are forgotten after 7d");
	sql(&w, "UPDATE consumer SET paused_at = NULL");
	postgres_set("autovacuum", "off");
	EXPECT("warning database", "autovacuum is off");
	postgres_set("autovacuum", NULL);
	sql(&w, "UPDATE migration SET sha256 = sha256('') WHERE version = 0");
	EXPECT("error database", "run inboxctl migrate");
	world_end(&w);
}
END_TEST

static void claim_version(const char *version)
{
	(void)broker_eval(
		"application:set_env(rabbit, server_properties, [{version, \"%s\"}])", version);
}

static bool notes_lost_node(const char *consumer, const char *arguments, const char *text)
{
	config_main(&w,
		"%s    topology: {type: quorum, arguments: {x-delivery-limit: 1000000%s}}\n",
		consumer, arguments);
	inboxctl_ok(&w, ARGS("doctor"));
	return strstr(said, text) != NULL;
}

#define SINGLE ", x-single-active-consumer: true"
#define LOST_FOR(ms) ", x-consumer-disconnected-timeout: " #ms

START_TEST(from_rabbitmq_4_3_on_the_timeout_for_lost_consumers_gets_a_note)
{
	static const char any[] = "if a cluster loses";
	const amqp_table_entry_t single = {amqp_cstring_bytes("x-single-active-consumer"),
		{.kind = AMQP_FIELD_KIND_BOOLEAN, .value.boolean = true}};
	world_begin(&w, "lost");
	queue_delete(&w, w.queue);
	claim_version("4.2.9");
	ck_assert(!notes_lost_node("", "", any));
	claim_version("4.3.0");
	ck_assert(notes_lost_node("", "", "by default 1m, and later ones overtake"));
	ck_assert(notes_lost_node("", LOST_FOR(5000), "for 5s, and later ones overtake"));
	ck_assert(!notes_lost_node("", LOST_FOR(0), any));
	ck_assert(!notes_lost_node("    workers: 2\n", "", any));
	ck_assert(notes_lost_node("    workers: 2\n    order: {entity: json:/a}\n", "", any));
	ck_assert(!notes_lost_node("", SINGLE LOST_FOR(5000), any));
	claim_version("5.0.0");
	ck_assert(notes_lost_node("", SINGLE, "stands still"));
	DECLARE(w.queue, QUORUM, entry_int("x-delivery-limit", 1000000), single);
	ck_assert(notes_lost_node("", SINGLE, "stands still"));
	(void)broker_eval("application:set_env(rabbit, server_properties, [])");
	world_end(&w);
}
END_TEST

START_TEST(time_limits_secrets_directories_and_the_clock_of_the_host_are_found)
{
	begin("host",
		"    handler_timeout: 2s\n    batch: {time: 30s}\n    breaker: {pause: 1h}\n");
	EXPECT("warning time_limits, warning time_limits", "breaker.pause");
	config_main(&w, "    handler_timeout: 20m\n");
	EXPECT("error configuration", "at most half of what the broker waits");

	config_main(&w, "%s", "");
	run_shell(&w, "sed -i 's,^runtime_directory: \",&/absent,' $1/inboxd.yaml", w.dir);
	EXPECT("warning runtime_directory", "inboxctl status will not find the daemon");

	char open[] = "/tmp/inboxd-doctor-XXXXXX";
	ck_assert_ptr_nonnull(mkdtemp(open));
	(void)snprintf(w.handlers, sizeof w.handlers, "%s", open);
	config_handler(&w, "sql", "    options: {statement: SELECT 1}\n");
	ck_assert_int_eq(chmod(open, 0777), 0);
	EXPECT("warning handler", "can be written by everybody");
	ck_assert_int_eq(chmod(open, 01777), 0);
	EXPECT("warning handler", "everybody can put files into");
	run_shell(&w, "chmod 755 $1; umask 022; echo a:0123456789abcdef >$1/tokens", open);
	w.handlers[0] = '\0';
	AUTO(free) char *web = xasprintf("web: {listen: 1, token_file: %s/tokens}\n", open);
	config_write(&w, "inboxd", web,
		"  main: {queue: %s, handler: sql, options: {statement: SELECT 1}}\n", w.queue);
	EXPECT("warning secrets", "chmod o=");
	run_shell(&w, "rm -r $1", open);

	config_main(&w, "%s", "");
	AUTO(free) char *file = xasprintf("%s/clock", w.dir);
	run_shell(&w, "printf '\\170\\0\\0\\0\\0\\0\\0\\0' >$1", file); /* 120 s */
	(void)setenv("INBOXD_FAULT_CLOCK", file, 1);
	(void)setenv("LD_PRELOAD", built("tests/handlers/preload_clock.so"), 1);
	EXPECT("warning clock", "behind this host's");
	(void)unsetenv("LD_PRELOAD");
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/doctor", a_good_setup_has_no_finding_and_is_not_changed,
	SLOW(queues_that_drop_messages_are_found_by_their_arguments),
	SLOW(policies_and_bindings_are_read_from_the_management_api),
	every_missing_index_and_an_invalid_one_are_found,
	SLOW(a_large_inbox_of_random_keys_gets_settings_for_the_server),
	limits_and_settings_of_the_database_are_found,
	SLOW(from_rabbitmq_4_3_on_the_timeout_for_lost_consumers_gets_a_note),
	time_limits_secrets_directories_and_the_clock_of_the_host_are_found)
