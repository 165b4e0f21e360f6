/* SPDX-License-Identifier: MIT */
/* Parks messages.  Functions in sql/ lock the key, decide, and store. */
#include "inbox/inbox.h"
#include "inbox/sql.h"

#include "base/fault.h"
#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"
#include "config/route.h"
#include "inbox/calls.h"
#include "inbox/ending.h"
#include "inbox/part.h"

#include <inttypes.h>
#include <time.h>

enum rc inbox_read_outcome(
	const struct db_result *res, const char *doing, enum park_outcome *ret, struct err *err)
{
	static const char *const names[] = {
		[PARK_PARKED] = "parked",
		[PARK_MISMATCH] = "mismatch",
		[PARK_UNRESOLVED] = "unresolved",
		[PARK_DUPLICATE] = "duplicate",
		[PARK_PRESENT] = "present",
		[PARK_DISCARDED] = "discarded",
		[PARK_REVIVED] = "revived",
		[PARK_BUSY] = "busy",
		[PARK_DROPPED] = "dropped",
		[PARK_AGAIN] = "again",
		[PARK_FAILED] = "failed",
	};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (bytes_equal(db_result_value(res, 0, 0), bytes_str(names[i]))) {
			*ret = (enum park_outcome)i;
			return RC_OK;
		}
	return err_set(err, RC_FATAL, "%s: the answer of the schema is not known", doing);
}

enum rc inbox_wait_for_outcome(struct inbox *x, const char *doing, struct db_result *const *res,
	enum park_outcome *ret, struct err *err)
{
	return inbox_wait(x, doing, err) == RC_OK ? inbox_read_outcome(*res, doing, ret, err)
						  : err->rc;
}

/* ---- a message as one value ------------------------------------------------------------------ */

/* These append a member and a comma to a JSON object, unless the value is absent. */
static void add_text(struct buf *out, const char *name, const char *value)
{
	if (value == NULL)
		return;
	buf_addf(out, "\"%s\": ", name);
	json_add_string(out, bytes_str(value));
	buf_add_byte(out, ',');
}

static void add_bytes(struct buf *out, const char *name, struct db_value value)
{
	if (value.data == NULL)
		return;
	buf_addf(out, "\"%s\": \"\\\\x", name);
	buf_add_hex(out, bytes_of(value.data, value.size));
	buf_add_str(out, "\",");
}

static void add_number(struct buf *out, const char *name, bool is_set, int64_t value)
{
	if (is_set)
		buf_addf(out, "\"%s\": %" PRId64 ",", name, value);
}

static void add_time(struct buf *out, const char *name, uint64_t unix_ms)
{
	struct tm t;
	if (unix_ms != 0 && gmtime_r(&(time_t){(time_t)(unix_ms / 1000)}, &t) != NULL)
		buf_addf(out, "\"%s\": \"%04d-%02d-%02dT%02d:%02d:%02d.%03dZ\",", name,
			t.tm_year + 1900, t.tm_mon + 1, t.tm_mday, t.tm_hour, t.tm_min, t.tm_sec,
			(int)(unix_ms % 1000));
}

static void add_terms(struct buf *out, struct bytes terms)
{
	for (size_t at = 0, end; at < terms.size; at = end + 1) {
		const uint8_t *line_feed = memchr(terms.data + at, '\n', terms.size - at);
		end = line_feed != NULL ? (size_t)(line_feed - terms.data) : terms.size;
		buf_add_str(out, at == 0 ? "\"terms\": [" : "");
		json_add_string(out, bytes_of(terms.data + at, end - at));
		buf_add_str(out, line_feed != NULL ? "," : "],");
	}
}

/* Appends the columns of the parked row as a JSON object, without the body. */
static void add_row(struct buf *out, const struct inbox *x, const struct park *p, bool has_body)
{
	const struct message *m = p->message;
	buf_add_byte(out, '{');
	add_number(out, "id", p->parked != 0, p->parked);
	add_number(out, "token", p->parked != 0, p->parked_token);
	add_number(out, "uid", p->uid != 0, p->uid);
	add_number(out, "consumer", true, x->id);
	add_number(out, "rules", true, x->rules);
	add_text(out, "queue", x->consumer->queue);
	add_bytes(out, "exchange", value_bytea_or_empty(m->exchange));
	add_bytes(out, "routing_key", value_bytea_or_empty(m->routing_key));
	add_bytes(out, "properties", value_bytea_or_empty(m->properties));
	add_number(out, "body_size", true, (int64_t)m->body_size);
	add_bytes(out, "key", value_key(has_body ? p->key : bytes_of(NULL, 0)));
	add_bytes(out, "fingerprint",
		value_bytea_or_empty(has_body ? p->fingerprint : bytes_of(NULL, 0)));
	add_bytes(out, "labels", value_key(p->labels));
	add_text(out, "route", p->route != NULL && p->route[0] != '\0' ? p->route : NULL);
	add_bytes(out, "entity", value_key(p->entity));
	add_bytes(out, "group_name", inbox_group(x, p->group));
	add_time(out, "not_before", p->not_before_ms);
	if (p->not_after_ms == DEADLINE_LIFTED)
		add_text(out, "not_after", "infinity");
	else
		add_time(out, "not_after", p->not_after_ms);
	add_number(out, "version", p->debounce.max_wait_ms != 0, p->debounce.version);
	add_number(out, "revision", p->has_revision, p->revision);
	add_terms(out, p->terms);
	add_text(out, "state", park_state_name(p->state));
	add_text(out, "reason", park_reason_name(p->reason));
	add_text(out, "detail", p->detail != NULL ? p->detail : "");
	add_text(out, "sqlstate", p->sqlstate != NULL ? p->sqlstate : "");
	add_text(out, "admission", p->is_refused ? "pending" : NULL);
	add_text(out, "lane",
		p->reason == PARK_WAIT    ? "awaited"
			: p->is_uncounted ? "delayed"
					  : NULL);
	add_text(out, "is_asleep", p->reason == PARK_WAIT ? "true" : NULL);
	add_text(out, "asked_until", p->is_delay_asked ? "infinity" : NULL);
	add_number(out, "attempts", true, p->attempts);
	add_number(out, "crashes", true, p->crashes);
	/* A stream may be read again. */
	buf_addf(out, "\"redelivered\": %s}",
		m->redelivered || p->offsets.to != 0 ? "true" : "false");
}

/* ---- parking --------------------------------------------------------------------------------- */

enum { N_PARK_ARGS = 7 };
#define PARK_SQL                                                                            \
	"@.park_row(pg_catalog.json_populate_record(NULL::@.parked, $1::pg_catalog.json), " \
	"$2, $3, $4, $5, $6, $7) p"

static void queue_park(struct inbox *x, const struct park *p, bool has_body, struct db_result **ret)
{
	static const char attempt_sql[] =
		"SELECT p.*, @.note_attempt(p.id, p.outcome, $8, $9, $10, $11, $12, $13, $14) "
		"FROM " PARK_SQL;
	AUTO(buf) struct buf row = {0};
	const struct attached *a = p->attached != NULL ? p->attached : &(struct attached){0};
	add_row(&row, x, p, has_body);
	const bool waits = p->reason == PARK_WAIT;
	const struct db_value args[] = {
		value_text(buf_str(&row)),
		has_body ? value_bytea_or_empty(p->message->body) : value_text(NULL),
		VALUE_INT(p->delay_ms),
		VALUE_INT(p->debounce.max_wait_ms),
		VALUE_INT(inbox_decides(x)),
		value_key(p->preliminary),
		p->former != NULL ? array_value(p->former) : value_text(NULL),
		[N_PARK_ARGS] = waits ? value_text(p->wait_name) : inbox_host_name(),
		waits ? VALUE_INT(clock_ms() - p->claimed_at_ms) : value_text(a->output),
		waits ? VALUE_INT(p->longest_ms) : value_text(a->statement),
		value_text(a->error),
		value_text(a->backtrace),
		value_text(a->build),
		value_text(a->version),
	};
	calls_queue_steps(x, p->key, a->steps);
	if (waits)
		inbox_queue(x,
			"SELECT p.*, @.note_wait(p.id, p.outcome, $8, $9, $10) FROM " PARK_SQL,
			N_PARK_ARGS + 3, args, ret);
	else if (p->attached != NULL)
		inbox_queue(x, attempt_sql, sizeof args / sizeof args[0], args, ret);
	else
		inbox_queue(x, "SELECT * FROM " PARK_SQL, N_PARK_ARGS, args, ret);
}

static struct park_rows read_rows(const struct db_result *res)
{
	return (struct park_rows){db_result_int(res, 0, 1), (size_t)db_result_int(res, 0, 2)};
}

static enum rc run_ending(struct inbox *x, const struct park *p, enum park_outcome outcome,
	int64_t id, struct err *err)
{
	const bool has_ended = outcome == PARK_MISMATCH ||
		(outcome == PARK_PARKED && p->state == PARK_STATE_FAILED);
	return has_ended && x->ending.run != NULL ? inbox_run_ending(x, id, err) : RC_OK;
}

/* Where the transaction stays open, the body follows.  Any message may turn out to be a mismatch.
 */
static enum rc run_park(struct inbox *x, const struct park *p, enum inbox_end end,
	enum park_outcome *ret, struct park_rows *ret_rows, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	const bool may_end = x->ending.run != NULL &&
		(p->state == PARK_STATE_FAILED || x->consumer->reply_errors);
	const enum inbox_end first_end = p->offsets.to != 0 || may_end ? END_LATER : end;
	inbox_queue_begin_with_ending(x, first_end);
	queue_park(x, p, end != END_LATER, &res);
	inbox_send_end(x, first_end);
	FAULT("park-sent");
	if (inbox_wait_for_outcome(x, "parking", &res, ret, err) != RC_OK ||
		(may_end && run_ending(x, p, *ret, read_rows(res).id, err) != RC_OK))
		return err->rc;
	if (ret_rows != NULL)
		*ret_rows = read_rows(res);
	if (p->offsets.to != 0 && inbox_move_offset(x, p, end, ret, err) != RC_OK)
		return err->rc;
	return may_end ? inbox_commit_ending(x, p->offsets.to != 0 ? END_LATER : end, err) : RC_OK;
}

enum rc inbox_park(struct inbox *x, const struct park *park, enum park_outcome *ret,
	struct park_rows *ret_rows, struct err *err)
{
	const bool is_delivery = park->parked == 0;
	const bool is_last = !is_delivery && park->state == PARK_STATE_FAILED;
	const enum inbox_end end = is_delivery || is_last ? END_PROVEN : END_SAFE;
	FAULT("before-park");
	if (run_park(x, park, end, ret, ret_rows, err) != RC_OK)
		return err->rc;
	if (is_last && *ret == PARK_PARKED) /* No journal knows of this. */
		inbox_note_key(x, NOTE_FAILED, park->key);
	/* A stream has rolled back if it answers that the message is present. */
	if (is_delivery && *ret != PARK_BUSY && *ret != PARK_AGAIN &&
		(park->offsets.to == 0 || *ret != PARK_PRESENT))
		inbox_note_key(x, NOTE_STORED, park->key);
	return RC_OK;
}

static bool are_stored(const enum park_outcome *outcomes, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (outcomes[i] == PARK_BUSY)
			return false;
	return true;
}

/* A redelivered message may have a row in `started`.  Without its key it is left to park_row. */
static void queue_untried(
	struct inbox *x, const struct park *parks, size_t n, struct db_result **ret)
{
	enum { N_SCALARS = 5, N_BYTES = 13, LABELS = 18, N_ARRAYS };
	struct array arrays[N_ARRAYS];
	struct db_value args[N_SCALARS + N_ARRAYS] = {VALUE_INT(x->id), VALUE_INT(x->rules),
		value_text(x->consumer->queue), VALUE_INT(config_has_groups(x->consumer)),
		VALUE_INT(config_is_ordered(x->consumer))};
	for (size_t i = 0; i < N_ARRAYS; i++)
		arrays[i] = (struct array){
			.type = i < N_BYTES || i == LABELS ? ARRAY_BYTEA : ARRAY_INT8};
	for (const struct park *p = parks; p < parks + n; p++) {
		const struct message *m = p->message;
		const struct bytes bytes[N_BYTES] = {m->redelivered ? bytes_str("") : p->key,
			p->preliminary, p->fingerprint, bytes_str(park_reason_name(p->reason)),
			bytes_str(p->detail), m->exchange, m->routing_key, m->properties, m->body,
			p->entity, bytes_str(p->route), p->group, p->terms};
		const int64_t numbers[] = {inbox_lock_id(x, p->key), (int64_t)p->delay_ms,
			(int64_t)p->not_before_ms, (int64_t)p->debounce.max_wait_ms,
			p->debounce.version};
		for (size_t i = 0; i < N_BYTES; i++)
			array_add_bytea(&arrays[i], bytes[i]);
		for (size_t i = N_BYTES; i < LABELS; i++)
			array_add_int8(&arrays[i], numbers[i - N_BYTES]);
		array_add_bytea(&arrays[LABELS], p->labels);
	}
	for (size_t i = 0; i < N_ARRAYS; i++)
		args[N_SCALARS + i] = array_value(&arrays[i]);
	inbox_queue(x,
		"SELECT * FROM @.park_untried($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, "
		"$13, $14, $15, $16, $17, $18, $19, $20, $21, $22, $23, $24)",
		N_SCALARS + N_ARRAYS, args, ret);
	for (size_t i = 0; i < N_ARRAYS; i++)
		buf_done(&arrays[i].data);
}

/* Gives PARK_AGAIN to the messages that are still to be parked. */
static enum rc park_untried(struct inbox *x, const struct park *parks, size_t n,
	enum park_outcome *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	bool are_untried = true;
	for (size_t i = 0; i < n; i++) {
		ret[i] = PARK_AGAIN;
		are_untried &= park_is_untried(&parks[i]) && parks[i].crashes == 0 &&
			parks[i].not_after_ms == 0;
	}
	if (!are_untried)
		return RC_OK;
	queue_untried(x, parks, n, &res);
	db_sync(x->db);
	if (inbox_wait(x, "parking", err) != RC_OK)
		return err->rc;
	for (size_t row = 0; row < db_result_rows(res); row++)
		ret[db_result_int(res, row, 0) - 1] = PARK_PARKED;
	return RC_OK;
}

static void note_parked(struct inbox *x, const struct park *parks, size_t n)
{
	inbox_note(x, (struct note){.kind = NOTE_STORED, .proof = x->proof});
	for (size_t i = 0; i < n; i++)
		notes_add_key(&x->lineage->notes, parks[i].key);
	lineage_keep(x->lineage);
}

enum rc inbox_park_all(struct inbox *x, const struct park *parks, size_t n, enum park_outcome *ret,
	struct park_rows *ret_rows, bool *ret_is_done, struct err *err)
{
	AUTO(free) struct db_result **res = xcalloc(n, sizeof(struct db_result *));
	FAULT("before-park");
	inbox_queue_begin(x, END_LATER);
	enum rc rc = park_untried(x, parks, n, ret, err);
	for (size_t i = 0; i < n && rc == RC_OK; i++)
		if (ret[i] == PARK_AGAIN)
			queue_park(x, &parks[i], true, &res[i]);
	if (rc == RC_OK && db_queued(x->db) != 0) {
		db_sync(x->db);
		rc = inbox_wait(x, "parking", err);
	}
	for (size_t i = 0; i < n; i++) {
		if (res[i] == NULL)
			continue;
		if (rc == RC_OK)
			rc = inbox_read_outcome(res[i], "parking", &ret[i], err);
		if (rc == RC_OK) {
			ret_rows[i] = read_rows(res[i]);
			rc = run_ending(x, &parks[i], ret[i], ret_rows[i].id, err);
		}
		db_result_free(res[i]);
	}
	*ret_is_done = rc == RC_OK && are_stored(ret, n);
	if (!*ret_is_done) {
		inbox_abandon(x);
		return rc;
	}
	inbox_send_end(x, END_PROVEN);
	FAULT("park-sent");
	if (inbox_wait(x, "parking", err) != RC_OK)
		return err->rc;
	if (x->lineage != NULL)
		note_parked(x, parks, n);
	return RC_OK;
}

enum rc inbox_park_begin(
	struct inbox *x, const struct park *park, struct park_pieces *ret, struct err *err)
{
	enum park_outcome outcome = PARK_BUSY;
	struct park_rows rows = {0};
	ret->seq = 0;
	if (run_park(x, park, END_LATER, &outcome, &rows, err) != RC_OK)
		return err->rc;
	ret->id = outcome == PARK_PARKED ? rows.id : 0;
	return RC_OK;
}

enum rc inbox_park_piece(
	struct inbox *x, struct park_pieces *pieces, struct bytes piece, struct err *err)
{
	inbox_queue(x, "INSERT INTO @.parked_chunk (parked, seq, data) VALUES ($1, $2, $3)",
		VALUES(VALUE_INT(pieces->id), VALUE_INT(pieces->seq), value_bytea(piece)), NULL);
	pieces->seq++;
	db_sync(x->db);
	return inbox_wait(x, "parking a piece of a large body", err);
}

enum rc inbox_park_end(struct inbox *x, struct err *err)
{
	FAULT("before-large-commit");
	inbox_queue_end(x, END_PROVEN);
	db_sync(x->db);
	if (inbox_wait(x, "parking a large body", err) != RC_OK ||
		db_conn_reset(x->db, err) != RC_OK)
		return err->rc;
	inbox_note_key(x, NOTE_STORED, bytes_of(NULL, 0));
	return RC_OK;
}

enum rc inbox_probe_parking(struct inbox *x, struct err *err)
{
	if (inbox_probe(x, err) == RC_OK) {
		inbox_send(
			x, END_SAFE, "SELECT @.probe_parked($1)", VALUES(VALUE_INT(x->id)), NULL);
		if (inbox_wait(x, NULL, err) == RC_OK)
			return RC_OK;
	}
	return err_ctx(err, "the database cannot store messages");
}
