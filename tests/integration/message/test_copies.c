/* SPDX-License-Identifier: MIT */
/* Tests what the manuals promise of copies, corrections and discards, in each mode of dedup, with
 * each type of queue and each kind of order. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"
#include "message/props.h"

#include <stdio.h>

#define N(array_) (sizeof(array_) / sizeof((array_)[0]))

static struct world w;
static struct daemon d;

/* ---- the table ------------------------------------------------------------------------------- */

static const char *const modes[] = {"inbox", "own_key", "none", "shadow"};
static const char *const orders[] = {
	"{}", "{entity: json:/e}", "{entity: json:/e, version: json:/v}"};
enum { ORDER_BY_ENTITY = 1 };

/* One of these parts of a message has the word that tells the handler what to do.  The fingerprint
 * covers only the last part. */
enum part { IN_HEADER, IN_PROPERTY, IN_BODY, IN_FINGERPRINT, PARTS };

/* The handler rejects "bad" and "worse", and asks for a retry of "later".  It does the same with
 * "shut" and "wait" until the cause is mended, which happens between the two messages. */
static const struct story {
	const char *first;
	bool is_discarded;
	const char *second;
	const char *effect; /* is NULL if there is no effect, and both messages are parked */
} stories[] = {
	{"shut", false, "shut", "shut"},
	{"shut", true, "shut", "shut"},
	{"bad", false, "good", "good"},
	{"bad", true, "good", "good"},
	{"later", false, "good", "good"},
	{"wait", false, "bad", "wait"},
	{"bad", false, "worse", NULL},
	{"later", false, "bad", NULL},
	{"bad", true, "worse", NULL},
};

static const char work[] =
	"CREATE TABLE orders (id text PRIMARY KEY); CREATE TABLE mended (); "
	"CREATE TABLE expected (key text, effect text, is_discarded bool, has_next bool, "
	"is_same bool); GRANT ALL ON orders, mended TO PUBLIC; "
	"CREATE FUNCTION work(id text, word text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN "
	"IF word IN ('bad', 'worse') OR word = 'shut' AND NOT EXISTS (TABLE mended) THEN "
	"RAISE invalid_parameter_value; "
	"ELSIF word = 'later' OR word = 'wait' AND NOT EXISTS (TABLE mended) THEN RAISE 'wait'; "
	"END IF; INSERT INTO effect (key, body) VALUES (id, word::bytea); END $$";

static const char *queue_of(size_t consumer)
{
	static char name[100];
	(void)snprintf(name, sizeof name, "%s_%zu", w.queue, consumer);
	return name;
}

/* A change of the prefetch may return messages, and a redelivered copy does not undo a discard. */
static void add_consumer(struct buf *out, size_t i, const char *type)
{
	queue_declare(&w, queue_of(i), type);
	buf_addf(out,
		"  c%zu:\n    queue: %s\n    stream: %s\n    dedup: %s\n    order: %s\n"
		"    fingerprint: [json:/f]\n    breaker: {failures: 1000}\n    prefetch: 400\n"
		"    retry: {immediate: 0, delays: [1h]}\n    handler: sql\n    options:\n"
		"      parameters: [message_id, header:word, property:type, json:/b, json:/f]\n"
		"      statements:\n"
		"        - INSERT INTO orders VALUES ($1) ON CONFLICT (id) DO NOTHING\n"
		"        - SELECT work($1, concat($2::text, $3::text, $4::text, $5::text))\n"
		"%s",
		i, queue_of(i), strcmp(type, "stream") == 0 ? "true" : "false",
		modes[i / N(orders)], orders[i % N(orders)],
		i / N(orders) == 1 ? "      compare: SELECT true FROM orders WHERE id = $1\n" : "");
}

static void send_word(
	size_t consumer, const char *entity, const char *id, enum part part, const char *word)
{
	amqp_table_entry_t header = entry_text("word", part == IN_HEADER ? word : "");
	const amqp_basic_properties_t properties = {._flags = AMQP_BASIC_MESSAGE_ID_FLAG |
			AMQP_BASIC_HEADERS_FLAG | AMQP_BASIC_TYPE_FLAG,
		.message_id = amqp_cstring_bytes(id),
		.headers = {1, &header},
		.type = amqp_cstring_bytes(part == IN_PROPERTY ? word : "")};
	AUTO(free) char *body = xasprintf("{\"e\": \"%s\", \"v\": 1, \"b\": \"%s\", \"f\": \"%s\"}",
		entity, part == IN_BODY ? word : "", part == IN_FINGERPRINT ? word : "");
	publish(&w, queue_of(consumer), &(struct msg){.body = body, .properties = &properties});
}

/* Sends the first or the second message of each story to each consumer.  Returns their number. */
static int send_all(bool is_first)
{
	int n = 0;
	for (size_t c = 0; c < N(modes) * N(orders); c++) {
		for (size_t i = 0; i < N(stories) * PARTS; i++, n++) {
			const struct story *s = &stories[i / PARTS];
			const enum part part = (enum part)(i % PARTS);
			AUTO(free) char *key = xasprintf("%s/%zu %s%s-%s in %d",
				modes[c / N(orders)], c % N(orders), s->first,
				s->is_discarded ? " discarded" : "", s->second, part);
			AUTO(free) char *next = xasprintf("%s next", key);
			bool has_next = c % N(orders) == ORDER_BY_ENTITY && !s->is_discarded;
			send_word(c, key, key, part, is_first ? s->first : s->second);
			if (!is_first)
				continue;
			/* Without the inbox, a second content with another fingerprint may be the
			 * next message, and so waits for the first. */
			bool is_behind = has_next && c >= N(orders) && part == IN_FINGERPRINT &&
				(strcmp(s->first, "later") == 0 || strcmp(s->first, "wait") == 0);
			/* Any other second content is a correction, and the first no longer
			 * runs. */
			bool is_superseded = strcmp(s->first, "wait") == 0 &&
				(c < N(orders) || part != IN_FINGERPRINT);
			if (has_next)
				send_word(c, key, next, part, "good");
			sql(&w,
				"INSERT INTO expected VALUES ('%s', nullif('%s', ''), '%d', '%d', "
				"'%d')",
				key,
				s->effect != NULL && !is_behind && !is_superseded ? s->effect : "",
				s->is_discarded, has_next, part != IN_FINGERPRINT);
		}
	}
	publish_confirm(&w);
	return n;
}

/* ---- the oracle ------------------------------------------------------------------------------ */

/* Returns the keys for which a promise does not hold.  Either the right message has had its one
 * effect, before the next one of its entity, and no copy of it is left.  Or both messages are
 * parked. */
static const char *broken_promises(void)
{
	return sql_text(&w,
		"SELECT string_agg(x.key, '; ') FROM (SELECT x.key FROM expected x, "
		"LATERAL (SELECT string_agg(encode(body, 'escape'), ' ') AS words, max(seq) AS seq "
		"FROM effect WHERE key = x.key) e, "
		"LATERAL (SELECT max(seq) AS seq FROM effect WHERE key = x.key || ' next') n, "
		"LATERAL (SELECT count(*) AS n, count(*) FILTER (WHERE state <> 'discarded') AS "
		"held "
		"FROM parked WHERE key = key_of(x.key)) p "
		"WHERE NOT coalesce(CASE WHEN x.effect IS NULL "
		"THEN e.words IS NULL AND p.n = 2 AND n.seq IS NULL "
		"ELSE e.words = x.effect AND (p.held = 0 OR NOT x.is_same) AND "
		"(n.seq > e.seq OR NOT x.has_next) END, false) ORDER BY 1 LIMIT 8) x");
}

/* The waiting messages become due after their copies have failed.  Always true. */
static bool retry_behind_failed_copies(void)
{
	sql(&w,
		"SELECT parked_retry(p.id) FROM parked p JOIN expected x ON p.key = "
		"key_of(x.key) WHERE x.key ~ 'wait-' AND next_at > now() + '10 min' AND "
		"EXISTS (SELECT FROM parked o WHERE o.key = p.key AND o.state = 'failed')");
	return true;
}

static void run_table(const char *type)
{
	AUTO(buf) struct buf consumers = {0};
	world_begin(&w, "copies");
	sql(&w, "%s; ALTER ROLE inboxd SET search_path = %s", work, w.name);
	for (size_t i = 0; i < N(modes) * N(orders); i++)
		add_consumer(&consumers, i, type);
	config_write(&w, "inboxd", "", "%s", buf_str(&consumers));
	int n = send_all(true);
	int64_t n_next = sql_int(&w, "SELECT count(*) FROM expected WHERE has_next");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(parked(&w, NULL) == n + n_next, 120);

	WAIT_FOR(sql_int(&w,
			 "SELECT count(parked_discard(p.id)) FROM parked p JOIN expected x ON "
			 "p.key = key_of(x.key) WHERE is_discarded AND state <> 'discarded'") == 0,
		30);
	sql(&w, "INSERT INTO mended DEFAULT VALUES");
	(void)send_all(false);
	POLL_UNTIL(retry_behind_failed_copies() && broken_promises()[0] == '\0', 60, 200);
	ck_assert_str_eq(broken_promises(), "");
	ck_assert_int_eq(daemon_stop(&d), 0);
	for (size_t i = 0; i < N(modes) * N(orders); i++)
		queue_delete(&w, queue_of(i));
	world_end(&w);
}

START_TEST(the_promises_hold_with_a_classic_queue)
{
	run_table("classic");
}
END_TEST

START_TEST(the_promises_hold_with_a_quorum_queue)
{
	run_table("quorum");
}
END_TEST

START_TEST(the_promises_hold_with_a_stream)
{
	run_table("stream");
}
END_TEST

/* ---- what makes a copy differ ---------------------------------------------------------------- */

static void add_hex(struct buf *out, struct bytes b)
{
	for (size_t i = 0; i < b.size; i++)
		buf_addf(out, "%02x", b.data[i]);
}

/* Returns the digest of a message, which the caller frees.  `headers` are in wire form. */
static char *digest_of(struct props p, struct bytes headers, const char *routing_key)
{
	AUTO(buf) struct buf raw = {0}, hex = {0};
	p.value[PROP_HEADERS] = headers;
	props_encode(&raw, &p);
	add_hex(&hex, buf_bytes(&raw));
	return xstrdup(sql_text(&w, "SELECT message_digest('x', '%s', '\\x%s', 'body')",
		routing_key, buf_str(&hex)));
}

static bool is_same(struct props p, struct bytes a, struct props q, struct bytes b)
{
	AUTO(free) char *first = digest_of(p, a, "k"), *second = digest_of(q, b, "k");
	return strcmp(first, second) == 0;
}

/* Adds a header of this type between two others, and perhaps one of the broker. */
static void add_headers(struct buf *out, uint8_t letter, uint8_t byte, bool is_redelivered)
{
	const struct field_type *type = field_type(letter);
	bool has_length = type->kind >= FIELD_STRING;
	size_t size = has_length ? 1 : type->kind == FIELD_DECIMAL ? 5 : type->size;
	field_add_string(out, is_redelivered ? "z" : "a", bytes_str("text"));
	buf_add(out, "\1h", 2);
	buf_add_byte(out, letter);
	if (has_length)
		buf_add_u32(out, 1);
	for (size_t i = 0; i < size; i++)
		buf_add_byte(out, i + 1 == size ? byte : 0);
	if (is_redelivered)
		field_add_integer(out, "x-delivery-count", 3);
	field_add_string(out, is_redelivered ? "a" : "z", bytes_str("text"));
}

START_TEST(each_part_counts_but_not_what_the_broker_adds)
{
	static const struct bytes none;
	const struct props plain = {0};
	AUTO(buf) struct buf offset = {0};
	world_begin(&w, "digest");
	for (int i = 0; i < PROP_COUNT; i++) {
		struct props one = {0}, two = {0};
		size_t size =
			prop_number_size((enum prop)i) != 0 ? prop_number_size((enum prop)i) : 3;
		one.value[i] = bytes_of("11111111", size);
		two.value[i] = bytes_of("21111111", size);
		ck_assert_msg(is_same(one, none, two, none) ==
				(i == PROP_HEADERS || i == PROP_DELIVERY_MODE),
			"%s", prop_names[i]);
	}
	for (int letter = 'A'; letter <= 'z'; letter++) {
		AUTO(buf) struct buf sent = {0}, redelivered = {0}, other = {0};
		enum field_kind kind = field_type((uint8_t)letter)->kind;
		if (kind == FIELD_ABSENT)
			continue;
		add_headers(&sent, (uint8_t)letter, 0, false);
		add_headers(&redelivered, (uint8_t)letter, 0, true);
		add_headers(&other, (uint8_t)letter, 1, false);
		ck_assert_msg(is_same(plain, buf_bytes(&sent), plain, buf_bytes(&redelivered)),
			"%c", letter);
		ck_assert_msg(is_same(plain, buf_bytes(&sent), plain, buf_bytes(&other)) ==
				(kind == FIELD_VOID),
			"%c", letter);
		/* An edit may store truncated properties. */
		for (size_t cut = 1; cut < sent.size; cut++)
			ck_assert(
				!is_same(plain, buf_bytes(&sent), plain, bytes_of(sent.data, cut)));
	}
	field_add_integer(&offset, "x-stream-offset", 7);
	ck_assert(is_same(plain, none, plain, buf_bytes(&offset)));
	AUTO(free) char *here = digest_of(plain, none, "here"),
			*there = digest_of(plain, none, "there");
	ck_assert_str_ne(here, there);
	world_end(&w);
}
END_TEST

/* ---- a stream that is read again, and another rule ------------------------------------------- */

static void send_gated(const char *id, const char *body)
{
	AUTO(free) char *act = xasprintf("reject-unless:%s/mended", w.dir);
	publish(&w, w.queue, &(struct msg){.id = id, .body = body, .act = act});
	publish_confirm(&w);
}

static void mend(void)
{
	AUTO(free) char *path = xasprintf("%s/mended", w.dir);
	touch(path);
}

START_TEST(a_discarded_message_does_not_run_when_its_stream_is_read_again)
{
	world_begin(&w, "again");
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, "stream");
	config_main(&w, "    stream: true\n");
	daemon_start_main(&w, &d);
	for (int i = 1; i <= 2; i++) {
		send_gated("a", "x");
		wait_for_parked_states(&w, "a failed");
		WAIT_FOR(sql_text(&w, "SELECT parked_discard(id) FROM parked")[0] == '\0', 10);
	}
	mend();
	sql(&w, "UPDATE stream SET next_offset = 0");
	WAIT_FOR(log_lines(&d, "event=stream_rewound") == 1, 30);
	publish_text(&w, "last", "x");
	WAIT_FOR(effects(&w) != 0, 30);
	ck_assert_str_eq(parked_states(&w), "a discarded");
	ck_assert_str_eq(effects_in_order(&w), "last");
	world_end(&w);
}
END_TEST

/* The daemon cannot know that this copy was sent after the discard. */
START_TEST(a_redelivered_copy_of_a_discarded_message_is_logged)
{
	world_begin(&w, "logged");
	config_main(&w, "%s", "");
	daemon_start_main(&w, &d);
	send_gated("a", "x");
	wait_for_parked_states(&w, "a failed");
	ck_assert_int_eq(daemon_stop(&d), 0);
	WAIT_FOR(sql_text(&w, "SELECT parked_discard(id) FROM parked")[0] == '\0', 10);
	mend();
	send_gated("a", "x");
	ck_assert_int_eq(requeue_messages(&w, w.queue), 1);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=stays_discarded") == 1 && is_settled(w.queue), 30);
	ck_assert_str_eq(parked_states(&w), "a discarded");
	world_end(&w);
}
END_TEST

START_TEST(parked_messages_follow_a_changed_key_rule)
{
	world_begin(&w, "rule");
	config_main(&w, "%s", "");
	daemon_start_main(&w, &d);
	send_gated("random 1", "{\"id\": \"a\"}");
	send_gated("random 2", "{\"id\": \"a\"}");
	publish_text(&w, "reused", "{\"id\": \"b\"}");
	publish_text(&w, "reused", "{\"id\": \"c\"}");
	WAIT_FOR(parked(&w, "rejected") == 2 && parked(&w, "mismatch") == 1, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);

	mend();
	config_main(&w, "    key: json:/id\n");
	inboxctl_ok(&w, ARGS("consumers", "accept", "main"));
	ck_assert_int_eq(sql_int(&w, "SELECT count(parked_retry(id)) FROM parked"), 0);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(parked(&w, NULL) == 0, 30);
	publish_text(&w, "random 3", "{\"id\": \"a\"}");
	WAIT_FOR(is_settled(w.queue), 30);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(encode(body, 'escape')::json ->> 'id', ' ' ORDER "
			"BY body) FROM effect"),
		"a b c");
	world_end(&w);
}
END_TEST

/* The old key of one message is the new key of another one. */
START_TEST(a_key_of_the_old_rule_makes_no_parked_message_a_duplicate)
{
	static const char *const rules[][2] = {{"body", "[json:/n]"}, {"none", "none"}};
	for (int i = 0; i < 2; i++) {
		world_begin(&w, i == 0 ? "other_rules" : "no_fingerprint");
		config_main(&w, "    fingerprint: %s\n", rules[i][0]);
		daemon_start_main(&w, &d);
		send_gated("7", "{\"id\": \"500\", \"n\": 1}");
		WAIT_FOR(parked(&w, "rejected") == 1, 30);
		ck_assert_int_eq(daemon_stop(&d), 0);
		config_main(&w, "    key: json:/id\n    fingerprint: %s\n", rules[i][1]);
		inboxctl_ok(&w, ARGS("consumers", "accept", "main"));
		daemon_start(&w, "inboxd", &d);
		publish_text(&w, "other", "{\"id\": \"7\", \"n\": 2}");
		WAIT_FOR(effects(&w) == 1, 30);
		mend();
		ck_assert_int_eq(
			sql_int(&w, "SELECT count(*) FROM parked WHERE parked_retry(id) IS NULL"),
			1);
		WAIT_FOR(parked(&w, NULL) == 0, 30);
		ck_assert_int_eq(effects(&w), 2);
		world_end(&w);
	}
}
END_TEST

START_TEST(an_accept_of_other_options_leaves_the_keys_of_parked_messages_valid)
{
	world_begin(&w, "same_rules");
	config_main(&w, "%s", "");
	daemon_start_main(&w, &d);
	send_gated("7", "{}");
	WAIT_FOR(parked(&w, "rejected") == 1, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	static const char *const options[] = {"retention: {keep: 2d}", "key: json:/id"};
	for (int i = 0; i < 2; i++) {
		config_main(&w, "    %s\n", options[i]);
		inboxctl_ok(&w, ARGS("consumers", "accept", "main"));
		ck_assert_int_eq(
			sql_int(&w,
				"SELECT has_old_key(consumer, key, parked_at)::int FROM parked"),
			i);
	}
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(240, "integration/copies",
	an_accept_of_other_options_leaves_the_keys_of_parked_messages_valid,
	SLOW(the_promises_hold_with_a_classic_queue), SLOW(the_promises_hold_with_a_quorum_queue),
	SLOW(the_promises_hold_with_a_stream), each_part_counts_but_not_what_the_broker_adds,
	a_discarded_message_does_not_run_when_its_stream_is_read_again,
	a_redelivered_copy_of_a_discarded_message_is_logged,
	parked_messages_follow_a_changed_key_rule,
	SLOW(a_key_of_the_old_rule_makes_no_parked_message_a_duplicate))
