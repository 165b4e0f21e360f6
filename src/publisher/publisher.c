/* SPDX-License-Identifier: MIT */
/* The loop of a publisher.  One transaction records what the broker has answered and takes the next
 * messages, while the broker still works on others. */
#include "publisher/publisher.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "db/migrate.h"
#include "inbox/outbox.h"
#include "message/draft.h"
#include "mq/mq.h"
#include "publisher/confirms.h"

#include <stdio.h>
#include <sys/epoll.h>
#include <sysexits.h>

enum {
	WINDOW_MAX = 2048,        /* messages without an answer from the broker */
	BATCH_BYTES = 16 << 20,   /* taken from the outbox at once */
	PUBLISH_BEFORE_READ = 64, /* messages */
	LOOK_EVERY_MS = 900,      /* other programs write to the outbox without waking us */
	LEASE_MS = 10000,
	CONFIRM_TIMEOUT_MS = 30000,
	IDLE_MS = 30000, /* then the connection to the broker is closed */
	STOP_MS = 1000,  /* how long a stop waits for the broker's answers */
	STATEMENT_MS = 30000,
	N_REASONS = 8,
	LOG_AGAIN_MS = 300000, /* the same reason */
	INTERNAL_ERROR = 541,
};

/* A reason that was logged. */
struct reason {
	char text[256];
	uint64_t until_ms; /* not logged again before this time */
};

struct publisher {
	const struct config_broker *broker;
	const struct config_database *database;
	struct stats *stats;
	struct stats_slot *slot;
	struct spans spans;
	int events;  /* epoll: the next two, and the broker's socket */
	int wake_fd; /* an outbox message was committed */
	int stop_fd; /* SIGTERM */
	bool is_stopping;

	struct outbox outbox; /* its session is ours; NULL: not connected */
	struct backoff db_backoff;
	uint64_t next_db_ms;
	uint64_t look_at_ms; /* next look into the outbox, at the latest */
	bool has_more;       /* the last look found messages */
	bool has_lease;      /* perhaps */

	struct mq_conn *mq; /* NULL: not connected */
	struct mq_place place;
	size_t which_uri;
	struct backoff mq_backoff;
	uint64_t next_mq_ms;
	bool is_blocked;      /* the broker has an alarm and reads nothing from publishers */
	uint64_t answered_ms; /* last answer, or begin of publishing while no message was open */
	uint32_t channels;    /* number of channels so far */

	struct confirms confirms;
	uint32_t window; /* how many messages may be open: few while we search for the one that
			    makes the broker close the channel */
	struct reason reasons[N_REASONS];
};

/* ---- the log --------------------------------------------------------------------------------- */

/* A thousand messages may fail for one reason: that is one line in the log. */
static bool is_new_reason(struct publisher *p, const char *text)
{
	uint64_t now = clock_ms();
	struct reason *oldest = &p->reasons[0];
	for (size_t i = 0; i < N_REASONS; i++) {
		struct reason *r = &p->reasons[i];
		if (strncmp(r->text, text, sizeof r->text - 1) == 0 && now < r->until_ms)
			return false;
		if (r->until_ms < oldest->until_ms)
			oldest = r;
	}
	(void)snprintf(oldest->text, sizeof oldest->text, "%s", text);
	oldest->until_ms = now + LOG_AGAIN_MS;
	return true;
}

static void log_server_lost(struct publisher *p, const char *event, const char *error)
{
	stats_set_trouble(p->slot, error);
	if (is_new_reason(p, error))
		log_event(L_WARNING, event, LS("broker", p->broker->name),
			LS("database", p->database->name), LS("address", p->place.address),
			LS("vhost", p->place.vhost), LS("user", p->place.user), LS("error", error),
			LS("next", "the messages stay in the outbox; trying again"));
}

/* ---- the broker ------------------------------------------------------------------------------ */

/* Ends the spans of the messages that the broker has answered for.  unanswered: the error of the
 * others; NULL: they stay open.  The first word of an error is its type: "returned", "404". */
static void end_spans(struct publisher *p, const char *unanswered)
{
	for (size_t i = 0; p->spans.is_on && i < p->confirms.n; i++) {
		struct confirm *f = &p->confirms.items[i];
		const char *error = f->is_open ? unanswered : f->error;
		if (f->span == NULL || (f->is_open && unanswered == NULL))
			continue;
		if (error != NULL && f->span->error[0] == '\0')
			span_fail(f->span, bytes_of(error, strcspn(error, " :")));
		span_end(&p->spans, f->span, NULL);
		span_free(f->span);
		f->span = NULL;
	}
	spans_send(&p->spans);
}

static void watch(struct publisher *p, int fd, uint32_t events)
{
	struct epoll_event e = {.events = events, .data.fd = fd};
	(void)epoll_ctl(p->events, EPOLL_CTL_ADD, fd, &e);
}

static void disconnect(struct publisher *p, bool is_polite)
{
	if (p->mq == NULL)
		return;
	(void)epoll_ctl(p->events, EPOLL_CTL_DEL, mq_conn_fd(p->mq), NULL);
	mq_conn_close(p->mq, is_polite && !p->is_blocked);
	p->mq = NULL;
	p->is_blocked = false;
	p->channels++;
	end_spans(p, "unconfirmed");
	confirms_reset(&p->confirms, NULL);
}

static void broker_lost(struct publisher *p, const char *error)
{
	disconnect(p, false);
	p->next_mq_ms = clock_ms() + backoff_next_ms(&p->mq_backoff, random_u32());
	p->look_at_ms = 0; /* to record the answers, and to give the lease to another daemon */
	log_server_lost(p, "publisher_down", error);
}

static void connect_broker(struct publisher *p)
{
	struct err err;
	AUTO(free) char *name = xasprintf("inboxd publisher %s", p->database->name);
	enum rc rc =
		mq_conn_open(p->broker, p->which_uri, name, p->stop_fd, &p->mq, &p->place, &err);
	if (rc == RC_RETRY)
		return; /* the service stops */
	if (rc == RC_OK) {
		watch(p, mq_conn_fd(p->mq), EPOLLIN);
		rc = mq_confirm_select(p->mq, &err);
	}
	if (rc != RC_OK) {
		p->which_uri++;
		broker_lost(p, err.text);
		return;
	}
	p->answered_ms = clock_ms();
	backoff_reset(&p->mq_backoff);
	stats_set_trouble(p->slot, "");
	stats_add(p->slot, STATS_connects, 1);
	log_event(L_INFO, "publisher_connected", LS("broker", p->place.address),
		LS("vhost", p->place.vhost), LS("user", p->place.user));
}

/* Over one bad message the broker closes the channel, and does not say which message it was.  So a
 * quarter of the open messages is published next, until one is open alone.  A message that crashes
 * the channel, as a forged address of direct reply-to does, ends the connection too. */
static void channel_closed(struct publisher *p, const struct mq_event *ev)
{
	struct err err;
	char text[300];
	(void)snprintf(text, sizeof text, "%u %s", ev->code, ev->text);
	if (p->confirms.n_open > 1)
		p->window = p->confirms.n_open > 4 ? (uint32_t)p->confirms.n_open / 4 : 1;
	p->channels++;
	p->has_more = true;
	end_spans(p, p->confirms.n_open == 1 ? text : "unconfirmed");
	confirms_reset(&p->confirms, text);
	if (ev->kind == MQ_CLOSED)
		disconnect(p, false);
	else if (mq_channel_reopen(p->mq, &err) != RC_OK || mq_confirm_select(p->mq, &err) != RC_OK)
		broker_lost(p, err.text);
}

static void returned(struct publisher *p, const struct mq_event *ev)
{
	char text[600];
	(void)snprintf(text, sizeof text, "returned by exchange \"%.*s\": %u %s",
		(int)ev->exchange.size, (const char *)ev->exchange.data, ev->code, ev->text);
	uint64_t hash = confirm_hash(ev->exchange, ev->routing_key, ev->properties);
	if (confirms_return(&p->confirms, hash, text) || p->confirms.n_open == 1)
		return;
	/* A plugin of the broker has changed the properties.  Messages that are published one at a
	 * time can be told apart all the same. */
	p->window = 1;
	p->has_more = true;
}

static void set_blocked(struct publisher *p, const struct mq_event *ev)
{
	p->is_blocked = ev->kind == MQ_BLOCKED;
	if (p->is_blocked)
		log_event(L_WARNING, "broker_blocked", LS("broker", p->place.address),
			LS("reason", ev->text), LS("next", "publishing when it is over"));
	else
		log_event(L_INFO, "broker_unblocked", LS("broker", p->place.address));
	stats_set_trouble(p->slot, p->is_blocked ? ev->text : "");
	p->look_at_ms = 0;
}

static void on_event(struct publisher *p, const struct mq_event *ev)
{
	char text[300];
	p->answered_ms = clock_ms();
	if (ev->kind == MQ_RETURNED) {
		returned(p, ev);
	} else if (ev->kind == MQ_CONFIRMED || ev->kind == MQ_NACKED) {
		confirms_settle(&p->confirms, ev->tag, ev->multiple,
			ev->kind == MQ_NACKED ? "refused: a queue is full, or has failed" : NULL);
		FAULT("publish-answered");
	} else if (ev->kind == MQ_BLOCKED || ev->kind == MQ_UNBLOCKED) {
		set_blocked(p, ev);
	} else if (ev->kind == MQ_CHANNEL_CLOSED ||
		(ev->kind == MQ_CLOSED && ev->code == INTERNAL_ERROR && p->confirms.n_open != 0)) {
		channel_closed(p, ev);
	} else if (ev->kind == MQ_CLOSED) {
		(void)snprintf(
			text, sizeof text, "closed by the broker: %u %s", ev->code, ev->text);
		broker_lost(p, text);
	}
}

static void read_broker(struct publisher *p)
{
	struct mq_event ev = {.kind = MQ_BLOCKED};
	struct err err;
	while (p->mq != NULL && ev.kind != MQ_NONE) {
		if (mq_read(p->mq, &ev, &err) != RC_OK)
			broker_lost(p, err.text);
		else if (ev.kind != MQ_NONE)
			on_event(p, &ev);
	}
	end_spans(p, NULL);
}

/* A broker that blocks us need not answer: it reads our messages when it unblocks. */
static void check_silence(struct publisher *p, uint64_t now_ms)
{
	if (p->mq == NULL || p->is_blocked)
		return;
	if (p->confirms.n_open != 0 && now_ms >= p->answered_ms + CONFIRM_TIMEOUT_MS) {
		char text[64];
		(void)snprintf(
			text, sizeof text, "no confirm within %d s", CONFIRM_TIMEOUT_MS / 1000);
		broker_lost(p, text);
	} else if (p->confirms.n == 0 && now_ms >= p->answered_ms + IDLE_MS) {
		disconnect(p, true);
	}
}

/* ---- messages -------------------------------------------------------------------------------- */

static enum rc encode_properties(const struct outbox_message *m, struct buf *out, struct err *err)
{
	AUTO(draft) struct draft draft = {0};
	if (m->properties.data == NULL) {
		dead_letter_encode(&m->dead_letter, out);
		return RC_OK;
	}
	enum rc rc = draft_properties(&draft, m->properties, err);
	if (rc != RC_OK)
		return rc;
	if (m->is_answer)
		draft.props.value[PROP_CORRELATION_ID] = m->correlation_id;
	const struct message message = draft_message(&draft);
	buf_add(out, message.properties.data, message.properties.size);
	return RC_OK;
}

/* The span becomes the context of the message. */
static struct open_span *begin_span(
	struct publisher *p, const struct outbox_message *m, struct buf *properties)
{
	struct buf traced = {0};
	struct props props;
	if (!p->spans.is_on || !props_decode(buf_bytes(properties), &props))
		return NULL;
	struct open_span *span = span_begin(&p->spans, SPAN_PUBLISH,
		m->exchange.size != 0 ? m->exchange : bytes_str("amq.default"), NULL, &props);
	span_inject(span, &props);
	props_encode(&traced, &props);
	buf_done(properties);
	*properties = traced;
	return span;
}

/* The counters of a dead letter's consumer; NULL for other messages, or if it is not here. */
static struct stats_slot *find_consumer(const struct publisher *p, const struct outbox_message *m)
{
	if (m->properties.data != NULL)
		return NULL;
	const struct bytes name = m->dead_letter.consumer;
	AUTO(free) char *text = xstrndup((const char *)name.data, name.size);
	return stats_slot_find(p->stats, STATS_CONSUMER, text, 0);
}

static void publish(struct publisher *p, const struct outbox_message *m)
{
	AUTO(buf) struct buf properties = {0};
	struct err err;
	FAULT("before-publish");
	enum rc rc = encode_properties(m, &properties, &err);
	struct open_span *span = rc == RC_OK ? begin_span(p, m, &properties) : NULL;
	if (rc == RC_OK && m->is_answer)
		rc = mq_answer(p->mq, m->routing_key, buf_bytes(&properties), m->body, &err);
	else if (rc == RC_OK)
		rc = mq_publish(
			p->mq, m->exchange, m->routing_key, buf_bytes(&properties), m->body, &err);
	FAULT("publish-sent");
	if (rc == RC_REJECT)
		span_fail(span, bytes_str("invalid"));
	confirms_add(&p->confirms, m->id,
		confirm_hash(m->exchange, m->routing_key, buf_bytes(&properties)),
		rc == RC_REJECT ? err.text : NULL);
	p->confirms.items[p->confirms.n - 1].span = span;
	p->confirms.items[p->confirms.n - 1].consumer = find_consumer(p, m);
	if (rc != RC_OK && rc != RC_REJECT)
		broker_lost(p, err.text);
}

/* Messages that are not published here stay due, and are taken again. */
static void publish_all(struct publisher *p, const struct db_result *rows, uint64_t until_ms)
{
	uint32_t channel = p->channels;
	if (p->confirms.n_open == 0)
		p->answered_ms = clock_ms();
	mq_fill_packets(p->mq, true);
	for (size_t i = 0; i < db_result_rows(rows); i++) {
		struct outbox_message m;
		if (i % PUBLISH_BEFORE_READ == 0 && i != 0)
			read_broker(p);
		if (channel != p->channels || p->is_blocked || clock_ms() >= until_ms)
			break;
		outbox_read(rows, i, &m);
		/* A message that has closed the channel before may do it again, and then the
		 * answers for others would be lost: it is published alone. */
		if (!m.has_closed || p->confirms.n_open == 0)
			publish(p, &m);
		if (m.has_closed) {
			p->has_more = false; /* until the broker has answered for all */
			break;
		}
	}
	if (p->mq != NULL)
		mq_fill_packets(p->mq, false);
}

/* ---- the outbox ------------------------------------------------------------------------------ */

static void database_lost(struct publisher *p, const struct err *err)
{
	db_conn_close(p->outbox.db);
	p->outbox.db = NULL;
	p->next_db_ms = clock_ms() + backoff_next_ms(&p->db_backoff, random_u32());
	log_server_lost(p, "outbox_unavailable", err->text);
}

static void connect_database(struct publisher *p)
{
	struct err err;
	const struct db_limits limits = {.statement_ms = STATEMENT_MS, .idle_ms = STATEMENT_MS};
	if (db_conn_open(p->database, "inboxd publisher", limits, &p->outbox.db, &err) != RC_OK ||
		migrate_check(p->outbox.db, &err) != RC_OK) {
		database_lost(p, &err);
		return;
	}
	stats_set_trouble(p->slot, "");
	/* The slot survives a restart of this process, and with it the token of the lease. */
	if (stats_get(p->slot, STATS_lease) == 0)
		stats_set(p->slot, STATS_lease, random_u64() >> 1 | 1);
	p->outbox.token = (int64_t)stats_get(p->slot, STATS_lease);
}

/* Errors that quote a message's properties are cut in front of the quote, for the log. */
static void copy_without_quotes(const char *error, char ret[300])
{
	const char *end = strncmp(error, "406 ", 4) == 0 ? strstr(error, " - ")
		: strncmp(error, "properties:", 11) == 0 ? error + 10
							 : NULL;
	(void)snprintf(ret, 300, "%.*s", end != NULL ? (int)(end - error) : 299, error);
}

static void report_outcomes(struct publisher *p)
{
	char error[300] = "";
	size_t n = p->confirms.n - p->confirms.n_open, failed = 0;
	for (size_t i = 0; i < p->confirms.n; i++) {
		const struct confirm *f = &p->confirms.items[i];
		if (!f->is_open && f->consumer != NULL)
			stats_add(f->consumer,
				f->error == NULL ? STATS_published : STATS_publish_failed, 1);
		if (f->is_open || f->error == NULL)
			continue;
		failed++;
		copy_without_quotes(f->error, error);
		if (is_new_reason(p, error))
			log_event(L_WARNING, "publish_failed", LS("broker", p->broker->name),
				LI("outbox", f->id), LS("error", error),
				LS("next",
					"it stays in the outbox, unless it answers to a forged "
					"address; trying again"));
	}
	if (n != 0)
		stats_set_trouble(p->slot, error);
	stats_add(p->slot, STATS_published, n - failed);
	stats_add(p->slot, STATS_publish_failed, failed);
}

/* Records what the broker has answered, and takes as many messages as the window has room for, in
 * one round trip.  Without a broker, or in a stop, it gives up the lease instead.  *ret: rows. */
static enum rc exchange(struct publisher *p, struct db_result **ret, struct err *err)
{
	const struct confirms *c = &p->confirms;
	const bool is_taking = p->mq != NULL && !p->is_stopping;
	AUTO(array) struct array published = {.type = ARRAY_INT8};
	AUTO(array) struct array held = {.type = ARRAY_INT8};
	outbox_begin(&p->outbox);
	for (size_t i = 0; i < c->n; i++) {
		const struct confirm *f = &c->items[i];
		if (f->is_open || f->error == NULL)
			array_add_int8(f->is_open ? &held : &published, f->id);
		else
			outbox_postpone(
				&p->outbox, f->id, f->error, strncmp(f->error, "404 ", 4) == 0);
	}
	uint32_t room = p->window > held.n && !p->is_blocked ? p->window - held.n : 0;
	enum rc rc = outbox_take(&p->outbox, &published, &held, room, BATCH_BYTES,
		is_taking ? LEASE_MS : 0, ret, err);
	if (rc != RC_OK)
		return rc;
	FAULT("outcomes-recorded");
	report_outcomes(p);
	p->has_lease = is_taking;
	/* The broker has answered, so the window may grow again. */
	if (c->n != c->n_open)
		p->window = p->window < WINDOW_MAX / 4 ? p->window * 4 : WINDOW_MAX;
	confirms_forget_answered(&p->confirms);
	return rc;
}

static void look(struct publisher *p)
{
	AUTO(result) struct db_result *rows = NULL;
	struct err err;
	bool is_due = false;
	uint64_t now = clock_ms();
	enum rc rc = RC_OK;
	p->look_at_ms = now + LOOK_EVERY_MS;
	/* A connection to the broker is opened only when there is a message for it. */
	if (p->mq == NULL && now >= p->next_mq_ms)
		rc = outbox_is_due(&p->outbox, &is_due, &err);
	if (is_due)
		connect_broker(p);
	if (rc == RC_OK && (p->mq != NULL || p->confirms.n != 0 || p->has_lease))
		rc = exchange(p, &rows, &err);
	if (rc != RC_OK) {
		database_lost(p, &err);
		return;
	}
	backoff_reset(&p->db_backoff);
	p->has_more = rows != NULL && db_result_rows(rows) != 0;
	if (!p->has_more)
		return;
	FAULT("outbox-taken");
	publish_all(p, rows, now + LEASE_MS);
}

/* The next messages are taken while a quarter of the window is still open. */
static bool is_time_to_look(const struct publisher *p, uint64_t now_ms)
{
	const struct confirms *c = &p->confirms;
	return now_ms >= p->look_at_ms || (p->has_more && c->n_open <= p->window / 4) ||
		(c->n != 0 && c->n_open == 0);
}

/* ---- the loop -------------------------------------------------------------------------------- */

static void wait_for_something(struct publisher *p, uint64_t until_ms)
{
	struct epoll_event events[4];
	int n = epoll_wait(p->events, events, 4, clock_left_ms(until_ms));
	for (int i = 0; i < n; i++) {
		if (events[i].data.fd == p->wake_fd)
			p->look_at_ms = 0;
		else if (events[i].data.fd == p->stop_fd)
			p->is_stopping = true;
	}
}

static void run(struct publisher *p)
{
	while (!p->is_stopping) {
		uint64_t now = clock_ms();
		stats_add(p->slot, STATS_progress, 1);
		stats_set(p->slot, STATS_in_flight, p->confirms.n_open);
		read_broker(p);
		check_silence(p, now);
		if (p->outbox.db == NULL && now >= p->next_db_ms)
			connect_database(p);
		if (p->outbox.db != NULL && is_time_to_look(p, now))
			look(p);
		else
			wait_for_something(p, p->outbox.db != NULL ? p->look_at_ms : p->next_db_ms);
	}
}

/* Waits a moment for the broker's answers, so that fewer messages are published again. */
static void finish(struct publisher *p)
{
	struct err err;
	uint64_t until_ms = clock_ms() + STOP_MS;
	(void)epoll_ctl(p->events, EPOLL_CTL_DEL, p->stop_fd, NULL);
	while (p->mq != NULL && !p->is_blocked && p->confirms.n_open != 0 &&
		clock_ms() < until_ms) {
		wait_for_something(p, until_ms);
		read_broker(p);
	}
	if (p->outbox.db != NULL && exchange(p, NULL, &err) != RC_OK)
		log_event(L_WARNING, "outbox_unavailable", LS("broker", p->broker->name),
			LS("database", p->database->name), LS("error", err.text),
			LS("next", "what was published last may be published again"));
	disconnect(p, true);
}

bool publisher_is_wanted(const struct config *config, const struct config_broker *broker,
	const struct config_database *database)
{
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		if (c->broker == broker && c->database == database &&
			(c->dead_letter.exchange != NULL || c->outbox || c->reply))
			return true;
	}
	return database->outbox;
}

int publisher_main(const struct config_broker *broker, const struct config_database *database,
	int wake_fd, struct spans spans, struct stats *stats, struct stats_slot *slot)
{
	struct publisher p = {
		.broker = broker,
		.database = database,
		.stats = stats,
		.slot = slot,
		.spans = spans,
		.outbox = {.database = database, .broker = broker->name},
		.events = epoll_create1(EPOLL_CLOEXEC),
		.wake_fd = wake_fd,
		.stop_fd = fd_stop_signals(),
		.db_backoff = {.first_ms = 200, .cap_ms = 5000},
		.mq_backoff = {.first_ms = 500, .cap_ms = 10000},
		.which_uri = random_u32(), /* not all daemons at the first node */
		.window = WINDOW_MAX,
	};
	if (p.events < 0 || p.stop_fd < 0)
		return EX_OSERR;
	watch(&p, p.stop_fd, EPOLLIN);
	/* Edge-triggered: each write wakes all publishers, and none of them has to read. */
	watch(&p, wake_fd, EPOLLIN | EPOLLET);
	run(&p);
	finish(&p);
	db_conn_close(p.outbox.db);
	confirms_done(&p.confirms);
	spans_done(&p.spans);
	(void)close(p.stop_fd);
	(void)close(p.events);
	return EX_OK;
}
