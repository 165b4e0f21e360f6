/* SPDX-License-Identifier: MIT */
#include "message/origin.h"

#include "base/fd.h"
#include "maker.h"
#include "unit.h"

static void add_nested(struct buf *out, const char *name, char type, struct bytes content)
{
	if (name != NULL) {
		buf_add_byte(out, (uint8_t)strlen(name));
		buf_add_str(out, name);
	}
	buf_add_byte(out, (uint8_t)type);
	buf_add_u32(out, (uint32_t)content.size);
	buf_add(out, content.data, content.size);
}

struct place {
	const char *queue, *exchange, *routing_key;
};

static void add_death(struct buf *out, const struct place *p)
{
	AUTO(buf) struct buf table = {0}, keys = {0};
	add_nested(&keys, NULL, 'S', bytes_str(p->routing_key));
	add_nested(&keys, NULL, 'S', bytes_str("from CC"));
	field_add_string(&table, "queue", bytes_str(p->queue));
	field_add_string(&table, "exchange", bytes_str(p->exchange));
	add_nested(&table, "routing-keys", 'A', buf_bytes(&keys));
	add_nested(out, NULL, 'F', buf_bytes(&table));
}

#define TIMES_8(text) text text text text text text text text
#define TOO_LONG TIMES_8(TIMES_8("long"))

/* Each message arrives with the routing key "rk", which is the name of the queue. */
static const struct {
	const char *wanted;
	enum origin origin;
	const char *exchange, *header, *moved_by;
	struct place ours, deaths[3];
	size_t body_size;
} cases[] = {
	{"/rk", ORIGIN_UNKNOWN},
	{"shop/a", ORIGIN_KNOWN, .ours = {"rk", "shop", "a"}},
	{"shop/", ORIGIN_KNOWN, .ours = {"rk", "shop", ""}},
	{"/rk", ORIGIN_UNKNOWN, .ours = {"rk", "", "rk"}},
	{"/rk", ORIGIN_UNKNOWN, .ours = {"other", "shop", "a"}},
	{"shop/a", ORIGIN_KNOWN, .ours = {"former", "shop", "a"}, .header = "inboxd-consumer"},
	{"/rk", ORIGIN_UNKNOWN, .ours = {"rk", "shop", TOO_LONG}},
	{"dead/rk", ORIGIN_KNOWN, .exchange = "dead", .ours = {"rk", "shop", "a"}},
	{"/rk", ORIGIN_INCOMPLETE, .ours = {"rk", "shop", "a"}, .header = "inboxd-body-size"},
	{"/rk", ORIGIN_INCOMPLETE, .ours = {"rk", "shop", "a"}, .header = "inboxd-headers-dropped"},
	{"shop/a", ORIGIN_KNOWN, .ours = {"rk", "shop", "a"}, .header = "inboxd-body-size",
		.body_size = 1},
	{"shop/a", ORIGIN_KNOWN, .deaths = {{"rk", "shop", "a"}, {"rk", "", "rk"}}},
	{"shop/a", ORIGIN_KNOWN, .deaths = {{"rk", "shop", "a"}}},
	{"/rk", ORIGIN_UNKNOWN, .deaths = {{"wait", "delays", "5s"}}},
	{"shop/a", ORIGIN_KNOWN,
		.deaths = {{"rk", "", "rk"}, {"rk", "shop", "a"}, {"w", "d", "5"}}},
	{"shop/a", ORIGIN_KNOWN, .deaths = {{"rk", "retry", "b"}, {"rk", "shop", "a"}}},
	{"old/m", ORIGIN_KNOWN, .moved_by = "x-original-routing-key"},
	{"old/m", ORIGIN_KNOWN, .moved_by = "x-original-routingKey"},
	{"/rk", ORIGIN_UNKNOWN, .moved_by = "x-other"},
	{"new/rk", ORIGIN_KNOWN, .exchange = "new", .moved_by = "x-original-routing-key"},
};

START_TEST(a_message_that_is_back_in_its_queue_has_its_first_exchange_and_routing_key)
{
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		AUTO(buf) struct buf deaths = {0}, found = {0};
		struct maker m = {0};
		maker_begin(&m);
		m.message.exchange = bytes_str(cases[i].exchange);
		m.message.body_size = cases[i].body_size;
		if (cases[i].ours.queue != NULL) {
			maker_header(&m, "inboxd-queue", cases[i].ours.queue);
			maker_header(&m, "inboxd-exchange", cases[i].ours.exchange);
			maker_header(&m, "inboxd-routing-key", cases[i].ours.routing_key);
		}
		if (cases[i].header != NULL)
			maker_header(&m, cases[i].header, "main");
		if (cases[i].moved_by != NULL) {
			maker_header(&m, "x-original-exchange", "old");
			maker_header(&m, cases[i].moved_by, "m");
		}
		for (size_t k = 0; k < 3 && cases[i].deaths[k].queue != NULL; k++)
			add_death(&deaths, &cases[i].deaths[k]);
		add_nested(&m.headers, "x-death", 'A', buf_bytes(&deaths));
		const enum origin origin =
			origin_restore(&m.message, &maker_end(&m)->props, "main");
		buf_add(&found, m.message.exchange.data, m.message.exchange.size);
		buf_add_byte(&found, '/');
		buf_add(&found, m.message.routing_key.data, m.message.routing_key.size);
		ck_assert_msg(
			origin == cases[i].origin && strcmp(buf_str(&found), cases[i].wanted) == 0,
			"case %zu: %d, %s", i, origin, buf_str(&found));
		maker_done(&m);
	}
}
END_TEST

UNIT_SUITE("message/origin",
	a_message_that_is_back_in_its_queue_has_its_first_exchange_and_routing_key)
