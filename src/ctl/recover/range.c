/* SPDX-License-Identifier: MIT */
/* Chooses the consumers to recover, and the time from which their journals are read. */
#include "ctl/recover/recover.h"

#include "base/clock.h"
#include "base/fd.h"
#include "check/findings.h"
#include "config/route_keys.h"
#include "ctl/common/server_clock.h"
#include "inbox/registration.h"

#include <poll.h>
#include <sys/param.h>

enum { REPORTS_MS = 30000 }; /* Daemons try again every 5 s, and then wait 15 s for each other. */

enum { KEY_FORM, KEY_RULE, FINGERPRINT_RULE, GAP, FOUND, KEPT, REKEYED, IS_READY };

static struct db_result *read_facts(struct ctl *ctl, const struct config_consumer *c)
{
	return ctl_query(
		ctl, "SELECT * FROM @.recovery_facts($1)", VALUES(value_text(c->identity)), false);
}

/* With other rules than the stored ones, no message would find its key. */
static void check_rules(
	struct ctl *ctl, const struct config_consumer *c, const struct db_result *facts)
{
	AUTO(result) struct db_result *routes =
		ctl_query(ctl, STORED_ROUTES_SQL, VALUES(value_text(c->identity)), true);
	AUTO(buf) struct buf stored = {0}, present = {0}, was = {0}, is = {0};
	if (ctl_text(facts, 0, KEY_RULE) == NULL)
		ctl_fail(ctl, CTL_NO,
			"the database does not know consumer \"%s\": start a daemon with it first",
			c->name);
	routes_read_stored(c, routes, &stored);
	route_keys_add(c, &present);
	if (strcmp(ctl_text(facts, 0, KEY_RULE), c->defaults.key.text) != 0 ||
		strcmp(ctl_text(facts, 0, FINGERPRINT_RULE), c->defaults.fingerprint.text) != 0 ||
		route_keys_differ(buf_bytes(&stored), buf_bytes(&present), &was, &is))
		ctl_fail(ctl, EX_CONFIG,
			"consumer \"%s\" has other rules for keys than the database: use the "
			"configuration with the stored rules, which inboxctl consumers shows",
			c->name);
}

static void read_shards(struct ctl *ctl, struct part *p)
{
	AUTO(result) struct db_result *res = ctl_query(ctl,
		"SELECT pg_catalog.jsonb_path_query(copied_from, '$.*.names[*]') #>> '{}' "
		"FROM @.consumer WHERE name = $1",
		VALUES(value_text(p->consumer->identity)), false);
	for (size_t row = 0; row < db_result_rows(res); row++)
		buf_addf(&p->shards, "%s%c", ctl_text(res, row, 0), 0);
}

void range_refuse(struct ctl *ctl, const struct part *p)
{
	ctl_fail(ctl, CTL_NO,
		"the keys of consumer \"%s\" from before %s %s, so messages that are done could "
		"run again; give a later time by --since, and have earlier messages published "
		"again only if the application lacks their work",
		p->consumer->name, clock_text((uint64_t)p->known_s + 1).s,
		p->is_rekeyed ? "were made by other rules, or under another name"
			      : "may have expired or been removed, which a longer retention.keep "
				"does not undo");
}

/* The database has these times from its own clock, and the journal from that of the daemons. */
static void note_known(const struct recover *r, struct part *p, const struct db_result *facts)
{
	const int64_t kept_s = ctl_integer(facts, 0, KEPT);
	const int64_t rekeyed_s = ctl_integer(facts, 0, REKEYED);
	p->is_rekeyed = rekeyed_s > kept_s;
	p->known_s = MAX(kept_s, rekeyed_s);
	if (p->known_s != 0)
		p->known_s -= MIN(r->server_ahead_s, 0);
}

void range_check_keys(struct recover *r, struct part *p, uint64_t oldest_us)
{
	AUTO(result) struct db_result *facts = read_facts(&r->ctl, p->consumer);
	note_known(r, p, facts);
	if ((int64_t)(oldest_us / US) < p->known_s)
		range_refuse(&r->ctl, p);
}

enum { FIRST, WHOLE, HAS_REPORTS, WAS_GIVEN_UP };

static struct db_result *read_range(struct ctl *ctl, const struct config_consumer *c)
{
	return ctl_query(ctl,
		"SELECT *, EXISTS (SELECT FROM @.given_up_gaps($1)) FROM @.recovery_range($1)",
		VALUES(value_text(c->identity)), false);
}

/* Only the notes of the daemons can tell which calls were made.  Without them, more is unresolved.
 */
static void await_reports(struct ctl *ctl, const struct config_consumer *c)
{
	for (int waited_ms = 0; waited_ms < REPORTS_MS; waited_ms += WAIT_MS) {
		AUTO(result) struct db_result *range = read_range(ctl, c);
		if (ctl_text(range, 0, HAS_REPORTS)[0] == 't')
			return;
		if (waited_ms == 0)
			(void)fputs("waiting up to 30 s for the daemons to check the database\n",
				stderr);
		(void)poll(NULL, 0, WAIT_MS);
	}
}

/* find_lacking compares the times of a journal with those of parked rows and of actions. */
static void compare_clocks(struct recover *r)
{
	const uint64_t asked_us = clock_unix_us();
	AUTO(result) struct db_result *res = ctl_query(&r->ctl, SERVER_CLOCK_SQL, 0, NULL, false);
	r->server_ahead_s = server_clock_ahead_s(ctl_integer(res, 0, 0), asked_us);
	if (r->server_ahead_s != 0)
		(void)fprintf(stderr,
			"warning: the database's clock is %s %s this host's, so what happened to "
			"one key within that time may be taken in the wrong order: check the list "
			"of --dry-run against inboxctl actions and inboxctl parked\n",
			DURATION(llabs(r->server_ahead_s) * 1000),
			r->server_ahead_s > 0 ? "ahead of" : "behind");
}

/* Without a gap, the whole journal is read, because no daemon may be left that knows of a loss. */
void range_find(struct recover *r, struct part *p)
{
	struct ctl *ctl = &r->ctl;
	const struct config_consumer *c = p->consumer;
	AUTO(result) struct db_result *facts = read_facts(ctl, c);
	AUTO(result) struct db_result *range = read_range(ctl, c);
	check_rules(ctl, c, facts);
	read_shards(ctl, p);
	p->key_form = (enum key_form)ctl_integer(facts, 0, KEY_FORM);
	p->has_gap = ctl_integer(facts, 0, GAP) != 0;
	note_known(r, p, facts);
	if (p->has_gap) {
		/* The gap has the database's time, and the journal that of the daemons. */
		p->needed_s = p->since_s = ctl_integer(facts, 0, GAP) - MAX(r->server_ahead_s, 0);
		p->until_s = ctl_integer(facts, 0, FOUND) - MIN(r->server_ahead_s, 0);
		p->from_s = MIN(p->since_s, MAX(p->since_s - MARGIN_S, p->known_s));
	} else {
		const int64_t oldest_s =
			MAX(time(NULL) - (int64_t)c->journal_s, ctl_integer(range, 0, FIRST));
		p->from_s = p->since_s = MAX(oldest_s, p->known_s);
		if (r->since == NULL && p->known_s > oldest_s + MARGIN_S)
			(void)fprintf(stderr,
				"%s: messages from before %s are not checked, because their keys "
				"may have been deleted, or made by other rules\n",
				c->name, clock_text((uint64_t)p->known_s).s);
		p->until_s = INT64_MAX / US;
	}
	if (r->since != NULL) {
		AUTO(result) struct db_result *res = ctl_query(ctl,
			"SELECT pg_catalog.floor(extract(epoch FROM least($1::timestamptz, "
			"pg_catalog.now())))::bigint",
			VALUES(value_text(ctl_period(ctl, r->since, NULL).since)), false);
		p->from_s = p->since_s = ctl_integer(res, 0, 0);
		if (p->from_s < p->known_s)
			range_refuse(ctl, p);
	}
	if (!p->has_gap)
		p->needed_s = MAX(ctl_text(range, 0, WAS_GIVEN_UP)[0] == 't' ? 0 : p->since_s,
			ctl_integer(range, 0, WHOLE));
}

void range_choose_parts(struct recover *r)
{
	struct ctl *ctl = &r->ctl;
	const struct config *config = ctl_config(ctl);
	const struct config_consumer *chosen = NULL,
				     *named = ctl->n_operands != 0
		? ctl_find_consumer(ctl, ctl->operands[0])
		: NULL;
	(void)ctl_use_database_of(ctl, named != NULL ? named->name : NULL);
	const struct config_database *database = ctl_find_database(ctl, ctl->database);
	r->parts = xcalloc(config->n_consumers + 1, sizeof *r->parts);
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		if (c->database != database || c->journal_s == 0)
			continue;
		chosen = named == NULL || c == named ? c : chosen;
		r->parts[r->n_parts++] = (struct part){.consumer = c, .is_chosen = c == chosen};
	}
	if (chosen == NULL)
		ctl_fail(ctl, CTL_NO,
			"%s of database \"%s\" has the option journal, so only publishers can "
			"bring messages back: see inboxctl database lost",
			named != NULL ? "no such consumer" : "no consumer", database->name);
	await_reports(ctl, r->parts[0].consumer);
	AUTO(result) struct db_result *facts = read_facts(ctl, r->parts[0].consumer);
	if (ctl_text(facts, 0, IS_READY)[0] != 't')
		ctl_fail(ctl, CTL_NO,
			"the database is unused, not adopted, or read-only: see inboxctl database");
	compare_clocks(r);
}

/* Only in a gap, or in a range that the operator has named, is the absence of any message a loss.
 */
bool range_counts_as_loss(const struct recover *r, const struct part *p, uint64_t at_us)
{
	const int64_t at_s = (int64_t)(at_us / US);
	return (p->has_gap || r->since != NULL) && at_s >= p->since_s && at_s <= p->until_s;
}
