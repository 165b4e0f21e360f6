/* SPDX-License-Identifier: MIT */
/* Values are put together at the end of the caller's buffer and replaced there by their hash, so
 * that the usual path allocates nothing. */
#include "message/key.h"

#include "base/base64.h"
#include "base/fd.h"
#include "base/utf8.h"

#include <endian.h>

/* ---- rules ----------------------------------------------------------------------- */

void key_rule_done(struct key_rule *r)
{
	if (r == NULL)
		return;
	for (size_t i = 0; i < r->n; i++)
		source_done(&r->sources[i]);
	free(r->sources);
	free(r->text);
	*r = (struct key_rule){0};
}

/* Parses sources[i] of a rule, and adds its text to that of the rule. */
static enum rc parse_source(
	const char *text, struct source *sources, size_t i, struct buf *out, struct err *err)
{
	if (source_parse(text, &sources[i], err) != RC_OK)
		return RC_FATAL;
	const char *why = source_unfit_for_key(&sources[i]);
	for (size_t k = 0; k < i && why == NULL; k++)
		if (strcmp(sources[i].text, sources[k].text) == 0)
			why = "stands here twice";
	if (why != NULL)
		return err_set(err, RC_FATAL, "%s %s", text, why);
	if (i != 0)
		buf_add_byte(out, ',');
	for (const char *c = sources[i].text; *c != '\0'; c++) {
		if (strchr(",|\\", *c) != NULL)
			buf_add_byte(out, '\\');
		buf_add_byte(out, (uint8_t)*c);
	}
	return RC_OK;
}

static enum rc parse_sources(const char *const *texts, size_t n, bool needs_label,
	struct key_rule *rule, struct buf *ret_text, size_t *ret_bad, struct err *err)
{
	*ret_bad = n <= KEY_SOURCES_MAX ? 0 : KEY_SOURCES_MAX;
	if (n > KEY_SOURCES_MAX)
		return err_set(err, RC_FATAL, "at most %d sources in one list", KEY_SOURCES_MAX);
	rule->n = n;
	rule->sources = xcalloc(n, sizeof rule->sources[0]);
	for (size_t i = 0; i < n; i++)
		if (parse_source(texts[i], rule->sources, i, ret_text, err) != RC_OK) {
			*ret_bad = i;
			key_rule_done(rule);
			return RC_FATAL;
		}
	for (size_t i = 0; i < n; i++) {
		rule->sources[i].needs_label = needs_label;
		for (size_t k = 0; k < rule->sources[i].n_choices; k++)
			rule->sources[i].choices[k].needs_label = needs_label;
		rule->needs_body |= source_has(&rule->sources[i], SOURCE_NEEDS_BODY);
		rule->reads_routing_key |= source_reads_routing_key(&rule->sources[i]);
	}
	return RC_OK;
}

/* What these sources make now must not pass for what 0.4.0 has stored. */
static void mark_difference(const struct key_rule *rule, enum source_use use, struct buf *text)
{
	size_t i = 0;
	while (i < rule->n && !source_differs_from_0_4(&rule->sources[i], use))
		i++;
	if (i < rule->n)
		buf_add_str(text, "|absent=next");
}

/* Many messages have the same sender or format, so these properties make no key alone. */
static bool is_shared(const struct source *s)
{
	enum prop p = s->property;
	return p == PROP_CONTENT_TYPE || p == PROP_CONTENT_ENCODING || p == PROP_REPLY_TO ||
		p == PROP_USER_ID || p == PROP_APP_ID || p == PROP_CLUSTER_ID;
}

enum rc key_rule_parse(const char *const *sources, size_t n, enum on_missing_key on_missing,
	struct key_rule *ret, size_t *ret_bad, struct err *err)
{
	static const char *const standard[] = {"message_id"};
	struct key_rule rule = {.on_missing = on_missing};
	AUTO(buf) struct buf text = {0};
	size_t shared = 0;
	if (parse_sources(n != 0 ? sources : standard, n != 0 ? n : 1,
		    on_missing == ON_MISSING_KEY_BODY, &rule, &text, ret_bad, err) != RC_OK)
		return RC_FATAL;
	while (shared < rule.n && is_shared(&rule.sources[shared]))
		shared++;
	if (shared == rule.n) {
		key_rule_done(&rule);
		return err_set(err, RC_FATAL,
			"%s is shared by many messages: add what tells them apart, such as "
			"message_id",
			sources[0]);
	}
	if (on_missing == ON_MISSING_KEY_BODY)
		buf_add_str(&text, "|missing=body");
	mark_difference(&rule, SOURCE_AS_KEY, &text);
	rule.text = xstrdup(buf_str(&text));
	*ret = rule;
	return RC_OK;
}

enum rc fingerprint_rule_parse(const char *const *sources, size_t n, struct key_rule *ret,
	size_t *ret_bad, struct err *err)
{
	struct key_rule rule = {.none = n == 1 && strcmp(sources[0], "none") == 0,
		.has_labels = n == 1 && strcmp(sources[0], "auto") == 0};
	AUTO(buf) struct buf text = {0};
	uint8_t hash[HASH_SIZE];
	for (size_t i = 0; n > 1 && i < n; i++)
		if (strcmp(sources[i], "none") == 0 || strcmp(sources[i], "auto") == 0) {
			*ret_bad = i;
			return err_set(
				err, RC_FATAL, "%s stands alone, not among fields", sources[i]);
		}
	if (rule.none || rule.has_labels || n == 0 || (n == 1 && strcmp(sources[0], "body") == 0))
		buf_add_str(&text, rule.none ? "none" : "body");
	else if (parse_sources(sources, n, true, &rule, &text, ret_bad, err) != RC_OK)
		return RC_FATAL;
	rule.text = xstrdup(buf_str(&text));
	mark_difference(&rule, SOURCE_AS_FINGERPRINT, &text);
	hash_sha256(buf_bytes(&text), hash);
	memcpy(rule.hash, hash, sizeof rule.hash);
	*ret = rule;
	return RC_OK;
}

bool fingerprint_rule_of_text(const char *text, struct key_rule *ret)
{
	AUTO(buf) struct buf plain = {0};
	char *to = (char *)buf_reserve(&plain, strlen(text) + 1);
	const char *sources[KEY_SOURCES_MAX] = {to};
	size_t n = 1, bad;
	struct err ignored;
	for (const char *c = text; *c != '\0'; c++) {
		if (*c == ',' && n < KEY_SOURCES_MAX) {
			*to++ = '\0';
			sources[n++] = to;
		} else {
			c += *c == '\\' && c[1] != '\0';
			*to++ = *c;
		}
	}
	*to = '\0';
	return strcmp(text, "none") != 0 &&
		fingerprint_rule_parse(sources, n, ret, &bad, &ignored) == RC_OK;
}

/* ---- keys ------------------------------------------------------------------------ */

/* Replaces everything from `at` on by its hash. */
static void shorten(struct buf *b, size_t at)
{
	uint8_t hash[HASH_SIZE];
	hash_sha256(bytes_of(b->data + at, b->size - at), hash);
	b->size = at;
	buf_add(b, hash, sizeof hash);
}

/* Only the canonical text (lower case, hyphens), so that the bytes give the same text again.  The
 * digits are random, so a branch on each would be mispredicted half of the time. */
static bool uuid_parse(struct bytes text, uint8_t ret[16])
{
	static const uint8_t places[16] = {
		0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34};
	static const uint8_t digits[256] = {
		['0'] = 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, ['a'] = 26, 27, 28, 29, 30, 31};
	const uint8_t *t = text.data;
	unsigned all = 16; /* the bit that each digit has beside its value */
	if (text.size != 36 || t[8] != '-' || t[13] != '-' || t[18] != '-' || t[23] != '-')
		return false;
	for (size_t i = 0; i < sizeof places; i++) {
		unsigned high = digits[t[places[i]]], low = digits[t[places[i] + 1]];
		all &= high & low;
		ret[i] = (uint8_t)(high << 4 | (low & 15));
	}
	return all != 0;
}

/* Appends a value as it stands in keys: the body as its hash. */
static enum source_result add_value(
	const struct source *s, const struct source_message *sm, struct buf *out, struct err *err)
{
	size_t at = out->size;
	struct bytes body;
	if (!source_has(s, SOURCE_IS_BODY)) {
		enum source_result result = source_get(s, sm, SOURCE_AS_KEY, out, err);
		return result == SOURCE_PRESENT && out->size == at ? SOURCE_MISSING : result;
	}
	if (source_body(s, sm, &body, err) != SOURCE_PRESENT)
		return SOURCE_UNUSABLE;
	if (body.size == 0)
		return SOURCE_MISSING;
	hash_sha256(body, buf_reserve(out, HASH_SIZE));
	out->size += HASH_SIZE;
	return SOURCE_PRESENT;
}

static enum source_result single_key(
	const struct source *s, const struct source_message *sm, struct buf *out, struct err *err)
{
	uint8_t uuid[16];
	size_t at = out->size;
	buf_add_byte(out, source_has(s, SOURCE_IS_BODY) ? KEY_BODY : KEY_GIVEN);
	enum source_result result = add_value(s, sm, out, err);
	if (result != SOURCE_PRESENT || source_has(s, SOURCE_IS_BODY))
		return result;
	struct bytes value = bytes_of(out->data + at + 1, out->size - at - 1);
	if (value.size > KEY_MAX) {
		out->data[at] = KEY_LONG;
		shorten(out, at + 1);
	} else if (uuid_parse(value, uuid)) {
		out->data[at] = KEY_UUID;
		out->size = at + 1;
		buf_add(out, uuid, sizeof uuid);
	}
	return SOURCE_PRESENT;
}

/* Appends the length of a value and the value. */
static enum source_result add_element(const struct key_rule *rule, const struct source *s,
	const struct source_message *sm, struct buf *out, struct err *err)
{
	size_t width = rule->has_first_form ? 2 : 4;
	buf_add(out, "\xff\xff\xff\xff", width);
	size_t at = out->size;
	enum source_result result = add_value(s, sm, out, err);
	size_t size = out->size - at;
	if (rule->has_first_form && size >= UINT16_MAX) {
		buf_add_u64(out, 0);
		memmove(out->data + at + 8, out->data + at, size);
		buf_put_number(out, at, size, 8);
	} else {
		buf_put_number(out, at - width, size, width);
	}
	return result;
}

static enum source_result add_pair(const struct key_rule *rule, struct source pair,
	const struct source_message *sm, struct buf *out, struct err *err)
{
	pair.part = PAIR_FIRST;
	enum source_result result = add_element(rule, &pair, sm, out, err);
	pair.part = PAIR_SECOND;
	return result == SOURCE_PRESENT ? add_element(rule, &pair, sm, out, err) : result;
}

/* An event has the same key behind `first:` as without it. */
static const struct source *choose(const struct source *s, const struct source_message *sm)
{
	const struct source *choice = source_has(s, SOURCE_HAS_PAIR) ? source_choice(s, sm) : NULL;
	return choice != NULL && source_has(choice, SOURCE_IS_PAIR) ? choice : s;
}

static enum source_result list_key(const struct key_rule *rule, const struct source_message *sm,
	struct buf *out, const struct source **ret_source, struct err *err)
{
	size_t at = out->size;
	enum source_result result = SOURCE_PRESENT;
	buf_add_byte(out, KEY_LIST);
	if (rule->scope != NULL) {
		buf_add_number(out, strlen(rule->scope), rule->has_first_form ? 2 : 4);
		buf_add_str(out, rule->scope);
	}
	for (size_t i = 0; i < rule->n && result == SOURCE_PRESENT; i++) {
		const struct source *s = *ret_source = choose(&rule->sources[i], sm);
		result = source_has(s, SOURCE_IS_PAIR) ? add_pair(rule, *s, sm, out, err)
						       : add_element(rule, s, sm, out, err);
	}
	if (out->size - at - 1 > KEY_MAX) {
		out->data[at] = KEY_LONG_LIST;
		shorten(out, at + 1);
	}
	return result;
}

static enum key_result missing_key(const struct key_rule *rule, const struct source *missing,
	const struct source_message *sm, struct buf *out, struct err *err)
{
	size_t at = out->size;
	if (rule->on_missing == ON_MISSING_KEY_PROCESS)
		return KEY_NONE;
	if (rule->on_missing == ON_MISSING_KEY_PARK) {
		if (source_get(missing, sm, SOURCE_AS_VALUE, out, err) == SOURCE_UNUSABLE)
			(void)err_ctx(err, "%s is missing", missing->text); /* by its shape */
		else
			(void)err_set(err, RC_REJECT, "%s is missing or empty", missing->text);
		out->size = at;
		return KEY_MISSING;
	}
	struct source body = source_of_body;
	struct key_rule of_body = *rule;
	const struct source *unused;
	of_body.sources = &body;
	of_body.n = 1;
	enum source_result result = rule->scope == NULL ? single_key(&body, sm, out, err)
							: list_key(&of_body, sm, out, &unused, err);
	if (result == SOURCE_PRESENT)
		return KEY_OK;
	out->size = at;
	if (result == SOURCE_UNUSABLE)
		return KEY_UNUSABLE;
	(void)err_set(err, RC_REJECT,
		"%s is missing, and so is the body that would stand in for it", missing->text);
	return KEY_MISSING;
}

enum key_result key_extract(const struct key_rule *rule, const struct source_message *sm,
	struct buf *ret_key, struct err *err)
{
	size_t at = ret_key->size;
	const struct source *s = choose(&rule->sources[0], sm);
	bool is_single = rule->n == 1 && !source_has(s, SOURCE_IS_PAIR) && rule->scope == NULL;
	enum source_result result =
		is_single ? single_key(s, sm, ret_key, err) : list_key(rule, sm, ret_key, &s, err);
	if (result == SOURCE_PRESENT)
		return KEY_OK;
	ret_key->size = at;
	if (result == SOURCE_UNUSABLE)
		return KEY_UNUSABLE;
	return missing_key(rule, s, sm, ret_key, err);
}

/* ---- forms for people and servers ------------------------------------------------ */

static void add_escapes(struct buf *out, struct bytes b)
{
	for (size_t i = 0; i < b.size; i++)
		buf_addf(out, "\\x%02x", b.data[i]);
}

/* Appends value from position `from` on. */
static void add_visible(struct buf *out, struct bytes value, size_t from)
{
	for (size_t i = from; i < value.size;) {
		uint32_t c = 0;
		size_t n = utf8_decode(value.data + i, value.size - i, &c);
		bool is_outer_space = c == ' ' && (i == 0 || i + 1 == value.size);
		if (n == 0 || is_outer_space || !utf8_is_visible(c)) {
			n = n != 0 ? n : 1;
			add_escapes(out, bytes_of(value.data + i, n));
		} else {
			if (c == '\\' || c == ',')
				buf_add_byte(out, '\\');
			buf_add(out, value.data + i, n);
		}
		i += n;
	}
}

static const char *const hash_names[] = {
	[KEY_LONG] = "sha256:", [KEY_LONG_LIST] = "list-sha256:", [KEY_BODY] = "body-sha256:"};

static void add_given(struct buf *out, struct bytes value)
{
	bool is_like_another = bytes_match(value, "?*") || bytes_match(value, "sha256:*") ||
		bytes_match(value, "list-sha256:*") || bytes_match(value, "body-sha256:*");
	if (is_like_another)
		add_escapes(out, bytes_of(value.data, 1));
	add_visible(out, value, is_like_another);
}

/* False if it is not a list of two values or more. */
static bool add_list(struct buf *out, struct bytes list)
{
	struct reader r = reader_of(list);
	size_t n = 0;
	/* No value is empty, and none is longer than KEY_MAX. */
	bool is_first_form = list.size < 2 || list.data[0] != 0 || list.data[1] != 0;
	for (; reader_left(&r) != 0 && !r.bad; n++) {
		struct bytes value =
			reader_bytes(&r, is_first_form ? reader_u16(&r) : reader_u32(&r));
		if (n != 0)
			buf_add_str(out, ", ");
		add_visible(out, value, 0);
	}
	return n > 1 && !r.bad;
}

static bool add_key(struct buf *out, uint8_t kind, struct bytes rest)
{
	static const uint8_t groups[] = {4, 2, 2, 2, 6}; /* bytes of a UUID between its hyphens */
	switch (kind) {
	case KEY_GIVEN:
		add_given(out, rest);
		return true;
	case KEY_UUID:
		for (size_t i = 0, at = 0; rest.size == 16 && i < 5; at += groups[i++]) {
			buf_add_str(out, i != 0 ? "-" : "");
			buf_add_hex(out, bytes_of(rest.data + at, groups[i]));
		}
		return rest.size == 16;
	case KEY_LIST:
		return add_list(out, rest);
	case KEY_LONG:
	case KEY_LONG_LIST:
	case KEY_BODY:
		buf_add_str(out, hash_names[kind]);
		buf_add_hex(out, rest);
		return rest.size == HASH_SIZE;
	default:
		return false;
	}
}

void key_text(struct bytes key, struct buf *out)
{
	size_t at = out->size;
	if (key.size > 1 && add_key(out, key.data[0], bytes_of(key.data + 1, key.size - 1)))
		return;
	out->size = at;
	buf_add_byte(out, '?');
	add_escapes(out, key);
}

bool key_value(const struct key_rule *rule, const struct source_message *sm, struct bytes key,
	struct buf *out)
{
	uint8_t hash[HASH_SIZE];
	struct err err;
	size_t at = out->size;
	if (key.size == 0)
		return false;
	const struct bytes rest = bytes_of(key.data + 1, key.size - 1);
	if (key.data[0] == KEY_GIVEN) {
		buf_add(out, rest.data, rest.size);
		return true;
	}
	if (key.data[0] != KEY_LONG) {
		key_text(key, out);
		return true;
	}
	if (rule->n == 1 && add_value(&rule->sources[0], sm, out, &err) == SOURCE_PRESENT) {
		hash_sha256(bytes_of(out->data + at, out->size - at), hash);
		if (bytes_equal(rest, bytes_of(hash, sizeof hash)))
			return true;
	}
	out->size = at;
	return false;
}

static const char preliminary[] = "(no route) ";

void key_add_preliminary(struct bytes key, struct buf *out)
{
	struct buf text = {0};
	key_text(key, &text);
	buf_addf(out, "%c%s%.*s", KEY_GIVEN, preliminary, (int)(KEY_MAX - strlen(preliminary)),
		buf_str(&text));
	buf_done(&text);
}

bool key_is_preliminary(struct bytes key)
{
	return key.size > strlen(preliminary) && key.data[0] == KEY_GIVEN &&
		memcmp(key.data + 1, preliminary, strlen(preliminary)) == 0;
}

void key_revise(struct bytes key, int64_t revision, struct buf *out)
{
	buf_add_byte(out, 0);
	buf_add_u64(out, (uint64_t)revision);
	buf_add(out, key.data, key.size);
}

uint64_t key_lock_id(const char *schema, uint32_t consumer_id, struct bytes key)
{
	const uint32_t id = htobe32(consumer_id);
	const struct bytes parts[] = {
		bytes_of(schema, strlen(schema) + 1), bytes_of(&id, sizeof id), key};
	uint8_t hash[HASH_SIZE];
	hash_sha256_parts(parts, 3, hash);
	struct reader r = reader_of(bytes_of(hash, sizeof hash));
	return reader_u64(&r);
}

void key_idempotency(const char *consumer, struct bytes key, const char *step, struct buf *out)
{
	const struct bytes values[] = {
		bytes_str(consumer), key, bytes_str(step != NULL ? step : "")};
	uint8_t hash[HASH_SIZE];
	size_t at = out->size;
	for (size_t i = 0; i < 3; i++) {
		buf_add_u32(out, (uint32_t)values[i].size);
		buf_add(out, values[i].data, values[i].size);
	}
	hash_sha256(bytes_of(out->data + at, out->size - at), hash);
	out->size = at;
	base64_encode(bytes_of(hash, sizeof hash), out);
	out->size--; /* its padding */
	for (; at < out->size; at++)
		if (out->data[at] == '+' || out->data[at] == '/')
			out->data[at] = out->data[at] == '+' ? '-' : '_';
}
