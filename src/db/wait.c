/* SPDX-License-Identifier: MIT */
/* Waits for the server's answers, with a time limit: the kernel of a server whose process hangs
 * still acknowledges what we send. */
#include "db/internal.h"

#include "base/clock.h"

#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

enum {
	MARGIN_MS = 3000, /* so that the server's own limit ends the statement first */
	EARLY_MS = 3000,  /* after which the log should give the reason */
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

/* Until all that was queued is sent, or until a result is there.  False: the session was given up,
 * or nothing can be sent any more. */
static bool wait_until(struct db_conn *c, bool just_send)
{
	uint64_t since_ms = clock_ms();
	bool is_early = c->is_committing && c->patience_ms > 4 * EARLY_MS;
	for (;;) {
		int unsent = PQflush(c->pg);
		/* libpq reports errors with the next result. */
		if (unsent < 0 || (just_send ? unsent == 0 : PQisBusy(c->pg) == 0))
			return true;
		uint64_t until_ms = since_ms + (is_early ? EARLY_MS : c->patience_ms);
		if (!poll_server(c, unsent > 0, until_ms) && c->patience_ms != 0 &&
			clock_ms() >= until_ms) {
			bool may_wait =
				c->on_silence != NULL && c->on_silence(c->on_silence_arg, is_early);
			if (!may_wait && !is_early) {
				c->is_lost = c->is_given_up = true;
				(void)shutdown(PQsocket(c->pg), SHUT_RDWR);
				return false;
			}
			since_ms = is_early ? since_ms : clock_ms();
			is_early = false;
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
