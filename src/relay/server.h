/* SPDX-License-Identifier: MIT */
/* Sends messages and operations to the server. */
#ifndef INBOXD_RELAY_SERVER_H
#define INBOXD_RELAY_SERVER_H

#include "relay/internal.h"

static inline bool server_is_awaited(const struct relay *r)
{
	return queue_size(&r->awaited) != 0;
}

/* Whether all that was sent has been answered.  If not, sends a Sync so that it will be. */
bool server_has_answered(struct relay *r);
/* Has the server send the answers that it has. */
void server_flush(struct relay *r);

/* c may use the server now. */
bool server_has_turn(const struct relay_client *c);
/* Sends what was left for later. */
void server_catch_up(struct relay *r);

/* A message: add the body to r->out.buf, and pass the result to wire_end. */
size_t server_begin(struct relay *r, uint8_t type, enum audience audience);
void server_send(struct relay *r, uint8_t type, struct bytes body, enum audience audience);
void server_operation(struct relay *r, enum operation op, enum audience audience);
/* The same with parameters; NULL is SQL's NULL. */
void server_execute(struct relay *r, enum operation op, const char *const *values, uint16_t n,
	enum audience audience);
#define server_call(r, op, audience, ...)                         \
	server_execute(r, op, (const char *const[]){__VA_ARGS__}, \
		sizeof((const char *const[]){__VA_ARGS__}) / sizeof(char *), audience)
/* A statement of the relay's own that is not prepared. */
void server_run(struct relay *r, const char *sql);
/* The program does not get its ReadyForQuery. */
void server_sync(struct relay *r);
void server_copy_fail(struct relay *r, const char *why);
/* Later closes a prepared statement ('S') or a portal ('P'). */
void server_close_later(struct relay *r, char kind, const char *wire);

#endif
