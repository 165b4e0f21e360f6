/* SPDX-License-Identifier: MIT */
/* inboxctl pause and resume: they change the consumer's row, which all its daemons read. */
#include "ctl/ctl.h"

#include "base/fd.h"

struct pause {
	struct ctl ctl;
	const char *reason;
};

/* Runs pause_consumer, or with one argument resume_consumer.  Returns whether that changed
 * anything. */
static bool change(struct ctl *ctl, const char *sql, size_t n)
{
	AUTO(result) struct db_result *res = NULL;
	struct err err;
	const char *name = ctl->operands[0];
	const struct db_value args[] = {value_text(ctl_use_database_of(ctl, name)),
		value_text(n == 2 ? ((const struct pause *)ctl)->reason : NULL)};
	if (ctl_change(ctl, sql, n, args, &res, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	if (ctl_text(res, 0, 0) == NULL)
		ctl_fail(ctl, CTL_NO,
			"no consumer \"%s\" has run with this database: see inboxctl consumers",
			name);
	bool is_changed = ctl_text(res, 0, 0)[0] == 't';
	if (ctl->json)
		(void)printf("{\"consumer\": \"%s\", \"changed\": %s}\n", name,
			is_changed ? "true" : "false");
	return is_changed;
}

static int run_pause(struct ctl *ctl)
{
	if (change(ctl, "SELECT @.pause_consumer($1, $2)", 2))
		(void)fprintf(stderr, "paused: within 5 s no daemon begins further work\n");
	else
		(void)fprintf(stderr, "it is paused already; inboxctl status says by whom\n");
	return EX_OK;
}

static int run_resume(struct ctl *ctl)
{
	if (change(ctl, "SELECT @.resume_consumer($1)", 1))
		(void)fprintf(stderr, "resumed: all daemons go on within 5 s\n");
	else
		(void)fprintf(stderr,
			"no operator had paused it, but an open breaker runs its messages within "
			"5 s; without one, inboxctl parked retry runs the waiting messages\n");
	return EX_OK;
}

static const struct ctl_option options[] = {
	{0, "reason", "TEXT", "the reason, shown while the consumer is paused",
		offsetof(struct pause, reason)},
};

const struct ctl_command ctl_pause = {.name = "pause",
	.operands = "CONSUMER",
	.summary = "Pauses a consumer in all its daemons, until it is resumed",
	.details =
		"\nRunning messages are finished.  All others wait, and so do retries.\n"
		"The pause is stored in the database, so it survives restarts.  Read\n"
		"inboxctl(8) before a pause of more than the broker's consumer_timeout (30 min).",
	.options = options,
	.n_options = 1,
	.shared = CTL_LOGIN,
	.size = sizeof(struct pause),
	.verbs = {{NULL, 1, "one consumer", run_pause, true}}};

const struct ctl_command ctl_resume = {.name = "resume",
	.operands = "CONSUMER",
	.summary = "Resumes a paused consumer",
	.shared = CTL_LOGIN,
	.size = sizeof(struct ctl),
	.verbs = {{NULL, 1, "one consumer", run_resume, true}}};
