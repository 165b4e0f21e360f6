/* SPDX-License-Identifier: MIT */
/* Takes and ends the lease under which a consumer subscribes to its queue. */
#include "inbox/sql.h"

#include "base/fd.h"

enum rc inbox_lease_queue(
	struct inbox *x, int64_t token, uint32_t lease_ms, bool *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	inbox_send(x, END_QUICK, "SELECT @.lease_queue($1, $2, $3)::integer",
		VALUES(value_text(x->consumer->queue), VALUE_INT(token), VALUE_INT(lease_ms)),
		&res);
	if (inbox_wait(x, "leasing the queue", err) != RC_OK)
		return err->rc;
	*ret = db_result_int(res, 0, 0) != 0;
	return RC_OK;
}
