/* SPDX-License-Identifier: MIT */
/* What several parts need. */
#include "inbox/part.h"

#include "base/fd.h"

size_t tx_count_unkeyed(const struct tx *tx)
{
	size_t n = 0;
	while (n < tx->n && tx->claims[n].key.size == 0)
		n++;
	return n;
}

void tx_queue_for_some(struct inbox *x, const struct tx *tx, const char *sql, size_t n_args,
	bool (*is)(const struct tx *tx, const struct claim *c), struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (!is(tx, c))
			continue;
		array_add_bytea(&keys, c->key.size != 0 ? c->key : c->started);
		array_add_bytea(&fingerprints, c->fingerprint);
	}
	if (keys.n == 0)
		return;
	const struct db_value args[] = {
		VALUE_INT(x->id), array_value(&keys), array_value(&fingerprints)};
	inbox_queue(x, sql, n_args, args, ret);
}
