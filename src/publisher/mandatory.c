/* SPDX-License-Identifier: MIT */
/* The delayed-message exchange stores a message and routes it to no queue for now, so the broker
 * returns it.  AMQP cannot ask for the type of an exchange, or of those that are bound to it.  So
 * the header x-delay decides. */
#include "publisher/mandatory.h"

#include "base/fd.h"
#include "message/props.h"

/* The plugin also reads strings and fractions.  It routes a message at once if the delay is out of
 * this range; one that it has delivered has a negative delay. */
static bool has_delay(struct bytes properties)
{
	AUTO(buf) struct buf text = {0};
	struct props props;
	struct field header;
	char *end = NULL;
	if (!props_decode(properties, &props) ||
		!props_header(&props, bytes_str("x-delay"), &header) || !field_text(&header, &text))
		return false;
	const double delay_ms = strtod(buf_str(&text), &end);
	return *end == '\0' && delay_ms >= 1 && delay_ms < (double)UINT32_MAX + 1;
}

bool mandatory_applies(const struct config_broker *broker, enum mandatory wanted,
	struct bytes exchange, struct bytes properties)
{
	if (exchange.size != 0 && has_delay(properties))
		return false;
	if (wanted != MANDATORY_DEFAULT)
		return wanted == MANDATORY_YES;
	for (size_t i = 0; i < broker->not_mandatory.n; i++)
		if (bytes_equal(exchange, bytes_str(broker->not_mandatory.items[i])))
			return false;
	return true;
}
