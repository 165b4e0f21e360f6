/* SPDX-License-Identifier: MIT */
/* Implements the handler that takes steps, and the protocol of what its host does. */
#include "as_handler.h"
#include "steps.h"

#include "base/fd.h"

#include <ctype.h>
#include <fnmatch.h>

struct steps steps;
static char texts[STEPS_MESSAGES][256];

/* ---- the protocol ---------------------------------------------------------------------------- */

void steps_note(const char *fmt, ...)
{
	char text[2048];
	FORMAT_ARGUMENTS(text, fmt);
	buf_addf(&steps.protocol, "%s%s", steps.protocol.size != 0 ? " " : "", text);
}

static void add_error(const struct err *e)
{
	if (e->sqlstate[0] != '\0' || e->said[0] != '\0')
		buf_addf(&steps.protocol, "(%s/%s/%s)", e->sqlstate, e->text, e->said);
	else if (e->text[0] != '\0' || e->is_raised)
		buf_addf(&steps.protocol, "(%s)", e->text);
}

void steps_note_rc(enum rc rc)
{
	steps_note("%s", rc_name(rc));
	if (rc != RC_OK) {
		ck_assert_int_eq(world.err.rc, rc);
		add_error(&world.err);
	}
}

/* clang-format off */
#define FLAGS(X) \
	X(is_duplicate) X(is_mismatch) X(is_again) X(is_repeated) X(is_held_back) X(delay_ms) \
	X(spares_breaker) X(is_least_delay) X(is_too_large) X(is_suspended) \
	X(blames_handler)
/* clang-format on */
#define SET_FLAG(name) .name = 1,
#define NOTE_FLAG(name) buf_add_str(&steps.protocol, item->name ? "," #name : "");

void steps_note_item(const struct host_item *item)
{
	static const char *const outcomes[] = {"done", "retry", "reject", "broken", "not_run"};
	const char *const attached[] = {item->attached.statement, item->attached.error,
		item->attached.output, item->content_type, item->unprotected, item->warning};
	steps_note("%s", outcomes[item->outcome]);
	FLAGS(NOTE_FLAG)
	add_error(&item->err);
	if (item->result.data != NULL)
		buf_addf(&steps.protocol, "=%.*s", (int)item->result.size,
			(const char *)item->result.data);
	for (size_t i = 0; i < sizeof attached / sizeof attached[0]; i++)
		if (attached[i] != NULL && attached[i][0] != '\0')
			buf_addf(&steps.protocol, "<%s>", attached[i]);
}

void steps_expect(const char *pattern, const char *file, int line)
{
	const char *protocol = buf_str(&steps.protocol);
	ck_assert_msg(fnmatch(pattern, protocol, 0) == 0, "%s:%d:\n%.900s\nis not\n%s", file, line,
		protocol, pattern);
}

/* ---- the handler ----------------------------------------------------------------------------- */

/* All messages are redelivered, which tells their calls from those without a message. */
static struct inboxd_value name_of(const struct inboxd_host *h, struct inboxd_call *c)
{
	return h->redelivered(c) ? h->get(c, "routing_key") : inboxd_null();
}

/* Takes some of each kind of memory that the host lends. */
static int32_t use_memory(const struct inboxd_host *h, struct inboxd_call *c)
{
	enum { SIZE = 4000 };
	const struct inboxd_value text = {memset(h->alloc(c, SIZE), '\\', SIZE), SIZE};
	struct inboxd_rows *rows;
	(void)h->bytea(c, text);
	(void)h->set_result(c, text.data, text.size, NULL);
	h->attach(c, "error", text);
	for (int i = 0; i < SIZE / 10; i++)
		(void)h->json_tree(c, inboxd_text("1"));
	return h->exec(c, "SELECT repeat('x', 4000)", 0, NULL, &rows);
}

static int32_t take(const struct inboxd_host *h, struct inboxd_call *c, char *step, int32_t last)
{
#define STEP(name, ...)              \
	if (strcmp(word, name) == 0) \
	return (__VA_ARGS__)
#define NOTE(name, ...) STEP(name, steps_note(__VA_ARGS__), last)
	if (isupper((unsigned char)*step))
		return h->exec(c, step, 0, NULL, NULL);
	const char *word = strsep(&step, " "), *rest = step != NULL ? step : "";
	const struct inboxd_value value = inboxd_text(rest), name = name_of(h, c);
	STEP("", last);
	STEP("done", INBOXD_DONE);
	STEP("return", (int32_t)strtol(rest, NULL, 10));
	STEP("retry", h->retry(c, step, 0));
	STEP("reject", h->reject(c, step));
	STEP("misuse", h->misuse(c, rest));
	STEP("serializable", h->repeat(c, INBOXD_SERIALIZABLE, NULL));
	STEP("refused", h->omit_entry(c, "nothing"), last);
	STEP("bad_option", h->bad_option(c, "", rest));
	STEP("write", h->queue(c, "SELECT write($1)", 1, &name));
	STEP("insert",
		h->queue(c, "INSERT INTO letters VALUES ($1)", 1, step != NULL ? &value : &name));
	STEP("error", h->exec(c, "SELECT raise($1)", 1, &value, NULL));
	STEP("late", h->queue(c, "SELECT raise($1)", 1, &value));
	STEP("queue", h->queue(c, rest, 0, NULL));
	STEP("copy", h->copy_begin(c, "COPY letters FROM STDIN"));
	STEP("raw", PQclear(PQexec(h->conn(c), rest)), last);
	STEP("failed", h->failed(c, rest, "x"));
	STEP("full", h->failed_in(c, "53100", "mdextend", rest));
	STEP("lost", h->lost(c, rest, "gone"));
	STEP("unseen_loss", db_raw_lost(steps.db, ""), last);
	STEP("unseen",
		(int32_t)db_exec(steps.db, as_handler(rest), 0, NULL, false, NULL, &world.err));
	STEP("publish", h->publish(c, "x", "k", value, NULL, NULL));
	STEP("parse", h->json_tree(c, value), last);
	STEP("end_batch", h->end_batch(c), last);
	STEP("count", h->count(c, "seen", 1), last);
	STEP("keep", h->set_state(c, &steps), h->watch(c, 0, 1));
	STEP("defer", h->defer(c, NULL), last);
	STEP("print", dprintf(steps.output_fd, "%s\n", rest), last);
	STEP("memory", use_memory(h, c));
	STEP("scribble", h->alloc(c, 1000), last);
	NOTE("say", "%s", rest);
	NOTE("told", "told=%d", last);
	NOTE("who", "%s", host_route(steps.host)->name);
	NOTE("state", "state=%d", h->state(c) != NULL);
	NOTE("previous", "rolled_back=%d", h->previous(c) == INBOXD_ROLLED_BACK);
	NOTE("time", "%dm", (int)((h->time_left(c) + 59999) / 60000));
	NOTE("read", "%s:%u", h->body(c).data, h->json_tree(c, inboxd_null())->count);
	ck_abort_msg("there is no step \"%s\"", word);
	return last;
}

/* A step that begins with a digit is taken for that message of the batch. */
static int32_t take_all(const struct inboxd_host *h, struct inboxd_call *c, const char *text)
{
	AUTO(free) char *copy = xstrdup(text);
	int32_t result = INBOXD_DONE;
	for (char *rest = copy, *step; (step = strsep(&rest, ";")) != NULL;) {
		step += strspn(step, " ");
		result = isdigit((unsigned char)*step)
			? take(h, h->batch_item(c, (uint32_t)(*step - '0')), step + 2, result)
			: take(h, c, step, result);
	}
	return result;
}

int32_t take_steps(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value name = name_of(host, call);
	if (name.size != 0)
		return take_all(host, call, texts[name.data[0] - 'a']);
	for (uint32_t i = 0; i < host->batch_size(call); i++)
		(void)take_all(host, host->batch_item(call, i), texts[i]);
	return take_all(host, call, steps.whole);
}

/* ---- its host -------------------------------------------------------------------------------- */

/* With this deadlock_timeout, the short limits of a batch are long enough for a slow machine. */
void steps_begin(void)
{
	inbox_world_begin("");
	(void)admin("ALTER ROLE inboxd SET deadlock_timeout = '10min'; "
		    "ALTER ROLE inboxd SET synchronous_commit = off; "
		    "SET synchronous_commit = off; SET ROLE inboxd; "
		    "CREATE TABLE letters (letter text CHECK (letter <> 'bad')); "
		    "CREATE FUNCTION write(text) RETURNS void LANGUAGE sql "
		    "AS 'INSERT INTO letters VALUES ($1)'; "
		    "CREATE FUNCTION raise(text) RETURNS void LANGUAGE plpgsql "
		    "AS $$ BEGIN RAISE 'x' USING ERRCODE = $1; END $$; RESET ROLE");
}

void steps_end(void)
{
	host_free(steps.host);
	db_conn_close(steps.db);
	config_free(steps.config);
	effect_clear(&steps.effect);
	buf_done(&steps.protocol);
	inbox_world_end();
}

void steps_new_host(const char *options, struct inboxd_handler handler)
{
	AUTO(buf) struct buf text = {0}, errors = {0};
	host_free(steps.host);
	config_free(steps.config);
	buf_addf(&text,
		"databases: {default: {conninfo: dbname=x}, "
		"pooler: {conninfo: dbname=y, prepared_statements: false}}\n"
		"broker: {uri: amqp://localhost}\n"
		"consumers: {main: {queue: q, handler_timeout: 5m, %s%s%s}}\n",
		strstr(options, "database:") == NULL ? "database: default, " : "",
		strstr(options, "handler:") == NULL ? "handler: h, " : "", options);
	steps.config = config_parse("test.yaml", buf_bytes(&text), &errors);
	ck_assert_msg(steps.config != NULL, "%s", buf_str(&errors));
	steps.consumer = steps.config->consumers[0];
	steps.handler = handler;
	steps.handler.abi_minor = INBOXD_ABI_MINOR;
	steps.host = host_new(&steps.handler, steps.consumer->routes[0]);
}

void steps_open(const char *whole)
{
	struct db_limits limits = host_limits(steps.host, 60000);
	limits.broker = NULL; /* The session outlasts the configuration. */
	host_close(steps.host);
	if (steps.db == NULL || db_tx_state(steps.db) != DB_TX_NONE) {
		db_conn_close(steps.db);
		MUST_OK(db_conn_open(
			world.a.consumer->database, "steps", limits, &steps.db, &world.err));
	}
	steps.whole = whole;
	steps_note_rc(host_open(steps.host, steps.db, NULL, &world.err));
}

size_t steps_set_messages(const char *messages)
{
	static struct message plain[STEPS_MESSAGES];
	static struct source_message sources[STEPS_MESSAGES];
	static const struct host_item call = {
		.is_duplicate = true, .unprotected = "open", .warning = "beware"};
	size_t n = 0;
	for (const char *at = messages, *end = at; end != NULL; n++) {
		ck_assert_uint_lt(n, STEPS_MESSAGES);
		end = strstr(at, " | ");
		(void)snprintf(
			texts[n], sizeof texts[n], "%.*s", end != NULL ? (int)(end - at) : 255, at);
		at = end != NULL ? end + 3 : at;
		plain[n] = (struct message){.routing_key = bytes_of(&"abc"[n], 1),
			.properties = bytes_of("\0", 2),
			.body = bytes_str("{\"n\":1}"),
			.body_size = 7,
			.redelivered = true};
		source_message_init(&sources[n], &plain[n]);
		steps.items[n] = (struct host_item){
			.route = steps.consumer->routes[n % steps.consumer->n_routes],
			.message = &sources[n],
			.key = bytes_str("\001k"),
			.effect = &steps.effect,
			.call = &call,
			.err = {.sqlstate = "old", .is_raised = true, .text = "old", .said = "old"},
			.result = bytes_str("old"),
			.content_type = "old",
			.unprotected = "old",
			.warning = "old",
			.attached.output = "old",
			FLAGS(SET_FLAG)};
	}
	return n;
}

static void note_report(enum rc rc, const struct host_report *report, size_t n)
{
	if (rc != RC_UNAVAILABLE && report->failed != n) {
		steps_note("%s@%zu", rc_name(rc), report->failed);
		ck_assert_uint_lt(report->failed, n);
		ck_assert_int_eq(world.err.rc, rc);
		ck_assert_str_eq(world.err.text, steps.items[report->failed].err.text);
	} else {
		steps_note_rc(rc);
	}
	for (size_t i = 0; rc != RC_UNAVAILABLE && i < n; i++)
		steps_note_item(&steps.items[i]);
	if (report->has_ended_batch)
		steps_note("ended");
	if (report->suspects_join)
		steps_note("suspects_join");
	if (report->joined_rows != 0)
		steps_note("joined=%zu", report->joined_rows);
}

void steps_handle(const char *before, const char *messages, struct host_try how)
{
	const size_t n = steps_set_messages(messages);
	struct host_report report = {.failed = SIZE_MAX};
	db_queue_begin(steps.db);
	if (before != NULL)
		db_queue(steps.db, as_handler(before), 0, NULL, false, NULL);
	enum rc rc = host_traits(steps.host)->has_perform && !how.follows_calls
		? host_perform(steps.host, steps.items, &how, &report, &world.err)
		: host_handle(steps.host, steps.items, n, &how, &report, &world.err);
	if (rc == RC_OK)
		db_queue_commit(steps.db);
	db_sync(steps.db);
	if (rc == RC_OK)
		rc = host_collect_results(steps.host, &report, &world.err);
	note_report(rc, &report, n);
	if (db_sync_end(steps.db, &world.err) != RC_OK && rc == RC_OK)
		steps_note("COMMIT fails");
	db_queue_rollback(steps.db);
	(void)!db_run(steps.db, &world.err);
	host_note_end(steps.host, rc == RC_OK);
	(void)!db_conn_reset(steps.db, &world.err);
	const char *effects = admin("WITH d AS (DELETE FROM letters RETURNING *) "
				    "SELECT string_agg(letter, '' ORDER BY letter) FROM d");
	if (effects[0] != '\0')
		steps_note("+%s", effects);
}
