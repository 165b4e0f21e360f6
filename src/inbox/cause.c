/* SPDX-License-Identifier: MIT */
/* The part that tells the function publish about the only message of a transaction.  The host would
 * do that, too, but it needs a round trip for it before it lends the raw connection. */
#include "inbox/part.h"
#include "message/cause.h"

static void queue_cause(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	if (tx->cause != NULL)
		inbox_queue(x, CAUSE_SQL, VALUES(value_text(tx->cause)), NULL);
}

const struct tx_part cause_part = {.queue_claim = queue_cause};
