/* SPDX-License-Identifier: MIT */
/* Calls the functions of ABI 1.12 that convert values.  It has an effect only if they are right. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_tree price = {
		.text = {"1230", 4}, .count = 2, .kind = INBOXD_OWN_DECIMAL};
	const struct inboxd_tree prices = {.items = &price, .count = 1, .kind = INBOXD_OWN_ARRAY};
	struct inboxd_reading row, cents;
	(void)host->execute(
		call, "SELECT ($1::numeric[])[1] AS p", 1, &prices, INBOXD_QUERY_ROW, &row);
	(void)host->read(call, inboxd_text("handle"), row.node, inboxd_text("p"), INBOXD_AS_SCALED,
		2, &cents);
	(void)host->publish_value(call, "", "nowhere", &prices, NULL);
	(void)host->set_result_value(call, row.node);
	if (cents.integer != 1230 || host->header_tree(call)->kind != INBOXD_IS_OBJECT ||
		!inboxd_is(host->json_text(call, row.node), "{\"p\":12.30}"))
		return host->reject(call, "a value has changed");
	return host->exec(call, "INSERT INTO effect (id) VALUES ('done')", 0, NULL, NULL);
}

INBOXD_HANDLER(.flags = INBOXD_NEEDS_VALUES, .handle = handle)
