/* SPDX-License-Identifier: MIT */
/* inboxctl rehearse runs stored messages through the present handler and a new one, and reports
 * where they differ. */
#include "ctl/common/selection.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "config/scalar.h"
#include "ctl/common/daemon.h"
#include "ctl/rehearse/report.h"

#include <errno.h>
#include <sys/param.h>

enum { LIMIT = 100, LIMIT_MAX = 1000000, SCAN_BYTES = 64 * 1024 * 1024 };

struct rehearsal {
	struct selection selection;
	char *new_config, *new_handler, *against, *copy;
	struct db_conn *copy_db; /* It is NULL without --copy. */
	uint64_t limit;
	struct buf ignored;
	struct run_options options;
	struct side sides[SIDES];
};

/* ---- the two handlers ------------------------------------------------------------------------ */

static const struct config *load_new_config(const struct rehearsal *r)
{
	AUTO(buf) struct buf errors = {0};
	const struct config *config = config_load_lazily(r->new_config, &errors);
	if (config != NULL)
		return config;
	(void)fputs(buf_str(&errors), stderr);
	ctl_exit(&r->selection.ctl, EX_CONFIG);
}

static void read_new_handler(struct rehearsal *r, struct handler_file *ret_file, struct build *ret)
{
	const char *suffix = strrchr(r->new_handler, '.');
	if (suffix == NULL || strcmp(suffix, ".so") != 0)
		ctl_fail(&r->selection.ctl, EX_USAGE,
			"--new-handler takes a file NAME.so; for another statement or program, use "
			"--new-config");
	if (access(r->new_handler, R_OK) != 0)
		ctl_fail(&r->selection.ctl, EX_NOINPUT, "--new-handler: cannot read %s: %s",
			r->new_handler, strerror(errno));
	try_read_file(&r->selection.ctl, r->new_handler, ret_file, ret);
}

static enum rc copy_with_new_handler(struct rehearsal *r, const struct config *config,
	const struct handler_file *file, struct build *take, struct err *err)
{
	struct side *side = &r->sides[SIDE_NEW];
	const char *slash = strrchr(r->new_handler, '/');
	const char *base = slash != NULL ? slash + 1 : r->new_handler;
	AUTO(free) char *name = xstrndup(base, strlen(base) - strlen(".so"));
	const char *replaced =
		try_find_replaced(&r->selection.ctl, side->consumer, "--new-handler", name);
	struct handler_copy copy = try_copy_file(&r->selection.ctl, file, take);
	return handler_copies_read(config, side->consumer,
		&(struct handler_source){config->runtime_directory}, replaced, &copy, &side->copies,
		err);
}

static void copy_present(struct rehearsal *r)
{
	struct ctl *ctl = &r->selection.ctl;
	struct side *side = &r->sides[SIDE_PRESENT];
	struct handler_copy copy;
	struct err err;
	const char *chosen =
		r->against != NULL ? try_copy_build(ctl, side->consumer, r->against, &copy) : NULL;
	if (handler_copies_read(ctl->config, side->consumer,
		    &(struct handler_source){ctl->config->runtime_directory}, chosen, &copy,
		    &side->copies, &err) != RC_OK)
		ctl_fail(ctl, ctl_exit_code(&err), "%s: %s", ctl->config->path, err_words(&err));
	daemon_warn_of_other_builds(ctl, side->consumer, &side->copies, chosen, "--against");
}

/* The files are copied once, so a build during the rehearsal does not change it. */
static void prepare_sides(struct rehearsal *r)
{
	struct ctl *ctl = &r->selection.ctl;
	struct side *present = &r->sides[SIDE_PRESENT], *new = &r->sides[SIDE_NEW];
	struct err err;
	try_restart_for_sanitizers(ctl, r->new_handler, r->against, r->selection.consumer);
	/* The new files come first, because reading the present one makes us the service's user. */
	struct handler_file file;
	struct build build;
	if (r->new_handler != NULL)
		read_new_handler(r, &file, &build);
	const struct config *config = r->new_config != NULL ? load_new_config(r) : ctl_config(ctl);
	const struct config_consumer *c = ctl_find_consumer(ctl, r->selection.consumer);
	*present = (struct side){.name = "present", .config = ctl->config, .consumer = c};
	*new = (struct side){
		.name = "new", .config = config, .consumer = config_find_consumer(config, c->name)};
	if (new->consumer == NULL)
		ctl_fail(ctl, EX_CONFIG,
			"%s has no consumer \"%s\": use the same name in both files", config->path,
			c->name);
	if (ctl->database != NULL && strcmp(ctl->database, c->database->name) != 0)
		ctl_fail(ctl, EX_USAGE,
			"--database: \"%s\" uses \"%s\"; to run on another database, use --copy",
			c->name, c->database->name);
	ctl->database = c->database->name;
	r->selection.consumer = c->name;
	copy_present(r);
	if ((r->new_handler != NULL ? copy_with_new_handler(r, config, &file, &build, &err)
				    : handler_copies_take(
					      config, new->consumer, &new->copies, &err)) != RC_OK)
		ctl_fail(ctl, ctl_exit_code(&err), "%s: %s", config->path, err_words(&err));
}

/* Both sides must see the same rows, whatever the new file says.  This changes the configuration,
 * so the session that reads the messages must be open already. */
static void choose_database(struct rehearsal *r)
{
	const struct ctl *ctl = &r->selection.ctl;
	struct config_database *database = r->sides[SIDE_PRESENT].consumer->database;
	if (ctl->schema != NULL)
		database->schema = ctl->schema;
	if (r->copy != NULL) {
		struct err err;
		config_replace_login(database, r->copy);
		if (db_conn_open(database, "inboxctl", (struct db_limits){0}, &r->copy_db, &err) !=
			RC_OK)
			ctl_fail(ctl, ctl_exit_code(&err), "--copy: %s", err_words(&err));
	}
	*r->sides[SIDE_NEW].consumer->database = *database;
}

/* ---- the messages ---------------------------------------------------------------------------- */

/* Looks at the newest $3 matches in each state, and returns the newest $4 that can be rehearsed.
 * Without any, it returns one row that has only the first column. */
static const char select_sql[] =
	"WITH states AS (SELECT state, $1::jsonb || jsonb_build_object('outcome', state, "
	"'erased', false) AS selection FROM unnest('{done, failed, waiting}'::text[]) state "
	"WHERE state = coalesce($1::jsonb ->> 'outcome', state)), "
	"found AS (SELECT *, replay IS NULL AND (entry = $2::text) IS NOT FALSE AS is_wanted FROM ("
	"SELECT s.state, m.id, m.at, h.key, m.has_omitted, m.replay, "
	"(SELECT u.entry FROM @.rules u WHERE u.id = h.rules) "
	"FROM states s, @.select_history(s.selection, $3) m, "
	"LATERAL (SELECT x.key, x.rules FROM @.history x WHERE x.id = m.id OFFSET 0) h "
	"WHERE s.state = 'done' UNION ALL "
	"SELECT s.state, m.id, m.at, p.key, false, p.replay, coalesce(p.entry, c.name) "
	"FROM states s, @.select_parked(s.selection, $3) m JOIN @.parked p ON p.id = m.id "
	"JOIN @.consumer c ON c.id = p.consumer "
	"WHERE s.state <> 'done' AND NOT s.selection ? 'id') m) "
	"SELECT EXISTS (SELECT FROM found GROUP BY state "
	"HAVING count(*) = $3 AND count(*) FILTER (WHERE is_wanted) < $4), "
	"f.id, f.state, @.key_text(f.key), f.has_omitted FROM (SELECT) one "
	"LEFT JOIN found f ON f.is_wanted ORDER BY f.at DESC, f.id DESC LIMIT $4";
enum { MUST_LOOK_FURTHER, ID, STATE, KEY, HAS_OMITTED };

/* Returns up to one message more than the limit, the newest first. */
static struct db_result *select_messages(struct rehearsal *r)
{
	const struct config_consumer *c = r->sides[SIDE_PRESENT].consumer;
	AUTO(free) char *json = selection_read(&r->selection, "", 0);
	selection_warn_of_unread(&r->selection);
	for (uint64_t most = r->limit + 1;; most *= 4) {
		struct db_result *res = selection_run(&r->selection, select_sql,
			VALUES(value_text(json),
				value_text(c->other_entries != NULL ? c->name : NULL),
				VALUE_INT(most), VALUE_INT(r->limit + 1)));
		if (ctl_text(res, 0, MUST_LOOK_FURTHER)[0] == 'f')
			return res;
		db_result_free(res);
	}
}

static bool has_outcome(const struct rehearsed *m, const char *outcome)
{
	return strcmp(m->sides[SIDE_PRESENT].outcome, outcome) == 0 ||
		strcmp(m->sides[SIDE_NEW].outcome, outcome) == 0;
}

/* Runs both handlers, and again if they seem to differ.  A hang takes too long to repeat. */
static void run_both(struct rehearsal *r, const struct try_parked *stored, struct buf *facts,
	struct rehearsed *m)
{
	for (size_t n = 0; n < RUNS_MAX;) {
		findings_done(&m->findings);
		for (size_t side = 0; side < SIDES; side++, n++) {
			struct run_result *result = &m->sides[side];
			*result = rehearse_run(
				&r->selection.ctl, &r->options, &r->sides[side], stored, &facts[n]);
			if (result->obstacle[0] != '\0' && m->doubt.size == 0)
				buf_addf(&m->doubt, "%s handler: %s", r->sides[side].name,
					result->obstacle);
			if (result->outcome[0] == '\0')
				return;
		}
		m->findings = findings_of(facts, n);
		if (!m->sides[SIDE_PRESENT].has_met_key || !m->sides[SIDE_NEW].has_met_key ||
			m->sides[SIDE_PRESENT].shape != m->sides[SIDE_NEW].shape)
			findings_drop(&m->findings, SUBJECT_SENT);
		if (m->findings.n == 0 || has_outcome(m, "timed_out"))
			return;
	}
}

static void find_doubt(struct rehearsed *m, const struct buf *facts)
{
	for (size_t i = 0; i < m->findings.n; i++) {
		const struct finding *f = &m->findings.each[i];
		if (f->kind != FINDING_UNSTABLE)
			continue;
		buf_addf(&m->doubt,
			"%s%s%s changed between two runs of one handler: if other sessions cause "
			"that, use --copy%s",
			f->subject, f->subject[0] != '\0' ? ": " : "", f->name,
			f->is_content ? ", otherwise --ignore" : "");
		return;
	}
	/* This is usually a unique violation with the row that the message has once inserted. */
	if (m->is_parked || has_outcome(m, "done") || has_outcome(m, "ignored"))
		return;
	struct fact f;
	buf_add_str(&m->doubt, "it was done, but now fails with both handlers");
	for (struct reader r = reader_of(buf_bytes(facts)); fact_decode(&r, &f);)
		if (strcmp(f.name, "reason") == 0)
			buf_addf(&m->doubt, " (%s)", f.value);
	if (!m->is_incomplete)
		buf_add_str(&m->doubt, ": use --copy with a database from before it");
}

/* Returns whether the rows on which the handlers run may have the first effect of a message. */
static bool has_first_effect(const struct rehearsal *r, const struct rehearsed *m)
{
	static const char sql[] = "SELECT FROM @.consumer c JOIN @.inbox i ON i.consumer = c.id "
				  "WHERE c.name = $1 AND i.key = @.key_in_form($2, c.key_form)";
	AUTO(result) struct db_result *res = NULL;
	struct err ignored;
	if (m->is_parked || r->copy_db == NULL)
		return !m->is_parked;
	return db_exec(r->copy_db, db_sql(r->copy_db, sql),
		       VALUES(value_text(r->sides[SIDE_PRESENT].consumer->identity),
			       value_text(m->key)),
		       false, &res, &ignored) != RC_OK ||
		db_result_rows(res) != 0;
}

/* Equal runs prove nothing if the handlers did not get what they would get in service. */
static void doubt_equality(const struct rehearsal *r, struct rehearsed *m)
{
	for (size_t i = 0; i < m->findings.n; i++)
		if (m->findings.each[i].kind == FINDING_DIFFERS)
			return;
	if (m->is_incomplete)
		buf_add_str(&m->doubt,
			"history.omit has removed parts of it, for which the handlers may differ");
	else if ((m->sides[SIDE_PRESENT].has_read || m->sides[SIDE_NEW].has_read) &&
		has_first_effect(r, m))
		buf_add_str(&m->doubt,
			"the handlers have read rows that its first run may have changed: use "
			"--copy with a database from before it");
}

static void rehearse_message(struct rehearsal *r, const struct db_result *list, size_t i,
	struct rehearsal_report *report)
{
	struct buf facts[RUNS_MAX] = {0};
	struct try_parked stored;
	struct rehearsed m = {.id = strtoull(ctl_text(list, i, ID), NULL, 10),
		.key = ctl_text(list, i, KEY),
		.state = ctl_text(list, i, STATE),
		.is_parked = strcmp(ctl_text(list, i, STATE), "done") != 0,
		.is_incomplete = ctl_text(list, i, HAS_OMITTED)[0] == 't'};
	const char *obstacle = try_read_stored(&r->selection.ctl, m.is_parked, m.id, &stored);
	if (obstacle != NULL)
		buf_add_str(&m.doubt, obstacle);
	else
		run_both(r, &stored, facts, &m);
	if (m.doubt.size == 0)
		find_doubt(&m, &facts[SIDE_PRESENT]);
	if (m.doubt.size == 0)
		doubt_equality(r, &m);
	rehearsal_report_add(report, &m);
	findings_done(&m.findings);
	buf_done(&m.doubt);
	for (size_t run = 0; run < RUNS_MAX; run++)
		buf_done(&facts[run]);
	db_result_free(stored.result);
}

/* ---- the command line ------------------------------------------------------------------------ */

static void complete_options(struct rehearsal *r)
{
	const struct ctl *ctl = &r->selection.ctl;
	const char *state = r->selection.outcome;
	if (r->new_config == NULL && r->new_handler == NULL)
		ctl_fail(ctl, EX_USAGE,
			"the new handler is missing: add --new-config or --new-handler");
	if (state != NULL && strcmp(state, "done") != 0 && strcmp(state, "failed") != 0 &&
		strcmp(state, "waiting") != 0)
		ctl_fail(ctl, EX_USAGE, "--outcome takes done, failed or waiting in a rehearsal");
	/* An unset variable of a script must not lead to libpq's default database. */
	if (r->copy != NULL && r->copy[0] == '\0')
		ctl_fail(ctl, EX_USAGE, "--copy takes a libpq conninfo, such as dbname=copy");
	if (r->limit > LIMIT_MAX)
		ctl_fail(ctl, EX_USAGE, "--limit takes a number up to %d", LIMIT_MAX);
	if (r->limit == 0)
		r->limit = LIMIT;
	if (r->options.scan_bytes == 0)
		r->options.scan_bytes = SCAN_BYTES;
	r->options.ignored = buf_str(&r->ignored);
}

static int rehearse(struct ctl *ctl)
{
	struct rehearsal *r = (struct rehearsal *)ctl;
	complete_options(r);
	prepare_sides(r);
	selection_check(&r->selection);
	AUTO(result) struct db_result *list = select_messages(r);
	if (ctl_text(list, 0, ID) == NULL)
		ctl_fail(ctl, EX_NOINPUT,
			"no done, failed or waiting message of \"%s\" matches: %s",
			r->sides[SIDE_PRESENT].consumer->name,
			r->sides[SIDE_PRESENT].consumer->has_history
				? "check the selection with inboxctl find"
				: "set the option history to keep done messages");
	choose_database(r);
	log_init(ctl->config->log_level, LOG_LOGFMT);
	struct rehearsal_report report = {
		.is_json = ctl->json, .is_limited = db_result_rows(list) > r->limit};
	for (size_t i = MIN(db_result_rows(list), r->limit); i-- != 0;)
		rehearse_message(r, list, i, &report);
	db_conn_close(r->copy_db);
	const int status = rehearsal_report_end(&report);
	return status == EX_OK && r->selection.unread.size != 0 ? EX_DATAERR : status;
}

static enum rc take_size(void *to, const char *option, const char *argument, struct err *err)
{
	uint64_t *bytes = to;
	if (scalar_read(SCALAR_SIZE, argument, bytes) != NULL || *bytes == 0 || *bytes > INT64_MAX)
		return err_set(err, RC_FATAL, "--%s takes a size, such as 256MiB", option);
	return RC_OK;
}

static enum rc take_ignored(void *to, const char *option, const char *argument, struct err *err)
{
	if (argument[0] == '\0' || !utf8_is_valid(bytes_str(argument)))
		return err_set(err, RC_FATAL, "--%s takes TABLE or TABLE.COLUMN", option);
	buf_addf(to, "\n%s", argument);
	return RC_OK;
}

#define TO(member) offsetof(struct rehearsal, member)

static const struct ctl_option options[] = {
	{0, "new-config", "FILE", "the configuration that has the new handler", TO(new_config)},
	{0, "new-handler", "FILE", "the new build of a handler, NAME.so", TO(new_handler)},
	{0, "against", "BUILD", "compare with this kept build, not the installed file",
		TO(against)},
	SELECTION_OPTIONS,
	{0, "limit", "N", "only the newest N messages (default 100)", TO(limit), ctl_take_number},
	{0, "copy", "CONNINFO", "run the handlers on this copy of the database", TO(copy)},
	{0, "programs", NULL, "let programs run, with their own effects",
		TO(options.allows_programs)},
	{0, "ignore", "NAME", "skip the values of TABLE or TABLE.COLUMN; may be given again",
		TO(ignored), take_ignored},
	{0, "scan", "SIZE", "search so much of a table for written rows (default 64MiB)",
		TO(options.scan_bytes), take_size},
};

const struct ctl_command ctl_rehearse = {.name = "rehearse",
	.operands = "[NAME=VALUE...]",
	.summary = "Compares a new handler with the present one on stored messages",
	.details = "\n"
		   "It takes done, failed and waiting messages of one consumer, and rolls back\n"
		   "each run.  Differences are shown as PRESENT -> NEW.  Exit codes: 0 all are\n"
		   "the same, 1 some differ, 65 some could not be compared, 66 none matches.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct rehearsal),
	.verbs = {{NULL, -1, NULL, rehearse}}};
