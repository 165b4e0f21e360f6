/* SPDX-License-Identifier: MIT */
/* Admits a message in a worker that consists only of its configuration. */
#include "worker/identify.h"

#include "base/fd.h"
#include "worker/setup.h"

void identify(const struct config_consumer *c, enum key_form form, struct bytes shards,
	const struct message *m, struct identity *ret)
{
	AUTO(free) struct worker *w = xcalloc(1, sizeof *w);
	struct job job = {.item = {.message = *m}}, *jobs = &job;
	struct refusal refusal;
	w->consumer = c;
	w->jobs = (struct job_context){.consumer = c, .has_first_form = form == KEY_FORM_FIRST};
	buf_add(&w->jobs.shards, shards.data, shards.size);
	stages_choose_admission(w);
	job_read(&w->jobs, &job);
	admit_read(w, &jobs, 0, &refusal);
	*ret = (struct identity){.message = job.item.message,
		.route = job.has_handler ? job.route->name : NULL,
		.not_before_ms = job.not_before_ms,
		.is_debounced = job.route->debounce.quiet_ms != 0,
		.is_ignored = job.route->is_ignored && refusal.reason == PARK_NO_REASON,
		.refusal = refusal.reason};
	if (refusal.reason != PARK_NO_REASON)
		ret->why = refusal.why;
	buf_add(&ret->key, job.item.key.data, job.item.key.size);
	buf_add(&ret->fingerprint, job.fingerprint.data, job.fingerprint.size);
	buf_add(&ret->entity, job.own_entity.name.data, job.own_entity.name.size);
	job_done(&job);
	job_context_done(&w->jobs);
}

void identity_done(struct identity *id)
{
	buf_done(&id->key);
	buf_done(&id->fingerprint);
	buf_done(&id->entity);
}
