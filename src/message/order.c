/* SPDX-License-Identifier: MIT */
/* Reads entities and versions. */
#include "message/order.h"

#include "base/fd.h"
#include "message/key.h"

#include <ctype.h>
#include <errno.h>
#include <time.h>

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

static bool parse_time(const char *text, int64_t *ret)
{
	enum { NS = 1000000000 };
	struct tm tm = {0}, zone = {0};
	int64_t fraction = 0;
	const char *p = strptime(text, "%Y-%m-%d", &tm);
	p = p != NULL && (*p == 'T' || *p == ' ') ? strptime(p + 1, "%H:%M:%S", &tm) : NULL;
	if (p == NULL)
		return false;
	if (*p == '.')
		for (int64_t unit = NS / 10; isdigit((uint8_t) * ++p); unit /= 10)
			fraction += unit * (*p - '0');
	p = strptime(p, "%z", &zone);
	int day = tm.tm_mday; /* timegm makes March of February 31 */
	return p != NULL && *p == '\0' &&
		!__builtin_mul_overflow((int64_t)timegm(&tm) - zone.tm_gmtoff, NS, ret) &&
		tm.tm_mday == day && !__builtin_add_overflow(*ret, fraction, ret);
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
