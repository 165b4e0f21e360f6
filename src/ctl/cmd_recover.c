/* SPDX-License-Identifier: MIT */
/* inboxctl recover reads the journals twice: first to show what the database lacks, and then to
 * park that for the daemons.  It may be killed at any time: see sql/functions/commands/recover.sql.
 */
#include "ctl/recover/recover.h"

#include "base/clock.h"
#include "base/fd.h"

static void list_plan(const struct recover *r)
{
	AUTO(table) struct table t = {0};
	table_init(&t, r->ctl.json, "consumer at key verdict");
	for (const struct lacking *d = r->plan.first; d != NULL; d = d->next) {
		const struct part *p = d->part;
		if (d->verdict == VERDICT_NONE || !p->is_chosen)
			continue;
		table_add(&t, bytes_str(p->consumer->name));
		table_add(&t, bytes_str(clock_text(d->at_us / US).s));
		table_add(&t, bytes_str(d->key));
		table_add(&t, bytes_str(verdict_names[d->verdict]));
	}
	if (r->ctl.json || t.n_cells > t.n_columns)
		ctl_write_table(&t);
}

/* Adds the verdicts of all chosen consumers to `sums`. */
static void show_plan(const struct recover *r, uint64_t *sums)
{
	static const char *const notes[VERDICT_NONE] = {
		[VERDICT_UNRESOLVED] = "Unresolved messages may have had their effect, so they are "
				       "parked for you.",
		[VERDICT_FAILED] = "Failed messages may have had their effect, or other content "
				   "has their key, so they are parked for you.",
		[VERDICT_ERASED] = "Erased messages do not come back, nor does their work; "
				   "--dry-run lists their keys.",
		[VERDICT_FOLLOWS] =
			"Follow-ups are left to their lost causes, which send them again."};
	AUTO(table) struct table t = {0};
	table_init(&t, r->ctl.json,
		"consumer since #read #lacking #run #unresolved #failed #refused #mismatch #erased "
		"#follows");
	for (const struct part *p = r->parts; p < r->parts + r->n_parts; p++) {
		if (!p->is_chosen)
			continue;
		table_add(&t, bytes_str(p->consumer->name));
		table_add(&t, bytes_str(clock_text((uint64_t)p->since_s).s));
		table_add_number(&t, p->n_read);
		table_add_number(&t, plan_count_lacking(p->lacking));
		for (enum verdict v = 0; v < VERDICT_NONE; v++) {
			table_add_number(&t, p->lacking[v]);
			sums[v] += p->lacking[v];
		}
	}
	if (r->dry_run)
		list_plan(r);
	if (!r->dry_run || !r->ctl.json)
		ctl_write_table(&t);
	(void)fflush(stdout);
	for (enum verdict v = 0; v < VERDICT_NONE; v++)
		if (sums[v] != 0 && notes[v] != NULL)
			(void)fprintf(stderr, "%s\n", notes[v]);
}

/* Commands reach a journal through a daemon, which takes a moment. */
static void warn_of_unknown_commands(const struct recover *r, bool has_loss)
{
	bool has_gap = false;
	for (const struct part *p = r->parts; p < r->parts + r->n_parts; p++)
		has_gap |= p->has_gap;
	if (r->has_read_commands || (has_loss && !has_gap))
		(void)fputs(
			"A daemon has not reported, so inboxctl actions may lack lost commands of "
			"its last seconds.  Repeat a discard, edit or mark of that time now, "
			"and an erase after the recovery.\n",
			stderr);
}

static int recover(struct ctl *ctl)
{
	struct recover *r = (struct recover *)ctl;
	AUTO(free) struct step *s = xcalloc(1, sizeof *s);
	uint64_t sums[VERDICT_NONE] = {0};
	if (ctl->n_operands > 1)
		ctl_fail(ctl, EX_USAGE, "recover takes at most one consumer");
	range_choose_parts(r);
	recover_commands(r);
	recover_make_plan(r, s);
	show_plan(r, sums);
	warn_of_unknown_commands(r, plan_count_lacking(sums) != 0);
	if (!r->dry_run && plan_count_lacking(sums) != 0 && !r->yes && !ctl_says_yes(""))
		ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	const int code = r->dry_run ? EX_OK : recover_run_plan(r, s, sums);
	plan_done(&r->plan);
	return code;
}

#define TO(member) offsetof(struct recover, member)

static const struct ctl_option options[] = {
	{0, "since", "TIME", "read the journal from this time or age on; default: the gap",
		TO(since)},
	{0, "dry-run", NULL, "only list the messages that the database lacks", TO(dry_run)},
	{0, "yes", NULL, "do not ask", TO(yes)},
};

const struct ctl_command ctl_recover = {.name = "recover",
	.operands = "[CONSUMER]",
	.summary = "Brings back from the journal the messages that the database has lost",
	.details = "\n"
		   "Shows what the database lacks after a failover or a restore, and asks.  The\n"
		   "daemons run exactly that, in its original order, beside their other work.\n"
		   "If the command is killed, repeat it: no message runs twice.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct recover),
	.verbs = {{NULL, -1, NULL, recover, true}}};
