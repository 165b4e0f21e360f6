/* SPDX-License-Identifier: MIT */
/* The loop of a worker: takes commands from the consumer, and keeps a session open. */
#include "worker/worker.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/proc.h"
#include "worker/redelivered.h"
#include "worker/session.h"

#include <assert.h>
#include <poll.h>
#include <sysexits.h>

enum {
	RECONNECT_FIRST_MS = 200,
	RECONNECT_CAP_MS = 5000,
	SERVER_MS = 5000, /* for the server, to end a statement that takes too long */
	MEMORY_EVERY_MS = 10,
	MOST_UNCHECKED = 16, /* calls of a handler; libpq sends their statements at 8 KiB */
};

/* ---- to the consumer ------------------------------------------------------------------------- */

/* Memory that was allocated and never used is not resident, but it counts against the limit. */
static bool is_large(const struct worker *w)
{
	struct rlimit limit = {.rlim_cur = RLIM_INFINITY};
	const struct proc_memory memory = proc_memory(w->process.pid);
	(void)getrlimit(RLIMIT_DATA, &limit);
	return memory.resident > w->consumer->memory_max / 5 * 4 ||
		(limit.rlim_cur != RLIM_INFINITY && memory.data > limit.rlim_cur / 5 * 4);
}

/* Memory grows only while handlers run. */
static enum leaving reason_to_leave(struct worker *w)
{
	const struct config_consumer *c = w->consumer;
	if (w->handled == w->handled_checked)
		return LEAVING_NOT;
	if (w->is_changed)
		return LEAVING_CHANGED;
	if (c->recycle_after != 0 && w->handled >= c->recycle_after)
		return LEAVING_AGE;
	/* A check may take longer than a batch of small messages. */
	uint64_t now_ms = clock_ms();
	if (now_ms < w->memory_at_ms)
		return LEAVING_NOT;
	w->handled_checked = w->handled;
	w->memory_at_ms = now_ms + MEMORY_EVERY_MS;
	return is_large(w) ? LEAVING_MEMORY : LEAVING_NOT;
}

void worker_consider_leaving(struct worker *w)
{
	enum leaving reason = w->is_leaving ? LEAVING_NOT : reason_to_leave(w);
	/* If this process left now, the attempt of an unfinished retry would stay counted, and what
	 * it knows of an effect would be lost. */
	if (reason == LEAVING_NOT || w->unfinished.parked != 0 || w->lease.token != 0)
		return;
	w->is_leaving = true;
	stats_set(w->slot, STATS_leaving, reason);
	channel_end(&w->channel, channel_begin(&w->channel, FROM_LEAVING));
}

void worker_answer(struct worker *w, const struct job *jobs, size_t n)
{
	struct buf *out = &w->channel.out;
	worker_consider_leaving(w);
	size_t at = channel_begin(&w->channel, FROM_OUTCOMES);
	FAULT("before-outcomes");
	buf_add_u32(out, (uint32_t)n);
	buf_add_u64(out, w->next_due_ms);
	for (size_t i = 0; i < n; i++) {
		job_end(w, &jobs[i]);
		ref_encode(out, &jobs[i].item.ref);
		buf_add_byte(out, (uint8_t)jobs[i].outcome);
	}
	channel_end(&w->channel, at);
}

/* Behind a pooler, each transaction may run on another server, so one flush does not make all of
 * them safe. */
enum batching worker_batching(const struct worker *w)
{
	if (host_traits(w->host)->has_perform)
		return BATCHING_NONE;
	return host_takes_batches(w->host)                   ? BATCHING_TOGETHER
		: w->consumer->database->prepared_statements ? BATCHING_SERIES
							     : BATCHING_NONE;
}

void worker_send_summary(
	struct worker *w, enum frame_type type, uint8_t first, const struct parked_summary *summary)
{
	if (w->consumer->stream && summary->parked != PARKED_UNKNOWN) {
		size_t at = channel_begin(&w->channel, FROM_OFFSET);
		buf_add_u64(&w->channel.out, summary->position.offset);
		buf_add_u64(&w->channel.out, summary->position.mark);
		channel_end(&w->channel, at);
	}
	size_t at = channel_begin(&w->channel, (uint8_t)type);
	buf_add_byte(&w->channel.out, first);
	buf_add_u64(&w->channel.out,
		summary->next_due_ms < w->next_due_ms ? summary->next_due_ms : w->next_due_ms);
	buf_add_u32(&w->channel.out, summary->parked);
	buf_add_byte(&w->channel.out, summary->has_never_run);
	buf_add_str(&w->channel.out, summary->pause);
	channel_end(&w->channel, at);
}

static void send_down(struct worker *w, const struct err *err)
{
	w->down = *err;
	size_t at = channel_begin(&w->channel, FROM_DOWN);
	buf_add_byte(&w->channel.out, (uint8_t)err->rc);
	buf_add_byte(&w->channel.out, err->is_vague);
	buf_add_str(&w->channel.out, err->text);
	channel_end(&w->channel, at);
}

void worker_log(enum log_level level, const char *event, struct bytes key, const struct message *m,
	uint32_t attempt, const char *reason, const char *detail)
{
	struct source_message sm;
	struct field trace;
	struct buf text = {0};
	source_message_init(&sm, m);
	props_header(&sm.props, bytes_str("traceparent"), &trace);
	if (key.size != 0)
		key_text(key, &text);
	log_event(level, event, LB("key", buf_bytes(&text)),
		LB("message_id", sm.props.value[PROP_MESSAGE_ID]),
		LB("correlation_id", sm.props.value[PROP_CORRELATION_ID]),
		LB("traceparent", trace.content), LU("attempt", attempt), LS("reason", reason),
		LS("detail", detail));
	buf_done(&text);
}

/* ---- the session -------------------------------------------------------------------------- */

/* While a handler's code runs, the supervisor ends this process at the time limit. */
static void watch(struct worker *w, bool on)
{
	uint64_t limit_ms = w->consumer->handler_timeout_ms + SERVER_MS;
	stats_set(w->slot, STATS_handler_until_ms, on ? clock_ms() + limit_ms : 0);
}

/* While a statement runs, the server keeps the limit itself, and on_silence is called before the
 * supervisor ends this process: a server that does not answer is not the handler's fault. */
static void on_wait(void *arg, bool is_waiting)
{
	struct worker *w = arg;
	uint64_t until_ms = stats_get(w->slot, STATS_handler_until_ms);
	if (until_ms != 0)
		stats_set(w->slot, STATS_handler_until_ms,
			is_waiting ? until_ms + SERVER_MS : until_ms - SERVER_MS);
}

/* The session has not answered in time.  Another session is opened to see why:
 *   - COMMIT waits for a standby.  This is an outage, and no handler is to blame: wait on.
 *   - The server does not answer there either.  This is an outage, too: give the session up.
 *   - The server runs a statement.  If it is a handler's, the supervisor will end this process. */
static bool on_silence(void *arg, bool is_early)
{
	static const struct err awaited = {.rc = RC_UNAVAILABLE,
		.text = "COMMIT waits for a synchronous standby (synchronous_standby_names)"};
	struct worker *w = arg;
	uint64_t handler_until_ms = stats_get(w->slot, STATS_handler_until_ms);
	stats_set(w->slot, STATS_handler_until_ms, 0);
	switch (db_look_at(w->consumer->database, w->db)) {
	case DB_SEEN_STANDBY:
		if (!w->is_standby_awaited)
			send_down(w, &awaited);
		w->is_standby_awaited = true;
		return channel_flush(&w->channel) == RC_OK;
	case DB_SEEN_OTHER:
		stats_set(w->slot, STATS_handler_until_ms, handler_until_ms);
		return handler_until_ms != 0;
	case DB_SEEN_NOTHING:
		if (is_early)
			stats_set(w->slot, STATS_handler_until_ms, handler_until_ms);
		else
			w->is_server_silent = true;
		break;
	}
	return false;
}

static void disconnect(struct worker *w)
{
	if (w->db == NULL)
		return;
	watch(w, true);
	host_close(w->host);
	watch(w, false);
	process_state_set_session(&w->process, -1);
	db_conn_close(w->db);
	w->db = NULL;
	w->large.is_open = false;
	w->is_standby_awaited = false;
}

void worker_lost(struct worker *w, const struct err *err)
{
	if (w->db == NULL)
		return;
	log_event(L_DEBUG, "database_lost", LS("error", err->text), LS("next", "connecting again"));
	disconnect(w);
	send_down(w, err);
	/* At once for the first time, then later and later until something is committed. */
	w->next_try_ms =
		clock_ms() + (w->losses++ != 0 ? backoff_next_ms(&w->backoff, random_u32()) : 0);
}

void worker_succeeded(struct worker *w)
{
	w->losses = 0;
	backoff_reset(&w->backoff);
}

static enum rc open_handler(struct worker *w, struct err *err)
{
	AUTO(buf) struct buf errors = {0};
	watch(w, true);
	enum rc rc = host_open(w->host, w->db, &errors, err);
	worker_restore_process_state(w);
	watch(w, false);
	if (rc == RC_OK && (host_take_dirty(w->host) || db_is_used(w->db)))
		rc = db_conn_reset(w->db, err);
	return rc;
}

void worker_reopen_handler(struct worker *w)
{
	struct err err;
	watch(w, true);
	host_close(w->host);
	if (open_handler(w, &err) != RC_OK)
		worker_lost(w, &err);
}

/* Operators pause a consumer to change its tables, and the handler may not open meanwhile. */
static void send_pause(struct worker *w)
{
	struct parked_summary summary;
	struct err ignored;
	if (w->is_trial || inbox_summarize_parked(&w->inbox, false, &summary, &ignored) != RC_OK)
		return;
	size_t at = channel_begin(&w->channel, FROM_PAUSE);
	buf_add_str(&w->channel.out, summary.pause);
	channel_end(&w->channel, at);
}

/* After an error the session is closed again. */
static enum rc connect_once(struct worker *w, struct parked_summary *ret, struct err *err)
{
	const struct config_consumer *c = w->consumer;
	AUTO(free) char *name = xasprintf("inboxd %s", c->name);
	const struct db_limits limits = host_limits(w->host, inbox_statement_limit_ms(c));
	if (db_conn_open(c->database, name, limits, &w->db, err) != RC_OK)
		return err->rc;
	process_state_set_session(&w->process, db_conn_fd(w->db));
	inbox_init(&w->inbox, w->db, c);
	inbox_choose_parts(&w->inbox, host_traits(w->host));
	db_conn_on_silence(w->db, on_silence, on_wait, w);
	inbox_expect_own(&w->inbox);
	enum rc rc = inbox_check_schema(&w->inbox, err);
	if (rc == RC_OK) {
		w->has_server_restarted =
			w->server_since != 0 && w->server_since != w->inbox.server_since;
		w->server_since = w->inbox.server_since;
	}
	if (rc == RC_OK && !w->is_trial)
		rc = inbox_register(&w->inbox, &w->origin, err);
	if (rc == RC_OK)
		rc = perform_report(w, err);
	if (rc == RC_OK)
		rc = retry_give_back(w, err);
	if (rc == RC_OK) {
		rc = open_handler(w, err);
		if (rc != RC_OK)
			send_pause(w);
	}
	w->inbox.isolation = host_isolation(w->host);
	if (rc == RC_OK && w->is_trial)
		rc = inbox_try(&w->inbox, err);
	if (rc == RC_OK)
		rc = inbox_summarize_parked(&w->inbox, true, ret, err);
	if (rc == RC_OK)
		w->key.has_first_form = w->fingerprint.has_first_form =
			w->inbox.key_form == KEY_FORM_FIRST;
	else
		disconnect(w);
	return rc;
}

bool worker_connect(struct worker *w)
{
	struct err err = {.rc = RC_OK};
	struct parked_summary summary = {0};
	if (connect_once(w, &summary, &err) == RC_OK) {
		w->is_standby_awaited = false;
		stats_add(w->slot, STATS_connects, 1);
		FAULT("database-connected");
		worker_send_summary(w, FROM_READY, (uint8_t)worker_batching(w), &summary);
		return true;
	}
	if (strcmp(err.sqlstate, "42P05") == 0) /* a new session has our prepared statements */
		(void)err_ctx(&err,
			"a pooler in transaction mode shares this session: use session mode, or "
			"see `prepared_statements` in inboxd.yaml(5)");
	send_down(w, &err);
	w->next_try_ms = clock_ms() + backoff_next_ms(&w->backoff, random_u32());
	return false;
}

/* ---- after_commit ---------------------------------------------------------------------------- */

void worker_note_committed(struct worker *w, const struct job *job)
{
	const struct message *m = &job->item.message;
	message_encode_head(&w->committed, m);
	buf_add(&w->committed, m->body.data, m->body.size);
	short_encode(&w->committed, job->item.key);
	buf_add_u32(&w->committed, job->attempts);
	buf_add_u64(&w->committed, (uint64_t)job->revision);
}

/* The consumer has the outcomes already, so a crash here is charged to no message. */
static void run_after_commit(struct worker *w)
{
	struct reader r = reader_of(buf_bytes(&w->committed));
	struct source_message sm;
	struct message m;
	struct err err;
	while (w->db != NULL && reader_left(&r) != 0 && message_decode(&r, &m)) {
		struct host_item item = {.message = &sm, .key = short_decode(&r)};
		item.attempt = reader_u32(&r) - 1;
		item.revision = (int64_t)reader_u64(&r);
		source_message_init(&sm, &m);
		watch(w, true);
		enum rc rc = host_after_commit(w->host, &item, &err);
		worker_restore_process_state(w);
		watch(w, false);
		if (rc != RC_OK)
			worker_log(L_WARNING, "after_commit_failed", item.key, &m, item.attempt + 1,
				"the work stays committed", err.text);
	}
	buf_done(&w->committed);
}

/* ---- commands ----------------------------------------------------------------------------- */

static void hello(struct worker *w, struct bytes payload)
{
	struct err err;
	buf_clear(&w->hello);
	buf_add(&w->hello, payload.data, payload.size);
	w->origin.cluster = buf_str(&w->hello);
	w->origin.places = w->origin.cluster + strlen(w->origin.cluster) + 1;
	w->origin.vhost = w->origin.places + strlen(w->origin.places) + 1;
	if (w->db != NULL && inbox_register(&w->inbox, &w->origin, &err) != RC_OK)
		worker_lost(w, &err);
}

static void wake_publisher(struct worker *w)
{
	const uint64_t one = 1;
	if (w->has_outbox_rows && process_state_has_wake(&w->process))
		(void)!write(w->process.wake.fd, &one, sizeof one);
	w->has_outbox_rows = false;
}

static void (*const commands[])(struct worker *w, struct bytes payload) = {
	[TO_ORIGIN] = hello,
	[TO_BATCH] = batch_run,
	[TO_PARK] = parking_run,
	[TO_PARK_BEGIN] = parking_begin,
	[TO_PARK_PIECE] = parking_piece,
	[TO_PARK_END] = parking_end,
	[TO_PARK_ABORT] = parking_abort,
	[TO_RETRY] = retry_run,
	[TO_CRASHED] = retry_crashed,
	[TO_SUMMARIZE] = retry_summarize,
};

/* False: the consumer is gone, or this worker leaves. */
static bool take_commands(struct worker *w)
{
	struct frame f;
	int got;
	if (channel_fill(&w->channel) != RC_OK)
		return false;
	while ((got = channel_next(&w->channel, &f)) == 1) {
		assert(f.type < sizeof commands / sizeof commands[0] && commands[f.type] != NULL);
		w->next_due_ms = UINT64_MAX;
		commands[f.type](w, f.payload);
		wake_publisher(w);
		stats_add(w->slot, STATS_progress, 1);
		if (channel_flush(&w->channel) != RC_OK)
			return false;
		stats_set(w->slot, STATS_handler_ran, 0);
		FAULT("answered");
		spans_send(&w->spans);
		run_after_commit(w);
		if (w->is_leaving)
			return false;
	}
	return got == 0;
}

/* The first session is opened when TO_ORIGIN has told the origin of the messages. */
static bool must_connect(const struct worker *w)
{
	return w->db == NULL && w->origin.cluster != NULL;
}

enum { CHANNEL, SESSION, WATCHED };

/* Returns an array by the enum above; *ret_is_watched: the handler watches a descriptor that is
 * readable. */
static const struct pollfd *wait_for_input(struct worker *w, bool *ret_is_watched)
{
	size_t n;
	const int *watched = host_watched(w->host, &n);
	if (w->large.is_open)
		n = 0; /* idle must not run in the transaction that parks a large body */
	buf_clear(&w->polled);
	struct pollfd *fds =
		(struct pollfd *)(void *)buf_reserve(&w->polled, (WATCHED + n) * sizeof *fds);
	fds[CHANNEL] = (struct pollfd){.fd = w->channel.fd, .events = POLLIN};
	fds[SESSION] =
		(struct pollfd){.fd = w->db != NULL ? db_conn_fd(w->db) : -1, .events = POLLIN};
	for (size_t i = 0; i < n; i++)
		fds[WATCHED + i] = (struct pollfd){.fd = watched[i], .events = POLLIN};
	int timeout = -1;
	if (must_connect(w)) {
		uint64_t now = clock_ms();
		timeout = w->next_try_ms > now ? (int)(w->next_try_ms - now) : 0;
	}
	int n_readable = poll(fds, WATCHED + n, timeout);
	*ret_is_watched = n_readable > (fds[CHANNEL].revents != 0) + (fds[SESSION].revents != 0);
	return fds;
}

static void connect_if_due(struct worker *w)
{
	if (must_connect(w) && clock_ms() >= w->next_try_ms)
		(void)worker_connect(w);
}

static void run_idle(struct worker *w)
{
	struct err err;
	watch(w, true);
	enum rc rc = host_idle(w->host, &err);
	worker_restore_process_state(w);
	watch(w, false);
	if (rc != RC_OK)
		worker_lost(w, &err);
	connect_if_due(w);
}

static int loop(struct worker *w)
{
	const struct err closed = {.rc = RC_UNAVAILABLE, .text = "closed by the server"};
	for (;;) {
		bool is_watched;
		const struct pollfd *fds = wait_for_input(w, &is_watched);
		/* Before the next command, so that no message goes to a program that has ended. */
		if (is_watched)
			run_idle(w);
		if (fds[CHANNEL].revents != 0 && !take_commands(w))
			return EX_OK;
		/* FROM_DOWN was sent, because COMMIT waited.  A new session sends FROM_READY. */
		if (w->is_standby_awaited)
			disconnect(w);
		/* Between two commands, the server sends only that the session ends. */
		if (w->db != NULL && !db_conn_is_alive(w->db, fds[SESSION].revents != 0))
			worker_lost(w, &closed);
		connect_if_due(w);
		if (channel_flush(&w->channel) != RC_OK)
			return EX_OK;
	}
}

static void require_process_state(void *arg)
{
	struct worker *w = arg;
	process_state_require(&w->process, w->db != NULL ? db_conn_fd(w->db) : -1);
	w->unchecked = 0;
}

void worker_require_process_state(struct worker *w)
{
	if (w->unchecked != 0)
		require_process_state(w);
}

void worker_restore_process_state(struct worker *w)
{
	worker_require_process_state(w);
	w->is_changed = !process_state_restore(&w->process) || w->is_changed;
}

/* System calls after each message would take longer than many quick messages.  So most checks are
 * made by batch.c, after the last message.  While the host keeps statements back, nothing can reach
 * a wrong descriptor. */
static void after_entry(void *arg)
{
	struct worker *w = arg;
	process_state_require_parent(&w->process);
	if (++w->unchecked >= MOST_UNCHECKED && !host_has_waiting(w->host))
		require_process_state(w);
}

enum rc worker_begin(struct worker *w, const struct config_consumer *consumer,
	struct handler_copy *handler, int channel_fd, struct stats_slot *slot, struct buf *errors,
	struct err *err)
{
	*w = (struct worker){
		.consumer = consumer,
		.slot = slot,
		.key = consumer->key,
		.fingerprint = consumer->fingerprint,
		.next_due_ms = UINT64_MAX,
		.most_shared = UINT16_MAX,
		.backoff = {.first_ms = RECONNECT_FIRST_MS, .cap_ms = RECONNECT_CAP_MS},
	};
	channel_init(&w->channel, channel_fd);
	if (handler_load(handler, &w->handler, err) != RC_OK)
		return err->rc;
	process_state_begin(&w->process, channel_fd);
	w->host = host_new(&w->handler, consumer);
	host_hooks(w->host)->after_entry = after_entry;
	host_hooks(w->host)->before_sending = require_process_state;
	host_hooks(w->host)->after_entry_arg = w;
	watch(w, true);
	enum rc checked = host_check(w->host, errors);
	worker_require_process_state(w);
	watch(w, false);
	if (checked != RC_OK)
		return err_set(err, RC_FATAL, "the handler refuses its options");
	log_event(L_DEBUG, "handler_loaded", LS("file", handler->file.path),
		LS("version", w->handler.version));
	return RC_OK;
}

void worker_end(struct worker *w)
{
	disconnect(w);
	host_free(w->host);
	channel_done(&w->channel);
	spans_done(&w->spans);
	buf_done(&w->hello);
	buf_done(&w->polled);
	buf_done(&w->lease.key);
	effect_clear(&w->lease.effect);
	buf_done(&w->committed);
}

int worker_main(const struct config_consumer *consumer, struct handler_copy *handler,
	int channel_fd, int wake_fd, struct spans spans, struct stats *stats,
	struct stats_slot *slot)
{
	struct worker w;
	struct err err;
	AUTO(buf) struct buf errors = {0};
	int code = EX_CONFIG;

	if (stats_get(slot, STATS_counted_by) != 0) {
		handler_copy_done(handler);
		return retry_undo(consumer, stats, slot);
	}
	stats_set(slot, STATS_retry, 0);
	if (consumer->unprotected == UNPROTECTED_ALLOW) /* counters go on over a reload */
		stats_set(slot, STATS_unprotected, 0);
	memory_keep();
	if (worker_begin(&w, consumer, handler, channel_fd, slot, &errors, &err) == RC_OK) {
		process_state_set_wake(&w.process, wake_fd);
		w.stats = stats;
		w.spans = spans;
		code = loop(&w);
		redelivered_take_back(&w);
	} else {
		if (errors.size != 0)
			(void)err_set(&err, RC_FATAL, "handler refuses its options: %s",
				buf_str(&errors));
		send_down(&w, &err);
		(void)!channel_flush(&w.channel);
	}
	worker_end(&w);
	return code;
}
