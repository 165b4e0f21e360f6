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
 * To build it, and to run its test ledger.json in a private database:
 *
 *     cc -shared -fPIC -g -o ledger.so ledger.c $(pkg-config --cflags inboxd)
 *     inboxctl try --handler ledger.so --options '{limit: 10000}' --setup ledger.sql ledger.json
 */
#include <inboxd/plugin.h>

static const char add_order[] = "INSERT INTO ledger_order (order_id, customer) VALUES ($1, $2)";

/* PostgreSQL reads the lines and adds them up, because its numbers are exact. */
static const char add_lines[] =
	"WITH line AS ("
	"  INSERT INTO ledger_line (order_id, article, quantity, price)"
	"  SELECT $1, article, quantity, price"
	"  FROM jsonb_to_recordset($2::jsonb) AS l(article text, quantity int, price numeric)"
	"  RETURNING quantity * price AS value)"
	" SELECT coalesce(sum(value), 0) AS total FROM line";

/* handle runs once for each new message, inside a transaction.  If a value is missing or a
 * statement fails, the message has failed: all is rolled back, and the reason is stored with it. */
static int handle(inboxd_context *in)
{
	const inboxd_node order = inboxd_body(in), lines = inboxd_member(order, "lines");
	const char *id = inboxd_scalar(order, "order");
	if (inboxd_kind(lines) != INBOXD_IS_ARRAY)
		return inboxd_reject(in, "the lines are no array");

	/* This does not wait for the server: the statement is sent together with the next one. */
	inboxd_queue(in, add_order, id, inboxd_scalar(order, "customer"));
	const inboxd_node sum = inboxd_query_row(in, add_lines, id, lines);

	/* The rows are written, but a rejection still rolls them back. */
	const inboxd_node options = inboxd_options(in);
	if (inboxd_has(options, "limit") &&
		inboxd_double(sum, "total") > inboxd_double(options, "limit"))
		return inboxd_reject(in, "the order is beyond the limit");

	/* The result is stored with the key, in the same transaction. */
	return inboxd_set_result(in, inboxd_scalar(sum, "total"));
}

/* inboxd checks the options when it reads the configuration, and reports errors with their line. */
static const struct inboxd_option options[] = {
	{.name = "limit",
		.type = INBOXD_NUMBER,
		.min = 1,
		.help = "the largest total that an order may have"},
	{0},
};

/* A reload is refused if these statements do not fit the tables. */
static const char *const statements[] = {add_order, add_lines, NULL};

INBOXD_PLUGIN(.version = "1", .handle = handle, .options = options, .statements = statements)
