/* SPDX-License-Identifier: MIT */
/* Notes the commits that a worker relies on, so that a later login finds out if they are lost. */
#include "inbox/part.h"

void inbox_note(struct inbox *x, struct note note)
{
	note.consumer = x->id;
	lineage_note(x->lineage, note, x->consumer->identity);
}

void inbox_note_key(struct inbox *x, enum note_kind kind, struct bytes key)
{
	if (x->lineage == NULL)
		return;
	inbox_note(x, (struct note){.kind = (uint8_t)kind, .proof = x->proof});
	notes_add_key(&x->lineage->notes, key);
	lineage_keep(x->lineage);
}

enum rc inbox_ran_in_gap(struct inbox *x, struct bytes key, bool *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, "SELECT @.ran_in_gap($1, $2)",
		VALUES(value_text(x->consumer->identity), value_key(key)), &res);
	if (inbox_wait(x, "looking for a key in the gaps", err) != RC_OK)
		return err->rc;
	*ret = db_result_int(res, 0, 0) != 0;
	return RC_OK;
}

enum rc inbox_was_done_in_gap(struct inbox *x, struct bytes key, bool is_redelivered, bool has_work,
	bool *ret, struct err *err)
{
	static const char sql[] =
		"SELECT d, CASE WHEN d AND $5::boolean THEN @.record_action('doubt', $1, $2, NULL, "
		"'its hooks are left out, because they may have run in the gap') END "
		"FROM @.was_done_in_gap($1::integer, $2::bytea, $3, $4) d";
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, sql,
		VALUES(VALUE_INT(x->id), value_key(key), VALUE_INT(inbox_decides(x)),
			VALUE_INT(is_redelivered), VALUE_INT(has_work)),
		&res);
	if (inbox_wait(x, "looking for a key in the gaps", err) != RC_OK)
		return err->rc;
	*ret = db_result_int(res, 0, 0) != 0;
	return RC_OK;
}

/* ---- the part -------------------------------------------------------------------------------- */

/* A stream ignores messages by a claim without a key, and brings them again by itself.  The key of
 * an expired message must not pass for work that was done. */
static bool leaves_no_key(const struct inbox *x, const struct tx *tx, const struct claim *c)
{
	return c->is_handled &&
		(!inbox_decides(x) || c->is_expired ||
			(c->state == CLAIM_UNKEYED && !tx->stream.is_on));
}

static bool leaves_key(const struct inbox *x, const struct tx *tx, const struct claim *c)
{
	(void)tx;
	return c->is_handled && c->state == CLAIM_NEW && inbox_decides(x) && !c->is_expired;
}

static bool has_found_key(const struct inbox *x, const struct tx *tx, const struct claim *c)
{
	(void)x, (void)tx;
	return c->state == CLAIM_DUPLICATE && !c->is_late;
}

/* Without an inbox row, COMMIT must wait for the disk even if the handler has found its work done,
 * and has written nothing.  Both statements see to that. */
static void queue_proof(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	bool is_needed = !inbox_decides(x);
	for (size_t i = 0; !is_needed && i < tx->n; i++)
		is_needed = leaves_no_key(x, tx, &tx->claims[i]);
	tx->proof = is_needed && x->lineage != NULL ? witness_tick(x->lineage->witness) : 0;
	if (tx->proof != 0)
		inbox_queue(x, "INSERT INTO @.witness VALUES ($1::bigint, $2::bigint)",
			VALUES(VALUE_INT(x->lineage->witness->daemon), VALUE_INT(tx->proof)), NULL);
	else if (is_needed)
		inbox_queue(x, INBOX_WRITE_WAL_SQL, 0, NULL, NULL);
}

const struct tx_part proof_part = {.queue_commit = queue_proof};

static inline void note_some(struct inbox *x, const struct tx *tx, struct note note,
	bool (*is)(const struct inbox *x, const struct tx *tx, const struct claim *c))
{
	size_t n = 0;
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (!is(x, tx, c))
			continue;
		if (n++ == 0)
			inbox_note(x, note);
		notes_add_key(&x->lineage->notes, c->key);
	}
}

void notes_add_transaction(struct inbox *x, const struct tx *tx)
{
	if (x->lineage == NULL)
		return;
	note_some(x, tx, (struct note){.kind = NOTE_DONE, .at_us = tx->sign.now_us}, leaves_key);
	if (tx->known_at_us != 0)
		note_some(x, tx,
			(struct note){
				.kind = NOTE_DONE, .proof = NOTE_IS_OLD, .at_us = tx->known_at_us},
			has_found_key);
	if (tx->proof != 0)
		note_some(x, tx, (struct note){.kind = NOTE_STORED, .proof = tx->proof},
			leaves_no_key);
	if (!tx->is_async)
		lineage_keep(x->lineage);
}
