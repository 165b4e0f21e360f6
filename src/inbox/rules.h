/* SPDX-License-Identifier: MIT */
/* A consumer reads its messages by rules, such as that for keys.  Parked messages may have been
 * stored under other rules: see sql/functions_rules.sql. */
#ifndef INBOXD_INBOX_RULES_H
#define INBOXD_INBOX_RULES_H

#include "inbox/inbox.h"

/* Sets x->rules, after inbox_register.  config_path tells daemons on one host apart. */
enum rc rules_register(struct inbox *x, const char *config_path, struct err *err) MUST_CHECK;

/* These rules may have made stored fingerprints.  The list is empty if the rule never changed. */
struct fingerprint_rules {
	struct key_rule *all;
	size_t n;
};
/* Replaces the content of *rules. */
enum rc fingerprint_rules_load(
	struct inbox *x, struct fingerprint_rules *rules, struct err *err) MUST_CHECK;
void fingerprint_rules_done(struct fingerprint_rules *rules);

/* Holds what our rules find in a parked message.  Where they find nothing, the stored fact
 * stays. */
struct facts {
	int64_t parked, token;
	struct bytes key, fingerprint, entity;
	const char *route;
	uint64_t not_before_ms;
	enum park_outcome outcome; /* This is the answer of the SQL function readmit. */
};
/* Stores the facts with one commit.  is_taken says that the only message is taken for an
 * attempt. */
enum rc rules_store_facts(
	struct inbox *x, struct facts *facts, size_t n, bool is_taken, struct err *err) MUST_CHECK;

#endif
