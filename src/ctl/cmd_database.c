/* SPDX-License-Identifier: MIT */
/* inboxctl database shows whether daemons work in a database and what it has lost, and takes an
 * operator's decisions about both.  sql/functions/commands/database.sql does the work. */
#include "ctl/ctl.h"

#include "base/fd.h"

#include <unistd.h>

struct database {
	struct ctl ctl;
	const char *consumer, *timeouts;
	bool moved, restored, copy, yes, dry_run, force;
};

/* clang-format off */
static const char describe_sql[] =
	"SELECT CASE WHEN refused IS NOT NULL THEN 'unavailable' WHEN kinship = 'unused' THEN 'unused' "
	"WHEN kinship <> 'same' THEN 'not adopted' WHEN is_copy THEN 'adopted copy' "
	"ELSE 'original' END, coalesce(refused, CASE kinship "
	"WHEN 'physical' THEN 'it has the files of the original, on another timeline or port' "
	"WHEN 'doubted' THEN 'it has the files of the original, at another address or broker' "
	"WHEN 'logical' THEN 'it has the rows of the original, in another cluster, database or table' "
	"END, CASE WHEN NOT has_identity THEN 'the server hides its identity, or a part of it' "
	"END), " CTL_UTC("since") ", " CTL_UTC("last_work_at") ", " CTL_UTC("g.first") ", "
	CTL_UTC("g.last") ", CASE WHEN g.first IS NOT NULL THEN CASE WHEN g.is_named THEN 'yes' "
	"ELSE 'no' END END, (SELECT pg_catalog.count(*) FROM @.lost_view), "
	"(SELECT pg_catalog.count(*) FROM @.timeout_view WHERE is_held), "
	"(SELECT coalesce(pg_catalog.sum(unresolved), 0) FROM @.parked_count_view), "
	"coalesce(g.actions, 0), coalesce(@.count_held(), 0), original, @.unrecovered_consumers() "
	"FROM @.describe_database(), (SELECT pg_catalog.min(since), "
	"pg_catalog.max(until) + '1 s'::interval, "
	"pg_catalog.bool_and(has_all_keys), pg_catalog.sum(actions) FROM @.gap_view "
	"WHERE resolved_at IS NULL) g (first, last, is_named, actions)";
/* clang-format on */
static const char describe_columns[] = "state reason since last_work gap_since gap_until all_known "
				       "#lost #held #unresolved #lost_actions #held_messages";
enum {
	STATE,
	REASON,
	SINCE,
	LAST_WORK,
	GAP,
	UNTIL,
	IS_NAMED,
	LOST,
	HELD,
	UNRESOLVED,
	ACTIONS,
	HELD_MESSAGES,
	ORIGINAL,
	UNRECOVERED
};

static bool has_state(const struct db_result *res, const char *state)
{
	return strcmp(ctl_text(res, 0, STATE), state) == 0;
}

static bool has_some(const struct db_result *res, size_t column)
{
	return strcmp(ctl_text(res, 0, column), "0") != 0;
}

static void advise(const struct db_result *res)
{
	if (has_state(res, "not adopted"))
		(void)fputs(
			"\nA daemon that has worked in the original takes this database over,\n"
			"unless inboxctl status says why not.  Any other waits for one of these:\n"
			"  inboxctl database adopt --moved     it replaces the original, also if "
			"it\n"
			"                                      was restored from an older backup\n"
			"  inboxctl database adopt --restored  the same, but it is older, and\n"
			"                                      the original's daemons are gone\n"
			"  inboxctl database adopt --copy      the original goes on\n",
			stderr);
	if (has_state(res, "unused"))
		(void)fputs(
			"\nNo daemon has worked here yet.  If one refuses the new inbox, and its\n"
			"old keys are not needed, run inboxctl database adopt --moved.\n",
			stderr);
	if (has_state(res, "adopted copy"))
		(void)fputs("\nThe copy needs a virtual host and endpoints of its own, and once\n"
			    "inboxctl consumers accept NAME for each consumer, before a reload.\n",
			stderr);
	if (ctl_text(res, 0, GAP) == NULL)
		return;
	(void)fputs("\nThe database has lost commits, or may have.  Deliveries go on,\n"
		    "unless inboxctl status says that they depend on lost ones.\n",
		stderr);
	if (has_some(res, ACTIONS))
		(void)fputs("  inboxctl actions           lists commands of operators as `lost`;\n"
			    "                             repeat those that still matter\n",
			stderr);
	if (has_some(res, LOST) || ctl_text(res, 0, IS_NAMED)[0] == 'n')
		(void)fputs(
			"  inboxctl database lost     lists the lost messages that are known\n"
			"  inboxctl recover           brings them back from the journal; without\n"
			"                             one, have them published again\n",
			stderr);
	if (has_some(res, UNRESOLVED))
		(void)fputs(
			"  inboxctl parked --state unresolved\n"
			"                             lists calls and programs that may have run\n",
			stderr);
	(void)fprintf(stderr, "  inboxctl database resolve  closes the gap%s\n",
		has_some(res, HELD) ? "; --timeouts send or cancel\n"
				      "                             decides about the held timeouts"
				    : "");
}

static int show(struct ctl *ctl)
{
	AUTO(result) struct db_result *res = ctl_query(ctl, describe_sql, 0, NULL, false);
	AUTO(table) struct table t = {0};
	AUTO(buf) struct buf out = {0};
	table_init(&t, ctl->json, describe_columns);
	for (size_t i = 0; i < t.n_columns; i++)
		table_add(&t, db_result_value(res, 0, i));
	(ctl->json ? table_print : table_print_row)(&t, &out);
	ctl_write(buf_bytes(&out));
	(void)fflush(stdout);
	const bool needs_command = has_state(res, "not adopted") || ctl_text(res, 0, GAP) != NULL;
	if (!ctl->json)
		advise(res);
	if (!ctl->json && needs_command && ctl->database != NULL)
		(void)fprintf(
			stderr, "Add --database %s to each of these commands.\n", ctl->database);
	return needs_command || has_state(res, "unavailable") ? CTL_NO : EX_OK;
}

static int list_lost(struct ctl *ctl)
{
	static const char sql[] = "SELECT consumer, key, " CTL_UTC(
		"at") ", outside FROM @.lost_view "
		      "WHERE consumer = $1::text IS NOT FALSE ORDER BY 1, lost_view.at, 2";
	const char *name = ctl_use_database_of(ctl, ((struct database *)ctl)->consumer);
	AUTO(result) struct db_result *state = ctl_query(ctl, describe_sql, 0, NULL, false);
	if (has_state(state, "not adopted"))
		ctl_fail(ctl, CTL_NO,
			"no daemon has checked this database yet: see inboxctl database");
	AUTO(result) struct db_result *res = ctl_query(ctl, sql, VALUES(value_text(name)), false);
	ctl_write_rows(ctl, "consumer key at outside", res, SIZE_MAX);
	return EX_OK;
}

/* Calls a function that returns NULL, or the reason why it has done nothing. */
static void change(struct ctl *ctl, const char *sql, const char *argument)
{
	AUTO(result) struct db_result *res = ctl_commit(ctl, sql, VALUES(value_text(argument)));
	if (ctl_text(res, 0, 0) != NULL)
		ctl_fail(ctl, CTL_NO, "%s", ctl_text(res, 0, 0));
}

static void confirm(const struct database *d, const char *warning)
{
	if (d->dry_run)
		ctl_exit(&d->ctl, EX_OK);
	if (!d->yes && !ctl_says_yes(warning))
		ctl_fail(&d->ctl, CTL_NO, "nothing was done: add --yes");
}

/* The wrong command in the wrong terminal must not empty production, or start a second one. */
static void check_adoption(const struct database *d, const struct db_result *res)
{
	const struct ctl *ctl = &d->ctl;
	if (has_state(res, "unavailable"))
		ctl_fail(ctl, EX_UNAVAILABLE, "%s", ctl_text(res, 0, REASON));
	if (d->force)
		return;
	if (d->copy && (has_state(res, "adopted copy") || has_state(res, "unused"))) {
		(void)fprintf(stderr, "nothing to do: the database is %s\n",
			has_state(res, "unused") ? "unused" : "an adopted copy already");
		ctl_exit(ctl, EX_OK);
	}
	if (d->copy && has_state(res, "original"))
		ctl_fail(ctl, CTL_NO,
			"this database looks like the original; if it is a copy all the same, such "
			"as a clone of its disk, add --force");
	if (!d->copy && has_state(res, "adopted copy"))
		ctl_fail(ctl, CTL_NO,
			"this database is an adopted copy, and would take the original's messages; "
			"if the original is gone for good, add --force");
	if (!d->copy && has_state(res, "not adopted") && ctl_text(res, 0, ORIGINAL) != NULL)
		ctl_fail(ctl, CTL_NO,
			"the original \"%s\" is in this cluster, and still takes writes: make it "
			"read-only, rename it or drop it first; or add --force",
			ctl_text(res, 0, ORIGINAL));
}

static int adopt(struct ctl *ctl)
{
	const struct database *d = (struct database *)ctl;
	if (d->moved + d->restored + d->copy != 1)
		ctl_fail(ctl, EX_USAGE, "give one of --moved, --restored and --copy");
	AUTO(result) struct db_result *res = ctl_query(ctl, describe_sql, 0, NULL, false);
	check_adoption(d, res);
	AUTO(result) struct db_result *work =
		ctl_query(ctl, "SELECT * FROM @.pending_work()", 0, NULL, false);
	if (db_result_rows(work) != 0 || ctl->json)
		ctl_write_rows(ctl, "what of #count", work, SIZE_MAX);
	(void)fflush(stdout);
	if (db_result_rows(work) != 0)
		(void)fputs(d->copy ? "All this is discarded.  Keys, results and history stay.\n"
				    : "Daemons will go on with all this.\n",
			stderr);
	if (!d->copy && ctl_text(res, 0, LAST_WORK) != NULL)
		(void)fprintf(stderr, "The last work that this database knows of is from %s.\n%s",
			ctl_text(res, 0, LAST_WORK),
			d->restored
				? "Waiting messages are held.  Parked calls and programs, also "
				  "failed ones, become\nunresolved if they may have run since.  "
				  "Schedules leave out their ticks since then.\n"
				: "Daemons that have worked in the original will name what it "
				  "lacks.  If their\nhosts are gone, use --restored.\n");
	/* In a script, --moved needs no --yes, because it discards nothing. */
	if (!d->moved || d->dry_run || isatty(STDIN_FILENO) != 0)
		confirm(d, "");
	change(ctl, "SELECT @.adopt_database($1)",
		d->copy ? "copy"
			: d->moved ? "moved"
				   : "restored");
	(void)fputs(d->copy ? "adopted: daemons work here within 10 s, but use no virtual host of "
			      "the original\n"
			    : "adopted: daemons go on within 10 s\n",
		stderr);
	return EX_OK;
}

static int resolve(struct ctl *ctl)
{
	const struct database *d = (struct database *)ctl;
	AUTO(result) struct db_result *res = ctl_query(ctl, describe_sql, 0, NULL, false);
	if (ctl_text(res, 0, GAP) != NULL && (d->timeouts != NULL || !has_some(res, HELD))) {
		if (has_some(res, LOST))
			(void)fprintf(stderr,
				"%s lost messages have not come back, and are given up.\n",
				ctl_text(res, 0, LOST));
		if (d->timeouts != NULL && has_some(res, HELD))
			(void)fprintf(stderr, "%s held timeouts are %s.\n", ctl_text(res, 0, HELD),
				strcmp(d->timeouts, "send") == 0 ? "sent at their times"
								 : "cancelled");
		if (has_some(res, HELD_MESSAGES))
			(void)fprintf(stderr,
				"%s held messages go on, although the gap may have changed or "
				"stopped them.\n",
				ctl_text(res, 0, HELD_MESSAGES));
		if (ctl_text(res, 0, UNRECOVERED) != NULL)
			(void)fprintf(stderr,
				"Messages that nobody knows of may be lost for %s.  With a "
				"journal, "
				"inboxctl recover finds them.\n",
				ctl_text(res, 0, UNRECOVERED));
		if (has_some(res, LOST) || has_some(res, HELD) || has_some(res, HELD_MESSAGES) ||
			ctl_text(res, 0, UNRECOVERED) != NULL || d->dry_run)
			confirm(d, "");
	}
	change(ctl, "SELECT @.resolve_gaps($1)", d->timeouts);
	(void)fputs(has_some(res, UNRESOLVED) ? "resolved; unresolved messages stay: see inboxctl "
						"parked --state unresolved\n"
					      : "resolved\n",
		stderr);
	return EX_OK;
}

#define TO(member) offsetof(struct database, member)

static const char *const timeouts_values[] = {"send", "cancel", NULL};

static const struct ctl_option options[] = {
	{0, "moved", NULL, "it replaces the original", TO(moved), .verbs = "adopt"},
	{0, "restored", NULL, "the same, but it is older, and the original's daemons are gone",
		TO(restored), .verbs = "adopt"},
	{0, "copy", NULL, "the original goes on; discard what would act on the world", TO(copy),
		.verbs = "adopt"},
	{0, "force", NULL, "adopt it although it looks like something else", TO(force),
		.verbs = "adopt"},
	{0, "timeouts", "send|cancel", "what becomes of the held timeouts", TO(timeouts),
		.verbs = "resolve", .values = timeouts_values},
	{0, "consumer", "NAME", "only the messages of this consumer", TO(consumer),
		.verbs = "lost"},
	{0, "dry-run", NULL, "only show what would be done", TO(dry_run), .verbs = "adopt resolve"},
	{0, "yes", NULL, "do not ask", TO(yes), .verbs = "adopt resolve"},
};

const struct ctl_command ctl_database = {.name = "database",
	.operands = "[status | lost | adopt | resolve]",
	.summary = "Shows whether a database is a copy or has lost commits, and decides about that",
	.details =
		"\n"
		"  status   whether daemons work in it, and its gap; exits with 1 if it needs you\n"
		"  lost     lists the acknowledged messages that it has lost\n"
		"  adopt    says what a copied, moved or restored database is\n"
		"  resolve  closes its gap",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct database),
	.verbs = {{"status", 0, "no operand", show}, {"lost", 0, "no operand", list_lost},
		{"adopt", 0, "no operand", adopt}, {"resolve", 0, "no operand", resolve}}};
