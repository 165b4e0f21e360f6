/* SPDX-License-Identifier: MIT */
/* Does the work of the example wholesale.c, of orders.c or of small.c, without inboxd:
 *
 *   plain URI QUEUE CONNINFO wholesale|orders|small
 *
 * It has one connection to each server, and waits for each of its prepared statements.  A message
 * gets one transaction that begins with its inbox row, and is acknowledged after the commit.  An
 * invalid message is rolled back and rejected.  Any other failure ends the program. */
#include "amqp.h"
#include "base/json.h"
#include "orders.h"
#include "small.h"

/* NOLINTNEXTLINE(bugprone-suspicious-include): both sides must have the same statements. */
#include "handlers/examples/wholesale.c"

#include <libpq-fe.h>
#include <stdio.h>
#include <stdlib.h>

enum { PREFETCH = 20, MAX_STATEMENTS = 32, TEXT_SIZE = 64 };

static const char begin[] = "BEGIN", commit[] = "COMMIT", rollback[] = "ROLLBACK";
static const char claim[] = "INSERT INTO bench_keys VALUES (1, $1) ON CONFLICT DO NOTHING";

/* ---- values ---------------------------------------------------------------------------------- */

struct text {
	char s[TEXT_SIZE];
};

struct object {
	struct bytes raw;
	struct json_index index;
};

static struct text text_of(const void *data, size_t size)
{
	struct text text = {0};
	if (size >= TEXT_SIZE)
		give_up("value", "is too long");
	memcpy(text.s, data, size);
	return text;
}

static struct text decimal(int64_t number)
{
	struct text text;
	(void)snprintf(text.s, TEXT_SIZE, "%lld", (long long)number);
	return text;
}

static struct json member(struct object *object, const char *pointer)
{
	struct json value;
	if (!json_find_by(&object->index, object->raw, pointer, &value) ||
		value.kind == JSON_ABSENT)
		give_up(pointer, "is not in the message");
	return value;
}

/* The strings of the benchmark have no escapes. */
static struct text field(struct object *object, const char *pointer)
{
	const struct json value = member(object, pointer);
	const size_t quote = value.kind == JSON_STRING;
	return text_of(value.raw.data + quote, value.raw.size - 2 * quote);
}

static struct text length_of(const struct json *array)
{
	int n = 0;
	for (struct json_each e = json_each_of(array); json_each_next(&e);)
		n++;
	return decimal(n);
}

/* ---- statements ------------------------------------------------------------------------------ */

struct session {
	PGconn *pg;
	const char *prepared[MAX_STATEMENTS];
};

struct row {
	bool exists; /* The statement has returned or written a row. */
	struct text column[2];
};

static struct row take_result(const struct session *db, PGresult *res)
{
	if (PQresultStatus(res) != PGRES_COMMAND_OK && PQresultStatus(res) != PGRES_TUPLES_OK)
		give_up("statement", PQerrorMessage(db->pg));
	struct row row = {.exists = strcmp(PQcmdTuples(res), "1") == 0};
	for (int i = 0; row.exists && i < PQnfields(res); i++)
		row.column[i] = text_of(PQgetvalue(res, 0, i), (size_t)PQgetlength(res, 0, i));
	PQclear(res);
	return row;
}

/* RUN(db, statement, values...) prepares a statement at its first use. */
#define RUN(db, ...) run(db, (const char *[]){__VA_ARGS__, NULL})
static struct row run(struct session *db, const char *const *arguments)
{
	const char *statement = arguments[0], *const *values = arguments + 1;
	int slot = 0, n = 0;
	while (db->prepared[slot] != NULL && db->prepared[slot] != statement)
		slot++;
	const char name[] = {(char)('A' + slot), '\0'};
	if (db->prepared[slot] == NULL)
		(void)take_result(db, PQprepare(db->pg, name, statement, 0, NULL));
	db->prepared[slot] = statement;
	while (values[n] != NULL)
		n++;
	return take_result(db, PQexecPrepared(db->pg, name, n, values, NULL, NULL, 0));
}

/* ---- the work: false means that the message is invalid --------------------------------------- */

struct buyer {
	struct text warehouse, district, id;
	struct row row;
};

static bool write_line(struct session *db, const struct buyer *b, const char *order_id, int number,
	struct object *line)
{
	const struct text item_id = field(line, "/item"), quantity = field(line, "/quantity");
	const struct row item = RUN(db, get_item, item_id.s);
	if (!item.exists)
		return false;
	const struct row stock = RUN(db, lock_stock, b->warehouse.s, item_id.s);
	const int64_t left =
		stock_after(strtoll(stock.column[0].s, NULL, 10), strtoll(quantity.s, NULL, 10));
	RUN(db, set_stock, b->warehouse.s, item_id.s, decimal(left).s, quantity.s);
	RUN(db, add_line, b->warehouse.s, b->district.s, order_id, decimal(number).s, item_id.s,
		quantity.s, item.column[0].s, stock.column[1].s);
	return true;
}

static bool write_order(struct session *db, const struct buyer *b, struct object *order)
{
	const struct json lines = member(order, "/lines");
	int number = 0;
	const struct row warehouse = RUN(db, get_warehouse, b->warehouse.s);
	const struct row district = RUN(db, lock_district, b->warehouse.s, b->district.s);
	const char *order_id = district.column[1].s;
	RUN(db, count_order, b->warehouse.s, b->district.s);
	RUN(db, add_order, b->warehouse.s, b->district.s, order_id, b->id.s,
		field(order, "/reference").s, length_of(&lines).s, b->row.column[0].s,
		warehouse.column[1].s, district.column[0].s);
	RUN(db, add_new_order, b->warehouse.s, b->district.s, order_id);
	for (struct json_each e = json_each_of(&lines); json_each_next(&e);)
		if (!write_line(db, b, order_id, ++number, &(struct object){.raw = e.value.raw}))
			return false;
	return true;
}

static void write_payment(struct session *db, const struct buyer *b, struct object *payment)
{
	char place[3 * TEXT_SIZE];
	const struct text amount = field(payment, "/amount");
	const struct row warehouse = RUN(db, get_warehouse, b->warehouse.s);
	const struct row district = RUN(db, get_district, b->warehouse.s, b->district.s);
	(void)snprintf(place, sizeof place, "%s, %s", warehouse.column[0].s, district.column[0].s);
	RUN(db, pay_warehouse, b->warehouse.s, amount.s);
	RUN(db, pay_district, b->warehouse.s, b->district.s, amount.s);
	RUN(db, credit_customer, b->warehouse.s, b->district.s, b->id.s, amount.s);
	if (strcmp(b->row.column[1].s, "t") == 0) {
		char note[2 * TEXT_SIZE];
		(void)snprintf(note, sizeof note, "paid %s; ", amount.s);
		RUN(db, add_note, b->warehouse.s, b->district.s, b->id.s, note);
	}
	RUN(db, add_payment, b->warehouse.s, b->district.s, b->id.s, field(payment, "/reference").s,
		amount.s, place);
}

static struct buyer buyer_of(struct object *message)
{
	return (struct buyer){field(message, "/warehouse"), field(message, "/district"),
		field(message, "/customer")};
}

static bool write_wholesale(struct session *db, amqp_bytes_t body)
{
	struct object message = {.raw = {.data = body.bytes, .size = body.len}};
	struct buyer b = buyer_of(&message);
	b.row = RUN(db, get_customer, b.warehouse.s, b.district.s, b.id.s);
	if (!b.row.exists)
		return false;
	if (strcmp(field(&message, "/kind").s, "order") == 0)
		return write_order(db, &b, &message);
	write_payment(db, &b, &message);
	return true;
}

static bool write_other_order(struct session *db, const struct buyer *b, struct object *order)
{
	const struct json lines = member(order, "/lines");
	const struct row numbered = RUN(db, orders_number, b->warehouse.s, b->district.s);
	const char *id = numbered.column[0].s;
	int number = 0;
	RUN(db, orders_add, b->warehouse.s, b->district.s, b->id.s, id,
		field(order, "/reference").s, length_of(&lines).s, numbered.column[1].s);
	for (struct json_each e = json_each_of(&lines); json_each_next(&e);) {
		struct object line = {.raw = e.value.raw};
		const struct text item = field(&line, "/item"),
				  quantity = field(&line, "/quantity");
		const struct row taken = RUN(db, orders_take, b->warehouse.s, item.s, quantity.s);
		if (!taken.exists)
			return false;
		RUN(db, orders_add_line, b->warehouse.s, b->district.s, id, decimal(++number).s,
			item.s, quantity.s, taken.column[0].s, taken.column[1].s);
	}
	return RUN(db, orders_add_new, b->warehouse.s, b->district.s, id).exists;
}

static bool write_orders(struct session *db, amqp_bytes_t body)
{
	struct object message = {.raw = {.data = body.bytes, .size = body.len}};
	const struct buyer b = buyer_of(&message);
	if (strcmp(field(&message, "/kind").s, "order") == 0)
		return write_other_order(db, &b, &message);
	const struct text amount = field(&message, "/amount");
	const struct row warehouse = RUN(db, orders_pay_warehouse, b.warehouse.s, amount.s);
	const struct row district =
		RUN(db, orders_pay_district, b.warehouse.s, b.district.s, amount.s);
	RUN(db, orders_credit, b.warehouse.s, b.district.s, b.id.s, amount.s);
	RUN(db, orders_add_payment, b.warehouse.s, b.district.s, b.id.s,
		field(&message, "/reference").s, amount.s, warehouse.column[0].s,
		district.column[0].s);
	return true;
}

static bool write_small(struct session *db, amqp_bytes_t body)
{
	static const char update[] = SMALL_UPDATE, insert[] = SMALL_INSERT;
	struct object entry = {.raw = {.data = body.bytes, .size = body.len}};
	const struct text account = field(&entry, "/account"), amount = field(&entry, "/amount");
	RUN(db, update, account.s, amount.s);
	RUN(db, insert, field(&entry, "/id").s, account.s, amount.s);
	return true;
}

/* ---- the consumer ---------------------------------------------------------------------------- */

static void consume_one(amqp_connection_state_t broker, struct session *db,
	bool (*write)(struct session *db, amqp_bytes_t body))
{
	amqp_envelope_t e;
	amqp_maybe_release_buffers(broker);
	if (amqp_consume_message(broker, &e, NULL, 0).reply_type != AMQP_RESPONSE_NORMAL)
		give_up("consume", "the connection is lost");
	const amqp_bytes_t key = e.message.properties.message_id;

	RUN(db, begin);
	const bool is_new = RUN(db, claim, text_of(key.bytes, key.len).s).exists;
	const bool is_done = !is_new || write(db, e.message.body);
	RUN(db, is_done ? commit : rollback);

	if ((is_done ? amqp_basic_ack : amqp_basic_reject)(broker, 1, e.delivery_tag, 0) != 0)
		give_up("ack", "the connection is lost");
	amqp_destroy_envelope(&e);
}

int main(int argc, char **argv)
{
	if (argc != 5)
		give_up("usage", "plain URI QUEUE CONNINFO wholesale|orders|small");
	struct session db = {.pg = PQconnectdb(argv[3])};
	if (PQstatus(db.pg) != CONNECTION_OK)
		give_up("database", PQerrorMessage(db.pg));
	amqp_connection_state_t broker = bench_connect(argv[1]);
	(void)amqp_basic_qos(broker, 1, 0, PREFETCH, 0);
	bench_expect(broker, "basic.qos");
	(void)amqp_basic_consume(broker, 1, amqp_cstring_bytes(argv[2]), amqp_empty_bytes, 0, 0, 0,
		amqp_empty_table);
	bench_expect(broker, "basic.consume");
	for (;;)
		consume_one(broker, &db,
			strcmp(argv[4], "small") == 0            ? write_small
				: strcmp(argv[4], "orders") == 0 ? write_orders
								 : write_wholesale);
}
