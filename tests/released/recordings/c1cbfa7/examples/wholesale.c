/* SPDX-License-Identifier: MIT */
/* A larger example: a wholesaler takes orders and payments.  The work is a simplified form of the
 * transactions New-Order and Payment of TPC-C, and wholesale.sql has its tables.  A message is
 *
 *     {"kind": "order", "reference": "A-17", "warehouse": 1, "district": 2, "customer": 3,
 *      "lines": [{"item": 4, "quantity": 5}, …]}
 * or
 *     {"kind": "payment", "reference": "P-9", "warehouse": 1, "district": 2, "customer": 3,
 *      "amount": "12.50"}
 *
 * The code follows three rules:
 *
 * - It reads with inboxd_query_row, and writes with inboxd_queue.  A queued statement is sent with
 *   the next read or with the commit, so only the reads wait for the server.
 * - It checks only the rules of the business.  A missing value or a failed statement fails the
 *   message by itself, and a duplicate never gets here.
 * - It locks rows in one order, so that workers do not deadlock: warehouse, district, and then
 *   customer or stock.  For the same reason, the publisher sorts the lines of an order by item.
 *
 * In the configuration:
 *
 *     consumers:
 *       sales: {queue: sales, handler: wholesale, workers: 4}
 *
 * To build it, and to run its test wholesale.json in a private database:
 *
 *     cc -shared -fPIC -g -o wholesale.so wholesale.c $(pkg-config --cflags inboxd)
 *     inboxctl try --handler wholesale.so --setup wholesale.sql wholesale.json
 */
#include <inboxd/plugin.h>
#include <string.h>

/* ---- customers ------------------------------------------------------------------------------- */

static const char get_warehouse[] = "SELECT name, tax FROM warehouse WHERE id = $1";
static const char get_customer[] = "SELECT discount, has_bad_credit FROM customer"
				   " WHERE warehouse = $1 AND district = $2 AND id = $3";

/* A warehouse serves several districts, and each district numbers its customers and orders. */
struct customer {
	int64_t warehouse, district, id;
	inboxd_node row;
};

static bool is_missing(inboxd_node row)
{
	return inboxd_kind(row) == INBOXD_IS_NULL;
}

static struct customer find_customer(inboxd_context *in, inboxd_node message)
{
	struct customer c = {
		.warehouse = inboxd_int(message, "warehouse"),
		.district = inboxd_int(message, "district"),
		.id = inboxd_int(message, "customer"),
	};
	c.row = inboxd_query_row(in, get_customer, c.warehouse, c.district, c.id);
	return c;
}

/* ---- orders ---------------------------------------------------------------------------------- */

static const char lock_district[] =
	"SELECT tax, next_order FROM district WHERE warehouse = $1 AND id = $2 FOR UPDATE";
static const char count_order[] =
	"UPDATE district SET next_order = next_order + 1 WHERE warehouse = $1 AND id = $2";
static const char add_order[] =
	"INSERT INTO customer_order (warehouse, district, id, customer, reference, lines,"
	" discount, warehouse_tax, district_tax, entered_at)"
	" VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, now())";
static const char add_new_order[] =
	"INSERT INTO new_order (warehouse, district, order_id) VALUES ($1, $2, $3)";
static const char get_item[] = "SELECT price FROM item WHERE id = $1";
static const char lock_stock[] =
	"SELECT quantity, shelf FROM stock WHERE warehouse = $1 AND item = $2 FOR UPDATE";
static const char set_stock[] =
	"UPDATE stock SET quantity = $3, ytd = ytd + $4 WHERE warehouse = $1 AND item = $2";
static const char add_line[] =
	"INSERT INTO order_line (warehouse, district, order_id, line, item, quantity, price, shelf)"
	" VALUES ($1, $2, $3, $4, $5, $6, $7, $8)";

enum { MAX_QUANTITY = 10, MIN_STOCK = 10, REFILL = 91 };

/* A shelf that runs low is refilled at once. */
static int64_t stock_after(int64_t stock, int64_t sold)
{
	const int64_t left = stock - sold;
	return left < MIN_STOCK ? left + REFILL : left;
}

static int take_line(inboxd_context *in, const struct customer *c, int64_t order_id, int number,
	inboxd_node line)
{
	const int64_t item_id = inboxd_int(line, "item"), quantity = inboxd_int(line, "quantity");
	if (quantity < 1 || quantity > MAX_QUANTITY)
		return inboxd_reject(in, "the quantity of line %d is out of range", number);
	const inboxd_node item = inboxd_query_row(in, get_item, item_id);
	if (is_missing(item))
		return inboxd_reject(in, "the item of line %d is unknown", number);

	const inboxd_node stock = inboxd_query_row(in, lock_stock, c->warehouse, item_id);
	const int64_t left = stock_after(inboxd_int(stock, "quantity"), quantity);
	inboxd_queue(in, set_stock, c->warehouse, item_id, left, quantity);

	/* inboxd_scalar passes money on as it is written.  A double would round it. */
	return inboxd_queue(in, add_line, c->warehouse, c->district, order_id, number, item_id,
		quantity, inboxd_scalar(item, "price"), inboxd_string(stock, "shelf"));
}

static int take_order(inboxd_context *in, const struct customer *c, inboxd_node order)
{
	const inboxd_node lines = inboxd_member(order, "lines");
	const inboxd_node warehouse = inboxd_query_row(in, get_warehouse, c->warehouse);

	/* Order numbers have no gaps: the lock lasts until the commit, and a rejected line rolls
	 * back the whole order with its number. */
	const inboxd_node district = inboxd_query_row(in, lock_district, c->warehouse, c->district);
	const int64_t order_id = inboxd_int(district, "next_order");
	inboxd_queue(in, count_order, c->warehouse, c->district);

	inboxd_queue(in, add_order, c->warehouse, c->district, order_id, c->id,
		inboxd_string(order, "reference"), inboxd_length(lines),
		inboxd_scalar(c->row, "discount"), inboxd_scalar(warehouse, "tax"),
		inboxd_scalar(district, "tax"));
	inboxd_queue(in, add_new_order, c->warehouse, c->district, order_id);

	int number = 0;
	INBOXD_EACH (line, lines) {
		const int outcome = take_line(in, c, order_id, ++number, line);
		if (outcome != INBOXD_DONE)
			return outcome;
	}
	return INBOXD_DONE;
}

/* ---- payments -------------------------------------------------------------------------------- */

static const char get_district[] = "SELECT name FROM district WHERE warehouse = $1 AND id = $2";
static const char pay_warehouse[] = "UPDATE warehouse SET ytd = ytd + $2 WHERE id = $1";
static const char pay_district[] =
	"UPDATE district SET ytd = ytd + $3 WHERE warehouse = $1 AND id = $2";
static const char credit_customer[] =
	"UPDATE customer SET balance = balance - $4, payments = payments + 1"
	" WHERE warehouse = $1 AND district = $2 AND id = $3";
static const char add_note[] = "UPDATE customer SET notes = left($4 || notes, 500)"
			       " WHERE warehouse = $1 AND district = $2 AND id = $3";
static const char add_payment[] =
	"INSERT INTO payment (warehouse, district, customer, reference, amount, place, paid_at)"
	" VALUES ($1, $2, $3, $4, $5, $6, now())";

static int take_payment(inboxd_context *in, const struct customer *c, inboxd_node payment)
{
	const char *amount = inboxd_scalar(payment, "amount");
	const inboxd_node warehouse = inboxd_query_row(in, get_warehouse, c->warehouse);
	const inboxd_node district = inboxd_query_row(in, get_district, c->warehouse, c->district);
	const char *place = inboxd_format(
		in, "%s, %s", inboxd_string(warehouse, "name"), inboxd_string(district, "name"));

	/* All payments of a warehouse update one row.  The reads come first, so that this row is
	 * locked only briefly. */
	inboxd_queue(in, pay_warehouse, c->warehouse, amount);
	inboxd_queue(in, pay_district, c->warehouse, c->district, amount);
	inboxd_queue(in, credit_customer, c->warehouse, c->district, c->id, amount);
	if (inboxd_bool(c->row, "has_bad_credit"))
		inboxd_queue(in, add_note, c->warehouse, c->district, c->id,
			inboxd_format(in, "paid %s; ", amount));
	return inboxd_queue(in, add_payment, c->warehouse, c->district, c->id,
		inboxd_string(payment, "reference"), amount, place);
}

/* ---- the plugin ------------------------------------------------------------------------------ */

static int handle(inboxd_context *in)
{
	const inboxd_node message = inboxd_body(in);
	const struct customer customer = find_customer(in, message);
	if (is_missing(customer.row))
		return inboxd_reject(in, "the customer is unknown");

	const char *kind = inboxd_string(message, "kind");
	if (strcmp(kind, "order") == 0)
		return take_order(in, &customer, message);
	if (strcmp(kind, "payment") == 0)
		return take_payment(in, &customer, message);
	return inboxd_reject(in, "the message is neither an order nor a payment");
}

/* A reload is refused if these statements do not fit the tables. */
static const char *const statements[] = {get_warehouse, get_customer, lock_district, count_order,
	add_order, add_new_order, get_item, lock_stock, set_stock, add_line, get_district,
	pay_warehouse, pay_district, credit_customer, add_note, add_payment, NULL};

INBOXD_PLUGIN(.version = "1", .handle = handle, .statements = statements)
