/* SPDX-License-Identifier: MIT */
/* inboxctl recover reads the journals twice: first to show what the database lacks, and then to
 * park that for the daemons.  It may be killed at any time: see sql/functions/commands/recover.sql.
 */
#include "ctl/journal_reader.h"

#include "base/clock.h"
#include "base/fd.h"
#include "config/route_keys.h"
#include "ctl/progress.h"
#include "inbox/lineage.h"
#include "inbox/registration.h"
#include "worker/identify.h"

#include <inttypes.h>
#include <poll.h>
#include <sys/param.h>
#include <uthash.h>

enum {
	STEP_MESSAGES = 100, /* Each takes a lock. */
	STEP_BYTES = 16 << 20,
	WAITING_MAX = 1000,
	WAIT_MS = 200,
	/* The clocks of server, broker and daemons may differ by so much. */
	MARGIN_S = CLOCK_TOLERANCE_US / 1000000,
};
#define US INT64_C(1000000)

/* These are the verdicts of find_lacking. */
enum verdict { RUN, UNRESOLVED, FAILED, VERDICTS };
static const char *const verdict_names[VERDICTS] = {"run", "unresolved", "failed"};

/* Describes the recovery of one consumer.  Times are Unix times. */
struct part {
	const struct config_consumer *consumer;
	enum key_form key_form;
	int64_t from_s;           /* Reading begins here, somewhat before since_s. */
	int64_t since_s, until_s; /* A message without a key counts only between these times. */
	int64_t known_s;          /* Keys from before this time may be missing on purpose. */
	bool is_rekeyed;
	uint64_t n_read, n_damaged, lacking[VERDICTS];
};

struct recover {
	struct ctl ctl;
	const char *since;
	bool yes, dry_run;

	struct part *parts;
	size_t n_parts;
	struct table listed;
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

static struct part part_of(struct recover *r, const struct config_consumer *c)
{
	struct ctl *ctl = &r->ctl;
	AUTO(result) struct db_result *facts = read_facts(ctl, c);
	check_rules(ctl, c, facts);
	struct part p = {.consumer = c,
		.key_form = (enum key_form)number(facts, 0, KEY_FORM),
		.since_s = number(facts, 0, GAP),
		.until_s = number(facts, 0, GAP) != 0 ? number(facts, 0, FOUND) : INT64_MAX / US,
		.known_s = MAX(number(facts, 0, KEPT), number(facts, 0, REKEYED)),
		.is_rekeyed = number(facts, 0, REKEYED) > number(facts, 0, KEPT)};
	if (r->since == NULL && p.since_s == 0) {
		(void)fputs("nothing to recover: the database has no unresolved gap; to look for a "
			    "loss that no daemon has noticed, give --since\n",
			stderr);
		ctl_exit(ctl, EX_OK);
	}
	p.from_s = MIN(p.since_s, MAX(p.since_s - MARGIN_S, p.known_s));
	if (r->since != NULL) {
		AUTO(result) struct db_result *res = ctl_query(ctl,
			"SELECT extract(epoch FROM least($1::timestamptz, "
			"pg_catalog.now()))::bigint",
			VALUES(value_text(ctl_period(ctl, r->since, NULL).since)), false);
		p.from_s = p.since_s = number(res, 0, 0);
		if (p.from_s < p.known_s)
			refuse_range(ctl, &p);
	}
	return p;
}

static void choose_parts(struct recover *r)
{
	struct ctl *ctl = &r->ctl;
	const struct config *config = ctl_config(ctl);
	const struct config_consumer *named =
		ctl->n_operands != 0 ? ctl_find_consumer(ctl, ctl->operands[0]) : NULL;
	(void)ctl_use_database_of(ctl, named != NULL ? named->name : NULL);
	const struct config_database *database = ctl_find_database(ctl, ctl->database);
	if (ctl->schema == NULL) /* In any other inbox, all messages would look lost. */
		ctl->schema = database->schema;
	r->parts = xcalloc(config->n_consumers + 1, sizeof *r->parts);
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		if (c->database == database && c->journal_s != 0 && (named == NULL || c == named))
			r->parts[r->n_parts++] = part_of(r, c);
	}
	if (r->n_parts == 0)
		ctl_fail(ctl, CTL_NO,
			"%s of database \"%s\" has the option journal, so only publishers can "
			"bring messages back: see inboxctl database lost",
			named != NULL ? "no such consumer" : "no consumer", database->name);
}

/* ---- one step -------------------------------------------------------------------------------- */

struct candidate {
	struct buf bytes; /* The identity points into these bytes. */
	struct identity id;
	bool is_duplicate;
	uint64_t at_us;
	const char *verdict; /* `verdict` is NULL if the database has the message. */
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
	struct candidate c = {.is_duplicate = j->kind == JOURNAL_DUPLICATE, .at_us = j->at_us};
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

/* Returns false at the end of the journal. */
static bool step_read(struct step *s, struct part *p, struct journal_reader *reader)
{
	struct journaled j;
	for (size_t bytes = 0; s->n < STEP_MESSAGES && bytes < STEP_BYTES;) {
		if (!journal_reader_next(reader, &j))
			return false;
		const int64_t at_s = (int64_t)(j.at_us / US);
		if (at_s < p->from_s)
			continue;
		p->n_read++;
		if (j.message.body.size != j.message.body_size) {
			p->n_damaged++;
			continue;
		}
		struct candidate *c = &s->all[s->n];
		*c = candidate_of(p, &j);
		if (c->id.is_ignored ||
			(c->id.key.size == 0 && (at_s < p->since_s || at_s > p->until_s))) {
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
		add_number(&a, 6, c->is_duplicate);
		add_bytes(&a, 7, (const struct bytes[]){m->exchange, m->routing_key, m->body}, 3);
	}
	add_values(&a, 10);
	AUTO(result) struct db_result *res = ctl_query(ctl,
		"SELECT * FROM @.find_lacking($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)",
		a.n_values, a.values, false);
	for (size_t row = 0; row < db_result_rows(res); row++) {
		struct candidate *c = &s->all[number(res, row, 0) - 1];
		for (size_t v = 0; v < VERDICTS; v++)
			if (strcmp(ctl_text(res, row, 1), verdict_names[v]) == 0)
				c->verdict = verdict_names[v];
		if ((int64_t)(c->at_us / US) < p->known_s)
			refuse_range(ctl, p);
	}
}

/* ---- the plan -------------------------------------------------------------------------------- */

/* A message is in the journal once for each of its deliveries. */
struct seen {
	UT_hash_handle hh;
	uint8_t name[];
};

static bool is_first(struct seen **set, const struct candidate *c)
{
	AUTO(buf) struct buf name = {0};
	struct seen *found = NULL;
	buf_add(&name, c->id.key.data, c->id.key.size);
	buf_add(&name, c->id.fingerprint.data, c->id.fingerprint.size);
	buf_add_u64(&name, c->id.key.size != 0 ? c->id.key.size : c->at_us);
	HASH_FIND(hh, *set, name.data, name.size, found);
	if (found != NULL)
		return false;
	found = xcalloc(1, sizeof *found + name.size);
	memcpy(found->name, name.data, name.size);
	HASH_ADD_KEYPTR(hh, *set, found->name, name.size, found);
	return true;
}

static void count(struct recover *r, struct part *p, const struct candidate *c)
{
	AUTO(buf) struct buf key = {0};
	for (size_t v = 0; v < VERDICTS; v++)
		p->lacking[v] += c->verdict == verdict_names[v];
	if (!r->dry_run)
		return;
	if (c->id.key.size != 0)
		key_text(buf_bytes(&c->id.key), &key);
	table_add(&r->listed, bytes_str(p->consumer->name));
	table_add(&r->listed, bytes_str(clock_text(c->at_us / US).s));
	table_add(&r->listed, buf_bytes(&key));
	table_add(&r->listed, bytes_str(c->verdict));
}

static void plan(struct recover *r, struct part *p, struct step *s)
{
	struct seen *set = NULL;
	const uint64_t cut_s = journal_cut_at_s(&r->ctl, p->consumer);
	if ((int64_t)cut_s > p->since_s)
		(void)fprintf(stderr, "%s: the journal reaches back only to %s\n",
			p->consumer->name, clock_text(cut_s).s);
	struct journal_reader *reader =
		journal_reader_open(&r->ctl, p->consumer, (uint64_t)p->from_s - MARGIN_S);
	for (bool has_more = true; has_more; step_clear(s)) {
		has_more = step_read(s, p, reader);
		step_judge(&r->ctl, s, p);
		for (const struct candidate *c = s->all; c < s->all + s->n; c++)
			if (c->verdict != NULL && is_first(&set, c))
				count(r, p, c);
	}
	journal_reader_close(reader);
	struct seen *next, *each = set;
	HASH_CLEAR(hh, set);
	for (; each != NULL; each = next) {
		next = each->hh.next;
		free(each);
	}
}

/* Returns the number of messages that the database lacks. */
static uint64_t show_plan(const struct recover *r)
{
	AUTO(table) struct table t = {0};
	uint64_t n[VERDICTS] = {0};
	bool is_ordered = false;
	table_init(&t, r->ctl.json, "consumer since #read #lacking #run #unresolved #failed");
	for (const struct part *p = r->parts; p < r->parts + r->n_parts; p++) {
		table_add(&t, bytes_str(p->consumer->name));
		table_add(&t, bytes_str(clock_text((uint64_t)p->since_s).s));
		table_add_number(&t, p->n_read);
		table_add_number(&t, p->lacking[RUN] + p->lacking[UNRESOLVED] + p->lacking[FAILED]);
		for (size_t v = 0; v < VERDICTS; v++) {
			table_add_number(&t, p->lacking[v]);
			n[v] += p->lacking[v];
		}
		is_ordered |= p->lacking[RUN] != 0 && config_is_ordered(p->consumer) &&
			p->consumer->order.version.text == NULL;
		if (p->n_damaged != 0)
			(void)fprintf(stderr,
				"%s: %" PRIu64 " long bodies are not whole in the journal\n",
				p->consumer->name, p->n_damaged);
	}
	if (r->dry_run && (r->ctl.json || r->listed.n_cells > r->listed.n_columns))
		ctl_write_table(&r->listed);
	if (!r->dry_run || !r->ctl.json)
		ctl_write_table(&t);
	(void)fflush(stdout);
	if (is_ordered)
		(void)fputs(
			"These messages run in their order, but after newer ones of their entities "
			"that have run since.\n",
			stderr);
	if (n[UNRESOLVED] + n[FAILED] != 0)
		(void)fputs("Unresolved and failed messages may have had their effect, so they are "
			    "parked for you.\n",
			stderr);
	return n[RUN] + n[UNRESOLVED] + n[FAILED];
}

/* ---- the run --------------------------------------------------------------------------------- */

/* Waits until the daemons have left at most `most` of a consumer's recovered messages. */
static void await_daemons(
	struct recover *r, const struct part *p, uint64_t most, struct journal_reader *reader)
{
	for (;; (void)poll(NULL, 0, WAIT_MS)) {
		AUTO(result) struct db_result *facts = read_facts(&r->ctl, p->consumer);
		const uint64_t waiting = (uint64_t)number(facts, 0, WAITING);
		progress_show(&r->progress, r->n_parked - MIN(r->n_parked, waiting), false);
		if (waiting <= most)
			return;
		if (reader != NULL)
			journal_reader_wait(reader);
	}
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
		const struct bytes values[] = {bytes_str(list[i]->verdict),
			bytes_str(is_refused ? park_reason_name(id->refusal) : ""),
			bytes_str(is_refused ? id->why.text : ""), buf_bytes(&id->entity),
			id->message.exchange, id->message.routing_key, id->message.body};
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

/* So few messages wait at a time that parked.max does not pause the deliveries. */
static void recover_part(struct recover *r, struct part *p, struct step *s)
{
	const struct config_consumer *c = p->consumer;
	const uint64_t room = MAX(1, MIN(WAITING_MAX, c->parked_max / 4));
	struct journal_reader *reader =
		journal_reader_open(&r->ctl, c, (uint64_t)p->from_s - MARGIN_S);
	for (bool has_more = true; has_more; step_clear(s)) {
		const struct candidate *list[STEP_MESSAGES];
		size_t n = 0;
		has_more = step_read(s, p, reader);
		step_judge(&r->ctl, s, p);
		for (size_t i = 0; i < s->n; i++)
			if (s->all[i].verdict != NULL)
				list[n++] = &s->all[i];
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

/* The gap closes by itself only if nothing of it is left to decide. */
static int conclude(struct ctl *ctl)
{
	static const char sql[] =
		"SELECT pg_catalog.count(*), pg_catalog.bool_and(has_all_keys), "
		"(SELECT pg_catalog.count(*) FROM @.lost_view), "
		"(SELECT pg_catalog.count(*) FROM @.timeout_view WHERE is_held), "
		"pg_catalog.sum(actions) FROM @.gap_view WHERE resolved_at IS NULL";
	AUTO(result) struct db_result *res = ctl_query(ctl, sql, 0, NULL, false);
	struct err err;
	if (number(res, 0, 0) == 0)
		return EX_OK;
	if (number(res, 0, 2) != 0) {
		(void)fprintf(stderr,
			"%s lost messages have not come back: see inboxctl database lost\n",
			ctl_text(res, 0, 2));
		return CTL_NO;
	}
	if (ctl_text(res, 0, 1)[0] != 't' || number(res, 0, 3) + number(res, 0, 4) != 0) {
		(void)fprintf(stderr, "the gap stays open, because %s: see inboxctl database\n",
			number(res, 0, 3) != 0 ? "timeouts are held"
				: number(res, 0, 4) != 0
				? "commands of operators are lost"
				: "not every lost message is known by its key");
		return EX_OK;
	}
	if (ctl_change(ctl, "SELECT @.resolve_gaps(NULL)", 0, NULL, NULL, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	(void)fputs("all lost messages are back, and the gap is resolved\n", stderr);
	return EX_OK;
}

static int recover(struct ctl *ctl)
{
	struct recover *r = (struct recover *)ctl;
	AUTO(free) struct step *s = xcalloc(1, sizeof *s);
	if (ctl->n_operands > 1)
		ctl_fail(ctl, EX_USAGE, "recover takes at most one consumer");
	choose_parts(r);
	table_init(&r->listed, ctl->json, "consumer at key verdict");
	for (struct part *p = r->parts; p < r->parts + r->n_parts; p++)
		plan(r, p, s);
	r->progress = progress_begin("recover", show_plan(r));
	if (r->dry_run)
		return EX_OK;
	if (r->progress.all != 0 && !r->yes && !ctl_says_yes(""))
		ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	for (struct part *p = r->parts; r->progress.all != 0 && p < r->parts + r->n_parts; p++) {
		recover_part(r, p, s);
		await_daemons(r, p, 0, NULL);
	}
	progress_show(&r->progress, r->progress.all, true);
	return conclude(ctl);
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
