/* SPDX-License-Identifier: MIT */
/* Keys tell whether two deliveries are the same message, fingerprints whether they have the same
 * content.  Pure.
 *
 * The first byte of a key is its kind, so that keys of different kinds are never equal:
 *   KEY_GIVEN  the value as given, at most KEY_MAX bytes
 *   KEY_UUID   16 bytes, where the value was a UUID in its canonical text (lower case, hyphens):
 *              another spelling is another key
 *   KEY_LONG   SHA-256 of a longer value
 *   KEY_LIST   several values, each led by its length (u32), at most KEY_MAX bytes in all.  A
 *              CloudEvent counts as two values, its source and its id; a body as its SHA-256
 *   KEY_LONG_LIST  SHA-256 of a longer list
 *   KEY_BODY   SHA-256 of the body
 * A fingerprint is two bytes of the hash of its rule and 15 bytes of the SHA-256 of the body, or of
 * the fields: for each field a byte 0 if it is missing (also JSON null), else a byte 1, the length
 * of its text (u64) and the text as source.h has it.  So missing and empty differ, and the numbers
 * 1.0 and 1.00.  A JSON array or object has a byte 2 and its form of message/canonical_json.h.
 *
 * Two parts may follow.  If the body counts and was sent encoded: the first 8 bytes of the hash
 * that the decoded body gives.  Then, for a consumer with routes: a byte of the hash of the source
 * that chooses them, and three of the hash of its value.  All sizes differ, and are below 32.
 * With routes, the fingerprint `none` is zeros and that last part.
 *
 * Keys and fingerprints are stored, and hashes cannot be converted.  So a consumer keeps the form
 * that it began with.  In KEY_FORM_FIRST a length in a list is a u16, or 0xffff and a u64; and a
 * fingerprint is a byte 1, or for fields a byte 2 and the two of the rule, then 16 bytes of the
 * SHA-256. */
#ifndef INBOXD_MESSAGE_KEY_H
#define INBOXD_MESSAGE_KEY_H

#include "base/hash.h"
#include "message/source.h"

#define KEY_MAX 255
#define KEY_SIZE_MAX (KEY_MAX + 1)
#define KEY_SOURCES_MAX 16 /* in one rule */
#define FINGERPRINT_SIZE 17

enum key_kind {
	KEY_GIVEN = 1,
	KEY_UUID = 2,
	KEY_LONG = 3,
	KEY_LIST = 4,
	KEY_LONG_LIST = 5,
	KEY_BODY = 6,
	/* 255 is taken: see entity_lease_key in sql/. */
};

/* As in the column consumer.key_form. */
enum key_form { KEY_FORM_FIRST = 1, KEY_FORM_SECOND = 2 };

enum on_missing_key { ON_MISSING_KEY_PARK, ON_MISSING_KEY_BODY, ON_MISSING_KEY_PROCESS };

/* How keys or fingerprints are made.
 *
 * The text of a rule is its sources in order, joined by commas; a comma, a bar or a backslash
 * inside a name has a backslash in front; "|missing=body" follows where messages without a key get
 * one from their body (park and process make no keys, so changing between them needs nobody's
 * consent): "message_id", "header:merchant,message_id", "json:/id|missing=body".  Keys for
 * which source_differs_from_0_4 add "|absent=next"; fingerprints add it only to their hash.  Of a
 * fingerprint also "body" and "none".  Two rules make the same keys exactly if their texts are the
 * same. */
struct key_rule {
	struct source *sources; /* owned; none for the fingerprints of the body */
	size_t n;
	char *text; /* owned; what messaging.consumer remembers */
	enum on_missing_key on_missing;
	bool none;           /* of fingerprints: there are none */
	bool has_labels;     /* of fingerprints: `auto`, which is `body` and message/labels.h */
	uint8_t hash[2];     /* of fingerprints: the begin of the SHA-256 of text */
	bool has_first_form; /* set by whoever knows the consumer's key_form, in a copy */
	bool needs_body;     /* see SOURCE_NEEDS_BODY */
	bool reads_routing_key;
	/* Borrowed, and set by the caller.  Of keys: the name of the route whose own rule this is;
	 * it is their first element.  Of fingerprints: the source that chooses routes.  NULL: none.
	 */
	const char *scope;
	const struct source *kind;
};

/* Compiles a rule from the texts of its sources; without any it is the default (message_id, body).
 * The text of a fingerprint may also be "none" or "auto" alone.  RC_FATAL if a source is wrong,
 * with its index in *ret_bad; 0 if the whole rule is wrong. */
enum rc key_rule_parse(const char *const *sources, size_t n, enum on_missing_key on_missing,
	struct key_rule *ret, size_t *ret_bad, struct err *err) MUST_CHECK;
enum rc fingerprint_rule_parse(const char *const *sources, size_t n, struct key_rule *ret,
	size_t *ret_bad, struct err *err) MUST_CHECK;
/* The rule of fingerprints that has this text.  False: it makes none, or is not known. */
bool fingerprint_rule_of_text(const char *text, struct key_rule *ret);
void key_rule_done(struct key_rule *r);

enum key_result {
	KEY_OK,       /* *ret_key is appended */
	KEY_NONE,     /* no key, and the rule says process: run without deduplication */
	KEY_MISSING,  /* no key, and the rule says park (or body, which is empty); see err */
	KEY_UNUSABLE, /* there is one, but it cannot be used; err says why */
};
/* The first source that is missing, empty or unusable decides.  Appends the key to ret_key if the
 * result is KEY_OK.  Nothing is allocated if ret_key has room. */
enum key_result key_extract(const struct key_rule *rule, const struct source_message *sm,
	struct buf *ret_key, struct err *err);

/* Appends the fingerprint; nothing for `none` without routes.  false with err: a field cannot be
 * used. */
bool fingerprint_compute(const struct key_rule *rule, const struct source_message *sm,
	struct buf *ret, struct err *err);
/* Appends what stands for the fingerprint then.  It differs from that of each usable message. */
void fingerprint_of_unusable(
	const struct key_rule *rule, const struct source_message *sm, struct buf *ret);

/* False if different rules have made two fingerprints. */
bool fingerprints_are_comparable(struct bytes a, struct bytes b);
/* Whether two fingerprints prove different content: both are there, and by the same rule; or they
 * are of different kinds of messages. */
bool fingerprints_differ(struct bytes a, struct bytes b);

/* Appends a key as visible UTF-8 for people; no two keys have the same text.  It is the value as
 * given, the text of a UUID, the elements of a list joined by ", ", or sha256:HEX, list-sha256:HEX
 * or body-sha256:HEX.  A backslash or comma within a value has a backslash in front.  Written as
 * \xNN are: bytes that are not UTF-8 or not visible, a space at either end of a value, and the
 * first letter of a given key that would look like one of the other forms.  Bytes that are no key
 * of ours are ?\xNN… */
void key_text(struct bytes key, struct buf *out);

/* Appends the value that a key of one source was made of; of other keys their text.  A long value
 * is read from the message again.  False: there is no key, or the rule does not give that one. */
bool key_value(const struct key_rule *rule, const struct source_message *sm, struct bytes key,
	struct buf *out);

/* A message without a route may get one with a key of its own.  Until then it has a preliminary
 * key, which only lets its copies find it: "(no route) " and the text of the consumer's key. */
void key_add_preliminary(struct bytes key, struct buf *out);
bool key_is_preliminary(struct bytes key);

/* Appends what stands for the key of a corrected message in key_idempotency: a byte 0, which is no
 * kind of key, the revision (u64) and the key. */
void key_revise(struct bytes key, int64_t revision, struct buf *out);

/* 64 bits to lock a key by (advisory lock): the first 8 bytes, big-endian, of the SHA-256 over
 * schema (with its zero), consumer_id (4 bytes, big-endian) and key.  The same in every process and
 * version. */
uint64_t key_lock_id(const char *schema, uint32_t consumer_id, struct bytes key);

/* Appends the idempotency key that handlers send to other services: 43 characters of URL-safe
 * base64 (no padding) of the SHA-256 over consumer, key and step, each after its length (u32). step
 * may be NULL, which means "". */
void key_idempotency(const char *consumer, struct bytes key, const char *step, struct buf *out);

#endif
