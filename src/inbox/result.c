/* SPDX-License-Identifier: MIT */
/* Stores the results of handlers beside their inbox rows, in the transaction of their work. */
#include "inbox/part.h"

#include "base/fd.h"

/* An empty content type stands for NULL, so any other has one more character in front. */
static const char result_sql[] =
	"INSERT INTO @.result (consumer, key, data, content_type) SELECT $1::integer, t.k, t.d, "
	"pg_catalog.substr(pg_catalog.convert_from(nullif(t.c, ''::bytea), 'UTF8'), 2) "
	"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
	"pg_catalog.unnest((SELECT $3::bytea[])), pg_catalog.unnest((SELECT $4::bytea[]))) "
	"AS t (k, d, c) ON CONFLICT (consumer, key) DO UPDATE SET "
	"data = excluded.data, content_type = excluded.content_type";

enum { STATEMENT_BYTES = 1 << 20 }; /* A statement takes no further result beyond this size. */

static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)handler;
	return c->dedup == DEDUP_INBOX || c->dedup == DEDUP_SHADOW;
}

/* With `dedup: shadow` a message runs again although its key has a row.  The first result stays. */
static bool gets_inbox_row(const struct claim *c)
{
	return c->is_handled && c->state == CLAIM_NEW &&
		(c->shadow == SHADOW_OFF || c->shadow == SHADOW_NEW);
}

static void queue_results(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	for (const struct claim *c = tx->claims, *end = c + tx->n; c < end;) {
		AUTO(array) struct array keys = {.type = ARRAY_BYTEA}, data = keys, types = keys;
		for (; c < end && data.data.size < STATEMENT_BYTES; c++) {
			if (c->result.data == NULL || !gets_inbox_row(c))
				continue;
			AUTO(free) char *type =
				c->content_type != NULL ? xasprintf(" %s", c->content_type) : NULL;
			array_add_bytea(&keys, c->key);
			array_add_bytea(&data, c->result);
			array_add_bytea(&types, bytes_str(type));
		}
		if (keys.n != 0)
			inbox_queue(x, result_sql,
				VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&data),
					array_value(&types)),
				NULL);
	}
}

const struct tx_part result_part = {.is_needed = is_needed, .queue_commit = queue_results};
