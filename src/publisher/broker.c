/* SPDX-License-Identifier: MIT */
/* Opens the publisher's connection to the broker, waits on it, and handles the broker's answers. */
#include "publisher/internal.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"

#include <stdio.h>
#include <sys/epoll.h>

enum {
	CONFIRM_TIMEOUT_MS = 30000,
	IDLE_MS = 30000,        /* An idle connection to the broker is closed after IDLE_MS. */
	ANSWER_MS = 2000,       /* Limits how long broker_await_answers waits for confirms. */
	RENEW_EVERY_MS = 10000, /* Spaces the new logins that ACCESS_REFUSED causes. */
	ACCESS_REFUSED = 403,
	NOT_FOUND = 404,
	INTERNAL_ERROR = 541,
};

void publisher_log_lost(struct publisher *p, const char *event, const char *error)
{
	if (errors_should_log(&p->errors, error, clock_ms()))
		log_event(L_WARNING, event, LS("broker", p->broker->name),
			LS("database", p->database->name), LS("address", p->place.address),
			LS("vhost", p->place.vhost), LS("user", p->place.user), LS("error", error),
			LS("next", "the messages stay in the outbox; trying again"));
}

/* Ends the spans of answered messages.  If `unanswered` is not NULL, the other spans also end, with
 * that error.  The first word of an error is the span's error type, such as "404". */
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

void publisher_watch(struct publisher *p, int fd, uint32_t events)
{
	struct epoll_event e = {.events = events, .data.fd = fd};
	(void)epoll_ctl(p->events, EPOLL_CTL_ADD, fd, &e);
}

void broker_disconnect(struct publisher *p, bool is_polite)
{
	if (p->mq == NULL)
		return;
	(void)epoll_ctl(p->events, EPOLL_CTL_DEL, mq_conn_fd(p->mq), NULL);
	mq_conn_close(p->mq, is_polite && !p->is_blocked);
	p->mq = NULL;
	p->declare_at_ms = 0;
	p->is_blocked = false;
	errors_set(&p->errors, PUBLISHER_BLOCKED, "");
	p->channels++;
	buf_clear(&p->bound);
	p->slow_tag = 0;
	end_spans(p, "unconfirmed");
	confirms_reset(&p->confirms, NULL);
}

void broker_lost(struct publisher *p, const char *error)
{
	broker_disconnect(p, false);
	p->next_mq_ms = clock_ms() + backoff_next_ms(&p->mq_backoff, random_u32());
	/* Poll at once, to record the confirms so far and to release the lease. */
	p->poll_at_ms = 0;
	errors_set(&p->errors, PUBLISHER_NO_BROKER, error);
	publisher_log_lost(p, "publisher_down", error);
}

void broker_connect(struct publisher *p)
{
	struct err err;
	AUTO(free) char *name = xasprintf("inboxd publisher %s", p->database->name);
	enum rc rc =
		mq_conn_open(p->broker, p->which_uri, name, p->stop_fd, &p->mq, &p->place, &err);
	if (rc == RC_RETRY)
		return; /* The daemon is stopping. */
	if (rc == RC_OK) {
		publisher_watch(p, mq_conn_fd(p->mq), EPOLLIN);
		rc = mq_confirm_select(p->mq, &err);
	}
	if (rc != RC_OK) {
		p->which_uri++;
		broker_lost(p, err.text);
		return;
	}
	p->answered_ms = clock_ms();
	backoff_reset(&p->mq_backoff);
	errors_set(&p->errors, PUBLISHER_NO_BROKER, "");
	log_event(L_INFO, "publisher_connected", LS("broker", p->place.address),
		LS("vhost", p->place.vhost), LS("user", p->place.user));
}

/* The broker does not end a connection whose token has expired, but refuses all that it publishes.
 * So no message is blamed for a refusal before a new login, which reads the password again. */
static bool renew_login(struct publisher *p)
{
	if (clock_ms() < p->next_renew_ms)
		return false;
	broker_disconnect(p, true);
	p->next_renew_ms = clock_ms() + RENEW_EVERY_MS;
	return true;
}

/* The broker closes the channel because of one bad message, and does not say which.  So the window
 * shrinks to a quarter, until the bad message is the only unconfirmed one.  A message that crashes
 * the channel, as a forged address of direct reply-to does, also ends the connection. */
static void channel_closed(struct publisher *p, const struct mq_event *ev)
{
	struct err err;
	char text[300];
	(void)snprintf(text, sizeof text, "%u %s", ev->code, ev->text);
	p->has_more = true;
	p->failing_polls = FAILING_POLLS;
	/* An exchange was deleted or a permission revoked, so each destination is tested again. */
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
	buf_clear(&p->bound);
	p->slow_tag = 0;
	end_spans(p, p->confirms.n_open == 1 ? text : "unconfirmed");
	confirms_reset(&p->confirms, text);
	if (ev->kind == MQ_CLOSED)
		broker_disconnect(p, false);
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
	/* The returned message matches no unconfirmed one, because a plugin of the broker has
	 * changed its properties.  With one message at a time, the next return identifies its
	 * message. */
	p->window = 1;
	p->has_more = true;
}

static void set_blocked(struct publisher *p, const struct mq_event *ev)
{
	p->is_blocked = ev->kind == MQ_BLOCKED;
	if (p->is_blocked)
		log_event(L_WARNING, "broker_blocked", LS("broker", p->place.address),
			LS("reason", ev->text),
			LS("next", "publishing resumes when the broker unblocks the connection"));
	else
		log_event(L_INFO, "broker_unblocked", LS("broker", p->place.address));
	errors_set(&p->errors, PUBLISHER_BLOCKED, p->is_blocked ? ev->text : "");
	p->poll_at_ms = 0;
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

void broker_read(struct publisher *p)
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

/* No timeout applies to a blocked connection: the broker reads the messages after its alarm. */
void broker_check_silence(struct publisher *p, uint64_t now_ms)
{
	if (p->mq == NULL || p->is_blocked)
		return;
	if (p->confirms.n_open != 0 && now_ms >= p->answered_ms + CONFIRM_TIMEOUT_MS) {
		char text[64];
		(void)snprintf(
			text, sizeof text, "no confirm within %d s", CONFIRM_TIMEOUT_MS / 1000);
		/* One queue may be stuck.  Failing these messages lets other messages go first. */
		confirms_settle(&p->confirms, p->confirms.tag, true, text);
		broker_lost(p, text);
	} else if (p->confirms.n == 0 && now_ms >= p->answered_ms + IDLE_MS &&
		p->config->n_consumers == 0) { /* A new connection would repeat the bindings. */
		broker_disconnect(p, true);
	}
}

void publisher_wait(struct publisher *p, uint64_t until_ms)
{
	struct epoll_event events[4];
	int n = epoll_wait(p->events, events, 4, clock_left_ms(until_ms));
	for (int i = 0; i < n; i++) {
		if (events[i].data.fd == p->wake_fd)
			p->poll_at_ms = 0;
		else if (events[i].data.fd == p->stop_fd)
			p->is_stopping = true;
	}
}

static bool awaits_answer(const struct publisher *p)
{
	for (size_t i = p->confirms.n; i > 0 && p->confirms.items[i - 1].tag > p->slow_tag; i--)
		if (p->confirms.items[i - 1].is_open)
			return true;
	return false;
}

/* Waits for confirms.  It waits for each message only once, so that a queue that does not answer
 * cannot stop the messages for all other queues. */
void broker_await_answers(struct publisher *p)
{
	const uint64_t until_ms = clock_ms() + ANSWER_MS;
	mq_fill_packets(p->mq, false);
	broker_read(p);
	while (broker_may_publish(p) && awaits_answer(p) && clock_ms() < until_ms) {
		publisher_wait(p, until_ms);
		broker_read(p);
	}
	p->slow_tag = p->confirms.tag;
	if (p->mq != NULL)
		mq_fill_packets(p->mq, true);
}
