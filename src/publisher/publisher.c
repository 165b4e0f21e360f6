/* SPDX-License-Identifier: MIT */
/* The loop of a publisher.  One transaction records what the broker has answered and a second one
 * takes the next messages, while the broker still works on others. */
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
#include <time.h>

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
	ANSWER_MS =
		2000,   /* how long a message that goes alone waits for answers, before and after */
	ALONE_MS = 100, /* of one look for such messages; then the others have their turn */
	ALONE_LEAST = 4,          /* so many go in any case */
	FAILING_LOOKS = 8,        /* after a failure, in which other destinations go first */
	RENEW_EVERY_MS = 10000,   /* the login, at most */
	LEASE_STALLED_MS = 15000, /* another publisher has not got past one message */
	QUICK_STEP_MS = 1000,     /* the next transaction may be larger */
	ACCESS_REFUSED = 403,
	NOT_FOUND = 404,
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
	uint64_t look_at_ms;    /* next look into the outbox, at the latest */
	bool has_more;          /* the last look found messages */
	bool has_lease;         /* perhaps */
	uint32_t step;          /* messages in one transaction: few after one has timed out */
	uint32_t failing_looks; /* that are left */
	int64_t waits_for;      /* see outbox_taken */
	uint64_t waits_since_ms;
	uint64_t next_count_ms; /* of the refused messages */

	struct mq_conn *mq; /* NULL: not connected */
	struct mq_place place;
	size_t which_uri;
	struct backoff mq_backoff;
	uint64_t next_mq_ms;
	bool is_blocked;      /* the broker has an alarm and reads nothing from publishers */
	uint64_t answered_ms; /* last answer, or begin of publishing while no message was open */
	uint32_t channels;    /* number of channels so far */
	uint64_t next_renew_ms;
	struct destinations destinations;
	uint64_t slow_tag; /* nobody waits for the answers up to this one */

	struct confirms confirms;
	uint32_t window; /* how many messages may be open: few while we search for the one that
			    makes the broker close the channel */
	struct reason reasons[N_REASONS];
	/* By state: what is wrong; "": nothing.  PUBLISHER_WELL has the reason of refused messages.
	 */
	char troubles[PUBLISHER_NOT_RUNNING][STATS_TEXT_MAX];
};

/* ---- the status ------------------------------------------------------------------------------ */

/* Each trouble stays until it is over itself.  The status shows the first one.  text "": it is
 * over. */
static void set_trouble(struct publisher *p, enum publisher_state of, const char *text)
{
	enum publisher_state state = PUBLISHER_WELL;
	(void)snprintf(p->troubles[of], sizeof p->troubles[of], "%s", text);
	for (int i = PUBLISHER_NOT_RUNNING - 1; i > PUBLISHER_WELL; i--)
		if (p->troubles[i][0] != '\0')
			state = (enum publisher_state)i;
	if (stats_get(p->slot, STATS_stalled) != state)
		stats_set(p->slot, STATS_state_since_s, (uint64_t)time(NULL));
	stats_set_trouble(p->slot, p->troubles[state]);
	stats_set(p->slot, STATS_stalled, state);
}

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
	set_trouble(p, PUBLISHER_BLOCKED, "");
	p->channels++;
	p->slow_tag = 0;
	end_spans(p, "unconfirmed");
	confirms_reset(&p->confirms, NULL);
}

static void broker_lost(struct publisher *p, const char *error)
{
	disconnect(p, false);
	p->next_mq_ms = clock_ms() + backoff_next_ms(&p->mq_backoff, random_u32());
	p->look_at_ms = 0; /* to record the answers, and to give the lease to another daemon */
	set_trouble(p, PUBLISHER_NO_BROKER, error);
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
	set_trouble(p, PUBLISHER_NO_BROKER, "");
	stats_add(p->slot, STATS_connects, 1);
	log_event(L_INFO, "publisher_connected", LS("broker", p->place.address),
		LS("vhost", p->place.vhost), LS("user", p->place.user));
}

/* The broker does not end a connection whose token has expired, but refuses all that it publishes.
 * So no message is blamed for a refusal before a new login, which reads the password again. */
static bool renew_login(struct publisher *p)
{
	if (clock_ms() < p->next_renew_ms)
		return false;
	disconnect(p, true);
	p->next_renew_ms = clock_ms() + RENEW_EVERY_MS;
	return true;
}

/* Over one bad message the broker closes the channel, and does not say which message it was.  So a
 * quarter of the open messages is published next, until one is open alone.  A message that crashes
 * the channel, as a forged address of direct reply-to does, ends the connection too. */
static void channel_closed(struct publisher *p, const struct mq_event *ev)
{
	struct err err;
	char text[300];
	(void)snprintf(text, sizeof text, "%u %s", ev->code, ev->text);
	p->has_more = true;
	p->failing_looks = FAILING_LOOKS;
	/* An exchange was deleted, or a right taken away: each destination is tried alone again. */
	if (p->confirms.n_open > 1 && (ev->code == NOT_FOUND || ev->code == ACCESS_REFUSED))
		destinations_done(&p->destinations);
	if (ev->code == ACCESS_REFUSED && renew_login(p))
		return;
	for (size_t i = 0; p->confirms.n_open == 1 && i < p->confirms.n; i++)
		if (p->confirms.items[i].is_open)
			destinations_note_refused(
				&p->destinations, p->confirms.items[i].to, text, clock_ms());
	if (p->confirms.n_open > 1)
		p->window = p->confirms.n_open > 4 ? (uint32_t)p->confirms.n_open / 4 : 1;
	p->channels++;
	p->slow_tag = 0;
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
	set_trouble(p, PUBLISHER_BLOCKED, p->is_blocked ? ev->text : "");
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
		/* Their queue may be the reason, so other messages must get ahead of them. */
		confirms_settle(&p->confirms, p->confirms.tag, true, text);
		broker_lost(p, text);
	} else if (p->confirms.n == 0 && now_ms >= p->answered_ms + IDLE_MS) {
		disconnect(p, true);
	}
}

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

static bool may_publish(const struct publisher *p)
{
	return p->mq != NULL && !p->is_blocked && !p->is_stopping;
}

static bool awaits_answer(const struct publisher *p)
{
	for (size_t i = p->confirms.n; i > 0 && p->confirms.items[i - 1].tag > p->slow_tag; i--)
		if (p->confirms.items[i - 1].is_open)
			return true;
	return false;
}

/* A queue that does not answer must not stop all others, so each message is waited for once. */
static void await_answers(struct publisher *p)
{
	const uint64_t until_ms = clock_ms() + ANSWER_MS;
	mq_fill_packets(p->mq, false);
	read_broker(p);
	while (may_publish(p) && awaits_answer(p) && clock_ms() < until_ms) {
		wait_for_something(p, until_ms);
		read_broker(p);
	}
	p->slow_tag = p->confirms.tag;
	if (p->mq != NULL)
		mq_fill_packets(p->mq, true);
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

static struct destination destination_of(const struct outbox_message *m)
{
	const struct bytes none = bytes_str("");
	return (struct destination){.exchange = confirm_hash(m->exchange, none, none),
		.routing_key = confirm_hash(m->exchange, m->routing_key, bytes_str("key"))};
}

/* error: why the message was not sent; NULL: it was. */
static struct confirm *add_confirm(
	struct publisher *p, const struct outbox_message *m, uint64_t hash, const char *error)
{
	confirms_add(&p->confirms, m->id, hash, error);
	struct confirm *f = &p->confirms.items[p->confirms.n - 1];
	f->consumer = find_consumer(p, m);
	f->to = destination_of(m);
	return f;
}

/* False if it was not sent. */
static bool publish(struct publisher *p, const struct outbox_message *m)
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
	const uint64_t hash = confirm_hash(m->exchange, m->routing_key, buf_bytes(&properties));
	add_confirm(p, m, hash, rc == RC_REJECT ? err.text : NULL)->span = span;
	if (rc != RC_OK && rc != RC_REJECT)
		broker_lost(p, err.text);
	return rc == RC_OK;
}

/* Publishes a message while no other one waits for its answer.  False if the channel was lost
 * before: then those others come first again. */
static bool publish_alone(struct publisher *p, const struct outbox_message *m)
{
	const uint32_t channel = p->channels;
	await_answers(p);
	if (channel != p->channels || !may_publish(p))
		return false;
	if (!publish(p, m))
		return true;
	await_answers(p);
	if (channel == p->channels && may_publish(p))
		destinations_note_taken(&p->destinations, destination_of(m));
	return true;
}

/* Messages that are not published here stay due, and are taken again. */
static void publish_all(struct publisher *p, const struct outbox_taken *taken, uint64_t until_ms)
{
	uint32_t channel = p->channels, n_alone = 0;
	const uint64_t alone_until_ms = clock_ms() + ALONE_MS;
	if (p->confirms.n_open == 0)
		p->answered_ms = clock_ms();
	mq_fill_packets(p->mq, true);
	for (size_t i = 0; i < taken->n; i++) {
		struct outbox_message m;
		const char *error = NULL;
		if (i % PUBLISH_BEFORE_READ == 0 && i != 0)
			read_broker(p);
		const uint64_t now_ms = clock_ms();
		if (channel != p->channels || !may_publish(p) || now_ms >= until_ms)
			break;
		outbox_read(taken->rows, i, &m);
		const enum sending sending = destinations_choose(&p->destinations,
			destination_of(&m), refusal_cause(m.error), now_ms, &error);
		if (sending == SEND_TOGETHER) {
			(void)publish(p, &m);
		} else if (sending == SEND_NOT) {
			(void)add_confirm(p, &m, 0, error);
		} else if (n_alone++ < ALONE_LEAST || now_ms < alone_until_ms) {
			if (!publish_alone(p, &m))
				break;
			channel = p->channels;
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
	if (strcmp(err->sqlstate, "57014") == 0) /* the time limit of statements */
		p->step = p->step > 8 ? p->step / 8 : 1;
	set_trouble(p, PUBLISHER_NO_DATABASE, err->text);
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
	/* The slot survives a restart of this process, and with it the token of the lease. */
	if (stats_get(p->slot, STATS_lease) == 0)
		stats_set(p->slot, STATS_lease, random_u64() >> 1 | 1);
	p->outbox.token = (int64_t)stats_get(p->slot, STATS_lease);
}

/* Counts and logs the answers among the first n messages. */
static void report_outcomes(struct publisher *p, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		char reason[REFUSAL_REASON_MAX];
		const struct confirm *f = &p->confirms.items[i];
		const enum stats_counter counter =
			f->error == NULL ? STATS_published : STATS_publish_failed;
		if (f->is_open)
			continue;
		stats_add(p->slot, counter, 1);
		if (f->consumer != NULL)
			stats_add(f->consumer, counter, 1);
		if (f->error == NULL)
			continue;
		p->failing_looks = FAILING_LOOKS;
		refusal_reason(f->error, reason);
		if (is_new_reason(p, reason))
			log_event(L_WARNING, "publish_failed", LS("broker", p->broker->name),
				LI("outbox", f->id), LS("error", reason),
				LS("next",
					"it stays in the outbox, unless it answers to a forged "
					"address; trying again"));
	}
}

/* Records what the broker has answered.  Each step stays done, whatever becomes of the next. */
static enum rc record(struct publisher *p, struct err *err)
{
	struct confirms *c = &p->confirms;
	/* The broker has answered, so the window may grow again. */
	if (c->n != c->n_open)
		p->window = p->window < WINDOW_MAX / 4 ? p->window * 4 : WINDOW_MAX;
	while (c->n != c->n_open) {
		AUTO(outbox_outcomes) struct outbox_outcomes outcomes = OUTBOX_NO_OUTCOMES;
		const uint64_t begun_ms = clock_ms();
		size_t n = 0, n_answered = 0;
		for (; n < c->n && n_answered < p->step; n++) {
			if (!c->items[n].is_open)
				outbox_outcomes_add(&outcomes, c->items[n].id, c->items[n].error);
			n_answered += !c->items[n].is_open;
		}
		if (outbox_record(&p->outbox, &outcomes, err) != RC_OK)
			return err->rc;
		FAULT("outcomes-recorded");
		report_outcomes(p, n);
		confirms_forget_first(c, n);
		stats_add(p->slot, STATS_progress, 1);
		if (n_answered == p->step && c->n == c->n_open && p->step < WINDOW_MAX &&
			clock_ms() < begun_ms + QUICK_STEP_MS)
			p->step *= 2;
	}
	return RC_OK;
}

/* A publisher without the lease has nothing to do, unless the one with it does not get on. */
static void note_lease(struct publisher *p, int64_t waits_for)
{
	if (waits_for != p->waits_for)
		p->waits_since_ms = clock_ms();
	p->waits_for = waits_for;
	bool is_stalled = waits_for != 0 && clock_ms() >= p->waits_since_ms + LEASE_STALLED_MS;
	set_trouble(p, PUBLISHER_NO_LEASE,
		is_stalled ? "another publisher has the lease, and publishes nothing" : "");
}

/* Takes as many messages as the window has room for.  Without a broker, or in a stop, it gives up
 * the lease instead.  The broker's answers must be recorded. */
static enum rc take(struct publisher *p, struct outbox_taken *ret, struct err *err)
{
	const bool is_taking = p->mq != NULL && !p->is_stopping;
	AUTO(array) struct array held = {.type = ARRAY_INT8};
	for (size_t i = 0; i < p->confirms.n; i++)
		array_add_int8(&held, p->confirms.items[i].id);
	const uint32_t room = p->window > held.n && !p->is_blocked ? p->window - held.n : 0;
	const struct outbox_request request = {.held = &held,
		.most = room < p->step ? room : p->step,
		.bytes = BATCH_BYTES,
		.lease_ms = is_taking ? LEASE_MS : 0,
		.are_failing = p->failing_looks != 0};
	if (outbox_take(&p->outbox, &request, ret, err) != RC_OK)
		return err->rc;
	p->has_lease = is_taking;
	if (is_taking && p->failing_looks != 0)
		p->failing_looks--;
	note_lease(p, ret->waits_for);
	return RC_OK;
}

/* They are counted in the outbox: another daemon may have tried them, or an operator deleted them.
 */
static enum rc count_refused(struct publisher *p, struct err *err)
{
	struct outbox_refused refused;
	char reason[REFUSAL_REASON_MAX];
	if (outbox_count_refused(&p->outbox, &refused, err) != RC_OK)
		return err->rc;
	refusal_reason(refused.error, reason);
	set_trouble(p, PUBLISHER_WELL, reason);
	stats_set(p->slot, STATS_refused, refused.n);
	return RC_OK;
}

/* A connection to the broker is opened only when there is a message for it. */
static enum rc connect_if_due(struct publisher *p, struct err *err)
{
	bool is_due = false;
	if (outbox_is_due(&p->outbox, &is_due, err) != RC_OK)
		return err->rc;
	if (is_due)
		connect_broker(p);
	else
		set_trouble(p, PUBLISHER_NO_BROKER, "");
	return RC_OK;
}

static void look(struct publisher *p)
{
	struct outbox_taken taken = {0};
	struct err err;
	uint64_t now = clock_ms();
	p->look_at_ms = now + LOOK_EVERY_MS;
	enum rc rc = record(p, &err);
	if (rc == RC_OK && now >= p->next_count_ms) {
		p->next_count_ms = now + LOOK_EVERY_MS;
		rc = count_refused(p, &err);
	}
	if (rc == RC_OK && p->mq == NULL && now >= p->next_mq_ms)
		rc = connect_if_due(p, &err);
	now = clock_ms(); /* the lease counts from here */
	if (rc == RC_OK && (p->mq != NULL || p->has_lease))
		rc = take(p, &taken, &err);
	AUTO(result) struct db_result *rows = taken.rows;
	if (rc != RC_OK) {
		database_lost(p, &err);
		return;
	}
	backoff_reset(&p->db_backoff);
	set_trouble(p, PUBLISHER_NO_DATABASE, "");
	p->has_more = taken.has_more;
	if (taken.n == 0)
		return;
	FAULT("outbox-taken");
	publish_all(p, &taken, now + LEASE_MS);
}

/* The next messages are taken while a quarter of the window is still open. */
static bool is_time_to_look(const struct publisher *p, uint64_t now_ms)
{
	const struct confirms *c = &p->confirms;
	return now_ms >= p->look_at_ms || (p->has_more && c->n_open <= p->window / 4) ||
		(c->n != 0 && c->n_open == 0);
}

/* ---- the loop -------------------------------------------------------------------------------- */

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
	struct outbox_taken taken = {0};
	uint64_t until_ms = clock_ms() + STOP_MS;
	(void)epoll_ctl(p->events, EPOLL_CTL_DEL, p->stop_fd, NULL);
	while (p->mq != NULL && !p->is_blocked && p->confirms.n_open != 0 &&
		clock_ms() < until_ms) {
		wait_for_something(p, until_ms);
		read_broker(p);
	}
	if (p->outbox.db != NULL && (record(p, &err) != RC_OK || take(p, &taken, &err) != RC_OK))
		log_event(L_WARNING, "outbox_unavailable", LS("broker", p->broker->name),
			LS("database", p->database->name), LS("error", err.text),
			LS("next", "what was published last may be published again"));
	db_result_free(taken.rows);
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
		.step = WINDOW_MAX,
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
	destinations_done(&p.destinations);
	spans_done(&p.spans);
	(void)close(p.stop_fd);
	(void)close(p.events);
	return EX_OK;
}
