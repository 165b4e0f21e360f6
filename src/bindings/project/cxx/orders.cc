/* Books an order, and then charges it.  <inboxd/plugin.hpp> describes each function. */
#include <inboxd/plugin.hpp>

static const char find_customer[] = "SELECT credit_limit FROM customer WHERE id = $1";
static const char add_purchase[] = "INSERT INTO purchase VALUES ($1, $2)";
static const char add_line[] = "INSERT INTO purchase_line VALUES ($1, $2, $3)";
static const char add_payment[] = "INSERT INTO payment VALUES ($1, $2)";

/* A missing value or a failed statement throws, and rolls all of this back. */
static void book(inboxd::Context &in)
{
	const inboxd::Node order = in.body(), lines = order["lines"];
	const std::string_view id = order["id"].str(), name = order["customer"].str();
	in.count("lines", lines.size());
	if (static_cast<int64_t>(lines.size()) > in.options()["max_lines"].integer())
		throw inboxd::Reject("the order has too many lines");
	const auto customer = in.query_row(find_customer, name);
	if (!customer)
		throw inboxd::Retry("the customer is not known yet");

	const int64_t limit = (*customer)["credit_limit"].integer();
	int64_t cents = 0;
	in.queue(add_purchase, id, name);
	for (const inboxd::Node line : lines) {
		const int64_t price = line["cents"].integer();
		in.queue(add_line, id, line["article"].str(), price);
		if (price > limit - cents)
			throw inboxd::Reject(
				"the order is over the limit of " + std::to_string(limit));
		cents += price;
	}
	in.publish("", std::string(in.options()["follow_ups"].str()),
		inboxd::Json::object()
			.set("type", "order.booked")
			.set("id", id)
			.set("customer", name)
			.set("cents", cents));
}

/* No transaction can undo an outside call, so inboxd records it, and does not repeat it. */
static void charge(inboxd::Context &in)
{
	const std::string provider(in.options()["provider"].str());
	const std::string cents = std::to_string(in.body()["cents"].integer());
	/* Call the provider here, with in.idempotency_key().  Without an answer, throw Unknown. */
	in.log(INBOXD_LOG_INFO, "this would charge " + cents + " cents at " + provider);
	in.set_result("a receipt");
}

static void record(inboxd::Context &in)
{
	in.queue(add_payment, in.body()["id"].str(), in.result());
}

INBOXD_PLUGIN(inboxd::Plugin()
		.route(inboxd::Route("order.placed", book))
		.route(inboxd::Route("order.booked", record).perform(charge))
		.version("1")
		.option(inboxd::Option("max_lines", INBOXD_NUMBER, "the longest order")
				.otherwise("1000"))
		.option(inboxd::Option("follow_ups", INBOXD_TEXT, "their queue")
				.otherwise("booked"))
		.option(inboxd::Option("provider", INBOXD_TEXT, "where orders are charged")
				.required())
		.statement(find_customer)
		.statement(add_purchase)
		.statement(add_line)
		.statement(add_payment)
		.counter("lines", "Lines of orders that were read.")
		.publishes())
