/* SPDX-License-Identifier: MIT */
/* Derives the old members of `inboxctl try --json` from the message and its outcome. */
#include "ctl/try_old.h"

#include <string.h>

#include "base/fd.h"

/* The outcomes for which the handler is not run.  Any other outcome is its own verdict. */
static const struct {
	const char *outcome, *claim, *verdict;
} not_run[] = {
	{"duplicate", "the key is known, its work is committed", "not run: a duplicate"},
	{"mismatch", "the key is known with other content",
		"not run: a worker would park it as a mismatch"},
	{"parked", "the key is parked", "not run: the parked message decides"},
	{"busy", "another transaction has the key in hand", "not run: try again"},
};

static void add(struct transcript *t, const char *name, const char *text)
{
	transcript_fact(t, name, bytes_str(text));
}

/* Appends the fingerprint as text, or nothing if the message runs without a key.  False: a worker
 * parks the message before any claim, and err says why. */
static bool find_fingerprint(
	const struct config_consumer *c, const struct message *m, struct buf *ret, struct err *err)
{
	AUTO(buf) struct buf key = {0}, fingerprint = {0};
	struct source_message sm;
	if (m->body_size > c->max_message_bytes) {
		(void)err_set(err, RC_REJECT, "the body is larger than max_message_bytes");
		return false;
	}
	source_message_init(&sm, m);
	enum key_result found = key_extract(&c->key, &sm, &key, err);
	if (found != KEY_OK)
		return found == KEY_NONE;
	if (!fingerprint_compute(&c->fingerprint, &sm, &fingerprint, err))
		return false;
	for (size_t i = 0; i < fingerprint.size; i++)
		buf_addf(ret, "%02x", fingerprint.data[i]);
	if (fingerprint.size == 0)
		buf_add_str(ret, "none");
	return true;
}

void try_old_add_members(struct transcript *t, const struct config_consumer *c, const char *handler,
	const struct message *m, const char *outcome)
{
	AUTO(buf) struct buf fingerprint = {0};
	struct err err;
	if (!find_fingerprint(c, m, &fingerprint, &err)) {
		add(t, "verdict", "not run: a worker would park it");
		add(t, "detail", err.text);
		return;
	}
	const char *claim = fingerprint.size != 0 ? "new" : "no key", *verdict = outcome;
	for (size_t i = 0; i < sizeof not_run / sizeof not_run[0]; i++) {
		if (strcmp(not_run[i].outcome, outcome) == 0) {
			claim = not_run[i].claim;
			verdict = not_run[i].verdict;
		}
	}
	transcript_fact(t, "fingerprint", buf_bytes(&fingerprint));
	add(t, "handler", handler);
	add(t, "claim", claim);
	add(t, "verdict", verdict);
	add(t, "end", "rolled back");
}
