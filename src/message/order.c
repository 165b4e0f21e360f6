/* SPDX-License-Identifier: MIT */
/* Reads entities and versions. */
#include "message/order.h"

#include "base/fd.h"
#include "base/timestamp.h"
#include "message/key.h"

#include <ctype.h>
#include <errno.h>
#include <stdckdint.h>

void order_rule_done(struct order_rule *rule)
{
	source_done(&rule->entity);
	source_done(&rule->version);
	free(rule->text);
}

bool order_entity(const struct order_rule *rule, const struct source_message *sm, struct buf *ret,
	struct err *err)
{
	const struct key_rule as_key = {.sources = UNCONST(&rule->entity), .n = 1};
	if (key_extract(&as_key, sm, ret, err) == KEY_OK)
		return true;
	(void)err_ctx(err, "order.entity");
	return false;
}

static bool parse_number(const char *text, int64_t *ret)
{
	char *end;
	errno = 0;
	*ret = strtoll(text, &end, 10);
	return isdigit((uint8_t)text[text[0] == '-']) && *end == '\0' && errno == 0;
}

enum { NS = 1000000000, RECENT_S = 1000000000, CLOSE_YEARS = 10, MOST_YEARS_AHEAD = 100 };
#define YEAR_S INT64_C(31556952)

/* The years 2001 to 2103, in seconds.  Other numbers are no times. */
static bool is_recent(int64_t seconds)
{
	return seconds >= RECENT_S && seconds < 4200000000;
}

/* A whole number is read before, as it stands. */
static bool parse_time(const char *text, int64_t *ret)
{
	struct timestamp m;
	bool is_time = timestamp_parse_number(text, &m)
		? is_recent(m.seconds) && strpbrk(text, ".eE") != NULL
		: timestamp_parse_date(text, &m);
	return is_time && !ckd_mul(ret, m.seconds, NS) && !ckd_add(ret, *ret, m.nanoseconds);
}

/* 0: it is not a recent time in any unit. */
static int64_t as_nanoseconds(int64_t version)
{
	for (int64_t per_second = 1; per_second <= NS; per_second *= 1000)
		if (is_recent(version / per_second))
			return version * (NS / per_second);
	return 0;
}

/* A counter, such as a position in a log, may grow from the size of seconds to that of
 * milliseconds.  Read as times, its values are then hardly ever close to each other. */
int order_compare(int64_t a, int64_t b)
{
	const int64_t x = as_nanoseconds(a), y = as_nanoseconds(b);
	const bool has_nanoseconds = x == a || y == b; /* as each date has */
	if (x != 0 && y != 0 && (has_nanoseconds || llabs(x - y) / NS < CLOSE_YEARS * YEAR_S))
		return (x > y) - (x < y);
	return (a > b) - (a < b);
}

bool order_version(const struct order_rule *rule, const struct source_message *sm, int64_t *ret,
	struct err *err)
{
	AUTO(buf) struct buf value = {0};
	int64_t version;
	enum source_result result = source_get(&rule->version, sm, SOURCE_AS_KEY, &value, err);
	const char *text = buf_str(&value);
	if (result == SOURCE_PRESENT && strlen(text) == value.size &&
		(parse_number(text, &version) || parse_time(text, &version)) &&
		version != VERSION_NONE) {
		*ret = version;
		return true;
	}
	if (result != SOURCE_UNUSABLE)
		(void)err_set(err, RC_REJECT, "%s is %s", rule->version.text,
			result == SOURCE_MISSING ? "missing"
						 : "neither a whole number of 64 bits nor a time "
						   "like 2026-01-31T12:00:00Z");
	(void)err_ctx(err, "order.version");
	return false;
}

/* Publishers write 0, -1 or the year 1 for "at once".  Another small number is a duration, a date
 * without separators, or counts from another epoch. */
static const char *why_implausible(struct timestamp time, bool is_date, uint64_t now_ms)
{
	if (!is_date && time.seconds > 0 && time.seconds < RECENT_S)
		return "a number that means a time before 2001; send a time since 1970, not a "
		       "duration";
	if (time.seconds > (int64_t)(now_ms / 1000) + MOST_YEARS_AHEAD * YEAR_S)
		return "more than 100 years ahead; send a time like 2026-01-31T12:00:00Z";
	return NULL;
}

/* Returns NULL, or what is wrong. */
static const char *read_not_before(
	struct buf *value, bool is_new, uint64_t now_ms, struct timestamp *ret)
{
	const char *text = buf_str(value);
	const bool is_date = timestamp_parse_date(text, ret);
	if (strlen(text) != value->size || (!is_date && !timestamp_parse_number(text, ret)))
		return "no time like 2026-01-31T12:00:00Z or 1769860800";
	return is_new ? why_implausible(*ret, is_date, now_ms) : NULL;
}

bool order_read_time(const struct source *source, const struct source_message *sm, bool is_new,
	uint64_t now_ms, uint64_t *ret_ms, struct err *err)
{
	AUTO(buf) struct buf value = {0};
	struct timestamp m = {0};
	enum source_result result = source_get(source, sm, SOURCE_AS_VALUE, &value, err);
	const char *wrong = value.size != 0 ? read_not_before(&value, is_new, now_ms, &m) : NULL;
	if (result != SOURCE_UNUSABLE && wrong == NULL) {
		const int64_t at_ms = m.seconds * 1000 + (m.nanoseconds + 999999) / 1000000;
		*ret_ms = at_ms > 0 ? (uint64_t)at_ms : 0;
		return true;
	}
	if (result != SOURCE_UNUSABLE)
		(void)err_set(err, RC_REJECT, "%s is %s", source->text, wrong);
	return false;
}

bool order_not_before(const struct source *not_before, const struct source_message *sm, bool is_new,
	uint64_t now_ms, uint64_t *ret_ms, struct err *err)
{
	if (order_read_time(not_before, sm, is_new, now_ms, ret_ms, err))
		return true;
	(void)err_ctx(err, "not_before");
	return false;
}

uint64_t order_mark(const struct message *m)
{
	uint8_t body[HASH_SIZE], id[HASH_SIZE];
	struct props props;
	if (m->body.size == 0 || !props_decode(m->properties, &props))
		return 0;
	hash_sha256(m->body, body);
	hash_sha256(bytes_or_empty(props.value[PROP_MESSAGE_ID]), id);
	memcpy(body, id, 4);
	struct reader r = reader_of(bytes_of(body, sizeof body));
	return reader_u64(&r);
}
