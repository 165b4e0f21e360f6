/* SPDX-License-Identifier: MIT */
/* See choices.h.  The adapter describes the worker by these members:
 *
 *   workers        The worker runs so many messages at once.
 *   one_process    says what it does in one process that inboxd cannot do in one.
 *   not_serial     says why one message at a time would not copy it either.
 *   time_limit_s   is the longest time limit of its handlers.
 *   unlimited      says which handlers have no such limit. */
#include "ctl/init/choices.h"

#include "base/fd.h"
#include "config/scalar.h"
#include "ctl/init/description.h"

#include <inttypes.h>
#include <sys/param.h>

enum { USUAL_TIMEOUT_MS = 15 * 60 * 1000 };

static void add_time(struct buf *out, const char *before, uint64_t ms)
{
	buf_add_str(out, before);
	scalar_add(out, SCALAR_DURATION, ms);
}

static void choose_workers(struct json application, const struct init_choices *given,
	struct init_shape *ret, struct buf *questions, struct buf *answers)
{
	AUTO(free) char *one_process = description_text(application, "/one_process");
	AUTO(free) char *not_serial = description_text(application, "/not_serial");
	const uint64_t own = MAX(description_number(application, "/workers"), 1);
	const bool may_be_serial = not_serial[0] == '\0';
	const bool is_open = given->processes == 0 &&
		(given->one_at_a_time ? !may_be_serial
				      : one_process[0] != '\0' || own > INIT_WORKERS_MOST);
	ret->workers = given->processes != 0 ? given->processes : given->one_at_a_time ? 1 : own;
	ret->shared_limit = given->processes == 0 &&
			description_member(application, "/consumers/1").kind != JSON_ABSENT
		? ret->workers
		: 0;
	if (given->processes != 0 || (is_open && !may_be_serial))
		buf_addf(answers, " --processes %" PRIu64, MAX(given->processes, 1));
	else if (given->one_at_a_time || is_open)
		buf_add_str(answers, " --one-at-a-time");
	if (!is_open)
		return;
	if (one_process[0] != '\0')
		buf_addf(questions, "\nThe worker %s.\n", one_process);
	else
		buf_addf(questions, "\nThe worker has %" PRIu64 " processes.\n", own);
	buf_add_str(questions,
		"Under inboxd, a process serves one queue, and runs one message at a time.\n");
	if (may_be_serial)
		buf_add_str(questions,
			"  --one-at-a-time  No two messages run at once, so a slow one holds up "
			"all\n"
			"                   others, and none can wait for another.  Each queue has "
			"its\n"
			"                   own process, and the queues take turns.\n");
	else
		buf_addf(questions, "One process cannot do, because %s.\n", not_serial);
	buf_addf(questions,
		"  --processes N    Each queue gets N processes, at most %d, which run at once.\n"
		"                   Each has its own variables and mutexes, and runs the jobs "
		"that\n"
		"                   start with the process, such as timers and schedules.\n",
		INIT_WORKERS_MOST);
}

static void choose_timeouts(struct json application, const struct init_choices *given,
	struct init_shape *ret, struct buf *questions, struct buf *answers)
{
	AUTO(free) char *unlimited = description_text(application, "/unlimited");
	const bool is_open = unlimited[0] != '\0' && given->timeout_ms == 0;
	ret->timeout_ms = MAX(given->timeout_ms != 0 ? given->timeout_ms : USUAL_TIMEOUT_MS,
		1000 * description_number(application, "/time_limit_s"));
	ret->consumer_timeout_ms = given->consumer_timeout_ms;
	if (is_open || given->timeout_ms != 0)
		add_time(answers, " --timeout ", ret->timeout_ms);
	if (is_open)
		buf_addf(questions,
			"\nThere is no time limit for %s, but inboxd needs one.\n"
			"  --timeout TIME   A message that runs longer is killed.  After a crash "
			"behind a\n"
			"                   pooler, a message waits so long.\n",
			unlimited);
	const uint64_t waits_ms =
		given->consumer_timeout_ms != 0 ? given->consumer_timeout_ms : 2 * USUAL_TIMEOUT_MS;
	if (given->consumer_timeout_ms != 0 || waits_ms < 2 * ret->timeout_ms)
		add_time(answers, " --consumer-timeout ", MAX(waits_ms, 2 * ret->timeout_ms));
	if (waits_ms >= 2 * ret->timeout_ms)
		return;
	add_time(questions, "\nA message may run for ", ret->timeout_ms);
	buf_addf(questions,
		", and RabbitMQ must wait twice as long for it.\n"
		"  --consumer-timeout TIME\n"
		"                   states how long it waits.  First give rabbitmq.conf at least\n"
		"                   consumer_timeout = %" PRIu64 "\n",
		2 * ret->timeout_ms);
}

bool init_choose(struct json application, const struct init_choices *given, struct init_shape *ret,
	struct buf *questions, struct buf *answers)
{
	choose_workers(application, given, ret, questions, answers);
	choose_timeouts(application, given, ret, questions, answers);
	return questions->size == 0;
}
