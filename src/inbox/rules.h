/* SPDX-License-Identifier: MIT */
/* The rules by which a consumer reads its messages, and the parked messages of other rules.  See
 * sql/functions_rules.sql. */
#ifndef INBOXD_INBOX_RULES_H
#define INBOXD_INBOX_RULES_H

#include "inbox/inbox.h"

/* After inbox_register: sets x->rules.  config_path tells daemons on one host apart. */
enum rc rules_register(struct inbox *x, const char *config_path, struct err *err) MUST_CHECK;

/* The rules that may have made the fingerprints of remembered keys; none, if they never changed. */
struct fingerprint_rules {
	struct key_rule *all; /* owned */
	size_t n;
};
/* Replaces the content of *rules. */
enum rc fingerprint_rules_load(
	struct inbox *x, struct fingerprint_rules *rules, struct err *err) MUST_CHECK;
void fingerprint_rules_done(struct fingerprint_rules *rules);

/* What our rules find in a parked message.  Where they find nothing, the stored fact stays. */
struct facts {
	int64_t parked, token;
	struct bytes key, fingerprint, entity;
	const char *route;
	uint64_t not_before_ms;
	enum park_outcome outcome; /* set by rules_store_facts: see the function readmit */
};
/* With one commit.  is_taken: the only message was taken for an attempt. */
enum rc rules_store_facts(
	struct inbox *x, struct facts *facts, size_t n, bool is_taken, struct err *err) MUST_CHECK;

#endif
