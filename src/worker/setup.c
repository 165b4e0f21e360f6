/* SPDX-License-Identifier: MIT */
/* Loads the handlers of a worker and checks their options, and frees the worker at its end. */
#include "worker/setup.h"

#include "worker/state/process_state.h"
#include "worker/state/session.h"
#include "worker/state/waits.h"

#include <stdlib.h>

static enum rc check_handlers(struct worker *w, struct buf *errors)
{
	const struct config_consumer *c = w->consumer;
	enum rc rc = RC_OK;
	for (size_t i = c->n_routes; rc == RC_OK && i-- != 0;) {
		if (!c->routes[i]->owns_plugin)
			continue;
		session_choose(w, c->routes[i]);
		process_check_enter(w);
		rc = host_check(w->host, errors);
		process_check_require(w);
		waits_end(w);
	}
	return rc == RC_OK && !handlers_check_concurrency(&w->handlers, c, errors) ? RC_FATAL : rc;
}

enum rc worker_begin(struct worker *w, const struct config_consumer *consumer,
	struct handler_copies *copies, int channel_fd, bool is_trial, struct stats_slot *slot,
	struct buf *errors, struct err *err)
{
	*w = (struct worker){
		.consumer = consumer,
		.route = &consumer->defaults,
		.slot = slot,
		.jobs = {.consumer = consumer, .slot = slot},
		.report = {.next_due_ms = UINT64_MAX},
		.trial = {.is_on = is_trial},
		.size = {.most = UINT16_MAX, .of_deliveries = 1},
	};
	channel_init(&w->report.channel, channel_fd);
	process_check_enter(w); /* A plugin's constructor may hang. */
	const enum rc loaded = handlers_load(consumer, copies, &w->handlers, err);
	waits_end(w);
	if (loaded != RC_OK)
		return loaded;
	for (size_t i = 0; i < w->handlers.n_hosts; i++)
		host_hooks(w->handlers.hosts[i])->worker = slot->index;
	session_init(&w->session, w->handlers.n_hosts);
	/* The limit of open files is raised before process_check_begin records the limits. */
	handlers_allow_files(consumer);
	if (config_is_concurrent(consumer)) {
		w->calls.tickets = tickets_new();
		w->size.of_calls = xcalloc(consumer->n_routes + 1, sizeof *w->size.of_calls);
		for (size_t i = 0; i <= consumer->n_routes; i++)
			w->size.of_calls[i] = 1;
	}
	process_check_begin(w, channel_fd);
	if (check_handlers(w, errors) != RC_OK)
		return err_set(err, RC_FATAL, "the handler refuses its options");
	/* The options decide which callbacks a handler uses. */
	runners_choose(w);
	stages_choose(w);
	w->ending = failure_ending(w);
	for (size_t i = 0; i < copies->n; i++)
		log_event(L_DEBUG, "handler_loaded", LS("file", copies->each[i].file.path),
			LS("version", w->handlers.loaded[i].version));
	return RC_OK;
}

void worker_end(struct worker *w)
{
	session_done(w);
	db_conn_close(w->waits.observer.db);
	handlers_done(&w->handlers);
	tickets_free(w->calls.tickets);
	free(w->size.of_calls);
	free(w->runners);
	free(w->builds);
	due_list_done(&w->retry.list);
	channel_done(&w->report.channel);
	job_context_done(&w->jobs);
	for (struct lease *l; (l = w->pending.lease) != NULL; lease_free(l))
		w->pending.lease = l->next;
	buf_done(&w->committed);
}
