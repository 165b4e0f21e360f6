/* SPDX-License-Identifier: MIT */
/* Connects, registers the consumer and opens the handler; after an error again, later and later. */
#include "worker/session.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "worker/deadline.h"
#include "worker/process_check.h"

enum { RECONNECT_FIRST_MS = 200, RECONNECT_CAP_MS = 5000 };

/* ---- the end of a session -------------------------------------------------------------------- */

static void say_down(struct worker *w, const struct err *err)
{
	w->session.down = *err;
	report_down(&w->report, err);
}

static void disconnect(struct worker *w)
{
	struct session *s = &w->session;
	if (s->db == NULL)
		return;
	deadline_set_for_entry(w->slot, w->consumer);
	host_close(w->host);
	deadline_clear(w->slot);
	process_state_set_session(&w->process.state, -1);
	db_conn_close(s->db);
	s->db = NULL;
	s->is_standby_awaited = false;
}

void session_lost(struct worker *w, const struct err *err)
{
	struct session *s = &w->session;
	if (s->db == NULL)
		return;
	log_event(L_DEBUG, "database_lost", LS("error", err->text), LS("next", "connecting again"));
	disconnect(w);
	say_down(w, err);
	/* At once for the first time, then later and later until something is committed. */
	s->next_try_ms =
		clock_ms() + (s->losses++ != 0 ? backoff_next_ms(&s->backoff, random_u32()) : 0);
}

void session_note_success(struct session *s)
{
	s->losses = 0;
	backoff_reset(&s->backoff);
}

void session_notice_end(struct worker *w, bool is_readable)
{
	static const struct err closed = {.rc = RC_UNAVAILABLE, .text = "closed by the server"};
	/* FROM_DOWN was sent, because COMMIT waited.  A new session sends FROM_READY. */
	if (w->session.is_standby_awaited)
		disconnect(w);
	/* Between two commands, the server sends only that the session ends. */
	if (w->session.db != NULL && !db_conn_is_alive(w->session.db, is_readable))
		session_lost(w, &closed);
}

/* ---- a server that does not answer ----------------------------------------------------------- */

static void on_wait(void *arg, bool is_waiting)
{
	const struct worker *w = arg;
	deadline_note_wait(w->slot, is_waiting);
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
	uint64_t handler_until_ms = deadline_get(w->slot);
	deadline_clear(w->slot);
	switch (db_look_at(w->consumer->database, w->session.db)) {
	case DB_SEEN_STANDBY:
		if (!w->session.is_standby_awaited)
			say_down(w, &awaited);
		w->session.is_standby_awaited = true;
		return channel_flush(&w->report.channel) == RC_OK;
	case DB_SEEN_OTHER:
		deadline_set(w->slot, handler_until_ms);
		return handler_until_ms != 0;
	case DB_SEEN_NOTHING:
		if (is_early)
			deadline_set(w->slot, handler_until_ms);
		else
			w->session.is_server_silent = true;
		break;
	}
	return false;
}

/* ---- the handler ----------------------------------------------------------------------------- */

static enum rc reset_if_used(struct worker *w, struct err *err)
{
	bool is_used = host_take_dirty(w->host) || db_is_used(w->session.db);
	return is_used ? db_conn_reset(w->session.db, err) : RC_OK;
}

static enum rc open_handler(struct worker *w, struct err *err)
{
	AUTO(buf) struct buf errors = {0};
	process_check_enter(w);
	enum rc rc = host_open(w->host, w->session.db, &errors, err);
	process_check_leave(w);
	return rc == RC_OK ? reset_if_used(w, err) : rc;
}

bool session_reopen_handler(struct worker *w)
{
	struct err err;
	deadline_set_for_entry(w->slot, w->consumer);
	host_close(w->host);
	if (open_handler(w, &err) != RC_OK)
		session_lost(w, &err);
	return w->session.db != NULL;
}

bool session_clean(struct worker *w)
{
	struct err err;
	if (w->session.db == NULL)
		(void)host_take_dirty(w->host);
	else if (reset_if_used(w, &err) != RC_OK)
		session_lost(w, &err);
	return w->session.db != NULL;
}

/* ---- the beginning of a session -------------------------------------------------------------- */

/* No error: a consumer that begins anew under another name is allowed to. */
static enum rc register_consumer(struct worker *w, struct err *err)
{
	struct session *s = &w->session;
	AUTO(buf) struct buf rival = {0};
	if (inbox_register(&s->inbox, &s->origin, err) != RC_OK ||
		(!s->has_found_rival &&
			inbox_find_rival(&s->inbox, &s->origin, &rival, err) != RC_OK))
		return err->rc;
	if (rival.size == 0)
		return RC_OK;
	const char *next = strchr(buf_str(&rival), '\n') + 1;
	const struct bytes what = bytes_of(rival.data, (size_t)(next - buf_str(&rival)) - 1);
	s->has_found_rival = true;
	log_event(L_WARNING, "shared_queue", LS("queue", w->consumer->queue), LB("reason", what),
		LS("next", next));
	stats_set_error(
		w->slot, "%.*s: see inboxctl doctor", (int)what.size, (const char *)what.data);
	return RC_OK;
}

static enum rc log_in(struct worker *w, struct err *err)
{
	const struct config_consumer *c = w->consumer;
	struct session *s = &w->session;
	AUTO(free) char *name = xasprintf("inboxd %s", c->name);
	const struct db_limits limits = host_limits(w->host, inbox_statement_limit_ms(c));
	if (db_conn_open(c->database, name, limits, &s->db, err) != RC_OK)
		return err->rc;
	process_state_set_session(&w->process.state, db_conn_fd(s->db));
	inbox_init(&s->inbox, s->db, c);
	inbox_choose_parts(&s->inbox, w->traits);
	db_conn_on_silence(s->db, on_silence, on_wait, w);
	inbox_expect_own(&s->inbox);
	if (inbox_check_schema(&s->inbox, err) != RC_OK)
		return err->rc;
	s->has_server_restarted = s->server_since != 0 && s->server_since != s->inbox.server_since;
	s->server_since = s->inbox.server_since;
	return w->trial.is_on ? RC_OK : register_consumer(w, err);
}

/* Operators pause a consumer to change its tables, and the handler may not open meanwhile. */
static void say_pause(struct worker *w)
{
	struct parked_summary summary;
	struct err ignored;
	if (!w->trial.is_on &&
		inbox_summarize_parked(&w->session.inbox, false, &summary, &ignored) == RC_OK)
		report_pause(&w->report, summary.pause);
}

static enum rc begin_stream(struct worker *w, struct err *err)
{
	struct stream_start start;
	if (!w->consumer->stream || w->consumer->stream_start_s == STREAM_START_FIRST)
		return RC_OK;
	if (inbox_begin_stream(&w->session.inbox, &start, err) != RC_OK)
		return err->rc;
	report_start(&w->report, &start);
	return RC_OK;
}

static enum rc prepare(struct worker *w, struct parked_summary *ret, struct err *err)
{
	struct inbox *x = &w->session.inbox;
	bool is_at_risk = false;
	if (log_in(w, err) != RC_OK || pending_write_lease(&w->pending.lease, x, err) != RC_OK ||
		pending_write_retry(&w->pending.retry, x, err) != RC_OK)
		return err->rc;
	if (!w->trial.is_on && begin_stream(w, err) != RC_OK)
		return err->rc;
	if (open_handler(w, err) != RC_OK) {
		say_pause(w);
		return err->rc;
	}
	x->isolation = host_isolation(w->host);
	if ((w->trial.is_on && inbox_try(x, err) != RC_OK) ||
		inbox_summarize_parked(x, true, ret, err) != RC_OK)
		return err->rc;
	if (ret->has_never_run && inbox_is_at_risk(x, &is_at_risk, err) != RC_OK)
		return err->rc;
	if (is_at_risk)
		report_at_risk(&w->report);
	w->jobs.key.has_first_form = w->jobs.fingerprint.has_first_form =
		x->key_form == KEY_FORM_FIRST;
	return RC_OK;
}

/* Behind a pooler, each transaction may run on another server, so one flush does not make all of
 * them safe. */
static enum batching batching_of(const struct worker *w)
{
	if (w->traits->has_perform)
		return BATCHING_NONE;
	if (host_takes_batches(w->host))
		return BATCHING_TOGETHER;
	return w->consumer->database->prepared_statements ? BATCHING_SERIES : BATCHING_NONE;
}

bool session_connect(struct worker *w)
{
	struct session *s = &w->session;
	struct err err = {.rc = RC_UNAVAILABLE};
	struct parked_summary summary = {0};
	if (prepare(w, &summary, &err) == RC_OK) {
		s->is_standby_awaited = false;
		stats_add(w->slot, STATS_connects, 1);
		FAULT("database-connected");
		if (w->consumer->stream)
			report_offset(&w->report, summary.position);
		report_summary(&w->report, FROM_READY, (uint8_t)batching_of(w), &summary);
		return true;
	}
	disconnect(w);
	if (db_error_is_duplicate_statement(err.sqlstate)) /* although the session is new */
		(void)err_ctx(&err,
			"a pooler in transaction mode shares this session: use session mode, or "
			"see `prepared_statements` in inboxd.yaml(5)");
	say_down(w, &err);
	s->next_try_ms = clock_ms() + backoff_next_ms(&s->backoff, random_u32());
	return false;
}

static bool must_connect(const struct session *s)
{
	return s->db == NULL && s->origin.cluster != NULL;
}

int session_wait_ms(const struct session *s)
{
	return must_connect(s) ? clock_left_ms(s->next_try_ms) : -1;
}

void session_connect_if_due(struct worker *w)
{
	if (must_connect(&w->session) && clock_ms() >= w->session.next_try_ms)
		(void)session_connect(w);
}

void session_set_origin(struct worker *w, struct bytes payload)
{
	struct session *s = &w->session;
	struct err err;
	buf_clear(&s->origin_frame);
	buf_add(&s->origin_frame, payload.data, payload.size);
	s->origin.cluster = buf_str(&s->origin_frame);
	s->origin.places = s->origin.cluster + strlen(s->origin.cluster) + 1;
	s->origin.vhost = s->origin.places + strlen(s->origin.places) + 1;
	if (s->db != NULL && register_consumer(w, &err) != RC_OK)
		session_lost(w, &err);
}

void session_init(struct session *s)
{
	*s = (struct session){
		.backoff = {.first_ms = RECONNECT_FIRST_MS, .cap_ms = RECONNECT_CAP_MS}};
}

void session_done(struct worker *w)
{
	disconnect(w);
	buf_done(&w->session.origin_frame);
}
