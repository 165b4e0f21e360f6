/* SPDX-License-Identifier: MIT */
/* Parks a message whose handler has answered "wait", and notes the commits that rouse such
 * messages.  sql/functions/scheduling/wait.sql says how they are woken. */
#include "worker/features/stages.h"

#include "base/fd.h"
#include "base/template.h"
#include "base/utf8.h"
#include "worker/state/parking.h"

#include <sys/param.h>

enum { FIRST_LOOK_MS = 10000 };

static bool is_waiting(const struct job *job)
{
	const struct host_item *item = job->run;
	return item->outcome == HOST_RETRY && job->wait_ms == 0 &&
		(item->waits || db_error_means_wait(job->route, item->err.sqlstate));
}

static bool add_value(const struct job *job, const char *text, struct buf *out, struct err *err)
{
	AUTO(buf) struct buf value = {};
	struct source s;
	if (source_parse(text, &s, err) != RC_OK)
		return false;
	const enum source_result result =
		source_get(&s, &job->message, SOURCE_AS_VALUE, &value, err);
	source_done(&s);
	if (result == SOURCE_MISSING)
		(void)err_set(err, RC_REJECT, "%s is missing", text);
	buf_add(out, value.data, value.size);
	return result != SOURCE_MISSING && result != SOURCE_UNUSABLE;
}

/* Leaves `out` empty if the message waits without a name. */
static bool add_name(const struct job *job, struct buf *out, struct err *err)
{
	const char *rest = job->route->wait.name;
	if (job->run->wait_name != nullptr)
		buf_add_str(out, job->run->wait_name);
	while (job->run->wait_name == nullptr && rest != nullptr) {
		AUTO(free) char *source = template_next(&rest, out);
		if (source == nullptr)
			break;
		if (!add_value(job, source, out, err))
			return false;
	}
	if (utf8_is_valid(buf_bytes(out)) && strlen(buf_str(out)) == out->size)
		return true;
	(void)err_set(err, RC_REJECT, "the name is not UTF-8, or has a NUL");
	return false;
}

/* The time between two looks doubles.  The last one is at the limit. */
static uint64_t next_look_ms(const struct job *job)
{
	const struct config_route *route = job->route;
	const uint64_t usual_ms = MIN(MAX(job->waited_ms, FIRST_LOOK_MS), route->wait.interval_ms);
	return MIN(jitter(usual_ms, route->retry_jitter_percent, random_u32()),
		route->wait.limit_ms - job->waited_ms);
}

static void fail(struct worker *w, struct job *job, enum park_reason reason, const char *detail,
	const char *summary)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_FAILED;
	park.reason = reason;
	park.detail = detail;
	park.summary = summary;
	park.attempts = job->attempts;
	park.attached = &job->run->attached;
	parking_store(w, job, &park);
	parking_refine(job, OUTCOME_OWN_FAILURE);
}

bool wait_conclude(struct worker *w, struct job *job)
{
	AUTO(buf) struct buf name = {}, detail = {};
	struct park park = job_to_park(job);
	struct err err;
	if (!is_waiting(job))
		return false;
	if (job->route->debounce.quiet_ms != 0) {
		fail(w, job, PARK_REJECTED,
			"a debounced message cannot wait, because it would run after newer ones",
			nullptr);
		return true;
	}
	if (!add_name(job, &name, &err)) {
		(void)err_ctx(&err, "wait.name");
		fail(w, job, PARK_REJECTED, err.text, "it has no usable name to wait for");
		return true;
	}
	if (name.size != 0)
		buf_addf(&detail, "it waits for \"%s\"%s", buf_str(&name),
			job->run->waits ? "" : "; ");
	if (name.size == 0 || !job->run->waits)
		buf_add_str(&detail, err_words(&job->run->err));
	if (job->waited_ms >= job->route->wait.limit_ms) {
		fail(w, job, PARK_WAIT_LIMIT, buf_str(&detail), "wait.limit is over");
		return true;
	}
	park.state = PARK_STATE_WAITING;
	park.reason = PARK_WAIT;
	park.detail = buf_str(&detail);
	park.attempts = job->attempts - 1;
	park.delay_ms = next_look_ms(job);
	park.longest_ms =
		MIN(job->route->wait.interval_ms, job->route->wait.limit_ms - job->waited_ms);
	park.is_delay_asked = true;
	park.claimed_at_ms = job->claimed_at_ms;
	park.wait_name = name.size != 0 ? buf_str(&name) : nullptr;
	parking_store(w, job, &park);
	return true;
}

void wait_before_claim(struct worker *, struct job **jobs, size_t n, struct tx *)
{
	JOBS_EACH (job, jobs, n)
		job->claimed_at_ms = clock_ms();
}

/* In a series, the next claim of the entity may already have found the roused message. */
void wait_at_outcome(struct worker *w, struct job **jobs, size_t i)
{
	const struct entity *e = jobs[i]->entity;
	if (e != nullptr && (e->has_roused || e->state == ENTITY_MOVING))
		w->report.next_due_ms = 0;
}
