/* SPDX-License-Identifier: MIT */
/* Stores the results of handlers beside their inbox rows, in the transaction of their work. */
#include "inbox/part.h"

#include "base/fd.h"

static const char result_sql[] =
	"INSERT INTO @.result (consumer, key, data, content_type) "
	"VALUES ($1::integer, $2::bytea, $3::bytea, $4) ON CONFLICT (consumer, key) DO UPDATE SET "
	"data = excluded.data, content_type = excluded.content_type";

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
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++)
		if (c->result.data != NULL && gets_inbox_row(c))
			inbox_queue(x, result_sql,
				VALUES(VALUE_INT(x->id), value_bytea(c->key),
					value_bytea(c->result), value_text(c->content_type)),
				NULL);
}

const struct tx_part result_part = {.is_needed = is_needed, .queue_commit = queue_results};
