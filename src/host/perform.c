/* SPDX-License-Identifier: MIT */
/* Runs perform or reconcile in front of handle, and notes what is known of the effect. */
#include "host/internal.h"

#include "base/fault.h"

#include <signal.h>
#include <stdlib.h>
#include <time.h>

/* The kernel kills this process at that time, even if it is stopped, or its supervisor is. */
static timer_t arm_deadline(uint64_t at_ms)
{
	struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
	const struct itimerspec at = {
		.it_value = {(time_t)(at_ms / 1000), (long)(at_ms % 1000) * 1000000}};
	timer_t timer;
	if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0 ||
		timer_settime(timer, TIMER_ABSTIME, &at, NULL) != 0)
		abort(); /* out of memory; no call may begin without its deadline */
	return timer;
}

static enum rc run_perform(struct host *h, struct effect *effect, struct err *err)
{
	struct inboxd_call *call = &h->calls.each[0];
	timer_t timer = arm_deadline(effect->kill_at_ms); /* 0 arms nothing */
	effect->is_called = true;
	h->entry.lease_until_ms = effect->until_ms;
	enum rc rc = entry_run(h, ENTRY_HANDLE, h->plugin->handler->perform, call, err);
	h->entry.lease_until_ms = 0;
	(void)timer_delete(timer);
	FAULT("performed");
	/* A function of ours may have failed after the call.  So only the handler's own word says
	 * that nothing has happened. */
	bool is_denied = (call->returned == INBOXD_RETRY || call->returned == INBOXD_REJECT) &&
		!call->is_unknown && (call->is_own_mark || !lend_is_failed(call));
	effect->state = is_denied ? EFFECT_NONE : EFFECT_UNKNOWN;
	effect->may_repeat = call->is_unknown && call->item->is_held_back && call->item->is_again;
	return rc;
}

static enum rc run_reconcile(struct host *h, struct effect *effect, struct err *err)
{
	struct inboxd_call *call = &h->calls.each[0];
	if (!h->plugin->traits.has_reconcile)
		return judge_fail_call(call, HOST_REJECT,
			"an earlier attempt ended without an outcome, and the handler has no "
			"reconcile",
			err);
	enum rc rc = entry_run(h, ENTRY_HANDLE, h->plugin->handler->reconcile, call, err);
	FAULT("reconciled");
	if (call->item->is_again)
		effect->state = EFFECT_NONE;
	return rc;
}

enum rc host_perform(struct host *h, struct host_item *item, struct effect *effect,
	struct host_report *ret, struct err *err)
{
	enum rc rc = RC_OK;
	entry_begin_calls(h, item, 1);
	(void)entry_announce(h);
	if (effect->state == EFFECT_NONE) {
		rc = run_perform(h, effect, err);
	} else if (effect->state == EFFECT_UNKNOWN) {
		rc = run_reconcile(h, effect, err);
	} else {
		item->result = buf_bytes(&effect->result);
		item->content_type = effect->content_type;
	}
	/* Writes of the entry itself would be missing if a later attempt ran handle only. */
	if (rc == RC_OK && effect->state != EFFECT_DONE && h->calls.each[0].statements == 0)
		effect_set_done(effect, item->result, item->content_type);
	if (rc == RC_OK) {
		(void)entry_announce(h);
		rc = entry_run(h, ENTRY_HANDLE, h->plugin->handler->handle, &h->calls.each[0], err);
	}
	item->is_again = item->is_again && effect->state == EFFECT_NONE && !effect->is_called;
	*ret = entry_report(h);
	return rc;
}
