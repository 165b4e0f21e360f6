/* SPDX-License-Identifier: MIT */
/* inboxctl recover reads the journals twice: first to show what the database lacks, and then to
 * park that for the daemons.  It may be killed at any time: see sql/functions/commands/recover.sql.
 */
#include "ctl/recover/recover.h"

#include "base/clock.h"
#include "base/fd.h"

#include <stdlib.h>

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

/* Only the notes of the daemons name lost commands, and a loss without a gap has no notes. */
static void warn_of_unknown_commands(struct ctl *ctl, bool has_loss)
{
	AUTO(result) struct db_result *res = ctl_query(ctl,
		"SELECT pg_catalog.bool_and(is_settled AND has_all_calls) FROM @.gap "
		"WHERE resolved_at IS NULL",
		0, NULL, false);
	const char *are_known = ctl_text(res, 0, 0);
	if (are_known != NULL ? are_known[0] == 'f' : has_loss)
		(void)fputs("The daemons have not reported the whole gap, so inboxctl actions may "
			    "lack lost commands.  Repeat a discard, edit or mark of that time now, "
			    "and an erase after the recovery.\n",
			stderr);
}

static int by_first_loss(const void *a, const void *b)
{
	const struct part *p = a, *q = b;
	if (p->first_us != q->first_us)
		return p->first_us < q->first_us ? -1 : 1;
	return strcmp(p->consumer->name, q->consumer->name);
}

/* Queues keep no order between them, but a handler may still expect what usually came first.  After
 * this, the plan no longer points to the right parts. */
static void order_parts(struct recover *r)
{
	AUTO(buf) struct buf names = {0};
	size_t n = 0;
	qsort(r->parts, r->n_parts, sizeof *r->parts, by_first_loss);
	for (const struct part *p = r->parts; p < r->parts + r->n_parts; p++)
		if (p->is_chosen && p->first_us != 0)
			buf_addf(&names, "%s%s", n++ != 0 ? ", " : "", p->consumer->name);
	if (n > 1)
		(void)fprintf(stderr,
			"The consumers are recovered one after the other: %s.  If a handler needs "
			"the work of a later one, first run inboxctl recover CONSUMER for that.\n",
			buf_str(&names));
}

static int recover(struct ctl *ctl)
{
	struct recover *r = (struct recover *)ctl;
	AUTO(free) struct step *s = xcalloc(1, sizeof *s);
	uint64_t sums[VERDICT_NONE] = {0};
	if (ctl->n_operands > 1)
		ctl_fail(ctl, EX_USAGE, "recover takes at most one consumer");
	range_choose_parts(r);
	recover_make_plan(r, s);
	show_plan(r, sums);
	order_parts(r);
	warn_of_unknown_commands(ctl, plan_count_lacking(sums) != 0);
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
		   "daemons run exactly that, beside their other work.  If the command is\n"
		   "killed, repeat it: no message runs twice.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct recover),
	.verbs = {{NULL, -1, NULL, recover, true}}};
