/* SPDX-License-Identifier: MIT */
/* A consumer's rules are the options that derive key, fingerprint, route and entity from a message.
 * Parked messages may have been stored under other rules: see sql/functions/scheduling/rules.sql.
 */
#ifndef INBOXD_INBOX_RULES_H
#define INBOXD_INBOX_RULES_H

#include "inbox/inbox.h"

/* Sets x->rules, after inbox_register.  config_path tells daemons on one host apart. */
enum rc rules_register(struct inbox *x, const char *config_path, struct err *err) MUST_CHECK;
/* Names a daemon in rules.daemons, by parameters with its host and the path of its configuration.
 */
#define RULES_DAEMON_SQL(host, path) \
	"pg_catalog.concat(" host "::text, ':', pg_catalog.encode(" path "::bytea, 'escape'))"

/* Says whether the consumer's first or last key is readable, and does not contain `part`. */
enum rc rules_have_keys_without(
	struct inbox *x, const char *part, bool *ret, struct err *err) MUST_CHECK;

/* Replaces *shards by the names of the consumers whose keys this one has got as a new shard, each
 * followed by a NUL. */
enum rc rules_load_shards(struct inbox *x, struct buf *shards, struct err *err) MUST_CHECK;

/* Lists the rules that may have made stored fingerprints.  It is empty if they never changed. */
struct fingerprint_rules {
	struct key_rule *all;
	size_t n;
};
/* Replaces *rules by the fingerprint rules that the database has recorded for the consumer. */
enum rc fingerprint_rules_load(
	struct inbox *x, struct fingerprint_rules *rules, struct err *err) MUST_CHECK;
void fingerprint_rules_done(struct fingerprint_rules *rules);

/* Holds the values that the current rules derive from a parked message.  An empty value leaves the
 * stored column unchanged. */
struct facts {
	int64_t parked, token;
	struct bytes key, fingerprint, entity, terms;
	struct bytes group; /* The group is stored even if it is empty. */
	const char *route;
	uint64_t not_before_ms;
	enum park_outcome outcome; /* Receives the result of the SQL function readmit. */
};
/* Updates the parked rows with one commit.  is_taken means that there is only one row, which the
 * worker has taken for a retry. */
enum rc rules_store_facts(
	struct inbox *x, struct facts *facts, size_t n, bool is_taken, struct err *err) MUST_CHECK;

#endif
