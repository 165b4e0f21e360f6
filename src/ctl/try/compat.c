/* SPDX-License-Identifier: MIT */
/* Adds the members that `inboxctl try --json` had in earlier releases, for existing scripts. */
#include "ctl/try/try.h"

#include <string.h>

#include "base/fd.h"
#include "config/route.h"

/* Lists the outcomes for which no handler runs.  For other outcomes, the verdict is their name. */
static const struct {
	enum trial_outcome outcome;
	const char *claim, *verdict;
} not_run[] = {
	{TRIAL_DUPLICATE, "the key is known, its work is committed", "not run: a duplicate"},
	{TRIAL_MISMATCH, "the key is known with other content",
		"not run: a worker would park it as a mismatch"},
	{TRIAL_PARKED, "the key is parked", "not run: the parked message decides"},
	{TRIAL_BUSY, "another transaction has the key in hand", "not run: try again"},
};

struct try_compat try_compat_prepare(
	const struct ctl *ctl, const struct config_consumer *c, const char *handler)
{
	if (!ctl->json || config_has_routes(c)) /* Earlier releases had no routes. */
		return (struct try_compat){0};
	struct ctl own = *ctl;
	own.database = c->database->name;
	const struct db_value identity = value_text(c->identity);
	AUTO(result) struct db_result *res = ctl_query(&own,
		"SELECT key_form::integer FROM @.consumer WHERE name = $1", 1, &identity, true);
	struct try_compat old = {c, handler, c->defaults.fingerprint, db_result_rows(res) != 0};
	old.fingerprint.has_first_form =
		old.is_registered && db_result_int(res, 0, 0) == KEY_FORM_FIRST;
	db_conn_close(own.db);
	return old;
}

static void add(struct transcript *t, const char *name, const char *text)
{
	transcript_fact(t, name, bytes_str(text));
}

/* Appends the fingerprint as text, or nothing if the message runs without a key.  Returns false,
 * with the reason in err, if a worker would park the message before claiming it. */
static bool find_fingerprint(
	const struct try_compat *old, const struct message *m, struct buf *ret, struct err *err)
{
	const struct config_consumer *c = old->consumer;
	AUTO(buf) struct buf key = {0}, fingerprint = {0};
	struct source_message sm;
	if (m->body_size > c->max_message_bytes) {
		(void)err_set(err, RC_REJECT, "the body is larger than max_message_bytes");
		return false;
	}
	const struct body_rule rule = config_body_rule(c);
	source_message_init(&sm, m);
	source_message_decode(&sm, &rule);
	enum key_result found = key_extract(&c->defaults.key, &sm, &key, err);
	bool is_good =
		found == KEY_OK && fingerprint_compute(&old->fingerprint, &sm, &fingerprint, err);
	body_done(&sm.body);
	if (!is_good)
		return found == KEY_NONE;
	buf_add_hex(ret, buf_bytes(&fingerprint));
	if (fingerprint.size == 0)
		buf_add_str(ret, "none");
	return true;
}

void try_compat_add_members(const struct try_compat *old, struct transcript *t,
	const struct message *m, enum trial_outcome outcome)
{
	AUTO(buf) struct buf fingerprint = {0};
	struct err err;
	if (old->consumer == NULL)
		return;
	if (!find_fingerprint(old, m, &fingerprint, &err)) {
		add(t, "verdict", "not run: a worker would park it");
		add(t, "detail", err.text);
		return;
	}
	const char *claim = fingerprint.size != 0 ? "new" : "no key",
		   *verdict = trial_outcome_name(outcome);
	for (size_t i = 0; i < sizeof not_run / sizeof not_run[0]; i++) {
		if (not_run[i].outcome == outcome) {
			claim = not_run[i].claim;
			verdict = not_run[i].verdict;
		}
	}
	transcript_fact(t, "fingerprint", buf_bytes(&fingerprint));
	add(t, "handler", old->handler);
	if (!old->is_registered)
		add(t, "identity", "not registered yet");
	add(t, "claim", claim);
	add(t, "verdict", verdict);
	add(t, "end", "rolled back");
}
