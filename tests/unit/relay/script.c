/* SPDX-License-Identifier: MIT */
#include "script.h"

#include "relay/wire/wire.h"
#include "talk.h"
#include "unit.h"

struct relay *relay;

void script_begin(bool has_deferrable)
{
	relay_free(relay);
	relay = relay_new("shop", "shopdb", ISOLATION_READ_COMMITTED);
	relay_set_parameter(relay, "client_encoding", "UTF8");
	relay_set_parameter(relay, "standard_conforming_strings", "on");
	relay_set_parameter(relay, "default_transaction_read_only", "on");
	script_lend(1);
	server_says("done | row 1,1 | Z T");
	struct relay_client *c = script_connect();
	says(c, "S");
	/* It has cached sequences, so their values are not discarded between connections. */
	server_says(has_deferrable ? "done | row t,f,t | Z T" : "done | row f,f,t | Z T");
	server_hears("<sequences> | <stamp> | S | <functions> | <facts> | S");
	relay_disconnect(c);
}

void script_lend(uint64_t transaction)
{
	relay_begin(relay, &(struct relay_loan){.transaction = transaction, .patience_ms = 100});
}

void says(struct relay_client *c, const char *messages)
{
	struct buf b = {0};
	talk_requests(&b, messages);
	relay_receive(relay, c, buf_bytes(&b));
	buf_done(&b);
}

void server_says(const char *messages)
{
	struct buf b = {0};
	talk_answers(&b, messages);
	relay_receive(relay, NULL, buf_bytes(&b));
	buf_done(&b);
}

static void check(struct bytes out, const char *expected, bool (*read)(struct bytes, struct buf *))
{
	struct buf text = {0};
	ck_assert(read(out, &text));
	ck_assert_str_eq(buf_str(&text), expected);
	buf_done(&text);
}

void server_hears(const char *messages)
{
	struct bytes out = relay_output(relay, NULL);
	check(out, messages, talk_read_requests);
	relay_wrote(relay, NULL, out.size);
}

void hears(struct relay_client *c, const char *messages)
{
	struct bytes out = relay_output(relay, c);
	check(out, messages, talk_read_answers);
	relay_wrote(relay, c, out.size);
}

/* ---- the start of a connection --------------------------------------------------------------- */

struct relay_client *script_start(const char *const *settings)
{
	struct relay_client *c = relay_connect(relay);
	struct buf packet = {0}, b = {0};
	buf_add_u32(&packet, 3 << 16);
	for (; *settings != NULL; settings++)
		wire_add_string(&packet, bytes_str(*settings));
	buf_add_byte(&packet, 0);
	buf_add_u32(&b, (uint32_t)packet.size + 4);
	buf_add(&b, packet.data, packet.size);
	relay_receive(relay, c, buf_bytes(&b));
	buf_done(&packet);
	buf_done(&b);
	return c;
}

struct relay_client *script_connect(void)
{
	struct relay_client *c =
		script_start((const char *const[]){"user", "shop", "database", "shopdb", NULL});
	struct bytes out = relay_output(relay, c);
	ck_assert_uint_ne(out.size, 0);
	relay_wrote(relay, c, out.size);
	return c;
}
