/* SPDX-License-Identifier: MIT */
/* Reads the option rate, and fits the prefetch to it. */
#include "base/fd.h"
#include "config/read.h"

#include <ctype.h>
#include <inttypes.h>

enum {
	MOST_MESSAGES = 1000000,
	LONGEST_MS = 86400000,
	HELD_MS = 5000, /* The default prefetch holds the messages for HELD_MS at the rate. */
	/* Retries may use half of the rate, and the handler half of consumer_timeout. */
	TIMEOUT_PART = 4,
};

bool config_parse_rate(const char *text, struct config_rate *ret)
{
	const char *slash = strchr(text, '/');
	if (slash == NULL)
		return false;
	const char *time = slash + 1 + strspn(slash + 1, " ");
	AUTO(free) char *count = xstrndup(text, strcspn(text, " /"));
	AUTO(free) char *duration = xasprintf("%s%s", isdigit((uint8_t)*time) ? "" : "1", time);
	uint64_t messages, ms;
	if (text + strlen(count) + strspn(text + strlen(count), " ") != slash ||
		scalar_read(SCALAR_COUNT, count, &messages) != NULL ||
		scalar_read(SCALAR_DURATION, duration, &ms) != NULL || messages == 0 ||
		messages > MOST_MESSAGES || ms == 0 || ms > LONGEST_MS)
		return false;
	*ret = (struct config_rate){(uint32_t)messages, (uint32_t)ms};
	return true;
}

static void read_one(struct reading *r, const struct level *at, const char *option,
	const char *text, struct config_rate *ret)
{
	/* An error in an inherited rate was reported when `defaults:` was read. */
	if (text != NULL && !config_parse_rate(text, ret))
		refuse_if(r, at, yaml_at(at->own, option, '.', NULL) != NULL, option,
			"must be a number of messages, a slash, and a time\n"
			"write 5/s, 100/m or 1/10s: at most %d messages, in at most a day",
			MOST_MESSAGES);
}

void rate_read(struct reading *r, struct config_consumer *c)
{
	read_one(r, &c->origin->level, "rate", c->rate_text, &c->rate);
	read_one(r, &c->origin->level, "group.rate", c->group.rate_text, &c->group.rate);
}

/* Deliveries of groups are parked at once, and wait for the rate in the database. */
static bool slows_deliveries(const struct config_consumer *c)
{
	return c->rate.messages != 0 && !config_has_groups(c);
}

static uint64_t messages_in(struct config_rate rate, uint64_t ms)
{
	return rate.messages * ms / rate.per_ms;
}

uint64_t rate_prefetch(const struct config_consumer *c, uint64_t usual)
{
	if (!slows_deliveries(c))
		return usual;
	const uint64_t held = messages_in(c->rate, HELD_MS);
	const uint64_t running = messages_in(c->rate, c->handler_timeout_ms);
	const uint64_t most = config_side_by_side(c);
	const uint64_t enough = 1 + held + (running < most ? running : most);
	return enough < usual ? enough : usual;
}

void rate_check(struct reading *r, const struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	if (!slows_deliveries(c) || c->broker == NULL)
		return;
	const uint64_t most = messages_in(c->rate, c->broker->consumer_timeout_ms / TIMEOUT_PART);
	refuse_if(r, at, most == 0, "rate",
		"is so low that the broker would time out waiting for an acknowledgement\n"
		"one message must run within a quarter of the broker's consumer_timeout");
	refuse_if(r, at, most != 0 && c->prefetch > most, "prefetch",
		"is more than the rate allows while the broker waits for an acknowledgement\n"
		"write at most %" PRIu64,
		most);
}
