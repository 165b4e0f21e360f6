/* SPDX-License-Identifier: MIT */
/* Parking: the SQL function park locks the key, decides, and stores the whole message. */
#include "inbox/inbox.h"
#include "inbox/sql.h"

#include "base/fault.h"
#include "base/fd.h"

#include <assert.h>

enum rc inbox_run_decision(struct inbox *x, const char *synchronous_commit, enum inbox_sql sql,
	size_t n, const struct db_value *args, enum park_outcome *ret, int64_t *ret_id,
	struct err *err)
{
	static const char *const names[] = {
		[PARK_PARKED] = "parked",
		[PARK_MISMATCH] = "mismatch",
		[PARK_DUPLICATE] = "duplicate",
		[PARK_PRESENT] = "present",
		[PARK_REVIVED] = "revived",
		[PARK_BUSY] = "busy",
		[PARK_DROPPED] = "dropped",
		[PARK_AGAIN] = "again",
		[PARK_FAILED] = "failed",
	};
	AUTO(result) struct db_result *res = NULL;
	if (inbox_run_as(x, synchronous_commit, sql, n, args, &res, err) != RC_OK)
		return err->rc;
	if (ret_id != NULL)
		*ret_id = db_result_int(res, 0, 1);
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (bytes_equal(db_result_value(res, 0, 0), bytes_str(names[i]))) {
			*ret = (enum park_outcome)i;
			return RC_OK;
		}
	return err_set(err, RC_FATAL, "a function of the schema has an answer that is not known");
}

/* synchronous_commit: see inbox_run_as.  Where the transaction stays open, the body follows. */
static enum rc run_park(struct inbox *x, const struct park *p, const char *synchronous_commit,
	enum park_outcome *ret, int64_t *ret_id, struct err *err)
{
	const struct message *m = p->message;
	bool has_body = synchronous_commit != NULL, has_key = has_body && p->key.size != 0;
	const struct db_value none = {0};
	const struct db_value args[] = {
		VALUE_INT(x->id),
		has_key ? value_bytea(p->key) : none,
		value_bytea_or_empty(has_body ? p->fingerprint : bytes_of(NULL, 0)),
		value_text(p->state),
		value_text(p->reason),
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
		value_text(m->redelivered ? "true" : "false"),
		value_bytea_or_empty(m->properties),
		has_body ? value_bytea_or_empty(m->body) : none,
		VALUE_INT(m->body_size),
	};
	if (inbox_run_decision(x, synchronous_commit, SQL_PARK, sizeof args / sizeof args[0], args,
		    ret, ret_id, err) != RC_OK)
		return err_ctx(err, "parking");
	return RC_OK;
}

enum rc inbox_park(struct inbox *x, const struct park *park, enum park_outcome *ret,
	int64_t *ret_id, struct err *err)
{
	FAULT("before-park");
	return run_park(x, park, x->consumer->database->synchronous_commit, ret, ret_id, err);
}

enum rc inbox_park_begin(
	struct inbox *x, const struct park *park, struct park_stream *ret, struct err *err)
{
	enum park_outcome outcome;
	ret->seq = 0;
	if (run_park(x, park, NULL, &outcome, &ret->id, err) != RC_OK)
		return err->rc;
	assert(outcome == PARK_PARKED); /* as always without a key */
	return RC_OK;
}

enum rc inbox_park_piece(
	struct inbox *x, struct park_stream *stream, struct bytes piece, struct err *err)
{
	const struct db_value args[] = {
		VALUE_INT(stream->id), VALUE_INT(stream->seq++), value_bytea(piece)};
	if (db_exec(x->db, x->sql[SQL_CHUNK], 3, args, false, NULL, err) == RC_OK)
		return RC_OK;
	inbox_abandon(x);
	return err_ctx(err, "parking a piece of a large body");
}

enum rc inbox_park_end(struct inbox *x, struct err *err)
{
	FAULT("before-stream-commit");
	return inbox_commit_open(x, err) == RC_OK ? RC_OK : err_ctx(err, "parking a large body");
}
