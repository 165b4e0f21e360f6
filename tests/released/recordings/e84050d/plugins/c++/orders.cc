/* Books an order with its lines, and confirms it.  <inboxd/plugin.hpp> describes each function. */
#include <inboxd/plugin.hpp>

static const char find_customer[] = "SELECT credit_limit FROM customer WHERE id = $1";
static const char add_purchase[] = "INSERT INTO purchase VALUES ($1, $2)";
static const char add_line[] = "INSERT INTO purchase_line VALUES ($1, $2, $3)";

/* A missing value or a failed statement throws, and rolls all of this back. */
static void handle(inboxd::Context &in)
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
	in.publish("", "booked", inboxd::Json::object().set("id", id).set("cents", cents));
}

INBOXD_PLUGIN(inboxd::Plugin(handle)
		      .version("1")
		      .option(inboxd::Option("max_lines", INBOXD_NUMBER, "the longest order")
				      .otherwise("1000"))
		      .statement(find_customer)
		      .statement(add_purchase)
		      .statement(add_line)
		      .counter("lines", "Lines of orders that were read.")
		      .publishes())
