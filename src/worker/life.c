/* SPDX-License-Identifier: MIT */
/* Loads and checks the handler. */
#include "worker/life.h"

#include "worker/deadline.h"
#include "worker/process_check.h"
#include "worker/session.h"

enum rc worker_begin(struct worker *w, const struct config_consumer *consumer,
	struct handler_copy *handler, int channel_fd, struct stats_slot *slot, struct buf *errors,
	struct err *err)
{
	*w = (struct worker){
		.consumer = consumer,
		.slot = slot,
		.jobs = {.consumer = consumer,
			.key = consumer->key,
			.fingerprint = consumer->fingerprint},
		.report = {.next_due_ms = UINT64_MAX},
		.size = {.most = UINT16_MAX},
	};
	session_init(&w->session);
	channel_init(&w->report.channel, channel_fd);
	if (handler_load(handler, &w->handler, err) != RC_OK)
		return err->rc;
	w->host = host_new(&w->handler, consumer);
	w->traits = host_traits(w->host);
	process_check_begin(w, channel_fd);
	deadline_set_for_entry(slot, consumer);
	enum rc checked = host_check(w->host, errors);
	process_check_require(w);
	deadline_clear(slot);
	if (checked != RC_OK)
		return err_set(err, RC_FATAL, "the handler refuses its options");
	log_event(L_DEBUG, "handler_loaded", LS("file", handler->file.path),
		LS("version", w->handler.version));
	return RC_OK;
}

void worker_end(struct worker *w)
{
	session_done(w);
	host_free(w->host);
	channel_done(&w->report.channel);
	spans_done(&w->jobs.spans);
	pending_done(&w->pending);
	buf_done(&w->committed);
}
