/* SPDX-License-Identifier: MIT */
/* A deadline is a time, or AMQP's expiration. */
#include "message/deadline.h"

#include "base/fd.h"
#include "base/timestamp.h"
#include "message/order.h"

#include <inttypes.h>

/* RabbitMQ refuses an expiration above ten years. */
enum { EXPIRATION_DIGITS_MAX = 12, EARLIEST_S = 1000000000 };

/* Returns 0 unless the property is a time after 2001.  Some clients send milliseconds. */
static uint64_t sent_by_ms(const struct props *props)
{
	struct timestamp sent;
	if (props->value[PROP_TIMESTAMP].data == nullptr)
		return 0;
	AUTO(free) char *text = xasprintf("%" PRIu64, props_number(props, PROP_TIMESTAMP));
	if (!timestamp_parse_number(text, &sent) || sent.seconds < EARLIEST_S)
		return 0;
	return (uint64_t)(sent.seconds + 1) * 1000;
}

static bool read_expiration(const struct props *props, struct deadline *ret, struct err *err)
{
	const struct bytes value = props->value[PROP_EXPIRATION];
	if (value.size == 0)
		return true;
	AUTO(free) char *text = xstrndup((const char *)value.data, value.size);
	if (strspn(text, "0123456789") != value.size || value.size > EXPIRATION_DIGITS_MAX) {
		(void)err_set(err, RC_REJECT, "property:expiration is no number of milliseconds");
		return false;
	}
	const uint64_t sent_ms = sent_by_ms(props);
	*ret = (struct deadline){sent_ms != 0 ? DEADLINE_AT : DEADLINE_AFTER_ARRIVAL,
		sent_ms + strtoull(text, nullptr, 10)};
	return true;
}

bool deadline_read(const struct source *not_after, const struct source_message *sm, uint64_t now_ms,
	struct deadline *ret, struct err *err)
{
	uint64_t at_ms = 0;
	*ret = (struct deadline){};
	const bool is_read = not_after->property == PROP_EXPIRATION
		? read_expiration(&sm->props, ret, err)
		: order_read_time(not_after, sm, true, now_ms, &at_ms, err);
	if (at_ms != 0)
		*ret = (struct deadline){DEADLINE_AT, at_ms};
	if (!is_read)
		(void)err_ctx(err, "not_after");
	return is_read;
}
