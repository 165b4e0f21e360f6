/* Books an order, and then charges it.  <inboxd/plugin.h> describes each function. */
#include <inboxd/plugin.h>

static const char find_customer[] = "SELECT credit_limit FROM customer WHERE id = $1";
static const char add_purchase[] = "INSERT INTO purchase VALUES ($1, $2)";
static const char add_line[] = "INSERT INTO purchase_line VALUES ($1, $2, $3)";
static const char add_payment[] = "INSERT INTO payment VALUES ($1, $2)";

/* A missing value or a failed statement rolls all of this back, so there is little to check. */
static int book(inboxd_context *in)
{
	inboxd_node order = inboxd_body(in), lines = inboxd_member(order, "lines");
	const char *id = inboxd_string(order, "id"), *name = inboxd_string(order, "customer");
	inboxd_count(in, "lines", inboxd_length(lines));
	if ((int64_t)inboxd_length(lines) > inboxd_int(inboxd_options(in), "max_lines"))
		return inboxd_reject(in, "the order has too many lines");
	inboxd_node customer = inboxd_query_row(in, find_customer, name);
	if (inboxd_kind(customer) == INBOXD_IS_NULL)
		return inboxd_retry(in, "the customer is not known yet");

	long long cents = 0, limit = inboxd_int(customer, "credit_limit");
	inboxd_queue(in, add_purchase, id, name);
	INBOXD_EACH (line, lines) {
		const int64_t price = inboxd_int(line, "cents");
		inboxd_queue(in, add_line, id, inboxd_string(line, "article"), price);
		if (price > limit - cents)
			return inboxd_reject(in, "the order is over the limit of %lld", limit);
		cents += price;
	}
	return inboxd_publish(in, "", inboxd_string(inboxd_options(in), "follow_ups"),
		inboxd_object(
			in, "type", "order.booked", "id", id, "customer", name, "cents", cents));
}

/* No transaction can undo an outside call, so inboxd records it, and does not repeat it. */
static int charge(inboxd_context *in)
{
	const char *provider = inboxd_string(inboxd_options(in), "provider");
	const long long cents = inboxd_int(inboxd_body(in), "cents");
	if (inboxd_failed(in))
		return INBOXD_REJECT;
	/* Call the provider with inboxd_idempotency_key.  If no answer comes: inboxd_unknown. */
	inboxd_log(in, INBOXD_LOG_INFO, "this would charge %lld cents at %s", cents, provider);
	return inboxd_set_result(in, "a receipt");
}

static int record(inboxd_context *in)
{
	return inboxd_queue(
		in, add_payment, inboxd_string(inboxd_body(in), "id"), inboxd_result(in).data);
}

static const struct inboxd_route routes[] = {{"order.placed", .handle = book},
	{"order.booked", .perform = charge, .handle = record}, {0}};
static const struct inboxd_option options[] = {
	{.name = "max_lines", .type = INBOXD_NUMBER, .def = "1000", .help = "the longest order"},
	{.name = "follow_ups", .type = INBOXD_TEXT, .def = "booked", .help = "their queue"},
	{.name = "provider", .flags = INBOXD_REQUIRED, .help = "where orders are charged"}, {0}};
static const char *const statements[] = {find_customer, add_purchase, add_line, add_payment, NULL};
static const struct inboxd_counter counters[] = {{"lines", "Lines of orders that were read."}, {0}};

INBOXD_PLUGIN(.version = "1", .routes = routes, .options = options, .statements = statements,
	.counters = counters, .flags = INBOXD_PUBLISHES)
