/* SPDX-License-Identifier: MIT */
/* Decides whether a message is a duplicate.
 *
 * With `dedup: inbox`, the claim inserts the inbox rows.  The commit deletes the rows whose work
 * was not done, and compares the fingerprints of the keys that existed.  In the other modes each
 * message is new unless it is parked; `shadow` reads and writes inbox rows all the same. */
#include "inbox/part.h"

#include "base/fd.h"

#include <assert.h>

/* ---- dedup: inbox ---------------------------------------------------------------------------- */

#define HELD "pg_catalog.current_setting('inboxd.held')"

/* The insert decides which keys are new.  A delivery does not claim a key that is parked with the
 * same content.  Mostly nothing of the consumer is parked, and one lookup shows that for all
 * keys. */
static const char insert_one_sql[] = DB_QUALIFIED
	"INSERT INTO @.inbox (consumer, key, fingerprint, labels) "
	"SELECT $1::integer, $2::pg_catalog.bytea, $3::pg_catalog.bytea, $5::pg_catalog.bytea "
	"WHERE " HELD SQL_EQ "'1' AND ($4::boolean OR "
	"NOT EXISTS (SELECT FROM @.parked p WHERE p.consumer" SQL_EQ "$1::integer AND "
	"p.key" SQL_EQ "$2::pg_catalog.bytea AND p.fingerprint" SQL_EQ "$3::pg_catalog.bytea)) "
	"ON CONFLICT (consumer, key) DO NOTHING RETURNING key";
#define CLAIMS_SQL                                                        \
	"ROWS FROM (pg_catalog.unnest((SELECT $2::pg_catalog.bytea[])), " \
	"pg_catalog.unnest((SELECT $3::pg_catalog.bytea[])), "            \
	"pg_catalog.unnest((SELECT $4::pg_catalog.bytea[]))) WITH ORDINALITY AS t (k, f, l, o) "
#define INSERT_SQL                                                  \
	"INSERT INTO @.inbox (consumer, key, fingerprint, labels) " \
	"SELECT $1::integer, t.k, t.f, t.l FROM " CLAIMS_SQL
#define INSERT_LOCKED_SQL                                                                  \
	DB_QUALIFIED INSERT_SQL "WHERE CASE WHEN (SELECT " HELD SQL_EQ "'*') THEN true "   \
				"ELSE pg_catalog.get_bit((SELECT " HELD "::bit varying), " \
				"t.o::integer" SQL_OP("-") "1)::boolean END "
#define IS_NOT_PARKED_SQL                                                                     \
	"(SELECT true FROM @.parked p WHERE p.consumer" SQL_EQ "$1::integer AND p.key" SQL_EQ \
	"t.k AND "                                                                            \
	"p.fingerprint" SQL_EQ "t.f) IS NULL"
static const char insert_many_sql[] = INSERT_LOCKED_SQL
	"AND (NOT (SELECT EXISTS (SELECT FROM @.parked p WHERE p.consumer" SQL_EQ "$1::integer AND "
	"p.key IS NOT NULL)) OR " IS_NOT_PARKED_SQL ") "
	"ORDER BY t.o ON CONFLICT (consumer, key) DO NOTHING RETURNING key";
/* This variant looks up each key in parked.  While an old snapshot keeps deleted rows, the single
 * lookup above would visit all of them. */
static const char insert_each_sql[] =
	INSERT_LOCKED_SQL "AND " IS_NOT_PARKED_SQL
			  " ORDER BY t.o ON CONFLICT (consumer, key) DO NOTHING RETURNING key";
static const char insert_retries_sql[] =
	INSERT_LOCKED_SQL "ORDER BY t.o ON CONFLICT (consumer, key) DO NOTHING RETURNING key";
/* Reads the fingerprints of existing keys.  The transactions that inserted the keys may not have
 * reached the disk or the standbys yet.  The statement therefore writes a WAL record, so that our
 * COMMIT waits for those transactions, too. */
static const char look_sql[] =
	"SELECT i.fingerprint, i.at, i.labels <> t.l AND @.labels_differ(i.labels, t.l) "
	"FROM " CLAIMS_SQL "LEFT JOIN LATERAL (SELECT x.fingerprint, x.at, x.labels FROM @.inbox x "
	"WHERE "
	"x.consumer = $1::integer AND x.key = t.k OFFSET 0) i ON true "
	"WHERE (SELECT pg_catalog.pg_logical_emit_message(true, 'inboxd', '')) IS NOT NULL "
	"ORDER BY t.o";
static const char forget_sql[] = "DELETE FROM @.inbox WHERE consumer = $1::integer AND "
				 "key = ANY ($2::bytea[])";

static bool has_mode_inbox(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)handler;
	return c->dedup == DEDUP_INBOX;
}

static bool has_key(const struct tx *tx, const struct claim *c)
{
	(void)tx;
	return c->key.size != 0;
}

static void queue_insert(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	const struct claim *last = &tx->claims[tx->n - 1];
	if (tx->n - tx_count_unkeyed(tx) != 1)
		tx_queue_for_some(x, tx,
			tx->retry.is_on               ? insert_retries_sql
				: x->floor.at_ms != 0 ? insert_each_sql
						      : insert_many_sql,
			4, has_key, ret);
	else
		inbox_queue(x, insert_one_sql,
			VALUES(VALUE_INT(x->id), value_bytea(last->key),
				value_bytea_or_empty(last->fingerprint), VALUE_INT(tx->retry.is_on),
				value_bytea_or_empty(last->labels)),
			ret);
}

/* The server returns the keys in the order of the claims. */
static void read_inserted(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	size_t row = 0;
	(void)x;
	for (struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (c->state != CLAIM_EXISTS || !bytes_equal(c->key, db_result_value(res, row, 0)))
			continue;
		c->state = CLAIM_NEW;
		row++;
	}
	assert(row == db_result_rows(res));
}

static bool is_unhandled(const struct tx *tx, const struct claim *c)
{
	(void)tx;
	return c->state == CLAIM_NEW && !c->is_handled;
}

static void queue_look_and_forget(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	tx_queue_for_some(x, tx, look_sql, 4, tx_may_be_duplicate, ret);
	tx_queue_for_some(x, tx, forget_sql, 2, is_unhandled, NULL);
}

/* If different rules have made the fingerprints, the SQL function park_row compares them. */
static bool is_same_content(struct bytes a, struct bytes b)
{
	return bytes_equal(a, b) ||
		(!fingerprints_differ(a, b) && fingerprints_are_comparable(a, b));
}

static void read_known(struct tx *tx, const struct db_result *res)
{
	size_t row = 0;
	for (struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (!tx_may_be_duplicate(tx, c))
			continue;
		const struct bytes known = db_result_value(res, row, 0);
		const int64_t at_us = db_result_int(res, row, 1);
		const bool has_other_labels = db_result_int(res, row++, 2) != 0;
		c->is_known = known.data != NULL && !has_other_labels &&
			is_same_content(known, c->fingerprint);
		if (c->is_known && (tx->known_at_us == 0 || at_us < tx->known_at_us))
			tx->known_at_us = at_us;
	}
}

static void read_duplicates(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	(void)x;
	read_known(tx, res);
	for (struct claim *c = tx->claims; c < tx->claims + tx->n; c++)
		if (c->is_known && tx_may_be_duplicate(tx, c))
			c->state = CLAIM_DUPLICATE;
}

enum rc dedup_find_known(struct inbox *x, struct tx *tx, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	tx_queue_for_some(x, tx, look_sql, 4, tx_may_be_duplicate, &res);
	if (db_queued(x->db) == 0)
		return RC_OK;
	db_sync(x->db);
	if (inbox_wait(x, NULL, err) != RC_OK)
		return err->rc;
	read_known(tx, res);
	return RC_OK;
}

enum rc inbox_find_keys(struct inbox *x, struct array *keys, bool *ret, struct err *err)
{
	static const char sql[] =
		"SELECT t.o FROM pg_catalog.unnest((SELECT $2::bytea[])) "
		"WITH ORDINALITY AS t (k, o) "
		"WHERE (SELECT true FROM @.inbox x WHERE x.consumer = $1::integer AND x.key = t.k)";
	AUTO(result) struct db_result *res = NULL;
	inbox_send_read(x, sql, VALUES(VALUE_INT(x->id), array_value(keys)), &res);
	if (inbox_wait(x, "looking for duplicates", err) != RC_OK)
		return err->rc;
	for (size_t row = 0; row < db_result_rows(res); row++)
		ret[db_result_int(res, row, 0) - 1] = true;
	return RC_OK;
}

enum rc inbox_knows_key(struct inbox *x, struct bytes key, bool *ret, struct err *err)
{
	static const char sql[] =
		"SELECT FROM @.inbox WHERE consumer = $1::integer AND key = $2::bytea UNION ALL "
		"SELECT FROM @.parked WHERE consumer = $1::integer AND key = $2::bytea AND "
		"admission IS DISTINCT FROM 'pending'";
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, sql, VALUES(VALUE_INT(x->id), value_bytea(key)), &res);
	if (inbox_wait(x, "looking for a key", err) != RC_OK)
		return err->rc;
	*ret = db_result_rows(res) != 0;
	return RC_OK;
}

const struct tx_part dedup_part = {.is_needed = has_mode_inbox,
	.queue_claim = queue_insert,
	.read_claim = read_inserted,
	.queue_commit = queue_look_and_forget,
	.read_commit = read_duplicates};

/* ---- dedup: own_key, none and shadow --------------------------------------------------------- */

/* Returns the keys that are locked and not parked.  $5 is true for a retry, which may be parked.
 * If $6 is true, it also returns the fingerprint in the inbox, and whether the labels differ. */
static const char select_sql[] = DB_QUALIFIED
	"SELECT t.k, i.* FROM " CLAIMS_SQL "LEFT JOIN LATERAL (SELECT x.fingerprint, "
	"@.labels_differ(x.labels, t.l) FROM @.inbox x WHERE $6::boolean AND "
	"x.consumer" SQL_EQ "$1::integer AND x.key" SQL_EQ "t.k OFFSET 0) i ON true "
	"WHERE pg_catalog.substr(pg_catalog.current_setting('inboxd.held'), t.o::integer, 1)" SQL_NE
	"'0' AND ($5::boolean OR " IS_NOT_PARKED_SQL ") ORDER BY t.o";

static bool has_other_mode(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)handler;
	return c->dedup != DEDUP_INBOX;
}

static void queue_select(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	AUTO(array) struct array labels = {.type = ARRAY_BYTEA};
	for (size_t i = tx_count_unkeyed(tx); i < tx->n; i++) {
		array_add_bytea(&labels, tx->claims[i].labels);
		array_add_bytea(&keys, tx->claims[i].key);
		array_add_bytea(&fingerprints, tx->claims[i].fingerprint);
	}
	if (keys.n != 0)
		inbox_queue(x, select_sql,
			VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&fingerprints),
				array_value(&labels), VALUE_INT(tx->retry.is_on),
				VALUE_INT(x->consumer->dedup == DEDUP_SHADOW)),
			ret);
}

static enum shadow shadow_of(const struct claim *c, struct bytes known, bool has_other_labels)
{
	if (known.data == NULL)
		return SHADOW_NEW;
	return has_other_labels || fingerprints_differ(known, c->fingerprint) ? SHADOW_MISMATCH
									      : SHADOW_DUPLICATE;
}

/* The server returns the keys in the order of the claims. */
static void read_selected(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	size_t row = 0;
	for (struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (c->state != CLAIM_EXISTS || !bytes_equal(c->key, db_result_value(res, row, 0)))
			continue;
		c->state = CLAIM_NEW;
		if (x->consumer->dedup == DEDUP_SHADOW)
			c->shadow = shadow_of(
				c, db_result_value(res, row, 1), db_result_int(res, row, 2) != 0);
		row++;
	}
	assert(row == db_result_rows(res));
}

static bool is_new_in_shadow(const struct tx *tx, const struct claim *c)
{
	(void)tx;
	return c->is_handled && c->shadow == SHADOW_NEW;
}

static void queue_remember(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	tx_queue_for_some(x, tx, INSERT_SQL, 4, is_new_in_shadow, NULL);
}

const struct tx_part other_dedup_part = {.is_needed = has_other_mode,
	.queue_claim = queue_select,
	.read_claim = read_selected,
	.queue_commit = queue_remember};
