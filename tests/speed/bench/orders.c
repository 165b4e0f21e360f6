/* SPDX-License-Identifier: MIT */
/* Does the work of the example wholesale.c in another style, so that no tuning serves only that
 * one.  It reads with UPDATE … RETURNING, computes in SQL, passes all values as text, declares no
 * statements, and holds the busiest rows while it waits.  plain.c has the same statements. */
#include "orders.h"

#include <inboxd/plugin.h>
#include <string.h>

struct buyer {
	const char *warehouse, *district, *id;
};

static int take_order(inboxd_context *in, struct buyer b, inboxd_node order)
{
	const inboxd_node lines = inboxd_member(order, "lines");
	const inboxd_node numbered = inboxd_query_row(in, orders_number, b.warehouse, b.district);
	const char *id = inboxd_scalar(numbered, "id");
	int number = 0;
	inboxd_queue(in, orders_add, b.warehouse, b.district, b.id, id,
		inboxd_string(order, "reference"), inboxd_length(lines),
		inboxd_scalar(numbered, "tax"));
	INBOXD_EACH (line, lines) {
		const char *item = inboxd_scalar(line, "item");
		const char *quantity = inboxd_scalar(line, "quantity");
		const inboxd_node taken =
			inboxd_query_row(in, orders_take, b.warehouse, item, quantity);
		if (inboxd_kind(taken) == INBOXD_IS_NULL)
			return inboxd_reject(in, "an item is unknown");
		inboxd_queue(in, orders_add_line, b.warehouse, b.district, id, ++number, item,
			quantity, inboxd_scalar(taken, "price"), inboxd_string(taken, "shelf"));
	}
	return inboxd_queue(in, orders_add_new, b.warehouse, b.district, id);
}

static int take_payment(inboxd_context *in, struct buyer b, inboxd_node payment)
{
	const char *amount = inboxd_scalar(payment, "amount");
	const inboxd_node warehouse =
		inboxd_query_row(in, orders_pay_warehouse, b.warehouse, amount);
	const inboxd_node district =
		inboxd_query_row(in, orders_pay_district, b.warehouse, b.district, amount);
	inboxd_queue(in, orders_credit, b.warehouse, b.district, b.id, amount);
	return inboxd_queue(in, orders_add_payment, b.warehouse, b.district, b.id,
		inboxd_string(payment, "reference"), amount, inboxd_string(warehouse, "name"),
		inboxd_string(district, "name"));
}

static int handle(inboxd_context *in)
{
	const inboxd_node message = inboxd_body(in);
	const struct buyer b = {inboxd_scalar(message, "warehouse"),
		inboxd_scalar(message, "district"), inboxd_scalar(message, "customer")};
	return strcmp(inboxd_string(message, "kind"), "order") == 0 ? take_order(in, b, message)
								    : take_payment(in, b, message);
}

INBOXD_PLUGIN(.version = "1", .handle = handle)
