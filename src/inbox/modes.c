/* SPDX-License-Identifier: MIT */
/* The part for `dedup: own_key`, `none` and `shadow`.  No inbox row decides, so each message is new
 * unless it is parked.  In the shadow the rows are read and written all the same. */
#include "inbox/part.h"

#include "base/fd.h"

#include <assert.h>

/* The keys that are locked and not parked.  $4: it is a retry.  $5: with the fingerprints that the
 * inbox knows. */
static const char select_sql[] =
	"SELECT t.k, (SELECT i.fingerprint FROM @.inbox i WHERE $5::boolean AND "
	"i.consumer = $1::integer AND i.key = t.k) "
	"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
	"pg_catalog.unnest((SELECT $3::bytea[]))) WITH ORDINALITY AS t (k, f, o) "
	"WHERE pg_catalog.substr(pg_catalog.current_setting('inboxd.held'), t.o::integer, 1) "
	"<> '0' AND ($4::boolean OR (SELECT true FROM @.parked p WHERE p.consumer = $1::integer "
	"AND p.key = t.k AND p.fingerprint = t.f) IS NULL) ORDER BY t.o";
static const char remember_sql[] =
	"INSERT INTO @.inbox (consumer, key, fingerprint) SELECT $1::integer, t.k, t.f "
	"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
	"pg_catalog.unnest((SELECT $3::bytea[]))) AS t (k, f)";

static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)handler;
	return c->dedup != DEDUP_INBOX;
}

static void queue_select(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	for (size_t i = tx_count_unkeyed(tx); i < tx->n; i++) {
		array_add_bytea(&keys, tx->claims[i].key);
		array_add_bytea(&fingerprints, tx->claims[i].fingerprint);
	}
	if (keys.n != 0)
		inbox_queue(x, select_sql,
			VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&fingerprints),
				VALUE_INT(tx->retry.id != 0),
				VALUE_INT(x->consumer->dedup == DEDUP_SHADOW)),
			ret);
}

static enum shadow shadow_of(const struct claim *c, struct bytes known)
{
	if (known.data == NULL)
		return SHADOW_NEW;
	return fingerprints_differ(known, c->fingerprint) ? SHADOW_MISMATCH : SHADOW_DUPLICATE;
}

/* The keys come in the order of the claims. */
static void read_selected(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	size_t row = 0;
	for (struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (c->state != CLAIM_EXISTS || !bytes_equal(c->key, db_result_value(res, row, 0)))
			continue;
		c->state = CLAIM_NEW;
		if (x->consumer->dedup == DEDUP_SHADOW)
			c->shadow = shadow_of(c, db_result_value(res, row, 1));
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
	tx_queue_for_some(x, tx, remember_sql, 3, is_new_in_shadow, NULL);
	/* The handler may have found its work done, and written nothing. */
	inbox_queue(x, INBOX_WRITE_WAL_SQL, 0, NULL, NULL);
}

const struct tx_part modes_part = {.is_needed = is_needed,
	.queue_claim = queue_select,
	.read_claim = read_selected,
	.queue_commit = queue_remember};
