/* SPDX-License-Identifier: MIT */
/* Is the consumer of a script's worker: sends it commands, and says what it answers. */
#include "encode.h"
#include "internal.h"
#include "pooler.h"
#include "process.h"
#include "runner.h"

#include "base/clock.h"
#include "consumer/broker/receive.h"
#include "message/draft.h"
#include "db/db.h"
#include "stats/alone.h"

#include <ctype.h>
#include <poll.h>
#include <sys/wait.h>
#include <zlib.h>

enum { MOST_DELIVERIES = 256, MOST_ROUNDS = 40, PATIENCE_MS = 20000, PIECE = 1024 };

/* Its tag is its index. */
struct delivery {
	char text[200]; /* As the script has it: ID[:BODY][,NAME[=VALUE]]... */
	enum park_reason reason;
	bool is_settled;
};

static struct {
	char top[300], database[200], path[400];
	struct config *config;
	struct process process;
	bool is_dev, is_ready, is_refused, is_together;
	bool was_refused; /* A refused login may be reported after logins work again. */
	struct delivery deliveries[MOST_DELIVERIES];
	size_t n_deliveries;
	struct retry_ref taken;
	struct err failure; /* It has come before the following crashes, unless it is RC_OK. */
	struct batch_wish wish;
	int awaited;        /* Counts the answers that are still to come. */
	bool needs_flush;   /* An outcome permits an acknowledgement that relies on a commit. */
	struct buf answers; /* Holds the line that says what the worker has sent. */
} w;

/* ---- notices --------------------------------------------------------------------------------- */

static void add_outcome(enum outcome outcome)
{
#define NAME(outcome, ...) #outcome,
	static const char *const names[] = {OUTCOMES(NAME)};
	for (const char *p = strchr(names[outcome], '_') + 1; *p != '\0'; p++)
		buf_add_byte(&w.answers, (uint8_t)tolower(*p));
}

static void add_due(uint64_t ms)
{
	if (ms != UINT64_MAX && ms > UINT64_C(400) * 24 * 3600 * 1000)
		buf_add_str(&w.answers, " due=far");
	else if (ms != UINT64_MAX)
		buf_addf(&w.answers, " due=%" PRIu64 "m", (ms + 36000) / 60000);
}

static void add_summary(const struct summary *s)
{
	add_due(s->next_due_ms);
	if (s->parked != 0)
		buf_addf(&w.answers, " parked=%d", (int)s->parked);
	if (s->flags != 0)
		buf_addf(&w.answers, " flags=%d", s->flags);
	if (s->late_s >= 60)
		buf_addf(&w.answers, " late=%" PRIu32 "m", s->late_s / 60);
	if (s->pause.size != 0)
		buf_add_str(&w.answers, " paused");
}

static void take_outcomes(const struct notice *m)
{
	for (struct reader r = reader_of(m->outcomes.entries); reader_left(&r) != 0; w.awaited--) {
		const struct outcome_entry entry = outcome_entry_decode(&r);
		const enum outcome outcome = entry.outcome;
		struct delivery *d = &w.deliveries[entry.ref.tag];
		d->is_settled = outcome_traits[outcome].settles;
		w.needs_flush |= d->is_settled && outcome != OUTCOME_IGNORED &&
			!w.config->consumers[0]->stream;
		buf_addf(&w.answers, "%.*s ", (int)strcspn(d->text, ":,"), d->text);
		add_outcome(outcome);
		buf_add_str(&w.answers, reader_left(&r) != 0 ? ", " : "");
	}
	add_due(m->outcomes.next_due_ms);
}

static void take_notice(const struct notice *m)
{
	static const char *const names[] = {[FROM_READY] = "ready",
		[FROM_DOWN] = "down",
		[FROM_OUTCOMES] = "",
		[FROM_CALLS] = "",
		[FROM_TAKEN] = "taken",
		[FROM_SUMMARY] = "answer ",
		[FROM_OFFSET] = "offset",
		[FROM_LEAVING] = "leaving",
		[FROM_HELD_BACK] = "held back",
		[FROM_GROUP_HELD] = "group held",
		[FROM_AT_RISK] = "at risk",
		[FROM_RETRY_CALL] = "call ",
		[FROM_DELAYED] = "delayed "};
	w.awaited += (m->type == FROM_RETRY_BEGUN) - (m->type == FROM_RETRY_CALL) -
		(m->type == FROM_SUMMARY);
	if (names[m->type] == NULL || (m->type == FROM_DOWN && w.was_refused && !w.is_ready))
		return;
	if (m->type == FROM_READY)
		w.was_refused = w.is_refused;
	buf_addf(&w.answers, "%s%s", w.answers.size != 0 ? "; " : "", names[m->type]);
	if (m->type == FROM_READY || m->type == FROM_DOWN)
		w.is_ready = m->type == FROM_READY;
	if (m->type == FROM_DOWN && m->down.rc == RC_FATAL) {
		buf_addf(&w.answers, ": %.*s", (int)m->down.text.size, m->down.text.data);
	} else if (m->type == FROM_OUTCOMES || m->type == FROM_CALLS) {
		w.wish = m->outcomes.wish;
		take_outcomes(m);
	} else if (m->type == FROM_TAKEN) {
		w.taken = m->taken.retry;
		buf_addf(&w.answers, " %" PRIu32 " lane=%d", m->taken.n, m->taken.lane);
	} else if (m->type == FROM_SUMMARY) {
		add_outcome(m->answer.outcome);
		add_summary(&m->answer.summary);
	} else if (m->type == FROM_RETRY_CALL || m->type == FROM_DELAYED) {
		add_outcome(m->type == FROM_DELAYED ? m->delayed : m->retry_call.outcome);
	} else if (m->type == FROM_AT_RISK) {
		buf_addf(&w.answers, " %" PRIu32, m->deliveries);
	} else if (m->type == FROM_OFFSET) {
		buf_addf(&w.answers, " %" PRIu64 "%s", m->position.offset,
			m->position.mark != 0 ? " marked" : "");
	}
}

/* Reads notices until all answers have come, and the worker has a session and has made so much
 * progress.  Returns false if it has ended. */
static bool await(uint64_t progress)
{
	struct channel *channel = &w.process.channel;
	const int64_t until_ms = now_ms() + (int64_t)(PATIENCE_MS * wait_factor());
	struct pollfd input = {.fd = channel->fd, .events = POLLIN};
	struct notice notice;
	(void)!channel_flush(channel);
	while (w.awaited > 0 || !(w.is_ready || w.is_refused) ||
		stats_get(w.process.slot, STATS_progress) < progress || poll(&input, 1, 0) == 1) {
		if (now_ms() > until_ms)
			script_fail("the worker has stopped after: %s", buf_str(&w.answers));
		if (poll(&input, 1, progress != 0 ? 1 : 100) == 1 && channel_fill(channel) != RC_OK)
			return false;
		for (struct frame f; channel_next(channel, &f) == 1; take_notice(&notice))
			ck_assert(notice_decode(&f, &notice));
	}
	return true;
}

/* The locks of a session last until the server has noticed its end. */
static void await_sessions(bool is_alive)
{
	while (pooler_is_under_test() &&
		*tables_ask("SELECT count(*) > 0 FROM pg_stat_get_activity(NULL) "
			    "WHERE application_name LIKE 'inboxd%%' AND state <> 'idle'") == 't')
		sleep_ms(1);
	while (!pooler_is_under_test() &&
		*tables_ask("SELECT count(*) > %d FROM pg_stat_get_activity(NULL) "
			    "WHERE usesysid = 'inboxd'::regrole",
			is_alive ? statements_sessions() : 0) == 't')
		sleep_ms(1);
}

static int end_worker(void)
{
	const int code = process_end(&w.process);
	await_sessions(false);
	return code;
}

#define COMMAND(...) command_encode(&w.process.channel, (struct command){.type = __VA_ARGS__})

/* When the worker takes a further command that does nothing, it has finished all before. */
static void finish(void)
{
	bool is_alive = await(0);
	if (is_alive) {
		COMMAND(TO_PARK_ABORT);
		is_alive = await(stats_get(w.process.slot, STATS_progress) + 1);
	}
	statements_watch(false);
	if (strstr(buf_str(&w.answers), "down") != NULL)
		await_sessions(is_alive);
	if (strcmp(buf_str(&w.answers), "ready") != 0)
		say("%s", buf_str(&w.answers));
	buf_clear(&w.answers);
	if (!is_alive) /* It may log after it has closed the channel. */
		(void)waitid(P_PID, (id_t)w.process.pid, &(siginfo_t){0}, WEXITED | WNOWAIT);
	process_say(&w.process);
	if (!is_alive)
		say("the worker has ended with %d", end_worker());
}

/* Sends the encoded commands.  A commit on which an acknowledgement relies must be on the disk, and
 * so must all earlier ones, such as that of a duplicate's first copy. */
static void exchange(int n_answers)
{
	w.awaited += n_answers;
	if (w.is_together) {
		w.is_together = false;
		return;
	}
	AUTO(free) char *lsn = xstrdup(tables_ask("SELECT pg_logical_emit_message(false, '', '')"));
	w.needs_flush = false;
	statements_watch(true);
	finish();
	if (w.needs_flush && *tables_ask("SELECT pg_current_wal_flush_lsn() > '%s'", lsn) != 't')
		script_fail("a delivery is settled, but its commit is not on the disk");
	tables_say_changes();
}

/* ---- the worker's life ----------------------------------------------------------------------- */

static void stop(void)
{
	const int code = w.process.pid != 0 ? end_worker() : 0;
	if (code != 0)
		script_fail("the worker has ended with %d", code);
}

/* No case should depend on how long a batch takes, or on chance. */
static void configure(const char *consumer)
{
	AUTO(buf) struct buf text = {0}, errors = {0};
	stop();
	buf_addf(&text,
		"%s\nhandlers: {directory: ['%s', '%s']}\nbroker: {uri: 'amqp://127.0.0.1:1'}\n"
		"database: {conninfo: '%s port=%d sslmode=disable gssencmode=disable "
		"%s', schema: " SCRIPT_SCHEMA ", %s}\n"
		"defaults: {handler_timeout: 1m, batch: {max: 100, time: 90s}, "
		"retry: {immediate: 1, delays: [5m], jitter: 0%%}}\n"
		"consumers: {main: {%s%s%s}}\n",
		w.top, built("handlers"), built("tests/handlers"),
		environment("INBOXD_TEST_CONNINFO"), statements_port(),
		pooler_is_under_test() ? "" : "options=-csearch_path=scratch,script", w.database,
		strstr(consumer, "queue:") == NULL ? "queue: q, " : "",
		strstr(consumer, "handler:") == NULL ? "handler: scripted, " : "", consumer);
	config_free(w.config);
	w.config = config_parse("script", buf_bytes(&text), &errors);
	if (w.config == NULL)
		script_fail("%s", buf_str(&errors));
	(void)snprintf(w.path, sizeof w.path, "%s/script.yaml", environment("INBOXD_TEST_DIR"));
	script_write(w.path, buf_str(&text), "");
}

static const struct config_consumer *start(void)
{
	if (w.config == NULL)
		configure("");
	if (w.process.pid == 0) {
		statements_renew_pool();
		process_start(&w.process, w.config, w.is_dev);
		COMMAND(TO_ORIGIN, .origin = {"", "", "/"});
		w.awaited = 0;
		w.is_ready = false;
		finish();
	}
	if (w.process.pid == 0)
		script_fail("the worker does not start");
	return w.config->consumers[0];
}

void worker_reset(void)
{
	stop();
	if (w.is_refused)
		statements_refuse(false);
	config_free(w.config);
	buf_done(&w.answers);
	memset(&w, 0, sizeof w);
}

/* ---- deliveries ------------------------------------------------------------------------------ */

static void deflate_body(struct draft *draft, struct bytes body)
{
	static uint8_t packed[1024];
	uLongf size = sizeof packed;
	ck_assert_int_eq(compress(packed, &size, body.data, body.size), Z_OK);
	draft->message.body = bytes_of(packed, size);
	if (body.size == 0) /* This stands for a damaged body. */
		packed[size - 1]++;
	draft->props.value[PROP_CONTENT_ENCODING] = bytes_str("deflate");
}

static void read_detail(char *text, struct draft *draft, struct item *item)
{
	static const char *const flags[] = {"alone", "concurrent", "near_limit", "", "resumed",
		"solo", "often_busy", "refused"};
	static const char filler[1 << 16];
	const char *value = strchr(text, '=') != NULL ? strchr(text, '=') + 1 : "";
	const uint16_t n = (uint16_t)strtoul(value, NULL, 10);
	const struct bytes name = bytes_of(text, strcspn(text, "="));
	struct err err;
#define IS(word) bytes_equal(name, bytes_str(word))
	for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++)
		if (IS(flags[i])) {
			item->flags |= (uint8_t)(1 << i);
			return;
		}
	if (IS("redelivered"))
		draft->message.redelivered = true;
	else if (IS("exchange"))
		draft->message.exchange = bytes_str(value);
	else if (IS("routing_key"))
		draft->message.routing_key = bytes_str(value);
	else if (IS("size"))
		draft->message.body = bytes_of(filler, n);
	else if (IS("deflated"))
		deflate_body(draft, bytes_of(filler, n));
	else if (IS("losses"))
		item->losses = n;
	else if (IS("crashes"))
		item->crashes = n;
	else if (IS("offset"))
		item->offsets = (struct offsets){n, n + 1u};
	else if ((prop_by_name(name) != PROP_COUNT ? draft_property : draft_header)(
			 draft, text, &err) != RC_OK)
		script_fail("%s: %s", text, err.text);
}

static void add_hex(struct buf *out, struct bytes b)
{
	for (size_t i = 0; i < b.size; i++)
		buf_addf(out, "%02x", b.data[i]);
}

static void tell_neighbour(const struct item *item)
{
	AUTO(buf) struct buf fingerprint = {0}, arguments = {0};
	struct source_message sm;
	struct err ignored;
	source_message_init(&sm, &item->message);
	(void)fingerprint_compute(
		&w.config->consumers[0]->defaults.fingerprint, &sm, &fingerprint, &ignored);
	add_hex(&arguments, item->key);
	buf_add_str(&arguments, "', '\\x");
	add_hex(&arguments, buf_bytes(&fingerprint));
	(void)tables_ask("SELECT script.expect('\\x%s')", buf_str(&arguments));
}

/* Appends the item of a delivery.  If its body is too large, it is returned instead. */
static struct bytes encode(struct delivery *d, struct buf *out)
{
	AUTO(free) char *copy = xstrdup(d->text);
	char *details = copy, *body = strsep(&details, ","), *id = strsep(&body, ":");
	AUTO(draft) struct draft draft = {0};
	struct receive r = {.config = w.config->consumers[0]};
	struct item item = {.ref = {1, (uint64_t)(d - w.deliveries)}};
	struct bytes large = {0};
	draft.message = (struct message){.exchange = bytes_str("x"),
		.routing_key = bytes_str("k"),
		.body = bytes_str(body != NULL ? body : "ok")};
	draft.props.value[PROP_MESSAGE_ID] = bytes_str(strcmp(id, "-") != 0 ? id : NULL);
	while (details != NULL)
		read_detail(strsep(&details, ","), &draft, &item);
	item.message = draft_message(&draft);
	item.message.body_size = item.message.body.size;
	item.flags |= item.offsets.to != 0 ? ITEM_OF_STREAM : 0;
	if (!receive_begin(&r, &item.message))
		(void)receive_piece(&r, item.message.body);
	item.key = bytes_of(r.key.data, r.key_size);
	if (item.key.size != 0)
		tell_neighbour(&item);
	if (r.state == RECEIVE_HELD) {
		large = item.message.body;
		item.message.body = bytes_of(NULL, 0);
	}
	item_encode(out, &item);
	receive_done(&r);
	return large;
}

static struct bytes crash_report(struct buf *out)
{
	short_encode(out, bytes_str("b"));
	short_encode(out, bytes_str("o"));
	short_encode(out, bytes_of(&w.failure, w.failure.rc != RC_OK ? sizeof w.failure : 0));
	return buf_bytes(out);
}

static void encode_parking(struct delivery *d)
{
	AUTO(buf) struct buf item = {0}, report = {0};
	const struct bytes large = encode(d, &item);
	COMMAND(large.size != 0 ? TO_PARK_BEGIN : TO_PARK,
		.park = {d->reason, bytes_str("why"), buf_bytes(&item), crash_report(&report)});
	for (size_t at = 0; at < large.size; at += PIECE)
		COMMAND(TO_PARK_PIECE,
			.piece = bytes_of(large.data + at,
				large.size - at < PIECE ? large.size - at : PIECE));
}

static void offer(struct delivery *first, size_t n)
{
	const bool has_calls = config_is_concurrent(start()) && !strstr(first->text, ",solo");
	AUTO(buf) struct buf items = {0};
	if (first->reason != PARK_NO_REASON) {
		encode_parking(first);
		if (first->reason == PARK_TOO_LARGE)
			COMMAND(TO_PARK_END);
	} else {
		for (size_t i = 0; i < n; i++)
			(void)encode(&first[i], &items);
		COMMAND(has_calls ? TO_CALLS : TO_BATCH, .batch = {(uint32_t)n, buf_bytes(&items)});
	}
	exchange((int)n);
}

static struct delivery *add_delivery(const char *text, enum park_reason reason)
{
	ck_assert_uint_lt(w.n_deliveries, MOST_DELIVERIES);
	struct delivery *d = &w.deliveries[w.n_deliveries++];
	(void)snprintf(d->text, sizeof d->text, "%s", text);
	d->reason = reason;
	return d;
}

static void retry(uint32_t most)
{
	(void)start();
	COMMAND(TO_RETRY, .retry = {LANE_DELAYED, most});
	exchange(1);
}

void worker_drain(void)
{
	struct delivery *d = w.deliveries, *end = d + w.n_deliveries;
	for (int round = 0; round < MOST_ROUNDS; round++) {
		while (d < end && d->is_settled)
			d++;
		if (*tables_ask("SELECT script.let_time_pass()") == 't')
			retry(1);
		else if (d < end)
			offer(d, 1);
		else
			return;
	}
	script_fail("the work does not end");
}

/* ---- commands -------------------------------------------------------------------------------- */

static void run_top(char *yaml)
{
	w.is_dev = strcmp(yaml, "--dev") == 0;
	(void)snprintf(w.top, sizeof w.top, "%s", w.is_dev ? "" : yaml);
}

static void run_database(char *yaml)
{
	(void)snprintf(w.database, sizeof w.database, "%s", yaml);
}

static void run_config(char *yaml)
{
	configure(yaml);
}

static void run_start(char *unused)
{
	(void)unused;
	(void)start();
}

static void run_together(char *unused)
{
	run_start(unused);
	w.is_together = true;
}

static void run_stopping(char *beside)
{
	(void)start();
	struct stats *stats = w.process.stats;
	stats_set(
		stats_slot_take(stats, STATS_CONSUMER, "main", 0), STATS_state, CONSUMER_DRAINING);
	if (*beside != '\0')
		(void)alone_ask(stats, stats_slot_take(stats, STATS_WORKER, "main", 1));
}

void worker_peek(void)
{
	const uint64_t tag = stats_get(w.process.slot, STATS_running_tag);
	process_say_running(&w.process);
	if (tag != 0)
		say("a timeout would blame %.*s", (int)strcspn(w.deliveries[tag].text, ":,"),
			w.deliveries[tag].text);
}

static void run_send(char *texts)
{
	const size_t first = w.n_deliveries;
	for (const char *text; (text = strsep(&texts, " \n")) != NULL;)
		if (text[0] != '\0')
			(void)add_delivery(text, PARK_NO_REASON);
	offer(&w.deliveries[first], w.n_deliveries - first);
}

static void run_park(char *text)
{
	const char *name = strsep(&text, " ");
	enum park_reason reason = 0;
	while (reason < PARK_NO_REASON && strcmp(park_reason_name(reason), name) != 0)
		reason++;
	offer(add_delivery(text, reason), 1);
}

static void run_abort(char *text)
{
	(void)start();
	encode_parking(add_delivery(text, PARK_TOO_LARGE));
	COMMAND(TO_PARK_ABORT);
	COMMAND(TO_PARK_END);
	COMMAND(TO_SUMMARIZE);
	exchange(1);
}

static void run_retry(char *most)
{
	retry(*most != '\0' ? (uint32_t)strtoul(most, NULL, 10) : 1);
}

static void run_failure(char *sqlstate)
{
	(void)err_set(
		&w.failure, *sqlstate != '\0' ? db_error_class(sqlstate) : RC_REJECT, "first");
	(void)snprintf(
		w.failure.sqlstate, sizeof w.failure.sqlstate, "%s", sqlstate + (*sqlstate == '!'));
	w.failure.is_raised = *sqlstate == '!';
}

static void run_crashed(char *how)
{
	AUTO(buf) struct buf report = {0};
	(void)start();
	COMMAND(TO_CRASHED,
		.crashed = {w.taken, *how != '\0', bytes_str("why"), crash_report(&report)});
	exchange(1);
}

static void run_summarize(char *how)
{
	(void)start();
	COMMAND(TO_SUMMARIZE,
		.summarize = {
			strcmp(how, "deliveries") == 0, strcmp(how, "wake") == 0 ? 600000 : 0});
	exchange(1);
}

/* Adds the deliveries of the line "N [BODY]", and returns N. */
static size_t add_several(char *line)
{
	static char body[180];
	char text[200];
	const size_t n = strtoul(line, &line, 10);
	if (*line != '\0')
		(void)snprintf(body, sizeof body, "%s", line + 1);
	for (size_t i = 0; i < n; i++) {
		(void)snprintf(text, sizeof text, "r%zu:%s", w.n_deliveries, body);
		(void)add_delivery(text, PARK_NO_REASON);
	}
	return n;
}

static void run_repeat(char *line)
{
	for (size_t n = add_several(line); n != 0; n--)
		offer(w.deliveries + w.n_deliveries - n, 1);
}

static void run_backlog(char *line)
{
	const size_t n = add_several(line);
	offer(w.deliveries + w.n_deliveries - n, n);
}

static void run_wish(char *nothing)
{
	static const char *const names[] = {"together", "in a series", "alone"};
	(void)nothing;
	say("%u %s", w.wish.size, names[w.wish.batching]);
}

static void run_early(char *nothing)
{
	int64_t tick = 0;
	(void)nothing;
	for (size_t i = 0; i < WITNESS_ACQUAINTANCES; i++)
		tick |= atomic_exchange(&w.process.witness->known[i].early, 0);
	say("%s", tick != 0 ? "yes" : "no");
}

static void run_breaker(char *state)
{
	(void)start();
	struct stats_slot *slot = stats_slot_take(w.process.stats, STATS_CONSUMER, "main", 0);
	const bool is_open = strcmp(state, "open") == 0;
	stats_set(slot, STATS_broken_since_ms, strcmp(state, "paused") == 0);
	slot->breaker = (struct stats_breaker){
		.in_row = is_open ? STATS_BREAKER_FAILURES : 0, .since_ms = is_open};
}

static void run_migration(char *nothing)
{
	(void)nothing;
	(void)start();
	struct stats_slot *slot = stats_slot_take(w.process.stats, STATS_CONSUMER, "main", 0);
	slot->breaker.missing_since_ms = 0;
	slot->breaker.missing_at_ms = clock_ms();
}

static void run_logins(char *how)
{
	(void)start();
	w.is_refused = strcmp(how, "fail") == 0;
	w.was_refused = w.is_refused || !w.is_ready;
	statements_refuse(w.is_refused);
	exchange(0);
}

static void run_shell_line(char *line)
{
	AUTO(free) char *log = xasprintf("%s/shell.out", environment("INBOXD_TEST_DIR"));
	AUTO(free)
	char *text = xasprintf(
		"inboxctl() { '%s' -c '%s' \"$@\"; }; %s", built("inboxctl"), w.path, line);
	(void)unlink(log);
	statements_watch(true);
	const int code = run(log, ARGS("timeout", "60", "sh", "-c", text));
	statements_watch(false);
	file_read(log, said, sizeof said);
	say("%s", said);
	if (code != 0)
		say("exit code %d", code);
	tables_say_changes();
}

const struct script_command worker_commands[] = {{"top", run_top}, {"database", run_database},
	{"config", run_config}, {"start", run_start}, {"together", run_together},
	{"stopping", run_stopping}, {"send", run_send}, {"park", run_park}, {"abort", run_abort},
	{"retry", run_retry}, {"crashed", run_crashed}, {"failure", run_failure},
	{"summarize", run_summarize}, {"backlog", run_backlog}, {"repeat", run_repeat},
	{"wish", run_wish}, {"migration", run_migration}, {"logins", run_logins},
	{"breaker", run_breaker}, {"shell", run_shell_line}, {"early", run_early}, {NULL}};
