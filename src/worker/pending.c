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

enum rc pending_write_lease(struct pending_lease *p, struct inbox *x, struct err *err)
{
	if (p->token == 0)
		return RC_OK;
	FAULT("before-lease-ended");
	if (inbox_end_lease(x, buf_bytes(&p->key), p->token, &p->effect, err) != RC_OK)
		return err->rc;
	FAULT("lease-ended");
	pending_forget_lease(p);
	return RC_OK;
}

void pending_forget_lease(struct pending_lease *p)
{
	p->token = 0;
	effect_clear(&p->effect);
}

bool pending_is_empty(const struct pending *p)
{
	return p->retry.parked == 0 && p->lease.token == 0;
}

void pending_done(struct pending *p)
{
	buf_done(&p->lease.key);
	effect_clear(&p->lease.effect);
}
