/* SPDX-License-Identifier: MIT */
/* inboxctl recover reads the journals twice: first to show what the database lacks, and then to
 * park that for the daemons.  It may be killed at any time: see sql/functions/commands/recover.sql.
 */
#include "ctl/recover/journal_reader.h"

#include "base/clock.h"
#include "base/fd.h"
#include "config/route_keys.h"
#include "ctl/common/progress.h"
#include "ctl/recover/plan.h"
#include "inbox/lineage.h"
#include "inbox/registration.h"
#include "message/resend.h"
#include "message/terms.h"
#include "worker/identify.h"

#include <inttypes.h>
#include <poll.h>
#include <sys/param.h>

enum {
	STEP_MESSAGES = 100, /* Each takes a lock. */
	STEP_BYTES = 16 << 20,
	WAITING_MAX = 1000,
	WAIT_MS = 200,
	REPORTS_MS = 30000, /* Daemons try again every 5 s, and then wait 15 s for each other. */
	QUIET_MS = 6000,    /* A consumer notices within this time that it may go on. */
	START_S = 1,        /* A daemon may log in so long before it begins its journal. */
	/* The clocks of server, broker and daemons may differ by so much. */
	MARGIN_S = CLOCK_TOLERANCE_US / 1000000,
};
#define US INT64_C(1000000)

/* Describes the recovery of one consumer.  Times are Unix times. */
struct part {
	const struct config_consumer *consumer;
	enum key_form key_form;
	int64_t from_s;           /* Reading begins here, somewhat before since_s. */
	int64_t since_s, until_s; /* A message without a key counts only between these times. */
	int64_t known_s;          /* Keys from before this time may be missing on purpose. */
	int64_t needed_s;         /* The journal must reach back to this time. */
	bool is_rekeyed, has_gap;
	bool is_chosen; /* Other journals are read only for the causes of messages. */
	bool is_read, is_covered;
	uint64_t n_read, n_damaged, lacking[VERDICT_NONE];
};

struct recover {
	struct ctl ctl;
	const char *since;
	bool yes, dry_run;

	struct part *parts;
	size_t n_parts;
	struct plan plan;
	struct progress progress;
	uint64_t n_parked;
};

static int64_t number(const struct db_result *res, size_t row, size_t column)
{
	return ctl_text(res, row, column) != NULL ? strtoll(ctl_text(res, row, column), NULL, 10)
						  : 0;
}

/* ---- what to read ---------------------------------------------------------------------------- */

enum { KEY_FORM, KEY_RULE, FINGERPRINT_RULE, GAP, FOUND, KEPT, REKEYED, WAITING, IS_READY };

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
	if (ctl_text(facts, 0, IS_READY)[0] != 't')
		ctl_fail(ctl, CTL_NO,
			"the database is a copy, is not adopted, or is read-only: see inboxctl "
			"database");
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

static void refuse_range(struct ctl *ctl, const struct part *p)
{
	ctl_fail(ctl, CTL_NO,
		"the keys of consumer \"%s\" from before %s %s, so messages that are done could "
		"run again; give a later time by --since",
		p->consumer->name, clock_text((uint64_t)p->known_s + 1).s,
		p->is_rekeyed ? "were made by other rules, or under another name"
			      : "have expired (retention.keep)");
}

enum { FIRST, WHOLE, HAS_REPORTS };

static struct db_result *read_range(struct ctl *ctl, const struct config_consumer *c)
{
	return ctl_query(
		ctl, "SELECT * FROM @.recovery_range($1)", VALUES(value_text(c->identity)), false);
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

/* Without a gap, the whole journal is read, because no daemon may be left that knows of a loss. */
static void find_range(struct recover *r, struct part *p)
{
	struct ctl *ctl = &r->ctl;
	const struct config_consumer *c = p->consumer;
	AUTO(result) struct db_result *facts = read_facts(ctl, c);
	AUTO(result) struct db_result *range = read_range(ctl, c);
	check_rules(ctl, c, facts);
	p->key_form = (enum key_form)number(facts, 0, KEY_FORM);
	p->has_gap = number(facts, 0, GAP) != 0;
	p->known_s = MAX(number(facts, 0, KEPT), number(facts, 0, REKEYED));
	p->is_rekeyed = number(facts, 0, REKEYED) > number(facts, 0, KEPT);
	if (p->has_gap) {
		p->needed_s = p->since_s = number(facts, 0, GAP);
		p->until_s = number(facts, 0, FOUND);
		p->from_s = MIN(p->since_s, MAX(p->since_s - MARGIN_S, p->known_s));
	} else {
		const int64_t oldest_s = MAX(time(NULL) - (int64_t)c->journal_s, p->known_s);
		p->from_s = p->since_s = MAX(oldest_s, number(range, 0, FIRST));
		p->until_s = INT64_MAX / US;
	}
	if (r->since != NULL) {
		AUTO(result) struct db_result *res = ctl_query(ctl,
			"SELECT pg_catalog.floor(extract(epoch FROM least($1::timestamptz, "
			"pg_catalog.now())))::bigint",
			VALUES(value_text(ctl_period(ctl, r->since, NULL).since)), false);
		p->from_s = p->since_s = number(res, 0, 0);
		if (p->from_s < p->known_s)
			refuse_range(ctl, p);
	}
	if (!p->has_gap)
		p->needed_s = MAX(p->since_s, number(range, 0, WHOLE));
}

static void choose_parts(struct recover *r)
{
	struct ctl *ctl = &r->ctl;
	const struct config *config = ctl_config(ctl);
	const struct config_consumer *chosen = NULL,
				     *named = ctl->n_operands != 0
		? ctl_find_consumer(ctl, ctl->operands[0])
		: NULL;
	(void)ctl_use_database_of(ctl, named != NULL ? named->name : NULL);
	const struct config_database *database = ctl_find_database(ctl, ctl->database);
	if (ctl->schema == NULL) /* In any other inbox, all messages would look lost. */
		ctl->schema = database->schema;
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
}

/* ---- one step -------------------------------------------------------------------------------- */

struct candidate {
	struct buf bytes; /* The identity points into these bytes. */
	struct identity id;
	enum journal_outcome outcome;
	uint64_t entry, at_us;
	enum verdict verdict;
	bool may_follow; /* Its cause may be lost. */
};

struct step {
	struct candidate all[STEP_MESSAGES];
	size_t n;
};

static void step_clear(struct step *s)
{
	while (s->n != 0) {
		identity_done(&s->all[--s->n].id);
		buf_done(&s->all[s->n].bytes);
	}
}

static struct candidate candidate_of(const struct part *p, const struct journaled *j)
{
	struct candidate c = {
		.outcome = j->outcome, .entry = j->id, .at_us = j->at_us, .verdict = VERDICT_NONE};
	message_encode_head(&c.bytes, &j->message);
	buf_add(&c.bytes, j->message.body.data, j->message.body.size);
	struct reader r = reader_of(buf_bytes(&c.bytes));
	(void)message_decode(&r, &c.id.message);
	if (j->kind == JOURNAL_UNDECODABLE ||
		j->message.body_size > p->consumer->max_message_bytes) {
		c.id.refusal = j->kind == JOURNAL_UNDECODABLE ? PARK_UNDECODABLE : PARK_TOO_LARGE;
		(void)err_set(&c.id.why, RC_REJECT, "the database had lost it");
	} else {
		const struct message m = c.id.message;
		identify(p->consumer, p->key_form, &m, &c.id);
	}
	return c;
}

/* Only in a gap, or in a range that the operator has named, is the absence of any message a loss.
 */
static bool is_in_range(const struct recover *r, const struct part *p, uint64_t at_us)
{
	const int64_t at_s = (int64_t)(at_us / US);
	return (p->has_gap || r->since != NULL) && at_s >= p->since_s && at_s <= p->until_s;
}

/* Returns false at the end of the journal.  A part that was read before yields only what is
 * planned. */
static bool step_read(
	const struct recover *r, struct step *s, struct part *p, struct journal_reader *reader)
{
	struct journaled j;
	for (size_t bytes = 0; s->n < STEP_MESSAGES && bytes < STEP_BYTES;) {
		if (!journal_reader_next(reader, &j))
			return false;
		const int64_t at_s = (int64_t)(j.at_us / US);
		if (at_s < p->from_s ||
			(p->is_read && plan_verdict(&r->plan, j.id, j.at_us) == VERDICT_NONE))
			continue;
		p->n_read++;
		if (j.message.body.size != j.message.body_size) {
			p->n_damaged += at_s >= p->since_s;
			continue;
		}
		struct candidate *c = &s->all[s->n];
		*c = candidate_of(p, &j);
		if (c->id.is_ignored || (c->id.key.size == 0 && !is_in_range(r, p, j.at_us))) {
			identity_done(&c->id);
			buf_done(&c->bytes);
			continue;
		}
		bytes += c->bytes.size;
		s->n++;
	}
	return true;
}

/* Holds the arrays of find_lacking or recover_messages.  The first six are the same for both. */
enum { N_ARRAYS = 13 };
struct arrays {
	struct array each[N_ARRAYS];
	struct db_value values[N_ARRAYS + 3];
	size_t n_values;
};

static void auto_arrays(struct arrays *a)
{
	for (size_t i = 0; i < N_ARRAYS; i++)
		auto_array(&a->each[i]);
}

static void add_bytes(struct arrays *a, size_t first, const struct bytes *values, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		a->each[first + i].type = ARRAY_BYTEA;
		array_add_bytea(&a->each[first + i], values[i]);
	}
}

static void add_number(struct arrays *a, size_t which, int64_t value)
{
	a->each[which].type = ARRAY_INT8;
	array_add_int8(&a->each[which], value);
}

static void add_common(struct arrays *a, const struct candidate *c)
{
	const struct bytes values[] = {buf_bytes(&c->id.key), buf_bytes(&c->id.fingerprint),
		bytes_str(c->id.route), c->id.message.properties};
	add_bytes(a, 0, values, 4);
	add_number(a, 4, (int64_t)c->id.message.body_size);
	add_number(a, 5, (int64_t)c->at_us);
}

static void add_values(struct arrays *a, size_t n_arrays)
{
	for (size_t i = 0; i < n_arrays; i++)
		a->values[a->n_values++] = array_value(&a->each[i]);
}

static void step_judge(struct ctl *ctl, struct step *s, const struct part *p)
{
	AUTO(arrays) struct arrays a = {
		.values = {value_text(p->consumer->identity)}, .n_values = 1};
	if (s->n == 0)
		return;
	for (const struct candidate *c = s->all; c < s->all + s->n; c++) {
		add_common(&a, c);
		const struct message *m = &c->id.message;
		add_number(&a, 6, c->outcome);
		add_bytes(&a, 7, (const struct bytes[]){m->exchange, m->routing_key, m->body}, 3);
	}
	add_values(&a, 10);
	AUTO(result) struct db_result *res = ctl_query(ctl,
		"SELECT * FROM @.find_lacking($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)",
		a.n_values, a.values, false);
	for (size_t row = 0; row < db_result_rows(res); row++) {
		struct candidate *c = &s->all[number(res, row, 0) - 1];
		for (enum verdict v = 0; v < VERDICT_NONE; v++)
			if (strcmp(ctl_text(res, row, 1), verdict_names[v]) == 0)
				c->verdict = v;
		if ((int64_t)(c->at_us / US) < p->known_s)
			refuse_range(ctl, p);
	}
}

static void step_find_causes(struct ctl *ctl, struct step *s, const struct part *p)
{
	AUTO(arrays) struct arrays a = {
		.values = {value_text(p->consumer->identity)}, .n_values = 1};
	size_t list[STEP_MESSAGES] = {0}, n = 0;
	for (struct candidate *c = s->all; c < s->all + s->n; c++) {
		struct bytes cause[2];
		if (c->verdict >= VERDICT_ERASED ||
			!terms_find_cause(c->id.message.properties, &cause[0], &cause[1]))
			continue;
		add_bytes(&a, 0, (const struct bytes[]){buf_bytes(&c->id.key)}, 1);
		add_number(&a, 1, (int64_t)c->at_us);
		add_bytes(&a, 2, cause, 2);
		list[n++] = (size_t)(c - s->all);
	}
	if (n == 0)
		return;
	add_values(&a, 4);
	AUTO(result) struct db_result *res =
		ctl_query(ctl, "SELECT * FROM @.find_lost_causes($1, $2, $3, $4, $5)", a.n_values,
			a.values, false);
	for (size_t row = 0; row < db_result_rows(res); row++) {
		struct candidate *c = &s->all[list[number(res, row, 0) - 1]];
		if (ctl_text(res, row, 1)[0] == 't')
			c->verdict = VERDICT_FOLLOWS;
		else
			c->may_follow = true;
	}
}

/* ---- the plan -------------------------------------------------------------------------------- */

static void add_to_plan(struct recover *r, const struct part *p, const struct candidate *c)
{
	AUTO(buf) struct buf key = {0}, cause_consumer = {0}, cause_key = {0};
	struct bytes cause[2];
	if (c->verdict == VERDICT_NONE ||
		(c->verdict == VERDICT_MISMATCH && !is_in_range(r, p, c->at_us)))
		return;
	if (c->id.key.size != 0)
		key_text(buf_bytes(&c->id.key), &key);
	if (c->may_follow && terms_find_cause(c->id.message.properties, &cause[0], &cause[1])) {
		buf_add(&cause_consumer, cause[0].data, cause[0].size);
		buf_add(&cause_key, cause[1].data, cause[1].size);
	}
	plan_add(&r->plan,
		&(struct lacking){.id = c->entry,
			.at_us = c->at_us,
			.consumer = p->consumer->identity,
			.key = buf_str(&key),
			.fingerprint = buf_bytes(&c->id.fingerprint),
			.outcome = c->outcome,
			.verdict = c->verdict,
			.is_ordered = c->id.entity.size != 0,
			.cause_consumer = buf_str(&cause_consumer),
			.cause_key = buf_str(&cause_key),
			.part = p});
}

/* Returns whether the journal has all deliveries that may be lost, and otherwise says why not. */
static bool covers_gap(const struct part *p, int64_t begins_s, uint64_t hole_s)
{
	const char *name = p->consumer->name;
	if (begins_s > p->needed_s + START_S || p->since_s > p->needed_s)
		(void)fprintf(stderr,
			"%s: %s reaches back only to %s, and commits may be lost from %s on\n",
			name, p->since_s > p->needed_s ? "--since" : "the journal",
			clock_text((uint64_t)MAX(begins_s, p->since_s)).s,
			clock_text((uint64_t)p->needed_s).s);
	else if (hole_s != 0)
		(void)fprintf(stderr,
			"%s: the journal lacks messages from an alarm of the broker at %s\n", name,
			clock_text(hole_s).s);
	else if (p->n_damaged != 0)
		(void)fprintf(stderr, "%s: %" PRIu64 " long bodies are not whole in the journal\n",
			name, p->n_damaged);
	else
		return true;
	return false;
}

static void read_part(struct recover *r, struct part *p, struct step *s)
{
	find_range(r, p);
	const int64_t begins_s = (int64_t)journal_begins_s(&r->ctl, p->consumer);
	struct journal_reader *reader =
		journal_reader_open(&r->ctl, p->consumer, (uint64_t)p->from_s - MARGIN_S);
	for (bool has_more = true; has_more; step_clear(s)) {
		has_more = step_read(r, s, p, reader);
		step_judge(&r->ctl, s, p);
		step_find_causes(&r->ctl, s, p);
		for (const struct candidate *c = s->all; c < s->all + s->n; c++)
			add_to_plan(r, p, c);
	}
	p->is_covered = covers_gap(p, begins_s,
		journal_reader_hole_s(reader, (uint64_t)p->needed_s, (uint64_t)p->until_s));
	p->is_read = true;
	journal_reader_close(reader);
}

/* The list of deliveries grows while the journals of their causes are read. */
static void make_plan(struct recover *r, struct step *s)
{
	struct part *const end = r->parts + r->n_parts;
	for (struct part *p = r->parts; p < end; p++)
		if (p->is_chosen)
			read_part(r, p, s);
	for (const struct lacking *d = r->plan.first; d != NULL; d = d->next)
		for (struct part *p = r->parts; p < end; p++)
			if (!p->is_read && strcmp(p->consumer->identity, d->cause_consumer) == 0)
				read_part(r, p, s);
	plan_decide(&r->plan);
	for (const struct lacking *d = r->plan.first; d != NULL; d = d->next)
		if (d->verdict != VERDICT_NONE)
			r->parts[(const struct part *)d->part - r->parts].lacking[d->verdict]++;
}

static void list_plan(const struct recover *r)
{
	AUTO(table) struct table t = {0};
	table_init(&t, r->ctl.json, "consumer at key verdict");
	for (const struct lacking *d = r->plan.first; d != NULL; d = d->next) {
		const struct part *p = d->part;
		if (d->verdict == VERDICT_NONE || !p->is_chosen)
			continue;
		table_add(&t, bytes_str(p->consumer->name));
		table_add(&t, bytes_str(clock_text(d->at_us / US).s));
		table_add(&t, bytes_str(d->key));
		table_add(&t, bytes_str(verdict_names[d->verdict]));
	}
	if (r->ctl.json || t.n_cells > t.n_columns)
		ctl_write_table(&t);
}

/* A follow-up that is left to its cause does not count, because it may be missing for ever. */
static uint64_t count_lacking(const uint64_t *by_verdict)
{
	uint64_t n = 0;
	for (enum verdict v = 0; v < VERDICT_FOLLOWS; v++)
		n += by_verdict[v];
	return n;
}

/* Adds the verdicts of all chosen consumers to `sums`. */
static void show_plan(const struct recover *r, uint64_t *sums)
{
	static const char *const notes[VERDICT_NONE] = {
		[VERDICT_UNRESOLVED] = "Unresolved messages may have had their effect, so they are "
				       "parked for you.",
		[VERDICT_FAILED] = "Failed messages may have had their effect, or other content "
				   "has their key, so they are parked for you.",
		[VERDICT_ERASED] = "Erased messages do not come back, nor does their work; "
				   "--dry-run lists their keys.",
		[VERDICT_FOLLOWS] =
			"Follow-ups are left to their lost causes, which send them again."};
	AUTO(table) struct table t = {0};
	table_init(&t, r->ctl.json,
		"consumer since #read #lacking #run #unresolved #failed #refused #mismatch #erased "
		"#follows");
	for (const struct part *p = r->parts; p < r->parts + r->n_parts; p++) {
		if (!p->is_chosen)
			continue;
		table_add(&t, bytes_str(p->consumer->name));
		table_add(&t, bytes_str(clock_text((uint64_t)p->since_s).s));
		table_add_number(&t, p->n_read);
		table_add_number(&t, count_lacking(p->lacking));
		for (enum verdict v = 0; v < VERDICT_NONE; v++) {
			table_add_number(&t, p->lacking[v]);
			sums[v] += p->lacking[v];
		}
	}
	if (r->dry_run)
		list_plan(r);
	if (!r->dry_run || !r->ctl.json)
		ctl_write_table(&t);
	(void)fflush(stdout);
	for (enum verdict v = 0; v < VERDICT_NONE; v++)
		if (sums[v] != 0 && notes[v] != NULL)
			(void)fprintf(stderr, "%s\n", notes[v]);
}

/* ---- the run --------------------------------------------------------------------------------- */

/* Waits until the daemons have left at most `most` of a consumer's recovered messages. */
static void await_daemons(
	struct recover *r, const struct part *p, uint64_t most, struct journal_reader *reader)
{
	for (;;) {
		const uint64_t begun_ms = clock_ms();
		AUTO(result) struct db_result *facts = read_facts(&r->ctl, p->consumer);
		const uint64_t waiting = (uint64_t)number(facts, 0, WAITING);
		progress_show(&r->progress, r->n_parked - MIN(r->n_parked, waiting), false);
		if (waiting <= most)
			return;
		if (reader != NULL)
			journal_reader_wait(reader);
		/* Counting a long backlog must leave most of the time to the daemons. */
		(void)poll(NULL, 0, WAIT_MS + 10 * (int)(clock_ms() - begun_ms));
	}
}

/* With versions, a parked message usually holds nobody back.  But one that was done must not be
 * passed, or it would be stale.  A timeout is sent again too late to keep its place. */
static struct bytes entity_to_hold(
	const struct config_consumer *consumer, const struct candidate *c)
{
	struct props props;
	const bool follows = c->verdict == VERDICT_FOLLOWS;
	const bool may_have_run =
		c->outcome <= JOURNAL_WAS_DONE && (c->verdict == VERDICT_RUN || follows);
	const bool is_late = follows && props_decode(c->id.message.properties, &props) &&
		resend_is_timeout(&props);
	return (consumer->order.version.text == NULL || may_have_run) && !is_late
		? buf_bytes(&c->id.entity)
		: bytes_of(NULL, 0);
}

/* Returns how many of the candidates are dealt with. */
static size_t park_some(struct ctl *ctl, const struct config_consumer *consumer,
	const struct candidate *const *list, size_t n)
{
	AUTO(arrays) struct arrays a = {.n_values = 3,
		.values = {value_text(consumer->identity), value_text(consumer->name),
			value_text(consumer->queue)}};
	AUTO(result) struct db_result *res = NULL;
	struct err err;
	for (size_t i = 0; i < n; i++) {
		const struct identity *id = &list[i]->id;
		const bool is_refused = id->refusal != PARK_NO_REASON;
		const struct bytes values[] = {bytes_str(verdict_names[list[i]->verdict]),
			bytes_str(is_refused ? park_reason_name(id->refusal) : ""),
			bytes_str(is_refused ? id->why.text : ""),
			entity_to_hold(consumer, list[i]), id->message.exchange,
			id->message.routing_key, id->message.body};
		add_common(&a, list[i]);
		add_bytes(&a, 6, values, N_ARRAYS - 6);
	}
	add_values(&a, N_ARRAYS);
	if (ctl_change(ctl,
		    "SELECT @.recover_messages($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, "
		    "$13, $14, $15, $16)",
		    a.n_values, a.values, &res, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	return (size_t)number(res, 0, 0);
}

/* Returns the planned verdict, unless the database has the message by now, or forbids it to run. */
static enum verdict last_verdict(const struct recover *r, const struct candidate *c)
{
	const enum verdict planned = plan_verdict(&r->plan, c->entry, c->at_us);
	return planned == VERDICT_RUN || c->verdict >= VERDICT_ERASED ? c->verdict : planned;
}

/* So few messages wait at a time that parked.max does not pause the deliveries.  A consumer that
 * waits for the recovery gets all at once. */
static void recover_part(struct recover *r, struct part *p, struct step *s)
{
	const struct config_consumer *c = p->consumer;
	const uint64_t room = MAX(1, MIN(WAITING_MAX, c->parked_max / 4));
	struct journal_reader *reader =
		journal_reader_open(&r->ctl, c, (uint64_t)p->from_s - MARGIN_S);
	for (bool has_more = true; has_more; step_clear(s)) {
		const struct candidate *list[STEP_MESSAGES];
		size_t n = 0;
		has_more = step_read(r, s, p, reader);
		step_judge(&r->ctl, s, p);
		for (struct candidate *each = s->all; each < s->all + s->n; each++) {
			each->verdict = last_verdict(r, each);
			if (each->verdict != VERDICT_NONE)
				list[n++] = each;
		}
		for (size_t at = 0; at < n;) {
			await_daemons(r, p, room, reader);
			const size_t n_done = park_some(&r->ctl, c, list + at, MIN(n - at, room));
			at += n_done;
			r->n_parked += n_done;
			if (n_done == 0) {
				journal_reader_wait(reader);
				(void)poll(NULL, 0, WAIT_MS);
			}
		}
	}
	journal_reader_close(reader);
}

static struct db_result *change(
	struct ctl *ctl, const char *sql, size_t n, const struct db_value *args)
{
	struct db_result *res = NULL;
	struct err err;
	if (ctl_change(ctl, sql, n, args, &res, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	return res;
}

/* A loss that no daemon has noticed gets its gap now, which holds back what depends on it. */
static void begin_recovery(struct recover *r)
{
	uint64_t first_us = UINT64_MAX;
	for (const struct lacking *d = r->plan.first; d != NULL; d = d->next)
		if (d->verdict <= VERDICT_REFUSED && d->key[0] != '\0')
			first_us = MIN(first_us, d->at_us);
	if (first_us != UINT64_MAX)
		db_result_free(change(
			&r->ctl, "SELECT @.begin_recovery($1)", VALUES(VALUE_INT(first_us))));
}

/* Lets the consumer's work go on.  Returns false if lost messages may remain.  Consumers that share
 * an identity end together. */
static bool end_recovery(struct recover *r, const struct part *p)
{
	bool is_covered = true;
	for (const struct part *q = r->parts; q < r->parts + r->n_parts; q++) {
		if (strcmp(q->consumer->identity, p->consumer->identity) != 0)
			continue;
		if (q > p && q->is_chosen)
			return true;
		is_covered &= q->is_chosen && q->is_covered;
	}
	AUTO(result) struct db_result *res = change(&r->ctl, "SELECT @.end_recovery($1, $2)",
		VALUES(value_text(p->consumer->identity), VALUE_INT(is_covered)));
	return ctl_text(res, 0, 0)[0] == 't';
}

enum { GAPS, LOST, UNKNOWN, HELD, ACTIONS };

/* A message that was lost before its acknowledgement is in no journal, but comes from its queue. */
static struct db_result *await_state(struct ctl *ctl)
{
	static const char sql[] =
		"SELECT pg_catalog.count(*), (SELECT pg_catalog.count(*) FROM @.lost_view), "
		"@.unrecovered_consumers(), (SELECT pg_catalog.count(*) FROM @.timeout_view WHERE "
		"is_held), "
		"pg_catalog.sum(actions) FROM @.gap_view WHERE resolved_at IS NULL";
	int64_t fewest = INT64_MAX;
	for (uint64_t until_ms = 0;; (void)poll(NULL, 0, WAIT_MS)) {
		struct db_result *res = ctl_query(ctl, sql, 0, NULL, false);
		if (number(res, 0, LOST) < fewest) {
			fewest = number(res, 0, LOST);
			until_ms = clock_ms() + QUIET_MS;
		}
		if (fewest == 0 || clock_ms() >= until_ms)
			return res;
		db_result_free(res);
	}
}

/* The gap closes by itself only if nothing of it is left to decide. */
static int conclude(struct ctl *ctl, bool is_whole, const uint64_t *sums)
{
	AUTO(result) struct db_result *res = await_state(ctl);
	const uint64_t n_stopped = sums[VERDICT_UNRESOLVED] + sums[VERDICT_FAILED];
	if (number(res, 0, LOST) != 0)
		ctl_fail(ctl, CTL_NO,
			"%s lost messages have not come back: see inboxctl database lost, and give "
			"them up by inboxctl database resolve",
			ctl_text(res, 0, LOST));
	if (ctl_text(res, 0, UNKNOWN) != NULL)
		ctl_fail(ctl, CTL_NO,
			"more messages may be lost, because no journal that was read covers the "
			"gap for %s: have them published again, and run inboxctl database resolve",
			ctl_text(res, 0, UNKNOWN));
	if (!is_whole)
		ctl_fail(ctl, CTL_NO, "the journals cannot show that no other message is lost");
	if (number(res, 0, GAPS) == 0) {
		if (count_lacking(sums) == 0)
			(void)fputs("nothing to recover: the database has all messages of the "
				    "journals\n",
				stderr);
		return EX_OK;
	}
	if (number(res, 0, HELD) + number(res, 0, ACTIONS) != 0) {
		(void)fprintf(stderr, "the gap stays open, because %s: see inboxctl database\n",
			number(res, 0, HELD) != 0 ? "timeouts are held"
						  : "commands of operators are lost");
		return EX_OK;
	}
	db_result_free(change(ctl, "SELECT @.resolve_gaps(NULL)", 0, NULL));
	if (n_stopped + sums[VERDICT_ERASED] != 0)
		(void)fprintf(stderr,
			"the gap is resolved, but %" PRIu64
			" messages wait for you in inboxctl parked, and %" PRIu64 " were erased\n",
			n_stopped, sums[VERDICT_ERASED]);
	else
		(void)fputs("all lost messages are back, and the gap is resolved\n", stderr);
	return EX_OK;
}

static int run_plan(struct recover *r, struct step *s, const uint64_t *sums)
{
	bool is_whole = true;
	r->progress = progress_begin("recover", count_lacking(sums) + sums[VERDICT_FOLLOWS]);
	begin_recovery(r);
	for (struct part *p = r->parts; p < r->parts + r->n_parts; p++) {
		const bool has_work = count_lacking(p->lacking) + p->lacking[VERDICT_FOLLOWS] != 0;
		if (!p->is_chosen)
			continue;
		if (has_work)
			recover_part(r, p, s);
		is_whole &= end_recovery(r, p);
		if (has_work)
			await_daemons(r, p, 0, NULL);
	}
	progress_show(&r->progress, r->progress.all, true);
	return conclude(&r->ctl, is_whole, sums);
}

static int recover(struct ctl *ctl)
{
	struct recover *r = (struct recover *)ctl;
	AUTO(free) struct step *s = xcalloc(1, sizeof *s);
	uint64_t sums[VERDICT_NONE] = {0};
	if (ctl->n_operands > 1)
		ctl_fail(ctl, EX_USAGE, "recover takes at most one consumer");
	choose_parts(r);
	make_plan(r, s);
	show_plan(r, sums);
	if (!r->dry_run && count_lacking(sums) != 0 && !r->yes && !ctl_says_yes(""))
		ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	const int code = r->dry_run ? EX_OK : run_plan(r, s, sums);
	plan_done(&r->plan);
	return code;
}

#define TO(member) offsetof(struct recover, member)

static const struct ctl_option options[] = {
	{0, "since", "TIME", "read the journal from this time or age on; default: the gap",
		TO(since)},
	{0, "dry-run", NULL, "only list the messages that the database lacks", TO(dry_run)},
	{0, "yes", NULL, "do not ask", TO(yes)},
};

const struct ctl_command ctl_recover = {.name = "recover",
	.operands = "[CONSUMER]",
	.summary = "Brings back from the journal the messages that the database has lost",
	.details = "\n"
		   "Shows what the database lacks after a failover or a restore, and asks.  The\n"
		   "daemons run exactly that, beside their other work.  If the command is\n"
		   "killed, repeat it: no message runs twice.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct recover),
	.verbs = {{NULL, -1, NULL, recover, true}}};
