/* SPDX-License-Identifier: MIT */
#include "relay/internal.h"

static const char own_portal[] = "inboxd_portal", own_statement[] = "inboxd_text";

size_t server_begin(struct relay *r, uint8_t type, enum audience audience)
{
	const struct awaited a = {.type = type, .audience = (uint8_t)audience};
	buf_add(&r->awaited.buf, &a, sizeof a);
	r->is_synced = type == 'S' || type == 'Q' || type == 'F';
	r->is_flushed = false;
	return wire_begin(&r->out.buf, type);
}

void server_send(struct relay *r, uint8_t type, struct bytes body, enum audience audience)
{
	size_t begin = server_begin(r, type, audience);
	buf_add(&r->out.buf, body.data, body.size);
	wire_end(&r->out.buf, begin);
}

void server_sync(struct relay *r)
{
	server_send(r, 'S', bytes_str(""), AUDIENCE_NOBODY);
}

void server_flush(struct relay *r)
{
	if (server_is_awaited(r) && !r->is_synced && !r->is_flushed)
		wire_add(&r->out.buf, 'H', bytes_str(""));
	r->is_flushed = true;
}

bool server_has_answered(struct relay *r)
{
	if (server_is_awaited(r) && !r->is_synced)
		server_sync(r);
	return !server_is_awaited(r);
}

void server_copy_fail(struct relay *r, const char *why)
{
	wire_add(&r->out.buf, 'f', bytes_of(why, strlen(why) + 1));
}

/* ---- operations ------------------------------------------------------------------------------ */

static void close_name(struct relay *r, uint8_t kind, const char *name, enum audience audience)
{
	size_t begin = server_begin(r, 'C', audience);
	buf_add_byte(&r->out.buf, kind);
	wire_add_string(&r->out.buf, bytes_str(name));
	wire_end(&r->out.buf, begin);
}

/* By Bind and Execute: a Query would remove the unnamed statement of the program. */
static void execute(struct relay *r, const char *portal, const char *statement,
	const char *const *values, uint16_t n, enum audience audience)
{
	static const uint8_t all_binary[] = {0, 1, 0, 1};
	struct buf *out = &r->out.buf;
	size_t begin = server_begin(r, 'B', audience);
	wire_add_string(out, bytes_str(portal));
	wire_add_string(out, bytes_str(statement));
	buf_add(out, all_binary, sizeof all_binary);
	buf_add_u16(out, n);
	for (uint16_t i = 0; i < n; i++) {
		struct bytes value = bytes_str(values[i]);
		buf_add_u32(out, value.data != NULL ? (uint32_t)value.size : UINT32_MAX);
		buf_add(out, value.data, value.size);
	}
	buf_add(out, all_binary, sizeof all_binary);
	wire_end(out, begin);
	begin = server_begin(r, 'E', audience);
	wire_add_string(out, bytes_str(portal));
	buf_add_u32(out, 0);
	wire_end(out, begin);
	if (portal[0] != '\0')
		close_name(r, 'P', portal, AUDIENCE_NOBODY);
}

void server_execute(struct relay *r, enum operation op, const char *const *values, uint16_t n,
	enum audience audience)
{
	execute(r, op >= OP_DEFER ? own_portal : "", relay_operations[op].name, values, n,
		audience);
}

void server_operation(struct relay *r, enum operation op, enum audience audience)
{
	server_execute(r, op, NULL, 0, audience);
}

void server_run(struct relay *r, const char *sql)
{
	close_name(r, 'P', "", AUDIENCE_NOBODY); /* it keeps its tables in use */
	close_name(r, 'S', own_statement, AUDIENCE_NOBODY);
	size_t begin = server_begin(r, 'P', AUDIENCE_NOBODY);
	wire_add_string(&r->out.buf, bytes_str(own_statement));
	wire_add_string(&r->out.buf, bytes_str(sql));
	buf_add_u16(&r->out.buf, 0);
	wire_end(&r->out.buf, begin);
	execute(r, own_portal, own_statement, NULL, 0, AUDIENCE_NOBODY);
}

void server_close_later(struct relay *r, char kind, const char *wire)
{
	buf_add_byte(&r->closing, (uint8_t)kind);
	wire_add_string(&r->closing, bytes_str(wire));
}

static void close_names(struct relay *r)
{
	struct reader names = reader_of(buf_bytes(&r->closing));
	while (reader_left(&names) != 0) {
		const uint8_t *kind = names.p;
		struct bytes name = wire_string(&names);
		server_send(r, 'C', bytes_of(kind, name.size + 1), AUDIENCE_NOBODY);
	}
	buf_clear(&r->closing);
}

void server_catch_up(struct relay *r)
{
	if (r->loan.transaction == 0 && !r->is_open) {
		server_operation(r, OP_BEGIN, AUDIENCE_NOBODY);
		r->is_open = true;
	}
	for (size_t i = 0; i < r->levels.later.size; i++) {
		enum operation op = (enum operation)r->levels.later.data[i];
		server_operation(r, op,
			op == OP_COUNT_AGAIN                              ? AUDIENCE_COUNT_AGAIN
				: op == OP_COUNT || op == OP_COUNT_TABLES ? AUDIENCE_COUNT
									  : AUDIENCE_NOBODY);
	}
	buf_clear(&r->levels.later);
	close_names(r);
}

/* ---- the connection that uses the server ----------------------------------------------------- */

bool server_has_turn(const struct relay_client *c)
{
	const struct relay *r = c->relay;
	return r->is_lent && !r->is_ending && r->report.state == RELAY_RUNS &&
		(r->turn == NULL || r->turn == c);
}
