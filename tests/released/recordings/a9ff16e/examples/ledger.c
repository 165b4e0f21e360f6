/* SPDX-License-Identifier: MIT */
/* An example to start from: a ledger of orders.  Each message is one order,
 *
 *     {"order": "A-17", "customer": "alice",
 *      "lines": [{"article": "pen", "quantity": 3, "price": "1.20"}, …]}
 *
 * and becomes one row in ledger_order and one row per line in ledger_line (ledger.sql beside this
 * file makes the tables).  Neither table has a unique constraint, and the code does not look for
 * earlier copies: inboxd commits these rows in the same transaction as the message's key, so that
 * they are written once, however often the broker delivers an order.
 *
 * In the configuration:
 *
 *     consumers:
 *       orders:
 *         queue: orders
 *         handler: ledger
 *         options: {limit: 10000}      # optional: larger orders are parked for a person
 *
 * ledger.json beside this file is its test, to be run against a database that has the tables:
 *
 *     inboxctl try orders ledger.json
 *
 * To build it outside inboxd's tree:
 *
 *     cc -shared -fPIC -o ledger.so ledger.c $(pkg-config --cflags inboxd)
 */
#include <inboxd/handler.h>

#include <stdlib.h>

/* The options of this handler.  inboxd checks them when it reads the configuration, and reports
 * errors with their line in the file. */
static const struct inboxd_option options[] = {
	{.name = "limit",
		.type = INBOXD_NUMBER,
		.min = 1,
		.help = "the largest total that an order may have"},
	{.name = NULL},
};

/* handle runs once for each new message, inside a transaction.  What it returns decides:
 * INBOXD_DONE commits, anything else takes back all that was written below. */
static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value order = host->get(call, "json:/order");
	struct inboxd_value customer = host->get(call, "json:/customer");
	struct inboxd_value lines = host->get(call, "json:/lines"); /* an array, as JSON text */

	/* If the body is no JSON, the message has failed already.  A missing value is for the
	 * handler to check: no later attempt can help, so the message is parked with the reason,
	 * for a person to look at. */
	if (order.data == NULL || customer.data == NULL || lines.data == NULL)
		return host->reject(call, "order, customer or lines is missing");

	/* queue does not wait for the server: the statement is sent together with the next one. */
	const struct inboxd_value head[] = {order, customer};
	int32_t result = host->queue(
		call, "INSERT INTO ledger_order (order_id, customer) VALUES ($1, $2)", 2, head);
	if (result != INBOXD_DONE)
		return result;

	/* exec waits and returns rows.  Values are always parameters, never part of the text.  If
	 * the statement fails, exec returns what handle has to return: reject for bad data
	 * ("quantity": "many"), retry for a temporary error. */
	const struct inboxd_value body[] = {order, lines};
	struct inboxd_rows *rows;
	result = host->exec(call,
		"WITH line AS ("
		"  INSERT INTO ledger_line (order_id, article, quantity, price)"
		"  SELECT $1, article, quantity, price"
		"  FROM jsonb_to_recordset($2::jsonb) AS l(article text, quantity int, price "
		"numeric)"
		"  RETURNING quantity * price AS value)"
		" SELECT coalesce(sum(value), 0) FROM line",
		2, body, &rows);
	if (result != INBOXD_DONE)
		return result;

	/* The rows are written, but reject still rolls them back. */
	struct inboxd_value total = host->rows_value(rows, 0, 0);
	int64_t limit = host->option_number(call, "limit"); /* -1: there is none */
	if (limit >= 0 && strtod(total.data, NULL) > (double)limit)
		return host->reject(call, "the order is beyond the limit");

	/* The result is stored with the key, in the same transaction. */
	return host->set_result(call, total.data, total.size, "text/plain");
}

INBOXD_HANDLER(.version = "1", .handle = handle, .options = options)
