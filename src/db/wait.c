/* SPDX-License-Identifier: MIT */
/* Waits for the server's answers, with a time limit: the kernel of a server whose process hangs
 * still acknowledges what we send. */
#include "db/internal.h"

#include "base/clock.h"

#include <openssl/ssl.h>
#include <poll.h>
#include <sys/param.h>
#include <sys/socket.h>

enum {
	MARGIN_MS = 3000, /* so that the server's own limit ends the statement first */
	AGAIN_MS = 1000,  /* between two early looks */
	GSS_POLL_MS = 50,
};

void db_conn_patience(struct db_conn *c, uint32_t statement_ms)
{
	c->patience_ms = statement_ms != 0 ? statement_ms + MARGIN_MS : 0;
}

void db_conn_on_silence(struct db_conn *c, bool (*on_silence)(void *arg, bool is_early),
	void (*on_wait)(void *arg, bool is_waiting), void *arg)
{
	c->on_silence = on_silence;
	c->on_wait = on_wait;
	c->on_silence_arg = arg;
}

/* Waits until the server says or takes something, or until_ms.  True: it did. */
static bool poll_server(const struct db_conn *c, bool has_unsent, uint64_t until_ms)
{
	struct pollfd fd = {
		.fd = PQsocket(c->pg), .events = (short)(POLLIN | (has_unsent ? POLLOUT : 0))};
	int left_ms = clock_left_ms(until_ms);
	/* Bytes that are decrypted already make no socket readable.  GSS does not tell whether it
	 * has some. */
	SSL *ssl = PQsslStruct(c->pg, "OpenSSL");
	if (ssl != NULL && SSL_pending(ssl) > 0)
		return true;
	if (PQgssEncInUse(c->pg))
		left_ms = GSS_POLL_MS;
	else if (c->patience_ms == 0)
		left_ms = -1;
	if (c->on_wait != NULL)
		c->on_wait(c->on_silence_arg, true);
	int ready = poll(&fd, 1, left_ms);
	if (c->on_wait != NULL)
		c->on_wait(c->on_silence_arg, false);
	return ready != 0;
}

uint64_t db_waited_ms(const struct db_conn *c)
{
	return clock_ms() - c->waiting_since_ms;
}

void db_expect_locks(struct db_conn *c, uint32_t first_ms)
{
	c->first_look_ms = first_ms;
	c->has_cancelled = false;
}

/* Behind a pooler only a wait for a standby can be seen. */
static uint64_t first_look_at_ms(const struct db_conn *c)
{
	if (c->on_silence == NULL || c->patience_ms <= 4 * DB_EARLY_MS ||
		!(c->is_committing || c->keep_statements))
		return UINT64_MAX;
	return c->waiting_since_ms + (c->first_look_ms != 0 ? c->first_look_ms : DB_EARLY_MS);
}

/* Returns the time of the next look. */
static uint64_t look_early(struct db_conn *c)
{
	if (!c->on_silence(c->on_silence_arg, true))
		return UINT64_MAX;
	const uint64_t again_ms = clock_ms() + AGAIN_MS;
	return MAX(again_ms, c->waiting_since_ms + DB_EARLY_MS);
}

/* Until all that was queued is sent, or until a result is there.  False: the session was given up,
 * or nothing can be sent any more. */
static bool wait_until(struct db_conn *c, bool just_send)
{
	uint64_t since_ms = c->waiting_since_ms = clock_ms();
	uint64_t look_at_ms = first_look_at_ms(c);
	for (;;) {
		int unsent = PQflush(c->pg);
		/* libpq reports errors with the next result. */
		if (unsent < 0 || (just_send ? unsent == 0 : PQisBusy(c->pg) == 0))
			return true;
		uint64_t until_ms = MIN(look_at_ms, since_ms + c->patience_ms);
		if (!poll_server(c, unsent > 0, until_ms) && c->patience_ms != 0 &&
			clock_ms() >= until_ms) {
			if (until_ms == look_at_ms) {
				look_at_ms = look_early(c);
			} else if (c->on_silence != NULL &&
				c->on_silence(c->on_silence_arg, false)) {
				since_ms = clock_ms();
			} else {
				c->is_lost = c->is_given_up = true;
				(void)shutdown(PQsocket(c->pg), SHUT_RDWR);
				return false;
			}
		}
		if (PQconsumeInput(c->pg) != 1)
			return !just_send;
	}
}

bool db_wait_sent(struct db_conn *c)
{
	return wait_until(c, true);
}

PGresult *db_answer(struct db_conn *c)
{
	return !c->is_given_up && wait_until(c, false) ? PQgetResult(c->pg) : NULL;
}
