/* SPDX-License-Identifier: MIT */
/* Decides whether a message is published with the AMQP flag "mandatory".
 *
 * The delayed-message exchange stores a message without routing it, so the broker would return it.
 * AMQP cannot ask for the type of an exchange or of those bound to it, so x-delay decides,
 * unless the message itself says whether it is mandatory. */
#include "publisher/publisher.h"

#include "base/fd.h"
#include "message/props.h"

/* The delayed-message plugin also accepts strings and fractions.  It routes a message at once if
 * the delay is out of range.  A message that the plugin has delivered has a negative delay. */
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
	if (wanted != MANDATORY_DEFAULT)
		return wanted == MANDATORY_YES;
	if (exchange.size != 0 && has_delay(properties))
		return false;
	for (size_t i = 0; i < broker->not_mandatory.n; i++)
		if (bytes_equal(exchange, bytes_str(broker->not_mandatory.items[i])))
			return false;
	return true;
}
