/* SPDX-License-Identifier: MIT */
/* Keeps the worker's sessions with PostgreSQL: connects, registers the consumer and opens the
 * handlers.  After an error it tries again, with a growing delay. */
#include "worker/state/session.h"

#include "base/fault.h"
#include "base/fd.h"
#include "host/on_failure.h"
#include "worker/state/attempts.h"
#include "worker/state/plugins.h"
#include "worker/state/process_state.h"
#include "worker/state/report.h"
#include "worker/state/waits.h"

enum { RECONNECT_FIRST_MS = 200, RECONNECT_CAP_MS = 5000 };

/* ---- the one in use -------------------------------------------------------------------------- */

static void use(struct worker *w, size_t host)
{
	struct session *s = &w->session;
	w->host = w->handlers.hosts[host];
	s->inbox = &s->all[host];
	if (s->db != s->inbox->db)
		process_state_set_session(
			&w->process.state, s->inbox->db != NULL ? db_conn_fd(s->inbox->db) : -1);
	s->db = s->inbox->db;
	const struct db_session_id id =
		s->db != NULL ? db_session_id(s->db) : (struct db_session_id){0};
	stats_set(w->slot, STATS_backend, (uint64_t)id.backend);
	stats_set(w->slot, STATS_mark, (uint64_t)id.mark);
}

void session_choose(struct worker *w, const struct config_route *route)
{
	use(w, w->handlers.places[route->plugin]);
	host_choose(w->host, route);
	w->route = route;
	w->traits = host_traits(w->host);
	stats_set(w->slot, STATS_handler_timeout_ms, route->handler_timeout_ms);
	if (w->session.db != NULL)
		inbox_choose_parts(w->session.inbox, w->traits);
}

/* ---- the end of a session -------------------------------------------------------------------- */

static void disconnect(struct worker *w)
{
	struct session *s = &w->session;
	if (s->all == NULL || s->all[0].db == NULL)
		return;
	stats_set(w->slot, STATS_sessions, 0);
	for (size_t i = w->handlers.n_hosts; i-- != 0;) {
		use(w, i);
		process_check_enter(w);
		host_close(w->host);
		waits_end(w);
		process_state_set_session(&w->process.state, -1);
		db_conn_close(s->db);
		s->db = s->inbox->db = NULL;
	}
	session_choose(w, w->route);
	s->is_standby_awaited = false;
}

void session_lost(struct worker *w, const struct err *err)
{
	struct session *s = &w->session;
	if (s->db == NULL)
		return;
	log_event(L_DEBUG, "database_lost", LS("error", err->text), LS("next", "connecting again"));
	s->orphan = db_orphan_of(s->db);
	stats_set(w->slot, STATS_can_store, 0);
	disconnect(w);
	report_down(w, err);
	/* The first lost session is replaced at once.  Then the delay grows until a commit. */
	s->next_try_ms =
		clock_ms() + (s->losses++ != 0 ? backoff_next_ms(&s->backoff, random_u32()) : 0);
}

void session_watch(struct worker *w)
{
	struct session *s = &w->session;
	struct err err;
	if (s->db != NULL && db_tx_state(s->db) == DB_TX_NONE && lineage_takes_watch(&s->lineage) &&
		lineage_watch(&s->lineage, s->db, &err) != RC_OK)
		session_lost(w, &err);
}

void session_note_success(struct session *s)
{
	s->losses = 0;
	backoff_reset(&s->backoff);
}

void session_notice_end(struct worker *w, size_t host, bool is_readable)
{
	static const struct err closed = {.rc = RC_UNAVAILABLE, .text = "closed by the server"};
	/* A wait for a standby has caused FROM_DOWN, and only reconnecting sends FROM_READY. */
	if (w->session.is_standby_awaited)
		disconnect(w);
	/* Between two commands, the server sends data only when it ends the session. */
	if (w->session.db != NULL && !db_conn_is_alive(w->session.all[host].db, is_readable))
		session_lost(w, &closed);
}

/* ---- the handler ----------------------------------------------------------------------------- */

static enum rc open_handler(struct worker *w, struct err *err)
{
	AUTO(buf) struct buf errors = {0};
	process_check_enter(w);
	waits_begin(w, LOCK_LET_PASS, 0); /* The worker reports the lock, and tries again. */
	enum rc rc = host_open(w->host, w->session.db, &errors, err);
	process_check_leave(w);
	if (rc == RC_FATAL)
		plugins_note_refusal(w, host_failed_route(w->host), err);
	return rc == RC_OK ? db_conn_reset(w->session.db, err) : rc;
}

bool session_reopen_handler(struct worker *w)
{
	struct err err;
	process_check_enter(w);
	host_close(w->host);
	if (open_handler(w, &err) != RC_OK)
		session_lost(w, &err);
	return w->session.db != NULL;
}

bool session_clean(struct worker *w)
{
	struct err err;
	if (w->session.db != NULL && db_conn_reset(w->session.db, &err) != RC_OK)
		session_lost(w, &err);
	return w->session.db != NULL;
}

/* ---- the beginning of a session -------------------------------------------------------------- */

/* Another consumer with the same queue is only a warning here, because inbox_register has refused
 * a new name unless an operator has accepted it. */
static enum rc register_consumer(struct worker *w, struct err *err)
{
	struct session *s = &w->session;
	AUTO(buf) struct buf rival = {0};
	if (inbox_register(s->inbox, &s->broker, err) != RC_OK ||
		(!s->has_found_rival &&
			inbox_find_rival(s->inbox, &s->broker, &rival, err) != RC_OK))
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

/* Connects the current host to PostgreSQL, and checks the schema. */
static enum rc log_in(struct worker *w, struct err *err)
{
	const struct config_consumer *c = w->consumer;
	struct session *s = &w->session;
	AUTO(free) char *name = xasprintf("inboxd %s", c->name);
	struct db_limits limits = host_limits(w->host, 0); /* waits.c enforces the limits. */
	limits.is_for_trial = w->trial.is_on;
	limits.first_host = s->lineage.first_host;
	limits.last_link = (enum link_kind)stats_get(w->slot, STATS_link);
	const enum rc rc = db_conn_open(c->database, name, limits, &s->db, err);
	stats_set(w->slot, STATS_link, rc == RC_OK ? db_link(s->db) : LINK_UNKNOWN);
	if (rc != RC_OK)
		return rc;
	process_state_set_session(&w->process.state, db_conn_fd(s->db));
	w->slot->look.login = db_session_id(s->db);
	inbox_init(s->inbox, s->db, c);
	s->inbox->ending = w->ending;
	waits_watch(w, s->db);
	return inbox_check_schema(s->inbox, err);
}

static enum rc log_in_each(struct worker *w, struct err *err)
{
	enum rc rc = RC_OK;
	stats_set(w->slot, STATS_logins, w->handlers.n_hosts);
	for (size_t i = 0; i < w->handlers.n_hosts && rc == RC_OK; i++) {
		use(w, i);
		rc = log_in(w, err);
	}
	stats_set(w->slot, STATS_sessions, rc == RC_OK ? w->handlers.n_hosts : 0);
	stats_set(w->slot, STATS_logins, 0);
	return rc;
}

static enum rc log_in_all(struct worker *w, struct err *err)
{
	struct session *s = &w->session;
	(void)lineage_first_host(&s->lineage);
	if (log_in_each(w, err) != RC_OK)
		return err->rc;
	s->has_server_restarted = s->server_since != 0 && s->server_since != s->inbox->server_since;
	s->server_since = s->inbox->server_since;
	if (!s->has_server_restarted)
		db_end_orphan(s->db, s->orphan);
	s->orphan.backend = 0;
	return RC_OK;
}

static enum rc enter_service(struct worker *w, struct err *err)
{
	struct session *s = &w->session;
	if (capacity_measure(w, err) != RC_OK || lineage_enter(&s->lineage, s->db, err) != RC_OK ||
		register_consumer(w, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < w->handlers.n_hosts; i++) {
		s->all[i].lineage = &s->lineage;
		s->all[i].id = s->inbox->id;
		s->all[i].key_form = s->inbox->key_form;
	}
	return RC_OK;
}

static enum rc open_all(struct worker *w, struct err *err)
{
	for (size_t i = 0; i < w->handlers.n_hosts; i++) {
		use(w, i);
		if (open_handler(w, err) != RC_OK)
			return err->rc;
		w->session.inbox->isolation = host_isolation(w->host);
	}
	if (on_failure_check(w->session.db, w->consumer, err) != RC_OK)
		return err->rc;
	stats_set(w->slot, STATS_opening, OPENING_DONE);
	session_choose(w, w->route);
	return RC_OK;
}

/* Operators pause a consumer to change its tables, and the handler may not open meanwhile. */
static void say_pause(struct worker *w)
{
	struct parked_summary summary;
	struct err ignored;
	if (inbox_summarize_parked(w->session.inbox, false, &summary, &ignored) == RC_OK)
		REPORT(w, FROM_PAUSE, .pause = bytes_str(summary.pause));
}

void session_pause(struct worker *w, const char *reason)
{
	struct err err;
	if (w->session.db == NULL || w->trial.is_on)
		return;
	if (inbox_pause(w->session.inbox, reason, &err) == RC_OK)
		say_pause(w);
	else
		session_lost(w, &err);
}

static enum rc begin_stream(struct worker *w, struct err *err)
{
	struct stream_start start;
	if (!w->consumer->stream)
		return RC_OK;
	if (inbox_begin_stream(w->session.inbox, &start, err) != RC_OK)
		return err->rc;
	REPORT(w, FROM_START, .start = start);
	return RC_OK;
}

/* The rules are registered only when the handlers are open.  A daemon that cannot work must not
 * take parked messages from others. */
static enum rc register_rules(struct worker *w, struct err *err)
{
	struct session *s = &w->session;
	w->jobs.uids = random_u64() | 1;
	if (rules_register(s->inbox, w->stats->config, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < w->handlers.n_hosts; i++)
		s->all[i].rules = s->inbox->rules;
	return history_register(s->inbox, &w->handlers, err);
}

/* The consumer takes deliveries as soon as a worker is ready.  Each costs a message a part of its
 * delivery limit, and only parking saves it then.  A further worker starts faster by relying on the
 * first, until it has lost a session itself. */
static enum rc probe(struct worker *w, struct err *err)
{
	if (stats_get(w->slot, STATS_can_store) != 0)
		return RC_OK;
	const struct stats_slot *first = stats_slot_find(w->stats, STATS_WORKER, w->slot->name, 0);
	if (first != NULL && stats_get(first, STATS_can_store) != 0 && w->session.losses == 0)
		return RC_OK;
	const enum rc rc = inbox_probe_parking(w->session.inbox, err);
	stats_set(w->slot, STATS_can_store, rc == RC_OK);
	return rc;
}

static enum rc load_state(struct worker *w, struct err *err)
{
	w->database_ms = w->clock.until_ms = 0; /* Another server may have another clock. */
	w->jobs.has_first_form = w->session.inbox->key_form == KEY_FORM_FIRST;
	if (rules_load_shards(w->session.inbox, &w->jobs.shards, err) != RC_OK)
		return err->rc;
	return fingerprint_rules_load(w->session.inbox, &w->jobs.former, err);
}

static enum rc prepare_service(struct worker *w, struct parked_summary *ret, struct err *err)
{
	uint32_t deliveries = 0;
	if (log_in_all(w, err) != RC_OK || enter_service(w, err) != RC_OK ||
		pending_write(&w->pending, w->session.inbox, err) != RC_OK ||
		begin_stream(w, err) != RC_OK)
		return err->rc;
	if (probe(w, err) != RC_OK || open_all(w, err) != RC_OK) {
		say_pause(w);
		return err->rc;
	}
	struct inbox *x = w->session.inbox;
	if (register_rules(w, err) != RC_OK || load_state(w, err) != RC_OK ||
		inbox_summarize_parked(x, true, ret, err) != RC_OK)
		return err->rc;
	if (ret->has_never_run && inbox_last_deliveries(x, &deliveries, err) != RC_OK)
		return err->rc;
	if (deliveries != 0)
		REPORT(w, FROM_AT_RISK, .deliveries = deliveries);
	return RC_OK;
}

/* A dry run registers nothing for good, and enters no lineage. */
static enum rc prepare_dry_run(struct worker *w, struct err *err)
{
	if (log_in_all(w, err) != RC_OK ||
		pending_write(&w->pending, w->session.inbox, err) != RC_OK ||
		open_all(w, err) != RC_OK || inbox_try(w->session.inbox, err) != RC_OK)
		return err->rc;
	return load_state(w, err);
}

static void name_calls(const struct worker *w)
{
	for (size_t i = 0; w->hooks != NULL && i < w->consumer->n_routes; i++) {
		const struct config_route *route = w->consumer->routes[i];
		if (!route->is_ignored && handlers_traits(&w->handlers, route)->has_perform)
			w->hooks->has_call(route);
	}
}

bool session_connect(struct worker *w)
{
	struct session *s = &w->session;
	struct err err = {.rc = RC_UNAVAILABLE};
	struct parked_summary summary = {0};
	const enum rc rc =
		w->trial.is_on ? prepare_dry_run(w, &err) : prepare_service(w, &summary, &err);
	if (rc == RC_OK) {
		s->is_standby_awaited = false;
		FAULT("database-connected");
		if (w->consumer->stream)
			REPORT(w, FROM_OFFSET, .position = summary.position);
		name_calls(w);
		REPORT(w, FROM_READY, .ready = {report_wish_of(w), report_summary_of(w, &summary)});
		/* The worker has connected only to finish its calls. */
		if (w->leaving.is_announced)
			REPORT(w, FROM_LEAVING);
		session_choose(w, w->route);
		return true;
	}
	disconnect(w);
	report_down(w, &err);
	s->next_try_ms = clock_ms() + backoff_next_ms(&s->backoff, random_u32());
	return false;
}

static bool must_connect(const struct session *s)
{
	return s->db == NULL && s->broker.cluster != NULL;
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

void session_set_broker(struct worker *w, const struct command *m)
{
	struct session *s = &w->session;
	struct err err;
	buf_clear(&s->broker_texts);
	buf_addf(&s->broker_texts, "%s%c%s%c%s", m->origin.cluster, 0, m->origin.places, 0,
		m->origin.vhost);
	s->broker.cluster = buf_str(&s->broker_texts);
	s->broker.places = s->broker.cluster + strlen(s->broker.cluster) + 1;
	s->broker.vhost = s->broker.places + strlen(s->broker.places) + 1;
	if (s->db != NULL && register_consumer(w, &err) != RC_OK)
		session_lost(w, &err);
}

void session_init(struct session *s, size_t n_hosts)
{
	*s = (struct session){.all = xcalloc(n_hosts, sizeof *s->all),
		.backoff = {.first_ms = RECONNECT_FIRST_MS, .cap_ms = RECONNECT_CAP_MS}};
}

void session_set_witness(struct worker *w, struct witness *witness)
{
	const struct config_consumer *c = w->consumer;
	bool acts_outside = c->has_real_commits || worker_has_calls(w);
	for (size_t i = 0; i < c->n_routes; i++)
		acts_outside |= handlers_traits(&w->handlers, c->routes[i])->has_after_commit;
	w->session.lineage = (struct lineage){
		witness, w->stats, c->database, acts_outside ? LINEAGE_CALLER : LINEAGE_WORKER};
}

void session_done(struct worker *w)
{
	disconnect(w);
	free(w->session.all);
	lineage_done(&w->session.lineage);
	buf_done(&w->session.broker_texts);
}
