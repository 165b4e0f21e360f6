/* SPDX-License-Identifier: MIT */
/* Chooses what the history keeps of a transaction's messages, and checks replayed messages. */
#include "worker/features/stages.h"

#include "base/fd.h"
#include "base/json.h"
#include "message/omit.h"
#include "message/terms.h"
#include "worker/state/plugins.h"

#include <inttypes.h>

/* Appends the argument of handled_past in sql/, unless this was a first attempt without a call. */
static void add_past(const struct job *job, struct buf *out)
{
	const bool has_call = job_holds_lease(job) && job->lease->review == NULL;
	if (job->past.size == 0 && !has_call)
		return;
	const struct bytes row = job->past.size != 0 ? job->past : bytes_str("{}");
	buf_add_str(out, "{\"row\": ");
	buf_add(out, row.data, row.size);
	if (has_call) {
		buf_addf(out, ", \"revision\": %" PRId64 ", \"key\": \"", job->revision);
		buf_add_hex(out, job->item.key);
		buf_add_str(out, "\", \"steps\": ");
		json_add_string(out, bytes_or_empty(bytes_str(job->lease->effect.steps)));
	}
	buf_add_byte(out, '}');
}

static void add_row(struct worker *w, const struct job *job, struct history_rows *rows)
{
	AUTO(buf) struct buf terms = {0}, group = {0}, properties = {0}, body = {0}, past = {0};
	const struct config_history *options = &job->route->history;
	job_add_terms(job, &terms);
	const struct named_build *build = plugins_build_of(w, job->route);
	if (build != NULL && job->turn == TURN_NOW) {
		terms_add(&terms, ":build", bytes_str(build->id));
		terms_add(&terms, ":version", bytes_str(build->version));
	}
	if (job->row.id != 0)
		terms_add(&terms, ":parked", bytes_str(VALUE_INT(job->row.id).data));
	add_past(job, &past);
	job_add_group(&w->jobs, job, &group);
	struct handled h = {.route = job->route,
		.message = job->item.message,
		.key = job_public_key(job),
		.terms = buf_bytes(&terms),
		.entity = buf_bytes(&job->own_entity.name),
		.group = buf_bytes(&group),
		.past = buf_bytes(&past),
		.uid = job->uid,
		.is_stale = job->turn != TURN_NOW,
		.is_expired = job->turn == TURN_EXPIRED,
		.is_duplicate = job->is_already_done || job_is_duplicate(job),
		.attempts = job->attempts - (job->turn == TURN_EXPIRED),
		.took_us = job->begun_us != 0 ? clock_us() - job->begun_us : 0,
		.parked_at_ms = job->parked_at_ms,
		.replay = &job->replay};
	if (options->omitted.n != 0 &&
		omit_parts(options->omit, options->omitted.n, &job->message, &properties, &body)) {
		h.has_omitted = true;
		h.message.properties = buf_bytes(&properties);
		h.message.body = buf_bytes(&body);
	}
	history_rows_add(rows, &h);
	job->claim->history_s = options->keep_s;
	job->claim->uid = job->uid;
}

void history_before_commit(struct worker *w, struct job **jobs, size_t n, struct tx *tx)
{
	if (!w->consumer->has_history && jobs[0]->row.id == 0)
		return;
	tx->history = xcalloc(1, sizeof *tx->history);
	JOBS_EACH (job, jobs, n)
		if (job->claim != NULL && job->claim->is_handled && job->has_handler &&
			(job->route->history.keep_s != 0 || job->replay.id != 0))
			add_row(w, job, tx->history);
}

static bool is_named(struct bytes lines, const char *name)
{
	AUTO(free) char *line = xasprintf("\n%s\n", name);
	return memmem(lines.data, lines.size, line, strlen(line)) != NULL;
}

void replay_admit(struct worker *w, struct job **jobs, size_t i, struct refusal *refusal)
{
	const struct job *job = jobs[i];
	const struct config_route *route = job->route;
	struct err err;
	if (job->replay.id == 0 || !handler_acts_outside(traits_of(w, job)) ||
		is_named(job->replay.effects, route->handler) ||
		(route->name != NULL && is_named(job->replay.effects, route->name)))
		return;
	(void)err_set(&err, RC_REJECT,
		"its handler has effects outside the database: discard the message, or run "
		"`inboxctl replay --resume %d --effects %s` and retry it",
		job->replay.id, route->handler);
	refusal_add(refusal, PARK_REJECTED, &err);
}
