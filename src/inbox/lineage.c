/* SPDX-License-Identifier: MIT */
/* Checks the database at each login, in each transaction, and once a second. */
#include "inbox/lineage.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/log.h"
#include "db/grants.h"
#include "inbox/array.h"

#include <inttypes.h>
#include <poll.h>
#include <sys/param.h>

enum {
	WATCH_EVERY_MS = 1000,
	PROBE_PAUSE_MAX_MS = 300000,
	TURN_MS = 12000,
	TURN_PAUSE_MS = 30,
	CHUNK_KEYS = 2000, /* One statement checks about so many keys. */
};
#define UNIX_2000_US INT64_C(946684800000000)

#define ADOPT_NEXT                                                                              \
	"nothing runs until `inboxctl database adopt` says what it is: --moved if it replaces " \
	"the original, --restored if it is also older and the daemons' hosts are gone, or --copy"

static void queue(struct db_conn *db, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret)
{
	db_queue(db, db_sql(db, sql), n, args, true, ret);
}

static enum rc refuse(const struct lineage *l, const char *why, struct err *err)
{
	return err_set(err, RC_UNAVAILABLE, "database \"%s\": %s", l->database->name, why);
}

/* A time in PostgreSQL's binary form, which *store holds.  0 is NULL. */
static struct db_value value_time(uint64_t *store, int64_t us)
{
	*store = htobe64((uint64_t)us);
	return value_bytea(bytes_of(us != 0 ? store : NULL, sizeof *store));
}
#define VALUE_TIME(us) value_time(&(uint64_t){0}, (us))

static void queue_commit(const struct lineage *l, struct db_conn *db, bool is_durable)
{
	queue(db, "SELECT pg_catalog.set_config('synchronous_commit', $1, true)",
		VALUES(value_text(is_durable ? l->database->synchronous_commit : "off")), NULL);
	db_queue_commit(db);
}

/* ---- notes ----------------------------------------------------------------------------------- */

void lineage_note(struct lineage *l, struct note note, const char *consumer)
{
	note.lineage = l->id;
	note.since = l->since;
	note.incarnation = l->incarnation;
	note.at_us = note.at_us != 0 ? note.at_us : l->sign.now_us;
	notes_begin(&l->notes, note, consumer);
}

void lineage_keep(struct lineage *l)
{
	if (l->notes.data.size != 0)
		atomic_store_explicit(&l->known->noted, witness_keep(l->witness, &l->notes),
			memory_order_relaxed);
}

void lineage_done(struct lineage *l)
{
	buf_done(&l->notes.data);
}

/* ---- each transaction ------------------------------------------------------------------------ */

struct sign sign_of(const struct db_result *res, size_t first)
{
	return (struct sign){db_result_int(res, 0, first), db_result_int(res, 0, first + 1),
		db_result_int(res, 0, first + 2), db_result_int(res, 0, first + 3)};
}

static enum rc raise_alarm(struct lineage *l, const char *why, struct err *err)
{
	l->alarms = ++l->witness->seen.alarms;
	return refuse(l, why, err);
}

/* Our sessions hide the server's setting behind their own, so after each reload of the server
 * another session must ask.  If there is no room for that one, work goes on, and it is tried later.
 */
static enum rc probe_server(struct lineage *l, struct err *err)
{
	bool is_read_only = false;
	struct err ignored;
	const int64_t writable_us = l->witness->seen.writable_us;
	if ((l->sign.loaded_us <= writable_us &&
		    writable_us <= l->sign.now_us + CLOCK_TOLERANCE_US) ||
		clock_ms() < l->probe_at_ms)
		return RC_OK;
	if (db_is_set_read_only(l->database, &is_read_only, &ignored) != RC_OK) {
		l->probe_pause_ms = MIN(2 * l->probe_pause_ms + WATCH_EVERY_MS, PROBE_PAUSE_MAX_MS);
		l->probe_at_ms = clock_ms() + l->probe_pause_ms;
		return RC_OK;
	}
	l->probe_pause_ms = 0;
	if (is_read_only)
		return raise_alarm(l,
			"the server is read-only; to end that, set default_transaction_read_only "
			"off",
			err);
	l->witness->seen.writable_us = l->sign.now_us;
	return RC_OK;
}

static const char replaced[] =
	"another server answers now, or the schema was restored or rewritten";

static enum rc take_sign(struct lineage *l, struct sign sign, struct err *err)
{
	if (sign.started_us != l->sign.started_us || sign.filenode != l->sign.filenode)
		return raise_alarm(l, replaced, err);
	l->sign = sign;
	l->skew_us = sign.now_us - ((int64_t)clock_unix_us() - UNIX_2000_US);
	if (llabs(l->skew_us) > CLOCK_TOLERANCE_US &&
		llabs(sign.now_us - l->reported_us) > CLOCK_TOLERANCE_US / 10)
		l->misdated_us = sign.now_us;
	return RC_OK;
}

/* In a pooler, transactions that each waited for a second session could use up the pool. */
enum rc lineage_check_sign(struct lineage *l, struct sign sign, struct err *err)
{
	if (take_sign(l, sign, err) != RC_OK)
		return err->rc;
	return l->is_shared ? RC_OK : probe_server(l, err);
}

/* ---- once a second --------------------------------------------------------------------------- */

enum {
	REFUSED,
	ID,
	INCARNATION,
	TRACE,
	SESSIONS,
	SINCE,
	UNTIL,
	MESSAGES,
	TIMEOUTS,
	IS_NAMED,
	IS_AWAITED,
	HAS_HAD_GAP,
	IS_RECOVERING,
	PEERS,
	SIGN
};

#define WATCH_SQL "SELECT *, " LINEAGE_SIGN_SQL " FROM @.watch_lineage(), @.watch_gaps($1)"

bool lineage_takes_watch(struct lineage *l)
{
	const uint64_t now_ms = clock_ms();
	uint64_t watched_ms = l->witness->seen.watched_ms;
	return lineage_is_alarmed(l) || l->misdated_us != 0 ||
		(now_ms >= watched_ms + WATCH_EVERY_MS &&
			atomic_compare_exchange_strong(
				&l->witness->seen.watched_ms, &watched_ms, now_ms));
}

static uint64_t unix_s(const struct db_result *res, size_t column)
{
	return db_result_value(res, 0, column).data != NULL
		? (uint64_t)(db_result_int(res, 0, column) + UNIX_2000_US) / 1000000
		: 0;
}

static void show_gap(const struct lineage *l, const struct db_result *res)
{
	struct stats_slot *slot = stats_slot_find(l->stats, STATS_JANITOR, l->database->name, 0);
	const uint64_t since_s = unix_s(res, SINCE), until_s = unix_s(res, UNTIL) + (since_s != 0);
	const uint64_t messages = (uint64_t)db_result_int(res, 0, MESSAGES);
	const uint64_t timeouts = (uint64_t)db_result_int(res, 0, TIMEOUTS);
	const bool is_partial = since_s != 0 && db_result_int(res, 0, IS_NAMED) == 0;
	const uint64_t state = since_s + until_s + messages + is_partial;
	if (slot != NULL) {
		stats_set(slot, STATS_gap_until_s, until_s);
		stats_set(slot, STATS_gap_messages, messages);
		stats_set(slot, STATS_gap_timeouts, timeouts);
		stats_set(slot, STATS_gap_is_partial, is_partial);
		stats_set(slot, STATS_gap_since_s, since_s);
	}
	if (atomic_exchange(&l->witness->seen.logged, state) == state)
		return;
	AUTO(free) char *next = stats_gap_next(l->database->name);
	if (since_s == 0)
		log_event(L_INFO, "gap_resolved", LS("database", l->database->name));
	else
		log_event(L_ERROR, "commits_lost", LS("database", l->database->name),
			LS("since", clock_text(since_s).s), LS("until", clock_text(until_s).s),
			LU(is_partial ? "at_least_messages" : "messages", messages),
			LU("held_timeouts", timeouts), LS("next", next));
}

/* Notes the next actions after *id, and moves that on.  Somebody else has committed them, and may
 * not have waited for the disk or a standby. */
static enum rc note_actions(struct lineage *l, struct db_conn *db, int64_t *id, struct err *err)
{
	AUTO(result) struct db_result *actions = NULL;
	db_queue_begin(db);
	queue(db, "SELECT * FROM @.recent_actions($1)", VALUES(VALUE_INT(*id)), &actions);
	queue(db, INBOX_WRITE_WAL_SQL, 0, NULL, NULL);
	queue_commit(l, db, true);
	if (db_run(db, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < db_result_rows(actions); i++) {
		const struct note note = {.kind = NOTE_ACTION,
			.proof = db_result_int(actions, i, 0),
			.at_us = db_result_int(actions, i, 1),
			.consumer = (int32_t)db_result_int(actions, i, 2)};
		lineage_note(l, note, db_result_text(actions, i, 3));
		notes_add_key(&l->notes, db_result_value(actions, i, 4));
		*id = note.proof;
	}
	lineage_keep(l);
	return RC_OK;
}

/* While a command is open, it may commit actions before those that are seen, with an older trace.
 * So all of them are looked at again. */
static enum rc note_trace(struct lineage *l, struct db_conn *db, int64_t trace, struct err *err)
{
	AUTO(result) struct db_result *last = NULL;
	db_queue_begin(db);
	queue(db, "SELECT @.last_action()", 0, NULL, &last);
	db_queue_commit(db);
	if (db_run(db, err) != RC_OK)
		return err->rc;
	int64_t id = l->witness->seen.action, before;
	do {
		before = id;
		if (note_actions(l, db, &id, err) != RC_OK)
			return err->rc;
	} while (id != before && id < db_result_int(last, 0, 0));
	lineage_note(l, (struct note){.kind = NOTE_TRACE, .proof = trace}, "");
	lineage_keep(l);
	if (db_result_value(last, 0, 0).data != NULL) {
		l->witness->seen.action = db_result_int(last, 0, 0);
		l->witness->seen.trace = trace;
	}
	return RC_OK;
}

/* A restored database may not know a daemon that has worked and died since its backup. */
static void note_peers(struct lineage *l, struct bytes ids)
{
	uint64_t sum = 0;
	for (struct reader r = reader_of(ids); reader_left(&r) != 0;)
		sum += reader_u64(&r);
	if (atomic_exchange(&l->witness->peers, sum) == sum || ids.size == 0)
		return;
	lineage_note(l, (struct note){.kind = NOTE_PEER}, "");
	for (struct reader r = reader_of(ids); reader_left(&r) != 0;)
		notes_add_key(&l->notes, reader_bytes(&r, sizeof sum));
	lineage_keep(l);
}

enum rc lineage_watch(struct lineage *l, struct db_conn *db, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	l->alarms = l->witness->seen.alarms;
	const bool is_outside = l->misdated_us == 0 && db_may_read_outside(db);
	if (is_outside)
		db_queue_own_limits(db);
	else
		db_queue_begin(db);
	queue(db, WATCH_SQL, VALUES(VALUE_INT(l->witness->daemon)), &res);
	if (l->misdated_us != 0) {
		queue(db, "SELECT @.note_misdated($1::timestamptz, $2::timestamptz)",
			VALUES(VALUE_TIME(l->misdated_us),
				VALUE_TIME((int64_t)clock_unix_us() - UNIX_2000_US)),
			NULL);
		queue_commit(l, db, false);
		l->reported_us = l->misdated_us;
		l->misdated_us = 0;
	} else if (!is_outside) {
		db_queue_commit(db);
	}
	if (db_run(db, err) != RC_OK)
		return err_ctx(err, "looking at the database");
	if (db_result_text(res, 0, REFUSED) != NULL)
		return raise_alarm(l, db_result_text(res, 0, REFUSED), err);
	if (db_result_int(res, 0, ID) != l->id ||
		db_result_int(res, 0, INCARNATION) != l->incarnation)
		return raise_alarm(l, replaced, err);
	if (take_sign(l, sign_of(res, SIGN), err) != RC_OK || probe_server(l, err) != RC_OK)
		return err->rc;
	l->witness->seen.sessions = (uint64_t)db_result_int(res, 0, SESSIONS);
	l->witness->seen.may_have_gap = db_result_value(res, 0, SINCE).data != NULL ||
		db_result_int(res, 0, IS_AWAITED) != 0;
	l->witness->seen.has_had_gap = db_result_int(res, 0, HAS_HAD_GAP) != 0;
	l->witness->seen.is_recovering = db_result_int(res, 0, IS_RECOVERING) != 0;
	note_peers(l, db_result_value(res, 0, PEERS));
	show_gap(l, res);
	/* The janitor must not wait for a standby. */
	const int64_t trace = db_result_int(res, 0, TRACE);
	return trace != 0 && trace != l->witness->seen.trace && l->role != LINEAGE_JANITOR
		? note_trace(l, db, trace, err)
		: RC_OK;
}

/* ---- a login --------------------------------------------------------------------------------- */

struct entry {
	struct lineage *l;
	struct db_conn *db;
	int64_t daemon;  /* The notes have their proofs under this id. */
	int64_t covered; /* The notes from this tick on are unchecked. */
	bool is_known;   /* The daemon's row needs no change for this incarnation. */
	bool shares_id;  /* Another copy of the witness file has written that row. */
	bool must_be_whole;
	bool has_checked; /* There were notes from another incarnation. */
	bool has_lost;
	bool has_changed; /* This login has made the database the one to work in. */
};

/* Holds the arguments of check_notes. */
struct chunk {
	struct array kinds, consumers, names, keys, proofs, ats, untils;
};

static void auto_chunk(struct chunk *c)
{
	struct array *const all[] = {
		&c->kinds, &c->consumers, &c->names, &c->keys, &c->proofs, &c->ats, &c->untils};
	for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
		auto_array(all[i]);
}

static void chunk_add(struct chunk *c, const struct lineage *l, const struct note *note)
{
	struct reader keys = reader_of(note_keys(note));
	const bool is_plain = note->kind == NOTE_FINISHED && note->since == l->since;
	do {
		array_add_int8(&c->kinds, is_plain ? NOTE_STARTED : note->kind);
		array_add_int8(&c->consumers, note->consumer);
		array_add_bytea(&c->names, note_name(note));
		array_add_bytea(&c->keys, reader_bytes(&keys, reader_u16(&keys)));
		array_add_int8(&c->proofs, note->proof);
		array_add_int8(&c->ats, note->at_us);
		array_add_int8(&c->untils, note->at_us + (int64_t)note->lease_ms * 1000);
	} while (!keys.bad && reader_left(&keys) != 0);
}

/* Checks the notes of programs and actions, or else the others, from the newest one back.  A
 * database loses only its last commits, so a chunk without a loss ends the search, and sets
 * *ret_is_whole.  But duplicates say nothing about the commits between their originals and them. */
static enum rc check_notes(struct entry *e, const struct notes *notes, bool are_programs,
	bool *ret_is_whole, struct err *err)
{
	static const char notes_sql[] = "SELECT @.check_notes($1, $2, $3, $4, $5, $6, $7, $8)";
	static const char programs_sql[] =
		"SELECT @.check_programs($1, $2, $3, $4, $5, $6, $7, $8)";
	const struct lineage *l = e->l;
	AUTO(free) const struct note **list =
		xcalloc(notes->data.size / sizeof(struct note) + 1, sizeof(struct note *));
	size_t n = 0, at = 0;
	for (const struct note *note; (note = notes_next(notes, &at)) != NULL;)
		if (note->lineage == l->id && note->incarnation != l->incarnation &&
			(note->kind >= NOTE_STARTED) == are_programs)
			list[n++] = note;
	e->has_checked |= n != 0;
	while (n != 0 && !(e->must_be_whole && e->has_lost)) {
		AUTO(result) struct db_result *res = NULL;
		AUTO(chunk) struct chunk c = {{ARRAY_INT8}, {ARRAY_INT8}, {ARRAY_BYTEA},
			{ARRAY_BYTEA}, {ARRAY_INT8}, {ARRAY_INT8}, {ARRAY_INT8}};
		bool has_own_commit = false;
		while (n != 0 && c.kinds.n < CHUNK_KEYS) {
			chunk_add(&c, l, list[--n]);
			has_own_commit |= list[n]->proof != NOTE_IS_OLD;
		}
		queue(e->db, are_programs ? programs_sql : notes_sql,
			VALUES(VALUE_INT(e->daemon), array_value(&c.kinds),
				array_value(&c.consumers), array_value(&c.names),
				array_value(&c.keys), array_value(&c.proofs), array_value(&c.ats),
				array_value(&c.untils)),
			&res);
		if (db_run(e->db, err) != RC_OK)
			return err_ctx(err, "looking for lost commits");
		e->has_lost |= db_result_int(res, 0, 0) != 0;
		if (!are_programs && has_own_commit && db_result_int(res, 0, 0) == 0) {
			*ret_is_whole = true;
			break;
		}
	}
	return RC_OK;
}

static enum rc check_rings(struct entry *e, struct err *err)
{
	const struct lineage *l = e->l;
	AUTO(notes) struct notes messages = {0}, calls = {0};
	bool has_all_keys = witness_read(l->witness, RING_MESSAGES, e->covered, &messages);
	bool has_all_calls = witness_read(l->witness, RING_CALLS, e->covered, &calls);
	if (check_notes(e, &messages, false, &has_all_keys, err) != RC_OK ||
		check_notes(e, &calls, false, &has_all_calls, err) != RC_OK ||
		check_notes(e, &calls, true, NULL, err) != RC_OK)
		return err->rc;
	if (e->must_be_whole && e->has_lost)
		return refuse(l,
			"the database is a restored dump or a copy, and lacks commits of the "
			"original; " ADOPT_NEXT,
			err);
	if (e->has_checked)
		queue(e->db, "SELECT @.end_report($1, $2, $3)",
			VALUES(VALUE_INT(has_all_keys && !e->shares_id),
				VALUE_INT(has_all_calls && !e->shares_id),
				VALUE_INT(l->known != NULL && l->known->early >= e->covered)),
			NULL);
	return RC_OK;
}

/* Begins the transaction of the login, once no other login is in its own. */
static enum rc take_turn(struct entry *e, struct db_result **ret, struct err *err)
{
	for (const uint64_t until_ms = clock_ms() + TURN_MS; clock_ms() < until_ms;) {
		e->daemon = e->l->witness->daemon;
		db_queue_begin(e->db);
		queue(e->db, "SELECT *, " LINEAGE_SIGN_SQL " FROM @.find_lineage($1)",
			VALUES(VALUE_INT(e->daemon)), ret);
		if (db_run(e->db, err) != RC_OK)
			return err->rc;
		if (db_result_value(*ret, 0, 1).data != NULL)
			return RC_OK;
		db_result_free(*ret);
		*ret = NULL;
		db_queue_commit(e->db);
		if (db_run(e->db, err) != RC_OK)
			return err->rc;
		(void)poll(NULL, 0, (int)(TURN_PAUSE_MS / 2 + random_u32() % TURN_PAUSE_MS));
	}
	return refuse(e->l, "another login, or inboxctl database, is taking long", err);
}

static enum rc find(struct entry *e, struct err *err)
{
	struct lineage *l = e->l;
	AUTO(result) struct db_result *res = NULL;
	if (take_turn(e, &res, err) != RC_OK) {
		(void)err_ctx(err, "checking the database");
		return grants_advise_daemon(e->db, err);
	}
	if (db_result_text(res, 0, 0) != NULL)
		return refuse(l, db_result_text(res, 0, 0), err);
	l->id = db_result_int(res, 0, 1);
	l->incarnation = db_result_int(res, 0, 2);
	e->covered = db_result_value(res, 0, 3).data != NULL ? db_result_int(res, 0, 3) : 1;
	e->is_known = db_result_int(res, 0, 4) != 0;
	l->sign = sign_of(res, 5);
	l->known = witness_find(l->witness, l->id);
	struct sightings *seen = &l->witness->seen;
	if (atomic_exchange(&seen->incarnation, l->incarnation) != l->incarnation)
		seen->writable_us = seen->trace = seen->action = 0;
	return take_sign(l, l->sign, err);
}

static bool has_other_keys(const struct lineage *l)
{
	for (size_t i = 0; i < WITNESS_ACQUAINTANCES; i++)
		if (l->witness->known[i].noted != 0 && l->witness->known[i].id != l->id)
			return true;
	return false;
}

static enum rc decide(struct entry *e, struct err *err)
{
	struct lineage *l = e->l;
	AUTO(result) struct db_result *res = NULL;
	AUTO(buf) struct buf address = {0}, addresses = {0};
	db_conn_add_addresses(e->db, &address, &addresses);
	queue(e->db,
		"SELECT * FROM @.enter_database($1::timestamptz, $2::timestamptz, $3, "
		"pg_catalog.string_to_array($4, ','), $5, $6)",
		VALUES(VALUE_TIME(l->known != NULL ? l->known->since : 0),
			VALUE_TIME(l->known != NULL ? l->known->contact_us : 0),
			value_text(buf_str(&address)), value_text(buf_str(&addresses)),
			inbox_host_name(), VALUE_INT(has_other_keys(l))),
		&res);
	if (db_run(e->db, err) != RC_OK)
		return err_ctx(err, "checking the database");
	if (db_result_int(res, 0, 4) != 0) {
		AUTO(free) char *why =
			xasprintf("%s at %s; any other host of the conninfo is tried next; stop "
				  "this server, or if it is to replace its successor, run "
				  "`inboxctl database adopt --moved` there",
				db_result_text(res, 0, 0), buf_str(&address));
		l->witness->seen.first_host = l->first_host + 1;
		return refuse(l, why, err);
	}
	if (db_result_text(res, 0, 0) != NULL) {
		const bool is_unused = strcmp(db_result_text(res, 0, 1), "unused") == 0;
		AUTO(free) char *why = xasprintf("%s; %s", db_result_text(res, 0, 0),
			is_unused
				? "or to begin without them, run `inboxctl database adopt --moved`"
				: ADOPT_NEXT);
		queue_commit(l, e->db, false);
		return db_run(e->db, err) == RC_OK ? refuse(l, why, err) : err->rc;
	}
	e->has_changed = strcmp(db_result_text(res, 0, 1), "same") != 0;
	e->must_be_whole = db_result_int(res, 0, 2) != 0;
	l->since = db_result_int(res, 0, 3);
	return RC_OK;
}

/* Tells the log when the daemon goes on elsewhere than it has worked last. */
static void meet(struct lineage *l)
{
	const struct acquaintance *last = l->witness->known;
	for (size_t i = 1; i < WITNESS_ACQUAINTANCES; i++)
		last = l->witness->known[i].contact_us > last->contact_us ? &l->witness->known[i]
									  : last;
	const int64_t id = last->id, since = last->since;
	l->known = witness_meet(l->witness, l->id);
	l->known->contact_us = l->sign.now_us;
	if (atomic_exchange(&l->known->since, l->since) == l->since || id == 0)
		return;
	if (id != l->id)
		log_event(L_WARNING, "database_replaced", LS("database", l->database->name),
			LS("next",
				"working on; the keys of the former database are not known here"));
	else if (since != l->since)
		log_event(L_INFO, "database_moved", LS("database", l->database->name),
			LS("next", "working on after a failover, a restore or a move"));
}

/* A daemon's row says up to which tick its notes are checked.  The janitor moves that on, so that
 * few notes are left to check, and none of them is older than the keys that it deletes. */
static enum rc record(struct entry *e, int64_t tick, bool *ret_must_wait, struct err *err)
{
	struct lineage *l = e->l;
	AUTO(result) struct db_result *res = NULL;
	const bool has_new_notes = l->known != NULL && l->known->noted >= e->covered;
	if (l->witness->may_lack_notes)
		queue(e->db, "SELECT @.note_power_failure($1)", VALUES(VALUE_INT(e->daemon)), NULL);
	const bool writes =
		!e->is_known || e->has_checked || (l->role == LINEAGE_JANITOR && has_new_notes);
	queue(e->db, "SELECT * FROM @.end_entry($1, $2, $3)",
		VALUES(VALUE_INT(l->witness->daemon), inbox_host_name(),
			writes ? VALUE_INT(tick) : value_text(NULL)),
		&res);
	queue_commit(l, e->db, e->has_changed || e->has_lost);
	FAULT("before-entry-committed");
	if (db_run(e->db, err) != RC_OK)
		return err_ctx(err, "checking the database");
	meet(l);
	l->witness->may_lack_notes = false;
	l->awaits_reports = db_result_int(res, 0, 0) != 0;
	*ret_must_wait = (l->role == LINEAGE_CALLER && db_result_int(res, 0, 0) != 0) ||
		(l->role == LINEAGE_PUBLISHER && db_result_int(res, 0, 1) != 0);
	return RC_OK;
}

/* The daemon's row is ahead of the file: two hosts have it from one image, or it was restored from
 * a backup.  The row then says nothing about these notes. */
static void take_own_id(struct entry *e)
{
	e->covered = 1;
	e->is_known = false;
	e->shares_id = true;
	if (witness_change_id(e->l->witness, e->daemon))
		log_event(L_WARNING, "state_copied", LS("database", e->l->database->name),
			LS("next",
				"working on as a new daemon; leave state_directory out of images "
				"and backups"));
}

enum rc lineage_enter(struct lineage *l, struct db_conn *db, struct err *err)
{
	struct entry e = {.l = l, .db = db};
	bool must_wait = false;
	buf_clear(&l->notes.data);
	l->is_shared = db_is_shared(db);
	if (find(&e, err) != RC_OK || decide(&e, err) != RC_OK)
		return err->rc;
	if (l->witness->tick < e.covered)
		take_own_id(&e);
	const int64_t tick = witness_tick(l->witness); /* Later notes stay unchecked. */
	if (check_rings(&e, err) != RC_OK || record(&e, tick, &must_wait, err) != RC_OK ||
		lineage_watch(l, db, err) != RC_OK)
		return err->rc;
	return must_wait
		? refuse(l,
			  "after a failover or a restore, outside calls and the outbox wait "
			  "up to 15 s for what other daemons know of lost commits",
			  err)
		: RC_OK;
}

/* The commit does not wait for a standby, which would delay the stop if there is none. */
enum rc lineage_sign_off(struct lineage *l, struct db_conn *db, struct err *err)
{
	db_queue_begin(db);
	queue(db,
		"SELECT @.sign_off($1), pg_catalog.set_config('synchronous_commit', 'local', true)",
		VALUES(VALUE_INT(l->witness->daemon)), NULL);
	db_queue_commit(db);
	return db_run(db, err);
}

enum rc lineage_check_rights(struct db_conn *db, struct err *err)
{
	db_queue_begin(db);
	queue(db, WATCH_SQL, VALUES(VALUE_INT(0)), NULL);
	queue(db, "SELECT @.find_lineage(0)", 0, NULL, NULL);
	queue(db, INBOX_WRITE_WAL_SQL " WHERE false", 0, NULL, NULL);
	db_queue_commit(db);
	if (db_run(db, err) == RC_OK)
		return RC_OK;
	(void)err_ctx(err, "checking the database");
	return grants_advise_daemon(db, err);
}
