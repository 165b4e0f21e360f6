/* SPDX-License-Identifier: MIT */
/* Gives attempts back, and ends leases. */
#include "worker/pending.h"

#include "base/fault.h"

enum rc pending_write_retry(struct pending_retry *p, struct inbox *x, struct err *err)
{
	if (p->parked == 0)
		return RC_OK;
	FAULT("before-repay");
	if (inbox_give_back(x, p->parked, p->token, p->delay_ms, p->is_lost, err) != RC_OK)
		return err->rc;
	p->parked = 0;
	FAULT("repaid");
	return RC_OK;
}

enum rc pending_write(struct pending *p, struct inbox *x, struct err *err)
{
	if (p->lease != NULL && inbox_end_leases(x, &p->lease, 1, err) != RC_OK)
		return err->rc;
	lease_free(p->lease);
	p->lease = NULL;
	return pending_write_retry(&p->retry, x, err);
}
