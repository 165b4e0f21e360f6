/* SPDX-License-Identifier: MIT */
/* Waits for the server's answers, with a time limit: the kernel of a server whose process hangs
 * still acknowledges what we send. */
#include "db/internal.h"

#include "base/backoff.h"
#include "base/clock.h"

#include <inttypes.h>
#include <limits.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/socket.h>

enum {
	MARGIN_MS = 3000, /* so that the server's own limit ends the statement first */
	GSS_POLL_MS = 50,
	MOST_UNSENT = 1 << 20, /* Nobody reads answers while so many bytes are queued. */
};

void db_conn_patience(struct db_conn *c, uint32_t statement_ms)
{
	c->patience_ms = statement_ms != 0 ? statement_ms + MARGIN_MS : 0;
}

void db_conn_watch(struct db_conn *c, db_watcher *watcher, void *arg)
{
	c->watcher = watcher;
	c->watcher_arg = arg;
}

uint32_t db_note_wait(struct db_conn *c, uint32_t waited_ms, bool is_answered)
{
	return c->watcher != NULL ? c->watcher(c->watcher_arg, waited_ms, is_answered) : UINT32_MAX;
}

void db_give_up(struct db_conn *c, uint32_t waited_ms)
{
	c->patience_ms = waited_ms;
	c->health = HEALTH_GIVEN_UP;
	(void)shutdown(PQsocket(c->pg), SHUT_RDWR);
}

bool db_has_answer(const struct db_conn *c)
{
	return c->health != HEALTH_GIVEN_UP &&
		poll(&(struct pollfd){.fd = PQsocket(c->pg), .events = POLLIN}, 1, 0) > 0;
}

void db_renew_gate(struct db_conn *c)
{
	(void)snprintf(c->gates.key, sizeof c->gates.key, "%" PRIu64, random_u64() >> 1 | 1);
	c->gates.is_taken = false;
}

/* Waits until the server says or takes something, but at most for left_ms. */
static void poll_server(struct db_conn *c, bool has_unsent, uint32_t left_ms)
{
	struct pollfd fd = {
		.fd = PQsocket(c->pg), .events = (short)(POLLIN | (has_unsent ? POLLOUT : 0))};
	/* Bytes that are decrypted already make no socket readable.  GSS does not tell whether it
	 * has some. */
	SSL *ssl = PQsslStruct(c->pg, "OpenSSL");
	if (ssl != NULL && SSL_pending(ssl) > 0)
		return;
	(void)poll(&fd, 1, (int)MIN(left_ms, PQgssEncInUse(c->pg) ? GSS_POLL_MS : INT_MAX));
}

/* Returns how long a session without a watcher may still wait, or gives it up. */
static uint32_t patience_left_ms(struct db_conn *c, uint64_t waited_ms)
{
	if (c->patience_ms == 0)
		return UINT32_MAX;
	if (waited_ms < c->patience_ms)
		return c->patience_ms - (uint32_t)waited_ms;
	db_give_up(c, c->patience_ms);
	return 0;
}

/* Until all that was queued is sent, or until a result is there.  False: the session was given up,
 * or nothing can be sent any more. */
static bool wait_until(struct db_conn *c, bool just_send)
{
	uint64_t since_ms = 0, noted_ms = 0;
	bool is_readable = true;
	while (is_readable) {
		const int unsent = PQflush(c->pg);
		/* libpq reports errors with the next result. */
		if (unsent < 0 || (just_send ? unsent == 0 : PQisBusy(c->pg) == 0))
			break;
		const uint64_t now_ms = clock_ms();
		if (since_ms == 0)
			since_ms = noted_ms = now_ms;
		const uint32_t left_ms = c->watcher != NULL
			? db_note_wait(c, (uint32_t)(now_ms - noted_ms), false)
			: patience_left_ms(c, now_ms - since_ms);
		if (c->health == HEALTH_GIVEN_UP)
			break;
		noted_ms = now_ms;
		poll_server(c, unsent > 0, left_ms);
		is_readable = PQconsumeInput(c->pg) == 1;
	}
	if (since_ms != 0)
		(void)db_note_wait(c, (uint32_t)(clock_ms() - noted_ms), true);
	return c->health != HEALTH_GIVEN_UP && (is_readable || !just_send);
}

bool db_limit_unsent(struct db_conn *c, size_t size)
{
	c->pipeline.unsent += size;
	if (c->pipeline.unsent < MOST_UNSENT)
		return true;
	c->pipeline.unsent = 0;
	return wait_until(c, true);
}

PGresult *db_answer(struct db_conn *c)
{
	return c->health != HEALTH_GIVEN_UP && wait_until(c, false) ? PQgetResult(c->pg) : NULL;
}
