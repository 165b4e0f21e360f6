/* SPDX-License-Identifier: MIT */
/* Parks messages.  Functions in sql/ lock the key, decide, and store. */
#include "inbox/inbox.h"
#include "inbox/sql.h"

#include "base/fault.h"
#include "base/fd.h"
#include "config/route.h"
#include "inbox/part.h"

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

enum { N_PARK_ARGS = 29 };
#define PARK_SQL                                                                                 \
	"@.park_message($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, " \
	"$17, $18, $19, $20, $21, $22, $23, " INBOX_TIME_SQL("$24") ", $25, $26, $27, $28, $29) p"

static void queue_park(struct inbox *x, const struct park *p, bool has_body, struct db_result **ret)
{
	static const char sql[] = "SELECT * FROM " PARK_SQL;
	static const char attempt_sql[] =
		"SELECT p.*, @.note_attempt(p.id, p.outcome, $30, $31, $32, $33, $34, $35, $36) "
		"FROM " PARK_SQL;
	static const char debounce_sql[] =
		"SELECT * FROM " PARK_SQL
		" LEFT JOIN @.debounce(p.id, p.outcome, $30, $31) d ON true";
	const struct attached *a = p->attached;
	const struct message *m = p->message;
	const struct db_value none = {0};
	const struct db_value args[] = {
		VALUE_INT(x->id),
		has_body ? value_key(p->key) : none,
		value_bytea_or_empty(has_body ? p->fingerprint : bytes_of(NULL, 0)),
		value_text(park_state_name(p->state)),
		value_text(park_reason_name(p->reason)),
		value_text(p->detail != NULL ? p->detail : ""),
		value_text(p->sqlstate != NULL ? p->sqlstate : ""),
		VALUE_INT(p->attempts),
		VALUE_INT(p->crashes),
		VALUE_INT(p->delay_ms),
		p->parked != 0 ? VALUE_INT(p->parked) : none,
		p->parked != 0 ? VALUE_INT(p->parked_token) : none,
		value_text(x->consumer->queue),
		value_bytea_or_empty(m->exchange),
		value_bytea_or_empty(m->routing_key),
		VALUE_INT(m->redelivered || p->offsets.to != 0), /* a stream may be read again */
		value_bytea_or_empty(m->properties),
		has_body ? value_bytea_or_empty(m->body) : none,
		VALUE_INT(m->body_size),
		VALUE_INT(inbox_decides(x)),
		value_key(p->entity),
		VALUE_INT(x->rules),
		p->route != NULL && p->route[0] != '\0' ? value_text(p->route) : none,
		VALUE_INT(p->not_before_ms),
		p->has_revision ? VALUE_INT(p->revision) : none,
		value_key(p->preliminary),
		p->former != NULL ? array_value(p->former) : none,
		inbox_group(x, p->group),
		value_key(p->terms),
		[N_PARK_ARGS] = a != NULL ? inbox_host_name() : VALUE_INT(p->debounce.max_wait_ms),
		a != NULL ? value_text(a->output) : VALUE_INT(p->debounce.version),
		a != NULL ? value_text(a->statement) : none,
		a != NULL ? value_text(a->error) : none,
		a != NULL ? value_text(a->backtrace) : none,
		a != NULL ? value_text(a->build) : none,
		a != NULL ? value_text(a->version) : none,
	};
	if (a != NULL)
		inbox_queue(x, attempt_sql, sizeof args / sizeof args[0], args, ret);
	else if (p->debounce.max_wait_ms != 0)
		inbox_queue(x, debounce_sql, N_PARK_ARGS + 2, args, ret);
	else
		inbox_queue(x, sql, N_PARK_ARGS, args, ret);
}

static struct park_rows read_rows(const struct park *p, const struct db_result *res)
{
	struct park_rows rows = {db_result_int(res, 0, 1), (size_t)db_result_int(res, 0, 2)};
	for (size_t i = 0; p->debounce.max_wait_ms != 0 && i < db_result_rows(res); i++)
		if (db_result_value(res, i, 3).data != NULL)
			short_encode(&rows.debounced, db_result_value(res, i, 3));
	return rows;
}

/* Where the transaction stays open, the body follows. */
static enum rc run_park(struct inbox *x, const struct park *p, enum inbox_end end,
	enum park_outcome *ret, struct park_rows *ret_rows, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_queue_begin(x);
	queue_park(x, p, end != END_LATER, &res);
	inbox_send_end(x, p->offsets.to != 0 ? END_LATER : end);
	FAULT("park-sent");
	if (inbox_wait_for_outcome(x, "parking", &res, ret, err) != RC_OK)
		return err->rc;
	if (ret_rows != NULL)
		*ret_rows = read_rows(p, res);
	return p->offsets.to != 0 ? inbox_move_offset(x, p, end, ret, err) : RC_OK;
}

enum rc inbox_park(struct inbox *x, const struct park *park, enum park_outcome *ret,
	struct park_rows *ret_rows, struct err *err)
{
	const bool is_delivery = park->parked == 0;
	FAULT("before-park");
	if (run_park(x, park, is_delivery ? END_PROVEN : END_SAFE, ret, ret_rows, err) != RC_OK)
		return err->rc;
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

/* A redelivered message may have a row in `started`.  Without its key it is left to park_message.
 */
static void queue_untried(
	struct inbox *x, const struct park *parks, size_t n, struct db_result **ret)
{
	enum { N_SCALARS = 5, N_BYTES = 13, N_ARRAYS = 18 };
	struct array arrays[N_ARRAYS];
	struct db_value args[N_SCALARS + N_ARRAYS] = {VALUE_INT(x->id), VALUE_INT(x->rules),
		value_text(x->consumer->queue), VALUE_INT(config_has_groups(x->consumer)),
		VALUE_INT(config_is_ordered(x->consumer))};
	for (size_t i = 0; i < N_ARRAYS; i++)
		arrays[i] = (struct array){.type = i < N_BYTES ? ARRAY_BYTEA : ARRAY_INT8};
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
		for (size_t i = N_BYTES; i < N_ARRAYS; i++)
			array_add_int8(&arrays[i], numbers[i - N_BYTES]);
	}
	for (size_t i = 0; i < N_ARRAYS; i++)
		args[N_SCALARS + i] = array_value(&arrays[i]);
	inbox_queue(x,
		"SELECT * FROM @.park_untried($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, "
		"$13, $14, $15, $16, $17, $18, $19, $20, $21, $22, $23)",
		N_SCALARS + N_ARRAYS, args, ret);
	for (size_t i = 0; i < N_ARRAYS; i++)
		buf_done(&arrays[i].data);
}

/* Gives PARK_AGAIN to the messages that are still to be parked. */
static enum rc park_untried(struct inbox *x, const struct park *parks, size_t n,
	enum park_outcome *ret, struct park_rows *ret_rows, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	bool are_untried = true;
	for (size_t i = 0; i < n; i++) {
		ret[i] = PARK_AGAIN;
		are_untried &= park_is_untried(&parks[i]) && parks[i].crashes == 0;
	}
	if (!are_untried)
		return RC_OK;
	queue_untried(x, parks, n, &res);
	db_sync(x->db);
	if (inbox_wait(x, "parking", err) != RC_OK)
		return err->rc;
	for (size_t row = 0; row < db_result_rows(res); row++) {
		const size_t i = (size_t)db_result_int(res, row, 0) - 1;
		ret[i] = PARK_PARKED;
		if (db_result_value(res, row, 1).data != NULL)
			short_encode(&ret_rows[i].debounced, db_result_value(res, row, 1));
	}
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
	inbox_queue_begin(x);
	enum rc rc = park_untried(x, parks, n, ret, ret_rows, err);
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
		if (rc == RC_OK)
			ret_rows[i] = read_rows(&parks[i], res[i]);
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
	enum park_outcome outcome;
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
	if (inbox_wait(x, "parking a large body", err) != RC_OK)
		return err->rc;
	inbox_note_key(x, NOTE_STORED, bytes_of(NULL, 0));
	return RC_OK;
}
