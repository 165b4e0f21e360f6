/* SPDX-License-Identifier: MIT */
/* Makes and compares fingerprints; key.h has their form.  The function fingerprints_differ in sql/
 * compares in the same way. */
#include "message/key.h"

enum {
	/* A fingerprint of KEY_FORM_FIRST begins with the byte FIRST_OF_BODY or FIRST_OF_FIELDS. */
	FIRST_OF_BODY = 1,
	FIRST_OF_FIELDS = 2,
	FIRST_HASH_SIZE = 16,
	RULE_SIZE = 2,
	DECODED_SIZE = 8,
	KIND_SIZE = 4,
};

/* ---- making ---------------------------------------------------------------------------------- */

static bool add_field(
	const struct source *s, const struct source_message *sm, struct buf *out, struct err *err)
{
	buf_add_byte(out, 1);
	buf_add_u64(out, 0);
	size_t at = out->size;
	enum source_result result = source_get(s, sm, SOURCE_AS_FINGERPRINT, out, err);
	buf_put_number(out, at - 8, out->size - at, 8);
	if (result == SOURCE_MISSING) {
		out->size = at - 8;
		out->data[at - 9] = 0;
	} else if (result == SOURCE_STRUCTURE) {
		out->data[at - 9] = 2;
	}
	return result != SOURCE_UNUSABLE;
}

/* Hashes the fields of a rule, and reads `body` wherever the rule names the source body.  The
 * content of scratch is preserved; only the space after it is used. */
static bool hash_content(const struct key_rule *rule, const struct source_message *sm,
	const struct source *body, struct buf *scratch, uint8_t ret[HASH_SIZE], struct err *err)
{
	const size_t at = scratch->size;
	struct bytes content;
	bool is_good = true;
	for (size_t i = 0; is_good && i < rule->n; i++) {
		const struct source *s = &rule->sources[i];
		is_good = add_field(source_has(s, SOURCE_IS_CONTENT) ? body : s, sm, scratch, err);
	}
	if (rule->n == 0)
		is_good = source_body(body, sm, &content, err) == SOURCE_PRESENT;
	else
		content = bytes_of(scratch->data + at, scratch->size - at);
	if (is_good)
		hash_sha256(content, ret);
	scratch->size = at;
	return is_good;
}

static bool has_body(const struct key_rule *rule)
{
	for (size_t i = 0; i < rule->n; i++)
		if (source_has(&rule->sources[i], SOURCE_IS_CONTENT))
			return true;
	return rule->n == 0;
}

static void add_kind(const struct source *kind, const struct source_message *sm, struct buf *out)
{
	struct err ignored;
	buf_add_byte(out, (uint8_t)hash_short(bytes_str(kind->text)));
	const size_t at = out->size;
	(void)source_get(kind, sm, SOURCE_AS_KEY, out, &ignored);
	const uint32_t hash = hash_short(bytes_of(out->data + at, out->size - at));
	out->size = at;
	buf_add_number(out, hash, KIND_SIZE - 1);
}

bool fingerprint_compute(const struct key_rule *rule, const struct source_message *sm,
	struct buf *ret, struct err *err)
{
	uint8_t hash[HASH_SIZE];
	if (rule->none && rule->kind != NULL) {
		buf_add(ret, (const uint8_t[FINGERPRINT_SIZE]){0}, FINGERPRINT_SIZE);
		add_kind(rule->kind, sm, ret);
	}
	if (rule->none)
		return true;
	if (!hash_content(rule, sm, &source_of_body, ret, hash, err))
		return false;
	if (rule->has_first_form) {
		buf_add_byte(ret, rule->n == 0 ? FIRST_OF_BODY : FIRST_OF_FIELDS);
		buf_add(ret, rule->hash, rule->n == 0 ? 0 : RULE_SIZE);
		buf_add(ret, hash, FIRST_HASH_SIZE);
	} else {
		buf_add(ret, rule->hash, RULE_SIZE);
		buf_add(ret, hash, FINGERPRINT_SIZE - RULE_SIZE);
	}
	if (sm->body.state == BODY_DECODED && has_body(rule) &&
		hash_content(rule, sm, &source_of_decoded_body, ret, hash, err))
		buf_add(ret, hash, DECODED_SIZE);
	if (rule->kind != NULL)
		add_kind(rule->kind, sm, ret);
	return true;
}

void fingerprint_of_unusable(
	const struct key_rule *rule, const struct source_message *sm, struct buf *ret)
{
	struct key_rule whole = *rule;
	struct err ignored;
	whole.sources = UNCONST(&source_of_sent_body);
	whole.n = 1;
	(void)fingerprint_compute(&whole, sm, ret, &ignored);
}

/* ---- comparing ------------------------------------------------------------------------------- */

/* Holds the parts of a fingerprint.  A part that the fingerprint lacks is empty. */
struct parts {
	struct bytes rule, hash, decoded, kind;
};

static struct parts parts_of(struct bytes f)
{
	struct parts p = {0};
	if (f.size < FINGERPRINT_SIZE || f.size >= HASH_SIZE || f.size % 2 == 0)
		return p;
	const size_t size = FINGERPRINT_SIZE + (f.size - FINGERPRINT_SIZE) % KIND_SIZE;
	const size_t of_rule = size != FINGERPRINT_SIZE ? 1 + RULE_SIZE
		: f.data[0] == FIRST_OF_BODY            ? 1
							: RULE_SIZE;
	p.rule = bytes_of(f.data, of_rule);
	p.hash = bytes_of(f.data + of_rule, size - of_rule);
	if (f.size - size >= DECODED_SIZE)
		p.decoded = bytes_of(f.data + size, DECODED_SIZE);
	if ((f.size - size) % DECODED_SIZE != 0)
		p.kind = bytes_of(f.data + f.size - KIND_SIZE, KIND_SIZE);
	return p;
}

/* A body that needed no decoding has no second hash, so its first hash is used. */
static struct bytes decoded_hash(const struct parts *p)
{
	return p->decoded.size != 0 ? p->decoded : bytes_of(p->hash.data, DECODED_SIZE);
}

/* With `fingerprint: none`, the bytes that identify the rule are zero. */
static bool has_rule(const struct parts *p)
{
	return p->rule.size != 0 && !bytes_equal(p->rule, bytes_of("\0", RULE_SIZE));
}

bool fingerprints_are_comparable(struct bytes a, struct bytes b)
{
	const struct parts x = parts_of(a), y = parts_of(b);
	return bytes_equal(x.rule, y.rule) || !has_rule(&x) || !has_rule(&y);
}

bool fingerprints_differ(struct bytes a, struct bytes b)
{
	const struct parts x = parts_of(a), y = parts_of(b);
	if (x.kind.size != 0 && y.kind.size != 0 && x.kind.data[0] == y.kind.data[0] &&
		!bytes_equal(x.kind, y.kind))
		return true;
	if (x.rule.size == 0 || !bytes_equal(x.rule, y.rule) || bytes_equal(x.hash, y.hash))
		return false;
	return x.decoded.size + y.decoded.size == 0 ||
		!bytes_equal(decoded_hash(&x), decoded_hash(&y));
}
